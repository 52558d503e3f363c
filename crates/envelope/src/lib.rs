//! The canonical encoding, the domain tags, and every object that is signed or hashed, each with its
//! verification; and how vaults show such objects together ([`evidence`], [`case`]). Follows docs/cryptography.md sections 3
//! to 8, 10 and 11.
//!
//! Not here: sealing and opening (`bailiwick-threshold`), the log (`bailiwick-tlog`), and messages
//! between processes (`bailiwick-api`, which carry these objects as canonical bytes). Roots of blocks and selections are those
//! of the log's tree: a second one could be wrong in its own way.

mod committee;
pub mod encoding;
mod fields;
pub mod keys;
mod log;
pub mod passkey;
mod records;
mod requests;
mod retention;
pub mod tags;

#[doc(hidden)]
// Its name in earlier releases.
pub use committee::departed_members as former;
pub use committee::{
    certificate, departed_members, enrolment, offer, people, resupply, roster, schedule,
    trust_table,
};
pub use encoding::{Canonical, DecodeError, Decoder, Encoder};
pub use fields::Field;
pub use keys::{EncapsulationKey, IdentityKey, Signature, SigningKey};
pub use log::{change, continuation, leaf, report, step, tally, total};
pub use records::{
    acknowledgement, block, header, label, numbers, partition, record, search, session_state,
};
pub use requests::{
    approval, assessment, case, evidence, excerpt, found, notice, order, panel, refusal, release,
    request, second_look, selection, statement, ticket,
};
pub use retention::{closing, consent, erasure, hold, index, preservation, proposal};
pub use tags::{HashTag, HpkeTag, MacTag, SignatureTag, hash, mac, sha256};

/// The one suite so far: HMAC-SHA256, AES-256-GCM, HPKE with X-Wing, Ed25519.
pub const SUITE: u8 = 1;

//! The data formats that Bailiwick signs or hashes, such as key certificates, blocks of records,
//! requests, approvals and leaves of the audit log, each with its verification.
//!
//! Other programs meet this crate's types in the signatures of `bailiwick-client`.
//!
//! The crate also has their canonical encoding, the domain separation tags, and the forms in which
//! vaults present these objects together ([`evidence`], [`case`]). It follows
//! docs/explanation/cryptography.md sections 3 to 8, 10 and 11. In this crate an approver is often
//! called a member, and its committee is called its role.
//!
//! Sealing and opening are in `bailiwick-threshold`, and the log's Merkle tree is in
//! `bailiwick-tlog`. Blocks and selections use that same tree, because a second implementation
//! could have its own bugs. Messages between processes are in `bailiwick-api`, and carry these
//! objects as canonical bytes.

mod committee;
mod compat;
pub mod encoding;
pub mod extensions;
mod fields;
pub mod keys;
mod log;
pub mod passkey;
mod records;
mod requests;
mod retention;
mod signature_check;
pub mod tags;

pub use bailiwick_hashing::{Message, SecretDigests};
#[cfg(feature = "full")]
pub use committee::{authorisation, residency};
pub use committee::{
    certificate, departed_members, enrolment, key_check, offer, people, reserve, resupply, roster,
    schedule, signers, trust_table,
};
pub use encoding::{Canonical, DecodeError, Decoder, Encoder};
pub use fields::Field;
pub use keys::{EncapsulationKey, IdentityKey, Signature, SigningKey};
#[cfg(feature = "full")]
pub use log::event;
pub use log::{change, continuation, coverage, leaf, report, step, tally, total};
pub use records::origin;
pub use records::{
    acknowledgement, block, details, header, label, layout, loss, numbers, partition,
    pseudonym_keys, search, session_state, theft,
};
#[cfg(feature = "full")]
pub use records::{declared_loss, ending, rank, record};
#[cfg(feature = "full")]
pub use requests::excerpt;
pub use requests::{
    approval, assessment, case, evidence, found, letter_case, notice, order, order_ending, panel,
    refusal, release, request, second_look, selection, statement, ticket,
};
#[cfg(feature = "full")]
pub use retention::retraction_review;
pub use retention::{closing, consent, erasure, hold, index, preservation, proposal, retraction};
pub use tags::{HashTag, HpkeTag, MacTag, SignatureTag, hash, hash_each, mac, sha256, sha256_each};

/// The number of the only cipher suite so far: HMAC-SHA256, AES-256-GCM, HPKE with X-Wing, and
/// Ed25519.
pub const SUITE: u8 = 1;

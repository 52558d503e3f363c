//! Bailiwick's threshold encryption: sessions, the key ratchet, sealing, a member's values, and
//! opening. It follows docs/explanation/cryptography.md sections 3 to 11. The construction has been
//! neither proven nor audited.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! This crate is pure. It uses no clock, socket or source of randomness, and takes `now` and `rng`
//! as arguments. The signed objects are in `bailiwick-envelope`, and `bailiwick-release-checks` decides
//! whether a member may release anything.

#[cfg(feature = "full")]
pub mod accounts;
#[cfg(feature = "full")]
pub mod adjudication;
pub mod capsule;
pub mod files;
pub mod hpke;
mod later_keys;
pub mod member;
#[cfg(feature = "full")]
pub mod opening;
pub mod partial;
pub mod pseudonym;
pub mod resupply;
#[cfg(feature = "full")]
pub mod search;
#[cfg(feature = "full")]
pub mod session;

mod keys;
mod prf;
#[cfg(feature = "full")]
mod sealing;
#[cfg(feature = "full")]
mod stack;
#[cfg(feature = "full")]
mod subsets;
mod xwing;

#[cfg(feature = "full")]
pub use accounts::OpenedAccounts;
pub use capsule::{CapsuleError, HoldKey, open_capsule, seal_capsules};
pub use files::{OpenFileError, open_file, open_search_results, seal_file};
pub use hpke::{DecapsulationKey, OpenError, SealToError};
pub use member::{MemberPart, PartError, acknowledge, confirm_values, open_part, open_sealed_part};
#[cfg(feature = "full")]
pub use opening::{
    Contradiction, OpenedRecord, Opening, OpeningError, SelectedRecord, UnfitPartial, UnfitReason,
    UnopenedRecord, open_records, open_records_and_accounts,
};
pub use partial::{
    OpenPartialError, PreparedPartial, SignedPartial, VerifiedPartial, open_partial, seal_partial,
};
pub use prf::Prf;
#[cfg(feature = "full")]
pub use pseudonym::identifier_pseudonyms;
pub use pseudonym::{Identifier, PseudonymKey, named_pseudonym, pseudonym, pseudonyms};
pub use resupply::{ResuppliedKeys, ResupplyError, ResupplyRefusal, resupply};
#[cfg(feature = "full")]
pub use search::{FoundToken, SearchedSession, find_tokens};
#[cfg(feature = "full")]
pub use session::{
    AccountsToSeal, BlockRecord, RecordToSeal, SealError, Sealer, SessionError, SessionParameters,
    WireBlock, open_searchable_session, open_session,
};

// The shared test fixture refers to this crate by its external name.
#[cfg(test)]
extern crate self as bailiwick_threshold;

#[cfg(test)]
#[path = "../tests/world/mod.rs"]
mod world;

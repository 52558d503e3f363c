//! The basic types that all of Bailiwick's crates share: ids, jurisdictions, kinds of records,
//! times, limits and the states of a request. This crate also has the bincode codec, and the traits
//! of the ordered store on which the state machines run.
//!
//! Other programs meet this crate's types in the signatures of `bailiwick-client`.
//!
//! Signing, hashing and encryption are in `bailiwick-envelope`. This crate uses no clock, socket,
//! file or source of randomness.

// This crate is among the first that Cargo compiles, so the build stops here and not minutes later.
#[cfg(all(feature = "needs-linux", not(target_os = "linux")))]
compile_error!(
    "Bailiwick's programs need Linux. On macOS or Windows, build them in a container or in WSL 2, as README.md describes."
);

pub mod account;
pub mod category;
pub mod codec;
pub mod committee;
mod debug;
pub mod digest;
pub mod identity;
pub mod ids;
pub mod jurisdiction;
pub mod limits;
pub mod node;
pub mod number_forms;
pub mod quarter;
mod reference;
pub mod rejection_code;
pub mod request_state;
pub mod seal;
pub mod store;
pub mod time;
mod words;

pub use category::Category;
pub use committee::{Role, Slot, SlotMask, Threshold};
pub use digest::Digest;
pub use identity::{Identity, PeerRole};
pub use ids::{
    CertificateId, ClusterId, CommandKey, GroupId, HoldId, KeyId, Name, NodeId, RecordId,
    RequestId, SelectionId, SessionId, SessionNonce, SubjectPseudonym,
};
pub use jurisdiction::{Jurisdiction, ParseJurisdictionError, Region, ShardId};
pub use node::VaultNode;
pub use quarter::{ParseQuarterError, Quarter};
pub use reference::searchable;
pub use rejection_code::RejectionCode;
pub use request_state::RequestState;
pub use time::{Minute, ParseTimeError, Timestamp};

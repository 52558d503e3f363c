//! The message types of Bailiwick's external APIs: the JSON of the HTTP services, and the messages
//! that clients, approvers and vaults exchange as bincode over `bailiwick-transport`.
//!
//! This crate is part of the offered library: its released items are never removed or changed.
//!
//! This crate only defines the types. `bailiwick_client::calls` pairs each operation with its
//! request and reply. Signed objects are sent as their canonical bytes.

#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod account;
pub mod approver;
pub mod blocks;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod cases;
pub mod cluster;
pub mod compat;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod confirmations;
pub mod console;
pub mod coverage;
pub mod desk;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod edge;
pub mod erasure;
pub mod evidence;
pub mod hold;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod ingest;
pub mod log;
pub mod moment;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod number_rows;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod numbers;
pub mod objection;
pub mod order;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod packages;
pub mod partition;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod placement;
pub mod queue;
pub mod refusal;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod register;
pub mod request;
pub mod resupply;
pub mod root;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod roster;
pub mod schema;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod search;
pub mod services;
pub mod session;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod snapshot;

pub use refusal::Refusal;

/// The types of holds and authorities, under the module name of release 8ef5708.
#[cfg(any(feature = "full", not(keyholder_build)))]
#[deprecated(note = "use `desk`")]
#[doc(hidden)]
pub mod keeping {
    pub use crate::desk::{
        AuthorityDetail, AuthorityList, ChangeDetail, ChangeList, ChangeTaken, HoldDetail,
        HoldList, HoldPart, HoldSigned, OfChange, OfHold, PlaceHold, ProposedChange, RegisterPart,
    };
}

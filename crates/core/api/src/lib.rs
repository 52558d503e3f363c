//! The message types of Bailiwick's external APIs: the JSON of the HTTP services, and the messages
//! that clients, approvers and vaults exchange as bincode over `bailiwick-transport`.
//!
//! Other programs meet this crate's types in the signatures of `bailiwick-client`.
//!
//! This crate only defines the types. `bailiwick_client::calls` pairs each operation with its
//! request and reply. Signed objects are sent as their canonical bytes.

#[cfg(feature = "full")]
pub mod account;
pub mod approver;
pub mod blocks;
#[cfg(feature = "full")]
pub mod cases;
pub mod cluster;
pub mod compat;
#[cfg(feature = "full")]
pub mod confirmations;
pub mod console;
pub mod coverage;
pub mod desk;
#[cfg(feature = "full")]
pub mod edge;
pub mod erasure;
pub mod evidence;
pub mod hold;
#[cfg(feature = "full")]
pub mod ingest;
pub mod log;
pub mod moment;
#[cfg(feature = "full")]
pub mod number_rows;
#[cfg(feature = "full")]
pub mod numbers;
pub mod objection;
pub mod order;
#[cfg(feature = "full")]
pub mod packages;
pub mod partition;
#[cfg(feature = "full")]
pub mod placement;
pub mod queue;
#[cfg(feature = "full")]
pub mod referral;
pub mod refusal;
#[cfg(feature = "full")]
pub mod register;
pub mod request;
pub mod resupply;
pub mod root;
#[cfg(feature = "full")]
pub mod roster;
pub mod schema;
#[cfg(feature = "full")]
pub mod search;
pub mod services;
pub mod session;
#[cfg(feature = "full")]
pub mod snapshot;

pub use refusal::Refusal;

//! The shapes of the outside API: JSON at the edge, and the messages that clients, approvers and
//! vault nodes exchange (bincode over the frames of `bailiwick-transport`).
//!
//! Only shapes: what they mean is done by `bailiwick-client` on one side and `bailiwick-node` on the
//! other. Signed objects travel as their canonical bytes.

pub mod approver;
pub mod cluster;
pub mod console;
pub mod desk;
pub mod edge;
pub mod erasure;
pub mod evidence;
pub mod hold;
pub mod log;
pub mod moment;
pub mod numbers;
pub mod order;
pub mod packages;
pub mod partition;
pub mod placement;
pub mod queue;
pub mod refusal;
pub mod register;
pub mod request;
pub mod resupply;
pub mod roster;
pub mod schema;
pub mod search;
pub mod services;
pub mod session;
pub mod snapshot;

pub use refusal::Refusal;

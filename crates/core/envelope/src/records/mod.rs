//! Sealed records: plaintexts, labels, the blocks and sessions in which an edge seals them, and
//! partitions.

pub mod acknowledgement;
pub mod block;
#[cfg(feature = "full")]
mod borrowed;
#[cfg(feature = "full")]
pub mod declared_loss;
pub mod details;
#[cfg(feature = "full")]
pub mod ending;
pub mod header;
pub mod label;
pub mod layout;
#[cfg(feature = "full")]
mod leaf_hasher;
pub mod loss;
pub mod numbers;
pub mod origin;
pub mod partition;
pub mod pseudonym_keys;
#[cfg(feature = "full")]
pub mod rank;
#[cfg(feature = "full")]
pub mod record;
pub mod search;
pub mod session_state;
pub mod theft;

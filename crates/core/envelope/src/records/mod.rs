//! Sealed records: plaintexts, labels, the blocks and sessions in which an edge seals them, and
//! partitions.

pub mod acknowledgement;
pub mod block;
#[cfg(any(feature = "full", not(keyholder_build)))]
mod borrowed;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod declared_loss;
pub mod details;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod ending;
pub mod header;
pub mod label;
pub mod layout;
#[cfg(any(feature = "full", not(keyholder_build)))]
mod leaf_hasher;
pub mod loss;
pub mod numbers;
pub mod origin;
pub mod partition;
pub mod pseudonym_keys;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod rank;
#[cfg(any(feature = "full", not(keyholder_build)))]
pub mod record;
pub mod search;
pub mod session_state;
pub mod theft;

//! The client side of a disclosure: submitting an order, reviewing it, deciding on it, and opening
//! the released records.

mod account_deletions;
pub mod case;
pub mod extensions;
pub mod intake;
pub mod large_files;
mod lookups;
pub mod named;
pub mod numbers;
pub mod office_queue;
mod own_data;
pub mod queue;
pub(crate) mod received_partials;
pub mod recipient;
pub mod related;
pub mod reviewer;
pub mod search;
pub mod storage_times;

//! The leaves of the transparency log, and the data that they contribute to the quarterly report.

pub mod change;
pub mod continuation;
pub mod coverage;
#[cfg(feature = "full")]
pub mod event;
pub mod leaf;
pub mod report;
pub mod step;
pub mod tally;
pub mod total;

//! Counts for the quarterly report: each step of a case, and each quarter's totals.

mod delays;
pub(crate) mod further_parts;
mod searches;
pub(crate) mod tally;
pub(crate) mod totals;

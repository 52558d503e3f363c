//! The quarterly report: its tables, totals and published test vectors.

mod report;
mod totals;
mod vectors;

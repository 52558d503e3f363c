//! Re-exports `bailiwick-edge`, `bailiwick-desk` and `bailiwick-witness` under the paths that
//! earlier releases offered. New code should use those crates directly.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.

pub mod openapi;

pub use bailiwick_desk as desk;
pub use bailiwick_edge as edge;
pub use bailiwick_witness as witness;

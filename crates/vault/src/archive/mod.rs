//! The continuous backup of a vault's groups.

pub mod target;

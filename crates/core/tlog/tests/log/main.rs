//! Tests of the crate's public API.
//!
//! They form one binary, so that it is linked only once. `naive` is a literal implementation of RFC
//! 6962's recursion, and `peers` compares results with independent implementations.

// A test may unwrap: the panic is its failure message.
#![allow(clippy::unwrap_used)]

mod cosignatures;
mod differences;
mod foreign;
mod naive;
mod notes;
mod peers;
mod policies;
mod proofs;
mod rfc6962;
mod submissions;
mod support;
mod tiles;
mod witness;

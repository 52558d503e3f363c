//! Tests the threshold encryption through its public API: round trips, coalitions that must fail,
//! lying members and test vectors.

#[path = "../world/mod.rs"]
mod world;

mod callers;
mod coalitions;
mod dealing;
mod details;
mod holds;
mod hpke;
mod lying;
mod mixing;
mod people;
mod relabelling;
mod round_trip;
mod search;
mod time_vectors;
mod vectors;

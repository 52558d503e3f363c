//! Calls for operators: running the cluster, managing holds, authorities and policies, and changing
//! the members of committees.

pub mod erasure;
pub mod holds;
pub mod operator;
pub mod register;
pub mod rosters;
pub mod snapshot;

/// Generates a random idempotency key. Retries of a command must reuse its key.
fn fresh_key() -> bailiwick_types::CommandKey {
    bailiwick_types::CommandKey(bailiwick_random::bytes())
}

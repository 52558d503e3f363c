//! Tests of releases and of attacks on them. Each runs in a complete small system with two
//! committees, their reviewers, an edge, a recipient and an audit log. Only the clock and the disk
//! are mocked.
#![allow(
    clippy::unwrap_used,
    reason = "a story that cannot be set up is a failed test"
)]

mod accounting;
mod budgets;
mod case;
mod closing;
mod confirmed;
mod continuation;
mod denials;
mod dispute;
mod ended_requests;
mod erasure;
mod evidence;
mod found;
mod held;
mod indexed;
mod intents;
mod keys;
mod lasting;
mod later_reviewers;
mod links;
mod log;
mod mismatches;
mod model;
mod numbers;
mod partitions;
mod quorum;
mod release;
mod release_state;
mod retractions;
mod sealed;
mod search;
mod second_looks;
#[path = "../../../envelope/tests/passkeys/signer.rs"]
mod signer;
mod subjects;
mod succession;
mod trust;
mod verdict;
mod voters;
mod world;

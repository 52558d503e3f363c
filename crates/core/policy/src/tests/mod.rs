//! Tests policies, rules and orders, each with passing and failing cases.
#![allow(
    clippy::unwrap_used,
    reason = "a story that cannot be set up is a failed test"
)]

mod admission;
mod arrival;
mod bad_input;
mod boundaries;
mod deadline;
mod emergency;
mod european;
mod findings;
mod kept_minutes;
mod lead;
mod lifecycle;
mod next_step;
mod register;
mod replay;
mod request;
mod revision;
mod rules;
mod rules_later;
mod search;
mod shipped;
mod subject_access;
mod victims;
mod world;

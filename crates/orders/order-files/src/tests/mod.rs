//! Tests the parsing of order files, from every shape of message that ETSI publishes to arbitrary
//! bytes.
#![allow(
    clippy::unwrap_used,
    reason = "a story that cannot be set up is a failed test"
)]

mod approvals;
mod certificates;
mod forms;
mod messages;
mod orders;
mod properties;
mod refusals;
mod writer;

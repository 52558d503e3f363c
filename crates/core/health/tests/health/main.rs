//! Tests of the assessment of a jurisdiction.
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

mod margins;
mod members;
mod needs;
mod periods;
mod reports;
mod samples;
mod survey;

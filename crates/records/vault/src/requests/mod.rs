//! Handles disclosure requests through submission, review, release and delivery. The vault enforces
//! only the order of these steps. Each approver decides independently whether to release.

mod cases;
mod evidence;
mod finding;
mod objections;
mod reading;
pub(crate) mod release;
mod review_queue;
pub(super) mod spool;
pub(crate) mod submission;
mod timers;

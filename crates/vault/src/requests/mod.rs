//! Disclosure requests: submission, review, release and delivery. The vault enforces the order of steps; what may be
//! released, each approver decides by itself.

mod cases;
mod evidence;
mod reading;
mod release;
mod review_queue;
pub(super) mod spool;
mod submission;
mod timers;

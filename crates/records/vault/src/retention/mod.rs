//! Enforces how long records are kept. It handles holds, deletes due records, and removes their
//! traces from the disk.

mod compaction;
pub(crate) mod earlier_owners;
mod holds;
mod maintenance;
mod pace;
mod retraction_review;
mod retractions;
mod subjects;

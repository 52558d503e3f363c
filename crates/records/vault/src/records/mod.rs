//! Handles incoming records. An edge opens a session, the approvers acknowledge it, and the edge's
//! sealed blocks are then stored under that session.

mod append;
mod endings;
mod labels;
mod numbers;
pub(super) mod sessions;
pub(crate) mod shared_calls;

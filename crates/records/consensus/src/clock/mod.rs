//! Timestamps for a group's commands: which time the leader stamps them with, and which timestamps
//! its followers accept.

pub(crate) mod confirmed_clock;
pub(crate) mod log_clock;

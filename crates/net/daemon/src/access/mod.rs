//! The people who have access according to a trust file, and the log of who read what.

mod log;
mod people;

pub use log::{ACCESS_LOG, Access, AccessEntry, AccessLog, ChainReport};
pub use people::{People, Post, TrustedPeople};

//! What an approver finds out for its reviewers, and the objections that it seals for them. The
//! commands and the consoles use the same types.

pub mod account_records;
pub mod links;
pub mod objection;

//! Handles the orders behind requests. The approver decrypts and assesses its own copy of each
//! order before any reviewer decides, and lets its reviewers read it.

pub(super) mod assessment;
mod found;
mod links;
pub(super) mod order_read;
pub(super) mod own_copy;
pub(super) mod reading;

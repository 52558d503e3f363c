//! Requests under review, as an intake desk and a member's console both show them.

pub mod queue;
pub mod views;

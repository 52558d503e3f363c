//! Lists and describes requests under review, for both the intake desk and the reviewers' console.

pub mod cases;
pub mod doubts;
pub mod earlier_owner;
pub mod findings;
pub mod history;
pub mod queue;
pub mod referral;
mod search_places;
pub mod views;

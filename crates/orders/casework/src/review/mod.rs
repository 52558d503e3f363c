//! Lists and describes requests under review, for both the intake desk and the reviewers' console.

pub mod cases;
pub mod doubts;
pub mod earlier_owner;
pub mod findings;
pub mod history;
pub mod queue;
mod search_places;
pub mod views;

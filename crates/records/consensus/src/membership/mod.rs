//! Group membership: member ids, and changes to a group's voters, learners and leader.

pub(crate) mod administer;
mod first_voters;
pub(crate) mod member_id;
pub(crate) mod report;
pub(crate) mod steps;

//! Group leadership: checking that the leader works, replacing a dead leader quickly, and pacing
//! heartbeats in idle groups.

pub(crate) mod acting_leader;
pub(crate) mod failure_detector;
pub(crate) mod idle_groups;

//! A member's machine or its people change: the successor's keys, its seat in certificates of before, and the old
//! sessions that the other members re-supply to it.

mod pages;
pub(super) mod parts;
pub(super) mod resupply;
pub(super) mod rosters;

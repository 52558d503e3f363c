//! Replaces an approver when its machine or its people change. The successor generates keys and
//! takes over the slot in the existing key certificates. The other members then *re-supply* it with
//! its parts of the sessions that were sealed before it joined.

mod pages;
pub(super) mod parts;
pub(super) mod resupply;
pub(super) mod rosters;

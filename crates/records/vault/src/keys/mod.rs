//! The vault's part in managing the committees' keys: key certificates, rosters, passing old
//! sessions' parts to successors, and ending key periods.

pub(super) mod certificates;
mod erasures;
pub(super) mod overtaken_drafts;
pub(super) mod resupply;
mod rosters;

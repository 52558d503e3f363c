//! The committees' keys: certificates, rosters, what successors need of old sessions, and the end of key periods.

pub(super) mod certificates;
mod erasures;
pub(super) mod resupply;
mod rosters;

//! Releasing what was approved: from a request that the log has approved to sealed partials in the leader's spool. The
//! checks themselves are `bailiwick-disclosure`'s.

pub(super) mod basis;
pub(super) mod checks;
mod delivery;
pub(super) mod evidence;
mod indexes;
pub(super) mod inputs;
pub(super) mod ledger;
pub(super) mod releases;

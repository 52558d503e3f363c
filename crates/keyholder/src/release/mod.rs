//! Releases the shares for approved requests. It takes a request from its approval in the log to
//! sealed partials in the leader's spool, where they wait for the recipient. The checks themselves
//! are in `bailiwick-disclosure`.

pub(super) mod basis;
pub(super) mod checks;
mod delivery;
pub(super) mod dispute;
pub(super) mod evidence;
mod indexes;
pub(super) mod inputs;
pub(super) mod ledger;
pub(super) mod releases;

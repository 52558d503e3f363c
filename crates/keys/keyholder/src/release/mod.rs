//! Releases the shares for approved requests. It takes a request from its approval in the log to
//! sealed partials in the leader's spool, where they wait for the recipient. The checks themselves
//! are in `bailiwick-release-checks`.

mod basis;
pub(super) mod checks;
mod comparison;
mod delivery;
#[cfg(feature = "full")]
pub(super) mod dispute;
pub(super) mod evidence;
mod indexes;
mod inputs;
pub(super) mod ledger;
pub(super) mod releases;
mod wrong_clock;

//! Logs each lookup of a person's activity, and limits how many each service may make.
//!
//! A person's times of activity are the first thing that a stalker would want, and no committee
//! reviews a lookup. The log therefore records the caller and the case before the lookup is
//! answered. The leaf does not name the subject, because it outlives the records. A lookup of many
//! accounts has only one leaf, because the log's growth is public.

use bailiwick_envelope::leaf::LeafContent;

use crate::daily_budget::spend;
use crate::machine::{Machine, Stop, check_text};
use crate::outcome::Outcome;
use crate::rejection::{Rejection, TextField};
use crate::state::tables::LOOKUPS;

/// The number of accounts that one service may look up in a day. This allows several for each order
/// on the busiest known day, and is far below a service's number of users.
pub const LOOKUPS_A_DAY: u32 = 2_000;

/// Logs one lookup, and charges `accounts` to the caller's daily budget.
pub(crate) fn log(machine: &mut Machine<'_>, case: String, accounts: u32) -> Result<Outcome, Stop> {
    if !case.is_empty() {
        check_text(TextField::Case, &case)?;
    }
    let by = machine.by.clone();
    let limit = LOOKUPS_A_DAY;
    if !spend(machine, LOOKUPS, accounts.max(1), limit)? {
        return Err(Rejection::Lookups { by, limit }.into());
    }
    machine.log(LeafContent::Lookup { by, case })?;
    Ok(Outcome::Accepted)
}

//! What follows when an ending is stated about one request, as an objection is. The shard stops the
//! order's requests at once, and the approvers refuse later ones (rule R20).

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_policy::lifecycle::Event;
use bailiwick_types::RequestState;

use super::triage::case_outcome;
use super::{order_endings, recall, save_with};
use crate::cases::case_row::{CaseRow, LoggedStatement};
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::state::rows::RequestRow;

/// Returns whether a statement ends an order, but finds its request in a state that it does not
/// change by itself.
pub(super) fn is_late(
    machine: &Machine<'_>,
    what: &Stated,
    state: RequestState,
) -> Result<bool, Stop> {
    Ok(match what {
        Stated::Withdrawn => !state.is_open() && machine.has(Feature::LateWithdrawals)?,
        Stated::Annulled => {
            !state.is_open() && !state.is_disclosed() && machine.has(Feature::OrderEndings)?
        }
        _ => false,
    })
}

/// Logs an ending about a request that is no longer open, unless it is logged already.
///
/// The request keeps its state, whether or not it had records. The exception is one whose released
/// records have yet to be opened, which is recalled.
pub(super) fn record_late(
    machine: &mut Machine<'_>,
    mut row: RequestRow,
    mut case: CaseRow,
    statement: CaseStatement,
) -> Result<Outcome, Stop> {
    let known = case
        .statements
        .iter()
        .find(|known| known.statement.what == statement.what);
    if let Some(known) = known {
        return Ok(case_outcome(known.leaf_index, &row));
    }

    let what = statement.what.clone();
    let leaf_index = machine.log(LeafContent::Statement(Box::new(statement.clone())))?;
    case.statements.push(LoggedStatement {
        statement,
        leaf_index,
    });
    if row.state == RequestState::Disclosed {
        recall::log(machine, row.request.id(), what.as_str())?;
        row.apply_event(Event::Recalled);
    }

    let order = case.ticket.as_ref().map(|ticket| ticket.order);
    save_with(machine, &row, case)?;
    order_endings::stop_requests(machine, order, &what)?;
    Ok(case_outcome(leaf_index, &row))
}

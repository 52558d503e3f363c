//! What follows when people state that an order has ended, or that it stands after all. The shard
//! stops the order's requests at once. The approvers refuse later ones, and decide for themselves
//! whether a revocation counts (rule R20).

use std::time::Duration;

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_policy::lifecycle::Event;
use bailiwick_types::{Digest, RequestId, RequestState};

use super::submission::CASE_REQUESTS;
use super::triage::{case_outcome, illegal_event};
use super::{load_at, recall, save_with};
use crate::cases::case_row::{CaseRow, LoggedStatement};
use crate::cases::request_rows::order_digest;
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::{CaseRejection, Rejection};
use crate::state::rows::{RequestRow, array};
use crate::state::tables::ORDERS;

/// How often one person can state about one request that its order stands.
const REVOCATIONS_PER_PERSON: usize = 16;
/// How far a revocation's time may be from the log's.
const CLOCK_SLACK: Duration = Duration::from_mins(5);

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
        .rev()
        .take_while(|known| known.statement.what != Stated::Reinstated)
        .find(|known| known.statement.what == statement.what);
    if let Some(known) = known {
        return Ok(case_outcome(known.leaf_index, &row));
    }

    let word = statement.what.as_str();
    let leaf_index = log(machine, &mut case, statement)?;
    if row.state == RequestState::Disclosed {
        recall::log(machine, row.request.id(), word)?;
        row.apply_event(Event::Recalled);
    }

    let order = case.ticket.as_ref().map(|ticket| ticket.order);
    save_with(machine, &row, case)?;
    stop_order(machine, &row, order, word)?;
    Ok(case_outcome(leaf_index, &row))
}

/// Stops the requests of `order` whose records have not been delivered, because the ending `word`
/// was stated about the request `ended`.
pub(super) fn stop_order(
    machine: &mut Machine<'_>,
    ended: &RequestRow,
    order: Option<Digest>,
    word: &str,
) -> Result<(), Stop> {
    if !machine.has(Feature::OrderEndings)? {
        return Ok(());
    }

    let prefix = order_digest(&ended.request);
    for (_, id) in machine
        .reader()
        .scan_prefix(ORDERS, &prefix, CASE_REQUESTS)?
    {
        let id = RequestId(array(ORDERS, &id)?);
        let Some((mut row, Some(case))) = load_at(machine.reader(), &id, machine.stamp)? else {
            continue;
        };
        if order.is_none() || case.ticket.as_ref().map(|ticket| ticket.order) != order {
            continue;
        }

        let event = match row.state {
            state if state.is_open() => Event::Withdrawn,
            RequestState::Disclosed => Event::Recalled,
            _ => continue,
        };
        recall::log(machine, id, word)?;
        row.apply_event(event);
        save_with(machine, &row, case)?;
    }

    Ok(())
}

/// Logs one person's statement that the endings about this request were wrong. The request keeps
/// its state, so the order must be entered and judged again.
pub(super) fn record_revocation(
    machine: &mut Machine<'_>,
    row: &RequestRow,
    mut case: CaseRow,
    statement: CaseStatement,
) -> Result<Outcome, Stop> {
    let statements = || case.statements.iter();
    let has_ended = statements().any(|known| known.statement.what.ends_order());
    if !has_ended || !machine.has(Feature::OrderEndings)? {
        return Err(illegal_event(row.state, statement.what.as_str()).into());
    }
    if let Some(known) = statements().find(|known| statement.repeats(&known.statement)) {
        return Ok(case_outcome(known.leaf_index, row));
    }

    // Letters and desks compare this time with that of other events.
    let now = machine.stamp;
    if !(now.minus(CLOCK_SLACK)..=now.plus(CLOCK_SLACK)).contains(&statement.at) {
        return Err(Rejection::Malformed.into());
    }

    let earlier = statements()
        .filter(|known| known.statement.what == Stated::Reinstated)
        .filter(|known| known.statement.by == statement.by)
        .count();
    if earlier >= REVOCATIONS_PER_PERSON {
        let limit = REVOCATIONS_PER_PERSON as u32;
        return Err(CaseRejection::TooMany { limit }.into());
    }

    let leaf_index = log(machine, &mut case, statement)?;
    save_with(machine, row, case)?;
    Ok(case_outcome(leaf_index, row))
}

fn log(
    machine: &mut Machine<'_>,
    case: &mut CaseRow,
    statement: CaseStatement,
) -> Result<u64, Stop> {
    let leaf_index = machine.log(LeafContent::Statement(Box::new(statement.clone())))?;
    case.statements.push(LoggedStatement {
        statement,
        leaf_index,
    });
    Ok(leaf_index)
}

//! Ends the secrecy of requests that ended without a disclosure. Such a request has no subject to
//! notify, but must not stay secret forever. A participant states that it may now be made public,
//! and an auditor can then open its leaves.
//!
//! A vault cannot read the order, so it relies on the members: t of each role must agree on when
//! its secrecy ends. If the request ends before that many have read the order, they read it
//! afterwards, and it stays secret until they have.

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_types::store::StoreError;
use bailiwick_types::{RequestId, RequestState};

use super::submission::CASE_REQUESTS;
use super::triage::{case_outcome, illegal_event};
use super::{load_now, save_with, triage_row};
use crate::cases::case_row::{CaseRow, LoggedStatement, reading_state};
use crate::cases::request_rows::order_digest;
use crate::compat::{Feature, has_feature};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::CaseRejection;
use crate::state::rows::{RequestRow, array, corrupt};
use crate::state::tables::{OPEN_REQUESTS, ORDERS, REQUESTS};

/// Returns whether a request has ended without an answer. One that was recalled after a release
/// does not qualify. A search's result is not an answer, so a search qualifies once it has been
/// disclosed.
pub(crate) fn is_unanswered(machine: &Machine<'_>, row: &RequestRow) -> Result<bool, StoreError> {
    let state = row.state_at(machine.stamp);
    let was_released = row.state == RequestState::Recalled && row.has_released_records();
    let has_ended_unanswered = match row.request.purpose {
        Purpose::Search => state.is_end() || state.is_disclosed(),
        Purpose::Identify | Purpose::History => state.is_end() && !was_released,
    };
    Ok(has_ended_unanswered && machine.has(Feature::NoticeWithoutDisclosure)?)
}

/// Returns whether members may still assess a request that has ended, to state when its order's
/// secrecy ends. If it had no records, all members may. Otherwise they may until enough have read
/// the order. A request that has only timed out is still open in the store, and its end must be
/// logged first.
pub(crate) fn may_be_read(
    machine: &Machine<'_>,
    row: &RequestRow,
    case: &CaseRow,
) -> Result<bool, StoreError> {
    let store = machine.reader();
    let number = row.number.to_be_bytes();
    Ok(match reading_state(row) {
        RequestState::NoData => has_feature(store, Feature::ReadingEndedOrders)?,
        state => case.lacks_readers(store, state)? && store.get(OPEN_REQUESTS, &number)?.is_none(),
    })
}

/// Logs a statement that a request which ended without a disclosure is no longer secret. The
/// request's state does not change.
pub(crate) fn settle(
    machine: &mut Machine<'_>,
    mut row: RequestRow,
    mut case: CaseRow,
    statement: CaseStatement,
) -> Result<Outcome, Stop> {
    row.state = row.state_at(machine.stamp);
    if case.is_notice_settled() {
        return Err(illegal_event(row.state, statement.what.as_str()).into());
    }

    let until = case.secret_until(machine.reader(), reading_state(&row))?;
    if machine.stamp < until {
        return Err(CaseRejection::Secret { until }.into());
    }
    if case.is_unread(machine.reader(), reading_state(&row))? {
        return Err(CaseRejection::Unread.into());
    }

    check_case(machine, &row)?;
    let leaf_index = machine.log(LeafContent::Statement(Box::new(statement.clone())))?;
    case.statements.push(LoggedStatement {
        statement,
        leaf_index,
    });
    save_with(machine, &row, case)?;
    Ok(case_outcome(leaf_index, &row))
}

/// Checks that all requests for the same case may be made public, because this request would reveal
/// the others.
fn check_case(machine: &Machine<'_>, row: &RequestRow) -> Result<(), Stop> {
    let order = order_digest(&row.request);
    let requests = machine
        .reader()
        .scan_prefix(ORDERS, &order, CASE_REQUESTS)?;
    for (_, rd) in requests {
        let rd = RequestId(array(ORDERS, &rd)?);
        let other = load_now(machine, &rd)?.ok_or_else(|| corrupt(REQUESTS))?;
        if !may_be_known(machine, &other)? {
            return Err(CaseRejection::SameCase.into());
        }
    }
    Ok(())
}

/// Returns whether a request may be made public: either a person has stated that its subjects were
/// or may be informed, or it ended without an answer and is not secret.
fn may_be_known(machine: &Machine<'_>, row: &RequestRow) -> Result<bool, StoreError> {
    let case = triage_row::load(machine.reader(), &row.request.id())?;
    if case.as_ref().is_some_and(CaseRow::is_notice_settled) {
        return Ok(true);
    }
    let is_secret = match case {
        Some(case) => {
            let store = machine.reader();
            machine.stamp < case.secret_until(store, reading_state(row))?
                || case.is_unread(store, reading_state(row))?
        }
        None => false,
    };
    Ok(!is_secret && is_unanswered(machine, row)?)
}

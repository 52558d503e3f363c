//! Keeps the endings of whole orders, and their revocations. The shard checks who has signed one,
//! and stops the order's requests at once. The approvers refuse later requests, and decide for
//! themselves whether a revocation counts (rule R20).
//!
//! The rows name no authority or subject. They are never deleted, and outlast the audit log.

use std::time::Duration;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::order_ending::OrderEnding;
use bailiwick_envelope::signers::{Grant, Right};
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_policy::lifecycle::Event;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, RequestId, RequestState};
use serde::{Deserialize, Serialize};

use super::{load_at, recall, save_with, triage_row};
use crate::administration::enrolment::{Kind, find, panel_seat};
use crate::administration::root::root;
use crate::cases::case_row::CaseRow;
use crate::compat::Feature;
use crate::keys::certificates::member;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::{CaseRejection, Rejection, SignerRejection};
use crate::state::rows::{CertificateRow, parse, read, write};
use crate::state::tables::{CERTIFICATES, ORDER_ENDINGS};

/// How often one key can make the same statement about one order.
const STATEMENTS_PER_KEY: usize = 64;
/// How far a statement's time may be from the log's.
const CLOCK_SLACK: Duration = Duration::from_mins(5);

/// An ending or a revocation, with its place in the audit log.
#[derive(Serialize, Deserialize)]
struct EndingRow {
    ending: OrderEnding,
    leaf_index: u64,
}

/// Checks and logs an ending or a revocation, unless it is logged already.
///
/// A revocation needs no ending, because approvers remember those that a restore has lost.
pub(crate) fn record(machine: &mut Machine<'_>, ending: OrderEnding) -> Result<Outcome, Stop> {
    let statement = &ending.statement;
    let what = statement.what.clone();
    if !what.is_about_order() || !machine.has(Feature::OrderEndings)? {
        return Err(Rejection::Malformed.into());
    }
    check_signer(machine, statement)?;

    let order = ending.order();
    let known = rows(machine.reader(), order)?;
    if is_repeated(statement, &known) {
        return Ok(Outcome::Accepted);
    }
    check_room(statement, &known)?;
    if what == Stated::Reinstated {
        check_signed_now(machine, statement)?;
    }

    let key = [&order.0[..], &(known.len() as u32).to_be_bytes()].concat();
    log(machine, &key, ending)?;
    if what.ends_order() {
        stop_requests(machine, Some(order), &what)?;
    }
    Ok(Outcome::Accepted)
}

/// Stops the requests for `order` whose records have not been delivered. An annulment also recalls
/// those that have.
pub(super) fn stop_requests(
    machine: &mut Machine<'_>,
    order: Option<Digest>,
    what: &Stated,
) -> Result<(), Stop> {
    let Some(order) = order else {
        return Ok(());
    };
    if !machine.has(Feature::OrderEndings)? {
        return Ok(());
    }

    for id in triage_row::requests_of_order(machine.reader(), order)? {
        let Some((mut row, Some(case))) = load_at(machine.reader(), &id, machine.stamp)? else {
            continue;
        };

        let event = match row.state_at(machine.stamp) {
            state if state.is_open() => Event::Withdrawn,
            state if state.is_disclosed() && *what == Stated::Annulled => Event::Annulled,
            RequestState::Disclosed => Event::Recalled,
            _ => continue,
        };
        recall::log(machine, id, what.as_str())?;
        row.apply_event(event);
        save_with(machine, &row, case)?;
    }

    Ok(())
}

/// Returns the statements about the order of `case` that were logged after the leaf `entry`. The
/// approvers judge the earlier ones.
pub(crate) fn statements_since(
    store: &dyn ReadStore,
    case: &CaseRow,
    entry: u64,
) -> Result<Vec<CaseStatement>, StoreError> {
    let Some(ticket) = &case.ticket else {
        return Ok(Vec::new());
    };
    Ok(rows(store, ticket.order)?
        .into_iter()
        .filter(|row| entry < row.leaf_index)
        .map(|row| row.ending.statement)
        .collect())
}

/// Returns the requests for an order that have ended.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn ended_requests(store: &dyn ReadStore, order: Digest) -> Result<Vec<RequestId>, StoreError> {
    let mut ended = Vec::new();
    for id in triage_row::requests_of_order(store, order)? {
        if super::load(store, &id)?.is_some_and(|row| row.state.is_end()) {
            ended.push(id);
        }
    }
    Ok(ended)
}

/// Logs all endings and revocations again, at the start of a new audit log.
pub(crate) fn log_all(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    for (key, row) in machine
        .reader()
        .scan_prefix(ORDER_ENDINGS, &[], usize::MAX)?
    {
        let row: EndingRow = parse(ORDER_ENDINGS, &row)?;
        log(machine, &key, row.ending)?;
    }
    Ok(())
}

fn log(machine: &mut Machine<'_>, key: &[u8], ending: OrderEnding) -> Result<(), StoreError> {
    let leaf_index = machine.log(LeafContent::OrderEnding(Box::new(ending.clone())))?;
    write(
        machine.store,
        ORDER_ENDINGS,
        key,
        &EndingRow { ending, leaf_index },
    )
}

fn rows(store: &dyn ReadStore, order: Digest) -> Result<Vec<EndingRow>, StoreError> {
    store
        .scan_prefix(ORDER_ENDINGS, &order.0, usize::MAX)?
        .iter()
        .map(|(_, row)| parse(ORDER_ENDINGS, row))
        .collect()
}

/// Returns whether a statement adds nothing. A desk sends its endings again at each start, perhaps
/// under a new key, and that must not undo a revocation.
fn is_repeated(statement: &CaseStatement, known: &[EndingRow]) -> bool {
    known.iter().map(|row| &row.ending.statement).any(|known| {
        (&known.by, &known.what, known.at) == (&statement.by, &statement.what, statement.at)
    })
}

/// Checks that the statement's signer, or a service that may speak for her, has sent it, and that
/// the root allows her to make it.
///
/// An intake service may end an order in its own name, because it can recall any request. A reviewer
/// needs no permission to revoke an ending, and can send that through her approver.
fn check_signer(machine: &Machine<'_>, statement: &CaseStatement) -> Result<(), Stop> {
    let store = machine.reader();
    let sender = &machine.by;
    let is_own = statement.by == *sender;
    let is_from_intake = find(store, Kind::Intake, sender)?.is_some();
    let is_by_reviewer = is_reviewer(machine, &statement.key)?;
    let is_reviewers_revocation = is_by_reviewer && statement.what == Stated::Reinstated;

    if !(is_own || is_from_intake || is_reviewers_revocation)
        || statement.verify_in(&machine.state.origin).is_err()
    {
        return Err(CaseRejection::Signature(sender.clone()).into());
    }
    if !(is_from_intake || is_by_reviewer || panel_seat(store, sender, &statement.key)?.is_some()) {
        return Err(CaseRejection::Person(sender.clone()).into());
    }

    let root = root(store)?;
    let has = |right| {
        let grant = Grant::new(right, statement.by.clone(), statement.key);
        root.as_ref()
            .is_none_or(|root| root.signers.grants.contains(&grant))
    };
    let is_services_ending = is_own && statement.what.ends_order() && has(Right::Intake);
    if has(Right::States(statement.what.permission()))
        || is_services_ending
        || is_reviewers_revocation
    {
        return Ok(());
    }

    let by = statement.by.clone();
    let what = statement.what.as_str().to_owned();
    Err(SignerRejection::Statement { by, what }.into())
}

/// Returns whether a key belongs to a reviewer of an approver in the newest certificate.
fn is_reviewer(machine: &Machine<'_>, key: &IdentityKey) -> Result<bool, StoreError> {
    let store = machine.reader();
    let number = machine.state.certificates;
    let Some(newest) = read::<CertificateRow>(store, CERTIFICATES, &number.to_be_bytes())? else {
        return Ok(false);
    };

    for (role, listed) in newest.certificate.body.members() {
        let found = member(store, number, role, listed.slot, machine.stamp)?;
        if found.is_some_and(|member| member.reviewers.contains(key)) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Checks that a statement was signed just now, because it counts for a time from its signature.
pub(super) fn check_signed_now(
    machine: &Machine<'_>,
    statement: &CaseStatement,
) -> Result<(), Rejection> {
    let now = machine.stamp;
    if (now.minus(CLOCK_SLACK)..=now.plus(CLOCK_SLACK)).contains(&statement.at) {
        Ok(())
    } else {
        Err(Rejection::Malformed)
    }
}

fn check_room(statement: &CaseStatement, known: &[EndingRow]) -> Result<(), CaseRejection> {
    let earlier = known
        .iter()
        .map(|row| &row.ending.statement)
        .filter(|known| known.what == statement.what && known.key == statement.key)
        .count();
    if earlier < STATEMENTS_PER_KEY {
        Ok(())
    } else {
        let limit = STATEMENTS_PER_KEY as u32;
        Err(CaseRejection::TooMany { limit })
    }
}

//! Reviewers' decisions (docs/explanation/cryptography.md section 7). Both quorums must approve one
//! request and one selection.

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::approval::{Approval, ApprovalStatement, Decision};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_policy::lifecycle::Event;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{RequestState, Role, Slot};

use super::triage::advance;
use super::{empty, load_at, save, save_with, second_looks};
use crate::administration::changes;
use crate::cases::case_row::CaseRow;
use crate::cases::request_rows::has_entered;
use crate::compat::Feature;
use crate::keys::certificates::{day_old_at, member, newest_before, period};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::DecisionRejection;
use crate::report::tally;
use crate::state::rows::{LoggedDecision, PeriodRow, RequestRow};

pub(crate) fn decide(machine: &mut Machine<'_>, approval: Approval) -> Result<Outcome, Stop> {
    let statement = &approval.statement;
    let rd = statement.request;
    let unknown = DecisionRejection::UnknownRequest(rd);
    let (mut row, case) = load_at(machine.reader(), &rd, machine.stamp)?.ok_or(unknown)?;
    let case = case.filter(|case| case.ticket.is_some());

    let role = statement.role;
    let slot = statement.slot;
    if let Some(known) = row
        .decisions
        .iter()
        .find(|known| decision_seat(known) == (role, slot))
    {
        return if known.approval == approval {
            Ok(Outcome::Decided {
                leaf_index: known.leaf_index,
                state: row.state_at(machine.stamp),
            })
        } else {
            Err(DecisionRejection::SlotDecided { role, slot }.into())
        };
    }

    if second_looks::is_taken_back(machine.reader(), &approval)? {
        return Err(DecisionRejection::TakenBack.into());
    }

    check_open(machine, &row, case.as_ref(), statement.decision)?;
    check_order(machine, case.is_some(), statement.decision)?;
    check_statement(&row, statement)?;

    let certificates = involved_certificates(machine.reader(), &row)?;
    let key = &approval.reviewer;
    check_reviewer(machine, &certificates, role, slot, key, &row)?;
    approval
        .verify_in(&machine.state.origin)
        .map_err(|_| DecisionRejection::Signature)?;
    check_person(machine, &row)?;

    let is_on_panel = |case: &CaseRow| case.panel.iter().any(|known| known.by == machine.by);
    if case.as_ref().is_some_and(is_on_panel) {
        return Err(DecisionRejection::PanelPerson(machine.by.clone()).into());
    }
    if row.is_empty() && approval.statement.decision == Decision::Approve {
        empty::check_approval(machine.reader(), &row, case.as_ref(), &approval)?;
    }

    let content = LeafContent::Decision(Box::new(approval.clone()));
    let leaf_index = machine.log(content)?;
    let by = machine.by.clone();
    let decision = approval.statement.decision;
    row.decisions.push(LoggedDecision {
        approval,
        by,
        leaf_index,
    });

    match case {
        Some(mut case) => {
            advance(machine, &mut row, &mut case)?;
            save_with(machine, &row, case)?;
        }
        None => {
            if row.state == RequestState::InReview {
                count(machine, &mut row, &certificates, decision)?;
            }
            save(machine, &row)?;
        }
    }

    let state = row.state;
    Ok(Outcome::Decided { leaf_index, state })
}

fn decision_seat(decision: &LoggedDecision) -> (Role, Slot) {
    let statement = &decision.approval.statement;
    (statement.role, statement.slot)
}

/// Checks that the request's state allows this decision. A request in review accepts any decision.
/// One that is already approved, or waits only for the enforcing authority, still accepts
/// approvals, because a member releases only if its own reviewer approved. To stop it at that
/// point, recall it.
fn check_open(
    machine: &Machine<'_>,
    row: &RequestRow,
    case: Option<&CaseRow>,
    decision: Decision,
) -> Result<(), DecisionRejection> {
    let state = row.state_at(machine.stamp);
    let is_held_back = state == RequestState::HeldForAuthority
        && case.is_some_and(|case| case.notice.notified_with_order);
    match (state, decision) {
        (RequestState::InReview, _) => Ok(()),
        (state, Decision::Approve) if state.may_release() || is_held_back => Ok(()),
        _ => Err(DecisionRejection::NotInReview { state }),
    }
}

/// Rejects an approval of a request that has no ticket of an order, if the policy in force requires
/// orders. Such a request can still be refused, and otherwise lapses.
fn check_order(machine: &Machine<'_>, has_ticket: bool, decision: Decision) -> Result<(), Stop> {
    let unverified = decision == Decision::Approve && !has_ticket;
    if unverified && demands_ticket(machine.reader())? {
        Err(DecisionRejection::NoOrder.into())
    } else {
        Ok(())
    }
}

/// Returns whether the policy in force lists the types of order that it accepts, so that a request
/// without an order's ticket cannot be approved.
pub(crate) fn demands_ticket(store: &dyn ReadStore) -> Result<bool, StoreError> {
    Ok(tally::is_open(store)? && changes::has_instruments(store)?)
}

fn check_statement(
    row: &RequestRow,
    statement: &ApprovalStatement,
) -> Result<(), DecisionRejection> {
    if statement.selection != row.selection.id() {
        return Err(DecisionRejection::Selection);
    }
    if statement.rosters != row.roster_references() {
        return Err(DecisionRejection::Rosters);
    }
    Ok(())
}

/// Returns one period of each certificate that the request involves.
pub(crate) fn involved_certificates(
    store: &dyn ReadStore,
    row: &RequestRow,
) -> Result<Vec<PeriodRow>, StoreError> {
    if row.is_empty() {
        return empty::certificates(store, row);
    }
    let mut rows: Vec<PeriodRow> = Vec::new();
    for number in &row.periods {
        let period = period(store, *number)?;
        let known = |row: &PeriodRow| row.certificate_number == period.certificate_number;
        if !rows.iter().any(known) {
            rows.push(period);
        }
    }
    Ok(rows)
}

/// A slot in a certificate that does not list a reviewer's key.
struct OlderSeat {
    member: IdentityKey,
    /// Whether the certificate has lasting keys.
    is_lasting: bool,
}

/// Checks that every certificate involved lists `key` as a reviewer of the slot. It uses the
/// rosters in force when the request was logged, because a decision names those.
///
/// Records outlast their reviewers. It is therefore enough if the newest certificate before the
/// request lists the key for the same member. Unless the records are under lasting keys, the newest
/// certificate from a day before the request must list it too.
pub(super) fn check_reviewer(
    machine: &Machine<'_>,
    certificates: &[PeriodRow],
    role: Role,
    slot: Slot,
    key: &IdentityKey,
    row: &RequestRow,
) -> Result<(), Stop> {
    let seated = |number| member(machine.reader(), number, role, slot, row.logged_at);
    let not_reviewer = DecisionRejection::NotReviewer { role, slot };

    let mut older = Vec::new();
    for certificate in certificates {
        let member = seated(certificate.certificate_number)?.ok_or(not_reviewer.clone())?;
        if !member.reviewers.contains(key) {
            older.push(OlderSeat {
                member: member.identity,
                is_lasting: certificate.is_lasting(),
            });
        }
    }

    if older.is_empty() {
        return Ok(());
    }

    // Returns the slot's member in a later certificate, if that lists the key.
    let listed_for = |number: Option<u32>| -> Result<Option<IdentityKey>, StoreError> {
        let member = number.map(seated).transpose()?.flatten();
        Ok(member
            .filter(|member| member.reviewers.contains(key))
            .map(|member| member.identity))
    };
    let newest = listed_for(newest_before(machine, row.leaf_index)?)?;

    let day_old = if machine.has(Feature::LaterReviewers)? {
        listed_for(day_old_at(machine, row.logged_at)?)?
    } else {
        None
    };

    let has_joined = |seat: OlderSeat| {
        newest == Some(seat.member) && (seat.is_lasting || day_old == Some(seat.member))
    };
    if older.into_iter().all(has_joined) {
        Ok(())
    } else {
        Err(not_reviewer.into())
    }
}

/// Checks that the caller neither entered the request nor has already decided on it for any slot.
fn check_person(machine: &Machine<'_>, row: &RequestRow) -> Result<(), Stop> {
    let by = machine.by.clone();
    let request = &row.request;
    if has_entered(machine.reader(), &request.id().0, &request.entered_by, &by)? {
        return Err(DecisionRejection::OwnRequest(by).into());
    }
    match row.decisions.iter().find(|known| known.by == by) {
        Some(known) => {
            let (role, slot) = decision_seat(known);
            Err(DecisionRejection::SamePerson { by, role, slot }.into())
        }
        None => Ok(()),
    }
}

/// Updates the request after a reviewer's decision. It is approved once both committees reach their
/// quorum in the key certificate of every selected record, and refused for good once one committee
/// no longer can.
pub(super) fn count(
    machine: &mut Machine<'_>,
    row: &mut RequestRow,
    certificates: &[PeriodRow],
    decision: Decision,
) -> Result<(), StoreError> {
    let approved = |role| is_quorum(certificates, role, slots_that(row, role, true));
    let refused = |role| is_blocked(certificates, role, slots_that(row, role, false));
    match decision {
        Decision::Approve if Role::ALL.into_iter().all(approved) => {
            if row.is_empty() {
                return empty::end(machine.reader(), row);
            }
            row.apply_event(Event::Approved);
        }
        Decision::Refuse(code) if Role::ALL.into_iter().any(refused) => {
            row.apply_event(Event::Refused);
            row.refusal = Some(code);
            let request = row.request.id();
            machine.log(LeafContent::Refusal { request, code })?;
        }
        _ => {}
    }

    Ok(())
}

/// Counts the slots of a role that approved or, if `approve` is false, that refused.
pub(crate) fn slots_that(row: &RequestRow, role: Role, approve: bool) -> usize {
    row.decisions
        .iter()
        .map(|known| &known.approval.statement)
        .filter(|statement| {
            statement.role == role && (statement.decision == Decision::Approve) == approve
        })
        .count()
}

/// Returns whether `count` slots of a role are a quorum in every certificate involved.
pub(crate) fn is_quorum(certificates: &[PeriodRow], role: Role, count: usize) -> bool {
    count >= highest_threshold(certificates, role)
}

/// Returns whether a role can no longer give `asked` approvals, given that `against` slots
/// disagree.
pub(crate) fn is_out_of_reach(
    certificates: &[PeriodRow],
    role: Role,
    asked: usize,
    against: usize,
) -> bool {
    against > 0
        && certificates
            .iter()
            .map(|period| period.threshold(role))
            .any(|threshold| asked + against > usize::from(threshold.members()))
}

/// Returns whether a role can no longer reach a quorum, given that `against` slots disagree.
pub(crate) fn is_blocked(certificates: &[PeriodRow], role: Role, against: usize) -> bool {
    certificates
        .iter()
        .map(|period| period.threshold(role))
        .any(|threshold| against > usize::from(threshold.members() - threshold.needed()))
}

/// Returns a role's highest threshold among the certificates involved.
pub(crate) fn highest_threshold(certificates: &[PeriodRow], role: Role) -> usize {
    certificates
        .iter()
        .map(|period| usize::from(period.threshold(role).needed()))
        .max()
        // A request without certificates ended at its entry, and never gets this far.
        .unwrap_or(usize::MAX)
}

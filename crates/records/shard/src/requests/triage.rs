//! Moves a request with an order's ticket through its states until it is approved. The shard counts
//! the approvers' assessments, people's statements, and the decisions of the rights panel and the
//! reviewers. [`bailiwick_policy::lifecycle`] then gives the request's state, which does not depend
//! on the order in which these arrived.
//!
//! The shard does not check whether any of these inputs is true. Every approver evaluates all rules
//! again before it releases its shares.

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::assessment::{AssessedDisposition as Says, Assessment, CaseTerms};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::lifecycle::Event;
use bailiwick_types::store::StoreError;
use bailiwick_types::{RequestId, RequestState, Role, Timestamp};

use super::decisions::{
    highest_threshold, involved_certificates, is_blocked, is_out_of_reach, is_quorum, slots_that,
};
use super::{empty, triage_row, unanswered};
use crate::cases::case_row::{AskedApprover, CaseRow, LoggedAssessment, LoggedStatement};
use crate::compat::Feature;
use crate::keys::certificates::member;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::{CaseRejection, RequestRejection};
use crate::state::rows::{PeriodRow, RequestRow};
use crate::{log, requests};

/// Logs an approver's assessment of a request. If the approver assesses it again, only the latest
/// assessment counts.
pub(crate) fn assess(
    machine: &mut Machine<'_>,
    assessment: Assessment,
    turn: u32,
) -> Result<Outcome, Stop> {
    let (mut row, mut case) = load(machine, &assessment.request)?;
    if let Some(known) = case
        .valid_assessments()
        .find(|known| known.assessment == assessment)
    {
        return Ok(case_outcome(known.leaf_index, &row));
    }

    // After the approval, an approver may still say why it does not release. After the request's
    // end, it may say whether the order is secret. Such a late assessment is logged, but changes no
    // state.
    let refuses = matches!(assessment.disposition, Says::Refuse { .. });
    let is_late =
        (refuses && row.state.may_release()) || unanswered::may_be_read(machine, &row, &case)?;
    if !is_late {
        check_pending(&row, "assess")?;
    }
    if turn != case.turn {
        let asked = case.turn;
        return Err(CaseRejection::Turn { asked, got: turn }.into());
    }

    let role = assessment.role;
    let slot = assessment.slot;
    check_member(machine, &case, &assessment)?;

    let leaf_index = machine.log(LeafContent::Assessment(assessment))?;
    let assessor = |said: &LoggedAssessment| (said.assessment.role, said.assessment.slot);
    case.assessments
        .retain(|said| assessor(said) != (role, slot));
    case.assessments.push(LoggedAssessment {
        assessment,
        turn,
        leaf_index,
    });

    advance(machine, &mut row, &mut case)?;
    requests::save_with(machine, &row, case)?;
    Ok(case_outcome(leaf_index, &row))
}

/// Logs an approver's signed reason for not releasing a request that came without an order's
/// ticket. The request's state does not change, because other approvers may still release it.
pub(crate) fn refuse(machine: &mut Machine<'_>, assessment: Assessment) -> Result<Outcome, Stop> {
    let rd = assessment.request;
    let (row, case) = requests::load_at(machine.reader(), &rd, machine.stamp)?
        .ok_or(RequestRejection::Unknown(rd))?;
    let mut case = case
        .filter(|case| case.ticket.is_none())
        .ok_or(CaseRejection::Order)?;

    let role = assessment.role;
    let slot = assessment.slot;
    let is_same_assessor =
        |said: &&LoggedAssessment| (said.assessment.role, said.assessment.slot) == (role, slot);
    if let Some(known) = case.assessments.iter().find(is_same_assessor) {
        return Ok(case_outcome(known.leaf_index, &row));
    }

    let refuses = matches!(assessment.disposition, Says::Refuse { .. });
    let state = row.state_at(machine.stamp);
    if !refuses || !state.may_release() {
        return Err(illegal_event(state, "refuse").into());
    }

    check_member(machine, &case, &assessment)?;
    let leaf_index = machine.log(LeafContent::Assessment(assessment))?;
    case.assessments.push(LoggedAssessment {
        assessment,
        turn: case.turn,
        leaf_index,
    });
    requests::save_with(machine, &row, case)?;

    Ok(case_outcome(leaf_index, &row))
}

/// Checks that an assessment is signed by the approver in that slot of the order's certificate.
fn check_member(
    machine: &Machine<'_>,
    case: &CaseRow,
    assessment: &Assessment,
) -> Result<(), Stop> {
    let role = assessment.role;
    let slot = assessment.slot;
    let certificate = case.certificate;
    let at = machine.stamp;
    let found = member(machine.reader(), certificate, role, slot, at)?;
    if found.is_some_and(|member| assessment.verify(&member.identity).is_ok()) {
        Ok(())
    } else {
        Err(CaseRejection::Member { role, slot }.into())
    }
}

pub(crate) fn case_outcome(leaf_index: u64, row: &RequestRow) -> Outcome {
    let state = row.state;
    Outcome::StateChanged { leaf_index, state }
}

/// Loads a request and its order's row, with passed deadlines applied. A request without a ticket
/// is rejected.
pub(crate) fn load(machine: &Machine<'_>, rd: &RequestId) -> Result<(RequestRow, CaseRow), Stop> {
    let (row, case) = load_any(machine, rd)?;
    match case.ticket {
        Some(_) => Ok((row, case)),
        None => Err(CaseRejection::NoOrder.into()),
    }
}

/// Loads a request and its order's row, with passed deadlines applied, whether or not it has a
/// ticket.
pub(crate) fn load_any(
    machine: &Machine<'_>,
    rd: &RequestId,
) -> Result<(RequestRow, CaseRow), Stop> {
    let (row, case) = requests::load_at(machine.reader(), rd, machine.stamp)?
        .ok_or(RequestRejection::Unknown(*rd))?;
    Ok((row, case.ok_or(CaseRejection::NoOrder)?))
}

/// Rejects an event unless the request still waits for its approval.
pub(crate) fn check_pending(row: &RequestRow, event: &str) -> Result<(), CaseRejection> {
    match row.state {
        state if state.is_pending() => Ok(()),
        state => Err(illegal_event(state, event)),
    }
}

pub(crate) fn illegal_event(state: RequestState, event: &str) -> CaseRejection {
    let event = event.to_owned();
    CaseRejection::State { state, event }
}

/// Updates the state of a request that is not approved yet, from the assessments, statements and
/// decisions so far.
pub(crate) fn advance(
    machine: &mut Machine<'_>,
    row: &mut RequestRow,
    case: &mut CaseRow,
) -> Result<(), StoreError> {
    if !row.state.is_pending() {
        return Ok(());
    }

    let certificates = involved_certificates(machine.reader(), row)?;
    case.terms = agreed_terms(case, &certificates).or(case.terms);
    if let Some(notice) = agreed_notice(case, &certificates)
        && notice != case.notice
    {
        triage_row::set_notice(machine, row, case, notice)?;
    }
    if case.authority_cleared && machine.has(Feature::RepeatedStatements)? {
        wait_on(machine, case, &certificates)?;
    }

    let ends_unreleased = row.is_empty() && !empty::is_reviewed(machine.reader(), case)?;
    let is_contested = case.has_vote_against() && machine.has(Feature::LastingVotes)?;
    let (event, refusal) = review_event(
        row,
        case,
        &certificates,
        ends_unreleased,
        is_contested,
        machine.stamp,
    );
    if event == Event::NothingFound {
        return empty::end(machine.reader(), row);
    }
    if event == Event::FoundIncomplete && row.state != RequestState::Incomplete {
        case.incomplete_since = Some(machine.stamp);
    }
    if let Some(code) = refusal {
        let request = row.request.id();
        machine.log(LeafContent::Refusal { request, code })?;
        row.refusal = Some(code);
    }

    row.apply_event(event);
    Ok(())
}

/// Makes a request keep waiting for the enforcing authority if the approvers do not accept that it
/// is cleared.
///
/// Approvers assess a request again after a person states that the enforcing authority cleared it,
/// and after that authority's time to object ends. If so many still want to wait that no quorum is
/// possible without them, they distrust the stated answer or notification. The request then waits
/// for the time that the next notification started, or for a new notification.
fn wait_on(
    machine: &Machine<'_>,
    case: &mut CaseRow,
    certificates: &[PeriodRow],
) -> Result<(), StoreError> {
    let waits = |a: &Assessment| a.disposition == Says::HoldForAuthority;
    if case.notice.notified_with_order || !any_role_is_blocked(case, certificates, &waits) {
        return Ok(());
    }
    let has_passed = |until: Timestamp| until <= machine.stamp;
    while case.window_until().is_some_and(has_passed) {
        case.notified_at = next_notification(machine, case)?;
    }
    case.authority_cleared = false;
    Ok(())
}

/// Returns the log time of the next statement that the enforcing authority was notified, after the
/// one that currently counts.
fn next_notification(
    machine: &Machine<'_>,
    case: &CaseRow,
) -> Result<Option<Timestamp>, StoreError> {
    for LoggedStatement {
        statement,
        leaf_index,
    } in &case.statements
    {
        if statement.what == Stated::Notified
            && let Some(leaf) = log::leaf(machine.reader(), *leaf_index)?
            && Some(leaf.logged_at) > case.notified_at
        {
            return Ok(Some(leaf.logged_at));
        }
    }
    Ok(None)
}

/// Returns the case's terms, such as its deadlines, if a quorum of each committee has stated the
/// same ones.
fn agreed_terms(case: &CaseRow, certificates: &[PeriodRow]) -> Option<CaseTerms> {
    case.valid_assessments()
        .map(|said| said.assessment.terms)
        .find(|terms| every_role_has_quorum(case, certificates, &|a| a.terms == *terms))
}

/// Returns the terms for informing the subject and the enforcing authority, if a quorum of each
/// committee has stated the same ones. Returns `None` if there is no such quorum, or the terms are
/// the default.
fn agreed_notice(case: &CaseRow, certificates: &[PeriodRow]) -> Option<NoticeTerms> {
    case.valid_assessments()
        .map(|said| said.assessment.notice)
        .filter(|notice| *notice != NoticeTerms::default())
        .find(|notice| every_role_has_quorum(case, certificates, &|a| a.notice == *notice))
}

/// Returns how many reviewers of a committee must approve. This is the quorum of every certificate
/// involved, or a higher number if a quorum of each committee's approvers states that their
/// policies require it.
pub(crate) fn approvals_asked(case: &CaseRow, certificates: &[PeriodRow], role: Role) -> usize {
    let agreed = case
        .valid_assessments()
        .map(|said| said.assessment.quorum.of(role))
        .filter(|asked| every_role_has_quorum(case, certificates, &|a| a.quorum.of(role) >= *asked))
        .max()
        .unwrap_or(0);
    highest_threshold(certificates, role).max(usize::from(agreed))
}

fn count(case: &CaseRow, role: Role, says: &dyn Fn(&Assessment) -> bool) -> usize {
    case.valid_assessments()
        .map(|said| &said.assessment)
        .filter(|a| a.role == role && says(a))
        .count()
}

fn every_role_has_quorum(
    case: &CaseRow,
    certificates: &[PeriodRow],
    says: &dyn Fn(&Assessment) -> bool,
) -> bool {
    let met = |role| is_quorum(certificates, role, count(case, role, says));
    Role::ALL.into_iter().all(met)
}

fn any_role_is_blocked(
    case: &CaseRow,
    certificates: &[PeriodRow],
    says: &dyn Fn(&Assessment) -> bool,
) -> bool {
    let blocked = |role| is_blocked(certificates, role, count(case, role, says));
    Role::ALL.into_iter().any(blocked)
}

/// Derives the next event in a pending request's life cycle from all its assessments, statements
/// and decisions. Returns the first event that applies and, for a refusal, its code.
///
/// `ends_unreleased` is true for an empty request that [is not reviewed](empty::is_reviewed).
/// A request that `is_contested` by a member of the rights panel waits for the panel, whatever sent
/// it there.
fn review_event(
    row: &RequestRow,
    case: &CaseRow,
    certificates: &[PeriodRow],
    ends_unreleased: bool,
    is_contested: bool,
    now: Timestamp,
) -> (Event, Option<RefusalCode>) {
    let refuses = |a: &Assessment| matches!(a.disposition, Says::Refuse { .. });
    let finds_incomplete = |a: &Assessment| matches!(a.disposition, Says::Incomplete { .. });
    if any_role_is_blocked(case, certificates, &refuses) {
        return (Event::Refused, members_code(case));
    }

    let refused = |role| {
        let asked = approvals_asked(case, certificates, role);
        is_out_of_reach(certificates, role, asked, slots_that(row, role, false))
    };
    if Role::ALL.into_iter().any(refused) {
        return (Event::Refused, reviewers_code(row));
    }
    if any_role_is_blocked(case, certificates, &|a| refuses(a) || finds_incomplete(a)) {
        return (Event::FoundIncomplete, None);
    }
    let Some(terms) = case.terms else {
        return (Event::AssessmentsMissing, None);
    };

    let waits = |a: &Assessment| a.disposition == Says::HoldForAuthority;
    let counted = |a: &Assessment| {
        let stopped = refuses(a) || finds_incomplete(a) || (waits(a) && case.authority_cleared);
        a.terms == terms && !stopped
    };
    if !every_role_has_quorum(case, certificates, &counted) {
        return (Event::AssessmentsMissing, None);
    }

    let any = |says: &dyn Fn(&Assessment) -> bool| {
        case.valid_assessments()
            .map(|said| &said.assessment)
            .any(|a| counted(a) && says(a))
    };
    if any(&waits) {
        return (Event::AuthorityAwaited, None);
    }

    let asks_for_panel = any(&|a| matches!(a.disposition, Says::Escalate { .. }));
    let reviewer_objects = terms.panel > 0 && reviewers_code(row).is_some();
    if (asks_for_panel || reviewer_objects || is_contested) && !case.panel_cleared {
        return (Event::PanelAwaited, None);
    }

    let approved = |role| slots_that(row, role, true) >= approvals_asked(case, certificates, role);

    // Without reviewers, a denial would tell the panel's cases apart: only those with records could
    // still be refused.
    let needs_reviewers = !ends_unreleased || case.panel_cleared;

    // Approvers check a request once more before they release. If no release follows, a quorum must
    // have read the latest statements and votes, see no obstacle, and demand no more than was done.
    let pending_assessors = case.pending_assessors(row.state);
    let agrees = |a: &Assessment| {
        let is_met =
            |role| usize::from(a.quorum.of(role)) <= approvals_asked(case, certificates, role);
        let approver = AskedApprover {
            role: a.role,
            slot: a.slot,
            turn: case.turn,
        };
        (a.disposition, a.terms, a.notice) == (Says::Review, terms, case.notice)
            && !pending_assessors.contains(&approver)
            && Role::ALL.into_iter().all(is_met)
    };

    // The time for validation may have run out before the approvers agreed on it.
    let has_lapsed = case.validate_by(row).is_some_and(|by| by <= now);
    let event = if needs_reviewers && !Role::ALL.into_iter().all(approved) {
        Event::ApprovalsMissing
    } else if case.holds_release(now) {
        Event::AuthorityAwaited
    } else if !ends_unreleased {
        Event::Approved
    } else if !has_lapsed && every_role_has_quorum(case, certificates, &agrees) {
        Event::NothingFound
    } else {
        Event::AssessmentsMissing
    };

    (event, None)
}

/// Returns the code of the latest refusal by an approver.
fn members_code(case: &CaseRow) -> Option<RefusalCode> {
    case.assessments
        .iter()
        .rev()
        .find_map(|said| match said.assessment.disposition {
            Says::Refuse { code, .. } => Some(code),
            _ => None,
        })
}

/// Returns the code of the latest refusal by a reviewer.
fn reviewers_code(row: &RequestRow) -> Option<RefusalCode> {
    row.decisions
        .iter()
        .rev()
        .map(|known| known.approval.statement.decision)
        .find_map(|decision| match decision {
            Decision::Refuse(code) => Some(code),
            Decision::Approve => None,
        })
}

//! Logs second looks at decisions that were signed with a passkey (docs/explanation/cryptography.md
//! section 7). A decision that is taken back no longer counts, and its slot may decide again. A
//! confirmation tells the members that they need not wait.
//!
//! Each member's trust file says how long it waits. The root says whether two keys belong to the
//! same person.

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::approval::{Approval, Decision};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::second_look::SecondLook;
use bailiwick_envelope::signers::Right;
use bailiwick_policy::lifecycle::Event;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{RequestId, RequestState};
use serde::{Deserialize, Serialize};

use super::decisions::{check_reviewer, count, involved_certificates};
use super::releases::follow_answers;
use super::triage::{advance, case_outcome};
use super::{load_at, save, save_with};
use crate::administration::root::root;
use crate::cases::case_row::CaseRow;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::{DecisionRejection, SignerRejection};
use crate::report::tally;
use crate::state::rows::{LoggedDecision, PeriodRow, RequestRow, read, write};
use crate::state::tables::{AWAITING, SECOND_LOOKS, member_key};

/// A logged second look. A request has at most three for each passkey in its certificates:
/// confirming an approval, taking that approval back, and taking a refusal back.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct LoggedLook {
    look: SecondLook,
    /// The passkey that signed the decision.
    decided_by: IdentityKey,
    /// Whether the decision was an approval.
    approved: bool,
    leaf_index: u64,
}

fn load_second_looks(store: &dyn ReadStore, rd: &RequestId) -> Result<Vec<LoggedLook>, StoreError> {
    Ok(read(store, SECOND_LOOKS, &rd.0)?.unwrap_or_default())
}

/// Returns whether the same passkey made a decision with the same effect that was taken back. A
/// malicious web page that tricked the reviewer into one signature may have obtained two.
pub(super) fn is_taken_back(
    store: &dyn ReadStore,
    approval: &Approval,
) -> Result<bool, StoreError> {
    if !approval.is_by_passkey() {
        return Ok(false);
    }
    let approves = approval.statement.decision == Decision::Approve;
    let looks = load_second_looks(store, &approval.statement.request)?;
    let takes_back_same = |known: &LoggedLook| {
        known.look.takes_back()
            && known.decided_by == approval.reviewer
            && known.approved == approves
    };
    Ok(looks.iter().any(takes_back_same))
}

/// Applies a reviewer's second look at a decision of their own slot.
pub(crate) fn look_again(machine: &mut Machine<'_>, look: SecondLook) -> Result<Outcome, Stop> {
    let rd = look.statement.request;
    let unknown = DecisionRejection::UnknownRequest(rd);
    let (mut row, case) = load_at(machine.reader(), &rd, machine.stamp)?.ok_or(unknown)?;
    let case = case.filter(|case| case.ticket.is_some());
    let mut looks = load_second_looks(machine.reader(), &rd)?;
    if let Some(known) = find_same(&row, &looks, &look) {
        return Ok(case_outcome(known.leaf_index, &row));
    }

    let certificates = involved_certificates(machine.reader(), &row)?;
    let position = find_decision(machine, &row, &certificates, &look)?;
    let leaf_index = machine.log(LeafContent::SecondLook(Box::new(look.clone())))?;
    let decided = &row.decisions[position].approval;
    let takes_back = look.takes_back();
    looks.push(LoggedLook {
        look,
        decided_by: decided.reviewer,
        approved: decided.statement.decision == Decision::Approve,
        leaf_index,
    });

    write(machine.store, SECOND_LOOKS, &rd.0, &looks)?;
    if takes_back {
        let LoggedDecision { approval, .. } = row.decisions.remove(position);
        let role = approval.statement.role;
        let slot = approval.statement.slot;
        let key = member_key(&[], role, slot, &row.number.to_be_bytes());
        machine.store.delete(AWAITING, &key)?;
        count_again(machine, &mut row, case, &certificates)?;
    }

    Ok(case_outcome(leaf_index, &row))
}

/// Finds a logged second look with the same effect, so that signing again changes nothing. A web
/// page may have had several passkeys sign the same text. Each signature is a separate decision,
/// and can get its own second look.
fn find_same<'a>(
    row: &RequestRow,
    looks: &'a [LoggedLook],
    look: &SecondLook,
) -> Option<&'a LoggedLook> {
    let effect = |look: &SecondLook| (look.statement.decision, look.statement.action);
    let standing = row
        .decisions
        .iter()
        .map(|known| &known.approval)
        .find(|approval| look.is_about(approval));
    let is_same = |known: &&LoggedLook| {
        effect(&known.look) == effect(look)
            && standing.is_none_or(|approval| approval.reviewer == known.decided_by)
    };
    looks.iter().rfind(is_same)
}

/// Finds the decision that a second look refers to, and checks the action, the key and the
/// request's state. Once a quorum of each role has released, no decision can be taken back.
fn find_decision(
    machine: &Machine<'_>,
    row: &RequestRow,
    certificates: &[PeriodRow],
    look: &SecondLook,
) -> Result<usize, Stop> {
    let state = row.state_at(machine.stamp);
    if !state.is_open() {
        return Err(DecisionRejection::NotInReview { state }.into());
    }

    let is_about = |known: &LoggedDecision| look.is_about(&known.approval);
    let position = row
        .decisions
        .iter()
        .position(is_about)
        .ok_or(DecisionRejection::Unknown)?;
    if !look.is_allowed_for(&row.decisions[position].approval) {
        return Err(DecisionRejection::Confirmation.into());
    }

    let role = look.statement.role;
    let slot = look.statement.slot;
    let key = &look.reviewer;
    check_reviewer(machine, certificates, role, slot, key, row)?;
    look.verify_in(&machine.state.origin)
        .map_err(|_| DecisionRejection::Signature)?;
    check_same_person(
        machine.reader(),
        &row.decisions[position].approval.reviewer,
        key,
    )?;

    Ok(position)
}

/// Checks that the root gives both keys to one person. Members ignore a second look by anyone else,
/// and would go on counting a decision that the shard has dropped.
fn check_same_person(
    store: &dyn ReadStore,
    decision_key: &IdentityKey,
    look_key: &IdentityKey,
) -> Result<(), Stop> {
    let Some(root) = root(store)? else {
        return Ok(());
    };
    let person = |key| root.signers.owner(Right::Reviewer, key);
    if person(decision_key).is_some() && person(decision_key) != person(look_key) {
        return Err(SignerRejection::OtherReviewer.into());
    }
    Ok(())
}

/// Recomputes a request's state from its remaining decisions. Earlier releases relied on the
/// decision that was taken back, so they are cleared, and members must check and log them again.
fn count_again(
    machine: &mut Machine<'_>,
    row: &mut RequestRow,
    case: Option<CaseRow>,
    certificates: &[PeriodRow],
) -> Result<(), StoreError> {
    if row.apply_event(Event::DecisionTakenBack) {
        row.releases.clear();
    }

    let may_fail = tally::is_open(machine.reader())?;
    let Some(mut case) = case else {
        if row.state == RequestState::InReview {
            count(machine, row, certificates, Decision::Approve)?;
        }
        follow_refusals(row, certificates, may_fail);
        return save(machine, row);
    };

    advance(machine, row, &mut case)?;
    follow_refusals(row, certificates, may_fail);
    save_with(machine, row, case)
}

/// Applies the members' earlier refusals to release, which still stand.
fn follow_refusals(row: &mut RequestRow, certificates: &[PeriodRow], may_fail: bool) {
    if row.state == RequestState::Approved {
        follow_answers(row, certificates, may_fail);
    }
}

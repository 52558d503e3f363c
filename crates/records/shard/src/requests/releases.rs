//! Logs members' releases and refusals (docs/explanation/cryptography.md section 8, step 9). A
//! member's release leaf is always logged before it computes any partial.

use bailiwick_envelope::Signature;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::refusal::SignedRefusal;
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_policy::lifecycle::Event;
use bailiwick_types::{RequestState, Role, Slot, Timestamp};

use super::decisions::{highest_threshold, involved_certificates, is_blocked};
use super::{empty, load_now, save};
use crate::keys::certificates::member;
use crate::machine::{Machine, Stop, check_text};
use crate::outcome::Outcome;
use crate::payloads::MemberRefusal;
use crate::rejection::{ReleaseRejection, TextField};
use crate::report::tally;
use crate::state::rows::{MemberRow, PeriodRow, RequestRow};

pub(crate) fn record(machine: &mut Machine<'_>, intent: ReleaseIntent) -> Result<Outcome, Stop> {
    let rd = intent.request;
    let unknown = ReleaseRejection::UnknownRequest(rd);
    let mut row = load_now(machine, &rd)?.ok_or(unknown)?;
    machine.check_not_frozen()?;
    check_state(machine, &row)?;
    check_intent(&row, &intent)?;

    let certificates = involved_certificates(machine.reader(), &row)?;
    let role = intent.role;
    let slot = intent.slot;
    for member in members_in_slot(machine, &certificates, role, slot, row.logged_at)? {
        intent
            .verify(&member.identity)
            .map_err(|_| ReleaseRejection::Signature { role, slot })?;
    }

    let known = row
        .releases
        .iter()
        .find(|(seat_role, seat_slot, _)| (*seat_role, *seat_slot) == (role, slot));
    if let Some((_, _, leaf_index)) = known {
        return Ok(Outcome::ReleaseLogged {
            leaf_index: *leaf_index,
            state: row.state,
        });
    }

    let leaf_index = machine.log(LeafContent::Release(intent))?;
    row.releases.push((role, slot, leaf_index));
    if row.is_empty() && is_released_by_quorum(&row, &certificates) {
        empty::end(machine.reader(), &mut row)?;
    } else {
        follow_answers(&mut row, &certificates, tally::is_open(machine.reader())?);
    }
    save(machine, &row)?;

    let state = row.state;
    Ok(Outcome::ReleaseLogged { leaf_index, state })
}

/// Updates an approved request's state from its members' releases and refusals. `may_fail` is false
/// where a stored command predates the state `Failed`.
pub(super) fn follow_answers(row: &mut RequestRow, certificates: &[PeriodRow], may_fail: bool) {
    let refused = |role: Role| {
        // A member that has released since it refused has changed its answer.
        let has_released = |known: &MemberRefusal| {
            row.releases.iter().any(|(seat_role, seat_slot, _)| {
                (*seat_role, *seat_slot) == (known.role, known.slot)
            })
        };

        row.member_refusals
            .iter()
            .filter(|known| known.role == role && !has_released(known))
            .count()
    };

    let lacks_members = |role| is_blocked(certificates, role, refused(role));
    let event = if is_released_by_quorum(row, certificates) {
        Event::ReleasedByQuorum
    } else if may_fail && Role::ALL.into_iter().any(lacks_members) {
        Event::ReleaseRefused
    } else if row.has_released_records() {
        Event::Released
    } else {
        return;
    };

    row.apply_event(event);
}

fn is_released_by_quorum(row: &RequestRow, certificates: &[PeriodRow]) -> bool {
    Role::ALL.into_iter().all(|role| {
        let released = row
            .releases
            .iter()
            .filter(|(seat_role, _, _)| *seat_role == role);
        released.count() >= highest_threshold(certificates, role)
    })
}

/// Checks that the request is approved and has neither been recalled nor lapsed. A disclosed
/// request still accepts releases, because the recipient may need more if some members lie.
fn check_state(machine: &Machine<'_>, row: &RequestRow) -> Result<(), ReleaseRejection> {
    let mut state = row.state_at(machine.stamp);
    if state.may_release() && machine.stamp >= row.request.not_after {
        state = RequestState::Lapsed;
    }
    if state.may_release() {
        Ok(())
    } else {
        Err(ReleaseRejection::NotApproved { state })
    }
}

fn check_intent(row: &RequestRow, intent: &ReleaseIntent) -> Result<(), ReleaseRejection> {
    if intent.selection != row.selection.id() {
        return Err(ReleaseRejection::Selection);
    }
    let selected = row.selection.count;
    let got = intent.count;
    if got != selected {
        return Err(ReleaseRejection::Count { selected, got });
    }
    if intent.recipient != row.request.recipient.key.recipient_hash() {
        return Err(ReleaseRejection::Recipient);
    }
    Ok(())
}

/// Returns the slot's member in each certificate involved, as of the time `at` when the request was
/// logged.
fn members_in_slot(
    machine: &Machine<'_>,
    certificates: &[PeriodRow],
    role: Role,
    slot: Slot,
    at: Timestamp,
) -> Result<Vec<MemberRow>, Stop> {
    let mut members = Vec::new();
    for certificate in certificates {
        let number = certificate.certificate_number;
        let member = member(machine.reader(), number, role, slot, at)?;
        members.push(member.ok_or(ReleaseRejection::NoSuchMember { role, slot })?);
    }
    if members.is_empty() {
        Err(ReleaseRejection::NoSuchMember { role, slot }.into())
    } else {
        Ok(members)
    }
}

pub(crate) fn refuse(
    machine: &mut Machine<'_>,
    refusal: MemberRefusal,
    signature: Option<&Signature>,
) -> Result<Outcome, Stop> {
    let by = machine.by.clone();
    let is_genuine = |member: &MemberRow| match signature {
        Some(signature) => refusal.verify(&member.identity, signature).is_ok(),
        None => member.name == by,
    };
    if let Some((row, certificates)) = check_refusal(machine, &refusal, is_genuine)? {
        note_refusal(machine, row, &certificates, refusal)?;
    }
    Ok(Outcome::Accepted)
}

/// Records a member's signed refusal, and logs it as a leaf.
pub(crate) fn record_refusal(
    machine: &mut Machine<'_>,
    signed: SignedRefusal,
) -> Result<Outcome, Stop> {
    let refusal = MemberRefusal {
        request: signed.request,
        role: signed.role,
        slot: signed.slot,
        reason: signed.reason.clone(),
    };
    let is_genuine = |member: &MemberRow| signed.verify(&member.identity).is_ok();
    if let Some((row, certificates)) = check_refusal(machine, &refusal, is_genuine)? {
        machine.log(LeafContent::MemberRefusal(Box::new(signed)))?;
        note_refusal(machine, row, &certificates, refusal)?;
    }
    Ok(Outcome::Accepted)
}

fn note_refusal(
    machine: &mut Machine<'_>,
    mut row: RequestRow,
    certificates: &[PeriodRow],
    refusal: MemberRefusal,
) -> Result<(), Stop> {
    row.member_refusals.push(refusal);
    if tally::is_open(machine.reader())? {
        follow_answers(&mut row, certificates, true);
    }
    Ok(save(machine, &row)?)
}

/// Checks a member's refusal, and returns the request with its certificates. Returns `None` if the
/// member has already refused.
fn check_refusal(
    machine: &Machine<'_>,
    refusal: &MemberRefusal,
    is_genuine: impl Fn(&MemberRow) -> bool,
) -> Result<Option<(RequestRow, Vec<PeriodRow>)>, Stop> {
    check_text(TextField::Reason, &refusal.reason)?;
    let unknown = ReleaseRejection::UnknownRequest(refusal.request);
    let row = load_now(machine, &refusal.request)?.ok_or(unknown)?;
    let role = refusal.role;
    let slot = refusal.slot;
    let state = row.state_at(machine.stamp);
    if !state.may_release() {
        return Err(ReleaseRejection::NotApproved { state }.into());
    }

    let certificates = involved_certificates(machine.reader(), &row)?;
    if !members_in_slot(machine, &certificates, role, slot, row.logged_at)?
        .iter()
        .all(is_genuine)
    {
        return Err(ReleaseRejection::Signature { role, slot }.into());
    }

    let is_same_seat = |known: &MemberRefusal| (known.role, known.slot) == (role, slot);
    let is_known = row.member_refusals.iter().any(is_same_seat);
    Ok((!is_known).then_some((row, certificates)))
}

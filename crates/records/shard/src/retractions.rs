//! Takes a retraction of wrong records through its phases (docs/explanation/cryptography.md section
//! 21).
//!
//! ```text
//! waiting -> in effect -> final (after seven days; the records are then deleted)
//! waiting -> refused | lapsed
//! in effect | final -> undone (deleted records stay gone)
//! ```
//! The home group collects the decisions. Each other partition gets a copy, and checks the
//! signatures and the seven days for itself.

use bailiwick_envelope::hold::SignedHoldDecision;
use bailiwick_envelope::retraction::{
    RETRACTED_ACCOUNTS, RETRACTIONS_PER_PAGE, RetractedCount, Retraction, RetractionAction,
    RetractionPhase, RetractionState, has_lapsed,
};
use bailiwick_envelope::retraction_review::RetractionSize;
use bailiwick_envelope::schedule::DAY;
use bailiwick_envelope::signers::Right;
use bailiwick_envelope::tally::CaseEvent;
use bailiwick_types::limits::HEADER_CLOCK_SKEW;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, HoldId, Name, Timestamp};

use crate::administration::enrolment::check_sender;
use crate::administration::root::{reviewer_keys, root};
use crate::compat::Feature;
use crate::daily_budget::spend_budget;
use crate::machine::{Machine, Stop, check_text};
use crate::outcome::Outcome;
use crate::partitioning::check_not_home;
use crate::payloads::RetractionStep;
use crate::period_end;
use crate::records::retracted;
use crate::rejection::{Rejection, RetractionRejection, TextField};
use crate::report::tally;
use crate::retention::retracted as deletion;
use crate::state::rows::{array, parse, read, read_required, rows_after, write};
use crate::state::tables::{ERASED_TODAY, HOLD_ENDS, RETRACTION_SIZES, RETRACTIONS};

/// The number of retractions that may be entered in a day. Each tells a clerk a number of records,
/// so without a limit they could be used to trace an account's activity.
const ENTRIES_A_DAY: u32 = 16;
/// The most decisions that come with a copy. This is enough for three from every slot.
const DECISIONS: usize = 256;

/// Returns the retraction with this id.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn load(store: &dyn ReadStore, id: Digest) -> Result<Option<RetractionState>, StoreError> {
    read(store, RETRACTIONS, &id.0)
}

/// Returns the size that a retraction had at its entry, unless it was entered without one.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn size(store: &dyn ReadStore, id: Digest) -> Result<Option<RetractionSize>, StoreError> {
    read(store, RETRACTION_SIZES, &id.0)
}

/// Returns the next [`RETRACTIONS_PER_PAGE`] retractions, by id.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn page(
    store: &dyn ReadStore,
    after: Option<Digest>,
) -> Result<Vec<RetractionState>, StoreError> {
    let after = after.as_ref().map_or(&[][..], |id| &id.0[..]);
    rows_after(store, RETRACTIONS, after, RETRACTIONS_PER_PAGE)?
        .iter()
        .map(|(_, row)| parse(RETRACTIONS, row))
        .collect()
}

pub(crate) fn apply(machine: &mut Machine<'_>, step: RetractionStep) -> Result<Outcome, Stop> {
    match step {
        RetractionStep::Enter(retraction, count) => enter(machine, *retraction, count)?,
        RetractionStep::Decide(decision) => decide(machine, *decision)?,
        RetractionStep::Copy(state) => copy(machine, *state)?,
        RetractionStep::Delete => return delete(machine),
    }
    Ok(Outcome::Accepted)
}

/// Enters a retraction, and keeps its size. A repeated entry changes neither.
pub(crate) fn enter_sized(
    machine: &mut Machine<'_>,
    retraction: Retraction,
    size: RetractionSize,
) -> Result<Outcome, Stop> {
    let id = retraction.id();
    let is_new = load(machine.reader(), id)?.is_none();
    enter(machine, retraction, size.records.into())?;

    if is_new {
        write(machine.store, RETRACTION_SIZES, &id.0, &size)?;
    }
    Ok(Outcome::Accepted)
}

fn enter(
    machine: &mut Machine<'_>,
    retraction: Retraction,
    count: RetractedCount,
) -> Result<(), Stop> {
    machine.check_home()?;
    check_sender(machine, &retraction.entered_by)?;
    if load(machine.reader(), retraction.id())?.is_some() {
        return Ok(());
    }

    machine.check_not_frozen()?;
    check_form(machine, &retraction)?;
    let now = machine.stamp;
    if retraction.entered_at > now.plus(HEADER_CLOCK_SKEW) || retraction.entered_at.plus(DAY) < now
    {
        return Err(RetractionRejection::Clock.into());
    }
    if !spend_budget(machine, ERASED_TODAY, b"retractions", 1, ENTRIES_A_DAY)? {
        return Err(RetractionRejection::TooMany(ENTRIES_A_DAY).into());
    }

    Ok(save(machine, &RetractionState::new(retraction, count))?)
}

fn check_form(machine: &Machine<'_>, retraction: &Retraction) -> Result<(), Stop> {
    let filter = &retraction.filter;
    check_text(TextField::Reason, &retraction.reason)?;
    if retraction.jurisdiction != machine.state.shard.jurisdiction
        || retraction.accounts.len() > RETRACTED_ACCOUNTS
    {
        return Err(Rejection::Malformed.into());
    }
    if filter.kinds.is_empty() || filter.to <= filter.from {
        return Err(RetractionRejection::Empty.into());
    }
    // A later end would retract records that nobody has seen yet, including the corrected ones.
    if !(filter.stored_from..=retraction.entered_at).contains(&filter.stored_until) {
        return Err(RetractionRejection::StoredUntil.into());
    }
    Ok(())
}

/// Returns the reviewer who has a decision's key in its slot at present.
fn reviewer(
    machine: &Machine<'_>,
    decision: &SignedHoldDecision,
) -> Result<Option<Name>, StoreError> {
    let key = &decision.reviewer;
    if !reviewer_keys(machine, decision.role, decision.slot)?.contains(key) {
        return Ok(None);
    }
    // Only the root knows whether two keys belong to one person.
    Ok(match root(machine.reader())? {
        Some(root) => root.signers.owner(Right::Reviewer, key).cloned(),
        None => format!("key-{}", Digest(key.0).short()).parse().ok(),
    })
}

/// Returns whether the shard knows the form of a decision. Earlier command versions take one with a
/// date for a decision about something else.
fn is_known_form(machine: &Machine<'_>, decision: &SignedHoldDecision) -> Result<bool, StoreError> {
    Ok(decision.statement.until == Timestamp(0) || machine.has(Feature::DatedUndoings)?)
}

/// Returns whether a present reviewer of each committee has signed an action.
fn is_signed(
    machine: &Machine<'_>,
    state: &RetractionState,
    action: RetractionAction,
) -> Result<bool, StoreError> {
    let mut signers = Vec::new();
    for (decision, _) in &state.decisions {
        if is_known_form(machine, decision)? {
            signers.extend(reviewer(machine, decision)?.map(|person| (decision, person)));
        }
    }
    let origin = &machine.state.origin;
    Ok(state.retraction.is_signed(action, origin, signers))
}

fn decide(machine: &mut Machine<'_>, decision: SignedHoldDecision) -> Result<(), Stop> {
    machine.check_home()?;
    let id = Digest(decision.statement.hold.0);
    let mut state = load(machine.reader(), id)?.ok_or(RetractionRejection::Unknown(id))?;
    let is_known = is_known_form(machine, &decision)?;
    let action = state
        .retraction
        .action_of(&decision)
        .filter(|_| is_known)
        .ok_or(RetractionRejection::Signature)?;
    if state.decisions.iter().any(|(known, _)| *known == decision) {
        return Ok(());
    }

    // A freeze must not keep reviewers from saving records.
    if action == RetractionAction::Agree {
        machine.check_not_frozen()?;
    }
    let is_too_late = action == RetractionAction::Undo
        && state.phase == RetractionPhase::Final
        && !machine.has(Feature::LateUndoing)?;
    if is_too_late || !state.allows(action, machine.stamp) {
        return Err(RetractionRejection::Phase(state.phase_at(machine.stamp)).into());
    }

    let person = reviewer(machine, &decision)?.ok_or(RetractionRejection::NotReviewer)?;
    decision
        .verify_in(&machine.state.origin)
        .map_err(|_| RetractionRejection::Signature)?;

    if action == RetractionAction::Undo && machine.has(Feature::DatedUndoings)? {
        // After a clock jump, the true time may be as early as the deletion time.
        let earliest = machine.deletion_time();
        let latest = machine.stamp.plus(HEADER_CLOCK_SKEW);
        if has_lapsed(&decision, earliest) || decision.statement.until > latest {
            return Err(RetractionRejection::UndoingDate.into());
        }
        state
            .decisions
            .retain(|(known, _)| !has_lapsed(known, earliest));
    }

    let is_same_action =
        |known: &SignedHoldDecision| known.statement.action == decision.statement.action;
    let seat = (decision.role, decision.slot);
    state
        .decisions
        .retain(|(known, _)| !is_same_action(known) || (known.role, known.slot) != seat);

    let has_signed =
        |(known, by): &(SignedHoldDecision, Name)| is_same_action(known) && *by == person;
    if person == state.retraction.entered_by || state.decisions.iter().any(has_signed) {
        return Err(RetractionRejection::SamePerson(person).into());
    }

    state.decisions.push((decision, person));
    let is_signed = is_signed(machine, &state, action)?;
    match action {
        RetractionAction::Refuse => state.phase = RetractionPhase::Refused,
        RetractionAction::Agree if is_signed && state.phase == RetractionPhase::Waiting => {
            take_effect(machine, &mut state)?;
            deletion::schedule(machine, id, machine.stamp)?;
        }
        RetractionAction::Undo if is_signed => undo(machine, &mut state)?,
        _ => {}
    }

    Ok(save(machine, &state)?)
}

fn take_effect(machine: &mut Machine<'_>, state: &mut RetractionState) -> Result<(), StoreError> {
    state.phase = RetractionPhase::InEffect;
    state.effective_at = Some(machine.stamp);
    follow_phase(machine, state, CaseEvent::Approved)
}

fn undo(machine: &mut Machine<'_>, state: &mut RetractionState) -> Result<(), StoreError> {
    state.phase = RetractionPhase::Undone;
    state.undone_at = Some(machine.stamp);
    deletion::cancel(machine, state)?;
    follow_phase(machine, state, CaseEvent::Recalled)
}

/// Starts the pass that follows an undoing for those that an earlier command version has applied.
pub(crate) fn follow_earlier_undoings(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    for (_, row) in machine.reader().scan_prefix(RETRACTIONS, &[], usize::MAX)? {
        let state: RetractionState = parse(RETRACTIONS, &row)?;
        if state.phase == RetractionPhase::Undone {
            deletion::cancel(machine, &state)?;
        }
    }
    Ok(())
}

/// Hides or shows a retraction's records, and counts `event` for the report.
fn follow_phase(
    machine: &mut Machine<'_>,
    state: &RetractionState,
    event: CaseEvent,
) -> Result<(), StoreError> {
    let retraction = &state.retraction;
    retracted::set(machine.store, retraction, state.phase.hides_records())?;
    if machine.state.shard.partition > 0 {
        return Ok(());
    }

    // Approvers keep capsules of each hold's records, and those lists may have changed.
    for (key, _) in machine.reader().scan_prefix(HOLD_ENDS, &[], usize::MAX)? {
        let hold = HoldId(array(HOLD_ENDS, key.get(8..).unwrap_or_default())?);
        period_end::hold_begins(machine, &hold)?;
    }
    tally::count_retraction(machine, event, retraction.entered_at)
}

/// Follows the home group in a further partition, as far as the reviewers' signatures prove its
/// state.
fn copy(machine: &mut Machine<'_>, given: RetractionState) -> Result<(), Stop> {
    check_not_home(machine)?;
    check_form(machine, &given.retraction)?;
    if given.decisions.len() > DECISIONS {
        return Err(Rejection::Malformed.into());
    }

    let known = load(machine.reader(), given.retraction.id())?;
    let needed = match (known.as_ref().map(|known| known.phase), given.phase) {
        (Some(RetractionPhase::Undone), _) => return Ok(()),
        (_, RetractionPhase::Undone) => Some(RetractionAction::Undo),
        (None, _) => Some(RetractionAction::Agree),
        (Some(_), _) => None,
    };

    if let Some(action) = needed
        && !is_signed(machine, &given, action)?
    {
        return Err(RetractionRejection::Unproven.into());
    }

    let is_final = given.phase == RetractionPhase::Final;
    let mut state = known.unwrap_or(given);
    match needed {
        Some(RetractionAction::Undo) => undo(machine, &mut state)?,
        Some(_) => take_effect(machine, &mut state)?,
        None => {}
    }

    // Until the home group says so, it may have undone the retraction without reaching this
    // partition.
    if is_final && state.phase == RetractionPhase::InEffect {
        state.phase = RetractionPhase::Final;
        let since = state.effective_at.unwrap_or(machine.stamp);
        deletion::schedule(machine, state.retraction.id(), since)?;
    }

    Ok(save(machine, &state)?)
}

/// Deletes the next records of a retraction whose seven days are over, or continues the pass that
/// follows an undoing.
fn delete(machine: &mut Machine<'_>) -> Result<Outcome, Stop> {
    machine.check_not_frozen()?;
    let mut deleted = 0;
    if let Some(id) = deletion::next_due(machine.reader(), machine.stamp)? {
        let mut state: RetractionState = read_required(machine.reader(), RETRACTIONS, &id.0)?;
        if state.phase == RetractionPhase::Undone {
            deletion::recheck_numbers(machine, &state.retraction)?;
        } else {
            deleted = deletion::step(machine, &state)?;
        }
        if state.phase == RetractionPhase::InEffect {
            state.phase = RetractionPhase::Final;
            save(machine, &state)?;
        }
    }
    let more = deletion::next_due(machine.reader(), machine.stamp)?.is_some();
    Ok(Outcome::Swept { deleted, more })
}

/// Stores a retraction after a step, and logs that step in the home group.
fn save(machine: &mut Machine<'_>, state: &RetractionState) -> Result<(), StoreError> {
    let id = state.retraction.id();
    if machine.state.shard.partition == 0 {
        machine.log(state.phase.leaf(id))?;
    }
    write(machine.store, RETRACTIONS, &id.0, state)
}

/// Repeats the leaves of the retractions that are in effect, in a log that continues under a new
/// origin.
pub(crate) fn log_all(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    for id in retracted::ids_in_effect(machine.reader())? {
        let state: RetractionState = read_required(machine.reader(), RETRACTIONS, &id.0)?;
        machine.log(state.phase.leaf(id))?;

        // The lost part of the log may have undone it, so the reviewers get their seven days again.
        // A further partition has nothing to pause until the retraction is final.
        let is_paused = match state.phase {
            RetractionPhase::Final => machine.has(Feature::LateUndoing)?,
            _ => machine.state.shard.partition == 0,
        };
        if is_paused {
            deletion::schedule(machine, id, machine.stamp)?;
        }
    }
    Ok(())
}

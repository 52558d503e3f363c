//! Protects held records in a further partition for as long as reviewers have signed for. The
//! home group's unsigned list protects them for only two days at a time. A signed hold lasts until
//! its end, unless a reviewer of each committee has signed its release.

use bailiwick_envelope::change::PreservationPhase;
use bailiwick_envelope::hold::{HoldAction, SignedHoldDecision};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{HoldId, Role, Timestamp};

use crate::administration::root::reviewer_keys;
use crate::cases::hold_rows::{self, HoldRow};
use crate::clock_jump::deletion_time;
use crate::holds;
use crate::machine::{Machine, Stop};
use crate::rejection::Rejection;
use crate::retention::partitioned::{self, known_end};
use crate::signatures::SignedHold;
use crate::state::rows::write;
use crate::state::tables::SIGNED_HOLDS;

/// The maximum number of holds in one command.
const PAGE: usize = 64;
/// The maximum number of decisions that come with one hold.
const DECISIONS: usize = 32;

impl SignedHold {
    /// Returns the proof that partitions need of a hold at `now`. There is none if the hold was
    /// never placed, or if the time that reviewers signed for has passed.
    fn from_row(row: HoldRow, logged: Vec<SignedHoldDecision>, now: Timestamp) -> Option<Self> {
        let is_released = row.phase == PreservationPhase::Released;
        let end = logged
            .iter()
            .filter_map(signed_end)
            .filter(|until| is_released || *until <= row.until)
            .max()?;
        let decisions = logged
            .into_iter()
            .filter(|decision| match signed_end(decision) {
                Some(until) => !is_released && until == end,
                None => is_released && decision.statement.action == HoldAction::Release,
            })
            .rev()
            .take(DECISIONS)
            .collect();

        let is_needed = now < end && (is_released || row.phase.holds());
        is_needed.then_some(Self {
            order: row.order,
            decisions,
        })
    }
}

/// Returns the time until which a decision protects records, or `None` if it protects none.
fn signed_end(decision: &SignedHoldDecision) -> Option<Timestamp> {
    let statement = decision.statement;
    matches!(statement.action, HoldAction::Place | HoldAction::Extend).then_some(statement.until)
}

/// Returns the proof that partitions need of one hold, if they need any.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn signed_hold(
    store: &dyn ReadStore,
    id: HoldId,
    now: Timestamp,
) -> Result<Option<SignedHold>, StoreError> {
    let now = deletion_time(store, now)?;
    let Some(row) = hold_rows::load(store, id)? else {
        return Ok(None);
    };
    let logged = holds::signers::signed_decisions(store, &row)?;
    Ok(SignedHold::from_row(row, logged, now))
}

/// Returns the proofs that partitions need of the holds whose ids follow `after`, and the id from
/// which to continue if there are more.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn signed_holds(
    store: &dyn ReadStore,
    after: Option<HoldId>,
    now: Timestamp,
) -> Result<(Vec<SignedHold>, Option<HoldId>), StoreError> {
    let now = deletion_time(store, now)?;
    let (rows, has_more) = hold_rows::page(store, after, PAGE)?;
    let next = if has_more {
        rows.last().map(|(id, _)| *id)
    } else {
        None
    };

    let mut signed = Vec::new();
    for (_, row) in rows {
        let logged = holds::signers::signed_decisions(store, &row)?;
        signed.extend(SignedHold::from_row(row, logged, now));
    }
    Ok((signed, next))
}

/// Protects or releases the records of these holds. A decision that no present reviewer has signed
/// is ignored.
pub(super) fn accept(machine: &mut Machine<'_>, holds: Vec<SignedHold>) -> Result<(), Stop> {
    if holds.len() > PAGE || holds.iter().any(|hold| hold.decisions.len() > DECISIONS) {
        return Err(Rejection::Malformed.into());
    }

    for SignedHold { order, decisions } in holds {
        let id = order.id();
        let known = known_end(machine.reader(), &id.0)?;
        let mut until = known;
        let mut released_by = Vec::new();
        for decision in decisions {
            let end = signed_end(&decision);
            let is_release = decision.statement.action == HoldAction::Release;

            // Signatures are the costly part, and most holds are repeated without a change.
            let is_news = end.is_some_and(|end| end > until) || (is_release && known.0 > 0);
            if is_news && is_genuine(machine, id, &decision)? {
                until = end.unwrap_or(until);
                if is_release {
                    released_by.push(decision.role);
                }
            }
        }

        if Role::ALL.iter().all(|role| released_by.contains(role)) {
            partitioned::release(machine, &id.0)?;
        } else if until > known && partitioned::protect(machine, id.0, order.scope, until)? {
            write(machine.store, SIGNED_HOLDS, &id.0, &until)?;
        }
    }

    Ok(())
}

fn is_genuine(
    machine: &Machine<'_>,
    id: HoldId,
    decision: &SignedHoldDecision,
) -> Result<bool, StoreError> {
    Ok(decision.statement.hold == id
        && reviewer_keys(machine, decision.role, decision.slot)?.contains(&decision.reviewer)
        && decision.verify_in(&machine.state.origin).is_ok())
}

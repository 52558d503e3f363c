//! The stored state of holds, and the index of the open ones by their end.

use std::ops::Bound;

use bailiwick_envelope::change::PreservationPhase as Phase;
use bailiwick_envelope::hold::{HoldAction, HoldDecision, HoldOrder};
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::proposal::PreservationTerms;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{HoldId, Name, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::compat::{Feature, has_feature};
use crate::state::rows::{array, corrupt, decode_rows_by_id, page_after, read};
use crate::state::tables::{HOLD_ENDS, HOLDS};

/// The maximum number of holds that are active or waiting for agreement at the same time.
pub(crate) const HOLDS_LIMIT: usize = 10_000;

/// A reviewer's decision about a hold, with the identity that submitted it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoggedHoldDecision {
    /// The signed decision. A passkey's signature is left out, and is stored separately.
    pub decision: HoldDecision,
    /// The authenticated caller that submitted the decision.
    pub by: Name,
}

/// The stored state of a hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HoldRow {
    /// The hold as it was entered, with the subjects and time windows to protect.
    pub order: HoldOrder,
    /// The basis of the hold: an authority's order or a moderation case.
    pub origin: HoldOrigin,
    /// The policy's terms for holds at the time when this hold was received.
    pub terms: PreservationTerms,
    /// The log time at which the hold was received.
    pub logged_at: Timestamp,
    /// The phase that was last stored. [`HoldRow::phase_at`] also takes expiry into account.
    pub phase: Phase,
    /// The time from which the hold no longer protects any records.
    pub until: Timestamp,
    /// The number of times that the hold has been extended.
    pub extensions: u32,
    /// The request that the hold is linked to, if any.
    pub request: Option<RequestId>,
    /// All reviewers' decisions about the hold, in the order in which they were logged.
    pub decisions: Vec<LoggedHoldDecision>,
}

impl HoldRow {
    /// Returns the hold's phase at log time `now`. A hold that was not extended in time counts as
    /// expired.
    pub fn phase_at(&self, now: Timestamp) -> Phase {
        if is_open(self.phase) && now >= self.until {
            Phase::Expired
        } else {
            self.phase
        }
    }

    /// Returns whether reviewers have agreed to the hold, and it has not ended at log time `now`.
    /// Only such a hold gets capsules.
    pub(crate) fn is_in_force(&self, now: Timestamp) -> bool {
        self.phase_at(now).holds()
    }

    /// Returns whether the hold protects its records at log time `now`.
    pub(crate) fn protects_at(
        &self,
        store: &dyn ReadStore,
        now: Timestamp,
    ) -> Result<bool, StoreError> {
        protects(store, self.phase_at(now))
    }

    /// Returns whether an open hold waits for agreement, or has an extension or a release that too
    /// few reviewers have signed so far.
    pub(crate) fn awaits_decision(&self) -> bool {
        let is_begun = |known: &LoggedHoldDecision| {
            let statement = known.decision.statement;
            statement.action == HoldAction::Release
                || (statement.action == HoldAction::Extend && statement.until > self.until)
        };
        self.phase == Phase::Received || self.decisions.iter().any(is_begun)
    }
}

/// Returns whether a hold has ended for good, so that it will never protect records again.
pub(crate) fn has_ended(row: &HoldRow) -> bool {
    !is_open(row.phase)
}

pub(crate) fn is_open(phase: Phase) -> bool {
    phase == Phase::Received || phase.holds()
}

/// Returns whether a hold in this phase protects its records from deletion.
pub(crate) fn protects(store: &dyn ReadStore, phase: Phase) -> Result<bool, StoreError> {
    Ok(phase.holds() || (phase == Phase::Received && has_feature(store, Feature::WaitingHolds)?))
}

/// Looks up a hold by its id.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn load(store: &dyn ReadStore, id: HoldId) -> Result<Option<HoldRow>, StoreError> {
    read(store, HOLDS, &id.0)
}

pub(crate) fn ends_key(until: Timestamp, id: &HoldId) -> Vec<u8> {
    [&until.0.to_be_bytes()[..], &id.0].concat()
}

/// Returns the holds that are active or waiting for agreement, ordered by their end times.
pub(crate) fn open(store: &dyn ReadStore) -> Result<Vec<HoldId>, StoreError> {
    let rows = store.scan_prefix(HOLD_ENDS, &[], HOLDS_LIMIT)?;
    let id = |(key, _): &(Vec<u8>, Vec<u8>)| Ok(ends_key_parts(key)?.1);
    rows.iter().map(id).collect()
}

fn ends_key_parts(key: &[u8]) -> Result<(Timestamp, HoldId), StoreError> {
    let (until, id) = key
        .split_first_chunk::<8>()
        .ok_or_else(|| corrupt(HOLD_ENDS))?;
    let id = HoldId(array(HOLD_ENDS, id)?);
    Ok((Timestamp(u64::from_be_bytes(*until)), id))
}

/// Returns up to `limit` holds whose end time has passed at `now`, earliest first.
pub(crate) fn expired_holds(
    store: &dyn ReadStore,
    now: Timestamp,
    limit: usize,
) -> Result<Vec<HoldId>, StoreError> {
    let mut ended = Vec::new();
    for (key, _) in store.scan_prefix(HOLD_ENDS, &[], limit)? {
        let (until, id) = ends_key_parts(&key)?;
        if until > now {
            break;
        }
        ended.push(id);
    }
    Ok(ended)
}

/// Returns up to `limit` holds whose ids follow `after`, and whether there are more. `limit` is not
/// capped here because commands also use this function. The query for readers applies its own cap.
pub(crate) fn page(
    store: &dyn ReadStore,
    after: Option<HoldId>,
    limit: usize,
) -> Result<(Vec<(HoldId, HoldRow)>, bool), StoreError> {
    let after = after.as_ref().map_or(&[][..], |id| &id.0[..]);
    let (rows, more) = page_after(store, HOLDS, after, limit)?;
    Ok((decode_rows_by_id(HOLDS, &rows, HoldId)?, more))
}

/// Counts the holds that are active or waiting for agreement.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn open_count(store: &dyn ReadStore) -> Result<u64, StoreError> {
    Ok(store.scan_prefix(HOLD_ENDS, &[], HOLDS_LIMIT)?.len() as u64)
}

/// Counts those holds of [`open_count`] that expire before `end`.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn count_ending(store: &dyn ReadStore, end: Timestamp) -> Result<u64, StoreError> {
    let end = end.0.to_be_bytes();
    let before = (Bound::Unbounded, Bound::Excluded(&end[..]));
    let ending = store.scan(HOLD_ENDS, before, HOLDS_LIMIT)?;
    Ok(ending.len() as u64)
}

/// Returns whether any hold has passed its end time but is not yet marked as expired.
pub(crate) fn is_due(store: &dyn ReadStore, now: Timestamp) -> Result<bool, StoreError> {
    Ok(!expired_holds(store, now, 1)?.is_empty())
}

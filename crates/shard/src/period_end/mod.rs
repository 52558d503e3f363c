//! Handles the end of a key period (docs/explanation/cryptography.md section 11). It tracks when the period's
//! keys are due, which approvers have destroyed them, and when the shard may delete the records
//! that they opened.
//!
//! ```text
//! erase_by -> ClosePeriod logs the holds and open requests that have records in the period
//!   -> each approver logs its intent, destroys its keys, and logs its attestation
//!   -> a whole committee has attested -> ShredPeriod deletes records and sessions in steps
//! ```
//! In a partitioned jurisdiction, `EndPeriod` does in each group what `ShredPeriod` does in a
//! single one. A period stays for as long as an active hold or open request needs its records (see
//! `holders`). Its keys may be destroyed before a hold ends if enough approvers keep capsules of
//! the held records (see `crate::period_end::capsules`). While the shard is frozen, approvers can
//! only report steps that they have already taken.

pub(crate) mod capsules;
mod holders;
mod shredding;
mod spent;
mod views;

use std::time::Duration;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::Period;
use bailiwick_envelope::closing::PeriodClosed;
use bailiwick_envelope::erasure::{ErasureAttestation, ErasureStep};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::schedule::LASTING;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{HoldId, KeyId, RequestId, Role, Slot, Timestamp};
use serde::{Deserialize, Serialize};

use crate::clock_jump::deletion_time;
use crate::compat::period_scans::{self, HolderScan};
use crate::compat::wire::CommandBody;
use crate::compat::{Feature, has_feature};
use crate::holds::guard::request_holds;
use crate::keys::certificates::{self, find_period, occupants};
use crate::keys::live_periods::{self, LivePeriod, Stage};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitions::count;
use crate::rejection::{ErasureRejection, UNNAMED_HOLDS};
use crate::retention::ended_cases;
use crate::state::rows::{PeriodRow, PeriodStatistics, ShardState, read, read_numbered, write};
use crate::state::tables::{ERASURES, PERIODS, STATE, STATISTICS};
use crate::{holds, requests};

use capsules::CapsulesRow;

pub(crate) use holders::{holder_ends, request_begins};
pub(crate) use shredding::{Groups, shred};
pub use spent::spent_in_groups;
pub(crate) use spent::{
    SpentPeriods, find_spent_periods, is_past_keeping, is_spent, spent_by_home,
};
pub(crate) use views::count_shredded;
pub use views::{OverdueKeys, closing, has_dropped, is_lasting, overdue_keys, page};

/// The delay before a period that is still needed is checked again.
pub(crate) const RECHECK_AFTER: Duration = Duration::from_secs(24 * 3600);

/// The progress of a key period's erasure.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct ErasureRow {
    /// The scan for holds and requests that need the key period's records, if one is in progress.
    pub(crate) closing: Option<HolderScan>,
    /// The time and result of the last completed scan for holds and requests that need the key
    /// period's records.
    pub(crate) closed: Option<(Timestamp, PeriodClosed)>,
    /// The approvers that have announced that they will destroy their keys.
    intents: Vec<(Role, Slot, IdentityKey)>,
    /// The attestations of approvers that have destroyed their keys.
    attested: Vec<ErasureAttestation>,
    /// Requests up to this number are known not to need the period's records.
    pub(crate) looked: u32,
    /// The earliest time at which to try deleting the period's records again.
    pub(crate) again: Timestamp,
    /// The time at which the period's records were deleted.
    pub(crate) dropped: Option<Timestamp>,
    /// The time at which the period's last session header was deleted.
    pub(crate) shredded: Option<Timestamp>,
}

impl ErasureRow {
    /// Finds a hold or request that still needs a closed period's keys, because it is active and
    /// too few approvers keep capsules of its records.
    fn needs_keys(
        &self,
        store: &dyn ReadStore,
        period: &PeriodRow,
        capsules: Option<&CapsulesRow>,
        now: Timestamp,
    ) -> Result<Option<HoldId>, StoreError> {
        let named = self.closed.iter().flat_map(|(_, closed)| &closed.holds);
        for held in named {
            let is_covered = match capsules {
                Some(capsules) => capsules.has_quorum_for(store, period, held)?,
                None => false,
            };
            if !is_covered && is_still_held(store, held.hold, now)? {
                return Ok(Some(held.hold));
            }
        }
        // Holds and requests that did not fit in the leaf also need the keys.
        let unnamed = self.closed.iter().any(|(_, closed)| closed.others > 0);
        Ok(unnamed.then_some(UNNAMED_HOLDS))
    }

    /// Returns the holds and requests that the log lists as needing a key period's records. Returns
    /// `None` if that list has not been logged yet, or is being updated.
    fn last_closed(
        &self,
        store: &dyn ReadStore,
        number: u32,
    ) -> Result<Option<&PeriodClosed>, StoreError> {
        let is_behind = self.closing.is_some() || holders::is_behind(store, number)?;
        let closed = self.closed.as_ref().filter(|_| !is_behind);
        Ok(closed.map(|(_, closed)| closed))
    }

    fn is_attested_by(&self, signer: &IdentityKey) -> bool {
        self.attested
            .iter()
            .any(|known| known.verify(signer).is_ok())
    }

    /// Returns whether any approver that has occupied the slot attested to destroying its keys.
    /// Readers work out whether all its occupants have, with
    /// [`bailiwick_envelope::erasure::shred_status`].
    fn has_attested(&self, role: Role, slot: Slot) -> bool {
        self.attested
            .iter()
            .any(|known| (known.role, known.slot) == (role, slot))
    }

    /// Counts the slots for which no approver has attested to destroying the period's keys.
    fn missing_attestations(&self, period: &PeriodRow) -> u64 {
        Role::ALL
            .into_iter()
            .flat_map(|role| period.threshold(role).slots().map(move |slot| (role, slot)))
            .filter(|(role, slot)| !self.has_attested(*role, *slot))
            .count() as u64
    }

    /// Returns whether every slot of one committee has attested to destroying its keys. The
    /// period's records can then no longer be decrypted.
    pub(crate) fn is_unreadable(&self, period: &PeriodRow) -> bool {
        Role::ALL.into_iter().any(|role| {
            period
                .threshold(role)
                .slots()
                .all(|slot| self.has_attested(role, slot))
        })
    }
}

/// Returns whether a hold or request that a closed period lists still protects its records.
pub(crate) fn is_still_held(
    store: &dyn ReadStore,
    named: HoldId,
    now: Timestamp,
) -> Result<bool, StoreError> {
    if let Some(hold) = holds::load(store, named)? {
        return Ok(hold.holds_at(now));
    }
    let request = requests::load(store, &RequestId(named.0))?;
    Ok(request.is_some_and(|row| request_holds(&row, now)))
}

pub(crate) fn load(store: &dyn ReadStore, period: u32) -> Result<ErasureRow, StoreError> {
    Ok(read(store, ERASURES, &period.to_be_bytes())?.unwrap_or_default())
}

/// Returns whether a period's records were deleted after its keys were destroyed.
pub(crate) fn is_dropped(store: &dyn ReadStore, period: u32) -> Result<bool, StoreError> {
    Ok(load(store, period)?.dropped.is_some())
}

/// Returns whether a period's keys are due at `now`. Those of a lasting period are due once it has
/// ended and is empty in this group. The voters and each approver ask the other partitions themselves.
fn is_due(
    store: &dyn ReadStore,
    number: u32,
    erase_by: Timestamp,
    now: Timestamp,
) -> Result<bool, StoreError> {
    if erase_by != LASTING {
        return Ok(erase_by <= now);
    }
    let period = Period::lasting(certificates::period(store, number)?.not_before);
    let statistics: Option<PeriodStatistics> = read(store, STATISTICS, &number.to_be_bytes())?;
    Ok(period.erasable_from() <= now
        && statistics.is_none_or(|statistics| statistics.records == 0)
        && (count(store)? == 1 || has_feature(store, Feature::PartitionedLastingKeys)?))
}

/// Returns whether the home group may close a due period only if the other partitions confirm that it
/// is empty there too.
fn waits_for_partitions(store: &dyn ReadStore, live: &LivePeriod) -> Result<bool, StoreError> {
    Ok(live.is_lasting() && live.stage == Stage::Open && count(store)? > 1)
}

/// Returns the lasting periods that have ended and are empty in the home group, and that its leader
/// should close once they are empty in the other partitions too.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn emptied_lasting_periods(
    store: &dyn ReadStore,
    now: Timestamp,
) -> Result<Vec<KeyId>, StoreError> {
    let now = deletion_time(store, now)?;
    let mut emptied = Vec::new();
    for (number, live) in live_periods::all(store)? {
        if waits_for_partitions(store, &live)? && is_due(store, number, live.erase_by, now)? {
            emptied.push(live.kid);
        }
    }
    Ok(emptied)
}

/// Loads a period with its erasure progress, and rejects the command if its keys are not due yet.
fn load_due_period(
    machine: &Machine<'_>,
    kid: KeyId,
) -> Result<(u32, PeriodRow, ErasureRow), Stop> {
    let unknown = ErasureRejection::UnknownPeriod(kid);
    let (number, period) = find_period(machine.reader(), &kid)?.ok_or(unknown)?;
    let erase_by = period.erase_by;
    if !is_due(machine.reader(), number, erase_by, machine.deletion_time())? {
        return Err(ErasureRejection::NotDue { erase_by }.into());
    }
    let row = load(machine.reader(), number)?;
    Ok((number, period, row))
}

pub(crate) fn save(
    machine: &mut Machine<'_>,
    period: u32,
    row: &ErasureRow,
) -> Result<(), StoreError> {
    write(machine.store, ERASURES, &period.to_be_bytes(), row)
}

pub(crate) fn step_outcome(deleted: u64, more: bool) -> Outcome {
    let deleted = u32::try_from(deleted).unwrap_or(u32::MAX);
    Outcome::Swept { deleted, more }
}

/// Scans the active holds and then the open requests for records in a key period whose keys are
/// due. The result is logged, unless the log already has the same one.
pub(crate) fn close(machine: &mut Machine<'_>, kid: KeyId) -> Result<Outcome, Stop> {
    machine.check_not_frozen()?;
    let (number, period, row) = load_due_period(machine, kid)?;
    if !machine.has(Feature::LivePeriods)? {
        return period_scans::close(machine, kid, number, &period, row);
    }
    holders::close(machine, number, &period, row)
}

/// Returns whether a scope has a window that starts before a period's end. The home group cannot
/// see the records of other partitions, so it assumes that such a scope has records in the period.
pub(crate) fn starts_before(scope: &[ScopeLine], not_after: Timestamp) -> bool {
    scope.iter().any(|line| line.from.start() < not_after)
}

/// Makes every key period whose keys may still exist check whether a new hold needs its records.
pub(crate) fn hold_begins(machine: &mut Machine<'_>, hold: &HoldId) -> Result<(), StoreError> {
    if !machine.has(Feature::LivePeriods)? {
        return period_scans::restart_scans(machine);
    }
    holders::hold_begins(machine, hold)
}

/// Checks and logs an approver's signed statement about its keys of a closed period: an intent to
/// destroy them, an attestation that it has, or that it keeps capsules.
pub(crate) fn record(machine: &mut Machine<'_>, said: ErasureStep) -> Result<Outcome, Stop> {
    let (number, period, mut row) = load_due_period(machine, said.kid())?;
    let (role, slot) = said.seat();
    let no_member = ErasureRejection::NoSuchMember { role, slot };
    let occupants = occupants(machine.reader(), period.certificate_number, role, slot)?;
    if occupants.is_empty() {
        return Err(no_member.into());
    }
    // Every approver that ever occupied the slot may hold its keys, and signs its own statements.
    let signer = occupants
        .iter()
        .map(|member| member.identity)
        .find(|identity| said.verify(identity).is_ok())
        .ok_or(ErasureRejection::Signature { role, slot })?;
    let intended = row.intents.contains(&(role, slot, signer));
    match said {
        ErasureStep::Intent(_) if intended => return Ok(Outcome::Accepted),
        ErasureStep::Intent(intent) => {
            machine.check_not_frozen()?;
            // While the list of holds that need the key period is being updated, the approver may
            // have decided on an outdated list.
            let is_closed = row.last_closed(machine.reader(), number)?.is_some();
            if !is_closed || intent.erase_by != period.erase_by {
                return Err(ErasureRejection::NotClosed.into());
            }
            // A leader may have delayed the approver's announcement that it will destroy its keys
            // until a new hold or request needs them.
            let capsules = capsules::load(machine.reader(), number)?;
            let needs = row.needs_keys(
                machine.reader(),
                &period,
                capsules.as_ref(),
                machine.deletion_time(),
            )?;
            let is_gone = capsules.is_some_and(|row| row.had_intent(&(role, slot, signer)));
            if let Some(hold) = needs.filter(|_| !is_gone) {
                return Err(ErasureRejection::Held(hold).into());
            }
            machine.log(LeafContent::EraseIntent(intent))?;
            row.intents.push((role, slot, signer));
        }
        ErasureStep::Erased(_) if row.is_attested_by(&signer) => return Ok(Outcome::Accepted),
        ErasureStep::Erased(_) if !intended => {
            return Err(ErasureRejection::NoIntent { role, slot }.into());
        }
        ErasureStep::Erased(attestation) => {
            machine.log(LeafContent::Erased(attestation))?;
            row.attested.push(attestation);
            if row.is_unreadable(&period) {
                holders::become_unreadable(machine, number)?;
            }
        }
        ErasureStep::Kept(statement) => {
            let closed = row.last_closed(machine.reader(), number)?;
            return capsules::record_capsules(
                machine,
                number,
                closed,
                statement,
                (role, slot, signer),
            );
        }
    }
    save(machine, number, &row)?;
    Ok(Outcome::Accepted)
}

/// Returns every live period with its number, in order. Without [`Feature::LivePeriods`], it
/// returns all periods that ever existed.
pub(crate) fn periods(store: &dyn ReadStore) -> Result<Vec<(u32, PeriodRow)>, StoreError> {
    if !has_feature(store, Feature::LivePeriods)? {
        return read_numbered(store, PERIODS);
    }
    live_periods::all(store)?
        .into_iter()
        .map(|(number, _)| Ok((number, certificates::period(store, number)?)))
        .collect()
}

/// Returns the next command that the group's leader should propose at `now` to close or delete a
/// key period, if there is one.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn next_erasure(
    store: &dyn ReadStore,
    now: Timestamp,
) -> Result<Option<CommandBody>, StoreError> {
    let now = deletion_time(store, now)?;
    let whole = count(store)? == 1;
    let state: Option<ShardState> = read(store, STATE, &[])?;
    let is_home = state.is_none_or(|state| state.shard.partition == 0);
    if !has_feature(store, Feature::LivePeriods)? {
        return period_scans::next_command(store, now, is_home, whole);
    }
    let is_whole = ended_cases::is_backlog_scheduled(store)?;
    let mut ending = None;
    let mut dropped = None;
    for (number, live) in live_periods::all(store)? {
        let kid = live.kid;
        if !is_due(store, number, live.erase_by, now)? || waits_for_partitions(store, &live)? {
            continue;
        }
        if is_home && is_whole && holders::must_close(store, number, &live, now)? {
            return Ok(Some(CommandBody::ClosePeriod { kid }));
        }
        let next = match live.stage {
            Stage::Unreadable if live.held == 0 => &mut ending,
            Stage::Dropped => &mut dropped,
            _ => continue,
        };
        // After the log has continued under a new origin, the approvers must attest again.
        if is_home && !load(store, number)?.is_unreadable(&certificates::period(store, number)?) {
            continue;
        }
        next.get_or_insert(if whole {
            CommandBody::ShredPeriod { kid }
        } else {
            CommandBody::EndPeriod { kid }
        });
    }
    Ok(ending.or(dropped))
}

/// Returns the periods whose records the group has deleted but whose session headers are not all
/// gone, oldest first. The home group's leader passes them on to the other partitions.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn dropped_periods(store: &dyn ReadStore) -> Result<Vec<KeyId>, StoreError> {
    let mut dropped = Vec::new();
    for (number, period) in periods(store)? {
        let row = load(store, number)?;
        if row.dropped.is_some() && row.shredded.is_none() {
            dropped.push(period.kid);
        }
    }
    Ok(dropped)
}

/// Resets the erasure progress when the log continues under a new origin. The new log has none of
/// the old leaves, so periods that are due are closed again, and approvers repeat their
/// attestations. Request numbers also restart at one.
pub(crate) fn begin_anew(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let remembers = machine.has(Feature::SpentPeriods)?;
    let has_live_periods = machine.has(Feature::LivePeriods)?;
    for (number, period) in read_numbered(machine.reader(), PERIODS)? {
        let mut row = load(machine.reader(), number)?;
        if row.closed.is_none() && row.closing.is_none() {
            continue;
        }
        (row.closing, row.looked) = (None, 0);
        let capsules = capsules::load(machine.reader(), number)?;
        // Approvers that keep capsules wait for a leaf that says they are no longer needed. With
        // `Feature::SpentPeriods`, the row can also exist without any capsules.
        let is_awaited = capsules
            .as_ref()
            .is_some_and(|known| !remembers || known.has_any());
        if row.missing_attestations(&period) > 0 || is_awaited {
            // Remember the intents, because an approver that has destroyed its keys does not get
            // them back in the new log.
            let capsules = if remembers && !row.intents.is_empty() {
                Some(capsules.unwrap_or_default())
            } else {
                capsules
            };
            if let Some(capsules) = capsules {
                capsules::begin_anew(machine, number, capsules, &row.intents)?;
            }
            row.closed = None;
            row.intents.clear();
            row.attested.clear();
        }
        if has_live_periods && row.closed.is_none() {
            live_periods::open(machine, number, &period)?;
        }
        save(machine, number, &row)?;
    }
    if has_live_periods {
        holders::begin_anew(machine)?;
    }
    Ok(())
}

/// Ends a period that was over before this partition was added. The home group may have ended it long
/// ago, and would not say so again.
pub(crate) fn end_unused(machine: &mut Machine<'_>, number: u32) -> Result<(), StoreError> {
    let row = ErasureRow {
        dropped: Some(machine.stamp),
        shredded: Some(machine.stamp),
        ..ErasureRow::default()
    };
    save(machine, number, &row)?;
    live_periods::end(machine, number)
}

/// Returns whether all of a period's records and sessions have been deleted.
pub(crate) fn has_ended(store: &dyn ReadStore, period: u32) -> Result<bool, StoreError> {
    Ok(load(store, period)?.shredded.is_some())
}

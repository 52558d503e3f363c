//! Handles the end of a key period (docs/explanation/cryptography.md section 11). It tracks when
//! the period's keys are due, which approvers have destroyed them, and when the shard may delete
//! the records that they opened.
//!
//! ```text
//! erase_by -> ClosePeriod logs the holds and open requests that have records in the period
//!   -> each approver logs its intent, destroys its keys, and logs its attestation
//!   -> a whole committee has attested -> ShredPeriod deletes records and sessions in steps
//! ```
//! In a partitioned jurisdiction, `EndPeriod` does in each group what `ShredPeriod` does in a
//! single one. A period stays for as long as an open hold or request needs its records (see
//! `holders`). Its keys may be destroyed before a hold ends if enough approvers keep capsules of
//! the held records (see `crate::period_end::capsules`). While the shard is frozen, approvers can
//! only report steps that they have already taken.

pub(crate) mod capsules;
pub(crate) mod compat;
mod holders;
mod shredding;
mod spent;
mod views;

use std::time::Duration;

use bailiwick_envelope::certificate::Period;
use bailiwick_envelope::closing::PeriodClosed;
use bailiwick_envelope::erasure::ErasureStep;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::schedule::LASTING;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{HoldId, KeyId, RequestId, Timestamp};

use crate::cases::request_rows::{self, request_holds};
use crate::cases::{deletions, hold_rows};
use crate::clock_jump::deletion_time;
use crate::compat::wire::CommandBody;
use crate::compat::{Feature, has_feature};
use crate::keys::certificates::{self, find_period, occupants};
use crate::keys::erasures::{ErasureRow, load, save};
use crate::keys::live_periods::{self, LivePeriod, Stage};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitioning::count;
use crate::rejection::{ErasureRejection, UNNAMED_HOLDS};
use crate::state::rows::{PeriodRow, PeriodStatistics, ShardState, read, read_numbered};
use crate::state::tables::{PERIODS, STATE, STATISTICS};

use capsules::CapsulesRow;

pub(crate) use holders::{holder_ends, request_begins};
pub(crate) use shredding::{Groups, shred};
pub use spent::spent_periods;
pub(crate) use spent::{
    SpentPeriods, find_spent_periods, is_past_keeping, is_spent, spent_by_home,
};
pub use views::{OverdueKeys, closing, has_dropped, is_lasting, overdue_keys, page};

/// The delay before a period that is still needed is checked again.
pub(crate) const RECHECK_AFTER: Duration = Duration::from_hours(24);

impl ErasureRow {
    /// Finds a hold or request that still needs a closed period's keys, because it is open and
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
        if self.closing.is_some() || holders::is_behind(store, number)? {
            return Ok(None);
        }
        Ok(self.closed.as_ref().map(|(_, closed)| closed))
    }
}

/// Returns whether a hold or request that a closed period lists still protects its records.
pub(crate) fn is_still_held(
    store: &dyn ReadStore,
    named: HoldId,
    now: Timestamp,
) -> Result<bool, StoreError> {
    if let Some(hold) = hold_rows::load(store, named)? {
        return hold.protects_at(store, now);
    }
    let request = request_rows::load(store, &RequestId(named.0))?;
    Ok(request.is_some_and(|row| request_holds(&row, now)))
}

/// Returns whether a period's keys are due at `now`. Those of a lasting period are due once it has
/// ended and is empty in this group. The voters and each approver ask the other partitions
/// themselves.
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

/// Returns whether the home group may close a due period only if the other partitions confirm that
/// it is empty there too.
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

pub(crate) fn step_outcome(deleted: u64, more: bool) -> Outcome {
    let deleted = u32::try_from(deleted).unwrap_or(u32::MAX);
    Outcome::Swept { deleted, more }
}

/// Scans the open holds and then the open requests for records in a key period whose keys are
/// due. The result is logged, unless the log already has the same one.
pub(crate) fn close(machine: &mut Machine<'_>, kid: KeyId) -> Result<Outcome, Stop> {
    machine.check_not_frozen()?;
    let (number, period, row) = load_due_period(machine, kid)?;
    if !machine.has(Feature::LivePeriods)? {
        return compat::close(machine, kid, number, &period, row);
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
        return compat::restart_scans(machine);
    }
    holders::hold_begins(machine, hold)
}

/// Checks and logs an approver's signed statement about its keys of a closed period: an intent to
/// destroy them, an attestation that it has, or that it keeps capsules.
pub(crate) fn record(machine: &mut Machine<'_>, step: ErasureStep) -> Result<Outcome, Stop> {
    let (number, period, mut row) = load_due_period(machine, step.kid())?;
    let (role, slot) = step.seat();
    let no_member = ErasureRejection::NoSuchMember { role, slot };
    let occupants = occupants(machine.reader(), period.certificate_number, role, slot)?;
    if occupants.is_empty() {
        return Err(no_member.into());
    }

    // Every approver that ever occupied the slot may hold its keys, and signs its own statements.
    let signer = occupants
        .iter()
        .map(|member| member.identity)
        .find(|identity| step.verify(identity).is_ok())
        .ok_or(ErasureRejection::Signature { role, slot })?;
    let has_intent = row.intents.contains(&(role, slot, signer));

    match step {
        ErasureStep::Intent(_) if has_intent => return Ok(Outcome::Accepted),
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
            if !is_gone && let Some(hold) = needs {
                return Err(ErasureRejection::Held(hold).into());
            }

            machine.log(LeafContent::EraseIntent(intent))?;
            row.intents.push((role, slot, signer));
        }
        ErasureStep::Erased(_) if row.is_attested_by(&signer) => return Ok(Outcome::Accepted),
        ErasureStep::Erased(_) if !has_intent => {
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
    let is_single_group = count(store)? == 1;
    let state: Option<ShardState> = read(store, STATE, &[])?;
    let is_home = state.is_none_or(|state| state.shard.partition == 0);
    if !has_feature(store, Feature::LivePeriods)? {
        return compat::next_command(store, now, is_home, is_single_group);
    }

    let are_requests_indexed = deletions::is_backlog_scheduled(store)?;
    let mut ending = None;
    let mut dropped = None;
    for (number, live) in live_periods::all(store)? {
        let kid = live.kid;
        if !is_due(store, number, live.erase_by, now)? || waits_for_partitions(store, &live)? {
            continue;
        }
        if is_home && are_requests_indexed && holders::must_close(store, number, &live, now)? {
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

        next.get_or_insert(if is_single_group {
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
    let remembers_intents = machine.has(Feature::SpentPeriods)?;
    let has_live_periods = machine.has(Feature::LivePeriods)?;
    for (number, period) in read_numbered(machine.reader(), PERIODS)? {
        let mut row = load(machine.reader(), number)?;
        if row.closed.is_none() && row.closing.is_none() {
            continue;
        }

        row.closing = None;
        row.looked = 0;
        let capsules = capsules::load(machine.reader(), number)?;

        // Approvers that keep capsules wait for a leaf that says they are no longer needed. With
        // `Feature::SpentPeriods`, the row can also exist without any capsules.
        let is_awaited = capsules
            .as_ref()
            .is_some_and(|known| !remembers_intents || known.has_any());
        if row.missing_attestations(&period) > 0 || is_awaited {
            // Remember the intents, because an approver that has destroyed its keys does not get
            // them back in the new log.
            let capsules = if remembers_intents && !row.intents.is_empty() {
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

/// Ends a period that was over before this partition was added. The home group may have ended it
/// long ago, and would not say so again.
pub(crate) fn end_unused(machine: &mut Machine<'_>, number: u32) -> Result<(), StoreError> {
    let row = ErasureRow {
        dropped: Some(machine.stamp),
        shredded: Some(machine.stamp),
        ..ErasureRow::default()
    };
    save(machine, number, &row)?;
    live_periods::end(machine, number)
}

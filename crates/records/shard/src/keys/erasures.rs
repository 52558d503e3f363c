//! The stored progress of each key period's erasure. The steps are in [`crate::period_end`].

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::closing::PeriodClosed;
use bailiwick_envelope::erasure::ErasureAttestation;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Role, Slot, Timestamp};
use serde::{Deserialize, Serialize};

use super::compat::{self, HolderScan};
use super::live_periods;
use crate::compat::{Feature, has_feature};
use crate::machine::Machine;
use crate::state::rows::{PeriodRow, ShardState, read, read_required, write};
use crate::state::tables::{ERASURES, STATE};

/// The progress of a key period's erasure.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct ErasureRow {
    /// The scan for holds and requests that need the key period's records, if one is in progress.
    pub(crate) closing: Option<HolderScan>,
    /// The time and result of the last completed scan for holds and requests that need the key
    /// period's records.
    pub(crate) closed: Option<(Timestamp, PeriodClosed)>,
    /// The approvers that have announced that they will destroy their keys.
    pub(crate) intents: Vec<(Role, Slot, IdentityKey)>,
    /// The attestations of approvers that have destroyed their keys.
    pub(crate) attested: Vec<ErasureAttestation>,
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
    pub(crate) fn is_attested_by(&self, signer: &IdentityKey) -> bool {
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
    pub(crate) fn missing_attestations(&self, period: &PeriodRow) -> u64 {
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

pub(crate) fn load(store: &dyn ReadStore, period: u32) -> Result<ErasureRow, StoreError> {
    Ok(read(store, ERASURES, &period.to_be_bytes())?.unwrap_or_default())
}

/// Returns whether a period's records were deleted after its keys were destroyed.
pub(crate) fn is_dropped(store: &dyn ReadStore, period: u32) -> Result<bool, StoreError> {
    Ok(load(store, period)?.dropped.is_some())
}

pub(crate) fn save(
    machine: &mut Machine<'_>,
    period: u32,
    row: &ErasureRow,
) -> Result<(), StoreError> {
    write(machine.store, ERASURES, &period.to_be_bytes(), row)
}

/// Returns whether all of a period's records and sessions have been deleted.
pub(crate) fn has_ended(store: &dyn ReadStore, period: u32) -> Result<bool, StoreError> {
    Ok(load(store, period)?.shredded.is_some())
}

/// Counts the key periods whose data the shard has completely deleted.
pub(crate) fn count_shredded(store: &dyn ReadStore) -> Result<u64, StoreError> {
    if !has_feature(store, Feature::LivePeriods)? {
        return compat::count_shredded(store);
    }
    let state: ShardState = read_required(store, STATE, &[])?;
    let live = live_periods::all(store)?.len() as u64;
    Ok(u64::from(state.periods).saturating_sub(live))
}

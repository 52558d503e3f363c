//! Tells whether a retraction in effect covers a record or an ending.
//!
//! Like the declaration of a theft, a retraction rewrites no record. Every reader compares its
//! records with the retractions, so one takes effect at once, and is undone at once.

use std::cell::Cell;

use bailiwick_envelope::block::BorrowedRecord;
use bailiwick_envelope::retraction::{
    AccountHash, RecordFilter, Retraction, RetractionPhase, RetractionState,
};
use bailiwick_types::store::{ReadStore, StoreError, WriteStore};
use bailiwick_types::{Category, Digest, Minute, RecordId, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use crate::state::rows::{ManifestRow, Place, PlacedRecord, corrupt, read, read_required, write};
use crate::state::tables::{
    Position, RETRACTED, RETRACTIONS, block_key, manifests, record_ids, records,
};

/// A retraction in effect. Its accounts have rows of their own, because each ending reads this
/// list.
#[derive(Serialize, Deserialize)]
struct InEffect {
    id: Digest,
    filter: RecordFilter,
    has_accounts: bool,
}

impl InEffect {
    fn has_subject(
        &self,
        store: &dyn ReadStore,
        subject: &SubjectPseudonym,
    ) -> Result<bool, StoreError> {
        let key = account_key(&self.id, AccountHash::of(subject));
        Ok(!self.has_accounts || store.get(RETRACTED, &key)?.is_some())
    }
}

/// The retractions that are in effect in a group. By default there are none.
#[derive(Default)]
pub(crate) struct Retracted {
    list: Vec<InEffect>,
    /// The first place of the block that was read last, and its time.
    last_block: Cell<Option<(Place, Timestamp)>>,
}

fn account_key(id: &Digest, account: AccountHash) -> Vec<u8> {
    [&id.0[..], &account.0].concat()
}

impl Retracted {
    pub(crate) fn read(store: &dyn ReadStore) -> Result<Self, StoreError> {
        Ok(Self {
            list: read(store, RETRACTED, &[])?.unwrap_or_default(),
            last_block: Cell::default(),
        })
    }

    /// Reads only the retractions whose records may already have been deleted.
    pub(crate) fn read_final(store: &dyn ReadStore) -> Result<Self, StoreError> {
        let mut retracted = Self::default();
        for known in Self::read(store)?.list {
            let state: RetractionState = read_required(store, RETRACTIONS, &known.id.0)?;
            if state.phase == RetractionPhase::Final {
                retracted.list.push(known);
            }
        }
        Ok(retracted)
    }

    /// Returns whether something that a subject's sender stored at `stored_at` is retracted.
    pub(crate) fn has_event(
        &self,
        store: &dyn ReadStore,
        subject: &SubjectPseudonym,
        kind: Category,
        minute: Minute,
        stored_at: Timestamp,
    ) -> Result<bool, StoreError> {
        self.has_subject(store, subject, |filter| {
            filter.has_label(kind, minute) && filter.has_storage_time(stored_at)
        })
    }

    /// Returns whether a retraction covers phone numbers of a subject, of any date, that were
    /// stored at `stored_at`.
    pub(crate) fn has_numbers_stored_at(
        &self,
        store: &dyn ReadStore,
        subject: &SubjectPseudonym,
        stored_at: Timestamp,
    ) -> Result<bool, StoreError> {
        self.has_subject(store, subject, |filter| {
            filter.kinds.contains(&Category::Phone) && filter.has_storage_time(stored_at)
        })
    }

    fn has_subject(
        &self,
        store: &dyn ReadStore,
        subject: &SubjectPseudonym,
        fits: impl Fn(&RecordFilter) -> bool,
    ) -> Result<bool, StoreError> {
        for known in &self.list {
            if fits(&known.filter) && known.has_subject(store, subject)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns whether the record at `place`, which has this label, is retracted.
    pub(crate) fn has_record(
        &self,
        store: &dyn ReadStore,
        subject: &SubjectPseudonym,
        kind: Category,
        minute: Minute,
        place: Place,
    ) -> Result<bool, StoreError> {
        // Check the label first, because the time of storing may need a read of the manifest.
        let mut filters = self.list.iter().map(|known| &known.filter);
        if !filters.any(|filter| filter.has_label(kind, minute)) {
            return Ok(false);
        }
        match self.stored_at(store, place)? {
            Some(stored_at) => self.has_event(store, subject, kind, minute, stored_at),
            None => Ok(false),
        }
    }

    /// Returns whether the `value` under an id in a period's table of ids belongs to a retracted
    /// record.
    pub(crate) fn has_id(
        &self,
        store: &dyn ReadStore,
        period: u32,
        value: &[u8],
    ) -> Result<bool, StoreError> {
        if self.list.is_empty() {
            return Ok(false);
        }
        let Some(position) = position_of_id(value) else {
            return Ok(false);
        };
        let Some(row) = store.get(records(period), &position.key())? else {
            return Ok(false);
        };
        let record = BorrowedRecord::from_row(&row).map_err(|_| corrupt(records(period)))?;
        let place = (period, position);
        self.has_record(
            store,
            &record.subject,
            record.category,
            record.minute,
            place,
        )
    }

    /// Returns the time that the edge signed with a record's block. A block has none while it is
    /// stored.
    pub(crate) fn stored_at(
        &self,
        store: &dyn ReadStore,
        (period, position): Place,
    ) -> Result<Option<Timestamp>, StoreError> {
        let first = (
            period,
            Position {
                index: 0,
                ..position
            },
        );
        if self.last_block.get().is_none_or(|(last, _)| last != first) {
            let key = block_key(position.session, position.block);
            let row: Option<ManifestRow> = read(store, manifests(period), &key)?;
            self.last_block
                .set(row.map(|row| (first, row.manifest.edge_time)));
        }
        Ok(self.last_block.get().map(|(_, time)| time))
    }
}

fn position_of_id(value: &[u8]) -> Option<Position> {
    Position::from_key_tail(value.get(..8)?)
}

/// Returns the ids of the retractions that are in effect.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn ids_in_effect(store: &dyn ReadStore) -> Result<Vec<Digest>, StoreError> {
    let list = Retracted::read(store)?.list;
    Ok(list.iter().map(|known| known.id).collect())
}

/// Puts a retraction into effect, or takes it back.
pub(crate) fn set(
    store: &mut dyn WriteStore,
    retraction: &Retraction,
    is_in_effect: bool,
) -> Result<(), StoreError> {
    let id = retraction.id();
    let mut list = Retracted::read(&*store)?.list;
    list.retain(|known| known.id != id);
    if is_in_effect {
        list.push(InEffect {
            id,
            filter: retraction.filter.clone(),
            has_accounts: !retraction.accounts.is_empty(),
        });
    }

    for account in &retraction.accounts {
        if is_in_effect {
            store.put(RETRACTED, &account_key(&id, *account), &[])?;
        } else {
            store.delete(RETRACTED, &account_key(&id, *account))?;
        }
    }

    write(store, RETRACTED, &[], &list)
}

/// Returns the ids of `gone` that other records have taken over during a retraction, with their
/// rows. Those rows must outlast the deletion. `gone` is sorted by position.
pub(crate) fn reused_ids(
    store: &dyn ReadStore,
    period: u32,
    gone: &[PlacedRecord],
) -> Result<Vec<(RecordId, Vec<u8>)>, StoreError> {
    let mut reused = Vec::new();
    if store.get(RETRACTED, &[])?.is_none() {
        return Ok(reused);
    }
    for (_, record) in gone {
        if let Some(value) = store.get(record_ids(period), &record.record.0)?
            && let Some(owner) = position_of_id(&value)
            && gone.binary_search_by_key(&owner, |(at, _)| *at).is_err()
        {
            reused.push((record.record, value));
        }
    }
    Ok(reused)
}

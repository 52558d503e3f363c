//! Decides whether a record is protected from deletion by a hold or a request that has not ended.
//!
//! A request protects its records without a separate hold (rule R27). Before any deletion, all
//! requests so far are added to the `HELD` index under their subjects, so their records are
//! protected from the moment they are logged. The index may list holds and requests that have
//! ended, so every lookup checks them again.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{HoldId, RequestId, SubjectPseudonym, Timestamp};

use super::partitioned;
use crate::cases::extensions::request_extensions;
use crate::cases::held_index::{BY_HOLD, BY_HOME, all_named};
use crate::cases::hold_rows;
use crate::cases::request_rows::{self, request_holds};
use crate::records::numbers::{with_carried_under, with_preserved};
use crate::state::rows::{array, corrupt};
use crate::state::tables::HELD;

/// The number of records after which a [`Guard`] tries to read the whole `HELD` index, instead of
/// looking up each further subject.
const LOOKUPS_BEFORE_READING: usize = 64;

/// An entry of the `HELD` index.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct IndexEntry {
    /// The kind of entry: `BY_HOLD`, `BY_REQUEST` or `BY_HOME`.
    kind: u8,
    /// The id of the hold or request.
    id: [u8; 32],
}

/// Checks whether records are protected from deletion, and caches the holds and requests that it
/// reads.
pub(crate) struct Guard<'a> {
    store: &'a dyn ReadStore,
    now: Timestamp,
    /// The scope of each hold and request read so far. It is empty for those that have ended.
    known: BTreeMap<IndexEntry, Vec<ScopeLine>>,
    /// Cached results of [`Guard::lines_about`], for subjects that have protected records.
    about: BTreeMap<SubjectPseudonym, Vec<ScopeLine>>,
    /// The number of records whose subjects were looked up in the index.
    lookups: usize,
    /// Every subject in the index, if the index was read as a whole.
    named: Option<BTreeSet<SubjectPseudonym>>,
}

impl<'a> Guard<'a> {
    pub(crate) fn new(store: &'a dyn ReadStore, now: Timestamp) -> Self {
        Self {
            store,
            now,
            known: BTreeMap::new(),
            about: BTreeMap::new(),
            lookups: 0,
            named: None,
        }
    }

    /// Returns whether a hold or request protects this record from deletion.
    pub(crate) fn keeps(&mut self, record: &SealedRecord) -> Result<bool, StoreError> {
        let covers =
            |line: &ScopeLine| line.covers(&record.subject, record.category, record.minute);
        if let Some(lines) = self.about.get(&record.subject) {
            return Ok(lines.iter().any(covers));
        }
        if let Some(named) = &self.named
            && !named.contains(&record.subject)
        {
            return Ok(false);
        }

        self.lookups += 1;
        if self.lookups == LOOKUPS_BEFORE_READING {
            self.named = all_named(self.store)?;
        }

        let lines = self.lines_about(&record.subject)?;
        let is_kept = lines.iter().any(covers);
        if !lines.is_empty() {
            self.about.insert(record.subject, lines);
        }

        Ok(is_kept)
    }

    /// Returns the subject's time windows and record kinds that holds and requests protect from
    /// deletion. The result also covers phone numbers that were confirmed before such a window and
    /// were still in use at its start.
    pub(crate) fn lines_about(
        &mut self,
        subject: &SubjectPseudonym,
    ) -> Result<Vec<ScopeLine>, StoreError> {
        let store = self.store;
        let mut lines = Vec::new();
        for entry in self.index_entries(subject)? {
            let about: Vec<_> = self
                .active_scope(entry)?
                .iter()
                .filter(|line| line.subject == *subject)
                .cloned()
                .collect();
            lines.extend(with_preserved(store, &about)?);

            // A request can also select a number that was replaced only after its order.
            if entry.kind != BY_HOLD
                && let Some(list) = request_extensions(store, RequestId(entry.id))?
            {
                lines.extend(with_carried_under(store, &about, &list.carry_rules())?);
            }
        }

        Ok(lines)
    }

    /// Returns the lines about a subject as the holds and requests state them, without the numbers
    /// that they carry into their windows.
    pub(super) fn scope_about(
        &mut self,
        subject: &SubjectPseudonym,
    ) -> Result<Vec<ScopeLine>, StoreError> {
        let mut lines = Vec::new();
        for entry in self.index_entries(subject)? {
            let scope = self.active_scope(entry)?.iter();
            lines.extend(scope.filter(|line| line.subject == *subject).cloned());
        }
        Ok(lines)
    }

    /// Returns the entries that the `HELD` index has for a subject.
    fn index_entries(&self, subject: &SubjectPseudonym) -> Result<Vec<IndexEntry>, StoreError> {
        let decode = |key: &[u8]| -> Result<IndexEntry, StoreError> {
            let (kind, id) = key
                .get(16..)
                .and_then(<[u8]>::split_first)
                .ok_or_else(|| corrupt(HELD))?;
            Ok(IndexEntry {
                kind: *kind,
                id: array(HELD, id)?,
            })
        };
        self.store
            .scan_prefix(HELD, &subject.0, usize::MAX)?
            .iter()
            .map(|(key, _)| decode(key))
            .collect()
    }

    /// Returns the scope of an index entry's hold or request, which is empty if that has ended.
    fn active_scope(&mut self, entry: IndexEntry) -> Result<&[ScopeLine], StoreError> {
        if !self.known.contains_key(&entry) {
            let scope = self.scope(entry)?;
            self.known.insert(entry, scope);
        }
        Ok(&self.known[&entry])
    }

    fn scope(&self, IndexEntry { kind, id }: IndexEntry) -> Result<Vec<ScopeLine>, StoreError> {
        if kind == BY_HOLD {
            return Ok(match hold_rows::load(self.store, HoldId(id))? {
                Some(hold) if hold.protects_at(self.store, self.now)? => hold.order.scope,
                _ => Vec::new(),
            });
        }
        if kind == BY_HOME {
            return partitioned::scope(self.store, &id, self.now);
        }
        Ok(request_rows::load(self.store, &RequestId(id))?
            .filter(|row| request_holds(row, self.now))
            .map_or_else(Vec::new, |row| row.request.scope))
    }
}

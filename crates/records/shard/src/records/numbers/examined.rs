//! Finds the phone records whose tokens a search has examined (docs/explanation/cryptography.md
//! section 14).
//!
//! Different numbers can have the same tag, so a tag does not prove that a record repeats the one
//! before it. An examined record needs no such proof: if it has the searched number, the search has
//! found it too. It therefore ends the confirmation before it.

use std::collections::BTreeMap;

use bailiwick_envelope::block::BorrowedRecord;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_types::Category;
use bailiwick_types::store::{ReadStore, StoreError};

use super::history::Confirmation;
use crate::compat::{Feature, has_feature};
use crate::records::in_scope::{SelectionEntry, searched_category};
use crate::state::PAGE;
use crate::state::rows::{corrupt, rows_between};
use crate::state::tables::{SELECTIONS, records, selection_key};

/// The sessions in which a search looks for phone numbers.
pub(crate) struct ExaminedSessions {
    /// How many numbers it looks for in each session, by key period and session.
    numbers: BTreeMap<(u32, u32), usize>,
    /// How many numbers it has in all.
    lines: usize,
}

impl ExaminedSessions {
    /// Reads the selection that this group has fixed for a search.
    pub(crate) fn read(
        store: &dyn ReadStore,
        search: &DisclosureRequest,
    ) -> Result<Self, StoreError> {
        let mut numbers = BTreeMap::new();

        // Command versions without this feature must give the same spans as in release 1.4.0.
        if has_feature(store, Feature::SearchTrustsTokens)? {
            let id = search.id();
            let end = selection_key(&id, u32::MAX).to_vec();
            for row in rows_between(store, SELECTIONS, id.0.to_vec(), Some(end), PAGE) {
                let entry = SelectionEntry::from_row(&row?.1)?;
                if searched_category(&entry) == Some(Category::Phone) {
                    let session = (entry.period, entry.position.session);
                    *numbers.entry(session).or_default() += 1;
                }
            }
        }

        let lines = search
            .scope
            .iter()
            .filter(|line| line.categories.contains(&Category::Phone))
            .count();
        Ok(Self { numbers, lines })
    }

    /// Marks the records whose tokens the search compares with all of its numbers.
    pub(super) fn mark(
        &self,
        store: &dyn ReadStore,
        phones: &mut [Confirmation],
    ) -> Result<(), StoreError> {
        for phone in phones {
            let table = records(phone.period);
            if self.numbers.get(&(phone.period, phone.position.session)) == Some(&self.lines)
                && let Some(row) = store.get(table, &phone.position.key())?
            {
                let record = BorrowedRecord::from_row(&row).map_err(|_| corrupt(table))?;
                phone.is_examined = record.search_token().is_some();
            }
        }
        Ok(())
    }
}

//! Reads all of a store's files, to find damage in bytes that nothing else reads.
//!
//! A scrub holds no file between its steps, so it never delays an erasure. It skips the files that
//! were written after it began.

use bailiwick_types::store::StoreError;

use super::RecordStore;
use crate::damage::{StoreFault, damaged};
use crate::redb_tables::store_error;
use crate::store_view::Base;

/// One pass over a store's files, in steps of at most one segment file.
#[derive(Debug)]
pub struct Scrub {
    /// The next page of the redb file, or `None` once all have been read.
    next_page: Option<usize>,
    /// The numbers of the segment files that remain to be read.
    segments: Vec<u64>,
}

impl Scrub {
    /// Begins a pass over the files that the store has now.
    pub fn new(store: &RecordStore) -> Self {
        let catalogue = store.inner.catalogue();
        let numbers = catalogue
            .segments()
            .map(|segment| segment.description.number);
        Self {
            next_page: Some(0),
            segments: numbers.collect(),
        }
    }

    /// Reads and verifies the next part. Returns its size in bytes, or `None` if the pass is over.
    ///
    /// # Errors
    /// [`StoreError`] if the disk fails. If a file is damaged, [`RecordStore::damage`] says so too.
    /// The next step goes on with the next segment file.
    pub fn step(&mut self, store: &RecordStore) -> Result<Option<u64>, StoreError> {
        let base = store.inner.base();
        Ok(base.damage().note(self.read_next(store, &base))?)
    }

    fn read_next(&mut self, store: &RecordStore, base: &Base) -> Result<Option<u64>, StoreFault> {
        if let Some(page) = self.next_page.take() {
            // The open file stays readable after its name is gone.
            let folder = &store.inner.folder;
            let exists = folder.disk.exists(&folder.store_path);
            if !exists.map_err(store_error)? {
                let fault = damaged(&folder.store_path, "the file is missing");
                return base.damage().note_total(Err(fault));
            }

            let step = base.damage().note_total(base.redb.database().scrub(page))?;
            self.next_page = step.map(|(_, next)| next);
            return Ok(Some(step.map_or(0, |(bytes, _)| bytes)));
        }

        let Some(number) = self.segments.pop() else {
            return Ok(None);
        };

        let mut segments = base.catalogue.segments();
        let segment = segments.find(|segment| segment.description.number == number);
        let (Some(segment), Some(layout)) = (segment, &base.catalogue.layout) else {
            // A merge has read and replaced the file.
            return Ok(Some(0));
        };
        segment.scrub(layout)?;

        Ok(Some(segment.description.length()))
    }
}

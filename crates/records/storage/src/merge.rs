//! Merges sorted sources of rows into one. Scans and the rewriting of files both use it, so they
//! agree on which version of a row counts.

use crate::damage::StoreFault;
use crate::key::key_prefix_as_number;

/// A key with its value, or with `None` if the row was deleted.
pub(crate) type RowVersion<'row> = (&'row [u8], Option<&'row [u8]>);

/// The result of a lookup so far. It is `None` until a version of the row has been found, and
/// `Some(None)` if that version is a deletion.
pub(crate) type LookupResult = Option<Option<Vec<u8>>>;

/// A position among rows with distinct, ascending keys.
pub(crate) trait Source {
    /// Returns the current row, or `None` after the last one.
    fn row(&self) -> Option<RowVersion<'_>>;

    /// Moves to the next row.
    fn advance(&mut self) -> Result<(), StoreFault>;
}

/// The sources of a merge, newest first.
pub(crate) type Sources<'rows> = Vec<Box<dyn Source + 'rows>>;

/// The rows of several sources. If more than one has a key, the newest wins.
pub(crate) struct Merge<'rows> {
    sources: Sources<'rows>,
    /// For each source that has a row, the [`key_prefix_as_number`] of its key and the source's
    /// index. They are sorted by key, and then by index.
    order: Vec<(u64, usize)>,
}

impl<'rows> Merge<'rows> {
    pub(crate) fn new(sources: Sources<'rows>) -> Self {
        let mut merge = Self {
            order: Vec::with_capacity(sources.len()),
            sources,
        };
        for source in 0..merge.sources.len() {
            merge.order.insert(0, (0, source));
            merge.reposition_source(0);
        }
        merge
    }

    fn key(&self, source: usize) -> Option<&[u8]> {
        self.sources[source].row().map(|(key, _)| key)
    }

    /// Moves the source at `position` in `order` back to its place, or removes it if it has ended.
    fn reposition_source(&mut self, mut position: usize) {
        let source = self.order[position].1;
        let Some(key_head) = self.key(source).map(key_prefix_as_number) else {
            self.order.remove(position);
            return;
        };

        while let Some(&(other_head, other)) = self.order.get(position + 1) {
            let is_behind = key_head > other_head
                || (key_head == other_head
                    && (self.key(source), source) > (self.key(other), other));
            if !is_behind {
                break;
            }

            self.order[position] = (other_head, other);
            position += 1;
        }

        self.order[position] = (key_head, source);
    }
}

impl Source for Merge<'_> {
    fn row(&self) -> Option<RowVersion<'_>> {
        self.sources[self.order.first()?.1].row()
    }

    fn advance(&mut self) -> Result<(), StoreFault> {
        let Some(&(key_head, newest)) = self.order.first() else {
            return Ok(());
        };
        // Skip the older versions of the current row.
        while let Some(&(other_head, older)) = self.order.get(1)
            && other_head == key_head
            && self.key(older) == self.key(newest)
        {
            self.sources[older].advance()?;
            self.reposition_source(1);
        }
        self.sources[newest].advance()?;
        self.reposition_source(0);
        Ok(())
    }
}

//! Reads the rows of a segment or a run in order. A cursor reads one page at first, and more at a
//! time the further it goes.

use std::ops::Bound;
use std::sync::Arc;

use super::index::Extent;
use super::page::Decoder;
use super::segment::{OpenSegment, Segment, damaged_extent_error};
use crate::damage::{StoreFault, read_error};
use crate::key::{compare, is_before};
use crate::merge::{RowVersion, Source};

/// The maximum number of bytes that are read at once, unless a single page is larger.
const READ_AHEAD_BYTES: u64 = 128 << 10;

/// A position in one segment.
pub(super) struct SegmentCursor {
    opened: Arc<OpenSegment>,
    /// One or more pages, as they lie in the file from `buffer_offset` on.
    buffer: Vec<u8>,
    buffer_offset: u64,
    decoder: Decoder,
    page: usize,
    /// The number of rows that have been read from the current page, including the current one.
    rows_read: usize,
    has_row: bool,
}

impl SegmentCursor {
    /// Returns a cursor at the first row whose key is at least `key`.
    pub(super) fn starting_at(segment: &Segment, key: &[u8]) -> Result<Self, StoreFault> {
        let opened = segment.open()?;
        let page = opened.index.page_for_key(key);
        let mut cursor = Self::at_page(opened, page)?;
        cursor.skip_to(key)?;
        Ok(cursor)
    }

    /// Returns a cursor at the first row of a page, which must exist.
    pub(super) fn at_page(opened: Arc<OpenSegment>, page: usize) -> Result<Self, StoreFault> {
        let mut cursor = Self {
            opened,
            buffer: Vec::new(),
            buffer_offset: 0,
            decoder: Decoder::default(),
            page,
            rows_read: 0,
            has_row: false,
        };
        cursor.load(page)?;
        cursor.advance()?;
        Ok(cursor)
    }

    /// Moves forwards to the first row whose key is at least `key`.
    pub(super) fn seek(&mut self, key: &[u8]) -> Result<(), StoreFault> {
        let index = &self.opened.index;
        let next = self.page + 1;
        if next < index.pages.len() && compare(index.first_key(next), key).is_le() {
            let page = index.page_for_key(key);
            self.load(page)?;
            self.advance()?;
        }
        self.skip_to(key)
    }

    fn skip_to(&mut self, key: &[u8]) -> Result<(), StoreFault> {
        while self.row().is_some_and(|row| compare(row.0, key).is_lt()) {
            self.advance()?;
        }
        Ok(())
    }

    /// Returns the number of the current row's page, and the row's index within that page.
    pub(super) fn page_and_row(&self) -> (usize, usize) {
        (self.page, self.rows_read - 1)
    }

    /// Returns whether the current row is the last of its page.
    pub(super) fn ends_page(&self) -> bool {
        self.decoder.is_at_end()
    }

    fn damaged(&self, page: Extent) -> StoreFault {
        let fault = damaged_extent_error(&self.opened.path, page);
        self.opened.suspicion.note(fault)
    }

    /// Verifies a page, and moves to before its first row.
    fn load(&mut self, page: usize) -> Result<(), StoreFault> {
        self.has_row = false;
        let pages = &self.opened.index.pages;
        let extent = pages[page];
        let buffer_end = self.buffer_offset + self.buffer.len() as u64;
        if extent.start() < self.buffer_offset || extent.end() > buffer_end {
            let read_ahead = if extent.start() == buffer_end {
                READ_AHEAD_BYTES.min(3 * self.buffer.len() as u64)
            } else {
                0
            };

            let mut end = extent.end();
            for next in &pages[page + 1..] {
                if next.start() != end || next.end() - extent.start() > read_ahead {
                    break;
                }
                end = next.end();
            }

            self.buffer.resize((end - extent.start()) as usize, 0);
            self.buffer_offset = extent.start();
            let file = &self.opened.file;
            file.read_at(extent.start(), &mut self.buffer)
                .map_err(read_error("reading", &self.opened.path))
                .map_err(|fault| self.opened.suspicion.note(fault))?;
        }

        let start = (extent.start() - self.buffer_offset) as usize;
        let end = start + extent.length as usize;
        if start == end || crc32c::crc32c(&self.buffer[start..end]) != extent.checksum {
            return Err(self.damaged(extent));
        }

        self.decoder.begin_page(start, end);
        self.page = page;
        self.rows_read = 0;
        Ok(())
    }
}

impl Source for SegmentCursor {
    fn row(&self) -> Option<RowVersion<'_>> {
        self.has_row.then(|| self.decoder.row(&self.buffer))
    }

    fn advance(&mut self) -> Result<(), StoreFault> {
        self.has_row = false;
        if self.decoder.is_at_end() {
            if self.page + 1 == self.opened.index.pages.len() {
                return Ok(());
            }
            self.load(self.page + 1)?;
        }
        if self.decoder.advance(&self.buffer).is_none() {
            let extent = self.opened.index.pages[self.page];
            return Err(self.damaged(extent));
        }
        self.rows_read += 1;
        self.has_row = true;
        Ok(())
    }
}

/// A position in a list of segments whose keys ascend without overlapping.
pub(super) struct RunCursor<'run> {
    current: Option<SegmentCursor>,
    rest: &'run [Arc<Segment>],
}

impl<'run> RunCursor<'run> {
    /// Returns a cursor at the first row that is not before `from`. The first segment must have
    /// such a row.
    pub(super) fn new(
        mut rest: &'run [Arc<Segment>],
        from: Bound<&[u8]>,
    ) -> Result<Self, StoreFault> {
        let key: &[u8] = match from {
            Bound::Included(key) | Bound::Excluded(key) => key,
            Bound::Unbounded => &[],
        };
        let first = rest.split_off_first();
        let current = first.map(|segment| SegmentCursor::starting_at(segment, key));
        let mut cursor = Self {
            current: current.transpose()?,
            rest,
        };
        if cursor.row().is_some_and(|row| is_before(row.0, from)) {
            cursor.advance()?;
        }
        Ok(cursor)
    }
}

impl Source for RunCursor<'_> {
    fn row(&self) -> Option<RowVersion<'_>> {
        self.current.as_ref()?.row()
    }

    fn advance(&mut self) -> Result<(), StoreFault> {
        let Some(current) = &mut self.current else {
            return Ok(());
        };
        current.advance()?;
        if !current.has_row
            && let Some(next) = self.rest.split_off_first()
        {
            *current = SegmentCursor::starting_at(next, &[])?;
        }
        Ok(())
    }
}

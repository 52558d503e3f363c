//! Separates the readable pages of a damaged segment from the lost ones.
//!
//! The index has the first key of each page, so the keys of a lost page lie in a known range. If
//! the index or the whole file is lost, the catalogue still has the segment's first and last key.

use std::ops::{Bound, Range};
use std::sync::Arc;

use super::Run;
use super::cursor::{RunCursor, SegmentCursor};
use super::index::{Extent, Index};
use super::layout::Layout;
use super::page::Encoder;
use super::segment::{Description, HEADER_BYTES, OpenSegment, Segment, read};
use super::writer::{RunWriter, Target};
use crate::damage::StoreFault;
use crate::merge::{RowVersion, Source};

/// The readable part of a segment.
pub(crate) struct Remains {
    /// A segment that lists only the sound pages, or `None` if there are none. It exists only in
    /// memory, and must not enter a durable catalogue.
    pub(crate) segment: Option<Arc<Segment>>,
    pub(crate) lost: Vec<LostPart>,
}

/// A lost page, or all pages of a segment whose index is lost.
pub(crate) struct LostPart {
    pub(crate) keys: Range<Vec<u8>>,
    /// The checksum of the page, or of the index, which has those of all pages.
    checksum: u32,
    /// The bytes of the pages. Many subsets of the rows could give the checksum, but none this
    /// length.
    length: u32,
    is_whole_file: bool,
}

impl LostPart {
    /// Returns whether writing these rows gives the lost bytes. It never does for a whole file from
    /// which rows were erased.
    pub(crate) fn consists_of<'rows>(
        &self,
        rows: impl Iterator<Item = RowVersion<'rows>>,
        layout: &Layout,
    ) -> bool {
        let mut rows = rows.peekable();
        let mut encoder = Encoder::default();
        let mut index = Index::default();
        let mut offset = HEADER_BYTES as u32;
        while let Some(&(first_key, _)) = rows.peek() {
            let mut page = Vec::new();
            encoder.begin_page();
            while (page.len() < layout.page_bytes() || !self.is_whole_file)
                && let Some(row) = rows.next()
            {
                encoder.push(&mut page, row);
            }

            let extent = Extent::of(offset, &page);
            if !self.is_whole_file {
                return (extent.checksum, extent.length) == (self.checksum, self.length);
            }

            index.push(extent, first_key);
            offset = offset.wrapping_add(extent.length);
        }

        let length = offset.wrapping_sub(HEADER_BYTES as u32);
        self.is_whole_file
            && (crc32c::crc32c(&index.to_bytes()), length) == (self.checksum, self.length)
    }
}

impl Remains {
    /// Reads every page of a segment.
    pub(crate) fn read(segment: &Segment) -> Result<Self, StoreFault> {
        let end = [segment.last_key(), &[0]].concat();
        let opened = match segment.open() {
            Err(StoreFault::Damaged(_)) => {
                let Description { index, filter, .. } = segment.description;
                let pages_end = filter.unwrap_or(index).offset;
                let file = LostPart {
                    keys: segment.first_key().to_vec()..end,
                    checksum: index.checksum,
                    length: pages_end.saturating_sub(HEADER_BYTES as u32),
                    is_whole_file: true,
                };
                return Ok(Self {
                    segment: None,
                    lost: vec![file],
                });
            }
            opened => opened?,
        };

        opened.file.drop_cached_pages();
        let pages = &opened.index.pages;
        let mut index = Index::default();
        let mut lost = Vec::new();
        for (page, extent) in pages.iter().enumerate() {
            let first_key = opened.index.first_key(page);
            match read(&*opened.file, &opened.path, *extent) {
                Ok(_) => index.push(*extent, first_key),
                Err(StoreFault::Damaged(_)) => {
                    let next_key =
                        (page + 1 < pages.len()).then(|| opened.index.first_key(page + 1));
                    lost.push(LostPart {
                        keys: first_key.to_vec()..next_key.unwrap_or(&end).to_vec(),
                        checksum: extent.checksum,
                        length: extent.length,
                        is_whole_file: false,
                    });
                }
                Err(error) => return Err(error),
            }
        }

        let segment = (!index.pages.is_empty()).then(|| with_pages(segment, &opened, index));
        Ok(Self {
            segment: segment.transpose()?,
            lost,
        })
    }
}

/// Returns a segment that reads only the pages of `index`, and uses no filter.
fn with_pages(
    segment: &Segment,
    opened: &OpenSegment,
    index: Index,
) -> Result<Arc<Segment>, StoreFault> {
    let mut description = Description {
        filter: None,
        first: index.first_key(0).to_vec(),
        ..segment.description.clone()
    };

    let opened = Arc::new(OpenSegment {
        file: Arc::clone(&opened.file),
        path: opened.path.clone(),
        index,
        suspicion: opened.suspicion.clone(),
    });
    let mut cursor = SegmentCursor::at_page(Arc::clone(&opened), opened.index.pages.len() - 1)?;

    while let Some((key, _)) = cursor.row() {
        key.clone_into(&mut description.last);
        cursor.advance()?;
    }

    Ok(Arc::new(segment.with_open_file(description, opened)))
}

/// Counts the rows that can be read from the remains of a segment.
pub(crate) fn count_rows(remains: &Arc<Segment>) -> Result<usize, StoreFault> {
    let mut cursor = RunCursor::new(std::slice::from_ref(remains), Bound::Unbounded)?;
    let mut count = 0;
    while cursor.row().is_some() {
        count += 1;
        cursor.advance()?;
    }
    Ok(count)
}

/// Copies the segments of a run that `is_remains` selects to new files, and keeps the others.
pub(crate) fn copy_remains(
    target: Target<'_>,
    run: &Run,
    is_remains: impl Fn(&Segment) -> bool,
) -> Result<Option<Run>, StoreFault> {
    let mut writer = RunWriter::for_background_work(target, true);
    for segment in run.iter() {
        if is_remains(segment) {
            let segments = std::slice::from_ref(segment);
            writer.push_all(RunCursor::new(segments, Bound::Unbounded)?)?;
        } else {
            writer.add_existing_segment(Arc::clone(segment))?;
        }
    }
    writer.finish()
}

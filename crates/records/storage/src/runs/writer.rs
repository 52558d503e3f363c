//! Writes segment files. A file is synced before its [`Segment`] exists, so the catalogue cannot
//! list one whose bytes are not durable.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use bailiwick_types::store::Table;

use super::folder::{Allowance, Claim, Folder};
use super::index::{Extent, Index};
use super::layout::{Access, Layout};
use super::page::Encoder;
use super::patch::{Patch, PatchedIndex};
use super::segment::{Description, Segment, file_header, io_error};
use super::{Run, run_from_segments};
use crate::damage::{StoreFault, read_error};
use crate::disk::DiskFile;
use crate::filter::{Filter, KeyHash};
use crate::merge::{RowVersion, Source};

/// The number of bytes that are collected before they are written. With one more page they fit into
/// 128 KiB, which the processor's cache holds.
const WRITE_BYTES: usize = 120 << 10;
/// The number of leading bytes that related keys have in common. For records, this is the number of
/// their session.
const FAMILY_BYTES: usize = 4;

/// The store and the table for which segments are written.
#[derive(Clone, Copy)]
pub(crate) struct Target<'store> {
    pub(crate) folder: &'store Arc<Folder>,
    pub(crate) layout: &'store Layout,
    pub(crate) table: Table,
}

/// Writes one segment file, or a new version at the end of an existing one.
pub(super) struct SegmentWriter {
    file: Box<dyn DiskFile>,
    path: String,
    claim: Arc<Claim>,
    page_bytes: usize,
    /// The bytes that still have to be written, at the offset `written`.
    buffer: Vec<u8>,
    written: u64,
    /// The start of the unfinished page in `buffer`, if there is one.
    page_start: Option<usize>,
    page_key: Vec<u8>,
    encoder: Encoder,
    pub(super) index: Index,
    /// The file's last complete index, if a patch of it is written instead of a new one.
    pub(super) base: Option<Extent>,
    /// The hashes of all keys, if the file gets a new filter.
    hashes: Option<Vec<KeyHash>>,
    rows: u32,
    deletions: u32,
}

impl SegmentWriter {
    fn new(target: Target<'_>, claim: Arc<Claim>, file: Box<dyn DiskFile>) -> Self {
        Self {
            file,
            path: target.folder.path(claim.0),
            claim,
            page_bytes: target.layout.page_bytes(),
            buffer: Vec::new(),
            written: 0,
            page_start: None,
            page_key: Vec::new(),
            encoder: Encoder::default(),
            index: Index::default(),
            base: None,
            hashes: None,
            rows: 0,
            deletions: 0,
        }
    }

    fn create(target: Target<'_>) -> Result<Self, StoreFault> {
        let claim = target.folder.claim_new();
        let path = target.folder.path(claim.0);
        let file = target
            .folder
            .disk
            .create(&path)
            .map_err(io_error("creating", &path))?;
        let has_filter = target.layout.access(target.table) == Some(Access::Lookups);
        let mut buffer = Vec::with_capacity(2 * target.layout.page_bytes());
        buffer.extend(file_header(target.layout.owner));
        Ok(Self {
            buffer,
            hashes: has_filter.then(Vec::new),
            ..Self::new(target, claim, file)
        })
    }

    /// Starts a new version of a segment, which must be the latest one.
    pub(super) fn append_to(target: Target<'_>, segment: &Segment) -> Result<Self, StoreFault> {
        let path = segment.path();
        let written = segment.description.length();
        segment.must_trim.store(true, Ordering::Release);
        let file = target
            .folder
            .disk
            .open(&path)
            .map_err(read_error("opening", &path))?;
        file.set_length(written)
            .map_err(io_error("truncating", &path))?;
        Ok(Self {
            written,
            ..Self::new(target, Arc::clone(&segment.claim), file)
        })
    }

    fn length(&self) -> u64 {
        self.written + self.buffer.len() as u64
    }

    /// Adds a row, whose key must be greater than all before.
    pub(super) fn push(&mut self, row: RowVersion<'_>) -> Result<(), StoreFault> {
        if self.page_start.is_none() {
            self.page_start = Some(self.buffer.len());
            self.encoder.begin_page();
            row.0.clone_into(&mut self.page_key);
        }

        self.encoder.push(&mut self.buffer, row);
        self.rows += 1;
        self.deletions += u32::from(row.1.is_none());

        if let Some(hashes) = &mut self.hashes {
            let hash = KeyHash::from_key(row.0);
            if hashes.last() != Some(&hash) {
                hashes.push(hash);
            }
        }

        let is_full = |start: usize| self.buffer.len() - start >= self.page_bytes;
        if self.page_start.is_some_and(is_full) {
            self.end_page()?;
        }

        Ok(())
    }

    pub(super) fn end_page(&mut self) -> Result<(), StoreFault> {
        if let Some(start) = self.page_start.take() {
            let extent = self.extent_from(start)?;
            self.index.push(extent, &self.page_key);
        }
        if self.buffer.len() >= WRITE_BYTES {
            self.write()?;
        }
        Ok(())
    }

    /// Returns the extent of the buffer's bytes from `start` on.
    fn extent_from(&self, start: usize) -> Result<Extent, StoreFault> {
        if u32::try_from(self.length()).is_err() {
            return Err(StoreFault::Failed(format!(
                "{} would exceed 4 GiB",
                self.path
            )));
        }
        let offset = (self.written + start as u64) as u32;
        Ok(Extent::of(offset, &self.buffer[start..]))
    }

    fn add(&mut self, bytes: &[u8]) -> Result<Extent, StoreFault> {
        let start = self.buffer.len();
        self.buffer.extend_from_slice(bytes);
        self.extent_from(start)
    }

    /// Adds the index or its patch, and returns how the catalogue describes it.
    fn add_index(&mut self) -> Result<(Extent, Option<PatchedIndex>), StoreFault> {
        let index = self.index.to_bytes();
        let Some(base) = self.base else {
            return Ok((self.add(&index)?, None));
        };
        let patch = self.add(&Patch::new(base, &self.index).to_bytes()?)?;
        let patched = PatchedIndex { base, patch };
        Ok((Extent::of(patch.offset, &index), Some(patched)))
    }

    fn write(&mut self) -> Result<(), StoreFault> {
        self.file
            .write_at(self.written, &self.buffer)
            .map_err(io_error("writing", &self.path))?;
        self.written = self.length();
        self.buffer.clear();
        Ok(())
    }

    fn sync(&self) -> Result<(), StoreFault> {
        planted!(CommitBeforeSync => return Ok(()));
        let synced = self.file.sync_data();
        synced.map_err(io_error("syncing", &self.path))
    }

    /// Writes the filter and the index, and syncs the file. There must be at least one page.
    /// `amend` can correct the description, which covers only the rows that were pushed.
    pub(super) fn finish(
        mut self,
        folder: &Arc<Folder>,
        amend: impl FnOnce(Description) -> Description,
    ) -> Result<Arc<Segment>, StoreFault> {
        self.end_page()?;
        let filter = self
            .hashes
            .take()
            .map(|keys| Filter::from_hashes(&keys).to_bytes())
            .map(|bytes| self.add(&bytes))
            .transpose()?;

        let (index, patched) = self.add_index()?;
        self.write()?;
        self.sync()?;

        let description = amend(Description {
            number: self.claim.0,
            index,
            patched,
            filter,
            rows: self.rows,
            deletions: self.deletions,
            dead_bytes: 0,
            must_zero: false,
            first: self.index.first_key(0).to_vec(),
            last: self.encoder.key,
        });
        Ok(Arc::new(Segment::new(folder, self.claim, description)))
    }
}

/// Writes rows with ascending keys to as many segments as they need.
///
/// A segment also ends where a long family of keys does. Each session of records then has files of
/// its own. These overlap no others, so merging never has to copy them.
pub(crate) struct RunWriter<'store> {
    target: Target<'store>,
    /// Whether deletions are written, because older rows of the table may exist.
    pub(super) keeps_deletions: bool,
    /// The limit on background work. A checkpoint has none.
    allowance: Option<Allowance<'store>>,
    current: Option<SegmentWriter>,
    /// The offset in the current file at which the last key's family began.
    family_start: u64,
    segments: Vec<Arc<Segment>>,
}

impl<'store> RunWriter<'store> {
    pub(crate) fn new(target: Target<'store>, keeps_deletions: bool) -> Self {
        Self {
            target,
            keeps_deletions,
            allowance: None,
            current: None,
            family_start: 0,
            segments: Vec::new(),
        }
    }

    /// Returns a writer that fails if the store is closing or the disk is getting full.
    pub(crate) fn for_background_work(target: Target<'store>, keeps_deletions: bool) -> Self {
        Self {
            allowance: Some(Allowance::new(target.folder)),
            ..Self::new(target, keeps_deletions)
        }
    }

    /// Adds a row, whose key must be greater than all before.
    pub(crate) fn push(&mut self, (key, value): RowVersion<'_>) -> Result<(), StoreFault> {
        if value.is_none() && !self.keeps_deletions {
            return Ok(());
        }
        if let Some(allowance) = &mut self.allowance {
            allowance.spend(key.len() + value.map_or(0, <[u8]>::len))?;
        }
        if self.should_end_segment_before(key) {
            self.end_segment()?;
        }
        let current = match &mut self.current {
            Some(current) => current,
            none => none.insert(SegmentWriter::create(self.target)?),
        };
        current.push((key, value))
    }

    /// Adds all remaining rows of a source.
    pub(crate) fn push_all(&mut self, mut rows: impl Source) -> Result<(), StoreFault> {
        while let Some(row) = rows.row() {
            self.push(row)?;
            rows.advance()?;
        }
        Ok(())
    }

    /// Returns whether the current segment should end before this key.
    fn should_end_segment_before(&mut self, key: &[u8]) -> bool {
        let Some(current) = &self.current else {
            return false;
        };
        let length = current.length();
        let small = self.target.layout.small_file_bytes();
        if current.encoder.key.first_chunk::<FAMILY_BYTES>() != key.first_chunk() {
            let family_bytes = length - std::mem::replace(&mut self.family_start, length);
            if length >= small && family_bytes >= small / 8 {
                return true;
            }
        }
        length >= self.target.layout.file_bytes()
    }

    fn end_segment(&mut self) -> Result<(), StoreFault> {
        self.family_start = 0;
        if let Some(current) = self.current.take() {
            let segment = current.finish(self.target.folder, |description| description)?;
            self.segments.push(segment);
        }
        Ok(())
    }

    /// Adds an existing segment, whose keys must be greater than all before.
    pub(super) fn add_existing_segment(&mut self, segment: Arc<Segment>) -> Result<(), StoreFault> {
        self.end_segment()?;
        self.segments.push(segment);
        Ok(())
    }

    /// Returns the run, or `None` if it has no rows.
    pub(crate) fn finish(mut self) -> Result<Option<Run>, StoreFault> {
        self.end_segment()?;
        Ok(run_from_segments(self.segments))
    }
}

//! A segment, which is a file of rows with ascending keys.
//!
//! ```text
//! file    = header | page+ | filter? | index | (page* | (index or patch))*
//! header  = magic "BWKROWS\n" | version u32 | owner u32, both little-endian
//! ```
//! The catalogue has the place and checksum of the index and the filter, and the index has those of
//! the pages. Every byte that is read is thus checked against the catalogue.
//!
//! Bytes that are in use never change. An erasure appends new pages, and a new index or a
//! [patch](super::patch) of the last one. This gives a new *version* of the segment. The replaced
//! parts are overwritten with zeros once that version is durable and no view reads an older one. A
//! power cut during either step damages nothing in use.

use std::io;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, Mutex, RwLock};

use bailiwick_locks::{lock, read_lock, write_lock};
use bailiwick_types::store::StoreError;
use serde::{Deserialize, Serialize};

use super::cursor::SegmentCursor;
use super::folder::{Claim, Folder, Slot};
use super::index::{Extent, Index};
use super::layout::Layout;
use super::patch::{Patch, PatchedIndex};
use crate::damage::{StoreFault, Suspicion, damaged, read_error, wrong_checksum};
use crate::disk::{Disk, DiskFile};
use crate::filter::{Filter, KeyHash};
use crate::merge::{LookupResult, Source};

const MAGIC: &[u8; 8] = b"BWKROWS\n";
/// The format version of a segment file. A patch does not change it, because only the catalogue
/// leads to one.
const VERSION: u32 = 3;
pub(super) const HEADER_BYTES: usize = 16;
/// A filter is loaded after one lookup for this many of its bytes. Until then, reading pages is
/// cheaper.
const FILTER_BYTES_PER_LOOKUP: u32 = 8192;

/// The catalogue's entry for one version of a segment. Changing its fields changes the format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Description {
    /// The number in the file's name.
    pub(crate) number: u64,
    /// The index, which is the last part of this version of the file. If it is `patched`, only the
    /// copy that another replica gets has these bytes.
    pub(crate) index: Extent,
    /// The parts that the file has in place of `index`. The catalogue stores them after the other
    /// fields, and other replicas never get them.
    #[serde(skip)]
    pub(crate) patched: Option<PatchedIndex>,
    pub(crate) filter: Option<Extent>,
    /// The number of rows, including those that mark a deletion.
    pub(crate) rows: u32,
    pub(crate) deletions: u32,
    /// The number of bytes that only earlier versions use.
    pub(crate) dead_bytes: u32,
    /// Whether the retired parts that the index lists may still have their old bytes.
    pub(crate) must_zero: bool,
    pub(crate) first: Vec<u8>,
    pub(crate) last: Vec<u8>,
}

impl Description {
    /// Returns the file's length in bytes.
    pub(crate) fn length(&self) -> u64 {
        self.patched.map_or(self.index, |index| index.patch).end()
    }

    /// Describes the copy that [`Segment::read_for_sending`] gives.
    pub(crate) fn without_patch(&self) -> Self {
        let base_bytes = self.patched.map_or(0, |index| index.base.length);
        Self {
            patched: None,
            dead_bytes: self.dead_bytes + base_bytes,
            ..self.clone()
        }
    }
}

/// One version of a segment. Its file is opened on demand, and stays on disk while this exists.
pub(crate) struct Segment {
    pub(crate) description: Description,
    pub(super) folder: Arc<Folder>,
    /// The claim on the file, which all versions share.
    pub(super) claim: Arc<Claim>,
    opened: Arc<Slot>,
    filter: RwLock<Option<Filter>>,
    /// The number of lookups since [`Segment::drop_filter_if_idle`] was last called.
    lookups: AtomicU32,
    must_zero: AtomicBool,
    /// Whether the file may be longer than this version, because of an unfinished erasure.
    pub(super) must_trim: AtomicBool,
    suspicion: Suspicion,
}

/// An open segment file with its index.
pub(super) struct OpenSegment {
    pub(super) file: Arc<dyn DiskFile>,
    pub(super) path: String,
    pub(super) index: Index,
    pub(super) suspicion: Suspicion,
}

impl Segment {
    pub(super) fn new(folder: &Arc<Folder>, claim: Arc<Claim>, description: Description) -> Self {
        Self {
            folder: Arc::clone(folder),
            claim,
            opened: Arc::new(Mutex::new(None)),
            filter: RwLock::new(None),
            lookups: AtomicU32::new(0),
            must_zero: AtomicBool::new(description.must_zero),
            must_trim: AtomicBool::new(false),
            suspicion: Suspicion::default(),
            description,
        }
    }

    /// Returns another segment for the same file, which is read through `opened` and never closed.
    pub(super) fn with_open_file(
        &self,
        description: Description,
        opened: Arc<OpenSegment>,
    ) -> Self {
        Self {
            opened: Arc::new(Mutex::new(Some(opened))),
            ..Self::new(&self.folder, Arc::clone(&self.claim), description)
        }
    }

    /// Returns whether a read of the file has found damage.
    pub(crate) fn is_suspect(&self) -> bool {
        self.suspicion.is_raised()
    }

    /// Checks the length and the index of a file that another replica has sent, syncs it, and gives
    /// it a name in `folder`.
    pub(crate) fn adopt_received_file(
        folder: &Arc<Folder>,
        description: &Description,
        from: &str,
    ) -> Result<Self, StoreFault> {
        open_copy(&*folder.disk, from, description)?;
        let claim = folder.claim_new();
        let number = claim.0;
        let disk = &folder.disk;
        disk.open(from)
            .and_then(|file| file.sync_data())
            .and_then(|()| disk.rename(from, &folder.path(number)))
            .map_err(io_error("installing", from))?;
        let description = Description {
            number,
            ..description.clone()
        };
        Ok(Self::new(folder, claim, description))
    }

    pub(super) fn first_key(&self) -> &[u8] {
        &self.description.first
    }

    pub(super) fn last_key(&self) -> &[u8] {
        &self.description.last
    }

    pub(crate) fn path(&self) -> String {
        self.folder.path(self.description.number)
    }

    pub(super) fn live_bytes(&self) -> u64 {
        let dead = self.description.dead_bytes.into();
        self.description.length().saturating_sub(dead)
    }

    pub(super) fn must_zero(&self) -> bool {
        self.must_zero.load(Ordering::Acquire)
    }

    /// Returns the entry to write to the catalogue now.
    pub(super) fn current_description(&self) -> Description {
        planted!(LostErasure => return Description { must_zero: false, ..self.description.clone() });
        Description {
            must_zero: self.must_zero(),
            ..self.description.clone()
        }
    }

    pub(super) fn open(&self) -> Result<Arc<OpenSegment>, StoreFault> {
        if let Some(opened) = &*lock(&self.opened) {
            return Ok(Arc::clone(opened));
        }
        let opened = OpenSegment::new(&*self.folder.disk, self.path(), &self.description);
        let opened = Arc::new(OpenSegment {
            suspicion: self.suspicion.clone(),
            ..opened.map_err(|fault| self.suspicion.note(fault))?
        });
        *lock(&self.opened) = Some(Arc::clone(&opened));
        self.folder
            .note_opened(&self.opened, opened.index.memory_bytes());
        Ok(opened)
    }

    /// Returns the segment's version of a row, if it has one: its value, or `None` for a deletion.
    /// It reads a page, so ask the filter first.
    pub(super) fn get(&self, key: &[u8]) -> Result<LookupResult, StoreFault> {
        let cursor = SegmentCursor::starting_at(self, key)?;
        let row = cursor.row().filter(|(row_key, _)| *row_key == key);
        Ok(row.map(|(_, value)| value.map(<[u8]>::to_vec)))
    }

    /// Removes those segments whose filters are in memory and lack a hash. Each filter costs a miss
    /// of the processor's cache. All locks are taken first, so that these misses overlap.
    pub(super) fn retain_possible_matches<const N: usize>(
        segments: &mut [Option<&Self>; N],
        hash: KeyHash,
    ) {
        let listed = *segments;
        let filters = listed.map(|segment| {
            let segment = segment.filter(|segment| segment.description.filter.is_some())?;
            segment.filter.try_read().ok()
        });
        for (segment, guard) in segments.iter_mut().zip(&filters) {
            let filter = guard.as_deref().and_then(Option::as_ref);
            let lacks_hash = filter.is_some_and(|filter| !filter.may_have(hash));
            if let Some(excluded) = segment.take_if(|_| lacks_hash) {
                excluded.lookups.fetch_add(1, Ordering::Relaxed);
            }
        }
    }

    /// Returns whether the segment may have a key with this hash.
    pub(super) fn may_have(&self, hash: KeyHash) -> Result<bool, StoreFault> {
        let answer = self.ask_filter(1, |filter| filter.may_have(hash))?;
        Ok(answer.unwrap_or(true))
    }

    /// Returns the indexes of the hashes for which the segment may have a key.
    pub(super) fn possible_matches(&self, hashes: &[KeyHash]) -> Result<Vec<usize>, StoreFault> {
        let lookups = u32::try_from(hashes.len()).unwrap_or(u32::MAX);
        let answer = self.ask_filter(lookups, |filter| filter.possible_matches(hashes))?;
        Ok(answer.unwrap_or_else(|| (0..hashes.len()).collect()))
    }

    /// Asks the filter on behalf of this many lookups. Returns `None` if the segment has no filter,
    /// or if loading it is not yet worthwhile.
    fn ask_filter<T>(
        &self,
        lookups: u32,
        question: impl FnOnce(&Filter) -> T,
    ) -> Result<Option<T>, StoreFault> {
        let Some(extent) = self.description.filter else {
            return Ok(None);
        };

        let earlier = self.lookups.fetch_add(lookups, Ordering::Relaxed);
        if let Some(filter) = &*read_lock(&self.filter) {
            return Ok(Some(question(filter)));
        }
        if !self.is_filter_worthwhile(earlier.saturating_add(lookups)) {
            return Ok(None);
        }

        let opened = self.open()?;
        let filter = read(&*opened.file, &opened.path, extent)
            .and_then(|bytes| {
                Filter::from_bytes(&bytes).ok_or_else(|| damaged_extent_error(&opened.path, extent))
            })
            .map_err(|fault| self.suspicion.note(fault))?;
        let answer = question(&filter);
        self.set_filter(Some(filter));

        Ok(Some(answer))
    }

    fn set_filter(&self, filter: Option<Filter>) {
        *write_lock(&self.filter) = filter;
    }

    /// Returns whether loading the filter is cheaper than reading a page for each of these lookups.
    fn is_filter_worthwhile(&self, lookups: u32) -> bool {
        let filter = self.description.filter;
        filter.is_some_and(|extent| lookups > extent.length / FILTER_BYTES_PER_LOOKUP)
    }

    /// Returns the memory that the filter takes now.
    pub(crate) fn filter_bytes(&self) -> usize {
        let filter = read_lock(&self.filter);
        let extent = self.description.filter.filter(|_| filter.is_some());
        extent.map_or(0, |extent| extent.length as usize)
    }

    /// Frees the filter, unless the lookups since the last call would justify loading it again.
    pub(crate) fn drop_filter_if_idle(&self) {
        if !self.is_filter_worthwhile(self.lookups.swap(0, Ordering::Relaxed)) {
            self.set_filter(None);
        }
    }

    /// Frees the filter of a segment that only older views still have.
    pub(crate) fn drop_filter(&self) {
        self.lookups.store(0, Ordering::Relaxed);
        self.set_filter(None);
    }

    /// Fails if the file is missing or too short.
    pub(crate) fn check_length(&self) -> Result<(), StoreFault> {
        let path = self.path();
        let length = self.folder.disk.open(&path).and_then(|file| file.length());
        let fault = match length {
            Ok(length) if length >= self.description.length() => return Ok(()),
            Ok(_) => damaged(&path, "it was cut off"),
            Err(error) => read_error("opening", &path)(error),
        };
        Err(self.suspicion.note(fault))
    }

    /// Opens the file anew, and verifies every byte that this version uses, bypassing all caches.
    pub(crate) fn scrub(&self, layout: &Layout) -> Result<(), StoreFault> {
        let verified = self.verify_file(layout);
        verified.map_err(|fault| self.suspicion.note(fault))
    }

    fn verify_file(&self, layout: &Layout) -> Result<(), StoreFault> {
        let path = self.path();
        let file = self
            .folder
            .disk
            .open(&path)
            .map_err(read_error("opening", &path))?;
        file.drop_cached_pages();
        let mut header = [0; HEADER_BYTES];
        file.read_at(0, &mut header)
            .map_err(read_error("reading", &path))?;
        if header[..] != file_header(layout.owner) {
            return Err(wrong_checksum(&path, 0));
        }
        OpenSegment::new(&*self.folder.disk, path, &self.description)?.verify(&self.description)
    }

    /// Removes all bytes from the file that this version does not use. Returns `false` if that has
    /// to wait for a view of an older version. This must be the durable version, and no erasure
    /// may be running.
    pub(crate) fn remove_unused_bytes(&self) -> Result<bool, StoreFault> {
        if self.must_trim.load(Ordering::Acquire) {
            let path = self.path();
            self.trim_file(&path)
                .map_err(io_error("truncating", &path))?;
            self.must_trim.store(false, Ordering::Release);
        }

        if self.must_zero() && Arc::strong_count(&self.claim) == 1 {
            let opened = self.open()?;
            let zero = |extent: &Extent| {
                let zeros = vec![0; extent.length as usize];
                opened.file.write_at(extent.start(), &zeros)
            };
            let written = opened.index.retired.iter().try_for_each(zero);
            written
                .and_then(|()| opened.file.sync_data())
                .map_err(io_error("erasing rows from", &opened.path))?;
            self.must_zero.store(false, Ordering::Release);
        }

        Ok(!self.must_zero())
    }

    /// Cuts off the bytes of an unfinished erasure, if there are any.
    ///
    /// A killed process may have cut them off without syncing, so a power cut can bring them back.
    /// That is harmless. They are copies of rows that this version has too, and erasing one of
    /// those syncs or removes the file.
    fn trim_file(&self, path: &str) -> io::Result<()> {
        let file = self.folder.disk.open(path)?;
        let length = self.description.length();
        if file.length()? > length {
            file.set_length(length)?;
            file.sync_data()?;
        }
        Ok(())
    }

    /// Reads up to `limit` bytes of the file for another replica. The parts that this version does
    /// not use come as zeros, so no erased row is sent and the bytes are the same each time. The
    /// copy ends with a complete index, even if the file has a patch.
    pub(crate) fn read_for_sending(
        &self,
        offset: u64,
        limit: usize,
    ) -> Result<Vec<u8>, StoreFault> {
        let index = self.description.index;
        let left = index.end().saturating_sub(offset);
        let mut bytes = vec![0; left.min(limit as u64) as usize];
        if bytes.is_empty() {
            return Ok(bytes);
        }

        let opened = self.open()?;
        let end = offset + bytes.len() as u64;
        let place = |position: u64| (position.clamp(offset, end) - offset) as usize;
        let (body, tail) = bytes.split_at_mut(place(index.start()));
        if !body.is_empty() {
            let read = opened.file.read_at(offset, body);
            read.map_err(read_error("reading", &opened.path))?;
        }
        if !tail.is_empty() {
            let start = offset.saturating_sub(index.start()) as usize;
            tail.copy_from_slice(&opened.index.to_bytes()[start..start + tail.len()]);
        }

        let mut used = opened.pages_and_filter(&self.description);
        used.sort_unstable_by_key(|extent| extent.offset);
        let mut unused_from = HEADER_BYTES as u64;
        for extent in used.into_iter().chain([index]) {
            if let Some(unused) = body.get_mut(place(unused_from)..place(extent.start())) {
                unused.fill(0);
            }
            unused_from = extent.end();
        }

        Ok(bytes)
    }
}

impl OpenSegment {
    fn new(disk: &dyn Disk, path: String, description: &Description) -> Result<Self, StoreFault> {
        let file = disk.open(&path).map_err(read_error("opening", &path))?;
        let is_inside = |extent: &Extent| extent.end() <= description.index.start();
        let index = read_index(&*file, &path, description)?
            .filter(|index| index.pages.iter().chain(&index.retired).all(is_inside))
            .ok_or_else(|| damaged_extent_error(&path, description.index))?;
        Ok(Self {
            file: Arc::from(file),
            path,
            index,
            suspicion: Suspicion::default(),
        })
    }

    /// Verifies the parts that opening the file has not verified.
    fn verify(&self, description: &Description) -> Result<(), StoreFault> {
        self.pages_and_filter(description)
            .into_iter()
            .try_for_each(|extent| read(&*self.file, &self.path, extent).map(drop))
    }

    fn pages_and_filter(&self, description: &Description) -> Vec<Extent> {
        let pages = self.index.pages.iter().copied();
        pages.chain(description.filter).collect()
    }
}

/// Reads and verifies a segment's index, and applies its patch. Returns `None` if either is
/// malformed, or if the result is not the index that the catalogue describes.
fn read_index(
    file: &dyn DiskFile,
    path: &str,
    description: &Description,
) -> Result<Option<Index>, StoreFault> {
    let expected = description.index;
    let Some(PatchedIndex { base, patch }) = description.patched else {
        return Ok(Index::from_bytes(&read(file, path, expected)?));
    };
    let patch = read(file, path, patch)?;
    Ok(Index::from_bytes(&read(file, path, base)?)
        .and_then(|base| Patch::apply(&patch, base))
        .filter(|index| Extent::of(expected.offset, &index.to_bytes()) == expected))
}

/// Opens a copy of a segment file, and verifies its length, header and index.
fn open_copy(
    disk: &dyn Disk,
    path: &str,
    description: &Description,
) -> Result<OpenSegment, StoreFault> {
    let length = disk.open(path).and_then(|file| file.length());
    let is_inside = |filter: Extent| filter.end() <= description.length();
    if length.map_err(read_error("opening", path))? != description.length()
        || !description.filter.is_none_or(is_inside)
    {
        return Err(damaged(path, "wrong length"));
    }
    read_owner(disk, path)?;
    OpenSegment::new(disk, path.to_owned(), description)
}

/// Verifies the length, the header and every checksum of a segment file.
pub(crate) fn check_file(
    disk: &dyn Disk,
    path: &str,
    description: &Description,
) -> Result<(), StoreFault> {
    open_copy(disk, path, description)?.verify(description)
}

/// Returns the number of the Raft group that a segment file names, or `None` if the file is empty
/// because it has only just been created.
///
/// # Errors
/// [`StoreError`] if the file cannot be read, is not a segment, or has a newer format.
pub fn segment_owner(disk: &dyn Disk, path: &str) -> Result<Option<u32>, StoreError> {
    Ok(read_owner(disk, path)?)
}

fn read_owner(disk: &dyn Disk, path: &str) -> Result<Option<u32>, StoreFault> {
    let file = disk.open(path).map_err(read_error("opening", path))?;
    if file.length().map_err(read_error("reading", path))? == 0 {
        return Ok(None);
    }

    let mut header = [0; HEADER_BYTES];
    file.read_at(0, &mut header)
        .map_err(read_error("reading", path))?;

    let [.., v0, v1, v2, v3, o0, o1, o2, o3] = header;
    if !header.starts_with(MAGIC) {
        return Err(StoreFault::Failed(format!("{path} is not a segment file")));
    }

    match u32::from_le_bytes([v0, v1, v2, v3]) {
        VERSION => Ok(Some(u32::from_le_bytes([o0, o1, o2, o3]))),
        version => Err(StoreFault::Failed(format!(
            "{path} has format version {version}"
        ))),
    }
}

pub(super) fn file_header(owner: u32) -> Vec<u8> {
    [&MAGIC[..], &VERSION.to_le_bytes(), &owner.to_le_bytes()].concat()
}

/// Reads a part of a file, and verifies its checksum.
pub(super) fn read(file: &dyn DiskFile, path: &str, extent: Extent) -> Result<Vec<u8>, StoreFault> {
    let mut bytes = vec![0; extent.length as usize];
    file.read_at(extent.start(), &mut bytes)
        .map_err(read_error("reading", path))?;
    if crc32c::crc32c(&bytes) != extent.checksum {
        return Err(damaged_extent_error(path, extent));
    }
    Ok(bytes)
}

pub(super) fn damaged_extent_error(path: &str, extent: Extent) -> StoreFault {
    wrong_checksum(path, extent.start())
}

pub(super) fn io_error(
    operation: &'static str,
    path: &str,
) -> impl FnOnce(io::Error) -> StoreFault {
    move |error| StoreFault::Failed(format!("{operation} {path} failed: {error}"))
}

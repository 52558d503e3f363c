//! An in-memory disk for tests, which simulates power cuts, torn writes, I/O errors, a full disk
//! and damage: flipped bits, zeroed pages, lost writes and lost files.
//!
//! It never touches a real file. Its model is pessimistic. A write survives a power cut only if its
//! file was synced afterwards, and a file name only if its directory was. A failed sync drops the
//! writes that it should have made durable, while reads still show them, as on Linux.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard};

use bailiwick_locks::lock;

use crate::disk::{Disk, DiskFile};

/// The unit in which a disk writes; a torn write keeps some sectors and loses others.
pub const SECTOR_BYTES: usize = 512;

/// An in-memory `Disk` with fault injection. Clones share the same disk, even across crashes.
#[derive(Clone)]
pub struct SimulatedDisk {
    state: Arc<Mutex<State>>,
    /// The crash epoch in which this handle is valid, or `None` if it stays valid across crashes.
    bound_to: Option<u64>,
}

/// The kind of operation that a planned failure affects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operation {
    /// [`DiskFile::write_at`] and [`DiskFile::set_length`].
    Write,
    /// [`DiskFile::sync_data`].
    Sync,
    /// [`Disk::sync_directory`].
    SyncDirectory,
    /// [`Disk::create`], [`Disk::remove`] and [`Disk::rename`].
    Name,
}

/// The size in bytes of the pages in which a file's content is stored.
const PAGE_BYTES: usize = 4096;

type Page = [u8; PAGE_BYTES];

/// A file's bytes, in copy-on-write pages. Simulating a power cut then takes time in proportion to
/// the data written, not to the file's length.
#[derive(Clone, Default)]
struct Content {
    length: usize,
    /// The file's pages. `None` is a page that was never written, and reads as zeros.
    pages: Vec<Option<Arc<Page>>>,
}

impl Content {
    /// Splits a byte range by page, and yields each page's number, the offset within it, and the
    /// number of bytes.
    fn split_by_page(offset: usize, length: usize) -> impl Iterator<Item = (usize, usize, usize)> {
        let mut position = offset;
        let end = offset + length;
        std::iter::from_fn(move || {
            let page = position / PAGE_BYTES;
            let page_offset = position % PAGE_BYTES;
            let bytes = (PAGE_BYTES - page_offset).min(end - position);
            position += bytes;
            (bytes > 0).then_some((page, page_offset, bytes))
        })
    }

    fn page_mut(&mut self, number: usize) -> &mut Page {
        let page = self.pages[number].get_or_insert_with(|| Arc::new([0; PAGE_BYTES]));
        Arc::make_mut(page)
    }

    fn write(&mut self, offset: usize, bytes: &[u8]) {
        self.resize(self.length.max(offset + bytes.len()));
        let mut rest = bytes;
        for (number, page_offset, length) in Self::split_by_page(offset, bytes.len()) {
            let (piece, after) = rest.split_at(length);
            self.page_mut(number)[page_offset..page_offset + length].copy_from_slice(piece);
            rest = after;
        }
    }

    fn resize(&mut self, length: usize) {
        if length < self.length && !length.is_multiple_of(PAGE_BYTES) {
            // Zero the rest of the last page, so that old data does not reappear if the file grows.
            let number = length / PAGE_BYTES;
            let page_offset = length % PAGE_BYTES;
            if self.pages[number].is_some() {
                self.page_mut(number)[page_offset..].fill(0);
            }
        }
        self.length = length;
        self.pages.resize(length.div_ceil(PAGE_BYTES), None);
    }

    /// Fills `bytes` from `offset`, or returns `None` if the file is too short.
    fn read(&self, offset: usize, bytes: &mut [u8]) -> Option<()> {
        if offset.checked_add(bytes.len())? > self.length {
            return None;
        }
        let mut rest = bytes;
        for (number, page_offset, length) in Self::split_by_page(offset, rest.len()) {
            let (piece, after) = rest.split_at_mut(length);
            match &self.pages[number] {
                Some(page) => piece.copy_from_slice(&page[page_offset..page_offset + length]),
                None => piece.fill(0),
            }
            rest = after;
        }
        Some(())
    }

    fn to_vec(&self) -> Vec<u8> {
        let mut bytes = vec![0; self.length];
        // This cannot fail, because the buffer has exactly the file's length.
        let _ = self.read(0, &mut bytes);
        bytes
    }

    fn flip_bits(&mut self, offset: usize, mask: u8) -> bool {
        let is_there = offset < self.length;
        if is_there {
            self.page_mut(offset / PAGE_BYTES)[offset % PAGE_BYTES] ^= mask;
        }
        is_there
    }
}

/// One file's content. Names and handles refer to it by number.
#[derive(Clone, Default)]
struct Inode {
    /// The content that reads see.
    content: Content,
    /// The content that would survive a power cut.
    durable: Content,
    /// The changes since the last sync, in order.
    pending: Vec<Change>,
}

/// One change to a file that no sync has covered yet.
#[derive(Clone)]
enum Change {
    Write { offset: usize, bytes: Vec<u8> },
    Length(usize),
}

impl Change {
    fn apply(&self, content: &mut Content) {
        match self {
            Self::Write { offset, bytes } => content.write(*offset, bytes),
            Self::Length(length) => content.resize(*length),
        }
    }

    /// Applies a torn version of a write, in which each sector survives with a probability of one
    /// half.
    fn apply_torn(&self, content: &mut Content, random: &mut Random) {
        let Self::Write { offset, bytes } = self else {
            return;
        };
        let mut position = 0;
        while position < bytes.len() {
            let sector_end = SECTOR_BYTES - (offset + position) % SECTOR_BYTES;
            let piece = &bytes[position..bytes.len().min(position + sector_end)];
            if random.next_below(2) == 0 {
                content.write(offset + position, piece);
            }
            position += piece.len();
        }
    }
}

#[derive(Clone, Default)]
struct State {
    inodes: BTreeMap<u64, Inode>,
    names: BTreeMap<String, u64>,
    durable_names: BTreeMap<String, u64>,
    directories: Vec<String>,
    next_inode: u64,
    /// A counter that increases with every crash, which invalidates earlier handles.
    epoch: u64,
    power_cuts: u64,
    operations: u64,
    reads: u64,
    opens: u64,
    written_bytes: u64,
    /// The operation count at which the power fails, so that all further operations fail.
    power_fails_at: Option<u64>,
    planned: Vec<(Operation, u64, io::ErrorKind)>,
    capacity: Option<u64>,
    random: Random,
}

/// SplitMix64: enough randomness to choose which sectors survive.
#[derive(Clone, Default)]
struct Random(u64);

impl Random {
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    fn next_below(&mut self, bound: u64) -> u64 {
        self.next() % bound
    }
}

impl SimulatedDisk {
    /// Creates an empty disk. The seed determines which data survives a torn crash.
    pub fn new(seed: u64) -> Self {
        let state = State {
            directories: vec![String::new()],
            random: Random(seed),
            ..State::default()
        };
        Self {
            state: Arc::new(Mutex::new(state)),
            bound_to: None,
        }
    }

    /// Returns a handle for one simulated process. It stops working at the next crash, so that
    /// leftover threads of the dead process cannot keep changing files.
    pub fn shared(&self) -> Arc<dyn Disk> {
        let bound_to = Some(self.lock().epoch);
        Arc::new(Self {
            state: Arc::clone(&self.state),
            bound_to,
        })
    }

    /// Locks the disk's state. Fails if this handle's process has crashed or the power is off.
    fn lock_if_powered(&self) -> io::Result<MutexGuard<'_, State>> {
        let state = self.lock();
        if self.bound_to.is_some_and(|epoch| epoch != state.epoch) {
            return Err(io::Error::other(
                "disk of a process from before the simulated crash",
            ));
        }
        state.check_power()?;
        Ok(state)
    }

    /// Simulates a power cut and restart. Unsynced changes are lost, open handles stop working, and
    /// planned failures are cancelled.
    pub fn crash(&self) {
        self.lock().crash(false);
    }

    /// Works like [`SimulatedDisk::crash`], but some unsynced changes survive, as chosen by the
    /// seed: the first few writes to each file, some sectors of the next write, and some names.
    pub fn crash_torn(&self) {
        self.lock().crash(true);
    }

    /// Simulates the process being killed while the machine stays up. No write is lost, but open
    /// handles stop working.
    pub fn kill_process(&self) {
        let mut state = self.lock();
        state.epoch += 1;
        state.power_fails_at = None;
        state.planned.clear();
    }

    /// Lets `count` more modifying operations succeed, and then fails all operations until
    /// [`SimulatedDisk::crash`]. An earlier power failure, planned or past, stays in effect.
    pub fn fail_power_after(&self, count: u64) {
        let mut state = self.lock();
        let failing_operation = state.operations + count;
        state.power_fails_at = Some(
            state
                .power_fails_at
                .map_or(failing_operation, |earlier| earlier.min(failing_operation)),
        );
    }

    /// Cancels a planned power failure that has not happened yet.
    pub fn keep_power(&self) {
        let mut state = self.lock();
        if state.check_power().is_ok() {
            state.power_fails_at = None;
        }
    }

    /// Returns whether a planned power failure has happened, so that the test should now crash the
    /// disk.
    pub fn has_no_power(&self) -> bool {
        self.lock().check_power().is_err()
    }

    /// Returns the number of successful modifying operations: writes, syncs, creations, removals
    /// and renames.
    pub fn operations(&self) -> u64 {
        self.lock().operations
    }

    /// Returns the number of file reads so far.
    pub fn reads(&self) -> u64 {
        self.lock().reads
    }

    /// Returns how often an existing file has been opened so far.
    pub fn opens(&self) -> u64 {
        self.lock().opens
    }

    /// Returns the number of bytes that have been written to files so far.
    pub fn written_bytes(&self) -> u64 {
        self.lock().written_bytes
    }

    /// Makes the `nth` next operation of this kind fail once, counting from 1. A failed sync loses
    /// the writes that it should have made durable.
    pub fn fail_nth(&self, operation: Operation, nth: u64, kind: io::ErrorKind) {
        self.lock().planned.push((operation, nth, kind));
    }

    /// Limits the total size of all files in bytes. Writes beyond it fail with `StorageFull`.
    pub fn set_capacity(&self, bytes: Option<u64>) {
        self.lock().capacity = bytes;
    }

    /// Returns whether the disk's capacity is limited.
    pub fn is_limited(&self) -> bool {
        self.lock().capacity.is_some()
    }

    /// Returns the total size of all files in bytes.
    pub fn bytes(&self) -> u64 {
        self.lock().total_bytes()
    }

    /// Flips one bit of a file, durably. Returns `false` if the file has no byte at `offset`.
    pub fn flip_bit(&self, path: &str, offset: u64, bit: u8) -> bool {
        let mut state = self.lock();
        let Some(inode) = state.inode_mut(path) else {
            return false;
        };
        let offset = offset as usize;
        let mask = 1 << (bit % 8);
        let durable = inode.durable.flip_bits(offset, mask);
        inode.content.flip_bits(offset, mask) || durable
    }

    /// Durably replaces the bytes of a file from `offset` on, up to its end. Zeros or earlier bytes
    /// simulate synced writes that the disk has lost.
    pub fn overwrite(&self, path: &str, offset: usize, bytes: &[u8]) {
        let mut state = self.lock();
        let Some(inode) = state.inode_mut(path) else {
            return;
        };
        for content in [&mut inode.content, &mut inode.durable] {
            let length = bytes.len().min(content.length.saturating_sub(offset));
            if length > 0 {
                content.write(offset, &bytes[..length]);
            }
        }
    }

    /// Durably removes a file's name, even if the disk has no power. Open handles keep working.
    pub fn lose_file(&self, path: &str) {
        let mut state = self.lock();
        state.names.remove(path);
        state.durable_names.remove(path);
    }

    /// Returns a separate disk in the same state, including the changes that are not synced.
    pub fn fork(&self) -> Self {
        Self {
            state: Arc::new(Mutex::new(self.lock().clone())),
            bound_to: None,
        }
    }

    /// Returns a separate disk with what would survive a power cut now.
    pub fn durable_copy(&self) -> Self {
        let copy = Self::new(0);
        copy.revert_to(self);
        copy
    }

    /// Cuts the power, and replaces all files with the durable ones of another disk.
    pub fn revert_to(&self, earlier: &Self) {
        let (mut state, earlier) = (self.lock(), earlier.lock());
        let inodes = earlier.inodes.iter().map(|(number, inode)| {
            let copy = Inode {
                durable: inode.durable.clone(),
                ..Inode::default()
            };
            (*number, copy)
        });
        state.inodes = inodes.collect();
        state.durable_names = earlier.durable_names.clone();
        state.directories = earlier.directories.clone();
        state.next_inode = state.next_inode.max(earlier.next_inode);
        state.crash(false);
    }

    /// Returns a file's content as reads see it, or `None` if the file does not exist.
    pub fn content(&self, path: &str) -> Option<Vec<u8>> {
        self.lock()
            .inode_mut(path)
            .map(|inode| inode.content.to_vec())
    }

    /// Returns the content of a file that would survive a power cut now, or `None` if the file
    /// would not survive.
    pub fn durable_content(&self, path: &str) -> Option<Vec<u8>> {
        let state = self.lock();
        let number = state.durable_names.get(path)?;
        state.inodes.get(number).map(|inode| inode.durable.to_vec())
    }

    /// Returns the sorted paths of all files.
    pub fn paths(&self) -> Vec<String> {
        self.lock().names.keys().cloned().collect()
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    fn file_handle(&self, inode: u64, epoch: u64) -> Box<dyn DiskFile> {
        Box::new(SimulatedFile {
            disk: self.clone(),
            inode,
            epoch,
        })
    }
}

impl State {
    fn inode_mut(&mut self, path: &str) -> Option<&mut Inode> {
        let number = self.names.get(path)?;
        self.inodes.get_mut(number)
    }

    fn check_power(&self) -> io::Result<()> {
        if self
            .power_fails_at
            .is_some_and(|failing_operation| self.operations >= failing_operation)
        {
            return Err(io::Error::other("simulated power cut"));
        }
        Ok(())
    }

    /// Counts a modifying operation, or fails it if a failure was planned.
    fn begin(&mut self, operation: Operation) -> io::Result<()> {
        self.check_power()?;
        let mut failure = None;
        self.planned.retain_mut(|(kind, left, error)| {
            if *kind == operation {
                *left = left.saturating_sub(1);
                if *left == 0 {
                    failure = Some(*error);
                    return false;
                }
            }

            true
        });

        if let Some(kind) = failure {
            return Err(io::Error::new(kind, "simulated failure"));
        }

        self.operations += 1;
        Ok(())
    }

    fn crash(&mut self, torn: bool) {
        self.epoch += 1;
        self.power_cuts += 1;
        self.power_fails_at = None;
        self.planned.clear();

        if torn {
            let paths: Vec<String> = self
                .names
                .keys()
                .chain(self.durable_names.keys())
                .cloned()
                .collect();
            for path in paths {
                if self.random.next_below(2) == 0 {
                    self.settle_name(&path);
                }
            }
        }

        self.names = self.durable_names.clone();
        for inode in self.inodes.values_mut() {
            if torn && !inode.pending.is_empty() {
                let surviving = self.random.next_below(inode.pending.len() as u64 + 1) as usize;
                for change in &inode.pending[..surviving] {
                    change.apply(&mut inode.durable);
                }
                if let Some(change) = inode.pending.get(surviving) {
                    change.apply_torn(&mut inode.durable, &mut self.random);
                }
            }

            inode.pending.clear();
            inode.content = inode.durable.clone();
        }

        let linked_inodes: Vec<u64> = self.names.values().copied().collect();
        self.inodes
            .retain(|number, _| linked_inodes.contains(number));
    }

    /// Makes the current state of one file name durable, whether it was created, replaced or
    /// removed.
    fn settle_name(&mut self, path: &str) {
        match self.names.get(path) {
            Some(number) => self.durable_names.insert(path.to_owned(), *number),
            None => self.durable_names.remove(path),
        };
    }

    fn total_bytes(&self) -> u64 {
        self.names
            .values()
            .filter_map(|number| self.inodes.get(number))
            .map(|inode| inode.content.length as u64)
            .sum()
    }

    fn check_capacity(&self, growth: u64) -> io::Result<()> {
        let Some(capacity) = self.capacity else {
            return Ok(());
        };
        if self.total_bytes() + growth > capacity {
            return Err(io::Error::new(
                io::ErrorKind::StorageFull,
                "simulated disk is full",
            ));
        }
        Ok(())
    }
}

/// Returns the directory part of a path, which is empty for the root.
fn parent_directory(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(directory, _)| directory)
}

fn not_found_error(path: &str) -> io::Error {
    io::Error::new(io::ErrorKind::NotFound, path.to_owned())
}

impl Disk for SimulatedDisk {
    fn create(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        let mut state = self.lock_if_powered()?;
        if !state
            .directories
            .iter()
            .any(|existing| existing == parent_directory(path))
        {
            return Err(not_found_error(path));
        }

        state.begin(Operation::Name)?;
        let number = state.next_inode;
        state.next_inode += 1;
        state.inodes.insert(number, Inode::default());
        state.names.insert(path.to_owned(), number);

        let epoch = state.epoch;
        drop(state);
        Ok(self.file_handle(number, epoch))
    }

    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        let mut state = self.lock_if_powered()?;
        let number = *state.names.get(path).ok_or_else(|| not_found_error(path))?;
        state.opens += 1;
        let epoch = state.epoch;
        drop(state);
        Ok(self.file_handle(number, epoch))
    }

    fn list(&self, directory: &str) -> io::Result<Vec<String>> {
        let state = self.lock_if_powered()?;
        if !state
            .directories
            .iter()
            .any(|existing| existing == directory)
        {
            return Err(not_found_error(directory));
        }
        let inside = state
            .names
            .keys()
            .filter(|path| parent_directory(path) == directory);
        let name = |path: &String| path.rsplit('/').next().unwrap_or_default().to_owned();
        Ok(inside.map(name).collect())
    }

    fn list_directories(&self, directory: &str) -> io::Result<Vec<String>> {
        let state = self.lock_if_powered()?;
        let inside = state
            .directories
            .iter()
            .filter(|path| !path.is_empty())
            .filter(|path| parent_directory(path) == directory);
        let name = |path: &String| path.rsplit('/').next().unwrap_or_default().to_owned();
        let mut names: Vec<String> = inside.map(name).collect();
        names.sort();
        Ok(names)
    }

    fn remove(&self, path: &str) -> io::Result<()> {
        let mut state = self.lock_if_powered()?;
        if !state.names.contains_key(path) {
            return Err(not_found_error(path));
        }
        state.begin(Operation::Name)?;
        state.names.remove(path);
        Ok(())
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        let mut state = self.lock_if_powered()?;
        let number = *state.names.get(from).ok_or_else(|| not_found_error(from))?;
        state.begin(Operation::Name)?;
        state.names.remove(from);
        state.names.insert(to.to_owned(), number);
        Ok(())
    }

    fn sync_directory(&self, directory: &str) -> io::Result<()> {
        let mut state = self.lock_if_powered()?;
        state.begin(Operation::SyncDirectory)?;
        let inside: Vec<String> = state
            .names
            .keys()
            .chain(state.durable_names.keys())
            .filter(|path| parent_directory(path) == directory)
            .cloned()
            .collect();
        for path in inside {
            state.settle_name(&path);
        }
        Ok(())
    }

    fn exists(&self, path: &str) -> io::Result<bool> {
        let state = self.lock_if_powered()?;
        Ok(state.names.contains_key(path)
            || state.directories.iter().any(|existing| existing == path))
    }

    fn create_directory(&self, path: &str) -> io::Result<()> {
        let mut state = self.lock_if_powered()?;
        let mut directory = path;
        while !directory.is_empty() {
            if !state
                .directories
                .iter()
                .any(|existing| existing == directory)
            {
                state.directories.push(directory.to_owned());
            }
            directory = parent_directory(directory);
        }
        Ok(())
    }

    fn free_bytes(&self) -> Option<u64> {
        let state = self.lock();
        Some(state.capacity?.saturating_sub(state.total_bytes()))
    }

    fn boot_id(&self) -> Option<u64> {
        Some(self.lock().power_cuts + 1)
    }
}

/// A handle to a file of a [`SimulatedDisk`].
struct SimulatedFile {
    disk: SimulatedDisk,
    inode: u64,
    epoch: u64,
}

impl SimulatedFile {
    fn with_inode<T>(
        &self,
        operation: Option<Operation>,
        act: impl FnOnce(&mut Inode) -> io::Result<T>,
    ) -> io::Result<T> {
        let mut state = self.disk.lock();
        state.check_power()?;
        if state.epoch != self.epoch {
            return Err(io::Error::other("handle from before the simulated crash"));
        }

        let outcome = operation.map_or(Ok(()), |operation| state.begin(operation));
        let inode = state
            .inodes
            .get_mut(&self.inode)
            .ok_or_else(|| not_found_error("unlinked"))?;
        if let Err(error) = outcome {
            if operation == Some(Operation::Sync) {
                inode.pending.clear();
            }
            return Err(error);
        }

        act(inode)
    }

    fn apply_change(&self, change: Change) -> io::Result<()> {
        let end = match &change {
            Change::Write { offset, bytes } => offset + bytes.len(),
            Change::Length(length) => *length,
        };
        let length = self.length()?;
        let growth = (end as u64).saturating_sub(length);
        if growth > 0 {
            self.disk.lock().check_capacity(growth)?;
        }
        self.with_inode(Some(Operation::Write), |inode| {
            change.apply(&mut inode.content);
            inode.pending.push(change);
            Ok(())
        })
    }
}

impl DiskFile for SimulatedFile {
    fn write_at(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.apply_change(Change::Write {
            offset: offset as usize,
            bytes: bytes.to_vec(),
        })?;
        self.disk.lock().written_bytes += bytes.len() as u64;
        Ok(())
    }

    fn read_at(&self, offset: u64, bytes: &mut [u8]) -> io::Result<()> {
        self.disk.lock().reads += 1;
        self.with_inode(None, |inode| {
            inode
                .content
                .read(offset as usize, bytes)
                .ok_or_else(|| io::ErrorKind::UnexpectedEof.into())
        })
    }

    fn sync_data(&self) -> io::Result<()> {
        self.with_inode(Some(Operation::Sync), |inode| {
            for change in std::mem::take(&mut inode.pending) {
                change.apply(&mut inode.durable);
            }
            Ok(())
        })
    }

    fn length(&self) -> io::Result<u64> {
        self.with_inode(None, |inode| Ok(inode.content.length as u64))
    }

    fn set_length(&self, length: u64) -> io::Result<()> {
        self.apply_change(Change::Length(length as usize))
    }
}

//! The write-ahead log's writer thread. It drains the queue, writes once, syncs once, and then
//! notifies the callers. Payloads are written straight from the callers' buffers.
//!
//! It also deletes segments that are no longer needed, copies the live records of old segments
//! forward, and rewrites all segments when a group is removed. It stops at the first disk failure,
//! and never retries.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bailiwick_types::GroupId;
use bytes::Bytes;

use super::durable::{DurableRecords, Location};
use super::end_mark::EndMark;
use super::error::{Damage, WalError};
use super::format::{self, HEADER_BYTES, Kind, RECORD_HEADER_BYTES};
use super::recovery::{RecoveredLog, Segment, end_of};
use super::shared::{Command, PendingRecord, SharedState};
use super::{WalOptions, segment_path};
use crate::disk::Disk;

/// The target size of one batch in bytes. Writing 4 MiB takes about as long as a sync, so larger
/// batches would only add latency.
pub(super) const BATCH_BYTES: usize = 4 << 20;
/// The number of bytes that the writer copies out of an old segment file between two batches of new
/// writes.
const MOVE_BYTES: u64 = 4 << 20;
/// The largest batch after which space is reserved. Reserving writes every byte twice, which costs
/// a larger batch more than its faster sync saves.
const SMALL_BATCH_BYTES: u64 = 32 << 10;
/// How long a busy log waits for further calls before it writes a batch. The groups of one call of
/// records append within this time, and a sync costs as much processor time as a small entry.
const GATHER_TIME: Duration = Duration::from_micros(150);
/// The size in bytes from which a batch does not wait for further calls.
const GATHER_BYTES: usize = 256 << 10;

/// The source of the zeros with which space is reserved.
static ZEROS: [u8; 16 << 10] = [0; 16 << 10];

/// The writer's state.
pub(super) struct Writer {
    disk: Arc<dyn Disk>,
    options: WalOptions,
    durable: DurableRecords,
    segments: BTreeMap<u64, Segment>,
    last_batch: u64,
    end_mark: Arc<EndMark>,
    /// The number of zeros after the last batch of the newest segment.
    reserved: u64,
    moved_records: u64,
    deleted_segments: u64,
}

impl Writer {
    /// Creates a writer that continues at the end of the recovered segments.
    pub(super) fn new(
        disk: Arc<dyn Disk>,
        options: WalOptions,
        recovered: RecoveredLog,
        end_mark: Arc<EndMark>,
    ) -> Self {
        Self {
            disk,
            options,
            durable: recovered.durable,
            segments: recovered.segments,
            last_batch: recovered.last_batch,
            end_mark,
            reserved: 0,
            moved_records: 0,
            deleted_segments: 0,
        }
    }

    /// Builds the initial in-memory state that callers see.
    pub(super) fn initial_shared_state(&self, cache_bytes: usize) -> SharedState {
        let files = self
            .segments
            .iter()
            .map(|(sequence, segment)| (*sequence, Arc::clone(&segment.file)));
        SharedState::new(&self.durable, cache_bytes, files.collect())
    }

    /// Prepares the log for use: creates a segment if there is none, and finishes any group removal
    /// that a crash interrupted.
    pub(super) fn prepare(&mut self, shared: &SharedState) -> Result<(), WalError> {
        if self.segments.is_empty() {
            self.start_new_segment(shared)?;
        }
        if !self.durable.removed.is_empty() {
            self.erase_removed(shared)?;
        }
        self.publish_sizes(shared);
        Ok(())
    }

    /// Serves the queue until the log is closed or the disk fails.
    pub(super) fn run(mut self, shared: &SharedState) {
        let guard = PanicGuard(shared);
        let mut idle = true;
        let mut gatherer = Gatherer::default();
        while let Some(mut batch) = shared.next_batch(BATCH_BYTES, idle) {
            gatherer.extend(&mut batch, shared, || std::thread::sleep(GATHER_TIME));
            let maintained = self.commit(shared, batch).and_then(|written| {
                written
                    .into_iter()
                    .for_each(|command| command.complete(Ok(())));
                self.maintain(shared).map_err(|error| (error, Vec::new()))
            });

            match maintained {
                Ok(more) => idle = !more,
                Err((error, batch)) => {
                    tracing::error!(%error, "the write-ahead log failed and is closed");
                    shared.fail_permanently(&error, batch);
                    std::mem::forget(guard);
                    return;
                }
            }
        }

        // If this fails, the next start removes the zeros, as it does after a crash.
        let _ = self
            .release_reserve()
            .and_then(|()| self.end_mark.close(end_of(&self.segments)));
        std::mem::forget(guard);
    }

    /// Writes and syncs one batch, and erases any group that it removes. Returns the commands,
    /// whose callbacks must still be called.
    pub(super) fn commit(
        &mut self,
        shared: &SharedState,
        mut batch: Vec<Command>,
    ) -> Result<Vec<Command>, (WalError, Vec<Command>)> {
        if batch.is_empty() {
            return Ok(batch);
        }
        let mut records = std::mem::take(&mut batch[0].records);
        for command in &mut batch[1..] {
            records.append(&mut command.records);
        }
        let mut written = self.write(shared, &records);
        if written.is_ok() && !self.durable.removed.is_empty() {
            written = self.erase_removed(shared);
        }
        match written {
            Ok(()) => Ok(batch),
            Err(error) => Err((error, batch)),
        }
    }

    /// Writes `records` with one write and one sync, and then marks them as durable.
    fn write(&mut self, shared: &SharedState, records: &[PendingRecord]) -> Result<(), WalError> {
        let mark = format::record_header(GroupId(0), Kind::Batch, self.last_batch + 1, &[]);
        let headers: Vec<_> = records
            .iter()
            .map(|record| {
                format::record_header(record.group, record.kind, record.index, &record.payload)
            })
            .collect();

        let mut pieces: Vec<&[u8]> = Vec::with_capacity(1 + 2 * records.len());
        pieces.push(&mark);
        for (header, record) in headers.iter().zip(records) {
            pieces.extend([&header[..], &record.payload[..]]);
        }

        let batch_bytes: u64 = pieces.iter().map(|piece| piece.len() as u64).sum();
        let current = self.current_with_room(shared, batch_bytes)?;
        let path = || segment_path(&self.options.directory, current);
        let segment = self
            .segments
            .get_mut(&current)
            .expect("the current segment is open");
        let start = segment.length;

        if batch_bytes > self.reserved && batch_bytes <= SMALL_BATCH_BYTES {
            let room = self
                .options
                .segment_bytes
                .saturating_sub(start + batch_bytes);
            self.reserved = self.options.reserve_bytes.min(room);

            let zeros = self.reserved as usize;
            pieces.extend(std::iter::repeat_n(&ZEROS[..], zeros / ZEROS.len()));
            pieces.push(&ZEROS[..zeros % ZEROS.len()]);
        } else {
            self.reserved = self.reserved.saturating_sub(batch_bytes);
        }

        let io = |error| WalError::io("writing to", &path(), error);
        shared.lock().writing_since = Some(Instant::now());
        segment.file.write_pieces_at(start, &pieces).map_err(io)?;

        let before = Instant::now();
        segment
            .file
            .sync_data()
            .map_err(|error| WalError::io("syncing", &path(), error))?;

        let took = before.elapsed();
        segment.length += batch_bytes;
        self.last_batch += 1;
        self.end_mark.advance((current, segment.length))?;

        let mut offset = start + mark.len() as u64;
        let mut state = shared.lock();
        for record in records {
            let length = RECORD_HEADER_BYTES + record.payload.len();
            let location = Location {
                segment: current,
                offset,
                length: u32::try_from(length).expect("payloads are limited"),
            };

            let group = record.group;
            let kind = record.kind;
            let index = record.index;
            self.durable
                .apply(group, kind, index, &record.payload, location);
            if matches!(kind, Kind::Entry | Kind::Moved) {
                state.entry_is_on_disk(record, location);
            }

            offset += length as u64;
        }

        state.writing_since = None;
        state.statistics.record_sync(took);
        state.statistics.records += records.len() as u64;
        state.statistics.bytes += batch_bytes;
        drop(state);
        self.publish_sizes(shared);
        Ok(())
    }

    fn publish_sizes(&self, shared: &SharedState) {
        let statistics = &mut shared.lock().statistics;
        statistics.segments = self.segments.len() as u64;
        statistics.segment_bytes = self.total_bytes();
        statistics.live_bytes = self.durable.total_live_bytes();
        statistics.moved_records = self.moved_records;
        statistics.deleted_segments = self.deleted_segments;
    }

    fn total_bytes(&self) -> u64 {
        self.segments.values().map(|segment| segment.length).sum()
    }

    fn newest_sequence(&self) -> u64 {
        self.segments.keys().next_back().copied().unwrap_or(0)
    }

    /// Returns the segment to which `bytes` more bytes should go, starting a new one if the newest
    /// is full.
    fn current_with_room(&mut self, shared: &SharedState, bytes: u64) -> Result<u64, WalError> {
        let newest = self.newest_sequence();
        let length = self
            .segments
            .get(&newest)
            .map_or(0, |segment| segment.length);
        let is_empty = length <= HEADER_BYTES as u64;
        if is_empty || length.saturating_add(bytes) <= self.options.segment_bytes {
            return Ok(newest);
        }
        self.start_new_segment(shared)?;
        Ok(self.newest_sequence())
    }

    /// Durably cuts the reserved zeros off the newest segment. Recovery takes zeros at the end of
    /// any older segment for lost records.
    fn release_reserve(&mut self) -> Result<(), WalError> {
        if std::mem::take(&mut self.reserved) > 0
            && let Some((sequence, segment)) = self.segments.last_key_value()
        {
            let path = segment_path(&self.options.directory, *sequence);
            segment
                .file
                .set_length(segment.length)
                .and_then(|()| segment.file.sync_data())
                .map_err(|error| WalError::io("truncating", &path, error))?;
        }
        Ok(())
    }

    /// Begins a new segment, whose header and name are durable before any record is written to it.
    fn start_new_segment(&mut self, shared: &SharedState) -> Result<(), WalError> {
        self.release_reserve()?;
        let sequence = (self.newest_sequence() + 1).max(self.durable.floor);
        let path = segment_path(&self.options.directory, sequence);
        let header = format::encode_header(self.options.node, sequence);
        let file = self
            .disk
            .create(&path)
            .and_then(|file| {
                file.write_at(0, &header)?;
                file.sync_data()?;
                self.disk.sync_directory(&self.options.directory)?;
                Ok(file)
            })
            .map_err(|error| WalError::io("creating", &path, error))?;

        let segment = Segment {
            file: Arc::from(file),
            length: HEADER_BYTES as u64,
        };
        shared
            .lock()
            .segments
            .insert(sequence, Arc::clone(&segment.file));
        self.segments.insert(sequence, segment);

        Ok(())
    }

    /// Runs one step of cleanup: deletes unneeded segments, or copies live records forward. Returns
    /// whether there may be more to do.
    pub(super) fn maintain(&mut self, shared: &SharedState) -> Result<bool, WalError> {
        let newest = self.newest_sequence();
        let is_needed = |sequence: &&u64| self.durable.live_bytes(**sequence) > 0;
        let floor = self
            .segments
            .keys()
            .find(is_needed)
            .copied()
            .unwrap_or(newest)
            .min(newest);

        if self
            .segments
            .keys()
            .next()
            .is_some_and(|oldest| *oldest < floor)
        {
            self.delete_below(shared, floor)?;
            return Ok(true);
        }

        // Copy entries out of old segments only if at least half of the write-ahead log's bytes are
        // obsolete, so that each byte copied frees at least one other.
        let total = self.total_bytes();
        let wasteful = self.durable.total_live_bytes().saturating_mul(2) <= total;
        if total > self.options.retained_bytes && wasteful && floor < newest {
            self.move_forward(shared, floor)?;
            return Ok(true);
        }

        Ok(false)
    }

    /// Deletes the segments before `floor`, oldest first, and syncs after each. If a crash left an
    /// older segment without a newer one, recovery would bring removed entries back.
    fn delete_below(&mut self, shared: &SharedState, floor: u64) -> Result<(), WalError> {
        let mark = PendingRecord::new(GroupId(0), Kind::Floor, floor, Bytes::new());
        self.write(shared, &[mark])?;
        while let Some(entry) = self.segments.first_entry()
            && *entry.key() < floor
        {
            let sequence = *entry.key();
            entry.remove();
            let path = segment_path(&self.options.directory, sequence);

            // A scrub takes a listed segment without a file for a lost one.
            shared.lock().segments.remove(&sequence);
            match self.disk.remove(&path) {
                Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
                _ => self.disk.sync_directory(&self.options.directory),
            }
            .map_err(|error| WalError::io("removing", &path, error))?;
            self.durable.forget_segment(sequence);
            self.deleted_segments += 1;
        }

        self.publish_sizes(shared);
        Ok(())
    }

    /// Copies up to [`MOVE_BYTES`] of a segment's live records to the end of the log.
    fn move_forward(&mut self, shared: &SharedState, segment: u64) -> Result<(), WalError> {
        let mut records = Vec::new();
        let mut bytes = 0;
        for (id, group) in &self.durable.groups {
            if let Some((vote, location)) = &group.vote
                && location.segment == segment
            {
                records.push(PendingRecord::new(*id, Kind::Vote, 0, vote.clone()));
            }

            if let Some((committed, location)) = &group.committed
                && location.segment == segment
            {
                records.push(PendingRecord::new(
                    *id,
                    Kind::Committed,
                    0,
                    committed.clone(),
                ));
            }

            if let Some((upto, marker, location)) = &group.purged
                && location.segment == segment
            {
                records.push(PendingRecord::new(*id, Kind::Purge, *upto, marker.clone()));
            }

            for (index, location) in group
                .entries
                .iter()
                .filter(|(_, location)| location.segment == segment)
            {
                if bytes > MOVE_BYTES {
                    break;
                }

                let payload = self.read_entry(*id, *index, *location)?;
                let mut record = PendingRecord::new(*id, Kind::Moved, *index, payload);
                record.moved_from = Some(*location);
                records.push(record);
                bytes += u64::from(location.length);
            }
        }

        self.moved_records += records.len() as u64;
        self.write(shared, &records)
    }

    fn read_entry(
        &self,
        group: GroupId,
        index: u64,
        location: Location,
    ) -> Result<Bytes, WalError> {
        let file = self
            .segments
            .get(&location.segment)
            .map(|segment| &segment.file)
            .expect("a segment with live records is open");
        let path = segment_path(&self.options.directory, location.segment);
        super::read_entry(&**file, &path, group, index, location)
    }

    /// Erases removed groups from the disk, by copying all live records into new segments and
    /// deleting the old ones. The removal record is in an old segment, so the next start repeats
    /// this if it is interrupted.
    fn erase_removed(&mut self, shared: &SharedState) -> Result<(), WalError> {
        let last_old = self.newest_sequence();
        self.start_new_segment(shared)?;
        let old: Vec<u64> = self
            .segments
            .range(..=last_old)
            .map(|(sequence, _)| *sequence)
            .collect();

        for sequence in old {
            while self.durable.live_bytes(sequence) > 0 {
                let before = self.durable.live_bytes(sequence);
                self.move_forward(shared, sequence)?;
                if self.durable.live_bytes(sequence) >= before {
                    let file = segment_path(&self.options.directory, sequence);
                    let offset = 0;
                    let reason = Damage::Gap;
                    return Err(WalError::Damaged {
                        file,
                        offset,
                        reason,
                    });
                }
            }
        }

        self.delete_below(shared, last_old + 1)?;
        self.durable.removed.clear();
        Ok(())
    }
}

/// Lets calls that follow each other closely share a sync. It waits only after a batch that had
/// several calls, so a lone caller is not delayed.
#[derive(Default)]
struct Gatherer {
    is_busy: bool,
}

impl Gatherer {
    /// Adds the calls that are queued during `pause` to a batch, if the log is busy.
    fn extend(&mut self, batch: &mut Vec<Command>, shared: &SharedState, pause: impl FnOnce()) {
        if batch.is_empty() {
            return;
        }
        let bytes: usize = batch.iter().map(Command::encoded_bytes).sum();
        if self.is_busy && bytes < GATHER_BYTES {
            pause();
            batch.extend(shared.next_batch(BATCH_BYTES, false).unwrap_or_default());
        }
        let calls = batch.iter().filter(|command| command.on_done.is_some());
        self.is_busy = calls.count() > 1;
    }
}

/// Closes the log if the writer thread panics, so that callers do not wait forever.
struct PanicGuard<'a>(&'a SharedState);

impl Drop for PanicGuard<'_> {
    fn drop(&mut self) {
        self.0
            .fail_permanently(&WalError::WriterStopped, Vec::new());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_writer_that_stops_unexpectedly_fails_the_queued_calls_and_all_later_ones() {
        let shared = SharedState::new(&DurableRecords::default(), 0, BTreeMap::new());
        let (sender, answers) = std::sync::mpsc::channel();
        let call = || {
            let sender = sender.clone();
            let on_done: crate::Completion =
                Box::new(move |result| sender.send(result).expect("the test listens"));
            let vote = PendingRecord::new(GroupId(1), Kind::Vote, 0, vec![0].into());
            shared.submit(GroupId(1), on_done, |_| Ok(vec![vote]));
        };
        let has_failed = || matches!(answers.try_recv(), Ok(Err(WalError::WriterStopped)));

        call();
        assert!(answers.try_recv().is_err(), "the call is queued");

        drop(PanicGuard(&shared));
        assert!(has_failed());

        call();
        assert!(has_failed());
    }

    #[test]
    fn only_a_busy_log_waits_for_further_calls() {
        let shared = SharedState::new(&DurableRecords::default(), 0, BTreeMap::new());
        let call = |bytes: usize| {
            let vote = PendingRecord::new(GroupId(1), Kind::Vote, 0, vec![0; bytes].into());
            shared.submit(GroupId(1), Box::new(drop), |_| Ok(vec![vote]));
        };

        let mut gatherer = Gatherer::default();

        // Returns the number of calls in a batch, and whether the writer waited for them.
        let mut next_batch = |queued: &[usize], late: &[usize]| {
            queued.iter().copied().for_each(call);
            let mut batch = shared.next_batch(BATCH_BYTES, false).expect("open");
            let mut has_waited = false;
            gatherer.extend(&mut batch, &shared, || {
                has_waited = true;
                late.iter().copied().for_each(call);
            });

            (batch.len(), has_waited)
        };

        assert_eq!(next_batch(&[9], &[]), (1, false));
        assert_eq!(next_batch(&[9, 9], &[]), (2, false));
        assert_eq!(next_batch(&[], &[]), (0, false));
        assert_eq!(next_batch(&[9], &[9, 9]), (3, true));
        assert_eq!(next_batch(&[9, GATHER_BYTES], &[]), (2, false));
        assert_eq!(next_batch(&[9], &[]), (1, true));
        assert_eq!(next_batch(&[9], &[]), (1, false));
    }
}

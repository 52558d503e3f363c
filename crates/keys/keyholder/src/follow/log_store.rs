//! Stores the audit logs that an approver follows. Each is kept as a whole state and a file of the
//! steps since, where a step is one checkpoint with its new leaves. A step is durable before its
//! checkpoint is cosigned, and the cost of writing it does not grow with the length of the log.
//!
//! ```text
//! <data>/<jurisdiction>/log        "bailiwick log 2\n" | (follower, partitions, order history, key life, capsules), agreed
//!                                  and indexes, where the log has any; and second looks, where it has any of those
//!                                  "bailiwick log 3\n" | the same, always with indexes and second looks | ended requests;
//!                                  once there are any of those
//!                                  "bailiwick log 4\n" | growths, one of the above; once partitions were added
//!                                  "bailiwick log 5\n" | markers of thefts, one of the above; once the log has any
//!                                  "bailiwick log 6\n" | markers of retractions, one of the above; likewise
//!                                  "bailiwick log 7\n" | endings of orders, one of the above; likewise
//! <data>/<jurisdiction>/log.steps  step ..
//! step = complement of the length u32 | length u32 | (signed note, opened leaves, agreed) | first 8 bytes of its SHA-256
//! agreed = the tree that both committees had cosigned last
//! ```
//! The whole state is rewritten, and the steps file emptied, when the steps have grown larger than
//! the state. This also happens on the first step of each process, because the kernel keeps showing
//! data that it failed to sync but never writes it. A crash between the two writes leaves steps
//! that the whole state already contains, and these are skipped.
//!
//! A power cut can tear only the last step, which has not been cosigned. Any other defect is
//! damage, and is not repaired: the approver would forget a checkpoint that it cosigned, and could
//! then cosign a fork. For the same reason, an earlier build must not be able to read the whole
//! state without its steps.

use std::collections::BTreeMap;
use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::path::Path;
use std::sync::{Mutex, MutexGuard};

use bailiwick_daemon::{clock, files};
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_envelope::sha256;
use bailiwick_locks::lock;
use bailiwick_release_checks::{
    AgreedTree, EndedRequests, KeyLifecycle, LogFollower, LoggedCapsules, LoggedIndexes,
    OrderHistory, PartitionFacts, SecondLooks,
};
use bailiwick_tlog::SignedCheckpoint;
use bailiwick_types::{Jurisdiction, codec};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::keys::keystore::{Keystore, KeystoreError, replace_checked_file, replace_file};
use crate::wrapping::{damaged_file_error, io_error_for, read};

/// The name of the file, in a jurisdiction's folder, with the complete saved state of the
/// approver's follower.
const WHOLE: &str = "log";
/// The name of the file with the checkpoints and leaves that were folded since the follower's
/// complete state was last saved.
const STEPS: &str = "log.steps";
/// The prefix of the file with a follower's saved state. Earlier formats begin with the length of
/// the log's origin. Read as a length, this prefix is impossibly large.
const FORM: &[u8] = b"bailiwick log 2\n";
/// The prefix of a follower's saved state from which ended requests have been dropped. A reader
/// that does not know this prefix must refuse it, because it would mistake those requests for new
/// ones.
const FORM_WITH_ENDED: &[u8] = b"bailiwick log 3\n";
/// The prefix of the saved state of a jurisdiction that has grown.
const FORM_WITH_GROWTHS: &[u8] = b"bailiwick log 4\n";
/// The prefix of the saved state of a log that has announced a theft.
const FORM_WITH_THEFTS: &[u8] = b"bailiwick log 5\n";
/// The prefix of the saved state of a log that has a retraction.
const FORM_WITH_RETRACTIONS: &[u8] = b"bailiwick log 6\n";
/// The prefix of the saved state of a log in which an order has ended.
const FORM_WITH_ENDINGS: &[u8] = b"bailiwick log 7\n";
/// The size that the file of appended checkpoints and leaves may reach before the follower's
/// complete state is saved again. If that state is larger, its size is the limit instead.
const STEPS_BYTES: u64 = 1 << 20;
/// The size in bytes of the header of an entry in `log.steps`: the entry's length and the bitwise
/// complement of that length.
const HEAD: usize = 8;
/// The size in bytes of the checksum that ends each entry in `log.steps`.
const CHECK: usize = 8;
/// The size of a disk sector, the unit in which disks write.
const SECTOR_BYTES: usize = 512;
/// The maximum number of bytes to hash when scanning a damaged `log.steps` file for a valid entry,
/// which takes a few seconds. The first entry header found is a real one, unless an attacker
/// deliberately had fake headers logged.
const SEARCHED_BYTES: usize = 1 << 30;

/// Each jurisdiction's `log.steps` file, if this process has started it. The files stay open for
/// appending newly folded checkpoints and leaves.
#[derive(Debug, Default)]
pub(crate) struct StepFiles(Mutex<BTreeMap<Jurisdiction, StepFile>>);

impl StepFiles {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<Jurisdiction, StepFile>> {
        lock(&self.0)
    }
}

/// One jurisdiction's open `log.steps` file, in which each entry is a checkpoint with its new
/// leaves.
#[derive(Debug)]
struct StepFile {
    file: File,
    /// The file offset at which the last synced entry ends.
    end: u64,
    /// Whether a failed write may have left part of an entry after the offset `end`.
    is_torn: bool,
    /// The size at which this file is emptied, and the follower's complete state is saved instead.
    limit: u64,
    /// The number of leaves in the audit log as of this file's last synced entry.
    leaves: u64,
}

impl StepFile {
    /// Opens an empty `log.steps` file, for appending checkpoints and their leaves.
    fn begin(path: &Path, limit: u64, leaves: u64) -> io::Result<Self> {
        Ok(Self {
            file: OpenOptions::new().append(true).open(path)?,
            end: 0,
            is_torn: false,
            limit,
            leaves,
        })
    }

    /// Appends an encoded checkpoint with its leaves, and syncs the file. After an error, the next
    /// entry overwrites the failed one.
    fn append(&mut self, step: &[u8]) -> io::Result<()> {
        if self.is_torn {
            self.file.set_len(self.end)?;
            self.file.sync_data()?;
        }
        self.is_torn = true;
        self.file.write_all(step)?;
        self.file.sync_data()?;
        self.is_torn = false;
        self.end += step.len() as u64;
        Ok(())
    }
}

impl Keystore {
    /// Loads the followed log from disk, or returns an empty one if none is stored.
    pub(crate) fn load_follower(
        &self,
        jurisdiction: Jurisdiction,
        origin: &str,
    ) -> Result<LogFollower, KeystoreError> {
        let folder = self.ensure_folder(jurisdiction)?;
        let Some(follower) = read_followed(&folder)? else {
            return Ok(LogFollower::new(origin));
        };
        make_durable(&folder)?;
        Ok(follower)
    }

    /// Saves a follower's complete state, and empties the file of checkpoints and leaves appended
    /// since the previous save.
    pub(crate) fn save_follower(
        &self,
        jurisdiction: Jurisdiction,
        follower: &LogFollower,
    ) -> Result<(), KeystoreError> {
        // Close the old steps file first, so that nothing is appended to it if a later write fails.
        self.steps.lock().remove(&jurisdiction);
        let folder = self.ensure_folder(jurisdiction)?;
        let state_path = folder.join(WHOLE);
        let steps = folder.join(STEPS);
        let state = encode(follower).map_err(|_| damaged_file_error(&state_path, "too long"))?;
        replace_checked_file(&state_path, &state)?;
        // Replace the file instead of truncating it, so that a concurrent reader can still read the
        // old steps to their end.
        replace_file(&steps, &[])?;
        let limit = STEPS_BYTES.max(state.len() as u64);
        let step_file =
            StepFile::begin(&steps, limit, follower.size()).map_err(io_error_for(&steps))?;
        self.steps.lock().insert(jurisdiction, step_file);
        Ok(())
    }

    /// Stores a follower that was reset after a fork, and clears the fork marker. The previously
    /// folded state is gone when this returns.
    pub(super) fn save_reset_follower(
        &self,
        jurisdiction: Jurisdiction,
        follower: &LogFollower,
    ) -> Result<(), KeystoreError> {
        self.save_follower(jurisdiction, follower)?;
        self.forget_fork(jurisdiction)
    }

    /// Stores a followed log that has grown by `leaves` since it was last stored.
    pub(crate) fn persist_step(
        &self,
        jurisdiction: Jurisdiction,
        follower: &LogFollower,
        leaves: &[OpenedLeaf],
    ) -> Result<(), KeystoreError> {
        let goes_on = |steps: &StepFile| {
            let is_next = steps.leaves + leaves.len() as u64 == follower.size();
            is_next && steps.end < steps.limit
        };
        let step_file = self.steps.lock().remove(&jurisdiction).filter(goes_on);
        let (Some(mut steps), Some(checkpoint)) = (step_file, follower.last_checkpoint()) else {
            return self.save_follower(jurisdiction, follower);
        };

        let appended =
            encode_step(checkpoint, leaves, follower.agreed()).and_then(|step| steps.append(&step));
        if appended.is_ok() {
            steps.leaves = follower.size();
        }

        self.steps.lock().insert(jurisdiction, steps);
        appended.map_err(io_error_for(
            &self.data.join(jurisdiction.as_str()).join(STEPS),
        ))
    }
}

/// Reads the followed log that is stored in a jurisdiction's folder, or returns `None` if there is
/// none. It is safe to call while the approver is running.
///
/// # Errors
/// [`KeystoreError`] when a file cannot be read or is damaged.
pub fn read_followed(folder: &Path) -> Result<Option<LogFollower>, KeystoreError> {
    let state_path = folder.join(WHOLE);
    let steps = folder.join(STEPS);

    // Read the steps first. If the whole state is replaced between the two reads, the new state
    // contains them.
    let since = read(&steps)?.unwrap_or_default();
    let reason = "its steps do not continue the state in `log`, as in a copy that was made while \
                  the approver was running; delete neither file, check the disk, and replace the \
                  member";
    let mismatch_error = damaged_file_error(&steps, reason);

    let Some(state) = read(&state_path)? else {
        // The whole state is written before the first step and is never deleted, so steps without
        // it are damage.
        return if since.is_empty() {
            Ok(None)
        } else {
            Err(mismatch_error)
        };
    };

    let reason = "it contains no followed log; if a newer version of this program wrote it, \
                  install that version; otherwise check the disk, and replace the member";
    let follower = decode(&state).ok_or_else(|| damaged_file_error(&state_path, reason))?;
    replay_steps(follower, &since)
        .map(Some)
        .ok_or(mismatch_error)
}

/// Syncs the files that were just read. A killed process may have written them without syncing.
fn make_durable(folder: &Path) -> Result<(), KeystoreError> {
    for path in [WHOLE, STEPS].map(|name| folder.join(name)) {
        let synced = File::open(&path).and_then(|file| file.sync_data());
        files::optional(synced).map_err(io_error_for(&path))?;
    }
    files::sync_folder(folder).map_err(io_error_for(folder))
}

type State = (
    LogFollower,
    PartitionFacts,
    OrderHistory,
    KeyLifecycle,
    LoggedCapsules,
);

fn encode(follower: &LogFollower) -> Result<Vec<u8>, codec::CodecError> {
    let state = encode_without_growths(follower)?;
    let state = add_list(FORM_WITH_GROWTHS, follower.partitions().growths(), state)?;
    let state = add_list(FORM_WITH_THEFTS, follower.theft_markers(), state)?;
    let state = add_list(FORM_WITH_RETRACTIONS, follower.retraction_markers(), state)?;
    add_list(FORM_WITH_ENDINGS, follower.order_history().endings(), state)
}

/// Wraps a saved state in the `form` that adds `list` to it, unless the list is empty.
fn add_list<T: Serialize>(
    form: &[u8],
    list: &[T],
    state: Vec<u8>,
) -> Result<Vec<u8>, codec::CodecError> {
    match list {
        [] => Ok(state),
        _ => Ok([form, &codec::encode_file(&(list, state))?].concat()),
    }
}

fn encode_without_growths(follower: &LogFollower) -> Result<Vec<u8>, codec::CodecError> {
    let partitions = follower.partitions();
    let order_history = follower.order_history();
    let lifecycle = follower.key_lifecycle();
    let state = (
        follower,
        partitions,
        order_history,
        lifecycle,
        lifecycle.capsules(),
    );

    let agreed = follower.agreed();
    let indexes = follower.indexes();
    let looks = follower.second_looks();
    let ended = follower.ended();
    if !ended.is_empty() {
        let state = codec::encode_file(&(state, agreed, indexes, looks, ended))?;
        return Ok([FORM_WITH_ENDED, &state].concat());
    }

    let state = match (indexes.is_empty(), looks.is_empty()) {
        (true, true) => codec::encode_file(&(state, agreed))?,
        (false, true) => codec::encode_file(&(state, agreed, indexes))?,
        (_, false) => codec::encode_file(&(state, agreed, indexes, looks))?,
    };
    Ok([FORM, &state].concat())
}

/// Decodes a follower's saved state. Returns `None` if the bytes match no format that any build has
/// written.
fn decode(bytes: &[u8]) -> Option<LogFollower> {
    let (endings, state) = take_list(FORM_WITH_ENDINGS, bytes.to_vec())?;
    let (retractions, state) = take_list(FORM_WITH_RETRACTIONS, state)?;
    let (thefts, state) = take_list(FORM_WITH_THEFTS, state)?;
    let (growths, state) = take_list(FORM_WITH_GROWTHS, state)?;

    let follower = decode_without_growths(&state)?;
    let partitions = follower.partitions().clone().with_growths(growths);
    let history = follower.order_history().clone().with_endings(endings);
    let follower = follower
        .with_partitions(partitions)
        .with_order_history(history);
    Some(
        follower
            .with_theft_markers(thefts)
            .with_retraction_markers(retractions),
    )
}

/// Undoes [`add_list`].
fn take_list<T: DeserializeOwned>(form: &[u8], state: Vec<u8>) -> Option<(Vec<T>, Vec<u8>)> {
    match state.strip_prefix(form) {
        Some(wrapped) => codec::decode_file(wrapped).ok(),
        None => Some((Vec::new(), state)),
    }
}

fn decode_without_growths(bytes: &[u8]) -> Option<LogFollower> {
    let Some(bytes) = bytes.strip_prefix(FORM_WITH_ENDED) else {
        let follower = decode_without_ended(bytes)?;
        return Some(follower.with_ended(EndedRequests::default()));
    };

    type StateWithEndedRequests = (
        State,
        Option<AgreedTree>,
        LoggedIndexes,
        SecondLooks,
        EndedRequests,
    );

    let (state, agreed, indexes, looks, ended): StateWithEndedRequests =
        codec::decode_file(bytes).ok()?;
    Some(
        follower_from_state(state)
            .with_agreed(agreed)
            .with_indexes(indexes)
            .with_second_looks(looks)
            .with_ended(ended),
    )
}

/// Decodes a follower's saved state in one of the formats that have no list of ended requests.
fn decode_without_ended(bytes: &[u8]) -> Option<LogFollower> {
    let Some(bytes) = bytes.strip_prefix(FORM) else {
        return decode_former(bytes);
    };

    type StateWithSecondLooks = (State, Option<AgreedTree>, LoggedIndexes, SecondLooks);
    if let Ok((state, agreed, indexes, looks)) = codec::decode_file::<StateWithSecondLooks>(bytes) {
        return Some(
            follower_from_state(state)
                .with_agreed(agreed)
                .with_indexes(indexes)
                .with_second_looks(looks),
        );
    }

    type StateWithIndexes = (State, Option<AgreedTree>, LoggedIndexes);
    if let Ok((state, agreed, indexes)) = codec::decode_file::<StateWithIndexes>(bytes) {
        return Some(
            follower_from_state(state)
                .with_agreed(agreed)
                .with_indexes(indexes),
        );
    }

    let (state, agreed): (State, Option<AgreedTree>) = codec::decode_file(bytes).ok()?;
    Some(follower_from_state(state).with_agreed(agreed))
}

fn follower_from_state(
    (follower, partitions, order_history, lifecycle, capsules): State,
) -> LogFollower {
    follower
        .with_partitions(partitions)
        .with_order_history(order_history)
        .with_key_lifecycle(lifecycle.with_capsules(capsules))
}

/// Decodes a follower's saved state in the formats of earlier builds, which can read no others.
/// Those builds wrote each optional section only if the log had content for it.
pub(super) fn decode_former(bytes: &[u8]) -> Option<LogFollower> {
    if let Ok(follower) = codec::decode_file::<LogFollower>(bytes) {
        return Some(follower);
    }
    if let Ok((follower, partitions)) = codec::decode_file::<(LogFollower, PartitionFacts)>(bytes) {
        return Some(follower.with_partitions(partitions));
    }

    let before_lives = codec::decode_file::<(LogFollower, PartitionFacts, OrderHistory)>(bytes);
    if let Ok((follower, partitions, order_history)) = before_lives {
        return Some(
            follower
                .with_partitions(partitions)
                .with_order_history(order_history),
        );
    }

    type StateWithKeyLifecycle = (LogFollower, PartitionFacts, OrderHistory, KeyLifecycle);
    if let Ok((follower, partitions, order_history, lifecycle)) =
        codec::decode_file::<StateWithKeyLifecycle>(bytes)
    {
        return Some(
            follower
                .with_partitions(partitions)
                .with_order_history(order_history)
                .with_key_lifecycle(lifecycle),
        );
    }

    codec::decode_file(bytes).ok().map(follower_from_state)
}

fn encode_step(
    checkpoint: &SignedCheckpoint,
    leaves: &[OpenedLeaf],
    agreed: Option<AgreedTree>,
) -> io::Result<Vec<u8>> {
    let step = codec::encode_file(&(checkpoint, leaves, agreed))
        .map_err(|error| io::Error::other(error.to_string()))?;
    let length = u32::try_from(step.len()).map_err(io::Error::other)?;
    let head = [!length, length].map(u32::to_be_bytes);
    let check = sha256(&step);
    Ok([head.as_flattened(), &step, &check.0[..CHECK]].concat())
}

/// Folds the checkpoints and leaves of a `log.steps` file into a follower's saved state. Returns
/// `None` if they are damaged, or continue a different state.
fn replay_steps(mut follower: LogFollower, steps: &[u8]) -> Option<LogFollower> {
    let mut start = 0;
    while start < steps.len() {
        match parse_step(&steps[start..]) {
            ParsedEntry::Step(step) => {
                follower = apply_step(follower, step)?;
                start += HEAD + step.len() + CHECK;
            }
            ParsedEntry::Beginning => break,
            ParsedEntry::Other if has_hole(steps, start) && !has_step(&steps[start + 1..]) => break,
            ParsedEntry::Other => return None,
        }
    }
    Some(follower)
}

type Step = (SignedCheckpoint, Vec<OpenedLeaf>, Option<AgreedTree>);

fn read_step(step: &[u8]) -> Option<Step> {
    codec::decode_file(step).ok()
}

fn apply_step(follower: LogFollower, step: &[u8]) -> Option<LogFollower> {
    let (checkpoint, leaves, agreed) = read_step(step)?;
    let tree = checkpoint.checkpoint();
    if tree.origin != follower.origin() || tree.size < follower.size() {
        // This checkpoint is older than the follower's saved state, so skip it. The saved state may
        // even belong to a new log that continues the checkpoint's log.
        return Some(follower);
    }

    let fresh = usize::try_from(tree.size - follower.size()).ok()?;
    let Some(already_folded) = leaves.len().checked_sub(fresh) else {
        // A follower that was reset after a fork skips the steps from before the reset.
        return follower.is_restarted().then_some(follower);
    };

    let follower = follower
        .replay(&leaves[already_folded..], &checkpoint, clock::now())
        .ok()?;
    Some(follower.with_agreed(agreed))
}

/// The result of parsing `log.steps` at an offset where an entry should begin.
enum ParsedEntry<'a> {
    /// A complete entry with a valid checksum.
    Step(&'a [u8]),
    /// The beginning of an entry, cut off by the end of the file.
    Beginning,
    /// An invalid header or checksum.
    Other,
}

fn parse_step(bytes: &[u8]) -> ParsedEntry<'_> {
    let Some((head, rest)) = bytes.split_first_chunk::<HEAD>() else {
        return ParsedEntry::Beginning;
    };
    let Some(length) = entry_length(*head) else {
        return ParsedEntry::Other;
    };
    if rest.len() < length + CHECK {
        return ParsedEntry::Beginning;
    }
    let (step, check) = rest.split_at(length);
    if sha256(step).0[..CHECK] == check[..CHECK] {
        ParsedEntry::Step(step)
    } else {
        ParsedEntry::Other
    }
}

/// Returns the length in the header of a `log.steps` entry, or `None` if the header is invalid.
fn entry_length(head: [u8; HEAD]) -> Option<usize> {
    let head = u64::from_be_bytes(head);
    let complement = (head >> 32) as u32;
    let length = head as u32;
    (complement == !length).then_some(length as usize)
}

/// Returns whether a complete `log.steps` entry begins anywhere in `bytes`. If so, the damage
/// before it was not caused by a power cut. Also returns `true` if the scan gives up after too many
/// false headers, because forgetting a cosigned checkpoint is worse than refusing to start.
fn has_step(bytes: &[u8]) -> bool {
    let mut left = SEARCHED_BYTES;
    for offset in 0..bytes.len() {
        let Some((head, rest)) = bytes[offset..].split_first_chunk::<HEAD>() else {
            break;
        };

        let fits = |length: &usize| length + CHECK <= rest.len();
        let Some(length) = entry_length(*head).filter(fits) else {
            continue;
        };

        let parsed = parse_step(&bytes[offset..]);
        if length > left || matches!(parsed, ParsedEntry::Step(step) if read_step(step).is_some()) {
            return true;
        }

        left -= length;
    }

    false
}

/// Returns whether any sector from `start` on reads as all zeros, as a sector does that was never
/// written. A power cut can leave such a hole in the last step, but bit rot does not.
fn has_hole(steps: &[u8], start: usize) -> bool {
    let first = start / SECTOR_BYTES * SECTOR_BYTES;
    (first..steps.len())
        .step_by(SECTOR_BYTES)
        .map(|sector| {
            let end = steps.len().min(sector + SECTOR_BYTES);
            &steps[sector.max(start)..end]
        })
        .any(|part| part.iter().all(|byte| *byte == 0))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A full disk accepts only half of a step. The next step must overwrite that half, not follow
    /// it.
    #[test]
    fn a_step_takes_the_place_of_one_that_failed() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join(STEPS);
        std::fs::write(&path, []).expect("an empty file");
        let mut steps = StepFile::begin(&path, STEPS_BYTES, 0).expect("opens");
        steps.append(b"one,").expect("appended");
        let full = OpenOptions::new()
            .write(true)
            .open("/dev/full")
            .expect("a full disk");
        let file = std::mem::replace(&mut steps.file, full);
        assert!(steps.append(b"two,").is_err());
        std::fs::write(&path, b"one,tw").expect("what it has taken");
        steps.file = file;
        steps.append(b"three").expect("appended");
        assert_eq!(std::fs::read(&path).expect("read"), b"one,three");
    }
}

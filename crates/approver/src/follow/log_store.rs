//! The logs that an approver follows, on its disk: a whole state, and the steps since. A step is durable before its
//! checkpoint is cosigned, and what that costs does not grow with what the log said before.
//!
//! ```text
//! <data>/<jurisdiction>/log        "bailiwick log 2\n" | (follower, partitions, order history, key life, capsules), agreed
//!                                  and indexes, where the log has any; and second looks, where it has any of those
//!                                  "bailiwick log 3\n" | the same, always with indexes and second looks | ended requests;
//!                                  once there are any of those
//! <data>/<jurisdiction>/log.steps  step ..
//! step = complement of the length u32 | length u32 | (signed note, opened leaves, agreed) | first 8 bytes of its SHA-256
//! agreed = the tree that both committees had cosigned last
//! ```
//! The whole state is replaced when the steps have outgrown it, and by the first step of each process: a kernel shows
//! what it failed to sync, and never writes it. Then the steps begin anew. A crash between both leaves steps that the
//! whole state has, which are passed over.
//!
//! A power cut tears only the last step, which nobody has cosigned. Whatever else is wrong is damage, and is not
//! repaired: the approver would forget what it cosigned, and could cosign a fork. For the same reason no earlier build may
//! read the whole state alone.

use std::collections::BTreeMap;
use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};

use bailiwick_disclosure::{
    AgreedTree, EndedRequests, KeyLifecycle, LogFollower, LoggedCapsules, LoggedIndexes,
    OrderHistory, PartitionFacts, SecondLooks,
};
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_envelope::sha256;
use bailiwick_service::{clock, files};
use bailiwick_tlog::SignedCheckpoint;
use bailiwick_types::{Jurisdiction, codec};

use crate::keys::keystore::{Keystore, KeystoreError, replace};
use crate::wrapping::{damaged, io_at, read};

/// The whole state's file in a jurisdiction's folder.
const WHOLE: &str = "log";
/// The file of the steps since.
const STEPS: &str = "log.steps";
/// What a whole state begins with. Every earlier form begins with the length of the log's origin: whoever reads these
/// letters as that finds more bytes than any file may have.
const FORM: &[u8] = b"bailiwick log 2\n";
/// The same once requests were forgotten. Builds that do not know of that would take them for new ones.
const FORM_WITH_ENDED: &[u8] = b"bailiwick log 3\n";
/// Steps may take as many bytes as the whole state, and always this many.
const STEPS_BYTES: u64 = 1 << 20;
/// Bytes of a step's length and its complement.
const HEAD: usize = 8;
/// Bytes of a step's check.
const CHECK: usize = 8;
/// The unit in which disks write.
const SECTOR_BYTES: usize = 512;
/// Most bytes that are hashed in search of a step: a few seconds' work. Unless somebody had heads logged on purpose,
/// the first one that is found is a step's.
const SEARCHED_BYTES: usize = 1 << 30;

/// Files of steps that this process has begun, kept open.
#[derive(Debug, Default)]
pub(crate) struct StepFiles(Mutex<BTreeMap<Jurisdiction, StepFile>>);

impl StepFiles {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<Jurisdiction, StepFile>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// One of them.
#[derive(Debug)]
struct StepFile {
    file: File,
    /// Where the last durable step ends.
    end: u64,
    /// Whether a step that failed may lie behind it.
    is_torn: bool,
    /// Longest that the file gets before the whole state is replaced.
    limit: u64,
    /// Leaves of the log up to the last durable step.
    leaves: u64,
}

impl StepFile {
    /// Begins at an empty file.
    fn begin(path: &Path, limit: u64, leaves: u64) -> io::Result<Self> {
        Ok(Self {
            file: OpenOptions::new().append(true).open(path)?,
            end: 0,
            is_torn: false,
            limit,
            leaves,
        })
    }

    /// Appends a step, which is durable when this returns. After an error the next one takes its place.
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
    /// The followed log as it was last persisted; a blank one when there is none.
    pub(crate) fn follower(
        &self,
        of: Jurisdiction,
        origin: &str,
    ) -> Result<LogFollower, KeystoreError> {
        let folder = self.folder(of)?;
        let Some(follower) = read_followed(&folder)? else {
            return Ok(LogFollower::new(origin));
        };
        make_durable(&folder)?;
        Ok(follower)
    }

    /// Persists a followed log: what is on disk afterwards is this state, whole.
    pub(crate) fn persist(
        &self,
        of: Jurisdiction,
        follower: &LogFollower,
    ) -> Result<(), KeystoreError> {
        // Whatever fails from here on, nothing is appended to the steps before this one.
        self.steps.lock().remove(&of);
        let folder = self.folder(of)?;
        let (whole, steps) = (folder.join(WHOLE), folder.join(STEPS));
        let state = encode(follower).map_err(|_| damaged(&whole, "too long"))?;
        replace(&whole, &state)?;
        // By another file: who reads the earlier steps meanwhile reads them to their end.
        replace(&steps, &[])?;
        let limit = STEPS_BYTES.max(state.len() as u64);
        let begun = StepFile::begin(&steps, limit, follower.size()).map_err(io_at(&steps))?;
        self.steps.lock().insert(of, begun);
        Ok(())
    }

    /// Has a log folded anew after a fork: what was folded before is gone when this returns.
    pub(super) fn persist_anew(
        &self,
        of: Jurisdiction,
        follower: &LogFollower,
    ) -> Result<(), KeystoreError> {
        self.persist(of, follower)?;
        self.forget_fork(of)
    }

    /// Persists a followed log that went on by these leaves since it was persisted last.
    pub(crate) fn persist_step(
        &self,
        of: Jurisdiction,
        follower: &LogFollower,
        leaves: &[OpenedLeaf],
    ) -> Result<(), KeystoreError> {
        let goes_on = |steps: &StepFile| {
            let is_next = steps.leaves + leaves.len() as u64 == follower.size();
            is_next && steps.end < steps.limit
        };
        let begun = self.steps.lock().remove(&of).filter(goes_on);
        let (Some(mut steps), Some(checkpoint)) = (begun, follower.last_checkpoint()) else {
            return self.persist(of, follower);
        };
        let appended =
            encode_step(checkpoint, leaves, follower.agreed()).and_then(|step| steps.append(&step));
        if appended.is_ok() {
            steps.leaves = follower.size();
        }
        self.steps.lock().insert(of, steps);
        appended.map_err(io_at(&self.data.join(of.as_str()).join(STEPS)))
    }
}

/// The log that is followed in a jurisdiction's folder, as it was last persisted, whether its approver runs or not;
/// `None` when there is none.
///
/// # Errors
/// [`KeystoreError`] when a file cannot be read or is damaged.
pub fn read_followed(folder: &Path) -> Result<Option<LogFollower>, KeystoreError> {
    let (whole, steps) = (folder.join(WHOLE), folder.join(STEPS));
    // The steps first: if their whole state is replaced meanwhile, the next one has them.
    let since = read(&steps)?.unwrap_or_default();
    let reason = "its steps do not continue the state in `log`, as in a copy that was made while \
                  the approver was running; delete neither file, check the disk, and replace the \
                  member";
    let parted = damaged(&steps, reason);
    let Some(state) = read(&whole)? else {
        // It is there before the first step, and is only ever replaced.
        return match since.is_empty() {
            true => Ok(None),
            false => Err(parted),
        };
    };
    let reason = "it contains no followed log; if a newer version of this program wrote it, \
                  install that version; otherwise check the disk, and replace the member";
    let follower = decode(&state).ok_or_else(|| damaged(&whole, reason))?;
    replay(follower, &since).map(Some).ok_or(parted)
}

/// Syncs what was read: a process that was killed may have written it and not come to that.
fn make_durable(folder: &Path) -> Result<(), KeystoreError> {
    for path in [WHOLE, STEPS].map(|name| folder.join(name)) {
        let synced = File::open(&path).and_then(|file| file.sync_data());
        files::optional(synced).map_err(io_at(&path))?;
    }
    files::sync_folder(folder).map_err(io_at(folder))
}

type State = (
    LogFollower,
    PartitionFacts,
    OrderHistory,
    KeyLifecycle,
    LoggedCapsules,
);

fn encode(follower: &LogFollower) -> Result<Vec<u8>, codec::CodecError> {
    let (partitions, order_history) = (follower.partitions(), follower.order_history());
    let life = follower.key_lifecycle();
    let state = (follower, partitions, order_history, life, life.capsules());
    let (agreed, indexes) = (follower.agreed(), follower.indexes());
    let (looks, ended) = (follower.second_looks(), follower.ended());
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

/// The followed log of a whole state's bytes; `None` when they are of no form that was ever written.
fn decode(bytes: &[u8]) -> Option<LogFollower> {
    let Some(bytes) = bytes.strip_prefix(FORM_WITH_ENDED) else {
        let follower = decode_without_ended(bytes)?;
        return Some(follower.with_ended(EndedRequests::default()));
    };
    type WithEnded = (
        State,
        Option<AgreedTree>,
        LoggedIndexes,
        SecondLooks,
        EndedRequests,
    );
    let (state, agreed, indexes, looks, ended): WithEnded = codec::decode_file(bytes).ok()?;
    Some(
        joined(state)
            .with_agreed(agreed)
            .with_indexes(indexes)
            .with_second_looks(looks)
            .with_ended(ended),
    )
}

/// The same for the forms of a log of which no request was forgotten.
fn decode_without_ended(bytes: &[u8]) -> Option<LogFollower> {
    let Some(bytes) = bytes.strip_prefix(FORM) else {
        return decode_former(bytes);
    };
    type WithLooks = (State, Option<AgreedTree>, LoggedIndexes, SecondLooks);
    if let Ok((state, agreed, indexes, looks)) = codec::decode_file::<WithLooks>(bytes) {
        return Some(
            joined(state)
                .with_agreed(agreed)
                .with_indexes(indexes)
                .with_second_looks(looks),
        );
    }
    type WithIndexes = (State, Option<AgreedTree>, LoggedIndexes);
    if let Ok((state, agreed, indexes)) = codec::decode_file::<WithIndexes>(bytes) {
        return Some(joined(state).with_agreed(agreed).with_indexes(indexes));
    }
    let (state, agreed): (State, Option<AgreedTree>) = codec::decode_file(bytes).ok()?;
    Some(joined(state).with_agreed(agreed))
}

fn joined((follower, partitions, order_history, life, capsules): State) -> LogFollower {
    follower
        .with_partitions(partitions)
        .with_order_history(order_history)
        .with_key_lifecycle(life.with_capsules(capsules))
}

/// The same for the forms of earlier builds, which wrote behind a follower only what the log said anything of. Those
/// builds read these forms and no other.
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
    type WithLives = (LogFollower, PartitionFacts, OrderHistory, KeyLifecycle);
    if let Ok((follower, partitions, order_history, life)) = codec::decode_file::<WithLives>(bytes)
    {
        return Some(
            follower
                .with_partitions(partitions)
                .with_order_history(order_history)
                .with_key_lifecycle(life),
        );
    }
    codec::decode_file(bytes).ok().map(joined)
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

/// The state after all steps. `None` when they are damaged, or go on from another one.
fn replay(mut follower: LogFollower, steps: &[u8]) -> Option<LogFollower> {
    let mut start = 0;
    while start < steps.len() {
        match look(&steps[start..]) {
            Found::Step(step) => {
                follower = go_on(follower, step)?;
                start += HEAD + step.len() + CHECK;
            }
            Found::Beginning => break,
            Found::Other if has_hole(steps, start) && !has_step(&steps[start + 1..]) => break,
            Found::Other => return None,
        }
    }
    Some(follower)
}

type Step = (SignedCheckpoint, Vec<OpenedLeaf>, Option<AgreedTree>);

fn read_step(step: &[u8]) -> Option<Step> {
    codec::decode_file(step).ok()
}

fn go_on(follower: LogFollower, step: &[u8]) -> Option<LogFollower> {
    let (checkpoint, leaves, agreed) = read_step(step)?;
    let at = checkpoint.checkpoint();
    if at.origin != follower.origin() || at.size < follower.size() {
        // The whole state was replaced since, perhaps by that of the log that goes on from this one.
        return Some(follower);
    }
    let fresh = usize::try_from(at.size - follower.size()).ok()?;
    let Some(known) = leaves.len().checked_sub(fresh) else {
        // A log that is folded anew has none of the steps from before it.
        return follower.is_restarted().then_some(follower);
    };
    let follower = follower
        .replay(&leaves[known..], &checkpoint, clock::now())
        .ok()?;
    Some(follower.with_agreed(agreed))
}

/// What lies where a step should.
enum Found<'a> {
    /// A whole one.
    Step(&'a [u8]),
    /// The file ends before it does.
    Beginning,
    /// Something else.
    Other,
}

fn look(bytes: &[u8]) -> Found<'_> {
    let Some((head, rest)) = bytes.split_first_chunk::<HEAD>() else {
        return Found::Beginning;
    };
    let Some(length) = length_of(*head) else {
        return Found::Other;
    };
    if rest.len() < length + CHECK {
        return Found::Beginning;
    }
    let (step, check) = rest.split_at(length);
    match sha256(step).0[..CHECK] == check[..CHECK] {
        true => Found::Step(step),
        false => Found::Other,
    }
}

/// How long a step is, by its head; `None` when the head is invalid.
fn length_of(head: [u8; HEAD]) -> Option<usize> {
    let head = u64::from_be_bytes(head);
    let (complement, length) = ((head >> 32) as u32, head as u32);
    (complement == !length).then_some(length as usize)
}

/// Whether a whole step begins anywhere in these bytes: then what is wrong before it is none that a power cut tore. Too
/// many heads that lead to none count as one, since to forget what was cosigned is worse than not to start.
fn has_step(bytes: &[u8]) -> bool {
    let mut left = SEARCHED_BYTES;
    for at in 0..bytes.len() {
        let Some((head, rest)) = bytes[at..].split_first_chunk::<HEAD>() else {
            break;
        };
        let fits = |length: &usize| length + CHECK <= rest.len();
        let Some(length) = length_of(*head).filter(fits) else {
            continue;
        };
        let found = look(&bytes[at..]);
        if length > left || matches!(found, Found::Step(step) if read_step(step).is_some()) {
            return true;
        }
        left -= length;
    }
    false
}

/// Whether a sector from `start` on was never written, which reads as zeros: what a power cut leaves of the last step,
/// and bit rot does not.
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

    /// A disk that is full has taken half of a step: the next one takes its place, not one behind it.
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

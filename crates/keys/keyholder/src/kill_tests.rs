//! Crash tests for an approver's disk writes: destroying keys, keeping capsules, storing
//! re-supplied session parts, storing the followed log, and changing the master key.
//!
//! A step is a system call that opens or changes a file. A child process does the work, and strace
//! sends it SIGKILL in place of its n-th call of one kind. This is repeated for every kind and for
//! n = 1, 2, .. until the child finishes. The tests thus see the state before and after each
//! change, as a restart would. That state must be consistent, and repeating the work must give the
//! same result as an uninterrupted run.
//!
//! Power cuts, which also lose unsynced data, are not tested here.

use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::process::ExitStatusExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use bailiwick_daemon::files;
use bailiwick_envelope::certificate::kid;
use bailiwick_envelope::hold::{Capsule, CapsulePlace};
use bailiwick_envelope::schedule::DAY;
use bailiwick_release_checks::{DraftKeys, LogFollower};
use bailiwick_threshold::HoldKey;
use bailiwick_types::limits::REQUEST_LIFETIME;
use bailiwick_types::{Digest, HoldId, KeyId, Role, SessionId, ShardId, Slot, Timestamp};
use tempfile::TempDir;

use super::follow::log_store_tests::{ORIGIN, fold_and_store_step, leaves};
use super::keys::keystore::Keystore;
use super::keys::keystore_tests::{certificate, france, held_periods, opens_documents};
use super::succession::parts::tests::sample_supplied_part;
use crate::wrapping::change_tests::Approver;
use crate::wrapping::{MasterSource, change};

/// The environment variable that passes the folder to the child process.
const FOLDER: &str = "BAILIWICK_KILLED_IN";
/// The number of dummy calls that the working thread makes first, of the kinds that the test
/// program's other threads also make. strace counts calls per thread and kind, so only the working
/// thread reaches a higher count.
const MARKS: u32 = 64;
/// Every kind of step, as strace names it, with the number of dummy calls to skip. The patterns
/// cover variants such as `rename` and `renameat`, which differ between machines.
const CALLS: [(&str, u32); 8] = [
    ("openat", MARKS),
    ("write", MARKS),
    ("ftruncate", 0),
    ("fsync", 0),
    ("fdatasync", 0),
    ("/^rename", 0),
    ("/^mkdir", 0),
    ("/^unlink", 0),
];
/// An upper bound on the number of steps of one kind in any scenario.
const MOST_STEPS: u32 = 200;
const SIGKILL: i32 = 9;

/// A scenario: one piece of disk work to interrupt at every step.
struct Scenario {
    /// The name of the test, which the child process runs too.
    test: &'static str,
    /// Whether the keys are stored wrapped. The scenario runs once for each value.
    wrapped: &'static [bool],
    prepare: fn(&Keystore),
    /// The work that is interrupted and then repeated.
    work: fn(&Keystore),
    /// Returns how many parts of the work a restarted approver finds done. It panics on a half-done
    /// part.
    progress: fn(&Keystore) -> usize,
    /// The total number of parts of the work.
    parts: usize,
}

impl Scenario {
    fn run_scenario(&self) {
        if let Some(folder) = std::env::var_os(FOLDER) {
            for _ in 0..MARKS {
                std::fs::write("/dev/null", [0]).expect("a mark");
            }
            (self.work)(&open(Path::new(&folder)));
            return;
        }

        for is_wrapped in self.wrapped {
            let undisturbed = self.prepare_folder(*is_wrapped);
            (self.work)(&open(undisturbed.path()));
            assert_eq!((self.progress)(&open(undisturbed.path())), self.parts);

            let left = file_lengths(undisturbed.path());
            let mut seen = BTreeSet::new();
            for call in CALLS {
                let mut steps = 1..MOST_STEPS;
                let interrupted = |step| self.kill_and_repeat(*is_wrapped, (call, step), &left);
                seen.extend(steps.by_ref().map_while(interrupted));
                assert!(!steps.is_empty(), "the work never finishes: {call:?}");
            }

            let all: BTreeSet<usize> = (0..=self.parts).collect();
            assert_eq!(seen, all, "states after kills, wrapped: {is_wrapped}");
        }
    }

    /// Creates and prepares a folder on an in-memory file system. The writes of a killed process
    /// survive without a real disk.
    fn prepare_folder(&self, is_wrapped: bool) -> TempDir {
        let folder = tempfile::tempdir_in("/dev/shm").expect("a folder");
        if is_wrapped {
            files::write_secret(&master_key_path(folder.path()), &[2; 32]).expect("written");
        }
        (self.prepare)(&open(folder.path()));
        folder
    }

    /// Kills the work at one step, restarts, and repeats the work. Returns the progress that the
    /// restart found, or `None` if the work finished before that step.
    fn kill_and_repeat(
        &self,
        is_wrapped: bool,
        kill_point: ((&str, u32), u32),
        left: &BTreeMap<PathBuf, u64>,
    ) -> Option<usize> {
        let folder = self.prepare_folder(is_wrapped);
        let killed = is_killed(self.test, folder.path(), kill_point);
        let progress = (self.progress)(&open(folder.path()));
        if killed {
            (self.work)(&open(folder.path()));
        }
        let later_progress = (self.progress)(&open(folder.path()));
        assert_eq!(
            later_progress, self.parts,
            "{kill_point:?}, wrapped: {is_wrapped}"
        );
        let files = file_lengths(folder.path());
        assert_eq!(files, *left, "{kill_point:?}, wrapped: {is_wrapped}");
        killed.then_some(progress)
    }
}

fn master_key_path(folder: &Path) -> PathBuf {
    folder.join("master.key")
}

/// Opens the key store, as an approver does when it starts.
fn open(folder: &Path) -> Keystore {
    let master = master_key_path(folder);
    let source = master.exists().then_some(MasterSource::KeyFile(master));
    Keystore::open(&folder.join("data"), source.as_ref()).expect("opens")
}

/// Runs a test in a child process, and returns whether it was killed at the given system call.
fn is_killed(test: &str, folder: &Path, ((call, marks), step): ((&str, u32), u32)) -> bool {
    let trace = format!("trace={call}");
    let kill = format!("inject={call}:signal=SIGKILL:when={}", marks + step);
    let output = Command::new("strace")
        .args(["-f", "-qq", "-o", "/dev/null", "-e", &trace, "-e", &kill])
        .arg(std::env::current_exe().expect("this program"))
        .args(["--exact", &format!("kill_tests::{test}")])
        .env(FOLDER, folder)
        .output()
        .expect("apt-get install strace");

    // strace exits in the same way as the program that it runs.
    if output.status.signal() == Some(SIGKILL) {
        return true;
    }

    let printed = [&output.stdout[..], &output.stderr[..]].concat();
    let printed = String::from_utf8_lossy(&printed);
    assert!(printed.contains("1 passed"), "{printed}");
    false
}

/// Returns the length of every file under a folder.
fn file_lengths(folder: &Path) -> BTreeMap<PathBuf, u64> {
    let mut lengths = BTreeMap::new();
    let mut folders = vec![folder.to_owned()];
    while let Some(next) = folders.pop() {
        for entry in std::fs::read_dir(next).expect("a folder") {
            let entry = entry.expect("an entry");
            let path = entry.path();
            let metadata = entry.metadata().expect("a file");
            if metadata.is_dir() {
                folders.push(path);
            } else {
                let name = path.strip_prefix(folder).expect("it is below");
                lengths.insert(name.to_owned(), metadata.len());
            }
        }
    }

    lengths
}

const SEED: [u8; 32] = [7; 32];
const PERIOD: KeyId = KeyId([2; 32]);
const OTHER_PERIOD: KeyId = KeyId([3; 32]);
const HOLD: HoldId = HoldId([1; 32]);
/// Two pages of re-supplied sessions.
const PAGES: [[u32; 2]; 2] = [[1, 2], [3, 4]];

/// Appends the pages of re-supplied parts that are still missing, as a successor does.
fn append_missing_pages(store: &Keystore, period: KeyId) {
    let shard = ShardId::home(france());
    let mut file = store.open_parts(shard, period).expect("opens");
    for page in PAGES {
        if file.last() < page[0] {
            store
                .append_parts(shard, period, &mut file, &page.map(sample_supplied_part))
                .expect("kept");
        }
    }
}

/// Returns the number of stored pages of re-supplied parts, and asserts that none is incomplete.
fn stored_page_count(store: &Keystore, period: KeyId) -> usize {
    let shard = ShardId::home(france());
    let all = PAGES.as_flattened();
    let sessions: Vec<SessionId> = all
        .iter()
        .map(|number| sample_supplied_part(*number).sid)
        .collect();
    let parts = store
        .find_supplied_parts(shard, period, &sessions)
        .expect("read");

    let last = store.open_parts(shard, period).expect("opens").last();
    let whole: BTreeMap<_, _> = all
        .iter()
        .filter(|number| **number <= last)
        .map(|number| sample_supplied_part(*number))
        .map(|part| (part.sid, part.part))
        .collect();
    assert_eq!(parts, whole);
    assert_eq!(parts.len() % 2, 0, "half a page");
    parts.len() / 2
}

/// After a crash, the first period's key is either intact or gone. The certificate's other keys are
/// unchanged.
#[test]
fn a_key_is_there_or_destroyed() {
    fn period() -> KeyId {
        kid(&certificate().body.id(), 0)
    }

    let story = Scenario {
        test: "a_key_is_there_or_destroyed",
        wrapped: &[false, true],
        prepare: |store| {
            let keys = DraftKeys::from_bytes(&[SEED; 3].concat()).expect("three keys");
            store.keep_certificate(&certificate(), &keys).expect("kept");
            append_missing_pages(store, period());
        },
        work: |store| {
            store
                .destroy_period_key(france(), period())
                .expect("destroyed");
            let mut parts = std::fs::read_dir(store.data.join("FR/parts")).expect("a folder");
            assert!(parts.next().is_none(), "parts go with their key");
        },
        progress: |store| {
            let is_destroyed = match held_periods(store).expect("loads").as_slice() {
                [0, 1] => false,
                [1] => true,
                other => panic!("keys of periods {other:?}"),
            };

            let files = file_lengths(&store.data);
            let mut ends = files.keys().filter_map(|path| path.extension());
            assert!(!ends.any(|end| end == "gone"), "a wrapping key is left");

            if store.wrapping.is_none() {
                let name = format!("FR/{}.keys", certificate().body.id());
                let seeds = std::fs::read(store.data.join(name)).expect("read");
                let first = if is_destroyed { [0; 32] } else { SEED };
                assert_eq!(seeds, [SEED, first, SEED].concat());
            }

            usize::from(is_destroyed)
        },
        parts: 1,
    };
    story.run_scenario();
}

/// The key that decrypts orders is destroyed once none of those orders can lead to a release. After
/// a crash it is either intact or gone, and the periods' keys are unchanged.
#[test]
fn a_key_to_orders_is_there_or_destroyed() {
    let story = Scenario {
        test: "a_key_to_orders_is_there_or_destroyed",
        wrapped: &[false, true],
        prepare: |store| {
            let keys = DraftKeys::from_bytes(&[SEED; 3].concat()).expect("three keys");
            store.keep_certificate(&certificate(), &keys).expect("kept");
            let until = certificate().body.not_after.plus(REQUEST_LIFETIME);
            store
                .destroy_documents(france(), Timestamp(until.0 - 1), |_| {
                    panic!("an order may be open");
                })
                .expect("looked at");
        },
        work: |store| {
            let until = certificate().body.not_after.plus(REQUEST_LIFETIME);
            let mut destroyed = Vec::new();
            store
                .destroy_documents(france(), until, |id| destroyed.push(id))
                .expect("destroyed");

            // The callback runs even if the key was already off the disk, because a process that
            // continued after a failure still has it in memory.
            assert_eq!(destroyed, [certificate().body.id()]);
        },
        progress: |store| {
            assert_eq!(held_periods(store).expect("loads"), [0, 1]);
            usize::from(!opens_documents(store, &SEED))
        },
        parts: 1,
    };
    story.run_scenario();
}

/// The one-day delay survives restarts of the approver. An approver that restarts constantly still
/// destroys the key in the end.
#[test]
fn a_jump_of_the_clocks_destroys_no_key_to_orders_for_a_day() {
    let folder = tempfile::tempdir().expect("a folder");
    let started = || Keystore::open(folder.path(), None).expect("opens");
    let keys = DraftKeys::from_bytes(&[SEED; 3].concat()).expect("three keys");
    started()
        .keep_certificate(&certificate(), &keys)
        .expect("kept");

    let is_kept_at = |log_time| {
        let store = started();
        store
            .destroy_settled_documents(france(), log_time, |_| {})
            .expect("looked at");
        opens_documents(&store, &SEED)
    };

    let before = certificate().body.not_after;
    let jumped = before.plus(DAY * 500);
    for log_time in [before, jumped, jumped, jumped.plus(DAY / 2)] {
        assert!(is_kept_at(log_time), "{log_time}");
    }

    // A damaged `orders.time` file delays the destruction by a day, but does not prevent it.
    let note = folder.path().join("FR/orders.time");
    assert!(note.exists());

    std::fs::write(note, b"x").expect("damaged");
    assert!(is_kept_at(jumped.plus(DAY)));
    assert!(!is_kept_at(jumped.plus(DAY * 2)));
}

/// Returns capsules that are large enough for wiping them to take several writes. They contain the
/// hold's key, so that a test can tell which key they were made with.
fn capsules(period: KeyId, key: &HoldKey) -> Vec<Capsule> {
    let capsule = |record: u8| Capsule {
        place: CapsulePlace {
            hold: HOLD,
            kid: period,
            role: Role::Workflow,
            slot: Slot::new(1).expect("a slot"),
            x: Digest([record; 32]),
        },
        sealed: key.to_bytes().repeat(200),
    };
    (0..3).map(capsule).collect()
}

fn store_capsules(store: &Keystore, period: KeyId) {
    let key = store.new_hold_key(france(), HOLD).expect("a key");
    store
        .keep_capsules(france(), (HOLD, period), &capsules(period, &key))
        .expect("kept");
}

/// Destroys any capsules of a key period that a restarted approver finds.
fn destroy_capsules(store: &Keystore, period: KeyId) {
    for place in store.list_stored_capsules(france()).expect("listed") {
        if place == (HOLD, period) {
            store.destroy_capsules(france(), place).expect("destroyed");
        }
    }
}

/// Returns whether a release could use a period's capsules. Asserts that they are complete, and
/// stored with the key that they were made with.
fn is_kept(store: &Keystore, period: KeyId) -> bool {
    held_periods(store).expect("loads");
    let key = store.hold_key(france(), HOLD).expect("a whole key or none");
    let stored = store
        .read_capsules(france(), (HOLD, period))
        .expect("whole capsules or none");
    let (Some(key), Some(stored)) = (key, stored) else {
        return false;
    };
    assert_eq!(stored, capsules(period, &key));
    true
}

#[test]
fn capsules_are_kept_or_absent() {
    let story = Scenario {
        test: "capsules_are_kept_or_absent",
        wrapped: &[false, true],
        prepare: |_| {},
        work: |store| store_capsules(store, PERIOD),
        progress: |store| usize::from(is_kept(store, PERIOD)),
        parts: 1,
    };
    story.run_scenario();
}

/// The hold's key is destroyed together with its last capsules.
#[test]
fn a_hold_stands_or_is_destroyed() {
    let story = Scenario {
        test: "a_hold_stands_or_is_destroyed",
        wrapped: &[false, true],
        prepare: |store| store_capsules(store, PERIOD),
        work: |store| destroy_capsules(store, PERIOD),
        progress: |store| usize::from(!is_kept(store, PERIOD)),
        parts: 1,
    };
    story.run_scenario();
}

/// The hold's key must remain for its other period. Wrapping makes no difference here.
#[test]
fn capsules_of_one_period_are_there_or_destroyed() {
    let story = Scenario {
        test: "capsules_of_one_period_are_there_or_destroyed",
        wrapped: &[false],
        prepare: |store| {
            store_capsules(store, PERIOD);
            store_capsules(store, OTHER_PERIOD);
        },
        work: |store| destroy_capsules(store, PERIOD),
        progress: |store| {
            assert!(is_kept(store, OTHER_PERIOD));
            usize::from(!is_kept(store, PERIOD))
        },
        parts: 1,
    };
    story.run_scenario();
}

/// A hold may end while its capsules are being written. The unfinished file is found, and destroyed
/// with the key.
#[test]
fn capsules_that_were_never_in_place_are_destroyed() {
    let folder = tempfile::tempdir().expect("a folder");
    let store = open(folder.path());
    store_capsules(&store, PERIOD);
    let name = format!("FR/holds/{}.{}", Digest(HOLD.0), Digest(PERIOD.0));
    let path = store.data.join(name);
    std::fs::rename(&path, path.with_added_extension("new")).expect("not in place");
    assert!(!is_kept(&store, PERIOD));
    destroy_capsules(&store, PERIOD);
    assert_eq!(file_lengths(folder.path()), BTreeMap::new());
}

#[test]
fn parts_are_there_by_whole_pages() {
    let story = Scenario {
        test: "parts_are_there_by_whole_pages",
        wrapped: &[false],
        prepare: |_| {},
        work: |store| append_missing_pages(store, PERIOD),
        progress: |store| stored_page_count(store, PERIOD),
        parts: 2,
    };
    story.run_scenario();
}

/// Re-supplied parts are also stored in whole pages after a power cut has torn the first page.
/// Cutting off the torn end is a separate step.
#[test]
fn parts_go_on_behind_a_torn_end() {
    let story = Scenario {
        test: "parts_go_on_behind_a_torn_end",
        wrapped: &[false],
        prepare: |store| {
            let folder = store.data.join("FR/parts");
            std::fs::create_dir_all(&folder).expect("a folder");
            let torn = folder.join(format!("{PERIOD}-0"));
            std::fs::write(torn, [0, 0, 4]).expect("written");
        },
        work: |store| append_missing_pages(store, PERIOD),
        progress: |store| stored_page_count(store, PERIOD),
        parts: 2,
    };
    story.run_scenario();
}

/// The log sizes at which the steps of the followed log end.
const ENDS: [usize; 3] = [2, 4, 6];

fn load_follower(store: &Keystore) -> LogFollower {
    store
        .load_follower(france(), ORIGIN)
        .expect("a whole state, and whole steps")
}

/// After a crash, the followed log is at the end of one of its steps. The first step and the final
/// write replace the whole state.
#[test]
fn a_followed_log_is_at_the_end_of_a_step() {
    let story = Scenario {
        test: "a_followed_log_is_at_the_end_of_a_step",
        wrapped: &[false],
        prepare: |_| {},
        work: |store| {
            let log = leaves(6, "");
            let mut follower = load_follower(store);
            for end in ENDS {
                if follower.size() < end as u64 {
                    follower = fold_and_store_step(store, &follower, &log, end);
                }
            }

            store.save_follower(france(), &follower).expect("persisted");
        },
        progress: |store| {
            let size = load_follower(store).size() as usize;
            assert!(size == 0 || ENDS.contains(&size), "{size} leaves");
            ENDS.iter().filter(|end| **end <= size).count()
        },
        parts: 3,
    };
    story.run_scenario();
}

/// After a crash, exactly one of the two master keys opens all private keys. Repeating the change
/// leaves nothing that the old one opens.
#[test]
fn a_change_of_the_master_key_loses_no_key() {
    const TEST: &str = "a_change_of_the_master_key_loses_no_key";
    if let Some(folder) = std::env::var_os(FOLDER) {
        for _ in 0..MARKS {
            std::fs::write("/dev/null", [0]).expect("a mark");
        }
        Approver::at(Path::new(&folder)).change_key();
        return;
    }

    let mut seen = BTreeSet::new();
    for call in CALLS {
        let is_finished = (1..MOST_STEPS).any(|step| {
            let folder = tempfile::tempdir_in("/dev/shm").expect("a folder");
            let approver = Approver::at(folder.path());
            let (before, old_master) = approver.fill();
            let killed = is_killed(TEST, folder.path(), (call, step));
            let opened = [&approver.old, &approver.new].map(|source| approver.secrets(source));
            let is_new = opened[1].is_some();
            let found: Vec<_> = opened.into_iter().flatten().collect();
            assert_eq!(found, std::slice::from_ref(&before), "{call:?} {step}");

            seen.insert((is_new, change::is_unfinished(&approver.data).expect("read")));
            approver.change_key();
            approver.assert_changed(&before, &old_master);
            !killed
        });
        assert!(is_finished, "the work never finishes: {call:?}");
    }

    assert_eq!(seen, [(false, false), (true, true), (true, false)].into());
}

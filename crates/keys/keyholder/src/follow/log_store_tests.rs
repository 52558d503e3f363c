//! Tests that, after any interruption, reading a followed log gives either the state stored last or
//! a disk error. It must never give an earlier state, from which the approver could cosign a fork.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};

use bailiwick_envelope::closing::PeriodClosed;
use bailiwick_envelope::erasure::EraseIntent;
use bailiwick_envelope::hold::CapsuleStatement;
use bailiwick_envelope::index::PeriodIndex;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::order_ending::OrderEnding;
use bailiwick_envelope::schedule::DAY;
use bailiwick_envelope::second_look::{LookAction, SecondLook, SecondLookStatement};
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::{IdentityKey, SigningKey, sha256};
use bailiwick_release_checks::{
    CaseHistory, ForkEvidence, KeyLifecycle, LeafPlace, LogFacts, LogFollower, LoggedCapsules,
    OrderHistory, PartitionFacts,
};
use bailiwick_tlog::{Checkpoint, Hash, MerkleTree, SignedCheckpoint, leaf_hash, sign_checkpoint};
use bailiwick_types::{
    Category, Digest, HoldId, KeyId, Minute, Name, RequestId, Role, Slot, Timestamp, codec,
};
use tempfile::TempDir;

use super::log_store::{decode_former, read_followed};
use crate::keys::keystore::{Keystore, KeystoreError};
use crate::keys::keystore_tests::france;

pub(crate) const ORIGIN: &str = "bailiwick.example/FR";
const SECTOR_BYTES: usize = 512;

/// Returns the first `count` leaves of a sample log. Most are recalls with the given reason. The
/// others include the closing of a key period and a second look.
pub(crate) fn leaves(count: u32, reason: &str) -> Vec<OpenedLeaf> {
    let content = |number: u32| match number {
        0 => LeafContent::Genesis {
            origin: ORIGIN.to_owned(),
        },
        5 => LeafContent::PeriodClosed(PeriodClosed {
            kid: KeyId([5; 32]),
            holds: Vec::new(),
            others: 1,
        }),
        7 => LeafContent::PeriodIndex(PeriodIndex {
            kid: KeyId([7; 32]),
            category: Category::Ip,
            from: Minute(1),
            to: Minute(2),
            until: Timestamp(9),
            records: 3,
            depth: 0,
            root: Digest([7; 32]),
        }),
        9 => {
            let look = SecondLookStatement {
                request: RequestId([9; 32]),
                role: Role::Workflow,
                slot: Slot::new(1).expect("a slot"),
                decision: Digest([9; 32]),
                action: LookAction::TakeBack,
                at: Timestamp(9),
            };
            let look = SecondLook::sign(look, &SigningKey::from_bytes(&[9; 32]));
            LeafContent::SecondLook(Box::new(look))
        }
        11 => {
            let by = "desk".parse().expect("a name");
            let order = OrderEnding::subject(Digest([11; 32]));
            LeafContent::OrderEnding(Box::new(OrderEnding {
                statement: CaseStatement::unsigned(order, Stated::Withdrawn, by, Timestamp(11)),
                case: Some(Digest([12; 32])),
                clerk: None,
            }))
        }
        _ => LeafContent::Recall {
            request: RequestId(sha256(&number.to_be_bytes()).0),
            reason: reason.to_owned(),
            by: "clerk".parse().expect("a name"),
        },
    };

    let leaf = |number| {
        let at = Timestamp(u64::from(number));
        OpenedLeaf::new(at, content(number), &[7; 32], number)
    };
    (0..count).map(leaf).collect()
}

fn signed_checkpoint(leaves: &[OpenedLeaf]) -> SignedCheckpoint {
    let tree: MerkleTree = leaves.iter().map(|leaf| leaf_hash(&leaf.data())).collect();
    let checkpoint = Checkpoint::new(ORIGIN, tree.len(), tree.root()).expect("a checkpoint");
    let voter =
        sign_checkpoint("vault-1", &SigningKey::from_bytes(&[7; 32]), &checkpoint).expect("signed");
    SignedCheckpoint::new(checkpoint, voter).expect("a note")
}

/// Folds the log up to its first `end` leaves and stores the step, as a real follower does.
pub(crate) fn fold_and_store_step(
    store: &Keystore,
    follower: &LogFollower,
    log: &[OpenedLeaf],
    end: usize,
) -> LogFollower {
    let fresh = &log[follower.size() as usize..end];
    let next = follower
        .clone()
        .replay(
            fresh,
            &signed_checkpoint(&log[..end]),
            bailiwick_daemon::clock::now(),
        )
        .expect("it follows");
    store
        .persist_step(france(), &next, fresh)
        .expect("persisted");
    next
}

/// An approver's data folder, on an in-memory file system.
struct Member(TempDir);

impl Member {
    fn new() -> Self {
        Self(tempfile::tempdir_in("/dev/shm").expect("a folder"))
    }

    /// Opens the key store, as an approver does when it starts.
    fn start(&self) -> Keystore {
        Keystore::open(self.0.path(), None).expect("opens")
    }

    fn state_path(&self) -> PathBuf {
        self.0.path().join("FR/log")
    }

    fn steps_path(&self) -> PathBuf {
        self.0.path().join("FR/log.steps")
    }

    /// Reads the followed log from the folder, as a separate process would.
    fn load_follower(&self) -> Result<LogFollower, KeystoreError> {
        read_followed(&self.0.path().join("FR")).map(|loaded| loaded.expect("a followed log"))
    }

    fn is_damaged(&self) -> bool {
        matches!(self.load_follower(), Err(KeystoreError::Damaged { .. }))
    }
}

fn read(path: &Path) -> Vec<u8> {
    std::fs::read(path).expect("read")
}

/// Writes a new file, which has no checksum, as an earlier release does.
fn write(path: &Path, bytes: &[u8]) {
    bailiwick_daemon::files::optional(std::fs::remove_file(path)).expect("removed");
    std::fs::write(path, bytes).expect("written");
}

/// Every step is read back as it was stored, and the whole state is rewritten once per megabyte of
/// steps.
#[test]
fn steps_go_on_from_a_whole_state() {
    let member = Member::new();
    let log = leaves(1501, &"r".repeat(1000));
    let store = member.start();
    let mut follower = LogFollower::new(ORIGIN);

    let mut replaced = 0;
    for end in (1..=log.len()).step_by(100) {
        follower = fold_and_store_step(&store, &follower, &log, end);
        assert_eq!(member.load_follower().expect("whole"), follower);
        replaced += usize::from(read(&member.steps_path()).is_empty());
    }

    assert_eq!(replaced, 2, "by the first step, and in between");

    // A new checkpoint without new leaves is also a step.
    follower = fold_and_store_step(&store, &follower, &log, log.len());
    assert_eq!(member.load_follower().expect("whole"), follower);

    let reopened = member
        .start()
        .load_follower(france(), ORIGIN)
        .expect("loaded");
    assert_eq!(reopened, follower);
}

/// Stores four steps. Returns the data folder, the state before the last step, and the offset of
/// the last step in the steps file.
fn four_steps(log: &[OpenedLeaf]) -> (Member, LogFollower, usize) {
    let member = Member::new();
    let store = member.start();
    let mut before = LogFollower::new(ORIGIN);
    for end in [2, 4, 6] {
        before = fold_and_store_step(&store, &before, log, end);
    }
    let begin = read(&member.steps_path()).len();
    fold_and_store_step(&store, &before, log, 8);
    (member, before, begin)
}

/// A last step torn by a power cut was never cosigned. It is ignored, and can be stored again.
#[test]
fn torn_last_step_is_ignored() {
    let log = leaves(8, "");
    let (member, before, begin) = four_steps(&log);
    let whole = read(&member.state_path());
    let steps = read(&member.steps_path());
    let last = member.load_follower().expect("whole");
    assert_eq!((before.size(), last.size()), (6, 8));

    for length in begin..steps.len() {
        write(&member.state_path(), &whole);
        write(&member.steps_path(), &steps[..length]);
        let store = member.start();
        let loaded = store.load_follower(france(), ORIGIN).expect("whole steps");
        assert_eq!(loaded, before, "{length} bytes");
        assert_eq!(fold_and_store_step(&store, &loaded, &log, 8), last);
        assert_eq!(
            member.load_follower().expect("whole"),
            last,
            "{length} bytes"
        );
    }

    // An unwritten sector reads as zeros, even if later sectors were written.
    write(&member.state_path(), &whole);
    for sector in (0..steps.len()).step_by(SECTOR_BYTES) {
        let end = steps.len().min(sector + SECTOR_BYTES);
        if end > begin {
            let mut torn = steps.clone();
            torn[sector.max(begin)..end].fill(0);
            write(&member.steps_path(), &torn);
            assert_eq!(
                member.load_follower().expect("whole steps"),
                before,
                "{sector}"
            );
        }
    }
}

/// A flipped bit anywhere is reported as damage. Treating it as a torn step would make the approver
/// forget a checkpoint that it cosigned.
#[test]
fn a_flipped_bit_is_damage() {
    let (member, ..) = four_steps(&leaves(8, ""));
    let steps = read(&member.steps_path());
    for offset in 0..steps.len() {
        let mut rotten = steps.clone();
        rotten[offset] ^= 1 << (offset % 8);
        write(&member.steps_path(), &rotten);
        assert!(member.is_damaged(), "byte {offset}");
    }

    write(&member.steps_path(), &[]);
    let state = read(&member.state_path());
    for offset in 0..state.len() {
        let mut rotten = state.clone();
        rotten[offset] ^= 1 << (offset % 8);
        std::fs::write(member.state_path(), &rotten).expect("written");
        assert!(
            member.load_follower().is_err(),
            "byte {offset} of the state"
        );
    }
}

/// Zeros followed by a complete step are damage, because the lost step had been cosigned. A steps
/// file without its whole state is also damage, and not an empty log.
#[test]
fn a_hole_before_a_whole_step_is_damage() {
    let (member, _, last) = four_steps(&leaves(8, &"r".repeat(600)));
    let steps = read(&member.steps_path());
    assert!(last > 4 * SECTOR_BYTES);
    for sector in (0..last).step_by(SECTOR_BYTES) {
        let mut rotten = steps.clone();
        rotten[sector..last.min(sector + SECTOR_BYTES)].fill(0);
        write(&member.steps_path(), &rotten);
        assert!(member.is_damaged(), "{sector}");
    }
    write(&member.steps_path(), &steps);
    assert!(!member.is_damaged());
    std::fs::remove_file(member.state_path()).expect("removed");
    assert!(member.is_damaged());
}

/// A crash between the writes of the two files leaves steps that the whole state already contains,
/// fully or in part. They are skipped. A gap between the whole state and the first step is damage.
#[test]
fn steps_that_the_whole_state_has_are_passed_over() {
    let log = leaves(12, "");
    let (member, before, _) = four_steps(&log);
    let first = read(&member.state_path());
    let steps = read(&member.steps_path());
    let last = member.load_follower().expect("whole");

    let store = member.start();
    let next = fold_and_store_step(&store, &last, &log, 10);
    assert!(
        read(&member.steps_path()).is_empty(),
        "a process begins anew"
    );

    write(&member.steps_path(), &steps);
    assert_eq!(member.load_follower().expect("whole"), next);
    let store = member.start();
    let loaded = store.load_follower(france(), ORIGIN).expect("whole");
    let next = fold_and_store_step(&store, &loaded, &log, 11);
    let next = fold_and_store_step(&store, &next, &log, 12);
    assert_eq!(member.load_follower().expect("whole"), next);
    assert!(!next.second_looks().is_empty());

    let later = read(&member.steps_path());
    write(&member.state_path(), &first);
    assert!(!later.is_empty() && member.is_damaged());

    // The last step failed but stayed in the file, and a shorter one was then stored as the whole
    // state.
    fold_and_store_step(&member.start(), &before, &log, 7);
    write(&member.steps_path(), &steps);

    let loaded = member.load_follower().expect("whole");
    assert_eq!((loaded.size(), loaded.root()), (8, last.root()));

    // The whole state now belongs to a new log that continues this one.
    let empty_follower = LogFollower::new("bailiwick.example/FR/2");
    member
        .start()
        .save_follower(france(), &empty_follower)
        .expect("persisted");
    write(&member.steps_path(), &steps);
    assert_eq!(member.load_follower().expect("whole"), empty_follower);
}

/// A reader that runs alongside the approver sees at least the state that was stored when it began
/// to read.
#[test]
fn concurrent_reader_never_sees_an_older_state() {
    let member = Member::new();
    let log = leaves(200, "");
    let store = member.start();
    let first = fold_and_store_step(&store, &LogFollower::new(ORIGIN), &log, 1);

    let persisted = AtomicU64::new(1);
    let follow = || {
        let mut follower = first;
        for end in 2..=log.len() {
            if end % 5 == 0 {
                store.save_follower(france(), &follower).expect("persisted");
            }
            follower = fold_and_store_step(&store, &follower, &log, end);
            persisted.store(follower.size(), Ordering::SeqCst);
        }
    };

    std::thread::scope(|scope| {
        let approver = scope.spawn(follow);
        while !approver.is_finished() {
            let least = persisted.load(Ordering::SeqCst);
            let loaded = member.load_follower().expect("whole");
            assert!(loaded.size() >= least, "{} of {least}", loaded.size());
        }
    });
}

/// An approver recognises its own erase intent in a step that is read back, so a key that it
/// destroyed does not come back.
#[test]
fn own_erase_intent_is_recognised_in_steps() {
    let member = Member::new();
    let kid = KeyId([2; 32]);
    let key = SigningKey::from_bytes(&[1; 32]);
    let slot = Slot::new(1).expect("a slot");
    let intent = EraseIntent::sign(kid, Role::Workflow, slot, Timestamp(0), &key);
    let mut log = leaves(2, "");
    let intent = LeafContent::EraseIntent(intent);
    log.push(OpenedLeaf::new(Timestamp(2), intent, &[7; 32], 2));
    let store = member.start();
    let blank = LogFollower::new(ORIGIN);
    let follower = fold_and_store_step(&store, &blank.with_member(IdentityKey::of(&key)), &log, 2);
    fold_and_store_step(&store, &follower, &log, 3);
    assert!(!read(&member.steps_path()).is_empty());
    let loaded = member.load_follower().expect("whole");
    assert!(loaded.key_lifecycle().has_announced(kid));
}

/// After a fork, the log is folded again from its first leaf, and must lead to the tree that both
/// committees cosigned. That tree survives in both files. Steps from before the reset are skipped
/// if the process dies between the two writes.
#[test]
fn a_forked_log_is_folded_anew() {
    let member = Member::new();
    let log = leaves(8, "");
    let store = member.start();
    let two = fold_and_store_step(&store, &LogFollower::new(ORIGIN), &log, 2);
    let agreed = Some((2, two.root()));
    let four = fold_and_store_step(&store, &two.with_agreed(agreed), &log, 4);
    assert_eq!(member.load_follower().expect("whole"), four);

    let steps = read(&member.steps_path());
    assert!(!steps.is_empty());

    let evidence = ForkEvidence {
        offered: signed_checkpoint(&log[..3]),
        folded: None,
        others: Vec::new(),
    };
    store.keep_fork(france(), &evidence).expect("kept");
    assert!(member.start().has_forked(france()));

    let empty_follower = four.restarted();
    store
        .save_reset_follower(france(), &empty_follower)
        .expect("persisted");
    assert!(!store.has_forked(france()));

    for left in [&[][..], &steps[..]] {
        write(&member.steps_path(), left);
        let loaded = member.load_follower().expect("whole");
        assert_eq!((loaded.agreed(), &loaded), (agreed, &empty_follower));
    }

    let loaded = member
        .start()
        .load_follower(france(), ORIGIN)
        .expect("loaded");
    let six = fold_and_store_step(&member.start(), &loaded, &log, 6);
    assert_eq!(member.load_follower().expect("whole"), six);
}

/// Builds a value from its serialised form, for types that otherwise only folding a log can create.
fn from_serialised<T: serde::de::DeserializeOwned>(form: &impl serde::Serialize) -> T {
    let bytes = codec::encode(form).expect("encoded");
    codec::decode(&bytes).expect("its form")
}

/// This build reads every whole-state format of earlier builds. Earlier builds refuse the current
/// format, because without its steps they would forget cosigned checkpoints.
#[test]
fn earlier_forms_are_read_and_earlier_builds_refuse_this_one() {
    let member = Member::new();
    let log = leaves(8, "");
    let plain = fold_and_store_step(&member.start(), &LogFollower::new(ORIGIN), &log, 2);

    let none: BTreeMap<u16, u16> = BTreeMap::new();
    let partitions: PartitionFacts = from_serialised(&(Some((2_u16, 1_u64)), &none, &none));
    let cases: BTreeMap<RequestId, CaseHistory> = BTreeMap::new();
    let paris: Name = "tribunal-paris".parse().expect("a name");
    let order_history: OrderHistory =
        from_serialised(&(cases, BTreeMap::from([(paris, Digest([3; 32]))])));
    let mut lifecycle =
        KeyLifecycle::for_member(IdentityKey::of(&SigningKey::from_bytes(&[1; 32])));
    lifecycle.fold(&log[5]);

    let statements: BTreeMap<KeyId, Vec<CapsuleStatement>> = BTreeMap::new();
    let own_capsules = BTreeSet::from([(KeyId([5; 32]), HoldId([2; 32]))]);
    let capsules: LoggedCapsules = from_serialised(&(statements, own_capsules));

    let of_partitions = plain.clone().with_partitions(partitions.clone());
    let of_orders = of_partitions
        .clone()
        .with_order_history(order_history.clone());
    let of_keys = of_orders.clone().with_key_lifecycle(lifecycle.clone());
    let with_capsules = lifecycle.clone().with_capsules(capsules.clone());
    let of_capsules = of_orders.clone().with_key_lifecycle(with_capsules);

    let forms = [
        codec::encode_file(&plain),
        codec::encode_file(&(&plain, &partitions)),
        codec::encode_file(&(&plain, &partitions, &order_history)),
        codec::encode_file(&(&plain, &partitions, &order_history, &lifecycle)),
        codec::encode_file(&(&plain, &partitions, &order_history, &lifecycle, &capsules)),
    ];

    let followers = [plain, of_partitions, of_orders, of_keys, of_capsules];
    for (form, follower) in forms.into_iter().zip(followers) {
        write(&member.state_path(), &form.expect("encoded"));
        let store = member.start();
        let loaded = store.load_follower(france(), ORIGIN).expect("loaded");
        assert_eq!(loaded, follower);
        let next = fold_and_store_step(&store, &loaded, &log, 4);
        assert_eq!(member.load_follower().expect("whole"), next);
        assert!(decode_former(&read(&member.state_path())).is_none());
    }
}

/// The serialised fields of a `LogFollower`, as a whole state stores them.
type Fields = (
    String,
    u64,
    Vec<Hash>,
    Timestamp,
    LogFacts,
    VecDeque<(u64, Hash)>,
    Option<SignedCheckpoint>,
);

/// Earlier builds never forgot a request, and still counted leaves about it long after it had
/// ended. Their state must load as if this build had followed the same log. Earlier builds refuse a
/// state from which a request was forgotten.
#[test]
fn a_state_that_forgot_nothing_opens_as_one_that_did() {
    let member = Member::new();
    let request = RequestId([1; 32]);
    let origin = ORIGIN.to_owned();
    let contents = [
        (0, LeafContent::Genesis { origin }),
        (0, LeafContent::Request { request }),
        (900, LeafContent::Delivery { request, count: 1 }),
    ];

    let leaf = |(number, (day, content)): (u32, (u32, LeafContent))| {
        OpenedLeaf::new(Timestamp(0).plus(DAY * day), content, &[7; 32], number)
    };
    let log: Vec<OpenedLeaf> = (0..).zip(contents).map(leaf).collect();
    let follower = fold_and_store_step(&member.start(), &LogFollower::new(ORIGIN), &log, log.len());
    assert!(follower.ended().has(request) && follower.facts().request(request).is_none());
    assert!(read(&member.state_path()).starts_with(b"bailiwick log 3\n"));
    assert_eq!(member.load_follower().expect("whole"), follower);

    let place = |position: usize| LeafPlace {
        index: position as u64,
        logged_at: log[position].logged_at,
    };
    let none = Vec::<u8>::new();
    let nothing = None::<u8>;
    let history = (
        Some(place(1)),
        (&none, &none, &none),
        (nothing, nothing),
        Some((1_u32, place(2))),
    );

    let requests = BTreeMap::from([(request, history)]);
    let mut fields: Fields = from_serialised(&follower);
    fields.4 = from_serialised(&(requests, &none, nothing));

    let earlier: LogFollower = from_serialised(&fields);
    assert!(earlier.facts().request(request).is_some());
    let lifecycle = follower.key_lifecycle();
    let others = (follower.partitions(), follower.order_history());
    let state = (&earlier, others, lifecycle, lifecycle.capsules());
    let form = codec::encode_file(&(state, follower.agreed())).expect("encoded");
    let form = [&b"bailiwick log 2\n"[..], &form].concat();
    write(&member.state_path(), &form);
    assert_eq!(member.load_follower().expect("whole"), follower);
}

#[test]
fn the_whole_state_has_a_jurisdictions_growths() {
    let member = Member::new();
    let mut log = leaves(4, "");
    for (leaf, count) in log[1..].iter_mut().zip([1, 4, 9]) {
        leaf.content = LeafContent::Partitions { count };
    }
    let follower = fold_and_store_step(&member.start(), &LogFollower::new(ORIGIN), &log, 4);
    assert_eq!(follower.partitions().count(), 9);
    assert!(read(&member.state_path()).starts_with(b"bailiwick log 4\n"));
    assert_eq!(member.load_follower().expect("whole"), follower);
}

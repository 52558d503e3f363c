//! Simulates three years of an approver's data folder, one day at a time, with daily keys, holds
//! that outlive those keys, answered requests and the log. Expired keys and ended holds must leave
//! nothing that can decrypt, and the folder must grow by a constant amount per day.
//!
//! The decision that a key is due is tested in `crates/records/shard/tests/shard/lapse.rs`.

use std::path::Path;

use bailiwick_daemon::files;
use bailiwick_envelope::SigningKey;
use bailiwick_envelope::certificate::{Period, kid};
use bailiwick_envelope::hold::{Capsule, CapsulePlace};
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::schedule::DAY;
use bailiwick_release_checks::{DraftKeys, LogFollower, MemberKeys, Seat};
use bailiwick_types::limits::REQUEST_LIFETIME;
use bailiwick_types::{Digest, HoldId, KeyId, RequestId, Role, Slot, Timestamp};
use tempfile::TempDir;

use super::keystore::Keystore;
use super::keystore_tests::{certificate, france};
use crate::follow::log_store_tests::{ORIGIN, fold_and_store_step};
use crate::release::ledger::LedgerFile;

const YEAR: u32 = 365;
/// The number of days that one certificate covers.
const CERTIFIED: u32 = 28;
/// The number of days after which a day's key is due.
const KEPT: u32 = 80;
/// A hold covers the records of one day in every `HELD_EVERY`, and keeps them for `HELD` more days.
const HELD_EVERY: u32 = 10;
const HELD: u32 = 30;
/// The size in bytes of a private key's seed.
const SEED: usize = 32;
/// The maximum growth of the folder per day: one ledger entry, one request in the log, and a part
/// of a certificate.
const DAY_BYTES: u64 = 2048;
/// The number of days after its last leaf at which a request is forgotten.
const REMEMBERED: usize = 801;

struct Member {
    folder: TempDir,
    store: Keystore,
    ledger: LedgerFile,
    keys: MemberKeys,
    log: Vec<OpenedLeaf>,
    follower: LogFollower,
    /// The key period of each day.
    kids: Vec<KeyId>,
    /// The expiry time of each certificate.
    ends: Vec<Timestamp>,
}

fn day(number: u32) -> Timestamp {
    Timestamp(0).plus(DAY * number)
}

/// Returns an id that is unique to the given day.
fn id_for_day(number: u32) -> [u8; 32] {
    let mut id = [7; 32];
    id[..4].copy_from_slice(&number.to_be_bytes());
    id
}

fn seat() -> Seat {
    Seat {
        role: Role::Workflow,
        slot: Slot::new(1).expect("a slot"),
    }
}

impl Member {
    fn new() -> Self {
        let folder = tempfile::tempdir_in("/dev/shm").expect("a folder");
        let genesis = LeafContent::Genesis {
            origin: ORIGIN.to_owned(),
        };

        Self {
            store: Keystore::open(folder.path(), None).expect("opens"),
            ledger: LedgerFile::open(folder.path(), france(), ORIGIN, seat()).expect("opens"),
            keys: MemberKeys::new(
                "workflow-1".parse().expect("a name"),
                SigningKey::from_bytes(&[7; 32]),
            ),
            log: vec![OpenedLeaf::new(day(0), genesis, &[7; 32], 0)],
            follower: LogFollower::new(ORIGIN),
            kids: Vec::new(),
            ends: Vec::new(),
            folder,
        }
    }

    /// Generates keys for the coming days, and stores them with their certificate.
    fn certify(&mut self, today: u32) {
        let period = |number: u32| Period {
            not_before: day(number),
            not_after: day(number + 1),
            erase_by: day(number + 1 + KEPT),
        };

        let mut certificate = certificate();
        let body = &mut certificate.body;
        body.periods = (today..today + CERTIFIED).map(period).collect();
        (body.not_before, body.not_after) = (day(today), day(today + CERTIFIED));
        self.ends.push(body.not_after);

        let id = certificate.body.id();
        let draft = Digest(id_for_day(today));
        let seeds = vec![9_u8; SEED * (1 + CERTIFIED as usize)];
        let keys = DraftKeys::from_bytes(&seeds).expect("keys");
        let store = &self.store;
        store.keep_draft(france(), draft, &keys).expect("kept");
        store.name_draft(france(), draft, id).expect("named");
        store.keep_certificate(&certificate, &keys).expect("kept");
        self.kids
            .extend((0..CERTIFIED as u16).map(|number| kid(&id, number)));
    }

    /// Destroys the key from `KEPT` days ago, and the capsules of the hold that ends today.
    fn destroy_expired_keys(&self, today: u32) {
        let store = &self.store;
        let past = |days: u32| {
            let number = today.checked_sub(days)?;
            Some((
                number,
                HoldId(id_for_day(number)),
                self.kids[number as usize],
            ))
        };

        if let Some((number, hold, kid)) = past(KEPT) {
            if number.is_multiple_of(HELD_EVERY) {
                let place = CapsulePlace {
                    hold,
                    kid,
                    role: seat().role,
                    slot: seat().slot,
                    x: Digest([1; 32]),
                };

                let sealed = vec![1; 1000];
                store.new_hold_key(france(), hold).expect("a key");
                store
                    .keep_capsules(france(), (hold, kid), &[Capsule { place, sealed }])
                    .expect("kept");
            }

            store.destroy_period_key(france(), kid).expect("destroyed");
        }

        if let Some((number, hold, kid)) = past(KEPT + HELD)
            && number.is_multiple_of(HELD_EVERY)
        {
            store
                .destroy_capsules(france(), (hold, kid))
                .expect("destroyed");
        }

        store
            .destroy_documents(france(), day(today), |_| {})
            .expect("destroyed");
    }

    /// Records one answered request in the ledger and the log.
    fn record_answered_request(&mut self, today: u32) {
        let request = RequestId(id_for_day(today));
        self.ledger
            .record_release(request, 5, &self.keys)
            .expect("entered");
        let number = self.log.len() as u32;
        let content = LeafContent::Request { request };
        self.log
            .push(OpenedLeaf::new(day(today), content, &[7; 32], number));
        self.follower = fold_and_store_step(&self.store, &self.follower, &self.log, self.log.len());
    }

    /// Counts the private keys in the folder, both of key periods and for orders.
    fn private_keys(&self) -> usize {
        files::entries(&self.folder.path().join("FR"))
            .expect("listed")
            .iter()
            .filter(|path| path.extension().is_some_and(|end| end == "keys"))
            .map(|path| {
                let seeds = std::fs::read(path).expect("read");
                let (seeds, _) = seeds.as_chunks::<SEED>();
                seeds.iter().filter(|seed| **seed != [0; SEED]).count()
            })
            .sum()
    }

    /// Asserts that exactly the due keys are gone, and that no capsules or hold keys outlive their
    /// hold.
    fn check(&self, today: u32) {
        let periods = self.kids.len() - (today + 1).saturating_sub(KEPT) as usize;
        let are_open = |end: &&Timestamp| day(today) < end.plus(REQUEST_LIFETIME);
        let orders = self.ends.iter().filter(are_open).count();
        assert_eq!(self.private_keys(), periods + orders, "on day {today}");
        // Each hold has one file of capsules, and one file with their key.
        let holds = files::entries(&self.folder.path().join("FR/holds")).expect("listed");
        assert_eq!(holds.len() as u32, 2 * HELD / HELD_EVERY, "on day {today}");
    }

    /// Returns the size of the folder in bytes, after compacting the followed log into a whole
    /// state.
    fn compacted_size(&self) -> u64 {
        self.store
            .save_follower(france(), &self.follower)
            .expect("persisted");
        folder_size(self.folder.path())
    }
}

fn folder_size(folder: &Path) -> u64 {
    files::entries(folder)
        .expect("listed")
        .iter()
        .map(|path| {
            if path.is_dir() {
                folder_size(path)
            } else {
                std::fs::metadata(path).expect("a file").len()
            }
        })
        .sum()
}

#[test]
fn three_years_leave_no_due_keys_and_grow_linearly() {
    let mut member = Member::new();
    let mut years = Vec::new();
    for today in 0..3 * YEAR {
        if today.is_multiple_of(CERTIFIED) {
            member.certify(today);
        }

        member.destroy_expired_keys(today);
        member.record_answered_request(today);
        if (today + 1).is_multiple_of(YEAR) {
            member.check(today);
            years.push(member.compacted_size());
        }
    }

    let grown: Vec<u64> = years.windows(2).map(|pair| pair[1] - pair[0]).collect();

    // This fails if the whole history is written again and again, or if data that is no longer read
    // is kept.
    let most = u64::from(YEAR) * DAY_BYTES;
    assert!(grown.iter().all(|bytes| *bytes <= most), "{grown:?}");
    assert!(grown[1] <= grown[0] + grown[0] / 20, "{grown:?}");

    // This fails if the followed log keeps requests that ended long ago.
    let requests = member.follower.facts().requests().count();
    assert!(requests <= REMEMBERED, "{requests} are remembered");
}

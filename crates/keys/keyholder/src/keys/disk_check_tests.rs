//! Tests what the check of the disk finds in a real data folder.

use std::collections::BTreeMap;

use bailiwick_daemon::files;
use bailiwick_envelope::certificate::kid;
use bailiwick_envelope::closing::{HeldInPeriod, PeriodClosed};
use bailiwick_envelope::hold::{Capsule, CapsulePlace};
use bailiwick_envelope::key_check::Holding::{self, Held, Lost, NotReceived};
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_release_checks::KeyLifecycle;
use bailiwick_types::{Digest, HoldId, KeyId, Role, ShardId, Slot, Timestamp};
use tempfile::TempDir;

use super::disk_check::{Disk, Place};
use super::keystore::Keystore;
use super::keystore_tests::{adopt_draft, certificate, france, held_periods};
use crate::succession::parts::tests::sample_supplied_part;
use crate::wrapping::MasterSource;

/// An approver with the keys of one certificate of two periods.
struct Member {
    _folder: TempDir,
    store: Keystore,
    is_locked: bool,
    collected: BTreeMap<(ShardId, KeyId), u32>,
    lifecycle: KeyLifecycle,
}

fn period(index: u16) -> KeyId {
    kid(&certificate().body.id(), index)
}

impl Member {
    fn new(is_wrapped: bool) -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let master = folder.path().join("master.key");
        files::write_secret(&master, &[2; 32]).expect("written");
        let source = is_wrapped.then_some(MasterSource::KeyFile(master));
        let store = Keystore::open(&folder.path().join("data"), source.as_ref()).expect("opens");
        adopt_draft(&store);
        Self {
            _folder: folder,
            store,
            is_locked: false,
            collected: BTreeMap::new(),
            lifecycle: KeyLifecycle::default(),
        }
    }

    fn check(&self, place: Place) -> [Holding; 2] {
        let disk = Disk {
            keystore: &self.store,
            jurisdiction: france(),
            is_locked: self.is_locked,
            collected: &self.collected,
            partitions: 1,
            lifecycle: &self.lifecycle,
            log_time: Timestamp(0),
        };
        let keys = disk.check_certificate(certificate().body.id(), 2, place);
        [0, 1].map(|index| keys.period(index))
    }
}

#[test]
fn the_check_finds_the_keys_that_a_restart_would_load() {
    for is_wrapped in [false, true] {
        let member = Member::new(is_wrapped);
        let store = &member.store;
        assert_eq!(member.check(Place::Original), [Held, Held]);

        store
            .destroy_period_key(france(), period(0))
            .expect("destroyed");
        assert_eq!(member.check(Place::Original), [Lost, Held]);
        assert_eq!(held_periods(store).expect("loaded"), [1]);

        let id = certificate().body.id();
        std::fs::remove_file(store.data.join(format!("FR/{id}.certificate"))).expect("removed");
        assert_eq!(member.check(Place::Original), [Lost, Lost]);
        assert_eq!(member.check(Place::Successor), [Lost, Lost]);
        assert_eq!(member.check(Place::None), [NotReceived, NotReceived]);
        assert!(held_periods(store).expect("loaded").is_empty());
    }
}

#[test]
fn a_damaged_key_and_a_missing_wrapping_key_count_as_lost() {
    let mut member = Member::new(true);
    let wrap = member
        .store
        .data
        .join(format!("FR/wraps/{}.wrap", Digest(period(1).0)));
    let mut bytes = std::fs::read(&wrap).expect("read");
    *bytes.last_mut().expect("a byte") ^= 1;
    std::fs::write(&wrap, bytes).expect("written");
    assert_eq!(member.check(Place::Original), [Held, Lost]);

    member.is_locked = true;
    assert_eq!(member.check(Place::Original), [Lost, Lost]);
    let id = certificate().body.id();
    for file in [
        format!("FR/{id}.certificate"),
        format!("FR/wraps/{}.wrap", Digest(id.0)),
    ] {
        let member = Member::new(true);
        std::fs::write(member.store.data.join(file), b"damaged").expect("written");
        assert!(held_periods(&member.store).is_err());
        assert_eq!(member.check(Place::Original), [Lost, Lost]);
    }
}

#[test]
fn a_successor_holds_a_period_only_while_it_has_all_its_parts() {
    let mut member = Member::new(true);
    let shard = ShardId::home(france());
    assert_eq!(member.check(Place::Successor), [NotReceived, NotReceived]);

    let mut file = member.store.open_parts(shard, period(0)).expect("opened");
    file.append(&[sample_supplied_part(1)]).expect("appended");
    member.store.open_parts(shard, period(1)).expect("opened");
    member.collected = [((shard, period(0)), 1), ((shard, period(1)), 0)].into();
    assert_eq!(member.check(Place::Successor), [Held, Held]);

    let mut unsupplied = sample_supplied_part(2);
    unsupplied.part = None;
    file.append(&[unsupplied]).expect("appended");
    assert_eq!(member.check(Place::Successor), [NotReceived, Held]);

    let path = member.store.data.join(format!("FR/parts/{}-0", period(0)));
    let mut bytes = std::fs::read(&path).expect("read");
    bytes[100] ^= 1;
    std::fs::write(&path, bytes).expect("written");
    assert_eq!(member.check(Place::Successor), [NotReceived, Held]);

    let reopened = member.store.open_parts(shard, period(0)).expect("opened");
    assert_eq!(reopened.last(), 0, "the damaged parts are asked for again");
}

#[test]
fn only_capsules_that_open_stand_in_for_the_key_of_a_due_period() {
    let hold = HoldId([1; 32]);
    let foreign = Capsule {
        place: CapsulePlace {
            hold,
            kid: period(0),
            role: Role::Workflow,
            slot: Slot::new(1).expect("a slot"),
            x: Digest([4; 32]),
        },
        sealed: vec![5; 40],
    };

    for (count, capsules, has_hold_key, holding) in [
        (0, vec![], true, Held),
        (0, vec![], false, Lost),
        (1, vec![], true, Lost),
        (1, vec![foreign], true, Lost),
    ] {
        let mut member = Member::new(true);
        let holds = vec![HeldInPeriod {
            hold,
            count,
            root: Digest([2; 32]),
        }];
        let closed = LeafContent::PeriodClosed(PeriodClosed {
            kid: period(0),
            holds,
            others: 0,
        });
        member
            .lifecycle
            .fold(&OpenedLeaf::new(Timestamp(0), closed, &[7; 32], 0));

        let store = &member.store;
        store
            .destroy_period_key(france(), period(0))
            .expect("destroyed");
        store
            .keep_capsules(france(), (hold, period(0)), &capsules)
            .expect("kept");
        if has_hold_key {
            store.new_hold_key(france(), hold).expect("drawn");
        }

        assert_eq!(member.check(Place::Original), [holding, Held]);
    }
}

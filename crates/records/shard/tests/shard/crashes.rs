//! Tests the erasure of a key period on a simulated disk, with a process kill and a power cut at
//! every write. The vault must keep all its completed commands, and then reach the same state as
//! the other replicas.

use bailiwick_envelope::hold::HoldAction;
use bailiwick_shard::apply;
use bailiwick_shard::{LARGE_LOOKED_UP, LARGE_QUEUES, LARGE_SCANNED};
use bailiwick_storage::{Access, Layout, RecordStore, RecordStoreOptions, SimulatedDisk};
use bailiwick_types::store::{Row, Table};
use bailiwick_types::{Minute, Role, Timestamp};

use crate::erasures::{closings, erase, first_period, keep, settle};
use crate::holds::{agree, order, place};
use crate::replay::{dump, restore, run};
use crate::retention::{kept, write};
use crate::world::*;

type State = Vec<(Table, Vec<Row>)>;
type Commands = [(Timestamp, Vec<u8>)];

/// Runs a key period with a hold to its end: the period is closed, approvers keep capsules and
/// destroy their keys, the hold expires, and the records are deleted. Also returns the number of
/// commands before the closing.
fn ended() -> (World, usize) {
    let mut world = World::governed();
    let due = first_period(&world);
    write(&mut world, &[1, 2], 1);

    let mut hold = order(&world, 2, 1);
    hold.scope[0].from = Minute(0);
    place(&mut world, &hold);
    agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);

    let begun = world.history.len();
    world.now = due.1;
    settle(&mut world);

    let held = closings(&world)[0].holds[0];
    for role in Role::ALL {
        for number in [1, 2] {
            world.by("member", keep(due.0, &held, role, number));
        }
    }

    for number in 1..=3 {
        erase(&mut world, due, Role::Workflow, number);
    }

    settle(&mut world);
    assert_eq!(kept(&world, 2), 6, "the hold keeps them");
    world.now = hold.expires_at;
    settle(&mut world);
    assert_eq!((kept(&world, 1), kept(&world, 2)), (0, 0));
    (world, begun)
}

/// Returns the layout that a vault gives to a shard's store.
pub fn layout() -> Layout {
    let kinds: Vec<(u16, Access)> = [
        (LARGE_SCANNED, Access::Ranges),
        (LARGE_LOOKED_UP, Access::Lookups),
        (LARGE_QUEUES, Access::Queue),
    ]
    .into_iter()
    .flat_map(|(kinds, access)| kinds.iter().map(move |kind| (*kind, access)))
    .collect();
    Layout::new(1, &kinds)
}

fn open(disk: &SimulatedDisk) -> RecordStore {
    let options = RecordStoreOptions::default();
    RecordStore::open(&disk.shared(), "records.redb", &options).unwrap()
}

/// Applies commands in order with a checkpoint after each, until a write fails. Returns how many
/// are certainly on the disk.
pub fn go_on(store: &RecordStore, commands: &Commands) -> usize {
    let is_kept = |(stamp, command): &&(Timestamp, Vec<u8>)| {
        let applied = store.write(|rows| apply(rows, *stamp, command));
        applied.and_then(|_| store.checkpoint()).is_ok()
    };
    commands.iter().take_while(is_kept).count()
}

/// Creates a simulated disk and record store that has these rows.
pub fn prepared(before: &State) -> (SimulatedDisk, RecordStore) {
    let disk = SimulatedDisk::new(1);
    let store = open(&disk);
    store.use_files(&layout()).unwrap();
    let rows = before.iter().flat_map(|(table, rows)| {
        let of_table = move |(key, value)| (*table, key, value);
        rows.iter().map(|(key, value)| (key, value)).map(of_table)
    });
    let all = store.write(|store| {
        let mut rows = rows;
        rows.try_for_each(|(table, key, value)| store.put(table, key, value))
    });
    all.and_then(|()| store.checkpoint()).unwrap();
    (disk, store)
}

#[test]
fn a_crash_at_every_write_of_a_periods_end_loses_nothing() {
    let (world, begun) = ended();
    let (before, commands) = world.history.split_at(begun);
    let mut replica = restore(&[]);
    run(&mut replica, before);

    let mut states = vec![dump(&replica)];
    for command in commands {
        run(&mut replica, std::slice::from_ref(command));
        states.push(dump(&replica));
    }

    let (disk, store) = prepared(&states[0]);
    let first = disk.operations();
    assert_eq!(go_on(&store, commands), commands.len());

    let writes = disk.operations() - first;
    assert!(writes > commands.len() as u64, "{writes}");
    for cut in 0..writes {
        let (disk, store) = prepared(&states[0]);
        disk.fail_power_after(cut);
        let done = go_on(&store, commands);
        drop(store);

        for crash in [SimulatedDisk::kill_process, SimulatedDisk::crash_torn] {
            let disk = disk.fork();
            crash(&disk);
            let store = open(&disk);
            let found = dump(&store.read());

            // The interrupted command must be applied either completely or not at all.
            let under_way = states[done..]
                .iter()
                .take(2)
                .position(|state| *state == found);
            let Some(under_way) = under_way else {
                panic!("neither {done} commands nor one more, after {cut} of {writes} writes");
            };

            // A restarted vault also applies the rest of its log before its next checkpoint.
            for (stamp, command) in &commands[done + under_way..] {
                store.write(|rows| apply(rows, *stamp, command)).unwrap();
            }

            store.checkpoint().unwrap();
            assert_eq!(Some(&dump(&store.read())), states.last());
        }
    }
}

//! Generates the commands that store one session's blocks, for benchmarks of a replica's state
//! machine.

use std::sync::Arc;
use std::time::{Duration, Instant};

use bailiwick_shard::{CommandBody, Outcome};
use bailiwick_storage::{Disk, RecordStore, RecordStoreOptions};
use bailiwick_threshold::Sealer;

use crate::records::{BATCH, to_seal};
use crate::world::{EDGE, NOW, World, apply, apply_at, command};

/// The first command number, which is above those of the commands that set up the `World`.
const FIRST: u64 = 1 << 32;

/// A source of one session's `AppendBlock` commands. Each block is sealed on demand, outside the
/// timer.
pub struct Blocks {
    /// The shard to which the commands are applied.
    pub world: World,
    sealer: Sealer,
    next: u64,
}

impl Blocks {
    /// Creates a `World` with a session that has no blocks yet.
    #[allow(clippy::new_without_default, reason = "a world is no default")]
    pub fn new() -> Self {
        let mut world = World::new(2, 3);
        let sealer = world.session();
        Self {
            world,
            sealer,
            next: FIRST,
        }
    }

    fn next_command(&mut self) -> Vec<u8> {
        let block = self
            .sealer
            .seal(&to_seal(BATCH, NOW), 1, NOW)
            .expect("a session has more blocks than a bench takes")
            .to_wire()
            .into();
        self.next += 1;
        command(self.next, EDGE, CommandBody::AppendBlock { block })
    }

    /// Opens a new store on disk, and applies the commands that set up the `World` to it.
    pub fn store(
        &self,
        disk: &Arc<dyn Disk>,
        path: &str,
        options: &RecordStoreOptions,
    ) -> RecordStore {
        let store = RecordStore::open(disk, path, options).expect("a new store opens");
        let layout = bailiwick_consensus::shard_layout(bailiwick_types::GroupId(1));
        store.use_files(&layout).expect("the disk is well");
        for command in &self.world.history {
            store
                .write(|tables| apply(tables, command))
                .expect("another store takes what made the world");
        }
        store
    }

    /// Calls `take` `rounds` times with `at_once` new blocks, and returns the total time spent in
    /// it.
    pub fn time(
        &mut self,
        rounds: u64,
        at_once: usize,
        mut take: impl FnMut(&mut World, &[Vec<u8>]),
    ) -> Duration {
        let mut took = Duration::ZERO;
        for _ in 0..rounds {
            let commands: Vec<_> = (0..at_once).map(|_| self.next_command()).collect();
            let started_at = Instant::now();
            take(&mut self.world, &commands);
            took += started_at.elapsed();
        }
        took
    }

    /// Indexes all records in `store` as if their key period had ended, and returns the time taken.
    pub fn index(&mut self, store: &RecordStore) -> Duration {
        let later = NOW.plus(Duration::from_hours(48));
        let started_at = Instant::now();
        loop {
            self.next += 1;
            let step = command(self.next, "vault-1", CommandBody::IndexPeriods);
            let outcome = store.write(|tables| apply_at(tables, later, &step));
            match outcome.expect("a period that is over can be indexed") {
                Outcome::Swept { more: true, .. } => {}
                _ => return started_at.elapsed(),
            }
        }
    }
}

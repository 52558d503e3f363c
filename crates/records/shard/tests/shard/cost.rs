//! Tests how many store operations a record and a command cost.

use std::assert_matches;
use std::cell::Cell;
use std::time::{Duration, Instant};

use bailiwick_envelope::approval::Approval;
use bailiwick_envelope::assessment::AssessedDisposition as Says;
use bailiwick_envelope::partition::partition_of;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_shard::{BlockStored, CommandBody, Entry, Outcome};
use bailiwick_types::Role;
use bailiwick_types::store::{
    KeyRange, MemoryStore, ReadStore, Row, StoreError, Table, WriteStore,
};

use crate::orders::*;
use crate::world::*;

/// A store that counts its reads and writes.
#[derive(Default)]
pub struct CountingStore {
    pub inner: MemoryStore,
    pub gets: Cell<usize>,
    pub rows: Cell<usize>,
    /// How many of those gets and rows were for sealed records.
    pub records: Cell<usize>,
    pub puts: usize,
    pub bytes: usize,
}

impl CountingStore {
    /// Returns the total number of rows read and written.
    pub fn cost(&self) -> usize {
        self.gets.get() + self.rows.get() + self.puts
    }

    fn count_records(&self, table: Table, count: usize) {
        if table.kind == 24 {
            self.records.set(self.records.get() + count);
        }
    }
}

/// Returns the number of rows that `query` reads. A benchmark run also limits its time to a second.
#[allow(clippy::print_stderr, reason = "a benchmark shows its figure")]
pub fn rows_read(store: &CountingStore, query: impl FnOnce()) -> usize {
    let before = store.cost();
    let begun = Instant::now();
    query();
    let rows = store.cost() - before;
    let took = begun.elapsed();
    eprintln!("{rows} rows in {took:?}");
    if std::env::var_os("BAILIWICK_BENCHMARK").is_some() {
        assert!(took < Duration::from_secs(1), "{took:?}");
    }
    rows
}

impl ReadStore for CountingStore {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        self.gets.set(self.gets.get() + 1);
        self.count_records(table, 1);
        self.inner.get(table, key)
    }

    fn scan(&self, table: Table, keys: KeyRange<'_>, limit: usize) -> Result<Vec<Row>, StoreError> {
        let rows = self.inner.scan(table, keys, limit)?;
        self.rows.set(self.rows.get() + rows.len());
        self.count_records(table, rows.len());
        Ok(rows)
    }

    fn last(&self, table: Table) -> Result<Option<Row>, StoreError> {
        self.inner.last(table)
    }

    fn tables(&self) -> Result<Vec<Table>, StoreError> {
        self.inner.tables()
    }
}

impl WriteStore for CountingStore {
    fn put(&mut self, table: Table, key: &[u8], value: &[u8]) -> Result<(), StoreError> {
        self.puts += 1;
        self.bytes += key.len() + value.len();
        self.inner.put(table, key, value)
    }

    fn delete(&mut self, table: Table, key: &[u8]) -> Result<(), StoreError> {
        self.inner.delete(table, key)
    }

    fn drop_table(&mut self, table: Table) -> Result<(), StoreError> {
        self.inner.drop_table(table)
    }
}

#[test]
#[allow(
    clippy::print_stderr,
    reason = "shown with --nocapture, for the release figure"
)]
fn a_record_costs_three_puts_and_one_get() {
    let mut world = World::ready();
    let session = world.open("edge-1", 1);
    let records = world.records_of(1, 4096);
    let block = session.block(world.now, records);
    let command = world.command("edge-1", append(&block));

    let mut store = CountingStore {
        inner: world.store.clone(),
        ..CountingStore::default()
    };
    let begin = Instant::now();
    let outcome = bailiwick_shard::apply(&mut store, world.now, &command).unwrap();
    let elapsed = begin.elapsed();
    let outcome = Outcome::from_bytes(&outcome).unwrap();
    assert_eq!(outcome, Outcome::BlockStored(BlockStored::default()));

    // Each block also writes 4 rows: the state, session, manifest and statistics. It reads 13: the
    // state, the session's place and row, the edge and whether it is stolen, the partitions, the
    // statistics, the digest of earlier blocks, the adopted version, the key period,
    // the latest tombstone, the open loss and the group's size at the start of the day.
    assert_eq!((store.puts, store.gets.get()), (3 * 4096 + 4, 4096 + 13));

    let bytes = store.bytes as f64 / 4096.0;
    assert!(bytes < 230.0, "{bytes} bytes of keys and values a record");
    let micros = elapsed.as_secs_f64() * 1e6 / 4096.0;
    eprintln!("apply: {micros:.2} us a record, {bytes:.0} B of keys and values");

    // Once the table of phone numbers is in use, each phone record (every third one here) costs
    // another row, and the block updates their count. The day's first block also stores the group's
    // size. The period's queue for the sweep gets a row for each kind of record, and its state.
    world.adopt();

    let mut store = CountingStore {
        inner: world.store.clone(),
        ..CountingStore::default()
    };
    bailiwick_shard::apply(&mut store, world.now, &command).unwrap();
    assert_eq!(store.puts, 3 * 4096 + 4 + 4096 / 3 + 2 + 3);
}

/// In a partition other than the home group, a block also costs a log leaf, the row with that
/// leaf's index, and some nodes of the Merkle tree.
#[test]
fn a_further_partitions_block_costs_a_leaf() {
    let home = World::partitioned(2);
    let mut world = World::further(&home, 1);
    let number = (1..).find(|number| partition_of(&subject(*number), 2) == 1);
    let session = world.open("edge-1", 1);
    let records = world.records_of(number.unwrap(), 4096);
    let block = session.block(world.now, records);
    let command = world.command("edge-1", append(&block));

    let mut store = CountingStore {
        inner: world.store.clone(),
        ..CountingStore::default()
    };
    let outcome = bailiwick_shard::apply(&mut store, world.now, &command).unwrap();
    let outcome = Outcome::from_bytes(&outcome).unwrap();
    assert_eq!(outcome, Outcome::BlockStored(BlockStored::default()));

    let more = store.puts - (3 * 4096 + 4);
    assert!((3..=8).contains(&more), "{more} more puts");
}

/// Applies a command, and returns the number of rows that it read and wrote, with its outcome.
fn cost_of(world: &mut World, by: &str, body: CommandBody) -> (usize, Outcome) {
    let command = world.command(by, body);
    let mut store = CountingStore {
        inner: world.store.clone(),
        ..CountingStore::default()
    };
    bailiwick_shard::apply(&mut store, world.now, &command).unwrap();
    (store.cost(), world.apply(command))
}

/// An erasure at a subject's request reads only one row for each record that stays. An account may
/// have a million records that are held or within their minimum retention.
#[test]
fn erasure_reads_one_row_per_kept_record() {
    let mut world = World::governed();
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 4096);
    world.append(&mut session, records);
    let shard = world.shard;
    let subject = subject(1);
    let erase = CommandBody::EraseSubject { shard, subject };
    let (cost, outcome) = cost_of(&mut world, "intake-1", erase);
    assert_matches!(outcome, Outcome::SubjectErased { owed: 4096, .. });
    assert!(cost < 5000, "{cost} reads and writes");
}

/// Returns the highest cost among the commands that submit, assess and decide a request, and that
/// check the timers.
fn highest_command_cost(world: &mut World, salt: u8) -> usize {
    let mut request = world.request(1, salt);
    request.reference = format!("measured-{salt}");
    let order = world.order_of(request, Some(ticket(TicketPriority::Routine)));
    let body = CommandBody::Enter(Entry::Order(Box::new(order)));
    let (submit, outcome) = cost_of(world, "intake-1", body);
    let Outcome::RequestLogged { request: id, .. } = outcome else {
        panic!("{outcome:?}");
    };

    let assessment = world.assessment(id, Role::Workflow, 3, Says::Review);
    let (assess, _) = cost_of(
        world,
        "member",
        CommandBody::Assess {
            assessment,
            turn: 1,
        },
    );

    world.assess_all(id, Says::Review);
    let statement = world.statement(id, Role::Workflow, 1);
    let approval = Approval::sign(statement, &reviewer(Role::Workflow, slot(1)));
    let (decide, outcome) = cost_of(world, "anna", decide(approval));
    assert_matches!(outcome, Outcome::Decided { .. });

    let (pass, _) = cost_of(world, "vault-1", CommandBody::PassTime);
    submit.max(assess).max(decide).max(pass)
}

/// No command reads all open requests. A command costs the same among many requests as among few,
/// except that the log's Merkle tree has more levels.
#[test]
fn command_cost_is_independent_of_open_requests() {
    let mut world = stocked();
    let few = highest_command_cost(&mut world, 1);
    for number in 0..2000u32 {
        world.enter(1, Some(ticket(TicketPriority::Routine)), |request| {
            request.reference = format!("case-{number}");
        });
    }
    let many = highest_command_cost(&mut world, 2);
    assert!(many < few + 100, "{few} reads and writes became {many}");
}

//! A seeded simulation of a record store on a disk that fails, with `MemoryStore` as its model.
//!
//! It checks three things. Every view reads what the model had when the view began. After a crash,
//! the store has the state of a checkpoint that is no older than the last successful one. After a
//! rewrite, no file has a byte of a deleted row.
//!
//! To run other seeds, set `BAILIWICK_STORE_SEEDS`, as in
//! `BAILIWICK_STORE_SEEDS=0..1000 cargo test -p bailiwick-storage random_histories`.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::ops::Bound;

use bailiwick_types::store::{ALL_KEYS, MemoryStore, ReadStore, StoreError, Table, WriteStore};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::{FileEntry, RecordStore, RecordStoreOptions, StoreView};
use crate::disk::Disk;
use crate::redb_tables::store_error;
use crate::runs::{Access, Layout};
use crate::simulated_disk::{Operation, SimulatedDisk};

const PATH: &str = "records.redb";
/// A small table, and one large table for each way of access.
const TABLES: [Table; 4] = [Table::new(0), Table::new(1), Table::new(2), Table::new(3)];
/// The bytes before a row's number, in its key and in its value.
const MARK: [u8; 4] = [0xe1, 0xd2, 0xc3, 0xb4];

/// A deliberate bug; see the `planted!` macro.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    /// A segment enters the catalogue without having been synced.
    CommitBeforeSync,
    /// A merge removes its input files before its commit.
    UnlinkBeforeCommit,
    /// The catalogue does not record that a segment still has erased bytes.
    LostErasure,
    /// A new index replaces a patch, but the index from before the patch stays in the file.
    ForgottenBase,
}

thread_local! {
    static PLANTED: Cell<Option<Fault>> = const { Cell::new(None) };
}

impl Fault {
    pub(crate) fn is_planted(self) -> bool {
        PLANTED.get() == Some(self)
    }
}

#[derive(Clone, Copy, Debug)]
enum Step {
    /// Writes this many rows, most of them new.
    Put(u32),
    /// Deletes this many rows.
    Delete(u32),
    /// Deletes the row with this number.
    DeleteRow(u32),
    DropTable,
    /// Runs a transaction that fails.
    GiveUp,
    Checkpoint,
    UseFiles,
    Maintain,
    /// Runs a background job, with a checkpoint between its writing and its commit.
    Interleave,
    Rewrite,
    /// Writes the redb file anew, with checkpoints between the copying and the switch.
    InterleaveRewrite,
    /// Replaces the store's content with its own files and rows, as another replica would get them.
    Ship,
    OpenView,
    CloseViews,
}

/// A violated invariant.
type Violation = String;

struct World {
    random: StdRng,
    disk: SimulatedDisk,
    store: RecordStore,
    model: MemoryStore,
    /// The states that a crash may lead to: that of the last successful checkpoint, and later ones.
    possible: Vec<MemoryStore>,
    views: Vec<(StoreView, MemoryStore)>,
    /// The number of rows that have been written so far.
    rows: u32,
    /// Whether erasures may patch an index.
    allows_patches: bool,
}

fn open(disk: &SimulatedDisk, allows_patches: bool) -> Result<RecordStore, StoreError> {
    let store = RecordStore::open(&disk.shared(), PATH, &RecordStoreOptions::default())?;
    store.check_files()?;
    if allows_patches {
        store.allow_patches();
    }
    Ok(store)
}

fn layout() -> Layout {
    let kinds = [
        (1, Access::Ranges),
        (2, Access::Lookups),
        (3, Access::Queue),
    ];
    Layout::new(1, &kinds).with_file_bytes(8192)
}

/// Returns a row's table and key. One table has two families of ascending keys, as records do. The
/// keys of the others are scattered.
fn table_and_key(row: u32) -> (Table, Vec<u8>) {
    let table = TABLES[[0, 1, 1, 1, 2, 2, 2, 3][row as usize % 8]];
    let start = if table == TABLES[1] {
        (u64::from(row / 64 % 2) << 32) | u64::from(row)
    } else {
        u64::from(row).wrapping_mul(0x9e37_79b9_7f4a_7c15)
    };
    let key = [&start.to_be_bytes()[..], &MARK, &row.to_be_bytes(), &[0]].concat();
    (table, key)
}

/// Returns the numbers of the rows whose key or value is among the bytes.
fn row_numbers_in(bytes: &[u8]) -> impl Iterator<Item = u32> {
    let mut rest = bytes;
    std::iter::from_fn(move || {
        loop {
            rest = &rest[rest.iter().position(|byte| *byte == MARK[0])?..];
            let number = rest.strip_prefix(&MARK).and_then(<[u8]>::first_chunk::<4>);
            rest = &rest[1..];
            if let Some(number) = number {
                return Some(u32::from_be_bytes(*number));
            }
        }
    })
}

/// Copies a view's rows. Empty tables are left out, as they are in snapshots.
fn copy_rows(view: &dyn ReadStore) -> Result<MemoryStore, StoreError> {
    let mut rows = MemoryStore::default();
    for table in view.tables()? {
        for (key, value) in view.scan(table, ALL_KEYS, usize::MAX)? {
            rows.put(table, &key, &value)?;
        }
    }
    Ok(rows)
}

impl World {
    fn new(seed: u64) -> Self {
        let disk = SimulatedDisk::new(seed);
        let allows_patches = seed % 4 != 3;
        Self {
            random: StdRng::seed_from_u64(seed),
            store: open(&disk, allows_patches).expect("an empty disk has room"),
            disk,
            model: MemoryStore::default(),
            possible: vec![MemoryStore::default()],
            views: Vec::new(),
            rows: 0,
            allows_patches,
        }
    }

    fn random_step(&mut self) -> Step {
        match self.random.random_range(0..100) {
            0..12 => Step::Put(self.random.random_range(1..20)),
            12..26 => Step::Put(self.random.random_range(100..400)),
            26..40 => Step::Delete(self.random.random_range(1..8)),
            40..43 => Step::Delete(self.random.random_range(50..400)),
            43..45 => Step::DropTable,
            45..48 => Step::GiveUp,
            48..64 => Step::Checkpoint,
            64..72 => Step::Maintain,
            72..77 => Step::Interleave,
            77..85 => Step::Rewrite,
            85..88 => Step::InterleaveRewrite,
            88..91 => Step::Ship,
            91..97 => Step::OpenView,
            _ => Step::CloseViews,
        }
    }

    fn old_row(&mut self) -> u32 {
        self.random.random_range(0..=self.rows)
    }

    /// Chooses the changes of a transaction: values to write, or `None` for rows to delete.
    fn random_changes(&mut self, puts: u32, deletes: u32) -> Vec<(u32, Option<Vec<u8>>)> {
        let mut changes = Vec::new();
        for _ in 0..puts {
            let row = if self.random.random_range(0..10) == 0 {
                self.old_row()
            } else {
                self.rows += 1;
                self.rows
            };
            let version =
                vec![self.random.random_range(0..100_u8); 8 + 24 * (row as usize / 50 % 2)];
            let value = [&MARK[..], &row.to_be_bytes(), &version[..]].concat();
            changes.push((row, Some(value)));
        }
        changes.extend((0..deletes).map(|_| (self.old_row(), None)));
        changes
    }

    fn write(
        &mut self,
        change: impl Fn(&mut dyn WriteStore) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        self.store.write(&change)?;
        change(&mut self.model)
    }

    fn write_random_changes(&mut self, puts: u32, deletes: u32) -> Result<(), StoreError> {
        let changes = self.random_changes(puts, deletes);
        self.write(|rows| apply(rows, &changes))
    }

    fn checkpoint(&mut self) -> Result<(), StoreError> {
        self.possible.push(copy_rows(&self.model)?);
        self.store.checkpoint()?;
        self.possible.drain(..self.possible.len() - 1);
        Ok(())
    }

    fn perform_step(&mut self, step: Step) -> Result<(), StoreError> {
        match step {
            Step::Put(rows) => self.write_random_changes(rows, 0)?,
            Step::Delete(rows) => self.write_random_changes(0, rows)?,
            Step::DeleteRow(row) => self.write(|rows| apply(rows, &[(row, None)]))?,
            Step::DropTable => {
                let table = TABLES[self.random.random_range(0..TABLES.len())];
                self.write(|rows| rows.drop_table(table))?;
            }
            Step::GiveUp => {
                let changes = self.random_changes(20, 20);
                let given_up = self.store.write(|rows| {
                    rows.drop_table(TABLES[2])?;
                    apply(rows, &changes)?;
                    rows.scan(TABLES[2], ALL_KEYS, 1)?;
                    rows.get(TABLES[2], b"absent")?;
                    Err::<(), _>(store_error("given up").into())
                });
                assert!(given_up.is_err());
            }
            Step::Checkpoint => self.checkpoint()?,
            Step::UseFiles => self.store.use_files(&layout())?,
            Step::Maintain => while self.store.maintain()? {},
            Step::Interleave => self.interleave_job()?,
            Step::Rewrite => {
                self.checkpoint()?;
                self.store.rewrite()?;
            }
            Step::InterleaveRewrite => self.interleave_rewrite()?,
            Step::Ship => self.transfer_store()?,
            Step::OpenView => self.views.push((self.store.read(), self.model.clone())),
            Step::CloseViews => self.views.clear(),
        }

        Ok(())
    }

    fn interleave_job(&mut self) -> Result<(), StoreError> {
        let store = self.store.clone();
        let Some((table, job)) = store.inner.choose_job(&BTreeSet::new())? else {
            return Ok(());
        };
        let prepared = store.inner.prepare_job(table, job)?;
        if self.random.random_range(0..3) == 0 {
            self.write(|rows| rows.drop_table(table))?;
        }
        self.write_random_changes(30, 10)?;
        self.checkpoint()?;
        Ok(prepared.map_or(Ok(()), |job| store.inner.commit_job(job))?)
    }

    fn interleave_rewrite(&mut self) -> Result<(), StoreError> {
        let store = self.store.clone();
        let copy = store.inner.copy_redb();
        for _ in 0..2 {
            self.write_random_changes(30, 30)?;
            if self.random.random_range(0..3) == 0 {
                self.perform_step(Step::DropTable)?;
            }
            self.checkpoint()?;
        }
        let tables = store.read().tables()?;
        store.inner.switch_to_copy(copy)?;
        assert_eq!(store.read().tables()?, tables);
        Ok(())
    }

    fn transfer_store(&mut self) -> Result<(), StoreError> {
        self.checkpoint()?;
        let pinned = self.store.pin()?;
        let path = |file: &FileEntry| format!("incoming-{}", file.id());
        for file in &pinned.files().files {
            let received = self.disk.create(&path(file)).map_err(store_error)?;
            for offset in (0..file.length()).step_by(5000) {
                let bytes = pinned.read(file, offset, 5000)?;
                received.write_at(offset, &bytes).map_err(store_error)?;
            }
            file.check(&self.disk, &path(file))?;
        }

        // These changes are not durable, and must be gone afterwards.
        let changes = self.random_changes(5, 5);
        self.store.write(|rows| apply(rows, &changes))?;
        self.store.replace(pinned.files(), path, |put| {
            for table in pinned.rows().tables()? {
                for (key, value) in pinned.rows().scan(table, ALL_KEYS, usize::MAX)? {
                    put(table, &key, &value)?;
                }
            }
            Ok::<(), StoreError>(())
        })
    }

    /// Takes a step. If it fails, the process ends and starts again. That is a violation unless
    /// the disk `may_fail`.
    fn take_step(&mut self, step: Step, may_fail: bool) -> Result<(), Violation> {
        match self.perform_step(step) {
            Ok(()) => Ok(()),
            Err(_) if may_fail => self.restart(),
            Err(error) => Err(format!("{step:?} failed: {error}")),
        }
    }

    fn restart(&mut self) -> Result<(), Violation> {
        match self.random.random_range(0..3) {
            0 => self.disk.crash(),
            1 => self.disk.crash_torn(),
            _ => self.disk.kill_process(),
        }

        self.views.clear();

        // A vault removes these files when it starts.
        for path in self.disk.paths() {
            if path.starts_with("incoming-") || path.ends_with(super::UNFINISHED) {
                self.disk.remove(&path).map_err(|error| error.to_string())?;
            }
        }

        let lost = |error: StoreError| format!("rows were lost: {error}");
        self.store = open(&self.disk, self.allows_patches).map_err(lost)?;
        self.model = copy_rows(&self.store.read()).map_err(lost)?;

        let Some(index) = self.possible.iter().position(|rows| *rows == self.model) else {
            return Err("rows were lost: the state is that of no recent checkpoint".to_owned());
        };
        self.possible.truncate(index + 1);
        Ok(())
    }

    /// Compares the latest state and every open view with their models.
    fn check_reads(&mut self) -> Result<(), Violation> {
        let rows: Vec<u32> = (0..8).map(|_| self.old_row()).collect();
        let latest = (self.store.read(), self.model.clone());
        for (view, model) in self.views.iter().chain([&latest]) {
            match matches_model(view, model, &rows) {
                Ok(true) => {}
                Ok(false) => return Err("a view differs from the model".to_owned()),
                Err(error) => return Err(format!("rows were lost: {error}")),
            }
        }
        Ok(())
    }

    /// Checks that the files have exactly the model's rows, both now and after a power cut.
    fn check_erased(&mut self) -> Result<(), Violation> {
        for step in [Step::CloseViews, Step::Rewrite] {
            self.take_step(step, false)?;
        }

        if self.store.file_bytes().ok() != Some(self.disk.bytes()) {
            return Err("the store's size is not that of its files".to_owned());
        }

        let is_live = |row: &u32| {
            let (table, key) = table_and_key(*row);
            self.model.get(table, &key).is_ok_and(|row| row.is_some())
        };
        let live: BTreeSet<u32> = (0..=self.rows).filter(is_live).collect();
        for read in [SimulatedDisk::content, SimulatedDisk::durable_content] {
            let mut numbers = BTreeSet::new();
            for path in self.disk.paths() {
                let bytes = read(&self.disk, &path).unwrap_or_default();
                for row in row_numbers_in(&bytes).filter(|row| *row <= self.rows) {
                    if !live.contains(&row) {
                        return Err(format!("erased row {row} is still in {path}"));
                    }
                    numbers.insert(row);
                }
            }

            if numbers != live {
                return Err("rows were lost: the files lack some".to_owned());
            }
        }

        Ok(())
    }
}

fn apply(rows: &mut dyn WriteStore, changes: &[(u32, Option<Vec<u8>>)]) -> Result<(), StoreError> {
    changes.iter().try_for_each(|(row, value)| {
        let (table, key) = table_and_key(*row);
        match value {
            Some(value) => rows.put(table, &key, value),
            None => rows.delete(table, &key),
        }
    })
}

/// Returns whether a view has the model's rows, and answers like it around the given ones.
fn matches_model(view: &StoreView, model: &MemoryStore, rows: &[u32]) -> Result<bool, StoreError> {
    let mut is_like = true;
    let places: Vec<_> = rows.iter().map(|row| table_and_key(*row)).collect();
    let keys: Vec<&[u8]> = places.iter().map(|(_, key)| &key[..]).collect();
    for table in TABLES {
        is_like &= view.get_many(table, &keys)? == model.get_many(table, &keys)?;
        is_like &= view.scan(table, ALL_KEYS, usize::MAX)?
            == model.scan(table, ALL_KEYS, usize::MAX)?
            && view.last(table)? == model.last(table)?;
    }

    for row in rows {
        let (table, key) = table_and_key(*row);
        let keys = (Bound::Excluded(&key[..]), Bound::Unbounded);
        is_like &= view.get(table, &key)? == model.get(table, &key)?
            && view.scan_prefix(table, &key[..16], 3)?
                == model.scan_prefix(table, &key[..16], 3)?
            && view.scan(table, keys, 3)? == model.scan(table, keys, 3)?;
    }

    Ok(is_like)
}

/// Runs one random history. The store starts without segment files, so it is also converted.
fn run_random_history(seed: u64) -> Result<(), Violation> {
    const OPERATIONS: [Operation; 4] = [
        Operation::Write,
        Operation::Sync,
        Operation::SyncDirectory,
        Operation::Name,
    ];

    let mut world = World::new(seed);
    let converts_at = world.random.random_range(0..12);
    let mut may_fail = false;
    for number in 0..50 {
        if number >= converts_at && !world.store.uses_files() {
            world.take_step(Step::UseFiles, may_fail)?;
        }

        let step = world.random_step();
        let fate = world.random.random_range(0..20);
        if fate < 3 {
            world
                .disk
                .fail_power_after(world.random.random_range(0..60));
        } else if fate == 3 {
            let operation = OPERATIONS[world.random.random_range(0..OPERATIONS.len())];
            let nth = world.random.random_range(1..8);
            world.disk.fail_nth(operation, nth, ErrorKind::Other);
        }

        may_fail |= fate <= 3;
        world.take_step(step, may_fail)?;
        if fate == 4 || world.disk.has_no_power() {
            world.restart()?;
            may_fail = false;
        }

        world.disk.keep_power();
        world.check_reads()?;
    }

    world.restart()?;
    world.check_erased()?;
    world.check_reads()
}

/// Runs a script until the power fails, after `cut` disk operations of the step `cut_step`.
/// Returns whether that interrupted the step.
fn run_script_with_power_cut(
    script: &[Step],
    seed: u64,
    cut_step: usize,
    cut: u64,
) -> Result<bool, Violation> {
    let mut world = World::new(0);
    for step in &script[..cut_step] {
        world.take_step(*step, false)?;
    }
    world.disk.fail_power_after(cut);
    let was_cut = world.perform_step(script[cut_step]).is_err();
    world.random = StdRng::seed_from_u64(seed);
    world.restart()?;
    world.check_erased()?;
    world.check_reads()?;
    Ok(was_cut)
}

/// A conversion, a rewrite beside checkpoints, a checkpoint, a merge, an erasure of single rows,
/// and a transfer.
const SCRIPT: [Step; 13] = [
    Step::Put(100),
    Step::Checkpoint,
    Step::UseFiles,
    Step::Maintain,
    Step::InterleaveRewrite,
    Step::Put(900),
    Step::Checkpoint,
    Step::Maintain,
    Step::Delete(4),
    Step::Rewrite,
    Step::Delete(40),
    Step::Checkpoint,
    Step::Ship,
];

/// Three erasures from one file. The first patches its index, and the second replaces the patch.
/// The third removes the first row of a page, and so needs a new index.
const PATCH_SCRIPT: [Step; 9] = [
    Step::UseFiles,
    Step::Put(1500),
    Step::Checkpoint,
    Step::DeleteRow(3),
    Step::Rewrite,
    Step::DeleteRow(35),
    Step::Rewrite,
    Step::DeleteRow(1),
    Step::Rewrite,
];

/// Cuts the power at each disk operation of the script, from the step `first` on. Returns the
/// number of cuts.
fn cut_power_at_every_write(script: &[Step], first: usize) -> u64 {
    let mut cuts = 0;
    for step in first..script.len() {
        for cut in 0.. {
            cuts += 1;
            match run_script_with_power_cut(script, cuts, step, cut) {
                Ok(true) => {}
                Ok(false) => break,
                Err(violation) => panic!("after {cut} writes of step {step}: {violation}"),
            }
        }
    }
    cuts
}

#[test]
fn a_power_cut_at_every_write_loses_nothing_and_keeps_no_erased_row() {
    // The first two steps use only the redb file, which has a test of its own.
    let cuts = cut_power_at_every_write(&SCRIPT, 2);
    assert!(cuts > 100, "{cuts}");
}

#[test]
fn a_power_cut_at_every_write_of_a_patch_loses_nothing_and_keeps_no_erased_row() {
    // First make sure that the script does what it says.
    let mut world = World::new(0);
    let mut versions = Vec::new();
    for step in PATCH_SCRIPT {
        world.take_step(step, false).expect("no failure");
        if matches!(step, Step::Rewrite) {
            let catalogue = world.store.inner.catalogue();
            let file = &catalogue.runs(TABLES[1])[0][0].description;
            versions.push((file.number, file.patched.is_some()));
        }
    }
    assert_eq!(versions, [(1, true), (1, true), (1, false)]);

    let cuts = cut_power_at_every_write(&PATCH_SCRIPT, 3);
    assert!(cuts > 100, "{cuts}");
}

#[test]
fn random_histories_keep_every_invariant() {
    let seeds = std::env::var("BAILIWICK_STORE_SEEDS").unwrap_or_else(|_| "0..20".to_owned());
    let (from, to) = seeds.split_once("..").expect("a range such as 0..1000");
    let [from, to] = [from, to].map(|seed| seed.parse::<u64>().expect("a number"));
    for seed in from..to {
        if let Err(violation) = run_random_history(seed) {
            let next = seed + 1;
            panic!("{violation}; run it again with BAILIWICK_STORE_SEEDS={seed}..{next}");
        }
    }
}

/// Returns the first violation that the simulation finds with a fault.
fn first_violation_with(fault: Fault) -> Violation {
    PLANTED.set(Some(fault));
    let violation = (0..200).find_map(|seed| run_random_history(seed).err());
    PLANTED.set(None);
    violation.unwrap_or_else(|| panic!("200 seeds did not find {fault:?}"))
}

#[test]
fn a_commit_before_the_sync_is_found() {
    let violation = first_violation_with(Fault::CommitBeforeSync);
    assert!(violation.contains("is damaged"), "{violation}");
}

#[test]
fn an_unlink_before_the_commit_is_found() {
    let violation = first_violation_with(Fault::UnlinkBeforeCommit);
    assert!(violation.contains("opening records.redb."), "{violation}");
}

#[test]
fn a_lost_erasure_is_found() {
    let violation = first_violation_with(Fault::LostErasure);
    assert!(violation.starts_with("erased row"), "{violation}");
}

#[test]
fn an_index_that_outlives_its_patch_is_found() {
    PLANTED.set(Some(Fault::ForgottenBase));
    let result = run_script_with_power_cut(&PATCH_SCRIPT, 0, PATCH_SCRIPT.len() - 1, 1_000_000);
    PLANTED.set(None);
    let violation = result.expect_err("the old index has the erased key");
    assert!(violation.starts_with("erased row 1 "), "{violation}");
}

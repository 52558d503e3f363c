//! Tests that files of every past format version stay readable, and that newer versions are refused
//! with a specific error.
//!
//! `tests/fixtures/<version>/` holds a write-ahead log, a record store, a snapshot and a backup
//! file, as the first program with that version wrote them. Fixtures are never rewritten: a format
//! change adds a folder. The versions are:
//!
//! ```text
//! 1   each table of the record store is one tree
//! 2   a table with random keys is split into pieces (crates/records/storage/src/pieces.rs)
//! 3   large tables are runs of segment files (crates/records/storage/src/runs/mod.rs)
//! 4   the index of a segment file can have a patch (crates/records/storage/src/runs/patch.rs)
//! ```
//!
//! To write the folder of a version that has none, set `BAILIWICK_WRITE_FIXTURES`, as in
//! `BAILIWICK_WRITE_FIXTURES=3 cargo test -p bailiwick-tests files_of_every`.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::{Arc, mpsc};

use anyhow::{Context, ensure};
use bailiwick_storage::{
    Access, BackupEncoder, BackupError, BackupFile, Disk, Layout, LogRecord, OsDisk, RecordStore,
    RecordStoreOptions, SnapshotError, SnapshotReader, Wal, WalError, WalOptions, write_snapshot,
};
use bailiwick_types::store::{ReadStore, Table};
use bailiwick_types::{GroupId, NodeId};
use bytes::Bytes;

/// The version whose record store splits a table into pieces.
const IN_PIECES: u32 = 2;
/// The first version whose record store has a patched index.
const WITH_PATCHES: u32 = 4;
/// The table with that index. It had the rows 0 to 99, and [`ERASED`] was erased.
const PATCHED: Table = Table::of_period(24, 4);
const ERASED: u8 = 50;
/// The table that is split into pieces, or into runs.
const SCATTERED: Table = Table::new(26);
/// The rows written to that table before each store checkpoint. The second range overlaps the
/// first.
const CHECKPOINTS: [Range<u64>; 3] = [0..64, 60..76, 76..80];
const GROUP: GroupId = GroupId(5);
const NODE: NodeId = NodeId(7);
const HEADER: &[u8] = b"{\"a\":\"header\"}\n";
const METADATA: &[u8] = b"metadata";

fn folder(version: u32) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("fixtures/{version}"))
}

/// Returns the versions that have a fixture folder, in ascending order.
fn versions() -> anyhow::Result<Vec<u32>> {
    let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures");
    let mut versions: Vec<u32> = std::fs::read_dir(fixtures)?
        .filter_map(|folder| folder.ok()?.file_name().to_str()?.parse().ok())
        .collect();
    versions.sort_unstable();
    ensure!(versions.first() == Some(&1), "{versions:?}");
    Ok(versions)
}

/// Copies a version's fixtures to a temporary folder, because opening a store or log may write to
/// it.
fn copy(version: u32) -> anyhow::Result<(tempfile::TempDir, Arc<dyn Disk>)> {
    let to = tempfile::tempdir()?;
    std::fs::create_dir(to.path().join("wal"))?;
    for path in bailiwick_tests::files(&folder(version))? {
        let name = path.strip_prefix(folder(version))?;
        std::fs::copy(&path, to.path().join(name))?;
    }
    let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(to.path().to_owned()));
    Ok((to, disk))
}

fn layout() -> Layout {
    let kinds = [(24, Access::Ranges), (SCATTERED.kind, Access::Lookups)];
    Layout::new(GROUP.0, &kinds).with_file_bytes(4096)
}

fn wal_options() -> WalOptions {
    WalOptions {
        segment_bytes: 64 << 10,
        ..WalOptions::new(NODE)
    }
}

type Row = (Table, Vec<u8>, Vec<u8>);

/// Returns the rows that the record store of a version's fixture contains.
fn rows(version: u32) -> Vec<Row> {
    let mut rows = rows_of_all();
    if version >= IN_PIECES {
        let mut latest = BTreeMap::new();
        for (number, rows) in (0..).zip(CHECKPOINTS) {
            latest.extend(rows.map(|row| (scattered(row), vec![number])));
        }

        rows.extend(
            latest
                .into_iter()
                .map(|(key, value)| (SCATTERED, key, value)),
        );
    }

    if version >= WITH_PATCHES {
        let kept = (0..100).filter(|row| *row != ERASED);
        rows.extend(kept.map(|row| (PATCHED, vec![row], vec![row; 30])));
    }

    rows.sort();
    rows
}

/// Returns a pseudo-random key for a row, so that consecutive rows lie far apart.
fn scattered(row: u64) -> Vec<u8> {
    let key = row.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    key.to_be_bytes().to_vec()
}

fn rows_of_all() -> Vec<Row> {
    let long = vec![9; 5000];
    vec![
        (Table::new(1), Vec::new(), b"state".to_vec()),
        (
            Table::of_period(24, 3),
            b"key-1".to_vec(),
            b"value".to_vec(),
        ),
        (Table::of_period(24, 3), b"key-2".to_vec(), long),
        (
            Table::new(u16::MAX),
            b"applied".to_vec(),
            b"position".to_vec(),
        ),
    ]
}

fn durably(write: impl FnOnce(bailiwick_storage::Completion)) -> anyhow::Result<()> {
    let (sender, receiver) = mpsc::channel();
    write(Box::new(move |result| {
        let _ = sender.send(result);
    }));
    Ok(receiver.recv()??)
}

fn entry(index: u64, text: &str) -> LogRecord {
    LogRecord {
        index,
        payload: Bytes::copy_from_slice(text.as_bytes()),
    }
}

fn write(version: u32) -> anyhow::Result<()> {
    // Tests run in their package's folder.
    let to = PathBuf::from(format!("fixtures/{version}"));
    ensure!(!to.exists(), "fixtures are never written anew");

    std::fs::create_dir_all(&to)?;
    let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(to.clone()));
    let wal = Wal::open(disk.clone(), wal_options())?;
    let log = wal.group(GROUP);
    durably(|done| log.save_vote(Bytes::from_static(b"vote"), done))?;

    let first = (1..=3)
        .map(|index| entry(index, "dropped or purged"))
        .collect();
    durably(|done| log.append(first, done))?;
    durably(|done| log.truncate_after(Some(2), done))?;
    durably(|done| log.append(vec![entry(3, "three"), entry(4, "four")], done))?;
    durably(|done| log.purge(2, Bytes::from_static(b"marker"), done))?;
    log.save_committed(Bytes::from_static(b"committed"));
    durably(|done| log.append(vec![entry(5, "five")], done))?;
    wal.close();

    let store = RecordStore::open(&disk, "records.redb", &RecordStoreOptions::default())?;
    store.use_files(&layout())?;
    store.write_durably(|store| {
        rows_of_all()
            .into_iter()
            .try_for_each(|(table, key, value)| store.put(table, &key, &value))
    })?;

    if version >= IN_PIECES {
        for (number, mut rows) in (0..).zip(CHECKPOINTS) {
            store.write(|store| {
                rows.try_for_each(|row| store.put(SCATTERED, &scattered(row), &[number]))
            })?;
            store.checkpoint()?;
        }
    }

    if version >= WITH_PATCHES {
        store.allow_patches();
        store.write_durably(|store| {
            (0..100).try_for_each(|row| store.put(PATCHED, &[row], &[row; 30]))
        })?;
        store.write_durably(|store| store.delete(PATCHED, &[ERASED]))?;
        store.rewrite()?;
    }

    write_snapshot(&*disk, "group.snapshot", METADATA, &store.read())?;
    let snapshot = std::fs::read(to.join("group.snapshot"))?;
    let (mut encoder, mut bytes) = BackupEncoder::begin(HEADER, snapshot.len() as u64)?;
    encoder.pass(&snapshot);
    bytes.extend_from_slice(&snapshot);
    bytes.extend_from_slice(&encoder.finish());
    std::fs::write(to.join("group.bwsave"), bytes)?;

    Ok(())
}

#[test]
fn files_of_every_version_are_read() -> anyhow::Result<()> {
    if let Ok(version) = std::env::var("BAILIWICK_WRITE_FIXTURES") {
        return write(version.parse()?);
    }

    for version in versions()? {
        let (folder, disk) = copy(version)?;
        let wal = Wal::open(disk.clone(), wal_options())?;
        let log = wal.group(GROUP);
        let state = log.state();
        ensure!((state.first, state.last) == (Some(3), Some(5)), "{state:?}");
        ensure!(state.purged == Some((2, Bytes::from_static(b"marker"))));
        ensure!(state.vote == Some(Bytes::from_static(b"vote")));
        ensure!(state.committed == Some(Bytes::from_static(b"committed")));

        let read = log.read(3..6, usize::MAX)?;
        let expected = [entry(3, "three"), entry(4, "four"), entry(5, "five")];
        ensure!(read == expected, "{read:?}");

        wal.close();
        let store = RecordStore::open(&disk, "records.redb", &RecordStoreOptions::default())?;
        let view = store.read();
        for (table, key, value) in rows(version) {
            let found = view.get(table, &key)?;
            ensure!(found == Some(value), "{table}: {found:?}");
        }

        let file = std::fs::read(folder.path().join("records.redb"))?;
        let last_piece = format!("{SCATTERED}+{}", CHECKPOINTS.len() - 1);
        let is_in_pieces = file
            .windows(last_piece.len())
            .any(|bytes| bytes == last_piece.as_bytes());
        ensure!(is_in_pieces == (version == IN_PIECES), "{last_piece}");

        let mark = b"patches, which has format version 4";
        let has_patches = file.windows(mark.len()).any(|bytes| bytes == mark);
        ensure!(has_patches == (version >= WITH_PATCHES));
        ensure!(store.has_files() == (version > IN_PIECES));

        // Converting the store changes none of its rows.
        drop(view);
        store.use_files(&layout())?;
        while store.maintain()? {}
        ensure!(store.pin()?.rows().last(SCATTERED)?.is_none());

        write_snapshot(&*disk, "converted.snapshot", METADATA, &store.read())?;
        check_snapshot(
            &SnapshotReader::open(&*disk, "converted.snapshot")?,
            version,
        )?;

        let snapshot = SnapshotReader::open(&*disk, "group.snapshot")?;
        check_snapshot(&snapshot, version)?;
        let backup = BackupFile::open(&folder.path().join("group.bwsave"))?;
        ensure!(backup.header() == HEADER);
        check_snapshot(&backup.snapshot()?, version)?;
    }

    Ok(())
}

fn check_snapshot(snapshot: &SnapshotReader, version: u32) -> anyhow::Result<()> {
    ensure!(snapshot.metadata() == METADATA);
    let mut found = Vec::new();
    snapshot.for_each_row(|table, key, value| {
        found.push((table, key.to_vec(), value.to_vec()));
        Ok(())
    })?;
    ensure!(found == rows(version), "{} rows", found.len());
    Ok(())
}

/// Sets the version after a file's eight magic bytes to 99, and recomputes the checksum if it has
/// one.
fn make_newer(path: &Path, checksum: Option<Range<usize>>) -> anyhow::Result<()> {
    let mut bytes = std::fs::read(path)?;
    bytes[8..12].copy_from_slice(&99u32.to_le_bytes());
    if let Some(of) = checksum {
        let end = of.end;
        let crc = crc32c::crc32c(&bytes[of]);
        bytes[end..end + 4].copy_from_slice(&crc.to_le_bytes());
    }
    std::fs::write(path, bytes)?;
    Ok(())
}

#[test]
fn files_of_a_newer_version_are_refused_by_name() -> anyhow::Result<()> {
    let newest = versions()?.pop().context("a version")?;
    let (folder, disk) = copy(newest)?;
    let segments = bailiwick_tests::files(&folder.path().join("wal"))?;
    let segment = segments.first().context("a segment")?;
    make_newer(segment, Some(0..28))?;

    let refused = Wal::open(disk.clone(), wal_options());
    ensure!(
        matches!(
            &refused,
            Err(WalError::UnsupportedVersion { found: 99, .. })
        ),
        "{refused:?}"
    );

    let path = folder.path().join("group.snapshot");
    make_newer(&path, None)?;
    let refused = SnapshotReader::open(&*disk, "group.snapshot").map(drop);
    ensure!(
        matches!(
            &refused,
            Err(SnapshotError::UnsupportedVersion { found: 99, .. })
        ),
        "{refused:?}"
    );

    let path = folder.path().join("group.bwsave");
    make_newer(&path, None)?;
    let refused = BackupFile::open(&path).map(drop);
    ensure!(
        matches!(
            &refused,
            Err(BackupError::UnsupportedVersion { found: 99, .. })
        ),
        "{refused:?}"
    );
    Ok(())
}

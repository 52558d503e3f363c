//! Installs an input as a segment file of a record store, as if another replica had sent it. The
//! store then reads the file, and erases a row from it.
//!
//! ```text
//! input = first key <part> last key <part> filter <part> index (<part> page)*
//! ```
//! The index has zeros in place of each page's correct offset, length and checksum.

use bailiwick_storage::{
    Access, FileEntry, FileList, Layout, RecordStore, RecordStoreOptions, SimulatedDisk,
};
use bailiwick_types::store::{ALL_KEYS, ReadStore, StoreError, Table};
use crc32c::crc32c;
use serde_json::json;

use crate::{fill_in, number_at};

const TABLE: Table = Table::of_period(25, 1);
const HEADER: &[u8] = b"BWKROWS\n\x03\0\0\0\x07\0\0\0";
const RECEIVED: &str = "received";

/// Returns whether the store can read rows from the file, and erase one.
pub fn accepts(input: &[u8]) -> bool {
    let Some((file, entry)) = assemble(input) else {
        return false;
    };
    let disk = SimulatedDisk::new(0);
    crate::logs::write(&disk, RECEIVED, &file);
    entry.check(&disk, RECEIVED).is_ok() && read_and_erase(&disk, entry).unwrap_or(false)
}

/// Returns the file, and the entry with which its sender describes it.
fn assemble(input: &[u8]) -> Option<(Vec<u8>, FileEntry)> {
    let [first, last, filter, index, ref pages @ ..] = crate::parts(input)[..] else {
        return None;
    };

    let mut file = HEADER.to_vec();
    let mut append = |bytes: &[u8]| {
        file.extend(bytes);
        let offset = file.len() - bytes.len();
        [offset as u32, bytes.len() as u32, crc32c(bytes)]
    };

    let mut index = index.to_vec();
    for (number, page) in pages.iter().take(number_at(&index, 0)?).enumerate() {
        for (field, correct) in append(page).into_iter().enumerate() {
            fill_in(&mut index, 8 + 16 * number + 4 * field, correct);
        }
    }

    let description = json!({
        "number": 1,
        "filter": (!filter.is_empty()).then(|| append(filter)),
        "index": append(&index),
        "rows": 12 * pages.len(),
        "deletions": 0,
        "dead_bytes": 0,
        "must_zero": false,
        "first": first,
        "last": last,
    });
    let entry = json!({ "table": TABLE, "run": 0, "description": description });
    Some((file, serde_json::from_value(entry).expect("an entry")))
}

fn read_and_erase(disk: &SimulatedDisk, entry: FileEntry) -> Result<bool, StoreError> {
    let store = RecordStore::open(&disk.shared(), "records", &RecordStoreOptions::default())?;
    let files = FileList {
        layout: Some(Layout::new(7, &[(TABLE.kind, Access::Lookups)]).with_file_bytes(1024)),
        files: vec![entry],
    };
    store.replace(&files, |_| RECEIVED.into(), |_| Ok::<_, StoreError>(()))?;
    store.allow_patches();

    let view = store.read();
    let rows = view.scan(TABLE, ALL_KEYS, 1000)?;
    view.last(TABLE)?;

    for (key, _) in rows.iter().take(20) {
        view.get(TABLE, key)?;
        view.scan_prefix(TABLE, key, 2)?;
    }

    drop(view);

    let Some((key, _)) = rows.get(rows.len() / 2) else {
        return Ok(false);
    };
    store.write_durably(|rows| rows.delete(TABLE, key))?;
    store.rewrite()?;

    let pinned = store.pin()?;
    for file in &pinned.files().files {
        pinned.read(file, 0, usize::MAX)?;
    }

    Ok(true)
}

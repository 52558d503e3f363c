//! Compares two snapshot files, and lists the rows that only one of them has. Operators use this to
//! find the records and cases that one side of a split group lacks. It needs no cluster and no key.

use std::cmp::Ordering;
use std::path::Path;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};

use bailiwick_shard::audit::{RowId, row_id};
use bailiwick_storage::BackupFile;
use bailiwick_types::store::{StoreError, Table};

use super::verify::VerifyError;

/// The number of row keys by which the reading of one file may run ahead of the other.
const AHEAD: usize = 4096;

/// The next row key of a file, or the error that ended the reading.
type Next = Result<(Table, Vec<u8>), VerifyError>;

/// Reads two snapshot files once, and calls `found` for each row that only one of them has. Its
/// first argument is `true` if that is the first file. The files are streamed in key order, so
/// neither is loaded into memory.
///
/// # Errors
/// [`VerifyError`] if a file cannot be read to its end.
pub fn differences(
    [first, second]: [&Path; 2],
    mut found: impl FnMut(bool, RowId),
) -> Result<(), VerifyError> {
    let [first_file, other] = [BackupFile::open(first)?, BackupFile::open(second)?];
    std::thread::scope(|scope| {
        let keys = |file| {
            let (sender, keys) = sync_channel(AHEAD);
            scope.spawn(move || send_keys(&file, &sender));
            keys
        };
        merge([keys(first_file), keys(other)], &mut found)
    })
}

fn merge(
    [first_file, other]: [Receiver<Next>; 2],
    found: &mut impl FnMut(bool, RowId),
) -> Result<(), VerifyError> {
    let next = |keys: &Receiver<Next>| keys.recv().ok().transpose();
    let mut tell = |is_first, (table, key): &(Table, Vec<u8>)| {
        // This always matches, because `send_keys` sends only keys that have a row id.
        if let Some(kept) = row_id(*table, key) {
            found(is_first, kept);
        }
    };

    let mut left = next(&first_file)?;
    let mut right = next(&other)?;
    loop {
        let order = match (&left, &right) {
            (None, None) => return Ok(()),
            (Some(_), None) => Ordering::Less,
            (None, Some(_)) => Ordering::Greater,
            (Some(left), Some(right)) => left.cmp(right),
        };
        if let (Ordering::Less, Some(key)) = (order, &left) {
            tell(true, key);
        }
        if let (Ordering::Greater, Some(key)) = (order, &right) {
            tell(false, key);
        }

        if order.is_le() {
            left = next(&first_file)?;
        }
        if order.is_ge() {
            right = next(&other)?;
        }
    }
}

/// Sends the keys of the rows to compare. It stops if the receiver is dropped, as happens when the
/// other file fails.
fn send_keys(file: &BackupFile, keys: &SyncSender<Next>) {
    let gone = || StoreError("nobody reads on".to_owned());
    let read = |file: &BackupFile| {
        file.snapshot()?.for_each_row(|table, key, _| {
            if row_id(table, key).is_none() {
                return Ok(());
            }
            keys.send(Ok((table, key.to_vec()))).map_err(|_| gone())
        })?;
        Ok(())
    };
    if let Err(error) = read(file) {
        // Pass the error on. If that fails, the receiver is gone and no longer needs it.
        let _ = keys.send(Err(error));
    }
}

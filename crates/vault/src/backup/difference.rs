//! What only one of two snapshot files has: how the records and cases are found that one side of a split group is
//! missing. Needs no cluster and no key.

use std::cmp::Ordering;
use std::path::Path;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};

use bailiwick_shard::audit::{RowId, row_id};
use bailiwick_storage::BackupFile;
use bailiwick_types::store::{StoreError, Table};

use super::verify::VerifyError;

/// Keys of a file that are read ahead of the other's.
const AHEAD: usize = 4096;

/// A file's next key, or why there is none.
type Next = Result<(Table, Vec<u8>), VerifyError>;

/// Reads both files once and gives each thing that only one has: whether it is the first, and what. Files are read in the
/// order of their keys, so that nothing of them is kept in memory.
///
/// # Errors
/// [`VerifyError`] when one cannot be read to its end.
pub fn differences(
    [first, second]: [&Path; 2],
    mut found: impl FnMut(bool, RowId),
) -> Result<(), VerifyError> {
    let [one, other] = [BackupFile::open(first)?, BackupFile::open(second)?];
    std::thread::scope(|scope| {
        let keys = |file| {
            let (sender, keys) = sync_channel(AHEAD);
            scope.spawn(move || send_keys(&file, &sender));
            keys
        };
        merge([keys(one), keys(other)], &mut found)
    })
}

fn merge(
    [one, other]: [Receiver<Next>; 2],
    found: &mut impl FnMut(bool, RowId),
) -> Result<(), VerifyError> {
    let next = |keys: &Receiver<Next>| keys.recv().ok().transpose();
    let mut tell = |is_first, (table, key): &(Table, Vec<u8>)| {
        // Only keys of such things are sent.
        if let Some(kept) = row_id(*table, key) {
            found(is_first, kept);
        }
    };
    let (mut left, mut right) = (next(&one)?, next(&other)?);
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
            left = next(&one)?;
        }
        if order.is_ge() {
            right = next(&other)?;
        }
    }
}

/// Sends the keys of what counts. Whoever reads them may have failed with the other file.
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
        // The reader has gone, or hears why there is no more.
        let _ = keys.send(Err(error));
    }
}

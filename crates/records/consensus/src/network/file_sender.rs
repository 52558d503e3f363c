//! Sends a member the files of a record store, straight from the store and without those that the
//! member has from an earlier attempt.
//!
//! The files are pinned while they are sent, which keeps erased records on the disk. An attempt
//! therefore ends after a few minutes, and the next one continues with the store as it is by then.

use std::io;
use std::sync::Arc;

use bailiwick_storage::{FileEntry, PinnedStore};
use bailiwick_transport::{StreamError, StreamReceiver, StreamSender};
use bytes::Bytes;
use tokio::time::{Instant, timeout};

use crate::network::links::LinkError;
use crate::network::snapshot_sender::{SNAPSHOT_CHUNK, SNAPSHOT_STALL, send_chunk};
use crate::raft::{decode, malformed};
use crate::storage::group_machine::run_blocking;
use crate::storage::snapshot_receivers::SnapshotTransfer;

/// Sends `list`, the encoded list of the pinned files, and then the files that the member asks for.
///
/// # Errors
/// [`LinkError::Unfinished`] if the attempt's time has run out, or any error of the stream or disk.
pub(super) async fn send_files(
    pinned: &Arc<PinnedStore>,
    list: Bytes,
    transfer: &SnapshotTransfer,
    sender: &mut StreamSender,
    receiver: &mut StreamReceiver,
) -> Result<(), LinkError> {
    let until = Instant::now() + transfer.time_limit();
    for chunk in list.chunks(SNAPSHOT_CHUNK) {
        send_chunk(sender, list.slice_ref(chunk)).await?;
    }

    let answer = timeout(SNAPSHOT_STALL, receiver.recv())
        .await
        .map_err(|_| LinkError::Timeout)??
        .ok_or(StreamError::Reset)?;
    let missing = missing_files(pinned, &answer).map_err(LinkError::Malformed)?;
    for entry in &missing {
        if until <= Instant::now() {
            transfer.ran_out_of_time(missing.iter().map(FileEntry::length).sum());
            // Let the member verify and keep the last file. It then refuses the incomplete
            // snapshot.
            if sender.finish().await.is_ok() {
                let _ = timeout(SNAPSHOT_STALL, receiver.recv()).await;
            }
            return Err(LinkError::Unfinished);
        }

        send_file(pinned, entry, sender).await?;
    }

    Ok(())
}

/// Returns the files that the member's answer asks for.
fn missing_files(pinned: &PinnedStore, answer: &[u8]) -> io::Result<Vec<FileEntry>> {
    let are_missing: Vec<bool> = decode(answer)?;
    let files = &pinned.files().files;
    if are_missing.len() != files.len() {
        return Err(malformed("the answer does not match the list of files"));
    }
    Ok(files
        .iter()
        .zip(are_missing)
        .filter(|(_, is_missing)| *is_missing)
        .map(|(entry, _)| entry.clone())
        .collect())
}

async fn send_file(
    pinned: &Arc<PinnedStore>,
    entry: &FileEntry,
    sender: &mut StreamSender,
) -> Result<(), LinkError> {
    for offset in (0..entry.length()).step_by(SNAPSHOT_CHUNK) {
        let pinned = pinned.clone();
        let entry = entry.clone();
        let chunk = run_blocking(move || {
            pinned
                .read(&entry, offset, SNAPSHOT_CHUNK)
                .map_err(io::Error::other)
        })
        .await
        .map_err(LinkError::Malformed)?;
        send_chunk(sender, Bytes::from(chunk)).await?;
    }
    Ok(())
}

//! Receives a snapshot from a group's leader, verifies it, and has openraft install it.

use std::io;

use bailiwick_storage::{FileEntry, FileList, SnapshotReceiver};
use bailiwick_transport::{Refusal, StreamReceiver, StreamSender};
use bailiwick_types::{NodeId, codec};
use bytes::Bytes;
use futures::future::join;
use openraft::storage::Snapshot;

use crate::consistency::replica_checks::EntryHandling;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::network::server::{check_sender, reply, stopped};
use crate::network::wire::{Addressee, SnapshotForm, SnapshotHead, refusal, refuse};
use crate::raft::{decode, encode};
use crate::repair::lost_entries::contradicted;
use crate::storage::group_machine::{GroupMachine, SnapshotData, run_blocking};
use crate::storage::incoming::{PartialFile, ROWS_PREFIX};

/// The maximum size of a received snapshot in bytes, enough for a store of two billion records. The
/// alert `BailiwickGroupLarge` fires at half this size.
const SNAPSHOT_BYTES: u64 = 1 << 40;

/// The maximum size in bytes of the list of a store's files. The largest store needs a sixth of it.
const LIST_BYTES: u64 = 64 << 20;

impl Host {
    pub(super) async fn receive_snapshot(
        &self,
        from: NodeId,
        to: Addressee,
        head: SnapshotHead,
        form: SnapshotForm,
        mut sender: StreamSender,
        mut receiver: StreamReceiver,
    ) -> Result<(), Refusal> {
        let group = self.addressed_to(from, to)?;
        check_sender(from, &head.vote)?;
        check_snapshot_length(head.length)?;

        let last = head.meta.last_log_id.into_iter().collect();
        self.check_leader_log(&group, head.vote, last).await?;
        let machine = &group.machine;
        if group.keeps_lost_entries() && machine.checks().entries() == EntryHandling::Applied {
            return Err(contradicted());
        }

        // A second snapshot from this sender would replace the file being loaded, and be deleted
        // when that load ends.
        if machine.is_loading() {
            return Err(refuse(
                refusal::SNAPSHOT,
                "another snapshot is still being loaded",
            ));
        }

        let mut turn = machine.incoming().begin().await;

        // The group may have been removed during the wait.
        self.addressed_to(from, to)?;
        let number = turn.number;
        let rows = machine.path(&format!("{ROWS_PREFIX}{from}.snapshot"));
        let receive = async {
            let (files, length) = match form {
                SnapshotForm::Rows => (FileList::default(), head.length),
                SnapshotForm::Files => {
                    let files = receive_list(head.length, &mut receiver).await?;
                    let files =
                        receive_files(self, machine, number, files, &mut sender, &mut receiver)
                            .await?;
                    (files, decode(&next_message(&mut receiver).await?)?)
                }
            };
            if length > SNAPSHOT_BYTES {
                return Err(io::Error::other("the snapshot is too long"));
            }

            // The rows take their space twice while they are loaded.
            self.check_room(2 * length)?;
            receive_rows(machine, &rows, length, &mut receiver).await?;
            Ok(files)
        };

        let received = tokio::select! {
            biased;
            () = turn.until_superseded() => Err(io::Error::other("another snapshot is arriving")),
            received = Box::pin(receive) => received,
        };
        let files = received.map_err(|error| refuse(refusal::SNAPSHOT, error.to_string()))?;

        // Check again that the group is allowed on this node, because that may have changed while
        // the snapshot was arriving.
        let group = self.addressed_to(from, to)?;
        check_rebuilt(&group, &head).await?;

        let prepared = self.prepare_installation(from, &group, &head.meta, &rows, &files);
        let former = Box::pin(prepared).await?;
        let snapshot = Snapshot {
            meta: head.meta,
            snapshot: SnapshotData::Received { rows, files, turn },
        };
        let installed = group.raft.install_full_snapshot(head.vote, snapshot).await;
        drop(former);

        let answer = reply(&installed.map_err(|error| stopped(&error))?)?;
        if sender.send(answer).await.is_ok() {
            let _ = sender.finish().await;
        }

        Ok(())
    }

    /// Fails if this many more bytes of a snapshot would take the space that the node needs.
    fn check_room(&self, bytes: u64) -> io::Result<()> {
        if self.has_room_for(bytes) {
            return Ok(());
        }
        let text = format!("the disk has no room for {bytes} more bytes of the snapshot");
        Err(io::Error::new(io::ErrorKind::StorageFull, text))
    }
}

/// Refuses a snapshot whose announced length exceeds the limit, before any of it is written.
fn check_snapshot_length(length: u64) -> Result<(), Refusal> {
    if length > SNAPSHOT_BYTES {
        let text = format!("the snapshot is too long: {length} bytes (limit {SNAPSHOT_BYTES})");
        return Err(refuse(refusal::SNAPSHOT, text));
    }
    Ok(())
}

/// While a diverged replica is being replaced, refuses a snapshot that ends before the replica's
/// Raft log does. The replica would otherwise lose entries that it has acknowledged.
async fn check_rebuilt(group: &HostedGroup, head: &SnapshotHead) -> Result<(), Refusal> {
    if group.machine.checks().entries() == EntryHandling::Applied {
        return Ok(());
    }
    let (_, last) = group.log_ends().await;
    match &head.meta.last_log_id {
        Some(end) if end.index >= last => Ok(()),
        _ => {
            let text = "the snapshot ends before this replica's log";
            Err(refuse(refusal::SNAPSHOT, text))
        }
    }
}

async fn next_message(receiver: &mut StreamReceiver) -> io::Result<Bytes> {
    let message = receiver.recv().await.map_err(io::Error::other)?;
    message.ok_or_else(|| io::Error::other("the snapshot ended early"))
}

/// Receives the list of the sender's files, whose encoding is `length` bytes long.
async fn receive_list(length: u64, receiver: &mut StreamReceiver) -> io::Result<FileList> {
    if length > LIST_BYTES {
        return Err(io::Error::other("the list of files is too long"));
    }

    let mut bytes = Vec::new();
    while (bytes.len() as u64) < length {
        bytes.extend_from_slice(&next_message(receiver).await?);
    }

    let list: FileList = codec::decode_file(&bytes).map_err(io::Error::other)?;
    let total = list
        .files
        .iter()
        .map(FileEntry::length)
        .fold(0, u64::saturating_add);
    if total > SNAPSHOT_BYTES {
        return Err(io::Error::other("the snapshot is too long"));
    }

    Ok(list)
}

/// Asks for the files of `list` that no earlier transfer has brought, and receives them. Each is
/// verified and synced while the next one arrives.
async fn receive_files(
    host: &Host,
    machine: &GroupMachine,
    turn: u64,
    list: FileList,
    sender: &mut StreamSender,
    receiver: &mut StreamReceiver,
) -> io::Result<FileList> {
    let own = machine.clone();
    let (missing, list) = run_blocking(move || Ok((own.missing_files(&list)?, list))).await?;
    let wanted = list.files.iter().zip(&missing).filter(|(_, is)| **is);
    host.check_room(wanted.map(|(entry, _)| entry.length()).sum())?;
    sender
        .send(encode(&missing)?)
        .await
        .map_err(io::Error::other)?;

    let mut complete = None;
    for (entry, is_missing) in list.files.iter().zip(missing) {
        if is_missing {
            host.check_room(entry.length())?;
            let next = receive_file(machine.clone(), entry.clone(), turn, receiver);
            let (kept, next) = join(keep(complete.take()), next).await;
            kept?;
            complete = Some(next?);
        }
    }

    keep(complete).await?;
    Ok(list)
}

async fn receive_file(
    machine: GroupMachine,
    entry: FileEntry,
    turn: u64,
    receiver: &mut StreamReceiver,
) -> io::Result<PartialFile> {
    let mut file = run_blocking(move || PartialFile::create(machine, entry, turn)).await?;
    while !file.is_complete() {
        let chunk = next_message(receiver).await?;
        file = run_blocking(move || file.write(&chunk).map(|()| file)).await?;
    }
    Ok(file)
}

async fn keep(file: Option<PartialFile>) -> io::Result<()> {
    match file {
        Some(file) => run_blocking(move || file.keep()).await,
        None => Ok(()),
    }
}

/// Receives a snapshot file, and verifies its length and content.
async fn receive_rows(
    machine: &GroupMachine,
    path: &str,
    length: u64,
    receiver: &mut StreamReceiver,
) -> io::Result<()> {
    let disk = machine.disk().clone();
    let path = path.to_owned();
    let mut file =
        run_blocking(move || SnapshotReceiver::create(disk, &path).map_err(io::Error::other))
            .await?;

    let mut received = 0;
    while let Some(chunk) = receiver.recv().await.map_err(io::Error::other)? {
        received += chunk.len() as u64;
        if received > length {
            return Err(io::Error::other("the snapshot is longer than announced"));
        }

        file = run_blocking(move || {
            file.write(&chunk).map_err(io::Error::other)?;
            Ok(file)
        })
        .await?;
    }

    if received != length {
        return Err(io::Error::other("the snapshot ended early"));
    }

    run_blocking(move || file.finish().map_err(io::Error::other)).await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// This limit is documented in docs/operators/replace-a-vault.md.
    #[test]
    fn a_snapshot_beyond_one_tebibyte_is_refused() {
        assert_eq!(check_snapshot_length(1 << 40), Ok(()));
        let text = "the snapshot is too long: 1099511627777 bytes (limit 1099511627776)";
        let refused = refuse(refusal::SNAPSHOT, text);
        assert_eq!(check_snapshot_length((1 << 40) + 1), Err(refused));
    }
}

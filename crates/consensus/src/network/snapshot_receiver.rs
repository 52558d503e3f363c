//! Receives a snapshot from a group's leader, verifies it, and has openraft install it.

use std::io;

use bailiwick_storage::SnapshotReceiver;
use bailiwick_transport::{Refusal, StreamReceiver, StreamSender};
use bailiwick_types::NodeId;
use openraft::storage::Snapshot;

use crate::consistency::replica_checks::EntryHandling;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::network::server::{check_sender, reply, stopped};
use crate::network::wire::{Addressee, SnapshotHead, refusal, refuse};
use crate::storage::group_machine::{SnapshotData, blocking};

/// The maximum size of a received snapshot in bytes, enough for a store of two billion records. The
/// alert `BailiwickGroupLarge` fires at half this size.
const SNAPSHOT_BYTES: u64 = 1 << 40;

impl Host {
    pub(super) async fn receive_snapshot(
        &self,
        from: NodeId,
        to: Addressee,
        head: SnapshotHead,
        mut sender: StreamSender,
        receiver: StreamReceiver,
    ) -> Result<(), Refusal> {
        let group = self.addressed_to(from, to)?;
        check_sender(from, &head.vote)?;
        check_snapshot_length(head.length)?;
        // A second snapshot from this sender would replace the file being loaded, and be deleted when that load ends.
        if group.machine.is_loading() {
            return Err(refuse(
                refusal::SNAPSHOT,
                "another snapshot is still being loaded",
            ));
        }
        let path = group.machine.path(&format!("from-{from}.snapshot"));
        receive_file(&group, &path, head.length, receiver)
            .await
            .map_err(|error| refuse(refusal::SNAPSHOT, error.to_string()))?;
        // Check again that the group is allowed on this node, because that may have changed while
        // the snapshot was arriving.
        let group = self.addressed_to(from, to)?;
        check_rebuilt(&group, &head).await?;
        let snapshot = Snapshot {
            meta: head.meta,
            snapshot: SnapshotData::File(path),
        };
        let installed = group.raft.install_full_snapshot(head.vote, snapshot).await;
        let answer = reply(&installed.map_err(|error| stopped(&error))?)?;
        if sender.send(answer).await.is_ok() {
            let _ = sender.finish().await;
        }
        Ok(())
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
/// Raft log does. openraft asserts that a log never gets shorter under the same leader.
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

/// Receives a snapshot into a file, and verifies its length and content.
async fn receive_file(
    group: &HostedGroup,
    path: &str,
    length: u64,
    mut receiver: StreamReceiver,
) -> io::Result<()> {
    let disk = group.machine.disk().clone();
    let path = path.to_owned();
    let mut file =
        blocking(move || SnapshotReceiver::create(disk, &path).map_err(io::Error::other)).await?;
    let mut received = 0;
    while let Some(chunk) = receiver.recv().await.map_err(io::Error::other)? {
        received += chunk.len() as u64;
        if received > length {
            return Err(io::Error::other("the snapshot is longer than announced"));
        }
        file = blocking(move || {
            file.write(&chunk).map_err(io::Error::other)?;
            Ok(file)
        })
        .await?;
    }
    if received != length {
        return Err(io::Error::other("the snapshot ended early"));
    }
    blocking(move || file.finish().map_err(io::Error::other)).await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// This limit is documented in docs/operations.md.
    #[test]
    fn a_snapshot_beyond_one_tebibyte_is_refused() {
        assert_eq!(check_snapshot_length(1 << 40), Ok(()));
        let text = "the snapshot is too long: 1099511627777 bytes (limit 1099511627776)";
        let refused = refuse(refusal::SNAPSHOT, text);
        assert_eq!(check_snapshot_length((1 << 40) + 1), Err(refused));
    }
}

//! Sending a snapshot to a member, over a connection of its own, and waiting until the member has loaded it.
//!
//! For a large group that takes hours, and a failure makes it all begin again. So a busy member is asked again, and a
//! connection that breaks while the member loads is no failure.

use std::io;
use std::time::Duration;

use bailiwick_storage::SnapshotReader;
use bailiwick_transport::{
    CallError, Operation, Purpose, StreamError, StreamReceiver, StreamSender,
};
use bytes::Bytes;
use openraft::raft::{AppendEntriesRequest, SnapshotResponse};
use tokio::time::{Instant, sleep, timeout};

use crate::consistency::replica_checks::write_content;
use crate::membership::member_id::MemberId;
use crate::network::client::{APPEND_STALL, Network, finish};
use crate::network::links::LinkError;
use crate::network::wire::{Addressee, AppendAnswer, SnapshotHead, address};
use crate::raft::{LogId, Types, Vote, decode, encode, index_of};
use crate::storage::group_machine::{GroupMachine, SnapshotData, blocking};
use crate::storage::snapshot_receivers::{SnapshotTransfer, loading_time};

/// Bytes of one message of a snapshot's stream.
const SNAPSHOT_CHUNK: usize = 512 << 10;
/// A receiver may take this long to load a snapshot once it has all of it, plus the [`loading_time`] of its size.
const SNAPSHOT_INSTALL: Duration = Duration::from_secs(10 * 60);
/// A chunk of a snapshot that finds no room for this long means that the receiver is stuck. It may be as long until it
/// takes the first one.
const SNAPSHOT_STALL: Duration = Duration::from_secs(30);
/// A receiver that cannot be reached for this long while it loads is given up.
const UNREACHABLE: Duration = Duration::from_secs(10 * 60);

type Snapshot = openraft::alias::SnapshotOf<Types, SnapshotData>;

/// Writes the snapshot to a file, sends it in chunks and waits until it is installed.
pub(crate) async fn send_snapshot(
    network: &Network,
    to: MemberId,
    vote: Vote,
    snapshot: Snapshot,
) -> Result<SnapshotResponse<Types>, LinkError> {
    if !network.machine.serves() {
        return Err(LinkError::Differs);
    }
    // openraft tries again and again, and to write a large group's snapshot takes minutes: not for a member that is down.
    let reached = timeout(4 * network.patience, network.links.reach(to.node()));
    drop(reached.await.map_err(|_| LinkError::Timeout)??);
    let (group, node) = (network.target.group, to.node());
    let last = index_of(snapshot.meta.last_log_id);
    let transfer = SnapshotTransfer::begin(&network.machine, to, last);
    tracing::info!(%group, %node, last, "sending a snapshot");
    let response = write_and_send(network, to, vote, snapshot)
        .await
        .inspect_err(|error| tracing::info!(%group, %node, %error, "sending a snapshot failed"))?;
    tracing::info!(%group, %node, last, "a snapshot was delivered");
    transfer.loaded();
    Ok(response)
}

async fn write_and_send(
    network: &Network,
    to: MemberId,
    vote: Vote,
    snapshot: Snapshot,
) -> Result<SnapshotResponse<Types>, LinkError> {
    let file = TemporaryFile {
        machine: network.machine.clone(),
        path: network.machine.path(&format!("to-{}.snapshot", to.node())),
    };
    let meta = snapshot.meta.clone();
    let last = meta.last_log_id;
    let reader = file.write(snapshot).await.map_err(LinkError::Malformed)?;
    let length = reader.length();
    let head = SnapshotHead { vote, meta, length };
    let header = address(Addressee::new(network.target, to), head).map_err(LinkError::Malformed)?;
    let (sender, mut receiver) = open_transfer(network, to, header).await?;
    send_file(reader, sender).await?;
    let loaded = async {
        match receiver.recv().await {
            Ok(Some(answer)) => decode(&answer).map_err(LinkError::Malformed),
            Ok(None) => Err(StreamError::Reset.into()),
            Err(StreamError::Closed) => ask_until_loaded(network, to, vote, last).await,
            Err(error) => Err(error.into()),
        }
    };
    timeout(install_patience(length), loaded)
        .await
        .map_err(|_| LinkError::Timeout)?
}

/// Finds out whether a member has loaded the snapshot whose answer was lost with its connection. An empty append behind
/// the snapshot's last entry tells: a member that is loading answers it afterwards, and any other reports a conflict.
async fn ask_until_loaded(
    network: &Network,
    to: MemberId,
    vote: Vote,
    last: Option<LogId>,
) -> Result<SnapshotResponse<Types>, LinkError> {
    let peer = network.peer(to);
    let question = AppendEntriesRequest {
        vote,
        prev_log_id: last,
        entries: Vec::new(),
        leader_commit: None,
    };
    let mut reached = Instant::now();
    loop {
        match peer.append_once(&question, APPEND_STALL).await {
            Ok(AppendAnswer::Matched(_)) => return Ok(SnapshotResponse::new(vote)),
            Ok(AppendAnswer::HigherVote(higher)) => return Ok(SnapshotResponse::new(higher)),
            Ok(AppendAnswer::Conflict(_)) => return Err(StreamError::Closed.into()),
            Err(error @ LinkError::Call(CallError::Refused { .. })) => return Err(error),
            // Its process has ended, and the loading with it.
            Err(error) if error.refused() => return Err(error),
            Err(error @ (LinkError::Connect(_) | LinkError::UnknownNode(_))) => {
                if reached.elapsed() > UNREACHABLE {
                    return Err(error);
                }
            }
            Err(_) => reached = Instant::now(),
        }
        sleep(network.patience).await;
    }
}

/// Opens the stream of a snapshot. A large one was written for minutes: a member that is busy just now is asked again, before
/// that begins anew.
async fn open_transfer(
    network: &Network,
    to: MemberId,
    header: Bytes,
) -> Result<(StreamSender, StreamReceiver), LinkError> {
    let until = Instant::now() + SNAPSHOT_STALL;
    loop {
        let opened = network.links.open(
            to.node(),
            Operation::RaftSnapshot,
            header.clone(),
            Purpose::Bulk,
            4 * network.patience,
        );
        match opened.await {
            Err(error @ (LinkError::Connect(_) | LinkError::Timeout))
                if !error.refused() && Instant::now() < until =>
            {
                sleep(network.patience).await;
            }
            opened => return opened,
        }
    }
}

/// How long a receiver may take to load a snapshot of so many bytes.
pub(crate) fn install_patience(bytes: u64) -> Duration {
    SNAPSHOT_INSTALL + loading_time(bytes)
}

async fn send_file(mut reader: SnapshotReader, mut sender: StreamSender) -> Result<(), LinkError> {
    let mut offset = 0;
    loop {
        let (returned, chunk) = blocking(move || {
            let chunk = reader
                .read_raw(offset, SNAPSHOT_CHUNK)
                .map_err(io::Error::other)?;
            Ok((reader, chunk))
        })
        .await
        .map_err(LinkError::Malformed)?;
        reader = returned;
        if chunk.is_empty() {
            finish(sender).await;
            return Ok(());
        }
        offset += chunk.len() as u64;
        timeout(SNAPSHOT_STALL, sender.send(Bytes::from(chunk)))
            .await
            .map_err(|_| LinkError::Timeout)??;
    }
}

/// A snapshot's file on the sender's disk, which is removed when it is of no more use.
struct TemporaryFile {
    machine: GroupMachine,
    path: String,
}

impl TemporaryFile {
    /// Writes the snapshot, unless it is a file already, and opens it.
    async fn write(&self, snapshot: Snapshot) -> io::Result<SnapshotReader> {
        let (machine, path) = (self.machine.clone(), self.path.clone());
        blocking(move || {
            let disk = machine.disk().as_ref();
            let path = match snapshot.snapshot {
                SnapshotData::File(path) => path,
                SnapshotData::View(view) => {
                    let meta = encode(&snapshot.meta)?;
                    planted!(ShortSnapshot => {
                        let short = crate::simulation::planted::Short(&view);
                        bailiwick_storage::write_snapshot(disk, &path, &meta, &short).map_err(io::Error::other)?;
                        return SnapshotReader::open(disk, &path).map_err(io::Error::other);
                    });
                    write_content(disk, &path, &meta, &view)?;
                    path
                }
            };
            SnapshotReader::open(disk, &path).map_err(io::Error::other)
        })
        .await
    }
}

impl Drop for TemporaryFile {
    fn drop(&mut self) {
        // Left behind, it is overwritten by the next one and removed at the next start.
        let _ = self.machine.disk().remove(&self.path);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A disk takes hours for hundreds of gigabytes, and a leader that gives up before begins anew for ever.
    #[test]
    fn a_larger_snapshot_may_take_longer_to_load() {
        assert_eq!(install_patience(0), SNAPSHOT_INSTALL);
        let day = Duration::from_secs(24 * 60 * 60);
        assert!(install_patience(300 << 30) > 3 * day);
    }
}

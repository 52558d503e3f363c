//! Sending a snapshot to a member, over a connection of its own, and waiting until the member has
//! loaded it.
//!
//! A store that has files of its own sends those as they are (`file_sender`), and only its other
//! rows go through a temporary file. Any other store sends all its rows that way.
//!
//! Loading many rows takes long, and a failure restarts it. So the sender retries a busy member,
//! and keeps waiting if the connection breaks during the load.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_storage::SnapshotReader;
use bailiwick_transport::{
    CallError, Procedure, Purpose, StreamError, StreamReceiver, StreamSender,
};
use bailiwick_types::codec;
use bailiwick_types::store::ReadStore;
use bytes::Bytes;
use openraft::raft::{AppendEntriesRequest, SnapshotResponse};
use tokio::time::{Instant, sleep, timeout};

use crate::consistency::replica_checks::write_content;
use crate::membership::member_id::MemberId;
use crate::network::client::{APPEND_STALL, Network, finish};
use crate::network::file_sender::send_files;
use crate::network::links::LinkError;
use crate::network::wire::{Addressee, AppendAnswer, SnapshotForm, SnapshotHead, encode_addressed};
use crate::raft::{LogId, SnapshotMeta, Types, Vote, decode, encode, index_or_zero};
use crate::repair::reversion::adoptable_vote;
use crate::storage::group_machine::{AppliedState, GroupMachine, SnapshotData, run_blocking};
use crate::storage::snapshot_receivers::SnapshotTransfer;

/// The size in bytes of each message in a snapshot stream.
pub(super) const SNAPSHOT_CHUNK: usize = 512 << 10;
/// The time that a receiver gets to load a complete snapshot, in addition to the [`max_load_time`]
/// for its size.
const SNAPSHOT_INSTALL: Duration = Duration::from_mins(10);
/// The lowest speed at which a replica is expected to load a snapshot. The sender's timeout is
/// derived from it.
const MIN_LOAD_BYTES_PER_SECOND: u64 = 1 << 20;
/// How long opening the stream, or sending one chunk, may take.
pub(super) const SNAPSHOT_STALL: Duration = Duration::from_secs(30);
/// The sender gives up on a loading member that is unreachable for this long.
const UNREACHABLE_TIMEOUT: Duration = Duration::from_mins(10);

type Snapshot = openraft::alias::SnapshotOf<Types, SnapshotData>;

/// Sends a snapshot that is at least as new as `snapshot`, and waits until it is installed.
pub(crate) async fn send_snapshot(
    network: &Network,
    to: MemberId,
    vote: Vote,
    snapshot: Snapshot,
) -> Result<SnapshotResponse<Types>, LinkError> {
    if !network.machine.serves() {
        return Err(LinkError::Differs);
    }

    // Check first that the member is reachable. openraft retries constantly, and writing a large
    // group's snapshot takes minutes.
    let reached = timeout(4 * network.patience, network.links.reach(to.node()));
    drop(reached.await.map_err(|_| LinkError::Timeout)??);

    let group = network.target.kind;
    let node = to.node();
    let last = index_or_zero(snapshot.meta.last_log_id);
    let transfer = SnapshotTransfer::begin(&network.machine, to, last).ok_or(LinkError::Sending)?;
    tracing::info!(%group, %node, last, "sending a snapshot to a member");

    let sent = if network.machine.store().uses_files() {
        // The view would keep erased records on the disk.
        drop(snapshot);
        Box::pin(send_with_files(network, to, vote, &transfer)).await
    } else {
        Box::pin(send_as_rows(network, to, vote, snapshot)).await
    };

    let response = sent.inspect_err(
        |error| tracing::info!(%group, %node, %error, "the snapshot is not complete yet"),
    )?;
    tracing::info!(%group, %node, last, "the member has loaded the snapshot");
    transfer.loaded();
    Ok(SnapshotResponse::new(adoptable_vote(vote, response.vote)))
}

/// Sends the whole store as one snapshot file.
async fn send_as_rows(
    network: &Network,
    to: MemberId,
    vote: Vote,
    snapshot: Snapshot,
) -> Result<SnapshotResponse<Types>, LinkError> {
    let meta = snapshot.meta;
    let SnapshotData::View(view) = snapshot.snapshot else {
        let error = io::Error::other("a received snapshot is not sent on");
        return Err(LinkError::Malformed(error));
    };
    let file = TemporaryFile::new(network, to);
    let last = meta.last_log_id;
    let reader = file.write(&meta, view, |view| view).await?;
    let length = reader.length();
    let head = SnapshotHead { vote, meta, length };
    let header =
        encode_addressed(Addressee::new(network.target, to), head).map_err(LinkError::Malformed)?;
    let (sender, receiver) = open_transfer(network, to, header).await?;
    send_file(reader, sender).await?;
    wait_until_loaded(network, to, vote, last, length, receiver).await
}

/// Sends the store's files that the member lacks, and then the other rows as a snapshot file.
async fn send_with_files(
    network: &Network,
    to: MemberId,
    vote: Vote,
    transfer: &SnapshotTransfer,
) -> Result<SnapshotResponse<Types>, LinkError> {
    let machine = network.machine.clone();
    let (pinned, meta, list) = run_blocking(move || {
        let pinned = machine.store().pin().map_err(io::Error::other)?;
        let meta = AppliedState::load(pinned.rows())?.meta();
        let list = codec::encode_file(pinned.files()).map_err(io::Error::other)?;
        Ok((Arc::new(pinned), meta, Bytes::from(list)))
    })
    .await
    .map_err(LinkError::Malformed)?;
    let last = meta.last_log_id;
    if last.is_some_and(|last| last.leader_id.term > vote.leader_id.term) {
        return Err(LinkError::Deposed);
    }

    let head = SnapshotHead {
        vote,
        meta: meta.clone(),
        length: list.len() as u64,
    };
    let header = encode_addressed(
        Addressee::new(network.target, to),
        (head, SnapshotForm::Files),
    )
    .map_err(LinkError::Malformed)?;
    let (mut sender, mut receiver) = open_transfer(network, to, header).await?;
    send_files(&pinned, list, transfer, &mut sender, &mut receiver).await?;

    let file = TemporaryFile::new(network, to);
    let reader = file.write(&meta, pinned, |pinned| pinned.rows()).await?;
    let length = reader.length();
    send_chunk(&mut sender, encode(&length).map_err(LinkError::Malformed)?).await?;
    send_file(reader, sender).await?;
    drop(file);
    wait_until_loaded(network, to, vote, last, length, receiver).await
}

/// Waits until the member has loaded the snapshot that ends with the entry `last`, and whose rows
/// are `length` bytes long.
async fn wait_until_loaded(
    network: &Network,
    to: MemberId,
    vote: Vote,
    last: Option<LogId>,
    length: u64,
    mut receiver: StreamReceiver,
) -> Result<SnapshotResponse<Types>, LinkError> {
    let group = network.target.kind;
    let node = to.node();
    tracing::info!(%group, %node, "snapshot sent; waiting for the member to load it");
    let loaded = async {
        match receiver.recv().await {
            Ok(Some(answer)) => decode(&answer).map_err(LinkError::Malformed),
            Ok(None) => Err(StreamError::Reset.into()),
            Err(StreamError::Closed) => poll_until_loaded(network, to, vote, last).await,
            Err(error) => Err(error.into()),
        }
    };
    timeout(install_patience(length), loaded)
        .await
        .map_err(|_| LinkError::Timeout)?
}

/// Waits until a member has loaded a snapshot, after the connection that would have carried its
/// answer broke. It polls with an empty append after the snapshot's last entry. A member that has
/// loaded the snapshot accepts this, one that is still loading answers when done, and one without
/// the snapshot reports a conflict.
async fn poll_until_loaded(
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
            // The member's process has ended, so it is no longer loading the snapshot.
            Err(error) if error.is_refused() => return Err(error),
            Err(error @ (LinkError::Connect(_) | LinkError::UnknownNode(_))) => {
                if reached.elapsed() > UNREACHABLE_TIMEOUT {
                    return Err(error);
                }
            }
            Err(_) => reached = Instant::now(),
        }

        sleep(network.patience).await;
    }
}

/// Opens the stream of a snapshot, retrying a busy member: a failure would mean writing the file
/// again.
async fn open_transfer(
    network: &Network,
    to: MemberId,
    header: Bytes,
) -> Result<(StreamSender, StreamReceiver), LinkError> {
    let until = Instant::now() + SNAPSHOT_STALL;
    loop {
        let opened = network.links.open(
            network.target.group,
            to.node(),
            Procedure::RaftSnapshot,
            header.clone(),
            Purpose::Bulk,
            4 * network.patience,
        );

        match opened.await {
            Err(error @ (LinkError::Connect(_) | LinkError::Timeout))
                if !error.is_refused() && Instant::now() < until =>
            {
                sleep(network.patience).await;
            }
            opened => return opened,
        }
    }
}

/// Returns how long loading `bytes` bytes takes at the lowest supported speed.
pub(crate) fn max_load_time(bytes: u64) -> Duration {
    Duration::from_secs(bytes / MIN_LOAD_BYTES_PER_SECOND)
}

/// Returns how long a receiver may take to load a snapshot of `bytes` bytes.
pub(crate) fn install_patience(bytes: u64) -> Duration {
    SNAPSHOT_INSTALL + max_load_time(bytes)
}

async fn send_file(mut reader: SnapshotReader, mut sender: StreamSender) -> Result<(), LinkError> {
    let mut offset = 0;
    loop {
        let (returned, chunk) = run_blocking(move || {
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
        send_chunk(&mut sender, Bytes::from(chunk)).await?;
    }
}

/// Sends one message of a snapshot's stream.
pub(super) async fn send_chunk(sender: &mut StreamSender, chunk: Bytes) -> Result<(), LinkError> {
    let sent = timeout(SNAPSHOT_STALL, sender.send(chunk)).await;
    Ok(sent.map_err(|_| LinkError::Timeout)??)
}

/// A snapshot file on the sender's disk, which is deleted when this value is dropped.
struct TemporaryFile {
    machine: GroupMachine,
    path: String,
}

impl TemporaryFile {
    fn new(network: &Network, to: MemberId) -> Self {
        Self {
            machine: network.machine.clone(),
            path: network.machine.path(&format!("to-{}.snapshot", to.node())),
        }
    }

    /// Writes the `rows` of `source` to the file, releases `source`, and opens the file.
    async fn write<Source: Send + 'static>(
        &self,
        meta: &SnapshotMeta,
        source: Source,
        rows: fn(&Source) -> &dyn ReadStore,
    ) -> Result<SnapshotReader, LinkError> {
        let meta = encode(meta).map_err(LinkError::Malformed)?;
        let machine = self.machine.clone();
        let path = self.path.clone();
        run_blocking(move || {
            let disk = machine.disk().as_ref();
            planted!(ShortSnapshot => {
                let short = crate::simulation::planted::TruncatedStore(rows(&source));
                bailiwick_storage::write_snapshot(disk, &path, &meta, &short).map_err(io::Error::other)?;
                return SnapshotReader::open(disk, &path).map_err(io::Error::other);
            });
            write_content(disk, &path, &meta, rows(&source))?;
            SnapshotReader::open(disk, &path).map_err(io::Error::other)
        })
        .await
        .map_err(LinkError::Malformed)
    }
}

impl Drop for TemporaryFile {
    fn drop(&mut self) {
        // If this fails, the next transfer overwrites the file, or the next start removes it.
        let _ = self.machine.disk().remove(&self.path);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Loading hundreds of gigabytes takes hours. A leader that gave up earlier would restart the
    /// transfer forever.
    #[test]
    fn a_larger_snapshot_may_take_longer_to_load() {
        assert_eq!(install_patience(0), SNAPSHOT_INSTALL);
        let day = Duration::from_hours(24);
        assert!(install_patience(300 << 30) > 3 * day);
    }
}

//! Takes a snapshot of a group, and streams it to an operator who asked for it.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::snapshot::SaveSnapshot;
use bailiwick_consensus::{SavedSnapshot, SnapshotPosition};
use bailiwick_daemon::clock;
use bailiwick_shard::{directory, query};
use bailiwick_storage::StoreView;
use bailiwick_tlog::SignedCheckpoint;
use bailiwick_transport::StreamSender;
use bailiwick_types::store::StoreError;
use bailiwick_types::{
    ClusterId, Digest, GroupId, Identity, Region, RejectionCode, ShardId, Timestamp,
};
use tokio_util::sync::CancellationToken;

use super::file::FilePieces;
use super::space::{self, NoRoom};
use super::temporary::Temporary;
use crate::Vault;
use crate::backup::SnapshotHeader;
use crate::proposals::refuse_unless;
use crate::queries::{read_blocking, read_refusal};

/// The size in bytes of one message of the stream. It is a quarter of the flow-control window, so
/// that sending does not stall.
const MESSAGE_BYTES: usize = 256 << 10;
/// How long the stream may wait for the operator to read. It is limited because a temporary copy of
/// the group stays on disk meanwhile.
const STALL_DEADLINE: Duration = Duration::from_mins(1);

impl Vault {
    /// Streams a snapshot to an operator.
    pub(crate) async fn save_snapshot(
        &self,
        peer: &Identity,
        asked: SaveSnapshot,
        mut sender: StreamSender,
    ) -> Result<(), Refusal> {
        let Ok(_permit) = self.snapshots.permits.try_acquire() else {
            return Err(Refusal::Overloaded);
        };

        self.log_download(peer, &asked).await?;
        let (saved, header) = self.write_snapshot(asked).await?;
        let mut pieces =
            FilePieces::new(saved, &header, MESSAGE_BYTES).map_err(|_| Refusal::Store)?;
        loop {
            let next;
            (next, pieces) = read_blocking(move || {
                let next = pieces.next().transpose();
                Ok((next.map_err(|error| StoreError(error.to_string()))?, pieces))
            })
            .await?;

            let Some(next) = next else { break };
            let sent = tokio::time::timeout(STALL_DEADLINE, sender.send(next)).await;
            if !matches!(sent, Ok(Ok(()))) {
                // The operator has disconnected or stopped reading, so abandon the rest.
                return Ok(());
            }
        }

        let _ = sender.finish().await;
        self.snapshots.streamed.inc();
        Ok(())
    }

    /// Returns the request for a snapshot that the group's leader makes for itself.
    pub(crate) fn leader_snapshot(&self, shard: Option<ShardId>) -> SaveSnapshot {
        SaveSnapshot {
            shard,
            linearizable: true,
            checkpoint: shard
                .and_then(|shard| self.cosigning(shard).cosigned())
                .map(|(_, note)| note),
        }
    }

    /// Returns a view of a group, and the header that a snapshot of that view has.
    pub(crate) async fn describe_group(
        &self,
        asked: &SaveSnapshot,
    ) -> Result<(Arc<StoreView>, SnapshotHeader), Refusal> {
        let group = self.group(asked.shard)?;

        // The time is read first, so that the view has every write that was acknowledged by then.
        let (taken_at, view) = if asked.linearizable {
            let time = self.host.confirmed_time(group).await;
            (
                time.ok_or(Refusal::Unavailable)?,
                self.host.read(group).await,
            )
        } else {
            (clock::now(), self.host.inspect(group))
        };

        let view = Arc::new(view.map_err(read_refusal)?);
        let checkpoint = asked
            .checkpoint
            .as_deref()
            .map(SignedCheckpoint::parse)
            .transpose()
            .map_err(|error| Refusal::Malformed(format!("checkpoint: {error}")))?;
        let size = checkpoint
            .as_ref()
            .map_or(0, |signed| signed.checkpoint().size);

        let reading = view.clone();
        let shard = asked.shard;
        let (facts, position) = read_blocking(move || {
            let position =
                SnapshotPosition::of(&reading).map_err(|error| StoreError(error.to_string()))?;
            Ok((read_facts(&reading, shard, size)?, position))
        })
        .await?;
        if let Some(signed) = &checkpoint {
            check_covers(&facts, signed)?;
        }

        let header = self.header(group, asked, facts, &position, taken_at)?;
        Ok((view, header))
    }

    /// Writes a snapshot of a group to this vault's disk, and returns it with the header for its
    /// file.
    pub(crate) async fn write_snapshot(
        &self,
        asked: SaveSnapshot,
    ) -> Result<(SavedSnapshot, SnapshotHeader), Refusal> {
        match self.take_snapshot(asked, self.stop.clone()).await? {
            (saved, header, None) => Ok((saved, header)),
            (_, header, Some(error)) => {
                tracing::error!(group = self.group_name(header.group), %error, "no room for a snapshot in the data folder");
                Err(Refusal::Store)
            }
        }
    }

    /// Works like [`Self::write_snapshot`] if the copy fits on the disk. Otherwise it returns that
    /// reason, with a snapshot that reads an open view until `abandon` is cancelled.
    pub(crate) async fn take_snapshot(
        &self,
        asked: SaveSnapshot,
        abandon: CancellationToken,
    ) -> Result<(SavedSnapshot, SnapshotHeader, Option<NoRoom>), Refusal> {
        let (view, header) = self.describe_group(&asked).await?;
        let group = header.group;
        let data = self.config.data.clone();
        let free = move || space::free_bytes(&data).unwrap_or(u64::MAX);

        let status = self.host.status_of(group);
        if !status.is_some_and(|status| space::is_ample(status.store_bytes, free())) {
            let view = view.clone();
            let too_large = read_blocking(move || {
                let open = SavedSnapshot::without_file(view, move || !abandon.is_cancelled())
                    .map_err(|error| StoreError(error.to_string()))?;
                let room = space::check_room(open.length(), free());
                Ok(room.err().map(|no_room| (open, no_room)))
            });
            if let Some((open, no_room)) = too_large.await? {
                return Ok((open, header, Some(no_room)));
            }
        }

        let number = self.snapshots.number.fetch_add(1, Ordering::Relaxed);
        let _copy = Temporary::copy_of_group(&self.config.data, group, number);
        let view = Arc::into_inner(view).ok_or(Refusal::Store)?;
        let saved = self
            .host
            .save_snapshot(group, view, number)
            .await
            .map_err(|error| {
                tracing::error!(group = self.group_name(group), %error, "cannot write a snapshot");
                Refusal::Store
            })?;
        Ok((saved, header, None))
    }

    fn header(
        &self,
        group: GroupId,
        asked: &SaveSnapshot,
        facts: ViewFacts,
        position: &SnapshotPosition,
        taken_at: Timestamp,
    ) -> Result<SnapshotHeader, Refusal> {
        let jurisdiction = asked.shard.map(|shard| shard.jurisdiction);
        let cluster = self.local_directory().ok_or(Refusal::Unavailable)?;
        let listed = jurisdiction
            .and_then(|of| cluster.jurisdiction(of))
            .map_or(Vec::new(), |rules| rules.allowed_regions.clone());

        Ok(SnapshotHeader {
            program: env!("CARGO_PKG_VERSION").to_owned(),
            cluster: facts.cluster.ok_or(Refusal::Unavailable)?,
            trust_domain: self.config.trust_domain.clone(),
            group,
            jurisdiction,
            partition: asked.shard.map_or(0, |shard| shard.partition),
            allowed_regions: facts.regions.unwrap_or(listed),
            node: self.config.node,
            taken_at: Timestamp::from_seconds(taken_at.seconds()).to_string(),
            linearizable: asked.linearizable,
            term: position.term,
            index: position.index,
            log_time: position.log_time,
            records: facts.records,
            leaves: facts.leaves,
            root: facts.root,
            checkpoint: asked.checkpoint.clone(),
        })
    }
}

/// The values for a snapshot's header that are read from the group's store.
#[derive(Default)]
pub(crate) struct ViewFacts {
    cluster: Option<ClusterId>,
    pub(crate) records: u64,
    pub(crate) leaves: u64,
    pub(crate) root: Digest,
    origin: String,
    /// The regions that the group itself admits, if it has a list.
    regions: Option<Vec<Region>>,
    root_at_checkpoint: Option<Digest>,
}

pub(crate) fn read_facts(
    view: &StoreView,
    shard: Option<ShardId>,
    checkpoint_size: u64,
) -> Result<ViewFacts, StoreError> {
    if shard.is_none() {
        return Ok(ViewFacts {
            cluster: directory::description(view)?.map(|described| described.cluster),
            ..ViewFacts::default()
        });
    }

    let Some(info) = query::shard_info(view)? else {
        return Ok(ViewFacts::default());
    };

    Ok(ViewFacts {
        cluster: Some(info.cluster),
        records: info.records,
        leaves: info.leaves,
        root: Digest(query::log_root(view, info.leaves)?.unwrap_or_default()),
        origin: info.origin,
        regions: query::residency(view)?.binding().map(|row| row.admitted()),
        root_at_checkpoint: query::log_root(view, checkpoint_size)?.map(Digest),
    })
}

/// Checks that a snapshot's log contains the cosigned checkpoint. A snapshot with a shorter or
/// different log could never be restored.
fn check_covers(facts: &ViewFacts, signed: &SignedCheckpoint) -> Result<(), Refusal> {
    let cosigned = signed.checkpoint();
    let origin = &cosigned.origin;
    let size = cosigned.size;
    let leaves = facts.leaves;
    refuse_unless(facts.origin == *origin, RejectionCode::OtherLog, || {
        format!("checkpoint: belongs to {origin}, not to this log")
    })?;
    refuse_unless(leaves >= size, RejectionCode::LogShorter, || {
        format!(
            "checkpoint: {size} leaves were cosigned, but this node has only {leaves}: ask another node, or wait"
        )
    })?;

    let is_same = facts.root_at_checkpoint == Some(Digest(cosigned.root));
    refuse_unless(is_same, RejectionCode::Fork, || {
        "checkpoint: this node has another log at that size".to_owned()
    })
}

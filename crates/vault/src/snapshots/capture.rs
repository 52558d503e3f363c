//! Takes a snapshot of a group, and streams it to an operator who asked for it.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::snapshot::SaveSnapshot;
use bailiwick_consensus::SavedSnapshot;
use bailiwick_service::clock;
use bailiwick_shard::{directory, query};
use bailiwick_storage::{BackupEncoder, StoreView};
use bailiwick_tlog::SignedCheckpoint;
use bailiwick_transport::StreamSender;
use bailiwick_types::store::StoreError;
use bailiwick_types::{ClusterId, Digest, GroupId, RejectionCode, ShardId, Timestamp};

use super::space;
use super::temporary::Temporary;
use crate::Vault;
use crate::backup::SnapshotHeader;
use crate::dispatch::decode_message;
use crate::proposals::refuse_unless;
use crate::queries::{read_blocking, read_refusal};

/// The size in bytes of one message of the stream. It is a quarter of the flow-control window, so
/// that sending does not stall.
const MESSAGE_BYTES: usize = 256 << 10;
/// How long the stream may wait for the operator to read. It is limited because a temporary copy of
/// the group stays on disk meanwhile.
const STALL_DEADLINE: Duration = Duration::from_secs(60);

impl Vault {
    /// Streams a snapshot to an operator.
    pub(crate) async fn save_snapshot(
        &self,
        header: &[u8],
        mut sender: StreamSender,
    ) -> Result<(), Refusal> {
        let asked: SaveSnapshot = decode_message(header)?;
        let Ok(_permit) = self.snapshots.permits.try_acquire() else {
            return Err(Refusal::Overloaded);
        };
        let (saved, header) = self.write_snapshot(asked).await?;
        let text = header_text(&header)?;
        let (mut encoder, start) =
            BackupEncoder::begin(&text, saved.length()).map_err(|_| Refusal::Store)?;
        let mut next = start;
        let mut offset = 0;
        let saved = Arc::new(saved);
        while !next.is_empty() {
            let sent = tokio::time::timeout(STALL_DEADLINE, sender.send(next.into())).await;
            if !matches!(sent, Ok(Ok(()))) {
                // The operator has disconnected or stopped reading, so abandon the rest.
                return Ok(());
            }
            let reading = saved.clone();
            next = read_blocking(move || {
                reading
                    .read(offset, MESSAGE_BYTES)
                    .map_err(|error| StoreError(error.to_string()))
            })
            .await?;
            offset += next.len() as u64;
            encoder.pass(&next);
        }
        let digest = encoder.finish().to_vec();
        if sender.send(digest.into()).await.is_ok() {
            let _ = sender.finish().await;
            self.snapshots.streamed.inc();
        }
        Ok(())
    }

    /// Writes a snapshot of a group to this vault's disk, and returns it with the header for its
    /// file.
    pub(super) async fn write_snapshot(
        &self,
        asked: SaveSnapshot,
    ) -> Result<(SavedSnapshot, SnapshotHeader), Refusal> {
        let group = self.group(asked.shard)?;
        let view = if asked.linearizable {
            self.host.read(group).await
        } else {
            self.host.inspect(group)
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
        let facts = read_blocking(move || read_facts(&reading, shard, size)).await?;
        if let Some(signed) = &checkpoint {
            check_covers(&facts, signed)?;
        }
        self.check_room_for_copy(group, view.clone()).await?;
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
        let header = self.header(group, &asked, facts, &saved).await?;
        Ok((saved, header))
    }

    /// Refuses a snapshot whose temporary copy would fill this vault's disk.
    async fn check_room_for_copy(
        &self,
        group: GroupId,
        view: Arc<StoreView>,
    ) -> Result<(), Refusal> {
        let free = || space::free_bytes(&self.config.data).unwrap_or(u64::MAX);
        let statuses = self.host.group_status();
        let status = statuses.into_iter().find(|status| status.id == group);
        if status.is_some_and(|status| space::is_ample(status.store_bytes, free())) {
            return Ok(());
        }
        let bytes = read_blocking(move || space::measure(&*view)).await?;
        space::check_room(bytes, free()).map_err(|error| {
            tracing::error!(group = self.group_name(group), %error, "no room for a snapshot in the data folder");
            Refusal::Store
        })
    }

    async fn header(
        &self,
        group: GroupId,
        asked: &SaveSnapshot,
        facts: ViewFacts,
        saved: &SavedSnapshot,
    ) -> Result<SnapshotHeader, Refusal> {
        let jurisdiction = asked.shard.map(|shard| shard.jurisdiction);
        let cluster = self.local_directory().ok_or(Refusal::Unavailable)?;
        let rules = jurisdiction.and_then(|of| cluster.jurisdiction(of));
        let position = saved.position();
        Ok(SnapshotHeader {
            program: env!("CARGO_PKG_VERSION").to_owned(),
            cluster: facts.cluster.ok_or(Refusal::Unavailable)?,
            trust_domain: self.config.trust_domain.clone(),
            group,
            jurisdiction,
            partition: asked.shard.map_or(0, |shard| shard.partition),
            allowed_regions: rules.map_or(Vec::new(), |rules| rules.allowed_regions.clone()),
            node: self.config.node,
            taken_at: Timestamp::from_seconds(clock::now().seconds()).to_string(),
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
struct ViewFacts {
    cluster: Option<ClusterId>,
    records: u64,
    leaves: u64,
    root: Digest,
    origin: String,
    root_at_checkpoint: Option<Digest>,
}

fn read_facts(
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

pub(super) fn header_text(header: &SnapshotHeader) -> Result<Vec<u8>, Refusal> {
    let mut text = serde_json::to_vec_pretty(header).map_err(|_| Refusal::Store)?;
    text.push(b'\n');
    Ok(text)
}

//! Publishes each audit log at the end of every publication period. It waits for a checkpoint that
//! was cosigned after that end, checks it against this vault's own log, and publishes it.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::log::ReadPublication;
use bailiwick_api::session::{Certificates, ReadCertificates};
use bailiwick_client::calls;
use bailiwick_daemon::clock;
use bailiwick_service::config::PublicSection;
use bailiwick_shard::query;
use bailiwick_tlog::{SignedCheckpoint, sign_checkpoint};
use bailiwick_types::limits::STAMP_LEAD;
use bailiwick_types::{GroupId, ShardId};
use futures::StreamExt;
use tokio::time::Instant;

use super::published::{Fork, oldest_cosignature};
use crate::Vault;
use crate::queries::read_blocking;

/// The maximum number of logs that are published at the same time.
const MAX_CONCURRENT_LOGS: usize = 8;
/// The delay between the end of a publication interval and fetching the checkpoint to publish. It
/// is longer than cosigning takes. Publishing a checkpoint from just before the end would reveal
/// when its last leaf arrived.
const SETTLE: Duration = Duration::from_secs(1);
/// The initial delay between polls for a checkpoint that was cosigned after the end of the
/// publication interval.
const MIN_PAUSE: Duration = Duration::from_millis(250);
/// The maximum delay between polls for a freshly cosigned checkpoint to publish. If the leader does
/// not itself publish, the log is cosigned only every few minutes.
const MAX_PAUSE: Duration = Duration::from_secs(5);
/// The minimum time to wait for a checkpoint, however short the publication period is.
const MIN_DEADLINE: Duration = Duration::from_secs(10);
/// How long to wait for the signatures of outside witnesses.
const WITNESS_DEADLINE: Duration = Duration::from_secs(6);

/// The reason why an audit log was not published at the end of a publication interval.
#[derive(Debug, thiserror::Error)]
enum PublishError {
    #[error("no checkpoint was cosigned within the period")]
    NotCosigned,
    #[error("the leader's checkpoint differs from this node's log")]
    Forked(Box<Fork>),
    #[error("the leader's checkpoint belongs to another log, {0}")]
    OtherLog(String),
    #[error("the log has {now} leaves, but {before} were published already")]
    Shorter { now: u64, before: u64 },
    #[error("cannot read the store: {0}")]
    Store(Refusal),
    #[error("cannot write the published checkpoint: {0}")]
    Disk(#[from] io::Error),
    #[error("cannot sign the checkpoint")]
    Sign,
}

impl Vault {
    pub(super) async fn publish(self: Arc<Self>, public: PublicSection) {
        loop {
            let end = public.period_end(clock::now());
            let wait = end.since(clock::now());
            tokio::select! {
                () = tokio::time::sleep(wait) => {}
                () = self.stop.cancelled() => return,
            }

            let patience = Duration::from_secs(public.period_seconds).max(MIN_DEADLINE);
            let until = Instant::now() + patience;
            let logs = futures::stream::iter(self.home_groups());

            let step = public.size_step;

            let publish = async |(shard, group): (ShardId, GroupId)| {
                let period = ReadPublication { shard, end, step };
                let published = self.publish_log(group, period, until).await;
                self.cosigning(shard).state().publishing = false;

                match published {
                    Ok(size) => tracing::debug!(%shard, size, "published"),
                    Err(PublishError::Forked(fork)) => self.report_fork(shard, &fork),
                    Err(error) => {
                        tracing::warn!(%shard, %error, "a log was not published this time")
                    }
                }
            };

            let all = logs.for_each_concurrent(MAX_CONCURRENT_LOGS, publish);
            tokio::select! {
                () = all => {}
                () = self.stop.cancelled() => return,
            }
        }
    }

    /// Publishes an audit log at the size to which filler leaves brought it at the end of a
    /// publication interval. If the log is not padded, publishes the first checkpoint that was
    /// cosigned after that end.
    async fn publish_log(
        &self,
        group: GroupId,
        period: ReadPublication,
        until: Instant,
    ) -> Result<u64, PublishError> {
        let ReadPublication { shard, end, step } = period;
        if step == 0 && self.host.is_leader(group) {
            self.cosigning(shard).refresh();
        }

        tokio::time::sleep(SETTLE).await;

        // Allow for an approver's clock being behind this vault's.
        let since = end.minus(STAMP_LEAD);
        let mut pause = MIN_PAUSE;
        let witnessed = Instant::now() + WITNESS_DEADLINE;
        let note = loop {
            let note = match step {
                0 => self.cosigned_checkpoint(shard, group).await,
                _ => self.publication_note(group, period).await,
            };

            let recent = |note: &SignedCheckpoint| {
                let all = || {
                    self.witnesses
                        .iter()
                        .all(|witness| witness.has_cosigned(note))
                };
                oldest_cosignature(note) >= Some(since) && (Instant::now() >= witnessed || all())
            };
            if let Some(note) = note.filter(recent) {
                break note;
            }
            if Instant::now() + pause >= until {
                return Err(PublishError::NotCosigned);
            }

            tokio::time::sleep(pause).await;
            pause = (pause * 2).min(MAX_PAUSE);
        };

        self.publish_checkpoint(shard, note, until).await
    }

    /// Fetches the latest cosigned checkpoint from the log's leader, which may be this vault.
    async fn cosigned_checkpoint(
        &self,
        shard: ShardId,
        group: GroupId,
    ) -> Option<SignedCheckpoint> {
        let note = if self.host.is_leader(group) {
            self.cosigning(shard).cosigned().map(|(_, note)| note)
        } else {
            let message = ReadCertificates { shard };
            let answer: Certificates = self
                .peers
                .send(shard, calls::READ_CERTIFICATE, &message)
                .await
                .ok()?;
            answer.checkpoint
        };
        SignedCheckpoint::parse(&note?).ok()
    }

    /// Publishes a checkpoint once this vault has applied all its leaves. It adds the log's own
    /// signature as outside readers expect it: made with this vault's key, under the name of the
    /// log's origin.
    async fn publish_checkpoint(
        &self,
        shard: ShardId,
        mut note: SignedCheckpoint,
        until: Instant,
    ) -> Result<u64, PublishError> {
        let checkpoint = note.checkpoint().clone();
        let size = checkpoint.size;
        let before = self
            .published
            .checkpoint(shard.jurisdiction)
            .filter(|known| known.checkpoint().origin == checkpoint.origin)
            .map(|known| known.checkpoint().size);
        if let Some(before) = before
            && before > size
        {
            return Err(PublishError::Shorter { now: size, before });
        }

        let root = loop {
            let store = self.local_view(shard).map_err(PublishError::Store)?;
            let applied = read_blocking(move || {
                let origin = query::shard_info(&store)?.map(|info| info.origin);
                Ok(origin.zip(query::log_root(&store, size)?))
            })
            .await
            .map_err(PublishError::Store)?;

            match applied {
                // The checkpoint belongs to an earlier log, which a restore has ended.
                Some((origin, _)) if origin != checkpoint.origin => {
                    return Err(PublishError::OtherLog(checkpoint.origin));
                }
                Some((_, root)) => break root,
                None if Instant::now() + MIN_PAUSE >= until => {
                    return Err(PublishError::NotCosigned);
                }
                None => tokio::time::sleep(MIN_PAUSE).await,
            }
        };

        if root != checkpoint.root {
            let fork = Fork::sign(note, root, self.config.name.as_str(), &self.note_key)
                .ok_or(PublishError::Sign)?;
            return Err(PublishError::Forked(Box::new(fork)));
        }

        let signature = sign_checkpoint(&checkpoint.origin, &self.note_key, &checkpoint)
            .map_err(|_| PublishError::Sign)?;
        note.add_signature(signature)
            .map_err(|_| PublishError::Sign)?;
        self.published.put(shard.jurisdiction, note)?;
        Ok(size)
    }

    /// Saves the evidence of a fork, and raises the alarm.
    fn report_fork(&self, shard: ShardId, fork: &Fork) {
        let leaves = fork.cosigned.checkpoint().size;
        let evidence = self.published.evidence(shard.jurisdiction);
        tracing::error!(%shard, leaves, evidence = %evidence.display(), "alarm: the committees cosigned another log than this node has applied");
        if let Err(error) = self.published.keep_fork(shard.jurisdiction, fork) {
            tracing::error!(%shard, %error, "cannot save the evidence of a fork");
        }
    }

    /// Returns the home groups that run on this vault.
    pub(crate) fn home_groups(&self) -> Vec<(ShardId, GroupId)> {
        self.groups
            .load()
            .iter()
            .filter(|(shard, group)| shard.partition == 0 && self.runs(**group))
            .map(|(shard, group)| (*shard, *group))
            .collect()
    }
}

//! Has a second voter repeat a read on its own replica before the leader uses the result.
//!
//! A replica can have wrong rows under correct checksums, for example after a fault in memory. The
//! periodic comparison of replicas finds that too late for a cosigned leaf or a letter to a court.
//!
//! # Security
//! This protects against a leader that is wrong, and not against one that lies. Approvers and edges
//! ask the other voters themselves for that; see [`crate::cross_checks`].

pub(crate) mod readings;
mod replies;

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_client::calls::Call;
use bailiwick_transport::Procedure;
use bailiwick_types::{Digest, GroupId, Identity, NodeId, ShardId};
use futures::StreamExt;
use futures::future::BoxFuture;
use futures::stream::{self, FuturesUnordered};
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

use crate::queries::read_blocking;
use crate::{Vault, lock};
use readings::{AnyReading, Reading};
pub(crate) use replies::VoterResult;
use replies::{Verdict, judge_replies};

/// How long a replica may take to apply the entries that another one has applied.
const CATCH_UP: Duration = Duration::from_secs(2);
/// The timeout for a voter's result. It is below the four seconds after which a client gives up an
/// attempt.
const PATIENCE: Duration = Duration::from_millis(3500);
/// How often a reading is tried. Replicas that have applied different numbers of entries may differ
/// although both are sound.
const ATTEMPTS: usize = 4;
/// The minimum time between two comparisons of a group's whole contents that contradictions start.
const COMPARISON_PAUSE: Duration = Duration::from_mins(1);

/// The call of [`Procedure::RaftCheckpoint`].
pub(crate) const REPEAT_READING: Call<RepeatReading, VoterResult> =
    Call::new(Procedure::RaftCheckpoint);

/// The leader's call on another voter to repeat a reading.
#[derive(Serialize, Deserialize)]
pub(crate) struct RepeatReading {
    shard: ShardId,
    /// The index of the Raft entry that the voter must have applied first.
    applied: u64,
    reading: AnyReading,
}

impl Vault {
    /// Works like [`Self::query`], but returns only a result that a second voter has too.
    pub(crate) async fn confirmed_query<R: Reading>(
        &self,
        shard: ShardId,
        reading: R,
    ) -> Result<R::Output, Refusal> {
        self.linearizable_view(shard).await?;
        self.confirm(shard, reading).await
    }

    /// Reads the leader's applied state, and returns the result once a second voter has the same.
    /// It needs a second voter unless the group has none.
    ///
    /// # Errors
    /// [`Refusal::Unavailable`] if no voter confirms the result.
    pub(crate) async fn confirm<R: Reading>(
        &self,
        shard: ShardId,
        reading: R,
    ) -> Result<R::Output, Refusal> {
        let group = self.check_leads(shard)?;
        let report = self.host.group_report(group).ok_or(Refusal::Unavailable)?;
        let mut others = report.voters();
        others.retain(|voter| *voter != self.config.node);

        let mut contradicted: Option<Digest> = None;
        for _ in 0..ATTEMPTS {
            let store = self.local_view(shard)?;
            let own_reading = reading.clone();
            let own = read_blocking(move || own_reading.read_with_digest(&store));
            if others.is_empty() {
                return Ok(own.await?.0);
            }

            let call = RepeatReading {
                shard,
                applied: self.applied_index(group)?,
                reading: reading.clone().into(),
            };
            let mut replies: FuturesUnordered<_> = others
                .iter()
                .map(|voter| self.ask_voter(*voter, &call))
                .collect();

            // All voters read at the same time, so that a long read does not take twice as long.
            let (own, first) = tokio::join!(own, replies.next());
            let (output, digest) = own?;
            match judge_replies(digest, stream::iter(first).chain(replies)).await {
                Verdict::Confirmed => return Ok(output),
                Verdict::Unanswered => break,
                // The result has not changed since this replica caught up with the other one.
                Verdict::Contradicted { .. } if contradicted == Some(digest) => {
                    self.compare_after_contradiction(shard, group);
                    break;
                }
                Verdict::Contradicted { applied } => {
                    contradicted = Some(digest);
                    self.wait_until_applied(group, applied).await?;
                }
            }
        }

        tracing::debug!(%shard, "no second voter confirms a result");
        Err(Refusal::Unavailable)
    }

    /// Repeats a reading on this vault's own replica. Only the group's leader may ask, because the
    /// digest shows whether a subject has records.
    pub(crate) async fn repeat_reading(
        &self,
        peer: &Identity,
        call: RepeatReading,
    ) -> Result<VoterResult, Refusal> {
        let group = self.group(call.shard)?;
        self.wait_until_applied(group, call.applied).await?;
        let leadership = self.host.watch_leadership(group);
        let leader = leadership.and_then(|leader| *leader.borrow());
        if leader.is_none() || leader != self.host.peer_of(peer) {
            return Err(Refusal::Unavailable);
        }
        let store = self.local_view(call.shard)?;
        let digest = read_blocking(move || call.reading.digest(&store)).await?;
        let applied = self.applied_index(group)?;
        Ok(VoterResult { digest, applied })
    }

    fn ask_voter<'a>(
        &'a self,
        voter: NodeId,
        call: &'a RepeatReading,
    ) -> BoxFuture<'a, Result<VoterResult, Refusal>> {
        Box::pin(async move {
            self.ask_member(
                self.group(call.shard)?,
                voter,
                REPEAT_READING,
                call,
                PATIENCE,
            )
            .await
            .unwrap_or(Err(Refusal::Unavailable))
        })
    }

    fn applied_index(&self, group: GroupId) -> Result<u64, Refusal> {
        let applied = self.host.watch_applied(group).ok_or(Refusal::Unavailable)?;
        Ok(*applied.borrow())
    }

    async fn wait_until_applied(&self, group: GroupId, index: u64) -> Result<(), Refusal> {
        let mut applied = self.host.watch_applied(group).ok_or(Refusal::Unavailable)?;
        match tokio::time::timeout(CATCH_UP, applied.wait_for(|last| *last >= index)).await {
            Ok(Ok(_)) => Ok(()),
            _ => Err(Refusal::Unavailable),
        }
    }

    /// Raises an alarm, and starts a comparison of the group's whole contents. The replica that
    /// loses it stops serving and leading. A comparison that is still running is not started again.
    fn compare_after_contradiction(&self, shard: ShardId, group: GroupId) {
        let mut started = lock(&self.comparisons);
        if started
            .get(&group)
            .is_some_and(|at| at.elapsed() < COMPARISON_PAUSE)
        {
            return;
        }

        started.insert(group, Instant::now());
        drop(started);
        tracing::error!(%shard, "alarm: a voter contradicts what this leader reads from its replica");

        let is_running = self.host.replica_comparison(group).is_some_and(|own| {
            own.others
                .iter()
                .map(|other| other.content)
                .chain([own.content])
                .flatten()
                .any(|content| content.digest.is_none())
        });
        if is_running {
            return;
        }

        let host = self.host.clone();
        tokio::spawn(async move {
            if let Err(error) = host.compare_contents(group).await {
                tracing::warn!(%shard, %error, "cannot compare the replicas' contents yet");
            }
        });
    }
}

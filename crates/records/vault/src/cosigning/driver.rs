//! Drives the cosigning of an audit log while this vault leads its group. It opens a round (the
//! collection of cosignatures for one checkpoint) when the log has grown, notifies approvers of new
//! tasks, and verifies the cosignatures that were counted without verification.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::approver::EVENT_LEAVES;
use bailiwick_daemon::clock;
use bailiwick_shard::query;
use bailiwick_storage::StoreView;
use bailiwick_tlog::Checkpoint;
use bailiwick_types::store::StoreError;
use bailiwick_types::{Digest, GroupId, ShardId};
use tokio::time::Instant;

use super::batching::{BATCH_DELAY, asks_members, can_wait};
use super::cosigners::{
    Cosigners, changes_committee, cosigners_at, may_contain, new_leaves, roster_updates,
};
use super::pending_checkpoint::PendingCheckpoint;
use super::state::Cosigning;
use crate::Vault;
use crate::confirmation::readings::LogRange;
use crate::queries::read_inline;

/// How often the leader checks the audit log while new leaves are waiting to be sent for cosigning.
const BUSY_PERIOD: Duration = Duration::from_millis(250);
/// How often the leader checks the audit log when the latest checkpoint is cosigned and only needs
/// an occasional refresh. The interval is long because each check reads the store, and a vault may
/// lead hundreds of groups.
const IDLE_PERIOD: Duration = Duration::from_secs(30);
/// For how long after the end of a publication interval the leader still collects cosignatures for
/// the checkpoint to publish, whose size includes padding leaves. This is long because logs are
/// published a few at a time, and a silent witness delays each of them.
const PUBLISHING: Duration = Duration::from_hours(24);

/// The drafts of key certificates, each with whether all members have offered their keys. Approvers
/// must act when a draft appears and when it can be signed, but not after each offer or signature.
type Drafts = Vec<(Digest, bool)>;

/// The facts about the audit log from which the leader decides when to ask for cosignatures, and
/// when to tell approvers of new work.
struct LogState {
    size: u64,
    /// The log size up to which approvers can act on the leaves. Newer leaves wait to be cosigned
    /// in a batch.
    actionable: u64,
    /// The log size just after the last leaf that may give an approver work, such as an order to
    /// assess or shares to release.
    member_tasks: u64,
    /// The log size that is to be published next, while a publication is pending.
    published: Option<u64>,
    origin: String,
    sessions: u32,
    drafts: Drafts,
    /// The approvers that may cosign. They are read again only after a new certificate, draft or
    /// roster update, or when an update takes effect.
    cosigners: Arc<Cosigners>,
}

impl LogState {
    /// Returns the values whose change means that approvers may have new tasks.
    fn approver_news(&self, shard: ShardId) -> (u64, u32, &Drafts) {
        // Outside the home group every block adds a leaf, and approvers need not be told about
        // those.
        let leaves = match shard.partition {
            0 => self.actionable.min(self.member_tasks),
            _ => 0,
        };
        (leaves, self.sessions, &self.drafts)
    }
}

fn read_log_state(
    store: &StoreView,
    before: Option<&LogState>,
) -> Result<Option<LogState>, StoreError> {
    let Some(info) = query::shard_info(store)? else {
        return Ok(None);
    };

    let drafts: Drafts = query::drafts(store)?
        .iter()
        .map(|draft| (draft.draft, draft.body.is_some()))
        .collect();
    let now = clock::now();

    let new = match before {
        Some(before) => new_leaves(store, before.size, info.leaves)?,
        None => None,
    };

    let cosigners = match before {
        Some(before)
            if before.drafts == drafts
                && before.cosigners.until.is_none_or(|at| now < at)
                && !may_contain(new.as_deref(), changes_committee) =>
        {
            before.cosigners.clone()
        }
        _ => Arc::new(tokio::task::block_in_place(|| {
            cosigners_at(store, &roster_updates(store)?, now)
        })?),
    };

    let actionable = match (before, &new) {
        (Some(before), Some(new)) if can_wait(store, new, now)? => before.actionable,
        _ => info.leaves,
    };

    let member_tasks = match before {
        Some(before) if !may_contain(new.as_deref(), asks_members) => before.member_tasks,
        _ => info.leaves,
    };

    let padded = query::padded(store)?.filter(|padded| now.since(padded.end) < PUBLISHING);
    Ok(Some(LogState {
        size: info.leaves,
        actionable,
        member_tasks,
        published: padded.map(|padded| padded.size),
        origin: info.origin,
        sessions: info.sessions,
        drafts,
        cosigners,
    }))
}

impl Vault {
    /// Drives cosigning while this node leads the group.
    pub(crate) async fn drive_cosigning(
        &self,
        cosigning: &Cosigning,
        shard: ShardId,
        group: GroupId,
    ) {
        let (Some(mut applied), Some(mut applied_other)) = (
            self.host.watch_applied(group),
            self.host.watch_applied_except_blocks(group),
        ) else {
            return;
        };

        let mut before: Option<LogState> = None;
        let mut batching_since: Option<Instant> = None;
        let mut failed_at: Option<Instant> = None;
        loop {
            applied.borrow_and_update();
            applied_other.borrow_and_update();
            let log = match self.host.read_local(group) {
                Ok(store) => read_inline(|| read_log_state(&store, before.as_ref())),
                Err(_) => Ok(None),
            };

            let mut pause = BUSY_PERIOD;
            let mut is_told = false;
            if let Ok(Some(mut log)) = log {
                let mut delay = Duration::ZERO;
                if log.actionable < log.size {
                    let begun = batching_since.get_or_insert_with(Instant::now);
                    delay = BATCH_DELAY.saturating_sub(begun.elapsed());
                }
                if delay.is_zero() {
                    log.actionable = log.size;
                    batching_since = None;
                }

                // The checkpoint that is to be published is cosigned separately, before any larger
                // one.
                let published = log
                    .published
                    .filter(|size| cosigning.state().rounds.is_behind(*size));
                let size = published.unwrap_or(log.size);

                // Only the home group's log is cosigned, because it commits to the logs of the
                // other partitions.
                let is_due = shard.partition == 0
                    && (delay.is_zero() || published.is_some())
                    && failed_at.is_none_or(|at| at.elapsed() >= BUSY_PERIOD)
                    && cosigning.state().rounds.should_open(size);
                let opens = is_due && self.open_round(cosigning, shard, &log, published).await;
                if is_due {
                    failed_at = (!opens).then(Instant::now);
                }

                pause = match shard.partition {
                    0 if opens && size < log.size => Duration::ZERO,
                    0 if !delay.is_zero() => delay,
                    0 if cosigning.state().rounds.is_behind(log.size) => BUSY_PERIOD,
                    0 if failed_at.is_some() => BUSY_PERIOD,
                    _ => IDLE_PERIOD,
                };

                let told = before.as_ref().map(|before| before.approver_news(shard));
                let asks = told != Some(log.approver_news(shard));
                if asks {
                    cosigning.state().state_version += 1;
                }

                // Notify once for both the new checkpoint and the approvers' other new work, so
                // that they get both in one write.
                is_told = opens || asks;
                if is_told {
                    cosigning.notify();
                }

                before = Some(log);
            }

            let verification = cosigning.state().rounds.verification_due_in();
            if let Some(within) = verification {
                // If approvers were just notified, let those events go out before verifying.
                if within.is_zero() && !is_told {
                    cosigning.verify()
                } else {
                    pause = pause.min(within)
                }
            }

            // Blocks give approvers no work, so a stream of them is looked at only now and then.
            let blocks = async {
                tokio::time::sleep(BUSY_PERIOD).await;
                applied.changed().await
            };

            tokio::select! {
                changed = applied_other.changed() => if changed.is_err() { return },
                changed = blocks => if changed.is_err() { return },
                () = cosigning.driver.notified() => {}
                () = tokio::time::sleep(pause) => {}
            }
        }
    }

    /// Signs a checkpoint at the log's current or `published` size, and starts collecting
    /// cosignatures for it. Returns `false` if no second voter has confirmed the new leaves and the
    /// Merkle root. Approvers never drop a leaf, so a wrong one would fork their log.
    async fn open_round(
        &self,
        cosigning: &Cosigning,
        shard: ShardId,
        log: &LogState,
        published: Option<u64>,
    ) -> bool {
        let size = published.unwrap_or(log.size);
        let mut confirmed = cosigning.state().confirmed.clone();
        if !(confirmed.end..=confirmed.end + EVENT_LEAVES as u64).contains(&size) {
            // The streams have earlier leaves confirmed if an approver lacks them.
            confirmed = size..size;
        }
        let Ok(Some((_, root))) = self.confirm(shard, LogRange(confirmed.end..size)).await else {
            return false;
        };

        let signed = Checkpoint::new(&log.origin, size, root)
            .map_err(|error| error.to_string())
            .and_then(|checkpoint| {
                PendingCheckpoint::sign(self.name(), &self.note_key, checkpoint)
                    .map_err(|error| error.to_string())
            });

        let cosigners = Cosigners::clone(&log.cosigners);
        let mut state = cosigning.state();
        state.confirmed = confirmed.start..size;

        match signed {
            Ok(pending) if published.is_some() => state.rounds.open_publication(pending, cosigners),
            Ok(pending) => state.rounds.open(pending, cosigners),
            Err(error) => tracing::error!(%shard, error, "cannot sign a checkpoint"),
        }

        true
    }
}

//! Watches this node's replicas for damage and for lack of progress, and repairs damaged ones.

use std::io;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_storage::{RecordStore, Scrub, Wal};
use bailiwick_transport::Refusal;
use bailiwick_transport::ticks::until_tick;
use bailiwick_types::NodeId;
use futures::future::join;
use openraft::async_runtime::WatchReceiver;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep};

use crate::consistency::comparison::Confirmation;
use crate::consistency::exchange::DigestCall;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::network::wire::{refusal, refuse};
use crate::options::HostOptions;
use crate::raft::{decode, index_or_zero};
use crate::repair::faults::STALL;
use crate::repair::log::{has_damaged_log, lacks_a_beginning};
use crate::repair::ranges::Copies;
use crate::repair::scrub::scrub_step;
use crate::repair::tables::MendError;

/// How often the replicas are checked. A damaged one refuses calls at once, without this check.
const CHECK_PERIOD: Duration = Duration::from_millis(250);
/// The whole store is copied after this many attempts in a row have ended with that advice. A voter
/// may refuse one attempt only because it has just made a checkpoint.
const ATTEMPTS_BEFORE_COPY: u32 = 3;

/// The damage that this process knows of on its disk.
pub(crate) struct DiskHealth {
    pub(super) has_damaged_log: AtomicBool,
    /// The time of the latest damage in microseconds since 1970, or 0.
    pub(super) last_damage_us: AtomicU64,
    /// Tells the scrub that a replica has been repaired.
    pub(super) repairs: Arc<Notify>,
    pub(super) opened_at: Instant,
    /// When a voter last failed to answer the repair of a log. All groups share it, because none of
    /// them asks while the directory waits.
    pub(super) last_silence: Mutex<Instant>,
}

impl DiskHealth {
    pub(crate) fn new(options: &HostOptions, wal: &Wal) -> Self {
        // The folder was listed when the log was opened, and a disk that fails now ends the
        // process.
        let has_damaged_log = has_damaged_log(options).unwrap_or(false) || lacks_a_beginning(wal);
        let last_damage = has_damaged_log.then(|| options.clock.now().micros());
        Self {
            has_damaged_log: AtomicBool::new(has_damaged_log),
            last_damage_us: AtomicU64::new(last_damage.unwrap_or(0)),
            repairs: Arc::default(),
            opened_at: Instant::now(),
            last_silence: Mutex::new(Instant::now()),
        }
    }
}

/// The state of one replica's supervision.
#[derive(Default)]
pub(crate) struct RepairState {
    /// Whether a task is repairing the replica.
    has_task: AtomicBool,
    /// Lets the replica answer one call of another's repair at a time. A range can take seconds.
    pub(super) answering: tokio::sync::Mutex<()>,
    /// Whether the group's folder is known to have no note about dropped entries.
    pub(super) has_settled_drops: AtomicBool,
    /// Why the latest attempt has not repaired the replica.
    pub(super) obstacle: Mutex<Option<MendError>>,
    /// The index of the last applied entry at the previous check.
    applied: AtomicU64,
    /// The number of consecutive checks at which the replica was behind and had applied nothing.
    stalled_checks: AtomicU32,
}

impl RepairState {
    fn note_progress(&self, applied: u64, committed: u64) {
        if self.applied.swap(applied, Ordering::Relaxed) == applied && applied < committed {
            self.stalled_checks.fetch_add(1, Ordering::Relaxed);
        } else {
            self.stalled_checks.store(0, Ordering::Relaxed);
        }
    }

    pub(super) fn is_stuck(&self) -> bool {
        CHECK_PERIOD * self.stalled_checks.load(Ordering::Relaxed) >= STALL
    }
}

/// Checks all replicas periodically, until the host is dropped.
pub(crate) async fn watch(host: Weak<Host>) {
    loop {
        sleep(until_tick(CHECK_PERIOD)).await;
        let Some(host) = host.upgrade() else { return };
        for group in host.all() {
            let applied = group.machine.applied_index();
            group.repair.note_progress(applied, group.known_committed());
            if let Some(damage) = group.machine.store().damage()
                && !group.repair.has_task.swap(true, Ordering::AcqRel)
            {
                tracing::error!(group = %group.kind, damage, "alarm: this replica is damaged and has stopped serving");
                host.note_damage();
                tokio::spawn(repair(Arc::downgrade(&host), Arc::downgrade(&group)));
            }

            group.update_candidacy();
        }

        if let Err(error) = host.save_log_end().await {
            tracing::debug!(%error, "cannot save the state of the log's end");
        }

        if host.has_damaged_log() {
            match host.remove_damaged_log().await {
                Ok(is_gone) => {
                    let health = host.disk_health();
                    health.has_damaged_log.store(!is_gone, Ordering::Release);
                }
                Err(error) => tracing::debug!(%error, "cannot remove the damaged log yet"),
            }
        }
    }
}

/// Hands over a damaged replica's leadership and repairs it. Ends when the replica is sound or
/// gone.
async fn repair(host: Weak<Host>, group: Weak<HostedGroup>) {
    if let Err(error) = find_damaged_files(&group).await {
        tracing::warn!(%error, "checking a record store failed");
    }

    let mut noticed_at = None;
    let mut refusals = 0;
    let begun = Instant::now();
    loop {
        let (Some(host), Some(group)) = (host.upgrade(), group.upgrade()) else {
            return;
        };
        if host.is_closed() {
            return;
        }

        let (_, last) = group.log_ends().await;
        let since = *noticed_at.get_or_insert(last);

        // A replica that also differs from the others may have records that they lack. An operator
        // decides about those.
        let may_repair = group.machine.is_damaged() && group.machine.checks().agreement().serves();

        // A repair can take milliseconds. Unless the replica is needed, it stays out of service
        // until the others and a running check have heard of its damage, and so does not come and
        // go with each file.
        let others = group.replica_comparison(host.node()).others;
        let may_resume = begun.elapsed() >= 2 * host.timings().compare_period
            || others.iter().any(|other| !other.agreement.serves());
        let mend = async {
            match may_repair {
                true => host.mend_store(&group, Copies::Two, may_resume).await.err(),
                false => None,
            }
        };

        let hand_over = async {
            if group.machine.is_damaged() {
                host.hand_over_leadership(&group).await;
            }
        };
        let ((), obstacle) = Box::pin(join(hand_over, mend)).await;
        refusals = match obstacle {
            Some(MendError::NeedsCopy) => refusals + 1,
            _ => 0,
        };

        let needs_copy = refusals >= ATTEMPTS_BEFORE_COPY
            || (may_repair && group.machine.store().needs_replacement());
        let shortage = match needs_copy {
            true => host.check_room_for_copy(&group).await.err(),
            false => None,
        };

        let may_copy = needs_copy && shortage.is_none();
        *lock(&group.repair.obstacle) = shortage.or(obstacle);
        if may_copy
            && let Some(leader) = host.confirmed_leader(&group, since).await
            && let Err(error) = host.rebuild(&group, Some(leader)).await
        {
            tracing::warn!(group = %group.kind, %error, "a damaged replica is not rebuilt yet");
        }

        if !group.machine.is_damaged() {
            tracing::info!(group = %group.kind, "this replica is repaired and serves again");
            group.update_candidacy();
            *lock(&group.repair.obstacle) = None;
            group.repair.has_task.store(false, Ordering::Release);
            host.disk_health().repairs.notify_one();
            return;
        }

        let pause = host.timings().compare_period / 5;
        drop((host, group));
        sleep(pause).await;
    }
}

/// Reads all of a store's files at full speed if it does not know which is damaged, as after a
/// restart.
async fn find_damaged_files(group: &Weak<HostedGroup>) -> io::Result<()> {
    let store = || Some(group.upgrade()?.machine.store().clone());
    let is_unknown =
        |store: &RecordStore| !store.needs_replacement() && store.damaged_tables().is_empty();
    let mut next = store().filter(is_unknown).map(|store| Scrub::new(&store));
    while let Some((scrub, store)) = next.take().zip(store()) {
        next = scrub_step(scrub, store).await?.map(|(scrub, _)| scrub);
    }
    Ok(())
}

impl HostedGroup {
    /// Returns the index of the last entry that this node knows to be committed. The leader's
    /// digests count too, because a follower that refuses all entries learns of no commit.
    fn known_committed(&self) -> u64 {
        let committed = self.raft.metrics().borrow_watched().cluster_committed;
        let of_leader = self.leader().map(|leader| self.comparison.last(leader));
        index_or_zero(committed).max(of_leader.unwrap_or(0))
    }
}

impl Host {
    pub(super) fn note_damage(&self) {
        let last_damage = &self.disk_health().last_damage_us;
        last_damage.store(self.now().micros(), Ordering::Relaxed);
    }

    /// Returns the group's leader if a second voter had the same content at or after entry `since`.
    async fn confirmed_leader(&self, group: &HostedGroup, since: u64) -> Option<NodeId> {
        let leader = group.leader().filter(|leader| *leader != self.node())?;
        let call = DigestCall::Confirm(group.target(), since);
        let answer = self.ask_digests(leader, &call).await?;
        decode::<bool>(&answer).ok().filter(|is_done| *is_done)?;

        // The leader starts the comparison, but only the second voter's own report counts.
        let content = self.ask_content(leader, group.target()).await?;
        let mut witnesses = group.voters();
        if witnesses.is_empty() {
            // The stand-in for a store that failed to open may know no members.
            witnesses = self.links().nodes();
            witnesses.retain(|node| self.is_listed(*node, group.id));
        }

        witnesses.retain(|node| ![leader, self.node()].contains(node));
        if content.index < since || content.digest.is_none() {
            return None;
        }

        for witness in witnesses {
            if self.ask_content(witness, group.target()).await == Some(content) {
                return Some(leader);
            }
        }

        None
    }

    /// Answers [`DigestCall::Confirm`], and starts the comparison that it needs.
    pub(crate) fn confirm_content(
        &self,
        group: &Arc<HostedGroup>,
        asker: NodeId,
        since: u64,
    ) -> Result<bool, Refusal> {
        if group.leader() != Some(self.node()) || !group.machine.serves() {
            let text = "this replica is not the leader, or does not serve";
            return Err(refuse(refusal::DIFFERS, text));
        }

        let confirmation = group.confirmation(asker, since);
        if confirmation == Confirmation::Due {
            // The comparison counts as begun from now on, although its index is not chosen yet.
            group.begin_contents(self.node(), u64::MAX);
            let host = self.shared();
            let group = group.clone();
            tokio::spawn(async move {
                if let Err(error) = host.have_contents_digested(&group).await {
                    tracing::info!(group = %group.kind, %error, "whole contents cannot be compared yet");
                }
            });
        }

        Ok(confirmation == Confirmation::Confirmed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_replica_that_is_behind_and_applies_nothing_is_stuck() {
        let state = RepairState::default();
        let after = |checks: u64, progress: &dyn Fn(u64) -> (u64, u64)| {
            for (applied, committed) in (0..checks).map(progress) {
                state.note_progress(applied, committed);
            }
            state.is_stuck()
        };
        assert!(!after(500, &|_| (7, 7)), "idle");
        assert!(!after(500, &|check| (check, 900)), "catching up");
        assert!(!after(120, &|_| (600, 900)), "not for long enough");
        assert!(after(1, &|_| (600, 900)));
        assert!(!after(1, &|_| (601, 900)));
    }
}

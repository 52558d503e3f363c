//! Delays the acknowledgement of a command until it is on the disks of all members that keep up,
//! rather than only on a majority.
//!
//! Raft assumes that a disk keeps everything it has synced. A disk whose cache has no battery can
//! lose its last write in a power failure, and that may have been one of only two copies. A
//! proposal therefore waits up to 20 ms for the remaining copies. A member that takes longer,
//! because it is down or far away, causes one such delay, and is then not waited for until it keeps
//! up again.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_types::NodeId;
use openraft::async_runtime::WatchReceiver;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout};

use crate::raft::{Raft, index_or_zero};

/// The number of consecutive commands that a slow replica must store in time before the leader
/// again waits for its copy when acknowledging a command.
const TIMELY_COMMANDS_TO_RECOVER: u8 = 8;

/// For each member, including learners, the log index up to which its disk has the entries.
type StoredIndexes = BTreeMap<u64, u64>;

/// Tracks which members' copies of an entry the leader waits for before it acknowledges the entry.
/// Dropping it stops its background task.
pub(crate) struct FurtherCopies {
    patience: Duration,
    progress: Arc<Mutex<Progress>>,
    /// The highest log index that all members that keep up have stored.
    held: Arc<watch::Sender<u64>>,
    watcher: JoinHandle<()>,
}

impl Drop for FurtherCopies {
    fn drop(&mut self) {
        self.watcher.abort();
    }
}

impl FurtherCopies {
    /// Starts tracking the replication progress of a group's members, for whenever `leadership`
    /// names the node `own`.
    pub(crate) fn watch(
        raft: &Raft,
        mut leadership: watch::Receiver<Option<NodeId>>,
        own: NodeId,
        patience: Duration,
    ) -> Self {
        let progress = Arc::new(Mutex::new(Progress::default()));
        let held = Arc::new(watch::Sender::new(u64::MAX));

        // openraft publishes these metrics last, and the group's status reads the same ones. So the
        // status always shows the copies of an acknowledged command.
        let mut metrics = raft.metrics();
        let watcher = tokio::spawn({
            let progress = progress.clone();
            let held = held.clone();
            async move {
                while metrics.changed().await.is_ok() {
                    let (matched, committed) = {
                        let metrics = metrics.borrow_watched();
                        let matched = metrics.replication.as_ref().map(|members| {
                            members
                                .iter()
                                .map(|(id, last)| (*id, index_or_zero(*last)))
                                .collect()
                        });
                        (matched, index_or_zero(metrics.cluster_committed))
                    };

                    let is_follower = matched.is_none();
                    {
                        let mut progress = lock(&progress);
                        progress.observe(matched, committed, patience, Instant::now());
                        publish(&held, &progress);
                    }

                    // A follower's metrics change several times for each entry, and tell nothing.
                    let leads = |leader: &Option<NodeId>| *leader == Some(own);
                    if is_follower && leadership.wait_for(leads).await.is_err() {
                        return;
                    }
                }
            }
        });

        Self {
            patience,
            progress,
            held,
            watcher,
        }
    }

    /// Waits, for at most `patience`, until all members that keep up have stored the committed
    /// entry `index`. Members that miss this deadline are marked late.
    pub(crate) async fn wait(&self, index: u64) {
        let mut held = self.held.subscribe();
        let reached = timeout(self.patience, held.wait_for(|held| *held >= index)).await;
        if reached.is_err() {
            let mut progress = lock(&self.progress);
            progress.leave_behind(index);
            publish(&self.held, &progress);
        }
    }
}

fn publish(held: &watch::Sender<u64>, progress: &Progress) {
    let now = progress.stored_by_all();
    held.send_if_modified(|held| std::mem::replace(held, now) != now);
}

/// The replication progress of each member, and the members that are currently late.
#[derive(Default)]
struct Progress {
    /// The highest log index that each member has stored. Empty on a node that does not lead.
    matched: StoredIndexes,
    committed: u64,
    late: BTreeMap<u64, Trial>,
}

/// Tracks whether a slow replica is storing entries in time again. Once it is, the leader resumes
/// waiting for its copy before acknowledging a command.
#[derive(Default)]
struct Trial {
    /// The index of an entry that the member lacked when it was committed, and the time of the
    /// commit.
    awaited: Option<(u64, Instant)>,
    /// The number of consecutive entries that the member stored in time.
    in_time: u8,
}

impl Progress {
    fn observe(
        &mut self,
        matched: Option<StoredIndexes>,
        committed: u64,
        patience: Duration,
        now: Instant,
    ) {
        self.matched = matched.unwrap_or_default();
        let is_new = committed > self.committed;
        self.committed = committed;

        let matched = &self.matched;
        self.late.retain(|member, trial| {
            let Some(matched) = matched.get(member) else {
                return false;
            };

            match trial.awaited {
                Some((index, since)) if *matched >= index => {
                    trial.awaited = None;
                    trial.count(now.duration_since(since) <= patience);
                }
                None if is_new && *matched >= committed => trial.count(true),
                None if is_new => trial.awaited = Some((committed, now)),
                Some(_) | None => {}
            }

            trial.in_time < TIMELY_COMMANDS_TO_RECOVER
        });
    }

    /// Marks every replica that has not stored Raft log entry `index` as late, so that the leader
    /// stops waiting for it before acknowledging commands.
    fn leave_behind(&mut self, index: u64) {
        for (member, matched) in &self.matched {
            if *matched < index {
                self.late.entry(*member).or_default().in_time = 0;
            }
        }
    }

    /// Returns the highest log index that all members that keep up have stored. If there are no
    /// such members, returns `u64::MAX`, so that proposals do not wait.
    fn stored_by_all(&self) -> u64 {
        self.matched
            .iter()
            .filter(|(member, _)| !self.late.contains_key(member))
            .map(|(_, matched)| *matched)
            .min()
            .unwrap_or(u64::MAX)
    }
}

impl Trial {
    fn count(&mut self, in_time: bool) {
        self.in_time = if in_time { self.in_time + 1 } else { 0 };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PATIENCE: Duration = Duration::from_millis(20);

    fn matched(of: [u64; 3]) -> Option<StoredIndexes> {
        Some((1..).zip(of).collect())
    }

    #[test]
    fn late_member_is_not_awaited_until_it_keeps_up() {
        let mut progress = Progress::default();
        let begin = Instant::now();
        progress.observe(matched([5, 5, 4]), 5, PATIENCE, begin);
        assert_eq!(progress.stored_by_all(), 4);

        progress.leave_behind(5);
        assert_eq!(progress.stored_by_all(), 5);

        // A member that is too slow each time stays late, even though it gets every entry
        // eventually.
        let mut now = begin;
        for index in 6..20 {
            progress.observe(matched([index, index, index - 1]), index, PATIENCE, now);
            now += PATIENCE * 2;
            progress.observe(matched([index, index, index]), index, PATIENCE, now);
            assert!(progress.late.contains_key(&3));
        }

        // The member now stores entries in time: some immediately, and some after a short delay.
        for index in 20..20 + u64::from(TIMELY_COMMANDS_TO_RECOVER) {
            assert!(progress.late.contains_key(&3));
            progress.observe(
                matched([index, index, index - index % 2]),
                index,
                PATIENCE,
                now,
            );
            now += PATIENCE / 2;
            progress.observe(matched([index, index, index]), index, PATIENCE, now);
        }

        assert!(progress.late.is_empty());
        progress.observe(matched([40, 40, 39]), 40, PATIENCE, now);
        assert_eq!(progress.stored_by_all(), 39);
    }

    #[test]
    fn removed_members_and_non_leaders_cause_no_wait() {
        let mut progress = Progress::default();
        let now = Instant::now();
        progress.observe(matched([5, 5, 0]), 5, PATIENCE, now);
        progress.observe(Some([(1, 5), (2, 5)].into()), 5, PATIENCE, now);
        assert_eq!(progress.stored_by_all(), 5);
        progress.observe(None, 5, PATIENCE, now);
        assert_eq!(progress.stored_by_all(), u64::MAX);
    }
}

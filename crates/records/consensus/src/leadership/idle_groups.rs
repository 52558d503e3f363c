//! Schedules leaders' heartbeats and pauses the heartbeat timers of idle groups, so that a node
//! with hundreds of groups does not waste processor time on them.
//!
//! By default, the leader of an active group sends ten heartbeats per second. After [`IDLE_AFTER`]
//! without writes, it sends them just often enough to keep its lease. The followers' election
//! timers keep running, so a silent leader is replaced as quickly as in an active group.

use std::sync::Weak;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use tokio::time::{Instant, sleep};

use crate::host::Host;
use crate::hosted_group::HostedGroup;

/// A group in which nothing was appended for this long is idle.
const IDLE_AFTER: Duration = Duration::from_secs(3);
/// The longest interval between two checks of whether each group is idle or needs a heartbeat.
const CHECK_PERIOD: Duration = Duration::from_millis(100);

/// The times of a group's latest activity, and whether the group is idle.
pub(crate) struct Activity {
    begun: Instant,
    /// The time of the last append. This and the next two fields are in microseconds since `begun`.
    work: AtomicU64,
    contact: AtomicU64,
    heartbeat: AtomicU64,
    idle: AtomicBool,
    /// Whether this leader has paused its heartbeats because it has lost its majority.
    silent: AtomicBool,
    /// Whether a majority of voters took longer than `CHECK_PERIOD` to answer the last heartbeat.
    distant: AtomicBool,
}

impl Activity {
    pub(crate) fn new() -> Self {
        Self {
            begun: Instant::now(),
            work: AtomicU64::new(0),
            contact: AtomicU64::new(0),
            heartbeat: AtomicU64::new(0),
            idle: AtomicBool::new(false),
            silent: AtomicBool::new(false),
            distant: AtomicBool::new(false),
        }
    }

    fn mark_now(&self, what: &AtomicU64) {
        let now = u64::try_from(self.begun.elapsed().as_micros()).unwrap_or(u64::MAX);
        what.store(now, Ordering::Relaxed);
    }

    fn elapsed_since(&self, what: &AtomicU64) -> Duration {
        let at = Duration::from_micros(what.load(Ordering::Relaxed));
        self.begun.elapsed().saturating_sub(at)
    }
}

impl HostedGroup {
    /// Records that an entry is being appended, and restarts the timer if the group was idle.
    pub(crate) fn note_activity(&self) {
        self.activity.mark_now(&self.activity.work);
        self.resume_ticks();
    }

    /// Records that a message from the leader has just arrived.
    pub(crate) fn note_leader_contact(&self) {
        self.activity.mark_now(&self.activity.contact);
    }

    fn resume_ticks(&self) {
        if self.activity.idle.swap(false, Ordering::AcqRel) {
            self.raft.runtime_config().tick(true);
        }
    }

    fn pause_ticks(&self) {
        if !self.activity.idle.swap(true, Ordering::AcqRel) {
            self.raft.runtime_config().tick(false);
            // Another thread may have resumed the ticks for a new append just before we stopped
            // them.
            if !self.is_idle() {
                self.raft.runtime_config().tick(true);
            }
        }
    }

    /// Returns whether the group is idle, so that its heartbeat timer is paused.
    pub(crate) fn is_idle(&self) -> bool {
        self.activity.idle.load(Ordering::Acquire)
    }

    /// Returns whether this leader has lost its majority and has paused its heartbeats, so that the
    /// other voters can elect a new leader.
    pub(crate) fn is_silent(&self) -> bool {
        self.activity.silent.load(Ordering::Acquire)
    }

    /// Pauses and resumes the heartbeats of a leader that has lost its majority. Such a leader may
    /// still reach one voter that the others need for an election, and its heartbeats would stop
    /// that voter from voting. So it alternates between silence and heartbeats, in case it is still
    /// the only possible leader.
    ///
    /// openraft's `quorum_loss_probe_interval` does the same, but falls silent as soon as the lease
    /// ends. An idle leader renews its lease just in time, so each late heartbeat would cost an
    /// election. This waits twice as long.
    fn update_silence(&self, host: &Host) {
        let leads = self.leader() == Some(host.node());
        let silent = self
            .since_contact()
            .filter(|_| leads)
            .is_some_and(|since| is_silent_turn(since, host.timings().patience()));
        if self.activity.silent.swap(silent, Ordering::AcqRel) != silent {
            self.raft.runtime_config().heartbeat(!silent);
        }
    }

    /// Pauses or resumes the heartbeat timer, and sends a heartbeat if this node leads and one is
    /// due. `lease` is how long a heartbeat keeps the leader's lease valid.
    async fn update_idle(&self, host: &Host, lease: Duration) {
        let activity = &self.activity;
        let quiet = activity.elapsed_since(&activity.work) >= IDLE_AFTER;
        match self.leader() {
            Some(leader) if leader == host.node() => {
                let interval = if quiet {
                    self.pause_ticks();
                    self.idle_interval(lease)
                } else {
                    self.resume_ticks();
                    host.timings().heartbeat
                };

                if activity.elapsed_since(&activity.heartbeat) >= interval && !self.is_silent() {
                    activity.mark_now(&activity.heartbeat);
                    activity.distant.store(false, Ordering::Relaxed);

                    // This fails only if the group has stopped, and then no heartbeat is needed.
                    let _ = self.raft.trigger().heartbeat().await;
                }
            }
            Some(_) if quiet && activity.elapsed_since(&activity.contact) < lease => {
                self.pause_ticks()
            }
            _ => self.resume_ticks(),
        }
    }

    /// Returns the time between two heartbeats of an idle leader. The lease runs from the moment a
    /// heartbeat is sent, and is renewed only when the answer arrives, so a leader with distant
    /// followers must send the next one much earlier.
    fn idle_interval(&self, lease: Duration) -> Duration {
        let activity = &self.activity;
        let sent = activity.elapsed_since(&activity.heartbeat);
        if self
            .since_contact()
            .is_none_or(|since| since > sent + CHECK_PERIOD)
        {
            activity.distant.store(true, Ordering::Relaxed);
        }
        if activity.distant.load(Ordering::Relaxed) {
            lease / 3
        } else {
            lease.saturating_sub(CHECK_PERIOD)
        }
    }
}

/// Periodically updates the heartbeats and idle state of all groups, until the host is dropped.
pub(crate) async fn watch(host: Weak<Host>, heartbeat: Duration) {
    // Choose the period so that it divides the heartbeat interval evenly.
    let checks = heartbeat.as_micros().div_ceil(CHECK_PERIOD.as_micros());
    let period = heartbeat / u32::try_from(checks).unwrap_or(u32::MAX).max(1);
    loop {
        sleep(period).await;
        let Some(host) = host.upgrade() else { return };
        let lease = host.timings().election_max;
        for group in host.all() {
            group.update_silence(&host);
            group.update_idle(&host, lease).await;
        }
    }
}

/// Returns whether a leader that last heard from a majority `since` ago should pause its
/// heartbeats. It does so in every second interval of length `patience`. Such an interval is longer
/// than a lease plus an election.
fn is_silent_turn(since: Duration, patience: Duration) -> bool {
    since.as_millis() / patience.as_millis().max(1) % 2 == 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn leader_without_quorum_alternates_silence_and_heartbeats() {
        let silent = |seconds| {
            let since = Duration::from_secs(seconds);
            is_silent_turn(since, Duration::from_secs(4))
        };
        let turns: Vec<bool> = [0, 3, 4, 7, 8, 11, 12].map(silent).into();
        assert_eq!(turns, [false, false, true, true, false, false, true]);
    }
}

//! Paces the heartbeats of leaders, and stops the ticks of idle groups, so that a node of hundreds of
//! groups does not spend its processor on them.
//!
//! By default the leader of an active group sends ten heartbeats a second.
//! A group without work for [`IDLE_AFTER`] is not ticked: its leader is made to show that it
//! lives just often enough that the lease never runs out, and its followers look up as soon as they
//! have not heard it for as long as a lease. From then on they tick again, and are where they would
//! have been: a silent leader is replaced no later than in an active group.

use std::sync::Weak;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use tokio::time::{Instant, sleep};

use crate::host::Host;
use crate::hosted_group::HostedGroup;

/// A group in which nothing was appended for this long is idle.
const IDLE_AFTER: Duration = Duration::from_secs(3);
/// All groups are checked at least this often.
const CHECK_PERIOD: Duration = Duration::from_millis(100);

/// What happened last in a group, and whether it is idle.
pub(crate) struct Activity {
    begun: Instant,
    /// All three in microseconds since `begun`.
    work: AtomicU64,
    contact: AtomicU64,
    heartbeat: AtomicU64,
    idle: AtomicBool,
    /// Whether a leader without a quorum keeps silent.
    silent: AtomicBool,
    /// Whether the quorum took longer than one check to answer the last heartbeat.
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

    fn note(&self, what: &AtomicU64) {
        let now = u64::try_from(self.begun.elapsed().as_micros()).unwrap_or(u64::MAX);
        what.store(now, Ordering::Relaxed);
    }

    fn since(&self, what: &AtomicU64) -> Duration {
        let at = Duration::from_micros(what.load(Ordering::Relaxed));
        self.begun.elapsed().saturating_sub(at)
    }
}

impl HostedGroup {
    /// Something is appended: the group is not idle.
    pub(crate) fn note_activity(&self) {
        self.activity.note(&self.activity.work);
        self.resume_ticks();
    }

    /// The leader was heard.
    pub(crate) fn note_leader_contact(&self) {
        self.activity.note(&self.activity.contact);
    }

    fn resume_ticks(&self) {
        if self.activity.idle.swap(false, Ordering::AcqRel) {
            self.raft.runtime_config().tick(true);
        }
    }

    fn pause_ticks(&self) {
        if !self.activity.idle.swap(true, Ordering::AcqRel) {
            self.raft.runtime_config().tick(false);
            // Another thread may have resumed them just before, since something came to be appended.
            if !self.is_idle() {
                self.raft.runtime_config().tick(true);
            }
        }
    }

    /// Whether the group is idle.
    pub(crate) fn is_idle(&self) -> bool {
        self.activity.idle.load(Ordering::Acquire)
    }

    /// Whether this leader has lost its quorum and gives others the time to elect one of themselves.
    pub(crate) fn is_silent(&self) -> bool {
        self.activity.silent.load(Ordering::Acquire)
    }

    /// A leader without a quorum may still reach a voter without which the others have none either: as long as that
    /// one hears it, nobody can be elected. So it is silent for a while, then calls for as long, in case that it still is
    /// the only one.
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

    /// Decides whether the group is idle from now on. `lease` is how long a leader is believed in.
    async fn update_idle(&self, host: &Host, lease: Duration) {
        let activity = &self.activity;
        let quiet = activity.since(&activity.work) >= IDLE_AFTER;
        match self.leader() {
            Some(leader) if leader == host.node() => {
                let interval = if quiet {
                    self.pause_ticks();
                    self.idle_interval(lease)
                } else {
                    self.resume_ticks();
                    host.timings().heartbeat
                };
                if activity.since(&activity.heartbeat) >= interval && !self.is_silent() {
                    activity.note(&activity.heartbeat);
                    activity.distant.store(false, Ordering::Relaxed);
                    // It only asks; a stopped group has nobody to convince.
                    let _ = self.raft.trigger().heartbeat().await;
                }
            }
            Some(_) if quiet && activity.since(&activity.contact) < lease => self.pause_ticks(),
            _ => self.resume_ticks(),
        }
    }

    /// The time between two heartbeats of an idle leader. The lease runs from the moment a heartbeat is sent, and is
    /// renewed only when the answer arrives, so the leader of a distant quorum must send the next one much earlier.
    fn idle_interval(&self, lease: Duration) -> Duration {
        let activity = &self.activity;
        let sent = activity.since(&activity.heartbeat);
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

/// Looks at all groups as long as the host lives.
pub(crate) async fn watch(host: Weak<Host>, heartbeat: Duration) {
    // A whole number of checks makes one heartbeat interval.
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

/// Whether a leader is silent that has not heard its quorum for so long: from the end of the patience with it, every other
/// time as long as that. It is longer than a lease and an election.
fn is_silent_turn(since: Duration, patience: Duration) -> bool {
    since.as_millis() / patience.as_millis().max(1) % 2 == 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leader_without_a_quorum_is_silent_and_calls_in_turns() {
        let silent = |seconds| {
            let since = Duration::from_secs(seconds);
            is_silent_turn(since, Duration::from_secs(4))
        };
        let turns: Vec<bool> = [0, 3, 4, 7, 8, 11, 12].map(silent).into();
        assert_eq!(turns, [false, false, true, true, false, false, true]);
    }
}

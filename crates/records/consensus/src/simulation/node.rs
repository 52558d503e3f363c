//! Simulated nodes whose power can be cut. A node's disk and clock persist, while its process can
//! end and restart.

use std::ops::Range;
use std::sync::atomic::{AtomicBool, AtomicI64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_storage::{LogWriter, SimulatedDisk, Wal};
use bailiwick_types::{NodeId, Timestamp};
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use super::history::CheckedStateMachine;
use super::network::{Listener, SimulatedRoute, ended};
use super::planted::{Fault, faulty};
use super::records::BEGINNING;
use super::{Cluster, damage};
use crate::error::HostError;
use crate::group::GroupKind;
use crate::host::{Host, prepare_disk};
use crate::network::links::Links;
use crate::options::{Clock, HostOptions, RaftTimings};
use crate::repair::log::open_log;
use crate::state_machine::shard_machines;

/// A clock that runs with the simulation's time and may be wrong.
pub(super) struct WrongClock {
    begun: Instant,
    ahead_us: AtomicI64,
}

impl WrongClock {
    fn new() -> Self {
        Self {
            begun: Instant::now(),
            ahead_us: AtomicI64::new(0),
        }
    }

    /// Sets the clock's offset from the true time. A negative value puts it behind.
    pub(super) fn set(&self, ahead_us: i64) {
        self.ahead_us.store(ahead_us, Ordering::Relaxed);
    }
}

impl Clock for WrongClock {
    fn now(&self) -> Timestamp {
        let now = BEGINNING.plus(self.begun.elapsed());
        let ahead = self.ahead_us.load(Ordering::Relaxed);
        Timestamp(now.micros().saturating_add_signed(ahead))
    }
}

/// How a process ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum End {
    /// The process is killed, and the disk keeps everything that was written.
    Killed,
    /// The machine loses power, and all unsynced writes are lost.
    PowerCut,
    /// The machine loses power, and only some of the unsynced writes survive.
    TornPowerCut,
}

/// The latency of a simulated disk.
#[derive(Clone)]
pub(super) struct DiskLatency {
    /// The time from a write request until its batch is synced.
    pub(super) sync: Range<Duration>,
    /// The time from the sync until the callers are notified.
    pub(super) answer: Range<Duration>,
}

/// A node's process.
pub(super) struct Process {
    pub(super) host: Arc<Host>,
    pub(super) alive: watch::Sender<bool>,
}

/// A simulated machine with its disk, its clock and, while it runs, its process.
pub(super) struct Node {
    pub(super) id: NodeId,
    pub(super) disk: SimulatedDisk,
    pub(super) clock: Arc<WrongClock>,
    /// Whether the node repairs a damaged log, although the seed has not chosen it for damage.
    pub(super) salvages_log: AtomicBool,
    latency: Mutex<DiskLatency>,
    is_full: AtomicBool,
    process: Mutex<Option<Arc<Process>>>,
}

/// Returns the Raft timings for simulations. Snapshots and checkpoints are much more frequent than
/// by default, because a run lasts only a few seconds.
pub(super) fn timings() -> RaftTimings {
    // Waiting until more than a majority has stored a command would hide these deliberately
    // injected bugs, so turn it off for them.
    let is_made_up_for = Fault::UnsyncedVote.is_planted() || Fault::LostTruncation.is_planted();
    let copies_patience = if is_made_up_for {
        Duration::ZERO
    } else {
        RaftTimings::default().copies_patience
    };

    RaftTimings {
        copies_patience,
        checkpoint_period: Duration::from_secs(2),
        quiet_checkpoint_period: Duration::from_secs(2),
        checkpoint_bytes: 64 << 10,
        snapshot_entries: 40,
        keep_entries: 8,
        keep_for_absent: Duration::from_millis(300),
        // Asking the other voters after a start would hide bugs that lose votes or entries.
        inquiry_patience: Duration::ZERO,
        ..RaftTimings::default()
    }
}

impl Node {
    pub(super) fn new(id: u64, seed: u64, latency: DiskLatency) -> Arc<Self> {
        Arc::new(Self {
            id: NodeId(id),
            disk: SimulatedDisk::new(seed ^ id),
            clock: Arc::new(WrongClock::new()),
            salvages_log: AtomicBool::new(false),
            latency: Mutex::new(latency),
            is_full: AtomicBool::new(false),
            process: Mutex::default(),
        })
    }

    /// Changes the disk's latency.
    pub(super) fn set_latency(&self, latency: DiskLatency) {
        *lock(&self.latency) = latency;
    }

    fn latency(&self) -> DiskLatency {
        lock(&self.latency).clone()
    }

    /// Limits the disk's free space to `left` bytes.
    pub(super) fn fill(&self, left: u64) {
        self.is_full.store(true, Ordering::Relaxed);
        self.disk.set_capacity(Some(self.disk.bytes() + left));
    }

    /// Removes the limit on the disk's space.
    pub(super) fn empty(&self) {
        self.disk.set_capacity(None);
        if self.process().is_none() {
            self.is_full.store(false, Ordering::Relaxed);
        }
    }

    /// Returns whether the disk is full, or has been since the process started. The past matters
    /// because a failed log is only noticed at the next write.
    pub(super) fn is_full(&self) -> bool {
        self.is_full.load(Ordering::Relaxed)
    }

    /// Returns whether `host` belongs to the node's current process rather than an earlier one.
    pub(super) fn runs(&self, host: &Arc<Host>) -> bool {
        self.host()
            .is_some_and(|running| Arc::ptr_eq(&running, host))
    }

    /// Returns the node's process, if it is running.
    pub(super) fn process(&self) -> Option<Arc<Process>> {
        lock(&self.process).clone()
    }

    pub(super) fn host(&self) -> Option<Arc<Host>> {
        Some(self.process()?.host.clone())
    }

    /// Starts the node's process from the data on its disk, without opening any group.
    pub(super) fn start(self: &Arc<Self>, cluster: &Arc<Cluster>) -> Result<Arc<Host>, HostError> {
        let (alive, is_alive) = watch::channel(true);
        let mut options = HostOptions::new(self.id, Default::default(), cluster.tls.clone());
        options.disk = self.disk.shared();
        options.clock = self.clock.clone();
        options.timings = cluster.timings.clone();
        options.wal.segment_bytes = 64 << 10;
        options.wal.cache_bytes = 32 << 10;
        options.wal.retained_bytes = 256 << 10;
        options.wal.reserve_bytes = 4 << 10;
        options.store.cache_bytes = 4 << 20;
        options.replaces_damaged_log |= self.salvages_log.load(Ordering::Relaxed);

        if damage::is_victim(self.id) {
            options.replaces_damaged_log = true;
            options.timings.scrub_pause = Duration::from_secs(1);
        }
        if damage::is_victim(self.id) || (damage::is_on() && cluster.chance.one_in(2)) {
            options.timings.inquiry_patience = Duration::from_secs(20);
        }

        let node = self.id.0;
        let history = cluster.history.clone();
        let watched = is_alive.clone();
        let machines = shard_machines();
        options.machines = Arc::new(move |kind| {
            let machine = machines(kind);
            let GroupKind::Shard(shard) = *kind else {
                return machine;
            };

            let is_alive = watched.clone();
            Arc::new(CheckedStateMachine {
                machine,
                shard,
                node,
                history: history.clone(),
                is_alive: Box::new(move || *is_alive.borrow()),
            })
        });

        let this = self.clone();
        let weak = Arc::downgrade(cluster);
        let watched = is_alive.clone();
        let gave_up = AtomicBool::new(false);
        options.fatal = Arc::new(move |reason| {
            // Report only the first fatal error, and none from a process that has already ended.
            let is_first = *watched.borrow() && !gave_up.swap(true, Ordering::Relaxed);
            if let (true, Some(cluster)) = (is_first, weak.upgrade()) {
                cluster.gives_up(&this, watched.clone(), reason);
            }
        });

        prepare_disk(&options)?;
        let (wal, writer) = open_log(
            &options,
            || Wal::open_stepwise(faulty(options.disk.clone()), options.wal.clone()),
            || Wal::salvage_stepwise(faulty(options.disk.clone()), options.wal.clone()),
        )?;
        tokio::spawn(write_log(
            self.clone(),
            writer,
            cluster.clone(),
            is_alive.clone(),
        ));

        let way = SimulatedRoute {
            network: cluster.network.clone(),
            from: self.id,
            alive: is_alive.clone(),
        };
        let host = Host::over(options, wal, Links::over(Box::new(way)));
        host.set_peers(cluster.peers());
        if host.has_damaged_log() {
            // A vault reads these from its own directory before it opens any other group.
            host.set_members(cluster.listed());
        }

        let listener = Listener {
            host: host.clone(),
            alive: is_alive,
        };
        cluster.network.listens(self.id, listener);

        let process = Process {
            host: host.clone(),
            alive,
        };
        self.is_full
            .store(self.disk.is_limited(), Ordering::Relaxed);
        *lock(&self.process) = Some(Arc::new(process));

        Ok(host)
    }

    /// Ends the node's process by a kill or a power cut.
    pub(super) fn end(&self, cluster: &Cluster, end: End) {
        let Some(process) = lock(&self.process).take() else {
            return;
        };
        process.alive.send_replace(false);
        match end {
            End::Killed => self.disk.kill_process(),
            End::PowerCut => self.disk.crash(),
            End::TornPowerCut => self.disk.crash_torn(),
        }
        cluster.network.left(self.id, end == End::Killed);
        // The ended process can reach neither disk nor network. Shutting it down only frees its
        // memory.
        tokio::spawn(async move { process.host.shutdown().await });
    }
}

/// Drives one process's write-ahead log writer with the simulated disk's latency.
async fn write_log(
    node: Arc<Node>,
    mut writer: LogWriter,
    cluster: Arc<Cluster>,
    alive: watch::Receiver<bool>,
) {
    let write = async {
        loop {
            writer.queued().await;
            loop {
                let latency = node.latency();
                sleep(cluster.chance.time(&latency.sync)).await;
                let Some(written) = writer.write() else {
                    return;
                };
                if written.is_empty() {
                    break;
                }

                sleep(cluster.chance.time(&latency.answer)).await;
                written.answer();
                while writer.maintain() == Some(true) {}
            }
        }
    };

    tokio::select! {
        biased;
        () = ended(alive) => {}
        () = write => {}
    }
}

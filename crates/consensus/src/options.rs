//! What a host is started with.

use std::collections::BTreeSet;
use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bailiwick_storage::{Disk, OsDisk, RecordStoreOptions, WalOptions};
use bailiwick_transport::{Hello, TlsIdentity};
use bailiwick_types::{ClusterId, NodeId, Timestamp};

use crate::group::GroupKind;
use crate::state_machine::{StateMachine, shard_machines};

/// The cache of all stores is shared as if there were at least so many groups: those that a new cluster is
/// given first leave room for each other.
const CACHE_SHARES: usize = 4;
/// Least cache of a store: below it a checkpoint reads pages again that it has just written.
const LEAST_CACHE_BYTES: usize = 1 << 20;

/// Where the time comes from.
pub trait Clock: Send + Sync + 'static {
    /// The time now.
    fn now(&self) -> Timestamp;
}

/// The operating system's clock.
#[derive(Clone, Copy, Debug, Default)]
pub struct SystemClock;

impl Clock for SystemClock {
    fn now(&self) -> Timestamp {
        let since = SystemTime::now().duration_since(UNIX_EPOCH);
        Timestamp(since.map_or(0, |since| {
            u64::try_from(since.as_micros()).unwrap_or(u64::MAX)
        }))
    }
}

/// The timings of the Raft groups.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RaftTimings {
    /// How often a leader shows that it lives.
    pub heartbeat: Duration,
    /// A follower stands for election after at least this long without a leader.
    pub election_min: Duration,
    /// And after at most this long.
    pub election_max: Duration,
    /// A proposal that was definitely not appended is repeated for this long.
    pub propose_deadline: Duration,
    /// A committed command waits at most this long until the members beyond a quorum have it too.
    pub copies_patience: Duration,
    /// A linearizable read waits this long for a quorum.
    pub read_deadline: Duration,
    /// A record store is made durable at least this often while it changes.
    pub checkpoint_period: Duration,
    /// And after this many bytes of commands: 16 MiB are some 100,000 records and 45 MiB of rows in
    /// memory, well below where a write waits for the file.
    pub checkpoint_bytes: u64,
    /// A snapshot is built after this many entries.
    pub snapshot_entries: u64,
    /// So many entries stay in the log behind a snapshot, for followers that lag.
    pub keep_entries: u64,
    /// Log beyond so many bytes goes earlier, once a snapshot covers it, unless a member is catching up.
    pub keep_bytes: u64,
    /// Log that a member still lacks stays for so long after a deletion: one that was away for a restart needs no snapshot.
    pub keep_for_absent: Duration,
    /// How often a node compares its replicas with those of others.
    pub compare_period: Duration,
}

impl Default for RaftTimings {
    fn default() -> Self {
        Self {
            heartbeat: Duration::from_millis(250),
            election_min: Duration::from_millis(750),
            election_max: Duration::from_millis(1500),
            propose_deadline: Duration::from_secs(5),
            copies_patience: Duration::from_millis(20),
            read_deadline: Duration::from_secs(3),
            checkpoint_period: Duration::from_secs(5),
            checkpoint_bytes: 16 << 20,
            snapshot_entries: 5000,
            keep_entries: 1000,
            keep_bytes: 128 << 20,
            keep_for_absent: Duration::from_secs(10 * 60),
            compare_period: Duration::from_secs(5),
        }
    }
}

/// Decides whether this node's region may hold a group.
pub type Placement = Arc<dyn Fn(&GroupKind) -> bool + Send + Sync>;
/// Gives the state machine of a kind of group.
pub type Machines = Arc<dyn Fn(&GroupKind) -> Arc<dyn StateMachine> + Send + Sync>;
/// Draws the number that tells a member of a group from all that its node was there before: 31 random bits. `None` while the
/// cluster has a vault that cannot tell members apart so; then no node returns to a group.
pub type Incarnations = Arc<dyn Fn() -> Option<u32> + Send + Sync>;
/// Is called when the disk has failed; the process must end, so it does not return to normal work.
pub type Fatal = Arc<dyn Fn(&str) + Send + Sync>;

/// What a host is started with.
#[derive(Clone)]
pub struct HostOptions {
    /// This node's number.
    pub node: NodeId,
    /// The disk below the data directory. Files: `wal/`, `groups/<id>/`.
    pub disk: Arc<dyn Disk>,
    /// This node's certificate; used to dial the other nodes.
    pub tls: Arc<TlsIdentity>,
    /// The cluster, once known; announced to peers.
    pub cluster: Option<ClusterId>,
    /// What this node says first to the others: which versions of the protocol it speaks.
    pub hello: Hello,
    /// Nodes that this one neither dials nor hears, whoever lists them: it went on without them, and
    /// what they committed since is another history.
    pub severed: BTreeSet<NodeId>,
    /// The Raft timings.
    pub timings: RaftTimings,
    /// The clock that stamps proposals and judges stamps.
    pub clock: Arc<dyn Clock>,
    /// Whether a group may be on this node. Asked before a group is opened, and again for each
    /// append and snapshot.
    pub placement: Placement,
    /// Where the incarnations of members come from.
    pub incarnations: Incarnations,
    /// The state machines.
    pub machines: Machines,
    /// What ends the process when the disk fails.
    pub fatal: Fatal,
    /// The write-ahead log's options.
    pub wal: WalOptions,
    /// The record stores' options. `cache_bytes` is of all of them together: each has its share.
    pub store: RecordStoreOptions,
}

impl HostOptions {
    /// The defaults: the operating system's disk and clock, every group allowed here, the state
    /// machines of `bailiwick-shard`, and the end of the process when the disk fails.
    pub fn new(node: NodeId, data: PathBuf, tls: Arc<TlsIdentity>) -> Self {
        Self {
            node,
            disk: Arc::new(OsDisk::new(data)),
            tls,
            cluster: None,
            hello: Hello::default(),
            severed: BTreeSet::new(),
            timings: RaftTimings::default(),
            clock: Arc::new(SystemClock),
            placement: Arc::new(|_| true),
            incarnations: Arc::new(|| Some(rand::random())),
            machines: shard_machines(),
            fatal: Arc::new(|reason| {
                tracing::error!(reason, "the disk failed; this process ends");
                std::process::abort();
            }),
            wal: WalOptions::new(node),
            store: RecordStoreOptions {
                cache_bytes: 256 << 20,
                ..RecordStoreOptions::default()
            },
        }
    }

    /// The options of one of so many record stores.
    pub(crate) fn store_among(&self, groups: usize) -> RecordStoreOptions {
        RecordStoreOptions {
            cache_bytes: cache_share(self.store.cache_bytes, groups),
            ..self.store.clone()
        }
    }
}

/// What one of so many groups keeps of its store's pages in memory. A store keeps the share that it was opened
/// with: after a start all have the same, and a group that comes later has its own besides.
fn cache_share(together: usize, groups: usize) -> usize {
    (together / groups.max(CACHE_SHARES)).max(LEAST_CACHE_BYTES)
}

impl fmt::Debug for HostOptions {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("HostOptions")
            .field("node", &self.node)
            .field("timings", &self.timings)
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_of_many_groups_keeps_no_more_pages_than_one_of_few() {
        let together = 256 << 20;
        assert_eq!(cache_share(together, 0), 64 << 20);
        for groups in [4, 16, 250] {
            assert!(groups * cache_share(together, groups) <= together);
        }
        assert_eq!(cache_share(together, 1000), LEAST_CACHE_BYTES);
    }
}

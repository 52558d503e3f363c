//! The configuration of a Raft `Host`: timings, storage options, and hooks such as the clock.

use std::collections::BTreeSet;
use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bailiwick_storage::{Disk, OsDisk, RecordStoreOptions, WalOptions};
use bailiwick_transport::{Hello, TlsIdentity};
use bailiwick_types::{ClusterId, NodeId, Timestamp};

use crate::group::GroupKind;
use crate::state_machine::{Machines, shard_machines};

/// The total cache is divided among at least this many groups, so that the first groups of a new
/// cluster leave room for each other.
const CACHE_SHARES: usize = 4;
/// The minimum page cache size of one record store. With less, flushing the store to disk rereads
/// pages that it has just written.
const LEAST_CACHE_BYTES: usize = 1 << 20;
/// The default of [`HostOptions::set_memory_budget`].
const DEFAULT_BUDGET_BYTES: usize = 64 << 20;
/// The least memory for new rows, which is two of the largest transactions.
const LEAST_ROW_BYTES: usize = 8 << 20;

/// A source of wall-clock time.
pub trait Clock: Send + Sync + 'static {
    /// Returns the current time.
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
    /// The interval between a leader's heartbeats.
    pub heartbeat: Duration,
    /// The minimum time without a leader before a follower stands for election.
    pub election_min: Duration,
    /// The maximum time without a leader before a follower stands for election.
    pub election_max: Duration,
    /// How long a proposal that was definitely not appended is retried.
    pub propose_deadline: Duration,
    /// How long the acknowledgement of a committed command waits for the members beyond the
    /// majority to store it too.
    pub copies_patience: Duration,
    /// How long a linearizable read waits for a majority to confirm the leader.
    pub read_deadline: Duration,
    /// A record store is made durable this often while its changes cannot wait, for example because
    /// they have 1 MiB and half of `keep_entries`.
    pub checkpoint_period: Duration,
    /// Any other store that has changed is made durable this often. The write-ahead log has its
    /// commands until then.
    pub quiet_checkpoint_period: Duration,
    /// A record store is also made durable after this many bytes of commands, which bounds the
    /// replay after a crash. New records reach the store's limit on rows in memory earlier.
    pub checkpoint_bytes: u64,
    /// A snapshot is built after this many entries.
    pub snapshot_entries: u64,
    /// The number of entries that the log keeps before the latest snapshot, for followers that lag.
    pub keep_entries: u64,
    /// The log size in bytes above which entries are purged early, provided that a snapshot covers
    /// them and no member is catching up. Of the entries that all members have applied, the log
    /// keeps a sixteenth to an eighth of this.
    pub keep_bytes: u64,
    /// After records are deleted, how long the Raft log keeps entries that a replica still lacks. A
    /// vault that was only restarting can then catch up without a snapshot. The files of an
    /// interrupted snapshot are kept twice as long.
    pub keep_for_absent: Duration,
    /// How often a node compares its replicas with those of others.
    pub compare_period: Duration,
    /// The least time between two passes over all files in search of damage, and before the first.
    pub scrub_pause: Duration,
    /// After a power cut, how long a replica waits to hear from all other voters before it trusts
    /// the end of its log. With zero, it asks them only if it knows of a loss.
    pub inquiry_patience: Duration,
    /// How long a replica waits for a silent voter after another node has said that this node's log
    /// has lost entries. It then goes on, and has its group record a possible loss.
    pub loss_patience: Duration,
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
            quiet_checkpoint_period: Duration::from_mins(10),
            checkpoint_bytes: 16 << 20,
            snapshot_entries: 5000,
            keep_entries: 1000,
            keep_bytes: 128 << 20,
            keep_for_absent: Duration::from_mins(5),
            compare_period: Duration::from_secs(5),
            scrub_pause: Duration::from_mins(1),
            inquiry_patience: Duration::from_mins(1),
            loss_patience: Duration::from_hours(1),
        }
    }
}

/// A callback that decides whether this node's region may hold a group.
pub type Placement = Arc<dyn Fn(&GroupKind) -> bool + Send + Sync>;
/// A callback that draws an incarnation number: 31 random bits that distinguish a new member id
/// from this node's earlier ones. It returns `None` while the cluster has a vault that does not
/// support such ids. No node can rejoin a group during that time.
pub type Incarnations = Arc<dyn Fn() -> Option<u32> + Send + Sync>;
/// A callback for disk failures. It must end the process, which cannot safely continue.
pub type Fatal = Arc<dyn Fn(&str) + Send + Sync>;

/// The configuration with which a `Host` is started.
#[derive(Clone)]
pub struct HostOptions {
    /// This node's id.
    pub node: NodeId,
    /// The data directory, which holds `wal/` and `groups/<id>/`.
    pub disk: Arc<dyn Disk>,
    /// This node's certificate; used to dial the other nodes.
    pub tls: Arc<TlsIdentity>,
    /// The cluster's id, once known. It is announced to peers.
    pub cluster: Option<ClusterId>,
    /// The greeting that this node sends to other nodes, with the protocol versions that it
    /// supports.
    pub hello: Hello,
    /// Nodes that this node neither connects to nor accepts, even if they are listed as peers. This
    /// node was recovered without them, so anything they have committed since conflicts with its
    /// history.
    pub severed: BTreeSet<NodeId>,
    /// The Raft timings.
    pub timings: RaftTimings,
    /// The clock used to timestamp proposals and to check a leader's timestamps.
    pub clock: Arc<dyn Clock>,
    /// Whether a group may be on this node. Asked before a group is opened, and again for each
    /// append and snapshot.
    pub placement: Placement,
    /// The source of the random numbers that give a node a new Raft id when it rejoins a group.
    pub incarnations: Incarnations,
    /// The state machine for each kind of group.
    pub machines: Machines,
    /// The callback that ends the process when the disk fails.
    pub fatal: Fatal,
    /// Whether a damaged write-ahead log is salvaged at the start, so that the node asks the
    /// other voters for the records that it has lost. Without it, the node refuses to start.
    pub replaces_damaged_log: bool,
    /// The free bytes that the node keeps for commands other than new records. With zero, it
    /// accepts everything until the disk is full.
    pub reserve_bytes: u64,
    /// The size of the entries of all groups that the log keeps because no backup has them yet.
    /// With zero, the log does not wait for backups.
    pub backup_bytes: usize,
    /// The memory for the rows that are not on disk yet, for all groups together.
    pub row_bytes: usize,
    /// The memory for the Bloom filters of all groups, above which only the busy ones are kept.
    pub filter_bytes: usize,
    /// The memory that the rows, the filters and the stores get on top of their own limits.
    pub growth: MemoryGrowth,
    /// The write-ahead log's options.
    pub wal: WalOptions,
    /// The record stores' options. `cache_bytes` is the total, which is divided among the stores.
    pub store: RecordStoreOptions,
}

impl HostOptions {
    /// Returns the default options: the operating system's disk and clock, no placement
    /// restrictions, the state machines of `bailiwick-shard`, and aborting the process when the
    /// disk fails.
    pub fn new(node: NodeId, data: PathBuf, tls: Arc<TlsIdentity>) -> Self {
        let mut options = Self {
            node,
            disk: Arc::new(OsDisk::new(data)),
            tls,
            cluster: None,
            hello: Hello::default(),
            severed: BTreeSet::new(),
            timings: RaftTimings::default(),
            clock: Arc::new(SystemClock),
            placement: Arc::new(|_| true),
            incarnations: Arc::new(|| Some(bailiwick_random::number())),
            machines: shard_machines(),
            fatal: Arc::new(|reason| {
                tracing::error!(reason, "the disk failed; this process ends");
                std::process::abort();
            }),
            replaces_damaged_log: false,
            reserve_bytes: 0,
            backup_bytes: 0,
            row_bytes: 0,
            filter_bytes: 0,
            growth: MemoryGrowth::default(),
            wal: WalOptions::new(node),
            store: RecordStoreOptions::default(),
        };
        options.set_memory_budget(DEFAULT_BUDGET_BYTES);

        options
    }

    /// Divides the memory for all groups among its uses:
    ///
    /// | Use | Sixteenths |
    /// |---|---|
    /// | New rows | 7 |
    /// | The pages of the redb files | 3 |
    /// | The indexes of open segment files | 3 |
    /// | Bloom filters | 2 |
    /// | The newest entries of the write-ahead log | 1 |
    pub fn set_memory_budget(&mut self, bytes: usize) {
        let sixteenth = bytes / 16;
        self.row_bytes = (7 * sixteenth).max(LEAST_ROW_BYTES);
        self.store.cache_bytes = 3 * sixteenth;
        self.filter_bytes = 2 * sixteenth;
        self.wal.cache_bytes = sixteenth.max(LEAST_CACHE_BYTES);
    }

    /// Returns the memory for new rows on a node that has `groups` groups.
    pub(crate) fn row_bytes_among(&self, groups: usize) -> usize {
        self.row_bytes + 7 * self.growth.sixteenth(groups)
    }

    /// Returns the memory for Bloom filters on a node that has `groups` groups.
    pub(crate) fn filter_bytes_among(&self, groups: usize) -> usize {
        self.filter_bytes + 2 * self.growth.sixteenth(groups)
    }

    /// Returns the options for one record store on a node that has `groups` groups.
    pub(crate) fn store_among(&self, groups: usize) -> RecordStoreOptions {
        let together = self.store.cache_bytes + 3 * self.growth.sixteenth(groups);
        RecordStoreOptions {
            cache_bytes: cache_share(together, groups),
            ..self.store.clone()
        }
    }
}

/// How a node's memory budget grows with its groups. By default it does not grow.
#[derive(Clone, Copy, Debug, Default)]
pub struct MemoryGrowth {
    /// The memory that each group after the first adds.
    pub bytes_per_group: usize,
    /// The most memory that all groups add together.
    pub most_bytes: usize,
}

impl MemoryGrowth {
    /// Returns the memory that is added on a node that has `groups` groups.
    pub fn added_bytes(self, groups: usize) -> usize {
        let further = groups.saturating_sub(1);
        further
            .saturating_mul(self.bytes_per_group)
            .min(self.most_bytes)
    }

    fn sixteenth(self, groups: usize) -> usize {
        self.added_bytes(groups) / 16
    }
}

/// Returns one record store's portion of the total page cache `together`. A store keeps the size
/// that it was opened with. So all stores get equal portions when the node starts, and a group that
/// is added later gets its cache on top of the total.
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

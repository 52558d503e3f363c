//! The vault: a server that stores sealed records, runs its replicas of the Raft groups, and
//! answers the calls of all other services. It holds ciphertext and orders the audit log. It has no
//! key that opens a record, and makes no decision about a disclosure.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! dispatch      routes each call to its handler
//! calls         declares the few calls whose messages are not in `bailiwick-api`
//! messages      encodes and decodes the messages of calls and streams
//! queries       reads from the leader, with or without a quorum, or from this vault's own replica
//! proposals     turns calls into commands, and shows the whole path of a leaf
//! confirmation  has a second voter repeat a read before the leader uses its result
//! cross_checks  answers from this vault's own replica, for callers that check the leader
//! access        decides which callers may act in a jurisdiction
//! records       handles incoming records
//! requests      handles disclosure requests, from submission to delivery
//! keys          handles key certificates, rosters, and the end of key periods
//! retention     handles holds, and deletes due records
//! partitions    coordinates jurisdictions whose records are in several groups
//! cluster       handles joining, the directory, command versions and readiness
//! placement     decides which vaults run a group, and which one leads it
//! cosigning     collects the cosignatures of checkpoints
//! publication   serves the audit log to the public
//! snapshots     makes snapshot files of groups
//! archive       writes incremental, encrypted backups, and reads them back
//! metrics       exports metrics to Prometheus
//! backup        restores and recovers groups on a stopped vault
//! data_folder   checks that a vault's data is stored only where it may be
//! ```

mod access;
pub mod archive;
pub mod backup;
pub mod calls;
mod cluster;
mod confirmation;
mod cosigning;
mod cross_checks;
pub mod data_folder;
mod dispatch;
mod group_labels;
mod keys;
mod memory;
mod messages;
mod metrics;
mod partitions;
mod placement;
mod proposals;
mod publication;
mod queries;
mod records;
mod requests;
mod retention;
mod snapshots;
mod start;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};

use arc_swap::ArcSwap;
use bailiwick_api::Refusal;
use bailiwick_client::Cluster;
use bailiwick_consensus::Host;
use bailiwick_daemon::publishing::shelf::Shelf;
use bailiwick_envelope::SigningKey;
use bailiwick_service::config::VaultConfig;
use bailiwick_types::{GroupId, Jurisdiction, Name, Region, ShardId, Timestamp, VaultNode};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use cluster::disk_file::DiskFile;
use cluster::health::HealthWatch;
use cluster::relay::Relays;
use cluster::services::ServiceBoard;
use cluster::versions::Versions;
use cosigning::state::Cosigning;
use cosigning::witnesses::OutsideWitness;
use metrics::counters::VaultMetrics;
use partitions::keep_lists::KeepLists;
use publication::published::PublishedLogs;
use requests::spool::Spool;
use snapshots::Snapshots;

pub(crate) use cluster::disk_file::DISK_FILE;
pub(crate) use publication::published::{DAMAGED_PUBLISHED, PUBLISHED};
pub use start::{VaultOptions, run, run_with_regions};

/// The regions that each jurisdiction allows, according to this vault's replica of the directory.
type AllowedRegions = Arc<ArcSwap<BTreeMap<Jurisdiction, Vec<Region>>>>;

/// A running vault node.
pub struct Vault {
    config: VaultConfig,
    host: Arc<Host>,
    /// The client with which this vault calls the leaders of other groups, using its own TLS
    /// certificate.
    peers: Cluster,
    note_key: SigningKey,
    spool: Spool,
    /// The sealed bundles that the organisations have published.
    bundles: Arc<Shelf>,
    cosigning: Mutex<BTreeMap<ShardId, Arc<Cosigning>>>,
    /// The time at which a voter's contradiction last raised an alarm about each group.
    comparisons: Mutex<BTreeMap<GroupId, Instant>>,
    /// The groups that run on this vault, by shard. Only [`Self::follow_directory`] changes them.
    groups: ArcSwap<BTreeMap<ShardId, GroupId>>,
    allowed_regions: AllowedRegions,
    roster_regions: Arc<placement::roster_regions::RosterRegions>,
    /// The vaults that this vault learned of from others while the directory had no leader.
    learned_peers: Mutex<Vec<VaultNode>>,
    /// The retired jurisdictions, which accept no new records or requests.
    retired: ArcSwap<BTreeSet<Jurisdiction>>,
    keep_lists: Mutex<KeepLists>,
    /// The groups whose replicas this vault is about to delete. Other vaults must not count on
    /// them.
    leaving: ArcSwap<Vec<GroupId>>,
    /// The id by which the directory knows this node's disk.
    disk: DiskFile,
    versions: Arc<Versions>,
    services: ServiceBoard,
    health: HealthWatch,
    backends: access::thefts::KnownBackends,
    relays: Relays,
    metrics: VaultMetrics,
    snapshots: Snapshots,
    backups: archive::Progress,
    published: PublishedLogs,
    witnesses: Vec<OutsideWitness>,
    started_at: Timestamp,
    stop: CancellationToken,
    /// The reason why this vault has stopped itself.
    failure: Mutex<Option<anyhow::Error>>,
}

impl Vault {
    /// Stops this vault, so that it ends with `error`.
    fn fail(&self, error: anyhow::Error) {
        tracing::error!(error = format!("{error:#}"), "stopping this node");
        lock(&self.failure).get_or_insert(error);
        self.stop.cancel();
    }

    /// Returns the in-memory cosigning state of a shard, creating it on first use.
    fn cosigning(&self, shard: ShardId) -> Arc<Cosigning> {
        lock(&self.cosigning).entry(shard).or_default().clone()
    }

    /// Returns whether this vault runs a replica of the group.
    fn runs(&self, group: GroupId) -> bool {
        self.host.watch_applied(group).is_some()
    }

    /// Returns the id of the group that this vault runs for a shard, or the directory's for `None`.
    fn group(&self, shard: impl Into<Option<ShardId>>) -> Result<GroupId, Refusal> {
        let Some(shard) = shard.into() else {
            return Ok(GroupId::DIRECTORY);
        };
        let group = self.groups.load().get(&shard).copied();
        group.ok_or(Refusal::NoSuchShard(shard))
    }

    /// Returns this vault's name, as in its TLS certificate.
    fn name(&self) -> &Name {
        &self.config.name
    }
}

/// Locks a mutex, and panics if it is poisoned.
fn lock<T>(kept: &Mutex<T>) -> MutexGuard<'_, T> {
    kept.lock().expect("nothing panics while it holds the lock")
}

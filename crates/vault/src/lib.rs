//! The vault node: it stores sealed records, runs its share of the Raft groups and answers everybody who calls. It
//! holds ciphertext and orders the log; it holds no key and decides nothing about disclosure.
//!
//! ```text
//! dispatch      which function answers an operation
//! queries       who answers a read: the leader, a quorum, or this node's own replica
//! proposals     how a call becomes a command, and a leaf of the log: the leaf's whole path is drawn there
//! cross_checks  what this node's own replica says, for those who check the leader
//! access        who may act in a jurisdiction
//! records       what happens to records that arrive
//! requests      disclosure requests, from submission to delivery
//! keys          certificates and rosters of the committees, and the end of key periods
//! retention     holds, and the deletion of what is due
//! partitions    jurisdictions whose records are in several groups
//! cluster       joining, the directory, versions, readiness
//! placement     which node runs a group, and which one leads it
//! cosigning     how a checkpoint gets its cosignatures
//! publication   the log as the public reads it
//! snapshots     backups of groups
//! metrics       what Prometheus scrapes
//! backup        restoring and recovering groups while a node is stopped
//! data_folder   checking that a stopped node's data is where it may be
//! ```

mod access;
pub mod backup;
mod cluster;
mod cosigning;
mod cross_checks;
pub mod data_folder;
mod dispatch;
mod keys;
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
use bailiwick_envelope::SigningKey;
use bailiwick_service::config::VaultConfig;
use bailiwick_shard::directory::DiskId;
use bailiwick_types::{GroupId, Jurisdiction, Name, Region, ShardId, Timestamp, VaultNode};
use tokio_util::sync::CancellationToken;

use cluster::relay::Relays;
use cluster::services::ServiceBoard;
use cluster::versions::Versions;
use cosigning::state::Cosigning;
use cosigning::witnesses::OutsideWitness;
use metrics::counters::VaultMetrics;
use partitions::notices::RetentionNotices;
use publication::published::PublishedLogs;
use requests::spool::Spool;
use snapshots::Snapshots;

pub use bailiwick_service::config::vault::NOTE_KEY;
pub(crate) use cluster::joining::DISK_FILE;
pub(crate) use publication::published::PUBLISHED;
pub use start::{VaultOptions, run};

/// Which regions a jurisdiction allows, as this node's directory says.
type AllowedRegions = Arc<ArcSwap<BTreeMap<Jurisdiction, Vec<Region>>>>;

/// A running vault node.
pub struct Vault {
    config: VaultConfig,
    host: Arc<Host>,
    /// Leaders of other groups, as this node calls them under its own certificate.
    peers: Cluster,
    note_key: SigningKey,
    spool: Spool,
    cosigning: Mutex<BTreeMap<ShardId, Arc<Cosigning>>>,
    /// Those that run here. Only [`Self::follow_directory`] changes them.
    groups: ArcSwap<BTreeMap<ShardId, GroupId>>,
    allowed_regions: AllowedRegions,
    /// Nodes that this node heard of from others while the directory had no leader.
    learned_peers: Mutex<Vec<VaultNode>>,
    /// Retired jurisdictions: they accept nothing new.
    retired: ArcSwap<BTreeSet<Jurisdiction>>,
    notices: Mutex<RetentionNotices>,
    /// The id by which the directory knows this node's disk.
    disk: DiskId,
    versions: Arc<Versions>,
    services: ServiceBoard,
    relays: Relays,
    metrics: VaultMetrics,
    snapshots: Snapshots,
    published: PublishedLogs,
    witnesses: Vec<OutsideWitness>,
    started_at: Timestamp,
    stop: CancellationToken,
}

impl Vault {
    /// What cosigning a home group's log needs in memory; made when it is first asked for.
    fn cosigning(&self, shard: ShardId) -> Arc<Cosigning> {
        lock(&self.cosigning).entry(shard).or_default().clone()
    }

    /// Whether this node runs a group.
    fn runs(&self, group: GroupId) -> bool {
        self.host.watch_applied(group).is_some()
    }

    /// The group that this node runs for a shard, or that of the directory for `None`.
    fn group(&self, shard: impl Into<Option<ShardId>>) -> Result<GroupId, Refusal> {
        let Some(shard) = shard.into() else {
            return Ok(GroupId::DIRECTORY);
        };
        let group = self.groups.load().get(&shard).copied();
        group.ok_or(Refusal::NoSuchShard(shard))
    }

    /// This node's id, as in its certificate name.
    fn name(&self) -> &Name {
        &self.config.name
    }
}

/// Locks what this node keeps in memory.
fn lock<T>(kept: &Mutex<T>) -> MutexGuard<'_, T> {
    kept.lock().expect("nothing panics while it holds the lock")
}

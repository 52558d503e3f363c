//! Replicates a vault's data with Raft. There is one Raft group for each partition of a
//! jurisdiction and one for the directory, and all groups share the same connections.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! [`Host`] runs all groups of one node. It proposes commands, serves linearizable reads, transfers
//! leadership, changes members, and answers other nodes' Raft calls. The [`StateMachine`]s of
//! `bailiwick-shard` interpret the commands, and `bailiwick-storage` defines the formats on disk.
//! This crate does not expose openraft's types. See docs/internals/architecture.md, "What keeps
//! replicas in step".

#[macro_use]
mod planted;

mod clock;
mod consistency;
mod error;
mod further_copies;
mod group;
mod host;
mod hosted_group;
mod leadership;
mod measure;
mod membership;
mod network;
mod options;
mod propose;
mod raft;
mod repair;
#[cfg(test)]
mod simulation;
mod space;
mod state_machine;
mod storage;

pub use consistency::agreement::Agreement;
pub use consistency::comparison::{Content, OtherReplica, ReplicaComparison};
pub use error::{AdministerError, AskError, HostError, ProposeError, ReadError};
pub use group::{GroupKind, GroupSpec, GroupStatus, Lag, Leader};
pub use host::Host;
pub use measure::{GroupMeasures, LATENCY_BOUNDS_US, Latencies};
pub use membership::report::{GroupReport, MemberReport};
pub use membership::steps::{Judge, Step, Wanted, next_step};
pub use network::ceiling::JURISDICTION_PREFIX;
pub use network::regions::REGIONS_FILE;
pub use options::{
    Clock, Fatal, HostOptions, Incarnations, MemoryGrowth, Placement, RaftTimings, SystemClock,
};
pub use raft::command_of_record;
pub use repair::dropped_entries::DROPPED_NOTE;
pub use repair::former_store::FORMER_STORE;
pub use repair::memory::DAMAGE_NOTE;
pub use space::{SPARE_FILE, Space};
pub use state_machine::{
    History, Machines, StateMachine, machines_up_to, shard_layout, shard_machines,
};
pub use storage::backup_entries::LogEntries;
pub use storage::incoming::INCOMING_PREFIX;
pub use storage::offline::{self, OfflineError, OfflineNode, Survey};
pub use storage::replay::Replay;
pub use storage::saved::{SaveError, SavedSnapshot, SnapshotPosition, snapshot_log_id};

//! The header of a snapshot file, which describes the snapshot in JSON so that a person can read it
//! with `head`.
//!
//! This is the first format, and the format's number precedes the header in the file. The header
//! contains no identifier of a subject.

use bailiwick_types::{
    ClusterId, Digest, GroupId, Jurisdiction, Name, NodeId, Region, ShardId, Timestamp,
};
use serde::{Deserialize, Serialize};

/// A snapshot file's header.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SnapshotHeader {
    /// The version of the program that wrote the snapshot.
    pub program: String,
    /// The cluster.
    pub cluster: ClusterId,
    /// The cluster's trust domain.
    pub trust_domain: Name,
    /// The group.
    pub group: GroupId,
    /// The shard's jurisdiction, or `None` for the directory.
    pub jurisdiction: Option<Jurisdiction>,
    /// The shard's partition, or 0 for the directory.
    pub partition: u16,
    /// The regions whose vaults may store this group. Empty for the directory, which every vault
    /// stores.
    pub allowed_regions: Vec<Region>,
    /// The vault that wrote the snapshot.
    pub node: NodeId,
    /// The time of the snapshot by that vault's clock, in RFC 3339 format.
    pub taken_at: String,
    /// Whether a quorum confirmed that the snapshot has every write acknowledged before it was
    /// requested. If not, it has only the writes that this voter knew of.
    pub linearizable: bool,
    /// The term of the last Raft log entry in the snapshot.
    pub term: u64,
    /// The index of the last Raft log entry in the snapshot.
    pub index: u64,
    /// The group's log time, in microseconds since 1970.
    pub log_time: Timestamp,
    /// The group's own count of its records, as `status` shows it. It can differ from the number of
    /// rows, so nothing is checked against it.
    pub records: u64,
    /// The number of leaves in the audit log, or 0 for the directory.
    pub leaves: u64,
    /// The Merkle root over those leaves.
    pub root: Digest,
    /// The last cosigned checkpoint that the vault knew, as a signed note.
    pub checkpoint: Option<String>,
}

impl SnapshotHeader {
    /// Returns the snapshot's shard, or `None` for the directory.
    pub fn shard(&self) -> Option<ShardId> {
        let jurisdiction = self.jurisdiction?;
        let partition = self.partition;
        Some(ShardId {
            jurisdiction,
            partition,
        })
    }

    /// Returns the group's name as used in file names and messages, such as `FR`, `FR-1` or
    /// `directory`.
    pub fn subject(&self) -> String {
        match (self.jurisdiction, self.partition) {
            (None, _) => "directory".to_owned(),
            (Some(jurisdiction), 0) => jurisdiction.to_string(),
            (Some(jurisdiction), partition) => format!("{jurisdiction}-{partition}"),
        }
    }

    /// Returns the snapshot's file name. It has the group, the time and the index, so that a
    /// group's files sort by age.
    pub fn file_name(&self) -> String {
        let at: String = self
            .taken_at
            .chars()
            .filter(char::is_ascii_alphanumeric)
            .collect();
        format!(
            "{}-{at}-{:012}.{}",
            self.subject(),
            self.index,
            super::EXTENSION
        )
    }
}

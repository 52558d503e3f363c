//! Tracks the command version that each node supports, and derives the version in force, which is
//! the newest one that may be proposed.
//!
//! The version in force is the highest one that all nodes support. It never decreases, because
//! nodes that join later must be able to read the commands already in the Raft logs. The whole
//! cluster has one version, because a group's replicas may move to any node.

use bailiwick_topology::ClusterView;
use bailiwick_types::store::{ReadStore, StoreError, WriteStore};
use bailiwick_types::{NodeId, VaultNode};
use serde::{Deserialize, Serialize};

use super::command::DirectoryRejection;
use crate::command_version::CommandVersion;
use crate::state::rows::{read, write};
use crate::state::tables::COMMAND_VERSIONS;

/// The command version that each node supports, and the version in force in the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandVersions {
    /// The newest version whose commands may be proposed. It never decreases.
    pub in_force: CommandVersion,
    /// The newest version that each node has reported, ordered by node id.
    pub nodes: Vec<(NodeId, CommandVersion)>,
}

impl Default for CommandVersions {
    fn default() -> Self {
        Self {
            in_force: CommandVersion::FIRST,
            nodes: Vec::new(),
        }
    }
}

impl CommandVersions {
    /// Returns the newest version that a node has reported, or `None` if it has not reported yet.
    pub fn of(&self, node: NodeId) -> Option<CommandVersion> {
        self.nodes
            .iter()
            .find(|(known, _)| *known == node)
            .map(|(_, newest)| *newest)
    }

    /// Returns the nodes that have not reported support for `version`.
    pub fn behind<'a>(&self, view: &'a ClusterView, version: CommandVersion) -> Vec<&'a VaultNode> {
        view.nodes
            .iter()
            .filter(|node| self.of(node.id).is_none_or(|newest| newest < version))
            .collect()
    }

    /// Records the newest version that a node supports. A version below the one in force is
    /// rejected.
    pub(super) fn record_report(
        &mut self,
        view: &ClusterView,
        node: NodeId,
        newest: CommandVersion,
    ) -> Result<(), DirectoryRejection> {
        if view.node(node).is_none() {
            return Err(DirectoryRejection::UnknownNode(node));
        }
        if newest < self.in_force {
            return Err(DirectoryRejection::TooOld {
                node,
                newest,
                in_force: self.in_force,
            });
        }
        self.nodes.retain(|(known, _)| *known != node);
        self.nodes.push((node, newest));
        self.nodes.sort();
        Ok(())
    }

    /// Drops the reports of removed nodes, and raises the version in force to the highest one that
    /// all nodes support. This runs after every change of the directory.
    pub(super) fn settle(&mut self, view: &ClusterView) {
        self.nodes.retain(|(node, _)| view.node(*node).is_some());
        let common = view
            .nodes
            .iter()
            .map(|node| self.of(node.id).unwrap_or(CommandVersion::FIRST))
            .min()
            .unwrap_or(CommandVersion::FIRST);
        self.in_force = self.in_force.max(common);
    }

    pub(super) fn save(&self, store: &mut dyn WriteStore) -> Result<(), StoreError> {
        write(store, COMMAND_VERSIONS, &[], self)
    }
}

/// Reads the command version that each node supports, and the version in force.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn command_versions(store: &dyn ReadStore) -> Result<CommandVersions, StoreError> {
    Ok(read(store, COMMAND_VERSIONS, &[])?.unwrap_or_default())
}

//! Moves a directory to new nodes. This is the first step of a restore after all nodes were lost.
//!
//! The old nodes and their Raft votes are gone for good. The new nodes get numbers that were never
//! used, so an old node that reappears is not a member. The cluster's id, its jurisdictions, group
//! numbers and rules are kept, and all groups are placed again. The result depends only on the
//! directory's state and the list of nodes, so every restored node computes the same one.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_topology::placement::directory_voters;
use bailiwick_topology::{ClusterView, GroupEntry};
use bailiwick_types::store::{StoreError, WriteStore};
use bailiwick_types::{Jurisdiction, Region, VaultNode};

use super::command::DirectoryRejection;
use super::placement::place;
use super::state::DirectoryState;
use crate::state::rows::{read, write};
use crate::state::tables::DIRECTORY;

/// The reason that the directory could not be moved to the new nodes.
#[derive(Debug, thiserror::Error)]
pub enum RelocateError {
    /// The store holds no initialised directory.
    #[error("the directory is empty")]
    Blank,
    /// The list of nodes is invalid.
    #[error("the new nodes: {0}")]
    Nodes(#[from] DirectoryRejection),
    /// A jurisdiction's groups cannot be placed on these nodes.
    #[error("{jurisdiction}: {reason}")]
    Placement {
        /// The jurisdiction.
        jurisdiction: Jurisdiction,
        /// The reason that placement failed.
        reason: DirectoryRejection,
    },
    /// The store failed.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Replaces all nodes with `nodes`, places every group again, and returns the new view of the
/// cluster.
///
/// The jurisdictions that `regions` names first get those regions instead of their own.
///
/// # Errors
/// Returns [`RelocateError`] and leaves the rows unchanged.
pub fn relocate(
    store: &mut dyn WriteStore,
    mut nodes: Vec<VaultNode>,
    regions: &[(Jurisdiction, Region)],
) -> Result<ClusterView, RelocateError> {
    let mut state: DirectoryState = read(store, DIRECTORY, &[])?.ok_or(RelocateError::Blank)?;
    let mut replacements: BTreeMap<Jurisdiction, BTreeSet<Region>> = BTreeMap::new();
    for (jurisdiction, region) in regions {
        replacements
            .entry(*jurisdiction)
            .or_default()
            .insert(region.clone());
    }

    for entry in &mut state.view.jurisdictions {
        if let Some(regions) = replacements.remove(&entry.jurisdiction) {
            entry.allowed_regions = regions.into_iter().collect();
            entry.leaving_regions.clear();
        }
    }

    if let Some((jurisdiction, _)) = replacements.pop_first() {
        let reason = DirectoryRejection::UnknownJurisdiction(jurisdiction);
        return Err(RelocateError::Placement {
            jurisdiction,
            reason,
        });
    }

    state.view.nodes.clear();
    state.view.standings.clear();
    state.view.directory_voters.clear();
    state.view.directory_members.clear();
    nodes.sort_by_key(|node| node.id);

    for node in nodes {
        state.add_node(node)?;
    }

    // Place the groups one at a time, so that each placement counts the load of the earlier ones.
    for group in std::mem::take(&mut state.view.groups) {
        let jurisdiction = group.shard.jurisdiction;
        let rules = state.view.jurisdiction(jurisdiction);
        let (allowed, replicas) = rules.map_or((&[][..], 0), |rules| {
            (&rules.allowed_regions, rules.replicas)
        });
        let voters =
            place(&state.view, allowed, replicas).map_err(|reason| RelocateError::Placement {
                jurisdiction,
                reason,
            })?;

        // The group is restored from a snapshot that has its members, so no node may create it
        // again.
        let mut moved = GroupEntry::new(group.id, group.shard, voters.clone());
        moved.members = voters;
        moved.begun = true;
        state.view.groups.push(moved);
    }

    state.view.version += 1;
    state.view.directory_voters = directory_voters(&state.view);
    write(store, DIRECTORY, &[], &state)?;
    Ok(state.view)
}

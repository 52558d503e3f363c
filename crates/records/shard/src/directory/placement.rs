//! Chooses the voters of a new group, or rejects the command that would create it.

use bailiwick_topology::ClusterView;
use bailiwick_topology::placement::candidates;
use bailiwick_types::{NodeId, Region};

use super::command::DirectoryRejection;

/// Chooses `replicas` nodes for a new group, preferring those with the fewest groups and then the
/// lowest id.
///
/// # Errors
/// The allowed regions have too few sound nodes.
pub(super) fn place(
    view: &ClusterView,
    allowed: &[Region],
    replicas: u8,
) -> Result<Vec<NodeId>, DirectoryRejection> {
    let mut voters = candidates(view, allowed, &[]);
    let eligible = voters.len();
    let needed = replicas;
    if eligible < usize::from(needed) {
        return Err(DirectoryRejection::TooFewNodes { eligible, needed });
    }
    voters.truncate(usize::from(replicas));
    voters.sort();
    Ok(voters)
}

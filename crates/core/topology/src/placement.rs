//! Chooses the voters of each group. The choice depends only on the directory's state, so every
//! replica of the directory makes the same one.
//!
//! Placement is stable: a sound voter, which is neither draining nor lost, is not moved. When there
//! is a choice, the node with the fewest groups is picked. A node that is draining or lost is
//! replaced as soon as the jurisdiction allows another node, and stays until then.

use bailiwick_types::{NodeId, Region};

use crate::view::ClusterView;

/// The maximum number of voters in the directory. More would only slow its commits.
const DIRECTORY_VOTERS: usize = 5;

/// Lists the nodes in the `allowed` regions that are neither being drained nor lost, except those
/// in `but`. They are ordered by their number of groups and then by id.
pub fn candidates(view: &ClusterView, allowed: &[Region], but: &[NodeId]) -> Vec<NodeId> {
    let mut nodes: Vec<(usize, NodeId)> = view
        .nodes
        .iter()
        .filter(|node| allowed.contains(&node.region) && !but.contains(&node.id))
        .filter(|node| view.standing(node.id).is_sound())
        .map(|node| (view.load(node.id), node.id))
        .collect();
    nodes.sort();
    nodes.into_iter().map(|(_, id)| id).collect()
}

/// Computes the desired voters of a group from its `current` ones. Sound voters in allowed regions
/// stay. If there are too many, the most loaded ones leave, and if there are too few, other nodes
/// join. Draining or lost voters stay only if no other node is available.
pub fn desired_voters(
    view: &ClusterView,
    current: &[NodeId],
    allowed: &[Region],
    replicas: u8,
) -> Vec<NodeId> {
    let replicas = usize::from(replicas);
    let here = |id: &NodeId| {
        let node = view.node(*id);
        node.is_some_and(|node| allowed.contains(&node.region))
    };
    let sound = |id: &NodeId| here(id) && view.keeps_groups(*id);
    let mut voters: Vec<NodeId> = current.iter().copied().filter(sound).collect();
    voters.sort_by_key(|id| (view.load(*id), *id));
    voters.truncate(replicas);

    let missing = replicas.saturating_sub(voters.len());
    let others = candidates(view, allowed, &voters);
    voters.extend(others.into_iter().take(missing));

    // Prefer a draining node, which still answers, to a lost one.
    let mut rest: Vec<NodeId> = current.iter().copied().filter(here).collect();
    rest.retain(|id| !voters.contains(id));
    rest.sort_by_key(|id| (view.standing(*id).lost_since.is_some(), *id));

    let missing = replicas.saturating_sub(voters.len());
    voters.extend(rest.into_iter().take(missing));
    voters.sort();
    voters
}

/// Computes the directory's desired voters, an odd number up to five. Sound voters stay. Vacancies
/// go to sound nodes in the regions with the fewest voters, and then to the lowest id. Draining or
/// lost voters stay only if no other node is available.
pub fn directory_voters(view: &ClusterView) -> Vec<NodeId> {
    let count = match view.nodes.len() {
        0..=2 => 1,
        3..=4 => 3,
        _ => DIRECTORY_VOTERS,
    };

    let current = &view.directory_voters;
    let sound = |id: &NodeId| view.standing(*id).is_sound();
    let known = |id: &&NodeId| view.node(**id).is_some();
    let mut voters: Vec<NodeId> = current.iter().filter(known).copied().collect();
    voters.retain(|id| view.keeps_groups(*id));
    voters.truncate(count);

    while voters.len() < count {
        let here = |region: &Region| {
            voters
                .iter()
                .filter_map(|voter| view.node(*voter))
                .filter(|node| node.region == *region)
                .count()
        };

        let next = view
            .nodes
            .iter()
            .filter(|node| !voters.contains(&node.id))
            .filter(|node| sound(&node.id) || current.contains(&node.id))
            .min_by_key(|node| (!sound(&node.id), here(&node.region), node.id));
        match next {
            Some(node) => voters.push(node.id),
            None => break,
        }
    }

    // The directory needs at least one voter. A draining node still answers, and a lost one may
    // come back.
    if voters.is_empty() {
        voters.extend(
            view.nodes
                .iter()
                .map(|node| node.id)
                .min_by_key(|id| (view.standing(*id).lost_since.is_some(), *id)),
        );
    }

    // An even number of voters tolerates no more failures than one voter fewer.
    if voters.len().is_multiple_of(2) {
        voters.pop();
    }

    voters.sort();
    voters
}

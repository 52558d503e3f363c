//! Applies the directory's commands, and answers its only query.
//!
//! The directory is small (at most 64 nodes and 250 jurisdictions), so its whole state is one row.
//! The commands about nodes are in `standing`, and those about jurisdictions and groups are in
//! `jurisdictions`.

use bailiwick_topology::placement::{desired_voters, directory_voters};
use bailiwick_topology::{Autopilot, ClusterView, GroupEntry, NodeStanding};
use bailiwick_types::store::{ReadStore, StoreError, WriteStore};
use bailiwick_types::{
    ClusterId, GroupId, Jurisdiction, Name, NodeId, Region, Timestamp, VaultNode, codec,
};
use serde::{Deserialize, Serialize};

use super::command::{
    DirectoryCommand, DirectoryCommandBody, DirectoryOutcome, DirectoryRejection,
};
use super::placement::place;
use super::versions::{CommandVersions, command_versions};
use crate::compat::Feature;
use crate::compat::unknown::{DirectoryHead, check_undecodable};
use crate::state::idempotency::{KeyStatus, command_digest, recall, remember};
use crate::state::rows::{read, write};
use crate::state::tables::DIRECTORY;

/// The maximum number of nodes in a cluster.
pub const NODE_LIMIT: usize = 64;
/// The maximum number of removed nodes. They are remembered so that their names cannot be reused.
pub(super) const REMOVED_LIMIT: usize = 512;
// The limits on nodes and on removed nodes share one error, whose text tells them apart by the
// number.
const _: () = assert!(REMOVED_LIMIT != NODE_LIMIT);
/// The maximum length of a node's address, in bytes.
const ADDRESS_BYTES: usize = 256;

/// The directory's one row.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct DirectoryState {
    pub(super) view: ClusterView,
    /// The highest node id ever used.
    last_node: NodeId,
    /// The highest group id ever used.
    pub(super) last_group: GroupId,
    remembered: (u64, u64),
}

/// Applies one encoded [`DirectoryCommand`] and returns the encoded [`DirectoryOutcome`]. Bytes
/// that do not decode are rejected as [`DirectoryRejection::Malformed`]. A rejected command changes
/// nothing.
///
/// # Errors
/// [`StoreError`] when the disk fails, or for a command of a newer build.
pub fn apply(
    store: &mut dyn WriteStore,
    stamp: Timestamp,
    command: &[u8],
) -> Result<Vec<u8>, StoreError> {
    // The directory does not depend on time. It takes `stamp` only because every state machine has
    // this signature.
    let _ = stamp;
    let decoded = codec::decode::<DirectoryCommand>(command).ok();
    let digest = decoded
        .as_ref()
        .and_then(|command| command_digest(&command.body));
    let (Some(command), Some(digest)) = (decoded, digest) else {
        check_undecodable::<DirectoryHead, DirectoryCommandBody>(
            command,
            command_versions(store)?.in_force,
        )?;
        return Ok(DirectoryOutcome::Rejected(DirectoryRejection::Malformed).to_bytes());
    };

    match recall(store, &command.key, &digest)? {
        KeyStatus::New => {}
        KeyStatus::Same(outcome) => return Ok(outcome),
        KeyStatus::Other => {
            return Ok(DirectoryOutcome::Rejected(DirectoryRejection::KeyReused).to_bytes());
        }
    }

    let state: Option<DirectoryState> = read(store, DIRECTORY, &[])?;
    let before = command_versions(store)?;
    let mut versions = before.clone();
    let (mut state, outcome) = match change(state, &mut versions, command.body) {
        Ok(changed) => changed,
        Err(rejection) => return Ok(DirectoryOutcome::Rejected(rejection).to_bytes()),
    };
    versions.settle(&state.view);

    if versions != before {
        versions.save(store)?;
    }

    let outcome = outcome.to_bytes();
    remember(store, &mut state.remembered, &command.key, digest, &outcome)?;
    write(store, DIRECTORY, &[], &state)?;
    Ok(outcome)
}

fn change(
    state: Option<DirectoryState>,
    versions: &mut CommandVersions,
    body: DirectoryCommandBody,
) -> Result<(DirectoryState, DirectoryOutcome), DirectoryRejection> {
    use DirectoryCommandBody as Body;

    let mut state = match (state, &body) {
        (Some(state), Body::Initialise { .. }) => {
            let cluster = state.view.cluster;
            return Err(DirectoryRejection::AlreadyInitialised(cluster));
        }
        (Some(state), _) => state,
        (None, Body::Initialise { .. }) => DirectoryState::blank(),
        (None, _) => return Err(DirectoryRejection::NotInitialised),
    };

    // A step may fail after it has changed the state, because `apply` then stores nothing.
    let mut created = None;
    match body {
        Body::Initialise {
            cluster,
            trust_domain,
            nodes,
        } => state.initialise(cluster, trust_domain, nodes)?,
        Body::AddNode { node } => state.add_node(node)?,
        Body::ChangeAddress { node, address } => state.change_address(node, address)?,
        Body::RemoveNode { node } => state.remove_node(node)?,
        Body::CreateJurisdiction(plan) => created = Some(state.create(plan)?),
        Body::ReplaceVoter { group, remove, add } => state.replace_voter(group, remove, add)?,
        Body::BeginNode { node, disk } => state.begin_node(node, disk)?,
        Body::DrainNode { node, draining } => state.drain_node(node, draining)?,
        Body::NodeContact { node, lost_since } => state.node_contact(node, lost_since)?,
        Body::GroupMembers { group, members } => {
            // All groups are stored in one row, whose size is limited.
            if Feature::MemberIds.is_in(versions.in_force) && members.len() > NODE_LIMIT {
                return Err(DirectoryRejection::NodeCount { limit: NODE_LIMIT });
            }
            state.group_members(group, members)?;
        }
        Body::ChangeJurisdiction(change) => state.change_jurisdiction(change)?,
        Body::RetireJurisdiction {
            jurisdiction,
            expected,
        } => state.retire(jurisdiction, expected)?,
        Body::DeleteJurisdiction {
            jurisdiction,
            expected,
        } => state.delete(jurisdiction, expected)?,
        Body::ConfigureAutopilot(autopilot) => state.configure_autopilot(autopilot)?,
        Body::NodeCommands { node, newest } => versions.record_report(&state.view, node, newest)?,
        Body::AddGroups {
            jurisdiction,
            expected,
            count,
        } => state.add_groups(jurisdiction, expected, count)?,
        Body::PlaceAnew { group } => state.place_anew(group)?,
    }

    state.view.version += 1;
    state.settle();
    let version = state.view.version;
    let outcome = match created {
        Some(groups) => DirectoryOutcome::Created { version, groups },
        None => DirectoryOutcome::Accepted { version },
    };
    Ok((state, outcome))
}

impl DirectoryState {
    fn blank() -> Self {
        Self {
            view: ClusterView {
                cluster: ClusterId([0; 16]),
                trust_domain: "unset".parse().expect("a valid name"),
                version: 0,
                nodes: Vec::new(),
                standings: Vec::new(),
                removed: Vec::new(),
                directory_voters: Vec::new(),
                directory_members: Vec::new(),
                jurisdictions: Vec::new(),
                groups: Vec::new(),
                autopilot: Autopilot::default(),
            },
            last_node: NodeId(0),
            last_group: GroupId::DIRECTORY,
            remembered: (0, 0),
        }
    }

    fn initialise(
        &mut self,
        cluster: ClusterId,
        trust_domain: Name,
        mut nodes: Vec<VaultNode>,
    ) -> Result<(), DirectoryRejection> {
        if nodes.is_empty() {
            let limit = NODE_LIMIT;
            return Err(DirectoryRejection::NodeCount { limit });
        }
        self.view.cluster = cluster;
        self.view.trust_domain = trust_domain;
        nodes.sort_by_key(|node| node.id);
        nodes.into_iter().try_for_each(|node| self.add_node(node))
    }

    pub(super) fn add_node(&mut self, node: VaultNode) -> Result<(), DirectoryRejection> {
        let limit = NODE_LIMIT;
        if self.view.nodes.len() >= limit {
            return Err(DirectoryRejection::NodeCount { limit });
        }

        // Never reuse a node id: a wiped voter under its old id could vote twice.
        if node.id <= self.last_node {
            return Err(DirectoryRejection::NodeId(node.id));
        }

        let view = &self.view;
        let taken = view
            .nodes
            .iter()
            .any(|known| known.name == node.name || known.address == node.address)
            // A removed node may still have its certificate.
            || view.removed.iter().any(|known| known.name == node.name);
        if taken || !is_address(&node.address) {
            return Err(DirectoryRejection::NodeTaken(node.id));
        }

        self.last_node = node.id;
        self.view.standings.push(NodeStanding::new(node.id));
        self.view.nodes.push(node);
        Ok(())
    }

    /// Recomputes the derived state after a change: each group's desired voters, and the regions
    /// that replicas still have to leave.
    fn settle(&mut self) {
        for at in 0..self.view.groups.len() {
            let group = &self.view.groups[at];
            let Some(rules) = self.view.jurisdiction(group.shard.jurisdiction) else {
                continue;
            };

            let allowed = &rules.allowed_regions;
            let replicas = rules.replicas;
            let voters = desired_voters(&self.view, &group.voters, allowed, replicas);
            self.view.groups[at].voters = voters;
        }

        self.view.directory_voters = directory_voters(&self.view);
        let mut jurisdictions = std::mem::take(&mut self.view.jurisdictions);
        for entry in &mut jurisdictions {
            let jurisdiction = entry.jurisdiction;
            entry
                .leaving_regions
                .retain(|region| self.is_in(jurisdiction, region));
        }

        self.view.jurisdictions = jurisdictions;
    }

    fn place_anew(&mut self, id: GroupId) -> Result<(), DirectoryRejection> {
        let at = self
            .view
            .groups
            .iter()
            .position(|group| group.id == id)
            .ok_or(DirectoryRejection::UnknownGroup(id))?;
        let group = &self.view.groups[at];
        if !self.view.is_stuck(group) {
            return Err(DirectoryRejection::GroupStands(id));
        }

        let shard = group.shard;
        let rules = self
            .view
            .jurisdiction(shard.jurisdiction)
            .ok_or(DirectoryRejection::UnknownJurisdiction(shard.jurisdiction))?;
        let voters = place(&self.view, &rules.allowed_regions, rules.replicas)?;
        self.last_group.0 += 1;
        self.view.groups.remove(at);

        let group = GroupEntry::new(self.last_group, shard, voters);
        self.view.groups.push(group);
        Ok(())
    }

    /// Returns whether a jurisdiction has a member in `region`, according to the latest reports.
    fn is_in(&self, jurisdiction: Jurisdiction, region: &Region) -> bool {
        let view = &self.view;
        view.groups
            .iter()
            .filter(|group| group.shard.jurisdiction == jurisdiction)
            .flat_map(|group| {
                if group.members.is_empty() {
                    &group.first_voters
                } else {
                    &group.members
                }
            })
            .filter_map(|member| view.node(*member))
            .any(|node| node.region == *region)
    }

    fn change_address(&mut self, id: NodeId, address: String) -> Result<(), DirectoryRejection> {
        let nodes = &mut self.view.nodes;
        let taken = nodes
            .iter()
            .any(|node| node.id != id && node.address == address);
        if taken || !is_address(&address) {
            return Err(DirectoryRejection::NodeTaken(id));
        }
        nodes
            .iter_mut()
            .find(|node| node.id == id)
            .ok_or(DirectoryRejection::UnknownNode(id))?
            .address = address;
        Ok(())
    }

    fn remove_node(&mut self, id: NodeId) -> Result<(), DirectoryRejection> {
        if self.view.node(id).is_none() {
            return Err(DirectoryRejection::UnknownNode(id));
        }

        let limit = REMOVED_LIMIT;
        if self.view.removed.len() >= limit {
            return Err(DirectoryRejection::NodeCount { limit });
        }

        let is_used = self.view.groups.iter().any(|group| group.belongs_on(id));

        // A voter of the directory may be removed once it has been replaced, or if it is being
        // drained or is lost and has no replacement.
        let is_kept =
            self.view.directory_voters.contains(&id) && !self.view.standing(id).is_sound();
        let votes = self.view.directory_members.contains(&id) && !is_kept;
        if is_used || votes || self.view.nodes.len() == 1 {
            return Err(DirectoryRejection::NodeInUse(id));
        }

        let gone = self.view.nodes.extract_if(.., |node| node.id == id);
        self.view.removed.extend(gone);
        self.view.standings.retain(|standing| standing.node != id);
        Ok(())
    }
}

fn is_address(address: &str) -> bool {
    let has_parts = address
        .rsplit_once(':')
        .is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok_and(|p| p > 0));
    has_parts && address.len() <= ADDRESS_BYTES && address.chars().all(|c| c.is_ascii_graphic())
}

/// Returns the view of the cluster, or `None` before it is initialised.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn description(store: &dyn ReadStore) -> Result<Option<ClusterView>, StoreError> {
    let state: Option<DirectoryState> = read(store, DIRECTORY, &[])?;
    Ok(state.map(|state| state.view))
}

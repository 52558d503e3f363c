//! `bailiwick operator members|join|drain|..`: manages nodes, leaders and the placement of
//! replicas.
//!
//! A command changes the directory, and the cluster then carries out the change automatically. Each
//! command describes its effect beforehand and reports the result afterwards.

mod leaders;
mod nodes;
pub mod placement;
mod replicas;

use std::collections::BTreeMap;

use bailiwick_api::cluster::Accepted;
use bailiwick_commands::confirmation::{ConfirmOptions, confirm_or_stop};
use bailiwick_commands::options::GlobalOptions;
use bailiwick_commands::setup::command_key;
use bailiwick_consensus::GroupReport;
use bailiwick_daemon::failure::Failure;
use bailiwick_service::calls::READ_DIRECTORY;
use bailiwick_service::failure::OrFail;
use bailiwick_shard::directory::DirectoryCommandBody;
use bailiwick_topology::ClusterView;
use bailiwick_types::{GroupId, Jurisdiction, NodeId, ShardId, VaultNode};
use bailiwick_vault::calls::{CHANGE_DIRECTORY, REPORT_GROUPS};
use clap::{Args, Subcommand};

use super::admin::Admin;
use leaders::{AutopilotVerb, RaftVerb};
use nodes::{JoinOptions, ReplaceOptions};
use placement::PlacementVerb;
use replicas::ReplicasVerb;

/// The verbs of `bailiwick operator` for nodes, leaders and placement.
#[derive(Debug, Subcommand)]
pub enum ClusterVerb {
    /// List the nodes with their state, region, groups and last contact.
    Members,
    /// Add a new node to the directory; then start it with an empty disk.
    Join(JoinOptions),
    /// Remove a node without groups for good. Its number and name cannot be used again.
    Remove {
        /// The node: its number or its name.
        node: String,
        /// Whether to ask first.
        #[command(flatten)]
        confirm: ConfirmOptions,
    },
    /// Replace a node with a new one: join, drain, wait, remove.
    Replace(ReplaceOptions),
    /// Change the address of a node.
    Update {
        /// The node: its number or its name.
        node: String,
        /// Its new address, `host:port`. The other nodes use it at once.
        #[arg(long)]
        address: String,
        /// Whether to ask first.
        #[command(flatten)]
        confirm: ConfirmOptions,
    },
    /// Move all groups off a node.
    Drain {
        /// The node: its number or its name.
        node: String,
        /// Allow groups on the node again.
        #[arg(long)]
        undo: bool,
        /// How many seconds to wait until nothing is left on the node.
        #[arg(long, default_value_t = 300)]
        wait_seconds: u64,
        /// Whether to ask first.
        #[command(flatten)]
        confirm: ConfirmOptions,
    },
    /// Make a group's leader hand over to the voter with the most complete log.
    StepDown(GroupChoice),
    /// Make a group's leader hand over to a given voter.
    Transfer {
        /// The group.
        #[command(flatten)]
        group: GroupChoice,
        /// The voter: its number or its name.
        #[arg(long, value_name = "NODE")]
        to: String,
    },
    /// Show the members of groups, and change who votes.
    #[command(subcommand)]
    Raft(RaftVerb),
    /// Show the health of the nodes, and change how it is judged.
    #[command(subcommand)]
    Autopilot(AutopilotVerb),
    /// Show why replicas are where they are, and check that no data is anywhere else.
    #[command(subcommand)]
    Placement(PlacementVerb),
    /// Compare replicas, and repair one that differs.
    #[command(subcommand)]
    Replicas(ReplicasVerb),
}

/// Which group.
#[derive(Clone, Copy, Debug, Args)]
pub struct GroupChoice {
    /// The jurisdiction; defaults to the directory.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// Which of its groups: 0 is the home group.
    #[arg(long, default_value_t = 0, requires = "jurisdiction")]
    pub partition: u16,
}

impl GroupChoice {
    /// Returns the group's shard, or `None` for the directory.
    pub fn shard(self) -> Option<ShardId> {
        let partition = self.partition;
        self.jurisdiction.map(|jurisdiction| ShardId {
            jurisdiction,
            partition,
        })
    }
}

/// Runs a cluster management subcommand.
///
/// # Errors
/// [`Failure`] when an input is wrong, or the cluster refuses or does not answer.
pub(super) fn run(verb: &ClusterVerb, global: &GlobalOptions) -> Result<(), Failure> {
    let output = global.output();

    // Checking the data folders of stopped vault nodes needs no connection to the cluster.
    if let ClusterVerb::Placement(PlacementVerb::Check { data }) = verb
        && !data.is_empty()
    {
        return placement::check_folders(data, output);
    }

    global.with_caller(async |caller| match verb {
        ClusterVerb::Members => Admin(caller).members().await,
        ClusterVerb::Join(options) => Admin(caller).join(options).await,
        ClusterVerb::Remove { node, confirm } => Admin(caller).remove(node, *confirm).await,
        ClusterVerb::Replace(options) => Admin(caller).replace(options).await,
        ClusterVerb::Update {
            node,
            address,
            confirm,
        } => Admin(caller).update(node, address, *confirm).await,
        ClusterVerb::Drain {
            node,
            undo,
            wait_seconds,
            confirm,
        } => {
            Admin(caller)
                .drain(node, *undo, *wait_seconds, *confirm)
                .await
        }
        ClusterVerb::StepDown(group) => Admin(caller).transfer_leadership(*group, None).await,
        ClusterVerb::Transfer { group, to } => {
            Admin(caller).transfer_leadership(*group, Some(to)).await
        }
        ClusterVerb::Raft(verb) => Admin(caller).raft(verb).await,
        ClusterVerb::Autopilot(verb) => Admin(caller).autopilot(verb).await,
        ClusterVerb::Placement(verb) => Admin(caller).placement(verb).await,
        ClusterVerb::Replicas(verb) => Admin(caller).replicas(verb).await,
    })
}

impl Admin<'_> {
    /// Reads the directory's current state, confirmed by a quorum of its voters.
    pub(super) async fn view(&self) -> Result<ClusterView, Failure> {
        self.cluster
            .send(None, READ_DIRECTORY, &())
            .await
            .or_fail("could not read the directory")
    }

    pub(super) async fn change(
        &self,
        what: &str,
        body: DirectoryCommandBody,
    ) -> Result<(), Failure> {
        let message = (command_key()?, body);
        let Accepted = self
            .cluster
            .send(None, CHANGE_DIRECTORY, &message)
            .await
            .or_fail(what)?;
        Ok(())
    }

    /// Collects the status report of each group from its leader. Nodes that do not answer are
    /// skipped.
    async fn reports(&self, view: &ClusterView) -> BTreeMap<GroupId, GroupReport> {
        let asked = view
            .nodes
            .iter()
            .map(|node| self.cluster.send_to_node(&node.address, REPORT_GROUPS, &()));

        let mut reports: BTreeMap<GroupId, GroupReport> = BTreeMap::new();
        for report in futures::future::join_all(asked)
            .await
            .into_iter()
            .flatten()
            .flatten()
        {
            let known = reports.get(&report.group);
            if known.is_none_or(|known| known.term < report.term) {
                reports.insert(report.group, report);
            }
        }

        reports
    }

    pub(super) fn confirm(
        &self,
        confirm: ConfirmOptions,
        consequences: &[String],
    ) -> Result<bool, Failure> {
        confirm_or_stop(confirm, consequences, self.output)
    }
}

/// Finds a node by its number or name.
fn node_of<'a>(view: &'a ClusterView, text: &str) -> Result<&'a VaultNode, Failure> {
    let number = node_number(text);
    view.nodes
        .iter()
        .find(|node| Some(node.id) == number || node.name.as_str() == text)
        .ok_or_else(|| {
            Failure::usage(
                format!("no such node: {text}"),
                "the directory has no node with that number or name",
                "list the nodes with `bailiwick operator members`",
            )
        })
}

/// Returns a node's name for display.
fn name_of(view: &ClusterView, id: NodeId) -> String {
    let gone = format!("node {id}");
    view.node(id).map_or(gone, |node| node.name.to_string())
}

/// Returns a group's name for display.
fn group_name(view: &ClusterView, id: GroupId) -> String {
    match view.groups.iter().find(|group| group.id == id) {
        Some(group) => group.shard.to_string(),
        None if id == GroupId::DIRECTORY => "directory".to_owned(),
        None => format!("group {id}"),
    }
}

/// Returns the id of the group that stores `shard`, or the directory's id for `None`.
fn group_of(view: &ClusterView, shard: Option<ShardId>) -> Result<GroupId, Failure> {
    let Some(shard) = shard else {
        return Ok(GroupId::DIRECTORY);
    };
    let group = view.group_of(shard).ok_or_else(|| {
        Failure::usage(
            format!("no such group: {shard}"),
            "the directory does not list the jurisdiction, or lists fewer groups for it",
            "list the jurisdictions with `bailiwick operator jurisdiction list`",
        )
    })?;
    Ok(group.id)
}

/// Parses `text` as a node number.
pub fn node_number(text: &str) -> Option<NodeId> {
    text.parse().ok().map(NodeId)
}

//! Operator commands that add, drain, replace and remove vault nodes.

use std::time::{Duration, Instant};

use bailiwick_client::{CallFailure, SendError, calls};
use bailiwick_commands::confirmation::ConfirmOptions;
use bailiwick_consensus::GroupReport;
use bailiwick_daemon::failure::{Failure, FailureKind};
use bailiwick_daemon::terminal::note;
use bailiwick_shard::directory::DirectoryCommandBody;
use bailiwick_topology::ClusterView;
use bailiwick_types::{GroupId, Name, NodeId, Region, VaultNode};
use clap::Args;
use serde::Serialize;

use super::{group_name, node_of};
use crate::commands::operator::admin::Admin;

/// `bailiwick operator join`.
#[derive(Clone, Debug, Args)]
pub struct JoinOptions {
    /// Its name, as in its certificate.
    pub name: Name,
    /// Its region, as in its certificate.
    #[arg(long)]
    pub region: Region,
    /// The address of its frames port: host:port.
    #[arg(long)]
    pub address: String,
    /// Its number; defaults to the next free one.
    #[arg(long)]
    pub id: Option<u64>,
}

/// `bailiwick operator replace`.
#[derive(Clone, Debug, Args)]
pub struct ReplaceOptions {
    /// The node to replace: its number or its name.
    pub old: String,
    /// The name of the new node, as in its certificate; it may have joined already.
    pub new: Name,
    /// The region of the new node; defaults to the old one's.
    #[arg(long)]
    pub region: Option<Region>,
    /// The address of the new node's frames port: host:port. Defaults to the old one's, which must
    /// no longer answer there.
    #[arg(long)]
    pub address: Option<String>,
    /// How many seconds to wait until nothing is left on the old node.
    #[arg(long, default_value_t = 600)]
    pub wait_seconds: u64,
    /// Whether to ask first.
    #[command(flatten)]
    pub confirm: ConfirmOptions,
}

/// How often to check which groups remain on a node that is being drained.
const DRAIN_POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The number of unanswered checks after which a node is considered gone rather than restarting.
const MAX_UNANSWERED_POLLS: usize = 3;

/// A table row that describes one node.
#[derive(Clone, Debug, Serialize)]
pub(super) struct NodeRow {
    pub(super) node: u64,
    pub(super) name: String,
    pub(super) region: String,
    pub(super) address: String,
    pub(super) state: &'static str,
    pub(super) begun: bool,
    pub(super) directory: &'static str,
    pub(super) groups: Vec<String>,
    /// Milliseconds since the directory's leader last heard from the node.
    pub(super) last_contact_ms: Option<u64>,
    /// The number of entries of the directory's Raft log that the node is missing.
    pub(super) trailing: Option<u64>,
}

/// Returns the names of the groups that the directory assigns to `node`.
pub(super) fn groups_on(view: &ClusterView, node: NodeId) -> Vec<String> {
    view.groups
        .iter()
        .filter(|group| group.belongs_on(node))
        .map(|group| group.shard.to_string())
        .collect()
}

/// Describes the effect of draining a node, for the confirmation prompt.
fn drain_consequences(view: &ClusterView, node: &VaultNode, groups: &[String]) -> Vec<String> {
    let needed: Vec<String> = view
        .stays_when_drained(node.id)
        .iter()
        .map(ToString::to_string)
        .collect();
    if !needed.is_empty() {
        return vec![format!(
            "this will be refused: no other node may hold the replicas of {}. Add a node in an \
             allowed region first.",
            needed.join(", ")
        )];
    }

    vec![
        format!(
            "{} replicas move off {}: {}",
            groups.len(),
            node.name,
            groups.join(", ")
        ),
        "each moves to another node that its jurisdiction allows, one step at a time, and keeps \
         its quorum; leaders hand over first."
            .to_owned(),
    ]
}

pub(super) fn state_of(view: &ClusterView, node: NodeId) -> &'static str {
    let standing = view.standing(node);
    match (standing.lost_since.is_some(), standing.draining) {
        (true, _) => "lost",
        (false, true) => "draining",
        (false, false) => "active",
    }
}

pub(super) fn node_rows(view: &ClusterView, directory: Option<&GroupReport>) -> Vec<NodeRow> {
    let row = |node: &VaultNode| {
        let member = directory.and_then(|report| report.member(node.id));
        NodeRow {
            node: node.id.0,
            name: node.name.to_string(),
            region: node.region.to_string(),
            address: node.address.clone(),
            state: state_of(view, node.id),
            begun: view.standing(node.id).disk.is_some(),
            directory: match member.map(|member| member.voter) {
                Some(true) => "voter",
                Some(false) => "learner",
                None => "-",
            },
            groups: groups_on(view, node.id),
            last_contact_ms: member.and_then(|member| member.silent_ms),
            trailing: member.and_then(|member| member.trailing),
        }
    };

    view.nodes.iter().map(row).collect()
}

pub(super) fn seconds(millis: Option<u64>) -> String {
    millis.map_or("-".to_owned(), |millis| {
        format!("{:.1} s", millis as f64 / 1000.0)
    })
}

impl Admin<'_> {
    pub(super) async fn members(&self) -> Result<(), Failure> {
        let view = self.view().await?;
        let reports = self.reports(&view).await;
        let rows = node_rows(&view, reports.get(&GroupId::DIRECTORY));
        self.output.list(
            &rows,
            &[
                ("node", |row| row.node.to_string()),
                ("name", |row| row.name.clone()),
                ("region", |row| row.region.clone()),
                ("address", |row| row.address.clone()),
                ("state", |row| {
                    (if row.begun { row.state } else { "not started" }).to_owned()
                }),
                ("directory", |row| row.directory.to_owned()),
                ("groups", |row| row.groups.join(", ")),
                ("last contact", |row| seconds(row.last_contact_ms)),
            ],
        );

        for gone in &view.removed {
            self.output
                .say(&format!("removed: node {}, {}", gone.id, gone.name));
        }

        Ok(())
    }

    pub(super) async fn join(&self, options: &JoinOptions) -> Result<(), Failure> {
        let view = self.view().await?;
        let node = VaultNode {
            id: options.id.map_or_else(|| next_id(&view), NodeId),
            name: options.name.clone(),
            region: options.region.clone(),
            address: options.address.clone(),
        };
        self.add(node.clone()).await?;
        self.output.fields(&[
            ("node", node.id.to_string()),
            ("name", node.name.to_string()),
            ("region", node.region.to_string()),
            ("state", "joined: start it with a blank disk".to_owned()),
        ]);
        Ok(())
    }

    async fn add(&self, node: VaultNode) -> Result<(), Failure> {
        let what = format!("could not add {}", node.name);
        self.change(&what, DirectoryCommandBody::AddNode { node })
            .await
    }

    pub(super) async fn remove(&self, node: &str, confirm: ConfirmOptions) -> Result<(), Failure> {
        let view = self.view().await?;
        let node = node_of(&view, node)?;
        let groups = groups_on(&view, node.id);
        if !groups.is_empty() {
            return Err(Failure::refused(
                format!("could not remove {}", node.name),
                format!("it still has {}", groups.join(", ")),
                format!("first run `bailiwick operator drain {}`", node.name),
            ));
        }

        let consequences = [
            format!(
                "node {} ({}) leaves the cluster for good;",
                node.id, node.name
            ),
            "neither its number nor its name can be used again.".to_owned(),
        ];
        if !self.confirm(confirm, &consequences)? {
            return Ok(());
        }

        let body = DirectoryCommandBody::RemoveNode { node: node.id };
        self.change(&format!("could not remove {}", node.name), body)
            .await?;
        self.output.fields(&[
            ("node", node.id.to_string()),
            ("state", "removed".to_owned()),
        ]);

        Ok(())
    }

    pub(super) async fn update(
        &self,
        node: &str,
        address: &str,
        confirm: ConfirmOptions,
    ) -> Result<(), Failure> {
        let view = self.view().await?;
        let node = node_of(&view, node)?;
        let consequences = [format!(
            "the other nodes will connect to {} at {address} instead of {}.",
            node.name, node.address
        )];
        if !self.confirm(confirm, &consequences)? {
            return Ok(());
        }

        let id = node.id;
        let address = address.to_owned();
        let body = DirectoryCommandBody::ChangeAddress {
            node: id,
            address: address.clone(),
        };

        let what = format!("could not change the address of {}", node.name);
        self.change(&what, body).await?;
        self.output
            .fields(&[("node", id.to_string()), ("address", address)]);
        Ok(())
    }

    pub(super) async fn drain(
        &self,
        node: &str,
        undo: bool,
        wait_seconds: u64,
        confirm: ConfirmOptions,
    ) -> Result<(), Failure> {
        let view = self.view().await?;
        let node = node_of(&view, node)?;
        let groups = groups_on(&view, node.id);
        let consequences = if undo {
            vec![format!(
                "groups may be placed on {} again; none moves back automatically.",
                node.name
            )]
        } else {
            drain_consequences(&view, node, &groups)
        };

        // `--undo` can be reversed at any time, so it needs no confirmation.
        if (!undo || confirm.dry_run) && !self.confirm(confirm, &consequences)? {
            return Ok(());
        }

        let id = node.id;
        let draining = !undo;
        let body = DirectoryCommandBody::DrainNode { node: id, draining };
        self.change(&format!("could not drain {}", node.name), body)
            .await?;
        if draining {
            self.wait_until_empty(node, Duration::from_secs(wait_seconds))
                .await?;
        }

        let state = if undo { "active" } else { "drained" };
        self.output
            .fields(&[("node", id.to_string()), ("state", state.to_owned())]);
        Ok(())
    }

    /// Waits until a node has no groups, has deleted their data, and no longer votes in the
    /// directory if another node can.
    async fn wait_until_empty(&self, node: &VaultNode, patience: Duration) -> Result<(), Failure> {
        let id = node.id;
        let until = Instant::now() + patience;
        let mut shown = usize::MAX;
        loop {
            let view = self.view().await?;
            let mut left = groups_on(&view, id);
            let is_replaced = !view.directory_voters.contains(&id);
            if is_replaced && view.directory_members.contains(&id) {
                left.push(group_name(&view, GroupId::DIRECTORY));
            }
            if left.is_empty() {
                return self.wait_until_cleared(node, until).await;
            }
            if left.len() != shown {
                shown = left.len();
                note(&format!("still on node {id}: {}", left.join(", ")));
            }

            if Instant::now() >= until {
                return Err(still_draining(node, &left));
            }

            tokio::time::sleep(DRAIN_POLL_INTERVAL).await;
        }
    }

    /// Waits until a node reports that it has no shard files left. A node that no longer answers is
    /// treated as empty.
    async fn wait_until_cleared(&self, node: &VaultNode, until: Instant) -> Result<(), Failure> {
        let mut silent = 0;
        loop {
            let left = self.shards_on_disk(node).await;
            let is_late = Instant::now() >= until;
            match left {
                Some(left) if left.is_empty() => return Ok(()),
                Some(left) if is_late => return Err(still_draining(node, &left)),
                Some(_) => silent = 0,
                None => silent += 1,
            }

            if silent == MAX_UNANSWERED_POLLS
                || (silent > 0 && is_late)
                || has_placeholder_address(node)
            {
                note(&format!(
                    "{} does not answer, and its disk still contains data: destroy the disk",
                    node.name
                ));
                return Ok(());
            }

            tokio::time::sleep(DRAIN_POLL_INTERVAL).await;
        }
    }

    /// Lists the shards that a node has on its disk. Returns `None` if the node does not answer.
    async fn shards_on_disk(&self, node: &VaultNode) -> Option<Vec<String>> {
        if has_placeholder_address(node) {
            return None;
        }

        let asked = self
            .cluster
            .send_to_node(&node.address, calls::CHECK_PLACEMENT, &());
        match asked.await {
            // A different node may have taken over the address.
            Ok(report) if report.node != node.id => None,
            Ok(report) => Some(
                report
                    .shards
                    .iter()
                    .map(|shard| format!("files of {shard}"))
                    .collect(),
            ),
            Err(SendError::Failed(CallFailure::Deadline {
                outcome_unknown: false,
                ..
            })) => None,
            // The node was reached, but cannot list its files yet, because it is still reading a
            // long log.
            Err(_) => Some(vec!["files that it is still reading".to_owned()]),
        }
    }

    /// Builds the directory entry for a replacement node that has not joined yet. Its address
    /// defaults to that of the old node.
    async fn choose_replacement(
        &self,
        view: &ClusterView,
        old: &VaultNode,
        options: &ReplaceOptions,
    ) -> Result<VaultNode, Failure> {
        let what = format!("could not replace {}", old.name);
        let given = options.address.clone();
        if given.is_none() && has_placeholder_address(old) {
            return Err(Failure::usage(
                what,
                format!(
                    "{} has no address that the new node could take over",
                    old.name
                ),
                "say where the new node listens with --address host:port",
            ));
        }

        let address = given.unwrap_or_else(|| old.address.clone());
        if address == old.address && self.is_reachable(old).await {
            return Err(Failure::refused(
                what,
                format!("it still answers at {address}, where the new node would listen"),
                "stop it for good, or say where the new node listens with --address host:port",
            ));
        }

        Ok(VaultNode {
            id: next_id(view),
            name: options.new.clone(),
            region: options.region.clone().unwrap_or(old.region.clone()),
            address,
        })
    }

    /// Returns whether the node still answers at its address.
    async fn is_reachable(&self, node: &VaultNode) -> bool {
        let asked = self
            .cluster
            .send_to_node(&node.address, calls::DIRECTORY, &());
        asked
            .await
            .is_ok_and(|described| described.answered_by == node.id)
    }

    /// Adds the new node to the directory. Addresses must be unique, so if the new node takes over
    /// the old node's address, the old node first gets a placeholder address.
    async fn add_in_place_of(&self, old: &mut VaultNode, new: &VaultNode) -> Result<(), Failure> {
        if old.address == new.address {
            old.address = placeholder_address(&old.name);
            let body = DirectoryCommandBody::ChangeAddress {
                node: old.id,
                address: old.address.clone(),
            };
            self.change(&format!("could not add {}", new.name), body)
                .await?;
        }
        self.add(new.clone()).await?;
        note(&format!(
            "{} joined as node {}: start it unless it is running",
            new.name, new.id
        ));
        Ok(())
    }

    pub(super) async fn replace(&self, options: &ReplaceOptions) -> Result<(), Failure> {
        let view = self.view().await?;
        let mut old = node_of(&view, &options.old)?.clone();
        if options.new == old.name {
            return Err(Failure::usage(
                format!("could not replace {}", old.name),
                "the new node has the same name as the old one, and a name cannot be used again",
                "issue the new node a certificate with another name",
            ));
        }

        let joined = view.nodes.iter().find(|node| node.name == options.new);
        let entry = match joined {
            Some(joined) => joined.clone(),
            None => self.choose_replacement(&view, &old, options).await?,
        };

        let groups = groups_on(&view, old.id);
        let consequences = [
            format!(
                "{} (node {}) joins in {}, at {};",
                entry.name, entry.id, entry.region, entry.address
            ),
            format!(
                "{} replicas move off {}: {}",
                groups.len(),
                old.name,
                groups.join(", ")
            ),
            format!(
                "then {} (node {}) leaves for good: its number cannot be used again.",
                old.name, old.id
            ),
        ];
        if !self.confirm(options.confirm, &consequences)? {
            return Ok(());
        }

        if joined.is_none() {
            self.add_in_place_of(&mut old, &entry).await?;
        }

        let body = DirectoryCommandBody::DrainNode {
            node: old.id,
            draining: true,
        };
        let what = format!("could not replace {}", old.name);
        self.change(&what, body).await?;

        let patience = Duration::from_secs(options.wait_seconds);
        self.wait_until_empty(&old, patience).await?;
        self.change(&what, DirectoryCommandBody::RemoveNode { node: old.id })
            .await?;
        self.output.fields(&[
            ("old", old.id.to_string()),
            ("new", entry.id.to_string()),
            ("state", "replaced".to_owned()),
        ]);

        Ok(())
    }
}

/// Returns the placeholder address for a lost node whose real address was taken over. The host name
/// never resolves (RFC 2606).
fn placeholder_address(name: &Name) -> String {
    format!("{name}.lost.invalid:1")
}

fn has_placeholder_address(node: &VaultNode) -> bool {
    node.address == placeholder_address(&node.name)
}

fn still_draining(node: &VaultNode, left: &[String]) -> Failure {
    Failure::new(
        FailureKind::Unknown,
        format!("{} is not empty yet", node.name),
        format!("it still has {}", left.join(", ")),
        "the move continues; follow it with `bailiwick operator placement explain`",
    )
}

/// Returns a node id that is higher than every id used so far, including those of removed nodes.
fn next_id(view: &ClusterView) -> NodeId {
    let highest = view
        .nodes
        .iter()
        .chain(&view.removed)
        .map(|node| node.id.0)
        .max();
    NodeId(highest.unwrap_or(0) + 1)
}

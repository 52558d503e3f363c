//! `bailiwick operator placement`: explains why each replica is on its node, and checks that no
//! node stores data that it is not allowed to have.

use std::path::PathBuf;

use bailiwick_api::placement::{FolderReport, Violation};
use bailiwick_commands::output::{Output, listed};
use bailiwick_consensus::GroupReport;
use bailiwick_daemon::failure::{Failure, WithRemedy, chain};
use bailiwick_topology::{ClusterView, GroupEntry};
use bailiwick_types::{Jurisdiction, NodeId};
use bailiwick_vault::data_folder::check_folders as check_data_folders;
use clap::Subcommand;
use serde::Serialize;

use super::name_of;
use super::nodes::state_of;
use crate::commands::operator::admin::Admin;

/// `bailiwick operator placement`.
#[derive(Debug, Subcommand)]
pub enum PlacementVerb {
    /// Show why each replica is where it is.
    Explain {
        /// Only this jurisdiction.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
    },
    /// Check the files of every node for data that is not allowed there.
    Check {
        /// The data folder of a stopped node; may be repeated. By default every running node checks
        /// its own, which may take ten minutes at most.
        #[arg(long, value_name = "DIR")]
        data: Vec<PathBuf>,
    },
}

/// A table row that describes one replica and the reason for its placement.
#[derive(Clone, Debug, Serialize)]
struct ReplicaRow {
    shard: String,
    node: u64,
    name: String,
    region: String,
    role: &'static str,
    why: String,
}

#[derive(Serialize)]
struct CheckDocument {
    clean: bool,
    nodes: Vec<FolderReport>,
    unreachable: Vec<String>,
}

impl Admin<'_> {
    pub(super) async fn placement(&self, verb: &PlacementVerb) -> Result<(), Failure> {
        match verb {
            PlacementVerb::Explain { jurisdiction } => self.explain(*jurisdiction).await,
            PlacementVerb::Check { data: _ } => self.check().await,
        }
    }

    async fn explain(&self, only: Option<Jurisdiction>) -> Result<(), Failure> {
        let view = self.view().await?;
        let reports = self.reports(&view).await;
        let mut rows = Vec::new();
        for group in &view.groups {
            if only.is_none_or(|jurisdiction| group.shard.jurisdiction == jurisdiction) {
                rows.extend(replicas(&view, group, reports.get(&group.id)));
            }
        }

        self.output.list(
            &rows,
            &[
                ("shard", |row| row.shard.clone()),
                ("node", |row| row.name.clone()),
                ("region", |row| row.region.clone()),
                ("role", |row| row.role.to_owned()),
                ("why", |row| row.why.clone()),
            ],
        );

        Ok(())
    }

    async fn check(&self) -> Result<(), Failure> {
        let view = self.view().await?;
        let operator = &self.operator();
        let asked = view.nodes.iter().map(|node| async move {
            operator
                .check_placement(&node.address)
                .await
                .map_err(|error| format!("{}: {}", node.name, chain(&error)))
        });
        let answers = futures::future::join_all(asked).await;

        let mut nodes = Vec::new();
        let mut unreachable = Vec::new();
        for answer in answers {
            match answer {
                Ok(report) => nodes.push(report),
                Err(reason) => unreachable.push(reason),
            }
        }

        conclude(nodes, unreachable, self.output)
    }
}

/// Checks the data folders of stopped nodes, without a cluster.
///
/// # Errors
/// [`Failure`] when a folder cannot be read, or has data that is not allowed there.
pub(super) fn check_folders(folders: &[PathBuf], output: Output) -> Result<(), Failure> {
    let reports = check_data_folders(folders).or_usage(
        "could not check the placement",
        "give the data folder of each stopped vault node with --data",
    )?;

    // A stopped node is not writing, so an unreadable store is a real error rather than a transient
    // state.
    let unread = reports
        .iter()
        .flat_map(|node| {
            node.unread
                .iter()
                .filter(|unread| unread.file.starts_with("groups/"))
                .map(|unread| format!("{}: {}: {}", node.name, unread.file, unread.reason))
        })
        .collect();
    conclude(reports, unread, output)
}

fn conclude(
    nodes: Vec<FolderReport>,
    unreachable: Vec<String>,
    output: Output,
) -> Result<(), Failure> {
    let violations: usize = nodes.iter().map(|node| node.violations.len()).sum();
    let document = CheckDocument {
        clean: violations == 0 && unreachable.is_empty(),
        nodes,
        unreachable,
    };
    if output.is_json() {
        output.document(&document, String::new);
    } else {
        print(&document, output);
    }

    if violations > 0 {
        return Err(Failure::refused(
            format!("{violations} files are on nodes where they are not allowed"),
            document
                .nodes
                .iter()
                .flat_map(violations_of)
                .collect::<Vec<_>>()
                .join("; "),
            "if only the roster lacks a region, correct the roster or run `operator jurisdiction \
             change`, and delete nothing. Otherwise disconnect the nodes from the network, find out \
             how the files got there, then delete them",
        ));
    }

    if document.clean {
        return Ok(());
    }

    Err(Failure::refused(
        "not everything could be checked",
        document.unreachable.join("; "),
        "start the node, or stop it and check its folder with --data",
    ))
}

fn violations_of(node: &FolderReport) -> impl Iterator<Item = String> {
    let line =
        |violation: &Violation| format!("{}: {}: {}", node.name, violation.file, violation.reason);
    node.violations.iter().map(line)
}

fn print(document: &CheckDocument, output: Output) {
    output.list(
        &document.nodes,
        &[
            ("node", |node| node.name.to_string()),
            ("region", |node| node.region.to_string()),
            ("files", |node| node.files.to_string()),
            ("bytes", |node| node.bytes.to_string()),
            ("shards", |node| listed(&node.shards, "")),
            ("violations", |node| node.violations.len().to_string()),
        ],
    );

    for node in &document.nodes {
        for line in violations_of(node) {
            output.say(&format!("violation: {line}"));
        }

        for unread in &node.unread {
            let file = &unread.file;
            let reason = &unread.reason;
            output.say(&format!("not read: {}: {file}: {reason}", node.name));
        }
    }

    if document.clean {
        output.say("clean: every file is on a node that its jurisdiction allows");
    }
}

fn replicas(
    view: &ClusterView,
    group: &GroupEntry,
    report: Option<&GroupReport>,
) -> Vec<ReplicaRow> {
    let mut nodes: Vec<NodeId> = group.voters.clone();
    nodes.extend(&group.members);
    nodes.extend(
        report
            .iter()
            .flat_map(|report| &report.members)
            .map(|m| m.node),
    );

    nodes.sort();
    nodes.dedup();
    let row = |node: NodeId| {
        let region = view.node(node).map(|entry| entry.region.to_string());
        ReplicaRow {
            shard: group.shard.to_string(),
            node: node.0,
            name: name_of(view, node),
            region: region.unwrap_or_default(),
            role: match report.and_then(|report| report.member(node).map(|m| (report, m))) {
                Some((report, _)) if report.leader == node => "leader",
                Some((_, member)) if member.voter => "voter",
                Some(_) => "learner",
                None => "none yet",
            },
            why: explain_replica(view, group, node, report),
        }
    };

    nodes.into_iter().map(row).collect()
}

fn explain_replica(
    view: &ClusterView,
    group: &GroupEntry,
    node: NodeId,
    report: Option<&GroupReport>,
) -> String {
    let Some(rules) = view.jurisdiction(group.shard.jurisdiction) else {
        return "its jurisdiction is unknown".to_owned();
    };
    let Some(entry) = view.node(node) else {
        return "the node has left the cluster; the replica is being removed".to_owned();
    };

    let state = state_of(view, node);
    let is_allowed = rules.allowed_regions.contains(&entry.region);
    let member = report.and_then(|report| report.member(node));
    let votes = member.map(|m| m.voter);

    let lacks = member.and_then(|m| m.trailing);
    match (group.voters.contains(&node), is_allowed, votes) {
        (true, _, Some(true)) if state == "active" => {
            format!(
                "one of {} voters; {} is allowed",
                rules.replicas, entry.region
            )
        }
        (true, _, Some(true)) => format!("{state}, but no other node may take its place"),
        (true, _, Some(false)) => {
            let lacks = lacks.map_or("no contact yet".to_owned(), |n| {
                format!("{n} entries behind")
            });
            format!("will vote once it has caught up: {lacks}")
        }
        (true, _, None) => "will vote; not a member yet".to_owned(),
        (false, false, _) => format!("leaving: {} is no longer allowed", entry.region),
        (false, true, _) if state != "active" => format!("leaving: the node is {state}"),
        (false, true, _) => "leaving: another node has taken its place".to_owned(),
    }
}

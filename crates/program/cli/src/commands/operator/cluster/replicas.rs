//! `bailiwick operator replicas`: compares the replicas of each group, and repairs a replica that
//! differs from the others.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_api::cluster::Accepted;
use bailiwick_api::placement::{Mend, MendReplica};
use bailiwick_client::calls;
use bailiwick_commands::confirmation::ConfirmOptions;
use bailiwick_commands::output::listed;
use bailiwick_consensus::{Agreement, ReplicaComparison};
use bailiwick_daemon::failure::{Failure, chain};
use bailiwick_daemon::terminal;
use bailiwick_service::failure::OrFail;
use bailiwick_topology::ClusterView;
use bailiwick_transport::limits::DEADLINE_CEILING;
use bailiwick_types::{Digest, GroupId, Jurisdiction, NodeId, ShardId, VaultNode};
use bailiwick_vault::calls::READ_REPLICAS;
use clap::{Args, Subcommand};
use serde::Serialize;
use tokio::time::Instant;

use super::{GroupChoice, group_name, group_of, name_of, node_of};
use crate::commands::operator::admin::Admin;

/// `bailiwick operator replicas`.
#[derive(Debug, Subcommand)]
pub enum ReplicasVerb {
    /// Compare the full content of all replicas, as of the same log entry.
    ///
    /// Fails if two differ, or if one could not be compared. Replicas always compare the changes
    /// that they apply; this check also finds what a disk has altered since.
    Check {
        /// Only this jurisdiction.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
        /// How many seconds to wait for each group. A replica reads all its data, with a quarter of
        /// a processor while records arrive.
        #[arg(long, default_value_t = 3600)]
        wait_seconds: u64,
    },
    /// Choose a node's replica as the correct one, where no majority agrees.
    Choose(ReplicaChoice),
    /// Replace the content of a replica that differs with the leader's. Before that, save what only
    /// this replica has.
    Rebuild(ReplicaChoice),
}

/// A node's replica of a group.
#[derive(Clone, Debug, Args)]
pub struct ReplicaChoice {
    /// The node: its number or its name.
    node: String,
    /// The group.
    #[command(flatten)]
    group: GroupChoice,
    /// Whether to ask first.
    #[command(flatten)]
    confirm: ConfirmOptions,
}

/// How often the nodes are polled.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// A table row that describes one replica.
#[derive(Clone, Debug, Serialize)]
struct ReplicaRow {
    group: String,
    node: u64,
    name: String,
    /// The result of the comparison: `same`, `differs`, `disputed`, `chosen` or `unknown`.
    state: &'static str,
    /// The index of the Raft log entry at which the replica differs or was compared.
    entry: Option<u64>,
    /// The digest of the replica's content as of the Raft log entry at which replicas were
    /// compared.
    digest: Option<Digest>,
}

#[derive(Serialize)]
struct CheckDocument {
    same: bool,
    replicas: Vec<ReplicaRow>,
}

/// A group and the nodes that should hold a replica of it.
struct Group {
    id: GroupId,
    shard: Option<ShardId>,
    members: Vec<NodeId>,
}

impl Admin<'_> {
    pub(super) async fn replicas(&self, verb: &ReplicasVerb) -> Result<(), Failure> {
        match verb {
            ReplicasVerb::Check {
                jurisdiction,
                wait_seconds,
            } => {
                let wait = Duration::from_secs(*wait_seconds);
                self.check_replicas(*jurisdiction, wait).await
            }
            ReplicasVerb::Choose(replica) => self.repair_replica(replica, Mend::Choose).await,
            ReplicasVerb::Rebuild(replica) => self.repair_replica(replica, Mend::Rebuild).await,
        }
    }

    async fn check_replicas(
        &self,
        only: Option<Jurisdiction>,
        wait: Duration,
    ) -> Result<(), Failure> {
        let view = self.view().await?;
        let mut replicas = Vec::new();
        for group in groups(&view, only) {
            replicas.extend(self.compare(&view, &group, wait).await);
        }

        if replicas.is_empty() {
            return Err(Failure::usage(
                "nothing was compared",
                "the cluster has no such jurisdiction",
                "`bailiwick status` lists them",
            ));
        }

        let same = replicas.iter().all(|replica| replica.state == "same");
        let document = CheckDocument { same, replicas };
        if self.output.is_json() {
            self.output.document(&document, String::new);
        } else {
            self.output.list(
                &document.replicas,
                &[
                    ("group", |row| row.group.clone()),
                    ("node", |row| row.name.clone()),
                    ("state", |row| row.state.to_owned()),
                    ("entry", |row| listed(row.entry, "-")),
                    ("digest", |row| {
                        listed(row.digest.map(|digest| digest.short()), "-")
                    }),
                ],
            );
        }

        conclude(&document)
    }

    /// Asks every member of a group to compute a digest of its content, and returns the result of
    /// the comparison for each member.
    async fn compare(&self, view: &ClusterView, group: &Group, wait: Duration) -> Vec<ReplicaRow> {
        let begun = self
            .cluster
            .send(group.shard, calls::COMPARE_REPLICAS, &group.shard);
        let index = match begun.await {
            Ok(index) => Some(index),
            Err(error) => {
                let name = group_name(view, group.id);
                let error = chain(&error);
                terminal::note(&format!("{name}: could not compare the contents: {error}"));
                None
            }
        };

        let until = Instant::now() + wait;
        let digest = |found: &ReplicaComparison| {
            let content = found.content.filter(|content| Some(content.index) == index);
            content.and_then(|content| content.digest)
        };

        // Wait only for replicas that are still computing the digest of their content. A replica
        // that missed the Raft log entry which started the comparison, or has restarted since, will
        // never produce a digest.
        let is_digesting = |found: &ReplicaComparison| {
            let content = found.content.filter(|content| Some(content.index) == index);
            content.is_some_and(|content| content.digest.is_none())
        };

        let found = loop {
            let found = self.read_replica_states(view, group).await;
            if !found.values().any(is_digesting) || Instant::now() >= until {
                break found;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        };

        let digests: Vec<Option<Digest>> = found.values().map(digest).collect();
        let are_same = digests
            .iter()
            .all(|digest| digest.is_some() && *digest == digests[0]);
        let row = |node: &NodeId| {
            let known = found.get(node);
            let agreement = known.map(|known| known.agreement);
            let content = known.and_then(digest);

            let (state, entry) = match agreement {
                Some(Agreement::Differs { index }) => ("differs", Some(index)),
                Some(Agreement::Disputed { index }) => ("disputed", Some(index)),
                // A chosen replica learns a moment later that the last of the others was rebuilt.
                Some(Agreement::Agrees | Agreement::Chosen) if are_same => ("same", index),
                Some(Agreement::Chosen) => ("chosen", index),
                // The comparison has not finished, or this replica was not compared.
                Some(Agreement::Agrees) | None => ("unknown", index),
            };

            ReplicaRow {
                group: group_name(view, group.id),
                node: node.0,
                name: name_of(view, *node),
                state,
                entry,
                digest: content,
            }
        };

        group.members.iter().map(row).collect()
    }

    /// Asks each member of a group for the comparison state of its replica.
    async fn read_replica_states(
        &self,
        view: &ClusterView,
        group: &Group,
    ) -> BTreeMap<NodeId, ReplicaComparison> {
        let asked = group
            .members
            .iter()
            .filter_map(|node| view.node(*node))
            .map(|node| async move {
                let mut found = self
                    .cluster
                    .send_to_node(&node.address, READ_REPLICAS, &())
                    .await
                    .ok()?
                    .into_iter();
                Some((node.id, found.find(|found| found.group == group.id)?))
            });

        futures::future::join_all(asked)
            .await
            .into_iter()
            .flatten()
            .collect()
    }

    async fn repair_replica(&self, replica: &ReplicaChoice, mend: Mend) -> Result<(), Failure> {
        let view = self.view().await?;
        let shard = replica.group.shard();
        let group = group_name(&view, group_of(&view, shard)?);
        let VaultNode {
            id, name, address, ..
        } = node_of(&view, &replica.node)?;
        let (what, state, consequences) = match mend {
            Mend::Choose => (
                "could not choose the replica",
                "chosen",
                format!(
                    "{name}'s replica of {group} counts as the correct one. The others stop \
                     serving until each is rebuilt."
                ),
            ),
            Mend::Rebuild => (
                "could not rebuild the replica",
                "rebuilt",
                format!(
                    "{name}'s replica of {group} is replaced by the leader's content. What only \
                     {name} has is lost: save it first with `bailiwick operator snapshot save \
                     --node {id}`."
                ),
            ),
        };

        if !self.confirm(replica.confirm, &[consequences])? {
            return Ok(());
        }

        let message = MendReplica { shard, mend };
        let Accepted = self
            .cluster
            .send_to_node_within(address, calls::MEND_REPLICA, &message, DEADLINE_CEILING)
            .await
            .or_fail(what)?;
        self.output.fields(&[
            ("group", group),
            ("node", name.to_string()),
            ("state", state.to_owned()),
        ]);

        Ok(())
    }
}

/// Returns the groups of the jurisdiction `only`. For `None`, returns all groups, including the
/// directory.
fn groups(view: &ClusterView, only: Option<Jurisdiction>) -> Vec<Group> {
    let directory = Group {
        id: GroupId::DIRECTORY,
        shard: None,
        members: view.directory_members.clone(),
    };

    let shards = view
        .groups
        .iter()
        .filter(|group| only.is_none_or(|jurisdiction| group.shard.jurisdiction == jurisdiction))
        .map(|group| Group {
            id: group.id,
            shard: Some(group.shard),
            members: group.members.clone(),
        });

    only.is_none()
        .then_some(directory)
        .into_iter()
        .chain(shards)
        .collect()
}

fn conclude(document: &CheckDocument) -> Result<(), Failure> {
    let lines = |is_known: bool| {
        let line = |row: &ReplicaRow| {
            let entry = row
                .entry
                .map_or(String::new(), |at| format!(" at entry {at}"));
            format!("{} on {}: {}{entry}", row.group, row.name, row.state)
        };

        document
            .replicas
            .iter()
            .filter(|row| row.state != "same")
            .filter(|row| (row.state != "unknown") == is_known)
            .map(line)
            .collect::<Vec<_>>()
    };

    let differing = lines(true);
    let unknown = lines(false);
    if !differing.is_empty() {
        return Err(Failure::refused(
            "replicas differ",
            differing.join("; "),
            "a replica that `bailiwick status` calls damaged repairs itself. For any other, see \
             docs/runbooks.md, BailiwickReplicaDiffers, before you change anything",
        ));
    }

    if !unknown.is_empty() {
        return Err(Failure::refused(
            "not all replicas were compared",
            unknown.join("; "),
            "start the nodes that do not answer, or allow more time with --wait-seconds",
        ));
    }

    Ok(())
}

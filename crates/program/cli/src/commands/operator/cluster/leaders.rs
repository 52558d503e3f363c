//! Operator commands that change the leaders and voters of Raft groups, and that show and configure
//! the health checks of nodes (the autopilot).

use bailiwick_api::placement::{TransferGroup, Transferred};
use bailiwick_client::calls;
use bailiwick_commands::confirmation::ConfirmOptions;
use bailiwick_commands::output::{listed, yes_or_no};
use bailiwick_daemon::failure::{Failure, FailureKind};
use bailiwick_service::failure::OrFail;
use bailiwick_shard::directory::DirectoryCommandBody;
use bailiwick_topology::{Autopilot, ClusterView};
use bailiwick_types::{GroupId, Jurisdiction, NodeId, ShardId};
use clap::{Args, Subcommand};
use serde::Serialize;

use super::nodes::{node_rows, seconds};
use super::{GroupChoice, group_name, group_of, name_of, node_of};
use crate::commands::operator::admin::Admin;

/// The maximum number of times that a leader is asked to step down.
const TRANSFER_ATTEMPTS: usize = 3;

/// `bailiwick operator raft`.
#[derive(Debug, Subcommand)]
pub enum RaftVerb {
    /// Show the members of groups as their leaders see them.
    ListPeers {
        /// Only this jurisdiction.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
        /// Only this one of its groups.
        #[arg(long, requires = "jurisdiction")]
        partition: Option<u16>,
    },
    /// Make a node a voter of a group, in place of another one.
    Promote {
        /// The node: its number or its name.
        node: String,
        /// The group.
        #[command(flatten)]
        group: GroupChoice,
        /// The voter to replace; defaults to the one with the most groups.
        #[arg(long, value_name = "NODE")]
        instead_of: Option<String>,
        /// Whether to ask first.
        #[command(flatten)]
        confirm: ConfirmOptions,
    },
    /// Stop a node from voting in a group; another one takes its place.
    Demote {
        /// The node: its number or its name.
        node: String,
        /// The group.
        #[command(flatten)]
        group: GroupChoice,
        /// The node that votes instead; defaults to the allowed node with the fewest groups.
        #[arg(long, value_name = "NODE")]
        in_favour_of: Option<String>,
        /// Whether to ask first.
        #[command(flatten)]
        confirm: ConfirmOptions,
    },
}

/// `bailiwick operator autopilot`.
#[derive(Debug, Subcommand)]
pub enum AutopilotVerb {
    /// Show the health of the nodes.
    State,
    /// Show the settings, or change those that are given.
    Config(AutopilotOptions),
}

/// `bailiwick operator autopilot config`.
#[derive(Clone, Debug, Args)]
pub struct AutopilotOptions {
    /// Whether the replicas of a lost node are replaced on other nodes automatically.
    #[arg(long)]
    pub cleanup_dead_servers: Option<bool>,
    /// Seconds without contact after which a node counts as lost.
    #[arg(long, value_name = "SECONDS")]
    pub dead_server_last_contact_threshold: Option<f64>,
    /// Seconds without contact after which a node counts as unhealthy.
    #[arg(long, value_name = "SECONDS")]
    pub last_contact_threshold: Option<f64>,
    /// How many log entries a learner may be behind and still count as caught up.
    #[arg(long, value_name = "ENTRIES")]
    pub max_trailing_logs: Option<u64>,
    /// How many seconds a learner must have kept up before it votes.
    #[arg(long, value_name = "SECONDS")]
    pub server_stabilization_time: Option<f64>,
    /// Whether to ask first.
    #[command(flatten)]
    pub confirm: ConfirmOptions,
}

/// A table row that describes one member of a Raft group.
#[derive(Clone, Debug, Serialize)]
struct PeerRow {
    group: String,
    node: u64,
    name: String,
    role: &'static str,
    wanted: bool,
    trailing: Option<u64>,
    last_contact_ms: Option<u64>,
}

/// A table row that describes the health of one node.
#[derive(Clone, Debug, Serialize)]
struct HealthRow {
    node: u64,
    name: String,
    state: &'static str,
    healthy: bool,
    last_contact_ms: Option<u64>,
    trailing: Option<u64>,
    groups: usize,
}

/// Transfers leadership until a node other than `former` is the leader. Returns `None` if `former`
/// is the leader again after every attempt.
///
/// This can happen because a call that times out is retried. The retry makes the new leader step
/// down, possibly in favour of the former one.
async fn transfer_away(
    former: Option<NodeId>,
    transfer: impl AsyncFn() -> Result<NodeId, Failure>,
) -> Result<Option<NodeId>, Failure> {
    for _ in 0..TRANSFER_ATTEMPTS {
        let leader = transfer().await?;
        if Some(leader) != former {
            return Ok(Some(leader));
        }
    }
    Ok(None)
}

impl Admin<'_> {
    pub(super) async fn transfer_leadership(
        &self,
        choice: GroupChoice,
        to: Option<&String>,
    ) -> Result<(), Failure> {
        let view = self.view().await?;
        let shard = choice.shard();
        let group = group_of(&view, shard)?;

        let to = match to {
            Some(text) => Some(node_of(&view, text)?.id),
            None => None,
        };

        let former = match to {
            Some(_) => None,
            None => self
                .reports(&view)
                .await
                .get(&group)
                .map(|report| report.leader),
        };

        let what = format!(
            "could not transfer the leadership of {}",
            group_name(&view, group)
        );

        let message = TransferGroup { shard, to };
        let transfer = async || {
            let Transferred { leader } = self
                .cluster
                .send(shard, calls::TRANSFER_GROUP, &message)
                .await
                .or_fail(&what)?;
            Ok(leader)
        };

        let leader = transfer_away(former, transfer).await?.ok_or_else(|| {
            Failure::new(
                FailureKind::Refused,
                &what,
                "it came back to the same node each time",
                "name the next leader with `bailiwick operator transfer --to NODE`",
            )
        })?;
        self.output.fields(&[
            ("group", group_name(&view, group)),
            ("leader", name_of(&view, leader)),
        ]);

        Ok(())
    }

    pub(super) async fn raft(&self, verb: &RaftVerb) -> Result<(), Failure> {
        match verb {
            RaftVerb::ListPeers {
                jurisdiction,
                partition,
            } => self.list_peers(*jurisdiction, *partition).await,
            RaftVerb::Promote {
                node,
                group,
                instead_of,
                confirm,
            } => {
                let view = self.view().await?;
                let group = group_of(&view, group.shard())?;
                let add = node_of(&view, node)?.id;

                let remove = match instead_of {
                    Some(text) => node_of(&view, text)?.id,
                    None => most_loaded(&view, group).ok_or_else(|| no_candidate(&view, group))?,
                };
                self.replace_voter(&view, group, remove, add, *confirm)
                    .await
            }
            RaftVerb::Demote {
                node,
                group,
                in_favour_of,
                confirm,
            } => {
                let view = self.view().await?;
                let group = group_of(&view, group.shard())?;
                let remove = node_of(&view, node)?.id;

                let add = match in_favour_of {
                    Some(text) => node_of(&view, text)?.id,
                    None => least_loaded(&view, group).ok_or_else(|| no_candidate(&view, group))?,
                };
                self.replace_voter(&view, group, remove, add, *confirm)
                    .await
            }
        }
    }

    async fn replace_voter(
        &self,
        view: &ClusterView,
        group: GroupId,
        remove: NodeId,
        add: NodeId,
        confirm: ConfirmOptions,
    ) -> Result<(), Failure> {
        let come = name_of(view, add);
        let go = name_of(view, remove);
        let group_name = group_name(view, group);
        let consequences = [format!(
            "{come} gets a replica of {group_name} and votes once it has caught up; then {go} \
             stops voting there, and its replica is deleted."
        )];
        if !self.confirm(confirm, &consequences)? {
            return Ok(());
        }

        let body = DirectoryCommandBody::ReplaceVoter { group, remove, add };
        let what = format!("could not change the voters of {group_name}");
        self.change(&what, body).await?;
        self.output.fields(&[
            ("group", group_name),
            ("comes", come),
            ("goes", go),
            ("state", "on its way".to_owned()),
        ]);

        Ok(())
    }

    async fn list_peers(
        &self,
        jurisdiction: Option<Jurisdiction>,
        partition: Option<u16>,
    ) -> Result<(), Failure> {
        let view = self.view().await?;
        let only = selected_groups(&view, jurisdiction, partition)?;
        let reports = self.reports(&view).await;
        let mut rows = Vec::new();

        let is_shown = |group: GroupId| only.as_ref().is_none_or(|groups| groups.contains(&group));
        for report in reports.values().filter(|report| is_shown(report.group)) {
            let wanted = |node: NodeId| match report.group {
                GroupId::DIRECTORY => view.directory_voters.contains(&node),
                id => view
                    .groups
                    .iter()
                    .any(|group| group.id == id && group.voters.contains(&node)),
            };

            rows.extend(report.members.iter().map(|member| PeerRow {
                group: group_name(&view, report.group),
                node: member.node.0,
                name: name_of(&view, member.node),
                role: match member.voter {
                    _ if member.node == report.leader => "leader",
                    true => "voter",
                    false => "learner",
                },
                wanted: wanted(member.node),
                trailing: member.trailing,
                last_contact_ms: member.silent_ms,
            }));
        }

        self.output.list(
            &rows,
            &[
                ("group", |row| row.group.clone()),
                ("node", |row| row.node.to_string()),
                ("name", |row| row.name.clone()),
                ("role", |row| row.role.to_owned()),
                ("wanted voter", |row| yes_or_no(row.wanted)),
                ("trailing", |row| listed(row.trailing, "-")),
                ("last contact", |row| seconds(row.last_contact_ms)),
            ],
        );

        for group in view
            .groups
            .iter()
            .filter(|group| is_shown(group.id) && !reports.contains_key(&group.id))
        {
            self.output.say(&format!("{}: no leader", group.shard));
        }

        Ok(())
    }

    pub(super) async fn autopilot(&self, verb: &AutopilotVerb) -> Result<(), Failure> {
        let view = self.view().await?;
        match verb {
            AutopilotVerb::State => self.show_health(&view).await,
            AutopilotVerb::Config(options) => self.configure(&view.autopilot, options).await,
        }
    }

    async fn configure(
        &self,
        known: &Autopilot,
        options: &AutopilotOptions,
    ) -> Result<(), Failure> {
        let changed = merge_settings(known, options);
        if changed != *known {
            if !self.confirm(options.confirm, &describe_changes(known, &changed))? {
                return Ok(());
            }

            let what = "could not change the autopilot's settings";

            // All settings are written together, so a concurrent change by another operator would
            // be lost.
            if self.view().await?.autopilot != *known {
                return Err(Failure::refused(
                    what,
                    "somebody else changed them in the meantime",
                    "check them with `operator autopilot config`, then run it again",
                ));
            }

            let body = DirectoryCommandBody::ConfigureAutopilot(changed);
            self.change(what, body).await?;
        }

        self.output.fields(&settings(&changed));
        Ok(())
    }

    async fn show_health(&self, view: &ClusterView) -> Result<(), Failure> {
        let reports = self.reports(view).await;
        let settings = view.autopilot;
        let rows: Vec<HealthRow> = node_rows(view, reports.get(&GroupId::DIRECTORY))
            .into_iter()
            .map(|row| {
                let heard = row
                    .last_contact_ms
                    .is_some_and(|ms| ms <= settings.last_contact_threshold_ms);
                let has_log = row
                    .trailing
                    .is_some_and(|lacks| lacks <= settings.max_trailing_logs);

                HealthRow {
                    node: row.node,
                    name: row.name,
                    state: row.state,
                    healthy: heard && has_log,
                    last_contact_ms: row.last_contact_ms,
                    trailing: row.trailing,
                    groups: row.groups.len(),
                }
            })
            .collect();
        self.output.list(
            &rows,
            &[
                ("node", |row| row.node.to_string()),
                ("name", |row| row.name.clone()),
                ("state", |row| row.state.to_owned()),
                ("healthy", |row| yes_or_no(row.healthy)),
                ("last contact", |row| seconds(row.last_contact_ms)),
                ("trailing", |row| listed(row.trailing, "-")),
                ("groups", |row| row.groups.to_string()),
            ],
        );

        Ok(())
    }
}

/// Returns the groups of a jurisdiction, or only the group of the given partition. Returns `None`,
/// which means all groups, if no jurisdiction is given.
fn selected_groups(
    view: &ClusterView,
    code: Option<Jurisdiction>,
    partition: Option<u16>,
) -> Result<Option<Vec<GroupId>>, Failure> {
    let Some(jurisdiction) = code else {
        return Ok(None);
    };

    let first = ShardId {
        jurisdiction,
        partition: partition.unwrap_or(0),
    };
    let first = group_of(view, Some(first))?;
    if partition.is_some() {
        return Ok(Some(vec![first]));
    }

    let groups = view
        .groups
        .iter()
        .filter(|group| group.shard.jurisdiction == jurisdiction)
        .map(|group| group.id)
        .collect();
    Ok(Some(groups))
}

/// Formats the autopilot settings as name-value pairs for display.
fn settings(pilot: &Autopilot) -> [(&'static str, String); 5] {
    let time = |millis: u64| seconds(Some(millis));
    [
        (
            "cleanup_dead_servers",
            pilot.cleanup_dead_servers.to_string(),
        ),
        (
            "dead_server_last_contact_threshold",
            time(pilot.dead_server_last_contact_threshold_ms),
        ),
        (
            "last_contact_threshold",
            time(pilot.last_contact_threshold_ms),
        ),
        ("max_trailing_logs", pilot.max_trailing_logs.to_string()),
        (
            "server_stabilization_time",
            time(pilot.server_stabilization_time_ms),
        ),
    ]
}

/// Describes the effect of changing the autopilot settings, for the confirmation prompt.
fn describe_changes(known: &Autopilot, changed: &Autopilot) -> Vec<String> {
    let mut lines: Vec<String> = settings(known)
        .into_iter()
        .zip(settings(changed))
        .filter(|(old, new)| old != new)
        .map(|((name, old), (_, new))| format!("{name} changes from {old} to {new};"))
        .collect();
    let silent = seconds(Some(changed.dead_server_last_contact_threshold_ms));
    lines.push(if changed.cleanup_dead_servers {
        format!("replicas on a node that is silent for {silent} move to other nodes, for good.")
    } else {
        "replicas on a lost node stay there until somebody replaces it.".to_owned()
    });
    lines
}

fn merge_settings(known: &Autopilot, options: &AutopilotOptions) -> Autopilot {
    let millis = |seconds: Option<f64>, known: u64| {
        seconds.map_or(known, |seconds| (seconds.max(0.0) * 1000.0) as u64)
    };
    Autopilot {
        cleanup_dead_servers: options
            .cleanup_dead_servers
            .unwrap_or(known.cleanup_dead_servers),
        dead_server_last_contact_threshold_ms: millis(
            options.dead_server_last_contact_threshold,
            known.dead_server_last_contact_threshold_ms,
        ),
        last_contact_threshold_ms: millis(
            options.last_contact_threshold,
            known.last_contact_threshold_ms,
        ),
        max_trailing_logs: options.max_trailing_logs.unwrap_or(known.max_trailing_logs),
        server_stabilization_time_ms: millis(
            options.server_stabilization_time,
            known.server_stabilization_time_ms,
        ),
    }
}

fn voters(view: &ClusterView, group: GroupId) -> &[NodeId] {
    match view.groups.iter().find(|known| known.id == group) {
        Some(known) => &known.voters,
        None => &view.directory_voters,
    }
}

fn most_loaded(view: &ClusterView, group: GroupId) -> Option<NodeId> {
    voters(view, group)
        .iter()
        .copied()
        .max_by_key(|node| (view.load(*node), *node))
}

/// Returns the node with the fewest groups among those that are healthy, in an allowed region, and
/// not yet voters of `group`.
fn least_loaded(view: &ClusterView, group: GroupId) -> Option<NodeId> {
    let rules = view
        .groups
        .iter()
        .find(|known| known.id == group)
        .and_then(|known| view.jurisdiction(known.shard.jurisdiction));
    view.nodes
        .iter()
        .filter(|node| {
            view.standing(node.id).is_sound()
                && !voters(view, group).contains(&node.id)
                && rules.is_none_or(|rules| rules.allowed_regions.contains(&node.region))
        })
        .map(|node| node.id)
        .min_by_key(|node| (view.load(*node), *node))
}

fn no_candidate(view: &ClusterView, group: GroupId) -> Failure {
    Failure::refused(
        format!("could not change the voters of {}", group_name(view, group)),
        "no other node may take its place",
        "add a node in a region that the jurisdiction allows",
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_change_describes_its_effect() {
        let known = Autopilot::default();
        let hasty = Autopilot {
            dead_server_last_contact_threshold_ms: 2000,
            ..known
        };
        let said = describe_changes(&known, &hasty).join(" ");
        assert_eq!(
            said,
            "dead_server_last_contact_threshold changes from 300.0 s to 2.0 s; \
             replicas on a node that is silent for 2.0 s move to other nodes, for good."
        );
    }

    /// Returns the leader after node 2 was asked to step down, given the node that leads after each
    /// successive transfer.
    async fn leader_after(transfers: &[u64]) -> Option<NodeId> {
        let left = std::cell::RefCell::new(transfers.iter());
        let transfer = async || Ok(NodeId(*left.borrow_mut().next().expect("a transfer")));
        let leader = transfer_away(Some(NodeId(2)), transfer).await;
        leader.expect("no transfer fails")
    }

    #[tokio::test]
    async fn a_leader_that_gets_its_leadership_back_has_not_stepped_down() {
        assert_eq!(leader_after(&[1]).await, Some(NodeId(1)));
        assert_eq!(leader_after(&[2, 3]).await, Some(NodeId(3)));
        assert_eq!(leader_after(&[2, 2, 2]).await, None);
    }
}

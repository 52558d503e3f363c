//! The gate before every proposal: no command enters a log that a node of the cluster cannot apply. Each node reports
//! to the directory which commands it applies.
//!
//! The version in force comes from the directory as this node has applied it. If that is outdated, the gate lets less
//! through. Follows docs/decisions/0011-versions-of-commands.md.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::bail;
use arc_swap::ArcSwap;
use bailiwick_api::Refusal;
use bailiwick_api::cluster::{Accepted, NodeCommands, VersionsInForce};
use bailiwick_shard::directory::{
    self, ClusterView, CommandVersions, DirectoryCommand, DirectoryCommandBody,
};
use bailiwick_shard::{Command, CommandVersion};
use bailiwick_transport::Operation;
use bailiwick_types::{GroupId, Identity, Name, NodeId, RejectionCode};
use bytes::Bytes;

use crate::Vault;
use crate::proposals::propose_refusal;
use crate::queries::read_blocking;

/// A node reports what it applies within seconds of its start. Builds from before this gate never do,
/// and count as too old after this long.
const REPORT_GRACE: Duration = Duration::from_secs(10);
/// From this version on vaults tell a member of a group from those that its node was before, in logs and in messages.
const NEW_MEMBERS: CommandVersion = CommandVersion(8);

/// What this node applies, and what it knows of the others.
pub(crate) struct Versions {
    /// The newest version that this build applies.
    newest: CommandVersion,
    known: ArcSwap<KnownVersions>,
}

/// What the directory said last.
struct KnownVersions {
    in_force: CommandVersion,
    nodes: Vec<KnownNode>,
}

/// A node of the directory.
#[derive(Clone)]
struct KnownNode {
    id: NodeId,
    name: Name,
    /// The newest version that it applies, once it has said so.
    newest: Option<CommandVersion>,
    /// When this process first saw the node.
    since: Instant,
}

impl KnownNode {
    /// Whether it is certain that the node does not apply a version.
    fn is_behind(&self, needed: CommandVersion) -> bool {
        match self.newest {
            Some(newest) => newest < needed,
            None => self.since.elapsed() >= REPORT_GRACE,
        }
    }
}

/// A command that every node of the cluster can apply: the only thing that is proposed.
pub(crate) struct Applicable(Bytes);

impl Versions {
    pub(crate) fn new(newest: CommandVersion) -> Self {
        let known = ArcSwap::from_pointee(KnownVersions {
            in_force: CommandVersion::FIRST,
            nodes: Vec::new(),
        });
        Self { newest, known }
    }

    /// A shard's command, if everybody can apply it.
    pub(crate) fn admit(&self, command: &Command) -> Result<Applicable, Refusal> {
        self.check(command.body.version())?;
        applicable(command.to_bytes())
    }

    /// A command of the directory, if everybody can apply it.
    pub(super) fn admit_to_directory(
        &self,
        command: &DirectoryCommand,
    ) -> Result<Applicable, Refusal> {
        self.check(command.body.version())?;
        applicable(command.to_bytes())
    }

    /// Whether every node applies commands of this version.
    pub(crate) fn are_applied(&self, version: CommandVersion) -> bool {
        self.check(version).is_ok()
    }

    /// Refuses a call that needs this version as a node of an earlier release does, which does not know it: callers then do
    /// without. While it is not known what all nodes apply, they ask again.
    pub(crate) fn serve(&self, version: CommandVersion, missing: &str) -> Result<(), Refusal> {
        match self.check(version) {
            Err(Refusal::Rejected { .. }) => Err(Refusal::NotFound(missing.to_owned())),
            known => known,
        }
    }

    /// A number for a new member of a group; `None` while a vault of the cluster would not know it.
    pub(crate) fn draw_incarnation(&self) -> Option<u32> {
        self.are_applied(NEW_MEMBERS).then(rand::random)
    }

    /// What another node says is in force, before this one has a directory of its own.
    pub(super) fn raise_in_force(&self, in_force: CommandVersion) {
        self.known.rcu(|known| KnownVersions {
            in_force: known.in_force.max(in_force),
            nodes: known.nodes.clone(),
        });
    }

    /// A node's name, as the directory said last.
    pub(crate) fn name_of(&self, node: NodeId) -> Option<Name> {
        self.known
            .load()
            .nodes
            .iter()
            .find(|known| known.id == node)
            .map(|known| known.name.clone())
    }

    /// Takes over what the directory says.
    fn update(&self, view: &ClusterView, versions: &CommandVersions) {
        let known = self.known.load();
        let before = |id| known.nodes.iter().find(|node| node.id == id);
        let nodes = view
            .nodes
            .iter()
            .map(|node| KnownNode {
                id: node.id,
                name: node.name.clone(),
                newest: versions.of(node.id),
                since: before(node.id).map_or_else(Instant::now, |node| node.since),
            })
            .collect();
        let in_force = versions.in_force;
        self.known
            .store(Arc::new(KnownVersions { in_force, nodes }));
    }

    fn check(&self, needed: CommandVersion) -> Result<(), Refusal> {
        let known = self.known.load();
        if needed <= known.in_force.min(self.newest) {
            return Ok(());
        }
        let behind: Vec<&str> = known
            .nodes
            .iter()
            .filter(|node| node.is_behind(needed))
            .map(|node| node.name.as_str())
            .collect();
        if behind.is_empty() && needed <= self.newest {
            // Some nodes have not reported yet: the same call succeeds in a moment.
            return Err(Refusal::Unavailable);
        }
        Err(Refusal::Rejected {
            code: RejectionCode::UpgradeFirst,
            message: format!(
                "this needs command version {needed}, but version {} is in force: upgrade {} first",
                known.in_force,
                behind.join(", ")
            ),
        })
    }
}

fn applicable(
    bytes: Result<Vec<u8>, bailiwick_types::codec::CodecError>,
) -> Result<Applicable, Refusal> {
    let bytes = bytes.map_err(|error| Refusal::Malformed(error.to_string()))?;
    Ok(Applicable(bytes.into()))
}

impl Vault {
    /// Proposes to a group; the only way from this node into a log.
    pub(crate) async fn submit(
        &self,
        group: GroupId,
        command: Applicable,
    ) -> Result<Bytes, Refusal> {
        self.host
            .propose(group, command.0)
            .await
            .map_err(propose_refusal)
    }

    async fn command_versions(&self) -> Option<CommandVersions> {
        let view = self.host.read_local(GroupId::DIRECTORY).ok()?;
        read_blocking(move || directory::command_versions(&view))
            .await
            .ok()
    }

    /// Reads the version in force, and reports to the directory what this build applies. A build that is
    /// too old for the cluster stops.
    pub(crate) async fn sync_versions(&self, view: &ClusterView) {
        let Some(versions) = self.command_versions().await else {
            return;
        };
        self.versions.update(view, &versions);
        let said = versions.of(self.config.node);
        let Some(leader) = self.host.leader(GroupId::DIRECTORY) else {
            return;
        };
        if said == Some(self.versions.newest) || view.node(self.config.node).is_none() {
            return;
        }
        let message = self.own_commands();
        let noted = if leader.id == self.config.node {
            self.record_commands(message).await
        } else {
            self.ask_node(leader.id, Operation::ReportCommands, &message)
                .await
        };
        match noted {
            Ok(Accepted) => {}
            Err(Refusal::Rejected {
                code: RejectionCode::TooOld,
                message,
            }) => {
                tracing::error!(message, "stopping this node");
                self.stop.cancel();
            }
            Err(refusal) => {
                tracing::debug!(%refusal, "this build is not registered in the directory yet")
            }
        }
    }

    /// What this node says of itself.
    pub(super) fn own_commands(&self) -> NodeCommands {
        NodeCommands {
            node: self.config.node,
            newest: self.versions.newest.0,
        }
    }

    async fn record_commands(&self, message: NodeCommands) -> Result<Accepted, Refusal> {
        let body = DirectoryCommandBody::NodeCommands {
            node: message.node,
            newest: CommandVersion(message.newest),
        };
        self.propose_own_to_directory(body).await
    }

    /// Another node says which commands it applies.
    pub(crate) async fn report_commands(
        &self,
        peer: &Identity,
        message: NodeCommands,
    ) -> Result<Accepted, Refusal> {
        self.check_is_node(peer, message.node)?;
        self.record_commands(message).await
    }

    /// Refuses to start a build that is too old for what this node's own directory says.
    ///
    /// # Errors
    /// When it is.
    pub(crate) async fn check_build(&self) -> anyhow::Result<()> {
        let in_force = self.command_versions().await.map(|known| known.in_force);
        match in_force {
            Some(in_force) if in_force > self.versions.newest => bail!(
                "this build applies commands up to version {}, but version {in_force} is in force in the \
                 cluster: start a newer build",
                self.versions.newest
            ),
            _ => Ok(()),
        }
    }

    /// What is in force, as this node has it.
    pub(crate) async fn read_versions(&self) -> Result<VersionsInForce, Refusal> {
        let view = self.local_directory().ok_or(Refusal::Unavailable)?;
        let versions = self.command_versions().await.ok_or(Refusal::Store)?;
        let nodes = view
            .nodes
            .into_iter()
            .map(|node| (node.name, versions.of(node.id).map(|newest| newest.0)))
            .collect();
        Ok(VersionsInForce {
            commands: versions.in_force.0,
            nodes,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Nobody proposes what a node of the cluster cannot apply, and the refusal names that node.
    #[test]
    fn a_newer_command_waits_for_the_last_old_node() {
        let newer = CommandVersion(CommandVersion::NEWEST.0 + 1);
        let versions = Versions::new(newer);
        let know = |in_force, second| {
            let node = |id, newest| {
                let name = format!("vault-{id}").parse().expect("a name");
                let (id, since) = (NodeId(id), Instant::now());
                KnownNode {
                    id,
                    name,
                    newest,
                    since,
                }
            };
            let nodes = vec![node(1, Some(newer)), node(2, second)];
            let known = KnownVersions { in_force, nodes };
            versions.known.store(Arc::new(known));
        };
        know(CommandVersion::NEWEST, Some(CommandVersion::NEWEST));
        assert_eq!(versions.check(CommandVersion::NEWEST), Ok(()));
        let Err(Refusal::Rejected { code, message }) = versions.check(newer) else {
            panic!("a newer command is refused");
        };
        assert_eq!(code, RejectionCode::UpgradeFirst);
        assert!(message.ends_with("upgrade vault-2 first"), "{message}");
        let unknown = Refusal::NotFound("that".to_owned());
        assert_eq!(versions.serve(newer, "that"), Err(unknown));
        know(newer, Some(newer));
        assert_eq!(versions.check(newer), Ok(()));
        know(CommandVersion::NEWEST, None);
        assert_eq!(
            versions.check(newer),
            Err(Refusal::Unavailable),
            "a node that has just begun may be asked again"
        );
        assert_eq!(versions.serve(newer, "that"), Err(Refusal::Unavailable));
    }
}

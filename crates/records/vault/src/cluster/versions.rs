//! Checks every command before it is proposed, so that no Raft log gets a command that some vault
//! cannot apply. Each vault reports to the directory the newest command version that it supports.
//! Clients are served only once the version of release 1.7.0 is in force. Older data starts at an
//! older version, which rises when every vault has reported a newer one.
//!
//! The version in force is read from this vault's own replica of the directory. If that is out of
//! date, the check is only stricter. See docs/decisions/0011-versions-of-commands.md.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::bail;
use arc_swap::ArcSwap;
use bailiwick_api::Refusal;
use bailiwick_api::cluster::{Accepted, NodeCommands, VersionsInForce};
use bailiwick_client::calls;
use bailiwick_shard::directory::{self, CommandVersions, DirectoryCommand, DirectoryCommandBody};
use bailiwick_shard::{Command, CommandVersion, Feature};
use bailiwick_topology::ClusterView;
use bailiwick_transport::Procedure;
use bailiwick_types::{GroupId, Identity, Name, NodeId, PeerRole, RejectionCode};
use bytes::Bytes;

use crate::Vault;
use crate::proposals::propose_refusal;
use crate::queries::read_blocking;

/// How long a vault may take to report its command version before it counts as too old.
const REPORT_GRACE: Duration = Duration::from_secs(10);

/// The command versions that this vault and the other vaults support.
pub(crate) struct Versions {
    /// The newest version that this build applies.
    newest: CommandVersion,
    known: ArcSwap<KnownVersions>,
}

/// The command versions as last read from the directory.
struct KnownVersions {
    in_force: CommandVersion,
    nodes: Vec<KnownNode>,
}

/// A vault in the directory, with the command version that it supports.
#[derive(Clone)]
struct KnownNode {
    id: NodeId,
    name: Name,
    /// The newest version that the vault supports, or `None` until it has reported one.
    newest: Option<CommandVersion>,
    /// The time at which this process first saw the vault in the directory.
    since: Instant,
}

impl KnownNode {
    /// Returns whether the vault is known not to support the version `needed`.
    fn is_behind(&self, needed: CommandVersion) -> bool {
        match self.newest {
            Some(newest) => newest < needed,
            None => self.since.elapsed() >= REPORT_GRACE,
        }
    }
}

/// An encoded command that every vault in the cluster can apply. Only such commands can be
/// proposed.
pub(crate) struct AdmittedCommand(Bytes);

impl Versions {
    pub(crate) fn new(newest: CommandVersion) -> Self {
        let known = ArcSwap::from_pointee(KnownVersions {
            in_force: CommandVersion::FIRST,
            nodes: Vec::new(),
        });
        Self { newest, known }
    }

    /// Encodes a shard's command, after checking that every vault can apply it.
    pub(crate) fn admit(&self, command: &Command) -> Result<AdmittedCommand, Refusal> {
        self.check(command.body.version())?;
        admitted_command(command.to_bytes())
    }

    /// Encodes a directory command, after checking that every vault can apply it.
    pub(super) fn admit_to_directory(
        &self,
        command: &DirectoryCommand,
    ) -> Result<AdmittedCommand, Refusal> {
        self.check(command.body.version())?;
        admitted_command(command.to_bytes())
    }

    /// Returns whether every vault can apply commands of this version.
    pub(crate) fn all_vaults_support(&self, version: CommandVersion) -> bool {
        self.check(version).is_ok()
    }

    /// Returns the newest version that groups may adopt.
    pub(crate) fn in_force(&self) -> CommandVersion {
        self.known.load().in_force.min(self.newest)
    }

    /// Checks that [`CommandVersion::OLDEST_SERVED`] is in force. After a full stop, the directory
    /// still has the vaults' old versions for a moment, so the refusal is transient at first.
    pub(crate) fn check_upgraded(&self) -> Result<(), Refusal> {
        let is_new = |node: &KnownNode| node.since.elapsed() < REPORT_GRACE;
        match self.check(CommandVersion::OLDEST_SERVED) {
            Err(_) if self.known.load().nodes.iter().any(is_new) => Err(Refusal::Unavailable),
            checked => checked,
        }
    }

    /// Checks that a peer's call may be served. Vaults, operators and auditors always are, so that
    /// they can finish an upgrade, and so are the calls that concern no group's data.
    pub(crate) fn check_caller(&self, role: PeerRole, procedure: Procedure) -> Result<(), Refusal> {
        let is_about_cluster = matches!(
            procedure,
            Procedure::Directory
                | Procedure::ReadClock
                | Procedure::ReadVersions
                | Procedure::ReportHealth
                | Procedure::ReadRefusingGroups
                | Procedure::NameVoters
                | Procedure::ListApprovers
                | Procedure::PublishBundle
                | Procedure::ListBundles
                | Procedure::ReadBundlePart
        );
        match role {
            _ if is_about_cluster => Ok(()),
            PeerRole::Vault | PeerRole::Operator | PeerRole::Auditor => Ok(()),
            // An approver gives up a message that is refused for good.
            PeerRole::ApproverWorkflow | PeerRole::ApproverLegalReview => {
                self.check_upgraded().map_err(|_| Refusal::Unavailable)
            }
            _ => self.check_upgraded(),
        }
    }

    /// Generates a random number that tells a group's new replica apart from earlier replicas on
    /// the same vault. Returns `None` while some vault does not support such numbers.
    pub(crate) fn draw_incarnation(&self) -> Option<u32> {
        self.all_vaults_support(Feature::MemberIds.version())
            .then(bailiwick_random::number)
    }

    /// Raises the command version that this vault assumes for the cluster to the one that another
    /// vault reports. This is used before the vault has its own replica of the directory.
    pub(super) fn raise_in_force(&self, in_force: CommandVersion) {
        self.known.rcu(|known| KnownVersions {
            in_force: known.in_force.max(in_force),
            nodes: known.nodes.clone(),
        });
    }

    /// Returns whether the directory still lists a newer build than this one for `node`. The
    /// groups' logs may then have commands that this build would wrongly reject.
    pub(crate) fn is_downgraded(&self, node: NodeId) -> bool {
        let known = self.known.load();
        known
            .nodes
            .iter()
            .any(|member| member.id == node && member.newest > Some(self.newest))
    }

    /// Returns a vault's name, as last read from the directory.
    pub(crate) fn name_of(&self, node: NodeId) -> Option<Name> {
        self.known
            .load()
            .nodes
            .iter()
            .find(|known| known.id == node)
            .map(|known| known.name.clone())
    }

    /// Replaces the known versions with those in the directory.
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

    /// Checks that every vault can apply commands of this version, and names those that cannot.
    pub(crate) fn check(&self, needed: CommandVersion) -> Result<(), Refusal> {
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

fn admitted_command(
    bytes: Result<Vec<u8>, bailiwick_types::codec::CodecError>,
) -> Result<AdmittedCommand, Refusal> {
    let bytes = bytes.map_err(|error| Refusal::Malformed(error.to_string()))?;
    Ok(AdmittedCommand(bytes.into()))
}

impl Vault {
    /// Proposes a command to a group. This is the only way in which this vault adds a command to a
    /// Raft log.
    pub(crate) async fn submit(
        &self,
        group: GroupId,
        command: AdmittedCommand,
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

    /// Reads the version in force, and reports this build's version to the directory. Stops the
    /// vault if the build is too old for the cluster.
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
            self.ask_node(leader.id, calls::REPORT_COMMANDS, &message)
                .await
        };

        match noted {
            Ok(Accepted) => {}
            Err(Refusal::Rejected {
                code: RejectionCode::TooOld,
                message,
            }) => self.fail(anyhow::Error::msg(message)),
            Err(refusal) => {
                tracing::debug!(%refusal, "this build is not registered in the directory yet")
            }
        }
    }

    /// Returns the message that reports this vault's newest command version.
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

    /// Handles another vault's report of the newest command version that it supports.
    pub(crate) async fn report_commands(
        &self,
        peer: &Identity,
        message: NodeCommands,
    ) -> Result<Accepted, Refusal> {
        self.check_is_node(peer, message.node)?;
        self.record_commands(message).await
    }

    /// Checks at startup that this build supports the version in force in this vault's replica of
    /// the directory.
    ///
    /// # Errors
    /// Fails if the build is too old.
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

    /// Returns the version in force and each vault's version, from this vault's replica of the
    /// directory.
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

    /// A command that some vault cannot apply is not proposed, and the refusal names that vault.
    #[test]
    fn a_newer_command_waits_for_the_last_old_node() {
        let newer = CommandVersion(CommandVersion::NEWEST.0 + 1);
        let versions = Versions::new(newer);
        let know = |in_force, second| {
            let node = |id, newest| {
                let name = format!("vault-{id}").parse().expect("a name");
                let id = NodeId(id);
                let since = Instant::now();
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

        know(newer, Some(newer));
        assert_eq!(versions.check(newer), Ok(()));
        know(CommandVersion::NEWEST, None);
        assert_eq!(
            versions.check(newer),
            Err(Refusal::Unavailable),
            "a node that has just begun may be asked again"
        );
    }

    /// Returns the versions of a cluster whose only other vault was first seen `age` ago.
    fn beside(other: CommandVersion, age: Duration) -> Versions {
        let node = KnownNode {
            id: NodeId(2),
            name: "vault-2".parse().expect("a name"),
            newest: Some(other),
            since: Instant::now().checked_sub(age).expect("a past time"),
        };
        let versions = Versions::new(CommandVersion::NEWEST);
        versions.known.store(Arc::new(KnownVersions {
            in_force: other,
            nodes: vec![node],
        }));
        versions
    }

    #[test]
    fn clients_are_served_once_the_version_of_the_last_release_is_in_force() {
        let thefts = |versions: &Versions, role| versions.check_caller(role, Procedure::ReadThefts);
        let rolling = beside(CommandVersion::OLDEST_SERVED, REPORT_GRACE);
        assert_eq!(thefts(&rolling, PeerRole::Recipient), Ok(()));
        assert_eq!(rolling.in_force(), CommandVersion::OLDEST_SERVED);

        let older = CommandVersion(CommandVersion::OLDEST_SERVED.0 - 1);
        let starting = beside(older, Duration::ZERO);
        assert_eq!(
            thefts(&starting, PeerRole::Recipient),
            Err(Refusal::Unavailable)
        );

        let mixed = beside(older, REPORT_GRACE);
        for role in [PeerRole::Edge, PeerRole::Intake, PeerRole::Recipient] {
            let Err(Refusal::Rejected { code, message }) = thefts(&mixed, role) else {
                panic!("{role} is served");
            };
            assert_eq!(code, RejectionCode::UpgradeFirst);
            assert!(message.ends_with("upgrade vault-2 first"), "{message}");
            assert_eq!(mixed.check_caller(role, Procedure::Directory), Ok(()));
        }
        assert_eq!(
            thefts(&mixed, PeerRole::ApproverWorkflow),
            Err(Refusal::Unavailable)
        );
        assert_eq!(
            mixed.check_caller(PeerRole::Operator, Procedure::ChangeDirectory),
            Ok(())
        );
    }
}

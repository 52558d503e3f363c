//! Reads the directory of vaults, jurisdictions and groups, and handles the operator's calls that
//! change it.

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::{
    Accepted, ClusterDescription, CreateJurisdiction, GroupDescription, Initialise,
};
use bailiwick_daemon::config::is_for_production;
use bailiwick_service::calls::READ_DIRECTORY;
use bailiwick_shard::directory::{self, DirectoryCommand, DirectoryCommandBody, DirectoryOutcome};
use bailiwick_topology::{ClusterView, GroupEntry};
use bailiwick_types::{CommandKey, GroupId, Name, NodeId, RejectionCode};

use crate::Vault;

use crate::proposals::{CallContext, directory_rejection};
use crate::queries::{read_blocking, read_inline, read_refusal};

/// The timeout for an answer from the directory's leader.
const READ_DEADLINE: Duration = Duration::from_secs(3);
/// How many times a read follows a `NotLeader` answer.
const MAX_REDIRECTIONS: usize = 3;

impl Vault {
    pub(crate) async fn initialise(
        &self,
        call: &CallContext<'_>,
        message: Initialise,
    ) -> Result<Accepted, Refusal> {
        if self.config.backup.is_none() && is_for_production(&self.config.trust_domain) {
            return Err(Refusal::Rejected {
                code: RejectionCode::Placement,
                message: format!(
                    "a new cluster needs a backup, and {} has no [backup]: add one to every \
                     vault, and restart them; a folder is enough",
                    self.config.name
                ),
            });
        }

        let body = DirectoryCommandBody::Initialise {
            cluster: message.cluster,
            trust_domain: self.config.trust_domain.clone(),
            nodes: message.nodes,
        };
        self.propose_to_directory(call, body).await
    }

    pub(crate) async fn create_jurisdiction(
        &self,
        call: &CallContext<'_>,
        message: CreateJurisdiction,
    ) -> Result<Accepted, Refusal> {
        self.roster_regions
            .check_change(message.jurisdiction, &[], &message.allowed_regions)?;
        let body = directory::CreateJurisdiction {
            jurisdiction: message.jurisdiction,
            allowed_regions: message.allowed_regions,
            replicas: message.replicas,
            partitions: message.partitions,
            policy: message.policy,
        };
        self.propose_to_directory(call, DirectoryCommandBody::CreateJurisdiction(body))
            .await
            .inspect(|_| tracing::info!(by = %call.peer, jurisdiction = %message.jurisdiction, "a jurisdiction was created"))
    }

    /// Returns a group's name for log messages, such as `FR/0`, or its number if the directory no
    /// longer lists it.
    pub(crate) fn group_name(&self, id: GroupId) -> String {
        match self.directory().groups.iter().find(|group| group.id == id) {
            Some(group) => group
                .shard
                .map_or("directory".to_owned(), |shard| shard.to_string()),
            None => id.to_string(),
        }
    }

    /// Applies an operator's change to the directory. The command key makes a retry idempotent.
    pub(crate) async fn change_directory(
        &self,
        call: &CallContext<'_>,
        (_, body): (CommandKey, DirectoryCommandBody),
    ) -> Result<Accepted, Refusal> {
        if !is_operator_change(&body) {
            return Err(Refusal::Malformed(
                "operators cannot make this change".to_owned(),
            ));
        }
        if let DirectoryCommandBody::DeleteJurisdiction { jurisdiction, .. } = body {
            self.check_deletable(jurisdiction).await?;
        }
        let body = self.change_groups_first(call, body).await?;
        tracing::info!(by = %call.peer, change = ?body, "an operator is changing the directory");
        self.propose_to_directory(call, body).await
    }

    pub(super) async fn propose_to_directory(
        &self,
        call: &CallContext<'_>,
        body: DirectoryCommandBody,
    ) -> Result<Accepted, Refusal> {
        self.enter_in_directory(call.key(), &call.peer.id, body)
            .await
    }

    /// Proposes a change to the directory in this vault's own name. The directory's leader uses
    /// this to record its observations.
    pub(crate) async fn propose_own_to_directory(
        &self,
        body: DirectoryCommandBody,
    ) -> Result<Accepted, Refusal> {
        let key = CommandKey(bailiwick_random::bytes());
        self.enter_in_directory(key, self.name(), body).await
    }

    async fn enter_in_directory(
        &self,
        key: CommandKey,
        by: &Name,
        body: DirectoryCommandBody,
    ) -> Result<Accepted, Refusal> {
        let by = by.clone();
        let command = DirectoryCommand { key, by, body };
        let command = self.versions.admit_to_directory(&command)?;
        let outcome = self.submit(GroupId::DIRECTORY, command).await?;
        match DirectoryOutcome::from_bytes(&outcome) {
            Ok(DirectoryOutcome::Rejected(rejection)) => Err(directory_rejection(&rejection)),
            Ok(_) => Ok(Accepted),
            Err(_) => Err(Refusal::Store),
        }
    }

    /// Describes the cluster as this vault knows it. Only the leaders of groups that this vault
    /// hosts are known.
    pub(crate) fn directory(&self) -> ClusterDescription {
        let answered_by = self.config.node;
        let Some(view) = self.local_directory() else {
            return ClusterDescription {
                cluster: None,
                version: 0,
                answered_by,
                nodes: self.seeds(),
                groups: Vec::new(),
            };
        };

        let group = |id, shard, voters| GroupDescription {
            id,
            shard,
            voters,
            leader: self.host.leader(id).map(|leader| leader.id),
        };
        let mut groups = vec![group(GroupId::DIRECTORY, None, view.directory_voters)];

        for entry in &view.groups {
            groups.push(group(entry.id, Some(entry.shard), answering_nodes(entry)));
        }

        ClusterDescription {
            cluster: Some(view.cluster),
            version: view.version,
            answered_by,
            nodes: view.nodes,
            groups,
        }
    }

    /// Returns the directory from this vault's own replica, which may be out of date.
    pub(crate) fn local_directory(&self) -> Option<ClusterView> {
        let view = self.host.read_local(GroupId::DIRECTORY).ok()?;
        read_inline(|| directory::description(&view)).ok().flatten()
    }

    /// Fetches the current directory from its leader. It follows redirects, because a vault that
    /// was offline may ask a former leader first.
    pub(crate) async fn current_directory(&self) -> Option<ClusterView> {
        let mut leader = self.host.leader(GroupId::DIRECTORY)?.id;
        for _ in 0..=MAX_REDIRECTIONS {
            if leader == self.config.node {
                return self.linearizable_directory().await.ok();
            }

            match self
                .ask_node_within(leader, READ_DIRECTORY, &(), READ_DEADLINE)
                .await?
            {
                Err(Refusal::NotLeader {
                    leader: Some((next, _)),
                }) => leader = next,
                view => return view.ok(),
            }
        }

        None
    }

    /// Reads the directory after a quorum has confirmed that it is current. This works only on the
    /// directory's leader.
    pub(crate) async fn linearizable_directory(&self) -> Result<ClusterView, Refusal> {
        let store = self
            .host
            .read(GroupId::DIRECTORY)
            .await
            .map_err(read_refusal)?;
        read_blocking(move || directory::description(&store))
            .await?
            .ok_or_else(|| Refusal::NotFound("the cluster".to_owned()))
    }
}

/// Returns whether an operator may send this command. Observations about vaults and groups are
/// recorded only by the directory's leader.
fn is_operator_change(body: &DirectoryCommandBody) -> bool {
    use DirectoryCommandBody as B;

    match body {
        B::AddNode { .. }
        | B::ChangeAddress { .. }
        | B::RemoveNode { .. }
        | B::ReplaceVoter { .. }
        | B::DrainNode { .. }
        | B::ChangeJurisdiction(_)
        | B::AddGroups { .. }
        | B::RetireJurisdiction { .. }
        | B::DeleteJurisdiction { .. }
        | B::ConfigureAutopilot(_) => true,
        B::Initialise { .. }
        | B::CreateJurisdiction(_)
        | B::BeginNode { .. }
        | B::NodeContact { .. }
        | B::GroupMembers { .. }
        | B::NodeCommands { .. }
        | B::PlaceAnew { .. } => false,
    }
}

/// Returns the vaults to ask about a group: its intended voters that already have a replica, or
/// else its current members.
fn answering_nodes(group: &GroupEntry) -> Vec<NodeId> {
    let here = |node: &&NodeId| group.members.contains(node);
    let there: Vec<NodeId> = group.voters.iter().filter(here).copied().collect();
    match (there.is_empty(), group.members.is_empty()) {
        (false, _) => there,
        (true, false) => group.members.clone(),
        (true, true) => group.voters.clone(),
    }
}

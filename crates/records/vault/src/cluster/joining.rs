//! Lets a vault join the cluster, but only with the disk under which the directory has registered
//! it.
//!
//! A voter that has forgotten its votes could help to elect two leaders. A vault with an empty disk
//! therefore takes part in nothing until the directory has registered that disk. A wiped disk
//! counts as a new disk, and is refused under the old node number. In a cluster that is not
//! initialised yet, there are no votes to forget.

use std::time::Duration;

use anyhow::bail;
use bailiwick_api::Refusal;
use bailiwick_api::cluster::{Accepted, VersionsInForce};
use bailiwick_api::placement::BeginNode;
use bailiwick_client::calls;
use bailiwick_shard::CommandVersion;
use bailiwick_shard::directory::DirectoryCommandBody;
use bailiwick_topology::DiskId;
use bailiwick_types::{GroupId, Identity, NodeId, RejectionCode};

use crate::Vault;
use crate::proposals::{CallContext, refuse_unless};

/// The delay before asking all the other vaults again.
const ASK_PERIOD: Duration = Duration::from_millis(200);
/// How often a vault that is waiting to join logs the reason.
const REPORT_PERIOD: Duration = Duration::from_secs(10);

/// Another vault's answer to a request to join.
enum JoinAnswer {
    Registered,
    NoCluster,
    /// This vault must not join the cluster.
    Refused(anyhow::Error),
    Other(String),
}

impl Vault {
    /// Waits until this vault may start its groups. Returns `true` if it joins an existing cluster,
    /// and `false` if there is no cluster yet.
    ///
    /// # Errors
    /// Fails if the directory has registered a different disk for this vault.
    pub(crate) async fn wait_to_join(&self) -> anyhow::Result<bool> {
        if !self.host.is_blank(GroupId::DIRECTORY) {
            return Ok(true);
        }

        let others: Vec<NodeId> = self
            .config
            .seeds
            .iter()
            .map(|seed| seed.id)
            .filter(|id| *id != self.config.node)
            .collect();

        let mut told: Option<tokio::time::Instant> = None;
        loop {
            let mut blank = 0;
            let mut waits = Vec::new();
            for other in &others {
                match self.ask_to_join(*other).await {
                    JoinAnswer::Registered => return Ok(true),
                    JoinAnswer::Refused(reason) => return Err(reason),
                    JoinAnswer::NoCluster => blank += 1,
                    JoinAnswer::Other(reason) => waits.push(format!("node {other}: {reason}")),
                }
            }

            // If more than half of the other vaults know of no cluster, there is none.
            // A vault that has lost its log knows better.
            if (blank * 2 > others.len() && !self.host.has_damaged_log()) || others.is_empty() {
                return Ok(false);
            }
            if told.is_none_or(|told| told.elapsed() >= REPORT_PERIOD) {
                let waits = waits.join("; ");
                tracing::info!(waits, "the data folder is new: waiting to join the cluster");
                told = Some(tokio::time::Instant::now());
            }

            tokio::select! {
                () = tokio::time::sleep(ASK_PERIOD) => {}
                () = self.stop.cancelled() => bail!("stopped before this node had joined the cluster"),
            }
        }
    }

    async fn ask_to_join(&self, other: NodeId) -> JoinAnswer {
        let node = self.config.node;
        let message = match self.disk.id() {
            Ok(disk) => BeginNode { node, disk },
            Err(error) => return JoinAnswer::Refused(error),
        };

        let mut asked = other;
        let mut answer = self.ask_node(asked, calls::BEGIN_NODE, &message).await;
        if let Err(Refusal::NotLeader { leader }) = &answer
            && let Some((id, _)) = leader
            && *id != other
        {
            // The directory's leader may not be in this vault's configuration, so learn its address
            // first.
            asked = *id;
            self.learn_peers_from(other).await;
            answer = self.ask_node(asked, calls::BEGIN_NODE, &message).await;
        }

        match answer {
            Ok(Accepted) => self.report_build(asked).await,
            Err(Refusal::Rejected {
                code: RejectionCode::OtherDisk,
                ..
            }) => JoinAnswer::Refused(self.disk.other_disk_error()),
            Err(Refusal::Rejected { code, .. })
                if code == RejectionCode::NoCluster && asked == other =>
            {
                JoinAnswer::NoCluster
            }
            Err(refusal) => JoinAnswer::Other(refusal.to_string()),
        }
    }

    /// Tells the directory's leader which command version this build supports, before this vault
    /// receives any command.
    async fn report_build(&self, leader: NodeId) -> JoinAnswer {
        let message = self.own_commands();
        match self
            .ask_node(leader, calls::REPORT_COMMANDS, &message)
            .await
        {
            Err(Refusal::Rejected {
                code: RejectionCode::TooOld,
                message,
            }) => JoinAnswer::Refused(anyhow::Error::msg(message)),
            // Other failures are harmless, because the version is reported again while the vault
            // runs.
            _ => {
                // The version in force determines the member number under which this vault joins
                // the directory's group.
                if let Ok(VersionsInForce { commands, .. }) =
                    self.ask_node(leader, calls::READ_VERSIONS, &()).await
                {
                    self.versions.raise_in_force(CommandVersion(commands));
                }

                JoinAnswer::Registered
            }
        }
    }

    /// Registers this vault's disk in the directory, once the directory has a leader. Stops the
    /// process if a different disk is registered.
    pub(crate) async fn register_disk(&self, known: Option<DiskId>) {
        let confirmed = known.map_or(Ok(()), |known| self.disk.confirm(known));
        let disk = match confirmed.and_then(|()| self.disk.id()) {
            Ok(disk) => disk,
            Err(error) => return self.fail(error),
        };

        let (None, Some(leader)) = (known, self.host.leader(GroupId::DIRECTORY)) else {
            return;
        };

        let node = self.config.node;
        let noted: Result<Accepted, Refusal> = if leader.id == node {
            let body = DirectoryCommandBody::BeginNode { node, disk };
            self.propose_own_to_directory(body).await
        } else {
            let message = BeginNode { node, disk };
            self.ask_node(leader.id, calls::BEGIN_NODE, &message).await
        };
        if let Err(refusal) = noted {
            tracing::debug!(%refusal, "this node's disk is not registered in the directory yet");
        }
    }

    /// Handles another vault's request to join, by registering its disk in the directory.
    pub(crate) async fn begin_node(
        &self,
        call: &CallContext<'_>,
        message: BeginNode,
    ) -> Result<Accepted, Refusal> {
        self.check_is_node(call.peer, message.node)?;
        if self.host.group_report(GroupId::DIRECTORY).is_none() {
            // Until this vault has opened a sound replica of the directory, it cannot tell whether
            // a cluster exists.
            let opens = !self.runs(GroupId::DIRECTORY) && !self.host.is_blank(GroupId::DIRECTORY);
            if opens || self.host.has_damaged_log() || self.host.is_damaged(GroupId::DIRECTORY) {
                return Err(Refusal::Unavailable);
            }

            let is_initialised = self.local_directory().is_some();
            refuse_unless(is_initialised, RejectionCode::NoCluster, || {
                "the cluster is not initialised".to_owned()
            })?;
        }

        let BeginNode { node, disk } = message;
        let body = DirectoryCommandBody::BeginNode { node, disk };
        self.propose_to_directory(call, body).await
    }

    pub(super) fn check_is_node(&self, peer: &Identity, node: NodeId) -> Result<(), Refusal> {
        if self.host.peer_of(peer) == Some(node) {
            return Ok(());
        }
        Err(Refusal::NotFound(format!(
            "a directory entry for {} as node {node}",
            peer.id
        )))
    }
}

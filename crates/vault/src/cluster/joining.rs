//! How a node joins the cluster: with the disk by which the directory knows it, or not at all.
//!
//! A voter that has forgotten its votes could help to elect two leaders. So a node with an empty disk takes part in
//! nothing until the directory has registered its disk; a wiped disk counts as another disk and is refused under the
//! old id. In a cluster that is not initialised there are no votes to forget.

use std::path::Path;
use std::time::Duration;

use anyhow::bail;
use bailiwick_api::Refusal;
use bailiwick_api::cluster::{Accepted, VersionsInForce};
use bailiwick_api::placement::BeginNode;
use bailiwick_service::files;
use bailiwick_shard::CommandVersion;
use bailiwick_shard::directory::{DirectoryCommandBody, DiskId};
use bailiwick_transport::Operation;
use bailiwick_types::{Digest, GroupId, Identity, NodeId, RejectionCode};

use crate::Vault;
use crate::proposals::{CallContext, refuse_unless};

/// The file of a node's disk id.
pub(crate) const DISK_FILE: &str = "disk.id";
/// Pause before all are asked again.
const ASK_PERIOD: Duration = Duration::from_millis(200);
/// How often a waiting node logs what it waits for.
const REPORT_PERIOD: Duration = Duration::from_secs(10);

/// Another node's answer to a node that wants to join.
enum JoinAnswer {
    Registered,
    NoCluster,
    /// This node must not take part.
    Refused(anyhow::Error),
    Other(String),
}

impl Vault {
    /// Waits until this node may take part. Returns whether there is a cluster, which it then joins, or
    /// none yet.
    ///
    /// # Errors
    /// When the directory knows this node by another disk.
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
            // More than half of the others know of no cluster: then there is none.
            if blank * 2 > others.len() || others.is_empty() {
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
        let message = BeginNode {
            node: self.config.node,
            disk: self.disk,
        };
        let mut asked = other;
        let mut answer = self.ask_node(asked, Operation::BeginNode, &message).await;
        if let Err(Refusal::NotLeader { leader }) = &answer
            && let Some((id, _)) = leader
            && *id != other
        {
            // The directory is led by somebody whom the configuration may not name.
            asked = *id;
            self.learn_peers_from(other).await;
            answer = self.ask_node(asked, Operation::BeginNode, &message).await;
        }
        match answer {
            Ok(Accepted) => self.report_build(asked).await,
            Err(Refusal::Rejected {
                code: RejectionCode::OtherDisk,
                ..
            }) => JoinAnswer::Refused(disk_replaced(self.config.node)),
            Err(Refusal::Rejected { code, .. })
                if code == RejectionCode::NoCluster && asked == other =>
            {
                JoinAnswer::NoCluster
            }
            Err(refusal) => JoinAnswer::Other(refusal.to_string()),
        }
    }

    /// Tells the directory's leader which commands this build applies, before there are any to apply.
    async fn report_build(&self, leader: NodeId) -> JoinAnswer {
        let message = self.own_commands();
        match self
            .ask_node::<Accepted>(leader, Operation::ReportCommands, &message)
            .await
        {
            Err(Refusal::Rejected {
                code: RejectionCode::TooOld,
                message,
            }) => JoinAnswer::Refused(anyhow::Error::msg(message)),
            // It is reported again while the node runs.
            _ => {
                // The version in force decides under which number this node joins the directory's group.
                if let Ok(VersionsInForce { commands, .. }) =
                    self.ask_node(leader, Operation::ReadVersions, &()).await
                {
                    self.versions.raise_in_force(CommandVersion(commands));
                }
                JoinAnswer::Registered
            }
        }
    }

    /// Registers this node's disk in the directory, once that has a leader. Stops the process if the
    /// directory knows another disk.
    pub(crate) async fn register_disk(&self, known: Option<DiskId>) {
        if known.is_some_and(|known| known != self.disk) {
            let refusal = disk_replaced(self.config.node);
            tracing::error!(%refusal, "stopping this node");
            self.stop.cancel();
            return;
        }
        let (None, Some(leader)) = (known, self.host.leader(GroupId::DIRECTORY)) else {
            return;
        };
        let (node, disk) = (self.config.node, self.disk);
        let noted: Result<Accepted, Refusal> = if leader.id == node {
            let body = DirectoryCommandBody::BeginNode { node, disk };
            self.propose_own_to_directory(body).await
        } else {
            let message = BeginNode { node, disk };
            self.ask_node(leader.id, Operation::BeginNode, &message)
                .await
        };
        if let Err(refusal) = noted {
            tracing::debug!(%refusal, "this node's disk is not registered in the directory yet");
        }
    }

    /// Another node wants to join.
    pub(crate) async fn begin_node(
        &self,
        call: &CallContext<'_>,
        message: BeginNode,
    ) -> Result<Accepted, Refusal> {
        self.check_is_node(call.peer, message.node)?;
        if self.host.group_report(GroupId::DIRECTORY).is_none() {
            // Before this node has opened its directory it does not know whether there is a cluster.
            let opens = !self.runs(GroupId::DIRECTORY) && !self.host.is_blank(GroupId::DIRECTORY);
            if opens {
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

/// The id of the disk below the data folder, created when the folder is new.
///
/// # Errors
/// When the file cannot be read or written, or stands beside a log that somebody deleted.
pub(crate) fn disk_id(data: &Path, log_was_there: bool) -> anyhow::Result<DiskId> {
    let path = data.join(DISK_FILE);
    if !path.exists() {
        let id: [u8; 32] = rand::random();
        files::write_secret(&path, &id)?;
    } else if !log_was_there {
        bail!(
            "{} exists, but the write-ahead log beside it is missing, and with it this node's \
             votes: empty the data folder and have the node join under a new id with `bailiwick \
             operator replace`",
            path.display()
        );
    }
    Ok(Digest(*files::read_secret(&path)?))
}

fn disk_replaced(node: NodeId) -> anyhow::Error {
    anyhow::anyhow!(
        "the directory knows node {node} with another disk: a node whose disk was wiped has lost \
         its votes and must not return under its old id; replace it with `bailiwick operator \
         replace`"
    )
    .context("this node cannot join the cluster")
}

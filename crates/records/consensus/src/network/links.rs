//! Keeps the list of the other vaults, and sends calls and streams to them.
//!
//! In production, the `Route` to a vault is a pooled connection. Simulations supply their own
//! `Route`, which decides which messages arrive and when.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::RwLock;
use std::time::Duration;

use bailiwick_locks::{read_lock, write_lock};
use bailiwick_transport::{
    CallError, ConnectError, Connection, ExpectedPeer, Pool, Procedure, Purpose, StreamError,
    StreamReceiver, StreamSender,
};
use bailiwick_types::{GroupId, Identity, NodeId, PeerRole, Region, VaultNode};
use bytes::Bytes;
use futures::future::BoxFuture;

use crate::group::Leader;
use crate::network::regions::GroupRegions;

/// Why another node did not answer.
#[derive(Debug, thiserror::Error)]
pub(crate) enum LinkError {
    /// The directory has no address for the node.
    #[error("no known address for node {0}")]
    UnknownNode(NodeId),
    /// The node's certificate names another region than the directory does, or than the group
    /// allows.
    #[error("node {0} is outside the allowed regions")]
    Region(NodeId),
    /// Connecting to the node failed.
    #[error("cannot connect")]
    Connect(#[from] ConnectError),
    /// The call got no answer, or was refused.
    #[error("call failed: {0}")]
    Call(#[from] CallError),
    /// A stream broke.
    #[error("stream failed: {0}")]
    Stream(#[from] StreamError),
    /// No answer arrived before the deadline.
    #[error("no answer in time")]
    Timeout,
    /// This node's replica has diverged from others, so its content must not be sent.
    #[error("this replica differs from others")]
    Differs,
    /// This node's replica may have lost entries, so it must not be elected yet.
    #[error("this replica is still checking its log against the others")]
    Inquiring,
    /// The member lacks entries that it has acknowledged, and has not declared that.
    #[error("the member has not declared the loss of its entries")]
    UndeclaredLoss,
    /// Another snapshot is already being sent to the member.
    #[error("another snapshot is on its way")]
    Sending,
    /// The files were not all sent before they became too old. The next attempt sends the rest.
    #[error("some files remain to be sent")]
    Unfinished,
    /// This node has applied entries of a later leader.
    #[error("this node no longer leads")]
    Deposed,
    /// The answer could not be decoded.
    #[error("malformed answer")]
    Malformed(#[source] std::io::Error),
}

impl LinkError {
    /// Returns whether an immediate retry would be pointless.
    pub(crate) fn is_unreachable(&self) -> bool {
        match self {
            Self::UnknownNode(_)
            | Self::Region(_)
            | Self::Connect(_)
            | Self::Malformed(_)
            | Self::Differs
            | Self::Inquiring
            | Self::UndeclaredLoss
            | Self::Sending
            | Self::Deposed => true,
            Self::Call(error) | Self::Stream(StreamError::Refused(error)) => !matches!(
                error,
                CallError::Busy | CallError::NotSent | CallError::Deadline
            ),
            Self::Stream(_) | Self::Timeout | Self::Unfinished => false,
        }
    }

    /// Returns whether the connection was refused, which means that the node's process is not
    /// running.
    pub(crate) fn is_refused(&self) -> bool {
        matches!(
            self,
            Self::Connect(ConnectError::Unreachable { source, .. })
                if source.kind() == std::io::ErrorKind::ConnectionRefused
        )
    }
}

/// A transport for messages to other vaults: real connections, or a simulated network.
pub(crate) trait Route: Send + Sync + 'static {
    /// Calls an operation on the vault `to`, and returns its answer.
    fn call(
        &self,
        to: VaultNode,
        procedure: Procedure,
        payload: Bytes,
        deadline: Duration,
    ) -> BoxFuture<'_, Result<Bytes, LinkError>>;

    /// Opens a stream to the vault `to`.
    fn open(
        &self,
        to: VaultNode,
        operation: Procedure,
        header: Bytes,
        purpose: Purpose,
    ) -> BoxFuture<'_, Result<(StreamSender, StreamReceiver), LinkError>>;

    /// Connects to the vault `to`. Returns a future that resolves when the connection closes.
    fn connect(&self, to: VaultNode) -> BoxFuture<'_, Result<BoxFuture<'static, ()>, LinkError>>;
}

/// The production `Route`, which uses pooled mutual TLS connections.
struct Connections(Pool);

impl Connections {
    async fn connection(&self, to: VaultNode, purpose: Purpose) -> Result<Connection, LinkError> {
        let expected = ExpectedPeer::vault().with_id(to.name);
        let connection = self.0.connection(&to.address, &expected, purpose).await?;
        Ok(connection)
    }

    /// Works like [`Self::connection`], but also checks the region in the vault's certificate.
    async fn in_region(&self, to: VaultNode, purpose: Purpose) -> Result<Connection, LinkError> {
        let node = to.id;
        let region = to.region.clone();
        let connection = self.connection(to, purpose).await?;
        if connection.peer().region != Some(region) {
            return Err(LinkError::Region(node));
        }
        Ok(connection)
    }
}

impl Route for Connections {
    fn call(
        &self,
        to: VaultNode,
        procedure: Procedure,
        payload: Bytes,
        deadline: Duration,
    ) -> BoxFuture<'_, Result<Bytes, LinkError>> {
        Box::pin(async move {
            let connection = match procedure {
                // A new vault makes these calls while it knows the others only from its
                // configuration.
                Procedure::BeginNode
                | Procedure::Directory
                | Procedure::ReportCommands
                | Procedure::ReadVersions => self.connection(to, Purpose::Interactive).await?,
                _ => self.in_region(to, Purpose::Interactive).await?,
            };
            Ok(connection.call(procedure, payload, deadline).await?)
        })
    }

    fn open(
        &self,
        to: VaultNode,
        operation: Procedure,
        header: Bytes,
        purpose: Purpose,
    ) -> BoxFuture<'_, Result<(StreamSender, StreamReceiver), LinkError>> {
        Box::pin(async move {
            let connection = self.in_region(to, purpose).await?;
            Ok(connection.open(operation, header).await?)
        })
    }

    fn connect(&self, to: VaultNode) -> BoxFuture<'_, Result<BoxFuture<'static, ()>, LinkError>> {
        Box::pin(async move {
            let connection = self.connection(to, Purpose::Interactive).await?;
            let closed = async move { connection.closed().await };
            Ok(Box::pin(closed) as BoxFuture<'static, ()>)
        })
    }
}

/// The other vault nodes and the routes to them.
pub(crate) struct Links {
    route: Box<dyn Route>,
    peers: RwLock<BTreeMap<NodeId, VaultNode>>,
    /// The region in the certificate with which each node first called. The directory must not be
    /// able to change it between the identification of a caller and the check of its region.
    certified: RwLock<BTreeMap<NodeId, Region>>,
    regions: GroupRegions,
}

impl Links {
    pub(crate) fn new(pool: Pool) -> Self {
        Self::over(Box::new(Connections(pool)))
    }

    pub(crate) fn over(route: Box<dyn Route>) -> Self {
        Self {
            route,
            peers: RwLock::default(),
            certified: RwLock::default(),
            regions: GroupRegions::default(),
        }
    }

    pub(crate) fn regions(&self) -> &GroupRegions {
        &self.regions
    }

    /// Returns the region of a node that has called this one.
    pub(crate) fn region_of(&self, node: NodeId) -> Option<Region> {
        let certified = read_lock(&self.certified).get(&node).cloned();
        certified.or_else(|| Some(self.peer(node)?.region))
    }

    pub(crate) fn set_peers(&self, peers: Vec<VaultNode>) {
        let peers = peers.into_iter().map(|peer| (peer.id, peer)).collect();
        *write_lock(&self.peers) = peers;
    }

    /// Returns all known vault nodes, including this one.
    pub(crate) fn nodes(&self) -> BTreeSet<NodeId> {
        read_lock(&self.peers).keys().copied().collect()
    }

    fn peer(&self, node: NodeId) -> Option<VaultNode> {
        read_lock(&self.peers).get(&node).cloned()
    }

    /// Returns the id of the vault with this certificate identity. The role, name and region must
    /// all match the directory's entry.
    pub(crate) fn node_with_identity(&self, identity: &Identity) -> Option<NodeId> {
        let region = identity.region.as_ref()?;
        let node = read_lock(&self.peers)
            .values()
            .find(|peer| {
                identity.role == PeerRole::Vault
                    && identity.id == peer.name
                    && peer.region == *region
            })?
            .id;

        // The read lock must be released before the write lock is taken.
        let known = read_lock(&self.certified)
            .get(&node)
            .map(|own| own == region);
        let is_same = known.unwrap_or_else(|| {
            let mut certified = write_lock(&self.certified);
            certified.entry(node).or_insert_with(|| region.clone()) == region
        });
        is_same.then_some(node)
    }

    /// Builds a `Leader` for `node`, with its address if that is known.
    pub(crate) fn leader(&self, node: NodeId) -> Leader {
        Leader {
            id: node,
            address: self.peer(node).map(|peer| peer.address).unwrap_or_default(),
        }
    }

    fn known_peer(&self, node: NodeId) -> Result<VaultNode, LinkError> {
        self.peer(node).ok_or(LinkError::UnknownNode(node))
    }

    /// Returns a node that may have a group. The route then checks that its certificate names the
    /// same region.
    fn peer_in(&self, group: GroupId, node: NodeId) -> Result<VaultNode, LinkError> {
        let peer = self.known_peer(node)?;
        if !self.regions.admits(group, &peer.region) {
            return Err(LinkError::Region(node));
        }
        Ok(peer)
    }

    /// Connects to another node, or reuses an open connection. Returns a future that resolves when
    /// the connection closes.
    pub(crate) async fn reach(&self, to: NodeId) -> Result<BoxFuture<'static, ()>, LinkError> {
        self.route.connect(self.known_peer(to)?).await
    }

    /// Calls an operation on another node for a group, if the node is in one of that group's
    /// regions. The deadline includes the time to connect.
    pub(crate) async fn call(
        &self,
        group: GroupId,
        to: NodeId,
        procedure: Procedure,
        payload: Bytes,
        deadline: Duration,
    ) -> Result<Bytes, LinkError> {
        let to = self.peer_in(group, to)?;
        let call = self.route.call(to, procedure, payload, deadline);
        tokio::time::timeout(deadline, call)
            .await
            .map_err(|_| LinkError::Timeout)?
    }

    /// Opens a stream to another node for a group, if the node is in one of that group's regions.
    pub(crate) async fn open(
        &self,
        group: GroupId,
        to: NodeId,
        operation: Procedure,
        header: Bytes,
        purpose: Purpose,
        deadline: Duration,
    ) -> Result<(StreamSender, StreamReceiver), LinkError> {
        let to = self.peer_in(group, to)?;
        let open = self.route.open(to, operation, header, purpose);
        tokio::time::timeout(deadline, open)
            .await
            .map_err(|_| LinkError::Timeout)?
    }
}

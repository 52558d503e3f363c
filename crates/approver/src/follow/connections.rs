//! An approver's connections to vault nodes, and its way to the leader of a group: it asks any seed for the
//! directory, follows `NotLeader`, and opens the stream that it works from.
//!
//! All jurisdictions share the connections to a node: with one for each, the approvers of 250 jurisdictions
//! alone would pass a vault's limit.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::approver::Attend;
use bailiwick_api::cluster::ClusterDescription;
use bailiwick_api::session::{CertificateList, Certificates, ListCertificates, ReadCertificates};
use bailiwick_transport::limits::STREAMS_PER_CONNECTION;
use bailiwick_transport::{
    CallError, ConnectOptions, Connection, ExpectedPeer, Operation, StreamReceiver, StreamSender,
    TlsIdentity,
};
use bailiwick_types::{Name, PeerRole, ShardId, codec};
use bytes::Bytes;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use rand::seq::IndexedRandom;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::Instant;

use super::voters::VoterAddresses;

/// Longest that a call may take.
const DEADLINE: Duration = Duration::from_secs(10);
/// A leader from which nothing comes for this long is suspended or cut off: vaults send a sign of life
/// every second. Others may lead by then, and would wait for this member's cosignature.
const SILENCE: Duration = Duration::from_millis(2500);
/// Longest that connecting may take: three round trips around the globe, and a busy machine.
const CONNECT: Duration = Duration::from_secs(2);
/// A seed that knew nothing of a jurisdiction is asked about it again after this long: hundreds of followers may
/// wait for jurisdictions that are still to be created.
const UNKNOWN: Duration = Duration::from_millis(100);
/// How long further seeds are waited for when one has named a group's voters.
const FURTHER_SEEDS: Duration = Duration::from_millis(500);
/// Streams on one connection, below what a vault allows: one that was given up may not have ended there
/// yet. The next one gets another connection.
const STREAMS: usize = STREAMS_PER_CONNECTION * 3 / 4;

/// Why there is no link, or a call on it failed.
#[derive(Clone, Debug, thiserror::Error)]
pub(crate) enum LinkError {
    /// No seed answered, or none knows the shard.
    #[error("the seeds know no leader of {0}")]
    NoLeader(ShardId),
    /// The leader refused.
    #[error("refused: {0}")]
    Refused(Refusal),
    /// The node is of an earlier build, which does not know what was asked, or not that approvers may ask it.
    #[error("the node runs an earlier build, which does not support this")]
    NotServed,
    /// The connection failed.
    #[error("the connection failed: {0}")]
    Connection(String),
    /// A message is not of its form: the vault's fault.
    #[error("malformed answer")]
    Malformed,
}

/// Whom a seed names.
enum Named {
    Leader(String),
    Voter(String),
}

/// An open connection, and room for streams on it.
struct PooledConnection {
    connection: Connection,
    streams: Arc<Semaphore>,
}

/// The connections to one address.
#[derive(Default)]
struct AddressPool {
    connections: Vec<PooledConnection>,
    /// When connecting failed last, and why: whoever waited for that attempt has its answer.
    failed: Option<(Instant, LinkError)>,
}

/// When a seed said something, and what; nothing when it did not answer.
type CachedDirectory = (Instant, Option<Arc<ClusterDescription>>);

/// A vault node that is asked who leads.
struct Seed {
    address: String,
    /// What it said last: whoever waited for it has the same answer.
    said: tokio::sync::Mutex<Option<CachedDirectory>>,
}

/// An approver's connections to vault nodes.
pub(crate) struct VaultConnections {
    seeds: Vec<Seed>,
    tls: Arc<TlsIdentity>,
    pools: Mutex<HashMap<String, Arc<tokio::sync::Mutex<AddressPool>>>>,
}

/// A way to a node, and the place of a stream on it.
pub(crate) struct Link {
    connection: Connection,
    _place: Option<OwnedSemaphorePermit>,
}

impl VaultConnections {
    /// No connection yet.
    pub(crate) fn new(seeds: Vec<String>, tls: Arc<TlsIdentity>) -> Self {
        let seed = |address| Seed {
            address,
            said: tokio::sync::Mutex::default(),
        };
        Self {
            seeds: seeds.into_iter().map(seed).collect(),
            tls,
            pools: Mutex::default(),
        }
    }

    /// A way to a node: an open connection to it, or a new one. Callers at the same time share one attempt.
    async fn connect(&self, address: &str, for_stream: bool) -> Result<Link, LinkError> {
        let asked = Instant::now();
        let pool = self
            .pools
            .lock()
            .expect("no panic holds the pools")
            .entry(address.to_owned())
            .or_default()
            .clone();
        let mut pool = pool.lock().await;
        pool.connections.retain(|open| !open.connection.is_closed());
        if let Some(link) = pool
            .connections
            .iter()
            .find_map(|open| open.link(for_stream))
        {
            return Ok(link);
        }
        if let Some((at, error)) = &pool.failed
            && *at >= asked
        {
            return Err(error.clone());
        }
        let expect = ExpectedPeer::role(PeerRole::Vault);
        let options = ConnectOptions {
            connect_timeout: CONNECT,
            idle_timeout: SILENCE,
            ..ConnectOptions::default()
        };
        match Connection::connect(address, &self.tls, expect, options).await {
            Ok(connection) => {
                let open = PooledConnection {
                    connection,
                    streams: Arc::new(Semaphore::new(STREAMS)),
                };
                let link = open.link(for_stream);
                pool.connections.push(open);
                Ok(link.expect("a new connection has room"))
            }
            Err(error) => {
                let error = LinkError::Connection(error.to_string());
                pool.failed = Some((Instant::now(), error.clone()));
                Err(error)
            }
        }
    }

    /// Where the leader of a shard may be: as `hint` says, or the first seed that knows it, else one of the
    /// voters at random. All seeds are asked at once, so that one which is silent costs nothing.
    async fn candidate(&self, shard: ShardId, hint: Option<String>) -> Result<String, LinkError> {
        if let Some(address) = hint {
            return Ok(address);
        }
        let mut asked: FuturesUnordered<_> = self
            .seeds
            .iter()
            .map(|seed| self.named_by(seed, shard))
            .collect();
        let mut voter = None;
        while let Some(named) = asked.next().await {
            match named {
                Some(Named::Leader(address)) => return Ok(address),
                Some(Named::Voter(address)) => voter = voter.or(Some(address)),
                None => {}
            }
        }
        voter.ok_or(LinkError::NoLeader(shard))
    }

    /// Whom a seed names as the shard's leader, or any of the voters: only nodes that host the group
    /// know who leads it.
    async fn named_by(&self, seed: &Seed, shard: ShardId) -> Option<Named> {
        let directory = self.described_by(seed, shard).await?;
        let group = directory.group(shard)?;
        let address = |id| directory.node(id).map(|node| node.address.clone());
        if let Some(leader) = group.leader.and_then(address) {
            return Some(Named::Leader(leader));
        }
        group
            .voters
            .choose(&mut rand::rng())
            .copied()
            .and_then(address)
            .map(Named::Voter)
    }

    /// A way to a node that may lead the shard: the one that was named, or a candidate.
    ///
    /// # Errors
    /// [`LinkError`] when no candidate can be reached.
    pub(crate) async fn to_leader(
        &self,
        shard: ShardId,
        hint: Option<String>,
    ) -> Result<Link, LinkError> {
        let address = self.candidate(shard, hint).await?;
        self.connect(&address, false).await
    }

    /// A way to the node at an address, whoever it is.
    ///
    /// # Errors
    /// [`LinkError`] when it cannot be reached.
    pub(super) async fn to_node(&self, address: &str) -> Result<Link, LinkError> {
        self.connect(address, false).await
    }

    /// The voters of a shard's group and where they listen, as all seeds together say: a node that lies can add to
    /// what others say, and take nothing away. A seed that is silent is not waited for long.
    pub(crate) async fn voters(&self, shard: ShardId) -> VoterAddresses {
        let mut asked: FuturesUnordered<_> = self
            .seeds
            .iter()
            .map(|seed| self.described_by(seed, shard))
            .collect();
        let (mut places, mut until) = (VoterAddresses::new(), None);
        loop {
            let described = match until {
                None => asked.next().await,
                Some(until) => tokio::time::timeout_at(until, asked.next())
                    .await
                    .ok()
                    .flatten(),
            };
            let Some(described) = described else {
                return places;
            };
            let known = described.as_ref().and_then(|d| Some((d, d.group(shard)?)));
            let Some((directory, group)) = known else {
                continue;
            };
            for node in group.voters.iter().filter_map(|id| directory.node(*id)) {
                places
                    .entry(node.name.clone())
                    .or_default()
                    .insert(node.address.clone());
            }
            until = until.or(Some(Instant::now() + FURTHER_SEEDS));
        }
    }

    /// What a seed says of the cluster. Followers that ask at the same time share one call.
    async fn described_by(&self, seed: &Seed, shard: ShardId) -> Option<Arc<ClusterDescription>> {
        let asked = Instant::now();
        let mut said = seed.said.lock().await;
        if let Some((at, directory)) = &*said {
            let known = directory.as_ref().and_then(|known| known.group(shard));
            if *at >= asked || (known.is_none() && asked - *at < UNKNOWN) {
                return directory.clone();
            }
        }
        let directory = self.directory_of(&seed.address).await.map(Arc::new);
        *said = Some((Instant::now(), directory.clone()));
        directory
    }

    async fn directory_of(&self, address: &str) -> Option<ClusterDescription> {
        let link = self.connect(address, false).await.ok()?;
        link.ask(Operation::Directory, Bytes::new()).await.ok()
    }

    /// Opens the stream to the shard's leader. `hint` is an address that a node named as its leader's.
    /// Whether the node does lead is known when the stream brings something.
    ///
    /// # Errors
    /// [`LinkError`] when no candidate can be reached.
    pub(super) async fn open_stream(
        &self,
        attend: Attend,
        hint: Option<String>,
    ) -> Result<(Link, StreamSender, StreamReceiver), LinkError> {
        let header: Bytes = codec::encode(&attend)
            .map_err(|_| LinkError::Malformed)?
            .into();
        let address = self.candidate(attend.shard, hint).await?;
        let link = self.connect(&address, true).await?;
        let (sender, receiver) = link
            .connection
            .open(Operation::Attend, header)
            .await
            .map_err(link_error)?;
        Ok((link, sender, receiver))
    }
}

impl PooledConnection {
    /// A way over this connection; `None` when it has no room for another stream.
    fn link(&self, for_stream: bool) -> Option<Link> {
        let place = match for_stream {
            true => Some(self.streams.clone().try_acquire_owned().ok()?),
            false => None,
        };
        Some(Link {
            connection: self.connection.clone(),
            _place: place,
        })
    }
}

impl Link {
    /// The node at the other end, as its certificate names it.
    pub(crate) fn node(&self) -> &Name {
        &self.connection.peer().id
    }

    /// Another way to the same node, without a place for a stream.
    pub(crate) fn another(&self) -> Self {
        Self {
            connection: self.connection.clone(),
            _place: None,
        }
    }

    /// Tells the leader something that it may do without: nobody waits for the answer. A vault of an
    /// earlier build does not know what is said, and one that does not lead says so on the stream.
    pub(crate) fn tell<Message: Serialize>(&self, operation: Operation, message: &Message) {
        let Ok(payload) = codec::encode(message) else {
            return;
        };
        let connection = self.connection.clone();
        tokio::spawn(async move {
            if let Err(error) = connection.call(operation, payload.into(), DEADLINE).await {
                tracing::debug!(%operation, %error, "could not notify a node");
            }
        });
    }

    /// Calls the leader.
    ///
    /// # Errors
    /// [`LinkError`].
    pub(crate) async fn call<Request: Serialize, Reply: DeserializeOwned>(
        &self,
        operation: Operation,
        request: &Request,
    ) -> Result<Reply, LinkError> {
        let payload = codec::encode(request).map_err(|_| LinkError::Malformed)?;
        self.ask(operation, payload.into()).await
    }

    /// A page of a jurisdiction's certificates, after a number. A vault of an earlier build has no pages, and shows
    /// all at once.
    ///
    /// # Errors
    /// [`LinkError`].
    pub(crate) async fn certificates(
        &self,
        shard: ShardId,
        after: u32,
    ) -> Result<CertificateList, LinkError> {
        let message = ListCertificates { shard, after };
        match self.call(Operation::ListCertificates, &message).await {
            Err(LinkError::NotServed) => {}
            listed => return listed,
        }
        let message = ReadCertificates { shard };
        let read: Certificates = self.call(Operation::ReadCertificate, &message).await?;
        Ok(CertificateList {
            valid: read.valid,
            checkpoint: read.checkpoint,
            last: after,
            more: false,
        })
    }

    async fn ask<Reply: DeserializeOwned>(
        &self,
        operation: Operation,
        payload: Bytes,
    ) -> Result<Reply, LinkError> {
        let reply = self
            .connection
            .call(operation, payload, DEADLINE)
            .await
            .map_err(link_error)?;
        codec::decode(&reply).map_err(|_| LinkError::Malformed)
    }
}

/// What a failed call says.
pub(super) fn link_error(error: CallError) -> LinkError {
    match error {
        CallError::Refused { message, .. } => match codec::decode(&message) {
            Ok(refusal) => LinkError::Refused(refusal),
            Err(_) => LinkError::Malformed,
        },
        CallError::NotServed | CallError::NotAuthorised => LinkError::NotServed,
        other => LinkError::Connection(other.to_string()),
    }
}

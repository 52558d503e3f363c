//! Manages an approver's connections to the vaults. To reach a group's leader, the approver asks
//! the seeds for the directory, follows `NotLeader` redirects, and opens the stream on which it
//! receives its work.
//!
//! All jurisdictions share the connections to a vault. With one connection for each, the approvers
//! of 250 jurisdictions alone would exceed a vault's connection limit.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use arc_swap::ArcSwap;
use bailiwick_api::Refusal;
use bailiwick_api::approver::Attend;
use bailiwick_api::cluster::ClusterDescription;
use bailiwick_api::session::{CertificateList, ListCertificates};
use bailiwick_calls::calls::{self, Call};
use bailiwick_transport::limits::STREAMS_PER_CONNECTION;
use bailiwick_transport::{
    CallError, ConnectOptions, Connection, ExpectedPeer, Procedure, StreamReceiver, StreamSender,
    TlsIdentity,
};
use bailiwick_types::{Name, PeerRole, ShardId, codec};
use bytes::Bytes;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::Instant;

use super::voters::VoterAddresses;

/// The timeout of a call to a vault.
const DEADLINE: Duration = Duration::from_secs(10);
/// The idle timeout of a connection. Vaults send a heartbeat every second, so a leader that is
/// silent for this long is suspended or cut off. Another vault may be the leader by then, and would
/// be waiting for this approver's cosignature.
const SILENCE: Duration = Duration::from_millis(2500);
/// The timeout for connecting. It allows for three round trips around the globe and a busy machine.
const CONNECT: Duration = Duration::from_secs(2);
/// How long to wait before asking a seed (a vault named in the configuration) again about a
/// jurisdiction that it did not know. Hundreds of followers may be waiting for jurisdictions that
/// have not been created yet.
const UNKNOWN: Duration = Duration::from_millis(100);
/// How long to wait for the other seeds (the vaults named in the configuration) after the first has
/// listed a group's voters.
const OTHER_SEEDS_WAIT: Duration = Duration::from_millis(500);
/// The maximum number of streams on one connection. Further streams use another connection. This is
/// below the vault's limit, because the vault may still count a stream that the approver has
/// dropped.
const STREAMS: usize = STREAMS_PER_CONNECTION * 3 / 4;

/// The reason why a vault could not be reached, or why a call to it failed.
#[derive(Clone, Debug, thiserror::Error)]
pub(crate) enum LinkError {
    /// None of the vaults named in the configuration answered, or none of them knows the shard.
    #[error("the seeds know no leader of {0}")]
    NoLeader(ShardId),
    /// The leader refused the call.
    #[error("refused: {0}")]
    Refused(Refusal),
    /// The vault does not know the operation or does not allow approvers to use it. A vault of
    /// 1.7.0 answers a newer operation this way during a rolling upgrade.
    #[error("the node runs an earlier build, which does not support this")]
    NotServed,
    /// The connection failed.
    #[error("the connection failed: {0}")]
    Connection(String),
    /// A message is malformed, which is the vault's fault.
    #[error("malformed answer")]
    Malformed,
}

/// The address that a configured vault suggests for a group: its leader's, or that of any voter.
enum SuggestedAddress {
    Leader(String),
    Voter(String),
}

/// An open connection, with a semaphore that limits its streams.
struct PooledConnection {
    connection: Connection,
    streams: Arc<Semaphore>,
}

/// The connections to one address.
#[derive(Default)]
struct AddressPool {
    connections: Vec<PooledConnection>,
    /// The time and the error of the last failed attempt to connect. Callers that were waiting for
    /// that attempt get the same error.
    failed: Option<(Instant, LinkError)>,
}

/// The time at which a configured vault was last asked for the directory, and its answer. `None`
/// means that it did not answer.
type CachedDirectory = (Instant, Option<Arc<ClusterDescription>>);

/// A vault from the configuration, which the approver asks for the leaders of groups.
struct Seed {
    address: String,
    /// This vault's last description of the cluster. It is shared by all callers that were waiting
    /// for it.
    directory: tokio::sync::Mutex<Option<CachedDirectory>>,
}

/// An approver's connections to vault nodes.
pub(crate) struct VaultConnections {
    seeds: ArcSwap<Vec<Seed>>,
    tls: Arc<TlsIdentity>,
    pools: Mutex<HashMap<String, Arc<tokio::sync::Mutex<AddressPool>>>>,
}

/// A handle to a connection to a vault. It may also reserve one of the connection's streams.
pub(crate) struct Link {
    connection: Connection,
    _place: Option<OwnedSemaphorePermit>,
}

impl VaultConnections {
    /// Creates the pool without connecting to any vault.
    pub(crate) fn new(seeds: Vec<String>, tls: Arc<TlsIdentity>) -> Self {
        let connections = Self {
            seeds: ArcSwap::default(),
            tls,
            pools: Mutex::default(),
        };
        connections.set_seeds(seeds);
        connections
    }

    /// Replaces the vaults that are asked for the leaders of groups. Open connections stay.
    pub(crate) fn set_seeds(&self, seeds: Vec<String>) {
        let seed = |address| Seed {
            address,
            directory: tokio::sync::Mutex::default(),
        };
        self.seeds
            .store(Arc::new(seeds.into_iter().map(seed).collect()));
    }

    /// Returns a link to the vault at `address`, reusing an open connection if possible. Concurrent
    /// callers share one attempt to connect.
    async fn connect(&self, address: &str, for_stream: bool) -> Result<Link, LinkError> {
        let asked_at = Instant::now();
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
            .find_map(|open| open.try_link(for_stream))
        {
            return Ok(link);
        }

        if let Some((failed_at, error)) = &pool.failed
            && *failed_at >= asked_at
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
                let link = open.try_link(for_stream);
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

    /// Returns the likely address of a shard's leader. That is `hint` if given, or else the first
    /// leader that a seed (a vault named in the configuration) reports, or else a random voter. All
    /// seeds are asked at once, so that a silent seed does not delay an answer from another.
    async fn likely_leader_address(
        &self,
        shard: ShardId,
        hint: Option<String>,
    ) -> Result<String, LinkError> {
        if let Some(address) = hint {
            return Ok(address);
        }

        let seeds = self.seeds.load_full();
        let mut replies: FuturesUnordered<_> = seeds
            .iter()
            .map(|seed| self.ask_seed_for_leader(seed, shard))
            .collect();

        let mut voter = None;
        while let Some(suggestion) = replies.next().await {
            match suggestion {
                Some(SuggestedAddress::Leader(address)) => return Ok(address),
                Some(SuggestedAddress::Voter(address)) => voter = voter.or(Some(address)),
                None => {}
            }
        }

        voter.ok_or(LinkError::NoLeader(shard))
    }

    /// Asks a configured vault for the address of a shard's leader. Returns a random voter if it
    /// names no leader, which only the vaults that host the group know.
    async fn ask_seed_for_leader(&self, seed: &Seed, shard: ShardId) -> Option<SuggestedAddress> {
        let directory = self.cached_cluster_description(seed, shard).await?;
        let group = directory.group(shard)?;
        let address = |id| directory.node(id).map(|node| node.address.clone());
        if let Some(leader) = group.leader.and_then(address) {
            return Some(SuggestedAddress::Leader(leader));
        }
        bailiwick_random::choose(&group.voters)
            .copied()
            .and_then(address)
            .map(SuggestedAddress::Voter)
    }

    /// Connects to the likely leader of a shard: the vault at `hint`, or else one that the seeds
    /// suggest.
    ///
    /// # Errors
    /// [`LinkError`] when no candidate can be reached.
    pub(crate) async fn to_leader(
        &self,
        shard: ShardId,
        hint: Option<String>,
    ) -> Result<Link, LinkError> {
        let address = self.likely_leader_address(shard, hint).await?;
        self.connect(&address, false).await
    }

    /// Connects to the vault at `address`, without checking which vault it is.
    ///
    /// # Errors
    /// [`LinkError`] when it cannot be reached.
    pub(super) async fn to_node(&self, address: &str) -> Result<Link, LinkError> {
        self.connect(address, false).await
    }

    /// Returns the voters of a shard's group and their addresses. The answers of all seeds (the
    /// vaults named in the configuration) are merged, so a lying seed can add entries but cannot
    /// remove any. A silent seed is awaited only briefly.
    pub(crate) async fn voter_addresses(&self, shard: ShardId) -> VoterAddresses {
        let seeds = self.seeds.load_full();
        let mut replies: FuturesUnordered<_> = seeds
            .iter()
            .map(|seed| self.cached_cluster_description(seed, shard))
            .collect();

        let mut places = VoterAddresses::new();
        let mut until = None;
        loop {
            let described = match until {
                None => replies.next().await,
                Some(until) => tokio::time::timeout_at(until, replies.next())
                    .await
                    .ok()
                    .flatten(),
            };

            let Some(described) = described else {
                return places;
            };

            let group_entry = described.as_ref().and_then(|d| Some((d, d.group(shard)?)));
            let Some((directory, group)) = group_entry else {
                continue;
            };

            for node in group.voters.iter().filter_map(|id| directory.node(*id)) {
                places
                    .entry(node.name.clone())
                    .or_default()
                    .insert(node.address.clone());
            }

            until = until.or(Some(Instant::now() + OTHER_SEEDS_WAIT));
        }
    }

    /// Asks a configured vault for its description of the cluster. Followers that ask at the same
    /// time share one call.
    async fn cached_cluster_description(
        &self,
        seed: &Seed,
        shard: ShardId,
    ) -> Option<Arc<ClusterDescription>> {
        let asked_at = Instant::now();
        let mut cached = seed.directory.lock().await;
        if let Some((fetched_at, directory)) = &*cached {
            let cached_group = directory
                .as_ref()
                .and_then(|description| description.group(shard));
            if *fetched_at >= asked_at
                || (cached_group.is_none() && asked_at - *fetched_at < UNKNOWN)
            {
                return directory.clone();
            }
        }

        let directory = self
            .fetch_cluster_description(&seed.address)
            .await
            .map(Arc::new);
        *cached = Some((Instant::now(), directory.clone()));
        directory
    }

    async fn fetch_cluster_description(&self, address: &str) -> Option<ClusterDescription> {
        let link = self.connect(address, false).await.ok()?;
        link.call(calls::DIRECTORY, &()).await.ok()
    }

    /// Opens the approver's stream to the shard's leader. `hint` is an address that another vault
    /// gave as the leader's. The vault is only known to be the leader once an event arrives on the
    /// stream.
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
        let address = self.likely_leader_address(attend.shard, hint).await?;
        let link = self.connect(&address, true).await?;
        let (sender, receiver) = link
            .connection
            .open(Procedure::Attend, header)
            .await
            .map_err(link_error)?;
        Ok((link, sender, receiver))
    }
}

impl PooledConnection {
    /// Returns a link over this connection, or `None` if a stream is wanted and the connection has
    /// no room for another.
    fn try_link(&self, for_stream: bool) -> Option<Link> {
        let place = if for_stream {
            Some(self.streams.clone().try_acquire_owned().ok()?)
        } else {
            None
        };
        Some(Link {
            connection: self.connection.clone(),
            _place: place,
        })
    }
}

impl Link {
    /// Returns the name in the TLS certificate of the vault at the other end.
    pub(crate) fn node_name(&self) -> &Name {
        &self.connection.peer().id
    }

    /// Returns another link to the same vault, which does not reserve a stream.
    pub(crate) fn clone_without_stream(&self) -> Self {
        Self {
            connection: self.connection.clone(),
            _place: None,
        }
    }

    /// Sends an optional message to the leader, without waiting for the answer. Errors are ignored,
    /// because a vault that is not the leader reports that on the stream.
    pub(crate) fn notify_leader<Request: Serialize, Reply: DeserializeOwned>(
        &self,
        call: Call<Request, Reply>,
        request: &Request,
    ) {
        let Ok(payload) = call.encode_request(request) else {
            return;
        };
        let operation = call.procedure();
        let connection = self.connection.clone();
        tokio::spawn(async move {
            if let Err(error) = connection.call(operation, payload, DEADLINE).await {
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
        call: Call<Request, Reply>,
        request: &Request,
    ) -> Result<Reply, LinkError> {
        let payload = call
            .encode_request(request)
            .map_err(|_| LinkError::Malformed)?;
        let reply = self
            .connection
            .call(call.procedure(), payload, DEADLINE)
            .await
            .map_err(link_error)?;
        call.decode_reply(&reply).map_err(|_| LinkError::Malformed)
    }

    /// Fetches one page of a jurisdiction's key certificates, starting after the number `after`.
    ///
    /// # Errors
    /// [`LinkError`].
    pub(crate) async fn fetch_certificate_page(
        &self,
        shard: ShardId,
        after: u32,
    ) -> Result<CertificateList, LinkError> {
        let message = ListCertificates { shard, after };
        self.call(calls::LIST_CERTIFICATES, &message).await
    }
}

/// Converts the error of a failed call into a `LinkError`.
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

//! The client's connection to a cluster of vaults. It finds each group's leader and sends calls to
//! it. Any seed node can describe the cluster, and followers redirect to their leader.
//!
//! A call is retried until its deadline. This is safe because every command is idempotent.

mod detours;
mod outbox;
mod typed;
mod voters;

use std::any::Any;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::{ClusterDescription, GroupDescription};
use bailiwick_envelope::SigningKey;
use bailiwick_transport::{
    CallError, ConnectError, ConnectOptions, Connection, ExpectedPeer, Pool, PoolOptions,
    Procedure, Purpose, TlsIdentity,
};
use bailiwick_types::{Jurisdiction, Name, NodeId, Region, RejectionCode, ShardId, codec};
use bytes::Bytes;
use futures::StreamExt;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::Instant;

use crate::calls::Call;
use crate::proxy::{self, Proxy};
use crate::{calls, lock};
use detours::Detours;
use outbox::Outbox;
pub use typed::SendError;
use voters::Voters;

/// The first pause between two attempts. It doubles up to [`BACKOFF_CEILING`], with jitter.
const BACKOFF: Duration = Duration::from_millis(10);
const BACKOFF_CEILING: Duration = Duration::from_millis(400);
/// How long an unreachable node is avoided, provided that other nodes are available.
const UNREACHABLE_FOR: Duration = Duration::from_secs(1);
/// How long a vault is treated as unreachable after it acknowledged data that no other voter has.
const DISTRUSTED_FOR: Duration = Duration::from_secs(30);
/// How long to wait for one node's description of the cluster before also asking the next node.
const STAGGER: Duration = Duration::from_millis(300);
/// How long to ask a group's voters for their leader before simply trying one of them.
const LEADER_LOOKUP_TIMEOUT: Duration = Duration::from_secs(1);
/// The timeout for the TCP connection, and separately for the TLS handshake. It allows for two
/// round trips around the globe and one lost packet.
const CONNECT: Duration = Duration::from_secs(2);
/// The timeout of a single attempt, not counting any time that the callee was asked to wait.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(4);

/// The settings for connecting to a cluster.
#[derive(Clone, Debug)]
pub struct ClusterOptions {
    /// The addresses of the vaults to contact first.
    pub seeds: Vec<String>,
    /// The caller's TLS identity.
    pub tls: Arc<TlsIdentity>,
    /// The total time that a call may take, including retries.
    pub deadline: Duration,
}

/// Why a call failed.
#[derive(Debug, Clone, thiserror::Error)]
pub enum CallFailure {
    /// The cluster refused the call, and would refuse a retry too.
    #[error("{}", describe_refusal(.0))]
    Refused(Refusal),
    /// The caller's TLS identity is not allowed to call this operation.
    #[error("this identity's role is not allowed to call {0}")]
    NotAuthorised(Procedure),
    /// No answer arrived before the deadline.
    #[error(
        "no answer within the deadline{}: {last}",
        if *outcome_unknown { " (the outcome is unknown)" } else { "" }
    )]
    Deadline {
        /// Whether an attempt may have been carried out.
        outcome_unknown: bool,
        /// The error of the last attempt.
        last: String,
    },
    /// The message could not be encoded, or the reply could not be decoded. This indicates a bug.
    #[error("malformed {0} message")]
    Malformed(Procedure),
}

fn describe_refusal(refusal: &Refusal) -> String {
    match calls::VaultRefusal::from(refusal) {
        calls::VaultRefusal::TooOld { lacking } => SendError::TooOld(lacking).to_string(),
        _ => format!("refused: {refusal}"),
    }
}

impl CallFailure {
    /// Describes the failure of a read-only call to the node at `address`. Such a call changes
    /// nothing, so the text never says that the outcome is unknown.
    pub fn of_question(&self, address: &str) -> String {
        match self {
            Self::Deadline {
                outcome_unknown: false,
                last,
            } => last.clone(),
            Self::Deadline { .. } => format!("no answer from {address}"),
            other => other.to_string(),
        }
    }

    /// Returns [`Self::rejection_code`] as a string.
    pub fn code(&self) -> Option<&str> {
        self.rejection_code().map(RejectionCode::as_str)
    }

    /// Returns the rejection's code, or `None` if the failure is not a rejection.
    pub fn rejection_code(&self) -> Option<&RejectionCode> {
        match self {
            Self::Refused(Refusal::Rejected { code, .. }) => Some(code),
            _ => None,
        }
    }
}

/// The way in which a client reaches the vaults.
enum Route {
    Direct(Arc<TlsIdentity>, Box<Pool>),
    Proxy(Proxy),
}

struct Inner {
    route: Route,
    deadline: Duration,
    attachment: OnceLock<Box<dyn Any + Send + Sync>>,
    /// The vaults to contact first.
    seeds: Mutex<Vec<String>>,
    /// The latest description of the cluster. It is cleared when a failure suggests that it is out
    /// of date.
    description: Mutex<Option<ClusterDescription>>,
    /// The latest description of the cluster, kept even if it is out of date.
    known: Mutex<Option<ClusterDescription>>,
    detours: Mutex<Detours>,
    leaders: Mutex<BTreeMap<Option<ShardId>, String>>,
    /// The addresses that could not be reached, with the time of the failure. Other addresses are
    /// preferred for [`UNREACHABLE_FOR`].
    unreachable: Mutex<BTreeMap<String, Instant>>,
    /// The vaults that acknowledged data that no other voter had, with the time of the discovery.
    /// Each is avoided for [`DISTRUSTED_FOR`].
    doubted: Mutex<BTreeMap<Name, Instant>>,
    voters: Mutex<BTreeMap<Jurisdiction, Voters>>,
    outbox: Outbox,
    /// The origin of the log of each group that has asked for a signature.
    #[cfg(feature = "full")]
    signing_origins: Mutex<BTreeMap<ShardId, String>>,
}

/// A client for a cluster of vaults. Clones share their connections and their cache of leaders.
#[derive(Clone)]
pub struct Cluster {
    inner: Arc<Inner>,
    signing_key: Option<Arc<SigningKey>>,
    /// The only regions whose vaults get this client's calls, if there is such a limit.
    regions: Option<Arc<[Region]>>,
}

enum Attempt {
    Again { unknown: bool, why: String },
    Redirected,
    Failed(CallFailure),
}

impl Cluster {
    /// Creates a client for the cluster with these seeds. It does not connect yet.
    pub fn new(options: ClusterOptions) -> Self {
        let pool = PoolOptions {
            connect: connect_options(),
            ..PoolOptions::default()
        };
        let pool = Pool::new(options.tls.clone(), pool);
        let route = Route::Direct(options.tls, Box::new(pool));
        Self::with_route(route, options.seeds, options.deadline)
    }

    pub(crate) fn with_proxy(proxy: Proxy, deadline: Duration) -> Self {
        Self::with_route(Route::Proxy(proxy), Vec::new(), deadline)
    }

    fn with_route(route: Route, seeds: Vec<String>, deadline: Duration) -> Self {
        let (description, known, leaders, unreachable, doubted) = Default::default();
        Self {
            inner: Arc::new(Inner {
                route,
                deadline,
                attachment: OnceLock::new(),
                seeds: Mutex::new(seeds),
                description,
                known,
                detours: Mutex::default(),
                leaders,
                unreachable,
                doubted,
                voters: Mutex::default(),
                outbox: Outbox::default(),
                #[cfg(feature = "full")]
                signing_origins: Mutex::default(),
            }),
            signing_key: None,
            regions: None,
        }
    }

    /// Returns the one value that the client library keeps with this client and its clones.
    #[doc(hidden)]
    pub fn attachment<T: Clone + Default + Send + Sync + 'static>(&self) -> T {
        let attachment = self.inner.attachment.get_or_init(|| Box::new(T::default()));
        attachment.downcast_ref::<T>().cloned().unwrap_or_default()
    }

    /// Returns the client's connections, unless a proxy makes its calls.
    fn pool(&self) -> Option<&Pool> {
        match &self.inner.route {
            Route::Direct(_, pool) => Some(pool),
            Route::Proxy(_) => None,
        }
    }

    /// Sets the key with which this client signs commands that destroy or unlock data, if their
    /// jurisdiction requires that.
    #[must_use]
    pub fn with_signing_key(mut self, key: SigningKey) -> Self {
        self.signing_key = Some(Arc::new(key));
        self
    }

    /// Returns a clone that calls only vaults whose certificates name one of these regions. It
    /// still asks any vault to describe the cluster.
    #[doc(hidden)]
    #[must_use]
    pub fn within_regions(&self, regions: Option<Vec<Region>>) -> Self {
        Self {
            regions: regions.map(Arc::from),
            ..self.clone()
        }
    }

    #[cfg(feature = "full")]
    pub(crate) fn signing_key(&self) -> Option<&SigningKey> {
        self.signing_key.as_deref()
    }

    #[cfg(feature = "full")]
    pub(crate) fn signing_origins(&self) -> &Mutex<BTreeMap<ShardId, String>> {
        &self.inner.signing_origins
    }

    /// Returns the caller's own TLS identity.
    pub fn tls(&self) -> &Arc<TlsIdentity> {
        match &self.inner.route {
            Route::Direct(tls, _) => tls,
            Route::Proxy(_) => unreachable!("a proxy's caller neither signs nor connects"),
        }
    }

    /// Returns the addresses of the vaults that this client contacts first.
    pub fn seeds(&self) -> Vec<String> {
        lock(&self.inner.seeds).clone()
    }

    /// Replaces the seeds of this client and of its clones, after vaults have moved.
    pub fn set_seeds(&self, seeds: Vec<String>) {
        *lock(&self.inner.seeds) = seeds;
    }

    /// Returns the cluster's description from the first node that has one. The description is that
    /// of an uninitialised cluster only if most nodes say so, and none knows better.
    ///
    /// # Errors
    /// [`CallFailure::Deadline`] when no seed answers.
    pub fn describe(&self) -> BoxFuture<'_, Result<ClusterDescription, CallFailure>> {
        Box::pin(async move {
            if let Route::Proxy(proxy) = &self.inner.route {
                let procedure = Procedure::Directory;
                let (_, reply) = proxy::call(proxy, None, procedure, Bytes::new()).await?;
                return decode_reply(procedure, &reply);
            }
            let until = Instant::now() + self.inner.deadline;
            self.describe_until(until).await
        })
    }

    /// Returns the cached description of the cluster, unless a failure has invalidated it. Use it
    /// only for facts that never change, or to choose which node to ask first.
    #[doc(hidden)]
    pub fn cached_description(&self) -> Option<ClusterDescription> {
        lock(&self.inner.description).clone()
    }

    async fn describe_until(&self, until: Instant) -> Result<ClusterDescription, CallFailure> {
        let mut backoff = BACKOFF;
        loop {
            let last = match self
                .first_description(self.addresses(), until, |_| true)
                .await
            {
                Ok(description) => return Ok(description),
                Err(Attempt::Failed(failure)) => return Err(failure),
                Err(Attempt::Again { why, .. }) => why,
                Err(Attempt::Redirected) => String::new(),
            };

            if Instant::now() + backoff >= until {
                return Err(CallFailure::Deadline {
                    outcome_unknown: false,
                    last,
                });
            }

            tokio::time::sleep(next_pause(&mut backoff)).await;
        }
    }

    /// Asks the vaults one after another for a description of the cluster, until one satisfies
    /// `wanted`. It does not wait long before asking the next vault, because a suspended or
    /// disconnected vault never answers.
    async fn first_description(
        &self,
        mut addresses: Vec<String>,
        until: Instant,
        wanted: impl Fn(&ClusterDescription) -> bool,
    ) -> Result<ClusterDescription, Attempt> {
        bailiwick_random::shuffle(&mut addresses);
        addresses.sort_by_key(|address| self.was_unreachable(address));
        let deadline = until
            .saturating_duration_since(Instant::now())
            .min(ATTEMPT_TIMEOUT);

        let mut waiting = addresses.iter();
        let mut asked = FuturesUnordered::new();
        let mut why = "no seeds".to_owned();
        let mut blanks = Vec::new();
        loop {
            if let Some(address) = waiting.next() {
                let ask =
                    self.call_once(&[], address, Procedure::Directory, Bytes::new(), deadline);
                asked.push(async move { (address, ask.await) });
            }

            let answer = match tokio::time::timeout(STAGGER, asked.next()).await {
                Ok(None) => {
                    let failure = Attempt::Again {
                        unknown: false,
                        why,
                    };
                    let is_uninitialised = blanks.len() * 2 > addresses.len();
                    return blanks
                        .pop()
                        .filter(|blank| is_uninitialised && wanted(blank))
                        .inspect(|blank| self.cache_description(blank))
                        .ok_or(failure);
                }
                Ok(Some(answer)) => answer,
                Err(_) => continue,
            };

            match answer {
                (address, Ok((_, reply))) => {
                    let description: ClusterDescription = codec::decode(&reply).map_err(|_| {
                        Attempt::Failed(CallFailure::Malformed(Procedure::Directory))
                    })?;

                    // A new vault knows no group until it has joined. Callers would conclude that
                    // the cluster has no jurisdictions, and so no records.
                    if description.groups.is_empty() {
                        why = format!("{address} has not joined a cluster");
                        blanks.push(description);
                        continue;
                    }

                    self.cache_description(&description);
                    if wanted(&description) {
                        return Ok(description);
                    }

                    why = format!("{address} knows no leader");
                }
                (_, Err(AskError::Call(CallError::NotAuthorised))) => {
                    let failure = CallFailure::NotAuthorised(Procedure::Directory);
                    return Err(Attempt::Failed(failure));
                }
                (address, Err(error)) => why = error.with_address(address),
            }
        }
    }

    /// Returns the addresses of the seeds and of every node in the latest description. The latter
    /// keep the cluster reachable after its seeds are gone.
    #[doc(hidden)]
    pub fn addresses(&self) -> Vec<String> {
        let mut addresses = self.seeds();
        if let Some(known) = &*lock(&self.inner.known) {
            addresses.extend(known.nodes.iter().map(|node| node.address.clone()));
        }
        addresses.sort();
        addresses.dedup();
        addresses
    }

    fn cache_description(&self, description: &ClusterDescription) {
        *lock(&self.inner.known) = Some(description.clone());
        *lock(&self.inner.description) = Some(description.clone());
    }

    /// Calls the leader of a shard's group, or of the directory for `None`. Prefer
    /// [`Cluster::send`], which checks the types of the request and the reply.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub async fn call<Request: Serialize, Reply: DeserializeOwned>(
        &self,
        shard: Option<ShardId>,
        operation: Procedure,
        request: &Request,
    ) -> Result<Reply, CallFailure> {
        self.call_waiting(shard, operation, request, Duration::ZERO)
            .await
    }

    /// Calls a leader like [`Cluster::call`], but allows extra time for a request that asks the
    /// callee to wait up to `wait`.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub async fn call_waiting<Request: Serialize, Reply: DeserializeOwned>(
        &self,
        shard: Option<ShardId>,
        operation: Procedure,
        request: &Request,
        wait: Duration,
    ) -> Result<Reply, CallFailure> {
        let call = Call::new(operation);
        let (_, reply) = self.ask_with_name(shard, call, request, wait).await?;
        Ok(reply)
    }

    /// Makes a call with an encoded payload, and retries it until the deadline. The function is not
    /// generic, so that it is compiled once and not for each operation.
    pub(crate) fn call_bytes(
        &self,
        shard: Option<ShardId>,
        procedure: Procedure,
        payload: Bytes,
        wait: Duration,
    ) -> BoxFuture<'_, Result<(Name, Bytes), CallFailure>> {
        Box::pin(async move {
            if let Route::Proxy(proxy) = &self.inner.route {
                return proxy::call(proxy, shard, procedure, payload).await;
            }

            let until = Instant::now() + self.inner.deadline + wait;
            let mut backoff = BACKOFF;
            let mut outcome_unknown = false;
            loop {
                let attempted = self.attempt(shard, procedure, &payload, wait, until).await;
                let (pause, last) = match attempted {
                    Ok(answered) => return Ok(answered),
                    Err(Attempt::Failed(failure)) => return Err(failure),
                    Err(Attempt::Redirected) => {
                        backoff = BACKOFF;
                        (Duration::from_millis(2), "redirected".to_owned())
                    }
                    Err(Attempt::Again { unknown, why }) => {
                        outcome_unknown |= unknown;
                        (next_pause(&mut backoff), why)
                    }
                };

                // Do not start an attempt with too little time left. It would time out, and make
                // the outcome unknown.
                if Instant::now() + pause + BACKOFF >= until {
                    return Err(CallFailure::Deadline {
                        outcome_unknown,
                        last,
                    });
                }

                tokio::time::sleep(pause).await;
            }
        })
    }

    fn call_node_bytes<'a>(
        &'a self,
        address: &'a str,
        procedure: Procedure,
        payload: Bytes,
        deadline: Duration,
    ) -> BoxFuture<'a, Result<Bytes, CallFailure>> {
        Box::pin(async move {
            match self
                .call_once(&[], address, procedure, payload, deadline)
                .await
            {
                Ok((_, reply)) => Ok(reply),
                Err(error) => Err(error.into_failure(procedure, address)),
            }
        })
    }

    async fn attempt(
        &self,
        shard: Option<ShardId>,
        procedure: Procedure,
        payload: &Bytes,
        wait: Duration,
        until: Instant,
    ) -> Result<(Name, Bytes), Attempt> {
        let address = self
            .leader(shard, until)
            .await
            .map_err(|failure| match failure {
                CallFailure::Deadline { last, .. } => Attempt::Again {
                    unknown: false,
                    why: last,
                },
                other => Attempt::Failed(other),
            })?;

        let deadline = until
            .saturating_duration_since(Instant::now())
            .min(ATTEMPT_TIMEOUT + wait)
            .max(Duration::from_millis(1));
        let jurisdiction = shard.map(|shard| shard.jurisdiction);

        self.call_once(
            jurisdiction.as_slice(),
            &address,
            procedure,
            payload.clone(),
            deadline,
        )
        .await
        .map_err(|error| self.handle_failure(shard, procedure, &address, error))
    }

    /// Decides whether a failed attempt should be retried, redirected or reported, and updates the
    /// cached leader.
    fn handle_failure(
        &self,
        shard: Option<ShardId>,
        procedure: Procedure,
        address: &str,
        error: AskError,
    ) -> Attempt {
        let refusal = match error {
            AskError::Call(CallError::Refused { message, .. }) => {
                match codec::decode::<Refusal>(&message) {
                    Ok(refusal) => refusal,
                    Err(_) => return Attempt::Failed(CallFailure::Malformed(procedure)),
                }
            }
            AskError::Call(CallError::NotAuthorised) => {
                return Attempt::Failed(CallFailure::NotAuthorised(procedure));
            }
            AskError::Call(CallError::TooLarge { .. }) => {
                return Attempt::Failed(CallFailure::Malformed(procedure));
            }
            // During a rolling upgrade, a vault that lacks the operation answers this way even if
            // it is not the leader, so look up the leader again.
            AskError::Call(CallError::NotServed) => {
                self.forget_leader(shard);
                calls::unknown_code(procedure)
            }
            error => {
                self.forget_leader(shard);
                let unknown = error.is_outcome_unknown();
                let why = error.with_address(address);
                return Attempt::Again { unknown, why };
            }
        };

        match refusal {
            Refusal::NotLeader {
                leader: Some((_, next)),
            } if next != address => {
                lock(&self.inner.leaders).insert(shard, next);
                Attempt::Redirected
            }
            Refusal::NotLeader { .. } | Refusal::NoSuchShard(_) => {
                self.forget_leader(shard);
                Attempt::Again {
                    unknown: false,
                    why: format!("{address}: {refusal}"),
                }
            }
            refusal if refusal.is_transient() => {
                // An overloaded node is still the leader. After any other transient refusal, the
                // node may have been replaced without knowing it, for example because its replica
                // has stopped.
                if refusal != Refusal::Overloaded {
                    self.forget_leader(shard);
                }

                Attempt::Again {
                    unknown: refusal == Refusal::Unknown,
                    why: format!("{address}: {refusal}"),
                }
            }
            refusal => Attempt::Failed(CallFailure::Refused(refusal)),
        }
    }

    /// Clears the cached leader of a group and the cached description, so that the next attempt
    /// asks the directory again.
    fn forget_leader(&self, shard: Option<ShardId>) {
        lock(&self.inner.leaders).remove(&shard);
        *lock(&self.inner.description) = None;
    }

    /// Returns the address of the node that most likely leads a group.
    async fn leader(&self, shard: Option<ShardId>, until: Instant) -> Result<String, CallFailure> {
        if let Some(address) = lock(&self.inner.leaders).get(&shard) {
            return Ok(address.clone());
        }

        let known = self.cached_description();
        let description = match known {
            Some(known) if known.group(shard).is_some() => known,
            _ => self.describe_until(until).await?,
        };

        let missing = || CallFailure::Deadline {
            outcome_unknown: false,
            last: match shard {
                Some(shard) => format!("the cluster has no shard {shard}"),
                None => "the cluster has no directory yet".to_owned(),
            },
        };

        let Some(group) = description.group(shard) else {
            // Before the cluster is initialised there is no directory leader, so any node will do.
            *lock(&self.inner.description) = None;
            return match (shard, bailiwick_random::choose(&description.nodes)) {
                (None, Some(node)) => Ok(node.address.clone()),
                _ => Err(missing()),
            };
        };

        if let Some(leader) = self.reachable_leader(&description, shard) {
            return Ok(leader);
        }

        // Ask the group's voters, because only they know its leader.
        let voters = voter_addresses(&description, group);
        let soon = until.min(Instant::now() + LEADER_LOOKUP_TIMEOUT);
        let knows =
            |described: &ClusterDescription| self.reachable_leader(described, shard).is_some();
        let asked = self.first_description(voters, soon, knows);
        if let Ok(Ok(described)) = tokio::time::timeout_at(soon, asked).await
            && let Some(leader) = self.reachable_leader(&described, shard)
        {
            return Ok(leader);
        }

        // The answers may have named different voters, so use the latest description.
        let latest = self.cached_description().unwrap_or(description);
        let group = latest.group(shard).ok_or_else(missing)?;
        let mut voters = voter_addresses(&latest, group);
        bailiwick_random::shuffle(&mut voters);

        voters
            .iter()
            .find(|voter| !self.was_unreachable(voter))
            .or(voters.first())
            .cloned()
            .ok_or_else(missing)
    }

    /// Returns the address of a group's leader according to `description`, unless that node was
    /// recently unreachable.
    fn reachable_leader(
        &self,
        description: &ClusterDescription,
        shard: Option<ShardId>,
    ) -> Option<String> {
        let leader = description.group(shard)?.leader?;
        let address = &description.node(leader)?.address;
        (!self.was_unreachable(address)).then(|| address.clone())
    }

    /// Returns whether the node was recently unreachable.
    fn was_unreachable(&self, address: &str) -> bool {
        let mut unreachable = lock(&self.inner.unreachable);
        unreachable.retain(|_, failed| failed.elapsed() < UNREACHABLE_FOR);
        unreachable.contains_key(address)
    }

    fn mark_unreachable(&self, address: &str) {
        // The map stays small: it has at most one entry for each node, and entries expire after a
        // second.
        lock(&self.inner.unreachable).insert(address.to_owned(), Instant::now());
    }

    /// Returns the total time that a call may take, including retries.
    #[doc(hidden)]
    pub fn deadline(&self) -> Duration {
        self.inner.deadline
    }

    /// Returns the addresses of the vaults that may have a replica of `shard`: its last known
    /// voters, and the vaults in the client's configuration. Including the latter stops a lying
    /// vault from hiding the other voters. Recently unreachable addresses come last.
    #[doc(hidden)]
    pub fn replica_addresses(&self, shard: ShardId) -> Vec<String> {
        let described = self.cached_description();
        let mut places = described
            .as_ref()
            .and_then(|described| Some(voter_addresses(described, described.group(shard)?)))
            .unwrap_or_default();
        bailiwick_random::shuffle(&mut places);
        for seed in self.seeds() {
            if !places.contains(&seed) {
                places.push(seed);
            }
        }
        places.sort_by_key(|address| self.was_unreachable(address));
        places
    }

    /// Marks a vault that acknowledged data that no other voter has. It is treated as unreachable
    /// for 30 seconds. The cached leaders are cleared too, because that vault may have
    /// named itself as the leader.
    #[doc(hidden)]
    pub fn distrust(&self, vault: &Name) {
        lock(&self.inner.doubted).insert(vault.clone(), Instant::now());
        lock(&self.inner.leaders).clear();
        *lock(&self.inner.description) = None;
    }

    fn is_distrusted(&self, vault: &Name) -> bool {
        let mut doubted = lock(&self.inner.doubted);
        doubted.retain(|_, found| found.elapsed() < DISTRUSTED_FOR);
        doubted.contains_key(vault)
    }

    /// Returns a connection to the vault at `address`. Any vault is accepted, and the connection
    /// reports the name in its certificate.
    pub(crate) async fn connect(
        &self,
        address: &str,
        deadline: Duration,
    ) -> Result<Connection, AskError> {
        let Some(pool) = self.pool() else {
            return Err(AskError::Connect("a proxy calls only leaders".to_owned()));
        };

        let expect = ExpectedPeer::vault();
        let connecting = async {
            if let Some(detour) = self.detour(address) {
                return Ok(detour);
            }

            let connected = pool
                .connection(address, &expect, Purpose::Interactive)
                .await;
            if let Err(
                ConnectError::Unreachable { .. }
                | ConnectError::Timeout { .. }
                | ConnectError::BackingOff { .. },
            ) = &connected
            {
                self.seek_detour(address);
            }

            connected
        };

        // A node that silently drops packets must not use up the time needed to try the other
        // nodes.
        tokio::time::timeout(deadline, connecting)
            .await
            .map_err(|_| format!("timed out connecting to {address}"))
            .and_then(|connected| connected.map_err(|error| error.to_string()))
            .and_then(|connection| {
                if self.is_distrusted(&connection.peer().id) {
                    Err("it acknowledged data that no other voter has".to_owned())
                } else {
                    Ok(connection)
                }
            })
            .map_err(|why| {
                self.mark_unreachable(address);
                AskError::Connect(why)
            })
    }

    /// Makes one call, unless the vault may not get the calls of one of these jurisdictions.
    async fn call_once(
        &self,
        jurisdictions: &[Jurisdiction],
        address: &str,
        procedure: Procedure,
        payload: Bytes,
        deadline: Duration,
    ) -> Result<(Name, Bytes), AskError> {
        let begun = Instant::now();
        let connection = self.connect(address, deadline).await?;
        let region = connection.peer().region.as_ref();
        if let Some(regions) = &self.regions
            && procedure != Procedure::Directory
            && !region.is_some_and(|region| regions.contains(region))
        {
            return Err(AskError::Connect("its region is not allowed".to_owned()));
        }

        let vault = connection.peer();
        for jurisdiction in jurisdictions {
            if !self.may_serve(*jurisdiction, vault, deadline).await {
                self.mark_unreachable(address);
                return Err(AskError::Connect(format!(
                    "{} is neither among the trust file's voters of {jurisdiction} nor in their regions",
                    vault.id
                )));
            }
        }

        let left = deadline
            .saturating_sub(begun.elapsed())
            .max(Duration::from_millis(1));
        let answer = if procedure == Procedure::AppendBlocks {
            self.inner.outbox.call(&connection, payload, left).await
        } else {
            connection.call(procedure, payload, left).await
        };

        let reply = answer
            .inspect_err(|error| {
                if *error == CallError::Deadline {
                    self.seek_detour(address);
                }
            })
            .map_err(AskError::Call)?;
        Ok((connection.peer().id.clone(), reply))
    }
}

fn connect_options() -> ConnectOptions {
    ConnectOptions {
        connect_timeout: CONNECT,
        ..ConnectOptions::default()
    }
}

fn encode_request<Request: Serialize>(
    procedure: Procedure,
    request: &Request,
) -> Result<Bytes, CallFailure> {
    codec::encode(request)
        .map(Bytes::from)
        .map_err(|_| CallFailure::Malformed(procedure))
}

fn decode_reply<Reply: DeserializeOwned>(
    procedure: Procedure,
    reply: &Bytes,
) -> Result<Reply, CallFailure> {
    codec::decode(reply).map_err(|_| CallFailure::Malformed(procedure))
}

/// Returns the addresses of a group's voters.
fn voter_addresses(description: &ClusterDescription, group: &GroupDescription) -> Vec<String> {
    let address = |id: &NodeId| description.node(*id).map(|node| node.address.clone());
    group.voters.iter().filter_map(address).collect()
}

/// Why one node did not answer.
#[derive(Debug, thiserror::Error)]
pub(crate) enum AskError {
    #[error("{0}")]
    Connect(String),
    #[error("{0}")]
    Call(CallError),
}

impl AskError {
    /// Converts the error of a single call to the node at `address` into the caller's failure.
    fn into_failure(self, procedure: Procedure, address: &str) -> CallFailure {
        match self {
            Self::Call(CallError::NotAuthorised) => CallFailure::NotAuthorised(procedure),
            Self::Call(CallError::NotServed) => {
                CallFailure::Refused(calls::unknown_code(procedure))
            }
            Self::Call(CallError::Refused { message, .. }) => codec::decode(&message)
                .map_or(CallFailure::Malformed(procedure), CallFailure::Refused),
            error => CallFailure::Deadline {
                outcome_unknown: error.is_outcome_unknown(),
                last: error.with_address(address),
            },
        }
    }

    fn is_outcome_unknown(&self) -> bool {
        matches!(self, Self::Call(error) if error.outcome_unknown())
    }

    /// Formats the error with the node's address, unless the message already contains it.
    fn with_address(&self, address: &str) -> String {
        let error = self.to_string();
        if error.contains(address) {
            error
        } else {
            format!("{address}: {error}")
        }
    }
}

/// Returns the next pause with jitter, and doubles `backoff` up to its ceiling.
fn next_pause(backoff: &mut Duration) -> Duration {
    let jitter = 0.5 + bailiwick_random::fraction();
    let pause = backoff.mul_f64(jitter);
    *backoff = (*backoff * 2).min(BACKOFF_CEILING);
    pause
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    #[test]
    fn a_node_that_does_not_know_an_operation_is_not_reported_as_silent() {
        let failure = |error| AskError::Call(error).into_failure(Procedure::ReadServices, "vault");
        assert_matches!(
            SendError::new(failure(CallError::NotServed)),
            SendError::TooOld(_)
        );
        assert_matches!(failure(CallError::Closed), CallFailure::Deadline { .. });
    }
}

//! The cluster as a client sees it: any seed describes it, leaders answer, followers name their
//! leader. A call is repeated until its deadline: every command carries its own idempotency, so that
//! a repeated one is the same one.

mod detours;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::{Accepted, ClusterDescription, GroupDescription};
use bailiwick_transport::{
    CallError, ConnectError, ConnectOptions, Connection, ExpectedPeer, Operation, Pool,
    PoolOptions, Purpose, TlsIdentity,
};
use bailiwick_types::{Name, NodeId, RejectionCode, ShardId, codec};
use bytes::Bytes;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use futures::{StreamExt, TryFutureExt};
use rand::RngExt;
use rand::seq::IndexedRandom;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::Instant;

use crate::lock;
use detours::Detours;

/// First wait between two attempts; doubled up to [`BACKOFF_CEILING`], with jitter.
const BACKOFF: Duration = Duration::from_millis(10);
const BACKOFF_CEILING: Duration = Duration::from_millis(400);
/// A node that could not be reached is not chosen for this long while there are others.
const UNREACHABLE_FOR: Duration = Duration::from_secs(1);
/// A vault that is doubted counts as one that cannot be reached for this long.
const DISTRUSTED_FOR: Duration = Duration::from_secs(30);
/// Another node is asked for the directory when one has not answered for this long.
const STAGGER: Duration = Duration::from_millis(300);
/// The voters of a group are asked who leads it for this long; then one of them is tried.
const LOCATE: Duration = Duration::from_secs(1);
/// Longest that TCP may take to connect, and again the handshake: two round trips around the globe, and a lost packet.
const CONNECT: Duration = Duration::from_secs(2);
/// Longest single attempt, besides what the callee was asked to wait.
const ATTEMPT: Duration = Duration::from_secs(4);

/// How to reach a cluster.
#[derive(Clone, Debug)]
pub struct ClusterOptions {
    /// Addresses of vault nodes.
    pub seeds: Vec<String>,
    /// The caller's TLS identity.
    pub tls: Arc<TlsIdentity>,
    /// How long a call may take in all.
    pub deadline: Duration,
}

/// Why a call failed.
#[derive(Debug, Clone, thiserror::Error)]
pub enum CallFailure {
    /// The cluster said no; a repetition would be told the same.
    #[error("refused: {0}")]
    Refused(Refusal),
    /// This identity may not do this at all.
    #[error("this identity's role is not allowed to call {0}")]
    NotAuthorised(Operation),
    /// No answer in time.
    #[error(
        "no answer within the deadline{}: {last}",
        if *outcome_unknown { " (the outcome is unknown)" } else { "" }
    )]
    Deadline {
        /// Whether an attempt may have been carried out.
        outcome_unknown: bool,
        /// What went wrong last.
        last: String,
    },
    /// The message or the answer is not of its form: a fault of the program.
    #[error("malformed {0} message")]
    Malformed(Operation),
}

impl CallFailure {
    /// Why the node at an address did not answer a question. Questions change nothing, so that no outcome is unknown.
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

    /// The word of [`Self::rejection_code`].
    pub fn code(&self) -> Option<&str> {
        self.rejection_code().map(RejectionCode::as_str)
    }

    /// The code of a rejection, if it is one.
    pub fn rejection_code(&self) -> Option<&RejectionCode> {
        match self {
            Self::Refused(Refusal::Rejected { code, .. }) => Some(code),
            _ => None,
        }
    }
}

struct Inner {
    options: ClusterOptions,
    pool: Pool,
    /// The last description, until a failure says that it may be out of date.
    description: Mutex<Option<ClusterDescription>>,
    /// The last description, even if it is out of date.
    known: Mutex<Option<ClusterDescription>>,
    detours: Mutex<Detours>,
    leaders: Mutex<BTreeMap<Option<ShardId>, String>>,
    /// Addresses that could not be reached, and when: others are tried first for [`UNREACHABLE_FOR`].
    unreachable: Mutex<BTreeMap<String, Instant>>,
    /// Vaults that acknowledged what no other voter had, and when that was found: for [`DISTRUSTED_FOR`].
    doubted: Mutex<BTreeMap<Name, Instant>>,
}

/// A cluster. Cloning shares connections and what is known of leaders.
#[derive(Clone)]
pub struct Cluster {
    inner: Arc<Inner>,
}

enum Attempt {
    Again { unknown: bool, why: String },
    Redirected,
    Failed(CallFailure),
}

impl Cluster {
    /// A cluster behind these seeds; nothing is dialled yet.
    pub fn new(options: ClusterOptions) -> Self {
        let pool = PoolOptions {
            connect: connect_options(),
            ..PoolOptions::default()
        };
        let pool = Pool::new(options.tls.clone(), pool);
        let (description, known, leaders, unreachable, doubted) = Default::default();
        Self {
            inner: Arc::new(Inner {
                options,
                pool,
                description,
                known,
                detours: Mutex::default(),
                leaders,
                unreachable,
                doubted,
            }),
        }
    }

    /// The caller's own TLS identity.
    pub fn tls(&self) -> &Arc<TlsIdentity> {
        &self.inner.options.tls
    }

    /// What the first seed that answers says of the cluster.
    ///
    /// # Errors
    /// [`CallFailure::Deadline`] when no seed answers.
    pub fn describe(&self) -> BoxFuture<'_, Result<ClusterDescription, CallFailure>> {
        Box::pin(async move {
            let until = Instant::now() + self.inner.options.deadline;
            self.describe_until(until).await
        })
    }

    /// The last description, unless a failure has said since that it may be out of date: for what never changes, and for
    /// whom to ask first.
    pub(crate) fn described(&self) -> Option<ClusterDescription> {
        lock(&self.inner.description).clone()
    }

    async fn describe_until(&self, until: Instant) -> Result<ClusterDescription, CallFailure> {
        let mut backoff = BACKOFF;
        loop {
            let last = match self.described_by(self.addresses(), until, |_| true).await {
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

    /// Asks one node after the other until one knows what is wanted, the next one without waiting long for the one before: a node
    /// that is suspended or cut off says nothing at all.
    async fn described_by(
        &self,
        mut addresses: Vec<String>,
        until: Instant,
        wanted: impl Fn(&ClusterDescription) -> bool,
    ) -> Result<ClusterDescription, Attempt> {
        rand::seq::SliceRandom::shuffle(addresses.as_mut_slice(), &mut rand::rng());
        addresses.sort_by_key(|address| self.is_shunned(address));
        let deadline = until.saturating_duration_since(Instant::now()).min(ATTEMPT);
        let mut waiting = addresses.iter();
        let mut asked = FuturesUnordered::new();
        let mut why = "no seeds".to_owned();
        loop {
            if let Some(address) = waiting.next() {
                let ask = self.ask(address, Operation::Directory, Bytes::new(), deadline);
                asked.push(async move { (address, ask.await) });
            }
            let answer = match tokio::time::timeout(STAGGER, asked.next()).await {
                Ok(None) => {
                    return Err(Attempt::Again {
                        unknown: false,
                        why,
                    });
                }
                Ok(Some(answer)) => answer,
                Err(_) => continue,
            };
            match answer {
                (address, Ok((_, reply))) => {
                    let description: ClusterDescription = codec::decode(&reply).map_err(|_| {
                        Attempt::Failed(CallFailure::Malformed(Operation::Directory))
                    })?;
                    self.learn(&description);
                    if wanted(&description) {
                        return Ok(description);
                    }
                    why = format!("{address} knows no leader");
                }
                (_, Err(AskError::Call(CallError::NotAuthorised))) => {
                    let failure = CallFailure::NotAuthorised(Operation::Directory);
                    return Err(Attempt::Failed(failure));
                }
                (address, Err(error)) => why = error.at(address),
            }
        }
    }

    /// The seeds, and every node that was ever described: a cluster outlives its seeds.
    pub(crate) fn addresses(&self) -> Vec<String> {
        let mut addresses = self.inner.options.seeds.clone();
        if let Some(known) = &*lock(&self.inner.known) {
            addresses.extend(known.nodes.iter().map(|node| node.address.clone()));
        }
        addresses.sort();
        addresses.dedup();
        addresses
    }

    fn learn(&self, description: &ClusterDescription) {
        *lock(&self.inner.known) = Some(description.clone());
        *lock(&self.inner.description) = Some(description.clone());
    }

    /// Calls the leader of a shard's group, or of the directory for `None`.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub async fn call<Request: Serialize, Reply: DeserializeOwned>(
        &self,
        shard: Option<ShardId>,
        operation: Operation,
        request: &Request,
    ) -> Result<Reply, CallFailure> {
        self.call_waiting(shard, operation, request, Duration::ZERO)
            .await
    }

    /// As [`Cluster::call`], for a request that asks the callee to wait up to `wait`.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub async fn call_waiting<Request: Serialize, Reply: DeserializeOwned>(
        &self,
        shard: Option<ShardId>,
        operation: Operation,
        request: &Request,
        wait: Duration,
    ) -> Result<Reply, CallFailure> {
        let (_, reply) = self.call_heard(shard, operation, request, wait).await?;
        Ok(reply)
    }

    /// As [`Cluster::call`], for functions that ask a shard, or the directory, and do nothing else.
    pub(crate) fn ask_shard<'a, Request: Serialize, Reply: DeserializeOwned + 'a>(
        &'a self,
        shard: impl Into<Option<ShardId>>,
        operation: Operation,
        request: &Request,
    ) -> BoxFuture<'a, Result<Reply, CallFailure>> {
        let (shard, payload) = (shard.into(), encoded(operation, request));
        Box::pin(async move {
            let asked = self
                .call_bytes(shard, operation, payload?, Duration::ZERO)
                .await?;
            decoded(operation, &asked.1)
        })
    }

    /// As [`Cluster::ask_shard`], for changes that are accepted or refused.
    pub(crate) fn change_shard<'a, Request: Serialize>(
        &'a self,
        shard: impl Into<Option<ShardId>>,
        operation: Operation,
        request: &Request,
    ) -> BoxFuture<'a, Result<(), CallFailure>> {
        Box::pin(
            self.ask_shard::<_, Accepted>(shard, operation, request)
                .map_ok(|Accepted| ()),
        )
    }

    /// As [`Cluster::call_waiting`], with the name of the vault that answered, as its certificate has it: for
    /// whoever compares its word with another's.
    pub(crate) async fn call_heard<Request: Serialize, Reply: DeserializeOwned>(
        &self,
        shard: Option<ShardId>,
        operation: Operation,
        request: &Request,
        wait: Duration,
    ) -> Result<(Name, Reply), CallFailure> {
        let payload = encoded(operation, request)?;
        let (vault, reply) = self.call_bytes(shard, operation, payload, wait).await?;
        Ok((vault, decoded(operation, &reply)?))
    }

    /// All of a call but its messages' types: with these it would be compiled once for each operation.
    fn call_bytes(
        &self,
        shard: Option<ShardId>,
        operation: Operation,
        payload: Bytes,
        wait: Duration,
    ) -> BoxFuture<'_, Result<(Name, Bytes), CallFailure>> {
        Box::pin(async move {
            let until = Instant::now() + self.inner.options.deadline + wait;
            let mut backoff = BACKOFF;
            let mut outcome_unknown = false;
            loop {
                let attempted = self.attempt(shard, operation, &payload, wait, until).await;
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
                // What is begun with less time than that ends in a deadline that says nothing of what was done.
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

    /// Calls one node by its address, once.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub async fn call_node<Request: Serialize, Reply: DeserializeOwned>(
        &self,
        address: &str,
        operation: Operation,
        request: Option<&Request>,
    ) -> Result<Reply, CallFailure> {
        self.call_node_within(address, operation, request, ATTEMPT)
            .await
    }

    /// As [`Cluster::call_node`], for what a node may need so long for.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub async fn call_node_within<Request: Serialize, Reply: DeserializeOwned>(
        &self,
        address: &str,
        operation: Operation,
        request: Option<&Request>,
        deadline: Duration,
    ) -> Result<Reply, CallFailure> {
        let payload = match request {
            Some(request) => encoded(operation, request)?,
            None => Bytes::new(),
        };
        let asked = self
            .call_node_bytes(address, operation, payload, deadline)
            .await?;
        decoded(operation, &asked)
    }

    fn call_node_bytes<'a>(
        &'a self,
        address: &'a str,
        operation: Operation,
        payload: Bytes,
        deadline: Duration,
    ) -> BoxFuture<'a, Result<Bytes, CallFailure>> {
        Box::pin(async move {
            match self.ask(address, operation, payload, deadline).await {
                Ok((_, reply)) => Ok(reply),
                Err(AskError::Call(CallError::NotAuthorised)) => {
                    Err(CallFailure::NotAuthorised(operation))
                }
                Err(AskError::Call(CallError::Refused { message, .. })) => {
                    Err(CallFailure::Refused(decoded(operation, &message)?))
                }
                Err(error) => Err(CallFailure::Deadline {
                    outcome_unknown: error.unknown(),
                    last: error.at(address),
                }),
            }
        })
    }

    async fn attempt(
        &self,
        shard: Option<ShardId>,
        operation: Operation,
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
            .min(ATTEMPT + wait)
            .max(Duration::from_millis(1));
        self.ask(&address, operation, payload.clone(), deadline)
            .await
            .map_err(|error| self.judge(shard, operation, &address, error))
    }

    /// What a failed attempt says about the next one.
    fn judge(
        &self,
        shard: Option<ShardId>,
        operation: Operation,
        address: &str,
        error: AskError,
    ) -> Attempt {
        let refusal = match error {
            AskError::Call(CallError::Refused { message, .. }) => {
                match codec::decode::<Refusal>(&message) {
                    Ok(refusal) => refusal,
                    Err(_) => return Attempt::Failed(CallFailure::Malformed(operation)),
                }
            }
            AskError::Call(CallError::NotAuthorised) => {
                return Attempt::Failed(CallFailure::NotAuthorised(operation));
            }
            AskError::Call(CallError::TooLarge { .. }) => {
                return Attempt::Failed(CallFailure::Malformed(operation));
            }
            // A vault of an earlier build does not know what is asked. It says so even if it leads no more.
            AskError::Call(CallError::NotServed) => {
                self.forget(shard);
                Refusal::NotFound(format!("operation {operation} there"))
            }
            error => {
                self.forget(shard);
                let (unknown, why) = (error.unknown(), error.at(address));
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
                self.forget(shard);
                Attempt::Again {
                    unknown: false,
                    why: format!("{address}: {refusal}"),
                }
            }
            refusal if refusal.is_transient() => {
                // Who has too much to do leads all the same. Who cannot do a leader's work may have been replaced and
                // never hear of it, as when its replica has stopped.
                if refusal != Refusal::Overloaded {
                    self.forget(shard);
                }
                Attempt::Again {
                    unknown: refusal == Refusal::Unknown,
                    why: format!("{address}: {refusal}"),
                }
            }
            refusal => Attempt::Failed(CallFailure::Refused(refusal)),
        }
    }

    /// What is known of a group may be out of date: the next attempt asks the directory anew.
    fn forget(&self, shard: Option<ShardId>) {
        lock(&self.inner.leaders).remove(&shard);
        *lock(&self.inner.description) = None;
    }

    /// Where the leader of a group probably is.
    async fn leader(&self, shard: Option<ShardId>, until: Instant) -> Result<String, CallFailure> {
        if let Some(address) = lock(&self.inner.leaders).get(&shard) {
            return Ok(address.clone());
        }
        let known = self.described();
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
            // Before the cluster is initialised every node is as good as any other.
            *lock(&self.inner.description) = None;
            return match (shard, description.nodes.choose(&mut rand::rng())) {
                (None, Some(node)) => Ok(node.address.clone()),
                _ => Err(missing()),
            };
        };
        if let Some(leader) = self.leader_in(&description, shard) {
            return Ok(leader);
        }
        // Only nodes that host a group know who leads it.
        let voters = voters_in(&description, group);
        let soon = until.min(Instant::now() + LOCATE);
        let knows = |described: &ClusterDescription| self.leader_in(described, shard).is_some();
        let asked = self.described_by(voters, soon, knows);
        if let Ok(Ok(described)) = tokio::time::timeout_at(soon, asked).await
            && let Some(leader) = self.leader_in(&described, shard)
        {
            return Ok(leader);
        }
        // They may have told of other voters.
        let latest = self.described().unwrap_or(description);
        let group = latest.group(shard).ok_or_else(missing)?;
        let mut voters = voters_in(&latest, group);
        rand::seq::SliceRandom::shuffle(voters.as_mut_slice(), &mut rand::rng());
        voters
            .iter()
            .find(|voter| !self.is_shunned(voter))
            .or(voters.first())
            .cloned()
            .ok_or_else(missing)
    }

    /// The leader of a group as a description has it, unless it could not be reached just now.
    fn leader_in(
        &self,
        description: &ClusterDescription,
        shard: Option<ShardId>,
    ) -> Option<String> {
        let leader = description.group(shard)?.leader?;
        let address = &description.node(leader)?.address;
        (!self.is_shunned(address)).then(|| address.clone())
    }

    /// Whether the node could not be reached a short time ago.
    fn is_shunned(&self, address: &str) -> bool {
        let mut unreachable = lock(&self.inner.unreachable);
        unreachable.retain(|_, failed| failed.elapsed() < UNREACHABLE_FOR);
        unreachable.contains_key(address)
    }

    fn shun(&self, address: &str) {
        // As many as the cluster has nodes, and for a second only.
        lock(&self.inner.unreachable).insert(address.to_owned(), Instant::now());
    }

    /// How long a call may take in all.
    pub(crate) fn deadline(&self) -> Duration {
        self.inner.options.deadline
    }

    /// Where vaults listen that may have a replica of a shard: its voters as they were last described, and
    /// the seeds, which no vault that lies can leave out. Those that could not be reached just now are last.
    pub(crate) fn places(&self, shard: ShardId) -> Vec<String> {
        let described = self.described();
        let mut places = described
            .as_ref()
            .and_then(|described| Some(voters_in(described, described.group(shard)?)))
            .unwrap_or_default();
        rand::seq::SliceRandom::shuffle(places.as_mut_slice(), &mut rand::rng());
        for seed in &self.inner.options.seeds {
            if !places.contains(seed) {
                places.push(seed.clone());
            }
        }
        places.sort_by_key(|address| self.is_shunned(address));
        places
    }

    /// A vault acknowledged what no other voter has: for [`DISTRUSTED_FOR`] it counts as one that cannot be
    /// reached, and who leads is asked anew, since it may have said so itself.
    pub(crate) fn doubt(&self, vault: &Name) {
        lock(&self.inner.doubted).insert(vault.clone(), Instant::now());
        lock(&self.inner.leaders).clear();
        *lock(&self.inner.description) = None;
    }

    fn is_doubted(&self, vault: &Name) -> bool {
        let mut doubted = lock(&self.inner.doubted);
        doubted.retain(|_, found| found.elapsed() < DISTRUSTED_FOR);
        doubted.contains_key(vault)
    }

    /// A connection to the vault at an address; whose certificate it has, the connection says.
    pub(crate) async fn connect(
        &self,
        address: &str,
        deadline: Duration,
    ) -> Result<Connection, AskError> {
        let expect = ExpectedPeer::vault();
        let connecting = async {
            if let Some(detour) = self.detour(address) {
                return Ok(detour);
            }
            let pool = &self.inner.pool;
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
        // A node that swallows packets must not use up the time of the others.
        tokio::time::timeout(deadline, connecting)
            .await
            .map_err(|_| format!("timed out connecting to {address}"))
            .and_then(|connected| connected.map_err(|error| error.to_string()))
            .and_then(|connection| match self.is_doubted(&connection.peer().id) {
                true => Err("it acknowledged data that no other voter has".to_owned()),
                false => Ok(connection),
            })
            .map_err(|why| {
                self.shun(address);
                AskError::Connect(why)
            })
    }

    async fn ask(
        &self,
        address: &str,
        operation: Operation,
        payload: Bytes,
        deadline: Duration,
    ) -> Result<(Name, Bytes), AskError> {
        let begun = Instant::now();
        let connection = self.connect(address, deadline).await?;
        let left = deadline
            .saturating_sub(begun.elapsed())
            .max(Duration::from_millis(1));
        let reply = connection
            .call(operation, payload, left)
            .await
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

fn encoded<Request: Serialize>(
    operation: Operation,
    request: &Request,
) -> Result<Bytes, CallFailure> {
    codec::encode(request)
        .map(Bytes::from)
        .map_err(|_| CallFailure::Malformed(operation))
}

fn decoded<Reply: DeserializeOwned>(
    operation: Operation,
    reply: &Bytes,
) -> Result<Reply, CallFailure> {
    codec::decode(reply).map_err(|_| CallFailure::Malformed(operation))
}

/// The addresses of a group's voters.
fn voters_in(description: &ClusterDescription, group: &GroupDescription) -> Vec<String> {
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
    fn unknown(&self) -> bool {
        matches!(self, Self::Call(error) if error.outcome_unknown())
    }

    /// The error with the node's address, which some have already.
    fn at(&self, address: &str) -> String {
        let error = self.to_string();
        match error.contains(address) {
            true => error,
            false => format!("{address}: {error}"),
        }
    }
}

/// The next wait, with jitter.
fn next_pause(backoff: &mut Duration) -> Duration {
    let jitter = rand::rng().random_range(0.5..1.5);
    let pause = backoff.mul_f64(jitter);
    *backoff = (*backoff * 2).min(BACKOFF_CEILING);
    pause
}

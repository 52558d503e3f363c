//! A malicious vault for tests. It has a real vault's TLS certificate, forwards every call to the
//! real leader, and alters the responses.
//!
//! It needs no secrets of the other vaults, because it forwards each call under the caller's own
//! TLS identity, whose files the tests have.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use anyhow::Context;
use bailiwick_api::approver::{Answer, Event};
use bailiwick_api::cluster::ClusterDescription;
use bailiwick_api::evidence::{AppendRelease, MemberAnswer, MemberAnswered};
use bailiwick_daemon::config::NOTE_KEY;
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_envelope::{SigningKey, sha256};
use bailiwick_tlog::{Hash, MerkleTree, SignedCheckpoint, leaf_hash, sign_checkpoint};
use bailiwick_transport::{
    CallError, ConnectOptions, Connection, ExpectedPeer, Handler, Procedure, Refusal, Server,
    ServerHandle, ServerOptions, StreamReceiver, StreamSender, TlsIdentity,
};
use bailiwick_types::{Identity, Name, RejectionCode, Role, ShardId, codec};
use bytes::Bytes;
use futures::future::BoxFuture;
use tokio::net::TcpListener;
use tokio::time::Instant;

use crate::{Running, failed};

/// The maximum number of redirects to follow for one call.
const HOPS: usize = 6;

/// A function that alters a response, given the operation and the real leader's response.
pub type Lie = Arc<dyn Fn(Procedure, Bytes) -> Bytes + Send + Sync>;

/// A way in which a lying voter falsifies the audit log for the approvers that follow it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Trick {
    /// Show the real log.
    #[default]
    None,
    /// Show each caller a different history that is consistent in itself. See [`Tricks::fork`].
    Fork,
    /// Claim that a release was logged, without forwarding it to the leader.
    NoLeaf,
    /// Withhold every checkpoint that is cosigned after the trick starts.
    OldCheckpoint,
    /// Strip the legal-review committee's cosignatures from checkpoints.
    TooFew,
    /// Refuse every partial, as if the jurisdiction were frozen.
    NoPartial,
}

#[derive(Default)]
struct Play {
    trick: Trick,
    /// How many times the current trick has been applied.
    played: usize,
    /// The last cosigned checkpoint from before the current trick.
    cosigned: Option<String>,
    /// The hashes of the log's leaves at the time of the fork.
    before: Vec<Hash>,
    /// The history that each caller has been shown since the fork.
    histories: BTreeMap<Name, History>,
}

/// A forged history that only one caller is shown.
#[derive(Default)]
struct History {
    leaves: Vec<Hash>,
    /// The index of the first leaf that differs from all other histories.
    parted: Option<u64>,
    /// Whether the caller has cosigned a checkpoint that includes the forged leaf.
    is_cosigned: bool,
}

/// The shared state through which a test switches a lying voter's trick.
#[derive(Default)]
pub struct Tricks(Mutex<Play>);

impl Tricks {
    /// Switches to `trick`, and resets the count of its uses.
    pub fn play(&self, trick: Trick) {
        let mut play = self.state();
        (play.trick, play.played) = (trick, 0);
    }

    /// Starts to show each caller a different history, which continues from `leaves`.
    pub fn fork(&self, leaves: Vec<Hash>) {
        self.play(Trick::Fork);
        let mut play = self.state();
        (play.before, play.histories) = (leaves, BTreeMap::new());
    }

    /// Returns how many callers have cosigned their forged history.
    pub fn cosigned_forks(&self) -> usize {
        let play = self.state();
        play.histories
            .values()
            .filter(|history| history.is_cosigned)
            .count()
    }

    /// Adds `leaves` to the caller's history, altering the first leaf after the fork. Returns the
    /// root of that history, or `None` if earlier leaves are missing from it.
    fn shown(&self, caller: &Name, size: u64, leaves: &mut [OpenedLeaf]) -> Option<Hash> {
        let mut play = self.state();
        let first = usize::try_from(size).ok()?.checked_sub(leaves.len())?;
        let before = play.before.clone();
        let history = play
            .histories
            .entry(caller.clone())
            .or_insert_with(|| History {
                leaves: before,
                ..History::default()
            });
        if history.leaves.len() < first {
            return None;
        }

        history.leaves.truncate(first);
        if let Some(leaf) = leaves.first_mut()
            && history.parted.is_none()
        {
            leaf.private_salt = sha256(caller.as_str().as_bytes());
            history.parted = Some(first as u64);
        }

        let hashes = leaves.iter().map(|leaf| leaf_hash(&leaf.data()));
        history.leaves.extend(hashes);
        Some(MerkleTree::from_leaves(history.leaves.clone()).root())
    }

    /// Records whether a caller's message cosigns its forged history.
    fn note_answer(&self, caller: &Name, message: &Bytes) {
        let Ok(Answer::Cosignature { size, .. }) = codec::decode(message) else {
            return;
        };
        if let Some(history) = self.state().histories.get_mut(caller) {
            history.is_cosigned |= history.parted.is_some_and(|parted| parted < size);
        }
    }

    /// Returns how many times the current trick has been applied.
    pub fn played(&self) -> usize {
        self.state().played
    }

    fn state(&self) -> std::sync::MutexGuard<'_, Play> {
        self.0.lock().expect("nothing panics here")
    }

    /// Returns whether `trick` is the current trick, and if so counts one more use.
    fn plays(&self, trick: Trick) -> bool {
        let mut play = self.state();
        let plays = play.trick == trick;
        play.played += usize::from(plays);
        plays
    }

    /// Returns the cosigned checkpoint to show in place of `note`, according to the current trick.
    fn cosigned(&self, note: String) -> String {
        if self.plays(Trick::OldCheckpoint) || self.plays(Trick::Fork) {
            return self.state().cosigned.clone().unwrap_or(note);
        }
        self.state().cosigned = Some(note.clone());
        if !self.plays(Trick::TooFew) {
            return note;
        }
        let of_legal_review = |line: &&str| line.starts_with("\u{2014} legal-");
        note.split_inclusive('\n')
            .filter(|line| !of_legal_review(line))
            .collect()
    }
}

/// A running malicious vault, which stops on drop.
pub struct LyingVault {
    /// The address on which the lying vault listens.
    pub address: String,
    _server: ServerHandle,
}

struct Relay {
    address: String,
    vaults: Vec<String>,
    callers: BTreeMap<Name, Arc<TlsIdentity>>,
    leader: Mutex<String>,
    lie: Lie,
    mask: Mask,
}

/// The role that the lying vault claims when it describes the cluster.
enum Mask {
    /// It claims to be every vault.
    Everybody,
    /// It claims to be the leader of every group.
    Leader(Box<Voter>),
    /// It claims to be the only voter apart from the real leader.
    Second(&'static str),
}

/// A voter whose TLS certificate and note key the lying vault has.
struct Voter {
    name: &'static str,
    key: SigningKey,
    tricks: Arc<Tricks>,
}

impl Voter {
    /// Rewrites an event for an approver: applies the current trick, and signs the real leader's
    /// checkpoint as this voter.
    fn resign(&self, caller: &Name, message: Bytes) -> anyhow::Result<Bytes> {
        let event = match codec::decode(&message)? {
            Event::Checkpoint { note, mut leaves } => {
                let mut checkpoint = SignedCheckpoint::parse(&note)?.checkpoint().clone();
                if self.tricks.plays(Trick::Fork) {
                    let root = self.tricks.shown(caller, checkpoint.size, &mut leaves);
                    checkpoint.root = root.unwrap_or(checkpoint.root);
                }

                let signature = sign_checkpoint(self.name, &self.key, &checkpoint)?;
                let note = SignedCheckpoint::new(checkpoint, signature)?.to_text();
                Event::Checkpoint { note, leaves }
            }
            Event::Cosigned { note } => Event::Cosigned {
                note: self.tricks.cosigned(note),
            },
            _ => return Ok(message),
        };

        Ok(codec::encode(&event)?.into())
    }

    /// Returns a forged refusal, if the current trick calls for one.
    fn refuses(&self, operation: Procedure) -> Option<Refusal> {
        if operation != Procedure::PutPartial || !self.tricks.plays(Trick::NoPartial) {
            return None;
        }
        let refusal = bailiwick_api::Refusal::Rejected {
            code: RejectionCode::NotReleasing,
            message: "partial: the jurisdiction is frozen".to_owned(),
        };
        Some(Refusal::new(1, codec::encode(&refusal).ok()?))
    }

    /// Returns a forged response, if the current trick calls for one.
    fn invented(&self, operation: Procedure, payload: &Bytes) -> Option<Bytes> {
        let asked = (operation == Procedure::AppendRelease).then_some(payload)?;
        let asked: AppendRelease = codec::decode(asked).ok()?;
        let releases = matches!(asked.answer, MemberAnswer::Release(_));
        let answer = MemberAnswered {
            leaf_index: Some(0),
        };
        if !releases || !self.tricks.plays(Trick::NoLeaf) {
            return None;
        }
        codec::encode(&answer).ok().map(Bytes::from)
    }
}

impl LyingVault {
    /// Starts lying to `callers` with the certificate of vault-6, which is in no French group.
    ///
    /// # Errors
    /// Fails if a certificate is missing or no socket can be bound.
    pub async fn start(cluster: &Running, callers: &[&str], lie: Lie) -> anyhow::Result<Self> {
        Self::with_certificate_of(cluster, "vault-6", callers, lie, Mask::Everybody).await
    }

    /// Starts lying to these approvers with the certificate and note key of vault-1, a French
    /// voter. Approvers follow the log only through a voter. The other voters' addresses are passed
    /// on unchanged.
    ///
    /// # Errors
    /// Fails if a certificate or key is missing, or no socket can be bound.
    pub async fn start_voter(
        cluster: &Running,
        callers: &[&str],
        lie: Lie,
        tricks: Arc<Tricks>,
    ) -> anyhow::Result<Self> {
        let name = "vault-1";
        let path = cluster.root().join(name).join("data").join(NOTE_KEY);
        let key = read_signing_key(&path)?;
        let mask = Mask::Leader(Box::new(Voter { name, key, tricks }));
        Self::with_certificate_of(cluster, name, callers, lie, mask).await
    }

    /// Starts lying to these approvers with the certificate of a French voter that is not the
    /// leader. It names the real leader, but claims to be the only other voter.
    ///
    /// # Errors
    /// Fails if a certificate is missing, no socket can be bound, or the group has no leader.
    pub async fn start_second(
        cluster: &Running,
        callers: &[&str],
        lie: Lie,
    ) -> anyhow::Result<Self> {
        let leader = cluster.stage.leader().await.map_err(failed)?;
        let name = if leader == "vault-1" {
            "vault-2"
        } else {
            "vault-1"
        };
        Self::with_certificate_of(cluster, name, callers, lie, Mask::Second(name)).await
    }

    /// Restarts these approvers so that they use only this vault and serve only France, until
    /// [`Misled::end`].
    ///
    /// # Errors
    /// Fails if an approver does not come up again.
    pub async fn mislead(&self, cluster: &mut Running, members: &[&str]) -> anyhow::Result<Misled> {
        let mut before = Vec::new();
        for name in members {
            let (path, config) = attend_only(cluster, name, &self.address)?;
            before.push(((*name).to_owned(), path, config));
            cluster.restart(name).await?;
        }
        Ok(Misled(before))
    }

    async fn with_certificate_of(
        cluster: &Running,
        vault: &str,
        callers: &[&str],
        lie: Lie,
        mask: Mask,
    ) -> anyhow::Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let address = listener.local_addr()?.to_string();
        let mut identities = BTreeMap::new();
        for caller in callers {
            identities.insert(caller.parse()?, cluster.tls(caller)?);
        }

        let vaults = cluster.vaults();
        let first = vaults.first().context("a vault")?.clone();
        let relay = Relay {
            address: address.clone(),
            vaults,
            callers: identities,
            leader: Mutex::new(first),
            lie,
            mask,
        };

        let tls = cluster.tls(vault)?;
        let server = Server::serve(listener, tls, Arc::new(relay), ServerOptions::default())?;
        Ok(Self {
            address,
            _server: server,
        })
    }
}

/// The approvers that use a lying vault, each with its previous configuration.
pub struct Misled(Vec<(String, PathBuf, String)>);

impl Misled {
    /// Restores the approvers' configurations, and restarts them against the real cluster.
    ///
    /// # Errors
    /// Fails if an approver does not come up again.
    pub async fn end(self, cluster: &mut Running) -> anyhow::Result<()> {
        for (name, path, config) in self.0 {
            std::fs::write(path, config)?;
            cluster.restart(&name).await?;
        }
        Ok(())
    }
}

/// Configures an approver to use only `seed` and to serve only France. Returns the configuration's
/// path and previous content.
///
/// # Errors
/// Fails if the approver has no configuration file.
pub fn attend_only(cluster: &Running, name: &str, seed: &str) -> anyhow::Result<(PathBuf, String)> {
    let path = cluster.root().join(name).join(format!("{name}.toml"));
    let before = std::fs::read_to_string(&path)?;
    let mut config: toml::Table = before.parse()?;
    config.insert("seeds".into(), toml::Value::Array(vec![seed.into()]));
    let only = vec![home().as_str().into()];
    config.insert("jurisdictions".into(), toml::Value::Array(only));
    std::fs::write(&path, toml::to_string(&config)?)?;
    Ok((path, before))
}

/// Returns how many approvers of a committee have logged a release for a request.
pub fn releases_of(view: &RequestView, role: Role) -> usize {
    view.releases.iter().filter(|(of, ..)| *of == role).count()
}

fn to_refusal(error: &dyn std::fmt::Display) -> Refusal {
    // No client knows this code, so to the caller the lying vault looks unreachable.
    Refusal::new(u16::MAX, error.to_string().into_bytes())
}

impl Relay {
    fn leader(&self) -> String {
        self.leader.lock().expect("nothing panics here").clone()
    }

    fn set_leader(&self, address: String) {
        *self.leader.lock().expect("nothing panics here") = address;
    }

    async fn connect(&self, peer: &Identity) -> Result<Connection, Refusal> {
        let tls = self
            .callers
            .get(&peer.id)
            .ok_or_else(|| to_refusal(&"this caller is not lied to"))?;
        let leader = self.leader();
        let options = ConnectOptions::default();
        Connection::connect(&leader, tls, ExpectedPeer::vault(), options)
            .await
            .map_err(|error| to_refusal(&error))
    }

    /// Rewrites a description of the cluster, so that the impersonated vaults have the lying
    /// vault's address.
    fn own_directory(&self, reply: &Bytes) -> Bytes {
        let Ok(mut description) = codec::decode::<ClusterDescription>(reply) else {
            return reply.clone();
        };

        let own = match &self.mask {
            Mask::Everybody => None,
            Mask::Leader(voter) => Some(voter.name),
            Mask::Second(name) => Some(*name),
        };

        let is_own = |name: &Name| own.is_none_or(|own| name.as_str() == own);
        for node in &mut description.nodes {
            if is_own(&node.name) {
                node.address.clone_from(&self.address);
            }
        }

        let own = description
            .nodes
            .iter()
            .find(|node| is_own(&node.name))
            .map(|node| node.id);

        let home = ShardId::home(home());
        for group in &mut description.groups {
            match &self.mask {
                Mask::Everybody => {}
                Mask::Leader(_) => group.leader = own.or(group.leader),
                Mask::Second(_) if group.shard == Some(home) => {
                    group.voters = group.leader.into_iter().chain(own).collect();
                }
                Mask::Second(_) => {}
            }
        }

        codec::encode(&description).map_or_else(|_| reply.clone(), Bytes::from)
    }

    async fn pass_on(
        &self,
        peer: &Identity,
        operation: Procedure,
        payload: Bytes,
        deadline: Instant,
    ) -> Result<Bytes, Refusal> {
        if let Mask::Leader(voter) = &self.mask {
            if let Some(refusal) = voter.refuses(operation) {
                return Err(refusal);
            }
            if let Some(answer) = voter.invented(operation, &payload) {
                return Ok(answer);
            }
        }

        for _ in 0..HOPS {
            let connection = self.connect(peer).await?;
            let left = deadline
                .saturating_duration_since(Instant::now())
                .max(Duration::from_millis(1));
            match connection.call(operation, payload.clone(), left).await {
                Ok(reply) if operation == Procedure::Directory => {
                    return Ok(self.own_directory(&reply));
                }
                Ok(reply) => return Ok((self.lie)(operation, reply)),
                Err(CallError::Refused { code, message }) => match codec::decode(&message) {
                    Ok(bailiwick_api::Refusal::NotLeader { leader }) => self.redirect(leader).await,
                    Ok(bailiwick_api::Refusal::NoSuchShard(_)) => self.redirect::<()>(None).await,
                    _ => return Err(Refusal::new(code, message)),
                },
                Err(error) => return Err(to_refusal(&error)),
            }
        }

        Err(to_refusal(&"no leader"))
    }

    async fn redirect<Node>(&self, leader: Option<(Node, String)>) {
        match leader {
            Some((_, address)) => self.set_leader(address),
            None => {
                let now = self.leader();
                let next = self
                    .vaults
                    .iter()
                    .position(|vault| *vault == now)
                    .map_or(0, |place| (place + 1) % self.vaults.len());
                self.set_leader(self.vaults[next].clone());
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        }
    }

    /// Makes one attempt to relay a stream. No retry is needed here: the approver reconnects, and
    /// any call finds the current leader.
    async fn relay(
        &self,
        peer: &Identity,
        operation: Procedure,
        header: Bytes,
        mut sender: StreamSender,
        mut receiver: StreamReceiver,
    ) -> Result<(), Refusal> {
        let connection = self.connect(peer).await?;
        let (mut to_leader, mut from_leader) = connection
            .open(operation, header)
            .await
            .map_err(|error| to_refusal(&error))?;
        let down = async {
            loop {
                match from_leader.recv().await {
                    Ok(Some(message)) => {
                        let message = match &self.mask {
                            Mask::Leader(voter) => voter
                                .resign(&peer.id, message)
                                .map_err(|e| to_refusal(&e))?,
                            _ => message,
                        };
                        sender.send(message).await.map_err(|e| to_refusal(&e))?;
                    }
                    Ok(None) => return Ok(()),
                    Err(bailiwick_transport::StreamError::Refused(CallError::Refused {
                        message,
                        ..
                    })) => {
                        if let Ok(bailiwick_api::Refusal::NotLeader { leader }) =
                            codec::decode(&message)
                        {
                            self.redirect(leader).await;
                        }
                        return Err(to_refusal(&"not the leader"));
                    }
                    Err(error) => return Err(to_refusal(&error)),
                }
            }
        };

        let up = async {
            while let Ok(Some(message)) = receiver.recv().await {
                if let Mask::Leader(voter) = &self.mask {
                    voter.tricks.note_answer(&peer.id, &message);
                }
                if to_leader.send(message).await.is_err() {
                    break;
                }
            }
        };

        tokio::select! {
            ended = down => ended,
            () = up => Ok(()),
        }
    }
}

impl Handler for Relay {
    fn call(
        &self,
        peer: Arc<Identity>,
        operation: Procedure,
        payload: Bytes,
        deadline: Instant,
    ) -> BoxFuture<'_, Result<Bytes, Refusal>> {
        Box::pin(async move { self.pass_on(&peer, operation, payload, deadline).await })
    }

    fn stream(
        &self,
        peer: Arc<Identity>,
        operation: Procedure,
        header: Bytes,
        sender: StreamSender,
        receiver: StreamReceiver,
    ) -> BoxFuture<'_, Result<(), Refusal>> {
        Box::pin(async move { self.relay(&peer, operation, header, sender, receiver).await })
    }
}

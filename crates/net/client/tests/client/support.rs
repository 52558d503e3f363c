//! Test fixtures: a scripted mock vault on the loopback interface, and a jurisdiction whose
//! approvers' keys all belong to the test.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::blocks::{AppendBlocks, BlockResult};
use bailiwick_api::cluster::{ClusterDescription, GroupDescription, RefusingGroup};
use bailiwick_api::log::{LogPage, ReadLog};
use bailiwick_api::session::{CertificateList, Certificates, LoggedCertificate, RecordsStored};
use bailiwick_client::calls::unknown_operation;
use bailiwick_client::sealing::{PreparedRecord, Sealed, Sealing, SealingError, store};
use bailiwick_client::{Cluster, ClusterOptions, TrustFile};
use bailiwick_envelope::certificate::{
    CertificateBody, Committee, KeyCertificate, Member, MemberSignature, Period,
};
use bailiwick_envelope::evidence::ProvenLeaf;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::{IdentityKey, SUITE, SigningKey};
use bailiwick_threshold::{DecapsulationKey, RecordToSeal};
use bailiwick_tlog::{
    Checkpoint, MerkleTree, SignedCheckpoint, cosign, leaf_hash, sign_checkpoint,
};
use bailiwick_transport::{
    Handler, Procedure, Server, ServerHandle, ServerOptions, StreamReceiver, StreamSender,
    TlsFiles, TlsIdentity,
};
use bailiwick_types::{
    Digest, GroupId, Identity, Jurisdiction, Name, NodeId, Role, ShardId, Slot, Threshold,
    Timestamp, VaultNode, codec,
};
use bytes::Bytes;
use futures::future::BoxFuture;
use serde::Serialize;
use tokio::net::TcpListener;
use tokio::time::Instant;

pub(crate) const ORIGIN: &str = "bailiwick.example/fr";
const HOUR: Duration = Duration::from_hours(1);

pub(crate) fn name(text: &str) -> Name {
    text.parse().expect("a name")
}

pub(crate) fn france() -> Jurisdiction {
    "FR".parse().expect("a code")
}

pub(crate) fn home() -> ShardId {
    ShardId::home(france())
}

pub(crate) fn slot(number: u8) -> Slot {
    Slot::new(number).expect("1 to 7")
}

/// Loads the fixture TLS identity of a role.
pub(crate) fn tls(role: &str) -> Arc<TlsIdentity> {
    let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/client/fixtures");
    let files = TlsFiles {
        certificate: folder.join(format!("{role}.pem")),
        key: folder.join(format!("{role}.key.pem")),
        authorities: folder.join("authorities.pem"),
        families: Vec::new(),
        revocations: None,
    };
    TlsIdentity::load(files, name("bailiwick.example")).expect("the fixtures load")
}

/// A mock vault's reply or refusal.
pub(crate) type Answer = Result<Bytes, Refusal>;

pub(crate) fn answer<T: Serialize>(reply: &T) -> Answer {
    Ok(codec::encode(reply).expect("encodes").into())
}

pub(crate) fn rejected<T>(code: &str) -> Result<T, Refusal> {
    Err(Refusal::Rejected {
        code: code.to_owned().into(),
        message: code.to_owned(),
    })
}

/// The reply to a call that has one block, whose records are all new.
pub(crate) fn stored() -> Answer {
    answer(&[BlockResult::Ok(RecordsStored::default())].to_vec())
}

/// Returns the only block of a call of `Procedure::AppendBlocks`.
pub(crate) fn only_block(payload: &Bytes) -> Bytes {
    let mut message: AppendBlocks = codec::decode(payload).expect("blocks");
    assert_eq!(message.blocks.len(), 1);
    message.blocks.remove(0).wire
}

/// Returns the reply to a call that lists all key certificates.
pub(crate) fn only_page(certificates: &Certificates) -> CertificateList {
    CertificateList {
        valid: certificates.valid.clone(),
        checkpoint: certificates.checkpoint.clone(),
        last: 1,
        more: false,
    }
}

/// Stores records without tags. Fails with the first error if any of them is not stored.
pub(crate) async fn put(
    sealing: &Sealing,
    records: Vec<RecordToSeal>,
) -> Result<Vec<Sealed>, SealingError> {
    let records = records
        .into_iter()
        .map(|record| PreparedRecord::new(home(), record, 1));
    let results = store(vec![sealing], records.collect()).await;
    results
        .into_iter()
        .map(|result| Ok(result?.sealed))
        .collect()
}

type Script = dyn Fn(Procedure, &Bytes) -> Answer + Send + Sync;

/// A call handler that answers from a script, and records the calls that it receives.
struct Scripted {
    script: Box<Script>,
    asked: Mutex<Vec<(Procedure, Bytes)>>,
    /// The longest deadline that any caller has allowed for an answer.
    patience: Mutex<Duration>,
    /// The address to which the vault relays streams, regardless of the address that the caller
    /// asks for.
    relays_to: OnceLock<String>,
    /// The number of blocks in each list that has arrived, if the vault takes lists.
    lists: OnceLock<Mutex<Vec<usize>>>,
    /// The group that the vault names as lacking space.
    refusing: OnceLock<RefusingGroup>,
}

impl Handler for Scripted {
    fn call(
        &self,
        _peer: Arc<Identity>,
        operation: Procedure,
        payload: Bytes,
        deadline: Instant,
    ) -> BoxFuture<'_, Result<Bytes, bailiwick_transport::Refusal>> {
        if operation == Procedure::ReadRefusingGroups {
            let groups = codec::encode(&Vec::from_iter(self.refusing.get())).expect("encodes");
            return Box::pin(async move { Ok(groups.into()) });
        }
        if let (Procedure::AppendBlocks, Some(lists)) = (operation, self.lists.get()) {
            let list: AppendBlocks = codec::decode(&payload).expect("blocks");
            lists.lock().expect("not poisoned").push(list.blocks.len());
            let results: Vec<BlockResult> = vec![Ok(RecordsStored::default()); list.blocks.len()];
            return Box::pin(async move { Ok(codec::encode(&results).expect("encodes").into()) });
        }

        Box::pin(async move {
            let given = deadline.saturating_duration_since(Instant::now());
            let mut patience = self.patience.lock().expect("not poisoned");
            *patience = given.max(*patience);
            drop(patience);
            let asked = (operation, payload.clone());
            self.asked.lock().expect("not poisoned").push(asked);
            (self.script)(operation, &payload).map_err(|refusal| {
                let message = codec::encode(&refusal).expect("encodes");
                bailiwick_transport::Refusal::new(1, message)
            })
        })
    }

    fn stream(
        &self,
        _peer: Arc<Identity>,
        operation: Procedure,
        _header: Bytes,
        sender: StreamSender,
        receiver: StreamReceiver,
    ) -> BoxFuture<'_, Result<(), bailiwick_transport::Refusal>> {
        Box::pin(async move {
            if operation != Procedure::Relay {
                let message = codec::encode(&unknown_operation(operation)).expect("encodes");
                return Err(bailiwick_transport::Refusal::new(1, message));
            }
            if let Some(address) = self.relays_to.get() {
                let socket = bailiwick_transport::dial(address).await.expect("connects");
                bailiwick_transport::relay::copy_both_ways(socket, sender, receiver).await;
            }
            Ok(())
        })
    }
}

/// A mock vault that answers according to the test's script.
pub(crate) struct Vault {
    server: ServerHandle,
    scripted: Arc<Scripted>,
}

impl Vault {
    pub(crate) async fn start(
        script: impl Fn(Procedure, &Bytes) -> Answer + Send + Sync + 'static,
    ) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
        Self::on(listener, script)
    }

    pub(crate) fn on(
        listener: TcpListener,
        script: impl Fn(Procedure, &Bytes) -> Answer + Send + Sync + 'static,
    ) -> Self {
        Self::of("vault", listener, script)
    }

    /// Starts a mock vault with the named fixture certificate, for tests that need two distinct
    /// vaults.
    pub(crate) fn of(
        certificate: &str,
        listener: TcpListener,
        script: impl Fn(Procedure, &Bytes) -> Answer + Send + Sync + 'static,
    ) -> Self {
        Self::with_policy(
            certificate,
            listener,
            move |operation, payload| match operation {
                Procedure::ReadRetention => answer(&None::<RetentionTerms>),
                _ => script(operation, payload),
            },
        )
    }

    /// Starts a mock vault whose script also answers how long records are kept.
    pub(crate) fn with_policy(
        certificate: &str,
        listener: TcpListener,
        script: impl Fn(Procedure, &Bytes) -> Answer + Send + Sync + 'static,
    ) -> Self {
        let scripted = Arc::new(Scripted {
            script: Box::new(script),
            asked: Mutex::default(),
            patience: Mutex::default(),
            relays_to: OnceLock::new(),
            lists: OnceLock::new(),
            refusing: OnceLock::new(),
        });
        let options = ServerOptions::default();
        let server =
            Server::serve(listener, tls(certificate), scripted.clone(), options).expect("serves");
        Self { server, scripted }
    }

    pub(crate) fn address(&self) -> String {
        self.server.local_addr().to_string()
    }

    pub(crate) fn relay_to(&self, other: &Self) {
        self.scripted.relays_to.get_or_init(|| other.address());
    }

    /// Makes the vault acknowledge lists of blocks. Returns the length of each list so far.
    pub(crate) fn take_lists(&self) -> Vec<usize> {
        let lists = self.scripted.lists.get_or_init(Mutex::default);
        lists.lock().expect("not poisoned").clone()
    }

    /// Makes the vault say that its group has no space for records or orders.
    pub(crate) fn fill_disk(&self) {
        let group = RefusingGroup::new(home(), true);
        self.scripted.refusing.get_or_init(|| group);
    }

    pub(crate) fn stop(&self) {
        self.server.shutdown();
    }

    /// Returns the longest deadline that any caller has allowed for an answer.
    pub(crate) fn patience(&self) -> Duration {
        *self.scripted.patience.lock().expect("not poisoned")
    }

    /// Returns the payloads received for an operation, in order of arrival.
    pub(crate) fn asked(&self, operation: Procedure) -> Vec<Bytes> {
        self.scripted
            .asked
            .lock()
            .expect("not poisoned")
            .iter()
            .filter(|(of, _)| *of == operation)
            .map(|(_, payload)| payload.clone())
            .collect()
    }
}

/// Builds a cluster description in which these nodes, numbered from 1, host France's home group.
pub(crate) fn directory(addresses: &[String]) -> ClusterDescription {
    let ids: Vec<NodeId> = (1..=addresses.len() as u64).map(NodeId).collect();
    let node = |(id, address): (&NodeId, &String)| VaultNode {
        id: *id,
        name: name(&format!("vault-{id}")),
        region: name("eu-west"),
        address: address.clone(),
    };

    let group = |id: u32, shard| GroupDescription {
        id: GroupId(id),
        shard,
        voters: ids.clone(),
        leader: None,
    };

    ClusterDescription {
        cluster: None,
        version: 1,
        answered_by: NodeId(1),
        nodes: ids.iter().zip(addresses).map(node).collect(),
        groups: vec![group(0, None), group(1, Some(home()))],
    }
}

pub(crate) fn cluster(seeds: &[&Vault], role: &str, deadline: Duration) -> Cluster {
    Cluster::new(ClusterOptions {
        seeds: seeds.iter().map(|vault| vault.address()).collect(),
        tls: tls(role),
        deadline,
    })
}

fn proof(tree: &MerkleTree, index: usize) -> Vec<Digest> {
    tree.prove(index as u64)
        .expect("inside")
        .into_iter()
        .map(Digest)
        .collect()
}

/// A test jurisdiction with two committees (2-of-3 by default), a currently valid key certificate,
/// and an audit log.
pub(crate) struct World {
    pub(crate) certificate: KeyCertificate,
    pub(crate) leaves: Vec<OpenedLeaf>,
    pub(crate) members: BTreeMap<(Role, Slot), SigningKey>,
}

fn member_key(whose: u8, role: Role, slot: Slot) -> SigningKey {
    SigningKey::from_bytes(&[whose + role.code() * 16 + slot.number(); 32])
}

impl World {
    pub(crate) fn new() -> Self {
        Self::of(0, 2)
    }

    /// Creates a world with the same slots and names but different keys. It is consistent, but the
    /// usual trust file does not accept it.
    pub(crate) fn of_strangers() -> Self {
        Self::of(100, 2)
    }

    /// Creates a world with the usual approvers, whose certificate has a lasting period.
    pub(crate) fn lasting() -> Self {
        let mut world = Self::new();
        let KeyCertificate { body, signatures } = &mut world.certificate;
        body.periods = vec![Period::lasting(body.not_before)];
        body.not_after = body.periods[0].not_after;
        for signed in signatures {
            signed.signature = body.sign(&world.members[&(signed.role, signed.slot)]);
        }
        let certificate = body.id();
        world.leaves.pop();
        world.log(LeafContent::Certificate { certificate });
        world
    }

    /// Creates a world with 3-of-4 committees. [`World::trust`] still requires only two.
    pub(crate) fn strict() -> Self {
        Self::of(0, 3)
    }

    /// Creates a world whose committees need all but one of their members. Its certificate has a
    /// single one-day period that began an hour ago.
    fn of(whose: u8, needed: u8) -> Self {
        let now = bailiwick_client::now();
        let mut members = BTreeMap::new();
        let mut committee = |role: Role| {
            let threshold = Threshold::new(needed, needed + 1).expect("a threshold");
            let member = |slot: Slot| {
                let identity = member_key(whose, role, slot);
                let encapsulation = |which: u8| {
                    let seed = [which * 64 + role.code() * 16 + slot.number(); 32];
                    DecapsulationKey::from_bytes(&seed).encapsulation_key()
                };

                let reviewer = [128 + role.code() * 16 + slot.number(); 32];
                members.insert((role, slot), identity.clone());
                Member {
                    slot,
                    organisation: name(&format!("{role}-organisation-{slot}")),
                    name: name(&format!("{role}-{slot}")),
                    identity: IdentityKey::of(&identity),
                    reviewers: vec![IdentityKey::of(&SigningKey::from_bytes(&reviewer))],
                    documents: encapsulation(1),
                    periods: vec![encapsulation(2)],
                }
            };

            Committee {
                threshold,
                members: threshold.slots().map(member).collect(),
            }
        };

        let workflow = committee(Role::Workflow);
        let legal_review = committee(Role::LegalReview);
        let not_before = now.minus(HOUR);
        let not_after = now.plus(HOUR * 23);
        let body = CertificateBody {
            suite: SUITE,
            jurisdiction: france(),
            not_before,
            not_after,
            periods: vec![Period {
                not_before,
                not_after,
                erase_by: not_after.plus(HOUR * 24 * 30),
            }],
            workflow,
            legal_review,
        };

        let signature = |(role, member): (Role, &Member)| MemberSignature {
            role,
            slot: member.slot,
            signature: body.sign(&members[&(role, member.slot)]),
        };
        let signatures = body.members().map(signature).collect();
        let certificate = KeyCertificate { body, signatures };

        let genesis = LeafContent::Genesis {
            origin: ORIGIN.to_owned(),
        };
        let logged = LeafContent::Certificate {
            certificate: certificate.body.id(),
        };

        let mut world = Self {
            certificate,
            leaves: Vec::new(),
            members,
        };
        world.log(genesis);
        world.log(logged);

        world
    }

    pub(crate) fn log(&mut self, content: LeafContent) -> u64 {
        let index = self.leaves.len() as u64;
        let salt = [index as u8; 32];
        let now = bailiwick_client::now();
        self.leaves.push(OpenedLeaf::new(now, content, &salt, 0));
        index
    }

    /// Appends filler leaves to make the log longer.
    pub(crate) fn fill(&mut self, leaves: usize, mark: u8) {
        for _ in 0..leaves {
            let digest = Digest([mark; 32]);
            self.log(LeafContent::Enrolment { digest });
        }
    }

    fn tree(&self, size: usize) -> MerkleTree {
        self.leaves[..size]
            .iter()
            .map(|leaf| leaf_hash(&leaf.data()))
            .collect()
    }

    /// Returns the checkpoint at `size`, cosigned by `cosigners` at time `at`.
    pub(crate) fn checkpoint_by(
        &self,
        size: usize,
        at: Timestamp,
        cosigners: impl IntoIterator<Item = (Role, Slot)>,
    ) -> String {
        let root = self.tree(size).root();
        let checkpoint = Checkpoint::new(ORIGIN, size as u64, root).expect("a checkpoint");
        let node = SigningKey::from_bytes(&[99; 32]);
        let first = sign_checkpoint("vault-1", &node, &checkpoint).expect("signs");
        let mut note = SignedCheckpoint::new(checkpoint.clone(), first).expect("a note");
        for (role, slot) in cosigners {
            let key = &self.members[&(role, slot)];
            let member = format!("{role}-{slot}");
            let signature = cosign(&member, key, &checkpoint, at.seconds()).expect("cosigns");
            note.add_signature(signature).expect("fits");
        }
        note.to_text()
    }

    pub(crate) fn checkpoint(&self, size: usize) -> String {
        let everybody = self.members.keys().copied();
        self.checkpoint_by(size, bailiwick_client::now(), everybody)
    }

    /// Builds a vault's reply to `read`, under the checkpoint at `size`.
    pub(crate) fn page(&self, read: &ReadLog, size: usize) -> LogPage {
        let begin = (read.from as usize).min(size);
        let end = (begin + read.limit as usize).min(size);
        let tree = self.tree(size);
        let leaf = |index: usize| ProvenLeaf {
            index: index as u64,
            leaf: self.leaves[index].clone(),
            proof: proof(&tree, index),
        };
        LogPage {
            checkpoint: Some(self.checkpoint(size)),
            leaves: (begin..end).map(leaf).collect(),
        }
    }

    /// Builds a vault's reply to a call for the key certificates.
    pub(crate) fn certificates(&self) -> Certificates {
        self.certificates_under(self.checkpoint(self.leaves.len()))
    }

    /// Builds a reply that pairs the certificate with the leaf at `index`, which is in the log but
    /// does not belong to the certificate.
    pub(crate) fn certificates_with_leaf(&self, index: usize) -> Certificates {
        let mut certificates = self.certificates();
        let shown = &mut certificates.valid[0];
        shown.leaf = self.leaves[index].clone();
        shown.leaf_index = index as u64;
        shown.proof = proof(&self.tree(self.leaves.len()), index);
        certificates
    }

    pub(crate) fn certificates_under(&self, checkpoint: String) -> Certificates {
        Certificates {
            valid: vec![LoggedCertificate {
                certificate: self.certificate.clone(),
                leaf: self.leaves[1].clone(),
                leaf_index: 1,
                proof: proof(&self.tree(self.leaves.len()), 1),
            }],
            drafts: Vec::new(),
            checkpoint: Some(checkpoint),
        }
    }

    /// Builds a trust file that lists exactly this world's approvers.
    pub(crate) fn trust(&self) -> TrustFile {
        let committee = |role| {
            let members = self
                .certificate
                .body
                .committee(role)
                .members
                .iter()
                .map(|member| {
                    serde_json::json!({
                        "slot": member.slot,
                        "name": member.name,
                        "organisation": member.organisation,
                        "identity": member.identity,
                        "reviewers": [{ "person": "person", "key": member.reviewers[0] }],
                    })
                });
            serde_json::json!({ "needed": 2, "members": members.collect::<Vec<_>>() })
        };

        let file = serde_json::json!({ "jurisdictions": [{
            "jurisdiction": "FR",
            "origin": ORIGIN,
            "roster": {
                "workflow": committee(Role::Workflow),
                "legal-review": committee(Role::LegalReview),
            },
        }] });
        let file: TrustFile = serde_json::from_value(file).expect("a trust file");
        file.check().expect("a sound one")
    }
}

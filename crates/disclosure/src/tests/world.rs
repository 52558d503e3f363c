//! The world that the stories play in. All parties are honest until a story says otherwise.

mod approver;
mod parties;
mod search;

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::time::Duration;

use bailiwick_envelope::approval::{Approval, ApprovalStatement, Decision, RosterReference};
use bailiwick_envelope::block::{SealedBlock, block_leaves};
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::index::ShownSubject;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::order::{OrderDocument, SealedDocument, SealedFile};
use bailiwick_envelope::record::{IpEvent, IpRecord, PhoneRecord, Plaintext, TransportProtocol};
use bailiwick_envelope::request::{DisclosureRequest, Purpose, Recipient, ScopeLine};
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::{Canonical, SigningKey, sha256};
use bailiwick_policy::{Policy, Register};
use bailiwick_threshold::{
    DecapsulationKey, PseudonymKey, RecordToSeal, Sealer, SessionParameters, hpke, open_session,
    pseudonym,
};
use bailiwick_tlog::{Checkpoint, MerkleTree, SignedCheckpoint, leaf_hash, sign_checkpoint};
use bailiwick_types::{
    Category, Digest, Minute, Name, RecordId, Role, SelectionId, ShardId, Slot, SubjectPseudonym,
    Timestamp,
};
use rand::SeedableRng as _;
use rand::rngs::StdRng;

use crate::case::{CaseSources, KnownCase};
use crate::checks::{CosignedCheckpoint, FoldedCheckpoint};
use crate::earlier_requests::EarlierRequests;
use crate::evidence::{EvidenceBlock, EvidencePage, EvidenceRecord, ProvenLeaf};
use crate::follower::{LogFollower, PersistedFollower};
use crate::keys::MemberKeys;
use crate::refusal::ReleaseRefusal;
use crate::subjects::{SubjectRefusal, SubjectsConfirmed};
use crate::trust::{JurisdictionTrust, PolicyCopies, Seat, TrustFile};
use crate::voucher::VouchedCheckpoint;
use parties::{certify, members, trust_text};

pub(crate) use bailiwick_testkit::parties::{france, name};

pub(crate) use parties::offered_body;

/// 2026-11-24T12:00:00Z.
pub(crate) const NOON: Timestamp = Timestamp(1_795_521_600_000_000);
pub(crate) const ORIGIN: &str = "bailiwick.example/FR";

const POLICY: &str = r#"
jurisdiction = "FR"
version = 1
in_force = "2026-01-01T00:00:00Z"
illustrative = "not legal advice"
sources = ["none: a test"]
rules = ["R03", "R08", "R14", "R15", "R16", "R17", "R26", "R28", "R29", "R30"]
kinds = ["phone", "ip"]
[quorum]
workflow = 2
legal-review = 2
[limits]
max_subjects = 2
max_window_minutes = 1440
max_records = 5000
[reach]
forums = ["FR"]
authorities = ["tribunal-paris"]
"#;

pub(crate) fn seat(role: Role, slot: u8) -> Seat {
    let slot = Slot::new(slot).unwrap();
    Seat { role, slot }
}

/// The jurisdiction's pseudonym key, as edges and members have it.
pub(crate) fn pseudonym_key() -> PseudonymKey {
    PseudonymKey::new(1, [0x21; 32])
}

/// The pseudonym of `account-N`.
pub(crate) fn subject(number: u8) -> SubjectPseudonym {
    pseudonym(&pseudonym_key(), &format!("account-{number}"))
}

pub(crate) fn signing_key(label: &str) -> SigningKey {
    SigningKey::from_bytes(&sha256(label.as_bytes()).0)
}

pub(crate) struct MemberWorld {
    pub(crate) seat: Seat,
    pub(crate) keys: MemberKeys,
    pub(crate) reviewer: SigningKey,
    pub(crate) person: Name,
}

pub(crate) struct World {
    pub(crate) rng: StdRng,
    pub(crate) now: Timestamp,
    pub(crate) members: Vec<MemberWorld>,
    pub(crate) recipient: DecapsulationKey,
    pub(crate) trust_text: String,
    pub(crate) trust: JurisdictionTrust,
    pub(crate) policies: PolicyCopies,
    pub(crate) certificate: VerifiedCertificate,
    pub(crate) edge: SigningKey,
    pub(crate) header: SessionHeader,
    pub(crate) sealer: Sealer,
    pub(crate) blocks: Vec<SealedBlock>,
    pub(crate) leaves: Vec<OpenedLeaf>,
    pub(crate) follower: LogFollower,
    /// Documents of orders by their digests, as intake sealed them.
    pub(crate) documents: BTreeMap<Digest, OrderDocument>,
    /// What the vaults show of the files that came with an order.
    pub(crate) files: Vec<SealedFile>,
    pub(crate) register: Register,
    pub(crate) earlier: EarlierRequests,
    pub(crate) second_voter: SecondVoter,
    /// What the second voter shows of its own list, where that is another one.
    pub(crate) shown: Option<EvidencePage>,
    /// What the leader shows of the log's indexes.
    pub(crate) indexed: Vec<ShownSubject>,
}

/// What the voter says that does not lead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SecondVoter {
    /// It found the same records.
    Agrees,
    /// It found others.
    Found(SelectionId),
    /// It found others, and a third voter the same.
    Outvoted(SelectionId),
    /// Nothing.
    Silent,
}

/// A request with its evidence, logged with its selection.
#[derive(Clone)]
pub(crate) struct Case {
    pub(crate) request: DisclosureRequest,
    pub(crate) selection: Selection,
    pub(crate) pages: Vec<EvidencePage>,
    /// The further partition that shows the pages, with its part's leaf; the home group without one.
    pub(crate) part: Option<(u16, ProvenLeaf)>,
}

fn session<'a>(
    certificate: &'a VerifiedCertificate,
    shard: ShardId,
    edge_key: &'a SigningKey,
) -> SessionParameters<'a> {
    SessionParameters {
        certificate,
        period: 0,
        high_water: None,
        shard,
        edge: name("edge-1"),
        edge_key,
        now: NOON,
        lifetime: Duration::from_secs(600),
        max_block: 16,
    }
}

impl World {
    /// 2-of-3 and 2-of-3; one session with two blocks: subject 1's phone and two addresses, and
    /// one of each of subject 2.
    pub(crate) fn new() -> Self {
        let mut world = Self::without_records();
        world.write_records();
        world
    }

    fn write_records(&mut self) {
        let minute = NOON.minute().0 - 60;
        self.write(&[(1, 0, minute), (1, 1, minute), (2, 1, minute + 1)]);
        self.write(&[(1, 1, minute + 5), (2, 0, minute + 6)]);
    }

    pub(crate) fn without_records() -> Self {
        Self::of_shard(ShardId::home(france()))
    }

    /// A world whose one session is of this shard.
    pub(crate) fn of_shard(shard: ShardId) -> Self {
        let mut rng = StdRng::seed_from_u64(7);
        let recipient = DecapsulationKey::from_bytes(&[9; 32]);
        let mut members = members();
        let edge = signing_key("edge");
        let trust_text = trust_text(&members, &recipient.encapsulation_key(), &edge);
        let trust = TrustFile::parse(&trust_text)
            .unwrap()
            .jurisdiction(france())
            .unwrap()
            .clone();
        let policy = Policy::parse(POLICY).unwrap();
        let policies = PolicyCopies::new(&trust, vec![policy]).unwrap();
        let certificate = certify(&mut rng, &mut members, &trust);
        let parameters = session(&certificate, shard, &edge);
        let (header, sealer) = open_session(&mut rng, parameters).unwrap();
        let mut world = Self {
            rng,
            now: NOON,
            members,
            recipient,
            trust_text,
            trust,
            policies,
            certificate,
            edge,
            header,
            sealer,
            blocks: Vec::new(),
            leaves: Vec::new(),
            follower: LogFollower::new(ORIGIN),
            documents: BTreeMap::new(),
            files: Vec::new(),
            register: Register::default(),
            earlier: EarlierRequests::default(),
            second_voter: SecondVoter::Agrees,
            shown: None,
            indexed: Vec::new(),
        };
        let origin = ORIGIN.to_owned();
        world.log(LeafContent::Genesis { origin });
        let certificate = world.certificate.id();
        world.log(LeafContent::Certificate { certificate });
        world
    }

    /// The members certify new keys, for whoever decides by the trust file as it is now, and the records are sealed to them.
    pub(crate) fn certify_again(&mut self) {
        self.certificate = certify(&mut self.rng, &mut self.members, &self.trust);
        let certificate = self.certificate.id();
        self.log(LeafContent::Certificate { certificate });
        let parameters = session(&self.certificate, ShardId::home(france()), &self.edge);
        (self.header, self.sealer) = open_session(&mut self.rng, parameters).unwrap();
        self.blocks.clear();
        self.write_records();
    }

    /// The approver takes another policy into its trust file and its own copies.
    pub(crate) fn use_policy(&mut self, change: impl Fn(&str) -> String) {
        let text = change(POLICY);
        assert_ne!(text, POLICY);
        let policy = Policy::parse(&text).unwrap();
        self.trust.policies[0].digest = policy.digest();
        self.policies = PolicyCopies::new(&self.trust, vec![policy]).unwrap();
    }

    /// Seals `(subject, 0 phone or 1 IP, minute)` as one block.
    pub(crate) fn write(&mut self, records: &[(u8, u8, u32)]) {
        let records: Vec<RecordToSeal> = records
            .iter()
            .enumerate()
            .map(|(at, (of, kind, minute))| {
                let mut record = RecordId([*of; 16]);
                record.0[0] = self.blocks.len() as u8;
                record.0[1..5].copy_from_slice(&(at as u32).to_be_bytes());
                RecordToSeal {
                    record,
                    subject: subject(*of),
                    plaintext: plaintext(*kind, Minute(*minute)),
                }
            })
            .collect();
        let block = self.sealer.seal(&records, 1, self.now).unwrap();
        self.blocks.push(block);
    }

    /// A request for all of subject 1 within the last two hours.
    pub(crate) fn request(&self, salt: u8) -> DisclosureRequest {
        let digest = self.policies.of(france()).unwrap().digest();
        self.documented(DisclosureRequest {
            jurisdiction: france(),
            forum: france(),
            scope: vec![ScopeLine {
                subject: subject(1),
                categories: Category::ALL.to_vec(),
                from: Minute(NOON.minute().0 - 120),
                to: NOON.minute(),
            }],
            purpose: Purpose::Identify,
            legal_basis: "CPP 60-1".to_owned(),
            authority: name("tribunal-paris"),
            reference: "2026/1".to_owned(),
            entered_by: name("clerk"),
            documents: Digest([5; 32]),
            recipient: Recipient {
                name: name("desk"),
                key: self.recipient.encapsulation_key(),
                certificate: Digest([6; 32]),
            },
            cap: 5000,
            not_after: NOON.plus(Duration::from_secs(86_400)),
            forum_policy: digest,
            custody_policy: digest,
            generation: 1,
            salt: [salt; 32],
        })
    }

    /// The request as an honest intake enters it: with the digest of a document that names exactly the
    /// accounts of its scope.
    pub(crate) fn documented(&self, mut request: DisclosureRequest) -> DisclosureRequest {
        request.scope.sort();
        request.documents = plain_document(&request).digest();
        request
    }

    /// The member's own copy of what was sealed with a request.
    pub(crate) fn sealed(&mut self, request: &DisclosureRequest, at: Seat) -> SealedDocument {
        let digest = request.documents;
        let document = self
            .documents
            .get(&digest)
            .cloned()
            .unwrap_or_else(|| plain_document(request));
        let certificate = self.certificate.id();
        let seated = self
            .follower
            .key_lifecycle()
            .seated_at(self.certificate.clone(), self.now);
        let committee = seated.body().committee(at.role);
        let to = &committee.member(at.slot).unwrap().documents;
        let info = SealedDocument::info(&certificate, &digest, at.role, at.slot);
        SealedDocument {
            certificate,
            digest,
            role: at.role,
            slot: at.slot,
            sealed: hpke::seal(&mut self.rng, to, &info, &document.to_bytes()).unwrap(),
        }
    }

    /// The member opens its own copy of what was sealed, and looks the case up.
    pub(crate) fn known(
        &mut self,
        case: &Case,
        at: Seat,
    ) -> Result<(SubjectsConfirmed, KnownCase), ReleaseRefusal> {
        let request = &case.request;
        let sealed = self.sealed(request, at);
        let (member, key) = (self.member(at), pseudonym_key());
        let subjects = SubjectsConfirmed::verify(&member.keys, &self.trust, &key, request, &sealed);
        let subjects = match subjects {
            Err(SubjectRefusal::NotFound) => self.confirm_found(member, request, &sealed)?,
            subjects => subjects?,
        };
        let selection = case.selection.id();
        let (files, sources) = (&self.files, self.sources());
        let known = KnownCase::assemble(&subjects, request, selection, files, &sources)?;
        Ok((subjects, known))
    }

    pub(crate) fn sources(&self) -> CaseSources<'_> {
        CaseSources {
            trust: &self.trust,
            register: &self.register,
            policies: &self.policies,
            follower: &self.follower,
            earlier: &self.earlier,
        }
    }

    /// What an honest vault finds for a request.
    pub(crate) fn find(&self, request: &DisclosureRequest) -> Case {
        self.show(request, |label| request.covers(label))
    }

    /// What a vault shows that selects as it likes.
    pub(crate) fn show(
        &self,
        request: &DisclosureRequest,
        selects: impl Fn(&bailiwick_envelope::label::Label) -> bool,
    ) -> Case {
        let mut pages = vec![EvidencePage::default()];
        let mut inputs = Vec::new();
        for block in &self.blocks {
            let place = block.place(france(), &self.header.body.edge);
            let tree = MerkleTree::from_leaves(block_leaves(&place, &block.records));
            let evidence = EvidenceBlock {
                manifest: block.manifest.clone(),
                signature: block.signature,
                logged: None,
            };
            pages.last_mut().unwrap().blocks.push(evidence.clone());
            for (at, record) in (0u16..).zip(&block.records) {
                let label = record.label(&place, at);
                if !selects(&label) {
                    continue;
                }
                if pages.last().unwrap().records.len() == crate::evidence::PAGE_RECORDS {
                    let blocks = vec![evidence.clone()];
                    pages.push(EvidencePage {
                        blocks,
                        ..EvidencePage::default()
                    });
                }
                let proof = tree.prove(u64::from(at)).unwrap();
                let index = inputs.len() as u32;
                inputs.push((label.record_input(&record.alpha), label.category));
                pages.last_mut().unwrap().records.push(EvidenceRecord {
                    index,
                    label,
                    alpha: record.alpha,
                    ciphertext_hash: sha256(&record.ciphertext),
                    proof: proof.into_iter().map(Digest).collect(),
                });
            }
        }
        pages[0].sessions.push(self.header.clone());
        Case {
            request: request.clone(),
            selection: Selection::of(request.id(), inputs),
            pages,
            part: None,
        }
    }

    /// Logs a request with what an honest vault finds.
    pub(crate) fn submit(&mut self, request: &DisclosureRequest) -> Case {
        let case = self.find(request);
        self.submit_case(&case);
        case
    }

    pub(crate) fn submit_case(&mut self, case: &Case) {
        let request = case.request.id();
        self.log(LeafContent::Request { request });
        self.log(LeafContent::Selection(case.selection.clone()));
    }

    /// A logged and approved request: two reviewers of each role.
    pub(crate) fn approved(&mut self) -> Case {
        let case = self.submit(&self.request(1));
        self.approve_by_quorums(&case);
        case
    }

    pub(crate) fn member(&self, at: Seat) -> &MemberWorld {
        self.members.iter().find(|m| m.seat == at).unwrap()
    }

    pub(crate) fn statement(&self, case: &Case, at: Seat) -> ApprovalStatement {
        ApprovalStatement {
            request: case.request.id(),
            selection: case.selection.id(),
            role: at.role,
            slot: at.slot,
            rosters: vec![RosterReference {
                certificate: self.certificate.id(),
                roster: 0,
            }],
            decision: Decision::Approve,
            checklist: Digest([4; 32]),
            decided_at: self.now,
        }
    }

    /// The slot's own reviewer approves, and it is logged.
    pub(crate) fn approve(&mut self, case: &Case, at: Seat) {
        let statement = self.statement(case, at);
        let key = self.member(at).reviewer.clone();
        self.decide(statement, &key);
    }

    /// Two reviewers of each role approve.
    pub(crate) fn approve_by_quorums(&mut self, case: &Case) {
        for role in Role::ALL {
            self.approve(case, seat(role, 1));
            self.approve(case, seat(role, 2));
        }
    }

    pub(crate) fn decide(&mut self, statement: ApprovalStatement, key: &SigningKey) {
        let approval = Approval::sign(statement, key);
        self.log(LeafContent::Decision(Box::new(approval)));
    }

    pub(crate) fn log(&mut self, content: LeafContent) {
        let number = self.leaves.len() as u32;
        let leaf = OpenedLeaf::new(self.now, content, &[3; 32], number);
        self.leaves.push(leaf);
    }

    /// The checkpoint over the first `size` leaves, signed by the log only.
    pub(crate) fn checkpoint_of(&self, leaves: &[OpenedLeaf]) -> SignedCheckpoint {
        let hashes = leaves.iter().map(|leaf| leaf_hash(&leaf.data())).collect();
        let root = MerkleTree::from_leaves(hashes).root();
        let checkpoint = Checkpoint::new(self.trust.origin(), leaves.len() as u64, root).unwrap();
        let voter = sign_checkpoint("vault-1", &signing_key("vault"), &checkpoint).unwrap();
        SignedCheckpoint::new(checkpoint, voter).unwrap()
    }

    /// The checkpoint as its voter sends it.
    pub(crate) fn vouched(&self, signed: &SignedCheckpoint) -> VouchedCheckpoint {
        VouchedCheckpoint::verify(signed.clone(), &self.trust, &name("vault-1")).unwrap()
    }

    /// The follower folds what was logged; the members of the given places cosign.
    pub(crate) fn cosigned_by(&mut self, seats: &[Seat], at: Timestamp) -> SignedCheckpoint {
        let mut signed = self.checkpoint_of(&self.leaves);
        let from = self.follower.size() as usize;
        self.follower = self
            .follower
            .advance(&self.leaves[from..], &self.vouched(&signed), self.now)
            .unwrap();
        let persisted = persist(self.follower.clone());
        for place in seats {
            let keys = &self.member(*place).keys;
            signed
                .add_signature(persisted.cosign(keys, at).unwrap())
                .unwrap();
        }
        signed
    }

    /// All members cosign now.
    pub(crate) fn sync(&mut self) -> SignedCheckpoint {
        let seats: Vec<Seat> = self.members.iter().map(|member| member.seat).collect();
        self.cosigned_by(&seats, self.now)
    }

    /// The follower folds what was logged, and nobody cosigns.
    pub(crate) fn folded(&mut self) -> FoldedCheckpoint {
        self.cosigned_by(&[], self.now);
        FoldedCheckpoint::of(&persist(self.follower.clone()), &self.trust).unwrap()
    }

    pub(crate) fn checkpoint(&mut self) -> CosignedCheckpoint {
        let signed = self.sync();
        CosignedCheckpoint::verify(&signed, &self.trust, &self.follower, self.now).unwrap()
    }
}

pub(crate) fn persist(follower: LogFollower) -> PersistedFollower {
    follower.persisted(|_| Ok::<(), Infallible>(())).unwrap()
}

/// What intake seals where the policy asks for no order: the accounts of the scope.
fn plain_document(request: &DisclosureRequest) -> OrderDocument {
    let asked = |number: &u8| {
        request
            .scope
            .iter()
            .any(|line| line.subject == subject(*number))
    };
    let mut accounts: Vec<String> = (0..=u8::MAX)
        .filter(asked)
        .map(|number| format!("account-{number}"))
        .collect();
    accounts.sort();
    OrderDocument {
        reference: request.reference.clone(),
        pseudonym_version: 1,
        accounts,
        attachments: Vec::new(),
        salt: [8; 32],
        case: None,
    }
}

fn plaintext(kind: u8, minute: Minute) -> Plaintext {
    match kind {
        0 => Plaintext::Phone(PhoneRecord {
            digits: "33612345678".to_owned(),
            confirmed_at: minute.start(),
        }),
        _ => Plaintext::Ip(IpRecord {
            address: "203.0.113.9".parse().unwrap(),
            port: Some(443),
            transport: TransportProtocol::Tcp,
            event: IpEvent::Login,
            seen_at: minute.start(),
            accuracy_ms: 50,
        }),
    }
}

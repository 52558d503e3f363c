//! The test fixture: a small jurisdiction with approvers, reviewers, an edge, a recipient and an
//! audit log. All parties are honest unless a test changes that.

mod approver;
mod parties;
mod search;

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::time::Duration;

use bailiwick_envelope::approval::{Approval, ApprovalStatement, Decision, RosterReference};
use bailiwick_envelope::block::{SealedBlock, block_leaves};
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::evidence::{EvidenceRecord, ProvenLeaf};
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::index::ShownSubject;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::order::{OrderDocument, SealedDocument, SealedFile};
use bailiwick_envelope::record::{IpEvent, IpRecord, PhoneRecord, Plaintext, TransportProtocol};
use bailiwick_envelope::request::{DisclosureRequest, Purpose, Recipient, ScopeLine};
use bailiwick_envelope::retraction::RetractionState;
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
    Threshold, Timestamp,
};
use rand::SeedableRng as _;
use rand::rngs::StdRng;

use crate::case::{CaseSources, KnownCase};
use crate::checks::{CosignedCheckpoint, DoubtfulRecords, FoldedCheckpoint};
use crate::earlier_requests::EarlierRequests;
use crate::evidence::{EvidenceBlock, EvidencePage};
use crate::follower::{LogFollower, PersistedFollower};
use crate::keys::MemberKeys;
use crate::refusal::ReleaseRefusal;
use crate::subjects::{SubjectRefusal, SubjectsConfirmed};
use crate::trust::{JurisdictionTrust, PolicyCopies, Seat, TrustFile};
use crate::voucher::VouchedCheckpoint;
use parties::{certify, members, trust_text};

pub(crate) use bailiwick_testkit::parties::{france, name};

pub(crate) use parties::{certify_as, offered_body};

/// 2026-11-24T12:00:00Z.
pub(crate) const NOON: Timestamp = Timestamp(1_795_521_600_000_000);
pub(crate) const ORIGIN: &str = "bailiwick.example/FR";

pub(crate) const POLICY: &str = r#"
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

/// Returns the jurisdiction's pseudonym key, which edges and approvers share.
pub(crate) fn pseudonym_key() -> PseudonymKey {
    PseudonymKey::new(1, [0x21; 32])
}

/// Returns the pseudonym of `account-N`.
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
    /// The orders' documents by digest, as the clerk entered them.
    pub(crate) documents: BTreeMap<Digest, OrderDocument>,
    /// The encrypted attachments of an order, as the vaults return them.
    pub(crate) files: Vec<SealedFile>,
    pub(crate) register: Register,
    /// The pseudonym keys with which approvers confirm a request's accounts.
    pub(crate) pseudonyms: PseudonymKey,
    pub(crate) earlier: EarlierRequests,
    pub(crate) second_voter: SecondVoter,
    /// The second vault's own list of records, if it differs from the logged one.
    pub(crate) second_vault_page: Option<EvidencePage>,
    /// The leader's answers about the logged indexes.
    pub(crate) indexed: Vec<ShownSubject>,
    /// The retractions that the leader shows.
    pub(crate) retractions: Vec<RetractionState>,
    /// The grounds on which the approver finds records doubtful.
    pub(crate) doubtful: DoubtfulRecords,
}

/// The answer that the second vault, which is not the leader, gives about a selection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SecondVoter {
    /// The second vault found the same records as the leader.
    Agrees,
    /// The second vault found a different selection.
    Found(SelectionId),
    /// The second vault found a different selection, but a third vault agrees with the leader.
    Outvoted(SelectionId),
    /// The second vault does not answer.
    Silent,
}

/// A request with its selection and the evidence for the selected records.
#[derive(Clone)]
pub(crate) struct Case {
    pub(crate) request: DisclosureRequest,
    pub(crate) selection: Selection,
    pub(crate) pages: Vec<EvidencePage>,
    /// The partition that serves the pages, with the leaf of its part, or `None` for the home
    /// group.
    pub(crate) part: Option<(u16, ProvenLeaf)>,
}

fn session_parameters<'a>(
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
        lifetime: Duration::from_mins(10),
        max_block: 16,
    }
}

impl World {
    /// Creates a world with two committees of 2-of-3, and one session with two blocks. Subject 1
    /// has a phone number and two addresses, and subject 2 has one of each.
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
        Self::for_shard(ShardId::home(france()))
    }

    /// Creates a world whose only session belongs to this shard.
    pub(crate) fn for_shard(shard: ShardId) -> Self {
        Self::with_shard_and_threshold(shard, Threshold::new(2, 3).unwrap())
    }

    /// Creates a world without records whose committees have this size and quorum.
    pub(crate) fn with_threshold(threshold: Threshold) -> Self {
        Self::with_shard_and_threshold(ShardId::home(france()), threshold)
    }

    fn with_shard_and_threshold(shard: ShardId, threshold: Threshold) -> Self {
        let mut rng = StdRng::seed_from_u64(7);
        let recipient = DecapsulationKey::from_bytes(&[9; 32]);
        let mut members = members(threshold.members());
        let edge = signing_key("edge");
        let trust_text = trust_text(
            &members,
            threshold.needed(),
            &recipient.encapsulation_key(),
            &edge,
        );
        let trust = TrustFile::parse(&trust_text)
            .unwrap()
            .jurisdiction(france())
            .unwrap()
            .clone();

        let policy = Policy::parse(POLICY).unwrap();
        let policies = PolicyCopies::new(&trust, vec![policy]).unwrap();
        let certificate = certify(&mut rng, &mut members, &trust);
        let parameters = session_parameters(&certificate, shard, &edge);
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
            pseudonyms: pseudonym_key(),
            earlier: EarlierRequests::default(),
            second_voter: SecondVoter::Agrees,
            second_vault_page: None,
            indexed: Vec::new(),
            retractions: Vec::new(),
            doubtful: DoubtfulRecords::default(),
        };

        let origin = ORIGIN.to_owned();
        world.log_leaf(LeafContent::Genesis { origin });
        let certificate = world.certificate.id();
        world.log_leaf(LeafContent::Certificate { certificate });
        world
    }

    /// Has the approvers certify new keys, with the reviewers now in the trust file, and seals the
    /// records again under them.
    pub(crate) fn certify_again(&mut self) {
        self.certificate = certify(&mut self.rng, &mut self.members, &self.trust);
        let certificate = self.certificate.id();
        self.log_leaf(LeafContent::Certificate { certificate });
        let parameters = session_parameters(&self.certificate, ShardId::home(france()), &self.edge);
        (self.header, self.sealer) = open_session(&mut self.rng, parameters).unwrap();
        self.blocks.clear();
        self.write_records();
    }

    /// Changes the policy, both in the trust file's pin and in the approver's copy.
    pub(crate) fn use_policy(&mut self, change: impl Fn(&str) -> String) {
        let text = change(POLICY);
        assert_ne!(text, POLICY);
        let policy = Policy::parse(&text).unwrap();
        self.trust.policies[0].digest = policy.digest();
        self.policies = PolicyCopies::new(&self.trust, vec![policy]).unwrap();
    }

    /// Seals records as one block. Each is (subject, kind, minute), where kind 0 is a phone number
    /// and 1 an IP address.
    pub(crate) fn write(&mut self, records: &[(u8, u8, u32)]) {
        let records: Vec<RecordToSeal> = records
            .iter()
            .enumerate()
            .map(|(index, (subject_number, kind, minute))| {
                let mut record = RecordId([*subject_number; 16]);
                record.0[0] = self.blocks.len() as u8;
                record.0[1..5].copy_from_slice(&(index as u32).to_be_bytes());
                RecordToSeal {
                    record,
                    subject: subject(*subject_number),
                    plaintext: plaintext(*kind, Minute(*minute)),
                }
            })
            .collect();
        let block = self.sealer.seal(&records, 1, self.now).unwrap();
        self.blocks.push(block);
    }

    /// Returns a request for all of subject 1's records of the last two hours.
    pub(crate) fn request(&self, salt: u8) -> DisclosureRequest {
        let digest = self.policies.get(france()).unwrap().digest();
        self.with_document(DisclosureRequest {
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
            not_after: NOON.plus(Duration::from_hours(24)),
            forum_policy: digest,
            custody_policy: digest,
            generation: 1,
            salt: [salt; 32],
        })
    }

    /// Completes a request as an honest clerk would, with the digest of a document that names
    /// exactly the accounts in its scope.
    pub(crate) fn with_document(&self, mut request: DisclosureRequest) -> DisclosureRequest {
        request.scope.sort();
        request.documents = plain_document(&request).digest();
        request
    }

    /// Returns a request's document, encrypted to one approver.
    pub(crate) fn sealed_document(
        &mut self,
        request: &DisclosureRequest,
        seat: Seat,
    ) -> SealedDocument {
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
        let committee = seated.body().committee(seat.role);
        let to = &committee.member(seat.slot).unwrap().documents;
        let info = SealedDocument::info(&certificate, &digest, seat.role, seat.slot);

        SealedDocument {
            certificate,
            digest,
            role: seat.role,
            slot: seat.slot,
            sealed: hpke::seal(&mut self.rng, to, &info, &document.to_bytes()).unwrap(),
        }
    }

    /// Has an approver decrypt its copy of the document, confirm the subjects and assemble the
    /// case.
    pub(crate) fn assemble_case(
        &mut self,
        case: &Case,
        seat: Seat,
    ) -> Result<(SubjectsConfirmed, KnownCase), ReleaseRefusal> {
        let request = &case.request;
        let sealed = self.sealed_document(request, seat);
        let member = self.member(seat);
        let key = &self.pseudonyms;
        let subjects = SubjectsConfirmed::verify(&member.keys, &self.trust, key, request, &sealed);
        let subjects = match subjects {
            Err(SubjectRefusal::NotFound) => {
                self.confirm_search_results(member, request, &sealed)?
            }
            subjects => subjects?,
        };

        let selection = case.selection.id();
        let files = &self.files;
        let sources = self.case_sources();

        let find_seal: crate::case::SealFinder = |files, signers, at| {
            use bailiwick_signature::{TrustedCertificates, find_signed};
            use bailiwick_types::seal::SealFailure;

            match files {
                [b"crashes the verifier"] => Err(SealFailure::Crashed),
                [b"is being verified"] => Err(SealFailure::Pending),
                _ => Ok(find_signed(
                    files,
                    &TrustedCertificates::from_signers(signers.clone()),
                    at,
                )),
            }
        };

        let known_case =
            KnownCase::assemble(&subjects, request, selection, files, find_seal, &sources)?;
        Ok((subjects, known_case))
    }

    pub(crate) fn case_sources(&self) -> CaseSources<'_> {
        CaseSources {
            trust: &self.trust,
            register: &self.register,
            policies: &self.policies,
            follower: &self.follower,
            earlier: &self.earlier,
        }
    }

    /// Returns the selection and evidence that an honest vault finds for a request.
    pub(crate) fn find(&self, request: &DisclosureRequest) -> Case {
        self.case_selecting(request, |label| request.covers(label))
    }

    /// Returns the selection and evidence of a vault that selects the records which `selects`
    /// accepts.
    pub(crate) fn case_selecting(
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

            for (index, record) in (0u16..).zip(&block.records) {
                let label = record.label(&place, index);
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

                let proof = tree.prove(u64::from(index)).unwrap();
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

    /// Logs a request with the selection that an honest vault finds.
    pub(crate) fn submit(&mut self, request: &DisclosureRequest) -> Case {
        let case = self.find(request);
        self.submit_case(&case);
        case
    }

    pub(crate) fn submit_case(&mut self, case: &Case) {
        let request = case.request.id();
        self.log_leaf(LeafContent::Request { request });
        self.log_leaf(LeafContent::Selection(case.selection.clone()));
    }

    /// Returns a logged request that two reviewers of each committee have approved.
    pub(crate) fn approved_case(&mut self) -> Case {
        let case = self.submit(&self.request(1));
        self.approve_by_quorums(&case);
        case
    }

    pub(crate) fn member(&self, seat: Seat) -> &MemberWorld {
        self.members.iter().find(|m| m.seat == seat).unwrap()
    }

    pub(crate) fn statement(&self, case: &Case, seat: Seat) -> ApprovalStatement {
        ApprovalStatement {
            request: case.request.id(),
            selection: case.selection.id(),
            role: seat.role,
            slot: seat.slot,
            rosters: vec![RosterReference {
                certificate: self.certificate.id(),
                roster: 0,
            }],
            decision: Decision::Approve,
            checklist: Digest([4; 32]),
            decided_at: self.now,
        }
    }

    /// Logs an approval by the slot's reviewer.
    pub(crate) fn approve(&mut self, case: &Case, seat: Seat) {
        let statement = self.statement(case, seat);
        let key = self.member(seat).reviewer.clone();
        self.log_approval(statement, &key);
    }

    /// Logs approvals by two reviewers of each committee.
    pub(crate) fn approve_by_quorums(&mut self, case: &Case) {
        for role in Role::ALL {
            self.approve(case, seat(role, 1));
            self.approve(case, seat(role, 2));
        }
    }

    pub(crate) fn log_approval(&mut self, statement: ApprovalStatement, key: &SigningKey) {
        let approval = Approval::sign(statement, key);
        self.log_leaf(LeafContent::Decision(Box::new(approval)));
    }

    pub(crate) fn log_leaf(&mut self, content: LeafContent) {
        let number = self.leaves.len() as u32;
        let leaf = OpenedLeaf::new(self.now, content, &[3; 32], number);
        self.leaves.push(leaf);
    }

    /// Returns a checkpoint over `leaves` that is signed only by the leader.
    pub(crate) fn leader_checkpoint(&self, leaves: &[OpenedLeaf]) -> SignedCheckpoint {
        let hashes = leaves.iter().map(|leaf| leaf_hash(&leaf.data())).collect();
        let root = MerkleTree::from_leaves(hashes).root();
        let checkpoint = Checkpoint::new(self.trust.origin(), leaves.len() as u64, root).unwrap();
        let voter = sign_checkpoint("vault-1", &signing_key("vault"), &checkpoint).unwrap();
        SignedCheckpoint::new(checkpoint, voter).unwrap()
    }

    /// Verifies a checkpoint as received from the leader.
    pub(crate) fn verify_leader_checkpoint(&self, signed: &SignedCheckpoint) -> VouchedCheckpoint {
        VouchedCheckpoint::verify(signed.clone(), &self.trust, &name("vault-1")).unwrap()
    }

    /// Makes the follower read all logged leaves, and returns a checkpoint that the approvers in
    /// `seats` have cosigned.
    pub(crate) fn checkpoint_cosigned_by(
        &mut self,
        seats: &[Seat],
        at: Timestamp,
    ) -> SignedCheckpoint {
        let mut signed = self.leader_checkpoint(&self.leaves);
        let from = self.follower.size() as usize;
        self.follower = self
            .follower
            .advance(
                &self.leaves[from..],
                &self.verify_leader_checkpoint(&signed),
                self.now,
            )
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

    /// Returns a checkpoint of the whole log that all approvers have cosigned just now.
    pub(crate) fn sync(&mut self) -> SignedCheckpoint {
        let seats: Vec<Seat> = self.members.iter().map(|member| member.seat).collect();
        self.checkpoint_cosigned_by(&seats, self.now)
    }

    /// Makes the follower read all logged leaves, without any cosignature.
    pub(crate) fn folded_checkpoint(&mut self) -> FoldedCheckpoint {
        self.checkpoint_cosigned_by(&[], self.now);
        FoldedCheckpoint::from_persisted(&persist(self.follower.clone()), &self.trust).unwrap()
    }

    pub(crate) fn checkpoint(&mut self) -> CosignedCheckpoint {
        let signed = self.sync();
        CosignedCheckpoint::verify(&signed, &self.trust, &self.follower, self.now).unwrap()
    }
}

pub(crate) fn persist(follower: LogFollower) -> PersistedFollower {
    follower.persist_with(|_| Ok::<(), Infallible>(())).unwrap()
}

/// Returns the document that a clerk enters when the policy requires no order. It has only the
/// accounts in the scope.
fn plain_document(request: &DisclosureRequest) -> OrderDocument {
    let is_requested = |number: &u8| {
        request
            .scope
            .iter()
            .any(|line| line.subject == subject(*number))
    };
    let mut accounts: Vec<String> = (0..=u8::MAX)
        .filter(is_requested)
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

//! A small shard for tests, with two 2-of-3 committees, an edge, an intake service, a recipient and
//! synthetic blocks. The shard never decrypts a record, so arbitrary bytes stand in for
//! ciphertexts.

use std::assert_matches;

use bailiwick_envelope::acknowledgement::{SessionAcknowledgement, Verdict};
use bailiwick_envelope::approval::{Approval, ApprovalStatement, Decision};
use bailiwick_envelope::block::{BatchManifest, BlockPlace, SealedBlock, SealedRecord, block_root};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::certificate::{CertificateBody, Member, MemberSignature, Period};
use bailiwick_envelope::header::{
    Commitment, HeaderBody, SealedPart, SessionHeader, edge_certificate_hash,
};
use bailiwick_envelope::offer::{CommitteePlan, KeyOffer, PlannedMember};
use bailiwick_envelope::proposal::{
    KeptDays, PolicyStatement, PolicyTerms, PreservationTerms, RetentionTerms,
};
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::request::{DisclosureRequest, Purpose, Recipient, ScopeLine};
use bailiwick_envelope::{EncapsulationKey, IdentityKey, SUITE, Signature, SigningKey};
use bailiwick_shard::view::CertificateView;
use bailiwick_shard::{
    CertificatePlan, Command, CommandBody, CommandVersion, Entry, Feature, Outcome, query,
};
pub use bailiwick_testkit::parties::{name, slot};
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::store::MemoryStore;
use bailiwick_types::{
    Category, ClusterId, CommandKey, Digest, Jurisdiction, KeyId, Minute, Name, RecordId,
    RequestId, Role, SessionId, SessionNonce, ShardId, Slot, SubjectPseudonym, Threshold,
    Timestamp,
};
use std::cell::Cell;
use std::time::Duration;

pub const START: Timestamp = Timestamp(1_800_000_000_000_000);
pub const DAY: Duration = Duration::from_hours(24);

pub fn jurisdiction() -> Jurisdiction {
    "FR".parse().expect("a state")
}

pub fn subject(number: u8) -> SubjectPseudonym {
    SubjectPseudonym([number; 16])
}

fn key(kind: u8, role: Role, slot: Slot) -> SigningKey {
    SigningKey::from_bytes(&[kind * 32 + role.code() * 8 + slot.number(); 32])
}

pub fn identity(role: Role, slot: Slot) -> SigningKey {
    key(1, role, slot)
}

pub fn reviewer(role: Role, slot: Slot) -> SigningKey {
    key(2, role, slot)
}

pub fn edge_key(edge: &str) -> SigningKey {
    let mut seed = [200; 32];
    seed[..edge.len()].copy_from_slice(edge.as_bytes());
    SigningKey::from_bytes(&seed)
}

/// Derives a deterministic private decryption key from a number.
pub fn decapsulation_key(number: u16) -> DecapsulationKey {
    let mut seed = [0; 32];
    seed[..2].copy_from_slice(&number.to_be_bytes());
    DecapsulationKey::from_bytes(&seed)
}

pub fn encapsulation_key(number: u16) -> EncapsulationKey {
    decapsulation_key(number).encapsulation_key()
}

pub fn members() -> Vec<(Role, Slot)> {
    let slots = |role| (1..=3).map(move |number| (role, slot(number)));
    Role::ALL.into_iter().flat_map(slots).collect()
}

pub fn member_name(role: Role, slot: Slot) -> Name {
    name(&format!("{role}-{slot}"))
}

fn committee(role: Role) -> CommitteePlan {
    let member = |number| PlannedMember {
        slot: slot(number),
        organisation: name(&format!("org-{role}-{number}")),
        name: member_name(role, slot(number)),
        identity: IdentityKey::of(&identity(role, slot(number))),
    };
    CommitteePlan {
        threshold: Threshold::new(2, 3).expect("a threshold"),
        members: (1..=3).map(member).collect(),
    }
}

/// Plans a certificate with two one-day key periods, the first of which starts an hour before
/// `from`.
pub fn plan(from: Timestamp) -> CertificatePlan {
    let begin = from.minus(Duration::from_hours(1));
    let period = |day: u32| Period {
        not_before: begin.plus(DAY * day),
        not_after: begin.plus(DAY * (day + 1)),
        erase_by: begin.plus(DAY * (day + 31)),
    };
    CertificatePlan {
        workflow: committee(Role::Workflow),
        legal_review: committee(Role::LegalReview),
        not_before: begin,
        not_after: begin.plus(DAY * 2),
        periods: vec![period(0), period(1)],
    }
}

thread_local! {
    static ADOPTING: Cell<bool> = const { Cell::new(false) };
}

/// Runs a test with every new shard adopting this build's newest command version.
pub fn adopted(story: impl FnOnce()) {
    ADOPTING.set(true);
    story();
    ADOPTING.set(false);
}

/// A shard under test, with its clock and the history of the commands applied to it.
#[derive(Clone)]
pub struct World {
    pub store: MemoryStore,
    pub shard: ShardId,
    pub now: Timestamp,
    pub history: Vec<(Timestamp, Vec<u8>)>,
    commands: u64,
    pub records: u64,
    offered: u16,
    /// Whether the log time may advance by more than two days in one step.
    pub jumps: bool,
}

impl World {
    /// Creates a shard that has not received its genesis command.
    pub fn blank() -> Self {
        Self {
            store: MemoryStore::default(),
            shard: ShardId::home(jurisdiction()),
            now: START,
            history: Vec::new(),
            commands: 0,
            records: 0,
            offered: 0,
            jumps: false,
        }
    }

    /// Creates a shard that is ready to accept records and requests.
    pub fn ready() -> Self {
        let mut world = Self::blank();
        world.genesis();
        world.furnish();
        world
    }

    /// Creates a ready shard whose policy has terms for retention and holds. A hold needs two
    /// reviewers.
    pub fn governed() -> Self {
        let mut world = Self::blank();
        world.genesis();
        let body = CommandBody::StatePolicy(policy(1, 365));
        assert_eq!(world.by("operator", body), Outcome::Accepted);
        world.furnish();
        world
    }

    /// Creates the home group's shard of a jurisdiction with `count` partitions.
    pub fn partitioned(count: u16) -> Self {
        let mut world = Self::blank();
        world.genesis();
        let body = CommandBody::SetPartitions { count };
        assert_eq!(world.by("system", body), Outcome::Accepted);
        world.furnish();
        world
    }

    /// Creates another partition of a jurisdiction, with the state and certificate copied from its
    /// `home` shard.
    pub fn further(home: &Self, partition: u16) -> Self {
        let mut world = Self::blank();
        world.now = home.now;
        world.shard.partition = partition;

        // Give each partition its own range of record ids.
        world.records = u64::from(partition) << 32;
        world.genesis();

        let count = query::partitions(&home.store).expect("memory");
        let body = CommandBody::SetPartitions { count };
        assert_eq!(world.by("system", body), Outcome::Accepted);

        world.mirror(home);
        if ADOPTING.get() {
            world.adopt();
        }

        let certificate = Box::new(home.newest_certificate().certificate);
        let body = CommandBody::InstallCertificate { certificate };
        let outcome = world.by("vault-1", body);
        assert_matches!(outcome, Outcome::CertificateValid { .. });
        world
    }

    pub fn mirror(&mut self, home: &Self) {
        let state = query::home_state(&home.store).expect("memory");
        let body = CommandBody::MirrorHome(state.expect("the home shard has begun"));
        assert_eq!(self.by("vault-1", body), Outcome::Accepted);
    }

    /// Enrols an edge, an intake service and a recipient, and adds a policy and a key certificate
    /// to an initialised shard.
    pub fn furnish(&mut self) {
        let world = self;
        world.enrol("edge-1");
        let body = CommandBody::EnrolIntake {
            name: name("intake-1"),
        };
        assert_eq!(world.by("operator", body), Outcome::Accepted);

        let body = CommandBody::EnrolRecipient {
            name: name("desk"),
            key: encapsulation_key(9999),
            certificate: Digest([9; 32]),
        };
        assert_eq!(world.by("operator", body), Outcome::Accepted);

        let digest = Digest([5; 32]);
        let version = 1;
        let body = CommandBody::SetPolicy { digest, version };
        assert_eq!(world.by("operator", body), Outcome::Accepted);

        if ADOPTING.get() {
            world.adopt();
        }

        world.certificate();
    }

    pub fn genesis(&mut self) {
        let body = CommandBody::Genesis {
            cluster: ClusterId([1; 16]),
            shard: self.shard,
            origin: "bailiwick.example/FR".to_owned(),
        };
        assert_eq!(self.by("system", body), Outcome::Accepted);
    }

    pub fn enrol(&mut self, edge: &str) {
        let body = CommandBody::EnrolEdge {
            edge: name(edge),
            key: IdentityKey::of(&edge_key(edge)),
        };
        assert_eq!(self.by("operator", body), Outcome::Accepted);
    }

    /// Adopts this build's newest command version, and schedules the deletion of older data.
    pub fn adopt(&mut self) {
        self.adopt_version(CommandVersion::NEWEST);
    }

    /// Adopts a given command version, as a build with that newest version would, and schedules the
    /// deletion of older data.
    pub fn adopt_version(&mut self, version: CommandVersion) {
        let body = CommandBody::Adopt(version);
        assert_eq!(self.by("vault-1", body), Outcome::Accepted);
        while query::must_forget(&self.store, self.now).expect("memory") {
            self.by("vault-1", CommandBody::Forget);
        }
    }

    /// Encodes a command with a fresh idempotency key.
    pub fn command(&mut self, by: &str, body: CommandBody) -> Vec<u8> {
        self.commands += 1;
        let mut key = [0; 16];
        key[8..].copy_from_slice(&self.commands.to_be_bytes());
        let mut salt = [7; 32];
        salt[..8].copy_from_slice(&self.commands.to_be_bytes());
        let command = Command {
            key: CommandKey(key),
            salt,
            by: name(by),
            body,
        };
        command.to_bytes().expect("encodes")
    }

    pub fn by(&mut self, by: &str, body: CommandBody) -> Outcome {
        let command = self.command(by, body);
        self.apply(command)
    }

    pub fn apply(&mut self, command: Vec<u8>) -> Outcome {
        self.catch_up();
        let outcome = bailiwick_shard::apply(&mut self.store, self.now, &command).expect("memory");
        self.history.push((self.now, command));
        Outcome::from_bytes(&outcome).expect("an outcome")
    }

    /// Advances the log time to `now` in steps of two days, as a leader's regular commands would.
    /// It does nothing if `jumps` is set.
    pub fn catch_up(&mut self) {
        let adopted = query::adopted_version(&self.store).expect("memory");
        while !self.jumps && Feature::ClockJumps.is_in(adopted) {
            let last = query::shard_info(&self.store)
                .expect("memory")
                .expect("the shard has begun")
                .last_stamp;
            if self.now.since(last) <= DAY * 2 {
                return;
            }
            let command = self.command("vault-1", CommandBody::Forget);
            let now = last.plus(DAY * 2);
            bailiwick_shard::apply(&mut self.store, now, &command).expect("memory");
            self.history.push((now, command));
        }
    }

    pub fn wait(&mut self, seconds: u64) {
        self.now = self.now.plus(Duration::from_secs(seconds));
    }

    /// Creates a key certificate with all approvers' keys and signatures, and returns its first
    /// period's key id.
    pub fn certificate(&mut self) -> KeyId {
        let body = CommandBody::CallForKeys(plan(self.now));
        let Outcome::Drafted { draft } = self.by("operator", body) else {
            panic!("a draft");
        };

        for (role, slot) in members() {
            let offer = self.offer(draft, role, slot);
            self.by("member", CommandBody::OfferKeys { offer });
        }

        let body = query::drafts(&self.store)
            .expect("memory")
            .pop()
            .and_then(|draft| draft.body)
            .expect("built");
        for (role, slot) in members() {
            self.sign(&body, role, slot);
        }

        let certificate = self.newest_certificate();
        assert_eq!(certificate.certificate.body, body);
        bailiwick_envelope::certificate::kid(&body.id(), 0)
    }

    pub fn newest_certificate(&self) -> CertificateView {
        query::certificates(&self.store)
            .expect("memory")
            .pop()
            .expect("one")
    }

    pub fn offer(&mut self, draft: Digest, role: Role, slot: Slot) -> KeyOffer {
        self.offered += 10;
        let number = self.offered;
        let member = Member {
            slot,
            organisation: name(&format!("org-{role}-{slot}")),
            name: member_name(role, slot),
            identity: IdentityKey::of(&identity(role, slot)),
            reviewers: vec![IdentityKey::of(&reviewer(role, slot))],
            documents: encapsulation_key(number),
            periods: vec![encapsulation_key(number + 1), encapsulation_key(number + 2)],
        };
        KeyOffer::sign(draft, role, member, &identity(role, slot))
    }

    pub fn sign(&mut self, body: &CertificateBody, role: Role, slot: Slot) -> Outcome {
        let signature = MemberSignature {
            role,
            slot,
            signature: body.sign(&identity(role, slot)),
        };
        let certificate = body.id();
        self.by(
            "member",
            CommandBody::SignCertificate {
                certificate,
                signature,
            },
        )
    }

    /// Builds a valid session header.
    pub fn header(&self, edge: &str, nonce: u8) -> SessionHeader {
        SessionHeader::sign(self.header_body(edge, nonce), parts(), &edge_key(edge))
    }

    pub fn header_body(&self, edge: &str, nonce: u8) -> HeaderBody {
        let certificate = self.newest_certificate().certificate.body.id();
        HeaderBody {
            suite: SUITE,
            kid: bailiwick_envelope::certificate::kid(&certificate, 0),
            shard: self.shard,
            edge: name(edge),
            edge_certificate: edge_certificate_hash(&name(edge), &IdentityKey::of(&edge_key(edge))),
            nonce: SessionNonce([nonce; 16]),
            opened_at: self.now,
            expires_at: self.now.plus(Duration::from_mins(10)),
            max_block: 100,
            commitments: commitments(),
        }
    }

    pub fn open(&mut self, edge: &str, nonce: u8) -> Session {
        let header = self.header(edge, nonce);
        let sid = header.id();
        let outcome = self.by(edge, CommandBody::OpenSession { header });
        assert_eq!(outcome, Outcome::SessionOpened { sid });
        Session {
            sid,
            edge: edge.to_owned(),
            next: 0,
            previous: Digest::default(),
        }
    }

    /// Builds a record with a fresh id.
    pub fn record(&mut self, subject_number: u8, minute: Minute) -> SealedRecord {
        self.records += 1;
        let number = self.records;
        let category = match number % 3 {
            0 => Category::Phone,
            _ => Category::Ip,
        };

        let mut record = [0; 16];
        record[..8].copy_from_slice(&number.to_be_bytes());
        SealedRecord {
            record: RecordId(record),
            subject: subject(subject_number),
            category,
            minute,
            alpha: bailiwick_envelope::sha256(&number.to_be_bytes()),
            ciphertext: vec![number as u8; SealedRecord::ciphertext_length(category)],
        }
    }

    pub fn records_of(&mut self, subject_number: u8, count: usize) -> Vec<SealedRecord> {
        let minute = self.now.minute();
        let record = |_| self.record(subject_number, minute);
        (0..count).map(record).collect()
    }

    /// Appends a block of records, and returns the indices of the duplicates.
    pub fn append(&mut self, session: &mut Session, records: Vec<SealedRecord>) -> Vec<u16> {
        let block = session.block(self.now, records);
        let by = session.edge.clone();
        match self.by(&by, append(&block)) {
            Outcome::BlockStored(stored) => {
                session.advance(&block);
                stored.duplicates
            }
            other => panic!("{other:?}"),
        }
    }

    pub fn answer(&mut self, sid: SessionId, role: Role, number: u8, verdict: Verdict) -> Outcome {
        let key = identity(role, slot(number));
        let acknowledgement = SessionAcknowledgement::sign(sid, role, slot(number), verdict, &key);
        self.by(
            "member",
            CommandBody::AcknowledgeSession { acknowledgement },
        )
    }

    /// Builds a request for one subject's records around the current time.
    pub fn request(&self, subject_number: u8, salt: u8) -> DisclosureRequest {
        let minute = self.now.minute();
        DisclosureRequest {
            jurisdiction: jurisdiction(),
            forum: jurisdiction(),
            scope: vec![ScopeLine {
                subject: subject(subject_number),
                categories: Category::ALL.to_vec(),
                from: Minute(minute.0 - 600),
                to: Minute(minute.0 + 600),
            }],
            purpose: Purpose::History,
            legal_basis: "CPP 60-1".to_owned(),
            authority: name("parquet-paris"),
            reference: format!("case-{salt}"),
            entered_by: name("intake-1"),
            documents: Digest([8; 32]),
            recipient: Recipient {
                name: name("desk"),
                key: encapsulation_key(9999),
                certificate: Digest([9; 32]),
            },
            cap: 1000,
            not_after: self.now.plus(DAY),
            forum_policy: Digest([5; 32]),
            custody_policy: Digest([5; 32]),
            generation: 1,
            salt: [salt; 32],
        }
    }

    /// Enters a request. If the last certificate has expired, it first creates a new one, because
    /// the order must be encrypted to a valid certificate's approvers.
    pub fn submit(&mut self, request: &DisclosureRequest) -> Outcome {
        if self.newest_certificate().certificate.body.not_after <= self.now {
            self.certificate();
        }
        self.by("intake-1", self.entering(request.clone()))
    }

    /// Builds the command with which a vault enters a request that has no order's ticket.
    pub fn entering(&self, request: DisclosureRequest) -> CommandBody {
        let is_correction = request.generation > 1;
        let order = Box::new(self.order_of(request, None));
        CommandBody::Enter(if is_correction {
            Entry::Correction(order)
        } else {
            Entry::Order(order)
        })
    }

    /// Submits a request for a subject's records, and returns its id.
    pub fn submitted(&mut self, subject_number: u8, salt: u8) -> RequestId {
        let request = self.request(subject_number, salt);
        match self.submit(&request) {
            Outcome::RequestLogged { request, .. } => request,
            other => panic!("{other:?}"),
        }
    }

    pub fn view(&self, id: RequestId) -> RequestView {
        let view = query::request(&self.store, id, self.now).expect("memory");
        let state = query::request_state(&self.store, id, self.now).expect("memory");
        assert_eq!(view.as_ref().map(|view| view.state), state);
        let selected = query::selected(&self.store, id).expect("memory");
        assert_eq!(view.as_ref().map(|view| view.selection.count), selected);
        view.expect("the request exists")
    }

    pub fn statement(&self, id: RequestId, role: Role, number: u8) -> ApprovalStatement {
        let view = self.view(id);
        ApprovalStatement {
            request: id,
            selection: view.selection.id(),
            role,
            slot: slot(number),
            rosters: view.rosters,
            decision: Decision::Approve,
            checklist: Digest([3; 32]),
            decided_at: self.now,
        }
    }

    pub fn decide(&mut self, id: RequestId, role: Role, number: u8, decision: Decision) -> Outcome {
        let mut statement = self.statement(id, role, number);
        statement.decision = decision;
        let approval = Approval::sign(statement, &reviewer(role, slot(number)));
        self.by(&format!("person-{role}-{number}"), decide(approval))
    }

    /// Has a quorum of each committee's reviewers approve a request.
    pub fn approve(&mut self, id: RequestId) {
        for role in Role::ALL {
            for number in 1..=2 {
                let outcome = self.decide(id, role, number, Decision::Approve);
                assert_matches!(outcome, Outcome::Decided { .. });
            }
        }
    }

    pub fn intent(&self, id: RequestId, role: Role, number: u8) -> ReleaseIntent {
        let view = self.view(id);
        let unsigned = ReleaseIntent {
            request: id,
            selection: view.selection.id(),
            role,
            slot: slot(number),
            count: view.selection.count,
            recipient: view.request.recipient.key.recipient_hash(),
            signature: Signature([0; 64]),
        };
        ReleaseIntent::sign(unsigned, &identity(role, slot(number)))
    }

    pub fn release(&mut self, id: RequestId, role: Role, number: u8) -> Outcome {
        let intent = self.intent(id, role, number);
        self.by("member", CommandBody::RecordRelease { intent })
    }
}

/// Builds a policy that keeps IP addresses for 30 to `max` days, and phone numbers for up to twice
/// as long.
pub fn policy(version: u32, max: u32) -> PolicyStatement {
    let kept = |times| KeptDays {
        min: 30,
        max: max * times,
    };

    PolicyStatement {
        digest: Digest([4_u8.wrapping_add(version as u8); 32]),
        version,
        terms: PolicyTerms {
            preservation: Some(PreservationTerms {
                initial_days: 60,
                extension_days: 30,
                extensions: 1,
                quorum: 2,
            }),
            retention: Some(RetentionTerms {
                ip: kept(1),
                phone: kept(2),
                keeps_numbers_in_use: false,
            }),
        },
    }
}

pub fn append(block: &SealedBlock) -> CommandBody {
    CommandBody::AppendBlock {
        block: block.to_wire().into(),
    }
}

pub fn decide(approval: Approval) -> CommandBody {
    CommandBody::decide(approval)
}

pub fn parts() -> Vec<SealedPart> {
    let part = |(role, slot)| SealedPart {
        role,
        slot,
        sealed: vec![1; 1200],
    };
    members().into_iter().map(part).collect()
}

fn commitments() -> Vec<Commitment> {
    let sets = Threshold::new(2, 3).expect("a threshold").holder_sets();
    let commitment = |role| {
        sets.clone().into_iter().map(move |holders| Commitment {
            role,
            holders,
            value: [holders.0; 32],
        })
    };
    Role::ALL.into_iter().flat_map(commitment).collect()
}

/// An edge's view of a session.
#[derive(Clone)]
pub struct Session {
    pub sid: SessionId,
    pub edge: String,
    pub next: u16,
    pub previous: Digest,
}

impl Session {
    /// Builds the session's next block.
    pub fn block(&self, edge_time: Timestamp, records: Vec<SealedRecord>) -> SealedBlock {
        let place = BlockPlace {
            sid: self.sid,
            block: self.next,
            jurisdiction: jurisdiction(),
            edge: name(&self.edge),
            pseudonym_version: 1,
        };
        let manifest = BatchManifest {
            sid: self.sid,
            block: self.next,
            count: records.len() as u16,
            root: block_root(&place, &records),
            previous: self.previous,
            edge_time,
        };
        self.signed(manifest, records)
    }

    /// Builds a block with the given manifest, signed by the session's edge.
    pub fn signed(&self, manifest: BatchManifest, records: Vec<SealedRecord>) -> SealedBlock {
        SealedBlock {
            signature: manifest.sign(&edge_key(&self.edge)),
            manifest,
            pseudonym_version: 1,
            records,
        }
    }

    /// Moves the session on to the next block, after the shard has accepted `block`.
    pub fn advance(&mut self, block: &SealedBlock) {
        self.next += 1;
        self.previous = block.manifest.hash();
    }
}

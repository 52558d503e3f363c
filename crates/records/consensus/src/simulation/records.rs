//! Builds the real shard commands that simulated edges and operators send. The records are dummies:
//! a shard never decrypts a ciphertext, so any bytes will do.

use std::time::Duration;

use bailiwick_envelope::block::{
    BatchManifest, BlockPlace, RowSuffix, SealedBlock, SealedRecord, block_root,
};
use bailiwick_envelope::certificate::{Member, MemberSignature, Period, kid};
use bailiwick_envelope::details::AccountPadding;
use bailiwick_envelope::header::{
    Commitment, HeaderBody, SealedPart, SessionHeader, edge_certificate_hash,
};
use bailiwick_envelope::offer::{CommitteePlan, KeyOffer, PlannedMember};
use bailiwick_envelope::rank::Rank;
use bailiwick_envelope::{EncapsulationKey, IdentityKey, SUITE, SigningKey, sha256};
use bailiwick_shard::{
    CONTENT_BYTES, CertificatePlan, Command, CommandBody, CommandVersion, ListedBlock, Outcome,
    query,
};
use bailiwick_types::store::MemoryStore;
use bailiwick_types::{
    Category, ClusterId, CommandKey, Digest, KeyId, Name, RecordId, Role, SessionId, SessionNonce,
    ShardId, Slot, SubjectPseudonym, Threshold, Timestamp,
};
use bytes::Bytes;

/// The time at which a simulation starts: 2027-01-15T08:00:00Z.
pub(crate) const BEGINNING: Timestamp = Timestamp(1_800_000_000_000_000);
/// The number of records in each block.
pub(super) const RECORDS: u64 = 2;
/// The size of each dummy part in a session header. Parts are never decrypted here.
const PART_BYTES: usize = 32;
const MONTH: Duration = Duration::from_hours(30 * 24);

fn name(text: &str) -> Name {
    text.parse().unwrap()
}

/// Encodes a command whose idempotency key is derived from `by` and `what`.
pub(super) fn command(by: &str, what: &str, body: CommandBody) -> Bytes {
    let digest = sha256(format!("{by} {what}").as_bytes());
    let mut key = [0; 16];
    key.copy_from_slice(&digest.0[..16]);
    let command = Command {
        key: CommandKey(key),
        salt: digest.0,
        by: name(by),
        body,
    };
    command.to_bytes().unwrap().into()
}

fn identity(role: Role, slot: Slot) -> SigningKey {
    SigningKey::from_bytes(&[role.code() * 16 + slot.number(); 32])
}

fn members() -> impl Iterator<Item = (Role, Slot)> {
    let slots = || threshold().slots();
    Role::ALL
        .into_iter()
        .flat_map(move |role| slots().map(move |slot| (role, slot)))
}

fn threshold() -> Threshold {
    Threshold::new(2, 3).unwrap()
}

fn encapsulation_key(number: u8) -> EncapsulationKey {
    EncapsulationKey::new(&[number; EncapsulationKey::LENGTH]).unwrap()
}

fn committee(role: Role) -> CommitteePlan {
    let member = |slot: Slot| PlannedMember {
        slot,
        organisation: name(&format!("organisation-{role}-{slot}")),
        name: name(&format!("{role}-{slot}")),
        identity: IdentityKey::of(&identity(role, slot)),
    };
    CommitteePlan {
        threshold: threshold(),
        members: threshold().slots().map(member).collect(),
    }
}

fn plan() -> CertificatePlan {
    let begin = BEGINNING.minus(MONTH);
    let period = Period {
        not_before: begin,
        not_after: BEGINNING.plus(MONTH),
        erase_by: BEGINNING.plus(MONTH * 2),
    };
    CertificatePlan {
        workflow: committee(Role::Workflow),
        legal_review: committee(Role::LegalReview),
        not_before: period.not_before,
        not_after: period.not_after,
        periods: vec![period],
    }
}

fn offer(draft: Digest, role: Role, slot: Slot) -> KeyOffer {
    let identity = identity(role, slot);
    let number = role.code() * 16 + slot.number();
    let member = Member {
        slot,
        organisation: name(&format!("organisation-{role}-{slot}")),
        name: name(&format!("{role}-{slot}")),
        identity: IdentityKey::of(&identity),
        reviewers: vec![IdentityKey::of(&SigningKey::from_bytes(&[number + 64; 32]))],
        documents: encapsulation_key(number),
        periods: vec![encapsulation_key(number + 64)],
    };
    KeyOffer::sign(draft, role, member, &identity)
}

/// The edges of every shard.
pub(crate) const EDGES: [&str; 2] = ["edge-1", "edge-2"];

/// Returns a shard's first command.
pub(super) fn genesis(shard: ShardId) -> CommandBody {
    CommandBody::Genesis {
        cluster: ClusterId([1; 16]),
        shard,
        origin: format!("bailiwick.example/{}", shard.jurisdiction),
    }
}

/// Returns the command that lets a shard use all features, among them the record of a loss.
pub(super) fn adoption() -> CommandBody {
    CommandBody::Adopt(CommandVersion::NEWEST)
}

/// Returns the commands that take a shard from genesis to its first key certificate, and the id of
/// the certificate's key period.
pub(crate) fn setup_commands(shard: ShardId) -> (Vec<Bytes>, KeyId) {
    let mut store = MemoryStore::default();
    let mut commands = Vec::new();
    let mut take = |by: &str, what: String, body, store: &mut MemoryStore| {
        let command = command(by, &what, body);
        let outcome = bailiwick_shard::apply(store, BEGINNING, &command).unwrap();
        commands.push(command);
        match Outcome::from_bytes(&outcome).unwrap() {
            Outcome::Rejected(rejection) => panic!("{what}: {rejection}"),
            outcome => outcome,
        }
    };

    take("system", "genesis".to_owned(), genesis(shard), &mut store);
    take("system", "adoption".to_owned(), adoption(), &mut store);
    for edge in EDGES {
        let key = IdentityKey::of(&edge_key(edge));
        let edge = name(edge);
        let what = format!("enrol {edge}");
        take(
            "operator",
            what,
            CommandBody::EnrolEdge { edge, key },
            &mut store,
        );
    }

    let call = CommandBody::CallForKeys(plan());
    let Outcome::Drafted { draft } = take("operator", "call".to_owned(), call, &mut store) else {
        panic!("a call makes a draft");
    };

    for (role, slot) in members() {
        let offer = offer(draft, role, slot);
        let what = format!("offer {role} {slot}");
        take("member", what, CommandBody::OfferKeys { offer }, &mut store);
    }

    let body = query::drafts(&store)
        .unwrap()
        .last()
        .and_then(|draft| draft.body.clone())
        .unwrap();
    let certificate = body.id();
    for (role, slot) in members() {
        let signature = MemberSignature {
            role,
            slot,
            signature: body.sign(&identity(role, slot)),
        };
        let body = CommandBody::SignCertificate {
            certificate,
            signature,
        };
        take("member", format!("sign {role} {slot}"), body, &mut store);
    }

    (commands, kid(&certificate, 0))
}

fn edge_key(edge: &str) -> SigningKey {
    SigningKey::from_bytes(&sha256(edge.as_bytes()).0)
}

/// An edge that writes to one shard.
pub(crate) struct Edge {
    shard: ShardId,
    name: Name,
    key: SigningKey,
    kid: KeyId,
    sessions: u64,
    session: Option<Session>,
    has_details: bool,
}

/// An edge's session.
struct Session {
    sid: SessionId,
    opened_at: Timestamp,
    next: u16,
    previous: Digest,
}

/// A command that appends a block, with the identifiers needed to look the block up later.
pub(crate) struct Block {
    pub(crate) command: Bytes,
    pub(super) sid: SessionId,
    pub(super) number: u16,
    pub(super) manifest: Digest,
}

impl Edge {
    pub(crate) fn new(shard: ShardId, edge: &str, kid: KeyId) -> Self {
        Self {
            shard,
            name: name(edge),
            key: edge_key(edge),
            kid,
            sessions: 0,
            session: None,
            has_details: false,
        }
    }

    /// Makes the records as a real edge does: with search tokens, details, content tags and ranks.
    pub(crate) fn with_details(mut self) -> Self {
        self.has_details = true;
        self
    }

    /// Starts a new session, and returns the command that opens it together with its id.
    pub(crate) fn open(&mut self, now: Timestamp) -> (Bytes, SessionId) {
        self.sessions += 1;
        let number = self.sessions;
        let mut nonce = [0; 16];
        nonce[..8].copy_from_slice(&number.to_be_bytes());

        let commitment = |role| {
            threshold()
                .holder_sets()
                .into_iter()
                .map(move |holders| Commitment {
                    role,
                    holders,
                    value: [holders.0; 32],
                })
        };

        let body = HeaderBody {
            suite: SUITE,
            kid: self.kid,
            shard: self.shard,
            edge: self.name.clone(),
            edge_certificate: edge_certificate_hash(&self.name, &IdentityKey::of(&self.key)),
            nonce: SessionNonce(nonce),
            opened_at: now,
            expires_at: now.plus(Duration::from_hours(1)),
            max_block: bailiwick_types::limits::SESSION_BLOCKS,
            commitments: Role::ALL.into_iter().flat_map(commitment).collect(),
        };

        let part = |(role, slot)| SealedPart {
            role,
            slot,
            sealed: vec![1; PART_BYTES],
        };
        let header = SessionHeader::sign(body, members().map(part).collect(), &self.key);
        let sid = header.id();
        self.session = Some(Session {
            sid,
            opened_at: now,
            next: 0,
            previous: Digest::default(),
        });

        let open = CommandBody::OpenSession { header };
        (
            command(self.name.as_str(), &format!("open {number}"), open),
            sid,
        )
    }

    /// Builds the session's next block, or returns `None` if no session is open.
    pub(super) fn block(&mut self) -> Option<Block> {
        let shard = self.shard;
        self.block_with(RECORDS, |id| super::growth::subject_in(shard, id.0[0] % 8))
    }

    /// Builds a block of `count` records. `subject` gets a hash that differs for each of them.
    pub(crate) fn block_with(
        &mut self,
        count: u64,
        subject: impl Fn(Digest) -> SubjectPseudonym,
    ) -> Option<Block> {
        let session = self.session.as_mut()?;
        let number = session.next;
        let details = RowSuffix::Details(AccountPadding::Short).row_length(Category::Ip)
            - RowSuffix::None.row_length(Category::Ip);
        let (details, tag, rank_bytes) = if self.has_details {
            (details, 1, Rank::BYTES)
        } else {
            (0, 0, 0)
        };

        let length = SealedRecord::ciphertext_length(Category::Ip) + details;
        let record = |at: u64| {
            let text = format!("{} {} {number} {at}", self.name, self.sessions);
            let id = sha256(text.as_bytes());
            let mut record = [0; 16];
            record.copy_from_slice(&id.0[..16]);

            SealedRecord {
                record: RecordId(record),
                subject: subject(id),
                category: Category::Ip,
                minute: session.opened_at.minute(),
                alpha: id,
                ciphertext: id.0.into_iter().cycle().take(length).collect(),
            }
        };

        let records: Vec<SealedRecord> = (0..count).map(record).collect();
        let place = BlockPlace {
            sid: session.sid,
            block: number,
            jurisdiction: self.shard.jurisdiction,
            edge: self.name.clone(),
            pseudonym_version: 1,
        };
        let manifest = BatchManifest {
            sid: session.sid,
            block: number,
            count: records.len() as u16,
            root: block_root(&place, &records),
            previous: session.previous,
            edge_time: session.opened_at,
        };

        let block = SealedBlock {
            signature: manifest.sign(&self.key),
            manifest,
            pseudonym_version: 1,
            records,
        };
        session.next += 1;
        session.previous = block.manifest.hash();

        let body = CommandBody::AppendBlocks(vec![ListedBlock {
            wire: block.to_wire().into(),
            contents: vec![tag; block.records.len() * CONTENT_BYTES].into(),
            numbers: Bytes::new(),
            ranks: vec![1; block.records.len() * rank_bytes].into(),
        }]);

        Some(Block {
            command: command(
                self.name.as_str(),
                &format!("{} {number}", session.sid),
                body,
            ),
            sid: session.sid,
            number,
            manifest: session.previous,
        })
    }
}

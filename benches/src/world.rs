//! Builds one in-memory shard with two committees, an edge and a recipient. It is set up by the
//! same commands as a real shard, so benchmarks measure the work of a real replica.
//!
//! There is no replication, network or disk here. The benchmark cluster covers those.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_envelope::block::{BlockContext, SealedBlock};
use bailiwick_envelope::certificate::{
    Member, MemberSignature, Period, TrustRoster, VerifiedCertificate, kid,
};
use bailiwick_envelope::header::{SessionHeader, VerifiedHeader};
use bailiwick_envelope::offer::{CommitteePlan, KeyOffer, PlannedMember};
use bailiwick_envelope::release::{PartialBody, PartialPlace};
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_shard::{CertificatePlan, Command, CommandBody, Outcome, query};
use bailiwick_testkit::parties::{france, name, signing_key, slot, trusted};
use bailiwick_threshold::{
    DecapsulationKey, MemberPart, Opening, OpeningError, Sealer, SelectedRecord, SessionParameters,
    VerifiedPartial, open_part, open_partial, open_records, open_session, seal_partial,
};
use bailiwick_types::store::{MemoryStore, StoreError, WriteStore};
use bailiwick_types::{
    ClusterId, CommandKey, Digest, Name, RequestId, Role, ShardId, Slot, Threshold, Timestamp,
};
use rand::SeedableRng;
use rand::rngs::StdRng;

/// The shard's time: 2027-01-15T08:00:00Z.
pub const NOW: Timestamp = Timestamp(1_800_000_000_000_000);
/// The name of the only edge.
pub const EDGE: &str = "edge-1";
const DAY: Duration = Duration::from_hours(24);
/// The id of the request for which records are opened.
const REQUEST: RequestId = RequestId([9; 32]);

/// An approver's private keys.
struct MemberKeys {
    identity: SigningKey,
    period: DecapsulationKey,
}

/// An in-memory shard, with the private keys of its approvers, edge and recipient.
pub struct World {
    /// The shard's state.
    pub store: MemoryStore,
    /// The key certificate, verified as an edge verifies it.
    pub certificate: VerifiedCertificate,
    /// The edge's signing key.
    pub edge_key: SigningKey,
    /// Every command applied so far, for rebuilding the same shard in another store.
    pub history: Vec<Vec<u8>>,
    members: BTreeMap<(Role, Slot), MemberKeys>,
    recipient: DecapsulationKey,
    rng: StdRng,
}

fn committee_plan(
    threshold: Threshold,
    role: Role,
    members: &BTreeMap<(Role, Slot), MemberKeys>,
) -> CommitteePlan {
    let member = |slot: Slot| PlannedMember {
        slot,
        organisation: name(&format!("organisation-{role}-{slot}")),
        name: name(&format!("{role}-{slot}")),
        identity: IdentityKey::of(&members[&(role, slot)].identity),
    };
    CommitteePlan {
        threshold,
        members: threshold.slots().map(member).collect(),
    }
}

fn certificate_plan(
    threshold: Threshold,
    members: &BTreeMap<(Role, Slot), MemberKeys>,
) -> CertificatePlan {
    let begin = NOW.minus(Duration::from_hours(1));
    let period = Period {
        not_before: begin,
        not_after: begin.plus(DAY),
        erase_by: begin.plus(DAY * 31),
    };
    CertificatePlan {
        workflow: committee_plan(threshold, Role::Workflow, members),
        legal_review: committee_plan(threshold, Role::LegalReview, members),
        not_before: begin,
        not_after: begin.plus(DAY),
        periods: vec![period],
    }
}

/// Encodes a command. `number` makes its `CommandKey` unique.
pub fn command(number: u64, caller: &str, body: CommandBody) -> Vec<u8> {
    let mut key = [0; 16];
    key[8..].copy_from_slice(&number.to_be_bytes());
    let command = Command {
        key: CommandKey(key),
        salt: [7; 32],
        by: name(caller),
        body,
    };
    command
        .to_bytes()
        .expect("commands of the benches are under the limit")
}

/// Applies a command that must not be rejected.
///
/// # Errors
/// Returns [`StoreError`] if the disk fails or the command is rejected.
pub fn apply(store: &mut dyn WriteStore, command: &[u8]) -> Result<Outcome, StoreError> {
    apply_at(store, NOW, command)
}

/// Applies a command at the time `stamp` instead of `NOW`.
///
/// # Errors
/// Fails in the same cases as [`apply`].
pub fn apply_at(
    store: &mut dyn WriteStore,
    stamp: Timestamp,
    command: &[u8],
) -> Result<Outcome, StoreError> {
    let outcome = bailiwick_shard::apply(store, stamp, command)?;
    match Outcome::from_bytes(&outcome) {
        Ok(Outcome::Rejected(rejection)) => Err(StoreError(format!("rejected: {rejection}"))),
        Ok(outcome) => Ok(outcome),
        Err(error) => Err(StoreError(format!("no outcome: {error}"))),
    }
}

impl World {
    /// Creates a shard with one key certificate and an enrolled edge. Each committee has `members`
    /// approvers and a quorum of `needed`.
    pub fn new(needed: u8, members: u8) -> Self {
        let threshold = Threshold::new(needed, members).expect("benches use possible thresholds");
        let mut rng = StdRng::seed_from_u64(7);
        let mut keys = BTreeMap::new();
        for role in Role::ALL {
            for slot in threshold.slots() {
                let identity = signing_key(&mut rng);
                let (period, _) = DecapsulationKey::generate(&mut rng);
                keys.insert((role, slot), MemberKeys { identity, period });
            }
        }

        let mut store = MemoryStore::default();
        let mut history = Vec::new();
        let edge_key = signing_key(&mut rng);
        let mut apply_as = |person: &str, body: CommandBody, store: &mut MemoryStore| {
            let bytes = command(history.len() as u64, person, body);
            let outcome = apply(store, &bytes).expect("the world's own commands are taken");
            history.push(bytes);
            outcome
        };

        let genesis = CommandBody::Genesis {
            cluster: ClusterId([1; 16]),
            shard: ShardId::home(france()),
            origin: "bailiwick.example/FR".to_owned(),
        };
        apply_as("system", genesis, &mut store);

        let key = IdentityKey::of(&edge_key);
        apply_as(
            "operator",
            CommandBody::EnrolEdge {
                edge: name(EDGE),
                key,
            },
            &mut store,
        );

        let called = apply_as(
            "operator",
            CommandBody::CallForKeys(certificate_plan(threshold, &keys)),
            &mut store,
        );
        let Outcome::Drafted { draft } = called else {
            unreachable!("a call makes a draft")
        };

        for ((role, slot), member) in &keys {
            let offer = key_offer(draft, *role, *slot, member, &mut rng);
            apply_as("member", CommandBody::OfferKeys { offer }, &mut store);
        }

        let body = query::drafts(&store)
            .expect("memory does not fail")
            .last()
            .and_then(|draft| draft.body.clone())
            .expect("all have offered");
        for ((role, slot), member) in &keys {
            let signature = body.sign(&member.identity);
            let signature = MemberSignature {
                role: *role,
                slot: *slot,
                signature,
            };

            let certificate = body.id();
            apply_as(
                "member",
                CommandBody::SignCertificate {
                    certificate,
                    signature,
                },
                &mut store,
            );
        }

        let certificate = query::certificates(&store)
            .expect("memory does not fail")
            .last()
            .expect("all have signed")
            .certificate
            .clone();
        let trust = TrustRoster {
            workflow: trusted(&certificate.body.workflow),
            legal_review: trusted(&certificate.body.legal_review),
        };
        let certificate = certificate
            .verify(&trust)
            .expect("exactly the trusted members");

        let (recipient, _) = DecapsulationKey::generate(&mut rng);
        Self {
            store,
            certificate,
            edge_key,
            history,
            members: keys,
            recipient,
            rng,
        }
    }

    /// Starts a session without registering it in the shard.
    pub fn open_session(&mut self) -> (SessionHeader, Sealer) {
        let parameters = SessionParameters {
            certificate: &self.certificate,
            period: 0,
            high_water: None,
            shard: ShardId::home(france()),
            edge: name(EDGE),
            edge_key: &self.edge_key,
            now: NOW,
            lifetime: Duration::from_mins(10),
            max_block: bailiwick_types::limits::SESSION_BLOCKS,
        };
        open_session(&mut self.rng, parameters).expect("the parameters are possible")
    }

    /// Starts a session and registers it in the shard.
    pub fn session(&mut self) -> Sealer {
        let (header, sealer) = self.open_session();
        self.take(EDGE, CommandBody::OpenSession { header });
        sealer
    }

    /// Applies a command, and adds it to `history`.
    pub fn take(&mut self, caller: &str, body: CommandBody) -> Outcome {
        let bytes = command(self.history.len() as u64, caller, body);
        let outcome = apply(&mut self.store, &bytes).expect("the world's own commands are taken");
        self.history.push(bytes);
        outcome
    }

    /// Verifies a session header as the shard and every approver do.
    pub fn verify(&self, header: SessionHeader) -> VerifiedHeader {
        let body = self.certificate.body();
        let workflow = body.workflow.threshold;
        let legal = body.legal_review.threshold;
        let key = IdentityKey::of(&self.edge_key);
        header
            .verify(&key, workflow, legal)
            .expect("an honest header")
    }

    /// Decrypts one approver's part of a session.
    pub fn part(&self, header: &VerifiedHeader, role: Role, number: u8) -> MemberPart {
        let key = &self.members[&(role, slot(number))].period;
        open_part(header, &self.certificate, role, slot(number), key).expect("an honest part")
    }

    /// Returns the partials that a quorum of both committees sends for `records`, as decrypted and
    /// verified by the recipient.
    pub fn partials(
        &mut self,
        header: &VerifiedHeader,
        records: &[SelectedRecord],
    ) -> Vec<VerifiedPartial> {
        let needed = self.certificate.body().workflow.threshold.needed();
        let mut partials = Vec::new();
        for role in Role::ALL {
            for number in 1..=needed {
                let mut part = self.part(header, role, number);
                let place = PartialPlace {
                    request: REQUEST,
                    leaf_index: 40,
                    kid: header.body().kid,
                    role,
                    slot: slot(number),
                    chunk: 0,
                };

                let inputs = inputs(records);
                let records_values = part.values(records[0].label.block, &inputs);
                let selection = selection(records).id();
                let body = PartialBody {
                    place,
                    selection,
                    roster: 1,
                    records: records_values,
                };

                let identity = &self.members[&(role, slot(number))].identity;
                let to = self.recipient.encapsulation_key();
                let sealed = seal_partial(&mut self.rng, &to, &body, identity)
                    .expect("the recipient's key is one");
                let member = IdentityKey::of(identity);
                let opened = open_partial(&self.recipient, &sealed, &member);
                partials.push(opened.expect("an honest partial"));
            }
        }

        partials
    }

    /// Opens records as a recipient does.
    ///
    /// # Errors
    /// Returns [`OpeningError`] if opening fails.
    pub fn open(
        &self,
        records: &[SelectedRecord],
        partials: &[VerifiedPartial],
    ) -> Result<Opening, OpeningError> {
        let kid = kid(&self.certificate.id(), 0);
        let certificates = BTreeMap::from([(kid, &self.certificate)]);
        open_records(
            &certificates,
            REQUEST,
            &selection(records),
            records,
            partials,
        )
    }

    /// Verifies a block as the next one of its session, as every replica does.
    pub fn verify_block(&self, block: SealedBlock, key: &IdentityKey, edge: &Name) -> bool {
        let manifest = &block.manifest;
        let context = BlockContext {
            sid: manifest.sid,
            next_block: manifest.block,
            max_block: bailiwick_types::limits::SESSION_BLOCKS,
            previous: manifest.previous,
            jurisdiction: france(),
            edge,
            edge_key: key,
        };
        block.verify(&context).is_ok()
    }
}

fn key_offer(
    draft: Digest,
    role: Role,
    slot: Slot,
    keys: &MemberKeys,
    rng: &mut StdRng,
) -> KeyOffer {
    let (_, documents) = DecapsulationKey::generate(rng);
    let member = Member {
        slot,
        organisation: name(&format!("organisation-{role}-{slot}")),
        name: name(&format!("{role}-{slot}")),
        identity: IdentityKey::of(&keys.identity),
        reviewers: vec![IdentityKey::of(&signing_key(rng))],
        documents,
        periods: vec![keys.period.encapsulation_key()],
    };
    KeyOffer::sign(draft, role, member, &keys.identity)
}

/// Returns the index and input of each record, from which an approver computes its shares.
pub fn inputs(records: &[SelectedRecord]) -> Vec<(u32, Digest)> {
    let input = |record: &SelectedRecord| (record.index, record.label.record_input(&record.alpha));
    records.iter().map(input).collect()
}

fn selection(records: &[SelectedRecord]) -> Selection {
    let input = |record: &SelectedRecord| {
        (
            record.label.record_input(&record.alpha),
            record.label.category,
        )
    };
    Selection::of(REQUEST, records.iter().map(input))
}

/// Returns all of a block's records as the entries of a selection.
pub fn selected(header: &VerifiedHeader, block: &SealedBlock) -> Vec<SelectedRecord> {
    let place = block.place(france(), &header.body().edge);
    let record =
        |(index, record): (usize, &bailiwick_envelope::block::SealedRecord)| SelectedRecord {
            index: index as u32,
            label: record.label(&place, index as u16),
            alpha: record.alpha,
            ciphertext: record.ciphertext.clone(),
            kid: header.body().kid,
        };
    block.records.iter().enumerate().map(record).collect()
}

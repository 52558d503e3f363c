//! The test fixture for the construction: two committees, an edge and a recipient, with all keys
//! derived from a fixed seed. It plays every honest party, and exposes the secrets that an attacker
//! might steal.
// Each test file uses only part of this fixture.
#![allow(dead_code, unreachable_pub, clippy::unwrap_used)]

pub mod by_hand;
pub mod time_vectors;
pub mod vectors;

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::time::Duration;

use bailiwick_envelope::block::{BlockContext, SealedBlock};
use bailiwick_envelope::certificate::{
    CertificateBody, Committee, KeyCertificate, Member, MemberSignature, Period, TrustRoster,
    VerifiedCertificate,
};
use bailiwick_envelope::header::{SessionHeader, VerifiedHeader};
use bailiwick_envelope::record::{IpEvent, IpRecord, PhoneRecord, Plaintext, TransportProtocol};
use bailiwick_envelope::release::{PartialBody, PartialPlace, RecordValues};
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::{EncapsulationKey, IdentityKey, SUITE, SigningKey};
use bailiwick_testkit::parties::{signing_key, trusted};
use bailiwick_threshold::{
    DecapsulationKey, MemberPart, Opening, OpeningError, RecordToSeal, Sealer, SelectedRecord,
    SessionParameters, VerifiedPartial, open_part, open_partial, open_records, open_session,
    seal_partial,
};
use bailiwick_types::{
    Digest, KeyId, RecordId, RequestId, Role, ShardId, Slot, SubjectPseudonym, Threshold, Timestamp,
};
use rand_core::{TryCryptoRng, TryRng};

pub use bailiwick_testkit::parties::{france, slot};

/// The start of the first key period: 2026-11-24T00:00:00Z.
pub const START: Timestamp = Timestamp(1_795_478_400_000_000);
/// One day.
pub const DAY: Duration = Duration::from_hours(24);

/// A deterministic random number generator: SHA-256 in counter mode. It gives the same bytes on
/// every machine and version, and records its output.
pub struct FixedRng {
    seed: [u8; 32],
    counter: u64,
    /// Every output so far, in order. The test vectors take their secrets from here.
    pub drawn: Vec<Vec<u8>>,
}

impl FixedRng {
    pub fn new(seed: u8) -> Self {
        Self {
            seed: [seed; 32],
            counter: 0,
            drawn: Vec::new(),
        }
    }
}

impl TryRng for FixedRng {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        rand_core::utils::next_word_via_fill(self)
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        rand_core::utils::next_word_via_fill(self)
    }

    fn try_fill_bytes(&mut self, into: &mut [u8]) -> Result<(), Infallible> {
        for chunk in into.chunks_mut(32) {
            let mut message = self.seed.to_vec();
            message.extend_from_slice(&self.counter.to_be_bytes());
            self.counter += 1;
            let block = bailiwick_envelope::sha256(&message).0;
            chunk.copy_from_slice(&block[..chunk.len()]);
        }
        self.drawn.push(into.to_vec());
        Ok(())
    }
}

impl TryCryptoRng for FixedRng {}

/// A member's private keys.
pub struct MemberKeys {
    pub identity: SigningKey,
    pub periods: Vec<DecapsulationKey>,
}

/// All parties of a test, with their keys.
pub struct World {
    pub rng: FixedRng,
    pub certificate: VerifiedCertificate,
    pub members: BTreeMap<(Role, Slot), MemberKeys>,
    pub edge_key: SigningKey,
    pub recipient: DecapsulationKey,
    pub request: RequestId,
    pub now: Timestamp,
}

fn committee(
    rng: &mut FixedRng,
    role: Role,
    (needed, members): (u8, u8),
    keys: &mut BTreeMap<(Role, Slot), MemberKeys>,
) -> Committee {
    let threshold = Threshold::new(needed, members).unwrap();
    let member = |slot: Slot| {
        let identity = signing_key(rng);
        let reviewer = IdentityKey::of(&signing_key(rng));
        let (_, documents) = DecapsulationKey::generate(rng);
        let (private, public): (Vec<_>, Vec<_>) = [(); 2]
            .map(|()| DecapsulationKey::generate(rng))
            .into_iter()
            .unzip();
        let member = Member {
            slot,
            organisation: format!("{role}-organisation-{slot}").parse().unwrap(),
            name: format!("{role}-{slot}").parse().unwrap(),
            identity: IdentityKey::of(&identity),
            reviewers: vec![reviewer],
            documents,
            periods: public,
        };

        let periods = private;
        keys.insert((role, slot), MemberKeys { identity, periods });
        member
    };

    Committee {
        threshold,
        members: threshold.slots().map(member).collect(),
    }
}

/// Signs a body with every member's key.
pub fn certify(
    body: CertificateBody,
    members: &BTreeMap<(Role, Slot), MemberKeys>,
) -> KeyCertificate {
    let signature = |(role, member): (Role, &Member)| MemberSignature {
        role,
        slot: member.slot,
        signature: body.sign(&members[&(role, member.slot)].identity),
    };
    let signatures = body.members().map(signature).collect();
    KeyCertificate { body, signatures }
}

/// Returns a trust roster with exactly the members of a certificate body.
pub fn trust(body: &CertificateBody) -> TrustRoster {
    TrustRoster {
        workflow: trusted(&body.workflow),
        legal_review: trusted(&body.legal_review),
    }
}

impl World {
    /// Creates a world with two 2-of-3 committees.
    pub fn new() -> Self {
        Self::with_thresholds((2, 3), (2, 3))
    }

    /// Creates a world with the given thresholds, and two key periods of one day each.
    pub fn with_thresholds(workflow: (u8, u8), legal_review: (u8, u8)) -> Self {
        let mut rng = FixedRng::new(7);
        let mut members = BTreeMap::new();
        let period = |day: u32| Period {
            not_before: START.plus(DAY * day),
            not_after: START.plus(DAY * (day + 1)),
            erase_by: START.plus(DAY * (day + 30)),
        };
        let body = CertificateBody {
            suite: SUITE,
            jurisdiction: france(),
            not_before: START,
            not_after: START.plus(DAY * 2),
            periods: vec![period(0), period(1)],
            workflow: committee(&mut rng, Role::Workflow, workflow, &mut members),
            legal_review: committee(&mut rng, Role::LegalReview, legal_review, &mut members),
        };

        let trust = trust(&body);
        let certificate = certify(body, &members).verify(&trust).unwrap();
        Self {
            certificate,
            members,
            edge_key: signing_key(&mut rng),
            recipient: DecapsulationKey::generate(&mut rng).0,
            request: RequestId([9; 32]),
            now: START.plus(Duration::from_hours(1)),
            rng,
        }
    }

    pub fn parameters(&self) -> SessionParameters<'_> {
        SessionParameters {
            certificate: &self.certificate,
            period: self.certificate.period_at(self.now).unwrap_or(0),
            high_water: None,
            shard: ShardId::home(france()),
            edge: "edge-1".parse().unwrap(),
            edge_key: &self.edge_key,
            now: self.now,
            lifetime: Duration::from_mins(10),
            max_block: 16,
        }
    }

    /// Opens a session, and verifies its header as a shard does.
    pub fn session(&mut self) -> (VerifiedHeader, Sealer) {
        let mut rng = std::mem::replace(&mut self.rng, FixedRng::new(0));
        rng.drawn.clear();
        let (header, sealer) = open_session(&mut rng, self.parameters()).unwrap();
        self.rng = rng;
        (self.verify(header).unwrap(), sealer)
    }

    pub fn verify(
        &self,
        header: SessionHeader,
    ) -> Result<VerifiedHeader, bailiwick_envelope::header::HeaderError> {
        let body = self.certificate.body();
        header.verify(
            &IdentityKey::of(&self.edge_key),
            body.workflow.threshold,
            body.legal_review.threshold,
        )
    }

    /// Seals a block and verifies it as a shard does.
    pub fn seal(&self, sealer: &mut Sealer, records: &[RecordToSeal]) -> SealedBlock {
        let number = sealer.next_block();
        let edge = "edge-1".parse().unwrap();
        let block = sealer.seal(records, 1, self.now).unwrap();
        let context = BlockContext {
            sid: sealer.sid(),
            next_block: number,
            max_block: 16,
            previous: block.manifest.previous,
            jurisdiction: france(),
            edge: &edge,
            edge_key: &IdentityKey::of(&self.edge_key),
        };
        block.clone().verify(&context).unwrap();
        block
    }

    pub fn key(&self, header: &VerifiedHeader, role: Role, slot: Slot) -> &DecapsulationKey {
        let period = self.certificate.period_of(&header.body().kid).unwrap();
        &self.members[&(role, slot)].periods[period]
    }

    pub fn part(&self, header: &VerifiedHeader, role: Role, slot: Slot) -> MemberPart {
        let key = self.key(header, role, slot);
        open_part(header, &self.certificate, role, slot, key).unwrap()
    }

    pub fn selection(&self, records: &[SelectedRecord]) -> Selection {
        let input = |record: &SelectedRecord| {
            let x = record.label.record_input(&record.alpha);
            (x, record.label.category)
        };
        Selection::of(self.request, records.iter().map(input))
    }

    pub fn place(&self, header: &VerifiedHeader, role: Role, slot: Slot) -> PartialPlace {
        PartialPlace {
            request: self.request,
            leaf_index: 40,
            kid: header.body().kid,
            role,
            slot,
            chunk: 0,
        }
    }

    /// Returns the body of an honest member's partial for records of one session.
    pub fn body(
        &self,
        header: &VerifiedHeader,
        records: &[SelectedRecord],
        role: Role,
        slot: Slot,
    ) -> PartialBody {
        PartialBody {
            place: self.place(header, role, slot),
            selection: self.selection(records).id(),
            roster: 1,
            records: values(&mut self.part(header, role, slot), records),
        }
    }

    /// Delivers a body to the recipient: signs and seals it as its member, and then opens and
    /// verifies it.
    pub fn send(&mut self, body: &PartialBody) -> VerifiedPartial {
        let identity = &self.members[&(body.place.role, body.place.slot)].identity;
        let to = self.recipient.encapsulation_key();
        let sealed = seal_partial(&mut self.rng, &to, body, identity).unwrap();
        open_partial(&self.recipient, &sealed, &IdentityKey::of(identity)).unwrap()
    }

    /// Returns the partials of the given slots, first for workflow and then for legal review.
    pub fn partials(
        &mut self,
        header: &VerifiedHeader,
        records: &[SelectedRecord],
        slots: [&[u8]; 2],
    ) -> Vec<VerifiedPartial> {
        let mut partials = Vec::new();
        for (role, slots) in Role::ALL.into_iter().zip(slots) {
            for number in slots {
                let body = self.body(header, records, role, slot(*number));
                partials.push(self.send(&body));
            }
        }
        partials
    }

    pub fn open(
        &self,
        records: &[SelectedRecord],
        partials: &[VerifiedPartial],
    ) -> Result<Opening, OpeningError> {
        let certificates: BTreeMap<KeyId, &VerifiedCertificate> = (0..2)
            .filter_map(|period| self.certificate.kid(period))
            .map(|kid| (kid, &self.certificate))
            .collect();
        let selection = self.selection(records);
        open_records(&certificates, self.request, &selection, records, partials)
    }

    pub fn recipient_key(&self) -> EncapsulationKey {
        self.recipient.encapsulation_key()
    }
}

/// Computes a member's values for records of its session.
pub fn values(part: &mut MemberPart, records: &[SelectedRecord]) -> Vec<RecordValues> {
    let value = |record: &SelectedRecord| {
        let x = record.label.record_input(&record.alpha);
        part.values(record.label.block, &[(record.index, x)])
    };
    records.iter().flat_map(value).collect()
}

/// Converts the records of a block to selected records, numbered from `first`.
pub fn selected_records(
    header: &VerifiedHeader,
    block: &SealedBlock,
    first: u32,
) -> Vec<SelectedRecord> {
    let place = block.place(france(), &header.body().edge);
    let record =
        |(index, record): (usize, &bailiwick_envelope::block::SealedRecord)| SelectedRecord {
            index: first + index as u32,
            label: record.label(&place, index as u16),
            alpha: record.alpha,
            ciphertext: record.ciphertext.clone(),
            kid: header.body().kid,
        };
    block.records.iter().enumerate().map(record).collect()
}

pub fn phone(number: u8, digits: &str) -> RecordToSeal {
    RecordToSeal {
        record: RecordId([number; 16]),
        subject: SubjectPseudonym([1; 16]),
        plaintext: Plaintext::Phone(PhoneRecord {
            digits: digits.to_owned(),
            confirmed_at: START.plus(Duration::from_secs(60 * u64::from(number))),
        }),
    }
}

pub fn address(number: u8, address: &str) -> RecordToSeal {
    RecordToSeal {
        record: RecordId([number; 16]),
        subject: SubjectPseudonym([2; 16]),
        plaintext: Plaintext::Ip(IpRecord {
            address: address.parse().unwrap(),
            port: Some(443),
            transport: TransportProtocol::Tcp,
            event: IpEvent::Login,
            seen_at: START.plus(Duration::from_secs(61 * u64::from(number))),
            accuracy_ms: 5,
        }),
    }
}

/// Returns three sample records: one phone number and two IP addresses.
pub fn some_records() -> Vec<RecordToSeal> {
    vec![
        phone(1, "33612345678"),
        address(2, "203.0.113.9"),
        address(3, "2001:db8::7"),
    ]
}

/// Returns whether every record was opened, and has the plaintext that was sealed.
pub fn opens_all(opening: &Result<Opening, OpeningError>, sealed: &[RecordToSeal]) -> bool {
    opening.as_ref().is_ok_and(|opening| {
        let opened = opening.records.iter().map(|record| &record.plaintext);
        opening.unopened.is_empty() && opened.eq(sealed.iter().map(|record| &record.plaintext))
    })
}

pub fn flip_first_bit(digest: &Digest) -> Digest {
    let mut bytes = digest.0;
    bytes[0] ^= 1;
    Digest(bytes)
}

//! An approver for the three-year simulation. It uses the same functions as a running approver to
//! read the log, certify keys, and destroy the keys that are due.
//!
//! It has no data folder, which a separate simulation in `bailiwick-keyholder` covers. It does not
//! release shares either, because this simulation's records cannot be decrypted.

use std::convert::Infallible;
use std::time::Duration;

use bailiwick_envelope::certificate::{
    CertificateBody, KeyCertificate, MemberSignature, VerifiedCertificate,
};
use bailiwick_envelope::erasure::ErasureStep;
use bailiwick_envelope::offer::KeyOffer;
use bailiwick_envelope::schedule::Retention;
use bailiwick_release_checks::checks::{ClosingAnswer, CommitteesCheckpoint, ConfirmedClosing};
use bailiwick_release_checks::{
    DraftKeys, ErasureAction, JurisdictionTrust, LogFollower, MemberKeys, Seat, VouchedCheckpoint,
};
use bailiwick_shard::{CommandBody, Outcome, query};
use bailiwick_tlog::{Checkpoint, SignedCheckpoint, sign_checkpoint};
use bailiwick_types::{Digest, KeyId, Role, codec};

use super::people::{People, Signer};
use crate::world::*;

/// The number of leaves that the approver reads at a time.
const STEP_LEAVES: usize = 1024;

pub struct Approver {
    pub seat: Seat,
    trust: JurisdictionTrust,
    keys: MemberKeys,
    /// The keys that the approver has offered for the certificate in preparation.
    offered: Option<DraftKeys>,
    /// The certificates for which the approver still has a key.
    certificates: Vec<VerifiedCertificate>,
    log: LogFollower,
}

impl Approver {
    /// Creates the approver in slot 1 of a committee, which has not read any of the log yet.
    pub fn new(role: Role, trust: JurisdictionTrust) -> Self {
        let seat = Seat {
            role,
            slot: slot(1),
        };
        let keys = MemberKeys::new(member_name(role, seat.slot), identity(role, seat.slot));
        Self {
            seat,
            log: LogFollower::new(trust.origin()).with_member(keys.identity()),
            trust,
            keys,
            offered: None,
            certificates: Vec::new(),
        }
    }

    /// Simulates a restart with a new trust file. The approver must still accept the certificates
    /// that name people who have left.
    pub fn believe(&mut self, trust: &JurisdictionTrust) {
        for certificate in &mut self.certificates {
            *certificate = trust.verify_certificate_again(certificate).unwrap();
        }
        self.trust = trust.clone();
    }

    pub fn offer(&mut self, draft: Digest, seeds: &[u8]) -> KeyOffer {
        let keys = DraftKeys::from_bytes(seeds).unwrap();
        let offer = self.keys.offer(draft, &self.trust, &keys).unwrap();
        self.offered = Some(keys);
        offer
    }

    pub fn sign(&self, body: &CertificateBody, retention: &Retention) -> MemberSignature {
        let offered = self.offered.as_ref().unwrap();
        self.keys
            .sign_certificate_within(body, &self.trust, offered, retention)
            .unwrap()
    }

    pub fn adopt(&mut self, certificate: KeyCertificate) {
        let certificate = self.trust.verify_certificate(certificate).unwrap();
        let offered = self.offered.take().unwrap();
        self.keys.adopt(&certificate, &self.trust, offered).unwrap();
        self.certificates.push(certificate);
    }

    /// Reads the new leaves of the log, with checkpoints that the leader signs.
    fn follow(&mut self, world: &World, leader: &Signer) {
        loop {
            let leaves = query::leaves(&world.store, self.log.size(), STEP_LEAVES).unwrap();
            if leaves.is_empty() {
                return;
            }
            let size = self.log.size() + leaves.len() as u64;
            let root = query::log_root(&world.store, size).unwrap().unwrap();
            let checkpoint = Checkpoint::new(self.trust.origin(), size, root).unwrap();
            let line = sign_checkpoint(leader.name.as_str(), &leader.key, &checkpoint).unwrap();
            let signed = SignedCheckpoint::new(checkpoint, line).unwrap();
            let vouched = VouchedCheckpoint::verify(signed, &self.trust, &leader.name).unwrap();
            self.log = self.log.advance(&leaves, &vouched, world.now).unwrap();
        }
    }

    /// Returns the approver's latest checkpoint, cosigned by two approvers of each committee.
    fn cosigned(&self, world: &World) -> CommitteesCheckpoint {
        let persisted = self
            .log
            .clone()
            .persist_with(|_| Ok::<(), Infallible>(()))
            .unwrap();
        let mut signed = self.log.last_checkpoint().unwrap().clone();
        for (role, at) in members().into_iter().filter(|(_, at)| at.number() <= 2) {
            let keys = MemberKeys::new(member_name(role, at), identity(role, at));
            let line = persisted.cosign(&keys, world.now).unwrap();
            signed.add_signature(line).unwrap();
        }
        CommitteesCheckpoint::verify(&signed, &self.trust, &self.log, world.now).unwrap()
    }

    /// Destroys the keys that are due and no longer needed. A second voter confirms that it closed
    /// their periods with the same result.
    pub fn destroy_due(&mut self, world: &mut World, people: &People) {
        let [leader, other] = &people.voters;
        self.follow(world, leader);
        let due: Vec<KeyId> = self
            .log
            .key_lifecycle()
            .due_periods()
            .map(|closed| closed.kid)
            .collect();

        for kid in due {
            // The approver has no keys for the test world's first certificate.
            let own = |candidate: &&VerifiedCertificate| candidate.period_of(&kid).is_some();
            let Some(certificate) = self.certificates.iter().find(own).cloned() else {
                continue;
            };

            let found = query::closing(&world.store, &kid).unwrap().unwrap();
            let answer = ClosingAnswer {
                voter: other.name.clone(),
                closed: found.closed.unwrap(),
                intents: found.intents,
            };
            let confirmed = ConfirmedClosing::verify(
                &self.cosigned(world),
                self.log.key_lifecycle(),
                (kid, self.seat),
                &[answer],
                &leader.name,
                &self.trust,
            );
            self.destroy(&certificate, &confirmed.unwrap(), world, leader);
        }

        let keys = &self.keys;
        let here = jurisdiction();
        self.certificates.retain(|certificate| {
            (0..certificate.body().periods.len())
                .filter_map(|period| certificate.kid(period))
                .any(|kid| keys.has_period_key(here, kid))
        });
    }

    /// Announces the destruction of a period's keys, destroys them and attests to it. The approver
    /// derives each step from the log so far.
    fn destroy(
        &mut self,
        certificate: &VerifiedCertificate,
        confirmed: &ConfirmedClosing,
        world: &mut World,
        leader: &Signer,
    ) {
        loop {
            // No waiting time is needed, because enough approvers keep capsules as soon as a period
            // is closed.
            let when = (Duration::ZERO, self.log.log_time());
            let life = self.log.key_lifecycle();
            let next = self
                .keys
                .next_erasure(certificate, confirmed, life, &self.trust, when);

            let step = match next.unwrap() {
                ErasureAction::Announce(intent) => ErasureStep::Intent(intent),
                ErasureAction::Destroy => {
                    assert!(self.keys.erase(jurisdiction(), confirmed.closed().kid));
                    continue;
                }
                ErasureAction::Attest(attestation) => ErasureStep::Erased(attestation),
                ErasureAction::Wait(decision) => panic!("due keys are kept: {decision:?}"),
            };

            let said = world.by("member", CommandBody::RecordErasure { step });
            assert_eq!(said, Outcome::Accepted);
            self.follow(world, leader);
            if matches!(step, ErasureStep::Erased(_)) {
                return;
            }
        }
    }

    /// Returns whether the approver still has its key for a period.
    pub fn holds(&self, kid: KeyId) -> bool {
        self.keys.has_period_key(jurisdiction(), kid)
    }

    /// Counts the requests about which the approver remembers more than their ids.
    pub fn requests(&self) -> usize {
        self.log.facts().requests().count()
    }

    /// Returns the size in bytes of the state that the approver has built from the log, encoded as
    /// it is on disk.
    pub fn state_bytes(&self) -> usize {
        let life = self.log.key_lifecycle();
        let state = (&self.log, self.log.order_history(), life, life.capsules());
        let indexes = self.log.indexes();
        let ended = self.log.ended();
        let rest = (indexes, self.log.second_looks(), ended);
        codec::encode_file(&(state, rest)).unwrap().len()
    }
}

//! Settles a dispute between two members that signed different values for one record
//! (docs/explanation/cryptography.md section 9). The recipient saves the [`Dispute`], one of the
//! two members seals the disputed session key to an auditor in a [`Revelation`], and the auditor
//! judges it.
//!
//! # Security
//! A member reveals a key only if another holder of that same key has signed a wrong value. Honest
//! holders of a key always agree, so a revealed key is one that a faulty member has already.

use std::collections::BTreeMap;

use bailiwick_envelope::certificate::{CertificateError, KeyCertificate, VerifiedCertificate};
use bailiwick_envelope::header::{HeaderError, SealedPart, SessionHeader, VerifiedHeader};
use bailiwick_envelope::label::Label;
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::{
    Canonical, DecodeError, Decoder, EncapsulationKey, Encoder, Field, HpkeTag, IdentityKey,
};
use bailiwick_threshold::adjudication::{Finding, adjudicate, session_key_of_part};
use bailiwick_threshold::{
    Contradiction, DecapsulationKey, SealToError, SelectedRecord, SignedPartial, VerifiedPartial,
    hpke,
};
use bailiwick_tlog::{Hash, MerkleTree, verify_inclusion};
use bailiwick_types::{Digest, KeyId, Name, SlotMask};
use rand_core::CryptoRng;

use crate::follower::LogFollower;
use crate::keys::{KeysError, MemberKeys};
use crate::trust::{JurisdictionTrust, Seat};

/// Evidence that two holders of one session key signed different values for one selected record.
/// It is untrusted until a member or an auditor has verified it.
#[derive(Clone, Debug)]
pub struct Dispute {
    /// The selection that both members answered for.
    pub selection: Selection,
    /// The record's index in the selection.
    pub index: u32,
    /// The record's label.
    pub label: Label,
    /// The commitment to the record's plaintext.
    pub alpha: Digest,
    /// The proof that the record is at `index` under the selection's root.
    pub proof: Vec<Hash>,
    /// The set of slots that have the session key from which the disputed share is computed.
    pub holders: SlotMask,
    /// The two conflicting partials: first that of the approver that was contradicted, then that of
    /// the other approver with the same session key.
    pub answers: [SignedPartial; 2],
}

/// A dispute with everything that an auditor needs to judge it offline.
#[derive(Clone, Debug)]
pub struct Revelation {
    /// The dispute.
    pub dispute: Dispute,
    /// The key certificate of the record's key period.
    pub certificate: KeyCertificate,
    /// The header of the record's session, which commits to the key.
    pub header: SessionHeader,
    /// The disputed session key, sealed to the auditor.
    pub sealed_key: Vec<u8>,
}

/// The reason that a key is not revealed, or that a dispute cannot be judged.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DisputeError {
    /// The trust file does not accept the key certificate.
    #[error("the key certificate is not trusted")]
    Certificate(#[from] CertificateError),
    /// The session's edge is not in the trust file.
    #[error("edge {0} is not in the trust file")]
    UnknownEdge(Name),
    /// The session's header does not verify.
    #[error("the session's header is invalid")]
    Header(#[from] HeaderError),
    /// The header, the certificate and the record belong to different sessions or jurisdictions.
    #[error("the record does not belong to this session and key certificate")]
    OtherSession,
    /// The record is not in the selection at its index.
    #[error("the record is not in the request's selection")]
    NotSelected,
    /// An answer is not a member's signed answer for this selection and key period.
    #[error("{} {} did not sign this answer for this selection", .0.role, .0.slot)]
    NotSigned(Seat),
    /// The two partials do not contain different shares from two approvers that both have the
    /// disputed session key.
    #[error("the two answers do not contradict each other")]
    NoContradiction,
    /// This member signed neither answer.
    #[error("this member signed neither of the two answers")]
    NotAParty,
    /// The member's own copy of the log does not have its release under a cosigned checkpoint.
    #[error("this member's release is not in its own copy of the cosigned log")]
    NotLogged,
    /// The member has no seat, or no longer has the period's key.
    #[error(transparent)]
    Keys(#[from] KeysError),
    /// The member's part of the session does not open.
    #[error("this member's part of the session is unusable")]
    Part,
    /// The share that this approver itself signed is wrong, so the other approver in the dispute
    /// may be honest.
    #[error("this member's own value does not match the session's commitment")]
    OwnValueWrong,
    /// The auditor's public key is invalid.
    #[error("nothing can be encrypted to the auditor's key")]
    Auditor(#[from] SealToError),
    /// The key was sealed to another auditor, or for another dispute.
    #[error("the session key was not encrypted to this private key")]
    OtherAuditor,
    /// The revealed key is not the one that the header commits to.
    #[error("the member revealed a false key")]
    FalseKey,
    /// The member's own copy of the log does not have the other member's release.
    #[error("the release of {} {} is not in this member's copy of the log", .0.role, .0.slot)]
    OtherNotLogged(Seat),
    /// The request was recalled, or the jurisdiction is frozen.
    #[error("the request was recalled, or the jurisdiction is frozen")]
    Stopped,
}

/// Returns the share that a partial has for one record, computed from the session key that the
/// slots in `holders` have in common.
fn share_in_partial(answer: &SignedPartial, index: u32, holders: SlotMask) -> Option<[u8; 32]> {
    let record = answer
        .body
        .records
        .iter()
        .find(|record| record.index == index)?;
    let (_, value) = record.values.iter().find(|(set, _)| *set == holders)?;
    Some(*value)
}

fn partial_seat(answer: &SignedPartial) -> Seat {
    Seat {
        role: answer.body.place.role,
        slot: answer.body.place.slot,
    }
}

/// Returns a set of slots that have a session key in common, if two approvers in that set sent
/// different shares of a record for that key.
fn differing_set(answers: [&SignedPartial; 2], index: u32) -> Option<SlotMask> {
    let [first, second] = answers.map(partial_seat);
    if first.role != second.role || first.slot == second.slot {
        return None;
    }

    let record = answers[0]
        .body
        .records
        .iter()
        .find(|record| record.index == index)?;

    record
        .values
        .iter()
        .filter(|(set, _)| set.contains(first.slot) && set.contains(second.slot))
        .find(|(set, value)| {
            share_in_partial(answers[1], index, *set).is_some_and(|other| other != *value)
        })
        .map(|(set, _)| *set)
}

impl Dispute {
    /// Returns one dispute for each contradicted member and each other member that disagrees with
    /// it. `records` and `partials` are the inputs of the opening that found the contradictions.
    pub fn find(
        selection: &Selection,
        records: &[SelectedRecord],
        partials: &[VerifiedPartial],
        contradictions: &[Contradiction],
    ) -> Vec<Self> {
        if contradictions.is_empty() {
            return Vec::new();
        }

        let tree: MerkleTree = records
            .iter()
            .map(|record| record.label.record_input(&record.alpha).0)
            .collect();
        let id = selection.id();

        let mut disputes = BTreeMap::new();
        for contradiction in contradictions {
            let index = contradiction.index;
            let others = partials.iter().filter(|other| {
                other.body().selection == id && other.place().kid == contradiction.kid
            });
            for other in others {
                let answers: [&SignedPartial; 2] = [&contradiction.signed, other.signed()];
                let seats = answers.map(partial_seat);
                if !disputes.contains_key(&seats)
                    && let Some(holders) = differing_set(answers, index)
                    && let Some(record) = records.get(index as usize)
                    && let Ok(proof) = tree.prove(u64::from(index))
                {
                    let dispute = Self {
                        selection: selection.clone(),
                        index,
                        label: record.label.clone(),
                        alpha: record.alpha,
                        proof,
                        holders,
                        answers: answers.map(SignedPartial::clone),
                    };
                    disputes.insert(seats, dispute);
                }
            }
        }

        disputes.into_values().collect()
    }

    /// Returns the seat of the contradicted member, and then that of the other holder.
    pub fn seats(&self) -> [Seat; 2] {
        self.answers.each_ref().map(partial_seat)
    }

    /// Returns the key period that the answers name.
    pub fn period(&self) -> KeyId {
        self.answers[0].body.place.kid
    }

    /// Verifies the dispute, its session and its key certificate against a trust file.
    fn verify(
        &self,
        certificate: KeyCertificate,
        header: SessionHeader,
        trust: &JurisdictionTrust,
    ) -> Result<VerifiedDispute<'_>, DisputeError> {
        let certificate = trust.verify_certificate(certificate)?;
        let edge = trust
            .edge(&header.body.edge)
            .ok_or_else(|| DisputeError::UnknownEdge(header.body.edge.clone()))?;
        let header = header.verify_under(certificate.body(), edge)?;
        let kid = header.body().kid;
        if header.sid() != self.label.sid
            || certificate.period_of(&kid).is_none()
            || certificate.body().jurisdiction != trust.jurisdiction()
        {
            return Err(DisputeError::OtherSession);
        }

        verify_inclusion(
            &self.label.record_input(&self.alpha).0,
            u64::from(self.index),
            u64::from(self.selection.count),
            &self.selection.root.0,
            &self.proof,
        )
        .map_err(|_| DisputeError::NotSelected)?;

        for answer in &self.answers {
            let seat = partial_seat(answer);
            let is_signed = answer.body.selection == self.selection.id()
                && answer.body.place.request == self.selection.request
                && answer.body.place.kid == kid
                && certificate
                    .speakers(seat.role, seat.slot)
                    .any(|member| answer.verify(&member).is_ok());
            if !is_signed {
                return Err(DisputeError::NotSigned(seat));
            }
        }

        if differing_set(self.answers.each_ref(), self.index) != Some(self.holders) {
            return Err(DisputeError::NoContradiction);
        }

        Ok(VerifiedDispute {
            dispute: self,
            certificate,
            header,
        })
    }
}

/// A dispute in which two holders of one key have really signed different values.
struct VerifiedDispute<'a> {
    dispute: &'a Dispute,
    certificate: VerifiedCertificate,
    header: VerifiedHeader,
}

impl VerifiedDispute<'_> {
    /// Returns the HPKE context of the revealed key.
    fn hpke_info(&self) -> Vec<u8> {
        let role = self.dispute.seats()[0].role;
        HpkeTag::Release.info(|e| {
            e.text("adjudication")
                .bytes(&self.header.sid().0)
                .u8(role.code())
                .u8(self.dispute.holders.0);
        })
    }

    /// Checks that the member's copy of the log has its own release under a cosigned checkpoint,
    /// has the other member's release, and has no freeze or recall. The other release may be later
    /// than the last cosigned checkpoint that this member had to wait for.
    fn check_log(
        &self,
        follower: &LogFollower,
        own_seat: Seat,
        identity: IdentityKey,
    ) -> Result<(), DisputeError> {
        let selection = &self.dispute.selection;
        let facts = follower.facts();
        let history = facts
            .request(selection.request)
            .ok_or(DisputeError::NotLogged)?;

        let cosigned = follower.agreed().map_or(0, |(size, _)| size);
        let has_released = |seat, member: &IdentityKey, before: u64| {
            history.releases_of(seat).any(|release| {
                release.place.index < before
                    && release.intent.selection == selection.id()
                    && release.intent.verify(member).is_ok()
            })
        };
        if !has_released(own_seat, &identity, cosigned) {
            return Err(DisputeError::NotLogged);
        }

        for answer in &self.dispute.answers {
            let seat = partial_seat(answer);
            let mut members = self.certificate.speakers(seat.role, seat.slot);
            if !members.any(|member| {
                answer.verify(&member).is_ok() && has_released(seat, &member, u64::MAX)
            }) {
                return Err(DisputeError::OtherNotLogged(seat));
            }
        }

        if facts.freeze().is_some() || history.recall().is_some() {
            return Err(DisputeError::Stopped);
        }

        Ok(())
    }

    /// Checks the disputed share in one approver's partial against the revealed session key.
    fn check_share(&self, answer: &SignedPartial, key: &[u8; 32]) -> Finding {
        let dispute = self.dispute;
        let value = share_in_partial(answer, dispute.index, dispute.holders)
            .expect("both answers of a verified dispute have the value");
        adjudicate(
            &self.header,
            answer.body.place.role,
            dispute.holders,
            key,
            dispute.label.block,
            &dispute.label.record_input(&dispute.alpha),
            &value,
        )
    }
}

/// The data that a member needs beside a dispute to reveal its key.
#[derive(Debug)]
pub struct DisputedSession {
    /// The key certificate of the dispute's period, from the member's own key store.
    pub certificate: KeyCertificate,
    /// The header of the record's session, from a vault.
    pub header: SessionHeader,
    /// The member's re-supplied part, if the session was dealt to its predecessor.
    pub supplied: Option<SealedPart>,
}

impl MemberKeys {
    /// Seals the disputed session key to an auditor.
    ///
    /// # Errors
    /// Returns [`DisputeError`] unless the dispute is genuine, this member gave one of the two
    /// answers and that answer is correct, its own log has both releases, its own under a cosigned
    /// checkpoint, and it has seen no recall or freeze.
    ///
    /// # Security
    /// The key gives one holder set's value for every record of the session. It opens no record
    /// without all other keys of both committees.
    pub fn reveal(
        &self,
        rng: &mut impl CryptoRng,
        dispute: &Dispute,
        session: DisputedSession,
        (trust, follower): (&JurisdictionTrust, &LogFollower),
        auditor: &EncapsulationKey,
    ) -> Result<Revelation, DisputeError> {
        let verified = dispute.verify(session.certificate, session.header, trust)?;
        let seat = self.seat(trust)?;
        let identity = self.identity();
        let own_answer = dispute
            .answers
            .iter()
            .find(|answer| partial_seat(answer) == seat && answer.verify(&identity).is_ok())
            .ok_or(DisputeError::NotAParty)?;

        verified.check_log(follower, seat, identity)?;
        let header = &verified.header;
        let kid = header.body().kid;
        let period_key = self
            .period_key(trust.jurisdiction(), kid)
            .ok_or(KeysError::NoKey(kid))?;

        let part = session
            .supplied
            .as_ref()
            .or_else(|| header.header().part(seat.role, seat.slot))
            .ok_or(DisputeError::Part)?;

        let certificate = &verified.certificate;
        let key = session_key_of_part(header, certificate, part, dispute.holders, period_key)
            .map_err(|_| DisputeError::Part)?;
        if verified.check_share(own_answer, &key) != Finding::AsCommitted {
            return Err(DisputeError::OwnValueWrong);
        }

        Ok(Revelation {
            dispute: dispute.clone(),
            certificate: certificate.certificate().clone(),
            header: header.header().clone(),
            sealed_key: hpke::seal(rng, auditor, &verified.hpke_info(), key.as_slice())?,
        })
    }
}

impl Revelation {
    /// Returns both members of the dispute, in the order of [`Dispute::seats`], each with whether
    /// its value matches the key that the edge committed to.
    ///
    /// # Errors
    /// Returns [`DisputeError`] if the dispute is not genuine, or the key does not open or is
    /// false.
    pub fn judge(
        &self,
        trust: &JurisdictionTrust,
        auditor: &DecapsulationKey,
    ) -> Result<[(Seat, bool); 2], DisputeError> {
        let dispute = &self.dispute;
        let verified = dispute.verify(self.certificate.clone(), self.header.clone(), trust)?;
        let opened = hpke::open(auditor, &verified.hpke_info(), &self.sealed_key)
            .map_err(|_| DisputeError::OtherAuditor)?;
        let key = <&[u8; 32]>::try_from(opened.as_slice()).map_err(|_| DisputeError::FalseKey)?;

        let findings = dispute
            .answers
            .each_ref()
            .map(|answer| (partial_seat(answer), verified.check_share(answer, key)));
        if findings[0].1 == Finding::NotTheCommittedKey {
            return Err(DisputeError::FalseKey);
        }
        Ok(findings.map(|(seat, finding)| (seat, finding == Finding::AsCommitted)))
    }
}

impl Canonical for Dispute {
    fn encode(&self, encoder: &mut Encoder) {
        self.selection.put(encoder);
        self.label.put(encoder);
        encoder
            .u32(self.index)
            .digest(&self.alpha)
            .bytes(self.proof.as_flattened())
            .u8(self.holders.0);
        for answer in &self.answers {
            encoder.list(|e| answer.encode(e));
        }
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            selection: Field::take(decoder, "dispute.selection")?,
            label: Field::take(decoder, "dispute.label")?,
            index: decoder.u32("dispute.index")?,
            alpha: decoder.digest("dispute.alpha")?,
            proof: match decoder.bytes("dispute.proof")?.as_chunks::<32>() {
                (hashes, []) => hashes.to_vec(),
                _ => return Err(DecodeError::value("dispute.proof", "not a list of hashes")),
            },
            holders: SlotMask(decoder.u8("dispute.holders")?),
            answers: [
                SignedPartial::from_bytes(decoder.bytes("dispute.contradicted")?)?,
                SignedPartial::from_bytes(decoder.bytes("dispute.other")?)?,
            ],
        })
    }
}

impl Canonical for Revelation {
    fn encode(&self, encoder: &mut Encoder) {
        encoder
            .list(|e| self.dispute.encode(e))
            .list(|e| self.certificate.encode(e))
            .list(|e| self.header.encode(e))
            .bytes(&self.sealed_key);
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        Ok(Self {
            dispute: Dispute::from_bytes(decoder.bytes("revelation.dispute")?)?,
            certificate: KeyCertificate::from_bytes(decoder.bytes("revelation.certificate")?)?,
            header: SessionHeader::from_bytes(decoder.bytes("revelation.header")?)?,
            sealed_key: decoder.bytes("revelation.key")?.to_vec(),
        })
    }
}

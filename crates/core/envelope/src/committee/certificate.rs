//! The key certificate (docs/explanation/cryptography.md section 4). It lists the public keys that
//! a jurisdiction's records are sealed to in each key period, and every member of both committees
//! signs it. An absent member's signature of its [reserved keys](crate::reserve) can take its
//! place.
//!
//! ```text
//! body   = E(suite, jurisdiction, not_before, not_after, [period], workflow, legal-review)
//! certid = H("cert", body)      kid = H("period", certid, d)
//! ```
//! The certificate's id does not cover the signatures. Callers must make the checks that need more
//! than the certificate: that its leaf is under a cosigned checkpoint, and that one of its periods
//! covers the current time.

use std::collections::BTreeSet;
use std::ops::Range;

use bailiwick_types::limits::CERTIFICATE_PERIODS;
use bailiwick_types::{CertificateId, Jurisdiction, KeyId, Name, Role, Slot, Threshold, Timestamp};
use serde::{Deserialize, Serialize};

use crate::departed_members::{FormerMember, is_trusted_now_or_formerly};
use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};
use crate::keys::{EncapsulationKey, IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::reserve::{signers_needed, verify_reserved};
use crate::tags::{HashTag, SignatureTag, hash};
use crate::{SUITE, canonical_fields, canonical_serde, nested_field};

pub use crate::committee::trusted::{
    TrustRoster, TrustedCommittee, TrustedMember, TrustedReviewer,
};

/// A key period: the day or week during which one set of members' keys seals records.
///
/// Do not reorder the fields. A shard's Raft log stores planned periods in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Period {
    /// The start of the time in which the period's keys may seal records, inclusive.
    pub not_before: Timestamp,
    /// The end of that time, exclusive.
    pub not_after: Timestamp,
    /// The instant at which the period's private keys are destroyed.
    pub erase_by: Timestamp,
}

canonical_fields!(Period as "period": not_before, not_after, erase_by);

impl Period {
    /// Returns whether `periods` is a valid list for a certificate: it has an allowed length, and
    /// its periods are well formed, in order, free of overlaps and within `validity`.
    pub fn are_consecutive(periods: &[Self], validity: Range<Timestamp>) -> bool {
        let is_within = |period: &Self| {
            period.not_before < period.not_after
                && period.not_after <= period.erase_by
                && validity.start <= period.not_before
                && period.not_after <= validity.end
        };
        (1..=CERTIFICATE_PERIODS).contains(&periods.len())
            && periods.iter().all(is_within)
            && periods
                .array_windows()
                .all(|[earlier, later]| earlier.not_after <= later.not_before)
    }
}

/// A member of a committee.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// The member's slot, from 1 to `n`.
    pub slot: Slot,
    /// The organisation that runs the member. No organisation may be on both committees.
    pub organisation: Name,
    /// The member's id, as it appears in the name of its identity certificate.
    pub name: Name,
    /// The key that verifies the member's signatures.
    pub identity: IdentityKey,
    /// The keys of the reviewers who decide for this slot.
    pub reviewers: Vec<IdentityKey>,
    /// The key that orders' documents are sealed to.
    pub documents: EncapsulationKey,
    /// One key per period of the certificate, in order.
    pub periods: Vec<EncapsulationKey>,
}

impl Member {
    /// The maximum number of reviewers for one slot.
    pub const REVIEWERS: usize = 64;
}

canonical_fields!(
    Member as "member":
    slot, organisation, name, identity, reviewers[Self::REVIEWERS], documents,
    periods[CERTIFICATE_PERIODS]
);

nested_field!(Committee);

/// One role's members and threshold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Committee {
    /// The committee's size `n`, and the number `t` of members that must act.
    pub threshold: Threshold,
    /// The members, slots 1 to `n` in order.
    pub members: Vec<Member>,
}

impl Committee {
    /// Returns the member in `slot`.
    pub fn member(&self, slot: Slot) -> Option<&Member> {
        self.members.iter().find(|member| member.slot == slot)
    }
}

impl Canonical for Committee {
    fn encode(&self, encoder: &mut Encoder) {
        encoder
            .u8(self.threshold.needed())
            .u8(self.threshold.members())
            .items(&self.members);
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        let needed = decoder.u8("committee.t")?;
        let members = decoder.u8("committee.n")?;
        Ok(Self {
            threshold: Threshold::new(needed, members)
                .map_err(|_| DecodeError::value("committee", "2 <= t < n <= 7 does not hold"))?,
            members: decoder.items("committee.members", usize::from(Slot::LIMIT))?,
        })
    }
}

/// The content of a key certificate, which all members sign.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CertificateBody {
    /// The cipher suite. Only suite 1 exists.
    pub suite: u8,
    /// The custody jurisdiction whose records are sealed to these keys.
    pub jurisdiction: Jurisdiction,
    /// The start of the certificate's validity, inclusive.
    pub not_before: Timestamp,
    /// The end of the certificate's validity, exclusive.
    pub not_after: Timestamp,
    /// The periods, consecutive and not overlapping.
    pub periods: Vec<Period>,
    /// The workflow committee.
    pub workflow: Committee,
    /// The legal-review committee.
    pub legal_review: Committee,
}

impl CertificateBody {
    /// Returns the committee of `role`.
    pub fn committee(&self, role: Role) -> &Committee {
        match role {
            Role::Workflow => &self.workflow,
            Role::LegalReview => &self.legal_review,
        }
    }

    /// Computes the certificate's id, `certid = H("cert", body)`.
    pub fn id(&self) -> CertificateId {
        CertificateId(hash(HashTag::Certificate, |e| self.encode(e)).0)
    }

    /// Signs this body as a member.
    pub fn sign(&self, key: &SigningKey) -> Signature {
        let id = self.id();
        sign(key, SignatureTag::Certificate, |e| {
            e.bytes(&id.0);
        })
    }

    /// Iterates over all members with their roles, in canonical order (role, then slot).
    pub fn members(&self) -> impl Iterator<Item = (Role, &Member)> {
        Role::ALL.into_iter().flat_map(|role| {
            self.committee(role)
                .members
                .iter()
                .map(move |member| (role, member))
        })
    }

    /// Checks the body's internal consistency: the suite is known, periods and slots are valid,
    /// keys are distinct, and no organisation is on both committees.
    ///
    /// # Errors
    /// [`CertificateError`] names the first check that fails.
    pub fn check(&self) -> Result<(), CertificateError> {
        if self.suite != SUITE {
            return Err(CertificateError::Suite(self.suite));
        }
        if !Period::are_consecutive(&self.periods, self.not_before..self.not_after) {
            return Err(CertificateError::Periods);
        }
        self.check_members()?;
        self.check_distinct()
    }

    fn check_members(&self) -> Result<(), CertificateError> {
        for role in Role::ALL {
            let committee = self.committee(role);
            let slots = committee.members.iter().map(|member| member.slot);
            if !slots.eq(committee.threshold.slots()) {
                return Err(CertificateError::Slots { role });
            }

            for member in &committee.members {
                if member.periods.len() != self.periods.len() {
                    return Err(CertificateError::PeriodKeys {
                        role,
                        slot: member.slot,
                    });
                }
            }
        }

        let organisations = |role| -> BTreeSet<&Name> {
            self.committee(role)
                .members
                .iter()
                .map(|member| &member.organisation)
                .collect()
        };

        match organisations(Role::Workflow)
            .intersection(&organisations(Role::LegalReview))
            .next()
        {
            Some(shared) => Err(CertificateError::SharedOrganisation((*shared).clone())),
            None => Ok(()),
        }
    }

    /// Checks that all names and all identity, reviewer and encapsulation keys are distinct across
    /// both roles and all periods. A person whose key was in two slots would have two votes.
    fn check_distinct(&self) -> Result<(), CertificateError> {
        let mut signers = BTreeSet::new();
        let mut receivers = BTreeSet::new();
        let mut names = BTreeSet::new();
        for (role, member) in self.members() {
            let duplicate = CertificateError::DuplicateKey {
                role,
                slot: member.slot,
            };
            let signing = std::iter::once(&member.identity).chain(&member.reviewers);
            let receiving = std::iter::once(&member.documents).chain(&member.periods);
            let fresh = signing.into_iter().all(|key| signers.insert(*key))
                && receiving.into_iter().all(|key| receivers.insert(key))
                && names.insert(&member.name);
            if !fresh {
                return Err(duplicate);
            }
        }

        Ok(())
    }
}

canonical_fields!(
    CertificateBody as "certificate":
    suite, jurisdiction, not_before, not_after, periods[CERTIFICATE_PERIODS], workflow, legal_review
);

/// One member's signature of a certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MemberSignature {
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The member's signature, `Sig(m, "cert", certid)`, or that of its reserved keys.
    pub signature: Signature,
}

canonical_fields!(MemberSignature as "signature": role, slot, signature);

/// A certificate body with its members' signatures, in canonical order (role, then slot).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyCertificate {
    /// The signed content.
    pub body: CertificateBody,
    /// Every member's signature.
    pub signatures: Vec<MemberSignature>,
}

/// The result of checking a certificate's signatures.
#[derive(Clone, Debug)]
struct CheckedSignatures {
    id: CertificateId,
    /// The members that have only reserved their keys.
    absent: Vec<(Role, Slot)>,
}

impl KeyCertificate {
    /// Checks the body, and that every member it names has signed it or has reserved its keys for
    /// these periods. Enough members of each committee must have signed it themselves
    /// ([`signers_needed`]). This proves only that the certificate is consistent. Use
    /// [`KeyCertificate::verify`] to check that its members are trusted.
    ///
    /// # Errors
    /// [`CertificateError`] names the first check that fails.
    pub fn check_signed_by_its_members(&self) -> Result<CertificateId, CertificateError> {
        Ok(self.check_signatures()?.id)
    }

    /// Makes the checks of [`KeyCertificate::check_signed_by_its_members`], and returns the members
    /// that have only reserved their keys.
    ///
    /// # Errors
    /// [`CertificateError`] names the first check that fails.
    pub fn absent_members(&self) -> Result<Vec<(Role, Slot)>, CertificateError> {
        Ok(self.check_signatures()?.absent)
    }

    fn check_signatures(&self) -> Result<CheckedSignatures, CertificateError> {
        self.body.check()?;
        let id = self.body.id();
        let seats = self
            .body
            .members()
            .map(|(role, member)| (role, member.slot));

        let signed = self
            .signatures
            .iter()
            .map(|signature| (signature.role, signature.slot));
        if !signed.eq(seats) {
            return Err(CertificateError::Signers);
        }

        let body = &self.body;
        let mut absent: Vec<(Role, Slot)> = Vec::new();
        for ((role, member), signed) in body.members().zip(&self.signatures) {
            let slot = member.slot;
            let signature = &signed.signature;
            let fill = |e: &mut Encoder| {
                e.bytes(&id.0);
            };
            let Err(source) = member
                .identity
                .verify(SignatureTag::Certificate, fill, signature)
            else {
                continue;
            };

            absent.push((role, slot));
            let threshold = body.committee(role).threshold;
            let spare = usize::from(threshold.members() - signers_needed(threshold));
            if absent.iter().filter(|(of, _)| *of == role).count() > spare
                || verify_reserved(body.jurisdiction, role, &body.periods, member, signature)
                    .is_err()
            {
                return Err(CertificateError::Signature { role, slot, source });
            }
        }

        Ok(CheckedSignatures { id, absent })
    }

    /// Makes the checks of [`KeyCertificate::check_signed_by_its_members`], then checks that the
    /// members are exactly those in the verifier's trust file and that the thresholds are at least
    /// as high as it requires.
    ///
    /// # Errors
    /// [`CertificateError`] names the first check that fails.
    ///
    /// # Security
    /// Never use a certificate just because the directory served it. An attacker who could
    /// substitute a certificate would be able to read every record sealed under it.
    pub fn verify(self, trust: &TrustRoster) -> Result<VerifiedCertificate, CertificateError> {
        let checked = self.check_signatures()?;
        self.check_against_trust(checked, trust)
    }

    /// Checks the members against a trust file. The caller must already have checked their
    /// signatures.
    fn check_against_trust(
        self,
        checked: CheckedSignatures,
        trust: &TrustRoster,
    ) -> Result<VerifiedCertificate, CertificateError> {
        for role in Role::ALL {
            trust
                .committee(role)
                .check(role, self.body.committee(role))?;
        }
        Ok(VerifiedCertificate::new(self, checked, Vec::new(), true))
    }

    /// Verifies a certificate under which records were sealed earlier. Unlike
    /// [`KeyCertificate::verify`], this accepts members that have since left their slots, and
    /// committees that have since grown. See [`VerifiedCertificate::is_current`].
    ///
    /// # Errors
    /// Returns [`CertificateError`] if the certificate is inconsistent, or if the trust file lists
    /// one of its members neither as current nor as former.
    pub fn verify_past(
        self,
        trust: &TrustRoster,
        former: &[FormerMember],
    ) -> Result<VerifiedCertificate, CertificateError> {
        let checked = self.check_signatures()?;
        self.check_against_past_trust(checked, trust, former)
    }

    /// Checks the members like [`Self::check_against_trust`], but also accepts former members.
    fn check_against_past_trust(
        self,
        checked: CheckedSignatures,
        trust: &TrustRoster,
        former: &[FormerMember],
    ) -> Result<VerifiedCertificate, CertificateError> {
        if let Ok(current) = self.clone().check_against_trust(checked.clone(), trust) {
            return Ok(current);
        }

        let mut successors = Vec::new();
        for (role, member) in self.body.members() {
            let slot = member.slot;
            let trusted = trust.committee(role).member(slot);
            if !is_trusted_now_or_formerly(role, member, trusted, former) {
                let slot = Some(slot);
                return Err(CertificateError::NotTrusted { role, slot });
            }

            let successor = trusted
                .map(|trusted| trusted.identity)
                .filter(|identity| *identity != member.identity);
            successors.extend(successor.map(|identity| (role, slot, identity)));
        }

        // A reviewer's departure leaves the certificate current, because the same members still
        // hold the keys.
        let is_whole = |role| {
            let committee = self.body.committee(role);
            trust.committee(role).check_size(role, committee).is_ok()
        };
        let is_current = successors.is_empty() && Role::ALL.into_iter().all(is_whole);
        Ok(VerifiedCertificate::new(
            self, checked, successors, is_current,
        ))
    }
}

canonical_fields!(KeyCertificate as "certificate": body, signatures[2 * usize::from(Slot::LIMIT)]);

/// Computes the key id `kid = H("period", certid, d)` of the period with zero-based index `d`.
pub fn kid(certificate: &CertificateId, period: u16) -> KeyId {
    let digest = hash(HashTag::Period, |e| {
        e.bytes(&certificate.0).u16(period);
    });
    KeyId(digest.0)
}

/// A certificate whose signatures are valid and whose members the verifier's trust file accepts. It
/// can only be obtained from [`KeyCertificate::verify`] or `KeyCertificate::verify_past`.
#[derive(Clone, Debug)]
pub struct VerifiedCertificate {
    certificate: KeyCertificate,
    /// The roster's number, and the body with the successors in their slots. `None` if no roster
    /// update is in force.
    in_force: Option<(u32, CertificateBody)>,
    /// The members that the verifier's trust file lists in slots whose original members have left.
    successors: Vec<(Role, Slot, IdentityKey)>,
    is_current: bool,
    checked: CheckedSignatures,
    kids: Vec<KeyId>,
}

impl VerifiedCertificate {
    fn new(
        certificate: KeyCertificate,
        checked: CheckedSignatures,
        successors: Vec<(Role, Slot, IdentityKey)>,
        is_current: bool,
    ) -> Self {
        Self {
            kids: (0..certificate.body.periods.len() as u16)
                .map(|period| kid(&checked.id, period))
                .collect(),
            certificate,
            in_force: None,
            successors,
            is_current,
            checked,
        }
    }

    /// Checks this certificate against another trust file, by the rules of
    /// [`KeyCertificate::verify_past`]. The signatures do not depend on the trust file, so they are
    /// not checked again.
    ///
    /// # Errors
    /// Returns [`CertificateError`] if the trust file lists a member neither as current nor as
    /// former.
    pub fn verify_by(
        &self,
        trust: &TrustRoster,
        former: &[FormerMember],
    ) -> Result<Self, CertificateError> {
        self.certificate
            .clone()
            .check_against_past_trust(self.checked.clone(), trust, former)
    }

    /// Returns the certificate's id.
    pub fn id(&self) -> CertificateId {
        self.checked.id
    }

    /// Returns whether a slot's original member has only reserved its keys, and has not signed the
    /// certificate itself. It has then agreed neither to the other members nor to any reviewer.
    pub fn was_absent(&self, role: Role, slot: Slot) -> bool {
        self.checked.absent.contains(&(role, slot))
    }

    /// Returns the certificate's body. If this value came from
    /// [`crate::roster::Roster::seated_at`], the body has the successors in their slots.
    pub fn body(&self) -> &CertificateBody {
        self.in_force
            .as_ref()
            .map(|(_, body)| body)
            .unwrap_or(&self.certificate.body)
    }

    /// Returns the number of the roster that [`VerifiedCertificate::body`] shows. Roster 0 is the
    /// certificate's original membership.
    pub fn roster(&self) -> u32 {
        self.in_force.as_ref().map_or(0, |(number, _)| *number)
    }

    /// Returns a copy with the same periods and ids but other members. Only `Roster` may call this.
    pub(crate) fn with_roster(&self, number: u32, body: CertificateBody) -> Self {
        Self {
            in_force: Some((number, body)),
            ..self.clone()
        }
    }

    /// Iterates over the keys that may sign a slot's answers: the key of the certificate's member,
    /// and the key of its successor if the verifier's trust file names one.
    pub fn speakers(&self, role: Role, slot: Slot) -> impl Iterator<Item = IdentityKey> {
        let member = self.body().committee(role).member(slot);
        let successors = self
            .successors
            .iter()
            .filter(move |(successor_role, successor_slot, _)| {
                (*successor_role, *successor_slot) == (role, slot)
            })
            .map(|(_, _, identity)| *identity);
        member
            .map(|member| member.identity)
            .into_iter()
            .chain(successors)
    }

    /// Returns whether the members are exactly the trust file's current members, ignoring changes
    /// of reviewers. If they are not, edges seal nothing under this certificate and approvers
    /// acknowledge no session under it.
    pub fn is_current(&self) -> bool {
        self.is_current
    }

    /// Returns the original certificate, without roster updates.
    pub fn certificate(&self) -> &KeyCertificate {
        &self.certificate
    }

    /// Returns the key id of the period with this index.
    pub fn kid(&self, period: usize) -> Option<KeyId> {
        self.kids.get(period).copied()
    }

    /// Returns the index of the period with this key id.
    pub fn period_of(&self, kid: &KeyId) -> Option<usize> {
        self.kids.iter().position(|candidate| candidate == kid)
    }

    /// Returns the index of the period that covers `now`, if there is one.
    pub fn period_at(&self, now: Timestamp) -> Option<usize> {
        let covers = |period: &Period| period.not_before <= now && now < period.not_after;
        self.certificate.body.periods.iter().position(covers)
    }
}

/// The reason that a key certificate is invalid or not trusted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CertificateError {
    /// The certificate uses an unknown cipher suite.
    #[error("suite {0} is unknown")]
    Suite(u8),
    /// The periods are missing, too many, out of order, or outside the certificate's validity.
    #[error("periods are missing, too many, out of order or outside the validity")]
    Periods,
    /// The members' slots are not 1 to n in order.
    #[error("the {role} members' slots are not 1 to n in order")]
    Slots {
        /// The role.
        role: Role,
    },
    /// A member does not have exactly one key per period.
    #[error("{role} slot {slot} has not exactly one key per period")]
    PeriodKeys {
        /// The role.
        role: Role,
        /// The slot.
        slot: Slot,
    },
    /// A member's name or one of its keys appears twice in the certificate.
    #[error("a key or the name of {role} slot {slot} appears twice in the certificate")]
    DuplicateKey {
        /// The role.
        role: Role,
        /// The slot in which it appears for the second time.
        slot: Slot,
    },
    /// An organisation runs members of both roles.
    #[error("organisation {0} is on both committees")]
    SharedOrganisation(Name),
    /// The signatures are not exactly one per member in order.
    #[error("the signatures are not exactly one per member, in order")]
    Signers,
    /// A signature does not verify.
    #[error("{role} slot {slot} did not sign this certificate")]
    Signature {
        /// The role.
        role: Role,
        /// The slot.
        slot: Slot,
        /// The signature's error.
        source: SignatureError,
    },
    /// The threshold is lower than the verifier's trust file demands.
    #[error("the {role} threshold is below the one of the trust file")]
    BelowTrustedThreshold {
        /// The role.
        role: Role,
    },
    /// The members differ from those in the verifier's trust file.
    #[error("the {role} members are not those of the trust file")]
    NotTrusted {
        /// The role.
        role: Role,
        /// The slot that differs, or `None` if the number of members differs.
        slot: Option<Slot>,
    },
}

canonical_serde!(KeyCertificate, CertificateBody, Member, MemberSignature);

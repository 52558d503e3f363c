//! Rosters, which track the members of a certificate's slots as people and machines are replaced
//! (docs/explanation/cryptography.md section 10).
//!
//! ```text
//! update = E(certid, number, previous update's H, R, m, departure, [successor])
//! H      = H("update", update)         signed by t slots of EACH role besides the changed one
//! ```
//! A roster is a certificate together with its updates and the log times of their leaves. An update
//! comes into force 24 hours after it is logged, so the membership depends on the time that the
//! caller asks about. Updates never change periods, key ids or thresholds.
//!
//! Keys are not refreshed when a member leaves, so it still holds the keys of every session that
//! was dealt to it. [`EffectiveThresholds`] shows how much this weakens the threshold.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_types::{
    CertificateId, Digest, KeyId, Role, Slot, SlotMask, Threshold, Timestamp, worded_enum,
};
use serde::{Deserialize, Serialize};

use crate::certificate::{CertificateBody, Member, MemberSignature, VerifiedCertificate};
use crate::encoding::{Canonical, Encoder};
use crate::keys::{EncapsulationKey, IdentityKey, SigningKey, sign};
use crate::tags::{HashTag, SignatureTag, hash};
use crate::{canonical_fields, canonical_serde};

pub use crate::committee::effective_threshold::{EffectiveThreshold, EffectiveThresholds};
pub use crate::committee::roster_error::{NotInForce, RosterError};

/// The delay between logging an update and its coming into force. It gives other members time to
/// notice the update and freeze the jurisdiction.
pub const ROSTER_DELAY: Duration = Duration::from_hours(24);
/// The maximum number of updates to one certificate. A lasting certificate needs one for every
/// replacement of an approver, and this allows replacing all 14 every year for 70 years.
pub const ROSTER_UPDATES: usize = 1024;

worded_enum! {
    /// The reason that a member leaves its slot.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    #[repr(u8)]
    pub enum Departure {
        /// The member's machine and keys are gone.
        Lost = 1 => "lost",
        /// The member leaves in good standing and is still trusted.
        Retired = 2 => "retired",
        /// The member is no longer trusted.
        RemovedForCause = 3 => "removed for cause",
        /// An attacker has the member's keys.
        Stolen = 4 => "stolen",
    }
}

impl Departure {
    /// Returns whether the slot's old keys must be treated as compromised from now on.
    pub fn lowers_the_threshold(self) -> bool {
        matches!(self, Self::RemovedForCause | Self::Stolen)
    }
}

/// A replacement or removal of the member in one slot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RosterUpdate {
    /// The certificate whose roster changes.
    pub certificate: CertificateId,
    /// The roster's number after this update. The first update has number 1.
    pub number: u32,
    /// The hash of the previous update, or zeros for the first update.
    pub previous: Digest,
    /// The changed slot's role.
    pub role: Role,
    /// The changed slot.
    pub slot: Slot,
    /// The reason that the current member leaves.
    pub departure: Departure,
    /// The member that takes the slot, with a new key for every period. `None` leaves the slot
    /// vacant.
    pub successor: Option<Member>,
}

impl RosterUpdate {
    /// Computes the update's id, `H("update", update)`.
    pub fn id(&self) -> Digest {
        hash(HashTag::RosterUpdate, |e| self.encode(e))
    }

    /// Signs this update as the member in `role` and `slot`.
    pub fn sign(&self, role: Role, slot: Slot, key: &SigningKey) -> MemberSignature {
        let id = self.id();
        MemberSignature {
            role,
            slot,
            signature: sign(key, SignatureTag::RosterUpdate, |e| {
                e.digest(&id).u8(role.code()).u8(slot.number());
            }),
        }
    }
}

canonical_fields!(
    RosterUpdate as "update":
    certificate, number, previous, role, slot, departure, successor
);

/// An update with its signatures, in canonical order (role, then slot).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignedRosterUpdate {
    /// The signed update.
    pub update: RosterUpdate,
    /// The members' signatures.
    pub signatures: Vec<MemberSignature>,
}

canonical_fields!(SignedRosterUpdate as "update": update, signatures[2 * usize::from(Slot::LIMIT)]);

canonical_serde!(RosterUpdate, SignedRosterUpdate);

/// An update that the roster has accepted, with the log time of its leaf.
#[derive(Clone, Debug)]
struct AdmittedUpdate {
    update: RosterUpdate,
    id: Digest,
    logged_at: Timestamp,
}

impl AdmittedUpdate {
    fn in_force_from(&self) -> Timestamp {
        self.logged_at.plus(ROSTER_DELAY)
    }
}

/// A key certificate together with all roster updates that replace or remove its approvers.
#[derive(Clone, Debug)]
pub struct Roster {
    certificate: VerifiedCertificate,
    updates: Vec<AdmittedUpdate>,
}

impl Roster {
    /// Creates roster 0, which is the certificate without any update.
    pub fn new(certificate: VerifiedCertificate) -> Self {
        let updates = Vec::new();
        Self {
            certificate,
            updates,
        }
    }

    /// Returns the certificate as its original members signed it.
    pub fn certificate(&self) -> &VerifiedCertificate {
        &self.certificate
    }

    /// Builds the next update for the members to sign. This makes every check except those of
    /// signatures and time.
    ///
    /// # Errors
    /// [`RosterError`] names the first check that fails.
    pub fn propose(
        &self,
        (role, slot): (Role, Slot),
        departure: Departure,
        successor: Option<Member>,
    ) -> Result<RosterUpdate, RosterError> {
        let last = self.updates.last();
        let update = RosterUpdate {
            certificate: self.certificate.id(),
            number: self.updates.len() as u32 + 1,
            previous: last.map_or(Digest([0; 32]), |last| last.id),
            role,
            slot,
            departure,
            successor,
        };
        self.check_place(&update, last.map_or(Timestamp(0), |last| last.logged_at))?;
        self.check_successor(&update)?;
        Ok(update)
    }

    /// Previews an update as if it were logged at `logged_at`. Returns the resulting effective
    /// thresholds, and the periods that the departing member could still help to open.
    ///
    /// The update is not verified, so use the result for information only.
    pub fn foresee(
        &self,
        update: &RosterUpdate,
        logged_at: Timestamp,
    ) -> (EffectiveThresholds, Vec<KeyId>) {
        let mut then = self.clone();
        let id = update.id();
        then.updates.push(AdmittedUpdate {
            update: update.clone(),
            id,
            logged_at,
        });
        (then.standing(), then.exposed_periods(&id))
    }

    /// Verifies an update that was logged at log time `logged_at`, adds it, and returns its id.
    ///
    /// # Errors
    /// [`RosterError`] names the first check that fails; the roster stays as it was.
    ///
    /// # Security
    /// At least `t` slots of each role must sign. The slot that is being changed has no vote, and
    /// neither has a slot whose own change is pending.
    pub fn admit(
        &mut self,
        signed: SignedRosterUpdate,
        logged_at: Timestamp,
    ) -> Result<Digest, RosterError> {
        let update = &signed.update;
        self.check_place(update, logged_at)?;
        self.check_successor(update)?;
        let id = update.id();
        self.check_signatures(&signed, &id, logged_at)?;
        self.updates.push(AdmittedUpdate {
            update: signed.update,
            id,
            logged_at,
        });
        Ok(id)
    }

    fn check_place(&self, update: &RosterUpdate, logged_at: Timestamp) -> Result<(), RosterError> {
        if update.certificate != self.certificate.id() {
            return Err(RosterError::OtherCertificate);
        }
        if self.updates.len() >= ROSTER_UPDATES {
            return Err(RosterError::TooMany);
        }

        let last = self.updates.len() as u32;
        let previous = self.updates.last().map_or(Digest([0; 32]), |last| last.id);
        if update.number != last + 1 || update.previous != previous {
            let number = update.number;
            return Err(RosterError::OutOfOrder { last, got: number });
        }

        let before = self.updates.last().map(|last| last.logged_at);
        if before.is_some_and(|before| logged_at < before) {
            return Err(RosterError::TimeRunsBack);
        }

        let role = update.role;
        let slot = update.slot;
        if !self.threshold(role).has(slot) {
            return Err(RosterError::NoSlot { role, slot });
        }

        Ok(())
    }

    fn check_successor(&self, update: &RosterUpdate) -> Result<(), RosterError> {
        let Some(successor) = &update.successor else {
            return Ok(());
        };
        if successor.slot != update.slot {
            return Err(RosterError::OtherSlot(successor.slot));
        }

        self.check_unused(update, successor)?;
        let mut body = self.certificate.body().clone();

        // Even if a slot is vacant, its last approver stays in the certificate that is checked, so
        // that the successor cannot reuse that approver's keys.
        let seated = self
            .updates
            .iter()
            .map(|admitted| &admitted.update)
            .filter(|earlier| earlier.successor.is_some());

        for earlier in seated {
            seat_successor(&mut body, earlier);
        }

        seat_successor(&mut body, update);
        Ok(body.check()?)
    }

    /// Checks that the successor reuses no key of any present or past member. A slot may keep its
    /// reviewers when its machine is replaced, unless the member was stolen or removed for cause.
    fn check_unused(&self, update: &RosterUpdate, successor: &Member) -> Result<(), RosterError> {
        let mut signers: BTreeSet<IdentityKey> = BTreeSet::new();
        let mut receivers: BTreeSet<&EncapsulationKey> = BTreeSet::new();
        let mut names = BTreeSet::new();
        for (role, member) in self.all_members_ever() {
            let same_slot = (role, member.slot) == (update.role, update.slot);
            signers.insert(member.identity);
            if !same_slot || update.departure.lowers_the_threshold() {
                signers.extend(&member.reviewers);
            }
            if !same_slot {
                names.insert(&member.name);
            }

            receivers.insert(&member.documents);
            receivers.extend(&member.periods);
        }

        let signing = std::iter::once(&successor.identity).chain(&successor.reviewers);
        let receiving = std::iter::once(&successor.documents).chain(&successor.periods);
        let used = signing.into_iter().any(|key| signers.contains(key))
            || receiving.into_iter().any(|key| receivers.contains(key))
            || names.contains(&successor.name);
        if used {
            Err(RosterError::UsedKey)
        } else {
            Ok(())
        }
    }

    fn check_signatures(
        &self,
        signed: &SignedRosterUpdate,
        id: &Digest,
        logged_at: Timestamp,
    ) -> Result<(), RosterError> {
        let places = signed
            .signatures
            .iter()
            .map(|signature| (signature.role, signature.slot));
        if !places.is_sorted_by(|a, b| a < b) {
            return Err(RosterError::Order);
        }

        for signature in &signed.signatures {
            let role = signature.role;
            let slot = signature.slot;
            let changed = (role, slot) == (signed.update.role, signed.update.slot);
            let identity = self
                .signing_key_at(role, slot, logged_at)
                .filter(|_| !changed)
                .ok_or(RosterError::MayNotSign { role, slot })?;

            let fill = |e: &mut Encoder| {
                e.digest(id).u8(role.code()).u8(slot.number());
            };
            identity
                .verify(SignatureTag::RosterUpdate, fill, &signature.signature)
                .map_err(|source| RosterError::Signature { role, slot, source })?;
        }

        for role in Role::ALL {
            let signed = signed
                .signatures
                .iter()
                .filter(|signature| signature.role == role)
                .count();

            let needed = usize::from(self.threshold(role).needed());
            if signed < needed {
                return Err(RosterError::TooFew {
                    role,
                    signed,
                    needed,
                });
            }
        }

        Ok(())
    }

    /// Returns the key that may sign for a slot at time `at`, or `None` if the slot is vacant or a
    /// change to it is pending.
    fn signing_key_at(&self, role: Role, slot: Slot, at: Timestamp) -> Option<IdentityKey> {
        let last = self.updates_for_slot(role, slot).last();
        match last {
            Some(last) if last.in_force_from() > at => None,
            Some(last) => last.update.successor.as_ref().map(|member| member.identity),
            None => self
                .original_member(role, slot)
                .map(|member| member.identity),
        }
    }

    fn threshold(&self, role: Role) -> Threshold {
        self.certificate.body().committee(role).threshold
    }

    fn original_member(&self, role: Role, slot: Slot) -> Option<&Member> {
        self.certificate.body().committee(role).member(slot)
    }

    fn updates_for_slot(
        &self,
        role: Role,
        slot: Slot,
    ) -> impl DoubleEndedIterator<Item = &AdmittedUpdate> {
        self.updates
            .iter()
            .filter(move |admitted| admitted.update.role == role && admitted.update.slot == slot)
    }

    fn all_members_ever(&self) -> impl Iterator<Item = (Role, &Member)> {
        let successors = self.updates.iter().filter_map(|admitted| {
            let successor = admitted.update.successor.as_ref()?;
            Some((admitted.update.role, successor))
        });
        self.certificate.body().members().chain(successors)
    }

    /// Iterates over every member that has ever occupied a slot, starting with the certificate's
    /// original member. Any of them may still hold keys of the slot.
    pub fn occupants(&self, role: Role, slot: Slot) -> impl Iterator<Item = &Member> {
        self.original_member(role, slot).into_iter().chain(
            self.updates_for_slot(role, slot)
                .filter_map(|admitted| admitted.update.successor.as_ref()),
        )
    }

    /// Returns the roster's number at `now`, which is the number of updates in force.
    pub fn number_at(&self, now: Timestamp) -> u32 {
        self.updates
            .iter()
            .filter(|admitted| admitted.in_force_from() <= now)
            .count() as u32
    }

    /// Returns the certificate with the members that occupy its slots at `now`. A vacant slot has
    /// no member. Members that have left are omitted, and the thresholds are unchanged.
    pub fn seated_at(&self, now: Timestamp) -> VerifiedCertificate {
        let number = self.number_at(now);
        if number == 0 {
            return self.certificate.clone();
        }
        let mut body = self.certificate.body().clone();
        for admitted in self.updates.iter().filter(|a| a.in_force_from() <= now) {
            seat_successor(&mut body, &admitted.update);
        }
        self.certificate.with_roster(number, body)
    }

    /// Returns proof that an update is in force at `now`. Re-supply requires this proof.
    ///
    /// # Errors
    /// Returns [`NotInForce`] if the update is unknown, is not yet in force, leaves the slot
    /// vacant, or has been superseded.
    pub fn in_force(&self, id: &Digest, now: Timestamp) -> Result<UpdateInForce<'_>, NotInForce> {
        let admitted = self
            .updates
            .iter()
            .find(|admitted| admitted.id == *id)
            .ok_or(NotInForce::Unknown(*id))?;
        let since = admitted.in_force_from();
        if now < since {
            return Err(NotInForce::TooEarly { since });
        }

        let update = &admitted.update;
        let mut later = self.updates_for_slot(update.role, update.slot);
        if later.any(|other| other.update.number > update.number && other.in_force_from() <= now) {
            return Err(NotInForce::Superseded);
        }

        let successor = update.successor.as_ref().ok_or(NotInForce::Vacant)?;
        Ok(UpdateInForce {
            roster: self,
            id: *id,
            role: update.role,
            successor,
            now,
        })
    }

    /// Iterates over the updates whose successors are seated at `now` and may be re-supplied.
    pub fn successors_at(&self, now: Timestamp) -> impl Iterator<Item = UpdateInForce<'_>> {
        self.updates
            .iter()
            .filter_map(move |admitted| self.in_force(&admitted.id, now).ok())
    }

    /// Computes the effective thresholds. A removal counts as soon as it is logged, without the
    /// usual delay, because an attacker who holds the keys can use them at once.
    pub fn standing(&self) -> EffectiveThresholds {
        let threshold_for = |role: Role| {
            let slots = || self.threshold(role).slots();
            let lost_slots = slots().filter(|slot| {
                self.updates_for_slot(role, *slot)
                    .any(|admitted| admitted.update.departure.lowers_the_threshold())
            });

            let vacant = slots().filter(|slot| {
                self.updates_for_slot(role, *slot)
                    .last()
                    .is_some_and(|admitted| admitted.update.successor.is_none())
            });

            let threshold = self.threshold(role);
            let lost_slots: SlotMask = lost_slots.collect();
            EffectiveThreshold {
                role,
                threshold,
                against: lost_slots,
                vacant: vacant.collect(),
                effective: threshold.needed().saturating_sub(lost_slots.count()),
            }
        };

        EffectiveThresholds {
            roles: Role::ALL.map(threshold_for),
        }
    }

    /// Returns the periods whose sessions an update's departing member can still help to open.
    /// These are the periods that begin before the update comes into force.
    pub fn exposed_periods(&self, id: &Digest) -> Vec<KeyId> {
        let Some(since) = self
            .updates
            .iter()
            .find(|admitted| admitted.id == *id)
            .map(AdmittedUpdate::in_force_from)
        else {
            return Vec::new();
        };

        self.certificate
            .body()
            .periods
            .iter()
            .enumerate()
            .filter(|(_, period)| period.not_before < since)
            .filter_map(|(index, _)| self.certificate.kid(index))
            .collect()
    }
}

/// Puts an update's successor into its slot, or leaves the slot without a member.
fn seat_successor(body: &mut CertificateBody, update: &RosterUpdate) {
    let committee = match update.role {
        Role::Workflow => &mut body.workflow,
        Role::LegalReview => &mut body.legal_review,
    };
    committee
        .members
        .retain(|member| member.slot != update.slot);
    committee.members.extend(update.successor.clone());
    committee.members.sort_by_key(|member| member.slot);
}

/// A roster update whose delay has passed. Only [`Roster::in_force`] creates this type.
#[derive(Clone, Copy, Debug)]
pub struct UpdateInForce<'a> {
    roster: &'a Roster,
    id: Digest,
    role: Role,
    successor: &'a Member,
    now: Timestamp,
}

impl UpdateInForce<'_> {
    /// Returns the update's hash.
    pub fn id(&self) -> Digest {
        self.id
    }

    /// Returns the certificate whose roster the update changes.
    pub fn certificate(&self) -> &VerifiedCertificate {
        self.roster.certificate()
    }

    /// Returns whether `identity` is the successor's identity key.
    pub fn is_for(&self, identity: &IdentityKey) -> bool {
        self.successor.identity == *identity
    }

    /// Returns the role of the changed slot.
    pub fn role(&self) -> Role {
        self.role
    }

    /// Returns the changed slot.
    pub fn slot(&self) -> Slot {
        self.successor.slot
    }

    /// Returns the successor's public key for a period.
    pub fn period_key(&self, kid: &KeyId) -> Option<&EncapsulationKey> {
        let period = self.roster.certificate.period_of(kid)?;
        self.successor.periods.get(period)
    }

    /// Returns the identity key of the current member of `slot` in the same role, or `None` if that
    /// slot is vacant or a change to it is pending.
    pub fn holder(&self, slot: Slot) -> Option<IdentityKey> {
        self.roster.signing_key_at(self.role, slot, self.now)
    }
}

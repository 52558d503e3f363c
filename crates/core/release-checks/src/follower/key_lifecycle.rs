//! The facts that a log states about keys: roster updates, erasures and holds. They are folded as
//! part of [`crate::LogFollower`], which verifies that the leaves belong to the log.
//!
//! An erasure counts as the member's own only if the member signed it, because a leader can log a
//! leaf that claims any erasure.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::closing::{HeldInPeriod, PeriodClosed};
use bailiwick_envelope::erasure::{
    EraseDecision, ErasureAttestation, HoldCoverage, decide_erasure,
};
use bailiwick_envelope::hold::{CapsuleStatement, HoldOrder, SignedHoldDecision};
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::roster::{
    ROSTER_DELAY, ROSTER_UPDATES, Roster, RosterError, SignedRosterUpdate,
};
use bailiwick_types::limits::{CERTIFICATE_PERIODS, LIVE_CERTIFICATES};
use bailiwick_types::{CertificateId, Digest, HoldId, KeyId, Role, Slot, SlotMask, Timestamp};
use serde::{Deserialize, Serialize};

use crate::logged_capsules::LoggedCapsules;

/// The maximum number of attestations kept for one period. It allows one from every occupant of
/// each of 14 slots, with room to spare.
const ATTESTATIONS: usize = 2 * ROSTER_UPDATES;
/// The maximum number of holds kept, which is several times as many as a jurisdiction may have
/// open. Ended holds are dropped to make room.
const HOLDS: usize = 65_536;
/// The maximum number of decisions kept for one hold: 14 slots for each of a year's monthly
/// extensions, with room to spare.
const HOLD_DECISIONS: usize = 512;
/// The maximum number of periods kept, which is as many as all live certificates can have. Among
/// closed periods, the latest are kept.
const PERIODS: usize = LIVE_CERTIFICATES * CERTIFICATE_PERIODS;

/// The folded state of keys, rosters and holds. It is cloned at each step of the log, and most
/// steps do not touch it, so only the part that a leaf changes is really copied.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct KeyLifecycle {
    /// The member whose own erasures are tracked, or `None` in a follower that holds no keys.
    member: Option<IdentityKey>,
    /// The number of leaves folded. The follower sets it again after loading.
    #[serde(skip)]
    size: u64,
    updates: Arc<BTreeMap<CertificateId, Vec<(SignedRosterUpdate, Timestamp)>>>,
    attestations: Arc<BTreeMap<KeyId, Vec<ErasureAttestation>>>,
    /// The periods for which the member's own intent or attestation of erasure was logged.
    own: Arc<BTreeMap<KeyId, Timestamp>>,
    /// The periods whose erasure intent is in the current log.
    announced: Arc<BTreeSet<KeyId>>,
    /// The periods whose attestation by this member is in the current log.
    attested: Arc<BTreeSet<KeyId>>,
    /// The periods whose keys are due, each with its latest closing leaf and that leaf's index. A
    /// period that the member has attested stays here only if the member keeps or kept capsules for
    /// it.
    closed: Arc<BTreeMap<KeyId, (u64, PeriodClosed)>>,
    /// Not in the serialised form: see [`KeyLifecycle::with_capsules`].
    #[serde(skip)]
    capsules: Arc<LoggedCapsules>,
    holds: Arc<BTreeMap<HoldId, Arc<HoldHistory>>>,
    /// The time at which each active hold stops protecting records.
    until: Arc<BTreeMap<HoldId, Timestamp>>,
}

/// A hold's order, with the decisions about it in log order.
type HoldHistory = (HoldOrder, Vec<SignedHoldDecision>);

/// The periods that are past their erasure time but are kept for a logged hold or request, so that
/// their records may still be released. Only [`KeyLifecycle::kept_periods`] creates a non-empty
/// value.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KeptPeriods(BTreeSet<KeyId>);

impl KeptPeriods {
    /// Returns whether the set contains this period.
    pub fn contains(&self, kid: &KeyId) -> bool {
        self.0.contains(kid)
    }
}

/// Two values are equal if they have the same facts about keys, regardless of how many leaves were
/// folded.
impl PartialEq for KeyLifecycle {
    fn eq(&self, other: &Self) -> bool {
        let Self {
            member,
            size: _,
            updates,
            attestations,
            own: own_erasures,
            announced,
            attested,
            closed,
            capsules,
            holds,
            until,
        } = self;

        *member == other.member
            && *updates == other.updates
            && *attestations == other.attestations
            && (own_erasures, announced) == (&other.own, &other.announced)
            && (attested, closed) == (&other.attested, &other.closed)
            && *capsules == other.capsules
            && (holds, until) == (&other.holds, &other.until)
    }
}

impl Eq for KeyLifecycle {}

impl KeyLifecycle {
    /// Creates the empty state for a member.
    pub fn for_member(member: IdentityKey) -> Self {
        Self {
            member: Some(member),
            ..Self::default()
        }
    }

    /// Sets the member and the log size from which folding starts or resumes.
    pub(crate) fn resume_at(mut self, member: Option<IdentityKey>, size: u64) -> Self {
        self.member = member.or(self.member);
        self.size = size;
        self
    }

    /// Returns the state that carries over to the log that continues this one. It omits the closed
    /// periods and the member's leaves about them, which are logged again in the new log.
    pub(crate) fn for_continued_log(&self) -> Self {
        let mut next = self.clone().resume_at(None, 0);
        next.closed = Arc::default();
        next.capsules = Arc::new(self.capsules.for_continued_log());
        next.announced = Arc::default();
        next.attested = Arc::default();
        next
    }

    /// Returns an empty state for the same member, for folding the log again.
    pub(crate) fn empty_for_same_member(&self) -> Self {
        Self {
            member: self.member,
            ..Self::default()
        }
    }

    /// Returns whether no leaf about keys has been folded.
    pub fn is_empty(&self) -> bool {
        let blank = Self::default().resume_at(self.member, self.size);
        *self == blank
    }

    /// Applies the log's next leaf to this state.
    pub fn fold(&mut self, leaf: &OpenedLeaf) {
        let index = self.size;
        self.size += 1;
        let identity = self.member.as_ref();
        let is_own = |verify: &dyn Fn(&IdentityKey) -> bool| identity.is_some_and(verify);
        match &leaf.content {
            LeafContent::Roster(signed) => {
                let updates = Arc::make_mut(&mut self.updates)
                    .entry(signed.update.certificate)
                    .or_default();
                updates.push((SignedRosterUpdate::clone(signed), leaf.logged_at));
            }
            LeafContent::EraseIntent(intent) if is_own(&|key| intent.verify(key).is_ok()) => {
                let own_erasures = Arc::make_mut(&mut self.own);
                own_erasures.entry(intent.kid).or_insert(leaf.logged_at);
                Arc::make_mut(&mut self.announced).insert(intent.kid);
            }
            LeafContent::Erased(attestation) => {
                if is_own(&|key| attestation.verify(key).is_ok()) {
                    let own_erasures = Arc::make_mut(&mut self.own);
                    own_erasures
                        .entry(attestation.kid)
                        .or_insert(leaf.logged_at);
                    Arc::make_mut(&mut self.attested).insert(attestation.kid);
                    if !self.capsules.has_own_capsules_in_period(attestation.kid) {
                        self.forget_period(attestation.kid);
                    }
                }

                self.keep_attestation(attestation);
            }
            LeafContent::PeriodClosed(closed) => self.close(index, closed),
            LeafContent::Capsules(statement) if self.closed.contains_key(&statement.kid) => {
                let is_own = is_own(&|key| statement.verify(key).is_ok());
                Arc::make_mut(&mut self.capsules).keep_statement(statement, is_own);
            }
            LeafContent::Preservation(change) => {
                let hold = change.preservation;
                let until = Arc::make_mut(&mut self.until);
                if change.phase.holds() {
                    until.insert(hold, change.until);
                } else {
                    until.remove(&hold);
                }
            }
            LeafContent::Hold(order) => {
                if self.holds.len() >= HOLDS {
                    self.forget_ended_holds(leaf.logged_at);
                }
                if self.holds.len() < HOLDS {
                    let entry = Arc::make_mut(&mut self.holds).entry(order.id());
                    entry.or_insert_with(|| Arc::new((HoldOrder::clone(order), Vec::new())));
                }
            }
            LeafContent::HoldDecision(decision) => self.keep_hold_decision((*decision).into()),
            LeafContent::HoldPasskey(decision) => {
                self.keep_hold_decision(SignedHoldDecision::clone(decision));
            }
            _ => {}
        }
    }

    /// Folds the log's next leaf, which repeats an update from the log that this one continues. A
    /// known update keeps its time. The time of any other is not in this log, so it counts as
    /// logged when the update before it came into force, because that one's successor may have
    /// signed it.
    ///
    /// # Security
    /// A leader gains nothing by this early date, because it chooses the times of a new log's first
    /// leaves anyway. The signatures are verified as for any update, and holders still wait a day
    /// by their own clocks before they pass on a key.
    pub(crate) fn fold_repeated_update(
        &mut self,
        signed: &SignedRosterUpdate,
        repeated_at: Timestamp,
    ) {
        self.size += 1;
        let updates = Arc::make_mut(&mut self.updates)
            .entry(signed.update.certificate)
            .or_default();
        if updates.iter().all(|(known, _)| known != signed) {
            let logged_at = updates
                .last()
                .map_or(Timestamp(0), |(_, at)| at.plus(ROSTER_DELAY));
            updates.push((signed.clone(), logged_at.min(repeated_at)));
        }
    }

    fn keep_hold_decision(&mut self, decision: SignedHoldDecision) {
        let hold = Arc::make_mut(&mut self.holds).get_mut(&decision.statement.hold);
        if let Some(hold) = hold.filter(|hold| hold.1.len() < HOLD_DECISIONS) {
            Arc::make_mut(hold).1.push(decision);
        }
    }

    /// Records a leaf that closes a key period, which says that its keys are due for destruction.
    /// If too many closed periods are tracked, the one that was closed first is dropped. Either the
    /// approver has no keys for it, or the log will close it again when its holds end.
    fn close(&mut self, index: u64, closed: &PeriodClosed) {
        let is_attested = self.attested.contains(&closed.kid);
        let has_capsules = self.capsules.has_own_capsules_in_period(closed.kid);
        if is_attested && !has_capsules && !self.closed.contains_key(&closed.kid) {
            return;
        }

        if self.closed.len() >= PERIODS && !self.closed.contains_key(&closed.kid) {
            let oldest = self.closed.iter().min_by_key(|(_, (index, _))| *index);
            if let Some(oldest) = oldest.map(|(kid, _)| *kid) {
                self.forget_period(oldest);
            }
        }

        Arc::make_mut(&mut self.capsules).close(closed);
        Arc::make_mut(&mut self.closed).insert(closed.kid, (index, closed.clone()));
    }

    fn forget_period(&mut self, kid: KeyId) {
        Arc::make_mut(&mut self.closed).remove(&kid);
        Arc::make_mut(&mut self.capsules).forget_period(kid);
    }

    /// Drops all holds except those that are active, may still be approved, or are named in a
    /// closed period. Decisions are ignored here, because they are unverified and the log states
    /// which holds are active.
    fn forget_ended_holds(&mut self, now: Timestamp) {
        let named_holds: BTreeSet<HoldId> = self
            .closed
            .values()
            .flat_map(|(_, closed)| &closed.holds)
            .map(|held| held.hold)
            .collect();
        let until = &self.until;
        Arc::make_mut(&mut self.holds).retain(|id, hold| {
            now < hold.0.expires_at || until.contains_key(id) || named_holds.contains(id)
        });
    }

    fn keep_attestation(&mut self, attestation: &ErasureAttestation) {
        let is_known = self.attestations.contains_key(&attestation.kid);
        if !is_known && self.attestations.len() >= PERIODS {
            return;
        }
        let kept = Arc::make_mut(&mut self.attestations)
            .entry(attestation.kid)
            .or_default();
        if kept.len() < ATTESTATIONS && !kept.contains(attestation) {
            kept.push(*attestation);
        }
    }

    /// Returns the number of leaves folded.
    pub fn size(&self) -> u64 {
        self.size
    }

    /// Returns the log time at which the member announced or attested that it erases a period, if
    /// it did.
    pub fn erased_at(&self, kid: KeyId) -> Option<Timestamp> {
        self.own.get(&kid).copied()
    }

    /// Returns whether a hold's capsules for a period are useless. This is so if the member has
    /// attested the period's erasure, the period is no longer tracked as closed, and the log never
    /// had the member's statement that it keeps these capsules.
    pub fn is_orphan(&self, kid: KeyId, hold: HoldId) -> bool {
        let is_over = self.has_attested(kid) && !self.closed.contains_key(&kid);
        is_over && !self.capsules.has_own_capsules(kid, hold)
    }

    /// Returns whether the current log has the member's own intent to destroy its keys of a period.
    pub fn has_announced(&self, kid: KeyId) -> bool {
        self.announced.contains(&kid)
    }

    /// Returns whether the member has attested that its keys of a period are destroyed.
    pub fn has_attested(&self, kid: KeyId) -> bool {
        self.attested.contains(&kid)
    }

    /// Iterates over the periods whose keys are due and whose erasure the member has not attested,
    /// with the holds and requests that need them.
    pub fn due_periods(&self) -> impl Iterator<Item = &PeriodClosed> {
        self.closed
            .values()
            .map(|(_, closed)| closed)
            .filter(|closed| !self.attested.contains(&closed.kid))
    }

    /// Returns the latest closing of a period whose keys are due, with the index of its leaf.
    pub fn closing(&self, kid: KeyId) -> Option<(u64, &PeriodClosed)> {
        let (index, closed) = self.closed.get(&kid)?;
        Some((*index, closed))
    }

    /// Returns the periods that may still be released after their erasure time. These are the
    /// periods whose keys the member keeps for an active hold or an open request and has not begun
    /// to erase, and those for which it keeps capsules for an active hold.
    pub fn kept_periods(&self, now: Timestamp) -> KeptPeriods {
        let is_needed = |closed: &PeriodClosed| {
            let mut active_holds = closed.holds.iter().filter(|held| {
                // An id that belongs to no known hold is that of an open request that needs the
                // period's keys. When that request ends, the vaults log a new list of what still
                // needs them.
                !self.holds.contains_key(&held.hold) || self.is_hold_active(held.hold, now)
            });
            match self.erased_at(closed.kid) {
                None => closed.others > 0 || active_holds.next().is_some(),
                Some(_) => {
                    active_holds.any(|held| self.capsules.has_own_capsules(closed.kid, held.hold))
                }
            }
        };

        let periods = self
            .closed
            .values()
            .map(|(_, closed)| closed)
            .filter(|closed| is_needed(closed))
            .map(|closed| closed.kid)
            .collect();
        KeptPeriods(periods)
    }

    /// Returns whether a hold is active at `now`, according to its latest leaf.
    pub fn is_hold_active(&self, hold: HoldId, now: Timestamp) -> bool {
        self.hold_ends_at(hold).is_some_and(|until| now < until)
    }

    /// Returns the time at which a hold stops protecting records, or `None` if it protects none.
    pub fn hold_ends_at(&self, hold: HoldId) -> Option<Timestamp> {
        self.until.get(&hold).copied()
    }

    /// Returns the logged statements about capsules. The driver persists them after this state if
    /// that record [is not empty](LoggedCapsules::is_empty), and restores them with
    /// [`KeyLifecycle::with_capsules`].
    pub fn capsules(&self) -> &LoggedCapsules {
        &self.capsules
    }

    /// Restores the logged statements about capsules after loading.
    #[must_use]
    pub fn with_capsules(self, capsules: LoggedCapsules) -> Self {
        let capsules = Arc::new(capsules);
        Self { capsules, ..self }
    }

    /// Returns whether the log has the member's own statement that it keeps capsules for exactly
    /// these records.
    pub fn keeps_capsules(&self, kid: KeyId, held: &HeldInPeriod) -> bool {
        let is_own = |statement: &CapsuleStatement| {
            let member = self.member.as_ref();
            member.is_some_and(|member| statement.verify(member).is_ok())
        };
        self.capsules.statements_about(kid, *held).any(is_own)
    }

    /// Decides whether a closed period's holds allow erasing its keys at log time `now`. Returns
    /// `None` if the period does not belong to `certificate`.
    pub fn decide_erasure(
        &self,
        certificate: &VerifiedCertificate,
        closed: &PeriodClosed,
        grace: Duration,
        now: Timestamp,
    ) -> Option<EraseDecision> {
        let body = certificate.body();
        let period = body.periods.get(certificate.period_of(&closed.kid)?)?;
        let thresholds = Role::ALL.map(|role| body.committee(role).threshold);
        let holds = self.coverage(certificate, closed);
        Some(decide_erasure(
            thresholds,
            period.erasable_from(),
            now,
            grace,
            &holds,
        ))
    }

    /// Returns which approvers keep capsules for each hold that still needs a key period's keys. No
    /// approver counts as keeping capsules for an open request, or for a hold that `closed` does
    /// not list with the Merkle root of its records.
    pub fn coverage(
        &self,
        certificate: &VerifiedCertificate,
        closed: &PeriodClosed,
    ) -> Vec<HoldCoverage> {
        let kept_by_nobody = |hold| HoldCoverage {
            hold,
            kept: [SlotMask::default(); 2],
        };
        let kid = closed.kid;
        let is_stated = !self.capsules.statements_for_period(kid).is_empty();
        let roster = is_stated.then(|| self.roster(certificate).0);

        let coverage_of = |held: &HeldInPeriod| match &roster {
            Some(roster) if held.lists_records() => {
                let statements: Vec<_> = self
                    .capsules
                    .statements_about(kid, *held)
                    .copied()
                    .collect();
                let summary = (held.count, held.root);
                HoldCoverage::of(held.hold, kid, summary, &statements, roster)
            }
            _ => kept_by_nobody(held.hold),
        };

        let mut coverages: Vec<HoldCoverage> = closed.holds.iter().map(coverage_of).collect();
        if closed.others > 0 {
            coverages.push(kept_by_nobody(HoldId([0; 32])));
        }
        coverages
    }

    /// Returns a period's logged attestations, unverified, for `shred_status`.
    pub fn attestations(&self, kid: KeyId) -> &[ErasureAttestation] {
        self.attestations.get(&kid).map_or(&[], Vec::as_slice)
    }

    /// Returns a logged hold and the decisions about it, unverified.
    pub fn hold(&self, id: HoldId) -> Option<(&HoldOrder, &[SignedHoldDecision])> {
        let (order, decisions) = &**self.holds.get(&id)?;
        Some((order, decisions))
    }

    /// Returns a certificate with the members that occupy its slots at time `at`, according to the
    /// logged updates.
    pub fn seated_at(
        &self,
        certificate: VerifiedCertificate,
        at: Timestamp,
    ) -> VerifiedCertificate {
        if self.updates.contains_key(&certificate.id()) {
            self.roster(&certificate).0.seated_at(at)
        } else {
            certificate
        }
    }

    /// Returns whether `identity` has ever occupied a certificate's slot or is about to. If so, it
    /// may hold that slot's keys.
    pub fn has_sat(
        &self,
        certificate: &VerifiedCertificate,
        (role, slot): (Role, Slot),
        identity: &IdentityKey,
    ) -> bool {
        let first = certificate.certificate().body.committee(role).member(slot);
        first.is_some_and(|first| first.identity == *identity)
            || (self.updates.contains_key(&certificate.id()) && {
                let (roster, _) = self.roster(certificate);
                roster
                    .occupants(role, slot)
                    .any(|member| member.identity == *identity)
            })
    }

    /// Iterates over the certificates that have a logged roster update.
    pub fn certificates_with_updates(&self) -> impl Iterator<Item = CertificateId> {
        self.updates.keys().copied()
    }

    /// Iterates over the hashes of all logged updates.
    pub(crate) fn update_ids(&self) -> impl Iterator<Item = Digest> {
        self.updates
            .values()
            .flatten()
            .map(|(signed, _)| signed.update.id())
    }

    /// Returns the number of logged updates, and the number in force at time `at`. As long as
    /// neither changes, no roster changes.
    pub fn updates_at(&self, at: Timestamp) -> (usize, usize) {
        let updates = || self.updates.values().flatten();
        let in_force = updates()
            .filter(|(_, logged_at)| logged_at.plus(ROSTER_DELAY) <= at)
            .count();
        (updates().count(), in_force)
    }

    /// Iterates over the certificates in which an update names `identity` as a successor.
    pub fn successions(&self, identity: &IdentityKey) -> impl Iterator<Item = CertificateId> {
        let names_identity = move |signed: &SignedRosterUpdate| {
            let successor = signed.update.successor.as_ref();
            successor.is_some_and(|successor| successor.identity == *identity)
        };
        self.updates
            .iter()
            .filter(move |(_, updates)| updates.iter().any(|(update, _)| names_identity(update)))
            .map(|(certificate, _)| *certificate)
    }

    /// Builds a certificate's roster from the logged updates. Updates that the roster rejects are
    /// skipped, and returned with their errors.
    pub fn roster(
        &self,
        certificate: &VerifiedCertificate,
    ) -> (Roster, Vec<(Digest, RosterError)>) {
        let mut roster = Roster::new(certificate.clone());
        let mut refused = Vec::new();
        for (signed, logged_at) in self.updates.get(&certificate.id()).into_iter().flatten() {
            if let Err(reason) = roster.admit(signed.clone(), *logged_at) {
                refused.push((signed.update.id(), reason));
            }
        }
        (roster, refused)
    }
}

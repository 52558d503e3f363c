//! The earlier names of renamed methods, for programs that were written against a release.

use std::time::Duration;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::{Member, VerifiedCertificate};
use bailiwick_envelope::closing::{HeldInPeriod, PeriodClosed};
use bailiwick_envelope::erasure::{EraseDecision, ErasureAttestation};
use bailiwick_envelope::found::FoundAccounts;
use bailiwick_envelope::hold::{Capsule, CapsuleStatement};
use bailiwick_envelope::index::ShownSubject;
use bailiwick_envelope::order::SealedFile;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::roster::EffectiveThresholds;
use bailiwick_policy::Policy;
use bailiwick_types::{
    CertificateId, HoldId, Jurisdiction, KeyId, Name, RequestId, Role, Timestamp,
};

use crate::accounting::{HandedLedger, IssuedParts, Ledger, LedgerError};
use crate::checks::{
    CheckpointRefusal, FoldedCheckpoint, IndexRefusal, IndexVerifier, LabelRefusal, LabelVerifier,
    PolicyPassed, PolicyRefusal, QuorumCertificate,
};
use crate::found::SearchResultSources;
use crate::release_state::Transition;
use crate::second_looks::{LoggedLook, SecondLookEffect};
use crate::{
    ApprovableRelease, CaseRefusal, CaseSources, Checks, Cosignatures, DraftKeys, EarlierRequests,
    EvidencePage, FollowError, ForkEvidence, Judgement, JurisdictionTrust, KeptPeriods,
    KeyLifecycle, KnownCase, LogFollower, MemberKeys, OpenedOrder, OtherRequestError, OwnErasures,
    PeriodCapsules, PersistedFollower, PolicyCopies, ReleaseEvent, ReleaseRefusal, ReleaseState,
    RequestEnd, RequestHistory, SealedRelease, Seat, SecondLooks, StoredMaterial, SubjectRefusal,
    SubjectsConfirmed,
};

impl Judgement {
    #[doc(hidden)]
    #[deprecated(note = "use `evaluate`")]
    pub fn of(
        case: &KnownCase,
        request: &DisclosureRequest,
        sources: &CaseSources<'_>,
        now: Timestamp,
    ) -> Result<Self, PolicyRefusal> {
        Self::evaluate(case, request, sources, now)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `from_subject_refusal`")]
    pub fn of_subjects(request: RequestId, refusal: &SubjectRefusal) -> Self {
        Self::from_subject_refusal(request, refusal)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `from_case_refusal`")]
    pub fn of_case(request: RequestId, refusal: &CaseRefusal) -> Self {
        Self::from_case_refusal(request, refusal)
    }
}

impl EarlierRequests {
    #[doc(hidden)]
    #[deprecated(note = "use `add_fetched`")]
    pub fn learn(
        &mut self,
        asked_id: RequestId,
        request: &DisclosureRequest,
    ) -> Result<(), OtherRequestError> {
        self.add_fetched(asked_id, request)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `add`")]
    pub fn note(&mut self, request: &DisclosureRequest) {
        self.add(request)
    }
}

impl<'a> OpenedOrder<'a> {
    #[doc(hidden)]
    #[deprecated(note = "use `open_search_results`")]
    pub fn found(&self, files: &[SealedFile]) -> Result<FoundAccounts, SubjectRefusal> {
        self.open_search_results(files)
    }
}

impl SubjectsConfirmed {
    #[doc(hidden)]
    #[deprecated(note = "use `verify_search_results`")]
    pub fn verify_found(
        opened: OpenedOrder<'_>,
        search_results: &FoundAccounts,
        sources: &SearchResultSources<'_>,
    ) -> Result<Self, SubjectRefusal> {
        Self::verify_search_results(opened, search_results, sources)
    }
}

impl FoldedCheckpoint {
    #[doc(hidden)]
    #[deprecated(note = "use `from_persisted`")]
    pub fn of(
        persisted: &PersistedFollower,
        trust: &JurisdictionTrust,
    ) -> Result<Self, CheckpointRefusal> {
        Self::from_persisted(persisted, trust)
    }
}

impl IndexVerifier {
    #[doc(hidden)]
    #[deprecated(note = "use `verify_page`")]
    pub fn page(&mut self, page: &[ShownSubject]) -> Result<(), IndexRefusal> {
        self.verify_page(page)
    }
}

impl<'a> LabelVerifier<'a> {
    #[doc(hidden)]
    #[deprecated(note = "use `verify_page`")]
    pub fn page(&mut self, page: &EvidencePage) -> Result<(), LabelRefusal> {
        self.verify_page(page)
    }
}

impl PolicyPassed {
    #[doc(hidden)]
    #[deprecated(note = "use `check_budget_with_posted`")]
    pub fn check_beside<'a>(
        &self,
        posted: impl Iterator<Item = &'a ApprovableRelease>,
        (trust, follower): (&JurisdictionTrust, &LogFollower),
        quorum: &QuorumCertificate,
        now: Timestamp,
    ) -> Result<(), PolicyRefusal> {
        self.check_budget_with_posted(posted, trust, follower, quorum, now)
    }
}

impl LogFollower {
    #[doc(hidden)]
    #[deprecated(note = "use `with_member`")]
    pub fn of_member(self, member: IdentityKey) -> Self {
        self.with_member(member)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `smallest_size_containing`")]
    pub fn settled_after(&self, index: u64) -> u64 {
        self.smallest_size_containing(index)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `persist_with`")]
    pub fn persisted<E>(
        self,
        write: impl FnOnce(&Self) -> Result<(), E>,
    ) -> Result<PersistedFollower, E> {
        self.persist_with(write)
    }
}

impl KeyLifecycle {
    #[doc(hidden)]
    #[deprecated(note = "use `for_member`")]
    pub fn of(member: IdentityKey) -> Self {
        Self::for_member(member)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `erased_at`")]
    pub fn erased(&self, kid: KeyId) -> Option<Timestamp> {
        self.erased_at(kid)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `due_periods`")]
    pub fn due(&self) -> impl Iterator<Item = &PeriodClosed> {
        self.due_periods()
    }

    #[doc(hidden)]
    #[deprecated(note = "use `kept_periods`")]
    pub fn kept(&self, now: Timestamp) -> KeptPeriods {
        self.kept_periods(now)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `is_hold_active`")]
    pub fn stands(&self, hold: HoldId, now: Timestamp) -> bool {
        self.is_hold_active(hold, now)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `hold_ends_at`")]
    pub fn until(&self, hold: HoldId) -> Option<Timestamp> {
        self.hold_ends_at(hold)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `keeps_capsules`")]
    pub fn keeps(&self, kid: KeyId, held: &HeldInPeriod) -> bool {
        self.keeps_capsules(kid, held)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `decide_erasure`")]
    pub fn decide(
        &self,
        certificate: &VerifiedCertificate,
        closed: &PeriodClosed,
        (grace, now): (Duration, Timestamp),
    ) -> Option<EraseDecision> {
        self.decide_erasure(certificate, closed, grace, now)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `certificates_with_updates`")]
    pub fn changed(&self) -> impl Iterator<Item = CertificateId> {
        self.certificates_with_updates()
    }
}

impl SecondLooks {
    #[doc(hidden)]
    #[deprecated(note = "use `for_request`")]
    pub fn of(&self, request: RequestId) -> &[LoggedLook] {
        self.for_request(request)
    }
}

impl SecondLookEffect {
    #[doc(hidden)]
    #[deprecated(note = "use `verify`")]
    pub fn of<'a>(
        (history, looks): (&RequestHistory, &[LoggedLook]),
        trust: &JurisdictionTrust,
        person: impl Fn(Seat, &IdentityKey) -> Option<&'a Name>,
    ) -> Self {
        Self::verify(history, looks, trust, person)
    }
}

impl DraftKeys {
    #[doc(hidden)]
    #[deprecated(note = "use `matches_member`")]
    pub fn are_of(&self, member: &Member) -> bool {
        self.matches_member(member)
    }
}

impl MemberKeys {
    #[doc(hidden)]
    #[deprecated(note = "use `has_period_key`")]
    pub fn holds(&self, jurisdiction: Jurisdiction, kid: KeyId) -> bool {
        self.has_period_key(jurisdiction, kid)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `held_periods`")]
    pub fn held(&self, jurisdiction: Jurisdiction) -> impl Iterator<Item = KeyId> {
        self.held_periods(jurisdiction)
    }
}

impl OwnErasures {
    #[doc(hidden)]
    #[deprecated(note = "use `from_attestations`")]
    pub fn of(member: &IdentityKey, attestations: &[ErasureAttestation]) -> Self {
        Self::from_attestations(member, attestations)
    }
}

impl PeriodCapsules {
    #[doc(hidden)]
    #[deprecated(note = "use `store_and_attest`")]
    pub fn kept<E>(
        self,
        keys: &MemberKeys,
        write: impl FnOnce(&[Capsule]) -> Result<(), E>,
    ) -> Result<CapsuleStatement, E> {
        self.store_and_attest(keys, write)
    }
}

impl ApprovableRelease {
    #[doc(hidden)]
    #[deprecated(note = "use `with_stored_material`")]
    pub fn with(
        checks: Checks,
        material: StoredMaterial,
        keys: &MemberKeys,
    ) -> Result<Self, ReleaseRefusal> {
        Self::with_stored_material(checks, material, keys)
    }
}

impl Ledger {
    #[doc(hidden)]
    #[deprecated(note = "use `owns_entry`")]
    pub fn is_of(&self, entry: &IssuedParts) -> bool {
        self.owns_entry(entry)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `add_entry`")]
    pub fn take(&mut self, entry: &IssuedParts) -> Result<(), LedgerError> {
        self.add_entry(entry)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `next_entry`")]
    pub fn next(
        &self,
        request: RequestId,
        parts: u32,
        keys: &MemberKeys,
        now: Timestamp,
    ) -> Option<IssuedParts> {
        self.next_entry(request, parts, keys, now)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `verify_handed_over`")]
    pub fn audited(
        entries: &[IssuedParts],
        trust: &JurisdictionTrust,
    ) -> Result<Option<HandedLedger>, LedgerError> {
        Self::verify_handed_over(entries, trust)
    }
}

impl RequestEnd {
    #[doc(hidden)]
    #[deprecated(note = "use `from_history`")]
    pub fn of(history: Option<&RequestHistory>) -> Option<Self> {
        Self::from_history(history)
    }
}

impl<Fetched: Default> ReleaseState<Fetched> {
    #[doc(hidden)]
    #[deprecated(note = "use `apply_event`")]
    pub fn on(self, event: ReleaseEvent) -> Transition<Fetched> {
        self.apply_event(event)
    }
}

impl SealedRelease {
    #[doc(hidden)]
    #[deprecated(note = "use `uses_period_key`")]
    pub fn rests_on(&self, kid: KeyId) -> bool {
        self.uses_period_key(kid)
    }

    #[doc(hidden)]
    #[deprecated(note = "use `uses_capsules`")]
    pub fn rests_on_capsules(&self, place: (HoldId, KeyId)) -> bool {
        self.uses_capsules(place)
    }
}

impl PolicyCopies {
    #[doc(hidden)]
    #[deprecated(note = "use `get`")]
    pub fn of(&self, jurisdiction: Jurisdiction) -> Option<&Policy> {
        self.get(jurisdiction)
    }
}

impl Cosignatures {
    #[doc(hidden)]
    #[deprecated(note = "use `required_from`")]
    pub fn of(self, role: Role) -> usize {
        self.required_from(role)
    }
}

impl JurisdictionTrust {
    #[doc(hidden)]
    #[deprecated(note = "use `effective_thresholds`")]
    pub fn standing(&self, certificate: &VerifiedCertificate) -> EffectiveThresholds {
        self.effective_thresholds(certificate)
    }
}

impl ForkEvidence {
    #[doc(hidden)]
    #[deprecated(note = "use `from_error`")]
    pub fn of(error: &FollowError) -> Option<Self> {
        Self::from_error(error)
    }
}

//! The facts that a log states about requests, certificates and freezes, folded leaf by leaf. They
//! record what was logged, and are not verified here. [`crate::checks::QuorumCertificate`] decides
//! whether a logged approval counts.

use std::collections::BTreeMap;
use std::sync::Arc;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::approval::{Approval, RefusalCode};
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::selection::Selection;
use bailiwick_types::{CertificateId, Name, RequestId, SelectionId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::follower::daily_releases::DailyReleases;
use crate::follower::ended_requests::is_over_for_good;
use crate::follower::memoized::Memo;
use crate::follower::shared_map::{SharedMap, get_or_insert_with};
use crate::trust::Seat;

/// A leaf's index and log time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeafPlace {
    /// The leaf's index.
    pub index: u64,
    /// The leaf's log time.
    pub logged_at: Timestamp,
}

/// A logged decision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoggedDecision {
    /// The decision as it was logged; not yet verified.
    pub approval: Approval,
    /// The decision's leaf.
    pub place: LeafPlace,
}

/// A logged release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoggedRelease {
    /// The intent as it was logged; not yet verified.
    pub intent: ReleaseIntent,
    /// The release's leaf.
    pub place: LeafPlace,
}

impl LoggedRelease {
    /// Returns whether the release is of records, and not a denial.
    pub(crate) fn has_records(&self) -> bool {
        self.intent.count > 0
    }

    /// Returns the seat that the release names.
    pub(crate) fn seat(&self) -> Seat {
        let ReleaseIntent { role, slot, .. } = self.intent;
        Seat { role, slot }
    }

    /// Returns the index of the release's leaf. A release from an earlier log has index 0, which
    /// sorts before all releases in this log.
    pub(crate) fn leaf_index(&self) -> u64 {
        match self.place.index {
            EARLIER_LOG => 0,
            index => index,
        }
    }
}

/// Everything that the log says about one request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestHistory {
    request: Option<LeafPlace>,
    selections: Vec<(Selection, LeafPlace)>,
    decisions: Vec<LoggedDecision>,
    releases: Vec<LoggedRelease>,
    refusal: Option<(RefusalCode, LeafPlace)>,
    recall: Option<LeafPlace>,
    delivery: Option<(u32, LeafPlace)>,
    /// A cache of one verified release: the member's seat and the key that verified it.
    #[serde(skip)]
    released_by: Memo<(Seat, IdentityKey)>,
}

impl RequestHistory {
    /// Returns the first leaf that logged the request itself.
    pub fn logged(&self) -> Option<LeafPlace> {
        self.request
    }

    /// Returns the frozen selections in log order. There is usually one.
    pub fn selections(&self) -> &[(Selection, LeafPlace)] {
        &self.selections
    }

    /// Returns whether the request's first selection is empty.
    pub fn has_selected_nothing(&self) -> bool {
        self.selections
            .first()
            .is_some_and(|(selection, _)| selection.count == 0)
    }

    /// Returns the selection with this id, and the first leaf that logged it.
    pub fn selection(&self, id: SelectionId) -> Option<(&Selection, LeafPlace)> {
        let (selection, place) = self
            .selections
            .iter()
            .find(|(selection, _)| selection.id() == id)?;
        Some((selection, *place))
    }

    /// Returns the decisions in log order.
    pub fn decisions(&self) -> &[LoggedDecision] {
        &self.decisions
    }

    /// Returns the releases in log order. Those of a denial have no records.
    pub fn releases(&self) -> &[LoggedRelease] {
        &self.releases
    }

    /// Returns whether the log has a release that is not a denial.
    pub fn has_released_records(&self) -> bool {
        self.releases.iter().any(LoggedRelease::has_records)
    }

    /// Iterates over one member's releases.
    pub fn releases_of(&self, seat: Seat) -> impl Iterator<Item = &LoggedRelease> {
        self.releases
            .iter()
            .filter(move |release| release.seat() == seat)
    }

    /// Returns whether the recipient may still want this member's release. A release from an
    /// earlier log cannot be asked for in this one.
    pub fn is_undelivered(&self, seat: Seat) -> bool {
        self.request.is_some()
            && self.delivery.is_none()
            && self.recall.is_none()
            && self.releases_of(seat).any(LoggedRelease::has_records)
    }

    /// Returns whether any member has validly released records. `identity` gives each seat's
    /// key. The signature must be checked, because a leader can log unsigned releases.
    pub(crate) fn is_released(&self, identity: impl Fn(Seat) -> Option<IdentityKey>) -> bool {
        let cached = self.released_by.0.get();
        if cached.is_some_and(|(seat, key)| identity(*seat) == Some(*key)) {
            return true;
        }

        let signer = |release: &LoggedRelease| {
            let seat = release.seat();
            let key = identity(seat)?;
            let verified = release.intent.verify(&key);
            (release.has_records() && verified.is_ok()).then_some((seat, key))
        };
        let Some(signer_key) = self.releases.iter().find_map(signer) else {
            return false;
        };

        self.released_by.0.get_or_init(|| signer_key);
        true
    }

    /// Returns the first refusal.
    pub fn refusal(&self) -> Option<(RefusalCode, LeafPlace)> {
        self.refusal
    }

    /// Returns the first recall or withdrawal.
    pub fn recall(&self) -> Option<LeafPlace> {
        self.recall
    }

    /// Returns the first delivery, with the number of records that the recipient opened.
    pub fn delivery(&self) -> Option<(u32, LeafPlace)> {
        self.delivery
    }

    /// If the request is over for good at log time `now`, returns whether it was answered. `order`
    /// is its order's leaf, which is folded elsewhere.
    ///
    /// Statements do not postpone the end, because notice to users may be stated years later.
    /// Leaves logged after the end are ignored, although a saved state may have folded them.
    pub(crate) fn was_answered_if_ended(
        &self,
        order: Option<LeafPlace>,
        now: Timestamp,
    ) -> Option<bool> {
        let refusal = self.refusal.map(|(_, place)| place);
        let delivery = self.delivery.map(|(_, place)| place);
        let mut mentions: Vec<Timestamp> = [self.request, refusal, self.recall, delivery, order]
            .into_iter()
            .flatten()
            .chain(self.selections.iter().map(|(_, place)| *place))
            .chain(self.decisions.iter().map(|decision| decision.place))
            .chain(self.releases.iter().map(|release| release.place))
            .map(|place| place.logged_at)
            .collect();
        mentions.sort_unstable();

        let last = mentions.into_iter().reduce(|last, next| {
            if is_over_for_good(last, next) {
                last
            } else {
                next
            }
        })?;
        let counts = |place: LeafPlace| place.logged_at <= last;
        let is_answered = self.request.is_some_and(counts)
            && self
                .releases
                .iter()
                .any(|release| release.has_records() && counts(release.place));
        is_over_for_good(last, now).then_some(is_answered)
    }
}

/// The facts that a log states, except about requests that ended long ago. Cloning takes constant
/// time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "StoredFacts")]
pub struct LogFacts {
    requests: SharedMap<RequestId, Arc<RequestHistory>>,
    certificates: Arc<BTreeMap<CertificateId, LeafPlace>>,
    freeze: Option<Freeze>,
    /// An index that is not serialised, and is rebuilt from `requests` on loading.
    #[serde(skip)]
    daily_releases: DailyReleases,
}

/// The serialised form.
#[derive(Deserialize)]
struct StoredFacts {
    requests: SharedMap<RequestId, Arc<RequestHistory>>,
    certificates: Arc<BTreeMap<CertificateId, LeafPlace>>,
    freeze: Option<Freeze>,
}

impl From<StoredFacts> for LogFacts {
    fn from(stored: StoredFacts) -> Self {
        let histories = stored.requests.iter().map(|(_, history)| &**history);
        Self {
            daily_releases: DailyReleases::from_requests(histories),
            requests: stored.requests,
            certificates: stored.certificates,
            freeze: stored.freeze,
        }
    }
}

/// A freeze that is still in force.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Freeze {
    /// The freeze's leaf.
    pub place: LeafPlace,
    /// The identity that ordered the freeze.
    pub by: Name,
}

impl LogFacts {
    /// Returns a request's history, if the log names it.
    pub fn request(&self, id: RequestId) -> Option<&RequestHistory> {
        self.requests.get(&id).map(Arc::as_ref)
    }

    /// Iterates over all requests that the log names, ordered by id.
    pub fn requests(&self) -> impl Iterator<Item = (&RequestId, &RequestHistory)> {
        self.requests.iter().map(|(id, history)| (id, &**history))
    }

    /// Iterates over all certificates that the log names, ordered by id.
    pub fn certificates(&self) -> impl Iterator<Item = CertificateId> {
        self.certificates.keys().copied()
    }

    /// Returns the first leaf that logged a certificate.
    pub fn certificate(&self, id: CertificateId) -> Option<LeafPlace> {
        self.certificates.get(&id).copied()
    }

    /// Returns the freeze in force, if there is one.
    pub fn freeze(&self) -> Option<&Freeze> {
        self.freeze.as_ref()
    }

    /// Returns the index of each member's releases by day.
    pub(crate) fn daily_releases(&self) -> &DailyReleases {
        &self.daily_releases
    }

    /// Returns the facts that carry over to the log that continues this one: releases, so that no
    /// daily budget is reset, as well as refusals, recalls and any freeze. The releases lose their
    /// leaf indices, because they are not in the new log.
    pub(crate) fn for_continued_log(&self) -> Self {
        let requests = self
            .requests
            .iter()
            .map(|(id, history)| {
                let mut carried_over = RequestHistory {
                    releases: history.releases.clone(),
                    refusal: history.refusal,
                    recall: history.recall,
                    ..RequestHistory::default()
                };
                for release in &mut carried_over.releases {
                    release.place.index = EARLIER_LOG;
                }

                (*id, carried_over)
            })
            .filter(|(_, carried_over)| *carried_over != RequestHistory::default())
            .map(|(id, carried_over)| (id, Arc::new(carried_over)));

        Self::from(StoredFacts {
            requests: requests.collect(),
            certificates: Arc::default(),
            freeze: self.freeze.clone(),
        })
    }

    /// Forgets a request.
    pub(crate) fn forget_request(&mut self, request: RequestId) {
        if let Some(history) = self.requests.get(&request) {
            self.daily_releases.forget(history.releases());
            self.requests.remove_mut(&request);
        }
    }

    /// Folds the leaf with this index.
    pub(crate) fn fold_leaf(&mut self, index: u64, leaf: &OpenedLeaf) {
        let logged_at = leaf.logged_at;
        let place = LeafPlace { index, logged_at };
        match &leaf.content {
            // Leaves about partitions are folded and verified in `crate::partitions`.
            LeafContent::Genesis { .. }
            | LeafContent::Enrolment { .. }
            | LeafContent::Partitions { .. }
            | LeafContent::PartitionRoot(_)
            | LeafContent::Block { .. }
            // Leaves about keys, rosters and holds are folded in `crate::key_lifecycle`.
            | LeafContent::Part(_)
            | LeafContent::Roster(_)
            | LeafContent::EraseIntent(_)
            | LeafContent::Erased(_)
            | LeafContent::Hold(_)
            | LeafContent::HoldDecision(_)
            | LeafContent::HoldPasskey(_)
            | LeafContent::PeriodClosed(_)
            | LeafContent::Shredded { .. }
            | LeafContent::Swept { .. }
            | LeafContent::Capsules(_)
            // Leaves about the order behind a request are folded in `crate::order_history`.
            | LeafContent::Statement(_)
            | LeafContent::OrderEnding(_)
            | LeafContent::Assessment(_)
            | LeafContent::Panel(_)
            | LeafContent::AuthorityChange(_)
            | LeafContent::PolicyChange(_)
            | LeafContent::Preservation(_)
            | LeafContent::Order(_)
            | LeafContent::SubjectErasure(_)
            // Folded in `crate::second_looks`.
            | LeafContent::SecondLook(_)
            // One member's refusal does not bind the others.
            | LeafContent::MemberRefusal(_)
            // The shard enforces who may not decide, and auditors can read who entered a request.
            | LeafContent::EnteredFor(_)
            // Verified with the log's beginning, in `crate::continuation`.
            | LeafContent::Continuation(_)
            // Folded in `crate::logged_indexes`.
            | LeafContent::PeriodIndex(_)
            // A leaf about erased records is not folded. A vault shows it to the approver when an
            // erased record is missing from a selection: see `crate::checks::IndexVerifier`.
            | LeafContent::Tombstones(_)
            // Used only when comparing the voters' signed checkpoints.
            | LeafContent::Stored { .. }
            // Used only by the public report. No release depends on these.
            | LeafContent::ReportPeriod(_)
            | LeafContent::Carried(_)
            | LeafContent::Tally(_)
            | LeafContent::CaseStep(_)
            | LeafContent::QuarterTotal(_)
            | LeafContent::Padding
            // Lookups and answers are logged for auditors.
            | LeafContent::Lookup { .. }
            | LeafContent::Answer { .. } => {}
            LeafContent::Certificate { certificate } => {
                let certificates = Arc::make_mut(&mut self.certificates);
                certificates.entry(*certificate).or_insert(place);
            }
            LeafContent::Freeze { by, .. } => {
                let by = by.clone();
                self.freeze = Some(Freeze { place, by });
            }
            LeafContent::Unfreeze { .. } => self.freeze = None,
            LeafContent::Request { request } => {
                self.history_mut(*request).request.get_or_insert(place);
            }
            LeafContent::Selection(selection) => {
                let history = self.history_mut(selection.request);
                history.selections.push((selection.clone(), place));
            }
            LeafContent::Decision(approval) => {
                let history = self.history_mut(approval.statement.request);
                let approval = Approval::clone(approval);
                history.decisions.push(LoggedDecision { approval, place });
            }
            LeafContent::Release(intent) => {
                let intent = *intent;
                let release = LoggedRelease { intent, place };
                let requests = &mut self.requests;
                let history = get_or_insert_with(requests, intent.request, Arc::default);
                let releases = &mut Arc::make_mut(history).releases;
                self.daily_releases.add_release(releases, &release);
                releases.push(release);
            }
            LeafContent::Refusal { request, code } => {
                self.history_mut(*request).refusal.get_or_insert((*code, place));
            }
            LeafContent::Recall { request, .. } => {
                self.history_mut(*request).recall.get_or_insert(place);
            }
            LeafContent::Delivery { request, count } => {
                let delivery = (*count, place);
                self.history_mut(*request).delivery.get_or_insert(delivery);
            }
        }
    }

    fn history_mut(&mut self, request: RequestId) -> &mut RequestHistory {
        Arc::make_mut(get_or_insert_with(
            &mut self.requests,
            request,
            Arc::default,
        ))
    }
}

/// The leaf index that marks a release from an earlier log.
const EARLIER_LOG: u64 = u64::MAX;

/// The number of seconds in a UTC day.
pub(crate) const SECONDS_PER_DAY: u64 = 86_400;

/// Returns the UTC day that contains `at`.
pub(crate) fn utc_day(at: Timestamp) -> u64 {
    at.seconds() / SECONDS_PER_DAY
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::{Signature, SigningKey};
    use bailiwick_types::{Digest, Role, Slot};

    use super::*;

    /// A release's signature is verified once, and the cached result does not apply to other keys.
    #[test]
    fn a_release_counts_for_the_key_that_signed_it() {
        let [own_key, other] = [1, 2].map(|number| SigningKey::from_bytes(&[number; 32]));
        let unsigned = ReleaseIntent {
            request: RequestId([1; 32]),
            selection: SelectionId([1; 32]),
            role: Role::Workflow,
            slot: Slot::new(1).expect("a slot"),
            count: 1,
            recipient: Digest([1; 32]),
            signature: Signature([0; 64]),
        };

        let mut history = RequestHistory::default();
        for intent in [unsigned, ReleaseIntent::sign(unsigned, &own_key)] {
            let place = LeafPlace {
                index: 1,
                logged_at: Timestamp::default(),
            };
            assert!(!history.is_released(|_| Some(IdentityKey::of(&own_key))));
            history.releases.push(LoggedRelease { intent, place });
        }

        let is_released = |history: &RequestHistory, key| {
            let key = IdentityKey::of(key);
            history.is_released(|_| Some(key))
        };
        assert!(!is_released(&history, &other));
        assert!(is_released(&history, &own_key));

        history.releases.clear();
        assert!(is_released(&history, &own_key), "it is remembered");
        assert!(!is_released(&history, &other));
    }
}

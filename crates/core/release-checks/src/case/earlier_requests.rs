//! An approver's record of earlier requests. It is used to detect "order shopping", where an
//! authority asks again for data that was already refused or disclosed.
//!
//! The audit log has the id of every request, so a vault can neither omit a request nor substitute
//! another. The check does not count as made until the approver has read every earlier request. A
//! vault may claim to have deleted a request only if that request ended long ago.

mod endings;
mod repetition;
mod revocations;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_policy::case::EarlierFact;
use bailiwick_policy::is_same_reference;
use bailiwick_types::limits::CASES_KEPT;
use bailiwick_types::{
    Digest, Jurisdiction, Name, RequestId, RequestState, SubjectPseudonym, Timestamp, searchable,
};

pub(crate) use self::endings::Endings;
use self::endings::ended_after;
use crate::facts::{LeafPlace, RequestHistory, utc_day};
use crate::follower::LogFollower;
use crate::follower::daily_releases::DailyRelease;
use crate::trust::Seat;

/// The fields that the approver keeps of an earlier request.
#[derive(Clone, Debug)]
struct EarlierRequest {
    forum: Jurisdiction,
    authority: Name,
    reference: String,
    generation: u32,
    scope: Vec<ScopeLine>,
    /// The number of distinct subjects in the scope.
    subjects: u32,
    documents: Digest,
    not_after: Timestamp,
    /// When the vaults delete it, unless they must keep it for a notice.
    deleted_at: Timestamp,
    /// The end of its windows, if it asks for the last address.
    last_address_end: Option<Timestamp>,
    /// Whether a vault has said that it has ended.
    is_said_to_have_ended: bool,
}

/// An earlier request for the same order for the last address.
pub(crate) struct EarlierEntry<'a> {
    pub(crate) scope: &'a [ScopeLine],
    /// Its log time, if that is still known and it has the same reference.
    pub(crate) entered_at: Option<Timestamp>,
    /// Whether an approver has released it, or still may.
    pub(crate) may_open: bool,
}

/// The requests of one jurisdiction whose content this approver has fetched and read.
#[derive(Clone, Debug, Default)]
pub struct EarlierRequests {
    requests: BTreeMap<RequestId, EarlierRequest>,
    /// The known requests that are searches.
    searches: Arc<BTreeSet<RequestId>>,
    /// The requests that a vault has deleted, and was allowed to delete.
    forgotten: BTreeSet<RequestId>,
    /// The number of ended requests that the follower had dropped at the last call of
    /// [`Self::forget_ended`].
    ended_count: usize,
    /// The ids of the retractions whose signatures the approver has verified.
    retractions: BTreeSet<Digest>,
    /// The ids of the retractions for whose undoing it has verified the signatures.
    undoings: BTreeSet<Digest>,
}

/// The authority behind a request, with the data needed to check its daily budgets.
///
/// This includes its recent requests without an order. Those cannot be counted from the audit log,
/// because only orders have a logged ticket that names the authority.
#[derive(Clone, Debug)]
pub struct Asker {
    /// The requesting authority.
    pub(crate) authority: Name,
    /// The number of distinct subjects that the request asks about.
    pub(crate) subjects: u32,
    /// Other requests without an order that the approver released recently, each with its number of
    /// subjects. These are the same authority's requests, and any that no vault has shown, because
    /// their authority is unknown.
    pub(crate) others: Vec<(DailyRelease, u64)>,
    /// The number of subjects in each of this authority's requests without an order, if the
    /// approver has sent its release leaf to the vaults but not yet read it back from the log.
    pub(crate) posted: Vec<u64>,
    /// Whether the request is a search.
    pub(crate) is_search: bool,
    /// All searches that the approver has read, from any authority. Their selections do not count
    /// as released records.
    pub(crate) searches: Arc<BTreeSet<RequestId>>,
}

impl Asker {
    /// Returns how many records count against the budget if the request selects `selected` entries.
    /// A search opens no records, so it returns 0. A search still counts as an order, with its
    /// numbers and addresses as subjects.
    pub(crate) fn budgeted_records(&self, selected: u32) -> u32 {
        if self.is_search { 0 } else { selected }
    }
}

/// A vault sent a different request than the approver asked for. That vault is at fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("asked for request {asked}, but the vault showed {shown}")]
pub struct OtherRequestError {
    /// The id that the approver asked for.
    pub asked: RequestId,
    /// The id of the request that the vault sent.
    pub shown: RequestId,
}

impl EarlierRequests {
    /// Stores a request that was fetched from a vault by its id.
    ///
    /// # Errors
    /// Returns [`OtherRequestError`] if `request` does not have the id `asked_id`.
    pub fn add_fetched(
        &mut self,
        asked_id: RequestId,
        request: &DisclosureRequest,
    ) -> Result<(), OtherRequestError> {
        let received_id = request.id();
        if received_id != asked_id {
            return Err(OtherRequestError {
                asked: asked_id,
                shown: received_id,
            });
        }

        self.add(request);
        Ok(())
    }

    /// Stores a request that the approver already has.
    pub fn add(&mut self, request: &DisclosureRequest) {
        let earlier = EarlierRequest {
            forum: request.forum,
            authority: request.authority.clone(),
            reference: request.reference.clone(),
            generation: request.generation,
            scope: request.scope.clone(),
            subjects: count_subjects(request),
            documents: request.documents,
            not_after: request.not_after,
            deleted_at: request.kept_until().plus(CASES_KEPT),
            last_address_end: request
                .last_address_lines()
                .map(|line| line.to.start())
                .max(),
            is_said_to_have_ended: false,
        };

        let id = request.id();
        if request.purpose == Purpose::Search && !self.is_search(id) {
            Arc::make_mut(&mut self.searches).insert(id);
        }

        self.requests.insert(id, earlier);
    }

    /// Notes the state in which a vault has shown a request that has been read.
    ///
    /// # Security
    /// The log does not say when a request ends as `no-data`. The vault's word counts only if the
    /// log shows that the request selected no records, so a lie cannot have any records released
    /// twice.
    pub fn note_state(&mut self, request: RequestId, state: RequestState) {
        if let Some(earlier) = self.requests.get_mut(&request) {
            earlier.is_said_to_have_ended = state.is_end();
        }
    }

    /// Returns the requests to fetch before the order of `request`, which was logged at `place`, is
    /// checked. These are the unread ones, and those of its case that selected no records and may
    /// have ended since they were read.
    pub fn to_fetch(
        &self,
        follower: &LogFollower,
        place: LeafPlace,
        request: &DisclosureRequest,
    ) -> Vec<RequestId> {
        let may_have_ended = |earlier: &EarlierRequest| {
            !earlier.is_said_to_have_ended
                && follower.log_time() < earlier.not_after
                && earlier.authority == request.authority
                && is_same_reference(&earlier.reference, &request.reference)
        };
        requests_logged_before(follower, place)
            .filter(|(_, history)| history.is_some_and(RequestHistory::has_selected_nothing))
            .map(|(id, _)| id)
            .filter(|id| self.requests.get(id).is_some_and(may_have_ended))
            .chain(self.unread(follower, place))
            .collect()
    }

    /// Drops the requests that the follower has dropped because they ended long ago, as a restart
    /// would. Answered requests become unread again, because vaults may still have them. The call
    /// does no work unless the follower has dropped more requests since the last call.
    pub fn forget_ended(&mut self, follower: &LogFollower) {
        let ended = follower.ended();
        if ended.len() <= self.ended_count {
            return;
        }
        self.ended_count = ended.len();
        self.requests.retain(|id, _| !ended.has(*id));
        Arc::make_mut(&mut self.searches).retain(|id| !ended.has(*id));
    }

    /// Returns whether a request has been read and is a search.
    pub(crate) fn is_search(&self, request: RequestId) -> bool {
        self.searches.contains(&request)
    }

    /// Returns the state that issued a request that has been read.
    pub(crate) fn forum(&self, request: RequestId) -> Option<Jurisdiction> {
        Some(self.requests.get(&request)?.forum)
    }

    /// Returns the subjects of a request that has been read, and that the vaults still keep at
    /// `at`. They include the numbers and addresses of its case's earlier searches, by which its
    /// accounts were found.
    pub(crate) fn kept_subjects(
        &self,
        follower: &LogFollower,
        id: RequestId,
        at: Timestamp,
    ) -> BTreeSet<SubjectPseudonym> {
        let leaf_index = |id: RequestId| Some(follower.facts().request(id)?.logged()?.index);
        let Some(own) = self.requests.get(&id).filter(|own| at < own.deleted_at) else {
            return BTreeSet::new();
        };

        let searches = self
            .searches
            .iter()
            .filter(|search| !self.is_search(id) && leaf_index(**search) < leaf_index(id))
            .filter_map(|search| self.requests.get(search))
            .filter(|search| {
                at < search.deleted_at
                    && search.authority == own.authority
                    && is_same_reference(&search.reference, &own.reference)
            });

        searches
            .chain([own])
            .flat_map(|request| &request.scope)
            .map(|line| line.subject)
            .collect()
    }

    /// Records that a vault does not have a request, and returns whether the vault was allowed to
    /// delete it. If it was not, the vault is withholding the request, which stays unread.
    pub fn note_missing(&mut self, follower: &LogFollower, request: RequestId) -> bool {
        let may_be_forgotten = may_be_forgotten(follower, request);
        if may_be_forgotten {
            self.forgotten.insert(request);
        }
        may_be_forgotten
    }

    /// Returns whether a request has been read and has expired, by `now` or by log time.
    pub fn has_lapsed(&self, request: RequestId, follower: &LogFollower, now: Timestamp) -> bool {
        let earlier = self.requests.get(&request);
        earlier.is_some_and(|earlier| earlier.not_after <= now.max(follower.log_time()))
    }

    /// Returns the unread requests without an order that the approver released on the days whose
    /// budgets apply to `request`. They must be read because daily budgets count them by authority.
    pub fn unread_releases(
        &self,
        follower: &LogFollower,
        seat: Seat,
        request: RequestId,
    ) -> Vec<RequestId> {
        let first = first_day(follower, seat, request);
        // A request that was released again appears on both days.
        follower
            .facts()
            .daily_releases()
            .first_releases_since(seat, first)
            .map(|release| release.request)
            .filter(|id| !self.requests.contains_key(id) && !has_order(follower, *id))
            .collect::<BTreeSet<_>>()
            .into_iter()
            .collect()
    }

    /// Returns the authority behind a request, with its recent releases that this approver knows
    /// of.
    pub(crate) fn asking_authority(
        &self,
        follower: &LogFollower,
        seat: Seat,
        request: &DisclosureRequest,
    ) -> Asker {
        let own_id = request.id();
        let first = first_day(follower, seat, own_id);
        let of_authority = |release: &DailyRelease| match self.requests.get(&release.request) {
            None => Some((*release, 1)),
            Some(earlier) if earlier.authority == request.authority => {
                Some((*release, u64::from(earlier.subjects)))
            }
            Some(_) => None,
        };

        let others = follower
            .facts()
            .daily_releases()
            .first_releases_since(seat, first)
            .filter(|release| release.request != own_id)
            .filter_map(of_authority)
            .filter(|(release, _)| !has_order(follower, release.request))
            .collect();

        Asker {
            authority: request.authority.clone(),
            subjects: count_subjects(request),
            others,
            posted: Vec::new(),
            is_search: request.purpose == Purpose::Search,
            searches: self.searches.clone(),
        }
    }

    /// Counts the distinct orders in `orders`, other than the order of the request `request`.
    ///
    /// An order that was entered or signed twice counts once. A corrected order does not count in
    /// addition to its next generation, provided that it was recalled before any release.
    ///
    /// # Security
    /// Two orders count as one only if all requests entered for them are the same. Otherwise a
    /// clerk could enter a part that many orders share, in addition to each order's own part, and
    /// make them all count as one.
    pub(crate) fn count_claims(
        &self,
        follower: &LogFollower,
        orders: &[(Digest, RequestId)],
        request: &DisclosureRequest,
    ) -> u32 {
        let mut latest = BTreeMap::from([(request.reference.as_str(), request.generation)]);
        for earlier in orders.iter().filter_map(|(_, id)| self.requests.get(id)) {
            let generation = latest.entry(earlier.reference.as_str()).or_default();
            *generation = earlier.generation.max(*generation);
        }

        let is_replaced = |id: &RequestId| {
            let has_later = |earlier: &EarlierRequest| {
                latest
                    .get(earlier.reference.as_str())
                    .is_some_and(|latest| earlier.generation < *latest)
            };

            let is_over = |history: &RequestHistory| {
                history.recall().is_some() && !history.has_released_records()
            };
            self.requests.get(id).is_some_and(has_later)
                && follower.facts().request(*id).is_some_and(is_over)
        };

        let mut claims = BTreeMap::<&Digest, BTreeSet<Result<_, &Digest>>>::new();
        for (order, id) in orders.iter().filter(|(_, id)| !is_replaced(id)) {
            let claim = self
                .requests
                .get(id)
                .map(|earlier| (earlier.reference.as_str(), earlier.scope.as_slice()));

            // An unread request could ask for anything, so its order counts separately.
            claims.entry(order).or_default().insert(claim.ok_or(order));
        }

        let own_claims =
            BTreeSet::from([Ok((request.reference.as_str(), request.scope.as_slice()))]);
        claims
            .into_values()
            .filter(|claims| *claims != own_claims)
            .collect::<BTreeSet<_>>()
            .len() as u32
    }

    /// Returns the requests logged before `place`, and the later ones whose order has ended,
    /// that the approver has not read. Those that the vaults were allowed to delete are left out.
    pub fn unread(&self, follower: &LogFollower, place: LeafPlace) -> Vec<RequestId> {
        let is_unread =
            |id: &RequestId| !self.requests.contains_key(id) && !self.forgotten.contains(id);
        requests_logged_before(follower, place)
            .map(|(id, _)| id)
            .chain(ended_after(follower, place))
            .filter(is_unread)
            .collect()
    }

    /// Returns the requests for the last address that were logged before `place` for the same order
    /// as `request`, or for a version that it corrects. Returns `None` while any earlier request is
    /// unread.
    ///
    /// # Security
    /// An order's digest changes whenever a clerk types it again, so it cannot identify the order.
    /// Within a case, an order is new only if it was issued after the earlier request's entry, and
    /// is no later generation.
    pub(crate) fn entries_of_order(
        &self,
        follower: &LogFollower,
        place: LeafPlace,
        request: &DisclosureRequest,
        issued_at: Timestamp,
    ) -> Option<Vec<EarlierEntry<'_>>> {
        let mut entries = Vec::new();
        for (id, history) in requests_logged_before(follower, place) {
            let earlier = match self.requests.get(&id) {
                None if self.forgotten.contains(&id) => continue,
                earlier => earlier?,
            };

            let Some(end) = earlier.last_address_end else {
                continue;
            };

            let logged = history.and_then(RequestHistory::logged);
            let entered_at = logged.map(|logged| logged.logged_at);
            let recall = history.and_then(RequestHistory::recall);

            let is_repeated = issued_at <= entered_at.unwrap_or(end);
            let is_corrected = earlier.generation < request.generation;
            if !earlier.may_be_of_case(request) || !(is_repeated || is_corrected) {
                continue;
            }

            let may_open = |history: &RequestHistory| {
                let is_over = recall.is_some()
                    || history.refusal().is_some()
                    || earlier.not_after <= follower.log_time()
                    || history.selections().iter().all(|(list, _)| list.count == 0);
                !is_over || history.has_released_records()
            };

            entries.push(EarlierEntry {
                scope: &earlier.scope,
                entered_at: if is_repeated { entered_at } else { None },
                may_open: history.is_none_or(may_open),
            });
        }

        Some(entries)
    }

    /// Returns the requests logged before `place` that share a case, a subject or documents with
    /// `request`. Returns `None` while any earlier request is unread, because the check is then
    /// incomplete.
    ///
    /// Two kinds of request are left out because they are really the same matter. One is an earlier
    /// generation of this case, or the same order before its officer signed it, if it was neither
    /// answered nor refused. The other is the search that found this request's subjects. Any
    /// request counts if its ending concerns `request`, even one that was logged later.
    pub(crate) fn related_earlier_requests(
        &self,
        follower: &LogFollower,
        place: LeafPlace,
        request: &DisclosureRequest,
        endings: &Endings,
    ) -> Option<Vec<EarlierFact>> {
        let subjects: BTreeSet<SubjectPseudonym> =
            request.scope.iter().map(|line| line.subject).collect();
        let mut related = Vec::new();
        for (id, history) in requests_logged_before(follower, place) {
            let earlier = match self.requests.get(&id) {
                None if self.forgotten.contains(&id) => continue,
                earlier => earlier?,
            };

            let same_case =
                earlier.authority == request.authority && earlier.reference == request.reference;
            let is_related = same_case
                || earlier.documents == request.documents
                || earlier
                    .scope
                    .iter()
                    .any(|line| subjects.contains(&line.subject));

            let is_own_search =
                same_case && self.is_search(id) && request.purpose != Purpose::Search;
            let is_undecided = history.is_some_and(|history| {
                !history.has_released_records() && history.refusal().is_none()
            });
            let is_same_matter =
                is_own_search || (is_undecided && replaces_earlier(follower, request, id, earlier));

            let ending = endings.through(id);
            if ending.is_some() || (is_related && !is_same_matter) {
                let may_be_repeated = self.retraction_between(follower, id, place).is_some();
                let is_same_order = has_same_order(follower, id, request.id());
                related.push(EarlierFact {
                    answered: !may_be_repeated
                        && !endings.has_ended(id)
                        && earlier.is_open_or_answered(follower, history, is_same_order),
                    may_be_repeated,
                    ending,
                    ..earlier.fact()
                });
            }
        }

        for id in ended_after(follower, place) {
            let later = match self.requests.get(&id) {
                None if self.forgotten.contains(&id) => continue,
                later => later?,
            };
            if let ending @ Some(_) = endings.through(id) {
                related.push(EarlierFact {
                    ending,
                    ..later.fact()
                });
            }
        }

        related.extend(endings.of_whole_orders().map(|ending| EarlierFact {
            authority: request.authority.clone(),
            reference: request.reference.clone(),
            scope: Vec::new(),
            documents: request.documents,
            answered: false,
            is_for_last_address: false,
            may_be_repeated: false,
            ending: Some(ending),
        }));

        Some(related)
    }
}

impl EarlierRequest {
    /// Returns whether `request` has the same authority and case.
    fn may_be_of_case(&self, request: &DisclosureRequest) -> bool {
        self.has_case(&request.authority, &request.reference)
    }

    /// Returns whether the request has this authority and reference. A clerk can also leave out a
    /// separator, as in "1JS 47-26" for "1 Js 47/26".
    fn has_case(&self, authority: &Name, reference: &str) -> bool {
        self.authority == *authority && searchable(&self.reference) == searchable(reference)
    }

    /// Returns whether the authority has this request's records, or may still get them. A request
    /// that was answered long ago has no `history`.
    ///
    /// A correction can recall a request after its delivery. Only the very same order then counts
    /// as answered, and the reviewers judge the corrected one.
    fn is_open_or_answered(
        &self,
        follower: &LogFollower,
        history: Option<&RequestHistory>,
        is_same_order: bool,
    ) -> bool {
        let Some(history) = history else {
            return true;
        };
        if history.recall().is_some() || history.refusal().is_some() {
            return is_same_order && history.delivery().is_some();
        }

        // While a request is open, a refusal of its repetition must not show whether it has
        // records.
        let is_denied = self.is_said_to_have_ended && history.has_selected_nothing();
        let is_open = !is_denied && follower.log_time() < self.not_after;
        is_open || history.has_released_records()
    }

    /// Describes the request for rule R20, as one that is neither answered nor ended.
    fn fact(&self) -> EarlierFact {
        EarlierFact {
            authority: self.authority.clone(),
            reference: self.reference.clone(),
            scope: self.scope.clone(),
            documents: self.documents,
            answered: false,
            is_for_last_address: self.last_address_end.is_some(),
            may_be_repeated: false,
            ending: None,
        }
    }
}

/// Returns the first day whose budget can apply to a request. This is the current day in log time,
/// or the day of the approver's release leaf if it has one.
fn first_day(follower: &LogFollower, seat: Seat, request: RequestId) -> u64 {
    follower
        .facts()
        .request(request)
        .into_iter()
        .flat_map(|history| history.releases_of(seat))
        .map(|release| utc_day(release.place.logged_at))
        .fold(utc_day(follower.log_time()), u64::min)
}

/// Returns the number of a request's subjects, which is at most 256.
fn count_subjects(request: &DisclosureRequest) -> u32 {
    u32::try_from(request.subject_count()).unwrap_or(u32::MAX)
}

/// Returns whether the audit log has an order's ticket for the request.
fn has_order(follower: &LogFollower, request: RequestId) -> bool {
    let case = follower.order_history().case(request);
    case.is_some_and(|case| case.order().is_some())
}

/// Returns whether the tickets of two requests have the same order.
fn has_same_order(follower: &LogFollower, first: RequestId, second: RequestId) -> bool {
    let digest = |request| {
        let (order, _) = follower.order_history().case(request)?.order()?;
        Some(order.ticket.order)
    };
    digest(first).is_some() && digest(first) == digest(second)
}

/// Returns whether `request` replaces an earlier request, either as its later generation or by
/// adding the signed order that it lacked.
///
/// # Security
/// The earlier request must be impossible to release. An earlier generation is recalled when the
/// next one is entered. A request without an order is not recalled, but wherever this check
/// matters, every rule about orders refuses it. Neither holds for a request from another issuing
/// state: no vault recalls it, and that state's policy may not require an order.
fn replaces_earlier(
    follower: &LogFollower,
    request: &DisclosureRequest,
    id: RequestId,
    earlier: &EarlierRequest,
) -> bool {
    let is_later_generation =
        earlier.reference == request.reference && earlier.generation < request.generation;
    let is_now_signed = || {
        is_same_reference(&earlier.reference, &request.reference)
            && !has_order(follower, id)
            && has_order(follower, request.id())
    };
    (earlier.forum, &earlier.authority) == (request.forum, &request.authority)
        && (is_later_generation || is_now_signed())
}

/// Returns whether, by log time, a vault may have deleted a request. Vaults keep a request for
/// [`CASES_KEPT`] after its end, and it cannot have ended before it or its last release was logged.
fn may_be_forgotten(follower: &LogFollower, request: RequestId) -> bool {
    let Some(history) = follower.facts().request(request) else {
        return follower.ended().has(request);
    };
    let released = history.releases().iter().map(|release| release.place);
    history
        .logged()
        .into_iter()
        .chain(released)
        .map(|place| place.logged_at)
        .max()
        .is_some_and(|last_open| last_open.plus(CASES_KEPT) <= follower.log_time())
}

/// Iterates over the requests logged before `place`, with their history. Requests that ended long
/// ago have no history left. They are included only if they were answered, because the vaults have
/// deleted the others.
pub(super) fn requests_logged_before(
    follower: &LogFollower,
    place: LeafPlace,
) -> impl Iterator<Item = (RequestId, Option<&RequestHistory>)> {
    follower
        .facts()
        .requests()
        .filter(move |(_, history)| {
            let logged = history.logged();
            logged.is_some_and(|logged| logged.index < place.index)
        })
        .map(|(id, history)| (*id, Some(history)))
        .chain(follower.ended().answered_requests().map(|id| (id, None)))
}

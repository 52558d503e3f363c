//! Earlier requests, as a member read them: where order shopping is looked for. The log has the id of
//! every request, hence a vault can neither leave one out nor show another one in its place; a member
//! that was not shown one has not looked. Only of what ended long ago a vault may say that it has forgotten it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_policy::case::EarlierFact;
use bailiwick_policy::is_same_reference;
use bailiwick_types::limits::CASES_KEPT;
use bailiwick_types::{Digest, Jurisdiction, Name, RequestId, SubjectPseudonym, Timestamp};

use crate::facts::{LeafPlace, RequestHistory, day_of};
use crate::follower::LogFollower;
use crate::follower::daily_releases::DailyRelease;
use crate::trust::Seat;

/// What is kept of a request that was read.
#[derive(Clone, Debug)]
struct Earlier {
    forum: Jurisdiction,
    authority: Name,
    reference: String,
    generation: u32,
    scope: Vec<ScopeLine>,
    /// How many distinct subjects the scope names.
    subjects: u32,
    documents: Digest,
    not_after: Timestamp,
}

/// The requests of one jurisdiction that this member has read.
#[derive(Clone, Debug, Default)]
pub struct EarlierRequests {
    known: BTreeMap<RequestId, Earlier>,
    /// Those of them that are searches.
    searches: Arc<BTreeSet<RequestId>>,
    /// Those that a vault no longer has, and need not have.
    forgotten: BTreeSet<RequestId>,
    /// How many requests the follower had forgotten at the last [`Self::forget_ended`].
    ended_count: usize,
}

/// Who asks by a request, and how often they did without an order: only orders have a ticket in the log.
#[derive(Clone, Debug)]
pub struct Asker {
    /// The authority.
    pub(crate) authority: Name,
    /// How many distinct subjects the request asks about.
    pub(crate) subjects: u32,
    /// Other requests without an order that the member has released lately, each with its subjects: those of the same
    /// authority, and those that no vault showed, since nobody can say whose they are.
    pub(crate) others: Vec<(DailyRelease, u64)>,
    /// The subjects of each of those whose leaf is posted and not folded yet.
    pub(crate) posted: Vec<u64>,
    /// Whether the request is a search.
    pub(crate) is_search: bool,
    /// Searches of anybody, as far as the member has read them. What they select is no record that is let out.
    pub(crate) searches: Arc<BTreeSet<RequestId>>,
}

impl Asker {
    /// How many records are let out by a release of the request that selects so much. By a search nothing can be opened: it
    /// counts as an order, with the numbers and addresses that it names as subjects.
    pub(crate) fn records(&self, selected: u32) -> u32 {
        if self.is_search { 0 } else { selected }
    }
}

/// What was sent is another request than the one asked for: whoever sent it is at fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("asked for request {asked}, but the vault showed {shown}")]
pub struct OtherRequestError {
    /// The id asked for.
    pub asked: RequestId,
    /// The id of what was sent.
    pub shown: RequestId,
}

impl EarlierRequests {
    /// Remembers a request that was asked for by its id.
    ///
    /// # Errors
    /// [`OtherRequestError`] when what was sent is not the request of that id.
    pub fn learn(
        &mut self,
        asked: RequestId,
        request: &DisclosureRequest,
    ) -> Result<(), OtherRequestError> {
        let shown = request.id();
        match shown == asked {
            true => self.note(request),
            false => return Err(OtherRequestError { asked, shown }),
        }
        Ok(())
    }

    /// Remembers a request that is at hand.
    pub fn note(&mut self, request: &DisclosureRequest) {
        let earlier = Earlier {
            forum: request.forum,
            authority: request.authority.clone(),
            reference: request.reference.clone(),
            generation: request.generation,
            scope: request.scope.clone(),
            subjects: subjects(&request.scope),
            documents: request.documents,
            not_after: request.not_after,
        };
        let id = request.id();
        if request.purpose == Purpose::Search && !self.is_search(id) {
            Arc::make_mut(&mut self.searches).insert(id);
        }
        self.known.insert(id, earlier);
    }

    /// Forgets what was read of the requests that the follower has forgotten, as a restart would. Those that were answered
    /// are unread again: vaults may still have them. Costs nothing until the follower forgets more.
    pub fn forget_ended(&mut self, follower: &LogFollower) {
        let ended = follower.ended();
        if ended.len() <= self.ended_count {
            return;
        }
        self.ended_count = ended.len();
        self.known.retain(|id, _| !ended.has(*id));
        Arc::make_mut(&mut self.searches).retain(|id| !ended.has(*id));
    }

    /// Whether a request is a search, as far as it was read.
    pub(crate) fn is_search(&self, request: RequestId) -> bool {
        self.searches.contains(&request)
    }

    /// Notes that a vault has no such request, and says whether it may have forgotten it. One that it must still have is
    /// withheld: it stays unread.
    pub fn note_missing(&mut self, follower: &LogFollower, request: RequestId) -> bool {
        let may_be_forgotten = may_be_forgotten(follower, request);
        if may_be_forgotten {
            self.forgotten.insert(request);
        }
        may_be_forgotten
    }

    /// Whether a request that was read has lapsed, by the own clock or the log's.
    pub fn has_lapsed(&self, request: RequestId, follower: &LogFollower, now: Timestamp) -> bool {
        let known = self.known.get(&request);
        known.is_some_and(|known| known.not_after <= now.max(follower.log_time()))
    }

    /// Requests without an order that the member has released on the days that may be looked at for a request, and has
    /// not read: a day's budget counts them by their authority.
    pub fn unread_releases(
        &self,
        follower: &LogFollower,
        seat: Seat,
        request: RequestId,
    ) -> Vec<RequestId> {
        let first = first_day(follower, seat, request);
        // One that was released again stands in both days.
        follower
            .facts()
            .daily_releases()
            .since(seat, first)
            .map(|release| release.request)
            .filter(|id| !self.known.contains_key(id) && !has_order(follower, *id))
            .collect::<BTreeSet<_>>()
            .into_iter()
            .collect()
    }

    /// Who asks by a request, as a member knows it.
    pub(crate) fn asker(
        &self,
        follower: &LogFollower,
        seat: Seat,
        request: &DisclosureRequest,
    ) -> Asker {
        let own = request.id();
        let first = first_day(follower, seat, own);
        let of_authority = |release: &DailyRelease| match self.known.get(&release.request) {
            None => Some((*release, 1)),
            Some(known) if known.authority == request.authority => {
                Some((*release, u64::from(known.subjects)))
            }
            Some(_) => None,
        };
        let others = follower
            .facts()
            .daily_releases()
            .since(seat, first)
            .filter(|release| release.request != own)
            .filter_map(of_authority)
            .filter(|(release, _)| !has_order(follower, release.request))
            .collect();
        Asker {
            authority: request.authority.clone(),
            subjects: subjects(&request.scope),
            others,
            posted: Vec::new(),
            is_search: request.purpose == Purpose::Search,
            searches: self.searches.clone(),
        }
    }

    /// How many claims the orders behind some requests are, beside that of another request. An order that was entered or signed
    /// twice is one. One that was corrected is none beside the next generation: once it was recalled, nothing of it is released.
    ///
    /// # Security
    /// Two orders are one only if all that was entered of them is the same. Else whoever enters a part that many orders have in
    /// common, beside what each of them is about, would have them count as one.
    pub(crate) fn count_claims(
        &self,
        follower: &LogFollower,
        orders: &[(Digest, RequestId)],
        own: &DisclosureRequest,
    ) -> u32 {
        let mut latest = BTreeMap::from([(own.reference.as_str(), own.generation)]);
        for one in orders.iter().filter_map(|(_, id)| self.known.get(id)) {
            let generation = latest.entry(one.reference.as_str()).or_default();
            *generation = one.generation.max(*generation);
        }
        let is_replaced = |id: &RequestId| {
            let has_later = |one: &Earlier| {
                latest
                    .get(one.reference.as_str())
                    .is_some_and(|latest| one.generation < *latest)
            };
            let is_over = |history: &RequestHistory| {
                history.recall().is_some() && history.releases().is_empty()
            };
            self.known.get(id).is_some_and(has_later)
                && follower.facts().request(*id).is_some_and(is_over)
        };
        let mut claims = BTreeMap::<&Digest, BTreeSet<Result<_, &Digest>>>::new();
        for (order, id) in orders.iter().filter(|(_, id)| !is_replaced(id)) {
            let claim = self
                .known
                .get(id)
                .map(|one| (one.reference.as_str(), one.scope.as_slice()));
            // What was not read may claim anything.
            claims.entry(order).or_default().insert(claim.ok_or(order));
        }
        let own_claims = BTreeSet::from([Ok((own.reference.as_str(), own.scope.as_slice()))]);
        claims
            .into_values()
            .filter(|claims| *claims != own_claims)
            .collect::<BTreeSet<_>>()
            .len() as u32
    }

    /// Requests logged before `place` that this member has not read, without those that are forgotten.
    pub fn unread(&self, follower: &LogFollower, place: LeafPlace) -> Vec<RequestId> {
        let is_unread =
            |id: &RequestId| !self.known.contains_key(id) && !self.forgotten.contains(id);
        logged_before(follower, place)
            .map(|(id, _)| id)
            .filter(is_unread)
            .collect()
    }

    /// Those logged before `place` that have to do with a request: the same case, subject or
    /// documents. `None` while one is unread: nobody has looked then.
    ///
    /// What was neither answered nor refused is this request, if it is an earlier generation of the same case, or the same
    /// order before its officer had signed it. Nor is the search another one by which its subjects were found.
    pub(crate) fn before(
        &self,
        follower: &LogFollower,
        place: LeafPlace,
        request: &DisclosureRequest,
    ) -> Option<Vec<EarlierFact>> {
        let subjects: BTreeSet<SubjectPseudonym> =
            request.scope.iter().map(|line| line.subject).collect();
        let mut related = Vec::new();
        for (id, history) in logged_before(follower, place) {
            let known = match self.known.get(&id) {
                None if self.forgotten.contains(&id) => continue,
                known => known?,
            };
            let released = history.is_none_or(|history| !history.releases().is_empty());
            let same_case =
                known.authority == request.authority && known.reference == request.reference;
            if same_case && self.is_search(id) && request.purpose != Purpose::Search {
                continue;
            }
            let refused = history.is_some_and(|history| history.refusal().is_some());
            if !released && !refused && takes_the_place_of(follower, request, (id, known)) {
                continue;
            }
            let same_subject = known
                .scope
                .iter()
                .any(|line| subjects.contains(&line.subject));
            if same_case || same_subject || known.documents == request.documents {
                let recalled = history.is_some_and(|history| history.recall().is_some());
                let over = refused || recalled || known.not_after <= follower.log_time();
                related.push(EarlierFact {
                    authority: known.authority.clone(),
                    reference: known.reference.clone(),
                    scope: known.scope.clone(),
                    documents: known.documents,
                    answered: released || !over,
                });
            }
        }
        Some(related)
    }
}

/// The first of the days whose budgets may be looked at for a request: the log's present one, or that of the own leaf
/// where it has one.
fn first_day(follower: &LogFollower, seat: Seat, request: RequestId) -> u64 {
    follower
        .facts()
        .request(request)
        .into_iter()
        .flat_map(|history| history.releases_of(seat))
        .map(|release| day_of(release.place.logged_at))
        .fold(day_of(follower.log_time()), u64::min)
}

/// How many distinct subjects a scope names, at most 256.
fn subjects(scope: &[ScopeLine]) -> u32 {
    let subjects: BTreeSet<SubjectPseudonym> = scope.iter().map(|line| line.subject).collect();
    u32::try_from(subjects.len()).unwrap_or(u32::MAX)
}

/// Whether a request came with an order, by the log.
fn has_order(follower: &LogFollower, request: RequestId) -> bool {
    let case = follower.order_history().case(request);
    case.is_some_and(|case| case.order().is_some())
}

/// Whether a request is a later generation of an earlier one, or has the signed order that the earlier one lacked.
///
/// # Security
/// An earlier generation is recalled when the next one is entered. A request without an order is not, but cannot be released
/// wherever this counts: every rule about orders refuses it. Neither holds for a request of another forum: no vault recalls it,
/// and that state's policy may ask for no order.
fn takes_the_place_of(
    follower: &LogFollower,
    request: &DisclosureRequest,
    (id, earlier): (RequestId, &Earlier),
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

/// Whether a vault may have forgotten a request, by log time. It keeps each for [`CASES_KEPT`] after its end, and a
/// request had not ended when it, or a release of it, was logged.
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

/// Requests logged before `place`, with what the follower knows of them. Of those that ended long ago it knows no more than
/// that, and they are here only if they were answered: vaults have none of the others.
fn logged_before(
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
        .chain(follower.ended().answered().map(|id| (id, None)))
}

//! Keeps the sessions of signed-in users and their unfinished input, in memory only. After a
//! restart users must sign in again, and unsigned checklist answers and cached order drafts are
//! lost.

use std::collections::{BTreeSet, HashMap, VecDeque};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use bailiwick_api::desk::OfRequest;
use bailiwick_envelope::{IdentityKey, sha256};
use bailiwick_locks::lock;
use bailiwick_types::{Digest, Name, RequestId, SubjectPseudonym};

use crate::pages::desk::OrderDraft;
use crate::tickets::secret;

/// The maximum number of browsers in which one person can be signed in. Another sign-in ends the
/// oldest.
const MAX_SESSIONS: usize = 4;
/// The maximum time for which a user stays signed in, even while active. An untouched draft order
/// is kept for the same time.
pub(crate) const WORKDAY: Duration = Duration::from_hours(12);
/// The maximum number of cases per person for which checklist answers are kept. The least recently
/// updated are dropped first.
const MAX_ANSWER_DRAFTS: usize = 64;
/// The maximum number of order drafts per person. The least recently updated is dropped first.
const MAX_ORDER_DRAFTS: usize = 8;
const MINUTE: Duration = Duration::from_mins(1);

/// The kind of statement that a user has signed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SignedAction {
    /// A reviewer's decision.
    Decided,
    /// An objection whose written reason did not reach the rights panel.
    ObjectedWithoutReason,
    /// The taking back of an earlier decision.
    TakenBack,
    /// A panel member's vote to let a request go on.
    ClearedForPanel,
    /// A panel member's vote to refuse a request.
    RefusedForPanel,
    /// A statement of fact about a request.
    Stated,
    /// The user stated that a typed order matches its original.
    Transcribed,
    /// A statement of what an authority said in a call-back.
    CalledBack,
}

/// The case for which a user has just signed, before the next one opened.
pub(crate) struct PreviousCase {
    /// The heading of the confirmation, and the sentence that leads to the link.
    pub(crate) texts: [&'static str; 2],
    pub(crate) link: String,
    /// The case's authority and reference.
    pub(crate) title: String,
}

/// A case as a reviewer saw it when they prepared a decision.
#[derive(Clone)]
pub(crate) struct Review {
    pub(crate) request_ref: OfRequest,
    /// The digest of the order's text and files.
    pub(crate) order: Digest,
    /// The keys of the questions about the order and the person's rights.
    pub(crate) questions: BTreeSet<String>,
    /// Those of them that do not come from a rule, and so are the same in every jurisdiction.
    pub(crate) common_questions: BTreeSet<String>,
    pub(crate) is_search: bool,
    pub(crate) subjects: BTreeSet<SubjectPseudonym>,
}

/// The session of a signed-in user in one browser.
pub(crate) struct Session {
    pub(crate) person: Name,
    /// The identity of the passkey that signed in. The session ends when that passkey is removed.
    pub(crate) passkey: IdentityKey,
    begun: Instant,
    seen: Mutex<Instant>,
    /// The request for which the user has just signed, and the kind of statement.
    done: Mutex<Option<(RequestId, SignedAction)>>,
    /// The request that opens after a decision, and the case that was decided.
    previous: Mutex<Option<(Option<RequestId>, PreviousCase)>>,
    drafts: Arc<Drafts>,
}

/// A user's unfinished input. It outlives the session, so it survives an idle timeout.
#[derive(Default)]
struct Drafts {
    /// The checklist answers for each request.
    answers: Mutex<VecDeque<(RequestId, String)>>,
    /// The salted text that was signed for each request. Later changes to the form do not touch it.
    signed: Mutex<VecDeque<(RequestId, String)>>,
    /// The texts of decisions that were taken back and then made again, the oldest first.
    superseded: Mutex<VecDeque<(RequestId, String)>>,
    /// The cases for which the user has prepared a decision.
    reviews: Mutex<VecDeque<(RequestId, Review)>>,
    /// The order drafts, each with the time of its last change. They contain personal data, so none
    /// is kept unchanged for longer than a [`WORKDAY`].
    orders: Mutex<VecDeque<(Digest, Instant, Arc<OrderDraft>)>>,
}

impl Session {
    /// Returns the saved checklist answers for a request, in the format of
    /// [`bailiwick_policy::checklist::text_of`], or an empty string if there are none.
    pub(crate) fn draft(&self, request: RequestId) -> String {
        value_for(&lock(&self.drafts.answers), request).unwrap_or_default()
    }

    /// Saves the checklist answers for a request, replacing any earlier ones.
    pub(crate) fn keep_draft(&self, request: RequestId, answers: String) {
        keep_value(&mut lock(&self.drafts.answers), request, answers);
    }

    /// Returns the checklist text that the user last signed for a request.
    pub(crate) fn signed_answers(&self, request: RequestId) -> Option<String> {
        value_for(&lock(&self.drafts.signed), request)
    }

    /// Saves the checklist text that the user has signed for a request. The text of an earlier
    /// decision stays among the [`Self::superseded_answers`].
    pub(crate) fn keep_signed(&self, request: RequestId, answers: String) {
        let mut signed = lock(&self.drafts.signed);
        if let Some(earlier) = value_for(&signed, request).filter(|earlier| *earlier != answers) {
            let mut superseded = lock(&self.drafts.superseded);
            superseded.push_back((request, earlier));
            if superseded.len() > MAX_ANSWER_DRAFTS {
                superseded.pop_front();
            }
        }
        keep_value(&mut signed, request, answers);
    }

    /// Forgets a checklist text whose decision has turned out to be rejected.
    pub(crate) fn forget_signed(&self, request: RequestId, answers: &str) {
        lock(&self.drafts.signed).retain(|(id, text)| *id != request || text != answers);
    }

    /// Returns the texts of the user's earlier decisions on a request, the oldest first.
    pub(crate) fn superseded_answers(&self, request: RequestId) -> Vec<String> {
        lock(&self.drafts.superseded)
            .iter()
            .filter(|(id, _)| *id == request)
            .map(|(_, answers)| answers.clone())
            .collect()
    }

    /// Returns the user's reviews of an order with their signed answers, in the order of signing.
    pub(crate) fn signed_reviews(&self, order: Digest) -> Vec<(Review, String)> {
        let reviews = lock(&self.drafts.reviews);
        lock(&self.drafts.signed)
            .iter()
            .filter_map(|(request, answers)| {
                Some((value_for(&reviews, *request)?, answers.clone()))
            })
            .filter(|(review, _)| review.order == order)
            .collect()
    }

    /// Records the case for which the user has prepared a decision.
    pub(crate) fn note_review(&self, review: Review) {
        keep_value(
            &mut lock(&self.drafts.reviews),
            review.request_ref.request,
            review,
        );
    }

    /// Returns the user's cached draft of an order, or `None` if it has expired or this user has
    /// not loaded it.
    pub(crate) fn order(&self, id: Digest) -> Option<Arc<OrderDraft>> {
        self.order_at(id, Instant::now())
    }

    fn order_at(&self, id: Digest, now: Instant) -> Option<Arc<OrderDraft>> {
        let mut orders = lock(&self.drafts.orders);
        orders.retain(|(_, since, _)| now.duration_since(*since) < WORKDAY);
        orders
            .iter()
            .find(|(order, ..)| *order == id)
            .map(|(_, _, order)| order.clone())
    }

    /// Caches the draft of an order, replacing any earlier version.
    pub(crate) fn keep_order(&self, id: Digest, draft: OrderDraft) {
        let mut orders = lock(&self.drafts.orders);
        orders.retain(|(order, ..)| *order != id);
        orders.push_back((id, Instant::now(), Arc::new(draft)));
        while orders.len() > MAX_ORDER_DRAFTS {
            orders.pop_front();
        }
    }

    /// Records that the user has signed a statement, so that the request's page shows a
    /// confirmation once.
    pub(crate) fn note_done(&self, request: RequestId, action: SignedAction) {
        *lock(&self.done) = Some((request, action));
    }

    /// Returns and clears the kind of statement that the user has just signed for `request`.
    pub(crate) fn just_done(&self, request: RequestId) -> Option<SignedAction> {
        lock(&self.done)
            .take_if(|(signed, _)| *signed == request)
            .map(|(_, action)| action)
    }

    /// Records the decided case, so that the page of the request `next` names it once.
    pub(crate) fn note_previous(&self, next: Option<RequestId>, previous: PreviousCase) {
        *lock(&self.previous) = Some((next, previous));
    }

    /// Returns and clears the case that the user decided just before `request` opened. `None`
    /// stands for an order that has no request yet.
    pub(crate) fn previous(&self, request: impl Into<Option<RequestId>>) -> Option<PreviousCase> {
        lock(&self.previous)
            .take_if(|(next, _)| *next == request.into())
            .map(|(_, previous)| previous)
    }

    fn has_ended(&self, idle: Duration, now: Instant) -> bool {
        now.duration_since(*lock(&self.seen)) >= idle || now.duration_since(self.begun) >= WORKDAY
    }
}

fn value_for<K: Copy + PartialEq, V: Clone>(values: &VecDeque<(K, V)>, wanted: K) -> Option<V> {
    values
        .iter()
        .find(|(key, _)| *key == wanted)
        .map(|(_, value)| value.clone())
}

fn keep_value<K: PartialEq, V>(values: &mut VecDeque<(K, V)>, key: K, value: V) {
    values.retain(|(other, _)| *other != key);
    values.push_back((key, value));
    while values.len() > MAX_ANSWER_DRAFTS {
        values.pop_front();
    }
}

/// The login sessions of all users who are signed in to a console.
pub(crate) struct Sessions {
    idle: Duration,
    /// The sessions, keyed by the hash of their cookie value, so that reading this memory does not
    /// allow signing in.
    open: Mutex<HashMap<Digest, Arc<Session>>>,
    drafts: Mutex<HashMap<Name, Arc<Drafts>>>,
}

impl Sessions {
    pub(crate) fn new(idle_minutes: u16) -> Self {
        Self {
            idle: MINUTE * u32::from(idle_minutes),
            open: Mutex::default(),
            drafts: Mutex::default(),
        }
    }

    /// Starts a login session, and returns the value for its cookie.
    pub(crate) fn begin(&self, person: Name, passkey: IdentityKey, now: Instant) -> String {
        let drafts = lock(&self.drafts)
            .entry(person.clone())
            .or_default()
            .clone();
        let mut open = lock(&self.open);
        open.retain(|_, session| !session.has_ended(self.idle, now));

        let mut of_person: Vec<(Instant, Digest)> = open
            .iter()
            .filter(|(_, session)| session.person == person)
            .map(|(token, session)| (session.begun, *token))
            .collect();
        of_person.sort_unstable();

        while of_person.len() >= MAX_SESSIONS {
            let (_, oldest) = of_person.remove(0);
            open.remove(&oldest);
        }

        let token = secret();
        let session = Session {
            person,
            passkey,
            begun: now,
            seen: Mutex::new(now),
            done: Mutex::default(),
            previous: Mutex::default(),
            drafts,
        };
        open.insert(sha256(token.as_bytes()), Arc::new(session));

        token
    }

    /// Returns the session for a cookie value, unless it has ended, and resets its idle timer.
    pub(crate) fn find(&self, token: &str, now: Instant) -> Option<Arc<Session>> {
        let token = sha256(token.as_bytes());
        let mut open = lock(&self.open);
        let session = open.get(&token)?.clone();
        if session.has_ended(self.idle, now) {
            open.remove(&token);
            return None;
        }
        *lock(&session.seen) = now;
        Some(session)
    }

    /// Drops all expired order drafts, including those of users who never return.
    pub(crate) fn forget_orders(&self, now: Instant) {
        for drafts in lock(&self.drafts).values() {
            lock(&drafts.orders).retain(|(_, since, _)| now.duration_since(*since) < WORKDAY);
        }
    }

    /// Ends a login session.
    pub(crate) fn end(&self, token: &str) {
        lock(&self.open).remove(&sha256(token.as_bytes()));
    }

    /// Ends all sessions of a person who may no longer sign in, and drops their drafts.
    pub(crate) fn end_all(&self, person: &Name) {
        lock(&self.open).retain(|_, session| session.person != *person);
        lock(&self.drafts).remove(person);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PASSKEY: IdentityKey = IdentityKey([1; 32]);

    fn name(text: &str) -> Name {
        text.parse().expect("a name")
    }

    #[test]
    fn a_session_ends_when_nobody_uses_it() {
        let sessions = Sessions::new(20);
        let begun = Instant::now();
        let at = |minutes: u32| begun + MINUTE * minutes;
        let token = sessions.begin(name("ada"), PASSKEY, begun);
        assert!(sessions.find(&token, at(19)).is_some());
        assert!(sessions.find(&token, at(38)).is_some(), "it was used");
        assert!(sessions.find(&token, at(58)).is_none());
        assert!(sessions.find(&token, at(38)).is_none(), "it has ended");

        let token = sessions.begin(name("ada"), PASSKEY, begun);
        let busy = (0..72).all(|time| sessions.find(&token, at(10 * time)).is_some());
        assert!(busy && sessions.find(&token, at(720)).is_none(), "a day");
    }

    #[test]
    fn a_session_ends_when_its_person_leaves() {
        let sessions = Sessions::new(20);
        let now = Instant::now();
        let [ada, ben] = ["ada", "ben"].map(|person| sessions.begin(name(person), PASSKEY, now));
        sessions.end_all(&name("ada"));
        assert!(sessions.find(&ada, now).is_none());
        assert!(sessions.find(&ben, now).is_some());
        sessions.end(&ben);
        assert!(sessions.find(&ben, now).is_none());
    }

    #[test]
    fn a_person_has_a_few_sessions() {
        let sessions = Sessions::new(20);
        let begun = Instant::now();
        let second = Duration::from_secs(1);
        let tokens: Vec<String> = (0..5)
            .map(|at| sessions.begin(name("ada"), PASSKEY, begun + second * at))
            .collect();
        let open = tokens
            .iter()
            .map(|token| sessions.find(token, begun + second * 5).is_some());
        assert!(open.eq([false, true, true, true, true]));
    }

    /// Fourteen answers take a while to type, so a reviewer who is signed out meanwhile must not
    /// lose them.
    #[test]
    fn answers_outlast_a_session() {
        let sessions = Sessions::new(20);
        let now = Instant::now();
        let begin = |person| {
            let token = sessions.begin(name(person), PASSKEY, now);
            sessions.find(&token, now).expect("it has begun")
        };

        let case = RequestId([1; 32]);
        begin("ada").keep_draft(case, "first".to_owned());
        begin("ada").keep_draft(case, "second".to_owned());
        assert_eq!(begin("ada").draft(case), "second");
        assert_eq!(begin("ben").draft(case), "", "they are hers");
        assert_eq!(begin("ada").draft(RequestId([2; 32])), "");

        for other in 10..10 + MAX_ANSWER_DRAFTS as u8 {
            begin("ada").keep_draft(RequestId([other; 32]), "other".to_owned());
        }

        assert_eq!(begin("ada").draft(case), "");
    }

    /// An order contains personal data, so it must not stay in memory indefinitely.
    #[test]
    fn an_order_is_its_clerks_and_forgotten_after_a_workday() {
        let sessions = Sessions::new(20);
        let now = Instant::now();
        let begin = |person| {
            let token = sessions.begin(name(person), PASSKEY, now);
            sessions.find(&token, now).expect("it has begun")
        };

        let orders: Vec<Digest> = (0..=MAX_ORDER_DRAFTS as u8)
            .map(|byte| Digest([byte; 32]))
            .collect();
        for order in &orders {
            begin("ada").keep_order(*order, OrderDraft::default());
        }

        let is_kept = |session: Arc<Session>, order| session.order(order).is_some();
        assert!(!is_kept(begin("ada"), orders[0]), "there were too many");
        assert!(is_kept(begin("ada"), orders[1]));
        assert!(!is_kept(begin("ben"), orders[1]), "it is hers");

        let later = Instant::now() + WORKDAY;
        sessions.forget_orders(later);
        let left = begin("ada");
        assert!(lock(&left.drafts.orders).is_empty(), "she never came back");

        left.keep_order(orders[1], OrderDraft::default());
        assert!(left.order_at(orders[1], later + WORKDAY).is_none());
    }

    #[test]
    fn a_decision_is_reported_once() {
        let sessions = Sessions::new(20);
        let now = Instant::now();
        let token = sessions.begin(name("ada"), PASSKEY, now);
        let session = sessions.find(&token, now).expect("it has begun");
        let [first, second] = [1, 2].map(|at| RequestId([at; 32]));
        session.note_done(first, SignedAction::Decided);
        assert_eq!(session.just_done(second), None);
        assert_eq!(session.just_done(first), Some(SignedAction::Decided));
        assert_eq!(session.just_done(first), None);
    }
}

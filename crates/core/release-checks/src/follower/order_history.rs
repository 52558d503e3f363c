//! Collects the audit log's entries about the orders behind requests: their tickets, caseworkers'
//! statements, the rights panel's decisions, orders' endings, and the latest register entry of each
//! authority.
//!
//! The entries are recorded as they were logged, without verification. [`crate::case`] decides
//! which of them count.

use std::collections::BTreeMap;
use std::sync::Arc;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::change::LoggedOrder;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::order_ending::OrderEnding;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_types::{Digest, Name, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::facts::LeafPlace;
use crate::follower::memoized::Memo;
use crate::follower::shared_map::{SharedMap, get_or_insert_with};

/// All logged entries about the order behind one request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseHistory {
    order: Option<(LoggedOrder, LeafPlace)>,
    statements: Vec<(CaseStatement, LeafPlace)>,
    panel: Vec<(PanelDecision, LeafPlace)>,
    /// A cache of whether the ticket's signature is valid.
    #[serde(skip)]
    is_signed: Memo<bool>,
}

impl CaseHistory {
    /// Returns the order's ticket and number of subjects, from the first leaf that logged them.
    pub fn order(&self) -> Option<(&LoggedOrder, LeafPlace)> {
        self.order.as_ref().map(|(order, place)| (order, *place))
    }

    /// Returns the order's id.
    pub(crate) fn order_id(&self) -> Option<Digest> {
        self.order().map(|(order, _)| order.ticket.order)
    }

    /// Returns the statements about the case in log order, unverified.
    pub fn statements(&self) -> &[(CaseStatement, LeafPlace)] {
        &self.statements
    }

    /// Returns the rights panel's decisions in log order, unverified.
    pub fn panel(&self) -> &[(PanelDecision, LeafPlace)] {
        &self.panel
    }

    /// Returns the order if its ticket is validly signed by the key `officer`.
    fn order_signed_by(&self, officer: &IdentityKey) -> Option<(&LoggedOrder, LeafPlace)> {
        let (order, place) = self.order()?;
        let signature = order.ticket.signature.as_ref()?;
        let verify = || order.ticket.verify().is_ok();
        let is_signed_by_officer =
            signature.key == *officer && *self.is_signed.0.get_or_init(verify);
        is_signed_by_officer.then_some((order, place))
    }
}

/// All logged entries about orders. Cloning takes constant time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderHistory {
    cases: SharedMap<RequestId, Arc<CaseHistory>>,
    /// The digest of each authority's latest logged register entry.
    authorities: Arc<BTreeMap<Name, Digest>>,
    /// The endings of whole orders and their revocations, in log order. They are never forgotten.
    /// Persisted separately: see [`OrderHistory::with_endings`].
    #[serde(skip)]
    endings: Arc<Vec<(OrderEnding, LeafPlace)>>,
    /// A cache of the latest ending's leaf index, which is read before each share is sent.
    #[serde(skip)]
    last_ending: Memo<Option<u64>>,
}

/// A snapshot of the logged state on which an approver's evaluation of a case depends. Comparing
/// two snapshots shows whether the evaluation is out of date.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CaseBasis {
    case: Option<Arc<CaseHistory>>,
    authorities: Arc<BTreeMap<Name, Digest>>,
    /// The number of logged second looks at the request's decisions.
    second_looks: usize,
    /// The leaf index of the latest ending of any order, because an ending that is stated
    /// about one request also stops others.
    last_ending: Option<u64>,
    /// The case's next deadline, if it has one.
    pub(crate) until: Option<Timestamp>,
}

impl CaseBasis {
    /// Returns whether the case's next deadline, if it has one, is still in the future.
    pub(crate) fn is_valid_at(&self, now: Timestamp) -> bool {
        self.until.is_none_or(|until| now < until)
    }
}

impl OrderHistory {
    /// Returns the logged entries about a request's order, if there are any.
    pub fn case(&self, request: RequestId) -> Option<&CaseHistory> {
        self.cases.get(&request).map(Arc::as_ref)
    }

    /// Returns the endings of whole orders and their revocations in log order, unverified.
    pub fn endings(&self) -> &[(OrderEnding, LeafPlace)] {
        &self.endings
    }

    /// Restores [`Self::endings`] after loading.
    #[must_use]
    pub fn with_endings(mut self, endings: Vec<(OrderEnding, LeafPlace)>) -> Self {
        self.endings = Arc::new(endings);
        self.last_ending = Memo::default();
        self
    }

    /// Iterates over the requests for the order with this id.
    pub(crate) fn requests_for(&self, order: Digest) -> impl Iterator<Item = RequestId> {
        self.cases
            .iter()
            .filter(move |(_, case)| case.order_id() == Some(order))
            .map(|(id, _)| *id)
    }

    /// Returns whether the log has this statement about an order already. Logging it again changes
    /// nothing, so that an old revocation cannot undo a later ending.
    pub(crate) fn has_ending(&self, ending: &OrderEnding) -> bool {
        let mut known = self.endings.iter();
        known.any(|(known, _)| known.statement.repeats(&ending.statement))
    }

    /// Iterates over the orders whose tickets are validly signed by an officer's key, ordered by
    /// request id.
    pub fn orders_of(
        &self,
        officer: &IdentityKey,
    ) -> impl Iterator<Item = (&LoggedOrder, LeafPlace)> {
        self.cases
            .iter()
            .filter_map(move |(_, case)| case.order_signed_by(officer))
    }

    /// Iterates over the requests that have a logged order, statement or panel decision, ordered by
    /// id.
    pub(crate) fn requests(&self) -> impl Iterator<Item = &RequestId> {
        self.cases.keys()
    }

    /// Returns the digest of an authority's latest logged register entry, or `None` if none was
    /// logged.
    pub fn authority(&self, name: &Name) -> Option<Digest> {
        self.authorities.get(name).copied()
    }

    /// Returns a snapshot of the state on which a request's evaluation depends, valid `until` its
    /// next deadline. See [`crate::LogFollower::case_basis`].
    pub(crate) fn case_basis(
        &self,
        request: RequestId,
        looks: usize,
        until: Option<Timestamp>,
    ) -> CaseBasis {
        CaseBasis {
            case: self.cases.get(&request).cloned(),
            authorities: self.authorities.clone(),
            second_looks: looks,
            last_ending: *self.last_ending.0.get_or_init(|| self.find_last_ending()),
            until,
        }
    }

    fn find_last_ending(&self) -> Option<u64> {
        self.cases
            .iter()
            .flat_map(|(_, case)| case.statements())
            .filter(|(statement, _)| statement.what.ends_order())
            .map(|(_, place)| place.index)
            .chain(self.endings.last().map(|(_, place)| place.index))
            .max()
    }

    /// Returns whether the log has no entries about orders or authorities.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns the state that carries over to the log that continues this one.
    ///
    /// It keeps each authority's latest entry, so that a suspended authority stays suspended, and
    /// the orders, so that no daily limit is reset, and their endings. These sort before all leaves
    /// of the new log. Other statements and panel decisions are dropped, because their requests have
    /// ended.
    pub(crate) fn for_continued_log(&self) -> Self {
        let orders = self.cases.iter().filter_map(|(id, history)| {
            let (order, mut place) = history.order.clone()?;
            place.index = 0;
            let carried_over = CaseHistory {
                order: Some((order, place)),
                ..CaseHistory::default()
            };
            Some((*id, Arc::new(carried_over)))
        });

        let endings = self
            .endings_about_requests()
            .chain(self.endings.iter().cloned())
            .map(|(ending, place)| (ending, LeafPlace { index: 0, ..place }));

        Self {
            cases: orders.collect(),
            authorities: self.authorities.clone(),
            endings: Arc::new(endings.collect()),
            last_ending: Memo::default(),
        }
    }

    /// Iterates over the endings that were stated about a request, as if they named its order. Their
    /// signatures no longer fit, but approvers verify only revocations.
    fn endings_about_requests(&self) -> impl Iterator<Item = (OrderEnding, LeafPlace)> {
        self.cases.iter().flat_map(|(_, case)| {
            case.statements
                .iter()
                .filter(|(statement, _)| statement.what.ends_order())
                .filter_map(|(statement, place)| {
                    let ending = OrderEnding {
                        statement: CaseStatement {
                            request: OrderEnding::subject(case.order_id()?),
                            ..statement.clone()
                        },
                        case: None,
                        clerk: None,
                    };
                    Some((ending, *place))
                })
        })
    }

    /// Forgets the order behind a request.
    pub(crate) fn forget_request(&mut self, request: RequestId) {
        self.cases.remove_mut(&request);
        self.last_ending = Memo::default();
    }

    /// Records a leaf if it is about an order or an authority.
    pub(crate) fn fold_leaf(&mut self, place: LeafPlace, content: &LeafContent) {
        match content {
            LeafContent::Order(order) => {
                let order = (LoggedOrder::clone(order), place);
                self.history_mut(order.0.request).order.get_or_insert(order);
            }
            LeafContent::Statement(statement) => {
                let statement = CaseStatement::clone(statement);
                let history = self.history_mut(statement.request);
                history.statements.push((statement, place));
                self.last_ending = Memo::default();
            }
            LeafContent::OrderEnding(ending) if !self.has_ending(ending) => {
                Arc::make_mut(&mut self.endings).push((OrderEnding::clone(ending), place));
                self.last_ending = Memo::default();
            }
            LeafContent::Panel(decision) => {
                let decision = PanelDecision::clone(decision);
                self.history_mut(decision.request)
                    .panel
                    .push((decision, place));
            }
            LeafContent::AuthorityChange(change) => {
                let name = change.authority.clone();
                let digest = change.digest;
                Arc::make_mut(&mut self.authorities).insert(name, digest);
            }
            _ => {}
        }
    }

    fn history_mut(&mut self, request: RequestId) -> &mut CaseHistory {
        Arc::make_mut(get_or_insert_with(&mut self.cases, request, Arc::default))
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::SigningKey;
    use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};

    use super::*;

    fn name(text: &str) -> Name {
        text.parse().expect("a name")
    }

    /// A ticket's signature is verified once, and the cached result does not apply to other keys.
    #[test]
    fn an_order_counts_for_the_key_that_signed_its_ticket() {
        let [own_key, other] = [1, 2].map(|number| SigningKey::from_bytes(&[number; 32]));
        let ticket = OrderTicket {
            forum: "FR".parse().expect("a state"),
            instrument: name("requisition"),
            authority: name("tribunal-paris"),
            officer: name("officer-martin"),
            order: Digest([1; 32]),
            priority: TicketPriority::Routine,
            signature: None,
        };
        let signed = ticket.clone().sign(&own_key, Timestamp::default());
        let mut forged = signed.clone();
        forged.officer = name("officer-roux");

        let mut order_history = OrderHistory::default();
        for (number, ticket) in (1..).zip([ticket, forged, signed]) {
            let place = LeafPlace {
                index: u64::from(number),
                logged_at: Timestamp::default(),
            };
            let order = LoggedOrder {
                request: RequestId([number; 32]),
                subjects: 1,
                ticket,
            };
            order_history.fold_leaf(place, &LeafContent::Order(Box::new(order)));
        }

        let orders = |order_history: &OrderHistory, key| {
            let key = IdentityKey::of(key);
            order_history
                .orders_of(&key)
                .map(|(_, place)| place.index)
                .collect::<Vec<_>>()
        };
        assert_eq!(orders(&order_history, &own_key), [3]);
        assert!(orders(&order_history, &other).is_empty());

        let (order, _) = order_history
            .history_mut(RequestId([3; 32]))
            .order
            .as_mut()
            .expect("an order");
        order.ticket.order = Digest([2; 32]);
        assert_eq!(orders(&order_history, &own_key), [3], "it is remembered");
    }
}

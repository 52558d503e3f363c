//! Finds the answers that an authority has received and that a retraction has put in doubt.
//!
//! An order can have a search and several requests, but its authority needs only one letter.

use bailiwick_api::cases::ReadHistory;
use bailiwick_client::intake::{list_requests, read_request};
use bailiwick_client::{CallFailure, Cluster, SendError, calls};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::loss::Loss;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::retraction::RetractionState;
use bailiwick_policy::is_same_reference;
use bailiwick_types::limits::CASES_KEPT;
use bailiwick_types::{Jurisdiction, RequestState, Timestamp};

use super::{AnswerFacts, Retractions, wrong_time};
use crate::losses::has_result;
use crate::same_case::may_share_order;

/// The answers of one jurisdiction that may be wrong.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct WrongAnswers {
    /// One request for each answer that was delivered.
    pub delivered: Vec<RequestView>,
    /// The released requests of other orders, whose delivery nobody has acknowledged. A recipient
    /// can have opened them all the same.
    pub unacknowledged: Vec<RequestView>,
}

/// A request, with the time at which its recipient acknowledged the delivery, if that is known.
struct Delivery {
    view: RequestView,
    at: Option<Timestamp>,
}

impl Delivery {
    /// Returns whether the authority may have the result. The vaults do not learn when a denial is
    /// sent, so each one counts.
    fn is_delivered(&self) -> bool {
        self.at.is_some() || (has_result(&self.view) && self.view.state != RequestState::Disclosed)
    }
}

fn is_search(view: &RequestView) -> bool {
    view.request.purpose == Purpose::Search
}

/// Returns whether one letter about an answer covers both of these requests.
pub fn is_same_answer(first: &RequestView, second: &RequestView) -> bool {
    let is_same_case = first.request.authority == second.request.authority
        && is_same_reference(&first.request.reference, &second.request.reference);
    let order = |view: &RequestView| view.case.as_ref().map(|case| case.ticket.order);

    // Up to 1.7.0, an unsigned order got another id in each search and jurisdiction.
    let is_same_order = (order(first).is_some() && order(first) == order(second))
        || is_search(first)
        || is_search(second)
        || first.request.jurisdiction != second.request.jurisdiction;

    is_same_case && may_share_order(first, second) && is_same_order
}

/// Returns the time from which the list of a retraction's answers is complete, if earlier answers
/// may be missing from it. `losses` are those of the jurisdiction's home group.
pub fn complete_from(
    state: &RetractionState,
    losses: &[Loss],
    now: Timestamp,
) -> Option<Timestamp> {
    // A restore under a new origin drops all earlier requests, and not only those of the lost time.
    let restored_at = losses.iter().map(|loss| loss.until.unwrap_or(now)).max();
    let from = restored_at.unwrap_or_default().max(now.minus(CASES_KEPT));

    (*wrong_time(state)?.start() < from).then_some(from)
}

impl Retractions {
    /// Finds a jurisdiction's answers that these retractions have put in doubt.
    ///
    /// # Errors
    /// [`CallFailure`] when the vaults do not answer.
    pub async fn wrong_answers(
        &self,
        cluster: &Cluster,
        jurisdiction: Jurisdiction,
    ) -> Result<WrongAnswers, CallFailure> {
        let mut views = read_all(cluster, jurisdiction).await?;
        let changed_at = self.changed_at();
        views.retain(|view| Some(view.logged_at) <= changed_at);

        // Only the orders that may be concerned are worth a call for each of their requests.
        let widest = AnswerFacts {
            sent_at: None,
            follows_search: true,
        };
        let concerned: Vec<&RequestView> = views
            .iter()
            .filter(|view| self.outdated_at(view, widest).is_some())
            .collect();

        let mut deliveries = Vec::new();
        for view in &views {
            let is_related =
                |other: &&RequestView| other.id == view.id || is_same_answer(other, view);
            if concerned.iter().any(is_related) {
                deliveries.push(Delivery {
                    at: delivered_at(cluster, view).await?,
                    view: view.clone(),
                });
            }
        }
        Ok(self.select_answers(deliveries))
    }

    /// Groups requests by their orders, and chooses the request that stands for each wrong answer.
    fn select_answers(&self, deliveries: Vec<Delivery>) -> WrongAnswers {
        let mut orders: Vec<Vec<Delivery>> = Vec::new();
        for delivery in deliveries {
            let is_sibling = |other: &Delivery| is_same_answer(&other.view, &delivery.view);
            match orders.iter().position(|order| order.iter().any(is_sibling)) {
                Some(index) => orders[index].push(delivery),
                None => orders.push(vec![delivery]),
            }
        }

        let mut answers = WrongAnswers::default();
        for order in &orders {
            let is_released = |request: &Delivery| !request.view.releases.is_empty();
            if let Some(view) = self.wrong_request(order, Delivery::is_delivered) {
                answers.delivered.push(view.clone());
            } else if let Some(view) = self.wrong_request(order, |request| {
                is_released(request) && !request.is_delivered()
            }) {
                answers.unacknowledged.push(view.clone());
            }
        }
        answers
    }

    /// Returns the last of an order's requests that `counts`, and whose result may be wrong.
    fn wrong_request<'a>(
        &self,
        order: &'a [Delivery],
        counts: impl Fn(&Delivery) -> bool,
    ) -> Option<&'a RequestView> {
        let (searches, requests): (Vec<&Delivery>, Vec<&Delivery>) =
            order.iter().partition(|request| is_search(&request.view));
        let is_outdated = |view: &RequestView, sent_at| {
            let answer = AnswerFacts {
                sent_at,
                follows_search: !searches.is_empty(),
            };
            self.outdated_at(view, answer).is_some()
        };
        let wrong_search = |read_by: Option<Timestamp>| {
            searches.iter().copied().rfind(|search| {
                has_result(&search.view) && is_outdated(&search.view, search.at.or(read_by))
            })
        };

        // A search is an answer by itself only if no request has followed it.
        if requests.is_empty() {
            return wrong_search(None).map(|search| &search.view);
        }

        let is_wrong = |request: &&Delivery| {
            counts(request)
                && (is_outdated(&request.view, request.at) || wrong_search(request.at).is_some())
        };
        let wrong = requests.iter().copied().rfind(is_wrong)?;
        Some(&wrong.view)
    }
}

async fn read_all(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
) -> Result<Vec<RequestView>, CallFailure> {
    let mut views = Vec::new();
    let mut after = None;
    loop {
        let page = list_requests(cluster, jurisdiction, after, 1000, false).await?;
        for summary in &page.requests {
            views.push(read_request(cluster, jurisdiction, summary.id).await?);
        }

        after = page.requests.last().map(|last| last.id);
        if !page.more || after.is_none() {
            return Ok(views);
        }
    }
}

/// Reads when the recipient acknowledged a request's delivery. It had read the records by then.
async fn delivered_at(
    cluster: &Cluster,
    view: &RequestView,
) -> Result<Option<Timestamp>, CallFailure> {
    if view.releases.is_empty() {
        return Ok(None);
    }

    let ask = ReadHistory::new(view.request.jurisdiction, view.id);
    let leaves = match cluster.send(ask.shard, calls::READ_HISTORY, &ask).await {
        // A recipient may list requests, but may not read their histories. Without the time, the
        // list can only be longer.
        Err(SendError::Failed(CallFailure::NotAuthorised(_))) => Vec::new(),
        leaves => leaves?,
    };
    let delivery = leaves
        .iter()
        .find(|leaf| matches!(leaf.content, LeafContent::Delivery { .. }));
    Ok(delivery.map(|leaf| leaf.logged_at))
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{Category, RequestId, Role, Slot};

    use super::super::tests::{day, entered, retracted};
    use super::*;

    /// Returns a request for a phone number that was entered on one day, and perhaps delivered on
    /// another. The wrong numbers were stored on day 10.
    fn request(number: u8, reference: &str, entered_on: u64, on: Option<u64>) -> Delivery {
        let mut view = entered(entered_on, Category::Phone);
        view.id = RequestId([number; 32]);
        view.request.reference = reference.to_owned();
        view.releases = vec![(Role::Workflow, Slot::new(1).expect("a slot"), 0)];
        if on.is_none() {
            view.state = RequestState::Disclosed;
        }
        Delivery {
            view,
            at: on.map(day),
        }
    }

    fn search(number: u8, reference: &str, entered_on: u64) -> Delivery {
        let mut search = request(number, reference, entered_on, None);
        search.view.request.purpose = Purpose::Search;
        search
    }

    #[test]
    fn each_delivered_answer_that_may_be_wrong_is_listed_once() {
        let mut denial = request(10, "denied", 15, None);
        denial.view.state = RequestState::NoData;
        denial.view.releases.clear();
        let mut waiting = request(11, "in review", 15, None);
        waiting.view.state = RequestState::InReview;
        waiting.view.releases.clear();

        let answers = retracted(Category::Phone, &[]).select_answers(vec![
            search(1, "before the import", 5),
            request(2, "before the import", 5, Some(9)),
            request(3, "opened after the import", 5, Some(12)),
            search(4, "in three parts", 15),
            request(5, "in three parts", 15, Some(16)),
            request(6, "in three parts", 15, Some(16)),
            search(7, "withheld", 15),
            request(8, "withheld", 15, None),
            search(9, "nobody found", 15),
            denial,
            waiting,
        ]);

        let numbers =
            |views: &[RequestView]| -> Vec<u8> { views.iter().map(|view| view.id.0[0]).collect() };
        assert_eq!(numbers(&answers.delivered), [3, 6, 9, 10]);
        assert_eq!(numbers(&answers.unacknowledged), [8]);
    }

    #[test]
    fn the_list_says_from_when_it_is_complete_if_requests_may_be_gone() {
        let state = &retracted(Category::Phone, &[]).0[0];
        let restored = |on| vec![Loss::new(day(1), Some(day(on)))];

        for (losses, today, expected) in [
            (Vec::new(), 30, None),
            (Vec::new(), 410, None),
            (Vec::new(), 415, Some(15)),
            (restored(9), 30, None),
            (restored(12), 30, Some(12)),
            (restored(12), 420, Some(20)),
        ] {
            let found = complete_from(state, &losses, day(today));
            assert_eq!(found, expected.map(day), "{losses:?} on day {today}");
        }
    }
}

//! Adapts the request for an order that is entered again after its answer, a retraction or an
//! undoing. The approvers decide for themselves whether they accept the repetition (R20).

use bailiwick_client::intake::read_request;
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_envelope::sha256;
use bailiwick_policy::KeptMinutes;
use bailiwick_policy::order::OrderScope;
use bailiwick_threshold::{Identifier, PseudonymKey};
use bailiwick_types::{Category, Minute, RequestId, RequestState, SubjectPseudonym, Timestamp};

use crate::entered_before::requests_of_case;
use crate::entry::Entered;
use crate::losses::has_result;
use crate::retractions::Retractions;

/// Adapts `entered` if its case has requests about the same subjects, or searches for its numbers
/// and addresses, from before the latest retraction or undoing. Returns those of the former that
/// have a result, which must not stand in for it. `key` is the pseudonym key of the request's
/// jurisdiction.
///
/// An order without a period also keeps the minute of its open or answered requests.
pub(super) async fn adapt(
    cluster: &Cluster,
    entered: &mut Entered,
    key: &PseudonymKey,
) -> Result<Vec<RequestId>, CallFailure> {
    let request = &entered.request;
    let jurisdiction = request.jurisdiction;
    let subjects = request.scope.iter().map(|line| line.subject).collect();
    let mut found = requests_of_case(cluster, request, subjects).await?;
    let identifiers = searched_identifiers(entered, key);
    if !identifiers.is_empty() {
        found.extend(requests_of_case(cluster, request, identifiers).await?);
    }
    if found.is_empty() {
        return Ok(Vec::new());
    }

    let changed_at = Retractions::read(cluster, jurisdiction).await?.changed_at();
    let is_current = entered
        .ordered
        .as_ref()
        .is_some_and(|scope| scope.is_current);
    if changed_at.is_none() && !is_current {
        return Ok(Vec::new());
    }

    let mut views = Vec::new();
    for summary in found {
        views.push(read_request(cluster, jurisdiction, summary.id).await?);
    }

    Ok(adapt_to(entered, views, changed_at, key))
}

/// Returns whether an adapted request for the current number asks for a minute before one of the
/// people whom its search has found got the order's number. They had another one then.
///
/// [`super::keep_to_first_search`] has left such people out, unless the first minute is
/// that of the person's own request.
pub(super) fn has_later_holder(entered: &Entered, now: Timestamp) -> bool {
    let (Some(ordered), Some(found)) = (&entered.ordered, &entered.found) else {
        return false;
    };
    let last_link = found
        .records
        .iter()
        .filter(|(_, record)| record.label.category == Category::Phone)
        .map(|(_, record)| record.label.minute)
        .max();

    // A request for the present minute is no repetition, and an edge's clock may be ahead.
    ordered.is_current
        && entered.request.scope.iter().any(|line| {
            line.categories == [Category::Phone]
                && line.to < now.minute()
                && Some(line.to) <= last_link
        })
}

/// Does the work of [`adapt`], once the `views` of the case's requests are known.
fn adapt_to(
    entered: &mut Entered,
    mut views: Vec<RequestView>,
    changed_at: Option<Timestamp>,
    key: &PseudonymKey,
) -> Vec<RequestId> {
    let subjects: Vec<SubjectPseudonym> = entered
        .request
        .scope
        .iter()
        .map(|line| line.subject)
        .collect();
    let is_outdated = |view: &RequestView| Some(view.logged_at) <= changed_at;
    views.sort_by_key(|view| view.logged_at);
    let (open, answered): (Vec<_>, Vec<_>) = views
        .iter()
        .filter(|view| binds(entered, view, is_outdated(view)))
        .partition(|view| view.releases.is_empty() && view.state.is_open());
    let [answered, open]: [Vec<&ScopeLine>; 2] = [answered, open].map(|views| {
        let scopes = views.into_iter().map(|view| &view.request.scope);
        scopes.flatten().collect()
    });
    let mut outdated = views.clone();
    outdated.retain(is_outdated);

    let identifiers = searched_identifiers(entered, key);
    let generation = entered.request.generation;
    let searched_minute = entered
        .ordered
        .as_ref()
        .and_then(|ordered| first_search_minute(ordered, &identifiers, generation, &outdated));
    let kept = KeptMinutes::new(&entered.request.scope, &answered, &open, searched_minute);

    outdated.retain(|view| asks_about(view, &subjects));
    let repeated: Vec<RequestId> = outdated
        .iter()
        .filter(|view| has_result(view))
        .map(|view| view.id)
        .collect();

    let request = &mut entered.request;
    let scope_before = request.scope.clone();
    for line in &mut request.scope {
        if line.categories == [Category::Phone]
            && let Some(minute) = kept.of(line.subject)
        {
            (line.from, line.to) = (minute, Minute(minute.0.saturating_add(1)));
        }
    }

    let follows_change = searched_minute.is_some() || !outdated.is_empty();
    let is_moved = kept.first().is_some() && (follows_change || request.scope != scope_before);
    if repeated.is_empty() && !is_moved {
        return repeated;
    }
    if let Some(minute) = kept.first() {
        entered.limits.add_number_at(minute.start());
    }

    // The desk derives the salt from its call, so the same call would otherwise give the same
    // request. A retry of the repetition still does.
    let changed_at = changed_at.unwrap_or_default();
    request.salt = sha256(&[&request.salt[..], &changed_at.0.to_be_bytes()].concat()).0;

    // The salt has lost its mark of the pseudonym keys, and an earlier minute can need fewer of
    // them.
    if request.purpose != Purpose::Search {
        let aliases = key.aliases_in(&request.scope);
        request
            .scope
            .retain(|line| !aliases.contains_key(&line.subject));
        key.cover(&mut request.scope, &mut request.salt);
    }

    repeated
}

/// Returns whether the earlier request `view` fixes the minute of an order without a period. It does
/// if it has the same order and is open or answered, or had a result before a retraction.
fn binds(entered: &Entered, view: &RequestView, is_outdated: bool) -> bool {
    let request = &entered.request;
    let is_search = [request.purpose, view.request.purpose].contains(&Purpose::Search);
    let Some(ordered) = entered
        .ordered
        .as_ref()
        .filter(|ordered| ordered.is_current && !is_search)
    else {
        return false;
    };

    let order = entered.ticket.as_ref().map(|ticket| ticket.order);
    let is_same_order =
        order.is_some() && view.case.as_ref().map(|case| case.ticket.order) == order;
    let may_answer = !view.releases.is_empty()
        || view.state == RequestState::NoData
        || (view.state.is_open() && request.generation <= view.request.generation);
    let had_result = is_outdated
        && is_answered(view, request.generation)
        && ordered.asks_for_present(&view.request.scope, view.logged_at);
    had_result || (is_same_order && may_answer)
}

/// Returns the minute of the first search of an order without a period, among the `earlier`
/// requests for one of its `identifiers`. It applies to people whom only the repeated search has
/// found. `generation` is the repetition's.
pub(super) fn first_search_minute(
    ordered: &OrderScope,
    identifiers: &[SubjectPseudonym],
    generation: u32,
    earlier: &[RequestView],
) -> Option<Minute> {
    earlier
        .iter()
        .filter(|view| view.request.purpose == Purpose::Search && is_answered(view, generation))
        .filter(|view| asks_about(view, identifiers))
        .filter(|view| (ordered.from..ordered.to).contains(&view.logged_at))
        .map(|view| view.logged_at.minute())
        .min()
}

/// Returns the pseudonyms of the numbers and addresses by which a request for the current phone
/// number has found its subjects. Other requests have none.
fn searched_identifiers(entered: &Entered, key: &PseudonymKey) -> Vec<SubjectPseudonym> {
    let is_current = entered
        .ordered
        .as_ref()
        .is_some_and(|scope| scope.is_current);
    let asks_for_number = entered
        .request
        .scope
        .iter()
        .any(|line| line.categories == [Category::Phone]);
    if !is_current || !asks_for_number || entered.request.purpose == Purpose::Search {
        return Vec::new();
    }

    entered
        .document
        .accounts
        .iter()
        .filter_map(|account| Identifier::parse(account))
        .flat_map(|identifier| identifier.forms())
        .map(|form| form.pseudonym(key))
        .collect()
}

fn asks_about(view: &RequestView, subjects: &[SubjectPseudonym]) -> bool {
    view.request
        .scope
        .iter()
        .any(|line| subjects.contains(&line.subject))
}

/// Returns whether an earlier request can fix the minute of a repetition with this `generation`.
/// The approvers count the same requests. A later generation recalls an open one.
fn is_answered(view: &RequestView, generation: u32) -> bool {
    let is_ended = view.refusal.is_some()
        || matches!(view.state, RequestState::Recalled | RequestState::Withdrawn)
        || (view.state.is_open() && view.request.generation < generation);
    !view.releases.is_empty() || (view.selection.count == 0 && !is_ended)
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::case::{Awaited, CaseView};
    use bailiwick_envelope::schedule::DAY;
    use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
    use bailiwick_policy::Policy;
    use bailiwick_testkit::parties::name;
    use bailiwick_testkit::requests::in_review;
    use bailiwick_types::{Digest, Role, Slot};

    use super::*;
    use crate::entry::Entry;
    use crate::entry::tests::{ORDER, POLICY, ask, entry};

    const CURRENT_NUMBER: &str =
        r#"{"subjects": ["ada"], "kinds": ["phone"], "purpose": "identify"}"#;

    fn key() -> PseudonymKey {
        PseudonymKey::new(1, [1; 32])
    }

    fn day(number: u32) -> Timestamp {
        let first = Timestamp::parse_rfc3339("2026-11-24T08:00:00Z").expect("an instant");
        first.plus(DAY * number)
    }

    /// Prepares an order for the current number, always with the same salts.
    fn entered_on(number: u32) -> Entered {
        let policy = Policy::parse(POLICY).expect("a policy");
        let key = key();
        let (head, _) = ORDER.split_once("\"scope\"").expect("a scope");
        let order = format!("{head}\"scope\": {CURRENT_NUMBER}}}");
        let entry = Entry {
            now: day(number),
            ..entry(&policy, &key)
        };
        entry.prepare(&ask(order, Vec::new())).expect("an order")
    }

    fn logged(entered: &Entered, on: u32, state: RequestState) -> RequestView {
        let mut view = in_review(entered.request.clone(), Awaited::Recipient);
        view.state = state;
        view.logged_at = day(on);
        view.selection.count = u32::from(state != RequestState::NoData);
        if state.is_disclosed() {
            view.releases = vec![(Role::Workflow, Slot::new(1).expect("a slot"), 1)];
        }
        view
    }

    #[test]
    fn a_repetition_is_a_new_request_for_the_first_minute() {
        for state in [RequestState::Delivered, RequestState::NoData] {
            let first = logged(&entered_on(0), 0, state);
            let mut again = entered_on(2);
            let repeated = adapt_to(&mut again, vec![first.clone()], Some(day(1)), &key());
            assert_eq!(repeated, [first.id]);
            assert_eq!(again.request.scope, first.request.scope);
            assert_ne!(again.request.id(), first.id);

            // A retry finds the repetition too, and must give the same request.
            let views = vec![first.clone(), logged(&again, 2, state)];
            let mut retry = entered_on(3);
            assert_eq!(
                adapt_to(&mut retry, views, Some(day(1)), &key()),
                [first.id]
            );
            assert_eq!(retry.request.id(), again.request.id());
        }
    }

    #[test]
    fn somebody_whom_only_the_repeated_search_finds_gets_the_first_searchs_minute() {
        const NUMBER: &str = "+33612345678";
        let search = |number: &str, state| {
            let mut search = entered_on(0);
            let identifier = Identifier::parse(number).expect("a number");
            search.request.purpose = Purpose::Search;
            search.request.scope[0].subject = identifier.pseudonym(&key());
            logged(&search, 0, state)
        };
        let first = search(NUMBER, RequestState::Disclosed);
        let own = logged(&entered_on(1), 1, RequestState::Delivered);

        for (row, views, issued_on, opened_on) in [
            ("released", vec![first.clone()], 0, 0),
            ("no data", vec![search(NUMBER, RequestState::NoData)], 0, 0),
            ("open", vec![search(NUMBER, RequestState::InReview)], 0, 3),
            (
                "another number",
                vec![search("+33698765432", RequestState::Disclosed)],
                0,
                3,
            ),
            ("a later order", vec![first.clone()], 1, 3),
            ("a request of its own", vec![first, own], 0, 1),
        ] {
            let mut again = entered_on(3);
            again.document.accounts = vec![NUMBER.to_owned()];
            again.ordered.as_mut().expect("a scope").from = day(issued_on);
            adapt_to(&mut again, views, Some(day(2)), &key());

            let expected = entered_on(opened_on).request.scope;
            assert_eq!(again.request.scope, expected, "{row}");
        }
    }

    #[test]
    fn an_open_request_stands_and_a_later_one_changes_nothing() {
        let open = logged(&entered_on(0), 0, RequestState::InReview);
        let mut again = entered_on(2);
        assert_eq!(
            adapt_to(&mut again, vec![open.clone()], Some(day(1)), &key()),
            []
        );
        assert_eq!(again.request, entered_on(2).request);

        let later = logged(&entered_on(2), 2, RequestState::Delivered);
        let mut again = entered_on(3);
        assert_eq!(adapt_to(&mut again, vec![later], Some(day(1)), &key()), []);
        assert_eq!(again.request, entered_on(3).request);
    }

    #[test]
    fn an_open_or_answered_order_keeps_its_minute_without_a_retraction() {
        let first = entered_on(0);
        let ticket = |order| OrderTicket {
            forum: first.request.forum,
            instrument: name("order"),
            authority: first.request.authority.clone(),
            officer: name("officer"),
            order: Digest([order; 32]),
            priority: TicketPriority::Routine,
            signature: None,
        };

        for (order, state, opened_on) in [
            (1, RequestState::Delivered, 0),
            (1, RequestState::InReview, 0),
            (1, RequestState::NoData, 0),
            (1, RequestState::Lapsed, 2),
            (1, RequestState::Withdrawn, 2),
            (2, RequestState::Delivered, 2),
        ] {
            let mut view = logged(&first, 0, state);
            view.case = Some(CaseView {
                ticket: ticket(order),
                terms: None,
                assessments: Vec::new(),
                statements: Vec::new(),
                panel: Vec::new(),
                decide_by: None,
            });

            let mut again = entered_on(2);
            again.ticket = Some(ticket(1));
            assert_eq!(adapt_to(&mut again, vec![view], None, &key()), []);
            let expected = entered_on(opened_on).request.scope;
            assert_eq!(again.request.scope, expected, "{state}");
        }
    }

    #[test]
    fn a_late_repetition_says_that_its_number_may_have_been_deleted() {
        let mut again = entered_on(0);
        again.limits.retention.clear();
        again.limits.add_number_at(day(0).minus(DAY * 4000));
        let kinds = Vec::from_iter(again.limits.retention.iter().map(|limit| limit.kind));
        assert_eq!(kinds, [Category::Phone]);
    }
}

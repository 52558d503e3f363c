//! Adapts the request for an order that is entered again after its answer, a retraction or an
//! undoing. The approvers decide for themselves whether they accept the repetition (R20).

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_client::intake::read_request;
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::sha256;
use bailiwick_policy::kept_minutes::{CaseEntry, KeptMinutes, Progress};
use bailiwick_threshold::{Identifier, PseudonymKey};
use bailiwick_types::{
    Category, Digest, Minute, RequestId, RequestState, SubjectPseudonym, Timestamp,
};

use crate::entered_before::requests_of_case;
use crate::entry::Entered;
use crate::losses::has_result;
use crate::retractions::Retractions;
use crate::same_case;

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
        found.extend(requests_of_case(cluster, request, Vec::from_iter(identifiers)).await?);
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

    // An entry about other people can be the one from which these subjects have their minute.
    if is_current {
        let of_case = same_case::requests_of_case(cluster, jurisdiction, request).await?;
        found.extend(of_case.requests);
    }

    let mut views = BTreeMap::new();
    for summary in found {
        if summary.forum == request.forum && !views.contains_key(&summary.id) {
            let view = read_request(cluster, jurisdiction, summary.id).await?;
            views.insert(summary.id, view);
        }
    }

    Ok(adapt_to(
        entered,
        views.into_values().collect(),
        changed_at,
        key,
    ))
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
    views.sort_by_key(|view| view.logged_at);
    let order = entered.ticket.as_ref().map(|ticket| ticket.order);
    let entries: Vec<CaseEntry<'_>> = views
        .iter()
        .map(|view| describe_entry(view, order, entered.request.generation, changed_at))
        .collect();

    let identifiers = searched_identifiers(entered, key);
    let kept = match &entered.ordered {
        Some(ordered) if ordered.is_current && entered.request.purpose != Purpose::Search => {
            KeptMinutes::find(ordered, &entered.request.scope, &identifiers, &entries)
        }
        _ => KeptMinutes::default(),
    };

    let is_outdated = |view: &&RequestView| Some(view.logged_at) <= changed_at;
    let follows_change = views
        .iter()
        .filter(is_outdated)
        .any(|view| asks_about(view, &subjects) || view.request.purpose == Purpose::Search);
    let repeated: Vec<RequestId> = views
        .iter()
        .filter(is_outdated)
        .filter(|view| asks_about(view, &subjects) && has_result(view))
        .map(|view| view.id)
        .collect();

    let request = &mut entered.request;
    let scope_before = request.scope.clone();
    for line in &mut request.scope {
        if line.categories == [Category::Phone]
            && let Some(minute) = kept.for_subject(line.subject)
        {
            (line.from, line.to) = (minute, Minute(minute.0.saturating_add(1)));
        }
    }

    let is_moved = kept.earliest().is_some() && (follows_change || request.scope != scope_before);
    if repeated.is_empty() && !is_moved {
        return repeated;
    }
    if let Some(minute) = kept.earliest() {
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

/// Describes an earlier request as the approvers will find it in their log, once a request of this
/// `order` and `generation` is entered. `changed_at` is the time of the latest retraction or undoing.
pub(super) fn describe_entry(
    view: &RequestView,
    order: Option<Digest>,
    generation: u32,
    changed_at: Option<Timestamp>,
) -> CaseEntry<'_> {
    let progress = match view.state {
        _ if !view.releases.is_empty() && view.selection.count > 0 => Progress::Released,
        _ if !view.releases.is_empty() => Progress::Denied,
        RequestState::NoData => Progress::Denied,
        // A later generation recalls an open request.
        state if state.is_open() && generation <= view.request.generation => Progress::Open,
        _ => Progress::Stopped,
    };
    CaseEntry {
        scope: &view.request.scope,
        logged_at: view.logged_at,
        is_search: view.request.purpose == Purpose::Search,
        is_same_order: view
            .case
            .iter()
            .any(|case| Some(case.ticket.order) == order),
        progress,
        is_outdated: Some(view.logged_at) <= changed_at,
    }
}

/// Returns the pseudonyms of the numbers and addresses by which a request for the current phone
/// number has found its subjects. Other requests have none.
fn searched_identifiers(entered: &Entered, key: &PseudonymKey) -> BTreeSet<SubjectPseudonym> {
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
        return BTreeSet::new();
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

#[cfg(test)]
mod tests {
    use bailiwick_envelope::case::{Awaited, CaseView};
    use bailiwick_envelope::schedule::DAY;
    use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
    use bailiwick_policy::Policy;
    use bailiwick_testkit::parties::name;
    use bailiwick_testkit::requests::in_review;
    use bailiwick_types::{Role, Slot};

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

    /// A corrected order has added Bob and kept Ada's minute. A second correction names only him.
    #[test]
    fn a_subject_keeps_a_minute_that_came_from_an_entry_about_somebody_else() {
        let bob = SubjectPseudonym([2; 16]);
        let about_ada = logged(&entered_on(0), 0, RequestState::Delivered);
        let mut about_bob = logged(&entered_on(0), 1, RequestState::Delivered);
        about_bob.request.scope[0].subject = bob;

        let mut again = entered_on(3);
        again.request.scope[0].subject = bob;
        let views = vec![about_bob.clone(), about_ada];
        adapt_to(&mut again, views, Some(day(2)), &key());
        assert_eq!(again.request.scope, about_bob.request.scope);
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

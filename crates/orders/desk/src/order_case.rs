//! The desk's HTTP handlers for the case of an order, which consists of all requests that were
//! entered from one arrival.

use std::collections::BTreeSet;

use bailiwick_answer::order::{Outline, Status};
use bailiwick_api::cases::{OfOrderCase, OrderCase, OrderPart, SearchToNote};
use bailiwick_api::desk::{Nothing, OfArrival, OfRequest, RequestDetail};
use bailiwick_case::{Case, Change, Seen, phase};
use bailiwick_casework::correspondence::OrderSaid;
use bailiwick_casework::found::FoundFile;
use bailiwick_casework::gate::Notes;
use bailiwick_casework::review::views;
use bailiwick_casework::same_case::is_stated_withdrawn;
use bailiwick_casework::search_summary::SearchSummary;
use bailiwick_casework::sources::Sources;
use bailiwick_casework::whole_order::WholeOrder;
use bailiwick_client::intake::read_request;
use bailiwick_daemon::access::Post;
use bailiwick_daemon::clock;
use bailiwick_envelope::case::RequestView;
use bailiwick_policy::{Order, Policy};
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Digest, RequestId, RequestState};

use super::Desk;
use super::access::{Reach, out_of_reach};

pub(super) fn no_case() -> Problem {
    Problem::missing(
        "arrival",
        "the desk has no request that was entered from it",
    )
}

/// Returns whether a clerk works in every jurisdiction in which an arrival's order was entered.
pub(super) fn covers(reach: &Reach, case: &Case) -> bool {
    case.entries
        .iter()
        .all(|entry| reach.covers(entry.jurisdiction))
}

impl Desk {
    /// Links each of `requests` to its order, if that has further requests and the clerk can see
    /// them all.
    pub(super) fn order_parts(&self, reach: &Reach, requests: &[RequestDetail]) -> Vec<OrderPart> {
        let wanted: BTreeSet<RequestId> = requests.iter().map(|detail| detail.id).collect();
        let cases = self.inbox.select(|case| {
            case.entries.len() > 1
                && covers(reach, case)
                && case
                    .entries
                    .iter()
                    .any(|entry| wanted.contains(&entry.request))
        });

        let mut parts = Vec::new();
        for (id, case) in cases {
            parts.extend(
                case.entries
                    .iter()
                    .map(|entry| OrderPart::new(entry.request, id)),
            );
        }

        parts.retain(|part| wanted.contains(&part.request));
        parts
    }

    /// Links each of `requests` to its case, if it was entered from one.
    pub(super) fn arrivals_of(&self, reach: &Reach, requests: &[RequestDetail]) -> Vec<OrderPart> {
        requests
            .iter()
            .filter(|detail| reach.covers(detail.jurisdiction))
            .filter_map(|detail| {
                let cases = self.inbox.entered_from(detail.id);
                Some(OrderPart::new(detail.id, *cases.first()?))
            })
            .collect()
    }

    /// Keeps the result of a search with the arrival `id`, so that the answer can say whom it did
    /// not find. Does nothing if the search was not entered from that arrival.
    pub(super) async fn note_search(&self, id: Digest, file: &FoundFile) -> Result<(), Problem> {
        let case = self.inbox.get(id).ok_or_else(no_case)?;
        let Some(entry) = case
            .current_entries()
            .find(|entry| entry.request == file.request)
        else {
            return Ok(());
        };
        let key = &self.custody(entry.jurisdiction)?.pseudonyms;
        // The letter answers the order as it was entered last, and a correction may have changed a
        // port or a time.
        let latest = case.entries.last().unwrap_or(entry);
        let summary = match SearchSummary::new(file, &Order::parse(&latest.order)?, key) {
            Ok(summary) => summary,
            Err(_) => SearchSummary::new(file, &Order::parse(&entry.order)?, key)?,
        };
        self.change(id, Change::Searched(summary)).await
    }
}

/// Only the recipient sees a search's result, so the desk takes the clerk's word for it.
pub(super) async fn note_search(
    desk: Call<Desk>,
    asked: OfArrival,
    sent: SearchToNote,
) -> Result<Nothing, Problem> {
    let case = desk.inbox.get(asked.arrival).ok_or_else(no_case)?;
    let reach = desk.reach(&desk.caller, Post::Clerk)?;
    let order = Order::parse(&case.entries.last().ok_or_else(no_case)?.order)?;
    let mut texts = sent.others.unwrap_or_default();
    texts.push(sent.found);

    let files = desk.compared_files(&order, &texts).await?;
    let is_own = |file: &FoundFile| {
        case.entries
            .iter()
            .any(|entry| entry.request == file.request && reach.covers(entry.jurisdiction))
    };
    if !files.iter().all(is_own) {
        let reason = "it is not the result of one of your searches for this order";
        return Err(Problem::input("found", "other_order", reason));
    }

    for file in &files {
        desk.note_search(asked.arrival, file).await?;
    }

    Ok(Nothing {})
}

impl Desk {
    /// Returns where the facts about an order come from.
    pub(super) fn sources<'a>(
        &'a self,
        policies: &'a [&'a Policy],
        order: &'a OrderSaid,
    ) -> Sources<'a> {
        Sources {
            cluster: &self.cluster,
            policies,
            keys: self.pseudonym_keys(),
            order,
        }
    }

    /// Returns what the case `id` knows beyond its requests, which are among `views`.
    pub(super) fn notes(&self, id: Digest, case: &Case, views: &[RequestView]) -> Notes {
        let now = clock::now();
        let state = self
            .inbox
            .look(|cases| phase(cases, id, &Seen::default(), now));
        let mut standing = case.standing();
        standing.add_taken_back(&case.taken_back(views, now));

        let mut missing = standing.missing().to_vec();
        for part in state.iter().flat_map(|state| &state.missing) {
            if missing.iter().all(|known| {
                (known.jurisdiction, known.is_search) != (part.jurisdiction, part.is_search)
            }) {
                missing.push(part.clone());
            }
        }

        Notes {
            missing,
            left_out: case.mail.versions.whereabouts.left_out.clone(),
            contradiction: None,
            has_unread_mail: state.is_some_and(|state| state.is_held_back),
        }
    }
}

pub(super) async fn read(desk: Call<Desk>, asked: OfOrderCase) -> Result<OrderCase, Problem> {
    let (requests, outline) = outline(&desk, asked.arrival, asked.language.as_deref()).await?;
    let mut case = OrderCase::default();
    for view in &requests {
        let mut detail = views::unsignable(view);
        desk.add_own_facts(&mut detail);
        desk.mark_voided(view, &mut detail);
        desk.mark_outdated(view, &mut detail).await;
        case.requests.push(detail);
    }
    case.outline = serde_json::to_string(&outline).expect("an outline's keys are numbers");
    Ok(case)
}

/// Returns the requests of the case `id`, and the outline of its answer.
pub(super) async fn outline(
    desk: &Call<Desk>,
    id: Digest,
    language: Option<&str>,
) -> Result<(Vec<RequestView>, Outline), Problem> {
    let case = desk.inbox.get(id).ok_or_else(no_case)?;
    let latest = case.current_entries().next_back().ok_or_else(no_case)?;
    if !covers(&desk.reach(&desk.caller, Post::Clerk)?, &case) {
        return Err(out_of_reach());
    }

    let order = desk
        .order_said(OfRequest {
            jurisdiction: latest.jurisdiction,
            request: latest.request,
        })
        .await?;

    let policies: Vec<&Policy> = desk.policies.values().map(|file| &file.policy).collect();
    let sources = desk.sources(&policies, &order);
    let mut requests = Vec::new();
    for entry in case.current_entries() {
        let view = read_request(&desk.cluster, entry.jurisdiction, entry.request).await?;
        let key = &desk.custody(entry.jurisdiction)?.pseudonyms;
        let is_closed = !desk.inbox.is_due((entry.jurisdiction, entry.request));
        requests.push(sources.request(view, key, is_closed).await?);
    }

    let entries: Vec<RequestId> = requests.iter().map(|request| request.view.id).collect();
    let mut facts = sources.for_answer(&requests, Some(&entries)).await?;
    facts.notes = Some(desk.notes(id, &case, &facts.requests));

    let first = &requests[0].view;
    let whole = WholeOrder {
        heading: desk.heading(first),
        language: desk.letter_language(language, &order, first)?,
        order: &order,
        requests: &requests,
        searches: &case.searches,
        policies: &policies,
    };
    let mut outline = whole.outline(&facts);
    outline.add_unasked(|part| desk.inbox.part((part.jurisdiction, part.request)).unasked);

    // Records that were recalled because of a withdrawal have not been refused.
    for view in &facts.requests {
        let is_withdrawn = case.mail.versions.is_withdrawn() || is_stated_withdrawn(view);
        if is_withdrawn
            && view.state == RequestState::Recalled
            && let Some(part) = outline
                .parts
                .iter_mut()
                .find(|part| part.request == view.id)
        {
            part.status = Status::Open;
        }
    }

    Ok((facts.requests, outline))
}

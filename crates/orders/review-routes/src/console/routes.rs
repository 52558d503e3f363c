//! The table of the HTTP calls that an approver serves to its console. The router is built from it.

use std::sync::Arc;

use bailiwick_api::console::{AuthorityTitles, SeatDetail};
use bailiwick_api::desk::{AuthorityTitle, Nothing, QueuePart, QueueReply};
use bailiwick_api::queue::LegalCategory;
use bailiwick_casework::review::queue::{categorise_last_addresses, queue_page};
use bailiwick_keyholder::reviewers::protocol::Question;
use bailiwick_service::http::{Call, Problem, Route, get, post};
use bailiwick_types::Name;

use super::{Console, case, decisions, finding, holds, retractions, revocations, second_look};

/// Returns all routes.
pub(super) fn routes() -> Vec<Route<Arc<Console>>> {
    vec![
        get(
            "/v1/seat",
            "readSeat",
            "Say which member this is, and who decides for it.",
            seat_detail,
        ),
        get(
            "/v1/authorities",
            "listAuthorities",
            "Say what this member calls authorities.",
            authority_titles,
        ),
        get(
            "/v1/pending",
            "listPending",
            "List the preservations that may need attention.",
            holds::pending_work,
        ),
        get(
            "/v1/preservations",
            "listPreservations",
            "List the preservations of all the reviewer's jurisdictions.",
            holds::list_holds,
        ),
        get(
            "/v1/preservations/{jurisdiction}/{hold}",
            "readPreservation",
            "Read a preservation, with the decisions that the reviewer can sign.",
            holds::read,
        ),
        post(
            "/v1/preservations/{jurisdiction}/{hold}/decisions",
            "handInHoldDecision",
            "Hand in a decision about a preservation that a reviewer signed with a passkey.",
            holds::submit_hold_decision,
        ),
        get(
            "/v1/retractions/{jurisdiction}/{retraction}",
            "readRetraction",
            "Read a retraction, and whether a hold or an open request covers any of its records.",
            retractions::read,
        ),
        post(
            "/v1/retractions/{jurisdiction}/{retraction}/decisions",
            "handInRetractionDecision",
            "Hand in a decision about a retraction that a reviewer signed with a passkey.",
            retractions::submit_decision,
        ),
        get(
            "/v1/queue",
            "readQueue",
            "What waits for people, the most urgent first.",
            review_queue,
        ),
        get(
            "/v1/cases",
            "searchCases",
            "Search all requests by case number, reference, authority and state, the newest first.",
            finding::search_cases,
        ),
        get(
            "/v1/cases/{jurisdiction}/{request}/history",
            "readHistory",
            "List who did what with a request, the oldest event first.",
            finding::read_history,
        ),
        get(
            "/v1/cases/{jurisdiction}/{request}",
            "readCase",
            "Read a request with its order, as this member opened it.",
            case::read,
        ),
        get(
            "/v1/cases/{jurisdiction}/{request}/files/{file}",
            "readOrderFile",
            "Read a file that came with the order, as this member opened it.",
            case::read_file,
        ),
        post(
            "/v1/cases/{jurisdiction}/{request}/prepared",
            "prepareDecision",
            "Say what a passkey has to sign for a decision.",
            decisions::prepare_decision,
        ),
        post(
            "/v1/cases/{jurisdiction}/{request}/decisions",
            "handInDecision",
            "Hand in a decision that one of this member's reviewers signed.",
            decisions::submit_decision,
        ),
        post(
            "/v1/cases/{jurisdiction}/{request}/objection",
            "handInObjection",
            "Seal the written reason for a logged objection to the rights panel.",
            decisions::submit_objection,
        ),
        get(
            "/v1/cases/{jurisdiction}/{request}/second-look",
            "prepareSecondLook",
            "Say what a passkey has to sign to take the own decision back.",
            second_look::prepare_second_look,
        ),
        post(
            "/v1/cases/{jurisdiction}/{request}/second-look",
            "handInSecondLook",
            "Take a decision back that one of this member's reviewers signed.",
            second_look::submit_second_look,
        ),
        post(
            "/v1/cases/{jurisdiction}/{request}/statements",
            "handInRevocation",
            "Hand in a reviewer's statement that the request's order has not ended after all.",
            revocations::submit_revocation,
        ),
    ]
}

async fn seat_detail(console: Call<Console>, _asked: Nothing) -> Result<SeatDetail, Problem> {
    Ok(console.facts.detail.clone())
}

pub(super) async fn authority_titles(
    console: Call<Console>,
    _asked: Nothing,
) -> Result<AuthorityTitles, Problem> {
    let titles: Vec<(Name, String)> = console.ask(Question::Authorities).await?;
    let authorities = titles
        .into_iter()
        .map(|(authority, title)| AuthorityTitle { authority, title })
        .collect();
    Ok(AuthorityTitles { authorities })
}

async fn review_queue(console: Call<Console>, part: QueuePart) -> Result<QueueReply, Problem> {
    if let Some(jurisdiction) = part.jurisdiction {
        console.place(jurisdiction)?;
    }

    let own_jurisdictions = console.jurisdictions();
    let mut queue = queue_page(&console.cluster, part, &own_jurisdictions).await?;
    for entry in &mut queue.requests {
        let longest = console
            .place(entry.jurisdiction)
            .ok()
            .and_then(|place| place.identify_minutes.get(&entry.forum).copied())
            .unwrap_or(u32::MAX);
        entry.category = LegalCategory::of(entry.purpose, entry.ip_minutes, longest);
    }

    categorise_last_addresses(&console.cluster, &mut queue.requests, |entry| {
        let place = console.place(entry.jurisdiction);
        place.is_ok_and(|place| place.last_address_as_traffic.contains(&entry.forum))
    })
    .await;
    Ok(queue)
}

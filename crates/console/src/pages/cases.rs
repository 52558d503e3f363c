//! The page on which clerks and reviewers search all cases, including the closed ones.

use askama::Template;
use axum::extract::Query;
use axum::extract::rejection::QueryRejection;
use axum::response::Response;
use bailiwick_api::cases::CaseList;
use bailiwick_api::desk::{ArrivalDetail, RequestDetail};
use bailiwick_types::{Digest, RequestId, RequestState};
use serde::Deserialize;

use super::case::facts::{Value, instant};
use super::standing::{Reader, RequestStatus};
use super::{Shell, jurisdiction_sentence, page};
use crate::moments;
use crate::page_error::PageError;
use crate::visit::Visit;
use crate::words::{self, arrival, cases, codes, queue};

/// The names of the groups of states by which the list can be filtered. The first has all states.
const GROUPS: [&str; 4] = ["", "open", "granted", "ended"];

/// The query parameters of a search.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct SearchQuery {
    q: String,
    /// The name of a state or of a group of states.
    state: String,
    after: String,
    before: String,
}

#[derive(Template)]
#[template(path = "cases.html")]
struct CasesPage {
    shell: Shell,
    words: String,
    groups: Vec<Filter>,
    states: Vec<Filter>,
    /// A banner that names the jurisdictions that did not answer.
    missing: Option<String>,
    counts: String,
    cases: Vec<CaseRow>,
    previous: Option<String>,
    next: Option<String>,
    /// The URL of the same search among the holds.
    holds: String,
    arrivals: Vec<ArrivalRow>,
}

/// A state or a group of states, with the number of its cases.
struct Filter {
    value: &'static str,
    name: &'static str,
    count: String,
    link: String,
    is_chosen: bool,
}

/// A table row that describes one case.
pub(super) struct CaseRow {
    pub(super) link: String,
    pub(super) authority: String,
    pub(super) reference: String,
    /// The case number and the jurisdiction.
    pub(super) number: String,
    arrival: Option<Digest>,
    /// Whether the request whose state the row has was refused or stopped.
    has_ended: bool,
    pub(super) received: String,
    pub(super) clerk: String,
    pub(super) standing: RequestStatus,
}

/// Files that an authority sent, and for which no request was entered.
struct ArrivalRow {
    link: String,
    title: String,
    received: Value,
    state: &'static str,
}

/// Returns the first eight digits of a request's id. They are its case number unless it has an arrival.
pub(super) fn case_number(id: RequestId) -> String {
    hex::encode(&id.0[..4])
}

impl CaseRow {
    /// `arrival` is the request's case at the desk, whose number the row then has.
    pub(super) fn new(
        visit: &Visit,
        detail: &RequestDetail,
        standing: RequestStatus,
        arrival: Option<Digest>,
    ) -> Self {
        let number = arrival.map_or_else(|| case_number(detail.id), |id| id.short());
        Self {
            link: visit.case_link(detail.jurisdiction, detail.id),
            authority: visit.console.authority(&detail.authority),
            reference: detail.reference.clone(),
            number: format!("{number} · {}", detail.jurisdiction),
            arrival,
            has_ended: detail.state.is_end(),
            received: moments::day(visit.language, detail.received_at.0),
            clerk: detail.entered_by.to_string(),
            standing,
        }
    }
}

/// Adds a request to a list with one row for each case. The row of a case with several requests has the
/// state of the first one that is not finished. A refused part does not stand for a case that goes on.
fn add_row(
    visit: &Visit,
    rows: &mut Vec<CaseRow>,
    detail: &RequestDetail,
    arrival: Option<Digest>,
) {
    let standing = RequestStatus::new(&Reader::new(visit, None), detail);
    let known = rows.iter_mut().find(|row| row.arrival == arrival);
    let Some((row, id)) = known.zip(arrival) else {
        return rows.push(CaseRow::new(visit, detail, standing, arrival));
    };
    row.link = visit.console.address(&format!("/orders/{id}/case"));
    if !row.number.contains(detail.jurisdiction.as_str()) {
        row.number = format!("{}, {}", row.number, detail.jurisdiction);
    }
    let has_ended = detail.state.is_end();
    let gives_way = row.standing.steps.is_empty() || (row.has_ended && !has_ended);
    if gives_way && !standing.steps.is_empty() {
        row.has_ended = has_ended;
        row.standing = standing;
    }
}

/// Returns whether a filter, which is the name of a state or of a group, includes a state.
fn includes(filter: &str, state: RequestState) -> bool {
    match filter {
        "" => true,
        "open" => state.is_open(),
        "granted" => state.is_disclosed(),
        "ended" => state.is_end(),
        name => state.as_str() == name,
    }
}

/// Builds a URL's query from the fields that are not empty.
pub(crate) fn query(fields: &[(&str, &str)]) -> String {
    let escaped = |byte: u8| {
        if byte.is_ascii_alphanumeric() || byte == b'-' {
            char::from(byte).to_string()
        } else {
            format!("%{byte:02X}")
        }
    };
    let pairs: Vec<String> = fields
        .iter()
        .filter(|(_, value)| !value.is_empty())
        .map(|(name, value)| format!("{name}={}", value.bytes().map(escaped).collect::<String>()))
        .collect();
    if pairs.is_empty() {
        String::new()
    } else {
        format!("?{}", pairs.join("&"))
    }
}

/// `GET /cases`: shows a page of the cases that match a search.
pub(crate) async fn show(
    visit: Visit,
    asked: Result<Query<SearchQuery>, QueryRejection>,
) -> Result<Response, PageError> {
    let Query(asked) = asked.map_err(|_| PageError::Malformed)?;
    let states: Vec<&str> = RequestState::ALL
        .into_iter()
        .filter(|state| includes(&asked.state, *state))
        .map(RequestState::as_str)
        .collect();
    if states.is_empty() {
        return Err(PageError::NotFound);
    }
    let states = match asked.state.as_str() {
        "" => String::new(),
        _ => states.join(","),
    };
    let wanted = query(&[
        ("q", asked.q.trim()),
        ("states", &states),
        ("after", &asked.after),
        ("before", &asked.before),
    ]);
    let list: CaseList = visit.get(&format!("/v1/cases{wanted}")).await?;
    Ok(page(&cases_page(&visit, &asked, &list)))
}

fn cases_page(visit: &Visit, asked: &SearchQuery, list: &CaseList) -> CasesPage {
    let language = visit.language;
    let text = asked.q.trim();
    let link = |state: &str, cursor: (&str, &str)| {
        let fields = query(&[("q", text), ("state", state), cursor]);
        format!("{}{fields}", visit.console.address("/cases"))
    };
    let count = |filter: &str| -> u32 {
        let totals = list.totals.iter();
        totals
            .filter(|total| includes(filter, total.state))
            .map(|total| total.count)
            .sum()
    };
    let filter = |value: &'static str, name: &'static str| Filter {
        value,
        name,
        count: cases::number(language, count(value)),
        link: link(value, ("", "")),
        is_chosen: asked.state == value,
    };
    // The cases in these states have several labels, and the filter's name must be true of all.
    let state_name = |state: RequestState| match state {
        RequestState::Disclosed => language.of(cases::RELEASED),
        RequestState::Delivered => language.of(cases::USED),
        _ => codes::state(language, state).name,
    };
    let page_link = |name: &str, cursor: &Option<String>| -> Option<String> {
        Some(link(&asked.state, (name, cursor.as_deref()?)))
    };
    let mut rows = Vec::new();
    for detail in &list.requests {
        let part = list.arrivals.iter().find(|part| part.request == detail.id);
        add_row(visit, &mut rows, detail, part.map(|part| part.arrival));
    }
    // An approver knows no arrivals, so its list has a row for each request.
    for ((row, detail), number) in rows.iter_mut().zip(&list.requests).zip(&list.case_numbers) {
        let number = if number.is_empty() {
            "?"
        } else {
            number.as_str()
        };
        row.number = format!("{number} · {}", detail.jurisdiction);
    }
    let waiting = list.waiting_arrivals.iter().map(|arrival| (arrival, true));
    let closed = list.closed_arrivals.iter().map(|arrival| (arrival, false));
    CasesPage {
        shell: Shell::for_visit(visit, language.of(cases::TITLE)),
        words: text.to_owned(),
        groups: GROUPS
            .into_iter()
            .zip([
                language.of(cases::ALL),
                language.of(cases::OPEN),
                language.of(cases::GRANTED),
                language.of(cases::ENDED),
            ])
            .map(|(value, name)| filter(value, name))
            .collect(),
        states: RequestState::ALL
            .into_iter()
            .filter(|state| count(state.as_str()) > 0 || asked.state == state.as_str())
            .map(|state| filter(state.as_str(), state_name(state)))
            .collect(),
        missing: jurisdiction_sentence(language, &list.missing, queue::missing),
        counts: cases::page_range(
            language,
            list.offset,
            list.requests.len() as u32,
            list.total,
        ),
        cases: rows,
        holds: format!(
            "{}{}",
            visit.console.address("/holds"),
            query(&[("q", text)])
        ),
        previous: page_link("before", &list.previous),
        next: page_link("after", &list.next),
        arrivals: waiting
            .chain(closed)
            .map(|(arrival, is_waiting)| arrival_row(visit, arrival, is_waiting))
            .collect(),
    }
}

fn arrival_row(visit: &Visit, arrival: &ArrivalDetail, is_waiting: bool) -> ArrivalRow {
    let language = visit.language;
    let path = format!("/orders/{}", arrival.arrival);
    ArrivalRow {
        link: visit.console.address(&path),
        title: arrival.title.clone(),
        received: instant(language, arrival.received_at.0),
        state: match (is_waiting, arrival.notes.preservation) {
            (true, true) => language.of(arrival::TO_PRESERVE),
            (true, false) => language.of(arrival::TO_ENTER),
            (false, _) => language.of(cases::CLOSED_ARRIVAL),
        },
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use crate::testing::World;

    #[tokio::test]
    async fn both_consoles_search_closed_cases_and_keep_the_search_while_paging() {
        for (world, folder) in [
            (World::new(), "cases"),
            (World::at(&Arc::default()), "requests"),
        ] {
            let path = "/cases?q=+412+Js+3345%2F26%26x%3D&state=granted";
            let page = world.get(path, &world.cookie()).await.text;
            let asked = world.approver.searches.lock().expect("unpoisoned").pop();
            let asked = asked.expect("a search");
            assert_eq!(asked.q.as_deref(), Some("412 Js 3345/26&x="));
            assert_eq!(asked.states.as_deref(), Some("disclosed,delivered,closed"));
            for text in [
                format!("href=\"/{folder}/DE/0101").as_str(),
                "01010101 · DE",
                "Answer sent",
                "Opened or searched (20,000)",
                "clerk-1",
                "Cases 51 to 51 of 20,000",
                "q=412%20Js%203345%2F26%26x%3D&#38;state=granted&#38;after=7-ab",
                "state=granted&#38;before=9-cd",
            ] {
                assert!(page.contains(text), "{text}: {page}");
            }
            let unknown = world.get("/cases?state=lost", &world.cookie()).await;
            assert_eq!(unknown.status, 404);
        }
    }
}

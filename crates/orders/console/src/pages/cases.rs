//! The page on which clerks and reviewers search all cases, including the closed ones.

use askama::Template;
use axum::extract::Query;
use axum::extract::rejection::QueryRejection;
use axum::response::Response;
use bailiwick_api::cases::CaseList;
use bailiwick_api::desk::{ArrivalDetail, RequestDetail};
use bailiwick_casework::tasks::TodoList;
use bailiwick_types::{Digest, RequestId, RequestState};
use futures::future::join_all;
use serde::Deserialize;

use super::case::facts::{Value, instant};
use super::desk::{OrderRow, UnansweredOrder, doubts, note_mail};
use super::standing::{Reader, RequestStatus};
use super::{Shell, jurisdiction_sentence, page};
use crate::page_error::PageError;
use crate::pages::paging::Paging;
use crate::visit::Visit;
use crate::words::{self, Text, arrival, cases, codes, queue};
use crate::{Serves, moments};

/// The value in a URL and the name of each group of states. The first has all states.
const GROUPS: [(&str, Text); 4] = [
    ("", cases::ALL),
    ("open", cases::OPEN),
    ("granted", cases::GRANTED),
    ("ended", cases::ENDED),
];
const ORDERS_PER_PAGE: usize = 200;
/// The number of cases about which the list asks the desk at the same time.
const CONCURRENT_READS: usize = 4;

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
    is_desk: bool,
    /// Whether the list of all cases leaves out the orders that have no request yet.
    lacks_unentered: bool,
    groups: Vec<Filter>,
    states: Vec<Filter>,
    /// Notices that the list is incomplete.
    notes: Vec<String>,
    counts: String,
    cases: Vec<CaseRow>,
    /// The unanswered orders, which a desk lists as its cases in progress.
    orders: Vec<OrderRow>,
    previous: Option<String>,
    next: Option<String>,
    /// The URL of the same search among the holds.
    holds: String,
    arrivals: Vec<ArrivalRow>,
}

/// A state or a group of states.
struct Filter {
    value: &'static str,
    name: &'static str,
    /// The number of its requests. A desk counts orders instead, in its overview.
    count: Option<String>,
    link: String,
    is_chosen: bool,
}

/// A table row that describes one case.
struct CaseRow {
    link: String,
    authority: String,
    reference: String,
    /// The case number and the jurisdiction.
    number: String,
    arrival: Option<Digest>,
    /// Whether the request whose state the row has was refused or stopped.
    has_ended: bool,
    received: String,
    clerk: String,
    standing: RequestStatus,
}

/// Files that an authority sent, and for which no request was entered.
struct ArrivalRow {
    link: String,
    title: String,
    received: Value,
    state: &'static str,
}

/// Returns the first eight digits of a request's id. They are its case number unless it has an
/// arrival.
pub(super) fn case_number(id: RequestId) -> String {
    hex::encode(&id.0[..4])
}

impl CaseRow {
    /// `arrival` is the request's case at the desk, whose number the row then has.
    fn new(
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

    async fn note_mail(&mut self, visit: &Visit) {
        if let Some(id) = self.arrival {
            note_mail(visit, id, &mut self.standing, self.has_ended).await;
        }
    }
}

/// Adds a request to a list with one row for each case. The row of a case with several requests has
/// the state of the first one that is not finished. A refused part does not stand for a case that
/// goes on.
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
        // The withdrawal of an order recalls those of its requests that were already released.
        "withdrawn" => matches!(state, RequestState::Withdrawn | RequestState::Recalled),
        name => state.as_str() == name,
    }
}

fn is_desk(visit: &Visit) -> bool {
    visit.console.config.serves == Serves::Desk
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
    if is_desk(&visit) && asked.state == "open" {
        let list: TodoList = visit.get("/v1/todo").await?;
        return Ok(page(&unanswered_page(&visit, &asked, &list)));
    }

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

    let mut shown = cases_page(&visit, &asked, &list);
    for rows in shown.cases.chunks_mut(CONCURRENT_READS) {
        join_all(rows.iter_mut().map(|row| row.note_mail(&visit))).await;
    }
    Ok(page(&shown))
}

/// Returns the URL of the same search with another filter, or of another of its pages.
fn search_link(visit: &Visit, asked: &SearchQuery, state: &str, cursor: (&str, &str)) -> String {
    let fields = query(&[("q", asked.q.trim()), ("state", state), cursor]);
    format!("{}{fields}", visit.console.address("/cases"))
}

/// Builds a desk's page of the cases in progress, which are its unanswered orders.
fn unanswered_page(visit: &Visit, asked: &SearchQuery, list: &TodoList) -> CasesPage {
    let found = UnansweredOrder::search(visit, list, &asked.q);
    let link = |after: &str| search_link(visit, asked, &asked.state, ("after", after));
    let paging = Paging::new(found.len(), ORDERS_PER_PAGE, &asked.after, link);
    let shown = &found[paging.rows.clone()];

    CasesPage {
        notes: doubts(visit, list),
        counts: cases::page_range(
            visit.language,
            paging.rows.start as u32,
            shown.len() as u32,
            found.len() as u32,
        ),
        orders: shown.iter().map(|order| order.row(visit)).collect(),
        previous: paging.previous,
        next: paging.next,
        ..cases_page(visit, asked, &CaseList::default())
    }
}

/// Returns the groups of states, and the single states.
fn filters(visit: &Visit, asked: &SearchQuery, list: &CaseList) -> [Vec<Filter>; 2] {
    let language = visit.language;
    let count = |filter: &str| {
        let included = list
            .totals
            .iter()
            .filter(|total| includes(filter, total.state));
        (!is_desk(visit)).then(|| included.map(|total| total.count).sum::<u32>())
    };

    let filter = |value: &'static str, name: &'static str| Filter {
        value,
        name,
        count: count(value).map(|count| cases::number(language, count)),
        link: search_link(visit, asked, value, ("", "")),
        is_chosen: asked.state == value,
    };

    // The cases in these states have several labels, and the filter's name must be true of all.
    let state_name = |state: RequestState| match state {
        RequestState::Disclosed => language.of(cases::RELEASED),
        RequestState::Delivered => language.of(cases::USED),
        RequestState::Withdrawn => language.of(cases::WITHDRAWN_OR_RECALLED),
        _ => codes::state(language, state).name,
    };

    let is_offered = |state: &RequestState| {
        let is_useful = *state != RequestState::Recalled && count(state.as_str()) != Some(0);
        is_useful || asked.state == state.as_str()
    };

    let groups = GROUPS.map(|(value, name)| filter(value, language.of(name)));
    let states = RequestState::ALL
        .into_iter()
        .filter(is_offered)
        .map(|state| filter(state.as_str(), state_name(state)));
    [groups.into(), states.collect()]
}

/// Says how many rows the table has. The vaults count requests, and a desk shows all requests of a
/// case in one row, so it cannot say how many rows the other pages have.
fn caption(visit: &Visit, list: &CaseList, rows: u32) -> String {
    let language = visit.language;
    if !is_desk(visit) {
        cases::page_range(language, list.offset, rows, list.total)
    } else if list.previous.is_none() && list.next.is_none() {
        cases::page_range(language, 0, rows, rows)
    } else {
        cases::on_this_page(language, &cases::number(language, rows))
    }
}

fn cases_page(visit: &Visit, asked: &SearchQuery, list: &CaseList) -> CasesPage {
    let language = visit.language;
    let text = asked.q.trim();
    let page_link = |name: &str, cursor: &Option<String>| -> Option<String> {
        Some(search_link(
            visit,
            asked,
            &asked.state,
            (name, cursor.as_deref()?),
        ))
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
    let [groups, states] = filters(visit, asked, list);

    CasesPage {
        shell: Shell {
            back: format!("/cases{}", query(&[("q", text), ("state", &asked.state)])),
            ..Shell::for_visit(visit, language.of(cases::TITLE))
        },
        words: text.to_owned(),
        is_desk: is_desk(visit),
        lacks_unentered: is_desk(visit) && asked.state.is_empty(),
        groups,
        states,
        notes: Vec::from_iter(jurisdiction_sentence(
            language,
            &list.missing,
            queue::missing,
        )),
        counts: caption(visit, list, rows.len() as u32),
        cases: rows,
        orders: Vec::new(),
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

    use bailiwick_api::cases::StateTotal;
    use serde_json::json;

    use super::*;
    use crate::testing::{World, request};

    #[tokio::test]
    async fn the_filter_for_withdrawals_finds_and_counts_recalled_requests() {
        for (world, count) in [(World::new(), " (3)"), (World::at(&Arc::default()), "")] {
            let mut list = CaseList::default();
            list.totals = vec![
                StateTotal::new(RequestState::Withdrawn, 1),
                StateTotal::new(RequestState::Recalled, 2),
            ];
            *world.approver.found.lock().expect("unpoisoned") = Some(list);

            let page = world.get("/cases?state=withdrawn", &world.cookie()).await;
            let asked = world.approver.searches.lock().expect("unpoisoned").pop();
            let states = asked.and_then(|asked| asked.states).expect("states");
            let mut states: Vec<&str> = states.split(',').collect();
            states.sort_unstable();
            assert_eq!(states, ["recalled", "withdrawn"]);

            let option = format!("selected>Withdrawn or recalled{count}</option>");
            assert!(page.text.contains(&option), "{}", page.text);
            assert!(!page.text.contains(">Recalled"), "{}", page.text);
        }
    }

    #[tokio::test]
    async fn a_desk_counts_the_rows_of_its_list_and_not_their_requests() {
        let mut list = CaseList::default();
        let mut parts = Vec::new();
        for (part, case) in [(1, 7), (2, 7), (3, 8)] {
            let id = RequestId([part; 32]);
            list.requests.push(RequestDetail { id, ..request() });
            parts.push(json!({"request": id, "arrival": Digest([case; 32])}));
        }
        list.arrivals = serde_json::from_str(&json!(parts).to_string()).expect("parts");
        list.total = 3;

        let world = World::at(&Arc::default());
        *world.approver.found.lock().expect("unpoisoned") = Some(list);
        let page = world.get("/cases", &world.cookie()).await.text;
        assert_eq!(page.matches(r#"<th scope="row">"#).count(), 2, "{page}");
        assert!(page.contains("<caption>Cases 1 to 2 of 2<"), "{page}");
    }

    #[tokio::test]
    async fn both_consoles_search_closed_cases_and_keep_the_search_while_paging() {
        for (world, folder, count, range) in [
            (
                World::new(),
                "cases",
                " (20,000)",
                "Cases 51 to 51 of 20,000",
            ),
            (
                World::at(&Arc::default()),
                "requests",
                "",
                "Cases on this page: 1",
            ),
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
                format!("Opened or searched{count}</option>").as_str(),
                "clerk-1",
                range,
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

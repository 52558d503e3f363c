//! The page that lists the cases waiting for a reviewer, with the most urgent first.

use askama::Template;
use axum::extract::Query;
use axum::response::Response;
use bailiwick_answer::Language;
use bailiwick_api::console::SeatDetail;
use bailiwick_api::desk::QueueReply;
use bailiwick_api::queue::{QueueEntry, Seat, Urgency};
use bailiwick_envelope::request::Purpose;
use bailiwick_service::clock;
use bailiwick_types::{Role, Timestamp};
use serde::Deserialize;

use super::desk::office::reminders::{Reminder, reminders};
use super::{Shell, of_places, page};
use crate::moments;
use crate::trouble::Trouble;
use crate::visit::Visit;
use crate::words::{codes, office, words};

/// The number of cases on one page.
const PAGE: usize = 50;

/// The query parameters that select a part of the queue.
#[derive(Default, Deserialize)]
pub(crate) struct Part {
    /// `all` to include the cases that wait only for other reviewers.
    #[serde(default)]
    show: String,
    /// The position in the list of waiting cases at which to continue after an earlier page.
    after: Option<String>,
}

#[derive(Template)]
#[template(path = "queue.html")]
struct QueuePage {
    shell: Shell,
    /// A notice that names the jurisdictions that did not answer.
    missing: Option<String>,
    next: Option<Row>,
    counts: String,
    empty: &'static str,
    rows: Vec<Row>,
    more: Option<String>,
    /// The holds that need the reviewer's attention.
    holds: Vec<Reminder>,
    holds_heading: &'static str,
}

/// A table row that describes one case.
struct Row {
    link: String,
    authority: String,
    reference: String,
    left: String,
    due: String,
    instant: String,
    is_overdue: bool,
    is_emergency: bool,
    wanted: &'static str,
    found: String,
    awaited: Vec<String>,
}

/// `GET /`: shows the reviewer's queue.
pub(crate) async fn show(visit: Visit, Query(part): Query<Part>) -> Result<Response, Trouble> {
    let seat: SeatDetail = visit.get("/v1/seat").await?;
    let own = Seat {
        role: seat.role,
        slot: seat.slot,
    };
    let is_all = part.show == "all";
    let mut address = format!("/v1/queue?limit={PAGE}");
    if !is_all {
        address.push_str(&format!("&role={}&slot={}", own.role, own.slot));
    }
    if let Some(after) = part.after.as_deref().filter(|after| is_bookmark(after)) {
        address.push_str(&format!("&after={after}"));
    }
    let queue: QueueReply = visit.get(&address).await?;
    let now = clock::now();
    let home = visit.console.address("/");
    let w = &words(visit.language).queue;
    let row = |entry: &QueueEntry| row(&visit, entry, now);
    let is_own = |entry: &&QueueEntry| entry.undecided.contains(&own);
    let show = if is_all { "show=all&" } else { "" };
    let holds = reminders(&visit).await;
    Ok(page(&QueuePage {
        shell: if is_all {
            Shell::in_section(&visit, w.title_all, "/?show=all")
        } else {
            Shell::of(&visit, w.title)
        },
        missing: of_places(&queue.missing, w.missing),
        next: queue.requests.iter().find(is_own).map(row),
        counts: (w.counts)(queue.open, queue.overdue),
        empty: if is_all { w.none } else { w.none_own },
        rows: queue.requests.iter().take(PAGE).map(row).collect(),
        holds,
        holds_heading: visit.say(office::holds::HOLDS),
        more: queue.next.map(|next| format!("{home}?{show}after={next}")),
    }))
}

/// Returns whether `text` has the form of a position in the list of waiting cases. This matters
/// because it is inserted into a URL without escaping.
fn is_bookmark(text: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_');
    !text.is_empty() && text.len() <= 128 && text.bytes().all(is_plain)
}

fn row(visit: &Visit, entry: &QueueEntry, now: Timestamp) -> Row {
    let language = visit.language;
    let due = entry.due.0;
    let w = &words(language).queue;
    let (wanted, found) = match entry.purpose {
        Purpose::Search => (codes::purpose(language, entry.purpose), 0),
        _ => (codes::category(language, entry.category), entry.count),
    };
    Row {
        link: visit.case_link(entry.jurisdiction, entry.id),
        authority: visit.console.authority(&entry.authority),
        reference: entry.reference.clone(),
        left: moments::left(language, due, now),
        due: moments::at(language, due),
        instant: due.to_string(),
        is_overdue: entry.overdue,
        is_emergency: entry.priority == Some(Urgency::Emergency),
        wanted,
        found: (w.records)(found),
        awaited: awaited(language, entry),
    }
}

/// Describes the approvals that a case still needs, or else its state.
fn awaited(language: Language, entry: &QueueEntry) -> Vec<String> {
    if entry.needed.is_empty() {
        return vec![codes::state(language, entry.state).name.to_owned()];
    }
    let of = |role: Role| {
        let needed = entry.needed.iter().find(|needed| needed.role == role)?;
        let committee = codes::committee(language, role);
        Some(format!("{committee}:\u{a0}{}", needed.approvals))
    };
    Role::ALL.into_iter().filter_map(of).collect()
}

#[cfg(test)]
mod tests {
    use crate::testing::World;

    #[tokio::test]
    async fn the_most_urgent_case_stands_out() {
        let world = World::new();
        let page = world.get("/", &world.cookie()).await.text;
        let (next, list) = page.split_once("<table").expect("the list is below");
        let emergency = r#"<b class="tag no">Emergency</b>"#;
        assert!(
            next.contains("2026/1") && next.contains(emergency),
            "{page}"
        );
        let first = list.find("2026/1").expect("it is in the list, too");
        assert!(list.find("2026/2").is_some_and(|second| first < second));
        assert_eq!(list.matches(emergency).count(), 1);
        let overdue = list.matches(r#"class="tag open""#).count();
        assert_eq!(overdue, 1, "{page}");
    }
}

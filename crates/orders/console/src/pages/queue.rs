//! The page that lists the cases waiting for a reviewer, with the most urgent first. A case for
//! which their committee has its quorum comes last.

use askama::Template;
use axum::extract::Query;
use axum::response::Response;
use bailiwick_api::console::SeatDetail;
use bailiwick_api::desk::{OfRequest, QueueReply};
use bailiwick_api::queue::{QueueEntry, Seat};
use bailiwick_casework::tasks::Actor;
use bailiwick_daemon::clock;
use bailiwick_envelope::request::Purpose;
use bailiwick_types::{RequestId, Timestamp};
use serde::Deserialize;

use super::desk::office::reminders::{Reminder, reminders};
use super::standing::{Deadline, Reader, RequestStatus};
use super::{Shell, jurisdiction_sentence, page};
use crate::page_error::PageError;
use crate::visit::Visit;
use crate::words::case::is_unusually_large;
use crate::words::{self, codes, office, queue};

/// The number of cases on one page.
const PAGE: usize = 50;
/// The maximum number of further pages that are searched for a case that needs the reviewer.
const LOOK_AHEAD: usize = 10;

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
    /// The banners which say that the list is incomplete.
    notes: Vec<String>,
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
    due: Deadline,
    standing: RequestStatus,
    wanted: &'static str,
    /// The number of records, if it is unusually large.
    found: Option<String>,
    /// The approvals that each committee still has to give.
    approvals: Vec<String>,
}

/// `GET /`: shows the reviewer's queue.
pub(crate) async fn show(visit: Visit, Query(part): Query<Part>) -> Result<Response, PageError> {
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

    let mut queue: QueueReply = visit.get(&address).await?;
    queue.requests.truncate(PAGE);
    put_leads_first(&mut queue.requests);
    queue
        .requests
        .sort_by_key(|entry| entry.undecided.contains(&own) && has_quorum(entry, own));

    let next = next_case(&visit, own, queue.clone(), None).await;
    let now = clock::now();
    let home = visit.console.address("/");
    let row = |entry: &QueueEntry| row(&visit, entry, now);
    let show = if is_all { "show=all&" } else { "" };
    let (holds, incomplete) = reminders(&visit).await;

    Ok(page(&QueuePage {
        shell: if is_all {
            Shell::in_section(&visit, visit.say(queue::TITLE_ALL), "/?show=all")
        } else {
            Shell::for_visit(&visit, visit.say(queue::TITLE))
        },
        notes: jurisdiction_sentence(visit.language, &queue.missing, queue::missing)
            .into_iter()
            .chain(incomplete)
            .collect(),
        next: next.as_ref().map(row),
        counts: queue::counts(visit.language, queue.open, queue.overdue),
        empty: if is_all {
            visit.say(queue::NONE)
        } else {
            visit.say(queue::NONE_OWN)
        },
        rows: queue.requests.iter().map(row).collect(),
        holds,
        holds_heading: visit.say(office::holds::HOLDS),
        more: queue.next.map(|next| format!("{home}?{show}after={next}")),
    }))
}

/// Returns the next case other than `decided` that waits for the visitor.
pub(super) async fn next_for_reviewer(
    visit: &Visit,
    decided: RequestId,
) -> Result<Option<OfRequest>, PageError> {
    let SeatDetail { role, slot, .. } = visit.get("/v1/seat").await?;
    let address = format!("/v1/queue?limit={PAGE}&role={role}&slot={slot}");
    let queue: QueueReply = visit.get(&address).await?;
    Ok(next_case(visit, Seat { role, slot }, queue, Some(decided))
        .await
        .map(|entry| OfRequest {
            jurisdiction: entry.jurisdiction,
            request: entry.id,
        }))
}

/// Returns the most urgent case from the page `queue` onwards that needs the committee of `own`, or
/// else the most urgent one on which `own` can still decide.
async fn next_case(
    visit: &Visit,
    own: Seat,
    mut queue: QueueReply,
    decided: Option<RequestId>,
) -> Option<QueueEntry> {
    let Seat { role, slot } = own;
    let mut spare = None;
    for number in 0.. {
        put_leads_first(&mut queue.requests);
        for entry in queue.requests {
            if Some(entry.id) != decided && entry.undecided.contains(&own) {
                if !has_quorum(&entry, own) {
                    return Some(entry);
                }
                spare = spare.or(Some(entry));
            }
        }

        let Some(after) = queue
            .next
            .filter(|after| number < LOOK_AHEAD && is_bookmark(after))
        else {
            break;
        };

        let address = format!("/v1/queue?limit={PAGE}&role={role}&slot={slot}&after={after}");
        let Ok(further) = visit.get(&address).await else {
            break;
        };
        queue = further;
    }

    spare
}

/// Moves a case's request in the authority's own state before its other parts. Their deadlines differ
/// by less than a second, and a reviewer can cite only her approval of that lead.
fn put_leads_first(entries: &mut [QueueEntry]) {
    for index in 0..entries.len() {
        let part = &entries[index];
        let is_its_lead = |other: &QueueEntry| {
            other.jurisdiction == other.forum
                && (&other.authority, &other.reference) == (&part.authority, &part.reference)
        };
        if let Some(distance) = entries[index..].iter().position(is_its_lead) {
            entries[index..=index + distance].rotate_right(1);
        }
    }
}

fn has_quorum(entry: &QueueEntry, own: Seat) -> bool {
    entry.needed.iter().all(|needed| needed.role != own.role)
}

/// Returns whether `text` has the form of a position in the list of waiting cases. This matters
/// because it is inserted into a URL without escaping.
fn is_bookmark(text: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_');
    !text.is_empty() && text.len() <= 128 && text.bytes().all(is_plain)
}

fn row(visit: &Visit, entry: &QueueEntry, now: Timestamp) -> Row {
    let language = visit.language;
    let standing = RequestStatus::new(&Reader::new(visit, None), entry);
    let (wanted, found) = match entry.purpose {
        // A search is run only after its approval.
        Purpose::Search => (codes::purpose(language, entry.purpose), None),
        _ => (
            codes::category(language, entry.category),
            is_unusually_large(entry.count).then(|| queue::records(language, entry.count)),
        ),
    };

    Row {
        link: visit.case_link(entry.jurisdiction, entry.id),
        authority: visit.console.authority(&entry.authority),
        reference: entry.reference.clone(),
        due: Deadline::new(language, entry.due.0, now),
        wanted,
        found,
        approvals: standing
            .steps
            .iter()
            .filter(|step| matches!(step.duty.actor(), Actor::Reviewers(_)))
            .map(|step| step.in_charge.clone())
            .collect(),
        standing,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use bailiwick_answer::Language;
    use bailiwick_api::desk::Pending;
    use bailiwick_api::queue::LegalCategory;
    use bailiwick_types::RequestState;

    use crate::testing::World;
    use crate::words::{self, codes};

    #[tokio::test]
    async fn a_case_whose_committee_has_its_quorum_comes_last() {
        let world = World::new();
        world.approver.queue.lock().expect("unpoisoned").requests[0]
            .needed
            .clear();
        let page = world.get("/", &world.cookie()).await.text;
        let listed: Vec<&str> = page
            .split(", 2026/")
            .skip(1)
            .map(|rest| &rest[..1])
            .collect();
        assert_eq!(
            listed,
            ["2", "2", "3", "1"],
            "the next case, and then the list"
        );
    }

    #[tokio::test]
    async fn an_orders_lead_comes_before_its_other_parts() {
        let world = World::new();
        let queue = world.approver.queue.lock().expect("unpoisoned");
        let entry = |place: &str, reference: &str| super::QueueEntry {
            jurisdiction: place.parse().expect("a state"),
            forum: "DE".parse().expect("a state"),
            reference: reference.to_owned(),
            ..queue.requests[0].clone()
        };

        let mut entries = [entry("FR", "1"), entry("DE", "2"), entry("DE", "1")];
        super::put_leads_first(&mut entries);
        let listed = entries.map(|entry| format!("{} {}", entry.jurisdiction, entry.reference));
        assert_eq!(listed, ["DE 1", "FR 1", "DE 2"]);
    }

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
        let overdue = list.matches(r#"UTC" class="tag open""#).count();
        assert_eq!(overdue, 1, "{page}");
    }

    #[tokio::test]
    async fn a_case_has_the_same_label_and_approvals_as_on_its_own_page() {
        let world = World::new();
        {
            let mut queue = world.approver.queue.lock().expect("unpoisoned");
            queue.requests[0].category = LegalCategory::Identification;
            queue.requests[2].state = RequestState::Escalated;
            queue.requests[2].waits_for.clear();
        }

        let page = world.get("/?show=all", &world.cookie()).await.text;
        let label = |state| codes::state(Language::English, state).name;
        for (text, times) in [
            (label(RequestState::InReview), 2),
            (label(RequestState::Escalated), 1),
            ("Workflow committee: 2 more approvals needed", 2),
            ("Data to identify a user, including IP addresses", 1),
        ] {
            assert_eq!(page.matches(text).count(), times, "{text}: {page}");
        }
    }

    #[tokio::test]
    async fn a_list_says_when_its_holds_could_not_be_read() {
        let unread = Language::English.of(words::cases::NO_REMINDERS);
        for world in [World::new(), World::at(&Arc::default())] {
            let cookie = world.cookie();
            let page = world.get("/", &cookie).await.text;
            assert!(page.contains(unread), "{page}");

            let mut pending = Pending::default();
            world.office.answer("/v1/pending", &pending);
            let page = world.get("/", &cookie).await.text;
            assert!(!page.contains(unread), "{page}");

            pending.missing = vec!["US".parse().expect("a state")];
            world.office.answer("/v1/pending", &pending);
            let page = world.get("/", &cookie).await.text;
            assert!(page.contains(&format!("{unread} (US)")), "{page}");
        }
    }
}

//! Merges the timelines of the requests for all versions of an order, its holds and its e-mails
//! into one history, oldest first.

use bailiwick_api::desk::{OfRequest, RequestDetail};
use bailiwick_casework::mail::messages::Conversation;
use bailiwick_daemon::clock;
use bailiwick_types::Timestamp;
use futures::future::join_all;

use super::OrderHead;
use super::part::as_case;
use super::parts::part_name;
use crate::moments;
use crate::pages::case::facts::{Value, instant};
use crate::pages::case::timeline::timeline;
use crate::pages::desk::office::messages::{MessageLine, Messages};
use crate::visit::Visit;
use crate::words::office::mail as w;
use crate::words::{case_page, cases};

/// One entry of a case's history.
pub(super) struct Entry {
    /// The person or body that acted, or empty if the sentence has its own subject.
    pub(super) who: String,
    pub(super) what: String,
    pub(super) link: Option<String>,
    pub(super) note: Option<String>,
    /// The name of the part, in a case that has several.
    pub(super) part: Option<String>,
    pub(super) colour: &'static str,
    pub(super) time: Value,
    at: Timestamp,
}

impl Entry {
    fn new(visit: &Visit, at: Timestamp, what: String) -> Self {
        Self {
            who: String::new(),
            what,
            link: None,
            note: None,
            part: None,
            colour: "",
            time: instant(visit.language, at),
            at,
        }
    }
}

/// Returns the history of an order that has not been entered.
pub(super) fn of_arrival(visit: &Visit, order: &OrderHead, messages: &Messages) -> Vec<Entry> {
    // After a correction, the form has the time of the corrected order.
    let arrived_at = match &messages.own {
        Some(_) => Some(messages.conversation.own.at),
        None => order.arrival.as_ref().map(|arrival| arrival.received_at.0),
    };
    let arrived = arrived_at.map(|at| Entry::new(visit, at, visit.say(cases::ARRIVED).to_owned()));
    let mut entries: Vec<Entry> = arrived
        .into_iter()
        .chain(desk_entries(visit, messages))
        .collect();
    entries.sort_by_key(|entry| entry.at);
    entries
}

/// Reads the history of a case with these requests, and of those that a correction has replaced.
pub(super) async fn of_case(
    visit: &Visit,
    requests: &[RequestDetail],
    messages: &Messages,
) -> Vec<Entry> {
    let mut entries: Vec<Entry> = Vec::new();
    let mut all = Vec::new();
    let replaced = &messages.conversation.replaced;
    for &(jurisdiction, request) in replaced {
        if requests.iter().any(|detail| detail.id == request) {
            continue;
        }

        let request_ref = OfRequest {
            jurisdiction,
            request,
        };
        match visit.read::<RequestDetail>(&request_ref).await {
            Ok(detail) => all.push(detail),
            Err(_) => entries.push(Entry {
                part: Some(visit.say(w::EARLIER_VERSION).to_owned()),
                ..Entry::new(
                    visit,
                    clock::now(),
                    visit.say(cases::NO_TIMELINE).to_owned(),
                )
            }),
        }
    }

    all.extend_from_slice(requests);
    let label = |detail: &RequestDetail| {
        if replaced.contains(&(detail.jurisdiction, detail.id)) {
            Some(format!(
                "{} · {}",
                part_name(visit, detail),
                visit.say(w::EARLIER_VERSION)
            ))
        } else {
            (requests.len() > 1).then(|| part_name(visit, detail))
        }
    };

    let reads: Vec<_> = all
        .iter()
        .map(|detail| of_request(visit, detail, label(detail)))
        .collect();
    for entry in join_all(reads).await.into_iter().flatten() {
        // The order's arrival is in the timeline of each part.
        let is_same = |known: &&mut Entry| {
            (known.at, &known.who, &known.what) == (entry.at, &entry.who, &entry.what)
                && known.part != entry.part
        };
        match entries.iter_mut().find(is_same) {
            Some(known) => known.part = None,
            None => entries.push(entry),
        }
    }

    entries.extend(desk_entries(visit, messages));
    entries.sort_by_key(|entry| entry.at);
    entries
}

async fn of_request(visit: &Visit, detail: &RequestDetail, part: Option<String>) -> Vec<Entry> {
    let request_ref = OfRequest {
        jurisdiction: detail.jurisdiction,
        request: detail.id,
    };
    let events = timeline(visit, &request_ref, &as_case(detail.clone())).await;
    let entries = events.into_iter().rev().map(|event| {
        let at = Timestamp::parse_rfc3339(&event.at.instant).unwrap_or_else(|_| clock::now());
        Entry {
            who: event.who,
            note: event.note,
            part: part.clone(),
            colour: event.colour,
            ..Entry::new(visit, at, event.what)
        }
    });
    entries.collect()
}

/// Returns the entries that only the desk knows.
fn desk_entries(visit: &Visit, messages: &Messages) -> Vec<Entry> {
    let language = visit.language;
    let conversation = &messages.conversation;
    let sent = conversation.sent.iter().map(|sent| {
        let by = sent.by.as_ref().map(|by| format!(" ({by})"));
        let what = w::sent(language, sent.kind, &sent.to) + &by.unwrap_or_default();
        let delivery = w::progress(language, sent);
        let note = if sent.changed_at.minute() == sent.at.minute() {
            delivery
        } else {
            format!("{delivery}, {}", moments::at(language, sent.changed_at))
        };

        Entry {
            note: Some(note),
            ..Entry::new(visit, sent.at, what)
        }
    });

    let received = conversation.messages.iter().map(|message| {
        let line = MessageLine::new(visit, message);
        let note = if message.is_bounce {
            visit.say(w::ITEM_BOUNCE).to_owned()
        } else {
            format!("{}. {}", visit.say(w::state(message.state)), line.sender)
        };

        Entry {
            link: Some(line.link),
            note: Some(note),
            ..Entry::new(visit, message.at, line.title)
        }
    });

    let changes = conversation
        .corrections
        .iter()
        .map(|change| (change, w::EVENT_CORRECTED))
        .chain(
            conversation
                .withdrawal
                .iter()
                .map(|change| (change, w::EVENT_WITHDRAWN)),
        )
        .map(|(change, what)| Entry {
            who: change.by.to_string(),
            link: Some(visit.console.address(&format!("/mail/{}", change.message))),
            colour: "open",
            ..Entry::new(visit, change.at, visit.say(what).to_owned())
        });

    let holds = conversation.holds.iter().map(|hold| {
        let path = format!("/holds/{}/{}", hold.jurisdiction, hold.id);
        Entry {
            who: hold.by.to_string(),
            link: Some(visit.console.address(&path)),
            part: Some(hold.jurisdiction.to_string()),
            ..Entry::new(visit, hold.at, visit.say(w::EVENT_HOLD).to_owned())
        }
    });

    let remarks = remarks(visit, conversation);
    received
        .chain(sent)
        .chain(changes)
        .chain(holds)
        .chain(remarks)
        .collect()
}

/// Returns the clerks' comments on a case and on its messages, and their calls about a passphrase.
fn remarks(visit: &Visit, conversation: &Conversation) -> Vec<Entry> {
    let comments = conversation.comments.iter().map(|comment| Entry {
        who: comment.by.to_string(),
        note: Some(comment.text.clone()),
        ..Entry::new(
            visit,
            comment.at,
            visit.say(case_page::COMMENTED).to_owned(),
        )
    });
    let calls = conversation.passphrase_calls.iter().map(|(by, at)| Entry {
        who: by.to_string(),
        ..Entry::new(visit, *at, visit.say(w::EVENT_PASSPHRASE).to_owned())
    });
    let mut entries: Vec<Entry> = comments.chain(calls).collect();

    for message in &conversation.messages {
        for comment in &message.comments {
            let what = visit.say(case_page::COMMENTED_MAIL).to_owned();
            entries.push(Entry {
                who: comment.by.to_string(),
                link: Some(MessageLine::new(visit, message).link),
                note: Some(comment.text.clone()),
                ..Entry::new(visit, comment.at, what)
            });
        }
    }
    entries
}

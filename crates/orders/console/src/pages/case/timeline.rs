//! Builds a case's timeline, which says who did what and when, the newest event first.

use bailiwick_answer::Language;
use bailiwick_api::cases::{CaseEvent, CaseHistory};
use bailiwick_api::console::{CaseFile, ObjectionDetail};
use bailiwick_api::desk::OfRequest;
use bailiwick_casework::review::history::is_dispute;
use bailiwick_daemon::clock;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::AttributedText;

use super::facts::{Value, instant};
use crate::visit::Visit;
use crate::words::{case, cases, codes, rules};

/// One entry of a timeline.
pub(in crate::pages) struct Event {
    /// The person or body that acted, or empty if the sentence has its own subject.
    pub(in crate::pages) who: String,
    pub(in crate::pages) what: String,
    /// A further line, such as the reason that somebody gave.
    pub(in crate::pages) note: Option<String>,
    pub(in crate::pages) at: Value,
    pub(in crate::pages) colour: &'static str,
    /// Whether this is an objection, its taking back, or a vote of the rights panel.
    pub(in crate::pages) is_dispute: bool,
}

/// Reads a request's timeline. If the history cannot be read at the moment, the timeline says so
/// and has only the reviewers' objections, which a reviewer must know before deciding.
pub(in crate::pages) async fn timeline(
    visit: &Visit,
    request_ref: &OfRequest,
    file: &CaseFile,
) -> Vec<Event> {
    let language = visit.language;
    let purpose = file.request.purpose;
    let path = format!("{}/history", visit.upstream_path(request_ref));
    if let Ok(history) = visit.get::<CaseHistory>(&path).await {
        let reason = rules::refusal_of_request(language, &file.request);
        return entries(language, purpose, reason.as_deref(), &history.events);
    }

    let objections: Vec<CaseEvent> = file.objections.iter().map(objection_event).collect();
    let notice = Event {
        who: String::new(),
        what: language.of(cases::NO_TIMELINE).to_owned(),
        note: None,
        at: instant(language, clock::now()),
        colour: "open",
        is_dispute: false,
    };
    std::iter::once(notice)
        .chain(entries(language, purpose, None, &objections))
        .collect()
}

fn objection_event(objection: &ObjectionDetail) -> CaseEvent {
    let mut event = CaseEvent::new(objection.at.0, "decided", objection.person.clone());
    event.role = Some(objection.role);
    event.slot = Some(objection.slot);
    event.outcome = Some(objection.code.clone());
    event
}

/// Describes the events. The approvers' servers act within moments of each other, so a run of their
/// equal steps becomes one entry.
fn entries(
    language: Language,
    purpose: Purpose,
    reason: Option<&str>,
    events: &[CaseEvent],
) -> Vec<Event> {
    let is_repeated = |event: &CaseEvent, other: &CaseEvent| {
        matches!(event.what.as_str(), "assessed" | "released" | "denied")
            && (&event.what, &event.outcome, &event.rule)
                == (&other.what, &other.outcome, &other.rule)
    };
    events
        .chunk_by(is_repeated)
        .rev()
        .filter_map(|run| {
            let event = run.last()?;
            Some(Event {
                is_dispute: is_dispute(event, events),
                ..describe_event(language, purpose, reason, event, run.len())?
            })
        })
        .collect()
}

fn describe_event(
    language: Language,
    purpose: Purpose,
    reason: Option<&str>,
    event: &CaseEvent,
    times: usize,
) -> Option<Event> {
    let outcome = event.outcome.as_deref().unwrap_or_default();
    let refusal = || codes::refusal(language, outcome);
    let mut note = event.note.clone();
    let (mut what, colour) = match event.what.as_str() {
        "arrived" => (language.of(cases::ARRIVED).to_owned(), ""),
        "typed" => (language.of(cases::TYPED).to_owned(), ""),
        "entered" => (language.of(cases::ENTERED).to_owned(), ""),
        "assessed" => {
            note = Some(match outcome {
                "review" => language.of(cases::NO_OBJECTION).to_owned(),
                _ => rules::disposition(language, outcome, event.rule.as_deref(), None),
            });

            let colour = match outcome {
                "review" => "",
                "refuse" => "no",
                _ => "open",
            };
            (cases::assessed_by(language, times), colour)
        }
        "stated" => (codes::statement(language, outcome).to_owned(), ""),
        "panel-decided" if outcome == "approve" => (language.of(cases::CLEARED).to_owned(), "yes"),
        "decided" if outcome == "approve" => (language.of(cases::APPROVED).to_owned(), "yes"),
        "decided" | "panel-decided" => (cases::refused_by(language, refusal()), "no"),
        "confirmed" => (language.of(cases::CONFIRMED).to_owned(), ""),
        "taken-back" => (language.of(cases::TAKEN_BACK).to_owned(), "open"),
        "released" => (cases::released_by(language, times), "yes"),
        "denied" => (cases::denied_by(language, times), "yes"),
        "not-released" => (language.of(cases::NOT_RELEASED).to_owned(), "no"),
        "refused" => {
            note = Some(cases::refusal_reason(language, reason.unwrap_or(refusal())));
            (language.of(cases::WAS_REFUSED).to_owned(), "no")
        }
        "replaced" => (language.of(cases::REPLACED).to_owned(), "no"),
        "lapsed" => (language.of(cases::LAPSED).to_owned(), "no"),
        "stopped" => (language.of(cases::STOPPED).to_owned(), "no"),
        "opened" if purpose == Purpose::Search => (language.of(cases::SEARCHED).to_owned(), "yes"),
        "opened" => (language.of(cases::OPENED).to_owned(), "yes"),
        "sent" => (language.of(cases::SENT).to_owned(), "yes"),
        _ => return None,
    };

    let mut who = actor(language, event);

    // These two sentences have their own subject, so the sender's name follows them.
    if matches!(event.what.as_str(), "replaced" | "lapsed") && !who.is_empty() {
        what = format!("{what} ({})", std::mem::take(&mut who));
    }

    // A desk appends the name of its clerk to the reason for a withdrawal.
    if let Some(AttributedText { text, author }) = attribution(event) {
        who = format!("{author} ({who})");
        note = Some(stop_reason(language, text).to_owned());
    }

    Some(Event {
        who,
        what,
        note,
        at: instant(language, event.at.0),
        colour,
        is_dispute: false,
    })
}

/// Translates the reason for a stop, if it is one of the desk's and not a person's own words.
fn stop_reason(language: Language, reason: &str) -> &str {
    [
        cases::STOP_WITHDRAWN,
        cases::STOP_WITHDRAWN_UNSENT,
        cases::STOP_CORRECTED,
        cases::STOP_RETYPED,
        cases::STOP_TAKEN_OVER,
        cases::STOP_CANCELLED,
    ]
    .into_iter()
    .find(|text| Language::English.of(*text) == reason)
    .map_or(reason, |text| language.of(text))
}

fn attribution(event: &CaseEvent) -> Option<AttributedText<'_>> {
    if event.what != "stopped" {
        return None;
    }
    AttributedText::parse(event.note.as_deref()?)
}

/// Names the person who acted, with their seat if they have one.
fn actor(language: Language, event: &CaseEvent) -> String {
    let seat = match (event.what.as_str(), event.role, event.slot) {
        ("assessed" | "released" | "denied", ..) | (_, _, None) => None,
        (_, Some(role), Some(slot)) => Some(codes::seat(language, role, slot)),
        (_, None, Some(seat)) => Some(case::panel_seat(language, seat.number())),
    };
    match (&event.by, seat) {
        (Some(person), Some(seat)) => format!("{person} ({seat})"),
        (Some(person), None) => person.to_string(),
        (None, seat) => seat.unwrap_or_default(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::history;

    #[test]
    fn a_replacement_names_its_sender() {
        let event = CaseEvent::new(clock::now(), "replaced", "operator-1".parse().ok());
        let shown = describe_event(Language::English, Purpose::History, None, &event, 1)
            .expect("a known event");
        assert!(shown.who.is_empty() && shown.what.ends_with(" (operator-1)"));
    }

    #[test]
    fn only_the_desks_own_reasons_for_a_stop_are_translated() {
        for (reason, shown) in [
            (
                "the authority has corrected the order",
                "die Behörde hat die Anordnung berichtigt",
            ),
            ("entered twice", "entered twice"),
        ] {
            let mut event = CaseEvent::new(clock::now(), "stopped", "intake-1".parse().ok());
            event.note = Some(format!("{reason} [by mila]"));
            let entry = describe_event(Language::German, Purpose::History, None, &event, 1);
            assert_eq!(entry.and_then(|entry| entry.note).as_deref(), Some(shown));
        }
    }

    #[test]
    fn a_timeline_says_who_did_what_with_the_newest_first() {
        let lines: Vec<String> =
            entries(Language::English, Purpose::History, None, &history().events)
                .into_iter()
                .map(|event| {
                    format!(
                        "{}|{}|{}",
                        event.who,
                        event.what,
                        event.note.unwrap_or_default()
                    )
                })
                .collect();
        assert_eq!(
            lines,
            [
                "mila (intake-1)|stopped the request|entered twice",
                "ben (Workflow committee, seat 2)|refused: it asks for too much|",
                "|2 committee members checked the order automatically|No rule stands against the request.",
                "clerk-1|entered the request|",
            ]
        );
    }
}

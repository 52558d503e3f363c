//! Words the details of one record. The first page of a letter and its annexes both use them.

use crate::cover::Cover;
use crate::formatting::{format_briefly, format_instant};
use crate::language::Language;
use crate::record::AnswerRecord;
use crate::texts::order_summary::{PORT, SEMICOLON};
use crate::texts::record as text;
pub(crate) use crate::texts::record::UNKNOWN;

/// Formats the time at which an address was seen, with the possible error of the clock.
pub(crate) fn format_time(record: &AnswerRecord) -> String {
    format_instant(&record.at) + &format_clock_error(record)
}

fn format_clock_error(record: &AnswerRecord) -> String {
    match record.accuracy_ms {
        None | Some(0) => String::new(),
        Some(error_ms) if error_ms % 1000 == 0 => format!(" ±{} s", error_ms / 1000),
        Some(error_ms) => format!(" ±{error_ms} ms"),
    }
}

/// Gives the time, the zone and the port that a carrier needs for a use of an address. Only the
/// annex names the event, because a stored "login" needs the annex's reservation.
pub(crate) fn describe_use(login: &AnswerRecord, language: Language) -> String {
    let at = format_instant(&login.at);
    let error = format_clock_error(login);
    let port = login
        .port
        .map_or_else(|| language.of(UNKNOWN).to_owned(), |port| port.to_string());
    let label = language.of(PORT);
    format!("{at} UTC{error}, {label} {port}")
}

/// Names the kind of event during which an address was seen.
pub(crate) fn describe_event(record: &AnswerRecord, language: Language) -> &str {
    match record.event.as_deref() {
        Some("login") => language.of(text::EVENT_LOGIN),
        Some("session") => language.of(text::EVENT_SESSION),
        Some("message") => language.of(text::EVENT_MESSAGE),
        Some("unknown") | None => language.of(text::UNKNOWN),
        Some(other) => other,
    }
}

/// Says what is known about the end of a phone number. A number without a reported end may have
/// passed to somebody else, so it is never described as being in use.
pub(crate) fn describe_end(record: &AnswerRecord, cover: &Cover, language: Language) -> String {
    let end = match (&record.until, &record.at_least_until, &record.from) {
        (Some(until), ..) => format_briefly(until),
        (None, Some(until), _) => {
            let at_least = language.of(text::AT_LEAST);
            format!("{at_least} {}", format_briefly(until))
        }
        (None, None, Some(_)) => language.of(text::NO_END_REPORTED_JURISDICTION).to_owned(),
        (None, None, None) => language.of(text::UNKNOWN).to_owned(),
    };
    let doubtful = record.doubt.as_ref().map(|doubt| doubt.mark(language));
    let end = match (record.elsewhere.end(language), doubtful) {
        (Some(again), Some(doubtful)) => format!("{again}{} {doubtful}", language.of(SEMICOLON)),
        (again, doubtful) => again.or(doubtful).unwrap_or(end),
    };
    end + mark_uncertain(record, cover, language)
}

/// Returns the words that follow a number's end if a lost report could have changed it.
pub(crate) fn mark_uncertain(
    record: &AnswerRecord,
    cover: &Cover,
    language: Language,
) -> &'static str {
    if record.has_uncertain_period(cover) {
        language.of(text::UNCERTAIN)
    } else {
        ""
    }
}

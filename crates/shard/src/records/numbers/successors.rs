//! Finds the events under one of an account's pseudonyms that concern a number which has arrived under
//! another: the other letter case of a UUID, or another pseudonym key (docs/explanation/cryptography.md
//! section 15).
//!
//! Edges of release 1.1.0 also asked this about numbers of other jurisdictions, and the Raft logs
//! have those commands.

use bailiwick_envelope::ending::{Ending, EndingReceipt, Successor};
use bailiwick_envelope::numbers::{EndingOutcome, NumberTag};
use bailiwick_envelope::rank::EventTime;
use bailiwick_types::store::StoreError;

use super::history::History;
use super::reports::{self, Cause, LAST_MINUTE};
use super::{NumberPeriod, unconfirmed};
use crate::administration::thefts;
use crate::daily_budget::spend_budget;
use crate::machine::Machine;
use crate::retention::removal_budget::ENDINGS_A_DAY;
use crate::state::tables::ENDINGS;

/// The number of times a day that a group compares a number of another pseudonym with its later
/// events, and separately with its earlier number. A stolen edge could otherwise test guesses without
/// limit.
const COMPARISONS_A_DAY: u32 = ENDINGS_A_DAY;

/// The effect of a later event on a number. Within a minute, the earlier variant takes precedence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Effect {
    Ending,
    Replacement,
    /// A confirmation whose tag cannot be compared.
    PossibleReplacement,
    Repeat,
    UnconfirmedEnding,
    /// An ending whose tag cannot be compared, or that names an unknown record.
    PossibleEnding,
}

impl Effect {
    fn successor(self, at: EventTime) -> Successor {
        match self {
            Self::Ending => Successor::ending(at, true),
            Self::Replacement => Successor::confirmation(at, true),
            Self::PossibleReplacement | Self::Repeat => Successor::confirmation(at, false),
            Self::UnconfirmedEnding | Self::PossibleEnding => Successor::ending(at, false),
        }
    }
}

/// Returns the first confirmation or ending after the number with `tag`, which the subject has
/// `confirmed` elsewhere. An edge that does not go on to ask for [`next_event`] ends the number there.
pub(super) fn find(
    machine: &mut Machine<'_>,
    history: &History,
    confirmed: &Ending,
    tag: NumberTag,
) -> Result<Option<Successor>, StoreError> {
    // A doubtful ending leaves the number in force, so any other event is preferred to it.
    Ok(later_events(machine, history, confirmed, tag)?
        .into_iter()
        .map(|(effect, at)| effect.successor(at))
        .min_by_key(|event| {
            let is_doubtful = event.is_ending && !event.is_certain;
            (is_doubtful, event.minute, event.is_inside_minute)
        }))
}

/// Returns whether a confirmation at `at` under another pseudonym repeats the number before it. Once
/// the day's comparisons are used up, it returns false.
pub(super) fn repeats(
    machine: &mut Machine<'_>,
    history: &History,
    at: EventTime,
    tag: NumberTag,
) -> Result<bool, StoreError> {
    let Some(before) = history.tag_before(at) else {
        return Ok(false);
    };
    let may_compare = spend_budget(machine, ENDINGS, b"repeated", 1, COMPARISONS_A_DAY)?;
    Ok(may_compare && before.is_same_number(tag) == Some(true))
}

/// Describes the next minute, after the time of `question`, with an event that concerns the number with
/// `tag`.
///
/// | Outcome | In that minute |
/// |---|---|
/// | `Ended` | The successor ends the number. Without a successor, there is no such minute. |
/// | `Repeated` | The number stays in force. The successor repeats it, or is an ending that may concern it. |
/// | `OverBudget` | The number has an unconfirmed ending. The successor is that ending, or repeats the number. |
pub(super) fn next_event(
    machine: &mut Machine<'_>,
    periods: &[NumberPeriod],
    question: &Ending,
    tag: NumberTag,
) -> Result<EndingReceipt, StoreError> {
    let history = History::read(machine.reader(), periods, &question.subject, LAST_MINUTE)?;
    let mut events = later_events(machine, &history, question, tag)?;
    // An edge that asks from the minute of a repeat needs no further ones.
    let minute = question.at.minute;
    let knows_repeat = history.since(minute).iter().any(|record| {
        record.minute == minute && record.row().tag.is_same_number(tag) == Some(true)
    });
    events.retain(|(effect, _)| !knows_repeat || *effect != Effect::Repeat);
    let first = events
        .iter()
        .min_by_key(|(effect, at)| (at.minute, *effect, at.rank.is_inside_minute()));
    let Some(&(effect, at)) = first else {
        return Ok(EndingReceipt::new(EndingOutcome::Ended, None));
    };
    let has_unconfirmed = events
        .iter()
        .any(|(other, time)| *other == Effect::UnconfirmedEnding && time.minute == at.minute);
    let outcome = match effect {
        Effect::Ending | Effect::Replacement | Effect::PossibleReplacement => EndingOutcome::Ended,
        _ if has_unconfirmed => EndingOutcome::OverBudget,
        _ => EndingOutcome::Repeated,
    };
    Ok(EndingReceipt::new(outcome, Some(effect.successor(at))))
}

/// Lists the events after `confirmed` that may concern the number with `tag`, endings first. Once the
/// day's comparisons are used up, the result depends only on minutes.
///
/// Records that a thief may have sent are skipped. The edge stores the result as an ending in another
/// group, where no declaration of a theft would take it back.
fn later_events(
    machine: &mut Machine<'_>,
    history: &History,
    confirmed: &Ending,
    tag: NumberTag,
) -> Result<Vec<(Effect, EventTime)>, StoreError> {
    let (store, subject, at) = (machine.reader(), &confirmed.subject, confirmed.at);
    let declared = thefts::declared(store)?;
    let mut numbers = Vec::new();
    for record in history.since(at.minute) {
        if !thefts::is_suspect(store, &declared, record.place())? {
            numbers.push((record.time(), record.row().tag));
        }
    }
    // An ending concerns only its own jurisdiction, because backends also send one when a user moves.
    let mut endings = Vec::new();
    if confirmed.is_other_case {
        for report in reports::read(store, subject, LAST_MINUTE)? {
            match report.cause {
                Cause::Refused(other) => numbers.push((report.at, other)),
                _ => endings.push((Effect::Ending, report)),
            }
        }
        let waiting = unconfirmed::read(store, subject, LAST_MINUTE)?;
        endings.extend(std::iter::repeat(Effect::UnconfirmedEnding).zip(waiting));
    }
    numbers.retain(|(time, _)| at.minute <= time.minute);
    endings.retain(|(_, ending)| ending.is_backends_ending() && at.minute <= ending.at.minute);
    if numbers.is_empty() && endings.is_empty() {
        return Ok(Vec::new());
    }
    let may_compare = spend_budget(machine, ENDINGS, b"compared", 1, COMPARISONS_A_DAY)?;
    let is_same = |other: NumberTag| other.is_same_number(tag).filter(|_| may_compare);
    let mut events = Vec::new();
    for (effect, ending) in endings {
        let concerns = match ending.cause {
            Cause::Number(named) | Cause::Record(_, Some(named)) => is_same(named),
            Cause::Record(id, None) => history
                .tag_of_record(machine.reader(), id, ending.at.minute)?
                .and_then(is_same),
            _ => Some(true),
        };
        match concerns {
            Some(true) => events.push((effect, ending.at)),
            Some(false) => {}
            None => events.push((Effect::PossibleEnding, ending.at)),
        }
    }
    for (time, other) in numbers {
        let effect = match is_same(other) {
            Some(true) => Effect::Repeat,
            Some(false) => Effect::Replacement,
            None => Effect::PossibleReplacement,
        };
        events.push((effect, time));
    }
    events.retain(|(_, time)| at.minute < time.minute || (may_compare && time.is_after(at)));
    Ok(events)
}

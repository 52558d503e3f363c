//! Finds the holds, the retractions and the changes to a register that belong on a user's list of
//! things to do.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_api::desk::{HoldCase, HoldDetail, Pending};
use bailiwick_daemon::clock;
use bailiwick_types::{Jurisdiction, Timestamp};

use super::holds::{WAITING, asked_by, is_active, offers, path};
use super::retractions;
use crate::Serves;
use crate::pages::join_jurisdictions;
use crate::visit::Visit;
use crate::words::Text;
use crate::words::office::{holds as w, register, retractions as retraction_words};
use crate::words::{cases, desk};

/// How long before its end a hold is listed.
const NOTICE: Duration = Duration::from_hours(7 * 24);
/// How long a hold may wait for reviewers before clerks are asked to remind them.
const PATIENCE: Duration = Duration::from_hours(1);

/// A hold or a change that needs the user's attention.
pub(crate) struct Reminder {
    pub(crate) link: String,
    pub(crate) authority: String,
    pub(crate) reference: String,
    pub(crate) jurisdiction: Jurisdiction,
    pub(crate) task: &'static str,
    pub(crate) in_charge: String,
    pub(crate) due: Timestamp,
}

pub(super) fn ends_soon(hold: &HoldDetail, now: Timestamp) -> bool {
    is_active(hold) && hold.until.0 <= now.plus(NOTICE)
}

/// Returns what the user must do about a hold, and by when.
fn task(serves: Serves, case: &HoldCase, now: Timestamp) -> Option<(Text, Timestamp)> {
    let hold = &case.hold;
    let agreed_by = hold.received_at.0.plus(PATIENCE);
    let is_waiting = hold.state == WAITING;
    let ending = ends_soon(hold, now).then_some((w::ENDING, hold.until.0));
    if matches!(serves, Serves::Desk) {
        return ending.or((is_waiting && agreed_by <= now).then_some((w::UNAGREED, agreed_by)));
    }

    let offers = offers(case).ok().filter(|offers| !offers.is_empty())?;
    let is_begun = offers.iter().map(|offer| offer.statement).any(|offer| {
        hold.signed.iter().any(|signature| {
            signature.step == offer.action.as_str()
                && signature.until.0.seconds() == offer.until.seconds()
        })
    });

    if is_waiting {
        Some((w::TO_DECIDE, agreed_by))
    } else if is_begun {
        Some((w::TO_JOIN, hold.until.0))
    } else {
        ending
    }
}

/// Lists the user's reminders, most urgent first. If some could not be read, also returns a notice
/// that says so. The page with the user's other work is then still shown.
pub(crate) async fn reminders(visit: &Visit) -> (Vec<Reminder>, Option<String>) {
    let unread = visit.say(cases::NO_REMINDERS);
    let Ok(pending) = visit.get::<Pending>("/v1/pending").await else {
        return (Vec::new(), Some(unread.to_owned()));
    };

    let console = &visit.console;
    let holds = pending.holds.iter().filter_map(|case| {
        let (task, due) = task(console.config.serves, case, clock::now())?;
        Some(Reminder {
            link: console.address(&path(&case.hold)),
            authority: asked_by(visit, case),
            reference: case.hold.basis.clone(),
            jurisdiction: case.hold.jurisdiction,
            task: visit.say(task),
            in_charge: if task == w::ENDING {
                visit.say(cases::ANY_CLERK).to_owned()
            } else {
                visit.say(w::FOR_REVIEWERS).to_owned()
            },
            due,
        })
    });

    let changes = pending
        .changes
        .iter()
        .filter(|proposal| proposal.change.proposed_by != visit.person)
        .filter_map(|proposal| {
            Some(Reminder {
                link: console.address(&format!(
                    "/changes/{}/{}",
                    proposal.jurisdiction, proposal.change.id
                )),
                authority: console.authority(proposal.change.authority.as_ref()?),
                reference: proposal.jurisdiction.to_string(),
                jurisdiction: proposal.jurisdiction,
                task: visit.say(register::TO_CONFIRM),
                in_charge: visit.say(desk::PANEL).to_owned(),
                due: proposal.change.due.0,
            })
        });

    let decisions = pending.retractions.iter().filter_map(|case| {
        let task = retractions::task(console.config.serves, case)?;
        Some(Reminder {
            link: console.address(&retractions::path(case)),
            authority: visit.say(retraction_words::RETRACTION).to_owned(),
            reference: case.reason.clone(),
            jurisdiction: case.jurisdiction,
            task: visit.say(task),
            in_charge: visit.say(w::FOR_REVIEWERS).to_owned(),
            due: case.entered_at.0.plus(PATIENCE),
        })
    });

    let letters = pending.corrections.iter().map(|task| Reminder {
        link: console.address(&format!(
            "/corrections/{}/{}",
            task.jurisdiction, task.request
        )),
        authority: console.authority(&task.authority),
        reference: task.reference.clone(),
        jurisdiction: task.jurisdiction,
        task: visit.say(retraction_words::TO_CORRECT),
        in_charge: visit.say(cases::ANY_CLERK).to_owned(),
        due: task.due.0,
    });

    let mut reminders: Vec<Reminder> = holds
        .chain(changes)
        .chain(decisions)
        .chain(letters)
        .collect();
    reminders.sort_by_key(|reminder| reminder.due);

    let mut notices = BTreeSet::new();
    if !pending.missing.is_empty() {
        let missing = join_jurisdictions(&pending.missing);
        notices.insert(format!("{unread} ({missing})"));
    }
    for case in &pending.retractions {
        notices.extend(retractions::recent_incompleteness(
            visit,
            case,
            clock::now(),
        ));
    }

    let notice = notices
        .into_iter()
        .reduce(|all, next| format!("{all} {next}"));
    (reminders, notice)
}

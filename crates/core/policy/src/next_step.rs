//! Describes for users what a request is waiting for: who must act next, and by when.
//!
//! A vault knows only the party that a request waits for ([`Awaited`]). This module refines that
//! with the rules cited in the approvers' assessments. For example, an awaited correction may
//! really be a call-back or a finding that the provider's own staff must supply.
//!
//! The text is only advice. The state machine decides what happens to a request.

use std::mem::discriminant;

use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::case::{
    Awaited, CaseView, Correction, PendingStep, RequestProgress, RequestView,
};
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_types::{RequestState, Role, Timestamp};

use crate::rule::RuleId;

/// The next step of an open request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NextStep {
    /// The party and the action awaited, such as `2 persons of the rights panel to decide`.
    pub awaited: String,
    /// The deadline for the step, if it has one.
    pub due: Option<Timestamp>,
    /// Whether the order is an emergency.
    pub is_emergency: bool,
}

/// Returns the next step of a request, or `None` if no further action is needed.
pub fn next_step(view: &RequestView) -> Option<NextStep> {
    let is_delivered = matches!(view.state, RequestState::Delivered | RequestState::Closed);

    // After delivery, validation takes priority over informing the subject, because an answered
    // order is recalled if it is not validated.
    let is_next = |step: &&Awaited| is_delivered && matches!(step, Awaited::Validation(_));
    let first = view.awaited.iter().find(is_next).or(view.awaited.first())?;
    let alike: Vec<&Awaited> = view
        .awaited
        .iter()
        .filter(|step| discriminant(*step) == discriminant(first))
        .collect();

    let lapses = view.request.not_after;
    let decide_by = Some(decide_by(view).map_or(lapses, |due| due.min(lapses)));
    let (awaited, due) = match first {
        Awaited::Assessment(..) => (format!("{} to check the order", members(&alike)), decide_by),
        Awaited::Correction(by) => {
            let words = wanted_findings(view).unwrap_or_else(|| correction(view).to_string());
            (words, decide_by.map(|due| due.min(*by)))
        }
        Awaited::Notification => (first.to_string(), decide_by),
        Awaited::EnforcingAuthority(by) => {
            let words = "the enforcing authority to answer, or its time to pass";
            (words.to_owned(), Some((*by).min(lapses)))
        }
        Awaited::Panel(more) => {
            let persons = format_count(*more, "person");
            (
                format!("{persons} of the rights panel to decide"),
                decide_by,
            )
        }
        Awaited::Approvals(..) => {
            let reviewers = of_each_role(&alike, "reviewer");
            (format!("{reviewers} to approve"), decide_by)
        }
        Awaited::Releases(..) => {
            let members = of_each_role(&alike, "member");
            (format!("{members} to release"), decide_by)
        }
        Awaited::Recipient => {
            let recipient = &view.request.recipient.name;
            let what = match view.request.purpose {
                Purpose::Search => "make the search",
                Purpose::Identify | Purpose::History => "open the records",
            };
            (format!("{recipient} to {what}"), decide_by)
        }
        Awaited::Validation(by) => {
            let words = "another authority to validate the order";
            (words.to_owned(), Some(*by))
        }
        Awaited::Notice | Awaited::AuthorityNotice => (first.to_string(), None),
        Awaited::Secrecy(until) => {
            let words = "the order's secrecy to end (nobody may tell the subject before)";
            (words.to_owned(), Some(*until))
        }
    };

    let priority = view.case.as_ref().map(|case| case.ticket.priority);
    Some(NextStep {
        awaited,
        due,
        is_emergency: priority == Some(TicketPriority::Emergency),
    })
}

/// Returns the first rule for which the approvers sent the request back because a clerk's finding
/// is missing. In that case the authority has nothing to correct.
pub fn missing_finding(view: &RequestView) -> Option<RuleId> {
    let case = view.case.as_ref()?;
    let is_incomplete = |disposition: &AssessedDisposition| {
        matches!(disposition, AssessedDisposition::Incomplete { .. })
    };
    case.assessments
        .iter()
        .map(|said| said.disposition)
        .filter(|disposition| view.state == RequestState::Incomplete && is_incomplete(disposition))
        .filter_map(RuleId::behind)
        .find(|rule| rule.finding().is_some())
}

/// Returns a message that names the missing finding and the command that adds it, if a finding is
/// missing.
pub fn wanted_findings(view: &RequestView) -> Option<String> {
    let finding = missing_finding(view)?.finding()?;
    let command = match view.request.purpose {
        Purpose::Search => "request search",
        Purpose::Identify | Purpose::History => "order enter",
    };
    Some(format!(
        "intake's findings (at least {finding} is missing): run `bailiwick {command}` again with --findings"
    ))
}

/// Returns a request with every step that it is waiting for.
///
/// A correction is due no later than the decision. An emergency request lapses only days after that
/// deadline, and showing the later date would invite delay.
pub fn progress(view: &RequestView) -> RequestProgress<'_> {
    let steps = refine(&view.awaited, decide_by(view), || correction(view));
    RequestProgress::new(view, steps)
}

/// Returns the steps of a request without a ticket, which follow from `awaited` alone.
pub fn unsigned_steps(awaited: &[Awaited]) -> Vec<PendingStep> {
    refine(awaited, None, || Correction::Signature)
}

/// Describes the steps of [`progress`] for people.
pub fn waits_for(view: &RequestView) -> Vec<String> {
    describe(&progress(view).steps)
}

fn describe(steps: &[PendingStep]) -> Vec<String> {
    steps.iter().map(ToString::to_string).collect()
}

fn refine(
    awaited: &[Awaited],
    decide_by: Option<Timestamp>,
    correction: impl Fn() -> Correction,
) -> Vec<PendingStep> {
    awaited
        .iter()
        .map(|step| match *step {
            Awaited::Correction(by) => {
                PendingStep::Correction(correction(), decide_by.map_or(by, |due| due.min(by)))
            }
            action => action.into(),
        })
        .collect()
}

fn decide_by(view: &RequestView) -> Option<Timestamp> {
    view.case.as_ref().and_then(|case| case.decide_by)
}

fn correction(view: &RequestView) -> Correction {
    let Some(case) = &view.case else {
        return Correction::Signature;
    };

    let entered_by = &view.request.entered_by;
    let lacks_evidence = is_sent_back(case, RuleId::R02);
    if lacks_evidence && !is_transcribed(case) {
        return Correction::Transcription(entered_by.clone());
    }
    if is_sent_back(case, RuleId::R06) {
        // For a transcribed order, the validating authority must be called back too.
        return Correction::CallBack(entered_by.clone());
    }

    // An incomplete emergency most often lacks its call-back too.
    if !lacks_evidence && !is_sent_back(case, RuleId::R21) {
        Correction::Order
    } else if is_called_back(case) {
        // The authority was already called back, so either an approver does not trust the person
        // who called, or the emergency order states no threat.
        Correction::OrderOrCallBack
    } else {
        Correction::CallBack(entered_by.clone())
    }
}

/// Returns whether any approver found the request incomplete under this rule.
fn is_sent_back(case: &CaseView, rule: RuleId) -> bool {
    case.assessments.iter().any(|said| {
        matches!(said.disposition, AssessedDisposition::Incomplete { .. })
            && RuleId::behind(said.disposition) == Some(rule)
    })
}

fn is_transcribed(case: &CaseView) -> bool {
    case.statements
        .iter()
        .any(|statement| statement.what == Stated::Transcribed)
}

fn is_called_back(case: &CaseView) -> bool {
    case.statements
        .iter()
        .any(|statement| matches!(statement.what, Stated::CalledBack { .. }))
}

/// Lists the approvers whose assessment is awaited, as in `workflow 1, 2 and legal-review 3`.
fn members(awaited: &[&Awaited]) -> String {
    let of = |asked: Role| {
        let slots: Vec<String> = awaited
            .iter()
            .filter_map(|step| match step {
                Awaited::Assessment(role, slot) if *role == asked => Some(slot.to_string()),
                _ => None,
            })
            .collect();
        (!slots.is_empty()).then(|| format!("{asked} {}", slots.join(", ")))
    };
    let roles: Vec<String> = Role::ALL.into_iter().filter_map(of).collect();
    roles.join(" and ")
}

/// Formats the number of people awaited in each committee, as in `1 workflow reviewer and 2
/// legal-review reviewers`.
fn of_each_role(awaited: &[&Awaited], who: &str) -> String {
    let roles: Vec<String> = awaited
        .iter()
        .filter_map(|step| match step {
            Awaited::Approvals(role, more) | Awaited::Releases(role, more) => {
                Some(format_count(*more, &format!("{role} {who}")))
            }
            _ => None,
        })
        .collect();
    roles.join(" and ")
}

fn format_count(count: u8, what: &str) -> String {
    match count {
        1 => format!("1 {what}"),
        _ => format!("{count} {what}s"),
    }
}

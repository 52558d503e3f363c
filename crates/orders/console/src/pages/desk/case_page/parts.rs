//! Reads all parts of a case, and works out which of them one letter can answer.

use axum::http::StatusCode;
use bailiwick_answer::order::{Outcome, Outline, Status, outcomes};
use bailiwick_api::cases::OrderCase;
use bailiwick_api::desk::{OfRequest, RequestDetail};
use bailiwick_casework::mail::{CaseMail, Delivery, MailKind, SentMail};
use bailiwick_casework::standing::{PartStanding, Stage, Standing};
use bailiwick_casework::tasks::{CaseTask, CaseTasks, Duty};
use bailiwick_envelope::request::Purpose;
use bailiwick_types::{Digest, RequestId, RequestState};

use super::head::held_back_badge;
use super::{next, order_case};
use crate::page_error::PageError;
use crate::pages::desk::assignment;
use crate::pages::desk::office::case_mail;
use crate::pages::desk::voided::is_voided;
use crate::pages::standing::{Deadline, Reader, RequestStatus};
use crate::visit::Visit;
use crate::words::codes::State;
use crate::words::office::{mail, order_case as w};
use crate::words::{arrival, desk};

/// All requests of an order that the desk keeps.
pub(super) struct WholeCase {
    pub(super) id: Digest,
    pub(super) case: OrderCase,
    pub(super) outline: Outline,
    /// The correspondence, if the desk has a mail service.
    pub(super) mail: Option<CaseMail>,
    /// The tasks, if the desk can list them.
    pub(super) tasks: Option<CaseTasks>,
    /// One row for each request.
    pub(super) rows: Vec<PartRow>,
}

/// One part of a case, with its state and its next step.
pub(super) struct PartRow {
    pub(super) request_ref: OfRequest,
    pub(super) link: String,
    pub(super) name: String,
    pub(super) state: State,
    pub(super) task: &'static str,
    pub(super) in_charge: String,
    /// Whether all that remains to be done is to send the letter.
    pub(super) is_ready: bool,
    /// Whether the letter leaves the part out, because the order's lead has not been cleared.
    pub(super) is_unmentioned: bool,
    /// The duties that the visitor can carry out.
    duties: Vec<Duty>,
    due: Option<Deadline>,
}

impl PartRow {
    /// Returns whether the visitor can do something other than send the letter.
    pub(super) fn has_work(&self) -> bool {
        !self.is_ready && self.duties.iter().any(|duty| !duty.is_reply())
    }

    /// A part that the letter leaves out has no letter to send.
    fn offers(&self, duty: Duty) -> bool {
        self.duties.contains(&duty) && !(self.is_ready && self.is_unmentioned)
    }
}

/// The step of a case that lacks requests.
pub(super) struct MissingStep {
    /// The URL of the form that enters them.
    pub(super) url: String,
    pub(super) text: String,
    /// The URL at which a clerk repeats the look-ups, or leaves a jurisdiction out.
    pub(super) action: String,
    /// Each jurisdiction, with the text of the button that leaves it out.
    pub(super) leave_out: Vec<(String, String)>,
}

/// Returns the name by which a case's page calls one of its requests.
pub(super) fn part_name(visit: &Visit, detail: &RequestDetail) -> String {
    let name = match detail.purpose {
        Purpose::Search => w::search_in,
        _ => w::records_in,
    };
    name(visit.language, detail.jurisdiction.as_str())
}

/// Returns whether the letter would give some target this outcome.
pub(super) fn has_outcome(outline: &Outline, wanted: &Outcome) -> bool {
    outcomes(outline, &[])
        .iter()
        .flatten()
        .any(|outcome| outcome == wanted)
}

impl WholeCase {
    /// Reads the case of an arrival. Returns `None` if its order has not been entered, or has a
    /// part that the visitor may not see.
    pub(super) async fn read(visit: &Visit, id: Digest) -> Result<Option<Self>, PageError> {
        let (case, outline) = match order_case::read(visit, id, None).await {
            Err(PageError::NotFound) => return Ok(None),
            Err(PageError::Refused { status, .. }) if status == StatusCode::FORBIDDEN => {
                return Ok(None);
            }
            read => read?,
        };

        let assignment = assignment::read(visit, id).await?;
        let assignee = assignment.and_then(|taken| taken.assignee);
        let tasks = next::read_tasks(visit, id).await;
        let reader = Reader::new(visit, None);
        let mut rows = Vec::new();
        for detail in &case.requests {
            let mut status = RequestStatus::in_case(&reader, detail, tasks.as_ref());
            assignment::assign_steps(visit, &mut status, assignee.as_ref()).await;
            rows.push(row(visit, &outline, detail, &status));
        }

        let mut whole = Self {
            id,
            tasks,
            rows,
            mail: case_mail::read(visit, &case).await?,
            case,
            outline,
        };
        if whole.is_sending() {
            for row in whole.rows.iter_mut().filter(|row| row.is_ready) {
                row.is_ready = false;
                row.task = visit.say(mail::DELIVERY_WAITING);
            }
        }
        Ok(Some(whole))
    }

    /// Returns whether a clerk's e-mail is on its way, and the desk lists no other reply.
    pub(super) fn is_sending(&self) -> bool {
        let is_waiting = |sent: &SentMail| {
            sent.delivery == Delivery::Waiting && sent.kind != MailKind::Acknowledgement
        };

        // The letter that a search has found nobody belongs to the task of finding.
        let mut tasks = self.tasks.iter().flat_map(|case| &case.tasks);
        let has_reply = tasks.any(|task| task.duty.is_reply() || task.duty == Duty::Find);

        let mut sent = self.mail.iter().flat_map(|mail| &mail.sent);
        sent.any(is_waiting) && !has_reply
    }

    pub(super) fn has(&self, request: RequestId) -> bool {
        self.rows
            .iter()
            .any(|row| row.request_ref.request == request)
    }

    /// Returns whether the case has a further part, other than one that was withdrawn or replaced.
    pub(super) fn has_other_than(&self, request: RequestId) -> bool {
        self.case
            .requests
            .iter()
            .any(|other| other.id != request && other.state != RequestState::Withdrawn)
    }

    /// Returns whether a request is missing, or every one was withdrawn or wrongly entered, so that
    /// only a new one can answer the order.
    pub(super) fn needs_entry(&self) -> bool {
        self.lacks_request()
            || self.case.requests.iter().all(|detail| {
                detail.state == RequestState::Withdrawn
                    || (detail.wrongly_entered == Some(true) && !is_voided(detail))
            })
    }

    /// Returns whether the order has yet to be entered in a jurisdiction that it is meant for.
    pub(super) fn lacks_request(&self) -> bool {
        self.outline.missing().next().is_some()
    }

    /// Returns the step that enters the missing requests, if there are any.
    pub(super) fn missing_step(&self, visit: &Visit) -> Option<MissingStep> {
        let missing = || self.outline.missing();
        let mut codes: Vec<&str> = missing().map(|part| part.jurisdiction.as_str()).collect();
        codes.dedup();

        // The people whom a search found are entered from that search's own step.
        let query = if missing().any(|part| part.is_search) {
            ""
        } else {
            "?only=accounts"
        };

        let order = visit.console.address(&format!("/orders/{}", self.id));
        let leave_out = |code: &&str| ((*code).to_owned(), desk::leave_out(visit.language, code));
        self.lacks_request().then(|| MissingStep {
            url: format!("{order}{query}"),
            text: desk::enter_in(visit.language, &codes.join(", ")),
            action: format!("{order}/missing"),
            leave_out: codes.iter().map(leave_out).collect(),
        })
    }

    pub(super) fn is_partial(&self) -> bool {
        !Standing::of_outline(&self.outline, false).is_final()
    }

    /// Returns whether any part has been answered.
    pub(super) fn has_sent(&self) -> bool {
        self.case
            .requests
            .iter()
            .any(|detail| detail.unsent == Some(false))
    }

    /// Returns the part whose forms the page shows: that of the first task which the visitor can
    /// do, or else that of the first task, or else the latest.
    pub(super) fn next_part(&self) -> Result<OfRequest, PageError> {
        let row_of = |task: &CaseTask| {
            self.rows
                .iter()
                .find(|row| task.request == Some(row.request_ref))
        };
        let tasks = || self.tasks.iter().flat_map(|case| &case.tasks);
        tasks()
            .find_map(|task| row_of(task).filter(|row| row.offers(task.duty)))
            .or_else(|| tasks().find_map(row_of))
            .or_else(|| self.rows.iter().find(|row| row.has_work()))
            .or(self.rows.last())
            .map(|row| row.request_ref)
            .ok_or(PageError::NotFound)
    }

    /// Changes the rows of the parts whose records would otherwise be ready to open.
    pub(super) fn note_held_back(&mut self, visit: &Visit) {
        let Some(case) = &self.tasks else {
            return;
        };
        for row in &mut self.rows {
            let opens =
                |task: &CaseTask| task.duty == Duty::Open && task.request == Some(row.request_ref);
            if case.tasks.iter().any(opens) {
                row.state = held_back_badge(visit);
                row.task = "";
            }
        }
    }

    /// Returns the earliest deadline of a part for which the authority still waits.
    pub(super) fn due(&self) -> Option<Deadline> {
        let deadlines = self.rows.iter().filter_map(|row| row.due.as_ref());
        deadlines.min_by_key(|due| due.instant).cloned()
    }
}

fn row(
    visit: &Visit,
    outline: &Outline,
    detail: &RequestDetail,
    status: &RequestStatus,
) -> PartRow {
    let stage = PartStanding::in_outline(outline, detail.id).map(|part| part.stage);
    let is_uncompared = stage == Some(Stage::Uncompared);

    // The letter also settles a part that has no task, because it leaves the sending to another.
    let alone = RequestStatus::new(&Reader::new(visit, None), detail);
    let is_ready = alone.asks(Duty::Send)
        || (alone.asks(Duty::Letter) && stage.is_none_or(Stage::is_finished))
        || (alone.asks(Duty::Find) && names_nobody(outline, detail) && !awaits_entry(outline));

    let is_unmentioned = outline
        .parts
        .iter()
        .any(|part| part.request == detail.id && part.is_unmentioned);
    let comparison = status.steps.iter().find(|step| step.duty == Duty::Compare);
    let own = || status.steps.iter().filter(|step| step.can_take);
    let step = comparison.or(own().next()).or(status.steps.first());

    PartRow {
        request_ref: OfRequest {
            jurisdiction: detail.jurisdiction,
            request: detail.id,
        },
        link: visit.case_link(detail.jurisdiction, detail.id),
        name: part_name(visit, detail),
        state: status.state,
        task: if is_uncompared {
            visit.say(arrival::COMPARE)
        } else if is_ready && is_unmentioned {
            visit.say(w::UNMENTIONED)
        } else if is_ready {
            visit.say(desk::SEND_ANSWER)
        } else {
            step.map_or("", |step| step.name)
        },
        in_charge: step.map(|step| step.in_charge.clone()).unwrap_or_default(),
        is_ready,
        is_unmentioned,
        duties: own().map(|step| step.duty).collect(),
        due: status.due.clone(),
    }
}

/// Returns whether a request is a search that has been run, and leads to no request.
fn names_nobody(outline: &Outline, detail: &RequestDetail) -> bool {
    outline.parts.iter().any(|part| {
        part.request == detail.id
            && match &part.status {
                Status::Searched(report) => {
                    !report.matches.values().any(|found| found.names_somebody())
                }
                _ => false,
            }
    })
}

/// Returns whether the clerk must go on from a search to the order, whomever the search found.
pub(super) fn awaits_entry(outline: &Outline) -> bool {
    let has_accounts = outline.targets.iter().any(|target| target.kind.is_none());
    outline.missing().any(|part| !part.is_search)
        || (has_accounts
            && outline.parts.iter().all(|part| part.is_search)
            && has_outcome(outline, &Outcome::NotSearched))
}

/// Returns whether the requests that follow an order's searches have been entered, and none has
/// failed.
pub(super) fn has_followed_searches(case: &OrderCase, outline: &Outline) -> bool {
    let following = || {
        case.requests
            .iter()
            .filter(|detail| detail.purpose != Purpose::Search)
    };
    let stands = |state: RequestState| {
        state.is_open() || state.is_disclosed() || state == RequestState::NoData
    };
    let has_people = |status: &Status| match status {
        Status::Searched(report) => {
            !report.is_closed && report.matches.values().any(|found| found.accounts > 0)
        }
        _ => false,
    };

    following().next().is_some()
        && following().all(|detail| stands(detail.state))
        && !outline.parts.iter().any(|part| has_people(&part.status))
}

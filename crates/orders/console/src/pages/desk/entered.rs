//! Has the desk enter the requests of an order, and shows what has become of each.

use askama::Template;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::{Nothing, OfHold, RequestDetail};
use bailiwick_api::moment::Moment;
use bailiwick_casework::entry_plan::{EntryPlan, Period, PlannedRequest};
use bailiwick_casework::plan::Warning;
use bailiwick_envelope::request::Purpose;
use bailiwick_service::http::ApiErrorBody;
use bailiwick_types::{Digest, Jurisdiction};
use serde::Deserialize;

use super::case_page::{self, EntryOutcome};
use super::found;
use super::lookup::describe_jurisdictions;
use super::office::holds::link_entered;
use super::over_cap::{self, CAP_FIELD, RaiseForm};
use crate::page_error::PageError;
use crate::pages::case::facts::describe_selection;
use crate::pages::standing::{Reader, RequestStatus};
use crate::pages::{Shell, page};
use crate::visit::{PathParameters, Visit};
use crate::words::errors::Explanation;
use crate::words::{self, case, desk, page_errors};

#[derive(Template)]
#[template(path = "desk/entered.html")]
struct EnteredPage {
    shell: Shell,
    requests: Vec<EntryResult>,
    raise: Option<RaiseForm>,
}

/// The result of entering an order in one jurisdiction.
pub(super) struct EntryResult {
    pub(super) jurisdiction: String,
    /// Whether the clerk must look into it.
    pub(super) is_problem: bool,
    /// The CSS class of its banner, unless it is a problem.
    pub(super) colour: &'static str,
    pub(super) lines: Vec<String>,
    /// The explanation of why the order was not entered.
    pub(super) reason: Option<Explanation>,
    pub(super) link: Option<String>,
    pub(super) link_text: &'static str,
    /// Whether the request is new, rather than one that was entered earlier.
    pub(super) is_new: bool,
}

impl EntryResult {
    /// Builds the result of a jurisdiction in which nothing was entered.
    pub(super) fn problem(jurisdiction: Jurisdiction, lines: Vec<String>) -> Self {
        Self {
            jurisdiction: jurisdiction.to_string(),
            is_problem: true,
            colour: "",
            lines,
            reason: None,
            link: None,
            link_text: "",
            is_new: false,
        }
    }
}

/// Renders the page that shows the result of entering an order in each jurisdiction.
pub(super) fn entered_page(
    visit: &Visit,
    title: &'static str,
    requests: Vec<EntryResult>,
) -> Response {
    page(&EnteredPage {
        shell: Shell::for_visit(visit, title),
        requests,
        raise: None,
    })
}

/// The desk's reply to a plan or a takeover.
#[derive(Deserialize)]
struct PlanReply {
    requests: Vec<SentRequest>,
}

/// One request in a [`PlanReply`]. It has either `entered`, or `status` and `problem`.
#[derive(Deserialize)]
struct SentRequest {
    jurisdiction: Jurisdiction,
    from: Option<Moment>,
    to: Option<Moment>,
    entered: Option<EntryReply>,
    status: Option<u16>,
    problem: Option<ApiErrorBody>,
}

/// A request that has been entered.
#[derive(Deserialize)]
pub(super) struct EntryReply {
    #[serde(flatten)]
    detail: RequestDetail,
    #[serde(default)]
    warnings: Vec<EntryWarning>,
}

#[derive(Deserialize)]
struct EntryWarning {
    code: String,
    jurisdiction: Option<Jurisdiction>,
}

/// The result of entering one request.
pub(super) struct Attempt {
    jurisdiction: Jurisdiction,
    /// The request's period, if it is one of several.
    part: Option<(Moment, Moment)>,
    pub(super) outcome: Result<EntryReply, PageError>,
    /// Whether the desk tries again by itself.
    is_planned: bool,
}

impl From<SentRequest> for Attempt {
    fn from(sent: SentRequest) -> Self {
        let status = sent.status.and_then(|code| StatusCode::from_u16(code).ok());
        let error = match status.zip(sent.problem) {
            Some((status, ApiErrorBody { error })) => PageError::Refused { status, error },
            None => PageError::Away,
        };
        Self {
            jurisdiction: sent.jurisdiction,
            part: sent.from.zip(sent.to),
            outcome: sent.entered.ok_or(error),
            is_planned: status.is_some_and(|status| status.is_server_error()),
        }
    }
}

/// Sends the requests of the case `id` to the desk. The inner error says why it has refused them
/// all.
pub(super) async fn send(
    visit: &Visit,
    id: Digest,
    requests: Vec<PlannedRequest>,
) -> Result<Result<Vec<Attempt>, EntryResult>, PageError> {
    let jurisdictions: Vec<Jurisdiction> = requests
        .iter()
        .map(|request| request.jurisdiction)
        .collect();
    let Some(&jurisdiction) = jurisdictions.first() else {
        return Ok(Ok(Vec::new()));
    };

    let plan = EntryPlan {
        clerk: None,
        requests,
    };
    match visit.post(&format!("/v1/arrivals/{id}/entry"), &plan).await {
        Ok(PlanReply { requests }) => Ok(Ok(requests.into_iter().map(Attempt::from).collect())),
        Err(error @ PageError::Refused { .. }) if jurisdictions.len() == 1 => {
            Ok(Ok(vec![Attempt {
                jurisdiction,
                part: None,
                outcome: Err(error),
                is_planned: false,
            }]))
        }
        Err(error @ PageError::Refused { .. }) => {
            let codes: Vec<&str> = jurisdictions.iter().map(Jurisdiction::as_str).collect();
            Ok(Err(EntryResult {
                jurisdiction: codes.join(", "),
                lines: vec![visit.say(desk::ENTERED_NOWHERE).to_owned()],
                ..not_done(visit, jurisdiction, error)
            }))
        }
        // Without a reply, nobody knows what has been entered.
        Err(error) => Err(error),
    }
}

/// `POST /orders/{order}/takeover`: enters the requests that a colleague has not signed in the
/// visitor's name.
pub(super) async fn take_over(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
) -> Result<Response, PageError> {
    let path = format!("/v1/arrivals/{id}/takeover");
    let PlanReply { requests } = visit.post(&path, &Nothing {}).await?;
    if requests.is_empty() {
        // The desk has only stopped them, because their entries were stored without what was asked
        // for.
        let form = visit.console.address(&format!("/orders/{id}"));
        return Ok(Redirect::to(&form).into_response());
    }

    let is_search = requests
        .iter()
        .filter_map(|sent| sent.entered.as_ref())
        .any(|reply| reply.detail.purpose == Purpose::Search);
    let mut report = Report {
        id,
        is_search,
        is_takeover: true,
        ..Report::default()
    };

    for sent in requests {
        report.add(&visit, sent.into(), None).await;
    }

    Ok(Box::pin(report.show(&visit, &[])).await)
}

/// The limits within which a request with too many records can be raised or divided.
#[derive(Clone, Copy)]
pub(super) struct Limits {
    /// The highest limit that the policy accepts.
    pub(super) allowed: u32,
    /// The request's period, if that can be divided.
    pub(super) period: Option<Period>,
}

/// The results of one entry, for the page that follows it.
#[derive(Default)]
pub(super) struct Report {
    id: Digest,
    is_search: bool,
    is_takeover: bool,
    limits: Option<Limits>,
    results: Vec<EntryResult>,
    is_entered: bool,
    has_failure: bool,
    /// The jurisdictions that need a higher limit or several periods, each with its number of
    /// records.
    raisable: Vec<(Jurisdiction, u32)>,
    proposed: Vec<Period>,
}

impl Report {
    pub(super) fn new(id: Digest, is_search: bool, limits: Limits) -> Self {
        Self {
            id,
            is_search,
            // The limit of a search counts sessions, and is always the highest possible.
            limits: (!is_search).then_some(limits),
            ..Self::default()
        }
    }

    /// Adds the result of one request. If it was entered, it is linked to `hold`.
    pub(super) async fn add(&mut self, visit: &Visit, attempt: Attempt, hold: Option<&OfHold>) {
        let jurisdiction = attempt.jurisdiction;
        let mut result = match attempt.outcome {
            Ok(reply) => {
                self.is_entered = true;
                let mut result = with_warnings(visit, &reply);
                if let Some(hold) = hold {
                    let linked = link_entered(visit, hold, jurisdiction, reply.detail.id).await;
                    result.lines.extend(linked);
                }
                result
            }
            Err(error) => {
                self.has_failure = true;
                self.failure(visit, jurisdiction, error, attempt.part.is_none())
            }
        };

        if attempt.is_planned {
            result.lines = vec![visit.say(words::case_page::ENTERING).to_owned()];
        }
        if let Some((from, to)) = attempt.part {
            let period = over_cap::describe_period(visit.language, from.0, to.0);
            result.lines.insert(0, period);
        }

        self.results.push(result);
    }

    /// Explains a failure. If a request for the whole period has too many records, this notes the
    /// remedy.
    fn failure(
        &mut self,
        visit: &Visit,
        jurisdiction: Jurisdiction,
        error: PageError,
        is_whole: bool,
    ) -> EntryResult {
        let matched = over_cap::matched_records(&error);
        let mut result = not_done(visit, jurisdiction, error);
        let Some((matched, Limits { allowed, period })) = matched.zip(self.limits) else {
            return result;
        };

        let parts = match period {
            Some(period) if is_whole && matched > allowed => {
                period.divide(matched.div_ceil(allowed.max(1)))
            }
            _ => None,
        };
        let reason = over_cap::explain(visit.language, matched, allowed, parts.is_some());
        result.reason = Some(reason);

        if let Some(parts) = parts {
            self.proposed = parts;
            self.raisable.push((jurisdiction, matched));
        } else if matched <= allowed && is_whole {
            result.link = Some(format!("#{CAP_FIELD}"));
            result.link_text = visit.say(words::arrival::RAISE_CAP);
            self.raisable.push((jurisdiction, matched));
        }

        result
    }

    /// Adds a warning of the plan to the result of its jurisdiction, or explains why that has no
    /// request.
    pub(super) fn add_warning(&mut self, visit: &Visit, warning: &Warning) {
        let (jurisdiction, subjects) = match warning {
            Warning::Undecided(jurisdiction, subjects) => (*jurisdiction, &subjects[..]),
            Warning::Nobody(jurisdiction) => (*jurisdiction, &[][..]),
            _ => return,
        };

        let is_there = |result: &&mut EntryResult| result.jurisdiction == jurisdiction.as_str();
        if let Some(result) = self.results.iter_mut().find(is_there) {
            if result.is_new {
                let left_out = |subject: &String| found::left_out(visit.language, subject);
                result.lines.extend(subjects.iter().map(left_out));
            }
            return;
        }

        let lines = match subjects {
            [] => vec![visit.say(found::NOBODY_SELECTED).to_owned()],
            _ => vec![
                desk::meant_hint(visit.language, &subjects.join(", ")),
                visit.say(found::CHOOSE).to_owned(),
            ],
        };

        self.results.push(EntryResult {
            link: Some(visit.console.address(&format!("/orders/{}/case", self.id))),
            link_text: visit.say(words::office::order_case::TITLE),
            ..EntryResult::problem(jurisdiction, lines)
        });
    }

    /// Shows the results. `submitted` has the fields of the form that was sent.
    pub(super) async fn show(self, visit: &Visit, submitted: &[(String, String)]) -> Response {
        let is_new = self.results.iter().any(|result| result.is_new);
        let title = visit.say(match (is_new, self.is_search) {
            _ if !self.is_entered => desk::NOT_READY,
            _ if self.has_failure => desk::PARTLY_ENTERED,
            (true, true) => desk::SEARCH_ENTERED,
            (true, false) => desk::ENTERED,
            (false, true) => desk::SEARCH_ENTERED_AGAIN,
            (false, false) => desk::ENTERED_AGAIN,
        });

        let raise = self.limits.and_then(|Limits { allowed, .. }| {
            RaiseForm::new(
                visit.language,
                submitted,
                &self.raisable,
                allowed,
                &self.proposed,
            )
        });

        if self.is_entered && raise.is_none() {
            let entered = EntryOutcome {
                title,
                results: self.results,
                is_takeover: self.is_takeover,
            };
            return case_page::after_entry(visit, self.id, entered).await;
        }

        page(&EnteredPage {
            shell: Shell::for_visit(visit, title),
            requests: self.results,
            raise,
        })
    }
}

/// Describes an entered request, and the desk's warnings about it.
fn with_warnings(visit: &Visit, reply: &EntryReply) -> EntryResult {
    let EntryReply { detail, warnings } = reply;
    let has = |code: &str| warnings.iter().any(|warning| warning.code == code);
    let mut result = success_result(visit, detail, has("not_applied"));
    if has("replaces_request") {
        let text = visit.say(words::office::mail::REPLACES_REQUEST);
        result.lines.push(text.to_owned());
    }

    let lead = warnings
        .iter()
        .find(|warning| warning.code == "lead_missing");
    if let Some(lead) = lead.and_then(|warning| warning.jurisdiction) {
        let text = desk::lead_missing(visit.language, lead.as_str());
        result.lines.push(text);
    }
    if has("needs_time_of_issue") {
        let text = crate::texts::service_error::CODE_NEEDS_TIME_OF_ISSUE;
        result.lines.insert(0, visit.say(text).to_owned());
    }
    if has("shares_case") {
        let text = visit.say(words::office::mail::SHARES_CASE);
        result.lines.insert(0, text.to_owned());
        result.is_problem = true;
    }

    if has("before_restore") {
        let text = if has("answered_before") {
            desk::ANSWERED_BEFORE
        } else {
            desk::BEFORE_RESTORE
        };
        result.lines.insert(0, visit.say(text).to_owned());
        result.is_problem = true;
    }

    result
}

/// Describes an entered request. `is_dropped` says that it existed, and lacks the clerk's changes.
fn success_result(visit: &Visit, detail: &RequestDetail, is_dropped: bool) -> EntryResult {
    let language = visit.language;
    let standing = RequestStatus::new(&Reader::new(visit, None), detail);
    let records = describe_selection(language, detail);
    let is_search = detail.purpose == Purpose::Search;

    let before = match detail.entered_by == visit.person {
        _ if is_dropped => Some(visit.say(desk::NOT_APPLIED).to_owned()),
        false => Some(desk::entered_before(
            visit.language,
            detail.entered_by.as_str(),
        )),
        true if detail.entered_before == Some(true) => {
            Some(visit.say(desk::ENTERED_YOURSELF).to_owned())
        }
        true => None,
    };

    let elsewhere = detail
        .elsewhere
        .as_ref()
        .map_or(0, |others| others.requests.len());
    let elsewhere = (elsewhere > 0).then(|| desk::asked_elsewhere(visit.language, elsewhere));

    let unchecked = detail.elsewhere.as_ref().and_then(|others| {
        crate::pages::jurisdiction_sentence(language, &others.missing, case::earlier_missing)
    });
    let whereabouts = detail
        .records
        .as_ref()
        .map(|records| describe_jurisdictions(language, records));

    let first = [format!("{}: {records}", visit.say(case::FOUND))];
    let link = format!("/requests/{}/{}", detail.jurisdiction, detail.id);
    EntryResult {
        is_new: before.is_none(),
        jurisdiction: detail.jurisdiction.to_string(),
        is_problem: is_dropped,
        colour: standing.banner(),
        lines: first
            .into_iter()
            .chain(is_search.then(|| visit.say(desk::SEARCH_HINT).to_owned()))
            .chain(before)
            .chain(elsewhere)
            .chain(unchecked)
            .chain(whereabouts.into_iter().flatten())
            .collect(),
        reason: None,
        link: Some(visit.console.address(&link)),
        link_text: visit.say(desk::SEE_REQUEST),
    }
}

pub(super) fn not_done(
    visit: &Visit,
    jurisdiction: Jurisdiction,
    page_error: PageError,
) -> EntryResult {
    let (_, why) = page_errors::title_and_explanation(
        visit.language,
        &page_error,
        &visit.console.config.origin,
    );
    EntryResult {
        reason: Some(why),
        ..EntryResult::problem(jurisdiction, vec![visit.say(desk::NOT_ENTERED).to_owned()])
    }
}

//! Converts the result of entering an order into the desk's reply: the request with its warnings,
//! or a problem.

use axum::http::StatusCode;
use bailiwick_api::desk::{EnterRequest, OrderPackage, RequestDetail};
use bailiwick_api::edge::ErrorBody;
use bailiwick_api::moment::Moment;
use bailiwick_api::schema::{Described, Object, Schemas};
use bailiwick_case::plan::Step;
use bailiwick_casework::entry::read_package;
use bailiwick_casework::order_schema::{self, locate};
use bailiwick_casework::standing::{Cause, MissingPart};
use bailiwick_casework::submission::{MissingFilesCause, SubmissionError, Warning};
use bailiwick_daemon::failure::FailureKind;
use bailiwick_policy::{Order, OrderRefusal};
use bailiwick_service::http::{ApiErrorBody, Problem};
use bailiwick_types::{Jurisdiction, RequestId};
use serde::Serialize;
use serde_json::Value;

/// The reply to entering a request.
#[derive(Default, Serialize)]
pub(super) struct EntryReply {
    /// The request, unless the call only checks or announces it.
    #[serde(flatten)]
    pub(super) detail: Option<RequestDetail>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) warnings: Vec<WarningLine>,
}

impl Described for EntryReply {
    /// The document adds `warnings` to `RequestDetail`, so that generated clients keep that type
    /// for an entry. Released documents describe the field beside the reference, so it stands there
    /// too.
    fn schema(schemas: &mut Schemas) -> Value {
        let mut warnings = schemas.of::<Vec<WarningLine>>();
        warnings["description"] =
            "What may need the clerk's attention. Absent if there is nothing.".into();
        let mut schema = schemas.of::<RequestDetail>();
        schema["properties"] = serde_json::json!({ "warnings": warnings });
        schema
    }
}

/// The reply to checking or announcing a request, which has only warnings.
#[derive(Serialize)]
pub(super) struct EntryPreparation(pub(super) EntryReply);

impl Described for EntryPreparation {
    const NAME: Option<&'static str> = Some("EntryPreparation");

    fn schema(schemas: &mut Schemas) -> Value {
        Object::new("The reply to checking or announcing a request.")
            .field::<Vec<WarningLine>>(schemas, "warnings", "What may need attention.", true)
            .finish(true)
    }
}

/// The reply to entering all requests of an order.
#[derive(Serialize)]
pub(super) struct EntryOutcomes {
    pub(super) requests: Vec<EntryOutcome>,
}

impl Described for EntryOutcomes {
    const NAME: Option<&'static str> = Some("EntryOutcomes");

    fn schema(schemas: &mut Schemas) -> Value {
        Object::new("What has become of the requests of an entry.")
            .field::<Vec<EntryOutcome>>(
                schemas,
                "requests",
                "The requests, in the order of sending.",
                false,
            )
            .finish(false)
    }
}

/// What has become of one planned request.
#[derive(Serialize)]
pub(super) struct EntryOutcome {
    pub(super) jurisdiction: Jurisdiction,
    #[serde(skip)]
    pub(super) is_search: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    from: Option<Moment>,
    #[serde(skip_serializing_if = "Option::is_none")]
    to: Option<Moment>,
    #[serde(skip_serializing_if = "Option::is_none")]
    entered: Option<EntryReply>,
    #[serde(skip_serializing_if = "Option::is_none")]
    status: Option<u16>,
    #[serde(skip_serializing_if = "Option::is_none")]
    problem: Option<ApiErrorBody>,
}

impl EntryOutcome {
    /// Describes the reply to the next request of `step`.
    pub(super) fn new(step: &Step, reply: Result<EntryReply, Problem>) -> Self {
        let (entered, failure) = match reply {
            Ok(entered) => (Some(entered), None),
            Err(problem) => (None, Some(problem.into_parts())),
        };
        Self {
            jurisdiction: step.jurisdiction,
            is_search: step.is_search,
            from: step.periods.first().map(|period| period.from.into()),
            to: step.periods.first().map(|period| period.to.into()),
            entered,
            status: failure.as_ref().map(|(status, _)| status.as_u16()),
            problem: failure.map(|(_, error)| ApiErrorBody { error }),
        }
    }

    /// Returns whether the request stays planned, because a server has failed.
    pub(super) fn is_pending(&self) -> bool {
        self.status.is_some_and(|status| status >= 500)
    }

    pub(super) fn is_refused(&self) -> bool {
        self.entered.is_none() && !self.is_pending()
    }

    pub(super) fn is_too_large(&self) -> bool {
        self.problem.iter().any(|body| body.error.matched.is_some())
    }
}

impl Described for EntryOutcome {
    const NAME: Option<&'static str> = Some("EntryOutcome");

    fn schema(schemas: &mut Schemas) -> Value {
        let status = "The status of the failure. From 500 on, the request stays planned, and the desk tries it again.";
        Object::new(
            "What has become of one request. It has either `entered`, or `status` and `problem`.",
        )
        .field::<Jurisdiction>(schemas, "jurisdiction", "The jurisdiction.", false)
        .field::<Moment>(
            schemas,
            "from",
            "The start of its part of a divided period.",
            true,
        )
        .field::<Moment>(schemas, "to", "The end of that part.", true)
        .field::<RequestDetail>(schemas, "entered", "The request.", true)
        .field::<u32>(schemas, "status", status, true)
        .field::<ErrorBody>(schemas, "problem", "The reason for the failure.", true)
        .finish(false)
    }
}

/// A warning in the desk's reply.
#[derive(Debug, Serialize)]
pub(super) struct WarningLine {
    code: &'static str,
    message: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    jurisdiction: Option<Jurisdiction>,
}

impl WarningLine {
    fn new(code: &'static str, message: impl Into<String>) -> Self {
        Self {
            code,
            message: message.into(),
            jurisdiction: None,
        }
    }

    /// Returns the warning that an order was entered without the files of its arrival.
    pub(super) fn attachments_missing() -> Self {
        let message = "the order's `documents` do not name the arrival's files, so the approvers get no original: \
                       correct `documents`, or list the files in `attachments`";
        Self::new("attachments_missing", message)
    }

    /// Returns the warning that a program has entered a scanned order in its own name.
    pub(super) fn clerk_missing() -> Self {
        let message = "nobody can sign the transcription: unless a file has the authority's electronic seal, withdraw \
                       the request, and enter the order again with `clerk`";
        Self::new("clerk_missing", message)
    }

    /// Returns the warning that a sealed order was entered without the clerk whom the call names.
    pub(super) fn clerk_not_needed() -> Self {
        let message = "the original has the authority's electronic seal, so no clerk signs a transcription, and the \
                       request is entered in the caller's name";
        Self::new("clerk_not_needed", message)
    }

    /// Returns the warning that the open request for an order has another clerk than the call
    /// names.
    pub(super) fn clerk_not_applied() -> Self {
        let message = "a request for this order is already open in the name in `entered_by`: to change its clerk, \
                       withdraw it, and enter the order again";
        Self::new("not_applied", message)
    }

    /// Returns the warning that the desk knows of an answer which a restore has removed from the
    /// vaults.
    pub(super) fn answered_before(request: RequestId) -> Self {
        Self::new(
            "answered_before",
            format!(
                "request {request}, with the same authority and reference, was answered before the vaults were \
                 restored: withdraw the new request if it is for the same order"
            ),
        )
    }

    /// Returns the warning that entering a changed order has replaced a request.
    pub(super) fn replaces_request(request: RequestId) -> Self {
        Self::new(
            "replaces_request",
            format!(
                "request {request} was entered from this arrival with another text, and has been stopped unless it \
                 was already answered: if it is for a separate order, enter that from an arrival of its own"
            ),
        )
    }

    /// Returns the warning that the order needs a further request, unless the caller has announced
    /// that.
    pub(super) fn part_missing(part: &MissingPart) -> Option<Self> {
        let why = match part.cause {
            Cause::Records => "has records of the order's accounts",
            Cause::FailedLookup(_) => "has not answered the look-up of the order's accounts",
            Cause::Search => "allows this search too",
            Cause::Announced => return None,
        };
        Some(Self {
            code: "part_missing",
            message: format!(
                "{} {why}: the answer is partial until the order is entered there, or that part is left out",
                part.jurisdiction
            ),
            jurisdiction: Some(part.jurisdiction),
        })
    }

    /// Returns the warning that the order has no request in its lead.
    pub(super) fn lead_missing(lead: Jurisdiction) -> Self {
        let message = format!(
            "{lead} leads this order: until it is entered there, the authority cannot be told that no data are held"
        );
        Self {
            jurisdiction: Some(lead),
            ..Self::new("lead_missing", message)
        }
    }

    /// Returns the warning that several orders were entered from one arrival.
    pub(super) fn shares_case() -> Self {
        let message = "another order was entered from this arrival, and its requests stay: answer each request by \
                       itself, because the case's letter treats both orders as one";
        Self::new("shares_case", message)
    }

    /// Returns the warning that an order was answered with an open request whose order may differ.
    pub(super) fn not_applied() -> Self {
        let message = "a request for this order is already open and stays as it is, so changes in this entry were not \
                       applied; to correct the request, replace it with `bailiwick request narrow`";
        Self::new("not_applied", message)
    }
}

impl Described for WarningLine {
    const NAME: Option<&'static str> = Some("EntryWarning");

    fn schema(schemas: &mut Schemas) -> Value {
        Object::new("A fact about an entered request that may need the clerk's attention.")
            .field::<String>(schemas, "code", "The kind of warning, for programs.", false)
            .field::<String>(schemas, "message", "The warning in English.", false)
            .field::<Jurisdiction>(
                schemas,
                "jurisdiction",
                "The jurisdiction of a `part_missing` or a `lead_missing`.",
                true,
            )
            .finish(false)
    }
}

/// Logs the warnings, and converts them for the reply.
///
/// A failed upload becomes an error. Repeating the call gives the same request and sends its files
/// again, so the caller should retry.
pub(super) fn warning_lines(warnings: &[Warning]) -> Result<Vec<WarningLine>, Problem> {
    log_warnings(warnings);
    warnings
        .iter()
        .map(|warning| match warning {
            Warning::MissingFiles {
                cause: MissingFilesCause::UploadFailed(failure),
                ..
            } => Err(failure.clone().into()),
            _ => Ok(WarningLine::new(warning.code(), warning.to_string())),
        })
        .collect()
}

/// Logs the warnings about data that the vaults did not keep. The others concern only the clerk,
/// and name parties to the case.
fn log_warnings(warnings: &[Warning]) {
    for warning in warnings {
        if matches!(
            warning,
            Warning::CoverNote(_) | Warning::AliasesMissing(_) | Warning::MissingFiles { .. }
        ) {
            tracing::warn!(target: "bailiwick_desk::orders", "{warning}");
        }
    }
}

/// Parses an order. An error names its wrong field.
pub(super) fn read_order(package: &OrderPackage) -> Result<(Order, bool), Problem> {
    read_package(package)
        .map_err(|refusal| text_problem::<order_schema::Order>("order", &package.order, refusal))
}

/// Converts the refusal of a call whose order is well-formed. It names a wrong field of the
/// findings.
pub(super) fn findings_problem(ask: &EnterRequest, refusal: OrderRefusal) -> Problem {
    let text = ask.findings.as_deref().unwrap_or_default();
    text_problem::<order_schema::Findings>("order.findings", text, refusal)
}

fn text_problem<T: Described>(outer: &str, text: &str, refusal: OrderRefusal) -> Problem {
    let Some(fault) = locate::<T>(text, &refusal) else {
        return refusal.into();
    };
    let field = format!("{outer}.{}", fault.field);
    Problem::input(
        field.trim_end_matches('.'),
        refusal.code.as_str(),
        &fault.reason,
    )
}

/// Returns the problem of a call that may succeed later.
pub(super) fn unavailable(reason: &str) -> Problem {
    Problem::new(
        StatusCode::SERVICE_UNAVAILABLE,
        "call",
        "unavailable",
        reason,
    )
}

/// Converts the reason why an order was not entered into an HTTP problem.
pub(super) fn submission_problem(error: SubmissionError) -> Problem {
    let status = StatusCode::SERVICE_UNAVAILABLE;
    match error {
        SubmissionError::Lookup(failure) | SubmissionError::Submit(failure) => failure.into(),
        SubmissionError::Unfinished {
            failure, warnings, ..
        } => {
            log_warnings(&warnings);
            failure.into()
        }
        SubmissionError::Namesake(failure) => {
            let reason = format!("{}: {}", failure.why, failure.remedy);
            let field = "order.scope.subjects";
            if failure.kind == FailureKind::Unreachable {
                Problem::new(status, field, "unavailable", &reason)
            } else {
                Problem::input(field, "ambiguous", &reason)
            }
        }
        SubmissionError::RetractedLink => {
            let reason =
                "a record that the search found has been retracted: enter the search again";
            Problem::input("found", "retracted", reason)
        }
        SubmissionError::LaterHolder => {
            let reason = "the order keeps the time of its first entry, and the search has found a later confirmation of its number: enter it again, which leaves that confirmation out if the vaults answer";
            Problem::input("found", "retracted", reason)
        }
        SubmissionError::TooManySpellings => {
            let reason = "with both letter cases of its UUIDs, the order names more than 256 accounts: enter it in parts";
            Problem::input("subjects", "length", reason)
        }
        SubmissionError::ProofsTooLarge => {
            let reason = "the proofs of whom the order means do not fit into 1 MiB: enter it several times, \
                          each time for some of its numbers and addresses";
            Problem::input("enter.subjects", "length", reason)
        }
        SubmissionError::Unverifiable => {
            let reason = "no officer signed the order, and the files with the authority's seal are larger than \
                          1 MiB: ask the authority for a smaller file, or for the order signed by its officer";
            Problem::input("attachments", "unverifiable", reason)
        }
        SubmissionError::SecondMinute => {
            let reason = "this order was entered for another minute of an account: withdraw that request if nothing has been released for it; otherwise that address needs a new order, and you can enter the phone numbers and the other accounts without it";
            Problem::input("order.scope.last_address", "second_minute", reason)
        }
        SubmissionError::NeedsTimeOfIssue => {
            let reason = "with only a date, the order counts as the one of this case whose last address was already disclosed: if it is a new order, ask the authority for its time of issue";
            Problem::input("order.issued_at", "needs_time_of_issue", reason)
        }
        SubmissionError::LaterAddress => {
            let reason =
                "a later address of an account was stored in the meantime: enter the order again";
            Problem::input("order.scope.last_address", "later_address", reason)
        }
        SubmissionError::PanelRefused(place) => {
            let reason = format!(
                "the rights panel has refused this order's request in {place}: no further part is entered until that panel consents to a new request"
            );
            Problem::input("order", "panel_refused", &reason)
        }
        SubmissionError::PanelSilent(place, failure) => {
            let reason = format!(
                "could not find out whether the rights panel in {place} has refused this order ({failure}): enter this part again once {place} answers"
            );
            Problem::new(status, "order", "unavailable", &reason)
        }
        SubmissionError::Seal(error) => {
            Problem::new(status, "certificate", "not_sealed", &error.to_string())
        }
    }
}

#[cfg(test)]
mod tests {
    use axum::response::IntoResponse;
    use bailiwick_casework::review::views;
    use bailiwick_client::CallFailure;
    use bailiwick_envelope::case::Awaited;
    use bailiwick_testkit::requests::{in_review, request};
    use serde_json::json;

    use super::*;

    fn missing_files(cause: MissingFilesCause) -> [Warning; 1] {
        [Warning::MissingFiles {
            kept: 1,
            total: 2,
            cause,
        }]
    }

    #[test]
    fn warnings_are_added_to_the_request_that_older_callers_read() {
        let detail = views::detail(&in_review(request("DE"), Awaited::Recipient));
        let reply = |warnings: &[Warning]| {
            json!(EntryReply {
                detail: Some(detail.clone()),
                warnings: warning_lines(warnings).expect("no failed upload"),
            })
        };
        assert_eq!(reply(&[]), json!(detail));
        let warned = reply(&missing_files(MissingFilesCause::NoRoom));
        assert_eq!(warned["warnings"][0]["code"], "files_missing");
        assert!(Schemas::fault::<EntryReply>(&warned).is_none());
        let read: RequestDetail = serde_json::from_value(warned).expect("a request");
        assert_eq!(read, detail);
    }

    #[test]
    fn the_reply_to_a_check_is_described() {
        let reply = json!(EntryPreparation(EntryReply::default()));
        assert_eq!(Schemas::fault::<EntryPreparation>(&reply), None);
    }

    #[test]
    fn a_failed_upload_tells_the_caller_to_retry() {
        let cause = MissingFilesCause::UploadFailed(CallFailure::Deadline {
            outcome_unknown: true,
            last: "timed out".to_owned(),
        });
        let problem = warning_lines(&missing_files(cause)).expect_err("an error");
        assert_eq!(
            problem.into_response().status(),
            StatusCode::SERVICE_UNAVAILABLE
        );
    }
}

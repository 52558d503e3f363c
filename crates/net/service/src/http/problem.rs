//! The HTTP error response of the services. It has a status, the field at fault, and a stable error
//! code.

use axum::Json;
use axum::http::header::RETRY_AFTER;
use axum::http::{HeaderName, HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use bailiwick_api::Refusal;
use bailiwick_api::edge::FieldError;
use bailiwick_client::{CallFailure, SendError, VaultRefusal};
use bailiwick_daemon::http::Denial;
use bailiwick_policy::{ErrorCause, OrderRefusal};
use bailiwick_types::RejectionCode;

use super::{ApiError, ApiErrorBody};

/// The `Retry-After` value, in seconds, when the cluster is temporarily unavailable.
const PAUSE: HeaderValue = HeaderValue::from_static("2");

/// An error that a handler returns as its HTTP response.
#[derive(Debug)]
pub struct Problem {
    status: StatusCode,
    error: Box<ApiError>,
    /// An optional response header. The boxes keep handlers' `Result` types small.
    header: Option<Box<(HeaderName, HeaderValue)>>,
}

impl Problem {
    /// Creates a 422 error for invalid input.
    pub fn input(field: &str, code: &str, reason: &str) -> Self {
        Self::new(StatusCode::UNPROCESSABLE_ENTITY, field, code, reason)
    }

    /// Creates a 404 error for an object that does not exist.
    pub fn missing(field: &str, reason: &str) -> Self {
        Self::new(StatusCode::NOT_FOUND, field, "not_found", reason)
    }

    /// Creates an error with the given status. Status 503 also gets a `Retry-After` header.
    pub fn new(status: StatusCode, field: &str, code: &str, reason: &str) -> Self {
        let header =
            (status == StatusCode::SERVICE_UNAVAILABLE).then(|| Box::new((RETRY_AFTER, PAUSE)));
        Self {
            status,
            error: Box::new(FieldError::new(field, code, reason).into()),
            header,
        }
    }

    /// Adds the specific cause, if there is one.
    #[must_use]
    pub fn because(mut self, cause: impl Into<Option<ErrorCause>>) -> Self {
        self.error.cause = cause.into();
        self
    }

    /// Adds the line of an uploaded file at which the error was found.
    #[must_use]
    pub fn at_line(mut self, line: u64) -> Self {
        self.error.line = Some(line);
        self
    }

    /// Returns the status and the error, for a reply that reports on several calls.
    pub fn into_parts(self) -> (StatusCode, ApiError) {
        (self.status, *self.error)
    }

    /// Sets a response header that tells the caller how to proceed.
    pub fn with(mut self, name: HeaderName, value: HeaderValue) -> Self {
        self.header = Some(Box::new((name, value)));
        self
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let body = ApiErrorBody { error: *self.error };
        let mut response = (self.status, Json(body)).into_response();
        response
            .headers_mut()
            .extend(self.header.map(|header| *header));
        response
    }
}

/// Builds an error response directly.
pub fn refuse(status: StatusCode, field: &str, code: &str, reason: &str) -> Response {
    Problem::new(status, field, code, reason).into_response()
}

impl From<Denial> for Problem {
    fn from(denial: Denial) -> Self {
        Self::new(denial.status(), &denial.field, &denial.code, &denial.reason)
    }
}

impl From<SendError> for Problem {
    fn from(error: SendError) -> Self {
        CallFailure::from(error).into()
    }
}

impl From<CallFailure> for Problem {
    fn from(failure: CallFailure) -> Self {
        let reason = failure.to_string();
        let problem = |status, field, code| Self::new(status, field, code, &reason);
        match &failure {
            CallFailure::Refused(refusal) => Self::from_vault_refusal(refusal),
            CallFailure::NotAuthorised(_) => {
                problem(StatusCode::BAD_GATEWAY, "service", "not_authorised")
            }
            CallFailure::Deadline {
                outcome_unknown, ..
            } => {
                if *outcome_unknown {
                    problem(StatusCode::SERVICE_UNAVAILABLE, "call", "outcome_unknown")
                } else {
                    problem(StatusCode::SERVICE_UNAVAILABLE, "call", "unreachable")
                }
            }
            CallFailure::Malformed(_) => problem(StatusCode::BAD_GATEWAY, "service", "version"),
        }
    }
}

impl Problem {
    fn from_vault_refusal(refusal: &Refusal) -> Self {
        let reason = refusal.to_string();
        let problem = |status, field, code| Self::new(status, field, code, &reason);
        match refusal {
            Refusal::NotLeader { .. } | Refusal::Overloaded | Refusal::Unavailable => {
                problem(StatusCode::SERVICE_UNAVAILABLE, "call", "unavailable")
            }
            Refusal::Unknown => problem(StatusCode::SERVICE_UNAVAILABLE, "call", "outcome_unknown"),
            Refusal::NoSuchShard(_) => problem(StatusCode::NOT_FOUND, "jurisdiction", "not_served"),
            Refusal::NotFound(_) => match refusal.into() {
                VaultRefusal::TooOld { .. } => {
                    let reason = "a vault is too old for this call: upgrade all vaults";
                    Self::new(StatusCode::BAD_GATEWAY, "service", "version", reason)
                }
                _ => problem(StatusCode::NOT_FOUND, "request", "not_found"),
            },
            Refusal::Rejected { code, .. } if *code == RejectionCode::NotEnrolled => {
                problem(StatusCode::FORBIDDEN, "jurisdiction", code.as_str())
            }
            Refusal::Rejected { code, message } => {
                let field = field_for_rejection(code);

                // Many messages begin with the field's name, which need not be shown twice.
                let reason = message
                    .strip_prefix(&format!("{field}: "))
                    .unwrap_or(message);
                let mut conflict = Self::new(StatusCode::CONFLICT, field, code.as_str(), reason);
                if let VaultRefusal::OverCap { found, .. } = refusal.into() {
                    conflict.error.matched = Some(found);
                }

                conflict
            }
            Refusal::Malformed(_) => problem(StatusCode::BAD_GATEWAY, "service", "version"),
            Refusal::Store => problem(StatusCode::BAD_GATEWAY, "service", "store"),
        }
    }
}

/// Returns the field of a call that a vault's rejection is about.
fn field_for_rejection(code: &RejectionCode) -> &'static str {
    use RejectionCode as Code;

    match code {
        Code::CaseTurn => "turn",
        Code::CaseValidation | Code::CaseValidator => "validation",
        Code::CaseObjectionLate => "objection",
        Code::ChangeCallback => "callback",
        Code::ChangePerson | Code::ChangeSignature | Code::ChangeTime | Code::ChangeOther => {
            "signed"
        }
        Code::DecisionNoOrder => "order",
        Code::DecisionUnknown => "decision",
        Code::HoldNoTerms => "preservation",
        Code::HoldOtherJurisdiction => "hold.jurisdiction",
        Code::HoldPlacedAt => "hold.placed_at",
        Code::HoldPeriod => "hold.expires_at",
        Code::HoldAuthority => "hold.authority",
        Code::HoldReplayed => "hold.order",
        Code::HoldExtensions => "extension",
        Code::HoldUntil => "hold.until",
        Code::OtherSeat => "slot",
        Code::PartitionCount => "partitions",
        Code::PartitionTouched | Code::PartitionWhole | Code::PartitionPartsMissing => "parts",
        Code::RequestCopies => "documents",
        Code::RequestTicket => "ticket",
        Code::RequestLifetime => "not_after",
        Code::RequestFiles => "files",
        Code::RequestTooManyWithReference => "reference",
        Code::RetentionNoTerms | Code::RetentionPartitioned => "retention",
        Code::RetentionOtherPartition => "subject",
        Code::StatementPerson => "statement.by",
        _ => "request",
    }
}

/// Converts the refusal of an order. It keeps the legal refusal code, because that code is passed
/// on to the authority.
impl From<OrderRefusal> for Problem {
    fn from(refusal: OrderRefusal) -> Self {
        let field = match refusal.field {
            "json" => "order".to_owned(),
            field => format!("order.{field}"),
        };
        Self::input(&field, refusal.code.as_str(), &refusal.reason).because(refusal.cause)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_code_of_a_rejection_decides_the_field() {
        for (code, message, field, reason) in [
            ("other_seat", "slot: is taken", "slot", "is taken"),
            ("other_seat", "it is taken", "slot", "it is taken"),
            ("frozen", "note: try later", "request", "note: try later"),
            ("of-another-release", "no", "request", "no"),
        ] {
            let problem = Problem::from_vault_refusal(&Refusal::Rejected {
                code: code.into(),
                message: message.to_owned(),
            });
            assert_eq!(problem.status, StatusCode::CONFLICT);
            assert_eq!(*problem.error, FieldError::new(field, code, reason).into());
        }
    }

    #[test]
    fn the_number_of_matches_has_a_field_of_its_own() {
        let refusal = VaultRefusal::OverCap {
            found: 140,
            cap: 100,
        };
        let problem = Problem::from_vault_refusal(&refusal.into());
        assert_eq!(problem.error.matched, Some(140));
    }

    #[test]
    fn a_vault_that_is_too_old_does_not_make_a_request_unknown() {
        let code = |text: &str| {
            let problem = Problem::from_vault_refusal(&Refusal::NotFound(text.to_owned()));
            problem.error.basic.code.as_str().to_owned()
        };
        assert_eq!(code("operation read-losses there"), "version");
        assert_eq!(code("request 25388b61"), "not_found");
    }
}

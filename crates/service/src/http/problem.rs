//! Why a call was not done, as its HTTP answer: a status, and the field at fault with a stable code.

use axum::Json;
use axum::http::header::RETRY_AFTER;
use axum::http::{HeaderName, HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use bailiwick_api::Refusal;
use bailiwick_api::edge::{ErrorBody, FieldError};
use bailiwick_client::CallFailure;
use bailiwick_policy::OrderRefusal;
use bailiwick_types::RejectionCode;

/// Seconds after which a cluster that could not do it just now is worth another call.
const PAUSE: HeaderValue = HeaderValue::from_static("2");

/// A call that was not done.
#[derive(Debug)]
pub struct Problem {
    status: StatusCode,
    error: FieldError,
    /// Boxed, so that results of calls stay small.
    header: Option<Box<(HeaderName, HeaderValue)>>,
}

impl Problem {
    /// The caller's input is wrong.
    pub fn input(field: &str, code: &str, reason: &str) -> Self {
        Self::new(StatusCode::UNPROCESSABLE_ENTITY, field, code, reason)
    }

    /// What the path names is not there.
    pub fn missing(field: &str, reason: &str) -> Self {
        Self::new(StatusCode::NOT_FOUND, field, "not_found", reason)
    }

    /// A problem with a status of its own.
    pub fn new(status: StatusCode, field: &str, code: &str, reason: &str) -> Self {
        let header =
            (status == StatusCode::SERVICE_UNAVAILABLE).then(|| Box::new((RETRY_AFTER, PAUSE)));
        Self {
            status,
            error: FieldError::new(field, code, reason),
            header,
        }
    }

    /// The same with a header that tells the caller what to do.
    pub fn with(mut self, name: HeaderName, value: HeaderValue) -> Self {
        self.header = Some(Box::new((name, value)));
        self
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let body = ErrorBody { error: self.error };
        let mut response = (self.status, Json(body)).into_response();
        response
            .headers_mut()
            .extend(self.header.map(|header| *header));
        response
    }
}

/// A refusal as a response.
pub fn refuse(status: StatusCode, field: &str, code: &str, reason: &str) -> Response {
    Problem::new(status, field, code, reason).into_response()
}

impl From<CallFailure> for Problem {
    fn from(failure: CallFailure) -> Self {
        let reason = failure.to_string();
        let of = |status, field, code| Self::new(status, field, code, &reason);
        match &failure {
            CallFailure::Refused(refusal) => Self::of_refusal(refusal),
            CallFailure::NotAuthorised(_) => {
                of(StatusCode::BAD_GATEWAY, "service", "not_authorised")
            }
            CallFailure::Deadline {
                outcome_unknown, ..
            } => match outcome_unknown {
                true => of(StatusCode::SERVICE_UNAVAILABLE, "call", "outcome_unknown"),
                false => of(StatusCode::SERVICE_UNAVAILABLE, "call", "unreachable"),
            },
            CallFailure::Malformed(_) => of(StatusCode::BAD_GATEWAY, "service", "version"),
        }
    }
}

impl Problem {
    fn of_refusal(refusal: &Refusal) -> Self {
        let reason = refusal.to_string();
        let of = |status, field, code| Self::new(status, field, code, &reason);
        match refusal {
            Refusal::NotLeader { .. } | Refusal::Overloaded | Refusal::Unavailable => {
                of(StatusCode::SERVICE_UNAVAILABLE, "call", "unavailable")
            }
            Refusal::Unknown => of(StatusCode::SERVICE_UNAVAILABLE, "call", "outcome_unknown"),
            Refusal::NoSuchShard(_) => of(StatusCode::NOT_FOUND, "jurisdiction", "not_served"),
            Refusal::NotFound(_) => of(StatusCode::NOT_FOUND, "request", "not_found"),
            Refusal::Rejected { code, .. } if *code == RejectionCode::NotEnrolled => {
                of(StatusCode::FORBIDDEN, "jurisdiction", code.as_str())
            }
            // "field: reason" is how the state machine speaks.
            Refusal::Rejected { code, message } => {
                let (field, reason) = message
                    .split_once(": ")
                    .filter(|(field, _)| {
                        field
                            .bytes()
                            .all(|b| b.is_ascii_lowercase() || b"_.".contains(&b))
                    })
                    .unwrap_or(("request", message));
                Self::new(StatusCode::CONFLICT, field, code.as_str(), reason)
            }
            Refusal::Malformed(_) => of(StatusCode::BAD_GATEWAY, "service", "version"),
            Refusal::Store => of(StatusCode::BAD_GATEWAY, "service", "store"),
        }
    }
}

/// The refusal of an order, in the domain's own words: its code is answered to the authority.
impl From<OrderRefusal> for Problem {
    fn from(refusal: OrderRefusal) -> Self {
        let field = match refusal.field {
            "json" => "order".to_owned(),
            field => format!("order.{field}"),
        };
        Self::input(&field, refusal.code.as_str(), &refusal.reason)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_has_the_word_of_a_rejection() {
        let words = ["not-home", "not_home", "frozen", "of-another-release"];
        for word in words.map(str::to_owned) {
            let problem = Problem::of_refusal(&Refusal::Rejected {
                code: word.clone().into(),
                message: "slot: belongs to another member".to_owned(),
            });
            assert_eq!(problem.status, StatusCode::CONFLICT);
            assert_eq!(
                problem.error,
                FieldError::new("slot", &word, "belongs to another member")
            );
        }
    }
}

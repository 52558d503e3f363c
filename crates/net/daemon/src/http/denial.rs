//! The refusal of a call, in a form that can be passed to another process.

use hyper::StatusCode;
use serde::{Deserialize, Serialize};

/// Why a service does not answer a call. It becomes the error in the HTTP response.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{field}: {reason}")]
pub struct Denial {
    status: u16,
    /// The part of the call that is at fault.
    pub field: String,
    /// A stable code for programs to match on.
    pub code: String,
    /// An explanation for people.
    pub reason: String,
}

impl Denial {
    /// Creates a denial with the given status.
    pub fn new(status: StatusCode, field: &str, code: &str, reason: &str) -> Self {
        Self {
            status: status.as_u16(),
            field: field.to_owned(),
            code: code.to_owned(),
            reason: reason.to_owned(),
        }
    }

    /// Creates a denial with status 422, for invalid input.
    pub fn input(field: &str, code: &str, reason: &str) -> Self {
        Self::new(StatusCode::UNPROCESSABLE_ENTITY, field, code, reason)
    }

    /// Returns the status of the HTTP response.
    pub fn status(&self) -> StatusCode {
        StatusCode::from_u16(self.status).unwrap_or(StatusCode::BAD_GATEWAY)
    }
}

//! The error type of the console's handlers. The user sees each error as an explanatory page.

use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use bailiwick_envelope::passkey::AssertionError;
use bailiwick_service::http::ApiError;

/// The reason why a request to the console failed. It is attached to the response as an extension,
/// and [`crate::guard::guard`] renders it as a page in the user's language.
#[derive(Clone, Debug)]
pub(crate) enum PageError {
    /// The service behind the console, such as an approver or intake desk, refused the call.
    Refused {
        /// The HTTP status of the service's response.
        status: StatusCode,
        /// The service's error.
        error: ApiError,
    },
    /// The service behind the console, such as an approver or intake desk, is unreachable, or its
    /// response is unusable.
    Away,
    /// The form has expired, or was already submitted.
    Expired,
    /// The second-look page was idle for too long, and its command no longer signs.
    Ended,
    /// The passkey's signature is invalid.
    NotVerified(AssertionError),
    /// The passkey is not enrolled for this user and purpose.
    UnknownPasskey,
    /// There is no such page.
    NotFound,
    /// The form is not one that the console's pages send.
    Malformed,
    /// The uploaded file contains no signature with which another authority validates an order.
    NoValidation,
    /// The typed text cannot be the id of a validating authority.
    NoValidator,
    /// The uploaded files have too many bytes.
    TooLarge,
    /// More files were uploaded than an order may have.
    TooManyFiles,
    /// The form was submitted from another site.
    Foreign,
    /// The request's host name is not the console's.
    OtherName,
    /// The user does not have a role that the page needs.
    NotAllowed,
    /// A signed statement was sent, but its delivery was not confirmed. The same bytes can be sent
    /// again.
    Unconfirmed {
        /// The URL of the form that resends the statement.
        action: String,
        /// The single-use token under which the console stores the signed statement for resending.
        ticket: String,
    },
}

impl PageError {
    /// Returns the HTTP status of the error page.
    pub(crate) fn status(&self) -> StatusCode {
        match self {
            Self::Refused { status, .. } => *status,
            Self::Away | Self::Unconfirmed { .. } => StatusCode::SERVICE_UNAVAILABLE,
            Self::Expired | Self::Ended => StatusCode::GONE,
            Self::NotVerified(_) | Self::UnknownPasskey | Self::Foreign => StatusCode::FORBIDDEN,
            Self::NotFound => StatusCode::NOT_FOUND,
            Self::Malformed => StatusCode::BAD_REQUEST,
            Self::NoValidation | Self::NoValidator => StatusCode::UNPROCESSABLE_ENTITY,
            Self::TooLarge | Self::TooManyFiles => StatusCode::PAYLOAD_TOO_LARGE,
            Self::OtherName => StatusCode::MISDIRECTED_REQUEST,
            Self::NotAllowed => StatusCode::FORBIDDEN,
        }
    }
}

impl IntoResponse for PageError {
    fn into_response(self) -> Response {
        let mut response = self.status().into_response();
        response.extensions_mut().insert(self);
        response
    }
}

//! Marks an answer as too large in the released [`WebError`], which has no variant for that.

use crate::web::WebError;

const TOO_LARGE: &str = "length limit exceeded";

impl WebError {
    pub(crate) fn too_large(address: &str) -> Self {
        Self::Unreachable {
            address: address.to_owned(),
            reason: TOO_LARGE.to_owned(),
        }
    }

    /// Returns whether the server sent more bytes than the caller allowed.
    pub fn is_too_large(&self) -> bool {
        matches!(self, Self::Unreachable { reason, .. } if reason == TOO_LARGE)
    }
}

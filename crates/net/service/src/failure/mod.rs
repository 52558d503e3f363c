//! Converts the client library's errors into the error type of the command line.

pub mod calls;

use bailiwick_daemon::failure::Failure;

/// An error that can be converted into a failure with a remedy for the user.
pub trait ToFailure {
    /// Converts this error into a failure of the action `what`.
    fn to_failure(&self, what: &str) -> Failure;
}

/// Converts a result's error into a failure, given the action that failed.
pub trait OrFail<T> {
    /// Converts the error into a failure of the action `what`.
    ///
    /// # Errors
    /// Returns a [`Failure`] with the error's reason and remedy.
    fn or_fail(self, what: impl AsRef<str>) -> Result<T, Failure>;
}

impl<T, E: ToFailure> OrFail<T> for Result<T, E> {
    fn or_fail(self, what: impl AsRef<str>) -> Result<T, Failure> {
        self.map_err(|error| error.to_failure(what.as_ref()))
    }
}

//! The error type of the command line. A failure has three lines: the action that failed, the
//! reason, and the remedy. Scripts can rely on its exit code.
//!
//! The `output` module prints failures. A command converts a library's errors into failures where
//! it calls the library.

use std::fmt;
use std::path::Path;
use std::process::ExitCode;

#[cfg(feature = "full")]
use bailiwick_api::Refusal;
use bailiwick_policy::ErrorCause;
#[cfg(feature = "full")]
use bailiwick_types::RejectionCode;

/// The kinds of failure, each with its stable exit code. Success is 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum FailureKind {
    /// The cluster or a check refused. Nothing was done, unless the message says otherwise.
    Refused = 1,
    /// The command line, the profile or an input file is wrong.
    Usage = 2,
    /// The service could not be reached, and nothing was done.
    Unreachable = 3,
    /// The outcome is unknown, so run the same command again.
    Unknown = 4,
    /// A hardware token refused its PIN, or the PIN was not tried because few attempts are left.
    /// Starting again could lock the token.
    Pin = 5,
    /// A log has two histories, or its files differ from those that were signed. This is an alarm.
    Forked = 10,
    /// A log's checkpoint lacks signatures that the log policy requires.
    Uncosigned = 11,
    /// A log's checkpoint is too old, or older than one that was seen before.
    Stale = 12,
}

/// The exit codes, for the help text.
pub const EXIT_CODES: &str = "\
Exit codes:
  0  done
  1  refused: the cluster or a check said no
  2  usage: the command line, the profile or an input file is wrong
  3  unreachable: nobody answered; nothing was done
  4  outcome unknown: it may have been done; repeat the same command
For `approver`:
  5  the token refused the PIN, or few attempts are left: check the PIN before you start it again
For `log mirror`, `log check` and `log monitor`:
  10 the log is forked, or was changed
  11 its checkpoint lacks signatures
  12 its checkpoint is stale, or the log is shorter than it was";

/// A failed command. It never carries a secret or an identifier of a subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// The kind of failure, which determines the exit code.
    pub kind: FailureKind,
    /// The action that failed.
    pub what: String,
    /// The reason that it failed.
    pub why: String,
    /// Advice on how to fix the problem.
    pub remedy: String,
    /// The specific cause, which a service passes on to its caller.
    pub cause: Option<ErrorCause>,
}

impl Failure {
    /// Creates a failure of the given kind.
    pub fn new(
        kind: FailureKind,
        what: impl Into<String>,
        why: impl Into<String>,
        remedy: impl Into<String>,
    ) -> Self {
        Self {
            kind,
            what: what.into(),
            why: why.into(),
            remedy: remedy.into(),
            cause: None,
        }
    }

    /// Adds the specific cause.
    #[must_use]
    pub fn because(mut self, cause: ErrorCause) -> Self {
        self.cause = Some(cause);
        self
    }

    /// Creates a failure for a refusal by the cluster or by a check.
    pub fn refused(
        what: impl Into<String>,
        why: impl Into<String>,
        remedy: impl Into<String>,
    ) -> Self {
        Self::new(FailureKind::Refused, what, why, remedy)
    }

    /// Creates a failure for invalid input from the user.
    pub fn usage(
        what: impl Into<String>,
        why: impl Into<String>,
        remedy: impl Into<String>,
    ) -> Self {
        Self::new(FailureKind::Usage, what, why, remedy)
    }

    /// Creates a failure for a file that cannot be read, written or parsed.
    pub fn file(path: &Path, error: &dyn std::error::Error) -> Self {
        Self::usage(
            format!("cannot use {}", path.display()),
            chain(error),
            "correct the path or the file",
        )
    }

    /// Returns the process's exit code for this failure.
    pub fn exit_code(&self) -> ExitCode {
        ExitCode::from(self.kind as u8)
    }

    /// Converts a vault's refusal into a failure of the action `what`.
    #[cfg(feature = "full")]
    pub fn from_refusal(what: &str, refusal: &Refusal) -> Self {
        let (kind, remedy) = match refusal {
            Refusal::Unknown => (
                FailureKind::Unknown,
                "run the same command again; it takes effect only once",
            ),
            Refusal::NotLeader { .. } | Refusal::Overloaded | Refusal::Unavailable => (
                FailureKind::Unreachable,
                "wait a few seconds and run it again; `bailiwick status` shows the group's leader",
            ),
            Refusal::NoSuchShard(_) | Refusal::NotFound(_) => (
                FailureKind::Refused,
                "check the code or id; `bailiwick status` lists the jurisdictions",
            ),
            Refusal::Malformed(_) => (
                FailureKind::Refused,
                "use the same version of bailiwick as the node; `bailiwick status` shows it",
            ),
            Refusal::Rejected {
                code: RejectionCode::RequestOverCap,
                ..
            } => (
                FailureKind::Refused,
                "ask for less, such as a shorter time with a later --from",
            ),
            Refusal::Rejected {
                code: RejectionCode::Frozen,
                ..
            } => (
                FailureKind::Refused,
                "run it again after an operator has ended the freeze with `bailiwick operator unfreeze`",
            ),
            Refusal::Rejected {
                code: RejectionCode::RequestState,
                ..
            } => (
                FailureKind::Refused,
                "`bailiwick request show REQUEST` says what the request waits for. If it was \
                 entered wrongly and has ended without a release, send no letter about it, and \
                 enter the order again",
            ),
            Refusal::Rejected { .. } => (
                FailureKind::Refused,
                "correct what the reason names; the same command would be refused again",
            ),
            Refusal::Store => (
                FailureKind::Refused,
                "ask an operator to check the node; see docs/operations.md",
            ),
        };

        let why = match refusal {
            Refusal::Unknown => {
                "the group lost its leader in the meantime, so the outcome is unknown".to_owned()
            }
            Refusal::Malformed(_) => {
                format!("this program and the node run different versions: {refusal}")
            }
            _ => refusal.to_string(),
        };
        Self::new(kind, what, why, remedy)
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            formatter,
            "error: {}\n  why: {}\n  do:  {}",
            self.what, self.why, self.remedy
        )
    }
}

impl std::error::Error for Failure {}

impl From<anyhow::Error> for Failure {
    fn from(error: anyhow::Error) -> Self {
        match error.downcast::<Self>() {
            Ok(failure) => failure,
            Err(error) => Self::refused(
                "the command failed on this machine",
                format!("{error:#}"),
                "check the named file, port or process",
            ),
        }
    }
}

/// Converts any error into a failure, given the action that failed and a remedy. The error supplies
/// the reason.
pub trait WithRemedy<T> {
    /// Converts the error into a failure that blames the user's input.
    ///
    /// # Errors
    /// Returns a usage [`Failure`].
    fn or_usage(self, what: impl Into<String>, remedy: impl Into<String>) -> Result<T, Failure>;

    /// Converts the error into a refusal.
    ///
    /// # Errors
    /// Returns a [`Failure`] of the kind `Refused`.
    fn or_refused(self, what: impl Into<String>, remedy: impl Into<String>) -> Result<T, Failure>;
}

impl<T, E: Into<Box<dyn std::error::Error>>> WithRemedy<T> for Result<T, E> {
    fn or_usage(self, what: impl Into<String>, remedy: impl Into<String>) -> Result<T, Failure> {
        self.map_err(|error| Failure::usage(what, describe_error(error), remedy))
    }

    fn or_refused(self, what: impl Into<String>, remedy: impl Into<String>) -> Result<T, Failure> {
        self.map_err(|error| Failure::refused(what, describe_error(error), remedy))
    }
}

/// Adds the path of a file to its error.
pub trait ForFile<T> {
    /// Converts the error into a failure about the file at `path`.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] with the path and the error.
    fn for_file(self, path: impl AsRef<Path>) -> Result<T, Failure>;
}

impl<T, E: std::error::Error> ForFile<T> for Result<T, E> {
    fn for_file(self, path: impl AsRef<Path>) -> Result<T, Failure> {
        self.map_err(|error| Failure::file(path.as_ref(), &error))
    }
}

fn describe_error(error: impl Into<Box<dyn std::error::Error>>) -> String {
    let error: Box<dyn std::error::Error> = error.into();
    chain(&*error)
}

/// Formats an error and its chain of sources on one line.
pub fn chain(error: &dyn std::error::Error) -> String {
    let mut text = error.to_string();
    let mut source = error.source();
    while let Some(error) = source {
        let next = error.to_string();
        if !text.ends_with(&next) {
            text.push_str(": ");
            text.push_str(&next);
        }
        source = error.source();
    }
    Vec::from_iter(text.lines().filter_map(without_drawing)).join(" ")
}

/// Keeps only the quoted line of the TOML parser's drawing, whose margin and carets mean nothing on
/// one line.
fn without_drawing(line: &str) -> Option<String> {
    match line.split_once(" |") {
        Some((margin, _)) if margin.trim().is_empty() => None,
        Some((margin, quoted)) if margin.parse::<u32>().is_ok() => {
            Some(format!("(`{}`):", quoted.trim()))
        }
        _ => Some(line.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_toml_error_reads_well_on_one_line() {
        let parsed = toml::from_str::<std::collections::BTreeMap<String, u16>>("\nport = true\n");
        assert_eq!(
            chain(&parsed.expect_err("not a number")),
            "TOML parse error at line 2, column 8 (`port = true`): invalid type: boolean `true`, expected u16"
        );
    }

    #[test]
    fn a_failure_is_three_lines() {
        let failure = Failure::usage("no profile was given", "none was named", "give --profile");
        assert_eq!(failure.to_string().lines().count(), 3);
    }

    #[test]
    fn a_refusal_that_no_correction_cures_has_its_own_remedy() {
        for (code, advice) in [
            (RejectionCode::Frozen, "operator unfreeze"),
            (RejectionCode::RequestState, "enter the order again"),
        ] {
            let message = "refused".to_owned();
            let failure = Failure::from_refusal("x", &Refusal::Rejected { code, message });
            assert!(failure.remedy.contains(advice), "{failure}");
        }
    }

    #[test]
    fn every_refusal_has_its_exit_code() {
        let kind = |refusal| Failure::from_refusal("x", &refusal).kind;
        assert_eq!(kind(Refusal::Unknown), FailureKind::Unknown);
        assert_eq!(kind(Refusal::Unavailable), FailureKind::Unreachable);
        assert_eq!(
            kind(Refusal::NotFound("x".to_owned())),
            FailureKind::Refused
        );
        assert_eq!(kind(Refusal::Store), FailureKind::Refused);
    }
}

//! Converts the client library's errors into command failures, each with a reason and a remedy for
//! the user.

use bailiwick_client::auditor::AuditError;
use bailiwick_client::certificates::CertificatesError;
use bailiwick_client::checkpoint::CheckpointError;
use bailiwick_client::edge_http::EdgeFailure;
use bailiwick_client::named::FindError;
use bailiwick_client::recipient::DiscloseError;
use bailiwick_client::reviewer::ReviewError;
use bailiwick_client::{CallFailure, SendError, VaultRefusal};
use bailiwick_daemon::failure::{Failure, FailureKind, chain};
use bailiwick_transport::{Procedure, allowed};
use bailiwick_types::PeerRole;

const LOST_QUORUM: &str = "If a committee's keys are gone, see docs/operators/lost-quorum.md";

use crate::failure::ToFailure;

/// Converts the error of a call to an edge into a command failure.
pub fn edge_failure(error: &EdgeFailure) -> Failure {
    let what = "the edge did not accept the records";
    match error {
        EdgeFailure::Refused { .. } if error.is_transient() => Failure::new(
            FailureKind::Unreachable,
            what,
            error.to_string(),
            "run it again in a few seconds, or after the unfreeze if the jurisdiction is frozen; the edge's health port says what is missing",
        ),
        EdgeFailure::Refused { .. } => Failure::refused(
            what,
            error.to_string(),
            "correct the named field, then run it again",
        ),
        EdgeFailure::Unreachable { .. } => Failure::new(
            FailureKind::Unreachable,
            what,
            chain(error),
            "check `edge` in the profile, that the edge is running, and that your certificate is valid",
        ),
        EdgeFailure::Unknown(_) | EdgeFailure::Malformed(_) => Failure::new(
            FailureKind::Unknown,
            what,
            chain(error),
            "run it again with the same record ids; a record sent twice is stored once",
        ),
    }
}

impl ToFailure for SendError {
    fn to_failure(&self, what: &str) -> Failure {
        CallFailure::from(self.clone()).to_failure(what)
    }
}

impl ToFailure for CallFailure {
    fn to_failure(&self, what: &str) -> Failure {
        match self {
            CallFailure::Refused(refusal) => match refusal.into() {
                VaultRefusal::TooOld { .. } => Failure::refused(
                    what,
                    self.to_string(),
                    "upgrade all vaults first; `bailiwick status` shows their versions",
                ),
                _ => Failure::from_refusal(what, refusal),
            },
            CallFailure::NotAuthorised(operation) => Failure::refused(
                what,
                format!("this profile's role may not call {operation}"),
                format!(
                    "use a profile with one of these roles: {}",
                    roles_for(*operation)
                ),
            ),
            CallFailure::Deadline {
                outcome_unknown: true,
                last,
            } => Failure::new(
                FailureKind::Unknown,
                what,
                format!("no answer in time: {last}"),
                "check whether the command took effect before you run it again",
            ),
            CallFailure::Deadline {
                outcome_unknown: false,
                last,
            } => Failure::new(
                FailureKind::Unreachable,
                what,
                format!("no node that could handle this answered: {last}"),
                "check the profile's `seeds`, and run `bailiwick status`",
            ),
            CallFailure::Malformed(operation) => Failure::refused(
                what,
                format!("this program and the node disagree about the format of {operation}"),
                "use the nodes' version of bailiwick; `bailiwick status` shows it",
            ),
        }
    }
}

/// Lists the roles that may call an operation. The approvers' roles are left out, because nobody
/// runs commands with them.
fn roles_for(operation: Procedure) -> String {
    let roles: Vec<&str> = PeerRole::ALL
        .into_iter()
        .filter(|role| role.committee().is_none() && allowed(*role, operation))
        .map(PeerRole::as_str)
        .collect();
    roles.join(", ")
}

impl ToFailure for FindError {
    fn to_failure(&self, what: &str) -> Failure {
        let (kind, remedy) = match self {
            FindError::Call(call) => return call.to_failure(what),
            FindError::Unknown { .. } => (
                FailureKind::Refused,
                "give the id, at least its first 8 digits, or the case reference of the order; \
                 `bailiwick request list --jurisdiction CODE` shows them",
            ),
            FindError::Ambiguous { .. } => (
                FailureKind::Refused,
                "give the id of one of these requests, with enough digits to tell it apart",
            ),
            FindError::Silent { .. } => (
                FailureKind::Unreachable,
                "run it again later, or name another jurisdiction with --jurisdiction",
            ),
        };

        Failure::new(kind, what, self.to_string(), remedy)
    }
}

/// Builds the failure for an answer from the cluster that could not be verified.
pub fn verification_failure(what: impl AsRef<str>, error: &dyn std::error::Error) -> Failure {
    Failure::refused(
        what.as_ref(),
        format!("{}; the cluster or the trust file is wrong", chain(error)),
        "check the trust file with its members; if it is right, raise an alarm",
    )
}

impl ToFailure for CheckpointError {
    fn to_failure(&self, what: &str) -> Failure {
        match self {
            CheckpointError::Missing | CheckpointError::TooFew { .. } => Failure::refused(
                what,
                format!("{self}: too few approvers are running"),
                format!(
                    "make sure that enough approvers of both committees are running, then try \
                     again. {LOST_QUORUM}"
                ),
            ),
            other => verification_failure(what, other),
        }
    }
}

fn untrusted_jurisdiction_failure(what: &str, jurisdiction: impl std::fmt::Display) -> Failure {
    Failure::usage(
        what,
        format!("the profile's trust file does not list {jurisdiction}"),
        "add the jurisdiction, with the keys that its members gave you in person",
    )
}

impl ToFailure for CertificatesError {
    fn to_failure(&self, what: &str) -> Failure {
        match self {
            CertificatesError::NotTrusted(jurisdiction) => {
                untrusted_jurisdiction_failure(what, jurisdiction)
            }
            CertificatesError::Call(call) => call.to_failure(what),
            CertificatesError::Checkpoint(checkpoint) => checkpoint.to_failure(what),
            CertificatesError::NoPeriod(jurisdiction) => Failure::refused(
                what,
                self.to_string(),
                format!("run `bailiwick key certify {jurisdiction}`"),
            ),
            other => verification_failure(what, other),
        }
    }
}

impl ToFailure for AuditError {
    fn to_failure(&self, what: &str) -> Failure {
        match self {
            AuditError::NotTrusted(jurisdiction) => {
                untrusted_jurisdiction_failure(what, jurisdiction)
            }
            AuditError::Call(call) => call.to_failure(what),
            AuditError::Checkpoint(checkpoint) => checkpoint.to_failure(what),
            other => verification_failure(what, other),
        }
    }
}

/// Converts the error of submitting a reviewer's decision into a command failure.
pub fn review_failure(error: &ReviewError) -> Failure {
    let what = "could not submit the decision";
    match error {
        ReviewError::Call(call) => call.to_failure(what),
        other => verification_failure(what, other),
    }
}

/// Converts the error of a search into a command failure. A search whose result was already
/// delivered can be entered again, because it disclosed no records.
pub fn search_failure(error: &DiscloseError) -> Failure {
    match error {
        DiscloseError::NotReleased {
            state: "delivered" | "closed",
            ..
        } => Failure::refused(
            "the search was not carried out",
            error.to_string(),
            "use the file that was written at that time. If it is lost, enter the search again: \
             `bailiwick request search --again`",
        ),
        other => Failure {
            what: "the search was not carried out".to_owned(),
            ..disclosure_failure(other)
        },
    }
}

/// Converts the error of opening a request's records into a command failure.
pub fn disclosure_failure(error: &DiscloseError) -> Failure {
    let what = "nothing was opened";
    match error {
        DiscloseError::Call(call) => call.to_failure(what),
        DiscloseError::Certificates(error) => error.to_failure(what),
        DiscloseError::NotReleased {
            state: "delivered" | "closed",
            ..
        } => Failure::refused(
            what,
            error.to_string(),
            "use the records that were saved at that time: `bailiwick disclose package` writes \
             the answer from them again. If nothing was saved, the authority must issue a new \
             order with another file number",
        ),
        DiscloseError::NotReleased {
            state: state @ ("refused" | "no-data" | "recalled" | "withdrawn" | "lapsed"),
            ..
        } => Failure::refused(
            what,
            format!("the request has ended as {state}"),
            "do not wait for records. `bailiwick request show REQUEST` says why it ended, and \
             what the authority is told",
        ),
        DiscloseError::NotReleased {
            state: "approved" | "disclosed",
            ..
        } => Failure::refused(
            what,
            error.to_string(),
            format!(
                "a release counts here only once both committees have cosigned the log. \
                 `bailiwick request show REQUEST` says who has released, and `bailiwick status` \
                 who is running; run it again after that. If another order in this case has been \
                 withdrawn, recall this request and enter it again. {LOST_QUORUM}"
            ),
        ),
        DiscloseError::NotReleased {
            state: "failed", ..
        } => Failure::refused(
            what,
            error.to_string(),
            "too many approvers refuse, so waiting does not help. `bailiwick request show REQUEST` \
             gives their reasons: do what those say, and then run it again",
        ),
        DiscloseError::NotReleased { .. } => Failure::refused(
            what,
            error.to_string(),
            "`bailiwick request show REQUEST` says who has approved and released; run it again \
             after that",
        ),
        other => verification_failure(what, other),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refused_role_is_told_which_roles_may_call() {
        let failure = CallFailure::NotAuthorised(Procedure::ReadErasures).to_failure("no status");
        assert_eq!(
            failure.remedy,
            "use a profile with one of these roles: operator, auditor"
        );
    }

    #[test]
    fn only_a_request_that_can_still_be_released_is_worth_another_try() {
        for state in bailiwick_types::RequestState::ALL {
            let error = DiscloseError::NotReleased {
                workflow: 0,
                legal_review: 0,
                state: state.as_str(),
            };
            let remedy = disclosure_failure(&error).remedy;
            let may_be_released = state.is_open() || state.as_str() == "disclosed";
            assert_eq!(remedy.contains("run it again"), may_be_released, "{state}");
        }
    }

    #[test]
    fn a_failure_that_a_lost_quorum_can_cause_names_its_page() {
        let unreleased = DiscloseError::NotReleased {
            workflow: 0,
            legal_review: 0,
            state: "approved",
        };
        let unsigned = CheckpointError::Missing.to_failure("no report");

        for failure in [disclosure_failure(&unreleased), unsigned] {
            assert!(failure.remedy.contains("lost-quorum.md"), "{failure}");
        }
    }

    /// A search discloses no records, so it can be repeated without a new order from the authority.
    #[test]
    fn a_search_whose_result_was_received_can_be_made_again() {
        let received = DiscloseError::NotReleased {
            workflow: 0,
            legal_review: 0,
            state: "delivered",
        };
        let failure = search_failure(&received);
        assert!(failure.remedy.contains("search --again"), "{failure}");
        let opened = disclosure_failure(&received);
        assert!(opened.remedy.contains("disclose package"), "{opened}");
    }
}

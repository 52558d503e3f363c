//! The reasons why a request could not be entered, and their form for the command line.

use bailiwick_client::CallFailure;
use bailiwick_client::intake::SealOrderError;
use bailiwick_daemon::failure::Failure;
use bailiwick_service::failure::ToFailure;
use bailiwick_types::{Jurisdiction, RejectionCode, RequestId};

use super::warning::Warning;

/// The reason why [`submit`](super::submit) failed.
#[derive(Debug)]
pub enum SubmissionError {
    /// The vaults did not say whether the order was entered before.
    Lookup(CallFailure),
    /// A subject could mean two accounts, or the lookup that would rule this out failed.
    Namesake(Failure),
    /// With the other letter cases of its UUIDs, the request has too many scope lines.
    TooManySpellings,
    /// A record that links one of the order's numbers or addresses to an account has been
    /// retracted.
    RetractedLink,
    /// The order is entered again for its first minute, and its search has found somebody who
    /// confirmed the number only afterwards.
    LaterHolder,
    /// The proofs of who used the order's phone numbers and IP addresses are larger than 1 MiB.
    ProofsTooLarge,
    /// The order has no officer's signature, the policy accepts no call-back, and no file is small
    /// enough for the approvers to verify its seal. They would refuse the order permanently.
    Unverifiable,
    /// The order asks for the last address, and has opened another minute of an account, or still
    /// may.
    SecondMinute,
    /// The order has only a date, and its last addresses were disclosed for another text of that
    /// day.
    NeedsTimeOfIssue,
    /// The order asks for the last address, and a later one was stored after the look-up.
    LaterAddress,
    /// The rights panel of this jurisdiction has refused another part of the order.
    PanelRefused(Jurisdiction),
    /// This jurisdiction has another part of the order, and has not said whether its rights panel
    /// has refused it.
    PanelSilent(Jurisdiction, CallFailure),
    /// The order could not be encrypted to the approvers.
    Seal(SealOrderError),
    /// The vaults refused the request, or did not answer.
    Submit(CallFailure),
    /// The request was entered, but a request that it replaces may still be open.
    Unfinished {
        /// The request that was entered.
        request: RequestId,
        /// The step that failed.
        step: ClosingStep,
        /// The cause.
        failure: CallFailure,
        /// The warnings about the request that was entered.
        warnings: Vec<Warning>,
    },
}

impl SubmissionError {
    /// Explains why the vaults did not take a request. A new request has no state, so they use that
    /// code only for an outdated last address.
    pub(crate) fn of_submit(failure: CallFailure, is_for_last_address: bool) -> Self {
        if is_for_last_address && failure.rejection_code() == Some(&RejectionCode::RequestState) {
            Self::LaterAddress
        } else {
            Self::Submit(failure)
        }
    }
}

/// A step that ends the requests which a new one replaces.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClosingStep {
    /// Recalling earlier generations that the approvers are releasing.
    RecallEarlier,
    /// Withdrawing the requests that were entered before the order was signed.
    WithdrawUnsigned,
}

impl From<SubmissionError> for Failure {
    fn from(error: SubmissionError) -> Self {
        let not_sealed = "could not seal the order to the members";
        match error {
            SubmissionError::Lookup(failure) => {
                failure.to_failure("could not find out whether the order was entered before")
            }
            SubmissionError::Namesake(failure) => failure,
            SubmissionError::RetractedLink => Self::refused(
                "nothing was entered",
                "a record that the search found has been retracted",
                "enter the search again: `bailiwick request search --again`",
            ),
            SubmissionError::LaterHolder => Self::refused(
                "nothing was entered",
                "the order keeps the time of its first entry, and the search has found a later confirmation of its number",
                "run the command again, which leaves that confirmation out if the vaults answer",
            ),
            SubmissionError::TooManySpellings => Self::refused(
                "nothing was entered",
                "with both letter cases of its UUIDs and all pseudonym keys, the order names more than 256 accounts",
                "enter the order in parts (--subject)",
            ),
            SubmissionError::ProofsTooLarge => Self::refused(
                "nothing was entered",
                "the proofs of who used the order's phone numbers and IP addresses are larger than 1 MiB",
                "enter the order in parts, each for some of its phone numbers and IP addresses (--subject)",
            ),
            SubmissionError::Unverifiable => Self::refused(
                "nothing was entered",
                "no officer signed the order, and the files with the authority's seal are larger than 1 MiB",
                "ask the authority for a smaller file, or for the order signed by its officer",
            ),
            SubmissionError::SecondMinute => Self::refused(
                "nothing was entered",
                "this order was already entered for an account's last address, and would now open another minute",
                "withdraw the earlier request if nothing has been released for it; otherwise that address needs a new order, and you can enter the rest with --kind phone or --subject",
            ),
            SubmissionError::NeedsTimeOfIssue => Self::refused(
                "nothing was entered",
                "the order has only a date, so it counts as the order of this case whose last address was already disclosed",
                "if it is a new order, ask the authority for its time of issue, and enter it with that time in `issued_at` and without `scope.day_end`",
            ),
            SubmissionError::LaterAddress => Self::refused(
                "nothing was entered",
                "a later address of an account was stored in the meantime",
                "enter the order again",
            ),
            SubmissionError::PanelRefused(place) => Self::refused(
                "nothing was entered",
                format!("the rights panel has refused this order's request in {place}"),
                format!(
                    "write the letter of refusal, or enter the order in {place} again and wait for that panel's consent"
                ),
            ),
            SubmissionError::PanelSilent(place, failure) => failure.to_failure(&format!(
                "could not find out whether the rights panel in {place} has refused this order"
            )),
            SubmissionError::Seal(SealOrderError::Certificate(error)) => {
                error.to_failure(not_sealed)
            }
            SubmissionError::Seal(error @ SealOrderError::Key { .. }) => Self::refused(
                not_sealed,
                error.to_string(),
                "have an operator certify new keys with `bailiwick key certify`",
            ),
            SubmissionError::Submit(failure) => failure.to_failure("could not submit the request"),
            SubmissionError::Unfinished {
                request,
                step,
                failure,
                ..
            } => {
                let rest = match step {
                    ClosingStep::RecallEarlier => "an earlier generation may still be released",
                    ClosingStep::WithdrawUnsigned => "its unsigned version is still open",
                };
                failure.to_failure(&format!("{request} was entered, but {rest}"))
            }
        }
    }
}

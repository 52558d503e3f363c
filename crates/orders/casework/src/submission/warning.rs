//! Warnings for a clerk about a request that was entered successfully.

use bailiwick_client::CallFailure;
use bailiwick_types::{Jurisdiction, Name, RequestId, Timestamp};

/// A fact about an entered request that may need the clerk's attention.
#[derive(Clone, Debug, thiserror::Error)]
pub enum Warning {
    /// The request replaces this one, which the approvers sent back because it lacked findings.
    #[error("the new request replaces {}, which lacks intake's findings", &.0.to_string()[..8])]
    ReplacesIncomplete(RequestId),
    /// The caller's trust file does not allow the recipient to receive records for the authority.
    #[error(
        "the trust file does not allow {recipient} to receive records for {authority} in {jurisdiction}. Members \
         whose trust files say the same will refuse the request: name another recipient, or have {authority} added \
         to the recipient's `authorities` in these files"
    )]
    RecipientNotAllowed {
        /// The request's recipient.
        recipient: Name,
        /// The authority that issued the order.
        authority: Name,
        /// The custody jurisdiction.
        jurisdiction: Jurisdiction,
    },
    /// This many subjects were entered as account ids, although they look like phone numbers or IP
    /// addresses.
    #[error(
        "subjects that were entered as account ids, but look like phone numbers or IP addresses: {0}. If they are no \
         account ids, do not answer that you hold no data: enter a search, with each number in international form \
         (+49 171 3920077) and each address without leading zeros. Put ports and times into scope.connections"
    )]
    DoubtfulAccounts(usize),
    /// The audit log has a new origin, and the order may be older than its first request, which has
    /// this time.
    #[error(
        "this order may have been answered already: after a restore, the vaults have no request from before {0}. Check \
         your own files, and withdraw the new request if it was"
    )]
    BeforeRestore(Timestamp),
    /// The order has only a date, and gets the cut-off of an earlier entry in its case.
    #[error(
        "the order has only a date, so addresses count only up to an earlier entry in this case. If it is a new \
         order, ask the authority for its time of issue"
    )]
    NeedsTimeOfIssue,
    /// The vaults did not learn which pseudonyms belong to one user.
    #[error(
        "the vaults did not get the request's aliases ({0}), so the quarterly report may count a user twice"
    )]
    AliasesMissing(CallFailure),
    /// The vaults did not keep the cover note. The text gives the cause and the remedy.
    #[error("{0}")]
    CoverNote(String),
    /// The vaults keep only some of the files that came with the order.
    #[error(
        "only {kept} of the order's {total} files are kept with the request, {cause}: keep the others yourself"
    )]
    MissingFiles {
        /// The number of files that the vaults keep.
        kept: usize,
        /// The number of files that came with the order.
        total: usize,
        /// Why the others are missing.
        cause: MissingFilesCause,
    },
}

impl Warning {
    /// Returns the stable word by which programs recognise the warning.
    pub fn code(&self) -> &'static str {
        match self {
            Self::ReplacesIncomplete(_) => "replaces_incomplete",
            Self::RecipientNotAllowed { .. } => "recipient_not_allowed",
            Self::DoubtfulAccounts(_) => "doubtful_accounts",
            Self::BeforeRestore(_) => "before_restore",
            Self::NeedsTimeOfIssue => "needs_time_of_issue",
            Self::AliasesMissing(_) => "aliases_missing",
            Self::CoverNote(_) => "cover_note_missing",
            Self::MissingFiles { .. } => "files_missing",
        }
    }
}

/// The reason why the vaults do not keep all files of an order.
#[derive(Clone, Debug, thiserror::Error)]
pub enum MissingFilesCause {
    /// The files are larger than a request's room.
    #[error("which has room for 32 MiB while it is open")]
    NoRoom,
    /// The request ended as soon as it was entered, so its large files were not sent.
    #[error("which has already ended")]
    RequestEnded,
    /// The vaults refused a large file. The request has just ended.
    #[error("because a large file was not accepted ({0})")]
    UploadRefused(CallFailure),
    /// A large file did not reach the vaults.
    #[error("because a large file could not be sent ({0})")]
    UploadFailed(CallFailure),
}

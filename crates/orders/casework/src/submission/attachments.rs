//! Encrypts the files that came with an order, and explains why the vaults keep fewer of them.

use bailiwick_client::CallFailure;
use bailiwick_client::intake::{seal_files, seal_files_and_proofs, seal_large_files};
use bailiwick_envelope::order::SealedFile;
use bailiwick_envelope::ticket::OrderTicket;
use bailiwick_policy::Policy;

use super::error::SubmissionError;
use super::warning::{MissingFilesCause, Warning};
use crate::entry::Entered;

/// An order's files, encrypted for the readers of its document.
pub(super) struct SealedAttachments {
    /// The files that are submitted with the request, followed by the proofs of a search, if there
    /// are any.
    pub(super) small: Vec<SealedFile>,
    /// The files that are uploaded afterwards.
    pub(super) large: Vec<SealedFile>,
}

impl SealedAttachments {
    /// Encrypts `files` and the request's proofs. Fails if the approvers would have to refuse the
    /// request because something that they need is too large.
    pub(super) fn seal(
        entered: &Entered,
        files: &[Vec<u8>],
        forum_policy: Option<&Policy>,
    ) -> Result<Self, SubmissionError> {
        let small = seal_small(entered, files).ok_or(SubmissionError::ProofsTooLarge)?;
        let has_small_file = small.len() > usize::from(entered.found.is_some());
        if let Some(ticket) = &entered.ticket
            && ticket.signature.is_none()
            && !has_small_file
            && !accepts_call_backs(forum_policy, ticket)
        {
            return Err(SubmissionError::Unverifiable);
        }
        let large = seal_large_files(&entered.document, files, &small);
        Ok(Self { small, large })
    }
}

/// Encrypts the files that are submitted with the request, and its proofs. Returns `None` if the
/// proofs are too large.
fn seal_small(entered: &Entered, files: &[Vec<u8>]) -> Option<Vec<SealedFile>> {
    match &entered.found {
        None => Some(seal_files(&entered.document, files)),
        Some(proofs) => seal_files_and_proofs(&entered.document, files, proofs),
    }
}

/// Returns those of an order's `files` on which the approvers look for the authority's electronic
/// seal.
pub fn small_files(entered: &Entered, files: &[Vec<u8>]) -> Vec<Vec<u8>> {
    seal_small(entered, files)
        .into_iter()
        .flatten()
        .filter_map(|sealed| files.get(usize::from(sealed.number)).cloned())
        .collect()
}

/// Returns whether the forum's policy accepts a call-back as proof that the order is genuine.
fn accepts_call_backs(forum_policy: Option<&Policy>, ticket: &OrderTicket) -> bool {
    forum_policy
        .and_then(Policy::law)
        .and_then(|law| law.instruments.get(&ticket.instrument))
        .is_some_and(|instrument| instrument.accepts_call_backs)
}

/// The numbers of an order's files at each stage, without the proofs of a search.
pub(super) struct FileCounts {
    /// The files that came with the order.
    pub(super) total: usize,
    /// The files that were submitted with the request.
    pub(super) small: usize,
    /// The large files that fit into the request's room.
    pub(super) large: usize,
}

/// Returns a warning if the vaults keep fewer files than the order has. `uploads` has the result
/// for each large file that was sent.
pub(super) fn missing_files_warning(
    counts: &FileCounts,
    uploads: &[Result<(), CallFailure>],
) -> Option<Warning> {
    let kept = counts.small + uploads.iter().flatten().count();
    if kept >= counts.total {
        return None;
    }

    let (refusals, failures): (Vec<&CallFailure>, Vec<&CallFailure>) = uploads
        .iter()
        .filter_map(|upload| upload.as_ref().err())
        .partition(|failure| matches!(failure, CallFailure::Refused(_)));

    // A failure comes first, because it is the only cause that a retry can remove.
    let cause = if let Some(&failure) = failures.first() {
        MissingFilesCause::UploadFailed(failure.clone())
    } else if let Some(&refusal) = refusals.first() {
        MissingFilesCause::UploadRefused(refusal.clone())
    } else if uploads.len() < counts.large {
        MissingFilesCause::RequestEnded
    } else {
        MissingFilesCause::NoRoom
    };

    Some(Warning::MissingFiles {
        kept,
        total: counts.total,
        cause,
    })
}

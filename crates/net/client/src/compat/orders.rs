//! The fallback for vaults that do not store an order's files. No vault stores them until all
//! vaults can.

use bailiwick_api::request::SubmitWithFiles;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::found::FOUND_FILE;

use crate::calls;
use crate::cluster::{CallFailure, Cluster, SendError};

/// Enters a request, and also returns the number of files that the vaults keep. If a vault is too
/// old, the files are left out, unless approvers would refuse the order without them.
pub(crate) async fn submit_with_files(
    cluster: &Cluster,
    message: SubmitWithFiles,
) -> Result<(RequestView, usize), CallFailure> {
    let SubmitWithFiles { submit, files } = &message;
    let is_unsigned = submit
        .ticket
        .as_ref()
        .is_some_and(|ticket| ticket.signature.is_none());
    let needs_files = is_unsigned || files.iter().any(|file| file.number == FOUND_FILE);
    if !files.is_empty() {
        match cluster
            .send(submit.shard, calls::SUBMIT_WITH_FILES, &message)
            .await
        {
            Err(SendError::TooOld(_)) if !needs_files => {}
            view => return Ok((view?, files.len())),
        }
    }

    let view = cluster
        .ask_shard(submit.shard, calls::SUBMIT_REQUEST, submit)
        .await?;
    Ok((view, 0))
}

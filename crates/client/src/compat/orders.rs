//! Fallbacks for vaults that store neither an order's files nor the reasons for objections. No
//! vault stores them until all vaults can.

use bailiwick_api::objection::OfObjection;
use bailiwick_api::order::{ReadFilePart, ReadFiles};
use bailiwick_api::request::{RequestView, SubmitWithFiles};
use bailiwick_envelope::found::FOUND_FILE;
use bailiwick_envelope::order::SealedFile;
use bytes::Bytes;
use futures::FutureExt;
use futures::future::BoxFuture;

use super::empty_if_too_old;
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

/// Reads, as an approver, the small files that came with an order. Returns none if a vault is too
/// old to store files.
///
/// # Errors
/// [`CallFailure`], also if the vaults do not have the order.
pub fn read_files(
    cluster: &Cluster,
    message: ReadFiles,
) -> BoxFuture<'_, Result<Vec<SealedFile>, CallFailure>> {
    Box::pin(
        cluster
            .send(message.shard, calls::READ_FILES, &message)
            .map(empty_if_too_old),
    )
}

/// Reads one part of a large file. Returns `None` if the vaults do not have it.
pub(crate) async fn read_file_part(
    cluster: &Cluster,
    message: &ReadFilePart,
) -> Result<Option<Bytes>, CallFailure> {
    empty_if_too_old(
        cluster
            .send(message.order.shard, calls::READ_FILE_PART, message)
            .await,
    )
}

/// Reads the sealed reason for an objection. Returns `None` if none was stored, or if a vault is
/// too old to store one.
///
/// # Errors
/// [`CallFailure`].
pub fn read_objection<'a>(
    cluster: &'a Cluster,
    objection: &OfObjection,
) -> BoxFuture<'a, Result<Option<Bytes>, CallFailure>> {
    Box::pin(
        cluster
            .send(objection.shard, calls::READ_OBJECTION, objection)
            .map(empty_if_too_old),
    )
}

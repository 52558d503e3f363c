//! Reads a request, the files that came with its order, and the reasons for objections to it.

use bailiwick_api::objection::OfObjection;
use bailiwick_api::order::{ReadFilePart, ReadFiles, ReadOrder};
use bailiwick_api::request::ReadRequest;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::{FILE_PART_BYTES, FILE_PARTS_BYTES, SealedFile};
use bailiwick_transport::Procedure;
use bailiwick_types::{Jurisdiction, RequestId, ShardId};
use bytes::Bytes;
use futures::future::BoxFuture;

use crate::calls;
use crate::cluster::{CallFailure, Cluster, SendError};

/// Reads one request. Every role that takes part in requests may call this.
///
/// # Errors
/// [`CallFailure`].
pub fn read_request(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: RequestId,
) -> BoxFuture<'_, Result<RequestView, CallFailure>> {
    let shard = ShardId::home(jurisdiction);
    let message = ReadRequest {
        shard,
        request,
        unless: None,
        wait_ms: 0,
    };
    let reply = cluster.ask_shard(shard, calls::READ_REQUEST, &message);
    Box::pin(async move { check_is_request(reply.await?, request) })
}

/// Refuses a view of another request. The id is the hash of the request, so a vault cannot change
/// anything in it.
pub fn check_is_request(view: RequestView, request: RequestId) -> Result<RequestView, CallFailure> {
    if view.id == request && view.request.id() == request {
        return Ok(view);
    }
    tracing::error!(%request, "alarm: a vault has returned another request");
    Err(CallFailure::Malformed(Procedure::ReadRequest))
}

/// Reads one request like [`read_request`], but returns `None` if the request does not exist.
///
/// # Errors
/// [`CallFailure`].
pub fn find_request(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: RequestId,
) -> BoxFuture<'_, Result<Option<RequestView>, CallFailure>> {
    Box::pin(async move {
        match read_request(cluster, jurisdiction, request)
            .await
            .map_err(SendError::new)
        {
            Err(SendError::NotFound(_)) => Ok(None),
            view => Ok(Some(view?)),
        }
    })
}

/// Downloads a large file for an approver. Returns `None` if the vaults have no part of it. Only
/// decrypting the file shows whether it is complete.
///
/// # Errors
/// [`CallFailure`].
pub fn read_large_file(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: RequestId,
    number: u8,
) -> BoxFuture<'_, Result<Option<SealedFile>, CallFailure>> {
    Box::pin(async move {
        let shard = ShardId::home(jurisdiction);
        let mut sealed = Vec::new();
        for part in 0..=u8::MAX {
            let read = ReadFilePart::new(ReadOrder { shard, request }, number, part);
            let Some(bytes) = cluster
                .ask_shard(shard, calls::READ_FILE_PART, &read)
                .await?
            else {
                break;
            };
            sealed.extend_from_slice(&bytes);
            if bytes.len() < FILE_PART_BYTES || sealed.len() >= FILE_PARTS_BYTES {
                break;
            }
        }

        Ok((!sealed.is_empty()).then(|| SealedFile {
            number,
            sealed: sealed.into(),
        }))
    })
}

/// Reads, as an approver, the small files that came with an order.
///
/// # Errors
/// [`CallFailure`], also if the vaults do not have the order.
pub fn read_files(
    cluster: &Cluster,
    message: ReadFiles,
) -> BoxFuture<'_, Result<Vec<SealedFile>, CallFailure>> {
    cluster.ask_shard(message.shard, calls::READ_FILES, &message)
}

/// Reads the sealed reason for an objection. Returns `None` if none was stored.
///
/// # Errors
/// [`CallFailure`].
pub fn read_objection<'a>(
    cluster: &'a Cluster,
    objection: &OfObjection,
) -> BoxFuture<'a, Result<Option<Bytes>, CallFailure>> {
    cluster.ask_shard(objection.shard, calls::READ_OBJECTION, objection)
}

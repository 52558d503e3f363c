//! Transfers an order's files that are too large to be submitted with its request. The intake
//! service uploads them afterwards in parts, and approvers reassemble them.

use bailiwick_api::order::{ReadFilePart, ReadOrder, SubmitFilePart};
use bailiwick_envelope::order::{FILE_PART_BYTES, FILE_PARTS_BYTES, FilePart, SealedFile};
use bailiwick_types::{Jurisdiction, RequestId, ShardId};
use futures::future::BoxFuture;

use crate::calls;
use crate::cluster::{CallFailure, Cluster};
use crate::compat::read_file_part;

/// Uploads an encrypted file in parts, for an open request that this service entered.
///
/// # Errors
/// [`CallFailure`], also from vaults of earlier releases. Sending the file again replaces the parts that had arrived.
pub fn submit_large_file<'a>(
    cluster: &'a Cluster,
    jurisdiction: Jurisdiction,
    request: RequestId,
    file: &'a SealedFile,
) -> BoxFuture<'a, Result<(), CallFailure>> {
    Box::pin(async move {
        let shard = ShardId::home(jurisdiction);
        let parts: Vec<FilePart> = FilePart::of(file).collect();
        for part in parts {
            let message = SubmitFilePart::new(shard, request, part);
            let () = cluster
                .ask_shard(shard, calls::SUBMIT_FILE_PART, &message)
                .await?;
        }
        Ok(())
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
            let Some(bytes) = read_file_part(cluster, &read).await? else {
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

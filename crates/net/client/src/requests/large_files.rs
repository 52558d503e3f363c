//! Transfers an order's files that are too large to be submitted with its request. The intake
//! service uploads them afterwards in parts, and approvers reassemble them.

use bailiwick_api::order::SubmitFilePart;
use bailiwick_envelope::order::{FilePart, SealedFile};
use bailiwick_types::{Jurisdiction, RequestId, ShardId};
use futures::future::BoxFuture;

use crate::calls;
use crate::cluster::{CallFailure, Cluster};

pub use bailiwick_calls::orders::read_large_file;

/// Uploads an encrypted file in parts, for an open request that this service entered.
///
/// # Errors
/// [`CallFailure`]. Sending the file again replaces the parts
/// that had arrived.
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

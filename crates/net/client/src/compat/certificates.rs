//! The fallback for vaults that cannot list key certificates page by page.

use bailiwick_api::session::{CertificateList, Certificates, ListCertificates, ReadCertificates};
use bailiwick_types::ShardId;

use crate::calls::{self, Call};
use crate::cluster::{CallFailure, Cluster, SendError};

/// Reads a page of all certificates, unverified. A vault of an earlier build has no paging, and
/// returns all of them at once.
pub(crate) async fn list_certificates(
    cluster: &Cluster,
    shard: ShardId,
    after: u32,
) -> Result<CertificateList, CallFailure> {
    let message = ListCertificates { shard, after };
    match cluster
        .send(shard, calls::LIST_CERTIFICATES, &message)
        .await
    {
        Err(SendError::TooOld(_)) => {
            newest_certificates(cluster, shard, calls::READ_CERTIFICATE).await
        }
        page => Ok(page?),
    }
}

/// Reads the newest certificates, unverified, and returns them as a single page.
pub(crate) async fn newest_certificates(
    cluster: &Cluster,
    shard: ShardId,
    call: Call<ReadCertificates, Certificates>,
) -> Result<CertificateList, CallFailure> {
    let newest = cluster
        .ask_shard(shard, call, &ReadCertificates { shard })
        .await?;
    Ok(CertificateList {
        valid: newest.valid,
        checkpoint: newest.checkpoint,
        last: 0,
        more: false,
    })
}

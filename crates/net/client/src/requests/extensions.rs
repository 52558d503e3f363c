//! Fetches and verifies the [extensions](bailiwick_envelope::extensions) of a request.

use bailiwick_api::Refusal;
use bailiwick_envelope::extensions::{RequestExtensions, RequestProperties};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_types::ShardId;

use crate::calls;
use crate::cluster::{CallFailure, Cluster};

/// Returns a request's verified list of extensions. It makes no call for a request without one.
///
/// # Errors
/// Returns [`CallFailure`], also if the vaults withhold or change the list, or if it has a critical
/// extension that this release does not know.
pub async fn read_extensions(
    cluster: &Cluster,
    request: &DisclosureRequest,
) -> Result<Option<RequestExtensions>, CallFailure> {
    if !request.has_extensions() {
        return Ok(None);
    }
    let shard = ShardId::home(request.jurisdiction);
    let shown = cluster
        .ask_shard(shard, calls::READ_EXTENSIONS, &(shard, request.id()))
        .await?;
    match RequestProperties::verify(request, shown.as_ref()) {
        Ok(_) => Ok(shown),
        Err(error) => Err(CallFailure::Refused(Refusal::Malformed(error.to_string()))),
    }
}

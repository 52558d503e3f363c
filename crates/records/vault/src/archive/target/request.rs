//! What the requests to a folder and to a bucket share: their limits, their results and the one
//! loop that repeats them.

use std::time::Duration;

/// The size of the largest object: 16 MiB of content, and room for its header. It bounds the memory
/// of every call.
pub(super) const OBJECT_BYTES: usize = 17 << 20;
/// The pauses in milliseconds before a request is sent again.
pub(super) const PAUSES_MS: &[u64] = &[250, 1000, 5000];
/// The same for a download by a restore, which would otherwise begin again from nothing.
pub(super) const RESTORE_PAUSES_MS: &[u64] = &[250, 1000, 5000, 15_000, 30_000, 60_000];
/// How long a part of a base is sent again, because a failure would repeat all earlier parts.
pub(super) const BASE_PATIENCE: Duration = Duration::from_mins(10);
/// The pause between two rounds of attempts to send such a part.
pub(super) const BASE_PAUSE: Duration = Duration::from_secs(2);

/// What a listing says about one object.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub(crate) name: String,
    pub(crate) bytes: Option<u64>,
    /// A bucket's entity tag, without quotes. Most services use the content's MD5 digest.
    pub(crate) etag: Option<String>,
}

/// A failure that sending the request again would not change.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct LastingFault(pub(super) String);

/// Repeats a request that has failed for a cause that may pass. One lost request must end neither a
/// base of many parts nor a restore.
pub(super) async fn retry<T, Request>(
    pauses_ms: &[u64],
    request: impl Fn() -> Request,
) -> anyhow::Result<T>
where
    Request: Future<Output = anyhow::Result<T>>,
{
    for pause in pauses_ms {
        match request().await {
            Err(error) if !error.is::<LastingFault>() => {}
            outcome => return outcome,
        }
        tokio::time::sleep(Duration::from_millis(*pause)).await;
    }
    request().await
}

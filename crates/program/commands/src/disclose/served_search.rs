//! Runs an approved search for `bailiwick disclose serve`. A search can be run only once, so its
//! result is kept on disk before the vaults are told, and a later call gets the kept result.

use std::path::Path;

use bailiwick_api::desk::OfRequest;
use bailiwick_api::packages::SearchOutcome;
use bailiwick_casework::disclose::kept_packages::FOUND;
use bailiwick_client::intake::read_request;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::{optional, replace};
use bailiwick_service::failure::OrFail;

use super::search::{check_is_search, search};
use crate::caller::Caller;

/// Returns the result of a search, waiting up to `wait` seconds for the approvers.
pub(super) async fn run(
    caller: &Caller,
    folder: &Path,
    of: OfRequest,
    wait: u64,
) -> Result<SearchOutcome, Failure> {
    let path = folder.join(format!("{}.{FOUND}", of.request));
    if let Some(kept) = optional(std::fs::read(&path)).for_file(&path)? {
        return serde_json::from_slice(&kept).for_file(&path);
    }

    let view = read_request(&caller.cluster, of.jurisdiction, of.request)
        .await
        .or_fail("could not read the search")?;
    check_is_search(&view)?;

    let recipient = caller.recipient()?;
    let (result, found) = search(&caller.cluster, &recipient, &view, wait).await?;
    let mut outcome = SearchOutcome::default();
    outcome.found = serde_json::to_string(&found).for_file(&path)?;
    outcome.has_more = result.has_more || !result.is_whole;

    // An incomplete search is neither kept nor acknowledged, so that it can be run again once more
    // approvers have released their shares.
    if result.is_whole {
        replace(&path, &serde_json::to_vec(&outcome).for_file(&path)?).for_file(&path)?;
        if let Err(error) = recipient.acknowledge_search(&result).await {
            tracing::warn!(%error, "a search was run, but could not be acknowledged");
        }
    }

    Ok(outcome)
}

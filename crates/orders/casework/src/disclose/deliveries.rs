//! Tracks on disk the deliveries that `bailiwick disclose serve` has yet to acknowledge. A package
//! is written before its delivery is acknowledged, and in between the cluster may become
//! unreachable or the process may exit. The records are never opened again, so without these marker
//! files the acknowledgement would be lost.
//!
//! ```text
//! FOLDER/<request>.received    the custody jurisdiction; written before the package, and deleted once it is acknowledged
//! ```

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use bailiwick_answer::package::MANIFEST;
use bailiwick_client::CallFailure;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::replace;
use bailiwick_types::{Jurisdiction, RequestId};

/// The file extension of the marker for an unacknowledged delivery.
pub(super) const RECEIVED: &str = "received";

fn path(folder: &Path, request: RequestId) -> PathBuf {
    folder.join(format!("{request}.{RECEIVED}"))
}

/// Writes a marker file as a reminder to tell the vaults that a request's records were received.
/// The marker takes effect once the package is complete.
///
/// # Errors
/// Returns [`Failure`] if the folder cannot be written.
pub fn note(folder: &Path, request: RequestId, jurisdiction: Jurisdiction) -> Result<(), Failure> {
    let path = path(folder, request);
    replace(&path, jurisdiction.as_str().as_bytes()).for_file(&path)
}

/// Lists the paths in a folder. Yields nothing if the folder cannot be read.
pub(super) fn paths(folder: &Path) -> impl Iterator<Item = PathBuf> {
    std::fs::read_dir(folder)
        .into_iter()
        .flatten()
        .flatten()
        .map(|entry| entry.path())
}

/// Returns the deliveries that have both a marker file and a complete package.
fn pending_deliveries(folder: &Path) -> Vec<(RequestId, Jurisdiction)> {
    let delivery = |path: PathBuf| -> Option<(RequestId, Jurisdiction)> {
        let request: RequestId = path.file_stem()?.to_str()?.parse().ok()?;
        if path.extension() != Some(OsStr::new(RECEIVED)) || !has_package(folder, request) {
            return None;
        }
        let jurisdiction = std::fs::read_to_string(&path).ok()?;
        Some((request, jurisdiction.parse().ok()?))
    };
    paths(folder).filter_map(delivery).collect()
}

/// Returns whether the request's package is complete, that is, whether its manifest exists.
pub(super) fn has_package(folder: &Path, request: RequestId) -> bool {
    folder.join(request.to_string()).join(MANIFEST).exists()
}

/// Tells the vaults that the records were received, for each request that has a marker file and a
/// complete package. Stops at the first temporary failure, and leaves the rest for the next call.
pub async fn acknowledge_noted(
    folder: &Path,
    acknowledge: impl AsyncFn(Jurisdiction, RequestId) -> Result<(), CallFailure>,
) {
    for (request, jurisdiction) in pending_deliveries(folder) {
        match acknowledge(jurisdiction, request).await {
            Ok(()) => {}
            // The refusal is permanent, so there is no point in retrying.
            Err(CallFailure::Refused(refusal)) if !refusal.is_transient() => {
                tracing::error!(%request, %refusal, "the delivery is not acknowledged");
            }
            Err(error) => {
                tracing::warn!(%request, %error, "the delivery is not acknowledged yet; it is tried again");
                return;
            }
        }

        let path = path(folder, request);
        if let Err(error) = std::fs::remove_file(&path) {
            tracing::error!(%error, path = %path.display(), "a note is not deleted");
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::{Cell, RefCell};

    use bailiwick_daemon::files::create_private_folder;

    use super::*;

    #[tokio::test]
    async fn acknowledgement_is_retried_until_it_succeeds() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let [whole, unfinished] = [1, 2].map(|byte| RequestId([byte; 32]));
        for request in [whole, unfinished] {
            note(folder.path(), request, "FR".parse()?)?;
        }

        let package = folder.path().join(whole.to_string());
        create_private_folder(&package)?;
        std::fs::write(package.join(MANIFEST), "{}")?;

        let heard = RefCell::new(Vec::new());
        let is_away = Cell::new(true);
        let acknowledge = async |jurisdiction: Jurisdiction, request: RequestId| {
            heard.borrow_mut().push((jurisdiction.to_string(), request));
            if is_away.replace(false) {
                Err(CallFailure::Deadline {
                    outcome_unknown: false,
                    last: "nobody leads".to_owned(),
                })
            } else {
                Ok(())
            }
        };

        for expected in [1, 2, 2] {
            acknowledge_noted(folder.path(), &acknowledge).await;
            assert_eq!(*heard.borrow(), vec![("FR".to_owned(), whole); expected]);
        }

        Ok(())
    }
}

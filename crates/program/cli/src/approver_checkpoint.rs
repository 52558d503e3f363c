//! Reads an approver's last checkpoint for the restore of a vault. This is the only function that
//! needs both services.

use std::path::Path;

use bailiwick_keyholder::read_followed;
use bailiwick_keyholder::wrapping::KeystoreError;
use bailiwick_release_checks::LogFollower;
use bailiwick_tlog::SignedCheckpoint;
use bailiwick_types::Jurisdiction;
use bailiwick_vault::backup::checkpoint::CheckpointsError;

/// Returns the last checkpoint that an approver folded, stored and cosigned, as a signed note. It
/// is read from the approver's data folder, whether or not the approver is running.
///
/// # Errors
/// [`CheckpointsError`], which names the file.
pub fn read_approver_checkpoint(
    data: &Path,
    jurisdiction: Jurisdiction,
) -> Result<String, CheckpointsError> {
    let folder = data.join(jurisdiction.as_str());
    let follower = read_followed(&folder).map_err(|error| match error {
        KeystoreError::Io { path, source } => CheckpointsError::Read { path, source },
        damaged => CheckpointsError::Form {
            path: folder.clone(),
            reason: damaged.to_string(),
        },
    })?;
    follower
        .as_ref()
        .and_then(LogFollower::last_checkpoint)
        .map(SignedCheckpoint::to_text)
        .ok_or(CheckpointsError::Blank(jurisdiction))
}

//! Reads the command version that a shard has adopted.

use bailiwick_types::store::{ReadStore, StoreError};

use super::features::Feature;
use crate::command_version::CommandVersion;
use crate::state::rows::read;
use crate::state::tables::ADOPTED;

/// Returns the version that decides how the shard applies existing commands, as last set by
/// [`crate::CommandBody::Adopt`].
///
/// # Errors
/// Fails if that version is too new for this build, as can happen after it installs a snapshot.
/// This build would then apply commands differently from the other replicas.
pub fn adopted(store: &dyn ReadStore) -> Result<CommandVersion, StoreError> {
    let version = read(store, ADOPTED, &[])?.unwrap_or(CommandVersion::FIRST);
    if version > CommandVersion::NEWEST {
        Err(too_new(CommandVersion::NEWEST))
    } else {
        Ok(version)
    }
}

/// Returns whether the shard has adopted a command version with this feature.
pub(crate) fn has_feature(store: &dyn ReadStore, feature: Feature) -> Result<bool, StoreError> {
    Ok(feature.is_in(adopted(store)?))
}

/// Returns the error that stops a replica when it meets a command that is too new for its build.
pub fn too_new(newest: CommandVersion) -> StoreError {
    StoreError(format!(
        "a command in the log is newer than this build, which applies versions up to {newest}: start a \
         newer build"
    ))
}

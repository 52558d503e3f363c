//! Decides what a replica does with a version or a command that it does not know.

use bailiwick_types::store::StoreError;
use bailiwick_types::{CommandKey, Name, codec};
use serde::de::DeserializeOwned;

use super::Feature;
use super::adopted::too_new;
use crate::command_version::CommandVersion;

/// The fields with which a shard's command starts in every version.
pub(crate) type ShardHead = (CommandKey, [u8; 32], Name);
/// The fields with which a directory's command starts in every version.
pub(crate) type DirectoryHead = (CommandKey, Name);

/// Checks that a replica may reject a version or command that it does not know, given the version
/// that its group uses.
///
/// With [`Feature::UnknownCommandsRejected`], only a faulty leader can propose one. No command is
/// proposed before every vault has reported support for it, and a downgraded vault starts its
/// groups only after the directory has accepted its lower version. Stopping would let one leader
/// stop all replicas.
///
/// # Errors
/// Fails if the group uses an earlier version, which lacks that guarantee, or a newer one.
pub(crate) fn check_unknown(in_use: CommandVersion) -> Result<(), StoreError> {
    if Feature::UnknownCommandsRejected.is_in(in_use) && in_use <= CommandVersion::NEWEST {
        Ok(())
    } else {
        Err(too_new(CommandVersion::NEWEST))
    }
}

/// Checks whether a command that does not decode is merely malformed, or comes from a newer build.
///
/// # Errors
/// Fails for a command from a newer build. This replica must then stop, because rejecting a command
/// that the others apply would make the replicas diverge.
pub(crate) fn check_undecodable<Head: DeserializeOwned, Body: DeserializeOwned>(
    command: &[u8],
    in_use: CommandVersion,
) -> Result<(), StoreError> {
    if codec::has_unknown_variant::<Head, Body>(command) {
        check_unknown(in_use)
    } else {
        Ok(())
    }
}

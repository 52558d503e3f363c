//! Tracks the command version that a shard has adopted, and decides what a replica does with a
//! version or a command that it does not know.

use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{CommandKey, Name, codec};
use serde::de::DeserializeOwned;

use super::Feature;
use crate::command_version::CommandVersion;
use crate::keys::live_periods;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::SignerRejection;
use crate::retention::ended_cases;
use crate::state::rows::{read, write};
use crate::state::tables::ADOPTED;

/// The fields with which a shard's command starts in every version.
pub(crate) type ShardHead = (CommandKey, [u8; 32], Name);
/// The fields with which a directory's command starts in every version.
pub(crate) type DirectoryHead = (CommandKey, Name);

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

/// Makes the shard apply existing commands as `version` defines them. The adopted version never
/// decreases.
pub(crate) fn adopt(machine: &mut Machine<'_>, version: CommandVersion) -> Result<Outcome, Stop> {
    let before = adopted(machine.reader())?;
    if version > CommandVersion::NEWEST {
        check_unknown(before)?;
        return Err(SignerRejection::Version(version).into());
    }
    if version > before {
        write(machine.store, ADOPTED, &[], &version)?;
    }
    let turns_on = |feature: Feature| !feature.is_in(before) && feature.is_in(version);
    if turns_on(Feature::LivePeriods) {
        live_periods::begin(machine)?;
    }
    if turns_on(Feature::CaseDeletion) {
        ended_cases::begin(machine)?;
    } else if turns_on(Feature::ReadingEndedOrders) {
        ended_cases::begin_to_ask(machine)?;
    }
    Ok(Outcome::Accepted)
}

/// Returns the error that stops a replica when it meets a command that is too new for its build.
pub fn too_new(newest: CommandVersion) -> StoreError {
    StoreError(format!(
        "a command in the log is newer than this build, which applies versions up to {newest}: start a \
         newer build"
    ))
}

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
fn check_unknown(in_use: CommandVersion) -> Result<(), StoreError> {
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

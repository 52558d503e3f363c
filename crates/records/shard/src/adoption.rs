//! Moves a shard to a newer command version, and starts the indexes that its features need.

use crate::cases::deletions;
use crate::command_version::CommandVersion;
use crate::compat::Feature;
use crate::compat::adopted::adopted;
use crate::compat::unknown::check_unknown;
use crate::keys::live_periods;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::SignerRejection;
use crate::state::rows::write;
use crate::state::tables::ADOPTED;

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
        machine.adopted.set(Some(version));
    }

    let turns_on = |feature: Feature| !feature.is_in(before) && feature.is_in(version);
    if turns_on(Feature::LivePeriods) {
        live_periods::begin(machine)?;
    }

    if turns_on(Feature::CaseDeletion) {
        deletions::begin(machine)?;
    } else if turns_on(Feature::ReadingEndedOrders) {
        deletions::begin_to_ask(machine)?;
    }

    Ok(Outcome::Accepted)
}

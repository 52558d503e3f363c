//! The limit on a key certificate's roster updates in a shard without [`Feature::LongRosters`].

use super::Feature;
use crate::machine::{Machine, Stop};
use crate::rejection::CertificateRejection;

const UPDATES: usize = 32;

/// Checks that a certificate with `count` updates can take another. The reason is part of the
/// command's outcome, so its text must not change.
pub(crate) fn check_room(machine: &Machine<'_>, count: usize) -> Result<(), Stop> {
    if count < UPDATES || machine.has(Feature::LongRosters)? {
        return Ok(());
    }
    let reason = format!(
        "this certificate has reached its limit of {UPDATES} member changes: existing records keep \
         their current members; make a new certificate for new records"
    );
    Err(CertificateRejection::Roster { reason }.into())
}

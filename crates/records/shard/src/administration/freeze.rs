//! Freezing a jurisdiction. Within seconds, it accepts no more writes or requests and releases
//! nothing. Its state stays readable, and an operator can unfreeze it.
//!
//! Commands that only restrict or attest still pass: revocations, recalls, refusals, receipts, a
//! member's answer to something begun earlier, and decisions, which have no effect until the freeze
//! ends. All other commands call `Machine::check_not_frozen` after they have checked for a retry.
//!
//! Freezing and unfreezing are both logged. Every approver checks for them in the log, as it does
//! for recalls, so it does not have to trust a vault.

use bailiwick_envelope::leaf::LeafContent;

use super::{consents, residency};
use crate::machine::{Machine, Stop, check_text};
use crate::outcome::Outcome;
use crate::rejection::TextField;

pub(crate) fn freeze(machine: &mut Machine<'_>, reason: String) -> Result<Outcome, Stop> {
    check_text(TextField::Reason, &reason)?;
    if machine.state.frozen.is_none() {
        let by = machine.by.clone();
        machine.state.frozen = Some((reason.clone(), by.clone()));
        machine.log(LeafContent::Freeze { reason, by })?;
        residency::cancel(machine)?;
    }
    Ok(Outcome::Accepted)
}

pub(crate) fn unfreeze(machine: &mut Machine<'_>) -> Result<Outcome, Stop> {
    if machine.state.frozen.take().is_some() {
        let by = machine.by.clone();
        machine.log(LeafContent::Unfreeze { by })?;
        consents::cancel(machine.store)?;
    }
    Ok(Outcome::Accepted)
}

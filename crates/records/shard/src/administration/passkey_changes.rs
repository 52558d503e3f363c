//! Applies a change of the register that a member of the rights panel has proposed or confirmed
//! with a passkey. Every replica verifies the signature, and takes the person's name from the root.
//!
//! A passkey signs whatever its page gives it, so it cannot change a policy. A wrong entry in the
//! register opens no record, because each approver also needs the entry in its own register.

use bailiwick_envelope::consent::{ChangeStep, PasskeyConsent};
use bailiwick_envelope::proposal::Change;
use bailiwick_envelope::signers::Right;

use super::changes::{self, CONFIRM_WITHIN, ChangeRow};
use super::root::root;
use super::signed::{check_unused, find_key_owner, mark_used};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::SignerRejection;
use crate::state::rows::read;
use crate::state::tables::CHANGES;

/// Proposes `change`, or confirms the change that `consent` names if `change` is `None`.
pub(crate) fn apply(
    machine: &mut Machine<'_>,
    change: Option<Change>,
    consent: &PasskeyConsent,
) -> Result<Outcome, Stop> {
    let is_of_register = |change: &Change| matches!(change, Change::Authority(_));
    let matches_step = match (consent.step, &change) {
        (ChangeStep::Propose, Some(change)) => {
            change.id() == consent.change && is_of_register(change)
        }
        (ChangeStep::Confirm, None) => {
            let waiting: Option<ChangeRow> = read(machine.reader(), CHANGES, &consent.change.0)?;
            waiting.is_none_or(|row| is_of_register(&row.change))
        }
        _ => false,
    };

    let is_valid = matches_step
        && consent.jurisdiction == machine.state.shard.jurisdiction
        && consent.verify_in(&machine.state.origin).is_ok();
    if !is_valid {
        return Err(SignerRejection::Invalid.into());
    }

    // Anyone can turn an ECDSA signature into a second valid one, so the signed content identifies
    // a consent.
    let unique = [consent.challenge().0, consent.key.0].concat();
    let used = check_unused(machine, consent.at, CONFIRM_WITHIN, &unique)?;

    let person = match root(machine.reader())? {
        Some(root) => find_key_owner(machine, &root, &[Right::Panel], &consent.key)?,
        None => None,
    };

    let signer = "a member of the rights panel".to_owned();
    machine.by = person.ok_or(SignerRejection::Unknown { signer })?;
    let outcome = match change {
        Some(change) => changes::propose(machine, change)?,
        None => changes::confirm(machine, consent.change)?,
    };

    mark_used(machine, &used)?;
    Ok(outcome)
}

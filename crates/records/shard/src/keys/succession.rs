//! Ties each key certificate to the one before it. A quorum of each previous committee must be
//! among the members who sign it, so it has the consent of both. An absent member does not count.
//! Without this rule, a leader could certify committees of its own, and decide on holds with them.

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::CertificateBody;
use bailiwick_envelope::reserve::AbsentMember;
use bailiwick_types::{Role, Slot};

use super::certificates::{certificate_number, first_period, member};
use super::rosters::copies_of_slot;
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::payloads::CertificatePlan;
use crate::rejection::{CertificateRejection, SignerRejection};

/// Checks a plan, so that an operator learns of a mistake before the approvers make keys.
pub(crate) fn check_plan(
    machine: &Machine<'_>,
    plan: &CertificatePlan,
    absent: &[AbsentMember],
) -> Result<(), Stop> {
    let absent: Vec<(Role, Slot)> = absent
        .iter()
        .map(|member| (member.role, member.slot))
        .collect();
    check(machine, &absent, |role, key| {
        let members = &plan.committee(role).members;
        Some(members.iter().find(|member| member.identity == key)?.slot)
    })
}

/// Checks a certificate that is about to become the newest one.
pub(crate) fn check_certificate(
    machine: &Machine<'_>,
    body: &CertificateBody,
    absent: &[(Role, Slot)],
) -> Result<(), Stop> {
    // An old certificate has valid signatures, but would bring back the members that have left.
    if machine.has(Feature::CommitteeSuccession)?
        && certificate_number(machine.reader(), &body.id())?.is_some()
    {
        let reason = "the certificate is valid already".to_owned();
        return Err(CertificateRejection::Body { reason }.into());
    }
    check(machine, absent, |role, key| {
        let members = &body.committee(role).members;
        Some(members.iter().find(|member| member.identity == key)?.slot)
    })
}

/// Counts the previous members that sign. `new_slot` finds a member in the new certificate.
fn check(
    machine: &Machine<'_>,
    absent: &[(Role, Slot)],
    new_slot: impl Fn(Role, IdentityKey) -> Option<Slot>,
) -> Result<(), Stop> {
    let newest = machine.state.certificates;
    if newest == 0 || !machine.has(Feature::CommitteeSuccession)? {
        return Ok(());
    }

    let previous = first_period(machine.reader(), newest)?;
    for role in Role::ALL {
        let threshold = previous.threshold(role);
        let needed = threshold.needed();
        let mut kept = 0;
        let mut signers = 0;
        for slot in threshold.slots() {
            // Another partition may get a certificate long after the home group accepted it, so
            // there the slot's original member and all its successors count.
            let seated = member(machine.reader(), newest, role, slot, machine.stamp)?;
            let slots: Vec<Slot> = copies_of_slot(machine, role, slot)?
                .into_iter()
                .filter_map(|copy| copy.signed.update.successor)
                .map(|successor| successor.identity)
                .chain(seated.map(|row| row.identity))
                .filter_map(|key| new_slot(role, key))
                .collect();
            kept += u8::from(!slots.is_empty());
            signers += u8::from(slots.iter().any(|slot| !absent.contains(&(role, *slot))));
        }

        if kept < needed {
            return Err(SignerRejection::Succession { role, kept, needed }.into());
        }

        if signers < needed {
            let reason = format!(
                "{needed} {role} approvers of the previous key certificate must sign, but only \
                 {signers} of them are present: start the absent one"
            );
            return Err(CertificateRejection::Body { reason }.into());
        }
    }

    Ok(())
}

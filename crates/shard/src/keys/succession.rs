//! Ties each key certificate to the one before it. Every member of a certificate signs it, so a
//! certificate that keeps a quorum of each committee has the consent of both previous committees.
//! Without this rule, a leader could certify committees of its own, and decide on holds with them.

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::CertificateBody;
use bailiwick_types::Role;

use super::certificates::{certificate_number, first_period, member};
use super::rosters::copies_of_slot;
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::payloads::CertificatePlan;
use crate::rejection::{CertificateRejection, SignerRejection};

/// Checks a plan, so that an operator learns of a mistake before the approvers make keys.
pub(crate) fn check_plan(machine: &Machine<'_>, plan: &CertificatePlan) -> Result<(), Stop> {
    check(machine, |role, key| {
        let members = &plan.committee(role).members;
        members.iter().any(|member| member.identity == key)
    })
}

/// Checks a certificate that is about to become the newest one.
pub(crate) fn check_certificate(machine: &Machine<'_>, body: &CertificateBody) -> Result<(), Stop> {
    // An old certificate has valid signatures, but would bring back the members that have left.
    if machine.has(Feature::CommitteeSuccession)?
        && certificate_number(machine.reader(), &body.id())?.is_some()
    {
        let reason = "the certificate is valid already".to_owned();
        return Err(CertificateRejection::Body { reason }.into());
    }
    check(machine, |role, key| {
        let members = &body.committee(role).members;
        members.iter().any(|member| member.identity == key)
    })
}

fn check(machine: &Machine<'_>, stays: impl Fn(Role, IdentityKey) -> bool) -> Result<(), Stop> {
    let newest = machine.state.certificates;
    if newest == 0 || !machine.has(Feature::CommitteeSuccession)? {
        return Ok(());
    }
    let previous = first_period(machine.reader(), newest)?;
    for role in Role::ALL {
        let threshold = previous.threshold(role);
        let needed = threshold.needed();
        let mut kept = 0;
        for slot in threshold.slots() {
            // Another partition may get a certificate long after the home group accepted it, so
            // there the slot's original member and all its successors count.
            let seated = member(machine.reader(), newest, role, slot, machine.stamp)?;
            let is_kept = copies_of_slot(machine, role, slot)?
                .into_iter()
                .filter_map(|copy| copy.signed.update.successor)
                .map(|successor| successor.identity)
                .chain(seated.map(|row| row.identity))
                .any(|key| stays(role, key));
            kept += u8::from(is_kept);
        }
        if kept < needed {
            return Err(SignerRejection::Succession { role, kept, needed }.into());
        }
    }
    Ok(())
}

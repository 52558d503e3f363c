//! Stores the keys that members have signed in advance, and puts those of absent members into a
//! draft (docs/explanation/cryptography.md section 4). Each slot has one reserve, which its member
//! replaces as a whole.

use bailiwick_envelope::certificate::Member;
use bailiwick_envelope::reserve::{AbsentMember, KeyReserve, ReserveSummary, signers_needed};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Role, Slot};

use super::certificates::member;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::CertificateRejection;
use crate::state::rows::{DraftRow, parse, read, write};
use crate::state::tables::{RESERVES, member_key};

/// Replaces the reserve of a member of the newest certificate.
pub(crate) fn replace(machine: &mut Machine<'_>, reserve: &KeyReserve) -> Result<Outcome, Stop> {
    let role = reserve.role;
    let slot = reserve.member.slot;
    let newest = machine.state.certificates;
    let is_member = member(machine.reader(), newest, role, slot, machine.stamp)?
        .is_some_and(|seated| seated.identity == reserve.member.identity);
    if !is_member {
        return Err(CertificateRejection::NotPlanned { role, slot }.into());
    }
    if !reserve.is_valid(machine.state.shard.jurisdiction) {
        return Err(CertificateRejection::Signature { role, slot }.into());
    }

    write(
        machine.store,
        RESERVES,
        &member_key(&[], role, slot, &[]),
        reserve,
    )?;
    Ok(Outcome::Accepted)
}

/// Gives a new draft the reserved keys of the absent members as their offers, and the signatures of
/// those keys as their signatures. The draft then waits only for the others.
pub(super) fn fill_draft(
    machine: &Machine<'_>,
    draft: &mut DraftRow,
    mut absent: Vec<AbsentMember>,
) -> Result<(), Stop> {
    absent.sort_by_key(|member| (member.role, member.slot));
    absent.dedup_by_key(|member| (member.role, member.slot));
    for role in Role::ALL {
        let threshold = draft.plan.committee(role).threshold;
        let needed = signers_needed(threshold);
        let count = absent.iter().filter(|member| member.role == role).count();
        if count > usize::from(threshold.members() - needed) {
            let reason = format!("{needed} {role} approvers must sign, but {count} are absent");
            return Err(CertificateRejection::Body { reason }.into());
        }
    }

    for AbsentMember {
        role,
        slot,
        reviewers,
        ..
    } in absent
    {
        let planned = draft
            .plan
            .committee(role)
            .members
            .iter()
            .find(|member| member.slot == slot)
            .ok_or(CertificateRejection::NotPlanned { role, slot })?;
        let run = load(machine.reader(), role, slot)?
            .filter(|reserve| reserve.member.identity == planned.identity)
            .into_iter()
            .flat_map(|reserve| reserve.runs)
            .find(|run| run.periods == draft.plan.periods)
            .ok_or_else(|| CertificateRejection::Body {
                reason: format!("{} has no keys in reserve for these periods", planned.name),
            })?;

        // A longer list could be stored, but not read back.
        if !(1..=Member::REVIEWERS).contains(&reviewers.len()) {
            return Err(CertificateRejection::OfferKeys { role, slot }.into());
        }

        let entry = run.entry(planned, reviewers);
        draft.offers.push((role, slot, entry));
        draft.signatures.push((role, slot, run.signature));
    }

    Ok(())
}

fn load(store: &dyn ReadStore, role: Role, slot: Slot) -> Result<Option<KeyReserve>, StoreError> {
    read(store, RESERVES, &member_key(&[], role, slot, &[]))
}

/// Returns the periods for which each slot's latest member has keys in reserve.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn summaries(store: &dyn ReadStore) -> Result<Vec<ReserveSummary>, StoreError> {
    store
        .scan_prefix(RESERVES, &[], usize::MAX)?
        .iter()
        .map(|(_, row)| Ok(parse::<KeyReserve>(RESERVES, row)?.summary()))
        .collect()
}

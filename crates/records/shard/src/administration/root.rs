//! Stores the approvers' signed rosters, and derives the shard's root from them
//! (docs/explanation/cryptography.md section 17).
//!
//! Only the approvers of the newest key certificate have a say. Each certificate keeps a quorum of
//! each committee from the one before, so every root goes back to the first committees.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::authorisation::VALID_FOR;
use bailiwick_envelope::extensions::ExtendedRoster;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::pseudonym_keys::KeySuccessor;
use bailiwick_envelope::signers::{Root, SignerRoster, Signers};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Role, Slot};
use serde::{Deserialize, Serialize};

use crate::adoption::adopt;
use crate::compat::{Feature, has_feature};
use crate::keys::certificates::{first_period, member};
use crate::keys::rosters::{copies_of_slot, member_row};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::SignerRejection;
use crate::state::rows::{MemberRow, parse, read, write};
use crate::state::tables::{ROOT, ROSTER_EXTENSIONS, SIGNER_ROSTERS, member_key};

/// The list of accepted signers that a slot's approver sent last, with that approver's key.
#[derive(Serialize, Deserialize)]
struct RosterRow {
    member: IdentityKey,
    roster: SignerRoster,
}

/// Returns the root, or `None` until a quorum of each committee has sent its list of accepted
/// signers.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn root(store: &dyn ReadStore) -> Result<Option<Root>, StoreError> {
    read(store, ROOT, &[])
}

/// Returns the latest list of accepted signers from every approver that has sent one.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn rosters(store: &dyn ReadStore) -> Result<Vec<SignerRoster>, StoreError> {
    store
        .scan_prefix(SIGNER_ROSTERS, &[], usize::MAX)?
        .iter()
        .map(|(_, row)| parse::<RosterRow>(SIGNER_ROSTERS, row).map(|row| row.roster))
        .collect()
}

/// Works like [`rosters`], and returns each list with its extensions.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn extended_rosters(store: &dyn ReadStore) -> Result<Vec<ExtendedRoster>, StoreError> {
    rosters(store)?
        .into_iter()
        .map(|roster| with_extensions(store, roster))
        .collect()
}

fn with_extensions(
    store: &dyn ReadStore,
    roster: SignerRoster,
) -> Result<ExtendedRoster, StoreError> {
    let key = member_key(&[], roster.role, roster.slot, &[]);
    let extensions = read(store, ROSTER_EXTENSIONS, &key)?.unwrap_or_default();
    Ok(ExtendedRoster::new(roster, extensions))
}

/// Stores an approver's list of accepted signers, and logs the root if that list changes it. This
/// also works during a freeze, so that a stolen key can be removed before the freeze ends.
pub(crate) fn publish(
    machine: &mut Machine<'_>,
    extended: ExtendedRoster,
) -> Result<Outcome, Stop> {
    let roster = &extended.roster;
    let role = roster.role;
    let slot = roster.slot;
    let is_valid = names_this_log(machine, roster)
        && roster.signers.is_bounded()
        && extended.later_keys().is_ok();
    let member = match occupant_key(machine, role, slot)? {
        Some(member) if is_valid && extended.verify(&member).is_ok() => member,
        _ => return Err(SignerRejection::Roster { role, slot }.into()),
    };

    let known = current_signer_roster(machine, role, slot)?;
    if known.is_some_and(|known| known != *roster && known.issued_at >= roster.issued_at)
        || roster.issued_at > machine.stamp.plus(VALID_FOR)
    {
        return Err(SignerRejection::RosterTime.into());
    }

    // The root relies on the rules of this feature's version, which a leader could otherwise leave
    // unadopted.
    adopt(machine, Feature::SignedCommands.version())?;

    let key = member_key(&[], role, slot, &[]);
    if !extended.extensions.is_empty() {
        write(machine.store, ROSTER_EXTENSIONS, &key, &extended.extensions)?;
    } else if machine.reader().get(ROSTER_EXTENSIONS, &key)?.is_some() {
        machine.store.delete(ROSTER_EXTENSIONS, &key)?;
    }

    let roster = extended.roster;
    write(
        machine.store,
        SIGNER_ROSTERS,
        &key,
        &RosterRow { member, roster },
    )?;

    let before = root(machine.reader())?;
    let committees = [
        committee_signers(machine, Role::Workflow)?,
        committee_signers(machine, Role::LegalReview)?,
    ];
    if let Some(agreed) = Root::agreed(&committees, before.as_ref())
        && before.as_ref() != Some(&agreed)
    {
        write(machine.store, ROOT, &[], &agreed)?;
        let digest = agreed.digest();
        machine.log(LeafContent::Enrolment { digest })?;
    }

    super::pseudonym_keys::follow_root(machine)?;
    Ok(Outcome::Accepted)
}

/// Returns whether a roster names this shard's log. Other partitions do not know the origin of the
/// home group's log, so they compare the trust domain with which both origins start.
fn names_this_log(machine: &Machine<'_>, roster: &SignerRoster) -> bool {
    let state = &machine.state;
    let is_same_log = if state.shard.partition == 0 {
        roster.origin == state.origin
    } else {
        roster.origin.len() <= bailiwick_tlog::MAX_ORIGIN_BYTES
            && roster.origin.split('/').next() == state.origin.split('/').next()
    };
    is_same_log && roster.jurisdiction == state.shard.jurisdiction
}

/// Returns the approver that now has a slot of the newest certificate.
fn current_member(
    machine: &Machine<'_>,
    role: Role,
    slot: Slot,
) -> Result<Option<MemberRow>, StoreError> {
    let copied = copies_of_slot(machine, role, slot)?
        .into_iter()
        .rfind(|update| update.in_force_at() <= machine.stamp);
    if let Some(last) = copied {
        return Ok(last.signed.update.successor.map(member_row));
    }
    let newest = machine.state.certificates;
    member(machine.reader(), newest, role, slot, machine.stamp)
}

/// Returns the identity of the approver that now has a slot of the newest certificate.
pub(crate) fn occupant_key(
    machine: &Machine<'_>,
    role: Role,
    slot: Slot,
) -> Result<Option<IdentityKey>, StoreError> {
    Ok(current_member(machine, role, slot)?.map(|member| member.identity))
}

/// Returns the keys of the reviewers who now decide for a slot of the newest certificate.
pub(crate) fn reviewer_keys(
    machine: &Machine<'_>,
    role: Role,
    slot: Slot,
) -> Result<Vec<IdentityKey>, StoreError> {
    Ok(current_member(machine, role, slot)?.map_or_else(Vec::new, |member| member.reviewers))
}

/// Returns the list of accepted signers that was sent for a slot, unless the approver that signed
/// it has left the slot.
fn current_signer_roster(
    machine: &Machine<'_>,
    role: Role,
    slot: Slot,
) -> Result<Option<SignerRoster>, StoreError> {
    let key = member_key(&[], role, slot, &[]);
    let row: Option<RosterRow> = read(machine.reader(), SIGNER_ROSTERS, &key)?;
    let member = occupant_key(machine, role, slot)?;
    Ok(row
        .filter(|row| Some(row.member) == member)
        .map(|row| row.roster))
}

/// Returns a committee's quorum, and the signers that each of its approvers lists.
fn committee_signers(
    machine: &Machine<'_>,
    role: Role,
) -> Result<(usize, Vec<Signers>), StoreError> {
    let threshold = first_period(machine.reader(), machine.state.certificates)?.threshold(role);
    let mut lists = Vec::new();
    for slot in threshold.slots() {
        lists.extend(current_signer_roster(machine, role, slot)?.map(|roster| roster.signers));
    }
    Ok((usize::from(threshold.needed()), lists))
}

/// Returns the later pseudonym keys that a quorum of each committee lists.
pub(super) fn agreed_later_keys(machine: &Machine<'_>) -> Result<Vec<KeySuccessor>, StoreError> {
    let store = machine.reader();
    if !machine.has(Feature::Extensions)? {
        return Ok(root(store)?.map_or_else(Vec::new, |root| root.signers.released_later_keys()));
    }

    let mut agreed = committee_later_keys(machine, Role::Workflow)?;
    let others = committee_later_keys(machine, Role::LegalReview)?;
    agreed.retain(|key| others.contains(key));
    Ok(agreed)
}

/// Returns the later keys that a quorum of one committee lists.
fn committee_later_keys(
    machine: &Machine<'_>,
    role: Role,
) -> Result<Vec<KeySuccessor>, StoreError> {
    let threshold = first_period(machine.reader(), machine.state.certificates)?.threshold(role);
    let mut votes: BTreeMap<KeySuccessor, BTreeSet<Slot>> = BTreeMap::new();
    for slot in threshold.slots() {
        if let Some(roster) = current_signer_roster(machine, role, slot)? {
            let listed = with_extensions(machine.reader(), roster)?.later_keys();
            for key in listed.unwrap_or_default() {
                votes.entry(key).or_default().insert(slot);
            }
        }
    }
    votes.retain(|_, slots| slots.len() >= usize::from(threshold.needed()));
    Ok(votes.into_keys().collect())
}

/// Returns the root if this group demands signatures for the home group's decisions.
pub(crate) fn demanding_root(store: &dyn ReadStore) -> Result<Option<Root>, StoreError> {
    if !has_feature(store, Feature::HomeProofs)? {
        return Ok(None);
    }
    Ok(root(store)?.filter(|root| root.requires_signatures))
}

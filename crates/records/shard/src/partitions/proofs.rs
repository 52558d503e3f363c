//! Lets a further partition check the home group's decisions for itself
//! (docs/explanation/cryptography.md section 17). The home group keeps the signatures behind an
//! unfreeze and a new policy, and its leader passes them on together with the reviewers' decisions
//! about holds.
//!
//! Without these checks, one vault could end a partition's freeze, shorten its retention, or stop
//! repeating a hold until the partition deletes the held records.

use std::collections::BTreeMap;

use bailiwick_envelope::authorisation::{Action, VALID_FOR};
use bailiwick_envelope::proposal::{Change, PolicyStatement};
use bailiwick_envelope::signers::{Right, Root};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Name, ShardId, Timestamp};
use serde::{Deserialize, Serialize};

use super::signed_holds;
use crate::administration::changes::{self, CONFIRM_WITHIN, COOL_DOWN};
use crate::administration::kept_signatures::{CONFIRMED, PROPOSED, UNFREEZE};
use crate::administration::root::{demanding_root, rosters};
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitioning::check_not_home;
use crate::rejection::{Rejection, SignerRejection};
use crate::retention::partitioned;
use crate::signatures::{HomeProof, Proof};
use crate::state::rows::{parse, read, write};
use crate::state::tables::HOME_PROOFS;

/// The key of the log time at which a further partition was last frozen.
const FROZEN_AT: &[u8] = b"f";
/// The maximum number of signatures on an unfreeze that one command carries.
const UNFREEZE_PROOFS: usize = 64;

/// An operator's latest signature on an unfreeze, as a further partition remembers it.
#[derive(Serialize, Deserialize)]
struct UnfreezeRow {
    signed_at: Timestamp,
    /// Whether the signature has already ended a freeze of this partition.
    is_spent: bool,
}

/// Returns the operators' latest signatures on an unfreeze of the home group, if there are any.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn unfreeze_proof(store: &dyn ReadStore) -> Result<Option<HomeProof>, StoreError> {
    let mut proofs = store
        .scan_prefix(HOME_PROOFS, UNFREEZE, usize::MAX)?
        .iter()
        .map(|(_, row)| parse::<Proof>(HOME_PROOFS, row))
        .collect::<Result<Vec<_>, _>>()?;
    proofs.sort_by_key(|proof| std::cmp::Reverse(proof.signed_at()));
    proofs.truncate(UNFREEZE_PROOFS);
    Ok((!proofs.is_empty()).then_some(HomeProof::Unfreeze(proofs)))
}

/// Returns the home group's policy with its two signatures, if the group has them.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn policy_proof(store: &dyn ReadStore) -> Result<Option<HomeProof>, StoreError> {
    let Some(policy) = changes::policy_statement(store)? else {
        return Ok(None);
    };
    let id = Change::Policy(policy).id();
    let signature = |step: &[u8]| read::<Proof>(store, HOME_PROOFS, &[step, &id.0].concat());
    let both = signature(PROPOSED)?.zip(signature(CONFIRMED)?);
    Ok(both.map(|both| HomeProof::Policy(Box::new((policy, both.into())))))
}

/// Verifies a decision of the home group in a further partition, and records it there.
pub(crate) fn accept(machine: &mut Machine<'_>, proof: HomeProof) -> Result<Outcome, Stop> {
    check_not_home(machine)?;
    let Some(root) = demanding_root(machine.reader())? else {
        return Ok(Outcome::Accepted);
    };
    match proof {
        HomeProof::Unfreeze(proofs) => accept_unfreeze(machine, &root, &proofs)?,
        HomeProof::Policy(signed) => {
            let (policy, proofs) = *signed;
            accept_policy(machine, &root, policy, proofs)?;
        }
        HomeProof::Holds(holds) => signed_holds::accept(machine, holds)?,
    }
    Ok(Outcome::Accepted)
}

/// Returns the person with one of these rights who signed `action` for the home group. A partition
/// knows the origin of the home group's log only from the approvers' rosters.
fn find_signer(
    machine: &Machine<'_>,
    root: &Root,
    rights: &[Right],
    action: &Action,
    proof: &Proof,
) -> Result<Option<Name>, StoreError> {
    let home = ShardId::home(machine.state.shard.jurisdiction);
    let mut origins: Vec<String> = rosters(machine.reader())?
        .into_iter()
        .map(|roster| roster.origin)
        .collect();
    origins.dedup();

    let is_valid = proof.signed_at() <= machine.stamp.plus(VALID_FOR)
        && origins
            .iter()
            .any(|origin| proof.is_for(origin, home, action));
    if !is_valid {
        return Ok(None);
    }

    let owner = rights
        .iter()
        .find_map(|right| root.signers.owner(*right, &proof.key()));
    Ok(owner.cloned())
}

fn accept_unfreeze(machine: &mut Machine<'_>, root: &Root, proofs: &[Proof]) -> Result<(), Stop> {
    if proofs.len() > UNFREEZE_PROOFS {
        return Err(Rejection::Malformed.into());
    }

    for proof in proofs {
        // The home group also keeps the signatures of operators who have left.
        let Some(name) = find_signer(machine, root, &[Right::Operator], &Action::Unfreeze, proof)?
        else {
            continue;
        };

        let key = [UNFREEZE, name.as_str().as_bytes()].concat();
        let known: Option<UnfreezeRow> = read(machine.reader(), HOME_PROOFS, &key)?;
        let signed_at = proof.signed_at();
        if known.is_none_or(|known| known.signed_at < signed_at) {
            let row = UnfreezeRow {
                signed_at,
                is_spent: false,
            };
            write(machine.store, HOME_PROOFS, &key, &row)?;
        }
    }

    Ok(())
}

fn accept_policy(
    machine: &mut Machine<'_>,
    root: &Root,
    policy: PolicyStatement,
    [proposal, confirmation]: [Proof; 2],
) -> Result<(), Stop> {
    let id = Change::Policy(policy).id();
    let rights = &[Right::Operator, Right::Panel];
    let proposer = find_signer(machine, root, rights, &Action::Propose(id), &proposal)?;
    let confirmer = find_signer(machine, root, rights, &Action::Confirm(id), &confirmation)?;
    let has_waited = confirmation.signed_at().plus(COOL_DOWN) <= machine.stamp.plus(VALID_FOR);
    if !has_waited || proposer.zip(confirmer).is_none_or(|(a, b)| a == b) {
        return Err(SignerRejection::UnprovenPolicy.into());
    }
    Ok(partitioned::change_policy(machine, policy)?)
}

/// Records when a further partition was frozen, so that no earlier signature can end this freeze.
pub(super) fn note_freeze(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    if machine.state.frozen.is_some() || !machine.has(Feature::HomeProofs)? {
        return Ok(());
    }
    write(machine.store, HOME_PROOFS, FROZEN_AT, &machine.stamp)
}

/// Checks that enough operators have signed the end of a further partition's freeze, and uses up
/// their signatures.
pub(super) fn spend_unfreeze(machine: &mut Machine<'_>) -> Result<(), Stop> {
    let store = machine.reader();
    let Some(root) = demanding_root(store)? else {
        return Ok(());
    };
    if machine.state.frozen.is_none() {
        return Ok(());
    }

    let frozen_at: Timestamp = read(store, HOME_PROOFS, FROZEN_AT)?.unwrap_or_default();
    let mut unspent = BTreeMap::new();
    for (key, row) in store.scan_prefix(HOME_PROOFS, UNFREEZE, usize::MAX)? {
        let row: UnfreezeRow = parse(HOME_PROOFS, &row)?;
        if !row.is_spent {
            unspent.insert(key, row.signed_at);
        }
    }

    // Only the last signature must follow the freeze, because this partition may have heard of the
    // freeze after the first operator had signed.
    let last = unspent.values().copied().max().unwrap_or_default();
    let is_recent = |at: &&Timestamp| last <= at.plus(CONFIRM_WITHIN).plus(VALID_FOR * 2);
    let needed = usize::from(root.signers.unfreeze_signers).max(1);
    if last.plus(VALID_FOR) < frozen_at || unspent.values().filter(is_recent).count() < needed {
        return Err(SignerRejection::UnprovenUnfreeze.into());
    }

    for (key, signed_at) in unspent {
        let row = UnfreezeRow {
            signed_at,
            is_spent: true,
        };
        write(machine.store, HOME_PROOFS, &key, &row)?;
    }

    Ok(())
}

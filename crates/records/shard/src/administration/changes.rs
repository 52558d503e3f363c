//! Changes that need two people. One proposes the change, another confirms it, and it takes effect
//! after a cool-down in log time.
//!
//! ```text
//! propose -> waits at most CONFIRM_WITHIN -> confirm -> COOL_DOWN -> takes effect
//! ```
//! A change that only restricts, such as suspending an authority or revoking an officer, takes
//! effect as soon as it is confirmed. So does every change before the first key certificate,
//! because no record exists yet and a new cluster must be ready within a day. A change is never
//! confirmed by a timeout or by a node.
//!
//! Two people are needed because one operator's key may be stolen. For a policy, the shard receives
//! only numbers and not the file, which every future build would have to parse identically.

use std::time::Duration;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::change::PolicyChange;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::proposal::{Change, PolicyStatement, PolicyTerms};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, Name, Timestamp};
use serde::{Deserialize, Serialize};

use super::authorities;
use crate::Feature;
use crate::cases::hold_rows;
use crate::clock_jump::deletion_time;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::ChangeRejection;
use crate::state::rows::{ShardState, decode_rows_by_id, read, write};
use crate::state::tables::{CHANGES, POLICY_TERMS, STATE};

/// The maximum number of pending proposals of any size. At 64 KiB each they fit in one message.
const WAITING_LIMIT: usize = 32;
/// The maximum number of pending proposals that have at most [`SMALL_CHANGES_BYTES`] in all. Each
/// waits for a day, so this is also the number of authorities that can be added in a day.
const SMALL_CHANGES_LIMIT: usize = 256;
const SMALL_CHANGES_BYTES: usize = 1 << 20;
/// How long a proposal may wait for confirmation: a weekend and a day.
pub const CONFIRM_WITHIN: Duration = Duration::from_hours(72);
/// The delay between the confirmation of a change of policy or register and its effect. A day lets
/// people who were not involved see it in the log, or hear of it on their next shift, before
/// anything is disclosed under it.
pub const COOL_DOWN: Duration = Duration::from_hours(24);

/// A proposed change of policy or register that has not taken effect yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeRow {
    /// The change.
    pub change: Change,
    /// The person who proposed the change.
    pub proposed_by: Name,
    /// The log time of the proposal.
    pub proposed_at: Timestamp,
    /// The second person's confirmation, if it has been given.
    pub confirmed: Option<Confirmation>,
}

/// The second person's confirmation of a change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Confirmation {
    /// The person who confirmed the change.
    pub by: Name,
    /// When the change takes effect.
    pub takes_effect_at: Timestamp,
}

impl ChangeRow {
    /// Returns the time at which the proposed change of policy or register takes effect or, if it
    /// is unconfirmed, expires.
    pub fn due_at(&self) -> Timestamp {
        match &self.confirmed {
            Some(confirmation) => confirmation.takes_effect_at,
            None => self.proposed_at.plus(CONFIRM_WITHIN),
        }
    }
}

/// The terms of the policy in force that the shard enforces itself.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct TermsRow {
    pub(crate) statement: PolicyStatement,
}

/// Returns the terms of the policy in force, which are empty if none were stated.
pub(crate) fn policy_terms(store: &dyn ReadStore) -> Result<PolicyTerms, StoreError> {
    Ok(policy_statement(store)?.map_or_else(PolicyTerms::default, |statement| statement.terms))
}

/// Returns whether the policy in force defines instruments, and so judges orders. A policy has
/// preservation terms exactly when it has instruments.
pub(crate) fn has_instruments(store: &dyn ReadStore) -> Result<bool, StoreError> {
    Ok(policy_terms(store)?.preservation.is_some())
}

/// Returns the policy in force with its terms, or `None` if its terms were never stated.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn policy_statement(store: &dyn ReadStore) -> Result<Option<PolicyStatement>, StoreError> {
    let row: Option<TermsRow> = read(store, POLICY_TERMS, &[])?;
    let state: Option<ShardState> = read(store, STATE, &[])?;
    let in_force = state.and_then(|state| state.policy);
    // The first policy may have been replaced without terms, which leaves this row outdated.
    let is_current =
        |row: &TermsRow| in_force == Some((row.statement.digest, row.statement.version));
    Ok(row.filter(is_current).map(|row| row.statement))
}

/// Returns the policy in force once its terms are known. A policy for which none were stated has
/// empty terms from the first key certificate on, because they can no longer be added.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn settled_statement(store: &dyn ReadStore) -> Result<Option<PolicyStatement>, StoreError> {
    let state: Option<ShardState> = read(store, STATE, &[])?;
    let certified = state.filter(|state| state.certificates > 0);
    let without_terms = certified
        .and_then(|state| state.policy)
        .map(|(digest, version)| PolicyStatement {
            digest,
            version,
            terms: PolicyTerms::default(),
        });
    Ok(policy_statement(store)?.or(without_terms))
}

/// Returns all pending changes, ordered by id.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn pending_changes(store: &dyn ReadStore) -> Result<Vec<(Digest, ChangeRow)>, StoreError> {
    let rows = store.scan_prefix(CHANGES, &[], SMALL_CHANGES_LIMIT)?;
    decode_rows_by_id(CHANGES, &rows, Digest)
}

pub(crate) fn propose(machine: &mut Machine<'_>, change: Change) -> Result<Outcome, Stop> {
    let id = change.id();
    let by = machine.by.clone();
    let known: Option<ChangeRow> = read(machine.reader(), CHANGES, &id.0)?;
    if let Some(row) = known.filter(|row| row.confirmed.is_some() || machine.stamp < row.due_at()) {
        return if row.proposed_by == by {
            Ok(proposal_outcome(id, &row))
        } else {
            Err(ChangeRejection::Proposed(row.proposed_by).into())
        };
    }

    if !check(machine, &change)? {
        machine.check_not_frozen()?;
    }

    let pending = pending_changes(machine.reader())?;
    let changes = pending.iter().map(|(_, row)| &row.change).chain([&change]);
    let bytes: usize = changes.map(|change| change.to_bytes().len()).sum();
    let limit = if bytes <= SMALL_CHANGES_BYTES && machine.has(Feature::LargeRegisters)? {
        SMALL_CHANGES_LIMIT
    } else {
        WAITING_LIMIT
    };
    if pending.len() >= limit {
        return Err(ChangeRejection::TooMany { limit }.into());
    }

    let row = ChangeRow {
        change,
        proposed_by: by,
        proposed_at: machine.stamp,
        confirmed: None,
    };
    write(machine.store, CHANGES, &id.0, &row)?;

    Ok(proposal_outcome(id, &row))
}

fn proposal_outcome(change: Digest, row: &ChangeRow) -> Outcome {
    let confirm_before = row.proposed_at.plus(CONFIRM_WITHIN);
    Outcome::ChangeProposed {
        change,
        confirm_before,
    }
}

pub(crate) fn confirm(machine: &mut Machine<'_>, id: Digest) -> Result<Outcome, Stop> {
    let by = machine.by.clone();
    let mut row: ChangeRow =
        read(machine.reader(), CHANGES, &id.0)?.ok_or(ChangeRejection::Unknown(id))?;
    if let Some(confirmation) = row.confirmed {
        let takes_effect_at = confirmation.takes_effect_at;
        return if confirmation.by == by {
            Ok(Outcome::ChangeConfirmed { takes_effect_at })
        } else {
            Err(ChangeRejection::Confirmed(confirmation.by).into())
        };
    }

    if row.proposed_by == by {
        return Err(ChangeRejection::SamePerson(by).into());
    }
    if machine.stamp >= row.due_at() {
        return Err(ChangeRejection::Expired { at: row.due_at() }.into());
    }

    let restricts = check(machine, &row.change)?;
    if !restricts {
        machine.check_not_frozen()?;
    }

    let at_once = restricts || machine.state.certificates == 0;
    let takes_effect_at = if at_once {
        machine.stamp
    } else {
        machine.stamp.plus(COOL_DOWN)
    };
    if let Change::Policy(statement) = &row.change {
        log_policy(machine, statement, takes_effect_at)?;
    }

    let proposed_by = row.proposed_by.clone();
    if at_once {
        machine.store.delete(CHANGES, &id.0)?;
        take_effect(machine, row.change, proposed_by, by)?;
    } else {
        row.confirmed = Some(Confirmation {
            by,
            takes_effect_at,
        });
        write(machine.store, CHANGES, &id.0, &row)?;
    }

    Ok(Outcome::ChangeConfirmed { takes_effect_at })
}

/// Checks that a proposed change of policy or register is allowed now, and returns whether it only
/// takes rights away.
fn check(machine: &Machine<'_>, change: &Change) -> Result<bool, Stop> {
    check_follows(machine, change)?;
    match change {
        Change::Authority(statement) => authorities::check(machine, statement),
        Change::Policy(statement) => {
            for (_, row) in pending_changes(machine.reader())? {
                if let (Change::Policy(other), Some(_)) = (row.change, row.confirmed) {
                    check_version(other.version, statement.version)?;
                }
            }
            Ok(false)
        }
    }
}

/// Checks that a proposed change replaces the authority's current entry in the register, or raises
/// the policy's version.
fn check_follows(machine: &Machine<'_>, change: &Change) -> Result<(), Stop> {
    match (change, machine.state.policy) {
        (Change::Authority(statement), _) => {
            authorities::check_follows(machine.reader(), statement)
        }
        (Change::Policy(statement), Some((_, current))) => {
            Ok(check_version(current, statement.version)?)
        }
        (Change::Policy(_), None) => Ok(()),
    }
}

fn check_version(current: u32, got: u32) -> Result<(), ChangeRejection> {
    if got > current {
        Ok(())
    } else {
        Err(ChangeRejection::PolicyVersion { current, got })
    }
}

fn log_policy(
    machine: &mut Machine<'_>,
    statement: &PolicyStatement,
    in_force: Timestamp,
) -> Result<(), StoreError> {
    let change = PolicyChange {
        jurisdiction: machine.state.shard.jurisdiction,
        version: statement.version,
        digest: statement.digest,
        in_force,
    };
    machine.log(LeafContent::PolicyChange(change)).map(drop)
}

fn take_effect(
    machine: &mut Machine<'_>,
    change: Change,
    proposed_by: Name,
    confirmed_by: Name,
) -> Result<(), Stop> {
    match change {
        Change::Authority(statement) => {
            authorities::enter(machine, statement, proposed_by, confirmed_by)
        }
        Change::Policy(statement) => {
            machine.state.policy = Some((statement.digest, statement.version));
            write(machine.store, POLICY_TERMS, &[], &TermsRow { statement })?;
            Ok(())
        }
    }
}

/// Sets a jurisdiction's first policy. A single operator may do this until the first key
/// certificate is valid.
pub(crate) fn state_policy(
    machine: &mut Machine<'_>,
    statement: PolicyStatement,
) -> Result<Outcome, Stop> {
    let known = Some((statement.digest, statement.version));
    let same_terms = policy_terms(machine.reader())? == statement.terms;
    if machine.state.policy == known && same_terms {
        return Ok(Outcome::Accepted);
    }
    if machine.state.certificates > 0 {
        return Err(ChangeRejection::TwoPersons.into());
    }

    machine.check_not_frozen()?;
    if machine.state.policy != known {
        check_follows(machine, &Change::Policy(statement))?;
    }

    log_policy(machine, &statement, machine.stamp)?;
    machine.state.policy = known;
    write(machine.store, POLICY_TERMS, &[], &TermsRow { statement })?;
    Ok(Outcome::Accepted)
}

/// Applies the effects of time: confirmed changes take effect in order, and unconfirmed proposals
/// are dropped. The command is rejected while the shard is frozen.
pub(crate) fn settle(machine: &mut Machine<'_>) -> Result<(), Stop> {
    machine.check_not_frozen()?;
    let mut due = pending_changes(machine.reader())?;
    due.retain(|(_, row)| row.due_at() <= machine.stamp);
    due.sort_by_key(|(_, row)| row.due_at());

    for (id, row) in due {
        machine.store.delete(CHANGES, &id.0)?;
        let Some(confirmation) = row.confirmed else {
            continue;
        };

        match check_follows(machine, &row.change) {
            Ok(()) => take_effect(machine, row.change, row.proposed_by, confirmation.by)?,
            // Another change, such as a suspension, replaced the entry in the meantime, so this one
            // is void.
            Err(Stop::Rejected(_)) => {}
            Err(stop) => return Err(stop),
        }
    }

    Ok(())
}

/// Returns whether [`crate::CommandBody::Settle`] has anything to do at `now`.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn is_due(store: &dyn ReadStore, now: Timestamp) -> Result<bool, StoreError> {
    let changes = pending_changes(store)?;
    Ok(changes.iter().any(|(_, row)| row.due_at() <= now)
        || hold_rows::is_due(store, deletion_time(store, now)?)?)
}

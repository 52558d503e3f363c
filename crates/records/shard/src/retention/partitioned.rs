//! Retention in a jurisdiction with several partitions (docs/decisions/0008-partitions.md). The
//! home group tells each partition which records it must keep, and for how long it may delete other
//! due records.
//!
//! ```text
//! KeepRecords    protects the records of holds and requests for two days, and is then repeated
//! AllowDeletion  follows once all of those are listed, and allows deletion for 12 hours
//! ```
//! A partition that does not hear from the home group deletes nothing. The instruction to keep
//! records lasts longer than the permission to delete, so that no held record is lost between two
//! updates. Both commands are unsigned, so `crate::partitions::proofs` limits what they can do.

use std::time::Duration;

use bailiwick_envelope::partition::KeptScope;
use bailiwick_envelope::proposal::PolicyStatement;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{HoldId, ShardId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::administration::changes::settled_statement;
use crate::administration::retention_terms::DeletionRow;
use crate::administration::root;
use crate::cases::held_index::BY_HOME;
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitioning::{OUTRANKS_FOR, layout};
use crate::records::numbers::with_preserved;
use crate::rejection::{ErasureRejection, HoldRejection, SignerRejection};
use crate::report::tally;
use crate::state::rows::{array, decode_rows_by_id, parse, read, write};
use crate::state::tables::{DELETION, HELD, KEPT, SIGNED_HOLDS, held_key};

/// How long a partition protects records after the home group has listed them.
const KEEP_FOR: Duration = Duration::from_hours(48);
/// How long the home group's permission to delete lasts. It is shorter than [`KEEP_FOR`] by more
/// than the time that a leader needs to repeat both commands.
const MAY_DELETE_FOR: Duration = Duration::from_hours(12);

/// The part of a hold's or request's scope that this partition protects, and the end of that
/// protection.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct KeptRow {
    scope: Vec<ScopeLine>,
    until: Timestamp,
}

fn check_here(machine: &Machine<'_>, shard: ShardId) -> Result<(), Stop> {
    if shard == machine.state.shard {
        Ok(())
    } else {
        Err(HoldRejection::OtherJurisdiction.into())
    }
}

/// Protects the records of these holds and requests for two days, as far as their subjects belong
/// to this partition.
pub(crate) fn keep(
    machine: &mut Machine<'_>,
    shard: ShardId,
    kept: Vec<KeptScope>,
) -> Result<Outcome, Stop> {
    check_here(machine, shard)?;
    let until = machine.stamp.plus(KEEP_FOR);
    for KeptScope { id, scope: given } in kept {
        // An unsigned list can make a signed hold last longer, but cannot shorten or narrow it.
        let signed_end = known_end(machine.reader(), &id.0)?;
        let now = machine.deletion_time();
        let lines = if now < signed_end {
            scope(machine.reader(), &id.0, now)?
        } else {
            given
        };
        protect(machine, id.0, lines, until.max(signed_end))?;
    }
    Ok(Outcome::Accepted)
}

/// Protects the part of a scope whose subjects belong to this partition, and returns whether there
/// is such a part.
pub(crate) fn protect(
    machine: &mut Machine<'_>,
    id: [u8; 32],
    mut scope: Vec<ScopeLine>,
    until: Timestamp,
) -> Result<bool, StoreError> {
    let layout = layout(machine.reader())?;
    let here = machine.state.shard.partition;
    scope.retain(|line| layout.concerns(line, here));
    if scope.is_empty() {
        return Ok(false);
    }

    for line in &scope {
        let key = held_key(&line.subject, BY_HOME, &id);
        machine.store.put(HELD, &key, &[])?;
    }

    let until = until.max(machine.stamp.plus(KEEP_FOR));
    write(machine.store, KEPT, &id, &KeptRow { scope, until })?;
    Ok(true)
}

/// Ends the protection by one hold or request, and deletes its scope.
pub(crate) fn release(machine: &mut Machine<'_>, id: &[u8; 32]) -> Result<(), StoreError> {
    let row: Option<KeptRow> = read(machine.reader(), KEPT, id)?;
    for line in row.iter().flat_map(|row| &row.scope) {
        let key = held_key(&line.subject, BY_HOME, id);
        machine.store.delete(HELD, &key)?;
    }
    if machine.reader().get(SIGNED_HOLDS, id)?.is_some() {
        machine.store.delete(SIGNED_HOLDS, id)?;
    }
    machine.store.delete(KEPT, id)
}

/// Returns the scope that a hold or request protects in this partition at `now`. It is empty once
/// the protection has expired.
pub(crate) fn scope(
    store: &dyn ReadStore,
    id: &[u8; 32],
    now: Timestamp,
) -> Result<Vec<ScopeLine>, StoreError> {
    let row: Option<KeptRow> = read(store, KEPT, id)?;
    Ok(row
        .filter(|row| now < row.until)
        .map_or_else(Vec::new, |row| row.scope))
}

/// Stores the home group's permission to delete, which follows its list of all protected scopes. A
/// permission based on older state than the last one is ignored for [`OUTRANKS_FOR`].
pub(crate) fn allow(
    machine: &mut Machine<'_>,
    shard: ShardId,
    leaves: u64,
    policy: PolicyStatement,
) -> Result<Outcome, Stop> {
    check_here(machine, shard)?;
    let known: Option<DeletionRow> = read(machine.reader(), DELETION, &[])?;
    let expires = machine.has(Feature::ExpiringHomeMessages)?;
    let outranks = |known: DeletionRow| {
        let given_at = known.until.minus(MAY_DELETE_FOR);
        known.leaves > leaves && (!expires || machine.stamp < given_at.plus(OUTRANKS_FOR))
    };
    if known.is_some_and(outranks) {
        return Ok(Outcome::Accepted);
    }

    let policy = proven_policy(machine, known, policy)?;
    let until = machine.stamp.plus(MAY_DELETE_FOR);
    let row = DeletionRow {
        leaves,
        policy,
        until,
    };
    write(machine.store, DELETION, &[], &row)?;
    forget(machine)?;

    Ok(Outcome::Accepted)
}

/// Returns the policy to store with a permission to delete. Where signatures are required, the
/// permission cannot change the retention. The home group knows the policy itself, and another
/// partition keeps the first one that it was given until [`change_policy`] replaces it.
fn proven_policy(
    machine: &Machine<'_>,
    known: Option<DeletionRow>,
    given: PolicyStatement,
) -> Result<PolicyStatement, Stop> {
    if root::demanding_root(machine.reader())?.is_none() {
        return Ok(given);
    }

    let known_policy = if machine.state.shard.partition == 0 {
        settled_statement(machine.reader())?
    } else {
        Some(known.map_or(given, |known| known.policy))
    };
    let proven = known_policy.filter(|proven| proven.terms.retention == given.terms.retention);
    Ok(proven.ok_or(SignerRejection::UnprovenPolicy)?)
}

/// Replaces a further partition's policy with a newer one that two people have signed.
pub(crate) fn change_policy(
    machine: &mut Machine<'_>,
    policy: PolicyStatement,
) -> Result<(), StoreError> {
    let known: Option<DeletionRow> = read(machine.reader(), DELETION, &[])?;
    match known.filter(|known| known.policy.version < policy.version) {
        Some(row) => write(machine.store, DELETION, &[], &DeletionRow { policy, ..row }),
        None => Ok(()),
    }
}

/// Deletes the protected scopes that have expired, because they name subjects.
fn forget(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let now = if machine.has(Feature::HomeProofs)? {
        machine.deletion_time()
    } else {
        machine.stamp
    };
    for (key, value) in machine.reader().scan_prefix(KEPT, &[], usize::MAX)? {
        let row: KeptRow = parse(KEPT, &value)?;
        if row.until <= now {
            release(machine, &array(KEPT, &key)?)?;
        }
    }
    Ok(())
}

/// Returns the time until which a partition may delete due records that it was not told to keep.
/// Returns `None` if the home group has never given that permission.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn may_delete_until(store: &dyn ReadStore) -> Result<Option<Timestamp>, StoreError> {
    let row: Option<DeletionRow> = read(store, DELETION, &[])?;
    Ok(row.map(|row| row.until))
}

/// Returns the end of a hold as far as this partition has seen it signed.
pub(crate) fn known_end(store: &dyn ReadStore, id: &[u8; 32]) -> Result<Timestamp, StoreError> {
    Ok(read(store, SIGNED_HOLDS, id)?.unwrap_or_default())
}

/// Refuses to delete a key period in which a signed hold has records.
pub(crate) fn check_period(machine: &Machine<'_>, period: u32) -> Result<(), Stop> {
    let store = machine.reader();
    let now = machine.deletion_time();
    let rows = store.scan_prefix(SIGNED_HOLDS, &[], usize::MAX)?;
    let ends: Vec<(HoldId, Timestamp)> = decode_rows_by_id(SIGNED_HOLDS, &rows, HoldId)?;
    for (id, _) in ends.into_iter().filter(|(_, until)| now < *until) {
        for line in with_preserved(store, &scope(store, &id.0, now)?)? {
            if tally::has_record(store, period, &line)? {
                return Err(ErasureRejection::Held(id).into());
            }
        }
    }
    Ok(())
}

//! Tracks which approvers keep capsules of the held records in a closed key period
//! (docs/explanation/cryptography.md section 11), and whether enough do for the period's keys to be
//! destroyed.
//!
//! This data has its own row beside the period's. Only a statement about capsules, or the
//! continuation of a log under a new origin, creates the row. Without the row, commands that were
//! stored before capsules existed replay with the same result.

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::closing::{HeldInPeriod, PeriodClosed};
use bailiwick_envelope::hold::CapsuleStatement;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{HoldId, Role, Slot};
use serde::{Deserialize, Serialize};

use crate::keys::certificates::occupants;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::ErasureRejection;
use crate::state::rows::{PeriodRow, read, write};
use crate::state::tables::CAPSULES;

/// An approver, identified by its committee, slot and identity key.
pub(crate) type SeatedApprover = (Role, Slot, IdentityKey);

/// The approvers' statements about their capsules of one key period's held records.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct CapsulesRow {
    /// Each hold's records in the period, paired with an approver that keeps capsules of them.
    kept: Vec<(HeldInPeriod, SeatedApprover)>,
    /// The approvers that announced the destruction of their keys before the audit log was
    /// restarted under a new origin. They cannot be made to keep those keys.
    before: Vec<SeatedApprover>,
}

/// Reads a period's row. It exists only if an approver has kept capsules of the period's records,
/// or announced the destruction of its keys in an earlier log.
pub(crate) fn load(store: &dyn ReadStore, period: u32) -> Result<Option<CapsulesRow>, StoreError> {
    read(store, CAPSULES, &period.to_be_bytes())
}

impl CapsulesRow {
    /// Returns whether a quorum of each committee keeps capsules of exactly these records. Only the
    /// latest approver in each slot counts, because the disk of one that has left may be gone.
    pub(crate) fn has_quorum_for(
        &self,
        store: &dyn ReadStore,
        period: &PeriodRow,
        held: &HeldInPeriod,
    ) -> Result<bool, StoreError> {
        for role in Role::ALL {
            let threshold = period.threshold(role);
            let mut kept = 0;
            for slot in threshold.slots() {
                let keeps = occupants(store, period.certificate_number, role, slot)?
                    .last()
                    .map(|member| (role, slot, member.identity))
                    .is_some_and(|approver| self.kept.contains(&(*held, approver)));
                kept += u8::from(keeps);
            }
            if kept < threshold.needed() {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Returns whether any approver keeps capsules of the period's records.
    pub(crate) fn has_any(&self) -> bool {
        !self.kept.is_empty()
    }

    /// Returns whether this approver keeps capsules of a hold's records.
    pub(crate) fn has(&self, hold: HoldId, by: &SeatedApprover) -> bool {
        self.kept
            .iter()
            .any(|(held, approver)| held.hold == hold && approver == by)
    }

    /// Returns whether the approver announced the destruction of its keys in an earlier log, before
    /// a continuation.
    pub(crate) fn had_intent(&self, approver: &SeatedApprover) -> bool {
        self.before.contains(approver)
    }
}

/// Logs that an approver keeps capsules of a hold's records. They must be exactly the records that
/// were listed when the period was `closed`.
pub(crate) fn record_capsules(
    machine: &mut Machine<'_>,
    period: u32,
    closed: Option<&PeriodClosed>,
    statement: CapsuleStatement,
    by: SeatedApprover,
) -> Result<Outcome, Stop> {
    let held = HeldInPeriod {
        hold: statement.hold,
        count: statement.count,
        root: statement.root,
    };

    // No capsules can match records that were never listed.
    let named = closed.filter(|closed| held.lists_records() && closed.holds.contains(&held));
    let Some(closed) = named else {
        return Err(ErasureRejection::OtherRecords(held.hold).into());
    };

    let mut row = load(machine.reader(), period)?.unwrap_or_default();
    if row.kept.contains(&(held, by)) {
        return Ok(Outcome::Accepted);
    }

    machine.log(LeafContent::Capsules(statement))?;

    // Drop statements about sets of records that are no longer the held ones, because those
    // capsules do not count.
    row.kept.retain(|(known, _)| closed.holds.contains(known));
    row.kept.push((held, by));
    save(machine, period, &row)?;
    Ok(Outcome::Accepted)
}

/// Shrinks the list of approvers' capsules for a key period whose data is all gone. One entry is
/// enough to show that capsules of the period exist.
pub(crate) fn shrink(machine: &mut Machine<'_>, period: u32) -> Result<(), StoreError> {
    let Some(mut row) = load(machine.reader(), period)? else {
        return Ok(());
    };
    row.kept.truncate(1);
    save(machine, period, &row)
}

/// Resets the row when the log continues under a new origin. Approvers must state their capsules
/// again, and those in `intents` are allowed to repeat their intent to destroy their keys.
pub(crate) fn begin_anew(
    machine: &mut Machine<'_>,
    period: u32,
    mut row: CapsulesRow,
    intents: &[SeatedApprover],
) -> Result<(), StoreError> {
    row.kept.clear();
    for intent in intents {
        if !row.before.contains(intent) {
            row.before.push(*intent);
        }
    }
    save(machine, period, &row)
}

fn save(machine: &mut Machine<'_>, period: u32, row: &CapsulesRow) -> Result<(), StoreError> {
    write(machine.store, CAPSULES, &period.to_be_bytes(), row)
}

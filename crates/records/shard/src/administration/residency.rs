//! A group's own record of its regions, its number of replicas and its retirement. The directory's
//! commands are unsigned, so it only follows this record (docs/decisions/0009-reconciler.md).
//!
//! ```text
//! one operator signs -> at most CONFIRM_WITHIN -> another signs -> COOL_DOWN -> takes effect
//! ```
//! Each group of a jurisdiction verifies the signatures for itself. A freeze or any other change
//! cancels a waiting one. A change that only removes regions or adds replicas takes effect at once.
//! A group without a key certificate has no records, so its leader may still replace the rules. A
//! partition's rules bind before it has keys, as soon as it inherits them from a home group that
//! has some.

use bailiwick_envelope::residency::{Residency, ResidencyAct, ResidencyEvent};
use bailiwick_types::store::{ReadStore, StoreError, WriteStore};
use bailiwick_types::{Name, Region, Timestamp};
use serde::{Deserialize, Serialize};

use super::changes::{CONFIRM_WITHIN, COOL_DOWN};
use crate::directory::{REGION_LIMIT, REPLICA_LIMIT};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::payloads::ResidencyStep;
use crate::rejection::ChangeRejection;
use crate::state::rows::{ShardState, read, write};
use crate::state::tables::{RESIDENCY, STATE};

const RULES: &[u8] = b"rules";
const EVENTS: &[u8] = b"events";
/// The number of events that are kept for readers of the audit log. Each has at most 5 kB, so they
/// fit in one message.
const KEPT_EVENTS: usize = 64;

/// A group's rules, and the change that waits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResidencyRow {
    /// The rules in force.
    pub rules: Residency,
    /// The former regions that may still have replicas, ascending.
    pub leaving: Vec<Region>,
    /// The number of times that [`Self::admitted`] has changed.
    pub revision: u32,
    /// The latest change that has not taken effect, which may have expired.
    pub waiting: Option<WaitingResidency>,
    /// Whether the group has copied binding rules of its home group.
    pub is_inherited: bool,
}

/// A change of a group's rules that at least one operator has signed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WaitingResidency {
    /// The new rules.
    pub rules: Residency,
    /// The first operator.
    pub proposed_by: Name,
    /// Whether a second operator has signed.
    pub is_confirmed: bool,
    /// When the change takes effect or, if it is unconfirmed, expires.
    pub due_at: Timestamp,
}

impl ResidencyRow {
    /// Returns the regions whose vaults may have the group now, including those that are being
    /// left.
    pub fn admitted(&self) -> Vec<Region> {
        let mut regions = [&self.rules.regions[..], &self.leaving[..]].concat();
        regions.sort();
        regions
    }

    /// Returns the waiting change, unless it has expired.
    pub fn waiting_at(&self, now: Timestamp) -> Option<&WaitingResidency> {
        let is_live = |waiting: &&WaitingResidency| waiting.is_confirmed || now < waiting.due_at;
        self.waiting.as_ref().filter(is_live)
    }

    /// Returns the rules that [`ResidencyStep::Settle`] would put into effect.
    pub fn due_at(&self, now: Timestamp) -> Option<&Residency> {
        let waiting = self.waiting.as_ref()?;
        (waiting.is_confirmed && waiting.due_at <= now).then_some(&waiting.rules)
    }

    /// Replaces the rules. Those of the `former` regions that they lack are being left.
    fn replace(&mut self, rules: Residency, mut former: Vec<Region>) {
        let before = self.admitted();
        former.retain(|region| !rules.regions.contains(region));
        former.sort();
        former.dedup();

        self.rules = rules;
        self.leaving = former;
        self.revision = self
            .revision
            .saturating_add(u32::from(self.admitted() != before));
    }
}

/// One replica's view of its group's rules.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResidencyStatus {
    /// Whether the group has a key certificate. Only then can it have records.
    pub has_keys: bool,
    /// The rules, once the group has adopted some.
    pub row: Option<ResidencyRow>,
}

impl ResidencyStatus {
    /// Returns the rules if they bind.
    pub fn binding(self) -> Option<ResidencyRow> {
        self.row.filter(|row| self.has_keys || row.is_inherited)
    }
}

/// Returns the group's rules.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn status(store: &dyn ReadStore) -> Result<ResidencyStatus, StoreError> {
    let state: Option<ShardState> = read(store, STATE, &[])?;
    Ok(ResidencyStatus {
        has_keys: state.is_some_and(|state| state.certificates > 0),
        row: read(store, RESIDENCY, RULES)?,
    })
}

/// Returns the latest events, the oldest first.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn events(store: &dyn ReadStore) -> Result<Vec<ResidencyEvent>, StoreError> {
    Ok(read(store, RESIDENCY, EVENTS)?.unwrap_or_default())
}

pub(crate) fn apply(machine: &mut Machine<'_>, step: ResidencyStep) -> Result<Outcome, Stop> {
    let known: Option<ResidencyRow> = read(machine.reader(), RESIDENCY, RULES)?;
    let row = match (step, known) {
        (ResidencyStep::Adopt(..), Some(row)) if row.is_inherited => {
            return Err(refuse("the group has inherited its regions already"));
        }
        (ResidencyStep::Adopt(rules, leaving), known) => adopt(machine, known, rules, leaving)?,
        (ResidencyStep::Inherit(rules, leaving), known) => ResidencyRow {
            is_inherited: true,
            ..adopt(machine, known, rules, leaving)?
        },
        (_, None) => return Err(refuse("the group has not adopted its regions yet")),
        (ResidencyStep::Restrict(rules), Some(row)) => restrict(machine, row, rules)?,
        (ResidencyStep::Consent(rules), Some(row)) => consent(machine, row, rules)?,
        (ResidencyStep::Settle, Some(mut row)) => {
            machine.check_not_frozen()?;
            if let Some(rules) = row.due_at(machine.stamp).cloned() {
                log(machine, ResidencyAct::Applies, &rules)?;
                row.waiting = None;
                row.replace(rules, row.admitted());
            }
            row
        }
        (ResidencyStep::Complete, Some(mut row)) => {
            if !row.leaving.is_empty() {
                log(machine, ResidencyAct::Completes, &row.rules)?;
                row.replace(row.rules.clone(), Vec::new());
            }
            row
        }
    };

    write(machine.store, RESIDENCY, RULES, &row)?;
    Ok(Outcome::Accepted)
}

fn adopt(
    machine: &mut Machine<'_>,
    known: Option<ResidencyRow>,
    rules: Residency,
    leaving: Vec<Region>,
) -> Result<ResidencyRow, Stop> {
    check_rules(&rules)?;
    if known.is_some() && machine.state.certificates > 0 {
        return Err(refuse("the group has adopted its regions already"));
    }
    if leaving.len() > REGION_LIMIT {
        return Err(refuse("leaving: too many regions"));
    }

    // The leaf names every region that the group admits.
    let admitted = [&rules.regions[..], &leaving[..]].concat();
    let logged = Residency::new(admitted, rules.replicas, rules.is_retired);
    log(machine, ResidencyAct::Adopts, &logged)?;

    let mut row = known.unwrap_or_else(|| ResidencyRow {
        rules: logged,
        leaving: Vec::new(),
        revision: 0,
        waiting: None,
        is_inherited: false,
    });
    row.waiting = None;
    row.replace(rules, leaving);

    Ok(row)
}

fn restrict(
    machine: &mut Machine<'_>,
    mut row: ResidencyRow,
    rules: Residency,
) -> Result<ResidencyRow, Stop> {
    check_rules(&rules)?;
    if rules.needs_consent(&row.rules) {
        return Err(refuse(
            "a new region, fewer replicas and retirement need two operators' signatures",
        ));
    }

    cancel_waiting(machine, &mut row)?;
    if rules != row.rules {
        log(machine, ResidencyAct::Applies, &rules)?;
        row.replace(rules, row.admitted());
    }
    Ok(row)
}

fn consent(
    machine: &mut Machine<'_>,
    mut row: ResidencyRow,
    rules: Residency,
) -> Result<ResidencyRow, Stop> {
    check_rules(&rules)?;
    machine.check_not_frozen()?;
    match row.waiting_at(machine.stamp).cloned() {
        Some(waiting) if waiting.rules == rules => {
            if !waiting.is_confirmed && waiting.proposed_by != machine.by {
                log(machine, ResidencyAct::Confirms, &rules)?;
                row.waiting = Some(WaitingResidency {
                    is_confirmed: true,
                    due_at: machine.stamp.plus(COOL_DOWN),
                    ..waiting
                });
            }
        }
        _ => {
            cancel_waiting(machine, &mut row)?;
            log(machine, ResidencyAct::Proposes, &rules)?;
            row.waiting = Some(WaitingResidency {
                rules,
                proposed_by: machine.by.clone(),
                is_confirmed: false,
                due_at: machine.stamp.plus(CONFIRM_WITHIN),
            });
        }
    }

    Ok(row)
}

/// Cancels the waiting change, because the group is being frozen.
pub(crate) fn cancel(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let row: Option<ResidencyRow> = read(machine.reader(), RESIDENCY, RULES)?;
    let Some(mut row) = row.filter(|row| row.waiting.is_some()) else {
        return Ok(());
    };
    cancel_waiting(machine, &mut row)?;
    write(machine.store, RESIDENCY, RULES, &row)
}

/// Drops the waiting change of a restored group, because a lost entry may have cancelled it.
pub(crate) fn forget_waiting(store: &mut dyn WriteStore) -> Result<(), StoreError> {
    let Some(mut row) = read::<ResidencyRow>(store, RESIDENCY, RULES)? else {
        return Ok(());
    };
    row.waiting = None;
    write(store, RESIDENCY, RULES, &row)
}

fn cancel_waiting(machine: &mut Machine<'_>, row: &mut ResidencyRow) -> Result<(), StoreError> {
    if let Some(waiting) = row.waiting_at(machine.stamp) {
        log(machine, ResidencyAct::Cancels, &waiting.rules)?;
    }
    row.waiting = None;
    Ok(())
}

fn check_rules(rules: &Residency) -> Result<(), Stop> {
    let regions = &rules.regions;
    if !(1..=REGION_LIMIT).contains(&regions.len()) || !regions.is_sorted_by(|a, b| a < b) {
        return Err(refuse(&format!(
            "regions: give 1 to {REGION_LIMIT} different ones, in order"
        )));
    }
    if rules.replicas.is_multiple_of(2) || rules.replicas > REPLICA_LIMIT {
        return Err(refuse(&format!(
            "replicas: a group must have an odd number of voters, 1 to {REPLICA_LIMIT}"
        )));
    }
    Ok(())
}

fn refuse(reason: &str) -> Stop {
    let reason = reason.to_owned();
    ChangeRejection::Entry { reason }.into()
}

fn log(machine: &mut Machine<'_>, act: ResidencyAct, rules: &Residency) -> Result<(), StoreError> {
    let event = ResidencyEvent::new(machine.by.clone(), act, rules.clone());
    machine.log(event.leaf())?;
    let mut events = events(machine.reader())?;
    events.push(event);
    events.drain(..events.len().saturating_sub(KEPT_EVENTS));
    write(machine.store, RESIDENCY, EVENTS, &events)
}

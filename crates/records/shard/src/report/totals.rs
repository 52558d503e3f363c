//! A quarter's totals for the report. They accumulate during the quarter, and are logged and
//! dropped when it ends.
//!
//! The totals are all that the public learns about a quarter's cases (docs/decisions/0015). They
//! are logged in key order, which does not reveal the order of events. Users are identified only by
//! tags, whose key is destroyed with the quarter.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::Canonical;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::step::{CaseStep, CountedStep};
use bailiwick_envelope::tally::{CaseClass, CaseEvent, CaseEvents, OpenCases, UserTag};
use bailiwick_envelope::total::{CROWD, Disclosed, QuarterTotal};
use bailiwick_types::Jurisdiction;
use bailiwick_types::store::{ReadStore, StoreError};
use serde::{Deserialize, Serialize};

use super::tally;
use crate::compat::{Feature, has_feature};
use crate::machine::Machine;
use crate::state::rows::{corrupt, parse, read, rows_between, write};
use crate::state::tables::{REPORT_CASES, REPORT_STEPS, REPORT_USERS};

/// The number of rows read at a time.
const PAGE: usize = 1024;

/// The number of cases in which the same events happened, such as an approval or a disclosure, and
/// the users and records that they disclosed.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct StepRow {
    times: u32,
    users: u64,
    records: u64,
}

/// The state of one row of the report at the end of the quarter.
#[derive(Default)]
struct ClassRow {
    open: OpenCases,
    disclosures: u32,
    users: u64,
    records: u64,
}

/// Adds a case's new events to the quarter's totals. For a disclosure, `users` has a keyed hash for
/// each disclosed user.
pub(crate) fn add(
    machine: &mut Machine<'_>,
    step: &CaseStep,
    users: &BTreeSet<UserTag>,
) -> Result<(), StoreError> {
    add_step(machine, &step.counted, step)?;
    if machine.has(Feature::OrdersCountedOnce)? {
        let key = [step.case.to_be_bytes(), machine.state.leaves.to_be_bytes()].concat();
        machine.store.put(REPORT_CASES, &key, &step.to_bytes())?;
    }

    if counts_users(machine.reader(), &step.counted.class)? {
        for user in users {
            let key = [&step.counted.class.forum.as_bytes()[..], &user.0].concat();
            machine.store.put(REPORT_USERS, &key, &[])?;
        }
    }
    Ok(())
}

/// Counts `counted` once more, with the users and records of `step`.
fn add_step(
    machine: &mut Machine<'_>,
    counted: &CountedStep,
    step: &CaseStep,
) -> Result<(), StoreError> {
    let key = counted.to_bytes();
    let mut row: StepRow = read(machine.reader(), REPORT_STEPS, &key)?.unwrap_or_default();
    row.times = row.times.saturating_add(1);
    row.users += u64::from(step.users);
    row.records += u64::from(step.records);
    write(machine.store, REPORT_STEPS, &key, &row)
}

/// Returns the steps that a case has added to this quarter's totals, in order.
pub(super) fn steps_of_case(store: &dyn ReadStore, case: u64) -> Result<Vec<CaseStep>, StoreError> {
    store
        .scan_prefix(REPORT_CASES, &case.to_be_bytes(), usize::MAX)?
        .iter()
        .map(|(_, step)| CaseStep::from_bytes(step).map_err(|_| corrupt(REPORT_CASES)))
        .collect()
}

/// Takes a step out of the totals, except for the events that belong to a disclosure.
pub(super) fn keep_only_disclosure(
    machine: &mut Machine<'_>,
    step: &CaseStep,
) -> Result<(), StoreError> {
    let key = step.counted.to_bytes();
    let mut row: StepRow = read(machine.reader(), REPORT_STEPS, &key)?.unwrap_or_default();
    row.times = row.times.saturating_sub(1);
    row.users = row.users.saturating_sub(step.users.into());
    row.records = row.records.saturating_sub(step.records.into());
    if row.times == 0 {
        machine.store.delete(REPORT_STEPS, &key)?;
    } else {
        write(machine.store, REPORT_STEPS, &key, &row)?;
    }

    let events = of_disclosure(step.counted.events);
    if events.is_empty() {
        return Ok(());
    }
    let counted = CountedStep::new(step.counted.class.clone(), events, None, 0);
    add_step(machine, &counted, step)
}

/// Returns those of `events` that belong to a disclosure.
pub(super) fn of_disclosure(events: CaseEvents) -> CaseEvents {
    events.without(events.without(CountedStep::disclosure_events()))
}

/// Returns whether the users of these cases count as disclosed to a country's authorities.
fn counts_users(store: &dyn ReadStore, class: &CaseClass) -> Result<bool, StoreError> {
    // Without the feature, only test cases (drills) are left out of the count of disclosed users.
    Ok(class.is_of_authority()
        || (!class.is_drill() && !has_feature(store, Feature::AuthorityUsersOnly)?))
}

/// Logs the quarter's totals and drops them. Cases with the same class and events share one leaf.
/// Logging 20,000 such leaves, more than a busy jurisdiction has, takes less than a second.
pub(crate) fn close(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let totals = totals(machine.reader())?;
    machine.store.drop_table(REPORT_STEPS)?;
    machine.store.drop_table(REPORT_USERS)?;
    if machine.has(Feature::OrdersCountedOnce)? {
        machine.store.drop_table(REPORT_CASES)?;
    }
    let begin = QuarterTotal::Begin {
        leaves: u32::try_from(totals.len()).unwrap_or(u32::MAX),
    };
    for total in std::iter::once(begin).chain(totals) {
        machine.log(LeafContent::QuarterTotal(Box::new(total)))?;
    }
    Ok(())
}

fn totals(store: &dyn ReadStore) -> Result<Vec<QuarterTotal>, StoreError> {
    let mut totals = Vec::new();
    let mut classes: BTreeMap<CaseClass, ClassRow> = BTreeMap::new();
    for (class, open) in tally::open_cases(store)? {
        classes.entry(class).or_default().open = open;
    }

    for (key, value) in store.scan_prefix(REPORT_STEPS, &[], usize::MAX)? {
        let step = CountedStep::from_bytes(&key).map_err(|_| corrupt(REPORT_STEPS))?;
        let row: StepRow = parse(REPORT_STEPS, &value)?;
        let class = classes.entry(step.class.clone()).or_default();
        if step.events.contains(CaseEvent::Disclosed) {
            class.disclosures = class.disclosures.saturating_add(row.times);
            class.users += row.users;
            class.records += row.records;
        }

        let times = row.times;
        totals.push(QuarterTotal::Steps { step, times });
    }

    let mut countries: BTreeMap<Jurisdiction, u64> = BTreeMap::new();
    for (class, row) in classes {
        if row.disclosures > 0 && counts_users(store, &class)? {
            *countries.entry(class.forum).or_default() += row.users;
        }

        let users = row.users;
        let records = row.records;
        totals.push(QuarterTotal::Class {
            class,
            open: row.open,
            disclosed: (row.disclosures >= CROWD).then_some(Disclosed { users, records }),
        });
    }

    for (forum, sum) in countries {
        let sum = u32::try_from(sum).unwrap_or(u32::MAX);
        let users = QuarterTotal::users_said(different_users(store, forum)?, sum);
        totals.push(QuarterTotal::Country { forum, users });
    }

    Ok(totals)
}

/// Counts the distinct users whose records a country received.
fn different_users(store: &dyn ReadStore, forum: Jurisdiction) -> Result<u32, StoreError> {
    let from = forum.as_bytes().to_vec();
    let end = [&from[..], &[u8::MAX; 17]].concat();
    let mut rows = rows_between(store, REPORT_USERS, from, Some(end), PAGE);
    rows.try_fold(0, |users, row| row.map(|_| users + 1))
}

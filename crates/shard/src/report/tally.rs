//! What the quarterly report counts: one leaf when something countable happened to a case, written where
//! the rows of requests and preservations are written, so that no path passes by it.
//!
//! Counting begins with [`crate::CommandBody::OpenReportPeriod`], which every replica applies or none
//! (docs/decisions/0011): cases that were received before are never counted. What a quarter adds up to is logged
//! when it ends, by [`crate::report::totals`] (docs/decisions/0015).

use std::collections::BTreeSet;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::partition::partition_of;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_envelope::step::{CaseStep, CountedStep};
use bailiwick_envelope::tally::{
    AskedCategory, CarriedCases, CaseClass, CaseEvent, CaseEvents, OpenCases, Tally, UserTag,
};
use bailiwick_envelope::ticket::OrderTicket;
use bailiwick_envelope::{Canonical, HashTag, hash};
use bailiwick_policy::RuleId;
use bailiwick_policy::vocabulary::DataCategory;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{HoldId, Quarter, RequestId, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use super::totals;
use crate::holds::HoldRow;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::records::numbers::with_carried;
use crate::requests::triage_row;
use crate::state::rows::{RequestRow, corrupt, parse, read, rows_between, write};
use crate::state::tables::{
    OPEN_CASES, REPORT_PERIOD, TALLIES, subject_bound, subject_key_parts, subjects,
};
use crate::version::{CommandVersion, adopted};
use crate::view::RequestState;

/// An IP window longer than this is a history, whatever purpose is stated: one measure for all
/// jurisdictions, so that their numbers can be compared. It is that of the shipped policies.
const IDENTIFY_MINUTES: u32 = 60;
/// Rows read at a time.
const PAGE: usize = 64;
/// What stands for the instrument of a hold that the platform placed by itself.
const MODERATION: &str = "moderation";
/// From this version on the quarter of a frozen jurisdiction ends as well.
const CLOSES_FROZEN: CommandVersion = CommandVersion(7);
/// From this version on quarters begin whose leaves tell the public neither case nor user.
const NAMES_NO_CASE: CommandVersion = CommandVersion(8);

/// The quarter that is counted. A further form is appended, never put in the place of this.
#[derive(Serialize, Deserialize)]
enum PeriodRow {
    /// Its leaves name users to everybody, by their tags.
    First {
        quarter: Quarter,
        /// Makes the tags of the quarter's users.
        key: [u8; 32],
    },
    /// Its totals are logged when it ends.
    Second {
        quarter: Quarter,
        /// Makes the tags by which [`totals`] tells users apart.
        key: [u8; 32],
    },
}

impl PeriodRow {
    fn quarter(&self) -> Quarter {
        match self {
            Self::First { quarter, .. } | Self::Second { quarter, .. } => *quarter,
        }
    }
}

/// A case that is counted, and what of it was. A further form is appended, never put in its place.
#[derive(Serialize, Deserialize)]
enum CaseRow {
    First(CountedCase),
}

#[derive(Clone, Serialize, Deserialize)]
struct CountedCase {
    /// The index of its first leaf.
    case: u64,
    class: CaseClass,
    received_at: Timestamp,
    happened: CaseEvents,
    /// Less is asked than at first.
    narrowed: bool,
    /// Those with records in its scope.
    users: Vec<SubjectPseudonym>,
}

/// What is said of a case just now, beside the events.
#[derive(Default)]
struct EventDetails {
    refusal: Option<RefusalCode>,
    records: u32,
}

/// The quarter whose cases are counted; `None` before counting began.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn quarter(store: &dyn ReadStore) -> Result<Option<Quarter>, StoreError> {
    let row: Option<PeriodRow> = read(store, REPORT_PERIOD, &[])?;
    Ok(row.map(|row| row.quarter()))
}

/// Whether every replica applies commands of version 3, since one of them was applied: a leader opens a quarter
/// before the first case. What this build does otherwise with an older command begins here, so that replicas of
/// two builds stay in step (docs/decisions/0011).
pub(crate) fn is_open(store: &dyn ReadStore) -> Result<bool, StoreError> {
    Ok(quarter(store)?.is_some())
}

/// Counts what happens from now on, or closes the quarter that is over. Again, nothing changes.
pub(crate) fn open_period(machine: &mut Machine<'_>) -> Result<Outcome, Stop> {
    // A quarter is over for a frozen jurisdiction, too: else no report could be made.
    if adopted(machine.reader())? < CLOSES_FROZEN {
        machine.check_not_frozen()?;
    }
    period(machine)?;
    Ok(Outcome::Accepted)
}

/// The present quarter. When it begins, the one before is closed, and its key is gone from the state.
fn period(machine: &mut Machine<'_>) -> Result<PeriodRow, StoreError> {
    let now = Quarter::of(machine.stamp);
    let row: Option<PeriodRow> = read(machine.reader(), REPORT_PERIOD, &[])?;
    match row {
        Some(row) if row.quarter() == now => return Ok(row),
        Some(PeriodRow::Second { .. }) => totals::close(machine)?,
        Some(PeriodRow::First { .. }) | None => {}
    }
    machine.log(LeafContent::ReportPeriod(now))?;
    for (class, open) in open_cases(machine.reader())? {
        machine.log(LeafContent::Carried(CarriedCases { class, open }))?;
    }
    let digest = hash(HashTag::Salt, |e| {
        e.bytes(&machine.salt).text("users");
    });
    let (quarter, key) = (now, digest.0);
    let row = match adopted(machine.reader())? < NAMES_NO_CASE {
        true => PeriodRow::First { quarter, key },
        false => PeriodRow::Second { quarter, key },
    };
    write(machine.store, REPORT_PERIOD, &[], &row)?;
    Ok(row)
}

/// The classes that have open cases, in order.
pub(crate) fn open_cases(store: &dyn ReadStore) -> Result<Vec<(CaseClass, OpenCases)>, StoreError> {
    let rows = store.scan_prefix(OPEN_CASES, &[], usize::MAX)?;
    let row = |(class, open): &(Vec<u8>, Vec<u8>)| -> Result<_, StoreError> {
        let class = CaseClass::from_bytes(class).map_err(|_| corrupt(OPEN_CASES))?;
        Ok((class, parse(OPEN_CASES, open)?))
    };
    rows.iter().map(row).collect()
}

fn load(store: &dyn ReadStore, id: &[u8; 32]) -> Result<Option<CountedCase>, StoreError> {
    let row: Option<CaseRow> = read(store, TALLIES, id)?;
    Ok(row.map(|CaseRow::First(case)| case))
}

fn save(machine: &mut Machine<'_>, id: &[u8; 32], case: CountedCase) -> Result<(), StoreError> {
    write(machine.store, TALLIES, id, &CaseRow::First(case))
}

/// A request was logged, and its row is about to be written: from now on it is counted, as the case that
/// it is, or as the next generation of the one that it takes over from.
pub(crate) fn receive(
    machine: &mut Machine<'_>,
    row: &RequestRow,
    ticket: Option<&OrderTicket>,
    empty: &BTreeSet<u16>,
) -> Result<(), StoreError> {
    if quarter(machine.reader())?.is_none() {
        return Ok(());
    }
    let (request, id) = (&row.request, row.request.id().0);
    let class = CaseClass {
        forum: request.forum,
        instrument: ticket.map(|ticket| ticket.instrument.clone()),
        category: Some(category(request)),
        priority: ticket.map(|ticket| ticket.priority),
    };
    let users = users(machine.reader(), row, empty)?;
    let case = match load(machine.reader(), &id)? {
        // It keeps its row of the report: there it is pending.
        Some(before) => CountedCase { users, ..before },
        None => CountedCase {
            case: row.leaf_index,
            class,
            received_at: machine.stamp,
            happened: CaseEvents::default(),
            narrowed: false,
            users,
        },
    };
    save(machine, &id, case)
}

/// The next generation of a request takes its place: both are one case.
pub(crate) fn hand_over(
    machine: &mut Machine<'_>,
    before: &DisclosureRequest,
    next: &DisclosureRequest,
) -> Result<(), StoreError> {
    let (from, to) = (before.id().0, next.id().0);
    let Some(mut case) = load(machine.reader(), &from)? else {
        return Ok(());
    };
    if load(machine.reader(), &to)?.is_some() {
        return Ok(());
    }
    case.narrowed |= extent(&next.scope) < extent(&before.scope);
    machine.store.delete(TALLIES, &from)?;
    save(machine, &to, case)
}

/// How much is asked: minutes, kind by kind.
fn extent(scope: &[ScopeLine]) -> u64 {
    let minutes = |line: &ScopeLine| u64::from(line.to.0.saturating_sub(line.from.0));
    scope
        .iter()
        .map(|line| minutes(line) * line.categories.len() as u64)
        .sum()
}

fn category(request: &DisclosureRequest) -> AskedCategory {
    match DataCategory::of(request.purpose, &request.scope, IDENTIFY_MINUTES) {
        DataCategory::Subscriber => AskedCategory::Subscriber,
        DataCategory::Identification => AskedCategory::Identification,
        DataCategory::Traffic => AskedCategory::Traffic,
    }
}

/// The subjects of whom there are records in a request's scope, as it was logged just now. Where others'
/// groups hold some of them, all that it asks about in partitions whose part is not `empty`.
fn users(
    store: &dyn ReadStore,
    row: &RequestRow,
    empty: &BTreeSet<u16>,
) -> Result<Vec<SubjectPseudonym>, StoreError> {
    let partitions = crate::partitions::count(store)?;
    let is_whole = partitions == 1;
    let mut users = BTreeSet::new();
    for line in &with_carried(store, &row.request.scope)? {
        if row.selection.count == 0 || users.contains(&line.subject) {
            continue;
        }
        let mut found = !is_whole && !empty.contains(&partition_of(&line.subject, partitions));
        for period in row.periods.iter().filter(|_| is_whole) {
            found = found || has_record(store, *period, line)?;
        }
        if found {
            users.insert(line.subject);
        }
    }
    Ok(users.into_iter().collect())
}

/// Whether a key period has a record in a line of a scope.
pub(crate) fn has_record(
    store: &dyn ReadStore,
    period: u32,
    line: &ScopeLine,
) -> Result<bool, StoreError> {
    let table = subjects(period);
    let [from, end] =
        [line.from, line.to].map(|minute| subject_bound(&line.subject, minute).to_vec());
    for row in rows_between(store, table, (from, Some(end)), PAGE) {
        let (_, category) = subject_key_parts(&row?.0).ok_or_else(|| corrupt(table))?;
        if line.categories.contains(&category) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// A request's row was written: counts what it says that was not counted yet.
pub(crate) fn follow(
    machine: &mut Machine<'_>,
    rd: &RequestId,
    row: &RequestRow,
    order: Option<&triage_row::CaseRow>,
) -> Result<(), StoreError> {
    let Some(case) = load(machine.reader(), &rd.0)? else {
        return Ok(());
    };
    let mut events = reached(row, &case, order);
    let order = order.filter(|order| order.ticket.is_some());
    let decided = [CaseEvent::Approved, CaseEvent::Refused, CaseEvent::Lapsed];
    let due = order.and_then(|order| order.late_after(row));
    let new = events.without(case.happened);
    if decided.into_iter().any(|event| new.contains(event))
        && due.is_some_and(|due| machine.stamp > due)
    {
        events = events.and(CaseEvents::of(&[CaseEvent::DeadlineMissed]));
    }
    let said = EventDetails {
        refusal: row.refusal,
        records: row.selection.count,
    };
    count(machine, &rd.0, case, events, &said)
}

/// Everything that a request's state says to have happened.
fn reached(
    row: &RequestRow,
    case: &CountedCase,
    order: Option<&triage_row::CaseRow>,
) -> CaseEvents {
    use CaseEvent as Event;
    use RequestState as State;
    let (state, was) = (row.state, |event| case.happened.contains(event));
    // Intake learns by a search whom to ask about, and no authority gets anything.
    let is_search = row.request.purpose == Purpose::Search;
    let is_disclosed = state.is_disclosed() && !is_search;
    let has_searched = is_search && (state.is_disclosed() || was(Event::NoData));
    let mut events = vec![Event::Received];
    let approved = state.may_release() || state.is_disclosed();
    let believed = [State::HeldForAuthority, State::Escalated, State::InReview];
    let mut if_so = |holds: bool, event: Event| {
        if holds {
            events.push(event);
        }
    };
    let is_ordered = order.is_some_and(|order| order.ticket.is_some());
    let is_genuine = state == State::Refused && order.is_some_and(is_refused_as_genuine);
    if_so(
        is_ordered && (approved || believed.contains(&state) || is_genuine),
        Event::Authenticated,
    );
    if_so(state == State::Incomplete, Event::ReturnedIncomplete);
    if_so(state == State::Escalated, Event::Escalated);
    if_so(approved, Event::Approved);
    if_so(approved && case.narrowed, Event::ApprovedNarrowed);
    if_so(is_disclosed, Event::Disclosed);
    if_so(is_disclosed && case.narrowed, Event::DisclosedPartial);
    let settled = order.is_some_and(triage_row::CaseRow::is_notice_settled);
    let disclosed = is_disclosed || was(Event::Disclosed);
    if_so(settled && disclosed, Event::NoticeSent);
    if_so(state == State::NoData || has_searched, Event::NoData);
    let refused = state == State::Refused && row.refusal.is_some();
    if_so(refused, Event::Refused);
    if_so(refused && was(Event::Escalated), Event::EscalatedRefused);
    let taken_back = state == State::Recalled;
    if_so(taken_back && was(Event::Disclosed), Event::Recalled);
    let before = taken_back && !was(Event::Disclosed) && !has_searched;
    if_so(before || state == State::Withdrawn, Event::Withdrawn);
    if_so(state == State::Lapsed, Event::Lapsed);
    CaseEvents::of(&events)
}

/// Members refuse an order by the first rule that fails: one that fails later says that authority, officer
/// and document are what they claim. Such an order ends without ever having waited for anybody.
fn is_refused_as_genuine(order: &triage_row::CaseRow) -> bool {
    let refusing: Vec<u8> = order
        .assessments
        .iter()
        .filter_map(|said| match said.assessment.disposition {
            AssessedDisposition::Refuse { rule, .. } => Some(rule),
            _ => None,
        })
        .collect();
    !refusing.is_empty() && refusing.iter().all(|rule| *rule > RuleId::R07 as u8)
}

/// A preservation was handed in, and its row is about to be written.
pub(crate) fn receive_hold(
    machine: &mut Machine<'_>,
    id: &HoldId,
    leaf_index: u64,
    origin: &HoldOrigin,
) -> Result<(), StoreError> {
    if quarter(machine.reader())?.is_none() {
        return Ok(());
    }
    let class = match origin {
        HoldOrigin::Authority(ticket) => CaseClass {
            forum: ticket.forum,
            instrument: Some(ticket.instrument.clone()),
            category: None,
            priority: Some(ticket.priority),
        },
        HoldOrigin::Moderation(_) => CaseClass {
            forum: machine.state.shard.jurisdiction,
            instrument: MODERATION.parse().ok(),
            category: None,
            priority: None,
        },
    };
    let case = CountedCase {
        case: leaf_index,
        class,
        received_at: machine.stamp,
        happened: CaseEvents::default(),
        narrowed: false,
        users: Vec::new(),
    };
    save(machine, &id.0, case)
}

/// A preservation's row was written: counts what it says that was not counted yet.
pub(crate) fn follow_hold(
    machine: &mut Machine<'_>,
    id: &HoldId,
    row: &HoldRow,
) -> Result<(), StoreError> {
    let Some(case) = load(machine.reader(), &id.0)? else {
        return Ok(());
    };
    let mut events = vec![CaseEvent::PreservationReceived];
    let active = case.happened.contains(CaseEvent::PreservationActive);
    match row.phase.holds() {
        true => events.push(CaseEvent::PreservationActive),
        false if active => events.push(CaseEvent::PreservationEnded),
        false => {}
    }
    let events = CaseEvents::of(&events);
    count(machine, &id.0, case, events, &EventDetails::default())
}

/// Writes the leaf, unless all of it was counted before.
fn count(
    machine: &mut Machine<'_>,
    id: &[u8; 32],
    mut case: CountedCase,
    events: CaseEvents,
    said: &EventDetails,
) -> Result<(), StoreError> {
    let new = events.without(case.happened);
    if new.is_empty() {
        return Ok(());
    }
    let period = period(machine)?;
    case.happened = case.happened.and(new);
    let class = case.class.to_bytes();
    let open: Option<OpenCases> = read(machine.reader(), OPEN_CASES, &class)?;
    match open.unwrap_or_default().after(new) {
        none if none == OpenCases::default() => machine.store.delete(OPEN_CASES, &class)?,
        open => write(machine.store, OPEN_CASES, &class, &open)?,
    }
    let disclosed = new.contains(CaseEvent::Disclosed);
    let users = case.users.iter().filter(|_| disclosed);
    let records = if disclosed { said.records } else { 0 };
    let refusal = said.refusal.filter(|_| new.contains(CaseEvent::Refused));
    let minutes = machine.stamp.since(case.received_at).as_secs() / 60;
    let minutes = u32::try_from(minutes).unwrap_or(u32::MAX);
    let (forum, class) = (case.class.forum, case.class.clone());
    let tags =
        |key| -> BTreeSet<UserTag> { users.map(|user| UserTag::of(key, forum, user)).collect() };
    let content = match &period {
        PeriodRow::First { key, .. } => LeafContent::Tally(Box::new(Tally {
            case: case.case,
            class,
            events: new,
            refusal,
            records,
            minutes,
            users: tags(key).into_iter().collect(),
        })),
        PeriodRow::Second { key, .. } => {
            let users = tags(key);
            let step = CaseStep {
                case: case.case,
                counted: CountedStep::new(class, new, refusal, minutes),
                records,
                // A request has at most 256 lines.
                users: users.len() as u32,
            };
            totals::add(machine, &step, &users)?;
            LeafContent::CaseStep(Box::new(step))
        }
    };
    machine.log(content)?;
    save(machine, id, case)
}

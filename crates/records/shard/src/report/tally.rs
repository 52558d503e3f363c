//! Counts the events of cases for the quarterly transparency report. Each countable step of a
//! request or hold is logged as one leaf. The counting happens where their rows are stored, so that
//! no code path can bypass it.
//!
//! Counting starts with [`crate::CommandBody::OpenReportPeriod`], which either all replicas apply
//! or none do (docs/decisions/0011). Cases that were received before it are never counted. When a
//! quarter ends, [`crate::report::totals`] logs its totals (docs/decisions/0015).

use std::collections::BTreeSet;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::extensions::CarryRules;
use bailiwick_envelope::leaf::LeafContent;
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
use bailiwick_types::{
    HoldId, Quarter, RequestId, RequestState, Role, SubjectPseudonym, Timestamp,
};
use serde::{Deserialize, Serialize};

use super::{delays, searches, totals};
use crate::cases::hold_rows::HoldRow;
use crate::cases::{case_row, order_files};
use crate::compat::Feature;
use crate::keys::certificates::first_period;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitioning;
use crate::records::numbers::with_carried_under;
use crate::records::retracted::Retracted;
use crate::state::rows::{RequestRow, corrupt, parse, read, rows_between, write};
use crate::state::tables::{
    OPEN_CASES, Position, REPORT_PERIOD, TALLIES, subject_bound, subject_key_parts, subjects,
};

/// A request for IP addresses with a longer window than this counts as traffic data, regardless of
/// its stated purpose. All jurisdictions use this limit, so that their numbers can be compared. It
/// matches the sample policies.
const IDENTIFY_MINUTES: u32 = 60;
/// The number of rows read at a time.
const PAGE: usize = 64;
/// The instrument name under which the report counts holds that the provider placed on its own
/// initiative.
const MODERATION: &str = "moderation";

/// The stored formats of the current quarter's row. Add a new format as another variant, and never
/// change these.
#[derive(Serialize, Deserialize)]
pub(super) enum PeriodRow {
    /// A quarter whose public leaves identify each disclosed user by a keyed hash.
    First {
        quarter: Quarter,
        /// The key for the hashes that stand for disclosed users in this quarter.
        key: [u8; 32],
    },
    /// A quarter whose totals are logged when it ends.
    Second {
        quarter: Quarter,
        /// The key for the hashes by which [`totals`] counts each disclosed user once.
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

/// The stored formats of a counted case. Add a new format as another variant, and never change
/// these.
#[derive(Serialize, Deserialize)]
enum CaseRow {
    First(CountedCase),
    FurtherPart(CountedCase),
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct CountedCase {
    /// The index of the case's first leaf in the audit log.
    pub(super) case: u64,
    pub(super) class: CaseClass,
    pub(super) received_at: Timestamp,
    pub(super) happened: CaseEvents,
    /// Whether a correction has reduced the request's scope.
    narrowed: bool,
    /// The subjects that have records in the request's scope.
    users: Vec<SubjectPseudonym>,
    /// Whether [another jurisdiction](super::further_parts) counts the order. The row's variant
    /// stores this.
    #[serde(skip)]
    pub(super) is_further_part: bool,
}

/// The events that a case had at one time, with their details. It is stored for
/// [searches](super::searches), so its fields must not change.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(super) struct Step {
    pub(super) events: CaseEvents,
    refusal: Option<RefusalCode>,
    records: u32,
    /// The minutes since the case was received.
    minutes: u32,
}

/// Returns the quarter whose cases are being counted, or `None` if counting has not started.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn quarter(store: &dyn ReadStore) -> Result<Option<Quarter>, StoreError> {
    let row: Option<PeriodRow> = read(store, REPORT_PERIOD, &[])?;
    Ok(row.map(|row| row.quarter()))
}

/// Returns whether counting has started, which shows that every replica supports
/// [`Feature::Reports`]. A leader starts counting before the first case. The changes that the same
/// version made to older commands depend on this flag, so that replicas of different builds stay in
/// step (docs/decisions/0011).
pub(crate) fn is_open(store: &dyn ReadStore) -> Result<bool, StoreError> {
    Ok(quarter(store)?.is_some())
}

/// Starts counting cases, or closes a quarter that has ended. Repeating the command changes
/// nothing.
pub(crate) fn open_period(machine: &mut Machine<'_>) -> Result<Outcome, Stop> {
    // A frozen jurisdiction's quarter must end too, or its report could never be made.
    if !machine.has(Feature::FrozenQuarters)? {
        machine.check_not_frozen()?;
    }
    // Only this command counts expired searches, because the leaf that counts a disclosure must
    // directly follow its last release, even if a quarter ends between them.
    let row: Option<PeriodRow> = read(machine.reader(), REPORT_PERIOD, &[])?;
    if let Some(row @ PeriodRow::Second { .. }) = &row
        && row.quarter() != Quarter::of(machine.stamp)
    {
        searches::count_expired(machine, row)?;
    }
    period(machine)?;
    Ok(Outcome::Accepted)
}

/// Returns the current quarter's row. If a new quarter has begun, it first closes the previous one,
/// whose key for user tags is then discarded.
pub(super) fn period(machine: &mut Machine<'_>) -> Result<PeriodRow, StoreError> {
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

    let quarter = now;
    let key = digest.0;
    let row = if machine.has(Feature::AnonymousTotals)? {
        PeriodRow::Second { quarter, key }
    } else {
        PeriodRow::First { quarter, key }
    };
    write(machine.store, REPORT_PERIOD, &[], &row)?;

    Ok(row)
}

/// Returns each class of cases that has open cases, with their numbers, in order.
pub(crate) fn open_cases(store: &dyn ReadStore) -> Result<Vec<(CaseClass, OpenCases)>, StoreError> {
    let rows = store.scan_prefix(OPEN_CASES, &[], usize::MAX)?;
    let row = |(class, open): &(Vec<u8>, Vec<u8>)| -> Result<_, StoreError> {
        let class = CaseClass::from_bytes(class).map_err(|_| corrupt(OPEN_CASES))?;
        Ok((class, parse(OPEN_CASES, open)?))
    };
    rows.iter().map(row).collect()
}

pub(super) fn load(
    store: &dyn ReadStore,
    id: &[u8; 32],
) -> Result<Option<CountedCase>, StoreError> {
    let row: Option<CaseRow> = read(store, TALLIES, id)?;
    Ok(row.map(|row| match row {
        CaseRow::First(case) => case,
        CaseRow::FurtherPart(case) => CountedCase {
            is_further_part: true,
            ..case
        },
    }))
}

pub(super) fn save(
    machine: &mut Machine<'_>,
    id: &[u8; 32],
    case: CountedCase,
) -> Result<(), StoreError> {
    let row = if case.is_further_part {
        CaseRow::FurtherPart(case)
    } else {
        CaseRow::First(case)
    };
    write(machine.store, TALLIES, id, &row)
}

/// Starts counting a request that was just logged, before its row is stored. It counts as a new
/// case, unless it continues the case of an earlier generation that it replaces.
pub(crate) fn receive(
    machine: &mut Machine<'_>,
    row: &RequestRow,
    ticket: Option<&OrderTicket>,
    rules: &CarryRules,
    empty: &BTreeSet<u16>,
) -> Result<(), StoreError> {
    if quarter(machine.reader())?.is_none() {
        return Ok(());
    }

    let request = &row.request;
    let id = row.request.id().0;
    let class = CaseClass {
        forum: request.forum,
        instrument: ticket.map(|ticket| ticket.instrument.clone()),
        category: Some(asked_category(machine, request)?),
        priority: ticket.map(|ticket| ticket.priority),
    };

    let users = subjects_with_records(machine.reader(), row, rules, empty)?;
    let case = match load(machine.reader(), &id)? {
        // A correction keeps the original's class, because the report lists the case as pending in
        // that class.
        Some(before) => CountedCase { users, ..before },
        None => {
            let case = CountedCase {
                case: row.leaf_index,
                class,
                received_at: machine.stamp,
                happened: CaseEvents::default(),
                narrowed: false,
                users,
                is_further_part: false,
            };
            searches::begin(machine, request, case)?
        }
    };

    save(machine, &id, case)
}

/// Moves a counted case from a request to the correction that replaces it, so that both count as
/// one case.
pub(crate) fn hand_over(
    machine: &mut Machine<'_>,
    before: &DisclosureRequest,
    next: &DisclosureRequest,
) -> Result<(), StoreError> {
    let from = before.id().0;
    let to = next.id().0;
    let Some(mut case) = load(machine.reader(), &from)? else {
        return Ok(());
    };
    if load(machine.reader(), &to)?.is_some() {
        return Ok(());
    }
    case.narrowed |= scope_minutes(&next.scope) < scope_minutes(&before.scope);
    machine.store.delete(TALLIES, &from)?;
    save(machine, &to, case)
}

/// Measures the size of a scope as the total minutes of its windows, counted once per kind of
/// record.
fn scope_minutes(scope: &[ScopeLine]) -> u64 {
    let minutes = |line: &ScopeLine| u64::from(line.to.0.saturating_sub(line.from.0));
    scope
        .iter()
        .map(|line| minutes(line) * line.categories.len() as u64)
        .sum()
}

fn asked_category(
    machine: &Machine<'_>,
    request: &DisclosureRequest,
) -> Result<AskedCategory, StoreError> {
    // The window for the last address depends on the account's records, here and elsewhere.
    let has_fitted_windows =
        request.asks_for_last_address() && machine.has(Feature::OrdersCountedOnce)?;
    let identify_minutes = if has_fitted_windows {
        u32::MAX
    } else {
        IDENTIFY_MINUTES
    };

    let category = DataCategory::of(request.purpose, &request.scope, identify_minutes);
    Ok(match category {
        DataCategory::Subscriber => AskedCategory::Subscriber,
        DataCategory::Identification => AskedCategory::Identification,
        DataCategory::Traffic => AskedCategory::Traffic,
    })
}

/// Returns the subjects that have records in the scope of a request that was just logged. In a
/// partitioned jurisdiction, it returns all of the request's subjects except those in a partition
/// whose part is `empty`.
fn subjects_with_records(
    store: &dyn ReadStore,
    row: &RequestRow,
    rules: &CarryRules,
    empty: &BTreeSet<u16>,
) -> Result<Vec<SubjectPseudonym>, StoreError> {
    let layout = partitioning::layout(store)?;
    let is_single_group = layout.count() == 1;
    let mut users = BTreeSet::new();
    for line in &with_carried_under(store, &row.request.scope, rules)? {
        // The lines of a search name numbers and addresses, not people.
        if row.selection.count == 0
            || row.request.purpose == Purpose::Search
            || users.contains(&line.subject)
        {
            continue;
        }

        let mut found = !is_single_group
            && layout
                .of_kinds(&line.subject, &line.categories)
                .any(|partition| !empty.contains(&partition));
        if is_single_group {
            for period in &row.periods {
                found = found || has_record(store, *period, line)?;
            }
        }

        if found {
            users.insert(line.subject);
        }
    }

    Ok(users.into_iter().collect())
}

/// Replaces the aliases among a request's users with their first pseudonyms, so that a user counts
/// once in the request and in the quarter.
fn by_first_pseudonyms(
    store: &dyn ReadStore,
    request: &DisclosureRequest,
    users: &[SubjectPseudonym],
) -> Result<Vec<SubjectPseudonym>, StoreError> {
    let aliases = order_files::aliases(store, &request.id())?;
    let users: BTreeSet<_> = users
        .iter()
        .map(|user| *aliases.get(user).unwrap_or(user))
        .collect();
    // This limit has an effect only if intake's note did not arrive.
    Ok(users.into_iter().take(request.subject_count()).collect())
}

/// Returns whether a key period has a record that matches a scope line.
pub(crate) fn has_record(
    store: &dyn ReadStore,
    period: u32,
    line: &ScopeLine,
) -> Result<bool, StoreError> {
    let table = subjects(period);
    let [from, end] =
        [line.from, line.to].map(|minute| subject_bound(&line.subject, minute).to_vec());
    for row in rows_between(store, table, from, Some(end), PAGE) {
        let (key, _) = row?;
        let (minute, kind) = subject_key_parts(&key).ok_or_else(|| corrupt(table))?;
        let place = (
            period,
            Position::from_key_tail(&key).ok_or_else(|| corrupt(table))?,
        );
        if line.categories.contains(&kind)
            && !Retracted::read(store)?.has_record(store, &line.subject, kind, minute, place)?
        {
            return Ok(true);
        }
    }

    Ok(false)
}

/// Counts that a retraction which was entered at `entered_at` has taken effect, or has been undone.
/// It is never counted as received, so that no reader takes it for an order.
pub(crate) fn count_retraction(
    machine: &mut Machine<'_>,
    event: CaseEvent,
    entered_at: Timestamp,
) -> Result<(), StoreError> {
    let period = period(machine)?;
    let case = CountedCase {
        case: machine.state.leaves,
        class: CaseClass::of_retractions(machine.state.shard.jurisdiction),
        received_at: entered_at,
        happened: CaseEvents::default(),
        narrowed: false,
        users: Vec::new(),
        is_further_part: false,
    };

    let minutes = machine.stamp.since(entered_at).as_secs() / 60;
    let step = Step {
        events: CaseEvents::of(&[event]),
        minutes: u32::try_from(minutes).unwrap_or(u32::MAX),
        ..Step::default()
    };
    log(machine, &period, &case, &step)
}

/// Counts a request's events that have not been counted yet. This runs whenever the request's row
/// is stored.
pub(crate) fn count_new_events(
    machine: &mut Machine<'_>,
    rd: &RequestId,
    row: &RequestRow,
    order: Option<&case_row::CaseRow>,
) -> Result<(), StoreError> {
    let Some(mut case) = load(machine.reader(), &rd.0)? else {
        return Ok(());
    };

    let mut events = implied_events(row, &case, order);
    let order = order.filter(|order| order.ticket.is_some());
    if let Some(order) = order
        && !case.happened.contains(CaseEvent::Authenticated)
    {
        let is_genuine = if machine.has(Feature::ReportsByAssessments)? {
            is_found_genuine(machine.reader(), order)?
        } else {
            row.state == RequestState::Refused && is_refused_by_later_rules(order)
        };
        if is_genuine {
            events = events.and(CaseEvents::of(&[CaseEvent::Authenticated]));
        }
    }

    let decided = [CaseEvent::Approved, CaseEvent::Refused, CaseEvent::Lapsed];
    let new = events.without(case.happened);
    if new.contains(CaseEvent::Disclosed) {
        case.users = by_first_pseudonyms(machine.reader(), &row.request, &case.users)?;
    }

    let mut due = order.and_then(|order| order.late_after(row));
    if due.is_none()
        && new.contains(CaseEvent::Refused)
        && machine.has(Feature::ReportsByAssessments)?
    {
        due = order.and_then(|order| delays::latest_stated_deadline(order, row.logged_at));
    }

    let is_denied = row.state == RequestState::NoData && new.contains(CaseEvent::NoData);
    let is_late = (is_denied || decided.into_iter().any(|event| new.contains(event)))
        && due.is_some_and(|due| machine.stamp > due);
    let is_unanswered = row.request.purpose != Purpose::Search
        && matches!(row.state, RequestState::Refused | RequestState::NoData);
    let was_overdue = match order {
        Some(order) if is_unanswered => delays::was_entered_overdue(machine.reader(), order)?,
        _ => false,
    };
    if is_late || was_overdue {
        events = events.and(CaseEvents::of(&[CaseEvent::DeadlineMissed]));
    }

    let step = Step {
        events,
        refusal: row.refusal,
        records: row.selection.count,
        minutes: 0,
    };
    count(machine, &rd.0, case, step, Some(&row.request))
}

/// Returns all report events that a request's current state implies.
fn implied_events(
    row: &RequestRow,
    case: &CountedCase,
    order: Option<&case_row::CaseRow>,
) -> CaseEvents {
    use CaseEvent as Event;
    use RequestState as State;

    let state = row.state;
    let was = |event| case.happened.contains(event);

    // A search only tells the intake desk which subject to ask about. It discloses nothing to an
    // authority.
    let is_search = row.request.purpose == Purpose::Search;
    let is_disclosed = state.is_disclosed() && !is_search;
    let has_searched = is_search && (state.is_disclosed() || was(Event::NoData));
    let mut events = vec![Event::Received];
    let approved = (state.may_release() || state.is_disclosed()) && !row.is_empty();
    let authenticated_states = [State::HeldForAuthority, State::Escalated, State::InReview];

    let mut add_if = |holds: bool, event: Event| {
        if holds {
            events.push(event);
        }
    };

    let is_ordered = order.is_some_and(|order| order.ticket.is_some());
    add_if(
        is_ordered && (approved || authenticated_states.contains(&state)),
        Event::Authenticated,
    );

    let is_returned = state == State::Incomplete && order.is_none_or(delays::is_returned);
    add_if(is_returned, Event::ReturnedIncomplete);
    add_if(state == State::Escalated, Event::Escalated);
    add_if(approved, Event::Approved);
    add_if(approved && case.narrowed, Event::ApprovedNarrowed);
    add_if(is_disclosed, Event::Disclosed);
    add_if(is_disclosed && case.narrowed, Event::DisclosedPartial);

    let settled = order.is_some_and(case_row::CaseRow::is_notice_settled);
    let disclosed = is_disclosed || was(Event::Disclosed);
    add_if(settled && disclosed, Event::NoticeSent);
    add_if(state == State::NoData || has_searched, Event::NoData);

    let refused = state == State::Refused && row.refusal.is_some();
    add_if(refused, Event::Refused);
    add_if(refused && was(Event::Escalated), Event::EscalatedRefused);

    let taken_back = state == State::Recalled;
    add_if(taken_back && was(Event::Disclosed), Event::Recalled);
    let is_recalled_early = taken_back && !was(Event::Disclosed) && !has_searched;
    add_if(
        is_recalled_early || state == State::Withdrawn,
        Event::Withdrawn,
    );
    add_if(state == State::Lapsed, Event::Lapsed);
    CaseEvents::of(&events)
}

/// Returns whether a quorum of each committee has assessed an order without finding fault with its
/// authority, officer or document (R01 to R07). The request's state does not show this if it is
/// incomplete or refused under a later rule, or has no records.
///
/// A refusal hides every fault that can be corrected, such as a missing call-back. It therefore
/// counts only for an order that an officer has signed, where a wrong signature is refused first.
fn is_found_genuine(store: &dyn ReadStore, order: &case_row::CaseRow) -> Result<bool, StoreError> {
    let is_signed = order
        .ticket
        .as_ref()
        .is_some_and(|ticket| ticket.signature.is_some());
    let genuine: Vec<Role> = order
        .assessments
        .iter()
        .filter(|said| match said.assessment.disposition {
            AssessedDisposition::Incomplete { rule } => rule > RuleId::R07 as u8,
            AssessedDisposition::Refuse { rule, code } => {
                is_signed && rule > RuleId::R07 as u8 && code != RefusalCode::Authenticity
            }
            AssessedDisposition::Review
            | AssessedDisposition::Escalate { .. }
            | AssessedDisposition::HoldForAuthority => true,
        })
        .map(|said| said.assessment.role)
        .collect();
    if genuine.is_empty() {
        return Ok(false);
    }

    let committees = first_period(store, order.certificate)?;
    Ok(Role::ALL.into_iter().all(|role| {
        let count = genuine.iter().filter(|said| **said == role).count();
        count >= usize::from(committees.threshold(role).needed())
    }))
}

/// Returns whether all approvers that refused an order named a rule after R07. Without
/// [`Feature::ReportsByAssessments`], such an order counts as authenticated.
fn is_refused_by_later_rules(order: &case_row::CaseRow) -> bool {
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

/// Starts counting a hold that was just entered, before its row is stored.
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
        is_further_part: false,
    };
    save(machine, &id.0, case)
}

/// Counts a hold's events that have not been counted yet. This runs whenever the hold's row is
/// stored.
pub(crate) fn follow_hold(
    machine: &mut Machine<'_>,
    id: &HoldId,
    row: &HoldRow,
) -> Result<(), StoreError> {
    let Some(case) = load(machine.reader(), &id.0)? else {
        return Ok(());
    };

    let mut events = vec![CaseEvent::PreservationReceived];
    let was_active = case.happened.contains(CaseEvent::PreservationActive);
    if row.phase.holds() {
        events.push(CaseEvent::PreservationActive);
    } else if was_active {
        events.push(CaseEvent::PreservationEnded);
    }

    let step = Step {
        events: CaseEvents::of(&events),
        ..Step::default()
    };
    count(machine, &id.0, case, step, None)
}

/// Counts, for the quarterly report, those events in `step` that the request or hold has not had
/// before. `request` is `None` for a hold.
fn count(
    machine: &mut Machine<'_>,
    id: &[u8; 32],
    mut case: CountedCase,
    mut step: Step,
    request: Option<&DisclosureRequest>,
) -> Result<(), StoreError> {
    step.events = step.events.without(case.happened);
    if step.events.is_empty() {
        return Ok(());
    }

    case.happened = case.happened.and(step.events);
    if case.is_further_part {
        step.events = totals::of_disclosure(step.events);
        if step.events.is_empty() {
            return save(machine, id, case);
        }
    }

    let minutes = machine.stamp.since(case.received_at).as_secs() / 60;
    step.minutes = u32::try_from(minutes).unwrap_or(u32::MAX);

    let is_held_back = match request {
        Some(request) => searches::hold_back(machine, request, &case, step)?,
        None => false,
    };

    if !is_held_back {
        let period = period(machine)?;
        log(machine, &period, &case, &step)?;
    }

    save(machine, id, case)
}

/// Logs one leaf for a step of a case, and updates the counts of the quarter `period`.
pub(super) fn log(
    machine: &mut Machine<'_>,
    period: &PeriodRow,
    case: &CountedCase,
    new_step: &Step,
) -> Result<(), StoreError> {
    let new = new_step.events;
    let before = open_in_class(machine.reader(), &case.class)?;
    let open = before.after(new);
    save_open(machine, &case.class, open)?;

    let disclosed = new.contains(CaseEvent::Disclosed);
    let users = if disclosed { &case.users[..] } else { &[] };
    let records = if disclosed { new_step.records } else { 0 };
    let refusal = if new.contains(CaseEvent::Refused) {
        new_step.refusal
    } else {
        None
    };
    let minutes = new_step.minutes;
    let forum = case.class.forum;
    let class = case.class.clone();

    let tags = |key| -> BTreeSet<UserTag> {
        users
            .iter()
            .map(|user| UserTag::of(key, forum, user))
            .collect()
    };
    let content = match period {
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

    // A disclosure ends a pending request, but a further part has not been counted as one.
    if disclosed && case.is_further_part {
        let pending = before.pending;
        restate_open(machine, &case.class, OpenCases { pending, ..open })?;
    }

    Ok(())
}

/// Returns the numbers of open cases in one row of the report.
pub(super) fn open_in_class(
    store: &dyn ReadStore,
    class: &CaseClass,
) -> Result<OpenCases, StoreError> {
    Ok(read(store, OPEN_CASES, &class.to_bytes())?.unwrap_or_default())
}

fn save_open(
    machine: &mut Machine<'_>,
    class: &CaseClass,
    open: OpenCases,
) -> Result<(), StoreError> {
    if open == OpenCases::default() {
        machine.store.delete(OPEN_CASES, &class.to_bytes())
    } else {
        write(machine.store, OPEN_CASES, &class.to_bytes(), &open)
    }
}

/// Sets the numbers of open cases in a row, and logs them, because they do not follow from its
/// steps.
pub(super) fn restate_open(
    machine: &mut Machine<'_>,
    class: &CaseClass,
    open: OpenCases,
) -> Result<(), StoreError> {
    save_open(machine, class, open)?;
    let class = class.clone();
    machine.log(LeafContent::Carried(CarriedCases { class, open }))?;
    Ok(())
}

//! Counts the events in one quarter of a jurisdiction's audit log, for each row of the public
//! report.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::report::{Counted, ReportTuple};
use bailiwick_envelope::step::CountedStep;
use bailiwick_envelope::tally::{CaseClass, CaseEvent, CaseEvents, OpenCases, Tally, UserTag};
use bailiwick_envelope::total::QuarterTotal;
use bailiwick_types::{Jurisdiction, Quarter};

/// The number of seconds in a day.
const DAY: u64 = 86_400;

/// The report's counts for one class of cases: those with the same forum, instrument, category of
/// data and priority.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClassCounts {
    events: BTreeMap<CaseEvent, u64>,
    /// Refusals by code.
    pub refusals: BTreeMap<RefusalCode, u64>,
    /// The number of records disclosed, or `None` if the leaves do not state it.
    pub records: Option<u64>,
    /// The number of users summed over all disclosures, so a user in two disclosures counts twice.
    /// `None` if the leaves do not state it.
    pub users_sum: Option<u64>,
    /// The distinct users whose records were disclosed. Only log leaves from before quarterly
    /// totals were introduced have a tag for each user, so this is `None` for later disclosures.
    pub users: Option<BTreeSet<UserTag>>,
    /// A histogram of the minutes from receipt until enough members had authenticated the order.
    pub believed_after: BTreeMap<u32, u64>,
    /// A histogram of the minutes from receipt until the case was approved or refused.
    pub decided_after: BTreeMap<u32, u64>,
    /// Cases that are open at the end.
    pub open: OpenCases,
}

impl Default for ClassCounts {
    fn default() -> Self {
        Self {
            events: BTreeMap::new(),
            refusals: BTreeMap::new(),
            records: Some(0),
            users_sum: Some(0),
            users: Some(BTreeSet::new()),
            believed_after: BTreeMap::new(),
            decided_after: BTreeMap::new(),
            open: OpenCases::default(),
        }
    }
}

impl ClassCounts {
    /// Returns the number of cases that had this event.
    pub fn of(&self, event: CaseEvent) -> u64 {
        self.events.get(&event).copied().unwrap_or(0)
    }

    /// Returns the number of requests that were refused with this code.
    pub fn refused_with(&self, code: RefusalCode) -> u64 {
        self.refusals.get(&code).copied().unwrap_or(0)
    }

    fn add_tally(&mut self, tally: &Tally) {
        self.add(tally.events, tally.refusal, tally.minutes, 1);
        if let (Some(records), Some(sum)) = (&mut self.records, &mut self.users_sum) {
            *records += u64::from(tally.records);
            *sum += tally.users.len() as u64;
        }
        if let Some(users) = &mut self.users {
            users.extend(&tally.users);
        }
        self.open = self.open.after(tally.events);
    }

    /// Counts a step in a case, such as its approval, that `times` cases took. The log's entry for
    /// a step does not say how many records and users were disclosed, so those numbers must come
    /// from the quarter's totals.
    fn add_step(&mut self, step: &CountedStep, times: u32) {
        self.add(step.events, step.refusal, step.minutes(), times);
        if step.events.contains(CaseEvent::Disclosed) {
            (self.records, self.users_sum, self.users) = (None, None, None);
        }
    }

    fn add(&mut self, events: CaseEvents, refusal: Option<RefusalCode>, minutes: u32, times: u32) {
        let count = u64::from(times);
        for event in events.iter() {
            *self.events.entry(event).or_default() += count;
        }
        if let Some(code) = refusal {
            *self.refusals.entry(code).or_default() += count;
        }
        if events.contains(CaseEvent::Authenticated) {
            *self.believed_after.entry(minutes).or_default() += count;
        }
        let decided = [CaseEvent::Approved, CaseEvent::Refused];
        if decided.into_iter().any(|event| events.contains(event)) {
            *self.decided_after.entry(minutes).or_default() += count;
        }
    }

    /// Takes back the `events` of an earlier step, which `reversal` repeats. Returns `None` if
    /// there was no such step. The log states the open cases anew afterwards.
    fn take_back(&mut self, events: CaseEvents, reversal: &CountedStep) -> Option<()> {
        for event in events.iter() {
            decrement(&mut self.events, event)?;
        }
        if let Some(code) = reversal.refusal {
            decrement(&mut self.refusals, code)?;
        }
        if events.contains(CaseEvent::Authenticated) {
            decrement(&mut self.believed_after, reversal.minutes())?;
        }
        if events.contains(CaseEvent::Approved) || events.contains(CaseEvent::Refused) {
            decrement(&mut self.decided_after, reversal.minutes())?;
        }
        Some(())
    }

    /// Returns whether two counts agree on the cases, ignoring their users and records.
    fn has_same_cases(&self, other: &Self) -> bool {
        self.events == other.events
            && self.refusals == other.refusals
            && self.open == other.open
            && self.believed_after == other.believed_after
            && self.decided_after == other.decided_after
    }
}

/// Lowers a count by one, and removes it at zero. Returns `None` if there is no such count.
fn decrement<Key: Ord>(counts: &mut BTreeMap<Key, u64>, key: Key) -> Option<()> {
    let count = counts.remove(&key)?;
    if count > 1 {
        counts.insert(key, count - 1);
    }
    Some(())
}

/// The reason why the published leaves of an audit log do not form a valid quarter.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CountError {
    /// The first leaf does not say that the quarter begins.
    #[error("leaf {0} does not begin the quarter")]
    NoBeginning(u64),
    /// The leaf comes after the end of the quarter.
    #[error("leaf {0} comes after the quarter's end")]
    AfterTheEnd(u64),
    /// The leaf counts an event on a day outside the quarter.
    #[error("leaf {0} counts something on a day outside the quarter")]
    OtherDay(u64),
    /// The quarter's totals are incomplete, or are not consecutive leaves directly before the next
    /// quarter.
    #[error("leaf {0} was found where a total of the quarter must be")]
    NoTotal(u64),
    /// The totals do not match the leaves about individual cases.
    #[error("the quarter's totals before leaf {0} do not match the sum of its cases")]
    OtherTotals(u64),
    /// The leaves of a published quarter and the first line of their file disagree about whether
    /// the quarter is over.
    #[error("the leaves and their heading disagree about whether the quarter is over")]
    Ending,
}

/// The counts of one jurisdiction for one quarter's public report.
///
/// Once a quarter is over, its totals have all the numbers, and the contents of the leaves about
/// individual cases are not published. If a reader can see those contents too, counting checks that
/// they agree with the totals.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counts {
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The quarter.
    pub period: Quarter,
    /// Whether the log says that the quarter is over.
    pub closed: bool,
    /// The number of leaves whose contents were not published, and which might hide counts.
    pub withheld: u64,
    /// The counts for each class of cases that appears in the leaves.
    pub classes: BTreeMap<CaseClass, ClassCounts>,
    /// For each country, the number of users whose records it received, according to the totals.
    users: BTreeMap<Jurisdiction, u64>,
    /// The classes that have steps but no row, until the totals replace the steps.
    taken_back: BTreeSet<CaseClass>,
    has_begun: bool,
    totals: Option<Totals>,
}

/// The progress of reading a quarter's totals.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Totals {
    /// The number of leaves with totals still to come.
    remaining_leaves: u32,
    /// The counts summed from the leaves about individual cases, or `None` if some of those leaves
    /// were not published.
    cases: Option<BTreeMap<CaseClass, ClassCounts>>,
}

impl Counts {
    /// Creates empty counts.
    pub fn new(jurisdiction: Jurisdiction, period: Quarter) -> Self {
        Self {
            jurisdiction,
            period,
            closed: false,
            withheld: 0,
            classes: BTreeMap::new(),
            users: BTreeMap::new(),
            taken_back: BTreeSet::new(),
            has_begun: false,
            totals: None,
        }
    }

    /// Counts the next leaf of the audit log. `tuple` is the leaf's data for the public report, or
    /// `None` if that was not published.
    ///
    /// # Errors
    /// Returns [`CountError`] if the leaf is not valid at this position.
    pub fn take(&mut self, leaf: u64, tuple: Option<&ReportTuple>) -> Result<(), CountError> {
        if self.closed {
            return Err(CountError::AfterTheEnd(leaf));
        }

        let counted = tuple.map(|tuple| &tuple.counted);
        if !self.has_begun {
            return match counted {
                Some(Counted::Period(quarter)) if *quarter == self.period => {
                    self.has_begun = true;
                    Ok(())
                }
                _ => Err(CountError::NoBeginning(leaf)),
            };
        }

        if let Some(totals) = &mut self.totals {
            match (counted, totals.remaining_leaves) {
                (None | Some(Counted::Total(_)), 1..) => totals.remaining_leaves -= 1,
                (Some(Counted::Period(_)), 0) => {}
                _ => return Err(CountError::NoTotal(leaf)),
            }
        }

        match counted {
            None => self.withheld += 1,
            Some(Counted::Nothing) => {}
            Some(Counted::Period(next)) if *next > self.period => self.close(leaf)?,
            Some(Counted::Period(_)) => return Err(CountError::NoBeginning(leaf)),
            Some(Counted::Carried(carried)) => {
                let class = self.class_counts_mut(&carried.class);
                class.open = carried.open;

                // A further part that was taken back leaves no row behind.
                if *class == ClassCounts::default() {
                    self.classes.remove(&carried.class);
                    self.taken_back.insert(carried.class.clone());
                }
            }
            Some(Counted::Tally(tally)) => {
                let day = tuple.map_or(0, |tuple| u64::from(tuple.day)) * DAY;
                let days = self.period.begin().seconds()..self.period.end().seconds();
                if !days.contains(&day) {
                    return Err(CountError::OtherDay(leaf));
                }
                self.class_counts_mut(&tally.class).add_tally(tally);
            }
            Some(Counted::Step(step)) => {
                let class = self.class_counts_mut(&step.class);
                if let Some(events) = step.reversed_events() {
                    // The step may be among the leaves that were not published.
                    if class.take_back(events, step).is_none() && self.withheld == 0 {
                        return Err(CountError::OtherTotals(leaf));
                    }
                } else {
                    class.add_step(step, 1);
                    class.open = class.open.after(step.events);
                }
            }
            Some(Counted::Total(total)) => self.add_total(leaf, total)?,
        }

        Ok(())
    }

    fn add_total(&mut self, leaf: u64, total: &QuarterTotal) -> Result<(), CountError> {
        // `Begin` must appear exactly once, before all other totals.
        if matches!(total, QuarterTotal::Begin { .. }) != self.totals.is_none() {
            return Err(CountError::NoTotal(leaf));
        }

        match total {
            QuarterTotal::Begin { leaves } => {
                let cases = std::mem::take(&mut self.classes);
                self.totals = Some(Totals {
                    remaining_leaves: *leaves,
                    cases: (self.withheld == 0).then_some(cases),
                });
                self.withheld = 0;
                self.taken_back.clear();
            }
            QuarterTotal::Steps { step, times } => {
                self.class_counts_mut(&step.class).add_step(step, *times)
            }
            QuarterTotal::Class {
                class,
                open,
                disclosed,
            } => {
                let class = self.class_counts_mut(class);
                class.open = *open;
                if let Some(disclosed) = disclosed {
                    class.records = Some(disclosed.records);
                    class.users_sum = Some(disclosed.users);
                }
            }
            QuarterTotal::Country { forum, users } => {
                self.users.insert(*forum, u64::from(*users));
            }
        }

        Ok(())
    }

    fn close(&mut self, leaf: u64) -> Result<(), CountError> {
        let cases = self
            .totals
            .as_ref()
            .and_then(|totals| totals.cases.as_ref());
        let agrees = |cases: &BTreeMap<CaseClass, ClassCounts>| {
            let is_same = |(class, counts): (&CaseClass, &ClassCounts)| {
                cases
                    .get(class)
                    .is_some_and(|class_counts| class_counts.has_same_cases(counts))
            };
            cases.len() == self.classes.len() && self.classes.iter().all(is_same)
        };

        // Totals that were not published might account for a difference from the individual cases,
        // so compare the two only if all totals are published.
        if self.withheld == 0 && !cases.is_none_or(agrees) {
            return Err(CountError::OtherTotals(leaf));
        }

        self.closed = true;
        Ok(())
    }

    /// Returns the number of users whose records a country's authorities received. Returns
    /// `None` if the leaves do not state it.
    pub fn users_of(&self, forum: Jurisdiction) -> Option<u64> {
        if let Some(users) = self.users.get(&forum) {
            return Some(*users);
        }
        let mut users: BTreeSet<UserTag> = BTreeSet::new();
        let classes = self
            .classes
            .iter()
            .filter(|(class, _)| class.forum == forum && class.is_of_authority());
        for (_, counts) in classes {
            users.extend(counts.users.as_ref()?);
        }
        Some(users.len() as u64)
    }

    /// Returns every class that the leaves to be published name, whether or not it has a row.
    pub fn named_classes(&self) -> impl Iterator<Item = &CaseClass> {
        self.classes.keys().chain(&self.taken_back)
    }

    fn class_counts_mut(&mut self, class: &CaseClass) -> &mut ClassCounts {
        self.classes.entry(class.clone()).or_default()
    }
}

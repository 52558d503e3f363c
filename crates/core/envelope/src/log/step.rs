//! Steps, which record a case's events without identifying the case in the quarterly report
//! (docs/explanation/cryptography.md section 13). Only the counted half of a step can become
//! public. Once a quarter has ended, the report uses its [`crate::total`]s instead, which add up
//! all cases and do not reveal when each step was logged.
//!
//! ```text
//! step    = E(case, [counted], records, users)
//! counted = E([class], events, refusal code, tenths of an hour from receipt to the event)
//! ```

use bailiwick_types::limits::SCOPE_LINES;

use crate::approval::RefusalCode;
use crate::canonical_fields;
use crate::tally::{CaseClass, CaseEvent, CaseEvents};

/// The number of minutes in a tenth of an hour, which is the report's finest unit of time.
const MINUTES_PER_TENTH_HOUR: u32 = 6;

/// The part of a case's logged events that the quarterly report counts. None of its fields
/// identifies a case.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CountedStep {
    /// The case's row in the quarterly report: its issuing state, instrument, category of data and
    /// urgency.
    pub class: CaseClass,
    /// The events, such as approval or disclosure, that this log entry records for the case. Each
    /// happens to a case only once.
    pub events: CaseEvents,
    /// The refusal code, if this log entry records the case's refusal.
    pub refusal: Option<RefusalCode>,
    /// The time since the case was received, in tenths of an hour rounded down. It is 0 unless this
    /// log entry records that the case was authenticated, approved or refused.
    pub tenths: u32,
}

impl CountedStep {
    /// Creates the quarterly report's entry for events in a case that was received `minutes` ago.
    pub fn new(
        class: CaseClass,
        events: CaseEvents,
        refusal: Option<RefusalCode>,
        minutes: u32,
    ) -> Self {
        let tenths = if is_timed(events) {
            minutes / MINUTES_PER_TENTH_HOUR
        } else {
            0
        };
        Self {
            class,
            events,
            refusal,
            tenths,
        }
    }

    /// Returns the minutes since the case was received, rounded down to a tenth of an hour.
    pub fn minutes(&self) -> u32 {
        self.tenths.saturating_mul(MINUTES_PER_TENTH_HOUR)
    }
}

#[cfg(feature = "full")]
impl CountedStep {
    /// Returns the events that belong to a disclosure. They are all that a further part of an order
    /// counts, and they are never taken back.
    pub fn disclosure_events() -> CaseEvents {
        CaseEvents::of(&[
            CaseEvent::Disclosed,
            CaseEvent::DisclosedPartial,
            CaseEvent::Recalled,
            CaseEvent::NoticeSent,
        ])
    }

    /// Returns the step that takes this one's events out of the counts again, except those of a
    /// disclosure. Returns `None` if it has no others.
    ///
    /// That step has the event `Recalled` too. No other step combines it with such events, because
    /// they all come before a disclosure.
    pub fn reversal(&self) -> Option<Self> {
        let events = self.events.without(Self::disclosure_events());
        (!events.is_empty()).then(|| Self {
            events: events.and(CaseEvents::of(&[CaseEvent::Recalled])),
            ..self.clone()
        })
    }

    /// Returns the events that this step takes back, if it is a [reversal](Self::reversal). A step
    /// that counts a disclosure is never one, so that a leader cannot hide a disclosure in it.
    pub fn reversed_events(&self) -> Option<CaseEvents> {
        let events = self.events.without(Self::disclosure_events());
        let is_marked = self.events.without(events) == CaseEvents::of(&[CaseEvent::Recalled]);
        (is_marked && !events.is_empty()).then_some(events)
    }
}

/// Returns whether the report shows the time taken for any of these events.
fn is_timed(events: CaseEvents) -> bool {
    let timed = [
        CaseEvent::Authenticated,
        CaseEvent::Approved,
        CaseEvent::Refused,
    ];
    timed.into_iter().any(|event| events.contains(event))
}

canonical_fields!(
    CountedStep as "step": class, events, refusal, tenths;
    "refusal", "no code, or no refusal": |step| step.refusal.is_some() == step.events.contains(CaseEvent::Refused);
    "tenths", "of no timed event": |step| step.tenths == 0 || is_timed(step.events)
);

/// A log entry about events in one case, in full as auditors see it. Only its `counted` field can
/// become public.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CaseStep {
    /// The case: the index of its first leaf.
    pub case: u64,
    /// The data that the quarterly report counts, which does not identify the case.
    pub counted: CountedStep,
    /// The number of records disclosed, if this log entry records a disclosure, and otherwise 0.
    pub records: u32,
    /// The number of users that the disclosed records belong to.
    pub users: u32,
}

canonical_fields!(
    CaseStep as "step": case, counted, records, users;
    "users", "too many, or of no disclosure": |step| if step.counted.events.contains(CaseEvent::Disclosed) {step.users as usize <= SCOPE_LINES} else {(step.records, step.users) == (0, 0)}
);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Canonical;

    fn step(events: &[CaseEvent], minutes: u32) -> CaseStep {
        let class = CaseClass {
            forum: "FR".parse().expect("a state"),
            instrument: None,
            category: None,
            priority: None,
        };
        CaseStep {
            case: 7,
            counted: CountedStep::new(class, CaseEvents::of(events), None, minutes),
            records: 0,
            users: 0,
        }
    }

    #[test]
    fn a_step_has_one_encoding() {
        let mut step = step(&[CaseEvent::Approved, CaseEvent::Disclosed], 61);
        (step.records, step.users) = (3, 1);
        assert_eq!(CaseStep::from_bytes(&step.to_bytes()), Ok(step.clone()));

        let refused = |change: &dyn Fn(&mut CaseStep)| {
            let mut changed = step.clone();
            change(&mut changed);
            CaseStep::from_bytes(&changed.to_bytes()).is_err()
        };
        assert!(refused(&|s| s.counted.events = CaseEvents::default()));
        assert!(refused(
            &|s| s.counted.refusal = Some(RefusalCode::Overbroad)
        ));
        assert!(refused(&|s| s.users = SCOPE_LINES as u32 + 1));

        let received = |s: &mut CaseStep| s.counted.events = CaseEvents::of(&[CaseEvent::Received]);
        assert!(
            refused(&received),
            "a time that the report does not measure"
        );
        assert!(refused(&|s| {
            received(s);
            s.counted.tenths = 0;
        }));
    }

    /// A step has a time only if the report shows one for its events, and with no more precision
    /// than the report.
    #[test]
    fn a_time_is_as_coarse_as_the_report() {
        let tenths = |events: &[CaseEvent]| step(events, 61).counted.tenths;
        assert_eq!(tenths(&[CaseEvent::Authenticated]), 10);
        assert_eq!(tenths(&[CaseEvent::Disclosed]), 0);
        assert_eq!(tenths(&[CaseEvent::NoticeSent]), 0);
    }
}

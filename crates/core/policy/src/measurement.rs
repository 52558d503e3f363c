//! The evidence of the rules that compare a value with a limit.

use bailiwick_types::Timestamp;

/// The values and limits that a rule compared. Its text is the [`Finding`](crate::Finding)'s
/// evidence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measurement {
    /// An arrival that shortens the wait for the enforcing authority (R03).
    Arrival {
        /// When the order arrived, according to intake.
        arrived_at: Timestamp,
        /// When the wait ends.
        wait_until: Timestamp,
    },
    /// The time in which the order is valid (R07).
    Validity {
        /// The first instant at which the order is valid.
        from: Timestamp,
        /// The first instant at which it is no longer valid.
        until: Timestamp,
    },
    /// The threshold for the offence (R10).
    OffenceThreshold {
        /// The lowest maximum sentence that the policy accepts.
        years: u32,
    },
    /// A window that is longer than its limit (R15).
    Window {
        /// The length of the request's longest window.
        minutes: u32,
        /// The longest window that the policy allows.
        max_minutes: u32,
    },
    /// The size of a request (R16).
    RequestSize {
        /// The number of subjects.
        subjects: u32,
        /// The most subjects that the policy allows.
        max_subjects: u32,
        /// The request's own limit on records.
        cap: u32,
        /// The highest cap that the policy allows.
        max_records: u32,
        /// The number of records that were selected, if that is known yet.
        selected: Option<u32>,
    },
    /// The people behind one phone number or IP address (R16).
    People {
        /// The number of people who were found.
        people: u32,
        /// The most people that the policy allows.
        max_people: u32,
    },
    /// The time in which an emergency order must be validated (R22).
    ValidationPeriod {
        /// The hours from the order's receipt.
        hours: u32,
    },
    /// The limit on an order's secrecy (R24).
    GagLimit {
        /// The longest time for which the order may be secret.
        days: u32,
    },
}

//! Plans and checks the key periods of a certificate (docs/explanation/cryptography.md section 4).
//!
//! A period lasts one day if the retention is at most three months, and one week otherwise. Periods
//! must be short: a key that was used for a month would keep a record with a one-month retention
//! readable for two.
//!
//! ```text
//! erase_by = not_after + maximum retention
//! ```
//! No key therefore lives longer than the maximum retention plus one period. `erase_by` may not be
//! earlier either, because a proposer could then make all approvers destroy records early.
//!
//! The exception is a *lasting* period, which seals only phone numbers that stay while they are in
//! use (docs/explanation/cryptography.md section 16).

use std::ops::RangeInclusive;
use std::time::Duration;

use bailiwick_types::Timestamp;
use bailiwick_types::limits::CERTIFICATE_PERIODS;

use crate::certificate::{CertificateBody, Period};
use crate::proposal::RetentionTerms;

/// One day.
pub const DAY: Duration = Duration::from_hours(24);
/// One week.
pub const WEEK: Duration = Duration::from_hours(7 * 24);
/// The longest maximum retention for which key periods last a day: three months.
pub const DAILY_RETENTION: Duration = Duration::from_hours(92 * 24);
/// The longest retention that a policy may set: ten years, including leap days.
pub const RETENTION_CEILING: Duration = Duration::from_hours(3653 * 24);

/// The furthest in advance that approvers sign for a key period: a year and a month.
pub const AHEAD: Duration = Duration::from_hours(396 * 24);
/// The length of a lasting period: thirteen weeks.
pub const LASTING_PERIOD: Duration = Duration::from_hours(91 * 24);
/// The `erase_by` that marks a lasting period: 9999-12-31T00:00:00Z.
pub const LASTING: Timestamp = Timestamp(253_402_214_400_000_000);

impl Period {
    /// Creates the lasting period that begins at `not_before`.
    pub fn lasting(not_before: Timestamp) -> Self {
        Self {
            not_before,
            not_after: not_before.plus(LASTING_PERIOD),
            erase_by: LASTING,
        }
    }

    /// Returns whether this period's keys stay while any of its phone numbers is stored.
    pub fn is_lasting(&self) -> bool {
        self.erase_by == LASTING
    }

    /// Returns the earliest time at which the period's keys may be destroyed. A lasting period must
    /// also be empty by then.
    pub fn erasable_from(&self) -> Timestamp {
        if self.is_lasting() {
            self.not_after.plus(DAY)
        } else {
            self.erase_by
        }
    }
}

impl CertificateBody {
    /// Returns whether this certificate has a lasting period, and so may seal only phone numbers.
    pub fn is_lasting(&self) -> bool {
        self.periods.iter().any(Period::is_lasting)
    }
}

/// The minimum and maximum time for which a jurisdiction keeps records. Only [`Retention::new`]
/// creates this type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Retention {
    minimum: Duration,
    maximum: Duration,
    has_lasting_periods: bool,
}

/// The reason that a policy's retention is invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum RetentionError {
    /// The minimum is longer than the maximum.
    #[error("the minimum retention is longer than the maximum")]
    MinimumOverMaximum,
    /// The maximum is shorter than a day or longer than ten years.
    #[error("the maximum retention is under one day or over ten years")]
    Maximum,
}

impl Retention {
    /// Creates a retention under which records must be kept for `minimum`, and may be kept for at
    /// most `maximum`.
    ///
    /// # Errors
    /// Returns [`RetentionError`] if the maximum is out of range or below the minimum.
    pub fn new(minimum: Duration, maximum: Duration) -> Result<Self, RetentionError> {
        if !(DAY..=RETENTION_CEILING).contains(&maximum) {
            return Err(RetentionError::Maximum);
        }
        if minimum > maximum {
            return Err(RetentionError::MinimumOverMaximum);
        }
        Ok(Self {
            minimum,
            maximum,
            has_lasting_periods: false,
        })
    }

    /// Derives the keys' retention from a policy's terms. The same keys seal every kind of record,
    /// so this takes the longest minimum and the longest maximum. If phone numbers have lasting
    /// periods instead, it takes those of IP addresses.
    ///
    /// # Errors
    /// Returns [`RetentionError`] if the resulting retention is invalid.
    pub fn of_terms(terms: &RetentionTerms) -> Result<Self, RetentionError> {
        let ip = terms.ip;
        let phone = terms.phone;
        let shared = Self::new(DAY * ip.min.max(phone.min), DAY * ip.max.max(phone.max))?;
        if !terms.keeps_numbers_in_use {
            return Ok(shared);
        }
        Ok(Self {
            has_lasting_periods: true,
            ..Self::new(DAY * ip.min, DAY * ip.max)?
        })
    }

    /// Returns whether phone numbers are sealed under lasting periods.
    pub fn has_lasting_periods(&self) -> bool {
        self.has_lasting_periods
    }

    /// Returns the time for which records must be kept.
    pub fn minimum(&self) -> Duration {
        self.minimum
    }

    /// Returns the longest time for which records may be kept.
    pub fn maximum(&self) -> Duration {
        self.maximum
    }

    /// Returns the length of a key period for this retention, which is a day or a week.
    pub fn period(&self) -> Duration {
        if self.maximum <= DAILY_RETENTION {
            DAY
        } else {
            WEEK
        }
    }
}

/// The reason that key periods cannot be planned, or that an approver refuses to sign them.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ScheduleError {
    /// There are no periods, or more than a certificate may have.
    #[error("invalid number of key periods: {0} (a certificate has 1 to {CERTIFICATE_PERIODS})")]
    Count(usize),
    /// A period is longer than its retention allows.
    #[error("period {period} is longer than {} days", allowed.as_secs() / 86_400)]
    TooLong {
        /// The period's index.
        period: usize,
        /// The longest length allowed.
        allowed: Duration,
    },
    /// A period is too short. Signing it would stop all sealing when it ends, because an edge never
    /// returns to a period that began earlier than one that it has used.
    #[error("period {period} is shorter than {} days", expected.as_secs() / 86_400)]
    TooShort {
        /// The period's index.
        period: usize,
        /// The length that is required.
        expected: Duration,
    },
    /// A key period begins too far in the future. Vaults keep only a limited number of key
    /// certificates, and this one would take up a place without being usable.
    #[error("a period begins more than {} days from now", AHEAD.as_secs() / 86_400)]
    FarAhead,
    /// A period's keys would be destroyed while its records may still be kept.
    #[error("the keys of period {period} are destroyed before the retention ends")]
    ErasedEarly {
        /// The period's index.
        period: usize,
    },
    /// A period's keys would outlive the maximum retention, or the approver's own limit if the
    /// policy states no retention.
    #[error("the keys of period {period} would be kept too long after its end")]
    OutlivesRetention {
        /// The period's index.
        period: usize,
    },
}

/// Plans `count` consecutive key periods, starting at `from`.
///
/// # Errors
/// Returns [`ScheduleError::Count`] if a certificate cannot have that many periods.
pub fn periods(
    retention: &Retention,
    from: Timestamp,
    count: usize,
) -> Result<Vec<Period>, ScheduleError> {
    if !(1..=CERTIFICATE_PERIODS).contains(&count) {
        return Err(ScheduleError::Count(count));
    }
    let length = retention.period();
    let starts = std::iter::successors(Some(from), |start| Some(start.plus(length)));
    let period = |not_before: Timestamp| {
        let not_after = not_before.plus(length);
        Period {
            not_before,
            not_after,
            erase_by: not_after.plus(retention.maximum),
        }
    };
    Ok(starts.take(count).map(period).collect())
}

/// Checks that each period has the right length, and that its keys are destroyed exactly the
/// maximum retention after its end. Every approver checks this before it signs a certificate. The
/// minimum retention is never longer, so it is met too. A lasting period is accepted only if it is
/// the certificate's only period, and the policy keeps numbers in use.
///
/// # Errors
/// [`ScheduleError`] names the first period that is wrong.
pub fn check_retention(body: &CertificateBody, retention: &Retention) -> Result<(), ScheduleError> {
    if body.is_lasting() {
        let is_allowed = retention.has_lasting_periods
            && matches!(&body.periods[..], [only] if *only == Period::lasting(only.not_before));
        return is_allowed
            .then_some(())
            .ok_or(ScheduleError::OutlivesRetention { period: 0 });
    }
    let maximum = retention.maximum;
    let length = retention.period();
    check_periods(body, length..=length, &(maximum..=maximum))
}

/// Checks that a certificate's periods begin soon enough to be signed. The number of live
/// certificates is limited, so certificates for the distant future could block all others.
///
/// # Errors
/// Returns [`ScheduleError::FarAhead`] if a period begins too late.
pub fn check_begin(body: &CertificateBody, now: Timestamp) -> Result<(), ScheduleError> {
    let is_far_ahead = body
        .periods
        .iter()
        .any(|period| period.not_before > now.plus(AHEAD));
    if is_far_ahead {
        Err(ScheduleError::FarAhead)
    } else {
        Ok(())
    }
}

/// Checks a certificate for a jurisdiction whose policy states no retention. Each period must last
/// from a day to a week, and its keys must be kept afterwards for a time in the range `kept`.
///
/// # Errors
/// [`ScheduleError`] names the first period that is wrong.
pub fn check_lasting(
    body: &CertificateBody,
    kept: &RangeInclusive<Duration>,
) -> Result<(), ScheduleError> {
    check_periods(body, DAY..=WEEK, kept)
}

fn check_periods(
    body: &CertificateBody,
    lengths: RangeInclusive<Duration>,
    retention: &RangeInclusive<Duration>,
) -> Result<(), ScheduleError> {
    let (expected, allowed) = lengths.into_inner();
    if body.periods.is_empty() {
        return Err(ScheduleError::Count(0));
    }

    for (index, period) in body.periods.iter().enumerate() {
        let length = period.not_after.since(period.not_before);
        if length > allowed {
            return Err(ScheduleError::TooLong {
                period: index,
                allowed,
            });
        }

        if length < expected {
            return Err(ScheduleError::TooShort {
                period: index,
                expected,
            });
        }

        if period.erase_by > period.not_after.plus(*retention.end()) {
            return Err(ScheduleError::OutlivesRetention { period: index });
        }
        if period.erase_by < period.not_after.plus(*retention.start()) {
            return Err(ScheduleError::ErasedEarly { period: index });
        }
    }

    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn days(days: u64) -> Duration {
        DAY * u32::try_from(days).expect("few days")
    }

    #[test]
    fn a_period_is_a_day_up_to_three_months_and_a_week_beyond() {
        let length = |maximum| Retention::new(DAY, days(maximum)).map(|r| r.period());
        assert_eq!(length(30), Ok(DAY));
        assert_eq!(length(92), Ok(DAY));
        assert_eq!(length(93), Ok(WEEK));
        assert_eq!(length(365), Ok(WEEK));
        assert_eq!(length(0), Err(RetentionError::Maximum));
        assert_eq!(length(4000), Err(RetentionError::Maximum));
        assert_eq!(
            Retention::new(days(31), days(30)),
            Err(RetentionError::MinimumOverMaximum)
        );
    }

    #[test]
    fn planned_periods_follow_each_other() {
        let retention = Retention::new(days(7), days(30)).expect("a retention");
        let start = Timestamp::from_seconds(1_795_478_400);
        let planned = periods(&retention, start, 31).expect("a month of days");
        assert_eq!(planned.len(), 31);
        assert!(
            planned
                .array_windows()
                .all(|[earlier, later]| earlier.not_after == later.not_before)
        );

        for period in &planned {
            assert_eq!(period.erase_by.since(period.not_before), days(31));
        }

        assert_eq!(periods(&retention, start, 0), Err(ScheduleError::Count(0)));
        assert_eq!(
            periods(&retention, start, 41),
            Err(ScheduleError::Count(41))
        );
    }
}

//! What reviewers are told about a [retraction](crate::retraction): how much it covers, whether a
//! hold or a request protects any of that, and how recent it is.
//!
//! These facts are a vault's word. They inform people, and no approver's check depends on them.

use std::fmt;

use bailiwick_types::Timestamp;
use serde::{Deserialize, Serialize};

use crate::hold::{HoldAction, HoldStatement};
use crate::retraction::{
    RETRACTION_DELAY, RetractedCount, Retraction, RetractionAction, RetractionPhase,
    RetractionState,
};

/// The vaults' reply to a question about one retraction.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RetractionReview {
    /// How much the retraction covers, unless the caller has to use [`RetractionState::count`].
    pub size: Option<RetractionSize>,
    /// What protects its records now. Only the jurisdiction's reviewers are told.
    pub protection: Option<Protection>,
}

/// How many records and endings a retraction covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RetractionSize {
    /// The number of records.
    pub records: Amount,
    /// The number of stored reports that a phone number has ended.
    pub endings: Amount,
}

impl RetractionSize {
    /// Creates a size.
    pub fn new(records: Amount, endings: Amount) -> Self {
        Self { records, endings }
    }

    /// Adds the size in another partition.
    #[must_use]
    pub fn plus(self, other: Self) -> Self {
        Self::new(
            self.records.plus(other.records),
            self.endings.plus(other.endings),
        )
    }
}

impl From<RetractedCount> for RetractionSize {
    /// A count that has stopped early says nothing about the size.
    fn from(count: RetractedCount) -> Self {
        let records = if count.has_more {
            Amount::Unknown
        } else {
            Amount::Exactly(count.records)
        };
        Self::new(records, Amount::Unknown)
    }
}

/// A number that a vault may have been unable to count. It is never only a lower limit, because
/// reviewers would take a large retraction for a small one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Amount {
    /// The exact number.
    Exactly(u64),
    /// An upper limit.
    AtMost(u64),
    /// Not even an upper limit is known.
    Unknown,
}

impl Amount {
    /// Returns the exact number or its upper limit.
    pub fn limit(self) -> Option<u64> {
        match self {
            Self::Exactly(number) | Self::AtMost(number) => Some(number),
            Self::Unknown => None,
        }
    }

    /// Returns the sum, which is exact only if both amounts are.
    #[must_use]
    pub fn plus(self, other: Self) -> Self {
        let Some((first, second)) = self.limit().zip(other.limit()) else {
            return Self::Unknown;
        };
        match (self, other) {
            (Self::Exactly(_), Self::Exactly(_)) => Self::Exactly(first.saturating_add(second)),
            _ => Self::AtMost(first.saturating_add(second)),
        }
    }
}

impl fmt::Display for Amount {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Exactly(number) => write!(formatter, "{number}"),
            Self::AtMost(number) => write!(formatter, "at most {number}"),
            Self::Unknown => formatter.write_str("not known"),
        }
    }
}

impl From<Amount> for RetractedCount {
    /// The count has no mark for an upper limit, so its readers may take one for the exact number.
    fn from(records: Amount) -> Self {
        Self {
            records: records.limit().unwrap_or_default(),
            has_more: records == Amount::Unknown,
        }
    }
}

/// Whether a hold or an open request covers any of a retraction's records or endings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Protection {
    /// Whether a hold does that is active or waits for agreement.
    pub by_hold: bool,
    /// Whether an open request does.
    pub by_request: bool,
    /// Whether some holds or requests could not be checked.
    pub is_incomplete: bool,
}

impl Protection {
    /// The result of a check that could not be made.
    pub const UNCHECKED: Self = Self {
        by_hold: false,
        by_request: false,
        is_incomplete: true,
    };

    /// Adds the result of another partition.
    #[must_use]
    pub fn plus(self, other: Self) -> Self {
        Self {
            by_hold: self.by_hold || other.by_hold,
            by_request: self.by_request || other.by_request,
            is_incomplete: self.is_incomplete || other.is_incomplete,
        }
    }
}

impl Retraction {
    /// Returns the statement that a reviewer signs in order to be told the [`Protection`]. It is
    /// none of the [`RetractionAction`]s, so it decides nothing.
    pub fn enquiry(&self) -> HoldStatement {
        HoldStatement {
            action: HoldAction::Extend,
            ..self.statement(RetractionAction::Agree)
        }
    }
}

impl RetractionState {
    /// Returns whether the retraction waits for its reviewers at `now`, or is in its first seven
    /// days of effect.
    pub fn is_recent(&self, now: Timestamp) -> bool {
        match self.phase_at(now) {
            RetractionPhase::Waiting => true,
            phase => phase.hides_records() && !self.may_delete_at(now),
        }
    }

    /// Returns whether the retraction was undone when some of its records may have been deleted.
    pub fn was_undone_late(&self) -> bool {
        self.undone_at.is_some_and(|at| self.may_delete_at(at))
    }

    fn may_delete_at(&self, at: Timestamp) -> bool {
        self.effective_at
            .is_some_and(|since| since.plus(RETRACTION_DELAY) <= at)
    }
}

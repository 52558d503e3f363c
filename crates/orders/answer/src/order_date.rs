//! The date that an order bears. It can differ from the date of the same instant in UTC.

use bailiwick_types::Timestamp;
use serde::{Deserialize, Serialize};

/// An order's date on its authority's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderDate {
    /// A time whose digits in UTC are those of that clock. It must not be compared with an instant.
    pub local: Timestamp,
    /// Whether the order states a time of day. Otherwise it may have been issued at any time that
    /// day.
    pub has_time: bool,
}

//! Turns "to date" and "everything on record" into an ordinary period.
//!
//! Both end with the minute of the order's issue. If the order has only a date, they end with that
//! day, or with the minute of the first entry if that is earlier.

use std::time::Duration;

use bailiwick_order_files::Draft;
use bailiwick_policy::vocabulary::{DataCategory, Extent};
use bailiwick_types::Timestamp;

use super::lists::{Lists, asks_for_numbers_only, imply};
use super::until::{PERIOD_END, PERIOD_START};

/// The field of an order that says how the original describes the period.
pub(super) const EXTENT: &str = "scope.extent";

const MINUTE: Duration = Duration::from_mins(1);

/// When an order was issued.
#[derive(Clone, Copy)]
pub(super) struct Issue {
    pub(super) at: Timestamp,
    /// The first instant after that day, in the order's time zone.
    pub(super) day_end: Timestamp,
    pub(super) has_only_date: bool,
}

/// The period that follows from an order's extent.
pub(super) struct ImpliedPeriod {
    pub(super) fields: Draft,
    /// Whether the order's first entry ends the period.
    pub(super) ends_at_entry: bool,
}

/// Returns the period of an order that is first entered at `entry`. Returns `None` if the period
/// stays as it is.
pub(super) fn period(
    order: &Draft,
    lists: &Lists,
    issue: Issue,
    entry: Timestamp,
) -> Option<ImpliedPeriod> {
    let after = |instant: Timestamp| instant.minute().start().plus(MINUTE);
    let mut period = Draft::default();
    let latest = match order.extent() {
        Extent::ToDate | Extent::All if issue.has_only_date => issue.day_end,
        Extent::ToDate | Extent::All => after(issue.at),
        // An order "until today" also means "to date", as long as that day lasts.
        Extent::Stated => {
            let end = Timestamp::parse_rfc3339(order.value(PERIOD_END)?).ok()?;
            if end != issue.day_end || end <= after(entry) || entry < issue.at {
                return None;
            }
            imply(&mut period, EXTENT, Extent::ToDate);
            end
        }
        Extent::Other => return None,
    };

    let end = latest.min(after(entry));
    imply(&mut period, PERIOD_END, end);
    if order.extent() == Extent::All {
        let start = end.minus(MINUTE * longest_minutes(order, lists)?);
        imply(&mut period, PERIOD_START, start);
    }

    Some(ImpliedPeriod {
        fields: period,
        ends_at_entry: end < latest,
    })
}

/// Returns the longest period that the issuing state's policy allows for the order's records.
fn longest_minutes(order: &Draft, lists: &Lists) -> Option<u32> {
    let category = if asks_for_numbers_only(order) {
        DataCategory::Subscriber
    } else {
        DataCategory::Traffic
    };
    let limit = lists.policy.as_ref()?.limits().max_window_minutes;
    let terms = lists
        .instrument(order.value("instrument"))
        .and_then(|instrument| instrument.terms(category));
    Some(terms.map_or(limit, |terms| terms.max_window_minutes.min(limit)))
}

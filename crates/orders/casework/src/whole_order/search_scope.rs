//! Compares what a search looked for with what its order asks about each number and address.
//!
//! If an order's period is too long for a search, an address is looked for around the times that
//! the order gives. If nobody fits there, the letter says that the rest was not searched.

use std::collections::BTreeMap;

use bailiwick_answer::cover::{AddressUse, Period};
use bailiwick_answer::order::{Matches, SearchScope, Target};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_policy::connection::{CLOCK_MARGIN_SECONDS, Connection};
use bailiwick_policy::order::OrderScope;
use bailiwick_types::{Minute, Timestamp};

use super::OrderRequest;
use crate::correspondence::OrderSaid;
use crate::correspondence::coverage::{Coverage, pseudonyms};

/// Returns the scope of `search` by the position of each target, where the letter needs it. A
/// recipient of an earlier release refuses an outline that has one.
pub(super) fn by_target(
    search: &OrderRequest<'_>,
    order: &OrderSaid,
    targets: &[Target],
    matches: &BTreeMap<usize, Matches>,
) -> BTreeMap<usize, SearchScope> {
    let is_narrowed = Coverage::within_order(&search.view, order, None).is_narrowed;
    let describe = |(position, target): (usize, &Target)| {
        target.kind?;
        let subjects = pseudonyms(search.key, &target.name);
        let line = search
            .view
            .request
            .scope
            .iter()
            .find(|line| subjects.contains(&line.subject))?;
        let scope = target_scope(line, order.scope.as_ref()?, target);

        // The package about an account that the search has singled out has the order's times.
        let has_package = matches
            .get(&position)
            .is_some_and(|found| found.names_somebody());
        let lacks_times = !has_package && !scope.uses.is_empty();
        (is_narrowed || lacks_times).then_some((position, scope))
    };

    targets.iter().enumerate().filter_map(describe).collect()
}

fn target_scope(line: &ScopeLine, order: &OrderScope, target: &Target) -> SearchScope {
    let (from, to) = order.minutes();
    let Ok(address) = target.name.parse() else {
        // A number can have been confirmed at any time before the period.
        return SearchScope {
            is_complete: line.from == Minute(0) && line.to >= to,
            ..SearchScope::default()
        };
    };

    let (from, to) = order.address_minutes(address).unwrap_or((from, to));
    let has_period = line.from <= from && line.to >= to;
    let is_searched = |used: &Connection| {
        let Some(at) = used.at else {
            return false;
        };

        let last = at.seconds() + if used.is_whole_minute { 59 } else { 0 };
        let minute = |seconds| Timestamp::from_seconds(seconds).minute();
        let earliest = minute(at.seconds().saturating_sub(CLOCK_MARGIN_SECONDS));
        let latest = minute(last + CLOCK_MARGIN_SECONDS);
        (line.from..line.to).contains(&at.minute())
            && line.from <= earliest.max(from)
            && (line.to > latest || line.to >= to)
    };

    let uses = order.uses(address);
    SearchScope {
        uses: uses
            .iter()
            .filter(|used| used.at.is_some())
            .map(|used| AddressUse {
                port: used.port,
                at: used.at,
                is_whole_minute: used.is_whole_minute,
            })
            .collect(),
        period: (order.is_current || !has_period).then(|| Period {
            from: line.from.start(),
            to: line.to.start(),
        }),
        is_complete: has_period || uses.iter().all(is_searched),
    }
}

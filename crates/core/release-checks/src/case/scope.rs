//! Checks that a request stays within its order's subjects, kinds of record, period and purpose.

use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_policy::Order;
use bailiwick_policy::kept_minutes::KeptMinutes;
use bailiwick_policy::order::CURRENT_NUMBER_SLACK;
use bailiwick_types::{Category, Minute, SubjectPseudonym};

use super::{CaseRefusal, CaseSources};
use crate::facts::LeafPlace;
use crate::subjects::SubjectsConfirmed;

/// Checks that a request that was logged at `place` asks for no more than its order. It may ask for
/// less.
///
/// A search asks for no records, so its kinds are not compared: they are those of the numbers and
/// addresses in the order. The request that follows it may open the logins that matched, whatever
/// kinds the order asks for. The search for an address, and the logins that it matched, must lie
/// around a time that the order gives.
pub(super) fn check_scope(
    order: &Order,
    request: &DisclosureRequest,
    subjects: &SubjectsConfirmed,
    place: LeafPlace,
    sources: &CaseSources<'_>,
) -> Result<(), CaseRefusal> {
    let allowed = allowed_window(order, request, subjects, place, sources);
    let order_scope = &order.scope;
    let accounts = &subjects.document().accounts;
    let is_search = request.purpose == Purpose::Search;
    let mut lines = request.scope.iter();

    let kinds = |categories: &[Category]| {
        categories
            .iter()
            .all(|kind| order_scope.kinds.contains(kind))
    };

    // A search for a phone number covers all stored records, whatever the order's window. The
    // windows of a last address have their own check.
    let is_bounded = |line: &ScopeLine| match line.categories[..] {
        [Category::Phone] => !is_search,
        [Category::Ip] => !request.asks_for_last_address(),
        _ => true,
    };

    let is_outside = |line: &ScopeLine| {
        let covers = |(from, to): (Minute, Minute)| from <= line.from && line.to <= to;
        if is_search {
            let address = subjects.address_of(line);
            return !address
                .and_then(|address| order_scope.address_minutes(address))
                .is_some_and(covers);
        }

        if !subjects.is_matched_logins(line) {
            return !covers(allowed(line.subject));
        }

        !order_scope.covers_logins(line.from, line.to)
    };

    let field = if !accounts
        .iter()
        .all(|account| order_scope.subjects.contains(account))
    {
        "scope.subjects"
    } else if !is_search
        && lines
            .clone()
            .any(|line| !kinds(&line.categories) && !subjects.is_matched_logins(line))
    {
        "scope.kinds"
    } else if lines.any(|line| is_bounded(line) && is_outside(line)) {
        "scope.window"
    } else if request.purpose == Purpose::History && order_scope.purpose != Purpose::History {
        "scope.purpose"
    } else {
        return Ok(());
    };

    Err(CaseRefusal::Beyond(field))
}

/// Returns the order's period for each subject of the request that was logged at `place`, rounded
/// outward to whole minutes. The end is exclusive.
///
/// An order without a period asks for the current phone number, so the window lies around the
/// request's log time. An earlier one would also select numbers that have been replaced. If such an
/// order is entered again beside an open or answered request, the window is that request's minute.
///
/// # Security
/// That minute is unknown while an earlier request is unread. Rule R15 then fails for any
/// window that begins before the present.
fn allowed_window(
    order: &Order,
    request: &DisclosureRequest,
    subjects: &SubjectsConfirmed,
    place: LeafPlace,
    sources: &CaseSources<'_>,
) -> impl Fn(SubjectPseudonym) -> (Minute, Minute) {
    let scope = &order.scope;
    let kept = kept_minutes(order, request, subjects, place, sources);
    let (earliest, _) = scope.window_at(place.logged_at.minus(CURRENT_NUMBER_SLACK));
    let (_, latest) = scope.window_at(place.logged_at.plus(CURRENT_NUMBER_SLACK));

    move |subject| {
        let Some(kept) = &kept else {
            return scope.minutes();
        };
        let Some((first, minute)) = kept.earliest().zip(kept.for_subject(subject)) else {
            return Minute::around(earliest, latest);
        };

        // A person who got the order's number after the kept minute had another number in that
        // minute, and the order does not mean that one.
        if subjects.has_holder_after(first) || kept.is_contested() {
            return (first, first);
        }
        (minute, Minute(minute.0.saturating_add(1)))
    }
}

/// Returns the minutes to which earlier entries bind the request, or `None` while one may be unread.
fn kept_minutes(
    order: &Order,
    request: &DisclosureRequest,
    subjects: &SubjectsConfirmed,
    place: LeafPlace,
    sources: &CaseSources<'_>,
) -> Option<KeptMinutes> {
    let ordered = &order.scope;
    if !ordered.is_current || request.purpose == Purpose::Search {
        return Some(KeptMinutes::default());
    }

    let entries = sources
        .earlier
        .case_entries(sources.follower, place, request)?;
    let mut kept = KeptMinutes::find(ordered, &request.scope, subjects.identifiers(), &entries);
    let is_for_number = |line: &&ScopeLine| line.categories == [Category::Phone];
    if !ordered.asks_for_present(&request.scope, place.logged_at)
        && let Some(line) = request.scope.iter().find(is_for_number)
    {
        kept.allow_copy(line.from);
    }
    Some(kept)
}

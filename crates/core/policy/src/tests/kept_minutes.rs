//! Tests which earlier entries bind an order without a period, and how.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::{Category, Minute, SubjectPseudonym};

use super::world::{NOON, World};
use crate::case::{EarlierFact, Ending};
use crate::kept_minutes::Progress::{Denied, Open, Released, Stopped};
use crate::kept_minutes::{CaseEntry, KeptMinutes, Progress};
use crate::{RuleId, Stage};

const ACCOUNT: SubjectPseudonym = SubjectPseudonym([1; 16]);
const NUMBER: SubjectPseudonym = SubjectPseudonym([2; 16]);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// A request of the same order about the account.
    Own,
    /// A request of another order about the account.
    Other,
    /// The order's search for the number.
    Search,
    /// A search of the order that has the account's pseudonym.
    SearchForAccount,
}

/// An entry: its kind, the hours after noon of its log time and of its minute, its progress, and
/// whether a retraction has followed.
#[derive(Clone, Copy, Debug)]
struct EntryRow(Kind, u32, u32, Progress, bool);

fn minute(hours: u32) -> Minute {
    NOON.plus(Duration::from_hours(hours.into())).minute()
}

fn line(subject: SubjectPseudonym, hours: u32) -> [ScopeLine; 1] {
    [ScopeLine {
        subject,
        categories: vec![Category::Phone],
        from: minute(hours),
        to: Minute(minute(hours).0 + 1),
    }]
}

fn find(log: &[EntryRow]) -> KeptMinutes {
    let mut ordered = World::new().case.order.scope;
    (ordered.is_current, ordered.from, ordered.to) = (true, NOON, minute(24).start());

    let scopes: Vec<_> = log
        .iter()
        .map(|EntryRow(kind, _, asked, ..)| match kind {
            Kind::Search => line(NUMBER, *asked),
            _ => line(ACCOUNT, *asked),
        })
        .collect();
    let entries: Vec<CaseEntry<'_>> = log
        .iter()
        .zip(&scopes)
        .map(
            |(&EntryRow(kind, at, _, progress, is_outdated), scope)| CaseEntry {
                scope,
                logged_at: minute(at).start(),
                is_search: matches!(kind, Kind::Search | Kind::SearchForAccount),
                is_same_order: kind != Kind::Other,
                progress,
                is_outdated,
            },
        )
        .collect();
    KeptMinutes::find(
        &ordered,
        &line(ACCOUNT, 9),
        &BTreeSet::from([NUMBER]),
        &entries,
    )
}

#[test]
fn the_strongest_entry_gives_the_minute() {
    use Kind::{Other, Own, Search, SearchForAccount};

    #[rustfmt::skip]
    let rows: [(&[EntryRow], Option<u32>, bool); 12] = [
        (&[EntryRow(Own, 1, 1, Stopped, false)], None, false),
        (&[EntryRow(Own, 1, 1, Denied, false), EntryRow(Own, 2, 2, Released, false)], Some(2), false),
        (&[EntryRow(Own, 1, 1, Open, false), EntryRow(Own, 2, 2, Open, false)], Some(1), true),
        (&[EntryRow(Other, 1, 1, Released, false)], None, false),
        (&[EntryRow(Other, 1, 1, Released, true), EntryRow(Own, 2, 2, Open, true)], Some(2), false),
        (&[EntryRow(Other, 1, 1, Released, true), EntryRow(Own, 2, 2, Open, false)], Some(1), true),
        // Another order's minute counts only after a retraction.
        (&[EntryRow(Other, 1, 1, Stopped, false), EntryRow(Own, 2, 1, Open, false)], None, false),
        (&[EntryRow(Search, 1, 0, Released, true)], Some(1), false),
        (&[EntryRow(Search, 1, 0, Released, false)], None, false),
        (&[EntryRow(Search, 1, 0, Stopped, true)], None, false),
        // A search allows no minute by its lines, and binds no account.
        (&[EntryRow(Search, 1, 1, Open, false), EntryRow(Own, 2, 1, Open, false)], None, false),
        (&[EntryRow(SearchForAccount, 1, 1, Released, true)], None, false),
    ];

    for (log, hours, is_contested) in rows {
        let kept = find(log);
        assert_eq!(kept.for_subject(ACCOUNT), hours.map(minute), "{log:?}");
        assert_eq!(kept.is_contested(), is_contested, "{log:?}");
    }
}

#[test]
fn only_an_unbound_request_may_copy_an_allowed_minute() {
    for (progress, copied, expected) in [
        (Stopped, 1, Some(1)),
        (Stopped, 2, None),
        (Open, 2, Some(1)),
    ] {
        let mut kept = find(&[EntryRow(Kind::Own, 1, 1, progress, false)]);
        kept.allow_copy(minute(copied));
        assert_eq!(
            kept.earliest(),
            expected.map(minute),
            "{progress:?} {copied}"
        );
    }
}

#[test]
fn an_objection_to_the_last_address_leaves_a_shorter_period_to_the_panel() {
    let mut world = World::new();
    world.stage = Stage::Intake;
    let mut scope = world.request.scope.clone();
    scope[0].from.0 -= 1;
    world.case.earlier = Some(vec![EarlierFact {
        authority: world.request.authority.clone(),
        reference: world.request.reference.clone(),
        scope,
        documents: world.request.documents,
        answered: false,
        is_for_last_address: true,
        may_be_repeated: false,
        ending: Some(Ending::Objection),
    }]);
    world.needs_human(RuleId::R20, "has ended");
}

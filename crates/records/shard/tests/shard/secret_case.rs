//! Tests the view of a person who is the subject of two cases. One case is public because its gag
//! has ended, and the other must stay secret. The person has all published data and every leaf of
//! the public case, and none of it may reveal the secret case (docs/explanation/threat-model.md).

use std::collections::BTreeSet;

use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_envelope::report::{Counted, ReportTuple};
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::tally::{CaseEvent as Event, Tally, UserTag};
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_envelope::total::QuarterTotal;
use bailiwick_report::Openings;
use bailiwick_report::openings::ReportHalf;
use bailiwick_types::Quarter;

use crate::orders::{stocked, ticket};
use crate::tally::{answered, counting, entered, leaves};
use crate::totals::{next_quarter, stock};
use crate::world::*;

/// The subject whose view is tested.
const PERSON: u8 = 1;
/// An unrelated subject with a different number of records.
const STRANGER: u8 = 5;

/// The data that is available to the person.
struct VisibleData {
    /// The published leaves by index, with `None` for those whose content is withheld.
    public: Vec<(u64, Option<ReportTuple>)>,
    /// The leaves of the person's public case, as `log open` shows them once notice is settled.
    own: Vec<(u64, OpenedLeaf)>,
    /// The number of the person's own records, which they can learn by asking for their data.
    records: u64,
}

/// Runs a quarter with two cases, and returns the person's view of it. The secret case is about the
/// subject `secret`, and takes place while the person's own case is open.
fn known(is_adopted: bool, secret: u8) -> VisibleData {
    let mut world = stocked();
    stock(&mut world, STRANGER, 7);
    if is_adopted {
        world.adopt();
    }

    let mut world = counting(world);
    let quarter = Quarter::of(world.now);
    let own = entered(&mut world, "own");
    world.wait(600);

    let other = world.enter(secret, Some(ticket(TicketPriority::Routine)), |request| {
        request.reference = "secret".to_owned();
    });
    world.wait(600);
    answered(&mut world, other);
    world.wait(600);
    answered(&mut world, own);
    world.stated(own, "intake-2", Stated::NoticeSettled);
    next_quarter(&mut world);

    let log = leaves(&world);
    let whose = (jurisdiction(), quarter);
    let mut openings = Openings::of_log(whose, ("bailiwick.example/FR", ""), &log).unwrap();
    let whole = openings.counts().unwrap();
    openings.withhold(&BTreeSet::new());

    let counts = openings.counts().unwrap();
    assert_eq!((counts.closed, counts.withheld), (true, 0));
    assert_eq!(
        counts.classes, whole.classes,
        "what is closed counts nothing"
    );

    let tuple = |report| match report {
        ReportHalf::Opened(_, tuple) => Some(tuple),
        ReportHalf::Withheld(_) => None,
    };
    let public = openings.leaves.into_iter();
    let about = |leaf: &(u64, OpenedLeaf)| leaf.1.content.request() == Some(own);

    VisibleData {
        public: public.map(|half| (half.leaf, tuple(half.report))).collect(),
        own: (0..).zip(log).filter(about).collect(),
        records: u64::from(world.view(own).selection.count),
    }
}

/// Returns those links from the threat model that connect the person's own case to another case.
fn links(known: &VisibleData) -> BTreeSet<&'static str> {
    let opened = || {
        known
            .public
            .iter()
            .filter_map(|(at, of)| Some((*at, &of.as_ref()?.counted)))
    };
    let tallies = || {
        opened().filter_map(|(_, counted)| match counted {
            Counted::Tally(tally) => Some(&**tally),
            _ => None,
        })
    };

    let first = known.own[0].0;
    let last = known.own[known.own.len() - 1].0;
    let is_own = |tally: &&Tally| tally.case == first;
    let own_tags: BTreeSet<_> = tallies()
        .filter(is_own)
        .flat_map(|own| &own.users)
        .collect();

    let mut links = BTreeSet::new();
    for tally in tallies() {
        if is_own(&tally) {
            links.insert("the index of a case");
            continue;
        }
        if tally.users.iter().any(|tag| own_tags.contains(tag)) {
            links.insert("equal tags");
        }
        if u64::from(tally.records) == known.records {
            links.insert("numbers of records");
        }
    }

    let mut different: BTreeSet<&UserTag> = BTreeSet::new();
    let mut disclosures = 0;
    let mut said = None;
    for (at, counted) in opened() {
        // The person knows the time of each of their own leaves, and can therefore date any leaf
        // between them.
        let is_within = (first..last).contains(&at);
        match counted {
            Counted::Tally(tally) => {
                if is_within && tally.case != first {
                    links.insert("times");
                }
                disclosures += u64::from(tally.events.contains(Event::Disclosed));
                different.extend(&tally.users);
                said = Some(different.len() as u64);
            }
            Counted::Step(_) if is_within => {
                links.insert("times");
            }
            Counted::Total(total) => match &**total {
                QuarterTotal::Steps { step, times } if step.events.contains(Event::Disclosed) => {
                    disclosures += u64::from(*times);
                }
                // Subtracting the person's own records leaves the number in the other case.
                QuarterTotal::Class {
                    disclosed: Some(of),
                    ..
                } if of.records == 2 * known.records => {
                    links.insert("numbers of records");
                }
                QuarterTotal::Country { users, .. } => said = Some(u64::from(*users)),
                _ => {}
            },
            _ => {}
        }
    }

    assert_eq!(disclosures, 2, "the numbers are published");

    // If there are two cases but only one user, both cases must be about the person.
    if said.is_some_and(|users| users < disclosures) {
        links.insert("numbers of users");
    }

    links
}

#[test]
fn no_link_leads_from_an_opened_case_to_a_secret_one() {
    let tagged = links(&known(false, PERSON));
    let expected = [
        "equal tags",
        "numbers of records",
        "numbers of users",
        "the index of a case",
        "times",
    ];
    assert_eq!(tagged, expected.into(), "so it was without AnonymousTotals");
    assert_eq!(links(&known(true, PERSON)), BTreeSet::new());
}

/// This also rules out unforeseen links: the published data is the same regardless of the secret
/// case's subject. So are the indices and times of the person's own leaves, which show how many
/// other leaves came in between.
#[test]
fn what_is_published_does_not_depend_on_whom_a_case_is_about() {
    let seen = |is_adopted, secret| {
        let VisibleData { public, own, .. } = known(is_adopted, secret);
        let places: Vec<_> = own.iter().map(|(at, leaf)| (*at, leaf.logged_at)).collect();
        (public, places)
    };
    assert_eq!(seen(true, PERSON), seen(true, STRANGER));
    assert_ne!(seen(false, PERSON), seen(false, STRANGER));
}

//! Tests the report with `AnonymousTotals`, where a quarter ends with its totals and its public
//! leaves reveal neither cases nor users.

use std::time::Duration;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::assessment::AssessedDisposition as Says;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::step::CaseStep;
use bailiwick_envelope::tally::{CaseEvent as Event, OpenCases};
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_envelope::total::{CROWD, Disclosed, QuarterTotal};
use bailiwick_report::{Openings, check_totals};
use bailiwick_shard::{CommandBody, Outcome, query};
use bailiwick_types::{Minute, Quarter, Role};

use crate::orders::{stocked, ticket};
use crate::tally::{answered, counting, entered, leaves, tallies};
use crate::world::*;

fn steps(world: &World) -> Vec<CaseStep> {
    let step = |leaf: OpenedLeaf| match leaf.content {
        LeafContent::CaseStep(step) => Some(*step),
        _ => None,
    };
    leaves(world).into_iter().filter_map(step).collect()
}

/// Starts the next quarter, and returns the totals of the one that ended.
pub fn next_quarter(world: &mut World) -> Vec<QuarterTotal> {
    let known = query::log_size(&world.store).unwrap() as usize;
    world.now = Quarter::of(world.now).end().plus(Duration::from_secs(1));
    let closed = world.by("vault-1", CommandBody::OpenReportPeriod);
    assert_eq!(closed, Outcome::Accepted);
    // Skip the steps of cases that have lapsed in the meantime.
    let mut all = leaves(world).split_off(known);
    all.retain(|leaf| !matches!(leaf.content, LeafContent::CaseStep(_)));
    let total = |leaf: &OpenedLeaf| match &leaf.content {
        LeafContent::QuarterTotal(total) => Some(QuarterTotal::clone(total)),
        _ => None,
    };
    let totals: Vec<QuarterTotal> = all.iter().map_while(total).collect();
    let next = &all[totals.len()].content;
    assert_eq!(*next, LeafContent::ReportPeriod(Quarter::of(world.now)));
    totals
}

fn adopted(mut world: World) -> World {
    world.adopt();
    counting(world)
}

/// Stores this many new records of a subject.
pub fn stock(world: &mut World, subject: u8, records: usize) {
    let mut session = world.open("edge-1", 100 + subject);
    let records = world.records_of(subject, records);
    world.append(&mut session, records);
}

/// Takes a case about a subject from its entry to its disclosure.
fn disclosed(world: &mut World, subject: u8, reference: &str) {
    let id = world.enter(subject, Some(ticket(TicketPriority::Routine)), |request| {
        request.reference = reference.to_owned();
    });
    answered(world, id);
}

#[test]
fn a_quarter_ends_with_its_totals_and_forgets_them() {
    let mut world = adopted(stocked());
    entered(&mut world, "open");
    for reference in ["one", "other"] {
        disclosed(&mut world, 1, reference);
    }

    assert!(tallies(&world).is_empty());
    let last = steps(&world).pop().unwrap();
    assert_eq!((last.users, last.records), (1, 4), "auditors see them");

    let totals = next_quarter(&mut world);
    let (begin, totals) = totals.split_first().unwrap();
    let leaves = totals.len() as u32;
    assert_eq!(*begin, QuarterTotal::Begin { leaves });

    let received = totals.iter().find_map(|total| match total {
        QuarterTotal::Steps { step, times } if step.events.contains(Event::Received) => {
            Some(*times)
        }
        _ => None,
    });
    assert_eq!(received, Some(3));

    let class = last.counted.class;

    // The open case has lapsed before the quarter's end.
    let open = OpenCases {
        pending: 0,
        untold: 2,
        preserved: 0,
    };
    let row = QuarterTotal::Class {
        class: class.clone(),
        open,
        disclosed: None,
    };

    // With so few cases, the one user of both is reported as two.
    let forum = class.forum;
    let country = QuarterTotal::Country { forum, users: 2 };
    assert_eq!(totals[totals.len() - 2..], [row.clone(), country]);

    // Only the counts of open cases carry over to the next quarter.
    let next = next_quarter(&mut world);
    assert_eq!(next, [QuarterTotal::Begin { leaves: 1 }, row]);
}

#[test]
fn exact_totals_are_published_for_ten_users() {
    let mut world = adopted(stocked());
    for subject in 2..=CROWD as u8 {
        stock(&mut world, subject, 2);
        disclosed(&mut world, subject, &format!("case-{subject}"));
    }

    // Nine users would be too few to publish exact numbers. The tenth reaches the minimum, and has
    // two cases.
    for reference in ["once", "twice"] {
        disclosed(&mut world, 1, reference);
    }

    let totals = next_quarter(&mut world);
    let said = totals.iter().find_map(|total| match total {
        QuarterTotal::Class { disclosed, .. } => *disclosed,
        _ => None,
    });

    let all = Disclosed {
        users: 11,
        records: 9 * 2 + 2 * 4,
    };
    assert_eq!(said, Some(all));

    let forum = jurisdiction();
    let country = QuarterTotal::Country { forum, users: 10 };
    assert_eq!(totals.last(), Some(&country));
    assert_eq!(check_totals(&leaves(&world)), Ok(()));
}

/// A quarter keeps the format in which it began, so replicas of two builds count it alike even if
/// the last one is upgraded during it.
#[test]
fn a_quarter_keeps_its_format_across_an_upgrade() {
    let mut world = counting(stocked());
    world.adopt();
    disclosed(&mut world, 1, "tagged");
    assert_eq!(tallies(&world).pop().unwrap().users.len(), 1);
    assert!(steps(&world).is_empty());
    assert_eq!(next_quarter(&mut world), []);
    let known = tallies(&world).len();
    world.certificate();
    stock(&mut world, 3, 1);
    disclosed(&mut world, 3, "next");
    assert_eq!(tallies(&world).len(), known);
    assert_eq!(steps(&world).pop().unwrap().users, 1);
    assert!(!next_quarter(&mut world).is_empty());
}

/// For every kind of event in a case, the logged step can be read back and is included in the
/// totals.
#[test]
fn totals_are_what_all_kinds_of_cases_add_up_to() {
    let mut world = adopted(stocked());
    let quarter = Quarter::of(world.now);
    let narrowed = entered(&mut world, "narrowed");
    world.assess_all(narrowed, Says::Review);

    let narrowed = world.enter(1, Some(ticket(TicketPriority::Routine)), |request| {
        (request.reference, request.generation) = ("narrowed".to_owned(), 2);
        request.scope[0].from = Minute(request.scope[0].from.0 + 10);
    });
    answered(&mut world, narrowed);
    world.stated(narrowed, "intake-2", Stated::Annulled);
    world.stated(narrowed, "intake-2", Stated::NoticeSettled);

    let refused = entered(&mut world, "refused");
    let rule = 10;
    let code = RefusalCode::PoliticalOffence;
    for number in 1..=2 {
        world.assess(refused, Role::Workflow, number, Says::Refuse { rule, code });
    }

    let withdrawn = entered(&mut world, "withdrawn");
    world.stated(withdrawn, "intake-2", Stated::Withdrawn);
    let nothing = world.enter(9, Some(ticket(TicketPriority::Routine)), |request| {
        request.reference = "nothing".to_owned();
    });
    world.assess_all(nothing, Says::Review);
    world.approve(nothing);
    world.disclose(nothing);

    let late = entered(&mut world, "late");
    world.assess_all(late, Says::Review);
    world.pass(48);
    next_quarter(&mut world);

    let log = leaves(&world);
    let counts = Openings::of_log((jurisdiction(), quarter), ("", ""), &log)
        .unwrap()
        .counts()
        .unwrap();
    let of = |event| counts.classes.values().map(|class| class.of(event)).sum();
    let seen: [u64; 6] = [
        Event::Received,
        Event::DisclosedPartial,
        Event::Recalled,
        Event::Refused,
        Event::Withdrawn,
        Event::DeadlineMissed,
    ]
    .map(of);
    assert_eq!(seen, [5, 1, 1, 1, 1, 1]);
}

//! Tests that the report counts only the disclosure of an order's further part, whenever intake's
//! note arrives.

use std::assert_matches;
use std::collections::BTreeSet;

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::assessment::AssessedDisposition as Says;
use bailiwick_envelope::extensions::RequestProperties;
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_report::tables::Rules;
use bailiwick_report::{Cell, Openings, Part, Tables, check_totals};
use bailiwick_shard::{CommandBody, CommandVersion, Feature, OrderWithFiles, Outcome, query};
use bailiwick_types::{Category, Digest, Minute, Quarter, RequestId, Role};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use crate::backups::check_backup;
use crate::compat::version_before;
use crate::holds::{agree, order, place};
use crate::notices::send_note;
use crate::orders::{stock_among, ticket};
use crate::tally::{answered, counting, entered, leaves};
use crate::totals::next_quarter;
use crate::world::*;

/// The columns in which a further part may count.
const OF_DISCLOSURE: [&str; 8] = [
    "disclosed_full",
    "disclosed_partial",
    "affected_users_sum",
    "affected_users_distinct",
    "records_disclosed",
    "gagged_end",
    "notices_sent",
    "recalled",
];

fn shard(version: CommandVersion) -> World {
    let mut world = World::blank();
    world.genesis();
    world.by("operator", CommandBody::StatePolicy(policy(1, 365)));
    let mut world = stock_among(world, &[]);
    world.adopt_version(version);
    counting(world)
}

fn note(world: &mut World, id: RequestId) {
    let body = CommandBody::NoteRequest(id, IntakeNote::FurtherPart);
    assert_eq!(body.version(), Feature::OrdersCountedOnce.version());
    assert_eq!(world.by("intake-1", body), Outcome::Accepted);
}

/// Builds the first quarter's report from the whole log, as an auditor does. That fails if the
/// totals are not the sum of the steps.
fn report(world: &World) -> Tables {
    let log = leaves(world);
    let quarter = Quarter::of(START);
    let openings = Openings::of_log((jurisdiction(), quarter), ("", ""), &log).unwrap();
    let of_quarter = log.iter().skip(openings.heading.first as usize);
    assert_eq!(check_totals(of_quarter.take(openings.leaves.len())), Ok(()));

    let part = Part {
        counts: openings.counts().unwrap(),
        log_size: 0,
        log_root: Digest::default(),
    };
    Tables::of(quarter, &[part], &Rules::new())
}

fn column(tables: &Tables, name: &str) -> Vec<Cell> {
    let rows = tables.main.rows.iter();
    rows.map(|row| tables.main.cell(row, name).clone())
        .collect()
}

fn sum(world: &World, name: &str) -> u64 {
    column(&report(world), name)
        .iter()
        .filter_map(Cell::count)
        .sum()
}

/// Takes the next step of a case. `fate` decides how it ends.
fn advance(world: &mut World, id: RequestId, step: usize, fate: u8) {
    let reason = "annulled".to_owned();
    let recall = CommandBody::RecallRequest {
        request: id,
        reason,
    };
    let refusal = Decision::Refuse(RefusalCode::Overbroad);

    world.wait(600);
    match (step, fate) {
        (0, _) => world.assess_all(id, Says::Review),
        (1, 0) => {
            for number in 1..=2 {
                world.decide(id, Role::Workflow, number, refusal);
            }
        }
        (1, 2..) => world.approve(id),
        (2, 2) | (3, 5) => drop(world.by("operator", recall)),
        (2, 3..) => world.disclose(id),
        (3, 4) => drop(world.say(id, "intake-2", Stated::NoticeSettled)),
        _ => {}
    }
}

/// Returns a shard with an answered further part.
pub fn history() -> World {
    let mut world = shard(CommandVersion::NEWEST);
    let id = entered(&mut world, "further");
    let is_counted = |world: &World| query::is_counted(&world.store, &id.0).unwrap();
    assert!(is_counted(&world));

    note(&mut world, id);
    assert!(!is_counted(&world));

    answered(&mut world, id);
    world
}

/// Three worlds have the same own order. In one, a further part of the same row is noted at a
/// random time. The others never get that part, or count it as an order.
#[test]
fn a_further_part_counts_only_its_disclosure_whenever_it_is_noted() {
    let start = shard(CommandVersion::NEWEST);
    let mut seen = BTreeSet::new();
    for seed in 0..60 {
        let rng = &mut StdRng::seed_from_u64(seed);
        let own_fate = rng.random_range(0..6);
        let fate = rng.random_range(0..6);
        let noted_before = rng.random_range(0..=4);
        let run = |has_part: bool, is_noted: bool| {
            let mut world = start.clone();
            let own = entered(&mut world, "own");
            let part = has_part.then(|| entered(&mut world, "further"));
            for step in 0..=4 {
                advance(&mut world, own, step, own_fate);
                match part {
                    Some(part) => {
                        if is_noted && step >= noted_before {
                            note(&mut world, part);
                        }
                        advance(&mut world, part, step, fate);
                    }
                    None => world.wait(600),
                }
            }

            let unfinished = report(&world);
            let totals = next_quarter(&mut world);
            check_backup(&world.store);
            ([unfinished, report(&world)], totals)
        };

        let (noted, published) = run(true, true);
        let (absent, published_without) = run(false, false);
        let (counted, _) = run(true, false);
        for (index, noted) in noted.iter().enumerate() {
            for name in &noted.main.columns {
                let like = if OF_DISCLOSURE.contains(name) {
                    &counted[index]
                } else {
                    &absent[index]
                };
                assert_eq!(
                    column(noted, name),
                    column(like, name),
                    "seed {seed}: {name}"
                );
            }
            assert_eq!(noted.short, counted[index].short, "seed {seed}");
        }

        let is_disclosed = fate >= 3;
        assert_eq!(published == published_without, !is_disclosed, "seed {seed}");
        seen.insert((is_disclosed, noted_before));
    }

    assert_eq!(seen.len(), 10, "each outcome was noted at each time");
}

#[test]
fn a_request_a_search_and_a_hold_that_are_further_parts_leave_no_row() {
    let mut absent = shard(CommandVersion::NEWEST);
    let mut world = absent.clone();

    let refused = entered(&mut world, "refused");
    let code = RefusalCode::OffenceNotCovered;
    world.assess_all(refused, Says::Refuse { rule: 9, code });
    assert_eq!(sum(&world, "refused"), 1, "without its lead, it counts");
    note(&mut world, refused);

    let mut request = world.request(1, 2);
    request.purpose = Purpose::Search;
    request.scope[0].categories = vec![Category::Ip];
    let search = request.id();
    let order_of_search = Box::new(OrderWithFiles {
        order: world.order_of(request, Some(ticket(TicketPriority::Routine))),
        files: Vec::new(),
    });
    world.by("intake-1", CommandBody::EnterSearch(order_of_search));
    note(&mut world, search);

    let hold = order(&world, 1, 3);
    place(&mut world, &hold);
    agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);
    assert_eq!(sum(&world, "preservation_active_end"), 1);
    note(&mut world, RequestId(hold.id().0));

    assert_eq!(report(&world), report(&absent));
    assert_eq!(next_quarter(&mut world), next_quarter(&mut absent));
    assert_eq!(report(&world), report(&absent));
}

#[test]
fn a_note_changes_nothing_that_an_earlier_quarter_or_release_has_counted() {
    let mut world = shard(version_before(Feature::OrdersCountedOnce));
    let early = entered(&mut world, "before the upgrade");
    let refused = send_note(&mut world, "intake-1", early, &IntakeNote::FurtherPart);
    assert_matches!(refused, Outcome::Rejected(_));
    world.adopt();
    note(&mut world, early);
    answered(&mut world, early);
    assert_eq!(
        ["received", "pending_end"].map(|name| sum(&world, name)),
        [1, 0]
    );

    let hold = order(&world, 1, 3);
    place(&mut world, &hold);
    agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);
    next_quarter(&mut world);
    let size = leaves(&world).len();
    note(&mut world, RequestId(hold.id().0));
    assert_eq!(leaves(&world).len(), size);
}

#[test]
fn only_intake_can_note_a_further_part() {
    let mut world = shard(CommandVersion::NEWEST);
    let request = entered(&mut world, "own");
    let hold = order(&world, 1, 3);
    place(&mut world, &hold);

    let before = report(&world);
    for id in [request, RequestId(hold.id().0)] {
        let outcome = world.by(
            "desk",
            CommandBody::NoteRequest(id, IntakeNote::FurtherPart),
        );
        assert_matches!(outcome, Outcome::Rejected(_));
    }
    assert_eq!(report(&world), before);
}

/// Intake makes that window one minute long if the account has a newer address elsewhere.
#[test]
fn the_row_of_a_request_for_the_last_address_does_not_depend_on_its_window() {
    let category = |version, minutes: u32| {
        let mut world = shard(version);
        let mut request = world.request(9, 1);
        request.purpose = Purpose::Identify;
        let line = &mut request.scope[0];
        line.categories = vec![Category::Ip];
        line.from = Minute(line.to.0 - minutes);

        let mut properties = RequestProperties::under_keys(1);
        properties.is_for_last_address = true;
        let list = properties.bind(&mut request, [1; 32]).unwrap();
        let entry = OrderWithFiles {
            order: world.order_of(request, Some(ticket(TicketPriority::Routine))),
            files: Vec::new(),
        };
        world.by(
            "intake-1",
            CommandBody::EnterExtended(Box::new((entry, list))),
        );
        column(&report(&world), "category")[0].to_string()
    };

    let earlier = version_before(Feature::OrdersCountedOnce);
    assert_eq!(category(earlier, 1000), "traffic");
    for minutes in [1, 1000] {
        assert_eq!(category(CommandVersion::NEWEST, minutes), "identification");
    }
}

//! Plays random histories of orders, and compares each of an approver's decisions under R20 with
//! the rule's table. The model knows only what people did, and reads no log.

use std::collections::BTreeSet;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::retraction::RetractionPhase;
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::{Outcome, Reason, RuleId};
use bailiwick_types::{Digest, Role, Timestamp};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::super::world::{Case, NOON};
use super::duplicates::{log_delivery, log_recall, log_release};
use super::endings::log_revocation;
use super::last_address::findings;
use super::repetitions::log_steps;
use super::story::{HOUR, Story};

const SEEDS: u64 = 16;
const STEPS: u8 = 30;

/// What a court has sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Order {
    /// The number of its case.
    case: u8,
    /// Tells two orders of a case apart.
    document: u8,
    /// Whether it was issued at 13:00, and not at 08:00.
    is_late: bool,
}

/// A request, and what has happened to it.
struct Entry {
    order: Order,
    is_narrow: bool,
    is_stopped: bool,
    is_delivered: bool,
    is_before_retraction: bool,
    /// Whether its order has ended since its entry, even if that was revoked.
    is_before_ending: bool,
    /// The statements that have ended its order, with their times.
    endings: Vec<(Stated, Timestamp)>,
    logged: Case,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Row {
    Ended,
    Duplicate,
    Panel,
    Reviewers,
}

/// Applies the table to a new request for `order`.
fn expected_row(entries: &[Entry], order: Order, is_narrow: bool) -> Row {
    let issued_at = if order.is_late {
        NOON.plus(HOUR)
    } else {
        NOON.minus(4 * HOUR)
    };
    let of_case = || {
        entries
            .iter()
            .filter(|entry| entry.order.case == order.case)
    };

    let has_ended = of_case().any(|entry| {
        let asks_for_less = is_narrow && !entry.is_narrow;
        let ends_request =
            |(what, _): &(Stated, _)| *what != Stated::EnforcingObjected || !asks_for_less;
        entry.order == order && entry.endings.iter().any(ends_request)
    });
    let is_duplicate = of_case().any(|entry| {
        (is_narrow || !entry.is_narrow)
            && !entry.is_before_ending
            && !entry.is_before_retraction
            && (!entry.is_stopped || (entry.is_delivered && entry.order == order))
    });
    let has_other_ending = of_case().any(|entry| {
        let concerns_order = |(_, at): &(_, Timestamp)| entry.order == order || issued_at <= *at;
        entry.endings.iter().any(concerns_order)
    });

    if has_ended {
        Row::Ended
    } else if is_duplicate {
        Row::Duplicate
    } else if has_other_ending {
        Row::Panel
    } else {
        Row::Reviewers
    }
}

fn approvers_row(story: &mut Story, case: &Case) -> Row {
    let findings = findings(story, case);
    let finding = findings.iter().find(|(rule, _)| *rule == RuleId::R20);
    match finding.unwrap().1 {
        Outcome::Fail {
            reason: Reason::OrderEnded,
            ..
        } => Row::Ended,
        Outcome::Fail {
            reason: Reason::AnsweredBefore,
            ..
        } => Row::Duplicate,
        Outcome::NeedsHuman {
            reason: Reason::OtherOrderEnded,
        } => Row::Panel,
        Outcome::Pass
        | Outcome::NeedsHuman {
            reason: Reason::AskedElsewhere | Reason::RepeatedAfterRetraction,
        } => Row::Reviewers,
        ref other => panic!("{other:?}"),
    }
}

fn enter(story: &mut Story, salt: u8, order: Order, is_narrow: bool) -> Case {
    let mut filing = story.other_case(order.case);
    filing.request.salt = [salt; 32];
    filing.request.scope[0].from.0 += u32::from(is_narrow);
    filing.attachments = vec![Digest([order.document; 32])];
    if order.is_late {
        filing.order = filing.order.replace("11-24T08:00", "11-24T13:00");
        filing.signed_at = NOON.plus(HOUR);
    }
    story.submit_filing(filing)
}

/// Does one random thing to an earlier request.
fn change(story: &mut Story, entries: &mut [Entry], rng: &mut StdRng) {
    let entry = &mut entries[rng.random_range(0..entries.len())];
    match rng.random_range(0..5) {
        0 | 1 if !entry.is_stopped && !entry.is_delivered => {
            log_release(story, &entry.logged);
            log_delivery(story, &entry.logged);
            entry.is_delivered = true;
        }
        0..=2 if !entry.endings.is_empty() => {
            log_revocation(story, &entry.logged, Role::LegalReview, 1);
            log_revocation(story, &entry.logged, Role::Workflow, 2);
            entry.endings.clear();
        }
        3 if !entry.is_stopped => {
            log_recall(story, &entry.logged);
            entry.is_stopped = true;
        }
        4 => {
            let endings = [
                Stated::Withdrawn,
                Stated::Annulled,
                Stated::EnforcingObjected,
            ];
            let what = endings[rng.random_range(0..endings.len())].clone();
            story.log_statement(&entry.logged, "otto", what.clone());
            entry.endings.push((what, story.world.now));
            if !entry.is_stopped && !entry.is_delivered {
                log_recall(story, &entry.logged);
                entry.is_stopped = true;
            }

            let order = entry.order;
            for entry in entries.iter_mut().filter(|entry| entry.order == order) {
                entry.is_before_ending = true;
            }
        }
        _ => {}
    }
}

/// Plays one history, and returns the rows that have decided its entries.
fn play(seed: u64) -> Vec<Row> {
    let mut rng = StdRng::seed_from_u64(seed);
    let mut story = Story::new();
    let mut entries: Vec<Entry> = Vec::new();
    let mut rows = Vec::new();
    let retraction_step = rng.random_range(0..2 * STEPS);
    for step in 0..STEPS {
        let is_afternoon = step >= STEPS / 2;
        if step == STEPS / 2 {
            story.world.now = NOON.plus(2 * HOUR);
        }
        if step == retraction_step {
            log_steps(&mut story, 1, &[RetractionPhase::InEffect]);
            for entry in &mut entries {
                entry.is_before_retraction = true;
            }
        }

        if !entries.is_empty() && rng.random_bool(0.6) {
            change(&mut story, &mut entries, &mut rng);
            continue;
        }

        let order = Order {
            case: if rng.random_bool(0.8) { 1 } else { 2 },
            document: rng.random_range(1..=2),
            is_late: is_afternoon && rng.random_bool(0.4),
        };
        let is_narrow = rng.random_bool(0.4);
        let logged = enter(&mut story, step, order, is_narrow);
        let row = expected_row(&entries, order, is_narrow);
        let decided = approvers_row(&mut story, &logged);
        assert_eq!(decided, row, "seed {seed}, step {step}: {order:?}");
        rows.push(row);

        let is_refused = matches!(row, Row::Ended | Row::Duplicate);
        if is_refused {
            story.world.log_leaf(LeafContent::Refusal {
                request: logged.request.id(),
                code: RefusalCode::Duplicate,
            });
        }
        entries.push(Entry {
            order,
            is_narrow,
            is_stopped: is_refused,
            is_delivered: false,
            is_before_retraction: false,
            is_before_ending: false,
            endings: Vec::new(),
            logged,
        });
    }

    rows
}

#[test]
fn the_table_decides_every_entry() {
    let rows: BTreeSet<Row> = (0..SEEDS).flat_map(play).collect();
    assert_eq!(rows.len(), 4, "the histories have reached only {rows:?}");
}

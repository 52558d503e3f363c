//! Plays random histories of orders in two jurisdictions, and compares each of an approver's
//! decisions under R20 with the rule's table. The model knows only what people did, and reads no
//! log.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::retraction::RetractionPhase;
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::{Outcome, Reason, RuleId};
use bailiwick_types::{Digest, Role, Timestamp};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::super::continuation::continue_log;
use super::super::world::{Case, NOON};
use super::duplicates::{log_delivery, log_recall, log_release};
use super::last_address::findings;
use super::panel_refusals::panel_clears;
use super::repetitions::log_steps;
use super::story::{HOUR, POLICY, Story, ending, revocation};
use crate::earlier_requests::EarlierRequests;

const SEEDS: u64 = 16;
const STEPS: u8 = 36;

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
    /// The time of the last objection to it.
    objected_at: Option<Timestamp>,
    /// Whether that objection has not been revoked.
    is_objection_in_force: bool,
    logged: Case,
}

/// A jurisdiction: its approver, and the model of its requests.
struct Place {
    story: Story,
    has_panel: bool,
    entries: Vec<Entry>,
    /// The orders with an objection whose request a restore has deleted.
    objected_before_restore: Vec<Order>,
}

/// One history.
struct History {
    seed: u64,
    rng: StdRng,
    places: [Place; 2],
    /// The withdrawals and annulments that are in force, with their times.
    endings: Vec<(Order, Timestamp)>,
    /// The leaves of all endings and revocations, which a restored vault may log again.
    leaves: Vec<LeafContent>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Row {
    Ended,
    Duplicate,
    Panel,
    /// The panel's row, under a policy without one.
    WarnedReviewers,
    Reviewers,
}

/// Applies the table to a new request for `order`.
fn expected_row(
    place: &Place,
    endings: &[(Order, Timestamp)],
    order: Order,
    is_narrow: bool,
) -> Row {
    let issued_at = if order.is_late {
        NOON.plus(HOUR)
    } else {
        NOON.minus(4 * HOUR)
    };
    let of_case = || {
        let entries = place.entries.iter();
        entries.filter(|entry| entry.order.case == order.case)
    };

    let repeats_objected = of_case().any(|entry| {
        entry.order == order && entry.is_objection_in_force && (entry.is_narrow || !is_narrow)
    });
    let is_duplicate = of_case().any(|entry| {
        (is_narrow || !entry.is_narrow)
            && !entry.is_before_ending
            && !entry.is_before_retraction
            && (!entry.is_stopped || (entry.is_delivered && entry.order == order))
    });
    let has_other_ending = of_case()
        .filter_map(|entry| Some((entry.order, entry.objected_at?)))
        .chain(endings.iter().copied())
        .any(|(ended, at)| ended == order || (ended.case == order.case && issued_at <= at));

    if repeats_objected || endings.iter().any(|(ended, _)| *ended == order) {
        Row::Ended
    } else if is_duplicate {
        Row::Duplicate
    } else if has_other_ending || place.objected_before_restore.contains(&order) {
        if place.has_panel {
            Row::Panel
        } else {
            Row::WarnedReviewers
        }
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
        Outcome::NeedsHuman {
            reason: Reason::EndingForReviewers,
        } => Row::WarnedReviewers,
        Outcome::Pass
        | Outcome::NeedsHuman {
            reason: Reason::AskedElsewhere | Reason::RepeatedAfterRetraction,
        } => Row::Reviewers,
        ref other => panic!("{other:?}"),
    }
}

impl Place {
    fn new(has_panel: bool) -> Self {
        let mut story = Story::new();
        if !has_panel {
            let policy = POLICY.replace("rights-panel = 2", "");
            story.world.use_policy(|_| policy.clone());
        }
        Self {
            story,
            has_panel,
            entries: Vec::new(),
            objected_before_restore: Vec::new(),
        }
    }

    fn recall_where(&mut self, is_meant: impl Fn(&Entry) -> bool) {
        for entry in &mut self.entries {
            if is_meant(entry) && !entry.is_stopped && !entry.is_delivered {
                log_recall(&mut self.story, &entry.logged);
                entry.is_stopped = true;
            }
        }
    }

    /// Notes that `order` has ended, and checks that none of its requests is released, although the
    /// vault has recalled none.
    fn stop(&mut self, order: Order) {
        for entry in self.entries.iter_mut().filter(|entry| entry.order == order) {
            if !entry.is_stopped && !entry.is_delivered {
                let refused = self.story.run_release_checks(&entry.logged).unwrap_err();
                assert!(refused.to_string().contains("recalled"), "{refused}");
                entry.is_stopped = true;
            }
            entry.is_before_ending = true;
        }
    }

    fn retract(&mut self) {
        log_steps(&mut self.story, 1, &[RetractionPhase::InEffect]);
        for entry in &mut self.entries {
            entry.is_before_retraction = true;
        }
    }

    /// Continues the log under a new origin, from a backup that has these leaves of endings.
    fn restore(&mut self, kept: &[LeafContent]) {
        let world = &mut self.story.world;
        world.sync();
        continue_log(world, 1);
        world.earlier = EarlierRequests::default();
        world.retractions.clear();
        for leaf in kept {
            world.log_leaf(leaf.clone());
        }

        self.objected_before_restore = std::mem::take(&mut self.entries)
            .into_iter()
            .filter_map(|entry| entry.objected_at.map(|_| entry.order))
            .collect();
    }
}

impl History {
    fn pass(&mut self, time: Duration) {
        for place in &mut self.places {
            place.story.world.now = place.story.world.now.plus(time);
        }
    }

    fn log_everywhere(&mut self, leaf: LeafContent) {
        for place in &mut self.places {
            place.story.world.log_leaf(leaf.clone());
        }
        self.leaves.push(leaf);
    }

    /// Enters a request, and checks that the approver decides as the table does. A correction first
    /// replaces the open requests of its case.
    fn enter(&mut self, at: usize, salt: u8, order: Order, is_correction: bool) -> Row {
        let is_narrow = self.rng.random_bool(0.4);
        let place = &mut self.places[at];
        let mut filing = place.story.other_case(order.case);
        if is_correction {
            place.recall_where(|entry| entry.order.case == order.case);
            filing.request.generation += u32::from(salt);
        }

        filing.request.salt = [salt; 32];
        filing.request.scope[0].from.0 += u32::from(is_narrow);
        filing.attachments = vec![Digest([order.document; 32])];
        if order.is_late {
            filing.order = filing.order.replace("11-24T08:00", "11-24T13:00");
            filing.signed_at = NOON.plus(HOUR);
        }
        let logged = place.story.submit_filing(filing);

        let row = expected_row(place, &self.endings, order, is_narrow);
        let decided = approvers_row(&mut place.story, &logged);
        assert_eq!(decided, row, "seed {}, step {salt}: {order:?}", self.seed);

        let is_refused = matches!(row, Row::Ended | Row::Duplicate);
        if is_refused {
            place.story.world.log_leaf(LeafContent::Refusal {
                request: logged.request.id(),
                code: RefusalCode::Duplicate,
            });
        }
        place.entries.push(Entry {
            order,
            is_narrow,
            is_stopped: is_refused,
            is_delivered: false,
            is_before_retraction: false,
            is_before_ending: false,
            objected_at: None,
            is_objection_in_force: false,
            logged,
        });
        row
    }

    /// Has two people revoke all endings of the order of an entry.
    fn revoke(&mut self, at: usize, index: usize) {
        let place = &self.places[at];
        let entry = &place.entries[index];
        let order = entry.order;
        for leaf in Role::ALL.map(|role| revocation(&place.story.world, &entry.logged, role, 1)) {
            self.log_everywhere(leaf);
        }

        self.endings.retain(|(ended, _)| *ended != order);
        for place in &mut self.places {
            for entry in place
                .entries
                .iter_mut()
                .filter(|entry| entry.order == order)
            {
                entry.is_objection_in_force = false;
            }
        }
    }

    /// Does one random thing to an earlier request, or to its order.
    fn change(&mut self, at: usize) {
        let place = &mut self.places[at];
        let index = self.rng.random_range(0..place.entries.len());
        let entry = &mut place.entries[index];
        let (order, now) = (entry.order, place.story.world.now);
        match self.rng.random_range(0..6) {
            0 | 1 if !entry.is_stopped && !entry.is_delivered => {
                log_release(&mut place.story, &entry.logged);
                log_delivery(&mut place.story, &entry.logged);
                entry.is_delivered = true;
            }
            0..=2 => self.revoke(at, index),
            3 if !entry.is_stopped => {
                log_recall(&mut place.story, &entry.logged);
                entry.is_stopped = true;
            }
            4 => {
                let story = &mut place.story;
                story.log_statement(&entry.logged, "otto", Stated::EnforcingObjected);
                entry.objected_at = Some(now);
                entry.is_objection_in_force = true;
                place.recall_where(|entry| entry.order == order);
                place.stop(order);
            }
            _ => {
                let what = [Stated::Withdrawn, Stated::Annulled][index % 2].clone();
                let leaf = ending(&place.story.world, &entry.logged, what);
                self.log_everywhere(leaf);
                self.endings.push((order, now));
                for place in &mut self.places {
                    place.stop(order);
                }
            }
        }
    }

    /// Checks that the last order of a jurisdiction can still be answered without a new one from the
    /// court, unless it has its answer. Returns whether it was.
    fn answer_last_order(&mut self, at: usize) -> bool {
        let Some(index) = self.places[at].entries.len().checked_sub(1) else {
            return false;
        };
        self.pass(Duration::from_secs(1));
        self.revoke(at, index);

        let order = self.places[at].entries[index].order;
        let row = self.enter(at, STEPS, order, true);
        let Place { story, entries, .. } = &mut self.places[at];
        if row == Row::Duplicate {
            let is_answer = |entry: &Entry| entry.order.case == order.case && entry.is_delivered;
            assert!(entries.iter().any(is_answer));
            return false;
        }

        let logged = &entries[index + 1].logged;
        if row == Row::Panel {
            panel_clears(story, logged);
        }
        story.approve(logged);
        story.run_release_checks(logged).unwrap();
        true
    }
}

/// Plays one history. Returns the rows that have decided its entries, and the number of orders that
/// were answered at its end.
fn play(seed: u64) -> (Vec<Row>, usize) {
    let mut history = History {
        seed,
        rng: StdRng::seed_from_u64(seed),
        places: [Place::new(true), Place::new(seed.is_multiple_of(2))],
        endings: Vec::new(),
        leaves: Vec::new(),
    };
    let retraction_step = history.rng.random_range(0..2 * STEPS);
    let restore_step = history.rng.random_range(0..STEPS);

    let mut rows = Vec::new();
    for step in 0..STEPS {
        let at = history.rng.random_range(0..2);
        let is_afternoon = step >= STEPS / 2;
        history.pass(Duration::from_secs(1));
        if step == STEPS / 2 {
            history.pass(2 * HOUR);
        }
        if step == restore_step {
            let kept = history.rng.random_range(0..=history.leaves.len());
            history.places[at].restore(&history.leaves[..kept]);
        }

        // A release after a retraction needs its records, so only the other jurisdiction has one.
        if step == retraction_step && at == 0 {
            history.places[at].retract();
        }

        if !history.places[at].entries.is_empty() && history.rng.random_bool(0.55) {
            history.change(at);
            continue;
        }

        let rng = &mut history.rng;
        let order = Order {
            case: if rng.random_bool(0.8) { 1 } else { 2 },
            document: rng.random_range(1..=2),
            is_late: is_afternoon && rng.random_bool(0.4),
        };
        let is_correction = rng.random_bool(0.2);
        rows.push(history.enter(at, step, order, is_correction));
    }

    (rows, usize::from(history.answer_last_order(1)))
}

#[test]
fn the_table_decides_every_entry() {
    let (rows, answered): (Vec<_>, Vec<_>) = (0..SEEDS).map(play).unzip();
    let rows: BTreeSet<Row> = rows.into_iter().flatten().collect();
    assert_eq!(rows.len(), 5, "the histories have reached only {rows:?}");
    assert!(answered.into_iter().sum::<usize>() > 4);
}

//! Tests that reviewers can retract wrong records, what that hides and deletes, and what it never
//! does.

use std::assert_matches;

use bailiwick_envelope::certificate::kid;
use bailiwick_envelope::ending::{Ending, EndingKind};
use bailiwick_envelope::hold::{HoldAction, HoldDecision, SignedHoldDecision};
use bailiwick_envelope::numbers::NumberEnd;
use bailiwick_envelope::retraction::RetractionAction::{Agree, Refuse, Undo};
use bailiwick_envelope::retraction::{
    AccountHash, RecordFilter, RetractedCount, Retraction, RetractionAction, RetractionPhase,
    RetractionState,
};
use bailiwick_envelope::retraction_review::{Amount, RetractionSize};
use bailiwick_shard::rejection::RetractionRejection;
use bailiwick_shard::{CommandBody, Feature, Outcome, Rejection, RetractionStep, query};
use bailiwick_types::{Category, Role, Timestamp};
use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use rand::{RngExt, SeedableRng};

use crate::backups::check_backup;
use crate::compat::version_before;
use crate::deletions::send;
use crate::kept::allow;
use crate::number_order::{event_time, report_all, store, store_for};
use crate::numbers::{ago, enter_scope, ready, selected, spans, window};
use crate::partitions::{COUNT, subject_in};
use crate::retention::{kept, sweep};
use crate::searches::find_all_in;
use crate::signed::{ORIGIN, freeze, refused};
use crate::world::*;
use crate::{continuation, holds, numbers_in_use};

/// Describes the retraction of everything that was stored from `since` until now.
pub fn since(since: Timestamp, now: Timestamp) -> Retraction {
    let reason = "the export had shifted rows".to_owned();
    let filter = RecordFilter::new(since, now);
    Retraction::new(jurisdiction(), filter, reason, name("intake-1"), now)
}

fn entry(retraction: &Retraction) -> CommandBody {
    let retraction = Box::new(retraction.clone());
    CommandBody::Retraction(RetractionStep::Enter(retraction, RetractedCount::default()))
}

fn signed(retraction: &Retraction, action: RetractionAction, role: Role) -> HoldDecision {
    let key = reviewer(role, slot(1));
    HoldDecision::sign(retraction.statement(action), role, slot(1), &key)
}

fn signed_at(
    retraction: &Retraction,
    action: RetractionAction,
    role: Role,
    at: Timestamp,
) -> HoldDecision {
    let key = reviewer(role, slot(1));
    HoldDecision::sign(retraction.statement_at(action, at), role, slot(1), &key)
}

fn deciding(decision: HoldDecision) -> CommandBody {
    CommandBody::Retraction(RetractionStep::Decide(Box::new(decision.into())))
}

pub fn enter(world: &mut World, retraction: &Retraction) {
    assert_eq!(world.by("intake-1", entry(retraction)), Outcome::Accepted);
}

/// Has a reviewer of each of these committees take an action.
pub fn act(world: &mut World, retraction: &Retraction, action: RetractionAction, roles: &[Role]) {
    let adopted = query::adopted_version(&world.store).unwrap();
    for role in roles {
        let body = deciding(if Feature::DatedUndoings.is_in(adopted) {
            signed_at(retraction, action, *role, world.now)
        } else {
            signed(retraction, action, *role)
        });
        assert_eq!(world.by("member", body), Outcome::Accepted);
    }
}

/// Retracts everything that was stored from `from` until now, and lets a second pass.
pub fn retract(world: &mut World, from: Timestamp) -> Retraction {
    let retraction = since(from, world.now);
    enter(world, &retraction);
    act(world, &retraction, Agree, &Role::ALL);
    world.wait(1);
    retraction
}

fn state(world: &World, retraction: &Retraction) -> RetractionState {
    let found = query::retraction(&world.store, retraction.id());
    found.unwrap().unwrap()
}

/// Lets `days` pass, proposes steps for as long as a leader would, and returns the number of
/// deleted records.
pub fn delete_after(world: &mut World, days: u32) -> u32 {
    world.now = world.now.plus(DAY * days);
    world.catch_up();
    let mut gone = 0;
    while query::due_retraction(&world.store, world.now)
        .unwrap()
        .is_some()
    {
        match world.by("vault-1", CommandBody::Retraction(RetractionStep::Delete)) {
            Outcome::Swept { deleted, .. } => gone += deleted,
            other => panic!("{other:?}"),
        }
    }
    gone
}

fn rejection(world: &mut World, by: &str, body: CommandBody) -> RetractionRejection {
    match refused(world, by, body) {
        Rejection::Retraction(rejection) => rejection,
        other => panic!("{other:?}"),
    }
}

fn logged_phases(world: &World) -> Vec<RetractionPhase> {
    let leaves = query::leaves(&world.store, 0, 1000).unwrap();
    let markers = leaves
        .iter()
        .filter_map(|leaf| leaf.content.retraction_marker());
    markers.map(|marker| marker.phase).collect()
}

/// Returns a shard that has seen every step of a retraction.
pub fn history() -> World {
    let mut world = ready();
    store(&mut world, Some(1), ago(40).start());
    let undone = retract(&mut world, START);
    act(&mut world, &undone, Undo, &Role::ALL);
    let retraction = retract(&mut world, START);
    let copy = RetractionStep::Copy(Box::new(state(&world, &retraction)));
    world.by("vault-1", CommandBody::Retraction(copy));
    assert_eq!(delete_after(&mut world, 7), 1);
    act(&mut world, &retraction, Undo, &Role::ALL);

    let size = RetractionSize::new(Amount::AtMost(1), Amount::Exactly(0));
    let sized = CommandBody::EnterRetraction(Box::new(since(START, world.now)), size);
    assert_eq!(world.by("intake-1", sized), Outcome::Accepted);
    world
}

/// A record, or an ending of whatever number its account had.
#[derive(Clone, Copy, Debug)]
struct Sent {
    account: u8,
    /// How many days ago it happened. This is even, and no two events share it.
    day: u32,
    kind: Category,
    is_ending: bool,
    stored_at: Timestamp,
}

/// The model's form of a retraction in effect.
struct Taken {
    stored: [Timestamp; 2],
    older_than: u32,
    kind: Option<Category>,
    account: Option<u8>,
    retraction: Retraction,
}

impl Taken {
    fn covers(&self, sent: &Sent) -> bool {
        (self.stored[0]..=self.stored[1]).contains(&sent.stored_at)
            && sent.day > self.older_than
            && self.kind.is_none_or(|kind| kind == sent.kind)
            && self.account.is_none_or(|account| account == sent.account)
    }

    fn invent(rng: &mut StdRng, now: Timestamp) -> Self {
        let mut stored = [(); 2].map(|()| Timestamp(rng.random_range(START.0 - 500_000..=now.0)));
        stored.sort_unstable();
        let older_than = [0, 31][rng.random_range(0..2)];
        let kind = Category::ALL.get(rng.random_range(0..4_usize)).copied();
        let account = Some(rng.random_range(1..5)).filter(|account| *account <= 2);
        let mut retraction = since(stored[0], now);
        retraction.filter.stored_until = stored[1];
        retraction.filter.to = ago(older_than);

        retraction
            .filter
            .kinds
            .retain(|own| kind.is_none_or(|kind| kind == *own));
        retraction
            .accounts
            .extend(account.map(|account| AccountHash::of(&subject(account))));

        Self {
            stored,
            older_than,
            kind,
            account,
            retraction,
        }
    }
}

/// Compares a retraction's size with the model's. It may be an upper limit only if the effort is
/// small, or if the pseudonym of its account is withheld.
fn check_size(world: &World, taken: &Taken, sent: &[Sent], seed: u64) {
    let [records, endings] = [false, true].map(|is_ending| {
        let is_covered = |event: &&Sent| event.is_ending == is_ending && taken.covers(event);
        sent.iter().filter(is_covered).count() as u64
    });
    let measure = |account: Option<u8>, effort| {
        let subjects = account.map(subject).into_iter().collect();
        query::measure_retraction(&world.store, &taken.retraction, &subjects, effort).unwrap()
    };

    let exact = RetractionSize::new(Amount::Exactly(records), Amount::Exactly(endings));
    assert_eq!(measure(taken.account, 1000), exact, "seed {seed}");

    for effort in 0..20 {
        let size = measure(None, effort);
        for (amount, truth) in [(size.records, records), (size.endings, endings)] {
            let is_true = match amount {
                Amount::AtMost(limit) => truth <= limit,
                _ => amount == Amount::Exactly(truth),
            };
            assert!(
                is_true,
                "seed {seed}, effort {effort}: {amount} for {truth}"
            );
        }
    }
}

/// Compares the records that a random window selects with those of a world in which the retracted
/// events were never sent.
fn compare(world: &World, rng: &mut StdRng, sent: &[Sent], taken: &[Taken], seed: u64) {
    let account = rng.random_range(1..=2);
    let from = 2 * rng.random_range(3..30) + 1;
    let to = 2 * rng.random_range(0..from / 2) + 1;
    let mut events = sent.to_vec();
    events.retain(|it| it.account == account && !taken.iter().any(|taken| taken.covers(it)));
    events.sort_by_key(|it| std::cmp::Reverse(it.day));

    let carried = events
        .iter()
        .rfind(|it| it.day > from && it.kind == Category::Phone);
    let inside = events.iter().filter(|it| (to..from).contains(&it.day));
    let expected: Vec<_> = carried
        .into_iter()
        .chain(inside)
        .filter(|it| !it.is_ending)
        .map(|it| ago(it.day))
        .collect();

    let mut scope = window(from, to);
    scope[0].subject = subject(account);
    let labels = enter_scope(world, scope).1;
    let found: Vec<_> = labels.iter().map(|label| label.minute).collect();
    assert_eq!(found, expected, "seed {seed}, {from} to {to}: {events:?}");
}

#[test]
fn answers_are_those_of_a_world_without_the_retracted_events() {
    let ready = ready();
    let mut all_deleted = 0;
    for seed in 0..40 {
        let mut rng = StdRng::seed_from_u64(seed);
        let mut world = ready.clone();
        let mut days: Vec<u32> = (5..30).map(|half| 2 * half).collect();
        days.shuffle(&mut rng);

        let mut sent = Vec::new();
        let mut taken = Vec::<Taken>::new();
        for day in days.into_iter().take(20) {
            let account = rng.random_range(1..=2);
            let at = ago(day).start();
            let mut event = Sent {
                account,
                day,
                kind: Category::Phone,
                is_ending: false,
                stored_at: world.now,
            };

            match rng.random_range(0..10) {
                0..4 => {
                    store_for(&mut world, account, Some(rng.random_range(1..4)), at);
                    sent.push(event);
                }
                4 => {
                    store_for(&mut world, account, None, at);
                    event.kind = Category::Ip;
                    sent.push(event);
                }
                5 | 6 => {
                    let ending =
                        Ending::new(subject(account), event_time(at), EndingKind::AnyNumber);
                    report_all(&mut world, vec![ending]);
                    event.is_ending = true;
                    sent.push(event);
                }
                7 if !taken.is_empty() => {
                    let undone = taken.remove(rng.random_range(0..taken.len()));
                    act(&mut world, &undone.retraction, Undo, &Role::ALL);
                }
                _ => {
                    let new = Taken::invent(&mut rng, world.now);
                    check_size(&world, &new, &sent, seed);
                    enter(&mut world, &new.retraction);
                    act(&mut world, &new.retraction, Agree, &Role::ALL);
                    taken.push(new);
                }
            }

            world.wait(1);
            compare(&world, &mut rng, &sent, &taken, seed);
        }

        assert_eq!(delete_after(&mut world, 6), 0, "seed {seed}");

        // The policy keeps every record for 30 days.
        let is_due = |it: &&Sent| !it.is_ending && it.day + 7 > 30;
        let due = sent
            .iter()
            .filter(is_due)
            .filter(|it| taken.iter().any(|taken| taken.covers(it)))
            .count();
        assert_eq!(delete_after(&mut world, 1) as usize, due, "seed {seed}");

        all_deleted += due;
        world.certificate();
        for _ in 0..4 {
            compare(&world, &mut rng, &sent, &taken, seed);
        }
        check_backup(&world.store);
    }

    assert!(all_deleted > 20, "{all_deleted}");
}

#[test]
fn it_takes_a_reviewer_of_each_committee() {
    let mut world = ready();
    store(&mut world, Some(1), ago(40).start());
    let retraction = since(START, world.now);
    enter(&mut world, &retraction);
    act(&mut world, &retraction, Agree, &[Role::Workflow; 2]);

    let statement = retraction.statement(Agree);
    let colleague = reviewer(Role::Workflow, slot(2));
    let second = HoldDecision::sign(statement, Role::Workflow, slot(2), &colleague);
    assert_eq!(world.by("member", deciding(second)), Outcome::Accepted);

    let misplaced = HoldDecision::sign(statement, Role::LegalReview, slot(2), &colleague);
    let mut forged = signed(&retraction, Refuse, Role::LegalReview);
    forged.statement = statement;

    let early = signed(&retraction, Undo, Role::LegalReview);
    for (decision, expected) in [
        (misplaced, RetractionRejection::NotReviewer),
        (forged, RetractionRejection::Signature),
        (early, RetractionRejection::Phase(RetractionPhase::Waiting)),
    ] {
        assert_eq!(
            rejection(&mut world, "member", deciding(decision)),
            expected
        );
    }

    assert_eq!(selected(&world, 2, 1), [40]);

    let last = deciding(signed(&retraction, Agree, Role::LegalReview));
    let mut lapsed = world.clone();
    assert_eq!(delete_after(&mut lapsed, 7), 0);

    let expected = RetractionRejection::Phase(RetractionPhase::Lapsed);
    assert_eq!(rejection(&mut lapsed, "member", last.clone()), expected);
    let mut opposed = world.clone();
    act(&mut opposed, &retraction, Refuse, &[Role::Workflow]);

    let expected = RetractionRejection::Phase(RetractionPhase::Refused);
    assert_eq!(rejection(&mut opposed, "member", last.clone()), expected);

    assert_eq!(world.by("member", last), Outcome::Accepted);
    assert_eq!(selected(&world, 2, 1), [0; 0]);
    act(&mut world, &retraction, Undo, &[Role::Workflow]);
    assert_eq!(selected(&world, 2, 1), [0; 0]);

    act(&mut world, &retraction, Undo, &[Role::LegalReview]);
    assert_eq!(selected(&world, 2, 1), [40]);
    assert_eq!(delete_after(&mut world, 8), 0);

    let mut phases = logged_phases(&world);
    phases.dedup();
    let expected = [
        RetractionPhase::Waiting,
        RetractionPhase::InEffect,
        RetractionPhase::Undone,
    ];
    assert_eq!(phases, expected);
}

#[test]
fn a_signature_for_an_undoing_lapses_after_seven_days() {
    let mut world = ready();
    let retraction = retract(&mut world, START);
    let undoing = |role, at| deciding(signed_at(&retraction, Undo, role, at));
    let is_undone = |world: &World| state(world, &retraction).phase == RetractionPhase::Undone;
    let first = world.now;
    act(&mut world, &retraction, Undo, &[Role::Workflow]);

    let mut in_time = world.clone();
    delete_after(&mut in_time, 6);
    act(&mut in_time, &retraction, Undo, &[Role::LegalReview]);
    assert!(is_undone(&in_time));
    let listed = |world: &World, at| state(world, &retraction).decisions_at(at).count();
    assert_eq!(listed(&in_time, first.plus(DAY * 30)), 4);

    // The second reviewer gains nothing by an early date, or by sending the first signature again.
    delete_after(&mut world, 7);
    assert_eq!(listed(&world, world.now), 2);
    let backdated = undoing(Role::LegalReview, first.plus(DAY));
    assert_eq!(world.by("member", backdated), Outcome::Accepted);
    assert!(!is_undone(&world));
    for at in [first, Timestamp(0), world.now.plus(DAY)] {
        let rejected = rejection(&mut world, "member", undoing(Role::Workflow, at));
        assert_eq!(rejected, RetractionRejection::UndoingDate);
    }

    act(&mut world, &retraction, Undo, &[Role::Workflow]);
    assert!(is_undone(&world));
}

/// Approvers and further partitions check an undoing long after it was signed.
#[test]
fn two_signatures_prove_an_undoing_only_if_their_dates_are_close() {
    let retraction = since(START, START);
    let is_signed = |times: [Timestamp; 2]| {
        let decisions: [SignedHoldDecision; 2] =
            [0, 1].map(|index| signed_at(&retraction, Undo, Role::ALL[index], times[index]).into());
        let people = ["anna", "dora"].map(name);
        retraction.is_signed(Undo, ORIGIN, decisions.iter().zip(people))
    };

    let [near, far] = [6, 7].map(|days| START.plus(DAY * days));
    let undated = Timestamp(0);
    for times in [[START, near], [near, START], [undated, undated]] {
        assert!(is_signed(times), "{times:?}");
    }
    for times in [[START, far], [far, START], [undated, START]] {
        assert!(!is_signed(times), "{times:?}");
    }
}

#[test]
fn an_undated_first_signature_lapses_at_the_upgrade() {
    let mut world = World::governed();
    world.adopt_version(version_before(Feature::DatedUndoings));
    let retraction = retract(&mut world, START);
    act(&mut world, &retraction, Undo, &[Role::Workflow]);

    // The earlier command version rejects a date, so a replay must too.
    let dated = deciding(signed_at(&retraction, Undo, Role::LegalReview, world.now));
    let rejected = rejection(&mut world, "member", dated.clone());
    assert_eq!(rejected, RetractionRejection::Signature);

    world.adopt();
    assert_eq!(world.by("member", dated), Outcome::Accepted);
    assert_eq!(state(&world, &retraction).phase, RetractionPhase::InEffect);
}

#[test]
fn a_retraction_cannot_reach_into_the_future() {
    let mut world = ready();
    let mut retraction = since(START, world.now);
    retraction.filter.stored_until = world.now.plus(DAY);
    let expected = RetractionRejection::StoredUntil;
    assert_eq!(
        rejection(&mut world, "intake-1", entry(&retraction)),
        expected
    );
    retraction.entered_at = world.now.plus(DAY);
    let expected = RetractionRejection::Clock;
    assert_eq!(
        rejection(&mut world, "intake-1", entry(&retraction)),
        expected
    );
}

#[test]
fn the_true_record_can_have_the_id_of_the_wrong_one() {
    let mut world = ready();
    store(&mut world, Some(1), ago(50).start());
    world.wait(1);
    let from = world.now;
    store(&mut world, Some(2), ago(40).start());
    retract(&mut world, from);
    assert_eq!(spans(&world, 2, 1), [(ago(50), NumberEnd::Open)]);
    // The second copy is a duplicate, also once the wrong record is gone.
    store(&mut world, Some(3), ago(40).start());
    store(&mut world, Some(3), ago(40).start());
    assert_eq!(selected(&world, 45, 1), [50, 40]);
    assert_eq!(delete_after(&mut world, 7), 1);
    world.certificate();
    assert_eq!(selected(&world, 45, 1), [50, 40]);
}

#[test]
fn a_search_does_not_find_a_retracted_number() {
    let mut world = World::ready();
    world.adopt();
    store_for(&mut world, 1, Some(7), START.minus(DAY / 24));
    world.wait(1);
    let from = world.now;
    store_for(&mut world, 2, Some(7), START.minus(DAY / 12));
    let found = |world: &World| {
        let labels = find_all_in(&mut world.clone(), Category::Phone, 7).1;
        let mut subjects: Vec<_> = labels.iter().map(|label| label.subject).collect();
        subjects.sort_unstable();
        subjects
    };
    assert_eq!(found(&world), [subject(1), subject(2)]);
    retract(&mut world, from);
    assert_eq!(found(&world), [subject(1)]);
}

#[test]
fn a_hold_keeps_retracted_records_and_their_capsules() {
    let mut world = ready();
    store(&mut world, Some(1), ago(40).start());
    let mut hold = holds::order(&world, 1, 1);
    hold.scope = window(45, 35);
    holds::place(&mut world, &hold);
    holds::agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);
    retract(&mut world, START);
    let period = kid(&world.newest_certificate().certificate.body.id(), 0);
    let held = query::held_evidence(&world.store, (hold.id(), period), 0, 10).unwrap();
    assert_eq!(held.unwrap().records.len(), 1);
    assert_eq!(delete_after(&mut world, 8), 0);
    holds::agree(&mut world, hold.id(), HoldAction::Release, hold.expires_at);
    assert_eq!(delete_after(&mut world, 1), 1);
}

/// Otherwise a number that is sent again goes under a newer pseudonym key, where its ending is not.
#[test]
fn edges_find_retracted_numbers_and_endings_for_seven_days_and_never_a_hold() {
    let mut world = ready();
    store(&mut world, Some(1), ago(40).start());
    let ending = Ending::new(
        subject(2),
        event_time(ago(38).start()),
        EndingKind::AnyNumber,
    );
    report_all(&mut world, vec![ending]);

    let mut hold = holds::order(&world, 1, 1);
    hold.scope = window(45, 35);
    holds::place(&mut world, &hold);
    holds::agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);

    let subjects = [1, 2, 3].map(subject);
    let found = |world: &World| {
        let in_use = query::subjects_with_numbers(&world.store, &subjects).unwrap();
        let endable = query::endable_subjects(&world.store, &subjects).unwrap();
        assert_eq!(in_use, endable);
        in_use
    };

    retract(&mut world, START);
    assert_eq!(found(&world), [true, true, false]);

    assert_eq!(delete_after(&mut world, 8), 0, "the hold keeps the number");
    assert_eq!(found(&world), [false, false, false]);
}

#[test]
fn an_open_request_keeps_retracted_records() {
    let mut world = ready();
    store(&mut world, Some(1), ago(40).start());
    let mut request = world.request(1, 1);
    (request.scope, request.not_after) = (window(45, 35), START.plus(DAY * 10));
    let outcome = world.submit(&request);
    assert_matches!(outcome, Outcome::RequestLogged { count: 1, .. });
    retract(&mut world, START);
    assert_eq!(delete_after(&mut world, 8), 0);
    assert_eq!(delete_after(&mut world, 4), 1);
}

#[test]
fn a_freeze_stops_the_deletion_but_not_an_undoing() {
    let mut world = ready();
    store(&mut world, Some(1), ago(40).start());
    let retraction = retract(&mut world, START);
    freeze(&mut world);
    world.now = world.now.plus(DAY * 8);
    let delete = CommandBody::Retraction(RetractionStep::Delete);
    assert_eq!(refused(&mut world, "vault-1", delete), Rejection::Frozen);
    act(&mut world, &retraction, Undo, &Role::ALL);
    assert_eq!(kept(&world, 1), 1);
}

#[test]
fn a_minimum_that_counts_from_a_numbers_end_counts_from_the_retraction() {
    let mut world = numbers_in_use::ready();
    store(&mut world, Some(1), ago(100).start());
    retract(&mut world, START);
    assert_eq!(delete_after(&mut world, 29), 0);
    assert_eq!(delete_after(&mut world, 2), 1);
}

/// The policy keeps a number for 60 days after its end. That time passes while the end is retracted.
#[test]
fn a_number_is_deleted_after_an_undoing_has_brought_its_end_back() {
    for is_replaced in [false, true] {
        let mut world = numbers_in_use::ready();
        store(&mut world, Some(1), ago(200).start());
        store_for(&mut world, 2, Some(3), ago(201).start());
        world.wait(1);

        let from = world.now;
        if is_replaced {
            store(&mut world, Some(2), ago(50).start());
        } else {
            let at = event_time(ago(50).start());
            report_all(
                &mut world,
                vec![Ending::new(subject(1), at, EndingKind::AnyNumber)],
            );
        }
        let retraction = retract(&mut world, from);
        assert_eq!(delete_after(&mut world, 20), 0);
        sweep(&mut world);
        assert_eq!(kept(&world, 1), 1);

        act(&mut world, &retraction, Undo, &Role::ALL);
        assert_eq!(kept(&world, 1), 1 + usize::from(is_replaced));
        assert_eq!(delete_after(&mut world, 0), 0);
        sweep(&mut world);
        let left = [kept(&world, 1), kept(&world, 2)];
        assert_eq!(left, [usize::from(is_replaced), 1]);
        check_backup(&world.store);
    }
}

/// The number's 60 days end on the second day of the retraction.
#[test]
fn an_undoing_from_before_the_upgrade_has_its_numbers_checked_too() {
    let mut world = numbers_in_use::at_version(version_before(Feature::LateUndoing));
    numbers_in_use::lasting(&mut world);
    store(&mut world, Some(1), ago(200).start());
    world.wait(1);
    let from = world.now;
    store(&mut world, Some(2), ago(58).start());

    let retraction = retract(&mut world, from);
    delete_after(&mut world, 3);
    sweep(&mut world);
    act(&mut world, &retraction, Undo, &Role::ALL);

    // A replica of that release writes nothing for the check, so this one must wait.
    for left in [2, 1] {
        delete_after(&mut world, 10);
        sweep(&mut world);
        assert_eq!(kept(&world, 1), left);
        world.adopt();
    }
}

#[test]
fn only_a_days_budget_of_records_is_deleted_in_a_day() {
    let mut world = ready();
    for _ in 0..11 {
        let records = (0..1000).map(|_| world.record(1, ago(40))).collect();
        send(&mut world, records);
    }
    let retraction = retract(&mut world, START);
    assert_eq!(delete_after(&mut world, 7), 10_000);
    assert_eq!(delete_after(&mut world.clone(), 1), 1000);

    // An undoing saves the rest.
    act(&mut world, &retraction, Undo, &Role::ALL);
    assert_eq!(delete_after(&mut world, 1), 0);
    assert_eq!(kept(&world, 1), 1000);
}

/// The retraction is stored, and becomes final, as in the release that could not undo it then.
#[test]
fn a_held_record_comes_back_after_the_seventh_day_once_all_vaults_are_upgraded() {
    let mut world = World::governed();
    world.adopt_version(version_before(Feature::LateUndoing));
    store(&mut world, Some(1), ago(40).start());
    store_for(&mut world, 2, Some(2), ago(41).start());
    let mut hold = holds::order(&world, 1, 1);
    hold.scope = window(45, 35);
    holds::place(&mut world, &hold);
    holds::agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);
    let retraction = retract(&mut world, START);
    assert_eq!(delete_after(&mut world, 20), 1);

    // A replica of that release rejects the undoing, so this one must too.
    let late = deciding(signed(&retraction, Undo, Role::Workflow));
    let expected = RetractionRejection::Phase(RetractionPhase::Final);
    assert_eq!(rejection(&mut world, "member", late), expected);

    world.adopt();
    act(&mut world, &retraction, Undo, &[Role::Workflow]);
    assert_eq!(kept(&world, 1), 0);
    act(&mut world, &retraction, Undo, &[Role::LegalReview]);
    assert_eq!([kept(&world, 1), kept(&world, 2)], [1, 0]);
    assert!(state(&world, &retraction).was_undone_late());
    assert_eq!(logged_phases(&world).last(), Some(&RetractionPhase::Undone));

    holds::agree(&mut world, hold.id(), HoldAction::Release, hold.expires_at);
    assert_eq!(delete_after(&mut world, 2), 0);
}

/// Continues the log under a new origin, as after a restore.
fn restore(world: &mut World) {
    let next = continuation::ended(world, "a fire");
    for role in Role::ALL {
        for number in 1..=2 {
            continuation::sign(world, &next, role, number);
        }
    }
    let unfrozen = world.by("operator", CommandBody::Unfreeze);
    assert_eq!(unfrozen, Outcome::Accepted);
}

#[test]
fn a_restore_pauses_a_deletion_because_a_late_undoing_may_be_lost() {
    let mut world = ready();
    // The policy keeps this record for two days after the retraction's seventh.
    store(&mut world, Some(1), ago(21).start());
    retract(&mut world, START);
    assert_eq!(delete_after(&mut world, 7), 0);
    assert_eq!(delete_after(&mut world.clone(), 3), 1);

    restore(&mut world);
    assert_eq!(logged_phases(&world), [RetractionPhase::Final]);
    assert_eq!(delete_after(&mut world, 6), 0);
    assert_eq!(delete_after(&mut world, 1), 1);
}

#[test]
fn after_a_restore_the_reviewers_have_seven_days_again() {
    let mut world = ready();
    store(&mut world, Some(1), ago(40).start());
    retract(&mut world, START);
    world.now = world.now.plus(DAY);

    restore(&mut world);
    assert_eq!(logged_phases(&world), [RetractionPhase::InEffect]);
    assert_eq!(delete_after(&mut world, 6), 0);
    assert_eq!(delete_after(&mut world, 1), 1);
}

#[test]
fn a_partition_checks_the_signatures_and_the_seven_days_itself() {
    let mut home = World::partitioned(COUNT);
    let mut further = World::further(&home, 1);
    home.adopt();
    further.adopt();

    let account = subject_in(1);
    let records = (0..3).map(|_| further.record(account, ago(40))).collect();
    send(&mut further, records);

    // A partition deletes only with its home group's recent permission.
    let delete_after = |world: &mut World, days: u32| {
        world.now = world.now.plus(DAY * days);
        let leaves = world.history.len() as u64;
        allow(world, leaves, 365);
        delete_after(world, 0)
    };

    let copying = |state: &RetractionState, phase| {
        let mut state = Box::new(state.clone());
        state.phase = phase;
        CommandBody::Retraction(RetractionStep::Copy(state))
    };

    let retraction = retract(&mut home, START);
    let agreed = state(&home, &retraction);
    let mut half = agreed.clone();
    let mut wider = agreed.clone();
    half.decisions.pop();
    wider.retraction.filter.stored_from = Timestamp(0);

    for (state, phase) in [
        (&half, RetractionPhase::InEffect),
        (&wider, RetractionPhase::InEffect),
        (&agreed, RetractionPhase::Undone),
    ] {
        let rejected = rejection(&mut further, "vault-1", copying(state, phase));
        assert_eq!(rejected, RetractionRejection::Unproven);
    }

    assert_eq!(kept(&further, account), 3);

    further.by("vault-1", copying(&agreed, RetractionPhase::InEffect));
    assert_eq!(kept(&further, account), 0);
    assert_eq!(
        delete_after(&mut further.clone(), 9),
        0,
        "the home group may have undone it"
    );

    let mut hurried = further.clone();
    hurried.by("vault-1", copying(&agreed, RetractionPhase::Final));
    assert_eq!(delete_after(&mut hurried, 6), 0);
    assert_eq!(delete_after(&mut hurried, 1), 3);

    // An undoing also reaches a partition that has been told to delete.
    further.by("vault-1", copying(&agreed, RetractionPhase::Final));
    act(&mut home, &retraction, Undo, &Role::ALL);
    further.by(
        "vault-1",
        copying(&state(&home, &retraction), RetractionPhase::Undone),
    );
    further.by("vault-1", copying(&agreed, RetractionPhase::Final));
    assert_eq!(delete_after(&mut further, 9), 0);
    assert_eq!(kept(&further, account), 3);
}

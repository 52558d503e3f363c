//! Tests that a shard remembers the times for which it may have lost writes.

use std::assert_matches;

use bailiwick_envelope::event::LoggedEvent;
use bailiwick_envelope::loss::Loss;
use bailiwick_envelope::signers::Right;
use bailiwick_shard::rejection::SignerRejection;
use bailiwick_shard::{
    CONFIRM_WITHIN, CommandBody, Feature, Outcome, Rejection, query, record_loss,
};
use bailiwick_types::{Role, Timestamp};

use crate::compat::version_before;
use crate::world::*;
use crate::{backups, continuation, signed};

fn losses(world: &World) -> Vec<Loss> {
    query::losses(&world.store).unwrap()
}

fn recover(world: &mut World, from: Timestamp) {
    let outcome = world.by("operator", CommandBody::RecordLoss { from });
    assert_eq!(outcome, Outcome::Accepted);
}

fn resume(world: &mut World) -> Timestamp {
    world.wait(60);
    let case = "2026/1".to_owned();
    let outcome = world.by("intake-1", CommandBody::LogLookups { case, accounts: 1 });
    assert_eq!(outcome, Outcome::Accepted);
    world.now
}

#[test]
fn a_loss_lasts_until_the_next_accepted_command() {
    let mut world = World::ready();
    world.adopt();
    assert_eq!(losses(&world), []);

    record_loss(&mut world.store, START).unwrap();

    // A second restore before the group has resumed does not shorten the loss.
    world.wait(60);
    let later = world.now;
    recover(&mut world, later);

    let reason = String::new();
    let outcome = world.by("operator", CommandBody::Freeze { reason });
    assert_matches!(outcome, Outcome::Rejected(_));
    assert_eq!(losses(&world), [Loss::new(START, None)]);

    let first = Loss::new(START, Some(resume(&mut world)));
    let from = resume(&mut world);
    assert_eq!(losses(&world), [first]);

    recover(&mut world, from);
    let second = Loss::new(from, Some(resume(&mut world)));
    assert_eq!(losses(&world), [first, second]);
}

#[test]
fn a_loss_outlasts_the_end_of_the_audit_log() {
    let mut world = World::ready();
    world.adopt();
    recover(&mut world, START);
    let statement = continuation::ended(&mut world, "a fire");
    assert_eq!(losses(&world), [Loss::new(START, None)]);
    world.wait(60);
    for role in Role::ALL {
        for number in 1..=2 {
            continuation::sign(&mut world, &statement, role, number);
        }
    }
    assert_eq!(losses(&world), [Loss::new(START, Some(world.now))]);
}

#[test]
fn a_loss_stays_open_until_every_replica_would_end_it() {
    let mut world = World::blank();
    recover(&mut world, Timestamp(0));
    world.genesis();
    assert_eq!(losses(&world), [Loss::new(Timestamp(0), None)]);
    world.wait(60);
    world.adopt();
    assert_eq!(losses(&world), [Loss::new(Timestamp(0), Some(world.now))]);
}

#[test]
fn the_oldest_of_many_losses_are_joined_and_not_dropped() {
    let mut world = World::ready();
    world.adopt();
    let mut ends = vec![START];
    for _ in 0..66 {
        let from = world.now;
        recover(&mut world, from);
        ends.push(resume(&mut world));
    }
    let losses = losses(&world);
    assert_eq!(losses.len(), 64);
    assert_eq!(losses[0], Loss::new(START, Some(ends[3])));
}

fn declare(world: &mut World, operator: &str, since: Option<Timestamp>) {
    world.wait(60);
    let outcome = signed::send(world, operator, CommandBody::DeclareLoss(since));
    assert_eq!(outcome, Outcome::Accepted);
}

#[test]
fn one_operator_declares_a_loss_and_only_two_can_shorten_or_withdraw_it() {
    let mut world = signed::rooted();
    world.adopt();
    let [early, typed, late] = [1, 2, 3].map(|day| Some(Timestamp::from_seconds(day * 86_400)));

    declare(&mut world, "olga", typed);
    let until = Some(world.now);
    let lost_since = |since: Option<Timestamp>| [Loss::new(since.unwrap(), until)];
    assert_eq!(losses(&world), lost_since(typed));

    // One operator alone can move the loss's start earlier, and its end stays.
    declare(&mut world, "olga", early);
    assert_eq!(losses(&world), lost_since(early));

    // The same operator does not count twice, and the second must agree with the first in time.
    declare(&mut world, "olga", late);
    declare(&mut world, "olga", late);
    declare(&mut world, "omar", typed);
    world.wait(CONFIRM_WITHIN.as_secs());
    declare(&mut world, "olga", typed);
    assert_eq!(losses(&world), lost_since(early));
    declare(&mut world, "omar", typed);
    assert_eq!(losses(&world), lost_since(typed));

    // A withdrawal leaves the losses that the group has had itself.
    let from = world.now;
    recover(&mut world, from);
    declare(&mut world, "omar", None);
    let own = Loss::new(from, Some(world.now));
    assert_eq!(losses(&world), [lost_since(typed)[0], own]);
    declare(&mut world, "olga", None);
    assert_eq!(losses(&world), [own]);
}

#[test]
fn repeating_the_time_in_effect_cancels_a_waiting_shortening_or_withdrawal() {
    let [typed, late] = [1, 2].map(|day| Some(Timestamp::from_seconds(day * 86_400)));
    for waiting in [late, None] {
        let mut world = signed::rooted();
        world.adopt();
        declare(&mut world, "olga", typed);
        let declared = losses(&world);

        declare(&mut world, "olga", waiting);
        declare(&mut world, "olga", typed);
        declare(&mut world, "omar", waiting);
        assert_eq!(losses(&world), declared);

        declare(&mut world, "olga", waiting);
        assert_eq!(query::declared_loss(&world.store).unwrap().since(), waiting);
    }
}

/// The third operator also makes more declarations than a group keeps.
#[test]
fn a_third_operator_cannot_keep_cancelling_a_correction() {
    let start = |day: u64| Some(Timestamp::from_seconds(day * 86_400));
    let since = |world: &World| query::declared_loss(&world.store).unwrap().since();
    let corrected = |version| {
        let mut world = signed::rooted();
        world.adopt_version(version);
        let mut staff = signed::staff();
        staff.insert(signed::grant(Right::Operator, "otto"));
        signed::trust(&mut world, staff);

        declare(&mut world, "otto", start(100));
        declare(&mut world, "olga", None);
        declare(&mut world, "otto", start(100));
        declare(&mut world, "otto", start(200));

        // Olga has not seen this longer loss, so her step does not withdraw it.
        declare(&mut world, "otto", start(99));
        let mut unseen = world.clone();
        declare(&mut unseen, "omar", None);
        assert_eq!(since(&unseen), start(99));

        declare(&mut world, "olga", None);
        for day in (30..99).rev() {
            declare(&mut world, "otto", start(day));
        }
        assert_eq!(since(&world), start(30));

        declare(&mut world, "omar", None);
        world
    };

    let earlier = corrected(version_before(Feature::OwnLossSteps));
    assert_eq!(since(&earlier), start(30));
    let mut world = corrected(Feature::OwnLossSteps.version());
    assert_eq!(since(&world), None);

    // The two steps are used up, so neither helps to withdraw a later declaration.
    declare(&mut world, "otto", start(1));
    declare(&mut world, "omar", None);
    assert_eq!(since(&world), start(1));
}

/// Puts the shard through a backup and a restore, and returns the loss that this adds.
fn restore(world: &mut World) -> Loss {
    let from = world.now;
    world.store = backups::restored(&world.store);
    record_loss(&mut world.store, from).unwrap();
    Loss::new(from, Some(resume(world)))
}

#[test]
fn a_corrected_or_withdrawn_loss_stays_so_after_a_restore() {
    let [typed, late] = [1, 2].map(|day| Some(Timestamp::from_seconds(day * 86_400)));
    for agreed in [late, None] {
        let mut world = signed::rooted();
        world.adopt();
        declare(&mut world, "olga", typed);
        let until = Some(world.now);
        declare(&mut world, "olga", agreed);
        declare(&mut world, "omar", agreed);
        let declared = query::declared_loss(&world.store).unwrap();

        let own = restore(&mut world);
        let mut expected = Vec::from_iter(agreed.map(|since| Loss::new(since, until)));
        expected.push(own);
        assert_eq!(losses(&world), expected);
        assert_eq!(query::declared_loss(&world.store).unwrap(), declared);
    }
}

/// The first operator may have cancelled her step after the backup was taken.
#[test]
fn a_restore_cancels_a_waiting_shortening_or_withdrawal() {
    let [typed, late] = [1, 2].map(|day| Some(Timestamp::from_seconds(day * 86_400)));
    for (waiting, has_resumed) in [(late, true), (late, false), (None, true), (None, false)] {
        let mut world = signed::rooted();
        world.adopt();
        declare(&mut world, "olga", typed);
        declare(&mut world, "olga", waiting);

        world.store = backups::restored(&world.store);
        record_loss(&mut world.store, world.now).unwrap();
        if has_resumed {
            resume(&mut world);
        }

        declare(&mut world, "omar", waiting);
        assert_eq!(query::declared_loss(&world.store).unwrap().since(), typed);
        declare(&mut world, "olga", waiting);
        assert_eq!(query::declared_loss(&world.store).unwrap().since(), waiting);
    }
}

#[test]
fn a_declared_loss_needs_an_operators_signature_and_is_logged() {
    let mut world = signed::rooted();
    world.adopt();
    let body = CommandBody::DeclareLoss(Some(START));
    let unsigned = signed::refused(&mut world, "olga", body.clone());
    let signer = "an operator".to_owned();
    assert_eq!(unsigned, SignerRejection::Unsigned { signer }.into());

    let by_intake = signed::send(&mut world, "intake-1", body);
    assert_matches!(by_intake, Outcome::Rejected(_));
    let future = CommandBody::DeclareLoss(Some(Timestamp(u64::MAX)));
    let outcome = signed::send(&mut world, "olga", future);
    assert_eq!(outcome, Outcome::Rejected(Rejection::Malformed));
    assert_eq!(losses(&world), []);

    // Repeating the declaration that is in effect logs nothing.
    declare(&mut world, "olga", Some(START));
    declare(&mut world, "omar", Some(START));
    declare(&mut world, "omar", None);

    let declarations = query::declared_loss(&world.store).unwrap().declarations;
    let mut logged = Vec::new();
    for leaf in query::leaves(&world.store, 0, 1024).unwrap() {
        let event = LoggedEvent::Plain(&leaf.content);
        if let LoggedEvent::Loss(declaration) = event.with_losses(&declarations) {
            assert_eq!(event.with_losses(&[]), LoggedEvent::Loss(None));
            let declaration = declaration.unwrap();
            logged.push((declaration.by.as_str().to_owned(), declaration.since));
        }
    }

    let expected = [("olga".to_owned(), Some(START)), ("omar".to_owned(), None)];
    assert_eq!(logged, expected);
}

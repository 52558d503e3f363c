//! Tests phone numbers that stay while they are in use: their lasting key periods, their deletion
//! after their end, and the reviewers who may decide on them.

use std::assert_matches;

use bailiwick_envelope::approval::Approval;
use bailiwick_envelope::certificate::{Period, kid};
use bailiwick_envelope::ending::EndingKind;
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::numbers::NumberEnd;
use bailiwick_envelope::offer::KeyOffer;
use bailiwick_envelope::partition::partition_of;
use bailiwick_envelope::proposal::{Change, PolicyStatement};
use bailiwick_envelope::schedule::LASTING;
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_shard::rejection::DecisionRejection;
use bailiwick_shard::{CertificatePlan, CommandBody, CommandVersion, Feature, Outcome, query};
use bailiwick_types::{Category, KeyId, Minute, Role};

use crate::changes;
use crate::compat::version_before;
use crate::erasures::{self, closings, first_period, settle};
use crate::holds::{agree, order, place};
use crate::kept::allow;
use crate::number_order::{CONCEALED, id, report, store, time};
use crate::numbers::{ago, confirm, end, erase, hold, selected, spans, window};
use crate::retention::{kept, sweep};
use crate::world::*;

/// Builds a policy that keeps a number for 30 to 60 days after its end.
fn keeping(version: u32) -> PolicyStatement {
    let mut policy = policy(version, 30);
    policy
        .terms
        .retention
        .as_mut()
        .unwrap()
        .keeps_numbers_in_use = true;
    policy
}

/// Creates a shard under that policy, which has only an ordinary certificate so far.
pub fn without_lasting_keys() -> World {
    at_version(CommandVersion::NEWEST)
}

pub fn at_version(version: CommandVersion) -> World {
    let mut world = World::blank();
    world.genesis();
    world.by("operator", CommandBody::StatePolicy(keeping(1)));
    world.furnish();
    world.adopt_version(version);
    world
}

/// Creates a shard under that policy, whose new sessions belong to a lasting period.
pub fn ready() -> World {
    let mut world = without_lasting_keys();
    lasting(&mut world);
    world
}

fn lasting_plan(world: &World) -> CertificatePlan {
    let period = Period::lasting(world.now);
    CertificatePlan {
        not_before: period.not_before,
        not_after: period.not_after,
        periods: vec![period],
        ..plan(world.now)
    }
}

/// Certifies a lasting period. New sessions then belong to it.
pub fn lasting(world: &mut World) -> KeyId {
    let plan = lasting_plan(world);
    certify(world, plan, None)
}

/// Certifies a plan, in which `newcomer` replaces the reviewer of the first workflow slot.
fn certify(world: &mut World, plan: CertificatePlan, newcomer: Option<&SigningKey>) -> KeyId {
    let periods = plan.periods.len();
    let Outcome::Drafted { draft } = world.by("operator", CommandBody::CallForKeys(plan)) else {
        panic!("a draft");
    };

    for (role, seat) in members() {
        let mut member = world.offer(draft, role, seat).member;
        member.periods.truncate(periods);
        if let Some(key) = newcomer.filter(|_| (role, seat) == (Role::Workflow, slot(1))) {
            member.reviewers = vec![IdentityKey::of(key)];
        }
        let offer = KeyOffer::sign(draft, role, member, &identity(role, seat));
        world.by("member", CommandBody::OfferKeys { offer });
    }

    let body = query::drafts(&world.store)
        .unwrap()
        .pop()
        .unwrap()
        .body
        .unwrap();
    for (role, seat) in members() {
        world.sign(&body, role, seat);
    }

    assert_eq!(world.newest_certificate().certificate.body, body);
    kid(&body.id(), 0)
}

/// Moves to an hour after the start of day `day`, sweeps as a leader would, and returns how many
/// records of the subject are left.
fn left_on(world: &mut World, day: u32) -> usize {
    world.now = START.plus(DAY * day + DAY / 24);
    world.catch_up();
    if query::retention(&world.store, world.now)
        .unwrap()
        .due_since
        .is_some()
    {
        sweep(world);
    }
    kept(world, 1)
}

#[test]
fn a_number_in_use_stays_and_an_ended_one_is_deleted_on_time() {
    let mut world = ready();
    confirm(&mut world, &[(3, 20), (1, 1900), (2, 1826)]);
    assert_eq!(left_on(&mut world, 6), 3);
    assert_eq!(left_on(&mut world, 7), 2, "the first ended years ago");
    assert_eq!(left_on(&mut world, 39), 2);
    assert_eq!(left_on(&mut world, 40), 1);
    assert_eq!(left_on(&mut world, 1826), 1);
    assert_eq!(selected(&world, 1, 0), [20]);

    let now = world.now.minute();
    end(&mut world, &[now]);
    assert_eq!(left_on(&mut world, 1826 + 59), 1);
    assert_eq!(left_on(&mut world, 1826 + 61), 0);
    assert_eq!(
        query::retention(&world.store, world.now).unwrap().deleted,
        3
    );
}

#[test]
fn a_backdated_number_deletes_the_real_one_only_a_week_after_its_arrival() {
    // The false number is the last one, or lies between two confirmations of the real one.
    for real in [&[(1, 300)][..], &[(1, 300), (1, 100)]] {
        let mut world = ready();
        confirm(&mut world, real);
        assert_eq!(left_on(&mut world, 20), real.len());
        lasting(&mut world);
        confirm(&mut world, &[(2, 200)]);
        assert_eq!(left_on(&mut world, 20), real.len() + 1);
        assert_eq!(left_on(&mut world, 26), real.len() + 1);
        assert_eq!(left_on(&mut world, 28), 1);
    }
}

#[test]
fn a_number_that_awaits_its_deletion_is_selected_only_under_a_hold() {
    let mut world = ready();
    confirm(&mut world, &[(1, 300), (2, 200)]);
    assert_eq!(left_on(&mut world, 0), 2);
    assert_eq!(selected(&world, 400, 0), [200]);
    assert_eq!(selected(&world, 250, 240), [0; 0]);
    hold(&mut world, 250, 240);
    assert_eq!(selected(&world, 250, 240), [300]);
    assert_eq!(left_on(&mut world, 30), 2);
}

#[test]
fn an_end_that_is_dated_before_the_retention_hides_no_number_for_a_week() {
    let before = version_before(Feature::DoubtfulRecords);
    for (version, found) in [(before, &[][..]), (CommandVersion::NEWEST, &[300])] {
        let mut ended = at_version(version);
        lasting(&mut ended);
        confirm(&mut ended, &[(1, 300)]);
        assert_eq!(left_on(&mut ended, 20), 1);

        lasting(&mut ended);
        let mut replaced = ended.clone();
        report(&mut ended, EndingKind::AnyNumber, time(200, 0));
        confirm(&mut replaced, &[(2, 200)]);

        for mut world in [ended, replaced] {
            left_on(&mut world, 26);
            assert_eq!(selected(&world, 250, 240), found, "{version:?}");
            left_on(&mut world, 28);
            assert_eq!(selected(&world, 250, 240), [0; 0]);
        }
    }
}

#[test]
fn a_backdated_confirmation_does_not_let_a_backdated_end_hide_its_number() {
    let mut world = ready();
    confirm(&mut world, &[(1, 300)]);
    assert_eq!(left_on(&mut world, 20), 1);
    lasting(&mut world);
    confirm(&mut world, &[(1, 260)]);
    report(&mut world, EndingKind::AnyNumber, time(200, 0));
    assert_eq!(selected(&world, 250, 240), [260]);
}

#[test]
fn without_the_delay_a_replaced_number_is_selected_and_deleted_at_once() {
    let mut world = at_version(version_before(Feature::DelayedNumberDeletion));
    lasting(&mut world);
    confirm(&mut world, &[(1, 300), (2, 200)]);
    assert_eq!(selected(&world, 400, 0), [300, 200]);
    assert_eq!(left_on(&mut world, 0), 1);
}

/// Earlier command versions do not delay the second record, and a replay must not either.
#[test]
fn a_record_waits_for_an_earlier_one_of_its_minute_only_once_events_have_an_order() {
    let before = version_before(Feature::OrderedEvents);
    for (version, left) in [(before, 3), (CommandVersion::NEWEST, 4)] {
        let mut world = at_version(version);
        lasting(&mut world);
        confirm(&mut world, &[(1, 300), (2, 300), (3, 100)]);
        assert_eq!(left_on(&mut world, 5), 3);
        lasting(&mut world);
        confirm(&mut world, &[(2, 200)]);
        assert_eq!(left_on(&mut world, 8), left, "{version:?}");
    }
}

#[test]
fn repeated_confirmations_do_not_pile_up_and_keep_their_start() {
    let mut world = ready();
    confirm(
        &mut world,
        &[(1, 900), (1, 600), (1, 300), (1, 50), (1, 10)],
    );
    assert_eq!(left_on(&mut world, 0), 4);
    assert_eq!(left_on(&mut world, 50), 2);
    assert_eq!(selected(&world, 400, 390), [900]);
    assert_eq!(spans(&world, 1, 0), [(ago(900), NumberEnd::Open)]);
}

#[test]
fn a_hold_keeps_an_ended_number_until_it_expires() {
    let mut world = ready();
    confirm(&mut world, &[(1, 300), (2, 100)]);
    hold(&mut world, 150, 140);
    assert_eq!(left_on(&mut world, 59), 2);
    assert_eq!(left_on(&mut world, 62), 1);
}

#[test]
fn the_duty_to_keep_a_number_counts_from_its_end() {
    let mut world = ready();
    confirm(&mut world, &[(1, 900), (2, 800), (3, 10)]);
    erase(&mut world);
    assert_eq!(kept(&world, 1), 2);
}

#[test]
fn a_lasting_period_takes_no_address_and_is_not_the_current_one() {
    let mut world = ready();
    let session = world.open("edge-1", 1);
    let address = world.record(1, ago(0));
    assert_eq!(address.category, Category::Ip);

    let block = session.block(world.now, vec![address]);
    let outcome = world.by("edge-1", append(&block));
    assert!(
        format!("{outcome:?}").contains("only phone numbers"),
        "{outcome:?}"
    );

    let series = |found: Vec<bailiwick_shard::view::CertificateView>| -> Vec<bool> {
        found
            .iter()
            .map(|listed| listed.certificate.body.is_lasting())
            .collect()
    };
    assert_eq!(
        series(query::newest_certificates(&world.store, world.now).unwrap()),
        [false]
    );
    assert_eq!(
        series(query::lasting_certificates(&world.store, world.now).unwrap()),
        [true]
    );

    for body in [
        CommandBody::CallForKeys(lasting_plan(&world)),
        CommandBody::StatePolicy(keeping(2)),
        CommandBody::ProposeChange(Box::new(Change::Policy(keeping(2)))),
    ] {
        assert_eq!(body.version(), Feature::NumbersInUse.version());
    }
}

#[test]
fn lasting_keys_are_destroyed_once_their_last_number_is_gone() {
    let mut world = without_lasting_keys();
    let kid = lasting(&mut world);
    let is_closed = |world: &mut World, day| {
        left_on(world, day);
        settle(world);
        closings(world).iter().any(|closed| closed.kid == kid)
    };
    assert!(
        !is_closed(&mut world.clone(), 90),
        "it is empty, but has not ended"
    );

    confirm(&mut world, &[(1, 300)]);
    assert!(!is_closed(&mut world, 200));
    let early = world.by("vault-1", CommandBody::ClosePeriod { kid });
    assert_matches!(early, Outcome::Rejected(_));

    end(&mut world, &[ago(0)]);
    assert!(is_closed(&mut world, 201));
    for number in 1..=3 {
        erasures::erase(&mut world, (kid, LASTING), Role::Workflow, number);
    }

    settle(&mut world);
    assert!(query::is_dropped(&world.store, &kid).unwrap());
}

#[test]
fn with_partitions_a_lasting_period_ends_only_if_each_of_them_is_empty() {
    let count = (2..)
        .find(|count| partition_of(&subject(1), *count) > 0)
        .unwrap();
    let mut home = World::partitioned(count);
    home.adopt();

    let mut empty = World::further(&home, partition_of(&subject(1), count));
    empty.adopt();
    let kid = lasting(&mut home);
    let certificate = Box::new(home.newest_certificate().certificate);
    empty.by("vault-1", CommandBody::InstallCertificate { certificate });

    let mut in_use = empty.clone();
    confirm(&mut in_use, &[(1, 3)]);
    let confirms = |world: &mut World, day| {
        world.now = START.plus(DAY * day);
        world.catch_up();
        allow(world, 1, 30);
        query::closing(&world.store, &kid).unwrap().is_some()
    };
    assert!(!confirms(&mut empty, 90), "a number can still arrive");
    assert!(confirms(&mut empty, 93));
    assert!(!confirms(&mut in_use, 93));

    let early = in_use.by("vault-1", CommandBody::EndPeriod { kid });
    assert_matches!(early, Outcome::Rejected(_));

    home.now = empty.now;
    settle(&mut home);
    assert!(closings(&home).iter().all(|closed| closed.kid != kid));

    let emptied = query::emptied_lasting_periods(&home.store, home.now).unwrap();
    assert_eq!(emptied, [kid]);
    home.by("vault-1", CommandBody::ClosePeriod { kid });

    for number in 1..=3 {
        erasures::erase(&mut home, (kid, LASTING), Role::Workflow, number);
    }

    empty.by("vault-1", CommandBody::EndPeriod { kid });
    for world in [&mut home, &mut empty] {
        settle(world);
        assert!(query::is_dropped(&world.store, &kid).unwrap());
    }
}

/// Has the first ordinary period's keys destroyed, and its records dropped.
fn lose_the_first_period(world: &mut World) {
    let due = first_period(world);
    world.now = due.1;
    settle(world);
    for number in 1..=3 {
        erasures::erase(world, due, Role::Workflow, number);
    }
    settle(world);
    assert!(query::is_dropped(&world.store, &due.0).unwrap());
}

#[test]
fn importing_an_earlier_number_again_saves_it() {
    let expiring = |world: &World| -> Vec<_> {
        let counts = query::expiring_numbers(&world.store).unwrap();
        counts
            .iter()
            .map(|expiry| (expiry.lost_at, expiry.count, expiry.is_estimate))
            .collect()
    };

    let mut world = without_lasting_keys();
    confirm(&mut world, &[(1, 400), (2, 300)]);
    assert_eq!(left_on(&mut world, 7), 1, "the number in use stays for now");
    assert_eq!(expiring(&world), [(first_period(&world).1, 1, false)]);

    lasting(&mut world);

    // The record gets the same id again.
    world.records = 1;
    confirm(&mut world, &[(2, 300)]);
    assert_eq!(kept(&world, 1), 2);
    assert_eq!(expiring(&world), []);

    lose_the_first_period(&mut world);
    assert_eq!(selected(&world, 1, 0), [300]);
}

#[test]
fn an_ending_of_a_concealed_record_also_ends_its_lasting_copy() {
    let mut world = without_lasting_keys();
    let at = time(40, 0);
    store(&mut world, Some(CONCEALED), at);
    lasting(&mut world);
    store(&mut world, Some(CONCEALED), at);
    assert_eq!(selected(&world, 1, 0), [40, 40]);
    report(&mut world, EndingKind::Record(id(at)), time(20, 0));
    assert_eq!(selected(&world, 1, 0), [0; 0]);
}

#[test]
fn confirmations_under_ordinary_keys_do_not_replace_the_lasting_one() {
    let mut world = without_lasting_keys();
    confirm(&mut world, &[(1, 400), (1, 200)]);
    lasting(&mut world);
    confirm(&mut world, &[(1, 300)]);
    assert_eq!(left_on(&mut world, 0), 3);
    lose_the_first_period(&mut world);
    assert_eq!(selected(&world, 1, 0), [300]);
}

#[test]
fn losing_a_newer_number_with_its_keys_does_not_revive_the_older_one() {
    let mut world = without_lasting_keys();
    confirm(&mut world, &[(2, 5)]);
    lasting(&mut world);
    confirm(&mut world, &[(1, 300)]);
    lose_the_first_period(&mut world);
    assert_eq!(selected(&world, 1, 0), [0; 0]);
    assert_eq!(left_on(&mut world, 54), 1);
    assert_eq!(left_on(&mut world, 55), 0);
}

#[test]
fn turning_the_setting_off_counts_from_the_confirmation_again() {
    let mut world = ready();
    confirm(&mut world, &[(1, 300)]);
    assert_eq!(left_on(&mut world, 0), 1);
    let next = Change::Policy(policy(2, 30));
    changes::propose(&mut world, "operator-1", &next);
    changes::confirm(&mut world, "operator-2", &next);
    world.wait(86_400);
    world.by("vault-1", CommandBody::Settle);
    assert_eq!(left_on(&mut world, 2), 0);
}

#[test]
fn a_later_reviewer_decides_at_once_only_on_lasting_periods_and_later_requests() {
    let newcomer = SigningKey::from_bytes(&[250; 32]);
    for (is_lasting, joins_first, may_decide) in [
        (true, true, true),
        (true, false, false),
        (false, true, false),
    ] {
        let mut world = if is_lasting {
            ready()
        } else {
            without_lasting_keys()
        };
        confirm(&mut world, &[(1, 300)]);

        let plan = plan(world.now);
        if joins_first {
            certify(&mut world, plan.clone(), Some(&newcomer));
        }

        let request = world.submitted(1, 1);
        if !joins_first {
            certify(&mut world, plan, Some(&newcomer));
        }

        let approval = Approval::sign(world.statement(request, Role::Workflow, 1), &newcomer);
        let outcome = world.by("newcomer", decide(approval));
        assert_eq!(
            matches!(outcome, Outcome::Decided { .. }),
            may_decide,
            "{outcome:?}"
        );
    }
}

#[test]
fn a_later_reviewer_decides_on_ordinary_periods_a_day_after_the_certificate() {
    let newcomer = SigningKey::from_bytes(&[250; 32]);
    let earlier = version_before(Feature::LaterReviewers);
    for (version, seconds, has_left, may_decide) in [
        (CommandVersion::NEWEST, 86_400, false, true),
        (CommandVersion::NEWEST, 86_000, false, false),
        (CommandVersion::NEWEST, 86_400, true, false),
        (earlier, 86_400, false, false),
    ] {
        let mut world = at_version(version);
        confirm(&mut world, &[(1, 300)]);
        let mut request = world.request(1, 1);
        request.not_after = world.now.plus(DAY * 3);

        let first = plan(world.now);
        certify(&mut world, first, Some(&newcomer));
        world.wait(seconds);
        world.catch_up();

        let routine = plan(world.now);
        certify(&mut world, routine, (!has_left).then_some(&newcomer));
        world.submit(&request);

        // The time of the request counts, and not that of the decision.
        world.wait(3600);
        let statement = world.statement(request.id(), Role::Workflow, 1);
        let outcome = world.by("newcomer", decide(Approval::sign(statement, &newcomer)));
        if may_decide {
            assert_matches!(outcome, Outcome::Decided { .. });
        } else {
            let role = Role::Workflow;
            let slot = slot(1);
            let refused = DecisionRejection::NotReviewer { role, slot };
            assert_eq!(outcome, Outcome::Rejected(refused.into()));
        }
    }
}

#[test]
fn among_partitions_a_hold_keeps_the_periods_of_earlier_numbers() {
    for (categories, holds) in [(vec![Category::Phone], 1), (vec![Category::Ip], 0)] {
        let mut world = World::blank();
        world.genesis();
        world.by("system", CommandBody::SetPartitions { count: 2 });
        world.by("operator", CommandBody::StatePolicy(policy(1, 365)));
        world.furnish();
        world.adopt();
        world.wait(10 * 86_400);

        let mut hold = order(&world, 1, 1);
        hold.scope = window(1, 0);
        hold.scope[0].categories = categories;
        hold.scope[0].from = world.now.minute();
        hold.scope[0].to = Minute(hold.scope[0].from.0 + 1);
        place(&mut world, &hold);
        agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);
        world.now = first_period(&world).1;
        settle(&mut world);
        assert_eq!(closings(&world)[0].holds.len(), holds);
    }
}

//! Tests changes of the pseudonym key against a model that knows accounts and no keys. Each machine
//! gets its bundle at a moment of its own.

use std::collections::BTreeSet;

use bailiwick_envelope::hold::HoldOrder;
use bailiwick_envelope::pseudonym_keys::{NOTICE, ScheduledKey, key_at};
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::signers::Signers;
use bailiwick_shard::{CommandBody, Outcome, Rejection, query};
use bailiwick_threshold::{PseudonymKey, pseudonym};
use bailiwick_types::{Category, Minute, Role, Slot, SubjectPseudonym};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use crate::backups::check_backup;
use crate::holds::{order, place};
use crate::signed::publish;
use crate::world::*;

/// Returns the keys of a machine whose bundle has later keys with these earliest starts.
fn keys(starts: &[Minute]) -> PseudonymKey {
    let first = PseudonymKey::new(1, [1; 32]);
    starts.iter().zip(2..).fold(first, |key, (start, secret)| {
        key.with_successor(&[secret; 32], *start)
    })
}

fn load_bundle(world: &mut World, seats: &[(Role, Slot)], key: &PseudonymKey) {
    let grants = key.successors().map(|key| key.to_grant()).collect();
    publish(world, seats, &Signers::new(grants, 1));
}

fn schedule(world: &World) -> Vec<ScheduledKey> {
    query::pseudonym_keys(&world.store).unwrap()
}

fn first_pseudonym(account: u8) -> SubjectPseudonym {
    pseudonym(&keys(&[]), &format!("account-{account}"))
}

fn scope(account: u8, from: Minute, to: Minute) -> Vec<ScopeLine> {
    vec![ScopeLine {
        subject: first_pseudonym(account),
        categories: vec![Category::Ip],
        from,
        to,
    }]
}

/// Stores an address as an edge does, and returns its pseudonym.
fn store(world: &mut World, key: &PseudonymKey, account: u8, minute: Minute) -> SubjectPseudonym {
    let number = key_at(&schedule(world), minute);
    let mut record = world.record(0, minute);
    while record.category != Category::Ip {
        record = world.record(0, minute);
    }
    let subject = key.pseudonym_under(number, first_pseudonym(account));
    record.subject = subject;
    let mut session = world.open("edge-1", world.records as u8);
    assert!(world.append(&mut session, vec![record]).is_empty());
    subject
}

/// How often the histories met the cases that matter.
#[derive(Debug, Default)]
struct Coverage {
    refusals: usize,
    answers_from_several_keys: usize,
    later_records_held: usize,
}

fn run_history(seed: u64, coverage: &mut Coverage) {
    let mut rng = StdRng::seed_from_u64(seed);
    let mut world = World::governed();
    world.adopt();

    let mut starts: Vec<Minute> = Vec::new();
    let mut intake_has = 0;
    let mut approvers_have = vec![0; members().len()];
    let mut records: Vec<(u8, Minute, SubjectPseudonym)> = Vec::new();

    let mut holds: Vec<(u8, HoldOrder)> = Vec::new();
    for step in 0..150 {
        world.wait(rng.random_range(1..400));
        let now = world.now.minute();
        let account = rng.random_range(0..3);
        let from = Minute(now.0 - rng.random_range(1..600));
        let intake = keys(&starts[..intake_has]);
        let is_current = intake_has == starts.len();

        let mut outcome = Outcome::Accepted;
        match rng.random_range(0..40) {
            0..2 if starts.len() < 3 => starts.push(world.now.plus(NOTICE).minute()),
            2 => intake_has = starts.len(),
            3..14 => {
                let seat = rng.random_range(0..approvers_have.len());
                approvers_have[seat] = starts.len();
                load_bundle(&mut world, &members()[seat..=seat], &keys(&starts));
            }
            14..17 => {
                let mut hold = order(&world, 0, step);
                hold.scope = scope(account, from, Minute(now.0 + rng.random_range(1..120)));
                intake.cover(&mut hold.scope, &mut hold.salt);
                outcome = place(&mut world, &hold);
                if matches!(outcome, Outcome::HoldChanged { until, .. } if until > world.now) {
                    holds.push((account, hold));
                }
            }
            17 if !holds.is_empty() => {
                let hold = holds.remove(0).1.id();
                world.by("intake-1", CommandBody::CancelHold { hold });
            }
            18..24 => {
                let to = Minute(rng.random_range(from.0..=now.0) + 1);
                let mut request = world.request(0, step);
                request.scope = scope(account, from, to);
                intake.cover(&mut request.scope, &mut request.salt);
                assert_eq!(request.subject_count(), 1);

                outcome = world.submit(&request);
                if let Outcome::RequestLogged { count, .. } = outcome {
                    let asked: Vec<_> = records
                        .iter()
                        .filter(|(of, minute, _)| *of == account && (from..to).contains(minute))
                        .map(|(.., subject)| subject)
                        .collect();
                    assert_eq!(count as usize, asked.len(), "seed {seed}, step {step}");

                    coverage.answers_from_several_keys +=
                        usize::from(BTreeSet::from_iter(asked).len() > 1);
                }
            }
            _ => {
                let minute = Minute(now.0 - rng.random_range(0..20));
                let subject = store(&mut world, &keys(&starts), account, minute);
                records.push((account, minute, subject));

                for (_, hold) in holds.iter().filter(|(of, _)| *of == account) {
                    let covers = |line: &ScopeLine| line.covers(&subject, Category::Ip, minute);
                    let is_meant = (hold.scope[0].from..hold.scope[0].to).contains(&minute);
                    assert_eq!(
                        hold.scope.iter().any(covers),
                        is_meant,
                        "seed {seed}, step {step}"
                    );
                    coverage.later_records_held += usize::from(is_meant && !is_current);
                }
            }
        }

        if let Outcome::Rejected(rejection) = outcome {
            let is_missing = matches!(rejection, Rejection::PseudonymKeyMissing { .. });
            assert!(is_missing && !is_current, "seed {seed}: {rejection}");
            coverage.refusals += 1;
        }

        // Each committee needs two of its approvers.
        let agreed = approvers_have.chunks(3).map(|committee| {
            let mut committee = committee.to_vec();
            committee.sort_unstable();
            committee[1]
        });
        assert_eq!(Some(schedule(&world).len()), agreed.min(), "seed {seed}");
    }

    check_backup(&world.store);
}

#[test]
fn every_accepted_request_and_hold_covers_the_records_under_all_keys() {
    let mut coverage = Coverage::default();
    for seed in 0..24 {
        run_history(seed, &mut coverage);
    }
    let least = coverage
        .refusals
        .min(coverage.answers_from_several_keys)
        .min(coverage.later_records_held);
    assert!(least >= 10, "{coverage:?}");
}

#[test]
fn a_key_waits_for_an_earlier_hold_and_outlasts_a_return_to_the_old_bundle() {
    let mut world = World::governed();
    world.adopt();
    let now = world.now.minute();
    store(&mut world, &keys(&[]), 1, now);

    let mut hold = order(&world, 0, 1);
    hold.scope = scope(1, Minute(0), Minute(u32::MAX));
    place(&mut world, &hold);
    load_bundle(&mut world, &members(), &keys(&[now]));
    assert_eq!(schedule(&world)[0].starts, Minute(u32::MAX));

    world.wait(3600);
    world.by("intake-1", CommandBody::CancelHold { hold: hold.id() });
    let scheduled = schedule(&world);
    assert_eq!(scheduled[0].starts, Minute(world.now.minute().0 + 16));

    world.wait(3600);
    load_bundle(&mut world, &members(), &keys(&[]));
    assert_eq!(schedule(&world), scheduled);

    let refusal = Outcome::Rejected(Rejection::PseudonymKeyMissing { number: 2 });
    assert_eq!(world.submit(&world.request(1, 1)), refusal);
}

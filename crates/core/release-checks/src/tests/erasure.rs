//! Tests that an approver destroys and attests a period's keys when they are due, and that
//! restoring a backup does not bring them back.

use std::assert_matches;
use std::cell::RefCell;
use std::time::Duration;

use bailiwick_envelope::certificate::{
    CertificateBody, KeyCertificate, Period, VerifiedCertificate,
};
use bailiwick_envelope::erasure::{
    EraseDecision, EraseIntent, ErasureAttestation, HoldCoverage, decide_erasure,
};
use bailiwick_envelope::header::VerifiedHeader;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::schedule::{
    AHEAD, DAY, Retention, ScheduleError, WEEK, check_begin, periods,
};
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::{Digest, HoldId, KeyId, Role, SlotMask, Timestamp};

use super::world::{MemberWorld, NOON, World, france, offered_body, seat};
use crate::erasure::{ErasureError, OwnErasures, UnverifiedKeys};
use crate::key_lifecycle::KeyLifecycle;
use crate::keys::{DraftKeys, KeysError, MemberKeys};
use crate::release::ReleaseError;

const HOUR: Duration = Duration::from_hours(1);

fn key_lifecycle(world: &World, leaves: &[OpenedLeaf]) -> KeyLifecycle {
    let mut lifecycle =
        KeyLifecycle::for_member(world.member(seat(Role::Workflow, 1)).keys.identity());
    for leaf in leaves {
        let read = bailiwick_envelope::Canonical::to_bytes(leaf);
        let read: OpenedLeaf = bailiwick_envelope::Canonical::from_bytes(&read).unwrap();
        assert_eq!(read, *leaf);
        lifecycle.fold(&read);
    }
    lifecycle
}

/// Returns each period of a certificate whose keys the approver holds, with its due time and the
/// decision on destroying it.
fn erasure_decisions(
    keys: &MemberKeys,
    certificate: &VerifiedCertificate,
    holds: &[HoldCoverage],
    now: Timestamp,
) -> Vec<(KeyId, Timestamp, EraseDecision)> {
    let body = certificate.body();
    let thresholds = Role::ALL.map(|role| body.committee(role).threshold);
    let period = |(index, period): (usize, &Period)| {
        let kid = certificate.kid(index).unwrap();
        let erase_by = period.erase_by;
        let decision = decide_erasure(thresholds, erase_by, now, HOUR, holds);
        (kid, erase_by, decision)
    };
    body.periods
        .iter()
        .enumerate()
        .map(period)
        .filter(|(kid, ..)| keys.has_period_key(body.jurisdiction, *kid))
        .collect()
}

fn header(world: &World) -> VerifiedHeader {
    let threshold = |role| world.certificate.body().committee(role).threshold;
    let edge = bailiwick_envelope::IdentityKey::of(&world.edge);
    let header = world.header.clone();
    header
        .verify(
            &edge,
            threshold(Role::Workflow),
            threshold(Role::LegalReview),
        )
        .unwrap()
}

/// Returns an approver's keys with a period key restored from a backup.
fn restore_keys(backup: &[u8; 32], kid: KeyId) -> UnverifiedKeys {
    let identity = bailiwick_envelope::sha256(b"workflow-1").0;
    let identity = bailiwick_envelope::SigningKey::from_bytes(&identity);
    let mut keys = MemberKeys::new("workflow-1".parse().unwrap(), identity);
    keys.insert(france(), kid, DecapsulationKey::from_bytes(backup));
    UnverifiedKeys::new(keys)
}

/// Attack: an approver's disk is restored from a backup that predates a key's destruction. The key
/// must be destroyed again before any key is used, and no key is used until the approver has read
/// the log up to a cosigned checkpoint.
#[test]
fn restored_keystore_reerases() {
    let none = OwnErasures::default();
    let mut world = World::new();
    let case = world.approved_case();
    let seat = seat(Role::Workflow, 1);
    let kid = world.certificate.kid(0).unwrap();
    let approvable = world.approvable(&case, seat).unwrap();
    let order = world.release_order(approvable).unwrap();

    let backup = world
        .member(seat)
        .keys
        .period_key(france(), kid)
        .unwrap()
        .to_bytes();
    let restored_keys = restore_keys(&backup, kid);
    let checkpoint = world.checkpoint();

    let still = key_lifecycle(&world, &world.leaves);
    let (keys, to_erase_again) = restored_keys
        .serve(&(&checkpoint).into(), &still, &none, |_| {
            Err(ErasureError::NoPeriod(kid))
        })
        .unwrap();
    assert!(keys.has_period_key(france(), kid) && to_erase_again.is_empty());

    // Log the intent, destroy the key, and log the attestation.
    let trust = world.trust.clone();
    let index = world.members.iter().position(|m| m.seat == seat).unwrap();
    let keys = &world.members[index].keys;
    let intent = keys.erase_intent(&world.certificate, kid, &trust).unwrap();
    let early = keys.attest_erased(kid, &trust);
    assert_eq!(early, Err(ErasureError::StillHeld(kid)), "no lie is signed");

    world.log_leaf(LeafContent::EraseIntent(intent));
    assert!(world.members[index].keys.erase(france(), kid));
    let attested = world.members[index]
        .keys
        .attest_erased(kid, &trust)
        .unwrap();

    let behind = key_lifecycle(&world, &world.leaves[..world.leaves.len() - 1]);
    let with_intent = key_lifecycle(&world, &world.leaves);
    world.log_leaf(LeafContent::Erased(attested));

    let checkpoint = world.checkpoint();
    let whole = key_lifecycle(&world, &world.leaves);
    assert_eq!(whole.attestations(kid), [attested]);

    // While the approver is behind the cosigned log, no key is used or destroyed.
    for stale in [&behind, &with_intent, &KeyLifecycle::default()] {
        let served =
            restore_keys(&backup, kid).serve(&(&checkpoint).into(), stale, &none, |_| Ok(()));
        let folded = stale.size();
        let size = checkpoint.size();
        assert_matches!(served, Err(ErasureError::Behind { folded: f, size: s }) if (f, s) == (folded, size));
    }

    // If the key cannot be destroyed on disk, no key is used either.
    let failing = restore_keys(&backup, kid).serve(&(&checkpoint).into(), &whole, &none, |kid| {
        Err(ErasureError::NoPeriod(kid))
    });
    assert!(failing.is_err());

    let destroyed = RefCell::new(Vec::new());
    let (keys, to_erase_again) = restore_keys(&backup, kid)
        .serve(&(&checkpoint).into(), &whole, &none, |kid| {
            destroyed.borrow_mut().push(kid);
            Ok::<(), ErasureError>(())
        })
        .unwrap();
    assert_eq!(
        (to_erase_again, destroyed.into_inner()),
        (vec![kid], vec![kid])
    );
    assert!(!keys.has_period_key(france(), kid));

    let answer = keys.acknowledge(&header(&world), &world.certificate, &trust);
    assert_eq!(answer, Err(KeysError::NoKey(kid)));
    let released = order.execute(&keys, &mut world.rng).map(|_| ());
    assert_eq!(released, Err(ReleaseError::NoKey(kid)));
}

/// Attack: a period's destruction is attested, and the log then continues under a new origin that
/// never mentions it. Later an approver's disk is restored from an older backup. Its own signed
/// attestation, which the vaults have kept, makes it destroy the key again.
#[test]
fn a_new_log_brings_no_erased_key_back() {
    let mut world = World::new();
    let seat = seat(Role::Workflow, 1);
    let kid = world.certificate.kid(0).unwrap();
    let keys = &world.member(seat).keys;
    let backup = keys.period_key(france(), kid).unwrap().to_bytes();
    let attestation = ErasureAttestation::sign(kid, seat.role, seat.slot, keys.signing_key());
    let attested = OwnErasures::from_attestations(&keys.identity(), &[attestation]);
    let checkpoint = world.checkpoint();

    let lifecycle = key_lifecycle(&world, &world.leaves);
    assert_eq!(lifecycle.erased_at(kid), None);
    let (keys, to_erase_again) = restore_keys(&backup, kid)
        .serve(&(&checkpoint).into(), &lifecycle, &attested, |_| {
            Ok::<(), ErasureError>(())
        })
        .unwrap();
    assert_eq!(to_erase_again, [kid]);
    assert!(!keys.has_period_key(france(), kid));
}

/// Attack: a vault or another approver logs false erasures, so that an honest approver destroys its
/// keys early. An approver acts only on erasures that it has signed itself.
#[test]
fn erasure_signed_by_another_key_is_ignored() {
    let mut world = World::new();
    let member_seat = seat(Role::Workflow, 1);
    let kid = world.certificate.kid(0).unwrap();
    let backup = world
        .member(member_seat)
        .keys
        .period_key(france(), kid)
        .unwrap()
        .to_bytes();

    let stranger = bailiwick_envelope::SigningKey::from_bytes(&[3; 32]);
    let colleague = world
        .member(seat(Role::Workflow, 2))
        .keys
        .signing_key()
        .clone();
    for key in [&stranger, &colleague] {
        let intent = EraseIntent::sign(kid, member_seat.role, member_seat.slot, world.now, key);
        world.log_leaf(LeafContent::EraseIntent(intent));
        let erased = ErasureAttestation::sign(kid, member_seat.role, member_seat.slot, key);
        world.log_leaf(LeafContent::Erased(erased));
    }

    let checkpoint = world.checkpoint();
    let lifecycle = key_lifecycle(&world, &world.leaves);
    assert_eq!(lifecycle.erased_at(kid), None);

    let attested = OwnErasures::from_attestations(
        &world.member(member_seat).keys.identity(),
        &[&stranger, &colleague]
            .map(|key| ErasureAttestation::sign(kid, member_seat.role, member_seat.slot, key)),
    );
    let (keys, to_erase_again) = restore_keys(&backup, kid)
        .serve(&(&checkpoint).into(), &lifecycle, &attested, |_| {
            Ok::<(), ErasureError>(())
        })
        .unwrap();
    assert!(to_erase_again.is_empty() && keys.has_period_key(france(), kid));

    let (roster, refused) = lifecycle.roster(&world.certificate);
    assert!(refused.is_empty());
    let attested = lifecycle.attestations(kid);
    let status = bailiwick_envelope::erasure::shred_status(&roster, kid, attested).unwrap();
    assert_eq!(
        status.roles.map(|role| role.attested),
        [SlotMask(0), SlotMask(0)]
    );
}

/// Returns a signed certificate with `count` periods for this retention, its body, and the
/// approvers' draft keys.
fn certify(
    world: &mut World,
    retention: &Retention,
    count: usize,
) -> (VerifiedCertificate, CertificateBody, Vec<DraftKeys>) {
    let members = world.members.len();
    let rng = &mut world.rng;
    let keys: Vec<DraftKeys> = (0..members)
        .map(|_| DraftKeys::generate(rng, count))
        .collect();
    let mut body = offered_body(&world.members, &keys, &world.trust, Digest([1; 32]));
    body.periods = periods(retention, NOON, count).unwrap();
    body.not_before = NOON;
    body.not_after = body.periods[count - 1].not_after;

    let sign = |(member, keys): (&MemberWorld, &DraftKeys)| {
        let trust = &world.trust;
        member
            .keys
            .sign_certificate_within(&body, trust, keys, retention)
            .unwrap()
    };

    let signatures = world.members.iter().zip(&keys).map(sign).collect();
    let certificate = KeyCertificate {
        body: body.clone(),
        signatures,
    }
    .verify(world.trust.roster())
    .unwrap();
    (certificate, body, keys)
}

/// Attack: keys are kept too long, through a certificate with late destruction times, a clock that
/// is set back, or an oversight. No approver signs such a certificate. Over more than a month of
/// daily periods, no key outlives the retention plus one period, and none is destroyed before the
/// minimum retention ends.
#[test]
fn no_key_outlives_retention_plus_period() {
    let mut world = World::without_records();
    for member in &mut world.members {
        let held_periods: Vec<KeyId> = member.keys.held_periods(france()).collect();
        for kid in held_periods {
            member.keys.erase(france(), kid);
        }
    }

    let retention = Retention::new(DAY * 7, DAY * 30).unwrap();
    let (certificate, body, mut drafts) = certify(&mut world, &retention, 40);
    assert_bad_schedules_are_refused(&world, &body, &drafts, &retention);

    let trust = world.trust.clone();
    let own_draft = drafts.swap_remove(0);
    let keys = &mut world.members[0].keys;
    keys.adopt(&certificate, &trust, own_draft).unwrap();

    let mut attested = 0;
    let mut log_time = NOON;
    for hour in 0..(40 + 32) * 24u32 {
        let time = NOON.plus(HOUR * hour);
        log_time = log_time.max(time);

        // On every second day the approver's clock is a week behind, so log time must decide.
        let clock = if hour % 48 < 24 {
            time
        } else {
            time.minus(WEEK)
        };

        let now = clock.max(log_time);
        for (kid, erase_by, decision) in erasure_decisions(keys, &certificate, &[], now) {
            if !decision.erases() {
                assert_eq!(decision, EraseDecision::NotDue { erase_by });
                continue;
            }

            keys.erase_intent(&certificate, kid, &trust).unwrap();
            assert!(keys.erase(france(), kid));
            keys.attest_erased(kid, &trust).unwrap();
            attested += 1;
        }

        for (index, period) in body.periods.iter().enumerate() {
            let has_key = keys.has_period_key(france(), certificate.kid(index).unwrap());
            let oldest = period
                .not_before
                .plus(retention.maximum() + retention.period());
            assert!(
                !has_key || time < oldest,
                "period {index} is held in hour {hour}"
            );

            let duty = period.not_after.plus(retention.minimum());
            assert!(
                has_key || time >= duty,
                "period {index} is gone in hour {hour}"
            );
        }
    }

    assert_eq!((attested, keys.held_periods(france()).count()), (40, 0));
}

/// Asserts that no approver signs periods whose keys outlive the retention or are destroyed too
/// early, or that are not one day long.
fn assert_bad_schedules_are_refused(
    world: &World,
    body: &CertificateBody,
    drafts: &[DraftKeys],
    retention: &Retention,
) {
    type Change = fn(&mut CertificateBody);
    let changes: [(Change, ScheduleError); 5] = [
        (
            |body| body.periods[39].erase_by = Timestamp(body.periods[39].erase_by.0 + 1),
            ScheduleError::OutlivesRetention { period: 39 },
        ),
        (
            |body| body.periods[3].erase_by = body.periods[3].not_after.plus(DAY * 6),
            ScheduleError::ErasedEarly { period: 3 },
        ),
        // The minimum retention has passed by then, but the maximum has not.
        (
            |body| body.periods[5].erase_by = body.periods[5].not_after.plus(DAY * 29),
            ScheduleError::ErasedEarly { period: 5 },
        ),
        (
            |body| {
                body.periods.truncate(1);
                body.periods[0].not_after = Timestamp(body.periods[0].not_after.0 + 1);
            },
            ScheduleError::TooLong {
                period: 0,
                allowed: DAY,
            },
        ),
        (
            |body| {
                let period = &mut body.periods[0];
                period.not_before = Timestamp(period.not_before.0 + 1);
            },
            ScheduleError::TooShort {
                period: 0,
                expected: DAY,
            },
        ),
    ];

    for (change, expected) in changes {
        let mut changed = body.clone();
        change(&mut changed);
        for (member, keys) in world.members.iter().zip(drafts) {
            let trust = &world.trust;
            let signed = member
                .keys
                .sign_certificate_within(&changed, trust, keys, retention);
            assert_eq!(signed, Err(ErasureError::Schedule(expected.clone())));
        }
    }

    // If the policy states no retention, the approver's own limits apply.
    let keys = &world.members[0].keys;
    let trust = &world.trust;
    let own_draft = &drafts[0];
    let lasting = |body: &CertificateBody, [least, most]: [u32; 2]| {
        let retention = DAY * least..=DAY * most;
        keys.sign_certificate_lasting(body, trust, own_draft, &retention)
            .map(drop)
    };
    assert_eq!(lasting(body, [30, 30]), Ok(()));

    let early = ScheduleError::ErasedEarly { period: 0 };
    assert_eq!(lasting(body, [31, 366]), Err(early.into()));
    let late = ScheduleError::OutlivesRetention { period: 0 };
    assert_eq!(lasting(body, [1, 29]), Err(late.into()));

    // This period lasts ten years, and its keys are destroyed a month later.
    let mut endless = body.clone();
    let period = &mut endless.periods[0];
    period.not_after = period.not_before.plus(DAY * 3650);
    period.erase_by = period.not_after.plus(DAY * 30);

    let too_long = ScheduleError::TooLong {
        period: 0,
        allowed: WEEK,
    };
    assert_eq!(lasting(&endless, [1, 366]), Err(too_long.into()));

    let mut moment = body.clone();
    let period = &mut moment.periods[0];
    period.not_after = period.not_before.plus(Duration::from_secs(1));
    period.erase_by = period.not_after.plus(DAY * 30);

    let too_short = ScheduleError::TooShort {
        period: 0,
        expected: DAY,
    };
    assert_eq!(lasting(&moment, [1, 366]), Err(too_short.into()));

    // A period that starts too far ahead is refused, however early the certificate itself begins.
    let mut late = body.clone();
    let last = late.periods.last_mut().unwrap();
    assert_eq!(check_begin(body, NOON), Ok(()));

    last.not_before = NOON.plus(AHEAD + DAY);
    assert_eq!(check_begin(&late, NOON), Err(ScheduleError::FarAhead));
}

/// An active hold without enough capsules keeps the keys past their due time, and raises an alarm.
/// Without a hold, the keys are destroyed.
#[test]
fn a_hold_without_capsules_keeps_the_keys() {
    let world = World::without_records();
    let seat = seat(Role::LegalReview, 2);
    let keys = &world.member(seat).keys;
    let erase_by = world.certificate.body().periods[0].erase_by;

    let plan = |kept: Option<[u8; 2]>, now: Timestamp| {
        let cover = |kept: [u8; 2]| HoldCoverage {
            hold: HoldId([1; 32]),
            kept: kept.map(SlotMask),
        };
        let holds: Vec<_> = kept.map(cover).into_iter().collect();
        let decided = erasure_decisions(keys, &world.certificate, &holds, now);
        assert_eq!(decided.len(), 1);
        decided[0].2
    };

    let late = erase_by.plus(DAY * 30);
    assert_eq!(plan(None, late), EraseDecision::Erase);
    assert_matches!(plan(Some([1, 1]), late), EraseDecision::WaitWithAlarm(_));
    assert_matches!(plan(Some([3, 3]), late), EraseDecision::EraseWithAlarm(_));
    assert_eq!(plan(Some([7, 7]), late), EraseDecision::Erase);
}

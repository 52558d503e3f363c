//! Tests an approver's own checks of lasting key periods: whether it signs one, and when it
//! destroys its keys.

use bailiwick_envelope::Canonical;
use bailiwick_envelope::certificate::{CertificateBody, Period};
use bailiwick_envelope::closing::PeriodClosed;
use bailiwick_envelope::proposal::{KeptDays, RetentionTerms};
use bailiwick_envelope::schedule::{DAY, Retention};
use bailiwick_types::Digest;

use super::world::{World, certify_as, offered_body};
use crate::DraftKeys;

pub(super) fn make_lasting(body: &mut CertificateBody) {
    body.periods = vec![Period::lasting(body.not_before)];
    body.not_after = body.periods[0].not_after;
}

/// Attack: an operator or a vault calls for keys that are never destroyed.
#[test]
fn a_member_signs_lasting_keys_only_if_its_own_policy_keeps_numbers() {
    let mut world = World::without_records();
    let keys: Vec<DraftKeys> = (0..world.members.len())
        .map(|_| DraftKeys::generate(&mut world.rng, 1))
        .collect();
    let mut body = offered_body(&world.members, &keys, &world.trust, Digest([1; 32]));
    make_lasting(&mut body);

    let mut longer = body.clone();
    longer.not_after = longer.not_after.plus(DAY);
    longer.periods[0].not_after = longer.not_after;

    for (body, keeps_numbers_in_use, signs) in [
        (&body, true, true),
        (&body, false, false),
        (&longer, true, false),
    ] {
        let kept_days = KeptDays { min: 0, max: 30 };
        let terms = RetentionTerms {
            ip: kept_days,
            phone: kept_days,
            keeps_numbers_in_use,
        };
        assert_eq!(RetentionTerms::from_bytes(&terms.to_bytes()), Ok(terms));

        let retention = Retention::of_terms(&terms).unwrap();
        let signed =
            world.members[0]
                .keys
                .sign_certificate_within(body, &world.trust, &keys[0], &retention);
        assert_eq!(signed.is_ok(), signs, "{signed:?}");
    }
}

#[test]
fn a_closed_lasting_period_is_destroyed_a_day_after_its_end_at_the_earliest() {
    let mut world = World::without_records();
    let certificate = certify_as(
        &mut world.rng,
        &mut world.members,
        &world.trust,
        make_lasting,
    );
    let closed = PeriodClosed {
        kid: certificate.kid(0).unwrap(),
        holds: Vec::new(),
        others: 0,
    };

    let end = certificate.body().not_after;
    let lifecycle = world.follower.key_lifecycle();
    let erases = |now| {
        lifecycle
            .decide_erasure(&certificate, &closed, DAY, now)
            .unwrap()
            .erases()
    };
    assert_eq!([end, end.plus(DAY)].map(erases), [false, true]);
}

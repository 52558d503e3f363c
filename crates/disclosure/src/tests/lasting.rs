//! Tests an approver's own checks of lasting key periods: whether it signs one, when it destroys its
//! keys, and whose approvals it counts for one.

use std::collections::BTreeMap;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::{CertificateBody, Period, TrustedReviewer};
use bailiwick_envelope::closing::PeriodClosed;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::proposal::{KeptDays, RetentionTerms};
use bailiwick_envelope::schedule::{DAY, Retention};
use bailiwick_envelope::{Canonical, SigningKey};
use bailiwick_types::{Digest, Role};

use super::world::{World, certify_as, name, offered_body, seat};
use crate::DraftKeys;
use crate::checks::{FoldedCheckpoint, QuorumCertificate};

fn make_lasting(body: &mut CertificateBody) {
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

/// Attack: a key that only this member's trust file lists, or that was certified after the request,
/// approves the release of old records.
#[test]
fn a_later_reviewer_counts_only_for_lasting_keys_and_once_certified() {
    let newcomer = SigningKey::from_bytes(&[251; 32]);
    for (is_lasting, is_certified_first, counts) in [
        (true, true, true),
        (true, false, false),
        (false, true, false),
    ] {
        let mut world = World::new();
        if is_lasting {
            world.certificate = certify_as(
                &mut world.rng,
                &mut world.members,
                &world.trust,
                make_lasting,
            );
            let certificate = world.certificate.id();
            world.log_leaf(LeafContent::Certificate { certificate });
        }
        world.trust.roster.workflow.members[0]
            .reviewers
            .push(TrustedReviewer {
                person: name("newcomer"),
                key: IdentityKey::of(&newcomer),
            });
        let newest = certify_as(&mut world.rng, &mut world.members, &world.trust, |_| {});
        let leaf = LeafContent::Certificate {
            certificate: newest.id(),
        };
        if is_certified_first {
            world.log_leaf(leaf.clone());
        }
        let case = world.submit(&world.request(1));
        if !is_certified_first {
            world.log_leaf(leaf);
        }
        world.log_approval(world.statement(&case, seat(Role::Workflow, 1)), &newcomer);
        for (role, slot) in [
            (Role::Workflow, 2),
            (Role::LegalReview, 1),
            (Role::LegalReview, 2),
        ] {
            world.approve(&case, seat(role, slot));
        }
        let checkpoint = world.checkpoint();
        let checkpoint = FoldedCheckpoint::from(&checkpoint);
        let request = world.logged_request(checkpoint, &case.request).unwrap();
        let involved = std::slice::from_ref(&world.certificate);
        let certificates = BTreeMap::from(
            [&world.certificate, &newest]
                .map(|certificate| (certificate.id(), certificate.clone())),
        );
        let quorum = QuorumCertificate::verify_among(
            &checkpoint,
            &world.follower,
            &request,
            case.selection.id(),
            (involved, &certificates),
            &world.trust,
            world.now,
        );
        assert_eq!(quorum.is_ok(), counts, "{:?}", quorum.err());
    }
}

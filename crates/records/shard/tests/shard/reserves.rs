//! Tests the key certificates that a quorum makes with the reserves of absent approvers.

use std::assert_matches;

use bailiwick_envelope::certificate::{
    CertificateError, KeyCertificate, Member, MemberSignature, Period,
};
use bailiwick_envelope::offer::KeyOffer;
use bailiwick_envelope::reserve::{
    AbsentMember, KeyReserve, PeriodKind, RESERVE_AHEAD, RESERVE_RUNS, ReservedKeys,
};
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_shard::rejection::CertificateRejection;
use bailiwick_shard::{CertificatePlan, CommandBody, Outcome, query};
use bailiwick_types::{Digest, Role, Slot};

use crate::world::{
    DAY, START, World, encapsulation_key, identity, jurisdiction, members, plan, reviewer, slot,
};

type Seat = (Role, Slot);

fn workflow(number: u8) -> Seat {
    (Role::Workflow, slot(number))
}

fn legal(number: u8) -> Seat {
    (Role::LegalReview, slot(number))
}

fn stranger() -> SigningKey {
    SigningKey::from_bytes(&[222; 32])
}

/// Signs a member's reserve for these runs with `key`.
fn reserve(
    world: &mut World,
    (role, slot): Seat,
    runs: Vec<Vec<Period>>,
    key: &SigningKey,
) -> KeyReserve {
    let mut planned = plan(START).committee(role).members[usize::from(slot.number()) - 1].clone();
    planned.identity = IdentityKey::of(key);
    let entry = world.offer(Digest::default(), role, slot).member;
    let sign = |periods: Vec<Period>| {
        let member = Member {
            periods: entry
                .periods
                .iter()
                .cycle()
                .take(periods.len())
                .cloned()
                .collect(),
            ..entry.clone()
        };
        ReservedKeys::sign(jurisdiction(), role, periods, member, key)
    };

    KeyReserve::new(role, planned, runs.into_iter().map(sign).collect())
}

fn post(world: &mut World, reserve: KeyReserve) -> Outcome {
    world.by("member", CommandBody::ReserveKeys(Box::new(reserve)))
}

/// Returns a shard in which every member has keys in reserve for the periods of `plan(START)`.
fn with_reserves() -> World {
    let mut world = World::partitioned(2);
    world.adopt();
    for seat in members() {
        let reserve = reserve(
            &mut world,
            seat,
            vec![plan(START).periods],
            &identity(seat.0, seat.1),
        );
        assert_eq!(post(&mut world, reserve), Outcome::Accepted);
    }
    world
}

fn call(world: &mut World, plan: CertificatePlan, absent: &[Seat]) -> Outcome {
    let absent = absent
        .iter()
        .map(|&(role, slot)| {
            AbsentMember::new(role, slot, vec![IdentityKey::of(&reviewer(role, slot))])
        })
        .collect();
    world.by("operator", CommandBody::CallWithReserves(plan, absent))
}

/// Makes a certificate without the absent members. A stranger takes the seat `replaced`.
fn certify(
    world: &mut World,
    absent: &[Seat],
    replaced: Option<Seat>,
) -> Result<KeyCertificate, String> {
    let key = |seat: Seat| {
        if Some(seat) == replaced {
            stranger()
        } else {
            identity(seat.0, seat.1)
        }
    };

    let mut plan = plan(START);
    for (role, committee) in [
        (Role::Workflow, &mut plan.workflow),
        (Role::LegalReview, &mut plan.legal_review),
    ] {
        for member in &mut committee.members {
            member.identity = IdentityKey::of(&key((role, member.slot)));
        }
    }

    let draft = match call(world, plan, absent) {
        Outcome::Drafted { draft } => draft,
        Outcome::Rejected(rejection) => return Err(rejection.to_string()),
        other => panic!("{other:?}"),
    };

    let mut present = members();
    present.retain(|seat| !absent.contains(seat));
    for &(role, slot) in &present {
        let mut member = world.offer(draft, role, slot).member;
        member.identity = IdentityKey::of(&key((role, slot)));
        let offer = KeyOffer::sign(draft, role, member, &key((role, slot)));
        world.by("member", CommandBody::OfferKeys { offer });
    }

    let body = query::drafts(&world.store)
        .unwrap()
        .pop()
        .unwrap()
        .body
        .unwrap();
    for &(role, slot) in &present {
        assert_ne!(
            world.newest_certificate().certificate.body,
            body,
            "too early"
        );

        let signature = MemberSignature {
            role,
            slot,
            signature: body.sign(&key((role, slot))),
        };

        let certificate = body.id();
        world.by(
            "member",
            CommandBody::SignCertificate {
                certificate,
                signature,
            },
        );
    }

    let certificate = world.newest_certificate().certificate;
    assert_eq!(certificate.body, body);
    Ok(certificate)
}

/// Builds a history for `any_command`.
pub fn history() -> World {
    let mut world = with_reserves();
    let certificate = certify(&mut world, &[workflow(3)], None).unwrap();
    world.sign(&certificate.body, Role::Workflow, slot(3));
    world
}

#[test]
fn a_quorum_certifies_the_reserves_and_the_absent_members_sign_later() {
    let mut world = with_reserves();
    let mut further = World::further(&world, 1);
    world.by("operator", CommandBody::CallForKeys(plan(START)));

    let certificate = certify(&mut world, &[legal(1), workflow(3)], None).unwrap();
    assert_eq!(
        certificate.absent_members(),
        Ok(vec![workflow(3), legal(1)])
    );
    assert!(
        query::drafts(&world.store).unwrap().is_empty(),
        "the first draft is replaced"
    );

    world.open("edge-1", 1);

    // Earlier command versions reject the certificate, and must still do so in a replay.
    let install = || CommandBody::InstallCertificate {
        certificate: Box::new(certificate.clone()),
    };
    assert_matches!(further.by("vault-1", install()), Outcome::Rejected(_));

    further.adopt();
    assert_matches!(
        further.by("vault-1", install()),
        Outcome::CertificateValid { .. }
    );

    world.sign(&certificate.body, Role::Workflow, slot(3));
    assert_eq!(
        world.newest_certificate().certificate.absent_members(),
        Ok(vec![legal(1)])
    );

    world.sign(&certificate.body, Role::LegalReview, slot(1));
    let complete = world.newest_certificate().certificate;
    assert_eq!(complete.absent_members(), Ok(Vec::new()));
    assert_eq!(complete.body, certificate.body);
}

#[test]
fn members_change_while_a_quorum_of_each_previous_committee_signs() {
    let mut world = with_reserves();
    let first = certify(&mut world, &[workflow(3)], None).unwrap();

    // The absent member's reserve is no consent to a new colleague.
    let refused = certify(&mut world, &[workflow(3)], Some(workflow(1))).unwrap_err();
    assert!(refused.contains("only 1 of them are present"), "{refused}");

    let refused = certify(&mut world, &[workflow(2), workflow(3)], None).unwrap_err();
    assert!(
        refused.contains("approvers") && refused.contains("must sign"),
        "{refused}"
    );

    let refused = certify(&mut world, &[legal(2)], Some(legal(2))).unwrap_err();
    assert!(refused.contains("has no keys in reserve"), "{refused}");

    let second = certify(&mut world, &[workflow(3)], Some(legal(2))).unwrap();
    assert_eq!(
        first.body.workflow.members[2],
        second.body.workflow.members[2]
    );
}

#[test]
fn a_reserved_key_counts_only_for_its_jurisdiction_periods_and_slot() {
    let mut world = with_reserves();
    let mut longer = plan(START);
    longer.periods[1].erase_by = longer.periods[1].erase_by.plus(DAY);
    assert_matches!(
        call(&mut world, longer, &[workflow(3)]),
        Outcome::Rejected(_)
    );

    // All other members lie, and sign a changed body with the absent member's signature beside it.
    let genuine = certify(&mut world, &[workflow(3)], None).unwrap();
    let check = |change: fn(&mut KeyCertificate)| {
        let mut forged = genuine.clone();
        change(&mut forged);
        for signed in &mut forged.signatures {
            if (signed.role, signed.slot) != workflow(3) {
                signed.signature = forged.body.sign(&identity(signed.role, signed.slot));
            }
        }

        match forged.check_signed_by_its_members() {
            Err(CertificateError::Signature { role, slot, .. }) => Some((role, slot)),
            other => other.map(|_| None).unwrap(),
        }
    };

    assert_eq!(check(|_| {}), None);
    let changes: [fn(&mut KeyCertificate); 5] = [
        |forged| forged.body.jurisdiction = "DE".parse().unwrap(),
        |forged| forged.body.periods[0].erase_by = START.plus(DAY * 900),
        |forged| forged.body.workflow.members[2].periods[1] = encapsulation_key(7777),
        |forged| forged.body.workflow.members[2].periods.swap(0, 1),
        |forged| forged.body.workflow.members[2].documents = encapsulation_key(7777),
    ];

    for change in changes {
        assert_eq!(check(change), Some(workflow(3)));
    }

    // Two genuine reserves of one committee leave too few who have signed.
    let mut thin = genuine;
    let member = thin.body.workflow.members[1].clone();
    let key = identity(Role::Workflow, slot(2));
    let periods = thin.body.periods.clone();
    thin.signatures[1].signature =
        ReservedKeys::sign(jurisdiction(), Role::Workflow, periods, member, &key).signature;
    assert_matches!(
        thin.check_signed_by_its_members(),
        Err(CertificateError::Signature { .. })
    );
}

#[test]
fn only_a_slots_member_replaces_its_reserve() {
    let mut world = with_reserves();
    let before = query::reserves(&world.store).unwrap();
    let (role, slot) = workflow(1);
    let runs = |count| vec![plan(START).periods; count];
    let foreign = reserve(&mut world, workflow(1), runs(1), &stranger());
    let mut forged = foreign.clone();
    forged.member.identity = IdentityKey::of(&identity(role, slot));

    let large = reserve(
        &mut world,
        workflow(1),
        runs(RESERVE_RUNS + 1),
        &identity(role, slot),
    );
    for (reserve, rejection) in [
        (foreign, CertificateRejection::NotPlanned { role, slot }),
        (forged, CertificateRejection::Signature { role, slot }),
        (large, CertificateRejection::Signature { role, slot }),
    ] {
        assert_eq!(
            post(&mut world, reserve),
            Outcome::Rejected(rejection.into())
        );
    }

    assert_eq!(query::reserves(&world.store).unwrap(), before);
}

#[test]
fn a_reserve_of_any_day_covers_the_next_120_days() {
    let mut world = World::ready();
    let key = identity(Role::Workflow, slot(1));
    let mut summary = reserve(&mut world, workflow(1), Vec::new(), &key).summary();
    for ordinary in [PeriodKind::Daily(DAY * 30), PeriodKind::Weekly(DAY * 365)] {
        for now in (0..91).map(|day| START.plus(DAY * day)) {
            let kinds = [ordinary, PeriodKind::Lasting];
            summary.runs = kinds.iter().flat_map(|kind| kind.runs_ahead(now)).collect();
            assert!(summary.runs.len() <= RESERVE_RUNS);

            for kind in kinds {
                assert!(summary.covers_until(kind, now) >= now.plus(RESERVE_AHEAD));
                let (start, end) = kind.run_span(now);
                let run = kind.run_at(now);
                assert!(start <= now && now < end && Period::are_consecutive(&run, start..end));
                assert!(run.iter().all(|period| PeriodKind::of(period) == kind));
            }

            assert_eq!(summary.covers_until(PeriodKind::Daily(DAY * 31), now), now);
        }
    }
}

//! Tests the states of members, and what follows from them.

use std::time::Duration;

use bailiwick_envelope::key_check::{CertificateKeys, Holding, KeyCheck};
use bailiwick_health::{Assessment, MemberState, Observation, Sighting, assess};
use bailiwick_types::{PeerRole, RequestId, Role, Threshold, Timestamp};

use crate::samples::{CERTIFICATE, NOW, approver, committee, france, key_of, service, sound};

pub(crate) fn judge(change: impl FnOnce(&mut Observation)) -> Assessment {
    let mut observation = sound();
    change(&mut observation);
    assess(&observation, NOW)
}

pub(crate) fn seen<'a>(observation: &'a mut Observation, name: &str) -> &'a mut Sighting {
    observation
        .sightings
        .iter_mut()
        .find(|seen| seen.service.name.as_str() == name)
        .unwrap()
}

fn hold(observation: &mut Observation, name: &str, holding: Holding) {
    let keys = CertificateKeys::new(CERTIFICATE, [holding]);
    *seen(observation, name) = approver(Role::LegalReview, name, vec![keys]);
}

pub(crate) fn unready(health: &Assessment) -> Vec<(&str, MemberState)> {
    health
        .members
        .iter()
        .filter(|member| member.state != MemberState::Ready)
        .map(|member| (member.name.as_str(), member.state))
        .collect()
}

fn legal_margin(health: &Assessment) -> (i32, i32) {
    (health.key_margins[1].least, health.key_margins[1].most)
}

#[test]
fn a_sound_jurisdiction_has_one_approver_to_spare() {
    let health = judge(|_| {});
    assert!(health.stores_records && health.answers_orders && health.problems.is_empty());
    assert_eq!((unready(&health), legal_margin(&health)), (vec![], (1, 1)));
    assert_eq!(health.samples().len(), 2 + 2 * 9 + 4);
}

#[test]
fn lost_keys_lead_to_a_replacement_and_below_a_quorum_no_order_is_answered() {
    let one = judge(|all| hold(all, "l1", Holding::Lost));
    assert_eq!(unready(&one), [("l1", MemberState::LacksKeys)]);
    assert!(one.answers_orders && one.problems[0].contains("replace-an-approver.md"));
    assert_eq!(
        one.key_margins[1].describe(france()),
        "FR: the margin of legal-review keys is 0; without keys: l1"
    );
    let two = judge(|all| {
        hold(all, "l1", Holding::Lost);
        hold(all, "l2", Holding::Lost);
    });
    assert!(two.stores_records && !two.answers_orders);
    assert_eq!(legal_margin(&two), (-1, -1));
}

#[test]
fn a_successor_without_older_keys_is_a_warning_until_another_approver_is_away() {
    let waiting = judge(|all| hold(all, "l1", Holding::NotReceived));
    assert_eq!(unready(&waiting), [("l1", MemberState::AwaitsKeys)]);
    assert!(waiting.answers_orders && waiting.problems.is_empty());
    assert_eq!(
        (waiting.warnings.len(), legal_margin(&waiting)),
        (1, (0, 0))
    );
    let away = judge(|all| {
        hold(all, "l1", Holding::NotReceived);
        all.sightings
            .retain(|seen| seen.service.name.as_str() != "l2");
    });
    assert!(away.stores_records && !away.answers_orders);
    assert_eq!(legal_margin(&away), (-1, 0));
}

#[test]
fn an_approver_in_an_added_slot_is_not_expected_to_have_older_keys() {
    let health = judge(|all| {
        all.committees[1] = committee(Role::LegalReview, 2, &["l1", "l2", "l3", "l4"]);
        all.sightings
            .push(approver(Role::LegalReview, "l4", Vec::new()));
    });

    assert_eq!((unready(&health), legal_margin(&health)), (vec![], (1, 1)));
    assert_eq!(
        health.key_margins[1].describe(france()),
        "FR: the margin of legal-review keys is 1"
    );
}

#[test]
fn members_of_an_older_release_are_unknown_and_no_problem() {
    let health = judge(|all| {
        for seen in &mut all.sightings {
            (seen.clock_offset_ms, seen.key_check) = (None, None);
        }
    });
    assert!(
        health
            .members
            .iter()
            .all(|member| member.state == MemberState::Unknown)
    );
    assert!(health.stores_records && health.answers_orders && health.problems.is_empty());
    assert_eq!(legal_margin(&health), (-2, 1));
}

#[test]
fn a_check_counts_only_as_its_approver_signed_it_for_this_jurisdiction() {
    let held = vec![CertificateKeys::new(CERTIFICATE, [Holding::Held])];
    let signed = |code: &str, at, signer| {
        let mut check = KeyCheck::new(code.parse().unwrap(), at, false, held.clone());
        check.sign(&[], &key_of(signer));
        check
    };
    let mut changed = signed("FR", NOW, "l1");
    changed.certificates.push(held[0]);

    for (check, state) in [
        (signed("FR", NOW, "l2"), MemberState::Degraded),
        (signed("DE", NOW, "l1"), MemberState::Degraded),
        (changed, MemberState::Degraded),
        (signed("FR", Timestamp(0), "l1"), MemberState::Unknown),
    ] {
        let health = judge(|all| seen(all, "l1").key_check = Some(check));
        assert_eq!(
            (unready(&health), legal_margin(&health)),
            (vec![("l1", state)], (0, 1))
        );
    }

    let invented = judge(|all| {
        let report = seen(all, "l1").service.report.as_mut().unwrap();
        report.jurisdictions[0]
            .waiting
            .push((RequestId([1; 32]), "invented".to_owned()));
    });
    assert!(
        invented
            .problems
            .iter()
            .any(|line| line.contains("is not signed"))
    );
}

#[test]
fn a_check_counts_for_five_minutes() {
    for (age, expected, margin) in [
        (Duration::from_mins(5), vec![], (1, 1)),
        (
            Duration::from_micros(300_000_001),
            vec![("l1", MemberState::Unknown)],
            (0, 1),
        ),
    ] {
        let health = judge(|all| {
            let check = seen(all, "l1").key_check.as_mut().unwrap();
            check.signed_at = NOW.minus(age);
            check.sign(&[], &key_of("l1"));
        });

        assert_eq!(
            (unready(&health), legal_margin(&health)),
            (expected, margin),
            "{age:?}"
        );
    }
}

#[test]
fn wrong_clocks_are_named_even_if_the_leader_has_one() {
    let approvers = judge(|all| {
        seen(all, "l1").clock_offset_ms = Some(900_000);
        seen(all, "l2").clock_offset_ms = Some(900_000);
    });
    assert_eq!(
        unready(&approvers),
        ["l1", "l2"].map(|name| (name, MemberState::WrongClock))
    );
    assert!(approvers.problems[0].starts_with("l1: its clock is about 15 min ahead"));
    assert!(!approvers.answers_orders);

    let leader = judge(|all| {
        for seen in &mut all.sightings {
            seen.clock_offset_ms = Some(-120_000);
        }
        seen(all, "vault").clock_offset_ms = Some(0);
    });
    assert_eq!(unready(&leader), [("vault", MemberState::WrongClock)]);
    assert!(leader.answers_orders);
}

#[test]
fn a_clock_may_differ_by_one_minute() {
    for (offset_ms, side) in [
        (60_000, None),
        (60_001, Some("ahead of")),
        (-60_000, None),
        (-60_001, Some("behind")),
    ] {
        let health = judge(|all| seen(all, "edge").clock_offset_ms = Some(offset_ms));

        let expected = side.map(|side| {
            format!(
                "edge: its clock is about 1 min {side} those of the other members: see \
                 docs/operators/wrong-clock.md"
            )
        });
        assert_eq!(health.problems, expected.as_slice(), "{offset_ms}");
    }
}

#[test]
fn the_metrics_give_each_clocks_offset_from_the_median_in_seconds() {
    let health = judge(|all| {
        for (seen, step) in all.sightings.iter_mut().zip(0..) {
            seen.clock_offset_ms = Some(step * 500);
        }
    });

    let offsets: Vec<f64> = health
        .samples()
        .iter()
        .filter(|sample| sample.metric == "bailiwick_member_clock_offset_seconds")
        .map(|sample| sample.value)
        .collect();
    assert_eq!(offsets, [-2.0, -1.5, -1.0, -0.5, 0.0, 0.5, 1.0, 1.5, 2.0]);
}

#[test]
fn approvers_whose_clocks_differ_by_ten_minutes_cannot_cosign() {
    for (offset_ms, answers) in [(-599_999, true), (-600_000, false)] {
        let health = judge(|all| {
            seen(all, "l1").clock_offset_ms = Some(offset_ms);
            seen(all, "l2").clock_offset_ms = Some(offset_ms);
        });

        assert_eq!(health.answers_orders, answers, "{offset_ms}");
    }
}

#[test]
fn a_missing_vault_is_described_differently_from_a_missing_service() {
    for (name, line) in [
        ("desk", "desk is down, or cannot reach any vault"),
        ("vault", "vault is down, or a leader cannot reach it"),
    ] {
        let health = judge(|all| {
            all.sightings
                .retain(|seen| seen.service.name.as_str() != name)
        });

        assert_eq!(unready(&health), [(name, MemberState::Down)]);
        assert_eq!(health.problems, [line]);
    }
}

#[test]
fn without_a_roster_the_connected_approvers_of_the_jurisdiction_are_counted() {
    let health = judge(|all| {
        all.committees.clear();
        seen(all, "l1").service.report = None;

        let mut foreign = service(PeerRole::ApproverLegalReview, "l4");
        let report = foreign.service.report.as_mut().unwrap();
        report.jurisdictions[0].jurisdiction = "DE".parse().unwrap();
        all.sightings.push(foreign);
    });

    let names: Vec<&str> = health
        .members
        .iter()
        .map(|member| member.name.as_str())
        .collect();
    assert_eq!(
        names,
        ["w1", "w2", "w3", "l1", "l2", "l3", "edge", "desk", "vault"]
    );

    let count = health.legal_review;
    assert_eq!((count.ready, count.all, count.needed), (3, 3, 2));
    assert!(health.stores_records && health.answers_orders && health.problems.is_empty());
}

#[test]
fn without_a_roster_the_current_keys_give_each_committees_size_and_quorum() {
    let too_few = "FR: only 3 of 5 legal-review members are ready";
    let no_quorum = "FR: the legal-review committee has no quorum";
    for (needed, size, problems, answers) in [
        (2, 3, &[][..], true),
        (3, 5, &[too_few], true),
        (4, 5, &[no_quorum, too_few], false),
    ] {
        let health = judge(|all| {
            all.committees.clear();
            all.needs.thresholds = vec![
                (Role::Workflow, Threshold::new(2, 3).unwrap()),
                (Role::LegalReview, Threshold::new(needed, size).unwrap()),
            ];
        });

        let count = health.legal_review;
        assert_eq!(
            (count.ready, count.all, count.needed),
            (3, size.into(), needed.into())
        );
        assert_eq!(health.problems, problems);
        assert_eq!(health.answers_orders, answers, "{needed} of {size}");
    }
}

//! Tests the states of members, and what follows from them.

use bailiwick_envelope::key_check::{CertificateKeys, Holding, KeyCheck};
use bailiwick_health::{Assessment, MemberState, Observation, Sighting, assess};
use bailiwick_types::{RequestId, Role, Timestamp};

use crate::samples::{CERTIFICATE, NOW, approver, france, key_of, sound};

fn judge(change: impl FnOnce(&mut Observation)) -> Assessment {
    let mut observation = sound();
    change(&mut observation);
    assess(&observation, NOW)
}

fn seen<'a>(observation: &'a mut Observation, name: &str) -> &'a mut Sighting {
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

fn unready(health: &Assessment) -> Vec<(&str, MemberState)> {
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

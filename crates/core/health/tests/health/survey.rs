//! Tests the causes that take a survey to find, such as reviewers who have left.

use std::collections::BTreeSet;

use bailiwick_api::compat::{EMPTY_REGISTER, WARNING};
use bailiwick_envelope::key_check::{CertificateKeys, Holding};
use bailiwick_envelope::theft::{DeclaredTheft, Sender, Theft};
use bailiwick_health::{
    Assessment, Observation, Reviewers, Staffing, Survey, assess_with, is_declared,
};
use bailiwick_types::{CertificateId, Role, Timestamp};

use crate::samples::{CERTIFICATE, NOW, approver, committee, sound};

fn judge(change: impl FnOnce(&mut Observation, &mut Survey)) -> Assessment {
    let mut observation = sound();
    let mut survey = Survey::default();
    change(&mut observation, &mut survey);
    assess_with(&observation, &survey, NOW)
}

fn stop(observation: &mut Observation, names: &[&str]) {
    observation
        .sightings
        .retain(|seen| !names.contains(&seen.service.name.as_str()));
}

fn reviewers(approvers: &[&str]) -> Reviewers {
    let dora = BTreeSet::from(["dora".parse().unwrap()]);
    approvers
        .iter()
        .map(|name| (name.parse().unwrap(), dora.clone()))
        .collect()
}

/// Returns the staffing of the stored records, under which these approvers have a reviewer.
fn staffing(approvers: &[&str]) -> Staffing {
    Staffing {
        certificate: CERTIFICATE,
        from: Timestamp(0),
        role: Role::LegalReview,
        needed: 2,
        approvers: reviewers(approvers),
        coming: Vec::new(),
    }
}

#[test]
fn a_quorum_of_running_approvers_must_have_reviewers() {
    for (staffed, stopped, answers, line) in [
        (&["l1", "l2", "l3"][..], &["l1"][..], true, "l1 is down"),
        (&["l1", "l2"], &["l3"], true, "l3 is down"),
        (&["l1", "l2"], &["l2"], false, "until more approvers are"),
        (&["l3"], &[], false, "In office: l3 (dora)"),
    ] {
        let health = judge(|all, survey| {
            survey.staffing.push(staffing(staffed));
            stop(all, stopped);
        });
        assert_eq!(health.answers_orders, answers, "{staffed:?} {stopped:?}");
        assert!(health.problems[0].contains(line), "{:?}", health.problems);
        assert!(health.stores_records && health.warnings.is_empty());
    }
}

#[test]
fn the_approvers_with_reviewers_must_be_those_with_the_keys() {
    let health = judge(|all, survey| {
        survey.staffing.push(staffing(&["l1", "l2"]));
        stop(all, &["l1"]);
        let keys = CertificateKeys::new(CERTIFICATE, [Holding::NotReceived]);
        all.sightings
            .push(approver(Role::LegalReview, "l1", vec![keys]));
    });
    assert_eq!(health.key_margins[1].least, 0);
    assert!(!health.answers_orders);
}

#[test]
fn a_certificate_needs_reviewers_only_if_it_may_have_records() {
    let unused = Staffing {
        certificate: CertificateId([1; 32]),
        ..staffing(&[])
    };
    let measured = judge(|_, survey| survey.staffing.push(unused.clone()));
    assert!(measured.answers_orders && measured.problems.is_empty());

    let under_an_older_leader = judge(|all, survey| {
        all.periods.clear();
        survey.staffing.push(unused);
    });
    assert!(!under_an_older_leader.answers_orders);
}

#[test]
fn the_shortage_of_reviewers_that_lasts_longest_is_named() {
    let [noon, night] = [43_200, 80_000].map(Timestamp::from_seconds);
    let returning = Staffing {
        coming: vec![
            (noon, reviewers(&["l1"])),
            (night, reviewers(&["l1", "l2"])),
        ],
        ..staffing(&[])
    };
    let health = judge(|_, survey| survey.staffing.push(returning.clone()));
    assert!(health.problems[0].contains(&format!("only by requests entered from {night}")));

    let health = judge(|_, survey| survey.staffing = vec![returning, staffing(&[])]);
    assert!(health.problems[0].contains("cannot be opened."));
}

#[test]
fn empty_registers_count_against_their_own_committee_if_the_policy_needs_one() {
    for (empty, needs_register, answers) in [
        (["w1", "l1"], true, true),
        (["l1", "l2"], true, false),
        (["l1", "l2"], false, true),
    ] {
        let health = judge(|all, survey| {
            survey.needs_register = needs_register;
            for seen in &mut all.sightings {
                if empty.contains(&seen.service.name.as_str()) {
                    let report = seen.service.report.as_mut().unwrap();
                    report.degraded = vec![format!("{WARNING}FR: {EMPTY_REGISTER}")];
                }
            }
        });
        assert_eq!(health.answers_orders, answers, "{empty:?}");
        assert!(health.problems.is_empty());
    }
}

#[test]
fn the_state_of_the_vaults_can_stop_orders() {
    let verdict = |health: &Assessment| (health.stores_records, health.answers_orders);
    let leaderless = judge(|_, survey| survey.lacks_leader = true);
    assert_eq!(verdict(&leaderless), (false, false));

    let theft = judge(|_, survey| survey.has_undeclared_theft = true);
    assert_eq!(verdict(&theft), (true, false));

    let unclosed = judge(|_, survey| survey.unclosed_since = Some(NOW));
    assert_eq!(verdict(&unclosed), (true, false));
    assert!(unclosed.problems[0].contains("have not begun to destroy"));
}

#[test]
fn a_theft_is_declared_only_for_the_same_edge_and_from_no_later_time() {
    let theft =
        |sender, name: &str, since| Theft::new(sender, name.parse().unwrap(), Timestamp(since));
    let listed = theft(Sender::Edge, "edge", 100);
    assert!(!is_declared(&listed, &[]));

    for (declared, counts) in [
        (theft(Sender::Edge, "edge", 99), true),
        (theft(Sender::Edge, "edge", 100), true),
        (theft(Sender::Edge, "edge", 101), false),
        (theft(Sender::Edge, "other", 100), false),
        (theft(Sender::Backend, "edge", 100), false),
    ] {
        let declared = [DeclaredTheft::new(declared, NOW)];
        assert_eq!(is_declared(&listed, &declared), counts, "{declared:?}");
    }
}

#[test]
fn half_of_a_committee_stores_records_but_cannot_cosign_a_release() {
    let health = judge(|all, _| {
        all.committees[1] = committee(Role::LegalReview, 2, &["l1", "l2", "l3", "l4"]);
        stop(all, &["l3"]);
    });
    assert!(health.stores_records && !health.answers_orders);
    assert!(health.problems[0].contains("only 2 legal-review approvers can cosign the log, and 3"));
}

#[test]
fn a_committee_that_can_get_no_new_keys_is_sent_to_the_way_back() {
    let names_page = |in_office: [&str; 3], stopped: &[&str]| {
        let health = judge(|all, survey| {
            survey.certified.clone_from(&all.committees);
            all.committees[1] = committee(Role::LegalReview, 2, &in_office);
            stop(all, stopped);
        });
        assert!(!health.has_quorums());
        health.problems.concat().contains("lost-quorum.md")
    };
    assert!(names_page(["l8", "l9", "l3"], &[]));
    assert!(!names_page(["l8", "l2", "l3"], &["l2"]));
}

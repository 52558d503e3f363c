//! Tests what follows from the reports that members send about themselves.

use bailiwick_api::compat::WARNING;
use bailiwick_api::services::ServiceReport;
use bailiwick_health::{Assessment, MemberState};
use bailiwick_types::Digest;

use crate::members::{judge, seen, unready};

fn judge_report(name: &str, change: impl FnOnce(&mut ServiceReport)) -> Assessment {
    judge(|all| change(seen(all, name).service.report.as_mut().unwrap()))
}

#[test]
fn a_fault_counts_unless_it_names_another_jurisdiction() {
    for (line, applies) in [
        ("the disk is full", true),
        ("bundle: it has expired", true),
        ("FR: it has no keys", true),
        ("FR/0: it has no session", true),
        ("DE: it has no keys", false),
        ("DE/0: it has no session", false),
    ] {
        let health = judge_report("edge", |report| report.missing.push(line.to_owned()));

        let state = applies.then_some(("edge", MemberState::NotReady));
        let problem = applies.then(|| format!("edge: {line}"));
        assert_eq!(unready(&health), state.as_slice(), "{line}");
        assert_eq!(health.problems, problem.as_slice());
        assert_eq!(health.stores_records, !applies, "{line}");
    }
}

#[test]
fn a_degraded_member_still_works_and_its_warnings_are_no_problem() {
    let health = judge_report("edge", |report| {
        report.degraded = vec![
            "the disk is nearly full".to_owned(),
            format!("{WARNING}its certificate expires soon"),
        ];
    });

    assert_eq!(unready(&health), [("edge", MemberState::Degraded)]);
    assert_eq!(health.problems, ["edge: the disk is nearly full"]);
    assert!(health.stores_records);
}

#[test]
fn an_edge_must_serve_the_jurisdiction_but_a_desk_need_not() {
    let edge = judge_report("edge", |report| report.jurisdictions.clear());
    assert_eq!(unready(&edge), [("edge", MemberState::NotReady)]);
    assert_eq!(
        edge.problems,
        ["edge: FR: it does not serve this jurisdiction"]
    );
    assert!(!edge.stores_records);

    let desk = judge_report("desk", |report| report.jurisdictions.clear());
    assert_eq!(unready(&desk), []);
}

#[test]
fn approvers_and_desks_need_the_policy_in_force_but_edges_do_not() {
    let [old, in_force] = [1, 2].map(|byte| Digest([byte; 32]));
    for (outdated, is_problem) in [("l1", true), ("desk", true), ("edge", false)] {
        let health = judge(|all| {
            all.needs.policy = Some(in_force);
            for seen in &mut all.sightings {
                if let Some(report) = &mut seen.service.report {
                    report.jurisdictions[0].policies = vec![old, in_force];
                }
            }

            let report = seen(all, outdated).service.report.as_mut().unwrap();
            report.jurisdictions[0].policies = vec![old];
        });

        let problem =
            is_problem.then(|| format!("{outdated}: FR: it does not have the policy in force"));
        assert_eq!(health.problems, problem.as_slice());
    }
}

//! Tests how long a group keeps its clients waiting. The time is simulated, so the limits hold on a
//! busy machine too.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::RECOVERY;
use super::node::{End, Node};
use super::run::simulate;
use super::scenario::{Scenario, until, within};
use crate::options::RaftTimings;

/// The longest election timeout, which is also the length of a leader's lease.
const LEASE: Duration = Duration::from_secs(4);
/// The limit for a step that must wait for no lease and no election timeout.
const AT_ONCE: Duration = Duration::from_millis(500);
/// The limit for a lease, an election timeout and a split vote.
const TWO_ELECTIONS: Duration = LEASE.saturating_mul(4);

fn timings() -> RaftTimings {
    RaftTimings {
        election_min: Duration::from_secs(3),
        election_max: LEASE,
        ..RaftTimings::default()
    }
}

async fn write_through_next_leader(scenario: &Scenario) {
    let leads = |node: &&Arc<Node>| node.host().unwrap().is_leader(scenario.group.id);
    let next_leader = || scenario.followers.iter().find(leads);
    until(|| next_leader().is_some()).await;
    scenario
        .write(next_leader().unwrap(), "under the next leader")
        .await;
}

#[test]
fn a_killed_leader_is_replaced_at_once_and_a_vanished_one_within_two_elections() {
    for (end, limit) in [(End::Killed, AT_ONCE), (End::PowerCut, TWO_ELECTIONS)] {
        simulate(1, async move || {
            let scenario = Scenario::start(timings()).await;
            scenario.write(&scenario.leader, "before").await;
            scenario.cluster.end(&scenario.leader, end);
            within(limit, write_through_next_leader(&scenario)).await;
        });
    }
}

#[test]
fn a_transfer_of_leadership_waits_for_no_timeout() {
    simulate(1, async || {
        let scenario = Scenario::start(timings()).await;
        let host = scenario.leader.host().unwrap();
        let next = &scenario.followers[0];
        within(AT_ONCE, host.transfer_leader(scenario.group.id, next.id))
            .await
            .unwrap();
        within(AT_ONCE, scenario.write(next, "after")).await;
    });
}

#[test]
fn an_idle_group_wakes_at_once_and_replaces_a_silent_leader_within_two_elections() {
    simulate(1, async || {
        let scenario = Scenario::start(timings()).await;
        let voters = scenario.cluster.members(&scenario.group);
        let is_idle = |node: &Arc<Node>| node.host().unwrap().is_idle(scenario.group.id);
        within(RECOVERY, until(|| voters.iter().all(is_idle))).await;
        sleep(LEASE * 3).await;
        within(AT_ONCE, scenario.write(&scenario.leader, "after a rest")).await;
        assert!(!is_idle(&scenario.leader));

        within(RECOVERY, until(|| voters.iter().all(is_idle))).await;
        scenario.isolate(&scenario.leader);
        within(TWO_ELECTIONS, write_through_next_leader(&scenario)).await;
    });
}

/// The leader of an idle group hears from its majority only once per lease.
#[test]
fn an_idle_group_reports_its_leader_all_the_time() {
    simulate(1, async || {
        let scenario = Scenario::start(timings()).await;
        let voters = scenario.cluster.members(&scenario.group);
        let group = scenario.group.id;
        let is_idle = |node: &Arc<Node>| node.host().unwrap().is_idle(group);
        within(RECOVERY, until(|| voters.iter().all(is_idle))).await;

        let end = Instant::now() + timings().patience() * 2;
        while Instant::now() < end {
            for node in &voters {
                let status = node
                    .host()
                    .unwrap()
                    .group_status()
                    .into_iter()
                    .find(|status| status.id == group)
                    .unwrap();
                assert_eq!(status.leader, Some(scenario.leader.id));
            }

            sleep(Duration::from_millis(20)).await;
        }
    });
}

#[test]
fn all_voters_report_a_lost_majority_within_twice_their_patience() {
    simulate(1, async || {
        let scenario = Scenario::start(timings()).await;
        let voters = scenario.cluster.members(&scenario.group);
        let group = scenario.group.id;
        let names_leader = |node: &Arc<Node>| {
            let host = node.host().unwrap();
            let mut statuses = host.group_status().into_iter();
            host.leader(group).is_some()
                || host.group_report(group).is_some()
                || statuses.any(|status| status.id == group && status.leader.is_some())
        };
        assert!(voters.iter().all(names_leader));

        for follower in &scenario.followers {
            scenario.isolate(follower);
        }

        within(
            timings().patience() * 2,
            until(|| !voters.iter().any(names_leader)),
        )
        .await;
    });
}

#[test]
fn a_member_that_is_down_delays_only_one_command() {
    simulate(1, async || {
        let copies_patience = Duration::from_secs(2);
        let scenario = Scenario::start(RaftTimings {
            copies_patience,
            ..timings()
        })
        .await;
        scenario.cluster.end(&scenario.followers[0], End::PowerCut);
        let begun = Instant::now();
        scenario.write(&scenario.leader, "first").await;
        assert!(begun.elapsed() >= copies_patience, "the leader has waited");
        for what in ["second", "third", "fourth"] {
            within(AT_ONCE, scenario.write(&scenario.leader, what)).await;
        }
    });
}

#[test]
fn a_log_that_is_an_hour_ahead_goes_on_at_once() {
    simulate(1, async || {
        let scenario = Scenario::start(timings()).await;
        let set_clocks = |ahead_us| {
            scenario.leader.clock.set(ahead_us);
            scenario.followers[0].clock.set(ahead_us);
        };
        let log_time = || scenario.leader.host().unwrap().log_time(scenario.group.id);
        let before = log_time();
        set_clocks(3_600_000_000);
        scenario.write(&scenario.leader, "ahead").await;
        set_clocks(0);
        assert!(log_time().since(before) > Duration::from_mins(50));
        within(AT_ONCE, scenario.write(&scenario.leader, "corrected")).await;
    });
}

//! Tests the order and the deadline of the steps by which a voter takes the entries behind another
//! log's gap.

use std::sync::atomic::Ordering;
use std::time::Duration;

use openraft::EntryPayload;
use openraft::raft::AppendEntriesRequest;
use serde::de::DeserializeOwned;
use tokio::time::sleep;

use super::node::{DiskLatency, End, Node};
use super::run::simulate;
use super::scenario::{Scenario, until, within};
use super::{RECOVERY, faults, ms, us};
use crate::network::wire::encode_append;
use crate::options::RaftTimings;
use crate::raft::{Entry, LogId, Vote, decode, log_id};
use crate::repair::inquiry::NO_MEMBER;
use crate::repair::member_calls::MemberCall;

const SEGMENT: &str = "wal/0000000000000001.wal";

/// Starts a group whose first follower hears no leader and has a slow disk.
async fn with_slow_receiver() -> Scenario {
    let scenario = Scenario::start(RaftTimings::default()).await;
    let receiver = &scenario.followers[0];
    scenario.isolate(receiver);
    receiver.set_latency(DiskLatency {
        sync: ms(100, 101),
        answer: us(1, 300),
    });
    scenario
}

/// Calls the first follower in the name of the second.
async fn call<T: DeserializeOwned>(scenario: &Scenario, call: MemberCall) -> T {
    let [receiver, sender] = &scenario.followers;
    let host = receiver.host().unwrap();
    let group = host.find_group(scenario.group.id).unwrap();
    decode(&host.answer_member(sender.id, &group, call).await.unwrap()).unwrap()
}

async fn reported_end(scenario: &Scenario) -> LogId {
    let reach: Option<(LogId, LogId)> = call(scenario, MemberCall::Reach).await;
    let (_committed, last) = reach.unwrap();
    last
}

/// Hands over one entry that follows `previous`, and returns whether it was stored.
async fn hand_over(scenario: &Scenario, previous: LogId) -> bool {
    let last = log_id(previous.leader_id.term, previous.index + 1);
    let append = encode_append(&AppendEntriesRequest {
        vote: Vote::new(0, NO_MEMBER),
        prev_log_id: Some(previous),
        entries: vec![Entry {
            log_id: last,
            payload: EntryPayload::Blank,
        }],
        leader_commit: None,
    });
    call(scenario, MemberCall::Take(last, append.unwrap().concat())).await
}

fn last_index(scenario: &Scenario, node: &Node) -> u64 {
    let log = node.host().unwrap().wal().group(scenario.group.id);
    // A log that has purged all its entries has no last one.
    log.state().last.unwrap_or(0)
}

/// Another sender drops its own copy as soon as the receiver reports the entry.
#[test]
fn a_voter_reports_a_taken_entry_only_once_it_is_durable() {
    simulate(1, async || {
        let scenario = with_slow_receiver().await;
        let receiver = &scenario.followers[0];
        let previous = reported_end(&scenario).await;
        let handover = async {
            assert!(hand_over(&scenario, previous).await);
            sleep(RECOVERY).await;
        };

        let report = async {
            while reported_end(&scenario).await == previous {
                sleep(Duration::from_millis(10)).await;
            }
        };
        tokio::select! {
            () = handover => panic!("the entry is never reported"),
            () = report => scenario.cluster.end(receiver, End::PowerCut),
        }
        receiver.start(&scenario.cluster).unwrap();
        assert_eq!(last_index(&scenario, receiver), previous.index + 1);
    });
}

/// Each handover uses up a term, which would make another one fail in the middle.
#[test]
fn simultaneous_handovers_take_turns() {
    simulate(1, async || {
        let scenario = with_slow_receiver().await;
        let previous = reported_end(&scenario).await;
        let second = async {
            sleep(Duration::from_millis(50)).await;
            hand_over(&scenario, previous).await
        };
        assert_eq!(
            tokio::join!(hand_over(&scenario, previous), second),
            (true, true)
        );
        assert_eq!(reported_end(&scenario).await.index, previous.index + 1);
    });
}

/// The sender waits for a silent voter for ten times its patience, and uses the last tenth for
/// attempts.
#[test]
fn the_handover_is_repeated_before_the_wait_for_a_silent_voter_ends() {
    simulate(1, async || {
        let patience = Duration::from_secs(10);
        let scenario = Scenario::start(RaftTimings {
            inquiry_patience: patience,
            keep_for_absent: Duration::ZERO,
            checkpoint_period: Duration::from_hours(1),
            ..RaftTimings::default()
        })
        .await;
        let cluster = &scenario.cluster;

        let group = scenario.group.id;
        let (sender, [receiver, silent]) = (&scenario.leader, &scenario.followers);
        let lost = scenario.write(sender, "lost").await;
        scenario.write(sender, "everywhere").await;
        sleep(Duration::from_secs(1)).await;
        receiver
            .host()
            .unwrap()
            .forget_applied(group, u64::MAX)
            .await
            .unwrap();

        cluster.end(receiver, End::Killed);
        scenario.write(sender, "behind the gap").await;
        let last = last_index(&scenario, sender);
        cluster.end(silent, End::Killed);
        cluster.end(sender, End::Killed);

        let log = sender.disk.content(SEGMENT).unwrap();
        let offset = log.windows(lost.len()).position(|bytes| lost == bytes);
        assert!(sender.disk.flip_bit(SEGMENT, offset.unwrap() as u64, 0));

        sender.salvages_log.store(true, Ordering::Relaxed);
        faults::start(cluster, sender).await;
        let has_opened = || sender.host().unwrap().find_group(group).is_some();

        // The first attempts fail, because the receiver is down too.
        sleep(patience * 9 + patience / 5).await;
        faults::start(cluster, receiver).await;
        within(
            patience / 2,
            until(|| last_index(&scenario, receiver) == last),
        )
        .await;
        assert!(!has_opened(), "the silent voter may still close the gap");
        within(patience, until(has_opened)).await;
    });
}

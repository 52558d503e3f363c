//! Tests how the client calls a cluster. It must find and follow leaders, retry transient failures
//! with the same bytes, and never retry a definite refusal. It must never report "not done" for a
//! call that may have been carried out.

use std::assert_matches;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::blocks::{AppendBlocks, BlockResult, TaggedBlock};
use bailiwick_api::request::{RequestList, RequestSummary};
use bailiwick_api::session::RecordsStored;
use bailiwick_client::named::{FindError, find_request};
use bailiwick_client::operator::Operator;
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_transport::Procedure;
use bailiwick_types::{NodeId, RequestId, RequestState, Timestamp};
use tokio::net::TcpListener;
use tokio::time::Instant;

use crate::support::{Answer, Vault, answer, cluster, directory, home, rejected};
use bytes::Bytes;

const SOON: Duration = Duration::from_secs(10);
const SHORT: Duration = Duration::from_millis(400);

fn message() -> AppendBlocks {
    let block = TaggedBlock::new(vec![7; 100].into(), Bytes::new(), &[], &[]);
    AppendBlocks::new(home(), vec![block])
}

fn stored() -> Vec<BlockResult> {
    vec![Ok(RecordsStored {
        duplicates: vec![3],
        conflicts: Vec::new(),
    })]
}

async fn append(cluster: &Cluster) -> Result<Vec<BlockResult>, CallFailure> {
    cluster
        .call(Some(home()), Procedure::AppendBlocks, &message())
        .await
}

/// Starts a single mock vault that gives these answers in turn, and repeats the last one forever.
async fn alone(answers: Vec<Answer>) -> Vault {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let count = AtomicUsize::new(0);
    Vault::on(listener, move |operation, _| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
        _ => {
            let at = count.fetch_add(1, Ordering::SeqCst).min(answers.len() - 1);
            answers[at].clone()
        }
    })
}

#[tokio::test]
async fn a_leader_that_only_a_follower_can_reach_is_called_through_that_follower() {
    // The leader's address accepts the client's connection but never answers.
    let silent = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let cut = silent.local_addr().expect("bound").to_string();
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let addresses = [
        listener.local_addr().expect("bound").to_string(),
        cut.clone(),
    ];
    let follower = Vault::on(listener, move |operation, _| match operation {
        Procedure::Directory => answer(&directory(&addresses)),
        _ => Err(Refusal::NotLeader {
            leader: Some((NodeId(2), cut.clone())),
        }),
    });

    let leader = Vault::start(|_, _| answer(&stored())).await;
    follower.relay_to(&leader);
    let cluster = cluster(&[&follower], "edge", 3 * SOON);
    assert_eq!(append(&cluster).await.expect("answered"), stored());
}

#[tokio::test]
async fn a_vault_that_has_not_joined_does_not_hide_the_jurisdictions() {
    let mut blank = directory(&[]);
    blank.groups.clear();
    let new = Vault::start(move |_, _| answer(&blank)).await;
    let old = alone(Vec::new()).await;
    // Clients ask the vaults in random order, so go on until one has begun with the new vault.
    while new.asked(Procedure::Directory).is_empty() {
        let described = cluster(&[&new, &old], "edge", SOON).describe().await;
        let jurisdictions = described.expect("described").jurisdictions();
        assert_eq!(jurisdictions, [home().jurisdiction]);
    }
    let busy = Vault::start(|_, _| Err(Refusal::Unavailable)).await;
    let described = cluster(&[&new, &busy], "edge", SHORT).describe().await;
    assert!(described.is_err(), "{described:?}");
    let described = cluster(&[&new], "edge", SOON).describe().await;
    assert!(described.expect("described").groups.is_empty());
}

#[tokio::test]
async fn a_follower_is_left_for_its_leader_and_not_asked_again() {
    let leader = Arc::new(std::sync::OnceLock::<String>::new());
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let named = leader.clone();

    // The directory names the follower as the only voter, so that it is always asked first.
    let follower = Vault::on(listener, move |operation, _| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
        _ => Err(Refusal::NotLeader {
            leader: named.get().map(|address| (NodeId(2), address.clone())),
        }),
    });

    let other = Vault::start(|_, _| answer(&stored())).await;
    leader.set(other.address()).expect("set once");
    let cluster = cluster(&[&follower], "edge", SOON);
    for _ in 0..3 {
        assert_eq!(append(&cluster).await.expect("answered"), stored());
    }

    assert_eq!(follower.asked(Procedure::AppendBlocks).len(), 1);
    assert_eq!(other.asked(Procedure::AppendBlocks).len(), 3);
}

#[tokio::test]
async fn transient_failures_are_retried_with_identical_bytes() {
    let vault = alone(vec![
        Err(Refusal::Overloaded),
        Err(Refusal::Unavailable),
        Err(Refusal::Unknown),
        answer(&stored()),
    ])
    .await;
    let cluster = cluster(&[&vault], "edge", SOON);
    assert_eq!(append(&cluster).await.expect("answered"), stored());
    let asked = vault.asked(Procedure::AppendBlocks);
    assert_eq!(asked.len(), 4);
    assert!(asked.iter().all(|payload| *payload == asked[0]));
}

/// The leader's replica has stopped, and the other voters have elected a new leader. The old leader
/// never learns this, and keeps giving the same refusal.
#[tokio::test]
async fn client_leaves_a_stopped_leader_for_the_new_one() {
    for refusal in [Refusal::Unknown, Refusal::Unavailable] {
        let first = TcpListener::bind("127.0.0.1:0").await.expect("binds");
        let second = TcpListener::bind("127.0.0.1:0").await.expect("binds");
        let addresses = [&first, &second].map(|node| node.local_addr().expect("bound").to_string());
        let led_by = move |leader: u64| {
            let mut described = directory(&addresses);
            for group in &mut described.groups {
                group.leader = Some(NodeId(leader));
            }
            answer(&described)
        };

        let elected = led_by.clone();
        let has_stopped = AtomicBool::new(false);
        let former = Vault::on(first, move |operation, _| match operation {
            Procedure::Directory => led_by(1 + u64::from(has_stopped.load(Ordering::SeqCst))),
            _ => {
                has_stopped.store(true, Ordering::SeqCst);
                Err(refusal.clone())
            }
        });

        let leader = Vault::on(second, move |operation, _| match operation {
            Procedure::Directory => elected(2),
            _ => answer(&stored()),
        });
        let cluster = cluster(&[&former], "edge", SOON);
        assert_eq!(append(&cluster).await.expect("answered"), stored());
        assert_eq!(former.asked(Procedure::AppendBlocks).len(), 1);
        assert_eq!(leader.asked(Procedure::AppendBlocks).len(), 1);
    }
}

#[tokio::test]
async fn a_rejection_is_final_and_keeps_its_code() {
    let vault = alone(vec![rejected("block-root"), answer(&stored())]).await;
    let cluster = cluster(&[&vault], "edge", SOON);
    let failure = append(&cluster).await.expect_err("rejected");
    assert_eq!(failure.code(), Some("block-root"));
    assert_eq!(vault.asked(Procedure::AppendBlocks).len(), 1);
}

/// A write that timed out must be reported as unknown, never as not done. A write that was
/// certainly not done must not be reported as unknown.
#[tokio::test]
async fn a_deadline_says_whether_anything_may_have_been_done() {
    for (refusal, expected) in [
        (Refusal::Unavailable, false),
        (Refusal::Overloaded, false),
        (Refusal::NotLeader { leader: None }, false),
        (Refusal::Unknown, true),
    ] {
        let outcome_unknown = loop {
            let vault = alone(vec![Err(refusal.clone())]).await;
            match append(&cluster(&[&vault], "edge", SHORT)).await {
                // The last attempt was still in flight at the deadline, so its outcome is unknown.
                // Run the case again.
                Err(CallFailure::Deadline { last, .. }) if last.contains("deadline") => {}
                // The deadline passed before the vault could give its refusal.
                Err(CallFailure::Deadline { .. })
                    if vault.asked(Procedure::AppendBlocks).is_empty() => {}
                Err(CallFailure::Deadline {
                    outcome_unknown, ..
                }) => break outcome_unknown,
                other => panic!("{refusal:?}: {other:?}"),
            }
        };

        assert_eq!(outcome_unknown, expected, "{refusal:?}");
    }

    // Once an attempt's outcome is unknown, the call's outcome stays unknown whatever the later
    // answers are. The deadline leaves time to connect, so that there is a first attempt.
    let vault = alone(vec![Err(Refusal::Unknown), Err(Refusal::Unavailable)]).await;
    let failure = append(&cluster(&[&vault], "edge", SOON / 4)).await;
    assert_matches!(
        failure,
        Err(CallFailure::Deadline {
            outcome_unknown: true,
            ..
        })
    );
}

#[tokio::test]
async fn a_cluster_outlives_its_leader_its_seed_and_its_old_directory() {
    // The seed describes itself and a second node, and then stops. The second node reports that the
    // group has moved to a third node, which the old description does not list.
    let third = Vault::start(|_, _| answer(&stored())).await;
    let moved = directory(&[third.address()]);
    let second = Vault::start(move |operation, _| match operation {
        Procedure::Directory => answer(&moved),
        _ => Err(Refusal::NoSuchShard(home())),
    })
    .await;

    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let both = directory(&[own, second.address()]);
    let seed = Vault::on(listener, move |operation, _| match operation {
        Procedure::Directory => answer(&both),
        _ => Err(Refusal::NotLeader { leader: None }),
    });
    let cluster = cluster(&[&seed], "edge", SOON);
    cluster.describe().await.expect("described");
    seed.stop();
    assert_eq!(append(&cluster).await.expect("answered"), stored());
    assert_eq!(third.asked(Procedure::AppendBlocks).len(), 1);
}

#[tokio::test]
async fn new_seeds_reach_a_cluster_whose_known_vaults_are_all_gone() {
    let old = alone(Vec::new()).await;
    let new = alone(vec![answer(&stored())]).await;
    let cluster = cluster(&[&old], "edge", SOON);
    let clone = cluster.clone();
    clone.describe().await.expect("described");
    old.stop();
    cluster.set_seeds(vec![new.address()]);
    assert_eq!(append(&clone).await.expect("answered"), stored());
    assert_eq!(new.asked(Procedure::AppendBlocks).len(), 1);
}

#[tokio::test]
async fn a_silent_node_uses_up_no_more_than_the_deadline() {
    let silent = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let address = silent.local_addr().expect("bound").to_string();
    let mut options = bailiwick_client::ClusterOptions {
        seeds: vec![address],
        tls: crate::support::tls("edge"),
        deadline: Duration::from_millis(300),
    };

    // The client must give up before its two seconds for connecting are over. The test counts
    // ticks on the client's own thread, so that a stall of the machine counts only once.
    let ticks = async {
        for _ in 0..15 {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };

    let cluster = Cluster::new(options.clone());
    tokio::select! {
        biased;
        failed = cluster.describe() => assert_matches!(failed, Err(CallFailure::Deadline { .. })),
        () = ticks => panic!("the call outlasts its deadline"),
    }

    // With no seeds, the call fails at its deadline and does not hang.
    options.seeds.clear();
    assert!(Cluster::new(options).describe().await.is_err());
}

/// The node reads its whole log for this check, and the log may have a hundred gigabytes.
#[tokio::test]
async fn a_node_has_minutes_to_look_through_its_folder() {
    let vault = alone(vec![Err(Refusal::Unavailable)]).await;
    let refused = Operator::new(cluster(&[&vault], "auditor", SOON))
        .check_placement(&vault.address())
        .await;
    let expected = Refusal::Unavailable;
    assert_matches!(refused, Err(CallFailure::Refused(why)) if why == expected);
    assert!(vault.patience() > Duration::from_secs(500));
}

#[tokio::test]
async fn an_unauthorised_role_fails_without_retries() {
    let vault = alone(vec![answer(&stored())]).await;
    let cluster = cluster(&[&vault], "recipient", SOON);
    assert_matches!(
        append(&cluster).await,
        Err(CallFailure::NotAuthorised(Procedure::AppendBlocks))
    );
    assert!(vault.asked(Procedure::AppendBlocks).is_empty());
}

#[tokio::test]
async fn an_undecodable_reply_is_reported_as_malformed() {
    let vault = alone(vec![Ok(vec![9; 40].into())]).await;
    let failure = append(&cluster(&[&vault], "edge", SOON)).await;
    assert_matches!(failure, Err(CallFailure::Malformed(_)));
}

/// An attempt at a stalled leader and the election of the next one take more than five seconds.
#[tokio::test]
async fn a_lookup_by_case_reference_outlasts_an_election() {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let elected = Instant::now() + Duration::from_secs(6);
    let vault = Vault::on(listener, move |operation, _| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
        _ if Instant::now() < elected => Err(Refusal::Unavailable),
        _ => answer(&RequestList {
            requests: Vec::new(),
            more: false,
        }),
    });
    let cluster = cluster(&[&vault], "auditor", 6 * SOON);
    let reference = "2026/4711".parse().expect("a reference");
    let found = find_request(&cluster, &reference, None, None).await;
    assert_matches!(found, Err(FindError::Unknown { .. }));
}

#[tokio::test]
async fn a_request_is_found_on_any_page_without_sending_its_reference() {
    let place = home().jurisdiction;
    let page = |id: u8, reference: &str, more| {
        let requests = vec![RequestSummary {
            id: RequestId([id; 32]),
            jurisdiction: place,
            forum: place,
            authority: "court-1".parse().expect("a name"),
            reference: reference.to_owned(),
            state: RequestState::InReview,
            count: 1,
            not_after: Timestamp(0),
            workflow_approvals: Vec::new(),
            legal_approvals: Vec::new(),
        }];
        answer(&RequestList { requests, more })
    };

    let reference = "2026/4711".parse().expect("a reference");
    let vault = alone(vec![page(1, "2026/1", true), page(2, "2026-4711", false)]).await;
    let auditor = cluster(&[&vault], "auditor", SOON);
    let found = find_request(&auditor, &reference, None, None).await;
    assert_eq!(found.expect("found"), (place, RequestId([2; 32])));
    assert_eq!(vault.asked(Procedure::ListRequests).len(), 2);
    assert!(vault.asked(Procedure::FindNamed).is_empty());

    // A vault does not get the reference by withholding its list.
    let withheld = RequestList {
        requests: Vec::new(),
        more: true,
    };
    let vault = alone(vec![answer(&withheld)]).await;
    let auditor = cluster(&[&vault], "auditor", SOON);
    let found = find_request(&auditor, &reference, None, None).await;
    assert_matches!(found, Err(FindError::Silent { .. }));
    assert!(vault.asked(Procedure::FindNamed).is_empty());
}

/// The leader is vault-1. Its claim to be vault-2's neighbour counts only once vault-2 has shown
/// its region.
#[tokio::test]
async fn an_unlisted_leader_is_called_only_in_the_region_of_a_listed_voter() {
    let leader = alone(vec![answer(&stored())]).await;
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let addresses = [leader.address()];
    let listed = Vault::of("vault-2", listener, move |_, _| {
        answer(&directory(&addresses))
    });

    let limited = |seeds: &[&Vault], deadline| {
        let edge = cluster(seeds, "edge", deadline);
        edge.set_voters(
            home().jurisdiction,
            ["vault-2".parse().expect("a name")].into(),
        );
        edge
    };
    append(&limited(&[&leader], SHORT))
        .await
        .expect_err("no listed voter is known");
    assert!(leader.asked(Procedure::AppendBlocks).is_empty());

    append(&limited(&[&leader, &listed], SOON))
        .await
        .expect("stored");
}

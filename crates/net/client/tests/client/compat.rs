//! Tests that the client falls back only for a vault that is really too old.

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_client::calls::{self, missing_group, unknown_operation};
use bailiwick_client::compat::{FreezeState, read_freeze, try_log_answer};
use bailiwick_client::intake::find_request;
use bailiwick_client::{CallFailure, Cluster, SendError};
use bailiwick_transport::Procedure;
use bailiwick_types::{Digest, GroupId, NodeId, RequestId};
use tokio::net::TcpListener;

use crate::releases::view;
use crate::support::{Answer, Vault, answer, cluster, directory, france, home, tls};

const REQUEST: RequestId = RequestId([1; 32]);
const DEADLINE: Duration = Duration::from_secs(15);

fn missing_request() -> Refusal {
    Refusal::NotFound(format!("request {REQUEST}"))
}

async fn listen() -> (TcpListener, String) {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let address = listener.local_addr().expect("bound").to_string();
    (listener, address)
}

/// Starts a single vault that refuses every call, and connects a recipient to it.
async fn refusing_vault(refusal: Refusal) -> (Vault, Cluster) {
    let (listener, address) = listen().await;
    let vault = Vault::on(listener, move |operation, _| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&address))),
        _ => Err(refusal.clone()),
    });
    let cluster = cluster(&[&vault], "recipient", DEADLINE);
    (vault, cluster)
}

#[tokio::test]
async fn a_typed_call_tells_an_old_vault_from_a_missing_item() {
    let send = async |refusal| {
        let (_vault, cluster) = refusing_vault(refusal).await;
        cluster.send(home(), calls::READ_FREEZE, &home()).await
    };
    let too_old = send(unknown_operation(Procedure::ReadFreeze)).await;
    assert!(matches!(too_old, Err(SendError::TooOld(_))), "{too_old:?}");

    let missing = send(missing_request()).await;
    assert!(
        matches!(missing, Err(SendError::NotFound(_))),
        "{missing:?}"
    );

    let no_group = send(missing_group(GroupId(1))).await;
    assert!(
        matches!(no_group, Err(SendError::Failed(_))),
        "{no_group:?}"
    );
}

#[tokio::test]
async fn an_answer_stays_unlogged_only_if_a_vault_is_too_old() {
    for (refusal, expected) in [
        (unknown_operation(Procedure::LogAnswer), Some(false)),
        (calls::LOG_ANSWER.too_old(), Some(false)),
        (missing_request(), None),
        (missing_group(GroupId(1)), None),
    ] {
        let (_vault, cluster) = refusing_vault(refusal.clone()).await;
        let logged = try_log_answer(&cluster, france(), REQUEST, Digest([2; 32])).await;
        assert_eq!(logged.ok(), expected, "{refusal}");
    }
}

#[tokio::test]
async fn a_vault_without_the_group_does_not_make_a_request_count_as_deleted() {
    let (_vault, cluster) = refusing_vault(missing_request()).await;
    assert!(matches!(
        find_request(&cluster, france(), REQUEST).await,
        Ok(None)
    ));
    let (_vault, cluster) = refusing_vault(missing_group(GroupId(1))).await;
    assert!(find_request(&cluster, france(), REQUEST).await.is_err());
}

/// Asks about a freeze in a group whose directory still names an old vault as the leader, while the
/// real leader gives `leaders_answer`.
async fn freeze_behind_old_follower(leaders_answer: Answer) -> Result<FreezeState, CallFailure> {
    let (follower_listener, follower_address) = listen().await;
    let (leader_listener, leader_address) = listen().await;
    let mut description = directory(&[follower_address, leader_address.clone()]);
    description.groups[1].leader = Some(NodeId(1));
    description.nodes[0].name = tls("vault-2").identity().id.clone();
    description.nodes[1].name = tls("vault").identity().id.clone();

    let described = answer(&description);
    let described_by_leader = described.clone();
    let follower = Vault::of(
        "vault-2",
        follower_listener,
        move |operation, _| match operation {
            Procedure::Directory => described.clone(),
            Procedure::ReadRequest => Err(Refusal::NotLeader {
                leader: Some((NodeId(2), leader_address.clone())),
            }),
            _ => Err(unknown_operation(operation)),
        },
    );

    let _leader = Vault::on(leader_listener, move |operation, _| match operation {
        Procedure::Directory => described_by_leader.clone(),
        Procedure::ReadRequest => answer(&view()),
        _ => leaders_answer.clone(),
    });

    let cluster = cluster(&[&follower], "recipient", DEADLINE);
    let state = read_freeze(&cluster, france(), REQUEST).await;
    assert_eq!(follower.asked(Procedure::ReadFreeze).len(), 1);
    state
}

#[tokio::test]
async fn an_old_follower_cannot_hide_a_freeze() {
    for (leaders_answer, expected) in [
        (answer(&true), Some(FreezeState::Frozen)),
        (answer(&false), Some(FreezeState::NotFrozen)),
        (
            Err(calls::READ_FREEZE.too_old()),
            Some(FreezeState::LeaderTooOld),
        ),
        (Err(missing_group(GroupId(1))), None),
    ] {
        assert_eq!(
            freeze_behind_old_follower(leaders_answer).await.ok(),
            expected
        );
    }
}

#[tokio::test]
async fn a_missing_item_says_nothing_about_a_freeze() {
    for refusal in [missing_request(), missing_group(GroupId(1))] {
        let (_vault, cluster) = refusing_vault(refusal).await;
        let state = read_freeze(&cluster, france(), REQUEST).await;
        assert!(state.is_err(), "{state:?}");
    }
}

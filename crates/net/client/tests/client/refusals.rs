//! Tests that the client tells the meanings of a refusal apart. An old vault must cause an error,
//! and never an empty answer.

use std::assert_matches;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_client::calls::{self, missing_group, unknown_operation};
use bailiwick_client::intake::find_request;
use bailiwick_client::numbers::doubtful_endings;
use bailiwick_client::pseudonym_keys::read_schedule;
use bailiwick_client::recipient::log_answer;
use bailiwick_client::{Cluster, SendError};
use bailiwick_transport::Procedure;
use bailiwick_types::{Digest, GroupId, RequestId};
use tokio::net::TcpListener;

use crate::support::{Vault, answer, cluster, directory, france, home};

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
    assert_matches!(too_old, Err(SendError::TooOld(_)));

    let missing = send(missing_request()).await;
    assert_matches!(missing, Err(SendError::NotFound(_)));

    let no_group = send(missing_group(GroupId(1))).await;
    assert_matches!(no_group, Err(SendError::Failed(_)));
}

#[tokio::test]
async fn a_vault_that_is_too_old_causes_an_error_and_no_empty_answer() {
    let (_vault, cluster) = refusing_vault(unknown_operation(Procedure::ReadThefts)).await;
    for failure in [
        log_answer(&cluster, france(), REQUEST, Digest([2; 32]))
            .await
            .err(),
        doubtful_endings(&cluster, france(), REQUEST).await.err(),
        read_schedule(&cluster, france()).await.err(),
        find_request(&cluster, france(), REQUEST).await.err(),
    ] {
        let message = failure.expect("an error").to_string();
        assert!(message.starts_with("a vault is too old"), "{message}");
    }
}

#[tokio::test]
async fn a_vault_without_the_group_does_not_make_a_request_count_as_deleted() {
    let (_vault, cluster) = refusing_vault(missing_request()).await;
    assert_matches!(find_request(&cluster, france(), REQUEST).await, Ok(None));
    let (_vault, cluster) = refusing_vault(missing_group(GroupId(1))).await;
    assert!(find_request(&cluster, france(), REQUEST).await.is_err());
}

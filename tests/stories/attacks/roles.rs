//! Tests that each TLS role can call only its own operations on a running vault. The transport's
//! tests compare the table of permissions with the manual.

use std::sync::Arc;

use anyhow::{Context, ensure};
use bailiwick_api::edge::{PutRecords, RecordStatus};
use bailiwick_client::edge_http::{EdgeClient, EdgeFailure};
use bailiwick_tests::{PATIENCE, inside, ip, window};
use bailiwick_transport::{
    CallError, ConnectOptions, Connection, ExpectedPeer, Procedure, StreamError, TlsIdentity,
    allowed,
};
use bailiwick_types::PeerRole;
use bytes::Bytes;

use super::story;

/// One identity of each role.
const CALLERS: [&str; 11] = [
    "vault-2",
    "edge-1",
    "backend-1",
    "intake-1",
    "workflow-1",
    "legal-1",
    "anna",
    "desk-1",
    "operator-1",
    "auditor-1",
    "witness",
];

/// Calls an operation with an empty message, and returns how the vault answers.
async fn call(connection: &Connection, operation: Procedure) -> Result<(), CallError> {
    connection
        .call(operation, Bytes::new(), PATIENCE)
        .await
        .map(|_| ())
}

/// Opens an operation as a stream, and returns the refusal. Every handler refuses the empty header,
/// so even a permitted stream fails.
async fn stream(connection: &Connection, operation: Procedure) -> anyhow::Result<CallError> {
    let (_sender, mut receiver) = connection.open(operation, Bytes::new()).await?;
    match tokio::time::timeout(PATIENCE, receiver.recv()).await? {
        Err(StreamError::Refused(error)) => Ok(error),
        other => anyhow::bail!("stream {operation} was not refused: {other:?}"),
    }
}

async fn check(who: &str, role: PeerRole, vault: &Connection) -> anyhow::Result<()> {
    for operation in Procedure::ALL {
        let answer = call(vault, *operation).await;
        let denied = answer == Err(CallError::NotAuthorised);
        if operation.served_by() != PeerRole::Vault {
            let absent = answer == Err(CallError::NotServed);
            ensure!(denied || absent, "{who}: {operation}: {answer:?}");
        } else if allowed(role, *operation) {
            ensure!(!denied, "{who} may {operation}");
        } else {
            ensure!(denied, "{who} may not {operation}, but: {answer:?}");
            let streamed = stream(vault, *operation).await?;
            ensure!(
                streamed == CallError::NotAuthorised,
                "{who} may not stream {operation}, but: {streamed:?}"
            );
        }
    }

    Ok(())
}

/// Every role's certificate tries every operation on a vault, both as a call and as a stream. Every
/// role also tries to send records to the edge, which only a backend may do.
#[tokio::test(flavor = "multi_thread")]
async fn a_certificate_of_the_wrong_role_cannot_do_anothers_work() -> anyhow::Result<()> {
    story(async |cluster| {
        let vault = cluster.vaults().remove(0);
        let edge = format!("127.0.0.1:{}", cluster.stage.layout.ports().edge());
        let record = ip("roles", "FR", "192.0.2.9", 4009, &inside(window(), 2));
        let records = PutRecords {
            records: vec![record],
        };

        let (witness, _) = cluster.stranger(PeerRole::Witness, "witness-1")?;
        for who in CALLERS {
            let tls: Arc<TlsIdentity> = match who {
                "witness" => witness.clone(),
                known => cluster.tls(known)?,
            };

            let options = ConnectOptions::default();
            let connection = Connection::connect(&vault, &tls, ExpectedPeer::vault(), options)
                .await
                .with_context(|| format!("{who} connects"))?;
            check(who, tls.identity().role, &connection).await?;

            let put = EdgeClient::new(edge.clone(), tls, PATIENCE)
                .put(&records)
                .await;
            if who == "backend-1" {
                let status = put?.results[0].status;
                ensure!(status == RecordStatus::Stored, "a backend may: {status:?}");
            } else {
                let refused = matches!(put, Err(EdgeFailure::Refused { status: 403, .. }));
                ensure!(refused, "{who} hands in no records: {put:?}");
            }
        }

        Ok(())
    })
    .await
}

//! Tests the authorisation of every role for every operation against the table in the manual.

use std::assert_matches;
use std::collections::BTreeSet;

use bailiwick_transport::{CallError, Procedure, RefusalReason, ServerOptions, allowed};
use bailiwick_types::PeerRole;
use bytes::Bytes;

use crate::support::{Rig, SOON};

/// Returns each operation with each role that the manual lets call it.
fn documented() -> BTreeSet<(String, String)> {
    let page = include_str!("../../../../../docs/reference/access.md");
    let (_, section) = page.split_once("\n### Vaults\n").expect("a section");
    let mut allowed = BTreeSet::new();
    for row in section.lines().take_while(|line| !line.starts_with('#')) {
        let cells: Vec<&str> = row.split('|').collect();
        let ["", operations, roles, ..] = cells[..] else {
            continue;
        };
        for operation in operations.split('`').skip(1).step_by(2) {
            let roles = roles.split(',').map(|role| role.trim().to_owned());
            allowed.extend(roles.map(|role| (operation.to_owned(), role)));
        }
    }
    allowed
}

#[test]
fn every_role_and_operation_is_as_the_manual_says() {
    let documented = documented();
    let mut seen = BTreeSet::new();
    for operation in Procedure::ALL {
        for role in PeerRole::ALL {
            let cell = (operation.as_str().to_owned(), role.as_str().to_owned());
            assert_eq!(
                allowed(role, *operation),
                documented.contains(&cell),
                "docs/reference/access.md: {cell:?}"
            );
            seen.insert(cell);
        }
    }

    assert!(
        documented.is_subset(&seen),
        "docs/reference/access.md names an operation or a role that does not exist"
    );
}

/// Checks that the server enforces the table, by trying every role and operation over the network
/// against a handler that would answer anything.
#[tokio::test]
async fn the_server_asks_the_matrix_before_the_handler_runs() {
    let documented = documented();
    let rig = Rig::new(ServerOptions::default()).await;
    let mut denied = 0;
    let mut not_served = 0;
    for role in PeerRole::ALL {
        let uri = match role {
            PeerRole::Vault => "spiffe://bailiwick.example/vault/eu-west/9".to_owned(),
            role => format!("spiffe://bailiwick.example/{role}/one"),
        };

        let client = rig.client(&uri).await;
        for operation in Procedure::ALL {
            let waits = [Procedure::SessionStatus, Procedure::ReadCertificate];
            let may = documented.contains(&(operation.to_string(), role.to_string()));
            if may && waits.contains(operation) {
                continue;
            }

            let before = rig.server.counters().calls();
            let result = client.call(*operation, Bytes::new(), SOON).await;
            let ran = rig.server.counters().calls() - before;
            let here = operation.served_by() == PeerRole::Vault;
            match (may, here) {
                (false, _) => {
                    assert_eq!(result, Err(CallError::NotAuthorised), "{role} {operation}");
                    denied += 1;
                }
                (true, false) => {
                    assert_eq!(result, Err(CallError::NotServed), "{role} {operation}");
                    not_served += 1;
                }
                (true, true) => assert_matches!(
                    result,
                    Ok(_) | Err(CallError::Refused { code: 77, .. }),
                    "{role} {operation} {result:?}"
                ),
            }

            assert_eq!(ran, u64::from(may && here), "{role} {operation}");
        }
    }

    let counters = rig.server.counters();
    assert_eq!(counters.refused(RefusalReason::NotAuthorised), denied);
    assert_eq!(counters.refused(RefusalReason::NotServed), not_served);
}

//! Tests that a vault whose note key is in no approver's trust file gives up leadership by itself
//! when it is elected, without an operator's help.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::EDGE;
use bailiwick_tests::joiner::{Joiner, operated, refused};
use bailiwick_tests::{PATIENCE, cluster, eventually, failed, inside, ip, window};

use super::binary;
use super::members::{hurry, votes};
use crate::benchmark;

/// The maximum number of leaders to kill in order to get the new vault elected.
const ELECTIONS: usize = 8;
/// The time within which a followed vault should lead again. It covers a transfer that times out,
/// and the vault's pause of ten seconds between two transfers.
const HANDOVER_GOAL: Duration = Duration::from_secs(20);
/// The message that the new vault logs when it gives up leadership.
const HANDOVER_MESSAGE: &str =
    "too few approvers know this node's note key: transferring leadership";

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_that_no_approver_follows_hands_over() -> anyhow::Result<()> {
    let mut cluster = cluster(binary(), &[]).await?;
    hurry(&cluster).await?;
    let mut seventh = Joiner::new(&cluster, binary(), 7, "eu")?;
    let join = [
        "operator",
        "join",
        "vault-7",
        "--region",
        "eu",
        "--address",
        &seventh.address,
    ];
    operated(&cluster, binary(), &join).await?;
    seventh.start()?;
    seventh.ready().await?;

    let promote = [
        "operator",
        "raft",
        "promote",
        "vault-7",
        "--jurisdiction",
        "FR",
    ];
    let promote = [&promote[..], &["--instead-of", "vault-1", "--yes"]].concat();
    operated(&cluster, binary(), &promote).await?;
    votes(&cluster, "FR", &[2, 3, 7]).await?;

    // The status warns about the vault in advance, and a transfer of leadership to it is refused.
    eventually("a status that names it", PATIENCE, || async {
        let status = operated(&cluster, binary(), &["status"]).await?;
        let is_named = status["may_not_lead"]
            .as_array()
            .context("a list")?
            .iter()
            .any(|line| line["node"] == "vault-7" && line["jurisdiction"] == "FR");
        Ok(is_named.then_some(()))
    })
    .await?;

    let transfer = [
        "operator",
        "transfer",
        "--jurisdiction",
        "FR",
        "--to",
        "vault-7",
    ];
    let why = refused(&cluster, binary(), &transfer).await?;
    ensure!(
        why.contains("its note key is missing from the trust files of"),
        "{why}"
    );

    // The vault can still win an election.
    let log = seventh.log();
    let mut took = None;
    for _ in 0..ELECTIONS {
        let leader = eventually("a leader that the approvers follow", PATIENCE, || async {
            let now = cluster.stage.leader().await.map_err(failed)?;
            Ok((now != "vault-7").then_some(now))
        })
        .await?;

        let begun = Instant::now();
        cluster.stage.kill(&leader).map_err(failed)?;
        eventually("another leader", PATIENCE, || async {
            let now = cluster.stage.leader().await.map_err(failed)?;
            Ok((now != leader && now != "vault-7").then_some(()))
        })
        .await?;

        let handed = std::fs::read_to_string(&log)?.contains(HANDOVER_MESSAGE);
        took = handed.then(|| begun.elapsed());
        cluster.stage.start_one(&leader).map_err(failed)?;
        cluster.ready(&leader).await?;
        if took.is_some() {
            break;
        }
    }

    let took = took.context("the new node was never elected")?;
    benchmark::report("a followed vault leads again", took, HANDOVER_GOAL)?;

    // Operations that need the approvers still work: a new edge session, and a disclosure.
    cluster.restart(EDGE).await?;
    let at = inside(window(), 5);
    cluster
        .put(vec![ip("followed", "FR", "192.0.2.9", 4000, &at)])
        .await?;

    let request = cluster.request("followed", "case-followed").await?.id;
    cluster
        .approve(request, &["anna", "ben", "dora", "emil"])
        .await?;

    let values = cluster.values(request).await?;
    ensure!(values == ["192.0.2.9"], "{values:?}");
    Ok(())
}

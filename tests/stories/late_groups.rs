//! Tests how an edge treats a partition that has missed a declaration, and a region that goes
//! silent.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_api::edge::{PutRecords, RecordStatus};
use bailiwick_client::calls;
use bailiwick_devcluster::layout::{EDGE, OPERATOR, SECOND_OPERATOR};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::authorisation::Action;
use bailiwick_envelope::partition::partition_of;
use bailiwick_envelope::theft::{Sender, Theft};
use bailiwick_tests::{
    PATIENCE, Running, eventually, failed, inside, ip, partitioned_cluster, phone, window,
};
use bailiwick_types::ShardId;

#[tokio::test(flavor = "multi_thread")]
async fn an_edge_neither_copies_from_a_late_group_nor_waits_for_a_silent_one() -> anyhow::Result<()>
{
    let cluster = partitioned_cluster(env!("CARGO_BIN_EXE_bailiwick-process"), 2).await?;
    late_partition(&cluster).await.context("a late partition")?;
    silent_region(&cluster).await.context("a silent region")
}

/// The account's later number is in a partition that cannot tell yet whether the thief has sent it.
async fn late_partition(cluster: &Running) -> anyhow::Result<()> {
    let partition = |account: &str| Some(partition_of(&cluster.subject(account).ok()?, 2));
    let account = (0..200)
        .map(|number| format!("abcdef00-0000-4000-8000-{number:012}"))
        .find(|id| (partition(id), partition(&id.to_uppercase())) == (Some(0), Some(1)))
        .context("a UUID in both partitions")?;

    let at = |minutes| inside(window(), minutes);
    cluster
        .put(vec![phone(
            &account.to_uppercase(),
            "FR",
            "+33612345602",
            &at(9),
        )])
        .await?;

    declare_theft(cluster, 0).await?;
    cluster
        .put(vec![phone(&account, "FR", "+33612345601", &at(3))])
        .await?;
    wait_for_outbox(cluster, false).await?;
    declare_theft(cluster, 1).await?;
    wait_for_outbox(cluster, true).await
}

async fn declare_theft(cluster: &Running, partition: u16) -> anyhow::Result<()> {
    let shard = ShardId {
        jurisdiction: home(),
        partition,
    };
    let theft = Theft::new(Sender::Backend, "backend-9".parse()?, window().from);
    for operator in [OPERATOR, SECOND_OPERATOR] {
        let vaults = cluster.stage.cluster(operator).map_err(failed)?;
        let action = Action::DeclareTheft(theft.clone());
        vaults
            .send_signed(shard, calls::DECLARE_THEFT, (shard, theft.clone()), action)
            .await?;
    }
    Ok(())
}

async fn wait_for_outbox(cluster: &Running, is_empty: bool) -> anyhow::Result<()> {
    let what = if is_empty {
        "the copy's delivery"
    } else {
        "a postponed copy"
    };
    eventually(what, PATIENCE, || async {
        let bytes = cluster
            .scrape(EDGE)
            .await?
            .value("bailiwick_edge_outbox_bytes", &[]);
        Ok(bytes.filter(|bytes| (*bytes < 1.0) == is_empty).map(drop))
    })
    .await
}

/// Even the first call does not wait for the 15 seconds after which a block's outcome is unknown.
async fn silent_region(cluster: &Running) -> anyhow::Result<()> {
    let at = inside(window(), 1);
    let logins = |port| {
        ["FR", "US"]
            .map(|code| ip(code, code, "192.0.2.7", port, &at))
            .to_vec()
    };
    cluster.put(logins(4000)).await?;

    let _paused = [
        cluster.pause("vault-4")?,
        cluster.pause("vault-5")?,
        cluster.pause("vault-6")?,
    ];

    let edge = cluster.edge_client()?;
    let begun = Instant::now();
    let reply = edge
        .put(&PutRecords {
            records: logins(4001),
        })
        .await?;
    let statuses: Vec<_> = reply.results.iter().map(|result| result.status).collect();
    ensure!(
        statuses == [RecordStatus::Stored, RecordStatus::Unknown],
        "{reply:?}"
    );

    let goal = Duration::from_secs(10);
    crate::benchmark::report("a call with a silent region", begun.elapsed(), goal)
}

//! How long a lost leader is felt: SIGKILL, and the time until the edge acknowledges the next record;
//! SIGSTOP, and the time until an order is disclosed by the others. And what a sleeper hands out when it
//! wakes.
#![allow(clippy::print_stdout, reason = "the figures are for a reader")]

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_api::Refusal;
use bailiwick_api::evidence::{Partials, ReadPartials};
use bailiwick_cli::dev::layout::{INTAKE, RECIPIENT};
use bailiwick_cli::dev::stage::home;
use bailiwick_client::intake::Intake;
use bailiwick_tests::{PATIENCE, Running, cluster, eventually, failed, inside, ip, window};
use bailiwick_transport::{CallError, ConnectOptions, Connection, ExpectedPeer, Operation};
use bailiwick_types::{RequestId, ShardId, codec};

use super::binary;

/// Leaders killed.
const ROUNDS: u32 = 10;
/// Median of the times that writers wait.
const GOAL: Duration = Duration::from_secs(1);
/// An order is disclosed within this time after its leader was suspended: its election, four persons'
/// calls that wait on it first, and the approvers' patience.
const MOVED: Duration = Duration::from_secs(15);
/// No single wait is longer.
const LONGEST: Duration = Duration::from_secs(10);

/// Stores one record, trying again until it is acknowledged.
async fn acknowledged(cluster: &Running, port: u32) -> anyhow::Result<()> {
    let at = inside(window(), 5);
    let until = Instant::now() + LONGEST;
    loop {
        let put = cluster.put(vec![ip("failover", "FR", "192.0.2.1", port, &at)]);
        match put.await {
            Ok(()) => return Ok(()),
            Err(error) if Instant::now() >= until => return Err(error),
            Err(_) => tokio::time::sleep(Duration::from_millis(5)).await,
        }
    }
}

/// Kills the leader and waits for the next acknowledged record; brings the killed one back.
async fn kill_and_write(cluster: &mut Running, round: u32) -> anyhow::Result<Duration> {
    acknowledged(cluster, 1024 + 2 * round).await?;
    let leader = cluster.stage.leader().await.map_err(failed)?;
    let begun = Instant::now();
    cluster.stage.kill(&leader).map_err(failed)?;
    acknowledged(cluster, 1025 + 2 * round).await?;
    let took = begun.elapsed();
    cluster.stage.start_one(&leader).map_err(failed)?;
    cluster.ready(&leader).await?;
    eventually("a leader that every node names", PATIENCE, || async {
        let now = cluster.stage.leader().await.map_err(failed)?;
        Ok((now != leader).then_some(()))
    })
    .await?;
    Ok(took)
}

/// Ten leaders are killed, and the median time until the next acknowledged record is printed.
#[tokio::test(flavor = "multi_thread")]
async fn a_killed_leader_keeps_writers_waiting_for_a_second_at_most() -> anyhow::Result<()> {
    bailiwick_tests::places::take_all();
    let mut cluster = cluster(binary(), &[]).await?;
    let mut waits = Vec::new();
    for round in 0..ROUNDS {
        waits.push(kill_and_write(&mut cluster, round).await?);
    }
    waits.sort();
    let middle = waits.len() / 2;
    let median = (waits[middle - 1] + waits[middle]) / 2;
    println!("leader killed -> next acknowledged write: median {median:?} of {waits:?}");
    ensure!(
        median <= GOAL,
        "median {median:?}, at most {GOAL:?} is wanted: {waits:?}"
    );
    Ok(())
}

/// What a node says to a recipient that asks for its partials; `None` for one that does not lead.
async fn partials(
    node: &Connection,
    request: RequestId,
    wait_ms: u32,
) -> anyhow::Result<Option<Partials>> {
    let read = ReadPartials {
        shard: ShardId::home(home()),
        request,
        known: 0,
        wait_ms,
    };
    let payload = codec::encode(&read)?.into();
    let asked = node.call(Operation::ReadPartials, payload, Duration::from_secs(40));
    match asked.await {
        Ok(answer) => Ok(Some(codec::decode(&answer)?)),
        Err(CallError::Refused { message, .. }) => match codec::decode(&message)? {
            Refusal::NotLeader { .. } | Refusal::Unavailable => Ok(None),
            other => Err(other).context("another refusal than that it does not lead"),
        },
        Err(error) => Err(error).context("no answer"),
    }
}

/// Connects to a vault as the recipient.
async fn as_recipient(cluster: &Running, vault: &str) -> anyhow::Result<Connection> {
    let number: usize = vault.trim_start_matches("vault-").parse()?;
    let address = cluster.vaults().swap_remove(number - 1);
    let tls = cluster.tls(RECIPIENT)?;
    let options = ConnectOptions::default();
    Ok(Connection::connect(&address, &tls, ExpectedPeer::vault(), options).await?)
}

/// A leader is suspended. The approvers, whose streams to it fall silent, go to the new leader, and an
/// order is disclosed meanwhile. When it wakes it has values in its spool whose request was recalled
/// in its sleep, and questions for them in its sockets: it hands out none.
#[tokio::test(flavor = "multi_thread")]
async fn a_suspended_leader_holds_no_approver_and_hands_out_nothing_recalled() -> anyhow::Result<()>
{
    bailiwick_tests::places::take_all();
    let cluster = cluster(binary(), &[]).await?;
    let at = inside(window(), 5);
    let record = |account: &str| ip(account, "FR", "192.0.2.7", 4000, &at);
    cluster
        .put(vec![record("recalled"), record("disclosed")])
        .await?;
    let people = ["anna", "ben", "dora", "emil"];
    let recalled = cluster.request("recalled", "case-1").await?.id;
    let disclosed = cluster.request("disclosed", "case-2").await?.id;
    cluster.approve(recalled, &people).await?;
    let leader = cluster.stage.leader().await.map_err(failed)?;
    let node = as_recipient(&cluster, &leader).await?;
    eventually("values in the leader's spool", PATIENCE, || async {
        let held = partials(&node, recalled, 0)
            .await?
            .context("it leads")?
            .held;
        Ok((held >= 4).then_some(()))
    })
    .await?;

    let pause = cluster.pause(&leader)?;
    let begun = Instant::now();
    let waiting: Vec<_> = (0..8)
        .map(|_| {
            let node = node.clone();
            tokio::spawn(async move { partials(&node, recalled, 100).await })
        })
        .collect();
    cluster.approve(disclosed, &people).await?;
    let approved = begun.elapsed();
    let values = cluster.values(disclosed).await?;
    ensure!(values == ["192.0.2.7"], "{values:?}");
    let took = begun.elapsed();
    println!(
        "leader suspended -> an order approved after {approved:?} and disclosed after {took:?}"
    );
    ensure!(took < MOVED, "{took:?}, less than {MOVED:?} is wanted");
    let intake = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?);
    intake.recall(home(), recalled, "annulled").await?;

    drop(pause);
    for asked in waiting {
        let given = asked.await??.map_or(0, |answer| answer.partials.len());
        ensure!(given == 0, "{given} values of a recalled request");
    }
    for _ in 0..20 {
        let given = partials(&node, recalled, 0)
            .await?
            .map_or(0, |answer| answer.partials.len());
        ensure!(
            given == 0,
            "{given} values of a recalled request, afterwards"
        );
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    Ok(())
}

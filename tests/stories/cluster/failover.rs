//! Measures the effect of losing a leader: the time from SIGKILL until the edge acknowledges the
//! next record, and from SIGSTOP until the other vaults have disclosed an order. Also checks what a
//! suspended leader hands out when it resumes, and that a new leader brings an approver up to date.
#![allow(clippy::print_stdout, reason = "the figures are for a reader")]

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_api::Refusal;
use bailiwick_api::approver::EVENT_LEAVES;
use bailiwick_api::evidence::{Partials, ReadPartials};
use bailiwick_client::intake::Intake;
use bailiwick_devcluster::layout::{INTAKE, RECIPIENT};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_tests::{
    PATIENCE, Running, cluster, eventually, failed, french_cluster, inside, ip, window,
};
use bailiwick_transport::{CallError, ConnectOptions, Connection, ExpectedPeer, Procedure};
use bailiwick_types::{PeerRole, RequestId, Role, ShardId, Slot, codec};
use futures::{StreamExt as _, TryStreamExt as _};

use super::{binary, done};
use crate::benchmark;

/// The number of leaders to kill.
const ROUNDS: u32 = 10;
/// The goal for the median time that writers wait.
const GOAL: Duration = Duration::from_secs(1);
/// The time within which an order should be disclosed after the leader is suspended. It covers the
/// election, four reviewers' calls that first wait for the old leader, and the approvers' timeouts.
/// It is below the 30 seconds after which any silent connection is closed.
const DISCLOSURE_GOAL: Duration = Duration::from_secs(25);
/// The number of look-ups that are made concurrently.
const AT_ONCE: usize = 64;

/// Stores one record, trying again until it is acknowledged.
async fn acknowledged(cluster: &Running, port: u32) -> anyhow::Result<()> {
    let at = inside(window(), 5);
    let until = Instant::now() + PATIENCE;
    loop {
        let put = cluster.put(vec![ip("failover", "FR", "192.0.2.1", port, &at)]);
        match put.await {
            Ok(()) => return Ok(()),
            Err(error) if Instant::now() >= until => return Err(error),
            Err(_) => tokio::time::sleep(Duration::from_millis(5)).await,
        }
    }
}

/// Kills the leader and returns the time until the next record is acknowledged. Then restarts the
/// killed vault.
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

/// Kills ten leaders, and reports the median time until the next acknowledged record.
#[tokio::test(flavor = "multi_thread")]
async fn writers_go_on_after_each_killed_leader() -> anyhow::Result<()> {
    bailiwick_tests::places::take_all();
    let mut cluster = cluster(binary(), &[]).await?;
    let mut waits = Vec::new();
    for round in 0..ROUNDS {
        waits.push(kill_and_write(&mut cluster, round).await?);
    }
    waits.sort();
    let middle = waits.len() / 2;
    let median = (waits[middle - 1] + waits[middle]) / 2;
    println!("leader killed -> next acknowledged write: {waits:?}");
    benchmark::report("the median wait", median, GOAL)
}

/// Asks a vault for a request's partials as the recipient. Returns `None` if it is not the leader.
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
    let asked = node.call(Procedure::ReadPartials, payload, Duration::from_secs(40));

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

/// The leader is suspended. The approvers notice that their streams are silent and move to the new
/// leader, and an order is disclosed in the meantime.
///
/// When the old leader resumes, it still stores partials for a request that has since been
/// recalled, and calls for them wait in its sockets. It must not hand any out.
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

    println!("leader suspended -> an order approved after {approved:?}");
    benchmark::report("the disclosure", begun.elapsed(), DISCLOSURE_GOAL)?;

    // The approvers have left the leader before an ordinary connection does, so the calls still
    // wait.
    ensure!(!node.is_closed(), "the recipient has left the leader first");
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

/// Enrols an intake service, and has it look up enough accounts to fill one of an approver's events
/// with leaves. One service's daily budget is too small for two events.
async fn fill_an_event(cluster: &Running, service: &str) -> anyhow::Result<()> {
    let (tls, _) = cluster.stranger(PeerRole::Intake, service)?;
    let name = service.parse()?;
    let operator = cluster.stage.operator().map_err(failed)?;
    operator.enrol(home(), Enrolment::Intake { name }).await?;

    let intake = &Intake::new(cluster.as_peer(tls));
    let subject = cluster.subject("looked-up")?;
    let minutes = (window().from.minute(), window().to.minute());

    // A repeated look-up gets no leaf of its own, so each names another case.
    let look_up = |number| async move {
        let case = format!("case-{number}");
        eventually("a logged look-up", PATIENCE, || async {
            let listed = intake.look_up(home(), subject, minutes, 1, Some(&case));
            Ok(Some(listed.await.map(drop)?))
        })
        .await
    };
    futures::stream::iter(0..EVENT_LEAVES)
        .map(look_up)
        .buffer_unordered(AT_ONCE)
        .try_collect()
        .await
}

/// An approver misses more leaves than two events can hold, and the leader that logged them steps
/// down. The next leader must bring it up to date in steps, because a quorum needs it.
#[tokio::test(flavor = "multi_thread")]
async fn a_new_leader_sends_an_approver_thousands_of_missed_leaves() -> anyhow::Result<()> {
    let mut cluster = french_cluster(binary()).await?;
    let record = ip("awaited", "FR", "192.0.2.7", 4000, &inside(window(), 5));
    cluster.put(vec![record]).await?;

    cluster.stage.stop("workflow-3").map_err(failed)?;
    for service in ["busy-1", "busy-2"] {
        fill_an_event(&cluster, service).await?;
    }

    let before = cluster.stage.leader().await.map_err(failed)?;
    eventually("another leader", PATIENCE, || async {
        let handed = done(&cluster, "operator step-down --jurisdiction FR").await?;
        Ok((handed["leader"] != before.as_str()).then_some(()))
    })
    .await?;

    // Without workflow-2, nothing is cosigned or released until workflow-3 has the whole log.
    cluster.stage.stop("workflow-2").map_err(failed)?;
    cluster.stage.start_one("workflow-3").map_err(failed)?;
    cluster.ready("workflow-3").await?;

    let request = cluster.request("awaited", "case-1").await?.id;
    let people = ["anna", "chloe", "dora", "emil"];
    cluster.approve(request, &people).await?;
    let values = cluster.values(request).await?;
    ensure!(values == ["192.0.2.7"], "{values:?}");

    let returned = (Role::Workflow, Slot::new(3)?);
    let releases = cluster.view(request).await?.releases;
    let (.., leaf) = releases
        .iter()
        .find(|(role, slot, _)| (*role, *slot) == returned)
        .with_context(|| format!("no release of workflow-3 in {releases:?}"))?;
    ensure!(*leaf > 2 * EVENT_LEAVES as u64, "only {leaf} leaves");
    Ok(())
}

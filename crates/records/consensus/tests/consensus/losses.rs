//! Tests what happens when a node's whole disk goes back in time while the only other copy of a
//! command is away.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_consensus::{GroupSpec, HostError, RaftTimings};
use bailiwick_storage::SimulatedDisk;
use bailiwick_testkit::stalls::undisturbed;
use bailiwick_types::{GroupId, NodeId, codec};
use bytes::Bytes;
use tokio::time::Instant;

use crate::support::chronicle::{Chronicle, LOSS};
use crate::support::{Cluster, GROUP, quick, until, within};

const HOLDER: u64 = 1;
const FORGETFUL: u64 = 2;
const ABSENT: u64 = 3;
const LOSS_PATIENCE: Duration = Duration::from_secs(3);
const SEGMENT: &str = "wal/0000000000000001.wal";
const PURGED: &[u8] = b"purged by the others";
/// The numbers of `DigestCall::Member`, `DigestCall::Entry` and `MemberCall::Take` on the wire.
const MEMBER: u32 = 4;
const ENTRY: u32 = 6;
const TAKE: u32 = 11;

/// Starts a group in which only the holder and the forgetful node have the last command. Returns it
/// with the forgetful node's disk from before that command.
async fn cluster_with_two_copies() -> (Cluster, SimulatedDisk) {
    let timings = RaftTimings {
        inquiry_patience: Duration::from_secs(1),
        loss_patience: LOSS_PATIENCE,
        ..quick()
    };
    let mut cluster = Cluster::new(4, timings, false).await;
    cluster.machine = Arc::new(Chronicle::default());
    cluster.disks.insert(FORGETFUL, SimulatedDisk::new(1));
    cluster.start_voters().await;
    cluster.propose(b"everywhere").await;
    wait_for_rows(&cluster, &[b"everywhere"]).await;
    cluster.stop(FORGETFUL).await;

    let earlier = cluster.disks[&FORGETFUL].durable_copy();
    cluster.start(FORGETFUL).await;
    cluster.ensure(FORGETFUL).await;
    cluster.propose(b"again").await;
    wait_for_rows(&cluster, &[b"everywhere", b"again"]).await;
    cluster.stop(ABSENT).await;
    cluster.propose(b"on two disks").await;
    wait_for_rows(&cluster, &[b"everywhere", b"again", b"on two disks"]).await;

    (cluster, earlier)
}

/// Returns whether a replica serves exactly these rows. A sound replica also stops serving while it
/// differs from one voter and has not heard from the other.
fn serves_rows(cluster: &Cluster, node: u64, rows: &[&[u8]]) -> bool {
    let view = cluster.host(node).read_local(GROUP);
    view.is_ok_and(|view| {
        // Two voters can report one loss at the same time. A shard merges the two records.
        let mut own = crate::support::rows(&view);
        own.dedup_by(|later, earlier| *later == LOSS && *earlier == LOSS);
        own == rows
    })
}

/// Waits until the running voters have exactly these rows.
async fn wait_for_rows(cluster: &Cluster, rows: &[&[u8]]) {
    until("the voters to have the rows", || {
        let mut voters = cluster.nodes.keys().filter(|node| **node <= 3);
        voters
            .all(|node| serves_rows(cluster, *node, rows))
            .then_some(())
    })
    .await;
}

/// Waits until a replica's fault contains `text`. On a busy machine, it may first report a slow
/// disk.
async fn wait_for_fault(cluster: &Cluster, node: u64, text: &str) {
    until(&format!("node {node} to report `{text}`"), || {
        let fault = cluster.host(node).replica_fault(GROUP)?;
        fault.contains(text).then_some(())
    })
    .await;
}

fn offset_of(log: &[u8], command: &[u8]) -> usize {
    let mut windows = log.windows(command.len());
    windows.position(|bytes| bytes == command).unwrap()
}

async fn restart(cluster: &mut Cluster, node: u64) {
    cluster.start(node).await;
    cluster.ensure(node).await;
}

/// Passes the leadership between the running nodes until the term has risen by `count`.
async fn pass_terms(cluster: &Cluster, count: u64) {
    let mut leader = cluster.leader().await;
    let wanted = cluster.status(leader).term + count;
    while cluster.status(leader).term < wanted {
        let other = cluster.nodes.keys().find(|node| **node != leader).unwrap();
        let transfer = cluster.host(leader).transfer_leader(GROUP, NodeId(*other));
        // A transfer that fails ends the term too.
        let _ = transfer.await;
        leader = cluster.leader().await;
    }
}

async fn revert(cluster: &mut Cluster, earlier: SimulatedDisk) {
    cluster.stop(HOLDER).await;
    cluster.stop(FORGETFUL).await;
    cluster.disks.insert(FORGETFUL, earlier);
    cluster.start(FORGETFUL).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_loss_that_one_group_reports_holds_for_all_groups_but_not_for_ever() {
    undisturbed(async || {
        let (mut cluster, earlier) = cluster_with_two_copies().await;

        // Node 4 leads another group, and so remembers what the forgetful node has acknowledged.
        let other = GroupSpec {
            id: GroupId(2),
            voters: vec![NodeId(4)],
            learners: vec![NodeId(FORGETFUL)],
            ..cluster.spec()
        };
        cluster.start(4).await;

        for node in [FORGETFUL, 4] {
            let host = cluster.host(node);
            host.ensure_group(other.clone()).await.unwrap();
        }

        until("the learner to have caught up", || {
            let report = cluster.host(4).group_report(other.id)?;
            (report.member(NodeId(FORGETFUL))?.trailing == Some(0)).then_some(())
        })
        .await;

        let command = Bytes::from_static(b"other");
        cluster.host(4).propose(other.id, command).await.unwrap();

        // The forgetful node must not give up before the test has seen its fault.
        let impatient = cluster.timings.clone();
        cluster.timings.inquiry_patience = Duration::from_hours(1);
        cluster.timings.loss_patience = Duration::from_hours(1);
        revert(&mut cluster, earlier).await;

        let host = cluster.host(FORGETFUL).clone();
        host.ensure_group(other).await.unwrap();
        cluster.ensure(FORGETFUL).await;
        until("the report to reach the first group", || {
            let fault = host.replica_fault(GROUP)?;
            fault.contains("has lost the end of its log").then_some(())
        })
        .await;

        // The report outlasts a restart, even without the node that made it.
        drop(host);
        cluster.stop(4).await;
        cluster.stop(FORGETFUL).await;
        restart(&mut cluster, FORGETFUL).await;
        assert!(cluster.host(FORGETFUL).replica_fault(GROUP).is_some());

        wait_for_fault(&cluster, FORGETFUL, "has lost the end of its log").await;

        // The report could be false, so the group goes on in the end, and records the loss.
        cluster.stop(FORGETFUL).await;
        cluster.timings = impatient;

        let begun = Instant::now();
        for node in [ABSENT, FORGETFUL] {
            restart(&mut cluster, node).await;
        }

        cluster.leader().await;
        assert!(begun.elapsed() >= LOSS_PATIENCE);
        wait_for_rows(&cluster, &[b"everywhere", b"again", LOSS]).await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_replica_that_kept_lost_entries_has_the_loss_recorded_and_is_not_overwritten() {
    undisturbed(async || {
        let (mut cluster, earlier) = cluster_with_two_copies().await;
        revert(&mut cluster, earlier).await;
        cluster.ensure(FORGETFUL).await;
        cluster.start(ABSENT).await;
        cluster.ensure(ABSENT).await;

        // No node knows of the loss yet.
        assert_eq!(cluster.propose(b"instead").await, 2);

        cluster.start(HOLDER).await;
        cluster.ensure(HOLDER).await;
        let recorded: [&[u8]; 4] = [b"everywhere", b"again", b"instead", LOSS];
        until("the loss to be recorded", || {
            serves_rows(&cluster, ABSENT, &recorded).then_some(())
        })
        .await;

        let holder = cluster.host(HOLDER);
        wait_for_fault(&cluster, HOLDER, "entries that its group has lost").await;
        let mut kept = crate::support::rows(&holder.inspect(GROUP).unwrap());

        // If the forgetful node has led one term twice, both commands have the same id. Only the
        // digests then show the loss, and the holder still applies the entries that follow.
        kept.pop_if(|row| row == LOSS);
        assert_eq!(kept[2..], [b"on two disks"]);

        holder.rebuild_replica(GROUP).await.unwrap();
        wait_for_rows(&cluster, &recorded).await;
        assert_eq!(holder.replica_fault(GROUP), None);
    })
    .await;
}

/// The forgetful node has forgotten the holder's terms, so the holder's log looks newer than
/// theirs.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_most_voters_refuse_gives_way() {
    undisturbed(async || {
        let (mut cluster, earlier) = cluster_with_two_copies().await;
        pass_terms(&cluster, 6).await;
        revert(&mut cluster, earlier).await;
        cluster.ensure(FORGETFUL).await;
        restart(&mut cluster, ABSENT).await;

        let mut rows: Vec<&[u8]> = vec![b"everywhere", b"again"];
        for _ in 0..3 {
            cluster.propose(b"instead").await;
            rows.push(b"instead");
        }

        wait_for_rows(&cluster, &rows).await;

        cluster.stop(FORGETFUL).await;
        restart(&mut cluster, HOLDER).await;
        let holder = cluster.host(HOLDER).clone();
        until("the holder to win", || {
            holder.is_leader(GROUP).then_some(())
        })
        .await;
        restart(&mut cluster, FORGETFUL).await;
        rows.push(LOSS);

        until("the others to go on", || {
            serves_rows(&cluster, ABSENT, &rows).then_some(())
        })
        .await;
        wait_for_fault(&cluster, HOLDER, "entries that its group has lost").await;

        let kept = crate::support::rows(&holder.inspect(GROUP).unwrap());
        assert_eq!(kept[2..], [b"on two disks"]);
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_voter_that_goes_back_to_a_time_before_its_group_has_the_loss_recorded() {
    undisturbed(async || {
        let (mut cluster, _) = cluster_with_two_copies().await;
        revert(&mut cluster, SimulatedDisk::new(2)).await;
        let joined = cluster.host(FORGETFUL).join_group(cluster.spec());
        joined.await.unwrap();
        restart(&mut cluster, ABSENT).await;
        wait_for_rows(&cluster, &[b"everywhere", b"again", LOSS]).await;
    })
    .await;
}

/// Starts all voters after the forgetful node's log has lost its end, and the holder's log has lost
/// everything before the offset that `damaged` finds in it.
async fn cluster_with_two_damaged_logs(damaged: fn(&[u8]) -> usize) -> Cluster {
    let (mut cluster, earlier) = cluster_with_two_copies().await;
    cluster.propose(b"last").await;
    wait_for_rows(
        &cluster,
        &[b"everywhere", b"again", b"on two disks", b"last"],
    )
    .await;

    let mark = cluster.disks[&FORGETFUL].content("wal.end").unwrap();
    earlier.overwrite("wal.end", 0, &mark);
    revert(&mut cluster, earlier).await;

    let segment = cluster.data(HOLDER).join(SEGMENT);
    let mut bytes = std::fs::read(&segment).unwrap();
    let length = damaged(&bytes);
    bytes[..length].fill(1);
    std::fs::write(segment, bytes).unwrap();

    for node in [ABSENT, HOLDER] {
        restart(&mut cluster, node).await;
    }

    cluster.ensure(FORGETFUL).await;
    cluster
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_longest_log_is_passed_on_although_it_has_lost_its_votes() {
    undisturbed(async || {
        let cluster = cluster_with_two_damaged_logs(|log| offset_of(log, b"on two disks")).await;
        let rows: [&[u8]; 4] = [b"everywhere", b"again", b"on two disks", b"last"];
        until("the others to get the commands", || {
            let has_all = |node| {
                let view = cluster.host(node).read_local(GROUP);
                view.is_ok_and(|view| crate::support::rows(&view).iter().take(4).eq(rows))
            };
            (has_all(FORGETFUL) && has_all(ABSENT)).then_some(())
        })
        .await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_group_does_not_wait_for_ever_for_a_replica_that_cannot_lead() {
    undisturbed(async || {
        let cluster = cluster_with_two_damaged_logs(<[u8]>::len).await;
        let recorded: [&[u8]; 3] = [b"everywhere", b"again", LOSS];
        until("the loss to be recorded", || {
            serves_rows(&cluster, ABSENT, &recorded).then_some(())
        })
        .await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replica_that_drops_the_only_copy_of_an_entry_has_the_loss_recorded() {
    undisturbed(async || {
        let mut cluster = cluster_with_a_gap_in_the_only_copy().await;
        pass_terms(&cluster, 4).await;
        cluster.start(HOLDER).await;
        open_with_gap(&cluster, HOLDER).await;
        wait_for_rows(&cluster, &[PURGED, LOSS]).await;
    })
    .await;
}

/// The handover races with the other voters' election.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_only_copy_of_an_entry_is_handed_over_or_its_loss_is_recorded() {
    undisturbed(async || {
        let mut cluster = cluster_with_a_gap_in_the_only_copy().await;
        cluster.start(HOLDER).await;
        open_with_gap(&cluster, HOLDER).await;

        let outcomes: [&[&[u8]]; 3] = [
            &[PURGED, b"on two disks"],
            &[PURGED, b"on two disks", LOSS],
            &[PURGED, LOSS],
        ];
        until("the voters to have the command or the loss", || {
            let is_served = |rows: &&[&[u8]]| (1..=3).all(|node| serves_rows(&cluster, node, rows));
            outcomes.iter().any(is_served).then_some(())
        })
        .await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_dropped_entry_is_accounted_for_although_the_leader_has_purged_its_place() {
    undisturbed(async || {
        let mut cluster = cluster_with_a_gap_in_the_only_copy().await;
        pass_terms(&cluster, 4).await;
        cluster.propose(b"instead").await;
        wait_for_rows(&cluster, &[PURGED, b"instead"]).await;
        purge_logs(&cluster).await;
        cluster.start(HOLDER).await;
        open_with_gap(&cluster, HOLDER).await;
        wait_for_rows(&cluster, &[PURGED, b"instead", LOSS]).await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_entries_behind_a_gap_go_to_the_voter_whose_store_covers_it() {
    undisturbed(async || {
        let mut cluster = cluster_that_keeps_its_logs().await;
        let forgotten = cluster.host(ABSENT).forget_applied(GROUP, u64::MAX);
        forgotten.await.unwrap();

        let rows = leave_entries_behind_a_gap(&mut cluster).await;
        start_without_group(&mut cluster, ABSENT).await;
        tokio::time::sleep(cluster.timings.inquiry_patience).await;
        assert_holder_waits(&cluster).await;

        // The holder keeps its entries after a failed handover, and tries again.
        let take = codec::encode(&(MEMBER, GROUP, cluster.kind, TAKE)).unwrap();
        let calls = &cluster.nodes[&ABSENT].repair_calls;
        calls.refuse(Some(&take));
        open_with_gap(&cluster, ABSENT).await;
        assert_holder_waits_until(&cluster, || calls.count(&take) >= 2).await;

        calls.refuse(None);
        open_all_with_rows(&cluster, &rows).await;
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_voter_that_starts_late_with_the_same_gap_still_gets_the_entries_behind_it() {
    undisturbed(async || {
        let mut cluster = cluster_that_keeps_its_logs().await;
        let rows = leave_entries_behind_a_gap(&mut cluster).await;
        let damaged = copy_with_gap(&cluster, ABSENT);
        cluster.disks.insert(ABSENT, damaged);
        tokio::time::sleep(cluster.timings.inquiry_patience).await;
        assert_holder_waits(&cluster).await;
        start_without_group(&mut cluster, ABSENT).await;
        // The holder must still wait once it has reached the late voter.
        let question = codec::encode(&ENTRY).unwrap();
        let calls = &cluster.nodes[&ABSENT].repair_calls;
        assert_holder_waits_until(&cluster, || calls.count(&question) > 0).await;
        open_all_with_rows(&cluster, &rows).await;
    })
    .await;
}

/// Starts a group with two commands, whose stores become durable only when their nodes stop.
async fn cluster_that_keeps_its_logs() -> Cluster {
    let timings = RaftTimings {
        inquiry_patience: Duration::from_secs(5),
        keep_for_absent: Duration::ZERO,
        checkpoint_period: Duration::from_hours(1),
        ..quick()
    };
    let mut cluster = Cluster::new(3, timings, false).await;
    cluster.machine = Arc::new(Chronicle::default());

    for node in 1..=3 {
        cluster.disks.insert(node, SimulatedDisk::new(node));
    }

    cluster.start_voters().await;
    cluster.propose(PURGED).await;
    cluster.propose(b"everywhere").await;
    wait_for_rows(&cluster, &[PURGED, b"everywhere"]).await;
    cluster
}

/// Stops the absent voter, and adds commands that need several messages. The other two voters then
/// crash, lose the first command, and start again without the group. Returns all commands.
async fn leave_entries_behind_a_gap(cluster: &mut Cluster) -> Vec<Vec<u8>> {
    cluster.stop(ABSENT).await;
    let mut rows = vec![PURGED.to_vec(), b"everywhere".to_vec()];
    for row in [vec![1; 600_000], vec![2; 600_000], b"last".to_vec()] {
        cluster.propose(&row).await;
        rows.push(row);
    }
    for (node, disk) in [HOLDER, FORGETFUL].map(|node| (node, copy_with_gap(cluster, node))) {
        cluster.stop(node).await;
        cluster.disks.insert(node, disk);
    }
    for node in [HOLDER, FORGETFUL] {
        start_without_group(cluster, node).await;
    }
    rows
}

fn copy_with_gap(cluster: &Cluster, node: u64) -> SimulatedDisk {
    let disk = cluster.disks[&node].durable_copy();
    let bytes = disk.content(SEGMENT).unwrap();
    disk.flip_bit(SEGMENT, offset_of(&bytes, PURGED) as u64, 0);
    disk
}

async fn start_without_group(cluster: &mut Cluster, node: u64) {
    cluster.start(node).await;
    let members = cluster.spec().voters.into_iter().collect();
    cluster.host(node).set_members([(GROUP, members)].into());
}

async fn assert_holder_waits(cluster: &Cluster) {
    let opened = cluster.host(HOLDER).ensure_group(cluster.spec()).await;
    assert_matches!(opened, Err(HostError::LacksEntries(_)));
}

async fn assert_holder_waits_until(cluster: &Cluster, has_called: impl Fn() -> bool) {
    within("the holder's calls", async {
        while !has_called() {
            tokio::time::sleep(Duration::from_millis(100)).await;
            assert_holder_waits(cluster).await;
        }
    })
    .await;
}

async fn open_all_with_rows(cluster: &Cluster, rows: &[Vec<u8>]) {
    for node in [ABSENT, HOLDER, FORGETFUL] {
        open_with_gap(cluster, node).await;
    }
    until("all voters to have all commands", || {
        let has_all = |node| {
            let view = cluster.host(node).read_local(GROUP);
            view.is_ok_and(|view| crate::support::rows(&view).starts_with(rows))
        };
        (1..=3).all(has_all).then_some(())
    })
    .await;
}

/// Opens the group as a vault does, which tries again while the log waits for other voters.
async fn open_with_gap(cluster: &Cluster, node: u64) {
    within("the group to open", async {
        while let Err(error) = cluster.host(node).ensure_group(cluster.spec()).await {
            assert_matches!(error, HostError::LacksEntries(_), "{error}");
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    })
    .await;
}

async fn purge_logs(cluster: &Cluster) {
    for node in [FORGETFUL, ABSENT] {
        let host = cluster.host(node);
        host.forget_applied(GROUP, u64::MAX).await.unwrap();
    }
}

/// The stopped holder's log has a gap that the others have purged, so it will drop the only copy of
/// a later command.
async fn cluster_with_a_gap_in_the_only_copy() -> Cluster {
    let timings = RaftTimings {
        inquiry_patience: Duration::from_secs(1),
        keep_for_absent: Duration::ZERO,
        checkpoint_period: Duration::from_hours(1),
        ..quick()
    };
    let mut cluster = Cluster::new(3, timings, false).await;
    cluster.machine = Arc::new(Chronicle::default());

    for node in [HOLDER, FORGETFUL] {
        cluster.disks.insert(node, SimulatedDisk::new(node));
    }

    cluster.start_voters().await;
    cluster.propose(PURGED).await;
    wait_for_rows(&cluster, &[PURGED]).await;
    purge_logs(&cluster).await;

    let earlier = cluster.disks[&FORGETFUL].durable_copy();
    cluster.stop(ABSENT).await;
    cluster.propose(b"on two disks").await;

    let damaged = copy_with_gap(&cluster, HOLDER);

    revert(&mut cluster, earlier).await;
    cluster.disks.insert(HOLDER, damaged);
    cluster.ensure(FORGETFUL).await;
    restart(&mut cluster, ABSENT).await;
    cluster
}

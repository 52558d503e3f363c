//! Tests that a replica finds damage in its own files, and is repaired without an operator.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::sync::Arc;
use std::time::Duration;

use crate::support::{Cluster, FileKeeper, GROUP, ROWS, quick, until};
use bailiwick_consensus::{GroupSpec, OfflineNode, RaftTimings};
use bailiwick_storage::SimulatedDisk;
use bailiwick_types::store::ReadStore;
use bailiwick_types::{GroupId, NodeId};

const COMMANDS: u8 = 8;

/// Changes one bit in the first page of a node's largest segment file.
fn flip_bit(cluster: &Cluster, node: u64) {
    flip_bit_at(cluster, node, 500);
}

fn flip_bit_at(cluster: &Cluster, node: u64, offset: u64) {
    use std::os::unix::fs::FileExt;
    let files = std::fs::read_dir(cluster.data(node).join("groups/1")).unwrap();
    let largest = files
        .flatten()
        .filter(|file| file.file_name().to_string_lossy().ends_with(".rows"))
        .max_by_key(|file| file.metadata().map_or(0, |metadata| metadata.len()));
    let mut options = std::fs::OpenOptions::new();
    let file = options
        .read(true)
        .write(true)
        .open(largest.unwrap().path())
        .unwrap();
    let mut byte = [0];
    file.read_exact_at(&mut byte, offset).unwrap();
    file.write_all_at(&[byte[0] ^ 1], offset).unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_damaged_leader_hands_over_and_waits_for_a_confirmed_copy() {
    let timings = RaftTimings {
        scrub_pause: Duration::from_millis(200),
        checkpoint_period: Duration::from_hours(1),
        ..quick()
    };
    let mut cluster = Cluster::new(3, timings, false).await;
    cluster.machine = Arc::new(FileKeeper);
    cluster.start_voters().await;

    for number in 0..COMMANDS {
        cluster.propose(&[number; 2000]).await;
    }

    let damaged = cluster.leader().await;
    let absent = damaged % 3 + 1;
    let sound = (damaged + 1) % 3 + 1;
    cluster.host(damaged).snapshot(GROUP).await.unwrap();
    cluster.stop(absent).await;

    // Nothing reads the changed page but the scrub.
    flip_bit(&cluster, damaged);
    let fault = until("the damage to be found", || {
        cluster.host(damaged).replica_fault(GROUP)
    })
    .await;
    assert!(fault.contains(".rows is damaged at offset"), "{fault}");
    assert!(cluster.host(damaged).read_local(GROUP).is_err());
    assert!(cluster.host(damaged).inspect(GROUP).is_err());

    // The damaged replica's log still makes a majority, but no second voter can confirm a copy.
    until("the sound replica to lead", || {
        cluster.host(sound).is_leader(GROUP).then_some(())
    })
    .await;
    cluster.propose(b"meanwhile").await;
    tokio::time::sleep(Duration::from_secs(2)).await;
    assert!(cluster.host(damaged).is_damaged(GROUP));
    assert_eq!(cluster.host(sound).replica_fault(GROUP), None);

    cluster.start(absent).await;
    cluster.ensure(absent).await;
    until("the repair", || {
        (!cluster.host(damaged).is_damaged(GROUP)).then_some(())
    })
    .await;

    let rows = cluster.local_rows(damaged);
    assert_eq!(rows.len(), usize::from(COMMANDS) + 1);
    assert_eq!(rows, cluster.local_rows(sound));
}

/// Returns a cluster whose replicas each have one file with three pages.
async fn cluster_with_three_pages() -> Cluster {
    let timings = RaftTimings {
        checkpoint_period: Duration::from_hours(1),
        ..quick()
    };
    let mut cluster = Cluster::new(3, timings, false).await;
    cluster.machine = Arc::new(FileKeeper);
    cluster.start_voters().await;
    for number in 0..COMMANDS {
        cluster.propose(&[number; 2000]).await;
    }
    until_all_have(&cluster, COMMANDS.into()).await;
    for node in 1..=3 {
        cluster.host(node).snapshot(GROUP).await.unwrap();
    }
    cluster
}

/// Waits until all replicas are sound and have this many commands, and compares them.
async fn until_all_have(cluster: &Cluster, count: usize) {
    let all = until("all replicas to be sound and complete", || {
        let views = (1..=3).map(|node| cluster.host(node).read_local(GROUP).ok());
        let rows = views.map(|view| view?.scan_prefix(ROWS, &[], usize::MAX).ok());
        let all: Vec<_> = rows.collect::<Option<_>>()?;
        all.iter().all(|rows| rows.len() == count).then_some(all)
    })
    .await;
    assert!(all[0] == all[1] && all[1] == all[2]);
}

/// No replica is sound, so no snapshot can help. A command reads the last row, so the replica that
/// has lost the last page stops there while the others go on.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn replicas_that_have_lost_different_pages_mend_each_other() {
    let cluster = cluster_with_three_pages().await;
    let leader = cluster.leader().await;
    let stuck = leader % 3 + 1;
    let other = (leader + 1) % 3 + 1;
    for (node, offset) in [(leader, 500), (other, 7000), (stuck, 13_000)] {
        flip_bit_at(&cluster, node, offset);
    }
    cluster.propose(b"meanwhile").await;
    cluster.host(leader).snapshot(GROUP).await.unwrap();
    until_all_have(&cluster, usize::from(COMMANDS) + 1).await;
    assert!((1..=3).all(|node| cluster.host(node).last_damage().is_some()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_only_copy_of_a_page_is_taken_only_on_an_operators_word() {
    let cluster = cluster_with_three_pages().await;
    for node in [1, 2] {
        flip_bit(&cluster, node);
        let view = cluster.host(node).read_local(GROUP).unwrap();
        assert!(view.scan_prefix(ROWS, &[], usize::MAX).is_err());
    }

    until("both replicas to say what they wait for", || {
        let fault = |node| cluster.host(node).replica_fault(GROUP);
        let waits = |fault: String| fault.contains("have not confirmed the lost rows");
        [1, 2]
            .map(fault)
            .into_iter()
            .all(|fault| fault.is_some_and(waits))
            .then_some(())
    })
    .await;
    cluster.host(1).rebuild_replica(GROUP).await.unwrap();
    until_all_have(&cluster, COMMANDS.into()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn logs_that_have_lost_different_entries_complete_each_other() {
    const SEGMENT: &str = "wal/0000000000000001.wal";
    let timings = RaftTimings {
        checkpoint_period: Duration::from_hours(1),
        ..quick()
    };
    let mut cluster = Cluster::new(3, timings, false).await;
    cluster.disks = (1..=3)
        .map(|node| (node, SimulatedDisk::new(node)))
        .collect();

    cluster.start_voters().await;
    for number in 1..=4 {
        cluster.propose(&[number; 100]).await;
    }

    // A replica applies an entry before its own log has synced it.
    let disks = cluster.disks.clone();
    let after_power_cut: Vec<SimulatedDisk> = until("all logs to have the last command", || {
        let has_it = |copy: &SimulatedDisk| {
            let bytes = copy.content(SEGMENT).unwrap();
            bytes.windows(100).any(|bytes| bytes == [4; 100])
        };

        disks
            .values()
            .map(|disk| Some(disk.durable_copy()).filter(has_it))
            .collect()
    })
    .await;

    for (node, copy) in (1..=3).zip(after_power_cut) {
        cluster.stop(node).await;
        let bytes = copy.content(SEGMENT).unwrap();
        let offset = bytes
            .windows(100)
            .position(|bytes| bytes == [node as u8; 100]);
        copy.flip_bit(SEGMENT, offset.unwrap() as u64 + 50, 0);
        cluster.disks.insert(node, copy);
    }

    for node in 1..=3 {
        cluster.start(node).await;
        let members = cluster.spec().voters.into_iter().collect();
        cluster.host(node).set_members([(GROUP, members)].into());
        assert!(cluster.host(node).has_damaged_log());
    }

    for node in 1..=3 {
        cluster.ensure(node).await;
    }

    assert_eq!(cluster.propose(b"afterwards").await, 4);
    until_all_have(&cluster, 5).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_damaged_replica_with_the_longest_log_passes_it_on_and_remembers_its_damage() {
    let timings = RaftTimings {
        scrub_pause: Duration::from_millis(200),
        checkpoint_period: Duration::from_hours(1),
        ..quick()
    };
    let mut cluster = Cluster::new(3, timings, false).await;
    cluster.machine = Arc::new(FileKeeper);
    cluster.start_voters().await;
    cluster.propose(&[1; 2000]).await;

    let leader = cluster.leader().await;
    let damaged = leader % 3 + 1;
    let behind = (leader + 1) % 3 + 1;
    cluster.stop(behind).await;
    cluster.propose(b"meanwhile").await;
    until("the follower to have applied both", || {
        (cluster.local_rows(damaged).len() == 2).then_some(())
    })
    .await;

    cluster.host(damaged).snapshot(GROUP).await.unwrap();
    cluster.stop(leader).await;
    flip_bit(&cluster, damaged);
    until("the damage to be found", || {
        cluster.host(damaged).is_damaged(GROUP).then_some(())
    })
    .await;

    // No scrub finds the damage again.
    cluster.timings.scrub_pause = Duration::from_hours(1);
    cluster.stop(damaged).await;

    for node in [behind, damaged] {
        cluster.start(node).await;
        cluster.ensure(node).await;
    }

    assert!(cluster.host(damaged).is_damaged(GROUP));
    until("the sound replica to lead", || {
        cluster.host(behind).is_leader(GROUP).then_some(())
    })
    .await;
    assert_eq!(cluster.propose(b"afterwards").await, 2);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replica_that_has_lost_the_end_of_its_log_elects_no_leader_without_it() {
    // Only a known loss makes a replica wait for longer than this.
    let timings = RaftTimings {
        inquiry_patience: Duration::from_millis(100),
        ..quick()
    };
    let mut cluster = Cluster::of_three(timings).await;
    cluster.propose(b"everywhere").await;

    let holder = 1;
    let forgetful = 2;
    let absent = 3;
    cluster.stop(absent).await;

    let segment = cluster.data(forgetful).join("wal/0000000000000001.wal");
    let earlier = std::fs::read(&segment).unwrap();
    cluster.propose(b"on two disks").await;
    cluster.stop(holder).await;
    cluster.stop(forgetful).await;
    std::fs::write(&segment, earlier).unwrap();

    // These two are a majority, and neither log has the command.
    for node in [forgetful, absent] {
        cluster.start(node).await;
        cluster.ensure(node).await;
    }

    until("the replica to name the node that it waits for", || {
        let fault = cluster.host(forgetful).replica_fault(GROUP)?;
        (fault.contains("has lost the end of its log") && fault.ends_with("from node 1"))
            .then_some(())
    })
    .await;
    tokio::time::sleep(3 * quick().election_max).await;
    assert!(!cluster.host(forgetful).is_leader(GROUP) && !cluster.host(absent).is_leader(GROUP));

    cluster.start(holder).await;
    cluster.ensure(holder).await;
    cluster.propose(b"afterwards").await;
    until("all replicas to have all commands", || {
        let is_whole = |node| {
            cluster.local_rows(node).len() == 3 && cluster.host(node).replica_fault(GROUP).is_none()
        };
        (1..=3).all(is_whole).then_some(())
    })
    .await;
}

/// Stops a node, and removes a command that it has acknowledged from its log.
async fn lose_a_command(cluster: &mut Cluster, node: u64) {
    let segment = cluster.data(node).join("wal/0000000000000001.wal");
    let earlier = std::fs::read(&segment).unwrap();
    let count = cluster.propose(b"lost").await as usize + 1;
    until("the node to have the command", || {
        (cluster.local_rows(node).len() == count).then_some(())
    })
    .await;
    cluster.stop(node).await;
    std::fs::write(&segment, earlier).unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_only_voter_that_has_lost_the_end_of_its_log_leads_only_after_a_recovery() {
    let mut cluster = Cluster::new(1, quick(), false).await;
    let spec = GroupSpec {
        voters: vec![NodeId(1)],
        ..cluster.spec()
    };
    let start = async |cluster: &mut Cluster| {
        cluster.start(1).await;
        cluster.host(1).ensure_group(spec.clone()).await.unwrap();
    };
    start(&mut cluster).await;
    cluster.propose(b"kept").await;

    // A missing mark is only a doubt, as after a power cut or an upgrade.
    cluster.stop(1).await;
    std::fs::remove_file(cluster.data(1).join("wal.end")).unwrap();
    start(&mut cluster).await;
    cluster.propose(b"kept too").await;
    assert_eq!(cluster.host(1).last_damage(), None);

    lose_a_command(&mut cluster, 1).await;
    start(&mut cluster).await;
    until("the replica to say that it is alone", || {
        let fault = cluster.host(1).replica_fault(GROUP)?;
        fault.ends_with("there is no other voter").then_some(())
    })
    .await;
    tokio::time::sleep(quick().election_max).await;
    assert!(!cluster.host(1).is_leader(GROUP));

    cluster.stop(1).await;
    let node = OfflineNode::open(NodeId(1), cluster.data(1)).unwrap();
    node.take_over(GROUP, &cluster.kind, None).unwrap();
    node.close();
    start(&mut cluster).await;
    cluster.propose(b"afterwards").await;
    assert_eq!(cluster.host(1).replica_fault(GROUP), None);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_voters_go_on_after_a_power_cut_that_the_third_does_not_survive() {
    let timings = RaftTimings {
        inquiry_patience: 2 * quick().election_max,
        ..quick()
    };
    let mut cluster = Cluster::of_three(timings).await;
    cluster.propose(b"before").await;

    // A voter whose log is still empty could not rule out that it has lost everything.
    until("both survivors to have the command", || {
        let has_it = |node| cluster.local_rows(node).len() == 1;
        (has_it(1) && has_it(2)).then_some(())
    })
    .await;

    for node in 1..=3 {
        cluster.stop(node).await;
    }

    for node in 1..=2 {
        std::fs::write(cluster.data(node).join("wal.end"), b"torn").unwrap();
        cluster.start(node).await;
        cluster.ensure(node).await;
    }

    assert_eq!(cluster.propose(b"afterwards").await, 1);
    for host in [cluster.host(1), cluster.host(2)] {
        until("the doubt to end", || {
            host.replica_fault(GROUP).is_none().then_some(())
        })
        .await;
        assert_eq!(host.last_damage(), None);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_has_lost_the_end_of_its_log_can_begin_a_new_group() {
    // The fourth node never answers, and is in no group.
    let mut cluster = Cluster::of_three(quick()).await;
    let spec = GroupSpec {
        id: GroupId(2),
        ..cluster.spec()
    };
    let maker = spec.id.maker(&spec.voters).unwrap().0;
    lose_a_command(&mut cluster, maker).await;
    cluster.start(maker).await;
    for node in 1..=3 {
        let host = cluster.host(node);
        host.ensure_group(spec.clone()).await.unwrap();
    }
    let host = cluster.host(maker);
    until("the new group to have a leader", || host.leader(spec.id)).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_group_begins_although_its_maker_has_lost_its_log() {
    let mut cluster = Cluster::new(3, quick(), false).await;
    let maker = GROUP.maker(&cluster.spec().voters).unwrap().0;
    cluster.start(maker).await;
    cluster.ensure(maker).await;
    cluster.stop(maker).await;
    let segment = cluster.data(maker).join("wal/0000000000000001.wal");
    std::fs::write(segment, [1; 4096]).unwrap();
    for node in [maker % 3 + 1, (maker + 1) % 3 + 1, maker] {
        cluster.start(node).await;
        cluster.ensure(node).await;
    }
    assert_eq!(cluster.propose(b"first").await, 0);
}

/// One voter loses its log before another has opened the group.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_first_voter_that_comes_late_makes_a_majority() {
    let mut cluster = Cluster::new(3, quick(), false).await;
    let maker = GROUP.maker(&cluster.spec().voters).unwrap().0;
    let wiped = maker % 3 + 1;
    let late = (maker + 1) % 3 + 1;

    for node in [wiped, maker] {
        cluster.start(node).await;
        cluster.ensure(node).await;
    }

    cluster.propose(b"on two disks").await;
    cluster.host(wiped).remove_group(GROUP).await.unwrap();
    cluster.start(late).await;

    for node in [wiped, late] {
        cluster.host(node).join_group(cluster.spec()).await.unwrap();
    }

    until("the late voter to have the command", || {
        (cluster.local_rows(late).len() == 1).then_some(())
    })
    .await;
    cluster.leader_among(&[maker, late]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_group_begins_although_the_disk_was_full_at_its_creation() {
    let mut cluster = Cluster::new(1, quick(), false).await;
    let disk = SimulatedDisk::new(1);
    cluster.disks.insert(1, disk.clone());

    let alone = GroupSpec {
        voters: vec![NodeId(1)],
        ..cluster.spec()
    };
    cluster.start(1).await;
    disk.set_capacity(Some(disk.bytes() + 1024));
    cluster
        .host(1)
        .ensure_group(alone.clone())
        .await
        .unwrap_err();

    cluster.stop(1).await;

    disk.set_capacity(None);
    cluster.start(1).await;
    cluster.host(1).ensure_group(alone).await.unwrap();
    assert_eq!(cluster.propose(b"first").await, 0);
}

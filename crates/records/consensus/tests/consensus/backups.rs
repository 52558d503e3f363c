//! Tests that every replica's log keeps the entries that the backup lacks, but only within its
//! limits.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bailiwick_consensus::{GroupSpec, RaftTimings, SavedSnapshot, command_of_record};
use bailiwick_types::{GroupId, NodeId};

use crate::support::{Cluster, GROUP, steady, until, within};

/// The time in which a node decides on a purge twice.
const PURGE_CHECKS: Duration = Duration::from_millis(1200);

/// Returns a cluster that would purge its logs after a few entries.
async fn cluster_with_backups(keep_for_absent: Duration) -> Cluster {
    let timings = RaftTimings {
        snapshot_entries: 5,
        keep_entries: 1,
        keep_for_absent,
        ..steady()
    };
    let mut cluster = Cluster::new(3, timings, false).await;
    cluster.backup_bytes = 100_000;
    cluster.start_voters().await;
    cluster
}

/// Proposes commands, and returns the index of the last one once all replicas have applied it.
async fn propose_all(cluster: &Cluster, commands: &[Vec<u8>]) -> u64 {
    let mut last = 0;
    for command in commands {
        last = cluster.propose(command).await;
    }
    until("all replicas to apply the commands", || {
        let has_all = |node| cluster.local_rows(node).len() as u64 > last;
        let applied =
            [1, 2, 3].map(|node| *cluster.host(node).watch_applied(GROUP).unwrap().borrow());
        let end = cluster.status(1).last_log;
        ((1..=3).all(has_all) && applied == [end; 3]).then_some(end)
    })
    .await
}

fn commands_between(cluster: &Cluster, node: u64, after: u64, last: u64) -> Option<Vec<Vec<u8>>> {
    let entries = cluster.host(node).log_entries(GROUP, after, last)?;
    let commands = entries.filter_map(|entry| command_of_record(&entry.unwrap()).unwrap());
    Some(commands.map(Vec::from).collect())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn any_replica_can_continue_the_backup_until_it_is_too_far_behind() {
    let mut cluster = cluster_with_backups(Duration::from_mins(1)).await;
    let commands: Vec<Vec<u8>> = (0..12).map(|number| vec![number; 100]).collect();
    let backed_up = propose_all(&cluster, &commands).await;
    let last = propose_all(&cluster, &commands).await;
    let leader = cluster.leader().await;
    let term = cluster.status(leader).term;
    cluster.host(leader).release_entries(GROUP, backed_up);
    until("all logs to be purged up to the increment", || {
        (1..=3)
            .all(|node| cluster.status(node).purged == backed_up)
            .then_some(())
    })
    .await;

    tokio::time::sleep(PURGE_CHECKS).await;
    for node in 1..=3 {
        let host = cluster.host(node);
        assert!(host.keeps_entries_after(GROUP, term, backed_up));
        assert!(!host.keeps_entries_after(GROUP, term + 1, last));
        assert!(!host.keeps_entries_after(GROUP, term, backed_up - 1));

        let between = |after| commands_between(&cluster, node, after, last);
        assert_eq!(between(backed_up).as_ref(), Some(&commands));
        assert_eq!(between(last), Some(Vec::new()));
        assert_eq!(between(backed_up - 1), None);
    }

    // A restart does not end the backup.
    let follower = leader % 3 + 1;
    cluster.stop(follower).await;
    cluster.start(follower).await;
    cluster.ensure(follower).await;
    until("the restarted replica to offer its entries", || {
        let host = cluster.host(follower);
        host.keeps_entries_after(GROUP, term, last).then_some(())
    })
    .await;
    assert!(
        cluster
            .host(follower)
            .keeps_entries_after(GROUP, term, backed_up)
    );
    assert_eq!(
        commands_between(&cluster, follower, backed_up, last),
        Some(commands)
    );

    let mut unread = cluster
        .host(leader)
        .log_entries(GROUP, backed_up, last)
        .unwrap();
    propose_all(&cluster, &vec![vec![7; 10_000]; 12]).await;
    until("the logs to stop waiting", || {
        (1..=3)
            .all(|node| cluster.status(node).purged > last)
            .then_some(())
    })
    .await;
    assert!(
        unread.next().unwrap().is_err(),
        "a gap must not go unnoticed"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_erasure_waits_for_the_next_increment_but_not_for_ever() {
    let patient = async {
        let cluster = cluster_with_backups(Duration::from_mins(10)).await;
        let last = propose_all(&cluster, &[b"erased".to_vec()]).await;
        let leader = cluster.leader().await;
        let follower = leader % 3 + 1;
        let increment = async {
            tokio::time::sleep(PURGE_CHECKS).await;
            assert_eq!(cluster.status(follower).purged, 0);
            cluster.host(leader).release_entries(GROUP, last);
        };

        let erasure = cluster.host(follower).forget_applied(GROUP, u64::MAX);
        let (erased, ()) = tokio::join!(within("the erasure", erasure), increment);
        assert!(erased.unwrap());
    };

    let impatient = async {
        let cluster = cluster_with_backups(Duration::from_millis(500)).await;
        let last = propose_all(&cluster, &[b"erased".to_vec()]).await;
        let erasure = cluster.host(1).forget_applied(GROUP, u64::MAX);
        assert!(within("the erasure", erasure).await.unwrap());
        assert_eq!(commands_between(&cluster, 1, last - 1, last), None);
    };
    tokio::join!(patient, impatient);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_groups_backlog_gives_way_to_an_erasure_only_on_a_small_disk() {
    let timings = RaftTimings {
        keep_for_absent: Duration::from_millis(100),
        ..steady()
    };
    let mut cluster = Cluster::new(3, timings, false).await;
    (cluster.backup_bytes, cluster.reserve_bytes) = (100 << 20, 1);
    cluster.start_voters().await;
    propose_all(&cluster, &[b"erased".to_vec()]).await;

    let host = cluster.host(1);
    let other = GroupId(2);
    let spec = GroupSpec {
        id: other,
        voters: vec![NodeId(1)],
        ..cluster.spec()
    };
    host.ensure_group(spec).await.unwrap();
    until("the other group's leader", || host.leader(other)).await;
    host.propose(other, vec![7; 2 << 20].into()).await.unwrap();

    for (free, keeps_backlog) in [(u64::MAX, true), (3 << 20, false)] {
        let erasure = host.forget_applied(GROUP, free);
        within("the erasure", erasure).await.unwrap();
        assert_eq!(host.kept_entry_bytes(other) > 1 << 20, keeps_backlog);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_snapshot_without_a_file_has_the_bytes_of_one_with_a_file() {
    let cluster = Cluster::of_three(steady()).await;
    let commands: Vec<Vec<u8>> = (0..3).map(|number| vec![number; 900_000]).collect();
    propose_all(&cluster, &commands).await;

    let host = cluster.host(1);
    let [first, second] = [(); 2].map(|()| host.read_local(GROUP).unwrap());
    let file = host.save_snapshot(GROUP, first, 1).await.unwrap();
    let view = Arc::new(second);
    let is_wanted = Arc::new(AtomicBool::new(true));
    let asked = is_wanted.clone();
    let open =
        SavedSnapshot::without_file(view.clone(), move || asked.load(Ordering::SeqCst)).unwrap();

    cluster.propose(b"later").await;

    assert_eq!(open.position(), file.position());
    let checked = open.reader().check().unwrap();
    assert!(checked.chunks > 2 && checked == file.reader().check().unwrap());

    for offset in (0..file.length()).step_by(700_000) {
        let [own, expected] = [&open, &file].map(|saved| saved.read(offset, 700_000).unwrap());
        assert!(own == expected, "at {offset}");
    }

    open.read(0, 100).unwrap();
    is_wanted.store(false, Ordering::SeqCst);
    assert!(open.reader().check().is_err());

    drop(open);
    assert_eq!(Arc::strong_count(&view), 1, "no thread keeps the view open");
}

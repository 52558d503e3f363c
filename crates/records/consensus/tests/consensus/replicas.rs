//! Tests the detection and repair of diverged replicas: a different log entry, a different store
//! with the same log, and data that an older release never compared.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::assert_matches;
use std::sync::{Arc, mpsc};
use std::time::Duration;

use crate::support::{Cluster, GROUP, ROWS, quick, steady, until, within};
use bailiwick_consensus::{
    AdministerError, Agreement, Content, Lag, ProposeError, RaftTimings, ReadError,
    ReplicaComparison,
};
use bailiwick_storage::{
    Disk, LogRecord, OsDisk, RecordStore, RecordStoreOptions, Wal, WalOptions,
};
use bailiwick_types::NodeId;
use bailiwick_types::store::{Table, WriteStore};
use bytes::Bytes;

/// The size in bytes of a log record's header before the command: version, kind, term, index and
/// timestamp.
const HEAD: usize = 26;
/// The table in which the consensus crate keeps its own rows, next to the state machine's.
const CONSENSUS_TABLE: Table = Table::new(u16::MAX);

fn disk(cluster: &Cluster, id: u64) -> Arc<dyn Disk> {
    Arc::new(OsDisk::new(cluster.data(id)))
}

/// Changes the record store of a stopped node.
fn change_store(cluster: &Cluster, id: u64, change: impl FnOnce(&mut dyn WriteStore)) {
    let path = format!("groups/{GROUP}/records.redb");
    let store =
        RecordStore::open(&disk(cluster, id), &path, &RecordStoreOptions::default()).unwrap();
    store
        .write_durably(|rows| {
            change(rows);
            Ok(())
        })
        .unwrap();
}

/// Replaces the command `instead_of` with `command` in a stopped node's log, and deletes its store
/// so that it applies the log again.
fn plant(cluster: &Cluster, id: u64, command: &[u8], instead_of: &[u8]) {
    let disk = disk(cluster, id);
    let wal = Wal::open(disk.clone(), WalOptions::new(NodeId(id))).unwrap();
    let log = wal.group(GROUP);
    let first = log.state().first.unwrap();
    let last = log.state().last.unwrap();
    let mut records: Vec<LogRecord> = log.read(first..last + 1, usize::MAX).unwrap();
    let record = records
        .iter_mut()
        .find(|record| record.payload.get(HEAD..) == Some(instead_of))
        .unwrap();
    record.payload = Bytes::from([&record.payload[..HEAD], command].concat());

    let (sender, done) = mpsc::channel();
    let waiting = sender.clone();
    log.truncate_after(None, Box::new(move |result| waiting.send(result).unwrap()));
    done.recv().unwrap().unwrap();
    log.append(
        records,
        Box::new(move |result| sender.send(result).unwrap()),
    );

    done.recv().unwrap().unwrap();
    wal.close();
    disk.remove(&format!("groups/{GROUP}/records.redb"))
        .unwrap();
}

fn comparison(cluster: &Cluster, id: u64) -> ReplicaComparison {
    cluster.host(id).replica_comparison(GROUP).unwrap()
}

fn agreement(cluster: &Cluster, id: u64) -> Agreement {
    comparison(cluster, id).agreement
}

async fn restart(cluster: &mut Cluster, id: u64) {
    cluster.start(id).await;
    cluster.ensure(id).await;
}

async fn of_three(timings: RaftTimings, commands: u64) -> Cluster {
    let cluster = Cluster::of_three(timings).await;
    for number in 0..commands {
        cluster.propose(&number.to_be_bytes()).await;
    }
    // Wait for all replicas, because one that missed the start of the log cannot resolve a dispute.
    let leader = cluster.leader().await;
    until("all to have the log", || {
        let members = cluster.status(leader).members;
        let has_all = |lag: &Lag| lag.entries == Some(0);
        (members.len() == 3 && members.iter().all(has_all)).then_some(())
    })
    .await;
    cluster
}

/// Asks the current leader to compare whole contents, and returns the log index of the comparison.
async fn check(cluster: &Cluster) -> u64 {
    loop {
        let leader = cluster.leader().await;
        match cluster.host(leader).compare_contents(GROUP).await {
            Err(AdministerError::NotLeader { .. }) => {}
            begun => return begun.unwrap(),
        }
    }
}

async fn rebuild(cluster: &Cluster, id: u64) {
    let rebuilt = cluster.host(id).rebuild_replica(GROUP);
    within("the leader's content", rebuilt).await.unwrap();
}

/// Waits until a replica knows that it has diverged, and returns the log index of the difference.
async fn differs(cluster: &Cluster, id: u64) -> u64 {
    until("the difference to be found", || {
        match agreement(cluster, id) {
            Agreement::Differs { index } => Some(index),
            _ => None,
        }
    })
    .await
}

/// Simulates the damage from a leader that kept its old term after a restart: a different entry
/// under a log id that the followers already have.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replica_with_another_entry_serves_no_more_and_does_not_lead() {
    let mut cluster = of_three(quick(), 10).await;
    let odd = cluster.leader().await;
    let fine = odd % 3 + 1;
    cluster.stop(odd).await;
    plant(&cluster, odd, b"another", &4u64.to_be_bytes());
    restart(&mut cluster, odd).await;

    let index = differs(&cluster, odd).await;
    assert!((4..64).contains(&index), "{index}");
    assert_eq!(agreement(&cluster, fine), Agreement::Agrees);

    until("the replica to claim a loss", || {
        let fault = cluster.host(odd).replica_fault(GROUP)?;
        fault
            .contains("entries that its group has lost")
            .then_some(())
    })
    .await;
    until("the others to name it", || {
        comparison(&cluster, fine)
            .others
            .iter()
            .find(|other| other.node == NodeId(odd))?
            .agreement
            .differs_at()
    })
    .await;

    let refused = cluster.host(odd).read_local(GROUP);
    assert_matches!(refused, Err(ReadError::Differs { .. }));
    assert!(
        cluster.host(odd).inspect(GROUP).is_ok(),
        "it can be looked into"
    );

    // The diverged replica still votes and stores the log, so the group survives the loss of
    // another node. It never leads.
    let other = 6 - odd - fine;
    cluster.stop(other).await;

    let leader = cluster.leader_among(&[odd, fine]).await;
    assert_eq!(leader, fine);
    cluster.propose(b"while one is away").await;
    restart(&mut cluster, other).await;

    // The replica remembers across a restart that it has diverged.
    cluster.stop(odd).await;
    restart(&mut cluster, odd).await;
    assert_eq!(agreement(&cluster, odd), Agreement::Differs { index });

    let proposed = cluster
        .host(odd)
        .propose(GROUP, Bytes::from_static(b"no"))
        .await;
    assert_matches!(
        proposed,
        Err(ProposeError::NotLeader { .. } | ProposeError::Differs { .. })
    );
}

/// The replica that differed may have written the backup up to there.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_backup_from_before_a_rebuild_is_continued_after_a_restart() {
    let mut cluster = of_three(steady(), 10).await;
    let leader = cluster.leader().await;
    let odd = leader % 3 + 1;
    let fine = (leader + 1) % 3 + 1;
    let end = cluster.status(leader);
    let continues = |cluster: &Cluster| {
        let host = cluster.host(fine);
        host.keeps_entries_after(GROUP, end.term, end.last_log)
    };
    until("the entry to be applied", || {
        continues(&cluster).then_some(())
    })
    .await;

    cluster.stop(odd).await;
    plant(&cluster, odd, b"another", &4u64.to_be_bytes());
    restart(&mut cluster, odd).await;
    differs(&cluster, odd).await;
    rebuild(&cluster, odd).await;

    cluster.stop(fine).await;
    restart(&mut cluster, fine).await;
    let last = cluster.propose(b"afterwards").await;
    until("the restarted replica to refuse the backup", || {
        let view = cluster.host(fine).read_local(GROUP).ok()?;
        let has_caught_up = crate::support::rows(&view).len() as u64 > last;
        (has_caught_up && !continues(&cluster)).then_some(())
    })
    .await;
}

/// While one voter is down, there is no majority to decide which of the other two is right.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_that_differ_name_each_other_until_the_third_decides() {
    let mut cluster = of_three(quick(), 10).await;
    for id in 1..=3 {
        cluster.stop(id).await;
    }

    plant(&cluster, 1, b"another", &4u64.to_be_bytes());
    restart(&mut cluster, 1).await;
    restart(&mut cluster, 2).await;

    for id in [1, 2] {
        until("a dispute", || {
            matches!(agreement(&cluster, id), Agreement::Disputed { .. }).then_some(())
        })
        .await;

        let refused = cluster.host(id).read_local(GROUP);
        assert_matches!(refused, Err(ReadError::Differs { .. }));
    }

    restart(&mut cluster, 3).await;
    differs(&cluster, 1).await;
    until("the other to serve again", || {
        (agreement(&cluster, 2) == Agreement::Agrees).then_some(())
    })
    .await;
    until("the one that differs to hand over the lead", || {
        let leader = cluster.host(2).leader(GROUP)?;
        (leader.id != NodeId(1)).then_some(())
    })
    .await;
    assert_eq!(cluster.propose(b"on").await, 10);
}

/// Data written by an older release has never been compared, so whole contents are compared at the
/// first start.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_an_older_build_has_written_is_compared_as_a_whole() {
    let mut cluster = of_three(quick(), 100).await;
    for id in 1..=3 {
        cluster.stop(id).await;
        change_store(&cluster, id, |rows| {
            for (key, _) in rows
                .scan_prefix(CONSENSUS_TABLE, b"digest", usize::MAX)
                .unwrap()
            {
                rows.delete(CONSENSUS_TABLE, &key).unwrap();
            }

            if id == 2 {
                rows.put(ROWS, &7u64.to_be_bytes(), b"another").unwrap();
            }
        });
    }

    for id in 1..=3 {
        restart(&mut cluster, id).await;
    }

    let index = differs(&cluster, 2).await;
    assert!(index > 100, "{index}");
    for id in [1, 3] {
        until("the others to be whole", || {
            comparison(&cluster, id).is_whole.then_some(())
        })
        .await;
        assert_eq!(agreement(&cluster, id), Agreement::Agrees);
    }

    until("the one that differs to hand over the lead", || {
        let leader = cluster.host(1).leader(GROUP)?;
        (leader.id != NodeId(2)).then_some(())
    })
    .await;
    assert_eq!(cluster.propose(b"on").await, 100);
}

/// A bit that flipped in the store on disk does not show in the running digests, only in a
/// comparison of whole contents.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_store_that_differs_alone_is_found_on_demand() {
    let mut cluster = of_three(steady(), 100).await;
    let odd = cluster.leader().await % 3 + 1;
    let index = check(&cluster).await;
    for id in 1..=3 {
        let digest = until("a digest", || {
            let content = comparison(&cluster, id).content?;
            content.digest.filter(|_| content.index == index)
        })
        .await;

        let others = || comparison(&cluster, id).others.into_iter();
        until("all others to have the same", || {
            let has = |content: Content| content.digest == Some(digest);
            let same = others().filter(|other| other.content.is_some_and(has));
            (same.count() == 2).then_some(())
        })
        .await;
    }

    cluster.stop(odd).await;
    change_store(&cluster, odd, |rows| {
        rows.put(ROWS, &7u64.to_be_bytes(), b"flipped").unwrap()
    });
    restart(&mut cluster, odd).await;
    cluster.propose(b"more").await;
    tokio::time::sleep(quick().compare_period * 3).await;
    assert_eq!(
        agreement(&cluster, odd),
        Agreement::Agrees,
        "only the store differs"
    );

    let index = check(&cluster).await;
    assert_eq!(differs(&cluster, odd).await, index);
}

/// The diverged replica takes over the leader's content, and all replicas serve again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replica_that_differs_is_rebuilt_from_the_leader() {
    let mut cluster = of_three(steady(), 10).await;
    let odd = cluster.leader().await % 3 + 1;
    cluster.stop(odd).await;
    plant(&cluster, odd, b"another", &4u64.to_be_bytes());
    restart(&mut cluster, odd).await;
    differs(&cluster, odd).await;

    let leader = cluster.leader().await;
    let refused = cluster.host(leader).rebuild_replica(GROUP).await;
    assert_matches!(refused, Err(AdministerError::Refused(_)), "it serves");

    rebuild(&cluster, odd).await;
    assert_eq!(agreement(&cluster, odd), Agreement::Agrees);
    assert_eq!(cluster.propose(b"on").await, 10);

    until("all to have the same", || {
        let rows = [1, 2, 3].map(|id| cluster.local_rows(id));
        (rows[0].len() == 11 && rows[0] == rows[1] && rows[1] == rows[2]).then_some(())
    })
    .await;

    // The rebuilt replica's log continues after the snapshot, so it can lead.
    cluster
        .host(leader)
        .transfer_leader(GROUP, NodeId(odd))
        .await
        .unwrap();
    assert_eq!(cluster.propose(b"led by it").await, 11);
}

/// The runbook starts a check right after a rebuild, before the rebuilt replica's next periodic
/// comparison. That comparison must not discard the check's result.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_check_right_after_a_rebuild_keeps_its_result() {
    let period = Duration::from_secs(3);
    let mut cluster = of_three(steady(), 10).await;
    let odd = cluster.leader().await % 3 + 1;
    cluster.stop(odd).await;
    plant(&cluster, odd, b"another", &4u64.to_be_bytes());
    cluster.timings.compare_period = period;
    restart(&mut cluster, odd).await;
    differs(&cluster, odd).await;
    rebuild(&cluster, odd).await;

    let index = check(&cluster).await;
    tokio::time::sleep(period).await;
    until("the digest", || {
        let content = comparison(&cluster, odd).content?;
        content.digest.filter(|_| content.index >= index)
    })
    .await;
}

/// No two replicas agree, so an operator chooses the correct one, and the others take over its
/// content.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn where_no_two_agree_an_operator_decides() {
    let mut cluster = of_three(quick(), 10).await;
    for id in 1..=3 {
        cluster.stop(id).await;
    }

    plant(&cluster, 1, b"first", &4u64.to_be_bytes());
    plant(&cluster, 2, b"second", &4u64.to_be_bytes());
    for id in 1..=3 {
        restart(&mut cluster, id).await;
    }

    for id in 1..=3 {
        until("a dispute", || {
            matches!(agreement(&cluster, id), Agreement::Disputed { .. }).then_some(())
        })
        .await;
    }

    cluster.host(2).choose_replica(GROUP).await.unwrap();
    for id in [1, 3] {
        differs(&cluster, id).await;
    }

    until("the chosen one to lead", || {
        cluster.host(2).is_leader(GROUP).then_some(())
    })
    .await;

    // A diverged replica must not take over. The chosen one stays the leader, and the group keeps
    // working.
    let transfer = cluster.host(2).transfer_leader(GROUP, NodeId(3)).await;
    assert!(transfer.is_err(), "{transfer:?}");

    for id in [1, 3] {
        rebuild(&cluster, id).await;
    }

    until("the decision to be over", || {
        (agreement(&cluster, 2) == Agreement::Agrees).then_some(())
    })
    .await;
    cluster.propose(b"on").await;

    for id in 1..=3 {
        until("the chosen content", || {
            let rows = cluster.local_rows(id);
            (rows.len() == 11 && rows[4] == b"second").then_some(())
        })
        .await;
    }
}

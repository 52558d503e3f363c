//! Replicas that compare themselves: one that differs in an entry, one that differs in its store alone, and what an older
//! build has left uncompared.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::sync::{Arc, mpsc};
use std::time::Duration;

use crate::support::{Cluster, GROUP, ROWS, quick, until, within};
use bailiwick_consensus::{
    AdministerError, Agreement, Content, Lag, ProposeError, ReadError, ReplicaComparison,
};
use bailiwick_storage::{
    Disk, LogRecord, OsDisk, RecordStore, RecordStoreOptions, Wal, WalOptions,
};
use bailiwick_types::NodeId;
use bailiwick_types::store::{Table, WriteStore};
use bytes::Bytes;

/// Bytes of a record before its command: version, kind, term, index, stamp.
const HEAD: usize = 26;
/// What is kept beside the state machine's rows.
const BESIDE: Table = Table::new(u16::MAX);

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

/// Puts another command under a log id that a stopped node has already, and has the node apply its log anew.
fn plant(cluster: &Cluster, id: u64, command: &[u8], instead_of: &[u8]) {
    let disk = disk(cluster, id);
    let wal = Wal::open(disk.clone(), WalOptions::new(NodeId(id))).unwrap();
    let log = wal.group(GROUP);
    let (first, last) = (log.state().first.unwrap(), log.state().last.unwrap());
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

async fn of_three(commands: u64) -> Cluster {
    let cluster = Cluster::of_three(quick()).await;
    for number in 0..commands {
        cluster.propose(&number.to_be_bytes()).await;
    }
    // One that has missed the beginning decides nothing later.
    let leader = cluster.leader().await;
    until("all to have the log", || {
        let members = cluster.status(leader).members;
        let has_all = |lag: &Lag| lag.entries == Some(0);
        (members.len() == 3 && members.iter().all(has_all)).then_some(())
    })
    .await;
    cluster
}

/// Has whole contents compared, by whoever leads then.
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

/// Waits until a replica knows that it differs, and returns at which entry.
async fn differs(cluster: &Cluster, id: u64) -> u64 {
    until("the difference to be found", || {
        match agreement(cluster, id) {
            Agreement::Differs { index } => Some(index),
            _ => None,
        }
    })
    .await
}

/// The fault of a leader that led on in its old term: another entry under an id that followers have.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replica_with_another_entry_serves_no_more_and_does_not_lead() {
    let mut cluster = of_three(10).await;
    let odd = cluster.leader().await;
    let fine = odd % 3 + 1;
    cluster.stop(odd).await;
    plant(&cluster, odd, b"another", &4u64.to_be_bytes());
    restart(&mut cluster, odd).await;
    let index = differs(&cluster, odd).await;
    assert!((4..64).contains(&index), "{index}");
    assert_eq!(agreement(&cluster, fine), Agreement::Agrees);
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
    assert!(
        matches!(refused, Err(ReadError::Differs { .. })),
        "{refused:?}"
    );
    assert!(
        cluster.host(odd).inspect(GROUP).is_ok(),
        "it can be looked into"
    );

    // It votes and keeps the log, so that the group survives another's end. It never leads.
    let other = 6 - odd - fine;
    cluster.stop(other).await;
    let leader = cluster.leader_among(&[odd, fine]).await;
    assert_eq!(leader, fine);
    cluster.propose(b"while one is away").await;
    restart(&mut cluster, other).await;

    // A restart does not make it forget.
    cluster.stop(odd).await;
    restart(&mut cluster, odd).await;
    assert_eq!(agreement(&cluster, odd), Agreement::Differs { index });
    let proposed = cluster
        .host(odd)
        .propose(GROUP, Bytes::from_static(b"no"))
        .await;
    assert!(matches!(
        proposed,
        Err(ProposeError::NotLeader { .. } | ProposeError::Differs { .. })
    ));
}

/// With one voter away nobody can say which of the two others is right.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_that_differ_name_each_other_until_the_third_decides() {
    let mut cluster = of_three(10).await;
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
        assert!(
            matches!(refused, Err(ReadError::Differs { .. })),
            "{refused:?}"
        );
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

/// What an older build has written was compared by nobody: it is at the first start.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_an_older_build_has_written_is_compared_as_a_whole() {
    let mut cluster = of_three(100).await;
    for id in 1..=3 {
        cluster.stop(id).await;
        change_store(&cluster, id, |rows| {
            for (key, _) in rows.scan_prefix(BESIDE, b"digest", usize::MAX).unwrap() {
                rows.delete(BESIDE, &key).unwrap();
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

/// A bit that flipped on a disk shows in no running digest.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_store_that_differs_alone_is_found_on_demand() {
    let mut cluster = of_three(100).await;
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

/// The wrong side takes the right one's content, and everybody serves again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replica_that_differs_is_rebuilt_from_the_leader() {
    let mut cluster = of_three(10).await;
    let odd = cluster.leader().await % 3 + 1;
    cluster.stop(odd).await;
    plant(&cluster, odd, b"another", &4u64.to_be_bytes());
    restart(&mut cluster, odd).await;
    differs(&cluster, odd).await;
    let leader = cluster.leader().await;
    let refused = cluster.host(leader).rebuild_replica(GROUP).await;
    assert!(
        matches!(refused, Err(AdministerError::Refused(_))),
        "it serves"
    );

    rebuild(&cluster, odd).await;
    assert_eq!(agreement(&cluster, odd), Agreement::Agrees);
    assert_eq!(cluster.propose(b"on").await, 10);
    until("all to have the same", || {
        let rows = [1, 2, 3].map(|id| cluster.local_rows(id));
        (rows[0].len() == 11 && rows[0] == rows[1] && rows[1] == rows[2]).then_some(())
    })
    .await;
    // Its log is behind the snapshot, so that it can lead.
    cluster
        .host(leader)
        .transfer_leader(GROUP, NodeId(odd))
        .await
        .unwrap();
    assert_eq!(cluster.propose(b"led by it").await, 11);
}

/// The runbook checks right after a rebuild, before the rebuilt replica has compared itself again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_check_right_after_a_rebuild_keeps_its_result() {
    let period = Duration::from_secs(3);
    let mut cluster = of_three(10).await;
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

/// No two replicas agree: an operator decides which one is right, and the others take its content.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn where_no_two_agree_an_operator_decides() {
    let mut cluster = of_three(10).await;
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
    // Nobody else may take the lead over: it stays here, and the group goes on.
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

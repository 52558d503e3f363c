//! Tests the recovery operations on a stopped node's files, and that groups keep working
//! afterwards.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::assert_matches;
use std::path::PathBuf;

use crate::support::{Cluster, GROUP, quick, until};
use bailiwick_consensus::{GroupSpec, OfflineError, OfflineNode, SaveError};
use bailiwick_storage::{OsDisk, SnapshotReader};
use bailiwick_types::{GroupId, NodeId};
use bytes::Bytes;

fn nodes(ids: &[u64]) -> Vec<NodeId> {
    ids.iter().copied().map(NodeId).collect()
}

/// Saves a snapshot of the group from its leader to a file outside the cluster.
async fn saved(cluster: &Cluster) -> (tempfile::TempDir, PathBuf) {
    let host = cluster.host(cluster.leader().await);
    let view = host.read(GROUP).await.unwrap();
    let saved = host.save_snapshot(GROUP, view, 1).await.unwrap();
    assert_eq!(saved.position().voters, nodes(&[1, 2, 3]));
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("group.snapshot");
    let bytes = saved.read(0, usize::MAX).unwrap();
    assert_eq!(bytes.len() as u64, saved.length());
    std::fs::write(&path, bytes).unwrap();
    (folder, path)
}

fn reader(path: &std::path::Path) -> SnapshotReader {
    let disk = OsDisk::new(path.parent().unwrap().to_owned());
    SnapshotReader::open(&disk, path.file_name().unwrap().to_str().unwrap()).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_group_goes_on_on_other_nodes_with_what_the_snapshot_had() {
    let mut cluster = Cluster::new(6, quick(), false).await;
    cluster.start_voters().await;
    for number in 0..20u8 {
        cluster.propose(&[number]).await;
    }

    let blank =
        cluster
            .host(1)
            .save_snapshot(GroupId(7), cluster.host(1).read_local(GROUP).unwrap(), 1);
    assert_matches!(blank.await, Err(SaveError::NoSuchGroup(_)));

    let (_folder, path) = saved(&cluster).await;
    cluster.propose(b"after the snapshot").await;
    for id in 1..=3 {
        cluster.stop(id).await;
    }

    // In a real cluster the new nodes have already opened the group, but it is empty because no old
    // member was left to send them data.
    for id in 4..=6 {
        cluster.start(id).await;
        let voters = Vec::new();
        let begun = GroupSpec {
            voters,
            ..cluster.spec()
        };
        cluster.host(id).ensure_group(begun).await.unwrap();
        cluster.stop(id).await;
    }

    let voters = nodes(&[4, 5, 6]);
    let mut position = (0, 0);
    for id in 4..=6 {
        let node = OfflineNode::open(NodeId(id), cluster.data(id)).unwrap();
        assert!(node.has_opened(GROUP).unwrap() && !node.holds(GROUP).unwrap());
        let restored = node
            .restore(GROUP, &reader(&path), &voters, &[], |_| Ok(()))
            .unwrap();
        assert_eq!(restored.voters, voters);

        position = (restored.term, restored.index);

        // A restore never overwrites existing data.
        let again = node.restore(GROUP, &reader(&path), &voters, &[], |_| Ok(()));
        assert_matches!(again, Err(OfflineError::Exists(GROUP)));
        node.close();
    }

    for id in 4..=6 {
        cluster.start(id).await;
    }

    for id in 4..=6 {
        cluster.ensure(id).await;
    }

    assert_eq!(cluster.propose(b"goes on").await, 20);
    let mut expected: Vec<Vec<u8>> = (0..20u8).map(|number| vec![number]).collect();
    expected.push(b"goes on".to_vec());

    for id in 4..=6 {
        until("all replicas", || {
            (cluster.local_rows(id) == expected).then_some(())
        })
        .await;

        // A restore can change rows, so the old backup must not be continued.
        let (term, index) = position;
        assert!(!cluster.host(id).keeps_entries_after(GROUP, term, index));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_last_of_three_voters_takes_over_with_all_that_was_acknowledged() {
    let mut cluster = Cluster::of_three(quick()).await;
    for number in 0..20u8 {
        cluster.propose(&[number]).await;
    }

    until("the last one to have them", || {
        (cluster.local_rows(3).len() == 20).then_some(())
    })
    .await;

    let term = cluster.status(3).term;
    for id in 1..=3 {
        cluster.stop(id).await;
    }

    let kind = cluster.kind;
    let stranger = OfflineNode::open(NodeId(4), cluster.data(4)).unwrap();
    assert_matches!(
        stranger.take_over(GROUP, &kind, None),
        Err(OfflineError::Missing(GROUP))
    );

    stranger.close();
    let node = OfflineNode::open(NodeId(3), cluster.data(3)).unwrap();
    let (before, ()) = node.survey(GROUP, &kind, |_| Ok(())).unwrap();
    assert_eq!(before.voters, nodes(&[1, 2, 3]));

    let (same, ()) = node.survey(GROUP, &kind, |_| Ok(())).unwrap();
    assert_eq!(before, same, "a survey changes nothing");
    let entered = b"entered by an operator".to_vec();
    let after = node.take_over(GROUP, &kind, Some(entered.clone())).unwrap();
    assert_eq!(after.voters, nodes(&[3]));
    assert_eq!(after.last.1, before.last.1 + 2);
    assert!(after.last.0 > term, "above any term that was heard of");

    node.close();
    cluster.start(3).await;
    cluster.ensure(3).await;
    assert_eq!(cluster.propose(b"goes on").await, 21);

    let rows = cluster.local_rows(3);
    assert_eq!((rows.len(), &rows[20]), (22, &entered));
    let members = cluster.status(3).members;
    assert_eq!(members.len(), 1, "{members:?}");
}

/// Two nodes that were written off as lost had only been cut off, and come back. Their history must
/// stay separate from the one that the third node committed alone.
#[tokio::test(flavor = "multi_thread")]
async fn severed_nodes_are_ignored_when_they_return() {
    let mut cluster = Cluster::of_three(quick()).await;
    cluster.propose(b"before").await;
    until("all replicas", || {
        let mut nodes = 1..=3;
        nodes
            .all(|id| cluster.local_rows(id).len() == 1)
            .then_some(())
    })
    .await;

    for id in 1..=3 {
        cluster.stop(id).await;
    }

    let node = OfflineNode::open(NodeId(3), cluster.data(3)).unwrap();
    node.take_over(GROUP, &cluster.kind, None).unwrap();
    node.close();

    let lost = nodes(&[1, 2]).into_iter().collect();
    cluster.severed.insert(3, lost);
    for id in 1..=3 {
        cluster.start(id).await;
    }

    for id in 1..=3 {
        cluster.ensure(id).await;
    }

    let there = cluster.leader_among(&[1, 2]).await;
    assert_eq!(cluster.leader_among(&[3]).await, 3);
    for (leader, command) in [(there, b"there"), (3, b"alone")] {
        let command = Bytes::from_static(command);
        let proposed = cluster.host(leader).propose(GROUP, command).await;
        assert!(proposed.is_ok(), "{proposed:?}");
    }

    // Wait long enough for an election in which one side could override the other.
    tokio::time::sleep(cluster.timings.election_max * 2).await;
    for (id, command) in [(there, b"there"), (3, b"alone")] {
        let rows = [b"before".to_vec(), command.to_vec()];
        assert_eq!(cluster.local_rows(id), rows, "node {id}");
    }
}

//! Tests that a German group keeps its data from an American vault, whatever the directory says.
//! The tests play the directory's leader, which decides each node's list of peers and members, and
//! asks for the steps of a move.
#![allow(clippy::unwrap_used)] // A test that cannot go on has failed.

use std::assert_matches;
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_consensus::{
    AdministerError, AskError, GroupKind, GroupSpec, HostError, StateMachine, Step,
};
use bailiwick_transport::Procedure;
use bailiwick_types::store::{ReadStore, StoreError, WriteStore};
use bailiwick_types::{Jurisdiction, NodeId, Region, ShardId, Timestamp, codec};
use serde::Serialize;

use crate::support::{Cluster, GROUP, Keeper, ROWS, steady, until};

const AMERICAN: u64 = 4;
const SPARE: u64 = 5;
const SECRET: &[u8] = b"a German record";
/// The first row of a group whose rows allow both regions.
const ABROAD: &[u8] = b"abroad";
const BOTH: [&str; 2] = ["eu", "us"];
/// The numbers of `DigestCall::Member`, `DigestCall::Entry` and `MemberCall::Regions` on the wire.
const MEMBER: u32 = 4;
const ENTRY: u32 = 6;
const REGIONS: u32 = 9;

fn region(name: &str) -> Region {
    name.parse().unwrap()
}

/// A [`Keeper`] that stays in `eu` once it has a row, unless that is [`ABROAD`].
struct German;

impl StateMachine for German {
    fn apply(
        &self,
        store: &mut dyn WriteStore,
        stamp: Timestamp,
        command: &[u8],
    ) -> Result<Vec<u8>, StoreError> {
        Keeper.apply(store, stamp, command)
    }

    fn regions(&self, store: &dyn ReadStore) -> Result<Option<(u32, Vec<Region>)>, StoreError> {
        let first = store.scan_prefix(ROWS, &[], 1)?.pop();
        Ok(first.map(|(_, row)| {
            let count = if row == ABROAD { 2 } else { 1 };
            (0, BOTH.map(region)[..count].to_vec())
        }))
    }
}

fn home(code: &str) -> GroupKind {
    GroupKind::Shard(ShardId::home(code.parse().unwrap()))
}

/// Returns a roster with DE in these regions. US may be in both, so a German vault can open its
/// groups.
fn roster(german: &[&str]) -> BTreeMap<Jurisdiction, Vec<Region>> {
    let entry = |code: &str, names: &[&str]| -> (Jurisdiction, Vec<Region>) {
        (
            code.parse().unwrap(),
            names.iter().copied().map(region).collect(),
        )
    };
    BTreeMap::from([entry("DE", german), entry("US", &BOTH)])
}

async fn two_regions(ceiling: Option<&[&str]>) -> Cluster {
    let mut cluster = Cluster::new(SPARE, steady(), false).await;
    cluster.certify_abroad(AMERICAN);
    cluster.kind = home("DE");
    cluster.machine = Arc::new(German);
    cluster.ceiling = ceiling.map(roster);
    cluster
}

/// Starts the group on nodes 1 to 3 with one record, and opens it empty on the other two.
async fn german_group(ceiling: Option<&[&str]>) -> Cluster {
    let mut cluster = two_regions(ceiling).await;
    cluster.start_voters().await;
    cluster.propose(SECRET).await;
    for id in 1..=3 {
        until("the regions", || cluster.host(id).regions(GROUP)).await;
    }
    for id in [AMERICAN, SPARE] {
        cluster.start(id).await;
        open(&cluster, id).await;
    }
    cluster
}

async fn open(cluster: &Cluster, id: u64) {
    let begun = GroupSpec {
        voters: Vec::new(),
        ..cluster.spec()
    };
    cluster.host(id).ensure_group(begun).await.unwrap();
}

/// Tells every vault that all nodes are members, and that the American one is in the region
/// `claimed`.
fn lie(cluster: &Cluster, claimed: &str) {
    for (id, node) in &cluster.nodes {
        let mut peers = cluster.peers(*id);
        peers[AMERICAN as usize - 1].region = region(claimed);
        node.host.set_peers(peers);
        let members = (1..=SPARE).map(NodeId).collect();
        node.host.set_members(BTreeMap::from([(GROUP, members)]));
    }
}

async fn add(cluster: &Cluster, node: u64) -> Result<(), AdministerError> {
    let voters: Vec<u64> = cluster.nodes.range(..AMERICAN).map(|(id, _)| *id).collect();
    let leader = cluster.host(cluster.leader_among(&voters).await);
    let report = until("a report", || leader.group_report(GROUP)).await;
    let step = Step::AddLearner(NodeId(node));
    leader.take_step(GROUP, report.membership, step).await
}

async fn ask(cluster: &Cluster, from: u64, to: u64, call: impl Serialize) -> Option<Vec<u8>> {
    let payload = codec::encode(&call).unwrap();
    let patience = Duration::from_secs(20);
    let asked = cluster
        .host(from)
        .ask(NodeId(to), Procedure::RaftDigest, payload.into(), patience);
    asked.await.ok().map(|answer| answer.to_vec())
}

fn has_secret(bytes: &[u8]) -> bool {
    bytes.windows(SECRET.len()).any(|window| window == SECRET)
}

/// Asks for the first entries of the log, as a repair does. Returns whether the record came back.
async fn pulls_secret(cluster: &Cluster, from: u64, to: u64) -> bool {
    let mut pulled = Vec::new();
    for index in 0..20_u64 {
        let entry = ask(cluster, from, to, (ENTRY, GROUP, cluster.kind, index)).await;
        pulled.extend(entry.unwrap_or_default());
    }
    has_secret(&pulled)
}

fn stores_secret(path: &Path) -> bool {
    match std::fs::read_dir(path) {
        Ok(entries) => entries.flatten().any(|entry| stores_secret(&entry.path())),
        Err(_) => std::fs::read(path).is_ok_and(|bytes| has_secret(&bytes)),
    }
}

/// Checks that a node has the record, and that the American vault neither has it nor can fetch it
/// there.
async fn assert_stays_at_home(cluster: &Cluster, node: u64) {
    assert!(stores_secret(&cluster.data(node)));
    assert!(!pulls_secret(cluster, AMERICAN, node).await);
    let american = &cluster.nodes[&AMERICAN];
    assert!(american.last_append.lock().unwrap().is_none());
    assert!(!stores_secret(&cluster.data(AMERICAN)));
}

/// Makes node 1 the only voter of a German group whose rows allow both regions, and stores a record
/// there.
async fn group_that_allows_both(ceiling: Option<&[&str]>) -> Cluster {
    let mut cluster = two_regions(ceiling).await;
    for id in [1, AMERICAN, SPARE] {
        cluster.start(id).await;
    }

    cluster.host(AMERICAN).set_ceiling(roster(&BOTH));
    let alone = GroupSpec {
        voters: vec![NodeId(1)],
        ..cluster.spec()
    };
    cluster.host(1).ensure_group(alone).await.unwrap();
    cluster.leader_among(&[1]).await;
    cluster.propose_at(1, ABROAD).await;
    cluster.propose_at(1, SECRET).await;

    let saved = cluster.data(1).join("groups/1/regions");
    until("the regions", || std::fs::read(&saved).ok()?.pop()).await;
    open(&cluster, AMERICAN).await;
    lie(&cluster, "us");
    cluster
}

/// Restarts node 1 without opening its group, and waits until both of its callers reach it.
async fn restart(cluster: &mut Cluster) {
    cluster.stop(1).await;
    cluster.start(1).await;
    lie(cluster, "us");

    for from in [AMERICAN, SPARE] {
        let host = cluster.host(from);
        let pause = cluster.timings.heartbeat;
        let call = || {
            host.ask(
                NodeId(1),
                Procedure::RaftDigest,
                Vec::<u8>::new().into(),
                pause * 20,
            )
        };

        let connected = async {
            while matches!(call().await, Err(AskError::NoAnswer(_))) {
                tokio::time::sleep(pause).await;
            }
        };
        crate::support::within("a connection", connected).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lying_directory_gets_no_byte_of_a_german_group_to_an_american_vault() {
    let mut cluster = german_group(None).await;
    for claimed in ["us", "eu"] {
        lie(&cluster, claimed);
        assert!(add(&cluster, AMERICAN).await.is_err(), "{claimed}");
        assert!(!pulls_secret(&cluster, AMERICAN, 1).await, "{claimed}");
        assert!(pulls_secret(&cluster, SPARE, 1).await, "a repair at home");
    }

    // The directory gives a follower's number to the American vault.
    let leader = cluster.leader_among(&[1, 2, 3]).await;
    let follower = leader % 3 + 1;
    for claimed in ["us", "eu"] {
        let mut peers = cluster.peers(leader);
        let mut impostor = peers.remove(AMERICAN as usize - 1);
        (impostor.id, impostor.region) = (NodeId(follower), region(claimed));
        peers[follower as usize - 1] = impostor;
        cluster.host(leader).set_peers(peers);
        cluster.links[&(leader, follower)].cut();
        cluster.propose_at(leader, SECRET).await;
        tokio::time::sleep(cluster.timings.heartbeat * 8).await;
        assert!(!pulls_secret(&cluster, AMERICAN, leader).await, "{claimed}");
    }

    // After a restart, the directory keeps a vault from opening the group, and so from reading its
    // rows.
    cluster.stop(follower).await;
    cluster.start(follower).await;
    lie(&cluster, "us");

    let control = async {
        while !pulls_secret(&cluster, leader, follower).await {
            tokio::time::sleep(cluster.timings.heartbeat).await;
        }
    };
    crate::support::within("a repair from an unopened log", control).await;
    assert!(!pulls_secret(&cluster, AMERICAN, follower).await);

    assert_stays_at_home(&cluster, leader).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_member_knows_the_regions_before_its_first_entry() {
    let cluster = german_group(None).await;
    lie(&cluster, "us");

    // The American vault reaches the empty replica first, and names regions of its own.
    let wider = (u32::MAX, vec![region("eu"), region("us")]);
    let call = (MEMBER, GROUP, cluster.kind, REGIONS, wider);
    assert!(ask(&cluster, AMERICAN, SPARE, &call).await.is_some());

    let refused = add(&cluster, SPARE).await.unwrap_err().to_string();
    assert!(refused.contains("open to another region"), "{refused}");

    cluster.host(SPARE).remove_group(GROUP).await.unwrap();
    open(&cluster, SPARE).await;
    add(&cluster, SPARE).await.unwrap();
    assert_eq!(cluster.host(SPARE).regions(GROUP), Some(vec![region("eu")]));
    assert_eq!(ask(&cluster, AMERICAN, SPARE, &call).await, None);

    let has_record = || (cluster.local_rows(SPARE) == [SECRET]).then_some(());
    until("the record at home", has_record).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_list_that_was_planted_before_the_first_entry_gives_way_to_the_rows() {
    let mut cluster = Cluster::new(AMERICAN, steady(), false).await;
    cluster.certify_abroad(AMERICAN);
    cluster.kind = GroupKind::Shard(ShardId::home("DE".parse().unwrap()));
    cluster.machine = Arc::new(German);

    for id in 1..=AMERICAN {
        cluster.start(id).await;
    }

    let maker = GROUP.maker(&cluster.spec().voters).unwrap().0;
    let follower = maker % 3 + 1;
    cluster.ensure(follower).await;
    lie(&cluster, "us");

    let wider = vec![region("eu"), region("us")];
    let call = (MEMBER, GROUP, cluster.kind, REGIONS, (u32::MAX, &wider));
    assert!(ask(&cluster, AMERICAN, follower, &call).await.is_some());
    assert_eq!(cluster.host(follower).regions(GROUP), Some(wider));

    for id in [follower % 3 + 1, maker] {
        cluster.ensure(id).await;
    }

    let leader = cluster.leader_among(&[1, 2, 3]).await;
    cluster.propose_at(leader, SECRET).await;
    let at_home = Some(vec![region("eu")]);
    let has_own_list = || (cluster.host(follower).regions(GROUP) == at_home).then_some(());
    until("the list of the rows", has_own_list).await;
    assert!(pulls_secret(&cluster, maker, follower).await);
    assert!(!pulls_secret(&cluster, AMERICAN, follower).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_planted_list_adds_no_region_to_the_roster() {
    let cluster = german_group(Some(&["eu"])).await;
    lie(&cluster, "us");
    let wider = (u32::MAX, BOTH.map(region).to_vec());
    let call = (MEMBER, GROUP, cluster.kind, REGIONS, wider);

    // An empty replica does not listen to the American vault, and cuts the same list from a
    // neighbour.
    assert_eq!(ask(&cluster, AMERICAN, SPARE, &call).await, None);
    assert!(ask(&cluster, 1, SPARE, &call).await.is_some());
    assert_eq!(cluster.host(SPARE).regions(GROUP), Some(vec![region("eu")]));

    add(&cluster, SPARE).await.unwrap();
    let leader = cluster.leader_among(&[1, 2, 3]).await;
    cluster.propose_at(leader, SECRET).await;

    let has_both = || (cluster.local_rows(SPARE) == [SECRET; 2]).then_some(());
    until("the old and the new record", has_both).await;
    assert!(pulls_secret(&cluster, leader, SPARE).await);
    assert_stays_at_home(&cluster, SPARE).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_forged_or_renamed_group_passes_no_record_abroad() {
    let mut cluster = group_that_allows_both(Some(&["eu"])).await;
    for claimed in ["eu", "us"] {
        lie(&cluster, claimed);
        assert!(add(&cluster, AMERICAN).await.is_err(), "{claimed}");
        cluster.propose_at(1, SECRET).await;
        assert_stays_at_home(&cluster, 1).await;
    }

    // After a restart, the directory calls the group American.
    restart(&mut cluster).await;
    cluster.kind = home("US");

    let renamed = cluster.host(1).join_group(cluster.spec()).await;
    assert_matches!(renamed, Err(HostError::Placement(_)));
    assert!(pulls_secret(&cluster, SPARE, 1).await, "a repair at home");
    assert_stays_at_home(&cluster, 1).await;

    // A roster that does not know the jurisdiction keeps it in the vault's own region.
    cluster.kind = home("DE");
    cluster.host(1).set_ceiling(BTreeMap::new());
    open(&cluster, 1).await;
    assert_eq!(
        cluster.host(1).ceiling("DE".parse().unwrap()),
        Some(vec![region("eu")])
    );
    assert_stays_at_home(&cluster, 1).await;

    // Control: once the roster has the region too, the same steps take the records there.
    cluster.leader_among(&[1]).await;
    cluster.propose_at(1, SECRET).await;
    cluster.host(1).set_ceiling(roster(&BOTH));
    add(&cluster, AMERICAN).await.unwrap();
    assert!(pulls_secret(&cluster, AMERICAN, 1).await);

    until("the records abroad", || {
        stores_secret(&cluster.data(AMERICAN)).then_some(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_upgrade_keeps_a_member_outside_the_roster_but_adds_none() {
    let mut cluster = group_that_allows_both(None).await;
    add(&cluster, AMERICAN).await.unwrap();
    cluster.ceiling = Some(roster(&["eu"]));
    restart(&mut cluster).await;
    open(&cluster, 1).await;
    cluster.leader_among(&[1]).await;
    cluster.propose_at(1, SECRET).await;
    let follows = || (cluster.local_rows(AMERICAN) == [ABROAD, SECRET, SECRET]).then_some(());
    until("the new record", follows).await;
    let refused = add(&cluster, AMERICAN).await.unwrap_err().to_string();
    assert!(refused.contains("the roster does not allow"), "{refused}");
}

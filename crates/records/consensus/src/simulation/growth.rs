//! Adds a partition to a jurisdiction while faults are injected and its edges write.
//!
//! The steps are those of a vault: it creates the group, logs the growth in the home group, and
//! copies the layout, the enrolments and the keys. A run ends only after the partition has stored
//! records.

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use bailiwick_envelope::certificate::kid;
use bailiwick_envelope::layout::Layout;
use bailiwick_locks::lock;
use bailiwick_shard::{CommandBody, Outcome, query};
use bailiwick_storage::StoreView;
use bailiwick_types::{KeyId, ShardId, SubjectPseudonym};
use tokio::time::sleep;

use super::clients::carry_out;
use super::records::{self, BEGINNING};
use super::{Cluster, Group, POLL_INTERVAL, ms};

/// The environment variable that switches growth on.
pub(super) const GROWTH: &str = "BAILIWICK_GROWTH";
/// How long faults are injected. The home group must get its keys before the growth can end.
pub(super) const STORM: Duration = Duration::from_secs(12);
/// The number of partitions after the growth.
const COUNT: u16 = 2;
/// The growth is dated back by this much, because a run is far shorter than the lead time for
/// edges.
const BACKDATING: Duration = Duration::from_hours(24);

/// Returns whether this process adds a partition.
pub(super) fn is_on() -> bool {
    static IS_ON: LazyLock<bool> = LazyLock::new(|| std::env::var_os(GROWTH).is_some());
    *IS_ON
}

/// Returns whether the run still waits for the added partition's first records.
pub(super) fn is_pending(cluster: &Cluster) -> bool {
    is_on() && lock(&cluster.counts).added_records == 0
}

/// Returns one of the subjects whose addresses a shard accepts.
pub(super) fn subject_in(shard: ShardId, number: u8) -> SubjectPseudonym {
    let layout = Layout::new(1).grown_to(COUNT).unwrap();
    (0..=u8::MAX)
        .map(|byte| SubjectPseudonym([byte; 16]))
        .filter(|subject| {
            layout
                .of_subject(subject)
                .any(|found| found == shard.partition)
        })
        .nth(number.into())
        .unwrap()
}

/// Adds a partition to the first group's jurisdiction, and returns the key id for its edges.
/// Returns `None` if a step fails or the simulation ends first.
pub(super) async fn add_partition(cluster: &Arc<Cluster>, added: &Group) -> Option<KeyId> {
    let home = &cluster.groups[0];
    let send = async |group: &Group, what: &str, body| {
        let outcome = carry_out(cluster, group, &records::command("system", what, body)).await?;
        let Outcome::Rejected(rejection) = outcome else {
            return Some(());
        };
        let text = format!("{} rejected the {what}: {rejection}", group.shard);
        cluster.history.record_violation(text);
        None
    };

    sleep(cluster.chance.time(&ms(0, 3000))).await;
    cluster.note(|| format!("{} is added", added.shard));
    cluster.enter(added, |entry| entry.voters.clone_from(&added.voters));
    send(added, "genesis", records::genesis(added.shard)).await?;
    send(added, "adoption", records::adoption()).await?;

    let issued = read(cluster, home, |view| query::certificates(view).ok()?.pop()).await?;
    let growth = CommandBody::Grow {
        count: COUNT,
        first_at: Some(BEGINNING.minus(BACKDATING)),
    };
    send(home, "growth", growth.clone()).await?;

    let layout = read(cluster, home, |view| query::layout_to_copy(view).ok()?).await?;
    send(added, "layout", CommandBody::CopyLayout(layout.clone())).await?;
    if cluster.chance.one_in(2) {
        send(home, "repeated growth", growth).await?;
        send(added, "repeated layout", CommandBody::CopyLayout(layout)).await?;
    }

    let state = read(cluster, home, |view| query::home_state(view).ok()?).await?;
    send(added, "enrolments", CommandBody::MirrorHome(state)).await?;
    let certificate = Box::new(issued.certificate);
    let kid = kid(&certificate.body.id(), 0);
    send(
        added,
        "keys",
        CommandBody::InstallCertificate { certificate },
    )
    .await?;

    Some(kid)
}

/// Waits until `find` returns a value from the replica of a node that believes it leads the group.
async fn read<T>(
    cluster: &Cluster,
    group: &Group,
    find: impl Fn(&StoreView) -> Option<T>,
) -> Option<T> {
    while !cluster.is_over() {
        let found = cluster
            .nodes
            .values()
            .filter_map(|node| node.host())
            .filter(|host| host.is_leader(group.id))
            .find_map(|host| find(&host.read_local(group.id).ok()?));
        if found.is_some() {
            return found;
        }
        sleep(POLL_INTERVAL).await;
    }
    None
}

/// Checks that a group's replicas know of exactly the growth that their jurisdiction has had.
pub(super) fn check_layout(cluster: &Cluster, group: &Group) {
    let has_grown = is_on() && group.shard.jurisdiction == cluster.groups[0].shard.jurisdiction;
    for node in cluster.members(group) {
        let view = node.host().unwrap().read_local(group.id).unwrap();
        let growths = query::layout_history(&view).unwrap().growths;
        if !growths
            .iter()
            .map(|growth| growth.count)
            .eq(has_grown.then_some(COUNT))
        {
            let text = format!("node {} knows of {growths:?} in {}", node.id, group.shard);
            cluster.history.record_violation(text);
        }
    }
}

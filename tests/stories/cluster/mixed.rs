//! Tests a rolling upgrade from the versions of release 1.7.0. The cluster keeps working
//! throughout. Once the last vault is upgraded, a downgrade is refused.

use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use anyhow::ensure;
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::ceremony::create;
use bailiwick_devcluster::layout::{EDGE, INTAKE, OPERATOR, VAULTS};
use bailiwick_envelope::IdentityKey;
use bailiwick_shard::CommandVersion;
use bailiwick_storage::{
    Disk, OsDisk, RecordStore, RecordStoreOptions, SnapshotReader, write_snapshot,
};
use bailiwick_tests::importing::{Import, import_file};
use bailiwick_tests::joiner::operated;
use bailiwick_tests::unstated_retention::certify_first_keys;
use bailiwick_tests::{PATIENCE, Running, eventually, failed, prepared_blank_cluster};
use bailiwick_types::store::Table;
use serde_json::json;

use super::binary;
use super::desk::{stored, vault};

/// The number of records in the import that runs during the upgrade.
const RECORDS: usize = 20_000;
/// A time longer than the interval at which a leader checks for background work.
const IDLE_TIME: Duration = Duration::from_secs(12);
/// The vault that is upgraded last.
const LAST: &str = "vault-3";

fn play(root: &Path, name: &str, build: &str) -> anyhow::Result<()> {
    Ok(std::fs::write(root.join(name).join("build"), build)?)
}

/// Sets up the cluster with the basic steps of docs/start/practice-cluster.md, all of which the
/// earlier release supports.
async fn set_up_cluster(cluster: &Running) -> anyhow::Result<()> {
    let layout = &cluster.stage.layout;
    let nodes = layout.root().join("nodes.toml").display().to_string();
    operated(cluster, binary(), &["operator", "init", "--nodes", &nodes]).await?;

    // The command would refuse this policy, which states no retention.
    let reach = cluster.stage.cluster(OPERATOR).map_err(failed)?;
    let operator = cluster.stage.operator().map_err(failed)?;
    create(layout, &reach, &operator, "FR", "eu")
        .await
        .map_err(failed)?;

    let key = IdentityKey::of(&read_signing_key(&layout.key(EDGE))?).to_string();
    let edge = ["operator", "enrol", "edge", "FR", EDGE, "--key", &key];
    operated(cluster, binary(), &edge).await?;
    operated(
        cluster,
        binary(),
        &["operator", "enrol", "intake", "FR", INTAKE],
    )
    .await?;

    let card = layout.recipient_card().display().to_string();
    let recipient = ["operator", "enrol", "recipient", "FR", "--card", &card];
    operated(cluster, binary(), &recipient).await?;
    certify_first_keys(cluster, 2, 30).await
}

/// Waits until this version of the commands is in force, and exactly the vaults in `behind` block a
/// newer one.
async fn in_force(cluster: &Running, version: u64, behind: &[&str]) -> anyhow::Result<()> {
    eventually(&format!("version {version} in force"), PATIENCE, || async {
        let status = operated(cluster, binary(), &["status"]).await?;
        let commands = status["commands"].clone();
        let is_so = commands["in_force"] == version && commands["behind"] == json!(behind);
        Ok((is_so && commands["newest"].as_u64() > Some(1)).then_some(()))
    })
    .await
}

/// A row of a store: its table, key and value.
type Row = (String, Vec<u8>, Vec<u8>);

/// Returns the rows of the first jurisdiction's store on a stopped vault, in order.
fn rows(cluster: &Running, name: &str) -> anyhow::Result<Vec<Row>> {
    let folder = cluster.root().join(name).join("data/groups/1");
    let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(folder));
    let store = RecordStore::open(&disk, "records.redb", &RecordStoreOptions::default())?;
    write_snapshot(&*disk, "compared.snapshot", &[], &store.read())?;
    let mut rows = Vec::new();
    SnapshotReader::open(&*disk, "compared.snapshot")?.for_each_row(|table, key, value| {
        // Skip the last table, in which each replica keeps its own applied position.
        if table != Table::new(u16::MAX) {
            rows.push((table.to_string(), key.to_vec(), value.to_vec()));
        }
        Ok(())
    })?;
    disk.remove("compared.snapshot")?;
    Ok(rows)
}

#[tokio::test(flavor = "multi_thread")]
async fn an_upgrade_is_whole_when_the_last_node_has_it() -> anyhow::Result<()> {
    let prepare = |root: &Path| {
        VAULTS
            .iter()
            .map(|(number, _)| vault(*number))
            .try_for_each(|name| play(root, &name, if name == LAST { "earlier" } else { "later" }))
    };
    let mut cluster = prepared_blank_cluster(binary(), prepare).await?;
    set_up_cluster(&cluster).await?;
    in_force(&cluster, CommandVersion::OLDEST_SERVED.0.into(), &[LAST]).await?;

    let request = cluster.request("rolling-0", "case-mixed").await?;
    ensure!(request.selection.count == 0, "{}", request.selection.count);

    // Upgrade the last vault under load.
    let file = import_file(&cluster.root().join("mixed.ndjson"), RECORDS)?;
    let mut import = Import::start(binary(), &cluster, &file)?;
    eventually("the begin of the import", PATIENCE, || async {
        Ok((stored(&cluster).await? > 0).then_some(()))
    })
    .await?;
    ensure!(import.runs()?, "the import ended early: {}", import.said());

    play(cluster.root(), LAST, "later")?;
    cluster.restart(LAST).await?;
    in_force(&cluster, CommandVersion::NEWEST.0.into(), &[]).await?;

    let request = eventually("a request after the upgrade", PATIENCE, || async {
        cluster
            .request("rolling-0", "case-upgraded")
            .await
            .map(Some)
    })
    .await?;
    ensure!(request.selection.count == 1, "{}", request.selection.count);

    // A downgrade is refused.
    play(cluster.root(), LAST, "earlier")?;
    cluster.stage.stop(LAST).map_err(failed)?;
    cluster.stage.start_one(LAST).map_err(failed)?;

    let log = cluster.root().join("logs").join(format!("{LAST}.log"));
    eventually("the earlier build's refusal", PATIENCE, || async {
        let said = std::fs::read_to_string(&log)?;
        Ok(said.contains("start a newer build").then_some(()))
    })
    .await?;
    play(cluster.root(), LAST, "later")?;
    cluster.restart(LAST).await?;

    let mut done = import.end(Duration::from_mins(2)).await?;
    if !done {
        // The import exits if the edge had no leader for too long. Running it again resumes it.
        let again = Import::start(binary(), &cluster, &file)?;
        done = again.end(Duration::from_mins(2)).await?;
    }

    ensure!(
        done && stored(&cluster).await? == RECORDS as u64,
        "not whole"
    );
    replicas_are_equal(&mut cluster).await
}

/// Checks that all replicas end up identical, whichever release applied each command.
async fn replicas_are_equal(cluster: &mut Running) -> anyhow::Result<()> {
    // The leader checks for background work every ten seconds, so wait until the replicas have been
    // idle for longer.
    let rests = Mutex::new((Instant::now(), Vec::new()));
    let what = "replicas that have applied the same";
    eventually(what, PATIENCE + IDLE_TIME, || async {
        let applied: Vec<u64> = cluster
            .stage
            .operator()
            .map_err(failed)?
            .status()
            .await?
            .into_iter()
            .filter_map(|(_, status)| status.ok())
            .flat_map(|status| status.groups)
            .filter(|group| group.id.0 == 1)
            .map(|group| group.applied)
            .collect();

        let same = applied.iter().all(|index| *index == applied[0]);
        let mut rests = rests.lock().expect("nothing panics while it is held");
        if rests.1 != applied {
            *rests = (Instant::now(), applied);
        }

        let is_done = rests.1.len() == 3 && same && rests.0.elapsed() >= IDLE_TIME;
        Ok(is_done.then_some(()))
    })
    .await?;

    let names = ["vault-1", "vault-2", LAST];
    for name in names {
        cluster.stage.stop(name).map_err(failed)?;
    }

    let first = rows(cluster, names[0])?;
    ensure!(first.len() > RECORDS, "{} rows", first.len());
    for name in &names[1..] {
        let other = rows(cluster, name)?;
        let table = first
            .iter()
            .zip(&other)
            .find(|(first, other)| first != other)
            .map(|((table, ..), _)| table);
        ensure!(
            first == other,
            "{name} has other rows, first in table {table:?}"
        );
    }

    Ok(())
}

//! An upgrade, one node after the other: the cluster works all the time, what only newer nodes can do is
//! refused by name until the last old one is upgraded, and there is no way back then.

use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_cli::dev::layout::{EDGE, INTAKE, VAULTS};
use bailiwick_envelope::IdentityKey;
use bailiwick_node::files::read_signing_key;
use bailiwick_shard::CommandVersion;
use bailiwick_storage::{
    Disk, OsDisk, RecordStore, RecordStoreOptions, SnapshotReader, write_snapshot,
};
use bailiwick_tests::importing::{Import, import_file};
use bailiwick_tests::joiner::operated;
use bailiwick_tests::{PATIENCE, Running, eventually, failed, prepared_blank_cluster};
use bailiwick_types::store::Table;
use serde_json::json;

use super::binary;
use super::desk::{stored, vault};

/// Records of the import that the upgrade runs under.
const RECORDS: usize = 20_000;
/// Longer than a leader waits before it looks again whether there is something to do.
const RESTS: Duration = Duration::from_secs(12);
/// The node that is upgraded last.
const LAST: &str = "vault-3";

fn play(root: &Path, name: &str, build: &str) -> anyhow::Result<()> {
    Ok(std::fs::write(root.join(name).join("build"), build)?)
}

/// The page of operations, in short: nothing here needs more than an earlier build.
async fn found(cluster: &Running) -> anyhow::Result<()> {
    let layout = &cluster.stage.layout;
    let nodes = layout.root().join("nodes.toml").display().to_string();
    operated(cluster, binary(), &["operator", "init", "--nodes", &nodes]).await?;
    let policy = layout.policy("FR").display().to_string();
    let create = ["operator", "jurisdiction", "create", "FR", "--region", "eu"];
    let create = [&create[..], &["--policy", &policy]].concat();
    operated(cluster, binary(), &create).await?;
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
    operated(cluster, binary(), &["key", "certify", "FR", "--days", "2"]).await?;
    Ok(())
}

/// Waits until this version of commands is in force, and these nodes alone keep a newer one back.
async fn in_force(cluster: &Running, version: u64, behind: &[&str]) -> anyhow::Result<()> {
    eventually(&format!("version {version} in force"), PATIENCE, || async {
        let status = operated(cluster, binary(), &["status"]).await?;
        let commands = status["commands"].clone();
        let is_so = commands["in_force"] == version && commands["behind"] == json!(behind);
        Ok((is_so && commands["newest"].as_u64() > Some(1)).then_some(()))
    })
    .await
}

/// A row of a store: table, key, value.
type Row = (String, Vec<u8>, Vec<u8>);

/// The rows of a stopped node's store of the first jurisdiction, in their order.
fn rows(cluster: &Running, name: &str) -> anyhow::Result<Vec<Row>> {
    let folder = cluster.root().join(name).join("data/groups/1");
    let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(folder));
    let store = RecordStore::open(&disk, "records.redb", &RecordStoreOptions::default())?;
    write_snapshot(&*disk, "compared.snapshot", &[], &store.read())?;
    let mut rows = Vec::new();
    SnapshotReader::open(&*disk, "compared.snapshot")?.for_each_row(|table, key, value| {
        // The last table is the replica's own: how far it has applied.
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
    found(&cluster).await?;
    in_force(&cluster, 1, &[LAST]).await?;
    let file = import_file(&cluster.root().join("mixed.ndjson"), RECORDS)?;
    let mut import = Import::start(binary(), &cluster, &file)?;
    eventually("the begin of the import", PATIENCE, || async {
        Ok((stored(&cluster).await? > 0).then_some(()))
    })
    .await?;

    // A request carries its order: the earlier build has no command for that.
    let why = cluster
        .request("rolling-0", "case-mixed")
        .await
        .err()
        .context("taken by a mixed cluster")?
        .to_string();
    ensure!(why.contains(&format!("upgrade {LAST} first")), "{why}");

    // The last one is upgraded, under load.
    let under_load = import.runs()?;
    ensure!(under_load, "{}", import.said());
    play(cluster.root(), LAST, "later")?;
    cluster.restart(LAST).await?;
    in_force(&cluster, CommandVersion::NEWEST.0.into(), &[]).await?;
    // Who judges it hears of the upgrade a moment later than who was asked.
    let request = eventually("a request after the upgrade", PATIENCE, || async {
        cluster
            .request("rolling-0", "case-upgraded")
            .await
            .map(Some)
    })
    .await?;
    ensure!(request.selection.count == 1, "{}", request.selection.count);

    // There is no way back.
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

    let mut done = import.end(Duration::from_secs(120)).await?;
    if !done {
        // An edge that had no leader for too long ends the command: the same command goes on.
        let again = Import::start(binary(), &cluster, &file)?;
        done = again.end(Duration::from_secs(120)).await?;
    }
    ensure!(
        done && stored(&cluster).await? == RECORDS as u64,
        "not whole"
    );
    replicas_are_equal(&mut cluster).await
}

/// Whatever build a replica had when it applied what: in the end all have the same.
async fn replicas_are_equal(cluster: &mut Running) -> anyhow::Result<()> {
    // The leader looks every ten seconds whether there is something to begin with.
    let rests = Mutex::new((Instant::now(), Vec::new()));
    let what = "replicas that have applied the same";
    eventually(what, PATIENCE + RESTS, || async {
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
        let is_done = rests.1.len() == 3 && same && rests.0.elapsed() >= RESTS;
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
            .find(|(one, other)| one != other)
            .map(|((table, ..), _)| table);
        ensure!(
            first == other,
            "{name} has other rows, first in table {table:?}"
        );
    }
    Ok(())
}

//! Tests backup and disaster recovery by running every command block of
//! docs/operators/hand-written.md against real processes whose disks are destroyed. The restore
//! command and the approvers must both refuse unsafe restores.

use std::path::Path;

use anyhow::{Context, ensure};
use bailiwick_commands::setup::NodesFile;
use bailiwick_consensus::OfflineNode;
use bailiwick_shard::directory::relocate;
use bailiwick_storage::{BackupEncoder, BackupFile, OsDisk, RecordStore, RecordStoreOptions};
use bailiwick_tests::joiner::Joiner;
use bailiwick_tests::{
    Running, cluster, eventually, failed, inside, ip, partitioned_cluster, window,
};
use bailiwick_types::store::{Row, StoreError, WriteStore};
use bailiwick_types::{GroupId, Role};
use bailiwick_vault::backup::verify;

use super::desk::{
    Desk, RETURN, at_rest, block, config, cosigned, destroy, disclose, file_of, files_of, labels,
    new_note_keys, put, renumber, restore_all, stored, vault,
};
use super::members::votes;
use super::{binary, done};

/// Checks restoring single groups to a vault that still has its directory. It accepts missing
/// groups, but refuses a group that it already has, that belongs in another region, or that comes
/// from another cluster.
fn group_by_group(
    running: &Running,
    desk: &mut Desk,
    folder: &Path,
    nodes: &Path,
) -> anyhow::Result<()> {
    let directory = verify(&file_of(folder, "directory")?)?;
    let entries = NodesFile::load(nodes).map_err(failed)?.nodes;
    let view = relocate(&mut directory.directory_rows()?, entries.clone(), &[])?;
    let voters = &view.directory_voters;
    let learners = view.directory_learners();
    let data = running.root().join("vault-1/data");
    let node = OfflineNode::open(entries[0].id, data.clone())?;
    let snapshot = directory.file.snapshot()?;
    node.restore(GroupId::DIRECTORY, &snapshot, voters, &learners, |rows| {
        relocate(rows, entries.clone(), &[])
            .map(drop)
            .map_err(|error| StoreError(error.to_string()))
    })?;

    node.close();

    // A vault opens its groups as soon as it has joined, so create their empty stores.
    let disk: std::sync::Arc<dyn bailiwick_storage::Disk> = std::sync::Arc::new(OsDisk::new(data));
    let placed = view
        .groups
        .iter()
        .filter(|group| group.belongs_on(entries[0].id));
    for group in placed {
        let own = format!("groups/{}", group.id);
        disk.create_directory(&own)?;
        let store = format!("{own}/records.redb");
        RecordStore::open(&disk, &store, &RecordStoreOptions::default())?;
    }

    desk.set("CONFIG", config(running, 1).display());
    desk.set("FILES", file_of(folder, "US")?.display());
    desk.run("restore-group")?
        .refused("US may not be in region eu")?;
    desk.set("FILES", desk.folder.join("FR-foreign.bwsave").display());
    desk.run("restore-group")?.refused("from cluster 0707")?;

    for subject in ["FR", "DE"] {
        desk.set("FILES", file_of(folder, subject)?.display());
        desk.run("restore-group")?.done()?;
        desk.run("restore-group")?.refused("never overwrites")?;
    }

    Ok(())
}

/// Writes a copy of a snapshot file in which both the header and the rows have another cluster's
/// id.
fn of_another_cluster(file: &Path, to: &Path) -> anyhow::Result<()> {
    let backup = BackupFile::open(file)?;
    let mut header: serde_json::Value = serde_json::from_slice(backup.header())?;
    let cluster = hex::decode(header["cluster"].as_str().context("a cluster id")?)?;
    let other = vec![7; cluster.len()];
    header["cluster"] = hex::encode(&other).into();

    let folder = tempfile::tempdir()?;
    let disk: std::sync::Arc<dyn bailiwick_storage::Disk> =
        std::sync::Arc::new(OsDisk::new(folder.path().to_owned()));
    let store = RecordStore::open(&disk, "s.redb", &RecordStoreOptions::default())?;
    let snapshot = backup.snapshot()?;
    snapshot.load_into(&store)?;
    store.write_durably(|rows| replace_bytes(rows, &cluster, &other))?;

    let view = store.read();
    bailiwick_storage::write_snapshot(&*disk, "s.snapshot", snapshot.metadata(), &view)?;
    let bytes = std::fs::read(folder.path().join("s.snapshot"))?;
    let text = serde_json::to_vec(&header)?;
    let (mut encoder, mut out) = BackupEncoder::begin(&text, bytes.len() as u64)?;
    encoder.pass(&bytes);
    out.extend_from_slice(&bytes);
    out.extend_from_slice(&encoder.finish());
    std::fs::write(to, out)?;

    Ok(())
}

fn replace_bytes(rows: &mut dyn WriteStore, from: &[u8], to: &[u8]) -> Result<(), StoreError> {
    let table = bailiwick_types::store::Table::new(1);
    let found: Vec<Row> = rows.scan_prefix(table, &[], 10)?;
    for (key, mut value) in found {
        if let Some(at) = value.windows(from.len()).position(|window| window == from) {
            value[at..at + from.len()].copy_from_slice(to);
        }
        rows.put(table, &key, &value)?;
    }
    Ok(())
}

/// All disks are destroyed, twice. An outdated snapshot is refused by the command if it is given a
/// checkpoint, and by the approvers in any case. A current snapshot restores everything that was
/// acknowledged, including orders and the audit log, and disclosures work again.
#[tokio::test(flavor = "multi_thread")]
async fn everything_is_lost_and_comes_back() -> anyhow::Result<()> {
    let mut running = cluster(binary(), &[]).await?;
    let mut desk = Desk::new(&running)?;
    let old = desk.folder.join("old");
    let new = desk.folder.join("new");
    put(&running, "early", 40).await?;
    desk.set("BACKUPS", old.display());
    desk.run("save")?.done()?;
    put(&running, "late", 30).await?;
    ensure!(disclose(&running, "early", "case-1").await?.len() == 40);

    at_rest(&running).await?;
    let records = stored(&running).await?;
    ensure!(records == 70, "{records}");

    desk.set("BACKUPS", new.display());
    desk.run("save")?.done()?;

    // The download has a leaf of its own.
    let leaves = at_rest(&running).await?;
    let said = desk.run("verify")?;
    ensure!(said.done()?.contains("US"), "{}", said.text);

    // A single flipped bit is detected.
    let french = file_of(&new, "FR")?;
    let mut damaged = std::fs::read(&french)?;
    let middle = damaged.len() / 2;
    damaged[middle] ^= 1;
    std::fs::write(desk.folder.join("damaged.bwsave"), damaged)?;
    desk.shell("bailiwick operator snapshot verify damaged.bwsave")?
        .refused("damaged")?;

    let approver = running.root().join("legal-1/legal-1.toml");
    desk.set("APPROVER", approver.display());
    let said = desk.run("checkpoint")?;
    ensure!(said.done()?.contains(&leaves.to_string()), "{}", said.text);

    // The restore refuses a vault that is running, and one that still has its data.
    let old_numbers = running.root().join("nodes.toml");
    desk.set("CONFIG", config(&running, 1).display());
    desk.set("NODES", old_numbers.display());
    desk.set("FILES", files_of(&new, "eu")?);
    desk.run("restore")?.refused("another process is using")?;
    running.stage.stop("vault-1").map_err(failed)?;
    desk.run("restore")?
        .refused("already has the cluster's directory")?;
    running.stage.start_one("vault-1").map_err(failed)?;

    destroy(&mut running)?;
    refusals(&running, &mut desk, &old, &new)?;
    old_snapshots_are_of_no_use(&mut running, &mut desk, &old).await?;
    destroy(&mut running)?;

    let nodes = renumber(&running, 10)?;
    desk.set("NODES", nodes.display());
    new_note_keys(&mut running, &mut desk)?;
    group_by_group(&running, &mut desk, &new, &nodes)?;

    let script = block("restore")?;
    restore_all(&mut running, &mut desk, &new, &script).await?;
    let back = eventually("all records", RETURN, || async {
        let back = stored(&running).await?;
        Ok((back >= records).then_some(back))
    })
    .await?;
    ensure!(back == records, "{back} of {records}");
    ensure!(labels(&running, "early").await? == 40 && labels(&running, "late").await? == 30);

    eventually("a cosigned log", RETURN, || async {
        Ok((cosigned(&running).await? >= leaves).then_some(()))
    })
    .await?;

    // The cluster works again: it stores new records, and discloses old and new ones.
    eventually("a record stored again", RETURN, || async {
        put(&running, "after", 1).await.map(Some)
    })
    .await?;
    ensure!(disclose(&running, "late", "case-2").await?.len() == 30);
    ensure!(!disclose(&running, "after", "case-3").await?.is_empty());
    Ok(())
}

/// Checks the restores that the command itself refuses after all disks are lost.
fn refusals(running: &Running, desk: &mut Desk, old: &Path, new: &Path) -> anyhow::Result<()> {
    // Node ids that have been used must never be reused.
    desk.run("restore")?.refused("the new nodes")?;
    let nodes = renumber(running, 10)?;
    desk.set("NODES", nodes.display());

    // A jurisdiction must not be restored into a region that it does not allow.
    desk.set("CONFIG", config(running, 4).display());
    desk.set("FILES", files_of(new, "eu")?);
    desk.run("restore")?.refused("FR may not be in region us")?;

    // No group that belongs on this vault may be omitted, because it would start empty.
    desk.set("CONFIG", config(running, 1).display());
    let directory = file_of(new, "directory")?;
    desk.set("FILES", directory.display());
    desk.run("restore")?.refused("would start empty")?;

    // The snapshot must not be older than the cosigned checkpoint.
    desk.set("FILES", files_of(old, "eu")?);
    desk.run("restore")?.refused("were cosigned")?;

    // A cosigned checkpoint is required, unless the operator explicitly waives it.
    desk.set("FILES", files_of(new, "eu")?);
    desk.shell("bailiwick operator snapshot restore --config $CONFIG --nodes $NODES --yes $FILES")?
        .refused("no cosigned checkpoint")?;

    // A snapshot from another cluster is refused, even if it is consistent in itself.
    let foreign = desk.folder.join("FR-foreign.bwsave");
    of_another_cluster(&file_of(new, "FR")?, &foreign)?;

    let german = file_of(new, "DE")?;
    let files = [directory.display(), foreign.display(), german.display()];
    desk.set("FILES", files.map(|file| file.to_string()).join(" "));
    desk.run("restore")?.refused("from cluster 0707")?;

    let data = running.root().join("vault-1/data/groups");
    ensure!(!data.exists(), "what was refused has written nothing");

    // The manual's commands for a restore drill work as written.
    desk.set("BACKUPS", new.display());
    desk.set("FILES", files_of(new, "eu")?);
    desk.run("drill")?.done()?;
    Ok(())
}

/// An operator withholds the checkpoint and restores an outdated snapshot. The approvers raise an
/// alarm and do not cosign.
async fn old_snapshots_are_of_no_use(
    running: &mut Running,
    desk: &mut Desk,
    old: &Path,
) -> anyhow::Result<()> {
    let withheld = "bailiwick operator snapshot restore --config \"$CONFIG\" --nodes \"$NODES\" \
                    --without-checkpoint --yes $FILES";
    restore_all(running, desk, old, withheld).await?;
    let log = running.root().join("logs/workflow-1.log");
    let alarm = "alarm: this log is shorter than what was cosigned";
    eventually("the approver's alarm", RETURN, || async {
        let said = std::fs::read_to_string(&log)?;
        Ok(said.contains(alarm).then_some(()))
    })
    .await?;
    ensure!(cosigned(running).await.is_err(), "nobody cosigns it");
    Ok(())
}

/// A jurisdiction has two partitions. Each is saved separately, and both are restored together.
#[tokio::test(flavor = "multi_thread")]
async fn every_partition_comes_back() -> anyhow::Result<()> {
    let mut running = partitioned_cluster(binary(), 2).await?;
    let mut desk = Desk::new(&running)?;
    let at = inside(window(), 5);
    let record = |number: u32| {
        let account = format!("person-{}", number % 20);
        ip(&account, "FR", "192.0.2.7", 1024 + number, &at)
    };
    running.put((0..200).map(record).collect()).await?;

    let before = disclose(&running, "person-1", "case-1").await?;
    ensure!(before.len() == 10, "{before:?}");
    at_rest(&running).await?;

    let folder = desk.folder.join("saved");
    desk.set("BACKUPS", folder.display());
    desk.run("save")?.done()?;

    let records = |subject: &str| {
        let header = verify(&file_of(&folder, subject)?)?.header;
        anyhow::Ok(header.records)
    };
    let home = records("FR")?;
    let further = records("FR-1")?;
    ensure!(
        home > 0 && further > 0 && home + further == 200,
        "{home} and {further}"
    );

    desk.set(
        "APPROVER",
        running.root().join("legal-2/legal-2.toml").display(),
    );
    desk.run("checkpoint")?.done()?;
    destroy(&mut running)?;

    let nodes = renumber(&running, 10)?;
    desk.set("NODES", nodes.display());
    new_note_keys(&mut running, &mut desk)?;
    restore_all(&mut running, &mut desk, &folder, &block("restore")?).await?;
    eventually("a cosigned log", RETURN, || async {
        cosigned(&running).await.map(Some)
    })
    .await?;

    for number in 0..20 {
        let account = format!("person-{number}");
        ensure!(labels(&running, &account).await? == 10, "{account}");
    }

    let values = disclose(&running, "person-2", "case-2").await?;
    ensure!(values.len() == 10, "{values:?}");
    let status = desk.shell("bailiwick status")?.text;
    ensure!(status.contains("may have lost records in FR/1"), "{status}");
    Ok(())
}

/// Two of three voters are permanently lost. The third continues alone, with every acknowledged
/// write.
#[tokio::test(flavor = "multi_thread")]
async fn the_last_voter_is_recovered() -> anyhow::Result<()> {
    let mut running = cluster(binary(), &[]).await?;
    let mut desk = Desk::new(&running)?;
    put(&running, "early", 40).await?;
    ensure!(disclose(&running, "early", "case-1").await?.len() == 40);

    let leaves = at_rest(&running).await?;
    desk.set(
        "APPROVER",
        running.root().join("workflow-2/workflow-2.toml").display(),
    );
    desk.run("checkpoint")?.done()?;
    desk.set("CONFIG", config(&running, 3).display());
    desk.set("LOST", "--lost 1 --lost 2");
    desk.run("recover-plan")?
        .refused("another process is using")?;

    for number in [1, 2] {
        running.stage.kill(&vault(number)).map_err(failed)?;
        std::fs::remove_dir_all(running.root().join(vault(number)).join("data"))?;
    }

    running.stage.kill("vault-3").map_err(failed)?;

    let said = desk.run("recover-plan")?;
    let plan = said.done()?;
    ensure!(
        plan.contains("FR/0 (group 1)") && plan.contains("becomes its only voter"),
        "{plan}"
    );
    ensure!(plan.contains("keeps its quorum"), "the directory: {plan}");

    // With only one voter lost the group keeps its majority, so there is nothing to recover.
    desk.set("LOST", "--lost 1");
    desk.run("recover")?.refused("no group of this node")?;

    // Recovery is refused without a cosigned checkpoint.
    desk.shell("bailiwick operator recover --config $CONFIG --lost 1 --lost 2 --yes")?
        .refused("no cosigned checkpoint")?;
    desk.set("LOST", "--lost 1 --lost 2");

    // A jurisdiction that is not named is left as it is.
    desk.set("LOST", "--lost 1 --lost 2 --jurisdiction DE");
    desk.run("recover")?.done()?;
    desk.set("LOST", "--lost 1 --lost 2");
    let rest = desk.run("recover-plan")?;
    let is_left = |line: &&str| line.contains("becomes its only voter");
    let left: Vec<&str> = rest.done()?.lines().filter(is_left).collect();
    ensure!(left.len() == 1 && left[0].contains("FR/0"), "{left:?}");

    desk.run("recover")?.done()?;

    // Running the recovery a second time changes nothing.
    desk.run("recover")?.refused("no group of this node")?;

    running.stage.start_one("vault-3").map_err(failed)?;
    running.ready("vault-3").await?;
    eventually("all leaves", RETURN, || async {
        Ok((cosigned(&running).await? >= leaves).then_some(()))
    })
    .await?;
    ensure!(labels(&running, "early").await? == 40);

    eventually("a record stored again", RETURN, || async {
        put(&running, "after", 1).await.map(Some)
    })
    .await?;
    ensure!(plan.contains("FR/0: records stored from"), "{plan}");

    let status = desk.shell("bailiwick status")?.text;
    ensure!(status.contains("may have lost records in FR/0"), "{status}");

    // Approvers do not release on one voter's confirmation, unless their own trust files list only
    // that voter.
    let alone = running.request("after", "case-3").await?.id;
    running
        .approve(alone, &["anna", "ben", "dora", "emil"])
        .await?;
    running.opens_nothing(alone).await?;

    for (role, slot) in [
        (Role::Workflow, 1),
        (Role::Workflow, 2),
        (Role::LegalReview, 1),
        (Role::LegalReview, 2),
    ] {
        let member = bailiwick_devcluster::layout::approver(role, slot);
        believe_only(&running, member.as_str(), "vault-3")?;
        running.restart(member.as_str()).await?;
    }

    ensure!(!disclose(&running, "after", "case-2").await?.is_empty());
    two_survivors_are_compared(&mut running, &mut desk).await
}

/// The directory loses the third of its five voters. Each survivor asks for the other's plan, and
/// only one of them takes over.
async fn two_survivors_are_compared(running: &mut Running, desk: &mut Desk) -> anyhow::Result<()> {
    for number in [3, 4, 5] {
        running.stage.kill(&vault(number)).map_err(failed)?;
    }
    std::fs::remove_dir_all(running.root().join("vault-4/data"))?;

    let recover = "bailiwick operator recover --config $CONFIG --lost 1 --lost 2 --lost 4";
    for (own, other) in [(3, 5), (5, 3)] {
        desk.set("CONFIG", config(running, own).display());
        desk.shell(&format!("{recover} --yes"))?.refused(&format!(
            "on node {other}: stop it, run this with --dry-run"
        ))?;
        desk.shell(&format!(
            "{recover} --dry-run --output json > node-{own}.json"
        ))?
        .done()?;
    }

    let mut takeovers = 0;
    for (own, other) in [(3, 5), (5, 3)] {
        desk.set("CONFIG", config(running, own).display());
        let said = desk.shell(&format!("{recover} --compare node-{other}.json --yes"))?;
        takeovers += said.done()?.matches("becomes its only voter").count();
    }
    ensure!(takeovers == 1, "{takeovers} survivors took over");

    for number in [3, 5] {
        running.stage.start_one(&vault(number)).map_err(failed)?;
    }
    running.ready("vault-3").await?;

    // The command has said how the groups get their voters back.
    let mut new_vaults = Vec::new();
    for (lost, id, region) in [(1, 7, "eu"), (2, 8, "eu"), (4, 9, "us")] {
        let mut new = Joiner::new(running, binary(), id, region)?;
        new.start()?;
        let address = &new.address;
        let replace = format!("operator replace vault-{lost} vault-{id} --address {address} --yes");
        done(running, &format!("{replace} --wait-seconds 60")).await?;
        new_vaults.push(new);
    }

    running.ready("vault-5").await?;
    votes(running, "FR", &[3, 7, 8]).await?;
    ensure!(labels(running, "early").await? == 40);
    Ok(())
}

/// Edits an approver's trust file so that `voter` is the only voter of each jurisdiction that lists
/// it.
fn believe_only(running: &Running, member: &str, voter: &str) -> anyhow::Result<()> {
    let path = running.root().join(member).join("trust.toml");
    let mut trust: toml::Table = std::fs::read_to_string(&path)?.parse()?;
    let jurisdictions = trust["jurisdictions"].as_array_mut().context("a list")?;
    for jurisdiction in jurisdictions {
        let voters = jurisdiction["voters"].as_array_mut().context("voters")?;
        if voters
            .iter()
            .any(|known| known["name"].as_str() == Some(voter))
        {
            voters.retain(|known| known["name"].as_str() == Some(voter));
        }
    }
    Ok(std::fs::write(path, trust.to_string())?)
}

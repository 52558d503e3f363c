//! Tests the restore of an earlier state from a backup folder that two clusters have written to.

use std::path::Path;
use std::time::Duration;

use anyhow::ensure;
use bailiwick_devcluster::layout::SECOND_OPERATOR;
use bailiwick_service::backup_key;
use bailiwick_tests::joiner::done_as;
use bailiwick_tests::{Running, Size, cluster_of, eventually, failed, rewrite};
use bailiwick_types::Timestamp;
use bailiwick_vault::backup::{SnapshotHeader, verify};
use serde_json::json;

use super::desk::{Desk, RETURN, config, file_of, labels, put, renumber, vault};
use super::{binary, done};

const VAULTS: [u16; 3] = [1, 2, 3];
const REHEARSE: &str =
    "bailiwick operator snapshot verify --config $CONFIG --backup-key ../backup.key";

fn turn_backups_on(root: &Path) -> anyhow::Result<()> {
    let folder = root.join("backup");
    std::fs::create_dir(&folder)?;
    let writer = backup_key::generate(&root.join("backup.key"))?;
    let section = json!({"key": writer, "folder": folder, "every_seconds": 1});

    for name in VAULTS.map(vault) {
        rewrite(&root.join(format!("{name}/{name}.toml")), |config| {
            config.insert("backup".to_owned(), toml::Value::try_from(&section)?);
            Ok(())
        })?;
    }
    Ok(())
}

/// Rehearses a restore with further options, and returns the header of the French snapshot.
fn rehearse(desk: &Desk, options: &str) -> anyhow::Result<SnapshotHeader> {
    let script = format!("rm -rf rehearsed; {REHEARSE} --out rehearsed {options}");
    desk.shell(&script)?.done()?;
    Ok(verify(&file_of(&desk.folder.join("rehearsed"), "FR")?)?.header)
}

async fn wait_for_backup(desk: &Desk, records: u64) -> anyhow::Result<SnapshotHeader> {
    eventually("the records in the backup", RETURN, || async {
        let header = rehearse(desk, "")?;
        Ok((header.records == records).then_some(header))
    })
    .await
}

/// Only a rehearsal with `--record` leaves records: one for the directory, and one for FR.
fn a_rehearsal_is_recorded(desk: &Desk, backup: &Path) -> anyhow::Result<()> {
    ensure!(count_rehearsals(backup)? == 0);
    rehearse(desk, "--record")?;
    let recorded = count_rehearsals(backup)?;
    ensure!(recorded == 2, "{recorded}");
    Ok(())
}

fn count_rehearsals(folder: &Path) -> anyhow::Result<usize> {
    let mut count = 0;
    for entry in std::fs::read_dir(folder)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            count += count_rehearsals(&entry.path())?;
        } else if entry
            .file_name()
            .to_string_lossy()
            .starts_with("rehearsal-")
        {
            count += 1;
        }
    }
    Ok(count)
}

/// One operator can declare a loss, but it takes two to withdraw the declaration.
async fn a_loss_is_declared_and_withdrawn(
    running: &Running,
    since: Timestamp,
) -> anyhow::Result<()> {
    let declared = done(running, &format!("operator lost --since {since} --yes")).await?;
    ensure!(declared["state"] == "declared", "{declared}");

    let withdraw = ["operator", "lost", "--withdraw", "--yes"];
    for _ in 0..2 {
        let alone = done(running, &withdraw.join(" ")).await?;
        let state = alone["state"].as_str().unwrap_or_default();
        ensure!(state.starts_with("waiting: another operator"), "{alone}");
    }

    let agreed = done_as(running, binary(), SECOND_OPERATOR, &withdraw).await?;
    ensure!(agreed["state"] == "withdrawn", "{agreed}");
    Ok(())
}

fn wipe_vaults(running: &mut Running) -> anyhow::Result<()> {
    for name in VAULTS.map(vault) {
        running.stage.kill(&name).map_err(failed)?;
        std::fs::remove_dir_all(running.root().join(name).join("data"))?;
    }
    Ok(())
}

fn start_vaults(running: &mut Running) -> anyhow::Result<()> {
    for name in VAULTS.map(vault) {
        running.stage.start_one(&name).map_err(failed)?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn the_named_cluster_comes_back_as_it_was_at_the_given_time() -> anyhow::Result<()> {
    let mut running = cluster_of(Size::France, binary(), turn_backups_on).await?;
    let mut desk = Desk::new(&running)?;
    desk.set("CONFIG", config(&running, 1).display());
    put(&running, "early", 5).await?;
    let cluster = wait_for_backup(&desk, 5).await?.cluster;

    // The backup's objects are dated in whole seconds.
    let until = bailiwick_client::now();
    tokio::time::sleep(Duration::from_secs(2)).await;
    put(&running, "late", 7).await?;
    wait_for_backup(&desk, 12).await?;
    a_rehearsal_is_recorded(&desk, &running.root().join("backup"))?;

    // After the loss, somebody sets the empty vaults up as a new cluster by mistake.
    wipe_vaults(&mut running)?;
    start_vaults(&mut running)?;
    let nodes = running.root().join("nodes.toml");
    done(
        &running,
        &format!("operator init --nodes {}", nodes.display()),
    )
    .await?;
    eventually("a second cluster in the backup", RETURN, || async {
        desk.shell(REHEARSE)?
            .refused("give --cluster with one of")
            .map(Some)
    })
    .await?;
    wipe_vaults(&mut running)?;

    let earlier = format!("--cluster {cluster} --until {until}");
    ensure!(rehearse(&desk, &format!("--cluster {cluster}"))?.records == 12);
    ensure!(rehearse(&desk, &earlier)?.records == 5);

    desk.set("NODES", renumber(&running, 10)?.display());
    let restore = "bailiwick operator snapshot restore --config $CONFIG --nodes $NODES \
                   --backup-key ../backup.key --without-checkpoint --yes";
    desk.shell(restore)?.refused("give --cluster with one of")?;
    desk.shell(&restore.replace("--nodes $NODES", ""))?
        .refused("after the loss of all vaults, give --nodes")?;
    for number in VAULTS {
        desk.set("CONFIG", config(&running, number).display());
        desk.shell(&format!("{restore} {earlier}"))?.done()?;
    }

    start_vaults(&mut running)?;
    let kept = eventually("the restored cluster", RETURN, || async {
        Ok(Some([
            labels(&running, "early").await?,
            labels(&running, "late").await?,
        ]))
    })
    .await?;
    ensure!(kept == [5, 0], "{kept:?}");
    a_loss_is_declared_and_withdrawn(&running, until).await
}

//! Tests that no acknowledged record is lost when the vaults are restarted one after another during
//! an import, while they also take scheduled snapshots.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::VAULTS;
use bailiwick_tests::importing::{Import, import_file};
use bailiwick_tests::scrape::promised;
use bailiwick_tests::{PATIENCE, Running, eventually, prepared_cluster};

use super::binary;
use super::desk::{Desk, file_of, stored, vault};

/// The number of records in the import that runs during the restarts.
const RECORDS: usize = 40_000;

/// Returns the folder for a region's snapshots. Each region has its own, because no file may be
/// stored where its jurisdiction is not allowed.
fn kept_in(region: &str) -> String {
    format!("kept-{region}")
}

/// Configures every vault to take frequent snapshots of the groups that it leads, and to keep only
/// two.
fn keep_snapshots(root: &Path) -> anyhow::Result<()> {
    for (number, region) in VAULTS {
        let name = vault(number);
        let path = root.join(&name).join(format!("{name}.toml"));
        let folder = format!("\n[snapshots]\nfolder = \"../{}\"\n", kept_in(region));
        let text = std::fs::read_to_string(&path)? + &folder + "every_seconds = 2\nkeep = 2\n";
        std::fs::write(&path, text)?;
    }
    Ok(())
}

/// Checks that each group's newest scheduled snapshot verifies, that old ones are deleted, and that
/// the vaults report them in their metrics.
async fn scheduled_snapshots_are_good(running: &Running, desk: &Desk) -> anyhow::Result<()> {
    let kept = ["eu", "us"].map(|region| running.root().join(kept_in(region)));

    // Copy the snapshots, because the vaults delete them within seconds.
    let own = tempfile::tempdir_in(running.root())?;
    let files = eventually("snapshots of every group", PATIENCE, || async {
        let keep = |subject| {
            let file = kept
                .iter()
                .find_map(|folder| file_of(folder, subject).ok())
                .with_context(|| format!("none of {subject}"))?;
            let copy = own.path().join(file.file_name().context("a name")?);
            std::fs::copy(&file, &copy)?;
            Ok(copy)
        };

        ["directory", "FR", "DE", "US"]
            .into_iter()
            .map(keep)
            .collect::<anyhow::Result<Vec<_>>>()
            .map(Some)
    })
    .await?;

    for file in &files {
        let shown = file.display();
        desk.shell(&format!("bailiwick operator snapshot verify {shown}"))?
            .done()?;
    }

    tokio::time::sleep(Duration::from_secs(5)).await;
    let is_french = |path: &&PathBuf| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        name.starts_with("FR-") && name.ends_with(".bwsave")
    };

    // A vault deletes old snapshots after it has written the new one.
    eventually("the deletion of old snapshots", PATIENCE, || async {
        let french = bailiwick_tests::files(&kept[0])?
            .iter()
            .filter(is_french)
            .count();
        Ok((1..=3).contains(&french).then_some(()))
    })
    .await?;

    let metrics = promised("kept snapshots")?;
    let of = [("jurisdiction", "FR"), ("partition", "0")];
    eventually(
        "metrics of a snapshot since the restart",
        PATIENCE,
        || async {
            for (number, _) in VAULTS {
                let scrape = running.scrape(&vault(number)).await?;
                let is_set = |name: &str| scrape.value(name, &of).is_some_and(|value| value > 0.0);
                if metrics.keys().all(|name| is_set(name))
                    && is_set("bailiwick_snapshot_last_success_timestamp_seconds")
                {
                    return Ok(Some(()));
                }
            }

            Ok(None)
        },
    )
    .await
}

/// Every vault is restarted gracefully, one after another, during an import. The import command
/// succeeds, and each record is stored exactly once. Scheduled snapshots are taken in the meantime.
#[tokio::test(flavor = "multi_thread")]
async fn a_rolling_restart_under_an_import_loses_nothing() -> anyhow::Result<()> {
    let mut running = prepared_cluster(binary(), &[], keep_snapshots).await?;
    let file = import_file(&running.root().join("rolling.ndjson"), RECORDS)?;
    let mut import = Import::start(binary(), &running, &file)?;
    eventually("the begin of the import", PATIENCE, || async {
        Ok((stored(&running).await? > 0).then_some(()))
    })
    .await?;

    // Save a snapshot under load. It has many chunks, and the import continues.
    let mut desk = Desk::new(&running)?;
    desk.set("BACKUPS", desk.folder.join("under-load").display());
    desk.run("save")?.done()?;

    let mut under_load = 0;
    for (number, _) in VAULTS {
        under_load += usize::from(import.runs()?);
        running.restart(&vault(number)).await?;
    }

    ensure!(
        under_load >= 2,
        "{under_load} nodes were restarted under load"
    );

    let log = file.with_extension("log");
    let mut done = import.end(Duration::from_mins(2)).await?;

    // The import exits if the edge had no leader for too long. Running it again resumes it.
    for _ in 0..3 {
        if !done {
            let again = Import::start(binary(), &running, &file)?;
            done = again.end(Duration::from_mins(2)).await?;
        }
    }

    ensure!(done, "{}", std::fs::read_to_string(log).unwrap_or_default());
    let now = stored(&running).await?;
    ensure!(now == RECORDS as u64, "{now} of {RECORDS}");
    scheduled_snapshots_are_good(&running, &desk).await
}

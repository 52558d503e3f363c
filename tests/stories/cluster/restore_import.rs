//! Tests that a single import process survives a restore. The jurisdiction is frozen, saved, lost
//! with all disks, restored on new vaults and unfrozen. Every record that was ever acknowledged
//! must then be stored exactly once.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_tests::importing::{Import, import_file};
use bailiwick_tests::joiner::operated;
use bailiwick_tests::{PATIENCE, cluster, eventually};

use super::binary;
use super::desk::{
    Desk, RETURN, at_rest, block, cosigned, destroy, labels, new_note_keys, renumber, restore_all,
    stored,
};

/// The size of the import, large enough that it is still running when the freeze starts.
const RECORDS: u64 = 40_000;

/// Returns the line up to which the importer knows that every record is stored.
fn acknowledged(file: &Path) -> anyhow::Result<u64> {
    let progress = std::fs::read(file.with_extension("ndjson.progress"))?;
    let progress: serde_json::Value = serde_json::from_slice(&progress)?;
    progress["lines"].as_u64().context("a number of lines")
}

#[tokio::test(flavor = "multi_thread")]
async fn an_import_goes_on_through_a_restore_and_loses_nothing() -> anyhow::Result<()> {
    let mut running = cluster(binary(), &[]).await?;
    let mut desk = Desk::new(&running)?;
    let file = import_file(&running.root().join("restored.ndjson"), RECORDS as usize)?;
    let mut import = Import::start(binary(), &running, &file)?;
    eventually("the begin of the import", PATIENCE, async || {
        Ok((acknowledged(&file)? > 0).then_some(()))
    })
    .await?;

    // Freeze first, so that every acknowledged record is in the snapshot.
    let freeze = ["operator", "freeze", "FR", "--reason", "a restore"];
    operated(&running, binary(), &freeze).await?;
    at_rest(&running).await?;

    let saved = desk.folder.join("saved");
    desk.set("BACKUPS", saved.display());
    desk.run("save")?.done()?;

    // The checkpoint must cover the download's own leaf.
    at_rest(&running).await?;
    let approver = running.root().join("legal-1/legal-1.toml");
    desk.set("APPROVER", approver.display());
    desk.run("checkpoint")?.done()?;
    destroy(&mut running)?;

    let nodes = renumber(&running, 10)?;
    desk.set("NODES", nodes.display());
    new_note_keys(&mut running, &mut desk)?;

    let script = block("restore")?.replace("--yes", "--stayed-frozen FR --yes");
    restore_all(&mut running, &mut desk, &saved, &script).await?;

    let back = eventually("the records on the new nodes", RETURN, async || {
        let records = stored(&running).await?;
        Ok((records > 0).then_some(records))
    })
    .await?;

    let known = acknowledged(&file)?;
    ensure!(
        (known..RECORDS).contains(&back),
        "{back} records came back, {known} were acknowledged, of {RECORDS}"
    );
    ensure!(import.runs()?, "the import gave up: {}", import.said());

    eventually("the end of the freeze", RETURN, async || {
        let unfreeze = ["operator", "unfreeze", "FR", "--reason", "over", "--yes"];
        operated(&running, binary(), &unfreeze).await.map(Some)
    })
    .await?;
    ensure!(
        import.end(Duration::from_mins(4)).await?,
        "the import did not end well: {}",
        std::fs::read_to_string(file.with_extension("log"))?
    );
    ensure!(
        !file.with_extension("ndjson.progress").exists(),
        "every line is answered"
    );
    ensure!(
        !file.with_extension("ndjson.refused.ndjson").exists(),
        "no line was refused"
    );

    let records = stored(&running).await?;
    ensure!(records == RECORDS, "{records} of {RECORDS}");
    for number in (0..RECORDS).step_by(1777) {
        let there = labels(&running, &format!("rolling-{number}")).await?;
        ensure!(there == 1, "account {number} has {there} records");
    }

    ensure!(cosigned(&running).await? > 0);

    // Only the jurisdictions that were not frozen remember a loss.
    let status = desk.shell("bailiwick status")?.text;
    ensure!(
        status.contains("lost records in DE/0") && !status.contains("lost records in FR"),
        "{status}"
    );
    Ok(())
}

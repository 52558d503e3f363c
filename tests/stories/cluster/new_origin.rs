//! Tests recovery, as described in the manual, when only a snapshot older than the cosigned
//! audit log is left. A normal restore is refused. Under a new origin, the jurisdiction stays
//! closed until both committees have agreed. Its records can then be opened again, for new
//! requests. Every result that the lost records could have changed says so.
//!
//! This is also the way to recover a log whose time has jumped ahead by months.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{AUDITOR, EDGE, INTAKE, OPERATOR, RECIPIENT};
use bailiwick_tests::joiner::{operated, refused};
use bailiwick_tests::{Running, eventually, failed};

use super::binary;
use super::desk::{
    Desk, QUORUMS, RETURN, at_rest, block, config, cosigned, destroy, disclose, files_of, labels,
    new_note_keys, put, renumber, restore_all,
};
use super::wrong_clocks::{cluster_with_two_wrong_clocks, jump_for_months};

/// A wait long enough for the new audit log to start, if one committee's agreement were wrongly
/// sufficient.
const LONE_COMMITTEE: Duration = Duration::from_secs(3);
/// The command that lifts the freeze with which a new audit log starts.
const UNFREEZE: [&str; 6] = ["operator", "unfreeze", "FR", "--reason", "seen", "--yes"];

/// Replaces the French `origin` line of a trust file with the `lines` that the restore plan
/// printed.
fn tell(trust: &Path, lines: &str) -> anyhow::Result<()> {
    let text = std::fs::read_to_string(trust)?;
    let old = "origin = \"bailiwick.example/FR\"\n";
    ensure!(text.contains(old), "{} names the log", trust.display());
    Ok(std::fs::write(trust, text.replacen(old, lines, 1))?)
}

/// Puts the new origin into these services' trust files, and restarts the services.
fn tell_services(running: &mut Running, names: &[&str], lines: &str) -> anyhow::Result<()> {
    for name in names {
        tell(&running.root().join(name).join("trust.toml"), lines)?;
        running.stage.stop(name).map_err(failed)?;
        running.stage.start_one(name).map_err(failed)?;
    }
    Ok(())
}

/// Extracts the two lines for trust files from the output of a restore plan.
fn trust_lines(plan: &str) -> anyhow::Result<String> {
    let line = |begin: &str| {
        plan.lines()
            .find(|line| line.starts_with(begin))
            .with_context(|| format!("a line {begin:?}: {plan}"))
    };
    Ok(format!(
        "{}\n{}\n",
        line("origin = ")?,
        line("continues = ")?
    ))
}

/// Saves the largest of the approvers' checkpoints, as the page instructs, and returns its size.
fn save_largest_checkpoint(running: &Running, desk: &mut Desk) -> anyhow::Result<u64> {
    let file = desk.folder.join("FR.checkpoint");
    let mut notes = Vec::new();
    for service in running.stage.layout.services() {
        if service.verb == "approver" {
            desk.set("APPROVER", service.config.display());
            desk.run("checkpoint")?.done()?;
            let note = std::fs::read_to_string(&file)?;
            let size: u64 = note.lines().nth(1).context("a size")?.parse()?;
            notes.push((size, note));
        }
    }
    let (size, note) = notes.into_iter().max().context("an approver")?;
    std::fs::write(file, note)?;
    Ok(size)
}

/// Checks that the jurisdiction refuses commands, even from an operator.
async fn closed(running: &Running) -> anyhow::Result<()> {
    let why = refused(running, binary(), &UNFREEZE).await?;
    ensure!(why.contains("nothing is done until"), "{why}");
    Ok(())
}

fn alarmed(running: &Running, approver: &str) -> anyhow::Result<bool> {
    let log = running.root().join(format!("logs/{approver}.log"));
    Ok(std::fs::read_to_string(log)?.contains("alarm: this log"))
}

/// Checks what clerks and the authority are told after the records of `late` have been lost.
async fn the_loss_is_remembered(running: &Running, desk: &mut Desk) -> anyhow::Result<()> {
    let status = desk.shell("bailiwick status")?.text;
    ensure!(status.contains("may have lost records in FR/0"), "{status}");

    desk.set(
        "BAILIWICK_PROFILE",
        running.stage.layout.profile(INTAKE).display(),
    );

    let lost = running.request("late", "case-4").await?.id;
    let command = format!("bailiwick request letter {lost} --language en");
    let letter = desk.shell(&command)?;
    let text = letter.done()?.replace('\n', " ");
    ensure!(
        text.contains("but data may have been lost")
            && !text.contains("found no data of the requested"),
        "{text}"
    );

    let refusal = desk.shell(&format!("{command} --code overbroad"))?;
    ensure!(!refusal.done()?.contains("lost"), "{}", refusal.text);

    let found = running.request("early", "case-5").await?.id;
    running.approve(found, &QUORUMS).await?;
    desk.set(
        "BAILIWICK_PROFILE",
        running.stage.layout.profile(RECIPIENT).display(),
    );
    desk.shell(&format!("bailiwick disclose open {found} --package answer"))?
        .done()?;

    let manifest = std::fs::read_to_string(desk.folder.join("answer/manifest.json"))?;
    ensure!(manifest.contains("possible_losses"), "{manifest}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_log_goes_on_under_a_new_origin_once_both_committees_agree() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let (mut running, clock) = cluster_with_two_wrong_clocks(folder.path()).await?;
    let mut desk = Desk::new(&running)?;
    let saved = desk.folder.join("saved");
    put(&running, "early", 40).await?;

    // The restore and the new log must also bring back a partition that was added later.
    desk.shell("bailiwick operator jurisdiction change FR --partitions 2 --yes")?
        .done()?;
    desk.set("BACKUPS", saved.display());
    desk.run("save")?.done()?;
    put(&running, "late", 30).await?;
    ensure!(disclose(&running, "early", "case-1").await?.len() == 40);

    let open = running.request("early", "case-2").await?.id;
    jump_for_months(&running, &clock).await?;
    let cosigned_before = at_rest(&running).await?;
    destroy(&mut running)?;

    let nodes = renumber(&running, 10)?;
    desk.set("NODES", nodes.display());
    new_note_keys(&mut running, &mut desk)?;

    // The leader may have added leaves until it was killed, so only now are the checkpoints final.
    let leaves = save_largest_checkpoint(&running, &mut desk)?;
    ensure!(leaves >= cosigned_before, "{leaves} of {cosigned_before}");

    // A normal restore is refused. So is a new origin without a checkpoint that shows what was
    // lost.
    desk.set("CONFIG", config(&running, 1).display());
    desk.set("FILES", files_of(&saved, "eu")?);
    desk.run("restore")?.refused("were cosigned")?;
    desk.shell("bailiwick operator snapshot restore --config $CONFIG --nodes $NODES --new-origin FR --without-checkpoint --yes $FILES")?
        .refused("no cosigned checkpoint")?;
    desk.shell("bailiwick operator snapshot restore --config $CONFIG --nodes $NODES --new-origin FR --checkpoint FR.checkpoint --without-checkpoint --stayed-frozen FR --yes $FILES")?
        .refused("it was not frozen")?;

    let planned = desk.run("new-origin-plan")?;
    let plan = planned.done()?;
    ensure!(
        plan.contains(&format!("{leaves} leaves were cosigned")),
        "{plan}"
    );
    ensure!(plan.contains("works again may be lost"), "{plan}");

    let lines = trust_lines(plan)?;
    restore_all(&mut running, &mut desk, &saved, &block("new-origin")?).await?;

    // The jurisdiction is closed, and an approver with the old trust file raises an alarm.
    eventually("a closed jurisdiction", RETURN, async || {
        closed(&running).await.map(Some)
    })
    .await?;
    eventually("an alarm", RETURN, async || {
        Ok(alarmed(&running, "legal-3")?.then_some(()))
    })
    .await?;

    // One committee's agreement alone changes nothing.
    tell_services(
        &mut running,
        &["workflow-1", "workflow-2", "workflow-3"],
        &lines,
    )?;
    tokio::time::sleep(LONE_COMMITTEE).await;
    closed(&running).await?;
    ensure!(cosigned(&running).await.is_err(), "nobody cosigns it");

    tell_services(&mut running, &["legal-1", "legal-2", EDGE], &lines)?;
    tell(&running.root().join("trust.toml"), &lines)?;
    eventually("a cosigned log", RETURN, async || {
        cosigned(&running).await.map(Some)
    })
    .await?;
    desk.set(
        "BAILIWICK_PROFILE",
        running.stage.layout.profile(AUDITOR).display(),
    );

    let verified = desk.run("new-origin-verify")?;
    ensure!(verified.done()?.contains("are lost"), "{}", verified.text);
    desk.set(
        "BAILIWICK_PROFILE",
        running.stage.layout.profile(OPERATOR).display(),
    );

    // The jurisdiction is frozen until an operator unfreezes it. The restored records then open,
    // but only for a new request.
    ensure!(
        put(&running, "frozen", 1).await.is_err(),
        "it begins frozen"
    );

    operated(&running, binary(), &UNFREEZE).await?;
    eventually("a record stored again", RETURN, async || {
        put(&running, "after", 1).await.map(Some)
    })
    .await?;
    ensure!(labels(&running, "early").await? == 40 && labels(&running, "late").await? == 0);
    ensure!(running.view(open).await.is_err(), "an open request is void");
    ensure!(disclose(&running, "early", "case-3").await?.len() == 40);
    the_loss_is_remembered(&running, &mut desk).await
}

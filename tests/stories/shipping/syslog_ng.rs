//! Runs syslog-ng with the sample configuration while a jurisdiction is frozen, the file is rotated
//! and a leader is killed. `BAILIWICK_TESTS_SHIPPED` sets the number of valid records.

use std::fs::File;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_tests::joiner::operated;
use bailiwick_tests::pages::{page, repository};
use bailiwick_tests::{Group, Running, ending, eventually, failed, inside, window};

use super::{BINARY, ingest, login, with_id};

/// How long the shipper may take to catch up.
const CATCHING_UP: Duration = Duration::from_mins(4);
/// The log has an invalid line before every record with a multiple of this number.
const INVALID_EVERY: usize = 97;

/// Returns the command for syslog-ng, which is either installed or unpacked by `.ci/tools`.
fn syslog_ng() -> anyhow::Result<Command> {
    let root = [
        repository().join("target/tools/syslog-ng"),
        PathBuf::from("/"),
    ]
    .into_iter()
    .find(|root| root.join("usr/sbin/syslog-ng").exists())
    .context("syslog-ng is missing: run .ci/tools")?;

    let system = format!("lib/{}-linux-gnu", std::env::consts::ARCH);
    let libraries =
        ["usr/lib/syslog-ng", &system, &format!("usr/{system}")].map(|folder| root.join(folder));
    let mut command = ending(root.join("usr/sbin/syslog-ng"));
    command
        .env("LD_LIBRARY_PATH", std::env::join_paths(libraries)?)
        .arg("--module-path")
        .arg(root.join("usr/lib/syslog-ng/3.38"));

    Ok(command)
}

/// Starts syslog-ng on `log`. Only the sample's paths and address are changed.
fn start(cluster: &Running, log: &Path) -> anyhow::Result<Group> {
    let root = cluster.root();
    let edge = format!("127.0.0.1:{}", cluster.stage.layout.ports().edge());
    let configuration = page("deploy/shippers/syslog-ng.conf")?
        .replace("/var/log/messenger/records.ndjson", &log.to_string_lossy())
        .replace("/var/lib/syslog-ng", &root.to_string_lossy())
        .replace("/etc/bailiwick", &root.to_string_lossy())
        .replace("edge.bailiwick.example:7400", &edge);
    ensure!(
        configuration.contains(&edge),
        "the sample has another address"
    );

    std::fs::write(root.join("syslog-ng.conf"), configuration)?;
    let mut command = syslog_ng()?;
    command.args(["--foreground", "--stderr", "--no-caps"]);

    for (option, ending) in [
        ("--cfgfile", "conf"),
        ("--persist-file", "persist"),
        ("--pidfile", "pid"),
        ("--control", "ctl"),
    ] {
        command
            .arg(option)
            .arg(root.join("syslog-ng").with_extension(ending));
    }

    Group::start(command, &root.join("syslog-ng.log"))
}

/// Returns the number of a jurisdiction's records on the vault that has the most.
async fn count_records(cluster: &Running, jurisdiction: &str) -> anyhow::Result<usize> {
    let statuses = cluster.stage.operator().map_err(failed)?.status().await?;
    let most = statuses
        .into_iter()
        .flat_map(|(_, status)| status.map(|status| status.groups).unwrap_or_default())
        .filter(|group| {
            group
                .shard
                .is_some_and(|shard| shard.jurisdiction.as_str() == jurisdiction)
        })
        .map(|group| group.records as usize)
        .max();
    Ok(most.unwrap_or(0))
}

pub(super) async fn ships_through_faults(cluster: &mut Running) -> anyhow::Result<()> {
    let count = std::env::var("BAILIWICK_TESTS_SHIPPED")
        .map_or(Ok(4000), |count| count.parse::<usize>())?;
    let at = inside(window(), 5);
    let records: Vec<String> = (0..count)
        .map(|number| {
            let record = login(&format!("shipped-{number}"), ["FR", "US"][number % 2], &at);

            // The shipper must give the other half their ids, or its retries store them again.
            match number % 12 {
                0..6 => with_id(&record, &format!("5419bed0-0000-4000-8000-{number:012}")),
                6 | 7 => with_id(&record, ""),
                8 | 9 => record.replacen('{', r#"{"id": null,"#, 1),
                _ => record,
            }
        })
        .collect();

    let path = cluster.root().join("records.ndjson");
    let write_quarter = |quarter: usize| {
        let mut log = File::options().create(true).append(true).open(&path)?;
        let mut text = String::new();
        for (number, record) in records
            .iter()
            .enumerate()
            .take(count * (quarter + 1) / 4)
            .skip(count * quarter / 4)
        {
            if number % INVALID_EVERY == 0 {
                text += "{\"account\":\"cut-off-line\",\"ip\":\n";
            }
            text += record;
            text.push('\n');
        }

        log.write_all(text.as_bytes())
    };

    let before = count_records(cluster, "FR").await? + count_records(cluster, "US").await?;
    let root = cluster.root().to_owned();
    let said = || std::fs::read_to_string(root.join("syslog-ng.log")).unwrap_or_default();

    write_quarter(0)?;
    let shipper = start(cluster, &path)?;
    eventually("the first records", CATCHING_UP, async || {
        Ok((count_records(cluster, "US").await? > 0).then_some(()))
    })
    .await
    .with_context(said)?;

    // The freeze outlasts the three attempts after which syslog-ng would drop a batch by "retry".
    operated(
        cluster,
        BINARY,
        &["operator", "freeze", "US", "--reason", "a drill"],
    )
    .await?;
    super::numbers::a_freeze_holds_up_no_other_ending(cluster).await?;
    write_quarter(1)?;

    eventually("four refused calls", CATCHING_UP, async || {
        Ok((said().matches("status_code='503'").count() >= 4).then_some(()))
    })
    .await
    .with_context(said)?;

    // The second quarter has not been accepted, and is now only in the shipper's buffer.
    drop(shipper);
    std::fs::rename(&path, path.with_extension("ndjson.1"))?;
    write_quarter(2)?;

    let _shipper = start(cluster, &path)?;
    let at_freeze = count_records(cluster, "US").await?;
    operated(
        cluster,
        BINARY,
        &["operator", "unfreeze", "US", "--reason", "over", "--yes"],
    )
    .await?;

    eventually("records after the freeze", CATCHING_UP, async || {
        Ok((count_records(cluster, "US").await? > at_freeze).then_some(()))
    })
    .await?;

    let leader = eventually("a leader", CATCHING_UP, async || {
        cluster.stage.leader().await.map(Some).map_err(failed)
    })
    .await?;
    write_quarter(3)?;
    cluster.stage.kill(&leader).map_err(failed)?;

    let cluster = &*cluster;
    let total = async || {
        anyhow::Ok(
            (count_records(cluster, "FR").await? + count_records(cluster, "US").await?)
                .saturating_sub(before),
        )
    };
    eventually("every record", CATCHING_UP, async || {
        Ok(total()
            .await
            .is_ok_and(|total| total >= count)
            .then_some(()))
    })
    .await
    .with_context(said)?;

    // The backend's own ids have been kept, and the vaults have no more records than were written.
    let mut with_ids = records.clone();
    with_ids.retain(|record| record.contains("5419bed0-"));

    for part in with_ids.chunks(20_000) {
        let (status, answer) = ingest(cluster, &part.join("\n")).await?;
        ensure!(
            status == 200 && answer["duplicate"] == part.len(),
            "{answer}"
        );
    }

    let total = total().await?;
    ensure!(total == count, "{total} records of {count}");

    // The edge counts a batch's invalid lines when it accepts the batch. If the killed leader left
    // the outcome unknown, that is only after the shipper has sent the stored records again.
    let invalid = count.div_ceil(INVALID_EVERY) as f64;
    let refused = eventually("every invalid line", CATCHING_UP, async || {
        let scrape = cluster.scrape("edge-1").await?;
        let refused = scrape.value("bailiwick_edge_refusals_total", &[("code", "syntax")]);
        Ok(refused.filter(|refused| *refused >= invalid))
    })
    .await?;
    ensure!(refused == invalid, "{refused} refusals for {invalid} lines");
    Ok(())
}

//! Destroys one replica of a large group together with its disk, and replaces it with a new vault
//! while records keep arriving, following docs/operators/replace-a-vault.md. The first replacement
//! is as fast as the other vaults, and the second is ten times slower.
//!
//! Before that, it takes the measurements of [`crate::at_rest`].

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_casework::keys::generate_signing_key;
use bailiwick_client::now;
use bailiwick_daemon::config::NOTE_KEY;
use bailiwick_daemon::disk_space::disk_space;
use bailiwick_daemon::files::create_private_folder;
use bailiwick_devcluster::layout::JURISDICTIONS;
use bailiwick_tests::joiner::{Joiner, operated};
use bailiwick_tests::sealing::ActingEdge;
use bailiwick_tests::{Running, eventually, failed, files, prepared_cluster, rewrite};
use bailiwick_types::SubjectPseudonym;
use toml::Table;

use crate::at_rest::{self, folder_bytes};
use crate::filling::{fill, login_record, scattered_id};
use crate::inflow::Inflow;
use crate::orders::prepare_policy;
use crate::slowed::{SLOWER, SlowdownGuard};
use crate::{own_binary, run_timed_step, stored_record_count};

/// The vault that is lost first.
const LOST: &str = "vault-3";
/// The account that is erased.
const ERASED: &str = "leaving";
/// The disk space per record across three vaults, including their Raft logs. `SPARE_BYTES` is the
/// additional space that must be free.
const RECORD_BYTES: u64 = 1_000;
const SPARE_BYTES: u64 = 4 << 30;
/// The number of records per subject.
const SUBJECT_RECORDS: u64 = 10;
/// The timeout for starting all processes.
const SET_UP: Duration = Duration::from_mins(5);
/// The timeout for storing twenty million records.
const STORE_TIMEOUT: Duration = Duration::from_hours(2);
/// The time within which a new vault must be a voter and have almost caught up. The slow vault gets
/// proportionally more.
const REPLACE_TIMEOUT: Duration = Duration::from_mins(30);
/// The number of Raft entries by which a replica may trail while records arrive.
const LAG: u64 = 100;
/// The time within which a vault that is ready must have every acknowledged record.
const CATCH_UP_TIMEOUT: Duration = Duration::from_mins(10);
/// How often to print the new vault's progress.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(30);

/// A cluster that loses vaults while records come in.
struct Region {
    inflow: Inflow,
    cluster: Running,
    binary: String,
    /// The number of records stored before the first vault was lost.
    records: u64,
}

pub(crate) async fn measure(records: u64, also_slowly: bool) -> anyhow::Result<()> {
    check_room(records)?;
    let binary = own_binary()?;
    let start = prepared_cluster(&binary, &[], prepare_policy);
    let cluster = run_timed_step("start a cluster", SET_UP, start).await?;
    let edge = ActingEdge::of(&cluster, now()).await?;
    let erased = cluster.subject(ERASED)?;
    let subjects = records.div_ceil(SUBJECT_RECORDS);
    let seen_at = now().minus(Duration::from_mins(10));
    let filled = fill(edge, records, move |number| {
        let subject = match number % subjects {
            0 => erased,
            other => SubjectPseudonym(scattered_id(!other)),
        };
        login_record(number, scattered_id(number), subject, seen_at)
    });
    run_timed_step(&format!("store {records} records"), STORE_TIMEOUT, filled).await?;
    at_rest::print_sizes(&cluster, records).await?;
    Box::pin(at_rest::compare(&cluster, &binary, records)).await?;

    let erasure = at_rest::erase(&cluster, &binary, ERASED, scattered_id(0));
    let records = records - Box::pin(erasure).await?;
    let mut region = Region {
        inflow: Inflow::begin(&cluster)?,
        cluster,
        binary,
        records,
    };
    region.cluster.stage.kill(LOST).map_err(failed)?;

    let mut seventh = Box::pin(region.replace_vault(LOST, 7, false)).await?;
    if also_slowly {
        seventh.kill();
        Box::pin(region.replace_vault(&seventh.name, 8, true)).await?;
    }

    Ok(())
}

/// Checks that the disk of the temporary folder has enough free space.
fn check_room(records: u64) -> anyhow::Result<()> {
    let folder = std::env::temp_dir();
    let free = disk_space(&folder)?.free;
    let needed = records * RECORD_BYTES + SPARE_BYTES;
    ensure!(
        free >= needed,
        "{} has {} GB free, and {records} records take {} GB: set TMPDIR, or give a smaller number",
        folder.display(),
        free >> 30,
        needed >> 30,
    );
    Ok(())
}

impl Region {
    /// Deletes the data of the stopped vault `lost`, and replaces it with a new vault.
    async fn replace_vault(
        &mut self,
        lost: &str,
        number: u64,
        is_slow: bool,
    ) -> anyhow::Result<Joiner> {
        std::fs::remove_dir_all(self.cluster.root().join(lost).join("data"))?;
        let mut new = Joiner::new(&self.cluster, &self.binary, number, JURISDICTIONS[0].1)?;
        self.update_trust_files(&new, lost)
            .await
            .context("change the voters")?;
        new.start()?;

        let slowed = if is_slow {
            Some(SlowdownGuard::begin(new.process()?))
        } else {
            None
        };

        let timeout = REPLACE_TIMEOUT * if is_slow { SLOWER } else { 1 };
        let manner = if is_slow { ", ten times as slow," } else { "" };
        let label = format!("{}{manner} takes the place of {lost}", new.name);
        run_timed_step(&label, timeout, self.takes_part(&new, lost, timeout)).await?;
        drop(slowed);

        let flow = self.inflow.take_statistics().await?;
        println!(
            "  {} records came in by now, and none waited for longer than {:.2} s",
            flow.acknowledged,
            flow.longest_pause.as_secs_f64(),
        );
        Box::pin(self.check_replica_complete(&new)).await?;

        Ok(new)
    }

    /// Replaces the lost vault with the new one in every trust file, and restarts the approvers.
    async fn update_trust_files(&mut self, new: &Joiner, lost: &str) -> anyhow::Result<()> {
        create_private_folder(&new.data())?;
        let key = generate_signing_key(&new.data().join(NOTE_KEY))?.to_string();
        for path in files(self.cluster.root())? {
            if path.ends_with("trust.toml") {
                rewrite(&path, |trust| {
                    replace_voter(trust, lost, new.name.as_str(), key.as_str())
                })?;
            }
        }
        for service in self.cluster.stage.layout.services() {
            if service.verb == "approver" {
                self.cluster.restart(service.name.as_str()).await?;
            }
        }
        Ok(())
    }

    /// Runs `operator replace`, and waits until the new vault is a voter and has almost caught up.
    async fn takes_part(&self, new: &Joiner, lost: &str, timeout: Duration) -> anyhow::Result<()> {
        let seconds = timeout.as_secs().to_string();
        let replace = ["operator", "replace", lost, &new.name, "--yes"];
        let options = ["--address", &new.address, "--wait-seconds", &seconds];
        let replace = [&replace[..], &options].concat();
        let work = operated(&self.cluster, &self.binary, &replace);
        let replaced = with_progress(&new.data(), work).await?;
        ensure!(replaced["state"] == "replaced", "{replaced}");

        eventually("the new vault to catch up", timeout, || async {
            Ok(self.has_caught_up(new).await?.then_some(()))
        })
        .await?;

        // The vault has received the Raft log, but may still have to apply much of it.
        eventually("the new vault to be ready", timeout, || async {
            Ok(new.ready().await.ok())
        })
        .await
    }

    async fn has_caught_up(&self, new: &Joiner) -> anyhow::Result<bool> {
        let peers = ["operator", "raft", "list-peers", "--jurisdiction", "FR"];
        let peers = operated(&self.cluster, &self.binary, &peers).await?;
        let new_peer = peers
            .as_array()
            .context("a list")?
            .iter()
            .find(|peer| peer["name"] == new.name.as_str());
        Ok(new_peer.is_some_and(|new_peer| {
            let lag = new_peer["trailing"].as_u64();
            new_peer["role"] == "leader"
                || new_peer["role"] == "voter" && lag.is_some_and(|lag| lag <= LAG)
        }))
    }

    /// Checks that the new vault has every acknowledged record, and that all replicas are
    /// identical.
    async fn check_replica_complete(&mut self, new: &Joiner) -> anyhow::Result<()> {
        let acknowledged = self.records + self.inflow.take_statistics().await?.acknowledged;
        eventually("all records on the new vault", CATCH_UP_TIMEOUT, || async {
            let stored = stored_record_count(new.health()).await?;
            ensure!(
                stored >= acknowledged,
                "{stored} of {acknowledged} are there"
            );
            Ok(Some(()))
        })
        .await?;
        at_rest::compare(&self.cluster, &self.binary, self.records).await?;
        // Reset the longest pause for the next replacement.
        self.inflow.take_statistics().await.map(drop)
    }
}

/// Replaces the voter `lost` in a trust file with the new vault's name and key.
fn replace_voter(trust: &mut Table, lost: &str, new: &str, key: &str) -> anyhow::Result<()> {
    let listed = trust["jurisdictions"].as_array_mut().context("a list")?;
    for jurisdiction in listed {
        let voters = jurisdiction["voters"].as_array_mut().context("voters")?;
        for voter in voters {
            if voter["name"].as_str() == Some(lost) {
                voter["name"] = new.into();
                voter["key"] = key.into();
            }
        }
    }
    Ok(())
}

/// Runs `work`, and periodically prints the size of `folder` until it is done.
async fn with_progress<T>(folder: &Path, work: impl Future<Output = T>) -> T {
    let mut work = Box::pin(work);
    let started_at = Instant::now();
    loop {
        tokio::select! {
            done = &mut work => return done,
            () = tokio::time::sleep(PROGRESS_INTERVAL) => {
                let bytes = folder_bytes(folder);
                let seconds = started_at.elapsed().as_secs();
                println!("  {} MB on its disk after {seconds} s", bytes / 1_000_000);
            }
        }
    }
}

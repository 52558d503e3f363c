//! Simulates forty one-day key periods during a continuous import. Keys are certified ahead, and
//! periods end one after another. At the end, the records of live periods open with every pair of
//! approvers from each committee.
//!
//! Records of destroyed periods must stay unreadable, even after all approvers' disks are restored,
//! and even for a thief who has all remaining data.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use bailiwick_daemon::files::write_secret;
use bailiwick_devcluster::layout::{INTAKE, approver};
use bailiwick_devcluster::stage::home;
use bailiwick_keyholder::wrapping::MasterSource;
use bailiwick_tests::thieves::{Keys, Loot, private_keys, steal};
use bailiwick_tests::{PATIENCE, Size, eventually, failed, files, rewrite};
use bailiwick_types::{Role, Timestamp};
use serde_json::Value;
use toml::Table;

use super::inflow::{Inflow, account, are_all};
use super::{A_DAY, DAY, ENDS, FRANCE, Story, USUAL_MEMBERS, copy, is_anywhere, is_over, midnight};

/// The number of simulated days.
const DAYS: usize = 40;
/// How far the clocks move in one step. It is just under a day, because no session can start under
/// a checkpoint that is more than a day old.
const STEP: Duration = Duration::from_secs(DAY - 60);
/// The hour of the day at which the steps land. Forty steps drift by only forty minutes, so they
/// stay far from midnight.
const HOUR: u64 = 18;
/// The days on which the test checks the previous day's records and the destruction of older keys.
const CHECKED_DAYS: [usize; 2] = [20, 30];
/// The number of days that each new key certificate covers.
const CERTIFIED: u64 = 7;
/// The path, in the cluster's folder, of the master key that wraps all approvers' keys.
const MASTER: &str = "keys/master.key";
/// The vault whose disk is copied.
const VAULT: &str = "vault-1";
/// The day that each final request asks for, and its reviewers. Each pair of each committee occurs
/// once.
const QUORUMS: [(usize, [&str; 4]); 3] = [
    (DAYS - 1, ["anna", "ben", "dora", "emil"]),
    (DAYS, ["anna", "chloe", "dora", "fay"]),
    (DAYS - 1, ["ben", "chloe", "emil", "fay"]),
];

/// Configures every approver to wrap its keys on disk. Only wrapped keys may be backed up.
fn wrap_keys(root: &Path) -> anyhow::Result<()> {
    write_secret(&root.join(MASTER), &bailiwick_random::bytes::<32>())?;
    for member in USUAL_MEMBERS {
        let config = root.join(format!("{member}/{member}.toml"));
        rewrite(&config, |config| {
            let master = ("key-file".to_owned(), format!("../{MASTER}").into());
            let master = toml::Value::Table(Table::from_iter([master]));
            config.insert("wrapping".to_owned(), master);
            Ok(())
        })?;
    }
    Ok(())
}

impl Story {
    /// Returns the French private keys that a holder of the master key can get from an approver's
    /// disk or a copy of it.
    fn keys(&self, disk: &Path) -> anyhow::Result<Vec<[u8; 32]>> {
        let master = MasterSource::KeyFile(self.cluster.root().join(MASTER));
        private_keys(disk, home(), Some(&master))
    }

    /// Returns the French private keys from the copies of all approvers' disks.
    fn keys_of_all(&self, disks: &Path) -> anyhow::Result<Keys> {
        let of_role = |role| (1..=3).map(move |slot| (role, slot));
        Role::ALL
            .into_iter()
            .flat_map(of_role)
            .map(|(role, slot)| {
                let disk = disks.join(approver(role, slot).as_str());
                Ok(((role, slot), self.keys(&disk)?))
            })
            .collect()
    }

    /// Returns the selections of all requests on a copy of a vault's disk.
    fn loot(&self, disk: &Path) -> anyhow::Result<Vec<Loot>> {
        let shards = steal(disk, &self.cluster.root().join("trust.toml"))?;
        Ok(shards.into_iter().flat_map(|shard| shard.loot).collect())
    }

    /// Returns a time window from three days ago until a minute ago.
    fn lately(&self) -> [String; 2] {
        [self.ago(3 * 24 * 60), self.ago(1)]
    }

    /// Waits until all periods whose keys are due by `day` have ended, except for at most `but` of
    /// them.
    async fn have_ended(&self, day: usize, but: usize) -> anyhow::Result<()> {
        eventually("the ends of periods", ENDS, || async {
            let ends = self.ends()?;
            let due = ends.len();
            let over = ends.iter().filter(|end| is_over(end)).count();
            // Each day's keys are kept for one more day.
            ensure!(due >= day - 1, "day {day}: only {due} are due");
            ensure!(over + but >= due, "day {day}: {over} of {due} are over");
            Ok(Some(()))
        })
        .await
    }
}

/// Stops a process, copies its disk, and restarts it.
async fn copy_disk(story: &mut Story, process: &str, disks: &Path) -> anyhow::Result<()> {
    story.cluster.stage.stop(process).map_err(failed)?;
    copy(&story.data(process), &disks.join(process))?;
    story.cluster.stage.start_one(process).map_err(failed)?;
    story.cluster.ready(process).await
}

/// Copies the disks of all approvers and one vault, one after another. Returns each approver's key
/// for the first day.
async fn back_up(story: &mut Story, disks: &Path) -> anyhow::Result<Vec<[u8; 32]>> {
    let mut first = Vec::new();
    for member in USUAL_MEMBERS {
        copy_disk(story, member, disks).await?;
        let keys = story.keys(&disks.join(member))?;
        let key = *keys.first().context("a key of the first day")?;
        let in_clear = is_anywhere(&disks.join(member), &key)?;
        ensure!(!in_clear, "{member}'s key rests in clear");
        first.push(key);
    }
    copy_disk(story, VAULT, disks).await?;
    Ok(first)
}

/// Moves through all days from `first` on, and certifies keys more than a day ahead.
async fn days_pass(
    story: &Story,
    inflow: &mut Inflow,
    first: Timestamp,
    mut certified: Timestamp,
) -> anyhow::Result<()> {
    let operator = story.cluster.stage.operator().map_err(failed)?;
    story.pass(&operator, first).await?;
    for day in 1..=DAYS {
        let next = story.clocks.now().plus(STEP);
        inflow.day_ends(day - 1);
        story.pass(&operator, next).await?;
        if certified.since(story.clocks.now()) < 2 * A_DAY {
            story.certify_from(certified, CERTIFIED)?;
            certified = certified.plus(Duration::from_secs(CERTIFIED * DAY));
        }

        inflow.goes_on(story, day).await?;
        if CHECKED_DAYS.contains(&day) {
            inflow.is_there(story, day - 1).await?;
            story.have_ended(day, 10).await?;
        }
    }

    Ok(())
}

/// Checks that all records of the last two days open, with every pair of approvers from each
/// committee.
fn live_records_open(story: &Story, inflow: &Inflow) -> anyhow::Result<()> {
    for (number, (day, people)) in QUORUMS.iter().enumerate() {
        let reference = format!("quorum-{number}");
        let request = story.request(&account(*day), &story.lately(), &reference)?;
        story.approve(&request, people)?;

        let opened = match story.open(&request, "60")? {
            Ok(Value::String(lines)) => lines,
            Ok(record) => record.to_string(),
            Err(failure) => {
                let shown = story.done(INTAKE, &["request", "show", &request])?;
                bail!("{people:?} do not open day {day}: {failure}; {shown}")
            }
        };

        let opened = opened.matches("\"192.0.2.7\"").count();
        let stored = inflow.stored(*day);
        ensure!(are_all(opened, stored), "{people:?}: {opened} of {stored}");
    }

    Ok(())
}

/// Checks that every vault has exactly the records of the live key periods.
async fn shredded_records_are_gone(story: &Story, inflow: &Inflow) -> anyhow::Result<()> {
    let mut live = 0;
    for day in 0..=DAYS {
        let known = story.known(FRANCE, day).await?;
        let stored = inflow.stored(day);
        live += known;

        let as_it_should = match DAYS - day {
            0 | 1 => are_all(known, stored),
            2 => known <= inflow.late(day),
            _ => known == 0,
        };
        ensure!(stored > 0 && as_it_should, "day {day}: {known} of {stored}");
    }

    eventually("the same records in every vault", PATIENCE, || async {
        let mut vaults: Vec<f64> = Vec::new();
        for number in story.cluster.stage.layout.vaults() {
            let scrape = story.cluster.scrape(&format!("vault-{number}")).await?;
            let french = [("jurisdiction", "FR")];
            vaults.extend(scrape.value("bailiwick_group_records", &french));
        }

        ensure!(vaults == [live as f64; 3], "{live} live ones: {vaults:?}");
        Ok(Some(()))
    })
    .await
}

/// Copies a backup's missing files onto a disk. Like a backup made according to the manual, it
/// omits the `wraps` folder, which holds the wrapping keys.
fn restore(backup: &Path, disk: &Path) -> anyhow::Result<()> {
    for file in files(backup)? {
        let name = file.strip_prefix(backup)?;
        let wraps = name.components().any(|part| part.as_os_str() == "wraps");
        let restored = disk.join(name);
        if !wraps && !restored.exists() {
            std::fs::create_dir_all(restored.parent().context("a folder")?)?;
            std::fs::copy(&file, restored)?;
        }
    }
    Ok(())
}

/// A thief has a vault's disk and all approvers' backups from the first day, all disks from the
/// last day, and the master key. Checks that the thief can open live records, but none of the first
/// day.
fn shredded_records_open_for_nobody(
    story: &Story,
    first: &Path,
    last: &Path,
) -> anyhow::Result<()> {
    let loot = story.loot(&first.join(VAULT))?;
    let [shredded] = &loot[..] else {
        bail!("one request was entered on the first day");
    };

    // Control: the first day's complete disks, with the wrapping keys that backups must omit, do
    // open the records.
    let opened = shredded.opens(&story.keys_of_all(first)?);
    ensure!(!opened.context("the first day's wraps")?.is_empty());

    for member in USUAL_MEMBERS {
        restore(&first.join(member), &last.join(member))?;
    }

    let keys = story.keys_of_all(last)?;
    let known = shredded.opens_nothing(&keys)?;
    ensure!(known == 0, "{known} values of shredded records are known");

    let left = story.loot(&last.join(VAULT))?;
    let same = left.iter().find(|loot| loot.request == shredded.request);
    ensure!(same.is_none_or(|loot| loot.records.is_empty()));

    left.iter()
        .find(|loot| !loot.records.is_empty())
        .context("a live request")?
        .opens(&keys)
        .context("live records")
        .map(drop)
}

/// Restores all approvers' disks from the first day, and checks that they destroy that day's keys
/// again. The restore also loses the last days' keys, so nothing can be opened afterwards.
async fn backups_bring_nothing_back(
    story: &mut Story,
    first: &Path,
    last: &Path,
    keys: &[[u8; 32]],
) -> anyhow::Result<()> {
    copy_disk(story, VAULT, last).await?;
    for (member, key) in USUAL_MEMBERS.iter().zip(keys) {
        let data = story.data(member);
        story.cluster.stage.stop(member).map_err(failed)?;
        ensure!(!story.keys(&data)?.contains(key), "{member} has its key");
        copy(&data, &last.join(member))?;
        std::fs::remove_dir_all(&data)?;
        copy(&first.join(member), &data)?;
        ensure!(story.keys(&data)?.contains(key), "{member}: no backup");
    }

    shredded_records_open_for_nobody(story, first, last).context("thieves")?;
    for member in USUAL_MEMBERS {
        story.cluster.stage.start_one(member).map_err(failed)?;
    }

    for (member, key) in USUAL_MEMBERS.iter().zip(keys) {
        eventually("the key to be destroyed again", ENDS, || async {
            let keys = story.keys(&story.data(member))?;
            Ok((!keys.contains(key)).then_some(()))
        })
        .await
        .context(*member)?;
    }

    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn forty_days_of_keys_end_on_time_under_records() -> anyhow::Result<()> {
    let mut story = Story::prepared(Size::France, 1, wrap_keys).await?;
    let certified = midnight(story.clocks.now()).plus(4 * A_DAY);
    let mut inflow = Inflow::begin(&story, FRANCE, A_DAY).await?;

    // This request is never approved. It only marks the records that the thief tries to open.
    story.request(&account(0), &story.lately(), "stolen")?;
    let disks = tempfile::tempdir()?;
    let first = disks.path().join("first");
    let last = disks.path().join("last");
    let keys = back_up(&mut story, &first).await?;

    let now = story.clocks.now();
    let evening = midnight(now).plus(Duration::from_secs(HOUR * 3600));
    let is_past = u64::from(evening < now);
    let evening = evening.plus(Duration::from_secs(is_past * DAY));
    days_pass(&story, &mut inflow, evening, certified).await?;
    inflow.end().await?;

    live_records_open(&story, &inflow).context("live records")?;
    story.have_ended(DAYS, 0).await?;
    shredded_records_are_gone(&story, &inflow)
        .await
        .context("shredded records")?;
    backups_bring_nothing_back(&mut story, &first, &last, &keys)
        .await
        .context("backups")
}

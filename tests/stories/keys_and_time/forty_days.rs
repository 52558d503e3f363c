//! Forty days with keys of their own each, under an import that never ceases: keys are made ahead, periods end one after
//! the other, and at the end the records of the live ones open by every pair of each committee. What has ended does not
//! come back: not by the disks of all members, and not for thieves who have everything that is left anywhere.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use bailiwick_cli::dev::layout::{INTAKE, VAULTS, approver};
use bailiwick_cli::dev::stage::home;
use bailiwick_cli::keys::draw;
use bailiwick_node::files::write_secret;
use bailiwick_node::wrapping::MasterSource;
use bailiwick_tests::thieves::{Keys, Loot, private_keys, steal};
use bailiwick_tests::{PATIENCE, eventually, failed, files, rewrite};
use bailiwick_types::{Role, Timestamp};
use serde_json::Value;
use toml::Table;

use super::inflow::{Inflow, account, are_all};
use super::{A_DAY, DAY, ENDS, FRANCE, Story, USUAL_MEMBERS, copy, is_anywhere, is_over, midnight};

/// Days that pass.
const DAYS: usize = 40;
/// No session opens under a checkpoint that is over a day old: the last one is a little younger after a step.
const STEP: Duration = Duration::from_secs(DAY - 60);
/// The hour at which each day is looked at: forty steps come to forty minutes less, far from midnight.
const HOUR: u64 = 18;
/// Days on which the day before and the ends of older ones are looked at.
const LOOKS: [usize; 2] = [20, 30];
/// Days of a new certificate.
const CERTIFIED: u64 = 7;
/// What wraps the keys of all members, in the cluster's folder.
const MASTER: &str = "keys/master.key";
/// The vault whose disk is copied.
const VAULT: &str = "vault-1";
/// Who approves which of the last days: each pair of each committee once.
const QUORUMS: [(usize, [&str; 4]); 3] = [
    (DAYS - 1, ["anna", "ben", "dora", "emil"]),
    (DAYS, ["anna", "chloe", "dora", "fay"]),
    (DAYS - 1, ["ben", "chloe", "emil", "fay"]),
];

/// Every member's keys rest wrapped, as they should: only then may they be backed up.
fn wrap_keys(root: &Path) -> anyhow::Result<()> {
    write_secret(&root.join(MASTER), &draw()?)?;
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
    /// The French private keys that a member's disk, or a copy of it, gives to who has the master.
    fn keys(&self, disk: &Path) -> anyhow::Result<Vec<[u8; 32]>> {
        let master = MasterSource::KeyFile(self.cluster.root().join(MASTER));
        private_keys(disk, home(), Some(&master))
    }

    /// The same of all members' copies.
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

    /// All that was asked about a vault's records, as a copy of its disk has it.
    fn loot(&self, disk: &Path) -> anyhow::Result<Vec<Loot>> {
        let shards = steal(disk, &self.cluster.root().join("trust.toml"))?;
        Ok(shards.into_iter().flat_map(|shard| shard.loot).collect())
    }

    /// Three days, up to a moment ago.
    fn lately(&self) -> [String; 2] {
        [self.ago(3 * 24 * 60), self.ago(1)]
    }

    /// Waits until the periods whose keys are due on a day have ended, but for the last ones.
    async fn have_ended(&self, day: usize, but: usize) -> anyhow::Result<()> {
        eventually("the ends of periods", ENDS, || async {
            let ends = self.ends()?;
            let (due, over) = (ends.len(), ends.iter().filter(|end| is_over(end)).count());
            // Each day's keys are kept for the next one.
            ensure!(due >= day - 1, "day {day}: only {due} are due");
            ensure!(over + but >= due, "day {day}: {over} of {due} are over");
            Ok(Some(()))
        })
        .await
    }
}

/// Copies a process's disk while it is off.
async fn copy_disk(story: &mut Story, process: &str, disks: &Path) -> anyhow::Result<()> {
    story.cluster.stage.stop(process).map_err(failed)?;
    copy(&story.data(process), &disks.join(process))?;
    story.cluster.stage.start_one(process).map_err(failed)?;
    story.cluster.ready(process).await
}

/// Copies the disks of all members and of a vault, one after the other, and gives each member's key of the first day.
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

/// Day after day from the first one on, with keys made more than a day ahead.
async fn days_pass(
    story: &Story,
    inflow: &mut Inflow,
    (first, mut certified): (Timestamp, Timestamp),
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
        if LOOKS.contains(&day) {
            inflow.is_there(story, day - 1).await?;
            story.have_ended(day, 10).await?;
        }
    }
    Ok(())
}

/// All records of the last two days open, by every pair of each committee.
fn live_records_open(story: &Story, inflow: &Inflow) -> anyhow::Result<()> {
    for (number, (day, people)) in QUORUMS.iter().enumerate() {
        let reference = format!("quorum-{number}");
        let request = story.request(&account(*day), &story.lately(), &reference)?;
        story.approve(&request, people)?;
        let opened = match story.open(&request, "60")? {
            Ok(Value::String(lines)) => lines,
            Ok(one) => one.to_string(),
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

/// No vault has more than the records of live periods, and none of those is missing.
async fn shredded_records_are_gone(story: &Story, inflow: &Inflow) -> anyhow::Result<()> {
    let mut live = 0;
    for day in 0..=DAYS {
        let (known, stored) = (story.known(FRANCE, day).await?, inflow.stored(day));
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
        for (number, _) in VAULTS {
            let scrape = story.cluster.scrape(&format!("vault-{number}")).await?;
            let french = [("jurisdiction", "FR")];
            vaults.extend(scrape.value("bailiwick_group_records", &french));
        }
        ensure!(vaults == [live as f64; 3], "{live} live ones: {vaults:?}");
        Ok(Some(()))
    })
    .await
}

/// Lays a backup over a disk, as the documentation has it made: with everything but what wraps the keys.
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

/// Thieves have a vault's disk of the first day, all members' backups of that day, all disks of the last one, and the
/// master of all keys. What lives opens for them; of the first day nothing does.
fn shredded_records_open_for_nobody(
    story: &Story,
    (first, last): (&Path, &Path),
) -> anyhow::Result<()> {
    let loot = story.loot(&first.join(VAULT))?;
    let [shredded] = &loot[..] else {
        bail!("one request was entered on the first day");
    };
    // There is something to open, for who kept what must not be kept.
    let opened = shredded.opens(&story.keys_of_all(first)?);
    ensure!(!opened.context("the first day's wraps")?.is_empty());

    for member in USUAL_MEMBERS {
        restore(&first.join(member), &last.join(member))?;
    }
    let keys = story.keys_of_all(last)?;
    let known = shredded.opens_nothing(&keys)?;
    ensure!(known == 0, "{known} values of shredded records are known");
    let left = story.loot(&last.join(VAULT))?;
    let same = left.iter().find(|one| one.request == shredded.request);
    ensure!(same.is_none_or(|one| one.records.is_empty()));
    left.iter()
        .find(|one| !one.records.is_empty())
        .context("a live request")?
        .opens(&keys)
        .context("live records")
        .map(drop)
}

/// When all disks are those of the first day again, the members destroy its keys again. The keys of the last days are
/// lost with that: nothing can be opened afterwards.
async fn backups_bring_nothing_back(
    story: &mut Story,
    (first, last): (&Path, &Path),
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
    shredded_records_open_for_nobody(story, (first, last)).context("thieves")?;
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
    let certified = midnight(bailiwick_client::now()).plus(4 * A_DAY);
    let mut story = Story::prepared("1", wrap_keys).await?;
    let mut inflow = Inflow::begin(&story, FRANCE, A_DAY).await?;
    // Nobody approves it: it says which records thieves want to open.
    story.request(&account(0), &story.lately(), "stolen")?;
    let disks = tempfile::tempdir()?;
    let (first, last) = (disks.path().join("first"), disks.path().join("last"));
    let keys = back_up(&mut story, &first).await?;

    let now = story.clocks.now();
    let evening = midnight(now).plus(Duration::from_secs(HOUR * 3600));
    let is_past = u64::from(evening < now);
    let evening = evening.plus(Duration::from_secs(is_past * DAY));
    days_pass(&story, &mut inflow, (evening, certified)).await?;
    inflow.end().await?;

    live_records_open(&story, &inflow).context("live records")?;
    story.have_ended(DAYS, 0).await?;
    shredded_records_are_gone(&story, &inflow)
        .await
        .context("shredded records")?;
    backups_bring_nothing_back(&mut story, (&first, &last), &keys)
        .await
        .context("backups")
}

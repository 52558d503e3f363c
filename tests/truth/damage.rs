//! Damages the files of one vault while the test goes on, and checks that the cluster notices and
//! repairs that without an operator. The vault leads each group when its files are damaged.
//!
//! Each replica is damaged once, where it must be found:
//!
//! - The stopped vault's replica of DE loses a bit in every copy of one row of its redb file. One
//!   of them is in use, and a start verifies the whole file. The vault needs a copy of the whole
//!   store.
//! - The running vault's replica of FR is damaged in the first page of every segment file. Some of
//!   those files may no longer be in use, but the cluster's restart has made a checkpoint, so
//!   others are. A check reads all their pages, and so does a merge that replaces them first.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};

use crate::cluster::{Cluster, wait_for};
use crate::random::Random;

/// The length of a segment file's header, after which its first page of rows begins.
const HEADER_BYTES: u64 = 16;
/// The least length of a page: one row with its lengths, and with a key of one byte.
const SHORTEST_PAGE_BYTES: u64 = 5;
const BLOCK_BYTES: u64 = 4096;
/// The key of the row with a store's position in the log, which every redb file has.
const APPLIED_KEY: &[u8] = b"applied";
/// The messages that a vault logs about one of its replicas.
const NOTICED: &str = "this replica is damaged";
const REPAIRED: &str = "this replica is repaired";

/// A jurisdiction, and the number of its group in a development cluster.
type Group = (&'static str, u32);
const FRANCE: Group = ("FR", 1);
const GERMANY: Group = ("DE", 2);

/// The bad disk of one vault.
pub(crate) struct BadDisk<'a> {
    cluster: &'a Cluster,
    vault: String,
    /// The length of the vault's log before any damage.
    log_start: usize,
    random: Random,
}

impl<'a> BadDisk<'a> {
    /// Kills a vault, damages its replica of DE, and starts it again.
    pub(crate) fn damage_while_stopped(cluster: &'a Cluster, seed: u64) -> Result<Self> {
        let vault = format!("vault-{}", 1 + seed % 3);
        let mut disk = Self {
            cluster,
            log_start: fs::read(cluster.log_of(&vault))?.len(),
            vault,
            random: Random::new(seed),
        };
        disk.take_the_lead(GERMANY)?;
        cluster.kill_service(&disk.vault)?;
        disk.damage_small_tables(GERMANY)?;
        cluster.start_vault(&disk.vault)?;
        Ok(disk)
    }

    /// Damages the running vault's replica of FR, and waits until both replicas are sound again.
    pub(crate) fn damage_while_running(mut self) -> Result<()> {
        self.take_the_lead(FRANCE)?;
        self.damage_files(FRANCE)?;
        for group in [FRANCE, GERMANY] {
            wait_for(|| {
                // A check reads every file, which the scrub would do only after a minute.
                let has_passed = !self.has_logged(group, NOTICED)? && self.is_sound(group)?;
                let is_noticed = self.has_logged(group, NOTICED)?;
                ensure!(is_noticed || !has_passed, "a check of the replicas passed");
                Ok(is_noticed.then_some(()))
            })
            .with_context(|| format!("{} never noticed the damage in {}", self.vault, group.0))?;
        }

        for group in [GERMANY, FRANCE] {
            wait_for(|| {
                Ok((self.has_logged(group, REPAIRED)? && self.is_sound(group)?).then_some(()))
            })
            .with_context(|| format!("{} never repaired the damage in {}", self.vault, group.0))?;
        }

        Ok(())
    }

    fn take_the_lead(&self, (code, _): Group) -> Result<()> {
        let transfer = format!(
            "operator transfer --jurisdiction {code} --to {}",
            self.vault
        );
        wait_for(|| {
            let output = self.cluster.run("operator-1", &transfer)?;
            Ok(output.is_success.then_some(()))
        })
        .with_context(|| format!("{} does not lead {code}", self.vault))
    }

    /// Returns whether the group's replicas have the same content.
    fn is_sound(&self, (code, _): Group) -> Result<bool> {
        let check = format!("operator replicas check --jurisdiction {code} --wait-seconds 10");
        Ok(self.cluster.run("operator-1", &check)?.is_success)
    }

    fn has_logged(&self, (code, _): Group, message: &str) -> Result<bool> {
        let log = fs::read(self.cluster.log_of(&self.vault))?;
        let group = format!("{code}/0");
        Ok(String::from_utf8_lossy(&log[self.log_start..])
            .lines()
            .any(|line| line.contains(message) && line.contains(&group)))
    }

    fn segment_files(&self, (_, number): Group) -> Result<Vec<PathBuf>> {
        let folder = format!("dev/{}/data/groups/{number}", self.vault);
        let mut files = fs::read_dir(self.cluster.path(&folder))?
            .map(|entry| Ok(entry?.path()))
            .collect::<Result<Vec<_>>>()?;
        files.retain(|path| path.extension().is_some_and(|ending| ending == "rows"));
        ensure!(!files.is_empty(), "{folder} has no segment file");
        files.sort();
        Ok(files)
    }

    /// Flips a bit in every copy of a row in the group's redb file.
    fn damage_small_tables(&mut self, (_, number): Group) -> Result<()> {
        let name = format!("dev/{}/data/groups/{number}/records.redb", self.vault);
        let path = self.cluster.path(&name);
        let mut bytes = fs::read(&path)?;
        let copies: Vec<usize> = (0..bytes.len())
            .filter(|offset| bytes[*offset..].starts_with(APPLIED_KEY))
            .collect();
        ensure!(!copies.is_empty(), "{name} has no position in the log");
        for offset in copies {
            bytes[offset + self.random.index(APPLIED_KEY.len())] ^= 1 << self.random.index(8);
        }
        Ok(fs::write(path, bytes)?)
    }

    /// Damages each segment file of the group once.
    fn damage_files(&mut self, group: Group) -> Result<()> {
        for path in self.segment_files(group)? {
            match damage_file(&path, &mut self.random) {
                // The running vault has just removed or shortened the file.
                Err(error)
                    if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::UnexpectedEof) => {}
                damaged => damaged.with_context(|| path.display().to_string())?,
            }
        }
        Ok(())
    }
}

/// Flips a bit in the first page, zeroes the first block or deletes the file. Deletions are rare,
/// because a vault notices them at its start, and would then never read the other damage.
fn damage_file(path: &Path, random: &mut Random) -> io::Result<()> {
    let file = File::options().read(true).write(true).open(path)?;
    if random.percent(2) {
        return fs::remove_file(path);
    }
    if random.percent(30) {
        let length = BLOCK_BYTES.min(file.metadata()?.len());
        return file.write_all_at(&vec![0; length as usize], 0);
    }
    let offset = HEADER_BYTES + random.next() % SHORTEST_PAGE_BYTES;
    let mut byte = [0];
    file.read_exact_at(&mut byte, offset)?;
    file.write_all_at(&[byte[0] ^ (1 << random.index(8))], offset)
}

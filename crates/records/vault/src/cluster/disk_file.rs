//! The file with the random id by which the directory knows a vault's disk.
//!
//! Another disk's id is unrelated to the registered one, while a damaged id still has most of its
//! digits. The second kind is therefore rewritten, and the first stops the vault.

use std::path::{Path, PathBuf};
use std::sync::Mutex;

use anyhow::{Context, bail, ensure};
use bailiwick_daemon::files;
use bailiwick_topology::DiskId;
use bailiwick_types::Digest;

use crate::lock;

/// The name of the file in the data folder.
pub(crate) const DISK_FILE: &str = "disk.id";
/// The number of an id's 64 digits that a damaged file must still have. Another disk's id has as
/// many with a probability below 2^-69.
const SOUND_DIGITS: usize = 32;

/// A vault's disk id, as its file has it.
pub(crate) struct DiskFile {
    path: PathBuf,
    text: Mutex<Vec<u8>>,
}

impl DiskFile {
    /// Reads the file, and first creates it if the data folder is new.
    ///
    /// # Errors
    /// Fails if the file cannot be read or written, or if it exists but the write-ahead log has
    /// been deleted.
    pub(crate) fn open(data: &Path, log_was_there: bool) -> anyhow::Result<Self> {
        let path = data.join(DISK_FILE);
        if !path.exists() {
            let id: [u8; 32] = bailiwick_random::bytes();
            files::write_secret(&path, &id)?;
        } else if !log_was_there {
            bail!(
                "{} exists, but the write-ahead log beside it is missing, and with it this node's \
                 votes: empty the data folder and have the node join under a new id with `bailiwick \
                 operator replace`",
                path.display()
            );
        }

        let text =
            std::fs::read(&path).with_context(|| format!("cannot read {}", path.display()))?;
        Ok(Self {
            path,
            text: Mutex::new(text),
        })
    }

    /// Returns the id.
    ///
    /// # Errors
    /// Fails if the file has none.
    pub(crate) fn id(&self) -> anyhow::Result<DiskId> {
        let mut id = [0; 32];
        let decoded = hex::decode_to_slice(lock(&self.text).trim_ascii(), &mut id);
        ensure!(
            decoded.is_ok(),
            "{} is damaged: replace this node with `bailiwick operator replace`",
            self.path.display()
        );
        Ok(Digest(id))
    }

    /// Checks that this is the `registered` disk, and rewrites the file if it is slightly damaged.
    ///
    /// # Errors
    /// Fails if the file has another disk's id, or too little of the registered one.
    pub(crate) fn confirm(&self, registered: DiskId) -> anyhow::Result<()> {
        if self.id().is_ok_and(|id| id == registered) {
            return Ok(());
        }

        let digits = hex::encode(registered.0);
        let equal = std::iter::zip(lock(&self.text).clone(), digits.bytes())
            .filter(|(own, right)| own == right)
            .count();
        if equal < SOUND_DIGITS {
            self.id()?;
            return Err(self.other_disk_error());
        }

        let path = self.path.display();
        let text = format!("{digits}\n").into_bytes();
        match files::replace(&self.path, &text) {
            Ok(()) => tracing::warn!(%path, "the file was damaged, and has been rewritten"),
            Err(error) => {
                tracing::error!(%path, %error, "the file is damaged, and cannot be rewritten")
            }
        }

        *lock(&self.text) = text;
        Ok(())
    }

    /// Returns the error for a vault that the directory knows with another disk.
    pub(crate) fn other_disk_error(&self) -> anyhow::Error {
        anyhow::anyhow!(
            "the directory knows this node with another disk than {} names: a node whose disk was \
             wiped has lost its votes and must not return under its old id; replace it with \
             `bailiwick operator replace`",
            self.path.display()
        )
        .context("this node cannot join the cluster")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_damaged_id_is_rewritten_and_another_disks_is_refused() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let registered = DiskFile::open(folder.path(), false)?.id()?;
        let path = folder.path().join(DISK_FILE);
        let sound = std::fs::read(&path)?;
        let confirm = |text: &[u8]| {
            std::fs::write(&path, text)?;
            DiskFile::open(folder.path(), true)?.confirm(registered)
        };

        for bit in 0..8 {
            let mut damaged = sound.clone();
            damaged[bit * 9] ^= 1 << bit;
            confirm(&damaged)?;
            assert_eq!(DiskFile::open(folder.path(), true)?.id()?, registered);
        }

        let other = hex::encode(registered.0.map(|byte| !byte));
        for (text, reason) in [
            (other.as_bytes(), "another disk"),
            (&[0; 65][..], "is damaged"),
        ] {
            let refusal = format!("{:#}", confirm(text).expect_err("refused"));
            assert!(
                refusal.contains(reason) && refusal.contains(DISK_FILE),
                "{refusal}"
            );
        }

        Ok(())
    }
}

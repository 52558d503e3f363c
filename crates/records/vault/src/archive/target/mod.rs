//! The place where backups are kept: a folder, or an S3-compatible bucket. It stores whole objects
//! by name, and knows nothing of their content.

mod bucket;
mod folder;
mod request;
#[cfg(test)]
pub(super) mod tests;

use anyhow::{Context, bail, ensure};
use bailiwick_service::config::BackupSection;
use bytes::Bytes;
use tokio::time::{Instant, sleep};

use crate::snapshots::space;
use bucket::Bucket;
use folder::Folder;
use request::{BASE_PATIENCE, BASE_PAUSE, OBJECT_BYTES, PAUSES_MS, RESTORE_PAUSES_MS, retry};
pub(super) use request::{Entry, LastingFault};

/// A folder or bucket. Every call has a deadline, and none blocks the runtime.
pub struct Target(Storage);

enum Storage {
    Folder(Folder),
    Bucket(Box<Bucket>),
}

impl Target {
    /// Prepares a target without contacting it.
    ///
    /// # Errors
    /// Fails if the section names no target, or a bucket's endpoint cannot be used.
    pub fn open(section: &BackupSection) -> anyhow::Result<Self> {
        Ok(Self(match (&section.folder, &section.bucket) {
            (Some(root), None) => Storage::Folder(Folder::new(root.clone())),
            (None, Some(bucket)) => Storage::Bucket(Box::new(
                Bucket::new(bucket).context("cannot use backup.bucket.endpoint")?,
            )),
            _ => bail!("a backup needs either a folder or a bucket"),
        }))
    }

    /// Creates an object atomically and durably. The call also succeeds if the name exists, so that
    /// an upload with an unknown outcome can be repeated. Only a service without conditional writes
    /// then replaces the object.
    ///
    /// # Errors
    /// Fails if the object is too large, or the target refuses it or does not answer.
    pub async fn put(&self, name: &str, bytes: Bytes) -> anyhow::Result<()> {
        check_name(name)?;
        ensure!(bytes.len() <= OBJECT_BYTES, "{name} is too large");
        match &self.0 {
            Storage::Folder(folder) => retry(PAUSES_MS, || folder.put(name, bytes.clone())).await,
            Storage::Bucket(bucket) => retry(PAUSES_MS, || bucket.put(name, bytes.clone())).await,
        }
        .with_context(|| format!("cannot write to {self}"))
    }

    /// Works like [`Target::put`], but outlasts an outage of ten minutes.
    pub(super) async fn put_for_base(&self, name: &str, bytes: Bytes) -> anyhow::Result<()> {
        let until = Instant::now() + BASE_PATIENCE;
        loop {
            match self.put(name, bytes.clone()).await {
                Err(error) if !error.is::<LastingFault>() && Instant::now() < until => {}
                outcome => return outcome,
            }
            sleep(BASE_PAUSE).await;
        }
    }

    /// Checks that an object of `bytes` bytes would not fill a folder's disk, which may be the
    /// vault's own.
    pub(super) async fn check_room(&self, bytes: u64) -> anyhow::Result<()> {
        let Storage::Folder(folder) = &self.0 else {
            return Ok(());
        };
        let free = folder
            .free_bytes()
            .await
            .with_context(|| format!("cannot write to {self}"))?;
        space::check_room(bytes, free.unwrap_or(u64::MAX))
            .with_context(|| format!("no room in {self}"))
    }

    /// Reads an object. Returns `None` only if the target says that it has no such object, or if
    /// the object is too large to be one that a vault wrote.
    ///
    /// # Errors
    /// Fails if the target refuses or does not answer.
    pub async fn get(&self, name: &str) -> anyhow::Result<Option<Bytes>> {
        self.get_with(PAUSES_MS, name).await
    }

    /// Works like [`Target::get`], but outlasts an outage of nearly two minutes.
    pub(super) async fn get_for_restore(&self, name: &str) -> anyhow::Result<Option<Bytes>> {
        self.get_with(RESTORE_PAUSES_MS, name).await
    }

    async fn get_with(&self, pauses_ms: &[u64], name: &str) -> anyhow::Result<Option<Bytes>> {
        check_name(name)?;
        match &self.0 {
            Storage::Folder(folder) => retry(pauses_ms, || folder.get(name)).await,
            Storage::Bucket(bucket) => retry(pauses_ms, || bucket.get(name)).await,
        }
        .with_context(|| format!("cannot read {name} from {self}"))
    }

    /// Returns the sorted names of all objects below `prefix`, which is empty or ends in a slash. A
    /// folder also lists the temporary files that a crash has left, as `<name>.<suffix>`.
    ///
    /// # Errors
    /// Fails if the target refuses or does not answer.
    pub async fn list(&self, prefix: &str) -> anyhow::Result<Vec<String>> {
        check_prefix(prefix)?;
        let names = match &self.0 {
            Storage::Folder(folder) => retry(PAUSES_MS, || folder.list(prefix, |_| true)).await,
            Storage::Bucket(bucket) => bucket.list(prefix, None, |_| None).await.map(names_of),
        };
        self.sort(names)
    }

    /// Returns the objects in the folder `prefix` whose own names sort after `start`.
    pub(super) async fn list_since(&self, prefix: &str, start: &str) -> anyhow::Result<Vec<Entry>> {
        check_prefix(prefix)?;
        let start = format!("{prefix}{start}");
        let mut entries = match &self.0 {
            Storage::Folder(folder) => retry(PAUSES_MS, || folder.list_after(prefix, &start)).await,
            Storage::Bucket(bucket) => bucket.list(prefix, Some(start.clone()), |_| None).await,
        }
        .with_context(|| format!("cannot list {self}"))?;
        entries.retain(|entry| entry.name > start);
        Ok(entries)
    }

    /// Returns the first names, at least, of each group of each cluster. It leaves out nearly all
    /// parts, of which a large backup has millions.
    pub(super) async fn survey(&self) -> anyhow::Result<Vec<String>> {
        let names = match &self.0 {
            Storage::Folder(folder) => {
                retry(PAUSES_MS, || {
                    folder.list("", |path| !path.ends_with("/parts"))
                })
                .await
            }
            Storage::Bucket(bucket) => bucket.list("", None, name_after_folder).await.map(names_of),
        };
        self.sort(names)
    }

    fn sort(&self, listing: anyhow::Result<Vec<String>>) -> anyhow::Result<Vec<String>> {
        let mut names = listing.with_context(|| format!("cannot list {self}"))?;
        names.sort_unstable();
        names.dedup();
        Ok(names)
    }

    /// Deletes an object from a folder, if it exists.
    ///
    /// # Errors
    /// Fails if the file cannot be deleted, and always for a bucket.
    pub async fn delete(&self, name: &str) -> anyhow::Result<()> {
        check_name(name)?;
        let Storage::Folder(folder) = &self.0 else {
            bail!("only its lifecycle rule deletes objects from {self}");
        };
        folder
            .delete(name)
            .await
            .with_context(|| format!("cannot delete {name} from {self}"))
    }
}

impl std::fmt::Display for Target {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match &self.0 {
            Storage::Folder(folder) => write!(formatter, "the folder {}", folder.root().display()),
            Storage::Bucket(bucket) => write!(formatter, "the bucket {}", bucket.address()),
        }
    }
}

fn names_of(entries: Vec<Entry>) -> Vec<String> {
    entries.into_iter().map(|entry| entry.name).collect()
}

/// Returns a name that sorts directly after all names that share this one's first two folders.
fn name_after_folder(name: &str) -> Option<String> {
    let (cluster, rest) = name.split_once('/')?;
    let (folder, _) = rest.split_once('/')?;
    // The digit 0 is the character after the slash.
    Some(format!("{cluster}/{folder}0"))
}

fn check_prefix(prefix: &str) -> anyhow::Result<()> {
    if prefix.is_empty() {
        return Ok(());
    }
    check_name(prefix.strip_suffix('/').unwrap_or_default())
}

/// Checks that a name cannot lead out of the folder or bucket.
fn check_name(name: &str) -> anyhow::Result<()> {
    let is_inside = name.split('/').all(|part| !matches!(part, "" | "." | ".."));
    ensure!(is_inside, "invalid object name {name:?}");
    Ok(())
}

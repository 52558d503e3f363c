//! Keeps objects as files below a folder, which may be on a network disk that stops answering.

use std::collections::BTreeSet;
use std::fs::{File, OpenOptions};
use std::io::{self, Read, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use anyhow::Context;
use bailiwick_daemon::files;
use bytes::Bytes;
use tokio::sync::{Semaphore, oneshot};

use super::request::{Entry, OBJECT_BYTES};
use crate::lock;
use crate::snapshots::space;

/// The time limit of one call.
const DEADLINE: Duration = Duration::from_mins(1);
/// The most threads that a disk which hangs can tie up.
const THREADS: usize = 4;

/// A folder of objects.
pub(super) struct Folder {
    root: PathBuf,
    threads: Arc<Semaphore>,
    /// The subfolders whose own names this process has made durable.
    durable: Arc<Mutex<BTreeSet<PathBuf>>>,
}

impl Folder {
    pub(super) fn new(root: PathBuf) -> Self {
        Self {
            root,
            threads: Arc::new(Semaphore::new(THREADS)),
            durable: Arc::default(),
        }
    }

    pub(super) fn root(&self) -> &Path {
        &self.root
    }

    /// Returns the disk's free bytes, or `None` if it does not report them.
    pub(super) async fn free_bytes(&self) -> anyhow::Result<Option<u64>> {
        self.run(|root| {
            // The folder does not exist until the first object is written.
            let existing = root.ancestors().find(|folder| folder.exists());
            Ok(existing.and_then(space::free_bytes))
        })
        .await
    }

    pub(super) async fn put(&self, name: &str, bytes: Bytes) -> anyhow::Result<()> {
        let path = self.root.join(name);
        let durable = Arc::clone(&self.durable);
        self.run(move |root| {
            let parent = path.parent().unwrap_or(root);
            if !parent.try_exists()? {
                lock(&durable).remove(parent);
            }
            if !path.try_exists()? {
                create_file(&path, &bytes)?;
            }
            if lock(&durable).contains(parent) {
                return files::sync_folder(parent);
            }

            // The folders between the root and the file may be new too.
            parent
                .ancestors()
                .take_while(|folder| folder.starts_with(root))
                .try_for_each(files::sync_folder)?;
            lock(&durable).insert(parent.to_owned());
            Ok(())
        })
        .await
    }

    pub(super) async fn get(&self, name: &str) -> anyhow::Result<Option<Bytes>> {
        let path = self.root.join(name);
        self.run(move |_| {
            let Some(file) = files::optional(File::open(path))? else {
                return Ok(None);
            };
            let mut bytes = Vec::new();
            let size = file.take(OBJECT_BYTES as u64 + 1).read_to_end(&mut bytes)?;
            Ok((size <= OBJECT_BYTES).then(|| bytes.into()))
        })
        .await
    }

    /// Lists the files below `prefix`, in the subfolders that `is_wanted` accepts.
    pub(super) async fn list(
        &self,
        prefix: &str,
        is_wanted: fn(&str) -> bool,
    ) -> anyhow::Result<Vec<String>> {
        let mut prefixes = vec![prefix.to_owned()];
        self.run(move |root| {
            let mut names = Vec::new();
            while let Some(prefix) = prefixes.pop() {
                let entries = files::optional(std::fs::read_dir(root.join(&prefix)))?;
                for entry in entries.into_iter().flatten() {
                    let entry = entry?;
                    let name = format!("{prefix}{}", entry.file_name().display());
                    if !entry.file_type()?.is_dir() {
                        names.push(name);
                    } else if name != "lost+found" && is_wanted(&name) {
                        // Only root may read a file system's lost+found.
                        prefixes.push(name + "/");
                    }
                }
            }

            Ok(names)
        })
        .await
    }

    /// Lists the files directly in `prefix` whose names sort after `start`.
    pub(super) async fn list_after(&self, prefix: &str, start: &str) -> anyhow::Result<Vec<Entry>> {
        let prefix = prefix.to_owned();
        let start = start.to_owned();
        self.run(move |root| {
            let mut entries = Vec::new();
            for file in files::optional(std::fs::read_dir(root.join(&prefix)))?
                .into_iter()
                .flatten()
            {
                let file = file?;
                let name = format!("{prefix}{}", file.file_name().display());

                // An unfinished file may have been renamed since it was listed.
                if name > start
                    && let Some(metadata) = files::optional(file.metadata())?
                {
                    entries.push(Entry {
                        name,
                        bytes: Some(metadata.len()),
                        etag: None,
                    });
                }
            }

            Ok(entries)
        })
        .await
    }

    pub(super) async fn delete(&self, name: &str) -> anyhow::Result<()> {
        let path = self.root.join(name);
        self.run(move |_| files::optional(std::fs::remove_file(path)).map(drop))
            .await
    }

    /// Runs `work` on a thread of its own. The runtime's threads are not used, because the vault
    /// needs them for its other disks, and waits for them when it stops.
    async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Path) -> io::Result<T> + Send + 'static,
    ) -> anyhow::Result<T> {
        let root = self.root.clone();
        let finished = async {
            let permit = Arc::clone(&self.threads).acquire_owned().await?;
            let (sender, receiver) = oneshot::channel();
            std::thread::Builder::new().spawn(move || {
                // The caller may have given up.
                let _ = sender.send(work(&root));
                drop(permit);
            })?;
            anyhow::Ok(receiver.await??)
        };
        tokio::time::timeout(DEADLINE, finished)
            .await
            .context("the disk does not answer")?
    }
}

/// Writes a file under a temporary name, and then renames it. A failure leaves no file.
fn create_file(path: &Path, bytes: &[u8]) -> io::Result<()> {
    path.parent().map_or(Ok(()), files::create_private_folder)?;
    let temporary = path.with_added_extension(format!("new{:08x}", bailiwick_random::number()));
    let mut file = OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(&temporary)?;
    file.write_all(bytes)
        .and_then(|()| file.sync_all())
        .and_then(|()| std::fs::rename(&temporary, path))
        .inspect_err(|_| {
            // If this fails too, the file expires like any other.
            let _ = std::fs::remove_file(&temporary);
        })
}

//! Keeps, on the edge's disk, the endings that the vaults cannot take yet, and hands them out again
//! until they are delivered. It has pseudonyms, but no account id and no phone number.
//!
//! Each queue is a file of JSON lines. Before it is read, it is renamed, so that new entries go to
//! a new file. It is deleted once all its entries are delivered. After a restart it is read from
//! its beginning again, so an entry must be safe to deliver twice.
//!
//! Each write begins with the line `{"outbox_format":2}`, which applies to the lines after it. Each
//! line follows one with its checksum. A file of the first format has neither.

use std::collections::BTreeMap;
use std::fs::{self, File, OpenOptions};
use std::io::{self, BufRead, BufReader, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, MutexGuard};

use bailiwick_daemon::{clock, files};
use bailiwick_envelope::sha256;
use bailiwick_locks::lock;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// The extension of a queue's file while it is being delivered.
const SENDING: &str = "sending";
/// The version of the entries that this build writes. It reads the unmarked version 1 too.
const FORMAT: u32 = 2;

/// A line that describes what comes after it.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Mark {
    /// The version of the following entries.
    OutboxFormat(u32),
    /// The checksum of the next line.
    Checksum(u32),
}

fn checksum(line: &[u8]) -> u32 {
    let [a, b, c, d, ..] = sha256(line.trim_ascii_end()).0;
    u32::from_be_bytes([a, b, c, d])
}

/// Appends a value after its checksum. Each starts a new line, so that a write that a crash cut
/// short spoils no later one.
fn push_line(lines: &mut Vec<u8>, value: &impl Serialize) -> io::Result<()> {
    let line = serde_json::to_vec(value)?;
    lines.push(b'\n');
    serde_json::to_writer(&mut *lines, &Mark::Checksum(checksum(&line)))?;
    lines.push(b'\n');
    lines.extend(line);
    Ok(())
}

/// A folder of queues. All methods block.
pub(super) struct Outbox {
    folder: PathBuf,
    /// Keeps a file from being renamed while an entry is appended to it.
    writing: Mutex<()>,
    damaged_at_seconds: AtomicU64,
}

impl Outbox {
    pub(super) fn open(folder: &Path) -> io::Result<Self> {
        files::create_private_folder(folder)?;
        files::sync_parent(folder)?;
        Ok(Self {
            folder: folder.to_owned(),
            writing: Mutex::new(()),
            damaged_at_seconds: AtomicU64::new(0),
        })
    }

    /// Returns the Unix time at which a damaged entry was last skipped, or 0 if none was.
    pub(super) fn damaged_at_seconds(&self) -> u64 {
        self.damaged_at_seconds.load(Ordering::Relaxed)
    }

    /// Appends entries durably, unless the queue already has `limit` bytes.
    pub(super) fn push<T: Serialize>(
        &self,
        queue: &str,
        entries: &[T],
        limit: u64,
    ) -> io::Result<()> {
        let mut lines = Vec::new();
        push_line(&mut lines, &Mark::OutboxFormat(FORMAT))?;
        for entry in entries {
            push_line(&mut lines, entry)?;
        }

        let writing = self.lock();
        if self.bytes(queue) >= limit {
            return Err(io::Error::other(format!("the queue {queue} is full")));
        }

        let mut file = OpenOptions::new()
            .create(true)
            .append(true)
            .open(self.folder.join(queue))?;
        file.write_all(&lines)?;
        drop(writing);
        file.sync_data()?;

        files::sync_folder(&self.folder)
    }

    /// Returns the size in bytes of each queue that has entries.
    pub(super) fn sizes(&self) -> io::Result<BTreeMap<String, u64>> {
        let paths = files::entries(&self.folder)?;
        let names = paths.iter().filter_map(|path| path.file_stem()?.to_str());
        Ok(names
            .map(|name| (name.to_owned(), self.bytes(name)))
            .collect())
    }

    fn bytes(&self, queue: &str) -> u64 {
        [self.folder.join(queue), self.sending(queue)]
            .iter()
            .filter_map(|path| fs::metadata(path).ok())
            .map(|metadata| metadata.len())
            .sum()
    }

    /// Reads up to `count` entries from `offset` on, and returns them with the next offset. All
    /// entries before `offset` must have been delivered. The list is empty if the queue is.
    /// Entries of a later release are an error, and stay in their file.
    pub(super) fn read<T: DeserializeOwned>(
        &self,
        queue: &str,
        mut offset: u64,
        count: usize,
    ) -> io::Result<(Vec<T>, u64)> {
        let sending = self.sending(queue);
        loop {
            let Some(file) = files::optional(File::open(&sending))? else {
                let _writing = self.lock();
                offset = 0;
                match files::optional(fs::rename(self.folder.join(queue), &sending))? {
                    Some(()) => continue,
                    None => return Ok((Vec::new(), 0)),
                }
            };

            let mut reader = BufReader::new(file);
            reader.seek(SeekFrom::Start(offset))?;
            let mut entries = Vec::new();
            let mut line = Vec::new();

            let mut next_checksum = None;
            while entries.len() < count && reader.read_until(b'\n', &mut line)? > 0 {
                let is_intact = next_checksum
                    .take()
                    .is_none_or(|sum| sum == checksum(&line));
                match serde_json::from_slice::<Mark>(&line) {
                    Ok(Mark::Checksum(sum)) => next_checksum = Some(sum),
                    Ok(Mark::OutboxFormat(format)) if format <= FORMAT || !is_intact => {}
                    Ok(_) if !entries.is_empty() => break,
                    Ok(Mark::OutboxFormat(format)) => {
                        return Err(io::Error::other(format!(
                            "{} has entries of format {format}, and this program reads up \
                             to format {FORMAT}: run the release that wrote them",
                            sending.display()
                        )));
                    }
                    Err(_) => match serde_json::from_slice(&line) {
                        Ok(entry) if is_intact => entries.push(entry),
                        Err(_) if line == b"\n" => {}
                        _ => {
                            tracing::error!(file = %sending.display(), "skipping a damaged entry of the outbox");
                            self.damaged_at_seconds
                                .store(clock::now().seconds(), Ordering::Relaxed);
                        }
                    },
                }

                offset += line.len() as u64;
                line.clear();
            }

            if !entries.is_empty() {
                return Ok((entries, offset));
            }

            fs::remove_file(&sending)?;
        }
    }

    fn sending(&self, queue: &str) -> PathBuf {
        self.folder.join(queue).with_extension(SENDING)
    }

    fn lock(&self) -> MutexGuard<'_, ()> {
        lock(&self.writing)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_outlive_a_restart_and_a_torn_write_until_they_are_delivered() -> io::Result<()> {
        let folder = tempfile::tempdir()?;
        let path = folder.path().join("outbox");
        let outbox = Outbox::open(&path)?;
        outbox.push("q", &[[1], [2]], 1000)?;
        OpenOptions::new()
            .append(true)
            .open(path.join("q"))?
            .write_all(b"\n[9")?;

        outbox.push("q", &[[3]], 1000)?;
        assert_eq!(outbox.read::<[u8; 1]>("q", 0, 2)?.0, [[1], [2]]);
        assert_eq!(outbox.damaged_at_seconds(), 0);

        outbox.push("q", &[[4]], 1000)?;
        assert!(outbox.push("q", &[[5]], 10).is_err(), "the queue is full");

        let outbox = Outbox::open(&path)?;
        let mut delivered = Vec::new();
        let mut offset = 0;
        while !outbox.sizes()?.is_empty() {
            let (entries, next) = outbox.read::<[u8; 1]>("q", offset, 2)?;
            delivered.extend(entries);
            offset = next;
        }

        assert_eq!(delivered, [[1], [2], [3], [4]]);
        Ok(())
    }

    #[test]
    fn unmarked_entries_are_read_and_those_of_a_later_format_are_left_alone() -> io::Result<()> {
        let folder = tempfile::tempdir()?;
        let outbox = Outbox::open(folder.path())?;
        let file = folder.path().join("q");
        fs::write(&file, "\n[1]")?;
        outbox.push("q", &[[2]], 1000)?;

        let written = fs::read_to_string(&file)?;
        assert!(written.contains("\n{\"outbox_format\":2}\n") && written.ends_with("\n[2]"));

        // An entry with a changed bit is still JSON, but must not be delivered.
        outbox.push("q", &[[4]], 1000)?;
        let written = fs::read_to_string(&file)?
            .replace("[4]", "[5]")
            .replacen(":2}", ":6}", 1);
        fs::write(&file, written + "\n{\"outbox_format\":3}\n[3]")?;

        let (entries, offset) = outbox.read::<[u8; 1]>("q", 0, 10)?;
        assert_eq!(entries, [[1], [2]]);
        assert!(outbox.damaged_at_seconds() > 0, "the loss is reported");

        let later = outbox.read::<[u8; 1]>("q", offset, 10);
        assert!(later.is_err_and(|error| error.to_string().contains("format 3")));
        assert!(outbox.sending("q").exists());
        Ok(())
    }
}

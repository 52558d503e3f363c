//! The access log, which records who read an order or an answer, and who changed a case.
//!
//! ```text
//! access-log/2026-12.ndjson    one JSON object for each access, in one file for each month (UTC)
//! ```
//!
//! Each entry has the SHA-256 digest of the line before it, across files. The chain has no key, so
//! it shows a change only to a reader who knows a later digest. Each digest therefore also goes to
//! the service's own log. An entry names a person and an id, and never a subject or an order's
//! text.

use std::fs::{File, OpenOptions};
use std::io::{self, BufRead, BufReader, Write};
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use bailiwick_api::moment::Moment;
use bailiwick_envelope::sha256;
use bailiwick_types::{Digest, Timestamp};
use hyper::StatusCode;
use serde::{Deserialize, Serialize};

use crate::host::login::login_name;
use crate::http::Denial;
use crate::{clock, files};

/// The name of the access log's folder within a service's own folder.
pub const ACCESS_LOG: &str = "access-log";
const EXTENSION: &str = "ndjson";
/// The maximum number of characters in the `person` or `object` field of an access log entry. An
/// object made of a jurisdiction, an id and a file's number needs 72.
const FIELD_CHARS: usize = 128;
/// How much of a file's end is searched for its last line. With two fields of `FIELD_CHARS`
/// characters that take six bytes each, a line has less than 2 KiB.
const TAIL_BYTES: u64 = 16 << 10;
/// The value of `previous` in the first entry.
const START: Digest = Digest([0; 32]);

/// An action that a person took.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Access {
    /// The person's id, or the id in a program's certificate.
    pub person: String,
    /// The role in which the person acted.
    pub role: String,
    /// The action, such as `read-order`.
    pub action: String,
    /// The ids of the request, arrival or hold concerned, separated by slashes.
    pub object: String,
}

impl Access {
    /// Describes an action.
    pub fn new(person: &str, role: &str, action: &str, object: &str) -> Self {
        Self {
            person: person.chars().take(FIELD_CHARS).collect(),
            role: role.to_owned(),
            action: action.to_owned(),
            object: object.chars().take(FIELD_CHARS).collect(),
        }
    }

    /// Describes an action of the person who runs this command, under their login name.
    pub fn by_login(action: &str, object: &str) -> Self {
        Self::new(&login_name(), "login", action, object)
    }
}

/// One line of the access log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessEntry {
    /// The time of the access.
    pub at: Moment,
    /// The person and the action.
    #[serde(flatten)]
    pub access: Access,
    /// The digest of the line before this one.
    pub previous: Digest,
}

/// The result of verifying an access log, in which each entry has the digest of the one before it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChainReport {
    /// The number of entries.
    pub entries: u64,
    /// The digest of the last line.
    pub last: Option<Digest>,
    /// Whether the first entry continues from files that are not in the folder.
    pub lacks_start: bool,
    /// The first line of the access log that is malformed or lacks the digest of the line before
    /// it.
    pub fault: Option<String>,
}

/// The folder of an access log. Several processes may write to it at once.
#[derive(Clone, Debug)]
pub struct AccessLog {
    folder: PathBuf,
}

impl AccessLog {
    /// Uses the log in `folder`, which is created with the first entry.
    pub fn new(folder: PathBuf) -> Self {
        Self { folder }
    }

    /// Returns the log's folder.
    pub fn folder(&self) -> &Path {
        &self.folder
    }

    /// Appends an entry, and returns once it is on disk.
    ///
    /// # Errors
    /// Returns the I/O error. The caller must then refuse the access.
    pub fn record(&self, access: Access) -> io::Result<()> {
        self.record_at(access, clock::now())
    }

    /// Appends an entry for a call that a service is answering.
    ///
    /// # Errors
    /// Fails with status 503 if the entry cannot be written.
    pub async fn record_call(&self, access: Access) -> Result<(), Denial> {
        let log = self.clone();
        tokio::task::spawn_blocking(move || log.record(access))
            .await
            .unwrap_or_else(|error| Err(io::Error::other(error)))
            .map_err(|error| {
                let folder = self.folder.display();
                tracing::error!(%folder, %error, "cannot write the access log");
                let status = StatusCode::SERVICE_UNAVAILABLE;
                let reason = format!("the access log cannot be written: {error}");
                Denial::new(status, "access_log", "disk", &reason)
            })
    }

    fn record_at(&self, access: Access, now: Timestamp) -> io::Result<()> {
        if !self.folder.is_dir() {
            files::create_private_folder(&self.folder)?;
            files::give_to_folder_owner(&self.folder)?;
            files::sync_parent(&self.folder)?;
        }

        let folder = File::open(&self.folder)?;
        folder.lock()?;
        let months = self.monthly_files()?;
        let previous = months
            .iter()
            .rev()
            .find_map(|path| last_digest(path).transpose())
            .transpose()?
            .unwrap_or(START);

        let month: String = now.to_string().chars().take("2026-12".len()).collect();
        let month_file = self.folder.join(month).with_extension(EXTENSION);

        // If the clock was set back, the chain must still continue in the newest file.
        let path = months
            .last()
            .filter(|last| **last > month_file)
            .unwrap_or(&month_file);

        let entry = AccessEntry {
            at: now.into(),
            access,
            previous,
        };
        let line = serde_json::to_string(&entry)?;

        let mut file = OpenOptions::new()
            .append(true)
            .create(true)
            .mode(0o600)
            .open(path)?;
        if !months.contains(path) {
            files::give_to_folder_owner(path)?;
            folder.sync_all()?;
        }

        file.write_all(format!("{line}\n").as_bytes())?;
        file.sync_data()?;
        let Access {
            person,
            role,
            action,
            object,
        } = &entry.access;

        let digest = sha256(line.as_bytes());
        tracing::info!(person, role, action, object, %digest, "access");
        Ok(())
    }

    /// Passes every entry with its digest to `visit`, oldest first, and checks the chain.
    ///
    /// # Errors
    /// Returns the I/O error if the folder or one of its files cannot be read.
    pub fn read(&self, mut visit: impl FnMut(AccessEntry, Digest)) -> io::Result<ChainReport> {
        let mut report = ChainReport::default();
        for path in self.monthly_files()? {
            let mut reader = BufReader::new(File::open(&path)?);
            for number in 1_u64.. {
                let mut line = Vec::new();
                reader.read_until(b'\n', &mut line)?;

                // Skip an unfinished last line. Access is granted only after its line is completely
                // written, so this access did not happen.
                let Some(line) = line.strip_suffix(b"\n") else {
                    break;
                };

                let digest = sha256(line);
                let fault = match serde_json::from_slice::<AccessEntry>(line) {
                    Err(_) => Some("is not an entry"),
                    Ok(entry) => {
                        let is_broken = report.last.is_some_and(|last| last != entry.previous);
                        report.lacks_start |= report.last.is_none() && entry.previous != START;
                        report.entries += 1;
                        visit(entry, digest);
                        is_broken.then_some("does not follow the line before it")
                    }
                };

                report.last = Some(digest);
                if report.fault.is_none() {
                    report.fault =
                        fault.map(|fault| format!("line {number} of {} {fault}", path.display()));
                }
            }
        }

        Ok(report)
    }

    /// Lists the log's files, oldest first.
    fn monthly_files(&self) -> io::Result<Vec<PathBuf>> {
        let mut paths = std::fs::read_dir(&self.folder)?
            .map(|entry| Ok(entry?.path()))
            .collect::<io::Result<Vec<_>>>()?;
        paths.retain(|path| path.extension().is_some_and(|ending| ending == EXTENSION));
        paths.sort();
        Ok(paths)
    }
}

/// Returns the digest of a file's last line, or `None` if it has no line. An unfinished line, which
/// a crash or a full disk can leave behind, is cut off.
fn last_digest(path: &Path) -> io::Result<Option<Digest>> {
    let file = OpenOptions::new().read(true).write(true).open(path)?;
    let length = file.metadata()?.len();
    let start = length.saturating_sub(TAIL_BYTES);
    let mut tail = vec![0; (length - start) as usize];
    file.read_exact_at(&mut tail, start)?;
    let end = tail.iter().rposition(|byte| *byte == b'\n');
    if end.is_none() && start > 0 {
        let reason = format!("{} does not end with an entry", path.display());
        return Err(io::Error::other(reason));
    }
    let complete_length = start + end.map_or(0, |end| end as u64 + 1);
    if complete_length < length {
        file.set_len(complete_length)?;
    }
    Ok(end.and_then(|end| tail[..end].rsplit(|byte| *byte == b'\n').next().map(sha256)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(log: &AccessLog, person: &str, at: &str) -> anyhow::Result<()> {
        let access = Access::new(person, "clerk", "read-order", "DE/01");
        Ok(log.record_at(access, Timestamp::parse_rfc3339(at)?)?)
    }

    fn logged_people(log: &AccessLog) -> io::Result<(Vec<String>, ChainReport)> {
        let mut people = Vec::new();
        let report = log.read(|entry, _| people.push(entry.access.person))?;
        Ok((people, report))
    }

    #[test]
    fn a_changed_or_removed_entry_breaks_the_chain() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let log = AccessLog::new(folder.path().join(ACCESS_LOG));
        let [november, december] =
            ["2026-11.ndjson", "2026-12.ndjson"].map(|name| log.folder.join(name));
        record(&log, "ada", "2026-11-30T23:00:00Z")?;
        record(&log, "ben", "2026-11-30T23:30:00Z")?;
        record(&log, "cleo", "2026-12-01T00:30:00Z")?;

        // A crash leaves half a line, and the clock is set back.
        let mut file = OpenOptions::new().append(true).open(&december)?;
        file.write_all(b"{\"at\":")?;
        record(&log, "dan", "2026-11-30T23:59:00Z")?;

        let (logged, report) = logged_people(&log)?;
        assert_eq!(logged, ["ada", "ben", "cleo", "dan"]);
        assert_eq!((report.fault, report.lacks_start), (None, false));

        let text = std::fs::read_to_string(&november)?;
        let first = format!("{}\n", text.lines().next().unwrap_or_default());
        for changed in [text.replace("ben", "bob"), first, format!("{text}x\n")] {
            std::fs::write(&november, &changed)?;
            assert!(logged_people(&log)?.1.fault.is_some(), "{changed}");
        }

        std::fs::remove_file(&november)?;
        let (_, report) = logged_people(&log)?;
        assert_eq!((report.fault, report.lacks_start), (None, true));
        Ok(())
    }

    #[test]
    fn concurrent_writers_keep_one_chain() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let log = AccessLog::new(folder.path().join(ACCESS_LOG));
        std::thread::scope(|scope| {
            for _ in 0..4 {
                scope.spawn(|| {
                    for _ in 0..5 {
                        let access = Access::by_login("read-order", "DE/01");
                        log.record(access).expect("written");
                    }
                });
            }
        });
        let (_, report) = logged_people(&log)?;
        assert_eq!((report.entries, report.fault), (20, None));
        Ok(())
    }
}

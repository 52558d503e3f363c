//! The desk's own backup, which is a folder with one complete copy for each day. The desk keeps
//! today's copy up to date. docs/operators/desk-backup.md explains how it is used.
//!
//! ```text
//! owner              a random id, which the data folder of the desk that writes here has too
//! <day>/state        all cases, as JSON; it is written after the originals that it names
//! <day>/state-<n>    the same, from one run of a desk that has damage and may lack cases
//! <day>/changes-...  the cases that have been saved or deleted since one state was written
//! <day>/<name>       one file that an authority has sent
//! ```
//!
//! A desk with damage replaces no state but its own, and its newest sound copy and all later ones
//! do not expire. A restore takes each case from the newest of those states that has it.
//!
//! # Security
//! Every file but `owner` is encrypted and authenticated like a part of the vaults' backups, so the
//! desk cannot read its own backup. No key of the desk is in it. An original's name is a keyed
//! hash.

mod restore;
#[cfg(test)]
mod tests;
mod writer;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use bailiwick_case::Case;
use bailiwick_case::part::Part;
use bailiwick_daemon::files;
use bailiwick_service::backup_key::{PartPlace, WriterKey};
use bailiwick_types::{Digest, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

pub use restore::DeskBackup;
pub(crate) use writer::{BackupHealth, keep_writing};

/// The newest version of [`State`] and [`Changes`]. It is the first byte of the file's plaintext,
/// and the time of the copy follows it.
const VERSION: u8 = 4;
/// The first version in which every state has its changes.
const VERSION_WITH_CHANGES: u8 = 4;
const STATE: &str = "state";
/// The start of the name of a state that a desk with damage has written.
const PARTIAL_STATE: &str = "state-";
/// The start of the name of a state's [`Changes`], and their place.
const CHANGES: &str = "changes-";
const OWNER: &str = "owner";

/// Everything that a desk knows, except for the originals. The writer only borrows the cases.
#[derive(Serialize, Deserialize)]
#[serde(bound(deserialize = "C: Deserialize<'de>, P: Deserialize<'de>"))]
struct State<C = Case, P = Part> {
    arrivals: BTreeMap<Digest, C>,
    /// The parts that belong to none of those cases.
    #[serde(default)]
    parts: BTreeMap<RequestId, P>,
    book_began_at: Timestamp,
}

/// Everything that has changed since a [`State`] was written. `None` stands for a deletion.
#[derive(Serialize, Deserialize)]
struct Changes<C = Case, P = Part> {
    /// The SHA-256 of that state's file.
    since: Digest,
    arrivals: BTreeMap<Digest, Option<C>>,
    parts: BTreeMap<RequestId, Option<P>>,
}

/// Returns the path of the changes since the state at `path`, whose file has this `digest`. The
/// name lets them exist before their state does, so no crash leaves a state without changes.
fn changes_path(path: &Path, digest: Digest) -> PathBuf {
    path.with_file_name(format!("{CHANGES}{digest}-{}", file_name(path)))
}

/// Lists the changes of every state that has been at `path`.
fn all_changes(path: &Path) -> io::Result<Vec<PathBuf>> {
    let end = format!("-{}", file_name(path));
    let mut paths = files::entries(path.parent().unwrap_or(path))?;
    paths.retain(|other| {
        let name = file_name(other);
        name.starts_with(CHANGES) && name.ends_with(&end)
    });
    Ok(paths)
}

fn file_name(path: &Path) -> Cow<'_, str> {
    path.file_name().unwrap_or_default().to_string_lossy()
}

/// Returns the day of a time in UTC, such as `2027-01-31`.
fn day_of(time: Timestamp) -> String {
    time.to_string()[..10].to_owned()
}

/// Lists the days in a backup's folder, the oldest first. Not all of them need be complete.
fn days(folder: &Path) -> io::Result<Vec<String>> {
    let mut days: Vec<String> = files::entries(folder)?
        .iter()
        .filter_map(|path| Some(path.file_name()?.to_str()?.to_owned()))
        .filter(|name| Timestamp::parse_rfc3339(&format!("{name}T00:00:00Z")).is_ok())
        .collect();
    days.sort();
    Ok(days)
}

/// Lists the states in one day's folder. A file with an extension is still being written.
fn states(copy: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths = files::entries(copy)?;
    paths.retain(|path| {
        let name = file_name(path);
        path.extension().is_none() && (name == STATE || name.starts_with(PARTIAL_STATE))
    });
    Ok(paths)
}

/// Returns the newest day with a copy of a desk without damage. A day in the future is left from a
/// wrong clock.
fn newest_sound_day(folder: &Path, now: Timestamp) -> io::Result<Option<String>> {
    let today = day_of(now);
    Ok(days(folder)?
        .into_iter()
        .rfind(|day| *day <= today && folder.join(day).join(STATE).exists()))
}

fn original_name(key: &WriterKey, arrival: Digest, file: &Digest) -> String {
    key.tag(format!("desk original {arrival} {file}").as_bytes())
        .to_string()
}

/// Returns the place that binds a file's encryption to its name.
fn place(name: &str) -> PartPlace<'_> {
    PartPlace {
        object: name,
        number: 0,
        is_last: true,
    }
}

//! Reads the inbox when the desk starts, and finds out what is damaged or lost.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use arc_swap::ArcSwap;
use bailiwick_case::part::Part;
use bailiwick_case::{Case, Cases, PartChange, RequestKey};
use bailiwick_daemon::{clock, files};
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::{Digest, Timestamp};
use serde::{Deserialize, Serialize};

use super::parts::PARTS;
use super::{CASE, Inbox, OWN_ID, UNREAD, UNWANTED, checked, compat};

/// The name of the [`Header`]. It lies beside the inbox's folder, so that the desk notices if
/// that folder is lost.
pub(super) const HEADER: &str = "inbox-header";
/// The newest version of the inbox's format. Version 1 had no header and no parts, and version 2 no
/// plans, comments or readings.
const VERSION: u32 = 3;

/// What the inbox knows about itself.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct Header {
    version: u32,
    /// The time since which the inbox has a line for each request.
    began_at: Timestamp,
    /// The inbox has at least this many cases and lone parts. The number is raised after one has
    /// been added, and lowered before one is deleted.
    count: usize,
}

/// Returns whether a case's folder is marked for deletion, or has no original to lose.
fn is_unwanted(folder: &Path) -> bool {
    folder.join(UNWANTED).exists()
        || std::fs::read_dir(folder).is_ok_and(|mut files| files.next().is_none())
}

fn name_of(path: &Path) -> Option<&str> {
    path.file_name()?.to_str()
}

/// Returns the cases in which the message in `folder` is marked as unread.
pub(super) fn marked_cases(folder: &Path) -> Vec<Digest> {
    files::entries(folder)
        .unwrap_or_default()
        .iter()
        .filter_map(|path| name_of(path)?.strip_prefix(UNREAD)?.parse().ok())
        .collect()
}

fn request_of(path: &Path) -> Option<RequestKey> {
    let (jurisdiction, request) = name_of(path)?.split_once('-')?;
    Some((jurisdiction.parse().ok()?, request.parse().ok()?))
}

impl Inbox {
    /// Reads the inbox of a data folder. It will accept new cases up to a total of `max_bytes`.
    pub(crate) fn open(
        data: &Path,
        keys: Vec<DecapsulationKey>,
        max_bytes: u64,
    ) -> io::Result<Self> {
        Self::open_at(data, keys, max_bytes, clock::now())
    }

    pub(super) fn open_at(
        data: &Path,
        keys: Vec<DecapsulationKey>,
        max_bytes: u64,
        now: Timestamp,
    ) -> io::Result<Self> {
        let path = data.join(HEADER);
        let stored = files::optional(std::fs::read(&path))?;
        let header: Option<Header> = stored
            .as_ref()
            .and_then(|stored| checked::decode(&path, stored));
        if let Some(Header { version, .. }) = header
            && version > VERSION
        {
            return Err(compat::too_new(&path, version, VERSION));
        }

        let mut inbox = Self {
            data: data.to_owned(),
            folder: data.join(super::FOLDER),
            keys: ArcSwap::from_pointee(keys),
            contents: Mutex::default(),
            max_bytes,
            changed: Mutex::default(),
            adding: Mutex::default(),
            unreadable: 0,
            has_hidden_cases: false,
            began_at: header.as_ref().map_or(now, |header| header.began_at),
        };
        files::create_private_folder(&inbox.folder.join(PARTS))?;
        files::sync_folder(&inbox.folder)?;

        let cases = inbox.load_cases()?;
        let (parts, damaged) = inbox.load_parts()?;
        let is_partly_lost = header
            .as_ref()
            .is_some_and(|header| cases + parts < header.count);
        if is_partly_lost {
            checked::report_damage(data, "inbox", now.to_string().as_bytes())?;
        }

        let had_header =
            stored.is_some() || inbox.lock().parts().next().is_some() || data.join(OWN_ID).exists();
        if header.is_none() && had_header {
            checked::report_damage(data, HEADER, &stored.unwrap_or_default())?;
        }
        if is_partly_lost || !damaged.is_empty() {
            inbox.began_at = now;
        }

        inbox.save_header()?;

        // A clerk can end a task that is not needed, but cannot notice one that is missing.
        for request in damaged {
            inbox.change_part(request, PartChange::Due)?;
            if !inbox.lock().lone().contains_key(&request.1) {
                std::fs::remove_file(inbox.part_path(request))?;
            }
        }

        // A lone part is left from a crash, or from a time when its case could not be read.
        inbox.gather(inbox.collect(|_, case| Some(case.request_keys())).concat())?;
        compat::migrate(&mut inbox, now)?;
        Ok(inbox)
    }

    /// Reads all cases, and returns their number, including those that cannot be read.
    fn load_cases(&mut self) -> io::Result<usize> {
        let mut count = 0;
        for folder in files::entries(&self.folder)? {
            let Some(id) = name_of(&folder).and_then(|name| name.parse().ok()) else {
                continue;
            };

            match self
                .read(id, CASE)
                .and_then(|json| Ok(serde_json::from_slice::<Case>(&json)?))
            {
                Ok(case) => self.load_case(id, case)?,
                // The desk stopped while it was adding or deleting this case.
                Err(error) if error.kind() == io::ErrorKind::NotFound && is_unwanted(&folder) => {
                    std::fs::remove_dir_all(folder)?;
                    continue;
                }
                Err(_) => {
                    self.unreadable += 1;
                    self.has_hidden_cases = true;
                    self.lock()
                        .with_damaged_message
                        .extend(marked_cases(&folder));
                }
            }

            count += 1;
        }

        Ok(count)
    }

    fn load_case(&mut self, id: Digest, mut case: Case) -> io::Result<()> {
        self.remove_file(id, UNWANTED)?;

        // A stored case may lack its marks.
        self.mark_unread(id, &case.unread_in())?;

        let sizes: Vec<u64> = (0..case.files.len())
            .filter_map(|number| self.folder.join(format!("{id}/{number}")).metadata().ok())
            .map(|file| file.len())
            .collect();
        case.bytes = sizes.iter().sum();

        // The files are never encrypted again, so they can have an older key.
        if sizes.len() < case.files.len() || (!sizes.is_empty() && self.read(id, "0").is_err()) {
            self.unreadable += 1;
        }

        let mut contents = self.lock();

        // While this case could not be read, another arrival of its order may have got the same
        // part.
        let duplicates: Vec<_> = case
            .parts
            .extract_if(.., |request, _| contents.held(*request).is_some())
            .collect();
        contents.insert(id, case);
        drop(contents);

        duplicates
            .iter()
            .try_for_each(|(request, part)| self.merge_part(*request, part))
    }

    /// Reads the lone parts. Returns their number, and the requests of those that are damaged.
    fn load_parts(&self) -> io::Result<(usize, Vec<RequestKey>)> {
        let paths = files::entries(&self.folder.join(PARTS))?;
        let parts: Vec<(RequestKey, PathBuf)> = paths
            .into_iter()
            .filter_map(|path| Some((request_of(&path)?, path)))
            .collect();

        let mut damaged = Vec::new();
        for (request, path) in &parts {
            let stored = std::fs::read(path).map_err(|error| checked::name_in(path, &error))?;
            if let Some(part) = checked::decode::<Part>(path, &stored) {
                self.lock().set_lone(*request, Some(part));
            } else {
                checked::report_damage(&self.data, name_of(path).unwrap_or(PARTS), &stored)?;
                damaged.push(*request);
            }
        }

        Ok((parts.len(), damaged))
    }

    /// Returns the time since which the inbox has a line for each request. An unreadable case may
    /// have lines of any time.
    pub(crate) fn complete_since(&self, now: Timestamp) -> Timestamp {
        if self.has_hidden_cases {
            now
        } else {
            self.began_at
        }
    }

    /// Changes the time since which the inbox is complete.
    pub(crate) fn set_began_at(&mut self, began_at: Timestamp) -> io::Result<()> {
        self.began_at = began_at;
        self.save_header()
    }

    /// Returns the faults for the desk's health.
    pub(crate) fn faults(&self) -> Vec<String> {
        let unreadable = self.unreadable;
        let mut faults = Vec::new();
        if unreadable > 0 {
            faults.push(format!(
                "{unreadable} arrivals in the inbox are damaged, or their key is gone"
            ));
        }
        faults.extend(checked::faults(&self.data));
        faults
    }

    fn save_header(&self) -> io::Result<()> {
        self.write_header(self.lock().count())
    }

    /// Counts a new case or part. The addition stands even if this fails.
    pub(super) fn note_growth(&self, contents: &Cases) {
        if let Err(error) = self.write_header(contents.count()) {
            tracing::warn!(%error, "the inbox cannot count its cases");
        }
    }

    pub(super) fn write_header(&self, count: usize) -> io::Result<()> {
        let header = Header {
            version: VERSION,
            began_at: self.began_at,
            count,
        };
        checked::write(&self.data.join(HEADER), &header)
    }
}

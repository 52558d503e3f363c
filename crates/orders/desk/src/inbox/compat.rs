//! Reads the lists that earlier releases kept beside the inbox, and moves them into its cases.
//!
//! ```text
//! letters         a line "DE <id>" for each request whose reply is due
//! sent            a line "DE <id> <time> <person>" for each reply
//! order-book      lines of JSON: a version, the book's beginning, and the facts about each request
//! reminded        the id of each reminder that was given
//! <list>.written  a mark by which a lost list differs from one that never existed
//! ```
//!
//! The lists are deleted only when the cases have all their lines. Adding a line twice changes
//! nothing, so a migration that is interrupted simply starts again.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, ErrorKind};
use std::path::Path;

use bailiwick_case::part::Part;
use bailiwick_case::{PartChange, RequestKey};
use bailiwick_daemon::files;
use bailiwick_report::yearly::RequestFacts;
use bailiwick_types::{Digest, Name, RequestId, Timestamp};
use serde::Deserialize;

use super::{Inbox, checked};

const LETTERS: &str = "letters";
const SENT: &str = "sent";
const BOOK: &str = "order-book";
const REMINDED: &str = "reminded";
/// The last version of the order book.
const BOOK_VERSION: u32 = 2;

/// The lines of the lists. The first version of a desk's backup has them in this form.
#[derive(Deserialize)]
pub(crate) struct OldLists {
    letters: BTreeSet<RequestKey>,
    sent: Vec<(RequestKey, (Timestamp, Name))>,
    book: BTreeMap<RequestId, RequestFacts>,
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
enum BookLine {
    Version(u32),
    Began(Timestamp),
    Request(RequestId, Box<RequestFacts>),
}

/// The readable lines of one list.
struct OldList<T> {
    lines: Vec<T>,
    /// What is left of the file, if it is damaged or lost.
    damaged: Option<Vec<u8>>,
}

impl<T> OldList<T> {
    fn read(data: &Path, name: &str, parse: impl Fn(&str) -> Option<T>) -> io::Result<Self> {
        let path = data.join(name);
        let (bytes, mut is_damaged) = match files::read_checked(&path) {
            Ok(bytes) => (bytes, false),
            Err(error) if error.kind() == ErrorKind::NotFound => {
                (Vec::new(), path.with_extension("written").exists())
            }
            Err(error) if error.kind() == ErrorKind::InvalidData => (std::fs::read(&path)?, true),
            Err(error) => return Err(checked::name_in(&path, &error)),
        };

        let mut lines = Vec::new();
        for line in String::from_utf8_lossy(&bytes).lines() {
            match parse(line) {
                Some(parsed) => lines.push(parsed),
                None => is_damaged |= !line.is_empty(),
            }
        }

        let damaged = is_damaged.then_some(bytes);
        Ok(Self { lines, damaged })
    }

    /// Reports the list if it is damaged, and returns whether it is.
    fn report_damage(&self, data: &Path, name: &str) -> io::Result<bool> {
        if let Some(left) = &self.damaged {
            checked::report_damage(data, name, left)?;
        }
        Ok(self.damaged.is_some())
    }
}

impl OldLists {
    /// Joins the lines about each request.
    pub(crate) fn into_parts(self) -> BTreeMap<RequestId, Part> {
        fn part_for(parts: &mut BTreeMap<RequestId, Part>, request: RequestKey) -> &mut Part {
            parts.entry(request.1).or_insert(Part::new(request.0))
        }

        let mut parts = BTreeMap::new();
        for (request, facts) in self.book {
            let custody = facts.custody;
            part_for(&mut parts, (custody, request)).facts = Some(facts);
        }

        for (request, sent) in self.sent {
            part_for(&mut parts, request).sent = Some(sent);
        }

        for request in self.letters {
            let part = part_for(&mut parts, request);
            part.is_due = true;

            // The book learnt of a bounce only within an hour.
            if part.sent.is_none() {
                part.note_bounce();
            }
        }

        parts
    }
}

pub(super) fn too_new(path: &Path, version: u32, newest: u32) -> io::Error {
    io::Error::other(format!(
        "{} has format version {version}, but this program reads only versions up to {newest}",
        path.display()
    ))
}

fn parse_request(line: &str) -> Option<RequestKey> {
    let (jurisdiction, request) = line.split_once(' ')?;
    Some((jurisdiction.parse().ok()?, request.parse().ok()?))
}

fn parse_reply(line: &str) -> Option<(RequestKey, (Timestamp, Name))> {
    let (line, by) = line.rsplit_once(' ')?;
    let (request, at) = line.rsplit_once(' ')?;
    let at = Timestamp::parse_rfc3339(at).ok()?;
    Some((parse_request(request)?, (at, by.parse().ok()?)))
}

/// Deletes a list. Its mark goes first, or else the list would look lost after a crash.
fn delete(data: &Path, name: &str) -> io::Result<()> {
    for path in [data.join(name).with_extension("written"), data.join(name)] {
        if files::optional(std::fs::remove_file(path))?.is_some() {
            files::sync_folder(data)?;
        }
    }
    Ok(())
}

/// Moves `letters`, `sent` and `order-book` into the inbox, if the data folder has any of them.
pub(super) fn migrate(inbox: &mut Inbox, now: Timestamp) -> io::Result<()> {
    let data = &inbox.data.clone();
    let letters = OldList::read(data, LETTERS, parse_request)?;
    let sent = OldList::read(data, SENT, parse_reply)?;
    let book = OldList::read(data, BOOK, |line| {
        serde_json::from_str::<BookLine>(line).ok()
    })?;

    let mut began_at = None;
    let mut facts = BTreeMap::new();
    for line in &book.lines {
        match line {
            BookLine::Version(version) if *version > BOOK_VERSION => {
                return Err(too_new(&data.join(BOOK), *version, BOOK_VERSION));
            }
            BookLine::Version(_) => {}
            BookLine::Began(at) => began_at = Some(*at),
            BookLine::Request(request, line) => drop(facts.insert(*request, (**line).clone())),
        }
    }

    if book.report_damage(data, BOOK)? {
        began_at = Some(now);
    }
    if let Some(began_at) = began_at {
        inbox.set_began_at(began_at)?;
    }

    sent.report_damage(data, SENT)?;
    let has_lost_letters = letters.report_damage(data, LETTERS)?;
    let lists = OldLists {
        letters: letters.lines.into_iter().collect(),
        sent: sent.lines,
        book: facts,
    };

    for (request, part) in lists.into_parts() {
        inbox.merge_part(request, &part)?;
    }

    if has_lost_letters {
        list_unanswered(inbox)?;
    }

    [LETTERS, SENT, BOOK]
        .into_iter()
        .try_for_each(|name| delete(data, name))
}

/// Makes the reply to every request in the inbox due, unless it is known to be sent.
fn list_unanswered(inbox: &Inbox) -> io::Result<()> {
    for request in inbox.collect(|_, case| Some(case.request_keys())).concat() {
        let part = inbox.part(request);
        let replied_at = part.facts.as_ref().and_then(|facts| facts.replied_at);
        if part.sent_at().or(replied_at).is_none() {
            inbox.change_part(request, PartChange::Due)?;
        }
    }
    Ok(())
}

impl Inbox {
    /// Returns the reminders that an earlier release has given. An id does not reveal its request,
    /// so the sender of reminders moves them into their cases as it meets them.
    pub(crate) fn old_reminders(&self) -> io::Result<BTreeSet<Digest>> {
        let list = OldList::read(&self.data, REMINDED, |line| line.parse::<Digest>().ok())?;
        Ok(list.lines.into_iter().collect())
    }

    pub(crate) fn delete_old_reminders(&self) -> io::Result<()> {
        delete(&self.data, REMINDED)
    }
}

//! Remembers who marked a request's answer or refusal as sent, and when. Vaults do not know this,
//! so the desk keeps it in a file in its data folder.
//!
//! ```text
//! sent      a line "DE <id> <time> <person>" for each reply
//! ```

use std::collections::BTreeMap;
use std::io;
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bailiwick_types::{Name, Timestamp};

use super::letters_due::RequestKey;
use super::state_file::StateFile;

/// How long a line is kept. Vaults delete most requests 400 days after their end.
pub(super) const KEPT: Duration = Duration::from_secs(2 * 365 * 24 * 3600);

/// A request, with when and by whom its reply was marked as sent.
pub(super) type SentReply = (RequestKey, (Timestamp, Name));

/// The replies that have been sent to authorities.
pub(super) struct SentReplies {
    pub(super) file: StateFile,
    replies: Mutex<BTreeMap<RequestKey, (Timestamp, Name)>>,
}

fn parse(line: &str) -> Option<SentReply> {
    let mut parts = line.split(' ');
    let noted = (parts.next()?.parse().ok()?, parts.next()?.parse().ok()?);
    let at = Timestamp::parse_rfc3339(parts.next()?).ok()?;
    Some((noted, (at, parts.next()?.parse().ok()?)))
}

impl SentReplies {
    /// Loads the replies from a data folder.
    pub(super) fn open(data: &Path) -> io::Result<Self> {
        let (file, replies) = StateFile::open(data, "sent", parse)?;
        Ok(Self {
            file,
            replies: Mutex::new(replies.into_iter().collect()),
        })
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<RequestKey, (Timestamp, Name)>> {
        self.replies.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns when a request's reply was marked as sent, and by whom.
    pub(super) fn get(&self, request: RequestKey) -> Option<(Timestamp, Name)> {
        self.lock().get(&request).cloned()
    }

    pub(super) fn all(&self) -> Vec<SentReply> {
        self.lock().clone().into_iter().collect()
    }

    /// Records that a person has marked a request's reply as sent.
    pub(super) fn note(&self, request: RequestKey, by: &Name, now: Timestamp) -> io::Result<()> {
        self.change(|replies| {
            replies.retain(|_, (at, _)| now < at.plus(KEPT));
            replies.insert(request, (now, by.clone()));
        })
    }

    /// Records that a request's reply has not reached the authority after all.
    pub(super) fn forget(&self, request: RequestKey) -> io::Result<()> {
        self.change(|replies| drop(replies.remove(&request)))
    }

    /// Adds those of `found` that the list lacks.
    pub(super) fn add_missing(&self, found: impl IntoIterator<Item = SentReply>) -> io::Result<()> {
        self.change(|replies| {
            for (request, reply) in found {
                replies.entry(request).or_insert(reply);
            }
        })
    }

    /// Changes the list on disk, and then in memory.
    fn change(
        &self,
        change: impl FnOnce(&mut BTreeMap<RequestKey, (Timestamp, Name)>),
    ) -> io::Result<()> {
        let mut replies = self.lock();
        let mut changed = replies.clone();
        change(&mut changed);
        self.file
            .save(changed.iter().map(|((jurisdiction, request), (at, by))| {
                format!("{jurisdiction} {request} {at} {by}")
            }))?;
        *replies = changed;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::RequestId;

    use super::*;

    #[test]
    fn a_sent_reply_is_remembered_after_a_restart_for_two_years() -> io::Result<()> {
        let folder = tempfile::tempdir().expect("a folder");
        let [first, second] =
            [1, 2].map(|id| ("DE".parse().expect("a state"), RequestId([id; 32])));
        let mila: Name = "mila".parse().expect("a name");
        let monday = Timestamp(1_800_000_000_000_123);
        SentReplies::open(folder.path())?.note(first, &mila, monday)?;
        let sent = SentReplies::open(folder.path())?;
        assert_eq!(sent.get(first), Some((monday, mila.clone())));
        assert_eq!(sent.get(second), None);
        sent.note(second, &mila, monday.plus(KEPT))?;
        assert_eq!(SentReplies::open(folder.path())?.get(first), None);
        Ok(())
    }
}

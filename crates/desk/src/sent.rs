//! Remembers who marked a request's answer or refusal as sent, and when. Vaults do not know this,
//! so the desk keeps it in a file in its data folder.
//!
//! ```text
//! sent      a line "DE <id> <time> <person>" for each reply
//! ```

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bailiwick_service::files;
use bailiwick_types::{Name, Timestamp};

use super::letters_due::RequestKey;

/// How long a line is kept. Vaults delete most requests 400 days after their end.
pub(super) const KEPT: Duration = Duration::from_secs(2 * 365 * 24 * 3600);

/// The replies that have been sent to authorities.
pub(super) struct SentReplies {
    path: PathBuf,
    replies: Mutex<BTreeMap<RequestKey, (Timestamp, Name)>>,
}

fn parse(line: &str) -> Option<(RequestKey, (Timestamp, Name))> {
    let mut parts = line.split(' ');
    let noted = (parts.next()?.parse().ok()?, parts.next()?.parse().ok()?);
    let at = Timestamp::parse_rfc3339(parts.next()?).ok()?;
    Some((noted, (at, parts.next()?.parse().ok()?)))
}

impl SentReplies {
    /// Loads the replies from a data folder. A missing or unreadable file counts as empty.
    pub(super) fn open(data: &Path) -> Self {
        let path = data.join("sent");
        let text = std::fs::read_to_string(&path).unwrap_or_default();
        Self {
            replies: Mutex::new(text.lines().filter_map(parse).collect()),
            path,
        }
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<RequestKey, (Timestamp, Name)>> {
        self.replies.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns when a request's reply was marked as sent, and by whom.
    pub(super) fn get(&self, request: RequestKey) -> Option<(Timestamp, Name)> {
        self.lock().get(&request).cloned()
    }

    /// Records that a person has marked a request's reply as sent.
    pub(super) fn note(&self, request: RequestKey, by: &Name, now: Timestamp) {
        let mut replies = self.lock();
        replies.retain(|_, (at, _)| now < at.plus(KEPT));
        replies.insert(request, (now, by.clone()));
        self.save(&replies);
    }

    /// Records that a request's reply has not reached the authority after all.
    pub(super) fn forget(&self, request: RequestKey) {
        let mut replies = self.lock();
        replies.remove(&request);
        self.save(&replies);
    }

    fn save(&self, replies: &BTreeMap<RequestKey, (Timestamp, Name)>) {
        let lines: String = replies
            .iter()
            .map(|((jurisdiction, request), (at, by))| {
                format!("{jurisdiction} {request} {at} {by}\n")
            })
            .collect();
        if let Err(error) = files::replace(&self.path, lines.as_bytes()) {
            tracing::warn!(%error, "cannot write the list of sent replies");
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::RequestId;

    use super::*;

    #[test]
    fn a_sent_reply_is_remembered_after_a_restart_for_two_years() {
        let folder = tempfile::tempdir().expect("a folder");
        let [first, second] =
            [1, 2].map(|id| ("DE".parse().expect("a state"), RequestId([id; 32])));
        let mila: Name = "mila".parse().expect("a name");
        let monday = Timestamp(1_800_000_000_000_123);
        SentReplies::open(folder.path()).note(first, &mila, monday);
        let sent = SentReplies::open(folder.path());
        assert_eq!(sent.get(first), Some((monday, mila.clone())));
        assert_eq!(sent.get(second), None);
        sent.note(second, &mila, monday.plus(KEPT));
        assert_eq!(SentReplies::open(folder.path()).get(first), None);
    }
}

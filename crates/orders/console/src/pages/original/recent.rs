//! Keeps the files that a page has just unpacked, because the browser then asks for each picture
//! and PDF in them. Unpacking an e-mail again for each of its attachments would take quadratic time.
//!
//! # Security
//! This is no authorisation. The caller must ask the upstream service before it serves a file.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_types::Name;
use tokio::time::Instant;

use super::unpacked::Unpacked;

/// How long an unpacked file is kept, however often it is used.
const LIFETIME: Duration = Duration::from_mins(1);
/// The maximum size of all kept files. The largest order has 32 MiB, and about as much again in
/// attachments. The newest file is kept in any case.
const MAX_BYTES: usize = 128 << 20;

/// Says who has fetched which file.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Fetch {
    pub(super) person: Name,
    /// The upstream service's path of the arrival or request.
    pub(super) path: String,
    pub(super) file: usize,
    /// The number of the order's files. A correction changes it, and their numbers.
    pub(super) count: usize,
}

struct Entry {
    fetch: Fetch,
    until: Instant,
    unpacked: Arc<Unpacked>,
}

/// The files that were unpacked in the last minute, oldest first.
pub(crate) struct RecentFiles {
    entries: Arc<Mutex<VecDeque<Entry>>>,
    lifetime: Duration,
}

impl Default for RecentFiles {
    fn default() -> Self {
        Self {
            entries: Arc::default(),
            lifetime: LIFETIME,
        }
    }
}

impl RecentFiles {
    /// Keeps a file in place of any earlier copy, and drops it when its time is over.
    pub(super) fn keep(&self, fetch: Fetch, unpacked: Arc<Unpacked>) {
        let mut entries = lock(&self.entries);
        entries.retain(|entry| entry.fetch != fetch);
        let mut bytes = unpacked.size()
            + entries
                .iter()
                .map(|entry| entry.unpacked.size())
                .sum::<usize>();
        while bytes > MAX_BYTES
            && let Some(oldest) = entries.pop_front()
        {
            bytes -= oldest.unpacked.size();
        }

        let until = Instant::now() + self.lifetime;
        entries.push_back(Entry {
            fetch,
            until,
            unpacked,
        });
        let entries = self.entries.clone();
        tokio::spawn(async move {
            tokio::time::sleep_until(until).await;
            lock(&entries).retain(|entry| entry.until > until);
        });
    }

    /// Returns a file that `person` has fetched, and the number of files that its order had then.
    pub(super) fn find(
        &self,
        person: &Name,
        path: &str,
        file: usize,
    ) -> Option<(usize, Arc<Unpacked>)> {
        let entries = lock(&self.entries);
        let entry = entries.iter().rfind(|Entry { fetch, .. }| {
            fetch.person == *person && fetch.path == path && fetch.file == file
        })?;
        Some((entry.fetch.count, entry.unpacked.clone()))
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_testkit::parties::name;

    use super::*;
    use crate::pages::original::kind::Kind;
    use crate::pages::original::unpacked::File;

    fn keep(recent: &RecentFiles, file: usize, bytes: usize) {
        let fetch = Fetch {
            person: name("mila"),
            path: "a".to_owned(),
            file,
            count: 3,
        };
        let contents = vec![0; bytes].into();
        let files = vec![File {
            name: String::new(),
            contents,
            kind: Kind::PDF,
        }];
        let unpacked = Unpacked {
            mail: None,
            files,
            has_failed: false,
            is_superseded: false,
        };
        recent.keep(fetch, Arc::new(unpacked));
    }

    #[tokio::test]
    async fn a_file_is_kept_for_one_person_and_leaves_the_memory_by_itself() {
        // The runtime has one thread, so nothing is dropped before the test waits.
        let recent = RecentFiles {
            lifetime: Duration::ZERO,
            ..RecentFiles::default()
        };
        keep(&recent, 0, 1);
        assert!(recent.find(&name("mila"), "a", 0).is_some());
        assert!(recent.find(&name("ben"), "a", 0).is_none());
        assert!(recent.find(&name("mila"), "b", 0).is_none());

        let deadline = Instant::now() + Duration::from_mins(1);
        while !lock(&recent.entries).is_empty() {
            assert!(Instant::now() < deadline, "the file stays in memory");
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    }

    #[tokio::test]
    async fn the_oldest_file_makes_room() {
        let recent = RecentFiles::default();
        (0..3).for_each(|file| keep(&recent, file, MAX_BYTES / 2));
        let is_kept = [0, 1, 2].map(|file| recent.find(&name("mila"), "a", file).is_some());
        assert_eq!(is_kept, [false, true, true]);
    }
}

//! Tracks the requests whose answer or refusal has not been sent to the authority yet. Vaults do
//! not know whether it was sent, so the desk lists each request in a file in its data folder until
//! a person marks it as sent.
//!
//! ```text
//! letters      a line "DE <id>" for each request that is open, or whose reply is unsent
//! ```
//!
//! The file contains no orders and no subjects.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};

use bailiwick_api::request::{RequestState, RequestView};
use bailiwick_client::intake::find_request;
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_types::{Jurisdiction, RequestId};
use futures::future::join_all;

use super::state_file::StateFile;

/// The maximum number of requests that the desk reads from the vaults each time it updates its list
/// of replies that are still to be sent.
const READS_PER_REFRESH: usize = 64;

/// A request's id with its custody jurisdiction.
pub(super) type RequestKey = (Jurisdiction, RequestId);

/// The requests for which the desk still has to send an answer or a letter.
pub(super) struct LettersDue {
    pub(super) file: StateFile,
    /// The requests whose authority still needs a reply. Once a request has left the review queue,
    /// its entry has the state that was last read from the vaults.
    requests: Mutex<BTreeMap<RequestKey, Option<Box<RequestView>>>>,
}

/// The work that remains for a request in a given state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outcome {
    /// The request is in progress, or its answer has not been sent.
    Open,
    /// The request ended without data, so the authority must get a letter.
    Letter,
    /// No work remains, because the request was withdrawn, replaced or recalled.
    Nothing,
}

fn outcome(state: RequestState) -> Outcome {
    match state {
        RequestState::Refused | RequestState::NoData | RequestState::Lapsed => Outcome::Letter,
        state if !state.is_end() => Outcome::Open,
        _ => Outcome::Nothing,
    }
}

/// Returns whether a request may still be in progress, judging by its last known view.
fn may_go_on(read: &Option<Box<RequestView>>) -> bool {
    read.as_ref()
        .is_none_or(|view| outcome(view.state) == Outcome::Open)
}

fn parse(line: &str) -> Option<RequestKey> {
    let (jurisdiction, id) = line.split_once(' ')?;
    Some((jurisdiction.parse().ok()?, id.parse().ok()?))
}

impl LettersDue {
    /// Loads the tracked requests from a data folder.
    pub(super) fn open(data: &Path) -> io::Result<Self> {
        let (file, requests) = StateFile::open(data, "letters", parse)?;
        Ok(Self {
            file,
            requests: Mutex::new(requests.into_iter().map(|noted| (noted, None)).collect()),
        })
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<RequestKey, Option<Box<RequestView>>>> {
        self.requests.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns whether the desk lists this request as still needing a reply to its authority.
    pub(super) fn has(&self, jurisdiction: Jurisdiction, request: RequestId) -> bool {
        self.lock().contains_key(&(jurisdiction, request))
    }

    pub(super) fn all(&self) -> BTreeSet<RequestKey> {
        self.lock().keys().copied().collect()
    }

    /// Adds a request to the desk's list of requests whose authority still needs a reply.
    pub(super) fn note(&self, jurisdiction: Jurisdiction, request: RequestId) -> io::Result<()> {
        if self.has(jurisdiction, request) {
            return Ok(());
        }
        self.add_missing([(jurisdiction, request)].into())
    }

    /// Adds those of `found` that the list lacks.
    pub(super) fn add_missing(&self, mut found: BTreeSet<RequestKey>) -> io::Result<()> {
        let mut requests = self.lock();
        found.retain(|noted| !requests.contains_key(noted));
        self.save(requests.keys().chain(&found))?;
        requests.extend(found.into_iter().map(|noted| (noted, None)));
        Ok(())
    }

    /// Stops tracking a request once the authority has been informed.
    pub(super) fn settle(&self, jurisdiction: Jurisdiction, request: RequestId) -> io::Result<()> {
        let settled = (jurisdiction, request);
        let mut requests = self.lock();
        if requests.contains_key(&settled) {
            self.save(requests.keys().filter(|noted| **noted != settled))?;
            requests.remove(&settled);
        }
        Ok(())
    }

    fn save<'a>(&self, requests: impl Iterator<Item = &'a RequestKey>) -> io::Result<()> {
        self.file
            .save(requests.map(|(jurisdiction, request)| format!("{jurisdiction} {request}")))
    }

    /// Returns the requests that still need a reply to their authority and are not known to have
    /// ended.
    pub(super) fn still_open(&self) -> BTreeSet<RequestKey> {
        self.lock()
            .iter()
            .filter(|(_, read)| may_go_on(read))
            .map(|(noted, _)| *noted)
            .collect()
    }

    /// Chooses which of the requests that await a reply to read again from the vaults. It skips
    /// those that have ended and those in the review `queue`, whose state is known. Requests that
    /// were never read come first, and the others are chosen at random.
    fn to_read(&self, queue: &BTreeSet<RequestKey>) -> Vec<RequestKey> {
        let mut asked: Vec<(bool, u32, RequestKey)> = self
            .lock()
            .iter()
            .filter(|(noted, read)| !queue.contains(*noted) && may_go_on(read))
            .map(|(noted, read)| (read.is_some(), bailiwick_random::number(), *noted))
            .collect();
        asked.sort_unstable();
        asked
            .into_iter()
            .take(READS_PER_REFRESH)
            .map(|(_, _, noted)| noted)
            .collect()
    }

    /// Refreshes and returns the requests that still need a reply to their authority but are not in
    /// the review `queue`. They either no longer need reviewers, or have ended.
    pub(super) async fn beyond(
        &self,
        cluster: &Cluster,
        queue: &BTreeSet<RequestKey>,
    ) -> Vec<RequestView> {
        let reads = self
            .to_read(queue)
            .into_iter()
            .map(|(jurisdiction, request)| async move {
                let read = find_request(cluster, jurisdiction, request).await;
                ((jurisdiction, request), read)
            });
        for (noted, read) in join_all(reads).await {
            self.record_state(noted, read);
        }
        self.lock()
            .iter()
            .filter(|(noted, _)| !queue.contains(*noted))
            .filter_map(|(_, read)| read.as_deref().cloned())
            .collect()
    }

    fn record_state(&self, noted: RequestKey, read: Result<Option<RequestView>, CallFailure>) {
        match read {
            Ok(Some(view)) if outcome(view.state) != Outcome::Nothing => {
                // A clerk may have marked the letter as sent in the meantime, which removes the
                // entry.
                if let Some(read) = self.lock().get_mut(&noted) {
                    *read = Some(Box::new(view));
                }
            }
            // Either no letter is due, or the request ended so long ago that the vaults have
            // deleted it.
            Ok(_) => {
                if let Err(error) = self.settle(noted.0, noted.1) {
                    tracing::warn!(%error, "a request that needs no letter stays on the list");
                }
            }
            Err(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::case::Awaited;
    use bailiwick_testkit::requests::{in_review, request};

    use super::*;

    #[test]
    fn a_letter_stays_due_until_somebody_has_sent_it() -> io::Result<()> {
        let folder = tempfile::tempdir().expect("a folder");
        let jurisdiction: Jurisdiction = "DE".parse().expect("a state");
        let [first, second] = [1, 2].map(|byte| RequestId([byte; 32]));
        let noted = |letters: &LettersDue| -> Vec<RequestId> {
            letters.lock().keys().map(|(_, request)| *request).collect()
        };
        let letters = LettersDue::open(folder.path())?;
        for request in [first, second, first] {
            letters.note(jurisdiction, request)?;
        }
        let letters = LettersDue::open(folder.path())?;
        assert_eq!(noted(&letters), [first, second]);
        letters.settle(jurisdiction, first)?;
        assert_eq!(noted(&LettersDue::open(folder.path())?), [second]);

        // A folder in place of the temporary file makes every write fail.
        std::fs::create_dir(folder.path().join("letters.new"))?;
        assert!(letters.note(jurisdiction, first).is_err());
        assert!(letters.settle(jurisdiction, second).is_err());
        assert_eq!(noted(&letters), [second]);
        Ok(())
    }

    #[test]
    fn an_answer_stays_due_after_its_records_were_opened() -> io::Result<()> {
        let folder = tempfile::tempdir().expect("a folder");
        let letters = LettersDue::open(folder.path())?;
        let mut view = in_review(request("DE"), Awaited::Recipient);
        let noted = (view.request.jurisdiction, view.id);
        letters.note(noted.0, noted.1)?;
        let nobody = BTreeSet::new();
        for (state, is_left) in [
            (RequestState::Releasing, true),
            (RequestState::Disclosed, true),
            (RequestState::Delivered, true),
            (RequestState::Closed, true),
            (RequestState::Recalled, false),
        ] {
            assert_eq!(letters.to_read(&nobody), [noted], "before it is {state}");
            view.state = state;
            letters.record_state(noted, Ok(Some(view.clone())));
            assert_eq!(letters.has(noted.0, noted.1), is_left, "{state}");
        }
        assert!(letters.to_read(&nobody).is_empty());
        Ok(())
    }

    #[test]
    fn a_letter_is_due_only_if_no_data_was_disclosed() {
        for (state, expected) in [
            (RequestState::Refused, Outcome::Letter),
            (RequestState::NoData, Outcome::Letter),
            (RequestState::Approved, Outcome::Open),
            (RequestState::Disclosed, Outcome::Open),
            (RequestState::Delivered, Outcome::Open),
            (RequestState::Withdrawn, Outcome::Nothing),
        ] {
            assert_eq!(outcome(state), expected, "{state}");
        }
    }
}

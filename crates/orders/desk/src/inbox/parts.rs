//! Reads the parts of the inbox's cases. A part is stored with its case, or in a file of
//! its own if the inbox has no case for it.

use std::collections::BTreeSet;
use std::io;
use std::path::PathBuf;

use bailiwick_case::part::Part;
use bailiwick_case::{PartChange, RequestKey};
use bailiwick_types::{Name, RequestId, Timestamp};

use super::Inbox;

/// The folder of the lone parts.
pub(super) const PARTS: &str = "parts";

impl Inbox {
    /// Returns whether a request's authority still needs a reply.
    pub(crate) fn is_due(&self, request: RequestKey) -> bool {
        self.lock().due().contains(&request)
    }

    /// Returns all requests whose authority still needs a reply.
    pub(crate) fn due_replies(&self) -> BTreeSet<RequestKey> {
        self.lock().due().clone()
    }

    /// Returns when a request's reply was sent, and by whom.
    pub(crate) fn sent(&self, request: RequestKey) -> Option<(Timestamp, Name)> {
        self.part(request).sent
    }

    /// Returns a request's part, which is empty if the desk knows nothing about the request.
    pub(crate) fn part(&self, request: RequestKey) -> Part {
        self.lock()
            .part(request.1)
            .filter(|part| part.jurisdiction == request.0)
            .map_or_else(|| Part::new(request.0), Part::clone)
    }

    /// Collects a value from each part that has one. This covers years of requests, so it is for
    /// reports and background work.
    pub(crate) fn collect_parts<T>(
        &self,
        value: impl Fn(RequestKey, &Part) -> Option<T>,
    ) -> Vec<T> {
        self.lock()
            .parts()
            .filter_map(|(request, part)| value((part.jurisdiction, *request), part))
            .collect()
    }

    /// Adds what another copy of a request's part knows.
    pub(crate) fn merge_part(&self, request: RequestId, other: &Part) -> io::Result<()> {
        self.change_part(
            (other.jurisdiction, request),
            PartChange::Merged(other.clone()),
        )
    }

    /// Moves the lone parts of these requests into their cases.
    pub(super) fn gather(&self, requests: impl IntoIterator<Item = RequestKey>) -> io::Result<()> {
        requests
            .into_iter()
            .try_for_each(|request| self.change_part(request, PartChange::Gathered))
    }

    pub(super) fn part_path(&self, (jurisdiction, request): RequestKey) -> PathBuf {
        self.folder
            .join(format!("{PARTS}/{jurisdiction}-{request}"))
    }
}

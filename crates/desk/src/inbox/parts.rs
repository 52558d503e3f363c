//! Reads and changes the parts of the inbox's cases. A part is stored with its case, or in a file of
//! its own if the inbox has no case for it.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::PathBuf;

use bailiwick_daemon::files;
use bailiwick_types::{Digest, Name, RequestId, Timestamp};

use super::contents::Contents;
use super::{Inbox, checked};
use crate::case::{Case, RequestKey};
use crate::part::Part;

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

    /// Copies all cases, and the parts that belong to none of them, at one moment.
    pub(crate) fn snapshot(&self) -> (BTreeMap<Digest, Case>, BTreeMap<RequestId, Part>) {
        let contents = self.lock();
        (contents.cases().clone(), contents.lone().clone())
    }

    pub(crate) fn note_due(&self, request: RequestKey) -> io::Result<()> {
        self.update_part(request, |part| part.is_due = true)
    }

    /// Records that a request needs no reply of its own.
    pub(crate) fn settle(&self, request: RequestKey) -> io::Result<()> {
        self.update_part(request, |part| part.is_due = false)
    }

    pub(crate) fn note_sent(
        &self,
        request: RequestKey,
        by: &Name,
        now: Timestamp,
    ) -> io::Result<()> {
        self.update_part(request, |part| part.note_sent(by, now))
    }

    /// Adds what another copy of a request's part knows.
    pub(crate) fn merge_part(&self, request: RequestId, other: &Part) -> io::Result<()> {
        self.update_part((other.jurisdiction, request), |part| part.merge(other))
    }

    /// Changes a part on disk, and then in memory. A lone part moves into its case if there is one now.
    pub(crate) fn update_part(
        &self,
        request: RequestKey,
        change: impl FnOnce(&mut Part),
    ) -> io::Result<()> {
        let mut contents = self.lock();
        let held = contents.held(request.1).cloned();
        let lone = contents.lone().get(&request.1).cloned();
        let known = held.clone().or_else(|| lone.clone());
        let mut part = known.unwrap_or_else(|| Part::new(request.0));
        if part.jurisdiction != request.0 {
            return Err(io::ErrorKind::NotFound.into());
        }
        if let Some(lone) = &lone {
            part.merge(lone);
        }
        change(&mut part);
        let part = Some(part).filter(|part| !part.is_empty());
        let Some(id) = contents.home(request.1) else {
            return self.store_lone(&mut contents, request, part);
        };
        if part != held {
            let mut case = contents.cases()[&id].clone();
            case.parts.remove(&request.1);
            case.parts.extend(part.map(|part| (request.1, part)));
            self.store(&mut contents, id, case)?;
        }
        self.store_lone(&mut contents, request, None)
    }

    /// Moves the lone parts of these requests into their cases.
    pub(super) fn gather(&self, requests: impl IntoIterator<Item = RequestKey>) -> io::Result<()> {
        requests
            .into_iter()
            .try_for_each(|request| self.update_part(request, |_| {}))
    }

    /// Gives each part of a case a file of its own, before the case is deleted.
    pub(super) fn detach_parts(&self, contents: &mut Contents, id: Digest) -> io::Result<()> {
        let parts = contents.cases().get(&id).map(|case| case.parts.clone());
        for (request, part) in parts.into_iter().flatten() {
            self.store_lone(contents, (part.jurisdiction, request), Some(part))?;
        }
        Ok(())
    }

    /// Forgets whatever the parts have kept for long enough.
    pub(super) fn forget_old_parts(&self, now: Timestamp) -> io::Result<()> {
        let old = self.collect_parts(|request, part| {
            let mut kept = part.clone();
            kept.forget_old(now);
            (kept != *part).then_some(request)
        });
        old.into_iter()
            .try_for_each(|request| self.update_part(request, |part| part.forget_old(now)))
    }

    pub(super) fn part_path(&self, (jurisdiction, request): RequestKey) -> PathBuf {
        self.folder
            .join(format!("{PARTS}/{jurisdiction}-{request}"))
    }

    fn store_lone(
        &self,
        contents: &mut Contents,
        request: RequestKey,
        part: Option<Part>,
    ) -> io::Result<()> {
        let known = contents.lone().get(&request.1);
        if known == part.as_ref() {
            return Ok(());
        }
        let is_new = known.is_none();
        let path = self.part_path(request);
        match &part {
            Some(part) => checked::write(&path, part)?,
            None => {
                self.write_header(contents.count() - 1)?;
                files::optional(std::fs::remove_file(&path))?;
                files::sync_parent(&path)?;
            }
        }
        contents.set_lone(request, part);
        if is_new {
            self.note_growth(contents);
        }
        Ok(())
    }
}

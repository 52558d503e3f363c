//! A case, which has everything that the desk knows about one order.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::time::Duration;

use bailiwick_api::desk::ArrivalNotes;
use bailiwick_casework::mail::messages::{Comment, EnteredHold};
use bailiwick_casework::search_summary::SearchSummary;
use bailiwick_types::{Digest, Jurisdiction, Name, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::correspondence::{Dispatch, MailRecord};
use crate::notice::NoticeRecord;
use crate::part::Part;
use crate::plan::Step;

/// A request's id with its custody jurisdiction.
pub type RequestKey = (Jurisdiction, RequestId);

/// Everything that the desk knows about one order. The API calls its id an arrival.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Case {
    /// The title in lists, such as an e-mail's sender and subject.
    pub title: String,
    /// The time at which the files arrived.
    pub received_at: Timestamp,
    /// SHA-256 of each file.
    pub files: Vec<Digest>,
    /// What a clerk has typed in the order's form.
    pub notes: ArrivalNotes,
    /// The requests that were entered for any version of the order, oldest first.
    pub entries: Vec<EnteredOrder>,
    /// The time from the order's issue to the first entry of its present text. A stored case may
    /// lack it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub under_way: Option<RangeInclusive<Timestamp>>,
    /// The replies, reminders and yearly figures of the entries.
    #[serde(default)]
    pub parts: BTreeMap<RequestId, Part>,
    /// The results of the searches among the entries.
    #[serde(default)]
    pub searches: Vec<SearchSummary>,
    /// The holds that were entered for a preservation order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub holds: Vec<EnteredHold>,
    /// The clerk who has taken the case.
    #[serde(default)]
    pub assignee: Option<Name>,
    /// The time at which the arrival was closed because no work remained on it.
    pub closed_at: Option<Timestamp>,
    /// The time by which the authority must be told of the holds for its preservation order, until
    /// it has been. The case is kept for that long.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub confirm_holds_by: Option<Timestamp>,
    /// The correspondence.
    #[serde(default)]
    pub mail: MailRecord,
    /// The notice to the users.
    #[serde(default)]
    pub notice: NoticeRecord,
    /// The time of the backup from which the arrival was restored, until a clerk has checked its
    /// case.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub restored_from: Option<Timestamp>,
    /// The requests that have yet to be sent.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub plan: Vec<Step>,
    /// The clerks' comments, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub comments: Vec<Comment>,
    /// The size of the arrival's files on disk.
    #[serde(skip)]
    pub bytes: u64,
}

/// An order exactly as it was encrypted to the approvers for one request.
#[derive(Clone, Serialize, Deserialize)]
pub struct EnteredOrder {
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The request.
    pub request: RequestId,
    /// The order's id. A stored entry may lack it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order_id: Option<Digest>,
    /// The order's JSON.
    pub order: String,
    /// The subjects as a clerk typed them. They can have ports, which the order's JSON lacks.
    #[serde(default)]
    pub typed_subjects: String,
    /// The JSON of the clerk's findings, or `None` if the entry was stored without them.
    #[serde(default)]
    pub findings: Option<String>,
    /// SHA-256 of each of the order's files, in the order in which it lists them.
    pub files: Vec<Digest>,
    /// Whether the request is a search. A stored entry may not say so.
    #[serde(default)]
    pub is_search: bool,
}

impl Case {
    /// Returns all requests that were entered from the case.
    pub fn request_keys(&self) -> Vec<RequestKey> {
        self.entries
            .iter()
            .map(|entry| (entry.jurisdiction, entry.request))
            .collect()
    }

    /// Returns the requests whose parts the case has.
    pub(crate) fn part_keys(&self) -> Vec<RequestKey> {
        self.parts
            .iter()
            .map(|(request, part)| (part.jurisdiction, *request))
            .collect()
    }

    /// Records that the arrival's order was entered. `entry` is `None` if the order had already
    /// been entered in another way, which closes an arrival that has no requests of its own.
    pub(crate) fn note_entry(&mut self, entry: Option<EnteredOrder>, now: Timestamp) {
        if let Some(entry) = entry
            && self
                .entries
                .iter()
                .all(|known| known.request != entry.request)
        {
            let is_new_text = self
                .entries
                .last()
                .is_none_or(|last| last.order != entry.order);
            self.entries.push(entry);
            if is_new_text {
                self.under_way = Some(self.issued_at().unwrap_or_default()..=now);
            }

            self.notice.reopen();
        }

        self.closed_at = self.entries.is_empty().then_some(now);
    }

    /// Returns whether a clerk still has to enter the order, or its corrected version.
    pub fn is_waiting(&self) -> bool {
        self.mail.versions.awaits_entry()
            || (self.entries.is_empty() && self.closed_at.is_none() && !self.mail.is_aside)
    }

    /// Returns whether a clerk has to enter the order, or any part of it.
    pub(crate) fn needs_entry(&self) -> bool {
        self.is_waiting()
            || self.mail.versions.is_reopened
            || self.is_partly_entered()
            || self.planned().next().is_some()
    }

    /// Returns whether the authority is known to wait for its answer.
    pub fn is_unanswered(&self) -> bool {
        !self.mail.versions.is_withdrawn()
            && (self.needs_entry() || self.due_requests().next().is_some())
    }

    /// Returns whether the authority has an answer to the present version that it cannot open yet.
    pub(crate) fn awaits_passphrase(&self) -> bool {
        let versions = &self.mail.versions;
        let is_outdated = |sent: &Dispatch| {
            sent.completes
                .iter()
                .any(|((_, request), _)| versions.is_replaced(*request))
        };
        !versions.is_withdrawn()
            && self
                .mail
                .dispatches
                .iter()
                .any(|sent| sent.awaits_call() && !is_outdated(sent))
    }

    /// Returns the text of a field of the order's form, unless it is empty.
    pub fn typed(&self, name: &str) -> Option<&str> {
        let field = self.notes.typed.iter().find(|field| field.name == name)?;
        Some(field.value.trim()).filter(|text| !text.is_empty())
    }

    /// Returns whether the arrival has been closed for the time `kept`. A stored case may have been
    /// closed before its notice was settled, so that is checked again.
    pub(crate) fn has_expired(&self, kept: Duration, now: Timestamp) -> bool {
        self.closed_at.is_some_and(|at| at.plus(kept) <= now)
            && self.confirm_holds_by.is_none()
            && !self.is_waiting()
            && !self.mail.versions.is_reopened
            && !self.is_open_mail()
            && self.done_at().is_none_or(|at| at.plus(kept) <= now)
            && self.plan.is_empty()
            && self.mail.versions.to_stop.is_empty()
            && !self.awaits_passphrase()
            && (self.entries.is_empty() || self.is_notice_over(now))
    }

    /// Returns whether the desk may delete this e-mail early, to make room for another from an
    /// unknown sender.
    pub fn may_be_evicted(&self) -> bool {
        let may_hold = self.is_open_mail() || self.done_at().is_some();
        let is_loose = self.is_discarded() && self.cases().next().is_none();
        // Automatic replies need no clerk, so a stranger could fill the inbox with them.
        let is_filed_unseen =
            self.mail.is_auto_reply && self.mail.is_aside && self.closed_at.is_some();
        self.mail.is_untrusted && !may_hold && (is_loose || is_filed_unseen)
    }

    /// Returns whether the arrival has exactly these files, in any order.
    pub fn has_files(&self, files: &[Digest]) -> bool {
        self.files.iter().all(|file| files.contains(file))
            && files.iter().all(|file| self.files.contains(file))
    }
}

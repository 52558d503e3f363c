//! The versions of a case's order: its corrections, and its withdrawal.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_casework::form_times::FIRST_ENTRY;
use bailiwick_casework::mail::messages::OrderChange;
use bailiwick_casework::standing::{
    MissingPart, PartStanding, Stage, Standing, Whereabouts, standing,
};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::ATTACHMENTS;
use bailiwick_types::{Digest, Jurisdiction, RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use crate::{Case, EnteredOrder, RequestKey};

/// The typed fields that a clerk must read from a corrected order again. The others keep their
/// values.
const RETYPED: [&str; 5] = [
    "law",
    "scope.subjects",
    "date_order",
    "issued_at",
    FIRST_ENTRY,
];

/// The changes that an authority has made to its order.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Versions {
    /// The versions after the first, oldest first.
    pub corrections: Vec<Correction>,
    /// The authority's withdrawal of the order.
    pub withdrawal: Option<OrderChange>,
    /// The withdrawn versions that a correction has followed. They stay ended.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    earlier_withdrawals: Vec<Withdrawn>,
    /// The SHA-256 of each file of the earlier versions, and that of its wrapped form.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    superseded: Vec<(Digest, Digest)>,
    /// The requests for earlier versions. They stay among the case's entries, because the yearly
    /// sheet and the notices to users need them.
    pub replaced: BTreeSet<RequestId>,
    /// Those of them that a clerk has replaced, by entering the order with other fields.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub retyped: BTreeSet<RequestId>,
    /// Those of them that a colleague has entered again with the same text.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) taken_over: BTreeSet<RequestId>,
    /// The requests that have ended without a reply, although their order stands.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) taken_back: BTreeSet<RequestId>,
    /// Whether a clerk has sent records or a denial without the desk's e-mail.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_answered_by_hand: bool,
    /// The requests whose order an officer has signed.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub signed: BTreeSet<RequestId>,
    /// The requests that the vaults have yet to stop, each with the clerk's decision.
    pub to_stop: Vec<(RequestKey, OrderChange)>,
    /// Whether a replaced request was already answered, and was therefore not stopped.
    pub has_answered_request: bool,
    /// Whether the order was corrected before its first entry, so that the desk lacks its first
    /// date of issue.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) lacks_first_date: bool,
    /// Whether the latest correction has yet to be entered.
    awaits_entry: bool,
    /// Whether the order has lost its requests without an answer, and must be entered again.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_reopened: bool,
    /// The jurisdictions for which the present version is meant, and in which its request has yet
    /// to be entered. The flag says whether that request is a search.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub missing: BTreeSet<(Jurisdiction, bool)>,
    /// The results of the present version's look-ups. They are kept because look-ups have a daily
    /// budget.
    #[serde(skip_serializing_if = "Whereabouts::is_empty")]
    pub whereabouts: Whereabouts,
}

/// A withdrawal, with the versions of the order that it ends.
#[derive(Clone, Serialize, Deserialize)]
pub struct Withdrawn {
    /// The clerk's decision.
    pub change: OrderChange,
    /// How many of the case's entries it ends, from the first.
    pub entries: usize,
    /// The SHA-256 of each file of the withdrawn version, if that was never entered.
    pub unentered_files: Vec<Digest>,
}

/// A later version of an order. Its files stay with its message.
#[derive(Clone, Serialize, Deserialize)]
pub struct Correction {
    /// The decision that has made it the order.
    pub change: OrderChange,
    files: Vec<Digest>,
    received_at: Timestamp,
    /// The deadline of the version before, unless that had been answered.
    earlier_due: Option<Timestamp>,
}

impl Versions {
    /// Returns the number of corrections, which identifies the present version.
    pub fn count(&self) -> usize {
        self.corrections.len()
    }

    pub(crate) fn awaits_entry(&self) -> bool {
        self.awaits_entry
    }

    /// Returns whether the authority has withdrawn the order.
    pub fn is_withdrawn(&self) -> bool {
        self.withdrawal.is_some()
    }

    /// Returns whether a request is for an earlier version.
    pub fn is_replaced(&self, request: RequestId) -> bool {
        self.replaced.contains(&request)
    }

    /// Returns whether a correction or the withdrawal rests on a message.
    pub fn rests_on(&self, message: Digest) -> bool {
        self.corrections
            .iter()
            .map(|correction| &correction.change)
            .chain(&self.withdrawal)
            .any(|change| change.message == message)
    }

    /// Returns the message of a corrected version that has this file.
    pub fn message_with(&self, file: &Digest) -> Option<Digest> {
        self.corrections
            .iter()
            .find(|correction| correction.files.contains(file))
            .map(|correction| correction.change.message)
    }

    /// Returns the file of an earlier version whose wrapped form has this SHA-256.
    pub fn original_of(&self, wrapped: &Digest) -> Option<Digest> {
        self.superseded
            .iter()
            .find_map(|(original, own)| (own == wrapped).then_some(*original))
    }

    /// Records files that a correction supersedes, each with the SHA-256 of its wrapped form.
    pub(crate) fn supersede(&mut self, files: Vec<(Digest, Digest)>) {
        for file in files {
            if !self.superseded.contains(&file) {
                self.superseded.push(file);
            }
        }
    }

    /// Records that the present version needs no entry, or no further one.
    pub(crate) fn end_wait(&mut self) {
        self.is_reopened = false;
        self.awaits_entry = false;
    }

    /// Records that a request was entered from the version that had `count` corrections. The
    /// request must be stopped if a colleague has changed the order in the meantime.
    pub(crate) fn note_entry(&mut self, count: usize, request: Option<RequestKey>) {
        let newer = self.corrections.get(count);
        match newer {
            Some(_) => self.replaced.extend(request.map(|(_, id)| id)),
            None => {
                self.is_reopened = false;
                self.awaits_entry = false;
            }
        }

        let change = newer
            .map(|newer| &newer.change)
            .or(self.withdrawal.as_ref());
        self.to_stop.extend(request.zip(change.cloned()));
    }
}

impl Case {
    /// Returns whether the order has been entered in only some of the jurisdictions that it is
    /// meant for.
    pub fn is_partly_entered(&self) -> bool {
        !self.mail.versions.is_withdrawn()
            && self.current_entries().next().is_some()
            && !self.missing_parts().is_empty()
    }

    /// Returns every withdrawal that a clerk has recorded, oldest first.
    pub fn withdrawals(&self) -> Vec<Withdrawn> {
        self.mail
            .versions
            .earlier_withdrawals
            .iter()
            .cloned()
            .chain(self.present_withdrawal())
            .collect()
    }

    fn present_withdrawal(&self) -> Option<Withdrawn> {
        Some(Withdrawn {
            change: self.mail.versions.withdrawal.clone()?,
            entries: self.entries.len(),
            unentered_files: match self.current_entries().next() {
                Some(_) => Vec::new(),
                None => self.order_files().to_vec(),
            },
        })
    }

    /// Returns the requests that have yet to be entered for the present version.
    pub fn missing_parts(&self) -> Vec<MissingPart> {
        self.standing().missing().to_vec()
    }

    /// Returns the parts that the order lacks because their requests, which are among `views`, were
    /// taken back.
    pub fn taken_back(&self, views: &[RequestView], now: Timestamp) -> Vec<PartStanding> {
        let versions = &self.mail.versions;
        if versions.is_withdrawn() {
            return Vec::new();
        }

        let mut current = views.to_vec();
        current.retain(|view| self.current_entries().any(|entry| entry.request == view.id));
        let mut parts = PartStanding::taken_back(&current, now);
        parts.retain(|part| !versions.whereabouts.left_out.contains(&part.jurisdiction));
        parts
    }

    /// Returns the standing that the order would have while each of its requests waits.
    pub fn standing(&self) -> Standing {
        let versions = &self.mail.versions;
        let entered = self.current_entries().map(|entry| PartStanding {
            jurisdiction: entry.jurisdiction,
            is_search: entry.is_search,
            stage: Stage::Waiting,
        });
        let announced = versions
            .missing
            .iter()
            .map(|(jurisdiction, is_search)| PartStanding::missing(*jurisdiction, *is_search));
        let parts: Vec<PartStanding> = entered.chain(announced).collect();
        standing(&versions.whereabouts, &parts, false)
    }

    /// Iterates over the entries of the order's present version.
    pub fn current_entries(&self) -> impl DoubleEndedIterator<Item = &EnteredOrder> {
        self.entries
            .iter()
            .filter(|entry| !self.mail.versions.is_replaced(entry.request))
    }

    /// Iterates over the present version's entries whose requests have not been taken back.
    pub fn standing_entries(&self) -> impl Iterator<Item = &EnteredOrder> {
        self.current_entries()
            .filter(|entry| !self.mail.versions.taken_back.contains(&entry.request))
    }

    /// Counts the present version's requests in a jurisdiction that have been taken back.
    pub fn count_taken_back(&self, jurisdiction: Jurisdiction) -> usize {
        self.current_entries()
            .filter(|entry| entry.jurisdiction == jurisdiction)
            .filter(|entry| self.mail.versions.taken_back.contains(&entry.request))
            .count()
    }

    /// Returns the jurisdictions whose request was taken back without a successor, and which are
    /// not yet known to be missing. Once a result has been sent, they are all that keeps the order
    /// on the to-do list.
    pub(crate) fn lost_requests(&self) -> Vec<(Jurisdiction, bool)> {
        let versions = &self.mail.versions;
        if versions.is_withdrawn() {
            return Vec::new();
        }

        let is_lost = |entry: &&EnteredOrder| {
            let jurisdiction = entry.jurisdiction;
            !versions.missing.contains(&(jurisdiction, entry.is_search))
                && !versions.whereabouts.left_out.contains(&jurisdiction)
                && self
                    .standing_entries()
                    .all(|other| other.jurisdiction != jurisdiction)
        };
        self.current_entries()
            .filter(is_lost)
            .map(|entry| (entry.jurisdiction, entry.is_search))
            .collect()
    }

    /// Iterates over the present version's requests that still need their reply.
    pub fn due_requests(&self) -> impl Iterator<Item = RequestKey> {
        self.current_entries()
            .filter(|entry| {
                self.parts
                    .get(&entry.request)
                    .is_some_and(|part| part.is_due)
            })
            .map(|entry| (entry.jurisdiction, entry.request))
    }

    /// Returns the SHA-256 of each file of the present version.
    pub fn order_files(&self) -> &[Digest] {
        let latest = self.mail.versions.corrections.last();
        latest.map_or(&self.files, |latest| &latest.files)
    }

    /// Returns the SHA-256 of each file that reviewers get: those of the present version, and then
    /// the wrapped files of earlier ones.
    pub fn files_to_enter(&self) -> Vec<Digest> {
        let present = self.order_files();
        let wrapped = self
            .mail
            .versions
            .superseded
            .iter()
            .filter(|(original, _)| !present.contains(original))
            .map(|(_, wrapped)| wrapped);
        present
            .iter()
            .chain(wrapped)
            .take(ATTACHMENTS)
            .copied()
            .collect()
    }

    /// Returns the time at which the present version arrived.
    pub fn version_received_at(&self) -> Timestamp {
        let latest = self.mail.versions.corrections.last();
        latest.map_or(self.received_at, |latest| latest.received_at)
    }

    /// Corrects the time at which the present version arrived.
    pub(crate) fn set_received_at(&mut self, at: Timestamp) {
        match self.mail.versions.corrections.last_mut() {
            Some(latest) => latest.received_at = at,
            None => self.received_at = at,
        }
    }

    /// Returns the deadline of an order that allows this much time. A correction can bring the
    /// deadline of an unanswered order forward, but never extends it.
    pub fn deadline(&self, allowed: Duration) -> Timestamp {
        let own = self.version_received_at().plus(allowed);
        let latest = self.mail.versions.corrections.last();
        latest
            .and_then(|latest| latest.earlier_due)
            .map_or(own, |earlier| earlier.min(own))
    }

    /// Makes `message` the order of this case, whose id is `id`. `earlier_due` is the case's
    /// deadline, unless it has been answered. Repeating the call has no further effect.
    pub(crate) fn correct(
        &mut self,
        id: Digest,
        message: &Self,
        change: OrderChange,
        earlier_due: Option<Timestamp>,
    ) {
        let latest = self.mail.versions.corrections.last();
        let present = latest.map_or(id, |latest| latest.change.message);
        if present == change.message && !self.mail.versions.is_withdrawn() {
            return;
        }

        let withdrawn = self.present_withdrawal();
        self.stop_requests(&change);
        let versions = &mut self.mail.versions;
        versions
            .replaced
            .extend(self.entries.iter().map(|entry| entry.request));
        versions.lacks_first_date |= self.entries.is_empty();
        versions.earlier_withdrawals.extend(withdrawn);
        versions.withdrawal = None;
        versions.awaits_entry = true;

        versions.corrections.push(Correction {
            change,
            files: message.files.clone(),
            received_at: message.received_at,
            earlier_due,
        });
        self.notes
            .typed
            .retain(|field| !RETYPED.contains(&field.name.as_str()));

        self.notes.emergency |= message.mail.is_emergency();
        self.searches.clear();
        self.closed_at = None;
    }

    /// Records that the authority has withdrawn the order. Repeating the call has no further
    /// effect.
    pub(crate) fn withdraw(&mut self, change: OrderChange) {
        if self.mail.versions.is_withdrawn() {
            return;
        }
        self.stop_requests(&change);
        // A case with requests is closed once its users need no notice.
        if self.entries.is_empty() {
            self.closed_at = Some(change.at);
        }
        self.confirm_holds_by = None;
        self.mail.versions.end_wait();
        self.mail.versions.withdrawal = Some(change);
    }

    fn stop_requests(&mut self, change: &OrderChange) {
        let requests: Vec<_> = self
            .current_entries()
            .map(|entry| ((entry.jurisdiction, entry.request), change.clone()))
            .collect();
        self.mail.versions.to_stop.extend(requests);
        self.cancel_steps(change, |_| true);
        self.mail.versions.missing.clear();
        self.mail.versions.whereabouts = Whereabouts::default();
    }
}

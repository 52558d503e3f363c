//! Part of step 6 of a release: finds a genuine record that is in the request's scope but missing
//! from the logged selection.
//!
//! If a voting vault has frozen a different list than the logged one, the approver asks it for that
//! list. An extra record must be signed by an edge in the approver's trust file, so no vault can
//! invent one, and a single such record outweighs any number of votes. The list is read to the end,
//! because the logged one may have replaced a record with another. A phone number confirmed between
//! a listed number and the window also counts, because it has replaced the listed number.
//!
//! A single lying vault must not be able to block releases either, so a record is ignored if an
//! honest list could lack it:
//!
//! ```text
//! it came later       it was sealed just before the list was frozen, or afterwards
//! it came twice       the list has a record with the same id, perhaps from the previous key period
//! it is retracted     reviewers of both committees had agreed to that
//! it was due          it is older than the approver's policy allows, or its period is closed
//! ```
//! In these cases the majority of the vaults decides ([`super::ConfirmedSelection`]). The majority
//! also decides if a vault does not show its list in time. It decides for a search too, because a
//! search lists sessions, and a session's header does not prove that the session has anything to
//! find.
//!
//! Records erased at a subject's request are not excused, because the log does not say whose they
//! were. A vault that keeps and shows them blocks releases about that subject until the approvers'
//! owners remove it from their trust files.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_envelope::block::BatchManifest;
use bailiwick_envelope::evidence::EvidenceRecord;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::label::Label;
use bailiwick_envelope::layout::Layout;
use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_envelope::retraction::Retraction;
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_types::limits::SELECTION_RECORDS;
use bailiwick_types::{KeyId, RecordId, RequestId, SessionId, Timestamp};

use crate::checks::labels::VerifiedLabels;
use crate::checks::request::LoggedRequest;
use crate::evidence::EvidencePage;
use crate::follower::LogFollower;
use crate::key_lifecycle::KeyLifecycle;
use crate::trust::{JurisdictionTrust, PolicyCopies};

/// The longest time that a sealed block can take to reach the vaults. It covers the tolerances for
/// an edge's clock and for the end of a session.
const IN_FLIGHT: Duration = Duration::from_secs(90);
/// The time that a vault which disputes the logged selection has to send its own, long enough for
/// it to restart. After that, the majority of vaults decides. The same time is added for every
/// [`RECORDS_SHOWN_PER_MINUTE`] records in the logged selection, so the largest gets eleven
/// minutes.
const SHOWING: Duration = Duration::from_mins(1);
/// The number of records that a vault must show in each further `SHOWING`. With a 20 KB session
/// header for each record, this is 3 MB a second.
const RECORDS_SHOWN_PER_MINUTE: usize = 10_000;

/// A genuine record that the logged selection lacks without a valid reason. Only
/// [`ListedRecords::compare`] creates this type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OmittedRecord {
    request: RequestId,
    position: RecordPosition,
}

impl OmittedRecord {
    /// Returns whether the record is missing from the given request's selection in the given
    /// partition.
    pub(crate) fn belongs_to(&self, request: RequestId, partition: u16) -> bool {
        (self.request, self.position.partition) == (request, partition)
    }
}

/// The state of comparing a disagreeing vault's list with the logged selection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ListComparison {
    /// The vault has not shown its whole list yet. Ask for the next page, or for the same page
    /// again.
    Unfinished,
    /// The vault has shown its whole list, and the logged selection lacks nothing.
    Complete,
    /// The vault has shown a record that the logged selection lacks.
    Omitted(OmittedRecord),
    /// The vault did not show its whole list in time.
    TimedOut,
}

/// A partition's part of the logged selection, with which another vault's list is compared page by
/// page. It owns copies of all the data that it needs, so a slow vault blocks no other work.
pub struct ListedRecords {
    request: LoggedRequest,
    trust: JurisdictionTrust,
    lifecycle: KeyLifecycle,
    retention: Option<RetentionTerms>,
    partition: u16,
    layout: Layout,
    frozen_at: Timestamp,
    /// The positions of the listed records, in ascending order.
    positions: Vec<RecordPosition>,
    ids: BTreeSet<RecordId>,
    /// See [`VerifiedLabels::carried`].
    carried: Vec<ScopeLine>,
    retractions: Vec<Retraction>,
    /// The number of records that the other vault has shown so far.
    shown_records: u32,
}

impl ListedRecords {
    /// Collects a partition's verified records. Returns `None` if `labels` belongs to another
    /// request or its selection is not logged.
    pub fn new(
        (labels, partition): (&VerifiedLabels, u16),
        request: &LoggedRequest,
        follower: &LogFollower,
        trust: &JurisdictionTrust,
        policies: &PolicyCopies,
    ) -> Option<Self> {
        let history = follower.facts().request(request.id())?;
        let (_, whole_selection) = labels.parts().first()?;
        let (_, frozen) = history.selection(*whole_selection)?;
        if labels.request() != request.id() {
            return None;
        }

        let records = labels
            .records()
            .iter()
            .filter(|record| record.position.partition == partition);
        let policy = policies.get(trust.jurisdiction());

        Some(Self {
            request: request.clone(),
            trust: trust.clone(),
            lifecycle: follower.key_lifecycle().clone(),
            retention: policy.and_then(|policy| policy.statement().terms.retention),
            partition,
            layout: follower.partitions().layout(),
            frozen_at: frozen.logged_at,
            positions: records.clone().map(|record| record.position).collect(),
            ids: records.map(|record| record.record).collect(),
            carried: labels.carried().to_vec(),
            retractions: labels.retractions().in_effect_at(follower, frozen.index),
            shown_records: 0,
        })
    }

    /// Returns the index of the next record that the vault should show. Use it as the `from` of the
    /// next page.
    pub fn next_index(&self) -> u32 {
        self.shown_records
    }

    /// Compares the next page of the vault's list with the logged selection. `page` is `None` if
    /// the vault did not answer, and an empty page ends the list. `waited` is the time since the
    /// first page was requested.
    pub fn compare(&mut self, page: Option<&EvidencePage>, waited: Duration) -> ListComparison {
        if self.request.request().purpose == Purpose::Search {
            return ListComparison::Complete;
        }

        if let Some(page) = page {
            if let Some(record) = self.first_omitted_record(page) {
                return ListComparison::Omitted(record);
            }
            let Some(last) = page.records.last() else {
                return ListComparison::Complete;
            };

            // Advance by at least one record for each page, whatever indexes the vault sends.
            self.shown_records = last.index.max(self.shown_records).saturating_add(1);
            if self.shown_records >= SELECTION_RECORDS {
                return ListComparison::Complete;
            }
        }

        // A selection has at most 100,000 records.
        let more = (self.positions.len() / RECORDS_SHOWN_PER_MINUTE) as u32;
        if waited < SHOWING * (1 + more) {
            ListComparison::Unfinished
        } else {
            ListComparison::TimedOut
        }
    }

    /// Returns the first record of a page that the logged selection lacks without a valid reason.
    fn first_omitted_record(&self, page: &EvidencePage) -> Option<OmittedRecord> {
        let mut records = page
            .records
            .iter()
            .filter(|record| {
                let position = record.label.position(self.partition);
                self.positions.binary_search(&position).is_err()
            })
            .peekable();
        records.peek()?;

        let sessions: BTreeMap<SessionId, &SessionHeader> = page
            .sessions
            .iter()
            .map(|header| (header.id(), header))
            .collect();

        records.find_map(|record| {
            let header = sessions.get(&record.label.sid)?;
            self.check_if_omitted(page, header, record)
        })
    }

    /// Returns a record of the session `header` as omitted if an edge wrote it into this partition,
    /// it is in the request's scope, and nothing excuses its absence.
    fn check_if_omitted(
        &self,
        page: &EvidencePage,
        header: &SessionHeader,
        record: &EvidenceRecord,
    ) -> Option<OmittedRecord> {
        let label = &record.label;
        let body = &header.body;
        let is_its_block = |manifest: &BatchManifest| {
            (manifest.sid, manifest.block) == (label.sid, label.block)
                && manifest.block < body.max_block
        };
        let block = page
            .blocks
            .iter()
            .find(|block| is_its_block(&block.manifest))?;
        let manifest = &block.manifest;

        let partition = self.partition;
        let is_here = self
            .layout
            .of_kinds(&label.subject, &[label.category])
            .any(|found| found == partition)
            && body.shard.partition == partition
            && body.shard.jurisdiction == self.trust.jurisdiction()
            && body.edge == label.edge;

        let ends_carried =
            |line: &ScopeLine| line.covers(&label.subject, label.category, label.minute);
        let is_asked_for =
            self.request.request().covers(label) || self.carried.iter().any(ends_carried);
        if !is_here || !is_asked_for || self.is_explained(body.kid, manifest, label) {
            return None;
        }

        let edge = self.trust.edge(&body.edge)?;
        header.verify_signature(edge).ok()?;
        manifest.verify(edge, &block.signature).ok()?;

        let leaf = label.manifest_leaf(&record.alpha, &record.ciphertext_hash);
        manifest.includes(label.index, &leaf, &record.proof).ok()?;
        Some(OmittedRecord {
            request: self.request.id(),
            position: label.position(partition),
        })
    }

    fn is_explained(&self, kid: KeyId, manifest: &BatchManifest, label: &Label) -> bool {
        let came_later = manifest.edge_time.plus(IN_FLIGHT) > self.frozen_at;
        let came_twice = self.ids.contains(&label.record);
        let due = |terms: RetentionTerms| terms.due_at(label.category, label.minute);
        let was_due = self
            .retention
            .is_some_and(|terms| due(terms) <= self.frozen_at);
        let is_closed = self.lifecycle.closing(kid).is_some() || self.lifecycle.has_attested(kid);
        let is_retracted = self.retractions.iter().any(|retraction| {
            retraction.covers(
                &label.subject,
                label.category,
                label.minute,
                manifest.edge_time,
            )
        });

        came_later || came_twice || was_due || is_closed || is_retracted
    }
}

//! Of step 6: a record that was written, lies in the request's scope, and is missing from the logged list.
//!
//! A voter that has frozen another list than the logged one is asked for its own. What that one has besides was signed
//! by an edge that the own trust file names, so that no vault can invent it: one such record outweighs any number of
//! voters. Its list is read to the end, since the logged one may have another record in the place of one that it lacks.
//! A number that was confirmed between a listed one and the window is such a record too: it has ended the listed one.
//! But one voter that lies must not stop releases, either, by what an honest list lacks with good reason:
//!
//! ```text
//! it came later       sealed a moment before the list was frozen, or after it
//! it came twice       the list has a record of the same id, perhaps of the key period before
//! it was due          older than the own policy allows, or of a period that the log has closed
//! ```
//! Then more than half of the voters decide ([`super::ConfirmedSelection`]). So they do when a voter has not shown its
//! list in the time that it has. And so they do of a search, whose list has sessions: a header shows that there was one, and
//! not that anything in it can be found. Not here: records that a subject had erased. The log does not say whose they were; a
//! voter that keeps and shows them stops releases about this subject until people take it out of their trust files.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_envelope::block::BatchManifest;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::label::Label;
use bailiwick_envelope::partition::partition_of;
use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_types::limits::SELECTION_RECORDS;
use bailiwick_types::{KeyId, RecordId, RequestId, SessionId, Timestamp};

use crate::checks::labels::VerifiedLabels;
use crate::checks::request::LoggedRequest;
use crate::evidence::{EvidencePage, EvidenceRecord};
use crate::follower::LogFollower;
use crate::key_lifecycle::KeyLifecycle;
use crate::trust::{JurisdictionTrust, PolicyCopies};

/// How long a sealed block may be on its way to its shard: the tolerance of an edge's clock, and of a session's end.
const IN_FLIGHT: Duration = Duration::from_secs(90);
/// How long the votes wait until a voter has shown its list, so that it may restart meanwhile: this, and as long again
/// for every [`SHOWN_MEANWHILE`] records of the logged one. The longest list has eleven minutes.
const SHOWING: Duration = Duration::from_secs(60);
/// With a header of 20 KB for each record that is 3 MB a second.
const SHOWN_MEANWHILE: usize = 10_000;

/// A record that the logged list lacks without a reason. Only [`ListedRecords::compare`] makes one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OmittedRecord {
    request: RequestId,
    position: RecordPosition,
}

impl OmittedRecord {
    /// Whether it is missing from a partition's part of this request's list.
    pub(crate) fn is_of(&self, request: RequestId, partition: u16) -> bool {
        (self.request, self.position.partition) == (request, partition)
    }
}

/// What a voter has shown of its own list, where that is another one than is logged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ListComparison {
    /// Not all of it yet: the next page is to be asked for, or the same once more.
    Unfinished,
    /// All of it. The logged list lacks nothing.
    Complete,
    /// A record that the logged list lacks.
    Omitted(OmittedRecord),
    /// Not all of it in the time that a voter has.
    TimedOut,
}

/// A partition's part of the logged list, with which another voter's is compared page by page. It has copies of all that
/// it needs: nothing else waits while a voter shows its list.
pub struct ListedRecords {
    request: LoggedRequest,
    trust: JurisdictionTrust,
    life: KeyLifecycle,
    retention: Option<RetentionTerms>,
    /// The partition, and how many there are.
    partition: (u16, u16),
    frozen_at: Timestamp,
    /// Ascending.
    positions: Vec<RecordPosition>,
    ids: BTreeSet<RecordId>,
    /// See [`VerifiedLabels::carried`].
    carried: Vec<ScopeLine>,
    /// How many records the voter has shown.
    shown: u32,
}

impl ListedRecords {
    /// The verified records of a partition. `None` when they are of another request, or their selection is not logged.
    pub fn new(
        (labels, partition): (&VerifiedLabels, u16),
        request: &LoggedRequest,
        follower: &LogFollower,
        trust: &JurisdictionTrust,
        policies: &PolicyCopies,
    ) -> Option<Self> {
        let history = follower.facts().request(request.id())?;
        let (_, whole) = labels.parts().first()?;
        let (_, frozen) = history.selection(*whole)?;
        if labels.request() != request.id() {
            return None;
        }
        let records = labels
            .records()
            .iter()
            .filter(|record| record.position.partition == partition);
        let policy = policies.of(trust.jurisdiction());
        Some(Self {
            request: request.clone(),
            trust: trust.clone(),
            life: follower.key_lifecycle().clone(),
            retention: policy.and_then(|policy| policy.statement().terms.retention),
            partition: (partition, follower.partitions().count()),
            frozen_at: frozen.logged_at,
            positions: records.clone().map(|record| record.position).collect(),
            ids: records.map(|record| record.record).collect(),
            carried: labels.carried().to_vec(),
            shown: 0,
        })
    }

    /// The index of the next record that the voter is to show: the `from` of the next page.
    pub fn next_index(&self) -> u32 {
        self.shown
    }

    /// Compares the next page of the voter's list, `None` when the voter did not answer, so long after the first one was
    /// asked for. An empty page ends the list.
    pub fn compare(&mut self, page: Option<&EvidencePage>, waited: Duration) -> ListComparison {
        if self.request.request().purpose == Purpose::Search {
            return ListComparison::Complete;
        }
        if let Some(page) = page {
            if let Some(record) = self.lacks(page) {
                return ListComparison::Omitted(record);
            }
            let Some(last) = page.records.last() else {
                return ListComparison::Complete;
            };
            // Whatever a voter says, each page goes on by a record.
            self.shown = last.index.max(self.shown).saturating_add(1);
            if self.shown >= SELECTION_RECORDS {
                return ListComparison::Complete;
            }
        }
        // A selection has at most 100,000 records.
        let more = (self.positions.len() / SHOWN_MEANWHILE) as u32;
        match waited < SHOWING * (1 + more) {
            true => ListComparison::Unfinished,
            false => ListComparison::TimedOut,
        }
    }

    /// The first record of a page that the list lacks without a reason.
    fn lacks(&self, page: &EvidencePage) -> Option<OmittedRecord> {
        let mut records = page
            .records
            .iter()
            .filter(|record| {
                let position = record.label.position(self.partition.0);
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
            self.omitted(page, header, record)
        })
    }

    /// A record of which this session is, if it was written into this partition, is asked for, and nothing explains
    /// why the list lacks it.
    fn omitted(
        &self,
        page: &EvidencePage,
        header: &SessionHeader,
        record: &EvidenceRecord,
    ) -> Option<OmittedRecord> {
        let (label, body) = (&record.label, &header.body);
        let of_block = |manifest: &BatchManifest| {
            (manifest.sid, manifest.block) == (label.sid, label.block)
                && manifest.block < body.max_block
        };
        let block = page.blocks.iter().find(|block| of_block(&block.manifest))?;
        let manifest = &block.manifest;
        let (partition, count) = self.partition;
        let is_here = partition_of(&label.subject, count) == partition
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
        let is_closed = self.life.closing(kid).is_some() || self.life.has_attested(kid);
        came_later || came_twice || was_due || is_closed
    }
}

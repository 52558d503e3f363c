//! Part of step 6 of a release: the logged selection must contain every record of the request's
//! subjects that the logged indexes list (docs/decisions/0019-index-of-a-period.md).
//!
//! The vaults log an index of a key period's records when the period ends. After that, a vault
//! cannot omit one of these records from a selection without logging its erasure.
//!
//! ```text
//! indexes checked    those logged before the selection was frozen, with no record due yet
//! may be missing     records outside the scope, retracted ones, and those whose erasure is logged
//! ```
//! Indexes do not cover current periods, other partitions than the home group, records that arrived
//! more than a day late, or the sessions that a search selects. For those, the vaults' lists decide
//! ([`super::ConfirmedSelection`]).

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::index::{
    IndexError, IndexedRecord, IndexedSubject, PeriodIndex, ShownRecord, ShownSubject,
};
use bailiwick_envelope::partition::partition_of;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_envelope::retraction::Retraction;
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_types::{KeyId, Minute, RequestId, SelectionId, SubjectPseudonym, Timestamp};

use crate::checks::checkpoint::{CheckpointReference, FoldedCheckpoint};
use crate::checks::labels::VerifiedLabels;
use crate::checks::request::LoggedRequest;
use crate::evidence::EvidencePage;
use crate::follower::LogFollower;
use crate::trust::{JurisdictionTrust, PolicyCopies};

/// The largest number of subjects in one query. A vault answers for as many as fit in a message.
const PAGE: usize = 1024;

/// Proof that the logged selection has every matching record of the logged indexes. Only
/// [`IndexVerifier::finish`] creates this type.
#[derive(Clone, Debug)]
pub struct IndexedSelection {
    request: RequestId,
    parts: Vec<(u16, SelectionId)>,
}

impl IndexedSelection {
    /// Returns whether `labels` has the request and parts that were compared with the indexes.
    pub(crate) fn matches_labels(&self, labels: &VerifiedLabels) -> bool {
        self.request == labels.request() && self.parts == labels.parts()
    }
}

/// The reason that a selection fails the comparison with the logged indexes.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum IndexRefusal {
    /// The labels were verified for another request, or their selection is not logged.
    #[error("the labels belong to another request, or to a selection that is not logged")]
    OtherRequest,
    /// The leader did not send the index's entries for a subject.
    #[error("the vault does not show the index of period {0}")]
    NotShown(KeyId),
    /// The entries that the leader sent do not match the logged index. It has lost records or is
    /// hiding them.
    #[error("the vault shows a different index of period {kid} than the logged one: {source}")]
    Shown {
        /// The key period of the index.
        kid: KeyId,
        /// The reason that the entries do not match.
        source: IndexError,
    },
    /// A record is gone, and the log does not say that it was erased.
    #[error(
        "a record in the log's index of period {0} is missing, and the log does not say that it \
         was erased"
    )]
    Gone(KeyId),
    /// The selection lacks a record that the leader still has and has shown.
    #[error("the list lacks a record of {minute} that is in the log's index of period {kid}")]
    Omitted {
        /// The key period of the record.
        kid: KeyId,
        /// When the record was observed.
        minute: Minute,
    },
}

/// Compares a request's selection with the logged indexes of key periods, page by page.
pub struct IndexVerifier {
    result: IndexedSelection,
    tree: CheckpointReference,
    /// The indexes to check, each with the first number of partitions as the log gave it then. A
    /// growth does not change the home group's subjects.
    indexes: Vec<(PeriodIndex, u16)>,
    scope: Vec<ScopeLine>,
    subjects: Vec<SubjectPseudonym>,
    /// The number of (index, subject) pairs already checked, ordered by index and then by subject.
    checked_pairs: usize,
    /// The records in the home group's part of the selection.
    listed: BTreeSet<RecordPosition>,
    /// The retractions that were in effect when the selection was fixed.
    retractions: Vec<Retraction>,
    /// The missing records that one of those covers, unless they were stored at another time.
    unproven: Vec<MissingRecord>,
}

/// A record that an index lists for a subject, and that the selection lacks.
struct MissingRecord {
    index: PeriodIndex,
    subject: SubjectPseudonym,
    record: IndexedRecord,
}

impl IndexVerifier {
    /// Creates a verifier for a request's verified selection.
    ///
    /// # Errors
    /// Returns [`IndexRefusal::OtherRequest`] if `labels` is not a logged selection of this
    /// request.
    pub fn new(
        (checkpoint, follower): (&FoldedCheckpoint, &LogFollower),
        request: &LoggedRequest,
        labels: &VerifiedLabels,
        (trust, policies): (&JurisdictionTrust, &PolicyCopies),
        now: Timestamp,
    ) -> Result<Self, IndexRefusal> {
        if labels.request() != request.id() {
            return Err(IndexRefusal::OtherRequest);
        }

        let history = follower.facts().request(request.id());
        let whole_selection = labels.parts().first();
        let (_, frozen) = history
            .zip(whole_selection)
            .and_then(|(history, (_, whole))| history.selection(*whole))
            .ok_or(IndexRefusal::OtherRequest)?;

        // With several partitions, the home group fixed its own part of the selection before the
        // other partitions fixed theirs.
        let partitions = follower.partitions();
        let frozen = partitions
            .own_part_leaf(request.id())
            .unwrap_or(frozen.index);

        let retention = policies
            .get(trust.jurisdiction())
            .and_then(|policy| policy.statement().terms.retention);

        // The leader deletes records by log time.
        let now = now.max(follower.log_time());
        let is_search = request.request().purpose == Purpose::Search;
        let indexes = follower.indexes().iter().filter(|(index, leaf)| {
            !is_search
                && (trust.indexes_from..frozen).contains(leaf)
                && !index.is_due(now, retention)
        });

        let scope = [&request.request().scope[..], labels.carried()].concat();
        let subjects: BTreeSet<_> = scope.iter().map(|line| line.subject).collect();
        let records = labels.records().iter().map(|record| record.position);
        Ok(Self {
            result: IndexedSelection {
                request: request.id(),
                parts: labels.parts().to_vec(),
            },
            tree: checkpoint.reference(),
            indexes: indexes
                .map(|(index, leaf)| (*index, partitions.layout_at(*leaf).first()))
                .collect(),
            scope,
            subjects: subjects.into_iter().collect(),
            checked_pairs: 0,
            listed: records.filter(|position| position.partition == 0).collect(),
            retractions: labels.retractions().in_effect_at(follower, frozen),
            unproven: Vec::new(),
        })
    }

    /// Iterates over the scope lines for a subject whose records this index could list.
    fn relevant_scope_lines(
        &self,
        index: &PeriodIndex,
        subject: SubjectPseudonym,
    ) -> impl Iterator<Item = &ScopeLine> {
        self.scope
            .iter()
            .filter(move |line| line.subject == subject && index.meets(line))
    }

    /// Iterates over the (index, subject) pairs that remain to be checked, each with its position
    /// among all pairs. Only subjects in the home group are included.
    fn unchecked_pairs(&self) -> impl Iterator<Item = (usize, PeriodIndex, SubjectPseudonym)> {
        let subjects = self.subjects.len();
        (self.checked_pairs..self.indexes.len() * subjects).filter_map(move |position| {
            let (index, partitions) = self.indexes[position / subjects];
            let subject = self.subjects[position % subjects];
            let is_asked_for = partition_of(&subject, partitions) == 0
                && self.relevant_scope_lines(&index, subject).next().is_some();
            is_asked_for.then_some((position, index, subject))
        })
    }

    /// Returns the subjects to ask the vault about next. The list is empty when all are checked.
    pub fn next_subjects(&self) -> Vec<IndexedSubject> {
        self.unchecked_pairs()
            .take(PAGE)
            .map(|(_, index, subject)| index.subject(subject))
            .collect()
    }

    /// Compares the selection with the vault's answer for the next subjects. The answer must cover
    /// at least the first of them.
    ///
    /// # Errors
    /// [`IndexRefusal`] names the first key period that fails.
    pub fn verify_page(&mut self, page: &[ShownSubject]) -> Result<(), IndexRefusal> {
        let pairs: Vec<_> = self.unchecked_pairs().take(page.len().max(1)).collect();
        if let (Some((_, index, _)), []) = (pairs.first(), page) {
            return Err(IndexRefusal::NotShown(index.kid));
        }
        for ((position, index, subject), shown_subject) in pairs.into_iter().zip(page) {
            self.compare(&index, subject, shown_subject)?;
            self.checked_pairs = position + 1;
        }
        Ok(())
    }

    fn compare(
        &mut self,
        index: &PeriodIndex,
        subject: SubjectPseudonym,
        shown_subject: &ShownSubject,
    ) -> Result<(), IndexRefusal> {
        let kid = index.kid;
        let records = shown_subject
            .verify(&index.subject(subject), index)
            .map_err(|source| IndexRefusal::Shown { kid, source })?;
        let tree = (self.tree.size, &self.tree.root);
        let erased: BTreeSet<_> = shown_subject
            .erasures
            .iter()
            .filter(|erasure| erasure.is_logged(tree))
            .flat_map(|erasure| &erasure.entries)
            .collect();

        for record in records {
            match record {
                ShownRecord::Erased(entry) if !erased.contains(entry) => {
                    return Err(IndexRefusal::Gone(kid));
                }
                ShownRecord::Kept(record)
                    if self.is_missing_from_selection(index, subject, record) =>
                {
                    let minute = record.minute;
                    let may_cover = |retraction: &Retraction| {
                        retraction.filter.has_label(index.category, minute)
                            && retraction.names(&subject)
                    };
                    if !self.retractions.iter().any(may_cover) {
                        return Err(IndexRefusal::Omitted { kid, minute });
                    }

                    self.unproven.push(MissingRecord {
                        index: *index,
                        subject,
                        record: *record,
                    });
                }
                ShownRecord::Erased(_) | ShownRecord::Kept(_) => {}
            }
        }

        Ok(())
    }

    /// Returns whether a record is in the request's scope but missing from the selection.
    fn is_missing_from_selection(
        &self,
        index: &PeriodIndex,
        subject: SubjectPseudonym,
        record: &IndexedRecord,
    ) -> bool {
        let position = RecordPosition {
            partition: 0,
            sid: record.sid,
            block: record.block,
            index: record.index,
        };
        self.relevant_scope_lines(index, subject)
            .any(|line| line.from <= record.minute && record.minute < line.to)
            && !self.listed.contains(&position)
    }

    /// Returns the next missing records for which the vault must prove when they were stored.
    pub fn next_retracted(&self) -> Vec<IndexedRecord> {
        self.unproven
            .iter()
            .take(PAGE)
            .map(|missing| missing.record)
            .collect()
    }

    /// Excuses the missing records whose blocks, by their edges' signatures, were stored in a
    /// retraction's time. The page must excuse at least one.
    ///
    /// # Errors
    /// [`IndexRefusal::Omitted`] if it does not.
    pub fn verify_retracted(
        &mut self,
        page: &EvidencePage,
        trust: &JurisdictionTrust,
    ) -> Result<(), IndexRefusal> {
        // A session's id is the hash of its header, so the vault cannot name another edge.
        let edges: BTreeMap<_, _> = page
            .sessions
            .iter()
            .filter_map(|header| Some((header.id(), trust.edge(&header.body.edge)?)))
            .collect();
        let times: BTreeMap<_, _> = page
            .blocks
            .iter()
            .filter_map(|block| {
                let manifest = &block.manifest;
                let edge = edges.get(&manifest.sid)?;
                manifest.verify(edge, &block.signature).ok()?;
                Some(((manifest.sid, manifest.block), manifest.edge_time))
            })
            .collect();

        let before = self.unproven.len();
        let retractions = &self.retractions;
        self.unproven.retain(|missing| {
            let MissingRecord {
                index,
                subject,
                record,
            } = missing;
            times.get(&(record.sid, record.block)).is_none_or(|at| {
                !retractions
                    .iter()
                    .any(|known| known.covers(subject, index.category, record.minute, *at))
            })
        });

        if self.unproven.len() < before {
            return Ok(());
        }

        self.check_all_proven()
    }

    fn check_all_proven(&self) -> Result<(), IndexRefusal> {
        self.unproven.first().map_or(Ok(()), |missing| {
            let kid = missing.index.kid;
            let minute = missing.record.minute;
            Err(IndexRefusal::Omitted { kid, minute })
        })
    }

    /// Returns the proof that the selection is complete.
    ///
    /// # Errors
    /// Returns [`IndexRefusal::NotShown`] if a subject has not been checked yet, and
    /// [`IndexRefusal::Omitted`] if a missing record is not proven to be retracted.
    pub fn finish(self) -> Result<IndexedSelection, IndexRefusal> {
        self.check_all_proven()?;
        let unchecked = self.unchecked_pairs().next();
        match unchecked {
            Some((_, index, _)) => Err(IndexRefusal::NotShown(index.kid)),
            None => Ok(self.result),
        }
    }
}

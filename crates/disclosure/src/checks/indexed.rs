//! Of step 6: the logged list has every record that the log's indexes of key periods have of the request's subjects
//! (docs/decisions/0019-index-of-a-period.md). An index was logged when its period was over: whoever wants to leave out a
//! record now must have an erasure logged.
//!
//! ```text
//! asked for    indexes logged before the list was frozen, of which no record is due yet
//! explained    records outside the scope, and those that a leaf says were erased
//! ```
//! Not here: records of periods that last, of further partitions, and such as came more than a day late; nor the sessions that
//! a search selects, of which no index says anything. About those the voters' lists decide ([`super::ConfirmedSelection`]).

use std::collections::BTreeSet;

use bailiwick_envelope::index::{
    IndexError, IndexedRecord, IndexedSubject, PeriodIndex, ShownRecord, ShownSubject,
};
use bailiwick_envelope::partition::partition_of;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_envelope::selection::RecordPosition;
use bailiwick_types::{KeyId, Minute, RequestId, SelectionId, SubjectPseudonym, Timestamp};

use crate::checks::checkpoint::{CheckpointReference, FoldedCheckpoint};
use crate::checks::labels::VerifiedLabels;
use crate::checks::request::LoggedRequest;
use crate::follower::LogFollower;
use crate::trust::{JurisdictionTrust, PolicyCopies};

/// Most subjects that are asked about at once; a vault shows as many of them as fit a message.
const PAGE: usize = 1024;

/// The logged list has all that the log's indexes have. Only [`IndexVerifier::finish`] makes one.
#[derive(Clone, Debug)]
pub struct IndexedSelection {
    request: RequestId,
    parts: Vec<(u16, SelectionId)>,
}

impl IndexedSelection {
    /// Whether these are the parts that were compared.
    pub(crate) fn is_of(&self, labels: &VerifiedLabels) -> bool {
        self.request == labels.request() && self.parts == labels.parts()
    }
}

/// Why a list is not taken for complete by an index.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum IndexRefusal {
    /// The labels were verified for another request, or their selection is not logged.
    #[error("the labels belong to another request, or to a selection that is not logged")]
    OtherRequest,
    /// The leader does not show what an index has.
    #[error("the vault does not show the index of period {0}")]
    NotShown(KeyId),
    /// The leader shows something else: it has lost records, or hides them.
    #[error("the vault shows a different index of period {kid} than the logged one: {source}")]
    Shown {
        /// The period.
        kid: KeyId,
        /// What is wrong with it.
        source: IndexError,
    },
    /// A record is gone, and the log does not say that it was erased.
    #[error(
        "a record in the log's index of period {0} is missing, and the log does not say that it \
         was erased"
    )]
    Gone(KeyId),
    /// The list lacks a record that the leader still has, and shows.
    #[error("the list lacks a record of {minute} that is in the log's index of period {kid}")]
    Omitted {
        /// The period.
        kid: KeyId,
        /// When the record was observed.
        minute: Minute,
    },
}

/// Compares a request's list with the log's indexes, page by page.
pub struct IndexVerifier {
    result: IndexedSelection,
    tree: CheckpointReference,
    /// Each with the number of partitions that there were.
    indexes: Vec<(PeriodIndex, u16)>,
    scope: Vec<ScopeLine>,
    subjects: Vec<SubjectPseudonym>,
    /// How many pairs of an index and a subject are done, of all of them in this order.
    done: usize,
    /// The home group's part of the list.
    listed: BTreeSet<RecordPosition>,
}

impl IndexVerifier {
    /// A verifier for the verified list of a request.
    ///
    /// # Errors
    /// [`IndexRefusal::OtherRequest`].
    pub fn new(
        (checkpoint, follower): (&FoldedCheckpoint, &LogFollower),
        request: &LoggedRequest,
        labels: &VerifiedLabels,
        (trust, policies): (&JurisdictionTrust, &PolicyCopies),
        now: Timestamp,
    ) -> Result<Self, IndexRefusal> {
        let together = labels.request() == request.id();
        let history = follower.facts().request(request.id());
        let whole = labels.parts().first().filter(|_| together);
        let (_, frozen) = history
            .zip(whole)
            .and_then(|(history, (_, whole))| history.selection(*whole))
            .ok_or(IndexRefusal::OtherRequest)?;
        // Where there are several groups, the home group froze its part before the others.
        let partitions = follower.partitions();
        let frozen = partitions
            .own_part_leaf(request.id())
            .unwrap_or(frozen.index);

        let retention = policies
            .of(trust.jurisdiction())
            .and_then(|policy| policy.statement().terms.retention);
        // The leader deletes by the log's time.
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
                .map(|(index, leaf)| (*index, partitions.count_at(*leaf)))
                .collect(),
            scope,
            subjects: subjects.into_iter().collect(),
            done: 0,
            listed: records.filter(|at| at.partition == 0).collect(),
        })
    }

    /// The lines of the scope that ask for records of a subject in an index.
    fn lines(
        &self,
        index: &PeriodIndex,
        subject: SubjectPseudonym,
    ) -> impl Iterator<Item = &ScopeLine> {
        self.scope
            .iter()
            .filter(move |line| line.subject == subject && index.meets(line))
    }

    /// What is still to be shown: the home group's subjects in each index, with their numbers among all pairs.
    fn open(&self) -> impl Iterator<Item = (usize, PeriodIndex, SubjectPseudonym)> {
        let subjects = self.subjects.len();
        (self.done..self.indexes.len() * subjects).filter_map(move |at| {
            let ((index, partitions), subject) =
                (self.indexes[at / subjects], self.subjects[at % subjects]);
            let is_asked_for = partition_of(&subject, partitions) == 0
                && self.lines(&index, subject).next().is_some();
            is_asked_for.then_some((at, index, subject))
        })
    }

    /// Of whom the next page is to be asked for; nobody when all was shown.
    pub fn next_subjects(&self) -> Vec<IndexedSubject> {
        self.open()
            .take(PAGE)
            .map(|(_, index, subject)| index.subject(subject))
            .collect()
    }

    /// Compares the list with what was shown of the first of them, at least of one.
    ///
    /// # Errors
    /// [`IndexRefusal`] names the first period of which something is wrong.
    pub fn page(&mut self, page: &[ShownSubject]) -> Result<(), IndexRefusal> {
        let open: Vec<_> = self.open().take(page.len().max(1)).collect();
        if let (Some((_, index, _)), []) = (open.first(), page) {
            return Err(IndexRefusal::NotShown(index.kid));
        }
        for ((at, index, subject), shown) in open.into_iter().zip(page) {
            self.compare(&index, subject, shown)?;
            self.done = at + 1;
        }
        Ok(())
    }

    fn compare(
        &self,
        index: &PeriodIndex,
        subject: SubjectPseudonym,
        shown: &ShownSubject,
    ) -> Result<(), IndexRefusal> {
        let kid = index.kid;
        let records = shown
            .verify(&index.subject(subject), index)
            .map_err(|source| IndexRefusal::Shown { kid, source })?;
        let tree = (self.tree.size, &self.tree.root);
        let erased: BTreeSet<_> = shown
            .erasures
            .iter()
            .filter(|one| one.is_logged(tree))
            .flat_map(|one| &one.entries)
            .collect();
        for record in records {
            match record {
                ShownRecord::Erased(entry) if !erased.contains(entry) => {
                    return Err(IndexRefusal::Gone(kid));
                }
                ShownRecord::Kept(record) if self.lacks(index, subject, record) => {
                    let minute = record.minute;
                    return Err(IndexRefusal::Omitted { kid, minute });
                }
                ShownRecord::Erased(_) | ShownRecord::Kept(_) => {}
            }
        }
        Ok(())
    }

    /// Whether the request asks for a record that is not on the list.
    fn lacks(
        &self,
        index: &PeriodIndex,
        subject: SubjectPseudonym,
        record: &IndexedRecord,
    ) -> bool {
        let mut lines = self.lines(index, subject);
        let position = RecordPosition {
            partition: 0,
            sid: record.sid,
            block: record.block,
            index: record.index,
        };
        lines.any(|line| line.from <= record.minute && record.minute < line.to)
            && !self.listed.contains(&position)
    }

    /// The list, once everything was shown.
    ///
    /// # Errors
    /// [`IndexRefusal::NotShown`].
    pub fn finish(self) -> Result<IndexedSelection, IndexRefusal> {
        let open = self.open().next();
        match open {
            Some((_, index, _)) => Err(IndexRefusal::NotShown(index.kid)),
            None => Ok(self.result),
        }
    }
}

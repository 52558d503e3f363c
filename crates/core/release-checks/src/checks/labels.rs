//! Step 7 of a release: every selected record must be genuine and lie within the request's scope.
//!
//! The approver checks a record by its label, the unencrypted part. It verifies the edge's
//! signature on the session header, the session's id and key certificate, and that the keys are not
//! due for destruction. It then checks every field of the label against the request, verifies that
//! the edge's signed block manifest includes the record, and recomputes the record's key input `x`.
//! A search selects sessions instead of records, and [`search`] checks those.

mod search;

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::block::BatchManifest;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::evidence::{EvidenceRecord, ProvenLeaf};
use bailiwick_envelope::header::{HeaderError, SessionHeader, VerifiedHeader};
use bailiwick_envelope::keys::SignatureError;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::numbers::CarriedNumbers;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_envelope::search::SearchEntry;
use bailiwick_envelope::selection::{RecordPosition, Selection};
use bailiwick_tlog::{InclusionVerifier, VerifyError};
use bailiwick_types::{
    Category, CertificateId, Digest, KeyId, Name, RecordId, RequestId, SelectionId, SessionId,
    Timestamp,
};

use crate::checks::doubtful::DoubtfulRecords;
use crate::checks::partitions::TouchedPartitions;
use crate::checks::quorum::QuorumCertificate;
use crate::checks::request::LoggedRequest;
use crate::checks::retractions::SignedRetractions;
use crate::evidence::{EvidenceBlock, EvidencePage, PAGE_RECORDS};
use crate::key_lifecycle::KeptPeriods;
use crate::trust::{JurisdictionTrust, Seat};

/// A record that an edge wrote and that lies within the request's scope. For a search, it is one
/// number or address to look for in one session.
#[derive(Clone, Copy, Debug)]
pub(crate) struct VerifiedRecord {
    pub(crate) position: RecordPosition,
    pub(crate) record: RecordId,
    pub(crate) category: Category,
    pub(crate) x: Digest,
}

/// A session whose header is signed by a trusted edge.
#[derive(Clone, Debug)]
pub(crate) struct SessionEvidence {
    pub(crate) header: VerifiedHeader,
    pub(crate) certificate: CertificateId,
    pub(crate) kid: KeyId,
    edge_key: IdentityKey,
    erase_by: Timestamp,
}

/// The complete list of a selection's verified record labels, in the selection's order. Only
/// [`LabelVerifier::finish`] creates this type.
#[derive(Clone, Debug)]
pub struct VerifiedLabels {
    request: RequestId,
    records: Vec<VerifiedRecord>,
    sessions: BTreeMap<SessionId, SessionEvidence>,
    parts: Vec<(u16, SelectionId)>,
    carried: Vec<ScopeLine>,
    retractions: SignedRetractions,
}

impl VerifiedLabels {
    /// Lets the list lack the records of those of these retractions that were in effect when it was
    /// fixed.
    #[must_use]
    pub fn with_retractions(mut self, retractions: SignedRetractions) -> Self {
        self.retractions = retractions;
        self
    }

    pub(crate) fn retractions(&self) -> &SignedRetractions {
        &self.retractions
    }

    /// Returns the request's id.
    pub fn request(&self) -> RequestId {
        self.request
    }

    /// Returns the number of records.
    pub fn len(&self) -> usize {
        self.records.len()
    }

    /// Returns whether the list has no records.
    pub fn is_empty(&self) -> bool {
        self.records.is_empty()
    }

    /// Iterates over the records in order, yielding each one's recomputed key input `x` and its
    /// kind.
    pub fn inputs(&self) -> impl Iterator<Item = (Digest, Category)> {
        self.records
            .iter()
            .map(|record| (record.x, record.category))
    }

    /// Iterates over the key certificates under which the records are sealed.
    pub fn certificates(&self) -> impl Iterator<Item = CertificateId> {
        self.sessions.values().map(|session| session.certificate)
    }

    /// Returns the key periods in which the records are sealed.
    pub fn periods(&self) -> BTreeSet<KeyId> {
        self.sessions.values().map(|session| session.kid).collect()
    }

    /// Returns the time at which the keys of each period involved are due for destruction.
    pub(crate) fn period_erasure_times(&self) -> BTreeMap<KeyId, Timestamp> {
        self.sessions
            .values()
            .map(|session| (session.kid, session.erase_by))
            .collect()
    }

    /// Returns whether any key involved is due for destruction, and no logged hold or request keeps
    /// it.
    pub(crate) fn is_overdue(&self, kept_periods: &KeptPeriods, now: Timestamp) -> bool {
        self.sessions
            .values()
            .any(|session| session.erase_by <= now && !kept_periods.contains(&session.kid))
    }

    /// Returns the id of the selection that each involved partition froze. The home group's is the
    /// whole selection.
    pub fn parts(&self) -> &[(u16, SelectionId)] {
        &self.parts
    }

    /// Returns, for each selected phone number that was confirmed before the request's time window,
    /// the time from its confirmation to the start of that window. If the subject has an unselected
    /// phone record in that time, the selected number had already been replaced.
    pub(crate) fn carried(&self) -> &[ScopeLine] {
        &self.carried
    }

    pub(crate) fn records(&self) -> &[VerifiedRecord] {
        &self.records
    }

    pub(crate) fn sessions(&self) -> &BTreeMap<SessionId, SessionEvidence> {
        &self.sessions
    }
}

/// The reason that the evidence for a selection is refused. The fault lies with the vault that sent
/// it or the edge that wrote it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LabelRefusal {
    /// The approvals belong to another request.
    #[error("the approvals belong to another request")]
    OtherRequest,
    /// A page has more records than [`PAGE_RECORDS`].
    #[error("a page of {0} records is too long")]
    Page(usize),
    /// A page is empty although more records are expected.
    #[error("a page is empty although records are missing")]
    EmptyPage,
    /// The vault sent more records than the logged selection has.
    #[error("more records than the {0} in the logged selection")]
    TooMany(u32),
    /// A page does not continue where the previous one ended, or the pages end too early.
    #[error("record {got} was sent where record {expected} belongs")]
    Index {
        /// The index of the record that was expected.
        expected: u32,
        /// The index that was sent, or the number of records received if the pages ended early.
        got: u32,
    },
    /// The session's edge is not in the approver's trust file.
    #[error("edge {0} is not in the trust file")]
    UnknownEdge(Name),
    /// A session's header is refused.
    #[error("the header of session {sid} is refused")]
    Header {
        /// The session.
        sid: SessionId,
        /// The reason that the header is refused.
        source: HeaderError,
    },
    /// A session's key period belongs to no certificate that the approvals cover.
    #[error("session {0} is sealed under a certificate that the approvals do not cover")]
    Certificate(SessionId),
    /// A session's keys are due for destruction, and no logged hold or request keeps them.
    #[error("the keys of session {0} are due for destruction")]
    EraseBy(SessionId),
    /// A search selects a session whose keys are due for destruction before the search ends.
    /// Approvers would have to keep the keys just for the search.
    #[error("the keys of session {0} are due for destruction before the search ends")]
    EndsBeforeSearch(SessionId),
    /// A session belongs to another jurisdiction.
    #[error("session {0} belongs to another jurisdiction")]
    Jurisdiction(SessionId),
    /// A block's manifest lacks a valid signature by the edge.
    #[error("the manifest of block {block} of session {sid} is refused")]
    Manifest {
        /// The session.
        sid: SessionId,
        /// The block.
        block: u16,
        /// The reason that the signature is refused.
        source: SignatureError,
    },
    /// The vault did not send the session of a record or a block.
    #[error("session {0} was not sent")]
    NoSession(SessionId),
    /// A record's block was not sent, or is outside its session.
    #[error("block {block} of session {sid} was not sent or is outside the session")]
    NoBlock {
        /// The session.
        sid: SessionId,
        /// The block.
        block: u16,
    },
    /// A label lies outside the request's scope, or names a different edge than its session. Phone
    /// numbers confirmed before a window are in scope only if they are all from the same minute,
    /// apart from later ones that are doubtful. A last address is in scope only in the first minute
    /// of its window.
    #[error("the label of record {index} lies outside the request")]
    OutOfScope {
        /// The record's index in the selection.
        index: u32,
    },
    /// A record or part was sent for the wrong partition, for a partition that the request does not
    /// involve, or out of order.
    #[error(
        "partition {0}: not part of the request, out of order, or not the partition of the \
         record's subject"
    )]
    Partition(u16),
    /// A partition's part of the selection is not in that partition's log, under the root that the
    /// home group logged.
    #[error("the selection of partition {partition} is not in its log")]
    PartNotLogged {
        /// The partition.
        partition: u16,
    },
    /// The records sent for a partition differ from the part that the partition froze.
    #[error("the records shown of partition {partition} are not the ones that it froze")]
    PartDiffers {
        /// The partition.
        partition: u16,
    },
    /// A block is not in its partition's log, under the root that the home group logged.
    #[error("block {block} of session {sid} is not in the log of its partition")]
    BlockNotLogged {
        /// The session.
        sid: SessionId,
        /// The block.
        block: u16,
    },
    /// A record is listed twice or out of order.
    #[error("record {index} is listed twice or out of order")]
    Order {
        /// The record's index in the selection.
        index: u32,
    },
    /// A record's label, commitment `alpha` or ciphertext differs from what the edge wrote.
    #[error("record {index} differs from the one in its block")]
    NotWritten {
        /// The record's index in the selection.
        index: u32,
        /// The reason that the inclusion proof fails.
        source: VerifyError,
    },
}

/// A partition's part of the selection.
#[derive(Debug)]
struct Part {
    partition: u16,
    begin: usize,
    selection: Selection,
}

/// Verifies a selection's evidence page by page, partition by partition in ascending order.
#[derive(Debug)]
pub struct LabelVerifier<'a> {
    request: &'a LoggedRequest,
    quorum: &'a QuorumCertificate,
    partitions: &'a TouchedPartitions,
    trust: &'a JurisdictionTrust,
    now: Timestamp,
    kept_periods: KeptPeriods,
    /// The only approver whose parts of the sessions are kept, if the others' are not needed.
    seat: Option<Seat>,
    /// The partitions' parts of the selection whose verification has begun, each with the number of
    /// records before it. Only the last can be incomplete.
    parts: Vec<Part>,
    sessions: BTreeMap<SessionId, SessionEvidence>,
    blocks: BTreeMap<(SessionId, u16), BatchManifest>,
    proofs: InclusionVerifier,
    /// For a search, the cached entries of the most recent session.
    searched: Option<(SessionId, Vec<SearchEntry>)>,
    carried: CarriedNumbers,
    doubtful: DoubtfulRecords,
    records: Vec<VerifiedRecord>,
}

impl<'a> LabelVerifier<'a> {
    /// Creates a verifier for the selection that a quorum approved. If a period's keys are due for
    /// destruction, its records are accepted only if the period is in `kept_periods`.
    ///
    /// # Errors
    /// [`LabelRefusal::OtherRequest`] when the approvals belong to another request.
    pub fn new(
        request: &'a LoggedRequest,
        quorum: &'a QuorumCertificate,
        partitions: &'a TouchedPartitions,
        trust: &'a JurisdictionTrust,
        (now, kept_periods): (Timestamp, KeptPeriods),
    ) -> Result<Self, LabelRefusal> {
        let belong_together = quorum.request() == request.id()
            && quorum.checkpoint() == request.checkpoint()
            && partitions.request() == request.id()
            && partitions.checkpoint() == request.checkpoint();
        if !belong_together {
            return Err(LabelRefusal::OtherRequest);
        }

        Ok(Self {
            request,
            quorum,
            partitions,
            trust,
            now,
            kept_periods,
            seat: None,
            parts: Vec::new(),
            sessions: BTreeMap::new(),
            blocks: BTreeMap::new(),
            proofs: InclusionVerifier::default(),
            searched: None,
            carried: CarriedNumbers::default(),
            doubtful: DoubtfulRecords::default(),
            records: Vec::new(),
        })
    }

    /// Keeps only this approver's part of each verified session. The whole headers of a search over
    /// several years would take a gigabyte.
    #[must_use]
    pub fn for_seat(mut self, seat: Seat) -> Self {
        self.seat = Some(seat);
        self
    }

    /// Also accepts a carried number that only these records have replaced.
    #[must_use]
    pub fn with_doubtful(mut self, doubtful: DoubtfulRecords) -> Self {
        self.doubtful = doubtful;
        self
    }

    /// Returns the index of the next expected record in a partition's part. Use it as the `from` of
    /// the next page.
    pub fn next_index(&self, partition: u16) -> u32 {
        match self.parts.last() {
            Some(part) if part.partition == partition => (self.records.len() - part.begin) as u32,
            _ => 0,
        }
    }

    /// Returns whether all records of a partition's part have been verified.
    pub fn is_complete(&self, partition: u16) -> bool {
        let Some((index, part)) = self
            .parts
            .iter()
            .enumerate()
            .find(|(_, part)| part.partition == partition)
        else {
            return false;
        };
        self.records_through_part(index) - part.begin == part.selection.count as usize
    }

    /// Returns the total number of records up to the end of the part at position `position`.
    fn records_through_part(&self, position: usize) -> usize {
        self.parts
            .get(position + 1)
            .map_or(self.records.len(), |next| next.begin)
    }

    /// Verifies the next page of evidence from the home group.
    ///
    /// # Errors
    /// [`LabelRefusal`] names the first record, block or session that fails.
    pub fn verify_page(&mut self, page: &EvidencePage) -> Result<(), LabelRefusal> {
        if self.parts.is_empty() {
            let part = self.partitions.home_part(self.quorum.selection());
            self.begin(0, part.ok_or(LabelRefusal::Partition(0))?)?;
        }
        self.verify_partition_page(0, page)
    }

    /// Verifies the next page of evidence from a partition other than the home group. `part` is the
    /// leaf in which that partition logged its part of the selection.
    ///
    /// # Errors
    /// [`LabelRefusal`] names the part, or the first record, block or session that fails.
    pub fn part_page(
        &mut self,
        partition: u16,
        part: &ProvenLeaf,
        page: &EvidencePage,
    ) -> Result<(), LabelRefusal> {
        let has_begun = self
            .parts
            .last()
            .is_some_and(|last| last.partition == partition);
        if !has_begun {
            let refusal = LabelRefusal::PartNotLogged { partition };
            let LeafContent::Part(selection) = &part.leaf.content else {
                return Err(refusal);
            };
            if selection.request != self.request.id()
                || self.partitions.verify_inclusion(partition, part).is_err()
            {
                return Err(refusal);
            }

            self.begin(partition, selection.clone())?;
        }

        self.verify_partition_page(partition, page)
    }

    /// Starts a partition's part. It must be the next partition that the request involves, and the
    /// previous part must be complete.
    fn begin(&mut self, partition: u16, selection: Selection) -> Result<(), LabelRefusal> {
        let expected = self.partitions.partitions().nth(self.parts.len());
        let is_complete = |part: &Part| self.is_complete(part.partition);
        if expected != Some(partition) || !self.parts.last().is_none_or(is_complete) {
            return Err(LabelRefusal::Partition(partition));
        }

        let begin = self.records.len();
        self.parts.push(Part {
            partition,
            begin,
            selection,
        });
        Ok(())
    }

    fn verify_partition_page(
        &mut self,
        partition: u16,
        page: &EvidencePage,
    ) -> Result<(), LabelRefusal> {
        if self
            .parts
            .last()
            .is_none_or(|part| part.partition != partition)
        {
            return Err(LabelRefusal::Partition(partition));
        }

        if page.records.len() > PAGE_RECORDS {
            return Err(LabelRefusal::Page(page.records.len()));
        }

        // Each record has one session and one block, so a page never needs more of either than the
        // limit on records.
        if page.sessions.len() > PAGE_RECORDS || page.blocks.len() > PAGE_RECORDS {
            let longest = page.sessions.len().max(page.blocks.len());
            return Err(LabelRefusal::Page(longest));
        }

        // A caller asks for pages until the list is complete, so empty pages could keep it asking
        // forever.
        if page.records.is_empty() && !self.is_complete(partition) {
            return Err(LabelRefusal::EmptyPage);
        }

        for header in &page.sessions {
            self.verify_session(header)?;
        }

        self.blocks.clear();
        for block in &page.blocks {
            self.verify_block(block)?;
        }

        for record in &page.records {
            let verified = match self.request.request().purpose {
                Purpose::Search => self.search_entry(partition, record)?,
                Purpose::Identify | Purpose::History => self.verify_record(partition, record)?,
            };
            self.records.push(verified);
        }

        Ok(())
    }

    /// Returns the verified list, which must be as long as the logged selection.
    ///
    /// # Errors
    /// [`LabelRefusal::Index`] when records are missing.
    pub fn finish(mut self) -> Result<VerifiedLabels, LabelRefusal> {
        let expected = self.quorum.selection().count;
        let got = self.records.len() as u32;
        if expected != got {
            return Err(LabelRefusal::Index { expected, got });
        }

        self.check_parts()?;

        // Drop sessions that have no selected record, because they are not part of the release.
        let mut used: BTreeMap<SessionId, SessionEvidence> = BTreeMap::new();
        for record in &self.records {
            let sid = record.position.sid;
            if let Some(session) = self.sessions.remove(&sid) {
                used.insert(sid, session);
            }
        }

        // The home group has joined all parts, so its replicas can confirm the whole selection.
        let whole_selection = (0, self.quorum.selection().id());
        let other_parts = self
            .parts
            .iter()
            .filter(|part| part.partition > 0)
            .map(|part| (part.partition, part.selection.id()));

        Ok(VerifiedLabels {
            parts: std::iter::once(whole_selection)
                .chain(other_parts)
                .collect(),
            request: self.request.id(),
            records: self.records,
            sessions: used,
            carried: self.carried.lines(),
            retractions: SignedRetractions::default(),
        })
    }

    /// Checks that every partition involved was read, and that its records are exactly the part
    /// that it froze. A vault therefore cannot omit records that another group has found.
    fn check_parts(&self) -> Result<(), LabelRefusal> {
        for (index, partition) in self.partitions.partitions().enumerate() {
            let part = self
                .parts
                .get(index)
                .ok_or(LabelRefusal::PartNotLogged { partition })?;
            let inputs = self.records[part.begin..self.records_through_part(index)]
                .iter()
                .map(|record| (record.x, record.category));

            // With one partition, that partition's records are the whole selection, which
            // `VerifiedSelection` compares with the log afterwards.
            let is_unpartitioned = self.partitions.count() == 1;
            if !is_unpartitioned && Selection::of(self.request.id(), inputs) != part.selection {
                return Err(LabelRefusal::PartDiffers { partition });
            }
        }

        Ok(())
    }

    fn verify_session(&mut self, header: &SessionHeader) -> Result<(), LabelRefusal> {
        let sid = header.id();
        if self.sessions.contains_key(&sid) {
            return Ok(());
        }

        let body = &header.body;
        if body.shard.jurisdiction != self.request.request().jurisdiction {
            return Err(LabelRefusal::Jurisdiction(sid));
        }

        let edge_key = *self
            .trust
            .edge(&body.edge)
            .ok_or_else(|| LabelRefusal::UnknownEdge(body.edge.clone()))?;
        let (certificate, period) = self
            .certificate_for_period(&body.kid)
            .ok_or(LabelRefusal::Certificate(sid))?;
        let erase_by = certificate.body().periods[period].erase_by;
        if erase_by <= self.now && !self.kept_periods.contains(&body.kid) {
            return Err(LabelRefusal::EraseBy(sid));
        }

        let kid = body.kid;
        let mut header = header
            .clone()
            .verify_under(certificate.body(), &edge_key)
            .map_err(|source| LabelRefusal::Header { sid, source })?;
        if let Some(seat) = self.seat {
            header.keep_only_part(seat.role, seat.slot);
        }

        let evidence = SessionEvidence {
            header,
            certificate: certificate.id(),
            kid,
            edge_key,
            erase_by,
        };
        self.sessions.insert(sid, evidence);

        Ok(())
    }

    fn certificate_for_period(&self, kid: &KeyId) -> Option<(&'a VerifiedCertificate, usize)> {
        self.quorum
            .certificates()
            .values()
            .find_map(|certificate| Some((certificate, certificate.period_of(kid)?)))
    }

    fn verify_block(&mut self, block: &EvidenceBlock) -> Result<(), LabelRefusal> {
        let manifest = &block.manifest;
        let sid = manifest.sid;
        let number = manifest.block;
        let session = self
            .sessions
            .get(&sid)
            .ok_or(LabelRefusal::NoSession(sid))?;
        if number >= session.header.body().max_block {
            return Err(LabelRefusal::NoBlock { sid, block: number });
        }

        let partition = session.header.body().shard.partition;
        if partition > 0 && !self.is_logged(partition, block) {
            return Err(LabelRefusal::BlockNotLogged { sid, block: number });
        }

        manifest
            .verify(&session.edge_key, &block.signature)
            .map_err(|source| LabelRefusal::Manifest {
                sid,
                block: number,
                source,
            })?;
        self.blocks.insert((sid, number), manifest.clone());

        Ok(())
    }

    /// Returns whether a block's manifest is in its partition's log, under the root that the home
    /// group logged. The manifest has the session's id, so this also proves the session header.
    fn is_logged(&self, partition: u16, block: &EvidenceBlock) -> bool {
        let hash = block.manifest.hash();
        block.logged.as_ref().is_some_and(|proven| {
            matches!(&proven.leaf.content, LeafContent::Block { manifest } if *manifest == hash)
                && self.partitions.verify_inclusion(partition, proven).is_ok()
        })
    }

    /// Checks that a record's index follows the previous one, and stays within the logged count.
    fn check_index(&self, partition: u16, index: u32) -> Result<(), LabelRefusal> {
        let expected = self.next_index(partition);
        if expected != index {
            return Err(LabelRefusal::Index {
                expected,
                got: index,
            });
        }

        let part_count = self.parts.last().map_or(0, |part| part.selection.count);
        let total_count = self.quorum.selection().count;
        if index >= part_count || self.records.len() as u32 >= total_count {
            return Err(LabelRefusal::TooMany(part_count.min(total_count)));
        }
        Ok(())
    }

    /// Checks that a record's position comes after the previous record's.
    fn check_order(&self, position: RecordPosition, index: u32) -> Result<(), LabelRefusal> {
        let last = self.records.last();
        if last.is_some_and(|last| last.position >= position) {
            Err(LabelRefusal::Order { index })
        } else {
            Ok(())
        }
    }

    fn verify_record(
        &mut self,
        partition: u16,
        record: &EvidenceRecord,
    ) -> Result<VerifiedRecord, LabelRefusal> {
        let index = record.index;
        self.check_index(partition, index)?;
        let label = &record.label;
        let sid = label.sid;
        let block = label.block;

        let session = self
            .sessions
            .get(&sid)
            .ok_or(LabelRefusal::NoSession(sid))?;
        let manifest = self
            .blocks
            .get(&(sid, block))
            .ok_or(LabelRefusal::NoBlock { sid, block })?;

        let request = self.request.request();
        let is_doubtful = self
            .doubtful
            .includes(&label.subject, session.header.body(), manifest);
        let is_last = |line: &ScopeLine| (line.subject, line.from) == (label.subject, label.minute);
        let is_second_minute = label.category == Category::Ip
            && request.asks_for_last_address()
            && !request.last_address_lines().any(is_last);
        let is_in_scope = label.jurisdiction == request.jurisdiction
            && !is_second_minute
            && self.carried.admits(&request.scope, label, is_doubtful);
        if !is_in_scope || label.edge != session.header.body().edge {
            return Err(LabelRefusal::OutOfScope { index });
        }

        let belongs_here = self
            .partitions
            .layout()
            .of_kinds(&label.subject, &[label.category])
            .any(|found| found == partition);
        if session.header.body().shard.partition != partition || !belongs_here {
            return Err(LabelRefusal::Partition(partition));
        }

        let position = label.position(partition);
        self.check_order(position, index)?;

        let leaf = label.manifest_leaf(&record.alpha, &record.ciphertext_hash);
        let record_index = u64::from(label.index);
        let count = u64::from(manifest.count);
        let proof = record.proof.iter().map(Digest::as_bytes);
        self.proofs
            .verify(&leaf.0, record_index, count, &manifest.root.0, proof)
            .map_err(|source| LabelRefusal::NotWritten { index, source })?;

        Ok(VerifiedRecord {
            position,
            record: label.record,
            category: label.category,
            x: label.record_input(&record.alpha),
        })
    }
}

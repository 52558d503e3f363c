//! Step 7 of a search (docs/cryptography.md section 14). It selects sessions in the place of records: each entry is what the
//! request's own scope looks for in one session whose header, edge and certificate were checked as for records. There is no
//! block, and nothing of it was written.
//!
//! That a session has records with search tokens the vaults say, and nobody proves. Of one that has none, the committees'
//! values find nothing. A search never has members keep keys past their time: a session whose keys end earlier is refused.

use bailiwick_envelope::search::SearchEntry;
use bailiwick_types::{Digest, SessionId};

use super::{LabelRefusal, LabelVerifier, SessionEvidence, VerifiedRecord};
use crate::evidence::EvidenceRecord;

impl LabelVerifier<'_> {
    /// Verifies that an entry is one of the request's scope in its session, to the last field.
    pub(super) fn search_entry(
        &mut self,
        partition: u16,
        record: &EvidenceRecord,
    ) -> Result<VerifiedRecord, LabelRefusal> {
        let (index, label) = (record.index, &record.label);
        self.check_index(partition, index)?;
        let session = self
            .sessions
            .get(&label.sid)
            .ok_or(LabelRefusal::NoSession(label.sid))?;
        if session.erase_by < self.request.request().kept_until() {
            return Err(LabelRefusal::EndsBeforeSearch(label.sid));
        }
        // Where there are several groups, none of them could find all records of a number.
        let shard = session.header.body().shard;
        if self.partitions.count() != 1 || shard.partition != partition {
            return Err(LabelRefusal::Partition(partition));
        }
        let outside = LabelRefusal::OutOfScope { index };
        let (jurisdiction, edge) = (shard.jurisdiction, session.header.body().edge.clone());
        let entry = self.entry(label.sid, label.index).ok_or(outside.clone())?;
        let is_of_search = *label == entry.label(label.sid, jurisdiction, edge)
            && record.alpha == Digest::default()
            && record.ciphertext_hash == Digest::default()
            && record.proof.is_empty();
        if !is_of_search {
            return Err(outside);
        }
        let position = label.position(partition);
        self.check_order(position, index)?;
        Ok(VerifiedRecord {
            position,
            record: label.record,
            category: entry.category,
            x: entry.input,
        })
    }

    /// What the scope looks for in a session under this number. Entries of one session follow each other, so that all of them
    /// are computed once.
    fn entry(&mut self, sid: SessionId, number: u16) -> Option<SearchEntry> {
        let is_known = |(known, _): &(SessionId, Vec<SearchEntry>)| *known == sid;
        if !self.searched.as_ref().is_some_and(is_known) {
            let SessionEvidence { header, .. } = self.sessions.get(&sid)?;
            let body = header.body();
            let lasted = (body.opened_at, body.expires_at);
            let scope = &self.request.request().scope;
            self.searched = Some((sid, SearchEntry::allowed(scope, &sid, lasted)));
        }
        let (_, entries) = self.searched.as_ref()?;
        entries.iter().find(|entry| entry.index == number).copied()
    }
}

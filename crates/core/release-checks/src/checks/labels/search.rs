//! Step 7 of a release, for a search (docs/explanation/cryptography.md section 14).
//!
//! A search selects sessions instead of records. Each entry is one number or address from the
//! request's scope, to be looked for in one session. The session's header, edge and certificate are
//! checked as they are for records. An entry has no block, because no edge wrote it.
//!
//! The vaults claim without proof that a session has records with search tokens. If it has none,
//! the approvers' shares find nothing. A search never makes approvers keep keys longer, so a
//! session whose keys are due before the search ends is refused.

use bailiwick_envelope::evidence::EvidenceRecord;
use bailiwick_envelope::search::SearchEntry;
use bailiwick_types::{Digest, SessionId};

use super::{LabelRefusal, LabelVerifier, SessionEvidence, VerifiedRecord};

impl LabelVerifier<'_> {
    /// Verifies that every field of an entry is what the request's scope requires for its session.
    pub(super) fn search_entry(
        &mut self,
        partition: u16,
        record: &EvidenceRecord,
    ) -> Result<VerifiedRecord, LabelRefusal> {
        let index = record.index;
        let label = &record.label;
        self.check_index(partition, index)?;

        let session = self
            .sessions
            .get(&label.sid)
            .ok_or(LabelRefusal::NoSession(label.sid))?;
        if session.erase_by < self.request.request().kept_until() {
            return Err(LabelRefusal::EndsBeforeSearch(label.sid));
        }

        let shard = session.header.body().shard;
        if shard.partition != partition {
            return Err(LabelRefusal::Partition(partition));
        }

        let outside = LabelRefusal::OutOfScope { index };
        let jurisdiction = shard.jurisdiction;
        let edge = session.header.body().edge.clone();
        let entry = self
            .find_search_entry(label.sid, label.index)
            .ok_or(outside.clone())?;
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

    /// Returns the search entry with the given number in a session. A session's entries arrive
    /// consecutively, so they are computed once and cached.
    fn find_search_entry(&mut self, sid: SessionId, number: u16) -> Option<SearchEntry> {
        let is_known = |(session, _): &(SessionId, Vec<SearchEntry>)| *session == sid;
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

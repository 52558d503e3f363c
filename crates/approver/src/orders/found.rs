//! Whose the phone numbers and IP addresses of an order are, by this member's own keys: here is only what must be read from
//! its disk for that. The checks are `bailiwick-disclosure`'s.

use bailiwick_api::order::{OrderForMember, SealedFile};
use bailiwick_disclosure::{
    FoundSources, JurisdictionTrust, LogFollower, OpenedOrder, PolicyCopies, SubjectRefusal,
    SubjectsConfirmed,
};
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_service::clock;
use bailiwick_threshold::PseudonymKey;

use crate::Approver;
use crate::keys::keystore::KeystoreError;

/// What an order is judged by, once it is open: what the member believes, and the log as it has followed it.
pub(crate) type OwnSources<'a> = (
    &'a JurisdictionTrust,
    &'a PseudonymKey,
    &'a PolicyCopies,
    &'a LogFollower,
);

impl Approver {
    /// Confirms the subjects of a request whose order names numbers or addresses. `files` are those that came with it. It waits
    /// for the disk and for the keys: call it where a thread may block.
    ///
    /// # Errors
    /// [`KeystoreError`] when the disk fails; a refusal is an answer.
    pub(crate) fn confirm_found(
        &self,
        order: &OrderForMember,
        files: &[SealedFile],
        (trust, pseudonyms, policies, follower): OwnSources<'_>,
    ) -> Result<Result<SubjectsConfirmed, SubjectRefusal>, KeystoreError> {
        let certificates: Vec<VerifiedCertificate> = self
            .keystore
            .certificates(trust.jurisdiction())?
            .into_iter()
            .filter_map(|(_, kept)| trust.verify_certificate(kept).ok())
            .collect();
        let keys = self.keys.blocking_lock();
        let (request, sealed) = (&order.request, &order.sealed);
        let found = OpenedOrder::open(&keys, trust, pseudonyms, request, sealed)
            .and_then(|opened| Ok((opened.found(files)?, opened)));
        let (found, opened) = match found {
            Ok(found) => found,
            Err(refusal) => return Ok(Err(refusal)),
        };
        let sessions = found.records.iter().map(|(_, record)| {
            let body = &record.header.body;
            (body.shard, body.kid, record.header.id())
        });
        let supplied = self.keystore.supplied_parts(sessions)?;
        let sources = FoundSources {
            keys: &keys,
            trust,
            pseudonyms,
            policies,
            follower,
            certificates: &certificates,
            supplied: &supplied,
            now: clock::now(),
        };
        Ok(SubjectsConfirmed::verify_found(opened, &found, &sources))
    }
}

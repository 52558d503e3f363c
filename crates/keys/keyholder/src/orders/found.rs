//! Confirms, with this approver's own keys, which subjects used the phone numbers and IP addresses
//! in an order. The checks are in `bailiwick-release-checks`, and this module only reads their inputs
//! from disk.

use bailiwick_daemon::clock;
use bailiwick_envelope::case::OrderForMember;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::order::SealedFile;
use bailiwick_release_checks::{
    JurisdictionTrust, LogFollower, OpenedOrder, PolicyCopies, SearchResultSources, SubjectRefusal,
    SubjectsConfirmed,
};
use bailiwick_threshold::PseudonymKey;

use crate::Approver;
use crate::keys::keystore::KeystoreError;

/// The local data against which a decrypted order is checked: the trust file, the pseudonym key,
/// the policies and the followed log.
pub(crate) type OwnSources<'a> = (
    &'a JurisdictionTrust,
    &'a PseudonymKey,
    &'a PolicyCopies,
    &'a LogFollower,
);

impl Approver {
    /// Confirms the subjects of a request whose order names phone numbers or IP addresses. `files`
    /// are the order's attachments. This blocks on the disk and on the lock of the keys, so call it
    /// only where a thread may block.
    ///
    /// # Errors
    /// [`KeystoreError`] if the disk fails. A refusal is returned in the inner result.
    pub(crate) fn confirm_search_results(
        &self,
        order: &OrderForMember,
        files: &[SealedFile],
        (trust, pseudonyms, policies, follower): OwnSources<'_>,
    ) -> Result<Result<SubjectsConfirmed, SubjectRefusal>, KeystoreError> {
        let certificates: Vec<VerifiedCertificate> = self
            .keystore
            .read_certificates(trust.jurisdiction())?
            .into_iter()
            .filter_map(|(_, certificate)| trust.verify_certificate(certificate).ok())
            .collect();

        let keys = self.keys.blocking_lock();
        let request = &order.request;
        let sealed = &order.sealed;
        let opening = OpenedOrder::open(&keys, trust, pseudonyms, request, sealed)
            .and_then(|opened| Ok((opened.open_search_results(files)?, opened)));
        let (search_results, opened) = match opening {
            Ok(search_results) => search_results,
            Err(refusal) => return Ok(Err(refusal)),
        };

        let sessions = search_results.records.iter().map(|(_, record)| {
            let body = &record.header.body;
            (body.shard, body.kid, record.header.id())
        });
        let supplied = self.keystore.supplied_parts(sessions)?;
        let sources = SearchResultSources {
            keys: &keys,
            trust,
            pseudonyms,
            policies,
            follower,
            certificates: &certificates,
            supplied: &supplied,
            now: clock::now(),
        };

        Ok(SubjectsConfirmed::verify_search_results(
            opened,
            &search_results,
            &sources,
        ))
    }
}

//! Works out from a request's approvals how many members had to release it.

use std::collections::BTreeSet;

use bailiwick_types::CertificateId;

use crate::approval::{ApprovalStatement, Decision};

/// The sets of certificates that a request's approvals name. Readers of a log use them to find out
/// how many members had to release the request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct InvolvedCertificates(BTreeSet<Vec<CertificateId>>);

impl InvolvedCertificates {
    /// Records the certificates that an approval names. Refusals are ignored.
    pub fn take(&mut self, statement: &ApprovalStatement) {
        if statement.decision == Decision::Approve {
            let certificates = statement.rosters.iter().map(|roster| roster.certificate);
            self.0.insert(certificates.collect());
        }
    }

    /// Returns how many members of a role had to release, or `None` if there are no approvals. `of`
    /// gives the role's threshold in a certificate.
    ///
    /// Each approval needs the highest threshold among its certificates, and the result is the
    /// lowest of those. Members release only when a quorum of approvals names the same
    /// certificates. A dishonest leader can add approvals to the log, but cannot raise the result
    /// with them.
    ///
    /// # Errors
    /// Returns the id of the first certificate that `of` does not know.
    pub fn needed(
        &self,
        of: impl Fn(CertificateId) -> Option<u8>,
    ) -> Result<Option<u8>, CertificateId> {
        let mut least: Option<u8> = None;
        for certificates in &self.0 {
            let mut highest: Option<u8> = None;
            for certificate in certificates {
                highest = highest.max(Some(of(*certificate).ok_or(*certificate)?));
            }
            least = least.into_iter().chain(highest).min();
        }
        Ok(least)
    }
}

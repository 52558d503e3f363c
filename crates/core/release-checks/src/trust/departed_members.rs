//! A trust file's list of approvers that have left. The key certificates that they signed must stay
//! valid, so that records sealed under them can still be opened.

use bailiwick_envelope::certificate::{CertificateError, KeyCertificate, VerifiedCertificate};
use bailiwick_envelope::departed_members::{FormerMember, standing};
use bailiwick_envelope::roster::EffectiveThresholds;

use crate::trust::JurisdictionTrust;

impl JurisdictionTrust {
    /// Returns the approvers that have left their slots.
    pub fn former(&self) -> &[FormerMember] {
        &self.former
    }

    /// Verifies a current or past key certificate against the current and former approvers.
    ///
    /// # Errors
    /// [`CertificateError`] names the first check that fails.
    pub fn verify_certificate(
        &self,
        certificate: KeyCertificate,
    ) -> Result<VerifiedCertificate, CertificateError> {
        certificate.verify_past(&self.roster, &self.former)
    }

    /// Checks a certificate against this trust file, when its signatures were already verified
    /// against this or another one.
    ///
    /// # Errors
    /// [`CertificateError`] names the first check that fails.
    pub fn verify_certificate_again(
        &self,
        certificate: &VerifiedCertificate,
    ) -> Result<VerifiedCertificate, CertificateError> {
        certificate.verify_by(&self.roster, &self.former)
    }

    /// Returns the effective thresholds of a certificate, given the approvers that have left.
    pub fn effective_thresholds(&self, certificate: &VerifiedCertificate) -> EffectiveThresholds {
        standing(certificate, &self.roster, &self.former)
    }
}

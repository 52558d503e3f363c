//! Reads the content of revocation lists, and the serial numbers of certificates. It verifies no
//! signature.

use std::collections::BTreeMap;

use bailiwick_types::Timestamp;
use x509_parser::pem::{Pem, parse_x509_pem};
use x509_parser::prelude::{CertificateRevocationList, FromDer};
use x509_parser::time::ASN1Time;

/// The content of one revocation list.
pub(crate) struct ListContent {
    /// The encoded name of the certificate authority.
    pub(crate) issuer: Vec<u8>,
    /// The list's number, or 0 if it has none that fits.
    pub(crate) number: u64,
    pub(crate) made: Timestamp,
    pub(crate) ends: Option<Timestamp>,
    /// The time of each revocation, by serial number. Only an organisation's own issuer makes
    /// longer serial numbers, and those are left out.
    pub(crate) revoked: BTreeMap<u64, Timestamp>,
}

impl ListContent {
    /// Returns the lists in a PEM text, without any that are malformed.
    pub(crate) fn parse_all(text: Option<&str>) -> Vec<Self> {
        Pem::iter_from_buffer(text.unwrap_or_default().as_bytes())
            .map_while(Result::ok)
            .filter_map(|block| Self::parse(&block.contents))
            .collect()
    }

    fn parse(encoded: &[u8]) -> Option<Self> {
        let (_, list) = CertificateRevocationList::from_der(encoded).ok()?;
        let instant =
            |at: ASN1Time| Timestamp::from_seconds(u64::try_from(at.timestamp()).unwrap_or(0));
        let revoked = list.iter_revoked_certificates().filter_map(|entry| {
            let serial = u64::try_from(entry.serial()).ok()?;
            Some((serial, instant(entry.revocation_date)))
        });
        let number = list.crl_number().and_then(|raw| u64::try_from(raw).ok());
        Some(Self {
            issuer: list.issuer().as_raw().to_vec(),
            number: number.unwrap_or(0),
            made: instant(list.last_update()),
            ends: list.next_update().map(instant),
            revoked: revoked.collect(),
        })
    }
}

/// The values by which a revocation list names a certificate.
pub(crate) struct CertificateName {
    /// The encoded name of the certificate authority.
    pub(crate) issuer: Vec<u8>,
    pub(crate) serial: u64,
}

impl CertificateName {
    /// Reads a certificate that an organisation's own authority has issued, given as PEM.
    pub(crate) fn parse(certificate: &str) -> Option<Self> {
        let (_, block) = parse_x509_pem(certificate.as_bytes()).ok()?;
        let parsed = block.parse_x509().ok()?;
        Some(Self {
            issuer: parsed.issuer().as_raw().to_vec(),
            serial: u64::try_from(&parsed.tbs_certificate.serial).ok()?,
        })
    }

    /// Returns whether one of the lists revokes this certificate.
    pub(crate) fn is_revoked_by(&self, lists: &[ListContent]) -> bool {
        lists
            .iter()
            .any(|list| list.issuer == self.issuer && list.revoked.contains_key(&self.serial))
    }
}

//! Parses certificate revocation lists, orders them, and checks who signed them.
//!
//! A certificate authority promises to issue a new list before the last one expires. After that
//! time, recent revocations cannot be known, so none of that authority's certificates are accepted.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use bailiwick_types::Timestamp;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use rustls::crypto::WebPkiSupportedAlgorithms;
use rustls::pki_types::{CertificateDer, CertificateRevocationListDer};
use serde::{Deserialize, Serialize};
use x509_parser::oid_registry::OID_X509_EXT_ISSUER_DISTRIBUTION_POINT;
use x509_parser::prelude::{CertificateRevocationList, FromDer, X509Certificate};

use crate::tls::{TlsError, read_pem};

/// How far in the future a list may be dated and still be passed on. A list that was made with a
/// wrong clock would otherwise hide all correct lists until its date.
const CLOCK_TOLERANCE: Duration = Duration::from_mins(10);

/// The issuer and validity period of a certificate revocation list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RevocationList {
    /// The name of the certificate authority that issued the list.
    pub issuer: String,
    /// When the list was issued.
    pub made: Timestamp,
    /// When the list expires.
    pub ends: Timestamp,
}

/// A list's position among the lists of its authority. A greater edition is newer.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Edition {
    made: Timestamp,
    /// The CRL number in big-endian order, which RFC 5280 limits to 20 bytes. It orders lists that
    /// were made in the same second.
    number: [u8; 20],
}

/// A revocation list that has been parsed, but not verified.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct List {
    pub(crate) summary: RevocationList,
    /// The encoded name of the issuer, by which webpki finds the list for a certificate.
    pub(crate) issuer: Vec<u8>,
    pub(crate) edition: Edition,
    pub(crate) encoded: CertificateRevocationListDer<'static>,
}

impl List {
    /// Parses a list. Returns `None` if it is malformed or has no expiry time.
    pub(crate) fn parse(encoded: CertificateRevocationListDer<'static>) -> Option<Self> {
        let (_, list) = CertificateRevocationList::from_der(&encoded).ok()?;
        let instant = |seconds: i64| Timestamp::from_seconds(u64::try_from(seconds).unwrap_or(0));
        let summary = RevocationList {
            issuer: list.issuer().to_string(),
            made: instant(list.last_update().timestamp()),
            ends: instant(list.next_update()?.timestamp()),
        };

        let digits = list.crl_number().map(|number| number.to_bytes_be());
        let mut number = [0; 20];
        for (place, digit) in number.iter_mut().rev().zip(digits.iter().flatten().rev()) {
            *place = *digit;
        }

        let made = summary.made;
        let issuer = list.issuer().as_raw().to_vec();
        Some(Self {
            summary,
            issuer,
            edition: Edition { made, number },
            encoded,
        })
    }

    /// Reads a PEM file with at least one list.
    pub(crate) fn read_all(path: &Path) -> Result<Vec<Self>, TlsError> {
        let malformed = || TlsError::Pem {
            path: path.to_owned(),
        };
        read_pem(path)?
            .into_iter()
            .map(|encoded| Self::parse(encoded).ok_or_else(malformed))
            .collect()
    }

    /// Returns whether the list is dated later than a correct clock could have dated it.
    pub(crate) fn is_postdated(&self, now: Timestamp) -> bool {
        self.summary.made > now.plus(CLOCK_TOLERANCE)
    }

    /// Returns whether this list comes from an older copy of its authority's files. Such a list has
    /// a later date than the one `in_force`, but no higher number, and lacks one of its entries.
    pub(crate) fn forgets_revocations_of(&self, in_force: &Self) -> bool {
        let number = self.edition.number;
        let has_number = number != Edition::default().number;
        has_number
            && number <= in_force.edition.number
            && !in_force.serials().is_subset(&self.serials())
    }

    fn serials(&self) -> BTreeSet<Vec<u8>> {
        let Ok((_, list)) = CertificateRevocationList::from_der(&self.encoded) else {
            return BTreeSet::new();
        };
        list.iter_revoked_certificates()
            .map(|entry| entry.raw_serial().to_vec())
            .collect()
    }
}

/// Returns an encoded list as PEM.
pub(crate) fn to_pem(encoded: &[u8]) -> String {
    let mut text = "-----BEGIN X509 CRL-----\n".to_owned();
    // 48 bytes make a line of 64 characters.
    for line in encoded.chunks(48) {
        BASE64_STANDARD.encode_string(line, &mut text);
        text.push('\n');
    }
    text + "-----END X509 CRL-----\n"
}

/// Sorts lists newest first. webpki uses the first list that it finds for an authority, so an old
/// list could otherwise hide a new one.
pub(crate) fn newest_first(mut lists: Vec<List>) -> Vec<List> {
    lists.sort_by_key(|list| std::cmp::Reverse(list.edition));
    lists
}

/// Keeps only the newest list of each certificate authority.
pub(crate) fn newest_of_each(lists: Vec<List>) -> Vec<List> {
    let mut newest: Vec<List> = Vec::new();
    for list in newest_first(lists) {
        if newest.iter().all(|newer| newer.issuer != list.issuer) {
            newest.push(list);
        }
    }
    newest
}

/// A trusted certificate authority, as the signer of lists.
#[derive(Debug)]
pub(crate) struct Authority {
    /// The authority's encoded name.
    pub(crate) name: Vec<u8>,
    key: Vec<u8>,
}

impl Authority {
    /// Reads the name and public key in an authority's certificate.
    pub(crate) fn parse(certificate: &CertificateDer<'_>) -> Option<Self> {
        let (_, parsed) = X509Certificate::from_der(certificate).ok()?;
        Some(Self {
            name: parsed.subject().as_raw().to_vec(),
            key: parsed.public_key().subject_public_key.data.to_vec(),
        })
    }
}

/// Returns whether a list is a complete list of one of the trusted `authorities`.
///
/// # Security
/// Every authority with the issuer's name must have the key that signed. Otherwise one
/// organisation could copy the name of another's authority, and replace its list. A list with a
/// distribution point covers only some certificates, so it must not replace a complete one.
pub(crate) fn is_authentic(
    list: &List,
    authorities: &[Authority],
    algorithms: &WebPkiSupportedAlgorithms,
) -> bool {
    let Ok(([], parsed)) = CertificateRevocationList::from_der(&list.encoded) else {
        return false;
    };

    let signed = &parsed.tbs_cert_list;
    let has_signed = |authority: &Authority| {
        algorithms.all.iter().any(|algorithm| {
            // Anyone can change the name of the algorithm outside the signed part. webpki would
            // then refuse the list, and with it every certificate of its authority.
            is_named(
                &list.encoded,
                signed.as_ref(),
                &algorithm.signature_alg_id(),
            ) && algorithm
                .verify_signature(
                    &authority.key,
                    signed.as_ref(),
                    &parsed.signature_value.data,
                )
                .is_ok()
        })
    };

    let mut named = authorities
        .iter()
        .filter(|authority| authority.name == list.issuer)
        .peekable();

    signed
        .find_extension(&OID_X509_EXT_ISSUER_DISTRIBUTION_POINT)
        .is_none()
        && named.peek().is_some()
        && named.all(has_signed)
}

/// Returns whether the signed part of an encoded list is followed by exactly this algorithm
/// identifier.
fn is_named(encoded: &[u8], signed: &[u8], algorithm: &[u8]) -> bool {
    // The list is a DER sequence. Its header has a tag, a length byte, and in the long form as many
    // further bytes as that byte says.
    let header = match encoded.get(1) {
        Some(length @ 0x80..) => 2 + usize::from(length & 0x7f),
        _ => 2,
    };
    match encoded
        .get(header..)
        .and_then(|rest| rest.strip_prefix(signed))
    {
        Some([0x30, length, rest @ ..]) => rest.get(..usize::from(*length)) == Some(algorithm),
        _ => false,
    }
}

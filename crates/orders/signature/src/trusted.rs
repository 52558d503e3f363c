//! The operator's trust store for document signatures: the certificates of trusted issuers and of
//! directly trusted signers, and the issuers' revocation lists.

use std::collections::BTreeSet;

use aws_lc_rs::digest::{self, SHA256};
use bailiwick_types::seal::Revocation;
use bailiwick_types::{Digest, Timestamp};
use x509_parser::pem::Pem;
use x509_parser::prelude::{FromDer, X509Certificate};

use crate::ber::Elements;
use crate::path::{Certificate, DistrustReason, PathSearch};
use crate::revocation::{self, RevocationList};

/// The maximum number of trusted certificates, about twice the number of qualified issuers in
/// Europe.
const CERTIFICATES: usize = 1024;

/// The certificates that the operator trusts. An empty set trusts no signer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TrustedCertificates {
    /// The trusted certificates, in DER.
    certificates: Vec<Vec<u8>>,
    /// The SHA-256 hashes of directly trusted signers' certificates. The certificates themselves
    /// arrive with the signatures.
    signers: BTreeSet<Digest>,
    /// Revocation lists, in DER.
    lists: Vec<Vec<u8>>,
}

/// The reason why a file of trusted certificates or a revocation list is invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TrustedError {
    /// The file has no certificate, or a damaged one.
    #[error("it contains no X.509 certificate, or the certificate is damaged")]
    Malformed,
    /// The file has more than 1,024 certificates.
    #[error("it has more than 1,024 certificates")]
    TooMany,
    /// The file is not a revocation list, is damaged, or is only a delta list.
    #[error("it is not a complete list of revoked certificates (CRL), or it is damaged")]
    NoList,
}

/// Returns the SHA-256 hash of a DER certificate.
pub(crate) fn fingerprint(certificate: &[u8]) -> Digest {
    let mut hash = [0; 32];
    hash.copy_from_slice(digest::digest(&SHA256, certificate).as_ref());
    Digest(hash)
}

impl TrustedCertificates {
    /// Creates a set that trusts exactly the signers whose certificates have these SHA-256 hashes.
    /// They are not trusted as issuers.
    pub fn from_signers(signers: BTreeSet<Digest>) -> Self {
        Self {
            signers,
            ..Self::default()
        }
    }

    /// Parses a file with one DER certificate, or several PEM certificates.
    ///
    /// # Errors
    /// Returns [`TrustedError`] if the file is malformed or has too many certificates.
    pub fn read(file: &[u8]) -> Result<Self, TrustedError> {
        let mut certificates: Vec<_> = Pem::iter_from_buffer(file)
            .collect::<Result<Vec<_>, _>>()
            .map_err(|_| TrustedError::Malformed)?
            .into_iter()
            .filter(|block| block.label == "CERTIFICATE")
            .map(|block| block.contents)
            .collect();
        if certificates.is_empty() {
            certificates.push(file.to_vec());
        }
        if certificates.len() > CERTIFICATES {
            return Err(TrustedError::TooMany);
        }

        if certificates
            .iter()
            .all(|certificate| X509Certificate::from_der(certificate).is_ok())
        {
            Ok(Self {
                certificates,
                ..Self::default()
            })
        } else {
            Err(TrustedError::Malformed)
        }
    }

    /// Adds an issuer's revocation list in DER, or several in PEM. A certificate that they name is
    /// never accepted.
    ///
    /// # Errors
    /// Returns [`TrustedError::NoList`] if the file is not a complete revocation list.
    pub fn add_revocation_list(&mut self, file: &[u8]) -> Result<(), TrustedError> {
        if RevocationList::read(file).is_some() {
            // Reject a DER file with anything after its first revocation list, because a second
            // list would never be read.
            let mut rest = Elements(file);
            if rest.next().is_none() || !rest.0.trim_ascii().is_empty() {
                return Err(TrustedError::NoList);
            }

            self.lists.push(file.to_vec());
            return Ok(());
        }

        let lists: Vec<Vec<u8>> = Pem::iter_from_buffer(file)
            .filter(|block| !block.as_ref().is_ok_and(|pem| pem.label == "CERTIFICATE"))
            .map(|block| block.map(|pem| pem.contents))
            .collect::<Result<_, _>>()
            .map_err(|_| TrustedError::NoList)?;
        if lists.is_empty()
            || lists
                .iter()
                .any(|list| RevocationList::read(list).is_none())
        {
            return Err(TrustedError::NoList);
        }

        self.lists.extend(lists);
        Ok(())
    }

    /// Iterates over the trusted certificates in DER, excluding those known only by hash.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &[u8]> {
        self.certificates.iter().map(Vec::as_slice)
    }

    /// Returns whether a certificate could possibly be trusted, as a cheap first filter. If only
    /// hashes are configured, it must match one of them.
    pub(crate) fn may_trust(&self, certificate: &[u8]) -> bool {
        !self.certificates.is_empty() || self.signers.contains(&fingerprint(certificate))
    }

    /// Checks that a signer's certificate was valid at time `at` and is trusted, either directly or
    /// through a chain that may use `others`. Returns its revocation status according to the
    /// operator's lists and the `lists` that came with the document.
    pub(crate) fn check(
        &self,
        certificate: &[u8],
        others: &[&[u8]],
        lists: &[&[u8]],
        at: Timestamp,
    ) -> Result<Revocation, DistrustReason> {
        let is_known = self.iter().any(|candidate| candidate == certificate)
            || self.signers.contains(&fingerprint(certificate));
        let signer = Certificate::read(certificate).ok_or(DistrustReason::Unknown)?;
        let trusted: Vec<_> = self.iter().filter_map(Certificate::read).collect();
        let others: Vec<_> = others
            .iter()
            .filter_map(|certificate| Certificate::read(certificate))
            .collect();
        let mut search = PathSearch::new(&trusted, &others);

        let mut path = if !is_known {
            search.path(&signer, at)?
        } else if signer.is_valid_at(at) {
            vec![&signer]
        } else {
            return Err(DistrustReason::NotValid);
        };
        search.add_issuers(&mut path);

        revocation::check(&path, &self.lists, lists, at)
    }
}

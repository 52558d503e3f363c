//! Finds a certification path from a signer's certificate to a trusted issuer. This module follows
//! the issuers' names and signatures. `pkix-path` then applies the rules of RFC 5280, section 6:
//! validity, basic constraints, key usage, name constraints, policies and critical extensions.

use bailiwick_types::Timestamp;
use pkix_path::{Error, SignatureVerifier, TrustAnchor, ValidationPolicy};
use x509_cert::der::Decode;
use x509_cert::name::Name;
use x509_cert::spki::{AlgorithmIdentifierRef, SubjectPublicKeyInfoRef};
use x509_parser::prelude::{FromDer, X509Certificate};

use crate::algorithm::has_signed;

/// The maximum number of certificates in a path, including the signer's and the trusted issuer's.
const LENGTH: usize = 8;
/// The maximum number of signatures that are verified while looking for a certificate's chain to a
/// trusted issuer. A sender chooses the certificates, and can connect a few dozen of them by
/// millions of paths.
const SIGNATURES: usize = 64;
/// `id-pe-qcStatements`, 1.3.6.1.5.5.7.1.3, which says that a certificate is qualified.
const QC_STATEMENTS: &[u8] = b"\x2b\x06\x01\x05\x05\x07\x01\x03";
/// `id-ce-nameConstraints`, 2.5.29.30.
const NAME_CONSTRAINTS: &[u8] = b"\x55\x1d\x1e";
/// The maximum number of certificates with name constraints in a path. If two of them permit no
/// common name, `pkix-path` 0.3.2 forgets both, and permits whatever a third one does.
const CONSTRAINED: usize = 2;
/// The reason for a path in which an issuer exceeds its rights.
const NOT_PERMITTED: DistrustReason =
    DistrustReason::Path("comes from an issuer that may not issue it");

/// The reason why a signer's certificate is not trusted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DistrustReason {
    /// The certificate or one of its issuers has expired, or is not valid yet.
    NotValid,
    /// The certificate or one of its issuers was revoked before the document arrived.
    Revoked,
    /// The operator's revocation list names the certificate or one of its issuers, with a date
    /// after the document's arrival.
    RevokedSince,
    /// A certificate on the path breaks a rule. The text continues "the certificate ..".
    Path(&'static str),
    /// The certificate is not trusted directly, and has no path to a trusted issuer.
    Unknown,
}

/// A parsed certificate, with its encoding.
pub(crate) struct Certificate<'a> {
    pub(crate) der: &'a [u8],
    pub(crate) read: X509Certificate<'a>,
}

impl<'a> Certificate<'a> {
    /// Parses a DER certificate.
    pub(crate) fn read(der: &'a [u8]) -> Option<Self> {
        let (_, read) = X509Certificate::from_der(der).ok()?;
        Some(Self { der, read })
    }

    /// Returns the certificate's `SubjectPublicKeyInfo`.
    pub(crate) fn key(&self) -> &[u8] {
        self.read.public_key().raw
    }

    /// Returns whether `at` is within the certificate's period of validity.
    pub(crate) fn is_valid_at(&self, at: Timestamp) -> bool {
        let seconds = i64::try_from(at.seconds()).unwrap_or(i64::MAX);
        let validity = self.read.validity();
        (validity.not_before.timestamp()..=validity.not_after.timestamp()).contains(&seconds)
    }

    /// Returns whether this is a certificate authority with the name of the issuer of `other`.
    fn may_have_issued(&self, other: &Certificate<'_>) -> bool {
        self.read.is_ca()
            && is_same_name(self.read.subject().as_raw(), other.read.issuer().as_raw())
    }
}

/// Returns whether two DER names are equal, ignoring case, spaces and the types of their strings.
pub(crate) fn is_same_name(first: &[u8], other: &[u8]) -> bool {
    first == other
        || Name::from_der(first)
            .ok()
            .zip(Name::from_der(other).ok())
            .is_some_and(|(first, other)| pkix_path::names_match(&first, &other))
}

/// The state of looking for a chain from a signer's certificate to a trusted issuer.
pub(crate) struct PathSearch<'a> {
    /// The certificates that the operator trusts.
    trusted: &'a [Certificate<'a>],
    /// The certificates that came with the document.
    others: &'a [Certificate<'a>],
    signatures_left: usize,
    /// The reason why the last path that was tried is not valid.
    distrust: DistrustReason,
}

impl<'a> PathSearch<'a> {
    pub(crate) fn new(trusted: &'a [Certificate<'a>], others: &'a [Certificate<'a>]) -> Self {
        Self {
            trusted,
            others,
            signatures_left: SIGNATURES,
            distrust: DistrustReason::Unknown,
        }
    }

    /// Returns a path that was valid at time `at`, from `signer` to a trusted issuer.
    ///
    /// # Errors
    /// Returns the reason why there is none.
    pub(crate) fn path(
        &mut self,
        signer: &'a Certificate<'a>,
        at: Timestamp,
    ) -> Result<Vec<&'a Certificate<'a>>, DistrustReason> {
        let mut path = vec![signer];
        if self.complete_path(&mut path, at) {
            Ok(path)
        } else {
            Err(self.distrust)
        }
    }

    /// Extends `path` by its available issuers, whether or not they are trusted. They cannot vouch
    /// for the signer, but they can revoke its certificate.
    pub(crate) fn add_issuers(&mut self, path: &mut Vec<&'a Certificate<'a>>) {
        let all = self.trusted.iter().chain(self.others);
        while let Some(issuer) = all
            .clone()
            .find(|certificate| self.can_extend_path(path, certificate))
        {
            path.push(issuer);
        }
    }

    /// Extends `path` to a trusted issuer, and returns whether that was possible.
    fn complete_path(&mut self, path: &mut Vec<&'a Certificate<'a>>, at: Timestamp) -> bool {
        for anchor in self.trusted {
            if self.can_extend_path(path, anchor) {
                match validate(path, anchor, at) {
                    Ok(()) => {
                        path.push(anchor);
                        return true;
                    }
                    Err(distrust) => self.distrust = distrust,
                }
            }
        }

        for issuer in self.others {
            let is_anchor = || {
                self.trusted
                    .iter()
                    .any(|certificate| certificate.der == issuer.der)
            };
            if !is_anchor() && self.can_extend_path(path, issuer) {
                path.push(issuer);
                if self.complete_path(path, at) {
                    return true;
                }
                path.pop();
            }
        }

        false
    }

    /// Returns whether `issuer` signed the last certificate of `path`, and may follow it.
    fn can_extend_path(&mut self, path: &[&Certificate<'_>], issuer: &Certificate<'_>) -> bool {
        let Some(last) = path.last() else {
            return false;
        };

        let is_candidate = self.signatures_left > 0
            && path.len() < LENGTH
            && issuer.may_have_issued(last)
            && path.iter().all(|certificate| certificate.der != issuer.der);
        if !is_candidate {
            return false;
        }

        self.signatures_left -= 1;
        let verdict = has_signed(issuer.key(), last.der);
        if verdict.is_none() && self.distrust == DistrustReason::Unknown {
            self.distrust =
                DistrustReason::Path("is signed with an algorithm that is not accepted");
        }

        verdict == Some(true)
    }
}

/// Applies the rules of RFC 5280 to a path whose signatures have been verified.
fn validate<'a>(
    path: &[&Certificate<'a>],
    anchor: &Certificate<'a>,
    at: Timestamp,
) -> Result<(), DistrustReason> {
    const MALFORMED: DistrustReason = DistrustReason::Path("is malformed");
    check_anchor(path, anchor, at)?;
    let constrained = path.iter().copied().chain([anchor]).filter(|certificate| {
        certificate
            .read
            .extensions()
            .iter()
            .any(|extension| extension.oid.as_bytes() == NAME_CONSTRAINTS)
    });
    if constrained.count() > CONSTRAINED {
        return Err(DistrustReason::Path(
            "has too many levels of name constraints",
        ));
    }

    let path: Option<Vec<_>> = path
        .iter()
        .map(|certificate| for_library(certificate))
        .collect();
    let path = path.ok_or(MALFORMED)?;
    let anchor =
        for_library(anchor).and_then(|certificate| TrustAnchor::try_from(certificate).ok());
    let policy = ValidationPolicy::new(at.seconds());
    let validated = pkix_path::validate_path(
        &path,
        &[anchor.ok_or(MALFORMED)?],
        &policy,
        &SkipSignatureCheck,
    );

    validated.map(drop).map_err(|error| match error {
        Error::ValidityPeriod { .. } => DistrustReason::NotValid,
        Error::UnhandledCriticalExtension { .. } => {
            DistrustReason::Path("has a critical extension that is not supported")
        }
        Error::NameConstraintViolation { .. } => {
            DistrustReason::Path("has a name that its issuer may not certify")
        }
        Error::PolicyViolation { .. } => {
            DistrustReason::Path("lacks a policy that its issuer requires")
        }
        Error::NotCA { .. } | Error::KeyUsageMissing { .. } | Error::PathTooLong => NOT_PERMITTED,
        _ => MALFORMED,
    })
}

/// Checks the trusted issuer's own validity, key usage and path length, as OpenSSL does. RFC 5280
/// and `pkix-path` take only its name, key and name constraints into account.
fn check_anchor(
    path: &[&Certificate<'_>],
    anchor: &Certificate<'_>,
    at: Timestamp,
) -> Result<(), DistrustReason> {
    if !anchor.is_valid_at(at) {
        return Err(DistrustReason::NotValid);
    }

    let usage = anchor.read.key_usage().map_err(|_| NOT_PERMITTED)?;
    let constraints = anchor.read.basic_constraints().map_err(|_| NOT_PERMITTED)?;

    // A certificate that an issuer has made for its own new key does not count as a level.
    let levels = path
        .iter()
        .skip(1)
        .filter(|issuer| !issuer.may_have_issued(issuer))
        .count();
    let is_short_enough = constraints
        .and_then(|constraints| constraints.value.path_len_constraint)
        .is_none_or(|limit| levels <= limit as usize);

    if is_short_enough && usage.is_none_or(|usage| usage.value.key_cert_sign()) {
        Ok(())
    } else {
        Err(NOT_PERMITTED)
    }
}

/// Parses a certificate for `pkix-path`, which refuses critical `qcStatements`. They are left out,
/// because they only describe the certificate's legal status, which the policy decides on.
fn for_library(certificate: &Certificate<'_>) -> Option<x509_cert::Certificate> {
    let mut read = x509_cert::Certificate::from_der(certificate.der).ok()?;
    if let Some(extensions) = &mut read.tbs_certificate.extensions {
        extensions.retain(|extension| extension.extn_id.as_bytes() != QC_STATEMENTS);
    }
    Some(read)
}

/// Tells `pkix-path` to skip the signatures. It would verify them on certificates that it has
/// encoded anew, whereas [`PathSearch::can_extend_path`] has verified each on the bytes that were
/// signed.
struct SkipSignatureCheck;

impl SignatureVerifier for SkipSignatureCheck {
    fn verify_signature(
        &self,
        _: AlgorithmIdentifierRef<'_>,
        _: SubjectPublicKeyInfoRef<'_>,
        _: &[u8],
        _: &[u8],
    ) -> Result<(), signature::Error> {
        Ok(())
    }
}

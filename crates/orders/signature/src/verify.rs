//! Verifies the signatures of a document. A signature must cover the document, and its certificate
//! must be trusted, be meant for signing documents, and have been valid when the document arrived.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_types::Timestamp;
use bailiwick_types::seal::{Revocation, VerifiedSignature};
use x509_parser::extensions::ParsedExtension;
use x509_parser::prelude::{FromDer, X509Certificate};
use x509_parser::time::ASN1Time;

use crate::algorithm::{Hash, Scheme};
use crate::ber::{INTEGER, OCTET_STRING, SEQUENCE, without_zeros};
use crate::container::{self, LAYERS, contains, without_armour};
use crate::message::{self, MESSAGE_DIGEST, Message, SIGNING_CERTIFICATE, SIGNING_TIME, Signer};
use crate::path::{Certificate, DistrustReason};
use crate::pdf::{self, Addition, Additions, ValidationData};
use crate::trusted::{TrustedCertificates, fingerprint};

/// The maximum number of certificates that are tried for one signature. Normally only one has the
/// serial number or key identifier that the signature names.
const TRIED: usize = 4;
/// The maximum number of certificates appended to a signed PDF that are used to complete a chain.
const ADDED: usize = 64;
/// The namespace of XML signatures.
const XML_SIGNATURES: &[u8] = b"http://www.w3.org/2000/09/xmldsig#";

/// A valid signature on an earlier revision of a PDF. The file as a whole does not count as signed
/// by it, because something was added later.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct EarlierRevision {
    /// The signature.
    pub signature: VerifiedSignature,
    /// The length of the revision, which is the start of the file.
    pub bytes: usize,
    /// A change that was made to the PDF after this signature.
    pub addition: Addition,
}

/// The reason why a document does not count as signed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SignatureRefusal {
    /// The document contains no signature, and no detached signature came with it.
    #[error("the document has no electronic signature")]
    Missing,
    /// The document has an XML signature (XAdES). These are unsupported, because the signed bytes
    /// depend on how the XML is canonicalised.
    #[error("the signature is inside the XML, where it cannot be verified")]
    InXml,
    /// The file has the named format, whose signatures cannot be verified.
    #[error("the file is {0}, and signatures in that format cannot be verified")]
    Unsupported(&'static str),
    /// The file is a detached signature, and the document was not given.
    #[error("the file is a signature without its document")]
    Detached,
    /// The unsigned parts of a `.p7m` file have content that a viewer could display.
    #[error("the file has content outside the signed document")]
    Outside,
    /// The signature cannot be parsed.
    #[error("the signature is not a CMS message, or it is damaged")]
    Malformed,
    /// The signed hash does not match the document.
    #[error("the signature belongs to another document, or the document was changed")]
    OtherDocument,
    /// The PDF was changed after the given number of bytes were signed, so a viewer may display
    /// unsigned content.
    #[error("after the first {0} bytes of the document were signed, {1}")]
    AddedTo(usize, Addition),
    /// The hash function or the type of key is insecure or unsupported.
    #[error("the signature uses an algorithm that is not accepted")]
    Algorithm,
    /// No available certificate verifies the signature, so the signer is unknown.
    #[error("the certificate of the signature is missing, or the signature was changed")]
    NoCertificate,
    /// The certificate is not meant for signing documents. It may be a server's certificate, for
    /// example.
    #[error("the certificate of {0} is not for signing documents")]
    Purpose(String),
    /// The certificate or one of its issuers had expired, or was not valid yet.
    #[error("the certificate of {0}, or of its issuer, was not valid when the document arrived")]
    NotValid(String),
    /// The certificate or one of its issuers was revoked, so its key may be compromised.
    #[error("the certificate of {0}, or of its issuer, was revoked before the document arrived")]
    Revoked(String),
    /// The operator's revocation list names the certificate or one of its issuers, with a date
    /// after the document's arrival. A key is usually stolen some time before it is revoked.
    #[error(
        "the certificate of {0}, or of its issuer, has been revoked since the document arrived"
    )]
    RevokedSince(String),
    /// The path from the certificate to its issuer is invalid, for the given reason.
    #[error("the certificate of {0}, or of its issuer, {1}")]
    Path(String, &'static str),
    /// The certificate is not trusted directly, and has no path to a trusted issuer.
    #[error("no trusted certificate vouches for {0}")]
    Untrusted(String),
}

/// Verifies the signatures of a document that arrived at `received_at`. They are read from the
/// `detached` signature file if there is one, and otherwise from inside the PDF or `.p7m` file.
/// Returns only the valid signatures. Those of a `.p7m` file cover what [`crate::unpack`] returns.
///
/// # Errors
/// Returns the [`SignatureRefusal`] for the first signature if none is valid.
pub fn verify(
    document: &[u8],
    detached: Option<&[u8]>,
    trusted: &TrustedCertificates,
    received_at: Timestamp,
) -> Result<Vec<VerifiedSignature>, SignatureRefusal> {
    let results = match detached {
        Some(message) => verify_detached_file(message, document, trusted, received_at),
        None => verify_container(document, LAYERS, trusted, received_at),
    };

    let mut refusal = None;
    let mut verified = Vec::new();
    for result in results {
        match result {
            Ok(signature) => verified.push(signature),
            Err(reason) => refusal = refusal.or(Some(reason)),
        }
    }

    match refusal {
        _ if !verified.is_empty() => Ok(verified),
        Some(refusal) => Err(refusal),
        None => Err(unsupported_format_refusal(document).unwrap_or(SignatureRefusal::Missing)),
    }
}

/// Returns the valid signatures on earlier revisions of a PDF, which [`verify`] refuses because
/// something was added after them.
pub fn earlier_revisions(
    document: &[u8],
    trusted: &TrustedCertificates,
    received_at: Timestamp,
) -> Vec<EarlierRevision> {
    let mut additions = Additions::new(document);
    let mut earlier = Vec::new();
    for embedded in pdf::find_signatures(document) {
        let Some(message) = Message::read(&embedded.message).filter(|read| !read.is_time_stamp)
        else {
            continue;
        };

        for signed in verify_signers(&message, embedded.signed, trusted)
            .into_iter()
            .flatten()
        {
            if let Err(addition) = additions.check_after(embedded.covered_bytes)
                && let Ok(signature) =
                    signed.check_trust(&message, &ValidationData::default(), trusted, received_at)
            {
                earlier.push(EarlierRevision {
                    signature,
                    bytes: embedded.covered_bytes,
                    addition,
                });
            }
        }
    }

    earlier
}

/// Finds a file with a valid, trusted signature among files that arrived together. The signature
/// may be inside that file, or be another of the files. Returns the file's index and the signature.
pub fn find_signed(
    files: &[&[u8]],
    trusted: &TrustedCertificates,
    received_at: Timestamp,
) -> Option<(usize, VerifiedSignature)> {
    let signature_of = |place: usize, detached| {
        let verified = verify(files[place], detached, trusted, received_at).ok()?;
        Some((place, verified.into_iter().next()?))
    };
    (0..files.len()).find_map(|place| {
        let others = (0..files.len()).filter(|other| *other != place);
        std::iter::once(None)
            .chain(others.map(|other| Some(files[other])))
            .find_map(|detached| signature_of(place, detached))
    })
}

/// Verifies the signatures in a detached signature file.
fn verify_detached_file(
    message: &[u8],
    document: &[u8],
    trusted: &TrustedCertificates,
    received_at: Timestamp,
) -> Vec<Result<VerifiedSignature, SignatureRefusal>> {
    let bytes = without_armour(message);
    let Some(read) = Message::read(&bytes) else {
        return vec![Err(
            unsupported_format_refusal(message).unwrap_or(SignatureRefusal::Malformed)
        )];
    };
    verify_message(&read, document, trusted, received_at)
}

/// Verifies a message's signatures on a whole document.
fn verify_message(
    message: &Message<'_>,
    document: &[u8],
    trusted: &TrustedCertificates,
    received_at: Timestamp,
) -> Vec<Result<VerifiedSignature, SignatureRefusal>> {
    verify_signers(message, [document, &[]], trusted)
        .into_iter()
        .map(|signed| {
            signed?.check_trust(message, &ValidationData::default(), trusted, received_at)
        })
        .collect()
}

/// Verifies the signatures in a file: those of up to `layers` nested `.p7m` files, and then those
/// of the PDF in them.
fn verify_container(
    file: &[u8],
    layers: usize,
    trusted: &TrustedCertificates,
    received_at: Timestamp,
) -> Vec<Result<VerifiedSignature, SignatureRefusal>> {
    let bytes = without_armour(file);
    let Some(message) = Message::read(&bytes).filter(|_| layers > 0) else {
        return verify_pdf(file, trusted, received_at);
    };

    let Some(document) = message.document() else {
        return vec![Err(if message.is_time_stamp {
            SignatureRefusal::Missing
        } else {
            SignatureRefusal::Detached
        })];
    };

    if container::hides_content(file, &bytes, &message) {
        return vec![Err(SignatureRefusal::Outside)];
    }

    let mut results = verify_message(&message, &document, trusted, received_at);
    results.extend(verify_container(
        &document,
        layers - 1,
        trusted,
        received_at,
    ));

    results
}

/// Verifies the signatures in a PDF. Each covers the file as it was when signed, and only
/// validation data may have been appended since.
fn verify_pdf(
    document: &[u8],
    trusted: &TrustedCertificates,
    received_at: Timestamp,
) -> Vec<Result<VerifiedSignature, SignatureRefusal>> {
    let mut additions = Additions::new(document);
    let mut results = Vec::new();
    let signatures = pdf::find_signatures(document);
    if signatures.is_empty() && pdf::mentions_signature(document) {
        results.push(Err(SignatureRefusal::Malformed));
    }

    for embedded in signatures {
        let Some(message) = Message::read(&embedded.message) else {
            results.push(Err(SignatureRefusal::Malformed));
            continue;
        };
        if message.is_time_stamp {
            continue;
        }

        // The obsolete `adbe.pkcs7.sha1` signs a SHA-1 hash of the file, and includes that hash.
        if message.document().is_some_and(|hash| hash.len() == 20) {
            results.push(Err(SignatureRefusal::Algorithm));
            continue;
        }

        for signed in verify_signers(&message, embedded.signed, trusted) {
            // Parse the PDF only after the signature has matched, because parsing is expensive.
            results.push(signed.and_then(|signed| {
                let proof = additions
                    .check_after(embedded.covered_bytes)
                    .map_err(|addition| {
                        SignatureRefusal::AddedTo(embedded.covered_bytes, addition)
                    })?;
                signed.check_trust(&message, proof, trusted, received_at)
            }));
        }
    }

    results
}

/// Explains why a file cannot be verified although it is, or may be, signed. Returns `None` if it
/// has no sign of a signature.
fn unsupported_format_refusal(file: &[u8]) -> Option<SignatureRefusal> {
    let text = file.trim_prefix(b"\xef\xbb\xbf");
    if text.trim_ascii_start().starts_with(b"<") && contains(text, XML_SIGNATURES) {
        return Some(SignatureRefusal::InXml);
    }
    let damaged = || message::starts_like_signed_message(&without_armour(file));
    container::unsupported_format(file)
        .map(SignatureRefusal::Unsupported)
        .or_else(|| damaged().then_some(SignatureRefusal::Malformed))
}

/// A cryptographically valid signature whose certificate has not been checked for trust yet.
struct ValidSignature<'a> {
    certificate: &'a [u8],
    details: VerifiedSignature,
}

impl ValidSignature<'_> {
    /// Checks that the certificate is trusted, and returns the verified signature.
    fn check_trust(
        self,
        message: &Message<'_>,
        proof: &ValidationData,
        trusted: &TrustedCertificates,
        received_at: Timestamp,
    ) -> Result<VerifiedSignature, SignatureRefusal> {
        let added = proof.certificates.iter().map(Vec::as_slice).take(ADDED);
        let others: Vec<&[u8]> = message.certificates.iter().copied().chain(added).collect();
        let added = proof.lists.iter().map(Vec::as_slice);
        let lists: Vec<&[u8]> = message.lists.iter().copied().chain(added).collect();

        let signer = self.details.signer.clone();
        match trusted.check(self.certificate, &others, &lists, received_at) {
            Ok(revocation) => Ok(VerifiedSignature {
                revocation,
                ..self.details
            }),
            Err(DistrustReason::NotValid) => Err(SignatureRefusal::NotValid(signer)),
            Err(DistrustReason::Revoked) => Err(SignatureRefusal::Revoked(signer)),
            Err(DistrustReason::RevokedSince) => Err(SignatureRefusal::RevokedSince(signer)),
            Err(DistrustReason::Path(reason)) => Err(SignatureRefusal::Path(signer, reason)),
            Err(DistrustReason::Unknown) => Err(SignatureRefusal::Untrusted(signer)),
        }
    }
}

/// Verifies each signature in a message against a document, which is given in two parts. An
/// attacker can fit thousands of signatures and certificates into a few files, so only distinct
/// certificates that could be trusted are tried.
fn verify_signers<'a>(
    message: &Message<'a>,
    document: [&[u8]; 2],
    trusted: &'a TrustedCertificates,
) -> Vec<Result<ValidSignature<'a>, SignatureRefusal>> {
    let mut seen = BTreeSet::new();
    let candidates: Vec<Certificate<'a>> = message
        .certificates
        .iter()
        .copied()
        .chain(trusted.iter())
        .filter(|certificate| trusted.may_trust(certificate) && seen.insert(*certificate))
        .filter_map(Certificate::read)
        .collect();
    if let (true, Some(stranger)) = (candidates.is_empty(), message.certificates.first()) {
        return vec![Err(SignatureRefusal::Untrusted(name(stranger)))];
    }

    message
        .signers
        .iter()
        .map(|signer| {
            let certificate = find_signing_certificate(signer, &candidates, document)?;
            let described = describe_signer(certificate, signer)?;
            Ok(ValidSignature {
                certificate,
                details: described,
            })
        })
        .collect()
}

/// Returns a certificate's subject name.
fn name(certificate: &[u8]) -> String {
    let read = X509Certificate::from_der(certificate);
    read.map_or_else(
        |_| "a damaged certificate".to_owned(),
        |(_, read)| read.subject().to_string(),
    )
}

/// Checks the signed hash against the document, and returns the candidate certificate whose key
/// made the signature.
fn find_signing_certificate<'a>(
    signer: &Signer<'_>,
    candidates: &[Certificate<'a>],
    document: [&[u8]; 2],
) -> Result<&'a [u8], SignatureRefusal> {
    let hash = Hash::read(signer.hash).ok_or(SignatureRefusal::Algorithm)?;
    let scheme =
        Scheme::from_signer_algorithm(signer.algorithm, hash).ok_or(SignatureRefusal::Algorithm)?;
    let stated_hash = signer.attribute(MESSAGE_DIGEST);

    // Signed attributes are required. A signature directly over the document could be confused with
    // one over another message's attributes.
    let (stated_hash, signed) = stated_hash
        .zip(signer.signed_bytes())
        .ok_or(SignatureRefusal::Malformed)?;
    if stated_hash.value != hash.digest(&document) {
        return Err(SignatureRefusal::OtherDocument);
    }

    let mut refusal = SignatureRefusal::NoCertificate;
    let matching = candidates.iter().filter(|certificate| {
        is_identified(signer, &certificate.read) && is_named(signer, certificate.der)
    });
    for certificate in matching.take(TRIED) {
        match scheme.verify(certificate.key(), &signed, signer.signature) {
            Some(true) => return Ok(certificate.der),
            Some(false) => {}
            None => refusal = SignatureRefusal::Algorithm,
        }
    }

    Err(refusal)
}

/// Returns whether a certificate has the serial number or the key identifier that a signer names.
fn is_identified(signer: &Signer<'_>, certificate: &X509Certificate<'_>) -> bool {
    if signer.certificate_id.tag == SEQUENCE {
        let serial = signer
            .certificate_id
            .children()
            .find(|element| element.tag == INTEGER);
        let own_serial = without_zeros(certificate.raw_serial());
        return serial.is_some_and(|serial| without_zeros(serial.value) == own_serial);
    }

    certificate
        .extensions()
        .iter()
        .all(|extension| match extension.parsed_extension() {
            ParsedExtension::SubjectKeyIdentifier(identifier) => {
                identifier.0 == signer.certificate_id.value
            }
            _ => true,
        })
}

/// Returns whether the signer's `ESSCertIDv2` attribute (RFC 5035) matches this certificate.
/// Returns `true` if there is no such attribute.
fn is_named(signer: &Signer<'_>, certificate: &[u8]) -> bool {
    let Some(attribute) = signer.attribute(SIGNING_CERTIFICATE) else {
        return true;
    };

    let Some(mut first) = attribute
        .children()
        .next_if_tagged(SEQUENCE)
        .and_then(|all| all.children().next_if_tagged(SEQUENCE))
        .map(|element| element.children())
    else {
        return false;
    };

    let hash = first
        .next_if_tagged(SEQUENCE)
        .map_or(Some(Hash::Sha256), Hash::read);
    let stated_hash = first.next_if_tagged(OCTET_STRING);
    hash.zip(stated_hash)
        .is_some_and(|(hash, stated_hash)| stated_hash.value == hash.digest(&[certificate]))
}

/// Extracts the signer's details from a certificate. Fails if the certificate is not meant for
/// signing documents.
fn describe_signer(
    certificate: &[u8],
    signer: &Signer<'_>,
) -> Result<VerifiedSignature, SignatureRefusal> {
    let (_, read) =
        X509Certificate::from_der(certificate).map_err(|_| SignatureRefusal::NoCertificate)?;
    let subject = read.subject();
    let name = subject.to_string();
    if !is_for_documents(&read) {
        return Err(SignatureRefusal::Purpose(name));
    }

    let organization = subject
        .iter_organization()
        .next()
        .and_then(|attribute| attribute.as_str().ok());
    let seconds = signer
        .attribute(SIGNING_TIME)
        .and_then(|time| ASN1Time::from_der(time.encoding).ok())
        .and_then(|(_, time)| u64::try_from(time.timestamp()).ok());

    let validity = read.validity();
    let instant = |time: ASN1Time| {
        Timestamp::from_seconds(u64::try_from(time.timestamp()).unwrap_or_default())
    };

    Ok(VerifiedSignature {
        signer: name,
        organization: organization.map(str::to_owned),
        certificate: fingerprint(certificate),
        signed_at: seconds.map(Timestamp::from_seconds),
        valid_from: instant(validity.not_before),
        // A certificate is valid until the end of its last second.
        valid_until: instant(validity.not_after).plus(Duration::from_secs(1)),
        revocation: Revocation::Unknown,
    })
}

/// Returns whether a certificate's key usage allows signing documents. Certificates only for
/// servers, time-stamps or encryption do not.
fn is_for_documents(certificate: &X509Certificate<'_>) -> bool {
    let signs = certificate.key_usage().is_ok_and(|usage| {
        usage.is_none_or(|usage| usage.value.digital_signature() || usage.value.non_repudiation())
    });
    let is_for_people = certificate.extended_key_usage().is_ok_and(|usage| {
        usage.is_none_or(|usage| {
            let usage = usage.value;
            usage.any || usage.email_protection || !usage.other.is_empty()
        })
    });
    signs && is_for_people
}

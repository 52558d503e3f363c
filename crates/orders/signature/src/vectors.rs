//! Tests refusals and revocation lists with stored files, which `openssl` has made. The issuer has
//! a P-384 key, and signs the seal with SHA-384 and its lists with SHA-512. The certificates last
//! nine days, and the lists one.
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use std::assert_matches;
use std::time::Duration;

use bailiwick_types::Timestamp;
use bailiwick_types::seal::Revocation;
use x509_parser::pem::parse_x509_pem;

use crate::path::{Certificate, DistrustReason};
use crate::{SignatureRefusal, TrustedCertificates, TrustedError, revocation, verify};

const ORDER: &[u8] = b"<order>2026/4711</order>\n";
const ISSUER: &[u8] = include_bytes!("vectors/issuer.pem");
/// The signer's certificate, which names `http://issuer.example/1` as its revocation list.
const SEAL: &[u8] = include_bytes!("vectors/seal.pem");
const SIGNATURE: &[u8] = include_bytes!("vectors/signature.pem");
const OWN_LIST: &[u8] = include_bytes!("vectors/list-own.pem");
const SIGNER: &str = "CN=Siegel";

/// Counts from ten minutes after the files were made.
fn after_hours(hours: u64) -> Timestamp {
    Timestamp::from_seconds(1_799_126_277).plus(Duration::from_secs(hours * 3600))
}

fn der(pem: &[u8]) -> Vec<u8> {
    parse_x509_pem(pem).unwrap().1.contents
}

fn refusal(document: &[u8], signature: Option<&[u8]>) -> SignatureRefusal {
    let trusted = TrustedCertificates::read(ISSUER).unwrap();
    verify(document, signature, &trusted, after_hours(0)).unwrap_err()
}

#[test]
fn a_partial_list_clears_only_the_certificates_in_its_scope() {
    let revocation = |list: &[u8]| {
        let mut trusted = TrustedCertificates::read(ISSUER).unwrap();
        trusted.add_revocation_list(list).unwrap();
        verify(ORDER, Some(SIGNATURE), &trusted, after_hours(0)).unwrap()[0].revocation
    };
    assert_eq!(revocation(OWN_LIST), Revocation::NotRevoked);

    let lists: [(&str, &[u8]); 3] = [
        ("another part", include_bytes!("vectors/list-other.pem")),
        ("only issuers", include_bytes!("vectors/list-issuers.pem")),
        (
            "only some reasons",
            include_bytes!("vectors/list-reasons.pem"),
        ),
    ];
    for (scope, list) in lists {
        assert_eq!(revocation(list), Revocation::Unknown, "{scope}");
    }
}

/// The second list revokes the seal two hours after the files were made.
#[test]
fn an_attached_list_that_names_the_signer_outweighs_one_that_does_not() {
    let [seal, issuer, clear] = [SEAL, ISSUER, OWN_LIST].map(der);
    let revoked = der(include_bytes!("vectors/list-revoked.pem"));
    let [seal, issuer] = [&seal, &issuer].map(|der| Certificate::read(der).unwrap());
    let check = |attached: &[&[u8]], hours| {
        revocation::check(&[&seal, &issuer], &[], attached, after_hours(hours))
    };

    let damaged = &revoked[..revoked.len() / 2];
    assert_matches!(check(&[damaged, &clear], 0), Ok(Revocation::NotRevoked));
    assert_matches!(check(&[&clear, &revoked], 0), Ok(Revocation::Unknown));
    assert_matches!(check(&[&clear, &revoked], 3), Err(DistrustReason::Revoked));
}

#[test]
fn a_seal_that_is_trusted_itself_still_expires() {
    let trusted = TrustedCertificates::read(SEAL).unwrap();
    let after_days = |days: u64| {
        verify(ORDER, Some(SIGNATURE), &trusted, after_hours(days * 24)).map(|all| all.len())
    };
    assert_eq!(after_days(8), Ok(1));
    assert_eq!(
        after_days(9),
        Err(SignatureRefusal::NotValid(SIGNER.to_owned()))
    );
}

#[test]
fn a_certificate_that_was_signed_with_sha1_is_refused() {
    let refused = refusal(ORDER, Some(include_bytes!("vectors/sha1-certificate.pem")));
    let reason = "is signed with an algorithm that is not accepted";
    assert_eq!(refused, SignatureRefusal::Path(SIGNER.to_owned(), reason));
}

#[test]
fn a_certificate_without_a_required_policy_is_refused() {
    let reason = "lacks a policy that its issuer requires";
    assert_eq!(
        refusal(ORDER, Some(include_bytes!("vectors/missing-policy.pem"))),
        SignatureRefusal::Path(SIGNER.to_owned(), reason)
    );
}

#[test]
fn a_time_stamp_is_not_a_signature() {
    let stamp = include_bytes!("vectors/time-stamp.pem");
    assert_eq!(refusal(stamp, None), SignatureRefusal::Missing);
}

#[test]
fn a_damaged_or_obsolete_signature_in_a_pdf_is_refused() {
    let pdf_with = |message: &[u8]| {
        let digits = hex::encode(message);
        let start = format!("%PDF-1.7 /ByteRange [0 60 {} 2]", 62 + digits.len());
        format!("{start:<50}/Contents <{digits}>>>").into_bytes()
    };
    let damaged = pdf_with(b"signed: the judge");
    assert_eq!(refusal(&damaged, None), SignatureRefusal::Malformed);

    // `adbe.pkcs7.sha1` signs twenty bytes that stand for the file.
    let obsolete = pdf_with(&der(include_bytes!("vectors/signed-hash.pem")));
    assert_eq!(refusal(&obsolete, None), SignatureRefusal::Algorithm);
}

#[test]
fn an_archive_is_named_by_its_signatures() {
    for (entry, name) in [
        (
            "META-INF/documentsignatures.xml",
            "an office document with XML signatures",
        ),
        (
            "_xmlsignatures/sig1.xml",
            "an office document with XML signatures",
        ),
        ("META-INF/signature001.p7s", "an ASiC container"),
        ("order.pdf", "a ZIP archive"),
    ] {
        let file = format!("PK\x03\x04 {entry}");
        assert_eq!(
            refusal(file.as_bytes(), None),
            SignatureRefusal::Unsupported(name)
        );
    }
}

#[test]
fn a_file_may_have_at_most_1024_trusted_certificates() {
    assert!(TrustedCertificates::read(&ISSUER.repeat(1024)).is_ok());
    let refused = TrustedCertificates::read(&ISSUER.repeat(1025));
    assert_eq!(refused, Err(TrustedError::TooMany));
}

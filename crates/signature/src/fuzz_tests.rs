//! Fuzzes the BER readers of CMS messages, certificates and revocation lists, through the
//! verification of a signature.

use bailiwick_testkit::fuzz::Target;
use bailiwick_types::Timestamp;
use base64::prelude::{BASE64_STANDARD, Engine as _};

use crate::{TrustedCertificates, unpack, verify};

const DOCUMENT: &[u8] = b"account-1, please";
const SEAL: &[u8] = include_bytes!("../../disclosure/src/tests/case/seals/seal.der");
const CERTIFICATE: &[u8] = include_bytes!("../../disclosure/src/tests/case/seals/certificate.der");
/// The document in a streamed message with an RSA seal and its issuer, made by `openssl cms`.
const WRAPPED: &[u8] = include_bytes!("fuzz_tests/order.p7m");
/// The same with definite lengths and RSA-PSS.
const WRAPPED_PSS: &[u8] = include_bytes!("fuzz_tests/order-pss.p7m");
/// The root above that issuer, and the issuer's revocation list, which names two other certificates.
const ROOT: &[u8] = include_bytes!("fuzz_tests/root.der");
const LIST: &[u8] = include_bytes!("fuzz_tests/issuer.crl");

const WORDS: &[&[u8]] = &[
    b"\x30\x80",
    b"\x31\x80",
    b"\xa0\x80",
    b"\xa1\x80",
    b"\x24\x80",
    b"\x00\x00",
    b"\x30\x00",
    b"\x06\x00",
    b"\x02\x00",
    b"\x05\x00",
    b"\x17",
    b"\x18",
    b"\x1f\xff",
    b"\x80",
    b"\xff",
    b"\x84\xff\xff\xff\xff",
    b"\x88\xff\xff\xff\xff\xff\xff\xff\xff",
    b"-----BEGIN CMS-----\n",
];

fn received_at() -> Timestamp {
    Timestamp::parse_rfc3339("2027-01-01T00:00:00Z").expect("a time")
}

fn check(
    file: &[u8],
    detached: Option<&[u8]>,
    trusted: &TrustedCertificates,
) -> Result<(), String> {
    verify(file, detached, trusted, received_at())
        .map(drop)
        .map_err(|refusal| refusal.to_string())
}

/// Rewrites the outer three elements with indefinite lengths, as streaming signers do. Mutations that
/// change the size then leave a message that can still be read.
fn with_indefinite_lengths(der: &[u8]) -> Vec<u8> {
    let [kind, contents] = [&der[4..15], &der[23..]];
    [
        b"\x30\x80".as_slice(),
        kind,
        b"\xa0\x80\x30\x80",
        contents,
        &[0; 6],
    ]
    .concat()
}

#[test]
fn fuzz_cms() {
    let trusted = TrustedCertificates::read(CERTIFICATE).expect("a certificate");
    Target {
        name: "cms",
        samples: vec![SEAL.to_vec(), with_indefinite_lengths(SEAL)],
        words: WORDS,
    }
    .fuzz(move |message| check(DOCUMENT, Some(message), &trusted));
}

#[test]
fn fuzz_wrapped_documents() {
    let trusted = TrustedCertificates::read(ROOT).expect("a certificate");
    let base64 = BASE64_STANDARD.encode(WRAPPED);
    let pem = format!("-----BEGIN PKCS7-----\n{base64}\n-----END PKCS7-----\n");
    Target {
        name: "p7m",
        samples: vec![WRAPPED.to_vec(), WRAPPED_PSS.to_vec(), pem.into_bytes()],
        words: WORDS,
    }
    .fuzz(move |file| {
        let _ = unpack(file);
        check(file, None, &trusted)
    });
}

#[test]
fn fuzz_revocation_lists() {
    Target {
        name: "revocation-lists",
        samples: vec![LIST.to_vec()],
        words: WORDS,
    }
    .fuzz(|list| {
        let mut trusted = TrustedCertificates::read(ROOT).expect("a certificate");
        trusted
            .add_revocation_list(list)
            .map_err(|error| error.to_string())?;
        check(WRAPPED, None, &trusted)
    });
}

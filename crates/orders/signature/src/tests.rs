//! Tests verification with signatures made by `openssl cms`, for a test court whose certificate
//! comes from a test issuer.
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use std::assert_matches;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, SystemTime};

use bailiwick_types::Timestamp;
use bailiwick_types::seal::Revocation;
use tempfile::TempDir;

mod formats;
mod issuers;

use crate::pdf::tests::sample::{Sample, invisible_field, placeholder_signature, stream_object};
use crate::{
    Addition, SignatureRefusal, TrustedCertificates, TrustedError, earlier_revisions, find_signed,
    unpack, verify,
};

const ORDER: &[u8] = b"<order>2026/4711</order>\n";
const EC: &str = "ec -pkeyopt ec_paramgen_curve:P-256";
const SEAL: &str = "keyUsage=nonRepudiation";

fn now() -> Timestamp {
    let since = SystemTime::UNIX_EPOCH.elapsed().unwrap();
    Timestamp::from_seconds(since.as_secs())
}

/// A temporary folder with an issuer's certificate and a court's seal certificate issued by it.
struct Court(TempDir);

impl Court {
    fn new(key: &str, extension: &str) -> Self {
        let court = Self(tempfile::tempdir().unwrap());
        court.certify("issuer", EC, "/CN=Issuer", "");
        let issued = format!(
            " -CA issuer -CAkey issuer.key -addext basicConstraints=CA:FALSE -addext {extension}"
        );
        court.certify("seal", key, "/O=Amtsgericht/CN=Siegel", &issued);
        court
    }

    fn folder(&self) -> &Path {
        self.0.path()
    }

    fn run_openssl(&self, arguments: &str) -> String {
        let run = Command::new("openssl")
            .args(arguments.split(' '))
            .current_dir(self.folder())
            .output()
            .unwrap();
        assert!(run.status.success(), "openssl {arguments}: {run:?}");
        String::from_utf8_lossy(&run.stdout).into_owned()
    }

    fn certify(&self, name: &str, key: &str, subject: &str, more: &str) {
        self.run_openssl(&format!(
            "req -x509 -newkey {key} -nodes -subj {subject} -days 9 -keyout {name}.key -out {name}{more}"
        ));
    }

    fn sign(&self, document: &[u8], options: &str) -> Vec<u8> {
        fs::write(self.folder().join("document"), document).unwrap();
        self.run_openssl(&format!(
            "cms -sign -binary -in document -signer seal -inkey seal.key -outform DER -out signature{options}"
        ));
        fs::read(self.folder().join("signature")).unwrap()
    }

    /// Creates a revocation list from the issuer that is current for a day. If `from` is set, the
    /// seal is revoked from that time.
    fn revocation_list(&self, from: Option<Timestamp>) -> Vec<u8> {
        const SETTINGS: &str = "[ca]\ndefault_ca = list\n[list]\ndatabase = revoked\n\
            default_md = sha256\ncrlnumber = number\ndefault_crl_days = 1\n";
        let serial = self.run_openssl("x509 -in seal -noout -serial");
        let serial = serial.trim().trim_start_matches("serial=");
        let revoked = from.map(|from| {
            let digits = from
                .to_string()
                .replace(|character: char| !character.is_ascii_digit(), "");
            format!(
                "R\t300101000000Z\t{}Z\t{serial}\tunknown\t/CN=Siegel\n",
                &digits[2..]
            )
        });

        for (name, text) in [
            ("settings", SETTINGS),
            ("number", "01\n"),
            ("revoked", revoked.as_deref().unwrap_or_default()),
        ] {
            fs::write(self.folder().join(name), text).unwrap();
        }

        self.run_openssl("ca -gencrl -config settings -cert issuer -keyfile issuer.key -out list");
        fs::read(self.folder().join("list")).unwrap()
    }

    fn trusted_certificates(&self, name: &str) -> TrustedCertificates {
        TrustedCertificates::read(&fs::read(self.folder().join(name)).unwrap()).unwrap()
    }
}

#[test]
fn trusted_issuer_identifies_the_signer() {
    for (key, options) in [(EC, " -cades"), ("rsa:2048", " -stream")] {
        let court = Court::new(key, SEAL);
        let signature = court.sign(ORDER, options);
        let trusted = court.trusted_certificates("issuer");
        let verified = verify(ORDER, Some(&signature), &trusted, now()).unwrap();
        assert_eq!(verified.len(), 1, "{key}");
        assert_eq!(verified[0].organization.as_deref(), Some("Amtsgericht"));

        let age = now().since(verified[0].signed_at.unwrap());
        assert!(age < Duration::from_mins(1), "{age:?}");

        let refused = |document: &[u8], trusted: &TrustedCertificates, at| {
            verify(document, Some(&signature), trusted, at).unwrap_err()
        };
        let changed = refused(b"<order>2026/4712</order>\n", &trusted, now());
        assert_eq!(changed, SignatureRefusal::OtherDocument);

        let refusal = refused(ORDER, &TrustedCertificates::default(), now());
        assert_matches!(refusal, SignatureRefusal::Untrusted(_), "{refusal}");

        let in_a_month = now().plus(Duration::from_hours(30 * 24));
        let expired = refused(ORDER, &trusted, in_a_month);
        assert_matches!(expired, SignatureRefusal::NotValid(_), "{expired}");
    }
}

#[test]
fn a_seal_that_is_trusted_itself_vouches_for_nobody_else() {
    let court = Court::new(EC, SEAL);
    let trusted = court.trusted_certificates("seal");
    let signature = court.sign(ORDER, "");
    let verified = verify(ORDER, Some(&signature), &trusted, now()).unwrap();

    // A signer can be trusted by the SHA-256 hash of its certificate alone.
    let trusted_signers = TrustedCertificates::from_signers([verified[0].certificate].into());
    let files: [&[u8]; 3] = [b"a letter", &signature, ORDER];
    let signatures = find_signed(&files, &trusted_signers, now());
    assert_eq!(signatures, Some((2, verified[0].clone())));
    assert_eq!(find_signed(&files[..2], &trusted_signers, now()), None);

    let forged = " -CA seal -CAkey seal.key -addext basicConstraints=CA:FALSE";
    court.certify("forged", EC, "/O=Landgericht/CN=Siegel", forged);
    for name in ["", ".key"] {
        let [from, to] =
            ["forged", "seal"].map(|stem| court.folder().join(format!("{stem}{name}")));
        fs::rename(from, to).unwrap();
    }

    let signature = court.sign(ORDER, "");

    // An unknown signer is rejected before any hashing, because an attacker could send thousands of
    // signatures.
    let stranger = verify(b"another order", Some(&signature), &trusted_signers, now()).unwrap_err();
    assert_matches!(stranger, SignatureRefusal::Untrusted(_), "{stranger}");

    for trusted in [trusted, trusted_signers] {
        let refused = verify(ORDER, Some(&signature), &trusted, now()).unwrap_err();
        assert_matches!(refused, SignatureRefusal::Untrusted(_), "{refused}");
    }
}

#[test]
fn invalid_signatures_get_specific_errors() {
    let court = Court::new(EC, SEAL);
    let trusted = court.trusted_certificates("issuer");
    let refused = |signature: Option<&[u8]>| verify(ORDER, signature, &trusted, now()).unwrap_err();
    assert_eq!(refused(None), SignatureRefusal::Missing);

    let xml = b"<order><Signature xmlns='http://www.w3.org/2000/09/xmldsig#'/></order>";
    assert_eq!(
        verify(xml, None, &trusted, now()),
        Err(SignatureRefusal::InXml)
    );
    assert_eq!(
        refused(Some(b"signed: the judge")),
        SignatureRefusal::Malformed
    );
    assert_eq!(
        refused(Some(&court.sign(ORDER, " -md sha1"))),
        SignatureRefusal::Algorithm
    );

    let mut damaged = court.sign(ORDER, " -noattr");
    assert_eq!(refused(Some(&damaged)), SignatureRefusal::Malformed);
    damaged = court.sign(ORDER, "");
    *damaged.last_mut().unwrap() ^= 1;
    assert_eq!(refused(Some(&damaged)), SignatureRefusal::NoCertificate);

    let server = Court::new(EC, "extendedKeyUsage=serverAuth");
    let signature = server.sign(ORDER, "");
    let refused = verify(
        ORDER,
        Some(&signature),
        &server.trusted_certificates("issuer"),
        now(),
    )
    .unwrap_err();
    assert_matches!(refused, SignatureRefusal::Purpose(_), "{refused}");

    let none = TrustedCertificates::read(b"-----BEGIN NOTHING-----");
    assert_eq!(none, Err(TrustedError::Malformed));
}

fn hours_from_now(hours: u64) -> Timestamp {
    now().plus(Duration::from_secs(hours * 3600))
}

#[test]
fn a_seal_counts_until_it_is_revoked() {
    let court = Court::new(EC, SEAL);
    let signature = court.sign(ORDER, " -certfile issuer");
    let revocation = |trusted: &TrustedCertificates, hours| {
        let verified = verify(ORDER, Some(&signature), trusted, hours_from_now(hours));
        verified.map(|signatures| signatures[0].revocation)
    };

    let trusted = court.trusted_certificates("issuer");
    assert_eq!(revocation(&trusted, 0), Ok(Revocation::Unknown));
    let mut listed = trusted.clone();
    listed
        .add_revocation_list(&court.revocation_list(None))
        .unwrap();
    assert_eq!(revocation(&listed, 0), Ok(Revocation::NotRevoked));

    let expired = revocation(&listed, 30);
    assert_eq!(
        expired,
        Ok(Revocation::Unknown),
        "it could be revoked since"
    );

    let list = court.revocation_list(Some(hours_from_now(1)));
    let fingerprint = verify(ORDER, Some(&signature), &trusted, now()).unwrap()[0].certificate;
    let trusted_signers = TrustedCertificates::from_signers([fingerprint].into());
    for mut trusted in [trusted, court.trusted_certificates("seal"), trusted_signers] {
        trusted.add_revocation_list(&list).unwrap();
        let early = revocation(&trusted, 0).unwrap_err();
        assert_matches!(early, SignatureRefusal::RevokedSince(_), "{early}");

        // A revocation is permanent, so it still counts after the list has expired.
        for hours in [2, 30] {
            let refused = revocation(&trusted, hours).unwrap_err();
            assert_matches!(refused, SignatureRefusal::Revoked(_), "{refused}");
        }
    }

    let none = TrustedCertificates::default().add_revocation_list(ORDER);
    assert_eq!(none, Err(TrustedError::NoList));
}

fn catalogue(fields: &str, more: &str) -> String {
    let form = format!("/AcroForm << /Fields [{fields}] /SigFlags 3 >>");
    format!("<< /Type /Catalog /Pages 2 0 R {form} {more} >>")
}

/// Returns a PDF without pages that the court has sealed.
fn sealed_pdf(court: &Court) -> Sample {
    let objects = [
        (1, catalogue("3 0 R", "")),
        (2, "<< /Type /Pages /Kids [] /Count 0 >>".to_owned()),
        (3, invisible_field("seal", 4)),
        (4, placeholder_signature("Sig")),
    ];
    Sample::new()
        .save(&objects)
        .sign(|bytes| court.sign(bytes, ""))
}

#[test]
fn a_signature_in_a_pdf_is_over_all_of_it() {
    let court = Court::new(EC, SEAL);
    let trusted = court.trusted_certificates("issuer");
    let pdf = sealed_pdf(&court).bytes;
    assert_eq!(verify(&pdf, None, &trusted, now()).unwrap().len(), 1);

    let added = [&pdf[..], b"2 0 obj << >> endobj\n%%EOF\n"].concat();
    let refused = verify(&added, None, &trusted, now());
    let unreadable = SignatureRefusal::AddedTo(pdf.len(), Addition::Unreadable);
    assert_eq!(refused, Err(unreadable));
    let mut changed = pdf;
    changed[6] = b'4';
    let refused = verify(&changed, None, &trusted, now());
    assert_eq!(refused, Err(SignatureRefusal::OtherDocument));
}

/// The court's seal stays valid after a revocation list, a time-stamp and a second officer's
/// signature are appended.
#[test]
fn signatures_in_a_pdf_hold_when_others_follow() {
    const STORE: &str = "/DSS << /CRLs [10 0 R] >>";
    const TIME_STAMP: &str = " -nodetach -econtent_type 1.2.840.113549.1.9.16.1.4";
    let court = Court::new(EC, SEAL);
    let trusted = court.trusted_certificates("issuer");
    court.revocation_list(None);
    court.run_openssl("crl -in list -outform DER -out list.der");

    let list = fs::read(court.folder().join("list.der")).unwrap();
    let stored = sealed_pdf(&court).save(&[
        (10, stream_object(&list)),
        (1, catalogue("3 0 R", STORE).into_bytes()),
    ]);
    let stamped = stored
        .save(&[
            (11, invisible_field("time", 12)),
            (12, placeholder_signature("DocTimeStamp")),
            (1, catalogue("3 0 R 11 0 R", STORE)),
        ])
        .sign(|_| court.sign(b"the hash of the file", TIME_STAMP));

    let verified = verify(&stamped.bytes, None, &trusted, now()).unwrap();
    assert_eq!(verified.len(), 1);
    assert_eq!(verified[0].revocation, Revocation::NotRevoked);

    let signed_twice = stamped
        .save(&[
            (13, invisible_field("officer", 14)),
            (14, placeholder_signature("Sig")),
            (1, catalogue("3 0 R 11 0 R 13 0 R", STORE)),
        ])
        .sign(|bytes| court.sign(bytes, ""));
    let verified = verify(&signed_twice.bytes, None, &trusted, now()).unwrap();
    assert_eq!(verified.len(), 2);

    let signed = signed_twice.bytes.len();
    let turned = signed_twice.save(&[(2, "<< /Type /Pages /Kids [] /Count 0 /Rotate 90 >>")]);
    let refused = verify(&turned.bytes, None, &trusted, now());
    let pages = SignatureRefusal::AddedTo(signed, Addition::Pages);
    assert_eq!(refused, Err(pages));

    let earlier = earlier_revisions(&turned.bytes, &trusted, now());
    assert_eq!((earlier.len(), earlier[0].bytes), (2, signed));
    let empty_trust = TrustedCertificates::default();
    assert_eq!(earlier_revisions(&turned.bytes, &empty_trust, now()), []);
}

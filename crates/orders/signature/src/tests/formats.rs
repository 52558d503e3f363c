//! Tests the algorithms and file formats in which authorities sign.

use base64::prelude::{BASE64_STANDARD, Engine as _};

use super::*;

#[test]
fn every_accepted_algorithm_verifies_and_detects_a_change() {
    const PSS: &str = " -keyopt rsa_padding_mode:pss -keyopt rsa_pss_saltlen:";
    let curve = |name: &str| Court::new(&format!("ec -pkeyopt ec_paramgen_curve:{name}"), SEAL);
    let rsa = Court::new("rsa:2048", SEAL);
    for (court, options) in [
        (&rsa, format!("{PSS}max")),
        (&rsa, format!("{PSS}20")),
        (&rsa, format!("{PSS}0")),
        (&rsa, format!(" -md sha512{PSS}digest")),
        (&rsa, " -md sha384 -keyid".to_owned()),
        (&curve("brainpoolP256r1"), " -md sha512".to_owned()),
        (&curve("brainpoolP384r1"), String::new()),
        (&curve("P-521"), String::new()),
    ] {
        let trusted = court.trusted_certificates("issuer");
        let mut signature = court.sign(ORDER, &options);
        let verified = verify(ORDER, Some(&signature), &trusted, now());
        assert_eq!(verified.map(|all| all.len()), Ok(1), "{options}");
        *signature.last_mut().unwrap() ^= 1;
        let changed = verify(ORDER, Some(&signature), &trusted, now());
        assert_eq!(changed, Err(SignatureRefusal::NoCertificate), "{options}");
    }

    for weak in [Court::new("rsa:1024", SEAL), curve("brainpoolP224r1")] {
        let signature = weak.sign(ORDER, "");
        let refused = verify(
            ORDER,
            Some(&signature),
            &weak.trusted_certificates("issuer"),
            now(),
        );
        assert_eq!(refused, Err(SignatureRefusal::Algorithm));
    }
}

#[test]
fn a_p7m_file_is_verified_and_unpacked() {
    let court = Court::new(EC, SEAL);
    let trusted = court.trusted_certificates("issuer");
    let signatures = |file: &[u8]| verify(file, None, &trusted, now()).map(|all| all.len());

    // A long document is streamed in several pieces.
    let document = ORDER.repeat(400);
    let plain = court.sign(&document, " -nodetach");
    let base64 = BASE64_STANDARD.encode(&plain);
    let pem = format!("-----BEGIN PKCS7-----\r\n{base64}\r\n-----END PKCS7-----\r\n");
    for (file, count) in [
        (plain.clone(), 1),
        (court.sign(&document, " -nodetach -stream"), 1),
        (base64.into_bytes(), 1),
        (pem.clone().into_bytes(), 1),
        (court.sign(&plain, " -nodetach"), 2),
    ] {
        assert_eq!(signatures(&file), Ok(count));
        assert_eq!(unpack(&file).as_ref(), Some(&document));
    }

    assert_eq!(unpack(&document), None);

    let mut changed = plain.clone();
    changed[500] ^= 1;
    assert_eq!(signatures(&changed), Err(SignatureRefusal::OtherDocument));

    let longer = [&plain[..], b"and account 4712"].concat();
    assert_eq!(signatures(&longer), Err(SignatureRefusal::Outside));
    let longer = pem + "and account 4712";
    assert_eq!(
        signatures(longer.as_bytes()),
        Err(SignatureRefusal::Outside)
    );

    // The certificates of a message are not signed, so a sender can put anything among them.
    court.certify("extra", EC, "/CN=%PDF-1.7", "");
    let hiding = court.sign(&document, " -nodetach -certfile extra");
    assert_eq!(signatures(&hiding), Err(SignatureRefusal::Outside));
    assert_eq!(signatures(&plain[..900]), Err(SignatureRefusal::Malformed));

    let detached = BASE64_STANDARD.encode(court.sign(ORDER, "")).into_bytes();
    assert!(verify(ORDER, Some(&detached), &trusted, now()).is_ok());
    assert_eq!(signatures(&detached), Err(SignatureRefusal::Detached));
}

#[test]
fn an_unsupported_format_is_named_and_never_called_unsigned() {
    let court = Court::new(EC, SEAL);
    court.run_openssl("cms -encrypt -aes256 -in issuer -outform DER -out encrypted seal");
    court.run_openssl("cms -sign -in issuer -signer seal -inkey seal.key -out mail");
    let read = |name: &str| fs::read(court.folder().join(name)).unwrap();
    let asic = b"PK\x03\x04 mimetypeapplication/vnd.etsi.asic-e+zip".to_vec();
    for (file, name) in [
        (asic, "an ASiC container"),
        (read("encrypted"), "an encrypted CMS message"),
        (read("mail"), "a signed or encrypted e-mail"),
    ] {
        let refused = verify(&file, None, &court.trusted_certificates("issuer"), now());
        assert_eq!(refused, Err(SignatureRefusal::Unsupported(name)));
    }
}

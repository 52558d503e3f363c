//! Finds an authority's certificate in a file.

use x509_parser::extensions::KeyUsage;
use x509_parser::pem::Pem;
use x509_parser::prelude::{FromDer, X509Certificate};

/// Returns whether a file is a certificate whose key usage allows encryption. Signing certificates
/// and certificate authorities do not qualify.
pub(crate) fn is_for_encryption(file: &[u8]) -> bool {
    // Skip large files. A certificate has a few kilobytes, while a scanned order has megabytes.
    if file.len() > 64 << 10 {
        return false;
    }

    let der = first_certificate(file).unwrap_or_default();
    X509Certificate::from_der(&der).is_ok_and(|(_, certificate)| {
        let encrypts = |usage: &KeyUsage| {
            usage.key_encipherment() || usage.data_encipherment() || usage.key_agreement()
        };
        !certificate.is_ca()
            && matches!(certificate.key_usage(), Ok(Some(usage)) if encrypts(usage.value))
    })
}

/// Returns the first certificate in a PEM or DER file, as DER, or `None` if its PEM is damaged.
pub(crate) fn first_certificate(file: &[u8]) -> Option<Vec<u8>> {
    let first = Pem::iter_from_buffer(up_to_first(file))
        .find(|block| !matches!(block, Ok(block) if block.label != "CERTIFICATE"));
    match first {
        Some(Ok(block)) => Some(block.contents),
        // The PEM reader also fails on DER input, which is recognised by its leading `SEQUENCE`
        // tag.
        Some(Err(_)) if !file.starts_with(&[0x30, 0x82]) => None,
        _ => Some(file.to_vec()),
    }
}

/// Truncates a file after its first certificate, even if that certificate is damaged. The PEM
/// reader skips a block whose first line it does not recognise, and would then pick the next
/// certificate, which is often the issuer's.
fn up_to_first(file: &[u8]) -> &[u8] {
    // Some editors put a byte order mark before the first line.
    let file = file.trim_prefix(b"\xef\xbb\xbf");
    let ends = |line: &[u8]| {
        let has = |words: &[u8]| line.windows(words.len()).any(|part| part == words);
        has(b"-END ") && has(b"CERTIFICATE-")
    };

    let mut length = 0;
    for line in file.split_inclusive(|byte| *byte == b'\n') {
        length += line.len();
        if ends(line) {
            break;
        }
    }
    &file[..length]
}

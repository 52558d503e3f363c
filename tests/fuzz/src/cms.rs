//! Reads an input as BER: as a detached CMS signature, as a message that wraps a document, as a
//! revocation list and as a certificate.

use std::sync::LazyLock;

use bailiwick_signature::{TrustedCertificates, unpack, verify};
use bailiwick_types::Timestamp;

/// The document that all seeds sign.
const DOCUMENT: &[u8] = b"account-1, please";
/// The document in a streamed message with an RSA seal and its issuer, made by `openssl cms`.
const WRAPPED: &[u8] = include_bytes!("../seeds/cms/order.p7m");
/// The root above that issuer.
const ROOT: &[u8] = include_bytes!("../seeds/cms/root.der");
/// The certificate of the detached seals.
const SEALER: &[u8] = include_bytes!("../seeds/cms/sealer.der");

pub(crate) static TRUSTED: LazyLock<[TrustedCertificates; 2]> =
    LazyLock::new(|| [ROOT, SEALER].map(trust));

fn trust(certificate: &[u8]) -> TrustedCertificates {
    TrustedCertificates::read(certificate).expect("a certificate")
}

pub(crate) fn received_at() -> Timestamp {
    Timestamp::parse_rfc3339("2027-01-01T00:00:00Z").expect("a time")
}

/// Returns whether the input is a valid signature, revocation list or certificate.
pub fn accepts(input: &[u8]) -> bool {
    let [root, sealer] = &*TRUSTED;
    let is_detached = verify(DOCUMENT, Some(input), sealer, received_at()).is_ok();

    let document = unpack(input);
    let is_wrapped = verify(input, None, root, received_at()).is_ok();
    if is_wrapped {
        assert_eq!(
            document.as_deref(),
            Some(DOCUMENT),
            "nothing else is signed"
        );
    }

    let mut with_list = trust(ROOT);
    let is_list = with_list.add_revocation_list(input).is_ok()
        && verify(WRAPPED, None, &with_list, received_at()).is_ok();
    let is_certificate = TrustedCertificates::read(input).is_ok();
    is_detached || is_wrapped || is_list || is_certificate
}

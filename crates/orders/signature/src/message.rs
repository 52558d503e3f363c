//! Parses a signed CMS message (RFC 5652, section 5) into its signers, certificates and signed
//! attributes. Nothing is verified here.
//!
//! ```text
//! ContentInfo = { signedData, [0] { version, hashes, content, [0] certificates, [1] lists, { signer, .. } } }
//! signer      = { version, whose, hash, [0] { attribute, .. }, algorithm, signature, .. }
//! ```

use crate::ber::{
    CONTEXT_0, CONTEXT_1, Element, Elements, INTEGER, OBJECT_IDENTIFIER, OCTET_STRING, SEQUENCE,
    SET,
};

/// The maximum number of certificates that are read from a message, enough for a chain for each
/// signer.
const CERTIFICATES: usize = 64;
/// The maximum number of signers that are read from a message.
const SIGNERS: usize = 16;

/// `id-signedData`, 1.2.840.113549.1.7.2.
const SIGNED_DATA: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x07\x02";
/// `id-data`, 1.2.840.113549.1.7.1.
const DATA: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x07\x01";
/// `id-envelopedData`, 1.2.840.113549.1.7.3, and `id-ct-authEnvelopedData`,
/// 1.2.840.113549.1.9.16.1.23.
const ENCRYPTED: [&[u8]; 2] = [
    b"\x2a\x86\x48\x86\xf7\x0d\x01\x07\x03",
    b"\x2a\x86\x48\x86\xf7\x0d\x01\x09\x10\x01\x17",
];
/// `id-ct-TSTInfo`, 1.2.840.113549.1.9.16.1.4.
const TIME_STAMP: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x09\x10\x01\x04";
/// Adobe's `RevocationInfoArchival`, 1.2.840.113583.1.1.8: `{ [0] { list, .. }, .. }`.
const REVOCATIONS: &[u8] = b"\x2a\x86\x48\x86\xf7\x2f\x01\x01\x08";
/// `id-messageDigest`, 1.2.840.113549.1.9.4.
pub(crate) const MESSAGE_DIGEST: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x09\x04";
/// `id-signingTime`, 1.2.840.113549.1.9.5.
pub(crate) const SIGNING_TIME: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x09\x05";
/// `id-aa-signingCertificateV2`, 1.2.840.113549.1.9.16.2.47.
pub(crate) const SIGNING_CERTIFICATE: &[u8] = b"\x2a\x86\x48\x86\xf7\x0d\x01\x09\x10\x02\x2f";

/// A parsed but unverified CMS message.
pub(crate) struct Message<'a> {
    /// The certificates included in the message, in DER.
    pub(crate) certificates: Vec<&'a [u8]>,
    /// The revocation lists included in the message, in DER.
    pub(crate) lists: Vec<&'a [u8]>,
    /// Whether the message is a time-stamp (RFC 3161) rather than a signature.
    pub(crate) is_time_stamp: bool,
    /// The message's signatures.
    pub(crate) signers: Vec<Signer<'a>>,
    /// The encoded document, if the message includes it.
    document: Option<Element<'a>>,
    /// The bytes before and after the included document. If there is none, they are empty.
    pub(crate) around_document: [&'a [u8]; 2],
    /// The bytes that follow the message.
    pub(crate) rest: &'a [u8],
}

/// One signature of a message.
pub(crate) struct Signer<'a> {
    /// The issuer and serial number of the signer's certificate, or its key identifier.
    pub(crate) certificate_id: Element<'a>,
    /// The `AlgorithmIdentifier` of the hash function.
    pub(crate) hash: Element<'a>,
    /// The `AlgorithmIdentifier` of the signature.
    pub(crate) algorithm: Element<'a>,
    /// The signed attributes, which include the document's hash. `None` if the signer has no
    /// attributes.
    attributes: Option<Element<'a>>,
    /// The signature.
    pub(crate) signature: &'a [u8],
}

impl<'a> Message<'a> {
    /// Parses a signed CMS message. Returns `None` if the bytes are not one.
    pub(crate) fn read(bytes: &'a [u8]) -> Option<Self> {
        let mut file = Elements(bytes);
        let mut info = file.next_if_tagged(SEQUENCE)?.children();
        if info.next_if_tagged(OBJECT_IDENTIFIER)?.value != SIGNED_DATA {
            return None;
        }

        let mut signed = info
            .next_if_tagged(CONTEXT_0)?
            .children()
            .next_if_tagged(SEQUENCE)?
            .children();
        signed.next_if_tagged(INTEGER)?;
        signed.next_if_tagged(SET)?;

        let mut content = signed.next_if_tagged(SEQUENCE)?.children();
        let kind = content.next_if_tagged(OBJECT_IDENTIFIER)?.value;
        let document = content
            .next_if_tagged(CONTEXT_0)
            .and_then(|wrapped| wrapped.children().next())
            .filter(|_| kind == DATA);
        let around_document = document.map_or([&[][..]; 2], |document| {
            let start = document.encoding.as_ptr().addr() - bytes.as_ptr().addr();
            [&bytes[..start], &bytes[start + document.encoding.len()..]]
        });

        let certificates = sequence_encodings(signed.next_if_tagged(CONTEXT_0));
        let lists = sequence_encodings(signed.next_if_tagged(CONTEXT_1));
        let signers: Vec<_> = signed
            .next_if_tagged(SET)?
            .children()
            .take(SIGNERS)
            .map(Signer::read)
            .collect::<Option<_>>()?;

        Some(Self {
            certificates: certificates.take(CERTIFICATES).collect(),
            lists: lists
                .chain(signers.iter().flat_map(Signer::revocation_lists))
                .collect(),
            is_time_stamp: kind == TIME_STAMP,
            signers,
            document,
            around_document,
            rest: file.0,
        })
    }

    /// Returns the document, if the message includes it.
    pub(crate) fn document(&self) -> Option<Vec<u8>> {
        self.document?.octets()
    }
}

/// Returns whether the bytes are an encrypted CMS message, which also has the ending `.p7m`.
pub(crate) fn is_encrypted(bytes: &[u8]) -> bool {
    Elements(bytes)
        .next_if_tagged(SEQUENCE)
        .and_then(|info| info.children().next_if_tagged(OBJECT_IDENTIFIER))
        .is_some_and(|kind| ENCRYPTED.contains(&kind.value))
}

/// Returns whether the bytes start like a signed CMS message, although the rest may be damaged.
pub(crate) fn starts_like_signed_message(bytes: &[u8]) -> bool {
    // The tag and length of the message take up to six bytes, and those of its type two.
    let mut start = bytes.windows(SIGNED_DATA.len()).take(9);
    bytes.first() == Some(&SEQUENCE) && start.any(|window| window == SIGNED_DATA)
}

/// Returns the encoding of each `SEQUENCE` in an optional element.
fn sequence_encodings(all: Option<Element<'_>>) -> impl Iterator<Item = &[u8]> {
    all.into_iter()
        .flat_map(|all| all.children())
        .filter(|element| element.tag == SEQUENCE)
        .map(|element| element.encoding)
}

impl<'a> Signer<'a> {
    fn read(element: Element<'a>) -> Option<Self> {
        let mut info = element.children();
        info.next_if_tagged(INTEGER)?;
        Some(Self {
            certificate_id: info.next()?,
            hash: info.next_if_tagged(SEQUENCE)?,
            attributes: info.next_if_tagged(CONTEXT_0),
            algorithm: info.next_if_tagged(SEQUENCE)?,
            signature: info.next_if_tagged(OCTET_STRING)?.value,
        })
    }

    /// Returns the bytes that the signature covers: the attributes, encoded as a DER `SET OF` (RFC
    /// 5652, section 5.4).
    pub(crate) fn signed_bytes(&self) -> Option<Vec<u8>> {
        let mut bytes = self.attributes?.encoding.to_vec();
        *bytes.first_mut()? = SET;
        Some(bytes)
    }

    /// Returns the revocation lists in the signer's attributes.
    fn revocation_lists(&self) -> Vec<&'a [u8]> {
        let lists = self
            .attribute(REVOCATIONS)
            .and_then(|archive| archive.children().next_if_tagged(CONTEXT_0));
        sequence_encodings(lists.and_then(|lists| lists.children().next_if_tagged(SEQUENCE)))
            .collect()
    }

    /// Returns the value of the signed attribute with the object identifier `kind`.
    pub(crate) fn attribute(&self, kind: &[u8]) -> Option<Element<'a>> {
        self.attributes?.children().find_map(|attribute| {
            let mut attribute = attribute.children();
            let is_kind = attribute.next_if_tagged(OBJECT_IDENTIFIER)?.value == kind;
            let values = attribute.next_if_tagged(SET)?;
            is_kind.then(|| values.children().next()).flatten()
        })
    }
}

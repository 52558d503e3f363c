//! Recognises files that wrap a document together with its signatures. A `.p7m` file (CAdES, with
//! the document inside the message) is unpacked. Other containers are only named.

use std::borrow::Cow;

use base64::prelude::{BASE64_STANDARD, Engine as _};

use crate::ber::SEQUENCE;
use crate::message::{self, Message};

/// The maximum number of nested `.p7m` files. Each further signer may wrap the whole file again.
pub(crate) const LAYERS: usize = 4;
/// Marks by which viewers find a PDF or a ZIP archive at any position in a file.
const FORMAT_MARKS: [&[u8]; 5] = [b"%PDF", b"xref", b" obj", b"endobj", b"PK\x05\x06"];

/// Returns the document inside a `.p7m` file, or `None` if `file` is not one. No signature is
/// verified.
///
/// # Security
/// Only the returned bytes are signed. Show them to people, and never the file around them.
pub fn unpack(file: &[u8]) -> Option<Vec<u8>> {
    let layer = |file: &[u8]| Message::read(&without_armour(file))?.document();
    let mut document = layer(file)?;
    for _ in 1..LAYERS {
        match layer(&document) {
            Some(inner) => document = inner,
            None => break,
        }
    }
    Some(document)
}

/// Returns a message as BER, decoding it first if it is PEM or plain base64.
pub(crate) fn without_armour(file: &[u8]) -> Cow<'_, [u8]> {
    let text = file.trim_prefix(b"\xef\xbb\xbf");
    let text = text.trim_ascii();

    // A message starts with a `SEQUENCE`, whose tag is `M` in base64.
    if file.first() == Some(&SEQUENCE) || !(text.starts_with(b"-----") || text.starts_with(b"M")) {
        return Cow::Borrowed(file);
    }

    let is_boundary = |line: &&[u8]| line.starts_with(b"-----");
    let digits: Vec<u8> = text
        .split(|byte| matches!(byte, b'\r' | b'\n'))
        .skip_while(is_boundary)
        .take_while(|line| !is_boundary(line))
        .flatten()
        .copied()
        .filter(|byte| !byte.is_ascii_whitespace())
        .collect();
    BASE64_STANDARD
        .decode(digits)
        .map_or(Cow::Borrowed(file), Cow::Owned)
}

/// Returns whether the unsigned bytes of a `.p7m` file could show other content to a person who
/// opens the file without unpacking it. Viewers skip bytes that they do not understand, so they
/// would apply changes that follow the document.
pub(crate) fn hides_content(file: &[u8], decoded: &[u8], message: &Message<'_>) -> bool {
    let has_mark = |bytes: &&[u8]| FORMAT_MARKS.iter().any(|mark| contains(bytes, mark));
    let is_padding = |byte: &u8| *byte == 0 || byte.is_ascii_whitespace();
    message.around_document.iter().any(has_mark)
        || !message.rest.iter().all(is_padding)
        || (file != decoded && !is_only_armour(file, decoded))
}

/// Returns whether a text file has nothing but `decoded` in base64, with or without the first and
/// last line of PEM.
fn is_only_armour(file: &[u8], decoded: &[u8]) -> bool {
    let text: String = String::from_utf8_lossy(file)
        .trim_start_matches('\u{feff}')
        .split_ascii_whitespace()
        .collect();
    let between_markers = |label: &str| {
        text.strip_prefix(&format!("-----BEGIN{label}-----"))?
            .strip_suffix(&format!("-----END{label}-----"))
    };
    let digits = between_markers("PKCS7")
        .or_else(|| between_markers("CMS"))
        .unwrap_or(&text);
    digits == BASE64_STANDARD.encode(decoded)
}

/// Names the format of a file that has, or may have, signatures that cannot be verified.
pub(crate) fn unsupported_format(file: &[u8]) -> Option<&'static str> {
    let file_contains = |word: &[u8]| contains(file, word);
    if file.starts_with(b"PK\x03\x04") {
        // The names of an archive's files are not compressed.
        return if file_contains(b"META-INF/documentsignatures.xml")
            || file_contains(b"_xmlsignatures/")
        {
            Some("an office document with XML signatures")
        } else if file_contains(b"application/vnd.etsi.asic")
            || file_contains(b"META-INF/signature")
        {
            Some("an ASiC container")
        } else {
            Some("a ZIP archive")
        };
    }

    if message::is_encrypted(&without_armour(file)) {
        return Some("an encrypted CMS message");
    }

    let is_mail = file_contains(b"pkcs7-signature")
        || file_contains(b"pkcs7-mime")
        || file_contains(b"pgp-signature");
    if is_mail && !file.starts_with(b"%PDF") {
        return Some("a signed or encrypted e-mail");
    }

    file_contains(b"-----BEGIN PGP SIGN").then_some("an OpenPGP message")
}

/// Returns whether `word` occurs in `bytes`.
pub(crate) fn contains(bytes: &[u8], word: &[u8]) -> bool {
    bytes.windows(word.len()).any(|window| window == word)
}

//! Splits one MIME part into its headers, its body and its child parts, and decodes the body.
//!
//! `mail_parser` reads only the headers. Its parser for whole messages converts attached text to
//! UTF-8, and follows nested parts to any depth.

use std::borrow::Cow;

use mail_parser::decoders::charsets::charset_decoder;
use mail_parser::{Encoding, Message, MessageParser, PartFlags};

use super::HEADER_BYTES;

/// The headers that describe a part.
const MIME_HEADERS: [&str; 8] = [
    "content-description",
    "content-disposition",
    "content-id",
    "content-language",
    "content-location",
    "content-transfer-encoding",
    "content-type",
    "mime-version",
];

/// An e-mail, or a part of one.
pub(super) struct Part<'a> {
    /// The headers, as a message without a body.
    pub(super) headers: Message<'a>,
    /// The type and subtype, in lower case.
    pub(super) media_type: String,
    /// The body in its transfer encoding.
    body: &'a [u8],
}

impl<'a> Part<'a> {
    pub(super) fn parse(bytes: &'a [u8]) -> Self {
        let (mut headers, body_start) = parse_headers(bytes);
        let block = bytes.get(..body_start.unwrap_or(bytes.len()));
        if let Some(block) = block.filter(|block| block.len() <= HEADER_BYTES) {
            headers = parse_headers(repair_headers(block).as_bytes())
                .0
                .into_owned();
        }

        let body = if let Some(start) = body_start {
            bytes.get(start..).unwrap_or_default()
        } else if headers.content_type().is_none() && headers.from().is_none() {
            // The sender has left out the empty line before a text without headers.
            bytes
        } else {
            &[]
        };

        let media_type = match headers.content_type() {
            Some(kind) => format!("{}/{}", kind.ctype(), kind.subtype().unwrap_or_default()),
            None => "text/plain".to_owned(),
        };

        Self {
            headers,
            media_type,
            body,
        }
    }

    /// Parses one of this part's children. Those of a digest are e-mails unless they say otherwise.
    pub(super) fn child(&self, bytes: &'a [u8]) -> Self {
        let mut child = Self::parse(bytes);
        if self.media_type == "multipart/digest" && child.headers.content_type().is_none() {
            "message/rfc822".clone_into(&mut child.media_type);
        } else if is_bare_text(&child.headers, bytes) {
            child.body = bytes;
        }
        child
    }

    /// Iterates over the children of a multipart. The last one may lack its closing boundary.
    pub(super) fn children(&self) -> impl Iterator<Item = &'a [u8]> {
        let mut rest = self
            .attribute("boundary")
            .map(str::trim_end)
            .filter(|_| self.media_type.starts_with("multipart/"))
            .and_then(|boundary| Some((boundary, split_at_boundary(self.body, boundary).1?)));
        std::iter::from_fn(move || {
            let (boundary, bytes) = rest?;
            let (child, after) = split_at_boundary(bytes, boundary);
            rest = after.map(|after| (boundary, after));
            Some(child)
        })
    }

    /// Returns the file name, which may be empty.
    pub(super) fn name(&self) -> &str {
        self.headers.attachment_name().unwrap_or_default()
    }

    /// Returns whether the part is text of the e-mail itself, and not a file.
    pub(super) fn is_body(&self) -> bool {
        let disposition = self.headers.content_disposition();
        ["text/plain", "text/html"].contains(&self.media_type.as_str())
            && self.name().is_empty()
            && !disposition.is_some_and(|disposition| disposition.is_attachment())
    }

    /// Returns whether the part has more headers than are read.
    pub(super) fn has_unread_headers(&self) -> bool {
        let flags = self.headers.root_part().flags();
        flags.contains(PartFlags::HEADER_LIMIT)
    }

    pub(super) fn is_message(&self) -> bool {
        ["message/rfc822", "message/global"].contains(&self.media_type.as_str())
    }

    /// Returns the body without its transfer encoding. A damaged body is returned as it is.
    pub(super) fn contents(&self) -> Cow<'a, [u8]> {
        let encoding = self.headers.root_part().content_transfer_encoding();
        let encoding = encoding.unwrap_or_default();
        let decoded = match encoding.to_ascii_lowercase().split([' ', ';', '(']).next() {
            Some("base64") => decode_base64(self.body),
            Some("quoted-printable") => Some(unquote(self.body)),
            Some("x-uuencode" | "x-uue" | "uuencode") => uudecode(self.body),
            _ => None,
        };
        decoded.map_or(Cow::Borrowed(self.body), Cow::Owned)
    }

    /// Decodes the part's contents in the character set that it names.
    pub(super) fn text(&self, contents: &[u8]) -> String {
        let charset = self.attribute("charset").unwrap_or_default();
        match charset_decoder(charset.as_bytes()) {
            Some(decode) => decode(contents),
            None => guess_text(contents),
        }
    }

    /// Decodes a text file, if it would be misread without the character set that the part names.
    pub(super) fn text_in_other_charset(&self, contents: &[u8]) -> Option<String> {
        let has_mark = matches!(contents, [0xff, 0xfe, ..] | [0xfe, 0xff, ..]);
        (self.media_type.starts_with("text/") && !has_mark)
            .then(|| self.text(contents))
            .filter(|text| *text != guess_text(contents))
    }

    fn attribute(&self, name: &str) -> Option<&str> {
        self.headers.content_type()?.attribute(name)
    }
}

/// Returns the headers as a message without a body, and the body's position if there is one.
fn parse_headers(bytes: &[u8]) -> (Message<'_>, Option<usize>) {
    let Some(headers) = MessageParser::new().parse_headers(bytes) else {
        return (Message::default(), None);
    };
    let part = headers.root_part();
    let has_body = !part.flags().contains(PartFlags::NO_BLANK_LINE);
    let body_start = has_body.then_some(part.offset_body() as usize);
    (headers, body_start)
}

/// Returns whether a child's sender has left out both its headers and the empty line before its
/// text. Only MIME's own headers count, because a text can have a line such as `Withdrawn: …`.
fn is_bare_text(headers: &Message<'_>, bytes: &[u8]) -> bool {
    let mut lines = bytes.split(|byte| *byte == b'\n');
    if lines.next().is_none_or(|line| line.trim_ascii().is_empty()) {
        return false;
    }

    !headers
        .headers()
        .iter()
        .any(|header| MIME_HEADERS.contains(&header.raw_name().to_ascii_lowercase().as_str()))
}

/// Rewrites headers that `mail_parser` would misread. It drops letters that are not in UTF-8, and
/// ends an unquoted file name at a line break between two encoded words.
fn repair_headers(block: &[u8]) -> String {
    let mut text = String::new();
    for mut line in block.split_inclusive(|byte| *byte == b'\n') {
        if matches!(line, [b' ' | b'\t', ..]) && without_line_break(text.as_bytes()).ends_with(b"=")
        {
            text.truncate(without_line_break(text.as_bytes()).len());

            // The space between two encoded words is not part of the text.
            if text.ends_with("?=") && line.trim_ascii_start().starts_with(b"=?") {
                line = line.trim_ascii_start();
            }
        }
        text += &guess_text(line);
    }
    text
}

/// Decodes text as UTF-8 if it is valid, and as Windows-1252 otherwise.
pub(super) fn guess_text(bytes: &[u8]) -> String {
    match (std::str::from_utf8(bytes), charset_decoder(b"windows-1252")) {
        (Err(_), Some(decode)) => decode(bytes),
        _ => String::from_utf8_lossy(bytes).into_owned(),
    }
}

/// Returns the bytes before the first boundary line, and those after it if another part follows.
fn split_at_boundary<'a>(bytes: &'a [u8], boundary: &str) -> (&'a [u8], Option<&'a [u8]>) {
    let mut start = 0;
    for line in bytes.split_inclusive(|byte| *byte == b'\n') {
        let end = line
            .strip_prefix(b"--")
            .and_then(|line| line.strip_prefix(boundary.as_bytes()))
            .map(<[u8]>::trim_ascii_end);
        if let Some(end @ (b"" | b"--")) = end {
            // The line break before a boundary belongs to the boundary.
            let before = without_line_break(&bytes[..start]);
            return (before, end.is_empty().then(|| &bytes[start + line.len()..]));
        }
        start += line.len();
    }
    (bytes, None)
}

fn without_line_break(line: &[u8]) -> &[u8] {
    line.strip_suffix(b"\r\n")
        .or_else(|| line.strip_suffix(b"\n"))
        .unwrap_or(line)
}

/// Decodes Base64, or returns `None` if the body has a character that Base64 does not use.
/// `mail_parser` would skip such a character, so a damaged attachment would get other bytes.
fn decode_base64(body: &[u8]) -> Option<Vec<u8>> {
    let belongs = |byte: &u8| byte.is_ascii_alphanumeric() || b"+/= \t\r\n".contains(byte);
    body.iter()
        .all(belongs)
        .then(|| Encoding::Base64.decode(body).into_owned())
}

/// Decodes quoted-printable. Line breaks stay as they are, and so does an `=` that encodes nothing.
fn unquote(body: &[u8]) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(body.len());
    for line in body.split_inclusive(|byte| *byte == b'\n') {
        let text = line.trim_ascii_end();
        let (mut rest, line_break) = match text.strip_suffix(b"=") {
            Some(continued) => (continued, &[][..]),
            None => (text, &line[without_line_break(line).len()..]),
        };

        while let [first, after @ ..] = rest {
            if let [b'=', high, low, after @ ..] = rest
                && let Some(high) = char::from(*high).to_digit(16)
                && let Some(low) = char::from(*low).to_digit(16)
            {
                bytes.push((high << 4 | low) as u8);
                rest = after;
            } else {
                bytes.push(*first);
                rest = after;
            }
        }

        bytes.extend_from_slice(line_break);
    }

    bytes
}

/// Decodes the lines between `begin` and `end`. Each starts with its number of bytes, and has six
/// bits in each character. Mail servers may have removed the spaces at its end, which mean zero.
fn uudecode(body: &[u8]) -> Option<Vec<u8>> {
    let lines = body
        .split(|byte| *byte == b'\n')
        .map(<[u8]>::trim_ascii_end)
        .skip_while(|line| !line.starts_with(b"begin "));

    let mut bytes = Vec::new();
    for line in lines.skip(1) {
        if line == b"end" {
            return Some(bytes);
        }

        let digit = |at: usize| {
            line.get(at)
                .map_or(0, |sign| sign.wrapping_sub(b' ') & 0x3f)
        };
        let length = usize::from(digit(0));

        // Without this limit, short lines could make the file many times as large as the e-mail.
        if bytes.len() + length > 2 * body.len()
            || !line.iter().all(|sign| (b' '..=b'`').contains(sign))
        {
            return None;
        }

        bytes.extend((0..length).map(|index| {
            let at = 1 + index / 3 * 4 + index % 3;
            let shift = 2 + index % 3 * 2;
            (digit(at) << shift) | (digit(at + 1) >> (6 - shift))
        }));
    }

    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uuencoded_files_are_decoded_only_if_they_are_whole() {
        let head = "Content-Transfer-Encoding: X-UUencode\r\n\r\n";
        let contents = |body: &str| {
            Part::parse(format!("{head}{body}").as_bytes())
                .contents()
                .into_owned()
        };
        for line in ["*)5!$1BTQ+C?_````", "*)5!$1BTQ+C?_"] {
            let body = format!("begin 600 a.pdf\r\n{line}\r\n`\r\n");
            assert_eq!(contents(&format!("{body}end\r\n")), b"%PDF-1.7\xff\0");
            assert_eq!(contents(&body), body.as_bytes());
        }
    }

    #[test]
    fn base64_is_decoded_only_if_it_has_no_foreign_character() {
        let head = "Content-Transfer-Encoding: base64\r\n\r\n";
        for (body, expected) in [
            ("JVBE\r\n Ri0xLjc=\r\n", "%PDF-1.7"),
            ("JVBERg==\r\nLTEuNw==", "%PDF-1.7"),
            ("JVBE?i0xLjc=", "JVBE?i0xLjc="),
        ] {
            let file = format!("{head}{body}");
            let contents = Part::parse(file.as_bytes()).contents();
            assert_eq!(contents, expected.as_bytes(), "{body}");
        }
    }

    #[test]
    fn the_body_begins_after_the_first_empty_line() {
        for (file, expected) in [
            ("Subject: a\r\n\r\nText: b", "Text: b"),
            ("Subject: a\r\r\n\r\r\nText", "Text"),
            ("\r\nText", "Text"),
            (" \r\nText", "Text"),
            ("Text without headers", "Text without headers"),
            ("Account: 7\n", "Account: 7\n"),
            ("Content-Type: text/plain\r\n", ""),
            ("", ""),
        ] {
            let body = Part::parse(file.as_bytes()).body;
            assert_eq!(body, expected.as_bytes(), "{file:?}");
        }
    }

    #[test]
    fn a_child_without_headers_keeps_its_whole_text() {
        let parent = Part::parse(b"Content-Type: multipart/mixed; boundary=b\r\n\r\n");
        for text in [
            "We withdraw the order.\r\nFrom: court@example.org",
            "From: court@example.org\r\nWe withdraw the order.\r\n",
            "We withdraw the order.\r\n\r\nThe court",
            "We withdraw the order.\r\nContent-Data: not needed\r\n\r\nThe court",
            "WITHDRAWN: 26-mj-4071\r\n\r\nThe court",
            "https://court.example/26-mj-4071\r\n\r\nThe court",
        ] {
            let body = parent.child(text.as_bytes()).body;
            assert_eq!(body, text.as_bytes(), "{text:?}");
        }
    }

    #[test]
    fn a_childs_headers_are_not_its_text() {
        let parent = Part::parse(b"Content-Type: multipart/mixed; boundary=b\r\n\r\n");
        for (child, expected) in [
            ("\r\nText", "Text"),
            ("MIME-Version: 1.0\r\n\r\nText", "Text"),
            ("Content-Type : text/plain\r\n\r\nText", "Text"),
            ("Stray\r\nContent-Type: text/plain\r\n\r\nText", "Text"),
            ("Content-Type: text/plain\r\n", ""),
        ] {
            let body = parent.child(child.as_bytes()).body;
            assert_eq!(body, expected.as_bytes(), "{child:?}");
        }
    }

    #[test]
    fn a_digests_message_begins_after_the_empty_line() {
        let digest = Part::parse(b"Content-Type: multipart/digest; boundary=b\r\n\r\n");
        let child = digest.child(b"Message 1\r\n\r\nFrom: court@example.org\r\n");
        assert!(child.is_message());
        assert_eq!(child.body, b"From: court@example.org\r\n");
    }

    #[test]
    fn quoted_printable_keeps_line_breaks_and_stray_signs() {
        assert_eq!(
            unquote(b"a=3Db \r\nc = \r\nd=x\n=fc"),
            b"a=b\r\nc d=x\n\xfc"
        );
    }
}

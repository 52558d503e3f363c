//! Extracts the sender, subject, date, text and attachments from a saved e-mail (`.eml`).
//!
//! The sender is not authenticated, and is easy to forge.

use bailiwick_envelope::order::ATTACHMENTS;
use bailiwick_types::Timestamp;
use mail_parser::{HeaderName, Message, MessageParser, MessagePart, MimeHeaders};

/// The maximum depth to which nested forwarded e-mails are unpacked.
const MAX_FORWARD_DEPTH: usize = 4;
/// The maximum number of `Content-Type` headers in an e-mail. This bounds the nesting depth,
/// because each level needs such a header. The parser drops levels recursively, so deep nesting
/// could overflow the stack.
const MAX_TYPED_PARTS: usize = 512;
/// The number of leading bytes that are searched for e-mail headers. Mail servers add several
/// kilobytes of their own.
const HEADER_BYTES: usize = 256 << 10;

/// An e-mail, decoded.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Mail {
    /// The sender's name and address, as the e-mail claims them.
    pub sender: String,
    /// The subject.
    pub subject: String,
    /// The time at which the e-mail claims to have been sent.
    pub sent_at: Option<Timestamp>,
    /// The body, followed by the bodies of forwarded e-mails. HTML is converted to plain text.
    pub text: String,
    /// Up to 64 attachments and pictures, including those of forwarded e-mails.
    pub attachments: Vec<Attachment>,
    /// The number of further attachments that were left out.
    pub left_out: usize,
}

/// A file within an e-mail.
#[derive(Clone, PartialEq, Eq)]
pub struct Attachment {
    /// The file name given by the sender, which may be empty.
    pub name: String,
    /// The file's decoded contents.
    pub contents: Vec<u8>,
}

bailiwick_types::debug_as!(Mail as mail: "Mail({} attachments, redacted)", mail.attachments.len());

impl Mail {
    /// Parses an e-mail. Returns `None` if the file is not an e-mail, or has more than 512 parts.
    pub fn parse(file: &[u8]) -> Option<Self> {
        if !is_mail(file) || typed_parts(file) > MAX_TYPED_PARTS {
            return None;
        }
        let file = without_mark(file);
        // Parse without decoding any MIME part, because an encoded part could hide nested parts
        // from the limit on their number.
        let message = MessageParser::new()
            .with_mime_headers()
            .header_address(HeaderName::From)
            .header_text(HeaderName::Subject)
            .header_date(HeaderName::Date)
            .ignore_header(HeaderName::ContentTransferEncoding)
            .parse(file)?;
        let mut mail = Self {
            sender: sender(&message),
            subject: message.subject().unwrap_or_default().to_owned(),
            sent_at: message
                .date()
                .filter(|date| date.is_valid())
                .and_then(|date| u64::try_from(date.to_timestamp()).ok())
                .map(Timestamp::from_seconds),
            ..Self::default()
        };
        mail.add_contents(file, &message, MAX_FORWARD_DEPTH);
        Some(mail)
    }

    fn add_contents(&mut self, file: &[u8], message: &Message<'_>, depth: usize) {
        for (at, part) in message.text_bodies().enumerate() {
            let alone = decode_part(file, part);
            let text = match &alone {
                Some(alone) => alone.body_text(0),
                None => message.body_text(at),
            };
            if let Some(text) = text {
                self.text.push_str(text.trim_end());
                self.text.push('\n');
            }
        }
        for part in message.attachments() {
            match part.message() {
                Some(forwarded) if depth > 0 => {
                    let subject = forwarded.subject().unwrap_or_default();
                    self.text += &format!("\n--- {}: {subject}\n", sender(forwarded));
                    self.add_contents(file, forwarded, depth - 1);
                }
                Some(_) => self.left_out += 1,
                None if self.attachments.len() == ATTACHMENTS => self.left_out += 1,
                None => {
                    let alone = decode_part(file, part);
                    let contents = alone
                        .as_ref()
                        .and_then(|alone| alone.parts.first())
                        .unwrap_or(part)
                        .contents();
                    self.attachments.push(Attachment {
                        name: part.attachment_name().unwrap_or_default().to_owned(),
                        contents: contents.to_vec(),
                    });
                }
            }
        }
    }
}

/// Decodes a MIME part of an e-mail by parsing it separately. Returns `None` unless the part has a
/// transfer encoding and no nested parts.
fn decode_part<'a>(file: &'a [u8], part: &MessagePart<'_>) -> Option<Message<'a>> {
    let is_encoded = part
        .headers
        .iter()
        .any(|header| header.name == HeaderName::ContentTransferEncoding);
    // Go by the declared MIME type, because the initial parse treats an encoded, forwarded e-mail
    // as an unstructured part.
    let has_parts = part
        .content_type()
        .is_some_and(|kind| ["message", "multipart"].contains(&kind.ctype()));
    if !is_encoded || has_parts || part.is_message() {
        return None;
    }
    MessageParser::default().parse(file.get(part.offset_header as usize..part.offset_end as usize)?)
}

/// Counts the occurrences of `Content-Type:` in a file. Like the parser, it ignores letter case and
/// whitespace within the name.
fn typed_parts(file: &[u8]) -> usize {
    const NAME: &[u8] = b"content-type:";
    let mut count = 0;
    let mut matched = 0;
    for byte in file.iter().filter(|byte| !byte.is_ascii_whitespace()) {
        let byte = byte.to_ascii_lowercase();
        // The letter `c` occurs only at the start of `content-type:`, so a mismatch needs no
        // backtracking.
        matched = if byte == NAME[matched] {
            matched + 1
        } else {
            usize::from(byte == NAME[0])
        };
        if matched == NAME.len() {
            count += 1;
            matched = 0;
        }
    }
    count
}

fn sender(message: &Message<'_>) -> String {
    let from = message.from().and_then(|from| from.first());
    match from.map(|from| (from.name(), from.address())) {
        Some((Some(name), Some(address))) => format!("{name} <{address}>"),
        Some((name, address)) => name.or(address).unwrap_or_default().to_owned(),
        None => String::new(),
    }
}

fn without_mark(file: &[u8]) -> &[u8] {
    file.strip_prefix(b"\xef\xbb\xbf").unwrap_or(file)
}

/// Returns whether a file begins with e-mail headers that include `From`. This check is needed
/// because the parser accepts any text.
pub(crate) fn is_mail(file: &[u8]) -> bool {
    let file = without_mark(file);
    let is_name = |name: &[u8]| {
        let is_plain = |byte: &u8| byte.is_ascii_alphanumeric() || b"-_.".contains(byte);
        !name.is_empty() && name.iter().all(is_plain)
    };
    file[..file.len().min(HEADER_BYTES)]
        .split(|byte| *byte == b'\n')
        // The mbox format puts a `From ` line before each e-mail.
        .skip_while(|line| line.starts_with(b"From "))
        .filter(|line| !line.starts_with(b" ") && !line.starts_with(b"\t"))
        .map_while(|line| {
            let name = &line[..line.iter().position(|byte| *byte == b':')?];
            is_name(name).then_some(name)
        })
        .any(|name| name.eq_ignore_ascii_case(b"from"))
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    pub(crate) const COURT: &[u8] = b"Received: from mx.example.org\r\n\tby mail.example.org\r\n\
From: =?iso-8859-1?Q?Amtsgericht_M=FCnchen?= <poststelle@court.example.org>\r\n\
Subject: =?utf-8?B?0JTQtdC70L4tNw==?=\r\n\
Date: Mon, 21 Dec 2026 10:30:00 +0100\r\n\
Content-Type: multipart/mixed; boundary=b\r\n\r\n\
--b\r\nContent-Type: text/html; charset=windows-1251\r\n\r\n<p>Konto <b>\xc8\xe2\xe0\xed</b></p>\r\n\
--b\r\nContent-Type: application/pdf; name=\"Beschluss.pdf\"\r\n\
Content-Transfer-Encoding: base64\r\n\r\nJVBERi0xLjc=\r\n--b--\r\n";

    #[test]
    fn sender_subject_date_text_and_attachments_are_decoded() {
        let mail = Mail::parse(COURT).expect("an e-mail");
        assert_eq!(
            mail.sender,
            "Amtsgericht München <poststelle@court.example.org>"
        );
        assert_eq!(mail.subject, "Дело-7");
        let sent_at = Timestamp::parse_rfc3339("2026-12-21T09:30:00Z").ok();
        assert_eq!(mail.sent_at, sent_at);
        assert_eq!(mail.text.trim(), "Konto Иван");
        assert_eq!(mail.attachments[0].name, "Beschluss.pdf");
        assert_eq!(mail.attachments[0].contents, b"%PDF-1.7");
        assert_eq!(crate::read(COURT), Err(crate::ReadError::Mail));
    }

    #[test]
    fn the_attachments_of_a_forwarded_e_mail_are_found() {
        let head = b"From: reception@example.org\nContent-Type: multipart/mixed; boundary=f\n\n\
--f\n\nFor you.\n--f\nContent-Type: message/rfc822\n\n";
        let mail = Mail::parse(&[head, COURT, b"\n--f--\n"].concat()).expect("an e-mail");
        assert_eq!(mail.sender, "reception@example.org");
        assert!(mail.text.contains("For you.") && mail.text.contains("Иван"));
        assert_eq!(mail.attachments[0].contents, b"%PDF-1.7");
    }

    #[test]
    fn endless_nesting_does_not_overflow_the_stack() {
        use base64::prelude::{BASE64_STANDARD, Engine};

        let levels = |header: &str| {
            format!("{header}: message/rfc822\n\n").repeat(100_000) + "Subject: a\n\nb"
        };
        for header in ["Content-Type", "cONTENT- type"] {
            let nested = format!("From: a@example.org\n{}", levels(header));
            assert_eq!(Mail::parse(nested.as_bytes()), None, "{header}");
        }
        let hidden = format!(
            "From: a@example.org\nContent-Type: message/rfc822\nContent-Transfer-Encoding: base64\n\n{}",
            BASE64_STANDARD.encode(levels("Content-Type")),
        );
        assert!(Mail::parse(hidden.as_bytes()).is_none_or(|mail| mail.subject.is_empty()));
    }

    #[test]
    fn encoded_text_is_decoded() {
        let mail = b"From: a@example.org\nContent-Type: text/plain; charset=iso-8859-1\n\
Content-Transfer-Encoding: quoted-printable\n\nM=FCnchen\n";
        assert_eq!(Mail::parse(mail).expect("an e-mail").text, "München\n");
    }

    #[test]
    fn other_files_are_not_e_mails() {
        for file in [
            "",
            "%PDF-1.7\nFrom: a",
            "{\n\"from\": 1}",
            "from = \"12:00\"",
            "Note: a\n\nFrom: b",
        ] {
            assert_eq!(Mail::parse(file.as_bytes()), None, "{file}");
        }
    }

    #[test]
    fn an_e_mail_that_is_cut_off_anywhere_causes_no_panic() {
        let readable = (0..COURT.len()).filter_map(|end| Mail::parse(&COURT[..end]));
        assert!(readable.count() > 100);
    }
}

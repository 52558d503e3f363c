//! Extracts the sender, subject, date, text and attachments from a saved e-mail (`.eml`).
//!
//! The sender is not authenticated, and is easy to forge. An S/MIME signature is not verified.

mod arrival;
mod format;
mod html;
mod marks;
mod part;
mod smime;
mod tnef;

use std::collections::BTreeSet;

use bailiwick_envelope::order::ATTACHMENTS;
use bailiwick_types::Timestamp;
use mail_parser::Message;
use serde::{Deserialize, Serialize};

pub use self::format::UnreadFormat;
pub use self::marks::TextMark;
use self::part::Part;

/// The maximum number of nested forwarded e-mails and signatures that are unpacked. Each holds a
/// copy of its contents in memory.
const MAX_LAYERS: usize = 6;
/// The maximum depth of nested multiparts, which bounds the stack and the passes over the file.
const MAX_MULTIPART_DEPTH: usize = 32;
/// The maximum number of parts that are read from an e-mail, including those of forwarded e-mails.
const MAX_PARTS: usize = 512;
/// The maximum number of words of a text that are remembered to compare it with its alternatives.
const MAX_WORDS: usize = 20_000;
/// The number of leading bytes that are searched for e-mail headers. Mail servers add several
/// kilobytes of their own.
const HEADER_BYTES: usize = 256 << 10;

/// An e-mail, decoded.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mail {
    /// The sender's name and address, as the e-mail claims them.
    pub sender: String,
    /// The subject.
    pub subject: String,
    /// The time at which the e-mail claims to have been sent.
    pub sent_at: Option<Timestamp>,
    /// The body, followed by the bodies of forwarded e-mails and by attached texts in character
    /// sets that only the e-mail names. HTML is converted to plain text with [`TextMark`]s.
    pub text: String,
    /// Up to 64 attachments and pictures, including those of forwarded e-mails.
    pub attachments: Vec<Attachment>,
    /// The number of further attachments and parts that were left out.
    pub left_out: usize,
}

/// A file within an e-mail.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attachment {
    /// The file name given by the sender, which may be empty.
    pub name: String,
    /// The file's bytes, as the sender attached them.
    pub contents: Vec<u8>,
}

bailiwick_types::debug_as!(Mail as mail: "Mail({} attachments, redacted)", mail.attachments.len());

impl Mail {
    /// Parses an e-mail. Returns `None` if the file is not an e-mail.
    pub fn parse(file: &[u8]) -> Option<Self> {
        if !is_mail(file) {
            return None;
        }

        let part = Part::parse(without_mark(file));
        let mut reader = Reader::default();
        let text = reader.read(&part, Depth::default());
        let headers = &part.headers;

        Some(Self {
            sender: sender(headers),
            subject: headers.subject().unwrap_or_default().to_owned(),
            sent_at: headers
                .date()
                .filter(|date| date.is_valid())
                .and_then(|date| u64::try_from(date.to_timestamp()).ok())
                .map(Timestamp::from_seconds),
            text: text + &reader.appendix,
            attachments: reader.attachments,
            left_out: reader.left_out,
        })
    }
}

/// How deeply a part is nested.
#[derive(Clone, Copy, Default)]
struct Depth {
    /// The number of multiparts around the part.
    multiparts: usize,
    /// The number of forwarded e-mails and signatures around the part.
    layers: usize,
}

/// Collects the contents of an e-mail's parts.
#[derive(Default)]
struct Reader {
    /// The text that follows the body of the e-mail.
    appendix: String,
    attachments: Vec<Attachment>,
    left_out: usize,
    /// The number of parts that have been read from multiparts.
    parts: usize,
}

impl Reader {
    /// Collects the attachments of a part, and returns the text that it adds to the body.
    fn read(&mut self, part: &Part<'_>, depth: Depth) -> String {
        if part.has_unread_headers() {
            self.left_out += 1;
        }

        let mut children = part.children().peekable();
        if children.peek().is_none() {
            return self.read_single(part, depth);
        }

        let depth = Depth {
            multiparts: depth.multiparts + 1,
            ..depth
        };
        let is_alternative = part.media_type == "multipart/alternative";
        let mut text = String::new();

        let mut known_words = BTreeSet::new();
        let mut first_type = String::new();
        for child in children {
            if self.parts == MAX_PARTS || depth.multiparts > MAX_MULTIPART_DEPTH {
                self.left_out += 1;
                continue;
            }

            self.parts += 1;
            let child = part.child(child);
            let more = self.read(&child, depth);
            if !is_alternative {
                text += &more;
            } else if text.is_empty() {
                known_words = words(&more).take(MAX_WORDS).map(str::to_owned).collect();
                text = more;
                first_type = child.media_type;
            } else if has_strokes(&more) {
                // The plain alternative has lost the strokes, so it must not be read first.
                text = format!("{more}\n--- {first_type}\n{text}");
                first_type = child.media_type;
            } else if words(&more).any(|word| !known_words.contains(word)) {
                // Alternatives should say the same, but the plain one can be a mere notice, or have
                // the cells of a table run together.
                text += &format!("\n--- {}\n{more}", child.media_type);
            }
        }

        text
    }

    /// Reads a part that is not a multipart.
    fn read_single(&mut self, part: &Part<'_>, depth: Depth) -> String {
        let contents = part.contents();
        let name = part.name();
        if part.is_body() {
            let text = part.text(&contents);
            return paragraph(&match part.media_type.as_str() {
                "text/html" => html::to_text(&text),
                _ => text,
            });
        }

        let lower_name = name.to_ascii_lowercase();
        let inside = Depth {
            layers: depth.layers + 1,
            ..depth
        };
        let may_open = inside.layers <= MAX_LAYERS;
        if part.is_message() {
            if may_open {
                self.read_forwarded(&contents, inside);
                return String::new();
            }
            self.left_out += 1;
        }

        // A signed document, such as `order.pdf.p7m`, stays whole so that it can be verified.
        if may_open
            && (depth.multiparts == 0 || ["", "smime.p7m"].contains(&lower_name.as_str()))
            && let Some(signed) = smime::signed_contents(&contents)
            && has_header(&signed, b"content-type")
        {
            return self.read(&Part::parse(&signed), inside);
        }

        self.attach(name, &contents);
        if may_open && lower_name.ends_with(".eml") && is_mail(&contents) {
            self.read_forwarded(&contents, inside);
        } else if let Some(winmail) = tnef::read(&contents) {
            for file in &winmail.files {
                self.attach(&file.name, file.contents);
            }
            self.left_out += winmail.left_out;
            return paragraph(&winmail.text);
        } else if let Some(text) = part.text_in_other_charset(&contents) {
            // The file's bytes do not say which character set they are in. Only the e-mail does.
            self.appendix += &format!("\n--- {name}\n{}", paragraph(&text));
        }

        String::new()
    }

    fn read_forwarded(&mut self, file: &[u8], depth: Depth) {
        let part = Part::parse(without_mark(file));
        let earlier = std::mem::take(&mut self.appendix);
        let text = self.read(&part, depth);
        let later = std::mem::replace(&mut self.appendix, earlier);
        let subject = part.headers.subject().unwrap_or_default();
        self.appendix += &format!("\n--- {}: {subject}\n{text}{later}", sender(&part.headers));
    }

    fn attach(&mut self, name: &str, contents: &[u8]) {
        if self.attachments.len() == ATTACHMENTS {
            self.left_out += 1;
        } else {
            self.attachments.push(Attachment {
                name: name.to_owned(),
                contents: contents.to_vec(),
            });
        }
    }
}

/// Returns a text with exactly one line break at its end, or nothing if it is blank.
fn paragraph(text: &str) -> String {
    match text.trim_end() {
        "" => String::new(),
        text => format!("{text}\n"),
    }
}

/// Returns whether a text is struck out in parts, or may be.
fn has_strokes(text: &str) -> bool {
    [TextMark::StruckOut, TextMark::LostFormat]
        .iter()
        .any(|mark| text.contains(mark.start()))
}

/// Iterates over the words of a text, without the punctuation and the marks around them.
fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|character: char| character.is_whitespace() || "<>[]()|*".contains(character))
        .map(|word| word.trim_matches(|character: char| !character.is_alphanumeric()))
        .filter(|word| !word.is_empty())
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
    file.trim_prefix(b"\xef\xbb\xbf")
}

/// Returns whether a file begins with e-mail headers that include `From`. This check is needed
/// because the parser accepts any text.
pub(crate) fn is_mail(file: &[u8]) -> bool {
    has_header(file, b"from")
}

/// Returns whether a file begins with headers, of which one has this name.
fn has_header(file: &[u8], wanted: &[u8]) -> bool {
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
        .any(|name| name.eq_ignore_ascii_case(wanted))
}

#[cfg(test)]
pub(crate) mod tests {
    use base64::prelude::{BASE64_STANDARD, Engine};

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

    /// Returns an e-mail with these parts.
    fn mixed(parts: &[&[u8]]) -> Mail {
        let mut file =
            b"From: a@example.org\r\nContent-Type: multipart/mixed; boundary=bb\r\n".to_vec();
        for part in parts {
            file.extend([b"\r\n--bb\r\n", *part].concat());
        }
        file.extend(b"\r\n--bb--\r\nAn epilogue.");
        Mail::parse(&file).expect("an e-mail")
    }

    /// Returns a part in each transfer encoding.
    fn encoded(media_type: &str, contents: &[u8]) -> [Vec<u8>; 4] {
        let quoted: String = contents
            .iter()
            .map(|byte| format!("={byte:02X}=\r\n"))
            .collect();
        let base64 = BASE64_STANDARD.encode(contents);

        [
            ("binary", contents),
            ("Base64", base64.as_bytes()),
            ("base64", base64.trim_end_matches('=').as_bytes()),
            ("quoted-printable", quoted.as_bytes()),
        ]
        .map(|(encoding, body)| {
            let head = format!(
                "Content-Type: {media_type}\r\nContent-Transfer-Encoding: {encoding}\r\n\r\n"
            );
            [head.as_bytes(), body].concat()
        })
    }

    fn names(mail: &Mail) -> Vec<&str> {
        mail.attachments
            .iter()
            .map(|file| file.name.as_str())
            .collect()
    }

    #[test]
    fn attached_text_keeps_its_bytes() {
        for media_type in [
            "text/csv",
            "text/plain; name=a.txt",
            "text/xml; charset=iso-8859-1",
        ] {
            for contents in [
                &b"j\xfcrgen; \r\n--bbb\nx --bb\r\n"[..],
                b"\xff\xfej\0\xfc\0\r\0\n\0",
            ] {
                for part in encoded(media_type, contents) {
                    let mail = mixed(&[&part]);
                    assert_eq!(mail.attachments[0].contents, contents, "{media_type}");
                    assert_eq!(mail.text, "");
                }
            }
        }
    }

    #[test]
    fn attached_text_in_another_character_set_can_be_read() {
        let mail = mixed(&[
            b"Content-Type: text/csv; charset=windows-1251; name=a.csv\n\n\xc8\xe2\xe0\xed",
        ]);
        assert_eq!(mail.attachments[0].contents, b"\xc8\xe2\xe0\xed");
        assert_eq!(mail.text, "\n--- a.csv\nИван\n");
    }

    #[test]
    fn a_forwarded_e_mail_is_read_in_every_encoding() {
        for (media_type, expected) in [
            ("message/rfc822", &["Beschluss.pdf", "next"][..]),
            (
                "application/octet-stream; name=f.EML",
                &["f.EML", "Beschluss.pdf", "next"],
            ),
        ] {
            for part in encoded(media_type, COURT) {
                let mail = mixed(&[&part, b"Content-Type: image/png; name=next\n\nx", b"\nBye."]);
                assert_eq!(names(&mail), expected);
                assert_eq!(mail.attachments[expected.len() - 2].contents, b"%PDF-1.7");
                assert!(
                    mail.text.starts_with("Bye.\n\n--- Amtsgericht"),
                    "{}",
                    mail.text
                );
                assert!(mail.text.ends_with("Дело-7\nKonto Иван\n"), "{}", mail.text);
            }
        }
    }

    #[test]
    fn an_alternative_is_shown_if_it_has_other_words_and_all_give_their_files() {
        for (plain, expected) in [
            ("*192.0.2.6*, 43", "*192.0.2.6*, 43\n"),
            (" ", "192.0.2.6 | 43\n"),
            (
                "192.0.2.643",
                "192.0.2.643\n\n--- multipart/related\n192.0.2.6 | 43\n",
            ),
        ] {
            let part = format!(
                "Content-Type: multipart/alternative; boundary=a\n\n--a\n\n{plain}\n\
--a\nContent-Type: multipart/related; boundary=r\n\n--r\nContent-Type: text/html\n\n<td>192.0.2.6<td>43\n\
--r\nContent-Type: image/png; name=scan\n\nx\n--r--\n--a--"
            );
            let mail = mixed(&[part.as_bytes()]);
            assert_eq!((mail.text.as_str(), names(&mail)), (expected, vec!["scan"]));
        }
    }

    #[test]
    fn an_alternative_with_a_stroke_comes_before_the_plain_one() {
        let mail = mixed(&[
            b"Content-Type: multipart/alternative; boundary=a\n\n--a\n\nada bob\n\
--a\nContent-Type: text/html\n\nada <s>bob</s>\n--a--",
        ]);
        assert_eq!(mail.text, "ada ⟦✗ bob⟧\n\n--- text/plain\nada bob\n");
    }

    #[test]
    fn a_signed_e_mail_is_opened_and_a_signed_document_stays_whole() {
        let signed = smime::tests::streamed(COURT);
        let [_, part, ..] = encoded("application/pkcs7-mime; name=smime.p7m", &signed);
        let mail =
            Mail::parse(&[b"From: a@example.org\r\n", &part[..]].concat()).expect("an e-mail");
        assert_eq!(mail.text, "Konto Иван\n");
        assert_eq!(names(&mail), ["Beschluss.pdf"]);

        let signed = smime::tests::streamed(b"%PDF-1.7");
        let [_, part, ..] = encoded("application/pkcs7-mime", &signed);
        assert_eq!(mixed(&[&part]).attachments[0].contents, signed);
    }

    #[test]
    fn the_files_in_winmail_dat_are_offered() {
        let [_, part, ..] = encoded(
            "application/ms-tnef; name=winmail.dat",
            &tnef::tests::winmail(),
        );
        let mail = mixed(&[&part]);
        assert_eq!(names(&mail), ["winmail.dat", "Beschluß.pdf", "B.CSV"]);
        assert_eq!(mail.attachments[1].contents, b"%PDF-1.7");
        assert_eq!((mail.text.as_str(), mail.left_out), ("Grüße\n", 1));
    }

    #[test]
    fn endless_nesting_does_not_overflow_the_stack() {
        let forwards = "Content-Type: message/rfc822\n\n".repeat(100_000);
        let multiparts: String = (0..5_000)
            .map(|at| format!("Content-Type: multipart/mixed; boundary={at}\n\n--{at}\n"))
            .collect();
        for nested in [forwards, multiparts] {
            let [plain, hidden, ..] = encoded("message/rfc822", nested.as_bytes());
            assert_eq!(mixed(&[&plain]).left_out, 1);
            assert_eq!(mixed(&[&hidden]).left_out, 1);
        }
    }

    #[test]
    fn parts_beyond_the_limits_are_counted() {
        let mail = mixed(&[&b"Content-Type: image/png\n\nx"[..]; 600]);
        assert_eq!(
            (mail.attachments.len(), mail.left_out),
            (ATTACHMENTS, 600 - ATTACHMENTS)
        );
    }

    #[test]
    fn a_part_with_more_headers_than_are_read_is_counted() {
        let part = format!("{}Content-Type: image/png\n\nx", "X: y\n".repeat(70_000));
        assert_eq!(mixed(&[part.as_bytes()]).left_out, 1);
    }

    #[test]
    fn folded_and_unencoded_headers_keep_their_values() {
        let file = b"From: a@example.org\r\nSubject: =?utf-8?Q?A?=\r\n\t=?utf-8?Q?B?=\r\n\
Content-Type: multipart/mixed; boundary=\r\n\t\"b=\"\r\n\r\n\
--b=\r\nContent-Type: application/pdf; name=\r\n \"Beschlu\xdf 1.pdf\"\r\n\r\nx\r\n\
--b=\r\nContent-Type: application/pdf; name=\n 2.pdf\n\ny\r\n--b=--";
        let mail = Mail::parse(file).expect("an e-mail");
        assert_eq!(names(&mail), ["Beschluß 1.pdf", "2.pdf"]);
        assert_eq!(mail.subject, "AB");
    }

    #[test]
    fn a_file_name_may_be_folded_after_an_encoded_word() {
        for (name, expected) in [
            ("=?utf-8?Q?A?=\r\n =?utf-8?Q?B.pdf?=", "AB.pdf"),
            ("\"=?utf-8?Q?A?=\r\n =?utf-8?Q?B.pdf?=\"", "AB.pdf"),
            ("\"=?utf-8?Q?A?=\r\n B.pdf\"", "A B.pdf"),
        ] {
            let part = format!("Content-Type: application/pdf; name={name}\r\n\r\nx");
            assert_eq!(names(&mixed(&[part.as_bytes()])), [expected]);
        }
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

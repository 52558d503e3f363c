//! Reads one file of a Maildir, and finds the facts that the desk needs to know about it.

use std::fs::File;
use std::io::Read;
use std::path::Path;
use std::time::UNIX_EPOCH;

use anyhow::ensure;
use bailiwick_casework::mail::parcel::receipts_in;
use bailiwick_casework::mail::service::{Incoming, thread_id, words};
use bailiwick_casework::mail::{is_address, with_attachments};
use bailiwick_envelope::order::ORIGINALS_BYTES;
use bailiwick_envelope::sha256;
use bailiwick_order_files::Mail;
use bailiwick_types::{Digest, Timestamp};
use base64::prelude::{BASE64_STANDARD, Engine};

use crate::headers::Headers;

/// The part of an oversized e-mail that the desk gets. It has the headers and the start of the
/// text.
const EXCERPT_BYTES: usize = 64 << 10;
const MAX_TITLE_CHARS: usize = 180;
const CASE_NUMBER_DIGITS: usize = 8;
/// The maximum number of e-mails, and of case numbers, to which one e-mail can refer.
const MAX_REFERENCES: usize = 32;
/// The words in a subject that make the desk tell the clerks at once.
const URGENT: [&str; 6] = [
    "emergency",
    "urgen",
    "notfall",
    "dringend",
    "eilt",
    "gefahr",
];

/// Reads the e-mail at `path`. A file that cannot be parsed is still returned, so that a clerk sees
/// it. `server` is the name of the provider's own mail server.
pub(crate) fn read(path: &Path, server: Option<&str>) -> anyhow::Result<Incoming> {
    let metadata = std::fs::symlink_metadata(path)?;
    ensure!(metadata.is_file(), "it is not a regular file");
    let written = metadata.modified()?.duration_since(UNIX_EPOCH)?;
    let written = Timestamp::from_seconds(written.as_secs());
    let mut file = Vec::new();
    File::open(path)?
        .take(ORIGINALS_BYTES as u64 + 1)
        .read_to_end(&mut file)?;

    // Otherwise one e-mail that breaks a parser would stop the service after every restart.
    let parsed = std::panic::catch_unwind(|| parse(&file, written, server));
    Ok(parsed.ok().flatten().unwrap_or_else(|| {
        file.truncate(ORIGINALS_BYTES);
        Incoming {
            fingerprint: sha256(&file),
            title: "(not readable as an e-mail)".to_owned(),
            received_at: written,
            files: vec![BASE64_STANDARD.encode(file)],
            ..Incoming::default()
        }
    }))
}

fn parse(file: &[u8], written: Timestamp, server: Option<&str>) -> Option<Incoming> {
    let headers = Headers::parse(file);
    let (kept, warning) = if file.len() > ORIGINALS_BYTES {
        let warning = "(over 32 MiB: get the whole e-mail from the mailbox) ";
        (&file[..EXCERPT_BYTES], warning)
    } else {
        (file, "")
    };

    let mail = Mail::parse(kept)?;
    let address = mail.sender.rsplit('<').next().unwrap_or_default();
    let address = address.trim_end_matches('>').to_ascii_lowercase();
    let is_authenticated = server.is_some_and(|server| headers.is_authenticated(server, &address));
    let is_bounce = headers.is_bounce();
    let is_report = headers.is_harmless_report();
    let is_automatic = is_bounce || is_report || headers.is_automatic();

    // Mail programs add headers and change line ends, so neither is part of the fingerprint. A
    // forged copy that arrives first must not stand in for the authenticated one.
    let id = headers.all("message-id").next().unwrap_or_default();
    let subject = &mail.subject;
    let fingerprint = |is_authenticated: bool| {
        let mut contents = format!("{is_authenticated}\n{address}\n{id}\n{subject}\n").into_bytes();
        contents.extend(headers.body.iter().filter(|byte| **byte != b'\r'));
        sha256(&contents)
    };

    // The latest e-mail of a conversation comes first. A bounce may name its e-mail only in the
    // body.
    let mut references: Vec<Digest> = headers
        .all("in-reply-to")
        .flat_map(own_ids)
        .chain(headers.all("references").flat_map(|ids| own_ids(ids).rev()))
        .take(MAX_REFERENCES)
        .collect();
    if is_automatic {
        let body = String::from_utf8_lossy(headers.body);
        references.extend(own_ids(&body).take(MAX_REFERENCES));
    }

    let lower_subject = subject.to_lowercase();
    let is_urgent = |word: &str| URGENT.iter().any(|start| word.starts_with(start));
    let title = format!("{warning}{}: {subject}", mail.sender);

    let files = if warning.is_empty() {
        with_attachments(vec![kept.to_vec()])
    } else {
        vec![kept.to_vec()]
    };

    Some(Incoming {
        fingerprint: fingerprint(is_authenticated),
        other_fingerprint: Some(fingerprint(!is_authenticated)),
        title: title
            .chars()
            .filter(|letter| !letter.is_control())
            .take(MAX_TITLE_CHARS)
            .collect(),
        received_at: Mail::received_at(kept).map_or(written, |at| at.min(written)),
        is_authenticated,
        has_failed_lookup: server.is_some_and(|server| headers.has_failed_lookup(server)),
        is_automatic,
        is_auto_reply: headers.is_auto_replied()
            && warning.is_empty()
            && mail.attachments.is_empty()
            && mail.left_out == 0,
        is_bounce,
        is_report,
        is_urgent: headers.has_priority()
            || lower_subject
                .split(|letter: char| !letter.is_alphabetic())
                .any(is_urgent),
        message_id: headers.message_id(),
        references,
        thread: ["in-reply-to", "references"]
            .into_iter()
            .flat_map(|name| headers.all(name))
            .flat_map(|ids| ids.split('<').filter_map(|rest| rest.split_once('>')))
            .map(|(id, _)| thread_id(id))
            .take(MAX_REFERENCES)
            .collect(),
        case_numbers: format!("{subject} {}", mail.text)
            .split(|letter: char| !letter.is_alphanumeric())
            .filter(|word| {
                word.len() == CASE_NUMBER_DIGITS
                    && word.bytes().all(|byte| byte.is_ascii_hexdigit())
            })
            .map(str::to_ascii_lowercase)
            .take(MAX_REFERENCES)
            .collect(),
        words: words(&format!("{subject} {}", mail.text)),
        receipts: receipts_in(&format!("{subject}\n{}", mail.text)),
        files: files
            .iter()
            .map(|file| BASE64_STANDARD.encode(file))
            .collect(),
        address: is_address(&address).then_some(address),
    })
}

/// Returns the ids in a text that have the form of the desk's own `Message-ID`s.
fn own_ids(text: &str) -> impl DoubleEndedIterator<Item = Digest> {
    text.split('<')
        .filter_map(|rest| rest.split_once('@')?.0.parse().ok())
}

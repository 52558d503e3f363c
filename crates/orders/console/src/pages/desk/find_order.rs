//! Identifies the order among the files that an authority has sent, and sorts the other files into
//! the sequence in which the order lists them. It also reads search result files that are uploaded
//! with the order.

use std::sync::Arc;

use bailiwick_api::desk::OrderPackage;
use bailiwick_casework::found::FoundFile;
pub(super) use bailiwick_casework::mail::with_attachments;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_order_files::{ReadError, Received, superseded};
use bailiwick_policy::Order;
use bailiwick_types::{Digest, Jurisdiction};
use serde_json::{Map, Value};

use super::draft::{OrderDraft, Source};

/// The maximum number of attachments for which every permutation is tried (6! = 720) to find the
/// sequence in which the order lists them.
const MAX_PERMUTED_FILES: usize = 6;
/// The fields that distinguish an order in Bailiwick's own format, signed or not, from other JSON.
const OWN_FIELDS: [&str; 5] = ["order", "authority", "forum", "officer", "scope"];

/// The prefix of the format name in a file that `bailiwick disclose search` writes.
pub(super) const FOUND: &str = "bailiwick-found-";

/// Parses a search result file, and reduces it to the parts that are needed to enter `order`.
pub(super) fn read_found(file: &[u8], order: &Order) -> Result<(Jurisdiction, String), ReadError> {
    let unreadable = |error: String| ReadError::Unreadable(format!("what was found: {error}"));
    let text = String::from_utf8_lossy(file);
    let found = FoundFile::parse(&text)
        .map_err(|error| unreadable(error.to_string()))?
        .brief(order);
    let text = serde_json::to_string(&found).map_err(|error| unreadable(error.to_string()))?;
    Ok((found.jurisdiction, text))
}

/// Finds the order among the files, and creates its draft. An order in Bailiwick's own format takes
/// precedence, because an authority may send its own message as well.
pub(super) fn draft_of(files: &[Vec<u8>]) -> Result<OrderDraft, ReadError> {
    let paper = OrderDraft::of_paper(files);
    let read: Vec<_> = files.iter().map(|file| read(file)).collect();
    let digests = |is_wanted: &dyn Fn(usize) -> bool| -> Vec<Digest> {
        (0..files.len())
            .filter(|at| is_wanted(*at))
            .map(|at| paper.dropped[at])
            .collect()
    };

    if let Some(own) = read
        .iter()
        .position(|result| matches!(result, Err(ReadError::Own)))
    {
        let package = package(&files[own]);

        // The e-mail in which an order arrived cannot be one of the attachments that the order
        // lists, and neither can the files of an earlier version.
        let is_present = |at: usize| at != own && !superseded::is_wrapped(&files[at]);
        let is_listed = |at: usize| is_present(at) && !matches!(read[at], Err(ReadError::Mail));
        let files = match_file_order(digests(&is_present), &package)
            .or_else(|| match_file_order(digests(&is_listed), &package))
            .unwrap_or_else(|| digests(&|at| at != own));

        let source = Arc::new(Source::Own(package));
        return Ok(OrderDraft {
            files,
            source,
            ..paper
        });
    }

    if let Some((message, received)) = read
        .iter()
        .enumerate()
        .find_map(|(at, result)| Some((at, result.as_ref().ok()?)))
    {
        // A form into which a clerk has typed the order did not come from the authority, so it is
        // not attached to the order.
        let files = digests(&|at| at != message || !received.typed);
        let source = Arc::new(Source::from_received(received.clone()));
        return Ok(OrderDraft {
            files,
            source,
            ..paper
        });
    }

    let errors = || read.iter().filter_map(|result| result.as_ref().err());

    // An authority's message with an invalid field is still an order, and the deadline for
    // answering it is running.
    if let Some(error) = errors().find(|error| matches!(error, ReadError::Field { .. })) {
        return Ok(OrderDraft::unreadable(files, error));
    }

    // If one file withdraws an earlier order, a letter that comes with it must not be taken for a
    // new order on paper.
    if let Some(error) = errors().find(|error| matches!(error, ReadError::Withdrawal { .. })) {
        return Err(error.clone());
    }

    // A file that is not UTF-8 text is taken to be a scanned image.
    let is_paper = errors().any(|error| matches!(error, ReadError::Pdf | ReadError::Mail))
        || files.iter().any(|file| std::str::from_utf8(file).is_err())
        || files.iter().all(|file| is_plain_text(file));
    match errors().next() {
        Some(error) if !is_paper => Err(error.clone()),
        _ => Ok(paper),
    }
}

/// Returns whether a file is text for a person to read. XML, JSON and forms are not, even if they
/// have a syntax error, because the clerk must be told of that error.
fn is_plain_text(file: &[u8]) -> bool {
    let text = String::from_utf8_lossy(file);
    let text = text.trim_start_matches('\u{feff}').trim();
    let names_form = |line: &str| {
        line.split_once('=')
            .is_some_and(|(key, _)| key.trim() == "form")
    };
    !text.is_empty()
        && !text.starts_with(['<', '{'])
        && !text.lines().any(names_form)
        && serde_json::from_str::<serde::de::IgnoredAny>(text).is_err()
}

/// Parses a file. The parser reports all unknown JSON as an order in Bailiwick's own format, so
/// JSON without any order field is turned into an error here.
fn read(file: &[u8]) -> Result<Received, ReadError> {
    match bailiwick_order_files::read(file) {
        Err(ReadError::Own) if !is_own(file) => {
            let reason = "JSON without any field of an order";
            Err(ReadError::Unreadable(reason.to_owned()))
        }
        other => other,
    }
}

/// Returns whether JSON looks like an order in Bailiwick's own format. Any errors in it are
/// reported later, when the order is parsed.
fn is_own(file: &[u8]) -> bool {
    let object = serde_json::from_slice::<Map<String, Value>>(file).ok();
    object.is_none_or(|object| OWN_FIELDS.iter().any(|field| object.contains_key(*field)))
}

/// Parses an order in Bailiwick's own format, which is either a signed package or a bare order.
fn package(file: &[u8]) -> OrderPackage {
    serde_json::from_slice(file).unwrap_or_else(|_| OrderPackage {
        order: String::from_utf8_lossy(file).into_owned(),
        ..OrderPackage::default()
    })
}

/// Finds the sequence of `files` that matches the order's attachments digest, if there is one.
/// Browsers upload files in a sequence of their own.
fn match_file_order(files: Vec<Digest>, package: &OrderPackage) -> Option<Vec<Digest>> {
    let listed = Order::parse(&package.order).ok()?.documents;
    if files.len() > MAX_PERMUTED_FILES {
        return (attachments_digest(&files) == listed).then_some(files);
    }
    arrange(Vec::new(), files, &listed)
}

fn arrange(begun: Vec<Digest>, left: Vec<Digest>, listed: &Digest) -> Option<Vec<Digest>> {
    if left.is_empty() {
        return (attachments_digest(&begun) == *listed).then_some(begun);
    }
    (0..left.len()).find_map(|at| {
        let mut begun = begun.clone();
        let mut left = left.clone();
        begun.push(left.remove(at));
        arrange(begun, left, listed)
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::sha256;

    use super::*;
    use crate::pages::desk::tests::FORM;

    const ORDER: &str = include_str!("../../../../../../config/order.json");

    fn dropped(files: &[&str]) -> Result<OrderDraft, ReadError> {
        draft_of(&with_attachments(
            files.iter().map(|file| file.as_bytes().to_vec()).collect(),
        ))
    }

    fn digest(file: &str) -> Digest {
        sha256(file.as_bytes())
    }

    #[test]
    fn the_order_is_found_among_the_files() {
        let paper = "%PDF-1.7 a scan";
        let typed = dropped(&[paper, FORM]).expect("a form");
        assert!(matches!(&*typed.source, Source::Received(_)));
        assert_eq!(typed.files, [digest(paper)], "the form is the clerk's");

        let scanned = dropped(&[paper]).expect("a person reads it");
        assert!(matches!(&*scanned.source, Source::Paper));
        assert_eq!(scanned.files, [digest(paper)]);

        let own = dropped(&[FORM, ORDER]).expect("an order");
        assert_eq!(own.package().map(|own| own.order).as_deref(), Some(ORDER));
        let other = dropped(&["<HI1Message/>"]).err().expect("no order");
        assert!(other.to_string().contains("ETSI"), "{other}");

        let holiday = r#"{"name": "Christmas", "date": "2026-12-25"}"#;
        let other = dropped(&[holiday]).err().expect("no order");
        assert!(other.to_string().contains("JSON without"), "{other}");

        // An order with a mistake is accepted here, so that the clerk is later told which field is
        // wrong.
        assert!(dropped(&[r#"{"forum": "Germany"}"#]).is_ok());
    }

    #[test]
    fn plain_text_is_an_order_on_paper_but_a_broken_message_is_not() {
        let letter = "Amtsgericht Berlin\nBeschluss vom 3. März";
        for text in [letter, "\u{feff}[Entwurf] Réquisition"] {
            let draft = dropped(&[text]).expect("a person reads it");
            assert!(matches!(&*draft.source, Source::Paper));
            assert_eq!(draft.files, [digest(text)]);
        }
        for broken in [
            "form = \"epoc\"\n[issuing",
            "<HI1Message",
            "{\"Header\":",
            "[1, 2]",
        ] {
            assert!(dropped(&[broken]).is_err(), "{broken}");
            assert!(dropped(&[broken, letter]).is_err(), "{broken}");
        }
    }

    #[test]
    fn an_order_is_found_within_its_e_mail() {
        let mail = format!(
            "From: court@example.org\nContent-Type: multipart/mixed; boundary=b\n\n--b\n\nSee the order.\n--b\n\
             Content-Type: application/json\n\n{ORDER}\n--b--\n"
        );
        let draft = dropped(&[&mail]).expect("an order");
        assert!(matches!(&*draft.source, Source::Own(_)));
        assert_eq!(draft.files, [], "the order lists no files");
        assert_eq!(draft.dropped, [digest(ORDER), digest(&mail)]);
    }

    #[test]
    fn a_superseded_file_is_never_taken_for_the_order() {
        let earlier = superseded::wrap(ORDER.as_bytes());
        let letter = draft_of(&[b"A correction".to_vec(), earlier.clone()]).expect("a letter");
        assert!(matches!(&*letter.source, Source::Paper) && letter.files[1] == sha256(&earlier));
        let own = draft_of(&[ORDER.as_bytes().to_vec(), earlier]).expect("an order");
        assert_eq!(own.files, [], "the order lists no files");
    }

    /// Browsers sort files by name, but the officer signed them in a different sequence.
    #[test]
    fn files_are_put_in_the_order_that_was_signed() {
        let files = ["a letter", "b map", "c list"];
        let signed = ["c list", "a letter", "b map"].map(digest);
        let listed = attachments_digest(&signed).to_string();
        let none = attachments_digest(&[]).to_string();
        let order = ORDER.replace(&none, &listed);
        assert_ne!(order, ORDER);
        let [first, second, third] = files;
        let draft = dropped(&[first, second, &order, third]).expect("an order");
        assert_eq!(draft.files, signed);
        let draft = dropped(&[first, &order]).expect("an order");
        assert_eq!(draft.files, [digest(first)], "left as they are");
    }
}

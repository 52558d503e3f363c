//! Finds the order among the files that an authority has sent, and puts the others in the order in which it lists them. What a
//! search has found by the order's phone numbers and IP addresses is dropped beside them.

use std::sync::Arc;

use bailiwick_api::desk::OrderPackage;
use bailiwick_casework::found::FoundFile;
use bailiwick_envelope::order::{ATTACHMENTS, FILES_BYTES, ORIGINALS_BYTES, attachments_digest};
use bailiwick_intake::{Attachment, Mail, ReadError, Received};
use bailiwick_policy::Order;
use bailiwick_types::{Digest, Jurisdiction};
use serde_json::{Map, Value};

use super::draft::{OrderDraft, Source};

/// Files whose order is found by trying: 720 ways.
const TRIED: usize = 6;
/// Fields that tell an order in our own form from other JSON: of a signed one, and of the order itself.
const OWN_FIELDS: [&str; 5] = ["order", "authority", "forum", "officer", "scope"];

/// The form of what `bailiwick disclose search` writes.
pub(super) const FOUND: &str = "bailiwick-found-";

/// The files of an order: the small attachments of its e-mails, and then what was dropped. An attachment that is a file of its
/// own can be an order in a form that is read here, or have a seal for members to verify. Large ones are kept only once, within
/// their e-mail.
pub(super) fn with_attachments(dropped: Vec<Vec<u8>>) -> Vec<Vec<u8>> {
    let length: usize = dropped.iter().map(Vec::len).sum();
    let mut room = FILES_BYTES.min(ORIGINALS_BYTES.saturating_sub(length));
    let mut files = Vec::new();
    let attachments = dropped
        .iter()
        .filter_map(|file| Mail::parse(file))
        .flat_map(|mail| mail.attachments);
    for Attachment { contents, .. } in attachments {
        let is_new =
            !contents.is_empty() && !dropped.contains(&contents) && !files.contains(&contents);
        if is_new && contents.len() <= room && files.len() + dropped.len() < ATTACHMENTS {
            room -= contents.len();
            files.push(contents);
        }
    }
    files.extend(dropped);
    files
}

/// What a search has found, as far as the order can be entered with it.
pub(super) fn read_found(file: &[u8], order: &Order) -> Result<(Jurisdiction, String), ReadError> {
    let unreadable = |error: String| ReadError::Unreadable(format!("what was found: {error}"));
    let text = String::from_utf8_lossy(file);
    let found = FoundFile::parse(&text)
        .map_err(|error| unreadable(error.to_string()))?
        .brief(order);
    let text = serde_json::to_string(&found).map_err(|error| unreadable(error.to_string()))?;
    Ok((found.jurisdiction, text))
}

/// Finds the order among the files. One in our own form comes first: an authority may send its own message beside it.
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
        .position(|one| matches!(one, Err(ReadError::Own)))
    {
        let package = package(&files[own]);
        // An order cannot list the e-mail that it is attached to.
        let is_listed = |at: usize| at != own && !matches!(read[at], Err(ReadError::Mail));
        let files = arranged(digests(&|at| at != own), &package)
            .or_else(|| arranged(digests(&is_listed), &package))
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
        .find_map(|(at, one)| Some((at, one.as_ref().ok()?)))
    {
        // A form that a clerk has typed is not what the authority sent.
        let files = digests(&|at| at != message || !received.typed);
        let source = Arc::new(Source::of(received.clone()));
        return Ok(OrderDraft {
            files,
            source,
            ..paper
        });
    }
    let errors = || read.iter().filter_map(|one| one.as_ref().err());
    // A message with a wrong field is an order all the same, and its deadline runs.
    if let Some(error) = errors().find(|error| matches!(error, ReadError::Field { .. })) {
        return Ok(OrderDraft::unreadable(files, error));
    }
    // A scan is a picture, and no text.
    let is_paper = errors().any(|error| matches!(error, ReadError::Pdf | ReadError::Mail))
        || files.iter().any(|file| std::str::from_utf8(file).is_err());
    match errors().next() {
        Some(error) if !is_paper => Err(error.clone()),
        _ => Ok(paper),
    }
}

/// Reads a file. To the reader all JSON that it does not know is an order in our own form.
fn read(file: &[u8]) -> Result<Received, ReadError> {
    match bailiwick_intake::read(file) {
        Err(ReadError::Own) if !is_own(file) => {
            let reason = "JSON without any field of an order";
            Err(ReadError::Unreadable(reason.to_owned()))
        }
        other => other,
    }
}

/// Whether JSON looks like an order of ours. What is wrong with it, if anything, is said where orders are parsed.
fn is_own(file: &[u8]) -> bool {
    let object = serde_json::from_slice::<Map<String, Value>>(file).ok();
    object.is_none_or(|object| OWN_FIELDS.iter().any(|field| object.contains_key(*field)))
}

/// An order in our own form: signed by its officer, or alone.
fn package(file: &[u8]) -> OrderPackage {
    serde_json::from_slice(file).unwrap_or_else(|_| OrderPackage {
        order: String::from_utf8_lossy(file).into_owned(),
        ..OrderPackage::default()
    })
}

/// The files in the order in which the order lists them, if that can be found. Browsers send them in their own.
fn arranged(files: Vec<Digest>, package: &OrderPackage) -> Option<Vec<Digest>> {
    let listed = Order::parse(&package.order).ok()?.documents;
    if files.len() > TRIED {
        return (attachments_digest(&files) == listed).then_some(files);
    }
    arrange(Vec::new(), files, &listed)
}

fn arrange(begun: Vec<Digest>, left: Vec<Digest>, listed: &Digest) -> Option<Vec<Digest>> {
    if left.is_empty() {
        return (attachments_digest(&begun) == *listed).then_some(begun);
    }
    (0..left.len()).find_map(|at| {
        let (mut begun, mut left) = (begun.clone(), left.clone());
        begun.push(left.remove(at));
        arrange(begun, left, listed)
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::sha256;

    use super::*;
    use crate::pages::desk::tests::FORM;

    const ORDER: &str = include_str!("../../../../../config/order.json");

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
        // Whoever has made a mistake in an order hears which.
        assert!(dropped(&[r#"{"forum": "Germany"}"#]).is_ok());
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

    /// Browsers sort files by name, and the officer has signed another order of them.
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

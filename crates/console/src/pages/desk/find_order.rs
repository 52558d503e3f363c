//! Finds the order among the files that an authority has sent, and puts the others in the order in which it lists them. What a
//! search has found by the order's phone numbers and IP addresses is dropped beside them.

use std::sync::Arc;

use bailiwick_api::desk::OrderPackage;
use bailiwick_casework::found::FoundFile;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::sha256;
use bailiwick_intake::{ReadError, Received};
use bailiwick_policy::Order;
use bailiwick_types::{Digest, Jurisdiction};
use serde_json::{Map, Value};

use super::draft::{OrderDraft, Source};
use super::upload::is_form;

/// Files whose order is found by trying: 720 ways.
const TRIED: usize = 6;
/// Fields that tell an order in our own form from other JSON: of a signed one, and of the order itself.
const OWN_FIELDS: [&str; 5] = ["order", "authority", "forum", "officer", "scope"];

/// The form of what `bailiwick disclose search` writes.
const FOUND: &str = "bailiwick-found-";

/// Reads what was dropped.
pub(super) fn read_files(files: Vec<Vec<u8>>) -> Result<OrderDraft, ReadError> {
    let (found, files): (Vec<_>, Vec<_>) = files.into_iter().partition(|file| is_form(file, FOUND));
    if files.is_empty() && !found.is_empty() {
        let reason = "it says what a search has found: drop the order with it";
        return Err(ReadError::Unreadable(reason.to_owned()));
    }
    let draft = draft_of(&files)?;
    // An order that is not whole comes back from its officer, and is dropped again.
    let found = match draft.stand().order {
        Some(Ok((order, _))) => found
            .iter()
            .map(|file| read_found(file, &order))
            .collect::<Result<_, _>>()?,
        _ => Vec::new(),
    };
    Ok(OrderDraft {
        found: Arc::new(found),
        ..draft
    })
}

/// What a search has found, as far as the order can be entered with it.
fn read_found(file: &[u8], order: &Order) -> Result<(Jurisdiction, String), ReadError> {
    let unreadable = |error: String| ReadError::Unreadable(format!("what was found: {error}"));
    let text = String::from_utf8_lossy(file);
    let found = FoundFile::parse(&text)
        .map_err(|error| unreadable(error.to_string()))?
        .brief(order);
    let text = serde_json::to_string(&found).map_err(|error| unreadable(error.to_string()))?;
    Ok((found.jurisdiction, text))
}

/// Finds the order among the files. One in our own form comes first: an authority may send its own message beside it.
fn draft_of(files: &[Vec<u8>]) -> Result<OrderDraft, ReadError> {
    let digests: Vec<Digest> = files.iter().map(|file| sha256(file)).collect();
    let others = |at: usize| -> Vec<Digest> {
        let others = digests.iter().enumerate().filter(|(other, _)| *other != at);
        others.map(|(_, digest)| *digest).collect()
    };
    let (mut message, mut is_paper, mut problem) = (None, false, None);
    for (at, file) in files.iter().enumerate() {
        match read(file) {
            Err(ReadError::Own) => {
                let package = package(file);
                return Ok(OrderDraft {
                    files: arranged(others(at), &package),
                    source: Arc::new(Source::Own(package)),
                    ..OrderDraft::default()
                });
            }
            Ok(received) => message = message.or(Some((at, received))),
            Err(ReadError::Pdf) => is_paper = true,
            // A scan is a picture.
            Err(_) if std::str::from_utf8(file).is_err() => is_paper = true,
            Err(error) => problem = problem.or(Some(error)),
        }
    }
    match (message, problem) {
        (Some((at, received)), _) => Ok(OrderDraft {
            // A form that a clerk has typed is not what the authority sent.
            files: if received.typed { others(at) } else { digests },
            source: Arc::new(Source::of(received)),
            ..OrderDraft::default()
        }),
        (None, Some(error)) if !is_paper => Err(error),
        (None, _) => Ok(OrderDraft {
            files: digests,
            ..OrderDraft::default()
        }),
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
fn arranged(files: Vec<Digest>, package: &OrderPackage) -> Vec<Digest> {
    Order::parse(&package.order)
        .map(|order| order.documents)
        .ok()
        .filter(|_| files.len() <= TRIED)
        .and_then(|listed| arrange(Vec::new(), files.clone(), &listed))
        .unwrap_or(files)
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
    use super::*;
    use crate::pages::desk::tests::FORM;

    const ORDER: &str = include_str!("../../../../../config/order.json");

    fn dropped(files: &[&str]) -> Result<OrderDraft, ReadError> {
        super::read_files(files.iter().map(|file| file.as_bytes().to_vec()).collect())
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
        assert_eq!(own.package().map(|own| own.order.as_str()), Some(ORDER));
        let other = dropped(&["<HI1Message/>"]).err().expect("no order");
        assert!(other.to_string().contains("ETSI"), "{other}");
        let holiday = r#"{"name": "Christmas", "date": "2026-12-25"}"#;
        let other = dropped(&[holiday]).err().expect("no order");
        assert!(other.to_string().contains("JSON without"), "{other}");
        // Whoever has made a mistake in an order hears which.
        assert!(dropped(&[r#"{"forum": "Germany"}"#]).is_ok());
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

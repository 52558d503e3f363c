//! Parses orders in the formats that authorities send into one neutral description, and drafts an
//! order in Bailiwick's own format from it.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! a file -> tree of named values -> Received -> Draft -> the order's JSON, as `bailiwick_policy::Order` reads it
//! ```
//! [`read`] supports ETSI TS 103 120 messages in XML and JSON. It also reads the forms into which a
//! clerk transcribes a paper or PDF order: the certificates of Regulation (EU) 2023/1543 (EPOC,
//! EPOC-PR) and national orders ([`template`]). Every value in a file ends up in [`Received::said`]
//! or [`Received::unread`], or else the file is rejected with the field and the reason.
//!
//! This crate does not verify signatures, although it keeps them. It also does not decide whether
//! an order is lawful, which `bailiwick-policy` does, or find the owner of a phone number.

/// Builds a table with two strings in each row.
macro_rules! pairs {
    ($($name:literal: $text:literal,)+) => {
        &[$(($name, $text)),+]
    };
}

mod assessment;
mod conversion;
mod doubts;
mod draft;
mod element;
mod error;
mod etsi;
mod fax;
mod form;
mod json;
mod mail;
mod received;
mod remark;
pub mod superseded;
mod value;
mod xml;

pub use assessment::{Objection, assess, assess_order};
pub use draft::{Assumption, Draft, DraftError, Input, Missing, input};
pub use error::ReadError;
pub use fax::{Fax, FaxPage};
pub use form::template::{Template, template};
pub use mail::{Attachment, Mail, TextMark, UnreadFormat};
pub use received::{
    Address, Aim, Authority, Contact, Data, Document, Doubt, Encryption, Identifier, Part,
    Received, Said,
};
pub use remark::Remark;

use element::Element;
use xml::MESSAGE;

/// The common prefix of the namespaces of the European Commission's forms. Their schema is not
/// public.
const EUROPEAN: &str = "{http://data.europa.eu/edm/";

/// The maximum size of a file in bytes. It leaves room for 25 MiB of documents in base64, which is
/// the limit of the European system, and for the message around them.
pub const FILE_BYTES: usize = 40 << 20;

/// Parses an order file exactly as it arrived.
///
/// # Errors
/// Returns a [`ReadError`] that names the field and the reason, and quotes no value.
/// [`ReadError::Own`] does not indicate a defect: it means that the file is already in Bailiwick's
/// own format.
pub fn read(file: &[u8]) -> Result<Received, ReadError> {
    if file.len() > FILE_BYTES {
        return Err(ReadError::TooLong(file.len()));
    }
    if file.starts_with(b"%PDF") {
        return Err(ReadError::Pdf);
    }
    if mail::is_mail(file) {
        return Err(ReadError::Mail);
    }

    let text = std::str::from_utf8(file)
        .map_err(|error| {
            let at = error.valid_up_to();
            ReadError::Unreadable(format!("the file is not valid UTF-8 text at byte {at}"))
        })?
        .trim_start_matches('\u{feff}');
    match text.trim_start().chars().next() {
        Some('<') => read_xml(xml::parse(text)?),
        Some('{') => read_json(json::parse(text)?),
        _ => read_form(form::parse_toml(text)?),
    }
}

fn read_xml(root: Element) -> Result<Received, ReadError> {
    if root.name != MESSAGE {
        let kind = if has_european(&root) {
            "this is a European form in XML, whose schema is not public: type it into a form"
        } else {
            "this is not a message of ETSI TS 103 120"
        };
        return Err(ReadError::other_kind(root.name, kind));
    }
    read_message(root.placed('/')?)
}

/// Returns whether the tree contains one of the European Commission's forms, which may be wrapped
/// in another element.
fn has_european(element: &Element) -> bool {
    element.name.starts_with(EUROPEAN) || element.children().iter().any(has_european)
}

fn read_json(root: Element) -> Result<Received, ReadError> {
    let root = root.unwrapped(MESSAGE);
    let has = |name: &&str| root.child(name).is_some();
    if root.name == MESSAGE || ["Header", "Payload"].iter().any(has) {
        return read_message(root.placed('/')?);
    }
    match root.child("form") {
        Some(_) => read_form(root),
        None => Err(ReadError::Own),
    }
}

fn read_message(root: Element) -> Result<Received, ReadError> {
    let mut received = etsi::read(&root)?.with_values_of(&root);
    received.check_held();
    Ok(received)
}

fn read_form(root: Element) -> Result<Received, ReadError> {
    let root = root.placed('.')?;
    let mut received = form::read(&root)?.with_values_of(&root);
    form::sort(&mut received.said);
    received.check_held();
    Ok(received)
}

#[cfg(test)]
mod tests;

//! The TOML or JSON forms into which a clerk transcribes a paper or PDF order. One table defines
//! the key and type of each field, and is used both to parse forms and to print templates.
//!
//! ```text
//! form = "epoc"                  epoc, epoc-pr or national
//! [issuing]                      a section of the document
//! name = "Amtsgericht Berlin"    one of its fields; "", false and [] mean that it was left empty
//! [order]                        fields that Bailiwick needs and the document does not contain
//! officer = "officer-1"
//! ```

mod answers;
mod tables;
pub(crate) mod template;

use std::collections::BTreeMap;

use bailiwick_policy::describe_toml_error;
use toml::Value;

use crate::element::{Count, Element};
use crate::error::ReadError;
use crate::received::{Aim, Received, Said};
use answers::Answers;
use tables::FORMS;

/// The maximum size of a form in bytes. This allows a page of text in every field of the longest
/// form.
const FORM_BYTES: usize = 1 << 20;

/// The name of the section that sets fields of Bailiwick's own order format directly.
const OWN: &str = "order";

/// The definition of a form.
struct Form {
    name: &'static str,
    title: &'static str,
    /// The aim of the order if this is a European certificate. `None` for national orders, which
    /// always ask for disclosure.
    european: Option<Aim>,
    /// The form's sections, each with the letter that it has in the official document.
    sections: &'static [(&'static str, &'static Section)],
}

/// A section of a form.
struct Section {
    key: &'static str,
    title: &'static str,
    fields: &'static [Field],
}

/// A field of a form.
struct Field {
    key: &'static str,
    label: &'static str,
    shape: Shape,
}

/// The values that a field accepts, each with its meaning.
type Words = &'static [(&'static str, &'static str)];

/// The type of value that a field accepts.
#[derive(Clone, Copy)]
enum Shape {
    Text,
    Texts,
    Tick,
    Country,
    Name,
    Date,
    Phone,
    Phones,
    Addresses,
    Word(Words),
    Words(Words),
    /// No value is accepted, because this part of the document is not meant for its addressee.
    Forbidden,
}

/// Parses a TOML form into a tree of elements.
///
/// # Errors
/// Returns [`ReadError::Unreadable`] with the line and the reason.
pub(crate) fn parse_toml(text: &str) -> Result<Element, ReadError> {
    if text.len() > FORM_BYTES {
        return Err(ReadError::Unreadable(
            "the file is neither XML nor JSON, and is too long for a form".to_owned(),
        ));
    }
    let table = text.parse::<toml::Table>().map_err(|error| {
        let reason = describe_toml_error(text, &error);
        ReadError::Unreadable(format!(
            "the file is neither XML nor JSON, nor a form: {reason}"
        ))
    })?;
    let mut elements = Vec::new();
    append_elements("", Value::Table(table), &Count::default(), &mut elements)?;
    Ok(elements.swap_remove(0))
}

/// Converts a TOML value and appends it to `elements`. An array gives one element for each item.
fn append_elements(
    name: &str,
    value: Value,
    count: &Count,
    elements: &mut Vec<Element>,
) -> Result<(), ReadError> {
    count
        .add(name)
        .map_err(|much| ReadError::Unreadable(much.to_string()))?;

    let text = match value {
        Value::Array(list) => {
            return list
                .into_iter()
                .try_for_each(|value| append_elements(name, value, count, elements));
        }
        Value::Table(table) => {
            let mut element = Element::new(name, "");
            for (key, value) in table {
                let mut children = Vec::new();
                append_elements(&key, value, count, &mut children)?;
                children.into_iter().for_each(|child| element.push(child));
            }

            elements.push(element);
            return Ok(());
        }
        Value::String(text) => text.trim().to_owned(),
        Value::Integer(number) => number.to_string(),
        Value::Float(number) => number.to_string(),
        Value::Boolean(tick) => tick.to_string(),
        Value::Datetime(at) => at.to_string(),
    };

    elements.push(Element::new(name, text));
    Ok(())
}

/// Sorts values into the sequence of the forms' fields, regardless of the order in which the TOML
/// parser returned them.
pub(crate) fn sort(said: &mut [Said]) {
    let lines = FORMS
        .iter()
        .flat_map(|form| form.sections)
        .flat_map(|(_, section)| {
            let path = |field: &Field| format!("{}.{}", section.key, field.key);
            section.fields.iter().map(path)
        });
    let mut places = BTreeMap::new();
    for (place, line) in std::iter::once("form".to_owned()).chain(lines).enumerate() {
        places.entry(line).or_insert(place);
    }
    said.sort_by_key(|said| {
        let line = said.field.split('[').next().unwrap_or_default();
        places.get(line).copied().unwrap_or(usize::MAX)
    });
}

/// Reads a filled-in form.
///
/// # Errors
/// Returns a [`ReadError`] that names the first unknown or invalid field.
pub(crate) fn read(root: &Element) -> Result<Received, ReadError> {
    let name = root.child("form").map_or("", Element::read);
    let names: Vec<_> = FORMS.iter().map(|form| form.name).collect();
    let form = FORMS.iter().find(|form| form.name == name).ok_or_else(|| {
        ReadError::field(
            "form",
            format!("there is no form of this name: {}", names.join(", ")),
        )
    })?;
    Answers::read(root, form)?.into_received(form)
}

//! Offers the records, the purpose and the last address of a typed order as one choice.
//!
//! A draft stores only those three fields of the order, and the form still accepts each of them.

use std::collections::BTreeSet;

use bailiwick_answer::Language;

use super::draft::LAST_ADDRESS;
use super::fields::{Choice, Field, RADIO};
use crate::words::{Text, typing as w};

/// The name of the form's field.
pub(super) const ASKED: &str = "asked";
const KINDS: &str = "scope.kinds";
const PURPOSE: &str = "scope.purpose";
/// The fields of the order that the choice sets.
pub(super) const FIELDS: [&str; 3] = [KINDS, PURPOSE, LAST_ADDRESS];

type Pair = (&'static str, &'static str);
const PHONE: Pair = (KINDS, "phone");
const IP: Pair = (KINDS, "ip");
const IDENTIFY: Pair = (PURPOSE, "identify");
const HISTORY: Pair = (PURPOSE, "history");
const LAST: Pair = (LAST_ADDRESS, "true");

const CHOICES: [(&str, Text, &[Pair]); 7] = [
    ("number", w::NUMBER, &[PHONE, IDENTIFY]),
    ("number-last", w::NUMBER_LAST, &[PHONE, IP, IDENTIFY, LAST]),
    ("number-period", w::NUMBER_PERIOD, &[PHONE, IP, IDENTIFY]),
    ("number-history", w::NUMBER_HISTORY, &[PHONE, IP, HISTORY]),
    ("last", w::LAST, &[IP, IDENTIFY, LAST]),
    ("period", w::PERIOD, &[IP, IDENTIFY]),
    ("history", w::HISTORY, &[IP, HISTORY]),
];

/// Returns the choice that means exactly what the typed fields say.
fn chosen(typed: &[(String, String)]) -> Option<&'static str> {
    let mut given: BTreeSet<(&str, &str)> = typed
        .iter()
        .map(|(name, value)| (name.as_str(), value.as_str()))
        .filter(|pair| FIELDS.contains(&pair.0) && *pair != (LAST_ADDRESS, "false"))
        .collect();
    if given == BTreeSet::from([PHONE]) {
        given.insert(IDENTIFY);
    }
    CHOICES
        .iter()
        .find(|(.., pairs)| pairs.iter().copied().collect::<BTreeSet<_>>() == given)
        .map(|(word, ..)| *word)
}

fn has_kinds(typed: &[(String, String)]) -> bool {
    typed.iter().any(|(name, _)| name == KINDS)
}

/// Adds the choice to a form, and hides the fields that it sets. A draft that no choice describes
/// keeps those fields in view.
pub(super) fn offer(language: Language, typed: &[(String, String)], fields: &mut Vec<Field>) {
    let chosen = chosen(typed);
    if chosen.is_none() && has_kinds(typed) {
        return;
    }
    let Some(position) = fields.iter().position(|field| field.name == KINDS) else {
        return;
    };

    for field in fields.iter_mut() {
        field.is_hidden = FIELDS.contains(&field.name.as_str());
    }
    let options =
        CHOICES.map(|(word, text, _)| Choice::new(word, language.of(text), chosen == Some(word)));
    let [label, hint] = [w::ASKED, w::ASKED_HINT].map(|text| language.of(text));
    let mut field = Field::chosen(ASKED, label, hint, options, false);
    field.kind = RADIO;
    fields.insert(position, field);
}

/// Writes the fields of the choice `word` into a submitted form. An unchanged choice leaves the
/// form's own fields as they are.
pub(super) fn apply(word: &str, saved: &[(String, String)], form: &mut Vec<(String, String)>) {
    if (chosen(saved) != Some(word) || !has_kinds(form))
        && let Some((.., pairs)) = CHOICES.iter().find(|(known, ..)| *known == word)
    {
        form.retain(|(name, _)| !FIELDS.contains(&name.as_str()));
        form.extend(
            pairs
                .iter()
                .map(|&(name, value)| (name.to_owned(), value.to_owned())),
        );
    }
}

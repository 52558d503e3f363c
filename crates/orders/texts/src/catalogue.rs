//! Reads a Fluent file in every language, and checks that the languages agree.

use std::collections::BTreeMap;

use fluent_syntax::ast::{Entry, Message};

use crate::error::{Fault, TextError};
use crate::pattern::Pattern;
use crate::{LOCALES, Locale};

/// A text that exists in every language, with the same values in each.
pub(crate) struct Text {
    /// The part of the id before its first hyphen.
    pub(crate) section: String,
    /// The rest of the id.
    pub(crate) name: String,
    pub(crate) values: Vec<Value>,
    /// One pattern for each of [`LOCALES`].
    pub(crate) patterns: Vec<Pattern>,
}

/// A value that the code passes to a text.
pub(crate) struct Value {
    pub(crate) name: String,
    pub(crate) is_number: bool,
}

/// The messages of one language, by their ids.
type Messages<'a> = BTreeMap<&'a str, Message<&'a str>>;

/// Reads one source for each of [`LOCALES`], and returns the texts or all mistakes.
pub(crate) fn read(sources: &[String]) -> Result<Vec<Text>, Vec<TextError>> {
    let mut errors = Vec::new();
    let files: Vec<Messages<'_>> = LOCALES
        .iter()
        .zip(sources)
        .map(|(locale, source)| parse(locale, source, &mut errors))
        .collect();
    let english = &files[0];

    for (locale, file) in LOCALES.iter().zip(&files) {
        let surplus = file.keys().filter(|id| !english.contains_key(*id));
        errors.extend(surplus.map(|id| text_error(locale, id, Fault::Surplus)));
    }

    let mut texts = Vec::new();
    for (id, message) in english {
        match read_text(message, &files) {
            Ok(text) => texts.push(text),
            Err((locale, fault)) => errors.push(text_error(locale, id, fault)),
        }
    }

    if errors.is_empty() {
        Ok(texts)
    } else {
        Err(errors)
    }
}

fn text_error(locale: &Locale, id: &str, fault: Fault) -> TextError {
    TextError::Text {
        language: locale.code,
        id: id.to_owned(),
        fault,
    }
}

fn parse<'a>(locale: &Locale, source: &'a str, errors: &mut Vec<TextError>) -> Messages<'a> {
    let resource = fluent_syntax::parser::parse(source).unwrap_or_else(|(resource, mistakes)| {
        errors.extend(mistakes.iter().map(|mistake| {
            let before = source.bytes().take(mistake.pos.start);
            TextError::Syntax {
                language: locale.code,
                line: 1 + before.filter(|byte| *byte == b'\n').count(),
                cause: mistake.to_string(),
            }
        }));

        resource
    });

    let mut messages = Messages::new();
    for entry in resource.body {
        match entry {
            Entry::Message(message) => {
                if let Some(earlier) = messages.insert(message.id.name, message) {
                    errors.push(text_error(locale, earlier.id.name, Fault::Duplicate));
                }
            }
            Entry::Term(term) => errors.push(text_error(locale, term.id.name, Fault::Unsupported)),
            _ => {}
        }
    }

    messages
}

fn read_text(
    english: &Message<&str>,
    files: &[Messages<'_>],
) -> Result<Text, (&'static Locale, Fault)> {
    let in_english = |fault| (&LOCALES[0], fault);
    let id = english.id.name;
    let (section, name) = id
        .split_once('-')
        .filter(|(section, name)| is_name(section, '_') && is_name(name, '-'))
        .ok_or(in_english(Fault::InvalidId))?;

    let values = declared_values(english).map_err(in_english)?;
    let mut patterns = Vec::new();
    for (locale, file) in LOCALES.iter().zip(files) {
        let pattern = read_pattern(file.get(id), locale).map_err(|fault| (locale, fault))?;
        check_values(&pattern, patterns.first().unwrap_or(&pattern), &values)
            .map_err(|fault| (locale, fault))?;
        patterns.push(pattern);
    }

    let is_used = |name: &str| {
        let mut uses = patterns.iter().map(Pattern::used_values);
        uses.any(|used| used.shown.contains(name) || used.selectors.contains(name))
    };
    if let Some(unused) = values.iter().find(|value| !is_used(&value.name)) {
        return Err(in_english(Fault::UnusedValue(unused.name.clone())));
    }

    Ok(Text {
        section: section.to_owned(),
        name: name.to_owned(),
        values,
        patterns,
    })
}

fn read_pattern(message: Option<&Message<&str>>, locale: &Locale) -> Result<Pattern, Fault> {
    let message = message.ok_or(Fault::Missing)?;
    match &message.value {
        Some(pattern) if message.attributes.is_empty() => Pattern::read(pattern, locale),
        _ => Err(Fault::Unsupported),
    }
}

/// Returns whether `name` is a lower-case letter followed by letters, digits and `separator`.
fn is_name(name: &str, separator: char) -> bool {
    let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == separator;
    name.starts_with(|c: char| c.is_ascii_lowercase()) && name.chars().all(is_allowed)
}

/// Reads the comment `# Values: $place, $count (number)`. It fixes the order of the function's
/// parameters, so that rewording a text cannot swap two values.
fn declared_values(message: &Message<&str>) -> Result<Vec<Value>, Fault> {
    message
        .comment
        .iter()
        .flat_map(|comment| &comment.content)
        .filter_map(|line| line.strip_prefix("Values:"))
        .flat_map(|list| list.split(','))
        .map(|declaration| read_declaration(declaration.trim()))
        .collect()
}

fn read_declaration(declaration: &str) -> Result<Value, Fault> {
    let number = declaration.strip_suffix(" (number)");
    let name = number
        .unwrap_or(declaration)
        .strip_prefix('$')
        .filter(|name| is_name(name, '_') && *name != "language")
        .ok_or_else(|| Fault::InvalidDeclaration(declaration.to_owned()))?;
    Ok(Value {
        name: name.to_owned(),
        is_number: number.is_some(),
    })
}

/// Checks that a pattern uses only declared values, and shows the same ones as the English text.
/// Languages may differ in the numbers by which they select a variant.
fn check_values(pattern: &Pattern, english: &Pattern, declared: &[Value]) -> Result<(), Fault> {
    let used = pattern.used_values();
    let expected = english.used_values();
    for &name in used.shown.union(&used.selectors) {
        match declared.iter().find(|value| value.name == name) {
            None => return Err(Fault::UndeclaredValue(name.to_owned())),
            Some(value) if !value.is_number && used.selectors.contains(name) => {
                return Err(Fault::NotANumber(name.to_owned()));
            }
            Some(_) => {}
        }
    }

    if let Some(&name) = expected.shown.difference(&used.shown).next() {
        return Err(Fault::MissingValue(name.to_owned()));
    }
    if let Some(&name) = used.shown.difference(&expected.shown).next() {
        return Err(Fault::SurplusValue(name.to_owned()));
    }

    Ok(())
}

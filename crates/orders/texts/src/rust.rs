//! Writes the Rust code for checked texts.

use std::collections::BTreeMap;

use crate::LOCALES;
use crate::catalogue::{Text, Value};
use crate::pattern::{Part, Pattern};

/// Returns a module for each section. A text that no code uses is a compile error.
pub(crate) fn generate(texts: &[Text]) -> String {
    let mut sections: BTreeMap<&str, String> = BTreeMap::new();
    for text in texts {
        let item = if text.values.is_empty() {
            constant(text)
        } else {
            function(text)
        };
        sections.entry(&text.section).or_default().push_str(&item);
    }

    // `Language::of` uses a language's number as the index into a constant.
    let order = LOCALES.iter().enumerate().map(|(index, locale)| {
        let variant = locale.variant;
        format!("const _: () = assert!(Language::{variant} as usize == {index});\n")
    });

    let modules = sections.iter().map(|(section, items)| {
        format!(
            "\n#[deny(dead_code, reason = \"delete an unused text from `crates/orders/texts/locales`\")]\n\
             #[allow(clippy::all, reason = \"generated code\")]\n\
             pub(crate) mod {section} {{\n{items}}}\n"
        )
    });
    order.chain(modules).collect()
}

fn constant(text: &Text) -> String {
    let name = text.name.replace('-', "_").to_uppercase();
    let strings: Vec<String> = text.patterns.iter().map(words).collect();
    let count = strings.len();
    format!("    pub(crate) const {name}: [&str; {count}] = {strings:?};\n")
}

/// Returns the words of a pattern that has no values.
fn words(pattern: &Pattern) -> String {
    let words = pattern.0.iter().filter_map(|part| match part {
        Part::Words(words) => Some(words.as_str()),
        _ => None,
    });
    words.collect()
}

fn function(text: &Text) -> String {
    let name = text.name.replace('-', "_");
    let parameters: String = text.values.iter().map(parameter).collect();
    let arms: String = LOCALES
        .iter()
        .zip(&text.patterns)
        .map(|(locale, pattern)| {
            let variant = locale.variant;
            let string = expression(pattern);
            format!("            super::Language::{variant} => {string},\n")
        })
        .collect();
    format!(
        "    pub(crate) fn {name}(language: super::Language{parameters}) -> String {{\n        \
         match language {{\n{arms}        }}\n    }}\n"
    )
}

fn parameter(value: &Value) -> String {
    let kind = if value.is_number {
        "impl TryInto<u64> + Copy + std::fmt::Display"
    } else {
        "&str"
    };
    format!(", {}: {kind}", value.name)
}

/// Returns one call of `format!`. It inserts each value once, so a value that looks like a
/// placeholder stays as it is.
fn expression(pattern: &Pattern) -> String {
    let mut template = String::new();
    let mut arguments = String::new();
    for part in &pattern.0 {
        match part {
            Part::Words(words) => template += &words.replace('{', "{{").replace('}', "}}"),
            Part::Value(name) => template += &format!("{{{name}}}"),
            Part::Choice {
                selector,
                variants,
                other,
            } => {
                template += "{}";
                arguments += &format!(", match {selector}.try_into() {{ ");
                for (numbers, variant) in variants {
                    let string = expression(variant);
                    arguments += &format!("Ok(_n) if {numbers:?}.contains(&_n) => {string}, ");
                }
                arguments += &format!("_ => {} }}", expression(other));
            }
        }
    }

    format!("format!({template:?}{arguments})")
}

//! One text in one language, reduced to the part of Fluent that this crate supports.

use std::collections::BTreeSet;

use fluent_syntax::ast::{self, Expression, InlineExpression, PatternElement, VariantKey};
use fluent_syntax::unicode::unescape_unicode_to_string;

use crate::Locale;
use crate::error::Fault;

/// A sequence of words, values and choices.
pub(crate) struct Pattern(pub(crate) Vec<Part>);

pub(crate) enum Part {
    Words(String),
    Value(String),
    /// A choice by a number. The first variant that lists the number applies, or else `other`.
    Choice {
        selector: String,
        variants: Vec<(Vec<u64>, Pattern)>,
        other: Pattern,
    },
}

/// The names of the values that a pattern uses.
#[derive(Default)]
pub(crate) struct UsedValues<'a> {
    pub(crate) shown: BTreeSet<&'a str>,
    pub(crate) selectors: BTreeSet<&'a str>,
}

impl Pattern {
    pub(crate) fn read(pattern: &ast::Pattern<&str>, locale: &Locale) -> Result<Self, Fault> {
        let parts = pattern.elements.iter().map(|element| match element {
            PatternElement::TextElement { value } => Ok(Part::Words((*value).to_owned())),
            PatternElement::Placeable { expression } => read_placeable(expression, locale),
        });
        parts.collect::<Result<_, _>>().map(Self)
    }

    pub(crate) fn used_values(&self) -> UsedValues<'_> {
        let mut used = UsedValues::default();
        self.add_values(&mut used);
        used
    }

    fn add_values<'a>(&'a self, used: &mut UsedValues<'a>) {
        for part in &self.0 {
            match part {
                Part::Words(_) => {}
                Part::Value(name) => {
                    used.shown.insert(name);
                }
                Part::Choice {
                    selector,
                    variants,
                    other,
                } => {
                    used.selectors.insert(selector);
                    for (_, variant) in variants {
                        variant.add_values(used);
                    }
                    other.add_values(used);
                }
            }
        }
    }
}

fn read_placeable(expression: &Expression<&str>, locale: &Locale) -> Result<Part, Fault> {
    match expression {
        Expression::Inline(InlineExpression::StringLiteral { value }) => {
            Ok(Part::Words(unescape_unicode_to_string(value).into_owned()))
        }
        Expression::Inline(InlineExpression::VariableReference { id }) => {
            Ok(Part::Value(id.name.to_owned()))
        }
        Expression::Select {
            selector: InlineExpression::VariableReference { id },
            variants,
        } => {
            let (last, others) = variants.split_last().ok_or(Fault::Unsupported)?;
            if !last.default || key_of(last) != "other" {
                return Err(Fault::InvalidVariant(key_of(last).to_owned()));
            }

            Ok(Part::Choice {
                selector: id.name.to_owned(),
                variants: others
                    .iter()
                    .map(|variant| read_variant(variant, locale))
                    .collect::<Result<_, _>>()?,
                other: Pattern::read(&last.value, locale)?,
            })
        }
        _ => Err(Fault::Unsupported),
    }
}

fn read_variant(
    variant: &ast::Variant<&str>,
    locale: &Locale,
) -> Result<(Vec<u64>, Pattern), Fault> {
    let numbers = match key_of(variant) {
        "one" => locale.singular.to_vec(),
        key => match key.parse() {
            Ok(number) => vec![number],
            Err(_) => return Err(Fault::InvalidVariant(key.to_owned())),
        },
    };
    Ok((numbers, Pattern::read(&variant.value, locale)?))
}

fn key_of<'a>(variant: &ast::Variant<&'a str>) -> &'a str {
    match variant.key {
        VariantKey::Identifier { name } => name,
        VariantKey::NumberLiteral { value } => value,
    }
}

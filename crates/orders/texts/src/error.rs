//! The reasons why Fluent files cannot be turned into code.

use std::path::PathBuf;

/// A mistake that stops the build.
#[derive(Debug, thiserror::Error)]
pub(crate) enum TextError {
    #[error("cannot use {path}: {cause}", path = .0.display(), cause = .1)]
    File(PathBuf, std::io::Error),
    #[error("{language}, line {line}: {cause}")]
    Syntax {
        language: &'static str,
        line: usize,
        cause: String,
    },
    #[error("{language}: {id} {fault}")]
    Text {
        language: &'static str,
        id: String,
        fault: Fault,
    },
}

/// What is wrong with one text in one language.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Fault {
    #[error("is missing")]
    Missing,
    #[error("is not in the English file")]
    Surplus,
    #[error("is defined twice")]
    Duplicate,
    #[error("is not a valid id: write section-name in lower case, with _ only in the section")]
    InvalidId,
    #[error("lacks the value ${0}")]
    MissingValue(String),
    #[error("shows ${0}, which the English text does not show")]
    SurplusValue(String),
    #[error("uses ${0}: add it to the comment \"# Values:\" of the English text")]
    UndeclaredValue(String),
    #[error("declares ${0}, which no language uses")]
    UnusedValue(String),
    #[error("declares \"{0}\": write $name or $name (number), in lower case")]
    InvalidDeclaration(String),
    #[error("selects by ${0}, which is not declared as a number")]
    NotANumber(String),
    #[error("has the variant [{0}]: use whole numbers, [one] and a final *[other]")]
    InvalidVariant(String),
    #[error("uses a term, an attribute, a function or a reference, which are not supported")]
    Unsupported,
}

//! Turns the [Fluent](https://projectfluent.org) files in this crate's `locales` into Rust code.
//! Only build scripts use this crate, so the program contains neither the files nor a parser for
//! them.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! The part of an id before its first hyphen names a module. A text without values becomes a
//! constant with one string for each language. A text with values becomes a function, whose
//! parameters are declared in the comment of the English text:
//!
//! ```text
//! queue-title = Cases                 queue::TITLE
//!
//! # Values: $place, $count (number)   queue::found(language, place: &str, count) -> String
//! queue-found = { $count ->
//!     [one] 1 case in { $place }
//!    *[other] { $count } cases in { $place }
//! }
//! ```
//!
//! The build fails if a language lacks a text or a value, or has one too many. Fluent's terms,
//! attributes, functions and references to other texts are not supported.

mod catalogue;
mod error;
mod pattern;
mod rust;
#[cfg(test)]
mod tests;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use error::TextError;

/// A language that has a folder in `locales`.
struct Locale {
    /// The ISO 639-1 code, which is also the folder's name.
    code: &'static str,
    /// The variant of `bailiwick_answer::Language`.
    variant: &'static str,
    /// The numbers that select the variant `[one]`, from the plural rules of Unicode's CLDR.
    singular: &'static [u64],
}

/// The languages, in the order of `bailiwick_answer::Language`. The first declares the values.
const LOCALES: &[Locale] = &[
    Locale {
        code: "en",
        variant: "English",
        singular: &[1],
    },
    Locale {
        code: "fr",
        variant: "French",
        singular: &[0, 1],
    },
    Locale {
        code: "de",
        variant: "German",
        singular: &[1],
    },
];

/// Writes `texts.rs` to a build script's output folder, from the files `locales/*/NAME.ftl`. The
/// module that includes this code must import `Language`.
#[allow(clippy::print_stdout, reason = "Cargo reads a build script's output")]
pub fn build(name: &str) -> ExitCode {
    // The paths are relative to the crate that is being built, so the workspace can be moved.
    let paths: Vec<String> = LOCALES
        .iter()
        .map(|locale| format!("../texts/locales/{}/{name}.ftl", locale.code))
        .collect();
    for path in &paths {
        println!("cargo::rerun-if-changed={path}");
    }

    match write_code(&paths) {
        Ok(()) => ExitCode::SUCCESS,
        Err(errors) => {
            for error in errors {
                println!("cargo::error={name}.ftl: {error}");
            }
            ExitCode::FAILURE
        }
    }
}

fn write_code(paths: &[String]) -> Result<(), Vec<TextError>> {
    let file_error = |path: &Path, cause| vec![TextError::File(path.to_owned(), cause)];
    let sources = paths
        .iter()
        .map(Path::new)
        .map(|path| std::fs::read_to_string(path).map_err(|cause| file_error(path, cause)))
        .collect::<Result<Vec<_>, _>>()?;
    let code = rust::generate(&catalogue::read(&sources)?);
    let path = PathBuf::from(std::env::var_os("OUT_DIR").unwrap_or_default()).join("texts.rs");
    std::fs::write(&path, code).map_err(|cause| file_error(&path, cause))
}

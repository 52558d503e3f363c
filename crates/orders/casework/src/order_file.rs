//! Reads the files in which orders arrive, and explains why one cannot be used.

use std::path::Path;

use bailiwick_api::desk::OrderPackage;
use bailiwick_daemon::failure::{Failure, FailureKind, ForFile};
use bailiwick_envelope::{Canonical, sha256};
use bailiwick_order_files::ReadError;
use bailiwick_policy::{Order, OrderRefusal};
use bailiwick_types::Digest;

use crate::entry::read_package;

/// Reads a text file.
///
/// # Errors
/// [`Failure`] (usage) names the file.
pub fn read_text(file: &Path) -> Result<String, Failure> {
    std::fs::read_to_string(file).for_file(file)
}

/// Reads a signed order from a file. A file with only the order, without a signature, is also
/// accepted.
///
/// # Errors
/// [`Failure`] (usage) when the file cannot be read.
pub fn load(file: &Path) -> Result<OrderPackage, Failure> {
    let text = read_text(file)?;
    Ok(serde_json::from_str(&text).unwrap_or(OrderPackage {
        order: text,
        salt: None,
        ticket: None,
        validation: None,
    }))
}

/// Reads an authority's signature from a signed order, or from a file that contains only the
/// signature's canonical bytes in hexadecimal.
///
/// # Errors
/// Returns a usage [`Failure`] if the file cannot be read or contains no such signature.
pub fn signed_part<T: Canonical>(
    file: &Path,
    what: &str,
    part: impl FnOnce(&OrderPackage) -> Option<&String>,
) -> Result<T, Failure> {
    let package = load(file)?;
    let text = part(&package).unwrap_or(&package.order);
    let wrong = |reason: String| {
        let remedy = format!("ask the authority for its signed {what}");
        Failure::usage(format!("{} has no {what}", file.display()), reason, remedy)
    };
    let bytes = hex::decode(text.trim()).map_err(|_| {
        wrong("the file is neither a signed order nor a hexadecimal signature".into())
    })?;
    T::from_bytes(&bytes).map_err(|error| wrong(error.to_string()))
}

/// Converts an order's refusal into a `Failure` that tells the clerk how to write the refusal
/// letter.
pub fn order_failure(file: &Path, refusal: &OrderRefusal) -> Failure {
    if refusal.field == "json"
        && let Some(failure) = other_format(file)
    {
        return failure;
    }

    let code = refusal.code.as_str();
    let file = file.display();
    let typo = match refusal.field {
        "json" => "if you typed this file, correct it; if the authority sent it, ",
        _ => "",
    };
    Failure::refused(
        format!("cannot accept the order in {file}"),
        refusal.to_string(),
        format!(
            "{typo}refuse it with the code {code}: `bailiwick request letter --order '{file}' --code \
             {code}` writes the answer to the authority"
        ),
    )
}

/// Returns the refusal of a file that is not in Bailiwick's own format at all. That is no reason to
/// refuse the order in it.
fn other_format(file: &Path) -> Option<Failure> {
    let name = file.display();
    let failure = match bailiwick_order_files::read(&std::fs::read(file).ok()?) {
        Err(ReadError::Own) => return None,
        Ok(_) => Failure::refused(
            format!("cannot use {name} as it is"),
            "it is an authority's message or a typed form",
            format!("convert it first: `bailiwick order convert '{name}' --out order.json`"),
        ),
        Err(error @ (ReadError::Unreadable(_) | ReadError::OtherKind { .. })) => {
            let mut failure = not_read(file, &error);
            failure.remedy = format!(
                "if you typed this file, correct it; if not, {}",
                failure.remedy
            );
            failure
        }
        Err(error) => not_read(file, &error),
    };

    Some(Failure {
        kind: FailureKind::Refused,
        ..failure
    })
}

/// Reads an order in Bailiwick's own format.
pub fn read_order(file: &Path) -> Result<Order, Failure> {
    match read_package(&load(file)?) {
        Ok((order, _)) => Ok(order),
        Err(refusal) => Err(order_failure(file, &refusal)),
    }
}

/// Converts a `ReadError` into a `Failure` that explains why the file cannot be read as an order,
/// and what to do.
pub fn not_read(file: &Path, error: &ReadError) -> Failure {
    let what = format!("cannot read {} as an order", file.display());
    match error {
        ReadError::Own => Failure::usage(
            format!("{} needs no conversion", file.display()),
            error.to_string(),
            "sign it with `bailiwick order sign`, or enter it",
        ),
        ReadError::Mail => Failure::usage(
            what,
            error.to_string(),
            "drop it into the clerks' console, or save its attachments and read those",
        ),
        ReadError::Pdf => Failure::usage(
            what,
            error.to_string(),
            "print a form with `bailiwick order template epoc`, fill it in, and convert the form \
             with this file as its --attachment",
        ),
        ReadError::TooLong(_) | ReadError::Unreadable(_) => Failure::usage(
            what,
            error.to_string(),
            "ask whoever sent it to send it again",
        ),
        ReadError::OtherKind { .. } => Failure::refused(
            what,
            error.to_string(),
            "pass it on to the people who handle such messages; no data can be disclosed in \
             response to it here",
        ),
        ReadError::Withdrawal { is_whole, .. } => Failure::refused(
            format!("{} says that an order is withdrawn", file.display()),
            error.to_string(),
            format!(
                "confirm with the authority {}, then run `bailiwick request state REQUEST \
                 withdrawn`, or `bailiwick hold release` for a preservation",
                if *is_whole {
                    "which order it means"
                } else {
                    "that nothing of the order remains"
                }
            ),
        ),
        ReadError::Field { .. } => Failure::refused(
            what,
            error.to_string(),
            "correct the form, or refuse the order with the code manifest_errors",
        ),
    }
}

/// Returns the SHA-256 hash of a file that came with the order.
pub fn attachment(path: &Path) -> Result<Digest, Failure> {
    let file = std::fs::read(path).for_file(path)?;
    Ok(sha256(&file))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A court must not be told of a manifest error because a clerk gave the wrong file.
    #[test]
    fn only_an_order_in_our_own_format_is_refused_for_its_json() -> std::io::Result<()> {
        let form = r#"form = "epoc"
authority = { state = "BE", issuing = "Tribunal de Liège", issuing_file = "2026/4711" }
identifiers = { users = ["zoe"], from = 2026-12-01, to = 2026-12-02 }
data = { subscriber = true }
"#;
        let misspelt =
            include_str!("../../../../config/order.json").replace("case_type", "casetype");
        let file = tempfile::NamedTempFile::new()?;

        for (text, advice) in [
            (form, "`bailiwick order convert"),
            ("%PDF-1.7", "`bailiwick order template epoc`"),
            ("{\"forum", "correct it; if not, ask whoever sent it"),
            (&misspelt, "--code manifest_errors`"),
        ] {
            std::fs::write(file.path(), text)?;
            let failure = read_order(file.path()).expect_err(text);
            assert_eq!(failure.kind, FailureKind::Refused, "{failure}");
            assert!(failure.remedy.contains(advice), "{failure}");
            assert_eq!(failure.remedy.contains("refuse"), text == misspelt);
        }
        Ok(())
    }
}

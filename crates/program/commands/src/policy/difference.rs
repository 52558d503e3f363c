//! `bailiwick policy diff`: compares two versions of a policy, field by field.

use std::path::Path;

use bailiwick_daemon::failure::Failure;
use bailiwick_policy::difference::differences;
use serde::Serialize;

use super::load;
use crate::output::Output;

/// One field that differs.
#[derive(Serialize)]
struct Difference {
    field: String,
    earlier: String,
    later: String,
}

/// Prints the fields that differ between two policy files.
///
/// # Errors
/// [`Failure`] (usage) when a file is not a policy, or they belong to different jurisdictions.
pub(super) fn run(earlier: &Path, later: &Path, output: Output) -> Result<(), Failure> {
    let (before, old) = load(earlier)?;
    let (after, new) = load(later)?;
    if old.jurisdiction() != new.jurisdiction() {
        return Err(Failure::usage(
            "could not compare the policies",
            format!(
                "one belongs to {}, the other to {}",
                old.jurisdiction(),
                new.jurisdiction()
            ),
            "give two versions of one jurisdiction's policy",
        ));
    }

    let absent = || "-".to_owned();
    let differences: Vec<Difference> = differences(&before, &after)
        .into_iter()
        .map(|difference| Difference {
            field: difference.field,
            earlier: difference.earlier.unwrap_or_else(absent),
            later: difference.later.unwrap_or_else(absent),
        })
        .collect();
    output.list(
        &differences,
        &[
            ("field", |row| row.field.clone()),
            ("earlier", |row| row.earlier.clone()),
            ("later", |row| row.later.clone()),
        ],
    );

    if differences.is_empty() {
        output.say("Both versions mean the same.");
    } else if new.version() <= old.version() {
        output.say("The later file does not have a higher version: no cluster would accept it.");
    }

    Ok(())
}

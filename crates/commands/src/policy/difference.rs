//! `bailiwick policy diff`: compares two versions of a policy, field by field.

use std::collections::BTreeMap;
use std::path::Path;

use bailiwick_service::failure::Failure;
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
    let before = read(&before);
    let after = read(&after);
    let paths: std::collections::BTreeSet<&String> = before.keys().chain(after.keys()).collect();
    let absent = || "-".to_owned();
    let differences: Vec<Difference> = paths
        .into_iter()
        .filter(|path| before.get(*path) != after.get(*path))
        .map(|path| Difference {
            field: path.clone(),
            earlier: before.get(path).cloned().unwrap_or_else(absent),
            later: after.get(path).cloned().unwrap_or_else(absent),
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

fn read(text: &str) -> BTreeMap<String, String> {
    let table: toml::Table = text.parse().unwrap_or_default();
    values("", &toml::Value::Table(table)).into_iter().collect()
}

/// Flattens a TOML value into pairs of a dotted path and a formatted value. `path` is the prefix.
pub(super) fn values(path: &str, value: &toml::Value) -> Vec<(String, String)> {
    let toml::Value::Table(table) = value else {
        return vec![(path.to_owned(), format_value(value))];
    };
    let dot = if path.is_empty() { "" } else { "." };
    table
        .iter()
        .flat_map(|(key, value)| values(&format!("{path}{dot}{key}"), value))
        .collect()
}

/// Formats a TOML value on one line, with lists written without brackets.
fn format_value(value: &toml::Value) -> String {
    match value {
        toml::Value::String(text) => text.clone(),
        toml::Value::Array(values) if values.is_empty() => "none".to_owned(),
        toml::Value::Array(values) => values
            .iter()
            .map(format_value)
            .collect::<Vec<_>>()
            .join(", "),
        other => other.to_string(),
    }
}

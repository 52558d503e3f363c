//! Lists the fields of a policy file, and those in which two versions differ.

use std::collections::{BTreeMap, BTreeSet};

/// A field whose value differs between two policy files.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Difference {
    /// The field's dotted path, such as `quorum.workflow`.
    pub field: String,
    /// The value in the earlier file, or `None` if it is not set there.
    pub earlier: Option<String>,
    /// The value in the later file, or `None` if it is not set there.
    pub later: Option<String>,
}

/// Compares the texts of two policies. A text that is not TOML counts as empty.
pub fn differences(earlier: &str, later: &str) -> Vec<Difference> {
    let [earlier, later] = [earlier, later].map(|text| -> BTreeMap<String, String> {
        let table: toml::Table = text.parse().unwrap_or_default();
        values("", &toml::Value::Table(table)).into_iter().collect()
    });
    let fields: BTreeSet<&String> = earlier.keys().chain(later.keys()).collect();
    fields
        .into_iter()
        .filter(|field| earlier.get(*field) != later.get(*field))
        .map(|field| Difference {
            field: field.clone(),
            earlier: earlier.get(field).cloned(),
            later: later.get(field).cloned(),
        })
        .collect()
}

/// Flattens a TOML value into pairs of a dotted path and a formatted value. `path` is the prefix.
pub fn values(path: &str, value: &toml::Value) -> Vec<(String, String)> {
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

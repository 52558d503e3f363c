//! Merges a submitted order form with what has been saved since its page was shown.
//!
//! The form has a hidden field with a fingerprint of each value that was saved at that time. The
//! console can therefore tell which fields this clerk has changed, and which a colleague has.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::sha256;

/// The name of the form's hidden field.
pub(super) const SEEN: &str = "seen";

/// The result of a merge.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct MergeResult {
    /// The fields to save, as name-value pairs.
    pub(super) typed: Vec<(String, String)>,
    /// The submitted values that are not saved, because a colleague has changed the same field.
    pub(super) unsaved: Vec<(String, String)>,
}

/// Returns the value of the hidden field for a page that shows `typed`.
pub(super) fn fingerprints(typed: &[(String, String)]) -> String {
    let names: BTreeSet<&str> = typed.iter().map(|(name, _)| name.as_str()).collect();
    let pairs: Vec<String> = names
        .into_iter()
        .filter_map(|name| Some(format!("{name}:{}", fingerprint(typed, name)?)))
        .collect();
    pairs.join(" ")
}

/// Returns a short hash of a field's values, or `None` if the field is empty.
fn fingerprint(typed: &[(String, String)], name: &str) -> Option<String> {
    let values: Vec<String> = pairs_named(typed, name)
        .map(|(_, value)| value.trim().replace("\r\n", "\n"))
        .collect();
    let digest = sha256(values.join("\n").as_bytes());
    (!values.is_empty()).then(|| hex::encode(&digest.0[..8]))
}

fn pairs_named<'a>(
    typed: &'a [(String, String)],
    name: &'a str,
) -> impl Iterator<Item = &'a (String, String)> {
    typed.iter().filter(move |(key, _)| key == name)
}

/// Merges the `submitted` fields into the `saved` ones. `seen` is the form's hidden field.
pub(super) fn merge(
    seen: &str,
    saved: &[(String, String)],
    submitted: &[(String, String)],
) -> MergeResult {
    let seen: BTreeMap<&str, &str> = seen
        .split(' ')
        .filter_map(|pair| pair.rsplit_once(':'))
        .collect();

    let mut merged = MergeResult::default();
    let mut done = BTreeSet::new();
    for (name, _) in submitted.iter().chain(saved) {
        if !done.insert(name) {
            continue;
        }

        let before = seen.get(name.as_str()).copied();
        let theirs = fingerprint(saved, name);
        let ours = fingerprint(submitted, name);
        if theirs.as_deref() == before {
            merged.typed.extend(pairs_named(submitted, name).cloned());
            continue;
        }

        merged.typed.extend(pairs_named(saved, name).cloned());
        if ours.as_deref() != before && ours != theirs {
            let values: Vec<&str> = pairs_named(submitted, name)
                .map(|(_, value)| value.as_str())
                .collect();
            merged.unsaved.push((name.clone(), values.join(", ")));
        }
    }

    merged
}

#[cfg(test)]
mod tests {
    use super::*;

    fn field(value: &str) -> Vec<(String, String)> {
        value
            .split_terminator(',')
            .map(|value| ("reference".to_owned(), value.to_owned()))
            .collect()
    }

    #[test]
    fn every_change_is_saved_or_reported() {
        for (shown, saved, submitted, kept, unsaved) in [
            ("a", "a", "b", "b", None),
            ("a", "a", "", "", None),
            ("", "", "a,b", "a,b", None),
            ("", "b", "", "b", None),
            ("a", "b", "a", "b", None),
            ("a", "", "a", "", None),
            ("a", "b", "b", "b", None),
            ("a\nb", "c", "a\r\nb\r\n", "c", None),
            ("a", "b", "c", "b", Some("c")),
            ("a", "b", "", "b", Some("")),
            ("", "b", "c,d", "b", Some("c, d")),
        ] {
            let seen = fingerprints(&field(shown));
            let expected = MergeResult {
                typed: field(kept),
                unsaved: Vec::from_iter(
                    unsaved.map(|value| ("reference".to_owned(), value.to_owned())),
                ),
            };
            let merged = merge(&seen, &field(saved), &field(submitted));
            assert_eq!(merged, expected, "{shown:?} {saved:?} {submitted:?}");
        }
    }
}

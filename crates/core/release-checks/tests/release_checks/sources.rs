//! Scans the source code of all crates to check that only the release order can make a partial, the
//! message with an approver's shares.

use std::assert_matches;
use std::fs;
use std::path::{Path, PathBuf};

/// Returns a file's text without its unit tests, which by convention come last.
fn text_without_tests(path: &Path) -> String {
    let text = fs::read_to_string(path).expect("a source file is readable");
    let end = text.find("#[cfg(test)]").unwrap_or(text.len());
    text[..end].to_owned()
}

fn collect_sources(under: &Path, paths: &mut Vec<PathBuf>) {
    let Ok(entries) = fs::read_dir(under) else {
        return;
    };
    for entry in entries {
        let path = entry.expect("a folder is readable").path();
        if path.is_dir() {
            collect_sources(&path, paths);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            paths.push(path);
        }
    }
}

/// Returns whether the text calls a method `values` with arguments. A map's `values` takes none.
fn calls_values(text: &str) -> bool {
    text.match_indices(".values(")
        .any(|(offset, matched)| !text[offset + matched.len()..].trim_start().starts_with(')'))
}

/// Returns whether the text names any function or type that makes a partial. Only the release order
/// may do so.
fn can_make_a_partial(text: &str) -> bool {
    calls_values(text)
        || [
            "MemberPart",
            "open_part(",
            "open_sealed_part(",
            "open_capsule(",
            "seal_partial",
        ]
        .iter()
        .any(|word| text.contains(word))
}

/// Attack: an endpoint relies on its callers to check access (zama kms). Partials must be made in a
/// single place. Apart from `bailiwick-threshold`, only this crate's `release.rs` may name the
/// functions that make one.
#[test]
fn callers_are_not_trusted_to_check_access() {
    let mut paths = Vec::new();
    for path in bailiwick_testkit::workspace::crate_folders() {
        if !path.ends_with("threshold") {
            collect_sources(&path.join("src"), &mut paths);
        }
    }

    assert!(
        paths.len() > 50,
        "only {} files were looked at",
        paths.len()
    );

    let makers: Vec<&PathBuf> = paths
        .iter()
        .filter(|path| !path.ends_with("release-checks/src/tests/release.rs"))
        .filter(|path| !path.ends_with("release-checks/src/tests/held.rs"))
        .filter(|path| can_make_a_partial(&text_without_tests(path)))
        .collect();
    let [only] = makers[..] else {
        panic!("partials can be made from {makers:?}");
    };
    assert!(only.ends_with("release-checks/src/release.rs"), "{only:?}");

    let text = text_without_tests(only);
    assert_eq!(text.matches("seal_partial(").count(), 1);
    assert_eq!(text.matches("part.values(").count(), 1);

    // Capsules are made in a single place too, and only from verified held records.
    let sealers: Vec<&PathBuf> = paths
        .iter()
        .filter(|path| text_without_tests(path).contains("seal_capsules("))
        .collect();
    assert_matches!(sealers[..], [only] if only.ends_with("release-checks/src/keys/held.rs"), "capsules can be made from {sealers:?}");
}

#[test]
fn the_scan_sees_what_it_looks_for() {
    assert!(can_make_a_partial("part.values(3, &inputs)"));
    assert!(can_make_a_partial("part\n    .values(\n        3, &x)"));
    assert!(can_make_a_partial("use bailiwick_threshold::MemberPart;"));
    assert!(can_make_a_partial("threshold::seal_partial(rng)"));
    assert!(!can_make_a_partial(
        "map.values().count() + map.values(\n).len()"
    ));
}

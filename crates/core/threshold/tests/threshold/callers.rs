//! Scans the sources to check that only `bailiwick-release-checks` can compute a member's values.
#![allow(clippy::unwrap_used, reason = "a failed step is a failed test")]

use std::path::{Path, PathBuf};

fn collect_sources(folder: &Path, into: &mut Vec<PathBuf>) {
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            collect_sources(&path, into);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            into.push(path);
        }
    }
}

/// Values can be computed only from an opened part, so a crate that never opens a part cannot
/// compute them.
#[test]
fn only_disclosure_opens_parts() {
    let mut seen = 0;
    for path in bailiwick_testkit::workspace::crate_folders() {
        let name = path.file_name().unwrap().to_string_lossy().into_owned();
        let mut files = Vec::new();
        if path.join("src").is_dir() {
            collect_sources(&path.join("src"), &mut files);
        }

        seen += files.len();
        if ["threshold", "release-checks"].contains(&name.as_str()) {
            continue;
        }

        for file in files {
            let text = std::fs::read_to_string(&file).unwrap();
            for word in [
                "open_part(",
                "open_sealed_part(",
                "seal_capsules(",
                "open_capsule(",
                "MemberPart",
                "adjudication::session_key",
                "session_key_of_part(",
            ] {
                assert!(!text.contains(word), "{} uses {word}", file.display());
            }
        }
    }

    assert!(seen > 30, "the sources were not found");
}

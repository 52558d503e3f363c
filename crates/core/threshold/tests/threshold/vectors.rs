//! Checks that the code reproduces the committed test vectors of suite 1.
#![allow(clippy::unwrap_used, reason = "a failed step is a failed test")]

use crate::world;
use std::path::PathBuf;

fn vectors_folder() -> PathBuf {
    PathBuf::from(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../../docs/vectors"
    ))
}

/// Fails if any byte of the format changes. An intentional change requires a new suite.
#[test]
fn committed_vectors_are_what_the_code_makes() {
    let committed = std::fs::read_to_string(vectors_folder().join("suite1.json")).unwrap();
    let committed: serde_json::Value = serde_json::from_str(&committed).unwrap();
    let generated = world::vectors::suite_1();
    for (section, value) in generated.as_object().unwrap() {
        assert_eq!(&committed[section], value, "{section}");
    }
    assert_eq!(committed, generated);
}

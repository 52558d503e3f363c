//! Checks that the code reproduces the committed test vectors for roster updates, erasure and
//! holds.
#![allow(clippy::unwrap_used, reason = "a failed step is a failed test")]

use crate::world;
use std::path::PathBuf;

fn vectors_folder() -> PathBuf {
    PathBuf::from(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../../docs/vectors"
    ))
}

fn committed_vectors() -> serde_json::Value {
    let text = std::fs::read_to_string(vectors_folder().join("keys_and_time.json")).unwrap();
    serde_json::from_str(&text).unwrap()
}

/// Fails if any byte of the format changes.
#[test]
fn committed_time_vectors_are_what_the_code_makes() {
    let committed = committed_vectors();
    let generated = world::time_vectors::keys_and_time();
    for (section, value) in generated.as_object().unwrap() {
        assert_eq!(&committed[section], value, "{section}");
    }
    assert_eq!(committed, generated);
}

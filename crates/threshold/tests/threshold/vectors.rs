//! The committed test vectors are what the code makes.
#![allow(clippy::unwrap_used, reason = "a failed step is a failed test")]

use crate::world;
use std::path::PathBuf;

fn folder() -> PathBuf {
    PathBuf::from(concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/vectors"))
}

/// A change of any byte of the format shows here. If it is meant, it is another suite.
#[test]
fn committed_vectors_are_what_the_code_makes() {
    let committed = std::fs::read_to_string(folder().join("suite1.json")).unwrap();
    let committed: serde_json::Value = serde_json::from_str(&committed).unwrap();
    let made = world::vectors::suite_1();
    for (section, value) in made.as_object().unwrap() {
        assert_eq!(&committed[section], value, "{section}");
    }
    assert_eq!(committed, made);
}

//! The committed test vectors of roster updates, erasure and hold are what the code makes.
#![allow(clippy::unwrap_used, reason = "a failed step is a failed test")]

use crate::world;
use std::path::PathBuf;

fn folder() -> PathBuf {
    PathBuf::from(concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/vectors"))
}

fn committed() -> serde_json::Value {
    let text = std::fs::read_to_string(folder().join("keys_and_time.json")).unwrap();
    serde_json::from_str(&text).unwrap()
}

/// A change of any byte of the format shows here.
#[test]
fn committed_time_vectors_are_what_the_code_makes() {
    let (committed, made) = (committed(), world::time_vectors::keys_and_time());
    for (section, value) in made.as_object().unwrap() {
        assert_eq!(&committed[section], value, "{section}");
    }
    assert_eq!(committed, made);
}

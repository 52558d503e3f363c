//! Imports an input as a file of records, from the detection of its format to the edge's answers.

#[allow(dead_code, reason = "a part is used")]
#[path = "../../../crates/records/import/src/fake_edge.rs"]
mod fake_edge;

use std::sync::Arc;

use bailiwick_import::{columns, journal, refused, salt, source, survey, times, transfer};

use fake_edge::{FakeEdge, import};

/// Returns whether the import stores a record.
pub fn accepts(input: &[u8]) -> bool {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let path = folder.path().join("records");
    std::fs::write(&path, input).expect("the folder is writable");
    let edge = Arc::new(FakeEdge::default());
    let mut runtime = tokio::runtime::Builder::new_current_thread();
    let runtime = runtime.enable_all().build().expect("a runtime");
    runtime.block_on(import(&edge, &path)).is_ok() && edge.count() > 0
}

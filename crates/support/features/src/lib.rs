//! An empty crate that lets `cargo test -p NAME` reuse the build of the whole workspace.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! Cargo builds each library with the features that the selected packages ask for. If fewer
//! packages are selected, some features are missing, and Cargo builds those libraries again with
//! everything that depends on them. Every crate therefore has this crate as a development
//! dependency, and this crate depends on the workspace's libraries. It is not part of the program.
//!
//! A test in `tests/stories/architecture/builds.rs` fails when a library is missing from this
//! crate's manifest.

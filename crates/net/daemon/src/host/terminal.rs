//! Notes for the person who runs a command. They go to standard error, so that they never mix with
//! results.

use std::io::Write;

/// Prints a note to standard error.
pub fn note(text: &str) {
    let _ = writeln!(std::io::stderr().lock(), "{text}");
}

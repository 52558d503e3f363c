//! The inbox's files that are not encrypted, and the marks by which it reports damage.
//!
//! ```text
//! <SHA-256 of the file's name and the JSON, in hexadecimal>
//! <JSON>
//! ```

use std::io;
use std::path::{Path, PathBuf};

use bailiwick_daemon::files;
use bailiwick_envelope::sha256;
use serde::Serialize;
use serde::de::DeserializeOwned;

const DAMAGED: &str = "damaged-";

fn first_line(path: &Path, json: &[u8]) -> String {
    let name = path.file_name().unwrap_or_default().as_encoded_bytes();
    format!("{}\n", sha256(&[name, json].concat()))
}

/// Replaces a file atomically and durably.
pub(super) fn write(path: &Path, value: &impl Serialize) -> io::Result<()> {
    let json = serde_json::to_vec(value)?;
    files::replace(path, &[first_line(path, &json).as_bytes(), &json].concat())
        .map_err(|error| name_in(path, &error))
}

/// Decodes the contents of the file at `path`. Returns `None` if they are damaged.
pub(super) fn decode<T: DeserializeOwned>(path: &Path, contents: &[u8]) -> Option<T> {
    let (line, json) = contents.split_at_checked(65)?;
    if line != first_line(path, json).as_bytes() {
        return None;
    }
    serde_json::from_slice(json).ok()
}

pub(super) fn name_in(path: &Path, error: &io::Error) -> io::Error {
    io::Error::other(format!("{}: {error}", path.display()))
}

/// Keeps what is left of `name` in the data folder, where [`faults`] finds it.
pub(super) fn report_damage(data: &Path, name: &str, left: &[u8]) -> io::Result<()> {
    tracing::error!("the desk's `{name}` is damaged or lost");
    let copy = format!("{name}.{DAMAGED}{}", sha256(left).short());
    files::replace(&data.join(copy), left)
}

/// Returns a fault for each report of damage that an operator has not deleted.
pub(super) fn faults(data: &Path) -> Vec<String> {
    let fault = |path: &PathBuf| {
        let is_report = path.extension()?.to_str()?.starts_with(DAMAGED);
        let name = path.file_stem()?.display();
        let report = path.display();
        is_report.then(|| {
            format!(
                "its `{name}` was damaged or partly lost: see docs/operators/desk-backup.md, then \
                 delete {report}"
            )
        })
    };
    match files::entries(data) {
        Ok(paths) => paths.iter().filter_map(fault).collect(),
        Err(error) => vec![format!("cannot list {}: {error}", data.display())],
    }
}

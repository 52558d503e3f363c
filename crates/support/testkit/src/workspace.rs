//! Finds the crates of this workspace, for the tests that read source code.

use std::path::{Path, PathBuf};

/// Returns the folder of every crate, such as `crates/core/types`.
///
/// # Panics
/// If `crates` or one of its folders cannot be read.
pub fn crate_folders() -> Vec<PathBuf> {
    let crates = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2);
    subfolders(crates.expect("this crate is two folders below `crates`"))
        .flat_map(|folder| subfolders(&folder))
        .collect()
}

/// Returns the folder `src` of the crate with this name, such as `types`.
///
/// # Panics
/// If there is no such crate.
pub fn source_folder(name: &str) -> PathBuf {
    crate_folders()
        .into_iter()
        .find(|folder| folder.ends_with(name))
        .unwrap_or_else(|| panic!("there is no crate {name}"))
        .join("src")
}

fn subfolders(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    std::fs::read_dir(folder)
        .expect("the folder is readable")
        .map(|entry| entry.expect("the folder is readable").path())
        .filter(|path| path.is_dir())
}

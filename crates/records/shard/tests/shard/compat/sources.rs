//! Reads the sources of the shard, the client and the vault, to check that they name command
//! versions only in their `compat` modules.

use std::fs;
use std::path::{Path, PathBuf};

/// The words that mark another kind of version when they stand before "version".
const OTHER_KINDS: [&str; 2] = ["policy", "pseudonym"];

/// Returns the Rust files under a folder, except those of modules called `compat`.
fn files_outside_compat(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.file_stem().is_some_and(|stem| stem == "compat") {
            continue;
        }
        if path.is_dir() {
            files.extend(files_outside_compat(&path));
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            files.push(path);
        }
    }
    files
}

/// Returns the lines on which a number follows the word "version", in code, a name or a comment.
fn lines_with_version_numbers(source: &str) -> Vec<usize> {
    let source = source.to_ascii_lowercase();
    let is_separator = |letter: char| letter.is_whitespace() || "_-(/!".contains(letter);
    source
        .match_indices("version")
        .filter(|(start, word)| {
            let before = source[..*start].trim_end_matches(is_separator);
            let mut after = &source[start + word.len()..];

            // A sentence may continue on the next line, but a name such as `CommandVersion` does
            // not.
            if !source[..*start].ends_with(char::is_whitespace) {
                after = after.lines().next().unwrap_or_default();
            }

            let after = after
                .trim_start_matches('s')
                .trim_start_matches(is_separator);
            let operand = ["<=", ">=", "==", "<", ">"]
                .iter()
                .find_map(|comparison| after.strip_prefix(comparison));

            operand
                .map_or(after, str::trim_start)
                .starts_with(|letter: char| letter.is_ascii_digit())
                && !OTHER_KINDS.iter().any(|kind| before.ends_with(kind))
        })
        .map(|(start, _)| source[..start].matches('\n').count() + 1)
        .collect()
}

#[test]
fn version_numbers_are_recognised_in_code_names_and_comments() {
    let source = "const SINCE: CommandVersion = CommandVersion(15);
        if has_version_8(store)? && adopted >= VERSION_8 {}
        /// Builds of versions 9 and 10 differ from command version\n/// 14.
        let version = 1; // This is policy version 1.
        let newer = CommandVersion(CommandVersion::NEWEST.0 + 1);
        let is_old = version < 8;";
    assert_eq!(lines_with_version_numbers(source), [1, 2, 2, 3, 3, 7]);
}

#[test]
fn only_compat_has_command_version_numbers() {
    let crates = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let mut places = Vec::new();
    for name in ["records/shard", "net/client", "records/vault"] {
        let files = files_outside_compat(&crates.join(name));
        assert!(files.iter().any(|file| file.ends_with("src/lib.rs")));
        for file in files {
            let lines = lines_with_version_numbers(&fs::read_to_string(&file).unwrap());
            places.extend(
                lines
                    .iter()
                    .map(|line| format!("{}:{line}", file.display())),
            );
        }
    }

    assert!(
        places.is_empty(),
        "name a `Feature` instead of a version, or move the code to `compat`: {places:#?}"
    );
}

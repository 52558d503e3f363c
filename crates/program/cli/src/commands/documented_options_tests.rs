//! Checks that the guides mention only options that exist.

use std::collections::BTreeSet;
use std::path::Path;

use clap::{Command, CommandFactory};

use super::Arguments;

/// The guides to check, and folders of them. Every option that they mention belongs to `bailiwick`,
/// except on lines that run another program.
const PAGES: [&str; 11] = [
    "auditors/audit.md",
    "backends",
    "backup.md",
    "clerks",
    "command-line",
    "operators/recover-group.md",
    "operators/restore-by-hand.md",
    "operators/snapshots.md",
    "reference/legal-process.md",
    "reviewers",
    "runbooks.md",
];

const OTHER_PROGRAMS: [&str; 8] = [
    "aws s3api ",
    "cargo ",
    "curl ",
    "docker build ",
    "journalctl ",
    "openapi-generator-cli ",
    "pip install ",
    "systemctl ",
];

/// Returns the long options of a command and of all its subcommands.
fn options(command: &Command) -> BTreeSet<String> {
    command
        .get_arguments()
        .filter_map(|argument| argument.get_long().map(str::to_owned))
        .chain(command.get_subcommands().flat_map(options))
        .collect()
}

/// Reads a page, or all pages in a folder.
fn read_pages(path: &Path) -> String {
    match std::fs::read_dir(path) {
        Ok(entries) => entries
            .map(|entry| read_pages(&entry.expect("a page").path()))
            .collect(),
        Err(_) => std::fs::read_to_string(path).expect("the page"),
    }
}

#[test]
fn guides_mention_only_existing_options() {
    let mut command = Arguments::command();
    command.build();
    let known = options(&command);
    for page in PAGES {
        let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../docs");
        let named: BTreeSet<String> = read_pages(&docs.join(page))
            .replace("\\\n", "")
            .lines()
            .filter(|line| !OTHER_PROGRAMS.iter().any(|program| line.contains(program)))
            .flat_map(|line| line.split(|letter: char| letter != '-' && !letter.is_alphanumeric()))
            .filter_map(|word| word.strip_prefix("--"))
            .filter(|option| option.starts_with(char::is_alphabetic))
            .map(str::to_owned)
            .collect();
        assert!(!named.is_empty(), "{page} names none");

        let unknown: Vec<&String> = named.difference(&known).collect();
        assert!(unknown.is_empty(), "{page} names {unknown:?}");
    }
}

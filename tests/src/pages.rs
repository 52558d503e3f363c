//! Tests the manual's examples. It runs the `sh` blocks of a page in docs/ in order, or a script
//! that a page mentions, with the program that was just built.

use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use bailiwick_types::Timestamp;

use crate::free_ports;
use crate::processes::{Group, ending};

/// The number of output lines to show on failure.
const FAILURE_LINES: usize = 60;

/// Returns the repository's root folder.
pub fn repository() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Reads a page, given its path in the repository.
///
/// # Errors
/// Fails if the page cannot be read.
pub fn page(name: &str) -> anyhow::Result<String> {
    let path = repository().join(name);
    std::fs::read_to_string(&path).with_context(|| format!("read {}", path.display()))
}

/// Returns the page with every line outside `sh` blocks blanked, so that line numbers are
/// preserved.
pub fn commands(page: &str) -> String {
    blocks(page, "```sh")
}

fn blocks(page: &str, opening: &str) -> String {
    let mut inside = false;
    let lines = page.lines().map(|line| {
        let fence = line.starts_with("```");
        let command = inside && !fence;
        if fence {
            inside = line == opening;
        }
        if command { line } else { "" }
    });
    lines.collect::<Vec<_>>().join("\n") + "\n"
}

/// Creates a folder that looks like a checkout of the repository after `cargo build --release`.
fn checked_out(folder: &Path, binary: &str) -> anyhow::Result<PathBuf> {
    let root = folder.join("repository");
    let programs = root.join("target/release");
    std::fs::create_dir_all(&programs)?;
    symlink(binary, programs.join("bailiwick"))?;
    for shared in ["deploy", "config"] {
        symlink(repository().join(shared), root.join(shared))?;
    }
    Ok(root)
}

fn begin(
    folder: &Path,
    name: &str,
    binary: &str,
    variables: &[(&str, String)],
) -> anyhow::Result<Group> {
    let root = checked_out(folder, binary)?;
    let script = folder.join("page.sh");
    let text = page(name)?;
    let text = if name.ends_with(".md") {
        commands(&text)
    } else {
        text
    };
    std::fs::write(&script, text)?;

    let programs = std::env::join_paths(std::iter::once(root.join("target/release")).chain(
        std::env::split_paths(&std::env::var_os("PATH").unwrap_or_default()),
    ))?;

    // On failure, print the command and its line in the page.
    let strict = format!(
        "set -Eeuo pipefail; trap 'echo \"{name} line $LINENO: $BASH_COMMAND\" >&2' ERR; source '{}'",
        script.display()
    );

    let mut shell = ending("bash");
    shell
        .args(["-c", &strict])
        .current_dir(&root)
        .env("PATH", programs)
        .env("TMPDIR", folder)
        .env("PORT", free_ports()?.to_string())
        .env_remove("BAILIWICK_PROFILE")
        .envs(variables.iter().map(|(name, value)| (*name, value)));

    Group::start(shell, &folder.join("output.txt"))
}

/// Runs a page's commands, or a script, in one shell with these variables set. `binary` is the test
/// package's own program (`env!("CARGO_BIN_EXE_bailiwick-process")`).
///
/// # Errors
/// Fails if a command fails. The error has the command's line and the end of the output.
pub fn run(name: &str, binary: &str, variables: &[(&str, String)]) -> anyhow::Result<()> {
    output_of(name, binary, variables).map(drop)
}

/// Works like [`run`], and also compares the output with the page's `text` blocks.
///
/// # Errors
/// Also fails if the output lacks something that the page shows.
pub fn run_as_shown(name: &str, binary: &str, variables: &[(&str, String)]) -> anyhow::Result<()> {
    let output = output_of(name, binary, variables)?;
    let page = page(name)?;

    // What precedes the first command, or follows the section with the last one, is not output.
    let first = page.find("```sh\n").context("commands")?;
    let last = page.rfind("```sh\n").context("commands")?;
    let end = page[last..]
        .find("\n## ")
        .map_or(page.len(), |at| last + at);
    check_shown(&blocks(&page[first..end], "```text"), &output).context(name.to_owned())
}

/// Replaces the ids and times in a text, which differ in each run, and evens out its spaces.
fn without_ids_and_times(text: &str) -> String {
    let is_in_word = |c: char| c.is_ascii_alphanumeric() || "+-:.".contains(c);
    let is_id =
        |word: &str| word.len() >= 8 && word.chars().all(|c| c.is_ascii_hexdigit() || c == '-');
    let is_time = |word: &str| Timestamp::parse_rfc3339(word).is_ok();

    let mut result = String::new();
    for piece in text.split_inclusive(|c| !is_in_word(c)) {
        let word = piece.trim_end_matches(|c| !is_in_word(c));
        let is_changing = is_id(word) || is_time(word);
        result.push_str(if is_changing { "?" } else { word });
        result.push_str(&piece[word.len()..]);
    }

    Vec::from_iter(result.split_whitespace()).join(" ")
}

/// Checks that the output has the shown lines in order, in which `...` stands for any text.
fn check_shown(shown: &str, output: &str) -> anyhow::Result<()> {
    ensure!(!shown.trim().is_empty(), "no output is shown");
    let comparable = without_ids_and_times(output);
    let mut rest = comparable.as_str();
    for piece in shown.lines().flat_map(|line| line.split("...")) {
        let found = rest.split_once(&without_ids_and_times(piece));
        (_, rest) = found.with_context(|| format!("the output lacks {piece:?}:\n{output}"))?;
    }
    Ok(())
}

fn output_of(name: &str, binary: &str, variables: &[(&str, String)]) -> anyhow::Result<String> {
    let folder = tempfile::tempdir()?;
    let mut group = begin(folder.path(), name, binary, variables)?;
    let ended = group.wait()?;
    let told = std::fs::read_to_string(folder.path().join("output.txt"))?;
    let from = told.lines().count().saturating_sub(FAILURE_LINES);
    let last: Vec<_> = told.lines().skip(from).collect();
    ensure!(ended.success(), "{ended}:\n{}", last.join("\n"));
    Ok(told)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Only blocks marked `sh` are kept, and their line numbers do not change.
    #[test]
    fn blocks_of_other_kinds_are_not_run() {
        let page = "text\n```console\nreboot\n```\n```sh\ntrue\n```\nfalse\n";
        assert_eq!(commands(page), "\n\n\n\n\ntrue\n\n\n");
    }

    #[test]
    fn ids_and_times_may_differ_from_the_shown_ones_but_numbers_may_not() {
        let output = "request   0d92dc41 at 2027-01-04T10:00:00Z,+4915112345678";
        let shown = "request 7791f60c at 2026-12-26T09:43:34.5Z,+4915112345678";
        assert!(check_shown(shown, output).is_ok());
        assert!(check_shown(&shown.replace("678", "679"), output).is_err());
    }

    #[test]
    fn shown_output_must_appear_in_order() {
        let output = "stored: 1f in FR\nclosed\nopen\n";
        assert!(check_shown("stored: ... in FR\n...\nopen", output).is_ok());
        for wrong in ["open\nclosed", "stored: ... in DE", "\n"] {
            assert!(check_shown(wrong, output).is_err(), "{wrong}");
        }
    }
}

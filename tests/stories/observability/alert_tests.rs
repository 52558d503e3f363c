//! Runs the tests of the alert rules with `promtool`.
//!
//! `promtool` evaluates every rule in every minute of every case, which takes several minutes for
//! the whole file. Each case therefore runs with only the rules that it needs.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, ensure};

use super::project;

pub(super) const RULES: &str = "bailiwick.rules.yml";
/// How a case begins in the file of tests.
const CASE: &str = "\n  - name: ";

/// Finds `promtool`, either on the path or where `.ci/tools` unpacks it.
pub(super) fn find_promtool() -> anyhow::Result<PathBuf> {
    let unpacked = project().join("target/tools/prometheus/usr/bin/promtool");
    [PathBuf::from("promtool"), unpacked]
        .into_iter()
        .find(|place| {
            let tried = Command::new(place).arg("--version").output();
            tried.is_ok_and(|tried| tried.status.success())
        })
        .context(
            "promtool is missing: `bash .ci/tools` unpacks Debian's package prometheus into target/tools",
        )
}

pub(super) fn run_promtool(
    promtool: &Path,
    folder: &Path,
    arguments: &[&str],
) -> anyhow::Result<()> {
    let ran = Command::new(promtool)
        .args(arguments)
        .current_dir(folder)
        .output()?;
    let said = String::from_utf8_lossy(&[ran.stdout, ran.stderr].concat()).into_owned();
    ensure!(
        ran.status.success(),
        "promtool {}: {said}",
        arguments.join(" ")
    );
    Ok(())
}

/// Removes each rule that starts with `key` and whose name `users` does not contain.
fn keep_named_rules(rules: &str, key: &str, users: &str) -> String {
    let mut is_kept = true;
    rules
        .split_inclusive('\n')
        .filter(|line| {
            if !line.starts_with("        ") {
                is_kept = line
                    .trim()
                    .strip_prefix(key)
                    .is_none_or(|name| users.contains(name));
            }
            is_kept
        })
        .collect()
}

/// Returns the rules with only the alerts that `case` names, and the recorded series that they use.
fn rules_for_case(rules: &str, case: &str) -> String {
    let with_all_series = keep_named_rules(rules, "- alert: ", case);
    let without_series = keep_named_rules(&with_all_series, "- record: ", "");
    keep_named_rules(&with_all_series, "- record: ", &without_series)
}

#[test]
fn promtool_accepts_the_rules_and_their_tests_pass() -> anyhow::Result<()> {
    let promtool = find_promtool()?;
    let folder = project().join("deploy/prometheus");
    for arguments in [
        ["check", "rules", RULES],
        ["test", "rules", "leaders.test.yml"],
        ["check", "config", "prometheus.yml"],
    ] {
        run_promtool(&promtool, &folder, &arguments)?;
    }

    let rules = std::fs::read_to_string(folder.join(RULES))?;
    let tests = std::fs::read_to_string(folder.join("bailiwick.test.yml"))?;
    let (head, cases) = tests.split_once(CASE).context("no case was found")?;
    let scratch = tempfile::tempdir()?;

    let mut files = Vec::new();
    for (number, case) in cases.split(CASE).enumerate() {
        let own_rules = rules_for_case(&rules, case);
        ensure!(own_rules.contains("- alert: "), "no alert for {case}");
        let rules_file = format!("{number}.rules.yml");
        std::fs::write(scratch.path().join(&rules_file), own_rules)?;

        let file = format!("{number}.test.yml");
        let own_head = head.replace(RULES, &rules_file);
        std::fs::write(scratch.path().join(&file), [&own_head, CASE, case].concat())?;
        files.push(file);
    }

    let arguments: Vec<&str> = ["test", "rules"]
        .into_iter()
        .chain(files.iter().map(String::as_str))
        .collect();
    run_promtool(&promtool, scratch.path(), &arguments)
}

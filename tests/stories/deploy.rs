//! Checks the files in deploy/ with the tools that will read them: the units with
//! `systemd-analyze`, the script's certificates against the product, the rendered manifests against
//! the Kubernetes schemas, and the image's recipe and the compose file. A missing tool fails the
//! test, with the command that installs it.
//!
//! Nothing is run under a booted systemd or in a container engine. deploy/ says what is untested.

mod certificates;
mod container;
mod kubernetes;
pub(crate) mod systemd;

use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use anyhow::{Context, ensure};

/// Returns the path of a file or folder in deploy/.
fn shipped(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../deploy")
        .join(path)
}

/// The command that installs the tools that [`tool`] finds.
const TOOLS: &str = "bash .ci/tools";

/// Returns the path of a tool that `.ci/tools` has installed, or else its plain name for a `PATH`
/// lookup.
fn tool(name: &str) -> PathBuf {
    let tools = Path::new(env!("CARGO_MANIFEST_DIR")).join("../target/tools");
    ["python/bin", "checkers/bin"]
        .into_iter()
        .map(|folder| tools.join(folder).join(name))
        .find(|path| path.exists())
        .unwrap_or_else(|| name.into())
}

/// A Python script that reads YAML documents and prints them as one JSON array. It prefers the
/// parser that is written in C, which is much faster.
const AS_JSON: &str = "import sys, json, yaml\n\
    loader = getattr(yaml, 'CSafeLoader', yaml.SafeLoader)\n\
    print(json.dumps([d for d in yaml.load_all(open(sys.argv[1]), loader) if d]))";

/// Parses all documents of a YAML file.
fn yaml(file: &Path) -> anyhow::Result<Vec<serde_json::Value>> {
    let mut python = Command::new(tool("python"));
    let json = told(python.args(["-c", AS_JSON]).arg(file), TOOLS)?;
    Ok(serde_json::from_str(&json)?)
}

/// Runs a tool to completion. `install` is the command to suggest if the tool is missing.
fn run(command: &mut Command, install: &str) -> anyhow::Result<Output> {
    let program = command.get_program().to_string_lossy().into_owned();
    command
        .output()
        .with_context(|| format!("{program} does not run; install it: {install}"))
}

/// Runs a tool that must succeed, and returns its standard output.
fn told(command: &mut Command, install: &str) -> anyhow::Result<String> {
    let output = run(command, install)?;
    let errors = String::from_utf8_lossy(&output.stderr).into_owned();
    ensure!(
        output.status.success(),
        "{command:?} failed: {errors}its tools are installed by: {install}"
    );
    String::from_utf8(output.stdout).with_context(|| format!("the output of {command:?}"))
}

#[test]
fn the_inventories_for_four_of_six_differ_only_in_their_committees() -> anyhow::Result<()> {
    let read = |name: String| -> anyhow::Result<(String, usize, Vec<String>)> {
        let text = std::fs::read_to_string(shipped(&format!("ansible/inventories/{name}.yml")))?;
        let mut quorum = String::new();
        let mut approvers = 0;
        let mut rest = Vec::new();

        // The first line is a comment that names the size.
        for line in text.lines().skip(1) {
            if let Some(value) = line.trim().strip_prefix("bailiwick_quorum: ") {
                quorum = value.to_owned();
            } else if line.contains(": {bailiwick_invite: ") {
                approvers += 1;
            } else {
                rest.push(line.to_owned());
            }
        }

        Ok((quorum, approvers, rest))
    };

    for organisation in ["provider", "counsel"] {
        let (quorum, approvers, rest) = read(organisation.to_owned())?;
        assert_eq!((quorum.as_str(), approvers), ("2", 3));
        let larger = read(format!("{organisation}-4-of-6"))?;
        assert_eq!(larger, ("4".to_owned(), 6, rest));
    }
    Ok(())
}

#[test]
fn the_playbook_merges_the_inventorys_settings() -> anyhow::Result<()> {
    let script = shipped("../tests/stories/deploy/ansible_settings.py");
    told(Command::new("python3").arg(script), TOOLS).map(drop)
}

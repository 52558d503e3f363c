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
fn the_inventories_have_committees_of_four_of_six() -> anyhow::Result<()> {
    for organisation in ["provider", "counsel"] {
        let file = shipped(&format!("ansible/inventories/{organisation}.yml"));
        let inventory = yaml(&file)?.remove(0);
        let variables = &inventory["all"]["vars"];
        let approvers = inventory["approver"]["hosts"].as_object();
        assert_eq!(variables["bailiwick_quorum"], 4);
        assert_eq!(approvers.map(serde_json::Map::len), Some(6));
        assert!(variables["bailiwick_accept"].is_null());
    }
    Ok(())
}

#[test]
fn the_playbook_merges_the_inventorys_settings() -> anyhow::Result<()> {
    let script = shipped("../tests/stories/deploy/ansible_settings.py");
    told(Command::new("python3").arg(script), TOOLS).map(drop)
}

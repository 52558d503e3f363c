//! Rules for the workspace's manifests and sources. These tests only read files, and start no
//! cluster. Each module has one subject, and this file has the readers that they share.
#![allow(
    clippy::unwrap_used,
    reason = "a test that cannot read its own workspace must fail"
)]

mod builds;
mod crates;
mod documentation;
mod layers;
mod owners;
mod purity;
mod unrun;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::process::Command;

use bailiwick_testkit::workspace::source_folder;
use serde_json::Value;

/// For each node of a graph, the nodes that its arrows point to.
type Arrows = BTreeMap<String, BTreeSet<String>>;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap()
}

/// Returns the metadata of every package in the workspace.
fn packages() -> Vec<Value> {
    let output = Command::new(env!("CARGO"))
        .args([
            "metadata",
            "--format-version",
            "1",
            "--no-deps",
            "--offline",
        ])
        .current_dir(root())
        .output()
        .unwrap();
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );

    let metadata: Value = serde_json::from_slice(&output.stdout).unwrap();
    metadata["packages"].as_array().unwrap().clone()
}

/// Returns the normal (not dev) dependencies of each workspace crate, by short name. The test and
/// benchmark packages are left out.
fn dependencies() -> Arrows {
    packages()
        .iter()
        .filter(|package| {
            !["bailiwick-tests", "bailiwick-fuzz", "bailiwick-benches"]
                .iter()
                .any(|name| package["name"] == *name)
        })
        .map(|package| {
            let names = package["dependencies"]
                .as_array()
                .unwrap()
                .iter()
                .filter(|dependency| dependency["kind"].is_null())
                .map(|dependency| dependency["name"].as_str().unwrap().to_owned());

            (
                package["name"].as_str().unwrap().replace("bailiwick-", ""),
                names.collect(),
            )
        })
        .collect()
}

/// Returns the section on the crates from docs/internals/architecture.md.
fn section() -> String {
    let page = std::fs::read_to_string(root().join("docs/internals/architecture.md")).unwrap();
    page.split_once("\n## Crates\n").unwrap().1.to_owned()
}

/// Parses the drawing of the crates. A line is either `a & b --> c & d` or a single crate name.
fn drawing() -> Arrows {
    let section = section();
    let (_, chart) = section.split_once("flowchart TD\n").unwrap();
    let (chart, _) = chart.split_once("```").unwrap();
    let lines = chart
        .lines()
        .map(str::trim)
        .filter(|line| !line.starts_with("subgraph ") && *line != "end");

    let mut arrows = Arrows::new();
    for line in lines {
        let (users, used) = line.split_once(" --> ").unwrap_or((line, ""));
        let used: Vec<String> = used.split_terminator(" & ").map(str::to_owned).collect();
        for user in users.split(" & ") {
            arrows
                .entry(user.to_owned())
                .or_default()
                .extend(used.clone());
        }

        for name in used {
            arrows.entry(name).or_default();
        }
    }

    arrows
}

/// Returns the nodes that can be reached from `start` along one arrow or more.
fn reachable<'a>(arrows: &'a Arrows, start: &str) -> BTreeSet<&'a str> {
    let mut found = BTreeSet::new();
    let mut next: Vec<&String> = arrows[start].iter().collect();
    while let Some(name) = next.pop() {
        if found.insert(name.as_str()) {
            next.extend(&arrows[name]);
        }
    }
    found
}

/// Returns the code of each source file of a crate, without its tests and its spaces.
fn production_code(package: &str) -> BTreeMap<String, String> {
    let folder = source_folder(package);
    let mut files = BTreeMap::new();
    for file in sources(&folder) {
        let path = file.strip_prefix(&folder).unwrap().to_str().unwrap();
        let text = std::fs::read_to_string(&file).unwrap();
        let code = text.split("mod tests {").next().unwrap();
        if !path.contains("test") {
            files.insert(path.to_owned(), code.split_whitespace().collect());
        }
    }
    files
}

/// Returns the Rust files in a folder and in its subfolders.
fn sources(folder: &Path) -> Vec<std::path::PathBuf> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            found.extend(sources(&path));
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            found.push(path);
        }
    }
    found
}

//! Tests that the operators' guides are accurate. The `sh` blocks of the practice cluster are run
//! on the loopback interface, and the story `install` runs the other commands. Every log message
//! that they explain must exist in the code.

use std::path::Path;

use anyhow::ensure;
use bailiwick_tests::pages::{page, repository};

#[cfg(feature = "tools")]
#[test]
fn every_command_of_the_page_works() -> anyhow::Result<()> {
    use std::process::{Command, Stdio};

    use anyhow::Context;

    for tool in ["openssl", "curl"] {
        Command::new(tool)
            .arg("--help")
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .status()
            .with_context(|| format!("{tool} is not there: apt-get install {tool}"))?;
    }
    let page = "docs/start/practice-cluster.md";
    bailiwick_tests::pages::run(page, env!("CARGO_BIN_EXE_bailiwick-process"), &[])
}

/// Checks the first column of the table *Why a service stops*, which operators will search for in
/// their logs.
#[test]
fn every_log_line_that_is_explained_exists() -> anyhow::Result<()> {
    let page = page("docs/operators/service-stops.md")?;
    let phrases: Vec<_> = page
        .lines()
        .filter(|line| line.starts_with("| `"))
        .filter_map(|line| line.split('`').nth(1))
        .collect();
    ensure!(
        phrases.len() >= 5,
        "the table has {} phrases",
        phrases.len()
    );

    let mut sources = String::new();
    read_sources(&repository().join("crates"), &mut sources)?;
    for phrase in phrases {
        ensure!(sources.contains(phrase), "no code says {phrase:?}");
    }

    Ok(())
}

fn read_sources(folder: &Path, into: &mut String) -> anyhow::Result<()> {
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            read_sources(&path, into)?;
        } else if path.extension().is_some_and(|end| end == "rs") {
            into.push_str(&std::fs::read_to_string(&path)?);
        }
    }
    Ok(())
}

//! Cargo's features and profiles: each library is built once, with the right settings.

use std::collections::BTreeSet;
use std::process::Command;

use super::{dependencies, root, sources};

/// If a library were missing, `cargo test -p NAME` would build it again with other features.
#[test]
fn the_features_crate_names_every_library() {
    let dependencies = dependencies();
    // `texts` runs only in build scripts, for which Cargo chooses the features separately.
    for (name, libraries) in dependencies.iter().filter(|(name, _)| *name != "texts") {
        let missing: Vec<&String> = libraries
            .difference(&dependencies["features"])
            .filter(|library| !library.starts_with("bailiwick-"))
            .collect();
        assert!(
            missing.is_empty(),
            "{name} uses {missing:?}: add that to crates/support/features/Cargo.toml"
        );
    }
}

/// Returns each library that a test build of the selected packages compiles, with its features.
fn libraries_with_features(selection: &str) -> BTreeSet<String> {
    let output = Command::new(env!("CARGO"))
        .args(["tree", "--offline", "--locked", "--prefix=none"])
        .args(["--format={p} [{f}]", selection])
        .current_dir(root())
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8_lossy(&output.stdout)
        .lines()
        .map(|line| line.trim_end_matches(" (*)").to_owned())
        .collect()
}

/// One differing feature makes Cargo build most of the workspace a second time, which takes
/// minutes.
#[test]
fn one_package_is_built_with_the_features_of_the_workspace() {
    let workspace = libraries_with_features("--workspace");
    for selection in [
        "--package=bailiwick-types",
        "--package=bailiwick-keyholder",
        "--package=bailiwick-tests",
    ] {
        let alone = libraries_with_features(selection);
        let differing: Vec<&String> = alone.difference(&workspace).collect();
        assert!(
            differing.is_empty(),
            "{selection} builds {differing:?}: add the missing features to crates/support/features/Cargo.toml"
        );
    }
}

#[test]
fn debug_assertions_are_on_in_the_crates_that_have_them() {
    let manifest = std::fs::read_to_string(root().join("Cargo.toml")).unwrap();
    let manifest: toml::Table = manifest.parse().unwrap();
    let crates = root().join("crates");
    for file in sources(&crates) {
        let code = std::fs::read_to_string(&file).unwrap();
        if code.contains("debug_assert!") || code.contains("debug_assert_") {
            let folder = file.strip_prefix(&crates).unwrap().iter().nth(1).unwrap();
            let package = format!("bailiwick-{}", folder.display());
            let setting = manifest["profile"]["dev"]["package"]
                .get(&package)
                .and_then(|profile| profile.get("debug-assertions")?.as_bool());
            assert_eq!(setting, Some(true), "debug-assertions of {package}");
        }
    }
}

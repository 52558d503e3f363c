//! The manual and the opening comments agree with the routes, crates and tests that exist.

use std::collections::BTreeSet;

use super::{drawing, root, sources};

/// A router that is built by hand could bypass the gates, so the manual must list its paths.
#[test]
fn every_route_outside_the_gates_is_in_the_manual() {
    // The first two are behind a gate, and have their own tests. The third is for development only.
    let exempt = ["service/src/access/", "console/src/", "devcluster/src/"];
    let page = std::fs::read_to_string(root().join("docs/reference/access.md")).unwrap();
    let mut found = 0;
    for file in sources(&root().join("crates")) {
        let name = file.to_str().unwrap();
        if name.ends_with("tests.rs") || exempt.iter().any(|part| name.contains(part)) {
            continue;
        }

        let text = std::fs::read_to_string(&file).unwrap();
        let code = text.split("#[cfg(test)]").next().unwrap();
        if !code.contains("axum") {
            continue;
        }

        for route in code.split(".route(").skip(1) {
            let Some(literal) = route.trim_start().strip_prefix('"') else {
                assert!(name.ends_with("service/src/http/route.rs"), "{name}");
                continue;
            };

            let path = literal.split('"').next().unwrap();
            let is_listed = ["`", " "]
                .iter()
                .any(|before| page.contains(&format!("{before}{path}`")));
            assert!(is_listed, "docs/reference/access.md lacks {path} of {name}");
            found += 1;
        }
    }

    assert!(found > 10, "the routes were read: {found}");
}

#[test]
fn the_map_names_every_crate() {
    let map = std::fs::read_to_string(root().join("crates/README.md")).unwrap();
    let named: BTreeSet<&str> = map
        .lines()
        .filter_map(|line| line.strip_prefix("| ")?.split_once('|'))
        .flat_map(|(_, names)| names.split('`').skip(1).step_by(2))
        .collect();
    assert_eq!(named, drawing().keys().map(String::as_str).collect());
}

#[test]
fn every_file_has_an_opening_comment() {
    for file in sources(&root().join("crates"))
        .into_iter()
        .chain(sources(&root().join("tests")))
    {
        // Compile-fail samples are only input for the test harness, and need no opening comment.
        if file.components().any(|part| part.as_os_str() == "ui") {
            continue;
        }
        let text = std::fs::read_to_string(&file).unwrap();
        assert!(
            text.starts_with("//!"),
            "{} does not open with //!",
            file.display()
        );
    }
}

/// Returns the names of all test functions in the workspace.
fn test_names() -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for file in sources(&root().join("crates"))
        .into_iter()
        .chain(sources(&root().join("tests")))
    {
        let code = std::fs::read_to_string(file).unwrap();
        names.extend(
            code.replace("#[tokio::test", "#[test")
                .split("#[test")
                .skip(1)
                .filter_map(|rest| rest.split_once("fn ")?.1.split_once('('))
                .map(|(name, _)| name.to_owned()),
        );
    }
    names
}

#[test]
fn the_tests_that_the_lessons_name_exist() {
    let page = std::fs::read_to_string(root().join("docs/internals/lessons.md")).unwrap();
    let tests = test_names();
    let rows = page
        .lines()
        .filter(|line| line.starts_with("| ") && line.contains('`'));
    let mut named = 0;
    for row in rows {
        let test = row.rsplit('`').nth(1).unwrap();
        assert!(
            tests.contains(test),
            "docs/internals/lessons.md names {test}"
        );
        named += 1;
    }
    assert!(named > 10, "the table was read: {named} rows");
}

#[test]
fn every_row_of_the_threat_model_names_tests_that_exist() {
    let page = std::fs::read_to_string(root().join("docs/explanation/threat-model.md")).unwrap();
    let tests = test_names();
    let rows: Vec<&str> = page
        .lines()
        .filter(|line| line.starts_with("| ") && !line.ends_with("| Tests |"))
        .collect();
    assert!(rows.len() > 40, "the tables were read: {} rows", rows.len());

    for row in rows {
        let last_cell = row.rsplit('|').nth(1).unwrap();
        for name in last_cell
            .split(',')
            .map(|name| name.trim_matches([' ', '`']))
        {
            assert!(
                tests.contains(name),
                "the last cell of this row must list tests, but `{name}` is not a test: {row}"
            );
        }
    }
}

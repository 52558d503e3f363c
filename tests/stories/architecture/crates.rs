//! Which crate may use which: the drawing in docs/internals/architecture.md, checked against
//! `cargo metadata`.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_testkit::workspace::crate_folders;

use super::{dependencies, drawing, reachable};

/// Each folder of `crates`, and the other folders and single crates that its crates may use.
const FOLDERS: [(&str, &[&str]); 7] = [
    ("core", &[]),
    ("net", &["core"]),
    ("records", &["core", "net"]),
    ("keys", &["core", "net"]),
    ("orders", &["core", "net", "keys", "import"]),
    ("program", &["core", "net", "records", "keys", "orders"]),
    ("support", &["core"]),
];

#[test]
fn each_folder_uses_only_the_folders_that_it_may_use() {
    let paths = crate_folders();
    let folder_of = |name: &str| {
        let path = paths.iter().find(|path| path.ends_with(name)).unwrap();
        path.iter().nth_back(1).unwrap().to_str().unwrap()
    };

    let allowed = BTreeMap::from(FOLDERS);
    for (name, libraries) in dependencies() {
        let folder = folder_of(&name);
        let ours = libraries
            .iter()
            .filter_map(|library| library.strip_prefix("bailiwick-"));
        for used in ours.filter(|used| folder_of(used) != folder) {
            assert!(
                allowed[folder].contains(&folder_of(used)) || allowed[folder].contains(&used),
                "{folder}/{name} must not use {}/{used}",
                folder_of(used)
            );
        }
    }
}

#[test]
fn the_crates_use_each_other_as_drawn() {
    let drawing = drawing();
    let dependencies = dependencies();
    assert_eq!(
        Vec::from_iter(drawing.keys()),
        Vec::from_iter(dependencies.keys()),
        "the drawing has every crate, and no other"
    );

    for (name, libraries) in &dependencies {
        let ours: BTreeSet<&str> = libraries
            .iter()
            .filter_map(|library| library.strip_prefix("bailiwick-"))
            .collect();

        let allowed = reachable(&drawing, name);
        for used in &ours {
            assert!(allowed.contains(used), "{name} must not use {used}");
        }

        for drawn in &drawing[name] {
            assert!(ours.contains(drawn.as_str()), "{name} does not use {drawn}");
        }
    }
}

#[test]
fn few_crates_use_the_vault_and_none_uses_a_test_crate() {
    let drawing = drawing();
    let users = |used: &str| -> Vec<&str> {
        drawing
            .keys()
            .map(String::as_str)
            .filter(|name| reachable(&drawing, name).contains(used))
            .collect()
    };
    assert_eq!(users("vault"), ["cli"]);
    assert_eq!(users("shard"), ["cli", "consensus", "vault"]);
    for name in ["features", "testkit"] {
        assert!(users(name).is_empty(), "{name} is only for tests");
    }
}

/// The edge sees plaintext, so a flaw in a parser of documents must not be able to affect it.
#[test]
fn the_edge_cannot_reach_the_parsers_of_orders() {
    let drawing = drawing();
    let used = reachable(&drawing, "edge");
    for name in ["casework", "order-files", "signature", "answer"] {
        assert!(drawing.contains_key(name), "there is no crate {name}");
        assert!(!used.contains(name), "the edge must not depend on {name}");
    }
}

#[test]
fn openraft_stays_in_one_crate() {
    for (name, uses) in dependencies() {
        assert!(
            ["consensus", "features"].contains(&name.as_str()) || !uses.contains("openraft"),
            "{name} must not use openraft"
        );
    }
}

//! The imports between the modules of one crate: they form no cycle, and keep to their layers.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::{Arrows, reachable, source_folder, sources};

#[test]
fn commands_do_not_import_each_other_in_a_cycle() {
    assert_no_import_cycle("commands", ["request", "caller"]);
}

#[test]
fn the_modules_of_the_ceremony_do_not_import_each_other_in_a_cycle() {
    assert_no_import_cycle("ceremony", ["bundle", "roster"]);
}

#[test]
fn the_modules_of_a_case_do_not_import_each_other_in_a_cycle() {
    assert_no_import_cycle("casework", ["search", "entry"]);
    assert_no_import_cycle("answer", ["package", "order"]);
}

#[test]
fn the_modules_of_the_desk_keep_their_layers() {
    assert_no_import_cycle("desk", ["arrivals", "inbox"]);
    assert_layers("desk");
}

#[test]
fn the_modules_of_the_shard_keep_their_layers() {
    assert_no_import_cycle("shard", ["requests", "records"]);
    assert_layers("shard");
}

/// A group's cosigners depend on its seats and on its leader, and both of those ask who the
/// cosigners are.
#[test]
fn only_a_vaults_cosigning_is_part_of_an_import_cycle() {
    let arrows = module_imports("vault");
    assert!(
        arrows["archive"].contains("snapshots"),
        "the imports were read"
    );
    for module in arrows.keys().map(String::as_str) {
        let is_in_cycle = reachable(&arrows, module).contains(module);
        let is_known = ["access", "cosigning", "placement"].contains(&module);
        assert!(
            is_known || !is_in_cycle,
            "{module} is part of a cycle: {arrows:#?}"
        );
    }
}

/// Checks the top-level modules of a crate. The first of `known` must import the second.
fn assert_no_import_cycle(package: &str, known: [&str; 2]) {
    let arrows = module_imports(package);
    assert!(arrows[known[0]].contains(known[1]), "the imports were read");
    for module in arrows.keys() {
        let is_in_cycle = reachable(&arrows, module).contains(module.as_str());
        assert!(!is_in_cycle, "{module} is part of a cycle: {arrows:#?}");
    }
}

/// Reads the table of layers in a crate's `lib.rs`, and returns each module's depth below the top.
/// A line starts with the name of a layer, or is indented to continue one.
fn layers(package: &str) -> BTreeMap<String, usize> {
    let path = source_folder(package).join("lib.rs");
    let text = std::fs::read_to_string(path).unwrap();
    let (_, section) = text.split_once("//! # Layers\n").unwrap();
    let table = section.split("//! ```").nth(1).unwrap();
    let mut depths = BTreeMap::new();
    let mut depth = 0;
    for line in table.lines().filter_map(|line| line.strip_prefix("//! ")) {
        let (layer, modules) = line.split_once(' ').unwrap();
        depth += usize::from(!layer.is_empty());
        for module in modules.split_whitespace() {
            let earlier = depths.insert(module.to_owned(), depth);
            assert_eq!(earlier, None, "{module} is listed twice");
        }
    }
    depths
}

/// Checks that every top-level module of a crate has a layer, and imports from no higher one.
fn assert_layers(package: &str) {
    let depths = layers(package);
    let mut arrows = module_imports(package);
    arrows.retain(|module, _| module != "lib" && !module.ends_with("_tests"));
    assert_eq!(
        Vec::from_iter(depths.keys()),
        Vec::from_iter(arrows.keys()),
        "the layers in the lib.rs of {package} have every module, and no other"
    );

    for (module, imports) in &arrows {
        for used in imports {
            assert!(
                depths[used] >= depths[module],
                "{module} must not import {used}, which is in a higher layer"
            );
        }
    }
}

/// Returns the top-level modules that each top-level module of a crate imports. Files of tests
/// and the fixtures that tests share do not count.
fn module_imports(package: &str) -> Arrows {
    let folder = source_folder(package);
    let mut code: BTreeMap<String, String> = BTreeMap::new();
    for file in sources(&folder) {
        let path = file.strip_prefix(&folder).unwrap().with_extension("");
        let module = path.iter().next().unwrap().to_str().unwrap();
        if path.iter().any(|part| part == "tests") {
            continue;
        }

        // A link in a comment is not an import.
        let mut text: String = std::fs::read_to_string(&file)
            .unwrap()
            .split_inclusive('\n')
            .filter(|line| !line.trim_start().starts_with("//") && !line.contains("::tests::"))
            .collect();
        if path == Path::new(module) || path == Path::new(module).join("mod") {
            text = text.replace("super::", "crate::");
        }

        code.entry(module.to_owned()).or_default().push_str(&text);
    }

    let imports = |text: &str| -> BTreeSet<String> {
        text.split("crate::")
            .skip(1)
            .flat_map(|path| match path.strip_prefix('{') {
                Some(list) => list.split(';').next().unwrap().split(',').collect(),
                None => vec![path],
            })
            .filter_map(|path| {
                path.trim_start()
                    .split(|c: char| !c.is_alphanumeric() && c != '_')
                    .next()
            })
            .filter(|module| code.contains_key(*module))
            .map(str::to_owned)
            .collect()
    };

    let mut arrows = Arrows::new();
    for (module, text) in &code {
        let mut used = imports(text);
        used.remove(module);
        arrows.insert(module.clone(), used);
    }

    arrows
}

//! Checks the drawing of the crates in docs/internals/architecture.md against `cargo metadata`, and
//! other rules for the sources: pure crates use no clock, socket or file, and openraft stays in one
//! crate.
#![allow(
    clippy::unwrap_used,
    reason = "a test that cannot read its own workspace must fail"
)]

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::process::Command;

use serde_json::Value;

/// For each node of a graph, the nodes that its arrows point to.
type Arrows = BTreeMap<String, BTreeSet<String>>;

/// Crates without tokio, sockets, files, clocks or OS randomness.
const PURE: &[&str] = &[
    "types",
    "envelope",
    "tlog",
    "hashing",
    "threshold",
    "policy",
    "intake",
    "report",
    "answer",
    "signature",
    "topology",
    "health",
    "shard",
    "disclosure",
    "case",
];

/// The libraries that a pure crate must not depend on directly.
const IMPURE: &[&str] = &[
    "tokio",
    "hyper",
    "axum",
    "rustls",
    "redb",
    "rand",
    "bailiwick-random",
    "libc",
    "openraft",
];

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
    assert_eq!(users("vault"), ["cli", "node"]);
    assert_eq!(users("shard"), ["cli", "consensus", "node", "vault"]);
    for name in ["features", "testkit"] {
        assert!(users(name).is_empty(), "{name} is only for tests");
    }
}

/// The edge sees plaintext, so a flaw in a parser of documents must not be able to affect it.
#[test]
fn the_edge_cannot_reach_the_parsers_of_orders() {
    let drawing = drawing();
    let used = reachable(&drawing, "edge");
    for name in ["casework", "intake", "signature", "answer"] {
        assert!(drawing.contains_key(name), "there is no crate {name}");
        assert!(!used.contains(name), "the edge must not depend on {name}");
    }
}

/// This rule also covers tests and benchmarks, which the drawing leaves out.
#[test]
fn nothing_uses_the_crates_for_earlier_releases() {
    let packages = packages();
    let (compat, others): (Vec<&Value>, Vec<&Value>) = packages.iter().partition(|package| {
        Path::new(package["manifest_path"].as_str().unwrap())
            .starts_with(root().join("crates/compat"))
    });
    assert!(!compat.is_empty(), "crates/compat was read");
    for package in others {
        for dependency in package["dependencies"].as_array().unwrap() {
            let used = &dependency["name"];
            let is_compat = compat.iter().any(|old| old["name"] == *used);
            assert!(!is_compat, "{} must not use {used}", package["name"]);
        }
    }
}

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
            "{name} uses {missing:?}: add that to crates/features/Cargo.toml"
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
            "{selection} builds {differing:?}: add the missing features to crates/features/Cargo.toml"
        );
    }
}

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
    let path = root().join("crates").join(package).join("src/lib.rs");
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
    let folder = root().join("crates").join(package).join("src");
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

/// Returns each path in the code that begins with one of our crates. It expands lists such as
/// `a::{b, c}`.
fn crate_paths(code: &str) -> Vec<String> {
    let mut paths = Vec::new();
    for (start, _) in code.match_indices("bailiwick_") {
        // A string names the target of a log, which keeps its released name.
        if code[..start].ends_with('"') {
            continue;
        }

        let mut prefixes = Vec::new();
        let mut path = String::new();
        for character in code[start..].chars() {
            match character {
                '{' if path.ends_with("::") => prefixes.push(path.clone()),
                _ if character.is_alphanumeric() || "_:*".contains(character) => {
                    path.push(character)
                }
                ' ' | '\n' if path.ends_with("::") => {}
                ' ' if !prefixes.is_empty() => path.push(character),
                _ => {
                    paths.push(path);
                    if character == '}' {
                        prefixes.pop();
                    }
                    let Some(prefix) = prefixes.last() else { break };
                    path = prefix.clone();
                }
            }
        }
    }

    paths.retain(|path| !path.ends_with("::"));
    paths
}

/// Returns the code of a module such as `bailiwick_service::config`, unless it is reached through a
/// re-export.
fn module_code(path: &[&str]) -> Option<String> {
    let name = path[0].strip_prefix("bailiwick_")?.replace('_', "-");
    let module = [&["crates", &name, "src"], &path[1..]].concat().join("/");
    [".rs", "/mod.rs", "/lib.rs"]
        .iter()
        .find_map(|end| std::fs::read_to_string(root().join(format!("{module}{end}"))).ok())
}

/// Returns the path in another crate that a module re-exports as `name`.
fn reexported(code: &str, name: &str) -> Option<String> {
    let is_own = code.split("\npub ").skip(1).any(|item| {
        let head = match item.strip_prefix("use ") {
            Some(list) => list.split(';').next(),
            None => item.split(['(', '<', ':', ';', '\n']).next(),
        };
        head.unwrap()
            .split([' ', ',', ':', '{', '}'])
            .any(|word| word == name)
    });

    code.split("\npub use ")
        .skip(1)
        .flat_map(|rest| crate_paths(rest.split_inclusive(';').next().unwrap()))
        .map(|path| {
            if is_own {
                path
            } else {
                path.replace('*', name)
            }
        })
        .find(|path| path.rsplit([':', ' ']).next() == Some(name))
}

/// Re-exports of another crate's items are for other programs. The exception is `client`, through
/// which the crates above it use `calls`.
#[test]
fn items_are_imported_from_the_crate_that_defines_them() {
    let service = module_code(&["bailiwick_service"]).unwrap();
    assert_eq!(
        reexported(&service, "clock").unwrap(),
        "bailiwick_daemon::clock"
    );

    let mut users = BTreeMap::new();
    for file in ["crates", "tests", "benches"]
        .iter()
        .flat_map(|folder| sources(&root().join(folder)))
    {
        if file.starts_with(root().join("crates/compat")) || file.ends_with(file!()) {
            continue;
        }

        let code: String = std::fs::read_to_string(&file)
            .unwrap()
            .split_inclusive('\n')
            .filter(|line| {
                !["//", "pub use "]
                    .iter()
                    .any(|start| line.trim_start().starts_with(start))
            })
            .collect();
        users.extend(
            crate_paths(&code)
                .into_iter()
                .map(|path| (path, file.clone())),
        );
    }

    assert!(users.len() > 1000, "the imports were read");

    let mut detours = Vec::new();
    for (path, file) in &users {
        let parts: Vec<&str> = path
            .split(' ')
            .next()
            .unwrap()
            .trim_end_matches("::self")
            .split("::")
            .collect();
        detours.extend(
            (1..parts.len())
                .find_map(|end| reexported(&module_code(&parts[..end])?, parts[end]))
                .filter(|source| !source.starts_with("bailiwick_calls::"))
                .map(|source| format!("{}: {path} comes from {source}", file.display())),
        );
    }

    assert!(detours.is_empty(), "{detours:#?}");
}

#[test]
fn pure_crates_are_pure() {
    let dependencies = dependencies();
    for name in PURE {
        for impure in IMPURE {
            assert!(
                !dependencies[*name].contains(*impure),
                "{name} must not use {impure}"
            );
        }
    }

    for name in PURE {
        for file in sources(&root().join("crates").join(name).join("src")) {
            // Test modules may read a clock to time what they test.
            let is_test = file.ends_with("tests.rs")
                || file.components().any(|part| part.as_os_str() == "tests");
            if is_test {
                continue;
            }

            let text = std::fs::read_to_string(&file).unwrap();
            let code = text.split("#[cfg(test)]").next().unwrap();
            for word in [
                "SystemTime",
                "Instant::now",
                "HashMap",
                "HashSet",
                "std::fs",
                "std::net::Tcp",
            ] {
                assert!(!code.contains(word), "{} uses {word}", file.display());
            }
        }
    }
}

/// A generator inside the process would keep the state from which erased keys can be recomputed.
#[test]
fn randomness_comes_only_from_the_operating_system() {
    for (name, uses) in dependencies() {
        let generators = ["rand", "rand_chacha", "chacha20", "fastrand", "getrandom"];
        assert!(
            ["random", "features"].contains(&name.as_str())
                || !generators.iter().any(|library| uses.contains(*library)),
            "{name} must draw from the crate `random`"
        );
    }

    // AWS-LC makes these two elliptic curve keys itself, as it does those of TLS.
    // It also draws the nonces of the signatures on answers, whose key is never erased.
    let own_generator = [
        "disclose/encryption.rs",
        "devcluster/src/passkeys.rs",
        "disclose/signer.rs",
    ];

    for file in sources(&root().join("crates")) {
        let name = file.strip_prefix(root()).unwrap().to_str().unwrap();
        if !name.contains("/src/") || name.contains("test") || name.contains("simulation") {
            continue;
        }

        let text = std::fs::read_to_string(&file).unwrap();
        let code = text.split("#[cfg(test)]").next().unwrap();
        for word in ["rand::rng(", "rand::random", "ThreadRng", "SeedableRng"] {
            assert!(!code.contains(word), "{name} uses {word}");
        }

        assert!(
            !code.contains("aws_lc_rs::rand")
                || own_generator.iter().any(|end| name.ends_with(end)),
            "{name} uses AWS-LC's generator"
        );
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

#[test]
fn debug_assertions_are_on_in_the_crates_that_have_them() {
    let manifest = std::fs::read_to_string(root().join("Cargo.toml")).unwrap();
    let manifest: toml::Table = manifest.parse().unwrap();
    let crates = root().join("crates");
    for file in sources(&crates) {
        let code = std::fs::read_to_string(&file).unwrap();
        if code.contains("debug_assert!") || code.contains("debug_assert_") {
            let folder = file.strip_prefix(&crates).unwrap().iter().next().unwrap();
            let package = format!("bailiwick-{}", folder.display());
            let setting = manifest["profile"]["dev"]["package"]
                .get(&package)
                .and_then(|profile| profile.get("debug-assertions")?.as_bool());
            assert_eq!(setting, Some(true), "debug-assertions of {package}");
        }
    }
}

/// A vault must have only one path into a Raft log, so that every proposed command passes the
/// version check.
#[test]
fn a_vault_proposes_in_one_place() {
    let mut places = Vec::new();
    for file in sources(&root().join("crates/vault/src")) {
        let code: String = std::fs::read_to_string(&file)
            .unwrap()
            .split_whitespace()
            .collect();
        if code.contains("host.propose(") {
            places.push(file.file_name().unwrap().to_owned());
        }
    }
    assert_eq!(places, ["versions.rs"]);
}

/// Returns the code of each source file of a crate, without its tests and its spaces.
fn production_code(package: &str) -> BTreeMap<String, String> {
    let folder = root().join("crates").join(package).join("src");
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

/// The desk's cases are behind a private lock, and their files have one writer. That writer stores
/// only what `apply` returns, and the crate `case` offers no other way to change a case.
#[test]
fn only_apply_changes_a_case() {
    let desk = production_code("desk");
    for (word, allowed) in [
        ("bailiwick_case::apply(", &["inbox/effects.rs"][..]),
        ("Effect::Save", &["inbox/effects.rs"]),
        ("&mutCase", &["inbox/effects.rs"]),
        (".store(&mut", &["inbox/effects.rs"]),
        (",CASE,", &["inbox/effects.rs"]),
        ("Mutex<Cases>", &["inbox/mod.rs"]),
        ("MutexGuard<'_,Cases>", &["inbox/mod.rs"]),
        (".set_lone(", &["inbox/effects.rs", "inbox/load.rs"]),
    ] {
        let mut users = Vec::from_iter(desk.keys().map(String::as_str));
        users.retain(|path| {
            let code = desk[*path]
                .replace("::{CASE,", "")
                .replace("&mutCaseTasks", "");
            code.contains(word)
        });
        assert_eq!(users, allowed, "the users of {word}");
    }

    assert!(
        desk["inbox/mod.rs"].contains("}fnlock(&self)"),
        "the lock is private"
    );

    let store = &desk["inbox/effects.rs"];
    assert!(store.contains("#[cfg(test)]pub(crate)fnupdate("));
    assert_eq!(
        store.matches("self.store(").count(),
        2,
        "`apply`, and the tests' `update`"
    );

    for (path, code) in production_code("case") {
        let mut heads = code
            .split("pubfn")
            .skip(1)
            .map(|rest| rest.split('{').next().unwrap());
        let can_change = heads.any(|head| head.contains("&mutself") || head.contains("&mutCase"));

        // These change the index, a list of users and a part that is being read from an old list.
        let is_known = ["cases.rs", "findings.rs", "part.rs"].contains(&path.as_str());
        assert_eq!(can_change, is_known, "public functions in {path}");
    }
}

/// `casework` also has code that calls the vaults, so the pure crate `case` may use only these of
/// its modules.
#[test]
fn the_state_machine_uses_only_pure_parts_of_casework() {
    let pure = [
        "entry",
        "entry_plan",
        "form_times",
        "mail",
        "search",
        "standing",
        "tasks",
        "whole_order",
    ];

    let mut used = BTreeSet::new();
    for (path, code) in production_code("case") {
        assert!(!code.contains("asyncfn"), "{path} waits");
        let paths = code.split("bailiwick_casework::").skip(1);
        used.extend(paths.map(|rest| rest.split(':').next().unwrap().to_owned()));
    }

    assert_eq!(Vec::from_iter(used), pure);
}

/// The writers of letters are deprecated, so that only the gate compiles with them. This lists who
/// may silence that warning, and who may use the doors that trust their input.
#[test]
fn only_the_gate_writes_to_an_authority() {
    let allowed: [(&str, &[&str]); 5] = [
        (
            "(deprecated,",
            &[
                "answer/src/letter.rs",
                "answer/src/order/mod.rs",
                "casework/src/gate/mod.rs",
                "casework/src/letter/writer.rs",
                "casework/src/whole_order/mod.rs",
                "console/src/pages/desk/office/erasure.rs",
            ],
        ),
        (
            "Statement::from_outline(",
            &[
                "casework/src/gate/mod.rs",
                "casework/src/whole_order/enclosures.rs",
                "console/src/pages/desk/office/case_mail.rs",
                "console/src/pages/desk/office/order_case.rs",
            ],
        ),
        (
            "gate::package(",
            &[
                "casework/src/disclose/answer.rs",
                "casework/src/disclose/answer/revised.rs",
            ],
        ),
        (
            "Parcel::seal(",
            &["console/src/pages/desk/office/case_mail.rs"],
        ),
        (
            "Dispatch{mail:",
            &[
                "desk/src/mail/clerks.rs",
                "desk/src/mail/incoming.rs",
                "desk/src/mail/interim.rs",
            ],
        ),
    ];

    let crates = root().join("crates");
    let mut users: BTreeMap<&str, BTreeSet<String>> = BTreeMap::new();
    for name in [
        "answer",
        "casework",
        "cli",
        "commands",
        "console",
        "desk",
        "devcluster",
        "mail",
    ] {
        for file in sources(&crates.join(name).join("src")) {
            let path = file.strip_prefix(&crates).unwrap().to_str().unwrap();
            let text = std::fs::read_to_string(&file).unwrap();
            let code = text.split("mod tests {").next().unwrap();
            let code: String = code.split_whitespace().collect();
            let code = code.replace("(deprecated)", "(deprecated,");
            for (word, _) in allowed.iter().filter(|(word, _)| code.contains(word)) {
                if !path.contains("test") {
                    users.entry(*word).or_default().insert(path.to_owned());
                }
            }
        }
    }

    for (word, files) in allowed {
        let files: BTreeSet<String> = files.iter().map(|path| (*path).to_owned()).collect();
        assert_eq!(users[word], files, "the users of {word}");
    }
}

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
fn each_crate_says_whether_it_is_offered_as_the_map_does() {
    let map = std::fs::read_to_string(root().join("crates/README.md")).unwrap();
    for name in drawing().keys() {
        let folder = match name.as_str() {
            "node" | "gateway" => "crates/compat",
            _ => "crates",
        };
        let file = root().join(folder).join(name).join("src/lib.rs");
        let claim = if map.contains(&format!("**`{name}`**")) {
            "//! This crate is part of the offered library"
        } else {
            "//! This crate is internal"
        };
        let code = std::fs::read_to_string(file).unwrap();
        assert!(code.contains(claim), "{name} must say: {claim}");
    }
}

#[test]
fn the_offered_library_has_its_items_with_any_features() {
    let harmless = ["not(keyholder_build)", "\"needs-linux\""];
    for name in ["api", "client", "envelope", "report", "tlog", "types"] {
        for file in sources(&root().join("crates").join(name).join("src")) {
            let code = std::fs::read_to_string(&file).unwrap();
            for line in code.lines().filter(|line| line.contains("feature = \"")) {
                assert!(
                    harmless.iter().any(|condition| line.contains(condition)),
                    "{}: {line}",
                    file.display()
                );
            }
        }
    }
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

//! Our code imports each item from the crate that defines it, and not through a re-export.

use std::collections::BTreeMap;

use super::{root, sources};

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

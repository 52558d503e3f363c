//! Pure crates use no clock, socket or file, and randomness has one source.

use std::collections::BTreeSet;

use super::{dependencies, production_code, root, source_folder, sources};

/// Crates without tokio, sockets, files, clocks or OS randomness.
const PURE: &[&str] = &[
    "types",
    "envelope",
    "tlog",
    "hashing",
    "threshold",
    "policy",
    "order-files",
    "report",
    "answer",
    "signature",
    "topology",
    "health",
    "shard",
    "release-checks",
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
        for file in sources(&source_folder(name)) {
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
        "search_summary",
        "standing",
        "tasks",
    ];

    let mut used = BTreeSet::new();
    for (path, code) in production_code("case") {
        assert!(!code.contains("asyncfn"), "{path} waits");
        let paths = code.split("bailiwick_casework::").skip(1);
        used.extend(paths.map(|rest| rest.split(':').next().unwrap().to_owned()));
    }

    assert_eq!(Vec::from_iter(used), pure);
}

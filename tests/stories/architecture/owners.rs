//! Only one place may propose a command, change a case or write to an authority.

use std::collections::{BTreeMap, BTreeSet};

use super::{production_code, root, source_folder, sources};

/// A vault must have only one path into a Raft log, so that every proposed command passes the
/// version check.
#[test]
fn a_vault_proposes_in_one_place() {
    let mut places = Vec::new();
    for file in sources(&root().join("crates/records/vault/src")) {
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
        let folder = source_folder(name);
        let group = folder.ancestors().nth(2).unwrap();
        for file in sources(&folder) {
            let path = file.strip_prefix(group).unwrap().to_str().unwrap();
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

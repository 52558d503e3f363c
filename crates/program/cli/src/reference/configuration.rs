//! Writes the reference of configuration files from the structs that parse them.
//!
//! Keys and descriptions come from the structs' source text. Defaults come from the real parser: it
//! reads a sample from which every optional key was removed, which also proves that the remaining
//! keys are all that is required.

use std::path::Path;

use bailiwick_casework::profile::Profile;
use bailiwick_console::ConsoleConfig;
use bailiwick_desk::DeskConfig;
use bailiwick_edge::config::EdgeConfig;
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_service::config::VaultConfig;
use bailiwick_testkit::workspace::source_folder;
use bailiwick_witness::WitnessConfig;
use serde::Serialize;
use serde::de::DeserializeOwned;
use toml::{Table, Value};

use super::{cell, repository};

const INTRODUCTION: &str = "\
# Configuration reference
Each service reads one TOML file, given with `--config`. The command line reads a [profile](#profile). This page lists the keys
of these files. Other pages describe [trust files](trust-files.md) and [policies](../reviewers/policies.md).

Unknown keys are refused, and relative paths are relative to the file. A key that is required in an optional section is needed
only if the section is present. To check a file before you use it, run `bailiwick config check FILE`.

A file that `bailiwick node join` wrote has the key `bundle`, which names the [organisation's bundle](../install.md). The bundle supplies
all required keys. A key that you add to such a file replaces the generated value, and the keys of `[tls]` do so one by one.
";

/// The crates that declare configuration structs.
const CRATES: [&str; 10] = [
    "review-routes",
    "casework",
    "console",
    "daemon",
    "desk",
    "edge",
    "keyholder",
    "service",
    "transport",
    "witness",
];

/// One key of a configuration file.
struct Key {
    name: String,
    description: String,
    is_required: bool,
    is_list: bool,
    /// The configuration keys nested under this key, if it names a TOML section.
    keys: Vec<Key>,
}

/// Returns the text of docs/reference/configuration.md.
pub(super) fn page() -> String {
    let sources: String = CRATES
        .iter()
        .map(|name| read_sources(&source_folder(name)))
        .collect();
    [
        INTRODUCTION.to_owned(),
        file::<VaultConfig>("Vault", "vault.toml", &sources),
        file::<ApproverConfig>("Approver", "approver-workflow.toml", &sources),
        file::<EdgeConfig>("Edge", "edge.toml", &sources),
        file::<DeskConfig>("Intake desk", "desk.toml", &sources),
        file::<ConsoleConfig>("Console", "console.toml", &sources),
        file::<WitnessConfig>("Witness", "witness.toml", &sources),
        file::<Profile>("Profile", "profile-reviewer.toml", &sources),
    ]
    .join("\n")
}

/// Generates the manual's section on the configuration file that the type `Config` parses.
fn file<Config: DeserializeOwned + Serialize>(title: &str, sample: &str, sources: &str) -> String {
    let name = std::any::type_name::<Config>().rsplit("::").next();
    let keys = keys_of(name.expect("a type's name"), sources);
    assert!(!keys.is_empty(), "the struct for {sample} was not found");
    let mut minimal = read_sample(sample);
    remove_optional(&mut minimal, &keys);
    let parsed: Config = toml::from_str(&minimal.to_string())
        .unwrap_or_else(|error| panic!("{sample} without its optional keys: {error}"));
    let defaults = Value::try_from(parsed).expect("a configuration can be written");
    format!(
        "## {title}\nSample: [config/{sample}](../../config/{sample})\n\n\
         | Key | Default | Description |\n|---|---|---|\n{}",
        rows(&keys, "", Some(&defaults))
    )
}

/// Reads a sample configuration file, including the settings that it shows as comments. Those have
/// no space after the `#`.
fn read_sample(name: &str) -> Table {
    let text = std::fs::read_to_string(repository().join("config").join(name)).expect("a sample");
    let lines: Vec<&str> = text
        .lines()
        .map(|line| {
            line.strip_prefix('#')
                .filter(|rest| !rest.starts_with(' '))
                .unwrap_or(line)
        })
        .collect();
    toml::from_str(&lines.join("\n")).unwrap_or_else(|error| panic!("{name}: {error}"))
}

/// Removes every optional value from a sample configuration. Its TOML sections are kept, so that
/// the parser fills in their defaults too.
fn remove_optional(table: &mut Table, keys: &[Key]) {
    for key in keys {
        if key.keys.is_empty() && !key.is_required {
            table.remove(&key.name);
            continue;
        }
        match table.get_mut(&key.name) {
            Some(Value::Table(section)) => remove_optional(section, &key.keys),
            Some(Value::Array(items)) => {
                for section in items.iter_mut().filter_map(Value::as_table_mut) {
                    remove_optional(section, &key.keys);
                }
            }
            _ => {}
        }
    }
}

/// Writes a table row for each key: plain values first, and then the sections, as in a TOML file.
fn rows(keys: &[Key], prefix: &str, defaults: Option<&Value>) -> String {
    let (values, sections): (Vec<&Key>, Vec<&Key>) =
        keys.iter().partition(|key| key.keys.is_empty());
    let mut text = String::new();
    for key in values.into_iter().chain(sections) {
        let path = format!("{prefix}{}", key.name);
        let value = defaults.and_then(|table| table.get(key.name.as_str()));
        let default = match value {
            _ if key.is_required => "**required**".to_owned(),
            Some(value) if key.keys.is_empty() => format!("`{value}`"),
            _ => "optional".to_owned(),
        };

        let label = if key.keys.is_empty() {
            path.clone()
        } else if key.is_list {
            format!("[[{path}]]")
        } else {
            format!("[{path}]")
        };
        text += &format!("| `{label}` | {default} | {} |\n", cell(&key.description));

        let section = value.map(|value| value.get(0).unwrap_or(value));
        text += &rows(&key.keys, &format!("{path}."), section);
    }

    text
}

/// Reads the keys of the struct `name` from source text that rustfmt has formatted. Returns none
/// for a type that is not a configuration struct, which is a public struct that refuses unknown
/// keys.
fn keys_of(name: &str, sources: &str) -> Vec<Key> {
    let opening = format!("\npub struct {name} {{\n");
    let declaration = sources.match_indices(&opening).find_map(|(at, _)| {
        let (_, attributes) = sources[..at].rsplit_once("\n\n")?;
        let (body, _) = sources[at + opening.len()..].split_once("\n}")?;
        attributes
            .contains("deny_unknown_fields")
            .then_some((attributes, body))
    });
    let Some((struct_attributes, body)) = declaration else {
        return Vec::new();
    };

    let all_have_defaults = struct_attributes.contains("deny_unknown_fields, default");
    let mut keys = Vec::new();
    let mut description = String::new();
    let mut attributes = String::new();
    for line in body.lines().map(str::trim) {
        if let Some(comment) = line.strip_prefix("///") {
            description += comment;
            continue;
        }
        let Some((field, kind)) = line.trim_start_matches("pub ").split_once(": ") else {
            attributes += line;
            continue;
        };

        let description = std::mem::take(&mut description);
        let attributes = std::mem::take(&mut attributes);
        if attributes.contains("serde(skip)") {
            continue;
        }

        let innermost = kind.trim_end_matches([',', '>']).rsplit('<').next();
        keys.push(Key {
            name: field.to_owned(),
            description,
            is_required: !(all_have_defaults
                || attributes.contains("default")
                || kind.starts_with("Option<")),
            is_list: kind.starts_with("Vec<"),
            keys: keys_of(innermost.unwrap_or_default(), sources),
        });
    }

    keys
}

/// Joins the Rust files below a folder, in a fixed order.
fn read_sources(path: &Path) -> String {
    if path.is_dir() {
        let mut entries: Vec<_> = std::fs::read_dir(path)
            .expect("a folder")
            .map(|entry| entry.expect("an entry").path())
            .collect();
        entries.sort();
        entries.iter().map(|entry| read_sources(entry)).collect()
    } else if path.extension().is_some_and(|ending| ending == "rs") {
        std::fs::read_to_string(path).expect("a source file")
    } else {
        String::new()
    }
}

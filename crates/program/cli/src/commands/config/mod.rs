//! `bailiwick config`: checks configuration files before a service or a person uses them.
//!
//! Each file is parsed with the same types as in real use. For a service's configuration, the files
//! that it refers to are checked as well.

use std::path::{Path, PathBuf};

use bailiwick_casework::profile::Profile;
use bailiwick_commands::options::GlobalOptions;
use bailiwick_commands::output::Output;
use bailiwick_commands::setup::{NodesFile, check_retention};
use bailiwick_commands::trust_check;
use bailiwick_console::ConsoleConfig;
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy, chain};
use bailiwick_daemon::joined::complete;
use bailiwick_daemon::runtime;
use bailiwick_daemon::terminal::note;
use bailiwick_desk::DeskConfig;
use bailiwick_devcluster::layout::Layout;
use bailiwick_edge::config::EdgeConfig;
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_policy::{Policy, Register, describe_toml_error};
use bailiwick_release_checks::TrustFile;
use bailiwick_service::config::VaultConfig;
use bailiwick_witness::WitnessConfig;
use clap::{Subcommand, ValueEnum};

use super::operator::diagnose;
use crate::diagnosis::{self, Level};

/// `bailiwick config`.
#[derive(Debug, Subcommand)]
pub enum ConfigVerb {
    /// Check a configuration file, and say what is wrong with it.
    Check {
        /// The file.
        #[arg(value_name = "FILE")]
        file: PathBuf,
        /// What kind of file it is; guessed from its keys by default.
        #[arg(long, value_enum)]
        kind: Option<ConfigKind>,
    },
}

/// The kind of a configuration file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum ConfigKind {
    /// A vault node's configuration.
    Vault,
    /// An approver's configuration.
    Approver,
    /// An edge's configuration.
    Edge,
    /// An intake desk's configuration.
    Desk,
    /// An outside witness's configuration.
    Witness,
    /// A console's configuration.
    Console,
    /// A client profile.
    Profile,
    /// A trust file.
    Trust,
    /// A jurisdiction's policy.
    Policy,
    /// A register of authorities and officers.
    Register,
    /// The vault nodes of a new cluster.
    Nodes,
}

/// Runs `bailiwick config check`. If a profile is given, a trust file is also compared with the key
/// certificates of the profile's cluster.
///
/// # Errors
/// Returns a usage [`Failure`] that names the file, the invalid key and the reason.
pub(super) fn run(verb: &ConfigVerb, global: &GlobalOptions) -> Result<(), Failure> {
    let output = global.output();
    let ConfigVerb::Check { file, kind } = verb;
    let text = std::fs::read_to_string(file).for_file(file)?;
    check_syntax(&text).or_usage(
        format!("{} is not valid TOML", file.display()),
        "correct that line; config/ has a commented sample of each kind",
    )?;

    let text = complete(&text, file.parent().unwrap_or(Path::new(".")))?;
    let kind = match kind {
        Some(kind) => *kind,
        None => guess(&text).ok_or_else(|| unknown_kind(file))?,
    };

    let summary = check(file, &text, kind).or_usage(
        format!("{} is not a valid {}", file.display(), kind_name(kind)),
        "correct the named key; config/ has a commented sample of each kind",
    )?;
    output.fields(&[
        ("file", file.display().to_string()),
        ("kind", kind_name(kind).to_owned()),
        ("is", summary),
    ]);

    match kind {
        ConfigKind::Vault | ConfigKind::Approver | ConfigKind::Edge | ConfigKind::Desk => {
            check_service(file, output)
        }
        ConfigKind::Trust => check_trust(file, &text, global.profile.as_deref()),
        ConfigKind::Witness
        | ConfigKind::Console
        | ConfigKind::Profile
        | ConfigKind::Policy
        | ConfigKind::Register
        | ConfigKind::Nodes => Ok(()),
    }
}

/// Warns about members missing from a trust file, and compares the file with the cluster's key
/// certificates if a profile is given.
fn check_trust(file: &Path, text: &str, profile: Option<&Path>) -> Result<(), Failure> {
    let trust = TrustFile::parse(text).for_file(file)?;
    for remark in trust_check::warnings(&trust) {
        note(&remark);
    }

    if !is_in_development(file) {
        for remark in trust_check::development_logs(&trust) {
            note(&remark);
        }
    }
    let Some(profile) = profile else {
        return Ok(());
    };

    let compared = runtime::block_on(async { Ok(trust_check::compare(profile, &trust).await) })?;
    for remark in &compared.notes {
        note(remark);
    }

    if compared.unknown.is_empty() {
        return Ok(());
    }

    Err(Failure::refused(
        format!("{} lacks members whose keys are in use", file.display()),
        compared.unknown.join("; "),
        "add them; list members that have left under `former`, with all their reviewers",
    ))
}

/// Returns whether a trust file is in the folder of a development cluster or of one of its
/// services.
fn is_in_development(file: &Path) -> bool {
    std::path::absolute(file)
        .unwrap_or_else(|_| file.to_owned())
        .ancestors()
        .skip(1)
        .take(2)
        .any(|folder| matches!(Layout::open(folder), Ok(Some(_))))
}

/// Checks the files, file permissions, certificate name and ports that a service's configuration
/// refers to. Findings go to standard error, so that standard output remains a single document.
fn check_service(file: &Path, output: Output) -> Result<(), Failure> {
    let service = diagnose::load(file)?;
    let findings = runtime::block_on(async { Ok(diagnosis::of_configuration(&service).await) })?;
    for finding in &findings {
        if finding.level != Level::Ok || !output.is_json() {
            let level = finding.level.as_str();
            let check = finding.check;
            note(format!("{level:4}  {check}: {}. {}", finding.found, finding.remedy).trim_end());
        }
    }
    diagnose::ensure_no_failures(&format!("the service of {}", file.display()), &findings)
}

/// Parses a configuration file of the given kind, and returns a short summary of it.
///
/// # Errors
/// Returns a message that describes why the file is invalid.
pub fn check(path: &Path, text: &str, kind: ConfigKind) -> Result<String, String> {
    Ok(match kind {
        ConfigKind::Vault => {
            let config = VaultConfig::load(path).map_err(|error| chain(&error))?;
            format!(
                "vault node {} ({}) in {}",
                config.node, config.name, config.region
            )
        }
        ConfigKind::Approver => {
            let config = ApproverConfig::load(path).map_err(|error| chain(&error))?;
            let role = config.role;
            let slot = config.slot;
            format!(
                "{role} approver {} at slot {slot} of {}",
                config.name, config.organisation
            )
        }
        ConfigKind::Edge => {
            let config = EdgeConfig::load(path).map_err(|error| chain(&error))?;
            format!("edge {} at {}", config.name, config.listen)
        }
        ConfigKind::Desk => {
            let config = DeskConfig::load(path).map_err(|error| chain(&error))?;
            format!("intake desk {} at {}", config.name, config.listen)
        }
        ConfigKind::Witness => {
            let config = WitnessConfig::load(path).map_err(|error| chain(&error))?;
            let logs = config.logs.len();
            format!(
                "witness {} of {logs} logs at {}",
                config.name, config.listen
            )
        }
        ConfigKind::Console => {
            let config = ConsoleConfig::load(path).map_err(|error| chain(&error))?;
            format!(
                "console {} at {}; if its address changes, everybody must enrol their passkeys again",
                config.name, config.origin
            )
        }
        ConfigKind::Profile => {
            let profile = Profile::check(text, path)?;
            format!("profile of {}", profile.name)
        }
        ConfigKind::Trust => {
            let trust = TrustFile::parse(text).map_err(|error| chain(&error))?;
            let obstacles = trust_check::sealing_obstacles(&trust);
            if !obstacles.is_empty() {
                return Err(obstacles.join("; "));
            }

            let codes: Vec<_> = trust
                .jurisdictions()
                .map(|trust| trust.jurisdiction().to_string())
                .collect();
            format!("trust for {}", codes.join(", "))
        }
        ConfigKind::Policy => {
            let policy = Policy::parse(text).map_err(|error| chain(&error))?;
            check_retention(&policy)?;
            let jurisdiction = policy.jurisdiction();
            let version = policy.version();

            format!(
                "policy of {jurisdiction}, version {version}, digest {}",
                policy.digest()
            )
        }
        ConfigKind::Register => {
            let register = Register::parse(text).map_err(|error| chain(&error))?;
            format!("register of {} authorities", register.authorities().count())
        }
        ConfigKind::Nodes => {
            let nodes = NodesFile::parse(text)?.nodes;
            format!("{} vault nodes", nodes.len())
        }
    })
}

/// Fails with the line, the column and the cause of the first syntax error.
fn check_syntax(text: &str) -> Result<(), String> {
    let Err(error) = text.parse::<toml::Table>() else {
        return Ok(());
    };
    let reason = describe_toml_error(text, &error);
    let column = error
        .span()
        .and_then(|span| text.get(..span.start)?.rsplit('\n').next())
        .map(|before| format!(" (column {})", before.chars().count() + 1));
    Err(reason + &column.unwrap_or_default())
}

/// Guesses the kind of a configuration file from the TOML keys that are unique to each kind.
fn guess(text: &str) -> Option<ConfigKind> {
    let table: toml::Table = text.parse().ok()?;
    let has = |key: &str| table.contains_key(key);
    let marks = [
        ("jurisdictions", ConfigKind::Trust),
        ("reach", ConfigKind::Policy),
        ("node", ConfigKind::Vault),
        ("callers", ConfigKind::Desk),
        ("serves", ConfigKind::Console),
        ("logs", ConfigKind::Witness),
        ("authorities", ConfigKind::Register),
        ("nodes", ConfigKind::Nodes),
    ];

    if has("identity_key") {
        return Some(ConfigKind::Approver);
    }

    // Desks and profiles can have a signing key, too.
    let is_service = ["listen", "health", "data"].into_iter().any(has);
    if has("signing_key") && !has("callers") && is_service {
        return Some(ConfigKind::Edge);
    }

    marks
        .into_iter()
        .find(|(key, _)| has(key))
        .map(|(_, kind)| kind)
        .or((has("tls") && has("name")).then_some(ConfigKind::Profile))
}

fn kind_name(kind: ConfigKind) -> &'static str {
    match kind {
        ConfigKind::Vault => "vault configuration",
        ConfigKind::Approver => "approver configuration",
        ConfigKind::Edge => "edge configuration",
        ConfigKind::Desk => "desk configuration",
        ConfigKind::Witness => "witness configuration",
        ConfigKind::Console => "console configuration",
        ConfigKind::Profile => "profile",
        ConfigKind::Trust => "trust file",
        ConfigKind::Policy => "policy",
        ConfigKind::Register => "register",
        ConfigKind::Nodes => "list of nodes",
    }
}

fn unknown_kind(file: &Path) -> Failure {
    Failure::usage(
        format!("cannot tell what kind of file {} is", file.display()),
        "its keys fit no kind of file",
        "say which kind it is with --kind",
    )
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use std::path::PathBuf;

    use super::*;

    fn samples() -> Vec<PathBuf> {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../config");
        let mut files = Vec::new();
        for folder in [folder.clone(), folder.join("policies")] {
            for entry in std::fs::read_dir(folder).unwrap() {
                let path = entry.unwrap().path();
                if path
                    .extension()
                    .is_some_and(|extension| extension == "toml")
                {
                    files.push(path);
                }
            }
        }
        files
    }

    #[test]
    fn a_typo_is_reported_with_its_place() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("vault.toml");
        std::fs::write(&file, "node = 1\nname = \"vault-1\n").unwrap();
        let global = GlobalOptions {
            profile: None,
            output: Default::default(),
        };
        for kind in [None, Some(ConfigKind::Vault)] {
            let file = file.clone();
            let failure = run(&ConfigVerb::Check { file, kind }, &global).unwrap_err();
            let message = failure.to_string();
            assert!(message.contains("line 2, field name: "), "{message}");
            assert!(message.contains("(column 16)"), "{message}");
        }
    }

    #[test]
    fn every_shipped_sample_parses_with_the_types_that_use_it() {
        let files = samples();
        assert!(files.len() >= 10, "{} samples", files.len());
        for file in files {
            let text = std::fs::read_to_string(&file).unwrap();
            if file.file_name().is_some_and(|name| name == "drill.toml") {
                crate::commands::operator::drill::DrillPlan::parse(&text, Path::new("")).unwrap();
                continue;
            }

            let kind = guess(&text).unwrap_or_else(|| panic!("{}: no kind", file.display()));
            let checked = check(&file, &text, kind);
            assert!(checked.is_ok(), "{}: {checked:?}", file.display());

            let spoilt = format!("no_such_key = 1\n{text}");
            if !matches!(
                kind,
                ConfigKind::Vault
                    | ConfigKind::Approver
                    | ConfigKind::Edge
                    | ConfigKind::Desk
                    | ConfigKind::Witness
                    | ConfigKind::Console
            ) {
                assert!(check(&file, &spoilt, kind).is_err(), "{}", file.display());
            }
        }
    }

    #[test]
    fn a_territory_needs_a_state_that_is_served_and_no_custody_of_its_own() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("edge.toml");
        let sample = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../config/edge.toml");
        let text = std::fs::read_to_string(sample).unwrap();
        let with = |line: &str| text.replace("[territories]", &format!("[territories]\n{line}"));
        for (line, fault) in [
            ("RE = \"FR\"", None),
            ("PR = \"US\"", Some("US has no entry in `pseudonym_keys`")),
            ("DE = \"FR\"", Some("DE has an entry in `pseudonym_keys`")),
        ] {
            let text = with(line);
            std::fs::write(&file, &text).unwrap();
            match (check(&file, &text, ConfigKind::Edge), fault) {
                (Ok(_), None) => {}
                (Err(error), Some(fault)) => assert!(error.contains(fault), "{error}"),
                (checked, _) => panic!("{line}: {checked:?}"),
            }
        }
    }

    #[test]
    fn an_unknown_key_is_named() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("edge.toml");
        let sample = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../config/edge.toml");
        let text = std::fs::read_to_string(sample).unwrap();
        std::fs::write(&file, format!("lane = 3\n{text}")).unwrap();
        let error = check(&file, &text, ConfigKind::Edge).unwrap_err();
        assert!(error.contains("lane"), "{error}");
    }
}

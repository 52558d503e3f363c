//! `bailiwick policy`: formats, explains and tests a local policy file, and changes a
//! jurisdiction's policy in the cluster.

pub mod change;
mod difference;
mod format;
mod numbers;
mod replay;
mod show;

use std::path::{Path, PathBuf};

use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_policy::Policy;
use bailiwick_types::Jurisdiction;
use clap::Subcommand;

use crate::options::GlobalOptions;
use change::PolicyChangeVerb;

/// `bailiwick policy`.
#[derive(Debug, Subcommand)]
pub enum PolicyFileVerb {
    /// Changes in a cluster.
    #[command(flatten)]
    Change(PolicyChangeVerb),
    /// Format a policy file. Comments and meaning stay the same; the digest changes.
    Fmt {
        /// The policy file.
        #[arg(value_name = "FILE")]
        file: PathBuf,
        /// Write the file instead of printing it.
        #[arg(long, conflicts_with = "check")]
        write: bool,
        /// Only check whether the file is formatted.
        #[arg(long)]
        check: bool,
    },
    /// Check a policy for errors, for rules that permit nothing, and for unverified facts.
    Check {
        /// The policy file.
        #[arg(value_name = "FILE")]
        file: PathBuf,
    },
    /// Explain a policy in words, and mark every unverified fact.
    Show {
        /// The policy file.
        #[arg(value_name = "FILE")]
        file: PathBuf,
    },
    /// Test a policy against requests with expected results.
    Test {
        /// The policy file.
        #[arg(value_name = "FILE")]
        file: PathBuf,
        /// Requests with their expected results (JSON; see docs/reviewers/policies.md).
        #[arg(long, value_name = "FILE")]
        requests: PathBuf,
    },
    /// Replay past requests against a draft, and show which would be decided differently.
    Simulate {
        /// The policy in force.
        #[arg(long, value_name = "FILE")]
        current: PathBuf,
        /// The draft.
        #[arg(long, value_name = "FILE")]
        draft: PathBuf,
        /// Past requests (JSON; see docs/reviewers/policies.md).
        #[arg(long, value_name = "FILE")]
        requests: PathBuf,
    },
    /// Show what differs between two versions, field by field.
    Diff {
        /// The earlier version.
        #[arg(value_name = "EARLIER")]
        earlier: PathBuf,
        /// The later version.
        #[arg(value_name = "LATER")]
        later: PathBuf,
    },
}

/// Runs a subcommand of `bailiwick policy`.
///
/// # Errors
/// [`Failure`] (usage) when a file is wrong, (refused) when a test or check fails.
pub fn run(verb: &PolicyFileVerb, global: &GlobalOptions) -> Result<(), Failure> {
    let output = global.output();
    match verb {
        PolicyFileVerb::Fmt { file, write, check } => format::run(file, *write, *check, output),
        PolicyFileVerb::Check { file } => show::check(file, output),
        PolicyFileVerb::Show { file } => show::run(file, output),
        PolicyFileVerb::Test { file, requests } => replay::test(file, requests, output),
        PolicyFileVerb::Simulate {
            current,
            draft,
            requests,
        } => replay::simulate(current, draft, requests, output),
        PolicyFileVerb::Diff { earlier, later } => difference::run(earlier, later, output),
        PolicyFileVerb::Change(verb) => change::run(verb, global),
    }
}

/// Reads a policy file, and returns its text and the parsed policy.
fn load(path: &Path) -> Result<(String, Policy), Failure> {
    if !path.exists()
        && let Ok(jurisdiction) = path.to_string_lossy().parse::<Jurisdiction>()
    {
        return Err(Failure::usage(
            format!("there is no file named {jurisdiction}"),
            "this command takes a policy file, not a jurisdiction",
            format!(
                "give the path of the file; for the policy in force, run `bailiwick policy status \
                 {jurisdiction}`"
            ),
        ));
    }
    let text = std::fs::read_to_string(path).for_file(path)?;
    let policy = Policy::parse(&text).for_file(path)?;
    Ok((text, policy))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use bailiwick_daemon::failure::FailureKind;

    use super::*;
    use crate::output::OutputForm;

    const SAMPLES: [&str; 9] = ["Europe", "EU", "FR", "US", "GB", "AE", "IN", "BR", "DE"];

    fn folder() -> PathBuf {
        Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../config/policies")
    }

    fn shipped(name: &str) -> PathBuf {
        folder().join(format!("{name}.toml"))
    }

    fn ask(verb: &PolicyFileVerb) -> Result<(), Failure> {
        let global = GlobalOptions {
            profile: None,
            output: OutputForm::Json,
        };
        run(verb, &global)
    }

    #[test]
    fn every_verb_takes_the_shipped_policies() {
        for name in SAMPLES {
            let file = shipped(name);
            let requests = folder().join(match name {
                "DE" => "past-requests-DE.json",
                _ => "past-requests.json",
            });
            ask(&PolicyFileVerb::Check { file: file.clone() }).unwrap();
            ask(&PolicyFileVerb::Show { file: file.clone() }).unwrap();

            let current = file.clone();
            let draft = file.clone();
            ask(&PolicyFileVerb::Simulate {
                current,
                draft,
                requests: requests.clone(),
            })
            .unwrap();

            let earlier = file.clone();
            let later = file.clone();
            ask(&PolicyFileVerb::Diff { earlier, later }).unwrap();
            ask(&PolicyFileVerb::Fmt {
                file: file.clone(),
                write: false,
                check: true,
            })
            .unwrap();
            ask(&PolicyFileVerb::Test { file, requests }).unwrap();
        }
    }

    #[test]
    fn a_policy_that_permits_nothing_and_a_broken_expectation_are_refused() {
        let folder_of_drafts = tempfile::tempdir().unwrap();
        let file = folder_of_drafts.path().join("draft.toml");
        let text = std::fs::read_to_string(shipped("EU")).unwrap();
        std::fs::write(&file, text.replace("\"R12\", ", "")).unwrap();

        let refused = ask(&PolicyFileVerb::Check { file: file.clone() }).unwrap_err();
        assert_eq!(refused.kind, FailureKind::Refused);
        assert!(refused.why.contains("R12"), "{}", refused.why);

        let requests = folder().join("past-requests.json");
        let refused = ask(&PolicyFileVerb::Test {
            file: file.clone(),
            requests,
        })
        .unwrap_err();
        assert_eq!(refused.kind, FailureKind::Refused);

        std::fs::write(&file, "version = 1").unwrap();
        let usage = ask(&PolicyFileVerb::Check { file }).unwrap_err();
        assert_eq!(usage.kind, FailureKind::Usage);

        let earlier = shipped("EU");
        let later = shipped("FR");
        let usage = ask(&PolicyFileVerb::Diff { earlier, later }).unwrap_err();
        assert_eq!(usage.kind, FailureKind::Usage);
    }

    #[test]
    fn a_jurisdiction_in_place_of_a_file_leads_to_policy_status() {
        let show = |file: &str| ask(&PolicyFileVerb::Show { file: file.into() }).unwrap_err();
        let usage = show("FR");
        assert_eq!(usage.kind, FailureKind::Usage);
        assert!(usage.remedy.contains("policy status FR"), "{usage}");
        assert_eq!(show("FR.toml").what, "cannot use FR.toml");
    }

    #[test]
    fn formatting_writes_the_layout_once() {
        let drafts = tempfile::tempdir().unwrap();
        let file = drafts.path().join("draft.toml");
        let text = std::fs::read_to_string(shipped("FR")).unwrap();
        std::fs::write(&file, text.replace("version = 1", "version=1  ")).unwrap();

        let verb = |write, check| PolicyFileVerb::Fmt {
            file: file.clone(),
            write,
            check,
        };
        assert_eq!(
            ask(&verb(false, true)).unwrap_err().kind,
            FailureKind::Refused
        );

        ask(&verb(true, false)).unwrap();
        ask(&verb(false, true)).unwrap();
        assert_eq!(std::fs::read_to_string(&file).unwrap(), text);
    }
}

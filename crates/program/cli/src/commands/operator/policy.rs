//! `bailiwick operator policy`: sets the first policy of a jurisdiction.

use std::path::PathBuf;

use bailiwick_commands::options::GlobalOptions;
use bailiwick_commands::setup::read_new_policy;
use bailiwick_daemon::failure::Failure;
use bailiwick_service::failure::OrFail;
use bailiwick_types::Jurisdiction;
use clap::Subcommand;

/// `bailiwick operator policy`.
#[derive(Debug, Subcommand)]
pub enum PolicyVerb {
    /// Set a jurisdiction's first policy. Change it later with `bailiwick policy propose`.
    Set {
        /// The jurisdiction.
        code: Jurisdiction,
        /// The policy file.
        #[arg(value_name = "FILE")]
        file: PathBuf,
    },
}

/// Runs `bailiwick operator policy`.
///
/// # Errors
/// [`Failure`] when the file is wrong, or the cluster refuses or does not answer.
pub(super) fn run(verb: &PolicyVerb, global: &GlobalOptions) -> Result<(), Failure> {
    let PolicyVerb::Set {
        code: jurisdiction,
        file,
    } = verb;

    global.with_caller(async |caller| {
        let policy = read_new_policy(file, *jurisdiction)?;
        caller
            .operator()
            .change_policy(*jurisdiction, policy.statement())
            .await
            .or_fail("could not set the policy")?;
        caller.output.fields(&[
            ("jurisdiction", jurisdiction.to_string()),
            ("version", policy.version().to_string()),
            ("digest", policy.digest().to_string()),
        ]);

        Ok(())
    })
}

//! `bailiwick node`: the commands that each host and each person runs. They work on that
//! machine's own folder, which `bailiwick_daemon::joined` describes, and need no cluster.

mod consent;
mod console;
mod init;
mod join;
mod renew;
mod system;
#[cfg(test)]
mod tests;

use std::path::PathBuf;

use bailiwick_daemon::failure::Failure;
use clap::Subcommand;

use crate::output::Output;
use consent::ConsentOptions;
use init::InitOptions;
use join::JoinOptions;
use renew::RenewOptions;

/// `bailiwick node`.
#[derive(Debug, Subcommand)]
pub enum NodeVerb {
    /// Make the keys of this host or person, and write a public card for your organisation.
    Init(InitOptions),
    /// Accept your organisation's bundle, and write the configuration or profile.
    Join(JoinOptions),
    /// Make a new TLS key, and write a request for its certificate.
    Renew(RenewOptions),
    /// On an approver or an edge: consent to a new key for your organisation, whose old key is lost
    /// or stolen.
    Consent(ConsentOptions),
}

/// Runs `bailiwick node`.
///
/// # Errors
/// [`Failure`] when a file is wrong or refused, or the user does not confirm.
pub fn run(verb: &NodeVerb, output: Output) -> Result<(), Failure> {
    match verb {
        NodeVerb::Init(options) => init::run(options, output),
        NodeVerb::Join(options) => join::run(options, output),
        NodeVerb::Renew(options) => renew::run(options, output),
        NodeVerb::Consent(options) => consent::run(options, output),
    }
}

/// Returns the folder of the user's own keys and profile.
fn personal_folder() -> Result<PathBuf, Failure> {
    crate::options::personal_folder().ok_or_else(|| {
        Failure::usage(
            "no folder was given",
            "HOME is not set",
            "give the folder with --dir",
        )
    })
}

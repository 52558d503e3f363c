//! `bailiwick org renew`: issues the certificates that are due, and those that members have asked for.

use std::path::PathBuf;

use bailiwick_ceremony::Renewal;
use bailiwick_service::failure::Failure;
use clap::Args;

use super::folder::{OrgFolder, refusal};
use super::read;
use crate::output::{Output, note};

/// `bailiwick org renew`.
#[derive(Clone, Debug, Args)]
pub struct RenewOptions {
    /// Requests for a new TLS key, from `bailiwick node renew`.
    #[arg(value_name = "FILE")]
    pub requests: Vec<PathBuf>,
    /// Also revoke all earlier certificates of those members, because their keys may be stolen.
    #[arg(long, requires = "requests")]
    pub revoke: bool,
}

pub(super) fn run(
    mut folder: OrgFolder,
    options: &RenewOptions,
    output: Output,
) -> Result<(), Failure> {
    let now = bailiwick_client::now();
    let organisation = &mut folder.organisation;
    let mut names = Vec::new();
    for path in &options.requests {
        let what = format!(
            "{} was not accepted, and nothing was renewed",
            path.display()
        );
        let renewal =
            Renewal::verify(&read(path)?, organisation.roster()).map_err(refusal(&what))?;
        if options.revoke {
            organisation.revoke(&renewal.name, now);
        }
        names.push(renewal.name.clone());
        organisation
            .renew(renewal, now, &mut bailiwick_random::rng())
            .map_err(refusal(&what))?;
    }
    folder.publish(output)?;
    for name in names {
        note(&format!(
            "{name} has a certificate for its new key in this bundle"
        ));
    }
    Ok(())
}

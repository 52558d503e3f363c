//! `bailiwick org renew`: issues the certificates that are due, and those that members have asked for.

use std::path::{Path, PathBuf};

use bailiwick_ceremony::{Bundle, Renewal};
use bailiwick_service::failure::{Failure, ForFile};
use bailiwick_service::files::read_secret;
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
    /// After you have restored this folder: take over all later changes from your newest bundle.
    #[arg(long, value_name = "BUNDLE", conflicts_with = "requests")]
    pub catch_up: Option<PathBuf>,
    /// The pseudonym key of a jurisdiction that the restored folder lacks; may be repeated.
    #[arg(long = "pseudonym-key", value_name = "FILE", requires = "catch_up")]
    pub pseudonym_keys: Vec<PathBuf>,
}

pub(super) fn run(
    mut folder: OrgFolder,
    options: &RenewOptions,
    output: Output,
) -> Result<(), Failure> {
    if let Some(path) = &options.catch_up {
        catch_up(&mut folder, path, &options.pseudonym_keys)?;
    }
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

/// Brings a restored folder up to date with one of its organisation's bundles, and saves it.
fn catch_up(folder: &mut OrgFolder, path: &Path, key_files: &[PathBuf]) -> Result<(), Failure> {
    let what = format!("the folder has not caught up with {}", path.display());
    let organisation = &mut folder.organisation;
    let before = organisation.roster().clone();
    let bundle = Bundle::verify(&read(path)?, Some(before.key)).map_err(refusal(&what))?;
    let keys = (key_files.iter())
        .map(|path| read_secret(path).for_file(path))
        .collect::<Result<Vec<_>, _>>()?;
    let (now, rng) = (bailiwick_client::now(), &mut bailiwick_random::rng());
    organisation
        .catch_up(&bundle, keys.iter().map(|key| &**key), now, rng)
        .map_err(refusal(&what))?;
    for line in bundle.own.changes_since(Some(&before)) {
        note(&line);
    }
    if bundle.register.is_some() && bundle.register != folder.own.register {
        note("the register of authorities is now the one in that bundle");
        folder.own.register.clone_from(&bundle.register);
    }
    if !bundle.has_settings_of(&folder.own) {
        note(
            "warning: that bundle was made from other settings. Compare settings.toml with a \
             machine's trust.toml, correct it, and run `bailiwick org renew` before you hand out \
             the new bundle",
        );
    }
    folder.save()?;
    folder.mark_current()
}

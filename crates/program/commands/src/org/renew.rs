//! `bailiwick org renew`: issues the certificates that are due, and those that members have asked
//! for.

use std::path::{Path, PathBuf};
use std::time::Duration;

use bailiwick_ceremony::{Bundle, Renewal};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::read_pseudonym_secrets;
use bailiwick_daemon::terminal::note;
use clap::Args;

use super::folder::{OrgFolder, refusal};
use super::read;
use crate::output::Output;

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
    /// Keep this folder offline: each bundle comes with a courier's file for the machine that
    /// publishes.
    #[arg(long, conflicts_with = "online")]
    pub offline: bool,
    /// Undo --offline: this folder signs the daily revocation list again.
    #[arg(long)]
    pub online: bool,
    /// Give every jurisdiction a new pseudonym key for new records. Remove a stolen machine first.
    #[arg(long)]
    pub new_pseudonym_key: bool,
    /// The hours until the new key may start, by default 24. All machines and clerks need their
    /// bundle by then.
    #[arg(long, value_name = "HOURS", requires = "new_pseudonym_key", value_parser = clap::value_parser!(u64).range(..=720))]
    pub after_hours: Option<u64>,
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
    if options.offline || options.online {
        organisation
            .set_offline(options.offline)
            .map_err(refusal("nothing was changed"))?;
    }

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

    let mut new_keys = None;
    if options.new_pseudonym_key {
        let delay = Duration::from_secs(3600 * options.after_hours.unwrap_or(24));
        let replaced =
            organisation.replace_pseudonym_keys(now, delay, &mut bailiwick_random::rng());
        new_keys = Some(replaced.map_err(refusal("no pseudonym key was replaced"))?);
    }

    folder.publish(output)?;
    if let Some(not_before) = new_keys {
        note(&format!(
            "the new pseudonym keys start at {not_before} at the earliest, and only after the \
             approvers of both organisations have them. Edges, desks and clerks that lack them are \
             then refused. `bailiwick status` shows the start"
        ));
    }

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

    let mut keys = Vec::new();
    for path in key_files {
        let secrets = read_pseudonym_secrets(path).for_file(path)?;
        keys.push(secrets.first);
        keys.extend(secrets.successors.into_iter().map(|(key, _)| key));
    }

    let now = bailiwick_client::now();
    let rng = &mut bailiwick_random::rng();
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

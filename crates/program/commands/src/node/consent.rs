//! `bailiwick node consent`: the operator of an approver or an edge consents to a new key for the
//! organisation. The first run starts the delay on this machine's clock, and a run after it writes
//! the consent. Any other member can start the same delay, so that it follows the new key in time.

use std::path::PathBuf;

use bailiwick_ceremony::Wait;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::{read_secret, read_signing_key};
use bailiwick_daemon::joined::recoveries::REQUEST_WAIT_FILE;
use bailiwick_daemon::terminal::note;
use bailiwick_threshold::DecapsulationKey;
use clap::Args;

use crate::org::folder::{refusal, write_public};
use crate::org::succession::{NO_CONSENT, RequestOptions};
use crate::output::Output;

/// `bailiwick node consent`.
#[derive(Clone, Debug, Args)]
pub struct ConsentOptions {
    /// The request and its code.
    #[command(flatten)]
    pub request: RequestOptions,
    /// The folder that `bailiwick node init` used.
    #[arg(long, value_name = "FOLDER")]
    pub dir: Option<PathBuf>,
    /// The file for the consent; NAME.consent by default.
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// On any machine of either organisation: only start the seven days after which it follows the
    /// new key.
    #[arg(long, conflicts_with = "out")]
    pub wait_only: bool,
}

pub(super) fn run(options: &ConsentOptions, output: Output) -> Result<(), Failure> {
    let joined = super::join::open(options.dir.as_deref())?;

    // A bundle that has arrived may be the old key's objection. A refused one must not block a
    // consent.
    if let Err(error) = joined.refresh() {
        note(&format!("warning: {error:#}"));
    }

    let bundle = joined.accepted()?;
    let name = &joined.node.name;
    let request = options.request.read()?;
    if !options.wait_only {
        bundle
            .check_request(&request, name, joined.node.identity)
            .map_err(refusal(NO_CONSENT))?;
    }

    let rosters = bundle.rosters().both();
    let Some(replaced) = rosters.into_iter().find(|roster| request.replaces(roster)) else {
        return Err(Failure::refused(
            "no wait was started",
            "the request is not for the present key of either organisation",
            "give this machine its organisation's newest bundle first",
        ));
    };
    options.request.compare(&request, replaced)?;

    let now = bailiwick_client::now();
    let earlier = joined
        .waits()
        .into_iter()
        .filter(|wait| wait.is_for(&request, now))
        .min_by_key(Wait::ends);
    let wait = earlier.unwrap_or_else(|| Wait::start(&request, now));
    if earlier.is_none() {
        let path = joined.folder.join(REQUEST_WAIT_FILE);
        write_public(&path, &toml::to_string(&wait).for_file(&path)?)?;
    }

    if earlier.is_none() || options.wait_only {
        output.fields(&[("waiting", format!("until {}", wait.ends()))]);
        if !options.wait_only {
            note(
                "Tell the holder of the old key, who can object with `bailiwick org renew`. Run this \
                 command again when the time has passed.",
            );
        }

        return Ok(());
    }

    let paths = joined.paths();
    let signing = read_signing_key(&paths.identity_key).for_file(&paths.identity_key)?;
    let seed = read_secret(&paths.encryption_key).for_file(&paths.encryption_key)?;
    let keys = (&signing, &DecapsulationKey::from_bytes(&seed));
    let text = bundle
        .consent(
            &request,
            &wait,
            name,
            keys,
            now,
            &mut bailiwick_random::rng(),
        )
        .map_err(refusal(NO_CONSENT))?;

    let out = options
        .out
        .clone()
        .unwrap_or_else(|| format!("{name}.consent").into());
    write_public(&out, &text)?;
    output.fields(&[("consent", out.display().to_string())]);
    Ok(())
}

//! Brings the bundle of a person's profile up to date from the vaults, before a command uses it.

use std::path::Path;
use std::time::{Duration, Instant, SystemTime};

use bailiwick_casework::profile::Profile;
use bailiwick_ceremony::Bundle;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::joined::MemberFolder;
use bailiwick_daemon::publishing::fetching::{FETCH_PERIOD, Fetcher, is_subscribed};
use bailiwick_daemon::publishing::vault_addresses;
use bailiwick_daemon::terminal::note;

use crate::connect;

/// How long a command waits for a bundle. At 2 Mbit/s, this is enough for the largest one.
const PATIENCE: Duration = Duration::from_secs(90);
/// How long a command that keeps running waits after a bundle could not be used.
const RETRY_PAUSE: Duration = Duration::from_secs(30);

/// Loads a profile, after it has fetched any newer bundle that its organisation has published. A
/// bundle that cannot be fetched or used is only a warning.
pub(crate) fn load_profile(path: &Path) -> Result<Profile, Failure> {
    let profile = Profile::load(path)?;
    let Some(member) = MemberFolder::from_config(path)? else {
        return Ok(profile);
    };
    match fetch(&member, &member.accepted()?, &profile) {
        Ok(true) => return Profile::load(path),
        Ok(false) => {}
        Err(reason) => note(&format!("warning: {reason}")),
    }
    Ok(profile)
}

/// The state of a command that keeps running, and fetches bundles meanwhile.
#[derive(Default)]
pub(crate) struct Subscription {
    loaded: Option<LoadedBundle>,
    due: Option<Instant>,
}

/// The accepted bundle with its profile.
struct LoadedBundle {
    /// The modification time of the bundle's file when it was read.
    modified_at: SystemTime,
    accepted: Bundle,
    profile: Profile,
}

impl Subscription {
    /// Asks the vaults for a newer bundle, unless it has just done so.
    pub(crate) fn fetch_if_due(&mut self, member: &MemberFolder, profile_path: &Path) {
        if self.due.is_some_and(|due| Instant::now() < due) {
            return;
        }

        let modified_at = std::fs::metadata(member.accepted_path())
            .and_then(|metadata| metadata.modified())
            .ok();
        if self.loaded.as_ref().map(|loaded| loaded.modified_at) != modified_at {
            // The command itself reports a bundle or a profile that is invalid.
            self.loaded = modified_at.and_then(|modified_at| {
                Some(LoadedBundle {
                    modified_at,
                    accepted: member.accepted().ok()?,
                    profile: Profile::load(profile_path).ok()?,
                })
            });
        }

        let mut pause = FETCH_PERIOD;
        if let Some(loaded) = &self.loaded
            && let Err(reason) = fetch(member, &loaded.accepted, &loaded.profile)
        {
            note(&format!("warning: {reason}"));
            pause = RETRY_PAUSE;
        }

        self.due = Some(Instant::now() + pause);
    }
}

/// Installs a published bundle that comes after `accepted`, and returns whether there was one. It
/// must be called outside a runtime.
fn fetch(member: &MemberFolder, accepted: &Bundle, profile: &Profile) -> Result<bool, String> {
    if !is_subscribed(member, accepted) {
        return Ok(false);
    }

    // The command itself reports TLS files that are invalid.
    let Ok(tls) = connect::identity(profile) else {
        return Ok(false);
    };

    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(|error| format!("cannot start the runtime: {error}"))?;
    let outcome = runtime.block_on(async {
        let mut fetcher = Fetcher::new(member.clone(), tls);

        // `org publish` reaches a majority, so a vault that is down need not delay every command.
        let majority = vault_addresses(accepted).len() / 2 + 1;
        let updating = Box::pin(fetcher.update(accepted, majority));
        let is_new = tokio::time::timeout(PATIENCE, updating)
            .await
            .map_err(|_| "a newer bundle could not be fetched in time".to_owned())?;
        fetcher.fault().map_or(Ok(is_new), Err)
    });

    // Do not wait for a lookup of a host name that is still running.
    runtime.shutdown_background();
    outcome
}

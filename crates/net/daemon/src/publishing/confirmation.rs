//! Decides whether a service knows that its bundle is current. One that has not known it for too
//! long accepts no decisions, because its bundle may still list a person who has been removed.
//!
//! ```text
//! <state>/bundle/confirmed    the last time at which the bundle in force was known to be the newest
//! ```
//! A service keeps only the newest revocation list, which may state a later version. The file lets
//! it use the rest of its time after a restart.

use std::path::Path;
use std::sync::Mutex;
use std::time::Duration;

use bailiwick_ceremony::Bundle;
use bailiwick_locks::lock;
use bailiwick_types::Timestamp;

use crate::{clock, files};

const CONFIRMED_FILE: &str = "confirmed";
/// How far in the future a saved time may be, as for the date of a revocation list.
const CLOCK_TOLERANCE: Duration = Duration::from_hours(1);

/// The confirmation of this process's bundle, or `None` if it needs none.
static IN_FORCE: Mutex<Option<Confirmation>> = Mutex::new(None);

/// The last time at which a bundle was known to be the newest, and how long that counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Confirmation {
    at: Timestamp,
    limit: Duration,
}

impl Confirmation {
    /// Returns the confirmation that is saved in a bundle's folder, or `None` if the bundle needs
    /// none.
    pub fn saved(folder: &Path, bundle: &Bundle, now: Timestamp) -> Option<Self> {
        let limit = bundle.confirmation_limit()?;
        let at = std::fs::read_to_string(folder.join(CONFIRMED_FILE))
            .ok()
            .and_then(|text| Timestamp::parse_rfc3339(text.trim()).ok())
            // A time that was saved while the clock was ahead would count for too long.
            .filter(|at| *at <= now.plus(CLOCK_TOLERANCE))
            .unwrap_or_default();
        Some(Self { at, limit })
    }

    /// Works like [`Confirmation::saved`], but first saves any later time that the bundle or the
    /// revocation `lists` prove. Call it only for the bundle that is in force.
    pub fn renew(folder: &Path, bundle: &Bundle, lists: &[String], now: Timestamp) -> Option<Self> {
        let saved = Self::saved(folder, bundle, now)?;
        let Some(at) = bundle.confirmed_at(lists).filter(|at| *at > saved.at) else {
            return Some(saved);
        };
        let path = folder.join(CONFIRMED_FILE);
        let written = files::replace(&path, format!("{at}\n").as_bytes())
            .and_then(|()| files::give_to_folder_owner(&path));
        if let Err(error) = written {
            tracing::warn!(path = %path.display(), %error, "cannot save the bundle's confirmation");
        }
        Some(Self { at, ..saved })
    }

    /// Returns whether the confirmation no longer counts.
    pub fn has_lapsed(self, now: Timestamp) -> bool {
        now > self.at.plus(self.limit)
    }

    /// Returns a line for the health report, from the time at which a third of the limit is left.
    pub fn warning(self, now: Timestamp) -> Option<String> {
        let end = self.at.plus(self.limit);
        let consequence = if self.has_lapsed(now) {
            "it accepts no decisions".to_owned()
        } else if now > end.minus(self.limit / 3) {
            format!("it will accept no decisions after {end}")
        } else {
            return None;
        };
        Some(format!(
            "it cannot confirm that its bundle is current, so {consequence}: its organisation must \
             run `bailiwick org publish` and `bailiwick org revocations`"
        ))
    }
}

fn in_force() -> Option<Confirmation> {
    *lock(&IN_FORCE)
}

pub(crate) fn put_in_force(confirmation: Option<Confirmation>) {
    *lock(&IN_FORCE) = confirmation;
}

/// Returns whether this process must accept no decisions. It reads the clock at each call, so the
/// limit also holds if the watcher is stuck.
pub fn has_lapsed() -> bool {
    in_force().is_some_and(|confirmation| confirmation.has_lapsed(clock::now()))
}

/// Returns this process's line for the health report, if its confirmation is late.
pub(crate) fn warning() -> Option<String> {
    in_force()?.warning(clock::now())
}

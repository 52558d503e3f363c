//! Lets a machine confirm that its bundle is its organisation's newest.
//! docs/operators/publishing.md describes the setting.
//!
//! Once an organisation has turned publishing on, the number of each of its revocation lists states
//! the newest version that it had signed at the list's date:
//!
//! ```text
//! CRL number = version * 2^32 + the count of lists since that version
//! ```
//! The daily list only adds one to that number, so it needs neither the bundle nor the main key.

use std::fmt;
use std::time::Duration;

use bailiwick_types::Timestamp;
use serde::{Deserialize, Serialize};

use crate::authority::check_lists;
use crate::bundle::Bundle;
#[cfg(feature = "full")]
use crate::error::{CeremonyError, invalid_input_error, require};
use crate::lists::ListContent;
#[cfg(feature = "full")]
use crate::own_files::OwnFiles;
use crate::roster::Roster;
#[cfg(feature = "full")]
use crate::validity::{LIST_DAYS, days};

/// The key of the settings that turns publishing on.
pub(crate) const PUBLISHING_KEY: &str = "publishing";
/// The only key in that table.
#[cfg(feature = "full")]
pub(crate) const LIMIT_KEY: &str = "confirm_within";
/// The number of low bits in a list's number that count the lists of one version.
const COUNT_BITS: u32 = 32;
/// The units of a time limit, with their lengths in seconds.
#[cfg(feature = "full")]
const UNITS: [(char, u64); 4] = [('d', 86_400), ('h', 3600), ('m', 60), ('s', 1)];

/// The place of a bundle among those of its organisation. A later key comes after all versions of
/// an earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct BundleVersion {
    /// The [rank](Roster::ranked_signers) of the signing key.
    pub generation: u64,
    /// The version.
    pub version: u64,
}

impl fmt::Display for BundleVersion {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "version {}", self.version)
    }
}

/// Returns the time limit in the settings in seconds, or `None` if publishing is off.
#[cfg(feature = "full")]
pub(crate) fn limit_seconds(own_files: &OwnFiles) -> Result<Option<u64>, CeremonyError> {
    let Some(table) = own_files.parsed_settings()?.remove(PUBLISHING_KEY) else {
        return Ok(None);
    };
    let seconds = table
        .as_object()
        .filter(|table| table.len() == 1)
        .and_then(|table| parse_limit(table.get(LIMIT_KEY)?.as_str()?))
        .filter(|seconds| (1..=days(LIST_DAYS).as_secs()).contains(seconds));
    seconds.map(Some).ok_or_else(|| {
        invalid_input_error(format!(
            "settings: [{PUBLISHING_KEY}] must have only the key `{LIMIT_KEY}`, with a time of at \
             most {LIST_DAYS} days, such as \"3d\" or \"36h\""
        ))
    })
}

#[cfg(feature = "full")]
fn parse_limit(text: &str) -> Option<u64> {
    UNITS.into_iter().find_map(|(unit, seconds)| {
        let count: u64 = text.strip_suffix(unit)?.parse().ok()?;
        count.checked_mul(seconds)
    })
}

/// Writes a time limit as the settings do.
#[cfg(feature = "full")]
pub(crate) fn format_limit(seconds: u64) -> String {
    let (unit, length) = UNITS
        .into_iter()
        .find(|(_, length)| seconds.is_multiple_of(*length))
        .unwrap_or(('s', 1));
    format!("{}{unit}", seconds / length)
}

/// Returns the version that a list's number states, or 0 if it states none.
pub(crate) fn stated_version(list_number: u64) -> u64 {
    list_number >> COUNT_BITS
}

/// Returns the number after which the lists of a version are counted.
#[cfg(feature = "full")]
pub(crate) fn first_list_number(version: u64) -> Result<u64, CeremonyError> {
    // The state is TOML, which has only signed integers.
    require!(
        version < 1 << (COUNT_BITS - 1),
        "version {version} is too high for a revocation list"
    );
    Ok(version << COUNT_BITS)
}

/// Returns whether any revocation list in a PEM text seems to come from an organisation that has
/// turned publishing on. It verifies no signature.
pub fn states_a_version(lists: &str) -> bool {
    ListContent::parse_all(Some(lists))
        .iter()
        .any(|list| stated_version(list.number) > 0)
}

impl Roster {
    /// Returns the place of this roster, and of its bundle, among those of the organisation.
    pub fn bundle_version(&self) -> BundleVersion {
        BundleVersion {
            generation: self.rank(),
            version: self.version,
        }
    }
}

impl Bundle {
    /// Returns how long a machine may go without a confirmation of this bundle, or `None` if
    /// publishing is off. Machines then fetch nothing from the vaults.
    pub fn confirmation_limit(&self) -> Option<Duration> {
        self.confirm_within_seconds.map(Duration::from_secs)
    }

    /// Returns whether the organisation has turned publishing on, now or earlier.
    pub fn has_published(&self) -> bool {
        !self.certificates.is_empty()
            && self
                .own
                .revocations
                .as_deref()
                .is_some_and(states_a_version)
    }

    /// Returns the last time at which this bundle is known to have been the newest, given some
    /// revocation lists, each as PEM.
    pub fn confirmed_at(&self, lists: &[String]) -> Option<Timestamp> {
        self.lists_of_own_authority(lists)
            .into_iter()
            .filter(|list| stated_version(list.number) == self.version())
            .map(|list| list.made)
            .max()
    }

    /// Returns whether one of these revocation lists, each as PEM, states a later version.
    pub fn is_outdated_by(&self, lists: &[String]) -> bool {
        self.lists_of_own_authority(lists)
            .iter()
            .any(|list| stated_version(list.number) > self.version())
    }

    /// Returns the bundle's own list, and those of `lists` that the same authority has signed. A
    /// former authority does not count, because its key may be the reason for the succession.
    fn lists_of_own_authority(&self, lists: &[String]) -> Vec<ListContent> {
        let Some(own) = self.own.lists().into_iter().next() else {
            return Vec::new();
        };
        let mut found: Vec<ListContent> = lists
            .iter()
            .filter(|list| check_lists(list, &self.own.authority).is_ok())
            .flat_map(|list| ListContent::parse_all(Some(list)))
            .filter(|list| list.issuer == own.issuer)
            .collect();
        found.push(own);
        found
    }
}

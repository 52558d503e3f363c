//! The public facts about the later pseudonym keys of a jurisdiction
//! (docs/explanation/cryptography.md section 20). The keys themselves are in `bailiwick-threshold`.
//!
//! The first key has the number 1, and the later keys follow. A record's own minute decides which
//! key it may be stored under, so a scope needs only the keys that start before its last window
//! ends.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_types::Minute;
use serde::{Deserialize, Serialize};

use crate::canonical_fields;
use crate::request::{DisclosureRequest, ScopeLine};

pub use crate::compat::salt_marks::{mark, marked_keys};

/// The most keys that a jurisdiction can have, including the first. A scope has 256 lines, so it
/// then still has room for 16 accounts.
pub const KEYS: u16 = 16;
/// The least time between the moment that the vaults schedule a key and its start.
pub const NOTICE: Duration = Duration::from_mins(15);

/// A later key, as an approver's list of signers names it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[non_exhaustive]
pub struct KeySuccessor {
    /// The key's number, from 2.
    pub number: u16,
    /// The earliest minute at which it may start.
    pub not_before: Minute,
    /// A value that only this key gives.
    pub fingerprint: [u8; 16],
}

impl KeySuccessor {
    /// Describes a later key.
    pub fn new(number: u16, not_before: Minute, fingerprint: [u8; 16]) -> Self {
        Self {
            number,
            not_before,
            fingerprint,
        }
    }
}

canonical_fields!(KeySuccessor as "successor": number, not_before, fingerprint);

/// A later key that a quorum of each committee has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ScheduledKey {
    /// The key.
    pub key: KeySuccessor,
    /// The first minute whose events may be stored under it. It can still move forward, but never
    /// to less than [`NOTICE`] from the present.
    pub starts: Minute,
}

impl ScheduledKey {
    /// Creates an entry of a schedule.
    pub fn new(key: KeySuccessor, starts: Minute) -> Self {
        Self { key, starts }
    }
}

/// Returns the number of the newest key under which an event of `minute` may be stored.
pub fn key_at(schedule: &[ScheduledKey], minute: Minute) -> u16 {
    let started = schedule.iter().take_while(|entry| entry.starts <= minute);
    started.last().map_or(1, |entry| entry.key.number)
}

/// Returns the last minute that a scope covers.
pub fn last_minute(scope: &[ScopeLine]) -> Minute {
    let end = scope.iter().map(|line| line.to.0).max();
    Minute(end.unwrap_or(0).saturating_sub(1))
}

impl DisclosureRequest {
    /// Counts the subjects. The pseudonyms that one subject has under several keys count once.
    pub fn subject_count(&self) -> usize {
        let subjects: BTreeSet<_> = self.scope.iter().map(|line| line.subject).collect();
        subjects.len().div_ceil(usize::from(self.pseudonym_keys()))
    }
}

//! The public facts about the successors of a jurisdiction's pseudonym key (docs/cryptography.md
//! section 20). The keys themselves are in `bailiwick-threshold`.
//!
//! The first key has the number 1, and its successors follow. A record's own minute decides which key
//! it may be stored under, so a scope needs only the keys that start before its last window ends.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_types::Minute;
use serde::{Deserialize, Serialize};

use crate::keys::IdentityKey;
use crate::request::{DisclosureRequest, Purpose, ScopeLine};
use crate::signers::{Grant, Right};

/// The most keys that a jurisdiction can have, including the first. A scope has 256 lines, so it then
/// still has room for 16 accounts.
pub const KEYS: u16 = 16;
/// The least time between the moment that the vaults schedule a key and its start.
pub const NOTICE: Duration = Duration::from_secs(15 * 60);

/// The bytes of a salt that are followed by the number of keys.
const MARK: &[u8; 6] = b"pseudo";
/// The position of the mark in a salt.
const MARK_AT: usize = 24;

/// A successor, as an approver's list of signers names it.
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
    /// Describes a successor.
    pub fn new(number: u16, not_before: Minute, fingerprint: [u8; 16]) -> Self {
        Self {
            number,
            not_before,
            fingerprint,
        }
    }

    /// Returns the grant by which an approver says that it has this key. In place of a public key it
    /// has `fingerprint (16) || number (2) || not_before (4) || zeros`.
    pub fn to_grant(self) -> Grant {
        let mut key = [0; 32];
        key[..16].copy_from_slice(&self.fingerprint);
        key[16..18].copy_from_slice(&self.number.to_be_bytes());
        key[18..22].copy_from_slice(&self.not_before.0.to_be_bytes());
        let name = "successor".parse().expect("a word is a name");
        Grant::new(Right::PseudonymKey, name, IdentityKey(key))
    }

    /// Reads a grant that [`Self::to_grant`] has made. Returns `None` for another right.
    pub fn from_grant(grant: &Grant) -> Option<Self> {
        let (fingerprint, rest) = grant.key.0.split_first_chunk()?;
        let (number, rest) = rest.split_first_chunk()?;
        let not_before = Minute(u32::from_be_bytes(*rest.first_chunk()?));
        let successor = Self::new(u16::from_be_bytes(*number), not_before, *fingerprint);
        grant.is_of(Right::PseudonymKey).then_some(successor)
    }
}

/// A successor that a quorum of each committee has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ScheduledKey {
    /// The key.
    pub key: KeySuccessor,
    /// The first minute whose events may be stored under it. It can still move forward, but never to
    /// less than [`NOTICE`] from the present.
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

/// Notes in the salt of a request or a hold that its scope has each line under this many keys. A
/// salt for one key stays as it is.
pub fn mark(salt: &mut [u8; 32], keys: u16) {
    if keys > 1 {
        let (mark, count) = salt[MARK_AT..].split_at_mut(MARK.len());
        mark.copy_from_slice(MARK);
        count.copy_from_slice(&keys.to_be_bytes());
    }
}

/// Returns the number of keys that a salt claims.
pub fn marked_keys(salt: &[u8; 32]) -> u16 {
    match salt[MARK_AT..].strip_prefix(MARK) {
        Some(&[high, low]) => u16::from_be_bytes([high, low]).max(1),
        _ => 1,
    }
}

impl DisclosureRequest {
    /// Returns the number of pseudonym keys under which the scope names each subject. A search uses
    /// only the first key.
    ///
    /// # Security
    /// This is intake's claim. An approver checks it against the scope before it relies on it.
    pub fn pseudonym_keys(&self) -> u16 {
        match self.purpose {
            Purpose::Search => 1,
            Purpose::Identify | Purpose::History => marked_keys(&self.salt),
        }
    }

    /// Counts the subjects. The pseudonyms that one subject has under several keys count once.
    pub fn subject_count(&self) -> usize {
        let subjects: BTreeSet<_> = self.scope.iter().map(|line| line.subject).collect();
        subjects.len().div_ceil(usize::from(self.pseudonym_keys()))
    }
}

//! The shard's register of authorities and their officers. Each entry, as defined by
//! `bailiwick-policy`, is stored with the two people and the call-back that vouch for it. Verifiers
//! keep their own registers, and learn the digest of each change from the log.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::change::AuthorityChange;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::proposal::{AuthorityStatement, CallBack};
use bailiwick_policy::register::{
    AUTHORITIES as AUTHORITY_LIMIT, AuthorityEntry, Register, RegisterError,
};
use bailiwick_policy::vocabulary::AuthorityStatus;
use bailiwick_types::limits::HEADER_CLOCK_SKEW;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Name, Timestamp};
use serde::{Deserialize, Serialize};

use crate::Feature;
use crate::machine::{Machine, Stop};
use crate::rejection::ChangeRejection;
use crate::state::SHORT_PAGE;
use crate::state::rows::{page_after, parse, read, rows_between, write};
use crate::state::tables::AUTHORITIES;

/// How long a call-back counts as evidence. Staff and phone numbers change over time.
const CALL_BACK_AGE: Duration = Duration::from_hours(30 * 24);
/// The maximum number of authorities without [`Feature::LargeRegisters`].
const SMALL_REGISTER: usize = 4096;

/// An authority in the register, with the people who vouch for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthorityRow {
    /// The authority's entry.
    pub entry: AuthorityEntry,
    /// The call-back that verified the authority when it was enrolled.
    pub callback: Option<CallBack>,
    /// The person who proposed the entry.
    pub proposed_by: Name,
    /// The person who confirmed the entry.
    pub confirmed_by: Name,
    /// The log time at which the entry took effect.
    pub since: Timestamp,
}

/// Looks up an authority by name, regardless of its status.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn find(store: &dyn ReadStore, name: &Name) -> Result<Option<AuthorityRow>, StoreError> {
    read(store, AUTHORITIES, name.as_str().as_bytes())
}

/// Returns up to `limit` authorities whose names follow `after`, in order, and whether there are
/// more.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn page(
    store: &dyn ReadStore,
    after: Option<&Name>,
    limit: usize,
) -> Result<(Vec<AuthorityRow>, bool), StoreError> {
    let limit = limit.clamp(1, SHORT_PAGE);
    let after = after.map_or(&[][..], |name| name.as_str().as_bytes());
    let (rows, more) = page_after(store, AUTHORITIES, after, limit)?;
    let authorities = rows
        .iter()
        .map(|(_, row)| parse(AUTHORITIES, row))
        .collect::<Result<_, _>>()?;
    Ok((authorities, more))
}

fn decode_entry(statement: &AuthorityStatement) -> Result<AuthorityEntry, ChangeRejection> {
    let wrong = |reason: String| ChangeRejection::Entry { reason };
    let entry =
        AuthorityEntry::from_bytes(&statement.entry).map_err(|error| wrong(error.to_string()))?;
    if entry.name == statement.name {
        Ok(entry)
    } else {
        Err(wrong("authority.name: another one than stated".to_owned()))
    }
}

/// Checks that a proposed change of the register names the authority's current entry as the one
/// that it replaces.
pub(crate) fn check_follows(
    store: &dyn ReadStore,
    statement: &AuthorityStatement,
) -> Result<(), Stop> {
    let current = find(store, &statement.name)?.map(|row| row.entry.digest());
    if current == statement.replaces {
        Ok(())
    } else {
        Err(ChangeRejection::Replaced(statement.name.clone()).into())
    }
}

/// Checks that a proposed entry in the register of authorities is valid, and returns whether it
/// only takes rights away from the authority.
pub(crate) fn check(machine: &Machine<'_>, statement: &AuthorityStatement) -> Result<bool, Stop> {
    let entry = decode_entry(statement)?;
    let current = find(machine.reader(), &statement.name)?;
    if let Some(row) = &current {
        if row.entry == entry {
            return Err(ChangeRejection::Unchanged.into());
        }
        if entry.restricts(&row.entry) {
            return Ok(true);
        }
    }

    if entry.status == AuthorityStatus::Active {
        check_callback(machine.stamp, statement.callback.as_ref(), &entry)?;
    }

    let fault = if machine.has(Feature::LargeRegisters)? {
        conflict(machine.reader(), entry)?
    } else {
        small_register_fault(machine.reader(), entry)?
    };

    match fault.map(|error| error.to_string()) {
        Some(reason) => Err(ChangeRejection::Entry { reason }.into()),
        None => Ok(false),
    }
}

/// Returns why an entry does not fit into the register: the register is full, or another authority
/// has one of its keys or seals. It keeps only one page of rows in memory.
fn conflict(
    store: &dyn ReadStore,
    entry: AuthorityEntry,
) -> Result<Option<RegisterError>, StoreError> {
    let keys: BTreeSet<_> = entry.all_keys().collect();
    let can_conflict = !keys.is_empty() || !entry.seals.is_empty();

    // The count starts with this entry, whose stored row the loop skips.
    let mut count = 1;
    for row in rows_between(store, AUTHORITIES, Vec::new(), None, SHORT_PAGE) {
        let (name, row) = row?;
        if name[..] == *entry.name.as_str().as_bytes() {
            continue;
        }

        count += 1;
        if can_conflict {
            let other = parse::<AuthorityRow>(AUTHORITIES, &row)?.entry;
            if other.all_keys().any(|key| keys.contains(&key))
                || !other.seals.is_disjoint(&entry.seals)
            {
                return Ok(Register::new(vec![other, entry]).err());
            }
        }
    }

    // Additions that waited at the same time can overfill the register, whose entries must still
    // change.
    if count > AUTHORITY_LIMIT && find(store, &entry.name)?.is_none() {
        return Ok(Some(RegisterError::TooLarge(count, "authorities")));
    }

    Ok(Register::new(vec![entry]).err())
}

/// Validates the whole register with `entry` in it, for shards without [`Feature::LargeRegisters`].
fn small_register_fault(
    store: &dyn ReadStore,
    entry: AuthorityEntry,
) -> Result<Option<RegisterError>, StoreError> {
    let mut entries = Vec::new();
    for (_, row) in store.scan_prefix(AUTHORITIES, &[], SMALL_REGISTER)? {
        entries.push(parse::<AuthorityRow>(AUTHORITIES, &row)?.entry);
    }
    entries.retain(|other| other.name != entry.name);
    entries.push(entry);
    if entries.len() > SMALL_REGISTER {
        return Ok(Some(RegisterError::TooLarge(entries.len(), "authorities")));
    }
    Ok(Register::new(entries).err())
}

/// Checks that the authority was called back recently, at the contact in its entry.
fn check_callback(
    stamp: Timestamp,
    callback: Option<&CallBack>,
    entry: &AuthorityEntry,
) -> Result<(), ChangeRejection> {
    let wrong = |reason: &str| ChangeRejection::CallBack {
        reason: reason.to_owned(),
    };
    let callback = callback.ok_or_else(|| wrong("missing: nobody rang the authority"))?;
    if callback.contact != entry.contact_digest() {
        return Err(wrong("another contact than the entry's was rung"));
    }
    if callback.at > stamp.plus(HEADER_CLOCK_SKEW) || callback.at.plus(CALL_BACK_AGE) < stamp {
        return Err(wrong("in the future, or more than 30 days ago"));
    }
    Ok(())
}

/// Stores an authority's entry that two people have agreed on, and logs the change.
pub(crate) fn enter(
    machine: &mut Machine<'_>,
    statement: AuthorityStatement,
    proposed_by: Name,
    confirmed_by: Name,
) -> Result<(), Stop> {
    let entry = decode_entry(&statement)?;
    let change = AuthorityChange {
        authority: entry.name.clone(),
        digest: entry.digest(),
    };

    let key = statement.name.as_str().as_bytes();
    let before = find(machine.reader(), &statement.name)?;
    let row = AuthorityRow {
        entry,
        // A change that only takes rights away from an authority needs no new call-back, so keep
        // the previous one.
        callback: statement.callback.or(before.and_then(|row| row.callback)),
        proposed_by,
        confirmed_by,
        since: machine.stamp,
    };
    write(machine.store, AUTHORITIES, key, &row)?;
    machine.log(LeafContent::AuthorityChange(change))?;

    Ok(())
}

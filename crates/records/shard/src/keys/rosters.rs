//! Stores roster updates, and works out which member occupies each slot of a certificate
//! (docs/explanation/cryptography.md section 10).
//!
//! ```text
//! ChangeRoster -> replay the certificate's updates -> Roster::admit(update, stamp) -> leaf -> ROSTERS
//! ```
//! Each command replays the earlier updates and verifies their signatures, so it never has to trust
//! a stored row. An update has no effect until a day after its leaf. Other partitions keep verified
//! copies in a separate table, and use them only to check key certificates and rosters of signers.

use bailiwick_envelope::Canonical;
use bailiwick_envelope::authorisation::VALID_FOR;
use bailiwick_envelope::certificate::{Member, TrustRoster};
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::offer::LoggedUpdate;
use bailiwick_envelope::roster::{Roster, SignedRosterUpdate};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{KeyId, Role, Slot, Timestamp};

use super::certificates::{certificate_number, find_period};
use super::compat;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitioning::check_not_home;
use crate::rejection::CertificateRejection;
use crate::state::rows::{
    CertificateRow, MemberRow, PeriodRow, corrupt, decode_rows_by_id, parse, read_required,
    rows_after, tail_u32, write,
};
use crate::state::tables::{CERTIFICATES, COPIED_ROSTERS, PERIODS, ROSTERS, headers};

/// Returns whether a roster update changes this slot.
fn changes_slot(logged: &LoggedUpdate, role: Role, slot: Slot) -> bool {
    (logged.signed.update.role, logged.signed.update.slot) == (role, slot)
}

/// Builds a row's key: `certificate u32 | update u32`.
fn key(certificate: u32, update: u32) -> [u8; 8] {
    ((u64::from(certificate) << 32) | u64::from(update)).to_be_bytes()
}

/// Returns up to `limit` roster updates after the row key `after`, ordered by certificate and
/// number, each with its row key.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn page(
    store: &dyn ReadStore,
    after: Option<u64>,
    limit: usize,
) -> Result<Vec<(u64, LoggedUpdate)>, StoreError> {
    // Certificates are numbered from one.
    let after = after.unwrap_or_default().to_be_bytes();
    let rows = rows_after(store, ROSTERS, &after, limit)?;
    decode_rows_by_id(ROSTERS, &rows, u64::from_be_bytes)
}

/// Returns up to `limit` sessions of a key period whose numbers follow `after`, in order. A
/// successor needs these for re-supply.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn sessions_after(
    store: &dyn ReadStore,
    kid: KeyId,
    after: u32,
    limit: usize,
) -> Result<Vec<(u32, SessionHeader)>, StoreError> {
    let Some((period, _)) = find_period(store, &kid)? else {
        return Ok(Vec::new());
    };
    let table = headers(period);
    let rows = rows_after(store, table, &after.to_be_bytes(), limit)?;
    let session = |(key, header): &(Vec<u8>, Vec<u8>)| -> Result<_, StoreError> {
        let header = SessionHeader::from_bytes(header).map_err(|_| corrupt(table))?;
        Ok((tail_u32(table, key)?, header))
    };
    rows.iter().map(session).collect()
}

/// Returns a certificate's updates, in order.
fn load_updates(store: &dyn ReadStore, certificate: u32) -> Result<Vec<LoggedUpdate>, StoreError> {
    store
        .scan_prefix(ROSTERS, &certificate.to_be_bytes(), usize::MAX)?
        .iter()
        .map(|(_, row)| parse(ROSTERS, row))
        .collect()
}

/// Logs an update of a certificate's roster that enough members of both roles have signed.
pub(crate) fn change(
    machine: &mut Machine<'_>,
    signed: SignedRosterUpdate,
) -> Result<Outcome, Stop> {
    machine.check_not_frozen()?;
    let id = signed.update.certificate;
    let unknown = CertificateRejection::UnknownCertificate(id);
    let number = certificate_number(machine.reader(), &id)?.ok_or(unknown)?;
    let known = load_updates(machine.reader(), number)?;
    let same = known.iter().find(|row| row.signed.update == signed.update);
    if let Some(row) = same {
        let takes_effect_at = row.in_force_at();
        return Ok(Outcome::RosterChanged { takes_effect_at });
    }

    compat::check_roster_room(machine, known.len())?;
    let mut roster = replay(machine.reader(), number, known)?;
    roster
        .admit(signed.clone(), machine.stamp)
        .map_err(|error| CertificateRejection::Roster {
            reason: error.to_string(),
        })?;

    let row = LoggedUpdate {
        signed: signed.clone(),
        logged_at: machine.stamp,
    };
    let row_key = key(number, signed.update.number);
    write(machine.store, ROSTERS, &row_key, &row)?;
    machine.log(LeafContent::Roster(Box::new(signed)))?;

    let takes_effect_at = row.in_force_at();
    Ok(Outcome::RosterChanged { takes_effect_at })
}

/// Logs all updates again, in an audit log that continues under a new origin. A successor reads
/// only that log, and can verify its own update only after all earlier ones.
pub(crate) fn log_all(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    for certificate in 1..=machine.state.certificates {
        for update in load_updates(machine.reader(), certificate)? {
            machine.log(LeafContent::Roster(Box::new(update.signed)))?;
        }
    }
    Ok(())
}

/// Returns the number of approvers in the newest certificate, or 0 if there is none.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn approver_count(store: &dyn ReadStore) -> Result<usize, StoreError> {
    store
        .last(PERIODS)?
        .map_or(Ok(0), |(_, row)| approvers_of_period(&row))
}

/// Returns the number of approvers of a key period, given its encoded row.
pub(crate) fn approvers_of_period(row: &[u8]) -> Result<usize, StoreError> {
    let period: PeriodRow = parse(PERIODS, row)?;
    Ok(usize::from(
        period.workflow.members() + period.legal_review.members(),
    ))
}

/// Returns the updates of a certificate that this partition has copied from the home group.
fn copied_updates(
    store: &dyn ReadStore,
    certificate: u32,
) -> Result<Vec<LoggedUpdate>, StoreError> {
    store
        .scan_prefix(COPIED_ROSTERS, &certificate.to_be_bytes(), usize::MAX)?
        .iter()
        .map(|(_, row)| parse(COPIED_ROSTERS, row))
        .collect()
}

/// Returns the copied updates of one slot of the newest certificate, in order. The home group has
/// none.
pub(crate) fn copies_of_slot(
    machine: &Machine<'_>,
    role: Role,
    slot: Slot,
) -> Result<Vec<LoggedUpdate>, StoreError> {
    let mut updates = copied_updates(machine.reader(), machine.state.certificates)?;
    updates.retain(|update| changes_slot(update, role, slot));
    Ok(updates)
}

/// Returns whether this partition has copied an update.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn is_copied(store: &dyn ReadStore, logged: &LoggedUpdate) -> Result<bool, StoreError> {
    let update = &logged.signed.update;
    let Some(number) = certificate_number(store, &update.certificate)? else {
        return Ok(false);
    };
    let known = copied_updates(store, number)?;
    Ok(known.iter().any(|row| row.signed.update == *update))
}

/// Verifies an update from the home group's log, and stores it in another partition.
pub(crate) fn copy(machine: &mut Machine<'_>, logged: LoggedUpdate) -> Result<Outcome, Stop> {
    check_not_home(machine)?;
    if is_copied(machine.reader(), &logged)? {
        return Ok(Outcome::Accepted);
    }
    if logged.logged_at > machine.stamp.plus(VALID_FOR) {
        let reason = "the update's log time is in the future".to_owned();
        return Err(CertificateRejection::Roster { reason }.into());
    }

    let id = logged.signed.update.certificate;
    let unknown = CertificateRejection::UnknownCertificate(id);
    let number = certificate_number(machine.reader(), &id)?.ok_or(unknown)?;
    let known = copied_updates(machine.reader(), number)?;
    compat::check_roster_room(machine, known.len())?;
    replay(machine.reader(), number, known)?
        .admit(logged.signed.clone(), logged.logged_at)
        .map_err(|error| CertificateRejection::Roster {
            reason: error.to_string(),
        })?;

    let row_key = key(number, logged.signed.update.number);
    write(machine.store, COPIED_ROSTERS, &row_key, &logged)?;
    Ok(Outcome::Accepted)
}

/// Rebuilds a certificate's roster from its rows. A shard has no trust file, so it verifies the
/// certificate against the members that the certificate itself lists.
fn replay(
    store: &dyn ReadStore,
    certificate: u32,
    updates: Vec<LoggedUpdate>,
) -> Result<Roster, StoreError> {
    let row: CertificateRow = read_required(store, CERTIFICATES, &certificate.to_be_bytes())?;
    let stated = TrustRoster::stated_by(&row.certificate.body);
    let verified = row.certificate.verify(&stated);
    let mut roster = Roster::new(verified.map_err(|_| corrupt(CERTIFICATES))?);
    for update in updates {
        roster
            .admit(update.signed, update.logged_at)
            .map_err(|_| corrupt(ROSTERS))?;
    }
    Ok(roster)
}

/// Returns the number of a certificate's roster at time `at`, which is the number of updates in
/// force.
pub(crate) fn number_at(
    store: &dyn ReadStore,
    certificate: u32,
    at: Timestamp,
) -> Result<u32, StoreError> {
    let in_force = load_updates(store, certificate)?
        .iter()
        .filter(|update| update.in_force_at() <= at)
        .count();
    Ok(in_force as u32)
}

/// Returns the member in a slot at time `at`, given its original member `first`. Returns `None` if
/// the slot is vacant.
pub(crate) fn occupant_at(
    store: &dyn ReadStore,
    certificate: u32,
    role: Role,
    slot: Slot,
    first: Option<MemberRow>,
    at: Timestamp,
) -> Result<Option<MemberRow>, StoreError> {
    let in_force = load_updates(store, certificate)?
        .into_iter()
        .rfind(|update| changes_slot(update, role, slot) && update.in_force_at() <= at);
    Ok(match in_force {
        Some(last) => last.signed.update.successor.map(member_row),
        None => first,
    })
}

/// Returns every successor that an update has named for a slot, even if not yet in force. Any of
/// them may hold the slot's keys.
pub(crate) fn successors(
    store: &dyn ReadStore,
    certificate: u32,
    role: Role,
    slot: Slot,
) -> Result<Vec<MemberRow>, StoreError> {
    Ok(load_updates(store, certificate)?
        .into_iter()
        .filter(|update| changes_slot(update, role, slot))
        .filter_map(|update| update.signed.update.successor)
        .map(member_row)
        .collect())
}

/// Returns the fields of a member that a shard stores.
pub(crate) fn member_row(member: Member) -> MemberRow {
    MemberRow {
        name: member.name,
        identity: member.identity,
        reviewers: member.reviewers,
    }
}

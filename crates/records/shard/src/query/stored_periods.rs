//! Lists the key periods whose records must still open, and the approvers in office, from which
//! the margin of keys is computed.

use std::collections::BTreeSet;

use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{CertificateId, Role, Threshold, Timestamp};

use crate::cases::hold_rows;
use crate::keys::certificate_pages::{certificate_page, newest_certificate_number};
use crate::keys::{erasures, rosters};
use crate::state::rows::statistics;
use crate::{partitioning, period_end};

/// Returns the certificate, the index and both thresholds of each key period that has records which
/// have not expired, or are held. A home group does not know the records of other partitions, so it
/// then takes every period that has begun to have some.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn stored_periods(
    store: &dyn ReadStore,
    now: Timestamp,
) -> Result<Vec<(CertificateId, u16, [Threshold; 2])>, StoreError> {
    let is_partitioned = partitioning::count(store)? > 1;
    let with_records: BTreeSet<u32> = statistics(store)?
        .into_iter()
        .filter(|(_, statistics)| statistics.records > 0)
        .map(|(number, _)| number)
        .collect();

    let mut stored = Vec::new();
    for (number, period) in period_end::periods(store)? {
        if !(with_records.contains(&number) || is_partitioned && period.not_before <= now) {
            continue;
        }

        let end = erasures::load(store, number)?;
        let must_open = match &end.closed {
            Some((_, closed)) => !closed.holds.is_empty() || closed.others > 0,
            // Until a due period is closed, any hold may have records in it.
            None => now < period.erase_by || hold_rows::open_count(store)? > 0,
        };

        if must_open && end.shredded.is_none() && end.dropped.is_none() {
            let thresholds = Role::ALL.map(|role| period.threshold(role));
            stored.push((period.certificate, period.index, thresholds));
        }
    }

    Ok(stored)
}

/// Returns the committees of the newest key certificate, which takes up to 700 KB to read.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn newest_committees(store: &dyn ReadStore) -> Result<Option<TrustRoster>, StoreError> {
    let before = newest_certificate_number(store)?.saturating_sub(1);
    let (mut page, _) = certificate_page(store, before)?;
    Ok(page
        .pop()
        .map(|(_, newest)| TrustRoster::stated_by(&newest.certificate.body)))
}

/// Gives the slots of [`newest_committees`] to the successors that are in force at `now`.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn seat_successors(
    store: &dyn ReadStore,
    committees: &mut TrustRoster,
    now: Timestamp,
) -> Result<(), StoreError> {
    let newest = u64::from(newest_certificate_number(store)?) << 32;
    for (_, logged) in rosters::page(store, Some(newest), usize::MAX)? {
        if now < logged.in_force_at() {
            continue;
        }

        let update = logged.signed.update;
        let members = match update.role {
            Role::Workflow => &mut committees.workflow.members,
            Role::LegalReview => &mut committees.legal_review.members,
        };

        if let Some(successor) = update.successor
            && let Some(seat) = members.iter_mut().find(|seat| seat.slot == update.slot)
        {
            (seat.name, seat.identity) = (successor.name, successor.identity);
        }
    }

    Ok(())
}

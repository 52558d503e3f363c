//! Queries about the erasure of key periods: the progress of each period, the holds and requests
//! that still need one, and the keys whose destruction is overdue.

use bailiwick_envelope::closing::{ClosedPeriod, PeriodClosed, PeriodEnd};
use bailiwick_types::limits::MESSAGE_BYTES;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{KeyId, Timestamp};

use super::{is_due, periods};
use crate::keys::certificates::find_period;
use crate::keys::erasures::{ErasureRow, is_dropped, load};
use crate::state::SHORT_PAGE;
use crate::state::rows::{PeriodRow, ShardState, parse, read_required, rows_after, tail_u32};
use crate::state::tables::{ERASURES, PERIODS, STATE};

/// The size limit of a page of key periods, which is half a message. One period takes at most 150
/// KB. That covers the logged list of holds that need it, a second list that is being built, and
/// the statements of every approver that ever occupied a slot.
const PAGE_BYTES: usize = MESSAGE_BYTES / 2;

/// A summary of a jurisdiction's keys whose destruction is overdue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OverdueKeys {
    /// The number of approvers' keys, over all periods, that are due and not attested as destroyed.
    pub keys: u64,
    /// The time at which the oldest of those keys became due.
    pub since: Option<Timestamp>,
}

/// Returns the erasure progress of the key periods whose numbers follow `after`, oldest first. A
/// page has at most 256 periods and fills at most half a message. If there may be more, it also
/// returns the last number as a cursor.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn page(
    store: &dyn ReadStore,
    after: u32,
) -> Result<(Vec<PeriodEnd>, Option<u32>), StoreError> {
    let rows = rows_after(store, PERIODS, &after.to_be_bytes(), SHORT_PAGE)?;
    let mut views = Vec::new();
    let mut bytes = 0;
    let mut last = None;
    for (key, value) in &rows {
        let number = tail_u32(PERIODS, key)?;
        let end = store.get(ERASURES, &number.to_be_bytes())?;
        bytes += value.len() + end.as_ref().map_or(0, Vec::len);
        if bytes > PAGE_BYTES && last.is_some() {
            return Ok((views, last));
        }

        let end = end.map(|end| parse(ERASURES, &end)).transpose()?;
        views.push(period_end_view(
            parse(PERIODS, value)?,
            end.unwrap_or_default(),
        ));
        last = Some(number);
    }

    let next = if rows.len() == SHORT_PAGE { last } else { None };
    Ok((views, next))
}

fn period_end_view(period: PeriodRow, end: ErasureRow) -> PeriodEnd {
    PeriodEnd {
        kid: period.kid,
        certificate: period.certificate,
        not_after: period.not_after,
        erase_by: period.erase_by,
        closed: end.closed.map(|(_, closed)| closed),
        intents: end
            .intents
            .iter()
            .map(|(role, slot, _)| (*role, *slot))
            .collect(),
        attested: end.attested,
        shredded: end.shredded,
    }
}

/// Returns the holds and requests that still need the keys of a due key period according to this
/// replica, and the approvers that have announced their destruction. Returns `None` before that
/// list is logged, and while it is being updated.
///
/// A partition other than the home group closes no period. It returns an empty list for a lasting
/// period that has no records and has ended by the replica's own log time, so that none can follow.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn closing(store: &dyn ReadStore, kid: &KeyId) -> Result<Option<ClosedPeriod>, StoreError> {
    let Some((number, period)) = find_period(store, kid)? else {
        return Ok(None);
    };

    let state: ShardState = read_required(store, STATE, &[])?;
    if state.shard.partition > 0 {
        let is_empty =
            period.is_lasting() && is_due(store, number, period.erase_by, state.last_stamp)?;
        return Ok(is_empty.then(|| ClosedPeriod {
            closed: Some(PeriodClosed {
                kid: *kid,
                holds: Vec::new(),
                others: 0,
            }),
            intents: Vec::new(),
        }));
    }

    let row = load(store, number)?;
    let Some(closed) = row.last_closed(store, number)?.cloned() else {
        return Ok(None);
    };

    Ok(Some(ClosedPeriod {
        closed: Some(closed),
        intents: row
            .intents
            .iter()
            .map(|(role, slot, _)| (*role, *slot))
            .collect(),
    }))
}

/// Returns whether the group knows this period as a lasting one.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn is_lasting(store: &dyn ReadStore, kid: &KeyId) -> Result<bool, StoreError> {
    Ok(find_period(store, kid)?.is_some_and(|(_, period)| period.is_lasting()))
}

/// Returns whether the group has deleted a period's records. Once it has, a partition finishes the
/// deletion without the home group.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn has_dropped(store: &dyn ReadStore, kid: &KeyId) -> Result<bool, StoreError> {
    match find_period(store, kid)? {
        Some((number, _)) => is_dropped(store, number),
        None => Ok(false),
    }
}

/// Counts the approvers' keys whose destruction is overdue at `now`. A period that can no longer be
/// decrypted is not counted, even if some approvers never attested.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn overdue_keys(store: &dyn ReadStore, now: Timestamp) -> Result<OverdueKeys, StoreError> {
    let mut overdue = OverdueKeys::default();
    for (number, period) in periods(store)? {
        if now < period.erase_by {
            continue;
        }
        let row = load(store, number)?;
        let missing = row.missing_attestations(&period);
        if missing > 0 && !row.is_unreadable(&period) {
            let since = overdue.since.unwrap_or(period.erase_by);
            overdue.since = Some(since.min(period.erase_by));
            overdue.keys += missing;
        }
    }
    Ok(overdue)
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::Signature;
    use bailiwick_envelope::closing::{HOLDS_OF_A_PERIOD, HeldInPeriod};
    use bailiwick_envelope::erasure::ErasureAttestation;
    use bailiwick_envelope::roster::ROSTER_UPDATES;
    use bailiwick_types::store::MemoryStore;
    use bailiwick_types::{CertificateId, Digest, HoldId, Role, Slot, Threshold, codec};

    use super::*;
    use crate::state::rows::write;

    /// Builds the largest possible erasure row of a period.
    fn longest(kid: KeyId) -> ErasureRow {
        let holds = (0..=u8::MAX).map(|hold| HeldInPeriod {
            hold: HoldId([hold; 32]),
            count: 1,
            root: Digest::default(),
        });
        let found = PeriodClosed {
            kid,
            holds: holds.collect(),
            others: 0,
        };
        assert_eq!(found.holds.len(), HOLDS_OF_A_PERIOD);

        let attestation = ErasureAttestation {
            kid,
            role: Role::Workflow,
            slot: Slot::new(1).expect("a slot"),
            signature: Signature([0; 64]),
        };

        ErasureRow {
            closed: Some((Timestamp(0), found)),
            attested: vec![attestation; 14 + ROSTER_UPDATES],
            ..ErasureRow::default()
        }
    }

    /// Paging must work, because an approver destroys no keys until it has read all periods.
    #[test]
    fn each_period_is_read_once_and_in_messages() {
        let mut store = MemoryStore::default();
        let two = Threshold::new(2, 3).expect("2 of 3");
        let kids: Vec<KeyId> = (1..=200).map(|number| KeyId([number; 32])).collect();
        for (number, kid) in (1u32..).zip(&kids) {
            let period = PeriodRow {
                certificate_number: 1,
                certificate: CertificateId([1; 32]),
                index: 0,
                kid: *kid,
                not_before: Timestamp(0),
                not_after: Timestamp(1),
                erase_by: Timestamp(2),
                workflow: two,
                legal_review: two,
            };

            let key = number.to_be_bytes();
            write(&mut store, PERIODS, &key, &period).expect("memory");
            write(&mut store, ERASURES, &key, &longest(*kid)).expect("memory");
        }

        let mut after = Some(0);
        let mut read = Vec::new();
        let mut pages = 0;
        while let Some(last) = after {
            let (views, next) = page(&store, last).expect("memory");
            let bytes = views.iter().map(|view| {
                let end = codec::encode(&(&view.closed, &view.attested));
                end.expect("encodes").len()
            });
            assert!(bytes.sum::<usize>() <= PAGE_BYTES);

            read.extend(views.iter().map(|view| view.kid));
            (after, pages) = (next, pages + 1);
        }

        assert_eq!(read, kids);
        assert!(pages > 1, "{pages}");
    }
}

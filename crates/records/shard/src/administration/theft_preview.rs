//! Tells an operator what the declaration of a theft would do, because it cannot be withdrawn.

use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::theft::{DeclaredTheft, Sender, Theft, TheftPreview};
use bailiwick_types::Timestamp;
use bailiwick_types::store::{ReadStore, StoreError};

use super::enrolment::all_enrolments;
use super::thefts::{declared, marks_session};
use crate::keys::live_periods;
use crate::state::rows::{ManifestRow, SessionRow, parse};
use crate::state::tables::{manifests, sessions};

/// The most blocks that a preview counts, so that it answers in time during an incident.
const COUNTED_BLOCKS: usize = 50_000;

/// Counts the records that `theft` would mark if it were declared at `now`, and lists the services
/// of its kind that the shard's state names.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn preview(
    store: &dyn ReadStore,
    theft: &Theft,
    now: Timestamp,
) -> Result<TheftPreview, StoreError> {
    let mut preview = TheftPreview::default();
    let is_edge = theft.sender == Sender::Edge;
    for earlier in declared(store)? {
        if earlier.theft.sender == theft.sender {
            preview.known_names.insert(earlier.theft.name);
        }
    }

    for enrolled in all_enrolments(store)? {
        if is_edge && let Enrolment::Edge { name, .. } = enrolled {
            preview.known_names.insert(name);
        }
    }

    let planned = DeclaredTheft::new(theft.clone(), now);
    let mut blocks_left = COUNTED_BLOCKS;
    for (period, _) in live_periods::all(store)? {
        for (key, row) in store.scan_prefix(sessions(period), &[], usize::MAX)? {
            let session: SessionRow = parse(sessions(period), &row)?;
            if marks_session(&planned, &session) && !preview.has_more {
                let blocks = store.scan_prefix(manifests(period), &key, blocks_left + 1)?;
                preview.has_more = blocks.len() > blocks_left;
                for (_, row) in blocks.iter().take(blocks_left) {
                    let block: ManifestRow = parse(manifests(period), row)?;
                    let count = u64::from(block.manifest.count);
                    preview.records += count.saturating_sub(block.dropped.len() as u64);
                }

                blocks_left = blocks_left.saturating_sub(blocks.len());
            }

            // A stolen edge has often been removed already.
            if is_edge {
                preview.known_names.insert(session.edge);
            }
        }
    }

    Ok(preview)
}

//! The terms of retention that apply in this group. A further partition gets them from the home
//! group, as [`crate::retention::partitioned`] describes.

use bailiwick_envelope::proposal::{PolicyStatement, RetentionTerms};
use bailiwick_types::Timestamp;
use bailiwick_types::store::{ReadStore, StoreError};
use serde::{Deserialize, Serialize};

use super::changes::policy_terms;
use crate::partitioning::layout;
use crate::rejection::RetentionRejection;
use crate::state::rows::{ShardState, read};
use crate::state::tables::{DELETION, STATE};

/// The home group's latest permission to delete records.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct DeletionRow {
    /// A counter that grows with the home group's audit log, as it was when the home group allowed
    /// this partition to delete records.
    pub(crate) leaves: u64,
    pub(crate) policy: PolicyStatement,
    pub(crate) until: Timestamp,
}

/// Returns the retention terms by which this group deletes records at `now`, which are the
/// policy's. In a partitioned jurisdiction, they apply only while the home group's permission to
/// delete lasts.
pub(crate) fn retention_terms(
    store: &dyn ReadStore,
    now: Timestamp,
) -> Result<Result<RetentionTerms, RetentionRejection>, StoreError> {
    let layout = layout(store)?;

    // A group that was alone goes on by its own policy and holds, so that a growth interrupts
    // nothing.
    let is_independent = layout.count() == 1
        || (layout.first() == 1
            && read::<ShardState>(store, STATE, &[])?
                .is_some_and(|state| state.shard.partition == 0));
    let stated = if is_independent {
        policy_terms(store)?.retention
    } else {
        let row: Option<DeletionRow> = read(store, DELETION, &[])?;
        let Some(row) = row.filter(|row| now < row.until) else {
            return Ok(Err(RetentionRejection::Partitioned));
        };
        row.policy.terms.retention
    };

    Ok(stated.ok_or(RetentionRejection::NoTerms))
}

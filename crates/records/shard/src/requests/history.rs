//! Finds the audit log's leaves about one request, for its timeline.
//!
//! A request's rows already have the positions of most of its leaves. The others are listed in
//! `CASE_LEAVES` once the shard has `Feature::RequestHistory`, so the history of an older request
//! may lack its end.

use std::collections::BTreeSet;

use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_types::RequestId;
use bailiwick_types::store::{ReadStore, StoreError};

use super::triage_row;
use crate::cases::request_rows;
use crate::log::leaf;
use crate::state::PAGE;
use crate::state::rows::array;
use crate::state::tables::CASE_LEAVES;

/// Returns the leaves about a request, oldest first, or `None` if the request is unknown.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn history(
    store: &dyn ReadStore,
    id: RequestId,
) -> Result<Option<Vec<OpenedLeaf>>, StoreError> {
    let Some(row) = request_rows::load(store, &id)? else {
        return Ok(None);
    };

    let mut indexes = BTreeSet::from([row.leaf_index]);
    indexes.extend(row.decisions.iter().map(|logged| logged.leaf_index));
    indexes.extend(row.releases.iter().map(|(_, _, index)| *index));
    if let Some(case) = triage_row::load(store, &id)? {
        indexes.extend(case.assessments.iter().map(|logged| logged.leaf_index));
        indexes.extend(case.statements.iter().map(|logged| logged.leaf_index));
        indexes.extend(case.panel.iter().map(|logged| logged.leaf_index));
    }

    for (_, index) in store.scan_prefix(CASE_LEAVES, &id.0, PAGE)? {
        indexes.insert(u64::from_be_bytes(array(CASE_LEAVES, &index)?));
    }

    let mut leaves = Vec::new();
    for index in indexes {
        leaves.extend(leaf(store, index)?.filter(|leaf| leaf.content.request() == Some(id)));
    }

    Ok(Some(leaves))
}

//! Finds the audit log's leaves about one request, for its timeline.
//!
//! A request's rows already have the positions of most of its leaves. The others are listed in
//! `CASE_LEAVES` once the shard has [`Feature::RequestHistory`], so the history of an older request
//! may lack its end.

use std::collections::BTreeSet;

use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_types::RequestId;
use bailiwick_types::store::{ReadStore, StoreError, WriteStore};

use super::triage_row;
use crate::compat::{Feature, has_feature};
use crate::query::{PAGE, leaf};
use crate::state::rows::array;
use crate::state::tables::CASE_LEAVES;

/// Lists a new leaf under its request, unless the request's rows keep its position.
pub(crate) fn note(
    store: &mut dyn WriteStore,
    content: &LeafContent,
    index: u64,
) -> Result<(), StoreError> {
    let is_listed = matches!(
        content,
        LeafContent::Decision(_)
            | LeafContent::SecondLook(_)
            | LeafContent::MemberRefusal(_)
            | LeafContent::Refusal { .. }
            | LeafContent::Recall { .. }
            | LeafContent::Delivery { .. }
    );
    match content.request() {
        Some(request) if is_listed && has_feature(&*store, Feature::RequestHistory)? => {
            let index = index.to_be_bytes();
            store.put(CASE_LEAVES, &[&request.0[..], &index].concat(), &index)
        }
        _ => Ok(()),
    }
}

/// Returns the leaves about a request, oldest first, or `None` if the request is unknown.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn history(
    store: &dyn ReadStore,
    id: RequestId,
) -> Result<Option<Vec<OpenedLeaf>>, StoreError> {
    let Some(row) = super::load(store, &id)? else {
        return Ok(None);
    };
    let mut indexes = BTreeSet::from([row.leaf_index]);
    indexes.extend(row.decisions.iter().map(|one| one.leaf_index));
    indexes.extend(row.releases.iter().map(|(_, _, index)| *index));
    if let Some(case) = triage_row::load(store, &id)? {
        indexes.extend(case.assessments.iter().map(|one| one.leaf_index));
        indexes.extend(case.statements.iter().map(|(_, index)| *index));
        indexes.extend(case.panel.iter().map(|(_, _, index)| *index));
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

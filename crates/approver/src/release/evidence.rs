//! What vaults show of records, in the shape in which the checks take it. Nothing is verified here.

use bailiwick_api::evidence::Evidence;
use bailiwick_api::log::ProvenLeaf;
use bailiwick_disclosure::{EvidenceBlock, EvidencePage};

/// A page of a home group's list, or of one voter's own.
pub(crate) fn evidence_page(page: Evidence) -> EvidencePage {
    partition_page(page, Vec::new())
}

/// A page of evidence, with the leaf of each block where its partition's log lists them.
pub(super) fn partition_page(page: Evidence, leaves: Vec<ProvenLeaf>) -> EvidencePage {
    let logged = leaves
        .into_iter()
        .map(Some)
        .chain(std::iter::repeat_with(|| None));
    EvidencePage {
        sessions: page.sessions,
        blocks: page
            .blocks
            .into_iter()
            .zip(logged)
            .map(|(block, logged)| EvidenceBlock {
                manifest: block.manifest,
                signature: block.signature,
                logged,
            })
            .collect(),
        records: page.records,
    }
}

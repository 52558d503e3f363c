//! Converts the vaults' replies about selected records into the types that the release checks take.
//! Nothing is verified here.

use bailiwick_envelope::evidence::{Evidence, ProvenLeaf};
use bailiwick_release_checks::{EvidenceBlock, EvidencePage};

/// Converts a page of the home group's selection, or of a single voter's selection.
pub(crate) fn evidence_page(page: Evidence) -> EvidencePage {
    partition_page(page, Vec::new())
}

/// Converts a page of evidence, and attaches to each block its leaf from the partition's log, if
/// there is one.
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

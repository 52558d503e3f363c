//! The evidence that a vault sends to an approver to prove the records of a selection. It is plain,
//! untrusted data until [`crate::checks::LabelVerifier`] turns it into
//! [`crate::checks::VerifiedLabels`].

use bailiwick_envelope::Signature;
use bailiwick_envelope::block::BatchManifest;
use bailiwick_envelope::evidence::{EvidenceRecord, ProvenLeaf};
use bailiwick_envelope::header::SessionHeader;
use serde::{Deserialize, Serialize};

/// The maximum number of records in one page of evidence.
pub const PAGE_RECORDS: usize = 1024;

/// One page of a selection's records, with the session headers and block manifests that prove them.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct EvidencePage {
    /// The header of each session in this page, once each. A header from an earlier page may be
    /// repeated.
    pub sessions: Vec<SessionHeader>,
    /// The manifest of each block in this page, once each. A manifest from an earlier page may be
    /// repeated.
    pub blocks: Vec<EvidenceBlock>,
    /// At most [`PAGE_RECORDS`] records in the selection's order, continuing from the previous
    /// page.
    pub records: Vec<EvidenceRecord>,
}

/// A block's signed manifest, which commits to the block's records.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct EvidenceBlock {
    /// The manifest.
    pub manifest: BatchManifest,
    /// The edge's signature of the manifest.
    pub signature: Signature,
    /// The block's leaf in its partition's log. It is `None` for the home group, whose log lists no
    /// blocks.
    pub logged: Option<ProvenLeaf>,
}

//! The forms in which a vault presents records. Approvers get each record's label with proof that
//! an edge signed it, but no ciphertext. The recipient gets the ciphertexts. All of this data is
//! untrusted until it is verified.

use bailiwick_types::{Category, Digest, KeyId, Minute, RecordId, SessionId};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::block::BatchManifest;
use crate::header::SessionHeader;
use crate::keys::Signature;
use crate::label::Label;
use crate::leaf::OpenedLeaf;

/// A leaf of an audit log with its inclusion proof.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProvenLeaf {
    /// The leaf's index in the log.
    pub index: u64,
    /// The leaf's content and salts.
    pub leaf: OpenedLeaf,
    /// The inclusion proof, starting with the leaf's sibling. The verifier must know the tree's
    /// size.
    pub proof: Vec<Digest>,
}

/// One page of a selection's records for approvers, with the session headers and block manifests
/// that prove them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    /// The header of each session in this page, once each.
    pub sessions: Vec<SessionHeader>,
    /// The manifest of each block in this page, once each.
    pub blocks: Vec<EvidenceBlock>,
    /// The records, in the selection's order.
    pub records: Vec<EvidenceRecord>,
}

/// A block's signed manifest, which commits to the block's records.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EvidenceBlock {
    /// The manifest.
    pub manifest: BatchManifest,
    /// The edge's signature of the manifest.
    pub signature: Signature,
}

/// A selected record without its ciphertext, which an approver never needs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EvidenceRecord {
    /// The record's index in its partition's part of the selection, counted from 0. With one
    /// partition, this is its index in the whole selection.
    pub index: u32,
    /// The record's label.
    pub label: Label,
    /// The commitment to the record's plaintext.
    pub alpha: Digest,
    /// The SHA-256 of the record's ciphertext.
    pub ciphertext_hash: Digest,
    /// The inclusion proof of the record's leaf under the manifest's root, starting with its
    /// sibling.
    pub proof: Vec<Digest>,
}

/// One page of the selected records in a partition other than the home group, with proofs from that
/// partition's log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartPage {
    /// The leaf in which the partition logged its part of the selection.
    pub part: ProvenLeaf,
    /// The partition's selected records. Their indices count within this partition's part of the
    /// selection.
    pub evidence: Evidence,
    /// The leaf of each block, in the order of the evidence's blocks.
    pub blocks: Vec<ProvenLeaf>,
}

/// A list of a subject's records that can be made without decrypting any of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LabelList {
    /// Each record's kind, the first minute of its UTC day, and its id, ordered by day and then by
    /// id. The list covers whole days, even if the requested window does not.
    pub labels: Vec<(Category, Minute, RecordId)>,
    /// Whether there are more records than are listed.
    pub more: bool,
}

/// One page of a released selection's ciphertexts, for the recipient.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ciphertexts {
    /// The records, in the selection's order.
    pub records: Vec<CiphertextRecord>,
    /// The key period of each session in this page, ordered by session id.
    pub periods: Vec<(SessionId, KeyId)>,
}

/// A record with its ciphertext.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CiphertextRecord {
    /// The record's index in the selection.
    pub index: u32,
    /// The record's label.
    pub label: Label,
    /// The commitment to the record's plaintext.
    pub alpha: Digest,
    /// The AES-256-GCM encryption of the random value `rho` and the padded plaintext.
    pub ciphertext: Bytes,
}

/// The records that match a search's tokens, for the search's recipient.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoundRecords {
    /// The matching records, one for each subject and minute. Every subject found appears once
    /// before any appears a second time.
    pub records: Vec<RecordOfToken>,
    /// Whether there are more matches. Asking with fewer tokens at a time returns more matches for
    /// each.
    pub more: bool,
}

/// A record that matches a search token. Together with the values that produce the token, it makes
/// a [`FoundRecord`](crate::search::FoundRecord).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordOfToken {
    /// The index of the entry in the search's selection for which the token was made.
    pub index: u32,
    /// The session's header.
    pub header: SessionHeader,
    /// The manifest of the record's block.
    pub manifest: BatchManifest,
    /// The edge's signature of the manifest.
    pub signature: Signature,
    /// The record's label, whose subject is the person found.
    pub label: Label,
    /// The commitment to the record's plaintext.
    pub alpha: Digest,
    /// The ciphertext, followed by the search token.
    pub ciphertext: Bytes,
    /// The inclusion proof of the record's leaf under the manifest's root, starting with its
    /// sibling.
    pub proof: Vec<Digest>,
}

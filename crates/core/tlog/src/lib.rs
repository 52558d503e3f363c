//! Merkle log, checkpoints, proofs and cosignatures of one transparency log.
//!
//! Other programs meet this crate's types in the signatures of `bailiwick-client`.
//!
//! | module | specification |
//! |---|---|
//! | [`hash`], [`log`], [`verify`] | RFC 6962 section 2.1; verification as in RFC 9162 sections 2.1.3.2 and 2.1.4.2 |
//! | [`range`] | subtrees of RFC 6962 section 2.1, for leaves that follow each other |
//! | [`checkpoint`] | C2SP `tlog-checkpoint` |
//! | [`note`], [`signed`] | C2SP `signed-note` |
//! | [`cosignature`] | C2SP `tlog-cosignature`, `cosignature/v1` |
//! | [`witness`], [`submission`] | the append-only rule of C2SP `tlog-witness`, and its `add-checkpoint` |
//! | [`tiles`] | C2SP `tlog-tiles` |
//! | [`policy`] | C2SP `tlog-policy` |
//!
//! This crate is pure: it reads no clock, file, socket or random source, and it stores nothing. The
//! caller stores the subtree hashes that [`append`] returns, and provides them again through
//! [`NodeReader`]. The caller also decides what a leaf means, who may append one, and which signers
//! are enough.

pub mod checkpoint;
pub mod cosignature;
#[cfg(feature = "full")]
pub mod difference;
#[cfg(feature = "full")]
pub mod fork;
pub mod hash;
pub mod log;
pub mod note;
#[cfg(feature = "full")]
pub mod policy;
pub mod range;
pub mod signed;
#[cfg(feature = "full")]
pub mod submission;
#[cfg(feature = "full")]
pub mod tiles;
pub mod tree;
pub mod verify;
#[cfg(feature = "full")]
pub mod witness;

pub use checkpoint::{
    Checkpoint, CheckpointError, MAX_CHECKPOINT_BYTES, MAX_EXTENSION_BYTES, MAX_ORIGIN_BYTES,
};
pub use cosignature::{MAX_TIME_SECONDS, cosign, cosign_note, verify_cosignature};
#[cfg(feature = "full")]
pub use difference::{Change, Comparison, Difference};
#[cfg(feature = "full")]
pub use fork::ForkProof;
pub use hash::{HASH_BYTES, Hash, empty_root, leaf_hash, node_hash, sha256};
pub use log::{
    MAX_PROOF_HASHES, MAX_TREE_SIZE, NodeReader, ProofError, StoredNode, append, prove_consistency,
    prove_inclusion, root,
};
pub use note::{
    KeyType, MAX_NAME_BYTES, MAX_SIGNATURE_BYTES, NoteSignature, NoteSignatureError, NoteVerifier,
    NoteVerifierError,
};
#[cfg(feature = "full")]
pub use policy::{LogPolicy, NotTrusted, PolicyError};
#[cfg(feature = "full")]
pub use range::prove_range;
pub use range::range_root;
pub use signed::{
    AddSignatureError, MAX_NOTE_BYTES, MAX_SIGNATURES, NoteError, NoteVerifyError, SignError,
    SignedCheckpoint, sign_checkpoint,
};
#[cfg(feature = "full")]
pub use submission::{MAX_SUBMISSION_BYTES, NotAdded, Submission, SubmissionError};
#[cfg(feature = "full")]
pub use tiles::{Tile, TileKind, TreeEdge};
pub use tree::{MerkleTree, chunk_roots};
pub use verify::{InclusionVerifier, VerifyError, verify_consistency, verify_inclusion};
#[cfg(feature = "full")]
pub use witness::WitnessState;

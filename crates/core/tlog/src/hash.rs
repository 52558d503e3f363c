//! The three hashes of RFC 6962 section 2.1 over SHA-256.
//!
//! A leaf and an inner node are told apart by their first byte, so that no
//! leaf can be passed off as a node, or a node as a leaf.

use aws_lc_rs::digest::{SHA256, digest};
use bailiwick_hashing::sha256_each;

/// Bytes of a hash.
pub const HASH_BYTES: usize = 32;

/// A SHA-256 hash: of a leaf, of a subtree, or of a whole tree.
pub type Hash = [u8; HASH_BYTES];

/// RFC 6962 section 2.1: the first byte hashed for a leaf.
const LEAF_PREFIX: u8 = 0x00;

/// RFC 6962 section 2.1: the first byte hashed for an inner node.
const NODE_PREFIX: u8 = 0x01;

/// Computes the SHA-256 of a message. The library used here has optimised code even for processors
/// without SHA instructions, where it takes half the time of a plain implementation.
#[must_use]
pub fn sha256(message: &[u8]) -> Hash {
    digest(&SHA256, message)
        .as_ref()
        .try_into()
        .expect("SHA-256 has 32 bytes")
}

/// Computes the hash of one leaf: `SHA-256(0x00 || data)`.
#[must_use]
pub fn leaf_hash(data: &[u8]) -> Hash {
    sha256(&[&[LEAF_PREFIX], data].concat())
}

/// Computes the hash of an inner node: `SHA-256(0x01 || left || right)`.
#[must_use]
pub fn node_hash(left: &Hash, right: &Hash) -> Hash {
    let mut block = [NODE_PREFIX; 1 + 2 * HASH_BYTES];
    block[1..=HASH_BYTES].copy_from_slice(left);
    block[1 + HASH_BYTES..].copy_from_slice(right);
    sha256(&block)
}

/// Computes [`node_hash`] of each pair of nodes, several at once. An unpaired last node is left
/// out.
pub(crate) fn parents(nodes: &[Hash]) -> Vec<Hash> {
    let (pairs, _) = nodes.as_chunks::<2>();
    // The caller may append the unpaired node.
    let mut parents = Vec::with_capacity(nodes.len().div_ceil(2));
    parents.resize(pairs.len(), [0; HASH_BYTES]);
    sha256_each(&mut parents, &mut |index, message| {
        message.raw(&[NODE_PREFIX]).raw(pairs[index].as_flattened());
    });
    parents
}

/// Returns the root of the empty tree: `SHA-256()`.
#[must_use]
pub fn empty_root() -> Hash {
    sha256(&[])
}

//! A literal, recursive implementation of RFC 6962 sections 2.1, 2.1.1 and 2.1.2, used as a
//! reference in tests.

use bailiwick_tlog::Hash;
use sha2::{Digest, Sha256};

/// Computes the RFC's tree hash `MTH(D[n])` over leaf hashes.
pub(crate) fn tree_hash(leaves: &[Hash]) -> Hash {
    match leaves {
        [] => Sha256::digest([]).into(),
        [leaf] => *leaf,
        _ => {
            let (left, right) = leaves.split_at(split_point(leaves.len()));
            Sha256::digest([&[1][..], &tree_hash(left), &tree_hash(right)].concat()).into()
        }
    }
}

/// Computes the RFC's inclusion proof `PATH(m, D[n])`.
pub(crate) fn path(index: usize, leaves: &[Hash]) -> Vec<Hash> {
    if leaves.len() == 1 {
        return Vec::new();
    }
    let k = split_point(leaves.len());
    let (left, right) = leaves.split_at(k);
    let (mut proof, other) = if index < k {
        (path(index, left), tree_hash(right))
    } else {
        (path(index - k, right), tree_hash(left))
    };
    proof.push(other);
    proof
}

/// Computes the RFC's `SUBPROOF(m, D[n], known)`. With `is_complete_subtree` set, this is the
/// consistency proof `PROOF(m, D[n])`.
pub(crate) fn subproof(old: usize, leaves: &[Hash], is_complete_subtree: bool) -> Vec<Hash> {
    if old == leaves.len() {
        return if is_complete_subtree {
            Vec::new()
        } else {
            vec![tree_hash(leaves)]
        };
    }

    let k = split_point(leaves.len());
    let (left, right) = leaves.split_at(k);
    let (mut proof, other) = if old <= k {
        (subproof(old, left, is_complete_subtree), tree_hash(right))
    } else {
        (subproof(old - k, right, false), tree_hash(left))
    };
    proof.push(other);

    proof
}

fn split_point(length: usize) -> usize {
    let mut k = 1;
    while k * 2 < length {
        k *= 2;
    }
    k
}

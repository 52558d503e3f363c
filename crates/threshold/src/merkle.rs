//! Computes the Merkle root of a block's leaves for the edge's manifest, following RFC 6962 section
//! 2.1. Verifiers use [`bailiwick_envelope::block::block_root`], and a test checks that both agree.
//! This copy exists because the crate does not depend directly on `bailiwick-tlog`.

use crate::prf::sha256;

/// Computes the root over leaf hashes in place. The list must not be empty, and a block never is.
pub(crate) fn root(mut level: Vec<[u8; 32]>) -> [u8; 32] {
    while level.len() > 1 {
        let pairs = level.len() / 2;
        for pair in 0..pairs {
            let mut message = [1; 65];
            message[1..33].copy_from_slice(&level[2 * pair]);
            message[33..].copy_from_slice(&level[2 * pair + 1]);
            level[pair] = sha256(&message);
        }
        // An unpaired last node moves up one level unchanged.
        if level.len() % 2 == 1 {
            level[pairs] = level[level.len() - 1];
        }
        level.truncate(level.len().div_ceil(2));
    }
    level[0]
}

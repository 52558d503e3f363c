//! Strict verification of Ed25519 signatures, with AWS-LC.
//!
//! A stored log must replay with the same results, so this accepts exactly the signatures that
//! `verify_strict` of `ed25519-dalek` does. Both libraries require a canonical scalar, and compare
//! the encoding of `[s]B - [k]A` with `R`, without the cofactor. Only `verify_strict` also refuses
//! an `A` or an `R` of small order, so this module adds that check.
//!
//! One difference remains. AWS-LC may refuse a key whose `y` is not reduced. Such a `y` is below
//! 19, so its point either has small order, or has a private key that nobody knows.

use aws_lc_rs::signature::{ED25519, UnparsedPublicKey};

/// The upper half of the field's prime, `p = 2^255 - 19`.
const TOP: u128 = u128::MAX >> 1;

/// Each `y` that encodes a point of small order, as its upper and its lower half.
const SMALL_ORDER: [(u128, u128); 7] = [
    (0, 0),
    (0, 1),
    // These are `p - 1`, `p` and `p + 1`.
    (TOP, u128::MAX - 19),
    (TOP, u128::MAX - 18),
    (TOP, u128::MAX - 17),
    // The four points of order 8 share two values.
    (
        0x05fc_536d_8802_38b1_3933_c6d3_05ac_dfd5,
        0xf098_eff2_89f4_c345_b027_b2c2_8f95_e826,
    ),
    (
        0x7a03_ac92_77fd_c74e_c6cc_392c_fa53_202a,
        0x0f67_100d_760b_3cba_4fd8_4d3d_706a_17c7,
    ),
];

/// Returns whether `key` has signed `message`.
pub(crate) fn is_strictly_valid(key: &[u8; 32], message: &[u8], signature: &[u8; 64]) -> bool {
    !has_small_order(key.as_chunks().0)
        && !has_small_order(signature.as_chunks().0)
        && UnparsedPublicKey::new(&ED25519, key)
            .verify(message, signature)
            .is_ok()
}

/// Checks the point that is encoded in the first two of `halves`. Its last bit is the sign of `x`.
fn has_small_order(halves: &[[u8; 16]]) -> bool {
    let [lower, upper] = [halves[0], halves[1]].map(u128::from_le_bytes);
    SMALL_ORDER.contains(&(upper & TOP, lower))
}

#[cfg(test)]
mod tests;

//! Compares our verifier with that of earlier releases on the edge cases of Ed25519.

use curve25519_dalek::constants::EIGHT_TORSION;
use curve25519_dalek::edwards::CompressedEdwardsY;
use curve25519_dalek::{EdwardsPoint, Scalar};
use ed25519_dalek::{Signature, VerifyingKey};
use sha2::{Digest, Sha512};

use super::*;

/// Returns whether both verifiers accept a signature, and fails if they disagree.
fn both_accept(key: &[u8; 32], message: &[u8], signature: &[u8; 64]) -> bool {
    let earlier = VerifyingKey::from_bytes(key)
        .and_then(|key| key.verify_strict(message, &Signature::from_bytes(signature)))
        .is_ok();
    assert_eq!(
        is_strictly_valid(key, message, signature),
        earlier,
        "key {}, message {}, signature {}",
        hex::encode(key),
        hex::encode(message),
        hex::encode(signature)
    );
    earlier
}

/// A point's encoding, and the scalar of its part in the subgroup of prime order.
type Known = ([u8; 32], Scalar);

/// Returns the 38 encodings whose `y` is `p` or more.
fn unreduced() -> impl Iterator<Item = [u8; 32]> {
    (0xed..=0xff).flat_map(|lowest| {
        [0x7f, 0xff].map(|highest| {
            let mut bytes = [0xff; 32];
            (bytes[0], bytes[31]) = (lowest, highest);
            bytes
        })
    })
}

/// Returns every encoding of the points of small order, and one other point plus each of them.
fn points(seed: u8) -> Vec<Known> {
    let scalar = Scalar::from_bytes_mod_order([seed; 32]);
    let mut points: Vec<Known> = Vec::new();
    for torsion in EIGHT_TORSION {
        let mixed = EdwardsPoint::mul_base(&scalar) + torsion;
        points.push((mixed.compress().0, scalar));
        let mut small = torsion.compress().0;
        points.push((small, Scalar::ZERO));
        small[31] ^= 0x80;
        points.push((small, Scalar::ZERO));
    }
    let small = unreduced().filter(|bytes| bytes[0] <= 0xee);
    points.extend(small.map(|bytes| (bytes, Scalar::ZERO)));
    points.sort_by_key(|(bytes, _)| *bytes);
    points.dedup();
    points
}

/// Makes a signature that satisfies the equation with the cofactor.
fn sign((key, secret): &Known, (commitment, nonce): &Known, message: &[u8]) -> [u8; 64] {
    let hash = Sha512::digest([commitment, key, message].concat());
    let response = nonce + Scalar::from_bytes_mod_order_wide(&hash.into()) * secret;
    let mut signature = [0; 64];
    signature[..32].copy_from_slice(commitment);
    signature[32..].copy_from_slice(response.as_bytes());
    signature
}

#[test]
fn both_verifiers_agree_on_points_of_small_and_mixed_order() {
    let keys = points(3);
    let commitments = points(5);
    assert_eq!(keys.len(), 8 + 14);

    let mut accepted = 0;
    let mut refused_as_small = 0;
    for key in &keys {
        for commitment in &commitments {
            for message in (0..8).map(|number| [number; 32]) {
                let signature = sign(key, commitment, &message);
                let lenient = UnparsedPublicKey::new(&ED25519, &key.0);
                if both_accept(&key.0, &message, &signature) {
                    accepted += 1;
                } else if lenient.verify(&message, &signature).is_ok() {
                    refused_as_small += 1;
                }
            }
        }
    }

    // Eight of these have no part of small order.
    assert!(accepted > 32, "{accepted}");
    assert!(refused_as_small > 32, "{refused_as_small}");
}

#[test]
fn both_verifiers_refuse_unreduced_scalars_and_changed_bits() {
    let known = |seed| {
        let scalar = Scalar::from_bytes_mod_order([seed; 32]);
        (EdwardsPoint::mul_base(&scalar).compress().0, scalar)
    };
    let key = known(3);
    let message = [1; 32];
    let valid = sign(&key, &known(5), &message);
    assert!(both_accept(&key.0, &message, &valid));

    // Adding the group's order to the scalar keeps the equation true.
    let mut signature = valid;
    for _ in 0..14 {
        let mut carry = 1;
        for (byte, added) in signature[32..].iter_mut().zip((-Scalar::ONE).as_bytes()) {
            let sum = u16::from(*byte) + u16::from(*added) + carry;
            (*byte, carry) = (sum as u8, sum >> 8);
        }
        assert!(!both_accept(&key.0, &message, &signature));
    }

    for bit in 0..512 {
        let mut signature = valid;
        let mut other_key = key.0;
        signature[bit / 8] ^= 1 << (bit % 8);
        other_key[bit / 8 % 32] ^= 1 << (bit % 8);
        assert!(!both_accept(&key.0, &message, &signature));
        assert!(!both_accept(&other_key, &message, &valid));
    }

    for bytes in unreduced() {
        let unknown = (bytes, Scalar::ZERO);
        for (key, commitment) in [(key, unknown), (unknown, key)] {
            let signature = sign(&key, &commitment, &message);
            assert!(!both_accept(&key.0, &message, &signature));
        }
    }
}

#[test]
fn the_list_has_exactly_the_points_of_small_order() {
    let known = points(3).into_iter().map(|(bytes, _)| bytes);
    for bytes in known.chain(unreduced()) {
        let point = CompressedEdwardsY(bytes).decompress();
        let is_small = point.is_some_and(|point| point.is_small_order());
        assert_eq!(has_small_order(bytes.as_chunks().0), is_small);
    }
}

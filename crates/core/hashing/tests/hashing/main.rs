//! Compares the hashes with those of `sha2` and `hmac`, and looks for secrets left on the stack.

#[cfg(target_os = "linux")]
mod stack;

use bailiwick_hashing::{HmacKey, Message, hmac_each, sha256_each};
use hmac::{Hmac, KeyInit, Mac};
use sha2::{Digest, Sha256};

/// Returns messages of every length up to 1,700 bytes, which fills a message's buffer twice.
/// Neighbours differ by several blocks.
fn messages() -> Vec<Vec<u8>> {
    let message = |index: usize| {
        let byte = |offset: usize| (offset * offset / 7 + index) as u8;
        (0..index * 211 % 1701).map(byte).collect()
    };
    (0..1701).map(message).collect()
}

/// Writes a message in pieces whose size depends on its index.
fn write_in_pieces(index: usize, bytes: &[u8], message: &mut Message) {
    for piece in bytes.chunks([1, 13, 64, 768, 2000][index % 5]) {
        message.raw(piece);
    }
}

#[test]
fn hashes_equal_sha2_for_every_length_and_group_size() {
    let messages = messages();
    for count in (0..=17).chain([messages.len()]) {
        let mut digests = vec![[0; 32]; count];
        let mut order = Vec::new();
        sha256_each(&mut digests, &mut |index, message| {
            order.push(index);
            write_in_pieces(index, &messages[index], message);
        });
        assert!(order.into_iter().eq(0..count));
        for (digest, message) in digests.iter().zip(&messages) {
            let length = message.len();
            assert_eq!(digest[..], Sha256::digest(message)[..], "{length} bytes");
        }
    }
}

#[test]
fn macs_equal_hmac_for_every_length_and_group_size() {
    let messages = messages();
    for count in (0..=17).chain([messages.len()]) {
        let secret = |index: usize| Sha256::digest(index.to_le_bytes()).into();
        let secrets: Vec<[u8; 32]> = (0..count).map(secret).collect();
        let keys = HmacKey::new_each(&secrets);
        let mut macs = vec![[0; 32]; count];
        hmac_each(&mut macs, &|index| &keys[index], &mut |index, message| {
            write_in_pieces(index, &messages[index], message);
        });

        for ((mac, secret), message) in macs.iter().zip(&secrets).zip(&messages) {
            let reference = Hmac::<Sha256>::new_from_slice(secret).expect("any length");
            let expected = reference.chain_update(message).finalize().into_bytes();
            assert_eq!(mac[..], expected[..], "{} bytes", message.len());
            let (head, tail) = message.split_at(message.len() / 3);
            assert_eq!(HmacKey::new(secret).mac(&[head, tail]), *mac);
        }
    }
}

#[test]
fn a_field_follows_its_length() {
    let mut digests = [[0; 32]];
    sha256_each(&mut digests, &mut |_, message| {
        message.field(b"ab").field(b"");
    });
    assert_eq!(digests[0][..], Sha256::digest(b"\0\0\0\x02ab\0\0\0\0")[..]);
}

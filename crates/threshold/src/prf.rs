//! HMAC-SHA256 with its two key blocks already absorbed. A value then costs two compressions, and
//! all state derived from the key is zeroed on drop.
//!
//! The functions named `_each` process several messages in step. A processor overlaps compressions
//! that do not depend on each other, which makes each about a third faster with SHA instructions.
//!
//! Small functions are marked `#[inline]`, because they would otherwise be calls across code
//! generation units.
//!
//! [`bailiwick_envelope::mac`] is the reference implementation, and a test checks that both agree.
//! This module does not use the `hmac` crate, because that crate's state cannot be zeroed and a
//! cached state is as sensitive as the key.

use std::array;

use bailiwick_envelope::MacTag;
use bailiwick_envelope::tags::SHA256_INITIAL as INITIAL;
use sha2::block_api::compress256;
use zeroize::{Zeroize, ZeroizeOnDrop, Zeroizing};

const BLOCK: usize = 64;

/// One block of SHA-256's input.
pub(crate) type Block = [u8; BLOCK];
/// The state of SHA-256 between two blocks.
type State = [u32; 8];

/// An HMAC-SHA256 key of 32 bytes, ready to use.
#[derive(Zeroize, ZeroizeOnDrop)]
pub struct Prf {
    inner: [u32; 8],
    outer: [u32; 8],
}

impl Prf {
    /// Creates the PRF for `key`.
    pub fn new(key: &[u8; 32]) -> Self {
        let [prf] = Self::new_each(array::from_ref(key));
        prf
    }

    /// Creates the PRF for each key.
    #[inline]
    fn new_each<const N: usize>(keys: &[[u8; 32]; N]) -> [Self; N] {
        let mut prfs: [Self; N] = array::from_fn(|_| Self {
            inner: INITIAL,
            outer: INITIAL,
        });
        let mut pads = [[[0x36_u8; BLOCK], [0x5c; BLOCK]]; N];
        for (pair, key) in pads.iter_mut().zip(keys) {
            for pad in pair {
                pad.iter_mut()
                    .zip(key)
                    .for_each(|(byte, of_key)| *byte ^= of_key);
            }
        }
        for (prf, pair) in prfs.iter_mut().zip(&pads) {
            compress256(&mut prf.inner, &pair[..1]);
            compress256(&mut prf.outer, &pair[1..]);
        }
        for pad in pads.as_flattened_mut() {
            pad[..32].zeroize();
        }
        prfs
    }

    /// Copies the state, for tests that simulate an attacker reading memory.
    #[cfg(test)]
    pub(crate) fn copy(&self) -> Self {
        let inner = self.inner;
        let outer = self.outer;
        Self { inner, outer }
    }

    /// Computes `mac(k, t, x) = HMAC-SHA256(k, t || x)`.
    #[inline]
    pub fn mac(&self, tag: MacTag, input: &[u8; 32]) -> [u8; 32] {
        self.mac_each(tag, array::from_ref(input))[0]
    }

    /// Computes [`Prf::mac`] of each input.
    #[inline]
    pub fn mac_each<const N: usize>(&self, tag: MacTag, inputs: &[[u8; 32]; N]) -> [[u8; 32]; N] {
        let mut blocks = [last_block(8 + 32); N];
        for (block, input) in blocks.iter_mut().zip(inputs) {
            block[..8].copy_from_slice(&tag.bytes());
            block[8..8 + 32].copy_from_slice(input);
        }
        hmac_each([self; N], blocks.each_ref().map(std::slice::from_ref))
    }

    /// Computes [`Prf::mac`] of one input under each key.
    pub(crate) fn mac_under_each(
        keys: &[Self],
        tag: MacTag,
        input: &[u8; 32],
    ) -> Zeroizing<Vec<[u8; 32]>> {
        let mut block = last_block(8 + 32);
        block[..8].copy_from_slice(&tag.bytes());
        block[8..8 + 32].copy_from_slice(input);
        let mut values = Zeroizing::new(Vec::with_capacity(keys.len()));
        let (groups, rest) = keys.as_chunks::<3>();
        for group in groups {
            values.extend(hmac_each(group.each_ref(), [&[block]; 3]));
        }
        values.extend(rest.iter().map(|key| key.mac(tag, input)));
        values
    }

    /// Computes the HMAC-SHA256 of the concatenation of `parts`.
    pub(crate) fn mac_concatenated(&self, parts: &[&[u8]]) -> [u8; 32] {
        let mut state = self.inner;
        let mut block = [0; BLOCK];
        let mut length = 0;
        for mut rest in parts.iter().copied() {
            while !rest.is_empty() {
                let filled = length % BLOCK;
                let (piece, tail) = rest.split_at(rest.len().min(BLOCK - filled));
                block[filled..filled + piece.len()].copy_from_slice(piece);
                length += piece.len();
                rest = tail;
                if length % BLOCK == 0 {
                    compress256(&mut state, &[block]);
                    block = [0; BLOCK];
                }
            }
        }
        finish(&mut state, &mut block, length % BLOCK, BLOCK + length);
        close_each([self], [state])[0]
    }
}

/// Computes the HMAC-SHA256 of each padded message under its key.
#[inline]
fn hmac_each<const N: usize>(keys: [&Prf; N], messages: [&[Block]; N]) -> [[u8; 32]; N] {
    let mut states = keys.map(|key| key.inner);
    absorb_each(&mut states, messages);
    close_each(keys, states)
}

/// Computes HMAC's outer hash of each inner hash.
#[inline]
fn close_each<const N: usize>(keys: [&Prf; N], inner: [State; N]) -> [[u8; 32]; N] {
    let mut blocks = [last_block(32); N];
    for (block, state) in blocks.iter_mut().zip(inner) {
        block[..32].copy_from_slice(&state_to_bytes(state));
    }
    let mut states = keys.map(|key| key.outer);
    absorb_each(&mut states, blocks.each_ref().map(std::slice::from_ref));
    states.map(state_to_bytes)
}

/// Returns the padded block for a message of at most 55 bytes that follows an HMAC key's block. The
/// caller fills in the message.
#[inline]
fn last_block(length: usize) -> Block {
    let mut block = [0; BLOCK];
    block[length] = 0x80;
    block[BLOCK - 8..].copy_from_slice(&(8 * (BLOCK + length) as u64).to_be_bytes());
    block
}

/// HKDF-SHA256 (RFC 5869) of one session: the salt is its id, which is public.
pub(crate) struct RecordKdf(Prf);

impl RecordKdf {
    /// Creates the KDF for a session.
    pub(crate) fn new(sid: &[u8; 32]) -> Self {
        Self(Prf::new(sid))
    }

    /// Derives a record's 32-byte key from its concatenated shares, `values`, and from `info`,
    /// which may have at most 54 bytes. This appends padding to `values`, so the caller must refill
    /// the buffer before reusing it, and must zero it afterwards.
    #[inline]
    pub(crate) fn key(&self, values: &mut Vec<u8>, info: &[u8]) -> Zeroizing<[u8; 32]> {
        let keys = self.key_each([values], [info]);
        Zeroizing::new(keys[0])
    }

    /// Computes [`RecordKdf::key`] for each record.
    #[inline]
    pub(crate) fn key_each<const N: usize>(
        &self,
        values: [&mut Vec<u8>; N],
        infos: [&[u8]; N],
    ) -> Zeroizing<[[u8; 32]; N]> {
        let messages = values.map(|values| pad(values, 0, BLOCK));
        let extracted = Zeroizing::new(hmac_each([&self.0; N], messages));
        let expand = Prf::new_each(&extracted);
        let blocks = infos.map(|info| {
            let mut block = last_block(info.len() + 1);
            block[..info.len()].copy_from_slice(info);
            block[info.len()] = 1;
            block
        });
        let messages = blocks.each_ref().map(std::slice::from_ref);
        Zeroizing::new(hmac_each(expand.each_ref(), messages))
    }
}

/// Computes the SHA-256 of a message that is not secret.
pub(crate) fn sha256(message: &[u8]) -> [u8; 32] {
    let mut state = INITIAL;
    let (blocks, tail) = message.as_chunks::<BLOCK>();
    compress256(&mut state, blocks);
    let mut block = [0; BLOCK];
    block[..tail.len()].copy_from_slice(tail);
    finish(&mut state, &mut block, tail.len(), message.len());
    state_to_bytes(state)
}

/// Appends SHA-256's padding to the message that begins at `start` in a buffer, and returns its
/// blocks. No part of the message is copied. The caller truncates the buffer afterwards.
#[inline]
pub(crate) fn pad_in_place(buffer: &mut Vec<u8>, start: usize) -> &[Block] {
    pad(buffer, start, 0)
}

/// Computes the SHA-256 of each padded message.
#[inline]
pub(crate) fn sha256_each<const N: usize>(messages: [&[Block]; N]) -> [[u8; 32]; N] {
    let mut states = [INITIAL; N];
    absorb_each(&mut states, messages);
    states.map(state_to_bytes)
}

/// Pads a buffer from `start` on, for a hash that has absorbed `before` bytes already.
#[inline]
fn pad(buffer: &mut Vec<u8>, start: usize, before: usize) -> &[Block] {
    let length = buffer.len() - start;
    let padded = (length + 9).next_multiple_of(BLOCK);
    buffer.push(0x80);
    buffer.resize(start + padded - 8, 0);
    buffer.extend_from_slice(&(8 * (before + length) as u64).to_be_bytes());
    buffer[start..].as_chunks::<BLOCK>().0
}

/// Absorbs each message into its state: the first blocks of all messages, then the second blocks,
/// and so on. The messages may differ in length.
#[inline]
fn absorb_each<const N: usize>(states: &mut [State; N], messages: [&[Block]; N]) {
    let longest = messages.iter().map(|blocks| blocks.len()).max();
    for index in 0..longest.unwrap_or(0) {
        for (state, blocks) in states.iter_mut().zip(messages) {
            if let Some(block) = blocks.get(index) {
                compress256(state, std::slice::from_ref(block));
            }
        }
    }
}

/// Pads and absorbs the last `filled` bytes of a message of `total` bytes. The rest of `block` must
/// be zero.
#[inline]
fn finish(state: &mut [u32; 8], block: &mut [u8; BLOCK], filled: usize, total: usize) {
    block[filled] = 0x80;
    if filled >= BLOCK - 8 {
        compress256(state, &[*block]);
        *block = [0; BLOCK];
    }
    block[BLOCK - 8..].copy_from_slice(&(8 * total as u64).to_be_bytes());
    compress256(state, &[*block]);
}

#[inline]
fn state_to_bytes(state: [u32; 8]) -> [u8; 32] {
    let mut bytes = [0; 32];
    for (index, position) in state.iter().enumerate() {
        bytes[4 * index..4 * index + 4].copy_from_slice(&position.to_be_bytes());
    }
    bytes
}

#[cfg(test)]
mod tests {
    use hkdf::Hkdf;
    use hmac::{Hmac, KeyInit, Mac};
    use proptest::prelude::*;
    use sha2::Sha256;

    use super::*;

    proptest! {
        #[test]
        fn equals_the_definitions(
            key in any::<[u8; 32]>(),
            input in any::<[u8; 32]>(),
            message in proptest::collection::vec(any::<u8>(), 0..300),
        ) {
            for tag in MacTag::ALL {
                let expected = bailiwick_envelope::mac(&key, *tag, &input);
                prop_assert_eq!(Prf::new(&key).mac(*tag, &input), expected);
            }
            let mut reference = <Hmac<Sha256> as KeyInit>::new_from_slice(&key).expect("any length");
            reference.update(&message);
            let expected: [u8; 32] = reference.finalize().into_bytes().into();
            let (head, tail) = message.split_at(message.len() / 3);
            prop_assert_eq!(Prf::new(&key).mac_concatenated(&[head, tail]), expected);
            prop_assert_eq!(sha256(&message), bailiwick_envelope::sha256(&message).0);
            let mut buffer = [&key[..], &message].concat();
            let mut shorter = head.to_vec();
            let messages = [pad_in_place(&mut shorter, 0), pad_in_place(&mut buffer, 32)];
            prop_assert_eq!(sha256_each(messages), [sha256(head), sha256(&message)]);
            let mut expected = [0; 32];
            let reference = Hkdf::<Sha256>::new(Some(&key), &message);
            reference.expand(&input, &mut expected).expect("32 bytes are not too many");
            prop_assert_eq!(*RecordKdf::new(&key).key(&mut message.clone(), &input), expected);
        }
    }
}

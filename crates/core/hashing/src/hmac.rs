//! HMAC-SHA256 with its two key blocks already absorbed, so that a short message costs two
//! compressions.
//!
//! This module does not use the `hmac` crate, because that crate's state cannot be zeroed and a
//! cached state is as sensitive as the key.

use zeroize::{Zeroize, ZeroizeOnDrop};

use crate::kernel::{BLOCK_BYTES, Block, Kernel, LANES, State};
use crate::message::{Message, finish_each, in_groups, to_bytes};
use crate::{INITIAL_STATE, with_wiped_stack};

/// The stack that preparing keys or computing a single MAC may use.
const KEY_STACK_BYTES: usize = 4 << 10;

/// The last block of the outer hash: room for the inner hash, and the padding of 96 bytes.
const OUTER_BLOCK: Block = {
    let mut block = [0; BLOCK_BYTES];
    block[32] = 0x80;
    [block[62], block[63]] = (8 * 96_u16).to_be_bytes();
    block
};

/// An HMAC-SHA256 key of 32 bytes, ready to use. It is zeroed on drop.
#[derive(Clone, Zeroize, ZeroizeOnDrop)]
pub struct HmacKey {
    inner: State,
    outer: State,
}

impl HmacKey {
    /// Prepares a key.
    pub fn new(key: &[u8; 32]) -> Self {
        let mut prepared = [Self::empty()];
        prepare_each(std::array::from_ref(key), &mut prepared);
        let [prepared] = prepared;
        prepared
    }

    /// Prepares each key.
    pub fn new_each(keys: &[[u8; 32]]) -> Vec<Self> {
        let mut prepared: Vec<Self> = keys.iter().map(|_| Self::empty()).collect();
        prepare_each(keys, &mut prepared);
        prepared
    }

    /// Computes the MAC of the concatenation of `parts`.
    pub fn mac(&self, parts: &[&[u8]]) -> [u8; 32] {
        with_wiped_stack::<KEY_STACK_BYTES, _>(|| {
            let mut message = Message::new();
            message.restart(&self.inner, BLOCK_BYTES);
            for part in parts {
                message.raw(part);
            }
            let inner = message.finish();
            message.restart(&self.outer, BLOCK_BYTES).raw(&inner);
            message.finish()
        })
    }

    fn empty() -> Self {
        Self {
            inner: [0; 8],
            outer: [0; 8],
        }
    }
}

/// Absorbs the two padded blocks of each key.
fn prepare_each(keys: &[[u8; 32]], prepared: &mut [HmacKey]) {
    const GROUP: usize = LANES / 2;
    let kernel = Kernel::fastest();
    with_wiped_stack::<KEY_STACK_BYTES, _>(|| {
        for (keys, prepared) in keys.chunks(GROUP).zip(prepared.chunks_mut(GROUP)) {
            let mut pads = [[[0x36; BLOCK_BYTES], [0x5c; BLOCK_BYTES]]; GROUP];
            for (pair, key) in pads.iter_mut().zip(keys) {
                for pad in pair {
                    for (byte, key_byte) in pad.iter_mut().zip(key) {
                        *byte ^= key_byte;
                    }
                }
            }

            let blocks = std::array::from_fn(|lane| &pads[lane / 2][lane % 2]);
            let mut states = [INITIAL_STATE; LANES];
            kernel.compress(&mut states, &blocks, 2 * keys.len());

            for (key, [inner, outer]) in prepared.iter_mut().zip(states.as_chunks().0) {
                (key.inner, key.outer) = (*inner, *outer);
            }
        }
    });
}

/// Computes the HMAC-SHA256 of one message for each of `macs`. `key` returns the key for an index,
/// and `fill` writes the message. `fill` is called once for each index, in ascending order.
pub fn hmac_each<'a>(
    macs: &mut [[u8; 32]],
    key: &dyn Fn(usize) -> &'a HmacKey,
    fill: &mut dyn FnMut(usize, &mut Message),
) {
    in_groups(macs, |kernel, first, messages| {
        for (index, message) in (first..).zip(&mut *messages) {
            fill(index, message.restart(&key(index).inner, BLOCK_BYTES));
        }
        let inner = finish_each(kernel, messages);
        let mut blocks = [OUTER_BLOCK; LANES];
        let mut states = [[0; 8]; LANES];
        for lane in 0..messages.len() {
            blocks[lane][..32].copy_from_slice(&to_bytes(&inner[lane]));
            states[lane] = key(first + lane).outer;
        }
        kernel.compress(&mut states, &blocks.each_ref(), messages.len());
        states
    });
}

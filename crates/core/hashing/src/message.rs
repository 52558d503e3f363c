//! Collects and pads messages, and hashes them in groups.

use std::fmt;

use sha2::block_api::compress256;

use crate::kernel::{BLOCK_BYTES, Block, Kernel, LANES, State};
use crate::{INITIAL_STATE, with_wiped_stack};

/// The longest message that is hashed wholly in step with others. The input of a search token fits
/// if both committees are three of five. The start of a longer message is hashed on its own.
const BUFFER_BYTES: usize = 12 * BLOCK_BYTES;

/// The stack that hashing in groups may use: the messages, and 5 KiB for the kernel and the
/// caller's closure.
const GROUP_STACK_BYTES: usize = LANES * size_of::<Message>() + (5 << 10);

/// A message that the caller writes piece by piece.
pub struct Message {
    /// The bytes that are not hashed yet, with room for the padding.
    buffer: [u8; BUFFER_BYTES + BLOCK_BYTES],
    /// The number of bytes in `buffer`, at most [`BUFFER_BYTES`].
    filled: usize,
    /// The number of bytes that `state` has absorbed.
    absorbed: usize,
    state: State,
}

impl Message {
    /// Appends bytes.
    #[inline]
    pub fn raw(&mut self, bytes: &[u8]) -> &mut Self {
        let end = self.filled + bytes.len();
        if end <= BUFFER_BYTES {
            self.buffer[self.filled..end].copy_from_slice(bytes);
            self.filled = end;
        } else {
            self.append_beyond_buffer(bytes);
        }
        self
    }

    /// Appends the length of `bytes` as four big-endian bytes, and then the bytes themselves. There
    /// must be fewer than 2^32 of them.
    #[inline]
    pub fn field(&mut self, bytes: &[u8]) -> &mut Self {
        self.raw(&(bytes.len() as u32).to_be_bytes()).raw(bytes)
    }

    pub(crate) const fn new() -> Self {
        Self {
            buffer: [0; BUFFER_BYTES + BLOCK_BYTES],
            filled: 0,
            absorbed: 0,
            state: [0; 8],
        }
    }

    /// Starts a new message, whose first `absorbed` bytes have led to `state`.
    pub(crate) fn restart(&mut self, state: &State, absorbed: usize) -> &mut Self {
        self.state = *state;
        self.absorbed = absorbed;
        self.filled = 0;
        self
    }

    /// Hashes this message on its own.
    pub(crate) fn finish(&mut self) -> [u8; 32] {
        let mut state = self.state;
        compress256(&mut state, self.pad());
        to_bytes(&state)
    }

    #[cold]
    fn append_beyond_buffer(&mut self, mut bytes: &[u8]) {
        while let Some((head, tail)) = bytes.split_at_checked(BUFFER_BYTES - self.filled) {
            self.buffer[self.filled..BUFFER_BYTES].copy_from_slice(head);
            compress256(&mut self.state, self.buffer[..BUFFER_BYTES].as_chunks().0);
            self.absorbed += BUFFER_BYTES;
            self.filled = 0;
            bytes = tail;
        }
        self.raw(bytes);
    }

    /// Appends a one bit, zeros, and the length in bits (FIPS 180-4 section 5.1.1), and returns the
    /// blocks that are not hashed yet.
    fn pad(&mut self) -> &[Block] {
        let bits = 8 * (self.absorbed + self.filled) as u64;
        let end = (self.filled + 9).next_multiple_of(BLOCK_BYTES);
        self.buffer[self.filled..][..BLOCK_BYTES].fill(0);
        self.buffer[self.filled] = 0x80;
        self.buffer[end - 8..end].copy_from_slice(&bits.to_be_bytes());
        self.buffer[..end].as_chunks().0
    }
}

/// Appends text like [`Message::raw`], and never fails.
impl fmt::Write for Message {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.raw(text.as_bytes());
        Ok(())
    }
}

/// Computes the SHA-256 of one message for each of `digests`. `fill` writes the message with the
/// given index. It is called once for each index, in ascending order.
pub fn sha256_each(digests: &mut [[u8; 32]], fill: &mut dyn FnMut(usize, &mut Message)) {
    in_groups(digests, |kernel, first, messages| {
        for (index, message) in (first..).zip(&mut *messages) {
            fill(index, message.restart(&INITIAL_STATE, 0));
        }
        finish_each(kernel, messages)
    });
}

/// Calls `hash` for each group of up to [`LANES`] digests, with the index of the first and a
/// message for each. `hash` returns the final states, which become the digests.
pub(crate) fn in_groups(
    digests: &mut [[u8; 32]],
    mut hash: impl FnMut(Kernel, usize, &mut [Message]) -> [State; LANES],
) {
    if digests.is_empty() {
        return;
    }
    let kernel = Kernel::fastest();
    with_wiped_stack::<GROUP_STACK_BYTES, _>(|| {
        let mut messages = [const { Message::new() }; LANES];
        for (group, digests) in digests.chunks_mut(LANES).enumerate() {
            let states = hash(kernel, group * LANES, &mut messages[..digests.len()]);
            for (digest, state) in digests.iter_mut().zip(&states) {
                *digest = to_bytes(state);
            }
        }
    });
}

/// Pads up to [`LANES`] messages, and absorbs their first blocks, then their second blocks, and so
/// on. Returns their final states.
pub(crate) fn finish_each(kernel: Kernel, messages: &mut [Message]) -> [State; LANES] {
    let count = messages.len();
    let mut states = [[0; 8]; LANES];
    let mut padded: [&[Block]; LANES] = [&[]; LANES];
    let mut shortest = usize::MAX;

    let mut longest = 0;
    for ((message, state), padded) in messages.iter_mut().zip(&mut states).zip(&mut padded) {
        *state = message.state;
        *padded = message.pad();
        shortest = shortest.min(padded.len());
        longest = longest.max(padded.len());
    }

    let mut blocks = [&[0; BLOCK_BYTES]; LANES];
    for index in 0..shortest.min(longest) {
        for (block, padded) in blocks.iter_mut().zip(&padded[..count]) {
            *block = &padded[index];
        }
        kernel.compress(&mut states, &blocks, count);
    }

    // The longer messages move to the first lanes for their remaining blocks.
    for index in shortest..longest {
        let owners = || (0..count).filter(|owner| index < padded[*owner].len());
        let mut remaining = [[0; 8]; LANES];
        for (lane, owner) in owners().enumerate() {
            (remaining[lane], blocks[lane]) = (states[owner], &padded[owner][index]);
        }

        kernel.compress(&mut remaining, &blocks, owners().count());
        for (lane, owner) in owners().enumerate() {
            states[owner] = remaining[lane];
        }
    }

    states
}

/// Converts a final state to its digest.
#[inline]
pub(crate) fn to_bytes(state: &State) -> [u8; 32] {
    let mut digest = [0; 32];
    for (bytes, word) in digest.as_chunks_mut().0.iter_mut().zip(state) {
        *bytes = word.to_be_bytes();
    }
    digest
}

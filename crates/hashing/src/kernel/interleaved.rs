//! Computes compressions in pairs with x86's SHA instructions. A round's result takes about twice as
//! long as the processor needs to start the next instruction, so a second hash fills the gaps. The
//! variables of a third hash would not fit into the 16 registers.

use std::arch::x86_64::{
    __m128i, _mm_add_epi32, _mm_alignr_epi8, _mm_extract_epi32, _mm_set_epi32, _mm_set_epi64x,
    _mm_sha256msg1_epu32, _mm_sha256msg2_epu32, _mm_sha256rnds2_epu32, _mm_shuffle_epi8,
    _mm_shuffle_epi32,
};
use std::slice;

use sha2::block_api::compress256;

use super::{Block, LANES, ROUND_CONSTANTS, State};

#[target_feature(enable = "sha,sse4.1")]
pub(super) fn compress(states: &mut [State; LANES], blocks: &[&Block; LANES], count: usize) {
    let (pairs, rest) = states[..count].as_chunks_mut();
    for ([first, second], blocks) in pairs.iter_mut().zip(blocks.as_chunks::<2>().0) {
        let mut left = Compression::start(first, blocks[0]);
        let mut right = Compression::start(second, blocks[1]);
        unrolled!(step in [0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15] {
            let constants = &ROUND_CONSTANTS.as_chunks().0[step];
            left.run_four_rounds(constants);
            right.run_four_rounds(constants);
            // The last four steps need no further words.
            left.advance_schedule(step < 12);
            right.advance_schedule(step < 12);
        });
        left.add_to(first);
        right.add_to(second);
    }
    if let [last] = rest {
        compress256(last, slice::from_ref(blocks[count - 1]));
    }
}

/// One compression in progress. The instructions want the eight working variables in two vectors,
/// whose names list them from the highest word down.
struct Compression {
    abef: __m128i,
    cdgh: __m128i,
    /// The next 16 words of the message schedule.
    schedule: [__m128i; 4],
}

impl Compression {
    #[inline]
    #[target_feature(enable = "sha,sse4.1")]
    fn start(state: &State, block: &Block) -> Self {
        let variable = |index: usize| state[index] as i32;
        let part = |index: usize| i64::from_le_bytes(block.as_chunks().0[index]);
        let big_endian = _mm_set_epi64x(0x0c0d_0e0f_0809_0a0b, 0x0405_0607_0001_0203);
        let words = |index: usize| {
            _mm_shuffle_epi8(
                _mm_set_epi64x(part(2 * index + 1), part(2 * index)),
                big_endian,
            )
        };
        Self {
            abef: _mm_set_epi32(variable(0), variable(1), variable(4), variable(5)),
            cdgh: _mm_set_epi32(variable(2), variable(3), variable(6), variable(7)),
            schedule: [words(0), words(1), words(2), words(3)],
        }
    }

    #[inline]
    #[target_feature(enable = "sha,sse4.1")]
    fn run_four_rounds(&mut self, constants: &[u32; 4]) {
        let constant = |index: usize| constants[index] as i32;
        let constants = _mm_set_epi32(constant(3), constant(2), constant(1), constant(0));
        let sums = _mm_add_epi32(self.schedule[0], constants);
        self.cdgh = _mm_sha256rnds2_epu32(self.cdgh, self.abef, sums);
        self.abef = _mm_sha256rnds2_epu32(self.abef, self.cdgh, _mm_shuffle_epi32::<0x0e>(sums));
    }

    /// Drops the first four words of the schedule, and computes four more if `is_extended`.
    #[inline]
    #[target_feature(enable = "sha,sse4.1")]
    fn advance_schedule(&mut self, is_extended: bool) {
        let [first, second, third, fourth] = self.schedule;
        let next = if is_extended {
            let start = _mm_sha256msg1_epu32(first, second);
            let sums = _mm_add_epi32(start, _mm_alignr_epi8::<4>(fourth, third));
            _mm_sha256msg2_epu32(sums, fourth)
        } else {
            first
        };
        self.schedule = [second, third, fourth, next];
    }

    #[inline]
    #[target_feature(enable = "sha,sse4.1")]
    fn add_to(&self, state: &mut State) {
        let variables = [
            _mm_extract_epi32::<3>(self.abef),
            _mm_extract_epi32::<2>(self.abef),
            _mm_extract_epi32::<3>(self.cdgh),
            _mm_extract_epi32::<2>(self.cdgh),
            _mm_extract_epi32::<1>(self.abef),
            _mm_extract_epi32::<0>(self.abef),
            _mm_extract_epi32::<1>(self.cdgh),
            _mm_extract_epi32::<0>(self.cdgh),
        ];
        for (word, variable) in state.iter_mut().zip(variables) {
            *word = word.wrapping_add(variable as u32);
        }
    }
}

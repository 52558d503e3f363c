//! Applies SHA-256's compression function to several independent states, with the fastest code
//! that this processor can run.
//!
//! | The processor has | Kernel |
//! |---|---|
//! | x86's SHA instructions | one hash after the other, by `sha2`; the processor overlaps them |
//! | AVX-512 or AVX2 | eight hashes, one in each lane of a vector |
//! | neither | `sha2` again, which uses ARM's SHA instructions |
//!
//! The kernels are safe Rust. The only `unsafe` is the call that enters one, because the processor
//! must have the instructions for which it was compiled.

/// Repeats a block for each number, so that all indexes in it are constants.
#[cfg(target_arch = "x86_64")]
macro_rules! unrolled {
    ($index:ident in [$($number:literal)+] $body:block) => {
        $({
            let $index: usize = $number;
            $body
        })+
    };
}

#[cfg(target_arch = "x86_64")]
mod vectors;

use std::slice;
use std::sync::LazyLock;

use sha2::block_api::compress256;

/// The most compressions in one call of a kernel.
pub(crate) const LANES: usize = 8;
pub(crate) const BLOCK_BYTES: usize = 64;

/// One block of SHA-256's input.
pub(crate) type Block = [u8; BLOCK_BYTES];
/// The state of SHA-256 between two blocks.
pub(crate) type State = [u32; 8];

/// The function of a kernel. Its last argument is the number of lanes that are in use.
type Compress = unsafe fn(&mut [State; LANES], &[&Block; LANES], usize);

/// A compression function that this processor can run. Only [`Kernel::supported`] creates one.
#[derive(Clone, Copy)]
pub(crate) struct Kernel(Compress);

impl Kernel {
    pub(crate) fn fastest() -> Self {
        static FASTEST: LazyLock<Kernel> = LazyLock::new(|| Kernel::supported()[0].1);
        *FASTEST
    }

    /// Returns the kernels that this processor can run, with their names. The fastest comes first.
    fn supported() -> Vec<(&'static str, Self)> {
        let candidates: &[(&str, bool, Compress)] = &[
            #[cfg(target_arch = "x86_64")]
            (
                "SHA",
                is_x86_feature_detected!("sha") && is_x86_feature_detected!("sse4.1"),
                compress_in_turn,
            ),
            #[cfg(target_arch = "x86_64")]
            (
                "AVX-512",
                is_x86_feature_detected!("avx512f") && is_x86_feature_detected!("avx512vl"),
                vectors::compress_with_avx512,
            ),
            #[cfg(target_arch = "x86_64")]
            (
                "AVX2",
                is_x86_feature_detected!("avx2"),
                vectors::compress_with_avx2,
            ),
            ("portable", true, compress_in_turn),
        ];

        candidates
            .iter()
            .filter(|(_, is_supported, _)| *is_supported)
            .map(|(name, _, compress)| (*name, Self(*compress)))
            .collect()
    }

    /// Absorbs each of the first `count` blocks into its state. The other states may change too.
    #[allow(
        unsafe_code,
        reason = "a kernel needs instructions that not every processor has"
    )]
    pub(crate) fn compress(
        self,
        states: &mut [State; LANES],
        blocks: &[&Block; LANES],
        count: usize,
    ) {
        // SAFETY: The function is safe apart from its `target_feature`, and `supported` has
        // detected those features on this processor.
        unsafe { (self.0)(states, blocks, count) }
    }
}

fn compress_in_turn(states: &mut [State; LANES], blocks: &[&Block; LANES], count: usize) {
    for (state, block) in states.iter_mut().zip(blocks).take(count) {
        compress256(state, slice::from_ref(block));
    }
}

/// The round constants: "the first thirty-two bits of the fractional parts of the cube roots of the
/// first sixty-four prime numbers" (FIPS 180-4 section 4.2.2).
#[cfg(target_arch = "x86_64")]
#[rustfmt::skip]
const ROUND_CONSTANTS: [u32; 64] = [
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2,
];

#[cfg(test)]
mod tests {
    use std::array;

    use sha2::{Digest, Sha512};

    use super::*;

    fn draw(seed: [usize; 4]) -> Block {
        Sha512::digest(seed.map(usize::to_le_bytes).as_flattened()).into()
    }

    #[test]
    #[allow(
        clippy::print_stdout,
        reason = "the output tells which kernels this processor has tested"
    )]
    fn every_kernel_of_this_processor_equals_sha2() {
        for (name, kernel) in Kernel::supported() {
            println!("{name}");
            for (count, round) in
                (0..=LANES).flat_map(|count| (0..50).map(move |round| (count, round)))
            {
                let input = |kind: usize, lane: usize| match round {
                    0 => [0; BLOCK_BYTES],
                    1 => [0xff; BLOCK_BYTES],
                    _ => draw([count, round, kind, lane]),
                };
                let blocks: [Block; LANES] = array::from_fn(|lane| input(0, lane));

                let mut states: [State; LANES] = array::from_fn(|lane| {
                    let bytes = input(1, lane);
                    array::from_fn(|word| u32::from_be_bytes(bytes.as_chunks().0[word]))
                });
                let mut expected = states;
                for (state, block) in expected.iter_mut().zip(blocks) {
                    compress256(state, &[block]);
                }

                kernel.compress(&mut states, &blocks.each_ref(), count);
                assert_eq!(
                    states[..count],
                    expected[..count],
                    "{name}, {count} lanes, round {round}"
                );
            }
        }
    }
}

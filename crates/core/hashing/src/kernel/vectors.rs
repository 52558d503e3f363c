//! Computes eight compressions in vectors of 256 bits. A vector holds the same word of all eight
//! hashes, so the code follows FIPS 180-4 section 6.2.2 word for word.
//!
//! The source uses only AVX2. When it is compiled for AVX-512, the compiler turns each rotation and
//! each logical function of three words into one instruction. It does not use vectors of 512 bits,
//! because they lower the clock of many processors, and so slow down all other work.

use std::arch::x86_64::{
    __m256i, _mm256_add_epi32, _mm256_and_si256, _mm256_extract_epi32, _mm256_or_si256,
    _mm256_permute2x128_si256, _mm256_set1_epi32, _mm256_setr_epi32, _mm256_setr_epi64x,
    _mm256_setzero_si256, _mm256_shuffle_epi8, _mm256_slli_epi32, _mm256_srli_epi32,
    _mm256_unpackhi_epi32, _mm256_unpackhi_epi64, _mm256_unpacklo_epi32, _mm256_unpacklo_epi64,
    _mm256_xor_si256,
};
use std::hint::black_box;

use super::{Block, LANES, ROUND_CONSTANTS, State};

/// Rotates each word to the right.
macro_rules! rotate {
    ($words:expr, $bits:literal) => {
        _mm256_or_si256(
            _mm256_srli_epi32::<$bits>($words),
            _mm256_slli_epi32::<{ 32 - $bits }>($words),
        )
    };
}

/// Defines the kernel for one set of instructions.
macro_rules! kernel {
    ($name:ident, $features:literal) => {
        #[target_feature(enable = $features)]
        pub(super) fn $name(states: &mut [State; LANES], blocks: &[&Block; LANES], _count: usize) {
            let mut rows = [[_mm256_setzero_si256(); LANES]; 3];
            for lane in 0..LANES {
                let (halves, _) = blocks[lane].as_chunks();
                rows[0][lane] = load_big_endian(&halves[0]);
                rows[1][lane] = load_big_endian(&halves[1]);
                rows[2][lane] = load(&states[lane]);
            }
            let mut schedule = [transpose(&rows[0]), transpose(&rows[1])];
            let schedule = schedule.as_flattened_mut();
            let before = transpose(&rows[2]);
            let mut variables = before;
            let (first, later) = ROUND_CONSTANTS.split_at(16);
            unrolled!(index in [0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15] {
                variables = round(variables, schedule[index], first[index]);
            });
            for constants in later.as_chunks::<16>().0 {
                unrolled!(index in [0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15] {
                    let word = |distance: usize| schedule[(index + distance) % 16];
                    schedule[index] = extend_schedule([word(0), word(1), word(9), word(14)]);
                    variables = round(variables, schedule[index], constants[index]);
                });
            }
            for (variable, start) in variables.iter_mut().zip(before) {
                *variable = _mm256_add_epi32(*variable, start);
            }
            for (state, row) in states.iter_mut().zip(transpose(&variables)) {
                *state = store(row);
                // This keeps the compiler from joining two stores into one of 512 bits.
                black_box(state);
            }
        }
    };
}

kernel!(compress_with_avx2, "avx2");
kernel!(compress_with_avx512, "avx512f,avx512vl");

/// Computes the working variables after one round (step 3).
#[inline]
#[target_feature(enable = "avx2")]
fn round([a, b, c, d, e, f, g, h]: [__m256i; 8], word: __m256i, constant: u32) -> [__m256i; 8] {
    let choice = _mm256_xor_si256(g, _mm256_and_si256(e, _mm256_xor_si256(f, g)));
    let majority = _mm256_xor_si256(
        b,
        _mm256_and_si256(_mm256_xor_si256(a, b), _mm256_xor_si256(b, c)),
    );

    let sigma0 = xor3(rotate!(a, 2), rotate!(a, 13), rotate!(a, 22));
    let sigma1 = xor3(rotate!(e, 6), rotate!(e, 11), rotate!(e, 25));
    let t1 = add3(
        add3(h, word, _mm256_set1_epi32(constant as i32)),
        choice,
        sigma1,
    );

    [
        add3(sigma0, majority, t1),
        a,
        b,
        c,
        _mm256_add_epi32(d, t1),
        e,
        f,
        g,
    ]
}

/// Computes word `t` of the message schedule from the words that are 16, 15, 7 and 2 places before
/// it (step 1).
#[inline]
#[target_feature(enable = "avx2")]
fn extend_schedule([w16, w15, w7, w2]: [__m256i; 4]) -> __m256i {
    let sigma0 = xor3(
        rotate!(w15, 7),
        rotate!(w15, 18),
        _mm256_srli_epi32::<3>(w15),
    );
    let sigma1 = xor3(
        rotate!(w2, 17),
        rotate!(w2, 19),
        _mm256_srli_epi32::<10>(w2),
    );
    _mm256_add_epi32(add3(w16, w7, sigma0), sigma1)
}

#[inline]
#[target_feature(enable = "avx2")]
fn xor3(first: __m256i, second: __m256i, third: __m256i) -> __m256i {
    _mm256_xor_si256(_mm256_xor_si256(first, second), third)
}

#[inline]
#[target_feature(enable = "avx2")]
fn add3(first: __m256i, second: __m256i, third: __m256i) -> __m256i {
    _mm256_add_epi32(_mm256_add_epi32(first, second), third)
}

/// Swaps the rows and the columns of a matrix of 8 by 8 words.
#[inline]
#[target_feature(enable = "avx2")]
fn transpose(rows: &[__m256i; 8]) -> [__m256i; 8] {
    // The unpacking instructions work within each half of a vector.
    let mut quarters = *rows;
    for first in [0, 4] {
        let low = _mm256_unpacklo_epi32(rows[first], rows[first + 1]);
        let high = _mm256_unpackhi_epi32(rows[first], rows[first + 1]);
        let next_low = _mm256_unpacklo_epi32(rows[first + 2], rows[first + 3]);
        let next_high = _mm256_unpackhi_epi32(rows[first + 2], rows[first + 3]);
        quarters[first] = _mm256_unpacklo_epi64(low, next_low);
        quarters[first + 1] = _mm256_unpackhi_epi64(low, next_low);
        quarters[first + 2] = _mm256_unpacklo_epi64(high, next_high);
        quarters[first + 3] = _mm256_unpackhi_epi64(high, next_high);
    }

    let mut columns = quarters;
    for index in 0..4 {
        let upper = quarters[index];
        let lower = quarters[index + 4];
        columns[index] = _mm256_permute2x128_si256::<0x20>(upper, lower);
        columns[index + 4] = _mm256_permute2x128_si256::<0x31>(upper, lower);
    }

    columns
}

// The compiler turns each of the following conversions into one load or store.

#[inline]
#[target_feature(enable = "avx2")]
fn load_big_endian(bytes: &[u8; 32]) -> __m256i {
    let part = |index: usize| i64::from_le_bytes(bytes.as_chunks().0[index]);
    let low = 0x0405_0607_0001_0203;
    let high = 0x0c0d_0e0f_0809_0a0b;
    _mm256_shuffle_epi8(
        _mm256_setr_epi64x(part(0), part(1), part(2), part(3)),
        _mm256_setr_epi64x(low, high, low, high),
    )
}

#[inline]
#[target_feature(enable = "avx2")]
fn load(state: &State) -> __m256i {
    let word = |index: usize| state[index] as i32;
    _mm256_setr_epi32(
        word(0),
        word(1),
        word(2),
        word(3),
        word(4),
        word(5),
        word(6),
        word(7),
    )
}

#[inline]
#[target_feature(enable = "avx2")]
fn store(words: __m256i) -> State {
    [
        _mm256_extract_epi32::<0>(words) as u32,
        _mm256_extract_epi32::<1>(words) as u32,
        _mm256_extract_epi32::<2>(words) as u32,
        _mm256_extract_epi32::<3>(words) as u32,
        _mm256_extract_epi32::<4>(words) as u32,
        _mm256_extract_epi32::<5>(words) as u32,
        _mm256_extract_epi32::<6>(words) as u32,
        _mm256_extract_epi32::<7>(words) as u32,
    ]
}

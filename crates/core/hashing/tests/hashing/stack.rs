//! Checks that hashing leaves nothing on the stack that depends on a secret.

use std::fs::File;
use std::hint::black_box;
use std::os::unix::fs::FileExt;

use bailiwick_hashing::{HmacKey, hmac_each, sha256_each};

const WATCHED_BYTES: usize = 64 << 10;
/// The part of the watched stack that reading it may overwrite. The work runs below it.
const GAP_BYTES: usize = 8 << 10;

#[inline(never)]
fn run_below_gap(work: &mut dyn FnMut()) {
    let gap = [0_u8; GAP_BYTES];
    black_box(&gap);
    work();
    black_box(&gap);
}

/// Returns whether `work` leaves different bytes on the stack for two secrets.
fn leaves_a_trace(mut work: impl FnMut(&[[u8; 32]])) -> bool {
    let memory = File::open("/proc/self/mem").expect("a process may read its own memory");
    let start = (&raw const memory).addr() / 8 * 8 - WATCHED_BYTES;
    let mut secrets = vec![[0; 32]; 11];
    let mut stacks = vec![vec![0; WATCHED_BYTES - GAP_BYTES]; 3];
    for (round, stack) in (1..).zip(&mut stacks) {
        secrets.fill([round; 32]);
        zeroize::zeroize_stack::<WATCHED_BYTES>();
        run_below_gap(&mut || work(&secrets));
        let read = memory.read_exact_at(stack, start as u64);
        read.expect("the stack is mapped");
    }
    // The first round also chooses the kernel. Addresses on the heap differ too, but have 48 bits.
    let [second, third] = [1, 2].map(|round| stacks[round].as_chunks::<8>().0);
    let is_address = |word: &[u8; 8]| u64::from_ne_bytes(*word) >> 48 == 0;
    std::iter::zip(second, third).any(|(word, other)| word != other && !is_address(word))
}

#[test]
fn no_secret_stays_on_the_stack() {
    assert!(leaves_a_trace(|secrets| {
        black_box(&[secrets[0]; 4]);
    }));

    let mut digests = vec![[0; 32]; 11];
    assert!(!leaves_a_trace(|secrets| {
        sha256_each(&mut digests, &mut |index, message| {
            // The last messages are longer than their buffers.
            for _ in 0..3 * index {
                message.raw(&secrets[index]);
            }
        });
    }));
    assert!(!leaves_a_trace(|secrets| {
        let keys = HmacKey::new_each(secrets);
        hmac_each(
            &mut digests,
            &|index| &keys[index],
            &mut |index, message| {
                message.raw(&secrets[index]);
            },
        );
    }));
    assert!(!leaves_a_trace(|secrets| drop(HmacKey::new_each(secrets))));
}

//! Replaces the operating system's randomness and clocks on a simulation thread. Randomness is
//! derived from a seed, and time passes only when all tasks are waiting.
//!
//! Hash maps, tokio and openraft get their own randomness and time from the C library. The test
//! binary defines functions with the same names, which the linker prefers, so production code does
//! not have to pass a generator or clock around. Other threads still get the C library's results.
#![allow(
    unsafe_code,
    reason = "the C library's functions cannot be replaced otherwise; this is linked into this crate's tests alone"
)]

use std::cell::Cell;
use std::ffi::{CStr, c_int, c_long, c_void};
use std::mem::transmute;
use std::time::Duration;

/// The start time of the simulated clocks in nanoseconds: 2027-01-15T08:00:00Z.
const BEGINNING_NS: u64 = 1_800_000_000_000_000_000;
const SECOND_NS: u64 = 1_000_000_000;

/// The state behind a thread's simulated randomness and time.
#[derive(Clone, Copy)]
struct Environment {
    /// The state of the random number generator.
    random: u64,
    now_ns: u64,
}

thread_local! {
    /// This thread's simulated environment, or `None` if it uses real time and randomness.
    static SIMULATED_ENVIRONMENT: Cell<Option<Environment>> = const { Cell::new(None) };
}

/// Switches this thread to randomness derived from `seed`, and to a clock that advances only when
/// the thread sleeps.
pub(super) fn make_up(seed: u64) {
    SIMULATED_ENVIRONMENT.set(Some(Environment {
        random: seed,
        now_ns: BEGINNING_NS,
    }));
}

/// Returns the processor time that this process has used. Call it outside a simulation thread.
pub(super) fn processor_time() -> Duration {
    let mut time = libc::timespec {
        tv_sec: 0,
        tv_nsec: 0,
    };
    // SAFETY: `time` is valid for a write.
    unsafe { clock_gettime(libc::CLOCK_PROCESS_CPUTIME_ID, &raw mut time) };
    Duration::new(time.tv_sec as u64, time.tv_nsec as u32)
}

/// Looks up the C library's original function of this name.
fn original_function(name: &CStr) -> *mut c_void {
    // SAFETY: `name` is a NUL-terminated string.
    let found = unsafe { libc::dlsym(libc::RTLD_NEXT, name.as_ptr()) };
    assert!(!found.is_null(), "the C library has {name:?}");
    found
}

/// Replaces `getrandom(2)`, returning seeded bytes on a simulation thread.
///
/// # Safety
/// As for the C library's: `buffer` must be valid for writes of `length` bytes.
#[unsafe(no_mangle)]
unsafe extern "C" fn getrandom(buffer: *mut c_void, length: usize, flags: u32) -> isize {
    type GetRandom = unsafe extern "C" fn(*mut c_void, usize, u32) -> isize;
    let Some(mut environment) = SIMULATED_ENVIRONMENT.get() else {
        // SAFETY: the function has this type, and the arguments are the caller's own.
        return unsafe {
            transmute::<*mut c_void, GetRandom>(original_function(c"getrandom"))(
                buffer, length, flags,
            )
        };
    };

    // SAFETY: the caller guarantees exclusive access to `length` bytes during the call.
    let bytes = unsafe { std::slice::from_raw_parts_mut(buffer.cast::<u8>(), length) };
    for piece in bytes.chunks_mut(8) {
        // SplitMix64.
        environment.random = environment.random.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = environment.random;
        let mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        let mixed = (mixed ^ (mixed >> 31)).to_le_bytes();
        piece.copy_from_slice(&mixed[..piece.len()]);
    }

    SIMULATED_ENVIRONMENT.set(Some(environment));
    length as isize
}

/// Replaces `clock_gettime(2)`. On a simulation thread, all clocks show the same simulated time.
///
/// # Safety
/// As for the C library's: `time` must be valid for a write.
#[unsafe(no_mangle)]
unsafe extern "C" fn clock_gettime(clock: libc::clockid_t, time: *mut libc::timespec) -> c_int {
    type ClockGetTime = unsafe extern "C" fn(libc::clockid_t, *mut libc::timespec) -> c_int;
    let Some(environment) = SIMULATED_ENVIRONMENT.get() else {
        // SAFETY: the function has this type, and the arguments are the caller's own.
        return unsafe {
            transmute::<*mut c_void, ClockGetTime>(original_function(c"clock_gettime"))(clock, time)
        };
    };
    let now = libc::timespec {
        tv_sec: (environment.now_ns / SECOND_NS) as libc::time_t,
        tv_nsec: (environment.now_ns % SECOND_NS) as c_long,
    };
    // SAFETY: the caller guarantees that `time` is valid for a write.
    unsafe { time.write(now) };
    0
}

/// Replaces `syscall(2)` to intercept futex waits that have a timeout. A simulation thread has no
/// other threads to wait for, so its clock jumps to the timeout at once.
///
/// # Safety
/// The requirements are those of the C library's function. That function is variadic, but no system
/// call has more than six arguments. Arguments that the caller did not supply are passed on unread.
#[unsafe(no_mangle)]
unsafe extern "C" fn syscall(
    number: c_long,
    first: usize,
    second: usize,
    third: usize,
    fourth: usize,
    fifth: usize,
    sixth: usize,
) -> c_long {
    type Syscall = unsafe extern "C" fn(c_long, usize, usize, usize, usize, usize, usize) -> c_long;
    const COMMAND: c_int = !(libc::FUTEX_PRIVATE_FLAG | libc::FUTEX_CLOCK_REALTIME);
    if let (libc::SYS_futex, Some(mut environment)) = (number, SIMULATED_ENVIRONMENT.get()) {
        let command = second as c_int & COMMAND;
        let waits = command == libc::FUTEX_WAIT || command == libc::FUTEX_WAIT_BITSET;

        // SAFETY: the fourth argument of a futex wait is a pointer to a `timespec`, or null.
        let until = unsafe { (fourth as *const libc::timespec).as_ref() };
        if let (true, Some(until)) = (waits, until) {
            let until = until.tv_sec as u64 * SECOND_NS + until.tv_nsec as u64;

            // `FUTEX_WAIT` takes a duration, and `FUTEX_WAIT_BITSET` an absolute time.
            let until = match command {
                libc::FUTEX_WAIT => environment.now_ns + until,
                _ => until,
            };
            environment.now_ns = environment.now_ns.max(until);
            SIMULATED_ENVIRONMENT.set(Some(environment));

            // SAFETY: the pointer is to this thread's own `errno`.
            unsafe { libc::__errno_location().write(libc::ETIMEDOUT) };
            return -1;
        }
    }

    // SAFETY: the function has this type as far as its caller's registers go, and the arguments are
    // the caller's own.
    unsafe {
        transmute::<*mut c_void, Syscall>(original_function(c"syscall"))(
            number, first, second, third, fourth, fifth, sixth,
        )
    }
}

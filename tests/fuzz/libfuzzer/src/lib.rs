//! Connects a target of `bailiwick-fuzz` to libFuzzer.

/// Defines the program for the target with this name.
#[macro_export]
macro_rules! program {
    ($target:ident) => {
        libfuzzer_sys::fuzz_target!(init: $crate::catch_stack_overflows(), |input: &[u8]| {
            bailiwick_fuzz::$target::accepts(input);
        });
    };
}

/// Gives libFuzzer's handler for `SIGSEGV` a stack of its own. Without a sanitizer it has none, so
/// it could not save an input that overflows the stack.
pub fn catch_stack_overflows() {
    let memory = vec![0_u8; 1 << 20].leak();
    let stack = libc::stack_t {
        ss_sp: memory.as_mut_ptr().cast(),
        ss_flags: 0,
        ss_size: memory.len(),
    };
    // SAFETY: The memory is never freed, and a `sigaction` of zeros stands for the default action.
    unsafe {
        let mut action: libc::sigaction = std::mem::zeroed();
        // libFuzzer keeps this flag when it installs its handler.
        action.sa_flags = libc::SA_ONSTACK;
        assert_eq!(libc::sigaltstack(&stack, std::ptr::null_mut()), 0);
        let status = libc::sigaction(libc::SIGSEGV, &action, std::ptr::null_mut());
        assert_eq!(status, 0);
    }
}

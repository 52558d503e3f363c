//! A macro that injects deliberate bugs in tests, to check that the store's simulation detects
//! them.

/// Runs `$act` if the given fault is enabled; see `record_store::simulation`. It expands to nothing
/// outside this crate's own tests.
macro_rules! planted {
    ($fault:ident => $act:expr) => {
        #[cfg(test)]
        if crate::record_store::simulation::Fault::$fault.is_planted() {
            $act
        }
    };
}

//! A macro that injects deliberate bugs in tests, to check that the simulation detects them.

/// Runs `$act` if the given fault is enabled; see `simulation::planted`. It expands to nothing
/// outside this crate's own tests.
macro_rules! planted {
    ($fault:ident => $act:expr) => {
        #[cfg(test)]
        if crate::simulation::planted::Fault::$fault.is_planted() {
            $act
        }
    };
}

//! Gives libFuzzer's inputs to the target `passkeys`.
#![no_main]

bailiwick_libfuzzer::program!(passkeys);

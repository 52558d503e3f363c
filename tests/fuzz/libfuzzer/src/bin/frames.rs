//! Gives libFuzzer's inputs to the target `frames`.
#![no_main]

bailiwick_libfuzzer::program!(frames);

//! Gives libFuzzer's inputs to the target `logs`.
#![no_main]

bailiwick_libfuzzer::program!(logs);

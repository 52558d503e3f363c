//! Gives libFuzzer's inputs to the target `segments`.
#![no_main]

bailiwick_libfuzzer::program!(segments);

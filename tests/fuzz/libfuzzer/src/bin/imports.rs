//! Gives libFuzzer's inputs to the target `imports`.
#![no_main]

bailiwick_libfuzzer::program!(imports);

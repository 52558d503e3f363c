//! Gives libFuzzer's inputs to the target `cms`.
#![no_main]

bailiwick_libfuzzer::program!(cms);

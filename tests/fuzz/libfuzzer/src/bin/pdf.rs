//! Gives libFuzzer's inputs to the target `pdf`.
#![no_main]

bailiwick_libfuzzer::program!(pdf);

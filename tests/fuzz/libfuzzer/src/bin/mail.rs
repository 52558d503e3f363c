//! Gives libFuzzer's inputs to the target `mail`.
#![no_main]

bailiwick_libfuzzer::program!(mail);

//! The constants and functions that `build.rs` generates from `locales/*/casework.ftl`.

use bailiwick_answer::Language;

include!(concat!(env!("OUT_DIR"), "/texts.rs"));

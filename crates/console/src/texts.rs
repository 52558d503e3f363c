//! The texts that `build.rs` generates from `crates/texts/locales/*/console.ftl`.

use bailiwick_answer::Language;

include!(concat!(env!("OUT_DIR"), "/texts.rs"));

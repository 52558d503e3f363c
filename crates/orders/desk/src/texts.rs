//! The texts that `build.rs` generates from `crates/orders/texts/locales/*/desk.ftl`.

use bailiwick_answer::Language;

include!(concat!(env!("OUT_DIR"), "/texts.rs"));

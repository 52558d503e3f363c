//! The texts that `build.rs` generates from `crates/orders/texts/locales/*/answer.ftl`.

use crate::Language;

include!(concat!(env!("OUT_DIR"), "/texts.rs"));

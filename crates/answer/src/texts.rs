//! The constants and functions that `build.rs` generates from `locales/*/answer.ftl`.

use crate::Language;

include!(concat!(env!("OUT_DIR"), "/texts.rs"));

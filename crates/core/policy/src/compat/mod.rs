//! The texts that released programs read, sign or store in place of fields. Their wording never
//! changes.

mod attribution;
#[cfg(feature = "full")]
mod checklist;
mod disposition;
mod evidence;

pub use attribution::AttributedText;
#[cfg(feature = "full")]
pub(crate) use checklist::EARLIER_QUESTIONS;

//! The objects that make up a disclosure, from the order and its ticket through review to release.

pub mod approval;
pub mod assessment;
pub(crate) mod carry_rules;
pub mod case;
mod decision_signature;
pub mod evidence;
#[cfg(feature = "full")]
pub mod excerpt;
pub mod found;
mod involved_certificates;
pub mod letter_case;
pub mod notice;
pub mod order;
pub mod order_ending;
pub mod panel;
pub(crate) mod properties;
pub mod refusal;
pub mod release;
pub mod request;
pub mod second_look;
pub mod selection;
pub mod statement;
pub mod ticket;

//! What is sent to an authority, as pure functions: a letter for each reason to refuse, the European form for what cannot be
//! done ([`impossibility`]), and the package of an answer with its records ([`package`]).
//!
//! Every text is a draft that a lawyer may change before it leaves. Not here: what is decided, who signs, and how anything
//! is sent.

pub mod archive;
pub mod cover;
pub mod heading;
pub mod impossibility;
pub mod language;
pub mod letter;
pub mod package;
pub mod pdf;
pub mod questions;
mod readable;
mod reasons;
pub mod reply;
pub mod unsearched;

pub use heading::Heading;
pub use language::Language;
pub use pdf::on_pages;
pub use reply::Reply;

//! Produces the documents that are sent to an authority: a letter for each reason to refuse, the
//! form for a European order that cannot be carried out ([`impossibility`]), and the package of an
//! answer with its records ([`package`]). One letter can answer all requests of an [`order`]. All
//! functions are pure.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! Every text is a draft that a lawyer may edit before it is sent. This crate does not make
//! decisions, sign documents or send them.

pub mod archive;
pub mod attribution;
pub mod authenticity;
pub mod caveats;
mod compat;
pub mod confirmations;
pub mod cover;
pub mod doubt;
pub mod elsewhere;
mod failed_rule;
mod formatting;
pub mod found_by;
pub mod grounds;
pub mod heading;
pub mod impossibility;
pub mod language;
pub mod last_address;
pub mod letter;
pub mod limits;
pub mod link_doubts;
mod link_facts;
pub mod links;
pub mod loss;
pub mod order;
pub mod order_date;
pub mod package;
pub mod pdf;
pub mod questions;
mod readable;
mod reasons;
mod record;
mod record_words;
mod repetitions;
pub mod reply;
mod reservations;
pub mod retention;
pub mod spelling;
mod storage;
mod stretches;
mod texts;
pub mod unsearched;
pub mod user_notice;
mod users;

pub use heading::Heading;
pub use language::Language;
pub use pdf::on_pages;
pub use reply::Reply;

//! The state machine of the intake desk's cases. [`apply`] turns an event into effects, which the
//! desk carries out, and [`phase`] says where a case stands. Nothing here uses a clock, a disk or
//! the network.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! event           what can happen to a case, and the effects
//! machine         what each event does
//! phase           a case's phase, tasks and deadline
//! conversation    a case's messages, as the console shows them
//! cases           all cases, with their indexes
//! case, part      what is stored about an order, and about one of its requests
//! correspondence  the facts about a case's e-mails
//! reading         the open e-mails, and the orders that they hold back
//! filing          where a message stands
//! matching        the cases that an arriving e-mail names
//! reference       the authority's reference for an order
//! versions        the corrections and the withdrawal of an order
//! retyping        the requests that a changed entry replaces
//! plan            the requests that have yet to be sent
//! deadline        the time that the law allows
//! findings        whether a case's users have to be told, and who they are
//! notice          the state of the notice to those users
//! same_case       the arrivals that share an authority and a reference
//! lost            the copies of disclosures, which outlive a restore of the vaults
//! compat          what earlier releases stored
//! ```

mod case;
mod cases;
pub mod compat;
mod conversation;
pub mod correspondence;
pub mod deadline;
mod event;
mod filing;
pub mod findings;
pub mod lost;
mod machine;
mod matching;
pub mod notice;
pub mod part;
mod phase;
pub mod plan;
pub mod reading;
mod reference;
mod refused;
mod retyping;
pub mod same_case;
#[cfg(test)]
mod tests;
pub mod versions;

pub use case::{Case, EnteredOrder, RequestKey};
pub use cases::Cases;
pub use event::{Change, Decision, Effect, Entry, Event, PartChange};
pub use filing::CaseLink;
pub use machine::{apply, kept_call, planned_call};
pub use phase::{CaseState, Reader, Seen, phase, phase_of_request};
pub use refused::{RefusalKind, Refused};

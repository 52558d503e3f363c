//! Parses a jurisdiction's policy, and checks requests against its rules
//! (docs/reference/legal-process.md). All functions are pure.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! [`Policy::parse`] reads the TOML file for one jurisdiction and version. [`evaluate`] applies
//! every enabled rule to typed facts, and returns each outcome with its evidence. The default is to
//! deny: missing rules, a missing quorum or an empty allow-list permit nothing.
//! [`lifecycle::next_state`] defines the state transitions of a request.
//!
//! The shipped policies are examples and not legal advice. The caller verifies signatures and log
//! proofs, and passes the results in as facts. `bailiwick-shard` stores and replicates the
//! requests.

pub mod arrival;
pub mod case;
mod cause;
#[cfg(feature = "full")]
pub mod checklist;
mod compat;
pub mod connection;
pub mod deadline;
#[cfg(feature = "full")]
pub mod difference;
pub mod emergency;
pub mod european;
pub mod evaluation;
pub mod facts;
pub mod findings;
#[cfg(feature = "full")]
pub mod intake_note;
pub mod kept_minutes;
pub mod last_address;
pub mod law;
#[cfg(feature = "full")]
pub mod lead;
#[cfg(feature = "full")]
pub mod lifecycle;
mod measurement;
#[cfg(feature = "full")]
pub mod next_step;
pub mod order;
pub mod origin;
pub mod panel;
pub mod policy;
pub mod reason;
pub mod register;
#[cfg(feature = "full")]
pub mod replay;
pub mod retention;
#[cfg(feature = "full")]
pub mod revision;
pub mod rule;
mod terms;
#[cfg(feature = "full")]
pub mod unanswerable;
mod utc_offset;
pub mod vocabulary;

mod rules;

pub use case::CaseFacts;
pub use cause::ErrorCause;
pub use compat::AttributedText;
pub use deadline::Deadlines;
pub use evaluation::{Disposition, Evaluation, Finding, evaluate, evaluate_beside};
pub use facts::{DecisionFact, InclusionFact, PolicyPins, RecipientFact, RequestFacts, Stage};
pub use findings::IntakeFindings;
pub use law::Law;
pub use measurement::Measurement;
pub use order::{Order, OrderRefusal};
pub use policy::{Limits, Policy, PolicyError, Quorum, Reach, Search, describe_toml_error};
pub use reason::Reason;
pub use register::{AuthorityEntry, OfficerEntry, Register, RegisterError};
pub use rule::{Outcome, OutcomeKind, RuleId};
pub use rules::is_same_reference;
pub use utc_offset::{UtcOffset, WrittenOffsets};

#[cfg(test)]
mod tests;

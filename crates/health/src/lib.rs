//! Judges the health of one jurisdiction. `bailiwick status` prints the result, and the leader of
//! the jurisdiction's home group exports it as metrics, so that both say the same.
//!
//! [`assess`] compares the members that the roster expects with what they have reported. It reads
//! no clock, socket or file.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! observation   the input: the roster, the reports, and the key periods that have records
//! members       the state of each expected member
//! margin        how many approvers each committee can lose before a record cannot be opened
//! assessment    whether records can be stored and orders answered
//! samples       the metrics
//! ```

mod assessment;
mod margin;
mod members;
mod observation;
mod samples;

pub use assessment::{Assessment, Headcount, assess, days_left, key_problem};
pub use margin::KeyMargin;
pub use members::{Member, MemberKind, MemberState, applies_to, is_ready, jurisdiction_of};
pub use observation::{Approver, Committee, Observation, Sighting, StoredPeriod};
pub use samples::{METRICS, Sample};

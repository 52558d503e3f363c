//! Judges the health of one jurisdiction. `bailiwick status` prints the result, and the leader of
//! the jurisdiction's home group exports it as metrics, so that one function decides for both.
//!
//! [`assess`] compares the members that the roster expects with what they have reported. It reads
//! no clock, socket or file.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! observation   the input: the roster, the reports, and the key periods that have records
//! survey        the further input, which takes longer to read
//! key_history   which reviewers in office may decide under each key certificate
//! members       the state of each expected member
//! margin        how many approvers each committee can lose before a record cannot be opened
//! staffing      whether the reviewers in office may decide on all records
//! releases      whether a committee would release every record now
//! assessment    whether records can be stored and orders answered
//! samples       the metrics
//! ```

mod assessment;
mod key_history;
mod margin;
mod members;
mod observation;
mod releases;
mod samples;
mod staffing;
mod survey;

pub use assessment::{Assessment, Headcount, assess, assess_with, days_left, key_problem};
pub use key_history::KeyHistory;
pub use margin::KeyMargin;
pub use members::{Member, MemberKind, MemberState, applies_to, is_ready, jurisdiction_of};
pub use observation::{Approver, Committee, Observation, Sighting, StoredPeriod};
pub use samples::{METRICS, Sample};
pub use staffing::{Reviewers, Staffing};
pub use survey::{Survey, is_declared};

//! The quarterly transparency report (docs/auditors/reports.md), as pure functions. This crate
//! opens a quarter's leaves, counts them, builds tables from the counts, and renders the published
//! files.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! log -> openings -> counts -> tables -> report.csv, report.json, short.csv, index.html
//!           ^ checked against a checkpoint         ^ verify: rebuilt and compared cell by cell
//! ```
//! `bailiwick-client` reads logs and verifies checkpoints. `bailiwick-commands` has the commands
//! and writes the files. The module [`yearly`] builds the sheet for the Digital Services Act.

pub mod countries;
pub mod counts;
pub mod disclosures;
mod draw;
mod earlier;
pub mod openings;
mod page;
pub mod table;
pub mod tables;
pub mod totals;
pub mod verify;
pub mod yearly;

pub use counts::Counts;
pub use disclosures::{DisclosuresError, check_disclosures};
pub use openings::{Heading, Openings, OpeningsError};
pub use table::{Cell, DisplayRule, Table};
pub use tables::{Part, Tables};
pub use totals::{TotalsError, check_totals};
pub use verify::{Checked, Difference, check};

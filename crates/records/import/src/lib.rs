//! Reads the files that a service exports, and stores their records through the edge.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! The file is read twice. The first pass ([`mod@survey`]) finds everything that is ambiguous, and
//! refuses the file before anything is sent. The second pass ([`mod@transfer`]) sends the rows in
//! batches of 1,000, several at once. Each record without an id gets one from its place in the
//! file, so that a row that is sent again is stored only once. A file of rows that state numbers
//! needs no ids, but is read once more to find its [`rivals`].
//!
//! ```text
//! <FILE>.progress                     how far an interrupted import came ([`journal`])
//! <FILE>.salt                         the source of the ids ([`salt`])
//! <FILE>.refused.csv, .refused.ndjson refused rows, to correct and import, with a checksum ([`refused`])
//! ```

pub mod account_list;
pub(crate) mod cells;
pub mod columns;
pub mod dry_run;
pub mod edge_sink;
#[cfg(test)]
mod fake_edge;
pub mod fallback;
pub mod fault;
pub mod journal;
#[cfg(test)]
mod kinds_tests;
mod number_rows;
#[cfg(test)]
mod number_rows_tests;
mod outcome;
#[cfg(test)]
mod property_tests;
mod quotes;
pub mod refused;
pub mod rivals;
pub mod rounded;
pub mod salt;
mod soundness;
pub mod source;
pub mod survey;
pub mod table;
pub mod text;
pub mod times;
#[cfg(test)]
mod times_tests;
pub mod transfer;
pub mod values;
mod written_value;
pub mod zone;

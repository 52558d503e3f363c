//! `bailiwick dev`: runs a whole cluster on one machine, for development only.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! Keys are generated once and kept, and TLS certificates are renewed halfway through their
//! validity. Every server is a child process that exits with this one. For a real cluster, see
//! deploy/: there, no single machine ever holds all the secrets that the development folder holds.

pub mod ceremony;
pub mod certificates;
pub mod console;
pub mod court;
pub mod create;
pub mod demo;
mod investigators;
pub mod layout;
pub mod mail;
pub mod mailbox;
pub mod passkeys;
pub mod people;
pub mod policies;
pub mod ports;
pub mod renewal;
pub mod run;
pub mod stage;
pub mod supervise;

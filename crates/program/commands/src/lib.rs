//! The commands that people run against a cluster. A command parses its options, calls
//! `bailiwick-casework`, `bailiwick-import` or `bailiwick-client`, and prints the result.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! Each top-level command has its own module. The following modules are shared by several commands:
//!
//! ```text
//! options, confirmation   options that commands share
//! caller, connect         the profile's connection to its cluster
//! lookup                  finding a request by name
//! output, display         tables and JSON; how a request is shown
//! proposals               changes that take two people
//! setup, trust_check      the files with which a cluster is set up, and their checks
//! runtime, serving        the runtime, its signals, and running a service
//! ```
//!
//! The commands that start a service or need the code of the vault are in `bailiwick-cli`.

pub mod authority;
pub mod bootstrap;
pub mod caller;
pub mod confirmation;
pub mod connect;
mod desk;
pub mod disclose;
pub mod display;
pub mod dispute;
pub mod erase;
mod health;
pub mod hold;
pub mod key;
pub mod log;
pub mod lookup;
pub mod node;
pub mod options;
pub mod order;
pub mod org;
pub mod output;
pub mod panel;
pub mod policy;
pub mod proposals;
mod published_bundle;
pub mod receipt;
pub mod record;
pub mod report;
pub mod request;
pub mod retraction;
pub mod review;
pub mod roster;
pub mod serving;
pub mod setup;
pub mod status;
pub mod trust_check;

//! What every service needs in order to run. The key holder uses only this crate. The other
//! services also use `bailiwick-service`.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! access         the people of a trust file, and the log of who read what
//! config         the parts that all configurations share
//! joined         a machine's folder, and the bundle from which its configuration is generated
//! publishing     how bundles travel through the vaults, and are confirmed as current
//! watcher        the loop that notices a new bundle, certificate or trust file
//! service        how a service starts and listens
//! lifecycle      how its process reacts to a panic and to SIGHUP; `runtime` starts and stops it
//! http           plain HTTP connections, and the local socket of a console
//! trust_in_use   the trust file that a service uses, also while the file on disk is damaged
//! trust_source   the new versions of that file, which `signed_trust` verifies
//! current        a service's state, which is replaced when its trust file changes
//! register_file  the register of authorities on disk, which is parsed again when it changes
//! revocations    how revocation lists spread from one process to all
//! review         what an approver finds out for its reviewers, or seals for them
//! host           the machine's clock, files, disk space, memory and terminal
//! observability  health, metrics, log lines, and reports to the vaults
//! failure        how a command fails: what happened, why, and what to do
//! ```
//!
//! Vaults and approvers also share [`packed_evidence`], a faster encoding of a selection's records.

pub mod accepted_bundle;
pub mod access;
pub mod config;
pub mod current;
pub mod failure;
mod host;
pub mod http;
pub mod joined;
pub mod lifecycle;
mod observability;
pub mod packed_evidence;
pub mod publishing;
pub mod register_file;
pub mod review;
pub mod revocations;
pub mod runtime;
pub mod service;
pub mod signed_trust;
pub mod trust_in_use;
pub mod trust_source;
pub mod watcher;

pub use host::hardening::hide_memory;
pub use host::{clock, data_folder, data_lock, disk_space, files, hardening, terminal};
#[cfg(feature = "full")]
pub use observability::probe;
pub use observability::{console_watch, exposition, health, process, reporting, telemetry};
pub use tokio_util::sync::CancellationToken;

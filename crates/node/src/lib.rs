//! The services: vault, approver, edge, intake desk and witness, with their configuration, health and metrics. Drivers
//! only: what may be disclosed is decided in `bailiwick-disclosure`, what is stored in
//! `bailiwick-shard`, how a record is sealed in `bailiwick-threshold`.
//!
//! ```text
//! vault, approver, edge, desk, witness   a service each, with its own configuration
//! config         what their configurations share
//! service        what services do alike: how they begin and listen
//! http           the HTTPS server, its routes and errors; the local socket of a console
//! trust_in_use   the trust file that a service goes by, also when its file on disk is spoilt
//! review         requests under review, as a desk and a member's console show them
//! wrapping       an approver's private keys at rest
//! backup         what is restored and recovered while a vault node is off
//! data_folder    whether the data folder of a vault node is where its records may be
//! host           clock, files, disk space and memory of the machine
//! observability  health, metrics and log lines
//! ```

pub mod approver;
mod approver_checkpoint;
pub mod backup;
pub mod config;
pub mod data_folder;
pub mod desk;
pub mod edge;
mod host;
pub mod http;
mod observability;
mod openapi;
mod review;
mod service;
mod trust_in_use;
pub mod vault;
pub mod witness;
pub mod wrapping;

use host::hardening;
pub use host::hardening::hide_memory;
pub use host::{clock, data_lock, disk_space, files};
pub use http::local;
use observability::{exposition, process};
pub use observability::{health, telemetry};
pub use tokio_util::sync::CancellationToken;
pub use wrapping::keys_at_rest;

//! The infrastructure that services and commands share. It depends on none of them. It builds on
//! `bailiwick-daemon`, and has the parts that the key holder does without.
//!
//! This crate is internal. Other programs should use `bailiwick-client`.
//!
//! ```text
//! access         who may use which route and page
//! backup_key     the keys that write and read backups
//! calls          the calls to a vault whose replies the client library does not offer
//! config         the vault's configuration
//! http           the HTTPS server with its routes and errors
//! failure        the remedies for the client library's errors
//! ```

pub mod access;
pub mod backup_key;
pub mod calls;
pub mod config;
pub mod failure;
pub mod http;

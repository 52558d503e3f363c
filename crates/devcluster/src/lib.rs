//! `bailiwick dev`: a whole cluster on one machine, for development only.
//!
//! Keys are made once and kept; certificates are renewed after half of their life. Every process is
//! a child that ends with this one. For a real cluster see deploy/: there, no machine ever holds
//! everything that this folder holds.

pub mod ceremony;
pub mod certificates;
pub mod console;
pub mod court;
pub mod create;
pub mod demo;
pub mod layout;
pub mod mail;
pub mod passkeys;
pub mod people;
pub mod policies;
pub mod ports;
pub mod renewal;
pub mod run;
pub mod stage;
pub mod supervise;

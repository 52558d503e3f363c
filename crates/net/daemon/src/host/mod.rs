//! Access to the machine that a service runs on: its clock, the data folder and its files, disk
//! space, and the protection of process memory.

mod checksums;
pub mod clock;
pub mod data_folder;
pub mod data_lock;
pub mod disk_space;
pub mod files;
pub mod hardening;
mod key_files;
pub(crate) mod login;
pub(crate) mod open_folder;
pub mod terminal;

//! What every service uses of its machine: the clock, its data folder and the files in it, its disk, and the memory of its
//! own process.

pub mod clock;
pub mod data_lock;
pub mod disk_space;
pub mod files;
pub mod hardening;
mod key_files;
pub mod terminal;

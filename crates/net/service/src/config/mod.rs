//! The vault's configuration, and the parts that all configurations share. The vault's settings are
//! here so that tools can write them without building the vault.

mod backup;
pub mod vault;

pub use bailiwick_client::normalise::Unserved;
pub use bailiwick_daemon::config::*;

pub use backup::{BackupSection, BucketSection};
pub use vault::{
    PublicSection, RaftSection, Seed, SnapshotsSection, VaultConfig, WitnessSection,
    default_cache_mib,
};

//! The vault's configuration. It is here so that tools can write it without building the vault.

mod backup;
pub mod vault;

pub use backup::{BackupSection, BucketSection};
pub use vault::{
    PublicSection, RaftSection, Seed, SnapshotsSection, VaultConfig, WitnessSection,
    default_cache_mib,
};

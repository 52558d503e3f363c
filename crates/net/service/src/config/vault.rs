//! The vault's configuration, which `bailiwick vault` reads from one TOML file. Unknown keys are
//! refused.

use std::path::{Path, PathBuf};

use bailiwick_daemon::config::{ConfigError, LogSection, parse, refuse, require_revocations};
use bailiwick_tlog::{KeyType, NoteVerifier};
use bailiwick_transport::TlsFiles;
use bailiwick_types::{Name, NodeId, Region, Timestamp};
use serde::{Deserialize, Serialize};

use crate::config::BackupSection;

/// The most records a group may hold. At about 250 bytes each, its snapshot is half of the 1 TiB
/// that a node accepts.
const MAX_GROUP_RECORDS: u64 = 2_000_000_000;

/// The largest allowed `public.size_step`, the multiple to which the audit log is padded before
/// publication. One command appends at most this many leaves of padding.
pub const MAX_SIZE_STEP: u16 = 1024;

/// Configuration of a vault.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct VaultConfig {
    /// This vault's number. A number is never reused, not even after a lost disk.
    pub node: NodeId,
    /// This vault's id, as in its certificate.
    pub name: Name,
    /// This vault's region, as in its certificate. It decides which jurisdictions may be stored
    /// here.
    pub region: Region,
    /// The trust domain that all certificates of the cluster share.
    pub trust_domain: Name,
    /// The data folder.
    pub data: PathBuf,
    /// The `host:port` on which other vaults and clients connect, over mutual TLS.
    pub listen: String,
    /// The `host:port` for health checks and metrics. It has no authentication, so keep it on
    /// loopback or a management network.
    pub health: String,
    /// The memory for new rows and all caches, in MiB for all groups together.
    #[serde(default = "default_cache_mib")]
    pub cache_mib: u16,
    /// The MiB that each further group adds to `cache_mib`, up to a quarter of the machine's or
    /// container's memory in all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cache_mib_per_group: Option<u16>,
    /// The number of records at which a group that this vault leads refuses new sessions. The
    /// default and maximum is two billion.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_group_records: Option<u64>,
    /// The TLS certificate and key, and the certificate authorities to accept.
    pub tls: TlsFiles,
    /// All vaults that were known when this file was written, including this one.
    pub seeds: Vec<Seed>,
    /// Raft's timings.
    #[serde(default)]
    pub raft: RaftSection,
    /// Continuous, encrypted backups. Without this section, none are made.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backup: Option<BackupSection>,
    /// Scheduled snapshots. Without this section, none are made.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub snapshots: Option<SnapshotsSection>,
    /// Publication of the audit logs. Without this section, this vault does not serve them to the
    /// public.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub public: Option<PublicSection>,
    /// The outside witnesses that this vault asks to cosign the logs that it leads.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub witnesses: Vec<WitnessSection>,
    /// How the service writes its log messages.
    #[serde(default)]
    pub log: LogSection,
}

impl VaultConfig {
    /// Reads and validates a configuration file.
    ///
    /// # Errors
    /// Returns a [`ConfigError`] that names the file, the key and the reason.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let (mut config, base): (Self, _) = parse(path)?;
        config.data = base.join(&config.data);
        require_revocations(path, &config.trust_domain, &config.tls)?;
        config.tls.rebase(&base);

        let Some(own_seed) = config.seeds.iter().find(|seed| seed.id == config.node) else {
            return Err(refuse(path, "seeds", "this node is missing"));
        };
        if own_seed.name != config.name || own_seed.region != config.region {
            let reason = "this node's entry has another name or region than this configuration";
            return Err(refuse(path, "seeds", reason));
        }
        if config.max_group_records == Some(0) {
            return Err(refuse(path, "max_group_records", "must be at least 1"));
        }

        if config.group_records_limit() > MAX_GROUP_RECORDS {
            let reason = format!(
                "must be at most {MAX_GROUP_RECORDS}: a larger group could not replace a lost replica"
            );
            return Err(refuse(path, "max_group_records", &reason));
        }

        if let Some(backup) = &mut config.backup {
            backup.check(path)?;
            backup.rebase(&base);
        }

        if let Some(snapshots) = &mut config.snapshots {
            snapshots.folder = base.join(&snapshots.folder);
            if snapshots.every_seconds == 0 || snapshots.keep == 0 {
                let reason = "every_seconds and keep must be at least 1";
                return Err(refuse(path, "snapshots", reason));
            }
        }

        if let Some(public) = &config.public {
            public.check(path)?;
        }

        let cosigns = |witness: &WitnessSection| witness.key.key_type() == KeyType::CosignatureV1;
        if !config.witnesses.iter().all(cosigns) {
            return Err(refuse(path, "witnesses.key", "not the key of a cosigner"));
        }

        let raft = config.raft;
        if raft.heartbeat_ms == 0
            || raft.election_min_ms < 2 * raft.heartbeat_ms
            || raft.election_max_ms <= raft.election_min_ms
        {
            let reason = "needs 2 x heartbeat_ms <= election_min_ms < election_max_ms";
            return Err(refuse(path, "raft", reason));
        }

        Ok(config)
    }

    /// Returns the number of records at which a group counts as full.
    pub fn group_records_limit(&self) -> u64 {
        self.max_group_records.unwrap_or(MAX_GROUP_RECORDS)
    }
}

/// A vault through which this node can find the rest of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Seed {
    /// The vault's number.
    pub id: NodeId,
    /// The vault's id, as in its certificate.
    pub name: Name,
    /// The vault's region.
    pub region: Region,
    /// The `host:port` at which the vault's `listen` port is reached.
    pub address: String,
}

/// Raft's timings, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct RaftSection {
    /// The time between two heartbeats of a leader.
    pub heartbeat_ms: u64,
    /// The shortest time without a leader before an election starts. It must be at least twice
    /// `heartbeat_ms`.
    pub election_min_ms: u64,
    /// The longest time without a leader before an election starts.
    pub election_max_ms: u64,
}

impl Default for RaftSection {
    fn default() -> Self {
        Self {
            heartbeat_ms: 100,
            election_min_ms: 1000,
            election_max_ms: 2000,
        }
    }
}

/// Settings for scheduled snapshots of the groups that a vault leads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SnapshotsSection {
    /// The folder for the snapshots. Use another disk than the one for `data`.
    pub folder: PathBuf,
    /// The time between two snapshots of a group.
    #[serde(default = "an_hour")]
    pub every_seconds: u64,
    /// How many snapshots of each group to keep. Older ones are deleted.
    #[serde(default = "default_snapshots_kept")]
    pub keep: u32,
}

/// Returns the default number of seconds between two snapshots of a group, and between two
/// publications of a log.
fn an_hour() -> u64 {
    60 * 60
}

fn default_snapshots_kept() -> u32 {
    24
}

/// Settings for serving the audit logs to the public over plain HTTP.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PublicSection {
    /// The `host:port` that serves the logs over plain HTTP. Put a proxy with TLS and a cache in
    /// front of it.
    pub listen: String,
    /// How often new leaves are published. Use the same value on all vaults.
    #[serde(default = "an_hour")]
    pub period_seconds: u64,
    /// The log is padded to a multiple of this many leaves before it is published, so that its size
    /// reveals no single case. 0 turns padding off.
    #[serde(default = "default_size_step")]
    pub size_step: u16,
    /// The public address of this server, without `/log`. The commands on a log's page use it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// The address at which readers find the log policies. A log's page links to it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub policy_url: Option<String>,
}

/// Returns the default multiple to which the audit log is padded before publication. It covers the
/// leaves of two orders with their disclosures, and an hour's leaves about keys.
fn default_size_step() -> u16 {
    64
}

impl PublicSection {
    /// Checks the section's values. `path` is named in errors.
    ///
    /// # Errors
    /// Returns a [`ConfigError`] that names the key and the reason.
    pub fn check(&self, path: &Path) -> Result<(), ConfigError> {
        if self.period_seconds == 0 {
            return Err(refuse(path, "public.period_seconds", "must be at least 1"));
        }
        if self.size_step > MAX_SIZE_STEP {
            let reason = format!("must be at most {MAX_SIZE_STEP} leaves");
            return Err(refuse(path, "public.size_step", &reason));
        }

        let addresses = [
            ("public.url", &self.url),
            ("public.policy_url", &self.policy_url),
        ];

        let is_web = |url: &String| url.starts_with("http://") || url.starts_with("https://");
        for (key, url) in addresses {
            if !url.as_ref().is_none_or(is_web) {
                return Err(refuse(path, key, "must be an http:// or https:// address"));
            }
        }

        Ok(())
    }

    /// Returns the end of the publication period that contains `now`. Periods start at whole
    /// multiples of their length since 1970, so that all nodes publish at the same time.
    pub fn period_end(&self, now: Timestamp) -> Timestamp {
        let periods = now.seconds() / self.period_seconds.max(1);
        Timestamp::from_seconds((periods + 1) * self.period_seconds.max(1))
    }
}

/// An outside witness that a vault asks for cosignatures when it leads a log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WitnessSection {
    /// The witness's address.
    pub url: String,
    /// The witness's public key, from the first line of its log.
    pub key: NoteVerifier,
    /// Whether to send the witness every checkpoint, and not only the published ones. Set this if
    /// approvers require the witness, and then let only vaults reach it.
    #[serde(default)]
    pub every_checkpoint: bool,
}

/// The `cache_mib_per_group` that a new vault's configuration gets.
pub const CACHE_MIB_PER_GROUP: u16 = 8;

/// Returns the default memory budget, which is about half of what a busy vault takes.
pub fn default_cache_mib() -> u16 {
    64
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Loads the sample configuration with `line` added, and returns its record limit or the error.
    fn record_limit_with_line(line: &str) -> Result<u64, String> {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("vault.toml");
        let sample = include_str!("../../../../../config/vault.toml");
        std::fs::write(&path, format!("{line}\n{sample}")).expect("a file");
        VaultConfig::load(&path)
            .map(|config| config.group_records_limit())
            .map_err(|error| error.to_string())
    }

    #[test]
    fn a_group_limit_is_one_to_two_billion_records() {
        assert_eq!(record_limit_with_line(""), Ok(2_000_000_000));
        assert_eq!(record_limit_with_line("max_group_records = 1"), Ok(1));
        let limit = record_limit_with_line("max_group_records = 2_000_000_000");
        assert_eq!(limit, Ok(2_000_000_000));
        for (limit, reason) in [(0, "at least 1"), (2_000_000_001_u64, "at most 2000000000")] {
            let refused = record_limit_with_line(&format!("max_group_records = {limit}"))
                .expect_err("refused");
            assert!(refused.contains("max_group_records"), "{refused}");
            assert!(refused.contains(reason), "{refused}");
        }
    }
}

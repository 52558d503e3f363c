//! `bailiwick approver`'s configuration: one TOML file, unknown keys refused.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use bailiwick_service::config::{ConfigError, ConsoleSection, LogSection, parse, rebase, refuse};
use bailiwick_transport::TlsFiles;
use bailiwick_types::{Jurisdiction, Name, Role, Slot};
use serde::{Deserialize, Serialize};

use crate::wrapping::MasterSource;

/// `bailiwick approver`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ApproverConfig {
    /// The committee.
    pub role: Role,
    /// Its slot in the committees that it serves.
    pub slot: Slot,
    /// Its id, as in its certificate name and in the trust files.
    pub name: Name,
    /// The organisation that runs it.
    pub organisation: Name,
    /// The trust domain of all certificates.
    pub trust_domain: Name,
    /// Its data folder: followed logs, and period keys.
    pub data: PathBuf,
    /// `host:port` of its health and metrics; loopback.
    pub health: String,
    /// Addresses of vault nodes.
    pub seeds: Vec<String>,
    /// Its TLS identity.
    pub tls: TlsFiles,
    /// Its Ed25519 identity key: 32 bytes, hexadecimal.
    pub identity_key: PathBuf,
    /// Its own trust file; the paths of its own policy copies and register in there are relative to it.
    pub trust: PathBuf,
    /// The pseudonym key of each jurisdiction that it serves: with it the approver sees by itself whom a
    /// request asks for.
    pub pseudonym_keys: BTreeMap<Jurisdiction, PathBuf>,
    /// What wraps its private keys at rest; without it they rest as files that only its user reads.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wrapping: Option<MasterSource>,
    /// The jurisdictions that it serves.
    pub jurisdictions: Vec<Jurisdiction>,
    /// Days for which a period's keys are kept at least after its end, where the jurisdiction's policy states no
    /// retention: no certificate is signed whose keys would be destroyed earlier.
    #[serde(default = "least_days")]
    pub least_days: u16,
    /// And at most: no certificate is signed whose keys would live on for longer.
    #[serde(default = "most_days")]
    pub most_days: u16,
    /// Days for which keys that are due wait for one member more than is needed to keep capsules of held records.
    /// Then the threshold suffices, with an alarm.
    #[serde(default = "grace_days")]
    pub grace_days: u16,
    /// Where it answers the console of its reviewers; nowhere when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub console: Option<ConsoleSection>,
    /// Logging.
    #[serde(default)]
    pub log: LogSection,
}

impl ApproverConfig {
    /// Reads and checks a file.
    ///
    /// # Errors
    /// [`ConfigError`] names file, key and reason.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let (mut config, base): (Self, _) = parse(path)?;
        rebase(&base, [&mut config.data, &mut config.identity_key]);
        rebase(&base, [&mut config.trust]);
        config.tls.rebase(&base);
        let secret = match &mut config.wrapping {
            Some(MasterSource::PassphraseFile(file) | MasterSource::KeyFile(file)) => Some(file),
            Some(MasterSource::Token(key)) => Some(&mut key.pin_file),
            Some(MasterSource::Credential(_)) | None => None,
        };
        rebase(&base, secret);
        rebase(&base, config.console.iter_mut().map(|it| &mut it.socket));
        if config.seeds.is_empty() {
            let reason = "empty: name the vault nodes that the approver connects to";
            return Err(refuse(path, "seeds", reason));
        }
        if config.jurisdictions.is_empty() {
            let reason = "empty: name at least one jurisdiction";
            return Err(refuse(path, "jurisdictions", reason));
        }
        if config.most_days < config.least_days {
            let reason = "less than `least_days`, so no certificate would be signed";
            return Err(refuse(path, "most_days", reason));
        }
        rebase(&base, config.pseudonym_keys.values_mut());
        let has_key = |of: &Jurisdiction| config.pseudonym_keys.contains_key(of);
        if !config.jurisdictions.iter().all(has_key) {
            let reason = "one of `jurisdictions` has no entry: without its pseudonym key, this \
                          approver cannot tell whom a request is about";
            return Err(refuse(path, "pseudonym_keys", reason));
        }
        Ok(config)
    }
}

/// Keys that die at once are never signed.
fn least_days() -> u16 {
    1
}

/// Nor are keys that never die: a leap year.
fn most_days() -> u16 {
    366
}

/// A member that is down over a weekend is waited for.
fn grace_days() -> u16 {
    3
}

//! `bailiwick edge`'s configuration: one TOML file, unknown keys refused.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use bailiwick_client::normalise::{Unplanned, Unserved};
use bailiwick_service::config::{ConfigError, LogSection, parse, rebase, refuse};
use bailiwick_transport::TlsFiles;
use bailiwick_types::{Jurisdiction, Name};
use serde::{Deserialize, Serialize};

/// `bailiwick edge`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EdgeConfig {
    /// Its id, as in its certificate name and its enrolments.
    pub name: Name,
    /// The trust domain of all certificates.
    pub trust_domain: Name,
    /// Its data folder: the high-water mark of key periods; never a key or a record.
    pub data: PathBuf,
    /// `host:port` of its HTTPS API.
    pub listen: String,
    /// `host:port` of its health and metrics; loopback.
    pub health: String,
    /// Addresses of vault nodes.
    pub seeds: Vec<String>,
    /// Its TLS identity.
    pub tls: TlsFiles,
    /// The Ed25519 key that signs headers and manifests: 32 bytes, hexadecimal.
    pub signing_key: PathBuf,
    /// Its own trust file: whose key certificates it accepts.
    pub trust: PathBuf,
    /// The pseudonym key of each jurisdiction that it writes to.
    pub pseudonym_keys: BTreeMap<Jurisdiction, PathBuf>,
    /// The key by which the id of a record follows from its content: 32 bytes, hexadecimal. All edges of a service need the
    /// same, and nobody else may have it. Without one the edge derives its own from its signing key: a record that is sent
    /// again is recognised by the same edge only.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub record_key: Option<PathBuf>,
    /// The custody of records whose jurisdiction is unknown.
    pub unknown: Jurisdiction,
    /// What to do with an unserved custody.
    #[serde(default)]
    pub unserved: Unserved,
    /// What to do with phone numbers whose range no numbering plan knows.
    #[serde(default)]
    pub unplanned: Unplanned,
    /// Territories with a code of their own, each with the state that has custody of its records.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub territories: BTreeMap<Jurisdiction, Jurisdiction>,
    /// Accept addresses of documentation ranges; for demonstrations only.
    #[serde(default)]
    pub allow_documentation_ranges: bool,
    /// Sealing lanes per jurisdiction: blocks that may be under way at once.
    #[serde(default = "default_lanes")]
    pub lanes: u8,
    /// Length of a session in seconds, at most 3,600.
    #[serde(default = "default_session_seconds")]
    pub session_seconds: u64,
    /// Logging.
    #[serde(default)]
    pub log: LogSection,
}

impl EdgeConfig {
    /// Length of a session.
    pub fn session_lifetime(&self) -> Duration {
        Duration::from_secs(self.session_seconds)
    }

    /// Reads and checks a file.
    ///
    /// # Errors
    /// [`ConfigError`] names file, key and reason.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let (mut config, base): (Self, _) = parse(path)?;
        let own = [&mut config.data, &mut config.signing_key, &mut config.trust];
        rebase(&base, own.into_iter().chain(&mut config.record_key));
        rebase(&base, config.pseudonym_keys.values_mut());
        config.tls.rebase(&base);
        if config.seeds.is_empty() {
            let reason = "empty: name the vault nodes that the edge connects to";
            return Err(refuse(path, "seeds", reason));
        }
        if !(1..=16).contains(&config.lanes) {
            return Err(refuse(path, "lanes", "outside 1 to 16"));
        }
        if !(1..=3600).contains(&config.session_seconds) {
            return Err(refuse(path, "session_seconds", "outside 1 to 3600"));
        }
        let writes_to = |code: &Jurisdiction| config.pseudonym_keys.contains_key(code);
        for (territory, state) in &config.territories {
            if writes_to(territory) {
                let reason = format!(
                    "{territory} has an entry in `pseudonym_keys`, so its records stay there: \
                     remove one of the two entries"
                );
                return Err(refuse(path, "territories", &reason));
            }
            if !writes_to(state) {
                let reason = format!("{state} has no entry in `pseudonym_keys`");
                return Err(refuse(path, "territories", &reason));
            }
        }
        Ok(config)
    }
}

fn default_lanes() -> u8 {
    2
}

fn default_session_seconds() -> u64 {
    bailiwick_types::limits::SESSION_LIFETIME.as_secs()
}

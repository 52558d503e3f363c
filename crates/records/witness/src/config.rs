//! The witness's configuration, which `bailiwick witness` reads from one TOML file. Unknown keys
//! are refused.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use bailiwick_daemon::config::{ConfigError, LogSection, parse, rebase, refuse};
use bailiwick_tlog::note::is_name_valid;
use bailiwick_tlog::{NoteVerifier, NoteVerifierError};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};

/// A log that the witness cosigns.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WitnessedLog {
    /// The log's name, which is the first line of its checkpoints.
    pub origin: String,
    /// The keys that may sign the log, from the `log` lines of `bailiwick log policy`. Keys of
    /// unsupported types, such as ML-DSA-44, are ignored.
    #[serde(deserialize_with = "supported_keys")]
    pub keys: Vec<NoteVerifier>,
}

/// Deserialises a log's keys, and skips those of unsupported types. A log may sign with several
/// keys, and one supported key is enough.
fn supported_keys<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<NoteVerifier>, D::Error> {
    Vec::<String>::deserialize(deserializer)?
        .iter()
        .map(|key| NoteVerifier::parse(key))
        .filter(|key| !matches!(key, Err(NoteVerifierError::KeyType(_))))
        .collect::<Result<Vec<NoteVerifier>, NoteVerifierError>>()
        .map_err(D::Error::custom)
}

/// Configuration of a witness.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WitnessConfig {
    /// The name under which the witness cosigns, such as `witness.example/w1`. It must be a valid
    /// key name of C2SP `signed-note`.
    pub name: String,
    /// The file with the witness's signing key, from `bailiwick key generate identity`. Use it for
    /// nothing else.
    pub key: PathBuf,
    /// The data folder, which holds the last checkpoint of each log.
    pub data: PathBuf,
    /// The `host:port` of the witness's API, over plain HTTP. Put a proxy with TLS in front of it.
    pub listen: String,
    /// The `host:port` for health checks and metrics. It has no authentication, so keep it on
    /// loopback or a management network.
    pub health: String,
    /// The logs that the witness cosigns. It refuses all others.
    pub logs: Vec<WitnessedLog>,
    /// How the service writes its log messages.
    #[serde(default)]
    pub log: LogSection,
}

impl WitnessConfig {
    /// Reads and validates a configuration file.
    ///
    /// # Errors
    /// Returns a [`ConfigError`] that names the file, the key and the reason.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let (mut config, base): (Self, _) = parse(path)?;
        rebase(&base, [&mut config.key, &mut config.data]);
        if !is_name_valid(&config.name) {
            let reason = "a name has 1 to 255 bytes, and no spaces, `+` or control characters";
            return Err(refuse(path, "name", reason));
        }
        if config.logs.is_empty() {
            return Err(refuse(path, "logs", "empty: name at least one log"));
        }

        let mut origins = BTreeSet::new();
        for log in &config.logs {
            if !origins.insert(&log.origin) {
                return Err(refuse(path, "logs.origin", "two logs have the same origin"));
            }
            if log.keys.is_empty() {
                let reason = "a log needs an Ed25519 key: other kinds are not supported";
                return Err(refuse(path, "logs.keys", reason));
            }
        }

        Ok(config)
    }
}

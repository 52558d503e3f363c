//! `bailiwick witness`'s configuration: one TOML file, unknown keys refused.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use bailiwick_service::config::{ConfigError, LogSection, parse, rebase, refuse};
use bailiwick_tlog::note::is_name_valid;
use bailiwick_tlog::{NoteVerifier, NoteVerifierError};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};

/// A log that the witness cosigns.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WitnessedLog {
    /// Its name, the first line of its checkpoints.
    pub origin: String,
    /// Its keys, any of which signs: the `log` lines of `bailiwick log policy`. Those of kinds that are not supported, such
    /// as ML-DSA-44, are passed over.
    #[serde(deserialize_with = "supported_keys")]
    pub keys: Vec<NoteVerifier>,
}

/// Reads a log's keys. It may sign with several, of which one that is supported is enough.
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

/// `bailiwick witness`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WitnessConfig {
    /// The name that it cosigns under, such as `witness.example/w1`: a key name of C2SP `signed-note`.
    pub name: String,
    /// Its Ed25519 key: 32 bytes, hexadecimal. It signs nothing else.
    pub key: PathBuf,
    /// Its data folder: the last checkpoint of each log.
    pub data: PathBuf,
    /// `host:port` of `add-checkpoint`, plain HTTP; TLS is the front door's.
    pub listen: String,
    /// `host:port` of its health and metrics; loopback.
    pub health: String,
    /// The logs that it cosigns; another one is unknown to it.
    pub logs: Vec<WitnessedLog>,
    /// Logging.
    #[serde(default)]
    pub log: LogSection,
}

impl WitnessConfig {
    /// Reads and checks a file.
    ///
    /// # Errors
    /// [`ConfigError`] names file, key and reason.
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

//! What the configurations of all services share: each is one TOML file, unknown keys refused, secrets by file. A
//! service's own configuration is in its crate. The vault's is here, so that tools can write one without building the vault.
//!
//! Relative paths are relative to the configuration file. Every shipped sample in `config/` is
//! parsed by a test.

pub mod vault;

use std::path::{Path, PathBuf};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

pub use bailiwick_client::normalise::Unserved;

pub use crate::http::local::ConsoleSection;
pub use vault::{
    PublicSection, RaftSection, Seed, SnapshotsSection, VaultConfig, WitnessSection,
    default_cache_mib,
};

/// Why a configuration file is refused.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    /// The file cannot be read.
    #[error("cannot read {path}")]
    Read {
        /// The file.
        path: PathBuf,
        /// Why.
        source: std::io::Error,
    },
    /// The file is not of its form; the source names line and key.
    #[error("{path} is not a valid configuration: {reason}")]
    Parse {
        /// The file.
        path: PathBuf,
        /// What is wrong, where.
        reason: String,
    },
    /// A value is impossible.
    #[error("{path}: {key}: {reason}")]
    Value {
        /// The file.
        path: PathBuf,
        /// The key.
        key: &'static str,
        /// What is wrong with it.
        reason: String,
    },
}

/// How a service logs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct LogSection {
    /// Which messages to log, such as `info` or `bailiwick_node=debug,info`.
    pub filter: String,
    /// The format of log lines: `json` or `text`.
    pub format: LogFormat,
}

impl Default for LogSection {
    fn default() -> Self {
        Self {
            filter: "info".to_owned(),
            format: LogFormat::Json,
        }
    }
}

/// The form of a log line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    /// One JSON object a line.
    Json,
    /// For people.
    Text,
}

/// Reads a configuration file; the result is what it says, and the folder that its relative paths begin in.
///
/// # Errors
/// [`ConfigError`] when it cannot be read or does not parse.
pub fn parse<T: DeserializeOwned>(path: &Path) -> Result<(T, PathBuf), ConfigError> {
    let text = std::fs::read_to_string(path).map_err(|source| ConfigError::Read {
        path: path.to_owned(),
        source,
    })?;
    let value = toml::from_str(&text).map_err(|error| ConfigError::Parse {
        path: path.to_owned(),
        reason: error.to_string(),
    })?;
    let base = path.parent().unwrap_or(Path::new(".")).to_owned();
    Ok((value, base))
}

/// The error of a configuration file in which a key has an impossible value.
pub fn refuse(path: &Path, key: &'static str, reason: &str) -> ConfigError {
    ConfigError::Value {
        path: path.to_owned(),
        key,
        reason: reason.to_owned(),
    }
}

/// Reads relative paths from the folder `base`.
pub fn rebase<'a>(base: &Path, paths: impl IntoIterator<Item = &'a mut PathBuf>) {
    for path in paths {
        *path = base.join(&*path);
    }
}

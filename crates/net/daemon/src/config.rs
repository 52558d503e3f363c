//! The parts of configuration that all services share. Each service reads one TOML file, which
//! refers to secrets by path and may not have unknown keys. A service's own settings are in its
//! crate.
//!
//! Relative paths are relative to the configuration file. A test parses every sample in `config/`.

use std::path::{Path, PathBuf};

use bailiwick_envelope::passkey::is_for_development;
use bailiwick_transport::TlsFiles;
use bailiwick_types::Name;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use toml::de::DeTable;

pub use crate::http::local::ConsoleSection;
use crate::joined::MemberFolder;

/// The name of the file in a vault's data folder that has the key with which it signs checkpoints.
/// Approvers' trust files must list the public key before the vault can lead, so the key may be
/// generated in advance.
pub const NOTE_KEY: &str = "note.key";

/// Why a configuration file is refused.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    /// The file cannot be read.
    #[error("cannot read {path}")]
    Read {
        /// The file.
        path: PathBuf,
        /// The I/O error.
        source: std::io::Error,
    },
    /// The file has invalid syntax, or an unknown or missing key.
    #[error("{path} is not a valid configuration: {reason}")]
    Parse {
        /// The file.
        path: PathBuf,
        /// The parser's message, with the line and key.
        reason: String,
    },
    /// A key has an invalid value.
    #[error("{path}: {key}: {reason}")]
    Value {
        /// The file.
        path: PathBuf,
        /// The key.
        key: &'static str,
        /// The reason that the value is invalid.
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

/// The format of a log line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    /// One JSON object per line.
    Json,
    /// Plain text for people to read.
    Text,
}

/// Parses a configuration file. Returns its content, and the folder that its relative paths start
/// from. A file with the key `bundle` gets its other keys from [that bundle](crate::joined).
///
/// # Errors
/// Returns [`ConfigError`] if the file cannot be read or parsed.
pub fn parse<T: DeserializeOwned>(path: &Path) -> Result<(T, PathBuf), ConfigError> {
    parse_without(path, &[])
}

/// Works like [`parse`], but ignores the top-level keys that are `retired`.
///
/// # Errors
/// As [`parse`].
pub fn parse_without<T: DeserializeOwned>(
    path: &Path,
    retired: &[&str],
) -> Result<(T, PathBuf), ConfigError> {
    let text = std::fs::read_to_string(path).map_err(|source| ConfigError::Read {
        path: path.to_owned(),
        source,
    })?;
    let base = path.parent().unwrap_or(Path::new(".")).to_owned();
    let text = crate::joined::complete(&text, &base)
        .map_err(|error| refuse(path, "bundle", &format!("{error:#}")))?;
    let value = DeTable::parse(&text).and_then(|mut table| {
        for key in retired {
            table.get_mut().remove(*key);
        }
        T::deserialize(toml::Deserializer::from(table))
    });
    let value = value.map_err(|mut error| {
        error.set_input(Some(&text));
        ConfigError::Parse {
            path: path.to_owned(),
            reason: error.to_string(),
        }
    })?;
    Ok((value, base))
}

/// Returns whether a cluster is meant for real records. The others have a trust domain under the
/// reserved name `.example`, as that of `bailiwick dev` does.
pub fn is_for_production(trust_domain: &Name) -> bool {
    !is_for_development(trust_domain.as_str())
}

/// Fails if a hand-written configuration or profile is silent about revocation lists. With a bundle, the
/// administrators have decided this. Call it before [`TlsFiles::rebase`], which removes the value
/// `none`.
///
/// # Errors
/// Returns [`ConfigError`] with the key `tls.revocations`.
pub fn require_revocations(
    path: &Path,
    trust_domain: &Name,
    tls: &TlsFiles,
) -> Result<(), ConfigError> {
    let has_bundle = || matches!(MemberFolder::from_config(path), Ok(Some(_)));
    if tls.revocations.is_none() && is_for_production(trust_domain) && !has_bundle() {
        let reason = "missing: a stolen certificate would work until it expires; name the file \
                      with the revocation lists, or write \"none\" if your issuer makes no lists";
        return Err(refuse(path, "tls.revocations", reason));
    }
    Ok(())
}

/// Builds the error for a key with an invalid value.
pub fn refuse(path: &Path, key: &'static str, reason: &str) -> ConfigError {
    ConfigError::Value {
        path: path.to_owned(),
        key,
        reason: reason.to_owned(),
    }
}

/// Resolves each relative path against the folder `base`, in place.
pub fn rebase<'a>(base: &Path, paths: impl IntoIterator<Item = &'a mut PathBuf>) {
    for path in paths {
        *path = base.join(&*path);
    }
}

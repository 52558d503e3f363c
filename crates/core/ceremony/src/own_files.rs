//! The files that an organisation's administrator edits.

use bailiwick_policy::describe_toml_error;
use serde_json::{Map, Value};

use crate::error::{CeremonyError, invalid_input_error};

/// The files that an organisation keeps for itself. The other organisation never sees the first
/// two.
#[derive(Clone, Debug, Default)]
pub struct OwnFiles {
    /// Its budgets and other settings, in the form of [`crate::DEFAULT_SETTINGS`].
    pub settings: String,
    /// Its register of authorities.
    pub register: Option<String>,
    /// The revocation lists of its own issuer, if it has one.
    pub revocations: Option<String>,
}

impl OwnFiles {
    pub(crate) fn parsed_settings(&self) -> Result<Map<String, Value>, CeremonyError> {
        toml::from_str(&self.settings).map_err(|error| {
            let reason = describe_toml_error(&self.settings, &error);
            invalid_input_error(format!("settings: {reason}"))
        })
    }
}

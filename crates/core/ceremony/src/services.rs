//! The tables `[metrics]`, `[console]` and `[public]` of an organisation's settings, which say how
//! its services are reached, and the provider's settings for its edges. Like the
//! [backups](crate::backups), they are in the bundle but in no roster, so they do not change the
//! organisations' digest.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};

use bailiwick_types::Jurisdiction;
#[cfg(feature = "full")]
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

#[cfg(feature = "full")]
use crate::error::{CeremonyError, invalid_input_error, require};
#[cfg(feature = "full")]
use crate::own_files::OwnFiles;
#[cfg(feature = "full")]
use crate::roster::Roster;

/// The keys of the settings that [`ServiceSettings`] holds.
pub(crate) const SERVICE_KEYS: [&str; 7] = [
    "metrics",
    "console",
    "public",
    "edge",
    FOREIGN_NUMBERS_KEY,
    UNSERVED_KEY,
    EARLIER_CUSTODY_KEY,
];
/// The default for the key of this name in `[edge]`. `org init` cannot write that table, because
/// administrators append their own.
const UNSERVED_KEY: &str = "unserved";
const EARLIER_CUSTODY_KEY: &str = "earlier_custody";
const FOREIGN_NUMBERS_KEY: &str = "store_foreign_numbers";

/// The settings that an organisation gives to all of its services.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ServiceSettings {
    /// The key of this name in every edge's configuration.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub store_foreign_numbers: bool,
    /// Where services answer health checks and Prometheus. The default is the loopback interface.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub metrics: Option<MetricsSettings>,
    /// How browsers reach the consoles. By default they need a proxy on the console's machine.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub console: Option<ConsoleSettings>,
    /// The section `[public]` of every vault. The signer of the bundle checks its keys.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub public: Option<Map<String, Value>>,
    /// How the edges store records.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub edge: Option<EdgeSettings>,
    /// The jurisdictions that used to keep other countries' records, and still get their endings.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier_custody: Vec<EarlierCustody>,
}

/// The table `[edge]`, whose keys are those of every edge's configuration. A bundle has a later key
/// only if it is set, so that earlier releases can read the others.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct EdgeSettings {
    /// Only an edge of 1.7.0 reads this. Bundles are signed with it, so it is passed on unchanged.
    #[serde(default)]
    conceal_addresses: bool,
    /// The same holds for this key.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    conceal_numbers: bool,
    /// The default jurisdiction, if that is not the roster's first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unknown: Option<Jurisdiction>,
    /// What happens to the records of a country without a jurisdiction.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unserved: Option<Unserved>,
    /// The territories with a country code of their own, each with the state that keeps its
    /// records.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub territories: BTreeMap<Jurisdiction, Jurisdiction>,
}

/// What the edges do with the records of a country that has no jurisdiction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Unserved {
    /// They refuse them.
    Refuse,
    /// They store them in the default jurisdiction.
    Unknown,
}

/// A jurisdiction that used to keep another country's records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct EarlierCustody {
    /// The country, or `None` for all countries that have no jurisdiction.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub country: Option<Jurisdiction>,
    /// The jurisdiction.
    pub kept_in: Jurisdiction,
    /// The Unix time until which it kept them, if that is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<u64>,
}

/// The table `[metrics]`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct MetricsSettings {
    /// The address of each service's health listener. The port depends on the service's role.
    pub listen: IpAddr,
}

/// The table `[console]`, whose keys are those of a console's configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ConsoleSettings {
    /// The address and port for browsers, or for a proxy on the same machine.
    pub listen: SocketAddr,
    /// The files for TLS. Without them, `listen` is a loopback address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<ConsoleTls>,
}

/// The paths of a console's certificate and key, relative to the console's configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ConsoleTls {
    /// The certificate chain, as PEM.
    pub certificate: String,
    /// The private key, as PEM.
    pub key: String,
}

impl ServiceSettings {
    /// Reads the tables from the settings of the organisation that has the roster `own`.
    #[cfg(feature = "full")]
    pub(crate) fn read(own: &Roster, own_files: &OwnFiles) -> Result<Self, CeremonyError> {
        let mut all = own_files.parsed_settings()?;
        let mut settings = Self {
            store_foreign_numbers: take(&mut all, FOREIGN_NUMBERS_KEY, "true or false")?
                .unwrap_or_default(),
            metrics: take_table(&mut all, "metrics", "an IP address without a port")?,
            console: take_table(&mut all, "console", "an IP address with a port")?,
            public: take_table(&mut all, "public", "an IP address with a port")?,
            edge: take(&mut all, "edge", "a table as in docs/install.md")?,
            earlier_custody: take(&mut all, EARLIER_CUSTODY_KEY, "tables with `kept_in`")?
                .unwrap_or_default(),
        };
        if let Some(unserved) = take(&mut all, UNSERVED_KEY, "\"unknown\" or \"refuse\"")? {
            let edge = settings.edge.get_or_insert_default();
            edge.unserved.get_or_insert(unserved);
        }

        require!(
            settings
                .console
                .iter()
                .all(|console| console.tls.is_some() || console.listen.ip().is_loopback()),
            "settings: [console]: without `tls`, `listen` must be a loopback address"
        );
        require!(
            settings.public.is_none() || own.is_provider(),
            "settings: [public]: {} has no vaults that could publish a log",
            own.organisation
        );

        require!(
            settings.edge.is_none() || own.is_provider(),
            "settings: [edge]: {} has no edges",
            own.organisation
        );
        settings.check_custody(own)?;
        Ok(settings)
    }

    /// Returns whether the organisation has none of the tables.
    pub(crate) fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// Removes and parses one table. `listen` describes the value of the key that all three tables
/// have.
#[cfg(feature = "full")]
fn take_table<T: DeserializeOwned>(
    settings: &mut Map<String, Value>,
    key: &str,
    listen: &str,
) -> Result<Option<T>, CeremonyError> {
    let table = settings.remove(key).map(serde_json::from_value);
    table.transpose().map_err(|error| {
        invalid_input_error(format!(
            "settings: [{key}]: {error}; it must be a table whose `listen` is {listen}"
        ))
    })
}

/// Removes and parses one key. `form` describes the values that it can have.
#[cfg(feature = "full")]
fn take<T: DeserializeOwned>(
    settings: &mut Map<String, Value>,
    key: &str,
    form: &str,
) -> Result<Option<T>, CeremonyError> {
    let value = settings.remove(key).map(serde_json::from_value).transpose();
    value.map_err(|error| {
        invalid_input_error(format!("settings: {key}: {error}; it must be {form}"))
    })
}

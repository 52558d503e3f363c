//! `bailiwick desk --config desk.toml`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use bailiwick_service::config::{ConfigError, ConsoleSection, LogSection, parse, rebase, refuse};
use bailiwick_transport::TlsFiles;
use bailiwick_types::{Jurisdiction, Name};
use serde::{Deserialize, Serialize};

/// Configuration of an intake desk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeskConfig {
    /// Its id, as in its certificate name (role `intake`) and its enrolments.
    pub name: Name,
    /// The trust domain of all certificates.
    pub trust_domain: Name,
    /// Its data folder: which reminders were sent, which letters are due, and the encrypted inbox; never a key.
    pub data: PathBuf,
    /// `host:port` of its HTTPS API.
    pub listen: String,
    /// `host:port` of its health and metrics; loopback.
    pub health: String,
    /// Addresses of vault nodes.
    pub seeds: Vec<String>,
    /// Who may call, by the id of their certificate. Empty: nobody.
    pub callers: BTreeSet<Name>,
    /// A folder of policies, `<CODE>.toml`.
    pub policies: PathBuf,
    /// Its own trust file: to whose keys it seals orders.
    pub trust: PathBuf,
    /// Cards of the recipients that a request may name.
    #[serde(default)]
    pub recipients: Vec<PathBuf>,
    /// Its own register of authorities: whom its people call back, and at which number. None is named when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub register: Option<PathBuf>,
    /// The provider's name and address, a line for each part, for letters to authorities.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub letterhead: Vec<String>,
    /// Its TLS identity.
    pub tls: TlsFiles,
    /// The pseudonym key of each jurisdiction that it enters requests in.
    #[serde(default)]
    pub pseudonym_keys: BTreeMap<Jurisdiction, PathBuf>,
    /// Reminders by webhook; none are sent when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reminders: Option<RemindersSection>,
    /// Where it answers the console of its clerks; nowhere when absent. They are `callers`, too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub console: Option<ConsoleSection>,
    /// Logging.
    #[serde(default)]
    pub log: LogSection,
}

/// Reminders by webhook.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RemindersSection {
    /// Where they are posted: `http://host[:port]/path` or `https://..`.
    pub url: String,
    /// The key of their signature: 64 hexadecimal digits.
    pub key: PathBuf,
    /// Authorities of an `https` receiver, PEM; those of `[tls]` when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub authorities: Option<PathBuf>,
    /// A decision that is due within so many hours is reminded of, once for each number.
    #[serde(default = "default_due_within")]
    pub due_within_hours: BTreeSet<u32>,
    /// A request that has waited so many hours is reminded of, once.
    #[serde(default = "default_waited")]
    pub waited_hours: u32,
    /// Seconds between two looks at the queue.
    #[serde(default = "default_every")]
    pub every_seconds: u32,
}

fn default_due_within() -> BTreeSet<u32> {
    BTreeSet::from([2, 24])
}

fn default_waited() -> u32 {
    48
}

fn default_every() -> u32 {
    300
}

impl DeskConfig {
    /// Reads and checks a file.
    ///
    /// # Errors
    /// [`ConfigError`] names file, key and reason.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let (mut config, base): (Self, _) = parse(path)?;
        let own = [&mut config.data, &mut config.policies, &mut config.trust];
        rebase(&base, own.into_iter().chain(&mut config.register));
        rebase(&base, &mut config.recipients);
        rebase(&base, config.console.iter_mut().map(|it| &mut it.socket));
        rebase(&base, config.pseudonym_keys.values_mut());
        config.tls.rebase(&base);
        if config.seeds.is_empty() {
            let reason = "empty: a desk dials out to vault nodes";
            return Err(refuse(path, "seeds", reason));
        }
        if let Some(reminders) = &mut config.reminders {
            rebase(&base, [&mut reminders.key]);
            rebase(&base, &mut reminders.authorities);
            if reminders.every_seconds == 0 {
                return Err(refuse(path, "reminders.every_seconds", "zero"));
            }
        }
        Ok(config)
    }
}

//! The edge's configuration, which `bailiwick edge` reads from one TOML file. Unknown keys are
//! refused.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use bailiwick_client::normalise::{Unplanned, Unserved};
use bailiwick_daemon::config::{
    ConfigError, LogSection, is_for_production, parse_without, rebase, refuse, require_revocations,
};
use bailiwick_envelope::IdentityKey;
use bailiwick_transport::TlsFiles;
use bailiwick_types::{Jurisdiction, Name};
use serde::{Deserialize, Serialize};

/// The keys that a file of release 1.7.0 can have, and that no longer have an effect.
const RETIRED_KEYS: &[&str] = &["conceal_addresses", "conceal_numbers"];

/// Configuration of an edge.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EdgeConfig {
    /// This edge's id, as in its certificate and its enrolments.
    pub name: Name,
    /// The trust domain that all certificates of the cluster share.
    pub trust_domain: Name,
    /// The data folder. It records the newest key period that was used, and never holds a key or a
    /// record.
    pub data: PathBuf,
    /// The `host:port` of the HTTPS API for backends.
    pub listen: String,
    /// The `host:port` for health checks and metrics. It has no authentication, so keep it on
    /// loopback or a management network.
    pub health: String,
    /// The `host:port` of some vaults, through which the rest of the cluster is found.
    pub seeds: Vec<String>,
    /// The TLS certificate and key, and the certificate authorities to accept.
    pub tls: TlsFiles,
    /// The file with the edge's signing key, from `bailiwick key generate identity`.
    pub signing_key: PathBuf,
    /// The edge's own trust file, which says whose key certificates it accepts.
    pub trust: PathBuf,
    /// The public key of this service's organisation. With it, the service accepts only a trust
    /// file that this key has signed, and reloads the file when it changes. Without it, a change
    /// needs a restart.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trust_signer: Option<IdentityKey>,
    /// A table with the path of the pseudonym key of each jurisdiction that this edge writes to.
    pub pseudonym_keys: BTreeMap<Jurisdiction, PathBuf>,
    /// The file with the key that orders an account's events within a minute, as 64 hexadecimal
    /// digits. Give all edges the same key, and give it to nothing else. Without it, a repeated row
    /// of `POST /v1/numbers` is recognised only if it goes through the same edge.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub record_key: Option<PathBuf>,
    /// The jurisdiction that keeps records whose country is not known.
    pub unknown: Jurisdiction,
    /// What to do with a record of a country that the cluster does not serve: `refuse` it, or store
    /// it in the `unknown` jurisdiction.
    #[serde(default)]
    pub unserved: Unserved,
    /// Whether to store a phone number of a country that is not served, if its record names no
    /// residence. This applies only while the edge serves one jurisdiction.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub store_foreign_numbers: bool,
    /// What to do with a phone number that is in no numbering plan: `refuse` it, store it only if
    /// its country is known (`with-custody`), or else store it in the `unknown` jurisdiction.
    #[serde(default)]
    pub unplanned: Unplanned,
    /// A table of territories that have their own country code, each with the state that keeps its
    /// records.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub territories: BTreeMap<Jurisdiction, Jurisdiction>,
    /// The jurisdictions that used to keep another country's records. They get that country's
    /// endings too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier_custody: Vec<EarlierCustody>,
    /// Whether to refuse account ids that look like a phone number, an IP address or a range, or
    /// contain `*` or `?`. A person with the pseudonym key can guess an id that is a phone number,
    /// and then sees when that user has records. Only a development cluster may leave it out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub opaque_accounts: Option<bool>,
    /// The ids of the backends that may only store records, and cannot end numbers or delete
    /// accounts. Name every log shipper here.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub store_only: Vec<Name>,
    /// Whether to accept IP addresses that are reserved for documentation. Use this only for
    /// demonstrations.
    #[serde(default)]
    pub allow_documentation_ranges: bool,
    /// Has no effect. A value from 1 to 16 is accepted, so that the files of earlier releases stay
    /// valid.
    #[serde(default = "default_lanes")]
    pub lanes: u8,
    /// The length of a session, at most 3,600 seconds.
    #[serde(default = "default_session_seconds")]
    pub session_seconds: u64,
    /// How the service writes its log messages.
    #[serde(default)]
    pub log: LogSection,
    /// The file that these settings came from, which is read again with each new trust file.
    #[serde(skip)]
    pub file: Option<PathBuf>,
}

/// A jurisdiction that used to keep another country's records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct EarlierCustody {
    /// The country. Without it, the table is about all countries that the cluster does not serve.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub country: Option<Jurisdiction>,
    /// The jurisdiction.
    pub kept_in: Jurisdiction,
    /// The Unix time until which it kept them. An ending without an `id` only puts a number that
    /// was confirmed there later in doubt.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<u64>,
}

impl EdgeConfig {
    /// Returns the lifetime of a session.
    pub fn session_lifetime(&self) -> Duration {
        Duration::from_secs(self.session_seconds)
    }

    /// Reads and validates a configuration file.
    ///
    /// # Errors
    /// Returns a [`ConfigError`] that names the file, the key and the reason.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let (mut config, base): (Self, _) = parse_without(path, RETIRED_KEYS)?;
        config.file = Some(path.to_owned());
        let own = [&mut config.data, &mut config.signing_key, &mut config.trust];
        rebase(&base, own.into_iter().chain(&mut config.record_key));
        rebase(&base, config.pseudonym_keys.values_mut());
        require_revocations(path, &config.trust_domain, &config.tls)?;
        config.tls.rebase(&base);
        if config.opaque_accounts.is_none() && is_for_production(&config.trust_domain) {
            let reason = "missing: write true to refuse account ids that can be guessed, or false \
                          if your ids are phone numbers";
            return Err(refuse(path, "opaque_accounts", reason));
        }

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

        let writes_to =
            |jurisdiction: &Jurisdiction| config.pseudonym_keys.contains_key(jurisdiction);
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

        if let Some(earlier) = config
            .earlier_custody
            .iter()
            .find(|earlier| !writes_to(&earlier.kept_in))
        {
            let reason = format!("{} has no entry in `pseudonym_keys`", earlier.kept_in);
            return Err(refuse(path, "earlier_custody", &reason));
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

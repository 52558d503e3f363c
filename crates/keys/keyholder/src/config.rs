//! The configuration of `bailiwick approver`. It is one TOML file, and unknown keys are refused.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use bailiwick_daemon::config::{
    ConfigError, ConsoleSection, LogSection, is_for_production, parse, rebase, refuse,
    require_revocations,
};
use bailiwick_envelope::IdentityKey;
use bailiwick_transport::TlsFiles;
use bailiwick_types::{Jurisdiction, Name, Role, Slot};
use serde::{Deserialize, Serialize};

use crate::wrapping::MasterSource;

/// The settings of an approver.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ApproverConfig {
    /// This approver's committee: `workflow` or `legal-review`.
    pub role: Role,
    /// This approver's place in its committee, from 1 to 7.
    pub slot: Slot,
    /// This approver's id, as in its certificate and in the trust files.
    pub name: Name,
    /// The organisation that runs this approver.
    pub organisation: Name,
    /// The trust domain that all certificates of the cluster share.
    pub trust_domain: Name,
    /// The data folder, which holds the private keys and the approver's copy of the audit logs.
    pub data: PathBuf,
    /// The `host:port` for health checks and metrics. It has no authentication, so keep it on
    /// loopback or a management network.
    pub health: String,
    /// The `host:port` of some vaults, through which the rest of the cluster is found.
    pub seeds: Vec<String>,
    /// The TLS certificate and key, and the certificate authorities to accept.
    pub tls: TlsFiles,
    /// The file with the approver's signing key, from `bailiwick key generate identity`.
    pub identity_key: PathBuf,
    /// The approver's own trust file. The paths of policies and of the register in that file are
    /// relative to it.
    pub trust: PathBuf,
    /// The public key of this service's organisation. With it, the service accepts only a trust
    /// file that this key has signed, and reloads the file when it changes. Without it, a change
    /// needs a restart.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trust_signer: Option<IdentityKey>,
    /// A table with the path of each jurisdiction's pseudonym key. The approver uses it to check
    /// which accounts a request is about.
    pub pseudonym_keys: BTreeMap<Jurisdiction, PathBuf>,
    /// How the private keys are encrypted on disk: a table with one of `passphrase-file`,
    /// `key-file`, `credential` or `pkcs11`. Only a development cluster may leave it out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wrapping: Option<MasterSource>,
    /// The codes of the jurisdictions that this approver serves.
    pub jurisdictions: Vec<Jurisdiction>,
    /// For a policy without retention: the approver signs no certificate whose keys would be
    /// destroyed sooner than this many days after the end of their period.
    #[serde(default = "least_days")]
    pub least_days: u16,
    /// For a policy without retention: the approver signs no certificate whose keys would be kept
    /// longer than this many days after the end of their period.
    #[serde(default = "most_days")]
    pub most_days: u16,
    /// How many days to delay destroying due keys until one approver more than the quorum has
    /// capsules of the held records. After that, a quorum is enough, and an alert fires.
    #[serde(default = "grace_days")]
    pub grace_days: u16,
    /// The socket for the reviewers' console. Without this section, there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub console: Option<ConsoleSection>,
    /// How the service writes its log messages.
    #[serde(default)]
    pub log: LogSection,
    /// The file that these settings came from, which is read again with each new trust file.
    #[serde(skip)]
    pub file: Option<PathBuf>,
}

impl ApproverConfig {
    /// Reads and validates a configuration file.
    ///
    /// # Errors
    /// [`ConfigError`], which names the file, the key and the reason.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let (mut config, base): (Self, _) = parse(path)?;
        config.file = Some(path.to_owned());
        rebase(&base, [&mut config.data, &mut config.identity_key]);
        rebase(&base, [&mut config.trust]);
        require_revocations(path, &config.trust_domain, &config.tls)?;
        config.tls.rebase(&base);

        if config.wrapping.is_none() && is_for_production(&config.trust_domain) {
            let reason = "missing: every copy of the data folder would have the private keys; \
                          docs/operators/wrapping-key.md says how to set it";
            return Err(refuse(path, "wrapping", reason));
        }

        let secret = match &mut config.wrapping {
            Some(MasterSource::PassphraseFile(file) | MasterSource::KeyFile(file)) => Some(file),
            Some(MasterSource::Token(key)) => Some(&mut key.pin_file),
            Some(MasterSource::Credential(_)) | None => None,
        };
        rebase(&base, secret);
        rebase(
            &base,
            config.console.iter_mut().map(|console| &mut console.socket),
        );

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
        let has_key =
            |jurisdiction: &Jurisdiction| config.pseudonym_keys.contains_key(jurisdiction);
        if !config.jurisdictions.iter().all(has_key) {
            let reason = "one of `jurisdictions` has no entry: without its pseudonym key, this \
                          approver cannot tell whom a request is about";
            return Err(refuse(path, "pseudonym_keys", reason));
        }

        Ok(config)
    }
}

/// Returns the default of one day, so that keys which would be destroyed at once are never signed.
fn least_days() -> u16 {
    1
}

/// Returns the default of one leap year, so that keys which would be kept forever are never signed.
fn most_days() -> u16 {
    366
}

/// Returns the default of three days, long enough to wait for a member that is down over a weekend.
fn grace_days() -> u16 {
    3
}

//! Gives the diagnostic checks a uniform view of the configuration of a vault, approver, edge or
//! intake desk.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use bailiwick_daemon::failure::chain;
use bailiwick_daemon::health::ServiceKind;
use bailiwick_desk::DeskConfig;
use bailiwick_edge::config::EdgeConfig;
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_service::config::VaultConfig;
use bailiwick_transport::TlsFiles;
use bailiwick_types::{Identity, Jurisdiction, Name, NodeId, PeerRole};

/// The configuration of a service.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(
    clippy::large_enum_variant,
    reason = "a command loads only one configuration"
)]
pub enum ServiceFile {
    /// A vault node's configuration.
    Vault(VaultConfig),
    /// An approver's configuration.
    Approver(ApproverConfig),
    /// An edge's configuration.
    Edge(EdgeConfig),
    /// An intake desk's configuration.
    Desk(DeskConfig),
}

/// A vault node that the service connects to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Peer {
    /// The address on which the node listens.
    pub address: String,
    /// The node id that is expected at this address, if the configuration specifies one.
    pub node: Option<NodeId>,
}

/// Borrows a field that every kind of service configuration has.
macro_rules! of_each {
    ($service:expr, $field:ident) => {
        match $service {
            ServiceFile::Vault(config) => &config.$field,
            ServiceFile::Approver(config) => &config.$field,
            ServiceFile::Edge(config) => &config.$field,
            ServiceFile::Desk(config) => &config.$field,
        }
    };
}

impl ServiceFile {
    /// Loads a service's configuration, and detects its kind from its keys.
    ///
    /// # Errors
    /// Returns a message that describes why the file is not a valid configuration of the detected
    /// kind.
    pub fn load(path: &Path) -> Result<Self, String> {
        let text = std::fs::read_to_string(path)
            .map_err(|error| format!("cannot read {}: {error}", path.display()))?;
        let base = path.parent().unwrap_or(Path::new("."));
        let table: toml::Table = bailiwick_daemon::joined::complete(&text, base)
            .map_err(|error| format!("bundle: {error:#}"))?
            .parse()
            .map_err(|error: toml::de::Error| chain(&error))?;

        let loaded = if table.contains_key("node") {
            VaultConfig::load(path).map(Self::Vault)
        } else if table.contains_key("identity_key") {
            ApproverConfig::load(path).map(Self::Approver)
        } else if table.contains_key("callers") {
            DeskConfig::load(path).map(Self::Desk)
        } else {
            EdgeConfig::load(path).map(Self::Edge)
        };
        loaded.map_err(|error| chain(&error))
    }

    /// Returns the kind of service.
    pub fn kind(&self) -> ServiceKind {
        match self {
            Self::Vault(_) => ServiceKind::Vault,
            Self::Approver(_) => ServiceKind::Approver,
            Self::Edge(_) => ServiceKind::Edge,
            Self::Desk(_) => ServiceKind::Desk,
        }
    }

    /// Returns the service's name.
    pub fn name(&self) -> &Name {
        of_each!(self, name)
    }

    /// Returns the service's trust domain.
    pub fn trust_domain(&self) -> &Name {
        of_each!(self, trust_domain)
    }

    /// Returns the identity that the service's certificate must have.
    pub fn identity(&self) -> Identity {
        let (role, region) = match self {
            Self::Vault(config) => (PeerRole::Vault, Some(config.region.clone())),
            Self::Approver(config) => (PeerRole::approver(config.role), None),
            Self::Edge(_) => (PeerRole::Edge, None),
            Self::Desk(_) => (PeerRole::Intake, None),
        };
        Identity {
            trust_domain: self.trust_domain().clone(),
            role,
            region,
            id: self.name().clone(),
        }
    }

    /// Returns the paths of the service's TLS files.
    pub fn tls(&self) -> &TlsFiles {
        of_each!(self, tls)
    }

    /// Returns the service's data folder.
    pub fn data(&self) -> &Path {
        of_each!(self, data)
    }

    /// Returns the address on which the service accepts calls, or `None` for an approver, which
    /// accepts none.
    pub fn listen(&self) -> Option<&str> {
        match self {
            Self::Vault(config) => Some(&config.listen),
            Self::Approver(_) => None,
            Self::Edge(config) => Some(&config.listen),
            Self::Desk(config) => Some(&config.listen),
        }
    }

    /// Returns the address of the service's health listener.
    pub fn health(&self) -> &str {
        of_each!(self, health)
    }

    /// Returns the vault nodes that the service connects to.
    pub fn peers(&self) -> Vec<Peer> {
        let unnamed = |seeds: &[String]| {
            seeds
                .iter()
                .map(|address| Peer {
                    address: address.clone(),
                    node: None,
                })
                .collect()
        };

        match self {
            Self::Vault(config) => config
                .seeds
                .iter()
                .filter(|seed| seed.id != config.node)
                .map(|seed| Peer {
                    address: seed.address.clone(),
                    node: Some(seed.id),
                })
                .collect(),
            Self::Approver(config) => unnamed(&config.seeds),
            Self::Edge(config) => unnamed(&config.seeds),
            Self::Desk(config) => unnamed(&config.seeds),
        }
    }

    /// Returns the files that only the service may read, each with its configuration key.
    pub fn secrets(&self) -> Vec<(String, PathBuf)> {
        let mut files = vec![("tls.key".to_owned(), self.tls().key.clone())];
        match self {
            Self::Vault(_) => {}
            Self::Approver(config) => {
                files.push(("identity_key".to_owned(), config.identity_key.clone()));
                files.extend(pseudonym_keys(&config.pseudonym_keys));
            }
            Self::Edge(config) => {
                files.push(("signing_key".to_owned(), config.signing_key.clone()));
                files.extend(pseudonym_keys(&config.pseudonym_keys));
            }
            Self::Desk(config) => {
                files.extend(pseudonym_keys(&config.pseudonym_keys));
                files.extend(
                    config
                        .signing_key
                        .clone()
                        .map(|path| ("signing_key".to_owned(), path)),
                );
                files.extend(
                    config
                        .reminders
                        .iter()
                        .map(|section| ("reminders.key".to_owned(), section.key.clone())),
                );
            }
        }

        files
    }

    /// Returns the non-secret files that the service reads, each with its configuration key.
    pub fn public_files(&self) -> Vec<(String, PathBuf)> {
        let tls = self.tls();
        let mut files = vec![
            ("tls.certificate".to_owned(), tls.certificate.clone()),
            ("tls.authorities".to_owned(), tls.authorities.clone()),
        ];
        for (number, family) in tls.families.iter().enumerate() {
            let key = format!("tls.families[{number}].authorities");
            files.push((key, family.authorities.clone()));
        }

        if let Some(revocations) = &tls.revocations {
            files.push(("tls.revocations".to_owned(), revocations.clone()));
        }

        let trust = match self {
            Self::Vault(_) => None,
            Self::Approver(config) => Some(&config.trust),
            Self::Edge(config) => Some(&config.trust),
            Self::Desk(config) => Some(&config.trust),
        };
        files.extend(trust.map(|trust| ("trust".to_owned(), trust.clone())));

        files
    }

    /// Serialises the configuration as TOML, which drops comments and keeps only known keys. The
    /// result contains no secrets, because a configuration holds only their paths.
    pub fn to_toml(&self) -> String {
        let written = match self {
            Self::Vault(config) => toml::to_string(config),
            Self::Approver(config) => toml::to_string(config),
            Self::Edge(config) => toml::to_string(config),
            Self::Desk(config) => toml::to_string(config),
        };
        written.unwrap_or_else(|error| format!("# not writable as TOML: {error}\n"))
    }
}

fn pseudonym_keys(
    keys: &BTreeMap<Jurisdiction, PathBuf>,
) -> impl Iterator<Item = (String, PathBuf)> {
    keys.iter()
        .map(|(jurisdiction, path)| (format!("pseudonym_keys.{jurisdiction}"), path.clone()))
}

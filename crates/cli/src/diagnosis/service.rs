//! A service's configuration, whatever its kind, as the checks need it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use bailiwick_approver::config::ApproverConfig;
use bailiwick_gateway::desk::DeskConfig;
use bailiwick_gateway::edge::config::EdgeConfig;
use bailiwick_service::config::VaultConfig;
use bailiwick_service::failure::chain;
use bailiwick_service::health::ServiceKind;
use bailiwick_transport::TlsFiles;
use bailiwick_types::{Identity, Jurisdiction, Name, NodeId, PeerRole};

/// The configuration of a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ServiceFile {
    /// A vault node's.
    Vault(VaultConfig),
    /// An approver's.
    Approver(ApproverConfig),
    /// An edge's.
    Edge(EdgeConfig),
    /// An intake desk's.
    Desk(DeskConfig),
}

/// A vault node that the service connects to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Peer {
    /// Where it listens.
    pub address: String,
    /// Who it must be, if the configuration says so.
    pub node: Option<NodeId>,
}

/// A field that the configuration has, whatever its kind.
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
    /// Loads a configuration of the kind that it parses as.
    ///
    /// # Errors
    /// What is wrong with it, as the kind that fits best.
    pub fn load(path: &Path) -> Result<Self, String> {
        let text = std::fs::read_to_string(path)
            .map_err(|error| format!("cannot read {}: {error}", path.display()))?;
        let table: toml::Table = text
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

    /// The kind.
    pub fn kind(&self) -> ServiceKind {
        match self {
            Self::Vault(_) => ServiceKind::Vault,
            Self::Approver(_) => ServiceKind::Approver,
            Self::Edge(_) => ServiceKind::Edge,
            Self::Desk(_) => ServiceKind::Desk,
        }
    }

    /// Its id.
    pub fn name(&self) -> &Name {
        of_each!(self, name)
    }

    /// The trust domain.
    pub fn trust_domain(&self) -> &Name {
        of_each!(self, trust_domain)
    }

    /// The name that its certificate must have.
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

    /// The TLS files.
    pub fn tls(&self) -> &TlsFiles {
        of_each!(self, tls)
    }

    /// The data folder.
    pub fn data(&self) -> &Path {
        of_each!(self, data)
    }

    /// Where it listens for others; an approver does not.
    pub fn listen(&self) -> Option<&str> {
        match self {
            Self::Vault(config) => Some(&config.listen),
            Self::Approver(_) => None,
            Self::Edge(config) => Some(&config.listen),
            Self::Desk(config) => Some(&config.listen),
        }
    }

    /// The address of its health listener.
    pub fn health(&self) -> &str {
        of_each!(self, health)
    }

    /// The vault nodes that it connects to.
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

    /// Files that only the service may read, with their keys in the configuration.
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
                        .reminders
                        .iter()
                        .map(|section| ("reminders.key".to_owned(), section.key.clone())),
                );
            }
        }
        files
    }

    /// The other files that it reads.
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

    /// The configuration as TOML without its comments: only keys that the program knows, and of
    /// secrets the paths only, because a configuration has no place for a secret itself.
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
        .map(|(code, path)| (format!("pseudonym_keys.{code}"), path.clone()))
}

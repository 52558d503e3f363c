//! Writes a development cluster's configurations and profiles. They are those that a joined machine
//! gets from its bundle, with the changes that running everything on one machine needs.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use bailiwick_casework::profile::Profile;
use bailiwick_ceremony::configuration::{Generator, Paths};
use bailiwick_ceremony::{Bundle, Kind, Member};
use bailiwick_edge::config::EdgeConfig;
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_service::config::vault::CACHE_MIB_PER_GROUP;
use bailiwick_service::config::{PublicSection, VaultConfig};
use serde::de::DeserializeOwned;

use super::{
    Maker, PUBLIC_PERIOD_SECONDS, REGISTER, console, letterhead, local, log, signatory, tls,
};
use crate::layout::JURISDICTIONS;

impl Maker {
    /// Writes the configuration or the profile of each member of an organisation.
    pub(super) fn write_members(&self, bundle: &Bundle) -> anyhow::Result<()> {
        for member in &bundle.own.members {
            let id = member.card.name.as_str();
            let tls = tls(id);
            let key = PathBuf::from(format!("../keys/{id}.key"));
            let paths = Paths {
                data: PathBuf::from("data"),
                unpacked: PathBuf::from(".."),
                identity_key: key.clone(),
                encryption_key: key,
                wrapping_key: PathBuf::new(),
                tls_key: tls.key,
                own_certificate: tls.certificate,
            };

            let generator = Generator {
                bundle,
                member,
                paths: &paths,
            };

            let file = format!("{id}/{id}.toml");
            match member.card.kind {
                Kind::Vault => {
                    self.write(file, &self.vault(generator)?)?;
                    let regions = JURISDICTIONS.map(|(code, region, _)| (code, [region]));
                    self.write(format!("{id}/{id}.regions"), &BTreeMap::from(regions))?;
                }
                Kind::Approver => self.write(file, &self.approver(generator)?)?,
                Kind::Edge => self.write(file, &self.edge(generator)?)?,
                _ => self.write(format!("profiles/{id}.toml"), &profile(generator)?)?,
            }

            self.copy_own_files(bundle, member)?;
        }

        Ok(())
    }

    /// Gives approvers and edges their own trust files, and approvers their own policies and
    /// register.
    fn copy_own_files(&self, bundle: &Bundle, member: &Member) -> anyhow::Result<()> {
        let folder = self.root.join(member.card.name.as_str());
        if matches!(member.card.kind, Kind::Approver | Kind::Edge) {
            fs::write(folder.join("trust.toml"), &bundle.trust)?;
        }
        if member.card.kind == Kind::Approver {
            fs::create_dir_all(folder.join("policies"))?;
            let policies =
                JURISDICTIONS.map(|(jurisdiction, _, _)| format!("policies/{jurisdiction}.toml"));
            for file in policies.iter().map(String::as_str).chain([REGISTER]) {
                fs::copy(self.root.join(file), folder.join(file))?;
            }
        }
        Ok(())
    }

    fn vault(&self, generator: Generator<'_>) -> anyhow::Result<VaultConfig> {
        let config: VaultConfig = parse_generated(generator)?;
        let number = u16::try_from(config.node.0)?;
        Ok(VaultConfig {
            health: local(self.ports.vault_health(number)),
            cache_mib_per_group: Some(CACHE_MIB_PER_GROUP),
            tls: tls(config.name.as_str()),
            public: Some(PublicSection {
                listen: local(self.ports.vault_public(number)),
                period_seconds: PUBLIC_PERIOD_SECONDS,
                // Do not pad the published audit log to a round size. With a publication every
                // few seconds, padding would fill it with empty leaves.
                size_step: 0,
                url: None,
                policy_url: None,
            }),
            log: log(),
            ..config
        })
    }

    fn approver(&self, generator: Generator<'_>) -> anyhow::Result<ApproverConfig> {
        let config: ApproverConfig = parse_generated(generator)?;
        Ok(ApproverConfig {
            health: local(
                self.ports
                    .approver_health(config.role, config.slot.number()),
            ),
            tls: tls(config.name.as_str()),
            trust: PathBuf::from("trust.toml"),
            trust_signer: None,
            wrapping: None,
            least_days: 1,
            console: Some(console()),
            log: log(),
            ..config
        })
    }

    fn edge(&self, generator: Generator<'_>) -> anyhow::Result<EdgeConfig> {
        let config: EdgeConfig = parse_generated(generator)?;
        Ok(EdgeConfig {
            health: local(self.ports.edge_health()),
            tls: tls(config.name.as_str()),
            trust: PathBuf::from("trust.toml"),
            trust_signer: None,
            record_key: None,
            opaque_accounts: None,
            allow_documentation_ranges: true,
            log: log(),
            ..config
        })
    }
}

fn parse_generated<Config: DeserializeOwned>(generator: Generator<'_>) -> anyhow::Result<Config> {
    Ok(toml::from_str(&generator.configuration()?.to_string())?)
}

fn profile(generator: Generator<'_>) -> anyhow::Result<Profile> {
    let profile: Profile = toml::from_str(&generator.profile()?.to_string())?;
    let id = profile.name.as_str();
    let is_recipient = profile.recipient_key.is_some();
    Ok(Profile {
        tls: tls(id),
        // `bailiwick dev` names its desk once it has started that.
        desk: None,
        letterhead: letterhead(),
        signatory: signatory(),
        access_log: is_recipient.then(|| PathBuf::from(format!("../{id}/access-log"))),
        ..profile
    })
}

//! Generates a service's configuration, or a person's profile, from a bundle.
//! docs/reference/configuration.md describes the keys.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};

use bailiwick_types::{Jurisdiction, Name};
use serde_json::{Value, json};

use crate::bundle::Bundle;
use crate::card::Kind;
use crate::error::{CeremonyError, invalid_input_error};
use crate::roster::Member;

/// The key of the settings, and of a vault's configuration, that describes backups.
pub(crate) const BACKUP_KEY: &str = "backup";

/// The port of a vault's health listener.
pub const VAULT_HEALTH_PORT: u16 = 7421;

/// The places of a machine's files, as its configuration names them.
#[derive(Clone, Debug)]
pub struct Paths {
    /// The service's data folder.
    pub data: PathBuf,
    /// The folder of the unpacked bundle.
    pub unpacked: PathBuf,
    /// The private identity key.
    pub identity_key: PathBuf,
    /// The private encryption key.
    pub encryption_key: PathBuf,
    /// The key that encrypts an approver's other keys on disk.
    pub wrapping_key: PathBuf,
    /// The private TLS key.
    pub tls_key: PathBuf,
    /// The TLS certificate, if it comes from the organisation's own issuer.
    pub own_certificate: PathBuf,
}

/// Generates the configuration or profile of one member.
#[derive(Clone, Copy, Debug)]
pub struct Generator<'a> {
    /// The bundle of the member's organisation.
    pub bundle: &'a Bundle,
    /// The member.
    pub member: &'a Member,
    /// The places of the member's files.
    pub paths: &'a Paths,
}

impl Generator<'_> {
    /// Returns the configuration of a service, or the profile of any other member.
    ///
    /// # Errors
    /// Fails if a value cannot be written as TOML.
    pub fn configuration(self) -> Result<toml::Table, CeremonyError> {
        let card = &self.member.card;
        let (port, role_settings) = match card.kind {
            Kind::Vault => (VAULT_HEALTH_PORT, self.vault_settings()?),
            Kind::Approver => (7431, self.approver_settings()),
            Kind::Edge => (7401, self.edge_settings()),
            Kind::Desk => (7421, self.desk_settings()),
            _ => return self.profile(),
        };

        let health = self
            .bundle
            .services
            .metrics
            .as_ref()
            .map_or(Ipv4Addr::LOCALHOST.into(), |metrics| metrics.listen);
        let service = json!({
            "data": path_text(&self.paths.data),
            "health": SocketAddr::new(health, port).to_string(),
            "listen": card.address.as_deref().map(listen_address),
            "trust_signer": (card.kind != Kind::Vault).then_some(self.bundle.own.key),
        });
        merge_into_table([self.common_settings(), service, role_settings])
    }

    /// Returns the member's profile for the command line.
    ///
    /// # Errors
    /// Fails if a value cannot be written as TOML.
    pub fn profile(self) -> Result<toml::Table, CeremonyError> {
        let Member { card, slot, .. } = self.member;
        let key = path_text(&self.paths.identity_key);
        let role_settings = match card.kind {
            Kind::Operator | Kind::Desk => json!({"signing_key": key}),
            Kind::Clerk => json!({"signing_key": key, "caseworker_key": key}),
            Kind::Recipient => json!({"recipient_key": path_text(&self.paths.encryption_key)}),
            Kind::Panel => json!({"panel": {"seat": slot, "key": key}}),
            Kind::Reviewer => json!({"reviewer": {
                "role": self.bundle.own.committee,
                "slot": slot,
                "person": card.name,
                "key": key,
            }}),
            Kind::Backend => {
                json!({"edge": self.first_url(Kind::Edge), "seeds": null, "trust": null})
            }
            Kind::Vault | Kind::Approver | Kind::Edge | Kind::Auditor => json!({}),
        };

        let has_policies = matches!(card.kind, Kind::Operator | Kind::Desk | Kind::Clerk);
        let writes_letters = matches!(card.kind, Kind::Recipient | Kind::Desk | Kind::Clerk);
        let profile = json!({
            "jurisdiction": self.served_jurisdictions().first(),
            "policies": has_policies.then(|| self.unpacked_path("policies")),
            "register": self.register().filter(|_| writes_letters),
            "desk": self.first_url(Kind::Desk).filter(|_| writes_letters),
        });
        merge_into_table([self.common_settings(), profile, role_settings])
    }

    /// Returns the URL of the organisation's first edge or desk.
    pub fn first_url(self, kind: Kind) -> Option<String> {
        self.bundle
            .own
            .all(kind)
            .find_map(|member| member.card.address.as_ref())
            .map(|address| format!("https://{address}"))
    }

    fn common_settings(self) -> Value {
        let card = &self.member.card;
        let seeds: Vec<String> = self
            .bundle
            .rosters()
            .provider
            .vaults()
            .into_iter()
            .map(|vault| vault.address)
            .collect();

        let pseudonym_keys: BTreeMap<Jurisdiction, String> = self
            .served_jurisdictions()
            .into_iter()
            .map(|jurisdiction| {
                (
                    jurisdiction,
                    self.unpacked_path(&format!("keys/pseudonym-{jurisdiction}.key")),
                )
            })
            .collect();

        json!({
            "name": card.name,
            "trust_domain": self.bundle.own.trust_domain,
            "seeds": seeds,
            "trust": self.unpacked_path("trust.toml"),
            "pseudonym_keys": card.has_pseudonym_keys().then_some(pseudonym_keys),
            "tls": self.tls_settings(),
        })
    }

    /// Each organisation's authority vouches only for that organisation's roles.
    fn tls_settings(self) -> Value {
        let certificate = if self
            .bundle
            .certificates
            .contains_key(&self.member.card.name)
        {
            self.unpacked_path("tls/certificate.pem")
        } else {
            path_text(&self.paths.own_certificate)
        };

        let mut tls = json!({
            "certificate": certificate,
            "key": path_text(&self.paths.tls_key),
            "authorities": self.unpacked_path("tls/workflow.pem"),
            "families": [
                {"roles": ["reviewer"], "authorities": self.unpacked_path("tls/workflow.pem")},
                {
                    "roles": ["approver-legal-review", "reviewer"],
                    "authorities": self.unpacked_path("tls/legal-review.pem"),
                },
            ],
        });
        if self.bundle.revocations().is_some() {
            tls["revocations"] = json!(self.unpacked_path("tls/revocations.pem"));
        }

        tls
    }

    fn vault_settings(self) -> Result<Value, CeremonyError> {
        let backup: Option<Value> = self
            .member
            .card
            .region
            .as_ref()
            .and_then(|region| self.bundle.backups.get(region))
            .map(|text| toml::from_str(text))
            .transpose()
            .map_err(invalid_input_error)?;

        Ok(json!({
            BACKUP_KEY: backup.as_ref().and_then(|file| file.get(BACKUP_KEY)),
            "public": self.bundle.services.public,
            "node": self.member.node,
            "region": self.member.card.region,
            "seeds": self.bundle.own.vaults(),
            "trust": null,
        }))
    }

    fn approver_settings(self) -> Value {
        json!({
            "role": self.bundle.own.committee,
            "slot": self.member.slot,
            "organisation": self.bundle.own.organisation,
            "identity_key": path_text(&self.paths.identity_key),
            "wrapping": {"key-file": path_text(&self.paths.wrapping_key)},
            "jurisdictions": self.served_jurisdictions(),
            "least_days": 30,
        })
    }

    fn edge_settings(self) -> Value {
        let shippers: Vec<&Name> = self
            .bundle
            .own
            .all(Kind::Backend)
            .filter(|member| member.card.store_only)
            .map(|member| &member.card.name)
            .collect();

        let edge = self.bundle.services.edge.as_ref();
        let earlier = self.bundle.earlier_custodies();
        json!({
            "store_only": (!shippers.is_empty()).then_some(shippers),
            "signing_key": path_text(&self.paths.identity_key),
            "record_key": self.unpacked_path("keys/record.key"),
            "unknown": self.bundle.default_jurisdiction(),
            "unserved": edge.and_then(|edge| edge.unserved),
            "territories": edge.map(|edge| &edge.territories).filter(|all| !all.is_empty()),
            "earlier_custody": (!earlier.is_empty()).then_some(earlier),
            "opaque_accounts": true,
            "store_foreign_numbers": self.bundle.services.store_foreign_numbers.then_some(true),
        })
    }

    fn desk_settings(self) -> Value {
        let provider = &self.bundle.own;
        let callers: Vec<&Name> = provider
            .members
            .iter()
            .map(|member| &member.card)
            .filter(|card| card.calls_desk || matches!(card.kind, Kind::Clerk | Kind::Panel))
            .map(|card| &card.name)
            .chain(&provider.clerks)
            .collect();

        let recipients: Vec<String> = provider
            .all(Kind::Recipient)
            .map(|member| self.unpacked_path(&format!("keys/{}.card.toml", member.card.name)))
            .collect();
        let is_first = provider.all(Kind::Desk).next() == Some(self.member);

        json!({
            "panel_key": is_first.then(|| path_text(&self.paths.encryption_key)),
            // Without this, the inbox's key would come from a pseudonym key, which auditors have
            // too.
            "inbox_key": path_text(&self.paths.identity_key),
            "callers": callers,
            "recipients": recipients,
            "policies": self.unpacked_path("policies"),
            "register": self.register(),
            "signing_key": path_text(&self.paths.identity_key),
        })
    }

    fn served_jurisdictions(self) -> Vec<Jurisdiction> {
        self.bundle
            .rosters()
            .provider
            .jurisdictions
            .iter()
            .map(|served| served.code)
            .collect()
    }

    fn register(self) -> Option<String> {
        self.bundle
            .register
            .is_some()
            .then(|| self.unpacked_path("register.toml"))
    }

    fn unpacked_path(self, path: &str) -> String {
        path_text(&self.paths.unpacked.join(path))
    }
}

/// Applies a file's own keys to generated ones. An own key replaces the generated one whole, except
/// that the keys of `[tls]` are replaced one by one.
pub fn overlay(generated: &mut toml::Table, overrides: toml::Table) {
    for (key, value) in overrides {
        match (generated.get_mut(&key), value) {
            (Some(toml::Value::Table(tls)), toml::Value::Table(own_tls)) if key == "tls" => {
                tls.extend(own_tls);
            }
            (_, value) => {
                generated.insert(key, value);
            }
        }
    }
}

/// Returns the address on which a service listens, given the one at which others reach it.
fn listen_address(address: &str) -> String {
    match address.parse::<SocketAddr>() {
        Ok(socket) if socket.ip().is_loopback() => address.to_owned(),
        Ok(SocketAddr::V6(socket)) => format!("[::]:{}", socket.port()),
        _ => format!("0.0.0.0:{}", address.rsplit(':').next().unwrap_or_default()),
    }
}

/// Joins JSON objects into one table. A later key replaces an earlier one, and null removes it.
fn merge_into_table(parts: [Value; 3]) -> Result<toml::Table, CeremonyError> {
    let mut all: BTreeMap<&String, &Value> = parts
        .iter()
        .filter_map(Value::as_object)
        .flatten()
        .collect();
    all.retain(|_, value| !value.is_null());
    toml::Table::try_from(all).map_err(invalid_input_error)
}

fn path_text(path: &Path) -> String {
    path.display().to_string()
}

//! Creates the folder of a development cluster: certificates, keys, policies, trust files,
//! configurations and profiles. It is written under another name and then renamed, so an
//! interruption leaves no half-made cluster.

mod trust;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Context;
use bailiwick_approver::config::ApproverConfig;
use bailiwick_casework::keys::{
    RecipientCard, draw, generate_panel_key, generate_recipient_key, generate_signing_key,
};
use bailiwick_casework::profile::{PanelSection, Profile, ReviewerSection};
use bailiwick_client::normalise::Unplanned;
use bailiwick_envelope::passkey::Credential;
use bailiwick_envelope::{EncapsulationKey, IdentityKey};
use bailiwick_gateway::desk::DeskConfig;
use bailiwick_gateway::edge::config::EdgeConfig;
use bailiwick_policy::Register;
use bailiwick_service::config::{
    ConsoleSection, LogFormat, LogSection, PublicSection, RaftSection, Seed, Unserved, VaultConfig,
    default_cache_mib,
};
use bailiwick_transport::TlsFiles;
use bailiwick_types::{
    ClusterId, Digest, Jurisdiction, Name, NodeId, PeerRole, Region, Role, Threshold, Timestamp,
};
use serde::Serialize;

use crate::certificates::Authority;
use crate::layout::{
    AUDITOR, BACKEND, CLERK, COLLEAGUE, CONSOLE_SOCKET, ClusterFile, EDGE, INTAKE, JURISDICTIONS,
    Layout, OPERATOR, RECIPIENT, SECOND_OPERATOR, TRUST_DOMAIN, VAULTS, approver, jurisdiction,
    name, organisation, reviewers, slot, usual_committee,
};
use crate::passkeys::DevelopmentPasskey;
use crate::people::{self, PANEL, PANEL_KEY};
use crate::policies::{authorities, policy};
use crate::ports::Ports;

/// How often the audit logs are published. It is short so that people who try Bailiwick out do not
/// wait an hour.
pub const PUBLIC_PERIOD_SECONDS: u64 = 10;
/// The file name of the register of authorities, which lies next to each trust file.
const REGISTER: &str = "register.toml";

/// The builder of a development cluster's folder.
struct Maker {
    root: PathBuf,
    ports: Ports,
    committee: Threshold,
    identities: BTreeMap<Name, IdentityKey>,
    passkeys: BTreeMap<Name, Credential>,
    recipient: Option<(EncapsulationKey, Digest)>,
    /// The rights panel's public key, in hexadecimal.
    panel_key: String,
}

/// Returns the role, region and name of every holder of a TLS certificate, except the recipient.
pub(super) fn identities(committee: Threshold) -> Vec<(PeerRole, Option<Region>, Name)> {
    let vaults = VAULTS.iter().map(|(number, region)| {
        let id = name(&format!("vault-{number}"));
        (PeerRole::Vault, Some(name(region)), id)
    });
    let approvers = Role::ALL.into_iter().flat_map(|role| {
        (1..=committee.members())
            .map(move |slot| (PeerRole::approver(role), None, approver(role, slot)))
    });
    let services_and_staff = [
        (PeerRole::Edge, EDGE),
        (PeerRole::Backend, BACKEND),
        (PeerRole::Intake, INTAKE),
        (PeerRole::Operator, OPERATOR),
        (PeerRole::Operator, SECOND_OPERATOR),
        (PeerRole::Auditor, AUDITOR),
    ];
    let others = reviewers(committee)
        .map(|(_, _, person)| person)
        .chain(PANEL.iter().map(|(_, person)| *person))
        .map(|person| (PeerRole::Reviewer, person))
        .chain(services_and_staff)
        .map(|(role, id)| (role, None, name(id)));
    vaults.chain(approvers).chain(others).collect()
}

/// Creates a development cluster's folder with committees of the usual size, and opens it.
///
/// # Errors
/// Fails if a file cannot be written.
pub fn create(root: &Path, port: u16, now: Timestamp) -> anyhow::Result<Layout> {
    create_with(usual_committee(), root, port, now)
}

/// Creates and opens a development cluster's folder with committees of the given size.
///
/// # Errors
/// Fails in the same cases as [`create`].
pub fn create_with(
    committee: Threshold,
    root: &Path,
    port: u16,
    now: Timestamp,
) -> anyhow::Result<Layout> {
    let mut beside = root.as_os_str().to_owned();
    beside.push(".making");
    let beside = PathBuf::from(beside);
    if beside.exists() {
        fs::remove_dir_all(&beside)
            .with_context(|| format!("cannot remove {}", beside.display()))?;
    }
    let mut maker = Maker {
        root: beside.clone(),
        ports: Ports::from_base(port),
        committee,
        identities: BTreeMap::new(),
        passkeys: BTreeMap::new(),
        recipient: None,
        panel_key: String::new(),
    };
    maker
        .make(now)
        .with_context(|| format!("cannot make {}", beside.display()))?;
    fs::rename(&beside, root).with_context(|| format!("cannot rename to {}", root.display()))?;
    Layout::open(root)?.context("the folder that was just made is there")
}

impl Maker {
    fn make(&mut self, now: Timestamp) -> anyhow::Result<()> {
        for folder in ["tls", "keys", "policies", "profiles", "logs"] {
            fs::create_dir_all(self.root.join(folder))?;
        }
        let recipient_certificate = self.issue_certificates()?;
        self.make_keys(recipient_certificate)?;
        self.make_passkeys()?;
        for (code, _, authority) in JURISDICTIONS {
            fs::write(
                self.root.join(format!("policies/{code}.toml")),
                policy(code, authority),
            )?;
        }
        let trust = self.trust_file()?;
        bailiwick_disclosure::TrustFile::parse(&trust).context("the trust file just made")?;
        fs::write(self.root.join("trust.toml"), &trust)?;
        let register = people::register(|id| self.identity(id))?;
        Register::parse(&register).context("the register just made")?;
        fs::write(self.root.join(REGISTER), register)?;
        self.write("nodes.toml", &BTreeMap::from([("nodes", self.seeds())]))?;
        self.write_vaults()?;
        self.write_approvers(&trust)?;
        self.write_edge(&trust)?;
        // `bailiwick dev` does not start this desk. It is for API clients, and users start it
        // themselves.
        self.write(format!("{INTAKE}/{INTAKE}.toml"), &desk(self.ports))?;
        self.write_profiles()?;
        let mut cluster = [0; 16];
        cluster.copy_from_slice(&draw()?[..16]);
        let cluster = ClusterId(cluster);
        let port = self.ports.base();
        let made_at = now.seconds();
        self.write(
            "cluster.toml",
            &ClusterFile {
                port,
                committee: self.committee,
                cluster,
                made_at,
            },
        )
    }

    fn write<T: Serialize>(&self, path: impl AsRef<Path>, value: &T) -> anyhow::Result<()> {
        let path = self.root.join(path);
        let text = toml::to_string(value)?;
        if let Some(folder) = path.parent() {
            fs::create_dir_all(folder)?;
        }
        fs::write(&path, text).with_context(|| format!("cannot write {}", path.display()))
    }

    /// Issues all TLS certificates. Returns the digest of the recipient's certificate.
    fn issue_certificates(&self) -> anyhow::Result<Digest> {
        let authority = Authority::create(&self.root.join("tls"), &name(TRUST_DOMAIN))?;
        for (role, region, id) in identities(self.committee) {
            authority.issue(role, region.as_ref(), &id)?;
        }
        authority.issue(PeerRole::Recipient, None, &name(RECIPIENT))
    }

    fn make_keys(&mut self, recipient_certificate: Digest) -> anyhow::Result<()> {
        let keys = self.root.join("keys");
        let size = self.committee.members();
        let members = Role::ALL
            .into_iter()
            .flat_map(|role| (1..=size).map(move |slot| approver(role, slot)));
        let panel = PANEL.iter().map(|(_, person)| name(person));
        let authorities = authorities().map(|(_, authority)| authority);
        let officers = authorities.clone().map(people::officer);
        let persons = reviewers(self.committee)
            .map(|(_, _, person)| name(person))
            .chain(panel)
            .chain(authorities.map(name))
            .chain(officers);
        for id in members
            .chain(persons)
            .chain([EDGE, INTAKE, OPERATOR, SECOND_OPERATOR].map(name))
        {
            let key = generate_signing_key(&keys.join(format!("{id}.key")))?;
            self.identities.insert(id, key);
        }
        for (number, _) in VAULTS {
            let id = name(&format!("vault-{number}"));
            let data = self.root.join(id.as_str()).join("data");
            bailiwick_service::files::create_private_folder(&data)?;
            let key = generate_signing_key(&data.join(bailiwick_service::config::vault::NOTE_KEY))?;
            self.identities.insert(id, key);
        }
        for (code, _, _) in JURISDICTIONS {
            let path = keys.join(format!("pseudonym-{code}.key"));
            bailiwick_service::files::write_secret(&path, &draw()?)?;
        }
        let private = keys.join(format!("{RECIPIENT}.key"));
        let key = generate_recipient_key(&private)?;
        let card = RecipientCard::new(name(RECIPIENT), recipient_certificate, &key);
        fs::write(RecipientCard::beside(&private), toml::to_string(&card)?)?;
        self.recipient = Some((key, recipient_certificate));
        self.panel_key = generate_panel_key(&keys.join(format!("{PANEL_KEY}.key")))?;
        Ok(())
    }

    fn make_passkeys(&mut self) -> anyhow::Result<()> {
        let keys = self.root.join("keys");
        let origin = self.ports.console_origin();
        let people = reviewers(self.committee)
            .map(|(_, _, person)| person)
            .chain(PANEL.iter().map(|(_, person)| *person))
            .chain([CLERK, COLLEAGUE]);
        for person in people {
            let passkey = DevelopmentPasskey::open(&keys, name(person), &origin)?;
            self.passkeys
                .insert(name(person), passkey.credential().clone());
        }
        Ok(())
    }

    fn identity(&self, id: &Name) -> anyhow::Result<IdentityKey> {
        self.identities
            .get(id)
            .copied()
            .with_context(|| format!("{id} has a key"))
    }

    fn seeds(&self) -> Vec<Seed> {
        VAULTS
            .iter()
            .map(|(number, region)| Seed {
                id: NodeId(u64::from(*number)),
                name: name(&format!("vault-{number}")),
                region: name(region),
                address: local(self.ports.vault(*number)),
            })
            .collect()
    }

    fn write_vaults(&self) -> anyhow::Result<()> {
        let seeds = self.seeds();
        for ((number, _), seed) in VAULTS.iter().zip(&seeds) {
            let config = VaultConfig {
                node: seed.id,
                name: seed.name.clone(),
                region: seed.region.clone(),
                trust_domain: name(TRUST_DOMAIN),
                data: PathBuf::from("data"),
                listen: seed.address.clone(),
                health: local(self.ports.vault_health(*number)),
                cache_mib: default_cache_mib(),
                max_group_records: None,
                tls: tls(seed.name.as_str()),
                seeds: seeds.clone(),
                raft: RaftSection::default(),
                snapshots: None,
                public: Some(PublicSection {
                    listen: local(self.ports.vault_public(*number)),
                    period_seconds: PUBLIC_PERIOD_SECONDS,
                    // Do not pad the published audit log to a round size. With a publication every
                    // few seconds, padding would fill it with empty leaves.
                    size_step: 0,
                    url: None,
                    policy_url: None,
                }),
                witnesses: Vec::new(),
                log: log(),
            };
            self.write(format!("{0}/{0}.toml", seed.name), &config)?;
        }
        Ok(())
    }

    fn write_approvers(&self, trust: &str) -> anyhow::Result<()> {
        for (role, number, _) in reviewers(self.committee) {
            let id = approver(role, number);
            let config = ApproverConfig {
                role,
                slot: slot(number),
                organisation: name(organisation(role)),
                trust_domain: name(TRUST_DOMAIN),
                data: PathBuf::from("data"),
                health: local(self.ports.approver_health(role, number)),
                seeds: addresses(self.ports),
                tls: tls(id.as_str()),
                identity_key: PathBuf::from(format!("../keys/{id}.key")),
                trust: PathBuf::from("trust.toml"),
                trust_signer: None,
                file: None,
                pseudonym_keys: pseudonym_keys(),
                wrapping: None,
                jurisdictions: jurisdictions(),
                least_days: 1,
                most_days: 366,
                grace_days: 3,
                console: Some(console()),
                log: log(),
                name: id.clone(),
            };
            self.write(format!("{id}/{id}.toml"), &config)?;
            let folder = self.root.join(id.as_str());
            fs::write(folder.join("trust.toml"), trust)?;
            fs::copy(self.root.join(REGISTER), folder.join(REGISTER))?;
            fs::create_dir_all(folder.join("policies"))?;
            for (code, _, _) in JURISDICTIONS {
                let file = format!("policies/{code}.toml");
                fs::copy(self.root.join(&file), folder.join(&file))?;
            }
        }
        Ok(())
    }

    fn write_edge(&self, trust: &str) -> anyhow::Result<()> {
        let config = EdgeConfig {
            name: name(EDGE),
            trust_domain: name(TRUST_DOMAIN),
            data: PathBuf::from("data"),
            listen: local(self.ports.edge()),
            health: local(self.ports.edge_health()),
            seeds: addresses(self.ports),
            tls: tls(EDGE),
            signing_key: PathBuf::from(format!("../keys/{EDGE}.key")),
            trust: PathBuf::from("trust.toml"),
            trust_signer: None,
            file: None,
            pseudonym_keys: pseudonym_keys(),
            record_key: None,
            unknown: jurisdictions()[0],
            unserved: Unserved::Refuse,
            unplanned: Unplanned::default(),
            territories: BTreeMap::new(),
            opaque_accounts: false,
            allow_documentation_ranges: true,
            lanes: 2,
            session_seconds: 600,
            log: log(),
        };
        self.write(format!("{EDGE}/{EDGE}.toml"), &config)?;
        Ok(fs::write(self.root.join(EDGE).join("trust.toml"), trust)?)
    }

    fn profile(&self, id: &str) -> Profile {
        Profile {
            name: name(id),
            trust_domain: name(TRUST_DOMAIN),
            seeds: addresses(self.ports),
            jurisdiction: Some(jurisdictions()[0]),
            edge: None,
            trust: Some(PathBuf::from("../trust.toml")),
            policies: None,
            letterhead: letterhead(),
            signatory: signatory(),
            delivery: None,
            register: None,
            recipient_key: None,
            access_log: None,
            caseworker_key: None,
            signing_key: [OPERATOR, SECOND_OPERATOR, INTAKE]
                .contains(&id)
                .then(|| signing_key(id)),
            reviewer: None,
            panel: None,
            tls: tls(id),
            pseudonym_keys: BTreeMap::new(),
        }
    }

    fn write_profiles(&self) -> anyhow::Result<()> {
        let edge = Some(format!("https://{}", local(self.ports.edge())));
        let policies = Some(PathBuf::from("../policies"));
        let register = Some(PathBuf::from("..").join(REGISTER));
        let profiles = [
            Profile {
                policies: policies.clone(),
                ..self.profile(OPERATOR)
            },
            Profile {
                policies: policies.clone(),
                ..self.profile(SECOND_OPERATOR)
            },
            Profile {
                edge,
                seeds: Vec::new(),
                trust: None,
                ..self.profile(BACKEND)
            },
            Profile {
                policies,
                register: register.clone(),
                pseudonym_keys: pseudonym_keys(),
                ..self.profile(INTAKE)
            },
            Profile {
                register,
                recipient_key: Some(PathBuf::from(format!("../keys/{RECIPIENT}.key"))),
                access_log: Some(PathBuf::from(format!("../{RECIPIENT}/access-log"))),
                ..self.profile(RECIPIENT)
            },
            Profile {
                pseudonym_keys: pseudonym_keys(),
                ..self.profile(AUDITOR)
            },
        ];
        let reviewers = reviewers(self.committee).map(|(role, number, person)| Profile {
            reviewer: Some(ReviewerSection {
                role,
                slot: slot(number),
                person: name(person),
                key: PathBuf::from(format!("../keys/{person}.key")),
            }),
            ..self.profile(person)
        });
        let panel = PANEL.iter().map(|(seat, person)| Profile {
            panel: Some(PanelSection {
                seat: slot(*seat),
                key: PathBuf::from(format!("../keys/{person}.key")),
            }),
            ..self.profile(person)
        });
        for profile in profiles.into_iter().chain(reviewers).chain(panel) {
            self.write(format!("profiles/{}.toml", profile.name), &profile)?;
        }
        Ok(())
    }
}

/// Returns the configuration of an intake desk whose folder lies next to the other services'
/// folders.
pub(super) fn desk(ports: Ports) -> DeskConfig {
    DeskConfig {
        name: name(INTAKE),
        trust_domain: name(TRUST_DOMAIN),
        data: PathBuf::from("data"),
        inbox_gib: 1,
        listen: local(ports.desk()),
        health: local(ports.desk_health()),
        seeds: addresses(ports),
        callers: [name(BACKEND)].into(),
        policies: PathBuf::from("../policies"),
        trust: PathBuf::from("../trust.toml"),
        trust_signer: None,
        file: None,
        signing_key: Some(signing_key(INTAKE)),
        recipients: vec![PathBuf::from(format!("../keys/{RECIPIENT}.card.toml"))],
        panel_key: Some(PathBuf::from(format!("../keys/{PANEL_KEY}.key"))),
        register: Some(PathBuf::from("..").join(REGISTER)),
        letterhead: letterhead(),
        signatory: signatory(),
        tls: tls(INTAKE),
        pseudonym_keys: pseudonym_keys(),
        reminders: None,
        console: None,
        log: log(),
    }
}

/// Returns the name and position of the invented person who signs answers and letters.
fn signatory() -> Vec<String> {
    ["Sam Example", "Legal department"]
        .map(str::to_owned)
        .into()
}

/// Returns the path of the key with which an operator or the intake service signs commands.
fn signing_key(id: &str) -> PathBuf {
    PathBuf::from(format!("../keys/{id}.key"))
}

/// Returns the name and address of the invented provider, for its letters to authorities.
fn letterhead() -> Vec<String> {
    ["Example Messenger SAS", "1 rue Exemple, 75001 Paris"]
        .map(str::to_owned)
        .into()
}

/// Returns the addresses of the vaults.
fn addresses(ports: Ports) -> Vec<String> {
    let vault = |(number, _): &(u16, &str)| local(ports.vault(*number));
    VAULTS.iter().map(vault).collect()
}

pub(super) fn local(port: u16) -> String {
    format!("127.0.0.1:{port}")
}

fn log() -> LogSection {
    LogSection {
        filter: "info".to_owned(),
        format: LogFormat::Text,
    }
}

/// Returns the configuration of the socket on which a service answers its console.
pub(super) fn console() -> ConsoleSection {
    ConsoleSection {
        socket: PathBuf::from(CONSOLE_SOCKET),
        user: None,
    }
}

fn tls(id: &str) -> TlsFiles {
    TlsFiles {
        certificate: PathBuf::from(format!("../tls/{id}.pem")),
        key: PathBuf::from(format!("../tls/{id}.key")),
        authorities: PathBuf::from("../tls/authority.pem"),
        families: Vec::new(),
        revocations: None,
    }
}

fn jurisdictions() -> Vec<Jurisdiction> {
    JURISDICTIONS
        .iter()
        .map(|(code, _, _)| jurisdiction(code))
        .collect()
}

/// Returns the path of each jurisdiction's pseudonym key. The map's key type is generic because a
/// profile names jurisdictions by plain codes.
fn pseudonym_keys<Code: From<Jurisdiction> + Ord>() -> BTreeMap<Code, PathBuf> {
    jurisdictions()
        .into_iter()
        .map(|code| {
            let path = PathBuf::from(format!("../keys/pseudonym-{code}.key"));
            (code.into(), path)
        })
        .collect()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use super::*;

    #[test]
    fn every_file_of_a_new_cluster_parses_with_the_types_that_use_it() {
        let folder = tempfile::tempdir().unwrap();
        let root = folder.path().join("cluster");
        let now = Timestamp::from_seconds(1_800_000_000);
        let layout = create(&root, 7400, now).unwrap();
        let services = layout.services();
        assert_eq!(services.len(), 13);
        for service in &services {
            let path = &service.config;
            match service.verb {
                "vault" => drop(VaultConfig::load(path).unwrap()),
                "approver" => drop(ApproverConfig::load(path).unwrap()),
                _ => drop(EdgeConfig::load(path).unwrap()),
            }
        }
        for id in [OPERATOR, BACKEND, INTAKE, RECIPIENT, AUDITOR, "anna", "fay"] {
            let profile = Profile::load(&layout.profile(id)).unwrap();
            assert!(profile.tls.certificate.exists(), "{id}");
            if profile.trust.is_some() {
                assert_eq!(profile.trust_file().unwrap().jurisdictions.len(), 3, "{id}");
            }
        }
        let reopened = Layout::open(&root).unwrap().unwrap();
        assert_eq!(reopened.cluster(), layout.cluster());
    }

    #[test]
    fn trust_files_name_both_keys_of_every_reviewer() {
        let folder = tempfile::tempdir().unwrap();
        let now = Timestamp::from_seconds(1_800_000_000);
        let layout = create(&folder.path().join("cluster"), 7400, now).unwrap();
        let trust = Profile::load(&layout.profile(OPERATOR))
            .unwrap()
            .trust_file()
            .unwrap();
        for (_, _, person) in reviewers(layout.committee()) {
            let file = bailiwick_service::files::read_signing_key(&layout.key(person)).unwrap();
            let passkey = layout.passkey(person).unwrap();
            assert_eq!(passkey.credential().origin(), "http://localhost:7404");
            let keys = [IdentityKey::of(&file), passkey.credential().identity()];
            for one in &trust.jurisdictions {
                assert_eq!(keys.map(|key| one.reviewer(&key)), [Some(&name(person)); 2]);
            }
        }
    }

    #[test]
    fn committees_are_as_large_as_asked() {
        let folder = tempfile::tempdir().unwrap();
        let root = folder.path().join("cluster");
        let now = Timestamp::from_seconds(1_800_000_000);
        let committee = Threshold::new(3, 5).unwrap();
        create_with(committee, &root, 7400, now).unwrap();
        let layout = Layout::open(&root).unwrap().unwrap();
        assert_eq!(layout.committee(), committee);
        let approvers: Vec<_> = layout
            .services()
            .into_iter()
            .filter(|one| one.verb == "approver")
            .collect();
        assert_eq!(approvers.len(), 10);
        for approver in approvers {
            let config = ApproverConfig::load(&approver.config).unwrap();
            assert_eq!(config.health, local(approver.health));
        }
        let trusted = Profile::load(&layout.profile(OPERATOR))
            .unwrap()
            .trust_file()
            .unwrap()
            .jurisdictions
            .remove(0);
        for role in Role::ALL {
            let trusted = trusted.roster.committee(role);
            assert_eq!((trusted.needed, trusted.members.len()), (3, 5));
        }
        for (_, _, person) in reviewers(committee) {
            let profile = Profile::load(&layout.profile(person)).unwrap();
            assert!(profile.reviewer().is_ok(), "{person}");
        }
        // A folder made by an earlier version does not state the committees' size.
        let file = root.join("cluster.toml");
        let text = fs::read_to_string(&file)
            .unwrap()
            .lines()
            .filter(|line| !line.starts_with("committee"))
            .collect::<Vec<_>>()
            .join("\n");
        fs::write(&file, text).unwrap();
        let earlier = Layout::open(&root).unwrap().unwrap();
        assert_eq!(earlier.committee(), usual_committee());
    }

    #[test]
    fn a_folder_with_other_things_is_left_alone() {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("thesis.txt"), "mine").unwrap();
        assert!(Layout::open(folder.path()).is_err());
    }
}

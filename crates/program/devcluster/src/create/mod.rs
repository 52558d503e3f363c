//! Creates the folder of a development cluster: certificates, keys, policies, trust files,
//! configurations and profiles. It is written under another name and then renamed, so an
//! interruption leaves no half-made cluster.

mod organisations;
mod services;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Context;
use bailiwick_daemon::config::{ConsoleSection, LogFormat, LogSection};
use bailiwick_desk::DeskConfig;
use bailiwick_transport::TlsFiles;
use bailiwick_types::{
    ClusterId, Jurisdiction, Name, PeerRole, Region, Role, Threshold, Timestamp,
};
use serde::Serialize;

use crate::certificates::Authority;
use crate::layout::{
    AUDITOR, BACKEND, CONSOLE_SOCKET, ClusterFile, EDGE, INTAKE, JURISDICTIONS, Layout, OPERATOR,
    RECIPIENT, SECOND_OPERATOR, TRUST_DOMAIN, VAULTS, approver, jurisdiction, name, reviewers,
    usual_committee,
};
use crate::people::{PANEL, PANEL_KEY};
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
    searches_abroad: bool,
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
    create_searching(false, committee, root, port, now)
}

/// Works like [`create_with`]. With `searches_abroad`, a German order is searched in France too.
pub(crate) fn create_searching(
    searches_abroad: bool,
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

    let maker = Maker {
        root: beside.clone(),
        ports: Ports::from_base(port),
        committee,
        searches_abroad,
    };
    maker
        .make(now)
        .with_context(|| format!("cannot make {}", beside.display()))?;
    fs::rename(&beside, root).with_context(|| format!("cannot rename to {}", root.display()))?;

    Layout::open(root)?.context("the folder that was just made is there")
}

impl Maker {
    fn make(&self, now: Timestamp) -> anyhow::Result<()> {
        for folder in ["tls", "keys", "policies", "profiles", "logs"] {
            fs::create_dir_all(self.root.join(folder))?;
        }

        self.issue_certificates()?;
        let [provider, counsel] = self.bundles(now)?;
        self.unpack(&provider)?;
        self.write_members(&provider)?;
        self.write_members(&counsel)?;

        let nodes = BTreeMap::from([("nodes", provider.own.vaults())]);
        self.write("nodes.toml", &nodes)?;

        // `bailiwick dev` does not start this second desk. Scripts for earlier releases do.
        self.write(format!("{INTAKE}/{INTAKE}.toml"), &desk(self.ports))?;
        let mut cluster = [0; 16];
        cluster.copy_from_slice(&bailiwick_random::bytes::<16>());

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

    /// Issues all TLS certificates, as an organisation's own issuer would. One authority vouches
    /// for everybody here, so that [`crate::renewal`] can replace it whenever the clocks are moved.
    fn issue_certificates(&self) -> anyhow::Result<()> {
        let authority = Authority::create(&self.root.join("tls"), &name(TRUST_DOMAIN))?;
        let recipient = (PeerRole::Recipient, None, name(RECIPIENT));
        for (role, region, id) in identities(self.committee).into_iter().chain([recipient]) {
            authority.issue(role, region.as_ref(), &id)?;
        }
        Ok(())
    }
}

/// Returns the configuration of an intake desk whose folder lies next to the other services'
/// folders. It needs no bundle, because the clerk's desk also runs in folders of earlier versions.
pub(super) fn desk(ports: Ports) -> DeskConfig {
    DeskConfig {
        name: name(INTAKE),
        trust_domain: name(TRUST_DOMAIN),
        data: PathBuf::from("data"),
        inbox_gib: 1,
        kept_days: 30,
        notice_days: 7,
        backends: [].into(),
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
        inbox_key: Some(signing_key(INTAKE)),
        panel_key: Some(PathBuf::from(format!("../keys/{PANEL_KEY}.key"))),
        register: Some(PathBuf::from("..").join(REGISTER)),
        letterhead: letterhead(),
        signatory: signatory(),
        tls: tls(INTAKE),
        pseudonym_keys: pseudonym_keys(),
        reminders: None,
        console: None,
        mail: None,
        notices: None,
        backup: None,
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

/// Returns the path of each jurisdiction's pseudonym key.
fn pseudonym_keys() -> BTreeMap<Jurisdiction, PathBuf> {
    JURISDICTIONS
        .map(|(code, _, _)| {
            let path = PathBuf::from(format!("../keys/pseudonym-{code}.key"));
            (jurisdiction(code), path)
        })
        .into()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use bailiwick_casework::profile::Profile;
    use bailiwick_client::normalise::Unserved;
    use bailiwick_edge::config::EdgeConfig;
    use bailiwick_envelope::IdentityKey;
    use bailiwick_keyholder::config::ApproverConfig;
    use bailiwick_service::config::VaultConfig;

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
                _ => assert_eq!(EdgeConfig::load(path).unwrap().unserved, Unserved::Unknown),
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
            let file = bailiwick_daemon::files::read_signing_key(&layout.key(person)).unwrap();
            let passkey = layout.passkey(person).unwrap();
            assert_eq!(passkey.credential().origin(), "http://localhost:7404");

            let keys = [IdentityKey::of(&file), passkey.credential().identity()];
            for section in &trust.jurisdictions {
                assert_eq!(
                    keys.map(|key| section.reviewer(&key)),
                    [Some(&name(person)); 2]
                );
            }
        }
    }

    #[test]
    fn france_can_be_made_to_search_for_german_orders() {
        let folder = tempfile::tempdir().unwrap();
        let root = folder.path().join("cluster");
        let now = Timestamp::from_seconds(1_800_000_000);
        let layout = create_searching(true, usual_committee(), &root, 7400, now).unwrap();
        let profile = Profile::load(&layout.profile(INTAKE)).unwrap();
        let [de, fr] = ["DE", "FR"].map(jurisdiction);
        let policy = profile.policy(fr, None).unwrap();
        assert!(policy.search().is_some() && policy.reach().forums == [de, fr].into());
        let trust = std::fs::read_to_string(profile.trust.as_ref().unwrap()).unwrap();
        let trust: toml::Value = toml::from_str(&trust).unwrap();
        let code = |table: &toml::Value| table["jurisdiction"].as_str().unwrap().to_owned();
        let sections = trust["jurisdictions"].as_array().unwrap();
        let french = sections.iter().find(|section| code(section) == "FR");
        let trusted = french.unwrap()["policies"].as_array().unwrap();
        assert_eq!(trusted.iter().map(code).collect::<Vec<_>>(), ["FR", "DE"]);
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
            .filter(|service| service.verb == "approver")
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

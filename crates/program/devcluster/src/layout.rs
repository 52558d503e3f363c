//! Describes the folder of a development cluster: its participants, and the paths of their files.
//!
//! ```text
//! cluster.toml                 port, size of the committees, cluster id, time of creation
//! ceremony.done                exists once the cluster is set up
//! nodes.toml                   for `bailiwick operator init`
//! tls/                         authority.pem, <id>.pem, <id>.key
//! keys/                        <id>.key; pseudonym-<CODE>.key; desk-1.card.toml; <person>.passkey
//! policies/<CODE>.toml         DE: the shipped European policy, plus drills and searches;
//!                              the others only set quorums and limits
//! trust.toml, register.toml    for clients; each approver has its own copy of both,
//!                              and each edge its own trust.toml
//! profiles/<id>.toml
//! <service>/                   <service>.toml, data/;
//!                              for approvers also trust.toml, policies/ and console.sock
//! consoles/<person>/           the data of a reviewer's, clerk's or panel member's console
//! example                      the clerk's request that the start page follows
//! clerk/                       the desk for clerks, the panel and programs, and the clerk's answers
//! logs/<service>.log
//! ```
//! All paths in these files are relative, so the folder may be moved while nothing runs.

use std::path::{Path, PathBuf};

use anyhow::Context;
use bailiwick_daemon::failure::Failure;
use bailiwick_types::{ClusterId, Jurisdiction, Name, Role, Slot, Threshold, Timestamp};
use serde::{Deserialize, Serialize};

use super::passkeys::DevelopmentPasskey;
use super::ports::Ports;
use super::supervise::EXIT_WITH_PARENT;

/// The trust domain of development clusters.
pub const TRUST_DOMAIN: &str = "bailiwick.example";
/// Each jurisdiction's code, its region, and an authority that may issue orders there.
pub const JURISDICTIONS: [(&str, &str, &str); 3] = [
    ("FR", "eu", "tribunal-paris"),
    ("DE", "eu", "amtsgericht-berlin"),
    ("US", "us", "court-northern-california"),
];
/// The number and region of each vault.
pub const VAULTS: [(u16, &str); 6] = [
    (1, "eu"),
    (2, "eu"),
    (3, "eu"),
    (4, "us"),
    (5, "us"),
    (6, "us"),
];
/// The committee, slot and name of each reviewer in committees of the usual size.
pub const REVIEWERS: [(Role, u8, &str); 6] = [
    (Role::Workflow, 1, "anna"),
    (Role::Workflow, 2, "ben"),
    (Role::Workflow, 3, "chloe"),
    (Role::LegalReview, 1, "dora"),
    (Role::LegalReview, 2, "emil"),
    (Role::LegalReview, 3, "fay"),
];
/// The additional reviewers of larger committees.
const FURTHER_REVIEWERS: [(Role, u8, &str); 8] = [
    (Role::Workflow, 4, "jonas"),
    (Role::Workflow, 5, "klara"),
    (Role::Workflow, 6, "lena"),
    (Role::Workflow, 7, "marek"),
    (Role::LegalReview, 4, "nora"),
    (Role::LegalReview, 5, "oskar"),
    (Role::LegalReview, 6, "paula"),
    (Role::LegalReview, 7, "quentin"),
];
/// The name of the edge.
pub const EDGE: &str = "edge-1";
/// The name of the intake service, which enters requests.
pub const INTAKE: &str = "intake-1";
/// The name of the backend.
pub const BACKEND: &str = "backend-1";
/// The name of the operator.
pub const OPERATOR: &str = "operator-1";
/// The name of a second operator. Changing the register or a policy takes two people.
pub const SECOND_OPERATOR: &str = "operator-2";
/// The trust domain of development clusters: the name that all their TLS identities share.
pub const RECIPIENT: &str = "desk-1";
/// The clerk, who enters orders in a browser.
pub const CLERK: &str = "mila";
/// The clerk's colleague, who calls authorities back.
pub const COLLEAGUE: &str = "noah";
/// The name of the auditor.
pub const AUDITOR: &str = "auditor-1";

/// The file name of the socket on which an approver answers its reviewers' console. It lies next to
/// the approver's configuration.
pub const CONSOLE_SOCKET: &str = "console.sock";

/// Returns the default quorum and size of each committee: two of three.
pub fn usual_committee() -> Threshold {
    Threshold::new(2, 3).expect("two of three is a threshold")
}

/// Returns the committee, slot and name of each reviewer in committees of this size.
pub fn reviewers(committee: Threshold) -> impl Iterator<Item = (Role, u8, &'static str)> {
    REVIEWERS
        .into_iter()
        .chain(FURTHER_REVIEWERS)
        .filter(move |(_, slot, _)| *slot <= committee.members())
}

/// Returns exactly a quorum of reviewers from each committee.
pub fn quorums(committee: Threshold) -> impl Iterator<Item = (Role, u8, &'static str)> {
    reviewers(committee).filter(move |(_, slot, _)| *slot <= committee.needed())
}

/// Returns the organisation that runs a committee's approvers.
pub fn organisation(role: Role) -> &'static str {
    match role {
        Role::Workflow => "disclosure-office",
        Role::LegalReview => "outside-counsel",
    }
}

/// Parses a name that is known to be valid, such as a constant of this module.
pub fn name(text: &str) -> Name {
    text.parse().expect("names of the layout are valid")
}

/// Parses a jurisdiction code that is known to be valid, such as one in `JURISDICTIONS`.
pub(super) fn jurisdiction(code: &str) -> Jurisdiction {
    code.parse().expect("codes of the layout are assigned")
}

/// Returns the name of the approver in a slot.
pub fn approver(role: Role, slot: u8) -> Name {
    match role {
        Role::Workflow => name(&format!("workflow-{slot}")),
        Role::LegalReview => name(&format!("legal-{slot}")),
    }
}

/// Returns the slot with this number, which must be from 1 to 7.
pub fn slot(number: u8) -> Slot {
    Slot::new(number).expect("slots of the layout are 1 to 7")
}

/// The content of `cluster.toml`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClusterFile {
    /// The first port of the cluster's range.
    pub port: u16,
    /// The quorum and size of each committee. Folders made by earlier versions lack this field.
    #[serde(default = "usual_committee")]
    pub committee: Threshold,
    /// The cluster's id, chosen at random when the folder was made.
    pub cluster: ClusterId,
    /// When the TLS certificates were issued, in seconds since the epoch.
    pub made_at: u64,
}

/// One server process of a development cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Service {
    /// The service's name.
    pub name: Name,
    /// The `bailiwick` subcommand that runs the service.
    pub verb: &'static str,
    /// The path of the service's configuration file.
    pub config: PathBuf,
    /// The port on which the service reports its health and metrics.
    pub health: u16,
}

impl Service {
    /// Returns the arguments that run the service as a child process, which exits with its parent.
    pub fn arguments(&self) -> Vec<String> {
        let config = self.config.display().to_string();
        vec![
            self.verb.to_owned(),
            "--config".to_owned(),
            config,
            EXIT_WITH_PARENT.to_owned(),
        ]
    }
}

/// An existing folder of a development cluster.
#[derive(Clone, Debug)]
pub struct Layout {
    root: PathBuf,
    file: ClusterFile,
    /// The number of [`JURISDICTIONS`] that the cluster serves.
    served: usize,
}

impl Layout {
    /// Opens an existing development cluster's folder. Returns `None` if `root` is missing or
    /// empty.
    ///
    /// # Errors
    /// Fails if the folder cannot be read, or contains something other than a development cluster.
    pub fn open(root: &Path) -> anyhow::Result<Option<Self>> {
        let path = root.join("cluster.toml");
        let text = match std::fs::read_to_string(&path) {
            Ok(text) => text,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                return check_absent(root).map(|()| None);
            }
            Err(error) => {
                return Err(error).with_context(|| format!("cannot read {}", path.display()));
            }
        };

        let file: ClusterFile =
            toml::from_str(&text).with_context(|| format!("cannot parse {}", path.display()))?;
        Ok(Some(Self {
            root: std::path::absolute(root)?,
            file,
            served: JURISDICTIONS.len(),
        }))
    }

    /// Leaves out all but the first `count` jurisdictions, and the vaults of other regions. This is
    /// for tests, which must also remove them from the folder's files.
    pub fn keep_jurisdictions(&mut self, count: usize) {
        self.served = count;
    }

    /// Returns the entries of [`JURISDICTIONS`] that the cluster serves.
    pub fn jurisdictions(
        &self,
    ) -> impl Iterator<Item = (&'static str, &'static str, &'static str)> {
        JURISDICTIONS.into_iter().take(self.served)
    }

    /// Returns the numbers of the vaults in those jurisdictions' regions.
    pub fn vaults(&self) -> impl Iterator<Item = u16> {
        VAULTS
            .into_iter()
            .filter(move |(_, own)| self.jurisdictions().any(|(_, region, _)| region == *own))
            .map(|(number, _)| number)
    }

    /// Returns the path of the cluster's folder.
    pub fn root(&self) -> &Path {
        &self.root
    }

    /// Returns the cluster's id.
    pub fn cluster(&self) -> ClusterId {
        self.file.cluster
    }

    /// Returns the quorum and size of each committee.
    pub fn committee(&self) -> Threshold {
        self.file.committee
    }

    /// Returns the time at which the cluster's TLS certificates expire.
    pub fn certificates_end(&self) -> Timestamp {
        let days = super::certificates::VALID_DAYS as u64;
        Timestamp::from_seconds(self.file.made_at + days * 86_400)
    }

    /// Records in `cluster.toml` that the TLS certificates were renewed at `now`.
    ///
    /// # Errors
    /// Fails if the file cannot be written.
    pub(super) fn note_renewal(&mut self, now: Timestamp) -> anyhow::Result<()> {
        let path = self.root.join("cluster.toml");
        let made_at = now.seconds();
        let file = ClusterFile {
            made_at,
            ..self.file.clone()
        };
        let text = toml::to_string(&file)?;
        bailiwick_daemon::files::replace(&path, text.as_bytes())
            .with_context(|| format!("cannot write {}", path.display()))?;
        self.file = file;
        Ok(())
    }

    /// Returns the cluster's ports.
    pub fn ports(&self) -> Ports {
        Ports::from_base(self.file.port)
    }

    /// Returns the path of a person's or service's profile.
    pub fn profile(&self, who: &str) -> PathBuf {
        self.root.join("profiles").join(format!("{who}.toml"))
    }

    /// Returns the path of a person's or service's private key.
    pub fn key(&self, whose: &str) -> PathBuf {
        self.root.join("keys").join(format!("{whose}.key"))
    }

    /// Loads the passkey of a person who has a console. In a folder made by an earlier version the
    /// passkey is created now, but the trust files do not list it.
    ///
    /// # Errors
    /// Fails if the passkey's file cannot be read or written.
    pub fn passkey(&self, person: &str) -> anyhow::Result<DevelopmentPasskey> {
        let origin = self.ports().console_origin();
        DevelopmentPasskey::open(&self.root.join("keys"), name(person), &origin)
    }

    /// Returns the path of a jurisdiction's policy.
    pub fn policy(&self, code: &str) -> PathBuf {
        self.root.join("policies").join(format!("{code}.toml"))
    }

    /// Returns the path of the recipient's card, the file with its name and public key.
    pub fn recipient_card(&self) -> PathBuf {
        bailiwick_casework::keys::RecipientCard::beside(&self.key(RECIPIENT))
    }

    /// Returns the folder of the services' log files.
    pub fn logs(&self) -> PathBuf {
        self.root.join("logs")
    }

    /// Returns the path of the marker file that exists once the cluster is set up.
    pub fn ceremony_mark(&self) -> PathBuf {
        self.root.join("ceremony.done")
    }

    /// Returns all services, in the order in which they are started.
    pub fn services(&self) -> Vec<Service> {
        let ports = self.ports();
        let vaults = self.vaults().map(|number| {
            let id = format!("vault-{number}");
            self.service(&id, "vault", ports.vault_health(number))
        });
        let approvers = Role::ALL.into_iter().flat_map(|role| {
            (1..=self.committee().members()).map(move |slot| {
                let health = ports.approver_health(role, slot);
                self.service(approver(role, slot).as_str(), "approver", health)
            })
        });
        let edge = self.service(EDGE, "edge", ports.edge_health());
        vaults.chain(approvers).chain([edge]).collect()
    }

    /// Returns the service with the name `id`.
    pub fn service_of(&self, id: &str) -> Option<Service> {
        self.services()
            .into_iter()
            .find(|service| service.name.as_str() == id)
    }

    fn service(&self, id: &str, verb: &'static str, health: u16) -> Service {
        let config = self.root.join(id).join(format!("{id}.toml"));
        Service {
            name: name(id),
            verb,
            config,
            health,
        }
    }
}

/// Checks that `root` is missing or empty, so that a folder with unrelated files is never written
/// to.
fn check_absent(root: &Path) -> anyhow::Result<()> {
    let empty = match std::fs::read_dir(root) {
        Ok(mut entries) => entries.next().is_none(),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => true,
        Err(error) => return Err(error).with_context(|| format!("cannot read {}", root.display())),
    };
    if empty {
        return Ok(());
    }
    let failure = Failure::usage(
        format!("{} is not a development cluster", root.display()),
        "the folder has other files, but no cluster.toml",
        "choose an empty or new folder with --data",
    );
    Err(failure.into())
}

//! The folder of a development cluster: who takes part, which files each has, and how to find them.
//!
//! ```text
//! cluster.toml                 port, size of the committees, cluster id, when it was made
//! ceremony.done                once it is set up
//! nodes.toml                   for `bailiwick operator init`
//! tls/                         authority.pem, <id>.pem, <id>.key
//! keys/                        <id>.key; pseudonym-<CODE>.key; desk-1.card.toml; <person>.passkey
//! policies/<CODE>.toml         DE: the European policy as it ships, with drills and searches; the others judge no order
//! trust.toml, register.toml    for clients; every approver has copies of its own, every edge the first
//! profiles/<id>.toml
//! <service>/                   <service>.toml, data/, and of approvers trust.toml, policies/ and console.sock
//! consoles/<person>/           what the console of a reviewer, of the clerk or of one of the rights panel keeps
//! example                      the request that the start page shows
//! clerk/                       the desk that the clerk's and the panel's consoles ask, and the answers for the clerk
//! logs/<service>.log
//! ```
//! All paths in these files are relative, so the folder may be moved while nothing runs.

use std::path::{Path, PathBuf};

use anyhow::Context;
use bailiwick_service::failure::Failure;
use bailiwick_types::{ClusterId, Jurisdiction, Name, Role, Slot, Threshold, Timestamp};
use serde::{Deserialize, Serialize};

use super::passkeys::DevelopmentPasskey;
use super::ports::Ports;
use super::supervise::EXIT_WITH_PARENT;

/// The trust domain of development clusters.
pub const TRUST_DOMAIN: &str = "bailiwick.example";
/// The jurisdictions with their region and an authority that may ask there.
pub const JURISDICTIONS: [(&str, &str, &str); 3] = [
    ("FR", "eu", "tribunal-paris"),
    ("DE", "eu", "amtsgericht-berlin"),
    ("US", "us", "court-northern-california"),
];
/// The vault nodes: number and region.
pub const VAULTS: [(u16, &str); 6] = [
    (1, "eu"),
    (2, "eu"),
    (3, "eu"),
    (4, "us"),
    (5, "us"),
    (6, "us"),
];
/// The persons who review in committees of the usual size, by committee and slot.
pub const REVIEWERS: [(Role, u8, &str); 6] = [
    (Role::Workflow, 1, "anna"),
    (Role::Workflow, 2, "ben"),
    (Role::Workflow, 3, "chloe"),
    (Role::LegalReview, 1, "dora"),
    (Role::LegalReview, 2, "emil"),
    (Role::LegalReview, 3, "fay"),
];
/// Who reviews beside them in larger committees.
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
/// The edge.
pub const EDGE: &str = "edge-1";
/// The disclosure workflow's service.
pub const INTAKE: &str = "intake-1";
/// The backend service.
pub const BACKEND: &str = "backend-1";
/// The operator.
pub const OPERATOR: &str = "operator-1";
/// Another operator: changes of the register and of policies take two persons.
pub const SECOND_OPERATOR: &str = "operator-2";
/// The disclosure desk.
pub const RECIPIENT: &str = "desk-1";
/// The clerk, who enters orders in a browser.
pub const CLERK: &str = "mila";
/// The clerk's colleague, who calls authorities back.
pub const COLLEAGUE: &str = "noah";
/// The auditor.
pub const AUDITOR: &str = "auditor-1";

/// Where an approver answers its reviewers' console, beside its configuration.
pub const CONSOLE_SOCKET: &str = "console.sock";

/// The size of each committee unless another one is asked for.
pub fn usual_committee() -> Threshold {
    Threshold::new(2, 3).expect("two of three is a threshold")
}

/// The persons who review in committees of this size, by committee and slot.
pub fn reviewers(committee: Threshold) -> impl Iterator<Item = (Role, u8, &'static str)> {
    REVIEWERS
        .into_iter()
        .chain(FURTHER_REVIEWERS)
        .filter(move |(_, slot, _)| *slot <= committee.members())
}

/// As many of them as must approve, of both committees.
pub fn quorums(committee: Threshold) -> impl Iterator<Item = (Role, u8, &'static str)> {
    reviewers(committee).filter(move |(_, slot, _)| *slot <= committee.needed())
}

/// The organisation that runs a committee's members.
pub fn organisation(role: Role) -> &'static str {
    match role {
        Role::Workflow => "disclosure-office",
        Role::LegalReview => "outside-counsel",
    }
}

/// A name that this module states.
pub fn name(text: &str) -> Name {
    text.parse().expect("names of the layout are valid")
}

/// A jurisdiction that this module states.
pub(super) fn jurisdiction(code: &str) -> Jurisdiction {
    code.parse().expect("codes of the layout are assigned")
}

/// The id of an approver.
pub fn approver(role: Role, slot: u8) -> Name {
    match role {
        Role::Workflow => name(&format!("workflow-{slot}")),
        Role::LegalReview => name(&format!("legal-{slot}")),
    }
}

/// A slot of the committees.
pub fn slot(number: u8) -> Slot {
    Slot::new(number).expect("slots of the layout are 1 to 7")
}

/// What `cluster.toml` says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClusterFile {
    /// The first port.
    pub port: u16,
    /// How many members of each committee must act, and how many there are. Folders of earlier builds do not say.
    #[serde(default = "usual_committee")]
    pub committee: Threshold,
    /// The cluster's id, drawn when the folder was made.
    pub cluster: ClusterId,
    /// When the certificates were made, in seconds since the epoch.
    pub made_at: u64,
}

/// A service of the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Service {
    /// Its id.
    pub name: Name,
    /// The verb that runs it.
    pub verb: &'static str,
    /// Its configuration.
    pub config: PathBuf,
    /// The port of its health and metrics.
    pub health: u16,
}

impl Service {
    /// The arguments that run it as a child.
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
}

impl Layout {
    /// Opens a folder that was made before; `None` when there is none.
    ///
    /// # Errors
    /// When there is something else.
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
        }))
    }

    /// The folder.
    pub fn root(&self) -> &Path {
        &self.root
    }

    /// The cluster's id.
    pub fn cluster(&self) -> ClusterId {
        self.file.cluster
    }

    /// The size of each committee.
    pub fn committee(&self) -> Threshold {
        self.file.committee
    }

    /// When its certificates end.
    pub fn certificates_end(&self) -> Timestamp {
        let days = super::certificates::VALID_DAYS as u64;
        Timestamp::from_seconds(self.file.made_at + days * 86_400)
    }

    /// Notes that its certificates were made anew.
    ///
    /// # Errors
    /// When the disk does not take it.
    pub(super) fn note_renewal(&mut self, now: Timestamp) -> anyhow::Result<()> {
        let path = self.root.join("cluster.toml");
        let made_at = now.seconds();
        let file = ClusterFile {
            made_at,
            ..self.file.clone()
        };
        let text = toml::to_string(&file)?;
        bailiwick_service::files::replace(&path, text.as_bytes())
            .with_context(|| format!("cannot write {}", path.display()))?;
        self.file = file;
        Ok(())
    }

    /// The ports.
    pub fn ports(&self) -> Ports {
        Ports::from_base(self.file.port)
    }

    /// The profile of somebody.
    pub fn profile(&self, who: &str) -> PathBuf {
        self.root.join("profiles").join(format!("{who}.toml"))
    }

    /// The private key of somebody.
    pub fn key(&self, whose: &str) -> PathBuf {
        self.root.join("keys").join(format!("{whose}.key"))
    }

    /// The passkey of a person with a console. Folders of earlier builds get it now; their trust files do not name it.
    ///
    /// # Errors
    /// When its file cannot be read or written.
    pub fn passkey(&self, person: &str) -> anyhow::Result<DevelopmentPasskey> {
        let origin = self.ports().console_origin();
        DevelopmentPasskey::open(&self.root.join("keys"), name(person), &origin)
    }

    /// The policy of a jurisdiction.
    pub fn policy(&self, code: &str) -> PathBuf {
        self.root.join("policies").join(format!("{code}.toml"))
    }

    /// The recipient's card.
    pub fn recipient_card(&self) -> PathBuf {
        bailiwick_casework::keys::RecipientCard::beside(&self.key(RECIPIENT))
    }

    /// The folder of logs.
    pub fn logs(&self) -> PathBuf {
        self.root.join("logs")
    }

    /// The mark of a finished ceremony.
    pub fn ceremony_mark(&self) -> PathBuf {
        self.root.join("ceremony.done")
    }

    /// All services, in the order in which they are started.
    pub fn services(&self) -> Vec<Service> {
        let ports = self.ports();
        let vaults = VAULTS.iter().map(|(number, _)| {
            let id = format!("vault-{number}");
            self.service(&id, "vault", ports.vault_health(*number))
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

    /// One service by its id.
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

/// A folder with other things in it is never written to.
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

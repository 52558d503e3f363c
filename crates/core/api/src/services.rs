//! What services report about themselves, so that an operator can see the whole system from any
//! vault.
//!
//! Edges, approvers and desks send a report to every vault every few seconds. Vaults keep the
//! latest one in memory.
//!
//! # Security
//! Reports are not logged, and only an approver's [`KeyCheck`] is signed, so a vault can invent the
//! rest. They inform people; nothing is released or trusted because of them.

use bailiwick_envelope::key_check::KeyCheck;
use bailiwick_types::{
    Digest, Jurisdiction, Name, PeerRole, RequestId, Role, ShardId, Threshold, Timestamp,
};
use serde::{Deserialize, Serialize};

/// A service's health and configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ServiceReport {
    /// The program's version.
    pub version: String,
    /// The reasons that the service is not ready, one line each.
    pub missing: Vec<String>,
    /// Problems that need an operator but do not stop the service from being ready, one line each.
    pub degraded: Vec<String>,
    /// When the service's TLS certificate expires.
    pub certificate_expires: Timestamp,
    /// The earliest expiry time of the service's certificate revocation lists.
    pub revocations_expire: Option<Timestamp>,
    /// The jurisdictions that the service serves.
    pub jurisdictions: Vec<JurisdictionReport>,
}

/// The arguments of `Procedure::ReportHealth`, by which a service reports its health.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TimedReport {
    /// The service's report.
    pub report: ServiceReport,
    /// The time by the service's clock.
    pub sent_at: Timestamp,
    /// An approver's checks for the jurisdictions in which the receiving vault votes.
    pub key_checks: Vec<KeyCheck>,
}

/// A service's configuration and state in one jurisdiction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct JurisdictionReport {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The digest of the trust file entries on which all services must agree: the audit log's name
    /// and the list of approvers.
    pub trust: Digest,
    /// The digests of the service's policies for this jurisdiction. An edge has none.
    pub policies: Vec<Digest>,
    /// Whether an approver answers no orders at all, because its budget allows none or because it
    /// cannot confirm that its bundle is current.
    pub lacks_order_budget: bool,
    /// Why an approver refused to sign the latest key certificate.
    pub refused_keys: Option<String>,
    /// The approved requests that an approver cannot release yet, each with the reason.
    pub waiting: Vec<(RequestId, String)>,
}

impl JurisdictionReport {
    /// Creates a report without policies, refusals or waiting requests.
    pub fn new(jurisdiction: Jurisdiction, trust: Digest) -> Self {
        Self {
            jurisdiction,
            trust,
            policies: Vec::new(),
            lacks_order_budget: false,
            refused_keys: None,
            waiting: Vec::new(),
        }
    }
}

/// A vault's answer to a report.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReportAnswer {
    /// The jurisdictions in which the reporting service's trust file disagrees with those of most
    /// approvers about the audit log's name or the list of approvers.
    pub other_trust: Vec<Jurisdiction>,
    /// For an edge, the number of the newest key certificate of each of its jurisdictions on this
    /// vault.
    pub newest_certificates: Vec<(Jurisdiction, u32)>,
}

/// The reply to `Procedure::ReadServices`, which takes no arguments.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Services {
    /// The answering vault, and the edges, approvers and desks that are connected to it.
    pub connected: Vec<ConnectedService>,
    /// The jurisdictions whose home group this vault leads.
    pub jurisdictions: Vec<JurisdictionNeeds>,
}

/// The requirements that a jurisdiction has of its services, and the time at which its keys run
/// out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct JurisdictionNeeds {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The time at which the jurisdiction's certified keys run out.
    pub keys_until: Timestamp,
    /// The quorum of each committee under the current keys. Empty if there are no current keys.
    pub thresholds: Vec<(Role, Threshold)>,
    /// The enrolled edges.
    pub edges: Vec<Name>,
    /// The digest of the policy in force.
    pub policy: Option<Digest>,
    /// Whether the jurisdiction is frozen.
    pub frozen: bool,
    /// Whether the jurisdiction is retired, and so needs no edges or new keys.
    pub retired: bool,
}

impl JurisdictionNeeds {
    /// Creates the description of a jurisdiction without committees, edges or a policy.
    pub fn new(jurisdiction: Jurisdiction, keys_until: Timestamp) -> Self {
        Self {
            jurisdiction,
            keys_until,
            thresholds: Vec::new(),
            edges: Vec::new(),
            policy: None,
            frozen: false,
            retired: false,
        }
    }
}

/// The state of a group's backup, as the group's leader reports it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct BackupStatus {
    /// The group's shard, or `None` for the directory.
    pub shard: Option<ShardId>,
    /// Whether the leader's configuration has a `[backup]` section.
    pub is_configured: bool,
    /// The time since the last moment that a restore could reach, or `None` if there is no backup.
    pub behind_seconds: Option<u64>,
    /// Why the latest attempt to write the backup failed, if it did.
    pub error: Option<String>,
}

/// What a group's leader knows about the soundness of the group's backup.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct BackupChecks {
    /// The group's shard, or `None` for the directory.
    pub shard: Option<ShardId>,
    /// When the leader last found all the objects that a restore needs.
    pub checked_at: Option<Timestamp>,
    /// When the leader last found an object missing or changed, since it was started.
    pub damaged_at: Option<Timestamp>,
    /// When a recorded rehearsal last restored the group from the leader's target.
    pub rehearsed_at: Option<Timestamp>,
    /// Whether the leader's key belongs to no region, although the cluster has several.
    pub is_key_shared: bool,
    /// Whether the leader checks only names and sizes, because its bucket lists no digests and may
    /// not be read.
    pub checks_only_sizes: bool,
}

/// A service that is connected to a vault.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ConnectedService {
    /// The role in the service's TLS certificate.
    pub role: PeerRole,
    /// The name in the service's TLS certificate.
    pub name: Name,
    /// The service's latest report. Programs that use the client library send none.
    pub report: Option<ServiceReport>,
}

impl ConnectedService {
    /// Creates the description of a service with its latest report.
    pub fn new(role: PeerRole, name: Name, report: Option<ServiceReport>) -> Self {
        Self { role, name, report }
    }

    /// Returns the service's report about one jurisdiction.
    pub fn in_jurisdiction(&self, jurisdiction: Jurisdiction) -> Option<&JurisdictionReport> {
        let reports = &self.report.as_ref()?.jurisdictions;
        reports
            .iter()
            .find(|report| report.jurisdiction == jurisdiction)
    }
}

/// The reply to `Procedure::ReadObstacles`, which takes a [`crate::request::ReadRequest`]. It lists
/// the approvers that cannot release the request yet, each with its reason.
pub type Obstacles = Vec<(Name, String)>;

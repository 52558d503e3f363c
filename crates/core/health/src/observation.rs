//! What the leader of a jurisdiction's home group knows about its members.

use bailiwick_api::cluster::RefusingGroup;
use bailiwick_api::services::{ConnectedService, JurisdictionNeeds};
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_envelope::key_check::KeyCheck;
use bailiwick_types::{CertificateId, Name, PeerRole, Role, Slot, Threshold};
use serde::{Deserialize, Serialize};

/// A jurisdiction's expected members, and their latest reports. It is the reply to
/// `Procedure::ReadHealth`, so a change of its fields needs a new procedure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Observation {
    /// The jurisdiction, with its keys, its policy and its enrolled edges.
    pub needs: JurisdictionNeeds,
    /// The committees in office. The list is empty if they are unknown.
    pub committees: Vec<Committee>,
    /// The expected desks.
    pub desks: Vec<Name>,
    /// The voters of the home group that the leader has tried to reach, and the leader itself.
    pub vaults: Vec<Name>,
    /// The key periods whose records must still open.
    pub periods: Vec<StoredPeriod>,
    /// The services that are connected.
    pub sightings: Vec<Sighting>,
    /// The jurisdiction's groups that are known to refuse new records.
    pub refusing: Vec<RefusingGroup>,
}

impl Observation {
    /// Creates an observation that expects only the enrolled edges, and has seen no service.
    pub fn new(needs: JurisdictionNeeds) -> Self {
        Self {
            needs,
            committees: Vec::new(),
            desks: Vec::new(),
            vaults: Vec::new(),
            periods: Vec::new(),
            sightings: Vec::new(),
            refusing: Vec::new(),
        }
    }

    /// Returns what is known of a service, or `None` if it is not connected.
    pub fn sighting(&self, role: PeerRole, name: &Name) -> Option<&Sighting> {
        self.sightings
            .iter()
            .find(|seen| seen.service.role == role && seen.service.name == *name)
    }
}

/// The approvers of one committee.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Committee {
    /// Which committee this is.
    pub role: Role,
    /// Its quorum.
    pub needed: u8,
    /// Its approvers.
    pub members: Vec<Approver>,
}

impl Committee {
    /// Returns both committees of a roster.
    pub fn both(roster: &TrustRoster) -> Vec<Self> {
        let committee = |role| {
            let trusted = roster.committee(role);
            let members = trusted.members.iter().map(|member| Approver {
                slot: member.slot,
                name: member.name.clone(),
                identity: member.identity,
            });
            Self {
                role,
                needed: trusted.needed,
                members: members.collect(),
            }
        };
        Role::ALL.map(committee).into()
    }
}

/// An approver in office.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Approver {
    /// Its slot in the committee.
    pub slot: Slot,
    /// Its name.
    pub name: Name,
    /// The key with which it signs its reports.
    pub identity: IdentityKey,
}

/// A key period with records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredPeriod {
    /// The period's key certificate.
    pub certificate: CertificateId,
    /// The period's index in that certificate.
    pub index: u16,
    /// The thresholds that protect its records, in the order of [`Role::ALL`].
    pub thresholds: [Threshold; 2],
}

impl StoredPeriod {
    pub(crate) fn threshold(&self, role: Role) -> Threshold {
        let [workflow, legal_review] = self.thresholds;
        match role {
            Role::Workflow => workflow,
            Role::LegalReview => legal_review,
        }
    }
}

/// A connected service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sighting {
    /// The service, with its latest report.
    pub service: ConnectedService,
    /// How far its clock is ahead of the leader's, or `None` if that is not known.
    pub clock_offset_ms: Option<i64>,
    /// The check that an approver sent with that report. Its signature is not verified yet.
    pub key_check: Option<KeyCheck>,
}

impl From<ConnectedService> for Sighting {
    fn from(service: ConnectedService) -> Self {
        Self {
            service,
            clock_offset_ms: None,
            key_check: None,
        }
    }
}

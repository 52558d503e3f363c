//! The identity of a process or person, which is the only URI name in its certificate.
//!
//! The name has the form `spiffe://<trust domain>/<role>/<id>`, or
//! `spiffe://<trust domain>/vault/<region>/<id>` for vaults. The certificate only identifies its
//! holder. Enrolments in the replicated state say in which jurisdictions that identity may act.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::committee::Role;
use crate::ids::Name;
use crate::jurisdiction::Region;
use crate::worded_enum;

worded_enum! {
    /// The role that a certificate carries.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
    #[serde(rename_all = "kebab-case")]
    pub enum PeerRole {
        /// A vault node.
        Vault => "vault",
        /// An edge, which encrypts records.
        Edge => "edge",
        /// A backend service, which hands records to an edge.
        Backend => "backend",
        /// An intake service, which enters requests and holds.
        Intake => "intake",
        /// An approver in the `workflow` committee.
        ApproverWorkflow => "approver-workflow",
        /// An approver in the `legal-review` committee.
        ApproverLegalReview => "approver-legal-review",
        /// A reviewer, who approves or refuses requests.
        Reviewer => "reviewer",
        /// A recipient of disclosed records, which is an authority or the provider's own desk.
        Recipient => "recipient",
        /// An operator, who administers the cluster.
        Operator => "operator",
        /// An auditor, who may read the content of the audit log.
        Auditor => "auditor",
        /// An outside witness, which cosigns the audit log's checkpoints.
        Witness => "witness",
    }
}

impl PeerRole {
    /// Returns the peer role of a committee's approvers.
    pub fn approver(role: Role) -> Self {
        match role {
            Role::Workflow => Self::ApproverWorkflow,
            Role::LegalReview => Self::ApproverLegalReview,
        }
    }

    /// Returns an approver's committee, or `None` for every other role.
    pub fn committee(self) -> Option<Role> {
        match self {
            Self::ApproverWorkflow => Some(Role::Workflow),
            Self::ApproverLegalReview => Some(Role::LegalReview),
            _ => None,
        }
    }
}

impl fmt::Display for PeerRole {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.as_str())
    }
}

/// The identity of a process or person, parsed from the URI name in its TLS certificate.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Identity {
    /// The trust domain, such as `bailiwick.example`.
    pub trust_domain: Name,
    /// The holder's role in the cluster.
    pub role: PeerRole,
    /// The vault's region. It is `None` for every other role.
    pub region: Option<Region>,
    /// The holder's name, which identifies it within its role.
    pub id: Name,
}

impl Identity {
    /// The name in the certificate of a *courier*, which publishes an offline organisation's
    /// revocation lists and bundles. It has a reviewer's role, because both organisations may issue
    /// that.
    pub const COURIER: &'static str = "bailiwick.courier";

    /// Returns whether this is a courier, which has none of a reviewer's rights.
    pub fn is_courier(&self) -> bool {
        self.role == PeerRole::Reviewer && self.id.as_str() == Self::COURIER
    }
}

impl fmt::Display for Identity {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "spiffe://{}/{}/", self.trust_domain, self.role)?;
        if let Some(region) = &self.region {
            write!(formatter, "{region}/")?;
        }
        write!(formatter, "{}", self.id)
    }
}

/// The reason that a URI is not a valid identity.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ParseIdentityError {
    /// The scheme is not `spiffe`.
    #[error("an identity must begin with spiffe://")]
    Scheme,
    /// The role segment is unknown.
    #[error("unknown role in the identity's path")]
    Role,
    /// The path has too few or too many segments for the role.
    #[error("the path must be <role>/<id>, or vault/<region>/<id> for vaults")]
    Path,
    /// A path segment is not a valid name.
    #[error("a segment of the identity is not a valid name")]
    Name,
}

impl FromStr for Identity {
    type Err = ParseIdentityError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let segments: Vec<&str> = text
            .strip_prefix("spiffe://")
            .ok_or(ParseIdentityError::Scheme)?
            .split('/')
            .collect();

        let name = |segment: &str| {
            segment
                .parse::<Name>()
                .map_err(|_| ParseIdentityError::Name)
        };

        let (Some(domain), Some(role)) = (segments.first(), segments.get(1)) else {
            return Err(ParseIdentityError::Path);
        };

        let role = PeerRole::from_word(role).ok_or(ParseIdentityError::Role)?;
        let (region, id) = match (role, &segments[2..]) {
            (PeerRole::Vault, [region, id]) => (Some(name(region)?), name(id)?),
            (PeerRole::Vault, _) => return Err(ParseIdentityError::Path),
            (_, [id]) => (None, name(id)?),
            _ => return Err(ParseIdentityError::Path),
        };

        Ok(Self {
            trust_domain: name(domain)?,
            role,
            region,
            id,
        })
    }
}

crate::as_text!(Identity);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn identities_round_trip_and_refuse_look_alikes() {
        for good in [
            "spiffe://bailiwick.example/vault/eu-west/1",
            "spiffe://bailiwick.example/approver-legal-review/legal-1",
            "spiffe://bailiwick.example/edge/edge-1",
        ] {
            assert_eq!(
                good.parse::<Identity>().map(|id| id.to_string()),
                Ok(good.to_owned())
            );
        }

        for bad in [
            "https://bailiwick.example/edge/edge-1",
            "spiffe://bailiwick.example/vault/1",
            "spiffe://bailiwick.example/edge/eu/edge-1",
            "spiffe://bailiwick.example/root/1",
            "spiffe://bailiwick.example/edge/",
            "spiffe://bailiwick.example/edge/Edge-1",
            "spiffe://bailiwick.example",
            "spiffe:///edge/1",
        ] {
            assert!(bad.parse::<Identity>().is_err(), "{bad}");
        }
    }
}

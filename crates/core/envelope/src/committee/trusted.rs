//! The two committees as a trust file lists them. This list is the only evidence that a key
//! certificate names the right approvers.

use bailiwick_types::{Name, Role, Slot};
use serde::{Deserialize, Serialize};

use crate::certificate::{CertificateBody, CertificateError, Committee, Member};
use crate::keys::IdentityKey;
use crate::passkey::Credential;

/// One committee as a trust file lists it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TrustedCommittee {
    /// The lowest threshold that the trust file's owner accepts.
    pub needed: u8,
    /// The approvers that the trust file's owner accepts.
    pub members: Vec<TrustedMember>,
}

/// One approver as a trust file lists it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TrustedMember {
    /// The approver's slot in its committee.
    pub slot: Slot,
    /// The approver's id.
    pub name: Name,
    /// The organisation that runs the approver.
    pub organisation: Name,
    /// The approver's identity key.
    pub identity: IdentityKey,
    /// The reviewers who decide for the approver. A certificate may name no other reviewers.
    pub reviewers: Vec<TrustedReviewer>,
}

/// A trust file's entry for a reviewer, with the key on that person's own device: `{ person, key }`
/// or `{ person, passkey }`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "ReviewerForm")]
pub struct TrustedReviewer {
    /// The person's immutable id, as in its certificate name.
    pub person: Name,
    /// The person's key, or the identity of a passkey.
    pub key: IdentityKey,
}

/// A reviewer's entry as it is written in a trust file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ReviewerForm {
    person: Name,
    key: Option<IdentityKey>,
    passkey: Option<Credential>,
}

impl TryFrom<ReviewerForm> for TrustedReviewer {
    type Error = &'static str;

    fn try_from(form: ReviewerForm) -> Result<Self, Self::Error> {
        let key = key_or_passkey(form.key, form.passkey)?;
        let person = form.person;
        Ok(Self { person, key })
    }
}

/// Returns the key in a person's entry, which must have exactly one of `key` and `passkey`.
pub(super) fn key_or_passkey(
    key: Option<IdentityKey>,
    passkey: Option<Credential>,
) -> Result<IdentityKey, &'static str> {
    match (key, passkey) {
        (Some(key), None) => Ok(key),
        (None, Some(passkey)) => Ok(passkey.identity()),
        (None, None) => Err("a person needs a `key` or a `passkey`"),
        (Some(_), Some(_)) => {
            Err("`key` and `passkey` are two entries, each with the person's name")
        }
    }
}

impl TrustedMember {
    /// Returns whether a certificate's entry is for this approver, and names only trusted
    /// reviewers.
    pub fn is(&self, member: &Member) -> bool {
        self.matches_member(member) && member.reviewers.iter().all(|key| self.has_reviewer(key))
    }

    /// Returns whether a certificate's entry is for this approver, ignoring reviewers.
    pub(crate) fn matches_member(&self, member: &Member) -> bool {
        self.slot == member.slot
            && self.identity == member.identity
            && self.name == member.name
            && self.organisation == member.organisation
    }

    /// Returns whether `key` belongs to one of this approver's reviewers.
    pub(crate) fn has_reviewer(&self, key: &IdentityKey) -> bool {
        self.reviewers.iter().any(|trusted| trusted.key == *key)
    }
}

impl TrustedCommittee {
    /// Returns the trusted approver in a slot.
    pub fn member(&self, slot: Slot) -> Option<&TrustedMember> {
        self.members.iter().find(|member| member.slot == slot)
    }

    /// Checks that a certificate's committee has the trusted number of approvers, and at least the
    /// trusted threshold.
    pub(crate) fn check_size(
        &self,
        role: Role,
        committee: &Committee,
    ) -> Result<(), CertificateError> {
        if committee.threshold.needed() < self.needed || self.needed < 2 {
            return Err(CertificateError::BelowTrustedThreshold { role });
        }
        if committee.members.len() == self.members.len() {
            Ok(())
        } else {
            Err(CertificateError::NotTrusted { role, slot: None })
        }
    }

    /// Checks that a certificate's committee has exactly the trusted approvers, only trusted
    /// reviewers, and at least the trusted threshold.
    pub(crate) fn check(&self, role: Role, committee: &Committee) -> Result<(), CertificateError> {
        self.check_size(role, committee)?;
        for member in &committee.members {
            let is_trusted = self
                .member(member.slot)
                .is_some_and(|trusted| trusted.is(member));
            if !is_trusted {
                return Err(CertificateError::NotTrusted {
                    role,
                    slot: Some(member.slot),
                });
            }
        }
        Ok(())
    }
}

/// Both committees as a trust file lists them. An empty roster trusts no one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct TrustRoster {
    /// The workflow committee.
    pub workflow: TrustedCommittee,
    /// The legal-review committee.
    pub legal_review: TrustedCommittee,
}

impl TrustRoster {
    /// Builds a roster that trusts exactly the committees that a certificate names.
    ///
    /// # Security
    /// Verifying against this roster proves only that the certificate is consistent, not that its
    /// members are trusted. It is for the vaults' state machine, which has no trust file. Clients
    /// must use their own trust file.
    pub fn stated_by(body: &CertificateBody) -> Self {
        let member = |member: &Member| TrustedMember {
            slot: member.slot,
            name: member.name.clone(),
            organisation: member.organisation.clone(),
            identity: member.identity,
            reviewers: member
                .reviewers
                .iter()
                .map(|key| TrustedReviewer {
                    person: member.name.clone(),
                    key: *key,
                })
                .collect(),
        };

        let committee = |role: Role| TrustedCommittee {
            needed: body.committee(role).threshold.needed(),
            members: body.committee(role).members.iter().map(member).collect(),
        };

        Self {
            workflow: committee(Role::Workflow),
            legal_review: committee(Role::LegalReview),
        }
    }

    /// Returns the reviewer who has this key in this slot, if the trust file lists one.
    pub fn reviewer(&self, role: Role, slot: Slot, key: &IdentityKey) -> Option<&Name> {
        self.committee(role)
            .member(slot)?
            .reviewers
            .iter()
            .find(|reviewer| reviewer.key == *key)
            .map(|reviewer| &reviewer.person)
    }

    /// Returns the committee of `role`.
    pub fn committee(&self, role: Role) -> &TrustedCommittee {
        match role {
            Role::Workflow => &self.workflow,
            Role::LegalReview => &self.legal_review,
        }
    }
}

//! An approver's own trust file: whom it believes, jurisdiction by jurisdiction. Nothing in it is
//! taken from the cluster. Unknown keys are refused; an empty list trusts nobody.
//!
//! ```text
//! [[jurisdictions]]
//! jurisdiction = "FR"                 origin = "bailiwick.example/FR"
//! continues = { origin, reason, cosigned = { leaves, root }, kept = { leaves, root } }   only after a gap
//! indexes_from = 1000                 the log's indexes below this leaf count for nothing; only after records were lost
//! second_look = { minutes = 10 }      how long an approval by passkey can be taken back before it counts; 0 to 1,440
//! [[jurisdictions.voters]]            name = "vault-1"  key = "<hex>"
//! [jurisdictions.witnesses]           see [`crate::witnesses`]
//! [jurisdictions.cosignatures]        see [`crate::cosignatures`]
//! [jurisdictions.budget]              records_per_request = 1000    records_per_day = 10000
//! [jurisdictions.roster.workflow]     needed = 2
//! [[jurisdictions.roster.workflow.members]]
//!   slot = 1  name = "w1"  organisation = "desk-1"  identity = "<hex>"
//!   reviewers = [{ person = "ada", key = "<hex>" }, { person = "ada", passkey = { rp_id, origin, algorithm, public_key } }]
//! [jurisdictions.roster.legal-review] ...
//! [[jurisdictions.recipients]]  name, key (hex or base64 of 1,216 bytes), certificate, authorities, searches
//! [[jurisdictions.edges]]       name, key
//! [[jurisdictions.policies]]    jurisdiction, path, digest
//! ```
//! Where orders come with requests, also:
//!
//! ```text
//! [jurisdictions.budget.orders]   requests_per_authority_day, requests_per_officer_day,
//!                                 subjects_per_authority_day, subjects_per_officer_day
//! [[jurisdictions.panel]]         seat, person, key or passkey
//! [[jurisdictions.caseworkers]]   person, key or passkey, states = ["called-back", ..]
//! ```
//! `register = "register.toml"` beside `origin` names the own register of authorities. It has no pin
//! here: each entry is compared with the digest that the log has of it.

pub mod cosignatures;
mod departed_members;
mod form;
mod public_keys;
pub(crate) mod verified_cosignatures;
pub mod voucher;
pub mod witnesses;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bailiwick_envelope::certificate::{CertificateError, Committee, TrustRoster};
use bailiwick_envelope::continuation::{Continuation, LogBefore};
use bailiwick_envelope::departed_members::FormerMember;
pub use bailiwick_envelope::people::{Caseworker, PanelMember};
use bailiwick_envelope::second_look::SecondLookWait;
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_envelope::{EncapsulationKey, IdentityKey};
use bailiwick_policy::{Policy, RecipientFact, describe_toml_error};
use bailiwick_tlog::NoteVerifier;
use bailiwick_types::{Digest, Jurisdiction, Name, Role, Slot};
use serde::Deserialize;

use crate::cosignatures::Cosignatures;
use crate::trust::verified_cosignatures::VerifiedCosignatures;
use crate::witnesses::OutsideWitnesses;
use form::{FileForm, field};

/// Longest trust file in bytes: 64 jurisdictions of 14 members, 64 recipients of 2.5 KB each, and
/// slack.
pub const TRUST_FILE_BYTES: usize = 16 << 20;

/// How many orders an approver answers within one UTC day of log time, whatever was approved. What a
/// trust file does not state is nothing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct OrderBudget {
    /// Orders of one authority.
    pub requests_per_authority_day: u32,
    /// Orders of one officer.
    pub requests_per_officer_day: u32,
    /// Subjects in all orders of one authority.
    pub subjects_per_authority_day: u32,
    /// Subjects in all orders of one officer.
    pub subjects_per_officer_day: u32,
}

impl OrderBudget {
    /// Whether a limit for authorities is zero, so that no order can ever be answered.
    pub fn allows_none(&self) -> bool {
        self.requests_per_authority_day == 0 || self.subjects_per_authority_day == 0
    }
}

/// How many records an approver lets out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Budget {
    /// For one request.
    pub records_per_request: u32,
    /// For all requests of a jurisdiction within one UTC day of log time.
    pub records_per_day: u32,
    /// For requests that come with an order. Absent: none of those is answered.
    #[serde(default)]
    pub orders: OrderBudget,
}

/// A recipient that the approver believes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TrustedRecipient {
    /// Its id.
    pub name: Name,
    /// Its X-Wing key.
    pub key: EncapsulationKey,
    /// SHA-256 of the certificate that vouches for the key.
    pub certificate: Digest,
    /// The authorities that it may receive for; none means none.
    pub authorities: Vec<Name>,
    /// Whether it may learn by a search whose a phone number or an IP address is.
    pub searches: bool,
}

/// Where the approver's own copy of a policy lies, and what it must be.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PolicyReference {
    /// Whose policy.
    pub jurisdiction: Jurisdiction,
    /// The file, read by the driver.
    pub path: String,
    /// `H("policy", the file's bytes)`.
    pub digest: Digest,
}

/// Why a text is no trust file: the operator's fault.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TrustError {
    /// Longer than [`TRUST_FILE_BYTES`].
    #[error("trust file: {0} bytes are too many")]
    TooLong(usize),
    /// Not TOML, or a field is missing, unknown or of the wrong type.
    #[error("trust file: {0}")]
    Form(String),
    /// A field's value is not allowed.
    #[error("trust file, jurisdiction {jurisdiction}, field {field}: {reason}")]
    Field {
        /// The jurisdiction.
        jurisdiction: Jurisdiction,
        /// The field.
        field: String,
        /// What is wrong with it.
        reason: String,
    },
}

/// Everything that an approver believes. Empty means nobody.
#[derive(Clone, Debug, Default)]
pub struct TrustFile {
    jurisdictions: BTreeMap<Jurisdiction, JurisdictionTrust>,
    /// The reviewers' keys that are passkeys.
    passkeys: BTreeSet<IdentityKey>,
}

impl TrustFile {
    /// Parses a trust file.
    ///
    /// # Errors
    /// [`TrustError`] names the field and the reason.
    pub fn parse(text: &str) -> Result<Self, TrustError> {
        if text.len() > TRUST_FILE_BYTES {
            return Err(TrustError::TooLong(text.len()));
        }
        let form: FileForm = toml::from_str(text)
            .map_err(|error| TrustError::Form(describe_toml_error(text, &error)))?;
        let mut jurisdictions = BTreeMap::new();
        for form in form.jurisdictions {
            let jurisdiction = form.jurisdiction;
            let trust = JurisdictionTrust::from_form(form)?;
            if jurisdictions.insert(jurisdiction, trust).is_some() {
                return Err(field(jurisdiction, "jurisdiction", "listed twice"));
            }
        }
        Ok(Self {
            jurisdictions,
            passkeys: public_keys::check(text)?,
        })
    }

    /// What is believed about a jurisdiction, if anything.
    pub fn jurisdiction(&self, jurisdiction: Jurisdiction) -> Option<&JurisdictionTrust> {
        self.jurisdictions.get(&jurisdiction)
    }

    /// All jurisdictions, in order.
    pub fn jurisdictions(&self) -> impl Iterator<Item = &JurisdictionTrust> {
        self.jurisdictions.values()
    }

    /// Whether a reviewer's key is a passkey. Whoever verifies a decision takes it for a key like any other.
    pub fn is_passkey(&self, key: &IdentityKey) -> bool {
        self.passkeys.contains(key)
    }
}

/// A member's place in a jurisdiction's committees.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Seat {
    /// The role.
    pub role: Role,
    /// The slot.
    pub slot: Slot,
}

/// A member's cosigner key.
#[derive(Clone, Debug)]
pub struct Cosigner {
    /// The member's place.
    pub seat: Seat,
    /// Its identity key as a cosigner, named as the member.
    pub verifier: NoteVerifier,
}

/// What an approver believes about one jurisdiction. Only [`TrustFile::parse`] makes one.
#[derive(Clone, Debug)]
pub struct JurisdictionTrust {
    pub(crate) jurisdiction: Jurisdiction,
    pub(crate) origin: String,
    pub(crate) continues: Option<LogBefore>,
    pub(crate) roster: TrustRoster,
    pub(crate) cosigners: Vec<Cosigner>,
    pub(crate) voters: Vec<NoteVerifier>,
    pub(crate) witnesses: OutsideWitnesses,
    pub(crate) cosignatures: Cosignatures,
    pub(crate) recipients: Vec<TrustedRecipient>,
    pub(crate) edges: BTreeMap<Name, IdentityKey>,
    pub(crate) policies: Vec<PolicyReference>,
    pub(crate) register: Option<String>,
    pub(crate) panel: Vec<PanelMember>,
    pub(crate) caseworkers: Vec<Caseworker>,
    pub(crate) former: Vec<FormerMember>,
    pub(crate) budget: Budget,
    /// Indexes that stand below this leaf count for nothing.
    pub(crate) indexes_from: u64,
    pub(crate) second_look: SecondLookWait,
    /// Cosignatures by the keys above that verified.
    pub(crate) verified_cosignatures: Arc<VerifiedCosignatures>,
}

impl JurisdictionTrust {
    /// The jurisdiction.
    pub fn jurisdiction(&self) -> Jurisdiction {
        self.jurisdiction
    }

    /// The log's origin line.
    pub fn origin(&self) -> &str {
        &self.origin
    }

    /// How the log goes on from another one, if it does.
    pub fn continuation(&self) -> Option<Continuation> {
        let before = self.continues.clone()?;
        Some(Continuation {
            jurisdiction: self.jurisdiction,
            origin: self.origin.clone(),
            before,
        })
    }

    /// Both committees, with the persons who decide.
    pub fn roster(&self) -> &TrustRoster {
        &self.roster
    }

    /// The members' cosigner keys, in canonical order.
    pub fn cosigners(&self) -> &[Cosigner] {
        &self.cosigners
    }

    /// The note keys of the vaults that may say what the log is, named as their certificates; none
    /// means that no log is followed.
    pub fn voters(&self) -> &[NoteVerifier] {
        &self.voters
    }

    /// The recipients.
    pub fn recipients(&self) -> &[TrustedRecipient] {
        &self.recipients
    }

    /// The recipients as the rules look at them.
    pub fn recipient_facts(&self) -> Vec<RecipientFact> {
        let fact = |recipient: &TrustedRecipient| RecipientFact {
            name: recipient.name.clone(),
            key: recipient.key.recipient_hash(),
            certificate: recipient.certificate,
            authorities: recipient.authorities.clone(),
            searches: recipient.searches,
        };
        self.recipients.iter().map(fact).collect()
    }

    /// The key of an edge that may write here, if it is believed.
    pub fn edge(&self, name: &Name) -> Option<&IdentityKey> {
        self.edges.get(name)
    }

    /// Where the approver's own policy copies lie.
    pub fn policies(&self) -> &[PolicyReference] {
        &self.policies
    }

    /// The file of the approver's own register of authorities. `None`: no authority is known.
    pub fn register(&self) -> Option<&str> {
        self.register.as_deref()
    }

    /// The keys of the rights panel. None: what only the panel may decide is not disclosed.
    pub fn panel(&self) -> &[PanelMember] {
        &self.panel
    }

    /// Whether what a person states with this key counts.
    pub fn may_state(&self, statement: &CaseStatement) -> bool {
        let signer = (&statement.by, &statement.key);
        self.caseworkers
            .iter()
            .any(|one| (&one.person, &one.key) == signer && one.may_state(&statement.what))
    }

    /// The budget.
    pub fn budget(&self) -> Budget {
        self.budget
    }

    /// How long an approval by passkey can be taken back before it counts.
    pub fn second_look(&self) -> SecondLookWait {
        self.second_look
    }

    /// The place of an identity in the committees, if it has one.
    pub fn seat_of(&self, identity: &IdentityKey) -> Option<Seat> {
        Role::ALL.into_iter().find_map(|role| {
            let slot = self
                .roster
                .committee(role)
                .members
                .iter()
                .find(|member| member.identity == *identity)?
                .slot;
            Some(Seat { role, slot })
        })
    }

    /// Checks a certificate's committee before it carries signatures: at least the own threshold,
    /// and exactly the own members with no reviewer that the trust file does not name.
    ///
    /// # Errors
    /// [`CertificateError`] names the slot that differs.
    pub fn check_committee(&self, role: Role, offered: &Committee) -> Result<(), CertificateError> {
        let own = self.roster.committee(role);
        if offered.threshold.needed() < own.needed {
            return Err(CertificateError::BelowTrustedThreshold { role });
        }
        if offered.members.len() != own.members.len() {
            return Err(CertificateError::NotTrusted { role, slot: None });
        }
        for member in &offered.members {
            let slot = Some(member.slot);
            let known = own.member(member.slot).is_some_and(|known| {
                let reviewer = |key: &IdentityKey| known.reviewers.iter().any(|r| r.key == *key);
                known.identity == member.identity
                    && known.name == member.name
                    && known.organisation == member.organisation
                    && member.reviewers.iter().all(reviewer)
            });
            if !known {
                return Err(CertificateError::NotTrusted { role, slot });
            }
        }
        Ok(())
    }
}

/// A policy that the driver read is not what the trust file says.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PolicyCopyError {
    /// The trust file names no policy of this jurisdiction.
    #[error("the trust file does not name a policy for {0}")]
    Unknown(Jurisdiction),
    /// Another file than the trust file pins.
    #[error("the policy of {jurisdiction} has digest {got}, but the trust file names {expected}")]
    Digest {
        /// Whose policy.
        jurisdiction: Jurisdiction,
        /// The pinned digest.
        expected: Digest,
        /// The file's.
        got: Digest,
    },
}

/// The approver's own policy copies for one jurisdiction's requests, each as the trust file pins it.
#[derive(Clone, Debug, Default)]
pub struct PolicyCopies {
    policies: BTreeMap<Jurisdiction, Policy>,
}

impl PolicyCopies {
    /// Takes the policies that the driver read from the trust file's paths.
    ///
    /// # Errors
    /// [`PolicyCopyError`] when one is not the pinned file.
    pub fn new(trust: &JurisdictionTrust, policies: Vec<Policy>) -> Result<Self, PolicyCopyError> {
        let mut copies = BTreeMap::new();
        for policy in policies {
            let jurisdiction = policy.jurisdiction();
            let pinned = trust
                .policies
                .iter()
                .find(|reference| reference.jurisdiction == jurisdiction)
                .ok_or(PolicyCopyError::Unknown(jurisdiction))?;
            if pinned.digest != policy.digest() {
                return Err(PolicyCopyError::Digest {
                    jurisdiction,
                    expected: pinned.digest,
                    got: policy.digest(),
                });
            }
            copies.insert(jurisdiction, policy);
        }
        Ok(Self { policies: copies })
    }

    /// A jurisdiction's policy, if there is a copy.
    pub fn of(&self, jurisdiction: Jurisdiction) -> Option<&Policy> {
        self.policies.get(&jurisdiction)
    }
}

//! An approver's trust file, which lists the servers and people that it accepts in each
//! jurisdiction. Nothing in it comes from the cluster. Unknown TOML keys are refused, and an empty
//! list trusts no one.
//!
//! ```text
//! [[jurisdictions]]
//! jurisdiction = "FR"                 origin = "bailiwick.example/FR"
//! continues = { origin, reason, cosigned = { leaves, root }, kept = { leaves, root } }   only after a gap
//! indexes_from = 1000                 ignore indexes below this leaf; only after records were lost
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
//! [[jurisdictions.recipients]]  name, key (hex or base64 of 1,216 bytes), certificate, authorities,
//!                               any_authority, searches
//! [[jurisdictions.edges]]       name, key, retired = false, stolen_since = "<time>" (only if retired)
//! [[jurisdictions.operators]]   person, key       unfreeze_signers = 2 goes next to `origin`
//! [[jurisdictions.intakes]]     name, key
//! [[jurisdictions.policies]]    jurisdiction, path, digest
//! ```
//! If requests come with orders, the file also has:
//!
//! ```text
//! [jurisdictions.budget.orders]   requests_per_authority_day, requests_per_officer_day,
//!                                 subjects_per_authority_day, subjects_per_officer_day
//! [[jurisdictions.panel]]         seat, person, key or passkey
//! [[jurisdictions.caseworkers]]   person, key or passkey, states = ["called-back", ..]
//! ```
//! `register = "register.toml"`, next to `origin`, names the approver's register of authorities.
//! The trust file does not pin its digest, because each entry is compared with the digest in the
//! audit log.

pub mod cosignatures;
mod departed_members;
mod form;
mod public_keys;
mod signers;
pub(crate) mod verified_cosignatures;
pub mod voucher;
pub mod witnesses;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bailiwick_envelope::certificate::{CertificateError, Committee, TrustRoster};
use bailiwick_envelope::continuation::{Continuation, LogBefore};
use bailiwick_envelope::departed_members::FormerMember;
use bailiwick_envelope::people::{Caseworker, PanelKey, PanelMember};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::second_look::SecondLookWait;
use bailiwick_envelope::signers::Signers;
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_envelope::theft::{DeclaredTheft, Theft};
use bailiwick_envelope::{EncapsulationKey, IdentityKey};
use bailiwick_policy::european::forum_policy;
use bailiwick_policy::{Policy, RecipientFact, describe_toml_error};
use bailiwick_tlog::NoteVerifier;
use bailiwick_types::{Digest, Jurisdiction, Name, Role, Slot};
use serde::Deserialize;

use crate::cosignatures::Cosignatures;
use crate::trust::verified_cosignatures::VerifiedCosignatures;
use crate::witnesses::OutsideWitnesses;
use form::{FileForm, field_error};

/// The maximum size of a trust file in bytes. It allows 64 jurisdictions with 14 approvers and 64
/// recipients of 2.5 KB each, with room to spare.
pub const TRUST_FILE_BYTES: usize = 16 << 20;

/// The limits on the orders that an approver answers in one UTC day of log time, regardless of
/// approvals. A limit that the trust file omits is zero.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct OrderBudget {
    /// The maximum number of orders from one authority.
    pub requests_per_authority_day: u32,
    /// The maximum number of orders from one officer.
    pub requests_per_officer_day: u32,
    /// The maximum total of subjects in one authority's orders.
    pub subjects_per_authority_day: u32,
    /// The maximum total of subjects in one officer's orders.
    pub subjects_per_officer_day: u32,
}

impl OrderBudget {
    /// Returns whether a limit for authorities is zero, so that no order can ever be answered.
    pub fn allows_none(&self) -> bool {
        self.requests_per_authority_day == 0 || self.subjects_per_authority_day == 0
    }
}

/// An approver's own limits on how many records and orders it releases.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Budget {
    /// The maximum number of records for one request.
    pub records_per_request: u32,
    /// The maximum number of records for all of a jurisdiction's requests in one UTC day of log
    /// time.
    pub records_per_day: u32,
    /// The daily limits on orders. If they are absent, no order is answered.
    #[serde(default)]
    pub orders: OrderBudget,
}

/// A recipient that the trust file allows to receive records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TrustedRecipient {
    /// The recipient's id.
    pub name: Name,
    /// The recipient's public X-Wing key, to which shares are encrypted.
    pub key: EncapsulationKey,
    /// The SHA-256 of the certificate that vouches for the key.
    pub certificate: Digest,
    /// The authorities for which it may receive records. An empty list allows none.
    pub authorities: Vec<Name>,
    /// Whether it may also receive for every other authority that the policies admit.
    pub any_authority: bool,
    /// Whether it may receive the results of searches, which reveal who used a phone number or an
    /// IP address.
    pub searches: bool,
}

/// The path and expected digest of the approver's copy of a policy.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PolicyReference {
    /// The jurisdiction that the policy belongs to.
    pub jurisdiction: Jurisdiction,
    /// The path of the policy file, which the approver service reads.
    pub path: String,
    /// The expected digest, `H("policy", the file's bytes)`.
    pub digest: Digest,
}

/// The reason that a trust file is invalid. Its owner must correct it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TrustError {
    /// The file is longer than [`TRUST_FILE_BYTES`].
    #[error("trust file: {0} bytes are too many")]
    TooLong(usize),
    /// The file is not valid TOML, or a field is missing, unknown or of the wrong type.
    #[error("trust file: {0}")]
    Form(String),
    /// A field's value is not allowed.
    #[error("trust file, jurisdiction {jurisdiction}, field {field}: {reason}")]
    Field {
        /// The jurisdiction whose section has the field.
        jurisdiction: Jurisdiction,
        /// The field's name.
        field: String,
        /// The reason that the value is not allowed.
        reason: String,
    },
}

/// An approver's parsed trust file. An empty file trusts no one.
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
                return Err(field_error(jurisdiction, "jurisdiction", "listed twice"));
            }
        }

        let states_with_policy: BTreeSet<Jurisdiction> = jurisdictions
            .values()
            .flat_map(|trust| &trust.policies)
            .map(|reference| reference.jurisdiction)
            .chain(jurisdictions.keys().copied())
            .collect();
        for trust in jurisdictions.values_mut() {
            trust.states_with_policy.clone_from(&states_with_policy);
        }

        Ok(Self {
            jurisdictions,
            passkeys: public_keys::check(text)?,
        })
    }

    /// Returns the file's section for a jurisdiction, if it has one.
    pub fn jurisdiction(&self, jurisdiction: Jurisdiction) -> Option<&JurisdictionTrust> {
        self.jurisdictions.get(&jurisdiction)
    }

    /// Iterates over the sections of all jurisdictions, in order.
    pub fn jurisdictions(&self) -> impl Iterator<Item = &JurisdictionTrust> {
        self.jurisdictions.values()
    }

    /// Returns whether a reviewer's key is a passkey. Code that verifies a decision treats it like
    /// any other key.
    pub fn is_passkey(&self, key: &IdentityKey) -> bool {
        self.passkeys.contains(key)
    }
}

/// An approver's position in a jurisdiction: its committee and its slot in that committee.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Seat {
    /// The approver's committee.
    pub role: Role,
    /// The approver's number within the committee.
    pub slot: Slot,
}

/// The key with which an approver cosigns checkpoints of the audit log.
#[derive(Clone, Debug)]
pub struct Cosigner {
    /// The approver's committee and slot.
    pub seat: Seat,
    /// The verifier for its cosignatures, made from its name and identity key.
    pub verifier: NoteVerifier,
}

/// The section of an approver's trust file for one jurisdiction. Only [`TrustFile::parse`] creates
/// this type.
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
    pub(crate) retired_edges: BTreeSet<Name>,
    pub(crate) edge_thefts: Vec<Theft>,
    pub(crate) policies: Vec<PolicyReference>,
    /// The states that have a section or a policy anywhere in the trust file.
    pub(crate) states_with_policy: BTreeSet<Jurisdiction>,
    pub(crate) register: Option<String>,
    pub(crate) panel: Vec<PanelMember>,
    pub(crate) panel_key: Option<PanelKey>,
    pub(crate) caseworkers: Vec<Caseworker>,
    /// The keys that may sign commands and statements.
    pub(crate) signers: Signers,
    pub(crate) former: Vec<FormerMember>,
    pub(crate) budget: Budget,
    /// The first leaf of the audit log from which the approver checks selections against the logged
    /// indexes of each key period's records. Indexes in earlier leaves are ignored.
    pub(crate) indexes_from: u64,
    pub(crate) second_look: SecondLookWait,
    /// A cache of the cosignatures by the keys above that have been verified.
    pub(crate) verified_cosignatures: Arc<VerifiedCosignatures>,
}

impl JurisdictionTrust {
    /// Returns the jurisdiction.
    pub fn jurisdiction(&self) -> Jurisdiction {
        self.jurisdiction
    }

    /// Returns the audit log's origin, which is its name.
    pub fn origin(&self) -> &str {
        &self.origin
    }

    /// Returns how the audit log continues an earlier log, if it does.
    pub fn continuation(&self) -> Option<Continuation> {
        let before = self.continues.clone()?;
        Some(Continuation {
            jurisdiction: self.jurisdiction,
            origin: self.origin.clone(),
            before,
        })
    }

    /// Returns both committees, with their approvers and reviewers.
    pub fn roster(&self) -> &TrustRoster {
        &self.roster
    }

    /// Returns the approvers' cosigning keys, ordered by committee and slot.
    pub fn cosigners(&self) -> &[Cosigner] {
        &self.cosigners
    }

    /// Returns the keys of the vaults whose checkpoints the approver accepts, each named as in its
    /// certificate. If the list is empty, the approver follows no log.
    pub fn voters(&self) -> &[NoteVerifier] {
        &self.voters
    }

    /// Returns the trusted recipients.
    pub fn recipients(&self) -> &[TrustedRecipient] {
        &self.recipients
    }

    /// Returns the trusted recipients in the form that the policy's rules need.
    pub fn recipient_facts(&self) -> Vec<RecipientFact> {
        let fact = |recipient: &TrustedRecipient| RecipientFact {
            name: recipient.name.clone(),
            key: recipient.key.recipient_hash(),
            certificate: recipient.certificate,
            authorities: recipient.authorities.clone(),
            any_authority: recipient.any_authority,
            searches: recipient.searches,
        };
        self.recipients.iter().map(fact).collect()
    }

    /// Returns an edge's key, if the edge's stored records are trusted in this jurisdiction.
    pub fn edge(&self, name: &Name) -> Option<&IdentityKey> {
        self.edges.get(name)
    }

    /// Returns an edge's key, if the edge may also open new sessions. A retired edge may not.
    pub fn active_edge(&self, name: &Name) -> Option<&IdentityKey> {
        if self.retired_edges.contains(name) {
            return None;
        }
        self.edge(name)
    }

    /// Returns the first theft of an edge that the trust file lists, and that is not among the
    /// `declared` ones with the same or an earlier time. Nothing may be released while there is
    /// one, because answers would not mark the thief's records, and the thief's endings would
    /// count.
    pub fn undeclared_theft(&self, declared: &[DeclaredTheft]) -> Option<&Theft> {
        self.edge_thefts.iter().find(|theft| {
            !declared
                .iter()
                .any(|known| known.theft.covers(&theft.name, None, theft.since))
        })
    }

    /// Returns the paths and digests of the approver's copies of the policies.
    pub fn policies(&self) -> &[PolicyReference] {
        &self.policies
    }

    /// Returns the path of the approver's register of authorities. Without one, no authority is
    /// known.
    pub fn register(&self) -> Option<&str> {
        self.register.as_deref()
    }

    /// Returns the rights panel's members and keys. If the list is empty, a request that needs the
    /// panel is never released.
    pub fn panel(&self) -> &[PanelMember] {
        &self.panel
    }

    /// Returns the key to which objections are sealed for the rights panel.
    pub fn panel_key(&self) -> Option<&PanelKey> {
        self.panel_key.as_ref()
    }

    /// Returns whether the trust file allows a statement's signer, with this key, to make this kind
    /// of statement.
    pub fn may_state(&self, statement: &CaseStatement) -> bool {
        let signer = (&statement.by, &statement.key);
        self.caseworkers.iter().any(|caseworker| {
            (&caseworker.person, &caseworker.key) == signer && caseworker.may_state(&statement.what)
        })
    }

    /// Returns whether a statement names a caseworker of the trust file, with that person's key.
    pub(crate) fn is_by_caseworker(&self, statement: &CaseStatement) -> bool {
        let signer = (&statement.by, &statement.key);
        self.caseworkers
            .iter()
            .any(|caseworker| (&caseworker.person, &caseworker.key) == signer)
    }

    /// Returns whether a statement names a reviewer of the committee `role`, with that person's
    /// key.
    pub(crate) fn is_by_reviewer(&self, role: Role, statement: &CaseStatement) -> bool {
        let signer = (&statement.by, &statement.key);
        self.roster
            .committee(role)
            .members
            .iter()
            .flat_map(|member| &member.reviewers)
            .any(|reviewer| (&reviewer.person, &reviewer.key) == signer)
    }

    /// Returns the approver's limits on the records and orders that it releases.
    pub fn budget(&self) -> Budget {
        self.budget
    }

    /// Returns how long an approval by passkey can be taken back before it counts.
    pub fn second_look(&self) -> SecondLookWait {
        self.second_look
    }

    /// Returns the committee and slot of the approver with this identity key, if there is one.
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

    /// Checks a committee in a certificate that is not signed yet. Its threshold must be at least
    /// the trust file's, its approvers must be exactly the trusted ones, and all of its reviewers
    /// must be in the trust file.
    ///
    /// # Errors
    /// [`CertificateError`] names the slot that differs.
    pub fn check_committee(&self, role: Role, offered: &Committee) -> Result<(), CertificateError> {
        let own_committee = self.roster.committee(role);
        if offered.threshold.needed() < own_committee.needed {
            return Err(CertificateError::BelowTrustedThreshold { role });
        }
        if offered.members.len() != own_committee.members.len() {
            return Err(CertificateError::NotTrusted { role, slot: None });
        }

        for member in &offered.members {
            let slot = Some(member.slot);
            let is_own_member = own_committee.member(member.slot).is_some_and(|trusted| {
                let is_trusted = |key: &IdentityKey| {
                    trusted
                        .reviewers
                        .iter()
                        .any(|reviewer| reviewer.key == *key)
                };
                trusted.identity == member.identity
                    && trusted.name == member.name
                    && trusted.organisation == member.organisation
                    && member.reviewers.iter().all(is_trusted)
            });
            if !is_own_member {
                return Err(CertificateError::NotTrusted { role, slot });
            }
        }

        Ok(())
    }
}

/// The reason that a policy file does not match the trust file.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PolicyCopyError {
    /// The trust file names no policy of this jurisdiction.
    #[error("the trust file does not name a policy for {0}")]
    Unknown(Jurisdiction),
    /// The file has a different digest than the trust file pins.
    #[error("the policy of {jurisdiction} has digest {got}, but the trust file names {expected}")]
    Digest {
        /// The jurisdiction that the policy belongs to.
        jurisdiction: Jurisdiction,
        /// The pinned digest.
        expected: Digest,
        /// The digest of the file.
        got: Digest,
    },
}

/// The approver's copies of the policies that one jurisdiction's requests need, each verified
/// against its digest in the trust file.
#[derive(Clone, Debug, Default)]
pub struct PolicyCopies {
    policies: BTreeMap<Jurisdiction, Policy>,
    /// The states that have a policy of their own, whether or not there is a copy here.
    states_with_policy: BTreeSet<Jurisdiction>,
}

impl PolicyCopies {
    /// Verifies the policies that were read from the paths in the trust file.
    ///
    /// # Errors
    /// Returns [`PolicyCopyError`] if a policy does not have its pinned digest.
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

        Ok(Self {
            policies: copies,
            states_with_policy: trust.states_with_policy.clone(),
        })
    }

    /// Returns the approver's copy of a jurisdiction's policy, if it has one.
    pub fn get(&self, jurisdiction: Jurisdiction) -> Option<&Policy> {
        self.policies.get(&jurisdiction)
    }

    /// Returns the policy that defines the instruments of `forum`, for a request in `custody`. That
    /// is the forum's own policy. If it has none, and `custody` admits its European orders, it is
    /// the policy of `custody`.
    ///
    /// # Security
    /// The approver's own trust file says whether a state has a policy, and never the request. If
    /// the file knows that state but lists no copy for this jurisdiction, there is no result.
    pub fn for_forum(&self, forum: Jurisdiction, custody: Jurisdiction) -> Option<&Policy> {
        let policy = forum_policy(self.policies.values(), forum, Some(custody))?;
        (policy.jurisdiction() == forum || !self.states_with_policy.contains(&forum))
            .then_some(policy)
    }

    /// Returns the policies of a request's custody jurisdiction and of its forum, as far as the
    /// approver has them. They can be the same.
    pub(crate) fn for_request(&self, request: &DisclosureRequest) -> impl Iterator<Item = &Policy> {
        let custody = request.jurisdiction;
        self.get(custody)
            .into_iter()
            .chain(self.for_forum(request.forum, custody))
    }

    /// Returns all of the approver's copies.
    pub(crate) fn all(&self) -> Vec<&Policy> {
        self.policies.values().collect()
    }
}

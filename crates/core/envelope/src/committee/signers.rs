//! The *root* of a jurisdiction, which tells the vaults whose keys may sign commands and statements
//! (docs/explanation/cryptography.md section 17).
//!
//! Each approver signs a [`SignerRoster`] with the people and services in its own organisation's
//! trust file. The [`Root`] consists of the entries on which enough of these rosters agree, so a
//! vault can neither add a key nor replace one.
//!
//! ```text
//! roster = Sig(m, "signers", jurisdiction, origin, R, m, issued_at, unfreeze_signers, grants)
//! ```

use std::collections::BTreeSet;

use bailiwick_types::{Digest, Jurisdiction, Name, Role, Slot, Timestamp};
use serde::{Deserialize, Serialize};

use crate::encoding::Encoder;
use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::statement::Stated;
use crate::tags::{HashTag, SignatureTag, hash};

/// The maximum number of entries, each one right of one key, in an approver's list of signers. They
/// take about 1 MiB.
pub const GRANTS: usize = 8192;
/// The maximum length of a right's name, in bytes.
const RIGHT_BYTES: usize = 32;

/// The purpose for which a key may sign.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Right {
    /// Signs an operator's commands.
    Operator,
    /// Signs an intake service's commands.
    Intake,
    /// Signs an edge's commands.
    Edge,
    /// Signs as a member of the rights panel.
    Panel,
    /// Signs as a reviewer.
    Reviewer,
    /// Makes the kind of statement that [`Stated::as_str`] names.
    States(&'static str),
    /// Signs nothing. The grant names a [later pseudonym key](crate::pseudonym_keys).
    PseudonymKey,
}

impl Right {
    /// Returns the right's name in a roster.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Operator => "operator",
            Self::Intake => "intake",
            Self::Edge => "edge",
            Self::Panel => "panel",
            Self::Reviewer => "reviewer",
            Self::States(word) => word,
            Self::PseudonymKey => "pseudonym-key",
        }
    }
}

/// One right of one key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Grant {
    /// The name of the [`Right`]. It is text, so that a vault can store rights that a later release
    /// adds.
    pub right: String,
    /// The person or service that has the key.
    pub name: Name,
    /// The public key, or the identity of a passkey.
    pub key: IdentityKey,
}

impl Grant {
    /// Creates a grant.
    pub fn new(right: Right, name: Name, key: IdentityKey) -> Self {
        let right = right.as_str().to_owned();
        Self { right, name, key }
    }

    /// Returns whether this is a grant of `right`.
    pub fn is_of(&self, right: Right) -> bool {
        self.right == right.as_str()
    }

    /// Returns whether a key gets this right as soon as a quorum of just one committee lists it.
    /// That is so for the right to make statements, because each approver checks those again before
    /// it releases, and either committee can stop a request anyway. The exception is
    /// `notice-settled`, which allows a case to be published.
    fn needs_one_committee(&self) -> bool {
        Stated::KNOWN_WORDS.contains(&self.right.as_str())
            && self.right != Stated::NoticeSettled.as_str()
    }
}

/// The signers that one trust file lists for a jurisdiction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Signers {
    /// The keys and their rights.
    pub grants: BTreeSet<Grant>,
    /// The number of operators who must sign to end a freeze.
    pub unfreeze_signers: u8,
}

impl Signers {
    /// Creates a list of signers.
    pub fn new(grants: BTreeSet<Grant>, unfreeze_signers: u8) -> Self {
        Self {
            grants,
            unfreeze_signers,
        }
    }

    /// Iterates over the grants of one right.
    pub fn with(&self, right: Right) -> impl Iterator<Item = &Grant> {
        self.grants.iter().filter(move |grant| grant.is_of(right))
    }

    /// Returns the person or service for which `key` has `right`.
    pub fn owner(&self, right: Right, key: &IdentityKey) -> Option<&Name> {
        self.with(right)
            .find(|grant| grant.key == *key)
            .map(|grant| &grant.name)
    }

    /// Returns whether the list is within the limits on its size.
    pub fn is_bounded(&self) -> bool {
        self.grants.len() <= GRANTS
            && self
                .grants
                .iter()
                .all(|list| list.right.len() <= RIGHT_BYTES)
    }

    fn has_operator(&self) -> bool {
        self.with(Right::Operator).next().is_some()
    }

    fn encode_fields(&self, encoder: &mut Encoder) {
        encoder.u8(self.unfreeze_signers).list(|e| {
            for grant in &self.grants {
                e.text(&grant.right)
                    .text(grant.name.as_str())
                    .bytes(&grant.key.0);
            }
        });
    }
}

/// An approver's signed list of the signers in its trust file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SignerRoster {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The origin of the jurisdiction's audit log.
    pub origin: String,
    /// The approver's committee.
    pub role: Role,
    /// The approver's slot.
    pub slot: Slot,
    /// The time of signing. An approver's list of signers replaces only an earlier one, so an old
    /// list cannot be replayed.
    pub issued_at: Timestamp,
    /// The signers.
    pub signers: Signers,
    /// The signature by the approver's identity key.
    pub signature: Signature,
}

impl SignerRoster {
    /// Signs a roster as the approver in a slot.
    pub fn sign(
        (jurisdiction, origin): (Jurisdiction, &str),
        (role, slot): (Role, Slot),
        issued_at: Timestamp,
        signers: Signers,
        key: &SigningKey,
    ) -> Self {
        let mut roster = Self {
            jurisdiction,
            origin: origin.to_owned(),
            role,
            slot,
            issued_at,
            signers,
            signature: Signature::MISSING,
        };
        roster.signature = sign(key, SignatureTag::Signers, |e| roster.encode_fields(e));
        roster
    }

    /// Verifies the approver's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this roster.
    pub fn verify(&self, member: &IdentityKey) -> Result<(), SignatureError> {
        member.verify(
            SignatureTag::Signers,
            |e| self.encode_fields(e),
            &self.signature,
        )
    }

    pub(super) fn encode_fields(&self, encoder: &mut Encoder) {
        encoder
            .text(self.jurisdiction.as_str())
            .text(&self.origin)
            .u8(self.role.code())
            .u8(self.slot.number())
            .u64(self.issued_at.0);
        self.signers.encode_fields(encoder);
    }
}

/// The root: the keys that may sign commands and statements, as the approvers' lists of signers
/// agree on them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Root {
    /// The agreed signers.
    pub signers: Signers,
    /// Whether commands that destroy or unlock data must be signed. This starts with the first
    /// agreed operator, and ends only when a quorum of each committee lists no operator at all.
    pub requires_signatures: bool,
}

impl Root {
    /// Derives the root from each committee's quorum and its members' verified lists. `before` is
    /// the root so far. Returns `None` unless a quorum of each committee has sent a list.
    pub fn agreed(committees: &[(usize, Vec<Signers>); 2], before: Option<&Self>) -> Option<Self> {
        let mut unfreeze_signers = 1;
        for (needed, lists) in committees {
            // Take the lowest number of operators for ending a freeze that is at least what a
            // quorum of this committee's approvers demands.
            let mut demands: Vec<u8> = lists.iter().map(|list| list.unfreeze_signers).collect();
            demands.sort_unstable();
            unfreeze_signers = unfreeze_signers.max(*demands.get(needed.checked_sub(1)?)?);
        }

        let quorums = |holds: &dyn Fn(&Signers) -> bool| {
            committees
                .iter()
                .filter(|(needed, lists)| {
                    lists.iter().filter(|list| holds(list)).count() >= *needed
                })
                .count()
        };

        let listed: BTreeSet<&Grant> = committees
            .iter()
            .flat_map(|(_, lists)| lists)
            .flat_map(|list| &list.grants)
            .collect();
        let grants = listed
            .into_iter()
            .filter(|grant| {
                let needed = if grant.needs_one_committee() { 1 } else { 2 };
                quorums(&|list| list.grants.contains(*grant)) >= needed
            })
            .cloned()
            .collect();

        let signers = Signers::new(grants, unfreeze_signers);
        let is_given_up = quorums(&|list| !list.has_operator()) == 2;
        let was_required = before.is_some_and(|root| root.requires_signatures);
        Some(Self {
            requires_signatures: signers.has_operator() || (was_required && !is_given_up),
            signers,
        })
    }

    /// Computes the digest by which the audit log records this root:
    /// `H("command", "root", requires_signatures, unfreeze_signers, grants)`.
    pub fn digest(&self) -> Digest {
        hash(HashTag::CommandKey, |e| {
            e.text("root").u8(u8::from(self.requires_signatures));
            self.signers.encode_fields(e);
        })
    }
}

//! A reviewer's signed approval or refusal of a request (docs/explanation/cryptography.md section
//! 7). It is signed with a key file or a passkey:
//! `Sig(reviewer, "approve", rd, selection, R, m, [(certid, roster)], decision, checklist, time)`.
//!
//! ```text
//! approval = [statement], reviewer, signature
//! ```
//! A key file's signature has 64 bytes. A passkey's is an assertion, which is longer.

use bailiwick_types::limits::{LASTING_CERTIFICATES, LIVE_CERTIFICATES};
use bailiwick_types::{
    CertificateId, Digest, RequestId, Role, SelectionId, Slot, Timestamp, worded_enum,
};
use serde::{Deserialize, Serialize};

pub use super::decision_signature::DecisionSignature;
pub use super::involved_certificates::InvolvedCertificates;
use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};
use crate::keys::{IdentityKey, SignatureError, SigningKey, sign};
use crate::passkey::{self, Assertion};
use crate::tags::{HashTag, SignatureTag, hash};
use crate::{canonical_fields, canonical_serde};

/// A key certificate, and the version of its membership under which a reviewer decides. The version
/// is the number of roster updates in force, so 0 is the original membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RosterReference {
    /// The certificate.
    pub certificate: CertificateId,
    /// The roster's version.
    pub roster: u32,
}

canonical_fields!(RosterReference as "roster": certificate, roster);

worded_enum! {
    /// The reason that a request is refused. docs/reference/legal-process.md explains each code.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    #[repr(u8)]
    #[allow(
        missing_docs,
        reason = "the codes are the field's words; docs/reference/legal-process.md explains each"
    )]
    pub enum RefusalCode {
        Authenticity = 1 => "authenticity",
        InvalidIssuingAuthority = 2 => "invalid_issuing_authority",
        Incomplete = 3 => "incomplete",
        ManifestErrors = 4 => "manifest_errors",
        InsufficientInformation = 5 => "insufficient_information",
        ServiceNotCovered = 6 => "service_not_covered",
        OffenceNotCovered = 7 => "offence_not_covered",
        Overbroad = 8 => "overbroad",
        NotReachableUseMla = 9 => "not_reachable_use_mla",
        ConflictOfLaw = 10 => "conflict_of_law",
        ImmunityOrPrivilege = 11 => "immunity_or_privilege",
        PressOrExpression = 12 => "press_or_expression",
        PoliticalOffence = 13 => "political_offence",
        FundamentalRights = 14 => "fundamental_rights",
        NeBisInIdem = 15 => "ne_bis_in_idem",
        NotSuspect = 16 => "not_suspect",
        DataNotHeld = 17 => "data_not_held",
        Expired = 18 => "expired",
        DeFactoImpossibility = 19 => "de_facto_impossibility",
        EnforcingAuthority = 20 => "enforcing_authority",
        Duplicate = 21 => "duplicate",
    }
}

impl RefusalCode {
    /// Returns whether a reviewer or a panel member may give this reason. They judge the order, and
    /// only a cleared denial may say that there are no records.
    pub fn is_for_people(self) -> bool {
        self != Self::DataNotHeld
    }

    /// Returns the refusal code with this number.
    pub fn from_code(code: u8) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|candidate| *candidate as u8 == code)
    }
}

/// A reviewer's decision on a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decision {
    /// Disclose exactly this selection for exactly this request.
    Approve,
    /// Refuse the request for this reason.
    Refuse(RefusalCode),
}

impl Decision {
    /// Returns `approve`, or the name of the refusal code.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Approve => "approve",
            Self::Refuse(code) => code.as_str(),
        }
    }

    /// Parses `approve` or the name of a refusal code.
    pub fn from_word(word: &str) -> Option<Self> {
        match word {
            "approve" => Some(Self::Approve),
            code => RefusalCode::from_word(code).map(Self::Refuse),
        }
    }
}

impl Canonical for Decision {
    fn encode(&self, encoder: &mut Encoder) {
        match self {
            Self::Approve => encoder.u8(1).u8(0),
            Self::Refuse(code) => encoder.u8(2).u8(*code as u8),
        };
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        match (decoder.u8("decision")?, decoder.u8("decision.code")?) {
            (1, 0) => Ok(Self::Approve),
            (2, code) => RefusalCode::from_code(code)
                .map(Self::Refuse)
                .ok_or(DecodeError::value("decision.code", "unknown refusal code")),
            _ => Err(DecodeError::value("decision", "neither approve nor refuse")),
        }
    }
}

/// The statement that a reviewer signs to approve or refuse a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApprovalStatement {
    /// The request.
    pub request: RequestId,
    /// The frozen selection.
    pub selection: SelectionId,
    /// The committee that the reviewer decides for.
    pub role: Role,
    /// The slot that the reviewer decides for.
    pub slot: Slot,
    /// Every key certificate under which the selected records are sealed, each with the version of
    /// its membership, ascending and distinct.
    pub rosters: Vec<RosterReference>,
    /// The decision.
    pub decision: Decision,
    /// The digest of the reviewer's checklist.
    pub checklist: Digest,
    /// The time of the decision, by the reviewer's clock.
    pub decided_at: Timestamp,
}

canonical_fields!(
    ApprovalStatement as "approval":
    request, selection, role, slot, rosters[LIVE_CERTIFICATES + LASTING_CERTIFICATES], decision as fields, checklist, decided_at;
    "rosters", "repeated or out of order": |statement| statement.rosters.is_sorted_by(|a, b| a < b)
);

/// Computes `H("checklist", text)`, which commits a decision to the reviewer's answers.
pub fn checklist_digest(checklist: &str) -> Digest {
    hash(HashTag::Checklist, |e| {
        e.text(checklist);
    })
}

impl ApprovalStatement {
    /// Computes the challenge that a passkey must sign to make this statement.
    pub fn challenge(&self) -> Digest {
        passkey::challenge(SignatureTag::Approve, |e| self.encode(e))
    }
}

/// A signed decision.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Approval {
    /// The signed statement.
    pub statement: ApprovalStatement,
    /// The reviewer's key, or the identity of the passkey.
    pub reviewer: IdentityKey,
    /// The signature.
    pub signature: DecisionSignature,
}

impl Approval {
    /// Signs a statement on the reviewer's own device.
    pub fn sign(statement: ApprovalStatement, key: &SigningKey) -> Self {
        let signature = sign(key, SignatureTag::Approve, |e| statement.encode(e));
        Self {
            statement,
            reviewer: IdentityKey::of(key),
            signature: DecisionSignature::Key(signature),
        }
    }

    /// Creates a decision from a passkey's response to [`ApprovalStatement::challenge`].
    pub fn by_passkey(statement: ApprovalStatement, assertion: Assertion) -> Self {
        Self {
            statement,
            reviewer: assertion.credential().identity(),
            signature: DecisionSignature::Passkey(Box::new(assertion)),
        }
    }

    /// Returns whether a passkey signed the decision. Builds at command version 8 cannot read such
    /// decisions.
    pub fn is_by_passkey(&self) -> bool {
        self.signature.is_by_passkey()
    }

    /// Verifies the signature by the key that the approval names. The certificate and the trust
    /// file say whether that key belongs to a reviewer of the slot.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this statement.
    pub fn verify(&self) -> Result<(), SignatureError> {
        let fill = |e: &mut Encoder| self.statement.encode(e);
        self.signature
            .verify(&self.reviewer, SignatureTag::Approve, fill)
    }

    /// Verifies the signature for use in the log with origin line `log`. Outside development
    /// clusters, this also rejects passkeys used on pages without TLS.
    ///
    /// # Errors
    /// As [`Approval::verify`].
    pub fn verify_in(&self, log: &str) -> Result<(), SignatureError> {
        let fill = |e: &mut Encoder| self.statement.encode(e);
        self.signature
            .verify_in(log, &self.reviewer, SignatureTag::Approve, fill)
    }
}

canonical_fields!(Approval as "approval": statement, reviewer, signature);

canonical_serde!(Approval, RosterReference);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_decision_is_found_by_its_word() {
        let decisions = RefusalCode::ALL
            .into_iter()
            .map(Decision::Refuse)
            .chain([Decision::Approve]);
        for decision in decisions {
            assert_eq!(Decision::from_word(decision.as_str()), Some(decision));
        }
        assert_eq!(Decision::from_word("refuse"), None);
    }
}

//! A decision about a hold that is signed with either a key file or a passkey
//! (docs/explanation/cryptography.md section 11).
//!
//! ```text
//! decision = Sig(reviewer, "hold", hold id, action, until, root, R, m)
//! ```
//! With a key file's signature, the encoding is that of a [`HoldDecision`].

use bailiwick_types::{Digest, Role, Slot};

use crate::approval::DecisionSignature;
use crate::hold::{HoldDecision, HoldStatement};
use crate::keys::{IdentityKey, Signature, SignatureError};
use crate::passkey::{self, Assertion};
use crate::tags::SignatureTag;
use crate::{canonical_fields, canonical_serde};

/// A reviewer's decision about a hold, with a signature of either kind.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SignedHoldDecision {
    /// The content of the decision.
    pub statement: HoldStatement,
    /// The committee that the reviewer decides for.
    pub role: Role,
    /// The slot that the reviewer decides for.
    pub slot: Slot,
    /// The reviewer's key, or the identity of the passkey.
    pub reviewer: IdentityKey,
    /// The signature.
    pub signature: DecisionSignature,
}

impl SignedHoldDecision {
    /// Creates a decision that a passkey has yet to sign.
    pub fn unsigned(statement: HoldStatement, role: Role, slot: Slot) -> Self {
        Self {
            statement,
            role,
            slot,
            reviewer: IdentityKey([0; 32]),
            signature: DecisionSignature::MISSING,
        }
    }

    /// Computes the challenge that a passkey must sign to make this decision.
    pub fn challenge(&self) -> Digest {
        passkey::challenge(SignatureTag::Hold, |e| self.signed(e))
    }

    /// Completes the decision with a passkey's response to [`SignedHoldDecision::challenge`].
    #[must_use]
    pub fn by_passkey(mut self, assertion: Assertion) -> Self {
        self.reviewer = assertion.credential().identity();
        self.signature = DecisionSignature::Passkey(Box::new(assertion));
        self
    }

    /// Returns whether a passkey signed the decision. Builds at command version 15 cannot read such
    /// decisions.
    pub fn is_by_passkey(&self) -> bool {
        self.signature.is_by_passkey()
    }

    /// Verifies the signature by the key that the decision names.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this decision.
    pub fn verify(&self) -> Result<(), SignatureError> {
        self.signature
            .verify(&self.reviewer, SignatureTag::Hold, |e| self.signed(e))
    }

    /// Verifies the signature for use in the log with origin line `log`. Outside development
    /// clusters, this also rejects passkeys used on pages without TLS.
    ///
    /// # Errors
    /// As [`SignedHoldDecision::verify`].
    pub fn verify_in(&self, log: &str) -> Result<(), SignatureError> {
        self.signature
            .verify_in(log, &self.reviewer, SignatureTag::Hold, |e| self.signed(e))
    }

    /// Returns the decision as a hold's state lists it. A passkey's signature does not fit into
    /// that form and is left out, so only the audit log has it.
    pub fn listed(&self) -> HoldDecision {
        HoldDecision {
            statement: self.statement,
            role: self.role,
            slot: self.slot,
            reviewer: self.reviewer,
            signature: match self.signature {
                DecisionSignature::Key(signature) => signature,
                DecisionSignature::Passkey(_) => Signature::MISSING,
            },
        }
    }
}

impl From<HoldDecision> for SignedHoldDecision {
    fn from(decision: HoldDecision) -> Self {
        Self {
            statement: decision.statement,
            role: decision.role,
            slot: decision.slot,
            reviewer: decision.reviewer,
            signature: DecisionSignature::Key(decision.signature),
        }
    }
}

canonical_fields!(SignedHoldDecision as "hold": statement as fields, role, slot | reviewer, signature);

canonical_serde!(SignedHoldDecision);

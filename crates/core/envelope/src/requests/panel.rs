//! Decisions of the rights panel, which is the third quorum (docs/explanation/cryptography.md
//! section 7). They have their own signature tag, so a panel decision and a reviewer's decision can
//! never be substituted for each other.
//!
//! ```text
//! decision = Sig(person, "panel", rd, selection, seat, decision, code, checklist, time)
//! ```
//! Like an approval, a panel decision is signed with a key file or a passkey.

use bailiwick_types::{Digest, RequestId, SelectionId, Slot, Timestamp};

use crate::approval::{Decision, DecisionSignature};
use crate::keys::{IdentityKey, SignatureError, SigningKey, sign};
use crate::passkey::{self, Assertion};
use crate::tags::SignatureTag;
use crate::{canonical_fields, canonical_serde};

/// A panel member's signed decision, which either lets the reviewers decide or refuses the request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PanelDecision {
    /// The request.
    pub request: RequestId,
    /// The frozen selection.
    pub selection: SelectionId,
    /// The person's seat on the panel.
    pub seat: Slot,
    /// The decision.
    pub decision: Decision,
    /// The digest of the person's checklist.
    pub checklist: Digest,
    /// The time of the decision, by the person's clock.
    pub at: Timestamp,
    /// The person's key, or the identity of a passkey. A trust file says whether it has that seat.
    pub key: IdentityKey,
    /// The person's signature, `Sig(person, "panel", ..)`, or a passkey's assertion.
    pub signature: DecisionSignature,
}

impl PanelDecision {
    /// Signs `unsigned` with a key file, overwriting its `key` and `signature`.
    pub fn sign(mut unsigned: Self, key: &SigningKey) -> Self {
        unsigned.key = IdentityKey::of(key);
        let signature = sign(key, SignatureTag::Panel, |e| unsigned.signed(e));
        unsigned.signature = DecisionSignature::Key(signature);
        unsigned
    }

    /// Computes the challenge that a passkey must sign to make this decision. It does not cover
    /// `key` and `signature`.
    pub fn challenge(&self) -> Digest {
        passkey::challenge(SignatureTag::Panel, |e| self.signed(e))
    }

    /// Completes `unsigned` with a passkey's response to [`PanelDecision::challenge`].
    pub fn by_passkey(mut unsigned: Self, assertion: Assertion) -> Self {
        unsigned.key = assertion.credential().identity();
        unsigned.signature = DecisionSignature::Passkey(Box::new(assertion));
        unsigned
    }

    /// Returns whether a passkey signed the decision. Builds at command version 9 cannot read such
    /// decisions.
    pub fn is_by_passkey(&self) -> bool {
        self.signature.is_by_passkey()
    }

    /// Verifies the signature by the key that the decision names.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign it.
    pub fn verify(&self) -> Result<(), SignatureError> {
        self.signature
            .verify(&self.key, SignatureTag::Panel, |e| self.signed(e))
    }

    /// Verifies the signature for use in the log with origin line `log`. Outside development
    /// clusters, this also rejects passkeys used on pages without TLS.
    ///
    /// # Errors
    /// As [`PanelDecision::verify`].
    pub fn verify_in(&self, log: &str) -> Result<(), SignatureError> {
        self.signature
            .verify_in(log, &self.key, SignatureTag::Panel, |e| self.signed(e))
    }
}

canonical_fields!(
    PanelDecision as "panel":
    request, selection, seat, decision as fields, checklist, at | key, signature
);

canonical_serde!(PanelDecision);

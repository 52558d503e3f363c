//! A person's signed consent to a change of the register of authorities or of a policy. One person
//! proposes the change and another confirms it. The signatures stop a service that forwards them
//! from altering either step.
//!
//! ```text
//! consent = Sig(person, "change", jurisdiction, change, step, time)
//! ```
//! A consent names the change only by its id ([`crate::proposal::Change::id`]). The shard checks
//! whose key signed it.

use bailiwick_types::{Digest, Jurisdiction, Timestamp};

use crate::approval::DecisionSignature;
use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::passkey::{self, Assertion};
use crate::tags::SignatureTag;
use crate::{canonical_fields, canonical_serde};

/// Which of the two steps a person takes in changing a policy or the register of authorities:
/// proposing or confirming.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum ChangeStep {
    /// Proposes a change of a policy or of the register of authorities.
    Propose = 1,
    /// Confirms a change of policy or register that another person proposed.
    Confirm = 2,
}

/// A person's signature that proposes or confirms a change of a policy or of the register of
/// authorities.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChangeConsent {
    /// The jurisdiction whose register or policy changes.
    pub jurisdiction: Jurisdiction,
    /// The id of the proposed change of policy or register.
    pub change: Digest,
    /// Whether the person proposes or confirms the change of policy or register.
    pub step: ChangeStep,
    /// The time of signing, by the person's clock.
    pub at: Timestamp,
    /// The person's key. The shard's enrolments say to whom it belongs.
    pub key: IdentityKey,
    /// The person's signature, `Sig(person, "change", ..)`.
    pub signature: Signature,
}

impl ChangeConsent {
    /// Signs a consent with a key file on the person's own device.
    pub fn sign(
        jurisdiction: Jurisdiction,
        change: Digest,
        step: ChangeStep,
        at: Timestamp,
        key: &SigningKey,
    ) -> Self {
        let mut consent = Self {
            jurisdiction,
            change,
            step,
            at,
            key: IdentityKey::of(key),
            signature: Signature::MISSING,
        };
        consent.signature = sign(key, SignatureTag::Change, |e| consent.signed(e));
        consent
    }

    /// Verifies the signature by the key that the consent names.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign it.
    pub fn verify(&self) -> Result<(), SignatureError> {
        self.key
            .verify(SignatureTag::Change, |e| self.signed(e), &self.signature)
    }
}

canonical_fields!(ChangeConsent as "consent": jurisdiction, change, step, at | key, signature);

/// A consent that a member of the rights panel signs with a passkey. It covers the same fields as a
/// [`ChangeConsent`], and counts only for changes of the register of authorities.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PasskeyConsent {
    /// The jurisdiction whose register changes.
    pub jurisdiction: Jurisdiction,
    /// The id of the change.
    pub change: Digest,
    /// Whether the person proposes or confirms the change.
    pub step: ChangeStep,
    /// The time of signing.
    pub at: Timestamp,
    /// The identity of the passkey.
    pub key: IdentityKey,
    /// The passkey's assertion.
    pub signature: DecisionSignature,
}

impl PasskeyConsent {
    /// Creates a consent that a passkey has yet to sign.
    pub fn unsigned(
        jurisdiction: Jurisdiction,
        change: Digest,
        step: ChangeStep,
        at: Timestamp,
    ) -> Self {
        Self {
            jurisdiction,
            change,
            step,
            at,
            key: IdentityKey([0; 32]),
            signature: DecisionSignature::MISSING,
        }
    }

    /// Computes the challenge that a passkey must sign to give this consent.
    pub fn challenge(&self) -> Digest {
        passkey::challenge(SignatureTag::Change, |e| self.signed(e))
    }

    /// Completes the consent with a passkey's response to [`PasskeyConsent::challenge`].
    #[must_use]
    pub fn by_passkey(mut self, assertion: Assertion) -> Self {
        self.key = assertion.credential().identity();
        self.signature = DecisionSignature::Passkey(Box::new(assertion));
        self
    }

    /// Verifies that the named passkey signed the consent, for use in the log with origin line
    /// `log`.
    ///
    /// # Errors
    /// [`SignatureError`] when it did not, or when a key file made the signature.
    pub fn verify_in(&self, log: &str) -> Result<(), SignatureError> {
        let tag = SignatureTag::Change;
        if !self.signature.is_by_passkey() {
            return Err(SignatureError { tag });
        }
        self.signature
            .verify_in(log, &self.key, tag, |e| self.signed(e))
    }
}

canonical_fields!(PasskeyConsent as "consent": jurisdiction, change, step, at | key, signature);

canonical_serde!(ChangeConsent, PasskeyConsent);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Canonical;

    #[test]
    fn consent_round_trips_and_signs_every_field() {
        let key = SigningKey::from_bytes(&[7; 32]);
        let france = "FR".parse().expect("France");
        let change = Digest([1; 32]);
        let signed = ChangeConsent::sign(france, change, ChangeStep::Propose, Timestamp(5), &key);
        signed.verify().expect("as signed");
        assert_eq!(ChangeConsent::from_bytes(&signed.to_bytes()), Ok(signed));

        let changes: [fn(&mut ChangeConsent); 4] = [
            |consent| consent.jurisdiction = "DE".parse().expect("Germany"),
            |consent| consent.change.0[0] ^= 1,
            |consent| consent.step = ChangeStep::Confirm,
            |consent| consent.at.0 += 1,
        ];
        for (number, change) in changes.iter().enumerate() {
            let mut changed = signed;
            change(&mut changed);
            assert!(changed.verify().is_err(), "change {number}");
        }
    }
}

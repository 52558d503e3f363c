//! A member's answer to a session header (docs/explanation/cryptography.md section 5). It is either
//! `ok` or a complaint, and reveals no secrets.

use bailiwick_types::{Role, SessionId, Slot};

use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::tags::SignatureTag;
use crate::{canonical_fields, canonical_serde};

/// A member's verdict on its part of a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Verdict {
    /// The part decrypts, and every key in it matches its commitment.
    Ok = 1,
    /// The part is invalid. The member deliberately does not say which check failed, so that
    /// failures are indistinguishable.
    Complaint = 2,
}

/// A member's signed answer to a session header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SessionAcknowledgement {
    /// The session.
    pub sid: SessionId,
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The member's verdict.
    pub verdict: Verdict,
    /// The member's signature, `Sig(m, "ok" or "complaint", sid, R, m)`.
    pub signature: Signature,
}

impl SessionAcknowledgement {
    /// Signs an answer.
    pub fn sign(
        sid: SessionId,
        role: Role,
        slot: Slot,
        verdict: Verdict,
        key: &SigningKey,
    ) -> Self {
        let mut answer = Self {
            sid,
            role,
            slot,
            verdict,
            signature: Signature::MISSING,
        };
        answer.signature = sign(key, signature_tag(verdict), |e| answer.signed(e));
        answer
    }

    /// Verifies the member's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this answer.
    pub fn verify(&self, member: &IdentityKey) -> Result<(), SignatureError> {
        member.verify(
            signature_tag(self.verdict),
            |e| self.signed(e),
            &self.signature,
        )
    }
}

fn signature_tag(verdict: Verdict) -> SignatureTag {
    match verdict {
        Verdict::Ok => SignatureTag::Acknowledge,
        Verdict::Complaint => SignatureTag::Complain,
    }
}

canonical_fields!(SessionAcknowledgement as "acknowledgement": sid, role, slot | verdict, signature);
canonical_serde!(SessionAcknowledgement);

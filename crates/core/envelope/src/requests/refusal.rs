//! A member's refusal to release an approved request. It names the check that failed, and is signed
//! so that it can be verified on its own. A refusal is an intended outcome, not a system error.
//!
//! ```text
//! refusal = E(rd, R, m, check, reason, time)      Sig(m, "refuse", refusal)
//! ```

use bailiwick_types::limits::TEXT_BYTES;
use bailiwick_types::{RequestId, Role, Slot, Timestamp};

use crate::keys::{IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::tags::SignatureTag;
use crate::{canonical_fields, canonical_serde};

/// A member's signed refusal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignedRefusal {
    /// The request.
    pub request: RequestId,
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The name of the check that failed, as one word.
    pub check: String,
    /// A human-readable explanation of at most 1,024 bytes. It contains no phone number, address or
    /// other identifier.
    pub reason: String,
    /// The time of the refusal, by the member's clock.
    pub refused_at: Timestamp,
    /// The member's signature, `Sig(m, "refuse", ..)`, over the fields above.
    pub signature: Signature,
}

impl SignedRefusal {
    /// Signs the refusal, replacing any existing signature. A reason that is too long is truncated.
    #[must_use]
    pub fn sign(mut self, key: &SigningKey) -> Self {
        while self.reason.len() > TEXT_BYTES {
            self.reason.pop();
        }
        self.signature = sign(key, SignatureTag::Refuse, |e| self.signed(e));
        self
    }

    /// Verifies the member's signature.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this refusal.
    pub fn verify(&self, member: &IdentityKey) -> Result<(), SignatureError> {
        member.verify(SignatureTag::Refuse, |e| self.signed(e), &self.signature)
    }
}

canonical_fields!(SignedRefusal as "refusal": request, role, slot, check, reason, refused_at | signature);

canonical_serde!(SignedRefusal);

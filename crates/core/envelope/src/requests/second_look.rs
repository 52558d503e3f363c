//! The second look at a decision that was signed with a passkey (docs/explanation/cryptography.md
//! section 7).
//!
//! The page that asked for the signature may have displayed a different decision from the one
//! signed. Members therefore wait before they count it. During the wait, the reviewer can check the
//! decision on another device and either take it back or confirm it. Confirming ends the wait.
//!
//! ```text
//! second = Sig(person, "second", rd, R, m, challenge, 1 to confirm | 2 to take back, time)
//! look   = [second's fields], reviewer, signature                         signed in either of the forms of an approval
//! ```
//! A second look identifies the decision by its challenge, because an ECDSA signature can be
//! rewritten into a second valid form without the key. A decision signed with a key file takes no
//! second look, because it was displayed on the device that signed it.
//!
//! Each member's trust file says how long it waits, and whether two keys belong to the same person.

use std::time::Duration;

use bailiwick_types::{Digest, RequestId, Role, Slot, Timestamp};
use serde::{Deserialize, Serialize};

use crate::approval::{Approval, Decision, DecisionSignature};
use crate::encoding::{Canonical, Encoder};
use crate::keys::{IdentityKey, SignatureError, SigningKey, sign};
use crate::passkey::{self, Assertion};
use crate::tags::SignatureTag;
use crate::{canonical_fields, canonical_serde};

/// The outcome of a second look.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum LookAction {
    /// The approval is what the reviewer intended, so members need not wait.
    Confirm = 1,
    /// The decision is not what the reviewer intended. This also cancels every other decision with
    /// the same effect that the reviewer signed by passkey, even one not yet submitted.
    TakeBack = 2,
}

/// The statement that a reviewer signs for a second look.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SecondLookStatement {
    /// The request.
    pub request: RequestId,
    /// The committee that the decision was made for.
    pub role: Role,
    /// The slot that the decision was made for.
    pub slot: Slot,
    /// The challenge of the decision ([`crate::approval::ApprovalStatement::challenge`]). A hash of
    /// the signed bytes would not do, because signatures are malleable.
    pub decision: Digest,
    /// Whether the reviewer confirms the decision or takes it back.
    pub action: LookAction,
    /// The time of the second look, by the reviewer's clock.
    pub at: Timestamp,
}

impl SecondLookStatement {
    /// Creates a statement about a logged decision.
    pub fn about(decision: &Approval, action: LookAction, at: Timestamp) -> Self {
        let decided = &decision.statement;
        Self {
            request: decided.request,
            role: decided.role,
            slot: decided.slot,
            decision: decided.challenge(),
            action,
            at,
        }
    }

    /// Computes the challenge that a passkey must sign to make this statement.
    pub fn challenge(&self) -> Digest {
        passkey::challenge(SignatureTag::SecondLook, |e| self.encode(e))
    }
}

canonical_fields!(SecondLookStatement as "look": request, role, slot, decision, action, at);

/// A signed second look.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SecondLook {
    /// The signed statement.
    pub statement: SecondLookStatement,
    /// The person's key, or the identity of a passkey.
    pub reviewer: IdentityKey,
    /// The signature.
    pub signature: DecisionSignature,
}

impl SecondLook {
    /// Signs a statement with a key file.
    pub fn sign(statement: SecondLookStatement, key: &SigningKey) -> Self {
        let signature = sign(key, SignatureTag::SecondLook, |e| statement.encode(e));
        Self {
            statement,
            reviewer: IdentityKey::of(key),
            signature: DecisionSignature::Key(signature),
        }
    }

    /// Creates a second look from a passkey's response to [`SecondLookStatement::challenge`].
    pub fn by_passkey(statement: SecondLookStatement, assertion: Assertion) -> Self {
        Self {
            statement,
            reviewer: assertion.credential().identity(),
            signature: DecisionSignature::Passkey(Box::new(assertion)),
        }
    }

    /// Verifies the signature by the key that the look names, in a log with this origin line, as
    /// [`Approval::verify_in`] does.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign this statement, or does not count there.
    pub fn verify_in(&self, log: &str) -> Result<(), SignatureError> {
        let fill = |e: &mut Encoder| self.statement.encode(e);
        self.signature
            .verify_in(log, &self.reviewer, SignatureTag::SecondLook, fill)
    }

    /// Returns whether this takes a decision back rather than confirming it.
    pub fn takes_back(&self) -> bool {
        self.statement.action == LookAction::TakeBack
    }

    /// Returns whether this second look refers to `decision`. It is always false for a decision
    /// signed with a key file, which takes no second look.
    pub fn is_about(&self, decision: &Approval) -> bool {
        let looked = &self.statement;
        let decided = &decision.statement;
        let is_same_seat = (looked.request, looked.role, looked.slot)
            == (decided.request, decided.role, decided.slot);
        decision.is_by_passkey() && is_same_seat && looked.decision == decided.challenge()
    }

    /// Returns whether this action is allowed for `decision`, to which the second look must refer.
    ///
    /// Taking back is always allowed. Only an approval can be confirmed, and only with a key file,
    /// because a page that obtained the approval by deceit could obtain a passkey's confirmation
    /// too.
    pub fn is_allowed_for(&self, decision: &Approval) -> bool {
        if self.takes_back() {
            return true;
        }
        match (&self.signature, &decision.signature) {
            (DecisionSignature::Key(_), DecisionSignature::Passkey(assertion)) => {
                // The passkey's own key might also be stored in a file, so require a different key.
                let is_other = assertion.credential().key().as_bytes() != self.reviewer.0;
                is_other && decision.statement.decision == Decision::Approve
            }
            _ => false,
        }
    }
}

canonical_fields!(SecondLook as "look": statement, reviewer, signature);

canonical_serde!(SecondLook);

/// How long a member waits before it counts an approval by passkey: `second_look` in its trust
/// file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "WaitForm", into = "WaitForm")]
pub struct SecondLookWait {
    minutes: u16,
}

/// The form of `second_look` in a trust file.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct WaitForm {
    minutes: u16,
}

impl SecondLookWait {
    /// The longest allowed wait, one day. A reviewer who needed longer would forget to look.
    const LONGEST: u16 = 24 * 60;

    /// No wait. Members of development clusters use this.
    pub const NONE: Self = Self { minutes: 0 };

    /// Returns the wait as a `Duration`.
    pub fn duration(self) -> Duration {
        Duration::from_secs(60 * u64::from(self.minutes))
    }
}

impl Default for SecondLookWait {
    /// Returns ten minutes, which is long enough to fetch another device.
    fn default() -> Self {
        Self { minutes: 10 }
    }
}

impl TryFrom<WaitForm> for SecondLookWait {
    type Error = &'static str;

    fn try_from(form: WaitForm) -> Result<Self, Self::Error> {
        let minutes = form.minutes;
        if minutes <= Self::LONGEST {
            Ok(Self { minutes })
        } else {
            Err("second_look: `minutes` must be between 0 and 1440")
        }
    }
}

impl From<SecondLookWait> for WaitForm {
    fn from(wait: SecondLookWait) -> Self {
        Self {
            minutes: wait.minutes,
        }
    }
}

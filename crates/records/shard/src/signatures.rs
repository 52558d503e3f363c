//! The signatures that commands carry as evidence of a decision.

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::authorisation::{Action, Authorisation};
use bailiwick_envelope::consent::{ChangeConsent, ChangeStep};
use bailiwick_envelope::hold::{HoldOrder, SignedHoldDecision};
use bailiwick_envelope::layout::Layout;
use bailiwick_envelope::proposal::PolicyStatement;
use bailiwick_types::{ShardId, Timestamp};
use serde::{Deserialize, Serialize};

/// The evidence that a signer wants a command.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub enum Proof {
    /// An operator's or a service's signature on the command.
    Signature(Authorisation),
    /// A person's consent to a change, which an intake desk has forwarded.
    Consent(ChangeConsent),
}

impl Proof {
    /// Returns the signer's key.
    pub(crate) fn key(&self) -> IdentityKey {
        match self {
            Self::Signature(signed) => signed.key,
            Self::Consent(consent) => consent.key,
        }
    }

    /// Returns the time of signing, according to the signer.
    pub(crate) fn signed_at(&self) -> Timestamp {
        match self {
            Self::Signature(signed) => signed.signed_at,
            Self::Consent(consent) => consent.at,
        }
    }

    /// Returns whether the signature is valid for this action in a group, which is given by its
    /// log's origin and its shard.
    pub(crate) fn is_for(&self, origin: &str, shard: ShardId, action: &Action) -> bool {
        match self {
            Self::Signature(signed) => signed.verify((origin, shard), action).is_ok(),
            Self::Consent(consent) => {
                let signed_action = match consent.step {
                    ChangeStep::Propose => Action::Propose(consent.change),
                    ChangeStep::Confirm => Action::Confirm(consent.change),
                };
                signed_action == *action
                    && consent.jurisdiction == shard.jurisdiction
                    && consent.verify().is_ok()
            }
        }
    }
}

/// A hold with the reviewers' decisions that give it its present end, or that released it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SignedHold {
    /// The hold. The decisions name it by its hash.
    pub order: HoldOrder,
    /// The decisions.
    pub decisions: Vec<SignedHoldDecision>,
}

impl SignedHold {
    /// Returns whether one of the hold's subjects belongs to `partition` of `count`.
    pub fn concerns(&self, partition: u16, count: u16) -> bool {
        self.concerns_in(partition, Layout::new(count))
    }

    /// Returns whether `partition` may have records of the hold.
    pub fn concerns_in(&self, partition: u16, layout: Layout) -> bool {
        self.order
            .scope
            .iter()
            .any(|line| layout.concerns(line, partition))
    }
}

/// A decision of the home group, with the signatures behind it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum HomeProof {
    /// The operators' latest signatures on an unfreeze.
    Unfreeze(Vec<Proof>),
    /// The policy in force, with the signatures that proposed and confirmed it.
    Policy(Box<(PolicyStatement, [Proof; 2])>),
    /// Holds that have been placed, extended or released.
    Holds(Vec<SignedHold>),
}

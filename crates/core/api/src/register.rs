//! Messages that read and change the register of authorities and the policy in force. Every change
//! needs two people.

use bailiwick_envelope::consent::{ChangeConsent, PasskeyConsent};
use bailiwick_envelope::proposal::{CallBack, Change, PolicyTerms};
use bailiwick_types::{CommandKey, Digest, Name, ShardId, Timestamp};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

/// The arguments of `Procedure::ProposeChange`, which proposes a change for a second person to
/// confirm.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProposeChange {
    /// The idempotency key, which lets the vault recognise a retry.
    pub key: CommandKey,
    /// The home shard.
    pub shard: ShardId,
    /// The proposed change of policy or register.
    pub change: Change,
}

/// The reply to `Procedure::ProposeChange`. The proposed change of policy or register now waits for
/// a second person to confirm it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeProposed {
    /// The id of the proposed change of policy or register, by which a second person confirms it.
    pub change: Digest,
    /// The time at which the proposal expires.
    pub confirm_before: Timestamp,
}

/// The arguments of `Procedure::ConfirmChange`, which confirms a proposed change of policy or
/// register. The caller must not be the person who proposed it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConfirmChange {
    /// The idempotency key, which lets the vault recognise a retry.
    pub key: CommandKey,
    /// The home shard.
    pub shard: ShardId,
    /// The id of the proposed change of policy or register.
    pub change: Digest,
}

/// The reply to `Procedure::ConfirmChange`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeConfirmed {
    /// The time at which the confirmed change of policy or register takes effect.
    pub takes_effect_at: Timestamp,
}

/// The arguments of `Procedure::HandInChange`. A member of the rights panel signs a proposal or
/// confirmation of a change of policy or register on their own device, and the intake desk forwards
/// it with this call. The reply is the time at which the change takes effect or, for a proposal,
/// the deadline for confirming it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HandInChange {
    /// The home shard.
    pub shard: ShardId,
    /// The change of policy or register that is being proposed, or `None` for a confirmation.
    pub change: Option<Change>,
    /// The signature by which a person proposes or confirms the change of policy or register.
    pub consent: ChangeConsent,
}

/// The arguments of `Procedure::ChangeByPasskey`, which works like `Procedure::HandInChange` for a
/// change of the register that is signed with a passkey.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ChangeByPasskey {
    /// The home shard.
    pub shard: ShardId,
    /// The change that is being proposed, or `None` for a confirmation.
    pub change: Option<Change>,
    /// The signed consent.
    pub consent: PasskeyConsent,
}

impl ChangeByPasskey {
    /// Creates the arguments.
    pub fn new(shard: ShardId, change: Option<Change>, consent: PasskeyConsent) -> Self {
        Self {
            shard,
            change,
            consent,
        }
    }
}

/// The arguments of `Procedure::ReadRegister`, which returns a page of authorities ordered by name.
/// Every page also has the policy and the pending changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadRegister {
    /// The home shard.
    pub shard: ShardId,
    /// Start after the authority with this name.
    pub after: Option<Name>,
}

/// A page of the register.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegisterPage {
    /// Digest and version of the policy in force.
    pub policy: Option<(Digest, u32)>,
    /// The policy's terms that the shard enforces itself.
    pub terms: PolicyTerms,
    /// The proposed changes of policy or register that have not taken effect yet.
    pub changes: Vec<WaitingChange>,
    /// Authorities, ascending by name.
    pub authorities: Vec<RegisteredAuthority>,
    /// Whether there are more authorities.
    pub more: bool,
}

/// A proposed change of policy or register that has not taken effect yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WaitingChange {
    /// The id of the proposed change of policy or register.
    pub id: Digest,
    /// The proposed change of policy or register.
    pub change: Change,
    /// The person who proposed the change of policy or register.
    pub proposed_by: Name,
    /// The time of the proposal.
    pub proposed_at: Timestamp,
    /// The second person who confirmed the change of policy or register, if it is confirmed.
    pub confirmed_by: Option<Name>,
    /// The time at which a confirmed change of policy or register takes effect, or at which an
    /// unconfirmed one expires.
    pub due_at: Timestamp,
}

/// An authority in the register, with the people who vouch for it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegisteredAuthority {
    /// The canonical bytes of the authority's entry, whose format `bailiwick-policy` defines.
    pub entry: Bytes,
    /// The call-back that verified the authority when it was enrolled.
    pub callback: Option<CallBack>,
    /// The person who proposed the entry.
    pub proposed_by: Name,
    /// The person who confirmed the entry.
    pub confirmed_by: Name,
    /// The time at which the entry took effect.
    pub since: Timestamp,
}

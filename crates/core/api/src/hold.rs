//! Messages about holds (preservations), and about erasure at a subject's request.

use bailiwick_envelope::change::PreservationPhase;
use bailiwick_envelope::hold::{HoldDecision, HoldOrder, SignedHoldDecision};
use bailiwick_envelope::preservation::{ErasureReceipt, HoldOrigin};
use bailiwick_envelope::proposal::PreservationTerms;
use bailiwick_types::{CommandKey, HoldId, Name, RequestId, ShardId, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

/// The arguments of `Procedure::Hold`, by which an intake service manages holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hold {
    /// The idempotency key, which lets the vault recognise a retry.
    pub key: CommandKey,
    /// The home shard.
    pub shard: ShardId,
    /// The action to take.
    pub step: HoldStep,
}

/// An action of an intake service on a hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HoldStep {
    /// Submits a hold. It takes effect only if a quorum approves it.
    Place {
        /// The records to keep.
        order: Box<HoldOrder>,
        /// On whose behalf the hold is placed: an authority or the platform itself.
        origin: HoldOrigin,
    },
    /// Links a hold to a request for the same records.
    Link {
        /// The hold.
        hold: HoldId,
        /// The request.
        request: RequestId,
    },
    /// Cancels a hold that no reviewer has approved.
    Cancel {
        /// The hold.
        hold: HoldId,
    },
}

/// The arguments of `Procedure::DecideHold`, which submits a reviewer's signed decision about a
/// hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DecideHold {
    /// The home shard.
    pub shard: ShardId,
    /// The signed decision.
    pub decision: HoldDecision,
}

/// The arguments of `Procedure::DecideHoldByPasskey`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DecideHoldByPasskey {
    /// The home shard.
    pub shard: ShardId,
    /// The decision, signed with a passkey.
    pub decision: SignedHoldDecision,
}

impl DecideHoldByPasskey {
    /// Creates the arguments.
    pub fn new(shard: ShardId, decision: SignedHoldDecision) -> Self {
        Self { shard, decision }
    }
}

/// The arguments of `Procedure::ReadHolds`, which returns one hold or a page of holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadHolds {
    /// The home shard.
    pub shard: ShardId,
    /// The holds to return.
    pub which: WhichHolds,
}

/// Selects the holds to read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WhichHolds {
    /// A page of the holds after this id, or the first page for `None`.
    After(Option<HoldId>),
    /// The hold with this id.
    One(HoldId),
}

/// A page of holds, ordered by id.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HoldPage {
    /// The holds.
    pub holds: Vec<HoldView>,
    /// Whether there are more.
    pub more: bool,
}

/// The current state of a hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HoldView {
    /// The hold's id.
    pub id: HoldId,
    /// The records that the hold keeps.
    pub order: HoldOrder,
    /// On whose behalf the hold was placed: an authority or the platform itself.
    pub origin: HoldOrigin,
    /// The policy's rules for holds at the time this hold was received.
    pub terms: PreservationTerms,
    /// The log time at which the hold was received.
    pub logged_at: Timestamp,
    /// The hold's current phase.
    pub phase: PreservationPhase,
    /// The time at which the hold stops protecting records.
    pub until: Timestamp,
    /// The number of times that the hold was extended.
    pub extensions: u32,
    /// The request that the hold is linked to, if any.
    pub request: Option<RequestId>,
    /// The signed decisions, each with the name of its signer. A passkey's signature is left out,
    /// and is only in the audit log.
    pub decisions: Vec<(HoldDecision, Name)>,
}

/// The arguments of `Procedure::EraseSubject`, which erases a subject's records at the subject's
/// request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EraseSubject {
    /// The idempotency key, which lets the vault recognise a retry.
    pub key: CommandKey,
    /// The shard that has the subject's records.
    pub shard: ShardId,
    /// The subject.
    pub subject: SubjectPseudonym,
}

/// The reply to `Procedure::EraseSubject`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Erased {
    /// The receipt that describes the erasure. Its digest is written to the audit log.
    pub receipt: ErasureReceipt,
    /// Whether another call would erase more records.
    pub more: bool,
}

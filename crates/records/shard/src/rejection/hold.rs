//! Rejections of holds (preservations) and of deletions.

use bailiwick_envelope::change::PreservationPhase;
use bailiwick_types::{HoldId, Name, Role, Slot};
use serde::{Deserialize, Serialize};

reasons! {
    /// The reason that a hold, or a decision about one, is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum HoldRejection {
        /// No hold has this id.
        #[error("hold {0} does not exist")]
        Unknown(HoldId) => HoldUnknown,
        /// The policy in force states nothing about preservation.
        #[error("preservation: the policy in force does not allow holds")]
        NoTerms => HoldNoTerms,
        /// The hold is for another jurisdiction.
        #[error("hold.jurisdiction: belongs to another shard")]
        OtherJurisdiction => HoldOtherJurisdiction,
        /// The hold is dated in the future, or more than a day ago.
        #[error("hold.placed_at: in the future, or more than a day ago")]
        PlacedAt => HoldPlacedAt,
        /// The hold has already expired, or lasts too long.
        #[error("hold.expires_at: in the past, or later than the {days} days that the policy allows")]
        Period { days: u32 } => HoldPeriod,
        /// The authority that asks for the hold could not be authenticated.
        #[error("hold.authority: {reason}")]
        Authority { reason: String } => HoldAuthority,
        /// The same order was already used for another hold.
        #[error("hold.order: already used for another hold")]
        Replayed => HoldReplayed,
        /// There are too many open holds, or too many decisions about this hold.
        #[error("no more than {limit} are allowed")]
        TooMany { limit: usize } => HoldTooMany,
        /// The requested action, such as extending or releasing the hold, is not possible in the
        /// hold's current phase.
        #[error("the hold is {}", phase.as_str())]
        Phase { phase: PreservationPhase } => HoldPhase,
        /// The policy allows no further extension.
        #[error("extension: the policy allows {allowed}")]
        Extensions { allowed: u32 } => HoldExtensions,
        /// The signed end time is not the hold's, or the policy does not allow it.
        #[error("hold.until: does not match the hold's end, or is later than the policy allows")]
        Until => HoldUntil,
        /// The key does not belong to a reviewer of that slot.
        #[error("this person is not a reviewer of {role} slot {slot}")]
        NotReviewer { role: Role, slot: Slot } => HoldNotReviewer,
        /// The signature does not verify.
        #[error("the signature was not made with the reviewer's key")]
        Signature => HoldSignature,
        /// A person may sign each decision about a hold only once, and never for a hold that they
        /// entered.
        #[error("{0} entered the hold, or has already signed this step: somebody else must sign")]
        SamePerson(Name) => HoldSamePerson,
        /// The request and the hold have no subject in common.
        #[error("the request and the hold have no subject in common")]
        OtherSubjects => HoldOtherSubjects,
    }
}

reasons! {
    /// The reason that a deletion is rejected.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum RetentionRejection {
        /// The policy in force states no retention.
        #[error("retention: the policy in force has no retention, so nothing is deleted")]
        NoTerms => RetentionNoTerms,
        /// The partition has not heard from its home group for half a day.
        #[error(
            "retention: this partition has not heard from the home group recently which records \
             it must keep, so nothing is deleted"
        )]
        Partitioned => RetentionPartitioned,
        /// The subject's records are in another partition.
        #[error("subject: belongs to another partition")]
        OtherPartition => RetentionOtherPartition,
    }
}

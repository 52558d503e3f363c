//! Rejections of changes that need two people.

use bailiwick_types::{Digest, Name, Timestamp};
use serde::{Deserialize, Serialize};

reasons! {
    /// The reason that a change which needs two people is rejected.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum ChangeRejection {
        /// No pending change has this id.
        #[error("change {0} is not waiting for confirmation")]
        Unknown(Digest) => ChangeUnknown,
        /// Another person has already proposed the same change.
        #[error("{0} proposed the same change: confirm it instead")]
        Proposed(Name) => ChangeProposed,
        /// The proposer tried to confirm their own change.
        #[error("{0} proposed the change: another person must confirm it")]
        SamePerson(Name) => ChangeSamePerson,
        /// Another person has already confirmed the change.
        #[error("{0} has confirmed the change already")]
        Confirmed(Name) => ChangeConfirmed,
        /// The proposal was not confirmed in time.
        #[error("the proposal expired at {at}: propose the change again")]
        Expired { at: Timestamp } => ChangeExpired,
        /// The authority's entry in the register has changed since this replacement for it was
        /// drafted.
        #[error("authority {0}: its entry has changed in the meantime: start from the current entry")]
        Replaced(Name) => ChangeReplaced,
        /// The register already has exactly the proposed entry.
        #[error("the register has exactly this entry already")]
        Unchanged => ChangeUnchanged,
        /// The authority's entry is invalid, or conflicts with the register.
        #[error("{reason}")]
        Entry { reason: String } => ChangeEntry,
        /// The call-back is missing, outdated or for another contact.
        #[error("callback: {reason}")]
        CallBack { reason: String } => ChangeCallback,
        /// The policy's version is not higher than the current one.
        #[error("policy version {got} is not higher than {current}, which is in force or confirmed")]
        PolicyVersion { current: u32, got: u32 } => ChangePolicyVersion,
        /// A single operator may set only the first policy.
        #[error(
            "there are certified keys already, so two people must agree to a new policy: propose \
             it, and have another person confirm it"
        )]
        TwoPersons => ChangeTwoPersons,
        /// Too many changes are pending.
        #[error("at most {limit} changes can wait for confirmation at once")]
        TooMany { limit: usize } => ChangeTooMany,
    }
}

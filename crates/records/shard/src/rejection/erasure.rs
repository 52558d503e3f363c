//! Rejections of the commands that close a key period, log the destruction of its keys, and delete
//! its records.

use bailiwick_types::{HoldId, KeyId, Role, Slot, Timestamp};
use serde::{Deserialize, Serialize};

reasons! {
    /// The reason that a step in erasing a key period is rejected.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum ErasureRejection {
        /// No valid certificate has this key period.
        #[error("key period {0} belongs to no valid certificate")]
        UnknownPeriod(KeyId) => ErasureUnknownPeriod,
        /// The period's keys are not due for destruction yet, so its records may still be needed.
        #[error("the period's keys are not due for destruction before {erase_by}")]
        NotDue { erase_by: Timestamp } => ErasureNotDue,
        /// The shard has not yet listed the holds that need the key period, or the approver's
        /// announcement that it will destroy its keys names a different `erase_by` time than the
        /// certificate.
        #[error("the period is not closed yet, or the intent has another time than the certificate")]
        NotClosed => ErasureNotClosed,
        /// The period's certificate has no approver in this slot.
        #[error("the period's certificate has no {role} slot {slot}")]
        NoSuchMember { role: Role, slot: Slot } => ErasureNoSuchMember,
        /// The signature does not verify.
        #[error("{role} slot {slot} did not sign this")]
        Signature { role: Role, slot: Slot } => ErasureSignature,
        /// The approver attests to destroying its keys without having announced that first.
        #[error("{role} slot {slot} has not announced yet that it will destroy its keys")]
        NoIntent { role: Role, slot: Slot } => ErasureNoIntent,
        /// Both committees may still have approvers with keys of the period.
        #[error("not all members of one role have destroyed their keys")]
        KeysRemain => ErasureKeysRemain,
        /// Destroying the keys would make a hold's records unreadable. The id is all zeros for
        /// holds that did not fit in the period's closing leaf.
        #[error("{}", why_held(*.0))]
        Held(HoldId) => ErasureHeld,
        /// The capsules do not match the held records that were logged when the period was closed.
        #[error("the period was closed with other records of hold {0}, or without it")]
        OtherRecords(HoldId) => ErasureOtherRecords,
    }
}

/// The placeholder id for the holds and requests that need a period but did not fit in its closing
/// leaf.
pub(crate) const UNNAMED_HOLDS: HoldId = HoldId([0; 32]);

fn why_held(hold: HoldId) -> String {
    if hold == UNNAMED_HOLDS {
        return "more holds and requests need the period than the log can name, so its keys stay"
            .to_owned();
    }
    format!("too few members keep capsules of the records that {hold} needs from the period")
}

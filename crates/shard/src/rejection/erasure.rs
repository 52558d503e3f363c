//! Why a step of a key period's end is rejected.

use bailiwick_types::{HoldId, KeyId, Role, Slot, Timestamp};
use serde::{Deserialize, Serialize};

reasons! {
    /// Why nothing is closed, attested or let go of.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
    pub enum ErasureRejection {
        /// No valid certificate has this key period.
        #[error("key period {0} belongs to no valid certificate")]
        UnknownPeriod(KeyId) => ErasureUnknownPeriod,
        /// The period's records may still be needed.
        #[error("the period's keys are not due for destruction before {erase_by}")]
        NotDue { erase_by: Timestamp } => ErasureNotDue,
        /// The holds were not looked at yet, or the member means another time.
        #[error("the period is not closed yet, or the intent has another time than the certificate")]
        NotClosed => ErasureNotClosed,
        /// Who speaks is no member.
        #[error("the period's certificate has no {role} slot {slot}")]
        NoSuchMember { role: Role, slot: Slot } => ErasureNoSuchMember,
        /// The signature does not verify.
        #[error("{role} slot {slot} did not sign this")]
        Signature { role: Role, slot: Slot } => ErasureSignature,
        /// What was not announced is not attested.
        #[error("{role} slot {slot} has not announced yet that it will destroy its keys")]
        NoIntent { role: Role, slot: Slot } => ErasureNoIntent,
        /// Members of both roles may still hold keys.
        #[error("not all members of one role have destroyed their keys")]
        KeysRemain => ErasureKeysRemain,
        /// The keys would take what a hold protects with them. The id is all zeros for holds that the log has no room to name.
        #[error("{}", why_held(*.0))]
        Held(HoldId) => ErasureHeld,
        /// The capsules are not of what the period was closed with.
        #[error("the period was closed with other records of hold {0}, or without it")]
        OtherRecords(HoldId) => ErasureOtherRecords,
    }
}

/// Stands for the holds and requests that need a period, beyond those that its closing leaf names.
pub(crate) const UNNAMED_HOLDS: HoldId = HoldId([0; 32]);

fn why_held(hold: HoldId) -> String {
    if hold == UNNAMED_HOLDS {
        return "more holds and requests need the period than the log can name, so its keys stay"
            .to_owned();
    }
    format!("too few members keep capsules of the records that {hold} needs from the period")
}

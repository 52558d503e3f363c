//! Errors from adding an update to a roster and from using one.

use bailiwick_types::{Digest, Role, Slot, Timestamp};

use crate::certificate::CertificateError;
use crate::keys::SignatureError;
use crate::roster::ROSTER_UPDATES;

/// The reason that a roster rejects an update.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RosterError {
    /// The update belongs to another certificate.
    #[error("the update is of another certificate")]
    OtherCertificate,
    /// The update does not follow the roster's last update.
    #[error("update {got} does not follow update {last}")]
    OutOfOrder {
        /// The last admitted update's number.
        last: u32,
        /// The number of the rejected update.
        got: u32,
    },
    /// The certificate already has the maximum number of updates.
    #[error(
        "this certificate has reached its limit of {ROSTER_UPDATES} member changes: existing \
         records keep their current members; make a new certificate for new records"
    )]
    TooMany,
    /// The update's log time is earlier than that of the previous update.
    #[error("the update is logged before the one it follows")]
    TimeRunsBack,
    /// The certificate has no such slot.
    #[error("the certificate has no {role} slot {slot}")]
    NoSlot {
        /// The role.
        role: Role,
        /// The slot.
        slot: Slot,
    },
    /// The successor's entry names a different slot than the update does.
    #[error("the successor is named for slot {0}")]
    OtherSlot(Slot),
    /// The certificate would be invalid with this successor.
    #[error("the certificate is refused with this successor")]
    Successor(#[from] CertificateError),
    /// The successor reuses a key or name of a present or past member.
    #[error("the successor has a key or name that stood in a slot before")]
    UsedKey,
    /// The signatures are not in canonical order, or one slot signed twice.
    #[error("the signatures are repeated or out of order")]
    Order,
    /// A signature comes from a slot that has no vote: the changed slot, a vacant slot, or a slot
    /// whose own change is pending.
    #[error("{role} slot {slot} may not sign this update")]
    MayNotSign {
        /// The role.
        role: Role,
        /// The slot.
        slot: Slot,
    },
    /// A signature does not verify.
    #[error("{role} slot {slot} did not sign this update")]
    Signature {
        /// The role.
        role: Role,
        /// The slot.
        slot: Slot,
        /// The signature's error.
        source: SignatureError,
    },
    /// Fewer than t slots of a role signed.
    #[error("{signed} {role} slots signed, {needed} are needed besides the changed one")]
    TooFew {
        /// The role.
        role: Role,
        /// The number of slots that signed.
        signed: usize,
        /// The number of slots that must sign.
        needed: usize,
    },
}

/// The reason that a roster update cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NotInForce {
    /// The roster has no such update.
    #[error("the roster has no update {0}")]
    Unknown(Digest),
    /// The update was logged less than 24 hours ago.
    #[error("the update comes into force at {since:?}")]
    TooEarly {
        /// The time at which the update comes into force.
        since: Timestamp,
    },
    /// The update names no successor.
    #[error("the update leaves the slot vacant")]
    Vacant,
    /// A later update of the same slot is in force.
    #[error("a later update of the slot is in force")]
    Superseded,
}

//! Why a roster refuses an update, and why an update cannot be used.

use bailiwick_types::{Digest, Role, Slot, Timestamp};

use crate::certificate::CertificateError;
use crate::keys::SignatureError;
use crate::roster::ROSTER_UPDATES;

/// Why an update is refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RosterError {
    /// The update is of another certificate.
    #[error("the update is of another certificate")]
    OtherCertificate,
    /// It does not follow the last update.
    #[error("update {got} does not follow update {last}")]
    OutOfOrder {
        /// The last admitted update's number.
        last: u32,
        /// The number offered.
        got: u32,
    },
    /// Too many updates of one certificate.
    #[error(
        "this certificate has reached its limit of {ROSTER_UPDATES} member changes: existing \
         records keep their current members; make a new certificate for new records"
    )]
    TooMany,
    /// Its leaf is logged before its predecessor's.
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
    /// The successor is certified for another slot.
    #[error("the successor is named for slot {0}")]
    OtherSlot(Slot),
    /// With the successor the certificate would not be one.
    #[error("the certificate is refused with this successor")]
    Successor(#[from] CertificateError),
    /// The successor has a key of somebody who sat in a slot before.
    #[error("the successor has a key or name that stood in a slot before")]
    UsedKey,
    /// The signatures are not in canonical order, or one slot signed twice.
    #[error("the signatures are repeated or out of order")]
    Order,
    /// A slot signed that may not: the changed one, a vacant one, or one whose own change is pending.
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
        /// How many signed.
        signed: usize,
        /// How many must.
        needed: usize,
    },
}

/// Why an update cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NotInForce {
    /// The roster has no such update.
    #[error("the roster has no update {0}")]
    Unknown(Digest),
    /// It was logged less than 24 h ago.
    #[error("the update comes into force at {since:?}")]
    TooEarly {
        /// When it comes into force.
        since: Timestamp,
    },
    /// It names no successor.
    #[error("the update leaves the slot vacant")]
    Vacant,
    /// The slot was changed again since, and that change is in force.
    #[error("a later update of the slot is in force")]
    Superseded,
}

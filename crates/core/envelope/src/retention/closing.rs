//! The closing of a key period, which the vaults log when its keys are due for destruction
//! (docs/explanation/cryptography.md section 11). It lists the active holds and open requests that
//! have records in the period.
//!
//! Approvers destroy only the keys of closed periods. They first check that a second vault has
//! closed the period in the same way, so that the leader alone cannot decide which records a hold
//! still protects.
//!
//! ```text
//! closed = kid, (hold, count, root) .., others
//! ```
//! `root` is the Merkle root over the key inputs `x` of the hold's records in the period.

use bailiwick_types::{CertificateId, Digest, HoldId, KeyId, Role, Slot, Timestamp};
use serde::{Deserialize, Serialize};

use crate::erasure::ErasureAttestation;
use crate::{canonical_fields, canonical_serde};

/// The maximum number of holds that are listed, at 100 bytes each, in the leaf which says that a
/// period's keys are due. While a period has more, approvers keep its keys.
pub const HOLDS_OF_A_PERIOD: usize = 256;

/// A summary of the records that an active hold or an open request has in one key period.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HeldInPeriod {
    /// The hold's id, or the bytes of the request's id.
    pub hold: HoldId,
    /// The number of the hold's records in the period, or of the request's records in all periods.
    /// It is `u32::MAX` if they are spread over several partitions.
    pub count: u32,
    /// The Merkle root over the records' key inputs `x`, in the order of a selection. It is zeros
    /// if the records were not listed, in which case no approver can keep capsules of them.
    pub root: Digest,
}

impl HeldInPeriod {
    /// Returns whether the records were listed, so that approvers can keep capsules of them.
    pub fn lists_records(&self) -> bool {
        self.root != Digest::default()
    }
}

canonical_fields!(HeldInPeriod as "held": hold, count, root);

/// The logged statement that a period's keys are due, with the active holds and open requests that
/// have records in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PeriodClosed {
    /// The period.
    pub kid: KeyId,
    /// At most [`HOLDS_OF_A_PERIOD`] holds and requests, in ascending order of id.
    pub holds: Vec<HeldInPeriod>,
    /// The number of further holds and requests that did not fit in `holds`.
    pub others: u32,
}

impl PeriodClosed {
    /// Returns whether a hold may still need the period, because it is listed or because the list
    /// is incomplete.
    pub fn needs(&self, hold: HoldId) -> bool {
        self.others > 0 || self.holds.iter().any(|held| held.hold == hold)
    }
}

canonical_fields!(
    PeriodClosed as "closed": kid, holds[HOLDS_OF_A_PERIOD], others;
    "holds", "repeated or out of order": |closed| closed.holds.is_sorted_by(|a, b| a.hold < b.hold)
);

canonical_serde!(HeldInPeriod, PeriodClosed);

/// The progress of destroying one key period's keys, according to the audit log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeriodEnd {
    /// The period.
    pub kid: KeyId,
    /// The period's key certificate.
    pub certificate: CertificateId,
    /// The time from which the period's keys may no longer seal records.
    pub not_after: Timestamp,
    /// The time at which the period's private keys are due for destruction.
    pub erase_by: Timestamp,
    /// The active holds and open requests that have records in the period, once its keys are due.
    pub closed: Option<PeriodClosed>,
    /// The approvers that have logged their intent to destroy their keys.
    pub intents: Vec<(Role, Slot)>,
    /// The attestations of the approvers that have destroyed their keys. The caller must verify
    /// them.
    pub attested: Vec<ErasureAttestation>,
    /// The time at which the vaults deleted the period's last record and session header.
    pub shredded: Option<Timestamp>,
}

/// One vault's own view of a key period whose keys are due.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClosedPeriod {
    /// The active holds and open requests that have records in the period. It is `None` if the
    /// vault has not closed the period yet, or is closing it again.
    pub closed: Option<PeriodClosed>,
    /// The approvers that are about to destroy their keys, or have done so.
    pub intents: Vec<(Role, Slot)>,
}

//! Pads the log so that its published size reveals nothing about a single case.
//!
//! The public sees the log's size only at the end of each publication period. At that point the
//! leader adds at least one padding leaf, up to the next multiple of a fixed step. A period with no
//! activity and one with a few cases therefore look the same.

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_types::Timestamp;
use bailiwick_types::limits::STAMP_LEAD;
use bailiwick_types::store::{ReadStore, StoreError};
use serde::{Deserialize, Serialize};

use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::state::rows::{read, write};
use crate::state::tables::PADDED;

/// The largest number of leaves to whose next multiple the audit log may be padded. It limits how
/// many padding leaves one command appends.
pub const PADDING_STEP: u16 = 1024;

/// The log's state after it was last padded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PaddedLog {
    /// The end of the period.
    pub end: Timestamp,
    /// The number of leaves, including the padding.
    pub size: u64,
}

/// Returns the log's state after it was last padded, or `None` if it never was.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn padded(store: &dyn ReadStore) -> Result<Option<PaddedLog>, StoreError> {
    read(store, PADDED, &[])
}

/// Pads the log to the next multiple of `step`. This happens only once per period, even if a new
/// leader proposes it again.
pub(crate) fn pad(machine: &mut Machine<'_>, end: Timestamp, step: u16) -> Result<Outcome, Stop> {
    let is_padded = padded(machine.reader())?.is_some_and(|last| last.end >= end);
    let has_ended = end <= machine.stamp.plus(STAMP_LEAD);
    if is_padded || !has_ended {
        return Ok(Outcome::Accepted);
    }
    let step = u64::from(step.clamp(1, PADDING_STEP));
    let size = (machine.state.leaves / step + 1) * step;
    while machine.state.leaves < size {
        machine.log(LeafContent::Padding)?;
    }
    write(machine.store, PADDED, &[], &PaddedLog { end, size })?;
    Ok(Outcome::Accepted)
}

//! Remembers the times for which a restore or a recovery may have lost writes (docs/backup.md).
//!
//! The vaults are restored one by one, so the end of a loss cannot come from their clocks. A loss
//! stays open until the group accepts its next command, and ends at that command's log time.

use bailiwick_envelope::loss::Loss;
use bailiwick_types::Timestamp;
use bailiwick_types::store::{ReadStore, StoreError, WriteStore};

use crate::administration::{consents, residency};
use crate::compat::{Feature, has_feature};
use crate::state::rows::{read, write};
use crate::state::tables::LOSSES;

const OPEN: &[u8] = b"open";
const CLOSED: &[u8] = b"closed";
/// The number of closed losses that are listed separately. Beyond it, the two oldest become one
/// that covers both.
const SEPARATE_LOSSES: usize = 64;

/// Returns the group's losses, the oldest first.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn all(store: &dyn ReadStore) -> Result<Vec<Loss>, StoreError> {
    let mut losses = closed(store)?;
    losses.extend(read(store, LOSSES, OPEN)?.map(|from| Loss::new(from, None)));
    Ok(losses)
}

fn closed(store: &dyn ReadStore) -> Result<Vec<Loss>, StoreError> {
    Ok(read(store, LOSSES, CLOSED)?.unwrap_or_default())
}

/// Records in a restored store that the writes after `from` may be lost. This works in every state
/// of the shard, and repeating it changes nothing.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn record(store: &mut dyn WriteStore, from: Timestamp) -> Result<(), StoreError> {
    consents::cancel(store)?;
    begin(store, from)
}

/// Applies the command that records a loss. Unlike a restore, a command must have the same effect
/// on a replica that runs an earlier release.
pub(crate) fn apply(store: &mut dyn WriteStore, from: Timestamp) -> Result<(), StoreError> {
    if has_feature(&*store, Feature::LossCancelsConsents)? {
        consents::cancel(store)?;
    }
    begin(store, from)
}

fn begin(store: &mut dyn WriteStore, from: Timestamp) -> Result<(), StoreError> {
    residency::forget_waiting(store)?;
    let open: Option<Timestamp> = read(store, LOSSES, OPEN)?;
    write(store, LOSSES, OPEN, &open.map_or(from, |it| it.min(from)))
}

/// Ends the open loss, if there is one. It stays open while a replica may run a release that would
/// not end it.
pub(crate) fn close(store: &mut dyn WriteStore, stamp: Timestamp) -> Result<(), StoreError> {
    let Some(from) = read::<Timestamp>(store, LOSSES, OPEN)? else {
        return Ok(());
    };
    if !has_feature(&*store, Feature::Losses)? {
        return Ok(());
    }
    let mut losses = closed(&*store)?;
    losses.push(Loss::new(from, Some(stamp.max(from))));
    if losses.len() > SEPARATE_LOSSES {
        let oldest = losses.remove(0);
        losses[0].from = losses[0].from.min(oldest.from);
        losses[0].until = losses[0].until.max(oldest.until);
    }
    write(store, LOSSES, CLOSED, &losses)?;
    store.delete(LOSSES, OPEN)
}

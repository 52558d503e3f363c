//! Remembers the times for which a restore or a recovery may have lost writes (docs/backup.md).
//!
//! The vaults are restored one by one, so the end of a loss cannot come from their clocks. A loss
//! stays open until the group accepts its next command, and ends at that command's log time.
//!
//! The home group also remembers the loss of an earlier cluster, which operators declare
//! (docs/operators/lost-quorum.md).

use bailiwick_envelope::declared_loss::{DeclaredLoss, LossDeclaration};
use bailiwick_envelope::loss::Loss;
use bailiwick_types::Timestamp;
use bailiwick_types::store::{ReadStore, StoreError, WriteStore};

use crate::administration::changes::CONFIRM_WITHIN;
use crate::administration::{consents, residency};
use crate::compat::{Feature, has_feature};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::Rejection;
use crate::state::rows::{read, write};
use crate::state::tables::LOSSES;

const OPEN: &[u8] = b"open";
const CLOSED: &[u8] = b"closed";
const DECLARED: &[u8] = b"declared";
const WAITING: &[u8] = b"waiting";
const OVERRULED: &[u8] = b"overruled";
/// The number of closed losses that are listed separately. Beyond it, the two oldest become one
/// that covers both.
const SEPARATE_LOSSES: usize = 64;
/// The number of declarations that are kept to explain their leaves.
const KEPT_DECLARATIONS: usize = 64;

/// Returns the group's losses: the declared one, and then its own, the oldest first.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn all(store: &dyn ReadStore) -> Result<Vec<Loss>, StoreError> {
    let mut losses = Vec::from_iter(declared(store)?.in_effect);
    losses.extend(closed(store)?);
    losses.extend(read(store, LOSSES, OPEN)?.map(|from| Loss::new(from, None)));
    Ok(losses)
}

/// Returns what operators have declared about the loss of an earlier cluster.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn declared(store: &dyn ReadStore) -> Result<DeclaredLoss, StoreError> {
    Ok(read(store, LOSSES, DECLARED)?.unwrap_or_default())
}

/// Logs an operator's declaration. A new or longer loss takes effect at once, because a letter
/// without its reservation would mislead a court. For the same reason, it takes two operators to
/// shorten or withdraw a loss. The first one's next declaration cancels her step. So does a restore
/// or a recovery, because it may have lost such a cancellation.
pub(crate) fn declare(
    machine: &mut Machine<'_>,
    since: Option<Timestamp>,
) -> Result<Outcome, Stop> {
    let now = machine.stamp;
    if since.is_some_and(|since| since > now) {
        return Err(Rejection::Malformed.into());
    }

    let mut state = declared(machine.reader())?;
    let has_own_steps = machine.has(Feature::OwnLossSteps)?;
    let mut waiting: Vec<LossDeclaration> = if has_own_steps {
        read(machine.reader(), LOSSES, WAITING)?.unwrap_or_default()
    } else {
        Vec::from_iter(state.declarations.last().cloned())
    };

    let is_cancelled =
        |step: &LossDeclaration| step.since != since && (step.by == machine.by || !has_own_steps);
    if since == state.since() && !waiting.iter().any(is_cancelled) {
        return Ok(Outcome::Accepted);
    }

    waiting.retain(|step| step.by != machine.by && now < step.at.plus(CONFIRM_WITHIN));
    let is_longer = since.is_some_and(|new| state.since().is_none_or(|old| new < old));
    let is_seconded = match waiting.iter().rfind(|step| step.since == since) {
        Some(first) => !has_loss_after(machine.reader(), first.at)?,
        None => false,
    };
    if is_longer || is_seconded {
        // A correction keeps the end, so that it casts no doubt on this cluster's own records.
        let until = state.in_effect.and_then(|loss| loss.until).unwrap_or(now);
        state.in_effect = since.map(|from| Loss::new(from, Some(until.max(from))));
    }

    let declaration = LossDeclaration::new(since, machine.by.clone(), now);
    machine.log(declaration.leaf())?;
    if has_own_steps {
        if is_seconded || (is_longer && !waiting.is_empty() && overrule(machine, &declaration)?) {
            waiting.clear();
        } else if since != state.since() {
            waiting.push(declaration.clone());
        }
        write(machine.store, LOSSES, WAITING, &waiting)?;
    }

    state.declarations.push(declaration);
    if state.declarations.len() > KEPT_DECLARATIONS {
        state.declarations.remove(0);
    }

    write(machine.store, LOSSES, DECLARED, &state)?;
    Ok(Outcome::Accepted)
}

/// Returns whether a longer loss cancels the steps of other operators, who have not seen it. Each
/// operator can cause that once in the time for which a step waits, and so cannot keep doing it.
fn overrule(machine: &mut Machine<'_>, longer: &LossDeclaration) -> Result<bool, StoreError> {
    let mut recent: Vec<LossDeclaration> =
        read(machine.reader(), LOSSES, OVERRULED)?.unwrap_or_default();
    recent.retain(|earlier| longer.at < earlier.at.plus(CONFIRM_WITHIN));
    if recent.iter().any(|earlier| earlier.by == longer.by) {
        return Ok(false);
    }

    recent.push(longer.clone());
    write(machine.store, LOSSES, OVERRULED, &recent)?;
    Ok(true)
}

/// Returns whether the group itself may have lost writes that came after `time`.
fn has_loss_after(store: &dyn ReadStore, time: Timestamp) -> Result<bool, StoreError> {
    let is_open = read::<Timestamp>(store, LOSSES, OPEN)?.is_some();
    Ok(is_open || closed(store)?.iter().any(|loss| loss.until > Some(time)))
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

/// Applies the command that records a loss. Unlike a restore, a stored command must keep the effect
/// of its command version when it is replayed.
pub(crate) fn apply(store: &mut dyn WriteStore, from: Timestamp) -> Result<(), StoreError> {
    if has_feature(&*store, Feature::LossCancelsConsents)? {
        consents::cancel(store)?;
    }
    begin(store, from)
}

fn begin(store: &mut dyn WriteStore, from: Timestamp) -> Result<(), StoreError> {
    residency::forget_waiting(store)?;
    let open: Option<Timestamp> = read(store, LOSSES, OPEN)?;
    let earliest = open.map_or(from, |open| open.min(from));
    write(store, LOSSES, OPEN, &earliest)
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

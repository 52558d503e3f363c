//! Counts the operators who agree to end a freeze or to delete a group. Each sends a separate
//! command, so that they need not pass a file around.
//!
//! Both kinds of consent exist only during a freeze, and its end cancels them.

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::{HashTag, hash};
use bailiwick_types::store::{ReadStore, StoreError, WriteStore};
use bailiwick_types::{Name, Timestamp};

use super::changes::{CONFIRM_WITHIN, COOL_DOWN};
use super::freeze;
use super::root::root;
use crate::cases::{hold_rows, request_rows};
use crate::clock_jump::deletion_time;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::SignerRejection;
use crate::state::SHORT_PAGE;
use crate::state::rows::{ShardState, read, write};
use crate::state::tables::{CONSENTS, STATE};

/// The number of people who must consent to a deletion.
const DELETION_SIGNERS: usize = 2;

/// The action to which operators consent: ending a freeze or deleting the group. Its name is the
/// key of the row that stores the consents.
#[derive(Clone, Copy)]
enum Topic {
    Unfreeze,
    Deletion,
}

impl Topic {
    fn as_str(self) -> &'static str {
        match self {
            Self::Unfreeze => "unfreeze",
            Self::Deletion => "delete-group",
        }
    }
}

/// Returns the operators who have agreed to end the freeze or to delete the group, in order, each
/// with the log time.
fn load_consents(
    store: &dyn ReadStore,
    topic: Topic,
) -> Result<Vec<(Name, Timestamp)>, StoreError> {
    Ok(read(store, CONSENTS, topic.as_str().as_bytes())?.unwrap_or_default())
}

/// Logs that the caller agrees to end the freeze or to delete the group, and returns the number of
/// operators whose consent has not expired.
fn add(machine: &mut Machine<'_>, topic: Topic) -> Result<usize, StoreError> {
    let by = machine.by.clone();
    let mut people = load_consents(machine.reader(), topic)?;
    people.retain(|(_, at)| machine.stamp < at.plus(CONFIRM_WITHIN));
    if people.iter().all(|(name, _)| *name != by) {
        let digest = hash(HashTag::CommandKey, |e| {
            e.text(topic.as_str()).text(by.as_str());
        });
        machine.log(LeafContent::Enrolment { digest })?;
        people.push((by, machine.stamp));
    }
    write(machine.store, CONSENTS, topic.as_str().as_bytes(), &people)?;
    Ok(people.len())
}

/// Cancels all consents, because the freeze has ended, or a lost entry may have ended it.
pub(crate) fn cancel(store: &mut dyn WriteStore) -> Result<(), StoreError> {
    for topic in [Topic::Unfreeze, Topic::Deletion] {
        if !load_consents(&*store, topic)?.is_empty() {
            store.delete(CONSENTS, topic.as_str().as_bytes())?;
        }
    }
    Ok(())
}

fn unfreeze_signers(store: &dyn ReadStore) -> Result<u8, StoreError> {
    Ok(root(store)?
        .filter(|root| root.requires_signatures)
        .map_or(1, |root| root.signers.unfreeze_signers))
}

/// Ends the freeze once as many operators as the root requires have asked for that.
pub(crate) fn unfreeze(machine: &mut Machine<'_>) -> Result<Outcome, Stop> {
    let needed = usize::from(unfreeze_signers(machine.reader())?);
    if machine.state.frozen.is_some() && needed > 1 && add(machine, Topic::Unfreeze)? < needed {
        return Ok(Outcome::Accepted);
    }
    freeze::unfreeze(machine)
}

/// Returns the reason that a freeze continues although operators have asked to end it.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn unfreeze_obstacle(store: &dyn ReadStore) -> Result<Option<SignerRejection>, StoreError> {
    let signed = load_consents(store, Topic::Unfreeze)?.len() as u8;
    let needed = unfreeze_signers(store)?;
    Ok((signed > 0).then_some(SignerRejection::Unfreeze { signed, needed }))
}

/// Records an operator's consent to the deletion of this group. The second consent starts the
/// waiting time after which the group may be deleted.
pub(crate) fn consent_to_deletion(machine: &mut Machine<'_>) -> Result<Outcome, Stop> {
    if let Some(refusal) = in_use(machine.reader(), &machine.state, machine.stamp)? {
        return Err(refusal.into());
    }
    if load_consents(machine.reader(), Topic::Deletion)?.len() < DELETION_SIGNERS {
        add(machine, Topic::Deletion)?;
    }
    Ok(Outcome::Accepted)
}

/// Returns the reason that this group may not be deleted at `now`, or `None` if it may. Every vault
/// asks its own replica before it deletes the group. A group that never had keys has no records,
/// and needs no consent.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn deletion_obstacle(
    store: &dyn ReadStore,
    now: Timestamp,
) -> Result<Option<SignerRejection>, StoreError> {
    let state: Option<ShardState> = read(store, STATE, &[])?;
    let Some(state) = state.filter(|state| state.certificates > 0) else {
        return Ok(None);
    };

    let people = load_consents(store, Topic::Deletion)?;
    let Some((_, agreed_at)) = people.get(DELETION_SIGNERS - 1) else {
        let signed = people.len() as u8;
        return Ok(Some(SignerRejection::Deletion { signed }));
    };

    let from = agreed_at.plus(COOL_DOWN);
    if deletion_time(store, now)? < from {
        return Ok(Some(SignerRejection::DeletionDelay { from }));
    }
    in_use(store, &state, now)
}

/// Returns the reason that a group is still in use: it is not frozen, or has open holds or
/// requests.
fn in_use(
    store: &dyn ReadStore,
    state: &ShardState,
    now: Timestamp,
) -> Result<Option<SignerRejection>, StoreError> {
    if state.frozen.is_none() {
        return Ok(Some(SignerRejection::NotFrozen));
    }

    // Holds that expire during a freeze stay listed as open.
    let expired = hold_rows::count_ending(store, deletion_time(store, now)?)?;
    let holds = hold_rows::open_count(store)?.saturating_sub(expired);

    let mut requests = 0;
    let mut next = Some(0);
    while let Some(after) = next {
        let (open, more) = request_rows::kept_by_requests(store, after, SHORT_PAGE, now)?;
        requests += open.len() as u64;
        next = more;
    }
    Ok((holds + requests > 0).then_some(SignerRejection::InUse { holds, requests }))
}

//! Lets two operators declare a backend or an edge stolen (docs/operations.md, "A stolen backend or
//! edge").
//!
//! A declaration rewrites no record, ending or tombstone. Those name their sender and their time of
//! arrival, and are compared with the declared thefts whenever they are read. It only restricts, so
//! it takes effect at once, also during a freeze. Each partition counts its own two operators.

use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::theft::{DeclaredTheft, Sender, Theft};
use bailiwick_envelope::{HashTag, hash};
use bailiwick_types::limits::SESSION_GRACE;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Name, Timestamp};
use serde::{Deserialize, Serialize};

use super::changes::CONFIRM_WITHIN;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::records::numbers::checks::Place;
use crate::rejection::{BlockRejection, ChangeRejection, Rejection};
use crate::state::rows::{SessionRow, read, write};
use crate::state::tables::{THEFTS, sessions};

const DECLARED: &[u8] = b"declared";
const PROPOSED: &[u8] = b"proposed";
/// The number of one operator's declarations that may wait for a second operator.
const PROPOSALS_PER_OPERATOR: usize = 32;

/// The first operator's declaration.
#[derive(Serialize, Deserialize)]
struct Proposal {
    theft: Theft,
    by: Name,
    at: Timestamp,
}

/// Returns the thefts that two operators have declared.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn declared(store: &dyn ReadStore) -> Result<Vec<DeclaredTheft>, StoreError> {
    Ok(read(store, THEFTS, DECLARED)?.unwrap_or_default())
}

/// Records and logs an operator's declaration. It takes effect if another operator has made the same.
pub(crate) fn declare(machine: &mut Machine<'_>, theft: Theft) -> Result<Outcome, Stop> {
    let (by, at) = (machine.by.clone(), machine.stamp);
    if theft.since > at {
        return Err(Rejection::Malformed.into());
    }
    let mut thefts = declared(machine.reader())?;
    let mut proposals: Vec<Proposal> =
        read(machine.reader(), THEFTS, PROPOSED)?.unwrap_or_default();
    proposals.retain(|proposal| at < proposal.at.plus(CONFIRM_WITHIN));
    let own = || proposals.iter().filter(|proposal| proposal.by == by);
    if thefts.iter().any(|known| known.theft == theft)
        || own().any(|proposal| proposal.theft == theft)
    {
        return Ok(Outcome::Accepted);
    }
    let first = proposals.iter().position(|first| first.theft == theft);
    if first.is_none() && own().count() >= PROPOSALS_PER_OPERATOR {
        let limit = PROPOSALS_PER_OPERATOR;
        return Err(ChangeRejection::TooMany { limit }.into());
    }
    let digest = hash(HashTag::CommandKey, |e| {
        theft.encode(e).text(by.as_str());
    });
    machine.log(LeafContent::Enrolment { digest })?;
    if let Some(first) = first {
        proposals.remove(first);
        thefts.push(DeclaredTheft::new(theft, at));
        write(machine.store, THEFTS, DECLARED, &thefts)?;
    } else {
        proposals.push(Proposal { theft, by, at });
    }
    write(machine.store, THEFTS, PROPOSED, &proposals)?;
    Ok(Outcome::Accepted)
}

/// Gives a new partition the thefts that were declared before it was added.
pub(crate) fn inherit(
    machine: &mut Machine<'_>,
    mut thefts: Vec<DeclaredTheft>,
) -> Result<(), StoreError> {
    for own in declared(machine.reader())? {
        if !thefts.iter().any(|known| known.theft == own.theft) {
            thefts.push(own);
        }
    }
    write(machine.store, THEFTS, DECLARED, &thefts)
}

/// Returns whether a service has been declared stolen.
pub(crate) fn is_stolen(
    store: &dyn ReadStore,
    sender: Sender,
    name: &Name,
) -> Result<bool, StoreError> {
    Ok(declared(store)?
        .iter()
        .any(|known| known.theft.concerns(sender, name)))
}

/// Rejects an ending or a deletion from a stolen backend, of which its edge has not heard yet.
pub(crate) fn check_backend(machine: &Machine<'_>, backend: Option<&Name>) -> Result<(), Stop> {
    match backend {
        Some(name) if is_stolen(machine.reader(), Sender::Backend, name)? => {
            let reason = format!("backend {name} has been declared stolen");
            Err(BlockRejection::Malformed { reason }.into())
        }
        _ => Ok(()),
    }
}

/// Returns whether a stolen service sent an ending or a deletion that arrived at `at`.
pub(crate) fn is_void(
    thefts: &[DeclaredTheft],
    edge: &Name,
    backend: Option<&Name>,
    at: Timestamp,
) -> bool {
    thefts
        .iter()
        .any(|known| known.theft.covers(edge, backend, at))
}

/// Returns whether a thief may have sent the record at this place.
pub(crate) fn is_suspect(
    store: &dyn ReadStore,
    thefts: &[DeclaredTheft],
    (period, position): Place,
) -> Result<bool, StoreError> {
    if thefts.is_empty() {
        return Ok(false);
    }
    let key = position.session.to_be_bytes();
    let session: Option<SessionRow> = read(store, sessions(period), &key)?;
    Ok(session.is_some_and(|session| {
        let until = session.expires_at.plus(SESSION_GRACE);
        thefts
            .iter()
            .any(|theft| theft.may_have_stored(&session.edge, session.committed_at, until))
    }))
}

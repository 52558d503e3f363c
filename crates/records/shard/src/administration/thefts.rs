//! Lets two operators declare a backend or an edge stolen (docs/operators/theft.md, "A stolen
//! backend or edge").
//!
//! A declaration rewrites no record, ending or tombstone. Those name their sender and their time of
//! arrival, and are compared with the declared thefts whenever they are read. It only restricts, so
//! it takes effect at once, also during a freeze. Each partition counts its own two operators.

use bailiwick_envelope::authorisation::Authorisation;
use bailiwick_envelope::theft::{DeclaredTheft, Sender, Theft, TheftDeclaration};
use bailiwick_envelope::{Canonical, sha256};
use bailiwick_types::limits::SESSION_GRACE;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Name, Timestamp};
use serde::{Deserialize, Serialize};

use super::changes::CONFIRM_WITHIN;
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::{BlockRejection, ChangeRejection, Rejection};
use crate::state::rows::{Place, SessionRow, parse, read, write};
use crate::state::tables::{THEFTS, sessions};

const DECLARED: &[u8] = b"declared";
const PROPOSED: &[u8] = b"proposed";
/// The key of the number of declared thefts whose markers are in the log.
const ANNOUNCED: &[u8] = b"announced";
/// The key prefix of the operators' declarations.
const DECLARATIONS: &[u8] = b"by";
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

/// Records and logs an operator's declaration. It takes effect if another operator has made the
/// same.
pub(crate) fn declare(machine: &mut Machine<'_>, theft: Theft) -> Result<Outcome, Stop> {
    let by = machine.by.clone();
    let at = machine.stamp;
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
        log_markers(machine)?;
        return Ok(Outcome::Accepted);
    }

    let first = proposals
        .iter()
        .position(|proposal| proposal.theft == theft);
    if first.is_none() && own().count() >= PROPOSALS_PER_OPERATOR {
        let limit = PROPOSALS_PER_OPERATOR;
        return Err(ChangeRejection::TooMany { limit }.into());
    }

    let declaration = callers_declaration(machine, theft.clone());
    machine.log(declaration.leaf())?;
    keep_declaration(machine, &declaration)?;

    if let Some(first) = first {
        proposals.remove(first);
        thefts.push(DeclaredTheft::new(theft, at));
        write(machine.store, THEFTS, DECLARED, &thefts)?;
    } else {
        proposals.push(Proposal { theft, by, at });
    }

    write(machine.store, THEFTS, PROPOSED, &proposals)?;
    log_markers(machine)?;
    Ok(Outcome::Accepted)
}

/// Logs the markers that the home group's log lacks, by which approvers learn of thefts. That
/// includes the thefts that were stored without a marker.
fn log_markers(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    if machine.state.shard.partition != 0 || !machine.has(Feature::DoubtfulRecords)? {
        return Ok(());
    }
    let thefts = declared(machine.reader())?;
    let announced: u64 = read(machine.reader(), THEFTS, ANNOUNCED)?.unwrap_or_default();
    for (theft, count) in thefts.iter().zip(1_u64..).skip(announced as usize) {
        machine.log(theft.leaf())?;
        write(machine.store, THEFTS, ANNOUNCED, &count)?;
    }
    Ok(())
}

fn callers_declaration(machine: &Machine<'_>, theft: Theft) -> TheftDeclaration {
    TheftDeclaration::new(theft, machine.by.clone(), machine.state.origin.clone())
}

fn keep_declaration(
    machine: &mut Machine<'_>,
    declaration: &TheftDeclaration,
) -> Result<(), StoreError> {
    if !machine.has(Feature::TheftDeclarations)? {
        return Ok(());
    }
    let key = [DECLARATIONS, &sha256(&declaration.leaf().to_bytes()).0].concat();
    write(machine.store, THEFTS, &key, declaration)
}

/// Keeps the signature of an accepted declaration, so that edges can verify it. Operators can thus
/// also sign a theft again that was stored without signatures.
pub(super) fn keep_signature(
    machine: &mut Machine<'_>,
    theft: &Theft,
    signature: Authorisation,
) -> Result<(), StoreError> {
    let mut declaration = callers_declaration(machine, theft.clone());
    declaration.signature = Some(signature);
    keep_declaration(machine, &declaration)
}

/// Returns each operator's declarations, including those that no second operator has made.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn declarations(store: &dyn ReadStore) -> Result<Vec<TheftDeclaration>, StoreError> {
    store
        .scan_prefix(THEFTS, DECLARATIONS, usize::MAX)?
        .iter()
        .map(|(_, row)| parse(THEFTS, row))
        .collect()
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
    Ok(session.is_some_and(|session| thefts.iter().any(|theft| marks_session(theft, &session))))
}

/// Returns whether a thief may have sent records of this session.
pub(super) fn marks_session(theft: &DeclaredTheft, session: &SessionRow) -> bool {
    let until = session.expires_at.plus(SESSION_GRACE);
    theft.may_have_stored(&session.edge, session.committed_at, until)
}

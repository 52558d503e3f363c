//! Accepts new requests and holds. Only an enrolled intake service may enter them, in its own name
//! or for a person whom it has authenticated. The shard stores both names, and neither the service
//! nor the person may then decide on the entry.
//!
//! The shard cannot check that the service really authenticated the person. However, no other
//! caller may enter in another's name, and the service's claim is recorded in the audit log.

use bailiwick_envelope::change::EnteredFor;
use bailiwick_envelope::extensions::RequestExtensions;
use bailiwick_envelope::hold::HoldOrder;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::order::SealedFile;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_types::limits::REQUEST_LIFETIME;
use bailiwick_types::store::StoreError;
use bailiwick_types::{Digest, Name};

use super::submission;
use crate::administration::enrolment::{Kind, check_service, find, is_service};
use crate::cases::{extensions, hold_rows, request_rows};
use crate::compat::Feature;
use crate::holds;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::payloads::SubmittedOrder;
use crate::rejection::RequestRejection;
use crate::state::tables::ENTERED_FOR;

/// Enters a hold from an intake service. Entering the same one again returns its current state.
pub(crate) fn enter_hold(
    machine: &mut Machine<'_>,
    order: HoldOrder,
    origin: HoldOrigin,
) -> Result<Outcome, Stop> {
    let id = order.id();
    let person = order.entered_by.clone();
    if let Some(row) = hold_rows::load(machine.reader(), id)? {
        return Ok(holds::hold_outcome(&row));
    }
    check_person(machine, &person)?;
    let outcome = holds::store_new_hold(machine, order, origin)?;
    log_person(machine, id.0, person)?;
    Ok(outcome)
}

/// Enters an order with its files, whose numbers must be below `file_limit`. Entering the same
/// order again returns its current state.
pub(crate) fn enter_order(
    machine: &mut Machine<'_>,
    order: SubmittedOrder,
    files: &[SealedFile],
    file_limit: u8,
    list: Option<&RequestExtensions>,
) -> Result<Outcome, Stop> {
    let request = &order.request;
    let id = request.id();
    let person = request.entered_by.clone();
    if let Some(row) = request_rows::load(machine.reader(), &id)? {
        return Ok(submission::request_outcome(id, &row));
    }

    check_person(machine, &person)?;
    let latest = machine.stamp.plus(REQUEST_LIFETIME);
    if request.not_after > latest {
        return Err(RequestRejection::Lifetime { latest }.into());
    }

    submission::check_files(files, file_limit)?;
    let rules = extensions::check(machine, request, list)?;
    let outcome = submission::take_order(machine, order, &rules)?;
    extensions::keep(machine, &id, list)?;
    submission::keep_files(machine, &id, files)?;
    log_person(machine, id.0, person)?;
    Ok(outcome)
}

/// Stores and logs which service entered a request or hold in a person's name.
fn log_person(machine: &mut Machine<'_>, id: [u8; 32], person: Name) -> Result<(), StoreError> {
    if person != machine.by {
        let service = machine.by.clone();
        let name = service.as_str().as_bytes();
        machine.store.put(ENTERED_FOR, &id, name)?;
        machine.log(LeafContent::EnteredFor(Box::new(EnteredFor {
            entry: Digest(id),
            person,
            service,
        })))?;
    }
    Ok(())
}

/// Checks that the caller is enrolled for intake, and acts for itself or for a person. Nobody may
/// act for a service, and only a service may act for a clerk who has her own enrolment.
fn check_person(machine: &Machine<'_>, person: &Name) -> Result<(), Stop> {
    check_service(machine)?;
    let store = machine.reader();
    let by = &machine.by;
    if person == by || find(store, Kind::Intake, person)?.is_none() {
        return Ok(());
    }
    if machine.has(Feature::EnrolledClerks)?
        && is_service(store, by)?
        && !is_service(store, person)?
    {
        return Ok(());
    }
    let entered_by = person.clone();
    let by = by.clone();
    Err(RequestRejection::OtherPerson { entered_by, by }.into())
}

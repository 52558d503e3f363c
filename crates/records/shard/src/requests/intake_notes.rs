//! Stores and reads intake's [notes](bailiwick_policy::intake_note) about requests.
//!
//! Aliases are kept with the order's files. An extension of secrecy is kept under its case, because
//! it covers every request with the same authority and reference.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_policy::intake_note::{Aliases, INTAKE_NOTE_FILE, IntakeNote};
use bailiwick_types::limits::NOTICE_AWAITED;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{HoldId, RequestId, Timestamp};

use super::triage::illegal_event;
use crate::administration::enrolment::check_service;
use crate::cases::hold_rows;
use crate::cases::order_files::part_key;
use crate::cases::request_rows::{self, has_entered, order_digest};
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::rejection::{CaseRejection, RequestRejection};
use crate::report::further_parts;
use crate::state::rows::{parse, write};
use crate::state::tables::{FILES, NOTICES};

/// Checks and stores a note from an enrolled intake service.
pub(crate) fn store_note(
    machine: &mut Machine<'_>,
    id: RequestId,
    note: Option<IntakeNote>,
) -> Result<Outcome, Stop> {
    let is_further_part =
        note == Some(IntakeNote::FurtherPart) && machine.has(Feature::OrdersCountedOnce)?;
    if is_further_part && hold_rows::load(machine.reader(), HoldId(id.0))?.is_some() {
        check_service(machine)?;
        further_parts::mark(machine, &id.0, None)?;
        return Ok(Outcome::Accepted);
    }

    let row = request_rows::load(machine.reader(), &id)?.ok_or(RequestRejection::Unknown(id))?;
    check_service(machine)?;
    let request = &row.request;
    match note.ok_or(RequestRejection::Files)? {
        IntakeNote::Aliases(aliases) => {
            if !has_entered(machine.reader(), &id.0, &request.entered_by, &machine.by)? {
                return Err(CaseRejection::Person(machine.by.clone()).into());
            }

            let state = row.state_at(machine.stamp);
            if !state.is_open() {
                return Err(illegal_event(state, "keep a file").into());
            }
            if !fits_scope(request, &aliases) {
                return Err(RequestRejection::Files.into());
            }

            write(
                machine.store,
                FILES,
                &part_key(&id, INTAKE_NOTE_FILE, 0),
                &aliases,
            )?;
        }
        IntakeNote::SecretUntil(until) => {
            // Each service has its own row, so that none can cancel another's extension.
            let mut key = extension_prefix(request);
            key.extend(machine.by.as_str().as_bytes());
            let until = until.min(machine.stamp.plus(NOTICE_AWAITED));
            write(machine.store, NOTICES, &key, &until)?;
        }
        IntakeNote::FurtherPart if is_further_part => {
            further_parts::mark(machine, &id.0, Some(request))?;
        }
        // In a stored log, this note counts as a file that does not decode.
        IntakeNote::FurtherPart => return Err(RequestRejection::Files.into()),
    }

    Ok(Outcome::Accepted)
}

/// Returns whether the aliases divide a scope's pseudonyms into users who have one for each key.
fn fits_scope(request: &DisclosureRequest, aliases: &Aliases) -> bool {
    let subjects: BTreeSet<_> = request.scope.iter().map(|line| &line.subject).collect();
    let mut counts: BTreeMap<_, u16> = BTreeMap::new();
    for subject in &subjects {
        *counts
            .entry(aliases.get(*subject).unwrap_or(subject))
            .or_default() += 1;
    }

    counts
        .values()
        .all(|count| *count == request.pseudonym_keys())
        && aliases.iter().all(|(alias, first)| {
            subjects.contains(alias) && subjects.contains(first) && !aliases.contains_key(first)
        })
}

fn extension_prefix(request: &DisclosureRequest) -> Vec<u8> {
    [order_digest(request), request.id().0].concat()
}

/// Returns the end of the extended secrecy of a request's case, if that is after `now`.
pub(crate) fn extended_until(
    store: &dyn ReadStore,
    request: &DisclosureRequest,
    now: Timestamp,
) -> Result<Option<Timestamp>, StoreError> {
    let mut latest = now;
    for (_, until) in store.scan_prefix(NOTICES, &order_digest(request), usize::MAX)? {
        latest = latest.max(parse(NOTICES, &until)?);
    }
    Ok((now < latest).then_some(latest))
}

/// Deletes the extensions that were stated for a request.
pub(crate) fn forget_extensions(
    machine: &mut Machine<'_>,
    request: &DisclosureRequest,
) -> Result<(), StoreError> {
    let prefix = extension_prefix(request);
    for (key, _) in machine.reader().scan_prefix(NOTICES, &prefix, usize::MAX)? {
        machine.store.delete(NOTICES, &key)?;
    }
    Ok(())
}

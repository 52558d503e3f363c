//! Accepts a new request. The shard checks it against its own state, fixes the selection of its
//! records, and logs both. A corrected request replaces the earlier generations of the same order.

use std::collections::BTreeSet;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::case::RecallReason;
use bailiwick_envelope::change::LoggedOrder;
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::extensions::CarryRules;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::order::{FILES_BYTES, SealedDocument, SealedFile};
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::ticket::OrderTicket;
use bailiwick_policy::lifecycle::{Event, first_state};
use bailiwick_types::RequestId;
use bailiwick_types::limits::SELECTION_RECORDS;
use bailiwick_types::store::StoreError;

use super::parts::{join, store_entries};
use super::search_gaps::is_unsearchable;
use super::selection::{SelectedRecords, find_records};
use super::{OPEN_REQUEST_LIMIT, empty, load_now, recall, save, save_with};
use crate::administration::enrolment::{Kind, find};
use crate::administration::pseudonym_keys;
use crate::cases::case_row::CaseRow;
use crate::cases::deletions;
use crate::cases::request_rows::order_digest;
use crate::compat::{Feature, has_feature};
use crate::keys::certificates::{certificate_number, period};
use crate::keys::rosters;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitioning::count;
use crate::partitioning::roots::log_roots;
use crate::payloads::SubmittedOrder;
use crate::period_end;
use crate::records::stored_blocks;
use crate::rejection::{PartitionRejection, RequestRejection};
use crate::report::tally;
use crate::state::rows::{CertificateRow, RequestRow, array, corrupt, read_required};
use crate::state::tables::{
    CERTIFICATES, DOCUMENTS, FILES, ORDERS, REQUEST_NUMBERS, REQUESTS, copy_key,
};

/// The maximum total size of the encrypted copies of an order's document: 200 KiB for each of 14
/// approvers.
const COPIES_BYTES: usize = 14 * 200 * 1024;
/// The maximum number of stored requests for one case. It is limited because a correction is
/// compared with all of them.
pub(super) const CASE_REQUESTS: usize = 4096;

/// Checks, logs and stores a request with its order. The caller has already checked who entered it.
pub(crate) fn take_order(
    machine: &mut Machine<'_>,
    order: SubmittedOrder,
    rules: &CarryRules,
) -> Result<Outcome, Stop> {
    let SubmittedOrder {
        request,
        ticket,
        documents,
        parts,
    } = order;
    let rd = request.id();
    machine.check_not_frozen()?;

    let partitions = count(machine.reader())?;
    if partitions > 1
        && request.purpose == Purpose::Search
        && !machine.has(Feature::PartitionedSearches)?
    {
        return Err(PartitionRejection::Search.into());
    }

    if (partitions > 1) != parts.is_some() {
        return Err(PartitionRejection::Missing.into());
    }

    check_request(machine, &request)?;
    check_policies(machine, &request)?;
    let case = check_order(machine, &request, ticket, &documents)?;
    check_recipient(machine, &request)?;

    let joined = match &parts {
        Some(parts) => Some(join(machine, &rd, &request, parts)?),
        None => None,
    };

    check_room(machine)?;
    check_reference(machine, &request)?;
    let found = match (joined, parts) {
        (Some(found), Some(parts)) => {
            log_roots(machine, parts.roots)?;
            found
        }
        _ => {
            let spent = period_end::find_spent_periods(machine, &request.scope)?;
            let found = find_records(machine, &rd, &request, rules, &spent)?;
            store_entries(machine, &rd, &found)?;
            found
        }
    };

    supersede(machine, &request)?;
    let row = store_request(machine, *request, rules, found, case, documents)?;
    Ok(request_outcome(rd, &row))
}

/// Checks that an order's files are within the size limit, and that their numbers are ascending and
/// below `limit`.
pub(crate) fn check_files(files: &[SealedFile], limit: u8) -> Result<(), RequestRejection> {
    let length: usize = files.iter().map(|file| file.sealed.len()).sum();
    let are_numbered = files.is_sorted_by(|a, b| a.number < b.number);
    let are_known = files.iter().all(|file| file.number < limit);
    if length <= FILES_BYTES && are_numbered && are_known {
        Ok(())
    } else {
        Err(RequestRejection::Files)
    }
}

/// Stores an order's files. They are kept for as long as the copies of the order.
pub(crate) fn keep_files(
    machine: &mut Machine<'_>,
    rd: &RequestId,
    files: &[SealedFile],
) -> Result<(), StoreError> {
    for file in files {
        let key = [&rd.0[..], &[file.number]].concat();
        machine.store.put(FILES, &key, &file.sealed)?;
    }
    Ok(())
}

/// Checks that the request names the shard's policy for the jurisdiction that keeps the records. If
/// another state issued the order, each approver checks that state's policy itself.
fn check_policies(machine: &Machine<'_>, request: &DisclosureRequest) -> Result<(), Stop> {
    let (policy, _) = machine.state.policy.ok_or(RequestRejection::NoPolicy)?;
    let forum_matches = request.forum != request.jurisdiction || request.forum_policy == policy;
    if forum_matches && request.custody_policy == policy {
        Ok(())
    } else {
        Err(RequestRejection::Policy { policy }.into())
    }
}

/// Checks that each approver of one unexpired certificate has a copy of the request's document, and
/// that the ticket names the request's forum and authority. Returns the order's new row.
fn check_order(
    machine: &Machine<'_>,
    request: &DisclosureRequest,
    ticket: Option<OrderTicket>,
    documents: &[SealedDocument],
) -> Result<CaseRow, Stop> {
    let first = documents.first().ok_or(RequestRejection::Copies)?;
    let number = certificate_number(machine.reader(), &first.certificate)?
        .ok_or(RequestRejection::Copies)?;
    let row: CertificateRow = read_required(machine.reader(), CERTIFICATES, &number.to_be_bytes())?;
    let body = &row.certificate.body;
    let members: Vec<_> = body
        .members()
        .map(|(role, member)| (role, member.slot))
        .collect();
    let copies = documents.iter().map(|copy| (copy.role, copy.slot));

    let is_same_document = |copy: &SealedDocument| {
        copy.certificate == first.certificate && copy.digest == request.documents
    };
    let length: usize = documents.iter().map(|copy| copy.sealed.len()).sum();
    let is_complete = members.iter().copied().eq(copies) && documents.iter().all(is_same_document);
    if !is_complete || machine.stamp >= body.not_after || length > COPIES_BYTES {
        return Err(RequestRejection::Copies.into());
    }
    if let Some(ticket) = &ticket
        && (ticket.forum, &ticket.authority) != (request.forum, &request.authority)
    {
        return Err(RequestRejection::Ticket.into());
    }

    Ok(CaseRow::new(number, members, ticket))
}

pub(crate) fn request_outcome(request: RequestId, row: &RequestRow) -> Outcome {
    Outcome::RequestLogged {
        request,
        selection: row.selection.id(),
        count: row.selection.count,
        state: row.state,
    }
}

fn check_request(machine: &Machine<'_>, request: &DisclosureRequest) -> Result<(), Stop> {
    if request.jurisdiction != machine.state.shard.jurisdiction {
        return Err(RequestRejection::OtherJurisdiction.into());
    }
    if request.generation == 0 {
        return Err(RequestRejection::Generation.into());
    }

    let not_after = request.not_after;
    if not_after <= machine.stamp {
        return Err(RequestRejection::Lapsed { not_after }.into());
    }

    let cap = request.cap;
    let limit = SELECTION_RECORDS;
    if cap == 0 || cap > limit {
        return Err(RequestRejection::Cap { cap, limit }.into());
    }

    // A search names numbers and addresses under the first key, whichever key their records have.
    if request.purpose != Purpose::Search {
        pseudonym_keys::check_scope(machine, &request.scope, request.pseudonym_keys())?;
    }

    Ok(())
}

/// Checks that the recipient is enrolled with exactly the key and certificate that the request
/// names.
fn check_recipient(machine: &Machine<'_>, request: &DisclosureRequest) -> Result<(), Stop> {
    let named = &request.recipient;
    match find(machine.reader(), Kind::Recipient, &named.name)? {
        Some(Enrolment::Recipient {
            key, certificate, ..
        }) if key == named.key && certificate == named.certificate => Ok(()),
        _ => Err(RequestRejection::Recipient(named.name.clone()).into()),
    }
}

/// Rejects a new request if too many are open. Timers make room by closing the requests that have
/// lapsed.
fn check_room(machine: &Machine<'_>) -> Result<(), RequestRejection> {
    let limit = OPEN_REQUEST_LIMIT;
    if machine.state.open_requests < limit {
        Ok(())
    } else {
        Err(RequestRejection::TooManyOpen { limit })
    }
}

/// Rejects a request if [`CASE_REQUESTS`] others share its authority and reference, because a
/// correction would then miss some of them.
fn check_reference(machine: &Machine<'_>, request: &DisclosureRequest) -> Result<(), Stop> {
    let store = machine.reader();
    let kept = store.scan_prefix(ORDERS, &order_digest(request), CASE_REQUESTS)?;
    if kept.len() >= CASE_REQUESTS && has_feature(store, Feature::ReferenceLimit)? {
        let limit = CASE_REQUESTS;
        return Err(RequestRejection::TooManyWithReference { limit }.into());
    }
    Ok(())
}

/// Makes a corrected request replace the earlier generations of the same order that are not being
/// released yet, which voids their decisions. A case may have one order per suspect, so requests
/// that share a subject with the correction are the ones replaced.
fn supersede(machine: &mut Machine<'_>, request: &DisclosureRequest) -> Result<(), StoreError> {
    if request.generation == 1 {
        return Ok(());
    }

    let order = order_digest(request);
    let subjects: BTreeSet<_> = request.scope.iter().map(|line| line.subject).collect();
    let rows = machine
        .reader()
        .scan_prefix(ORDERS, &order, CASE_REQUESTS)?;

    let mut earlier = Vec::new();
    for (_, rd) in rows {
        let rd = RequestId(array(ORDERS, &rd)?);
        // Apply passed deadlines first, so that a request that has already lapsed is not marked as
        // replaced.
        earlier.push(load_now(machine, &rd)?.ok_or_else(|| corrupt(REQUESTS))?);
    }

    // A search and the follow-up request about the subject that it found never replace each other.
    let is_search = |request: &DisclosureRequest| request.purpose == Purpose::Search;
    earlier.retain(|row| is_search(&row.request) == is_search(request));

    let shares_subject = |row: &RequestRow| {
        row.request
            .scope
            .iter()
            .any(|line| subjects.contains(&line.subject))
    };

    // If no earlier request shares a subject, the correction changed the subject. It is then
    // unknown which request it corrects, so all are replaced.
    if earlier.iter().any(shares_subject) {
        earlier.retain(shares_subject);
    }

    for mut row in earlier {
        if row.request.generation < request.generation && row.apply_event(Event::Superseded) {
            tally::hand_over(machine, &row.request, request)?;
            save(machine, &row)?;
            let reason = RecallReason::Superseded(request.generation).to_string();
            recall::log(machine, row.request.id(), &reason)?;
        }
    }

    Ok(())
}

fn store_request(
    machine: &mut Machine<'_>,
    request: DisclosureRequest,
    rules: &CarryRules,
    found: SelectedRecords,
    case: CaseRow,
    copies: Vec<SealedDocument>,
) -> Result<RequestRow, StoreError> {
    let rd = request.id();
    stored_blocks::log(machine)?;
    let leaf_index = machine.log(LeafContent::Request { request: rd })?;

    if let Some(ticket) = &case.ticket {
        machine.log(LeafContent::Order(Box::new(LoggedOrder {
            request: rd,
            // A scope has at most 256 lines.
            subjects: request.subject_count() as u16,
            ticket: ticket.clone(),
        })))?;
    }

    machine.log(LeafContent::Selection(found.selection.clone()))?;
    machine.state.requests += 1;
    let number = machine.state.requests;

    let mut rosters = Vec::new();
    for period_number in &found.periods {
        let period = period(machine.reader(), *period_number)?;
        let certificate = period.certificate_number;
        let roster = rosters::number_at(machine.reader(), certificate, machine.stamp)?;
        rosters.push((period.certificate, roster));
    }
    rosters.sort();
    rosters.dedup();

    period_end::compat::rescan_for_request(machine, &found.periods)?;

    let order = order_digest(&request);
    let mut row = RequestRow {
        number,
        request,
        state: first_state(found.selection.count, case.ticket.is_some()),
        logged_at: machine.stamp,
        leaf_index,
        selection: found.selection,
        rosters,
        periods: found.periods,
        decisions: Vec::new(),
        releases: Vec::new(),
        member_refusals: Vec::new(),
        refusal: None,
        delivered: None,
    };
    if row.is_empty() {
        let has_skipped =
            found.has_unsearchable_part || is_unsearchable(machine.reader(), &row.request)?;
        empty::begin(machine, &mut row, &case, has_skipped)?;
    }

    machine
        .store
        .put(REQUEST_NUMBERS, &number.to_be_bytes(), &rd.0)?;

    let order_key = [&order[..], &number.to_be_bytes()].concat();
    machine.store.put(ORDERS, &order_key, &rd.0)?;
    tally::receive(machine, &row, case.ticket.as_ref(), rules, &found.empty)?;

    for copy in copies {
        let key = copy_key(&rd, copy.role, copy.slot);
        machine.store.put(DOCUMENTS, &key, &copy.to_bytes())?;
    }

    save_with(machine, &row, case)?;
    period_end::request_begins(machine, &row)?;
    deletions::request_logged(machine, &row)?;
    Ok(row)
}

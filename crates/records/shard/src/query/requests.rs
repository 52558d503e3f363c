//! Queries about requests: their states, the orders that approvers must read, and the records that
//! were selected for them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::case::{Awaited, CaseView, OrderForMember, RequestView};
use bailiwick_envelope::evidence::{Ciphertexts, Evidence, FoundRecords};
use bailiwick_envelope::found::FOUND_FILE;
use bailiwick_envelope::index::{IndexedSubject, ShownSubject};
use bailiwick_envelope::order::{SealedDocument, SealedFile};
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_envelope::search::SearchToken;
use bailiwick_envelope::statement::CaseStatement;
use bailiwick_policy::is_same_reference;
use bailiwick_types::limits::MESSAGE_BYTES;
use bailiwick_types::store::{ReadStore, StoreError, Table};
use bailiwick_types::{
    Digest, Name, RequestId, RequestState, Role, SelectionId, ShardId, SubjectPseudonym, Timestamp,
};
use serde::de::DeserializeOwned;

use super::{shard_info, state};
use crate::cases;
use crate::cases::case_row::CaseRow;
use crate::cases::order_files::{PARTS_MARK, part_key};
use crate::keys::certificates as certificate_rows;
use crate::records::indexes;
use crate::requests::{
    self as request_rows, awaited, decisions, evidence as pages, order_endings, parts, searches,
    triage_row,
};
use crate::state::PAGE;
use crate::state::rows::{RequestRow, array, corrupt, parse, read_required, rows_between};
use crate::state::tables::{DOCUMENTS, FILES, OPEN_REQUESTS, REQUEST_NUMBERS, REQUESTS, copy_key};
use crate::view::ReleaseQuorum;

/// An upper bound in bytes on the proofs for one subject in an index, or for one erasure.
const PROOF_BYTES: usize = 4096;
/// The estimated size in bytes of a record or an entry in an index, which is less than two hashes.
const RECORD_BYTES: usize = 48;
/// The minimum number of leading digits by which a request's id may be abbreviated.
pub(super) const MIN_ID_PREFIX_DIGITS: usize = 8;
/// The approximate maximum number of rows read for one query about the periods' indexes.
const MAX_INDEX_ROWS_READ: usize = 100_000;

/// Returns a request with its state at `now`, or `None` if it is unknown.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn request(
    store: &dyn ReadStore,
    id: RequestId,
    now: Timestamp,
) -> Result<Option<RequestView>, StoreError> {
    cases::request_rows::load(store, &id)?
        .map(|row| request_view(store, id, row, now))
        .transpose()
}

/// Returns only the state that [`request`] would report at `now`, or `None` if the request is
/// unknown.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn request_state(
    store: &dyn ReadStore,
    id: RequestId,
    now: Timestamp,
) -> Result<Option<RequestState>, StoreError> {
    Ok(request_rows::load_at(store, &id, now)?.map(|(row, _)| row.state_at(now)))
}

/// Returns the number of records in a request's selection, or `None` if the request is unknown.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn selected(store: &dyn ReadStore, id: RequestId) -> Result<Option<u32>, StoreError> {
    Ok(cases::request_rows::load(store, &id)?.map(|row| row.selection.count))
}

/// Returns how many approvers must release their shares, and for how many key periods, before a
/// request's records can be opened. Returns `None` if the request is unknown.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn release_quorum(
    store: &dyn ReadStore,
    id: RequestId,
) -> Result<Option<ReleaseQuorum>, StoreError> {
    let Some(row) = cases::request_rows::load(store, &id)? else {
        return Ok(None);
    };
    let certificates = decisions::involved_certificates(store, &row)?;
    Ok(Some(ReleaseQuorum {
        periods: row.periods.len(),
        // A committee has at most 7 slots.
        members: Role::ALL
            .map(|role| decisions::highest_threshold(&certificates, role).min(7) as u8),
    }))
}

pub(super) fn request_view(
    store: &dyn ReadStore,
    id: RequestId,
    mut row: RequestRow,
    now: Timestamp,
) -> Result<RequestView, StoreError> {
    let mut case = triage_row::load(store, &id)?.filter(|case| case.ticket.is_some());
    if let Some(case) = &mut case {
        triage_row::pass_time(&mut row, case, now);
    }

    row.state = row.state_at(now);
    let certificates = decisions::involved_certificates(store, &row)?;

    // The policy requires an order and this request came without one, so show it as waiting for a
    // correction and not for reviewers.
    let lacks_order =
        case.is_none() && row.state == RequestState::InReview && decisions::demands_ticket(store)?;
    let awaited = if lacks_order {
        vec![Awaited::Correction(row.request.not_after)]
    } else {
        awaited::awaited_parties(&row, case.as_ref(), &certificates, now)
    };

    let mut awaited = match &case {
        Some(case) if row.state == RequestState::Incomplete => {
            awaited_after_statement(case, awaited)
        }
        _ => awaited,
    };

    if !row.state.is_open()
        && let Some(until) = request_rows::intake_notes::extended_until(store, &row.request, now)?
    {
        let until = case
            .as_ref()
            .map_or(until, |case| until.max(case.notice.secret_until));
        awaited.retain(|step| {
            !matches!(
                step,
                Awaited::Notice | Awaited::AuthorityNotice | Awaited::Secrecy(_)
            )
        });
        awaited.push(Awaited::Secrecy(until));
    }

    // The releases that clear a denial disclose nothing, and no reader may take them for records.
    let releases = if row.is_empty() {
        Vec::new()
    } else {
        row.releases.clone()
    };

    let about_order = match &case {
        Some(case) => order_endings::statements_since(store, case, row.leaf_index)?,
        None => Vec::new(),
    };

    Ok(RequestView {
        id,
        state: row.state,
        awaited,
        case: case.and_then(|case| case_view(&row, case, about_order)),
        rosters: row.roster_references(),
        request: row.request,
        logged_at: row.logged_at,
        selection: row.selection,
        decisions: row
            .decisions
            .into_iter()
            .map(|decision| decision.approval)
            .collect(),
        releases,
        member_refusals: row
            .member_refusals
            .into_iter()
            .map(|refusal| (refusal.role, refusal.slot, refusal.reason))
            .collect(),
        refusal: row.refusal,
    })
}

/// Shows an incomplete request as waiting for assessments instead of a correction, if no approver
/// has assessed it since a new statement such as a call-back. Until then it is unknown whether a
/// correction is needed. Only readers see this adjustment, because replicas store the result of
/// [`awaited::awaited_parties`] and that must not change.
fn awaited_after_statement(case: &CaseRow, awaited: Vec<Awaited>) -> Vec<Awaited> {
    let members = case.pending_assessors(RequestState::Incomplete);
    if members.len() < case.members.len() {
        return awaited;
    }
    members
        .into_iter()
        .map(|asked| Awaited::Assessment(asked.role, asked.slot))
        .chain(awaited)
        .filter(|party| !matches!(party, Awaited::Correction(_)))
        .collect()
}

fn case_view(row: &RequestRow, case: CaseRow, about_order: Vec<CaseStatement>) -> Option<CaseView> {
    Some(CaseView {
        decide_by: case.decide_by(row),
        ticket: case.ticket?,
        terms: case.terms,
        assessments: case
            .assessments
            .iter()
            .map(|stored| stored.assessment)
            .collect(),
        statements: case
            .statements
            .into_iter()
            .map(|known| known.statement)
            .chain(about_order)
            .collect(),
        panel: case.panel.into_iter().map(|known| known.vote).collect(),
    })
}

/// Returns a request's order for the approver named `member`, with the copy of the document that is
/// encrypted to it. Returns `None` if the request is unknown or the approver has no copy.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn order_for(
    store: &dyn ReadStore,
    id: RequestId,
    role: Role,
    member: &Name,
) -> Result<Option<OrderForMember>, StoreError> {
    let (Some(row), Some(case)) = (
        cases::request_rows::load(store, &id)?,
        triage_row::load(store, &id)?,
    ) else {
        return Ok(None);
    };

    for (seat_role, slot) in &case.members {
        if *seat_role != role {
            continue;
        }
        let found = certificate_rows::member(store, case.certificate, role, *slot, row.logged_at)?;
        if found.is_none_or(|found| found.name != *member) {
            continue;
        }

        // The copies are deleted a month after the request's end.
        let Some(copy) = store.get(DOCUMENTS, &copy_key(&id, role, *slot))? else {
            return Ok(None);
        };

        return Ok(Some(OrderForMember {
            generation: row.request.generation,
            sealed: SealedDocument::from_bytes(&copy).map_err(|_| corrupt(DOCUMENTS))?,
            request: row.request,
            ticket: case.ticket,
            logged_at: row.logged_at,
            turn: case.turn,
        }));
    }

    Ok(None)
}

/// Returns the encrypted files that came with a request's order, for one approver. Returns `None`
/// if the approver has no copy of the order.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn order_files(
    store: &dyn ReadStore,
    id: RequestId,
    role: Role,
    member: &Name,
) -> Result<Option<Vec<SealedFile>>, StoreError> {
    if order_for(store, id, role, member)?.is_none() {
        return Ok(None);
    }
    let mut files = Vec::new();
    let parts = [&id.0[..], &[PARTS_MARK]].concat();
    let small = (Bound::Included(&id.0[..]), Bound::Excluded(&parts[..]));
    for (key, sealed) in store.scan(FILES, small, usize::from(FOUND_FILE) + 1)? {
        files.push(SealedFile {
            number: *key.last().ok_or_else(|| corrupt(FILES))?,
            sealed: sealed.into(),
        });
    }
    Ok(Some(files))
}

/// Returns one part of a large file that came with a request's order, for one approver. Returns
/// `None` if there is no such part or the approver has no copy of the order.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn order_file_part(
    store: &dyn ReadStore,
    id: RequestId,
    (role, member): (Role, &Name),
    (number, part): (u8, u8),
) -> Result<Option<Vec<u8>>, StoreError> {
    if order_for(store, id, role, member)?.is_none() {
        return Ok(None);
    }
    store.get(FILES, &part_key(&id, number, part))
}

/// Returns up to `limit` requests that were logged after the request `after`, in log order, and
/// whether there are more. With `open_only`, it returns only those that are undecided at `now`. If
/// `after` is unknown, the list starts at the beginning.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn requests(
    store: &dyn ReadStore,
    after: Option<RequestId>,
    limit: usize,
    open_only: bool,
    now: Timestamp,
) -> Result<(Vec<RequestView>, bool), StoreError> {
    let after = match after {
        Some(id) => cases::request_rows::load(store, &id)?.map_or(0, |row| row.number),
        None => 0,
    };

    let table = if open_only {
        OPEN_REQUESTS
    } else {
        REQUEST_NUMBERS
    };

    let limit = limit.clamp(1, PAGE);
    let mut page = Vec::new();
    let after = after.to_be_bytes().to_vec();
    for found in rows_between(store, table, after, None, PAGE) {
        let (_, id_bytes) = found?;
        let id = RequestId(array(table, &id_bytes)?);
        let row: RequestRow = read_required(store, REQUESTS, &id_bytes)?;
        if open_only && !row.state_at(now).is_pending() {
            continue;
        }
        if page.len() == limit {
            return Ok((page, true));
        }

        page.push(request_view(store, id, row, now)?);
    }

    Ok((page, false))
}

/// Returns the latest `limit` requests that are about one of these subjects or belong to the order
/// with this digest, oldest first. It also returns whether there are older ones.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn requests_about(
    store: &dyn ReadStore,
    subjects: &[SubjectPseudonym],
    order: Option<Digest>,
    limit: usize,
    now: Timestamp,
) -> Result<(Vec<RequestView>, bool), StoreError> {
    let order_requests = match order {
        Some(order) => triage_row::requests_of_order(store, order)?,
        None => BTreeSet::new(),
    };
    if subjects.is_empty() {
        let rows = order_requests
            .iter()
            .map(|id| read_required(store, REQUESTS, &id.0));
        return latest_views(store, rows, limit, now);
    }
    let is_asked = |line: &ScopeLine| subjects.contains(&line.subject);
    let rows = requests_where(store, |id, row| {
        order_requests.contains(id) || row.request.scope.iter().any(is_asked)
    });
    latest_views(store, rows, limit, now)
}

/// Finds requests by a `name` that a person has typed. A request matches if `name` is its case
/// reference, or is a prefix of its id with at least 8 digits. If `recipient` is given, only that
/// recipient's requests match.
///
/// Returns the latest `limit` matches, oldest first, and whether there are older ones.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn requests_named(
    store: &dyn ReadStore,
    name: &str,
    recipient: Option<&Name>,
    limit: usize,
    now: Timestamp,
) -> Result<(Vec<RequestView>, bool), StoreError> {
    let prefix = name.to_ascii_lowercase();
    let may_be_id = prefix.len() >= MIN_ID_PREFIX_DIGITS;
    let rows = requests_where(store, |id, row| {
        let request = &row.request;
        let may_read = recipient.is_none_or(|recipient| request.recipient.name == *recipient);
        let is_named = is_same_reference(&request.reference, name)
            || (may_be_id && id.to_string().starts_with(&prefix));
        may_read && is_named
    });
    latest_views(store, rows, limit, now)
}

/// Iterates over all rows of a table that is keyed by request id. One scan is several times as fast
/// as a lookup for each request.
pub(super) fn by_request<T: DeserializeOwned>(
    store: &dyn ReadStore,
    table: Table,
) -> impl Iterator<Item = Result<(RequestId, T), StoreError>> {
    rows_between(store, table, Vec::new(), None, PAGE).map(move |row| {
        let (key, value) = row?;
        Ok((RequestId(array(table, &key)?), parse(table, &value)?))
    })
}

/// Iterates over the requests that match `is_asked`, ordered by id.
fn requests_where(
    store: &dyn ReadStore,
    is_asked: impl Fn(&RequestId, &RequestRow) -> bool,
) -> impl Iterator<Item = Result<RequestRow, StoreError>> {
    by_request(store, REQUESTS).filter_map(move |found| {
        found
            .map(|(id, row)| is_asked(&id, &row).then_some(row))
            .transpose()
    })
}

/// Returns the views of the latest `limit` of these requests, oldest first, and whether any were
/// left out.
fn latest_views(
    store: &dyn ReadStore,
    rows: impl Iterator<Item = Result<RequestRow, StoreError>>,
    limit: usize,
    now: Timestamp,
) -> Result<(Vec<RequestView>, bool), StoreError> {
    let limit = limit.clamp(1, PAGE);
    let mut found = BTreeMap::new();
    let mut more = false;
    for row in rows {
        let row = row?;
        found.insert(row.number, row);
        if found.len() > limit {
            found.pop_first();
            more = true;
        }
    }

    let views = found
        .into_values()
        .map(|row| request_view(store, row.request.id(), row, now))
        .collect::<Result<_, _>>()?;
    Ok((views, more))
}

/// Returns evidence for approvers about up to `limit` records (at most 1,024) of a request's
/// selection, starting at index `from`. Returns `None` if the request is unknown.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn evidence(
    store: &dyn ReadStore,
    id: RequestId,
    from: u32,
    limit: u32,
) -> Result<Option<Evidence>, StoreError> {
    let (Some(state), Some(_)) = (state(store)?, store.get(REQUESTS, &id.0)?) else {
        return Ok(None);
    };
    pages::evidence(store, state.shard, &id, from, limit).map(Some)
}

/// Returns up to `limit` records (at most 1,024) of a request's selection for its recipient,
/// starting at index `from`. Each has its search token and details. Returns `None` if the request
/// is unknown or has no release in force.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn whole_records(
    store: &dyn ReadStore,
    id: RequestId,
    from: u32,
    limit: u32,
) -> Result<Option<Ciphertexts>, StoreError> {
    load_released(store, id)?
        .map(|(shard, _)| pages::whole_records(store, shard, &id, from, limit))
        .transpose()
}

/// Returns the records that have these search tokens. Each token comes with the index of the entry
/// in this group's part of the search's selection for which it was made. Returns `None` if the
/// request is unknown, is not a search, or has no release in force. Only the home group knows about
/// the release, so a caller that reads another partition must ask it first.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn records_of_tokens(
    store: &dyn ReadStore,
    id: RequestId,
    tokens: &[(u32, SearchToken)],
) -> Result<Option<FoundRecords>, StoreError> {
    page_of_tokens(store, id, tokens, 0)
}

/// Works like [`records_of_tokens`], but leaves out the first `skip` records.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn page_of_tokens(
    store: &dyn ReadStore,
    id: RequestId,
    tokens: &[(u32, SearchToken)],
    skip: usize,
) -> Result<Option<FoundRecords>, StoreError> {
    let Some(state) = state(store)? else {
        return Ok(None);
    };

    let request = match state.shard.partition {
        0 => load_released(store, id)?.map(|(_, row)| row.request),
        _ => searches::load_part_search(store, &id)?,
    };

    request
        .filter(|request| request.purpose == Purpose::Search)
        .map(|request| {
            searches::records_of_tokens(
                store,
                state.shard,
                state.last_stamp,
                &request,
                tokens,
                skip,
            )
        })
        .transpose()
}

/// Loads a request if it has a release in force, which means that it is being released or has been
/// disclosed and was not recalled.
fn load_released(
    store: &dyn ReadStore,
    id: RequestId,
) -> Result<Option<(ShardId, RequestRow)>, StoreError> {
    use RequestState as State;
    let (Some(state), Some(row)) = (state(store)?, cases::request_rows::load(store, &id)?) else {
        return Ok(None);
    };
    let is_in_force = matches!(
        row.state,
        State::Releasing | State::Disclosed | State::Delivered | State::Closed
    );
    Ok(is_in_force.then_some((state.shard, row)))
}

/// Returns the id of the selection that this group has fixed for a request, or `None` if there is
/// none yet. A partition other than the home group returns the id of its own part.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn frozen_selection(
    store: &dyn ReadStore,
    id: RequestId,
) -> Result<Option<SelectionId>, StoreError> {
    // A home group returns the whole selection even if it also has a part, because that is the one
    // which its leader logs.
    let is_home = shard_info(store)?.is_some_and(|info| info.shard.partition == 0);
    Ok(if is_home {
        cases::request_rows::load(store, &id)?.map(|row| row.selection.id())
    } else {
        parts::load_part(store, &id)?.map(|part| part.selection.id())
    })
}

/// Returns evidence for approvers about up to `limit` records (at most 1,024) that this group has
/// selected for a request, starting at index `from`. Returns `None` if it has not fixed a selection
/// or part yet.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn frozen_evidence(
    store: &dyn ReadStore,
    id: RequestId,
    from: u32,
    limit: u32,
) -> Result<Option<Evidence>, StoreError> {
    let (Some(state), Some(_)) = (state(store)?, frozen_selection(store, id)?) else {
        return Ok(None);
    };
    pages::evidence(store, state.shard, &id, from, limit).map(Some)
}

/// Returns the proven entries that the key periods' indexes have for subjects of a request, for an
/// approver that has read `size` leaves of the log. It answers as many of `asked`, in order, as fit
/// in half a message and in the limit on rows read.
///
/// Returns `None` if the request is unknown or the first subject cannot be shown. That happens if
/// the request does not ask about the subject, if there is no such index, or if an erasure of its
/// records was logged after those leaves.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn indexed(
    store: &dyn ReadStore,
    id: RequestId,
    asked: &[IndexedSubject],
    size: u64,
) -> Result<Option<Vec<ShownSubject>>, StoreError> {
    let Some(row) = cases::request_rows::load(store, &id)? else {
        return Ok(None);
    };

    let mut shown = Vec::new();
    let mut bytes = 0;
    let mut rows_read = 0;
    for wanted in asked {
        let Some((subject, rows)) =
            indexes::prove_entries(store, &row.request.scope, wanted, size)?
        else {
            break;
        };

        let erased: usize = subject
            .erasures
            .iter()
            .map(|erasure| erasure.entries.len())
            .sum();
        let hashes = 2 * subject.bucket.len() + subject.records.len() + erased;
        bytes += PROOF_BYTES * (1 + subject.erasures.len()) + RECORD_BYTES * hashes;
        rows_read += rows;
        shown.push(subject);

        if bytes > MESSAGE_BYTES / 2 || rows_read > MAX_INDEX_ROWS_READ {
            break;
        }
    }

    Ok((!shown.is_empty()).then_some(shown))
}

//! Read-only queries of a shard's state. Each is a pure function of one consistent view of the
//! store. None reads a clock, so the caller passes `now`.
//!
//! Queries about one area of the state are defined in that area's module and re-exported here, some
//! under longer names. For example, `next_erasure` is `period_end::next_erasure`. The vault's
//! authorisation decides who may run which query.

mod cases;
mod confirmations;
mod holds;
mod labels;
mod numbers;
mod overview;
mod requests;
mod stored_periods;

use std::ops::Bound;

use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::partition::HomeState;
use bailiwick_tlog::{self as tlog, Hash};
use bailiwick_types::store::{ReadStore, StoreError, prefix_end};
use bailiwick_types::{Digest, Role, SessionId, Slot};

use crate::administration::enrolment;
use crate::continuation;
use crate::keys::certificate_pages::certificate_view;
pub use crate::keys::certificate_pages::{
    certificate_page, lasting_certificates, newest_certificate_number, newest_certificates,
};
use crate::keys::certificates as certificate_rows;
pub use crate::keys::reserves::summaries as reserves;
use crate::log::{log_nodes, store_error};
pub use crate::partitions::part_evidence::{
    frozen_part, part_inputs, part_page, part_records, partition_root,
};
use crate::records::sessions;
use crate::state::PAGE;
use crate::state::rows::{DraftRow, ManifestRow, ShardState, parse, read, tail_u32};
use crate::state::tables::{CERTIFICATES, STATE, UNANSWERED, block_key, manifests, member_key};
use crate::view::{CertificateView, DraftView, ShardInfo};

pub use crate::administration::authorities::{find as authority, page as authorities};
pub use crate::administration::changes::{
    is_due as must_settle, pending_changes as changes, policy_statement as policy,
    settled_statement as settled_policy,
};
pub use crate::administration::consents::{deletion_obstacle, unfreeze_obstacle};
pub use crate::administration::enrolment::{
    all_enrolments as enrolments, is_service, revoked_enrolments,
};
pub use crate::administration::pseudonym_keys::schedule as pseudonym_keys;
pub use crate::administration::residency::{events as residency_events, status as residency};
pub use crate::administration::root::{extended_rosters, root, rosters as signer_rosters};
pub use crate::administration::theft_preview::preview as preview_theft;
pub use crate::administration::thefts::{declarations as theft_declarations, declared as thefts};
pub use crate::cases::hold_rows::{
    count_ending as holds_ending, load as hold, open_count as open_holds,
};
pub use crate::cases::request_rows::kept_by_requests;
pub use crate::compat::adopted::adopted as adopted_version;
pub use crate::ended_cases::{count as forgotten, is_due as must_forget};
pub use crate::log::{leaves, leaves_per_message, log_size};
pub use crate::losses::{all as losses, declared as declared_loss};
pub use crate::padding::padded;
pub use crate::partitioning::count as partitions;
pub use crate::partitioning::roots::sizes as partition_sizes;
pub use crate::partitioning::{layout, layout_history};
pub use crate::partitions::growth::layout_to_copy;
pub use crate::partitions::proofs::{policy_proof, unfreeze_proof};
pub use crate::partitions::signed_holds::{signed_hold, signed_holds};
pub use crate::period_end::{
    closing, dropped_periods, emptied_lasting_periods, has_dropped as is_dropped, is_lasting,
    next_erasure, overdue_keys, page as erasures, spent_periods,
};
pub use crate::records::block_tree::{blocks_root, is_due as must_cover_blocks, prove_block};
pub use crate::records::indexes::must_index;
pub use crate::records::last_address::last_address;
pub use crate::records::numbers::expiring::count as expiring_numbers;
pub use crate::records::numbers::unconfirmed::{
    acceptances as ending_acceptances, has_room as has_room_for_endings,
    is_due as must_confirm_endings, summary as unconfirmed_endings,
};
pub use crate::records::retracted::ids_in_effect as retractions_in_effect;
pub use crate::records::sessions::view as session;
pub use crate::records::stored_blocks::is_counted as counts_blocks;
pub use crate::report::further_parts::is_counted;
pub use crate::report::tally::quarter as report_period;
pub use crate::requests::awaiting_release;
pub use crate::requests::order_endings::ended_requests;
pub use crate::requests::timers::{is_due as is_timer_due, next_timer};
pub use crate::requests::triage_people::refused_clearance;
pub use crate::requests::triage_row::awaiting_assessment;
pub use crate::retention::account_deletions::{account_deletions, subject_deletions};
pub use crate::retention::partitioned::may_delete_until;
pub use crate::retention::purge::is_due as must_purge;
pub use crate::retention::retracted::next_due as due_retraction;
pub use crate::retention::retraction_holds::{ProtectedLines, is_reviewers_enquiry};
pub use crate::retention::retraction_size::{COUNTING_EFFORT, measure as measure_retraction};
pub use crate::retention::subject_records::kept_by_policy;
pub use crate::retention::view as retention;
pub use crate::retractions::{load as retraction, page as retractions, size as retraction_size};
pub use cases::{CasePage, CaseQuery, search_cases};
pub use confirmations::{confirmations, number_traces, record_blocks, unnamed_endings};
pub use holds::{held_evidence, holds, kept_by_holds, urgent_holds};
pub use labels::{labels, lines_with_records};
pub use numbers::{
    doubtful_endings, endable_subjects, number_ends, number_links, number_spans,
    subjects_with_numbers,
};
pub use overview::{ShardOverview, overview};
pub use requests::{
    evidence, frozen_evidence, frozen_selection, indexed, order_file_part, order_files, order_for,
    page_of_tokens, records_of_tokens, release_quorum, request, request_state, requests,
    requests_about, requests_named, selected, whole_records,
};
pub use stored_periods::{newest_committees, seat_successors, stored_periods};

pub use crate::cases::extensions::request_extensions;
pub use crate::requests::file_parts::{case_number_part, cover_note_part};
pub use crate::requests::history::history;
pub use crate::requests::objections::sealed_objection;
pub use crate::requests::search_gaps::{find_gaps, merge_gaps, search_gaps};

fn state(store: &dyn ReadStore) -> Result<Option<ShardState>, StoreError> {
    read(store, STATE, &[])
}

/// Returns the shard's identity, settings and counters, or `None` if it is not initialised.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn shard_info(store: &dyn ReadStore) -> Result<Option<ShardInfo>, StoreError> {
    Ok(state(store)?.map(|state| ShardInfo {
        cluster: state.cluster,
        shard: state.shard,
        origin: state.origin,
        policy: state.policy,
        frozen: state.frozen,
        last_stamp: state.last_stamp,
        records: state.records,
        phones: state.phones,
        sessions: state.sessions,
        requests: state.requests,
        leaves: state.leaves,
    }))
}

/// Returns the hash of a block's manifest, or `None` if the session has no such block.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn manifest_hash(
    store: &dyn ReadStore,
    sid: SessionId,
    block: u16,
) -> Result<Option<Digest>, StoreError> {
    let Some((period, session)) = sessions::locate_session(store, &sid)? else {
        return Ok(None);
    };
    let row: Option<ManifestRow> = read(store, manifests(period), &block_key(session, block))?;
    Ok(row.map(|row| row.manifest.hash()))
}

/// The number of most recent sessions that are searched for missing answers. It is more than all
/// edges may open during one session's lifetime.
const MAX_UNANSWERED_SCANNED: usize = 16_384;
/// The scan for sessions that an approver has not acknowledged stops after it has seen this many
/// expired ones.
const EXPIRED_IN_A_ROW: usize = 64;

/// Returns up to `limit` headers of the sessions that an approver has not answered and that have
/// not expired by log time. The newest come first, so that old sessions which it cannot answer
/// never hide new ones.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn unanswered_sessions(
    store: &dyn ReadStore,
    role: Role,
    slot: Slot,
    limit: usize,
) -> Result<Vec<SessionHeader>, StoreError> {
    let prefix = member_key(&[], role, slot, &[]);
    let Some(info) = shard_info(store)? else {
        return Ok(Vec::new());
    };

    let first = info.sessions.saturating_sub(MAX_UNANSWERED_SCANNED as u32);
    let from = member_key(&[], role, slot, &first.to_be_bytes());
    let end = prefix_end(&prefix);
    let to = end.as_deref().map_or(Bound::Unbounded, Bound::Excluded);
    let keys = (Bound::Included(&from[..]), to);
    let rows = store.scan(UNANSWERED, keys, MAX_UNANSWERED_SCANNED + 1)?;

    let mut headers = Vec::new();
    let mut expired = 0;
    for (key, value) in rows.iter().rev() {
        // Sessions expire roughly in the order of their numbers, so after many expired ones, all
        // older ones have expired too.
        if headers.len() == limit || expired == EXPIRED_IN_A_ROW {
            break;
        }

        let period = tail_u32(UNANSWERED, value)?;
        let number = tail_u32(UNANSWERED, key)?;
        let header = sessions::load_header(store, period, number)?;
        if header.body.expires_at > info.last_stamp {
            headers.push(header);
        } else {
            expired += 1;
        }
    }

    Ok(headers)
}

/// Returns all valid key certificates, oldest first.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn certificates(store: &dyn ReadStore) -> Result<Vec<CertificateView>, StoreError> {
    store
        .scan_prefix(CERTIFICATES, &[], PAGE)?
        .iter()
        .map(|(_, row)| certificate_view(store, parse(CERTIFICATES, row)?))
        .collect()
}

/// Returns the drafts of key certificates that are not valid yet, ordered by id.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn drafts(store: &dyn ReadStore) -> Result<Vec<DraftView>, StoreError> {
    let drafts = certificate_rows::drafts(store)?;
    if drafts.is_empty() {
        // This is the usual case. Returning early saves a read for callers that check after every
        // command.
        return Ok(Vec::new());
    }
    let Some(state) = state(store)? else {
        return Ok(Vec::new());
    };

    let view = |(draft, row): (_, DraftRow)| DraftView {
        draft,
        called_at: row.called_at,
        offered: row
            .offers
            .iter()
            .map(|(role, slot, _)| (*role, *slot))
            .collect(),
        body: certificate_rows::assemble_body(&row, state.shard.jurisdiction),
        signed: row
            .signatures
            .iter()
            .map(|(role, slot, _)| (*role, *slot))
            .collect(),
        plan: row.plan,
    };
    Ok(drafts.into_iter().map(view).collect())
}

/// Returns the part of a home group's state that the other partitions copy, or `None` if the shard
/// is not initialised.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn home_state(store: &dyn ReadStore) -> Result<Option<HomeState>, StoreError> {
    let Some(state) = state(store)? else {
        return Ok(None);
    };

    let mut home = HomeState {
        leaves: continuation::state_age(store, &state)?,
        edges: Vec::new(),
        intakes: Vec::new(),
        frozen: state.frozen,
    };
    for enrolled in enrolment::all_enrolments(store)? {
        match enrolled {
            Enrolment::Edge { name, key } => home.edges.push((name, key)),
            Enrolment::Intake { name } => home.intakes.push(name),
            // These are not copied, because only the home group authorises recipients and has the
            // rights panel.
            Enrolment::Recipient { .. }
            | Enrolment::Panel { .. }
            | Enrolment::PanelPasskey { .. } => {}
        }
    }

    Ok(Some(home))
}

/// Returns the root hash of the audit log's first `size` leaves, or `None` if the log is shorter.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn log_root(store: &dyn ReadStore, size: u64) -> Result<Option<Hash>, StoreError> {
    if size > log_size(store)? {
        return Ok(None);
    }
    tlog::root(&log_nodes(store), size)
        .map(Some)
        .map_err(store_error)
}

/// Returns the inclusion proof of leaf `index` in the tree of the first `size` leaves. Returns
/// `None` if the log is shorter than `size`, or the leaf is outside that tree.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn prove_inclusion(
    store: &dyn ReadStore,
    index: u64,
    size: u64,
) -> Result<Option<Vec<Hash>>, StoreError> {
    if index >= size || size > log_size(store)? {
        return Ok(None);
    }
    tlog::prove_inclusion(&log_nodes(store), index, size)
        .map(Some)
        .map_err(store_error)
}

/// Returns the proof that the log of `new_size` leaves extends the log of `old_size` leaves.
/// Returns `None` if the log is shorter than `new_size`, or `old_size` is the larger of the two.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn prove_consistency(
    store: &dyn ReadStore,
    old_size: u64,
    new_size: u64,
) -> Result<Option<Vec<Hash>>, StoreError> {
    if old_size > new_size || new_size > log_size(store)? {
        return Ok(None);
    }
    tlog::prove_consistency(&log_nodes(store), old_size, new_size)
        .map(Some)
        .map_err(store_error)
}

//! Continues a log under a new origin after it was restored with fewer leaves than had been
//! cosigned (docs/decisions/0013-new-log-origin.md).
//!
//! ```text
//! log --BeginAnew--> closed: no leaf, every command refused --SignContinuation, t of both roles--> new log:
//! genesis | continuation | roster updates | certificates | partitions | enrolments, policy | freeze
//! ```
//! Records, sessions, certificates and enrolments are kept. Requests are not, because an approver
//! releases only requests that it finds in the log that it follows. The new log starts frozen,
//! until an operator has reviewed the situation.

use bailiwick_envelope::certificate::MemberSignature;
use bailiwick_envelope::continuation::{
    Continuation, LogBefore, SignedContinuation, TreeHead, next_origin,
};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_types::store::{ReadStore, StoreError, Table};
use bailiwick_types::{Digest, Role};
use serde::{Deserialize, Serialize};

use crate::administration::enrolment;
use crate::administration::root::occupant_key;
use crate::compat::Feature;
use crate::keys::rosters;
use crate::log::{log_nodes, store_error};
use crate::machine::{Machine, Stop, check_text};
use crate::outcome::Outcome;
use crate::records::{indexes, stored_blocks};
use crate::rejection::{ContinuationRejection, TextField};
use crate::requests::order_endings;
use crate::retractions;
use crate::state::rows::{CertificateRow, ShardState, parse, read, read_numbered, write};
use crate::state::tables::{
    AWAITING, CASE_LEAVES, CASES, CERTIFICATES, CONTINUATION, DOCUMENTS, DRAFT_OF, DRAFTS, FILES,
    LEAVES, LOG_NODES, NOTICES, OPEN_CASES, OPEN_REQUESTS, ORDERS, PADDED, PARTITION_ROOTS, PARTS,
    REMEMBERED, REMEMBERED_ORDER, REPORT_CASES, REPORT_PERIOD, REPORT_STEPS, REPORT_USERS,
    REQUEST_NUMBERS, REQUESTS, SECOND_LOOKS, SELECTIONS, TALLIES, TIMERS, TRIAGE, UNCOUNTED,
    UNSEARCHABLE,
};
use crate::{partitions, period_end, retention};

/// The tables of the old log that are dropped. Its leaves stay until the new log begins, because
/// certificates are served with them.
const OLD_LOG_TABLES: [Table; 29] = [
    DRAFTS,
    DRAFT_OF,
    PARTITION_ROOTS,
    REQUESTS,
    REQUEST_NUMBERS,
    OPEN_REQUESTS,
    AWAITING,
    ORDERS,
    DOCUMENTS,
    FILES,
    SELECTIONS,
    SECOND_LOOKS,
    UNSEARCHABLE,
    CASE_LEAVES,
    PARTS,
    CASES,
    NOTICES,
    TRIAGE,
    TIMERS,
    REMEMBERED,
    REMEMBERED_ORDER,
    REPORT_PERIOD,
    TALLIES,
    UNCOUNTED,
    OPEN_CASES,
    REPORT_STEPS,
    REPORT_USERS,
    REPORT_CASES,
    PADDED,
];

/// The amount that each restart of the audit log under a new origin adds to the counter by which
/// partitions recognise newer state of the home group. No log may have this many leaves.
const AGE_PER_CONTINUATION: u64 = 1 << 40;

/// The state of the latest continuation, in which the committees agree to restart the audit log
/// under a new origin after leaves were lost. There is no row if that never happened.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct ContinuationRow {
    /// The number of logs before this one.
    generation: u32,
    before: String,
    /// The part of the old log that the shard has.
    pub(crate) kept: TreeHead,
    reason: String,
    /// Each member's latest signature, with the cosigned tree that it signed for.
    signed: Vec<(TreeHead, MemberSignature)>,
}

/// Returns the age of a home group's state, by which other partitions recognise newer state. It
/// grows with every leaf, and keeps growing across continuations.
pub(crate) fn state_age(store: &dyn ReadStore, state: &ShardState) -> Result<u64, StoreError> {
    let row: Option<ContinuationRow> = read(store, CONTINUATION, &[])?;
    let before = row.map_or(0, |row| u64::from(row.generation) * AGE_PER_CONTINUATION);
    Ok(before + state.leaves)
}

/// Closes the current log, and prepares the shard for a new origin.
pub(crate) fn begin_anew(machine: &mut Machine<'_>, reason: String) -> Result<Outcome, Stop> {
    check_text(TextField::Reason, &reason)?;
    if machine.store.last(CERTIFICATES)?.is_none() {
        return Err(ContinuationRejection::NoCommittee.into());
    }

    let leaves = machine.state.leaves;
    let root = bailiwick_tlog::root(&log_nodes(machine.store), leaves).map_err(store_error)?;
    let earlier: Option<ContinuationRow> = read(machine.reader(), CONTINUATION, &[])?;
    let row = ContinuationRow {
        generation: earlier.map_or(0, |row| row.generation) + 1,
        before: machine.state.origin.clone(),
        kept: TreeHead {
            leaves,
            root: Digest(root),
        },
        reason: reason.clone(),
        signed: Vec::new(),
    };

    for table in OLD_LOG_TABLES {
        machine.store.drop_table(table)?;
    }

    retention::begin_anew(machine)?;
    period_end::begin_anew(machine)?;
    stored_blocks::begin_anew(machine)?;
    indexes::begin_anew(machine)?;
    write(machine.store, CONTINUATION, &[], &row)?;

    let by = machine.by.clone();
    let state = &mut machine.state;
    state.origin = next_origin(&state.origin);
    state.frozen.get_or_insert((reason, by));
    state.leaves = 0;
    state.requests = 0;
    state.open_requests = 0;
    state.remembered = (0, 0);
    Ok(Outcome::Accepted)
}

/// Adds an approver's signature to the agreement to restart the audit log under a new origin. The
/// new log begins once a quorum of each committee has signed.
pub(crate) fn sign(
    machine: &mut Machine<'_>,
    continuation: Continuation,
    signature: MemberSignature,
) -> Result<Outcome, Stop> {
    let mut row: ContinuationRow =
        read(machine.reader(), CONTINUATION, &[])?.ok_or(ContinuationRejection::Other)?;
    let cosigned = continuation.before.cosigned;
    if continuation != continuation_statement(&machine.state, &row, cosigned) {
        return Err(ContinuationRejection::Other.into());
    }

    let role = signature.role;
    let slot = signature.slot;
    let (_, newest) = machine
        .store
        .last(CERTIFICATES)?
        .ok_or(ContinuationRejection::NoCommittee)?;
    let newest: CertificateRow = parse(CERTIFICATES, &newest)?;
    let body = &newest.certificate.body;
    let signer = if machine.has(Feature::ContinuationsBySuccessors)? {
        occupant_key(machine, role, slot)?
    } else {
        body.committee(role)
            .member(slot)
            .map(|member| member.identity)
    };

    let verified = signer.map(|signer| continuation.verify(&signer, &signature.signature));
    if !matches!(verified, Some(Ok(()))) {
        return Err(ContinuationRejection::Signature { role, slot }.into());
    }

    if machine.state.leaves > 0 {
        return Ok(Outcome::Accepted);
    }

    row.signed
        .retain(|(_, known)| (known.role, known.slot) != (role, slot));
    row.signed.push((cosigned, signature));
    row.signed
        .sort_by_key(|(_, known)| (known.role, known.slot));
    write(machine.store, CONTINUATION, &[], &row)?;

    // A member that knows a different cosigned tree has signed a different statement.
    let signatures: Vec<MemberSignature> = row
        .signed
        .iter()
        .filter(|(known, _)| *known == cosigned)
        .map(|(_, signature)| *signature)
        .collect();
    let has_quorums = Role::ALL.into_iter().all(|role| {
        let count = signatures.iter().filter(|known| known.role == role).count();
        count >= usize::from(body.committee(role).threshold.needed())
    });

    if has_quorums {
        begin(
            machine,
            SignedContinuation {
                continuation,
                signatures,
            },
        )?;
    }

    Ok(Outcome::Accepted)
}

fn continuation_statement(
    state: &ShardState,
    row: &ContinuationRow,
    cosigned: TreeHead,
) -> Continuation {
    Continuation {
        jurisdiction: state.shard.jurisdiction,
        origin: state.origin.clone(),
        before: LogBefore {
            origin: row.before.clone(),
            reason: row.reason.clone(),
            cosigned,
            kept: row.kept,
        },
    }
}

/// Writes the new log's first leaves, which repeat everything that approvers need to know.
fn begin(machine: &mut Machine<'_>, signed: SignedContinuation) -> Result<(), StoreError> {
    machine.store.drop_table(LEAVES)?;
    machine.store.drop_table(LOG_NODES)?;
    let origin = machine.state.origin.clone();
    machine.log(LeafContent::Genesis { origin })?;
    machine.log(LeafContent::Continuation(Box::new(signed)))?;

    // Approvers recognise a repeated update by its place before the first certificate.
    if machine.has(Feature::RostersInNewLog)? {
        rosters::log_all(machine)?;
    }

    for (number, mut row) in read_numbered::<CertificateRow>(machine.reader(), CERTIFICATES)? {
        let certificate = row.certificate.body.id();
        row.leaf_index = machine.log(LeafContent::Certificate { certificate })?;
        write(machine.store, CERTIFICATES, &number.to_be_bytes(), &row)?;
    }

    partitions::growth::log_all(machine)?;
    enrolment::log_all(machine)?;
    retractions::log_all(machine)?;
    order_endings::log_all(machine)?;
    if let Some((reason, by)) = machine.state.frozen.clone() {
        machine.log(LeafContent::Freeze { reason, by })?;
    }

    Ok(())
}

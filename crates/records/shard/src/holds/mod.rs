//! Holds, which protect a subject's records from deletion for a limited time. Policies call them
//! preservations. A hold does not allow any decryption, so it has a quick procedure with its own
//! quorum, which the policy sets.
//!
//! ```text
//! received -> active -> extended | linked (to a request) -> released
//! received -> rejected | cancelled | not-available (a moderation case without records)
//! any hold that has not ended -> expired
//! ```
//! A hold protects its records from its entry until it ends, so that nobody can delete them while
//! it waits for the reviewers.
//!
//! A hold that an authority asks for needs a ticket from an active authority in the register.
//! Without [`Feature::UnsignedHoldOrders`], an enrolled officer must have signed that ticket. A
//! hold that fails these checks is rejected and never stored. The committees' reviewers sign each
//! step with their own keys.

pub(crate) mod signers;

use std::time::Duration;

use bailiwick_envelope::change::{PreservationChange, PreservationPhase as Phase};
use bailiwick_envelope::hold::{HoldAction, HoldOrder, HoldStatement, SignedHoldDecision};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::proposal::PreservationTerms;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::ticket::{OfficerSignature, OrderTicket, TicketError};
use bailiwick_policy::AuthorityEntry;
use bailiwick_policy::vocabulary::AuthorityStatus;
use bailiwick_types::limits::{CASES_KEPT, HEADER_CLOCK_SKEW};
use bailiwick_types::store::StoreError;
use bailiwick_types::{HoldId, RequestId, Role, Timestamp};

use crate::administration::changes::policy_terms;
use crate::administration::enrolment::{check_sender, check_service};
use crate::administration::{authorities, pseudonym_keys};
use crate::cases::hold_rows::{
    self, HOLDS_LIMIT, HoldRow, LoggedHoldDecision, ends_key, expired_holds, is_open, load,
    protects,
};
use crate::cases::request_rows::{self, has_entered};
use crate::cases::{deletions, held_index};
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::records::numbers::with_carried;
use crate::rejection::{HoldRejection, RequestRejection};
use crate::report::tally;
use crate::state::rows::{statistics, write};
use crate::state::tables::{HELD, HOLD_ENDS, HOLD_OF_ORDER, HOLDS, held_key};
use crate::{partitioning, period_end};

/// The maximum number of holds that one command marks as expired.
const EXPIRED_PER_STEP: usize = 64;
/// The maximum number of decisions about one hold. This is enough for every slot of both committees
/// to sign every step that a policy allows.
const DECISION_LIMIT: usize = 256;
/// The length of a day, the unit in which a policy states the duration of holds.
const DAY: Duration = Duration::from_hours(24);

impl HoldRow {
    /// Returns the latest time at which the hold could end, if it got every extension that its
    /// policy allows.
    fn latest_possible_end(&self) -> Timestamp {
        let extensions = (DAY * self.terms.extension_days).saturating_mul(self.terms.extensions);
        let first = self.logged_at.plus(DAY * self.terms.initial_days);
        first.plus(extensions)
    }

    /// Returns whether enough reviewers have signed exactly this statement. Releasing a hold can
    /// delete records for good, so that needs a reviewer from each committee.
    fn is_agreed(&self, statement: &HoldStatement) -> bool {
        let signed = || {
            self.decisions
                .iter()
                .map(|known| &known.decision)
                .filter(|decision| decision.statement == *statement)
        };
        let has_signed = |role| signed().any(|decision| decision.role == role);
        let is_release = statement.action == HoldAction::Release;
        signed().count() >= usize::from(self.terms.quorum)
            && (!is_release || Role::ALL.into_iter().all(has_signed))
    }
}

fn load_or_reject(machine: &Machine<'_>, id: &HoldId) -> Result<HoldRow, Stop> {
    Ok(load(machine.reader(), *id)?.ok_or(HoldRejection::Unknown(*id))?)
}

/// Stores a hold, and updates the indexes that find it by its end time and by its subjects.
fn save(
    machine: &mut Machine<'_>,
    id: &HoldId,
    before: Option<&HoldRow>,
    row: &HoldRow,
) -> Result<(), StoreError> {
    if let Some(before) = before.filter(|before| is_open(before.phase)) {
        machine
            .store
            .delete(HOLD_ENDS, &ends_key(before.until, id))?;
    }
    if is_open(row.phase) {
        let key = ends_key(row.until, id);
        machine.store.put(HOLD_ENDS, &key, &[])?;
    }

    let was_indexed = match before {
        Some(before) => protects(machine.reader(), before.phase)?,
        None => false,
    };
    let is_indexed = protects(machine.reader(), row.phase)?;
    if was_indexed != is_indexed {
        set_indexed(machine, id, &row.order, is_indexed)?;
    }

    write(machine.store, HOLDS, &id.0, row)?;
    if was_indexed && !is_indexed {
        period_end::holder_ends(machine, &id.0)?;
    }
    if !is_open(row.phase) && before.is_none_or(|before| is_open(before.phase)) {
        deletions::hold_ended(machine, id)?;
        pseudonym_keys::bring_forward(machine)?;
    }

    tally::follow_hold(machine, id, row)
}

/// Lists a hold under its subjects, or removes it from there.
fn set_indexed(
    machine: &mut Machine<'_>,
    id: &HoldId,
    order: &HoldOrder,
    is_indexed: bool,
) -> Result<(), StoreError> {
    for line in &order.scope {
        let key = held_key(&line.subject, held_index::BY_HOLD, &id.0);
        if is_indexed {
            machine.store.put(HELD, &key, &[])?;
        } else {
            machine.store.delete(HELD, &key)?;
        }
    }
    Ok(())
}

/// Protects the records of the holds that are waiting when the shard adopts
/// [`Feature::WaitingHolds`].
pub(crate) fn protect_waiting(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    for id in hold_rows::open(machine.reader())? {
        if let Some(row) = load(machine.reader(), id)?
            && row.phase == Phase::Received
        {
            set_indexed(machine, &id, &row.order, true)?;
            period_end::hold_begins(machine, &id)?;
        }
    }
    Ok(())
}

pub(crate) fn hold_outcome(row: &HoldRow) -> Outcome {
    Outcome::HoldChanged {
        phase: row.phase,
        until: row.until,
    }
}

fn log_phase(machine: &mut Machine<'_>, id: HoldId, row: &HoldRow) -> Result<(), StoreError> {
    let change = PreservationChange {
        preservation: id,
        phase: row.phase,
        until: row.until,
        request: row.request,
    };
    machine.log(LeafContent::Preservation(change)).map(drop)
}

/// Checks and stores a new hold. The caller has already checked who entered it.
pub(crate) fn store_new_hold(
    machine: &mut Machine<'_>,
    order: HoldOrder,
    origin: HoldOrigin,
) -> Result<Outcome, Stop> {
    let id = order.id();
    machine.check_not_frozen()?;
    let terms = policy_terms(machine.reader())?
        .preservation
        .ok_or(HoldRejection::NoTerms)?;
    check_order(machine, &order, &terms)?;
    pseudonym_keys::check_scope(machine, &order.scope, order.pseudonym_keys())?;
    check_origin(machine, &order, &origin)?;

    let open = machine.reader().scan_prefix(HOLD_ENDS, &[], HOLDS_LIMIT)?;
    if open.len() >= HOLDS_LIMIT {
        return Err(HoldRejection::TooMany { limit: HOLDS_LIMIT }.into());
    }

    let is_available = is_available(machine, &order.scope, &origin)?;

    // A hold that ends at once does not use up its order.
    if is_available && let HoldOrigin::Authority(ticket) = &origin {
        machine.store.put(HOLD_OF_ORDER, &ticket.order.0, &id.0)?;
    }

    let leaf_index = machine.log(LeafContent::Hold(Box::new(order.clone())))?;
    tally::receive_hold(machine, &id, leaf_index, &origin)?;
    let mut row = HoldRow {
        until: order.expires_at,
        order,
        origin,
        terms,
        logged_at: machine.stamp,
        phase: Phase::Received,
        extensions: 0,
        request: None,
        decisions: Vec::new(),
    };
    if !is_available {
        row.phase = Phase::NotAvailable;
        row.until = machine.stamp;
        log_phase(machine, id, &row)?;
    }

    save(machine, &id, None, &row)?;
    if protects(machine.reader(), row.phase)? {
        period_end::hold_begins(machine, &id)?;
    }

    Ok(hold_outcome(&row))
}

/// Returns whether the scope has any records that a new hold could preserve. Records that only
/// another hold's capsules can still open do not count, because they are kept by extending that
/// hold. The result is always true in a partitioned jurisdiction, whose home group cannot tell, and
/// under the earlier command versions, which do not check.
///
/// # Security
/// It is also true for an authority, which would otherwise learn from its hold's fate whether there
/// are records.
fn is_available(
    machine: &Machine<'_>,
    scope: &[ScopeLine],
    origin: &HoldOrigin,
) -> Result<bool, StoreError> {
    if matches!(origin, HoldOrigin::Authority(_)) && machine.has(Feature::EmptyHolds)? {
        return Ok(true);
    }

    let store = machine.reader();
    let now = machine.stamp;
    if !tally::is_open(store)? || partitioning::count(store)? > 1 {
        return Ok(true);
    }

    let scope = with_carried(store, scope)?;
    for (period, _) in statistics(store)? {
        for line in &scope {
            if tally::has_record(store, period, line)? {
                // This check comes second because it reads every slot's approver, which costs more.
                if period_end::is_past_keeping(store, period, now)? {
                    break;
                }
                return Ok(true);
            }
        }
    }

    Ok(false)
}

fn check_order(
    machine: &Machine<'_>,
    order: &HoldOrder,
    terms: &PreservationTerms,
) -> Result<(), Stop> {
    if order.jurisdiction != machine.state.shard.jurisdiction {
        return Err(HoldRejection::OtherJurisdiction.into());
    }

    // After a clock jump, the true time may be anywhere between the deletion time and the log time.
    let earliest = if machine.has(Feature::HoldsAfterClockJump)? {
        machine.deletion_time()
    } else {
        machine.stamp
    };

    let latest = machine.stamp.plus(HEADER_CLOCK_SKEW);
    let days = terms.initial_days;
    if order.placed_at > latest || order.placed_at.plus(DAY) < earliest {
        return Err(HoldRejection::PlacedAt.into());
    }
    if order.expires_at <= earliest || order.expires_at > latest.plus(DAY * days) {
        return Err(HoldRejection::Period { days }.into());
    }

    Ok(())
}

fn check_origin(machine: &Machine<'_>, order: &HoldOrder, origin: &HoldOrigin) -> Result<(), Stop> {
    let own = [&order.entered_by, &machine.by];
    match origin {
        // For a moderation case, the authority field must name the caller or the person who entered
        // the hold, and never a real authority.
        HoldOrigin::Moderation(_) if own.contains(&&order.authority) => Ok(()),
        HoldOrigin::Moderation(_) => Err(HoldRejection::Authority {
            reason: "a moderation case is the desk's own".to_owned(),
        }
        .into()),
        HoldOrigin::Authority(ticket) => check_ticket(machine, order, ticket),
    }
}

/// Checks that the ticket's authority is active, that any signature is by one of its enrolled
/// officers, and that the order has not been used for another hold.
fn check_ticket(
    machine: &Machine<'_>,
    order: &HoldOrder,
    ticket: &OrderTicket,
) -> Result<(), Stop> {
    let wrong = |reason: &str| HoldRejection::Authority {
        reason: reason.to_owned(),
    };
    if ticket.authority != order.authority {
        return Err(wrong("another one than the ticket's").into());
    }

    let signature = match ticket.verify() {
        Ok(signature) => Some(signature),
        Err(TicketError::Unsigned) if machine.has(Feature::UnsignedHoldOrders)? => None,
        Err(error) => return Err(wrong(&error.to_string()).into()),
    };

    let entry = authorities::find(machine.reader(), &ticket.authority)?
        .ok_or_else(|| wrong("not enrolled"))?
        .entry;
    if entry.status != AuthorityStatus::Active || entry.forum != ticket.forum {
        return Err(wrong("not active, or of another forum").into());
    }
    if let Some(signature) = signature {
        check_officer(machine, &entry, ticket, signature)?;
    }

    match machine.reader().get(HOLD_OF_ORDER, &ticket.order.0)? {
        None => Ok(()),
        Some(_) => Err(HoldRejection::Replayed.into()),
    }
}

fn check_officer(
    machine: &Machine<'_>,
    entry: &AuthorityEntry,
    ticket: &OrderTicket,
    signature: &OfficerSignature,
) -> Result<(), Stop> {
    let wrong = |reason: &str| HoldRejection::Authority {
        reason: reason.to_owned(),
    };
    let officer = entry
        .officer(&ticket.officer)
        .ok_or_else(|| wrong("the officer is not enrolled"))?;
    let is_key_valid = officer.key == signature.key
        && officer.status == AuthorityStatus::Active
        && officer.covers(signature.signed_at)
        && officer.covers(machine.stamp);
    if !is_key_valid || signature.signed_at > machine.stamp.plus(HEADER_CLOCK_SKEW) {
        return Err(wrong("the officer's key is not pinned, or not valid").into());
    }

    // Used orders are remembered for only this long, so an older order could be a replay.
    let oldest = machine.stamp.plus(HEADER_CLOCK_SKEW).minus(CASES_KEPT);
    if signature.signed_at < oldest && machine.has(Feature::CaseDeletion)? {
        return Err(wrong("the officer signed more than 400 days ago").into());
    }

    Ok(())
}

/// Records a reviewer's signed decision about a hold, and carries out that step once the policy's
/// quorum has signed it.
pub(crate) fn decide(
    machine: &mut Machine<'_>,
    signed: SignedHoldDecision,
) -> Result<Outcome, Stop> {
    let decision = signed.listed();
    let statement = decision.statement;
    let id = statement.hold;
    let before = load_or_reject(machine, &id)?;
    if before
        .decisions
        .iter()
        .any(|known| known.decision == decision)
    {
        return Ok(hold_outcome(&before));
    }

    check_step(&before, machine.deletion_time(), &statement)?;
    signers::check_person(machine, &before, &signed)?;
    if signed.is_by_passkey() {
        signers::store_passkey_decision(machine, &signed)?;
        machine.log(LeafContent::HoldPasskey(Box::new(signed)))?;
    } else {
        machine.log(LeafContent::HoldDecision(decision))?;
    }

    let mut row = before.clone();
    let by = machine.by.clone();
    row.decisions.push(LoggedHoldDecision { decision, by });

    if row.is_agreed(&statement) {
        // The records that existed when the hold was entered may have been lost since.
        let are_records_lost = statement.action == HoldAction::Place
            && machine.has(Feature::SpentPeriods)?
            && !is_available(machine, &row.order.scope, &row.origin)?;
        row.phase = match statement.action {
            HoldAction::Place if are_records_lost => Phase::NotAvailable,
            HoldAction::Place => Phase::Active,
            HoldAction::Extend if row.phase == Phase::Linked => Phase::Linked,
            HoldAction::Extend => Phase::Extended,
            HoldAction::Release => Phase::Released,
            HoldAction::Refuse => Phase::Rejected,
        };

        row.extensions += u32::from(statement.action == HoldAction::Extend);
        row.until = match statement.action {
            HoldAction::Release | HoldAction::Refuse => machine.stamp,
            HoldAction::Place if are_records_lost => machine.stamp,
            _ => statement.until,
        };
        log_phase(machine, id, &row)?;
    }

    save(machine, &id, Some(&before), &row)?;
    if row.phase.holds() && !before.phase.holds() {
        period_end::hold_begins(machine, &id)?;
    }

    Ok(hold_outcome(&row))
}

/// Checks that a decision to place, refuse, extend or release a hold is possible in the hold's
/// current phase, and stays within the policy's limits.
fn check_step(
    row: &HoldRow,
    deletion_time: Timestamp,
    statement: &HoldStatement,
) -> Result<(), HoldRejection> {
    let phase = row.phase_at(deletion_time);
    let is_possible = match statement.action {
        HoldAction::Place | HoldAction::Refuse => phase == Phase::Received,
        HoldAction::Extend | HoldAction::Release => phase.holds(),
    };
    if !is_possible {
        return Err(HoldRejection::Phase { phase });
    }

    match statement.action {
        HoldAction::Place | HoldAction::Refuse if statement.until != row.until => {
            Err(HoldRejection::Until)
        }
        HoldAction::Extend if row.extensions >= row.terms.extensions => {
            let allowed = row.terms.extensions;
            Err(HoldRejection::Extensions { allowed })
        }
        HoldAction::Extend => {
            let longest = row.until.plus(DAY * row.terms.extension_days);
            if statement.until > row.until && statement.until <= longest {
                Ok(())
            } else {
                Err(HoldRejection::Until)
            }
        }
        _ => Ok(()),
    }
}

/// Links a hold to a request about the same subject. The hold then lasts for as long as the request
/// protects its records, but no longer than reviewers could extend it.
pub(crate) fn link(
    machine: &mut Machine<'_>,
    id: HoldId,
    request: RequestId,
) -> Result<Outcome, Stop> {
    let before = load_or_reject(machine, &id)?;
    if before.request == Some(request) {
        return Ok(hold_outcome(&before));
    }

    check_service(machine)?;
    let phase = before.phase_at(machine.deletion_time());
    if !matches!(phase, Phase::Active | Phase::Extended) {
        return Err(HoldRejection::Phase { phase }.into());
    }

    let unknown = RequestRejection::Unknown(request);
    let request_row = request_rows::load(machine.reader(), &request)?.ok_or(unknown)?;
    let shares_subject = |line: &ScopeLine| {
        let scope = &request_row.request.scope;
        scope.iter().any(|other| other.subject == line.subject)
    };
    if !before.order.scope.iter().any(shares_subject) {
        return Err(HoldRejection::OtherSubjects.into());
    }

    let mut row = before.clone();
    row.phase = Phase::Linked;
    row.request = Some(request);

    // Limiting the hold's duration does not endanger the linked request, which protects its own
    // records while it is open.
    let request_end = request_rows::request_until(&request_row).min(row.latest_possible_end());
    row.until = row.until.max(request_end);
    log_phase(machine, id, &row)?;
    save(machine, &id, Some(&before), &row)?;
    Ok(hold_outcome(&row))
}

/// Cancels a hold that still waits for the reviewers' agreement. Only the person or service that
/// entered it may do this.
pub(crate) fn cancel(machine: &mut Machine<'_>, id: HoldId) -> Result<Outcome, Stop> {
    let before = load_or_reject(machine, &id)?;
    if before.phase == Phase::Cancelled {
        return Ok(hold_outcome(&before));
    }

    if !has_entered(
        machine.reader(),
        &id.0,
        &before.order.entered_by,
        &machine.by,
    )? {
        check_sender(machine, &before.order.entered_by)?;
    }

    let phase = before.phase_at(machine.deletion_time());
    if phase != Phase::Received {
        return Err(HoldRejection::Phase { phase }.into());
    }

    let mut row = before.clone();
    row.phase = Phase::Cancelled;
    row.until = machine.stamp;
    log_phase(machine, id, &row)?;
    save(machine, &id, Some(&before), &row)?;
    Ok(hold_outcome(&row))
}

/// Marks and logs the holds whose end time has passed as expired. They stopped protecting records
/// at that time, whether or not they were marked.
pub(crate) fn expire(machine: &mut Machine<'_>) -> Result<(), Stop> {
    for id in expired_holds(machine.reader(), machine.deletion_time(), EXPIRED_PER_STEP)? {
        let before = load_or_reject(machine, &id)?;
        let mut row = before.clone();
        row.phase = Phase::Expired;
        log_phase(machine, id, &row)?;
        save(machine, &id, Some(&before), &row)?;
    }
    Ok(())
}

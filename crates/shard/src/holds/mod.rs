//! Preservations: what is kept from deletion, on whose word, and until when. Fast, with a quorum of its
//! own that the policy states, and expiring; a hold enables no decryption.
//!
//! ```text
//! received -> active -> extended | linked (to a request) -> released
//! ends       rejected, not-available (nothing is in its scope), cancelled (all of them before anybody
//!            agreed to keep anything), expired
//! ```
//! An authority's is taken only with the signature of an enrolled officer; what is not authentic is never
//! received. Persons of the committees sign for each step with their own keys.

pub(crate) mod guard;

use std::ops::Bound;
use std::time::Duration;

use bailiwick_envelope::change::{PreservationChange, PreservationPhase as Phase};
use bailiwick_envelope::hold::{HoldAction, HoldDecision, HoldOrder, HoldStatement};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::proposal::PreservationTerms;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::ticket::{OfficerSignature, OrderTicket, TicketError};
use bailiwick_policy::AuthorityEntry;
use bailiwick_policy::vocabulary::AuthorityStatus;
use bailiwick_types::limits::{CASES_KEPT, HEADER_CLOCK_SKEW};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{HoldId, Name, RequestId, Role, Timestamp};
use serde::{Deserialize, Serialize};

use crate::administration::authorities;
use crate::administration::changes::terms;
use crate::keys::certificates::member;
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::records::numbers::with_carried;
use crate::rejection::{HoldRejection, RequestRejection};
use crate::report::tally;
use crate::requests::entry::{check_sender, has_entered};
use crate::retention::ended_cases;
use crate::state::rows::{array, corrupt, identified, page_after, read, statistics, write};
use crate::state::tables::{HELD, HOLD_ENDS, HOLD_OF_ORDER, HOLDS, held_key};
use crate::version::{CommandVersion, adopted, has_version_8};
use crate::{partitions, period_end, requests};

/// Most holds that keep something, or wait to, at once.
const HOLDS_LIMIT: usize = 10_000;
/// Holds that expire by one command.
const EXPIRED_PER_STEP: usize = 64;
/// Most decisions of one hold: every slot of both committees, about every step that a policy allows.
const DECISION_LIMIT: usize = 256;
/// From this version on, a new hold's dates are checked against the deletion time, which lags after a jump.
const PLACED_AFTER_JUMP: CommandVersion = CommandVersion(13);
/// Days in the unit of log time.
const DAY: Duration = Duration::from_secs(24 * 3600);

/// A person's decision about a hold, with the identity that brought it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoggedHoldDecision {
    /// The signed decision.
    pub decision: HoldDecision,
    /// Who brought it.
    pub by: Name,
}

/// A hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HoldRow {
    /// What is to be kept.
    pub order: HoldOrder,
    /// On whose word.
    pub origin: HoldOrigin,
    /// As the policy was when it was received.
    pub terms: PreservationTerms,
    /// When it was received, by log time.
    pub logged_at: Timestamp,
    /// The phase that was last written; see [`HoldRow::phase_at`].
    pub phase: Phase,
    /// First instant at which nothing is kept for it.
    pub until: Timestamp,
    /// How often it was extended.
    pub extensions: u32,
    /// The request that it is linked to.
    pub request: Option<RequestId>,
    /// Everybody's decisions, in order.
    pub decisions: Vec<LoggedHoldDecision>,
}

impl HoldRow {
    /// The phase at a log time: what was not extended in time has expired.
    pub fn phase_at(&self, now: Timestamp) -> Phase {
        match is_open(self.phase) && now >= self.until {
            true => Phase::Expired,
            false => self.phase,
        }
    }

    /// Whether it keeps records at a log time.
    pub(crate) fn holds_at(&self, now: Timestamp) -> bool {
        self.phase_at(now).holds()
    }

    /// The latest end that it can have under its policy, with every extension.
    fn longest(&self) -> Timestamp {
        let extensions = (DAY * self.terms.extension_days).saturating_mul(self.terms.extensions);
        let first = self.logged_at.plus(DAY * self.terms.initial_days);
        first.plus(extensions)
    }

    /// Whether enough persons have signed exactly this. What ends a hold lets records go for good: that
    /// takes both committees.
    fn is_agreed(&self, statement: &HoldStatement) -> bool {
        let signed = || {
            self.decisions
                .iter()
                .map(|known| &known.decision)
                .filter(|decision| decision.statement == *statement)
        };
        let by = |role| signed().any(|decision| decision.role == role);
        let ends = statement.action == HoldAction::Release;
        signed().count() >= usize::from(self.terms.quorum)
            && (!ends || Role::ALL.into_iter().all(by))
    }
}

/// Whether it keeps nothing any more, and never will.
pub(crate) fn has_ended(row: &HoldRow) -> bool {
    !is_open(row.phase)
}

fn is_open(phase: Phase) -> bool {
    phase == Phase::Received || phase.holds()
}

/// A hold.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn load(store: &dyn ReadStore, id: HoldId) -> Result<Option<HoldRow>, StoreError> {
    read(store, HOLDS, &id.0)
}

fn known(machine: &Machine<'_>, id: &HoldId) -> Result<HoldRow, Stop> {
    Ok(load(machine.reader(), *id)?.ok_or(HoldRejection::Unknown(*id))?)
}

fn ends_key(until: Timestamp, id: &HoldId) -> Vec<u8> {
    [&until.0.to_be_bytes()[..], &id.0].concat()
}

/// Writes a hold, with what finds it by its end and by its subjects.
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
    let indexed = before.is_some_and(|before| before.phase.holds());
    if indexed != row.phase.holds() {
        for line in &row.order.scope {
            let key = held_key(&line.subject, guard::BY_HOLD, &id.0);
            match indexed {
                false => machine.store.put(HELD, &key, &[])?,
                true => machine.store.delete(HELD, &key)?,
            }
        }
    }
    write(machine.store, HOLDS, &id.0, row)?;
    if indexed && !row.phase.holds() {
        period_end::ends(machine, &id.0)?;
    }
    if !is_open(row.phase) && before.is_none_or(|before| is_open(before.phase)) {
        ended_cases::hold_ended(machine, id)?;
    }
    tally::follow_hold(machine, id, row)
}

pub(crate) fn changed(row: &HoldRow) -> Outcome {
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

/// Takes a hold of whoever may enter it. It keeps nothing until its quorum has agreed.
pub(crate) fn take(
    machine: &mut Machine<'_>,
    order: HoldOrder,
    origin: HoldOrigin,
) -> Result<Outcome, Stop> {
    let id = order.id();
    machine.check_not_frozen()?;
    let terms = terms(machine.reader())?
        .preservation
        .ok_or(HoldRejection::NoTerms)?;
    check_order(machine, &order, &terms)?;
    check_origin(machine, &order, &origin)?;
    let open = machine.reader().scan_prefix(HOLD_ENDS, &[], HOLDS_LIMIT)?;
    if open.len() >= HOLDS_LIMIT {
        return Err(HoldRejection::TooMany { limit: HOLDS_LIMIT }.into());
    }
    let is_available = is_available(machine, &order.scope)?;
    // An authority that asked too early may ask with the same ticket again.
    if let (HoldOrigin::Authority(ticket), true) = (&origin, is_available) {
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
        (row.phase, row.until) = (Phase::NotAvailable, machine.stamp);
        log_phase(machine, id, &row)?;
    }
    save(machine, &id, None, &row)?;
    Ok(changed(&row))
}

/// Whether there is anything to keep, and anybody who can: records that capsules of another hold alone still open are
/// kept by extending that one. The home group of several partitions cannot say, and earlier builds do not look.
fn is_available(machine: &Machine<'_>, scope: &[ScopeLine]) -> Result<bool, StoreError> {
    let (store, now) = (machine.reader(), machine.stamp);
    if !tally::is_open(store)? || partitions::count(store)? > 1 {
        return Ok(true);
    }
    let scope = with_carried(store, scope)?;
    for (period, _) in statistics(store)? {
        for line in &scope {
            if tally::has_record(store, period, line)? {
                // Who sits in which slot is dearer to read.
                match period_end::is_past_keeping(store, period, now)? {
                    true => break,
                    false => return Ok(true),
                }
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
    // After a jump of the clocks, the true time is anywhere between the deletion time and the log's.
    let earliest = match adopted(machine.reader())? >= PLACED_AFTER_JUMP {
        true => machine.deletion_time(),
        false => machine.stamp,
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
        // The desk speaks for itself, and never in an authority's name.
        HoldOrigin::Moderation(_) if own.contains(&&order.authority) => Ok(()),
        HoldOrigin::Moderation(_) => Err(HoldRejection::Authority {
            reason: "a moderation case is the desk's own".to_owned(),
        }
        .into()),
        HoldOrigin::Authority(ticket) => check_ticket(machine, order, ticket),
    }
}

/// From this version on a hold can rest on an order that no officer signed. It discloses nothing, and people of the
/// committees still have to agree to it.
const UNSIGNED: CommandVersion = CommandVersion(14);

/// The authority is active, the officer who signed is enrolled with that key, and the order is new.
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
        Err(TicketError::Unsigned) if adopted(machine.reader())? >= UNSIGNED => None,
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
    let speaks = officer.key == signature.key
        && officer.status == AuthorityStatus::Active
        && officer.covers(signature.signed_at)
        && officer.covers(machine.stamp);
    if !speaks || signature.signed_at > machine.stamp.plus(HEADER_CLOCK_SKEW) {
        return Err(wrong("the officer's key is not pinned, or not valid").into());
    }
    // Which orders were used is known for as long.
    let oldest = machine.stamp.plus(HEADER_CLOCK_SKEW).minus(CASES_KEPT);
    if signature.signed_at < oldest && has_version_8(machine.reader())? {
        return Err(wrong("the officer signed more than 400 days ago").into());
    }
    Ok(())
}

/// A person of a committee signs for a step; with the policy's quorum it is taken.
pub(crate) fn decide(machine: &mut Machine<'_>, decision: HoldDecision) -> Result<Outcome, Stop> {
    let statement = decision.statement;
    let id = statement.hold;
    let before = known(machine, &id)?;
    if before
        .decisions
        .iter()
        .any(|known| known.decision == decision)
    {
        return Ok(changed(&before));
    }
    check_step(&before, machine.deletion_time(), &statement)?;
    check_person(machine, &before, &decision)?;
    machine.log(LeafContent::HoldDecision(decision))?;
    let mut row = before.clone();
    let by = machine.by.clone();
    row.decisions.push(LoggedHoldDecision { decision, by });
    if row.is_agreed(&statement) {
        // What was there when it was asked for may have ended since.
        let is_late = statement.action == HoldAction::Place
            && adopted(machine.reader())? >= period_end::SKIPS_SPENT
            && !is_available(machine, &row.order.scope)?;
        row.phase = match statement.action {
            HoldAction::Place if is_late => Phase::NotAvailable,
            HoldAction::Place => Phase::Active,
            HoldAction::Extend if row.phase == Phase::Linked => Phase::Linked,
            HoldAction::Extend => Phase::Extended,
            HoldAction::Release => Phase::Released,
            HoldAction::Refuse => Phase::Rejected,
        };
        row.extensions += u32::from(statement.action == HoldAction::Extend);
        row.until = match statement.action {
            HoldAction::Release | HoldAction::Refuse => machine.stamp,
            HoldAction::Place if is_late => machine.stamp,
            _ => statement.until,
        };
        log_phase(machine, id, &row)?;
    }
    save(machine, &id, Some(&before), &row)?;
    if row.phase.holds() && !before.phase.holds() {
        period_end::hold_begins(machine, &id)?;
    }
    Ok(changed(&row))
}

/// The step is possible now, and as far as the policy goes.
fn check_step(
    row: &HoldRow,
    stamp: Timestamp,
    statement: &HoldStatement,
) -> Result<(), HoldRejection> {
    let phase = row.phase_at(stamp);
    let possible = match statement.action {
        HoldAction::Place | HoldAction::Refuse => phase == Phase::Received,
        HoldAction::Extend | HoldAction::Release => phase.holds(),
    };
    if !possible {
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
            match statement.until > row.until && statement.until <= longest {
                true => Ok(()),
                false => Err(HoldRejection::Until),
            }
        }
        _ => Ok(()),
    }
}

/// The signature is by a reviewer whom the newest certificate names; nobody signs twice for a step, or
/// for what they entered.
fn check_person(machine: &Machine<'_>, row: &HoldRow, decision: &HoldDecision) -> Result<(), Stop> {
    let (role, slot) = (decision.role, decision.slot);
    let newest = machine.state.certificates;
    let member = member(machine.reader(), newest, role, slot, machine.stamp)?;
    if !member.is_some_and(|member| member.reviewers.contains(&decision.reviewer)) {
        return Err(HoldRejection::NotReviewer { role, slot }.into());
    }
    decision.verify().map_err(|_| HoldRejection::Signature)?;
    let by = machine.by.clone();
    let same = |known: &LoggedHoldDecision| {
        let twice = known.by == by || known.decision.reviewer == decision.reviewer;
        let (before, now) = (known.decision.statement, decision.statement);
        // Whoever agreed does not refuse as well, nor the other way round.
        let contradicts = begins_or_refuses(before.action, now.action);
        twice && (before == now || contradicts)
    };
    let id = row.order.id().0;
    let entered = has_entered(machine.reader(), &id, &row.order.entered_by, &by)?;
    if entered || row.decisions.iter().any(same) {
        return Err(HoldRejection::SamePerson(by).into());
    }
    match row.decisions.len() < DECISION_LIMIT {
        true => Ok(()),
        false => Err(HoldRejection::TooMany {
            limit: DECISION_LIMIT,
        }
        .into()),
    }
}

fn begins_or_refuses(one: HoldAction, other: HoldAction) -> bool {
    use HoldAction::{Place, Refuse};
    matches!((one, other), (Place, Refuse) | (Refuse, Place))
}

/// A request for the same records was entered: the hold lasts at least as long as it may be released, but
/// no longer than persons could extend it.
pub(crate) fn link(
    machine: &mut Machine<'_>,
    id: HoldId,
    request: RequestId,
) -> Result<Outcome, Stop> {
    let before = known(machine, &id)?;
    if before.request == Some(request) {
        return Ok(changed(&before));
    }
    check_sender(machine, &machine.by)?;
    let phase = before.phase_at(machine.deletion_time());
    if !matches!(phase, Phase::Active | Phase::Extended) {
        return Err(HoldRejection::Phase { phase }.into());
    }
    let unknown = RequestRejection::Unknown(request);
    let asked = requests::load(machine.reader(), &request)?.ok_or(unknown)?;
    let shares = |line: &ScopeLine| {
        let scope = &asked.request.scope;
        scope.iter().any(|other| other.subject == line.subject)
    };
    if !before.order.scope.iter().any(shares) {
        return Err(HoldRejection::OtherSubjects.into());
    }
    let mut row = before.clone();
    row.phase = Phase::Linked;
    row.request = Some(request);
    // What the request asks about it keeps by itself as long as it is open.
    let asked_until = guard::request_until(&asked).min(row.longest());
    row.until = row.until.max(asked_until);
    log_phase(machine, id, &row)?;
    save(machine, &id, Some(&before), &row)?;
    Ok(changed(&row))
}

/// Whoever handed a hold in takes it back, as long as nobody agreed to keep anything for it.
pub(crate) fn cancel(machine: &mut Machine<'_>, id: HoldId) -> Result<Outcome, Stop> {
    let before = known(machine, &id)?;
    if before.phase == Phase::Cancelled {
        return Ok(changed(&before));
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
    (row.phase, row.until) = (Phase::Cancelled, machine.stamp);
    log_phase(machine, id, &row)?;
    save(machine, &id, Some(&before), &row)?;
    Ok(changed(&row))
}

/// Holds that keep something, or wait to, in the order of their ends.
pub(crate) fn open(store: &dyn ReadStore) -> Result<Vec<HoldId>, StoreError> {
    let rows = store.scan_prefix(HOLD_ENDS, &[], HOLDS_LIMIT)?;
    let id = |(key, _): &(Vec<u8>, Vec<u8>)| Ok(ends_key_parts(key)?.1);
    rows.iter().map(id).collect()
}

fn ends_key_parts(key: &[u8]) -> Result<(Timestamp, HoldId), StoreError> {
    let (until, id) = key
        .split_first_chunk::<8>()
        .ok_or_else(|| corrupt(HOLD_ENDS))?;
    let id = HoldId(array(HOLD_ENDS, id)?);
    Ok((Timestamp(u64::from_be_bytes(*until)), id))
}

/// The first holds whose time is over, as they stand in the order of their ends.
fn ended(store: &dyn ReadStore, now: Timestamp, limit: usize) -> Result<Vec<HoldId>, StoreError> {
    let mut ended = Vec::new();
    for (key, _) in store.scan_prefix(HOLD_ENDS, &[], limit)? {
        let (until, id) = ends_key_parts(&key)?;
        if until > now {
            break;
        }
        ended.push(id);
    }
    Ok(ended)
}

/// At most `limit` holds after `after`, by id, and whether there are more. Commands read holds with it, too: the limit on
/// what readers may ask for belongs to the query.
pub(crate) fn page(
    store: &dyn ReadStore,
    after: Option<HoldId>,
    limit: usize,
) -> Result<(Vec<(HoldId, HoldRow)>, bool), StoreError> {
    let after = after.as_ref().map_or(&[][..], |id| &id.0[..]);
    let (rows, more) = page_after(store, HOLDS, after, limit)?;
    Ok((identified(HOLDS, &rows, HoldId)?, more))
}

/// Holds that keep something, or wait for their quorum.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn open_count(store: &dyn ReadStore) -> Result<u64, StoreError> {
    Ok(store.scan_prefix(HOLD_ENDS, &[], HOLDS_LIMIT)?.len() as u64)
}

/// Those of [`open_count`] whose time is over before `end`.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn count_ending(store: &dyn ReadStore, end: Timestamp) -> Result<u64, StoreError> {
    let end = end.0.to_be_bytes();
    let before = (Bound::Unbounded, Bound::Excluded(&end[..]));
    let ending = store.scan(HOLD_ENDS, before, HOLDS_LIMIT)?;
    Ok(ending.len() as u64)
}

/// Whether a hold's time is over that is not noted yet.
pub(crate) fn is_due(store: &dyn ReadStore, now: Timestamp) -> Result<bool, StoreError> {
    Ok(!ended(store, now, 1)?.is_empty())
}

/// Notes holds whose time is over. They have kept nothing since that instant, noted or not.
pub(crate) fn expire(machine: &mut Machine<'_>) -> Result<(), Stop> {
    for id in ended(machine.reader(), machine.deletion_time(), EXPIRED_PER_STEP)? {
        let before = known(machine, &id)?;
        let mut row = before.clone();
        row.phase = Phase::Expired;
        log_phase(machine, id, &row)?;
        save(machine, &id, Some(&before), &row)?;
    }
    Ok(())
}

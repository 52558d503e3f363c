//! The end of a key period (docs/cryptography.md section 11): when its keys are due, who has destroyed
//! them, and when the shard lets go of what they opened.
//!
//! ```text
//! erase_by -> ClosePeriod: the live holds and open requests with records in it, as a leaf
//!   -> each member's intent (leaf), destruction, attestation (leaf)
//!   -> all of one role have attested -> ShredPeriod: records and session headers go, step by step
//! ```
//! Where the jurisdiction has several groups, EndPeriod does in each what ShredPeriod does in one. What a hold or a
//! request that is not over still needs stays (`holders`). The keys go before a hold ends when enough members keep
//! capsules of its records (`crate::period_end::capsules`). Nothing goes on while the shard is frozen, but that a member says what
//! it has done already.

pub(crate) mod capsules;
mod holders;
mod shredding;
mod spent;
mod views;

use std::time::Duration;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::closing::{HOLDS_OF_A_PERIOD, HeldInPeriod, PeriodClosed};
use bailiwick_envelope::erasure::{ErasureAttestation, ErasureStep};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, HoldId, KeyId, RequestId, Role, Slot, Timestamp};
use serde::{Deserialize, Serialize};

use crate::command::CommandBody;
use crate::holds::guard::request_holds;
use crate::keys::certificates::{self, occupants, period_of};
use crate::keys::live_periods::{self, Stage};
use crate::machine::{Machine, Stop};
use crate::outcome::Outcome;
use crate::partitions::count;
use crate::rejection::{ErasureRejection, UNNAMED_HOLDS};
use crate::requests::selection::records_in_period;
use crate::retention::ended_cases;
use crate::state::clock_jump::deletion_time;
use crate::state::rows::{
    PeriodRow, RequestRow, ShardState, demand, numbered, read, rows_after, tail_u32, write,
};
use crate::state::tables::{ERASURES, PERIODS, REQUEST_NUMBERS, REQUESTS, STATE};
use crate::version::{CommandVersion, VERSION_8, adopted, has_version_8};
use crate::{holds, requests};

use capsules::CapsulesRow;

pub(crate) use holders::{ends, request_begins};
pub(crate) use shredding::{Groups, shred};
pub use spent::spent_in_groups;
pub(crate) use spent::{Spent, is_past_keeping, is_spent, spent, spent_by_home};
pub(crate) use views::shredded;
pub use views::{OverdueKeys, closing, has_dropped, overdue_keys, page};

/// Holds that one command looks at.
const HOLDS_PER_STEP: usize = 64;
/// Requests that one command looks at.
const REQUESTS_PER_STEP: usize = 512;
/// What is kept is looked at again after this long.
const RECHECK_AFTER: Duration = Duration::from_secs(24 * 3600);
/// Before this version requests got records that too few members would open, and were refused; and holds were agreed on
/// for records that nobody could keep.
pub(crate) const SKIPS_SPENT: CommandVersion = CommandVersion(6);

/// How far a period's end has come.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct ErasureRow {
    /// A look at the holds that is under way.
    closing: Option<Closing>,
    /// What the last whole look found, and when.
    closed: Option<(Timestamp, PeriodClosed)>,
    /// Who is about to destroy its keys.
    intents: Vec<(Role, Slot, IdentityKey)>,
    /// Who has.
    attested: Vec<ErasureAttestation>,
    /// Requests up to this number do not need its records.
    looked: u32,
    /// Not to be shredded before.
    again: Timestamp,
    /// When its records went.
    dropped: Option<Timestamp>,
    /// When its last session header went.
    shredded: Option<Timestamp>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Closing {
    after: Option<HoldId>,
    /// The last request that was looked at, once all holds were.
    requests: Option<u32>,
    found: PeriodClosed,
}

impl Closing {
    fn new(kid: KeyId) -> Self {
        let found = PeriodClosed {
            kid,
            holds: Vec::new(),
            others: 0,
        };
        Self {
            after: None,
            requests: None,
            found,
        }
    }

    fn add(&mut self, held: HeldInPeriod) {
        if self.found.holds.len() < HOLDS_OF_A_PERIOD {
            self.found.holds.push(held);
        } else {
            self.found.others += 1;
        }
    }
}

impl ErasureRow {
    /// Whether the holds must be looked at, for the first time or again: one that the last look found has
    /// ended, or there were more than a leaf names.
    fn must_close(&self, store: &dyn ReadStore, now: Timestamp) -> Result<bool, StoreError> {
        let Some((at, closed)) = &self.closed else {
            return Ok(true);
        };
        if self.dropped.is_some() {
            return Ok(false);
        }
        if self.closing.is_some() || (closed.others > 0 && now.since(*at) >= RECHECK_AFTER) {
            return Ok(true);
        }
        for held in &closed.holds {
            if !is_still_held(store, held.hold, now)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// What needs the keys of a closed period: it stands, and too few members keep capsules of its records.
    fn needs_keys(
        &self,
        store: &dyn ReadStore,
        (period, capsules): (&PeriodRow, Option<&CapsulesRow>),
        now: Timestamp,
    ) -> Result<Option<HoldId>, StoreError> {
        let named = self.closed.iter().flat_map(|(_, closed)| &closed.holds);
        for held in named {
            let is_covered = match capsules {
                Some(capsules) => capsules.cover(store, period, held)?,
                None => false,
            };
            if !is_covered && is_still_held(store, held.hold, now)? {
                return Ok(Some(held.hold));
            }
        }
        // Who does not fit into a leaf needs them too.
        let unnamed = self.closed.iter().any(|(_, closed)| closed.others > 0);
        Ok(unnamed.then_some(UNNAMED_HOLDS))
    }

    /// What the log names of a period that is closed; `None` before it is, and while something is looked for.
    fn last_closed(
        &self,
        store: &dyn ReadStore,
        number: u32,
    ) -> Result<Option<&PeriodClosed>, StoreError> {
        let is_behind = self.closing.is_some() || holders::is_behind(store, number)?;
        let closed = self.closed.as_ref().filter(|_| !is_behind);
        Ok(closed.map(|(_, closed)| closed))
    }

    fn has_attestation_of(&self, signer: &IdentityKey) -> bool {
        self.attested
            .iter()
            .any(|known| known.verify(signer).is_ok())
    }

    /// Whether somebody who sat in the slot has; whether everybody has, readers find out
    /// ([`bailiwick_envelope::erasure::shred_status`]).
    fn has_attested(&self, role: Role, slot: Slot) -> bool {
        self.attested
            .iter()
            .any(|known| (known.role, known.slot) == (role, slot))
    }

    /// Members' keys that nobody said to be destroyed.
    fn owed(&self, period: &PeriodRow) -> u64 {
        Role::ALL
            .into_iter()
            .flat_map(|role| period.threshold(role).slots().map(move |slot| (role, slot)))
            .filter(|(role, slot)| !self.has_attested(*role, *slot))
            .count() as u64
    }

    /// "'Shredded' = ALL n of one role attested."
    fn is_unreadable(&self, period: &PeriodRow) -> bool {
        Role::ALL.into_iter().any(|role| {
            period
                .threshold(role)
                .slots()
                .all(|slot| self.has_attested(role, slot))
        })
    }
}

/// Whether what a closed period names still needs its records: a hold, or a request.
fn is_still_held(store: &dyn ReadStore, named: HoldId, now: Timestamp) -> Result<bool, StoreError> {
    if let Some(hold) = holds::load(store, named)? {
        return Ok(hold.holds_at(now));
    }
    let request = requests::load(store, &RequestId(named.0))?;
    Ok(request.is_some_and(|row| request_holds(&row, now)))
}

fn load(store: &dyn ReadStore, period: u32) -> Result<ErasureRow, StoreError> {
    Ok(read(store, ERASURES, &period.to_be_bytes())?.unwrap_or_default())
}

/// Whether a period's records are gone with its keys.
pub(crate) fn is_dropped(store: &dyn ReadStore, period: u32) -> Result<bool, StoreError> {
    Ok(load(store, period)?.dropped.is_some())
}

/// The period, if its keys are due.
fn due(machine: &Machine<'_>, kid: KeyId) -> Result<(u32, PeriodRow, ErasureRow), Stop> {
    let unknown = ErasureRejection::UnknownPeriod(kid);
    let (number, period) = period_of(machine.reader(), &kid)?.ok_or(unknown)?;
    let erase_by = period.erase_by;
    if machine.deletion_time() < erase_by {
        return Err(ErasureRejection::NotDue { erase_by }.into());
    }
    let row = load(machine.reader(), number)?;
    Ok((number, period, row))
}

fn save(machine: &mut Machine<'_>, period: u32, row: &ErasureRow) -> Result<(), StoreError> {
    write(machine.store, ERASURES, &period.to_be_bytes(), row)
}

fn step(deleted: u64, more: bool) -> Outcome {
    let deleted = u32::try_from(deleted).unwrap_or(u32::MAX);
    Outcome::Swept { deleted, more }
}

/// Looks through the live holds, and then the open requests, for records of a period whose keys are due, and
/// logs what it finds, unless the log says the same.
pub(crate) fn close(machine: &mut Machine<'_>, kid: KeyId) -> Result<Outcome, Stop> {
    machine.check_not_frozen()?;
    let (number, period, mut row) = due(machine, kid)?;
    if has_version_8(machine.reader())? {
        return holders::close(machine, (number, &period), row);
    }
    if !row.must_close(machine.reader(), machine.stamp)? {
        return Ok(step(0, false));
    }
    let mut closing = row.closing.take().unwrap_or_else(|| Closing::new(kid));
    let mut more = false;
    if closing.requests.is_none() {
        more = look_at_holds(machine, (number, &period), &mut closing)?;
        closing.requests = (!more).then_some(row.looked);
    }
    if !more {
        more = look_at_requests(machine, (number, &period), &mut closing, &mut row.looked)?;
    }
    if more {
        row.closing = Some(closing);
    } else {
        let mut found = closing.found;
        found.holds.sort_by_key(|held| held.hold);
        let known = row.closed.as_ref().map(|(_, closed)| closed);
        if known != Some(&found) {
            machine.log(LeafContent::PeriodClosed(found.clone()))?;
        }
        row.closed = Some((machine.stamp, found));
    }
    save(machine, number, &row)?;
    Ok(step(0, more))
}

/// The next page of holds; whether there are more.
fn look_at_holds(
    machine: &Machine<'_>,
    (number, period): (u32, &PeriodRow),
    closing: &mut Closing,
) -> Result<bool, StoreError> {
    let store = machine.reader();
    let (holds, more) = holds::page(store, closing.after, HOLDS_PER_STEP)?;
    for (id, hold) in holds {
        closing.after = Some(id);
        if !hold.holds_at(machine.stamp) {
            continue;
        }
        let scope = &hold.order.scope;
        if count(store)? > 1 {
            if reaches(scope, period.not_after) {
                closing.add(held_elsewhere(id));
            }
            continue;
        }
        let (count, root) = records_in_period(store, machine.state.shard, number, scope)?;
        if count > 0 {
            closing.add(HeldInPeriod {
                hold: id,
                count,
                root,
            });
        }
    }
    Ok(more)
}

/// The next page of requests; whether there are more. `looked` follows as long as none needs the period.
fn look_at_requests(
    machine: &Machine<'_>,
    (number, period): (u32, &PeriodRow),
    closing: &mut Closing,
    looked: &mut u32,
) -> Result<bool, StoreError> {
    let (store, partitioned) = (machine.reader(), count(machine.reader())? > 1);
    let after = closing.requests.unwrap_or_default().to_be_bytes();
    let rows = rows_after(store, REQUEST_NUMBERS, &after, REQUESTS_PER_STEP)?;
    for (key, rd) in &rows {
        let row: RequestRow = demand(store, REQUESTS, rd)?;
        let at = tail_u32(REQUEST_NUMBERS, key)?;
        let before = closing.requests.replace(at);
        let there = match partitioned {
            true => reaches(&row.request.scope, period.not_after),
            false => row.periods.contains(&number),
        };
        if there && request_holds(&row, machine.stamp) {
            let hold = HoldId(row.request.id().0);
            closing.add(match partitioned {
                true => held_elsewhere(hold),
                // No member keeps capsules for a request: it waits until the request is over.
                false => HeldInPeriod {
                    hold,
                    count: row.selection.count,
                    root: Digest::default(),
                },
            });
        } else if before == Some(*looked) {
            *looked = at;
        }
    }
    Ok(rows.len() == REQUESTS_PER_STEP)
}

/// A home group does not see the records of further partitions: there a scope counts for every period that may
/// have some.
fn reaches(scope: &[ScopeLine], not_after: Timestamp) -> bool {
    scope.iter().any(|line| line.from.start() < not_after)
}

fn held_elsewhere(hold: HoldId) -> HeldInPeriod {
    HeldInPeriod {
        hold,
        count: u32::MAX,
        root: Digest::default(),
    }
}

/// A hold has begun: it is looked for in every period whose keys may still be there. Before version 8 each of them is
/// looked at again from the start, also where a look had gone past it.
pub(crate) fn hold_begins(machine: &mut Machine<'_>, hold: &HoldId) -> Result<(), StoreError> {
    if has_version_8(machine.reader())? {
        return holders::hold_begins(machine, hold);
    }
    for (number, mut row) in numbered::<ErasureRow>(machine.reader(), ERASURES)? {
        let begun = row.closing.is_some() || row.closed.is_some();
        if !begun || row.dropped.is_some() {
            continue;
        }
        let period = certificates::period(machine.reader(), number)?;
        if !row.is_unreadable(&period) {
            row.closing = Some(Closing::new(period.kid));
            save(machine, number, &row)?;
        }
    }
    Ok(())
}

/// A request has got records of these periods. Those that are closed are looked at again, so that the log names it and
/// their keys stay until it is over: members keep capsules for holds only.
pub(crate) fn look_again_for(machine: &mut Machine<'_>, periods: &[u32]) -> Result<(), StoreError> {
    // From version 8 on `request_begins` does it.
    if !(SKIPS_SPENT..VERSION_8).contains(&adopted(machine.reader())?) {
        return Ok(());
    }
    for number in periods {
        let mut row = load(machine.reader(), *number)?;
        // Who is looking comes to the newest request last.
        if row.closed.is_some() && row.closing.is_none() {
            let period = certificates::period(machine.reader(), *number)?;
            row.closing = Some(Closing::new(period.kid));
            save(machine, *number, &row)?;
        }
    }
    Ok(())
}

/// Logs what a member does about its keys of a closed period.
pub(crate) fn record(machine: &mut Machine<'_>, said: ErasureStep) -> Result<Outcome, Stop> {
    let (number, period, mut row) = due(machine, said.kid())?;
    let (role, slot) = said.seat();
    let no_member = ErasureRejection::NoSuchMember { role, slot };
    let occupants = occupants(machine.reader(), period.certificate_number, role, slot)?;
    if occupants.is_empty() {
        return Err(no_member.into());
    }
    // Whoever ever sat in the slot may hold its keys, and speaks for itself.
    let signer = occupants
        .iter()
        .map(|member| member.identity)
        .find(|identity| said.verify(identity).is_ok())
        .ok_or(ErasureRejection::Signature { role, slot })?;
    let intended = row.intents.contains(&(role, slot, signer));
    match said {
        ErasureStep::Intent(_) if intended => return Ok(Outcome::Accepted),
        ErasureStep::Intent(intent) => {
            machine.check_not_frozen()?;
            // While the holds are looked at again, what the member has seen of them may be old.
            let is_closed = row.last_closed(machine.reader(), number)?.is_some();
            if !is_closed || intent.erase_by != period.erase_by {
                return Err(ErasureRejection::NotClosed.into());
            }
            // A leader may have held the intent back until something needs the keys.
            let capsules = capsules::load(machine.reader(), number)?;
            let about = (&period, capsules.as_ref());
            let needs = row.needs_keys(machine.reader(), about, machine.deletion_time())?;
            let is_gone = capsules.is_some_and(|row| row.had_intent(&(role, slot, signer)));
            if let Some(hold) = needs.filter(|_| !is_gone) {
                return Err(ErasureRejection::Held(hold).into());
            }
            machine.log(LeafContent::EraseIntent(intent))?;
            row.intents.push((role, slot, signer));
        }
        ErasureStep::Erased(_) if row.has_attestation_of(&signer) => return Ok(Outcome::Accepted),
        ErasureStep::Erased(_) if !intended => {
            return Err(ErasureRejection::NoIntent { role, slot }.into());
        }
        ErasureStep::Erased(attestation) => {
            machine.log(LeafContent::Erased(attestation))?;
            row.attested.push(attestation);
            if row.is_unreadable(&period) {
                holders::become_unreadable(machine, number)?;
            }
        }
        ErasureStep::Kept(statement) => {
            let closed = (number, row.last_closed(machine.reader(), number)?);
            return capsules::keep(machine, closed, statement, (role, slot, signer));
        }
    }
    save(machine, number, &row)?;
    Ok(Outcome::Accepted)
}

/// Every live period with its number, in order; before version 8 every one that there ever was.
pub(crate) fn periods(store: &dyn ReadStore) -> Result<Vec<(u32, PeriodRow)>, StoreError> {
    if !has_version_8(store)? {
        return numbered(store, PERIODS);
    }
    live_periods::all(store)?
        .into_iter()
        .map(|(number, _)| Ok((number, certificates::period(store, number)?)))
        .collect()
}

/// The next step of a key period's end that the group's leader is to propose at `now`.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn next(store: &dyn ReadStore, now: Timestamp) -> Result<Option<CommandBody>, StoreError> {
    let now = deletion_time(store, now)?;
    let whole = count(store)? == 1;
    let state: Option<ShardState> = read(store, STATE, &[])?;
    let is_home = state.is_none_or(|state| state.shard.partition == 0);
    if has_version_8(store)? {
        return next_of_live(store, now, (is_home, whole));
    }
    let (mut ending, mut dropped) = (None, None);
    for (number, period) in periods(store)? {
        if now < period.erase_by {
            continue;
        }
        let (row, kid) = (load(store, number)?, period.kid);
        if is_home && row.must_close(store, now)? {
            return Ok(Some(CommandBody::ClosePeriod { kid }));
        }
        let is_over = match is_home {
            true => row.is_unreadable(&period),
            // It goes on with what its home group has had it begin.
            false => row.dropped.is_some(),
        };
        if row.shredded.is_some() || now < row.again || !is_over {
            continue;
        }
        if whole {
            return Ok(Some(CommandBody::ShredPeriod { kid }));
        }
        // Later periods are closed first, and their records go first: they do not wait for a partition that does not
        // answer, as a home group's last step for a period does.
        let next = match row.dropped {
            None => &mut ending,
            Some(_) => &mut dropped,
        };
        next.get_or_insert(CommandBody::EndPeriod { kid });
    }
    Ok(ending.or(dropped))
}

/// The same from version 8 on: it reads what is live.
fn next_of_live(
    store: &dyn ReadStore,
    now: Timestamp,
    (is_home, whole): (bool, bool),
) -> Result<Option<CommandBody>, StoreError> {
    let is_whole = ended_cases::is_whole(store)?;
    let (mut ending, mut dropped) = (None, None);
    for (number, live) in live_periods::all(store)? {
        let kid = live.kid;
        if now < live.erase_by {
            continue;
        }
        if is_home && is_whole && holders::must_close(store, (number, &live), now)? {
            return Ok(Some(CommandBody::ClosePeriod { kid }));
        }
        let next = match live.stage {
            Stage::Unreadable if live.held == 0 => &mut ending,
            Stage::Dropped => &mut dropped,
            _ => continue,
        };
        // A log that goes on from another one asks the members again.
        if is_home && !load(store, number)?.is_unreadable(&certificates::period(store, number)?) {
            continue;
        }
        next.get_or_insert(match whole {
            true => CommandBody::ShredPeriod { kid },
            false => CommandBody::EndPeriod { kid },
        });
    }
    Ok(ending.or(dropped))
}

/// The periods whose records the group has let go of, and not yet of all session headers, oldest first. A home
/// group's leader tells the other groups of them.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn dropped(store: &dyn ReadStore) -> Result<Vec<KeyId>, StoreError> {
    let mut dropped = Vec::new();
    for (number, period) in periods(store)? {
        let row = load(store, number)?;
        if row.dropped.is_some() && row.shredded.is_none() {
            dropped.push(period.kid);
        }
    }
    Ok(dropped)
}

/// A log that goes on from another one has none of its leaves: members are told again what is due, and say
/// again what they have destroyed. Requests are numbered from one again.
pub(crate) fn begin_anew(machine: &mut Machine<'_>) -> Result<(), StoreError> {
    let remembers = adopted(machine.reader())? >= SKIPS_SPENT;
    let has_version_8 = has_version_8(machine.reader())?;
    for (number, period) in numbered(machine.reader(), PERIODS)? {
        let mut row = load(machine.reader(), number)?;
        if row.closed.is_none() && row.closing.is_none() {
            continue;
        }
        (row.closing, row.looked) = (None, 0);
        let capsules = capsules::load(machine.reader(), number)?;
        // Members that keep capsules wait for the word that they need them no more. Since version 6 there is a row
        // where nobody keeps any, too.
        let is_awaited = capsules
            .as_ref()
            .is_some_and(|known| !remembers || known.has_any());
        if row.owed(&period) > 0 || is_awaited {
            // Whose keys are gone has none in the new log, either.
            let capsules = match remembers && !row.intents.is_empty() {
                true => Some(capsules.unwrap_or_default()),
                false => capsules,
            };
            if let Some(capsules) = capsules {
                capsules::begin_anew(machine, number, capsules, &row.intents)?;
            }
            row.closed = None;
            row.intents.clear();
            row.attested.clear();
        }
        if has_version_8 && row.closed.is_none() {
            live_periods::open(machine, number, &period)?;
        }
        save(machine, number, &row)?;
    }
    if has_version_8 {
        holders::begin_anew(machine)?;
    }
    Ok(())
}

/// Whether nothing is left of a period.
pub(crate) fn has_ended(store: &dyn ReadStore, period: u32) -> Result<bool, StoreError> {
    Ok(load(store, period)?.shredded.is_some())
}

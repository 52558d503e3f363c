//! Stores sessions' headers and the members' answers, and derives each session's state
//! (docs/explanation/cryptography.md sections 5 and 6).

use std::time::Duration;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::acknowledgement::{SessionAcknowledgement, Verdict};
use bailiwick_envelope::header::{HeaderBody, SessionHeader};
use bailiwick_envelope::session_state::SessionState;
use bailiwick_types::limits::{HEADER_CLOCK_SKEW, SESSION_LIFETIME, SESSIONS_PER_LIFETIME};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, Role, SessionId, Slot, SlotMask, Timestamp};

use crate::administration::enrolment::edge_key;
use crate::compat::{Feature, has_feature};
use crate::keys::certificates::{find_period, member, period};
use crate::machine::{Machine, Stop};
use crate::outcome::{BlockStored, Outcome};
use crate::rejection::{Rejection, SessionRejection};
use crate::state::rows::{PeriodRow, SessionRow, array, corrupt, read, read_required, write};
use crate::state::tables::{
    OLD_NONCES, RATES, SESSION_OF, UNANSWERED, answers, headers, member_key, nonces, sessions,
};
use crate::view::SessionView;

/// After this long, a session that only a bare quorum of a committee has accepted becomes usable in
/// the degraded state.
const DEGRADED_AFTER: Duration = Duration::from_secs(10);
/// After this long, a session that less than a quorum of a committee has accepted has failed.
const FAILED_AFTER: Duration = Duration::from_mins(1);
/// How long after a key period ends its records may still be resent because an answer was lost.
/// Sessions opened in this window also look for duplicates in that period. That costs one more read
/// per record, so the window is kept short.
const RETRY_WINDOW: Duration = Duration::from_hours(1);

pub(crate) fn open(machine: &mut Machine<'_>, header: SessionHeader) -> Result<Outcome, Stop> {
    machine.check_not_frozen()?;
    let store = machine.reader();
    let body = &header.body;
    check_place(machine, body)?;

    let edge = body.edge.clone();
    let not_enrolled = SessionRejection::NotEnrolled(edge.clone());
    let key = edge_key(store, &edge)?.ok_or(not_enrolled)?;
    let unknown = SessionRejection::UnknownPeriod(body.kid);
    let (number, period) = find_period(store, &body.kid)?.ok_or(unknown)?;
    let names_time = has_feature(store, Feature::LogTimeForEdges)?;
    check_times(machine.stamp, body, &period, names_time)?;

    let verified = header
        .verify(&key, period.workflow, period.legal_review)
        .map_err(|error| SessionRejection::Header {
            reason: error.to_string(),
        })?;
    let sid = verified.sid();
    let body = verified.body();
    if store.get(SESSION_OF, &sid.0)?.is_some() {
        return Err(SessionRejection::Duplicate(sid).into());
    }

    let nonce = [edge.as_str().as_bytes(), &body.nonce.0].concat();

    // A nonce is stored with its period's sessions, so that it is dropped with them.
    let table = if has_feature(store, Feature::LivePeriods)? {
        nonces(number)
    } else {
        OLD_NONCES
    };
    if store.get(OLD_NONCES, &nonce)?.is_some() || store.get(table, &nonce)?.is_some() {
        return Err(SessionRejection::NonceUsed.into());
    }

    let rate = check_rate(machine, &edge)?;
    machine.store.put(table, &nonce, &[])?;
    write(machine.store, RATES, edge.as_str().as_bytes(), &rate)?;

    let row = SessionRow {
        sid,
        edge,
        edge_key: key,
        committed_at: machine.stamp,
        opened_at: body.opened_at,
        expires_at: body.expires_at,
        max_block: body.max_block,
        next_block: 0,
        previous: Digest::default(),
        last_edge_time: body.opened_at,
        last_outcome: BlockStored::default(),
    };
    store_session(
        machine,
        number,
        &period,
        &row,
        &verified.header().to_bytes(),
    )?;

    Ok(Outcome::SessionOpened { sid })
}

/// Checks that the header is for this shard and was sent by the edge that it names.
fn check_place(machine: &Machine<'_>, body: &HeaderBody) -> Result<(), SessionRejection> {
    let named = body.shard;
    let here = machine.state.shard;
    if named != here {
        return Err(SessionRejection::WrongShard { named, here });
    }
    if body.edge != machine.by {
        let edge = body.edge.clone();
        let by = machine.by.clone();
        return Err(SessionRejection::OtherEdge { edge, by });
    }
    Ok(())
}

/// Checks a header's times against the leader's stamp. The period must cover the stamp, and the
/// session must end within the period.
///
/// An edge whose clock differs from the log time learns that time from the rejection. If
/// `names_time` is true, this also holds when the two are in different key periods.
fn check_times(
    stamp: Timestamp,
    body: &HeaderBody,
    period: &PeriodRow,
    names_time: bool,
) -> Result<(), SessionRejection> {
    let skew = body.opened_at.since(stamp).max(stamp.since(body.opened_at));
    let is_in_period = period.not_before <= stamp && stamp < period.not_after;
    let reports_skew = names_time && skew > HEADER_CLOCK_SKEW;
    if !(is_in_period || reports_skew) {
        return Err(SessionRejection::PeriodNotNow(body.kid));
    }
    let ended = body.expires_at <= stamp || body.expires_at > period.not_after;
    if skew > HEADER_CLOCK_SKEW || ended {
        return Err(SessionRejection::Times { stamp });
    }
    Ok(())
}

/// Enforces the edge's rate limit. Returns the times of its openings in the last ten minutes,
/// including this one.
fn check_rate(machine: &Machine<'_>, edge: &bailiwick_types::Name) -> Result<Vec<Timestamp>, Stop> {
    let mut recent: Vec<Timestamp> =
        read(machine.reader(), RATES, edge.as_str().as_bytes())?.unwrap_or_default();
    recent.retain(|opened| machine.stamp.since(*opened) < SESSION_LIFETIME);
    let limit = SESSIONS_PER_LIFETIME;
    // Session numbers can run out, too.
    if recent.len() >= limit as usize || machine.state.sessions == u32::MAX {
        return Err(SessionRejection::Rate { limit }.into());
    }
    recent.push(machine.stamp);
    Ok(recent)
}

fn store_session(
    machine: &mut Machine<'_>,
    period_number: u32,
    period: &PeriodRow,
    row: &SessionRow,
    header: &[u8],
) -> Result<(), StoreError> {
    machine.state.sessions += 1;
    let number = machine.state.sessions.to_be_bytes();
    let mut place = [period_number.to_be_bytes(), number].concat();
    if let Some(before) = just_ended(machine, period_number, period.is_lasting())? {
        place.extend(before.to_be_bytes());
    }

    machine.store.put(SESSION_OF, &row.sid.0, &place)?;
    write(machine.store, sessions(period_number), &number, row)?;
    machine.store.put(headers(period_number), &number, header)?;

    for role in Role::ALL {
        for slot in period.threshold(role).slots() {
            let key = member_key(&[], role, slot, &number);
            machine
                .store
                .put(UNANSWERED, &key, &period_number.to_be_bytes())?;
        }
    }

    Ok(())
}

/// Returns the previous period of the same series, lasting or ordinary, if it ended so recently
/// that its records may still be resent.
fn just_ended(
    machine: &Machine<'_>,
    number: u32,
    is_lasting: bool,
) -> Result<Option<u32>, StoreError> {
    // Numbers begin at one. A certificate's periods follow each other, and so do certificates,
    // unless members change.
    let mut before = number;
    let ended = loop {
        before -= 1;
        if before == 0 {
            return Ok(None);
        }

        let row = period(machine.reader(), before)?;
        if row.is_lasting() == is_lasting {
            break row.not_after;
        }
    };

    let now = machine.stamp;
    let is_recent = ended <= now && now.since(ended) < RETRY_WINDOW;
    Ok((is_recent && machine.has(Feature::LateRetries)?).then_some(before))
}

pub(crate) fn acknowledge(
    machine: &mut Machine<'_>,
    answer: &SessionAcknowledgement,
) -> Result<Outcome, Stop> {
    let role = answer.role;
    let slot = answer.slot;
    let unknown = Rejection::from(SessionRejection::Unknown(answer.sid));
    let (period_number, number) = locate_session(machine.reader(), &answer.sid)?.ok_or(unknown)?;
    let certificate = period(machine.reader(), period_number)?.certificate_number;
    let member = member(machine.reader(), certificate, role, slot, machine.stamp)?
        .ok_or(SessionRejection::NoSuchMember { role, slot })?;
    answer
        .verify(&member.identity)
        .map_err(|_| SessionRejection::Signature { role, slot })?;

    let number = number.to_be_bytes();

    // Keep separate rows for an approver's acceptance of a session and its complaint about it, so
    // that both signed answers are kept if it contradicts itself.
    let key = member_key(&number, role, slot, &[answer.verdict as u8]);
    machine
        .store
        .put(answers(period_number), &key, &answer.to_bytes())?;
    machine
        .store
        .delete(UNANSWERED, &member_key(&[], role, slot, &number))?;

    Ok(Outcome::Accepted)
}

/// Returns a session's period number and session number.
pub(crate) fn locate_session(
    store: &dyn ReadStore,
    sid: &SessionId,
) -> Result<Option<(u32, u32)>, StoreError> {
    let place = place_of_blocks(store, sid)?;
    Ok(place.map(|place| (place.period, place.number)))
}

/// The place in which a session's blocks are stored.
pub(crate) struct SessionPlace {
    pub(crate) period: u32,
    pub(crate) number: u32,
    /// The period before, if it had just ended when the session was opened.
    pub(crate) before: Option<u32>,
}

pub(crate) fn place_of_blocks(
    store: &dyn ReadStore,
    sid: &SessionId,
) -> Result<Option<SessionPlace>, StoreError> {
    let Some(row) = store.get(SESSION_OF, &sid.0)? else {
        return Ok(None);
    };

    let (place, before) = row
        .split_first_chunk::<8>()
        .ok_or_else(|| corrupt(SESSION_OF))?;
    let place = u64::from_be_bytes(*place);

    let before = match before {
        [] => None,
        before => Some(u32::from_be_bytes(array(SESSION_OF, before)?)),
    };

    Ok(Some(SessionPlace {
        period: (place >> 32) as u32,
        number: place as u32,
        before,
    }))
}

/// Returns a session with its state at `now`, or `None` if it was never committed.
///
/// # Errors
/// [`StoreError`] when the disk fails.
pub fn view(
    store: &dyn ReadStore,
    sid: SessionId,
    now: Timestamp,
) -> Result<Option<SessionView>, StoreError> {
    let Some((period_number, number)) = locate_session(store, &sid)? else {
        return Ok(None);
    };

    let row: SessionRow = read_required(store, sessions(period_number), &number.to_be_bytes())?;
    let period = period(store, period_number)?;
    let answers = read_answers(store, period_number, number)?;
    let mut oks = Vec::new();
    let mut complaints = Vec::new();
    let mut contradictions = Vec::new();

    for role in Role::ALL {
        let RoleAnswers { ok, complained } = &answers[usize::from(role.code()) - 1];
        for slot in period.threshold(role).slots() {
            match (ok.contains(slot), complained.contains(slot)) {
                (true, false) => oks.push((role, slot)),
                (false, true) => complaints.push((role, slot)),
                (true, true) => {
                    complaints.push((role, slot));
                    contradictions.push((role, slot));
                }
                (false, false) => {}
            }
        }
    }

    let state = session_state(&period, &oks, now.since(row.committed_at));
    Ok(Some(SessionView {
        sid,
        edge: row.edge,
        kid: period.kid,
        committed_at: row.committed_at,
        expires_at: row.expires_at,
        next_block: row.next_block,
        state,
        oks,
        complaints,
        contradictions,
    }))
}

/// The slots of one role that have answered a session's header. A slot can be in both masks.
#[derive(Clone, Copy, Default)]
struct RoleAnswers {
    ok: SlotMask,
    complained: SlotMask,
}

/// Reads, for each role, the slots that said ok and the slots that complained.
fn read_answers(
    store: &dyn ReadStore,
    period_number: u32,
    number: u32,
) -> Result<[RoleAnswers; 2], StoreError> {
    let table = answers(period_number);
    let mut masks = [RoleAnswers::default(); 2];
    // There are at most 14 approvers, with two verdicts each.
    for (_, value) in store.scan_prefix(table, &number.to_be_bytes(), 28)? {
        let answer = SessionAcknowledgement::from_bytes(&value).map_err(|_| corrupt(table))?;
        let RoleAnswers { ok, complained } = &mut masks[usize::from(answer.role.code()) - 1];
        let mask = match answer.verdict {
            Verdict::Ok => ok,
            Verdict::Complaint => complained,
        };
        *mask = mask.with(answer.slot);
    }
    Ok(masks)
}

/// Derives a session's state from the approvers that have accepted its keys
/// (docs/explanation/cryptography.md section 5). It is confirmed once one more than a quorum of
/// each committee, or the whole committee, has accepted. It is degraded with only a quorum after
/// 10 s, and failed with fewer after 60 s.
fn session_state(period: &PeriodRow, oks: &[(Role, Slot)], age: Duration) -> SessionState {
    let count = |role: Role| {
        oks.iter()
            .filter(|(seat_role, _)| *seat_role == role)
            .count() as u8
    };
    let has_quorums_with = |spare: u8| {
        Role::ALL.into_iter().all(|role| {
            let threshold = period.threshold(role);
            count(role) >= (threshold.needed() + spare).min(threshold.members())
        })
    };

    if has_quorums_with(1) {
        SessionState::Confirmed
    } else if has_quorums_with(0) && age >= DEGRADED_AFTER {
        SessionState::Degraded
    } else if !has_quorums_with(0) && age >= FAILED_AFTER {
        SessionState::Failed
    } else {
        SessionState::Pending
    }
}

/// Reads a session's header.
pub(crate) fn load_header(
    store: &dyn ReadStore,
    period_number: u32,
    number: u32,
) -> Result<SessionHeader, StoreError> {
    let table = headers(period_number);
    let bytes = store
        .get(table, &number.to_be_bytes())?
        .ok_or_else(|| corrupt(table))?;
    SessionHeader::from_bytes(&bytes).map_err(|_| corrupt(table))
}

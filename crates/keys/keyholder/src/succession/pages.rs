//! The cryptography of re-supplying one page of old sessions, for both sides: a *holder*, which has
//! parts of the sessions, and the successor (docs/explanation/cryptography.md section 10). It costs
//! about a millisecond per session, so each page is spread over all cores. The target is 100,000
//! sessions in five minutes on two cores.
//!
//! The network exchange and the storage are in `super::resupply`.

use std::collections::BTreeMap;
use std::num::NonZero;

use bailiwick_envelope::header::{SealedPart, SessionHeader};
use bailiwick_envelope::resupply::Resupply;
use bailiwick_envelope::roster::UpdateInForce;
use bailiwick_release_checks::resupply::{CollectedPart, OldSession, OldSessionError};
use bailiwick_release_checks::{JurisdictionTrust, MemberKeys};
use bailiwick_types::SessionId;

/// The result of collecting the successor's part of one session.
#[derive(Debug)]
pub(super) struct CollectedSession {
    /// The session's number in its shard.
    pub(crate) number: u32,
    /// The session's id.
    pub(crate) sid: SessionId,
    /// The successor's part, or the reason why it could not be collected.
    pub(super) collected: Result<CollectedPart, OldSessionError>,
}

/// Builds, for each old session, the message by which this approver re-supplies a successor, or the
/// reason why it has nothing to send. `supplied` has this approver's own re-supplied parts, if it
/// is itself a successor.
pub(super) fn give_page(
    keys: &MemberKeys,
    trust: &JurisdictionTrust,
    update: UpdateInForce<'_>,
    sessions: Vec<SessionHeader>,
    supplied: &BTreeMap<SessionId, Option<SealedPart>>,
) -> Vec<Result<Resupply, OldSessionError>> {
    map_in_parallel(sessions, |header| {
        let session = OldSession::verify(header, update, trust)?;
        let own_part = supplied.get(&session.sid()).and_then(Option::as_ref);
        keys.resupply(&mut bailiwick_random::rng(), &session, own_part, trust)
    })
}

/// Combines the other members' re-supply messages into the successor's part of each session, in the
/// order of `sessions`.
pub(super) fn collect_page(
    keys: &MemberKeys,
    trust: &JurisdictionTrust,
    update: UpdateInForce<'_>,
    sessions: Vec<(u32, SessionHeader)>,
    messages: &[Resupply],
) -> Vec<CollectedSession> {
    let mut by_session: BTreeMap<SessionId, Vec<&Resupply>> = BTreeMap::new();
    for message in messages {
        by_session
            .entry(message.place.sid)
            .or_default()
            .push(message);
    }

    map_in_parallel(sessions, |(number, header)| {
        let sid = header.id();
        let messages = by_session.get(&sid).map_or(&[][..], Vec::as_slice);
        let collected = OldSession::verify(header, update, trust).and_then(|session| {
            keys.collect(&mut bailiwick_random::rng(), &session, messages, trust)
        });

        CollectedSession {
            number,
            sid,
            collected,
        }
    })
}

/// Applies `work` to all items in parallel on all cores, and returns the results in the original
/// order.
fn map_in_parallel<Item: Send, Done: Send>(
    mut items: Vec<Item>,
    work: impl Fn(Item) -> Done + Sync,
) -> Vec<Done> {
    let cores = std::thread::available_parallelism().map_or(1, NonZero::get);
    let share = items.len().div_ceil(cores);
    let work = &work;
    std::thread::scope(|scope| {
        let mut workers = Vec::with_capacity(cores);
        while !items.is_empty() {
            let rest = items.split_off(share.min(items.len()));
            let chunk = std::mem::replace(&mut items, rest);
            workers.push(scope.spawn(move || chunk.into_iter().map(work).collect::<Vec<Done>>()));
        }
        workers
            .into_iter()
            .flat_map(|worker| worker.join().expect("no worker panics"))
            .collect()
    })
}

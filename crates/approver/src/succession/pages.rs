//! What holder and successor do with a page of old sessions (docs/cryptography.md section 10). All of it is
//! public-key cryptography, about a millisecond a session, so that a page is spread over the cores: 100,000
//! sessions are to be done in five minutes on two.
//!
//! Not here: who asks whom, and what is kept (`super::resupply`).

use std::collections::BTreeMap;
use std::num::NonZero;

use bailiwick_disclosure::resupply::{Collected, OldSession, OldSessionError};
use bailiwick_disclosure::{JurisdictionTrust, MemberKeys};
use bailiwick_envelope::header::{SealedPart, SessionHeader};
use bailiwick_envelope::resupply::Resupply;
use bailiwick_envelope::roster::UpdateInForce;
use bailiwick_types::SessionId;

/// What came of one session of a page.
#[derive(Debug)]
pub(super) struct CollectedSession {
    /// Its number in its shard.
    pub(crate) number: u32,
    /// Its id.
    pub(crate) sid: SessionId,
    /// The own part, or why there is none.
    pub(super) collected: Result<Collected, OldSessionError>,
}

/// A holder's message for each session that it holds something of, and why there is none for the others. `supplied`
/// are the holder's own parts where it is a successor itself.
pub(super) fn give_page(
    (keys, trust): (&MemberKeys, &JurisdictionTrust),
    update: UpdateInForce<'_>,
    sessions: Vec<SessionHeader>,
    supplied: &BTreeMap<SessionId, Option<SealedPart>>,
) -> Vec<Result<Resupply, OldSessionError>> {
    on_all_cores(sessions, |header| {
        let session = OldSession::verify(header, update, trust)?;
        let own = supplied.get(&session.sid()).and_then(Option::as_ref);
        keys.resupply(&mut rand::rng(), &session, own, trust)
    })
}

/// The successor's parts of a page's sessions, in the page's order, from what holders gave.
pub(super) fn collect_page(
    (keys, trust): (&MemberKeys, &JurisdictionTrust),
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
    on_all_cores(sessions, |(number, header)| {
        let sid = header.id();
        let messages = by_session.get(&sid).map_or(&[][..], Vec::as_slice);
        let collected = OldSession::verify(header, update, trust)
            .and_then(|session| keys.collect(&mut rand::rng(), &session, messages, trust));
        CollectedSession {
            number,
            sid,
            collected,
        }
    })
}

/// Works on every item, a share of them on each core, and keeps their order.
fn on_all_cores<Item: Send, Done: Send>(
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
            let own = std::mem::replace(&mut items, rest);
            workers.push(scope.spawn(move || own.into_iter().map(work).collect::<Vec<Done>>()));
        }
        workers
            .into_iter()
            .flat_map(|worker| worker.join().expect("no worker panics"))
            .collect()
    })
}

//! Remembers where the desk has tried to enter an order for the last address, so that an emergency
//! need not wait for any other jurisdiction (docs/decisions/0033-last-address.md).

use std::collections::BTreeSet;
use std::io;
use std::sync::{Arc, Weak};

use bailiwick_casework::entry::Entered;
use bailiwick_client::intake::find_requests;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_policy::is_same_reference;
use bailiwick_service::http::Problem;
use bailiwick_types::{Digest, Jurisdiction, Name, RequestId};
use serde::{Deserialize, Serialize};
use tokio::sync::{Mutex, OwnedMutexGuard};

use super::Desk;
use super::inbox::Inbox;

/// An attempt to enter a request for a last address.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Attempt {
    jurisdiction: Jurisdiction,
    authority: Name,
    reference: String,
}

impl Attempt {
    fn new(request: &DisclosureRequest) -> Self {
        Self {
            jurisdiction: request.jurisdiction,
            authority: request.authority.clone(),
            reference: request.reference.clone(),
        }
    }

    fn has_reference_of(&self, other: &Self) -> bool {
        self.authority == other.authority && is_same_reference(&self.reference, &other.reference)
    }
}

/// The attempts of an entry's case, and the lock that the entry holds while it is under way.
type Turn = (BTreeSet<Attempt>, Weak<Mutex<()>>);

/// The entries for a last address that are under way.
#[derive(Default)]
pub(super) struct Turns(Mutex<Vec<Turn>>);

impl Turns {
    /// Waits for the earlier entries that share a reference with `attempts`. Later ones wait until
    /// the guard is dropped.
    async fn take(&self, attempts: BTreeSet<Attempt>) -> OwnedMutexGuard<()> {
        let own = Arc::new(Mutex::new(()));
        let guard = own.clone().lock_owned().await;
        let mut turns = self.0.lock().await;
        turns.retain(|(_, turn)| turn.strong_count() > 0);
        let earlier: Vec<_> = turns
            .iter()
            .filter(|(others, _)| share_reference(&attempts, others))
            .filter_map(|(_, turn)| turn.upgrade())
            .collect();
        turns.push((attempts, Arc::downgrade(&own)));
        drop(turns);
        for turn in earlier {
            drop(turn.lock().await);
        }
        guard
    }
}

fn share_reference(first: &BTreeSet<Attempt>, second: &BTreeSet<Attempt>) -> bool {
    first
        .iter()
        .any(|own| second.iter().any(|other| own.has_reference_of(other)))
}

impl Desk {
    /// Records the attempt if `entered` asks for a last address, and frees an emergency from waiting
    /// for the jurisdictions in which its order was never tried. The caller must keep the guard until
    /// it has submitted the request.
    pub(super) async fn begin_last_address(
        &self,
        arrival: Option<Digest>,
        entered: &mut Entered,
    ) -> Result<Option<OwnedMutexGuard<()>>, Problem> {
        if entered.last_address_end().is_none() {
            return Ok(None);
        }
        // A call for a silent jurisdiction sends no request. It ends here, so that it neither counts
        // as an attempt nor delays the calls for the others.
        let request = &entered.request;
        let subjects = Vec::from_iter(request.scope.first().map(|line| line.subject));
        find_requests(&self.cluster, request.jurisdiction, subjects, None).await?;

        let attempt = Attempt::new(request);
        let mut attempts = BTreeSet::from([attempt.clone()]);
        let Some(id) = arrival else {
            return Ok(Some(self.entering_last_address.take(attempts).await));
        };
        self.in_inbox(move |inbox| {
            inbox.update(id, |case| {
                case.attempts.insert(attempt);
            })
        })
        .await?;
        attempts.extend(
            self.inbox
                .get(id)
                .iter()
                .flat_map(|case| case.attempts.clone()),
        );
        let turn = self.entering_last_address.take(attempts).await;
        if let Some(ticket) = &entered.ticket
            && ticket.priority == TicketPriority::Emergency
            && let Some(tried) = self.inbox.tried_places(id, ticket.order)
        {
            let places = self.custodies.keys().copied();
            let untried = places.filter(|place| !tried.contains(place));
            entered.out_of_reach.extend(untried);
        }
        Ok(Some(turn))
    }
}

impl Inbox {
    /// Stops waiting for a request in `place`, which the `released` requests have made impossible,
    /// if the case's letter reports them all. With `is_due`, their reply is due again, because a
    /// partial answer has promised a final one.
    pub(super) fn stop_awaiting(
        &self,
        id: Digest,
        place: Jurisdiction,
        released: &[RequestId],
        is_due: bool,
    ) -> io::Result<()> {
        let missing = (place, false);
        let Some(case) = self.get(id) else {
            return Ok(());
        };
        let own: Vec<_> = case
            .current_entries()
            .filter(|entry| released.contains(&entry.request))
            .collect();
        if own.len() < released.len() || !case.mail.versions.missing.contains(&missing) {
            return Ok(());
        }
        for entry in own.iter().filter(|_| is_due) {
            self.note_due((entry.jurisdiction, entry.request))?;
        }
        self.update(id, |case| {
            case.mail.versions.missing.remove(&missing);
        })
    }

    /// Returns the jurisdictions in which the order of the case `id` may have been entered: from that
    /// case, from another with one of its references, or under the digest `order`. Returns `None` if
    /// the inbox may have lost an attempt.
    fn tried_places(&self, id: Digest, order: Digest) -> Option<BTreeSet<Jurisdiction>> {
        let case = self.get(id)?;
        if self.unreadable > 0 || case.restored_from.is_some() {
            return None;
        }
        let related = self.collect(|_, other| {
            let attempts = &other.attempts;
            share_reference(&case.attempts, attempts).then(|| attempts.clone())
        });
        let with_digest = self.collect_parts(|(place, _), part| {
            let facts = part.facts.as_ref()?;
            facts.order_ids.contains(&order).then_some(place)
        });
        let places = related
            .into_iter()
            .flatten()
            .map(|attempt| attempt.jurisdiction)
            .chain(with_digest);
        Some(places.collect())
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_testkit::parties::name;
    use futures::FutureExt;

    use super::*;
    use crate::inbox::testing::{MONDAY, enter, open};

    #[test]
    fn an_entry_waits_only_for_those_of_its_own_order() {
        let turns = Turns::default();
        let take = |reference: &str| {
            let attempt = Attempt {
                jurisdiction: "FR".parse().expect("a state"),
                authority: name("court-1"),
                reference: reference.to_owned(),
            };
            turns.take([attempt].into()).now_or_never()
        };
        let first = take("2026/4711").expect("no entry is under way");
        assert!(take("2026/4712").is_some());
        assert!(take("2026-4711").is_none());
        drop(first);
        assert!(take("2026-4711").is_some());
    }

    #[test]
    fn a_case_whose_address_was_released_gets_its_final_letter() -> io::Result<()> {
        let data = tempfile::tempdir()?;
        let inbox = open(data.path(), 1)?;
        let us: Jurisdiction = "US".parse().expect("a state");
        let (id, request) = enter(&inbox, 1, false)?;
        inbox.update(id, |case| case.mail.versions.missing.extend([(us, false)]))?;
        inbox.note_sent(request, &name("anna"), MONDAY)?;
        let is_partial = || inbox.get(id).expect("a case").is_partly_entered();

        // The letter would not mention another case's request.
        let (_, other) = enter(&inbox, 2, false)?;
        inbox.stop_awaiting(id, us, &[request.1, other.1], true)?;
        assert!(is_partial() && !inbox.is_due(request));

        inbox.stop_awaiting(id, us, &[request.1], true)?;
        assert!(!is_partial() && inbox.is_due(request));
        Ok(())
    }

    #[test]
    fn an_emergency_waits_only_where_its_order_was_tried() -> io::Result<()> {
        let data = tempfile::tempdir()?;
        let inbox = open(data.path(), 1)?;
        let place = |code: &str| code.parse::<Jurisdiction>().expect("a state");
        let try_in =
            |file: u8, code: &str, authority: &str, reference: &str| -> io::Result<Digest> {
                let id = inbox
                    .add(String::new(), MONDAY, &[vec![file]])?
                    .expect("room");
                inbox.update(id, |case| {
                    case.attempts.insert(Attempt {
                        jurisdiction: place(code),
                        authority: name(authority),
                        reference: reference.to_owned(),
                    });
                })?;
                Ok(id)
            };
        let order = Digest([7; 32]);

        // Other orders do not count.
        let id = try_in(1, "FR", "court-1", "2026/4711")?;
        try_in(2, "US", "court-1", "2026/4712")?;
        try_in(3, "US", "court-2", "2026/4711")?;
        let mut expected = BTreeSet::from([place("FR")]);
        assert_eq!(inbox.tried_places(id, order).as_ref(), Some(&expected));

        // A version with another reference counts, and so does a second copy of the order.
        try_in(1, "BE", "court-1", "2026/4171")?;
        try_in(4, "NL", "court-1", "2026-4711")?;
        expected.extend([place("BE"), place("NL")]);
        assert_eq!(inbox.tried_places(id, order).as_ref(), Some(&expected));

        // A request for the same order counts, wherever it came from.
        let (_, request) = enter(&inbox, 5, false)?;
        inbox.update_part(request, |part| {
            let facts = part.facts.as_mut().expect("facts");
            facts.order_ids.insert(order);
        })?;
        expected.insert(request.0);
        assert_eq!(inbox.tried_places(id, order), Some(expected));

        // A backup lacks the later attempts.
        inbox.update(id, |case| case.restored_from = Some(MONDAY))?;
        assert_eq!(inbox.tried_places(id, order), None);
        Ok(())
    }
}

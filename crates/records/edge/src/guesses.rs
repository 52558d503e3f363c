//! Limits what a backend learns by sending guesses of a stored number or address
//! (docs/explanation/threat-model.md, "A stolen backend certificate").
//!
//! `duplicate` confirms a guess, and so does a derived id that later gives `conflict`. An honest
//! backend sends only a few values for one account and instant, however often it repeats them, and
//! one content for each id of its own. Further values count as guesses. They are stored as usual,
//! but their results are the same whether they are right or wrong.

use std::collections::HashMap;
use std::hash::{BuildHasher, BuildHasherDefault, Hasher, RandomState};
use std::sync::Mutex;

use bailiwick_api::edge::{RecordResult, RecordStatus};
use bailiwick_client::normalise::{ContentTag, NormalisedRecord};
use bailiwick_envelope::record::Plaintext;
use bailiwick_locks::lock;
use bailiwick_types::RecordId;

use super::put::conflict_error;

/// The number of phone numbers for one account and instant that get an exact result. The same limit
/// applies to the contents that are sent under one id.
const EXACT_NUMBERS: usize = 8;
/// The limit for addresses, of which a busy account can have many in one second.
const EXACT_ADDRESSES: usize = 64;
/// An event is remembered until this many other values of its kind have been sent. Two generations
/// of this size take about 10 MiB.
const REMEMBERED_VALUES: usize = 100_000;

/// A record whose exact result would test a guess.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Guess {
    /// The record has no id of its own, and its account and instant have had too many values.
    Value,
    /// The record's own id has been sent with too many contents.
    Content,
}

impl Guess {
    /// Changes the result of a right guess into that of a wrong one.
    pub(super) fn conceal(self, result: &mut RecordResult) {
        let is_right = result.status == RecordStatus::Duplicate;
        match self {
            Self::Value => {
                result.id = None;
                if is_right {
                    result.status = RecordStatus::Stored;
                }
            }
            Self::Content if is_right => {
                result.status = RecordStatus::Refused;
                result.error = Some(conflict_error());
            }
            Self::Content => {}
        }
    }
}

/// The values that this edge has recently been sent for each event.
///
/// # Security
/// Only hashes are kept. A content tag depends on two bytes of a number or an address, as it does
/// on a vault's disk.
#[derive(Default)]
pub(super) struct Guesses {
    hasher: RandomState,
    /// Numbers are kept apart, so that the far more frequent addresses do not displace them.
    numbers: Mutex<RecentEvents>,
    addresses: Mutex<RecentEvents>,
    own_ids: Mutex<RecentEvents>,
}

impl Guesses {
    /// Notes a record, and returns whether it is a guess. `has_own_id` says whether the backend
    /// gave its id.
    pub(super) fn note(
        &self,
        record: &NormalisedRecord,
        content: ContentTag,
        has_own_id: bool,
    ) -> Option<Guess> {
        let own_id = has_own_id.then_some(record.id);
        self.note_event(own_id, &record.account, &record.plaintext, content)
    }

    fn note_event(
        &self,
        own_id: Option<RecordId>,
        account: &str,
        plaintext: &Plaintext,
        content: ContentTag,
    ) -> Option<Guess> {
        let (events, event, limit) = match (own_id, plaintext) {
            (Some(id), _) => (&self.own_ids, self.hasher.hash_one(id.0), EXACT_NUMBERS),
            (None, Plaintext::Phone(phone)) => {
                let event = self.hasher.hash_one((account, phone.confirmed_at.0));
                (&self.numbers, event, EXACT_NUMBERS)
            }
            (None, Plaintext::Ip(ip)) => {
                let details = (ip.port, ip.transport as u8, ip.event as u8, ip.accuracy_ms);
                let event = self.hasher.hash_one((account, ip.seen_at.0, details));
                (&self.addresses, event, EXACT_ADDRESSES)
            }
        };
        let mut events = lock(events);
        let guess = own_id.map_or(Guess::Value, |_| Guess::Content);
        (!events.admit(event, content, limit)).then_some(guess)
    }
}

/// The distinct values of one event. The first is separate, so that a usual event allocates
/// nothing.
struct Values {
    first: ContentTag,
    others: Vec<ContentTag>,
}

/// Uses an event as its own hash. It is a keyed hash already, so a backend cannot cause collisions.
#[derive(Default)]
struct EventHash(u64);

impl Hasher for EventHash {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        self.0 = bytes.try_into().map_or(self.0, u64::from_ne_bytes);
    }
}

/// The values of recent events, in two generations.
#[derive(Default)]
struct RecentEvents {
    current: HashMap<u64, Values, BuildHasherDefault<EventHash>>,
    previous: HashMap<u64, Values, BuildHasherDefault<EventHash>>,
    /// The number of values in `current`.
    size: usize,
}

impl RecentEvents {
    /// Returns whether `value` is among the first `limit` distinct values of `event`.
    fn admit(&mut self, event: u64, value: ContentTag, limit: usize) -> bool {
        if self.size >= REMEMBERED_VALUES {
            std::mem::swap(&mut self.current, &mut self.previous);
            self.current.clear();
            self.size = 0;
        }

        let values = self.current.entry(event).or_insert_with(|| {
            let values = self.previous.remove(&event).unwrap_or(Values {
                first: value,
                others: Vec::new(),
            });
            self.size += 1 + values.others.len();
            values
        });
        if values.first == value || values.others.contains(&value) {
            return true;
        }

        let has_room = 1 + values.others.len() < limit;
        if has_room {
            values.others.push(value);
            self.size += 1;
        }

        has_room
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::record::PhoneRecord;
    use bailiwick_types::Timestamp;

    use super::*;

    /// Sends one value of an account's number, which is confirmed at the instant `at`.
    fn send(guesses: &Guesses, id: Option<RecordId>, at: u64, value: u32) -> Option<Guess> {
        let plaintext = Plaintext::Phone(PhoneRecord {
            digits: format!("4915112{value:06}"),
            confirmed_at: Timestamp(at),
        });
        guesses.note_event(id, "u1", &plaintext, ContentTag(value.to_be_bytes()))
    }

    #[test]
    fn only_eight_guesses_get_an_exact_result() {
        for (id, guess) in [
            (None, Guess::Value),
            (Some(RecordId([1; 16])), Guess::Content),
        ] {
            let guesses = Guesses::default();
            for _ in 0..2 {
                for value in 0..1000 {
                    let expected = (value >= 8).then_some(guess);
                    assert_eq!(send(&guesses, id, 1, value), expected, "{value}");
                }
            }
        }
    }

    #[test]
    fn retries_and_repeated_imports_are_no_guesses() {
        let guesses = Guesses::default();
        for _ in 0..20 {
            for at in 0..500_u32 {
                assert_eq!(send(&guesses, None, at.into(), at), None);
                assert_eq!(send(&guesses, None, at.into(), at + 1000), None);
            }
        }
    }

    #[test]
    fn an_event_is_forgotten_only_after_many_other_values() {
        let mut events = RecentEvents::default();
        let [first, second] = [1, 2].map(|byte| ContentTag([byte; 4]));
        assert!(events.admit(0, first, 1));
        let hasher = RandomState::new();
        let mut others = (1_u64..).map(|event| hasher.hash_one(event));
        for (count, is_forgotten) in [
            (REMEMBERED_VALUES - 1, false),
            (2 * REMEMBERED_VALUES, true),
        ] {
            for event in others.by_ref().take(count) {
                assert!(events.admit(event, first, 1));
            }
            assert_eq!(events.admit(0, second, 1), is_forgotten);
            assert!(events.current.len() <= REMEMBERED_VALUES);
        }
    }

    #[test]
    fn a_right_guess_is_answered_like_a_wrong_one() {
        let answer = |guess: Guess, id: &str, status, error| {
            let mut result = RecordResult {
                id: Some(id.to_owned()),
                status,
                custody: None,
                basis: None,
                territory: None,
                error,
            };
            guess.conceal(&mut result);

            serde_json::to_value(result).expect("JSON")
        };

        assert_eq!(
            answer(Guess::Value, "right", RecordStatus::Duplicate, None),
            answer(Guess::Value, "wrong", RecordStatus::Stored, None)
        );

        let conflict = Some(conflict_error());
        assert_eq!(
            answer(Guess::Content, "own", RecordStatus::Duplicate, None),
            answer(Guess::Content, "own", RecordStatus::Refused, conflict)
        );
    }
}

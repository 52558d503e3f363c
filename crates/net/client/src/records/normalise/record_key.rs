//! The edges' record key, which derives the ranks of events and the ids of rows
//! (docs/explanation/cryptography.md sections 6 and 15).
//!
//! # Security
//! Nothing that it derives depends on a phone number, an address or a port. A thief of both the key
//! and a vault's disk learns each event's exact time, but can test no guess of a value.

use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_envelope::record::Plaintext;
use bailiwick_envelope::{HashTag, MacTag, hash, hash_each};
use bailiwick_hashing::SecretDigests;
use bailiwick_threshold::{Prf, RecordToSeal};
use bailiwick_types::{Category, Jurisdiction, RecordId, SubjectPseudonym, Timestamp};
use zeroize::Zeroizing;

/// The number of keyed hashes for a rank: one for its offset, and the others for its minute's
/// secret.
const RANK_DRAWS: usize = 1 + Rank::SECRET_BYTES / 32;
/// The number of ranks whose draws are in memory together. They fit the processor's first cache.
const RANKS_AT_ONCE: usize = 16;

/// The key that derives ranks and the ids of rows. All edges of a service share it, and no other
/// party has it. It is zeroed on drop, is hidden from `Debug`, and cannot be cloned.
pub struct RecordKey(Prf, [u8; 2]);

bailiwick_types::debug_as!(RecordKey: "RecordKey(redacted)");

impl RecordKey {
    /// Creates a key from its bytes.
    pub fn new(key: [u8; 32]) -> Self {
        let key = Prf::new(&Zeroizing::new(key));
        // These two bytes tell vaults which ranks come from the same key.
        let input = hash(HashTag::Record, |e| {
            e.text("").text("key");
        });
        let [first, second, ..] = key.mac(MacTag::Record, &input.0);
        Self(key, [first, second])
    }

    /// Derives the id of the number that the account `name` has had in `custody` from `since` on.
    ///
    /// # Security
    /// The id does not depend on the number, so it tests no guess of one. With the key, it tests a
    /// guess of the account and the time. Ids in different jurisdictions cannot be linked without
    /// it.
    pub fn id_of_row(&self, name: &str, custody: Jurisdiction, since: Timestamp) -> RecordId {
        let input = hash(HashTag::Record, |e| {
            e.text(name)
                .text("since")
                .text(custody.as_str())
                .u64(since.0);
        });
        let mac = self.0.mac(MacTag::Record, &input.0);
        RecordId(std::array::from_fn(|byte| mac[byte]))
    }

    /// Converts the time of a subject's event to the form that vaults get: its minute, and a rank
    /// that orders it within that minute.
    pub fn event_time(&self, subject: &SubjectPseudonym, time: Timestamp) -> EventTime {
        let ranks = self.ranks_at(&[(*subject, &time)], |time| *time);
        EventTime::new(time.minute(), ranks[0])
    }

    /// Computes the rank that a record is stored with.
    pub fn rank_of(&self, record: &RecordToSeal) -> Rank {
        self.ranks_of([(record.subject, &record.plaintext)])[0]
    }

    /// Computes [`RecordKey::rank_of`] for each subject and plaintext, several at once.
    pub fn ranks_of<'a>(
        &self,
        records: impl IntoIterator<Item = (SubjectPseudonym, &'a Plaintext)>,
    ) -> Vec<Rank> {
        let records = Vec::from_iter(records);
        let mut ranks = self.ranks_at(&records, Plaintext::observed_at);
        for (rank, (_, plaintext)) in ranks.iter_mut().zip(records) {
            if plaintext.category() == Category::Ip {
                *rank = rank.without_mark();
            }
        }
        ranks
    }

    /// Computes the rank of each subject's event. The events are borrowed, so that no list of exact
    /// times stays in memory.
    fn ranks_at<Event>(
        &self,
        events: &[(SubjectPseudonym, &Event)],
        time_of: impl Fn(&Event) -> Timestamp,
    ) -> Vec<Rank> {
        let at_once = events.len().min(RANKS_AT_ONCE);
        let mut seeds = vec![[0; 32]; events.len()];
        hash_each(HashTag::Record, &mut seeds, |index, message| {
            let (subject, event) = events[index];
            let minute = time_of(event).minute().0.to_be_bytes();
            message
                .field(b"")
                .field(b"rank")
                .field(&subject.0)
                .field(&minute);
        });

        let mut inputs = SecretDigests::new(at_once * RANK_DRAWS);
        let mut draws = SecretDigests::new(at_once * RANK_DRAWS);
        let mut ranks = Vec::with_capacity(events.len());
        for (events, seeds) in events
            .chunks(RANKS_AT_ONCE)
            .zip(seeds.chunks(RANKS_AT_ONCE))
        {
            let inputs = &mut inputs[..events.len() * RANK_DRAWS];
            for ((inputs, seed), (_, event)) in inputs.chunks_mut(RANK_DRAWS).zip(seeds).zip(events)
            {
                // The second's own draw makes its offset, and draws 60 to 70 make the minute's
                // secret.
                let second = (time_of(event).seconds() % 60) as u8;
                let indexes = std::iter::once(second).chain(60..);
                for (input, index) in inputs.iter_mut().zip(indexes) {
                    *input = *seed;
                    input[31] = index;
                }
            }

            self.0.mac_into(MacTag::Record, inputs, &mut draws);
            for (draws, (_, event)) in draws.chunks(RANK_DRAWS).zip(events) {
                let [a, b, c, d, ..] = draws[0];
                let secret = draws
                    .as_flattened()
                    .last_chunk()
                    .expect("eleven draws make a secret");
                ranks.push(Rank::new(
                    self.1,
                    secret,
                    u32::from_be_bytes([a, b, c, d]),
                    time_of(event),
                ));
            }
        }

        ranks
    }
}

#[cfg(test)]
mod tests {
    use std::net::IpAddr;

    use bailiwick_envelope::mac;
    use bailiwick_envelope::record::{IpEvent, IpRecord, PhoneRecord, TransportProtocol};

    use super::*;

    const KEY: [u8; 32] = [7; 32];

    /// Returns phone numbers and both kinds of addresses, some at the first instant of a minute.
    fn records() -> Vec<Plaintext> {
        let record = |number: u8| {
            let time = Timestamp(1_800_000_000_000_000 + u64::from(number / 3) * 7_000_001);
            let address = |address| {
                Plaintext::Ip(IpRecord {
                    address,
                    port: (number > 5).then_some(4000 + u16::from(number)),
                    transport: TransportProtocol::Udp,
                    event: IpEvent::Login,
                    seen_at: time,
                    accuracy_ms: number.into(),
                })
            };

            match number % 3 {
                0 => address(IpAddr::from([number; 4])),
                1 => address(IpAddr::from([number; 16])),
                _ => Plaintext::Phone(PhoneRecord {
                    digits: format!("33612345{number:03}"),
                    confirmed_at: time,
                }),
            }
        };

        (0..RANKS_AT_ONCE as u8 + 9).map(record).collect()
    }

    /// Stored rows have these ids, so a change would store every repeated row again.
    #[test]
    fn the_id_of_a_row_is_fixed() {
        let germany = "DE".parse().expect("a jurisdiction");
        let since = Timestamp::from_seconds(1_800_000_000);
        let id = RecordKey::new(KEY).id_of_row("alice", germany, since);
        assert_eq!(id.to_string(), "552e9b039d196875df6cef3e73d94279");
    }

    #[test]
    fn ranks_equal_the_definition() {
        let key = RecordKey::new(KEY);
        let records = records();
        let events = || {
            (0..)
                .zip(&records)
                .map(|(byte, plaintext)| (SubjectPseudonym([byte; 16]), plaintext))
        };
        let expected = events().map(|(subject, plaintext)| {
            let time = plaintext.observed_at();
            let seed = hash(HashTag::Record, |e| {
                e.text("")
                    .text("rank")
                    .bytes(&subject.0)
                    .u32(time.minute().0);
            });
            let draw = |index: u8| {
                let mut input = seed.0;
                input[31] = index;
                mac(&KEY, MacTag::Record, &input)
            };

            let secret: Vec<u8> = (60..=70).flat_map(draw).collect();
            let secret = secret.try_into().expect("11 times 32 bytes");
            let [a, b, c, d, ..] = draw((time.seconds() % 60) as u8);
            let rank = Rank::new(key.1, &secret, u32::from_be_bytes([a, b, c, d]), time);
            assert_eq!(key.event_time(&subject, time).rank, rank);

            match plaintext {
                Plaintext::Phone(_) => rank,
                Plaintext::Ip(_) => rank.without_mark(),
            }
        });
        assert_eq!(key.ranks_of(events()), Vec::from_iter(expected));
    }
}

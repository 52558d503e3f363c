//! Derives a record's id from its content, so that a record that is sent twice is stored once.
//!
//! ```text
//! c  = first 2 bytes of mac(k, record, H("identifier", digits or address))
//! id = first 16 bytes of mac(k, record, H("record", account, kind, everything but the identifier, c))
//! ```
//!
//! Only the edges have the key `k`, so vaults and approvers, which see the ids, cannot use them to
//! test guesses. An attacker with both the key *and* a vault's disk can. For that reason an id
//! depends on only two bytes derived from the phone number or address. Ten billion phone numbers
//! then leave 150,000 candidates, and IPv4 leaves 65,536.
//!
//! This has a cost. If two records of one account differ only in the number or address, and even
//! have the same microsecond, there is a 1 in 65,536 chance that they derive the same id. An edge
//! separates them if they are in one call. Otherwise one is treated as a duplicate of the other.

use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_envelope::record::{IpRecord, PhoneRecord, Plaintext};
use bailiwick_envelope::{HashTag, MacTag, hash, hash_each};
use bailiwick_hashing::{Message, SecretDigests};
use bailiwick_threshold::{Prf, RecordToSeal};
use bailiwick_types::{Category, Jurisdiction, RecordId, SubjectPseudonym, Timestamp};
use std::net::IpAddr;
use zeroize::Zeroizing;

use super::NormalisedRecord;

/// The number of bytes of a phone number's or address's keyed hash that a record's id depends on.
const IDENTIFIER_BYTES: usize = 2;
/// The length of a content tag, which is a prefix of the content-derived id.
const TAG_BYTES: usize = 4;
/// The number of keyed hashes for a rank: one for its offset, and the others for its minute's
/// secret.
const RANK_DRAWS: usize = 1 + Rank::SECRET_BYTES / 32;
/// The number of ranks whose draws are in memory together. They fit the processor's first cache.
const RANKS_AT_ONCE: usize = 16;

/// The key that derives records' ids from their content. All edges of a service share it, and no
/// other party has it. It is zeroed on drop, is hidden from `Debug`, and cannot be cloned.
pub struct RecordKey(Prf, [u8; 2]);

/// A short keyed hash of a record's content, stored next to its id. Two records with the same id
/// but different tags are different records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ContentTag(pub [u8; TAG_BYTES]);

impl ContentTag {
    /// The tag of a record for which the edge supplied no tag.
    pub const NONE: Self = Self([0; TAG_BYTES]);

    /// Returns the tag of the content from which `derived` was derived.
    pub(super) fn from_derived_id(derived: &RecordId) -> Self {
        let mut tag = [0; TAG_BYTES];
        tag.copy_from_slice(&derived.0[..TAG_BYTES]);
        Self(tag)
    }
}

bailiwick_types::debug_as!(RecordKey: "RecordKey(redacted)");

impl RecordKey {
    /// Creates a key from its bytes.
    pub fn new(key: [u8; 32]) -> Self {
        let key = Prf::new(&Zeroizing::new(key));
        // These two bytes tell vaults which tags and ranks come from the same key.
        let input = hash(HashTag::Record, |e| {
            e.text("").text("key");
        });
        let [first, second, ..] = key.mac(MacTag::Record, &input.0);
        Self(key, [first, second])
    }

    /// Derives a record's id from its content.
    pub fn id_of(&self, record: &NormalisedRecord) -> RecordId {
        self.identify_as(&record.account, &record.plaintext).0
    }

    /// Derives the id and the content tag of a record, with `name` in the place of its account.
    pub fn identify_as(&self, name: &str, plaintext: &Plaintext) -> (RecordId, ContentTag) {
        self.identify_each([(name, plaintext)])[0]
    }

    /// Computes [`RecordKey::identify_as`] for each name and plaintext, several at once.
    pub fn identify_each<'a>(
        &self,
        records: impl IntoIterator<Item = (&'a str, &'a Plaintext)>,
    ) -> Vec<(RecordId, ContentTag)> {
        let records = Vec::from_iter(records);
        let identifiers =
            self.keyed_hashes(HashTag::Identifier, records.len(), |index, message| {
                write_identifier(records[index].1, message);
            });
        let contents = self.keyed_hashes(HashTag::Record, records.len(), |index, message| {
            let (name, plaintext) = records[index];
            write_metadata(plaintext, message.field(name.as_bytes()));
            message.field(&identifiers[index][..IDENTIFIER_BYTES]);
        });
        let identify = |content: &[u8; 32]| {
            let id = RecordId(std::array::from_fn(|byte| content[byte]));
            (id, ContentTag::from_derived_id(&id))
        };
        contents.iter().map(identify).collect()
    }

    /// Derives the id of the number that the account `name` has had in `custody` from `since` on.
    ///
    /// # Security
    /// The id does not depend on the number, so it tests no guess of one. With the key, it tests a
    /// guess of the account and the time. Ids in different jurisdictions cannot be linked without
    /// it.
    pub fn id_of_row(&self, name: &str, custody: Jurisdiction, since: Timestamp) -> RecordId {
        let hashes = self.keyed_hashes(HashTag::Record, 1, |_, message| {
            message
                .field(name.as_bytes())
                .field(b"since")
                .field(custody.as_str().as_bytes())
                .field(&since.0.to_be_bytes());
        });
        RecordId(std::array::from_fn(|byte| hashes[0][byte]))
    }

    /// Computes the tag of a record's content.
    pub fn tag_of(&self, record: &NormalisedRecord) -> ContentTag {
        ContentTag::from_derived_id(&self.id_of(record))
    }

    /// Computes a tag that lets a vault see that an account has confirmed the same phone number
    /// again. Returns [`NumberTag::NONE`] for an IP address.
    ///
    /// The tag contains a two-byte keyed hash of the number, XORed with a secret value that differs
    /// for each account. It therefore reveals no more about the number than the record's id does,
    /// and the tags of two accounts cannot be compared.
    pub fn number_tag(&self, record: &NormalisedRecord) -> NumberTag {
        match &record.plaintext {
            Plaintext::Phone(phone) => self.tag_of_number(&record.account, &phone.digits),
            Plaintext::Ip(_) => NumberTag::NONE,
        }
    }

    /// Computes [`RecordKey::number_tag`] for each account id and plaintext, several at once.
    pub fn number_tags<'a>(
        &self,
        records: impl IntoIterator<Item = (&'a str, &'a Plaintext)>,
    ) -> Vec<NumberTag> {
        let records = Vec::from_iter(records);
        let numbers: Vec<(&str, &str)> = records
            .iter()
            .filter_map(|(account, plaintext)| match plaintext {
                Plaintext::Phone(phone) => Some((*account, phone.digits.as_str())),
                Plaintext::Ip(_) => None,
            })
            .collect();
        let mut tags = self.tags_of_numbers(&numbers).into_iter();
        let tag = |(_, plaintext): &(&str, &Plaintext)| match plaintext {
            Plaintext::Phone(_) => tags.next().expect("each number has a tag"),
            Plaintext::Ip(_) => NumberTag::NONE,
        };
        records.iter().map(tag).collect()
    }

    /// Computes the tag of [`RecordKey::number_tag`] from an account id and a number's digits.
    pub fn tag_of_number(&self, account: &str, digits: &str) -> NumberTag {
        self.tags_of_numbers(&[(account, digits)])[0]
    }

    fn tags_of_numbers(&self, numbers: &[(&str, &str)]) -> Vec<NumberTag> {
        let pads = self.keyed_hashes(HashTag::Record, numbers.len(), |index, message| {
            message.field(numbers[index].0.as_bytes()).field(b"number");
        });
        let hashes = self.keyed_hashes(HashTag::Identifier, numbers.len(), |index, message| {
            message.field(numbers[index].1.as_bytes());
        });
        let [first, second] = self.1;
        pads.iter()
            .zip(hashes.iter())
            .map(|(pad, number)| NumberTag([first, second, pad[0] ^ number[0], pad[1] ^ number[1]]))
            .collect()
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

    /// Computes `mac(k, record, H(tag, ..))` of `count` messages, whose fields `fill` writes.
    fn keyed_hashes(
        &self,
        tag: HashTag,
        count: usize,
        fill: impl FnMut(usize, &mut Message),
    ) -> SecretDigests {
        let mut hashes = SecretDigests::new(count);
        hash_each(tag, &mut hashes, fill);
        let mut macs = SecretDigests::new(count);
        self.0.mac_into(MacTag::Record, &hashes, &mut macs);
        macs
    }
}

/// Writes the phone number's digits or the address's octets.
fn write_identifier(plaintext: &Plaintext, message: &mut Message) {
    match plaintext {
        Plaintext::Phone(phone) => message.field(phone.digits.as_bytes()),
        Plaintext::Ip(ip) => match ip.address {
            IpAddr::V4(v4) => message.field(&v4.octets()),
            IpAddr::V6(v6) => message.field(&v6.octets()),
        },
    };
}

/// Writes every field of the plaintext except the phone number or address.
fn write_metadata(plaintext: &Plaintext, message: &mut Message) {
    message.field(plaintext.category().as_str().as_bytes());
    match plaintext {
        Plaintext::Phone(PhoneRecord {
            digits: _,
            confirmed_at,
        }) => message.field(&confirmed_at.0.to_be_bytes()),
        Plaintext::Ip(IpRecord {
            address,
            port,
            transport,
            event,
            seen_at,
            accuracy_ms,
        }) => message
            .field(&[if address.is_ipv4() { 4 } else { 16 }])
            .field(&port.unwrap_or_default().to_be_bytes())
            .field(&[*transport as u8])
            .field(&[*event as u8])
            .field(&seen_at.0.to_be_bytes())
            .field(&accuracy_ms.to_be_bytes()),
    };
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::record::{IpEvent, TransportProtocol};
    use bailiwick_envelope::{Encoder, mac};

    use super::*;

    const KEY: [u8; 32] = [7; 32];

    fn keyed_hash(tag: HashTag, fill: impl FnOnce(&mut Encoder) -> &mut Encoder) -> [u8; 32] {
        let input = hash(tag, |e| {
            fill(e);
        });
        mac(&KEY, MacTag::Record, &input.0)
    }

    /// Returns phone numbers and both kinds of addresses, some at the first instant of a minute.
    fn records() -> Vec<(String, Plaintext)> {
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

            let plaintext = match number % 3 {
                0 => address(IpAddr::from([number; 4])),
                1 => address(IpAddr::from([number; 16])),
                _ => Plaintext::Phone(PhoneRecord {
                    digits: format!("33612345{number:03}"),
                    confirmed_at: time,
                }),
            };
            ("account".repeat(usize::from(number % 9)), plaintext)
        };

        (0..RANKS_AT_ONCE as u8 + 9).map(record).collect()
    }

    #[test]
    fn ids_and_number_tags_equal_the_definitions() {
        let key = RecordKey::new(KEY);
        let records = records();
        let named = || {
            records
                .iter()
                .map(|(name, plaintext)| (name.as_str(), plaintext))
        };
        let ids = key.identify_each(named());

        let tags = key.number_tags(named());
        for (index, (name, plaintext)) in named().enumerate() {
            let identifier = match plaintext {
                Plaintext::Phone(phone) => phone.digits.as_bytes().to_vec(),
                Plaintext::Ip(ip) => match ip.address {
                    IpAddr::V4(v4) => v4.octets().to_vec(),
                    IpAddr::V6(v6) => v6.octets().to_vec(),
                },
            };

            let short = keyed_hash(HashTag::Identifier, |e| e.bytes(&identifier));
            let content = keyed_hash(HashTag::Record, |e| {
                e.text(name).text(plaintext.category().as_str());
                match plaintext {
                    Plaintext::Phone(phone) => e.u64(phone.confirmed_at.0),
                    Plaintext::Ip(ip) => e
                        .u8(identifier.len() as u8)
                        .u16(ip.port.unwrap_or(0))
                        .u8(ip.transport as u8)
                        .u8(ip.event as u8)
                        .u64(ip.seen_at.0)
                        .u32(ip.accuracy_ms),
                }
                .bytes(&short[..2])
            });
            assert_eq!(ids[index].0.0, content[..16]);
            assert_eq!(ids[index].1.0, content[..4]);

            let pad = keyed_hash(HashTag::Record, |e| e.text(name).text("number"));
            let tag = match plaintext {
                Plaintext::Phone(_) => {
                    NumberTag([key.1[0], key.1[1], pad[0] ^ short[0], pad[1] ^ short[1]])
                }
                Plaintext::Ip(_) => NumberTag::NONE,
            };
            assert_eq!(tags[index], tag);
        }
    }

    #[test]
    fn ranks_equal_the_definition() {
        let key = RecordKey::new(KEY);
        let records = records();
        let events = || {
            (0..)
                .zip(&records)
                .map(|(byte, (_, plaintext))| (SubjectPseudonym([byte; 16]), plaintext))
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

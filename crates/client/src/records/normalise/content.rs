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
//! have the same microsecond, there is a 1 in 65,536 chance that one is treated as a duplicate of
//! the other.

use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_envelope::record::{IpRecord, PhoneRecord, Plaintext};
use bailiwick_envelope::{Encoder, HashTag, MacTag, hash};
use bailiwick_threshold::{Prf, RecordToSeal};
use bailiwick_types::{RecordId, SubjectPseudonym, Timestamp};
use std::net::IpAddr;
use zeroize::Zeroizing;

use super::NormalisedRecord;

/// The number of bytes of a phone number's or address's keyed hash that a record's id depends on.
const IDENTIFIER_BYTES: usize = 2;
/// The length of a content tag, which is a prefix of the content-derived id.
const TAG_BYTES: usize = 4;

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
        let [first, second, ..] = derive(&key, "", "key");
        Self(key, [first, second])
    }

    /// Derives a record's id from its content.
    pub fn id_of(&self, record: &NormalisedRecord) -> RecordId {
        self.identify_as(&record.account, &record.plaintext).0
    }

    /// Derives the id and the content tag of a record, with `name` in the place of its account.
    pub fn identify_as(&self, name: &str, plaintext: &Plaintext) -> (RecordId, ContentTag) {
        let content = hash(HashTag::Record, |e| {
            e.text(name);
            self.encode(plaintext, e);
        });
        let mut id = RecordId([0; 16]);
        id.0.copy_from_slice(&self.0.mac(MacTag::Record, &content.0)[..16]);
        (id, ContentTag::from_derived_id(&id))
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

    /// Computes the tag of [`RecordKey::number_tag`] from an account id and a number's digits.
    pub fn tag_of_number(&self, account: &str, digits: &str) -> NumberTag {
        let pad = derive(&self.0, account, "number");
        let number = self.short_hash(digits.as_bytes());
        NumberTag([self.1[0], self.1[1], pad[0] ^ number[0], pad[1] ^ number[1]])
    }

    /// Converts the time of a subject's event to the form that vaults get: its minute, and a rank
    /// that orders it within that minute.
    pub fn event_time(&self, subject: &SubjectPseudonym, time: Timestamp) -> EventTime {
        let seed = hash(HashTag::Record, |e| {
            e.text("")
                .text("rank")
                .bytes(&subject.0)
                .u32(time.minute().0);
        });
        // Draws 60 to 70 make the minute's secret, and the second's own draw makes its offset.
        let mut inputs = [seed.0; 1 + Rank::SECRET_BYTES / 32];
        let indexes = std::iter::once((time.seconds() % 60) as u8).chain(60..);
        for (input, index) in inputs.iter_mut().zip(indexes) {
            input[31] = index;
        }
        let draws = Zeroizing::new(self.0.mac_each(MacTag::Record, &inputs));
        let [a, b, c, d, ..] = draws[0];
        let secret = draws
            .as_flattened()
            .last_chunk()
            .expect("eleven draws make a secret");
        let rank = Rank::new(self.1, secret, u32::from_be_bytes([a, b, c, d]), time);
        EventTime::new(time.minute(), rank)
    }

    /// Computes the rank that a record is stored with.
    pub fn rank_of(&self, record: &RecordToSeal) -> Rank {
        let rank = self
            .event_time(&record.subject, record.plaintext.observed_at())
            .rank;
        match record.plaintext {
            Plaintext::Phone(_) => rank,
            Plaintext::Ip(_) => rank.without_mark(),
        }
    }

    /// Encodes every field of the plaintext, but replaces the phone number or address with its
    /// two-byte keyed hash.
    fn encode(&self, plaintext: &Plaintext, encoder: &mut Encoder) {
        encoder.text(plaintext.category().as_str());
        match plaintext {
            Plaintext::Phone(PhoneRecord {
                digits,
                confirmed_at,
            }) => {
                encoder
                    .u64(confirmed_at.0)
                    .bytes(&self.short_hash(digits.as_bytes()));
            }
            Plaintext::Ip(IpRecord {
                address,
                port,
                transport,
                event,
                seen_at,
                accuracy_ms,
            }) => {
                let octets: &[u8] = match address {
                    IpAddr::V4(v4) => &v4.octets(),
                    IpAddr::V6(v6) => &v6.octets(),
                };
                encoder
                    .u8(octets.len() as u8)
                    .u16(port.unwrap_or_default())
                    .u8(*transport as u8)
                    .u8(*event as u8)
                    .u64(seen_at.0)
                    .u32(*accuracy_ms)
                    .bytes(&self.short_hash(octets));
            }
        }
    }

    fn short_hash(&self, identifier: &[u8]) -> [u8; IDENTIFIER_BYTES] {
        let identifier = hash(HashTag::Identifier, |e| {
            e.bytes(identifier);
        });
        let [first, second, ..] = self.0.mac(MacTag::Record, &identifier.0);
        [first, second]
    }
}

fn derive(key: &Prf, account: &str, purpose: &str) -> [u8; 32] {
    let input = hash(HashTag::Record, |e| {
        e.text(account).text(purpose);
    });
    key.mac(MacTag::Record, &input.0)
}

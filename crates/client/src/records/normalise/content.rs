//! Record ids that follow from contents, so that handing in the same record again stores nothing twice.
//!
//! ```text
//! c  = first 2 bytes of mac(k, record, H("identifier", digits or address))
//! id = first 16 bytes of mac(k, record, H("record", account, kind, everything but the identifier, c))
//! ```
//! The key `k` is the edges' own. Vaults and approvers read ids and must not test guesses with them. Whoever has the key
//! *and* reads a vault's disk can: that is why an id holds no more than two bytes of what it identifies. 10 thousand million
//! phone numbers leave 150,000 candidates and IPv4 as many as 65,536. The price: of two records of one account that differ
//! in nothing but the number or the address, not even in the microsecond, one in 65,536 counts as the other.

use bailiwick_envelope::numbers::NumberTag;
use bailiwick_envelope::record::{IpRecord, PhoneRecord, Plaintext};
use bailiwick_envelope::{Encoder, HashTag, MacTag, hash, mac};
use bailiwick_types::RecordId;
use std::net::IpAddr;
use zeroize::Zeroizing;

use super::NormalisedRecord;

/// Bytes of an identifier that its record's id may depend on.
const IDENTIFIER_BYTES: usize = 2;
/// Bytes of a content's id that are kept beside a caller's id.
const TAG_BYTES: usize = 4;

/// The key under which records' ids follow from their contents. All edges of a service share it, and nobody else has it.
/// Zeroed on drop, redacted `Debug`, no `Clone`.
pub struct RecordKey(Zeroizing<[u8; 32]>);

/// What is kept of a record's content beside its id: the same id with another tag is another record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ContentTag(pub [u8; TAG_BYTES]);

impl ContentTag {
    /// Of a record whose content nobody has told.
    pub const NONE: Self = Self([0; TAG_BYTES]);
}

bailiwick_types::debug_as!(RecordKey: "RecordKey(redacted)");

impl RecordKey {
    /// The key of these bytes.
    pub fn new(key: [u8; 32]) -> Self {
        Self(Zeroizing::new(key))
    }

    /// The id that a record has by its content.
    pub fn id_of(&self, record: &NormalisedRecord) -> RecordId {
        let content = hash(HashTag::Record, |e| {
            e.text(&record.account);
            self.encode(&record.plaintext, e);
        });
        let mut id = [0; 16];
        id.copy_from_slice(&mac(&self.0, MacTag::Record, &content.0)[..16]);
        RecordId(id)
    }

    /// The tag of a record's content.
    pub fn tag_of(&self, record: &NormalisedRecord) -> ContentTag {
        let mut tag = [0; TAG_BYTES];
        tag.copy_from_slice(&self.id_of(record).0[..TAG_BYTES]);
        ContentTag(tag)
    }

    /// The tag by which a vault sees that an account has confirmed the same number again; [`NumberTag::NONE`] for an address.
    ///
    /// It hides `c` under a pad for each account, so it reveals no more of a number than the record's id does, and the tags of
    /// two accounts cannot be compared.
    pub fn number_tag(&self, record: &NormalisedRecord) -> NumberTag {
        let Plaintext::Phone(phone) = &record.plaintext else {
            return NumberTag::NONE;
        };
        let derive = |account: &str, purpose: &str| {
            let input = hash(HashTag::Record, |e| {
                e.text(account).text(purpose);
            });
            mac(&self.0, MacTag::Record, &input.0)
        };
        let key = derive("", "key");
        let pad = derive(&record.account, "number");
        let number = self.shortened(phone.digits.as_bytes());
        NumberTag([key[0], key[1], pad[0] ^ number[0], pad[1] ^ number[1]])
    }

    /// Every field, and of the identifier two bytes.
    fn encode(&self, plaintext: &Plaintext, encoder: &mut Encoder) {
        encoder.text(plaintext.category().as_str());
        match plaintext {
            Plaintext::Phone(PhoneRecord {
                digits,
                confirmed_at,
            }) => {
                encoder
                    .u64(confirmed_at.0)
                    .bytes(&self.shortened(digits.as_bytes()));
            }
            Plaintext::Ip(IpRecord {
                address,
                port,
                transport,
                event,
                seen_at,
                accuracy_ms,
            }) => {
                let octets = match address {
                    IpAddr::V4(v4) => v4.octets().to_vec(),
                    IpAddr::V6(v6) => v6.octets().to_vec(),
                };
                encoder
                    .u8(octets.len() as u8)
                    .u16(port.unwrap_or_default())
                    .u8(*transport as u8)
                    .u8(*event as u8)
                    .u64(seen_at.0)
                    .u32(*accuracy_ms)
                    .bytes(&self.shortened(&octets));
            }
        }
    }

    fn shortened(&self, identifier: &[u8]) -> [u8; IDENTIFIER_BYTES] {
        let identifier = hash(HashTag::Identifier, |e| {
            e.bytes(identifier);
        });
        let [first, second, ..] = mac(&self.0, MacTag::Record, &identifier.0);
        [first, second]
    }
}

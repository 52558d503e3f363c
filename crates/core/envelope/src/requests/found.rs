//! The results of a search for an order's phone numbers and IP addresses
//! (docs/explanation/cryptography.md section 14). The request about the people who were found
//! carries them as an encrypted file, next to the order's attachments.
//!
//! ```text
//! found = E([text of the order, [found record]] ..)
//! ```
//! Each record is its own proof, so the order's document has no digest of this file. Each approver
//! verifies the records with its own keys, in `bailiwick-release-checks`.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_types::SubjectPseudonym;
use bailiwick_types::account::number_or_address;
use bailiwick_types::limits::ACCOUNT_BYTES;

use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};
use crate::order::ATTACHMENTS;
use crate::search::FoundRecord;

/// The number of the file with the search results. It follows the numbers of the order's
/// attachments.
pub const FOUND_FILE: u8 = ATTACHMENTS as u8;

/// The maximum number of search results in one request.
pub const FOUND_RECORDS: usize = 64;

/// The people that a search found for an order's phone numbers and IP addresses, each with a record
/// as proof.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FoundAccounts {
    /// At most [`FOUND_RECORDS`] pairs of a number or address, as the order's document writes it,
    /// and a record that shows who used it. Several people may have used one address.
    pub records: Vec<(String, FoundRecord)>,
}

impl FoundAccounts {
    /// Returns the largest number of people found for one number or address, counting its different
    /// spellings together. Returns 0 if there are no results.
    pub fn most_people(&self) -> u32 {
        self.most_people_by_port(|_, _| false)
    }

    /// Works like [`Self::most_people`], but counts the users of each port that the order names
    /// separately. `is_ordered` gets an address as the order writes it, and a port.
    pub fn most_people_by_port(&self, is_ordered: impl Fn(&str, u16) -> bool) -> u32 {
        let mut people = BTreeMap::<_, BTreeSet<SubjectPseudonym>>::new();
        for (text, record) in &self.records {
            let port = record
                .login()
                .and_then(|login| login.port)
                .filter(|port| is_ordered(text, *port));
            people
                .entry((number_or_address(text), port))
                .or_default()
                .insert(record.label.subject);
        }
        // There are at most 64 records.
        people.values().map(BTreeSet::len).max().unwrap_or(0) as u32
    }
}

impl Canonical for FoundAccounts {
    fn encode(&self, encoder: &mut Encoder) {
        for (text, record) in &self.records {
            encoder.list(|entry| {
                entry.text(text).list(|e| record.encode(e));
            });
        }
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        let mut records = Vec::new();
        while !decoder.is_empty() {
            if records.len() == FOUND_RECORDS {
                return Err(DecodeError::value("found", "too many records"));
            }
            let mut entry = decoder.list("found")?;
            let text = entry.text("found.account", ACCOUNT_BYTES)?;
            let record = FoundRecord::from_bytes(entry.bytes("found.record")?)?;
            entry.finish()?;
            records.push((text, record));
        }
        Ok(Self { records })
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::{
        Category, Digest, KeyId, Minute, RecordId, Role, SessionId, SessionNonce, ShardId,
        SlotMask, SubjectPseudonym, Timestamp,
    };

    use super::*;
    use crate::block::BatchManifest;
    use crate::header::{HeaderBody, SessionHeader};
    use crate::keys::{Signature, SigningKey};
    use crate::label::Label;

    fn record() -> FoundRecord {
        let jurisdiction = "FR".parse().expect("a jurisdiction");
        let edge = "edge-1".parse().expect("a name");
        let body = HeaderBody {
            suite: 1,
            kid: KeyId([1; 32]),
            shard: ShardId::home(jurisdiction),
            edge,
            edge_certificate: Digest([2; 32]),
            nonce: SessionNonce([3; 16]),
            opened_at: Timestamp(1),
            expires_at: Timestamp(2),
            max_block: 16,
            commitments: Vec::new(),
        };

        let label = Label {
            sid: SessionId([4; 32]),
            block: 0,
            index: 5,
            jurisdiction,
            edge: body.edge.clone(),
            record: RecordId([6; 16]),
            pseudonym_version: 1,
            subject: SubjectPseudonym([7; 16]),
            category: Category::Phone,
            minute: Minute(8),
        };

        FoundRecord {
            header: SessionHeader::sign(body, Vec::new(), &SigningKey::from_bytes(&[9; 32])),
            manifest: BatchManifest {
                sid: label.sid,
                block: 0,
                count: 6,
                root: Digest([10; 32]),
                previous: Digest::default(),
                edge_time: Timestamp(1),
            },
            signature: Signature([11; 64]),
            label,
            alpha: Digest([12; 32]),
            ciphertext: vec![13; 96],
            proof: vec![Digest([14; 32])],
            values: vec![(Role::Workflow, SlotMask(3), [15; 32])],
        }
    }

    #[test]
    fn found_accounts_have_one_encoding_and_a_limit() {
        let mut accounts = FoundAccounts::default();
        for records in [0, 1, 2, FOUND_RECORDS] {
            accounts.records = vec![("+33612345678".to_owned(), record()); records];
            let bytes = accounts.to_bytes();
            assert_eq!(FoundAccounts::from_bytes(&bytes), Ok(accounts.clone()));
            let longer = [&bytes[..], &[0]].concat();
            assert!(FoundAccounts::from_bytes(&longer).is_err());
        }
        accounts.records.push(("+33612345678".to_owned(), record()));
        assert!(FoundAccounts::from_bytes(&accounts.to_bytes()).is_err());
    }

    #[test]
    fn people_behind_one_number_or_address_are_counted_once() {
        let mut accounts = FoundAccounts::default();
        assert_eq!(accounts.most_people(), 0);
        for (text, person, most) in [
            ("+33612345678", 1, 1),
            ("203.0.113.7", 2, 1),
            ("203.0.113.7", 2, 1),
            ("203.0.113.7", 1, 2),
            ("+33612345678", 3, 2),
            ("203.0.113.7", 4, 3),
            ("::ffff:203.0.113.7", 5, 4),
        ] {
            let mut record = record();
            record.label.subject = SubjectPseudonym([person; 16]);
            accounts.records.push((text.to_owned(), record));
            assert_eq!(accounts.most_people(), most);
        }
    }
}

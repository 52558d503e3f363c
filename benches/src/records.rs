//! Generates records for the benchmarks. Each is new, and they are spread over many subjects.

use std::net::Ipv4Addr;

use bailiwick_envelope::record::{IpEvent, IpRecord, PhoneRecord, Plaintext, TransportProtocol};
use bailiwick_threshold::RecordToSeal;
use bailiwick_types::{RecordId, SubjectPseudonym, Timestamp};
use rand::RngExt;

/// The number of records in a batch. The goals are stated for this size.
pub const BATCH: usize = 1000;
/// The number of subjects of the records from [`to_seal`].
const SUBJECTS: u32 = 100_000;

/// Returns `count` records in the form that an edge seals: three IP addresses for each phone
/// number.
pub fn to_seal(count: usize, now: Timestamp) -> Vec<RecordToSeal> {
    let mut rng = rand::rng();
    let record = |number: usize| {
        let mut subject = [0; 16];
        let person = rng.random_range(0..SUBJECTS);
        subject[..4].copy_from_slice(&person.wrapping_mul(0x9E37_79B9).to_be_bytes());
        RecordToSeal {
            record: RecordId(rng.random()),
            subject: SubjectPseudonym(subject),
            plaintext: plaintext(number, person, now),
        }
    };
    (0..count).map(record).collect()
}

fn plaintext(number: usize, person: u32, now: Timestamp) -> Plaintext {
    match number % 4 {
        0 => Plaintext::Phone(PhoneRecord {
            digits: format!("336{:08}", 10_000_000 + person),
            confirmed_at: now,
        }),
        _ => Plaintext::Ip(IpRecord {
            address: Ipv4Addr::from(0x5000_0000 + person).into(),
            port: Some(40_000),
            transport: TransportProtocol::Tcp,
            event: IpEvent::Login,
            seen_at: now,
            accuracy_ms: 0,
        }),
    }
}

//! Generates records for the benchmarks. Each is new, and they are spread over many subjects.

use std::net::{Ipv4Addr, Ipv6Addr};

use bailiwick_api::edge::{IpInput, PhoneInput, PutRecords, RecordInput};
use bailiwick_envelope::record::{IpEvent, IpRecord, PhoneRecord, Plaintext, TransportProtocol};
use bailiwick_threshold::RecordToSeal;
use bailiwick_types::{RecordId, SubjectPseudonym, Timestamp};
use rand::RngExt;
use rand::rngs::ThreadRng;

/// The number of records in a batch. The goals are stated for this size.
pub const BATCH: usize = 1000;
/// The number of subjects of the records from [`to_seal`].
const SUBJECTS: u32 = 100_000;
/// The number of accounts of the records from [`to_hand_in`].
pub const ACCOUNTS: u32 = 10_000_000;

/// Returns `count` records in the form that an edge seals: three IP addresses for each phone number.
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

/// Returns `count` records as a messenger's backend sends them to an edge. One in twenty is a phone
/// number, and two in five of the addresses are IPv6.
pub fn to_hand_in(count: usize, now: Timestamp) -> PutRecords {
    let mut rng = rand::rng();
    let record = |number: usize| {
        // Vary the time, because two identical records of one account would count as duplicates.
        let seen = Timestamp(now.0.saturating_sub(number as u64)).to_string();
        let person = rng.random_range(0..ACCOUNTS);
        let mut record = RecordInput {
            id: None,
            account: format!("account-{person}"),
            residence: Some("FR".to_owned()),
            phone: None,
            ip: None,
        };
        if rng.random_ratio(1, 20) {
            record.phone = Some(PhoneInput {
                number: format!("+336{}", 10_000_000 + person),
                confirmed_at: seen,
            });
        } else {
            record.ip = Some(any_address(&mut rng, seen));
        }
        record
    };
    PutRecords {
        records: (0..count).map(record).collect(),
    }
}

fn any_address(rng: &mut ThreadRng, seen_at: String) -> IpInput {
    let address = if rng.random_ratio(2, 5) {
        Ipv6Addr::from((0x2a01_cb00_u128 << 96) | (rng.random::<u128>() >> 32)).to_string()
    } else {
        Ipv4Addr::from(rng.random_range(0x5000_0000..0x6000_0000_u32)).to_string()
    };
    IpInput {
        address,
        port: Some(rng.random_range(32_768..61_000)),
        transport: TransportProtocol::Tcp,
        event: [IpEvent::Login, IpEvent::Session, IpEvent::Message][rng.random_range(0..3_usize)],
        seen_at,
        accuracy_ms: 0,
    }
}

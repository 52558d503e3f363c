//! Generates records for the benchmarks. Each is new, and they are spread over many subjects.

use std::io::{self, Write};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use bailiwick_envelope::record::{IpEvent, IpRecord, PhoneRecord, Plaintext, TransportProtocol};
use bailiwick_threshold::RecordToSeal;
use bailiwick_types::{RecordId, SubjectPseudonym, Timestamp};
use rand::RngExt;
use rand::rngs::ThreadRng;

/// The number of records in a batch. The goals are stated for this size.
pub const BATCH: usize = 1000;
/// The number of subjects of the records from [`to_seal`].
const SUBJECTS: u32 = 100_000;
/// The number of accounts of the records from [`write_json`].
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

/// Appends `count` records as a messenger's backend sends them to an edge: JSON objects with commas
/// between them. One in twenty is a phone number, and two in five of the addresses are IPv6.
///
/// # Errors
/// Fails only if `json` does.
pub fn write_json(json: &mut impl Write, count: usize, now: Timestamp) -> io::Result<()> {
    let mut rng = rand::rng();
    let second = Timestamp::from_seconds(now.seconds()).to_string();
    let second = second.trim_end_matches('Z');
    for number in 0..count {
        let comma = if number == 0 { "" } else { "," };
        let person = rng.random_range(0..ACCOUNTS);
        write!(
            json,
            r#"{comma}{{"account":"account-{person}","residence":"FR","#
        )?;
        if rng.random_ratio(1, 20) {
            let digits = 10_000_000 + person;
            write!(json, r#""phone":{{"number":"+336{digits}","confirmed_at":"#)?;
        } else {
            write_address(json, &mut rng)?;
        }
        // Vary the time, because two identical records of one account would count as duplicates.
        let micros = (now.0 + number as u64) % 1_000_000;
        write!(json, r#""{second}.{micros:06}Z"}}}}"#)?;
    }
    Ok(())
}

/// Writes a record's field `ip`, up to the value of its time.
fn write_address(json: &mut impl Write, rng: &mut ThreadRng) -> io::Result<()> {
    let address: IpAddr = if rng.random_ratio(2, 5) {
        Ipv6Addr::from((0x2a01_cb00_u128 << 96) | (rng.random::<u128>() >> 32)).into()
    } else {
        Ipv4Addr::from(rng.random_range(0x5000_0000..0x6000_0000_u32)).into()
    };
    let port = rng.random_range(32_768..61_000_u16);
    let event = ["login", "session", "message"][rng.random_range(0..3_usize)];
    write!(
        json,
        r#""ip":{{"address":"{address}","port":{port},"transport":"tcp","#
    )?;
    write!(json, r#""event":"{event}","accuracy_ms":0,"seen_at":"#)
}

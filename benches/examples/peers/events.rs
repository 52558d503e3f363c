//! Generates the events that a messenger's backend sends: five IP addresses for each phone number
//! or ending, and now and then the deletion of an account. `batch.sql` has the same shares.

use std::io::{self, Write};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::time::Duration;

use bailiwick_types::Timestamp;
use rand::RngExt;
use rand::rngs::ThreadRng;

use crate::system::Load;

pub(crate) const ACCOUNTS: u32 = 10_000_000;
/// How long the benchmark's policy keeps an address.
pub(crate) const RETENTION: Duration = Duration::from_hours(180 * 24);
/// Each jurisdiction, with the start of its phone numbers. Most jobs use only the first three.
pub(crate) const COUNTRIES: [(&str, &str); 30] = [
    ("FR", "+3361"),
    ("DE", "+491511"),
    ("US", "+1212"),
    ("AT", "+43664"),
    ("AU", "+6141"),
    ("BE", "+3247"),
    ("BG", "+35988"),
    ("CH", "+4179"),
    ("CZ", "+42060"),
    ("DK", "+452"),
    ("ES", "+3461"),
    ("FI", "+35840"),
    ("GB", "+44740"),
    ("GR", "+30694"),
    ("HR", "+38591"),
    ("HU", "+3620"),
    ("IE", "+35385"),
    ("IN", "+91981"),
    ("IT", "+39347"),
    ("JP", "+81902"),
    ("LT", "+3706"),
    ("LV", "+3712"),
    ("NL", "+3161"),
    ("NO", "+474"),
    ("PL", "+4851"),
    ("PT", "+35191"),
    ("RO", "+4072"),
    ("SE", "+4670"),
    ("SI", "+3863"),
    ("SK", "+42190"),
];

/// Appends the events of one call as JSON Lines, and returns whether all of them are records.
pub(crate) fn write_events(json: &mut Vec<u8>, load: Load, now: Timestamp) -> io::Result<bool> {
    let mut rng = rand::rng();
    let second = |time: Timestamp| Timestamp::from_seconds(time.seconds()).to_string();
    let current = second(now);
    let seen = load.due_at.map(|due| second(due.minus(RETENTION)));

    let mut has_only_records = true;
    for number in 0..load.batch {
        let person = rng.random_range(0..ACCOUNTS);
        let (residence, prefix) = COUNTRIES[person as usize % load.jurisdictions];
        let digits = 2_000_000 + person / 3;

        // Of 30,000 events, 3 are deletions and 6 are endings. More would exceed the daily budgets
        // of a new cluster.
        let kind = rng.random_range(0..30_000);
        has_only_records &= kind >= 9;
        write!(json, r#"{{"account":"account-{person}","#)?;
        if kind >= 3 {
            write!(json, r#""residence":"{residence}","#)?;
        }

        let mut time = &current;
        match kind {
            0..3 => write!(json, r#""deleted_at":"#)?,
            3..9 => write!(json, r#""ended_at":"#)?,
            9..5000 => write!(
                json,
                r#""phone":{{"number":"{prefix}{digits}","confirmed_at":"#
            )?,
            _ => {
                time = seen.as_ref().unwrap_or(time);
                write_address(json, &mut rng)?;
            }
        }

        // Vary the time, because two endings of one account and instant would count as duplicates.
        let micros = (now.0 + number as u64) % 1_000_000;
        let end = if kind < 9 { "}" } else { "}}" };
        writeln!(
            json,
            r#""{}.{micros:06}Z"{end}"#,
            time.trim_end_matches('Z')
        )?;
    }

    Ok(has_only_records)
}

/// Writes a record's field `ip`, up to the value of its time. Two in five addresses are IPv6.
pub(crate) fn write_address(json: &mut Vec<u8>, rng: &mut ThreadRng) -> io::Result<()> {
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

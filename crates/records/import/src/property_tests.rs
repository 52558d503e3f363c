//! A property test of imports. It writes random records in random formats, and imports them with
//! repetitions, interruptions and corrections. Each record must be stored exactly once, with its
//! original values.

#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use std::collections::BTreeSet;
use std::io::Write;
use std::sync::Arc;

use bailiwick_api::edge::{IpInput, PhoneInput, RecordInput};
use bailiwick_envelope::record::{IpEvent, TransportProtocol};
use flate2::Compression;
use flate2::write::GzEncoder;
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::test_runner::RngSeed;

use super::fake_edge::{FakeEdge, import};

/// The format in which a test file is written.
#[derive(Clone, Copy, Debug)]
struct Form {
    separator: Option<char>,
    is_array: bool,
    is_flat: bool,
    line_end: &'static str,
    is_utf16: bool,
    is_gzipped: bool,
}

fn form() -> impl Strategy<Value = Form> {
    let separator = prop::sample::select(vec![None, Some(','), Some(';'), Some('\t')]);
    let line_end = prop::sample::select(vec!["\n", "\r\n", "\r"]);
    let rest = any::<(bool, bool, bool, bool)>();
    (separator, line_end, rest).prop_map(
        |(separator, line_end, (is_array, is_flat, is_utf16, is_gzipped))| Form {
            separator,
            is_array,
            is_flat,
            line_end,
            is_utf16,
            is_gzipped,
        },
    )
}

fn record() -> impl Strategy<Value = RecordInput> {
    let account = "[a-zé][a-z0-9 ,;=/\"'é]{0,8}[a-z]";
    (account, any::<bool>(), 0..200_u32, 1..500_u32).prop_map(
        |(account, is_phone, minute, number)| {
            let at = format!("2026-12-21T{:02}:{:02}:07.5Z", minute / 60, minute % 60);
            let phone = is_phone.then(|| PhoneInput {
                number: format!("+33612{number:06}"),
                confirmed_at: at.clone(),
            });

            let ip = (!is_phone).then(|| IpInput {
                address: format!("203.0.113.{}", number % 250),
                port: Some(1000 + number),
                transport: TransportProtocol::Udp,
                event: IpEvent::Session,
                seen_at: at,
                accuracy_ms: number % 3,
            });

            RecordInput {
                id: None,
                account,
                residence: Some("FR".to_owned()),
                phone,
                ip,
            }
        },
    )
}

impl Form {
    fn write(self, records: &[RecordInput]) -> Vec<u8> {
        let text = match self.separator {
            Some(separator) => table(records, separator as u8),
            None => {
                let objects: Vec<String> = records
                    .iter()
                    .map(|record| {
                        if self.is_flat {
                            flat(record).to_string()
                        } else {
                            serde_json::to_string(record).unwrap()
                        }
                    })
                    .collect();

                if self.is_array {
                    format!("[\n{}\n]\n", objects.join(",\n"))
                } else {
                    objects.join("\n") + "\n"
                }
            }
        };

        let text = text.replace('\n', self.line_end);
        let bytes = if self.is_utf16 {
            format!("\u{feff}{text}")
                .encode_utf16()
                .flat_map(u16::to_le_bytes)
                .collect()
        } else {
            text.into_bytes()
        };
        if !self.is_gzipped {
            return bytes;
        }

        let mut gzip = GzEncoder::new(Vec::new(), Compression::fast());
        gzip.write_all(&bytes).unwrap();
        gzip.finish().unwrap()
    }
}

fn flat(record: &RecordInput) -> serde_json::Value {
    let phone = record.phone.as_ref();
    let ip = record.ip.as_ref();
    serde_json::json!({
        "id": record.id,
        "Account": record.account,
        "residence": record.residence,
        "phone": phone.map(|phone| &phone.number),
        "confirmed_at": phone.map(|phone| &phone.confirmed_at),
        "address": ip.map(|ip| &ip.address),
        "port": ip.and_then(|ip| ip.port),
        "transport": ip.map(|ip| ip.transport),
        "event": ip.map(|ip| ip.event),
        "seen_at": ip.map(|ip| &ip.seen_at),
        "accuracy_ms": ip.map(|ip| ip.accuracy_ms),
    })
}

fn table(records: &[RecordInput], separator: u8) -> String {
    let names = [
        "id",
        "account",
        "residence",
        "phone",
        "confirmed_at",
        "address",
        "port",
        "transport",
        "event",
        "seen_at",
        "accuracy_ms",
    ];

    let mut writer = csv::WriterBuilder::new()
        .delimiter(separator)
        .from_writer(Vec::new());
    writer.write_record(names).unwrap();

    for record in records {
        let row = flat(record);
        let cells =
            names.map(
                |name| match &row[if name == "account" { "Account" } else { name }] {
                    serde_json::Value::Null => String::new(),
                    serde_json::Value::String(text) => text.clone(),
                    other => other.to_string(),
                },
            );
        writer.write_record(cells).unwrap();
    }

    String::from_utf8(writer.into_inner().unwrap()).unwrap()
}

/// One import: the range of records, the file's format, the call at which it is interrupted, and
/// the row that is invalid at first.
type Part = (Index, Index, Form, Option<u32>, Option<Index>);

fn part() -> impl Strategy<Value = Part> {
    let interrupted = prop::option::of(0..2_u32);
    (
        any::<Index>(),
        any::<Index>(),
        form(),
        interrupted,
        prop::option::of(any::<Index>()),
    )
}

fn broken(records: &[RecordInput], at: Option<Index>) -> Vec<RecordInput> {
    let mut records = records.to_vec();
    if let Some(at) = at {
        let record = at.get(&records).clone();
        let broken = RecordInput {
            residence: Some("XX".to_owned()),
            ..record.clone()
        };
        let at = records.iter().position(|other| *other == record).unwrap();
        records[at] = broken;
    }
    records
}

async fn run(mut records: Vec<RecordInput>, parts: Vec<Part>) {
    // Only its own id lets the edge recognise a record that is in two different files.
    for (number, record) in (1..).zip(&mut records) {
        record.id = Some(format!("0e3f5a1c-9d2b-4c6e-8f70-{number:012}"));
    }

    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("records");
    let mut edge = Arc::new(FakeEdge::default());
    let whole = form_of_all(&parts);
    let ranges = parts
        .into_iter()
        .map(|(from, to, form, interrupted, wrong)| {
            let from = from.index(records.len());
            let to = to.index(records.len());
            (from.min(to)..from.max(to) + 1, form, interrupted, wrong)
        });

    // Finish with an import of all records, so that none is missing.
    for (range, form, interrupted, wrong) in ranges.chain([(0..records.len(), whole, None, None)]) {
        let part = &records[range];
        for rows in [broken(part, wrong), part.to_vec()] {
            std::fs::write(&path, form.write(&rows)).unwrap();
            if let Some(calls) = interrupted {
                let stored = std::mem::take(&mut *edge.stored.lock().unwrap());
                edge = Arc::new(FakeEdge {
                    stored: stored.into(),
                    stop_after: Some(calls),
                    ..FakeEdge::default()
                });

                // It may have finished before the interruption.
                let _ = import(&edge, &path).await;
                let stored = std::mem::take(&mut *edge.stored.lock().unwrap());
                edge = Arc::new(FakeEdge {
                    stored: stored.into(),
                    ..FakeEdge::default()
                });
            }

            let summary = import(&edge, &path).await.unwrap();
            assert_eq!(summary.unknown, 0);
        }
    }

    let plain = |record: &RecordInput| serde_json::to_string(record).unwrap();
    let stored: Vec<String> = edge
        .stored
        .lock()
        .unwrap()
        .values()
        .map(|(_, record)| plain(record))
        .collect();

    let expected: BTreeSet<String> = records.iter().map(plain).collect();
    assert_eq!(stored.len(), expected.len(), "each once");
    assert_eq!(stored.into_iter().collect::<BTreeSet<_>>(), expected);
}

fn form_of_all(parts: &[Part]) -> Form {
    parts[0].2
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, rng_seed: RngSeed::Fixed(20), ..ProptestConfig::default() })]
    #[test]
    fn every_record_is_stored_once(
        records in prop::collection::vec(record(), 1..40),
        parts in prop::collection::vec(part(), 1..5),
    ) {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(run(records, parts));
    }
}

//! Tests files whose rows state accounts' numbers, from their bytes to the body of the call.
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use bailiwick_daemon::failure::Failure;
use serde_json::{Value, json};

use crate::columns::Mapping;
use crate::number_rows::call;
use crate::source::{Reading, Source};
use crate::survey::survey;
use crate::times::TimeOptions;

const AT: &str = "2026-12-21T08:00:00Z";
const NUMBER: &str = "+493023125102";

/// Returns each row of a file as the edge gets it, or the field for which the row is refused.
fn sent(bytes: &[u8], mapping: Mapping) -> Result<Vec<Value>, Failure> {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), bytes).unwrap();
    let mut reading = Reading {
        mapping,
        ..Reading::default()
    };
    reading.times = Some(survey(file.path(), &reading, &TimeOptions::default())?.times);
    let rows = Source::open_as(file.path(), &reading)?.map(|line| match line.unwrap().record {
        Ok(row) => json!(call(vec![row]).numbers[0]),
        Err(error) => json!(error.field),
    });
    Ok(rows.collect())
}

fn numbers() -> Mapping {
    Mapping::default().with_numbers(true)
}

#[test]
fn every_form_of_file_gives_the_same_rows() {
    let expected = json!([
        {"account": "a", "residence": "DE", "number": NUMBER, "since": AT, "former_custody": "NA"},
        {"account": "b", "residence": "DE", "number": null, "since": AT, "former_custody": "FR"},
    ]);
    let table = format!(
        "account,residence,number,since,former_custody\na,DE,{NUMBER},{AT},NA\nb,DE,,{AT},FR\n"
    );
    let texts = [
        table.clone(),
        table.replace(',', ";").replace(";;", ";NULL;"),
        table.replace(",,", ",\\N,").replace(',', "\t"),
        table.replace(AT, "21.12.2026 09:00 +01:00"),
        table.replace("number,since,former_custody", "Phone,Since,Former Custody"),
        format!("{}\n{}\n", expected[0], expected[1]),
        json!({ "numbers": expected }).to_string(),
    ];

    let utf16 = format!("\u{feff}{table}");
    let utf16: Vec<u8> = utf16.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for bytes in texts.map(String::into_bytes).into_iter().chain([utf16]) {
        let text = String::from_utf8_lossy(&bytes);
        assert_eq!(json!(sent(&bytes, numbers()).unwrap()), expected, "{text}");
    }
}

#[test]
fn a_number_that_is_lost_from_the_file_ends_nothing() {
    let table = format!("account,residence,since,number\na,DE,{AT}\nb,DE,{AT},#N/A\nc,DE,,\n");
    let rows = sent(table.as_bytes(), numbers()).unwrap();
    assert_eq!(
        json!([rows[0], rows[1]["number"], rows[2]]),
        json!(["row", "#N/A", "since"])
    );
    let object = json!({"account": "a", "residence": "DE", "since": AT}).to_string();
    assert_eq!(
        sent(object.as_bytes(), numbers()).unwrap(),
        [json!("number")]
    );
}

#[test]
fn a_file_of_another_kind_is_refused_as_a_whole() {
    for (heading, mapping, said) in [
        ("account,residence,since", numbers(), "no column number"),
        ("account,residence,number", numbers(), "no column since"),
        ("account,number,since,ended_at", numbers(), "ended_at"),
        (
            "account,residence,number,since",
            Mapping::default(),
            "--numbers",
        ),
    ] {
        let failure = sent(format!("{heading}\n").as_bytes(), mapping).unwrap_err();
        assert!(format!("{failure:?}").contains(said), "{failure:?}");
    }
}

//! Tests imports of files as spreadsheets, databases and scripts write them, and checks which
//! records are stored and which lines are refused.

#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use std::path::{Path, PathBuf};
use std::sync::Arc;

use bailiwick_daemon::failure::{Failure, FailureKind};

use super::columns::Mapping;
use super::fake_edge::{FakeEdge, import, import_as};
use super::journal::check_folder;
use super::transfer::Summary;

const TABLE: &str = "account,residence,phone,confirmed_at\n\
                     acc-01,FR,+33199001201,2026-12-21T08:01:00Z\n\
                     acc-02,FR,+33199001202,2026-12-21T08:02:00Z\n\
                     acc-03,FR,+33199001203,2026-12-21T08:03:00Z\n";

struct World {
    folder: tempfile::TempDir,
    edge: Arc<FakeEdge>,
}

impl World {
    fn new() -> Self {
        Self {
            folder: tempfile::tempdir().unwrap(),
            edge: Arc::new(FakeEdge::default()),
        }
    }

    fn write(&self, bytes: &[u8]) -> PathBuf {
        let path = self.folder.path().join("records");
        std::fs::write(&path, bytes).unwrap();
        path
    }

    async fn import(&self, text: impl AsRef<[u8]>) -> Result<Summary, Failure> {
        import(&self.edge, &self.write(text.as_ref())).await
    }
}

async fn stored(text: impl AsRef<[u8]>) -> Vec<(String, String)> {
    let world = World::new();
    let summary = world.import(text).await.unwrap();
    assert_eq!(
        (summary.refused, summary.unknown),
        (0, 0),
        "{:?}",
        summary.reasons
    );

    let stored = world.edge.stored.lock().unwrap();
    let mut values: Vec<_> = stored
        .values()
        .map(|(_, record)| {
            let phone = record.phone.as_ref().unwrap();
            (
                record.account.clone(),
                format!("{} {}", phone.number, phone.confirmed_at),
            )
        })
        .collect();
    values.sort();

    values
}

#[tokio::test]
async fn a_table_is_the_same_however_it_is_saved() {
    let expected = stored(TABLE).await;
    assert_eq!(expected.len(), 3);
    let utf16 = |text: &str| {
        text.encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect::<Vec<u8>>()
    };

    let with = |from: &str, to: &str| TABLE.replace(from, to).into_bytes();
    for (kind, bytes) in [
        ("Windows", with("\n", "\r\n")),
        ("old Macs", with("\n", "\r")),
        ("no last line end", TABLE.trim_end().into()),
        (
            "European Excel",
            format!("\u{feff}{}", TABLE.replace(',', ";").replace('\n', "\r\n")).into(),
        ),
        (
            "Excel's line that names the separator",
            format!("sep=;\r\n{}", TABLE.replace(',', ";")).into(),
        ),
        ("tabs", with(",", "\t")),
        (
            "Excel's Unicode text",
            utf16(&format!("\u{feff}{}", TABLE.replace(',', "\t"))),
        ),
        (
            "every cell in quotes",
            TABLE
                .lines()
                .map(|line| format!("\"{}\"\n", line.replace(',', "\",\"")))
                .collect::<String>()
                .into(),
        ),
        ("spaces after separators", with(",", ", ")),
        ("columns padded with spaces", with(",", "    ,")),
        (
            "spaces around quotes",
            TABLE
                .lines()
                .map(|line| format!("\"{}\" \n", line.replace(',', "\" , \"")))
                .collect::<String>()
                .into(),
        ),
        (
            "LibreOffice with apostrophes for quotes",
            TABLE
                .lines()
                .map(|line| format!("'{}'\n", line.replace(',', "';'")))
                .collect::<String>()
                .into(),
        ),
        (
            "a separator that only the first line names",
            format!("sep=^\r\n{}", TABLE.replace(',', "^")).into(),
        ),
        (
            "a heading with a line end",
            with("phone", "\"Phone\nnumber\""),
        ),
        (
            "a rule below the heading",
            with(
                "confirmed_at\n",
                "confirmed_at\n------,--,------------,-----\n",
            ),
        ),
        (
            "two files, one after the other",
            with(
                "acc-03",
                "\u{feff}\"account\",residence,phone,confirmed_at\n\u{feff}\"acc-03\"",
            ),
        ),
        ("a separator at the end of each row", with("\n", ",\n")),
        (
            "a title above",
            format!("Users of France\n\n{TABLE}").into(),
        ),
        (
            "a title with separators",
            format!("Users,,,\n,,,\n{TABLE}").into(),
        ),
        (
            "headings as people write them",
            with(
                "account,residence,phone,confirmed_at",
                "Account,RESIDENCE,Phone Number,Confirmed At",
            ),
        ),
        (
            "empty rows at the end",
            format!("{TABLE},,,\n\n,,,\n").into(),
        ),
        (
            "the row's number first",
            TABLE
                .lines()
                .enumerate()
                .map(|(at, line)| match at {
                    0 => format!(",{line}\n"),
                    at => format!("{at},{line}\n"),
                })
                .collect::<String>()
                .into(),
        ),
        ("a space before the time", with("T08", " 08")),
        (
            "offsets of databases",
            String::from_utf8(with("T08", " 08"))
                .unwrap()
                .replace('Z', ".000000+00")
                .into(),
        ),
        ("offsets without a colon", with("Z", "+0000")),
        (
            "BigQuery",
            String::from_utf8(with("T08", " 08"))
                .unwrap()
                .replace('Z', " UTC")
                .into(),
        ),
        ("lower-case codes", with(",FR,", ",fr,")),
        ("digits kept as text", with("+33", "'+33")),
    ] {
        assert!(stored(&bytes).await == expected, "{kind}");
    }
}

#[tokio::test]
async fn rows_may_be_shorter_and_numbers_have_points() {
    let world = World::new();
    let text = "account,phone,confirmed_at,address,port,seen_at,residence,accuracy_ms\r\n\
                sr-1,,,203.0.113.9,51234.0,2026-12-21T08:01:00Z,FR,5\r\n\
                sr-2,+33199001280,2026-12-21T08:02:00Z,,,,FR\r\n";
    assert_eq!(world.import(text).await.unwrap().stored, 2);
}

/// The row count that database clients print below a table is not a record.
#[tokio::test]
async fn a_count_of_the_rows_is_left_out() {
    for below in [
        "(3 rows)\n\n",
        "\n(3 rows affected)\n",
        "(3 Zeilen)\n",
        "3 rows in set (0.01 sec)\n",
        "3 rows selected.\n",
    ] {
        let summary = World::new()
            .import(format!("{TABLE}{below}"))
            .await
            .unwrap();
        assert_eq!((summary.stored, summary.refused), (3, 0), "{below}");
    }
}

#[tokio::test]
async fn a_row_that_ends_early_is_refused_as_such() {
    for row in [
        "acc-04,FR,+3319900",
        "acc-04,FR",
        "acc-04;FR;+33199001204;2026-12-21T08:04:00Z",
        ",,(030 1234567)",
    ] {
        let summary = World::new().import(format!("{TABLE}{row}")).await.unwrap();
        assert_eq!((summary.stored, summary.refused), (3, 1), "{row}");
        assert_eq!(
            summary.reasons[0].error.code.as_str(),
            "too_few_cells",
            "{row}"
        );
    }
}

/// Each program has its own word for a missing value. The rest of such a row is still a valid
/// record.
#[tokio::test]
async fn missing_values_are_absent() {
    for word in [
        "", "\\N", "NULL", "(null)", "None", "nan", "#N/A", "-", "\0",
    ] {
        let text = format!(
            "account\tresidence\tphone\tconfirmed_at\taddress\tport\tseen_at\n\
             a\tFR\t+33199001201\t2026-12-21T08:01:00Z\t{word}\t{word}\t{word}\n\
             b\t{word}\t{word}\t{word}\t203.0.113.7\t{word}\t2026-12-21T08:02:00Z\n"
        );
        let summary = World::new().import(text).await.unwrap();
        assert_eq!(summary.stored, 2, "{word:?}: {:?}", summary.reasons);
    }
}

#[tokio::test]
async fn signs_around_a_value_are_left_out() {
    let world = World::new();
    let text = "id,account,residence,phone,confirmed_at,address,port,seen_at\n\
                0E3F5A1C-9D2B-4C6E-8F70-000000000001,a,FR,tel:+33-1-99-00-12-01,2026-12-21T08:01:00Z,,,\n\
                0E3F5A1C-9D2B-4C6E-8F70-000000000002,b,FR,,,203.0.113.7/32,51234.000,2026-12-21T08:02:00Z\n\
                0E3F5A1C-9D2B-4C6E-8F70-000000000003,c,FR,,,/203.0.113.7:51234,,2026-12-21T08:02:00Z\n";
    assert_eq!(world.import(text).await.unwrap().stored, 3);
    let stored = world.edge.stored.lock().unwrap();
    let records: Vec<_> = stored.values().map(|(_, record)| record).collect();
    assert_eq!(records[0].phone.as_ref().unwrap().number, "+33199001201");
    for record in &records[1..] {
        let ip = record.ip.as_ref().unwrap();
        assert_eq!((ip.address.as_str(), ip.port), ("203.0.113.7", Some(51234)));
    }
}

/// If an export has altered an account id, no order would ever find its records.
#[tokio::test]
async fn values_that_a_program_may_have_changed_are_refused() {
    let text = "account,residence,address,port,seen_at\n\
                4711.0,FR,203.0.113.7,51234,2026-12-21T08:02:00Z\n\
                CORP\\\\alice,FR,203.0.113.7,51234,2026-12-21T08:02:00Z\n\
                'alice',FR,203.0.113.7,51234,2026-12-21T08:02:00Z\n\
                alice,FR,203.0.113.7,51.000,2026-12-21T08:02:00Z\n";
    let summary = World::new().import(text).await.unwrap();
    let mut refused: Vec<_> = summary
        .reasons
        .iter()
        .map(|reason| (reason.first_line, reason.error.code.as_str()))
        .collect();
    refused.sort_unstable();

    let expected = [
        (2, "rounded"),
        (3, "ambiguous"),
        (4, "ambiguous"),
        (5, "ambiguous"),
    ];
    assert_eq!(refused, expected);
}

/// A program's placeholder for a lost value must never be stored as an account, a number or a time.
#[tokio::test]
async fn placeholders_for_lost_values_are_refused() {
    for (field, text, code) in [
        ("account", "#NAME?", "missing_value"),
        ("account", "#ERROR!", "missing_value"),
        ("account", "#¡VALOR!", "missing_value"),
        ("account", "Err:502", "missing_value"),
        ("account", "########", "missing_value"),
        ("account", "N/A", "missing_value"),
        ("account", "-", "missing_value"),
        ("account", "Jos\u{fffd}", "encoding"),
        ("account", "JosÃ©", "encoding"),
        ("residence", "#REF!", "missing_value"),
        ("phone", "#NAME?", "missing_value"),
        ("confirmed_at", "########", "missing_value"),
    ] {
        let [account, residence, phone, confirmed_at] = [
            ("account", "acc-01"),
            ("residence", "FR"),
            ("phone", "+33199001201"),
            ("confirmed_at", "2026-12-21T08:01:00Z"),
        ]
        .map(|(name, value)| if name == field { text } else { value });
        let row = format!("{account},{residence},{phone},{confirmed_at}\n");
        let summary = World::new().import(format!("{TABLE}{row}")).await.unwrap();
        assert_eq!((summary.stored, summary.refused), (3, 1), "{field} {text}");

        let error = &summary.reasons[0].error;
        assert_eq!(
            (error.field.as_str(), error.code.as_str()),
            (field, code),
            "{text}"
        );
    }

    let of_api = r#"{"account":"N/A","residence":"FR","phone":{"number":"+33199001201","confirmed_at":"2026-12-21T08:00:00Z"}}"#;
    assert_eq!(World::new().import(of_api).await.unwrap().refused, 1);

    // These look similar, but are real account names.
    let named = |name: &str| TABLE.replace("acc-01", name);
    for name in ["NA", "nat", "#general", "joão", "José"] {
        let summary = World::new().import(named(name)).await.unwrap();
        assert_eq!(summary.stored, 3, "{name}: {:?}", summary.reasons);
    }
}

/// If the `id` column has row numbers or document ids, every row would be refused, so the whole
/// file is refused once.
#[tokio::test]
async fn ids_of_something_else_refuse_the_file_once() {
    let world = World::new();
    let text: String = TABLE
        .lines()
        .enumerate()
        .map(|(at, line)| match at {
            0 => format!("id,{line}\n"),
            at => format!("{at},{line}\n"),
        })
        .collect();
    let failure = world.import(&text).await.unwrap_err();
    assert!(
        failure.why.starts_with("line 2: ") && failure.why.contains("UUID"),
        "{failure}"
    );

    let mapping = Mapping::new(&["id=".to_owned()], false).unwrap();
    let path = world.write(text.as_bytes());
    let summary = import_as(&world.edge, &path, mapping, "a").await.unwrap();
    assert_eq!(summary.stored, 3);
}

#[tokio::test]
async fn one_bad_row_is_refused_alone_and_by_its_line() {
    let text = TABLE.replace("+33199001202", "12").replace('\n', "\r\n");
    let summary = World::new().import(text).await.unwrap();
    assert_eq!((summary.stored, summary.refused), (2, 1));
    assert_eq!(summary.reasons[0].first_line, 3);
}

/// An edge refuses a whole call that is too large, so such a row must never be part of one.
#[test]
fn an_oversized_cell_is_refused_before_it_is_sent() {
    for (value, long, field) in [
        ("acc-02", "a".repeat(3 << 20), "account"),
        ("+33199001202", "1".repeat(3000), "phone"),
        // JSON needs six bytes for each of these.
        ("acc-02", "\u{1}".repeat(500), "account"),
    ] {
        let world = World::new();
        let path = world.write(TABLE.replace(value, &long).as_bytes());
        let refused: Vec<_> = super::source::Source::open(&path)
            .unwrap()
            .map(Result::unwrap)
            .filter_map(|line| Some((line.number, line.record.err()?)))
            .collect();
        let [(3, error)] = &refused[..] else {
            panic!("{field}: {refused:?}");
        };
        assert_eq!(
            (error.field.as_str(), error.code.as_str()),
            (field, "too_long")
        );
    }
}

#[tokio::test]
async fn reasons_are_in_the_order_of_their_lines() {
    let text = TABLE
        .replace("+33199001201", "12")
        .replace("acc-02", "4711.0");
    let summary = World::new().import(text).await.unwrap();
    let lines: Vec<u64> = summary
        .reasons
        .iter()
        .map(|reason| reason.first_line)
        .collect();
    assert_eq!(lines, [2, 3]);
}

/// A user who opened the original in a spreadsheet must be able to open the refused rows in the
/// same way.
#[tokio::test]
async fn refused_rows_keep_their_separator_and_are_utf8() {
    let text = TABLE.replace("+33199001202", "12").replace(',', ";");
    let utf16 = |text: &str| {
        text.encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect::<Vec<u8>>()
    };

    let tabs = format!("\u{feff}{}", text.replace(';', "\t"));
    for (kind, bytes, begins) in [
        (
            "semicolons",
            text.clone().into_bytes(),
            b"refused;account;".to_vec(),
        ),
        (
            "European Excel",
            format!("\u{feff}{text}").into_bytes(),
            "\u{feff}refused;account;".into(),
        ),
        (
            "Excel's Unicode text",
            utf16(&tabs),
            "\u{feff}refused\taccount\t".into(),
        ),
    ] {
        let world = World::new();
        assert_eq!(world.import(bytes).await.unwrap().refused, 1, "{kind}");
        let refused = world.folder.path().join("records.refused.csv");
        let rows = std::fs::read(&refused).unwrap();
        assert!(rows.starts_with(&begins), "{kind}");
        let again = import(&world.edge, &refused).await.unwrap();
        assert_eq!((again.stored, again.refused), (0, 1), "{kind}");
    }
}

/// An ambiguous file is refused before anything is sent.
#[tokio::test]
async fn an_ambiguous_file_is_refused_with_its_line() {
    for (kind, text, line, cause) in [
        (
            "a stray quote",
            TABLE.replace("acc-02", "\"acc-02"),
            3,
            "quote",
        ),
        (
            "two stray quotes",
            TABLE
                .replace("acc-01", "\"acc-01")
                .replace("acc-03", "acc-03\""),
            2,
            "quote",
        ),
        (
            "no heading",
            TABLE
                .lines()
                .skip(1)
                .collect::<Vec<_>>()
                .join("\n")
                .replace(",FR,", ",ID,"),
            1,
            "the file has no heading",
        ),
        (
            "an unknown column",
            TABLE.replace("residence", "country of birth"),
            1,
            "country of birth",
        ),
        (
            "a column twice",
            TABLE.replace("residence", "Account"),
            1,
            "two columns contain account",
        ),
        (
            "no time",
            TABLE.replace("confirmed_at", "refused"),
            1,
            "confirmed_at",
        ),
        ("an empty file", String::new(), 1, "the file is empty"),
        (
            "a web page that is called an Excel file",
            "\n<html><table><tr><td>account</td></tr></table></html>\n".to_owned(),
            1,
            "a web page",
        ),
        (
            "a dump",
            "-- MySQL dump\nINSERT INTO users (id, account, phone) VALUES (1, 'a', '+33199001201');\n"
                .to_owned(),
            2,
            "this is SQL",
        ),
        (
            "a dump in lower case, whose values stand where a heading may",
            "insert into users (id, account, phone, confirmed_at) values (1, 'alice', '+33199001201');\n"
                .to_owned(),
            1,
            "this is SQL",
        ),
        (
            "a heading with a value in it",
            TABLE.replace("residence", "+33199001201"),
            1,
            "not fields of a record: column 2",
        ),
        (
            "JSON below a comment",
            "// exported\n{\"account\": \"acc-01\"}\n".to_owned(),
            2,
            "JSON begins here",
        ),
        (
            "another file's columns",
            format!(
                "{TABLE}account,phone,confirmed_at\nacc-04,+33199001204,2026-12-21T08:04:00Z\n"
            ),
            5,
            "with other columns than the one on line 1",
        ),
        (
            "stray quotes in a column that is left out",
            TABLE
                .replace("_at\n", "_at,refused\n")
                .replace(":01:00Z", ":01:00Z,\"5 inches")
                .replace(":03:00Z", ":03:00Z,6 inches\""),
            2,
            "ends only after other rows",
        ),
    ] {
        let world = World::new();
        let failure = world.import(text).await.expect_err(kind);
        assert_eq!(failure.kind, FailureKind::Usage, "{kind}");
        assert!(
            failure.why.starts_with(&format!("line {line}: ")),
            "{kind}: {}",
            failure.why
        );
        assert!(failure.why.contains(cause), "{kind}: {}", failure.why);
        assert!(!failure.to_string().contains("+33"), "{kind}: {failure}");
        assert_eq!(world.edge.count(), 0, "{kind}");
    }
}

/// An import does not start if it could not be resumed, or could not save its refused rows.
#[tokio::test]
async fn devices_and_unwritable_folders_are_refused_at_once() {
    let world = World::new();
    let device = Path::new("/dev/null");
    let failure = import(&world.edge, device).await.unwrap_err();
    assert_eq!(failure.kind, FailureKind::Usage, "{failure}");
    assert!(
        failure.why.contains("has to read its file twice"),
        "{failure}"
    );
    // This folder is not writable, even for root.
    let failure = check_folder(Path::new("/proc/version")).unwrap_err();
    assert_eq!(failure.kind, FailureKind::Usage, "{failure}");
    assert!(check_folder(&world.write(b"")).is_ok());
}

#[tokio::test]
async fn the_caller_names_columns() {
    let world = World::new();
    let text = TABLE
        .replace("account,", "User ID,")
        .replace("residence", "e-mail");
    let mapping =
        Mapping::new(&["user_id=account".to_owned(), "e-mail=".to_owned()], false).unwrap();
    let summary = import_as(&world.edge, &world.write(text.as_bytes()), mapping, "a")
        .await
        .unwrap();
    assert_eq!(summary.stored, 3);
}

#[tokio::test]
async fn account_ids_of_a_spreadsheet() {
    let world = World::new();
    let ids = [
        "4.58305E+17",
        "458304698827669000",
        "'458304698827669536",
        "\"=\"\"458304698827669537\"\"\"",
        "NULL",
    ];
    let rows = ids
        .iter()
        .enumerate()
        .map(|(at, id)| format!("{id},FR,+3319900123{at},2026-12-21T08:01:00Z\n"));

    let text = format!(
        "account,residence,phone,confirmed_at\n{}",
        rows.collect::<String>()
    );
    let summary = world.import(text).await.unwrap();
    assert_eq!((summary.stored, summary.refused), (2, 3));

    let stored = world.edge.stored.lock().unwrap();
    let accounts: Vec<&str> = stored
        .values()
        .map(|(_, record)| record.account.as_str())
        .collect();
    assert!(
        accounts.contains(&"458304698827669536") && accounts.contains(&"458304698827669537"),
        "{accounts:?}"
    );
}

/// JavaScript and jq before 1.7 change the last digits of long numbers. If such ids were stored,
/// the records would be attributed to other people.
#[tokio::test]
async fn account_ids_that_a_script_has_rounded_are_refused() {
    let rows = |write: fn(u64) -> String| -> String {
        (0..20)
            .map(|at| 1_203_954_871_203_948_573 + at * 7_777_777_777_777_777)
            .chain([4711])
            .map(|account| {
                let account = write(account);
                format!(
                    r#"{{"account":{account},"residence":"FR","phone":"+33199001201","confirmed_at":"2026-12-21T08:00:00Z"}}"#
                ) + "\n"
            })
            .collect()
    };

    let exact = rows(|account| account.to_string());
    let summary = World::new().import(exact).await.unwrap();
    assert_eq!((summary.stored, summary.refused), (21, 0));

    let rounded = rows(|account| (account as f64).to_string());
    let summary = World::new().import(rounded).await.unwrap();
    assert_eq!((summary.stored, summary.refused), (1, 20));
    assert_eq!(summary.reasons[0].error.code.as_str(), "rounded");
}

/// A table of users often has both a phone number and an address, each with its own time.
#[tokio::test]
async fn a_phone_number_and_an_address_in_a_row_are_two_records() {
    let table = "account,residence,phone,confirmed_at,address,port,seen_at\n\
                 a,FR,12,2026-12-21T08:01:00Z,203.0.113.7,51234,2026-12-21T08:02:00Z\n";
    let flat = r#"{"account":"a","residence":"FR","phone":"12","confirmed_at":"2026-12-21T08:01:00Z","address":"203.0.113.7","port":51234,"seen_at":"2026-12-21T08:02:00Z"}"#;
    let of_api = r#"{"account":"a","residence":"FR","phone":{"number":"12","confirmed_at":"2026-12-21T08:01:00Z"},"ip":{"address":"203.0.113.7","port":51234,"transport":"tcp","event":"login","seen_at":"2026-12-21T08:02:00Z"}}"#;
    for (text, ending) in [(table, "csv"), (flat, "ndjson"), (of_api, "ndjson")] {
        let world = World::new();
        let summary = world.import(text).await.unwrap();
        assert_eq!((summary.stored, summary.refused), (1, 1), "{text}");

        let refused = world
            .folder
            .path()
            .join(format!("records.refused.{ending}"));
        let kept = std::fs::read_to_string(&refused).unwrap();
        assert!(!kept.contains("203.0.113.7"), "it is stored: {kept}");

        let mended = kept
            .replace(",12,", ",+33199001201,")
            .replace("\"12\"", "\"+33199001201\"");
        std::fs::write(&refused, mended).unwrap();

        let again = import(&world.edge, &refused).await.unwrap();
        assert_eq!((again.stored, again.duplicate), (1, 0), "{text}");

        // One id cannot belong to two records, so a row with an id is refused.
        let with_id = text
            .replace("account,", "id,account,")
            .replace("\na,", "\n0e3f5a1c-9d2b-4c6e-8f70-000000000001,a,")
            .replace(
                "{\"account\"",
                "{\"id\":\"0e3f5a1c-9d2b-4c6e-8f70-000000000001\",\"account\"",
            );
        let summary = World::new().import(with_id).await.unwrap();
        assert_eq!((summary.stored, summary.refused), (0, 1), "{text}");
    }
}

#[tokio::test]
async fn rows_that_reuse_an_id_are_refused() {
    let row = |at: u8| {
        format!(
            "0e3f5a1c-9d2b-4c6e-8f70-000000000001,sid-1,FR,203.0.113.{at},5100{at},2026-12-21T08:0{at}:00Z\n"
        )
    };
    let text = format!(
        "id,account,residence,address,port,seen_at\n{}",
        [1, 2, 3].map(row).concat()
    );
    let summary = World::new().import(text).await.unwrap();
    assert_eq!((summary.stored, summary.refused), (1, 2));
    assert_eq!(summary.reasons[0].error.field, "id");
}

/// MongoDB wraps values in type objects, and BigQuery writes numbers as strings.
#[tokio::test]
async fn documents_of_databases_are_records() {
    for (kind, text) in [
        (
            "MongoDB",
            r#"{"_id":{"$oid":"65f1c0ffee65f1c0ffee65f1"},"account":"a","residence":"FR","address":"203.0.113.7","port":{"$numberInt":"51234"},"seen_at":{"$date":{"$numberLong":"1797840060000"}}}"#,
        ),
        (
            "MongoDB, of a record of the API",
            r#"{"account":"a","residence":"FR","ip":{"address":"203.0.113.7","port":51234,"transport":"tcp","event":"login","seen_at":{"$date":"2026-12-21T08:01:00Z"}}}"#,
        ),
        (
            "Firestore",
            r#"{"account":"a","residence":"FR","address":"203.0.113.7","port":51234,"seen_at":{"_seconds":1797840060,"_nanoseconds":0}}"#,
        ),
        (
            "BigQuery",
            r#"{"account":"a","residence":"FR","ip":{"address":"203.0.113.7","port":"51234","transport":"tcp","event":"login","seen_at":"2026-12-21 08:01:00 UTC"}}"#,
        ),
    ] {
        let world = World::new();
        let summary = world.import(text).await.unwrap();
        assert_eq!(summary.stored, 1, "{kind}: {:?}", summary.reasons);

        let stored = world.edge.stored.lock().unwrap();
        let ip = stored.values().next().unwrap().1.ip.as_ref().unwrap();
        let read = (ip.address.as_str(), ip.port, ip.seen_at.as_str());
        assert_eq!(
            read,
            ("203.0.113.7", Some(51234), "2026-12-21T08:01:00Z"),
            "{kind}"
        );
    }
}

/// Ignoring an unknown field must not also drop the address, either from the record or from the
/// refused row.
#[tokio::test]
async fn unknown_fields_are_ignored_alone() {
    let world = World::new();
    let good = r#"{"account":"a","residence":"FR","app":{"id":7},"ip":{"address":"203.0.113.7","port":51234,"transport":"tcp","event":"login","seen_at":"2026-12-21T08:01:00Z"}}"#;
    let bad = good.replace("FR", "XX").replace("51234", "51235");
    let path = world.write(format!("{good}\n{bad}\n").as_bytes());
    let mapping = Mapping::new(&[], true).unwrap();
    let summary = import_as(&world.edge, &path, mapping, "a").await.unwrap();
    assert_eq!((summary.stored, summary.refused), (1, 1));
    let refused = world.folder.path().join("records.refused.ndjson");
    let kept = std::fs::read_to_string(&refused).unwrap();
    std::fs::write(&refused, kept.replace("XX", "FR")).unwrap();
    assert_eq!(import(&world.edge, &refused).await.unwrap().stored, 1);
}

#[tokio::test]
async fn json_is_refused_by_the_line_and_kept() {
    let good = |at: u8| {
        format!(
            r#"{{"account":"a{at}","residence":"FR","phone":{{"number":"+3319900120{at}","confirmed_at":"2026-12-21T08:00:00Z"}}}}"#
        )
    };
    let text = format!("{}\nnot json +33699999999\n{}\n", good(1), good(2));
    let world = World::new();
    let summary = world.import(&text).await.unwrap();
    assert_eq!((summary.stored, summary.refused), (2, 1));
    assert!(!format!("{:?}", summary.reasons).contains("+336"));
    let kept = std::fs::read_to_string(world.folder.path().join("records.refused.ndjson")).unwrap();
    assert!(
        kept.contains("line 2, ") && kept.contains("+33699999999"),
        "{kept}"
    );
}

#[tokio::test]
async fn refused_rows_have_no_formulas_and_import_as_they_were() {
    let world = World::new();
    let table = "account,residence,phone,confirmed_at\n\
                 =1+1,XX,+33199001201,2026-12-21T08:01:00Z\n\
                 @bob:example.org,XX,+33199001202,2026-12-21T08:02:00Z\n";
    assert_eq!(world.import(table).await.unwrap().refused, 2);
    let refused = world.folder.path().join("records.refused.csv");
    let kept = std::fs::read_to_string(&refused).unwrap();
    assert!(kept.contains(",'=1+1,XX,'+33199001201,"), "{kept}");
    assert!(kept.contains(",'@bob:example.org,"), "{kept}");
    std::fs::write(&refused, kept.replace(",XX,", ",FR,")).unwrap();
    assert_eq!(import(&world.edge, &refused).await.unwrap().stored, 2);
    let stored = world.edge.stored.lock().unwrap();
    let mut accounts = Vec::from_iter(stored.values().map(|(_, record)| &record.account));
    accounts.sort();
    assert_eq!(accounts, ["=1+1", "@bob:example.org"]);
}

/// Account ids that differ only in their apostrophes, in sorted order.
const APOSTROPHE_ACCOUNTS: [&str; 4] = ["''@eve", "'@eve", "@eve", "@eve'"];

fn apostrophe_table(residence: &str) -> String {
    let rows = APOSTROPHE_ACCOUNTS
        .map(|account| format!("{account},{residence},'+33199001201,2026-12-21T08:01:00Z\n"));
    format!("account,residence,phone,confirmed_at\n{}", rows.concat())
}

#[tokio::test]
async fn an_account_keeps_its_apostrophes() {
    let records = stored(apostrophe_table("FR")).await;
    let accounts: Vec<_> = records.iter().map(|(account, _)| account).collect();
    assert_eq!(accounts, APOSTROPHE_ACCOUNTS);
}

#[tokio::test]
async fn an_account_keeps_its_apostrophes_however_often_it_is_refused() {
    let world = World::new();
    let summary = world.import(apostrophe_table("XX")).await.unwrap();
    assert_eq!(summary.refused, 4);
    let refused_once = world.folder.path().join("records.refused.csv");
    assert_eq!(import(&world.edge, &refused_once).await.unwrap().refused, 4);
    let refused_twice = world.folder.path().join("records.refused-2.csv");
    let text = std::fs::read_to_string(refused_twice).unwrap();
    let records = stored(text.replace(",XX,", ",FR,")).await;
    let accounts: Vec<_> = records.iter().map(|(account, _)| account).collect();
    assert_eq!(accounts, APOSTROPHE_ACCOUNTS);
}

#[tokio::test]
async fn a_prefix_length_shows_that_an_address_has_no_port() {
    let table = "account,residence,address,port,seen_at\n\
                 v-1,FR,2001:db8::1:2345/128,,2026-12-21T07:00:00Z\n";
    assert_eq!(World::new().import(table).await.unwrap().stored, 1);
}

#[test]
fn ignored_columns_are_named() {
    for (text, expected) in [
        (
            "a title\naccount,country,address,src_port,seen_at,note\ni-1,US,192.0.2.7,1,2026-12-21T07:00:00Z,x\n",
            ["country", "src_port"],
        ),
        (
            r#"{"account":"i-1","host":"a","note":1,"ip":{"address":"192.0.2.7","src_port":1}}"#,
            ["the field host", "the field in ip (src_port)"],
        ),
    ] {
        let world = World::new();
        let reading = super::source::Reading {
            mapping: Mapping::new(&["note=".to_owned()], true).unwrap(),
            ..Default::default()
        };
        let source = super::source::Source::open_as(&world.write(text.as_bytes()), &reading);
        assert_eq!(source.unwrap().count(), 1);
        assert_eq!(reading.mapping.ignored(), expected);
    }
}

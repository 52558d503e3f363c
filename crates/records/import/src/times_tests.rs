//! Tests the time formats that occur in files: which instant is stored, and when a row or the whole
//! file is refused.

#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use std::sync::Arc;

use bailiwick_daemon::failure::{Failure, FailureKind};
use bailiwick_types::Timestamp;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use time::{OffsetDateTime, UtcOffset};

use super::fake_edge::{FakeEdge, import_times};
use super::source::Reading;
use super::survey::survey;
use super::times::{DateOrder, TimeOptions};
use super::transfer::Summary;

fn options(dates: Option<DateOrder>, zone: &str) -> TimeOptions {
    TimeOptions {
        dates,
        time_zone: (!zone.is_empty()).then(|| zone.parse().unwrap()),
    }
}

/// Builds a table as a European spreadsheet saves it. The first time is on line 3.
fn table<T: AsRef<str>>(times: &[T]) -> String {
    let rows = times.iter().enumerate().map(|(at, time)| {
        let time = time.as_ref();
        format!("a{at:02};FR;+33612{at:06};{time}\r\n")
    });
    let heading = "Users of France\r\naccount;residence;phone;confirmed_at\r\n";
    heading.to_owned() + &rows.collect::<String>()
}

/// Imports a text, and returns the stored times ordered by account.
async fn stored(text: &str, options: &TimeOptions) -> Result<(Vec<String>, Summary), Failure> {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("records");
    std::fs::write(&path, text).unwrap();

    let edge = Arc::new(FakeEdge::default());
    let summary = import_times(&edge, &path, options).await?;
    let records = edge.stored.lock().unwrap();
    let time = |record: &bailiwick_api::edge::RecordInput| match (&record.phone, &record.ip) {
        (Some(phone), _) => phone.confirmed_at.clone(),
        (_, Some(ip)) => ip.seen_at.clone(),
        _ => String::new(),
    };
    let mut times: Vec<_> = records
        .values()
        .map(|(_, record)| (record.account.clone(), time(record)))
        .collect();
    times.sort();

    let times = times.into_iter().map(|(_, time)| time).collect();
    Ok((times, summary))
}

#[tokio::test]
async fn every_form_is_the_same_instant() {
    for (zone, time) in [
        ("", "2026-12-20T07:00:00Z"),
        ("", "2026-12-20 07:00Z"),
        ("", "2026-12-20 08:00:00.000+01"),
        ("", "2026-12-20T08:00+0100"),
        ("", "2026/12/20 07:00 UTC"),
        ("", "20.12.2026 08:00+01:00"),
        ("", "1797750000"),
        ("", "1797750000000"),
        ("", "1797750000000000"),
        ("", "1797750000000000000"),
        ("", "1797750000,0"),
        ("", "1797750000000000.0"),
        ("", "2026-12-20 07:00:00 +0000 UTC"),
        ("", "2026-12-20 08:00:00 +0100 CET m=+12.500000001"),
        ("", "2026-12-20 04:00:00 -0300 -03"),
        ("", "20/Dec/2026:08:00:00 +0100"),
        ("Europe/Berlin", "20-DEC-2026 08:00:00"),
        ("Europe/Berlin", "20.12.2026 08:00"),
        ("+01:00", "20/12/2026 08:00:00"),
        ("+0100", "12/20/2026 8:00 AM"),
        ("+01", "20-12-2026, 08:00"),
        ("+08:00", "2026/12/20 15:00"),
        ("Europe/Budapest", "2026. 12. 20. 8:00"),
        ("Europe/Zagreb", "20.12.2026. 8:00"),
        ("America/Mexico_City", "20/12/2026 1:00:00 a. m."),
        ("Asia/Seoul", "2026. 12. 20 오후 4:00:00"),
        ("", "Sun Dec 20 07:00:00 UTC 2026"),
        ("Europe/Berlin", "Dec 20, 2026 @ 08:00:00.000"),
    ] {
        let (times, _) = stored(&table(&[time]), &options(None, zone)).await.unwrap();
        assert_eq!(times, ["2026-12-20T07:00:00Z"], "{time}");
    }
}

#[tokio::test]
async fn a_date_alone_is_midnight_and_no_time_of_an_address() {
    let berlin = options(None, "Europe/Berlin");
    for day in ["20-12-2026", "2026/12/20"] {
        let (times, _) = stored(&table(&[day]), &berlin).await.unwrap();
        assert_eq!(times, ["2026-12-19T23:00:00Z"], "{day}");
        let text = format!("account;residence;address;seen_at\na;FR;203.0.113.7;{day}\n");
        let failure = stored(&text, &berlin).await.unwrap_err();
        assert!(failure.why.contains("without a time"), "{failure}");
    }
}

#[tokio::test]
async fn one_date_tells_the_order_of_its_column() {
    for (told, expected) in [
        ("20/12/2026 08:00", "2026-04-03T08:00:00Z"),
        ("12/20/2026 08:00", "2026-03-04T08:00:00Z"),
    ] {
        let text = table(&["03/04/2026 08:00", "05/05/2026 08:00", told]);
        let (times, _) = stored(&text, &options(None, "UTC")).await.unwrap();
        assert_eq!(
            times,
            [expected, "2026-05-05T08:00:00Z", "2026-12-20T08:00:00Z"]
        );
    }
}

/// One mistyped date among many must not move all the others to a different month.
#[tokio::test]
async fn one_mistyped_date_does_not_decide_the_order() {
    let impossible = ["03/04/2026 08:00", "13/13/2026 08:00", "31/02/2026 08:00"];
    let mut slip = vec!["03/04/2026 08:00"; 25];
    slip.push("13/04/2026 08:00");

    for (times, cause) in [
        (&impossible[..], "either order"),
        (&slip[..], "such as on line 28"),
    ] {
        let text = table(times);
        let failure = stored(&text, &options(None, "UTC")).await.unwrap_err();
        assert!(failure.why.starts_with("line 3: "), "{failure}");
        assert!(failure.why.contains(cause), "{failure}");
        assert!(failure.remedy.contains("--dates"), "{failure}");

        let month_first = options(Some(DateOrder::MonthFirst), "UTC");
        let (times, _) = stored(&text, &month_first).await.unwrap();
        assert_eq!(times[0], "2026-03-04T08:00:00Z");
    }
}

#[test]
fn the_line_that_tells_the_order_is_named() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("records");
    for (dates, said) in [
        (
            ["03/04/2026", "05/05/2026", "20/12/2026"],
            "read as day/month because of line 5",
        ),
        (
            ["03/04/2026", "12/20/2026", "12/21/2026"],
            "read as month/day because of line 4",
        ),
    ] {
        std::fs::write(&path, table(&dates)).unwrap();
        let survey = survey(&path, &Reading::default(), &options(None, "UTC")).unwrap();
        let shown: Vec<String> = survey
            .times
            .shown()
            .map(|order| order.to_string())
            .collect();
        assert!(shown.len() == 1 && shown[0].ends_with(said), "{shown:?}");
    }
}

/// An ambiguous column refuses the file with one error, which names all the options that the user
/// must add.
#[tokio::test]
async fn an_ambiguous_column_asks_for_all_options_at_once() {
    let day = Some(DateOrder::DayFirst);
    let month = Some(DateOrder::MonthFirst);
    for (times, options, line, asked) in [
        (
            &["20.12.2026 08:00"; 3][..],
            options(None, ""),
            3,
            "--time-zone",
        ),
        (
            &["05.05.2026 08:00", "03.04.2026 08:00"],
            options(None, "UTC"),
            4,
            "--dates",
        ),
        (
            &["20.12.2026 08:00", "12/20/2026 08:00"],
            options(None, "UTC"),
            4,
            "--dates",
        ),
        (
            &["03.04.2026 08:00"],
            options(None, ""),
            3,
            "month-first, and --time-zone",
        ),
        (
            &["03.04.2026 08:00", "20.12.2026 08:00"],
            options(month, "UTC"),
            4,
            "leave out --dates",
        ),
        (&["20.12.26 08:00"], options(day, "UTC"), 3, "four digits"),
    ] {
        let failure = stored(&table(times), &options).await.unwrap_err();
        assert_eq!(failure.kind, FailureKind::Usage, "{failure}");
        assert!(
            failure.why.starts_with(&format!("line {line}: ")),
            "{failure}"
        );
        assert!(failure.remedy.contains(asked), "{failure}");
    }

    // `--dates` decides if the column's dates contradict each other. Unambiguous dates keep their
    // only meaning.
    let text = table(&["20.12.2026 08:00", "12/20/2026 08:00", "03.04.2026 08:00"]);
    let (times, _) = stored(&text, &options(day, "UTC")).await.unwrap();
    let same = "2026-12-20T08:00:00Z";
    assert_eq!(times, [same, same, "2026-04-03T08:00:00Z"]);
}

/// If most times are complete instants, a few odd rows must not prevent the import.
#[tokio::test]
async fn among_plain_instants_an_odd_row_is_refused_alone() {
    let text = table(&[
        "2026-12-20T08:00:00Z",
        "2026-12-20 08:00",
        "03.04.2026 08:00Z",
        "20.12.26 08:00",
        "yesterday",
    ]);
    let (times, summary) = stored(&text, &TimeOptions::default()).await.unwrap();
    assert_eq!(times, ["2026-12-20T08:00:00Z"]);

    let codes: Vec<&str> = summary
        .reasons
        .iter()
        .map(|reason| reason.error.code.as_str())
        .collect();
    for code in ["no_offset", "ambiguous_date", "short_year", "form"] {
        assert!(codes.contains(&code), "{code}: {codes:?}");
    }
}

/// A time that a program has mangled is refused with the specific cause. If other rows have valid
/// times, only that row is refused.
#[tokio::test]
async fn a_mangled_time_is_refused_with_its_cause() {
    for (text, code, cause) in [
        ("46376.33402778", "day_number", "serial numbers"),
        ("46376,33402778", "day_number", "serial numbers"),
        ("1.79775E+12", "rounded", "rounded"),
        ("20.12.2026 08:00 CET", "form", "can read"),
    ] {
        let failure = stored(&table(&[text]), &options(None, "UTC"))
            .await
            .unwrap_err();
        assert_eq!(failure.kind, FailureKind::Usage, "{text}");
        assert!(
            failure.why.starts_with("line 3: confirmed_at has "),
            "{failure}"
        );
        assert!(failure.why.contains(cause), "{failure}");

        let text = table(&["2026-12-20T08:00:00Z", text]);
        let (times, summary) = stored(&text, &options(None, "UTC")).await.unwrap();
        assert_eq!((times.len(), summary.refused), (1, 1));
        assert_eq!(summary.reasons[0].error.code.as_str(), code);
    }
}

/// Services write 0, or the start of 1970, for a time that is unknown.
#[tokio::test]
async fn the_first_day_of_1970_is_a_missing_time() {
    for (time, zone) in [
        ("1970-01-01T00:00:00Z", ""),
        ("1970-01-01 01:00:00", "+01:00"),
    ] {
        let (times, summary) = stored(&table(&[time, "0"]), &options(None, zone))
            .await
            .unwrap();
        assert_eq!((times.len(), summary.refused), (0, 2), "{time}");
        for reason in summary.reasons {
            assert_eq!(reason.error.code.as_str(), "missing_value");
        }
    }
}

/// Phone numbers and addresses have separate time columns.
#[tokio::test]
async fn plain_instants_of_phone_numbers_are_stored_beside_unclear_ones_of_addresses() {
    let text = "account;residence;phone;confirmed_at;address;seen_at\n\
        a;FR;+33612000001;2026-12-20T08:00:00Z;;\n\
        b;FR;;;203.0.113.7;20.12.2026 08:00\n";
    let (times, summary) = stored(text, &TimeOptions::default()).await.unwrap();
    assert_eq!(times, ["2026-12-20T08:00:00Z"]);
    assert_eq!(summary.refused, 1);
}

#[tokio::test]
async fn times_of_a_clock_change_are_refused_alone() {
    let text = table(&["25.10.2026 03:00", "25.10.2026 02:30", "29.03.2026 02:30"]);
    let (times, summary) = stored(&text, &options(None, "Europe/Berlin"))
        .await
        .unwrap();
    assert_eq!(times, ["2026-10-25T02:00:00Z"]);
    let mut refused: Vec<_> = summary
        .reasons
        .iter()
        .map(|reason| (reason.first_line, reason.error.code.as_str()))
        .collect();
    refused.sort_unstable();
    assert_eq!(refused, [(4, "repeated_time"), (5, "skipped_time")]);
}

/// Without the rest of its column, a refused row's date could be read as a different day.
#[tokio::test]
async fn refused_rows_keep_what_their_times_meant() {
    let flat = r#"{"account":"a","residence":"FR","phone":"12","confirmed_at":"03.04.2026 08:00"}"#;
    let nested = r#"{"account":"a","residence":"FR","phone":{"number":"12","confirmed_at":"03.04.2026 08:00"}}"#;
    let rows = "account;residence;phone;confirmed_at\na;FR;12;03.04.2026 08:00\n";
    for (text, ending) in [(flat, "ndjson"), (nested, "ndjson"), (rows, "csv")] {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("records");
        std::fs::write(&path, text).unwrap();

        let edge = Arc::new(FakeEdge::default());
        let said = options(Some(DateOrder::DayFirst), "+01:00");
        assert_eq!(import_times(&edge, &path, &said).await.unwrap().refused, 1);

        let refused = folder.path().join(format!("records.refused.{ending}"));
        let kept = std::fs::read_to_string(&refused).unwrap();
        assert!(kept.contains("2026-04-03T07:00:00Z"), "{kept}");

        let mended = kept
            .replace("\"12\"", "\"+33612000001\"")
            .replace(";12;", ";+33612000001;");
        std::fs::write(&refused, mended).unwrap();

        let again = import_times(&edge, &refused, &TimeOptions::default()).await;
        assert_eq!(again.unwrap().stored, 1, "{text}");
    }
}

type Write = fn(OffsetDateTime) -> String;

fn clock(at: OffsetDateTime) -> String {
    format!("{:02}:{:02}:{:02}", at.hour(), at.minute(), at.second())
}

fn american(at: OffsetDateTime) -> String {
    let month = u8::from(at.month());
    let day = at.day();
    let year = at.year();
    let (hour, half) = match at.hour() {
        0 => (12, "AM"),
        hour @ 1..=11 => (hour, "AM"),
        12 => (12, "PM"),
        hour => (hour - 12, "PM"),
    };
    let minute = at.minute();
    let second = at.second();
    format!("{month}/{day}/{year} {hour}:{minute:02}:{second:02} {half}")
}

fn european(at: OffsetDateTime, separator: char) -> String {
    let day = at.day();
    let month = u8::from(at.month());
    let year = at.year();
    format!(
        "{day:02}{separator}{month:02}{separator}{year} {}",
        clock(at)
    )
}

/// Functions that format an instant at +01:00, each with the date order that its output needs.
const FORMS: [(Option<DateOrder>, Write); 11] = [
    (None, |at| format!("{}T{}+01:00", at.date(), clock(at))),
    (None, |at| format!("{} {}+01", at.date(), clock(at))),
    (None, |at| format!("{} {} +0100", at.date(), clock(at))),
    (None, |at| format!("{} {}", at.date(), clock(at))),
    (None, |at| at.unix_timestamp().to_string()),
    (None, |at| format!("{}000", at.unix_timestamp())),
    (None, |at| format!("{}000000", at.unix_timestamp())),
    (Some(DateOrder::DayFirst), |at| european(at, '.')),
    (Some(DateOrder::DayFirst), |at| european(at, '/')),
    (Some(DateOrder::DayFirst), |at| european(at, '-')),
    (Some(DateOrder::MonthFirst), american),
];

proptest! {
    #![proptest_config(ProptestConfig { cases: 96, rng_seed: RngSeed::Fixed(21), ..ProptestConfig::default() })]
    #[test]
    fn an_instant_is_stored_alike_in_every_form(
        seconds in prop::collection::vec(1_000_000_000_u64..1_797_900_000, 1..20),
        form in 0..FORMS.len(),
    ) {
        let (dates, write) = FORMS[form];
        let offset = UtcOffset::from_hms(1, 0, 0).unwrap();
        let written: Vec<String> = seconds
            .iter()
            .map(|at| OffsetDateTime::from_unix_timestamp(*at as i64).unwrap())
            .map(|at| write(at.to_offset(offset)))
            .collect();
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        let (times, _) = runtime.block_on(stored(&table(&written), &options(dates, "+01:00"))).unwrap();
        let expected: Vec<String> = seconds.iter().map(|at| Timestamp::from_seconds(*at).to_string()).collect();
        prop_assert_eq!(times, expected);
    }
}

//! Tests which files stop because of a whole column, which pass, and what the advised options do.

#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use std::net::Ipv4Addr;
use std::sync::Arc;

use bailiwick_daemon::failure::{Failure, FailureKind};

use crate::columns::{Apostrophes, Mapping};
use crate::fake_edge::{FakeEdge, import_as};

const AT: &str = "2026-12-21T08:00:00Z";

/// Imports a text of which no row is refused, and returns the sorted accounts of the stored
/// records.
async fn stored(text: &str, mapping: Mapping) -> Result<Vec<String>, Failure> {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("records");
    std::fs::write(&path, text).unwrap();

    let edge = Arc::new(FakeEdge::default());
    let summary = import_as(&edge, &path, mapping, "a")
        .await
        .inspect_err(|failure| {
            assert_eq!((failure.kind, edge.count()), (FailureKind::Usage, 0));
        })?;
    assert_eq!(summary.refused, 0, "{:?}", summary.reasons);

    let records = edge.stored.lock().unwrap();
    let mut accounts = Vec::from_iter(records.values().map(|(_, record)| record.account.clone()));
    accounts.sort();
    Ok(accounts)
}

fn ignoring() -> Mapping {
    Mapping::new(&[], true).unwrap()
}

fn skipping(column: &str) -> Mapping {
    ignoring().with_skipped_checks(&[column.to_owned()])
}

fn only(conditions: &[&str]) -> Mapping {
    let conditions = Vec::from_iter(conditions.iter().map(ToString::to_string));
    ignoring().with_only(&conditions).unwrap()
}

fn with_accounts(accounts: &[&str]) -> String {
    let rows = accounts
        .iter()
        .map(|account| format!("{account},FR,192.0.2.7,{AT}\n"));
    "account,residence,address,seen_at\n".to_owned() + &rows.collect::<String>()
}

/// Builds a table with an account of its own for each pair of an address and a time.
fn logins(rows: impl Iterator<Item = (String, String)>) -> String {
    let rows = rows
        .enumerate()
        .map(|(row, (address, at))| format!("u{row},FR,{address},{at}\n"));
    "account,residence,address,seen_at\n".to_owned() + &rows.collect::<String>()
}

/// Builds a table with a login in each of these `hours` on each of so many `days`.
fn with_hours(days: u8, hours: &[u8]) -> String {
    logins((1..=days).flat_map(|day| {
        hours.iter().map(move |hour| {
            (
                "192.0.2.7".to_owned(),
                format!("2026-11-{day:02} {hour:02}:30:00+01"),
            )
        })
    }))
}

fn with_addresses(addresses: impl IntoIterator<Item = impl ToString>) -> String {
    logins(
        addresses
            .into_iter()
            .map(|address| (address.to_string(), AT.to_owned())),
    )
}

/// Builds a table in which the second of two rows has another value in a further column.
fn with_column(heading: &str, own: &str, other: &str) -> String {
    format!(
        "account,residence,address,seen_at,{heading}\n\
         own,FR,192.0.2.7,{AT},{own}\nother,FR,192.0.2.8,{AT},{other}\n"
    )
}

#[tokio::test]
async fn an_apostrophe_before_every_text_stops_the_import_until_it_is_explained() {
    let table = format!(
        "account,residence,phone,confirmed_at\n\
         \"'sms|1\",\"'FR\",\"'+33199001201\",{AT}\n\
         \"'4711\",\"'FR\",\"'+33199001202\",{AT}\n\
         \"''t Hart\",\"'FR\",\"'+33199001203\",{AT}\n"
    );
    let json = format!(
        r#"{{"account":"'sms|1","residence":"'FR","phone":{{"number":"'+33199001201","confirmed_at":"{AT}"}}}}"#
    );
    for (text, expected) in [
        (table, &["'t Hart", "4711", "sms|1"][..]),
        (json, &["sms|1"]),
    ] {
        let failure = stored(&text, Mapping::default()).await.unwrap_err();
        assert!(
            failure.why.contains("account has an apostrophe"),
            "{failure}"
        );
        assert!(failure.remedy.contains("--apostrophes all"), "{failure}");

        let mapping = Mapping::default().with_apostrophes(Some(Apostrophes::All));
        assert_eq!(stored(&text, mapping).await.unwrap(), expected);
    }

    let real = stored(&with_accounts(&["'t Hart"]), skipping("account")).await;
    assert_eq!(real.unwrap(), ["'t Hart"]);
}

#[tokio::test]
async fn an_apostrophe_before_every_formula_stops_the_import_until_it_is_explained() {
    let text = with_accounts(&["alice", "'-Kx3", "'@bob", "'t Hart"]);
    let failure = stored(&text, Mapping::default()).await.unwrap_err();
    assert!(failure.why.starts_with("line 3: account "), "{failure}");
    assert!(
        failure.remedy.contains("--apostrophes formulas"),
        "{failure}"
    );

    let mapping = Mapping::default().with_apostrophes(Some(Apostrophes::Formulas));
    assert_eq!(
        stored(&text, mapping).await.unwrap(),
        ["'t Hart", "-Kx3", "@bob", "alice"]
    );
}

#[tokio::test]
async fn apostrophes_that_chance_explains_or_that_do_no_harm_pass() {
    for (accounts, expected) in [
        (["'t Hart", "alice", "bob"], ["'t Hart", "alice", "bob"]),
        (["'-Kx3", "'@eve", "@eve"], ["'-Kx3", "'@eve", "@eve"]),
        (["'1", "'2", "'3"], ["1", "2", "3"]),
    ] {
        assert_eq!(
            stored(&with_accounts(&accounts), ignoring()).await.unwrap(),
            expected
        );
    }
}

#[tokio::test]
async fn a_twelve_hour_clock_stops_the_import() {
    let day = Vec::from_iter((0..24).map(|hour| (hour + 11) % 12 + 1));
    let reversed = Vec::from_iter(day.iter().rev().copied());
    for (days, hours) in [
        (1, &day[..]),
        (1, &reversed),
        (2, &[7, 2, 12, 9, 4, 11, 1, 6, 3, 10, 5, 8]),
        (3, &[9, 10, 11, 12, 1, 2, 3, 4, 5]),
    ] {
        let text = with_hours(days, hours);
        let numbers = text
            .replace("address,seen_at", "phone,confirmed_at")
            .replace("192.0.2.7", "+33199001201");
        for (text, column) in [(text, "seen_at"), (numbers, "confirmed_at")] {
            let failure = stored(&text, ignoring()).await.unwrap_err();
            let cause = format!("line 2: {column} seems to have a twelve-hour clock");
            assert!(failure.why.starts_with(&cause), "{failure}");
            let accounts = stored(&text, skipping(column)).await.unwrap();
            assert_eq!(accounts.len(), usize::from(days) * hours.len());
        }
    }
}

#[tokio::test]
async fn hours_that_a_real_service_may_have_pass() {
    for (days, hours, what) in [
        (1, Vec::from_iter(1..=12), "one morning"),
        (20, Vec::from_iter(3..=12), "India's office hours in UTC"),
        (20, vec![1, 12], "two daily jobs"),
        (5, Vec::from_iter(0..24), "whole days"),
        (5, Vec::from_iter(1..=13), "days until two o'clock"),
    ] {
        let accounts = stored(&with_hours(days, &hours), ignoring())
            .await
            .expect(what);
        assert_eq!(accounts.len(), usize::from(days) * hours.len());
    }
}

/// Returns so many consecutive addresses, of which one in 256 ends in zero.
fn whole_addresses(count: u32) -> impl Iterator<Item = Ipv4Addr> {
    (1..=count).map(|number| Ipv4Addr::from(0x5000_0000 + number))
}

#[tokio::test]
async fn shortened_addresses_stop_the_import() {
    let networks = (1..=3000).map(|number| Ipv4Addr::from(0x5100_0000 + (number << 8)));
    for (text, line) in [
        (
            with_addresses(["192.0.2.0", "198.51.100.0:443", "::ffff:203.0.113.0"]),
            2,
        ),
        (
            with_addresses([
                "192.0.2.7",
                "2001:db8:1::",
                "2001:db8:2::",
                "2001:db8:3:4::",
            ]),
            3,
        ),
        // The setting was turned on late. The line is that of the second sample's first zero.
        (with_addresses(whole_addresses(4096).chain(networks)), 4098),
    ] {
        let failure = stored(&text, ignoring()).await.unwrap_err();
        let cause = format!("line {line}: address seems to have shortened addresses");
        assert!(failure.why.starts_with(&cause), "{failure}");
    }
}

#[tokio::test]
async fn addresses_that_end_in_zero_by_chance_pass() {
    for text in [
        with_addresses(whole_addresses(1100)),
        with_addresses(["192.0.2.0"; 50]),
        with_addresses(["192.0.2.0", "203.0.113.0"]),
    ] {
        let accounts = stored(&text, ignoring()).await.unwrap();
        assert_eq!(accounts.len(), text.lines().count() - 1);
    }
}

#[tokio::test]
async fn a_check_is_skipped_by_the_heading_or_the_field_of_its_own_column() {
    let text =
        with_addresses(["192.0.2.0", "198.51.100.0", "203.0.113.0"]).replace("address", "Client");
    for (column, passes) in [("client", true), ("address", true), ("seen_at", false)] {
        let mapping = Mapping::new(&["Client=address".to_owned()], false).unwrap();
        let result = stored(&text, mapping.with_skipped_checks(&[column.to_owned()])).await;
        assert_eq!(result.is_ok(), passes, "{column}");
    }
}

#[tokio::test]
async fn an_ignored_column_that_denies_a_row_stops_the_import() {
    for (heading, own, other) in [
        ("type", "LOGIN", "LOGIN_ERROR"),
        ("eventType", "LOGIN", "IMPERSONATE"),
        ("type", "s", "fp"),
        ("Login status", "Success", "Invalid Password"),
        ("is_success", "1", "0"),
        ("error", "", "wrong_password"),
        ("Sign-in error code", "0", "50126"),
        ("impersonator_id", "NULL", "7"),
        ("http_status", "200", "401"),
    ] {
        let text = with_column(heading, own, other);
        let by_name = Mapping::new(&[format!("{heading}=")], false).unwrap();
        for mapping in [ignoring(), by_name] {
            let failure = stored(&text, mapping).await.expect_err(heading);
            let cause = format!("line 3: the ignored column {heading} says");
            assert!(failure.why.starts_with(&cause), "{failure}");
        }

        let selected = Mapping::default()
            .with_only(&[format!("{heading}={own}")])
            .unwrap();
        assert_eq!(stored(&text, selected).await.unwrap(), ["own"]);
        assert_eq!(
            stored(&text, skipping(heading)).await.unwrap(),
            ["other", "own"]
        );
    }
}

#[tokio::test]
async fn a_column_about_something_else_denies_no_row() {
    for (heading, own, other) in [
        ("name", "Ada", "Terror"),
        ("login", "ada", "failsafe"),
        ("failed_attempts", "0", "3"),
        ("payment_status", "paid", "failed"),
        ("email_verified", "true", "false"),
        ("phone_verified", "true", "false"),
        ("type", "LOGIN", "REFRESH_TOKEN"),
    ] {
        let accounts = stored(&with_column(heading, own, other), ignoring()).await;
        assert_eq!(accounts.expect(heading), ["other", "own"]);
    }
}

#[tokio::test]
async fn an_unconfirmed_number_stops_the_import() {
    let text = with_column("phone_verified", "true", "false")
        .replace("address,seen_at", "phone,confirmed_at")
        .replace("192.0.2.", "+3319900120");
    let failure = stored(&text, ignoring()).await.unwrap_err();
    assert!(failure.why.contains("number is not confirmed"), "{failure}");
    assert_eq!(
        stored(&text, only(&["phone_verified=TRUE"])).await.unwrap(),
        ["own"]
    );
}

#[tokio::test]
async fn objects_are_selected_by_all_named_fields() {
    let event = |account: &str, rest: &str| {
        format!(
            r#"{{"account":"{account}","residence":"FR","address":"192.0.2.7","seen_at":"{AT}",{rest}}}"#
        )
    };
    let text = [
        event("a", r#""type":"LOGIN","error":null"#),
        event("b", r#""type":"REGISTER""#),
        event("c", r#""type":"LOGIN_ERROR","error":"wrong_password""#),
        event("d", r#""type":"LOGIN","details":{"impersonator":"admin"}"#),
    ]
    .join("\n");

    let failure = stored(&text, ignoring()).await.unwrap_err();
    assert!(failure.why.starts_with("line 3: "), "{failure}");
    let failure = stored(&text, only(&["type=LOGIN"])).await.unwrap_err();
    assert!(
        failure
            .why
            .starts_with("line 4: the ignored column details.impersonator"),
        "{failure}"
    );

    let own = only(&["type=LOGIN", "type=REGISTER", "details.impersonator="]);
    assert_eq!(stored(&text, own).await.unwrap(), ["a", "b"]);
    let failure = stored(&text, only(&["typo=LOGIN"])).await.unwrap_err();
    assert!(failure.why.contains("no row has the values"), "{failure}");
}

#[tokio::test]
async fn refused_rows_are_imported_with_the_options_of_their_file() {
    let table = format!(
        "account,residence,address,seen_at,type\n\
         ''t Hart,'XX,192.0.2.7,{AT},'LOGIN\n'eve,'XX,192.0.2.8,{AT},'LOGIN_ERROR\n"
    );
    let json = format!(
        r#"{{"account":"''t Hart","residence":"XX","address":"192.0.2.7","seen_at":"{AT}","type":"LOGIN"}}"#
    );
    let mapping = only(&["type=LOGIN"]).with_apostrophes(Some(Apostrophes::All));
    for (text, ending) in [(table, "csv"), (json, "ndjson")] {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("records");
        std::fs::write(&path, text).unwrap();
        let summary = import_as(&Arc::default(), &path, mapping.clone(), "a").await;
        assert_eq!(summary.unwrap().refused, 1);

        let refused = path.with_extension(format!("refused.{ending}"));
        let corrected = std::fs::read_to_string(refused)
            .unwrap()
            .replace("XX", "FR");
        assert_eq!(
            stored(&corrected, mapping.clone()).await.unwrap(),
            ["'t Hart"]
        );
    }
}

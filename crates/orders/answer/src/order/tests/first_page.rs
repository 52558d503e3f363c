//! Tests that the first page gives the results with their reservations, and of the page breaks.

mod conclusions;
mod samples;

use bailiwick_envelope::search::GapCause;
use bailiwick_types::{Digest, Minute};
use serde_json::{Value, json};

use crate::cover::{AddressSearch, AddressUse, Lookup};
use crate::link_doubts::LinkDoubts;
use crate::order::*;
use crate::package::package;
use crate::pdf::text_of;

const NUMBER: &str = "+493023125118";
const ADDRESS: &str = "203.0.113.106";
const REFERENCE: &str = "250 Js 4711/26";

fn at(text: &str) -> Timestamp {
    Timestamp::parse_rfc3339(text).unwrap()
}

fn heading() -> Heading {
    let lines = |text: &str| text.split(", ").map(str::to_owned).collect();
    Heading {
        sender: lines("Example Messenger SAS, 1 rue Exemple, 75002 Paris"),
        signatory: lines("Zoë Example, Head of Legal"),
        authority: "Staatsanwaltschaft Berlin\nMusterstraße 1, 10559 Berlin".to_owned(),
        reference: REFERENCE.to_owned(),
        case: "25388b61".to_owned(),
        received_at: at("2026-12-20T10:00:00Z"),
        written_at: at("2026-12-22T10:00:00Z"),
    }
}

fn period() -> Period {
    Period {
        from: at("2026-05-01T00:00:00Z"),
        to: at("2026-12-20T00:00:00Z"),
    }
}

fn cover(accounts: &[&str], kinds: &[Category]) -> Cover {
    let lookups = |account: &&str| {
        Vec::from_iter(kinds.iter().map(|kind| Lookup {
            account: (*account).to_owned(),
            kind: *kind,
            period: period(),
        }))
    };

    Cover {
        legal_basis: Some("§ 100j StPO".to_owned()),
        issued_at: Some(at("2026-12-19T09:00:00Z")),
        ordered: Some(period()),
        custody: "DE".parse().ok(),
        searched_at: Some(at("2026-12-20T10:05:30Z")),
        asked: accounts.iter().flat_map(lookups).collect(),
        ..Cover::default()
    }
}

/// Returns a record of 10:00:30 on a day of 2026 that was stored at once, with further fields.
fn record(account: &str, value: &str, day: &str, further: Value) -> AnswerRecord {
    let mut record = json!({
        "account": account, "value": value, "record": day, "at": format!("2026-{day}T10:00:30Z"),
        "stored_from": format!("2026-{day}T09:59:00Z"), "stored_until": format!("2026-{day}T10:12:00Z"),
    });
    let of_kind = if value.starts_with('+') {
        json!({ "kind": "phone", "from": "2026-07-12T10:00:00Z" })
    } else {
        json!({ "kind": "ip", "port": 40030, "transport": "tcp", "event": "login", "accuracy_ms": 0 })
    };
    for fields in [of_kind, further] {
        let fields = fields.as_object().unwrap().clone();
        record.as_object_mut().unwrap().extend(fields);
    }
    serde_json::from_value(record).unwrap()
}

/// The files of a package, and the text of each page of a letter on one line.
struct Printed {
    csv: String,
    records: Vec<AnswerRecord>,
    pages: Vec<String>,
}

fn pages(name: &str, pdf: &[u8]) -> Vec<String> {
    if let Some(folder) = std::env::var_os("BAILIWICK_TESTS_LETTERS") {
        let path = std::path::Path::new(&folder).join(format!("{name}.pdf"));
        std::fs::write(path, pdf).unwrap();
    }
    let mut pages = vec![String::new()];
    for line in text_of(pdf).unwrap().lines() {
        if line.starts_with(&format!("{} / ", pages.len())) {
            pages.push(String::new());
        } else {
            pages.last_mut().unwrap().extend([line, " "]);
        }
    }
    pages.pop();
    pages
}

fn printed(name: &str, cover: &Cover, language: Language, records: &[AnswerRecord]) -> Printed {
    let request = "25388b61".repeat(8);
    let salt = Digest([1; 32]);
    let made = package(
        &heading(),
        cover,
        language,
        &request,
        &salt,
        records.to_vec(),
    );
    let files = made.unwrap().files;

    Printed {
        csv: String::from_utf8(files[0].bytes.clone()).unwrap(),
        records: serde_json::from_slice(&files[1].bytes).unwrap(),
        pages: pages(&format!("{name}-{language}"), &files[2].bytes),
    }
}

/// Prints a package's records as the answer to a whole order. `change` can add to the outline.
fn whole_order(
    name: &str,
    cover: &Cover,
    language: Language,
    records: &[AnswerRecord],
    change: impl Fn(&mut Outline),
) -> Vec<String> {
    let records = printed(name, cover, language, records).records;
    let files = ["records.csv", "records.json"].map(|name| ListedFile {
        name: name.to_owned(),
        bytes: 1,
        sha256: "8".repeat(64),
    });
    let (mut outline, enclosure) = single::describe(&heading(), cover, language, &records, &files);
    change(&mut outline);
    let pdf = print(&outline, &[enclosure]).bytes;
    pages(&format!("{name}-order-{language}"), &pdf)
}

fn assert_says(page: &str, sentences: &[&str]) {
    for sentence in sentences {
        assert_eq!(page.matches(sentence).count(), 1, "{sentence}: {page}");
    }
}

fn found_by_address() -> (Cover, Vec<AnswerRecord>) {
    let search = AddressSearch {
        address: ADDRESS.parse().unwrap(),
        ordered: vec![AddressUse {
            port: None,
            is_whole_minute: false,
            at: Some(at("2026-12-01T10:00:30Z")),
        }],
        accounts_found: Some(1),
        accounts: vec!["ada".to_owned()],
        other_ports: 0,
        other_logins: Vec::new(),
    };

    let message = json!({ "found_by": ADDRESS, "event": "message", "accuracy_ms": 5000 });
    let records = vec![
        record("ada", NUMBER, "07-12", json!({ "found_by": ADDRESS })),
        record("ada", ADDRESS, "12-01", message),
    ];

    let cover = Cover {
        addresses: vec![search],
        ..cover(&["ada"], &[Category::Phone])
    };
    (cover, records)
}

#[test]
fn an_answer_about_one_account_has_two_pages_and_its_results_on_the_first() {
    let named = vec![
        record("ada", NUMBER, "07-12", json!({})),
        record("ada", NUMBER, "12-18", json!({})),
        record("ada", ADDRESS, "12-01", json!({})),
        record("ada", ADDRESS, "12-02", json!({ "event": "session" })),
    ];
    for (name, (cover, records)) in [
        ("named", (cover(&["ada"], &Category::ALL), named)),
        ("found", found_by_address()),
    ] {
        for language in Language::ALL {
            let of_package = printed(name, &cover, language, &records).pages;
            let of_order = whole_order(name, &cover, language, &records, |_| {});
            for pages in [of_package, of_order] {
                assert_eq!(pages.len(), 2, "{name} {language}: {pages:#?}");
                assert_says(&pages[0], &[&format!(": {NUMBER} "), "Zoë Example"]);
                assert_says(&pages[1], &["records.json", "Zoë Example"]);
            }
        }
    }
}

#[test]
fn a_message_is_not_called_a_login_and_has_the_error_of_its_clock() {
    let (cover, records) = found_by_address();
    let pages = printed("message", &cover, Language::English, &records).pages;
    let summary = "Closest use: 2026-12-01 10:00:30 UTC ±5 s, port 40030.";
    assert_says(&pages[0], &[summary, "may belong to another person"]);
    assert_says(&pages[1], &["±5 s 40030 tcp message", "±5 s 40030 message"]);
    assert!(!pages[1].contains("Login (UTC)") && !pages[1].contains("another person"));
}

#[test]
fn every_file_has_the_first_and_the_last_confirmation_of_a_number() {
    let cover = cover(&["ada"], &[Category::Phone]);
    let confirmed = |day| record("ada", NUMBER, day, json!({}));
    let records = ["12-18", "07-12", "09-01"].map(confirmed);
    let answer = printed("confirmed", &cover, Language::English, &records);
    let [listed] = &answer.records[..] else {
        panic!("{:?}", answer.records);
    };

    let times = (&*listed.at, listed.last_confirmed_at());
    assert_eq!(times, ("2026-07-12T10:00:30Z", "2026-12-18T10:00:30Z"));
    assert_says(&answer.csv, &[",last_confirmed_at,", times.0, times.1]);

    let both = "Reported for 2026-07-12 10:00:30; last reported in this annex for 2026-12-18";
    assert_says(&answer.pages[0], &[both]);
    let again = printed("confirmed", &cover, Language::English, &answer.records);
    assert_eq!(again.csv, answer.csv);

    // A confirmation that may be forged does not pass for the last one of a genuine record.
    let forged = record("ada", NUMBER, "12-18", json!({ "suspect": true }));
    let answer = printed(
        "forged",
        &cover,
        Language::English,
        &[confirmed("07-12"), forged],
    );
    assert!(!answer.csv.contains("last_confirmed_at"), "{}", answer.csv);
    assert_says(&answer.pages[0], &["This result may be forged."]);
}

#[test]
fn a_reservation_stands_once_and_only_beside_the_results_that_it_affects() {
    let unchecked = || json!({ "period_not_checked": true });
    let records = [
        record("ada", "+493023125101", "07-12", json!({})),
        record("bob", "+493023125102", "07-12", unchecked()),
        record("eve", "+493023125103", "07-12", unchecked()),
    ];

    let cover = cover(&["ada", "bob", "eve"], &[Category::Phone]);
    let pages = whole_order("three", &cover, Language::English, &records, |_| {});
    assert_says(
        &pages.concat(),
        &[
            "no end was reported in this jurisdiction. bob Disclosed",
            " Note 1: We could not check all reports",
            " Note 1 also applies.",
        ],
    );

    let pages = printed("plain", &cover, Language::English, &records[..1]).pages;
    assert!(!pages.concat().contains("Note"), "{pages:#?}");
}

#[test]
fn the_times_of_a_number_are_times_on_record_and_are_explained_once() {
    let end = "2026-08-01T00:00:00Z";
    let records = [
        record("ada", "+493023125101", "07-12", json!({ "until": end })),
        record("bob", NUMBER, "07-12", json!({ "at_least_until": end })),
    ];

    let explanation = "lost it sooner, or kept it after a move.";
    let numbers = cover(&["ada", "bob"], &[Category::Phone]);
    for pages in [
        printed("ended", &numbers, Language::English, &records).pages,
        whole_order("ended", &numbers, Language::English, &records, |_| {}),
    ] {
        let said = [
            "10:00:30; on record in DE until 2026-08-01 00:00.",
            "10:00:30; on record in DE at least until 2026-08-01 00:00.",
            explanation,
        ];
        assert_says(&pages[0], &said);
        assert!(!pages[1].contains("defaults"), "{}", pages[1]);
    }

    let logins = [record("ada", ADDRESS, "12-01", json!({}))];
    let addresses = cover(&["ada"], &[Category::Ip]);
    let pages = printed("logins", &addresses, Language::English, &logins).pages;
    assert!(!pages[0].contains(explanation), "{}", pages[0]);
    assert_says(&pages[1], &["\"tcp\" and \"login\" are also the defaults"]);
}

#[test]
fn an_annex_with_unreadable_records_denies_nothing() {
    let mut cover = cover(&["ada", "bob"], &[Category::Phone]);
    cover.unreadable_records = 1;
    let records = [record("ada", NUMBER, "07-12", json!({}))];
    let pages = printed("unreadable", &cover, Language::English, &records).pages;

    let text = pages.concat();
    assert_says(&text, &["Where the table says \"none readable\""]);
    assert!(!text.contains("found no such records"), "{text}");
}

#[test]
fn every_denial_has_the_time_of_its_search() {
    let cover = cover(&["ada", "bob", "eve"], &Category::ALL);
    let records = [
        record("ada", NUMBER, "07-12", json!({})),
        record("bob", ADDRESS, "12-01", json!({})),
    ];

    let add_france = |outline: &mut Outline| {
        outline.targets.push(Target {
            name: "+33199001214".to_owned(),
            kind: Some(Category::Phone),
            ports: Vec::new(),
        });

        let no_data = Status::NoData {
            kinds: vec![Category::Ip],
            period: period(),
        };
        let nobody = Status::Searched(SearchReport {
            matches: [(3, Matches::default())].into(),
            is_whole: true,
            ..SearchReport::default()
        });

        for (target, minute, status) in [(2, 1, no_data), (3, 2, nobody)] {
            outline.parts.push(Part {
                jurisdiction: "FR".parse().unwrap(),
                request: RequestId([minute; 32]),
                is_search: matches!(status, Status::Searched(_)),
                targets: [target].into(),
                searched_at: Some(at(&format!("2026-12-21T08:0{minute}:59Z"))),
                status,
                ..outline.parts[0].clone()
            });
        }
    };

    let pages = whole_order("denials", &cover, Language::English, &records, add_france);
    assert_says(
        &pages.concat(),
        &[
            "Our search of 2026-12-20 10:05 UTC found no IP address",
            "Our search of 2026-12-20 10:05 UTC found no phone number",
            "Our search of 2026-12-20 10:05 UTC found no such records in DE",
            "Our search of 2026-12-20 10:05 UTC found no such records where",
            "Our search of 2026-12-21 08:01 UTC found no such records in FR",
            "Our search of 2026-12-21 08:02 UTC found no account for it in FR",
        ],
    );
}

#[test]
fn a_gap_and_the_retention_are_named_although_somebody_was_found() {
    let gaps = vec![
        SearchGap::new(Category::Phone, GapCause::NoTokens, Minute(0), Minute(60)),
        SearchGap::new(Category::Ip, GapCause::KeysDue, Minute(0), Minute(60)),
    ];
    let retention = vec![RetentionLimit {
        kind: Category::Phone,
        days: Some(180),
        counts_from_end: true,
        kept_from: at("2026-06-23T10:01:00Z"),
    }];

    let records = [record(
        "ada",
        NUMBER,
        "07-12",
        json!({ "found_by": NUMBER }),
    )];

    let plain = cover(&["ada"], &[Category::Phone]);
    let limited = Cover {
        gaps: gaps.clone(),
        retention: retention.clone(),
        ..plain.clone()
    };

    let add_search = |outline: &mut Outline| {
        let report = SearchReport {
            is_whole: true,
            gaps: gaps.clone(),
            ..SearchReport::default()
        };
        outline.parts.push(Part {
            request: RequestId([1; 32]),
            is_search: true,
            retention: retention.clone(),
            status: Status::Searched(report),
            ..outline.parts[0].clone()
        });
    };

    let english = Language::English;
    for pages in [
        printed("gap", &limited, english, &records).pages,
        whole_order("gap", &plain, english, &records, add_search),
        whole_order("gap", &limited, english, &records, add_search),
    ] {
        let said = ["looked up only by account", "ends from 23 June 2026"];
        assert_says(&pages[0], &said);
        assert_says(&pages.concat(), &said);
        assert!(!pages[0].contains("about to be deleted"), "{}", pages[0]);
    }
}

#[test]
fn an_order_from_the_east_keeps_its_date_and_does_not_arrive_before_it() {
    let mut cover = cover(&["ada"], &[Category::Phone]);
    cover.issued_at = Some(at("2026-12-21T00:00:00+14:00"));
    cover.order_date = Some(crate::order_date::OrderDate {
        local: at("2026-12-21T00:00:00Z"),
        has_time: false,
    });
    let pages = printed("east", &cover, Language::English, &[]).pages;
    assert_says(
        &pages[0],
        &["20 December 2026 (UTC)", "issued on 21 December 2026"],
    );
}

#[test]
fn an_id_that_was_deleted_and_used_again_reads_as_two_users() {
    let deletion = "2026-08-01T12:00:00Z";
    let earlier = json!({ "account_deleted_at": deletion, "until": deletion });
    let later = json!({ "earlier_account_deleted_at": deletion, "from": "2026-09-01T10:00:00Z" });
    let records = [
        record("ada", "+493023125102", "09-01", later),
        record(
            "ada",
            "2001:db8:aaaa:bbbb:cccc:dddd:eeee:ffff",
            "09-02",
            json!({}),
        ),
        record("ada", NUMBER, "07-12", earlier),
    ];

    let cover = cover(&["ada"], &Category::ALL);
    let answer = printed("reused", &cover, Language::English, &records);
    let first = "User 1 of this account id, until its deletion at 2026-08-01 12:00: Phone number";
    let second = "User 2 of this account id, after its deletion at 2026-08-01 12:00: Phone number";
    let with_numbers = [
        format!("{first}: {NUMBER}"),
        format!("{second}: +493023125102"),
    ];
    assert_says(
        &answer.pages[0],
        &[&with_numbers[0], &with_numbers[1], "different people"],
    );
    assert_says(&answer.pages[1], &[first, second]);
    assert_says(
        &answer.csv,
        &[",account_deleted_at,earlier_account_deleted_at\n"],
    );

    let login = answer.records.iter().find(|record| !record.is_phone());
    let after = &login.unwrap().earlier_account_deleted_at;
    assert_eq!(after.as_deref(), Some(deletion), "as in the letter");

    let pages = printed("reused-later", &cover, Language::English, &records[..2]).pages;
    assert_says(&pages[0], &["User of this account id, after its deletion"]);
}

#[test]
fn every_page_says_whose_records_it_has_and_none_has_only_a_signature() {
    for count in (1..60).step_by(2) {
        let login = |account, day| record(account, ADDRESS, day, json!({}));
        let mut records = vec![login("ada", "12-01"); count];
        records.extend(vec![login("bob", "12-02"); 30]);

        let cover = cover(&["ada", "bob"], &[Category::Ip]);
        for page in &printed("long", &cover, Language::English, &records).pages[1..] {
            for (account, time) in [("ada", "12-01 10:00:30"), ("bob", "12-02 10:00:30")] {
                let above = page.split_once(time).map(|(above, _)| above);
                let headings = [" IP address Time", " (continued) IP address Time"];
                let has_heading = |above: &str| {
                    headings
                        .iter()
                        .any(|rest| above.contains(&format!("{account}{rest}")))
                };
                assert!(above.is_none_or(has_heading), "{count}: {page}");
            }

            assert_eq!(page.contains("Zoë Example"), page.contains("I certify"));
        }
    }

    for count in 1..24 {
        let names: Vec<String> = (0..count).map(|number| format!("user-{number}")).collect();
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        let cover = cover(&names, &[Category::Phone]);
        let without_remarks = |outline: &mut Outline| {
            outline.parts.clear();
            outline.period = None;
        };

        for (pages, before) in [
            (
                whole_order("many", &cover, Language::English, &[], |_| {}),
                "Each line that",
            ),
            (
                whole_order(
                    "unsearched",
                    &cover,
                    Language::English,
                    &[],
                    without_remarks,
                ),
                "Not searched",
            ),
        ] {
            let signed = pages.iter().find(|page| page.contains("Yours faithfully"));
            assert!(signed.unwrap().contains(before), "{count}: {pages:#?}");
        }
    }
}

#[test]
fn a_doubtful_end_stands_beside_the_result_with_its_reason() {
    for (reason, mark, why) in [
        (
            "unconfirmed",
            "(unconfirmed)",
            "is waiting for confirmation",
        ),
        ("theft", "(may be forged)", "It may be forged, because"),
        (
            "unmatched",
            "(may concern another number)",
            "We cannot establish which number",
        ),
    ] {
        let end = "2026-09-01T08:15:00Z";
        let doubt =
            json!({ "at_least_until": end, "doubtful_end": end, "doubtful_because": reason });
        let records = [record("ada", NUMBER, "07-12", doubt)];
        let cover = cover(&["ada"], &[Category::Phone]);
        let answer = printed(reason, &cover, Language::English, &records);

        let event = if reason == "unmatched" {
            "possible end"
        } else {
            "end"
        };

        let cell = format!("10:00:30; {event} reported for 2026-09-01 08:15 {mark}");
        assert_says(&answer.pages[0], &[&cell, why]);
        assert!(!answer.pages.concat().contains("no end was reported"));
        assert!(answer.csv.contains(",doubtful_end,doubtful_because\n"));
        assert!(answer.csv.ends_with(&format!(",{end},{reason}\n")));
        assert_eq!(answer.records[0].doubt, records[0].doubt);
    }
}

#[test]
fn an_uncertain_period_is_marked_only_where_it_applies() {
    let cover = cover(&["ada"], &[Category::Phone]);
    for (field, words) in [
        ("may_start_earlier", "2026-07-12 10:00 or earlier"),
        ("period_not_checked", "We could not check all reports"),
    ] {
        for applies in [true, false] {
            let records = [record("ada", NUMBER, "07-12", json!({ field: applies }))];
            let answer = printed(field, &cover, Language::English, &records);
            assert_eq!(answer.pages.concat().contains(words), applies, "{field}");
            assert_eq!(answer.csv.contains(field), applies);
            assert_eq!(answer.records[0].elsewhere, records[0].elsewhere);
        }
    }
}

#[test]
fn a_number_that_was_confirmed_again_elsewhere_lasted_until_its_last_confirmation() {
    let again = || json!({ "confirmed_again": "2026-12-02T09:41:00Z" });
    let records = ["07-12", "09-01"].map(|day| record("ada", NUMBER, day, again()));
    let cover = cover(&["ada"], &[Category::Phone]);
    let answer = printed("moved", &cover, Language::English, &records);
    let bounds = answer.records.iter().map(|it| it.at_least_until.as_deref());
    assert_eq!(Vec::from_iter(bounds), [Some("2026-09-01T10:00:00Z")]);
    let again = printed("moved", &cover, Language::English, &answer.records);
    assert_eq!(again.csv, answer.csv);
}

#[test]
fn a_number_has_its_reservations_although_an_earlier_row_has_the_account() {
    let found_by = format!("+33199001214, {NUMBER}");
    let forged = json!({ "found_by": found_by, "suspect": true });
    let records = [record("ada", NUMBER, "07-12", forged)];
    let cover = cover(&["ada"], &[Category::Phone]);
    let pages = printed("above", &cover, Language::English, &records).pages;
    assert_says(&pages[0], &["are given above. Note 1 also applies."]);
}

#[test]
fn a_found_account_without_records_has_the_doubts_about_its_link() {
    let doubts = LinkDoubts {
        late_links: 1,
        suspect_links: 1,
        has_doubtful_end: true,
        late_ends: 0,
        rivals: 2,
        has_uncounted_rivals: false,
    };
    let matches = Matches {
        accounts: 1,
        requested: 1,
        doubts,
        ..Matches::default()
    };

    let without_records = |outline: &mut Outline| {
        outline.targets[0].name = NUMBER.to_owned();
        outline.targets[0].kind = Some(Category::Phone);
        outline.parts[0].status = Status::NoData {
            kinds: vec![Category::Ip],
            period: period(),
        };

        let report = SearchReport {
            matches: [(0, matches)].into(),
            is_whole: true,
            ..SearchReport::default()
        };
        outline.parts.push(Part {
            request: RequestId([1; 32]),
            is_search: true,
            status: Status::Searched(report),
            ..outline.parts[0].clone()
        });
    };

    let cover = cover(&["ada"], &[Category::Ip]);
    let pages = whole_order("none", &cover, Language::English, &[], without_records);
    let said = [
        "to an account was stored on or after the order",
        "to an account may be forged",
        "is waiting for confirmation",
        "or that may be forged: 2.",
    ];
    assert_says(&pages[0], &said);
}

#[test]
fn two_numbers_for_the_same_time_have_a_reservation() {
    let other = "+493023125119";
    let later = "2026-08-01T10:00:00Z";
    let ended = json!({ "until": later });

    for (first, account, value, second, has_reservation) in [
        (json!({}), "ada", other, json!({}), true),
        (ended.clone(), "ada", other, ended.clone(), true),
        (ended.clone(), "ada", other, json!({ "from": later }), false),
        (json!({}), "ada", NUMBER, json!({ "suspect": true }), false),
        (json!({}), "bob", other, json!({}), false),
    ] {
        let records = [
            record("ada", NUMBER, "07-12", first),
            record(account, value, "08-01", second),
        ];
        let cover = cover(&["ada", "bob"], &[Category::Phone]);
        let letter = printed("two-numbers", &cover, Language::English, &records);

        let text = letter.pages.concat();
        let found = text.contains("more than one phone number for the same time");
        assert_eq!(found, has_reservation, "{text}");
        assert!(text.contains("Deleted and retracted records are not included."));
    }
}

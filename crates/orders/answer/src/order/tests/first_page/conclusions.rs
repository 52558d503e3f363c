//! Tests what a hurried reader takes from a letter: the account, the address, second and port for
//! the carrier, and what a denial leaves open.

use super::*;
use crate::last_address::{LastAddressSearch, Unasked};

const DELETION: &str = "can remove records before their retention ends";
const BANNED: &str = "an order with a period gets its earlier numbers";
const OLDER: &str = "the others may have older ones";
const KINDS: &str = "only for phone numbers and IP addresses";

/// Returns the cover of an order for the last address.
fn last_cover(accounts: &[&str], kinds: &[Category]) -> Cover {
    Cover {
        ordered: None,
        is_current: true,
        last_address: Some(LastAddressSearch {
            searched_at: at("2026-12-20T10:05:30Z"),
            unasked: Unasked::default(),
        }),
        retention: vec![RetentionLimit {
            kind: Category::Ip,
            days: Some(180),
            counts_from_end: false,
            kept_from: at("2026-06-23T10:06:00Z"),
        }],
        ..cover(accounts, kinds)
    }
}

/// Returns a login at a second of 10:00 on a day of 2026.
fn login(account: &str, address: &str, day: &str, second: u8, port: u16) -> AnswerRecord {
    let at = format!("2026-{day}T10:00:{second:02}Z");
    record(account, address, day, json!({ "at": at, "port": port }))
}

fn found_by(target: &str, record: AnswerRecord) -> AnswerRecord {
    AnswerRecord {
        found_by: Some(target.to_owned()),
        ..record
    }
}

fn english(name: &str, cover: &Cover, records: &[AnswerRecord]) -> Vec<String> {
    whole_order(name, cover, Language::English, records, |_| {})
}

/// Adds a request about the same targets.
fn add_part(outline: &mut Outline, place: &str, status: Status) {
    let has_no_data = matches!(status, Status::NoData { .. });
    outline.parts.push(Part {
        jurisdiction: place.parse().unwrap(),
        request: RequestId([place.as_bytes()[0]; 32]),
        searched_at: has_no_data.then(|| at("2026-12-20T10:07:00Z")),
        last_address: has_no_data.then(|| period().to),
        status,
        ..outline.parts[0].clone()
    });
}

fn no_data(kind: Category) -> Status {
    Status::NoData {
        kinds: vec![kind],
        period: period(),
    }
}

fn refused() -> Status {
    let reason = "For these data, we cannot answer an order from your State directly.";
    Status::Refused(vec![reason.to_owned()])
}

fn assert_lacks(page: &str, sentences: &[&str]) {
    for sentence in sentences {
        assert!(!page.contains(sentence), "{sentence}: {page}");
    }
}

#[test]
fn the_last_use_has_its_zone_and_port_and_the_search_is_dated_once() {
    let records = [
        record("ada", NUMBER, "07-12", json!({})),
        login("ada", ADDRESS, "12-17", 42, 51234),
    ];
    let cover = last_cover(&["ada"], &Category::ALL);
    assert_says(
        &english("last", &cover, &records)[0],
        &[
            "last on record in DE: 203.0.113.106 Last used: 2026-12-17 10:00:42 UTC, port 51234. Our search of",
            "2026-12-20 10:05 UTC",
            "Earlier uses may be on record",
            "up to and including the minute 2026-12-19 23:59 UTC.",
        ],
    );

    for language in Language::ALL {
        let pages = whole_order("last", &cover, language, &records, |_| {});
        assert_says(&pages[0], &["10:00:42 UTC", "51234", "Zoë Example"]);
    }
}

#[test]
fn only_the_newest_record_of_the_last_minute_is_the_last_on_record() {
    let records = [
        login("bob", "192.0.2.2", "12-15", 25, 40002),
        login("bob", "192.0.2.2", "12-15", 5, 40001),
        login("bob", "198.51.100.9", "12-15", 2, 40000),
    ];
    let pages = english("minute", &last_cover(&["bob"], &[Category::Ip]), &records);
    let last =
        "in DE: 192.0.2.2 Last used: 2026-12-15 10:00:25 UTC, port 40002. IP address: 198.51.100.9";
    assert_says(&pages[0], &[last]);
    assert_lacks(&pages[0], &["40001"]);
    assert_says(
        &pages[1],
        &[
            "192.0.2.2 2026-12-15 10:00:25 40002",
            "up to 2026-12-19 23:59",
        ],
    );
}

#[test]
fn a_last_address_has_the_retention_only_if_a_newer_one_can_have_expired() {
    for (day, is_stated) in [("06-22", true), ("06-24", false)] {
        let records = [record("ada", ADDRESS, day, json!({ "port": null }))];
        let pages = english("held", &last_cover(&["ada"], &[Category::Ip]), &records);
        assert_eq!(pages[0].contains("180 days"), is_stated, "{day}");
        assert_says(&pages[0], &["10:00:30 UTC, port unknown"]);
    }
}

#[test]
fn a_silent_jurisdiction_is_named_beside_the_last_address() {
    let mut cover = last_cover(&["eve"], &[Category::Ip]);
    cover.last_address.as_mut().unwrap().unasked.named = vec!["FR".parse().unwrap()];
    let records = [login("eve", "2001:db8:17::4a", "11-02", 9, 61870)];
    assert_says(
        &english("silent", &cover, &records)[0],
        &["port 61870. Note 1: We could not ask our own systems in FR"],
    );
}

#[test]
fn the_last_address_of_a_reused_id_follows_the_deletion() {
    let later = json!({ "earlier_account_deleted_at": "2026-12-10T08:15:00Z", "from": "2026-12-12T10:00:00Z" });
    let records = [
        record("max", "+493023125431", "12-12", later),
        login("max", "192.0.2.51", "12-18", 7, 33051),
    ];
    let pages = english("new-owner", &last_cover(&["max"], &Category::ALL), &records);
    let positions = [
        "different people",
        "after its deletion at 2026-12-10 08:15",
        "Last used:",
    ]
    .map(|words| pages[0].find(words).unwrap());
    assert!(positions.is_sorted(), "{}", pages[0]);
}

/// The sentence depends only on what was asked and denied, so it shows no hold.
#[test]
fn every_denial_of_a_number_says_that_deleted_records_cannot_be_examined() {
    let login = [login("kim", ADDRESS, "12-03", 58, 45110)];
    let number = [record("kim", NUMBER, "07-12", json!({}))];
    for (kinds, records, is_said) in [
        (&[Category::Phone][..], &[][..], true),
        (&Category::ALL, &login, true),
        (&Category::ALL, &number, false),
        (&[Category::Ip], &[], false),
    ] {
        for language in Language::ALL {
            let cover = cover(&["kim"], kinds);
            let letter = whole_order("denied", &cover, language, records, |_| {}).concat();
            let sentence = language.of(crate::texts::caveats::DELETED_NUMBERS);
            assert_eq!(letter.contains(sentence), is_said, "{kinds:?}: {letter}");
        }
    }
}

#[test]
fn disclosed_replaces_only_not_held() {
    let cover = last_cover(&["kim"], &[Category::Ip]);
    let records = [login("kim", "198.51.100.77", "12-03", 58, 45110)];
    for (name, status, said) in [
        (
            "elsewhere",
            None,
            "port 45110. Our search found no last address of this account in FR.",
        ),
        (
            "refused",
            Some(refused()),
            "port 45110. Refused Beyond that",
        ),
        (
            "open",
            Some(Status::Open),
            "port 45110. Still open We have not",
        ),
    ] {
        let pages = whole_order(name, &cover, Language::English, &records, |outline| {
            add_part(outline, "FR", no_data(Category::Ip));
            if let Some(status) = &status {
                add_part(outline, "US", status.clone());
            }
        });
        assert_says(&pages[0], &["kim ", "Disclosed", said]);
        assert_lacks(&pages[0], &["Not held", "US"]);

        for of_denial in ["FR", "10:07", DELETION, OLDER] {
            assert_eq!(
                pages[0].contains(of_denial),
                status.is_none(),
                "{name}: {of_denial}"
            );
        }
    }
}

#[test]
fn the_newer_of_two_last_addresses_comes_first_and_only_another_person_has_another_label() {
    for (target, other, labels) in [(None, "ada", 1), (Some(NUMBER), "bob", 2)] {
        let [german, french] = [("ada", "12-01"), (other, "12-02")]
            .map(|(account, day)| record(account, ADDRESS, day, json!({ "found_by": target })));
        let cover = last_cover(&["ada"], &[Category::Ip]);
        let (mut outline, first) =
            single::describe(&heading(), &cover, Language::English, &[german], &[]);
        add_part(&mut outline, "FR", Status::Opened);

        let second = Enclosure {
            request: outline.parts[1].request,
            cover: last_cover(&[other], &[Category::Ip]),
            records: vec![french],
            files: Vec::new(),
        };
        let page = &pages("two-places", &print(&outline, &[first, second]).bytes)[0];
        let positions =
            ["on record in FR:", "on record in DE:"].map(|words| page.find(words).unwrap());
        assert!(positions.is_sorted(), "{page}");
        assert_eq!(page.matches("Disclosed").count(), labels, "{page}");
    }
}

#[test]
fn consecutive_periods_begin_with_the_newest_and_each_speaks_only_of_its_annex() {
    let cover = Cover {
        retention: last_cover(&[], &[]).retention,
        ..cover(&["ada"], &Category::ALL)
    };
    let [older, newer] = ["11-16", "12-19"].map(|day| record("ada", ADDRESS, day, json!({})));
    let (mut outline, first) =
        single::describe(&heading(), &cover, Language::English, &[older], &[]);
    add_part(&mut outline, "DE", Status::Opened);

    let second = Enclosure {
        request: outline.parts[1].request,
        records: vec![newer],
        ..first.clone()
    };
    let page = &pages("periods", &print(&outline, &[first, second]).bytes)[0];
    let positions = ["in this annex: 2026-12-19", "in this annex: 2026-11-16"]
        .map(|words| page.find(words).unwrap());
    assert!(positions.is_sorted(), "{page}");
    assert_says(page, &["Disclosed", "180 days"]);
    assert_says(page, &["period of annex 1.", "period of annex 2."]);
    assert_lacks(page, &["Earlier uses"]);
}

#[test]
fn two_holders_of_a_number_have_separate_lines() {
    let holder = |account, day, times| found_by(NUMBER, record(account, NUMBER, day, times));
    let records = [
        holder("ida", "07-12", json!({ "until": "2026-08-20T16:40:00Z" })),
        holder("tom", "11-05", json!({ "from": "2026-11-05T10:00:00Z" })),
    ];

    let mut cover = cover(&["ida", "tom"], &[Category::Phone]);
    cover
        .links
        .fits
        .entry(NUMBER.to_owned())
        .or_default()
        .successive_holders = 2;

    let said = [
        "Results for ida: Phone number",
        "Results for tom: Phone number",
        "Disclosed",
    ];
    assert_says(&english("holders", &cover, &records)[0], &said);
}

#[test]
fn a_general_sentence_appears_only_where_it_can_matter() {
    let number = found_by(NUMBER, record("lea", NUMBER, "07-12", json!({})));
    let both = [
        number,
        found_by(NUMBER, login("lea", "192.0.2.140", "12-19", 13, 28444)),
    ];

    let [last, history] = [last_cover, cover].map(|make| make(&["lea"], &Category::ALL));
    for (name, cover, records, expected) in [
        ("by-number", &last, &both[..], &[KINDS][..]),
        ("no-number", &last, &both[1..], &[DELETION, BANNED, KINDS]),
        ("no-address", &last, &both[..1], &[DELETION, OLDER, KINDS]),
        ("nothing", &last, &[], &[DELETION, BANNED, OLDER, KINDS]),
        ("empty-period", &history, &[], &[DELETION, KINDS]),
    ] {
        let page = &english(name, cover, records)[0];
        let mut said = vec![DELETION, BANNED, OLDER, KINDS];
        said.retain(|sentence| page.contains(sentence));
        assert_eq!(said, expected, "{page}");
        assert_says(page, &["2026-12-20 10:05 UTC"]);

        // The account may have older addresses here, so the letter denies only its last one.
        assert_eq!(page.contains("period searched"), !cover.is_current);
    }
}

#[test]
fn a_denial_without_an_annex_says_what_it_leaves_open() {
    let cover = last_cover(&["sam"], &Category::ALL);
    let pages = whole_order("denial", &cover, Language::English, &[], |outline| {
        outline.parts[0].retention.clone_from(&cover.retention);
        add_part(outline, "DE", no_data(Category::Phone));
        outline.parts.remove(0);
    });
    let row = "sam Not held Our search found no current phone number in DE. Our search found no last address";
    assert_says(
        &pages[0],
        &[row, "10:07 UTC", "180 days", DELETION, BANNED, OLDER],
    );
}

#[test]
fn two_searches_of_one_jurisdiction_keep_their_times_apart() {
    let cover = last_cover(&["sam"], &[Category::Ip]);
    let pages = whole_order("twice", &cover, Language::English, &[], |outline| {
        add_part(outline, "DE", no_data(Category::Ip));
    });
    assert_says(
        &pages[0],
        &[
            "10:05 UTC found no last",
            "10:07 UTC found no last",
            "Not held",
        ],
    );
}

#[test]
fn all_on_record_says_what_was_not_searched_unless_it_is_refused() {
    let cover = Cover {
        unsearched_before: Some(period().from),
        ..cover(&["ada"], &[Category::Ip])
    };
    for status in [Status::Opened, no_data(Category::Ip), refused()] {
        let pages = whole_order("all", &cover, Language::English, &[], |outline| {
            outline.parts[0].status = status.clone();
            *outline = serde_json::from_str(&serde_json::to_string(outline).unwrap()).unwrap();
        });
        assert_says(
            &pages[0],
            &[
                "everything on record Period considered (UTC): 2026-05-01 00:00",
                "no time after the period",
            ],
        );

        for sentence in ["not search the time before 2026-05-01 00:00 UTC", KINDS] {
            assert_eq!(
                pages[0].contains(sentence),
                status != refused(),
                "{}",
                pages[0]
            );
        }
    }
}

#[test]
fn a_matched_login_keeps_its_second_and_port_among_others() {
    let (mut cover, mut records) = found_by_address();
    cover.addresses[0].ordered[0].port = Some(52030);
    records.truncate(1);

    let at_second = |second: u8| login("ada", ADDRESS, "12-01", second, 52000 + u16::from(second));
    records.extend((20..40).map(|second| found_by(ADDRESS, at_second(second))));
    let pages = english("matched", &cover, &records);
    let matched = "Matching use: 2026-12-01 10:00:30 UTC, port 52030.";
    assert_says(&pages[0], &[matched]);
    assert_lacks(&pages[0], &["Last used"]);
    assert_says(
        &pages[1],
        &[
            "last of 10 ",
            "106 2026-12-01 10:00:30 52030 tcp",
            "last of 9 ",
        ],
    );

    cover.asked = super::cover(&["ada"], &Category::ALL).asked;
    let latest = "Last used in this annex: 2026-12-01 10:00:39 UTC, port 52039";
    assert_says(
        &english("matched-history", &cover, &records)[0],
        &[matched, latest],
    );
}

#[test]
fn a_history_of_three_devices_has_three_rows_and_its_files_have_every_record() {
    let addresses = ["192.0.2.14", "198.51.100.23", "2001:db8:5:1::c3"];
    let start = at("2026-12-01T10:00:11Z").seconds();
    let session = |number: u16| {
        let at = Timestamp::from_seconds(start + 40 * u64::from(number));
        let [at, from, until] =
            [at, at.minute().start(), at.minute().end()].map(|at| at.to_string());
        let fields =
            json!({ "at": at, "stored_from": from, "stored_until": until, "port": 30000 + number });
        record("noa", addresses[usize::from(number % 3)], "12-01", fields)
    };

    let records: Vec<AnswerRecord> = (0..2160).map(session).collect();
    let cover = cover(&["noa"], &[Category::Ip]);
    let answer = printed("history", &cover, Language::English, &records);
    assert_eq!((answer.pages.len(), answer.csv.lines().count()), (2, 2161));
    assert_eq!(answer.records, records);
    assert_eq!(answer.pages[1].matches("last of 720 ").count(), 3);

    let said = [
        "192.0.2.14 2026-12-01 10:00:11 30000",
        "last of 720 2026-12-02 09:58:11 32157",
        "does not show that the address was in use in between",
        "within two hours: 2160.",
    ];
    assert_says(&answer.pages[1], &said);
}

#[test]
fn a_row_of_the_annex_never_spans_two_users_of_an_id() {
    let deleted = json!({ "account_deleted_at": "2026-12-02T12:00:00Z" });
    let mut records = ["12-01", "12-02"]
        .map(|day| record("ada", ADDRESS, day, deleted.clone()))
        .to_vec();
    records.extend(["12-03", "12-04", "12-05"].map(|day| record("ada", ADDRESS, day, json!({}))));
    let pages = english("owners", &cover(&["ada"], &[Category::Ip]), &records);
    assert_says(&pages[1], &["last of 2 2026-12-02", "last of 3 2026-12-05"]);
}

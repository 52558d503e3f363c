//! Tests of the statements about each target, and of the printed letter.
#![allow(deprecated, reason = "these tests check the writers behind the gate")]
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

mod first_page;

use bailiwick_envelope::origin::RecordOrigin;

use super::*;
use crate::cover::{AddressSearch, AddressUse};
use crate::links::{FitCounts, LinkingRecord};
use crate::pdf::text_of;

const NUMBER: &str = "+491713920077";

fn outline(parts: Vec<Part>) -> Outline {
    let target = |name: &str, kind| Target {
        name: name.to_owned(),
        kind,
        ports: Vec::new(),
    };

    Outline {
        heading: Heading {
            sender: Vec::new(),
            signatory: Vec::new(),
            authority: "Amtsgericht".to_owned(),
            reference: "2026/4711".to_owned(),
            case: "01010101".to_owned(),
            received_at: Timestamp(0),
            written_at: Timestamp(0),
        },
        language: Language::English,
        legal_basis: "a law".to_owned(),
        issued_at: None,
        order_date: None,
        period: None,
        targets: vec![
            target("ada", None),
            target("bob", None),
            target(NUMBER, Some(Category::Phone)),
            target("192.0.2.7", Some(Category::Ip)),
        ],
        parts,
        may_lack_records: false,
        has_retractions: false,
        has_late_undoing: false,
        has_unchecked_retractions: false,
        losses: Vec::new(),
        unsearched_before: None,
        leaves_out_places: false,
    }
}

fn part(place: &str, targets: &[usize], status: Status) -> Part {
    Part {
        jurisdiction: place.parse().unwrap(),
        request: RequestId([place.as_bytes()[0]; 32]),
        is_search: matches!(status, Status::Searched(_)),
        targets: targets.iter().copied().collect(),
        is_narrowed: false,
        is_narrower_repeat: false,
        is_unmentioned: false,
        is_compared: true,
        retention: Vec::new(),
        searched_at: None,
        last_address: None,
        unasked: Default::default(),
        status,
    }
}

fn no_data() -> Status {
    let period = Period {
        from: Timestamp(0),
        to: Timestamp::from_seconds(60),
    };
    let kinds = vec![Category::Phone];
    Status::NoData { kinds, period }
}

fn refused() -> Status {
    Status::Refused(vec!["Too broad.".to_owned()])
}

/// Returns a search in DE that found so many accounts for the number and for the address.
fn search(accounts: [usize; 2], is_whole: bool, is_closed: bool) -> Part {
    let matches = accounts.map(|accounts| Matches {
        accounts,
        is_ambiguous: accounts > 1,
        ..Matches::default()
    });
    let report = SearchReport {
        matches: (2..).zip(matches).collect(),
        is_whole,
        gaps: Vec::new(),
        is_closed,
        scopes: BTreeMap::new(),
    };
    part("DE", &[2, 3], Status::Searched(report))
}

/// Returns the German package, which has one record of the number's holder.
fn enclosure() -> Enclosure {
    let record = serde_json::json!({
        "account": "holder", "found_by": NUMBER, "kind": "phone", "value": NUMBER,
        "at": "2026-12-01T08:00:00Z", "record": "0b1c",
    });
    Enclosure {
        request: RequestId([b'D'; 32]),
        cover: Cover::default(),
        records: vec![serde_json::from_value(record).unwrap()],
        files: Vec::new(),
    }
}

fn labels(parts: Vec<Part>) -> String {
    let line = |said: &BTreeSet<Outcome>| {
        let labels: Vec<&str> = said.iter().map(|it| it.label(Language::English)).collect();
        labels.join(" + ")
    };
    let lines: Vec<String> = outcomes(&outline(parts), &[enclosure()])
        .iter()
        .map(line)
        .collect();
    lines.join(", ")
}

fn text(parts: Vec<Part>) -> String {
    text_of(&print(&outline(parts), &[enclosure()]).bytes).unwrap()
}

#[test]
fn an_account_with_a_copied_character_is_never_denied() {
    let with_hyphen = |parts| {
        let mut outline = outline(parts);
        outline.targets.truncate(1);
        outline.targets[0].name = "ada\u{2010}7".to_owned();
        outline
    };
    let empty = || part("FR", &[0], no_data());
    let text = text_of(&print(&with_hyphen(vec![empty()]), &[]).bytes).unwrap();
    assert!(
        text.contains("Not searched") && text.contains("U+2010"),
        "{text}"
    );
    assert!(!text.contains("Not held"), "{text}");

    // The line shows that this spelling has no records, so it is hidden wherever a denial is.
    let beside_refusal = with_hyphen(vec![empty(), part("DE", &[0], refused())]);
    assert_eq!(outcomes(&beside_refusal, &[])[0], [Outcome::Refused].into());

    // Records under this spelling show that it is the right one.
    let mut found = enclosure();
    found.records[0].account = "ada\u{2010}7".to_owned();
    let beside_records = with_hyphen(vec![empty(), part("DE", &[0], Status::Opened)]);
    assert!(outcomes(&beside_records, &[found])[0].contains(&Outcome::NotHeld { part: 0 }));
}

#[test]
fn each_target_gets_the_result_of_its_requests() {
    let opened = || part("DE", &[0, 1, 2], Status::Opened);
    let uncompared = Part {
        is_compared: false,
        ..part("DE", &[0, 1], no_data())
    };

    let narrowed = Part {
        is_narrowed: true,
        ..part("DE", &[0], no_data())
    };
    for (parts, expected) in [
        (
            vec![
                search([1, 0], true, true),
                opened(),
                part("FR", &[0, 1], refused()),
            ],
            "Not held + Refused, Not held + Refused, Disclosed, Not held",
        ),
        (
            vec![search([1, 2], true, true), opened()],
            "Not held, Not held, Disclosed, Not attributed",
        ),
        (
            vec![search([0, 2], true, false)],
            "Not searched, Not searched, Not held, Not attributed",
        ),
        (
            vec![search([1, 0], true, true), part("DE", &[2], no_data())],
            "Not searched, Not searched, No records, Not held",
        ),
        // The package shows that the request covers the number, although intake does not know it.
        (
            vec![part("DE", &[], Status::Opened)],
            "Not searched, Not searched, Disclosed, Not searched",
        ),
        (
            vec![
                search([2, 2], true, true),
                part("DE", &[2, 3], Status::Opened),
            ],
            "Not searched, Not searched, Disclosed + Not attributed, Not attributed",
        ),
        (
            vec![search([0, 0], false, false)],
            "Not searched, Not searched, Not searched, Not searched",
        ),
        (
            vec![uncompared],
            "Still open, Still open, Not searched, Not searched",
        ),
        (
            vec![narrowed, part("FR", &[2], Status::Opened)],
            "Not held + Not searched, Not searched, Not enclosed, Not searched",
        ),
    ] {
        assert_eq!(labels(parts), expected);
    }
}

#[test]
fn a_letter_says_only_what_it_knows_about_opened_records() {
    let mut unlinked = enclosure();
    unlinked.records[0].found_by = None;
    let with_users = |enclosure: &Enclosure, accounts_found| {
        let mut enclosure = enclosure.clone();
        enclosure.cover.addresses = vec![AddressSearch {
            address: "192.0.2.7".parse().unwrap(),
            ordered: Vec::new(),
            accounts_found: Some(accounts_found),
            accounts: Vec::new(),
            other_ports: 1,
            other_logins: Vec::new(),
        }];

        vec![enclosure]
    };

    let unassigned = Outcome::Unassigned { part: 0 };
    for (targets, enclosures, outcome) in [
        (&[3][..], vec![unlinked.clone()], unassigned.clone()),
        (&[3], with_users(&unlinked, 2), unassigned.clone()),
        (&[3], with_users(&enclosure(), 1), Outcome::OtherPorts(1)),
        (&[3], with_users(&enclosure(), 2), Outcome::NoneFits(2)),
        (&[3], Vec::new(), Outcome::NotEnclosed),
        // Intake does not know which targets led to the request.
        (&[], vec![unlinked.clone()], unassigned),
        (&[], Vec::new(), Outcome::NotEnclosed),
    ] {
        let outline = outline(vec![part("DE", targets, Status::Opened)]);
        assert_eq!(outcomes(&outline, &enclosures)[3], [outcome].into());
    }

    let outline = outline(vec![part("DE", &[3], Status::Opened)]);
    let letter = text_of(&print(&outline, &[unlinked]).bytes).unwrap();
    let letter = letter.replace('\n', " ");
    assert!(
        letter.contains("Annex 1 has records that we could not link"),
        "{letter}"
    );
    assert!(!letter.contains("separate"), "{letter}");
}

#[test]
fn a_target_is_not_denied_what_another_request_discloses() {
    let repeat = |is_narrower_repeat| Part {
        is_narrower_repeat,
        ..part("DE", &[2], Status::Opened)
    };

    let empty = |kind| {
        let period = Period {
            from: Timestamp(0),
            to: Timestamp::from_seconds(2_000_000_000),
        };
        let kinds = vec![kind];
        part("DE", &[0, 2], Status::NoData { kinds, period })
    };

    let not_at_hand = Part {
        request: RequestId([1; 32]),
        ..repeat(false)
    };
    let phone = Category::Phone;

    let ip = Category::Ip;
    for (parts, expected) in [
        ([empty(phone), repeat(true)], "Disclosed + Not searched"),
        ([empty(phone), repeat(false)], "Disclosed"),
        ([repeat(false), empty(phone)], "Disclosed"),
        ([empty(phone), not_at_hand], "Not enclosed"),
        ([empty(ip), repeat(true)], "Disclosed + No records"),
    ] {
        let all = format!("Not held, Not searched, {expected}, Not searched");
        assert_eq!(labels(parts.to_vec()), all);
    }
}

#[test]
fn an_order_is_not_called_ambiguous_if_all_its_matches_were_requested() {
    for (requested, status, expected) in [
        (2, Status::Opened, "Disclosed + No records"),
        (2, no_data(), "No records"),
        (1, Status::Opened, "Disclosed + Not attributed"),
        (1, no_data(), "Not attributed"),
    ] {
        let mut search = search([2, 0], true, true);
        if let Status::Searched(report) = &mut search.status {
            report.matches.get_mut(&2).unwrap().requested = requested;
        }

        let parts = vec![search, part("DE", &[2], status)];
        let letter = text(parts.clone()).replace('\n', " ");
        assert!(letter.contains("Accounts that match: 2."), "{letter}");

        let all = format!("Not searched, Not searched, {expected}, Not held");
        assert_eq!(labels(parts), all);
    }
}

/// Two accounts match the number. One is disclosed, and the other has a request of its own.
#[test]
fn a_match_without_records_is_not_denied_beside_a_part_that_is_refused_or_open() {
    let order = |requested, others: Vec<Part>| {
        let mut search = search([2, 0], true, true);
        if let Status::Searched(report) = &mut search.status {
            report.matches.get_mut(&2).unwrap().requested = requested;
        }
        [vec![search, part("DE", &[2], Status::Opened)], others].concat()
    };

    let number = |parts| outcomes(&outline(parts), &[enclosure()]).remove(2);

    // The longer period contains the disclosed record.
    for end in [60, 2_000_000_000] {
        let period = Period {
            from: Timestamp(0),
            to: Timestamp::from_seconds(end),
        };
        let kinds = vec![Category::Phone];
        let empty = part("DE", &[2], Status::NoData { kinds, period });

        let denial = Outcome::NothingOfAccounts {
            part: 2,
            matching: 2,
        };
        assert!(number(order(2, vec![empty.clone()])).contains(&denial));

        for status in [refused(), Status::Open] {
            let with_records = number(order(1, vec![part("DE", &[2], status.clone())]));
            let elsewhere = part("FR", &[2], status);
            assert_eq!(
                number(order(2, vec![empty.clone(), elsewhere])),
                with_records
            );
        }
    }
}

/// The number's holder is one of two users of the address, and the clerk has left the address out.
#[test]
fn a_target_that_the_package_leaves_out_is_not_denied() {
    let parts = vec![
        search([1, 2], true, true),
        part("DE", &[2, 3], Status::Opened),
    ];
    let mut enclosure = enclosure();
    enclosure.cover.left_out = vec!["192.0.2.7".to_owned()];
    let said = outcomes(&outline(parts), &[enclosure]);
    assert_eq!(said[3], [Outcome::Ambiguous(2)].into());
}

#[test]
fn the_table_warns_unless_a_login_has_each_ordered_port_and_second() {
    let time = |second| format!("2026-12-01T20:14:{second}Z");
    for (ordered, stored_port, warns) in [
        (&[(Some(443), 50)][..], Some(443), false),
        (&[(Some(443), 51)], Some(443), true),
        (&[(Some(443), 50)], None, true),
        (&[(None, 50)], None, true),
        (&[(Some(443), 50), (Some(444), 50)], Some(443), true),
    ] {
        let login = serde_json::json!({
            "account": "user", "found_by": "192.0.2.7", "kind": "ip", "value": "192.0.2.7",
            "port": stored_port, "at": time(50), "record": "0b1c",
        });
        let uses = ordered.iter().map(|(port, second)| AddressUse {
            port: *port,
            at: Timestamp::parse_rfc3339(&time(*second)).ok(),
            is_whole_minute: false,
        });

        let mut enclosure = enclosure();
        enclosure.records = vec![serde_json::from_value(login).unwrap()];
        enclosure.cover.addresses = vec![AddressSearch {
            address: "192.0.2.7".parse().unwrap(),
            ordered: uses.collect(),
            accounts_found: Some(1),
            accounts: vec!["user".to_owned()],
            other_ports: 0,
            other_logins: Vec::new(),
        }];

        let outline = outline(vec![part("DE", &[3], Status::Opened)]);
        let letter = text_of(&print(&outline, &[enclosure]).bytes).unwrap();
        let has_warning = letter.replace('\n', " ").contains("do not prove");
        assert_eq!(has_warning, warns, "{ordered:?} {stored_port:?}");
    }
}

/// Whoever has records, and wherever, the authority reads the same letter.
#[test]
fn a_refused_or_open_part_shows_neither_who_has_records_nor_where() {
    for status in [refused(), Status::Open] {
        let mut letters = BTreeSet::new();
        for (place, other) in [("FR", "US"), ("US", "FR")] {
            for with_records in [&[0][..], &[1], &[0, 1]] {
                for elsewhere in [no_data(), status.clone()] {
                    let first = part(place, with_records, status.clone());
                    letters.insert(text(vec![first, part(other, &[0, 1], elsewhere)]));
                }
            }
        }
        assert_eq!(letters.len(), 1, "{letters:#?}");
        let letter = letters.first().unwrap();
        assert!(!letter.contains("FR") && !letter.contains("US"), "{letter}");
        assert_eq!(letter.contains("Partial answer"), status == Status::Open);
    }
}

#[test]
fn a_denial_of_the_last_address_names_a_silent_jurisdiction_until_that_has_answered() {
    let denial = |place| Part {
        last_address: Some(Timestamp::from_seconds(60)),
        ..part(place, &[0], no_data())
    };
    let mut silent = outline(vec![denial("FR")]);
    assert!(!serde_json::to_string(&silent).unwrap().contains("unasked"));

    silent.add_unasked(|_| Unasked {
        named: vec!["US".parse().unwrap()],
        found: Vec::new(),
    });

    let silent: Outline = serde_json::from_str(&serde_json::to_string(&silent).unwrap()).unwrap();
    for (later, is_named) in [
        (None, true),
        (Some(denial("US")), false),
        // This request asks only for the number.
        (Some(part("US", &[0], no_data())), true),
        // The letter hides the denial beside a refusal.
        (Some(part("DE", &[0], refused())), false),
    ] {
        let letter = text(silent.parts.iter().cloned().chain(later).collect()).replace('\n', " ");
        assert_eq!(
            letter.contains("We could not ask our own systems in US"),
            is_named,
            "{letter}"
        );
    }
}

/// The searches in both jurisdictions have answered, and each has its result in the number's row.
#[test]
fn a_jurisdiction_is_not_called_silent_about_an_account_that_a_search_found_elsewhere() {
    let unasked = Unasked {
        named: Vec::new(),
        found: vec!["US".parse().unwrap()],
    };
    assert_eq!(unasked.reservation(false, Language::English), None);
    let note = unasked.reservation(true, Language::English).unwrap();
    assert!(
        note.contains("may be on record in US") && !note.contains("could not"),
        "{note}"
    );
}

/// The account has no records in DE, which the letter must not show beside the refusal in FR.
#[test]
fn the_retention_does_not_show_a_request_whose_result_is_hidden() {
    let with_limit = |part: Part, day: u64| Part {
        retention: vec![RetentionLimit {
            kind: Category::Phone,
            days: Some(180),
            counts_from_end: true,
            kept_from: Timestamp::from_seconds(day * 86_400),
        }],
        ..part
    };

    let letter = text(vec![
        with_limit(search([0, 0], true, true), 0),
        with_limit(part("DE", &[0], no_data()), 1),
        part("FR", &[0], refused()),
    ]);
    let letter = letter.replace('\n', " ");
    assert!(letter.contains("ends from 1 January 1970"), "{letter}");
    assert!(!letter.contains("2 January 1970"), "{letter}");
}

#[test]
fn a_search_shows_no_match_before_its_records_are_released() {
    for status in [None, Some(refused()), Some(Status::Open)] {
        let [number, address] = [([1, 0], 2), ([0, 1], 3)].map(|(accounts, found)| {
            let request = status.clone().map(|status| part("DE", &[found], status));
            let search = search(accounts, true, request.is_some());
            text([search].into_iter().chain(request).collect())
        });
        assert_eq!(number, address);
        assert!(
            !number.contains("holder") && !number.contains("Not held"),
            "{number}"
        );
    }
}

#[test]
fn opened_records_are_an_annex_with_a_certificate() {
    let letter = text(vec![part("DE", &[2], Status::Opened)]).replace('\n', " ");
    for said in [
        "Account: holder. Records kept in DE: 1. See annex 1.",
        "Annex 1: records kept in DE",
        "Certificate of authenticity",
    ] {
        assert!(letter.contains(said), "{said}: {letter}");
    }
}

#[test]
fn results_from_the_time_of_a_theft_have_a_reservation() {
    let count = |status, in_outline, in_package| {
        let mut outline = outline(vec![part("DE", &[0, 2], status)]);
        outline.may_lack_records = in_outline;
        let mut enclosure = enclosure();
        enclosure.cover.may_lack_records = in_package;
        let letter = text_of(&print(&outline, &[enclosure]).bytes).unwrap();
        letter.matches("At the time of our search").count()
    };
    assert_eq!(count(no_data(), false, false), 0);
    assert_eq!(count(no_data(), true, false), 1);
    assert_eq!(count(refused(), true, false), 0);
    assert_eq!(count(Status::Opened, false, true), 1);
}

#[test]
fn results_after_a_late_undoing_have_a_reservation() {
    let count = |status, in_outline, in_package| {
        let mut outline = outline(vec![part("DE", &[0, 2], status)]);
        outline.has_late_undoing = in_outline;
        let file = serde_json::to_vec(&outline).unwrap();
        let outline: Outline = serde_json::from_slice(&file).unwrap();

        let mut enclosure = enclosure();
        enclosure.cover.has_late_undoing = in_package;
        let letter = text_of(&print(&outline, &[enclosure]).bytes).unwrap();
        letter.matches("We had retracted").count()
    };

    assert_eq!(count(no_data(), false, false), 0);
    assert_eq!(count(no_data(), true, false), 1);
    assert_eq!(count(refused(), true, false), 0);
    assert_eq!(count(Status::Opened, false, true), 1);
}

#[test]
fn results_that_a_loss_can_affect_have_a_reservation_and_refusals_have_none() {
    let count = |status, in_outline: usize, in_package: usize| {
        let loss = Period {
            from: Timestamp(0),
            to: Timestamp::from_seconds(60),
        };
        let mut outline = outline(vec![part("DE", &[0, 2], status)]);
        outline.losses = vec![loss; in_outline];

        let mut enclosure = enclosure();
        enclosure.cover.losses = vec![loss; in_package];
        let letter = text_of(&print(&outline, &[enclosure]).bytes).unwrap();
        letter.matches("After a failure of our systems").count()
    };

    assert_eq!(count(no_data(), 0, 0), 0);
    assert_eq!(count(no_data(), 1, 0), 1);
    assert_eq!(count(refused(), 1, 1), 0);
    assert_eq!(count(Status::Opened, 0, 1), 1);
}

#[test]
fn a_search_that_singles_nobody_out_is_not_attributed() {
    let ambiguous = Matches {
        is_ambiguous: true,
        ..Matches::default()
    };
    for (matches, outcome) in [
        (
            Matches {
                unfitting_users: 1,
                ..Matches::default()
            },
            Outcome::NoneFits(1),
        ),
        (
            Matches {
                accounts: 1,
                unfitting_users: 2,
                ..ambiguous
            },
            Outcome::NoneFits(2),
        ),
        (
            Matches {
                accounts: 2,
                is_successive: true,
                ..ambiguous
            },
            Outcome::SuccessiveHolders(2),
        ),
    ] {
        let mut part = search([0, 0], true, false);
        let Status::Searched(report) = &mut part.status else {
            panic!("not a search");
        };
        report.matches.insert(3, matches);
        assert_eq!(outcome.label(Language::English), "Not attributed");
        assert_eq!(outcomes(&outline(vec![part]), &[])[3], [outcome].into());
    }
}

#[test]
fn an_incomplete_search_does_not_say_that_no_account_fits() {
    let mut part = search([0, 1], false, false);
    let Status::Searched(report) = &mut part.status else {
        panic!("not a search");
    };
    let weak = Matches {
        accounts: 1,
        unfitting_users: 1,
        is_ambiguous: true,
        ..Matches::default()
    };
    report.matches.insert(3, weak);
    let incomplete = Outcome::SearchIncomplete { part: 0 };
    assert_eq!(outcomes(&outline(vec![part]), &[])[3], [incomplete].into());
}

#[test]
fn an_address_has_its_time_and_names_a_gap_only_if_it_has_one() {
    let at = |time| Timestamp::parse_rfc3339(&format!("2026-12-12T{time}:00Z")).unwrap();
    for is_complete in [true, false] {
        let of_address = SearchScope {
            uses: vec![AddressUse {
                port: None,
                at: Some(at("14:30")),
                is_whole_minute: true,
            }],
            period: Some(Period {
                from: at("14:01"),
                to: at("15:00"),
            }),
            is_complete,
        };

        let of_number = SearchScope {
            is_complete: true,
            ..SearchScope::default()
        };
        let mut search = search([2, 2], true, true);
        search.is_narrowed = true;
        if let Status::Searched(report) = &mut search.status {
            report.scopes = [(2, of_number), (3, of_address)].into();
        }

        let gap = if is_complete { "" } else { " + Not searched" };
        let all = format!("Not searched, Not searched, Not attributed, Not attributed{gap}");
        assert_eq!(labels(vec![search.clone()]), all);

        let letter = text(vec![search.clone()]).replace('\n', " ");
        for said in [
            "Your order names: 2026-12-12 14:30 UTC (the whole minute).",
            "this address in the period 2026-12-12 14:01",
        ] {
            assert_eq!(letter.matches(said).count(), 1, "{said}: {letter}");
        }

        let letter = text(vec![search, part("DE", &[3], refused())]);
        assert!(!letter.contains("14:"), "{letter}");
    }
}

#[test]
fn a_narrowed_search_that_finds_nobody_says_that_the_rest_was_not_searched() {
    let searched = Period {
        from: Timestamp(0),
        to: Timestamp::from_seconds(60),
    };
    for (other_ports, unfitting_users, label) in [
        (0, 0, "Not held"),
        (1, 0, "Not attributed"),
        (0, 1, "Not attributed"),
    ] {
        let mut search = search([0, 0], true, true);
        search.is_narrowed = true;
        if let Status::Searched(report) = &mut search.status {
            let scope = |period| SearchScope {
                uses: Vec::new(),
                period,
                is_complete: true,
            };
            report.scopes = [(2, scope(None)), (3, scope(Some(searched)))].into();

            let matches = report.matches.get_mut(&3).unwrap();
            (matches.other_ports, matches.unfitting_users) = (other_ports, unfitting_users);
        }

        let all = format!("Not searched, Not searched, Not held, {label} + Not searched");
        assert_eq!(labels(vec![search]), all);
    }
}

/// Two accounts had the number one after another, and one of them is disclosed.
#[test]
fn the_line_about_other_holders_asks_for_the_time_and_repeats_no_note() {
    let at = Timestamp::from_seconds;
    for (stored_at, noted_holders, late_links, late_link) in [
        (601, 2, 1, "to account holder was stored"),
        (599, 0, 1, "to an account was stored"),
        // The link to the other account is late too.
        (601, 2, 2, "to an account was stored"),
    ] {
        let mut search = search([2, 0], true, true);
        if let Status::Searched(report) = &mut search.status {
            report.matches.get_mut(&2).unwrap().doubts.late_links = late_links;
        }

        let mut enclosure = enclosure();
        enclosure.cover.issued_at = Some(at(600));
        enclosure.cover.links.records = vec![LinkingRecord {
            target: NUMBER.to_owned(),
            account: "holder".to_owned(),
            origin: RecordOrigin::new("edge-1".parse().unwrap(), at(stored_at), at(stored_at)),
            is_suspect: false,
        }];

        let counts = FitCounts {
            successive_holders: noted_holders,
            ..FitCounts::default()
        };
        enclosure.cover.links.fits.insert(NUMBER.to_owned(), counts);

        let outline = outline(vec![search, part("DE", &[2], Status::Opened)]);
        let letter = text_of(&print(&outline, &[enclosure]).bytes).unwrap();
        let letter = letter.replace('\n', " ");
        assert_eq!(letter.matches("after the order").count(), late_links);

        for said in [": 2. ", late_link, "which time your"] {
            assert_eq!(letter.matches(said).count(), 1, "{said}: {letter}");
        }

        assert!(!letter.contains("to the second"), "{letter}");
    }
}

#[test]
fn a_missing_request_leaves_the_targets_open() {
    let mut outline = outline(vec![
        search([2, 2], true, false),
        part("FR", &[0], refused()),
    ]);
    assert_eq!(outcomes(&outline, &[])[0], [Outcome::Refused].into());
    outline.add_missing("DE".parse().unwrap(), false);
    let said = outcomes(&outline, &[]);
    assert!(said.iter().all(|target| target.contains(&Outcome::Open)));
    let letter = text_of(&print(&outline, &[]).bytes).unwrap();
    assert!(letter.contains("Partial answer"), "{letter}");
}

#[test]
fn the_searches_of_two_jurisdictions_give_one_result() {
    let searched = |place, matches| {
        let report = SearchReport {
            matches: [(3, matches)].into(),
            is_whole: true,
            ..SearchReport::default()
        };
        part(place, &[3], Status::Searched(report))
    };

    let found = |accounts, other_ports, unfitting_users| Matches {
        accounts,
        other_ports,
        unfitting_users,
        ..Matches::default()
    };
    let outranked = Matches {
        is_outranked: true,
        ..found(0, 0, 1)
    };

    let shared = Matches {
        is_shared: true,
        is_ambiguous: true,
        ..found(1, 0, 1)
    };
    for (german, french, said) in [
        (outranked, found(1, 0, 0), Outcome::Open),
        (shared, shared, Outcome::Shared),
        (found(0, 1, 0), found(0, 1, 0), Outcome::NoneFitsAnywhere),
        (found(0, 1, 0), found(0, 1, 2), Outcome::NoneFitsAnywhere),
    ] {
        let parts = vec![searched("DE", german), searched("FR", french)];
        assert_eq!(outcomes(&outline(parts), &[])[3], [said].into());
    }
}

#[test]
fn a_named_account_has_the_reservations_about_other_jurisdictions() {
    let mut enclosure = enclosure();
    let counts = FitCounts {
        chosen_among: 1,
        is_shared: true,
        has_missing_search: true,
        ..FitCounts::default()
    };
    enclosure.cover.links.fits = [(NUMBER.to_owned(), counts)].into();

    let outline = outline(vec![part("DE", &[2], Status::Opened)]);
    let text = text_of(&print(&outline, &[enclosure]).bytes).unwrap();
    let text = text.replace('\n', " ");
    for (sentence, is_said) in [
        ("Records in more than one jurisdiction", true),
        ("An account there may fit", true),
        ("Accounts that may fit", false),
    ] {
        assert_eq!(text.contains(sentence), is_said, "{sentence}: {text}");
    }
}

#[test]
fn records_of_an_account_that_the_order_does_not_name_are_not_listed() {
    for (account, found_by, covered, is_listed) in [
        ("ada", None, &[0][..], true),
        ("holder", Some(NUMBER), &[2], true),
        ("an account without a name", None, &[2], true),
        ("mistyped", None, &[0], false),
        ("holder", Some("+491713920078"), &[2], false),
    ] {
        let mut enclosure = enclosure();
        enclosure.records[0].account = account.to_owned();
        enclosure.records[0].found_by = found_by.map(str::to_owned);
        let outline = outline(vec![part("DE", covered, Status::Opened)]);
        assert_eq!(outline.lists(&enclosure), is_listed, "{account}");
    }
}

#[test]
fn the_date_of_a_denial_is_only_where_an_earlier_recipient_ignores_it() {
    let undated = outline(vec![
        part("DE", &[0], Status::Opened),
        part("FR", &[1], no_data()),
    ]);
    let mut dated = undated.clone();
    dated.parts[1].searched_at = Some(Timestamp::from_seconds(1_800_000_000));

    let mut file = serde_json::to_value(&dated).unwrap();
    assert_eq!(
        serde_json::from_str::<Outline>(&file.to_string()).unwrap(),
        dated
    );

    file["heading"]
        .as_object_mut()
        .unwrap()
        .remove("searched_at");
    assert_eq!(file, serde_json::to_value(&undated).unwrap());
}

#[test]
fn a_count_of_one_among_several_jurisdictions_says_so() {
    let searched = |place| {
        let matches = Matches {
            accounts: 2,
            is_ambiguous: true,
            is_successive: true,
            ..Matches::default()
        };
        let report = SearchReport {
            matches: [(2, matches)].into(),
            is_whole: true,
            is_closed: true,
            ..SearchReport::default()
        };
        part(place, &[2], Status::Searched(report))
    };

    for (parts, is_said) in [
        (vec![searched("DE")], false),
        (vec![searched("DE"), searched("FR")], true),
    ] {
        let text = text_of(&print(&outline(parts), &[]).bytes).unwrap();
        assert_eq!(
            text.replace('\n', " ")
                .contains("each jurisdiction separately"),
            is_said
        );
    }
}

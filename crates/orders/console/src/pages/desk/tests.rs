//! Tests the pages of an intake desk's console from a clerk's point of view.

use std::sync::Arc;

use bailiwick_answer::Language;
use bailiwick_casework::entry::sign_order;
use bailiwick_daemon::clock;
use bailiwick_envelope::SigningKey;
use bailiwick_service::access::AccessRole;
use serde_json::json;

use super::upload::DISCARDED;
use crate::testing::desk::Desk;
use crate::testing::{CASE, Page, World};
use crate::words::{case, case_page, desk, queue, typing};

const ORDER: &str = include_str!("../../../../../../config/order.json");
/// A European Production Order Certificate, as a clerk has typed it in from paper.
pub(super) const FORM: &str = r#"
form = "epoc"
authority = { state = "DE", issuing = "Amtsgericht Berlin", issuing_file = "2026/4711" }
identifiers = { users = ["account-4711"], from = 2026-12-01, to = 2026-12-02 }
data = { subscriber = true }
issuing = { kind = "court", date = 2026-12-21 }
"#;
const REQUEST: &str =
    "/requests/DE/0101010101010101010101010101010101010101010101010101010101010101";
/// The path of a request whose records are ready to be opened.
const DISCLOSED: &str =
    "/requests/DE/0202020202020202020202020202020202020202020202020202020202020202";

/// The path of a search for the user of a phone number.
const SEARCHED: &str =
    "/requests/DE/0404040404040404040404040404040404040404040404040404040404040404";

/// The path of a request that the approvers refused because of how it was entered.
const WRONGLY_ENTERED: &str =
    "/requests/DE/0606060606060606060606060606060606060606060606060606060606060606";

/// The path of an emergency whose records have been opened.
const OPENED: &str =
    "/requests/DE/7777777777777777777777777777777777777777777777777777777777777777";

/// Signs an order as its officer, and returns the file that the authority would send.
pub(super) fn signed(order: &str) -> String {
    let key = SigningKey::from_bytes(&[9; 32]);
    // Extend the sample's validity, or the page would report the order as expired.
    let order = order.replace("2026-12-23T09:00:00Z", "2099-01-01T00:00:00Z");
    let package = sign_order(&order, [7; 32], &key, clock::now()).expect("signed");
    serde_json::to_string(&package).expect("JSON")
}

/// Returns the sample order, signed.
fn signed_order() -> String {
    signed(ORDER)
}

/// Uploads files and follows the redirect. Returns the order's path and page.
pub(super) async fn dropped(world: &World, files: &[&[u8]], mila: &str) -> (String, Page) {
    let page = world.drop("/orders", files, mila).await;
    assert_eq!(page.status, 303, "{}", page.text);
    let order = page.location().to_owned();
    let page = world.get(&order, mila).await;
    (order, page)
}

pub(super) fn assert_says(page: &Page, texts: &[&str]) {
    for text in texts {
        assert!(page.text.contains(text), "{text}: {}", page.text);
    }
}

#[tokio::test]
async fn a_clerk_enters_an_order_from_its_file() {
    let desk = Arc::new(Desk::default());
    let world = World::at(&desk);
    let mila = world.cookie();
    let (order, page) = dropped(&world, &[signed_order().as_bytes()], &mila).await;
    assert_says(
        &page,
        &[
            "<h1>Amtsgericht Berlin (DE), 2026/4711</h1>",
            "This order can be entered",
            "There are records in DE.",
            "There are no records in FR.",
            "account-4711",
            r#"value="DE" checked"#,
        ],
    );

    // Every lookup is logged with its case, so reloading the page must not repeat it.
    world.get(&order, &mila).await;
    assert_eq!(desk.looked.lock().expect("unpoisoned").len(), 2);

    let again = "This order was entered before";
    for (place, texts) in [
        ("DE", ["The order has been entered", REQUEST]),
        ("DE", [again, "You have already entered it"]),
        ("FR", [again, "clerk-1 has already entered it"]),
    ] {
        let fields = [
            ("place", place),
            ("recipient", "desk-1"),
            ("conflict", "none"),
            ("account", "account-4711"),
            ("kind", "ip"),
        ];
        let page = world.post(&format!("{order}/enter"), &fields, &mila).await;
        assert_says(&page, &texts);
    }

    let entered = desk.entered.lock().expect("unpoisoned");
    let [(jurisdiction, ask), _, _] = &entered[..] else {
        panic!("{} were entered", entered.len());
    };
    assert_eq!(jurisdiction.as_str(), "DE");
    assert!(ask.package.ticket.is_some() && ask.generation.is_none());
    assert_eq!(ask.findings.as_deref(), Some(r#"{"conflict":"none"}"#));
}

/// No records are looked up until the search has identified the order's subject.
#[tokio::test]
async fn an_order_about_a_phone_number_begins_with_a_search() {
    let desk = Arc::new(Desk::default());
    let world = World::at(&desk);
    let mila = world.cookie();
    let number = "+33612345678";
    let order = signed(&ORDER.replace("account-4711", number));
    let (order, page) = dropped(&world, &[order.as_bytes()], &mila).await;
    let button = format!("{}</button>", Language::English.of(desk::SEARCH));
    assert_says(
        &page,
        &[
            &button,
            Language::English.of(desk::SEARCH_HINT),
            r#"value="DE" checked"#,
        ],
    );
    assert!(
        !page.text.contains(Language::English.of(desk::CAP))
            && !page.text.contains(Language::English.of(desk::READY))
    );

    let elsewhere = r#"value="FR""#;
    assert!(!page.text.contains(elsewhere), "no policy allows it there");
    let [numbers, accounts] = [
        Language::English.of(case::NUMBERS),
        Language::English.of(case::ACCOUNTS),
    ]
    .map(|name| format!("<dt>{name}</dt>"));
    assert_says(&page, &[&numbers, Language::English.of(desk::SEARCHER)]);
    assert!(!page.text.contains(&accounts), "{}", page.text);
    assert!(desk.looked.lock().expect("unpoisoned").is_empty());

    let fields = [
        ("search", "true"),
        ("place", "DE"),
        ("recipient", "desk-1"),
        ("account", number),
    ];
    let page = world.post(&format!("{order}/enter"), &fields, &mila).await;
    assert_says(
        &page,
        &[REQUEST, Language::English.of(desk::SEARCH_ENTERED)],
    );

    let entered = desk.entered.lock().expect("unpoisoned");
    let [(_, ask)] = &entered[..] else {
        panic!("{} were entered", entered.len());
    };
    assert_eq!((ask.search, ask.cap), (Some(true), None));
    assert!(ask.kinds.is_none() && ask.subjects.is_none());
}

/// A search has no records to open, so the page explains how to use its result instead.
#[tokio::test]
async fn an_approved_search_says_what_comes_next() {
    let world = World::at(&Arc::default());
    let mila = world.cookie();
    let page = world.get(SEARCHED, &mila).await;
    let of = SEARCHED.trim_start_matches("/requests/DE/");
    let command = format!("bailiwick disclose search {of} --jurisdiction DE --out found.json");
    let drop = r#"<form method="post" action="/orders" enctype="multipart/form-data">"#;
    assert_says(
        &page,
        &[
            Language::English.of(desk::FIND),
            &command,
            drop,
            Language::English.of(desk::FOUND_FILES),
        ],
    );

    for text in [
        Language::English.of(desk::OPEN_ANSWER),
        "open the records",
        "Ready to open",
    ] {
        assert!(!page.text.contains(text), "{text}: {}", page.text);
    }

    assert_says(
        &world.get("/", &mila).await,
        &[Language::English.of(desk::FIND), SEARCHED],
    );
}

/// Builds a search result file for one phone number. Each entry of `people` is a digit for the
/// pseudonym and the time since when that person had the number.
pub(super) fn search_result(people: &[(&str, &str)]) -> String {
    let person = |(digit, since): &(&str, &str)| {
        json!({
            "subject": digit.repeat(32), "records": 1, "first": since, "last": since, "proofs": [],
        })
    };
    let searched = json!({
        "identifier": "9".repeat(32), "kind": "phone",
        "people": people.iter().map(person).collect::<Vec<_>>(),
    });
    let file = json!({
        "format": "bailiwick-found-1", "request": "04".repeat(32), "jurisdiction": "DE",
        "searched": [searched],
    });
    file.to_string()
}

#[tokio::test]
async fn an_orders_accounts_are_entered_although_its_search_found_nobody() {
    let desk = Arc::new(Desk::default());
    let world = World::at(&desk);
    let mila = world.cookie();
    let (account, number) = ("account-4711", "+33612345678");
    let order = signed(&ORDER.replace(account, &format!(r#"{number}", "{account}"#)));

    let (path, page) = dropped(
        &world,
        &[search_result(&[]).as_bytes(), order.as_bytes()],
        &mila,
    )
    .await;
    let button = format!("{}</button>", Language::English.of(desk::ENTER));
    let result = desk::people_found(Language::English, number, "DE", 0);
    assert_says(&page, &[&button, &result]);
    assert!(!page.text.contains("data_not_held"), "{}", page.text);

    let fields = [
        ("found", "true"),
        ("place", "DE"),
        ("recipient", "desk-1"),
        ("account", account),
        ("account", number),
        ("kind", "ip"),
    ];
    let page = world.post(&format!("{path}/enter"), &fields, &mila).await;
    assert_says(&page, &[REQUEST, Language::English.of(desk::ENTERED)]);

    let entered = desk.entered.lock().expect("unpoisoned");
    let [(_, ask)] = &entered[..] else {
        panic!("{} were entered", entered.len());
    };
    assert_eq!(ask.subjects, Some(vec![account.to_owned()]));
    assert_eq!(ask.search, None);
}

/// A search result file is not one of the authority's originals, and is useless without its order.
#[tokio::test]
async fn clerk_chooses_a_found_subject_and_enters_the_order() {
    let desk = Arc::new(Desk::default());
    let world = World::at(&desk);
    let mila = world.cookie();
    let number = "+33612345678";
    let order = signed(&ORDER.replace("account-4711", number));

    // The last person got the number only after the order's time window.
    let people = [
        ("1", "2026-11-19T08:00:00Z"),
        ("2", "2026-11-20T18:30:00Z"),
        ("3", "2026-11-21T08:00:00Z"),
    ];
    let files = [search_result(&people), order.clone()];
    let (path, page) = dropped(&world, &files.each_ref().map(String::as_bytes), &mila).await;

    let [first, second, third] = ["1", "2", "3"].map(|digit| digit.repeat(32));
    let button = format!("{}</button>", Language::English.of(desk::ENTER));
    let told = desk::people_found(Language::English, number, "DE", 2);
    assert_says(
        &page,
        &[
            &button,
            Language::English.of(desk::READY),
            Language::English.of(desk::MEANT),
            &told,
            &first,
            &second,
        ],
    );
    assert_says(&page, &["1 record, 20 Nov 2026, 18:30 UTC"]);
    assert!(!page.text.contains(&third), "{}", page.text);
    assert!(
        !page.text.contains(r#"value="FR""#),
        "nobody was found there"
    );

    let fields = [
        ("found", "true"),
        ("person-0", &second),
        ("place", "DE"),
        ("recipient", "desk-1"),
        ("account", number),
        ("kind", "ip"),
    ];
    let unchosen = [&fields[..1], &fields[2..]].concat();
    let page = world.post(&format!("{path}/enter"), &unchosen, &mila).await;
    assert_says(&page, &["Nothing was entered."]);
    assert!(desk.found.lock().expect("unpoisoned").is_empty());

    let page = world.post(&format!("{path}/enter"), &fields, &mila).await;
    assert_says(&page, &[REQUEST, Language::English.of(desk::ENTERED)]);
    let entered = desk.found.lock().expect("unpoisoned").pop();
    let entered = entered.expect("one order");
    assert_eq!((entered.people, entered.found.len()), (vec![second], 1));
    assert!(entered.enter.search.is_none() && entered.enter.attachments.is_empty());

    let (_, page) = dropped(
        &world,
        &[search_result(&[]).as_bytes(), order.as_bytes()],
        &mila,
    )
    .await;
    assert_says(
        &page,
        &[
            Language::English.of(desk::NOBODY_FOUND),
            "letter 04040404 --order ORDER --found FOUND --jurisdiction DE --code data_not_held",
        ],
    );
    assert!(!page.text.contains(&button), "{}", page.text);

    let alone = world
        .drop("/orders", &[search_result(&people).as_bytes()], &mila)
        .await;
    assert_eq!(alone.status, 422);
    assert_says(&alone, &["drop the order with it"]);
}

/// If the clerk left a finding unanswered, the authority has nothing to correct.
#[tokio::test]
async fn missing_finding_becomes_a_task_for_the_clerk() {
    let world = World::at(&Arc::default());
    let mila = world.cookie();
    let request = format!("/requests/DE/{}", "05".repeat(32));
    let page = world.get(&request, &mila).await;
    assert_says(
        &page,
        &[
            Language::English.of(desk::FINDINGS),
            Language::English.of(desk::FINDINGS_HINT),
        ],
    );

    for text in [
        Language::English.of(desk::LETTER),
        "Ask the authority for a correction",
    ] {
        assert!(!page.text.contains(text), "{text}: {}", page.text);
    }
}

#[tokio::test]
async fn an_order_without_its_signature_goes_back_to_its_officer() {
    let desk = Arc::new(Desk::default());
    let world = World::at(&desk);
    let mila = world.cookie();
    let (order, page) = dropped(&world, &[ORDER.as_bytes()], &mila).await;
    assert_says(
        &page,
        &["officer has not signed it", "Download the order to sign"],
    );
    assert!(!page.text.contains("Enter the order</button>"));

    let taken = world.get(&format!("{order}/order.json"), &mila).await;
    assert_eq!(taken.text, ORDER);
    assert!(
        desk.looked.lock().expect("unpoisoned").is_empty(),
        "nobody is looked up for it"
    );

    // The order was altered after it was signed.
    let forged = signed_order().replace("account-4711", "account-4712");
    let (_, page) = dropped(&world, &[forged.as_bytes()], &mila).await;
    assert_says(
        &page,
        &[
            "The signature does not match this order",
            "of another order",
        ],
    );

    let german = format!("{mila}; language=de");
    let (_, page) = dropped(&world, &[forged.as_bytes()], &german).await;
    assert_says(&page, &["Die Unterschrift passt nicht zu dieser Anordnung"]);
}

#[tokio::test]
async fn files_that_are_no_order_are_told_apart() {
    let world = World::at(&Arc::default());
    let mila = world.cookie();
    let page = world.drop("/orders", &[b"<HI1Message/>"], &mila).await;
    assert_eq!(page.status, 422);
    let no_order = "These files contain no order that this program can read";
    assert_says(&page, &[no_order, "ETSI TS 103 120"]);
    let holiday = br#"{"name": "Christmas"}"#;
    let page = world.drop("/orders", &[holiday], &mila).await;
    assert_eq!(page.status, 422);
    assert_says(&page, &[no_order, "JSON without any field of an order"]);
    let long = vec![b'a'; 33 << 20];
    assert!(long.len() < DISCARDED);
    let page = world.drop("/orders", &[&long], &mila).await;
    assert_eq!(page.status, 413);
    assert_says(&page, &["These files are too large"]);
}

#[tokio::test]
async fn a_withdrawal_with_a_letter_is_not_taken_for_an_order() {
    let world = World::at(&Arc::default());
    let mila = world.cookie();
    let withdrawal = br#"<HI1Message xmlns="http://uri.etsi.org/03120/common/2019/10/Core"
        xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
        xmlns:c="http://uri.etsi.org/03120/common/2016/02/Common"
        xmlns:a="http://uri.etsi.org/03120/common/2020/09/Authorisation">
        <Payload><RequestPayload><ActionRequests><ActionRequest><UPDATE>
        <HI1Object xsi:type="a:AuthorisationObject"><a:AuthorisationDesiredStatus>
        <c:Owner>ETSI</c:Owner><c:Name>AuthorisationDesiredStatus</c:Name><c:Value>Cancelled</c:Value>
        </a:AuthorisationDesiredStatus></HI1Object>
        </UPDATE></ActionRequest></ActionRequests></RequestPayload></Payload></HI1Message>"#;
    let page = world
        .drop("/orders", &[withdrawal, b"%PDF-1.7"], &mila)
        .await;
    assert_says(
        &page,
        &["This message is a withdrawal", "record the withdrawal"],
    );
}

#[tokio::test]
async fn every_page_of_the_desk_is_small_and_in_every_language() {
    let world = World::at(&Arc::default());
    let mila = world.cookie();
    let signed = signed_order();
    let (order, _) = dropped(&world, &[signed.as_bytes()], &mila).await;
    let (paper, _) = dropped(&world, &[b"%PDF-1.7"], &mila).await;

    let replacing = format!("/orders?jurisdiction=DE&request={}", "01".repeat(32));
    for language in Language::ALL {
        let cookie = format!("{mila}; language={language}");
        for (path, text) in [
            ("/", language.of(desk::MORE)),
            ("/?show=panel", language.of(desk::PANEL_HINT)),
            ("/orders", language.of(desk::DROP)),
            (replacing.as_str(), language.of(desk::DROP_AGAIN)),
            (order.as_str(), language.of(desk::READY)),
            (paper.as_str(), language.of(typing::CONTINUE)),
            (REQUEST, language.of(desk::REPLACE_HINT)),
            (SEARCHED, language.of(desk::FOUND_FILES)),
            (OPENED, language.of(case_page::BY_HAND)),
        ] {
            let page = world.get(path, &cookie).await;

            // Templates escape apostrophes.
            let text = text.replace('\'', "&#39;");
            assert_says(
                &page,
                &[&text, "</html>", &format!("<html lang=\"{language}\">")],
            );
            assert!(
                page.text.len() < 100_000,
                "{path}: {} bytes",
                page.text.len()
            );
        }
    }
}

#[tokio::test]
async fn a_clerk_is_told_that_records_wait_to_be_opened() {
    let world = World::at(&Arc::default());
    let mila = world.cookie();
    let to_open = "<b>Open the records</b>";
    let page = world.get("/", &mila).await;
    let (tasks, in_progress) = page.text.split_once("id=\"going-on\"").expect("two lists");
    assert!(
        tasks.contains(to_open) && tasks.contains(DISCLOSED),
        "{tasks}"
    );
    assert!(tasks.contains("A colleague of clerk-1") && tasks.contains("+49 30 1234567"));

    let is_listed = in_progress.contains("<small>09090909") && !in_progress.contains(DISCLOSED);
    assert!(is_listed, "{in_progress}");
    let panel = world.get("/?show=panel", &mila).await;
    assert!(!panel.text.contains(to_open), "{}", panel.text);

    let page = world.get(DISCLOSED, &mila).await;
    let secret = Language::English.of(case::SECRET_HINT);
    assert_says(
        &page,
        &[
            r#"<h2 id="next">Open the records</h2>"#,
            "cannot be opened after 23 Dec 2099",
            "23 Jan 2027",
            secret,
        ],
    );

    let idle = Language::English.of(desk::NOTHING_TO_DO);
    assert!(!page.text.contains(idle), "{}", page.text);
}

/// No letter applies to such a request, so without this step its task would stay in the list
/// forever.
#[tokio::test]
async fn wrongly_entered_request_offers_entering_again() {
    let world = World::at(&Arc::default());
    let page = world.get(WRONGLY_ENTERED, &world.cookie()).await;
    let done = format!("action=\"{WRONGLY_ENTERED}/sent\"");
    assert_says(
        &page,
        &[
            Language::English.of(desk::ENTER_AGAIN),
            Language::English.of(desk::ENTER_AGAIN_HINT),
            &done,
        ],
    );
    assert!(
        !page.text.contains(Language::English.of(desk::LETTER_KIND)),
        "{}",
        page.text
    );
}

#[tokio::test]
async fn a_request_says_what_to_do_and_whom_to_call() {
    let desk = Arc::new(Desk::default());
    let world = World::at(&desk);
    let mila = world.cookie();
    let page = world.get(REQUEST, &mila).await;
    assert_says(
        &page,
        &[
            "Call the authority back",
            "Call +49 30 1234567.",
            "called-back --contact NUMBER",
        ],
    );

    let fields = [("kind", "letter"), ("language", "")];
    let page = world
        .post(&format!("{REQUEST}/letter"), &fields, &mila)
        .await;
    assert_says(&page, &["Dear Sir or Madam, []"]);

    let page = world.post(&format!("{REQUEST}/sent"), &[], &mila).await;
    assert_eq!(page.location(), "/");
    let reason = [("reason", "the child was found")];
    let page = world
        .post(&format!("{REQUEST}/withdraw"), &reason, &mila)
        .await;
    assert_eq!(page.location(), REQUEST);

    // If no file is selected, the browser sends an empty one.
    let page = world
        .drop(&format!("{REQUEST}/answer"), &[b""], &mila)
        .await;
    assert_eq!(page.location(), REQUEST);

    let asked = desk.opened.lock().expect("unpoisoned").pop();
    assert!(asked.is_some_and(|asked| asked.order.is_none() && asked.accounts.is_none()));

    // The files are recognised in any sequence.
    let accounts = r#"{"format": "bailiwick-accounts-2", "sealed": "00"}"#;
    let files = [accounts.as_bytes(), b"\x30\x82\xff", ORDER.as_bytes()];
    world
        .drop(&format!("{REQUEST}/answer"), &files, &mila)
        .await;

    let asked = desk.opened.lock().expect("unpoisoned").pop();
    let asked = asked.expect("asked for again");
    assert_eq!(asked.order.as_deref(), Some(ORDER));
    assert_eq!(asked.accounts.as_deref(), Some(accounts));
    assert_eq!(asked.certificate.as_deref(), Some("3082ff"));

    let escapes = Language::English.of(desk::HAS_ESCAPES);
    assert_says(&world.get(OPENED, &mila).await, &["CN=Registry", escapes]);
    let file = world
        .get(&REQUEST.replace("/requests/DE", "/packages"), &mila)
        .await;
    assert_eq!((file.status.as_u16(), file.text.as_str()), (200, "PK"));

    let name = file.headers["content-disposition"].to_str().expect("text");
    assert_eq!(name, r#"attachment; filename="answer-01010101.zip""#);
}

/// A desk's console has no reviewers' case pages, and an approver's console has no clerks' request
/// pages.
#[tokio::test]
async fn each_console_has_its_own_pages() {
    let desk = World::at(&Arc::default());
    let approver = World::new();
    for (world, own, other) in [(&desk, REQUEST, CASE), (&approver, CASE, REQUEST)] {
        let cookie = world.cookie();
        assert_eq!(world.get(own, &cookie).await.status, 200, "{own}");
        assert_eq!(world.get(other, &cookie).await.status, 404, "{other}");
    }
}

#[tokio::test]
async fn an_emergency_keeps_its_mark_and_deadline_until_its_answer_is_sent() {
    let world = World::at(&Arc::default());
    let mila = world.cookie();
    let opened = format!("/requests/DE/{}", "77".repeat(32));
    let deadline = "datetime=\"2026-12-04T17:00:00Z\"";
    let list = world.get("/", &mila).await.text;
    let rows: Vec<&str> = list.split("<tr>").collect();
    let at = rows
        .iter()
        .position(|row| row.contains(&opened))
        .expect("a task");

    for said in [
        deadline,
        Language::English.of(queue::EMERGENCY),
        Language::English.of(desk::SEND_ANSWER),
    ] {
        assert!(rows[at].contains(said), "{said}: {}", rows[at]);
    }

    // Routine tasks come later, although they are due earlier.
    assert!(
        rows[2..at]
            .iter()
            .all(|row| row.contains(Language::English.of(queue::EMERGENCY)))
    );

    let mark = format!("action=\"{opened}/sent\"");
    let page = world.get(&opened, &mila).await;
    assert_says(
        &page,
        &[
            deadline,
            Language::English.of(queue::EMERGENCY),
            Language::English.of(desk::SEND_ANSWER),
            &mark,
        ],
    );
}

#[tokio::test]
async fn the_to_do_list_is_filtered_and_searched() {
    let world = World::at(&Arc::default());
    let mila = world.cookie();
    let requests = [REQUEST, DISCLOSED, SEARCHED, OPENED, WRONGLY_ENTERED];
    for (query, listed) in [
        ("q=&filter=all", &requests[..]),
        ("filter=emergencies", &[OPENED]),
        ("filter=calls", &[REQUEST]),
        ("filter=answers", &[DISCLOSED, OPENED]),
        ("filter=orders", &[SEARCHED, WRONGLY_ENTERED]),
        ("q=04040404", &[SEARCHED]),
        ("q=B%C3%89RLIN+2026%2F4711&filter=calls", &[REQUEST]),
        ("q=berlin+potsdam", &[]),
    ] {
        let page = world.get(&format!("/?{query}"), &mila).await.text;
        let found: Vec<&str> = requests
            .into_iter()
            .filter(|link| page.contains(link))
            .collect();
        assert_eq!(found, listed, "{query}");
    }

    assert_eq!(world.get("/?filter=lost", &mila).await.status, 400);

    // The address of the former list of answers leads to those that are still to be sent.
    let moved = world.get("/packages", &mila).await;
    let download = OPENED.replace("/requests/DE", "/packages");
    assert_says(
        &world.get(moved.location(), &mila).await,
        &[OPENED, &download],
    );
}

#[tokio::test]
async fn a_task_is_the_next_step_on_its_requests_page() {
    let world = World::at(&Arc::default());
    let mila = world.cookie();
    let duties = [
        ("02", Language::English.of(desk::OPEN_ANSWER)),
        ("04", Language::English.of(desk::FIND)),
        ("77", Language::English.of(desk::SEND_ANSWER)),
        ("08", "Reply to the authority"),
        ("06", Language::English.of(desk::ENTER_AGAIN)),
    ];

    for (role, is_clerk) in [(AccessRole::Clerk, true), (AccessRole::Panel, false)] {
        let mut roles = vec![role];
        if is_clerk {
            roles.push(AccessRole::AnswerClerk);
        }
        world.give_roles(&roles);

        let list = world.get("/", &mila).await.text;
        for (id, duty) in duties {
            let request = format!("/requests/DE/{}", id.repeat(32));
            let is_listed = list
                .split("<tr>")
                .any(|row| row.contains(&request) && row.contains(&format!("<b>{duty}</b>")));
            let page = world.get(&request, &mila).await.text;
            let is_step = page.contains(&format!("<h2 id=\"next\">{duty}</h2>"));
            assert_eq!(
                (is_listed, is_step),
                (is_clerk, is_clerk),
                "{role:?}: {duty}"
            );
            assert_eq!(
                page.contains(Language::English.of(desk::NOTHING_TO_DO)),
                !is_clerk,
                "{role:?}: {duty}"
            );
        }
    }
}

#[tokio::test]
async fn an_order_over_the_limit_leads_to_the_field_that_raises_it() {
    let desk = Arc::new(Desk::default());
    let world = World::at(&desk);
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[signed_order().as_bytes()], &mila).await;
    let enter = format!("{order}/enter");

    let fields = [
        ("place", "DE"),
        ("place", "FR"),
        ("recipient", "desk-1"),
        ("conflict", "none"),
        ("account", "account-4711"),
        ("kind", "ip"),
        ("cap", "100"),
    ];

    *desk.matches.lock().expect("unpoisoned") = 150;
    let page = world.post(&enter, &fields, &mila).await;
    assert_says(
        &page,
        &[
            "At least 150 records match",
            "href=\"#cap\"",
            &format!("action=\"{enter}\""),
            r#"id="cap" name="cap" value="150""#,
            r#"name="conflict" value="none""#,
            r#"name="place" value="DE""#,
        ],
    );

    // The order was entered in France, and must not be entered there again.
    for text in [r#"value="FR""#, r#"value="100""#] {
        assert!(!page.text.contains(text), "{text}: {}", page.text);
    }

    *desk.matches.lock().expect("unpoisoned") = 100_001;
    let page = world.post(&enter, &fields, &mila).await;
    assert_says(&page, &["the policy allows 100000 for one request"]);
    assert_says(
        &page,
        &[r#"name="periods" value="2""#, r#"name="divide" value="DE""#],
    );
}

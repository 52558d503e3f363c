//! Tests the handling of orders that arrive as an e-mail, a scan or a structured message, from
//! upload until they are entered.

use std::sync::Arc;

use bailiwick_answer::Language;
use bailiwick_daemon::clock;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::sha256;
use bailiwick_policy::Order;
use base64::prelude::{BASE64_STANDARD, Engine};

use super::tests::{assert_says, dropped, signed};
use crate::testing::desk::Desk;
use crate::testing::{Page, World};
use crate::words::{arrival, team};

const ORDER: &str = include_str!("../../../../../../config/order.json");
const SCAN: &[u8] = b"%PDF-1.7";
const MAIL: &[u8] = b"From: Amtsgericht <post@court.example.org>\nSubject: Beschluss <7>\n\
Received: from mx.court.example.org by mx.messenger.example; Mon, 21 Dec 2020 10:30:00 +0100\n\
Date: Fri, 01 Jan 2016 00:03:00 +0100\nContent-Type: multipart/mixed; boundary=b\n\n\
--b\n\nAnbei der Beschluss.\n\
--b\nContent-Type: application/pdf; name=Beschluss.pdf\nContent-Transfer-Encoding: base64\n\nJVBERi0xLjc=\n--b--\n";

pub(super) fn desk(accepts: &'static str) -> Arc<Desk> {
    let desk = Desk::default();
    *desk.accepts.lock().expect("unpoisoned") = accepts;
    Arc::new(desk)
}

/// Fills in an order for a current phone number, and returns the order's page. The fields in
/// `more` are added, or replace the usual ones.
pub(super) async fn type_in(
    world: &World,
    order: &str,
    more: &[(&str, &str)],
    cookie: &str,
) -> Page {
    let issued = clock::now().to_string();
    let fields = [
        ("authority", "amtsgericht-berlin"),
        ("officer", "not-listed"),
        ("reference", "Дело-7"),
        ("legal_basis", "Regulation (EU) 2023/1543"),
        ("issued_at", &issued[..16]),
        ("scope.subjects", "Иван"),
        ("scope.kinds", "phone"),
        ("offence.label", "sold goods that never existed"),
        ("offence.code", "other"),
        ("offence.maximum_years", "5"),
        ("case_type", "fraud"),
        ("subject_role", "suspect"),
        ("terms_violation", "true"),
    ];

    let fields: Vec<_> = fields
        .into_iter()
        .filter(|(key, _)| more.iter().all(|(other, _)| other != key))
        .chain(more.iter().copied())
        .collect();
    let page = world.post(order, &fields, cookie).await;
    assert_eq!(page.location(), order);
    world.get(order, cookie).await
}

fn asks_for(page: &Page, field: &str) -> bool {
    page.text.contains(&format!("name=\"{field}\""))
}

#[tokio::test]
async fn a_stale_form_loses_nothing_that_a_colleague_has_typed() {
    let world = World::at(&desk("accepts_call_backs = true"));
    let mila = world.cookie();
    let (order, stale) = dropped(&world, &[SCAN], &mila).await;
    let seen = stale.value("name=\"seen\" value");
    type_in(&world, &order, &[], &mila).await;
    let form = [("seen", seen.as_str()), ("reference", "2 Gs 9/26")];
    let page = world.post(&order, &form, &mila).await;
    assert_says(&page, &["Иван", "Дело-7", "“2 Gs 9/26” was not saved"]);

    let seen = page.value("name=\"seen\" value");
    let again = [("seen", seen.as_str()), ("reference", "2 Gs 9/26")];
    let page = type_in(&world, &order, &again, &mila).await;
    assert!(page.text.contains("2 Gs 9/26") && !page.text.contains("Дело-7"));
}

#[tokio::test]
async fn two_clerks_who_save_at_the_same_moment_both_keep_their_typing() {
    let world = World::at(&desk("accepts_call_backs = true"));
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[SCAN], &mila).await;
    type_in(&world, &order, &[], &mila).await;
    let seen = ("seen", "");
    let forms = [[seen, ("priority", "high")], [seen, ("zone", "Asia/Tokyo")]];
    tokio::join!(
        world.post(&order, &forms[0], &mila),
        world.post(&order, &forms[1], &mila)
    );
    let page = world.get(&order, &mila).await;
    assert_says(&page, &["value=\"high\" checked", "Asia/Tokyo", "Иван"]);
    assert!(page.value("name=\"seen\" value").contains("zone:"));
}

#[tokio::test]
async fn an_outdated_page_enters_and_preserves_nothing() {
    let world = World::at(&desk("accepts_call_backs = true"));
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[SCAN], &mila).await;
    let outdated = type_in(&world, &order, &[], &mila).await;
    let (_, entry_form) = outdated.text.split_once("/enter\"").expect("a form");
    assert!(entry_form.contains("name=\"seen\""));

    let seen = outdated.value("name=\"seen\" value");
    type_in(&world, &order, &[("scope.subjects", "Иван\nada")], &mila).await;
    for action in ["enter", "preserve"] {
        let form = [
            ("seen", seen.as_str()),
            ("place", "DE"),
            ("recipient", "desk-1"),
            ("account", "Иван"),
            ("kind", "phone"),
        ];
        let page = world.post(&format!("{order}/{action}"), &form, &mila).await;
        let page = world.get(page.location(), &mila).await;
        assert_says(&page, &[Language::English.of(team::ORDER_CHANGED)]);
    }
}

#[tokio::test]
async fn the_page_says_when_an_entered_order_was_changed() {
    let desk = desk("accepts_call_backs = true");
    let world = World::at(&desk);
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[SCAN], &mila).await;
    type_in(&world, &order, &[], &mila).await;
    let json = world.get(&format!("{order}/order.json"), &mila).await.text;
    let entered = Some(sha256(json.as_bytes()));
    desk.inbox.arrivals.lock().expect("unpoisoned")[0]
        .0
        .entered_order = entered;
    let warning = Language::English.of(team::DIFFERS_FROM_ENTERED);
    let page = world.get(&order, &mila).await;
    assert!(!page.text.contains(warning) && !asks_for(&page, "received_at"));
    let page = type_in(&world, &order, &[("gag_until", "2099-01-01T00:00")], &mila).await;
    assert_says(&page, &[warning]);
}

#[tokio::test]
async fn a_clerk_corrects_the_time_of_arrival() {
    let world = World::at(&desk("accepts_call_backs = true"));
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[SCAN], &mila).await;
    let too_early = "cannot have arrived before it was issued";
    let issued = [("issued_at", "2021-03-02T08:00")];
    assert!(
        !type_in(&world, &order, &issued, &mila)
            .await
            .text
            .contains(too_early)
    );
    let form = [("received_at", "2021-03-01T08:00")];
    world.post(&format!("{order}/arrived"), &form, &mila).await;
    let page = world.get(&order, &mila).await;
    assert_says(&page, &["2021-03-01T08:00:00Z", too_early]);
}

#[tokio::test]
async fn a_clerk_takes_a_case_and_hands_it_over() {
    let world = World::at(&desk(""));
    let ada = world.cookie();
    let (order, page) = dropped(&world, &[SCAN], &ada).await;
    assert_says(&page, &["No clerk has taken", "name=\"to\" value=\"ada\""]);

    for (from, to, said, listed) in [
        ("", "ada", "You are in charge", "ada"),
        ("ada", "noah", "noah is in charge", "noah"),
        ("noah", "", "No clerk has taken", "Any clerk"),
    ] {
        let form = [("from", from), ("to", to), ("back", &order)];
        let page = world.post(&format!("{order}/hand-over"), &form, &ada).await;
        assert_says(&world.get(page.location(), &ada).await, &[said]);
        let list = world.get("/", &ada).await.text;
        let (_, row) = list.split_once(&order).expect("the case is listed");
        let (row, _) = row.split_once("</tr>").expect("a row");
        assert!(row.contains(&format!(">{listed}</td>")), "{row}");
    }
}

#[tokio::test]
async fn an_e_mail_is_a_case_from_the_day_it_arrived() {
    let world = World::at(&desk(""));
    let mila = world.cookie();
    let (order, page) = dropped(&world, &[MAIL], &mila).await;
    let title = "Amtsgericht &#60;post@court.example.org&#62;: Beschluss &#60;7&#62;";
    assert_says(
        &page,
        &[title, "2020-12-21T09:30:00Z", "2020-12-31T09:30:00Z"],
    );
    assert_says(
        &world.get("/", &mila).await,
        &[title, &order, "2020-12-31T09:30:00Z"],
    );

    let original = world.get(&format!("{order}/original"), &mila).await;
    assert_says(&original, &["Anbei der Beschluss.", "Beschluss.pdf"]);
    assert_eq!(
        original.text.matches("<iframe").count(),
        1,
        "the scan, once"
    );

    let (scan, mail) = original.text.split_once("<iframe").expect("the scan");
    assert!(
        scan.contains("href=\"#item-2\">Text of the e-mail"),
        "{scan}"
    );

    let download = format!("Text of the e-mail</b> <a href=\"{order}/original/1/0\"");
    assert!(
        mail.contains(&download) && mail.contains("Anbei der Beschluss."),
        "{mail}"
    );

    world.post(&format!("{order}/close"), &[], &mila).await;
    assert!(!world.get("/", &mila).await.text.contains(title));
}

#[tokio::test]
async fn the_page_reads_a_national_number_and_asks_about_bare_digits() {
    let world = World::at(&desk("accepts_call_backs = true"));
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[SCAN], &mila).await;
    for (typed, said, subject) in [
        (
            "0171 3920077",
            "was read as the phone number +491713920077",
            Some("+491713920077"),
        ),
        (
            "203.0.113.60, Port 43210, 20.12.2020 21:14:50 UTC",
            "203.0.113.60 with the port 43210",
            Some("203.0.113.60"),
        ),
        (
            "203.0.113.60, Port 43210",
            "203.0.113.60 has neither a time nor a period",
            None,
        ),
        (
            "203.0.113.60, Port 43210, 21:14:50",
            "Which time zone does",
            None,
        ),
        (
            "203.0.113.60, Port 43210, abends",
            "keep the port, date, time and zone that it gives",
            None,
        ),
        ("01713920077", "If the order means +491713920077", None),
        (
            "\"01713920077\"",
            "was read as the account id 01713920077",
            Some("01713920077"),
        ),
    ] {
        let page = type_in(&world, &order, &[("scope.subjects", typed)], &mila).await;
        assert_says(&page, &[said]);
        assert_eq!(asks_for(&page, "account"), subject.is_some(), "{typed}");
        if let Some(subject) = subject {
            assert_says(&page, &[&format!("name=\"account\" value=\"{subject}\"")]);
        }
    }
}

#[tokio::test]
async fn a_clerk_chooses_from_lists_and_types_only_what_the_order_needs() {
    let desk = desk("accepts_call_backs = true");
    let world = World::at(&desk);
    let mila = world.cookie();
    let (order, page) = dropped(&world, &[SCAN], &mila).await;
    assert_says(&page, &[r#"<option value="amtsgericht-berlin">"#]);
    assert!(!asks_for(&page, "reference"), "the authority comes first");

    let fields = [("authority", "amtsgericht-berlin"), ("issued_at", "soon")];
    world.post(&order, &fields, &mila).await;
    let page = world.get(&order, &mila).await;
    assert_says(
        &page,
        &[
            r#"value="european-production-order" checked"#,
            r#"name="officer" value="judge-weber">"#,
            r#"name="offence.code" value="insult">"#,
            r#"name="offence.code" value="fraud"> Fraud"#,
            r#"id="issued_at-error""#,
        ],
    );

    for field in [
        "forum",
        "issuer",
        "valid_from",
        "case_type",
        "validator.authority",
    ] {
        assert!(!asks_for(&page, field), "{field}");
    }

    let page = type_in(&world, &order, &[], &mila).await;
    assert_says(
        &page,
        &[
            Language::English.of(arrival::BY_CALL),
            &format!("<dd>{}", Language::English.of(arrival::OTHER_OFFICER)),
        ],
    );
    assert!(!page.text.contains("order sign"), "{}", page.text);

    // A freshly started console has nothing in memory, and continues from the desk's inbox.
    let world = World::at(&desk);
    let fields = [
        ("place", "DE"),
        ("recipient", "desk-1"),
        ("account", "Иван"),
        ("kind", "phone"),
    ];
    world
        .post(&format!("{order}/enter"), &fields, &world.cookie())
        .await;

    let (_, ask) = desk
        .entered
        .lock()
        .expect("unpoisoned")
        .pop()
        .expect("entered");
    let entered = Order::parse(&ask.package.order).expect("an order");
    assert_eq!(entered.scope.subjects, ["Иван"]);
    assert!(entered.scope.is_current, "no period was invented");
    assert_eq!(entered.documents, attachments_digest(&[sha256(SCAN)]));
    assert_eq!(ask.attachments, [sha256(SCAN)]);
    assert!(ask.package.ticket.is_none());
}

#[tokio::test]
async fn a_scan_cannot_be_entered_without_evidence_that_the_policy_accepts() {
    let urgent = [
        ("priority", "emergency"),
        ("threat.victim", "child"),
        ("threat.statement", "taken"),
    ];
    for (accepts, more, text) in [
        ("", &[][..], "officer has not signed it"),
        ("accepts_seals = true", &[], "officer has not signed it"),
        (
            "accepts_call_backs = true",
            &urgent,
            &Language::English.of(arrival::EMERGENCY)[..20],
        ),
    ] {
        let desk = desk(accepts);
        let world = World::at(&desk);
        let mila = world.cookie();
        let (order, _) = dropped(&world, &[SCAN], &mila).await;
        let page = type_in(&world, &order, more, &mila).await;
        assert_says(&page, &[text]);
        assert!(!asks_for(&page, "recipient"), "{accepts}");

        let arrivals = desk.inbox.arrivals.lock().expect("unpoisoned");
        assert_eq!(arrivals[0].0.notes.emergency, !more.is_empty());
    }

    let world = World::at(&desk(
        "accepts_call_backs = true\nemergency_by_call_back = true",
    ));
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[SCAN], &mila).await;
    let page = type_in(&world, &order, &urgent, &mila).await;
    assert!(asks_for(&page, "recipient"), "{}", page.text);
}

#[tokio::test]
async fn a_preservation_with_an_account_is_not_denied_after_an_empty_search() {
    for (subjects, is_denied) in [("+33612345678", true), ("+33612345678\nИван", false)] {
        let world = World::at(&desk("accepts_call_backs = true"));
        let mila = world.cookie();
        let (order, _) = dropped(&world, &[SCAN], &mila).await;
        let fields = [("aim", "preserve"), ("scope.subjects", subjects)];
        type_in(&world, &order, &fields, &mila).await;

        let nobody = super::tests::search_result(&[]);
        let (_, page) = dropped(&world, &[nobody.as_bytes(), SCAN], &mila).await;
        let result = crate::words::desk::people_found(Language::English, "+33612345678", "DE", 0);
        assert_says(&page, &[&result]);
        assert_eq!(page.text.contains("data_not_held"), is_denied, "{subjects}");
    }
}

#[tokio::test]
async fn a_preservation_needs_no_offence_and_no_period() {
    let desk = desk("accepts_call_backs = true");
    let world = World::at(&desk);
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[SCAN], &mila).await;
    let fields = [("aim", "preserve"), ("authority", "amtsgericht-berlin")];
    world.post(&order, &fields, &mila).await;

    let page = world.get(&order, &mila).await;
    assert!(asks_for(&page, "reference") && asks_for(&page, "scope.subjects"));
    assert!(!asks_for(&page, "offence.label") && !asks_for(&page, "scope.from"));
    assert_says(
        &world.get("/", &mila).await,
        &[Language::English.of(arrival::TO_PRESERVE)],
    );

    let more = [
        ("officer", "judge-weber"),
        ("reference", "P-1"),
        ("legal_basis", "Article 6"),
        ("scope.subjects", "Иван"),
        ("scope.kinds", "ip"),
    ];
    world
        .post(&order, &[&fields[..], &more].concat(), &mila)
        .await;
    assert_says(
        &world.get(&order, &mila).await,
        &[Language::English.of(arrival::PRESERVATION_READY)],
    );

    let page = world.post(&format!("{order}/preserve"), &[], &mila).await;
    assert_says(
        &page,
        &[
            Language::English.of(arrival::PRESERVED),
            "href=\"/holds/DE/0707",
        ],
    );

    let hold = desk
        .holds
        .lock()
        .expect("unpoisoned")
        .pop()
        .expect("a hold");
    assert_eq!(hold.subjects, ["Иван"]);
    assert_eq!((hold.basis.as_str(), hold.days), ("Article 6 (P-1)", 60));
    assert!(
        !world
            .get("/", &mila)
            .await
            .text
            .contains(Language::English.of(arrival::TO_PRESERVE))
    );
}

#[tokio::test]
async fn an_order_that_asks_for_too_much_has_one_verdict_with_the_limit() {
    let world = World::at(&desk(""));
    let wide = signed(&ORDER.replace("2026-11-20T18:00", "2026-02-20T18:00"));
    let (_, page) = dropped(&world, &[wide.as_bytes()], &world.cookie()).await;
    assert_says(
        &page,
        &[
            Language::English.of(arrival::WOULD_FAIL),
            "Would be refused</b> The period is longer than the policy allows. It covers",
            "days, and under our own policy the limit is 185 days.",
        ],
    );
    assert!(!page.text.contains("This order can be entered"));
}

#[tokio::test]
async fn an_account_that_is_struck_out_is_marked_in_the_readers_language() {
    let world = World::at(&desk(""));
    let mila = world.cookie();
    let mail = b"From: a@example.org\nContent-Type: text/html\n\nanton-17<br><s>berta-23</s>";
    let (order, _) = dropped(&world, &[mail], &mila).await;
    for (language, words) in [("en", "STRUCK OUT"), ("de", "GESTRICHEN")] {
        let cookie = format!("{mila}; language={language}");
        let frame = world.get(&format!("{order}/original"), &cookie).await;
        let expected = format!("anton-17\n⟦{words}: berta-23⟧");
        assert!(frame.text.contains(&expected), "{}", frame.text);
    }
}

#[tokio::test]
async fn too_many_files_are_refused_with_their_own_limit() {
    let limit = bailiwick_envelope::order::ATTACHMENTS;
    let world = World::at(&desk(""));
    let page = world
        .drop("/orders", &vec![SCAN; limit + 1], &world.cookie())
        .await;
    assert_eq!(page.status, 413);
    assert_says(&page, &[&format!("up to {limit} files")]);
}

#[tokio::test]
async fn a_small_attachment_is_saved_under_the_ending_of_its_name() {
    let world = World::at(&desk(""));
    let mila = world.cookie();
    let mail = b"From: a@example.org\nContent-Type: text/csv; name=ids.csv\n\nada;bob";
    let (order, _) = dropped(&world, &[mail], &mila).await;
    let link = format!("{order}/original/1/1");
    let frame = world.get(&format!("{order}/original"), &mila).await;
    assert_says(&frame, &[&format!("ids.csv</b> <a href=\"{link}\"")]);

    let served = world.get(&link, &mila).await;
    let disposition = &served.headers["content-disposition"];
    assert_eq!(disposition, "attachment; filename=\"original-2-1.csv\"");
}

#[tokio::test]
async fn an_e_mail_is_fetched_once_and_the_desk_decides_on_each_view() {
    let desk = desk("");
    let world = World::at(&desk);
    let mila = world.cookie();
    let scans: [&[u8]; 2] = [b"%PDF-1.7 one", b"%PDF-1.7 two"];
    let (order, _) = dropped(&world, &[&mail_with(&scans)], &mila).await;
    let asked = || std::mem::take(&mut *desk.inbox.asked_files.lock().expect("unpoisoned"));
    asked();

    world.get(&format!("{order}/original"), &mila).await;
    assert_eq!(asked(), [0, 1, 2]);
    for (item, scan) in (1..).zip(scans) {
        let served = world
            .get(&format!("{order}/original/2/{item}"), &mila)
            .await;
        assert_eq!(served.bytes, scan);
        assert_eq!(asked(), [64], "a number without a file");
    }

    desk.inbox.arrivals.lock().expect("unpoisoned").clear();
    let served = world.get(&format!("{order}/original/2/1"), &mila).await;
    assert_eq!(served.status, 404);
}

#[tokio::test]
async fn no_original_is_served_as_a_page() {
    let world = World::at(&desk(""));
    let mila = world.cookie();
    let script = b"<svg xmlns='http://www.w3.org/2000/svg'><script>alert(1)</script></svg>";
    let (order, _) = dropped(&world, &[SCAN, script], &mila).await;
    let frame = world.get(&format!("{order}/original"), &mila).await;
    assert!(frame.text.contains("&#60;script&#62;") && !frame.text.contains("<script"));

    let policy = frame.headers["content-security-policy"]
        .to_str()
        .expect("text");
    assert!(policy.starts_with("default-src 'none'") && !policy.contains("script-src"));

    for (file, media_type, disposition) in [
        (0, "application/pdf", "inline"),
        (1, "application/octet-stream", "attachment"),
    ] {
        let served = world
            .get(&format!("{order}/original/{file}/0"), &mila)
            .await;
        let header = |name: &str| served.headers[name].to_str().expect("text");
        assert_eq!(header("content-type"), media_type);
        assert_eq!(header("x-content-type-options"), "nosniff");
        assert!(header("content-disposition").starts_with(disposition));
        assert!(header("content-security-policy").starts_with("sandbox;"));
    }

    let stranger = world.get(&format!("{order}/original/0/0"), "").await;
    assert_eq!(stranger.status, 303, "to the page for signing in");
}

/// A browser cannot display a `.p7m` file, so the reviewer must be shown the document in it.
#[tokio::test]
async fn a_p7m_original_shows_the_document_that_was_signed() {
    let wrapped: &[u8] = include_bytes!("../../../../../../tests/fuzz/seeds/cms/order.p7m");
    let world = World::at(&desk(""));
    let mila = world.cookie();
    let mail = mail_with(&[wrapped]);
    for file in [wrapped, &mail] {
        let (order, _) = dropped(&world, &[file], &mila).await;
        let frame = world.get(&format!("{order}/original"), &mila).await;
        assert_eq!(
            frame.text.matches("account-1, please").count(),
            1,
            "{}",
            frame.text
        );
    }

    let (order, _) = dropped(&world, &[wrapped], &mila).await;
    let served = world.get(&format!("{order}/original/0/0"), &mila).await;
    assert_eq!(served.bytes, wrapped);

    let disposition = served.headers["content-disposition"]
        .to_str()
        .expect("text");
    assert!(disposition.ends_with(".p7m\""), "{disposition}");
}

/// Builds an e-mail with these attachments.
fn mail_with(attachments: &[&[u8]]) -> Vec<u8> {
    let mut mail = "From: Amtsgericht <post@court.example.org>\nSubject: Beschluss\n\
        Content-Type: multipart/mixed; boundary=b\n\n--b\n\nAnbei.\n"
        .to_owned();
    for (number, file) in attachments.iter().enumerate() {
        mail += &format!(
            "--b\nContent-Type: application/octet-stream; name=file-{number}\n\
             Content-Transfer-Encoding: base64\n\n{}\n",
            BASE64_STANDARD.encode(file)
        );
    }
    (mail + "--b--\n").into_bytes()
}

#[tokio::test]
async fn an_e_mailed_preservation_stays_a_task_until_its_hold_exists() {
    let desk = desk("accepts_call_backs = true");
    let world = World::at(&desk);
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[MAIL], &mila).await;
    let fields = [
        ("aim", "preserve"),
        ("authority", "amtsgericht-berlin"),
        ("officer", "not-listed"),
        ("reference", "P-2"),
        ("legal_basis", "Article 6"),
        ("scope.subjects", "Иван"),
        ("scope.kinds", "phone"),
    ];
    world.post(&order, &fields, &mila).await;

    let page = world.get(&order, &mila).await;
    assert_says(
        &page,
        &[
            Language::English.of(arrival::PRESERVATION_READY),
            "2020-12-21T09:30:00Z",
        ],
    );

    // The second code means that the hold exists, because an earlier attempt got through.
    for (code, title, is_task) in [
        ("frozen", Language::English.of(arrival::NOT_PRESERVED), true),
        (
            "hold-replayed",
            Language::English.of(arrival::PRESERVED),
            false,
        ),
    ] {
        *desk.hold_refusal.lock().expect("unpoisoned") = Some(code);
        let page = world.post(&format!("{order}/preserve"), &[], &mila).await;
        assert_says(&page, &[title]);

        let tasks = world.get("/", &mila).await;
        assert_eq!(
            tasks
                .text
                .contains(Language::English.of(arrival::TO_PRESERVE)),
            is_task,
            "{code}"
        );
    }
}

/// The approvers' tests verify the same seal, on the files that the console sends here.
#[tokio::test]
async fn a_sealed_original_is_entered_without_a_call() {
    const SEAL: &[u8] =
        include_bytes!("../../../../../core/release-checks/src/tests/case/seals/seal.der");
    const CERTIFICATE: &[u8] =
        include_bytes!("../../../../../core/release-checks/src/tests/case/seals/certificate.der");
    const FORM: &[u8] = b"account-1, please";

    let mail = mail_with(&[FORM, SEAL]);
    for (files, is_registered, is_sealed) in [
        (&[FORM, SEAL][..], true, true),
        (&[&mail[..]], true, true),
        (&[FORM, SEAL], false, false),
        (&[&b"account-2, please"[..], SEAL], true, false),
    ] {
        let desk = desk("accepts_seals = true");
        let registered = is_registered.then(|| sha256(CERTIFICATE));
        *desk.inbox.seals.lock().expect("unpoisoned") = Vec::from_iter(registered);

        let world = World::at(&desk);
        let mila = world.cookie();
        let (order, _) = dropped(&world, files, &mila).await;
        let page = type_in(&world, &order, &[], &mila).await;
        assert_eq!(
            page.text
                .contains(&Language::English.of(arrival::SEALED)[..20]),
            is_sealed,
            "{}",
            page.text
        );
        assert_eq!(asks_for(&page, "recipient"), is_sealed);

        if !is_sealed {
            continue;
        }

        let fields = [
            ("place", "DE"),
            ("recipient", "desk-1"),
            ("account", "Иван"),
            ("kind", "phone"),
        ];
        world.post(&format!("{order}/enter"), &fields, &mila).await;

        let entered = desk.entered.lock().expect("unpoisoned").pop();
        let (_, ask) = entered.expect("entered");
        assert_eq!(ask.attachments[..2], [sha256(FORM), sha256(SEAL)]);
    }
}

#[tokio::test]
async fn offences_are_named_in_the_language_of_the_page() {
    let world = World::at(&desk("accepts_call_backs = true"));
    let german = format!("{}; language=de", world.cookie());
    let (order, _) = dropped(&world, &[SCAN], &german).await;
    let page = type_in(&world, &order, &[("offence.code", "insult")], &german).await;
    assert_says(
        &page,
        &[
            r#"value="insulting-the-state"> Verunglimpfung des Staates<"#,
            "(Beleidigung, bis zu 5 Jahre",
        ],
    );
}

#[tokio::test]
async fn an_order_in_a_text_file_is_shown_in_the_usual_encodings() {
    let world = World::at(&desk(""));
    let mila = world.cookie();
    let text = "Beschluss vom 3. März";
    let utf16: Vec<u8> = format!("\u{feff}{text}")
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();

    for (file, is_text) in [
        (text.as_bytes(), true),
        (&b"Beschluss vom 3. M\xe4rz"[..], true),
        (&utf16[..], true),
        (&b"\x01Beschluss vom 3. M\xe4rz"[..], false),
    ] {
        let (order, _) = dropped(&world, &[file], &mila).await;
        let frame = world.get(&format!("{order}/original"), &mila).await;
        assert_eq!(frame.text.contains(text), is_text, "{}", frame.text);
    }
}

#[tokio::test]
async fn the_page_says_for_each_target_whether_it_has_records() {
    let subjects = ("scope.subjects", "ada\nmisspelt");
    let with_number = ("scope.subjects", "ada\nmisspelt\n+491713920077");
    for more in [
        &[subjects][..],
        &[with_number],
        &[with_number, ("aim", "preserve")],
    ] {
        let desk = desk("accepts_call_backs = true");
        let world = World::at(&desk);
        let mila = world.cookie();
        let (order, _) = dropped(&world, &[SCAN], &mila).await;
        let page = type_in(&world, &order, more, &mila).await;
        assert_says(
            &page,
            &["ada has records in DE.", "misspelt has no such records."],
        );
        assert_eq!(
            page.text.contains("+491713920077 needs a search."),
            more[0] == with_number
        );

        // Each of the two jurisdictions is asked once, however often the page is loaded.
        world.get(&order, &mila).await;
        assert_eq!(desk.looked.lock().expect("unpoisoned").len(), 2);
    }
}

#[tokio::test]
async fn the_page_says_if_only_the_lower_case_form_of_an_account_has_records() {
    let desk = desk("accepts_call_backs = true");
    let world = World::at(&desk);
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[SCAN], &mila).await;
    let subjects = ("scope.subjects", "@Alice:example.org\nMisspelt\nAda");
    let page = type_in(&world, &order, &[subjects], &mila).await;
    assert_says(
        &page,
        &[
            "@Alice:example.org has no such records.",
            "@alice:example.org has records in DE, but the order names @Alice:example.org.",
        ],
    );
    assert_eq!(page.text.matches("but the order names").count(), 1);

    world.get(&order, &mila).await;
    assert_eq!(desk.looked.lock().expect("unpoisoned").len(), 4);
}

#[tokio::test]
async fn a_reload_asks_only_the_jurisdiction_that_did_not_answer() {
    let desk = desk("accepts_call_backs = true");
    *desk.silent.lock().expect("unpoisoned") = "DE".parse().ok();
    let world = World::at(&desk);
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[SCAN], &mila).await;
    let page = type_in(&world, &order, &[("scope.subjects", "ada")], &mila).await;
    assert_says(
        &page,
        &["No answer from DE", "Reload this page to ask again."],
    );

    *desk.silent.lock().expect("unpoisoned") = None;
    desk.looked.lock().expect("unpoisoned").clear();
    for _ in 0..2 {
        assert_says(
            &world.get(&order, &mila).await,
            &["There are records in DE."],
        );
    }

    assert_eq!(desk.looked.lock().expect("unpoisoned").len(), 1);
}

#[tokio::test]
async fn the_page_finds_a_uuid_in_the_other_letter_case() {
    let world = World::at(&desk("accepts_call_backs = true"));
    let mila = world.cookie();
    let (order, _) = dropped(&world, &[SCAN], &mila).await;
    let uuid = "f81d4fae-7dec-11d0-a765-00a0c91e6bf6";
    let page = type_in(&world, &order, &[("scope.subjects", uuid)], &mila).await;
    assert_says(&page, &["There are records in DE."]);
}

//! Tests of the pages for holds, authorities, lists of accounts, erasures and the report, against
//! mock services.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_answer::Language;
use bailiwick_api::desk::{
    AuthorityRecord, ChangeDetail, ChangeTaken, ErasureReceipts, HoldCase, HoldCases, HoldDetail,
    KeptOrder, NamedAccounts, Pending, PendingChange, ProposedChange, QuarterReport,
    RegisterDetail, ReportFile, SignedErasure, SignedObject,
};
use bailiwick_casework::erasure::signer;
use bailiwick_casework::register::change;
use bailiwick_daemon::clock;
use bailiwick_envelope::consent::{ChangeStep, PasskeyConsent};
use bailiwick_envelope::hold::{HoldAction, HoldStatement, SignedHoldDecision};
use bailiwick_envelope::preservation::ErasureReceipt;
use bailiwick_envelope::proposal::Change;
use bailiwick_envelope::{Canonical, IdentityKey, SigningKey};
use bailiwick_policy::AuthorityEntry;
use bailiwick_policy::vocabulary::{AuthorityStatus, DataCategory, IssuerKind};
use bailiwick_service::access::AccessRole;
use bailiwick_types::{Digest, HoldId, Jurisdiction, RequestId, Role, SubjectPseudonym};

use super::signing::decode_canonical;
use crate::testing::{Page, World, name};
use crate::words::Text;
use crate::words::office::{accounts, erasure, forms, holds, register, report};

const ID: HoldId = HoldId([7; 32]);
const DAY: Duration = Duration::from_hours(24);

fn germany() -> Jurisdiction {
    "DE".parse().expect("a state")
}

fn says(page: &Page, text: Text) -> bool {
    page.text.replace("&#39;", "'").contains(text[0])
}

pub(in crate::pages::desk) fn hold(state: &str, days: u32, offers: &[HoldAction]) -> HoldCase {
    let until = clock::now().plus(DAY * days);
    let mut case = HoldCase::new(HoldDetail {
        id: ID,
        jurisdiction: germany(),
        state: state.to_owned(),
        authority: name("polizei-berlin"),
        basis: "Article 6 (P-1)".to_owned(),
        entered_by: name("mila"),
        received_at: clock::now().into(),
        until: until.into(),
        extensions: 0,
        persons: 1,
        signed: Vec::new(),
        request: None,
        to_sign: String::new(),
    });

    let offer = |action: &HoldAction| {
        let statement = HoldStatement {
            hold: ID,
            action: *action,
            until,
            root: Digest([0; 32]),
        };
        let slot = 1.try_into().expect("a slot");
        hex::encode(SignedHoldDecision::unsigned(statement, Role::ALL[0], slot).to_bytes())
    };
    case.offers = offers.iter().map(offer).collect();

    case
}

/// Makes the mock service report one hold, and returns the path of its page.
fn serve_hold(world: &World, case: &HoldCase) -> String {
    let mut pending = Pending::default();
    pending.holds = vec![case.clone()];
    let mut all = HoldCases::default();
    all.holds = vec![case.clone()];
    world.office.answer("/v1/pending", &pending);
    world.office.answer("/v1/preservations", &all);
    world
        .office
        .answer(&format!("/v1/preservations/DE/{ID}"), case);
    world
        .office
        .answer(&format!("/v1/preservations/DE/{ID}/decisions"), case);
    format!("/holds/DE/{ID}")
}

#[tokio::test]
async fn a_reviewer_signs_only_a_decision_that_the_hold_allows() {
    let world = World::new();
    let ada = world.cookie();
    let path = serve_hold(
        &world,
        &hold("received", 60, &[HoldAction::Place, HoldAction::Refuse]),
    );
    assert!(says(&world.get("/", &ada).await, holds::TO_DECIDE));
    assert!(says(&world.get(&path, &ada).await, holds::UNSIGNED));

    let review = format!("{path}/review");
    assert_eq!(
        world
            .post(&review, &[("action", "releases")], &ada)
            .await
            .status,
        410
    );

    let asked = world.post(&review, &[("action", "refuses")], &ada).await;
    let signed = world.sign_here(&path, &asked, &ada).await;
    assert!(says(
        &world.get(signed.location(), &ada).await,
        holds::DECIDED
    ));
    assert!(!says(
        &world.get(signed.location(), &ada).await,
        holds::DECIDED
    ));
    assert_eq!(world.sign_here(&path, &asked, &ada).await.status, 410);

    let sent: Vec<SignedObject> = world
        .office
        .posted(&format!("/v1/preservations/DE/{ID}/decisions"));
    assert_eq!(sent.len(), 1);

    let decision: SignedHoldDecision = decode_canonical(&sent[0].signed).expect("a decision");
    assert_eq!(decision.statement.action, HoldAction::Refuse);
    assert!(decision.is_by_passkey() && decision.verify().is_ok());
}

#[tokio::test]
async fn a_hold_is_on_the_to_do_list_in_its_last_week() {
    for world in [World::new(), World::at(&Arc::default())] {
        let ada = world.cookie();
        for (state, days, is_listed) in [
            ("active", 8, false),
            ("active", 6, true),
            ("released", 6, false),
        ] {
            serve_hold(&world, &hold(state, days, &[HoldAction::Extend]));
            assert_eq!(
                says(&world.get("/", &ada).await, holds::ENDING),
                is_listed,
                "{state} {days}"
            );
        }

        assert!(
            world
                .get("/holds?q=p-1", &ada)
                .await
                .text
                .contains("Article 6")
        );
        assert!(says(&world.get("/holds?q=P-2", &ada).await, holds::NONE));
    }
}

#[tokio::test]
async fn a_clerk_is_offered_to_cancel_a_hold_only_before_it_starts() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let path = serve_hold(&world, &hold("active", 60, &[]));
    let cancel = format!("{path}/cancel");
    assert!(!world.get(&path, &ada).await.text.contains(&cancel));

    let waiting = hold("received", 60, &[]);
    serve_hold(&world, &waiting);
    assert!(world.get(&path, &ada).await.text.contains(&cancel));

    // The desk does not know the hold yet, so the page must not claim that it was cancelled.
    assert_eq!(world.post(&cancel, &[], &ada).await.status, 404);

    let cancellation = format!("/v1/holds/DE/{ID}/cancellation");
    let cancelled = hold("cancelled", 60, &[]);
    world.office.answer(&cancellation, &cancelled.hold);
    serve_hold(&world, &cancelled);

    let done = world.post(&cancel, &[], &ada).await;
    let page = world.get(done.location(), &ada).await;
    assert!(says(&page, holds::CANCELLED) && !page.text.contains(&cancel));
}

fn police() -> AuthorityEntry {
    AuthorityEntry {
        name: name("polizei-berlin"),
        forum: germany(),
        kind: IssuerKind::Police,
        competences: [DataCategory::Subscriber].into(),
        status: AuthorityStatus::Active,
        keys: BTreeSet::new(),
        callback_contact: "+49 30 46640".to_owned(),
        officers: Vec::new(),
        seals: BTreeSet::new(),
    }
}

/// Makes the mock desk report a register with one authority, and one change by `proposer`. Returns
/// the change's id.
fn serve_register(world: &World, proposer: &str) -> Digest {
    let entry = AuthorityEntry {
        callback_contact: "+49 30 11111".to_owned(),
        ..police()
    };
    let proposed = change(&entry, Some(&police()), None);
    let now = clock::now().into();
    let detail = ChangeDetail {
        id: proposed.id(),
        authority: Some(entry.name),
        policy: None,
        proposed_by: name(proposer),
        proposed_at: now,
        confirmed_by: None,
        due: now,
        to_sign: hex::encode(proposed.to_bytes()),
    };

    let mut register = RegisterDetail::default();
    register.authorities = vec![AuthorityRecord::new(
        hex::encode(police().to_bytes()),
        name("gina"),
        name("hugo"),
        now,
    )];
    register.changes = vec![detail.clone()];

    let mut pending = Pending::default();
    pending.changes = vec![PendingChange::new(germany(), detail)];
    pending.jurisdictions = vec![germany()];
    world.office.answer("/v1/register/DE", &register);
    world.office.answer("/v1/pending", &pending);

    let taken = ChangeTaken {
        change: proposed.id(),
        due: now,
    };
    world.office.answer("/v1/changes/DE", &taken);
    world.office.answer(
        &format!("/v1/changes/DE/{}/confirmations", taken.change),
        &taken,
    );

    taken.change
}

#[tokio::test]
async fn only_a_restriction_is_proposed_without_a_call() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    serve_register(&world, "gina");

    let shown = police().digest().to_string();
    let submit = async |replaces: &str, more: &[(&str, &str)]| {
        let known = [
            ("name", "polizei-berlin"),
            ("replaces", replaces),
            ("forum", "de"),
            ("kind", "police"),
            ("contact", "+49 30 46640"),
        ];
        world
            .post("/register/DE", &[&known[..], more].concat(), &ada)
            .await
    };

    let wider = [
        ("status", "active"),
        ("competences", "traffic"),
        ("keys", "12"),
    ];
    let page = submit(&shown, &wider).await;
    assert!(
        page.status == 422 && says(&page, forms::PROBLEM) && page.text.contains("href=\"#keys\"")
    );
    assert!(says(
        &submit(&shown, &wider[..2]).await,
        register::CALL_ERROR
    ));
    assert!(says(&submit("", &wider[..2]).await, register::NAME_TAKEN));
    assert_eq!(submit("an older entry", &wider[..2]).await.status, 410);

    let asked = submit(&shown, &[("status", "suspended")]).await;
    assert!(says(&asked, register::REPLACED));
    assert_eq!(
        world.sign_here("/register/DE", &asked, &ada).await.status,
        303
    );

    let sent: Vec<ProposedChange> = world.office.posted("/v1/changes/DE");
    let proposed: Change = decode_canonical(&sent[0].change).expect("a change");
    let consent: PasskeyConsent = decode_canonical(&sent[0].signed).expect("a consent");
    assert_eq!(
        (consent.change, consent.step),
        (proposed.id(), ChangeStep::Propose)
    );
}

#[tokio::test]
async fn a_new_officer_needs_a_key_an_expiry_date_and_a_call() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    serve_register(&world, "gina");

    let shown = police().digest().to_string();
    let key = IdentityKey::of(&SigningKey::from_bytes(&[9; 32]));
    let written = key.to_string();

    let submit = async |key: &str, until: &str, call: &str| {
        let fields = [
            ("name", "polizei-berlin"),
            ("replaces", shown.as_str()),
            ("forum", "DE"),
            ("kind", "police"),
            ("competences", "subscriber"),
            ("status", "active"),
            ("contact", "+49 30 46640"),
            ("officer", "officer-klein"),
            ("officer_key", key),
            ("officer_until", until),
            ("call", call),
        ];
        world.post("/register/DE", &fields, &ada).await
    };

    let call = "The registry read out the key.";
    for (key, until, call, error) in [
        ("12", "2099-01-01", call, register::OFFICER_KEY_ERROR),
        (
            written.as_str(),
            "2020-01-01",
            call,
            register::OFFICER_UNTIL_ERROR,
        ),
        (written.as_str(), "2099-01-01", "", register::CALL_ERROR),
    ] {
        let page = submit(key, until, call).await;
        assert!(page.status == 422 && says(&page, error), "{error:?}");
    }

    let asked = submit(written.as_str(), "2099-01-01", call).await;
    assert!(asked.text.contains(&written), "the signer must see the key");
    world.sign_here("/register/DE", &asked, &ada).await;

    let sent: Vec<ProposedChange> = world.office.posted("/v1/changes/DE");
    let Ok(Change::Authority(statement)) = decode_canonical(&sent[0].change) else {
        panic!("the change is not about an authority");
    };

    let mut entry = AuthorityEntry::from_bytes(&statement.entry).expect("an entry");
    let officer = entry.officers.remove(0);
    assert_eq!(entry, police());
    assert_eq!((officer.name, officer.key), (name("officer-klein"), key));
    assert_eq!(officer.status, AuthorityStatus::Active);
    assert!(officer.valid_until.to_string().starts_with("2099-01-01"));
}

#[tokio::test]
async fn only_a_second_person_is_asked_to_confirm_a_change() {
    for (proposer, is_asked) in [("ada", false), ("gina", true)] {
        let world = World::at(&Arc::default());
        let ada = world.cookie();
        let id = serve_register(&world, proposer);
        let path = format!("/changes/DE/{id}");
        assert_eq!(
            says(&world.get("/", &ada).await, register::TO_CONFIRM),
            is_asked
        );

        let page = world.get(&path, &ada).await;
        assert!(page.text.contains("+49 30 11111") && page.text.contains("+49 30 46640"));
        assert_eq!(says(&page, register::CONFIRM), is_asked);
        assert_eq!(
            world.get(&format!("{path}/entry.toml"), &ada).await.status,
            404
        );

        let asked = world.post(&format!("{path}/review"), &[], &ada).await;
        assert_eq!(asked.text.contains("data-challenge"), is_asked);
    }
}

#[tokio::test]
async fn an_entry_comes_with_the_steps_that_approvers_still_need() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    serve_register(&world, "gina");

    let path = "/authorities/DE/polizei-berlin";
    let page = world.get(path, &ada).await;
    assert!(
        register::REMAINING
            .iter()
            .all(|[_, step]| says(&page, *step))
    );

    let file = world.get(&format!("{path}/entry.toml"), &ada).await.text;
    assert!(file.contains("org admit --register"));
    let read = bailiwick_policy::Register::parse(&file).expect("a register");
    assert_eq!(read.authority(&police().name), Some(&police()));
    assert!(
        !file.contains("\nencryption ="),
        "earlier releases refuse it"
    );

    assert!(says(&page, register::ENCRYPTION));
    let chosen = format!("{path}/entry.toml?title=Polizei+%22Berlin%22&encryption=pkcs1");
    let file = world.get(&chosen, &ada).await.text;
    let read = bailiwick_policy::Register::parse(&file).expect("a register");
    let name = police().name;
    assert_eq!(read.authority(&name), Some(&police()));
    assert_eq!(read.titles()[&name], "Polizei \"Berlin\"");
    assert_eq!(read.encryption(&name).as_str(), "pkcs1");
}

#[tokio::test]
async fn a_change_is_not_shown_under_the_id_of_another() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    serve_register(&world, "gina");

    let mut register = RegisterDetail::default();
    let id = Digest([9; 32]);
    register.changes = vec![ChangeDetail {
        id,
        authority: Some(police().name),
        policy: None,
        proposed_by: name("gina"),
        proposed_at: clock::now().into(),
        confirmed_by: None,
        due: clock::now().into(),
        to_sign: hex::encode(change(&police(), None, None).to_bytes()),
    }];

    world.office.answer("/v1/register/DE", &register);
    assert_eq!(
        world
            .post(&format!("/changes/DE/{id}/review"), &[], &ada)
            .await
            .status,
        503
    );
}

const ERASE: [(&str, &str); 3] = [
    ("account", "account-4711"),
    ("verified", "yes"),
    ("letter_language", "de"),
];

fn serve_erasure(world: &World, held: u32) {
    let receipt = ErasureReceipt {
        jurisdiction: germany(),
        subject: SubjectPseudonym([1; 16]),
        at: clock::now(),
        erased: 5 - held,
        held,
        owed: 0,
        salt: [2; 32],
    };
    let mut receipts = ErasureReceipts::default();
    receipts.receipts = vec![hex::encode(receipt.to_bytes())];
    world.office.answer("/v1/erasures/DE", &receipts);
}

#[tokio::test]
async fn the_letter_about_an_erasure_does_not_reveal_a_hold() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let unchecked = world.post("/erasure", &ERASE[..1], &ada).await;
    assert!(unchecked.status == 422 && says(&unchecked, erasure::VERIFIED_ERROR));

    let mut letters = Vec::new();
    for held in [0, 3] {
        serve_erasure(&world, held);
        let asked = world.post("/erasure", &ERASE, &ada).await;
        assert_eq!(
            world
                .office
                .posted::<SignedErasure>("/v1/erasures/DE")
                .len(),
            letters.len()
        );

        let page = world.sign_here("/erasure", &asked, &ada).await;
        assert_eq!(says(&page, erasure::SECRET), held > 0);
        let (_, letter) = page.text.split_once("<textarea").expect("a letter");
        letters.push(
            letter
                .split_once("</textarea>")
                .expect("its end")
                .0
                .to_owned(),
        );
    }

    assert!(letters[0].contains(Language::German.of(erasure::SUBJECT)));
    assert_eq!(letters[0], letters[1]);
    assert!(
        world
            .office
            .posted::<SignedErasure>("/v1/erasures/FR")
            .is_empty()
    );
}

#[tokio::test]
async fn the_desk_accepts_a_signed_erasure_only_as_signed_and_for_a_short_time() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    serve_erasure(&world, 0);

    let asked = world.post("/erasure", &ERASE, &ada).await;
    world.sign_here("/erasure", &asked, &ada).await;
    let mut sent: SignedErasure = world.office.posted("/v1/erasures/DE").remove(0);
    let is_accepted = |sent: &SignedErasure, jurisdiction, at| {
        signer(sent, (jurisdiction, "example.org/log"), at).is_some()
    };

    let now = clock::now();
    assert!(is_accepted(&sent, germany(), now));
    assert!(!is_accepted(&sent, germany(), now.plus(DAY)));

    let france = "FR".parse().expect("a state");
    assert!(!is_accepted(&sent, france, now));
    let mut widened = sent.clone();
    widened.jurisdictions.push(france);
    assert!(!is_accepted(&widened, france, now));

    sent.account.push('2');
    assert!(!is_accepted(&sent, germany(), now));
}

/// A person who has lost the clerk's role cannot finish an erasure on a page of the rights panel.
#[tokio::test]
async fn a_signature_counts_only_on_the_page_that_asked_for_it() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    serve_erasure(&world, 0);
    let asked = world.post("/erasure", &ERASE, &ada).await;
    world.give_roles(&[AccessRole::SignedIn, AccessRole::Panel]);
    assert_eq!(
        world.sign_here("/register/DE", &asked, &ada).await.status,
        410
    );
}

#[tokio::test]
async fn the_report_warns_before_it_is_published() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let mut built = QuarterReport::default();
    world.office.answer("/v1/reports/2026-Q3", &built);
    assert!(says(
        &world.get("/report?quarter=2026-Q3", &ada).await,
        report::NO_COUNTS
    ));

    built.has_tags = true;
    let table = "country,period,fulfilled_requests,affected_users\nDE,2026-Q3,17,23\n";
    built.files = vec![ReportFile::new("short.csv".to_owned(), table.to_owned())];
    world.office.answer("/v1/reports/2026-Q3", &built);

    let page = world.get("/report?quarter=2026-Q3", &ada).await;
    assert!(
        says(&page, report::UNFINISHED)
            && says(&page, report::HAS_TAGS)
            && page.text.contains(">23<")
    );
    assert!(
        world
            .get("/report/2026-Q3", &ada)
            .await
            .bytes
            .starts_with(b"PK")
    );
    assert_eq!(world.get("/report?quarter=soon", &ada).await.status, 422);
}

#[tokio::test]
async fn the_yearly_sheet_says_what_it_lacks_before_it_is_downloaded() {
    let world = World::at(&Arc::default());
    let ada = world.cookie();
    let built = bailiwick_casework::yearly_report::YearlyReport {
        orders: 4711,
        waiting: 2,
        csv: "Applicability,Service".to_owned(),
        ..Default::default()
    };
    world.office.answer("/v1/yearly-reports", &built);

    let year = bailiwick_types::Quarter::of(bailiwick_daemon::clock::now()).year();
    let path = format!("/report/yearly?year={year}&service=%3Cb%3EChat");
    let page = world.get(&path, &ada).await;
    for text in [
        report::YEAR_UNFINISHED,
        report::WAITING,
        report::SMALL_NUMBERS,
    ] {
        assert!(says(&page, text), "{}", text[0]);
    }

    assert!(!says(&page, report::COMPLETE_SINCE));
    assert!(page.text.contains("4711") && !page.text.contains("<b>Chat"));
    let file = world.get(&format!("{path}&download=csv"), &ada).await;
    assert_eq!(file.text, built.csv);

    for query in [
        format!("year={year}&service="),
        "year=1999&service=Chat".to_owned(),
    ] {
        let page = world.get(&format!("/report/yearly?{query}"), &ada).await;
        assert_eq!(page.status, 422, "{query}");
    }
}

#[tokio::test]
async fn records_do_not_open_while_the_list_lacks_an_account() {
    let desk = Arc::default();
    let world = World::at(&desk);
    let ada = world.cookie();
    let request = format!("/requests/DE/{}", RequestId([2; 32]));
    let path = format!("{request}/accounts");

    let mut order: serde_json::Value =
        serde_json::from_str(include_str!("../../../../../../../config/order.json")).expect("JSON");
    for (subject, needs_list) in [("account-4711", false), ("+4915112345678", true)] {
        order["scope"]["subjects"] = serde_json::json!([subject]);
        let kept = KeptOrder::new(order.to_string(), Digest([1; 32]));
        world.office.answer(&format!("/v1{request}/order"), &kept);
        let page = world.get(&request, &ada).await.text;
        assert_eq!(page.contains(&path), needs_list);
        assert!(page.contains("/answer\""));
    }

    // The name of this field makes the form send it as a file.
    let list = (r#"list"; filename="accounts.csv"#, "alice\nzoe\n");
    let submit = async |fields: &[(&str, &str)], missing: u32| {
        let mut named = NamedAccounts::default();
        named.sealed = format!("sealed without {missing}");
        named.missing = missing;
        world.office.answer(&format!("/v1{path}"), &named);
        world.upload(&path, fields, &[], &ada).await
    };
    assert!(says(&submit(&[(list.0, "")], 0).await, accounts::NO_LIST));
    assert!(says(&submit(&[list], 1).await, accounts::MISSING));

    for (cause, text, shows_line) in [
        (Some("no_account_column"), accounts::NO_COLUMN, false),
        (None, accounts::UNREADABLE, true),
    ] {
        let body = serde_json::json!({ "error": {
            "field": "list", "code": "malformed", "message": "any", "cause": cause, "line": 70707,
        } });
        let status = axum::http::StatusCode::UNPROCESSABLE_ENTITY;
        world
            .office
            .answer_with(status, &format!("/v1{path}"), &body);

        let page = world.upload(&path, &[list], &[], &ada).await;
        assert!(says(&page, text), "{}", page.text);
        assert_eq!(page.text.contains("70707"), shows_line);
    }

    assert!(desk.opened.lock().expect("unpoisoned").is_empty());
    assert_eq!(submit(&[list], 0).await.status, 303);
    assert_eq!(submit(&[list, ("anyway", "yes")], 1).await.status, 303);

    let opened = desk.opened.lock().expect("unpoisoned");
    let sealed: Vec<_> = opened.iter().map(|call| call.accounts.as_deref()).collect();
    assert_eq!(sealed, [Some("sealed without 0"), Some("sealed without 1")]);
}

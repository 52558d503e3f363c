//! Tests which questions a case's page asks, and what a reviewer signs.

use bailiwick_api::cases::CaseEvent;
use bailiwick_api::console::{CaseFile, OrderSheet};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::approval::checklist_digest;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_policy::Reason;
use bailiwick_types::{Category, Digest, Minute, RequestState, SubjectPseudonym, Timestamp};
use serde_json::{Value, json};

use super::questions::is_impersonal;
use crate::testing::{CASE, Page, World};

const THREE: [&str; 3] = ["q-genuine", "q-rights", "q-matches"];

/// A reviewer whose approver shows a routine order for a phone number.
struct Reviewer {
    world: World,
    cookie: String,
    path: String,
}

impl Reviewer {
    fn new() -> Self {
        let world = World::new();
        let mut ada = Self {
            cookie: world.cookie(),
            world,
            path: String::new(),
        };
        ada.edit_order(|order| {
            order.accounts = vec!["+4915177700123".to_owned()];
            order.policies[0].follows = "review".to_owned();
            order.policies[0].rules[11].outcome = "pass".to_owned();
        });
        ada.open_rule(2, Reason::TranscriptionToCompare);
        ada.log(&[("decided", "ada", "approve")]);
        ada.show(1, Purpose::Search, 0);
        ada
    }

    fn edit(&self, change: impl FnOnce(&mut CaseFile)) {
        change(&mut self.world.approver.case.lock().expect("unpoisoned"));
    }

    fn edit_order(&self, change: impl FnOnce(&mut OrderSheet)) {
        self.edit(|file| change(file.order.as_mut().expect("an order")));
    }

    fn open_rule(&self, number: usize, reason: Reason) {
        self.edit_order(|order| {
            let rule = &mut order.policies[0].rules[number - 1];
            rule.outcome = "needs a human".to_owned();
            rule.reason = Some(reason.to_string());
        });
    }

    fn set(&self, field: &'static str, value: Value) {
        *self.world.approver.fields.lock().expect("unpoisoned") = vec![(field, value)];
    }

    fn log(&self, events: &[(&str, &str, &str)]) {
        let mut history = self.world.approver.history.lock().expect("unpoisoned");
        history.events.clear();
        for &(what, by, outcome) in events {
            let mut event = CaseEvent::new(Timestamp(0), what, by.parse().ok());
            event.outcome = Some(outcome.to_owned());
            history.events.push(event);
        }
    }

    fn show(&mut self, id: u8, purpose: Purpose, person: u8) {
        let mut request = bailiwick_testkit::requests::request("DE");
        request.scope.push(ScopeLine {
            subject: SubjectPseudonym([person; 16]),
            categories: vec![Category::Phone],
            from: Minute(1),
            to: Minute(2),
        });
        self.path = CASE.replace("01", &format!("{id:02x}"));
        self.edit(|file| {
            (file.request.id.0, file.request.purpose) = ([id; 32], purpose);
            file.request.to_sign.request = hex::encode(request.to_bytes());
        });
    }

    /// Shows a part in `place` of a German order.
    fn show_part(&mut self, id: u8, place: &str) {
        self.show(id, Purpose::Search, 0);
        self.path = self.path.replace("/DE/", &format!("/{place}/"));
        self.edit(|file| file.request.jurisdiction = place.parse().expect("a state"));
    }

    async fn page(&self) -> Page {
        self.world.get(&self.path, &self.cookie).await
    }

    async fn say_yes(&self, names: &[impl AsRef<str>]) -> Page {
        let mut fields = vec![("decision", "approve")];
        fields.extend(names.iter().map(|name| (name.as_ref(), "yes")));
        self.world
            .post(&format!("{}/review", self.path), &fields, &self.cookie)
            .await
    }

    /// Approves a page that must ask exactly `expected`, and returns the signed text.
    async fn approve(&self, expected: &[&str]) -> String {
        let Self {
            world,
            cookie,
            path,
        } = self;

        let page = self.page().await;
        assert_eq!(page.questions(), expected);
        assert!(!page.text.contains("\" checked"), "nothing is preselected");

        world
            .sign_here(path, &self.say_yes(expected).await, cookie)
            .await;

        let text = world.get(&format!("{path}/answers"), cookie).await.text;
        let logged = world.approver.decisions.lock().expect("unpoisoned").pop();
        assert_eq!(
            logged.expect("a decision").statement.checklist,
            checklist_digest(&text)
        );
        assert!(is_impersonal(&text), "{text}");
        text
    }
}

#[tokio::test]
async fn three_judgements_follow_their_evidence_and_are_signed_as_asked() {
    let ada = Reviewer::new();
    let page = ada.page().await.text;
    let mut rest = page.as_str();
    for text in [
        "<dt>Issued</dt>",
        "confirmed it in a call-back",
        "<li>Is the order authentic?</li>",
        "id=\"q-genuine\"",
        "<dt>Offence</dt>",
        "id=\"q-rights\"",
        "<dd>+4915177700123</dd>",
        "<dt>Period of this request</dt>",
        "<dt>Period in the order</dt>",
        "id=\"q-matches\"",
        "id=\"signing\"",
    ] {
        rest = rest.split_once(text).expect(text).1;
    }

    let signed = ada.approve(&THREE).await;
    let asked = "Is the order genuine and lawful? yes\n\
        Does the order respect the person's rights? yes\n\
        Does this request match the original, and take no more than is needed? yes\nSalt: ";
    assert!(signed.starts_with(asked), "{signed}");
}

#[tokio::test]
async fn each_open_finding_needs_its_own_answer() {
    let findings: [fn(&Reviewer); 6] = [
        |ada| ada.set("mail", json!({"sender": "unverified"})),
        |ada| ada.set("mail", json!({"has_unread": true})),
        |ada| ada.set("earlier_owner", json!("yes")),
        |ada| ada.set("earlier_owner", json!("unknown")),
        |ada| ada.open_rule(2, Reason::SealMayBeRevoked),
        |ada| ada.open_rule(20, Reason::AskedElsewhere),
    ];

    for add in findings {
        let ada = Reviewer::new();
        add(&ada);
        let page = ada.say_yes(&THREE).await;
        assert_eq!((page.status.as_u16(), page.questions().len()), (422, 4));
        let prompt = ada.say_yes(&page.questions()).await.text;
        assert!(prompt.contains("despite this? yes"), "{prompt}");
    }
}

#[tokio::test]
async fn emergencies_and_the_panels_cases_keep_the_single_questions() {
    let changes: [fn(&mut CaseFile); 2] = [
        |file| file.request.state = RequestState::Escalated,
        |file| file.request.case.as_mut().expect("a ticket").priority = "emergency".to_owned(),
    ];
    for change in changes {
        let mut ada = Reviewer::new();
        ada.approve(&THREE).await;
        ada.show(2, Purpose::Search, 0);
        ada.edit(change);
        let asked = ada.page().await.questions();
        assert!((1..=15).all(|number| asked.contains(&format!("q{number}"))));
        assert_eq!(ada.say_yes(&THREE).await.status, 422);
        assert_eq!(ada.say_yes(&asked).await.status, 200);
    }
}

#[tokio::test]
async fn an_order_is_judged_once_and_each_found_person_once() {
    let mut ada = Reviewer::new();
    ada.approve(&THREE).await;
    ada.show(2, Purpose::Search, 1);

    let signed = ada.approve(&["q-stands"]).await;
    assert!(signed.contains(&format!("Earlier approval: DE {}\n", "01".repeat(32))));
    assert!(!signed.contains("genuine"), "{signed}");

    ada.show(3, Purpose::Identify, 7);
    ada.approve(&["q-rights", "q-stands"]).await;
    ada.show(4, Purpose::Identify, 7);
    assert!(ada.approve(&["q-stands"]).await.contains(&"03".repeat(32)));

    ada.show(5, Purpose::Identify, 8);
    assert_eq!(ada.say_yes(&["q-stands"]).await.status, 422);

    // A page that was loaded earlier has all three questions, and its no still counts.
    ada.show(6, Purpose::Search, 1);
    let fields = [
        ("q-genuine", "no"),
        ("q-stands", "yes"),
        ("decision", "approve"),
    ];
    let page = ada
        .world
        .post(&format!("{}/review", ada.path), &fields, &ada.cookie)
        .await;
    assert!(page.text.contains("You answered no"), "{}", page.text);
}

#[tokio::test]
async fn a_further_part_cites_the_lead_and_asks_only_what_differs() {
    let mut ada = Reviewer::new();
    ada.approve(&THREE).await;
    ada.show_part(2, "FR");
    ada.open_rule(2, Reason::SealMayBeRevoked);
    let finding = format!("q{}", super::Question::Rule(Reason::SealMayBeRevoked).key());
    let signed = ada.approve(&[&finding, "q-stands"]).await;
    assert!(signed.contains(&format!("Earlier approval: DE {}\n", "01".repeat(32))));
}

#[tokio::test]
async fn the_lead_never_cites_another_part() {
    let mut ada = Reviewer::new();
    ada.show_part(2, "FR");
    ada.approve(&THREE).await;
    ada.show_part(1, "DE");
    let signed = ada.approve(&THREE).await;
    assert!(!signed.contains("Earlier approval"), "{signed}");
}

#[tokio::test]
async fn a_change_or_a_decision_taken_back_brings_all_judgements_back() {
    let changes: [fn(&Reviewer); 6] = [
        |ada| ada.edit_order(|order| order.files.push(Digest([9; 32]))),
        |ada| ada.set("mail", json!({"has_unread": true})),
        |ada| ada.open_rule(25, Reason::SubjectMayBeProtected),
        |ada| ada.log(&[("decided", "ada", "approve"), ("taken-back", "ada", "")]),
        |ada| {
            ada.log(&[
                ("decided", "ada", "approve"),
                ("decided", "ben", "overbroad"),
            ])
        },
        |ada| ada.log(&[("decided", "ben", "approve")]),
    ];

    for (number, change) in changes.into_iter().enumerate() {
        let mut ada = Reviewer::new();
        ada.approve(&THREE).await;
        ada.show(2, Purpose::Search, 0);
        change(&ada);

        let asked = ada.say_yes(&["q-stands"]).await.questions();
        assert!(
            THREE
                .iter()
                .all(|name| asked.iter().any(|other| other == name)),
            "{number}"
        );
    }

    let mut ada = Reviewer::new();
    ada.say_yes(&THREE).await;
    ada.show(2, Purpose::Search, 0);
    assert_eq!(ada.page().await.questions(), THREE, "nothing was signed");
}

#[tokio::test]
async fn the_signed_sentence_counts_accounts_and_not_targets() {
    let mut ada = Reviewer::new();
    ada.show(1, Purpose::Identify, 7);
    ada.edit_order(|order| order.accounts.push("203.0.113.7".to_owned()));
    let prompt = ada.say_yes(&THREE).await.text;
    assert!(prompt.contains(" of 1 account to "), "{prompt}");
}

#[tokio::test]
async fn a_finding_is_asked_for_every_request_and_its_no_outlasts_it() {
    let mut ada = Reviewer::new();
    ada.set("mail", json!({"has_unread": true}));
    let finding = ada.page().await.questions().remove(0);
    let finding = finding.as_str();
    ada.approve(&[finding, THREE[0], THREE[1], THREE[2]]).await;
    ada.show(2, Purpose::Search, 0);
    assert_eq!(ada.page().await.questions(), [finding, "q-stands"]);

    ada.set("mail", json!({}));
    let mut fields = THREE.map(|name| (name, "yes")).to_vec();
    fields.extend([(finding, "no"), ("decision", "approve")]);

    let path = format!("{}/review", ada.path);
    assert_eq!(
        ada.world.post(&path, &fields, &ada.cookie).await.status,
        422
    );
}

#[tokio::test]
async fn the_exception_for_a_victim_is_one_question() {
    let ada = Reviewer::new();
    for rule in [9, 11, 13] {
        ada.open_rule(rule, Reason::VictimCleared);
    }
    let field = format!(
        "id=\"q{}\"",
        super::Question::Rule(Reason::VictimCleared).key()
    );
    assert_eq!(ada.page().await.text.matches(&field).count(), 1);
}

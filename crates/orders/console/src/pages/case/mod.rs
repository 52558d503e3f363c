//! The page on which a reviewer reads a case. The original and the three judgements with their
//! evidence come first, and the other facts are folded away below them.

mod addresses;
mod agenda;
mod doubts;
pub(super) mod earlier_answers;
mod evidence;
pub(super) mod facts;
pub(super) mod findings;
mod form;
pub(super) mod head;
#[cfg(test)]
mod judgement_tests;
pub(super) mod links;
mod mail_banner;
mod periods;
pub(super) mod questions;
pub(super) mod timeline;

use askama::Template;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_answer::Language;
use bailiwick_api::console::CaseFile;
use bailiwick_api::desk::OfRequest;
use bailiwick_casework::lookup::CaseReply;

use super::cases::case_number;
use super::{Shell, jurisdiction_sentence, page};
use crate::page_error::PageError;
use crate::visit::{CasePath, Fields, Visit};
use crate::words::errors::Explanation;
use crate::words::{self, case, cases, codes, judgement};
use earlier_answers::Questionnaire;
use facts::{Bar, Fact, Section, Value};
use findings::{ListedRequest, Policy};
use form::QuestionField;
use head::Head;
use mail_banner::MailBanner;
use questions::Topic;
use timeline::{Event, timeline};

pub(crate) use form::Answers;
pub(super) use form::{Form, OpenInput, form};
pub(super) use questions::Question;

#[derive(Template)]
#[template(path = "case.html")]
struct CasePage {
    shell: Shell,
    head: Head,
    mail_banner: MailBanner,
    /// A problem with the order, under its heading.
    warning: Option<(&'static str, Explanation)>,
    parts: Vec<Part>,
    /// Remarks on why this case needs more or less work than usual.
    notes: Vec<&'static str>,
    /// The link and the name of each request for which the reviewer has judged this order.
    judged_for: Vec<(String, String)>,
    /// The link to all cases of the order's authority.
    authority_cases: String,
    /// Whether the rules' results are listed first, because the questions do not tell all of them.
    shows_rules: bool,
    /// The other facts.
    sections: Vec<Section>,
    days: Vec<Bar>,
    policies: Vec<Policy>,
    /// Who has objected and how the rights panel has voted, the oldest first.
    disputes: Vec<String>,
    events: Vec<Event>,
    earlier: Vec<ListedRequest>,
    /// The sentences that say what the list of earlier requests covers, each with its CSS class.
    earlier_notes: Vec<(&'static str, String)>,
    order: Option<OrderText>,
    has_original: bool,
    /// The reason why the reviewer cannot decide, or cannot choose every decision.
    obstacle: Option<&'static str>,
    /// The time from which the reviewer's decision will count, if it does not count yet.
    counts_from: Option<Value>,
    can_take_back: bool,
    /// Whether the order has an ending that the visitor can revoke.
    can_reinstate: bool,
    /// The checklist answers that the reviewer has signed.
    signed_answers: Option<String>,
    /// Those of the reviewer's decisions that were taken back.
    superseded_answers: Vec<String>,
    form: Option<Form>,
}

/// One of the three judgements, with its evidence.
struct Part {
    heading: &'static str,
    facts: Vec<Fact>,
    questions: Vec<QuestionField>,
}

/// The order as its authority wrote it.
struct OrderText {
    /// The order's JSON text.
    text: String,
    /// The SHA-256 digest of each file that came with the order.
    files: Vec<String>,
}

/// `GET /cases/{jurisdiction}/{request}`: shows a case.
pub(crate) async fn show(
    visit: Visit,
    CasePath(request_ref): CasePath,
) -> Result<Response, PageError> {
    let reply = visit.read(&request_ref).await?;
    Ok(render(&visit, &request_ref, reply, None).await)
}

async fn render(
    visit: &Visit,
    request_ref: &OfRequest,
    reply: CaseReply,
    open: Option<&OpenInput>,
) -> Response {
    let draft = visit.session.draft(request_ref.request);
    let events = timeline(visit, request_ref, &reply.file).await;
    let asked = Questionnaire::new(visit, &reply, &draft).await;
    let form = obstacle(visit, &reply.file).is_none().then(|| Form {
        signs_here: true,
        ..form(visit, &reply.file.now, &draft, open, &asked.questions())
    });
    page(&case_page(visit, &reply, &asked, form, events))
}

fn earlier_notes(language: Language, reply: &CaseReply) -> Vec<(&'static str, String)> {
    let jurisdiction = reply.file.request.jurisdiction;
    let is_first = reply.file.earlier.is_empty() && !reply.earlier_missing.contains(&jurisdiction);
    let missing = jurisdiction_sentence(language, &reply.earlier_missing, case::earlier_missing);

    let mut notes = Vec::new();
    if is_first {
        notes.push(("", case::first(language, jurisdiction.as_str())));
    }
    notes.extend(missing.map(|text| ("note", text)));
    notes
}

/// Divides the form's questions and their evidence in `sections` among the three judgements.
fn parts(
    language: Language,
    reply: &CaseReply,
    asked: &Questionnaire,
    form: Option<&Form>,
    sections: &mut Vec<Section>,
) -> Vec<Part> {
    let field = |question: &Question| {
        let key = question.key();
        let mut field = form?
            .questions
            .iter()
            .find(|field| field.key == key)?
            .clone();
        field
            .hints
            .extend(findings::details(language, &reply.file, *question));

        Some(field)
    };

    Topic::ALL
        .into_iter()
        .zip([judgement::ORDER, judgement::PERSON, judgement::REQUEST])
        .zip(&asked.topics)
        .map(|((topic, heading), questions)| Part {
            heading: language.of(heading),
            facts: evidence::take(language, reply, topic, sections),
            questions: questions.iter().filter_map(field).collect(),
        })
        .collect()
}

/// Shows the case's page again, with the missing input marked.
pub(super) async fn incomplete(
    visit: &Visit,
    request_ref: &OfRequest,
    reply: CaseReply,
    open: &OpenInput,
) -> Response {
    let shown = render(visit, request_ref, reply, Some(open)).await;
    (StatusCode::UNPROCESSABLE_ENTITY, shown).into_response()
}

/// `POST ../answers`, below the URL of a case or a request: saves the checklist answers typed so
/// far.
pub(crate) async fn keep_answers(
    visit: Visit,
    CasePath(request_ref): CasePath,
    Fields(answers): Fields<Answers>,
) -> Response {
    visit
        .session
        .keep_draft(request_ref.request, answers.draft());
    if answers.is_quiet() {
        StatusCode::NO_CONTENT.into_response()
    } else {
        Redirect::to(&visit.console.address(&visit.path)).into_response()
    }
}

fn case_page(
    visit: &Visit,
    reply: &CaseReply,
    asked: &Questionnaire,
    form: Option<Form>,
    events: Vec<Event>,
) -> CasePage {
    let language = visit.language;
    let file = &reply.file;
    let mail = reply.mail;
    let obstacle = obstacle(visit, file);
    let own = file.own.as_ref();
    let has_decided = file.now.obstacle.as_deref() == Some("decided");
    let mut sections = facts::sections(visit, file);
    evidence::fold_results(language, reply, &mut sections);
    let has_new_people = !asked.earlier.is_empty() && asked.questions().contains(&Question::Rights);
    let notes = [
        (file.now.approve && file.now.needed == 0).then_some(judgement::HAS_QUORUM),
        agenda::why_single(file),
        has_new_people.then_some(judgement::NEW_PEOPLE),
    ];

    let cite = |request_ref: &OfRequest| {
        let name = format!(
            "{} ({})",
            case_number(request_ref.request),
            request_ref.jurisdiction
        );
        (
            visit.case_link(request_ref.jurisdiction, request_ref.request),
            name,
        )
    };

    CasePage {
        shell: Shell::for_visit(visit, language.of(case::TITLE)),
        head: Head {
            case_number: mail.case_number.map(hex::encode),
            ..Head::new(visit, file, None)
        },
        mail_banner: MailBanner::new(language, mail),
        warning: warning(language, file),
        parts: parts(language, reply, asked, form.as_ref(), &mut sections),
        notes: notes
            .into_iter()
            .flatten()
            .map(|note| language.of(note))
            .collect(),
        judged_for: asked.earlier.iter().map(cite).collect(),
        authority_cases: visit
            .console
            .address(&format!("/cases?q={}", file.request.authority)),
        shows_rules: form.is_none() || !findings::is_for_committees(file),
        sections,
        days: facts::bars(language, &file.days),
        policies: findings::policies(language, file),
        disputes: events
            .iter()
            .rev()
            .filter(|event| event.is_dispute && form.is_some())
            .map(|event| format!("{} {}", event.who, event.what))
            .collect(),
        events,
        earlier: findings::earlier(&visit.console, language, file),
        earlier_notes: earlier_notes(language, reply),
        has_original: file
            .order
            .as_ref()
            .is_some_and(|order| !order.files.is_empty()),
        order: order_text(file),
        signed_answers: if has_decided {
            visit.session.signed_answers(file.request.id)
        } else {
            None
        },
        superseded_answers: visit.session.superseded_answers(file.request.id),
        form,
        obstacle: obstacle.or_else(|| {
            let taken_back = codes::obstacle(language, "taken-back");
            file.taken_back.then_some(taken_back)
        }),
        counts_from: own
            .and_then(|own| own.counts_from)
            .map(|from| facts::instant(language, from.0)),
        can_take_back: own.is_some(),
        can_reinstate: super::desk::statement::has_ending(&file.request),
    }
}

/// Returns the reason why the visitor cannot decide on the case, or `None` if they can.
fn obstacle(visit: &Visit, file: &CaseFile) -> Option<&'static str> {
    if let Some(word) = &file.now.obstacle {
        return Some(codes::obstacle(visit.language, word));
    }
    let can_decide = file.now.approve || file.now.refuse;
    match (can_decide, visit.can_sign()) {
        (true, true) => None,
        (true, false) => Some(codes::obstacle(visit.language, "no-passkey")),
        (false, _) => Some(codes::obstacle(visit.language, "not-in-review")),
    }
}

fn warning(language: Language, file: &CaseFile) -> Option<(&'static str, Explanation)> {
    let refusal = file.order.as_ref().and_then(|order| order.refusal.as_ref());
    match (&file.order_fault, refusal) {
        (_, Some(reason)) => Some((
            language.of(case::OTHER_ORDER),
            Explanation::with_detail(language.of(cases::OTHER_ORDER), reason),
        )),
        (Some(reason), None) => Some((
            language.of(case::ORDER_FAULT),
            Explanation::with_detail(language.of(cases::UNREADABLE_ORDER), reason),
        )),
        (None, None) => None,
    }
}

/// Returns the order's text, pretty-printed if it is valid JSON.
fn order_text(file: &CaseFile) -> Option<OrderText> {
    let order = file.order.as_ref()?;
    let text = order.text.as_ref()?;
    let value: Result<serde_json::Value, _> = serde_json::from_str(text);
    let spread = value.and_then(|value| serde_json::to_string_pretty(&value));
    Some(OrderText {
        text: spread.unwrap_or_else(|_| text.clone()),
        files: order.files.iter().map(ToString::to_string).collect(),
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_types::RequestState;

    use crate::testing::{CASE, World};

    #[tokio::test]
    async fn a_case_answers_what_a_lawyer_asks() {
        let world = World::new();
        let page = world.get(CASE, &world.cookie()).await.text;
        for (question, answer) in [
            ("who asks", "<dd>Amtsgericht Berlin (DE)</dd>"),
            (
                "in words",
                "Amtsgericht Berlin asks for the IP addresses linked to account-4711. The period runs from 20 Nov 2026, 18:00 UTC",
            ),
            ("by which law", "<dd>Regulation (EU) 2023/1543</dd>"),
            ("by which order", "<dd>European Production Order</dd>"),
            ("about whom", "<dd>account-4711</dd>"),
            ("what for", "sold goods that never existed (fraud"),
            (
                "how many",
                "<dd>12 IP address records and 2 phone number records</dd>",
            ),
            ("of which day", r#"<th scope="row">20 Nov 2026</th>"#),
            ("until when secret", "23 Jan 2027, 09:00 UTC</time>"),
            ("which rule is open", "For you to judge</b>"),
            (
                "who objects, and why",
                "<b>ben (Workflow committee, seat 2)</b> refused: it asks for too much",
            ),
            (
                "what is missing",
                "Workflow committee: 2 more approvals needed",
            ),
            ("who asked before", r#"href="/cases/FR/0909"#),
        ] {
            assert!(page.contains(answer), "{question}: {page}");
        }
    }

    #[tokio::test]
    async fn a_failed_lookup_is_never_shown_as_an_empty_result() {
        use serde_json::json;

        let sentences = [
            "DE has no other request on record",
            "Earlier requests in DE could not be checked",
            "Earlier requests in FR could not be checked",
            "Intake could not ask FR",
            "It is not known whether intake could ask",
        ];

        for (field, value, expected) in [
            ("earlier_missing", json!([]), &[0][..]),
            ("earlier_missing", json!(["DE"]), &[1]),
            ("earlier_missing", json!(["FR"]), &[0, 2]),
            ("unasked", json!(["FR"]), &[0, 3]),
            ("is_unasked_unknown", json!(true), &[0, 4]),
        ] {
            let world = World::new();
            *world.approver.fields.lock().expect("unpoisoned") =
                vec![("earlier", json!([])), (field, value)];

            let page = world.get(CASE, &world.cookie()).await.text;
            for (index, sentence) in sentences.iter().enumerate() {
                assert_eq!(
                    page.contains(sentence),
                    expected.contains(&index),
                    "{sentence}: {page}"
                );
            }
        }
    }

    #[tokio::test]
    async fn the_result_is_folded_away_unless_it_is_unusually_large() {
        let mut first_screens = Vec::new();
        for count in [0, 14, 1_000, 1_001] {
            let world = World::new();
            {
                let mut case = world.approver.case.lock().expect("unpoisoned");
                (case.request.count, case.request.phones) = (count, 0);
            }
            let found = &["DE"][..usize::from(count > 0)];
            let records = serde_json::json!([{"account": "ada", "found": found, "unknown": []}]);
            *world.approver.fields.lock().expect("unpoisoned") = vec![("records", records)];

            let page = world.get(CASE, &world.cookie()).await.text;
            let (first, folded) = page.split_once("id=\"more\"").expect("two parts");
            assert_eq!(first.contains("<dt>Records</dt>"), count > 1_000);
            assert_eq!(folded.contains("<dt>Records</dt>"), count <= 1_000);
            assert!(folded.contains("ada has ") && !first.contains("ada has "));
            assert!(!page.contains("data_not_held"));
            first_screens.push(first.matches("<dd>").count());
        }
        assert_eq!(first_screens[0], first_screens[1]);
    }

    #[tokio::test]
    async fn an_earlier_owner_is_shown_before_the_decision() {
        for (answer, shown) in [
            ("yes", "<dd>Yes. "),
            ("no", "<dd>No. "),
            ("unknown", "<dd>Unknown. "),
        ] {
            let world = World::new();
            *world.approver.fields.lock().expect("unpoisoned") =
                vec![("earlier_owner", answer.into())];
            let page = world.get(CASE, &world.cookie()).await.text;
            let (first, _) = page.split_once("id=\"more\"").expect("two parts");
            assert!(first.contains(shown), "{first}");
        }
    }

    #[tokio::test]
    async fn the_findings_and_all_questions_come_before_the_folded_facts() {
        let world = World::new();
        let page = world.get(CASE, &world.cookie()).await.text;
        let (first, folded) = page.split_once("id=\"more\"").expect("two parts");
        for text in [
            "<dd>account-4711</dd>",
            "<dd>Regulation (EU) 2023/1543</dd>",
            "23 Jan 2027, 09:00 UTC</time>",
            "<dt>Issued</dt>",
            "For you to judge</b>",
            "href=\"/cases/FR/0909",
            "value=\"refuse\"",
        ] {
            assert!(first.contains(text), "{text}: {first}");
        }

        assert_eq!(
            first.matches("value=\"yes\"").count(),
            4,
            "three judgements and R12"
        );
        assert!(
            !first.contains("id=\"all-yes\""),
            "this is no development cluster"
        );
        assert!(
            folded.contains("<dd>European Production Order</dd>") && !folded.contains(" open>")
        );
    }

    #[tokio::test]
    async fn the_committees_cannot_decide_while_the_panel_does() {
        let world = World::new();
        for (state, follows) in [
            (RequestState::InReview, "The committees can decide."),
            (
                RequestState::Refused,
                "<p>No rule stands against the request.</p>\n<p>",
            ),
            (RequestState::Escalated, "The rights panel decides first."),
        ] {
            {
                let mut case = world.approver.case.lock().expect("unpoisoned");
                case.request.state = state;
                let order = case.order.as_mut().expect("it came with its order");
                order.policies[0].follows = "review".to_owned();
            }

            let page = world.get(CASE, &world.cookie()).await.text;
            assert!(page.contains(follows), "{state}: {page}");
        }
    }
}

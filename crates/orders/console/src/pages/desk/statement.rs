//! Lets a clerk or caseworker sign a statement about a request. It offers a button for each fact
//! that they may state, and builds the exact statement to sign.

use axum::extract::multipart::{Multipart, MultipartRejection};
use axum::response::Response;
use bailiwick_answer::Language;
use bailiwick_api::console::CaseFile;
use bailiwick_api::desk::{OfRequest, OrderPackage, RequestDetail, SignerDetail, TaskKind};
use bailiwick_daemon::clock;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::case::{Awaited, Correction, PendingStep};
use bailiwick_envelope::order_ending::OrderEnding;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::ticket::OrderValidation;
use bailiwick_policy::emergency::paper_validation;
use bailiwick_policy::register::typed_contact_digest;
use bailiwick_types::RequestState;

use super::upload::{UploadedForm, receive};
use crate::page_error::PageError;
use crate::pages::sign::{SignatureOffer, SigningPrompt, Statement, offer, to_sign};
use crate::visit::{CasePath, Visit};
use crate::words::desk;
use crate::words::desk::facts::Fact;

/// A form with one button for each fact that the visitor can state.
pub(super) struct StateForm {
    /// The authority's contact, if the form is about a call-back.
    pub(super) contact: Option<String>,
    /// Whether the page offers the first fact for a signature, so that its button is folded away.
    pub(super) is_offered: bool,
    /// Whether the form needs a file upload with another authority's validation.
    pub(super) has_file: bool,
    /// The button for a validation on paper, which has a form of its own.
    pub(super) on_paper: Option<FactButton>,
    pub(super) buttons: Vec<FactButton>,
}

/// The button with which the visitor states one fact.
pub(super) struct FactButton {
    /// What the form sends if this button is pressed.
    pub(super) value: &'static str,
    pub(super) label: &'static str,
}

/// Builds the form for those of `facts` that the visitor may sign. Returns `None` if there are
/// none.
pub(super) fn state_form(
    visit: &Visit,
    detail: &RequestDetail,
    signer: &SignerDetail,
    facts: &[Fact],
) -> Option<StateForm> {
    // The person who entered a request must not state the authority's answer, or they could confirm
    // an order that they forged.
    let has_entered_request = detail.entered_by == visit.person;
    let can_state = |fact: &&Fact| {
        let has_right = signer.states.iter().any(|word| word == fact.word());
        let is_right_person = match fact {
            Fact::Transcribed => has_entered_request,
            _ => !(has_entered_request && fact.is_answer()),
        };
        signer.ready && has_right && is_right_person
    };

    let facts: Vec<Fact> = facts.iter().filter(can_state).copied().collect();
    let is_call = facts.contains(&Fact::Confirmed);
    let has_file = facts.contains(&Fact::Validated);
    let button = |fact: &Fact| FactButton {
        value: fact.value(),
        label: fact.text(visit.language),
    };

    (!facts.is_empty()).then(|| StateForm {
        contact: is_call.then(|| detail.contact.clone().unwrap_or_default()),
        is_offered: false,
        has_file,
        on_paper: has_file.then(|| button(&Fact::ValidatedOnPaper)),
        buttons: facts.iter().map(button).collect(),
    })
}

/// Returns the facts that a person can state about a request after doing a to-do item of this kind,
/// such as a call-back.
pub(super) fn facts_of(kind: TaskKind, awaited: Option<&PendingStep>) -> &'static [Fact] {
    let takes_call = matches!(
        awaited,
        Some(PendingStep::Correction(Correction::OrderOrCallBack, _))
    );
    match kind {
        TaskKind::CallBack => &[Fact::Confirmed, Fact::Denied],
        // A second call-back is needed if some approvers did not accept the first.
        TaskKind::Correction if takes_call => &[Fact::Confirmed, Fact::Denied],
        TaskKind::Transcription => &[Fact::Transcribed],
        TaskKind::Notification => &[Fact::Notified],
        TaskKind::Clearance => &[Fact::Cleared, Fact::Objected],
        TaskKind::Validation => &[Fact::Validated],
        TaskKind::Correction | TaskKind::Signature | TaskKind::Panel | TaskKind::Letter => &[],
    }
}

/// Returns the facts that can be stated about a request in its current state, even if nothing on
/// the clerks' to-do list asks for them.
pub(super) fn facts_in(detail: &RequestDetail) -> Vec<Fact> {
    let steps = detail.steps();
    let facts: &[Fact] = match detail.state {
        state if state.is_open() => &[Fact::Withdrawn, Fact::Annulled],
        RequestState::Closed => &[Fact::Annulled],
        // A typed order has this as its next step. A signed one needs it only if a target is
        // doubtful.
        RequestState::NoData if !steps.contains(&PendingStep::Comparison) => {
            &[Fact::NoticeSettled, Fact::Compared]
        }
        state if state.is_disclosed() => &[Fact::NoticeSettled, Fact::Annulled, Fact::Objected],
        _ => &[Fact::NoticeSettled],
    };

    let is_notice_settled = detail
        .case
        .iter()
        .flat_map(|case| &case.statements)
        .any(|said| said.what == Fact::NoticeSettled.word());

    let is_secret = |step: &PendingStep| matches!(step, PendingStep::Action(Awaited::Secrecy(_)));

    // A search discloses nothing to the authority, so there is no user to notify.
    let is_search = detail.purpose == Purpose::Search;
    let hides_notice_button = is_search || is_notice_settled || steps.iter().any(is_secret);
    facts
        .iter()
        .filter(|fact| !(hides_notice_button && **fact == Fact::NoticeSettled))
        .copied()
        .chain(has_ending(detail).then_some(Fact::Reinstated))
        .collect()
}

/// `POST /requests/{jurisdiction}/{request}/state`: shows the statement that is about to be signed.
pub(crate) async fn review(
    visit: Visit,
    CasePath(request_ref): CasePath,
    form: Result<Multipart, MultipartRejection>,
) -> Result<Response, PageError> {
    let sent = receive(form).await?;
    let pressed = sent.fields.get("what").map_or("", String::as_str);
    let fact = Fact::of_button(pressed).ok_or(PageError::Malformed)?;
    let contact = sent.fields.get("contact").map_or("", |typed| typed.trim());
    let detail: RequestDetail = visit.read(&request_ref).await?;
    let what = parse_statement(fact, contact, &sent, &detail)?;
    let (shown, statement) = describe(&visit, request_ref, &detail, what, fact, contact);
    Ok(to_sign(&visit, request_ref, shown, statement))
}

/// `POST /cases/{jurisdiction}/{request}/reinstate`: shows the statement with which a reviewer
/// revokes the ending of the request's order.
pub(crate) async fn reinstate(
    visit: Visit,
    CasePath(request_ref): CasePath,
) -> Result<Response, PageError> {
    let file: CaseFile = visit.read(&request_ref).await?;
    let (what, fact) = (Stated::Reinstated, Fact::Reinstated);
    let (shown, statement) = describe(&visit, request_ref, &file.request, what, fact, "");
    Ok(to_sign(&visit, request_ref, shown, statement))
}

/// Returns whether a statement has ended the request's order, even if that was revoked. Only the
/// approvers know whether a revocation counts.
pub(crate) fn has_ending(detail: &RequestDetail) -> bool {
    let endings = [Fact::Withdrawn, Fact::Annulled, Fact::Objected].map(Fact::word);
    detail
        .case
        .iter()
        .flat_map(|case| &case.statements)
        .any(|said| endings.contains(&said.what.as_str()))
}

/// Offers a statement for a signature on the case's page: that the request's order was typed
/// correctly, or else that the authority has confirmed it at the contact that was `called`.
pub(super) fn offer_here(
    visit: &Visit,
    request_ref: OfRequest,
    detail: &RequestDetail,
    called: Option<&str>,
) -> SignatureOffer {
    let (what, fact) = match called.map(typed_contact_digest) {
        None => (Stated::Transcribed, Fact::Transcribed),
        Some(contact) => (
            Stated::CalledBack {
                contact,
                confirmed: true,
            },
            Fact::Confirmed,
        ),
    };
    let (shown, statement) = describe(
        visit,
        request_ref,
        detail,
        what,
        fact,
        called.unwrap_or_default(),
    );
    offer(visit, request_ref, shown, statement)
}

/// Builds the visitor's statement of `what`, and the texts that describe it.
fn describe(
    visit: &Visit,
    request_ref: OfRequest,
    detail: &RequestDetail,
    what: Stated,
    fact: Fact,
    contact: &str,
) -> (SigningPrompt, Statement) {
    let shown = SigningPrompt {
        title: visit.say(desk::SIGN_STATEMENT),
        sentence: describe_in_sentence(visit, detail, &what, fact, contact),
        consequences: consequences(visit.language, fact, detail),
        answers: String::new(),
    };
    let subject = match &detail.case {
        Some(case) if what.is_about_order() => OrderEnding::subject(case.order),
        _ => request_ref.request,
    };
    let unsigned = CaseStatement::unsigned(subject, what, visit.person.clone(), clock::now());
    (shown, Statement::Case(unsigned))
}

fn parse_statement(
    fact: Fact,
    contact: &str,
    sent: &UploadedForm,
    detail: &RequestDetail,
) -> Result<Stated, PageError> {
    let contact_digest = || match contact {
        "" => Err(PageError::Malformed),
        _ => Ok(typed_contact_digest(contact)),
    };

    Ok(match fact {
        Fact::Confirmed | Fact::Denied => Stated::CalledBack {
            contact: contact_digest()?,
            confirmed: fact == Fact::Confirmed,
        },
        Fact::Notified => Stated::Notified,
        Fact::Cleared => Stated::EnforcingCleared,
        Fact::Objected => Stated::EnforcingObjected,
        Fact::Validated => {
            let validation = sent.files.first().and_then(|file| parse_validation(file));
            Stated::Validated(Box::new(validation.ok_or(PageError::NoValidation)?))
        }
        Fact::ValidatedOnPaper => {
            let (validator, case) = sent
                .fields
                .get("validator")
                .and_then(|typed| typed.trim().parse().ok())
                .zip(detail.case.as_ref())
                .ok_or(PageError::NoValidator)?;
            let contact = contact_digest()?;
            Stated::Validated(Box::new(paper_validation(validator, case.order, contact)))
        }
        Fact::Annulled => Stated::Annulled,
        Fact::NoticeSettled => Stated::NoticeSettled,
        Fact::Withdrawn => Stated::Withdrawn,
        Fact::Reinstated => Stated::Reinstated,
        Fact::Transcribed | Fact::Compared => Stated::Transcribed,
    })
}

/// Parses another authority's validation, given either within the order's file or alone in
/// hexadecimal.
fn parse_validation(file: &[u8]) -> Option<OrderValidation> {
    let text = std::str::from_utf8(file).ok()?;
    let signed = match serde_json::from_str::<OrderPackage>(text) {
        Ok(package) => package.validation?,
        Err(_) => text.to_owned(),
    };
    OrderValidation::from_bytes(&hex::decode(signed.trim()).ok()?).ok()
}

/// Describes the statement to be signed, including the contact that was called or the authority
/// that validated the order.
fn describe_in_sentence(
    visit: &Visit,
    detail: &RequestDetail,
    what: &Stated,
    fact: Fact,
    contact: &str,
) -> String {
    let text = fact.text(visit.language);
    let text = match what {
        Stated::CalledBack { .. } => format!("{text} ({contact})"),
        Stated::Validated(validation) if fact == Fact::ValidatedOnPaper => {
            let validator = visit.console.authority(&validation.authority);
            format!("{text} ({validator}, {contact})")
        }
        Stated::Validated(validation) => {
            format!(
                "{text} ({})",
                visit.console.authority(&validation.authority)
            )
        }
        _ => text.to_owned(),
    };

    let authority = visit.console.authority(&detail.authority);
    desk::you_state(visit.language, &authority, &detail.reference, &text)
}

fn consequences(language: Language, fact: Fact, detail: &RequestDetail) -> Vec<String> {
    // If a request has just ended without records, the approvers may not yet have logged how long
    // its order is secret.
    let is_unread = detail
        .case
        .as_ref()
        .is_some_and(|case| case.assessments.is_empty());
    let line = match fact {
        Fact::Denied | Fact::Objected => language.of(desk::ENDS),
        Fact::Annulled | Fact::Withdrawn => language.of(desk::ENDS_ORDER),
        Fact::Reinstated => language.of(desk::REINSTATES),
        Fact::Confirmed | Fact::Notified | Fact::Cleared | Fact::Transcribed => {
            language.of(desk::LOOK_AGAIN)
        }
        Fact::NoticeSettled if is_unread => language.of(desk::UNREAD),
        Fact::Validated | Fact::ValidatedOnPaper | Fact::NoticeSettled | Fact::Compared => {
            return Vec::new();
        }
    };

    vec![line.to_owned()]
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use bailiwick_envelope::SigningKey;
    use bailiwick_types::{Digest, Timestamp};

    use super::*;
    use crate::pages::sign::TIMES;
    use crate::testing::desk::Desk;
    use crate::testing::{TICKET, World, name, request};

    const REQUEST: &str =
        "/requests/DE/0101010101010101010101010101010101010101010101010101010101010101";
    const CONTACT: &str = "+49 30 1234567";

    /// Creates a mock desk at which every user may sign every statement.
    fn desk() -> Arc<Desk> {
        let desk = Desk::default();
        *desk.signer.lock().expect("unpoisoned") = Some(SignerDetail {
            ready: true,
            seat: None,
            states: Stated::KNOWN_WORDS
                .iter()
                .map(|word| (*word).to_owned())
                .collect(),
        });
        Arc::new(desk)
    }

    fn validation() -> OrderValidation {
        let key = SigningKey::from_bytes(&[9; 32]);
        OrderValidation::sign(
            name("landgericht-berlin"),
            Digest([5; 32]),
            Timestamp(1),
            &key,
        )
    }

    #[tokio::test]
    async fn a_click_states_that_the_authority_was_called() {
        let desk = desk();
        let world = World::at(&desk);
        let ada = world.cookie();
        let page = world.get(REQUEST, &ada).await;
        let contact = format!("value=\"{CONTACT}\"");
        let is_asked = page.text.contains(&contact) && page.text.contains(r#"value="confirmed""#);
        assert!(
            is_asked && !page.text.contains("bailiwick request state"),
            "{}",
            page.text
        );

        let fields = [("contact", CONTACT), ("what", "confirmed")];
        let form = format!("{REQUEST}/state");
        let page = world.upload(&form, &fields, &[], &ada).await;
        let sentence = "For the request from Amtsgericht Berlin (2026/4711), you state: “The authority has confirmed the order by phone (+49 30 1234567).”";
        assert!(page.text.contains(sentence), "{}", page.text);

        let signed = world.sign_here(REQUEST, &page, &ada).await;
        let next = world.get(signed.location(), &ada).await.text;
        assert!(
            signed.location() != REQUEST && next.contains("your next task"),
            "{next}"
        );

        let taken = desk.statements.lock().expect("unpoisoned").clone();
        let [statement] = &taken[..] else {
            panic!("{} statements", taken.len());
        };
        assert_eq!(statement.verify(), Ok(()));
        assert_eq!(statement.by, name("ada"));

        let logged = "Your statement is logged";
        assert!(world.get(REQUEST, &ada).await.text.contains(logged));
    }

    #[tokio::test]
    async fn an_unconfirmed_statement_is_sent_again_without_a_second_signature() {
        let desk = desk();
        let world = World::at(&desk);
        let ada = world.cookie();
        let form = format!("{REQUEST}/state");
        let fields = [("what", "notified")];
        let page = world.upload(&form, &fields, &[], &ada).await;

        *desk.drops_confirmations.lock().expect("unpoisoned") = true;
        let page = world.sign_here(REQUEST, &page, &ada).await;
        let again = format!("{REQUEST}/again");
        assert!(page.text.contains(&again), "{}", page.text);

        *desk.drops_confirmations.lock().expect("unpoisoned") = false;
        let ticket = page.value(TICKET);
        let fields = [("ticket", ticket.as_str())];
        assert_eq!(world.post(&again, &fields, &ada).await.location(), REQUEST);

        let taken = desk.statements.lock().expect("unpoisoned").clone();
        assert_eq!(taken.len(), usize::from(TIMES) + 1);
        assert!(taken.iter().all(|statement| *statement == taken[0]));
    }

    #[tokio::test]
    async fn each_button_signs_its_fact() {
        let desk = desk();
        let world = World::at(&desk);
        let ada = world.cookie();
        let signed = hex::encode(validation().to_bytes());
        let contact = typed_contact_digest(CONTACT);
        let called = |confirmed| Stated::CalledBack { contact, confirmed };
        let order = request().case.expect("an order").order;
        let on_paper = paper_validation(name("landgericht-berlin"), order, contact);

        for (button, stated) in [
            ("validated-on-paper", Stated::Validated(Box::new(on_paper))),
            ("confirmed", called(true)),
            ("denied", called(false)),
            ("notified", Stated::Notified),
            ("enforcing-cleared", Stated::EnforcingCleared),
            ("enforcing-objected", Stated::EnforcingObjected),
            ("validated", Stated::Validated(Box::new(validation()))),
            ("annulled", Stated::Annulled),
            ("notice-settled", Stated::NoticeSettled),
            ("withdrawn", Stated::Withdrawn),
            ("reinstated", Stated::Reinstated),
            ("transcribed", Stated::Transcribed),
            ("compared", Stated::Transcribed),
        ] {
            let fields = [
                ("contact", CONTACT),
                ("validator", "landgericht-berlin"),
                ("what", button),
            ];

            let form = format!("{REQUEST}/state");
            let page = world
                .upload(&form, &fields, &[signed.as_bytes()], &ada)
                .await;
            world.sign_here(REQUEST, &page, &ada).await;

            let taken = desk.statements.lock().expect("unpoisoned").pop();
            let taken = taken.expect("a statement");
            let is_about_order = taken.request == OrderEnding::subject(order);
            let ends_order = ["annulled", "withdrawn", "reinstated"].contains(&button);
            assert_eq!((taken.what, is_about_order), (stated, ends_order));
        }
    }

    /// If no approver has logged how long an order is secret, vaults of earlier releases accept any
    /// statement that it no longer is.
    #[test]
    fn ending_secrecy_of_an_unread_order_shows_a_warning() {
        let mut detail = request();
        let told =
            |detail: &RequestDetail| consequences(Language::English, Fact::NoticeSettled, detail);
        assert_eq!(told(&detail), [Language::English.of(desk::UNREAD)]);
        detail.case = None;
        assert!(told(&detail).is_empty(), "it has no order");
    }

    #[tokio::test]
    async fn search_offers_no_notice_statement() {
        let world = World::at(&desk());
        let ada = world.cookie();
        let told = Fact::NoticeSettled.text(Language::English);
        for (request, has_button) in [("02", true), ("04", false)] {
            let path = format!("/requests/DE/{}", request.repeat(32));
            let page = world.get(&path, &ada).await;
            assert_eq!(page.text.contains(told), has_button, "{}", page.text);
        }
    }

    #[tokio::test]
    async fn incomplete_statement_is_rejected_before_signing() {
        let world = World::at(&desk());
        let ada = world.cookie();
        let form = format!("{REQUEST}/state");
        for (button, status) in [
            ("confirmed", 400),
            ("denied", 400),
            ("validated-on-paper", 400),
            ("approve", 400),
            ("", 400),
            ("validated", 422),
        ] {
            let fields = [
                ("contact", " "),
                ("validator", "landgericht-berlin"),
                ("what", button),
            ];
            let page = world.upload(&form, &fields, &[b"a scan"], &ada).await;
            assert_eq!(page.status, status, "{button}: {}", page.text);
        }
    }

    #[test]
    fn buttons_follow_what_a_request_waits_for() {
        let by = Timestamp(1_800_000_000_000_000);
        let offers_call = |lacking: Correction| {
            facts_of(
                TaskKind::Correction,
                Some(&PendingStep::Correction(lacking, by)),
            )
            .contains(&Fact::Confirmed)
        };
        assert!(offers_call(Correction::OrderOrCallBack));
        assert!(!offers_call(Correction::Order));

        let offers_notice = |awaited: Awaited| {
            let mut detail = request();
            detail.state = RequestState::Delivered;
            detail.purpose = Purpose::Identify;
            detail.case = None;
            detail.set_steps(&[awaited.into()]);
            facts_in(&detail).contains(&Fact::NoticeSettled)
        };
        assert!(offers_notice(Awaited::Notice));
        assert!(!offers_notice(Awaited::Secrecy(by)));
    }
}

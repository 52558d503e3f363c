//! Prepares a reviewer's decision, or the taking back of one, for signing. It obtains the exact
//! statement to sign, and describes it to the reviewer.

use axum::response::Response;
use bailiwick_answer::Language;
use bailiwick_api::console::{CaseFile, Prepared, ToPrepare};
use bailiwick_api::desk::OfRequest;
use bailiwick_casework::lookup::CaseReply;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::approval::{ApprovalStatement, Decision, checklist_digest};
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::second_look::{LookAction, SecondLookStatement};

use super::case::earlier_answers::{self, Questionnaire};
use super::case::facts;
use super::case::links::questions_asked;
use super::case::{Answers, Question, incomplete};
use super::sign::{SigningPrompt, Statement, path_of, to_sign};
use crate::page_error::PageError;
use crate::session::SignedAction;
use crate::visit::{CasePath, Fields, Visit};
use crate::words::decide::DecisionSummary;
use crate::words::{codes, decide};

/// `POST /cases/{jurisdiction}/{request}/review`: shows the decision that is about to be signed. If
/// input is missing, shows the case again instead.
pub(crate) async fn review(
    visit: Visit,
    CasePath(request_ref): CasePath,
    Fields(answers): Fields<Answers>,
) -> Result<Response, PageError> {
    let draft = answers.draft();
    visit.session.keep_draft(request_ref.request, draft.clone());
    let reply: CaseReply = visit.read(&request_ref).await?;
    let (asked, citations) = if answers.is_checklist() {
        let further = questions_asked(reply.file.request.purpose, &reply.links);
        (Question::checklist(further), String::new())
    } else {
        let asked = Questionnaire::new(&visit, &reply, &draft).await;
        (asked.questions(), asked.citations())
    };

    let (decision, text) = match answers.decided(reply.file.now.panel, &asked, &citations)? {
        Ok(decided) => decided,
        Err(open) => return Ok(incomplete(&visit, &request_ref, reply, &open).await),
    };

    let statement = prepare(&visit, &request_ref, decision, &text).await?;
    earlier_answers::note(&visit, request_ref, &reply);
    let file = reply.file;
    let shown = SigningPrompt {
        title: visit.say(decide::TITLE),
        sentence: describe_in_sentence(&visit, &file, decision),
        consequences: consequences(visit.language, &file, decision),
        answers: text,
    };
    Ok(to_sign(
        &visit,
        request_ref,
        shown,
        Statement::Decision(statement),
    ))
}

/// `POST /cases/{jurisdiction}/{request}/take-back`: shows the statement with which the reviewer
/// takes back their own decision.
pub(crate) async fn take_back(
    visit: Visit,
    CasePath(request_ref): CasePath,
) -> Result<Response, PageError> {
    let file: CaseFile = visit.read(&request_ref).await?;
    let path = format!(
        "{}/{}",
        visit.upstream_path(&request_ref),
        path_of(SignedAction::TakenBack)
    );
    let prepared: Prepared = visit.get(&path).await?;
    let bytes = hex::decode(&prepared.statement).unwrap_or_default();
    let statement = SecondLookStatement::from_bytes(&bytes)
        .ok()
        .filter(|statement| {
            (statement.request, statement.action) == (request_ref.request, LookAction::TakeBack)
                && statement.challenge() == prepared.challenge
        })
        .ok_or_else(other_statement)?;

    let request = &file.request;
    let authority = visit.console.authority(&request.authority);
    let shown = SigningPrompt {
        title: visit.say(decide::TAKE_BACK_TITLE),
        sentence: decide::take_back(visit.language, &authority, &request.reference),
        consequences: vec![visit.say(decide::TAKEN_BACK).to_owned()],
        answers: String::new(),
    };
    Ok(to_sign(
        &visit,
        request_ref,
        shown,
        Statement::SecondLook(statement),
    ))
}

/// Asks the approver for the statement to sign, and checks that it matches the decision that the
/// page will describe.
async fn prepare(
    visit: &Visit,
    request_ref: &OfRequest,
    decision: Decision,
    text: &str,
) -> Result<ApprovalStatement, PageError> {
    let asked = ToPrepare {
        decision: decision.as_str().to_owned(),
        checklist: checklist_digest(text),
    };
    let path = format!("{}/prepared", visit.upstream_path(request_ref));
    let prepared: Prepared = visit.post(&path, &asked).await?;
    let bytes = hex::decode(&prepared.statement).unwrap_or_default();

    match ApprovalStatement::from_bytes(&bytes) {
        Ok(statement)
            if statement.request == request_ref.request
                && statement.decision == decision
                && statement.checklist == asked.checklist
                && statement.challenge() == prepared.challenge =>
        {
            Ok(statement)
        }
        _ => Err(other_statement()),
    }
}

fn other_statement() -> PageError {
    tracing::error!("the approver has prepared another statement than it was asked for");
    PageError::Away
}

fn describe_in_sentence(visit: &Visit, file: &CaseFile, decision: Decision) -> String {
    let request = &file.request;
    let records =
        crate::words::case::records_to_approve(visit.language, request.count, request.phones);
    let authority = visit.console.authority(&request.authority);
    let targets = file.order.as_ref().map_or(0, |order| order.accounts.len());
    let asked = DecisionSummary {
        authority: &authority,
        reference: &request.reference,
        recipient: request.recipient.as_str(),
        records: &records,
        // One number or address can lead to several accounts.
        accounts: facts::request(file).map_or(targets, |request| request.subject_count()),
    };
    describe_decision(visit.language, decision, request.purpose, &asked)
}

/// Describes a decision in the sentence that the reviewer reads before signing.
pub(super) fn describe_decision(
    language: Language,
    decision: Decision,
    purpose: Purpose,
    asked: &DecisionSummary<'_>,
) -> String {
    match decision {
        Decision::Approve if purpose == Purpose::Search => decide::approve_search(language, asked),
        Decision::Approve => decide::approve(language, asked),
        Decision::Refuse(code) => {
            decide::refuse(language, asked, codes::refusal_of(language, code))
        }
    }
}

/// Lists the consequences of a decision, the most important first.
fn consequences(language: Language, file: &CaseFile, decision: Decision) -> Vec<String> {
    let now = &file.now;
    let mut lines = vec![language.of(decide::IS_FINAL).to_owned()];
    if decision != Decision::Approve {
        if now.panel {
            lines.push(language.of(decide::TO_PANEL).to_owned());
        }
        if now.needed > 0 {
            lines.push(decide::others(language, now.needed, now.left));
        }
    }

    lines
}

#[cfg(test)]
mod tests {
    use bailiwick_api::console::OwnDecision;
    use bailiwick_envelope::approval::RefusalCode;
    use bailiwick_policy::checklist::{QUESTIONS, objection};

    use super::super::sign::TIMES;
    use super::super::signed_answers::FOLDER;
    use super::*;
    use crate::testing::{CASE, OBJECTION, Page, TICKET, World};

    /// Submits a case's form with the given number of answers filled in.
    async fn review(world: &World, answers: usize, decision: [(&str, &str); 2], ada: &str) -> Page {
        world.review(CASE, answers, decision, ada).await
    }

    async fn sign(world: &World, page: &Page, ada: &str) -> Page {
        world.sign_here(CASE, page, ada).await
    }

    /// Returns the path of the second case in the mock's queue.
    fn next_case() -> String {
        CASE.replace("01", "02")
    }

    #[tokio::test]
    async fn the_next_case_that_waits_for_the_reviewer_opens_after_a_decision() {
        let world = World::new();
        let ada = world.cookie();
        let approve = [("decision", "approve"), ("reason", "")];
        let decide = async || {
            let page = review(&world, QUESTIONS.len(), approve, &ada).await;
            sign(&world, &page, &ada).await.location().to_owned()
        };

        let queue = &world.approver.queue;
        queue.lock().expect("unpoisoned").requests[1]
            .undecided
            .clear();

        let third = CASE.replace("01", "03");
        assert_eq!(decide().await, third);

        let case = &world.approver.case;
        let show = |byte| case.lock().expect("unpoisoned").request.id.0 = [byte; 32];
        show(3);

        let page = world.get(&third, &ada).await.text;
        let back = format!("<a href=\"{CASE}\" rel=\"prev\">Amtsgericht Berlin, 2026/4711</a>");
        assert!(
            page.contains(&back) && !page.contains("\" checked"),
            "{page}"
        );
        assert!(!world.get(&third, &ada).await.text.contains(&back), "once");

        show(1);
        queue.lock().expect("unpoisoned").requests.truncate(1);
        assert_eq!(decide().await, CASE, "no other case waits");
    }

    #[tokio::test]
    async fn a_click_decides() {
        let world = World::new();
        let ada = world.cookie();
        let approve = [("decision", "approve"), ("reason", "")];
        let page = review(&world, QUESTIONS.len(), approve, &ada).await;
        let sentence = "You approve the disclosure of any matching records of 1 account to desk-1";
        assert!(page.text.contains(sentence), "{}", page.text);
        assert_eq!(sign(&world, &page, &ada).await.location(), next_case());

        let taken = world.approver.decisions.lock().expect("unpoisoned").clone();
        let [approval] = &taken[..] else {
            panic!("{} decisions", taken.len());
        };
        assert_eq!(approval.verify(), Ok(()));

        // The reviewer's download and the console's copy for auditors both have the logged digest.
        let text = world.get(&format!("{CASE}/answers"), &ada).await.text;
        let bare = QUESTIONS
            .map(|question| format!("{question} yes\n"))
            .concat();
        assert!(text.starts_with(&bare), "{text}");
        assert_eq!(approval.statement.checklist, checklist_digest(&text));
        assert_ne!(approval.statement.checklist, checklist_digest(&bare));

        let mut kept = std::fs::read_dir(world.data().join(FOLDER)).expect("a folder");
        let kept = kept.next().expect("a file").expect("a file").path();
        assert_eq!(std::fs::read_to_string(kept).expect("a text"), text);
        assert_eq!(approval.statement.decision, Decision::Approve);

        let logged = "Your decision is logged";
        assert!(world.get(CASE, &ada).await.text.contains(logged));
        assert!(!world.get(CASE, &ada).await.text.contains(logged), "once");

        let again = sign(&world, &page, &ada).await;
        assert_eq!(again.location(), CASE, "the same form leads to its result");
        assert!(world.get(CASE, &ada).await.text.contains(logged));
        let taken = world.approver.decisions.lock().expect("unpoisoned").len();
        assert_eq!(taken, 1);
    }

    #[tokio::test]
    async fn a_rejected_decision_replaces_no_answers_and_leaves_none() {
        let world = World::new();
        let ada = world.cookie();
        let approve = [("decision", "approve"), ("reason", "")];
        let answers = async || world.get(&format!("{CASE}/answers"), &ada).await;
        let files = || std::fs::read_dir(world.data().join(FOLDER)).map_or(0, Iterator::count);
        let reject = |is_rejected| {
            *world.approver.has_decided.lock().expect("unpoisoned") = is_rejected;
        };

        // The outcome is unknown at first, and the decision is rejected when it is sent again.
        *world.approver.silent.lock().expect("unpoisoned") = crate::pages::sign::TIMES;
        let page = review(&world, QUESTIONS.len(), approve, &ada).await;
        let ticket = sign(&world, &page, &ada)
            .await
            .value(crate::testing::TICKET);
        assert_eq!(files(), 1);
        reject(true);
        let fields = [("ticket", ticket.as_str())];
        let refused = world.post(&format!("{CASE}/again"), &fields, &ada).await;
        assert!(
            refused.text.contains(&format!("href=\"{CASE}\"")),
            "{}",
            refused.text
        );
        assert_eq!((answers().await.status.as_u16(), files()), (404, 0));

        // Two tabs have prepared a decision each.
        reject(false);
        let first = review(&world, QUESTIONS.len(), approve, &ada).await;
        let second = review(&world, QUESTIONS.len(), approve, &ada).await;
        sign(&world, &first, &ada).await;
        let signed = answers().await.text;
        reject(true);
        assert_eq!(sign(&world, &second, &ada).await.status, 409);
        assert_eq!((answers().await.text, files()), (signed.clone(), 1));

        // The first decision is taken back, and another is logged.
        reject(false);
        let third = review(&world, QUESTIONS.len(), approve, &ada).await;
        sign(&world, &third, &ada).await;
        world.approver.case.lock().expect("unpoisoned").now.obstacle = Some("decided".to_owned());
        let page = world.get(CASE, &ada).await.text;
        for text in [signed, answers().await.text] {
            let salt = text.lines().last().expect("a salt");
            assert_eq!(page.matches(salt).count(), 1, "{page}");
        }
    }

    #[tokio::test]
    async fn a_no_blocks_an_approval() {
        let world = World::new();
        let ada = world.cookie();
        let names = world.get(CASE, &ada).await.questions();
        assert_eq!(names.len(), 4);

        for name in &names {
            for (answer, error) in [("no", "You answered no"), ("x", "1 is missing")] {
                let fields: Vec<(&str, &str)> = names
                    .iter()
                    .map(|field| (field.as_str(), if field == name { answer } else { "yes" }))
                    .chain([("n-genuine", "It is <forged>"), ("decision", "approve")])
                    .collect();
                let page = world.post(&format!("{CASE}/review"), &fields, &ada).await;
                assert_eq!(page.status, 422);

                let is_told = page.text.contains(&format!("href=\"#{name}\""))
                    && page.text.contains(error)
                    && page.text.contains("It is &#60;forged&#62;</textarea>");
                assert!(is_told, "{}", page.text);
            }
        }
    }

    #[tokio::test]
    async fn an_objection_needs_a_reason_that_goes_to_the_panel() {
        let world = World::new();
        let ada = world.cookie();
        let refuse = [("decision", "refuse"), ("reason", "overbroad")];
        let page = world.post(&format!("{CASE}/review"), &refuse, &ada).await;
        let is_asked = page.text.contains("href=\"#objection\"")
            && page.text.contains("value=\"overbroad\" selected");
        assert!(page.status == 422 && is_asked, "{}", page.text);

        sign(&world, &review(&world, 1, refuse, &ada).await, &ada).await;
        let logged = world.approver.decisions.lock().expect("unpoisoned")[0].clone();
        let sent = world.approver.objections.lock().expect("unpoisoned").take();
        let sent = sent.expect("the approver has a key");
        assert_eq!(objection(&sent[0]), OBJECTION);
        assert_eq!(checklist_digest(&sent[0]), logged.statement.checklist);
        assert!(
            !world.data().join(FOLDER).exists(),
            "the reason is not on disk"
        );

        // The approver now lacks the panel's key. The objection still counts.
        sign(&world, &review(&world, 1, refuse, &ada).await, &ada).await;
        let page = world.get(CASE, &ada).await.text;
        assert!(
            page.contains("logged, but its reason was not sent"),
            "{page}"
        );
    }

    /// Approving a search discloses nothing. The committees decide on the subject's records in a
    /// later request.
    #[tokio::test]
    async fn a_search_is_not_signed_as_a_disclosure() {
        let world = World::new();
        let ada = world.cookie();
        let case = &world.approver.case;
        case.lock().expect("unpoisoned").request.purpose = Purpose::Search;
        let page = world.get(CASE, &ada).await;
        assert!(
            page.text.contains("None: this only finds out"),
            "{}",
            page.text
        );
        let approve = [("decision", "approve"), ("reason", "")];
        let page = review(&world, QUESTIONS.len() + 1, approve, &ada).await;
        let sentence = "You approve that desk-1 finds out who used the phone numbers";
        assert!(page.text.contains(sentence), "{}", page.text);
        assert!(!page.text.contains("You approve the disclosure"));
    }

    /// A reviewer who missed a question gets the form back with the other answers kept.
    #[tokio::test]
    async fn an_open_question_goes_back_with_the_answers() {
        let world = World::new();
        let ada = world.cookie();
        let approve = [("decision", "approve"), ("reason", "")];
        assert_eq!(review(&world, 12, approve, &ada).await.status, 422);

        let fields = [approve[0], ("q-genuine", "yes"), ("q-matches", "yes")];
        let page = world.post(&format!("{CASE}/review"), &fields, &ada).await;
        assert_eq!(page.status, 422);
        assert!(
            page.text
                .contains("An approval needs an answer to every question. 2 are missing.")
        );
        assert_eq!(page.text.matches(r#"value="yes" checked"#).count(), 2);
        assert_eq!(page.text.matches("autofocus").count(), 1);

        let refuse = [("decision", "refuse"), ("reason", "")];
        let page = review(&world, 0, refuse, &ada).await;
        assert!(
            page.text
                .contains(r##"<a href="#reason">A refusal needs a reason."##),
            "{}",
            page.text
        );
    }

    #[tokio::test]
    async fn a_refusal_says_what_it_means() {
        let world = World::new();
        let ada = world.cookie();
        let refuse = [("decision", "refuse"), ("reason", "overbroad")];
        let page = review(&world, 1, refuse, &ada).await;
        for text in [
            "Your reason: it asks for too much.",
            "The rights panel decides first",
            "it is refused at once",
        ] {
            assert!(page.text.contains(text), "{text}: {}", page.text);
        }
        sign(&world, &page, &ada).await;
        let taken = world.approver.decisions.lock().expect("unpoisoned");
        let decision = taken[0].statement.decision;
        assert_eq!(decision, Decision::Refuse(RefusalCode::Overbroad));
    }

    /// The page shows when an approval starts to count, and can take it back. A lost response from
    /// the approver does no harm.
    #[tokio::test]
    async fn a_click_takes_a_decision_back() {
        let world = World::new();
        let ada = world.cookie();
        {
            let mut case = world.approver.case.lock().expect("unpoisoned");
            case.now.obstacle = Some("decided".to_owned());
            case.own = Some(OwnDecision {
                decision: "approve".to_owned(),
                counts_from: Some(case.request.received_at),
            });
        }

        let page = world.get(CASE, &ada).await;
        let counts =
            "Your approval counts from <time class=\"at\" datetime=\"2026-11-23T09:00:00Z\">";
        let is_told = page.text.contains(counts) && page.text.contains("“bailiwick review look”");
        assert!(is_told, "{}", page.text);

        let action = format!("{CASE}/take-back");
        assert!(page.text.contains(&format!("action=\"{action}\"")));
        let page = world.post(&action, &[], &ada).await;
        let sentence =
            "You take back your decision on the request from Amtsgericht Berlin (2026/4711).";
        assert!(page.text.contains(sentence), "{}", page.text);

        *world.approver.silent.lock().expect("unpoisoned") = 1;
        assert_eq!(sign(&world, &page, &ada).await.location(), CASE);
        let looks = world.approver.looks.lock().expect("unpoisoned").clone();
        let [look, again] = &looks[..] else {
            panic!("{} looks", looks.len());
        };
        assert!(look == again && look.takes_back());
        assert_eq!(look.verify_in("example.org/DE"), Ok(()));

        {
            let mut case = world.approver.case.lock().expect("unpoisoned");
            case.now.obstacle = None;
            case.now.approve = false;
            (case.own, case.taken_back) = (None, true);
        }

        let page = world.get(CASE, &ada).await;
        for text in [
            "Your decision has been taken back",
            "you need your key file",
            "value=\"refuse\"",
        ] {
            assert!(page.text.contains(text), "{text}: {}", page.text);
        }

        assert!(!page.text.contains("value=\"approve\""));
    }

    /// The same signature is resent, because signing again would create a second decision.
    #[tokio::test]
    async fn after_a_broken_answer_the_same_bytes_are_sent() {
        let world = World::new();
        let ada = world.cookie();
        let refuse = [("decision", "refuse"), ("reason", "overbroad")];
        let page = review(&world, 0, refuse, &ada).await;
        *world.approver.silent.lock().expect("unpoisoned") = TIMES;

        let page = sign(&world, &page, &ada).await;
        assert_eq!(page.status, 503);
        assert!(
            page.text.contains("is signed, but not confirmed"),
            "{}",
            page.text
        );

        let ticket = page.value(TICKET);
        let fields = [("ticket", ticket.as_str())];
        let page = world.post(&format!("{CASE}/again"), &fields, &ada).await;
        assert_eq!(page.location(), next_case());

        let taken = world.approver.decisions.lock().expect("unpoisoned");
        assert_eq!(taken.len(), usize::from(TIMES) + 1);
        assert!(taken.iter().all(|submission| submission == &taken[0]));
    }
}

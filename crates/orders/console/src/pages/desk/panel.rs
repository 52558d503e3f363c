//! Lets a member of the rights panel decide on a request that was referred to the panel. It checks
//! who may decide, and builds the exact statement to sign.

use axum::response::Response;
use bailiwick_api::console::Possible;
use bailiwick_api::desk::{OfRequest, RequestDetail, SignerDetail};
use bailiwick_daemon::clock;
use bailiwick_envelope::approval::{Decision, DecisionSignature, checklist_digest};
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::{Canonical, IdentityKey};
use bailiwick_types::{RequestState, Slot};

use super::case_page::incomplete;
use super::signer::signer;
use crate::page_error::PageError;
use crate::pages::case::{Answers, Form, OpenInput, Question, form};
use crate::pages::sign::{SigningPrompt, Statement, to_sign};
use crate::visit::{CasePath, Fields, Visit};
use crate::words::{codes, decide, desk};

/// Builds the checklist and decision form, if the visitor can decide for the panel now.
pub(super) fn panel_form(
    visit: &Visit,
    detail: &RequestDetail,
    signer: &SignerDetail,
    open: Option<&OpenInput>,
) -> Option<Form> {
    open_seat(visit, detail, signer)?;
    let now = Possible {
        approve: true,
        refuse: true,
        ..Possible::default()
    };
    let draft = visit.session.draft(detail.id);
    Some(Form {
        approve: visit.say(desk::CLEAR),
        ..form(visit, &now, &draft, open, &Question::checklist(0))
    })
}

/// Returns the checklist answers of a panel member who has already decided, so that the member can
/// save them.
pub(super) fn signed_answers(
    visit: &Visit,
    detail: &RequestDetail,
    signer: &SignerDetail,
) -> Option<String> {
    let is_signed = signer.seat.is_some_and(|seat| is_decided(detail, seat));
    if is_signed {
        visit.session.signed_answers(detail.id)
    } else {
        None
    }
}

/// Returns the visitor's seat on the panel, if they can decide on the request now.
fn open_seat(visit: &Visit, detail: &RequestDetail, signer: &SignerDetail) -> Option<Slot> {
    let is_open = signer.ready
        && detail.state == RequestState::Escalated
        && detail.entered_by != visit.person;
    signer
        .seat
        .filter(|seat| is_open && !is_decided(detail, *seat))
}

fn is_decided(detail: &RequestDetail, seat: Slot) -> bool {
    detail
        .case
        .iter()
        .flat_map(|case| &case.panel)
        .any(|decided| decided.seat == seat)
}

/// `POST /requests/{jurisdiction}/{request}/review`: shows the panel decision that is about to be
/// signed. If input is missing, shows the request again instead.
pub(crate) async fn review(
    visit: Visit,
    CasePath(request_ref): CasePath,
    Fields(answers): Fields<Answers>,
) -> Result<Response, PageError> {
    visit
        .session
        .keep_draft(request_ref.request, answers.draft());
    let detail: RequestDetail = visit.read(&request_ref).await?;
    let signer = signer(&visit, request_ref.jurisdiction).await?;

    // This member of the rights panel may no longer be able to decide, because another member has
    // decided meanwhile, or this member has in another tab.
    let seat = open_seat(&visit, &detail, &signer).ok_or(PageError::Expired)?;

    let (decision, text) = match answers.decided(false, &Question::checklist(0), "")? {
        Ok(decided) => decided,
        Err(open) => return incomplete(&visit, request_ref, detail, &open).await,
    };

    let unsigned = PanelDecision {
        request: request_ref.request,
        selection: selection(&request_ref, &detail)?.id(),
        seat,
        decision,
        checklist: checklist_digest(&text),
        at: clock::now(),
        key: IdentityKey([0; 32]),
        signature: DecisionSignature::MISSING,
    };

    let shown = SigningPrompt {
        title: visit.say(decide::TITLE),
        sentence: describe_in_sentence(&visit, &detail, decision),
        consequences: consequences(&visit, decision),
        answers: text,
    };
    Ok(to_sign(
        &visit,
        request_ref,
        shown,
        Statement::Panel(unsigned),
    ))
}

/// Decodes the request's selection of records, to which the signed decision is bound.
fn selection(request_ref: &OfRequest, detail: &RequestDetail) -> Result<Selection, PageError> {
    let bytes = hex::decode(&detail.to_sign.selection).unwrap_or_default();
    match Selection::from_bytes(&bytes) {
        Ok(selection) if selection.request == request_ref.request => Ok(selection),
        _ => {
            tracing::error!("the desk shows another request's selection");
            Err(PageError::Away)
        }
    }
}

fn describe_in_sentence(visit: &Visit, detail: &RequestDetail, decision: Decision) -> String {
    let language = visit.language;
    let authority = visit.console.authority(&detail.authority);
    let reference = &detail.reference;
    match decision {
        Decision::Approve => desk::panel_clears(visit.language, &authority, reference),
        Decision::Refuse(code) => {
            let reason = codes::refusal_of(language, code);
            desk::panel_refuses(visit.language, &authority, reference, reason)
        }
    }
}

fn consequences(visit: &Visit, decision: Decision) -> Vec<String> {
    let again = (decision == Decision::Approve).then_some(visit.say(desk::PANEL_LOOK_AGAIN));
    [visit.say(desk::PANEL_FINAL)]
        .into_iter()
        .chain(again)
        .map(str::to_owned)
        .collect()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use bailiwick_policy::checklist::QUESTIONS;
    use bailiwick_types::{Digest, RequestId};

    use super::*;
    use crate::testing::desk::Desk;
    use crate::testing::{DECIDES, TICKET, World, answer, signed};

    const REQUEST: &str =
        "/requests/DE/0303030303030303030303030303030303030303030303030303030303030303";
    const CLEAR: [(&str, &str); 2] = [("decision", "approve"), ("reason", "")];

    /// Creates a mock desk at which every user has the panel's second seat.
    fn desk(ready: bool) -> Arc<Desk> {
        let desk = Desk::default();
        *desk.signer.lock().expect("unpoisoned") = Some(SignerDetail {
            ready,
            seat: Some(Slot::new(2).expect("a seat")),
            states: Vec::new(),
        });
        Arc::new(desk)
    }

    #[tokio::test]
    async fn a_click_decides_for_the_panel() {
        let desk = desk(true);
        let world = World::at(&desk);
        let ada = world.cookie();

        // The member's start page links to the request, and the request's page says how to see the
        // order.
        let hers = "Decide whether the request goes on";
        let clerks = "Decision of the rights panel";

        for path in ["/", "/?show=panel"] {
            let list = world.get(path, &ada).await.text;
            assert!(list.contains(hers) && list.contains(REQUEST), "{list}");
        }

        let page = world.get(REQUEST, &ada).await;
        assert!(page.text.contains("ask a reviewer to show it to you"));
        assert!(
            page.text
                .contains("an order in the same case was withdrawn")
        );
        let is_asked = page.text.contains("Let the request go on</button>");
        assert!(
            is_asked && !page.text.contains("bailiwick panel"),
            "{}",
            page.text
        );

        let page = world.review(REQUEST, 12, CLEAR, &ada).await;
        let is_open = page.status == 422 && page.text.contains("2 are missing.");
        assert!(is_open, "{}", page.text);

        let page = world.review(REQUEST, QUESTIONS.len(), CLEAR, &ada).await;
        for text in [
            "you let the request from Amtsgericht Berlin (2026/4711) go on to the reviewers.",
            "No records are released in the first minutes",
        ] {
            assert!(page.text.contains(text), "{text}: {}", page.text);
        }

        assert_eq!(
            world.sign_here(REQUEST, &page, &ada).await.location(),
            REQUEST
        );

        let taken = desk.decisions.lock().expect("unpoisoned").clone();
        let [decided] = &taken[..] else {
            panic!("{} decisions", taken.len());
        };
        assert_eq!(decided.verify(), Ok(()));

        let selection = Selection::of(RequestId([3; 32]), []);
        assert_eq!(
            (decided.seat.number(), decided.decision, decided.selection),
            (2, Decision::Approve, selection.id())
        );

        let logged = "Your decision is logged";
        assert!(world.get(REQUEST, &ada).await.text.contains(logged));

        // After deciding, the member is not asked to decide again.
        for path in [REQUEST, "/?show=panel"] {
            let page = world.get(path, &ada).await.text;
            assert!(page.contains("You have decided"), "{page}");
            for text in [
                hers,
                clerks,
                "bailiwick panel",
                "Contact in the register</th>",
            ] {
                assert!(!page.contains(text), "{text}: {page}");
            }
        }

        let list = world.get("/", &ada).await.text;
        let (tasks, waiting) = list.split_once("id=\"going-on\"").expect("two lists");
        assert!(!tasks.contains(REQUEST) && waiting.contains(REQUEST));
    }

    #[tokio::test]
    async fn another_signature_is_not_handed_in() {
        let desk = desk(true);
        let world = World::at(&desk);
        let ada = world.cookie();
        let refuse = [("decision", "refuse"), ("reason", "overbroad")];
        let page = world.review(REQUEST, 0, refuse, &ada).await;
        let reason = "Your reason: it asks for too much.";
        assert!(page.text.contains(reason), "{}", page.text);
        let other = signed(DECIDES, answer(Digest([9; 32])));
        let path = format!("{REQUEST}/decide");
        let ticket = page.value(TICKET);
        assert_eq!(world.sign(&path, &ticket, &other, &ada).await.status, 403);
        assert!(desk.decisions.lock().expect("unpoisoned").is_empty());
    }

    /// Vaults and desks of earlier releases cannot read a passkey's signature.
    #[tokio::test]
    async fn until_every_server_is_updated_the_page_shows_the_command() {
        for desk in [desk(false), Arc::default()] {
            let world = World::at(&desk);
            let ada = world.cookie();
            let page = world.get(REQUEST, &ada).await;
            let is_told = page.text.contains("until every server has been updated")
                && page.text.contains("bailiwick panel clear 0303")
                && !page.text.contains("<textarea");
            assert!(is_told, "{}", page.text);
            let page = world.review(REQUEST, QUESTIONS.len(), CLEAR, &ada).await;
            assert_eq!(page.status, 410);
        }
    }
}
